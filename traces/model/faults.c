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

/* Begins or ends a fault that occurs at most once in a place.  Here and below, a `peer` of 0
 * means a fault of the node, and any other one a fault of the link to that peer. */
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

/* The event that set the fault that has stopped the server, if the event names one. */
static const trace_event *reason_to_stop(const fault_table *table, const trace *t,
                                         const trace_event *e)
{
    const sim_how how = e->as->lifecycle.how_id;
    const trace_event *cause = e->cause && e->cause < e->seq ? &t->events[e->cause - 1] : NULL;
    if (how == SIM_HOW_STORAGE_ERROR && cause && trace_is_storage_error(cause)) {
        size_t n;
        /* The last of the ordered errors has ended their fault, so it need not be in force. */
        const trace_fault *errors =
            faults_at(table, trace_fault_of_error(cause), e->node_id, 0, &n);
        return n && errors->set < cause ? errors->set : cause;
    }
    if (how == SIM_HOW_DISK_FULL)
        return event_of(table, TRACE_FAULT_DISK_FULL, e->node_id);
    if (how == SIM_HOW_DISK_FAILED)
        return event_of(table, TRACE_FAULT_DISK_FAILS, e->node_id);
    if (how == SIM_HOW_APPLICATION_FAILED)
        return event_of(table, TRACE_FAULT_APP_FAILS, e->node_id);
    return NULL;
}

/* A start finds all damage, and it brings a new application.  The disk behaves as before. */
static void read_restart(fault_table *table, const trace_event *e)
{
    static const trace_fault_kind ends[] = {
        TRACE_FAULT_DOWN,          TRACE_FAULT_APP_FAILS,    TRACE_FAULT_REFUSES_START,
        TRACE_FAULT_ENTRY_DAMAGED, TRACE_FAULT_VOTE_DAMAGED, TRACE_FAULT_SNAPSHOT_DAMAGED};
    /* A recording may lack the crash. */
    if (!fault_in_force(table, TRACE_FAULT_DOWN, e->node_id, 0))
        fault_begin(table, (trace_fault){TRACE_FAULT_DOWN, e->node_id, .ended = e});
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++)
        faults_end(table, ends[i], e->node_id, 0, e);
}

static bool is_lifecycle(const trace_event *e)
{
    return e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART ||
           e->kind == SIM_EVENT_PAUSE || e->kind == SIM_EVENT_RESUME;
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
    while (fault_find(table, &stop)) /* each stopped thread has a number of its own */
        stop.number++;
    fault_begin(table, stop);
}

/* ---- disks ---- */

/* Whether the write takes this entry off the disk: a snapshot covers it, the log is cut before
 * it, new entries begin at it or before it, or the durable log now ends before it. */
static bool replaces_entry(const trace_event *write, uint64_t index)
{
    const sim_event_data *as = write->as;
    return index <= as->disk.snapshot.index ||
           (as->disk.truncate && index >= as->disk.truncate) ||
           (as->disk.n && index >= as->disk.index) ||
           (write->delta->changed & SIM_STATE_DURABLE && index > write->delta->durable);
}

/* A write repairs the damage of whatever it replaces. */
static void read_write(fault_table *table, const trace_event *e)
{
    if (e->as->disk.hard_state)
        faults_end(table, TRACE_FAULT_VOTE_DAMAGED, e->node_id, 0, e);
    if (e->as->disk.snapshot.index)
        faults_end(table, TRACE_FAULT_SNAPSHOT_DAMAGED, e->node_id, 0, e);
    size_t n;
    trace_fault *damaged = faults_at(table, TRACE_FAULT_ENTRY_DAMAGED, e->node_id, 0, &n);
    for (size_t i = 0; i < n; i++)
        if (!damaged[i].ended && replaces_entry(e, damaged[i].number))
            damaged[i].ended = e;
}

static void read_damage(fault_table *table, const trace_event *e)
{
    const sim_disk_what what = e->as->disk.what_id;
    trace_fault damage = {TRACE_FAULT_ENTRY_DAMAGED, e->node_id, .set = e};
    if (what == SIM_DISK_WHAT_VOTE)
        damage.kind = TRACE_FAULT_VOTE_DAMAGED;
    else if (what == SIM_DISK_WHAT_SNAPSHOT)
        damage.kind = TRACE_FAULT_SNAPSHOT_DAMAGED;
    else if (e->as->disk.index)
        damage.number = e->as->disk.index;
    else
        return; /* a recording that does not say what is damaged */
    if (fault_find(table, &damage))
        return; /* more damage changes nothing */
    fault_begin(table, damage);
}

