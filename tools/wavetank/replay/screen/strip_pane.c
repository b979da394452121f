/* strip_pane.c - the whole run in a line for each node, or in one line of leaders.
 *
 *           ╵cut                    ╵heal ^     !
 *     ─cand╌leader T1━━━━━━━━━━━━━━━━━━━━━──────
 *
 * Each stretch has its word inside, so the strip needs no legend.  A column stands for an equal
 * share of the events, and shows the state in its middle. */
#include "tools/wavetank/replay/screen/panes.h"
#include "traces/model/typed_fields.h"

#include <inttypes.h>

static const struct {
    const char *word, *short_word, *fill[2], *ink; /* fill: in Unicode and in ASCII */
} looks[NODE_LOOKS] = {
    [NODE_FOLLOWER] = {"", "", {"─", "-"}, INK_DIM},
    [NODE_UNKNOWN] = {"unknown", "?", {" ", " "}, INK_DIM},
    [NODE_LEARNER] = {"learner", "", {"─", "-"}, INK_DIM},
    [NODE_PRE_CANDIDATE] = {"pre-candidate", "pre", {"╌", "~"}, INK_CYAN},
    [NODE_CANDIDATE] = {"candidate", "cand", {"╌", "~"}, INK_CYAN},
    [NODE_LEADER] = {"", "", {"━", "="}, INK_GREEN},
    [NODE_PAUSED] = {"paused", "", {"·", "."}, INK_MAGENTA},
    [NODE_DOWN] = {"down", "", {"·", "."}, INK_RED},
};

typedef struct stretch {
    node_look look;
    const char *word, *short_word;
} stretch;

static int column_of(const view *v, uint64_t seq, int width)
{
    return (int)((seq - 1) * (uint64_t)width / v->d->trace->events_n);
}

static uint64_t middle_of(const view *v, int column, int width)
{
    return 1 + (((2 * (uint64_t)column) + 1) * v->d->trace->events_n / (2 * (uint64_t)width));
}

/* ---- roles ---- */

static stretch stretch_of_node(view *v, sim_id node, uint64_t seq)
{
    const node_span *span = run_index_span(v->index, node, seq);
    if (span->look != NODE_LEADER)
        return (stretch){span->look, looks[span->look].word, looks[span->look].short_word};
    const char *term = frame_format(&v->f, "T%" PRIu64, span->term);
    return (stretch){NODE_LEADER, frame_format(&v->f, "leader %s", term), term};
}

/* The leader of the highest term.  One that is paused does not lead. */
static stretch stretch_of_cluster(view *v, uint64_t seq)
{
    const node_span *best = NULL;
    sim_id leader = 0;
    bool is_known = true;
    for (sim_id id = 1; id <= v->d->trace->header.nodes_n; id++) {
        const node_span *span = run_index_span(v->index, id, seq);
        is_known &= span->look != NODE_UNKNOWN;
        if (span->look == NODE_LEADER && (!best || span->term > best->term)) {
            best = span;
            leader = id;
        }
    }
    if (!best)
        return (stretch){NODE_FOLLOWER, is_known ? "no leader" : "no known leader", ""};
    const char *name = frame_clean(&v->f, v->d->trace->names[leader]);
    return (stretch){NODE_LEADER, frame_format(&v->f, "%s leads T%" PRIu64, name, best->term),
                     name};
}

static stretch stretch_at(view *v, sim_id node, int column, int width)
{
    const uint64_t seq = middle_of(v, column, width);
    return node ? stretch_of_node(v, node, seq) : stretch_of_cluster(v, seq);
}

