/* distances.c - words for the distances between sites.  They explain a time, and are no fault.
 */
#include "traces/waiting/inquiry.h"

enum { DISTANCES_MAX = 3 }; /* that one clause names */

static const char *range_of(inquiry *q, const sim_distance *d)
{
    sim_text text = {0};
    sim_distance_put_latency(d, &text);
    return sim_arena_keep(&q->arena, &text);
}

/* The node's site, unless the other node is there too. */
static const char *place_of(inquiry *q, sim_id node, sim_id other)
{
    const sim_site *site = sim_site_of(&q->t->sites, node);
    return site && !sim_has(site->nodes, other) ? site->name : wait_name(q, node);
}

/* The longer of the two directions, or NULL. */
static const sim_distance *between(const inquiry *q, sim_id a, sim_id b)
{
    const sim_distance *forth = sim_distance_of(&q->t->sites, a, b);
    const sim_distance *back = sim_distance_of(&q->t->sites, b, a);
    return !forth || (back && back->latency.high > forth->latency.high) ? back : forth;
}

const char *wait_exchanges(inquiry *q, sim_id own, sim_set peers, bool are_needed)
{
    const char *text = "";
    sim_set left = peers;
    uint32_t named = 0;
    for (sim_id peer = 0; named < DISTANCES_MAX && (peer = sim_next(left, peer));) {
        const sim_distance *d = between(q, own, peer);
        if (!d)
            continue;
        const char *place = place_of(q, peer, own);
        for (sim_id id = 0; (id = sim_next(left, id));)
            if (between(q, own, id) == d && strcmp(place_of(q, id, own), place) == 0)
                left &= ~sim_one(id);
        text = wait_format(q, "%s%s%s, %s away%s (%s)", text, named++ ? ", and with " : "",
                           place, range_of(q, d), d->is_two_way ? "" : " in one direction",
                           wait_line(q, d->line));
    }
    if (left)
        text = wait_format(q, "%s%s%s%s", text, named ? ", and with " : "", wait_names(q, left),
                           wait_option(q, TRACE_OPTION_latency, q->all));
    const bool is_only = are_needed && named == 1 && !left;
    return wait_format(q, "%s %s", is_only ? "waits for" : "exchanges messages with", text);
}

const char *wait_latency(inquiry *q, sim_id from, sim_id to)
{
    const sim_distance *d = sim_distance_of(&q->t->sites, from, to);
    return d ? wait_format(q, " (from %s to %s takes %s, %s)", place_of(q, from, to),
                           place_of(q, to, from), range_of(q, d), wait_line(q, d->line))
             : wait_option(q, TRACE_OPTION_latency, q->all);
}
