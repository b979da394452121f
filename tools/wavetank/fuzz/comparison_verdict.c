/* comparison_verdict.c - decides whether a search passes, and says why. */
#include "tools/wavetank/fuzz/campaign.h"
#include "tools/wavetank/fuzz/cause_class.h"

#include <inttypes.h>
#include <string.h>

/* A finding fails the search unless evidence excuses it.  See docs/reference/comparisons.md. */
bool campaign_fails_for(const campaign *c, const finding *f)
{
    if (finding_is_not_repeatable(f) || cause_class_evidence(f)->result == CROSS_NOT_REPEATED)
        return !f->known || f->is_more_often;
    if (f->side == BUILD_OLD || f->class == CLASS_BETTER)
        return false;
    const bool is_old = cause_class_is_old(f);
    /* A known file that fails with another cause than it records counts as a difference too. */
    const bool differs = f->surprise.len && !c->allows_differences && !campaign_mixes(c);
    const bool by_old_build = is_old && !f->is_more_often && !differs;
    const bool by_file = f->known && !f->is_more_often;
    const bool as_transient =
        c->allows_transient && f->grade == GRADE_TRANSIENT && (is_old || !campaign_compares(c));
    const bool as_difference = c->allows_differences && f->class == CLASS_DIFFERENCE;
    return !(by_old_build || by_file || as_transient || as_difference);
}

/* ---- one cause --------------------------------------------------------------------------- */

static void put_mixed_counts(const campaign *c, const finding *f, sim_text *out)
{
    sim_text_format(
        out, "in %" PRIu64 " of %" PRIu64 " run%s, and in %" PRIu64 " on the old build alone%s",
        f->runs, c->totals.runs, sim_plural(c->totals.runs), f->runs_on[BUILD_OLD],
        f->is_more_often ? ", so more often when mixed" : "");
    if (f->class < CLASS_INTRODUCED && f->runs_on[BUILD_OLD])
        sim_text_put(out, ", so it may be that old bug with other timing");
}

void campaign_put_cause_counts(const campaign *c, const finding *f, sim_text *out)
{
    if (campaign_mixes(c)) {
        put_mixed_counts(c, f, out);
        return;
    }
    sim_text_format(out, "in %" PRIu64,
                    f->class == CLASS_IN_BOTH ? f->runs_on[BUILD_NEW] : f->runs);
    if (f->class == CLASS_IN_BOTH)
        sim_text_format(out, " and %" PRIu64, f->runs_on[BUILD_OLD]);
    sim_text_format(out, " of %" PRIu64 " run%s", c->totals.runs, sim_plural(c->totals.runs));
    if (f->is_more_often)
        sim_text_put(out, ", so more often than on the old build");
    else if (f->class == CLASS_INTRODUCED)
        sim_text_put(out, ", and in none on the old build");
    else if (f->class != CLASS_IN_BOTH)
        sim_text_format(out, " on the %s build", build_names[f->side]);
}

void campaign_put_cross_check(const finding *f, sim_text *out)
{
    const cross_check *check = cause_class_evidence(f);
    const build_side other = builds_other(f->side);
    const char *name = build_names[other];
    if (f->is_more_often && f->own_seed != UINT64_MAX)
        sim_text_format(out, "the old build has this cause too, but not with seed %" PRIu64,
                        f->own_seed);
    else if (f->runs_on[other])
        sim_text_format(out, "the %s build has this cause too", name);
    else if (f->class == CLASS_IN_BOTH)
        sim_text_format(out, "the %s build has this cause too, in a further run", name);
    else if (check->result == CROSS_ABSENT)
        sim_text_format(out, "not reached in %" PRIu32 " further runs of the %s build",
                        check->runs, name);
    else if (check->result == CROSS_NOT_TRIED)
        sim_text_format(out, "the search ended before it was tried on the %s build", name);
    else if (check->result == CROSS_NOT_REPEATED)
        sim_text_put(out, "it did not fail when it was repeated");
    else if (check->result == CROSS_UNPLAYABLE)
        sim_text_format(out, "the %s build cannot play it", name);
    else
        sim_text_format(out, "the %s build fails it in another way, which may hide this cause",
                        name);
}

/* ---- the last line ----------------------------------------------------------------------- */

const char *campaign_verdict_word(int code)
{
    if (code == CMD_OK)
        return "passed";
    return code == CMD_FAILED ? "failed" : "unknown";
}

static size_t count_findings_that(const campaign *c, bool (*is_counted)(const finding *f))
{
    size_t n = 0;
    for (size_t i = 0; i < c->findings.n; i++)
        n += is_counted(&c->findings.at[i]);
    return n;
}

static void put_class_counts(const campaign *c, sim_text *out)
{
    size_t counts[FINDING_CLASSES] = {0};
    const size_t start = out->len;
    size_t known = 0;
    size_t more_often = 0;
    size_t not_repeatable = 0;
    for (size_t i = 0; i < c->findings.n; i++) {
        const finding *f = &c->findings.at[i];
        size_t *count = finding_is_not_repeatable(f) ? &not_repeatable : &counts[f->class];
        ++*(finding_is_listed_as_known(f) ? &known : count);
        more_often += f->is_more_often;
    }
    if (not_repeatable)
        sim_text_format(out, "%zu not repeatable, ", not_repeatable);
    for (finding_class k = CLASS_ONLY_MIXED; k < CLASS_DIFFERENCE; k++)
        if (counts[k])
            sim_text_format(out, "%zu %s, ", counts[k], cause_class_words(k));
    if (more_often)
        sim_text_format(out, "%zu more often, ", more_often);
    if (!campaign_mixes(c))
        sim_text_format(out, "%zu new difference%s", counts[CLASS_DIFFERENCE],
                        sim_plural(counts[CLASS_DIFFERENCE]));
    else if (out->len == start)
        sim_text_put(out, "no new finding");
    else
        out->at[out->len -= strlen(", ")] = '\0';
    if (counts[CLASS_DIFFERENCE] && c->allows_differences)
        sim_text_put(out, " (allowed)");
    if (known)
        sim_text_format(out, ", %zu known", known);
}

void campaign_put_verdict(const campaign *c, int code, sim_text *out)
{
    const uint64_t not_compared = c->totals.ends.of[TALLY_NOT_COMPARED];
    sim_text_format(out, "verdict: %s; ", campaign_verdict_word(code));
    put_class_counts(c, out);
    sim_text_put(out, "; not judged:");
    not_judged_put_parts(campaign_not_judged(c), out);
    if (not_compared)
        sim_text_format(out, ", the differences in %" PRIu64 " run%s", not_compared,
                        sim_plural(not_compared));
    for (size_t i = 0; i < c->unshared.n; i++)
        sim_text_format(out, "%s%s%s", i ? ", " : ", what only one build has (",
                        c->unshared.at[i], i + 1 == c->unshared.n ? ")" : "");
    if (c->lost.n || (c->totals.ends.of[TALLY_UNSUPPORTED] && !campaign_mixes(c)))
        sim_text_put(out, ", what only the old build can do");
    if (count_findings_that(c, finding_is_not_repeatable))
        sim_text_put(out, ", the runs that are not repeatable");
    if (!c->complete)
        sim_text_put(out, ", the unfinished part of the search");
}
