/* inspect.c - what can be seen of a cluster without moving it. */
#include "sim/base/ring.h"
#include "sim/checker/checker.h"
#include "sim/node/node.h"
#include "sim/node_status.h"
#include "sim/outstanding.h"
#include "sim/progress.h"

#include <assert.h>
#include <string.h>

static const sim_node *node_of(const sim *t, sim_id node)
{
    assert(sim_is_node(t, node));
    return sim_node_at(t, node);
}

sim_us sim_now(const sim *t)
{
    return t->now;
}

uint32_t sim_nodes(const sim *t)
{
    return t->nodes;
}

const char *sim_name(const sim *t, sim_id node)
{
    assert(node <= t->nodes);
    return t->names[node];
}

sim_id sim_node_named(const sim *t, const char *name, size_t len)
{
    for (uint32_t id = 1; id <= t->nodes; id++) {
        const char *other = t->names[id];
        if (other && strlen(other) == len && memcmp(other, name, len) == 0)
            return (sim_id)id;
    }
    return 0;
}

sim_lifecycle sim_lifecycle_of(const sim *t, sim_id node)
{
    return node_of(t, node)->lifecycle;
}

const sim_view *sim_view_of(const sim *t, sim_id node)
{
    return &node_of(t, node)->view;
}

uint64_t sim_applied(const sim *t, sim_id node)
{
    return node_of(t, node)->applied;
}

uint64_t sim_durable_last(const sim *t, sim_id node)
{
    const sim_node *n = node_of(t, node);
    if (n->lifecycle == SIM_CRASHED)
        return n->view.last.index;
    return sim_disk_durable(&n->disk, n->view.last.index, n->applied);
}

bool sim_entry_of(const sim *t, sim_id node, uint64_t index, sim_entry *out)
{
    const sim_node *n = node_of(t, node);
    const sim_entry *e = sim_disk_written(&n->disk, index);
    if (!e || index > n->view.last.index) /* the disk may hold damaged ones behind it */
        return false;
    *out = *e;
    return true;
}

uint64_t sim_match(const sim *t, sim_id leader, sim_id follower)
{
    const sim_node *n = node_of(t, leader);
    assert(n->engine && n->view.role == SIM_LEADER && t->engine->match);
    if (!sim_has(n->view.voters | n->view.outgoing | n->view.learners, follower))
        return 0;
    return leader == follower ? sim_durable_last(t, leader)
                              : t->engine->match(n->engine, follower);
}

bool sim_progress_of(const sim *t, sim_id leader, sim_id follower, sim_progress *out)
{
    const sim_node *n = node_of(t, leader);
    assert(n->engine && n->view.role == SIM_LEADER);
    const sim_set others = (n->view.voters | n->view.outgoing | n->view.learners) & ~sim_one(leader);
    if (t->hosted || !sim_has(others, follower))
        return false;
    *out = sim_native_progress(n->engine, follower);
    return true;
}

void sim_app_show(const sim *t, sim_id node, sim_text *out)
{
    const sim_node *n = node_of(t, node);
    if (n->app)
        t->app->show(n->app, out);
}

uint64_t sim_app_hash(const sim *t, sim_id node)
{
    const sim_node *n = node_of(t, node);
    return n->app ? t->app->hash(n->app) : 0;
}

uint64_t sim_app_size(const sim *t, sim_id node)
{
    const sim_node *n = node_of(t, node);
    return n->app && t->app->size ? t->app->size(n->app) : 0;
}

uint64_t sim_role_changes(const sim *t, sim_id node)
{
    return node_of(t, node)->role_changes;
}

const sim_engine *sim_engine_of(const sim *t)
{
    return t->engine;
}

const sim_app *sim_app_of(const sim *t)
{
    return t->app;
}

const sim_options *sim_options_of(const sim *t)
{
    return &t->options;
}

uint64_t sim_seed(const sim *t)
{
    return t->seed;
}

uint64_t sim_seq(const sim *t)
{
    return t->seq;
}

uint64_t sim_steps(const sim *t)
{
    return t->events;
}

sim_arena *sim_memory(sim *t)
{
    return &t->arena;
}

uint64_t sim_bytes(const sim *t)
{
    return sim_pool_bytes(t->pool);
}

const sim_preemption *sim_preemptions(const sim *t, size_t *n)
{
    *n = t->preemptions_n;
    return t->preemptions;
}

uint32_t sim_stopped_threads(const sim *t, sim_id node)
{
    return sim_node_at(t, node)->threads.stopped_n;
}

