/* accepted_loss.c - decides what a restart with `accepting loss` gives up, and emits the event
 * `loss` for that.  The checkers, the conditions and the reports only follow this event.
 *
 * The history ends where the longest log of the recovered cluster leaves it.  That cluster is
 * the restarted nodes and those that run, but a forced membership shuts out the others.  So
 * wiping one follower of a healthy cluster gives up nothing.
 *
 * The longest log need not win, though.  If two of three nodes are wiped, they can elect one of
 * themselves, and the third may as well catch them up.  Then the decision waits: a leader may
 * lack what a majority has lacked since the recovery, until the cluster commits again. */
#include "sim/accepted_loss.h"
#include "sim/base/compare.h"
#include "sim/checker/losses.h"
#include "sim/node/node.h"
#include "sim/quorum.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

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
        n += t->loss.given_up_at[id] != 0;
    return n;
}

uint64_t sim_writes_on_no_disk(const sim *t)
{
    if (!sim_check_has_lost_data(t->check))
        return 0;
    uint64_t held = 0;
    for (const sim_node *n = t->node + 1; n <= t->node + t->nodes; n++) {
        const sim_entry_id end = sim_disk_point(&n->disk, sim_disk_sound(&n->disk));
        if (!n->disk.snapshot_damaged)
            held = sim_max(held, sim_check_disk_holds(t->check, n->id, end));
    }
    return sim_check_writes_after(t->check, held);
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

/* A session's write can be in that log as an earlier attempt, which was never committed.  It
 * will take effect there.  Returns its index, or 0. */
static uint64_t find_attempt(const sim_request_args *args, survivor log, uint64_t kept)
{
    const sim_entry *e;
    if (!args || !log.disk || args->session > kept)
        return 0;
    for (uint64_t i = kept + 1; i <= log.last && (e = sim_disk_written(log.disk, i)); i++)
        if (e->bytes == args->entry_len && memcmp(e->data, args->entry, e->bytes) == 0)
            return i;
    return 0;
}

/* Returns how many writes the event `seq` gives up. */
static uint32_t mark_writes(sim *t, const sim_event_data *as, survivor log, uint64_t seq)
{
    t->loss.given_up_at = sim_pool_grow(t->pool, t->loss.given_up_at, &t->loss.capacity,
                                        (size_t)t->requests_n + 1, sizeof *t->loss.given_up_at);
    while (t->loss.requests_n <= t->requests_n)
        t->loss.given_up_at[t->loss.requests_n++] = 0;
    uint32_t n = 0;
    for (uint64_t id = 1; id <= t->requests_n; id++) {
        uint64_t *given_up_at = &t->loss.given_up_at[id];
        const uint64_t index = index_of_write(t, id);
        if (!*given_up_at && index > as->loss.kept) {
            sim_request_args *args = sim_request_record(t, id)->args;
            const uint64_t attempt = find_attempt(args, log, as->loss.kept);
            if (attempt)
                args->took_effect_at = attempt;
            *given_up_at = attempt ? 0 : seq;
            n += !attempt;
        } else if (*given_up_at == as->loss.undoes && index <= as->loss.regained) {
            *given_up_at = 0;
        }
    }
    return n;
}

static void list_writes(sim *t, sim_event_data *as, survivor log, uint64_t seq)
{
    const uint32_t n = mark_writes(t, as, log, seq);
    if (!n)
        return;
    const char **requests = (const char **)sim_arena_take(&t->arena, 3 * sizeof *requests * n);
    const char **commands = requests + n;
    const char **entries = commands + n;
    for (uint64_t id = 1, i = 0; id <= t->requests_n; id++) {
        if (t->loss.given_up_at[id] != seq)
            continue;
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

static void give_up(sim *t, const sim_node *n, sim_event_data as, survivor log, uint64_t cause)
{
    as.loss.last = sim_check_committed(t->check);
    assert(as.loss.kept < as.loss.last || as.loss.regained > as.loss.kept);
    list_writes(t, &as, log, t->seq + 1);
    sim_loss **end = &t->loss.events;
    while (*end)
        end = &(*end)->next;
    sim_loss *loss = *end = sim_pool_alloc(t->pool, sizeof **end);
    loss->event = (sim_event){
        .kind = SIM_EVENT_LOSS, .node = n->id, .cause = cause, .line = t->line, .as = as};
    sim_emit(t, &loss->event);
    /* A session is known by its index, which another client may get now. */
    for (size_t i = 0; i < t->clients_n; i++)
        if (t->clients[i].session > as.loss.kept)
            t->clients[i].session = 0;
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
        const bool counts = sim_has(t->loss.restarting, other->id)
                                ? other != n && how->keeps_disk
                                : other->lifecycle != SIM_CRASHED &&
                                      (!how->voters || sim_has(how->voters, other->id));
        const uint64_t held = counts ? holding_of(t, other).index : 0;
        most = held > most ? held : most;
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
    sim_proposals_release_failures(t);
    sim_check_holding own = {0};
    if (how->backup || how->keeps_disk)
        own =
            how->backup ? sim_check_backup_holds(t->check, how->backup->seq) : holding_of(t, n);
    own.index = own.index < how->last ? own.index : how->last;
    own.discarded = own.discarded < how->last ? own.discarded : how->last;
    const uint64_t others = held_by_others(t, n, how);
    sim_event_data as = {.loss.kept = others > own.index ? others : own.index};
    if (own.index == as.loss.kept && own.discarded > own.index) {
        as.loss.regained = own.discarded;
        as.loss.undoes = own.loss;
    }
    survivor log = {.last = how->last};
    if (own.index == as.loss.kept && (how->backup || how->keeps_disk))
        log.disk = how->backup ? &how->backup->disk : &n->disk;
    if (as.loss.regained || as.loss.kept < sim_check_committed(t->check))
        give_up(t, n, as, log, t->command);
    t->loss.restarting &= ~sim_one(n->id);
    return true;
}

/* ---- the next leader --------------------------------------------------------------------- */

void sim_loss_after_restart(sim *t, const sim_node *n)
{
    const sim_set all = sim_first_nodes(t->nodes);
    uint64_t held[SIM_NODES_MAX + 1] = {0};
    for (sim_id id = 0; (id = sim_next(all, id));)
        held[id] = holding_of(t, sim_node_at(t, id)).index;
    t->loss.safe = t->loss.committed = sim_check_committed(t->check);
    for (sim_id id = 0; (id = sim_next(all, id));) {
        sim_set no_longer = 0;
        for (sim_id other = 0; (other = sim_next(all, other));)
            no_longer |= held[other] <= held[id] ? sim_one(other) : 0;
        if (held[id] < t->loss.safe &&
            sim_is_quorum(no_longer, n->view.voters, n->view.outgoing, false))
            t->loss.safe = held[id];
    }
    t->loss.is_open = t->loss.safe < t->loss.committed;
}

void sim_loss_before_election(sim *t, const sim_node *n, uint64_t cause)
{
    assert(t->loss.is_open);
    const sim_check_holding own = holding_of(t, n);
    t->loss.is_open = sim_check_committed(t->check) <= t->loss.committed;
    if (!t->loss.is_open || t->violation.invariant || own.discarded ||
        own.index < t->loss.safe || own.index >= sim_check_committed(t->check))
        return;
    give_up(t, n, (sim_event_data){.loss.kept = own.index}, (survivor){&n->disk, UINT64_MAX},
            cause);
    t->loss.committed = own.index;
}
