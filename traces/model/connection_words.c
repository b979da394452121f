/* connection_words.c - says why TCP stays silent after a heal (see connection_words.h).
 *
 * A stalled connection waits for its timer before it tries again, however early the link is
 * back. Its event `waits` has the time of that attempt (see connections.h). The sentence takes
 * one attempt for each link, orders them by time, and joins like ones of one node in one
 * millisecond. */
#include "traces/model/connection_words.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/model/event_times.h"

#include <inttypes.h>
#include <stdlib.h>

enum { ATTEMPTS_SHOWN = 3, US_PER_MS = 1000 };

static sim_us attempt_ms(const trace_event *waits)
{
    return waits->as->connection.retry_us / US_PER_MS;
}

static sim_us shown_us(sim_us us, uint32_t digits)
{
    return digits == TRACE_WHOLE_MS ? us / US_PER_MS * US_PER_MS : trace_rounded_us(us, digits);
}

static void put_time(sim_us us, uint32_t digits, sim_text *out)
{
    if (digits == TRACE_IN_MS)
        sim_text_format(out, "%" PRIu64 " ms", us / US_PER_MS);
    else
        sim_text_us(out, shown_us(us, digits));
}

/* More digits, until the two times look different.  Whole milliseconds stay as they are. */
static uint32_t digits_to_tell_apart(sim_us one, sim_us other, uint32_t digits)
{
    if (digits == TRACE_WHOLE_MS || digits == TRACE_IN_MS || one == other)
        return digits;
    while (digits != TRACE_IN_MS && shown_us(one, digits) == shown_us(other, digits))
        digits++;
    return digits;
}

typedef struct attempt { /* of one node at one time */
    const trace_event *waits;
    sim_set peers;
    bool is_overtaken; /* by another connection to them, which carries no data */
} attempt;

typedef struct attempts {
    attempt *at;
    size_t n, capacity;
} attempts;

static int by_time(const void *one, const void *other)
{
    const trace_event *a = ((const attempt *)one)->waits;
    const trace_event *b = ((const attempt *)other)->waits;
    if (attempt_ms(a) != attempt_ms(b))
        return SIM_COMPARE(attempt_ms(a), attempt_ms(b));
    return SIM_COMPARE(a, b);
}

static bool are_alike(const attempt *one, const attempt *other)
{
    const trace_event *a = one->waits;
    const trace_event *b = other->waits;
    return a->as->connection.from == b->as->connection.from && attempt_ms(a) == attempt_ms(b) &&
           a->as->connection.dials == b->as->connection.dials &&
           one->is_overtaken == other->is_overtaken;
}

/* A link can have several connections, and the one with data is told even if another tries
 * earlier.  The link is then not silent until this attempt, so the words must differ. */
static bool is_overtaken(const trace_stalls *all, const trace_stall *told)
{
    if (!told->holds_data)
        return false;
    for (size_t i = 0; i < all->n; i++) {
        const trace_stall *other = &all->at[i];
        if (trace_stalls_outlast_one_heal(other, told) &&
            attempt_ms(other->waits) < attempt_ms(told->waits))
            return true;
    }
    return false;
}

static void add_attempt(attempts *found, attempt added)
{
    for (size_t i = 0; i < found->n; i++) {
        if (are_alike(&found->at[i], &added)) {
            found->at[i].peers |= added.peers;
            return;
        }
    }
    SIM_LIST_ADD(found, added);
}

/* The caller frees `at`. */
static attempts attempts_after(const trace_stalls *all, const trace_event *heal)
{
    attempts found = {0};
    for (size_t i = 0; i < all->n; i++) {
        const trace_stall *stall = &all->at[i];
        if (stall->waits && stall->waits->cause == heal->seq && trace_stall_is_told(all, stall))
            add_attempt(&found,
                        (attempt){stall->waits, sim_one(stall->to), is_overtaken(all, stall)});
    }
    return found;
}

/* "the cut ended at 5s (line 9), but " */
static void put_heal(const trace_event *heal, const trace_event *waits, uint32_t digits,
                     sim_text *out)
{
    sim_text_format(out, "the %s ended at ",
                    waits->as->connection.why == SIM_CONNECTION_BY_LOSS ? "loss" : "cut");
    put_time(heal->at_us, digits, out);
    if (heal->line)
        sim_text_format(out, " (line %u)", heal->line);
    sim_text_put(out, ", but ");
}

/* "n1 retransmits only at 6.6s (to n2 n3)" */
static void put_attempt(const trace *t, const attempt *next, uint32_t digits, sim_text *out)
{
    const sim_event_data *as = next->waits->as;
    sim_text_format(out, "%s %s only at ", t->names[as->connection.from],
                    as->connection.dials ? "reconnects" : "retransmits");
    put_time(as->connection.retry_us, digits, out);
    sim_text_put(out, next->is_overtaken ? " (with its data to" : " (to");
    for (sim_id id = 0; (id = sim_next(next->peers, id));)
        sim_text_format(out, " %s", t->names[id]);
    sim_text_char(out, ')');
}

sim_us trace_put_silence_after(const trace_model *m, const trace_event *heal, uint32_t digits,
                               sim_text *out)
{
    if (heal->kind != SIM_EVENT_HEAL && trace_verb(heal) != SIM_VERB_LINK)
        return 0;
    const attempts all = attempts_after(trace_model_stalls(m), heal);
    if (!all.n)
        return 0;
    qsort(all.at, all.n, sizeof *all.at, by_time);
    const trace *t = trace_model_trace(m);
    const attempt *first = &all.at[0];
    const attempt *last = &all.at[all.n - 1];
    digits = digits_to_tell_apart(first->waits->as->connection.retry_us, heal->at_us, digits);
    put_heal(heal, first->waits, digits, out);

    /* Of too many attempts, the first ones and the last are shown. */
    const bool omits_some = all.n > ATTEMPTS_SHOWN;
    const size_t before_last = omits_some ? ATTEMPTS_SHOWN - 1 : all.n - 1;
    for (size_t i = 0; i < before_last; i++) {
        put_attempt(t, &all.at[i], digits, out);
        sim_text_put(out, ", ");
    }
    if (omits_some)
        sim_text_put(out, "…, ");
    put_attempt(t, last, digits, out);

    const sim_us last_us = last->waits->as->connection.retry_us;
    free(all.at);
    return last_us;
}
