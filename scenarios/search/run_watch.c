/* run_watch.c - follows the events of a run, and keeps what the cause of a failure may depend
 * on (see run_watch.h).
 *
 * For example, it notes each node's latest restart, so that a double vote can be called "after
 * a restart".  It also notes "excuses": faults that Raft need not survive, such as a wiped
 * disk. */
#include "scenarios/search/run_watch.h"
#include "sim/event/kind_bit.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

/* ---- excuses ----------------------------------------------------------------------------- */

/* A forged message, read as the move that would inject it as a heartbeat. */
typedef struct forged_heartbeat {
    search_move move;
    bool has_other_content; /* than `prev` and `commit` */
} forged_heartbeat;

static bool has_content(const sim_field *field)
{
    if (field->kind == SIM_FIELD_ENTRIES)
        return field->n != 0;
    return field->number || field->point.index || field->len;
}

static void read_heartbeat_field(void *self, const sim_field *field)
{
    forged_heartbeat *heartbeat = self;
    if (field->kind == SIM_FIELD_POINT && strcmp(field->name, "prev") == 0)
        heartbeat->move.entry = field->point;
    else if (field->kind == SIM_FIELD_NUMBER && strcmp(field->name, "commit") == 0)
        heartbeat->move.amount = (int64_t)field->number;
    else if (has_content(field))
        heartbeat->has_other_content = true;
}

/* Whether the forged message is a heartbeat that its sender could have sent, and that could
 * arrive this late.  On ordered links, none is. */
static bool is_legal_heartbeat(const sim *t, const sim_message *message)
{
    const sim_engine *engine = sim_engine_of(t);
    forged_heartbeat heartbeat = {
        .move = {.verb = MOVE_INJECT, .node = message->from, .other = message->to}};
    sim_message_describe(engine, message, read_heartbeat_field, &heartbeat);
    return !heartbeat.has_other_content &&
           message->term == sim_view_of(t, message->from)->term &&
           sim_is_request(sim_message_kind_of(engine, message->type), SIM_RPC_APPEND) &&
           search_is_fair(t, &heartbeat.move);
}

static bool loses_durable_data(const sim_event *e)
{
    if (e->kind == SIM_EVENT_RESTART)
        return e->as.lifecycle.how_id == SIM_HOW_WIPED || e->as.lifecycle.backup ||
               e->as.lifecycle.forced;
    if (e->kind != SIM_EVENT_DISK)
        return false;
    if (e->as.disk.write) /* it hits a pending write, and nothing that was durable already */
        return false;
    if (e->as.disk.what) /* a node with a damaged vote or snapshot does not start */
        return false;
    return e->as.disk.op_id == SIM_DISK_OP_TORN || e->as.disk.op_id == SIM_DISK_OP_DAMAGED;
}

static search_excuse excuse_of(const sim *t, const sim_event *e)
{
    if (e->kind == SIM_EVENT_SEND && e->as.message.forged &&
        e->as.message.scripted != SIM_SCRIPTED_REFUSE)
        return is_legal_heartbeat(t, e->as.message.message) ? EXCUSE_NONE : EXCUSE_FORGERY;
    if (e->kind != SIM_EVENT_COMMAND)
        return loses_durable_data(e) ? EXCUSE_DISK : EXCUSE_NONE;
    if (e->as.command.fault == SIM_FAULT_CLOCK) {
        const bool may_drift = search_is_fair(t, &(search_move){.verb = MOVE_DRIFT});
        return may_drift ? EXCUSE_NONE : EXCUSE_CLOCK;
    }
    return e->as.command.fault == SIM_FAULT_FORCED_ELECTION ? EXCUSE_CAMPAIGN : EXCUSE_NONE;
}

static void note_excuse(search_watch *watch, const sim_event *e)
{
    const search_excuse excuse = excuse_of(watch->cluster, e);
    if (!excuse)
        return;
    if (!watch->verdict->unfair_line)
        watch->verdict->unfair_line = e->line;
    if (excuse == EXCUSE_CLOCK || excuse == EXCUSE_CAMPAIGN)
        watch->lease_excuse = excuse;
    else
        watch->verdict->excuse = excuse;
}

