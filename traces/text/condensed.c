/* condensed.c - see condensed.h: events become cells, and cells find their rows. */
#include "traces/condensed.h"
#include "sim/base/memory.h"
#include "traces/model/message_fields.h"
#include "traces/model/moments.h"
#include "traces/model/phrases.h"
#include "traces/model/typed_fields.h"
#include "traces/text/cycle_label.h"
#include "traces/text/given_up.h"
#include "traces/text/notation.h"
#include "traces/text/stopped_threads.h"
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { ROW_CRASHED = SIM_ROLE_COUNT, ROW_PAUSED }; /* the rows before these are by sim_role */

const trace_short trace_shorts[] = {
    [SIM_FOLLOWER] = {TRACE_SHORT_ROLE, "follower", "F", "follower"},
    [SIM_PRE_CANDIDATE] = {TRACE_SHORT_ROLE, "pre_candidate", "P",
                           "pre-candidate: asks whether it could win"},
    [SIM_CANDIDATE] = {TRACE_SHORT_ROLE, "candidate", "C", "candidate"},
    [SIM_LEADER] = {TRACE_SHORT_ROLE, "leader", "L", "leader"},
    [SIM_LEARNER] = {TRACE_SHORT_ROLE, "learner", "N",
                     "learner: receives the log and has no vote"},
    [ROW_CRASHED] = {TRACE_SHORT_ROLE, "crashed", "x", "crashed"},
    [ROW_PAUSED] = {TRACE_SHORT_ROLE, "paused", "z", "paused"},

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
    {TRACE_SHORT_OPERATION, "recovery", "restart {}",
     "the node starts from a backup, or with forced members"},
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
    const char *name;           /* of the table */
    const char *what;           /* inside its mark */
    sim_set peer;               /* of a message: the other node */
    const char *why;            /* "" */
    const trace_event *message; /* or NULL */
} operation;

typedef struct cell {
    moment_head head;
    struct cell *next, *cause; /* cause: NULL if it is not in this section */
    uint32_t script;
    uint32_t row; /* from 1; 0: left out */
    operation *first, *last;
    trace_node before, after;
    bool matters; /* more than a message that changes nothing */
    const char *failure;
    const trace_cycle *cycle; /* all of its events are repeats */
} cell;

