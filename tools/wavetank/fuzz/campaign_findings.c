/* campaign_findings.c - finds or adds the finding to which a failure belongs, in a search or a
 * merge, and marks it as known if a file of --known hides it (known.h). */
#include "tools/wavetank/fuzz/campaign.h"
#include "tools/wavetank/fuzz/cause_record.h"

search_verdict campaign_with_library(const search_verdict *verdict)
{
    search_verdict named = *verdict;
    if (builds_are_compared()) {
        *named.library = '\0';
        builds_name(&named);
    } else if (!*named.library) {
        search_name_library(&named, sim_engine_used(), NULL);
    }
    return named;
}

bool campaign_is_difference(const campaign *c, const finding *f)
{
    return campaign_compares(c) && cause_is_difference(f->title.at);
}

bool campaign_allows_difference(const campaign *c, const finding *f)
{
    return c->allows_differences && campaign_is_difference(c, f) &&
           !finding_is_not_repeatable(f);
}

bool campaign_is_compared_failure(const campaign *c, const finding *f)
{
    return campaign_compares(c) && !campaign_is_difference(c, f) && !finding_is_measured(f);
}

/* In a mixed search, a file hides only failures of its own mixed_kind, and the finding's kind
 * is not known until its examples are checked.  So this notes a file for each kind. */
static void note_known_files(const campaign *c, const search_verdict *failure, finding *f)
{
    if (known_has_excess(f->excess))
        return; /* the finding is for the runs that the files do not hide */
    for (mixed_kind kind = 0; kind < MIXED_KINDS; kind++) {
        const known_cause *known = known_find_of_kind(&c->known, failure, kind);
        if (failure->grade > f->grade) /* a file must hide the gravest run */
            sim_text_clear(&f->known_as[kind]);
        if (known && failure->grade >= f->grade && !f->known_as[kind].len)
            sim_text_put(&f->known_as[kind], known->path.at);
    }
}

/* The excess under which a failure is counted. */
static known_excess choose_excess(const campaign *c, const search_verdict *failure,
                                  build_side side, known_excess recorded)
{
    if (side == BUILD_OLD)
        return (known_excess){0}; /* the files of --known hide only the new build's failures */
    const known_excess own = known_excess_of(&c->known, failure);
    const bool has_file_with_cause = known_find(&c->known, failure) || known_has_excess(own);
    /* A merge that has no such file relies on what the shard has found with its files. */
    return has_file_with_cause ? own : recorded;
}

finding *campaign_add_recorded_finding(campaign *c, const search_verdict *failure,
                                       build_side side, known_excess recorded)
{
    const size_t findings_before = c->findings.n;
    const known_cause *known = known_find(&c->known, failure);
    const known_excess excess = choose_excess(c, failure, side, recorded);
    sim_text cause = {0};
    known_put_cause(known, failure, &cause);
    finding *f = findings_add_on(&c->findings, cause.at, failure->title, side, excess);
    sim_text_free(&cause);
    const bool is_added = c->findings.n > findings_before;
    f->is_hang |= failure->hung;
    if (campaign_mixes(c)) {
        note_known_files(c, failure, f);
    } else if (known && is_added && !finding_is_better(f) && side == BUILD_NEW) {
        f->known = true;
        f->grade = known->grade;
        sim_text_put(&f->path, known->path.at);
    }
    /* A known finding has the grade of its file.  But --allow-transient excuses a cause that
     * the new build has more often only if the runs are transient too, so their grade counts.
     */
    if (known && f->known && f->grade == GRADE_TRANSIENT && campaign_compares(c))
        f->grade = failure->grade;
    return f;
}

finding *campaign_add_finding(campaign *c, const search_verdict *failure, build_side side)
{
    return campaign_add_recorded_finding(c, failure, side, (known_excess){0});
}

/* Such a file has the last rank, so any seed with its cause is a better example. */
int campaign_add_surprises(campaign *c)
{
    int code = CMD_OK;
    for (size_t i = 0; i < c->known.surprises_n; i++) {
        /* A copy, because the files that are run next can add surprises, which moves them. */
        const search_verdict failure = c->known.surprises[i].verdict;
        cmd_worsen(&code, campaign_run_known_for(c, &failure));
        const known_surprise *surprise = &c->known.surprises[i];
        if (known_find(&c->known, &surprise->verdict))
            continue; /* another file hides it */
        finding *f = campaign_add_finding(c, &surprise->verdict, BUILD_NEW);
        if (f->surprise.len)
            continue;
        const search_verdict named = campaign_with_library(&surprise->verdict);
        finding_example *e = finding_add_example(f, UINT64_MAX, surprise->text.at, &named);
        if (e) {
            e->is_from_file = true;
            if (named.took_another_course) /* what does not repeat cannot be shrunk */
                e->taken = e->shrunk = true;
        }
        finding_note_modes(f, named.modes);
        sim_text_put(&f->surprise, surprise->path.at);
    }
    return code;
}
