/* nodes_pane.c - the state of each node with its log, and of each client.
 *
 *               role      term vote leader commit log, (after commit), [not on disk]
 *     east  e1  leader    1    e1   e1     1      1@1 [2@1]*
 *           e2  follower  1    e1   e1     1      1@1
 *
 * A star marks what the current row has changed up to the current event. */
#include "sim/membership.h"
#include "tools/wavetank/replay/log_view.h"
#include "tools/wavetank/replay/screen/panes.h"
#include "traces/faults.h"
#include "traces/model/builds.h"
#include "traces/model/requests/clients.h"

#include <inttypes.h>

typedef enum column {
    SITE,
    NAME,
    BUILD,
    ROLE,
    TERM,
    VOTE,
    LEADER,
    COMMIT,
    APPLIED,
    CUT_TO,
    LOG,
    COLUMNS
} column;

static const struct {
    const char *head;
    uint32_t bits; /* SIM_STATE_ */
    bool is_lost_in_crash;
} columns[COLUMNS] = {
    [SITE] = {"", 0, false},
    [NAME] = {"", 0, false},
    [BUILD] = {"build", 0, false},
    [ROLE] = {"role", SIM_STATE_ROLE, false},
    [TERM] = {"term", SIM_STATE_TERM, false},
    [VOTE] = {"vote", SIM_STATE_VOTE, false},
    [LEADER] = {"leader", SIM_STATE_LEADER, true},
    [COMMIT] = {"commit", SIM_STATE_COMMIT, true},
    [APPLIED] = {"applied", SIM_STATE_APPLIED, true},
    [CUT_TO] = {"cut to", 0, false},
    [LOG] = {"log", SIM_STATE_LAST | SIM_STATE_DURABLE | SIM_STATE_SNAPSHOT, false},
};

enum { LOG_MIN = 16, CELL_MAX = 20 };

typedef struct line { /* of one node, or of several whose cells are equal */
    sim_set nodes;
    const char *cells[COLUMNS];
    uint32_t changed; /* a bit for each column */
    const char *ink;  /* of its role */
} line;

typedef struct table {
    view *v;
    line lines[SIM_NODES_MAX];
    int n;
    int widths[COLUMNS]; /* 0: the column is left out */
} table;

/* ---- cells ---- */

static const char *role_of(const view *v, sim_id id, const trace_node *n)
{
    if (n->crashed)
        return v->d->trace->imported ? "down" : "crashed";
    if (n->paused)
        return n->role_id == SIM_LEADER ? "paused leader" : "paused";
    if (trace_model_fault(v->d->model, TRACE_FAULT_THREAD_STOPPED, id, 0))
        return frame_format(&((view *)v)->f, "%s, preempted", n->role);
    return n->role;
}

static const char *cell_of(view *v, sim_id id, column c)
{
    const trace *t = v->d->trace;
    const trace_node *n = trace_model_node(v->d->model, id);
    const sim_site *site = sim_site_of(&t->sites, id);
    if (n->crashed && columns[c].is_lost_in_crash)
        return "-";
    if (c != ROLE && c != LOG && n->unknown & columns[c].bits)
        return "?";
    switch (c) {
    case SITE:
        return site ? site->name : "";
    case BUILD:
        return t->header.against ? trace_build_at(t, id, v->d->seq) : "";
    case ROLE:
        return role_of(v, id, n);
    case TERM:
    case COMMIT:
    case APPLIED:
        return frame_format(&v->f, "%" PRIu64,
                            c == TERM     ? n->term
                            : c == COMMIT ? n->commit
                                          : n->applied);
    case VOTE:
        return *n->vote ? n->vote : "-";
    case LEADER:
        return *n->leader ? n->leader : "-";
    case CUT_TO:
        return n->cut_to ? trace_side_words(&v->f.arena, t, n->cut_to) : "";
    case NAME:
    case LOG:
    case COLUMNS:
        break;
    }
    return c == NAME ? n->name : "";
}

/* Comparing with the previous stop instead would light everything after a jump. */
static uint32_t changed_columns(const view *v, sim_id id)
{
    uint32_t changed = 0;
    for (uint64_t seq = v->row.first; seq <= v->d->seq; seq++) {
        const trace_event *e = &v->d->trace->events[seq - 1];
        const bool is_lifecycle = e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_RESUME;
        for (column c = 0; e->node_id == id && c < COLUMNS; c++)
            if (e->delta->changed & columns[c].bits || (c == ROLE && is_lifecycle))
                changed |= 1U << c;
    }
    return changed;
}

static const char *ink_of(const trace_node *n)
{
    if (n->crashed || n->paused)
        return n->crashed ? INK_RED : INK_MAGENTA;
    if (n->role_id == SIM_CANDIDATE || n->role_id == SIM_PRE_CANDIDATE)
        return INK_CYAN;
    return n->role_id == SIM_LEADER ? INK_GREEN : "";
}

