/* accepted_loss.c - decides what a restart with `accepting loss` gives up, and emits the event
 * `loss` for that.  The checkers, the conditions and the reports only follow this event.
 *
 * The history (all that is committed) ends where the longest log of the recovered cluster
 * leaves it.  That cluster is the restarted nodes and those that run, but a forced membership
 * shuts out the others.  So wiping one follower of a healthy cluster gives up nothing.
 *
 * The longest log need not win, though.  If two of three nodes are wiped, they can elect one of
 * themselves, and the third may as well catch them up.  Then the decision waits: a leader may
 * lack what a majority has lacked ever since the recovery, until the cluster commits again or
 * has another recovery.
 *
 * A session's write can be in the log of the restarted node or the new leader as an earlier
 * attempt, which was never committed.  If that log survives, this decision waits too.  The
 * write is saved when such a copy takes effect.  It is given up when a leader goes on without
 * one, or when the run ends. */
#include "sim/accepted_loss.h"
#include "sim/base/compare.h"
#include "sim/checker/losses.h"
#include "sim/node/node.h"
#include "sim/quorum.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

/* What the losses have done to an acknowledged write; one for each request.  A loss *names* the
 * writes that it gives up, in its event. */
typedef struct sim_removed_write {
    uint64_t removed_at; /* the loss that has taken its entry out of the history, or 0 */
    enum {
        WRITE_SETTLED,  /* it counts, or a loss has named it */
        WRITE_HAS_COPY, /* it may still take effect */
        WRITE_TO_NAME,  /* by the next loss */
    } state;
} sim_removed_write;

void sim_expect_loss(sim *t)
{
    t->loss.is_expected = true;
}

void sim_accept_loss(sim *t, sim_set nodes)
{
    assert(!(nodes & ~sim_first_nodes(t->nodes)));
    t->loss.restarting = nodes;
}

const sim_loss *sim_losses(const sim *t)
{
    return t->loss.events;
}

uint64_t sim_writes_given_up(const sim *t)
{
    uint64_t n = 0;
    for (size_t id = 1; id < t->loss.requests_n; id++)
        n += t->loss.writes[id].removed_at != 0;
    return n;
}

/* The committed entries up to this index are on the node's disk. */
static uint64_t held_on_disk(const sim *t, const sim_node *n)
{
    const sim_entry_id end = sim_disk_point(&n->disk, sim_disk_sound(&n->disk));
    return n->disk.snapshot_damaged ? 0 : sim_check_disk_holds(t->check, n->id, end);
}

/* Returns what sim_check_lose_writes_after() does. */
static sim_id lose_writes_on_no_disk(sim *t)
{
    const sim_set forced_out = sim_check_forced_out(t->check);
    if (!sim_check_has_lost_data(t->check) && !forced_out && !t->going_on.broken_waivers)
        return 0;
    uint64_t held = 0;
    for (const sim_node *n = t->node + 1; n <= t->node + t->nodes; n++) {
        if (sim_has(forced_out, n->id))
            continue;
        held = sim_max(held, held_on_disk(t, n));
        /* Under a waiver, a write may be acknowledged while it is still on its way to a disk.
         */
        if (t->going_on.broken_waivers && n->lifecycle != SIM_CRASHED)
            held = sim_max(held, sim_check_node_holds(t->check, n->id, n->view.last).index);
    }
    return sim_check_lose_writes_after(t->check, held);
}

bool sim_violation_raise_lost_write(sim *t)
{
    if (t->is_unjudged || t->violation.invariant)
        return false; /* what is committed is unknown */
    sim_id node = lose_writes_on_no_disk(t);
    if (!node)
        node = sim_check_lose_early_answers(t->check, sim_write_may_survive, t);
    if (node)
        sim_violated(t, node, sim_check_violation(t->check)->one_seq);
    return node != 0 && !t->is_unjudged;
}

uint64_t sim_discarded_by(const sim *t, sim_id node, uint64_t index)
{
    return sim_check_discarded_by(t->check, node, index);
}

