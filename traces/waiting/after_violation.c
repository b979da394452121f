/* after_violation.c - lists the faults in force at a line that fails after a violation.
 *
 *     n3 is down (line 10).
 *     No reason is given, because after a violation the nodes need not behave as Raft does.
 *
 * The other parts of an explanation assume a correct Raft, so here they could be false. */
#include "traces/waiting/inquiry.h"

static void say_stops_and_cuts(inquiry *q)
{
    wait_blame(q, q->all, WAIT_STOPS);
    for (sim_id id = 0; (id = sim_next(q->running, id));)
        wait_blame_paths(q, id, q->running, /*writes=*/false);
    wait_say_obstacles(q);
}

void trace_faults_after_violation(const trace *t, uint64_t seq, trace_waiting *out)
{
    inquiry *q = wait_open(t, seq);
    say_stops_and_cuts(q);
    for (const trace_fault_span *f = NULL;
         (f = trace_model_fault_during(q->model, seq, seq, f));)
        if (f->command->kind == SIM_EVENT_COMMAND && !wait_has_cited_line(q, f->command->line))
            wait_say(q, WAIT_SCRIPTED, "%s %s", wait_command_words(q, f->command),
                     wait_force_words(q, f));
    if (!q->sentences_n)
        wait_say(q, WAIT_CONTEXT, "no fault is in force");
    *out = (trace_waiting){.is_after_violation = true};
    wait_pack(q,
              "No reason is given, because after a violation the nodes need not behave as Raft "
              "does.",
              out);
    wait_close(q);
}
