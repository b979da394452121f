/* episode_faults.c - tells of faults and their ends, for a summary (episodes.h).
 *
 *     FAULT     one that lasts begins or ends, as with `crash n1` or `heal`; the model says
 *               which
 *     MESSAGES  the scenario drops, delays, copies or forges single messages
 *     ACT       some other disturbances, such as a new option, a backup or a storage error
 *
 * Several events in a row can share one episode, as those of `crash all` do. */
#include "traces/model/episodes/episode_survey.h"
#include "traces/model/event_times.h"
#include "traces/model/scripted_steps.h"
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
    episode_add_turning_point(s, TRACE_EPISODE_ACT, e);
    if (e->kind != SIM_EVENT_COMMAND)
        episode_involve(s, s->out->n, sim_one(e->node_id));
    else if (trace_command_op(e) == SIM_COMMAND_OP_OPTION)
        episode_involve(s, s->out->n, trace_command_nodes(s->t, e));
    else /* it has tampered with messages that are on their way */
        s->copy_barrier = s->out->n;
}

static bool is_same_text(const char *a, const char *b)
{
    return strcmp(trace_or_empty(a), trace_or_empty(b)) == 0;
}

/* ---- faults that last ---- */

typedef struct fault_change { /* the faults of one kind that an event begins, or ends */
    trace_fault_kind kind;
    bool ends;
    sim_set nodes;                /* that have them; of links, the senders */
    sim_set links[SIM_NODES_MAX]; /* [id - 1] has the receivers of that sender */
    const char *type;             /* of the messages that they hold, or NULL */
} fault_change;

/* What a `release` that ends several different holds has selected, or NULL for all messages. */
static const char *released_type(const episode_survey *s, const trace_event *e)
{
    const char *selected = trace_command_messages(s->t, e);
    return *selected ? selected : NULL;
}

/* Adds what the event changes on the link to `peer`, or with peer 0 on the node itself. */
static void collect_change(const episode_survey *s, const trace_event *e, sim_id node,
                           sim_id peer, fault_change *change)
{
    size_t n;
    const trace_fault *faults = trace_model_faults(s->model, change->kind, node, peer, &n);
    for (size_t i = 0; i < n; i++) {
        const trace_event *changed_by = change->ends ? faults[i].ended : faults[i].set;
        if (changed_by != e)
            continue;
        if (!change->nodes)
            change->type = faults[i].type;
        else if (!is_same_text(change->type, faults[i].type))
            change->type = released_type(s, e);
        change->nodes |= sim_one(node);
        change->links[node - 1] |= sim_one(peer);
    }
}

/* Takes `kind` and `ends`, and fills the rest.  False: the event has changed no such fault. */
static bool find_change(const episode_survey *s, const trace_event *e, fault_change *change)
{
    const sim_set all = sim_first_nodes(s->t->header.nodes_n);
    for (sim_id id = 0; (id = sim_next(all, id));) {
        if (trace_fault_kinds[change->kind].is_of_link) {
            for (sim_id peer = 0; (peer = sim_next(all, peer));)
                collect_change(s, e, id, peer, change);
        } else {
            collect_change(s, e, id, 0, change);
        }
    }
    return change->nodes != 0;
}

static bool stops_or_starts_node(const trace_event *e)
{
    return e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART ||
           e->kind == SIM_EVENT_PAUSE || e->kind == SIM_EVENT_RESUME;
}

/* Whether the episode can tell this change too.  `crash all` and `cut n1 -> n2 n3`, for
 * example, have several events each. */
static bool is_same_fault(const trace_episode *episode, const fault_change *change,
                          const trace_event *e)
{
    const trace_event *first = episode->first;
    if (episode->fault.kind != change->kind || episode->fault.ends != change->ends ||
        first->kind != e->kind)
        return false;
    if (stops_or_starts_node(e)) /* other nodes, in the same manner */
        return !(episode->nodes & change->nodes) && !trace_is_recovery(first) &&
               !trace_is_recovery(e) && trace_accepts_loss(first) == trace_accepts_loss(e) &&
               is_same_text(first->as->lifecycle.how, e->as->lifecycle.how);
    if (e->kind == SIM_EVENT_COMMAND)
        return trace_fault_kinds[change->kind].holds_messages &&
               is_same_text(episode->fault.type, change->type);
    if (e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL)
        return first->at_us == e->at_us;
    return e->kind == SIM_EVENT_DISK && first->cause == e->cause;
}

