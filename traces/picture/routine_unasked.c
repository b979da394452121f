/* routine_unasked.c - the bands for writes that found no leader: "12 writes, 900 ms to 1450 ms:
 * no leader".
 *
 * A load without a name and without `to` sends nothing while no node leads.  Such writes have
 * no event and no moment.  The model has one turn for a whole series of them, which gets a band
 * in each stage. */
#include "traces/picture/routine.h"

/* How many of the `left` writes, from the one that is due at `due_us` on, come before the next
 * stage or section.  `seq` is the last event up to `due_us`. */
static uint64_t writes_in_stage(const excerpt *s, const sim_turn *series, uint64_t left,
                                uint64_t due_us, uint64_t every_us, uint64_t seq)
{
    if (!every_us)
        return left;
    const trace_event *end = s->t->events + s->t->events_n;
    for (const trace_event *e = s->t->events + seq; e < end && e->at_us <= series->ended; e++)
        if (e->at_us > due_us && routine_begins_stage(e))
            return (e->at_us - due_us + every_us - 1) / every_us;
    return left;
}

static moment *new_band(excerpt *s, uint64_t seq, uint64_t writes, uint64_t from_us,
                        uint64_t to_us)
{
    moment *band = moment_new_band(s, MOMENT_FOLD, &s->t->events[seq - 1]);
    band->fold.kind = FOLD_ROUTINE;
    band->at_us = from_us;
    moment_add_text(s, band, LOOK_TROUBLE, NULL,
                    words_join(&s->arena, words_count(&s->arena, writes, "write"),
                               routine_period_words(s, from_us, to_us), ": no leader", NULL));
    return band;
}

/* *seq only moves forward, to the last event before each band. */
static void add_bands_of_series(excerpt *s, const sim_turn *series, uint64_t *seq,
                                moment_list *bands)
{
    const uint64_t every_us =
        series->intervals > 1 ? (series->ended - series->due) / (series->intervals - 1) : 0;
    for (uint64_t done = 0; done < series->intervals;) {
        const uint64_t due_us = series->due + (done * every_us);
        while (*seq <= s->last && *seq < s->t->events_n && s->t->events[*seq].at_us <= due_us)
            ++*seq;
        if (*seq > s->last)
            return; /* the rest is due after the excerpt */
        const uint64_t n =
            writes_in_stage(s, series, series->intervals - done, due_us, every_us, *seq);
        if (*seq >= s->first)
            moments_add(bands, new_band(s, *seq, n, due_us, due_us + ((n - 1) * every_us)));
        done += n;
    }
}

void routine_add_unasked(excerpt *s)
{
    const sim_service_client *c = sim_service_client_named(s->outages.service, "");
    if (!c)
        return;
    moment_list bands = {0};
    uint64_t seq = s->first - 1;
    for (const sim_turn *turn = c->turns; turn < c->turns + c->turns_n; turn++)
        if (turn->fate == SIM_TURN_NO_LEADER)
            add_bands_of_series(s, turn, &seq, &bands);
    excerpt_insert_bands(s, &bands);
}
