/* message_queue.c - see message_queue.h. */
#include "traces/model/message_queue.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

/* Where the message is in the queue, or where it belongs. */
static size_t queue_place(const message_queue *q, uint64_t id)
{
    if (!q->n || q->at[q->n - 1].id < id)
        return q->n;
    size_t low = 0;
    SIM_LOWER_BOUND(low, q->n, q->at[low].id < id);
    return low;
}

static trace_in_flight *queue_memory(const message_queue *q)
{
    return q->unused ? q->at - q->unused : q->at;
}

static void queue_insert(message_queue *q, size_t i, trace_in_flight f)
{
    if (q->n == q->capacity) {
        if (q->unused)
            q->at = memmove(queue_memory(q), q->at, q->n * sizeof f);
        q->capacity += q->unused;
        q->unused = 0;
        q->at = sim_grow(q->at, &q->capacity, (2 * q->n) + 1, sizeof f);
    }
    if (i < q->n)
        memmove(q->at + i + 1, q->at + i, (q->n - i) * sizeof f);
    q->n++;
    q->at[i] = f;
}

/* It moves the shorter side, because after a heal a long queue leaves at its front. */
static void queue_remove(message_queue *q, size_t i)
{
    q->n--;
    if (i >= q->n / 2) {
        memmove(q->at + i, q->at + i + 1, (q->n - i) * sizeof *q->at);
        return;
    }
    if (i)
        memmove(q->at + 1, q->at, i * sizeof *q->at);
    q->at++;
    q->unused++;
    q->capacity--;
}

/* The time of a recording may also go back. */
void message_queue_pass_time(message_queue *q, uint64_t us)
{
    const uint64_t before = q->at_us;
    q->at_us = us;
    if (before >= q->last_due_us || us == before || (us > before && us < q->next_due_us))
        return;
    q->next_due_us = UINT64_MAX;
    for (size_t i = 0; i < q->n; i++) {
        trace_in_flight *f = &q->at[i];
        f->held = f->link_held || f->due_us > us;
        if (f->due_us > us && f->due_us < q->next_due_us)
            q->next_due_us = f->due_us;
    }
}

void message_queue_take(message_queue *q, const trace *t, const trace_event *e)
{
    uint64_t id = e->as->message.id;
    const size_t i = queue_place(q, id);
    trace_in_flight *f = i < q->n && q->at[i].id == id ? &q->at[i] : NULL;
    if (e->kind == SIM_EVENT_SEND || e->kind == SIM_EVENT_DUPLICATE) {
        const bool held = f && f->link_held; /* a copy is on the same link */
        id = e->kind == SIM_EVENT_SEND ? id : e->as->message.copy;
        queue_insert(
            q, queue_place(q, id),
            (trace_in_flight){id, trace_send_of(t, e), .held = held, .link_held = held});
    } else if (f && e->kind == SIM_EVENT_HOLD) {
        const uint64_t due = e->as->message.due;
        f->link_held = !e->as->message.released && (f->link_held || !due);
        f->due_us = due ? due : f->due_us;
        f->held = f->link_held || f->due_us > q->at_us;
        q->last_due_us = due > q->last_due_us ? due : q->last_due_us;
        q->next_due_us = due && due < q->next_due_us ? due : q->next_due_us;
    } else if (f) {
        queue_remove(q, i);
    }
}

message_queue message_queue_copy(const message_queue *q)
{
    const size_t bytes = q->n * sizeof *q->at;
    message_queue copy = *q;
    copy.at = bytes ? memcpy(sim_alloc(bytes), q->at, bytes) : NULL;
    copy.capacity = q->n;
    copy.unused = 0;
    return copy;
}

void message_queue_free(message_queue *q)
{
    free(queue_memory(q));
}
