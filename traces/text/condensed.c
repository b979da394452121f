/* condensed.c - see condensed.h: events become cells, and cells find their rows. */
#include "traces/condensed.h"
#include "sim/base/memory.h"
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const trace_short trace_shorts[] = {
    {TRACE_SHORT_ROLE, "follower", "F", "follower"},
    {TRACE_SHORT_ROLE, "pre_candidate", "P", "pre-candidate: asks whether it could win"},
    {TRACE_SHORT_ROLE, "candidate", "C", "candidate"},
    {TRACE_SHORT_ROLE, "leader", "L", "leader"},
    {TRACE_SHORT_ROLE, "learner", "N", "learner: receives the log and has no vote"},
    {TRACE_SHORT_ROLE, "crashed", "x", "crashed"},
    {TRACE_SHORT_ROLE, "paused", "z", "paused"},

    {TRACE_SHORT_MESSAGE, "PreVote", "PV", "PreVote"},
    {TRACE_SHORT_MESSAGE, "RequestVote", "RV", "RequestVote"},
    {TRACE_SHORT_MESSAGE, "AppendEntries", "AE",
     "AppendEntries; AE 2..4 carries the entries 2 to 4, AE alone is a heartbeat"},
    {TRACE_SHORT_MESSAGE, "InstallSnapshot", "IS", "InstallSnapshot"},
    {TRACE_SHORT_MESSAGE, "TimeoutNow", "TN", "TimeoutNow: the leader hands over"},
    {TRACE_SHORT_MESSAGE, "ReadIndex", "RI", "ReadIndex"},
    {TRACE_SHORT_MESSAGE, "yes", "{}+", "the answer to such a message: yes"},
    {TRACE_SHORT_MESSAGE, "no", "{}-", "the answer to such a message: no"},

    {TRACE_SHORT_OPERATION, "deliver", "{} ←", "a message arrives from this node"},
    {TRACE_SHORT_OPERATION, "ignored", "ignores {} ←", "a message arrives and changes nothing"},
    {TRACE_SHORT_OPERATION, "send", "{} →", "a message leaves for these nodes"},
    {TRACE_SHORT_OPERATION, "drop", "{} ×", "a message to these nodes is lost, and why"},
    {TRACE_SHORT_OPERATION, "hold", "holds {} →", "a message cannot move for now"},
    {TRACE_SHORT_OPERATION, "duplicate", "doubles {} →", "a message is in flight once more"},
    {TRACE_SHORT_OPERATION, "timer", "{} timer", "a timer of the node fires"},
    {TRACE_SHORT_OPERATION, "request", "asked {}", "a client sends a command, or reads"},
    {TRACE_SHORT_OPERATION, "response", "answers {}", "the client gets its answer"},
    {TRACE_SHORT_OPERATION, "snapshot", "snapshot {}",
     "the node takes, receives or installs a snapshot"},
    {TRACE_SHORT_OPERATION, "disk", "disk {}", "a write reaches the disk later, or not at all"},
    {TRACE_SHORT_OPERATION, "crash", "crash",
     "the node stops; what is not on its disk is gone"},
    {TRACE_SHORT_OPERATION, "restart", "restart", "the node starts with what its disk holds"},
    {TRACE_SHORT_OPERATION, "pause", "pause", "the node does nothing for a while"},
    {TRACE_SHORT_OPERATION, "resume", "resume", "the node goes on"},

    {TRACE_SHORT_CHANGE, "term", "T{}", "its term is now this"},
    {TRACE_SHORT_CHANGE, "vote", "V {}", "it voted for this node"},
    {TRACE_SHORT_CHANGE, "leader", "L {}", "it follows this leader"},
    {TRACE_SHORT_CHANGE, "last", "E{}", "the last entry of its log, as index@term"},
    {TRACE_SHORT_CHANGE, "commit", "C{}", "it knows the entries up to here to be committed"},
    {TRACE_SHORT_CHANGE, "snapshot", "S{}", "its snapshot holds the entries up to here"},
    {TRACE_SHORT_CHANGE, "config", "M {}", "these are the members now"},
    {0},
};

static const trace_short *short_of(trace_short_group group, const char *name)
{
    for (const trace_short *s = trace_shorts; s->name; s++) {
        if (s->group == group && strcmp(s->name, name) == 0)
            return s;
    }
    return NULL;
}