typedef struct condenser {
    trace_condensed *out;
    trace_model *model;
    const trace *t;
    moment_index moments;
    trace_cycles cycles;
    cell *cells, **end;
    size_t cells_n;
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

/* "AE 2..4", "RV+", or "RV?" if a recording omits the answer. */
static const char *message_mark(condenser *c, const trace_envelope *m)
{
    sim_text_add(&c->text, m->type, strlen(m->type) - (m->reply ? strlen("Reply") : 0));
    const char *base = move_text(c);
    put_short(&c->text, TRACE_SHORT_MESSAGE, base, "");
    const trace_fields f = trace_fields_of(m);
    if (f.entries_n) {
        const size_t index = strcspn(f.entries[0], "@");
        sim_text_format(&c->text, " %.*s", (int)index, f.entries[0]);
        if (f.entries_n > 1)
            sim_text_format(&c->text, "..%.*s", (int)strcspn(f.entries[f.entries_n - 1], "@"),
                            f.entries[f.entries_n - 1]);
    }
    const bool unsaid = m->reply && c->t->foreign && !m->answer;
    sim_text_put(&c->text, unsaid ? "?" : "");
    if (!m->reply || unsaid)
        return move_text(c);
    const bool no = m->answer == TRACE_NO && m->rpc != TRACE_RPC_SNAPSHOT;
    const char *mark = move_text(c);
    put_short(&c->text, TRACE_SHORT_MESSAGE, no ? "no" : "yes", mark);
    return move_text(c);
}

static cell *new_cell(condenser *c, sim_id node, const trace_event *e)
{
    cell *at = *c->end = sim_arena_take(&c->out->arena, sizeof *at);
    *at = (cell){{e, node},
                 .cause = moments_of(&c->moments, e->cause),
                 .script = (uint32_t)c->scripts_n};
    c->end = &at->next;
    c->cells_n++;
    return at;
}

static void add_message(condenser *c, cell *at, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const sim_id peer = e->kind == SIM_EVENT_DELIVER ? m->head.from : m->head.to;
    operation *o = e->kind == SIM_EVENT_DROP ? at->first : NULL; /* lost as it leaves? */
    while (o && !(o->message && o->message->as->message.id == e->as->message.id))
        o = o->next;
    if (!o) {
        o = new_operation(c, at, NULL);
        o->message = e;
        o->what = message_mark(c, m);
        o->peer = peer ? sim_one(peer) : 0;
    }
    o->name = e->as->message.ignored ? "ignored" : sim_event_kind_name(e->kind);
    o->why = e->kind == SIM_EVENT_DROP ? sim_drop_name(e->as->message.drop) : "";
}

/* What is not here is shown by what it changes, or by the script. */
static void add_operation(condenser *c, cell *at, const trace_event *e)
{
    const sim_event_data *as = e->as;
    const char *what = NULL;
    if (sim_event_is_message(e->kind)) {
        add_message(c, at, e);
    } else if (e->kind == SIM_EVENT_TIMER) {
        what = sim_timer_name(as->timer.timer);
    } else if (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE) {
        what = e->kind == SIM_EVENT_REQUEST ? as->request.command
                                            : sim_status_name(as->request.status);
        if (!*as->request.name)
            sim_text_format(&c->text, TRACE_REQUEST_SIGN "%" PRIu64, as->request.id);
        sim_text_format(&c->text, "%s%s%s", as->request.name, *what ? ": " : "", what);
        what = move_text(c);
    } else if (e->kind == SIM_EVENT_LOSS) {
        given_up_put_range(as, &c->text);
        what = move_text(c);
    } else if (trace_is_recovery(e)) {
        if (as->lifecycle.backup)
            sim_text_format(&c->text, "from %s%s", as->lifecycle.backup,
                            as->lifecycle.forced ? " " : "");
        sim_text_put(&c->text, as->lifecycle.forced ? "forced" : "");
        what = move_text(c);
    } else if (e->kind == SIM_EVENT_SNAPSHOT || e->kind == SIM_EVENT_DISK) {
        what = e->kind == SIM_EVENT_DISK ? as->disk.op : as->snapshot.op;
    } else if (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_RESUME) {
        what = "";
    } else if (e->kind == SIM_EVENT_PREEMPT || e->kind == SIM_EVENT_PROCEED) {
        trace_put_thread_place(e, &c->text);
        sim_text_format(&c->text, ": %s", as->thread.thread);
        what = move_text(c);
    }
    const char *name = trace_is_recovery(e) ? "recovery" : sim_event_kind_name(e->kind);
    if (what)
        new_operation(c, at, name)->what = what;
    at->matters |= what && e->kind != SIM_EVENT_TIMER;
}

/* A violation or a failed expectation has no node: it gets a row of its own. */
static void add_failure(condenser *c, const trace_event *e)
{
    if (trace_is_failed_converge(e))
        sim_text_format(&c->text, "converge cannot finish: found %s", e->as->expect.actual);
    else if (e->kind == SIM_EVENT_EXPECT)
        sim_text_format(&c->text, "Expected %s, found %s", e->as->expect.condition,
                        e->as->expect.actual);
    else
        sim_text_format(&c->text, "Violation of %s: %s; %s", e->as->violation.invariant,
                        e->as->violation.one, e->as->violation.other);
    new_cell(c, 0, e)->failure = move_text(c);
}

/* Of a disk only what comes later than it was asked for, or not at all. */
static bool is_shown(const condenser *c, const trace_event *e)
{
    if (trace_disk_op(e) == SIM_DISK_OP_DURABLE)
        return !e->cause || c->t->events[e->cause - 1].at_us != e->at_us;
    return e->kind != SIM_EVENT_EXPECT && trace_disk_op(e) != SIM_DISK_OP_SUBMITTED;
}

static void add_event(condenser *c, const trace_event *e)
{
    /* What happens to a message on its way is shown at its sender. */
    const bool on_its_way = e->kind >= SIM_EVENT_DROP && e->kind <= SIM_EVENT_HOLD;
    const sim_id node = on_its_way ? e->as->message.message->from : e->node_id;
    uint32_t n;
    const trace_node *state = &trace_model_nodes(c->model, &n)[node ? node - 1 : 0];
    cell *at = NULL;
    if (e->kind == SIM_EVENT_COMMAND) {
        SIM_APPEND(c->scripts, c->scripts_n, c->scripts_capacity, e->as->text.text);
    } else if (trace_is_failure(e)) {
        add_failure(c, e);
    } else if (node && is_shown(c, e)) {
        if (!(at = moments_find(&c->moments, c->t, e, node)))
            (at = new_cell(c, node, e))->before = *state;
        add_operation(c, at, e);
    } else if (node) { /* its effects continue the cell of its cause */
        at = moments_of(&c->moments, e->cause);
    }
    if (at && (at->head.first == e || at->cycle))
        at->cycle = trace_cycle_at(&c->cycles, e->seq);
    moments_put(&c->moments, e, at);
    trace_model_step(c->model);
    if (at && at->head.node == node)
        at->after = *state;
}

/* ---- words ---------------------------------------------------------------------------- */

static const char *role_of(const trace_node *n)
{
    const int row = n->crashed ? ROW_CRASHED : n->paused ? ROW_PAUSED : (int)n->role_id;
    const bool is_unknown = !n->crashed && !n->paused && n->role_id == TRACE_ROLE_UNKNOWN;
    return is_unknown ? "?" : trace_shorts[row].mark;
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
        for (operation *p = o->next; o->message && p; p = p->next) {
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
    return sim_arena_keep(&c->out->arena, &all);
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
    put_number(out, "term", a->term, b->term);
    put_name(out, "vote", a->vote, b->vote);
    if (b->role_id != SIM_LEADER) /* it follows nobody */
        put_name(out, "leader", a->leader, b->leader);
    if (a->last.index != b->last.index || a->last.term != b->last.term)
        put_change(out, "last", trace_entry(b->last).text);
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

/* The first cell of a cycle gives way to a row with its label. */
static void put_cycle(condenser *c, const cell *at, uint32_t *script, bool *labeled)
{
    labeled += at->cycle - c->cycles.at;
    if (*labeled || !trace_cycle_has_label(at->cycle))
        return;
    if (c->out->rows_n == TRACE_CONDENSED_ROWS) {
        c->out->left_out++;
        return;
    }
    *labeled = true;
    c->out->nodes |= sim_one(at->head.node);
    trace_condensed_row *row = new_row(c, script, at->script, at->head.first->at_us);
    trace_cycle_label(c->t, &c->cycles, at->cycle, TRACE_AS_MS, &c->text);
    row->repeats = move_text(c);
}

static void put_rows(condenser *c)
{
    trace_condensed *out = c->out;
    uint32_t script = 0;
    size_t unrepeated = 0;
    for (const cell *at = c->cells; at; at = at->next)
        unrepeated += !at->cycle;
    const bool folds = c->cells_n > TRACE_CONDENSED_CELLS;
    const bool many = unrepeated > TRACE_CONDENSED_CELLS;
    bool *labeled = sim_arena_take(&out->arena, (c->cycles.n + 1) * sizeof *labeled);
    for (cell *at = c->cells; at; at = at->next) {
        const uint64_t at_us = at->head.first->at_us;
        trace_condensed_row *row = out->rows_n ? &out->rows[out->rows_n - 1] : NULL;
        if (at->failure) {
            if (out->rows_n == TRACE_CONDENSED_ROWS) /* the last row gives way to what failed */
                out->rows_n--;
            new_row(c, &script, at->script, at_us)->failure = at->failure;
            continue;
        }
        if (folds && at->cycle) {
            put_cycle(c, at, &script, labeled);
            continue;
        }
        put_changes(&c->text, &at->before, &at->after);
        const char *delta = move_text(c), *role = role_of(&at->after);
        if (many && !at->matters && !*delta && strcmp(role, role_of(&at->before)) == 0) {
            out->idle++;
            continue;
        }
        const bool fits = row && !row->failure && !row->repeats && at->script == script &&
                          row->at_us == at_us && !row->cells[at->head.node - 1].role &&
                          !(at->cause && at->cause->row == out->rows_n);
        if (!fits && out->rows_n == TRACE_CONDENSED_ROWS) {
            out->left_out++;
            continue;
        }
        if (!fits)
            row = new_row(c, &script, at->script, at_us);
        at->row = out->rows_n;
        out->nodes |= sim_one(at->head.node);
        row->cells[at->head.node - 1] =
            (trace_condensed_cell){role, operations_of(c, at), delta};
    }
}

void trace_condense(trace_model *m, uint64_t first, uint64_t last, trace_condensed *out)
{
    *out = (trace_condensed){0};
    const trace *t = trace_model_trace(m);
    condenser c = {.out = out, .model = m, .t = t, .moments = {first, .exact = true}};
    c.end = &c.cells;
    out->rows = sim_arena_take(&out->arena, TRACE_CONDENSED_ROWS * sizeof *out->rows);
    trace_cycles_find(t, &(trace_cycle_range){first, last, .model = m}, &c.cycles);
    trace_model_seek(m, first - 1);
    for (uint64_t seq = first; seq <= last; seq++)
        add_event(&c, &t->events[seq - 1]);
    put_rows(&c);
    sim_text_free(&c.text);
    trace_cycles_free(&c.cycles);
    free(c.moments.of);
    free(c.scripts);
}

void trace_condensed_free(trace_condensed *c)
{
    sim_arena_free(&c->arena);
}