/* A disk has one mode at a time, such as slow or full.  `ok` ends it, and all errors too. */
static void read_disk_mode(fault_table *table, const trace_event *e)
{
    const sim_disk_op op = e->as->disk.op_id;
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
        const sim_disk_op mode = trace_fault_kinds[kind].disk_mode;
        if (mode)
            set_fault(table, kind, e->node_id, 0, /*on=*/op == mode, e);
    }
    if (op == SIM_DISK_OP_OK) {
        faults_end(table, TRACE_FAULT_WRITE_ERRORS, e->node_id, 0, e);
        faults_end(table, TRACE_FAULT_READ_ERRORS, e->node_id, 0, e);
    }
}

static void read_disk(fault_table *table, const trace_event *e)
{
    const sim_disk_op op = e->as->disk.op_id;
    const sim_id node = e->node_id;
    if (op == SIM_DISK_OP_SUBMITTED || op == SIM_DISK_OP_NOTIFIED)
        return;
    if (op == SIM_DISK_OP_DURABLE || trace_tear_is_partly_written(e)) {
        read_write(table, e);
    } else if (op == SIM_DISK_OP_HELD || op == SIM_DISK_OP_RELEASED) {
        const bool is_of_reports = e->as->disk.what_id == SIM_DISK_WHAT_PERSISTED;
        set_fault(table, is_of_reports ? TRACE_FAULT_REPORTS_HELD : TRACE_FAULT_DISK_HELD, node,
                  0, /*on=*/op == SIM_DISK_OP_HELD, e);
    } else if (op == SIM_DISK_OP_OK || trace_fault_of_disk_mode(op) != TRACE_FAULT_COUNT) {
        read_disk_mode(table, e);
    } else if (op == SIM_DISK_OP_ERROR) { /* the scenario orders some errors */
        set_fault(table, trace_fault_of_error(e), node, 0, /*on=*/true, e);
    } else if (trace_is_storage_error(e) && !e->as->disk.errors) { /* none of them is left */
        faults_end(table, trace_fault_of_error(e), node, 0, e);
    } else if (op == SIM_DISK_OP_DAMAGED) {
        read_damage(table, e);
    } else if (op == SIM_DISK_OP_CORRUPT && e->as->disk.what) {
        set_fault(table, TRACE_FAULT_REFUSES_START, node, 0, /*on=*/true, e);
    }
}

/* ---- links ---- */

