/* cause_class.c - decides whether the new build of a comparison has introduced a cause of
 * failure, has fixed it, or shares it with the old one.  cause_class.h defines the classes.
 *
 * Each build has its own findings, and two words pair them:
 *
 *     twin          the other build's finding with the very same cause
 *     counterpart   the twin, or else the other build's finding with the cause that this one's
 *                   cross-check has reached there
 *
 * Say an edit moves a crash from log.go:324 to log.go:330.  The two findings are no twins,
 * because a crash's cause has its line.  But the old build plays the new one's scenario, and
 * crashes at line 324.  So the old finding is the counterpart of the new one, and the report
 * has one finding, "in both". */
#include "tools/wavetank/fuzz/cause_class.h"
#include "scenarios/search/crash_cause.h"
#include "sim/base/compare.h"
#include "tools/wavetank/fuzz/cause_record.h"
#include "tools/wavetank/fuzz/mixed_class.h"
#include "tools/wavetank/fuzz/sign_test.h"

#include <string.h>

const char *cause_class_key(finding_class class)
{
    static const char *const keys[FINDING_CLASSES] = {
        [CLASS_NONE] = "failed",           [CLASS_INTRODUCED] = "introduced",
        [CLASS_FIXED] = "fixed",           [CLASS_IN_BOTH] = "in_both",
        [CLASS_UNDECIDED] = "undecided",   [CLASS_WORSE] = FINDING_WORSE,
        [CLASS_BETTER] = FINDING_BETTER,   [CLASS_DIFFERENCE] = "difference",
        [CLASS_ONLY_MIXED] = "only_mixed", [CLASS_ONLY_AT_ROLLBACK] = "only_at_rollback"};
    return keys[class];
}

const char *cause_class_words(finding_class class)
{
    static const char *const words[FINDING_CLASSES] = {[CLASS_ONLY_MIXED] = "only mixed",
                                                       [CLASS_ONLY_AT_ROLLBACK] =
                                                           "only at rollback",
                                                       [CLASS_IN_BOTH] = "in both"};
    return words[class] ? words[class] : cause_class_key(class);
}

/* ---- pairs of findings ------------------------------------------------------------------- */

/* NULL if there is none.  A finding with an excess (known.h) has none, because only a
 * cross-check can show that excess on the other build.  The exception is an outage whose cause
 * is known as stuck: that shows in the other finding's grade. */
static const finding *twin_of(const finding_list *list, const finding *f)
{
    const finding *twin = findings_find(list, f->cause.at, builds_other(f->side));
    if (!twin || !known_has_excess(f->excess))
        return twin;
    const bool is_outage = f->excess.above == GRADE_STUCK; /* the only grade above that */
    return is_outage && twin->grade == GRADE_OUTAGE ? twin : NULL;
}

/* The first example with the highest cross_result. */
static uint32_t deciding_position(const finding *f)
{
    uint32_t best = 0;
    for (uint32_t i = 1; i < f->examples_n; i++)
        if (f->examples[i].check.result > f->examples[best].check.result)
            best = i;
    return best;
}

const cross_check *cause_class_evidence(const finding *f)
{
    return &f->examples[deciding_position(f)].check;
}

static bool is_reached_on_other_build(const finding *f)
{
    return cause_class_evidence(f)->result == CROSS_REACHED;
}

/* Of a rule trial: the finding with all runs of its cause, if that is in both builds. */
static finding *shared_whole_of(const finding_list *list, const finding *f)
{
    finding *whole = findings_find(list, f->cause.at, BUILD_NEW);
    return whole && cause_class_of(list, whole) == CLASS_IN_BOTH ? whole : NULL;
}

bool cause_class_is_settled(const finding_list *list, const finding *f, uint32_t position)
{
    /* A rule trial matters only if its cause is in both builds.  Another shard may show that.
     */
    if (f->is_rule_trial && !list->is_shard && !shared_whole_of(list, f))
        return true;
    if (list->is_mixed)
        return mixed_class_is_settled(f, position);
    return twin_of(list, f) ||
           (is_reached_on_other_build(f) && deciding_position(f) < position);
}

/* NULL if there is none. */
static const finding *counterpart_of(const finding_list *list, const finding *f)
{
    const finding *twin = twin_of(list, f);
    if (twin || !is_reached_on_other_build(f))
        return twin;
    return findings_find(list, cause_class_evidence(f)->cause, builds_other(f->side));
}

/* Whether the old build has the cause of this finding of the new build. */
static bool old_build_has(const finding_list *list, const finding *f)
{
    if (twin_of(list, f) || is_reached_on_other_build(f))
        return true;
    /* An old finding's scenario may have reached it on the new build.  But a new crash can come
     * just before an old one, in the same step.  So that counts only if the crash has merely
     * moved within its function. */
    for (const finding *old = list->at; old < list->at + list->n; old++)
        if (old->side == BUILD_OLD && counterpart_of(list, old) == f &&
            search_differ_only_in_line(old->cause.at, f->cause.at) &&
            search_functions_agree(&old->examples->site, &f->examples->site))
            return true;
    return false;
}

/* The new build's finding under which this one of the old build is reported, or NULL. */
static const finding *reported_under(const finding_list *list, const finding *old)
{
    const finding *counterpart = counterpart_of(list, old);
    if (counterpart && old_build_has(list, counterpart))
        return counterpart;
    /* Otherwise a new finding that has this one as its counterpart.  Of several, the first by
     * cause, so that the order of the list does not matter. */
    const finding *found = NULL;
    for (const finding *f = list->at; f < list->at + list->n; f++)
        if (f->side == BUILD_NEW && counterpart_of(list, f) == old &&
            (!found || strcmp(f->cause.at, found->cause.at) < 0))
            found = f;
    return found;
}

