/* node_waits.c - explains why one node has not taken its next step with an entry: to get it
 * from the leader, to store it, to learn of its commit, or to apply it. */
#include "traces/model/hindrances.h"
#include "traces/waiting/inquiry.h"

/* False: no snapshots replace each other on this node. */
static bool explain_snapshots(inquiry *q, sim_id id)
{
    const char *words = wait_replaced_snapshots(q, id, q->now_us);
    if (!*words)
        return false;
    wait_say(q, WAIT_OMISSION, "%s%s", words,
             wait_option(q, TRACE_OPTION_snapshot_every, sim_one(q->leader ? q->leader : id)));
    wait_name_disk(q, id);
    return true;
}

void wait_for_apply(inquiry *q, sim_id id)
{
    if (explain_snapshots(q, id))
        return;
    wait_cite(q, q->servers[id].latest[SIM_EVENT_COMMIT]);
    const trace_node *n = wait_node(q, id);
    wait_say(q, WAIT_OMISSION, "entry %s is committed, but %s has not applied it",
             wait_entry(q, trace_entry_at(q->model, id, n->applied + 1)), n->name);
    if (!wait_blame(q, sim_one(id), WAIT_FAULT(APP_FAILS)))
        wait_name_disk(q, id);
}

void wait_for_disk(inquiry *q, sim_id id, uint64_t index)
{
    wait_say(q, WAIT_SUBJECT, "entry %s is not durable on %s",
             wait_entry(q, trace_entry_at(q->model, id, index)), wait_name(q, id));
    const bool has_disk_fault = wait_name_disk(q, id);
    if (!has_disk_fault)
        wait_say_writing(q, sim_one(id));
    if (!q->leader || q->t->foreign)
        return;
    /* The entry may also have arrived late. */
    const uint64_t since = wait_cite_append(q, q->leader, index);
    const trace_need need = {TRACE_NEEDS_ENTRY, q->leader, since, .index = index};
    trace_path path = {0};
    trace_last_leg(q->model, need, id, q->seq, &path);
    wait_name_path(q, &path);
}

void wait_for_copy(inquiry *q, sim_id id, sim_entry_id entry)
{
    const trace_event *appended = q->servers[id].latest[SIM_EVENT_APPEND];
    const uint64_t since = wait_cite_append(q, q->leader, entry.index);
    wait_begin_with_entry(q, id, SIM_STATE_LAST, entry.index);
    wait_say(q, WAIT_SUBJECT, "%s lacks entry %s of the leader %s%s", wait_name(q, id),
             wait_entry(q, entry), wait_name(q, q->leader),
             wait_shortening_restart(q, id, entry.index));
    explain_snapshots(q, id);
    q->lagging = id;
    const bool is_hindered = wait_for_replies(
        q, (trace_need){TRACE_NEEDS_ENTRY, q->leader, since, .index = entry.index},
        sim_one(id));
    const bool has_small_batches = wait_explain_small_batches(q, q->leader, id);
    if (is_hindered || has_small_batches)
        return;
    if (wait_say_only_heartbeats(q, q->leader, id))
        return;
    if (!q->timers_run) {
        wait_say_no_timer(q, "heartbeat", q->leader);
    } else if (wait_seq(appended) > q->calm_since) {
        wait_cite(q, appended);
        wait_say(q, WAIT_SYMPTOM, "%s is still catching up: it appended %s in the last %s",
                 wait_name(q, id), wait_entry(q, wait_node(q, id)->last),
                 wait_time(q, q->now_us - appended->at_us));
    }
}

/* The delivery of a call that has told the node of this commit, if the node has had to wait for
 * its disk ever since; or NULL. */
static const trace_event *unused_news(const inquiry *q, sim_id id, uint64_t index)
{
    const trace_event *write = trace_model_unconfirmed(q->model, id).oldest;
    if (!write)
        return NULL;
    /* A call that was sent more than the longest trip before the write cannot have arrived
     * during it. */
    for (const trace_call *call = wait_latest_call(q, q->leader, id, TRACE_CALL_LOG);
         call && call->request.send->at_us + q->longest_trip_us >= write->at_us;
         call = call->previous) {
        const trace_fields f = trace_event_fields(call->request.send);
        const bool has_come_during_write = trace_message_arrived(call->request) &&
                                           call->request.end->seq >= write->cause &&
                                           call->request.end->at_us >= write->at_us;
        if (has_come_during_write && f.commit >= index && f.end >= index &&
            !wait_is_refused(call))
            return call->request.end;
    }
    return NULL;
}

void wait_for_news(inquiry *q, sim_id id, sim_entry_id entry)
{
    const char *name = wait_name(q, id), *leader = wait_name(q, q->leader);
    const trace_event *commit = q->servers[q->leader].latest[SIM_EVENT_COMMIT];
    const trace_event *news = unused_news(q, id, entry.index);
    wait_begin_with_entry(q, id, SIM_STATE_COMMIT, entry.index);
    wait_cite(q, news ? news : commit);
    if (news) {
        wait_say(q, WAIT_DETAIL,
                 "%s has received the news that %s committed entry %s, but is still writing to "
                 "its disk%s",
                 name, leader, wait_entry(q, entry),
                 wait_option(q, TRACE_OPTION_disk_latency, sim_one(id)));
    } else {
        const char *restart = wait_forgetful_restart(q, id, entry.index);
        wait_say(q, WAIT_SUBJECT, "%s has not learned%s that %s committed entry %s%s", name,
                 *restart ? " again" : "", leader, wait_entry(q, entry), restart);
    }
    trace_path path;
    trace_path_of_late_commit(q->model, q->leader, id, entry.index, q->now, &path);
    q->has_path |= q->timers_run;
    wait_name_path(q, &path);
    /* A node that has forgotten the commit needs a call from after its crash. */
    const bool has_forgotten = q->timers_run && q->began && q->began->kind == SIM_EVENT_CRASH &&
                               q->began->seq > wait_seq(commit);
    const trace_need need = {TRACE_NEEDS_NEWS, q->leader,
                             .since = wait_seq(has_forgotten ? q->began : commit)};
    if (news) {
        if (news->seq > need.since) {
            trace_path of_news = {0};
            trace_last_leg(q->model, need, id, news->seq, &of_news);
            wait_name_path(q, &of_news);
        }
        wait_name_disk(q, id);
        return;
    }
    const bool is_hindered = wait_for_replies(q, need, sim_one(id));
    if (!is_hindered && !q->timers_run)
        wait_say_no_timer(q, "heartbeat", q->leader);
}
