/* judgment.c - the verdict of a run, the merging of several, and the words for their caveats.
 */
#include "scenarios/run/judgment.h"
#include "sim/accepted_loss.h"
#include "sim/base/compare.h"
#include "sim/checker/invariants.h"
#include "sim/checker/waivers.h"
#include "sim/folders.h"
#include "sim/going_on.h"
#include "sim/outstanding.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

run_ending run_ending_of(const scenario_outcome *outcome)
{
    static const run_ending endings[] = {
        [SCENARIO_PASSED] = RUN_END_PASSED,       [SCENARIO_FAILED] = RUN_END_FAILED,
        [SCENARIO_VIOLATION] = RUN_END_VIOLATION, [SCENARIO_NO_PROGRESS] = RUN_END_NO_PROGRESS,
        [SCENARIO_STOPPED] = RUN_END_STOPPED,
    };
    /* With `keep_going`, an expectation can fail before the run meets the engine's limit. */
    return outcome->not_applicable && !outcome->failures_n ? RUN_END_NOT_APPLICABLE
                                                           : endings[outcome->result];
}

const char *run_ending_name(run_ending ending)
{
    static const char *const names[RUN_ENDINGS] = {[RUN_END_NOT_APPLICABLE] = "not applicable",
                                                   [RUN_END_PASSED] = "passed",
                                                   [RUN_END_FAILED] = "failed",
                                                   [RUN_END_VIOLATION] = "violation"};
    return names[ending] ? names[ending] : "error";
}

run_caveats run_caveats_of(const sim *cluster)
{
    run_caveats caveats = {.waived = sim_options_of(cluster)->waive,
                           .broken = sim_broken_waivers(cluster),
                           .has_confirmed = sim_library_has_confirmed(cluster),
                           .has_directory_syncs = sim_has_directory_syncs(cluster),
                           .has_vote = sim_library_has_vote(cluster),
                           .has_acknowledgment = sim_library_has_acknowledgment(cluster),
                           .has_doubted = sim_library_only_doubts(cluster),
                           .has_excused_step = sim_has_excused_step(cluster),
                           .had_storage_error = sim_had_storage_error(cluster),
                           .exercised = sim_exercised(cluster),
                           .writes_given_up = sim_writes_given_up(cluster),
                           .uncompared_index = sim_uncompared_index(cluster),
                           .missed_error = sim_missed_error_line(cluster),
                           .missed_drop = sim_missed_drop_line(cluster)};
    const sim_id unrestored = sim_library_lacks_snapshot(cluster);
    if (unrestored)
        (void)snprintf(caveats.unrestored, sizeof caveats.unrestored, "%s",
                       sim_name(cluster, unrestored));
    return caveats;
}

bool run_caveats_matter(const run_caveats *caveats)
{
    return (caveats->has_doubted && !caveats->has_confirmed) || caveats->writes_given_up ||
           caveats->missed_error || caveats->uncompared_index || *caveats->unrestored ||
           caveats->waived || caveats->missed_drop || caveats->has_excused_step;
}

static uint32_t bit_of_invariant(const char *name)
{
    for (uint32_t i = 0; name && sim_invariants[i].name; i++) {
        assert(i < 32);
        if (strcmp(sim_invariants[i].name, name) == 0)
            return 1U << i;
    }
    return 0;
}

void run_put_violated(uint32_t invariants, sim_text *out)
{
    assert(invariants);
    const size_t n = sim_count(invariants);
    for (size_t i = 0, listed = 0; listed < n; i++) {
        if (!(invariants >> i & 1))
            continue;
        sim_text_put(out, sim_list_separator(listed++, n));
        check_put_violated(sim_invariants[i].name, out);
    }
}