static void add_lane(view *v, sim_id node, pane *out)
{
    sim_text line = {0};
    for (int x = 0, end = 0; x < out->width; x = end) {
        const stretch own = stretch_at(v, node, x, out->width);
        for (end = x + 1; end < out->width; end++) {
            const stretch next = stretch_at(v, node, end, out->width);
            if (next.look != own.look || strcmp(next.word, own.word) != 0)
                break;
        }
        const char *word = frame_width(own.word) < end - x         ? own.word
                           : frame_width(own.short_word) < end - x ? own.short_word
                                                                   : "";
        sim_text_format(&line, INK_PLAIN "%s%s", looks[own.look].ink, word);
        for (int used = x + frame_width(word); used < end; used++)
            sim_text_put(&line, looks[own.look].fill[v->f.ascii]);
    }
    pane_add_target(out, (pane_target){out->n, 0, out->width, 1, v->d->trace->events_n});
    pane_add(out, 0, "", line.at);
    sim_text_free(&line);
}

/* ---- faults ---- */

static const char *fault_word(view *v, const trace_event *e, bool names_node)
{
#define VERB_TEXT(name, text) text,
    static const char *const verbs[] = {"", SIM_VERBS(VERB_TEXT)};
#undef VERB_TEXT
    if (e->kind == SIM_EVENT_COMMAND)
        return verbs[trace_verb(e)];
    const char *word = e->kind == SIM_EVENT_PARTITION ? "cut" : sim_event_kind_name(e->kind);
    const bool is_of_node = e->node_id && !sim_event_is_message(e->kind);
    return names_node && is_of_node ? frame_format(&v->f, "%s %s", word, e->node) : word;
}

/* The first fault among the events of this column, or NULL. */
static const trace_event *fault_in(const view *v, int column, int width)
{
    const run_index *x = v->index;
    const uint64_t events_n = x->t->events_n;
    const uint64_t first =
        1 + ((((uint64_t)column * events_n) + (uint64_t)width - 1) / (uint64_t)width);
    const size_t below = position_list_below(&x->changes, run_index_find(x, first));
    const uint64_t seq = below < x->changes.n ? x->rows[x->changes.at[below]].first : 0;
    return seq && column_of(v, seq, width) == column ? &x->t->events[seq - 1] : NULL;
}

/* A word that has no room before the next sign is left out, and its tick stays. */
static void add_marks(view *v, bool names_nodes, pane *out)
{
    const int width = out->width;
    const int here = column_of(v, v->d->seq, width);
    const int failure = v->failure->has_failed ? column_of(v, v->failure->seq, width) : width;
    sim_text line = {0};
    for (int x = 0; x < width; x++) {
        const trace_event *e = x == here || x == failure ? NULL : fault_in(v, x, width);
        if (!e) {
            sim_text_put(&line, x == here      ? INK_BOLD "^" INK_PLAIN
                                : x == failure ? INK_ALARM "!" INK_PLAIN
                                               : " ");
            continue;
        }
        const char *word = frame_clean(&v->f, fault_word(v, e, names_nodes));
        const int end = x + frame_width(word);
        const bool fits =
            end < width && (here < x || here > end) && (failure < x || failure > end);
        const bool ends_fault = e->kind == SIM_EVENT_HEAL || e->kind == SIM_EVENT_RESTART ||
                                e->kind == SIM_EVENT_RESUME;
        sim_text_format(&line, "%s%s%s" INK_PLAIN,
                        ends_fault                     ? INK_GREEN
                        : e->kind == SIM_EVENT_COMMAND ? INK_MAGENTA
                                                       : INK_RED,
                        v->f.ascii ? "'" : "╵", fits ? word : "");
        x = fits ? end : x;
    }
    pane_add_target(out, (pane_target){out->n, 0, width, 1, v->d->trace->events_n});
    pane_add(out, 0, "", line.at);
    sim_text_free(&line);
}

pane strip_of_nodes(view *v, int width, const sim_id *ids, int n)
{
    pane out = pane_new(&v->f, width);
    add_marks(v, false, &out);
    for (int i = 0; i < n; i++) {
        add_lane(v, ids[i], &out);
        pane_fill(&out, i + 2);
    }
    return out;
}

pane strip_of_leaders(view *v, int width)
{
    pane out = pane_new(&v->f, width);
    add_marks(v, true, &out);
    add_lane(v, 0, &out);
    return out;
}