bool sim_is_preempted(const sim *t, sim_id node)
{
    return sim_node_at(t, node)->threads.armed_n || sim_stopped_threads(t, node);
}

bool sim_engine_deadlocked(const sim *t)
{
    return t->failed.kind == SIM_FAILED_DEADLOCK;
}

bool sim_engine_faulted(const sim *t)
{
    return t->failed.kind == SIM_FAILED_FAULT;
}

bool sim_engine_hung(const sim *t)
{
    return t->failed.kind == SIM_FAILED_HUNG;
}

const sim_failure_parts *sim_failure_parts_of(const sim *t)
{
    return &t->failed;
}

const char *sim_failure(const sim *t)
{
    return t->failure;
}

const sim_violation_info *sim_violation(const sim *t)
{
    return t->violation.invariant ? &t->violation : NULL;
}

bool sim_app_is_failing(const sim *t, sim_id node)
{
    return sim_node_at(t, node)->app_fails;
}

bool sim_disk_is_busy(const sim *t, sim_id node)
{
    return sim_disk_busy(&node_of(t, node)->disk);
}

bool sim_disk_is_held(const sim *t, sim_id node)
{
    assert(sim_is_node(t, node));
    return sim_node_at(t, node)->disk.held;
}

sim_disk_mode sim_disk_mode_of(const sim *t, sim_id node)
{
    assert(sim_is_node(t, node));
    return (sim_disk_mode)sim_node_at(t, node)->disk.mode;
}

const char *sim_unsupported(const sim *t)
{
    const size_t len = strlen(SIM_UNSUPPORTED);
    return t->failure && strncmp(t->failure, SIM_UNSUPPORTED, len) == 0 ? t->failure + len
                                                                        : NULL;
}

bool sim_noop_is_held(const sim *t, sim_id node)
{
    return sim_node_at(t, node)->noop_held;
}

bool sim_persisted_is_held(const sim *t, sim_id node)
{
    assert(sim_is_node(t, node));
    return sim_node_at(t, node)->notify_held;
}

sim_us sim_deadline(const sim *t, sim_id node, sim_timer timer)
{
    assert(sim_is_node(t, node));
    const sim_node_timer *a = &sim_node_at(t, node)->timers[timer];
    return a->armed ? a->deadline : SIM_US_MAX;
}

uint64_t sim_sessions(const sim *t, sim_id node)
{
    assert(sim_is_node(t, node));
    const sim_node *n = sim_node_at(t, node);
    return n->sessions ? sim_session_table_count(n->sessions) : 0;
}

/* ---- the queue --------------------------------------------------------------------- */

uint64_t sim_queue_length(const sim *t)
{
    return t->network.count;
}

bool sim_queue_next(const sim *t, uint64_t *cursor, sim_queued_message *out)
{
    const uint32_t slot = t->network.slots[*cursor].younger;
    if (!slot)
        return false;
    const sim_in_flight *f = &t->network.slots[slot];
    const sim_message *m = f->message;
    *out = (sim_queued_message){.id = f->id,
                                .message = m,
                                .sent = f->sent,
                                .due = f->due,
                                .held = f->held ||
                                        (t->ordered_links && sim_message_is_blocked(t, f)),
                                .delayed = f->until > t->now,
                                .paused = sim_lifecycle_of(t, m->to) == SIM_PAUSED,
                                .corrupt = f->corrupt};
    out->stalled = t->tcp && out->held && !(f->held & ~SIM_HELD_STALLED);
    *cursor = slot;
    return true;
}

bool sim_matches(const sim_filter *f, uint64_t id, const sim_message *m)
{
    return (!f->from || f->from == m->from) && (!f->to || f->to == m->to) &&
           (!f->type || f->type == m->type + 1U) && (!f->id || f->id == id);
}

void sim_select_content(sim *t, const sim_content *content, void *self)
{
    t->network.content = content;
    t->network.content_self = self;
}

bool sim_selects(const sim *t, const sim_filter *f, uint64_t id, const sim_message *m)
{
    const sim_content *content = t->network.content;
    return sim_matches(&(sim_filter){.from = f->from, .to = f->to, .id = f->id}, id, m) &&
           (!f->type || (sim_message_selects(t->engine, f->type - 1, m->type) &&
                         (!content || content->matches(t->network.content_self, content, m))));
}

