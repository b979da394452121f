/* sweep.c - see sweep.h. */
#include "tools/wavetank/run/sweep.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/run/matrix.h"

#include <assert.h>

enum { SLICE_COMBINATIONS = 32 };

static bool repeats_all(const run_settings *s)
{
    return s->out || s->golden || s->measure;
}

static bool is_played_early(const run_settings *s, const sweep_slice *slice, size_t at)
{
    return repeats_all(s) || at + 1 == slice->end;
}

static bool is_same_sweep(const load_list *list, size_t a, size_t b)
{
    return load_is_same_sweep(&list->at[a], &list->at[b]) &&
           (!list->at[a].row || list->at[a].row->engine == list->at[b].row->engine);
}

/* Without `reset`, each combination needs its own process, so only second plays are saved. */
sweep_slice sweep_slice_at(const run_settings *s, const load_list *list, size_t at)
{
    const matrix_row *row = list->at[at].row;
    const sim_engine *engine = row ? row->engine->engine : sim_engine_used();
    sweep_slice slice = {.at = at, .end = at + 1, .first = at};
    if (s->vary.has_seeds || run_searches(s) || !run_must_repeat(engine))
        return slice;
    if (!outside_resets(engine)) {
        size_t first = at;
        while (first && is_same_sweep(list, first - 1, at))
            first--;
        slice.skips_repetition = !repeats_all(s) && (at - first) % SLICE_COMBINATIONS;
        return slice;
    }
    while (slice.end < list->n && slice.end - at < SLICE_COMBINATIONS &&
           is_same_sweep(list, at, slice.end))
        slice.end++;
    slice.step = slice.end - at > 1 ? SWEEP_EARLY : SWEEP_ORDINARY;
    slice.holds_results = slice.step == SWEEP_EARLY && !repeats_all(s);
    return slice;
}

/* ---- in a worker ------------------------------------------------------------------------- */

static struct sweep_play play_of(const run *ran)
{
    return (struct sweep_play){.is_made = ran->judgment.ending != RUN_END_STOPPED,
                               .has_broken = run_has_broken(&ran->outcome),
                               .digest = ran->judgment.digest};
}

void sweep_play_early(const run_settings *s, const load_list *list, const sweep_slice *slice,
                      sweep_plays *plays)
{
    /* The library logs for a trace, and must get the same calls in both plays. */
    const run_options options = {
        .over = s->over, .stop = &cmd_interrupted, .library_logs = s->out != NULL};
    for (size_t i = slice->end;
         i-- > slice->at && is_played_early(s, slice, i) && !cmd_interrupted;) {
        load file;
        run ran;
        if (load_scenario(&file, list->at[i].path.at, s->features) &&
            run_scenario(file.scenario, &options, &file.diags, &ran)) {
            plays[i].early = play_of(&ran);
            run_free(&ran);
        }
        load_free(&file);
    }
}

bool sweep_accepts(const run_settings *s, const run *ran)
{
    const sweep_slice *slice = s->slice;
    sweep_plays *plays = s->plays;
    assert(slice->step == SWEEP_SHARED);
    plays->shared = play_of(ran);
    if (!plays->shared.is_made)
        return true;
    if (is_played_early(s, slice, slice->at) &&
        !(plays->early.is_made && plays->early.digest == plays->shared.digest))
        return false;
    return ran->judgment.ending <= RUN_END_PASSED || slice->has_own_failure;
}

/* ---- in the parent ----------------------------------------------------------------------- */

void sweep_retry(sweep_slice *slice)
{
    assert(slice->step != SWEEP_ORDINARY);
    slice->skips_repetition = slice->step == SWEEP_EARLY;
    slice->step = slice->step == SWEEP_EARLY ? SWEEP_SHARED : SWEEP_ORDINARY;
}

static bool differs(const struct sweep_play *play, const run_result *r)
{
    return play->is_made && play->digest != r->digest;
}

/* The ordinary run has repeated in new processes, so an earlier run is to blame. */
static void blame_reset(const sweep_plays *plays, const load_name *name, run_result *r)
{
    const bool has_broken = (differs(&plays->early, r) && plays->early.has_broken) ||
                            (differs(&plays->shared, r) && plays->shared.has_broken);
    const run_course course = run_course_after(RUN_COURSE_NEEDS_NEW_PROCESS, has_broken,
                                               r->code ? RUN_END_FAILED : RUN_END_PASSED);
    if (course == RUN_COURSE_DIFFERS) {
        run_result_set(r, RUN_FAILED);
        r->failed_runs = r->measured_runs;
        sim_text_set(&r->why, "the engine is not deterministic: the run has failed after other "
                              "combinations, but not in a process of its own");
        sim_text_put(&r->mistakes, "wavetank: " RUN_RESET_HINT "\n");
    } else if (r->course <= RUN_COURSE_SAME) { /* else it has its warning already */
        run_result_warn_of_reset(r, name);
    }
}

void sweep_advance(sweep_slice *slice, const sweep_plays *plays, const load_name *name,
                   run_result *r)
{
    const bool has_run = r->verdict < RUN_MISTAKES && r->digest;
    if (has_run && (differs(&plays->early, r) || differs(&plays->shared, r))) {
        slice->has_faulty_reset = true;
        blame_reset(plays, name, r);
    }
    slice->has_faulty_reset |= r->course == RUN_COURSE_NEEDS_NEW_PROCESS;
    slice->has_own_failure |= run_result_has_failed(r);
    slice->skips_repetition = !slice->has_faulty_reset;
    slice->step = slice->has_faulty_reset ? SWEEP_ORDINARY : SWEEP_SHARED;
    slice->at++;
}
