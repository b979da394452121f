/* faults.c - which events begin and end which faults (see traces/faults.h).
 *
 * Most faults have events of their own, such as `crash` or `partition`.  The others have only
 * the event of their command, which the simulator emits before it knows whether the command is
 * possible. `hold n1 -> n2 n3 n4` fails at n3 if that link is held already, and then only n2 is
 * newly held. So for a command that fails, this file finds the place at which the simulator has
 * stopped. */
#include "traces/model/fault_table.h"
#include "traces/model/rules.h"
#include "traces/model/typed_fields.h"

#include <assert.h>

/* Begins or ends a fault that occurs at most once in a place. */
static void set_fault(fault_table *table, trace_fault_kind kind, sim_id node, sim_id peer,
                      bool on, const trace_event *e)
{
    if (on)
        fault_begin(table, (trace_fault){kind, node, peer, .set = e});
    else
        faults_end(table, kind, node, peer, e);
}

/* links[id - 1] has the receivers of that sender. */
static void set_links(fault_table *table, const trace *t, trace_fault_kind kind,
                      const sim_set *links, bool on, const trace_event *e)
{
    for (sim_id from = 0; (from = sim_next(sim_first_nodes(t->header.nodes_n), from));)
        for (sim_id to = 0; (to = sim_next(links[from - 1], to));)
            set_fault(table, kind, from, to, on, e);
}

static const trace_event *event_of(const fault_table *table, trace_fault_kind kind, sim_id node)
{
    const trace_fault *fault = fault_in_force(table, kind, node, 0);
    return fault ? fault->set : NULL;
}

/* ---- crashes and pauses ---- */

/* The fault that has stopped the server, if the event names one. */
static const trace_event *reason_to_stop(const fault_table *table, const trace *t,
                                         const trace_event *e)
{
    const sim_how how = e->as->lifecycle.how_id;
    const trace_event *cause = e->cause && e->cause < e->seq ? &t->events[e->cause - 1] : NULL;
    if (how == SIM_HOW_STORAGE_ERROR && cause && trace_is_storage_error(cause)) {
        size_t n;
        const trace_fault *ordered =
            faults_at(table, trace_fault_of_error(cause), e->node_id, 0, &n);
        return n && ordered->set < cause ? ordered->set : cause;
    }
    if (how == SIM_HOW_DISK_FULL)
        return event_of(table, TRACE_FAULT_DISK_FULL, e->node_id);
    if (how == SIM_HOW_DISK_FAILED)
        return event_of(table, TRACE_FAULT_DISK_FAILS, e->node_id);
    return how == SIM_HOW_APPLICATION_FAILED
               ? event_of(table, TRACE_FAULT_APP_FAILS, e->node_id)
               : NULL;
}

/* A start finds all damage, and it brings a new application.  The disk behaves as before. */
static void read_restart(fault_table *table, const trace_event *e)
{
    static const trace_fault_kind ends[] = {
        TRACE_FAULT_DOWN,          TRACE_FAULT_APP_FAILS,    TRACE_FAULT_REFUSES_START,
        TRACE_FAULT_ENTRY_DAMAGED, TRACE_FAULT_VOTE_DAMAGED, TRACE_FAULT_SNAPSHOT_DAMAGED};
    if (!fault_in_force(table, TRACE_FAULT_DOWN, e->node_id,
                        0)) /* a recording lacks the crash */
        fault_begin(table, (trace_fault){TRACE_FAULT_DOWN, e->node_id, .ended = e});
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++)
        faults_end(table, ends[i], e->node_id, 0, e);
}