/* The mark with a text where it says so; a name that has no mark stands for itself. */
static void put_short(sim_text *out, trace_short_group group, const char *name,
                      const char *inside)
{
    const trace_short *s = short_of(group, name);
    const char *mark = s ? s->mark : name, *gap = strstr(mark, "{}");
    if (!gap) {
        sim_text_put(out, mark);
        return;
    }
    sim_text_add(out, mark, (size_t)(gap - mark));
    sim_text_put(out, inside);
    sim_text_put(out, gap + strlen("{}"));
}

/* ---- cells ---------------------------------------------------------------------------- */

typedef struct operation {
    struct operation *next;
    const char *name; /* of the table */
    const char *what; /* inside its mark */
    sim_set peer;     /* of a message: the other node */
    const char *why;  /* "" */
    uint64_t id;      /* of a message; else 0 */
} operation;

typedef struct cell {
    uint32_t node, script;
    uint32_t cause; /* the cell that led to it, from 1; 0: none of this section */
    uint32_t row;   /* from 1; 0: left out */
    uint64_t at_us;
    operation *first, *last;
    trace_node before, after;
    bool matters; /* more than a message that changes nothing */
    const char *failure;
} cell;

typedef struct condenser {
    trace_condensed *out;
    trace_model *model;
    const trace *t;
    uint64_t first;
    cell *cells;
    size_t cells_n, capacity;
    uint32_t *cell_of; /* by event, from 1 */
    const char **scripts;
    size_t scripts_n, scripts_capacity;
    sim_text text;
} condenser;

static const char *move_text(condenser *c)
{
    const char *copy = sim_arena_text(&c->out->arena, c->text.at, c->text.len);
    sim_text_clear(&c->text);
    return copy;
}

static operation *new_operation(condenser *c, cell *at, const char *name)
{
    operation *o = sim_arena_take(&c->out->arena, sizeof *o);
    *o = (operation){.name = name, .what = "", .why = ""};
    if (at->last)
        at->last->next = o;
    else
        at->first = o;
    at->last = o;
    return o;
}

/* "AE 2..4", "RV+": from the send of the message. */
static const char *message_mark(condenser *c, const trace_event *send)
{
    static const char reply[] = "Reply";
    const char *type = trace_text_of(send, "type");
    const size_t len = strlen(type), end = strlen(reply);
    const bool answers = len > end && strcmp(type + len - end, reply) == 0;
    sim_text_add(&c->text, type, answers ? len - end : len);
    const char *base = move_text(c);
    put_short(&c->text, TRACE_SHORT_MESSAGE, base, "");
    const trace_value *entries = trace_value_of(send, "entries");
    if (entries && entries->n) {
        const size_t index = strcspn(entries->texts[0], "@");
        sim_text_format(&c->text, " %.*s", (int)index, entries->texts[0]);
        if (entries->n > 1)
            sim_text_format(&c->text, "..%.*s",
                            (int)strcspn(entries->texts[entries->n - 1], "@"),
                            entries->texts[entries->n - 1]);
    }
    if (!answers)
        return move_text(c);
    const bool no = trace_text_is(send, "granted", "no") || trace_text_is(send, "ok", "no");
    const char *mark = move_text(c);
    put_short(&c->text, TRACE_SHORT_MESSAGE, no ? "no" : "yes", mark);
    return move_text(c);
}

static cell *new_cell(condenser *c, uint32_t node, const trace_event *e)
{
    c->cells = sim_grow(c->cells, &c->capacity, c->cells_n + 1, sizeof *c->cells);
    cell *at = &c->cells[c->cells_n++];
    *at = (cell){.node = node, .at_us = e->at_us, .script = (uint32_t)c->scripts_n};
    if (e->cause >= c->first)
        at->cause = c->cell_of[e->cause - c->first];
    return at;
}

/* What a node does because of what it just did belongs to the same cell.  Where a trace tells
 * no causes, all that it does at one time does. */
static cell *cell_for(condenser *c, uint32_t node, const trace_event *e, bool starts)
{
    const uint32_t cause = e->cause >= c->first ? c->cell_of[e->cause - c->first] : 0;
    cell *at = cause ? &c->cells[cause - 1] : NULL;
    for (size_t i = c->cells_n; !at && i > 0 && c->cells[i - 1].at_us == e->at_us; i--)
        at = c->cells[i - 1].node == node ? &c->cells[i - 1] : NULL;
    if (starts || !at || at->node != node || at->at_us != e->at_us || at->failure ||
        at->script != c->scripts_n)
        return new_cell(c, node, e);
    return at;
}

