/* schedule.h - what will happen, by time and then by sequence.
 *
 *     sim_schedule q = {0};
 *     sim_schedule_push(&q, 5, 1, SIM_SCHEDULED_DISK, 2);
 *     sim_scheduled e;
 *     while (sim_schedule_pop(&q, &e))
 *         …
 *
 * The nearest few stand sorted in a row: what a cluster plans is mostly for soon (a message,
 * a write), so taking the next costs nothing and adding one a few steps.  The rest is a
 * d-ary heap behind it.  Nothing is ever taken out of the middle: a record whose reason is
 * gone stays until its time comes, and whoever pops it sees that it is stale by its seq,
 * which is drawn once for every thing that is planned and never again.
 *
 * Always true: the row is sorted, the next at its end; none in the row is after one in the
 * heap; (at, seq) of a parent in the heap is not above that of its children.
 * Ownership: its array is the pool's. */
#ifndef SIM_SCHEDULE_H
#define SIM_SCHEDULE_H
#include "sim/base/pool.h"
#include "sim/types.h"

typedef enum sim_scheduled_kind {
    SIM_SCHEDULED_MESSAGE,
    SIM_SCHEDULED_TIMER,
    SIM_SCHEDULED_DISK,
    SIM_SCHEDULED_CLIENT,
    SIM_SCHEDULED_PERSISTED,
    SIM_SCHEDULED_WAKE,
    SIM_SCHEDULED_LOAD,
    SIM_SCHEDULED_TCP,
} sim_scheduled_kind;

typedef struct sim_scheduled {
    sim_us at;
    uint64_t seq;
    uint32_t kind; /* sim_scheduled_kind */
    uint32_t who;  /* MESSAGE: its slot; TIMER: node * SIM_TIMER_COUNT + timer; DISK,
                    * PERSISTED, WAKE: node; CLIENT: its place among the clients; TCP: a stream */
} sim_scheduled;

enum { SIM_SCHEDULE_NEAR = 32 };

typedef struct sim_schedule {
    sim_scheduled near[SIM_SCHEDULE_NEAR];
    uint32_t near_n;
    sim_scheduled *heap;
    size_t heap_n, heap_capacity;
    sim_pool *pool;
} sim_schedule;

void sim_schedule_push(sim_schedule *q, sim_us at, uint64_t seq, sim_scheduled_kind kind,
                       uint32_t who);
/* The first, or NULL when there is none; valid until the queue changes. */
const sim_scheduled *sim_schedule_first(sim_schedule *q);
/* Takes the first; false when there is none. */
bool sim_schedule_pop(sim_schedule *q, sim_scheduled *out);

static inline size_t sim_schedule_count(const sim_schedule *q)
{
    return q->near_n + q->heap_n;
}

#endif
