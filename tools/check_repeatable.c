/* check_repeatable.c - makes random runs, and repeats them (see check_repeatable.h). */
#include "tools/check_repeatable.h"
#include "scenarios/search/random_run.h"
#include "sim/base/fold.h"
#include "sim/base/memory.h"
#include "sim/engines/outside/audit.h"
#include "sim/engines/outside/outside.h"
#include "tools/cmd.h"

#include <inttypes.h>
#include <stdlib.h>

/* No further run starts after that many events, so that a slow engine takes only seconds. */
enum { RUNS_MAX = 24, EVENTS_MAX = 20000, RUNS_AFTER_RESET = 4 };

/* The hashes of all events of the first pass, and the second pass's position in them. */
typedef struct history {
    search_start starts[2];
    search_space space;
    search_run run;
    uint32_t runs; /* that are to be repeated */
    uint64_t *hashes;
    size_t n, capacity;
    size_t ends[RUNS_MAX]; /* of each run */
    uint64_t digests[RUNS_MAX];
    uint32_t repeated; /* the run of the second pass */
    size_t at, end;
    uint64_t differs_at; /* an event of the current run; 0: none so far */
    sim_event_kind differing_kind;
} history;

/* Three members, as in the other trials, because a new adapter may support no more yet. */
static search_start start_with(bool options)
{
    static const struct {
        sim_need need;
        const char *lines;
    } offered[] = {
        {SIM_NEEDS_PRE_VOTE, "option pre_vote on\n"},
        {SIM_NEEDS_CHECK_QUORUM, "option check_quorum on\n"},
        {SIM_NEEDS_LEASE_READ, "option lease_reads on\n"},
        {SIM_NEEDS_SNAPSHOT, "option snapshot_every 3\n"},
        {SIM_NEEDS_NOTHING, "option latency 1ms..40ms\noption disk_latency 0ms..25ms\n"},
    };
    const sim_engine *engine = sim_engine_used();
    search_start start = {0};
    sim_text_put(&start.text, "scenario \"repeatable\"\n");
    sim_text_put(&start.text, engine->change ? "cluster 4\nspare n4\n" : "cluster 3\n");
    sim_text_put(&start.text, "option settle_limit 2000\noption advance_limit 5000\n");
    for (size_t i = 0; options && i < sizeof offered / sizeof *offered; i++)
        if (!sim_engine_cannot(engine, offered[i].need))
            sim_text_put(&start.text, offered[i].lines);
    /* A random run goes on after a line that has no effect, so its scenario must, too. */
    sim_text_put(&start.text, "tolerant\n");
    start.setup_end = start.fair_end = start.text.len;
    return start;
}

static uint64_t hash_event(const sim_event *event)
{
    uint64_t hash = 0;
    SIM_FOLD(&hash, event->kind, event->node, event->at, event->cause);
    if (event->kind == SIM_EVENT_SEND)
        SIM_FOLD(&hash, event->as.message.message->to,
                 sim_message_hash(sim_engine_used(), event->as.message.message));
    if (event->kind == SIM_EVENT_RESPONSE)
        SIM_FOLD(&hash, event->as.request.id, event->as.request.status);
    if (event->state.changed & SIM_STATE_LAST)
        SIM_FOLD(&hash, event->state.last.index, event->state.last.term);
    if (event->state.changed & SIM_STATE_COMMIT)
        SIM_FOLD(&hash, event->state.commit);
    return hash;
}

static void record_event(void *self, const sim_event *event)
{
    history *h = self;
    h->hashes = sim_grow(h->hashes, &h->capacity, h->n + 1, sizeof *h->hashes);
    h->hashes[h->n++] = hash_event(event);
}

static void compare_event(void *self, const sim_event *event)
{
    history *h = self;
    if (h->differs_at || (h->at < h->end && h->hashes[h->at++] == hash_event(event)))
        return;
    h->differs_at = event->seq;
    h->differing_kind = event->kind;
}

static search_verdict judge_last_run(const history *h)
{
    sim_text script = {0};
    search_verdict verdict;
    search_run_write(&h->space, &h->run, &script);
    search_judge(&(search_trial){.text = script.at}, &verdict);
    sim_text_free(&script);
    return verdict;
}

