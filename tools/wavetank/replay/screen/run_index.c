/* run_index.c - divides a trace into the rows of the debugger's diagram, in one pass.
 *
 * A row is what one node does at once.  It is "listed" if it has something to say, and
 * "notable" if it should get a line even far from the current event, as a new role should.  The
 * pass also notes each node's roles and the cuts, so that a frame needs only binary searches.
 */
#include "tools/wavetank/replay/screen/run_index.h"

#include "sim/base/compare.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "sim/event/kind_bit.h"
#include "traces/model/fault_events.h"
#include "traces/model/fault_history.h"
#include "traces/picture/excerpt.h"
#include "traces/picture/script.h"

#include <stdlib.h>

/* With at most this many rows of faults, even the idle ones keep their rank. */
enum { FAULT_ROWS_FEW = 10 };

/* ---- which events make a row ---- */

/* Nothing else joins such an event. */
static bool stands_alone(const trace_event *e)
{
    const uint64_t kinds = SIM_KIND_BIT(DROP) | SIM_KIND_BIT(HOLD) | SIM_KIND_BIT(DUPLICATE) |
                           SIM_KIND_BIT(CLIENT) | SIM_KIND_BIT(CONNECTION) |
                           SIM_KIND_BIT(EXPECT) | SIM_KIND_BIT(VIOLATION);
    return !e->node_id || kinds >> e->kind & 1;
}

/* `cut east <-> west` has an event for each link, but it is one change.  Returns the last of
 * those.  The messages that were on the other links are lost in between. */
static const trace_event *end_of_cut(const trace *t, const trace_event *first)
{
    const uint64_t between = SIM_KIND_BIT(DROP) | SIM_KIND_BIT(HOLD) | SIM_KIND_BIT(CONNECTION);
    const bool is_cut = first->kind == SIM_EVENT_PARTITION || first->kind == SIM_EVENT_HEAL;
    const trace_event *last = first;
    if (!is_cut || !first->cause)
        return first;
    for (const trace_event *e = first + 1; e < t->events + t->events_n; e++) {
        if (e->kind == first->kind && e->cause == first->cause)
            last = e;
        else if (!(between >> e->kind & 1))
            break;
    }
    return last;
}

static bool begins_row(const trace_event *e)
{
    const uint64_t kinds = SIM_KIND_BIT(TIMER) | SIM_KIND_BIT(DELIVER) | SIM_KIND_BIT(REQUEST) |
                           SIM_KIND_BIT(CRASH) | SIM_KIND_BIT(RESTART) | SIM_KIND_BIT(PAUSE) |
                           SIM_KIND_BIT(RESUME);
    return e->seq == 1 || kinds >> e->kind & 1 || stands_alone(e) || stands_alone(e - 1) ||
           e->node_id != e[-1].node_id || e->at_us != e[-1].at_us;
}

static bool is_fault_or_end(const trace_event *e)
{
    const trace_fault_role role = trace_fault_role_of(e);
    return role == TRACE_BEGINS_FAULT || role == TRACE_ENDS_FAULT;
}

static bool is_change(const trace_event *e)
{
    return is_fault_or_end(e) || (script_is_setting(e) && trace_verb(e) != SIM_VERB_LET);
}

/* The only section of a scenario has its title, which the screen has already. */
static bool is_heading(const trace *t, const trace_event *e)
{
    return e->kind == SIM_EVENT_SECTION && !sim_equals(e->as->section.title, t->header.title);
}

static bool is_notable(const trace *t, const trace_event *e)
{
    const uint64_t kinds =
        SIM_KIND_BIT(ROLE) | SIM_KIND_BIT(CONFIG) | SIM_KIND_BIT(TRUNCATE) | SIM_KIND_BIT(LOSS);
    return kinds >> e->kind & 1 || is_change(e) || is_heading(t, e) || trace_is_failure(e) ||
           trace_verb(e) == SIM_VERB_LOAD || (e->kind == SIM_EVENT_NOTE && !e->node_id) ||
           (e->kind == SIM_EVENT_REQUEST && *trace_or_empty(e->as->request.name));
}

