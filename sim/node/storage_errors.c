/* storage_errors.c - writes and reads that fail while the library goes on running.
 *
 * After `disk n2 fail`, the simulator stops n2 at its next write, so the library's own handling
 * of errors never runs.  After `disk n2 error write`, the library's store returns an error.
 *
 * That must happen in the middle of a call, where an engine cannot ask the simulator.  So the
 * engine is told beforehand how many errors are to come.  It counts them down, and reports each
 * one as an action.  The counts belong to the disk, and a restart keeps them.
 *
 * No checker knows of the errors.  A failed write is simply not among the actions, so a library
 * that ignores it confirms what it has not stored, and the usual invariants see that.
 *
 * The built-in core has no store of its own.  It stops at a failed write, and reads only when
 * it starts (inputs.c). */
#include "sim/node/node.h"

#include <assert.h>
#include <string.h>

const char sim_storage_error_text[] = "storage error";

static uint32_t *count_of(sim_node *n, bool of_reads)
{
    return of_reads ? &n->disk.read_errors : &n->disk.write_errors;
}

static void begin_event(sim_event *event, sim_node *n, sim_disk_op op, bool of_reads,
                        const sim_write *w, uint64_t cause)
{
    sim_event_disk(event, n->id, op, of_reads ? SIM_DISK_WHAT_READ : SIM_DISK_WHAT_WRITE,
                   w ? w : &(const sim_write){0}, cause);
    event->as.disk.errors = *count_of(n, of_reads);
}

static sim_error_order **open_order(sim *t, const sim_node *n, bool of_reads)
{
    sim_error_order **link = &t->error_orders;
    while (*link &&
           ((*link)->node != n->id || (*link)->of_reads != of_reads || (*link)->is_replaced))
        link = &(*link)->next;
    return link;
}

static void note_order(sim *t, const sim_node *n, bool of_reads)
{
    sim_error_order *earlier = *open_order(t, n, of_reads);
    if (earlier)
        earlier->is_replaced = true;
    sim_error_order *order = sim_arena_take(&t->arena, sizeof *order);
    *order = (sim_error_order){t->line, n->id, of_reads, false, t->error_orders};
    t->error_orders = order;
}

void sim_errors_order(sim *t, sim_node *n, bool of_reads, uint32_t count)
{
    assert(count);
    note_order(t, n, of_reads);
    *count_of(n, of_reads) = count;
    sim_event event;
    begin_event(&event, n, SIM_DISK_OP_ERROR, of_reads, NULL, t->command);
    sim_emit(t, &event);
    sim_errors_give(t, n);
}

void sim_errors_give(const sim *t, const sim_node *n)
{
    const sim_storage_errors pending = {n->disk.write_errors, n->disk.read_errors};
    if (n->engine && t->engine->storage_errors)
        t->engine->storage_errors(n->engine, pending);
}

uint64_t sim_errors_take(sim *t, sim_node *n, bool of_reads, const sim_write *w,
                         const char *during, uint64_t cause)
{
    uint32_t *count = count_of(n, of_reads);
    assert(*count); /* engines/outside/contract.c refuses any further one */
    --*count;
    sim_error_order **order = open_order(t, n, of_reads);
    if (*order)
        *order = (*order)->next;
    sim_text plain = {0};
    if (during)
        sim_text_plain(&plain, during, strcspn(during, "\n"));
    sim_event event;
    begin_event(&event, n, SIM_DISK_OP_FAILED, of_reads, w, cause);
    event.as.disk.during = plain.len ? sim_arena_text(&t->arena, plain.at, plain.len) : NULL;
    sim_text_free(&plain);
    n->storage_error = sim_emit(t, &event);
    return n->storage_error;
}

/* The library's last words can have a path or an address, so they are output, and no event. */
static void halt(const sim *t, sim_node *n, const char *why, uint64_t cause)
{
    n->due |= SIM_DUE_HALT;
    if (!why || !t->library_observer.text)
        return;
    sim_text line = sim_text_formatted("halts: %.*s", (int)strcspn(why, "\n"), why);
    sim_library_pass_text(t, n, cause, SIM_LIBRARY_OUTPUT, line.at, line.len);
    sim_text_free(&line);
}

void sim_errors_act(sim *t, sim_node *n, const sim_action *a, uint64_t cause)
{
    assert(t->hosted);
    if (a->kind == SIM_DO_HALT)
        halt(t, n, a->text, cause);
    else
        sim_errors_take(t, n, a->kind == SIM_DO_READ_ERROR, NULL, a->text, cause);
}

bool sim_disk_has_errors(const sim *t, sim_id node)
{
    const sim_disk *d = &sim_node_at(t, node)->disk;
    return d->write_errors || d->read_errors;
}

bool sim_had_storage_error(const sim *t)
{
    for (const sim_node *n = t->node + 1; n <= t->node + t->nodes; n++)
        if (n->storage_error)
            return true;
    return false;
}

sim_set sim_halted_since(const sim *t, uint64_t seq)
{
    sim_set halted = 0;
    for (const sim_node *n = t->node + 1; n <= t->node + t->nodes; n++)
        halted |= n->halt > seq ? sim_one(n->id) : 0;
    return halted;
}
