/* episode_faults.c - the episodes of faults and their ends.
 *
 * The model says which faults an event has begun or ended.  What happens to single messages is
 * no lasting fault, so that comes from the events. */
#include "traces/model/episodes/episode_survey.h"
#include "traces/model/typed_fields.h"

static sim_set *new_links(episode_survey *s)
{
    return sim_arena_take(&s->out->arena, s->t->header.nodes_n * sizeof(sim_set));
}

/* Adds links of one sender to the newest episode. */
static void add_links(episode_survey *s, sim_id from, sim_set to)
{
    episode_at(s, s->out->n)->fault.links[from - 1] |= to;
    for (sim_id id = 0; (id = sim_next(to, id));)
        *episode_link(s, from, id) = s->out->n;
}

static void add_act(episode_survey *s, const trace_event *e)
{
    episode_add_turn(s, TRACE_EPISODE_ACT, e);
    if (e->kind != SIM_EVENT_COMMAND)
        episode_involve(s, s->out->n, sim_one(e->node_id));
    else if (trace_command_op(e) == SIM_COMMAND_OP_OPTION)
        episode_involve(s, s->out->n, trace_command_nodes(s->t, e));
    else /* it has tampered with messages that are on their way */
        s->divide = s->out->n;
}

static bool is_same_text(const char *a, const char *b)
{
    return strcmp(trace_or_empty(a), trace_or_empty(b)) == 0;
}

/* ---- faults that last ---- */

typedef struct fault_change {
    trace_fault_kind kind;
    bool ends;
    sim_set nodes;
    sim_set links[SIM_NODES_MAX];
    const char *type;
} fault_change;

/* Fills the rest of `c`.  False if the event has changed no such fault. */
static bool find_change(const episode_survey *s, const trace_event *e, fault_change *c)
{
    const uint32_t nodes_n = s->t->header.nodes_n;
    const bool of_links = trace_fault_kinds[c->kind].is_of_link;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(nodes_n), id));) {
        for (uint32_t peer = of_links; peer <= (of_links ? nodes_n : 0); peer++) {
            size_t n;
            const trace_fault *faults =
                trace_model_faults(s->model, c->kind, id, (sim_id)peer, &n);
            for (size_t i = 0; i < n; i++) {
                if ((c->ends ? faults[i].ended : faults[i].set) != e)
                    continue;
                c->nodes |= sim_one(id);
                c->links[id - 1] |= sim_one((sim_id)peer);
                c->type = faults[i].type;
            }
        }
    }
    return c->nodes != 0;
}

/* `crash all` and `cut n1 -> n2 n3` have several events. */
static bool is_same_fault(const trace_episode *x, const fault_change *c, const trace_event *e)
{
    const trace_event *first = x->first;
    if (x->fault.kind != c->kind || x->fault.ends != c->ends || first->kind != e->kind)
        return false;
    if (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_RESUME)
        return !(x->nodes & c->nodes) && !trace_is_recovery(first) && !trace_is_recovery(e) &&
               trace_accepts_loss(first) == trace_accepts_loss(e) &&
               is_same_text(first->as->lifecycle.how, e->as->lifecycle.how);
    if (e->kind == SIM_EVENT_COMMAND)
        return trace_fault_kinds[c->kind].holds_messages &&
               is_same_text(x->fault.type, c->type);
    if (e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL)
        return first->at_us == e->at_us;
    return e->kind == SIM_EVENT_DISK && first->cause == e->cause;
}

static void add_fault(episode_survey *s, const fault_change *c, const trace_event *e)
{
    const bool of_links = trace_fault_kinds[c->kind].is_of_link;
    trace_episode *x = episode_if_last(s, TRACE_EPISODE_FAULT);
    if (!x || !is_same_fault(x, c, e)) {
        x = episode_add_turn(s, TRACE_EPISODE_FAULT, e);
        x->fault.kind = c->kind;
        x->fault.ends = c->ends;
        x->fault.type = c->type;
        x->fault.links = of_links ? new_links(s) : NULL;
    }
    x->seq = e->seq;
    x->nodes |= c->nodes;
    if (!of_links)
        episode_involve(s, s->out->n, c->nodes);
    for (sim_id id = 0;
         of_links && (id = sim_next(sim_first_nodes(s->t->header.nodes_n), id));) {
        add_links(s, id, c->links[id - 1]);
        s->electors[id].campaigns = 0;
    }
}

/* An event is told by the first fault that it begins, or else by the first that it ends.  So a
 * crash does not also end a pause. */