static bool has_words(const trace_event *e)
{
    const uint64_t kinds = SIM_KIND_BIT(DELIVER) | SIM_KIND_BIT(DROP) | SIM_KIND_BIT(EXPECT) |
                           SIM_KIND_BIT(CONNECTION);
    if (e->kind == SIM_EVENT_CLIENT) /* else the node's answer has said it */
        return e->as->client.outcome > SIM_CLIENT_UNKNOWN;
    return kinds >> e->kind & 1 || effect_is_shown(e) || script_is_setting(e) ||
           (e->kind == SIM_EVENT_HOLD && !e->as->message.released) ||
           (e->kind == SIM_EVENT_APPEND && e->as->append.n);
}

static bool is_hidden(const run_index *x, const trace_event *e)
{
    const trace_event *send = sim_event_is_message(e->kind) ? trace_send_of(x->t, e) : NULL;
    return send && x->hidden[send->seq];
}

static void count(const trace_event *e, uint32_t *counts)
{
    counts[COUNT_REQUESTS] += e->kind == SIM_EVENT_REQUEST;
    counts[COUNT_ANSWERS_OK] +=
        e->kind == SIM_EVENT_RESPONSE && e->as->request.status == SIM_STATUS_OK;
    counts[COUNT_ARRIVED] += e->kind == SIM_EVENT_DELIVER;
    counts[COUNT_LOST] += e->kind == SIM_EVENT_DROP;
    counts[COUNT_HELD] += e->kind == SIM_EVENT_HOLD && !e->as->message.released;
    counts[COUNT_CAMPAIGNS] +=
        e->kind == SIM_EVENT_VOTE && e->as->vote.candidate == e->node_id && !e->as->vote.leads;
}

/* ---- the pass ---- */

static node_look look_of(const trace_node *n)
{
    static const node_look by_role[] = {
        [SIM_FOLLOWER] = NODE_FOLLOWER,   [SIM_PRE_CANDIDATE] = NODE_PRE_CANDIDATE,
        [SIM_CANDIDATE] = NODE_CANDIDATE, [SIM_LEADER] = NODE_LEADER,
        [SIM_LEARNER] = NODE_LEARNER,     [TRACE_ROLE_UNKNOWN] = NODE_UNKNOWN,
    };
    if (n->crashed)
        return NODE_DOWN;
    return n->paused ? NODE_PAUSED : by_role[n->role_id];
}

/* Only at the end of a row: within one, an old leader has the new term for a moment. */
static void sample(run_index *x, const trace_model *model, sim_id node, uint64_t seq)
{
    const trace_node *n = trace_model_node(model, node);
    if (!n->crashed)
        x->commits[node] = n->commit;
    const node_span now = {seq, look_of(n) == NODE_LEADER ? n->term : 0, x->commits[node],
                           look_of(n)};
    const node_span *last = x->spans[node].n ? &x->spans[node].at[x->spans[node].n - 1] : NULL;
    if (!last || last->look != now.look || last->term != now.term)
        SIM_LIST_ADD(&x->spans[node], now);
}

static void sample_all(run_index *x, const trace_model *model, uint64_t seq)
{
    for (sim_id id = 1; id <= x->t->header.nodes_n; id++)
        sample(x, model, id, seq);
}

static void order_nodes(run_index *x)
{
    size_t n = 0;
    sim_set left = sim_first_nodes(x->t->header.nodes_n);
    for (sim_id first; (first = sim_next(left, 0));) {
        const sim_site *site = sim_site_of(&x->t->sites, first);
        const sim_set together = site ? site->nodes : sim_one(first);
        for (sim_id id = 0; (id = sim_next(together, id));)
            x->order[n++] = id;
        left &= ~together;
    }
}

/* Remembers the first event of each line of the script; a section's event yields to a later
 * one. */
static void note_line(run_index *x, const trace_event *e)
{
    /* The array is indexed by line, so refuse a number that the source is too short to have. */
    const trace_header *header = &x->t->header;
    if (!header->source_n || e->line > header->source[0].len + 1)
        return;
    if (e->line >= x->lines_n) {
        const size_t before = x->lines_n;
        x->line_starts =
            sim_grow(x->line_starts, &x->lines_n, e->line + 1U, sizeof *x->line_starts);
        memset(x->line_starts + before, 0, (x->lines_n - before) * sizeof *x->line_starts);
    }
    if (!x->line_starts[e->line] ||
        x->t->events[x->line_starts[e->line] - 1].kind == SIM_EVENT_SECTION)
        x->line_starts[e->line] = e->seq;
}