uint64_t sim_uncompared_index(const sim *t)
{
    return sim_check_uncompared(t->check);
}

/* ---- the clients ------------------------------------------------------------------------- */

/* A retry may be answered from a later entry than the one that took effect. */
void sim_loss_note_answer(sim *t, uint64_t id)
{
    sim_request_args *args = sim_request_record(t, id)->args;
    args->took_effect_at = sim_check_session_index(t->check, args->session);
}

typedef struct sim_open_session {
    uint64_t session, serial;
    uint64_t request;      /* the open one, or 0 */
    sim_request_args args; /* with the entry of its latest attempt */
} sim_open_session;

static uint64_t open_request_of(const sim_client *c)
{
    const sim_number_ring *ring = &c->waiting;
    return ring->first == ring->last ? 0 : ring->at[ring->first & (ring->capacity - 1)];
}

/* A session's number is the index of the entry that opened it.  If that entry is given up,
 * another client may get the number, so the session ends.  The loss keeps what
 * resume_sessions() needs. */
static void end_sessions(sim *t, sim_loss *loss)
{
    loss->sessions_n = t->clients_n;
    loss->sessions = sim_pool_alloc(t->pool, (t->clients_n + 1) * sizeof *loss->sessions);
    for (size_t i = 0; i < t->clients_n; i++) {
        sim_client *c = &t->clients[i];
        sim_open_session *open = &loss->sessions[i];
        *open = (sim_open_session){
            .session = c->session, .serial = c->serial, .request = open_request_of(c)};
        if (open->request)
            open->args = *sim_request_record(t, open->request)->args;
        if (c->session > loss->event.as.loss.kept)
            c->session = 0;
    }
}

/* The log that comes back may have an attempt of a request that is still open.  In another
 * session, that request would take effect a second time. */
static void resume_sessions(sim *t, const sim_event_data *as)
{
    const sim_loss *undone = t->loss.events;
    while (undone->event.seq != as->loss.undoes)
        undone = undone->next;
    for (size_t i = 0; i < undone->sessions_n; i++) {
        const sim_open_session *old = &undone->sessions[i];
        sim_client *c = &t->clients[i];
        if (c->session || !old->request || old->request != open_request_of(c) ||
            old->session > as->loss.regained)
            continue;
        c->session = old->session;
        c->serial = old->serial;
        sim_request_args *args = sim_request_record(t, old->request)->args;
        args->session = old->args.session;
        args->entry = old->args.entry;
        args->entry_len = old->args.entry_len;
    }
}

/* The index of an acknowledged write; 0 for any other request. */
static uint64_t index_of_write(const sim *t, uint64_t id)
{
    sim_request known;
    if (!sim_request_of(t, id, &known) || known.status != SIM_STATUS_OK)
        return 0;
    const sim_record *r = sim_request_record(t, id);
    if (r->kind == SIM_REQUEST_SESSION)
        return r->args->took_effect_at ? r->args->took_effect_at : r->point.index;
    return r->kind == SIM_REQUEST_COMMAND ? r->point.index : 0;
}

/* The log that the history goes on from. */
typedef struct survivor {
    const sim_disk *disk; /* NULL: an empty one, or that of another node */
    uint64_t last;
} survivor;

static bool is_attempt(const sim_entry *e, const sim_request_args *args)
{
    return e->bytes == args->entry_len && memcmp(e->data, args->entry, e->bytes) == 0;
}

/* The first index after `after` at which the log has an attempt of the request, or 0. */
static uint64_t find_attempt(survivor log, uint64_t after, const sim_request_args *args)
{
    if (!log.disk)
        return 0;
    for (uint64_t i = after + 1; i <= log.last; i++) {
        const sim_entry *e = sim_disk_written(log.disk, i);
        if (!e)
            break;
        if (is_attempt(e, args))
            return i;
    }
    return 0;
}

/* The loss takes a write's entry out of the history.  It is given up, unless `log` has an
 * earlier attempt that may still take effect. */