run_judgment run_judgment_of(const scenario *s, const sim *cluster,
                             const scenario_outcome *outcome)
{
    run_judgment j = {.ending = run_ending_of(outcome),
                      .runs = 1,
                      .expects = outcome->expects + outcome->waits,
                      .seed = sim_seed(cluster),
                      .digest = sim_digest(cluster),
                      .line = outcome->line,
                      .ends_at_idle_line = outcome->has_missed_fault};
    /* A stored race whose place is gone has tested nothing, although its lines hold. */
    if (j.ending == RUN_END_PASSED && outcome->missing_place)
        j.ending = RUN_END_NOT_APPLICABLE;
    j.not_applicable = j.ending == RUN_END_NOT_APPLICABLE;
    j.passed = j.ending == RUN_END_PASSED;
    if (j.ending == RUN_END_VIOLATION)
        j.violated = bit_of_invariant(outcome->violated);
    if (j.passed) {
        const sim_violation_info *passed = sim_violation_passed(cluster);
        j.violated_as_expected =
            bit_of_invariant(passed ? passed->invariant : outcome->violated);
        j.has_gone_on = passed != NULL;
        j.violation_line =
            outcome->has_gone_on ? outcome->violation_line : sim_violation_passed_line(cluster);
        j.ends_at_violation = outcome->ends_at_violation;
        j.caveats = run_caveats_of(cluster);
        j.lossy_runs = j.caveats.writes_given_up > 0;
        j.lossy_seed = j.seed;
        run_lines_find(s, outcome->skipped, &j.skipped);
    }
    return j;
}

static void keep_first_line(uint32_t *first, uint32_t line)
{
    if (line && (!*first || line < *first))
        *first = line;
}

static void merge_caveats(run_judgment *all, const run_judgment *part)
{
    all->caveats.has_confirmed |= part->caveats.has_confirmed;
    all->caveats.has_directory_syncs |= part->caveats.has_directory_syncs;
    all->caveats.has_vote |= part->caveats.has_vote;
    all->caveats.has_acknowledgment |= part->caveats.has_acknowledgment;
    all->caveats.waived |= part->caveats.waived;
    all->caveats.broken |= part->caveats.broken;
    all->caveats.has_doubted |= part->caveats.has_doubted;
    all->caveats.has_excused_step |= part->caveats.has_excused_step;
    all->caveats.had_storage_error |= part->caveats.had_storage_error;
    all->caveats.exercised |= part->caveats.exercised;
    if (part->caveats.writes_given_up > all->caveats.writes_given_up)
        all->caveats.writes_given_up = part->caveats.writes_given_up;
    if (part->lossy_runs && (!all->lossy_runs || part->lossy_seed < all->lossy_seed))
        all->lossy_seed = part->lossy_seed;
    all->caveats.uncompared_index =
        sim_max(all->caveats.uncompared_index, part->caveats.uncompared_index);
    if (strcmp(part->caveats.unrestored, all->caveats.unrestored) > 0)
        memcpy(all->caveats.unrestored, part->caveats.unrestored,
               sizeof all->caveats.unrestored);
    keep_first_line(&all->caveats.missed_error, part->caveats.missed_error);
    keep_first_line(&all->caveats.missed_drop, part->caveats.missed_drop);
    all->lossy_runs += part->lossy_runs;
    all->has_gone_on |= part->has_gone_on;
    all->ends_at_violation |= part->ends_at_violation;
    keep_first_line(&all->violation_line, part->violation_line);
    if (all->passed)
        run_lines_intersect(&all->skipped, &part->skipped);
    else
        all->skipped = part->skipped;
}

void run_judgment_merge(run_judgment *all, const run_judgment *part)
{
    assert(part->passed + part->not_applicable <= part->runs);
    const bool are_alike = part->ending == all->ending ||
                           (part->ending > RUN_END_PASSED && all->ending > RUN_END_PASSED);
    if (are_alike ? part->seed < all->seed : part->ending > all->ending) {
        all->seed = part->seed;
        all->digest = part->digest;
        all->line = part->line;
        all->ends_at_idle_line = part->ends_at_idle_line;
    }
    if (part->passed)
        merge_caveats(all, part);
    if (part->ending > all->ending)
        all->ending = part->ending;
    all->course = part->course > all->course ? part->course : all->course;
    all->violated |= part->violated;
    all->violated_as_expected |= part->violated_as_expected;
    all->runs += part->runs;
    all->passed += part->passed;
    all->not_applicable += part->not_applicable;
    all->repeated += part->repeated;
    all->expects += part->expects;
}

