/* summary_logs.c - the logs of a summary, one below the other as in the thesis's figures.
 *
 *     n1     [1@1][2@1]
 *     n2 n3  [1@1][2@2][3–9@2]
 *
 * The boxes of all lines share their slots.  A slot is one index if all have room, and else a
 * stretch in which no log changes its term or ends.  If those have no room either, the oldest
 * are left out. */
#include "traces/picture/summary_page.h"

#include "traces/picture/entries.h"

enum {
    SLOTS_MAX = 24,
    DEPTH_MAX = 100000, /* entries from the end of a log that are looked at */
    DOTS = 12 * PX,
    APART = 5 * PX, /* names and their log */
    NEXT = 12 * PX, /* two logs on one line */
};

typedef struct log_group { /* columns with the same log */
    const node_state *log;
    sim_set nodes;
} log_group;

typedef struct log_table {
    const layout *l;
    log_group groups[SIM_NODES_MAX];
    int32_t groups_n;
    uint64_t ends[SLOTS_MAX +
                  1]; /* the last index of each slot, newest first; then the one before */
    int32_t widths[SLOTS_MAX];
    int32_t slots_n;
} log_table;

static uint64_t last_index(const node_state *n)
{
    return n->log && n->log->at.index > n->snapshot.index ? n->log->at.index
                                                          : n->snapshot.index;
}

static bool is_kept(const node_state *n, const log_link *e)
{
    return e && e->at.index > n->snapshot.index && n->log->at.index - e->at.index < DEPTH_MAX;
}

bool summary_logs_are_equal(const node_state *a, const node_state *b)
{
    if (a->removed != b->removed || a->snapshot.index != b->snapshot.index ||
        last_index(a) != last_index(b))
        return false;
    const log_link *one = a->log;
    const log_link *other = b->log;
    for (; is_kept(a, one) && is_kept(b, other); one = one->before, other = other->before)
        if (one->at.term != other->at.term ||
            strcmp(one->kind_and_text, other->kind_and_text) != 0 ||
            (one->at.index <= a->commit) != (one->at.index <= b->commit))
            return false;
    return true;
}

static void find_groups(log_table *t, const node_state *columns)
{
    for (int32_t i = 0; i < t->l->s->columns_n; i++) {
        log_group *g = t->groups;
        while (g < t->groups + t->groups_n && !summary_logs_are_equal(g->log, &columns[i]))
            g++;
        if (g == t->groups + t->groups_n)
            t->groups[t->groups_n++] = (log_group){&columns[i], 0};
        /* Of nodes that share a column, only the log of the first is known. */
        g->nodes |= sim_one(t->l->s->columns[i].first);
    }
}

/* ---- slots ---- */

static const log_link *entry_at(const node_state *n, uint64_t index)
{
    const log_link *e = n->log;
    while (is_kept(n, e) && e->at.index > index)
        e = e->before;
    return is_kept(n, e) && e->at.index == index ? e : NULL;
}

/* The highest index below `end` after which this log changes in any way. */
static uint64_t change_before(const log_table *t, const node_state *n, uint64_t end)
{
    if (end <= n->snapshot.index)
        return 0;
    if (end > last_index(n))
        return last_index(n);
    const log_link *newest = entry_at(n, end);
    if (!newest)
        return n->snapshot.index;
    const log_link *e = newest;
    while (is_kept(n, e->before) && e->before->at.term == newest->at.term &&
           e->before->at.index != n->commit && !*entry_letter(t->l->s, e) &&
           !*entry_letter(t->l->s, e->before) && !entry_is_evidence(t->l->s, e->at.index) &&
           !entry_is_evidence(t->l->s, e->before->at.index))
        e = e->before;
    return e->at.index - 1;
}

/* "2@1" or "2–9@1", and "≤9" for the end of a snapshot.  NULL: the log has no box there. */
static const char *box_words(const log_table *t, const node_state *n, int32_t slot)
{
    sim_arena *a = &t->l->s->arena;
    const uint64_t last = t->ends[slot];
    if (last == n->snapshot.index)
        return words_join(a, "≤", words_number(a, last), NULL);
    const log_link *e = entry_at(n, last);
    return e ? words_join(a, words_range(a, t->ends[slot + 1] + 1, last), "@",
                          words_number(a, e->at.term), entry_letter(t->l->s, e), NULL)
             : NULL;
}

/* Returns whether all indexes have a slot. */
static bool find_slots(log_table *t, int32_t room, bool each_index)
{
    t->ends[0] = 0;
    uint64_t compacted = UINT64_MAX;
    for (const log_group *g = t->groups; g < t->groups + t->groups_n; g++) {
        t->ends[0] = last_index(g->log) > t->ends[0] ? last_index(g->log) : t->ends[0];
        compacted = g->log->snapshot.index < compacted ? g->log->snapshot.index : compacted;
    }
    for (t->slots_n = 0; t->ends[t->slots_n] && t->slots_n < SLOTS_MAX; t->slots_n++) {
        const int32_t slot = t->slots_n;
        const bool is_single = each_index && t->ends[slot] > compacted;
        t->ends[slot + 1] = is_single ? t->ends[slot] - 1 : 0;
        t->widths[slot] = 0;
        for (const log_group *g = t->groups; g < t->groups + t->groups_n && !is_single; g++) {
            const uint64_t change = change_before(t, g->log, t->ends[slot]);
            t->ends[slot + 1] = change > t->ends[slot + 1] ? change : t->ends[slot + 1];
        }
        for (const log_group *g = t->groups; g < t->groups + t->groups_n; g++) {
            const char *words = trace_or_empty(box_words(t, g->log, slot));
            t->widths[slot] = length_max(t->widths[slot], words_width(words, 10, false) +
                                                              ((t->l->compact ? 5 : 8) * PX));
        }
        room -= t->widths[slot];
        if (slot && room < (t->ends[slot + 1] ? DOTS : 0))
            break;
    }
    return !t->ends[t->slots_n];
}