static bool read_lasting_fault(episode_survey *s, const trace_event *e)
{
    for (int ends = 0; ends < 2; ends++) {
        for (int kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
            if (e->node_id && trace_fault_kinds[kind].is_of_link)
                continue;
            fault_change c = {.kind = (trace_fault_kind)kind, .ends = ends};
            if (find_change(s, e, &c)) {
                add_fault(s, &c, e);
                return true;
            }
        }
    }
    return false;
}

/* ---- single messages ---- */

static bool is_tampering(const episode_survey *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_HOLD && e->as->message.released) /* not by the end of a rule */
        return e->cause && *trace_command_messages(s->t, &s->t->events[e->cause - 1]) == '#';
    return e->kind == SIM_EVENT_DUPLICATE ||
           (e->kind == SIM_EVENT_HOLD && e->as->message.due) ||
           (e->kind == SIM_EVENT_SEND && e->as->message.forged) ||
           (e->kind == SIM_EVENT_DROP && e->as->message.drop == SIM_DROP_SCRIPT);
}

static void read_message(episode_survey *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (!m->head.from || !m->head.to || !is_tampering(s, e))
        return;
    const bool ends = e->kind == SIM_EVENT_HOLD && e->as->message.released;
    trace_episode *x = episode_if_last(s, TRACE_EPISODE_MESSAGES);
    if (x && x->first->kind == e->kind && x->fault.ends == ends) {
        x->count++;
        x->fault.type = is_same_text(x->fault.type, m->type) ? m->type : NULL;
    } else {
        x = episode_add_turn(s, TRACE_EPISODE_MESSAGES, e);
        x->fault.ends = ends;
        x->fault.type = m->type;
        x->fault.links = new_links(s);
    }
    x->nodes |= sim_one(m->head.from);
    add_links(s, m->head.from, sim_one(m->head.to));
}

/* ---- commands and disks ---- */

static void read_command(episode_survey *s, const trace_event *e)
{
    const sim_verb verb = trace_verb(e);
    const bool is_last = e->seq == s->t->events_n;
    const bool corrupts_message =
        verb == SIM_VERB_CORRUPT && (is_last || trace_disk_op(e + 1) != SIM_DISK_OP_DAMAGED);
    if (corrupts_message || verb == SIM_VERB_REORDER ||
        trace_command_op(e) == SIM_COMMAND_OP_OPTION) {
        if (verb != SIM_VERB_RESTART && !trace_command_failed(s->t, e))
            add_act(s, e);
    } else if (verb == SIM_VERB_HOLD || verb == SIM_VERB_RELEASE || verb == SIM_VERB_LINK ||
               verb == SIM_VERB_SKEW || verb == SIM_VERB_DRIFT || verb == SIM_VERB_FAIL ||
               verb == SIM_VERB_MEND) {
        read_lasting_fault(s, e);
    }
}

/* A library that retries gets several in a row. */
static void read_storage_error(episode_survey *s, const trace_event *e)
{
    trace_episode *x = episode_if_last(s, TRACE_EPISODE_ACT);
    if (x && trace_is_storage_error(x->first) && x->first->node_id == e->node_id &&
        x->first->as->disk.what_id == e->as->disk.what_id &&
        is_same_text(x->first->as->disk.during, e->as->disk.during))
        x->count++;
    else
        add_act(s, e);
}

static void read_disk(episode_survey *s, const trace_event *e)
{
    const sim_disk_op op = trace_disk_op(e);
    if (trace_is_storage_error(e)) {
        read_storage_error(s, e);
    } else if (op == SIM_DISK_OP_LOST || op == SIM_DISK_OP_TORN) {
        for (size_t place = s->out->n; place > s->open_from; place--) {
            trace_episode *x = episode_at(s, place);
            if (x->kind == TRACE_EPISODE_FAULT && x->first->kind == SIM_EVENT_CRASH)
                x->fault.loses_writes = true;
        }
    } else if (!e->as->disk.write && op != SIM_DISK_OP_NOTIFIED && !read_lasting_fault(s, e) &&
               (op == SIM_DISK_OP_BACKUP || op == SIM_DISK_OP_CORRUPT)) {
        add_act(s, e);
    }
}

void episode_read_faults(episode_survey *s, const trace_event *e)
{
    if (sim_event_is_message(e->kind))
        read_message(s, e);
    else if (e->kind == SIM_EVENT_COMMAND)
        read_command(s, e);
    else if (e->kind == SIM_EVENT_DISK && e->node_id)
        read_disk(s, e);
    else if (e->kind == SIM_EVENT_LOSS && e->node_id)
        add_act(s, e);
    else if ((e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_HEAL) ||
             e->kind == SIM_EVENT_PREEMPT || e->kind == SIM_EVENT_PROCEED)
        read_lasting_fault(s, e);
}