/* start: the length of `out` without any caveat. */
static void put_recovery_caveats(const run_judgment *j, size_t start, sim_text *out)
{
    const char *runs = j->passed > 1 ? " in at least one run" : "";
    if (j->caveats.uncompared_index)
        sim_text_format(out,
                        "%sthe entries up to index %" PRIu64
                        " were not compared after a second recovery%s",
                        out->len > start ? ", and " : "", j->caveats.uncompared_index, runs);
}

static void put_waivers(const run_judgment *j, size_t start, sim_text *out)
{
    const check_waivers broken = j->caveats.broken, kept = j->caveats.waived & ~broken;
    const bool are_many[2] = {sim_count(broken) > 1, sim_count(kept) > 1};
    if (broken) {
        sim_text_format(out, "%sthe waived rule%s ", out->len > start ? ", and " : "",
                        are_many[0] ? "s" : "");
        check_waivers_put(broken, ", ", out);
        sim_text_format(out, " %s broken%s", are_many[0] ? "were" : "was",
                        j->passed > 1 ? " in at least one run" : "");
    }
    if (kept) {
        sim_text_format(out, "%sthe rule%s ", out->len > start ? ", and " : "",
                        are_many[1] ? "s" : "");
        check_waivers_put(kept, ", ", out);
        sim_text_put(out, are_many[1] ? " were waived" : " was waived");
    }
}

void run_put_unchecked(uint32_t violation_line, sim_text *out)
{
    sim_text_put(out, "invariants were not checked after the violation");
    if (violation_line)
        sim_text_format(out, " in line %" PRIu32, violation_line);
}

void run_judgment_put_caveats(const run_judgment *j, sim_text *out)
{
    const size_t start = out->len;
    const uint64_t writes = j->caveats.writes_given_up;
    run_lines_put(&j->skipped, out);
    if (j->has_gone_on) {
        sim_text_put(out, out->len > start ? ", and " : "");
        run_put_unchecked(j->violation_line, out);
    }
    if (j->caveats.has_doubted && !j->caveats.has_confirmed)
        sim_text_format(out, "%sthe answers were not judged: the library reported no success",
                        out->len > start ? ", and " : "");
    if (writes)
        sim_text_format(out, "%s%s%" PRIu64 " acknowledged write%s given up%s",
                        out->len > start ? ", and " : "",
                        writes > 1 && j->lossy_runs > 1 ? "up to " : "", writes,
                        writes == 1 ? " was" : "s were",
                        j->spread == RUN_OVER_ORDERS ? " in some order" : "");
    if (writes && j->spread == RUN_OVER_SEEDS)
        sim_text_format(out, " with %" PRIu64 " seed%s (first with --seed %" PRIu64 ")",
                        j->lossy_runs, sim_plural(j->lossy_runs), j->lossy_seed);
    if (j->caveats.has_excused_step)
        sim_text_format(out,
                        "%sa broken rule of safety was excused, because a loss of durable data "
                        "or a forged message can have caused it",
                        out->len > start ? ", and " : "");
    put_waivers(j, start, out);
    put_recovery_caveats(j, start, out);
    if (*j->caveats.unrestored)
        sim_text_format(out,
                        "%sthe state machine of %s has not restored its snapshot at the end%s",
                        out->len > start ? ", and " : "", j->caveats.unrestored,
                        j->passed > 1 ? " in at least one run" : "");
    const struct {
        uint32_t line;
        const char *before, *after;
    } lines[] = {
        {j->caveats.missed_error, "the storage error of line", " never arrived"},
        {j->caveats.missed_drop, "the drop of line", " lost no answer"},
    };
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++)
        if (lines[i].line)
            sim_text_format(out, "%s%s %" PRIu32 "%s%s", out->len > start ? ", and " : "",
                            lines[i].before, lines[i].line, lines[i].after,
                            j->passed > 1 ? " in at least one run" : "");
    if (j->repeated && j->repeated < j->runs)
        sim_text_format(out, "%sdeterminism was checked on a sample of %" PRIu64 " runs",
                        out->len > start ? ", and " : "", j->repeated);
}