static void add_fault(episode_survey *s, const fault_change *change, const trace_event *e)
{
    const bool of_links = trace_fault_kinds[change->kind].is_of_link;
    trace_episode *episode = episode_if_last(s, TRACE_EPISODE_FAULT);
    if (!episode || !is_same_fault(episode, change, e)) {
        episode = episode_add_turning_point(s, TRACE_EPISODE_FAULT, e);
        episode->fault.kind = change->kind;
        episode->fault.ends = change->ends;
        episode->fault.type = change->type;
        episode->fault.links = of_links ? new_links(s) : NULL;
    }
    episode->seq = e->seq;
    episode->nodes |= change->nodes;
    if (!of_links) {
        episode_involve(s, s->out->n, change->nodes);
        return;
    }
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(s->t->header.nodes_n), id));) {
        add_links(s, id, change->links[id - 1]);
        s->electors[id].campaigns = 0; /* those in the changed network are told apart */
    }
}

/* Tells the first kind of fault that the event begins, or with `ends`, that it ends. */
static bool add_first_change(episode_survey *s, const trace_event *e, bool ends)
{
    for (int kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
        if (e->node_id && trace_fault_kinds[kind].is_of_link)
            continue;
        fault_change change = {.kind = (trace_fault_kind)kind, .ends = ends};
        if (find_change(s, e, &change)) {
            add_fault(s, &change, e);
            return true;
        }
    }
    return false;
}

/* Tells a fault that the event begins, or else one that it ends.  So a crash does not also end
 * a pause.  False: it does neither. */
static bool read_lasting_fault(episode_survey *s, const trace_event *e)
{
    if (add_first_change(s, e, /*ends=*/false))
        return true;
    return add_first_change(s, e, /*ends=*/true);
}

/* ---- single messages ---- */

/* Whether the scenario drops, delays, copies, forges or releases this single message. */
static bool is_tampering(const episode_survey *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_HOLD && e->as->message.released) {
        /* It counts if `release #7` names this message, or if `hold #7` has held it.  When a
         * hold of a whole link ends, the episode belongs to the `release` command instead. */
        const trace_event *command = e->cause ? &s->t->events[e->cause - 1] : NULL;
        if (command && trace_command_messages(s->t, command)[0] == '#')
            return true;
        return find_change(s, e,
                           &(fault_change){.kind = TRACE_FAULT_MESSAGE_HELD, .ends = true});
    }
    const bool is_delayed = e->kind == SIM_EVENT_HOLD && e->as->message.due;
    return is_delayed || e->kind == SIM_EVENT_DUPLICATE ||
           (e->kind == SIM_EVENT_SEND && e->as->message.forged) ||
           (e->kind == SIM_EVENT_DROP && e->as->message.drop == SIM_DROP_SCRIPT);
}

/* A story draws each message that the script drops.  A row has arrows only from one sender or
 * to one receiver, and their type decides whether they are dashed. */
static bool would_lose_arrows(const episode_survey *s, const trace_episode *drops,
                              const trace_event *e)
{
    if (!s->messages || s->has_load || e->kind != SIM_EVENT_DROP)
        return false;
    const trace_envelope *m = trace_envelope_of(e);
    sim_set receivers = sim_one(m->head.to);
    for (sim_id id = 0; (id = sim_next(drops->nodes, id));)
        receivers |= drops->fault.links[id - 1];
    const bool has_hub = drops->nodes == sim_one(m->head.from) || sim_count(receivers) == 1;
    return !has_hub || !is_same_text(drops->fault.type, m->type);
}

static void read_message(episode_survey *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (!m->head.from || !m->head.to || !is_tampering(s, e))
        return;
    if (trace_scripted_reason(
            e)) { /* a story draws the message, and a summary quotes the line */
        const trace_event *cause = trace_event_numbered(s->t, e->cause);
        if (!s->messages && cause && cause->kind == SIM_EVENT_COMMAND)
            add_act(s, cause);
        return;
    }
    const bool ends = e->kind == SIM_EVENT_HOLD && e->as->message.released;
    trace_episode *episode = episode_if_last(s, TRACE_EPISODE_MESSAGES);
    if (episode && episode->first->kind == e->kind && episode->fault.ends == ends &&
        !would_lose_arrows(s, episode, e)) {
        episode->count++;
        episode->fault.type =
            is_same_text(episode->fault.type, m->type) ? m->type : NULL; /* if all agree */
    } else {
        episode = episode_add_turning_point(s, TRACE_EPISODE_MESSAGES, e);
        episode->fault.ends = ends;
        episode->fault.type = m->type;
        episode->fault.links = new_links(s);
    }
    episode->nodes |= sim_one(m->head.from);
    add_links(s, m->head.from, sim_one(m->head.to));
}