static void remove_write(sim *t, uint64_t id, uint64_t kept, survivor log)
{
    sim_removed_write *write = &t->loss.writes[id];
    const sim_request_args *args = sim_request_record(t, id)->args;
    const bool session_survives = args && args->session <= kept; /* see end_sessions() */
    const uint64_t copy = session_survives ? find_attempt(log, kept, args) : 0;
    if (!write->removed_at)
        write->removed_at = t->seq + 1;
    write->state = copy ? WRITE_HAS_COPY : WRITE_TO_NAME;
    t->loss.copies_n += copy != 0;
}

/* Decides what the loss, which will be the next event, does to each write. */
static void mark_writes(sim *t, const sim_event_data *as, survivor log)
{
    const uint64_t kept = as->loss.kept;
    t->loss.writes = sim_pool_grow(t->pool, t->loss.writes, &t->loss.capacity,
                                   (size_t)t->requests_n + 1, sizeof *t->loss.writes);
    while (t->loss.requests_n <= t->requests_n)
        t->loss.writes[t->loss.requests_n++] = (sim_removed_write){0};
    t->loss.copies_n = 0;
    for (uint64_t id = 1; id <= t->requests_n; id++) {
        sim_removed_write *write = &t->loss.writes[id];
        const uint64_t index = index_of_write(t, id);
        if (!write->removed_at) {
            if (index > kept)
                remove_write(t, id, kept, log);
        } else if (write->removed_at == as->loss.undoes && index <= as->loss.regained) {
            *write = (sim_removed_write){0}; /* its entry is back */
        } else if (write->state == WRITE_HAS_COPY) {
            remove_write(t, id, kept, log); /* this loss may take its copy too */
        }
    }
}

/* Lists the writes that are WRITE_TO_NAME in the event's fields, which settles them. */
static void name_writes(sim *t, sim_event_data *as)
{
    uint32_t n = 0;
    for (size_t id = 1; id < t->loss.requests_n; id++)
        n += t->loss.writes[id].state == WRITE_TO_NAME;
    if (!n)
        return;
    const char **requests = (const char **)sim_arena_take(&t->arena, 3 * sizeof *requests * n);
    const char **commands = requests + n;
    const char **entries = commands + n;
    for (uint64_t id = 1, i = 0; id < t->loss.requests_n; id++) {
        if (t->loss.writes[id].state != WRITE_TO_NAME)
            continue;
        t->loss.writes[id].state = WRITE_SETTLED;
        const sim_record *r = sim_request_record(t, id);
        char text[48];
        (void)snprintf(text, sizeof text, "%" PRIu64, id);
        requests[i] = sim_arena_string(&t->arena, r->name ? r->name : text);
        commands[i] = r->args
                          ? sim_arena_text(&t->arena, r->args->query, r->args->query_len)
                          : sim_arena_text(&t->arena, (const char *)r->command, r->command_len);
        (void)snprintf(text, sizeof text, "%" PRIu64 "@%" PRIu64, r->point.index,
                       r->point.term);
        entries[i++] = sim_arena_string(&t->arena, text);
    }
    as->loss.requests = requests;
    as->loss.commands = commands;
    as->loss.entries = entries;
    as->loss.requests_n = as->loss.commands_n = as->loss.entries_n = n;
}

/* ---- giving up --------------------------------------------------------------------------- */

static sim_loss *emit_loss(sim *t, sim_id node, sim_event_data as, uint64_t cause)
{
    as.loss.last = sim_check_committed(t->check);
    name_writes(t, &as);
    sim_loss **end = &t->loss.events;
    while (*end)
        end = &(*end)->next;
    sim_loss *loss = *end = sim_pool_alloc(t->pool, sizeof **end);
    loss->event = (sim_event){
        .kind = SIM_EVENT_LOSS, .node = node, .cause = cause, .line = t->line, .as = as};
    sim_emit(t, &loss->event);
    return loss;
}

