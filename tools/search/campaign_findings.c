/* campaign_findings.c - makes findings of the failures of a search or a merge (campaign.h). */
#include "tools/search/campaign.h"
#include "tools/search/cause_record.h"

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

static void note_known_files(const campaign *c, const search_verdict *failure, finding *f)
{
    for (mixed_kind kind = 0; kind < MIXED_KINDS && !known_has_excess(f->excess); kind++) {
        const known_cause *known = known_find_of_kind(&c->known, failure, kind);
        if (failure->grade > f->grade) /* a file must hide the gravest run */
            sim_text_clear(&f->known_as[kind]);
        if (known && failure->grade >= f->grade && !f->known_as[kind].len)
            sim_text_put(&f->known_as[kind], known->path.at);
    }
}

finding *campaign_add_recorded_finding(campaign *c, const search_verdict *failure,
                                       build_side side, known_excess recorded)
{
    const size_t before = c->findings.n;
    const known_cause *known = known_find(&c->known, failure);
    known_excess excess = known_excess_of(&c->known, failure);
    if (side == BUILD_OLD)
        excess = (known_excess){0};
    else if (!known && !known_has_excess(excess))
        excess = recorded;
    sim_text cause = {0};
    known_put_cause(known, failure, &cause);
    finding *f = findings_add_on(&c->findings, cause.at, failure->title, side, excess);
    sim_text_free(&cause);
    f->is_hang |= failure->hung;
    if (campaign_mixes(c)) {
        note_known_files(c, failure, f);
    } else if (known && c->findings.n > before && !finding_is_better(f) && side == BUILD_NEW) {
        f->known = true;
        f->grade = known->grade;
        sim_text_put(&f->path, known->path.at);
    }
    if (known && f->known && f->grade == GRADE_TRANSIENT && campaign_compares(c))
        f->grade = failure->grade; /* `more often` is allowed only if the runs are transient */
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
        const search_verdict failure = c->known.surprises[i].verdict; /* they may move */
        cmd_worsen(&code, campaign_run_known_for(c, &failure));
        const known_surprise *s = &c->known.surprises[i];
        finding *f = known_find(&c->known, &s->verdict)
                         ? NULL
                         : campaign_add_finding(c, &s->verdict, BUILD_NEW);
        if (!f || f->surprise.len)
            continue;
        const search_verdict named = campaign_with_library(&s->verdict);
        finding_example *e = finding_add_example(f, UINT64_MAX, s->text.at, &named);
        if (e) {
            e->is_from_file = true;
            e->taken = e->shrunk = named.took_another_course; /* no trial can tell */
        }
        finding_note_modes(f, named.modes);
        sim_text_put(&f->surprise, s->path.at);
    }
    return code;
}
