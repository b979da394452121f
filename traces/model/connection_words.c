/* connection_words.c - see connection_words.h. */
#include "traces/model/connection_words.h"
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
    return digits ? trace_rounded_us(us, digits) : us / US_PER_MS * US_PER_MS;
}

static void put_time(sim_us us, uint32_t digits, sim_text *out)
{
    if (digits == TRACE_IN_MS)
        sim_text_format(out, "%" PRIu64 " ms", us / US_PER_MS);
    else
        sim_text_us(out, shown_us(us, digits));
}

static void put_heal_of_wait(const trace *t, const trace_event *waits, uint32_t digits,
                             sim_text *out)
{
    const trace_event *heal = &t->events[waits->cause - 1];
    sim_text_format(out, "the %s ended at ",
                    waits->as->connection.why == SIM_CONNECTION_BY_LOSS ? "loss" : "cut");
    put_time(heal->at_us, digits, out);
    if (heal->line)
        sim_text_format(out, " (line %u)", heal->line);
    sim_text_put(out, ", but ");
}

static void put_next_attempt(const trace *t, const trace_event *waits, uint32_t digits,
                             sim_text *out)
{
    sim_text_format(out, "%s %s only at ", t->names[waits->as->connection.from],
                    waits->as->connection.dials ? "reconnects" : "retransmits");
    put_time(waits->as->connection.retry_us, digits, out);
}

typedef struct attempt { /* of one node at one time */
    const trace_event *waits;
    sim_set peers;
    bool is_overtaken; /* by another connection to them, which carries no data */
} attempt;

static int by_time(const void *one, const void *other)
{
    const trace_event *a = ((const attempt *)one)->waits, *b = ((const attempt *)other)->waits;
    if (attempt_ms(a) != attempt_ms(b))
        return attempt_ms(a) < attempt_ms(b) ? -1 : 1;
    return (a > b) - (a < b);
}

static bool are_alike(const trace_event *a, const trace_event *b)
{
    return a->as->connection.from == b->as->connection.from && attempt_ms(a) == attempt_ms(b) &&
           a->as->connection.dials == b->as->connection.dials;
}

static bool is_overtaken(const trace_stalls *all, const trace_stall *told)
{
    for (const trace_stall *s = all->at; told->holds_data && s < all->at + all->n; s++)
        if (s->from == told->from && s->to == told->to && s->waits &&
            trace_stall_wait(s, UINT64_MAX) && s->waits->cause == told->waits->cause &&
            attempt_ms(s->waits) < attempt_ms(told->waits))
            return true;
    return false;
}

/* The caller frees the result. */
static attempt *attempts_after(const trace_stalls *all, const trace_event *heal, size_t *n)
{
    attempt *found = NULL;
    size_t capacity = 0;
    for (size_t i = 0; i < all->n; i++) {
        const trace_stall *s = &all->at[i];
        if (!s->waits || s->waits->cause != heal->seq || !trace_stall_is_told(all, s))
            continue;
        const attempt own = {s->waits, .is_overtaken = is_overtaken(all, s)};
        size_t k = 0;
        while (k < *n && !(are_alike(found[k].waits, s->waits) &&
                           found[k].is_overtaken == own.is_overtaken))
            k++;
        if (k == *n) {
            found = sim_grow(found, &capacity, ++*n, sizeof *found);
            found[k] = own;
        }
        found[k].peers |= sim_one(s->to);
    }
    return found;
}

sim_us trace_put_silence_after(const trace_model *m, const trace_event *heal, uint32_t digits,
                               sim_text *out)
{
    const trace *t = trace_model_trace(m);
    size_t n = 0;
    attempt *all = heal->kind == SIM_EVENT_HEAL || trace_verb(heal) == SIM_VERB_LINK
                       ? attempts_after(trace_model_stalls(m), heal, &n)
                       : NULL;
    if (!all)
        return 0;
    qsort(all, n, sizeof *all, by_time);
    const sim_us first = all->waits->as->connection.retry_us;
    while (digits && digits != TRACE_IN_MS && first != heal->at_us &&
           shown_us(first, digits) == shown_us(heal->at_us, digits))
        digits++;
    put_heal_of_wait(t, all->waits, digits, out);
    for (size_t i = 0; i < n; i++) {
        const bool skips = i == ATTEMPTS_SHOWN - 1 && i + 1 < n;
        i = skips ? n - 1 : i;
        sim_text_put(out, skips ? ", …, " : i ? ", " : "");
        put_next_attempt(t, all[i].waits, digits, out);
        sim_text_put(out, all[i].is_overtaken ? " (with its data to" : " (to");
        for (sim_id id = 0; (id = sim_next(all[i].peers, id));)
            sim_text_format(out, " %s", t->names[id]);
        sim_text_char(out, ')');
    }
    const sim_us last = all[n - 1].waits->as->connection.retry_us;
    free(all);
    return last;
}