static void give_up(sim *t, const sim_node *n, sim_event_data as, survivor log, uint64_t cause)
{
    assert(as.loss.kept < sim_check_committed(t->check) || as.loss.regained > as.loss.kept);
    mark_writes(t, &as, log);
    sim_loss *loss = emit_loss(t, n->id, as, cause);
    end_sessions(t, loss);
    if (as.loss.regained)
        resume_sessions(t, &as);
    t->applied_members.commit = 0;
    sim_proposals_discard(t, as.loss.kept, loss->event.seq);
}

static sim_check_holding holding_of(const sim *t, const sim_node *n)
{
    return sim_check_node_holds(t->check, n->id, n->view.last);
}

/* A real recovery outlasts every message. */
static void lose_messages_of_stopped_nodes(sim *t)
{
    for (uint32_t slot = sim_network_oldest(&t->network), next; slot; slot = next) {
        next = t->network.slots[slot].younger;
        if (sim_node_at(t, t->network.slots[slot].message->from)->lifecycle == SIM_CRASHED)
            sim_lose(t, slot, SIM_DROP_SCRIPT, t->command);
    }
}

/* The longest committed log among the other nodes of the recovered cluster. */
static uint64_t held_by_others(const sim *t, const sim_node *n, const sim_recovery *how)
{
    uint64_t most = 0;
    for (const sim_node *other = t->node + 1; other <= t->node + t->nodes; other++) {
        bool counts;
        if (sim_has(t->loss.restarting, other->id)) /* by the same command */
            counts = other != n && how->keeps_disk;
        else
            counts = other->lifecycle != SIM_CRASHED &&
                     (!how->voters || sim_has(how->voters, other->id));
        if (counts)
            most = sim_max(most, holding_of(t, other).index);
    }
    return most;
}

bool sim_loss_before_restart(sim *t, const sim_node *n, const sim_recovery *how)
{
    assert(n->lifecycle == SIM_CRASHED);
    t->loss.is_open = false;
    if (!sim_has(t->loss.restarting, n->id))
        return false;
    lose_messages_of_stopped_nodes(t);
    if (t->is_unjudged) { /* there is no check left to excuse */
        t->loss.restarting &= ~sim_one(n->id);
        return false;
    }
    sim_proposals_release_failures(t);
    /* What the log holds with which the node will start.  A wiped one holds nothing. */
    sim_check_holding own = {0};
    const sim_disk *disk = NULL;
    if (how->backup) {
        own = sim_check_backup_holds(t->check, how->backup->seq);
        disk = &how->backup->disk;
    } else if (how->keeps_disk) {
        own = holding_of(t, n);
        disk = &n->disk;
    }
    own.index = sim_min(own.index, how->last);
    own.discarded = sim_min(own.discarded, how->last);

    sim_event_data as = {.loss.kept = sim_max(own.index, held_by_others(t, n, how))};
    const bool is_longest = own.index == as.loss.kept;
    if (is_longest && own.discarded > own.index) { /* it brings back what was given up before */
        as.loss.regained = own.discarded;
        as.loss.undoes = own.loss;
    }
    const survivor log = {.disk = is_longest ? disk : NULL, .last = how->last};
    if (as.loss.regained || as.loss.kept < sim_check_committed(t->check))
        give_up(t, n, as, log, t->command);
    t->loss.restarting &= ~sim_one(n->id);
    return true;
}

/* ---- uncommitted copies ------------------------------------------------------------------ */

/* Gives up the writes of which this log has no copy after the index.  No entry goes with them.
 */
static void give_up_copies(sim *t, sim_id node, survivor log, uint64_t index, uint64_t cause)
{
    const size_t before = t->loss.copies_n;
    for (size_t id = 1; id < t->loss.requests_n; id++) {
        if (t->loss.writes[id].state != WRITE_HAS_COPY ||
            find_attempt(log, index, sim_request_record(t, id)->args))
            continue;
        t->loss.writes[id].state = WRITE_TO_NAME;
        t->loss.copies_n--;
    }
    if (t->loss.copies_n < before)
        emit_loss(t, node, (sim_event_data){.loss.kept = sim_check_committed(t->check)}, cause);
}