/* Whether the new build has the cause of this finding of the old build. */
static bool new_build_has(const finding_list *list, const finding *old)
{
    if (reported_under(list, old))
        return true;
    /* No seed has shown it on the new build, but the cross-check has. */
    return is_reached_on_other_build(old) && !counterpart_of(list, old);
}

finding_class cause_class_of(const finding_list *list, const finding *f)
{
    if (list->is_mixed)
        return mixed_class_of(list, f);
    if (finding_is_measured(f))
        return finding_is_better(f) ? CLASS_BETTER : CLASS_WORSE;
    if (cause_is_difference(f->title.at))
        return CLASS_DIFFERENCE;
    if (f->side == BUILD_NEW ? old_build_has(list, f) : new_build_has(list, f))
        return CLASS_IN_BOTH;
    if (cause_class_evidence(f)->result != CROSS_ABSENT)
        return CLASS_UNDECIDED;
    return f->side == BUILD_NEW ? CLASS_INTRODUCED : CLASS_FIXED;
}

/* ---- the end of a search ----------------------------------------------------------------- */

bool cause_class_is_old(const finding *f)
{
    const mixed_alone alone = cause_class_evidence(f)->mixed.on[SIM_BUILD_OLD];
    /* An undecided finding of a mixed search is old if the old build alone has its cause: in
     * the finding's scenario or, if the finding has no excess, with any seed. */
    if (f->class == CLASS_UNDECIDED && alone != ALONE_NOT_TRIED)
        return alone == ALONE_SAME_FAILURE || f->runs_on[BUILD_OLD];
    return f->class == CLASS_IN_BOTH || f->class == CLASS_FIXED;
}

/* Whether the new build has an old cause significantly more often.  The sign test compares the
 * seeds with which only one build has it.  A seed does not count if the old build has not
 * survived up to that point.  Other timers can make an old bug a little more likely, and a long
 * search proves that too.  So the count must also have doubled.  Findings that differ only in
 * their excess (known.h) count together. */
static bool is_more_often(const finding_list *list, const finding *f)
{
    enum { FACTOR = 2 };
    uint64_t new_runs = 0;
    uint64_t old_runs = 0;
    uint64_t shared = 0;
    for (const finding *part = list->at; part < list->at + list->n; part++) {
        if (strcmp(part->cause.at, f->cause.at) != 0)
            continue;
        /* The old build's runs are those of its own finding, or are noted in one of the new
         * build.  Several parts can have the same ones, so they are not added up. */
        const uint64_t old = part->side == BUILD_OLD ? part->runs : part->runs_on[BUILD_OLD];
        old_runs = sim_max(old_runs, old);
        new_runs +=
            part->runs_on[BUILD_NEW] - sim_min(part->outlived_runs, part->runs_on[BUILD_NEW]);
        shared += part->shared_runs;
    }
    if (!cause_class_is_old(f) || new_runs < FACTOR * old_runs)
        return false;
    shared = sim_min(shared, old_runs);
    const sign_test test = {.wins = (uint32_t)(new_runs - shared),
                            .losses = (uint32_t)(old_runs - shared)};
    return sign_test_evidence(&test) >= SIGN_TEST_PROOF_OF_CAUSE;
}

/* Whether this difference is, in each of its runs, just an introduced or a fixed failure. */
static bool only_shows_changed_causes(const finding_list *list, const finding *f)
{
    for (build_side side = 0; side < BUILDS; side++) {
        for (size_t i = 0; i < f->shows[side].n; i++) {
            const finding *shown = findings_find(list, f->shows[side].at[i], side);
            if (!shown || (shown->class != CLASS_INTRODUCED && shown->class != CLASS_FIXED))
                return false;
        }
    }
    return f->showing_runs && f->showing_runs == f->runs;
}

/* How much was shrunk before a cause was settled depends on the timing of the parallel workers.
 * The report must not, so that work is dropped. */
static void keep_needed_examples(const finding_list *list, finding *f)
{
    if (twin_of(list, f))
        finding_keep_first_run(f);
    else if (is_reached_on_other_build(f))
        finding_keep_examples(f, deciding_position(f) + 1);
}

/* A trial that has proved its rule new takes its runs from the whole.  The others go. */
static void conclude_rule_trials(finding_list *list)
{
    for (size_t i = list->n; i--;) {
        const finding *f = &list->at[i];
        if (!f->is_rule_trial)
            continue;
        finding *whole = shared_whole_of(list, f);
        if (whole && cause_class_of(list, f) == CLASS_INTRODUCED)
            whole->runs -= sim_min(f->runs, whole->runs);
        else
            findings_remove(list, i);
    }
}

static void conclude_comparison(finding_list *list)
{
    conclude_rule_trials(list);
    for (size_t i = 0; i < list->n; i++) {
        finding *f = &list->at[i];
        const finding *under = f->side == BUILD_OLD ? reported_under(list, f) : NULL;
        if (under) {
            f->class = CLASS_NONE; /* so it is removed below */
            list->at[under - list->at].runs_on[BUILD_OLD] += f->runs;
        } else {
            f->class = cause_class_of(list, f);
            f->runs_on[f->side] += f->runs;
        }
    }
    for (size_t i = 0; i < list->n; i++) {
        list->at[i].only_shows_cause = only_shows_changed_causes(list, &list->at[i]);
        keep_needed_examples(list, &list->at[i]);
    }
}

void cause_class_conclude(finding_list *list)
{
    if (list->is_mixed)
        mixed_class_conclude(list);
    else
        conclude_comparison(list);
    for (size_t i = 0; i < list->n; i++)
        list->at[i].is_more_often = is_more_often(list, &list->at[i]);
    for (size_t i = list->n; i--;)
        if (list->at[i].class == CLASS_NONE)
            findings_remove(list, i);
}
