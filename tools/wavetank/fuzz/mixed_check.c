/* mixed_check.c - a cluster with nodes of two builds has failed; this finds out whether the
 * failure needs both builds, and whether it needs a rollback from the new build to the old one.
 *
 * It plays the same scenario under rules that overrule which build each node runs.  `wanted` is
 * the verdict of the scenario as it is written. */
#include "tools/wavetank/fuzz/mixed_check.h"
#include "scenarios/search/crash_cause.h"
#include "sim/builds.h"
#include "tools/wavetank/fuzz/cross_check.h"
#include "tools/wavetank/fuzz/paired_run.h"
#include "tools/wavetank/fuzz/search_worker.h"

#include <string.h>

enum { VARIATIONS = 12 };

const char *const mixed_alone_keys[ALONE_RESULTS] = {[ALONE_NOT_TRIED] = "not_tried",
                                                     [ALONE_PASSES] = "passes",
                                                     [ALONE_NO_FINDING] = "no_finding",
                                                     [ALONE_OTHER_FAILURE] = "other_failure",
                                                     [ALONE_SAME_FAILURE] = "same_failure"};

/* A failed expectation is the same at the same line, and a finding with the same cause.  A
 * crash may have another line of the library in another build. */
static bool is_same_failure(const search_verdict *found, const search_verdict *wanted)
{
    if (wanted->result == VERDICT_UNMET)
        return found->result == VERDICT_UNMET && found->line == wanted->line;
    return !paired_run_became_unfair(found, wanted) &&
           (strcmp(found->cause, wanted->cause) == 0 ||
            (search_differ_only_in_line(found->cause, wanted->cause) &&
             search_functions_agree(&found->site, &wanted->site)));
}

static mixed_alone play(const mixed_check_job *job, const char *text,
                        const search_verdict *wanted, bool *has_hung)
{
    search_verdict found;
    /* A step that has done no harm does not show that one build has the failure too. */
    const search_trial trial = {
        .text = text, .bugs = job->bugs, .ignores_steps = !wanted->is_unsafe_step};
    job->judge(&trial, &found);
    *has_hung = found.hung;
    if (found.result == VERDICT_PASSED)
        return ALONE_PASSES;
    if (is_same_failure(&found, wanted))
        return ALONE_SAME_FAILURE;
    /* The run has not passed, but has no finding: a line has failed, say.  That counts as
     * another failure only if the wanted one is a failed line too. */
    if (!search_is_finding(found.result))
        return wanted->result == VERDICT_UNMET ? ALONE_OTHER_FAILURE : ALONE_NO_FINDING;
    const bool is_excused =
        tally_end_of(&found) != TALLY_FAILED || paired_run_became_unfair(&found, wanted);
    return is_excused ? ALONE_NO_FINDING : ALONE_OTHER_FAILURE;
}

/* Plays the text under this rule, and for a finding then variations of it.  Those count only if
 * they show the same failure. */
static mixed_alone play_by_rule(const mixed_check_job *job, sim_build_rule rule,
                                const search_verdict *wanted)
{
    scenario_editor editor = {0};
    search_start varied = {0};
    sim_random random = sim_random_stream(1, 0, 0);
    bool has_hung;
    scenario_editor_read(&editor, job->text);
    sim_builds_restrict(rule);
    mixed_alone result = play(job, job->text, wanted, &has_hung);
    /* A scenario's own expectation need not hold with other seeds, so only a finding is varied.
     */
    const int variations = search_is_finding(wanted->result) ? VARIATIONS : 0;
    for (int i = 0; i < variations && result != ALONE_SAME_FAILURE && !has_hung; i++) {
        cross_check_vary(&editor, &random, &varied);
        const mixed_alone varied_result = play(job, varied.text.at, wanted, &has_hung);
        if (varied_result == ALONE_SAME_FAILURE)
            result = ALONE_SAME_FAILURE;
    }
    sim_builds_restrict((sim_build_rule){0});
    scenario_editor_free(&editor);
    sim_text_free(&varied.text);
    return result;
}

static bool is_without_failure(mixed_alone result)
{
    return result == ALONE_PASSES || result == ALONE_NO_FINDING;
}

static bool needs_both_builds(const mixed_check *check)
{
    return is_without_failure(check->on[SIM_BUILD_NEW]) &&
           is_without_failure(check->on[SIM_BUILD_OLD]);
}

static bool needs_rollback(const mixed_check_job *job, const search_verdict *wanted)
{
    if (!wanted->rolled_back)
        return false;
    /* The report will say that it does not fail without its rollbacks, in any way. */
    const sim_build_rule stay_new = {.forbids_rollback = true};
    const mixed_alone without_rollback = play_by_rule(job, stay_new, wanted);
    if (!is_without_failure(without_rollback))
        return false;
    /* A rollback may only be this text's way to a mixed cluster.  That is so if the same
     * failure shows when the nodes that go back are never upgraded. */
    const sim_build_rule stay_old = {.always[SIM_BUILD_OLD] = wanted->rolled_back};
    const mixed_alone without_upgrade = play_by_rule(job, stay_old, wanted);
    return without_upgrade != ALONE_SAME_FAILURE;
}

bool mixed_check_run(const mixed_check_job *job, mixed_check *out)
{
    search_verdict wanted;
    *out = (mixed_check){0};
    job->judge(&(search_trial){.text = job->text, .bugs = job->bugs}, &wanted);
    if (wanted.result <= VERDICT_PASSED)
        return false;
    memcpy(out->nodes, wanted.builds, sizeof out->nodes);
    for (size_t build = 0; build < SIM_BUILDS; build++) {
        sim_build_rule alone = {0};
        alone.always[build] = ~(sim_set)0; /* all nodes */
        out->on[build] = play_by_rule(job, alone, &wanted);
    }
    if (needs_both_builds(out))
        out->needs_rollback = needs_rollback(job, &wanted);
    return true;
}

mixed_kind mixed_check_kind(const mixed_check *check)
{
    if (!needs_both_builds(check))
        return MIXED_NEEDS_NEITHER;
    return check->needs_rollback ? MIXED_NEEDS_ROLLBACK : MIXED_NEEDS_BOTH;
}

void mixed_check_put(const mixed_check *check, sim_text *out)
{
    static const char *const words[ALONE_RESULTS] = {[ALONE_NOT_TRIED] = "not tried",
                                                     [ALONE_PASSES] = "passes",
                                                     [ALONE_NO_FINDING] = "no finding",
                                                     [ALONE_OTHER_FAILURE] =
                                                         "fails in another way",
                                                     [ALONE_SAME_FAILURE] = "fails"};
    const mixed_alone now = check->on[SIM_BUILD_NEW];
    const mixed_alone before = check->on[SIM_BUILD_OLD];
    sim_text_format(out, "%s%s", check->nodes, *check->nodes ? "; " : "");
    if (now == before)
        sim_text_format(out, "%s on either build alone", words[now]);
    else
        sim_text_format(out, "%s on the old build alone, and %s on the new one", words[before],
                        words[now]);
    if (check->needs_rollback)
        sim_text_put(out, ", and without its rollbacks");
}