/* Takes the row that begins with `first`, and returns the event after it. */
static const trace_event *take_row(run_index *x, trace_model *model, const uint8_t *marks,
                                   const trace_event *first, uint32_t *counts)
{
    const trace *t = x->t;
    const sim_id node = first->node_id;
    run_row row = {.first = first->seq, .term = node ? trace_model_node(model, node)->term : 0};
    memcpy(row.before, counts, sizeof row.before);
    bool is_listed = false;
    bool is_notable_row = false;
    bool has_change = false;
    bool has_fault = false;
    bool changes_leader = false;
    const trace_event *cut_end = end_of_cut(t, first);
    const trace_event *e = first;
    do {
        has_change |= is_change(e) || trace_verb(e) == SIM_VERB_LOAD;
        has_fault |= is_fault_or_end(e);
        /* The failure's evidence has another mark than that of a mere cause. */
        const bool is_evidence = marks && marks[e->seq] & ~FAILURE_CAUSE;
        is_notable_row |= is_notable(t, e) || is_evidence;
        changes_leader |= e->kind == SIM_EVENT_ROLE &&
                          (e->as->role.to == SIM_LEADER || e->as->role.from == SIM_LEADER);
        is_listed |= is_notable_row || (has_words(e) && !is_hidden(x, e));
        count(e, counts);
        counts[COUNT_CAUSES] += marks && marks[e->seq] & FAILURE_CAUSE;
        note_line(x, e);
        row.last = e->seq;
        e++;
    } while (e <= cut_end || (e < t->events + t->events_n && !begins_row(e)));
    trace_model_seek(model, row.last);
    if (t->imported) /* any event can make a role unknown */
        sample_all(x, model, row.first);
    else if (node)
        sample(x, model, node, row.first);
    if (first->kind == SIM_EVENT_PARTITION || first->kind == SIM_EVENT_HEAL)
        SIM_APPEND(x->cuts, x->cuts_n, x->cuts_capacity,
                   (cut_span){row.first, trace_cuts_of(&x->arena, model)});
    const size_t position = x->rows_n;
    if (has_fault)
        SIM_LIST_ADD(&x->ranked[RANK_FAULT], position);
    if (changes_leader)
        SIM_LIST_ADD(&x->ranked[RANK_LEADER], position);
    if (is_notable_row)
        SIM_LIST_ADD(&x->ranked[RANK_REQUEST], position);
    if (is_listed)
        SIM_LIST_ADD(&x->ranked[RANK_ANY], position);
    if (has_change)
        SIM_LIST_ADD(&x->changes, position);
    if (is_listed)
        SIM_APPEND(x->rows, x->rows_n, x->rows_capacity, row);
    return e;
}

/* ---- faults that have changed nothing ---- */

/* Whether a notable row, other than a fault or its end, has a position from `first` up to
 * `end`. */
static bool has_notable_row(const run_index *x, size_t first, size_t end)
{
    const position_list *notable = &x->ranked[RANK_REQUEST];
    const position_list *faults = &x->ranked[RANK_FAULT];
    return position_list_below(notable, end) - position_list_below(notable, first) >
           position_list_below(faults, end) - position_list_below(faults, first);
}

/* A fault is idle if nothing notable happens from its beginning until the next fault after its
 * end, as in most rounds of a flapping link.  The time after its end counts, because a node
 * that was cut off deposes the leader only then. */
static bool is_idle(const run_index *x, const failure_view *failure, const trace_fault_span *f)
{
    const uint8_t *marks = failure->marks;
    if (!f->ended || (marks && (marks[f->began->seq] || marks[f->ended->seq])))
        return false;
    const position_list *faults = &x->ranked[RANK_FAULT];
    const size_t next = position_list_below(faults, run_index_find(x, f->ended->seq) + 1);
    size_t end = next < faults->n ? faults->at[next] : x->rows_n;
    if (f->ended->seq < failure->seq) /* the failure's own row is notable, but no effect */
        end = (size_t)sim_min(end, run_index_find(x, failure->seq));
    return !has_notable_row(x, run_index_find(x, f->began->seq), end);
}