/* A library that counts ticks measures its lease by them.  When the clock passes a timer that
 * does not fire, these ticks are missing, as if that node's clock had stopped. */
static void note_skipped_timers(search_watch *watch, const sim_event *e)
{
    const sim *t = watch->cluster;
    if (e->at > watch->now) {
        for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
            for (sim_timer timer = 0; timer <= SIM_TIMER_WAKE; timer++)
                if (sim_deadline(t, id, timer) < e->at)
                    watch->timer_skipped |= sim_one(id);
    }
    if (e->kind == SIM_EVENT_ROLE && e->as.role.to == SIM_LEADER)
        watch->timer_skipped &= ~sim_one(e->node);
    watch->now = e->at;
}

/* ---- what a cause depends on ------------------------------------------------------------- */

/* Whether the node's leader may still count on its promise not to vote, which it has given
 * before a restart. */
static bool has_forgotten_lease(const search_watch *watch, const sim_event *vote)
{
    const search_node_history *node = &watch->nodes[vote->node];
    const bool has_restarted_since = node->leader_seq && node->leader_seq < node->restart_seq;
    return has_restarted_since &&
           vote->at - node->leader_at <
               sim_node_options_of(watch->cluster, vote->node)->election_timeout.low;
}

static void follow_node(search_watch *watch, const sim_event *e)
{
    search_node_history *node = &watch->nodes[e->node];
    if (e->kind == SIM_EVENT_DELIVER && !e->as.message.scripted) {
        const sim_id sender = e->as.message.message->from;
        node->heard_since_read |= sim_one(sender);
        if (sim_view_of(watch->cluster, sender)->role == SIM_LEADER) {
            node->leader_seq = e->seq;
            node->leader_at = e->at;
            node->heard_leader = sender;
        }
    } else if (e->kind == SIM_EVENT_REQUEST && e->as.request.linearizable) {
        node->heard_since_read = 0;
    } else if (e->kind == SIM_EVENT_RESTART) {
        node->restart_seq = e->seq;
    } else if (e->kind == SIM_EVENT_VOTE) {
        const bool is_for_another = e->as.vote.candidate && e->as.vote.candidate != e->node;
        if (is_for_another && has_forgotten_lease(watch, e))
            watch->forgot_lease = true;
    }
}

/* The kinds of event that follow_causes() reads. */
#define CAUSAL_KINDS                                                                           \
    (SIM_KIND_BIT(SEND) | SIM_KIND_BIT(DELIVER) | SIM_KIND_BIT(TIMER) |                        \
     SIM_KIND_BIT(REQUEST) | SIM_KIND_BIT(RESPONSE) | SIM_KIND_BIT(RESTART) |                  \
     SIM_KIND_BIT(VOTE) | SIM_KIND_BIT(ROLE) | SIM_KIND_BIT(VIOLATION))

static void follow_causes(void *self, const sim_event *e)
{
    search_watch *watch = self;
    if (e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_TIMER ||
        e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESTART)
        watch->inputs++;
    follow_node(watch, e);
    search_traffic_observe(&watch->traffic, watch->cluster, e);
    if (e->kind == SIM_EVENT_VIOLATION)
        watch->culprit = e->node;
    else if (e->kind == SIM_EVENT_RESPONSE && !watch->culprit)
        watch->answered = e->as.request.id;
}

static void follow_causes_and_timers(void *self, const sim_event *e)
{
    follow_causes(self, e);
    note_skipped_timers(self, e);
}

void search_watch_causes(search_watch *watch, bool with_timers)
{
    if (with_timers)
        sim_sample(watch->cluster, (sim_observer){follow_causes_and_timers, watch}, UINT64_MAX);
    else
        sim_sample(watch->cluster, (sim_observer){follow_causes, watch}, CAUSAL_KINDS);
}

/* ---- the rest of a verdict --------------------------------------------------------------- */