static void read_lifecycle(fault_table *table, const trace *t, const trace_event *e)
{
    faults_end(table, TRACE_FAULT_PAUSED, e->node_id, 0, e);
    if (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART)
        faults_end(table, TRACE_FAULT_THREAD_STOPPED, e->node_id, 0, e);
    if (e->kind == SIM_EVENT_RESTART) {
        read_restart(table, e);
    } else if (e->kind != SIM_EVENT_RESUME) {
        const trace_fault_kind kind =
            e->kind == SIM_EVENT_CRASH ? TRACE_FAULT_DOWN : TRACE_FAULT_PAUSED;
        fault_begin(table, (trace_fault){kind, e->node_id, .set = e,
                                         .because = reason_to_stop(table, t, e)});
    }
    if (e->kind == SIM_EVENT_CRASH) /* the application goes down with its server */
        faults_end(table, TRACE_FAULT_APP_FAILS, e->node_id, 0, e);
}

/* `proceed` lets all threads of its server go on. */
static void read_thread(fault_table *table, const trace_event *e)
{
    trace_fault stop = {TRACE_FAULT_THREAD_STOPPED, e->node_id, .set = e};
    if (e->kind == SIM_EVENT_PROCEED) {
        faults_end(table, stop.kind, e->node_id, 0, e);
        return;
    }
    while (fault_find(table, &stop))
        stop.number++;
    fault_begin(table, stop);
}

/* ---- disks ---- */

/* A write repairs the damage of whatever it replaces. */
static void read_write(fault_table *table, const trace_event *e)
{
    const sim_event_data *as = e->as;
    if (as->disk.hard_state)
        faults_end(table, TRACE_FAULT_VOTE_DAMAGED, e->node_id, 0, e);
    if (as->disk.snapshot.index)
        faults_end(table, TRACE_FAULT_SNAPSHOT_DAMAGED, e->node_id, 0, e);
    size_t n;
    trace_fault *entries = faults_at(table, TRACE_FAULT_ENTRY_DAMAGED, e->node_id, 0, &n);
    for (size_t i = 0; i < n; i++) {
        const uint64_t index = entries[i].number;
        const bool is_gone =
            index <= as->disk.snapshot.index ||
            (as->disk.truncate && index >= as->disk.truncate) ||
            (as->disk.n && index >= as->disk.index) ||
            (e->delta->changed & SIM_STATE_DURABLE && index > e->delta->durable);
        if (is_gone && !entries[i].ended)
            entries[i].ended = e;
    }
}

static void read_damage(fault_table *table, const trace_event *e)
{
    const sim_disk_what what = e->as->disk.what_id;
    trace_fault damage = {TRACE_FAULT_ENTRY_DAMAGED, e->node_id, .set = e};
    if (what == SIM_DISK_WHAT_VOTE)
        damage.kind = TRACE_FAULT_VOTE_DAMAGED;
    else if (what == SIM_DISK_WHAT_SNAPSHOT)
        damage.kind = TRACE_FAULT_SNAPSHOT_DAMAGED;
    else if (!(damage.number = e->as->disk.index))
        return;                      /* a recording that does not say what is damaged */
    if (!fault_find(table, &damage)) /* more damage changes nothing */
        fault_begin(table, damage);
}

static void read_disk(fault_table *table, const trace_event *e)
{
    const sim_disk_op op = e->as->disk.op_id;
    const sim_id node = e->node_id;
    if (op == SIM_DISK_OP_DURABLE || trace_tear_is_partly_written(e)) {
        read_write(table, e);
    } else if (op == SIM_DISK_OP_HELD || op == SIM_DISK_OP_RELEASED) {
        const bool reports = e->as->disk.what_id == SIM_DISK_WHAT_PERSISTED;
        set_fault(table, reports ? TRACE_FAULT_REPORTS_HELD : TRACE_FAULT_DISK_HELD, node, 0,
                  op == SIM_DISK_OP_HELD, e);
    } else if (op == SIM_DISK_OP_OK || trace_fault_of_disk_mode(op) != TRACE_FAULT_COUNT) {
        for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++)
            if (trace_fault_kinds[kind].disk_mode)
                set_fault(table, kind, node, 0, op == trace_fault_kinds[kind].disk_mode, e);
        if (op == SIM_DISK_OP_OK) {
            faults_end(table, TRACE_FAULT_WRITE_ERRORS, node, 0, e);
            faults_end(table, TRACE_FAULT_READ_ERRORS, node, 0, e);
        }
    } else if (op == SIM_DISK_OP_ERROR || (trace_is_storage_error(e) && !e->as->disk.errors)) {
        set_fault(table, trace_fault_of_error(e), node, 0, op == SIM_DISK_OP_ERROR, e);
    } else if (op == SIM_DISK_OP_DAMAGED) {
        read_damage(table, e);
    } else if (op == SIM_DISK_OP_CORRUPT && e->as->disk.what) {
        set_fault(table, TRACE_FAULT_REFUSES_START, node, 0, true, e);
    }
}

