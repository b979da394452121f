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
    if (first + 1 < end && draft_is(d, first, "all")) /* no node in `drop all n1 -> n2` */
        first++;
    return (draft_span){first, end - first};
}

static draft_span nodes_after(const mender *m, const draft *d, const char *words)
{
    for (uint32_t i = 0; i < d->n; i++)
        if (draft_is(d, i, words) && draft_is_node(m, d, i + 1))
            return nodes_from(m, d, i + 1);
    return (draft_span){0};
}

/* The direction of a line without an arrow.  Nodes after `from` or `to` have their side.  The
 * line's first nodes may be bare, without such a word; then the other words tell their side. */
static draft_direction direction_in_words(const mender *m, const draft *d)
{
    draft_span from = nodes_after(m, d, FROM), to = nodes_after(m, d, TO);
    uint32_t first = 0;
    while (first < d->n && (!draft_is_node(m, d, first) || draft_is(d, first, "all")))
        first++;
    const draft_span nodes = nodes_from(m, d, first);
    const bool are_bare = nodes.n && !is_in(from, first) && !is_in(to, first);
    const uint32_t after_nodes = first + nodes.n;
    const bool has_word_before_from = from.n && from.first - 1 > after_nodes;

    if (are_bare && !to.n && (has_word_before_from || draft_has(d, INBOUND))) {
        to = nodes; /* `n3 denies from n1`, `block n3 inbound` */
    } else if (are_bare && !from.n && (to.n || draft_has(d, OUTBOUND))) {
        from = nodes; /* `cut n1 to n2`, `block n1 outbound` */
    } else if (nodes.n == 2 && !from.n && !to.n && draft_has(d, ONE_WAY)) {
        from = (draft_span){first, 1}; /* `cut n1 n2 one-way` */
        to = (draft_span){first + 1, 1};
    } else if (are_bare && from.n && !to.n) {
        return (draft_direction){nodes, from, .is_one_way = false}; /* `cut n1 from n2` */
    }
    return (draft_direction){
        from, to, .is_one_way = (from.n || to.n) && !draft_has(d, "both bidirectional")};
}

draft_direction draft_direction_of(const mender *m, const draft *d)
{
    for (uint32_t i = 0; i < d->n; i++) {
        const draft_span left = nodes_before(m, d, i), right = nodes_from(m, d, i + 1);
        if (!left.n || !right.n)
            continue;
        if (draft_is(d, i, "<-"))
            return (draft_direction){right, left, .is_one_way = true};
        if (draft_is(d, i, "-> <->"))
            return (draft_direction){left, right, .is_one_way = draft_is(d, i, "->")};
    }
    return direction_in_words(m, d);
}

static void add_side(mender *m, const draft *d, draft_span side, draft *out)
{
    for (uint32_t i = side.first; is_in(side, i); i++)
        if (draft_is_node(m, d, i))
            draft_add(out, d->words[i]);
    if (!side.n)
        draft_append(m, out, "others");
}

/* Whether the new arrow and its sides say what this word has said. */
static bool is_said_by_arrow(const draft *d, uint32_t at)
{
    if (draft_is(d, at, "all")) /* in `drop all`, it means all messages, and no nodes */
        return !draft_is(d, 0, "drop duplicate delay corrupt");
    return draft_is(d, at, "-> <- " FROM " " TO " " INBOUND " " OUTBOUND " " ONE_WAY);
}

/* The link goes where the first side stood, or before an earlier word that
 * lang_message_called() knows as a type of message. */
bool draft_with_arrow(mender *m, const draft *d, draft *out)
{
    const draft_direction way = draft_direction_of(m, d);
    bool has_link = false;
    *out = *d;
    out->n = 0;
    for (uint32_t i = 0; i < d->n; i++) {
        const bool is_side = is_in(way.from, i) || is_in(way.to, i);
        const bool is_type = i && lang_message_called(draft_text(d, i));
        if ((is_side || is_type) && !has_link) {
            add_side(m, d, way.from, out);
            draft_append(m, out, "->");
            add_side(m, d, way.to, out);
            has_link = true;
        }
        if (!is_side && !is_said_by_arrow(d, i))
            draft_add(out, d->words[i]);
    }
    return way.is_one_way;
}
