/* past_faults.c - finds the faults behind an answer that a request already has.  Such a fault
 * may have ended since. */
#include "traces/waiting/inquiry.h"
#include "traces/waiting/path_rows.h"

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

void wait_name_past_fault(inquiry *q, trace_need need, sim_id peer)
{
    trace_delay delay;
    if (find_past_fault(q, need, peer, &delay))
        wait_add_delay(&q->delays, delay);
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
    const bool others_suffice = !wait_lacking_quorum(q, leader, voters & ~hindered);
    const sim_set deciding = others_suffice ? peers & ~hindered : peers;
    for (sim_id id = 0; (id = sim_next(deciding, id));)
        wait_name_past_fault(q, need, id);
}

/* ---- the fault that has kept a request waiting ---- */

/* Whether a sentence shows the line, or will when the obstacles are said. */
static bool is_named(const inquiry *q, uint32_t line)
{
    for (const trace_delay *d = q->delays.at; d < q->delays.at + q->delays.n; d++)
        if (trace_fault_origin(&d->leg.fault)->line == line)
            return true;
    return wait_has_cited_line(q, line);
}

/* The event from which on the request is taken to be bound to fail.  A leader that has been
 * replaced may learn it much later, and the faults of that time are not the reason. */
static const trace_event *hopeless_since(const inquiry *q, wait_request r)
{
    const trace_event *end = r.response; /* or the first election while it was open */
    const trace_office *office = trace_latest_office(q->account);
    for (; office && office->began > r.attempt; office = office->previous)
        if (office->began < end)
            end = office->began;
    const sim_id asked = r.attempt->node_id;
    const bool was_replaced_before =
        office && office->leader != asked && wait_elected(q, asked);
    if (!was_replaced_before)
        return end;
    /* Then only what it has met at once counts: before the next command, and at the same time.
     */
    end = r.attempt;
    while (end < r.response && end->kind != SIM_EVENT_COMMAND && end->at_us == r.attempt->at_us)
        end++;
    return end;
}

/* since: the losses to a fault that had ended before this event are left out; or NULL. */
static const char *obstacle_words(inquiry *q, wait_request r, const trace_event *since)
{
    trace_path path;
    trace_path_of_request(q->model, r.attempt, r.response->seq, &path);
    wait_row row;
    wait_row_of_obstacle(&path, hopeless_since(q, r), &row);
    const char *text = "";
    for (const wait_clause *c = row.clauses; c < row.clauses + row.clauses_n; c++) {
        const trace_fault *f = &c->leg->fault;
        const bool is_old_loss =
            since && c->leg->transit == TRACE_TRANSIT_LOST && f->ended && f->ended < since;
        if (f->set && !is_old_loss && !is_named(q, trace_fault_origin(f)->line))
            text = wait_join(q, text, "; ", wait_clause_words(q, c));
    }
    trace_path_free(&path);
    return *text ? wait_in_past(q, text) : "";
}

const char *wait_past_obstacle_words(inquiry *q, wait_request r)
{
    return obstacle_words(q, r, NULL);
}

const char *wait_past_obstacle(inquiry *q, wait_request r)
{
    const char *text = obstacle_words(q, r, r.attempt);
    return *text ? wait_format(q, "; while it was open, %s", text) : "";
}