/* ---- links ---- */

static void read_links(fault_table *table, const trace *t, const trace_event *e)
{
    const sim_set *links = e->as->links.to;
    set_links(table, t, TRACE_FAULT_CUT, links, e->kind == SIM_EVENT_PARTITION, e);
    if (trace_heals_all(e)) {
        set_links(table, t, TRACE_FAULT_LOSSY, links, false, e);
        set_links(table, t, TRACE_FAULT_OWN_LATENCY, links, false, e);
    }
}

static void read_link_quality(fault_table *table, const trace *t, const trace_event *e)
{
    const char *loss = e->as->command.loss;
    const char *latency = e->as->command.latency;
    sim_set links[SIM_NODES_MAX] = {0};
    trace_parse_links(&t->header, trace_command_on(e), links);
    if (loss)
        set_links(table, t, TRACE_FAULT_LOSSY, links, strcmp(loss, TRACE_NO_LOSS) != 0, e);
    if (latency)
        set_links(table, t, TRACE_FAULT_OWN_LATENCY, links,
                  strcmp(latency, TRACE_USUAL_LATENCY) != 0, e);
}

/* ---- held messages ---- */

typedef struct hold_command {
    const trace_event *e;
    bool holds;       /* else it releases */
    const char *type; /* NULL: all messages */
} hold_command;

static trace_fault rule_of(const hold_command *c, sim_id from, sim_id to)
{
    return (trace_fault){c->type ? TRACE_FAULT_TYPE_HELD : TRACE_FAULT_LINK_HELD, from, to,
                         .type = c->type, .set = c->e};
}

/* Whether the command has stopped or released a message in flight on this link. */
static bool moves_message(const trace *t, const trace_event *command, sim_id from, sim_id to)
{
    for (const trace_event *e = command + 1;
         e < t->events + t->events_n && e->kind == SIM_EVENT_HOLD; e++)
        if (trace_envelope_of(e)->head.from == from && trace_envelope_of(e)->head.to == to)
            return true;
    return false;
}

/* A release ends narrower holds too.  The first of those on this link, or NULL. */
static trace_fault *narrower_hold(const fault_table *table, const hold_command *c, sim_id from,
                                  sim_id to)
{
    size_t n;
    trace_fault *holds = faults_at(table, TRACE_FAULT_TYPE_HELD, from, to, &n);
    for (size_t i = 0; i < n && !c->holds; i++)
        if (!holds[i].ended && (!c->type || trace_holds_content_of(&holds[i], c->type)))
            return &holds[i];
    return NULL;
}

static bool changes_link(const fault_table *table, const trace *t, const hold_command *c,
                         sim_id from, sim_id to)
{
    const trace_fault rule = rule_of(c, from, to);
    return (fault_find(table, &rule) != NULL) != c->holds ||
           narrower_hold(table, c, from, to) || moves_message(t, c->e, from, to);
}

/* A command takes its links in the order of their ids, and fails at the first that is already
 * as it should be.  Sets the links before that one. */
