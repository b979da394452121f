/* past_faults.c - finds the faults behind an answer that a request already has.  Such a fault
 * may have ended since. */
#include "traces/waiting/inquiry.h"

/* Sets *out to the first leg with a fault on the way to the peer.  False: there is none. */
static bool find_past_fault(const inquiry *q, trace_need need, sim_id peer, trace_delay *out)
{
    if (q->t->foreign)
        return false;
    trace_path path = {0};
    trace_last_leg(q->model, need, peer, q->seq, &path);
    size_t first = 0;
    while (first < path.legs_n && !path.legs[first].fault.set)
        first++;
    const bool has_fault = first < path.legs_n;
    if (has_fault)
        *out = trace_delay_of(&path.legs[first]);
    trace_path_free(&path);
    return has_fault;
}

static void name_delay(inquiry *q, trace_delay delay)
{
    trace_delays_add(&q->delays, &(trace_delays){{delay}, 1}, /*side_by_side=*/true);
}

void wait_name_past_fault(inquiry *q, trace_need need, sim_id peer)
{
    trace_delay delay;
    if (find_past_fault(q, need, peer, &delay))
        name_delay(q, delay);
}

static bool is_fault_of_node(const trace_delay *delay, sim_id node)
{
    return delay->leg.fault.node == node && !delay->leg.fault.peer;
}

void wait_name_past_faults_of_quorum(inquiry *q, trace_need need)
{
    const sim_id leader = need.caller;
    const sim_set voters = wait_voters(q, leader);
    const sim_set peers = voters & ~sim_one(leader);
    sim_set hindered = 0; /* by a fault of their own, or of their link */
    trace_delay delay;
    for (sim_id id = 0; (id = sim_next(peers, id));)
        if (find_past_fault(q, need, id, &delay) && !is_fault_of_node(&delay, leader))
            hindered |= sim_one(id);
    const bool others_suffice =
        !wait_lacking_quorum(q, leader, voters & ~hindered, /*to_commit=*/true);
    const sim_set deciding = others_suffice ? peers & ~hindered : peers;
    for (sim_id id = 0; (id = sim_next(deciding, id));)
        wait_name_past_fault(q, need, id);
}