static void read_links(fault_table *table, const trace *t, const trace_event *e)
{
    const sim_set *links = e->as->links.to;
    set_links(table, t, TRACE_FAULT_CUT, links, /*on=*/e->kind == SIM_EVENT_PARTITION, e);
    if (trace_heals_all(e)) {
        set_links(table, t, TRACE_FAULT_LOSSY, links, /*on=*/false, e);
        set_links(table, t, TRACE_FAULT_OWN_LATENCY, links, /*on=*/false, e);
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

/* `hold n1 -> n2` is a "rule" for the link, which also holds later messages.  So is the
 * narrower `hold n1 -> n2 AppendEntries`.  `hold #12` holds only that message. */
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
    if (c->holds)
        return NULL;
    size_t n;
    trace_fault *holds = faults_at(table, TRACE_FAULT_TYPE_HELD, from, to, &n);
    for (size_t i = 0; i < n; i++)
        if (!holds[i].ended && (!c->type || trace_holds_content_of(&holds[i], c->type)))
            return &holds[i];
    return NULL;
}

static bool changes_link(const fault_table *table, const trace *t, const hold_command *c,
                         sim_id from, sim_id to)
{
    const trace_fault rule = rule_of(c, from, to);
    const bool is_held = fault_find(table, &rule) != NULL;
    return is_held != c->holds || narrower_hold(table, c, from, to) ||
           moves_message(t, c->e, from, to);
}

/* A command takes its links in the order of their ids, and fails at the first that is already
 * as it should be.  Sets the links before that one. */
static void links_before_failure(const fault_table *table, const trace *t,
                                 const hold_command *c, sim_set *links)
{
    const trace_arrow arrow = trace_parse_arrow(&t->header, trace_command_on(c->e));
    for (sim_id from = 0; (from = sim_next(arrow.from, from));) {
        for (sim_id to = 0; (to = sim_next(arrow.to & ~sim_one(from), to));) {
            const bool changes_something = changes_link(table, t, c, from, to) ||
                                           (arrow.both && changes_link(table, t, c, to, from));
            if (!changes_something)
                return;
            links[from - 1] |= sim_one(to);
            if (arrow.both)
                links[to - 1] |= sim_one(from);
        }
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

/* `hold n1 -> n2 n3 #12` looks for the message on each link in turn, and fails at the first
 * that it is not on.  So it has held the message before it failed only if that is on its first
 * link, and another link follows. */
static bool fails_after_holding(const trace *t, const trace_event *command,
                                const sim_message *message)
{
    const trace_arrow arrow = trace_parse_arrow(&t->header, trace_command_on(command));
    const sim_id first_from = sim_next(arrow.from, 0);
    const sim_id first_to = sim_next(arrow.to & ~sim_one(message->from), 0);
    const bool has_more_links = sim_count(arrow.from | arrow.to) > 2;
    return first_from == message->from && first_to == message->to && has_more_links;
}

/* Its release always has an event, so only the hold is read from the command. */
static void hold_one_message(fault_table *table, const trace *t, flight_list flights,
                             const trace_event *e, const char *number)
{
    uint64_t id = 0;
    trace_parse_u64(number, &id);
    for (size_t i = 0; i < flights.n; i++) {
        const sim_message *message = &trace_envelope_of(flights.at[i].send)->head;
        if (flights.at[i].id != id || !message->from || !message->to)
            continue;
        if (trace_command_failed(t, e) && !fails_after_holding(t, e, message))
            continue;
        const trace_fault hold = {TRACE_FAULT_MESSAGE_HELD, message->from, message->to,
                                  .number = id, .set = e};
        if (!fault_find(table, &hold)) {
            fault_begin(table, hold);
            table->has_held_message = true;
        }
    }
}

/* The type or the "#12" that a hold or a release selects, or "".  A command that has `links` is
 * about whole links. */
static const char *selected_messages(const trace *t, const trace_event *e)
{
    if (e->as->text.links || !trace_command_is_resolved(t, e))
        return "";
    return trace_command_messages(t, e);
}

/* Sets the links on which the hold or the release has been carried out. */
static void find_changed_links(const fault_table *table, const trace *t, const hold_command *c,
                               sim_set *links)
{
    const trace_event *e = c->e;
    if (!trace_command_is_resolved(t, e)) {
        /* An old trace does not say who `leader` was.  So a hold claims nothing, and after a
         * release, no hold is claimed any more. */
        trace_parse_links(&t->header, c->holds ? "" : "all", links);
    } else if (trace_command_failed(t, e)) {
        links_before_failure(table, t, c, links);
    } else {
        const char *named = e->as->text.links ? e->as->text.links : trace_command_on(e);
        const bool names_only_type = c->type && !strstr(named, "->"); /* `hold AppendEntries` */
        trace_parse_links(&t->header, names_only_type ? "all" : named, links);
    }
}

static void read_hold(fault_table *table, const trace *t, flight_list flights,
                      const trace_event *e)
{
    const char *selected = selected_messages(t, e);
    const hold_command c = {e, .holds = trace_command_op(e) == SIM_COMMAND_OP_HOLD,
                            .type = *selected ? selected : NULL};
    if (*selected == '#') {
        if (c.holds)
            hold_one_message(table, t, flights, e, selected + 1);
        return;
    }
    sim_set links[SIM_NODES_MAX] = {0};
    find_changed_links(table, t, &c, links);
    for (sim_id from = 0; (from = sim_next(sim_first_nodes(t->header.nodes_n), from));)
        for (sim_id to = 0; (to = sim_next(links[from - 1], to));)
            set_hold_rule(table, &c, from, to);
}

/* The hold of a single message ends with its delivery, its drop or its release. */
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

/* The simulator refuses to set what is set already.  It cannot reach the application of a
 * server that is down, or make that of a paused one fail. */
static bool can_switch(const fault_table *table, trace_fault_kind kind, sim_id id, bool on)
{
    const bool is_on = fault_in_force(table, kind, id, 0) != NULL;
    if (is_on == on)
        return false;
    if (kind != TRACE_FAULT_APP_FAILS)
        return true;
    if (fault_in_force(table, TRACE_FAULT_DOWN, id, 0))
        return false;
    return !on || !fault_in_force(table, TRACE_FAULT_PAUSED, id, 0);
}

/* A command takes its servers in the order of their ids, and fails at the first impossible one.
 */
static void switch_servers(fault_table *table, const trace *t, const trace_event *e,
                           trace_fault_kind kind, bool on)
{
    const bool fails = trace_command_failed(t, e);
    const bool may_end_any = !on && !trace_command_is_resolved(t, e); /* as with a release */
    const sim_set nodes =
        may_end_any ? sim_first_nodes(t->header.nodes_n) : trace_command_nodes(t, e);
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        if (fails && !can_switch(table, kind, id, on))
            return;
        set_fault(table, kind, id, 0, on, e);
    }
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
    else if ((verb == SIM_VERB_HOLD || verb == SIM_VERB_RELEASE) &&
             trace_command_is_about_noop(e))
        switch_servers(table, t, e, TRACE_FAULT_NOOP_HELD, verb == SIM_VERB_HOLD);
}

void faults_step(fault_table *table, const trace *t, flight_list flights, const trace_event *e)
{
    assert(e >= t->events && e < t->events + t->events_n);
    if (sim_event_is_message(e->kind))
        read_message(table, e);
    else if (e->kind == SIM_EVENT_DISK && e->node_id)
        read_disk(table, e);
    else if (is_lifecycle(e) && e->node_id)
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
