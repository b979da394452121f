/* connection_bands.c - see connection_bands.h. */
#include "traces/picture/connection_bands.h"

#include "traces/model/connection_words.h"
#include "traces/picture/routine.h"

/* A fault or repair, unless it is folded into a loop. */
static bool begins_stage(const excerpt *s, const trace_event *e)
{
    const moment *m = moments_of(&s->index, e->seq);
    return trace_verb(e) == SIM_VERB_LINK ||
           (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_HEAL && m && !m->shown_in);
}

static bool is_counted(const excerpt *s, const trace_event *e)
{
    return e->kind == SIM_EVENT_CONNECTION && e->as->connection.op != SIM_CONNECTION_WAITS &&
           s->column_of[e->as->connection.from] >= 0 && s->column_of[e->as->connection.to] >= 0;
}

/* "TCP: 4 stalls, 1200 ms to 2500 ms: n1 ↔ n2 n3" */
static const char *band_words(excerpt *s, const trace_event *first)
{
    sim_arena *a = &s->arena;
    const sim_connection_op op = first->as->connection.op;
    sim_set links[SIM_NODES_MAX] = {0};
    uint64_t n = 0;
    uint64_t until_us = 0;
    for (const trace_event *e = first; e < s->t->events + s->last && !begins_stage(s, e); e++) {
        if (!is_counted(s, e) || e->as->connection.op != op)
            continue;
        links[e->as->connection.from - 1] |= sim_one(e->as->connection.to);
        until_us = e->at_us;
        n++;
    }
    const char *ending = op == SIM_CONNECTION_RESET ? " reset" : " resumption";
    return words_join(a, "TCP: ", words_number(a, n),
                      op == SIM_CONNECTION_STALLED ? " stall" : ending, sim_plural(n),
                      routine_period_words(s, first->at_us, until_us), ": ",
                      trace_links_words(a, s->t, links), NULL);
}

/* NULL if the event leaves no link silent. */
static const char *silence_words(excerpt *s, const trace_event *e)
{
    sim_text text = {0};
    return trace_put_silence_after(s->model, e, TRACE_IN_MS, &text)
               ? sim_arena_keep(&s->arena, &text)
               : NULL;
}

bool connection_band_is_silence(const moment *m)
{
    return m->kind == MOMENT_NOTE && !m->reason && m->head.first->kind != SIM_EVENT_NOTE;
}

void connection_bands_add(excerpt *s)
{
    moment_list bands = {0};
    uint32_t told = 0; /* in this stage, as bits by sim_connection_op */
    for (uint64_t seq = s->first; seq <= s->last; seq++) {
        const trace_event *e = &s->t->events[seq - 1];
        const char *words = NULL;
        if (begins_stage(s, e)) {
            told = 0;
            words = silence_words(s, e);
        } else if (is_counted(s, e) && !(told & 1U << e->as->connection.op)) {
            told |= 1U << e->as->connection.op;
            words = band_words(s, e);
        }
        if (!words)
            continue;
        moment *band = moment_new_band(
            s, e->kind == SIM_EVENT_CONNECTION ? MOMENT_SETTING : MOMENT_NOTE, e);
        moment_add_text(s, band, LOOK_PLAIN, NULL, words);
        moments_add(&bands, band);
    }
    excerpt_insert_bands(s, &bands);
}
