/* advice.c - what the author of a wrong line must know besides its right form. */
#include "scenarios/lang/hints/mending.h"

#include <string.h>

static const char *side_of(mender *m, const draft *d, draft_span side)
{
    draft nodes = {0};
    for (uint32_t i = side.first; i < side.first + side.n; i++)
        if (draft_is_node(m, d, i))
            draft_add(&nodes, d->words[i]);
    return nodes.n ? draft_line(m, &nodes) : "others";
}

static const char *link_of(mender *m, const draft *d)
{
    const draft_direction way = draft_direction_of(m, d);
    if (!way.from.n && !way.to.n)
        return "A -> B";
    return lang_format(&m->arena, "%s %s %s", side_of(m, d, way.from),
                       way.is_one_way ? "->" : "<->", side_of(m, d, way.to));
}

static const char *latency_of(const draft *d)
{
    const char *latency = "RANGE";
    uint32_t n = 0;
    for (uint32_t i = 0; i < d->n; i++)
        if (draft_is_duration(d, i))
            latency =
                n++ || draft_is(d, i - 1, "for after at") ? "RANGE" : d->words[i].token.text;
    return latency;
}

/* Who writes `drop` or `delay` mostly means a fault that lasts. */
static const char *lasting_fault(mender *m, const draft *written, const draft *meant)
{
    const char *link = link_of(m, written);
    if (draft_is(meant, 0, "drop"))
        return lang_format(&m->arena,
                           "'cut %s' loses all later ones, and 'link %s loss PERCENT' some",
                           link, link);
    if (draft_is(meant, 0, "delay"))
        return lang_format(&m->arena, "'link %s latency %s' slows all later ones", link,
                           latency_of(written));
    if (draft_is(meant, 0, "corrupt") && !draft_has(meant, "disk snapshot vote entry log"))
        return lang_format(&m->arena,
                           "'link %s loss PERCENT' has the same effect on later ones", link);
    return draft_is(meant, 0, "duplicate") ? "no command duplicates later ones" : NULL;
}

static const char *missing_spare(const mender *m, const draft *written, const draft *meant)
{
    const lang_parser *p = m->parser;
    if (!p->cluster_set || !draft_is(meant, 0, "add promote demote reconfigure"))
        return NULL;
    for (const draft_word *w = written->words; w < written->words + written->n; w++)
        if (lang_looks_like_node(&w->token) && !lang_node_of(p, &w->token))
            return w->token.text;
    return NULL;
}

const char *draft_with_advice(mender *m, const draft *meant, const char *hint)
{
    const draft written = draft_of_line(m);
    const char *spare = missing_spare(m, &written, meant);
    if (spare && !strstr(hint, "spare"))
        return lang_format(&m->arena,
                           "%s (a node that joins later needs 'spare %s' in the set-up)", hint,
                           spare);
    const bool shows_command = sim_starts_with(hint, "write:") ||
                               sim_starts_with(hint, "write,") ||
                               sim_starts_with(hint, "the form is:");
    const char *lasting = shows_command ? lasting_fault(m, &written, meant) : NULL;
    return lasting ? lang_format(&m->arena, "%s (this acts only on messages now in flight; %s)",
                                 hint, lasting)
                   : hint;
}