static void add_message(condenser *c, cell *at, const trace_event *e)
{
    const uint64_t id = trace_number_of(e, "id");
    const trace_event *send = trace_message(c->t, id);
    const char *why = trace_text_of(e, "ignored");
    const char *kind = *why ? "ignored" : sim_event_kind_name(e->kind);
    if (e->kind == SIM_EVENT_DROP) {
        why = trace_text_of(e, "reason");
        for (operation *o = at->first; o; o = o->next) { /* as it leaves, it is lost */
            if (o->id == id) {
                o->name = kind;
                o->why = why;
                return;
            }
        }
    }
    operation *o = new_operation(c, at, kind);
    o->id = id;
    o->what = message_mark(c, send ? send : e);
    const char *peer = trace_text_of(e, e->kind == SIM_EVENT_DELIVER ? "from" : "to");
    o->peer = sim_one((sim_id)(trace_node_of(c->t, peer) + 1));
    o->why = e->kind == SIM_EVENT_DROP ? why : "";
}

static void add_request(condenser *c, cell *at, const trace_event *e)
{
    operation *o = new_operation(c, at, sim_event_kind_name(e->kind));
    const char *name = trace_text_of(e, "name");
    if (*name)
        sim_text_put(&c->text, name);
    else
        sim_text_format(&c->text, "#%" PRIu64, trace_number_of(e, "id"));
    const char *more = trace_text_of(e, e->kind == SIM_EVENT_REQUEST ? "command" : "status");
    sim_text_format(&c->text, "%s%s", *more ? ": " : "", more);
    o->what = move_text(c);
}

/* A violation or a failed expectation has no node: it gets a row of its own. */
static void add_failure(condenser *c, const trace_event *e)
{
    if (e->kind == SIM_EVENT_EXPECT) {
        if (trace_text_is(e, "passed", "yes"))
            return;
        sim_text_format(&c->text, "Expected %s, found %s", trace_text_of(e, "condition"),
                        trace_text_of(e, "actual"));
    } else {
        sim_text_format(&c->text, "Violation of %s: %s; %s", trace_text_of(e, "invariant"),
                        trace_text_of(e, "one"), trace_text_of(e, "other"));
    }
    cell *at = new_cell(c, 0, e);
    at->failure = move_text(c);
    at->matters = true;
}

/* Of a disk only what comes later than it was asked for, or not at all. */
static bool is_shown(const condenser *c, const trace_event *e)
{
    const char *op = trace_text_of(e, "op");
    if (e->kind != SIM_EVENT_DISK)
        return true;
    if (strcmp(op, "submitted") == 0)
        return false;
    return strcmp(op, "durable") != 0 || !e->cause ||
           c->t->events[e->cause - 1].at_us != e->at_us;
}

/* What is not here is shown by what it changes, or by the script. */
static void add_operation(condenser *c, cell *at, const trace_event *e)
{
    const char *kind = sim_event_kind_name(e->kind);
    switch ((int)e->kind) {
    case SIM_EVENT_SEND:
    case SIM_EVENT_DELIVER:
    case SIM_EVENT_DROP:
    case SIM_EVENT_DUPLICATE:
    case SIM_EVENT_HOLD:
        add_message(c, at, e);
        break;
    case SIM_EVENT_TIMER:
        new_operation(c, at, kind)->what = trace_text_of(e, "timer");
        break;
    case SIM_EVENT_REQUEST:
    case SIM_EVENT_RESPONSE:
        add_request(c, at, e);
        at->matters = true;
        break;
    case SIM_EVENT_SNAPSHOT:
    case SIM_EVENT_DISK:
    case SIM_EVENT_CRASH:
    case SIM_EVENT_RESTART:
    case SIM_EVENT_PAUSE:
    case SIM_EVENT_RESUME:
        new_operation(c, at, kind)->what = trace_text_of(e, "op");
        at->matters = true;
        break;
    }
}