/* ---- commands and disks ---- */

/* `corrupt` damages a message or a disk.  For a disk, the next event says so. */
static bool corrupts_message(const trace *t, const trace_event *command)
{
    if (trace_verb(command) != SIM_VERB_CORRUPT)
        return false;
    return command->seq == t->events_n || trace_disk_op(command + 1) != SIM_DISK_OP_DAMAGED;
}

/* For the commands whose effect may have no event of its own. */
static void read_command(episode_survey *s, const trace_event *e)
{
    const sim_verb verb = trace_verb(e);
    if (corrupts_message(s->t, e) || verb == SIM_VERB_REORDER ||
        trace_command_op(e) == SIM_COMMAND_OP_OPTION) {
        /* A restart may set options too, but its own event gets the episode. */
        if (verb != SIM_VERB_RESTART && !trace_command_failed(s->t, e))
            add_act(s, e);
    } else if (verb == SIM_VERB_IGNORE || verb == SIM_VERB_REFUSE) {
        s->has_reactions = true;
        if (!s->messages && !trace_command_failed(s->t, e))
            add_act(s, e);
    } else if (verb == SIM_VERB_RELEASE && s->has_reactions) {
        const bool ends_hold = read_lasting_fault(s, e);
        if (!ends_hold && trace_command_op(e) == SIM_COMMAND_OP_RELEASE &&
            !trace_command_failed(s->t, e))
            add_act(s, e);
    } else if (verb == SIM_VERB_HOLD || verb == SIM_VERB_RELEASE || verb == SIM_VERB_LINK ||
               verb == SIM_VERB_SKEW || verb == SIM_VERB_DRIFT || verb == SIM_VERB_FAIL ||
               verb == SIM_VERB_MEND) {
        read_lasting_fault(s, e);
    }
}

/* A library that retries gets the same error several times in a row, and these are counted. */
static void read_storage_error(episode_survey *s, const trace_event *e)
{
    trace_episode *last = episode_if_last(s, TRACE_EPISODE_ACT);
    if (last && trace_is_storage_error(last->first) && last->first->node_id == e->node_id &&
        last->first->as->disk.what_id == e->as->disk.what_id &&
        is_same_text(last->first->as->disk.during, e->as->disk.during))
        last->count++;
    else
        add_act(s, e);
}

/* A lost or torn write has no episode, but is noted on the crash that is still open. */
static void note_lost_write(const episode_survey *s)
{
    for (size_t place = s->out->n; place > s->open_from; place--) {
        trace_episode *episode = episode_at(s, place);
        if (episode->kind == TRACE_EPISODE_FAULT && episode->first->kind == SIM_EVENT_CRASH)
            episode->fault.loses_writes = true;
    }
}

static void read_disk(episode_survey *s, const trace_event *e)
{
    const sim_disk_op op = trace_disk_op(e);
    if (trace_is_storage_error(e)) {
        read_storage_error(s, e);
        return;
    }
    if (op == SIM_DISK_OP_LOST || op == SIM_DISK_OP_TORN) {
        note_lost_write(s);
        return;
    }
    if (e->as->disk.write || op == SIM_DISK_OP_NOTIFIED)
        return; /* the course of a single write has no episode */
    const bool is_told = read_lasting_fault(s, e);
    if (!is_told && (op == SIM_DISK_OP_BACKUP || op == SIM_DISK_OP_CORRUPT))
        add_act(s, e);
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
    else if (stops_or_starts_node(e) || e->kind == SIM_EVENT_PARTITION ||
             e->kind == SIM_EVENT_HEAL || e->kind == SIM_EVENT_PREEMPT ||
             e->kind == SIM_EVENT_PROCEED)
        read_lasting_fault(s, e);
}
