/* steps.c - see steps.h. */
#include "traces/model/steps.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/model/moments.h"

#include <assert.h>
#include <stdlib.h>

/* ---- steps ---- */

static bool is_servers_doing(const trace_event *e)
{
    return e->node_id && e->kind != SIM_EVENT_DROP && e->kind != SIM_EVENT_HOLD &&
           e->kind != SIM_EVENT_DUPLICATE && e->kind != SIM_EVENT_EXPECT &&
           e->kind != SIM_EVENT_VIOLATION &&
           !(e->kind == SIM_EVENT_SEND && e->as->message.forged);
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

/* ---- changes ---- */

typedef struct seq_list {
    uint64_t *at;
    size_t n, capacity;
} seq_list;

struct state_changes {
    seq_list of[SIM_NODES_MAX + 1][PART_COUNT];
};

static bool changes_part(const trace_event *e, state_part part)
{
    const uint32_t changed = e->delta->changed;
    switch (part) {
    case PART_TERM:
        return changed & SIM_STATE_TERM;
    case PART_VOTE:
        return changed & SIM_STATE_VOTE;
    case PART_ROLE:
        return changed & SIM_STATE_ROLE;
    case PART_MEMBERS:
        return changed & SIM_STATE_CONFIG;
    case PART_LOG:
        return changed & SIM_STATE_LAST;
    case PART_COMMIT:
        return changed & SIM_STATE_COMMIT;
    case PART_SNAPSHOT:
        return changed & SIM_STATE_SNAPSHOT;
    case PART_TRANSFER:
        return changed & SIM_STATE_TRANSFERRING;
    case PART_CHUNK:
        return trace_snapshot_op(e) == SIM_SNAPSHOT_OP_CHUNK;
    case PART_LIFECYCLE:
        return e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART;
    case PART_REQUEST:
        return e->kind == SIM_EVENT_REQUEST;
    case PART_DURABLE:
        return changed & SIM_STATE_DURABLE || trace_disk_op(e) == SIM_DISK_OP_NOTIFIED;
    case PART_SUPPORT:
        return e->kind == SIM_EVENT_DELIVER && !e->as->message.ignored &&
               trace_envelope_of(e)->reply && trace_envelope_of(e)->answer == TRACE_YES;
    case PART_COUNT:
        break;
    }
    return false;
}

state_changes *state_changes_new(const trace *t)
{
    state_changes *changes = sim_alloc(sizeof *changes);
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        for (state_part part = 0; e->node_id && part < PART_COUNT; part++) {
            if (!changes_part(e, part))
                continue;
            seq_list *list = &changes->of[e->node_id][part];
            list->at = sim_grow(list->at, &list->capacity, list->n + 1, sizeof *list->at);
            list->at[list->n++] = e->seq;
        }
    }
    return changes;
}

void state_changes_free(state_changes *changes)
{
    for (uint32_t id = 0; id <= SIM_NODES_MAX; id++)
        for (state_part part = 0; part < PART_COUNT; part++)
            free(changes->of[id][part].at);
    free(changes);
}

uint64_t state_changed_by(const state_changes *changes, sim_id node, state_part part,
                          uint64_t before)
{
    assert(node <= SIM_NODES_MAX && part < PART_COUNT);
    const seq_list *list = &changes->of[node][part];
    size_t low = 0;
    SIM_LOWER_BOUND(low, list->n, list->at[low] < before);
    return low ? list->at[low - 1] : 0;
}