static bool starts_cell(sim_event_kind kind)
{
    return kind == SIM_EVENT_DELIVER || kind == SIM_EVENT_TIMER || kind == SIM_EVENT_CRASH ||
           kind == SIM_EVENT_RESTART || kind == SIM_EVENT_PAUSE || kind == SIM_EVENT_RESUME;
}

/* Whose doing it is: of a message that is lost, its sender's. */
static int node_of(const condenser *c, const trace_event *e)
{
    const bool leaves = e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_HOLD ||
                        e->kind == SIM_EVENT_DUPLICATE;
    return trace_node_of(c->t, leaves ? trace_text_of(e, "from") : e->node);
}

static void add_event(condenser *c, const trace_event *e)
{
    const int node = node_of(c, e);
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(c->model, &n);
    const trace_node before = nodes[node < 0 ? 0 : node];
    trace_model_seek(c->model, e->seq);
    if (e->kind == SIM_EVENT_COMMAND) {
        c->scripts =
            sim_grow(c->scripts, &c->scripts_capacity, c->scripts_n + 1, sizeof *c->scripts);
        c->scripts[c->scripts_n++] = trace_text_of(e, "text");
    } else if (e->kind == SIM_EVENT_EXPECT || e->kind == SIM_EVENT_VIOLATION) {
        add_failure(c, e);
    } else if (node >= 0 && is_shown(c, e)) {
        cell *at = cell_for(c, (uint32_t)node, e, starts_cell(e->kind));
        if (!at->first && !at->before.name)
            at->before = before;
        add_operation(c, at, e);
        at->after = nodes[node];
        c->cell_of[e->seq - c->first] = (uint32_t)(at - c->cells) + 1;
    } else if (node >= 0 && e->cause >= c->first) { /* what follows it goes on there */
        const uint32_t cause = c->cell_of[e->cause - c->first];
        c->cell_of[e->seq - c->first] = cause;
        if (cause && c->cells[cause - 1].node == (uint32_t)node)
            c->cells[cause - 1].after = nodes[node];
    }
}

/* ---- words ---------------------------------------------------------------------------- */

static const char *role_of(const trace_node *n)
{
    const char *role = n->crashed ? "crashed" : n->paused ? "paused" : n->role;
    const trace_short *s = short_of(TRACE_SHORT_ROLE, role);
    return s ? s->mark : role;
}

void trace_condensed_nodes(const trace_header *h, sim_set nodes, sim_text *out)
{
    const char *before = "";
    for (uint32_t n = 0, end; n < h->nodes_n; n = end + 1) {
        for (end = n; end < h->nodes_n && sim_has(nodes, (sim_id)(end + 1));)
            end++;
        if (end == n)
            continue;
        sim_text_format(out, "%s%s", before, h->nodes[n]);
        if (end > n + 1)
            sim_text_format(out, "%s%s", end > n + 2 ? "…" : " ", h->nodes[end - 1]);
        before = " ";
    }
}

/* Messages of one kind to several nodes stand together. */
static const char *operations_of(condenser *c, cell *at)
{
    sim_text all = {0};
    for (operation *o = at->first; o; o = o->next) {
        if (!o->name)
            continue;
        sim_set peers = o->peer;
        for (operation *p = o->next; o->id && p; p = p->next) {
            if (!p->name || strcmp(o->name, p->name) != 0 || strcmp(o->what, p->what) != 0 ||
                strcmp(o->why, p->why) != 0)
                continue;
            peers |= p->peer;
            p->name = NULL;
        }
        sim_text_put(&all, all.len ? "; " : "");
        put_short(&all, TRACE_SHORT_OPERATION, o->name, o->what);
        sim_text_put(&all, peers ? " " : "");
        trace_condensed_nodes(&c->t->header, peers, &all);
        if (*o->why)
            sim_text_format(&all, " (%s)", o->why);
    }
    const char *copy = sim_arena_text(&c->out->arena, all.at, all.len);
    sim_text_free(&all);
    return copy;
}

static void put_change(sim_text *out, const char *name, const char *value)
{
    sim_text_put(out, out->len ? ", " : "");
    put_short(out, TRACE_SHORT_CHANGE, name, *value ? value : "-");
}

static void put_number(sim_text *out, const char *name, uint64_t before, uint64_t after)
{
    char digits[24];
    (void)snprintf(digits, sizeof digits, "%" PRIu64, after);
    if (before != after)
        put_change(out, name, digits);
}