static void links_before_failure(const fault_table *table, const trace *t,
                                 const hold_command *c, sim_set *links)
{
    const trace_arrow arrow = trace_parse_arrow(&t->header, trace_command_on(c->e));
    for (sim_id x = 0; (x = sim_next(arrow.from, x));)
        for (sim_id y = 0; (y = sim_next(arrow.to & ~sim_one(x), y));) {
            if (!changes_link(table, t, c, x, y) &&
                !(arrow.both && changes_link(table, t, c, y, x)))
                return;
            links[x - 1] |= sim_one(y);
            links[y - 1] |= arrow.both ? sim_one(x) : 0;
        }
}

static void set_hold_rule(fault_table *table, const hold_command *c, sim_id from, sim_id to)
{
    const trace_fault rule = rule_of(c, from, to);
    trace_fault *old = fault_find(table, &rule);
    if (c->holds && !old)
        fault_begin(table, rule);
    else if (!c->holds && old)
        old->ended = c->e;
    while ((old = narrower_hold(table, c, from, to)))
        old->ended = c->e;
}

/* With several links, the command fails at the first one that the message is not on. */
static bool fails_after_link(const trace *t, const trace_event *command, const sim_message *m)
{
    const trace_arrow arrow = trace_parse_arrow(&t->header, trace_command_on(command));
    return sim_next(arrow.from, 0) == m->from &&
           sim_next(arrow.to & ~sim_one(m->from), 0) == m->to &&
           sim_count(arrow.from | arrow.to) > 2;
}

/* Its release always has an event, so only the hold is read from the command. */
static void hold_one_message(fault_table *table, const trace *t, flight_list flights,
                             const trace_event *e, const char *number)
{
    uint64_t id = 0;
    trace_parse_u64(number, &id);
    for (size_t i = 0; i < flights.n; i++) {
        const sim_message *m = &trace_envelope_of(flights.at[i].send)->head;
        const trace_fault hold = {TRACE_FAULT_MESSAGE_HELD, m->from, m->to, id, .set = e};
        if (flights.at[i].id == id && m->from && m->to && !fault_find(table, &hold) &&
            (!trace_command_failed(t, e) || fails_after_link(t, e, m))) {
            fault_begin(table, hold);
            table->has_held_message = true;
        }
    }
}

static void read_hold(fault_table *table, const trace *t, flight_list flights,
                      const trace_event *e)
{
    const bool is_resolved = trace_command_is_resolved(t, e);
    const char *selected =
        e->as->text.links || !is_resolved ? "" : trace_command_messages(t, e);
    const hold_command c = {e, trace_command_op(e) == SIM_COMMAND_OP_HOLD,
                            *selected ? selected : NULL};
    if (*selected == '#') {
        if (c.holds)
            hold_one_message(table, t, flights, e, selected + 1);
        return;
    }
    const char *named = e->as->text.links ? e->as->text.links : trace_command_on(e);
    sim_set links[SIM_NODES_MAX] = {0};
    if (!is_resolved) /* any hold may have ended, so none is claimed */
        trace_parse_links(&t->header, c.holds ? "" : "all", links);
    else if (trace_command_failed(t, e))
        links_before_failure(table, t, &c, links);
    else
        trace_parse_links(&t->header, c.type && !strstr(named, "->") ? "all" : named, links);
    for (sim_id from = 0; (from = sim_next(sim_first_nodes(t->header.nodes_n), from));)
        for (sim_id to = 0; (to = sim_next(links[from - 1], to));)
            set_hold_rule(table, &c, from, to);
}

static void read_message(fault_table *table, const trace_event *e)
{
    const bool ends_hold = e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_DROP ||
                           (e->kind == SIM_EVENT_HOLD && e->as->message.released);
    if (!ends_hold || !table->has_held_message)
        return;
    const sim_message *m = &trace_envelope_of(e)->head;
    trace_fault *held = fault_find(table, &(trace_fault){TRACE_FAULT_MESSAGE_HELD, m->from,
                                                         m->to, .number = e->as->message.id});
    if (held)
        held->ended = e;
}

/* ---- applications, no-ops and clocks ---- */

