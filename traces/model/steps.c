/* steps.c - see steps.h. */
#include "traces/model/steps.h"
#include "sim/base/memory.h"
#include "traces/model/moments.h"
#include "traces/model/scripted_steps.h"

#include <stdlib.h>

static bool is_servers_doing(const trace_event *e)
{
    return e->node_id && e->kind != SIM_EVENT_DROP && e->kind != SIM_EVENT_HOLD &&
           e->kind != SIM_EVENT_DUPLICATE && e->kind != SIM_EVENT_EXPECT &&
           e->kind != SIM_EVENT_VIOLATION &&
           !(e->kind == SIM_EVENT_SEND && e->as->message.forged &&
             !trace_is_scripted_refusal(e));
}

static void group_by_moment(const trace *t, uint64_t *step)
{
    sim_arena arena = {0};
    moment_index index = {.first = 1, .exact = true};
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        moment_head *m = NULL;
        if (is_servers_doing(e) && !(m = moments_find(&index, t, e, e->node_id))) {
            m = sim_arena_take(&arena, sizeof *m);
            *m = (moment_head){e, e->node_id};
        }
        moments_put(&index, e, m);
        step[e->seq] = m ? m->first->seq : e->seq;
    }
    free((void *)index.of);
    sim_arena_free(&arena);
}

static void join_ends_of_writes(const trace *t, uint64_t *step)
{
    bool *does_more = sim_alloc(((size_t)t->events_n + 1) * sizeof *does_more);
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        does_more[step[e->seq]] |= e->kind != SIM_EVENT_DISK && e->kind != SIM_EVENT_SEND;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        const trace_event *first = &t->events[step[e->seq] - 1];
        if (trace_disk_op(first) == SIM_DISK_OP_DURABLE && !does_more[first->seq] &&
            first->cause && t->events[first->cause - 1].node_id == first->node_id)
            step[e->seq] = step[first->cause];
    }
    free(does_more);
}

void steps_find(const trace *t, uint64_t *step, uint64_t *next)
{
    group_by_moment(t, step);
    join_ends_of_writes(t, step);
    for (uint64_t seq = t->events_n; seq > 0; seq--) {
        if (step[seq] == seq)
            continue;
        next[seq] = next[step[seq]];
        next[step[seq]] = seq;
    }
}
