/* period.c - decides where a wait begins.
 *
 *     cut n1 -> n3; advance 1s; heal; advance 1s; crash n3; restart n3; await n3 follows n1
 *
 * The leader's calls to n3 have met the cut, but n3 has followed n1 since.  So this wait begins
 * with their last contact, and every path is cut to the time after that.
 *
 *     the line waits for                 the wait begins with
 *     a request                          its first attempt
 *     a node's contact with the leader   their last contact
 *     an entry or a commit on a node     the leader's append, or the crash that lost it there
 *     a leader                           the moment since which no leader could commit */
#include "traces/waiting/inquiry.h"

void wait_begin(inquiry *q, const trace_event *e)
{
    if (!q->began && !q->t->foreign) /* a recording may omit the event */
        q->began = e;
}

void wait_begin_with_contact(inquiry *q, sim_id id)
{
    wait_begin(q, wait_elector(q, id)->heard);
}

void wait_begin_with_entry(inquiry *q, sim_id id, uint32_t stage, uint64_t index)
{
    const trace_event *append = event_append_of(q->model, q->leader, index, q->now);
    const trace_event *restart = wait_lowering_restart(q, id, stage, index);
    const trace_fault *down =
        restart ? trace_model_fault_before(q->model, TRACE_FAULT_DOWN, id, 0, restart) : NULL;
    wait_begin(q, down && wait_seq(down->set) > wait_seq(append) ? down->set : append);
}