static void put_name(sim_text *out, const char *name, const char *before, const char *after)
{
    if (strcmp(before, after) != 0)
        put_change(out, name, after);
}

static void put_changes(sim_text *out, const trace_node *a, const trace_node *b)
{
    char last[48];
    (void)snprintf(last, sizeof last, "%" PRIu64 "@%" PRIu64, b->last.index, b->last.term);
    put_number(out, "term", a->term, b->term);
    put_name(out, "vote", a->vote, b->vote);
    if (strcmp(b->role, "leader") != 0) /* it follows nobody */
        put_name(out, "leader", a->leader, b->leader);
    if (a->last.index != b->last.index || a->last.term != b->last.term)
        put_change(out, "last", last);
    put_number(out, "commit", a->commit, b->commit);
    put_number(out, "snapshot", a->snapshot.index, b->snapshot.index);
    put_name(out, "config", a->config, b->config);
}

/* ---- rows ----------------------------------------------------------------------------- */

static const char *script_between(condenser *c, uint32_t from, uint32_t to)
{
    enum { LINES_MAX = 4 };
    if (to - from > LINES_MAX) {
        sim_text_put(&c->text, "…");
        from = to - LINES_MAX + 1;
    }
    for (; from < to; from++)
        sim_text_format(&c->text, "%s%s", c->text.len ? "\n" : "", c->scripts[from]);
    return move_text(c);
}

static trace_condensed_row *new_row(condenser *c, uint32_t *script, uint32_t until,
                                    uint64_t at_us)
{
    trace_condensed *out = c->out;
    trace_condensed_row *row = &out->rows[out->rows_n++];
    *row = (trace_condensed_row){
        .script = script_between(c, *script, until),
        .at_us = at_us,
        .cells = sim_arena_take(&out->arena, c->t->header.nodes_n * sizeof *row->cells)};
    *script = until;
    return row;
}

static void put_rows(condenser *c)
{
    trace_condensed *out = c->out;
    uint32_t script = 0;
    const bool many = c->cells_n > TRACE_CONDENSED_CELLS;
    for (size_t i = 0; i < c->cells_n; i++) {
        cell *at = &c->cells[i];
        trace_condensed_row *row = out->rows_n ? &out->rows[out->rows_n - 1] : NULL;
        if (at->failure) {
            if (out->rows_n == TRACE_CONDENSED_ROWS) /* the last row gives way to what failed */
                out->rows_n--;
            new_row(c, &script, at->script, at->at_us)->failure = at->failure;
            continue;
        }
        put_changes(&c->text, &at->before, &at->after);
        const char *delta = move_text(c), *role = role_of(&at->after);
        if (many && !at->matters && !*delta && strcmp(role, role_of(&at->before)) == 0) {
            out->idle++;
            continue;
        }
        const bool fits = row && !row->failure && at->script == script &&
                          row->at_us == at->at_us && !row->cells[at->node].role &&
                          !(at->cause && c->cells[at->cause - 1].row == out->rows_n);
        if (!fits && out->rows_n == TRACE_CONDENSED_ROWS) {
            out->left_out++;
            continue;
        }
        if (!fits)
            row = new_row(c, &script, at->script, at->at_us);
        at->row = out->rows_n;
        out->nodes |= sim_one((sim_id)(at->node + 1));
        row->cells[at->node] = (trace_condensed_cell){role, operations_of(c, at), delta};
    }
}

void trace_condense(trace_model *m, uint64_t first, uint64_t last, trace_condensed *out)
{
    *out = (trace_condensed){0};
    const trace *t = trace_model_trace(m);
    condenser c = {.out = out, .model = m, .t = t, .first = first};
    c.cell_of = sim_alloc((last - first + 1) * sizeof *c.cell_of);
    out->rows = sim_arena_take(&out->arena, TRACE_CONDENSED_ROWS * sizeof *out->rows);
    trace_model_seek(m, first - 1);
    for (uint64_t seq = first; seq <= last; seq++)
        add_event(&c, &t->events[seq - 1]);
    put_rows(&c);
    sim_text_free(&c.text);
    free(c.cells);
    free(c.cell_of);
    free(c.scripts);
}

void trace_condensed_free(trace_condensed *c)
{
    sim_arena_free(&c->arena);
}