static bool is_client_write(const sim *t, sim_id node, uint64_t index)
{
    sim_entry entry;
    return sim_entry_of(t, node, index, &entry) &&
           (entry.kind == SIM_ENTRY_COMMAND || entry.kind == SIM_ENTRY_REQUEST);
}

static void follow_writes(search_watch *watch, const sim_event *e)
{
    if (e->kind == SIM_EVENT_REQUEST) {
        watch->written_before[e->as.request.id % SEARCH_READS_KEPT] = watch->written;
    } else if (e->kind == SIM_EVENT_RESPONSE && e->as.request.status == SIM_STATUS_OK) {
        const uint64_t index = e->as.request.point.index;
        if (index > watch->written && is_client_write(watch->cluster, e->node, index))
            watch->written = index;
    }
}

static void follow_build(search_watch *watch, sim_id id)
{
    if (sim_node_options_of(watch->cluster, id)->build == SIM_BUILD_NEW)
        watch->has_run_new |= sim_one(id);
    else
        watch->verdict->rolled_back |= watch->has_run_new & sim_one(id);
}

/* Keeps the name of the latest command or failed condition, until a line has failed. */
static void note_subject(search_watch *watch, const char *subject, const char *found)
{
    search_verdict *v = watch->verdict;
    if (watch->has_failed_line)
        return;
    if (strcmp(v->subject, subject) != 0) /* a wait repeats it after each step */
        (void)snprintf(v->subject, sizeof v->subject, "%s", subject);
    v->pending = strcmp(found, "pending") == 0;
}

void search_watch_failed_line(search_watch *watch)
{
    const sim *t = watch->cluster;
    search_verdict *v = watch->verdict;
    if (!watch->has_failed_line && !v->unfair_line) {
        v->must_write = search_is_fair(t, &(search_move){.verb = MOVE_PROBE_WRITE});
        v->must_catch_up = search_is_fair(t, &(search_move){.verb = MOVE_PROBE_CATCH_UP});
    }
    watch->has_failed_line = true;
}

/* The list stays ascending, although a loop can skip a line again. */
static void note_skipped_line(search_verdict *v, uint32_t line)
{
    const bool is_new = !v->skipped_n || v->skipped[v->skipped_n - 1] < line;
    if (is_new && v->skipped_n < SEARCH_SKIPPED_MAX)
        v->skipped[v->skipped_n++] = line;
}

static void follow_lines(search_watch *watch, const sim_event *e)
{
    if (e->kind == SIM_EVENT_COMMAND) {
        note_subject(watch, e->as.command.verb, "");
    } else if (e->kind == SIM_EVENT_EXPECT && !e->as.expect.passed) {
        assert(e->as.expect.subjects_n);
        note_subject(watch, e->as.expect.subjects[0], e->as.expect.found[0]);
        search_watch_failed_line(watch);
    } else if (e->kind == SIM_EVENT_NOTE && e->as.text.skipped) {
        note_skipped_line(watch->verdict, e->line);
    }
}

static void follow_all(void *self, const sim_event *e)
{
    search_watch *watch = self;
    const sim *t = watch->cluster;
    if (watch->is_over)
        return;
    watch->stop = watch->trial->events_max && e->seq > watch->trial->events_max;
    const bool may_change_options =
        e->kind == SIM_EVENT_RESTART || e->kind == SIM_EVENT_COMMAND;
    if (may_change_options && !search_timing_is_equal(t))
        watch->unequal_timing = true;
    if (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART)
        follow_build(watch, e->node);
    follow_causes(watch, e);
    follow_writes(watch, e);
    note_excuse(watch, e);
    note_skipped_timers(watch, e);
    search_probe_observe(&watch->probes, t, e);
    drill_watch_observe(&watch->drill, t, e);
    search_activity_follow(&watch->activity, t, e);
    follow_lines(watch, e);
}

void search_watch_all(search_watch *watch)
{
    sim_observe(watch->cluster, (sim_observer){follow_all, watch});
}