/* Moves the rows of idle faults from all earlier ranks to RANK_IDLE_FAULT. */
static void demote_idle_faults(run_index *x, const trace_model *model,
                               const failure_view *failure)
{
    if (x->ranked[RANK_FAULT].n <= FAULT_ROWS_FEW)
        return;
    /* One `heal` can end several faults.  Its row keeps its rank unless all of them are idle.
     */
    bool *has_idle = sim_alloc((x->rows_n + 1) * sizeof *has_idle);
    bool *has_other = sim_alloc((x->rows_n + 1) * sizeof *has_other);
    const trace_fault_span *f = NULL;
    while ((f = trace_model_fault_during(model, 1, x->t->events_n, f))) {
        bool *has = is_idle(x, failure, f) ? has_idle : has_other;
        has[run_index_find(x, f->began->seq)] = true;
        if (f->ended)
            has[run_index_find(x, f->ended->seq)] = true;
    }
    for (row_rank rank = 0; rank < RANK_IDLE_FAULT; rank++) {
        position_list *list = &x->ranked[rank];
        size_t kept = 0;
        for (size_t i = 0; i < list->n; i++) {
            const size_t row = list->at[i];
            if (!has_idle[row] || has_other[row])
                list->at[kept++] = row;
            else if (rank == RANK_FAULT)
                SIM_LIST_ADD(&x->ranked[RANK_IDLE_FAULT], row);
        }
        list->n = kept;
    }
    free(has_idle);
    free(has_other);
}

/* ---- the whole index ---- */

void run_index_make(run_index *x, trace_model *model, const failure_view *failure,
                    const bool *hidden)
{
    const trace *t = trace_model_trace(model);
    *x = (run_index){.t = t, .hidden = hidden};
    order_nodes(x);
    trace_model_seek(model, 0);
    sample_all(x, model, 0);
    run_row totals = {.first = t->events_n + 1, .last = t->events_n + 1};
    for (const trace_event *e = t->events; e < t->events + t->events_n;)
        e = take_row(x, model, failure->marks, e, totals.before);
    SIM_APPEND(x->rows, x->rows_n, x->rows_capacity, totals);
    x->rows_n--; /* the totals follow the last row, but are none */
    demote_idle_faults(x, model, failure);
}

void run_index_free(run_index *x)
{
    for (size_t i = 0; i <= SIM_NODES_MAX; i++)
        free(x->spans[i].at);
    free(x->rows);
    for (row_rank rank = 0; rank < ROW_RANKS; rank++)
        free(x->ranked[rank].at);
    free(x->changes.at);
    free(x->cuts);
    free(x->line_starts);
    sim_arena_free(&x->arena);
    *x = (run_index){0};
}

/* ---- questions ---- */

size_t run_index_find(const run_index *x, uint64_t seq)
{
    size_t at = 0;
    SIM_LOWER_BOUND(at, x->rows_n, x->rows[at].last < seq);
    return at;
}

run_row run_index_row_of(const run_index *x, uint64_t seq)
{
    const run_row *listed = &x->rows[run_index_find(x, seq)];
    run_row row = {.first = seq, .last = seq};
    if (listed->first <= seq)
        return *listed;
    while (!begins_row(&x->t->events[row.first - 1]))
        row.first--;
    while (row.last < x->t->events_n && !begins_row(&x->t->events[row.last]))
        row.last++;
    return row;
}

const node_span *run_index_span(const run_index *x, sim_id node, uint64_t seq)
{
    size_t after = 0;
    SIM_LOWER_BOUND(after, x->spans[node].n, x->spans[node].at[after].seq <= seq);
    return &x->spans[node].at[after - 1];
}

const server_cuts *run_index_cuts(const run_index *x, uint64_t seq)
{
    size_t after = 0;
    SIM_LOWER_BOUND(after, x->cuts_n, x->cuts[after].seq <= seq);
    return after ? x->cuts[after - 1].cuts : NULL;
}

size_t position_list_below(const position_list *list, size_t position)
{
    size_t n = 0;
    SIM_LOWER_BOUND(n, list->n, list->at[n] < position);
    return n;
}