void sim_node_status_of(const sim *t, sim_id node, sim_node_status *out)
{
    const sim_node *n = sim_node_at(t, node);
    const sim_engine *engine = t->engine;
    out->text[0] = '\0';
    if (n->lifecycle != SIM_CRASHED && n->engine && engine->status)
        engine->status(n->engine, out->text, sizeof out->text);
    out->text[sizeof out->text - 1] = '\0';
}

bool sim_reachable(const sim *t, sim_id from, sim_id to)
{
    return !sim_network_is_cut(&t->network, from, to);
}

/* ---- outstanding.h ----------------------------------------------------------------- */

sim_us sim_role_since(const sim *t, sim_id node)
{
    return node_of(t, node)->role_since;
}

sim_us sim_disk_idle_at(const sim *t, sim_id node)
{
    const sim_us writes = node_of(t, node)->disk.last_due;
    const sim_us syncs = sim_returned_syncs_end_at(t, node);
    return writes > syncs ? writes : syncs;
}

sim_us sim_returned_syncs_end_at(const sim *t, sim_id node)
{
    return sim_files_returned_due(node_of(t, node));
}

uint32_t sim_syncs_in_a_row(const sim *t)
{
    uint32_t most = 1;
    for (const sim_node *n = t->node + 1; n <= t->node + t->nodes && n->files; n++)
        most = n->files->syncs_in_step_max > most ? n->files->syncs_in_step_max : most;
    return most;
}

uint64_t sim_pending_syncs(const sim *t, sim_id node)
{
    const sim_node *n = node_of(t, node);
    return n->files ? n->disk.submitted - n->disk.done : 0;
}

bool sim_thread_awaits_sync(const sim *t, sim_id node)
{
    return sim_pending_syncs(t, node) && sim_files_block_thread(node_of(t, node));
}

bool sim_log_outgrows_disk(const sim *t, sim_id node)
{
    const sim_node *n = node_of(t, node);
    return n->lifecycle != SIM_CRASHED &&
           sim_disk_last(&n->disk) + n->disk.unsaved.n < n->view.last.index;
}

bool sim_change_is_open(const sim *t, sim_id node)
{
    const sim_in_progress_ring *ring = &node_of(t, node)->in_progress;
    for (uint64_t i = ring->first; i < ring->last; i++) {
        const uint64_t id = SIM_RING_AT(ring, i)->id;
        if (sim_request_is_pending(t, id) &&
            sim_request_record(t, id)->kind == SIM_REQUEST_CHANGE)
            return true;
    }
    return false;
}

bool sim_members_are_late(const sim *t, sim_id node)
{
    return sim_has_late_members(t, node_of(t, node));
}

const sim_membership *sim_newest_applied_members(const sim *t)
{
    return t->applied_members.commit ? &t->applied_members.members : NULL;
}

bool sim_transfer_is_open(const sim *t, sim_id node)
{
    return node_of(t, node)->transfer != 0;
}

bool sim_client_is_waiting(const sim *t)
{
    for (size_t i = 0; i < t->clients_n; i++)
        if (t->clients[i].waiting.first != t->clients[i].waiting.last)
            return true;
    return false;
}

bool sim_asked_to_leave_by_hand(const sim *t)
{
    return t->asked_to_leave_by_hand;
}

uint32_t sim_missed_error_line(const sim *t)
{
    const sim_error_order *order = t->error_orders;
    while (order && order->next)
        order = order->next;
    return order ? order->line : 0;
}

uint32_t sim_missed_drop_line(const sim *t)
{
    uint32_t first = 0;
    for (size_t i = 0; i < t->clients_n; i++) {
        const sim_client *c = &t->clients[i];
        for (sim_id node = 0; (node = sim_next(c->loses, node));)
            if (!first || c->drop_lines[node] < first)
                first = c->drop_lines[node];
    }
    return first;
}

sim_id sim_library_lacks_snapshot(const sim *t)
{
    for (const sim_node *n = t->node + 1; n <= t->node + t->nodes; n++) {
        const uint64_t next = sim_library_unapplied(t, n->id);
        if (next && next <= n->disk.base && n->lifecycle == SIM_UP && !n->installing)
            return n->id;
    }
    return 0;
}

bool sim_answer_is_owed(const sim *t)
{
    for (size_t i = 0; i < t->proposals.open_n; i++) {
        const sim_proposal *p = &t->proposals.at[t->proposals.open[i]];
        if (p->state == SIM_PROPOSAL_OPEN && p->placed.index &&
            p->placed.index <= sim_node_at(t, p->node)->applied)
            return true;
    }
    return false;
}