void sim_loss_note_apply(sim *t, const sim_node *n, const sim_entry *request, uint64_t cause)
{
    for (size_t id = 1; request && id < t->loss.requests_n; id++) {
        if (t->loss.writes[id].state != WRITE_HAS_COPY ||
            !is_attempt(request, sim_request_record(t, id)->args))
            continue;
        sim_request_record(t, id)->args->took_effect_at = n->applied;
        t->loss.writes[id] = (sim_removed_write){0};
        t->loss.copies_n--;
    }
    if (n->view.role == SIM_LEADER)
        give_up_copies(t, n->id, (survivor){&n->disk, UINT64_MAX}, n->applied, cause);
}

void sim_conclude_losses(sim *t)
{
    if (!t->loss.copies_n || t->violation.invariant)
        return;
    const sim_loss *latest = t->loss.events;
    while (latest->next)
        latest = latest->next;
    give_up_copies(t, latest->event.node, (survivor){0}, 0, latest->event.seq);
}

/* ---- the next leader --------------------------------------------------------------------- */

/* The lowest index beyond which a majority holds nothing.  held: by id. */
static uint64_t safe_index(const sim *t, const uint64_t *held)
{
    const sim_set all = sim_first_nodes(t->nodes);
    uint64_t safe = t->loss.committed;
    for (sim_id id = 0; (id = sim_next(all, id));) {
        sim_set holding_no_more = 0;
        for (sim_id other = 0; (other = sim_next(all, other));)
            if (held[other] <= held[id])
                holding_no_more |= sim_one(other);
        if (held[id] < safe &&
            sim_is_quorum(holding_no_more, t->loss.voters, t->loss.outgoing, false))
            safe = held[id];
    }
    return safe;
}

/* The decision stays *open* if a majority lacks some committed entries: those after `safe`. */
void sim_loss_after_restart(sim *t, const sim_node *n)
{
    uint64_t held[SIM_NODES_MAX + 1] = {0};
    for (const sim_node *each = t->node + 1; each <= t->node + t->nodes; each++)
        held[each->id] = holding_of(t, each).index;
    t->loss.voters = n->view.voters;
    t->loss.outgoing = n->view.outgoing;
    t->loss.committed = sim_check_committed(t->check);
    t->loss.safe = safe_index(t, held);
    t->loss.is_open = t->loss.safe < t->loss.committed;
}

/* What has reached the disks of a majority again is protected again, even if one of them has
 * dropped it since. */
static void protect_restored_entries(sim *t)
{
    uint64_t held[SIM_NODES_MAX + 1] = {0};
    for (const sim_node *n = t->node + 1; n <= t->node + t->nodes; n++)
        held[n->id] = sim_max(held_on_disk(t, n), sim_check_dropped(t->check, n->id));
    t->loss.safe = sim_max(t->loss.safe, safe_index(t, held));
}

/* The node becomes leader while the decision is open.  What it lacks is given up now, if the
 * recovery excuses that. */
void sim_loss_before_election(sim *t, const sim_node *n, uint64_t cause)
{
    assert(t->loss.is_open);
    const sim_check_holding own = holding_of(t, n);
    protect_restored_entries(t);
    t->loss.is_open = sim_check_committed(t->check) <= t->loss.committed;
    if (!t->loss.is_open || t->violation.invariant)
        return;
    /* No recovery excuses a leader with discarded entries, or one that lacks safe ones. */
    if (own.discarded != 0 || own.index < t->loss.safe)
        return;
    if (own.index >= sim_check_committed(t->check))
        return; /* it lacks nothing */
    give_up(t, n, (sim_event_data){.loss.kept = own.index}, (survivor){&n->disk, UINT64_MAX},
            cause);
    t->loss.committed = own.index;
}