static void fill_lines(table *t)
{
    view *v = t->v;
    for (t->n = 0; t->n < (int)v->d->trace->header.nodes_n; t->n++) {
        const sim_id id = v->index->order[t->n];
        line *x = &t->lines[t->n];
        *x = (line){.nodes = sim_one(id), .changed = changed_columns(v, id)};
        x->ink = ink_of(trace_model_node(v->d->model, id));
        for (column c = 0; c < COLUMNS; c++)
            x->cells[c] = frame_clean(&v->f, cell_of(v, id, c));
    }
}

/* ---- widths ---- */

static bool says_something(const table *t, column c)
{
    for (const line *x = t->lines; x < t->lines + t->n; x++)
        if (c == APPLIED ? strcmp(x->cells[c], x->cells[COMMIT]) != 0 && *x->cells[c] != '?'
                         : *x->cells[c] != '\0')
            return true;
    return false;
}

/* Returns the room that is left for the logs. */
static int measure(table *t, int width)
{
    for (column c = 0; c < LOG; c++) {
        t->widths[c] = says_something(t, c) ? (int)strlen(columns[c].head) + 1 : 0;
        for (const line *x = t->lines; t->widths[c] && x < t->lines + t->n; x++) {
            const int own = frame_width(x->cells[c]) + 1 + (c <= ROLE || x->changed >> c & 1);
            t->widths[c] = own > t->widths[c] ? own : t->widths[c];
        }
        t->widths[c] = t->widths[c] < CELL_MAX ? t->widths[c] : CELL_MAX;
        width -= t->widths[c];
    }
    /* The diagram shows the cuts too, and the logs matter more than the votes. */
    static const column spared[] = {CUT_TO, LEADER, VOTE, APPLIED};
    for (size_t i = 0; i < sizeof spared / sizeof *spared && width < LOG_MIN; i++) {
        width += t->widths[spared[i]];
        t->widths[spared[i]] = 0;
    }
    return width;
}

static void fill_logs(table *t, int room)
{
    view *v = t->v;
    for (line *x = t->lines; x < t->lines + t->n; x++) {
        sim_text log = sim_text_of("");
        const sim_id id = sim_next(x->nodes, 0);
        const trace_node *n = trace_model_node(v->d->model, id);
        const uint64_t commit =
            n->crashed ? run_index_span(v->index, id, v->d->seq)->commit : n->commit;
        /* ASCII needs up to a third more. */
        log_view_runs(v->d->model, id, commit, v->f.ascii ? room - 4 : room - 1, &log);
        x->cells[LOG] = frame_clean(&v->f, log.at);
        sim_text_free(&log);
    }
}

/* ---- many nodes ---- */

static bool are_alike(const line *a, const line *b)
{
    for (column c = 0; c < COLUMNS; c++)
        if (c != NAME && strcmp(a->cells[c], b->cells[c]) != 0)
            return false;
    return a->changed == b->changed;
}

static void share_lines(table *t)
{
    int kept = 0;
    for (const line *x = t->lines; x < t->lines + t->n; x++) {
        line *same = t->lines;
        const char *names = NULL;
        for (; same < t->lines + kept; same++) {
            names = trace_servers_words(&t->v->f.arena, t->v->d->trace, same->nodes | x->nodes);
            if (are_alike(same, x) && frame_width(names) < CELL_MAX - 4)
                break;
        }
        if (same == t->lines + kept) {
            t->lines[kept++] = *x;
        } else {
            same->nodes |= x->nodes;
            same->cells[NAME] = frame_clean(&t->v->f, names);
        }
    }
    t->n = kept;
}

/* The line that has the node, or the first one if the event is of no node. */
static int line_of(const table *t, sim_id node)
{
    for (int i = 0; i < t->n; i++)
        if (sim_has(t->lines[i].nodes, node))
            return i;
    return 0;
}

/* Beside the reason of a failure, the lines of the nodes that it names come first.  Then come
 * those around the node of the current event.  Returns the nodes of the other lines. */
static sim_set keep_lines(table *t, int most)
{
    bool is_kept[SIM_NODES_MAX] = {0};
    int kept = 0;
    const failure_view *failure = t->v->failure;
    const uint32_t named = t->v->shows_reason ? failure->nodes_n : 0;
    for (uint32_t i = 0; i < named && kept < most; i++) {
        const int at = line_of(t, failure->nodes[i]);
        kept += !is_kept[at];
        is_kept[at] = true;
    }
    const int here = line_of(t, view_event(t->v)->node_id);
    int first = here < most ? 0 : here - (most / 2);
    if (first + most > t->n)
        first = t->n - most;
    for (int at = first; kept < most; at++) {
        kept += !is_kept[at];
        is_kept[at] = true;
    }

    sim_set left_out = 0;
    const int all = t->n;
    t->n = 0;
    for (int at = 0; at < all; at++) {
        if (is_kept[at])
            t->lines[t->n++] = t->lines[at];
        else
            left_out |= t->lines[at].nodes;
    }
    return left_out;
}

/* ---- the table ---- */

