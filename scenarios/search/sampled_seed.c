/* sampled_seed.c - see sampled_seed.h. */
#include "scenarios/search/sampled_seed.h"
#include "scenarios/run/step_watch.h"
#include "scenarios/search/recording.h"
#include "sim/base/hash.h"
#include "traces/conduct/breaches.h"

enum {
    SAMPLED_FIRST = 100,
    SAMPLED_ONE_IN = 10,
    SAMPLE_SALT = 0x72756c65,
    /* For the built-in Raft without a planted bug: */
    CORE_ONE_IN = 1000,
    CORE_EVENTS_MAX = 2000, /* or the memory of a search would grow with its longest trace */
};

static bool can_fail_by_steps(const search_space *space)
{
    return step_watch_is_needed(sim_engine_used(), space->bugs && *space->bugs);
}

bool search_is_sampled(const search_space *space, uint64_t seed)
{
    const uint64_t one_in = can_fail_by_steps(space) ? SAMPLED_ONE_IN : CORE_ONE_IN;
    return seed <= SAMPLED_FIRST || sim_hash_final(seed ^ SAMPLE_SALT) % one_in == 0;
}

static uint64_t events_max_of(const search_space *space, uint64_t seed)
{
    const bool is_whole = can_fail_by_steps(space) || seed <= SAMPLED_FIRST;
    return is_whole ? STEP_WATCH_EVENTS_MAX : CORE_EVENTS_MAX;
}

/* A recording has only a part of each command's event, so the run's text has the last word. */
static bool text_has_violation(const search_space *space, const search_run *run)
{
    sim_text text = {0};
    search_verdict verdict;
    search_run_write(space, run, &text);
    search_judge(&(search_trial){.text = text.at, .bugs = space->bugs}, &verdict);
    sim_text_free(&text);
    return verdict.result == VERDICT_VIOLATION;
}

search_result search_run_sampled_seed(const search_space *space, uint64_t seed,
                                      const sim_observer *observer, search_run *run,
                                      search_steps *steps)
{
    if (steps)
        *steps = STEPS_NOT_JUDGED;
    if (!search_is_sampled(space, seed))
        return search_run_seed(space, seed, observer, run);
    search_recording recording = {.events_max = events_max_of(space, seed)};
    search_space recorded = *space;
    recorded.recording = &recording;
    const search_result result = search_run_seed(&recorded, seed, observer, run);
    if (!recording.passed)
        return result;

    trace_breaches found;
    trace_breaches_find_in_passed(recording.passed, &found);
    run->caveats.broken |= found.broken_waivers;
    if (steps)
        *steps = found.n ? STEPS_BREAK_RULES : STEPS_KEEP_RULES;
    const bool is_suspect = trace_breaches_first_unsafe(&found) != NULL;
    trace_breaches_free(&found);
    trace_free(recording.passed);
    return is_suspect && text_has_violation(space, run) ? VERDICT_VIOLATION : result;
}