static bool can_switch(const fault_table *table, trace_fault_kind kind, sim_id id, bool on)
{
    if ((fault_in_force(table, kind, id, 0) != NULL) == on)
        return false;
    return kind != TRACE_FAULT_APP_FAILS ||
           !(fault_in_force(table, TRACE_FAULT_DOWN, id, 0) ||
             (on && fault_in_force(table, TRACE_FAULT_PAUSED, id, 0)));
}

/* A command takes its servers in the order of their ids, and fails at the first impossible one.
 */
static void switch_servers(fault_table *table, const trace *t, const trace_event *e,
                           trace_fault_kind kind, bool on)
{
    const bool fails = trace_command_failed(t, e);
    const sim_set nodes = on || trace_command_is_resolved(t, e)
                              ? trace_command_nodes(t, e)
                              : sim_first_nodes(t->header.nodes_n);
    for (sim_id id = 0;
         (id = sim_next(nodes, id)) && (!fails || can_switch(table, kind, id, on));)
        set_fault(table, kind, id, 0, on, e);
}

/* Jumps add up, but a rate replaces the previous one. */
static void read_clock(fault_table *table, const trace *t, const trace_event *e)
{
    const bool jumps = trace_verb(e) == SIM_VERB_SKEW;
    const trace_fault_kind kind = jumps ? TRACE_FAULT_CLOCK_SKEWED : TRACE_FAULT_CLOCK_DRIFTS;
    int64_t given = 0;
    if (!trace_clock_change(e, &given) || trace_command_failed(t, e))
        return;
    const sim_set nodes = trace_command_nodes(t, e);
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        const trace_fault *old = jumps ? fault_in_force(table, kind, id, 0) : NULL;
        /* A file may hold any numbers, so the sum is allowed to wrap. */
        const int64_t amount = (int64_t)((uint64_t)given + (old ? (uint64_t)old->amount : 0));
        if (amount)
            fault_begin(table, (trace_fault){kind, id, .set = e, .amount = amount});
        else
            faults_end(table, kind, id, 0, e);
    }
}

static void read_command(fault_table *table, const trace *t, flight_list flights,
                         const trace_event *e)
{
    const sim_command_op op = trace_command_op(e);
    const sim_verb verb = trace_verb(e);
    if (op == SIM_COMMAND_OP_HOLD || op == SIM_COMMAND_OP_RELEASE)
        read_hold(table, t, flights, e);
    else if (op == SIM_COMMAND_OP_FAIL_APP || op == SIM_COMMAND_OP_MEND_APP)
        switch_servers(table, t, e, TRACE_FAULT_APP_FAILS, op == SIM_COMMAND_OP_FAIL_APP);
    else if (e->as->command.loss || e->as->command.latency)
        read_link_quality(table, t, e);
    else if (verb == SIM_VERB_SKEW || verb == SIM_VERB_DRIFT)
        read_clock(table, t, e);
    else if (trace_command_is_about_noop(e))
        switch_servers(table, t, e, TRACE_FAULT_NOOP_HELD, verb == SIM_VERB_HOLD);
}

void faults_step(fault_table *table, const trace *t, flight_list flights, const trace_event *e)
{
    assert(e >= t->events && e < t->events + t->events_n);
    if (sim_event_is_message(e->kind))
        read_message(table, e);
    else if (e->kind == SIM_EVENT_DISK && e->node_id)
        read_disk(table, e);
    else if (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_RESUME && e->node_id)
        read_lifecycle(table, t, e);
    else if ((e->kind == SIM_EVENT_PREEMPT || e->kind == SIM_EVENT_PROCEED) && e->node_id)
        read_thread(table, e);
    else if (e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL)
        read_links(table, t, e);
    else if (e->kind == SIM_EVENT_COMMAND)
        read_command(table, t, flights, e);
    else if (e->kind == SIM_EVENT_SECTION && t->imported) /* another cluster begins */
        faults_clear(table, e);
}