/* ---- drawing ---- */

static void draw_box(sim_text *o, const log_table *t, const node_state *n, int32_t slot,
                     occupied at)
{
    sim_arena *a = &t->l->s->arena;
    const log_link *e = entry_at(n, t->ends[slot]);
    const bool is_committed = !e || e->at.index <= n->commit;
    const uint64_t color =
        e ? entry_color(e->at.term, entry_letter(t->l->s, e)) : n->snapshot.term % 8;
    const int32_t width = at.right - at.left - PX;
    const int32_t height = (t->l->compact ? 11 : 13) * PX;
    const int32_t baseline = at.top + (9 * PX);
    at.top -= t->l->compact ? 0 : PX;
    sim_text_put(o, "<g>");
    svg_title(o, e ? words_join(a, t->ends[slot + 1] + 1 < e->at.index ? "up to " : "",
                                e->kind_and_text, NULL)
                   : "snapshot");
    svg_rect(o,
             words_join(a, "e t", words_number(a, color), is_committed ? "" : " un open", NULL),
             at.left, at.top, width, height, e ? 0 : 5 * PX);
    if (e && is_committed)
        svg_line(o, "act", at.left, at.top + height, at.left + width, at.top + height);
    if (e && entry_is_evidence(t->l->s, e->at.index))
        svg_rect(o, "proof", at.left, at.top, width, height, 0);
    svg_text(o, "x", at.left + (width / 2), baseline, SVG_MIDDLE, box_words(t, n, slot));
    sim_text_put(o, "</g>");
}

/* Returns its right end. */
static int32_t draw_log(sim_text *o, const log_table *t, const node_state *n, int32_t x,
                        int32_t y)
{
    sim_arena *a = &t->l->s->arena;
    const uint64_t hidden = t->ends[t->slots_n];
    if (last_index(n) <= hidden) {
        const char *words = last_index(n) ? words_join(a, "… ends at index ",
                                                       words_number(a, last_index(n)), NULL)
                                          : "empty";
        if (o)
            svg_text(o, "d", x, y + (9 * PX), SVG_START, words);
        return x + words_width(words, 10, false);
    }
    if (o && hidden)
        svg_text(o, "d", x, y + (9 * PX), SVG_START, "…");
    x += hidden ? DOTS : 0;
    int32_t left = x; /* a snapshot covers the slots before its end */
    for (int32_t slot = t->slots_n - 1; slot >= 0 && t->ends[slot] <= last_index(n); slot--) {
        x += t->widths[slot];
        if (t->ends[slot] < n->snapshot.index)
            continue;
        if (o && box_words(t, n, slot))
            draw_box(o, t, n, slot, (occupied){NULL, left, x, y, 0});
        else if (o)
            svg_text(o, "d", left, y + (9 * PX), SVG_START, t->widths[slot] >= DOTS ? "…" : "");
        left = x;
    }
    return x;
}

static const char *group_words(const log_table *t, const log_group *g, int32_t room)
{
    excerpt *s = t->l->s;
    const bool is_all =
        g->nodes == sim_first_nodes(s->t->header.nodes_n) && sim_count(g->nodes) > 1;
    const char *names = words_join(&s->arena, trace_servers_words(&s->arena, s->t, g->nodes),
                                   g->log->removed ? " (removed)" : "", NULL);
    return words_cut(&s->arena,
                     is_all
                         ? "all logs"
                         : words_join(&s->arena, g == t->groups ? "log of " : "", names, NULL),
                     room, 10, false);
}

int32_t summary_logs_draw(sim_text *o, const layout *l, const node_state *columns,
                          occupied place, bool packed)
{
    log_table t = {.l = l};
    find_groups(&t, columns);
    const int32_t names_max = (place.right - place.left) * 3 / 5;
    int32_t names = 0;
    for (const log_group *g = t.groups; g < t.groups + t.groups_n; g++)
        names =
            length_max(names, words_width(group_words(&t, g, names_max), 10, false) + APART);
    const int32_t room = place.right - place.left - names;
    if (packed || !find_slots(&t, room, true))
        find_slots(&t, room, false);
    int32_t lines = 0;
    int32_t x = place.left;
    for (const log_group *g = t.groups; g < t.groups + t.groups_n; g++) {
        const char *words = group_words(&t, g, names_max);
        const int32_t before = packed ? words_width(words, 10, false) + APART : names;
        if (!lines || !packed || draw_log(NULL, &t, g->log, x + before, 0) > place.right) {
            lines++;
            x = place.left;
        }
        const int32_t y = place.top + ((lines - 1) * summary_log_line(l));
        if (o) {
            sim_text_put(o, "<g");
            svg_attribute(o, "data-node", names_words(l->s, g->nodes));
            sim_text_char(o, '>');
            svg_text(o, "d", x + before - APART, y + (9 * PX), SVG_END, words);
        }
        x = draw_log(o, &t, g->log, x + before, y) + NEXT;
        if (o)
            sim_text_put(o, "</g>");
    }
    return lines;
}
