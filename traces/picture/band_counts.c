/* band_counts.c - see band_counts.h. */
#include "traces/picture/band_counts.h"

/* `band` is NULL if none counts it. */
static void count_in(message *x, moment *band)
{
    if (x->band)
        x->band->fold.messages--;
    x->band = x->hidden ? NULL : band;
    if (x->band)
        x->band->fold.messages++;
}

static void count_event(const excerpt *s, const trace_event *e, moment *band)
{
    if (e->kind == SIM_EVENT_SEND) {
        for (message *x = s->messages[e - s->t->events]; x; x = x->next_copy)
            count_in(x, band);
    } else if (e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_DROP) {
        message *x = excerpt_message(s, e);
        if (x)
            count_in(x, band);
    }
}

/* A short arrow may have its own copy of the struct, so the message is found by its id. */
static void take_out_of_band(const excerpt *s, const message *drawn)
{
    for (message *x = s->messages[drawn->send - s->t->events]; x; x = x->next_copy)
        if (x->id == drawn->id)
            count_in(x, NULL);
}

void band_counts_add_words(excerpt *s, moment *band)
{
    if (!band->fold.messages)
        return;
    sim_text line = sim_text_formatted("%s; stands for %s%s", band->text_last->text,
                                       words_count(&s->arena, band->fold.messages, "message"),
                                       band->fold.earliest ? " between nodes" : "");
    band->text_last->text = sim_arena_keep(&s->arena, &line);
}

void band_counts_find(excerpt *s)
{
    for (uint64_t seq = s->first; seq <= s->last; seq++) {
        moment *m = moments_of(&s->index, seq);
        if (m && moment_shown_in(m)->kind == MOMENT_FOLD)
            count_event(s, &s->t->events[seq - 1], moment_shown_in(m));
    }
    for (size_t i = 0; i < s->moments.n; i++) {
        const message *drawn = s->moments.at[i]->received;
        if (drawn && !drawn->call)
            take_out_of_band(s, drawn);
    }
    for (size_t i = 0; i < s->moments.n; i++)
        if (s->moments.at[i]->text)
            band_counts_add_words(s, s->moments.at[i]);
}
