/* late_replies.c - names the voters whose replies a leader ignores, because they come too late.
 */
#include "traces/waiting/inquiry.h"

/* leg: the first with a late reply. */
static void say_late_voter(inquiry *q, const trace_path_leg *leg)
{
    const event_list *replies = events_on(q->model, leg->voter, leg->leader, LIST_REPLIES);
    uint64_t late[TRACE_RPC_COUNT] = {0};
    for (size_t i = events_up_to(replies, leg->send - 1); i < events_up_to(replies, q->now);
         i++) {
        const trace_call_message reply = wait_message_of(q, replies->at[i]);
        late[trace_envelope_of(reply.send)->rpc] +=
            trace_message_arrived(reply) &&
            trace_reason_is_ended_call(reply.end->as->message.ignored);
    }
    const trace_rpc rpc = late[TRACE_RPC_SNAPSHOT] > 1 ? TRACE_RPC_SNAPSHOT : TRACE_RPC_APPEND;
    if (late[rpc] > 1)
        wait_say(
            q, WAIT_DETAIL,
            "%s ignores %s %sReply from %s, because they come after their calls have ended",
            wait_name(q, leg->leader), wait_number(q, late[rpc]), sim_rpc_name((sim_rpc)rpc),
            wait_name(q, leg->voter));
}

void wait_say_late_replies(inquiry *q, const trace_path *path)
{
    for (size_t i = 0; i < path->legs_n + path->lacking_n; i++) {
        const trace_path_leg *leg =
            i < path->legs_n ? &path->legs[i] : &path->lacking[i - path->legs_n];
        if (leg->outcome != TRACE_LEG_LATE || sim_has(q->late, leg->voter))
            continue;
        q->late |= sim_one(leg->voter);
        say_late_voter(q, leg);
    }
}
