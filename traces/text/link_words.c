/* link_words.c - see link_words.h. */
#include "traces/text/link_words.h"

#include <string.h>

enum { TEXT_BYTES_MAX = 400 };

bool trace_begin_clause(sim_text *out)
{
    static const char more[] = "; …";
    if (out->len < TEXT_BYTES_MAX) {
        sim_text_put(out, out->len ? "; " : "");
        return true;
    }
    if (strcmp(out->at + out->len - strlen(more), more) != 0)
        sim_text_put(out, more);
    return false;
}

/* All links between different nodes of the two sides. */
typedef struct arrow {
    sim_set from, to;
    bool mutual;
} arrow;

static sim_set receivers_of(const sim_set *links, sim_id from, bool mutual)
{
    sim_set found = 0;
    for (sim_id to = 0; (to = sim_next(links[from - 1], to));)
        found |= sim_has(links[to - 1], from) == mutual ? sim_one(to) : 0;
    return found;
}

/* The node with the most links of this kind, and all that have the same receivers. */
static arrow widest_arrow(sim_set all, const sim_set *links, bool mutual)
{
    sim_set receivers[SIM_NODES_MAX] = {0}, clique = 0;
    sim_id widest = 1;
    for (sim_id id = 0; (id = sim_next(all, id));) {
        receivers[id - 1] = receivers_of(links, id, mutual);
        if (sim_count(receivers[id - 1]) > sim_count(receivers[widest - 1]))
            widest = id;
    }
    arrow found = {.to = receivers[widest - 1], .mutual = mutual};
    const sim_set closed = found.to | sim_one(widest);
    for (sim_id id = 0; found.to && (id = sim_next(all, id));) {
        found.from |= receivers[id - 1] == found.to ? sim_one(id) : 0;
        clique |= (receivers[id - 1] | sim_one(id)) == closed ? sim_one(id) : 0;
    }
    return clique == closed && sim_count(closed) > 2 ? (arrow){closed, closed, mutual} : found;
}

/* Removes some links.  False: there are none. */
static bool take_arrow(const trace *t, sim_set *links, arrow *out)
{
    const sim_set all = sim_first_nodes(t->header.nodes_n);
    *out = widest_arrow(all, links, true);
    if (!out->to)
        *out = widest_arrow(all, links, false);
    for (sim_id id = 0; (id = sim_next(out->from, id));)
        links[id - 1] &= ~out->to;
    for (sim_id id = 0; out->mutual && (id = sim_next(out->to, id));)
        links[id - 1] &= ~out->from;
    return out->to != 0;
}

static void put_arrow(const trace *t, arrow a, sim_text *out)
{
    trace_put_names(t, a.from, out);
    sim_text_put(out, a.mutual ? " <-> " : " -> ");
    trace_put_names(t, a.to, out);
}

void trace_put_links(const trace *t, const char *word, sim_set *links, sim_text *out)
{
    arrow a;
    for (bool first = true; take_arrow(t, links, &a); first = false) {
        if ((first || out->len >= TEXT_BYTES_MAX) && !trace_begin_clause(out))
            continue;
        sim_text_format(out, "%s ", first ? word : ",");
        put_arrow(t, a, out);
    }
}

void trace_put_link_clauses(const trace *t, const char *before, sim_set *links,
                            const char *after, sim_text *out)
{
    for (arrow a; take_arrow(t, links, &a);) {
        if (!trace_begin_clause(out))
            continue;
        sim_text_format(out, "%s%s", before, *before ? " " : "");
        put_arrow(t, a, out);
        sim_text_format(out, "%s%s", *after ? " " : "", after);
    }
}