static void describe_crash(const history *h, sim_text *out)
{
    const search_verdict verdict = judge_last_run(h);
    sim_text_format(out, "random run %" PRIu64 ": %s", h->run.seed,
                    verdict.result == VERDICT_CRASH
                        ? verdict.message
                        : "the engine failed, but not when the run was repeated");
}

static void describe_violation(const history *h, sim_text *out)
{
    const search_verdict verdict = judge_last_run(h);
    if (verdict.result == VERDICT_VIOLATION && !verdict.excuse)
        sim_text_format(out, "run %" PRIu64 " breaks a rule of Raft (%s)", h->run.seed,
                        verdict.title);
}

/* A crash or hang ends the pass: it takes long, and a crash need not happen at the same place
 * again. */
static void record_runs(random_runs *all)
{
    history *h = all->history;
    const sim_observer observer = {.event = record_event, .self = h};
    for (; h->runs < RUNS_MAX && h->n < EVENTS_MAX && !cmd_interrupted; h->runs++) {
        outside_audit_begin(sim_engine_used());
        const search_result result =
            search_run_seed(&h->space, h->runs + 1, &observer, &h->run);
        outside_audit_end(search_is_finding(result), &all->contradiction);
        all->made++;
        all->unsupported += result == VERDICT_NOT_APPLICABLE;
        if (result == VERDICT_CRASH)
            describe_crash(h, &all->crash);
        if (all->crash.len || all->contradiction.len) {
            search_run_write(&h->space, &h->run, &all->script);
            break;
        }
        if (result == VERDICT_VIOLATION && !all->violation.len)
            describe_violation(h, &all->violation);
        h->ends[h->runs] = h->n;
        h->digests[h->runs] = h->run.digest;
    }
}

static bool play_again(void *self, uint64_t *digest)
{
    history *h = self;
    h->at = h->repeated ? h->ends[h->repeated - 1] : 0;
    h->end = h->ends[h->repeated];
    search_run_seed(&h->space, h->repeated + 1, &(sim_observer){compare_event, h}, &h->run);
    *digest = h->run.digest;
    return !cmd_interrupted;
}

/* Each pass has its own process, because some hash tables are seeded once per process. */
static void use_new_process(void)
{
    outside_reuse(false);
    outside_reuse(true);
}

void check_random_runs(random_runs *runs)
{
    history *h = runs->history = sim_alloc(sizeof *h);
    h->starts[0] = start_with(false);
    h->starts[1] = start_with(true);
    h->space =
        (search_space){.starts = h->starts, .starts_n = sizeof h->starts / sizeof *h->starts};
    use_new_process();
    record_runs(runs);
    outside_reuse(false);
}

/* Both passes have the same order, which hides state that outlives a reset.  So the first runs
 * are then made once more. */
run_course check_repeatable(random_runs *runs, sim_text *difference, sim_text *script)
{
    history *h = runs->history;
    run_course course = RUN_COURSE_SAME;
    use_new_process();
    for (uint32_t i = 0; h->runs && i < h->runs + RUNS_AFTER_RESET && course == RUN_COURSE_SAME;
         i++) {
        h->repeated = i % h->runs;
        course = run_repeats(&(run_repetition){
            .digest = h->digests[h->repeated],
            .play = play_again,
            .self = h,
            .isolate = i < h->runs ? NULL : outside_isolator(sim_engine_used())});
    }
    outside_reuse(false);
    if (course != RUN_COURSE_DIFFERS)
        return course;
    sim_text_format(difference, "random run %" PRIu32 " differs", h->repeated + 1);
    if (h->differs_at)
        sim_text_format(difference, " from its event %" PRIu64 " (%s) on", h->differs_at,
                        sim_event_kind_name(h->differing_kind));
    search_run_write(&h->space, &h->run, script);
    return course;
}

void random_runs_free(random_runs *runs)
{
    history *h = runs->history;
    for (uint32_t i = 0; h && i < h->space.starts_n; i++)
        sim_text_free(&h->starts[i].text);
    free(h ? h->hashes : NULL);
    free(h);
    sim_text_free(&runs->crash);
    sim_text_free(&runs->script);
    sim_text_free(&runs->violation);
    sim_text_free(&runs->contradiction);
}
