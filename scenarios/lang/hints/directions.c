/* directions.c - the direction that a line names, with an arrow or in words.
 *
 * `n2 <- n1`, `to n2 from n1` and `-s n1 -d n2` all mean `n1 -> n2`.  `inbound n2` leaves the
 * senders open. */
#include "scenarios/lang/hints/mending.h"

#define FROM     "from -s src source"
#define TO       "to towards -d dst destination"
#define INBOUND  "inbound incoming ingress downstream"
#define OUTBOUND "outbound outgoing egress upstream"
#define ONE_WAY  "one-way unidirectional asymmetric"

static bool is_in(draft_span span, uint32_t at)
{
    return at >= span.first && at < span.first + span.n;
}

/* The nodes that begin at this word, with an `and` between them or without. */
static draft_span nodes_from(const mender *m, const draft *d, uint32_t first)
{
    uint32_t end = first;
    while (draft_is_node(m, d, end) ||
           (end > first && draft_is(d, end, "and ,") && draft_is_node(m, d, end + 1)))
        end++;
    return (draft_span){first, end - first};
}

static draft_span nodes_before(const mender *m, const draft *d, uint32_t end)
{
    uint32_t first = end;
    while (first && draft_is_node(m, d, first - 1))
        first--;
    first += first + 1 < end && draft_is(d, first, "all"); /* of `drop all n1 -> n2` */
    return (draft_span){first, end - first};
}

static draft_span nodes_after(const mender *m, const draft *d, const char *words)
{
    for (uint32_t i = 0; i < d->n; i++)
        if (draft_is(d, i, words) && draft_is_node(m, d, i + 1))
            return nodes_from(m, d, i + 1);
    return (draft_span){0};
}

draft_direction draft_direction_of(const mender *m, const draft *d)
{
    for (uint32_t i = 0; i < d->n; i++) {
        const draft_span left = nodes_before(m, d, i), right = nodes_from(m, d, i + 1);
        if (left.n && right.n && draft_is(d, i, "-> <-> <-"))
            return draft_is(d, i, "<-")
                       ? (draft_direction){right, left, .is_one_way = true}
                       : (draft_direction){left, right, .is_one_way = draft_is(d, i, "->")};
    }
    draft_direction out = {nodes_after(m, d, FROM), nodes_after(m, d, TO), true};
    uint32_t first = 0;
    while (first < d->n && (!draft_is_node(m, d, first) || draft_is(d, first, "all")))
        first++;
    const draft_span nodes = nodes_from(m, d, first);
    const bool is_bare = nodes.n && !is_in(out.from, first) && !is_in(out.to, first);
    /* As in `n3 denies from n1`, and not in `cut n3 from n1`. */
    const bool receives = out.from.first > first + nodes.n + 1;
    if (is_bare && (receives || draft_has(d, INBOUND)) && !out.to.n)
        out.to = nodes;
    else if (is_bare && (out.to.n || draft_has(d, OUTBOUND)) && !out.from.n)
        out.from = nodes;
    else if (nodes.n == 2 && draft_has(d, ONE_WAY) && !out.from.n && !out.to.n)
        out = (draft_direction){{first, 1}, {first + 1, 1}, true};
    else if (is_bare && out.from.n && !out.to.n) /* `cut n1 from n2` is for both directions */
        return (draft_direction){nodes, out.from, false};
    out.is_one_way = (out.from.n || out.to.n) && !draft_has(d, "both bidirectional");
    return out;
}

static void add_side(mender *m, const draft *d, draft_span side, draft *out)
{
    for (uint32_t i = side.first; is_in(side, i); i++)
        if (draft_is_node(m, d, i))
            draft_add(out, d->words[i]);
    if (!side.n)
        draft_append(m, out, "others");
}

bool draft_with_arrow(mender *m, const draft *d, draft *out)
{
    const draft_direction way = draft_direction_of(m, d);
    bool has_link = false;
    *out = *d;
    out->n = 0;
    for (uint32_t i = 0; i < d->n; i++) {
        const bool is_side = is_in(way.from, i) || is_in(way.to, i);
        const bool is_type =
            i && lang_message_called(draft_text(d, i)); /* it follows the link */
        if ((is_side || is_type) && !has_link) {
            add_side(m, d, way.from, out);
            draft_append(m, out, "->");
            add_side(m, d, way.to, out);
            has_link = true;
        }
        if (!is_side &&
            !draft_is(d, i, "-> <- " FROM " " TO " " INBOUND " " OUTBOUND " " ONE_WAY) &&
            (!draft_is(d, i, "all") || draft_is(d, 0, "drop duplicate delay corrupt")))
            draft_add(out, d->words[i]);
    }
    return way.is_one_way;
}