/* If only one legend fits, it is that of the rarer brackets. */
static const char *log_head(const table *t, int room)
{
    bool has_round = false;
    bool has_square = false;
    for (const line *x = t->lines; x < t->lines + t->n; x++) {
        has_round |= strchr(x->cells[LOG], '(') != NULL;
        has_square |= strchr(x->cells[LOG], '[') != NULL;
    }
    const char *const heads[] = {
        has_round && has_square ? "log, (after commit), [not on disk]" : NULL,
        has_square ? "log, [not on disk]" : NULL, has_round ? "log, (after commit)" : NULL};
    for (size_t i = 0; i < sizeof heads / sizeof *heads; i++)
        if (heads[i] && (int)strlen(heads[i]) <= room)
            return heads[i];
    return "log";
}

static void add_heads(const table *t, int room, pane *out)
{
    sim_text text = {0};
    for (column c = 0; c < LOG; c++)
        sim_text_format(&text, "%-*.*s", t->widths[c], t->widths[c], columns[c].head);
    sim_text_put(&text, log_head(t, room));
    pane_add(out, 0, INK_DIM, text.at);
    sim_text_free(&text);
}

static void add_line(const table *t, const line *x, pane *out)
{
    frame *f = &t->v->f;
    sim_text text = {0};
    for (column c = 0; c < COLUMNS; c++) {
        const bool is_changed = x->changed >> c & 1 && (*x->cells[c] != '-' || c == VOTE);
        const bool repeats =
            c == SITE && x > t->lines && sim_equals(x[-1].cells[c], x->cells[c]);
        const char *cell = frame_format(f, "%s%s%s%s" INK_PLAIN,
                                        c == NAME   ? INK_BOLD
                                        : c == ROLE ? x->ink
                                                    : "",
                                        is_changed ? INK_INVERSE : "",
                                        repeats ? "" : x->cells[c], is_changed ? "*" : "");
        if (c == LOG)
            sim_text_put(&text, cell);
        else if (t->widths[c])
            sim_text_format(&text, "%s ", frame_fit(f, cell, t->widths[c] - 1));
    }
    pane_add(out, 0, "", text.at);
    sim_text_free(&text);
}

/* A line for each view of the members, unless every node takes all nodes for voters. */
static pane views_of_members(view *v, int width)
{
    const trace *t = v->d->trace;
    const sim_membership everyone = {.voters = sim_first_nodes(t->header.nodes_n)};
    uint32_t n = 0;
    const trace_node *nodes = trace_model_nodes(v->d->model, &n);
    pane out = pane_new(&v->f, width);
    for (sim_set left = everyone.voters; left;) {
        const sim_membership *own = &nodes[sim_next(left, 0) - 1].members;
        sim_set same = 0;
        for (sim_id id = 0; (id = sim_next(left, id));)
            same |= sim_membership_equal(&nodes[id - 1].members, own) ? sim_one(id) : 0;
        left &= ~same;
        if ((same == everyone.voters && sim_membership_equal(own, &everyone)) || !own->voters)
            continue;
        sim_text text = same == everyone.voters
                            ? sim_text_of("config: ")
                            : sim_text_formatted("config of %s: ",
                                                 trace_servers_words(&v->f.arena, t, same));
        sim_membership_put(own, t->names, &text);
        pane_add(&out, 0, "", text.at);
        sim_text_free(&text);
    }
    return out;
}

nodes_table nodes_pane(view *v, int width, int lines)
{
    nodes_table out = {.nodes = pane_new(&v->f, width)};
    table *t = sim_arena_take(&v->f.arena, sizeof *t);
    t->v = v;
    fill_lines(t);
    fill_logs(t, measure(t, width));
    pane members = views_of_members(v, width);
    pane_shorten(&members,
                 lines - 1 - t->n > 2 ? lines - 1 - t->n
                 : lines > 4          ? 2
                                      : 0,
                 "; :info shows all");
    const int room = lines - 1 - members.n;
    if (t->n > room)
        share_lines(t);
    const sim_set left_out = t->n > room ? keep_lines(t, room > 2 ? room - 1 : 1) : 0;
    const int log_room = measure(t, width);
    fill_logs(t, log_room);
    add_heads(t, log_room, &out.nodes);
    for (int i = 0; i < t->n; i++) {
        add_line(t, &t->lines[i], &out.nodes);
        out.ids[i] = sim_count(t->lines[i].nodes) == 1 ? sim_next(t->lines[i].nodes, 0) : 0;
    }
    out.left_out = left_out;
    if (left_out)
        pane_add(&out.nodes, 0, INK_DIM,
                 frame_format(&v->f, "and %u more node%s", sim_count(left_out),
                              sim_plural(sim_count(left_out))));
    pane_put_below(&out.nodes, &members);
    return out;
}

pane clients_pane(view *v, int width, int lines)
{
    pane out = pane_new(&v->f, width);
    const trace_clients *all = debugger_clients(v->d);
    for (size_t i = 0; i < all->n; i++) {
        sim_text state = {0};
        const uint64_t seq = trace_client_state(all, &all->at[i], v->d->seq, &state);
        if (seq)
            pane_add(
                &out, seq, "",
                frame_format(&v->f, INK_BOLD "%s" INK_PLAIN " %s", all->at[i].name, state.at));
        sim_text_free(&state);
    }
    pane_shorten(&out, lines > 1 || out.n < 2 ? lines : 2, " of clients");
    return out;
}
