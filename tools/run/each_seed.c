/* each_seed.c - `wavetank run --seeds A..B`: which seeds a scenario fails with. */
#include "scenarios/lang/stepper.h"
#include "sim/base/memory.h"
#include "sim/engines/outside/outside.h"
#include "tools/run/variations.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    SEEDS_IN_SUMMARY = 10,
    SEEDS_IN_REPORT = 1000,
};

typedef struct seed_tally {
    uint64_t runs, failures, expects;
    uint64_t first_failing, not_applicable;
    bool *skipped;                   /* for each step, whether every run has skipped it */
    bool only_doubts, has_confirmed; /* of the library, in any run */
    int code;
    sim_text summary, report;
} seed_tally;

static void add_run(seed_tally *tally, const scenario *s, uint64_t seed,
                    const scenario_outcome *outcome)
{
    if (outcome->not_applicable && !outcome->failures_n) {
        tally->not_applicable++;
        return;
    }
    for (size_t i = 0; i < scenario_steps_n(s); i++)
        tally->skipped[i] =
            outcome->skipped && outcome->skipped[i] && (!tally->runs || tally->skipped[i]);
    tally->runs++;
    tally->expects += outcome->expects + outcome->waits;
    if (outcome->result == SCENARIO_PASSED)
        return;
    cmd_worsen(&tally->code,
               outcome->result == SCENARIO_NO_PROGRESS ? CMD_NO_PROGRESS : CMD_FAILED);
    if (!tally->failures++)
        tally->first_failing = seed;
    if (tally->failures <= SEEDS_IN_SUMMARY)
        sim_text_format(&tally->summary, "%s %" PRIu64, tally->failures > 1 ? "," : "", seed);
    if (tally->failures <= SEEDS_IN_REPORT) {
        sim_text_format(&tally->report, "  seed %" PRIu64 ": ", seed);
        run_why(outcome, &tally->report);
        sim_text_char(&tally->report, '\n');
    }
}

/* False: the scenario's cluster cannot be made. */
static bool try_seed(const run_settings *s, load *l, uint64_t seed, seed_tally *tally)
{
    scenario_overrides over = s->over;
    over.seed = &seed;
    sim *cluster = scenario_cluster(l->scenario, &over, &l->diags);
    if (!cluster)
        return false;
    scenario_outcome outcome;
    scenario_run_with(l->scenario, cluster, &over, &cmd_interrupted, &outcome);
    if (!cmd_interrupted)
        add_run(tally, l->scenario, seed, &outcome);
    tally->only_doubts |= sim_library_only_doubts(cluster);
    tally->has_confirmed |= sim_library_has_confirmed(cluster);
    scenario_outcome_free(&outcome);
    sim_free(cluster);
    return true;
}

/* Puts the list of failing seeds before the report on the first of them. */
static void report_failures(seed_tally *tally, run_result *out)
{
    sim_text_clear(&out->why);
    sim_text_format(&out->why, "%" PRIu64 " of %" PRIu64 " seed%s failed:%s%s", tally->failures,
                    tally->runs, sim_plural(tally->runs), tally->summary.at,
                    tally->failures > SEEDS_IN_SUMMARY ? ", ..." : "");
    if (tally->failures > SEEDS_IN_REPORT)
        sim_text_format(&tally->report, "  and %" PRIu64 " more\n",
                        tally->failures - SEEDS_IN_REPORT);
    if (out->report.len)
        sim_text_format(&tally->report, "\nWith --seed %" PRIu64 ":\n%s", tally->first_failing,
                        out->report.at);
    out->short_at += tally->report.len - out->report.len;
    sim_text_clear(&out->report);
    sim_text_put(&out->report, tally->report.at);
    if (out->verdict == RUN_PASSED) /* an engine that is not deterministic */
        out->verdict = RUN_FAILED;
    cmd_worsen(&out->code, tally->code);
}

static void report_success(const scenario *s, const seed_tally *tally, run_result *out)
{
    sim_text_format(&out->why, "holds with %" PRIu64 " seed%s", tally->runs,
                    sim_plural(tally->runs));
    if (tally->not_applicable)
        sim_text_format(&out->why, ", and is not applicable with %" PRIu64,
                        tally->not_applicable);
    sim_text lines = {0};
    run_put_omissions(s, tally->skipped, tally->only_doubts && !tally->has_confirmed, &lines);
    snprintf(out->omissions, sizeof out->omissions, "%s", trace_or_empty(lines.at));
    sim_text_free(&lines);
}

void run_each_seed(const run_settings *s, load *l, const load_name *name, run_result *out)
{
    const run_variations *range = s->variations;
    seed_tally tally = {.skipped = sim_alloc(scenario_steps_n(l->scenario) + 1)};
    uint64_t seed = range->first_seed;
    outside_reuse(true);
    while (try_seed(s, l, seed, &tally) && seed != range->last_seed && !cmd_interrupted)
        seed++;
    outside_reuse(false);

    run_settings shown = *s;
    shown.over.seed = tally.failures ? &tally.first_failing : &range->first_seed;
    if (cmd_interrupted)
        run_result_set(out, RUN_STOPPED, CMD_INTERRUPTED);
    else
        run_loaded(&shown, l, name, out);
    out->expects = tally.expects;
    if (tally.failures)
        report_failures(&tally, out);
    else if (!out->why.len)
        report_success(l->scenario, &tally, out);
    free(tally.skipped);
    sim_text_free(&tally.summary);
    sim_text_free(&tally.report);
}
