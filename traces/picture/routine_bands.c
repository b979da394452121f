/* routine_bands.c - puts the routine moments into bands; see routine.h.
 *
 * Routine goes on between the rows of an election or of an example.  A band in each of those
 * gaps would tear them apart.  So only a long stretch that no arrow crosses gets a band of its
 * own, and the other stretches count for the next band of their stage, or else for its last. */
#include "traces/picture/routine.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>

enum { LONG_STRETCH = 24 }; /* messages and requests */

typedef struct stretch { /* routine moments between two that are drawn */
    size_t first, end;   /* in the list, which may have moments of cycles between them */
    size_t weight;       /* its messages and requests */
    uint32_t group;      /* no band has the requests of two */
    bool has_turns, is_crossed;
    moment *band;
} stretch;

typedef struct stretches {
    stretch *at;
    size_t n, capacity;
} stretches;

static bool is_routine(const moment *m)
{
    return m->load.part == LOAD_ROUTINE;
}

static bool is_drawn(const moment *m)
{
    return m && !is_routine(m) && !m->shown_in;
}

/* ---- bands ---- */

static void find_stretches(const excerpt *s, stretches *out)
{
    uint32_t divisions = 0;
    uint64_t arrows_until = 0; /* a seq */
    stretch *open = NULL;
    for (size_t i = 0; i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        divisions += m->load.divides;
        const uint32_t group = m->load.stage + divisions;
        for (const message *x = m->sent; x; x = x->next_sent)
            if (is_drawn(x->to) && x->to->seq > arrows_until)
                arrows_until = x->to->seq;
        if (!is_routine(m)) {
            open = m->shown_in ? open : NULL;
            continue;
        }
        if (!open || open->group != group) {
            out->at = sim_grow(out->at, &out->capacity, out->n + 1, sizeof *out->at);
            open = &out->at[out->n++];
            *open = (stretch){.first = i, .group = group, .is_crossed = arrows_until > m->seq};
        }
        open->end = i + 1;
        open->weight += m->received || m->load.turns;
        open->has_turns |= m->load.turns != NULL;
    }
}

static void add_band(excerpt *s, stretch *x)
{
    x->band = fold_new_line(s, s->moments.at[x->first], FOLD_ROUTINE);
    x->band->fold.until_us = s->moments.at[x->end - 1]->at_us;
}

/* Leaves a group without a band if it has only a few messages, and another one follows. */
static void add_bands_of_group(excerpt *s, stretch *first, const stretch *end, bool is_last)
{
    stretch *heaviest = first;
    size_t weight = 0;
    bool has_band = false;
    bool has_turns = false;
    for (stretch *x = first; x < end; x++) {
        /* A band does not stand before the first of its requests. */
        if (x->weight > heaviest->weight || (x->has_turns && !has_turns))
            heaviest = x;
        weight += x->weight;
        has_turns |= x->has_turns;
        if (x->weight >= LONG_STRETCH && !x->is_crossed)
            add_band(s, x);
        has_band |= x->band != NULL;
    }
    if (!has_band && (has_turns || is_last || weight >= LONG_STRETCH))
        add_band(s, heaviest);
    for (ptrdiff_t i = end - first - 1; i > 0; i--)
        first[i - 1].band = first[i - 1].band ? first[i - 1].band : first[i].band;
    for (stretch *x = first + 1; x < end; x++)
        x->band = x->band ? x->band : x[-1].band;
}

static void fill_band(excerpt *s, const stretch *x)
{
    moment *band = x->band;
    assert(band); /* the last group always has one */
    for (size_t i = x->end; i-- > x->first;) {
        moment *m = s->moments.at[i];
        if (!is_routine(m))
            continue;
        m->shown_in = band;
        m->next_folded = band->fold.routine;
        band->fold.routine = m;
        band->led |= m->led;
        for (const load_turn *own = m->load.turns; own; own = own->next)
            if (!band->fold.earliest || own->turn->due < band->fold.earliest->due)
                band->fold.earliest = own->turn;
    }
}

static void add_bands(excerpt *s)
{
    stretches all = {0};
    find_stretches(s, &all);
    for (size_t first = 0, end = 0; first < all.n; first = end) {
        while (end < all.n && all.at[end].group == all.at[first].group)
            end++;
        add_bands_of_group(s, &all.at[first], all.at + end, end == all.n);
    }
    moment *next = NULL;
    for (size_t i = all.n; i-- > 0;) {
        next = all.at[i].band = all.at[i].band ? all.at[i].band : next;
        fill_band(s, &all.at[i]);
    }
    free(all.at);
    for (size_t i = 0; i < s->commits.n; i++) {
        const trace_commit *c = &s->commits.at[i];
        const moment *m = moments_of(&s->index, c->seq);
        if (!m || !is_routine(m) || !routine_is_counted(m))
            continue;
        m->shown_in->fold.first = m->shown_in->fold.last ? m->shown_in->fold.first : c->first;
        m->shown_in->fold.last = c->last;
    }
}

/* ---- what is drawn around them ---- */

/* A message that is drawn needs a place to leave from, even if its sender's moment is routine.
 * Returns a moment without words for that, or NULL. */
static moment *split_off_sends(excerpt *s, moment *m)
{
    moment *sender = NULL;
    message **last = NULL;
    for (message **at = &m->sent, *x; (x = *at);) {
        if (!is_drawn(x->to)) {
            at = &x->next_sent;
            continue;
        }
        if (!sender) {
            sender = sim_arena_take(&s->arena, sizeof *sender);
            *sender = (moment){{x->send, m->head.node},
                               MOMENT_NODE,
                               m->column,
                               x->send->seq,
                               m->at_us,
                               .names = m->names,
                               .after = m->after,
                               .count = 1,
                               .led = m->led,
                               .load.part = LOAD_DRAWN};
            last = &sender->sent;
        }
        *at = x->next_sent;
        *last = x;
        last = &x->next_sent;
        x->next_sent = NULL;
        x->from = sender;
        s->index.of[x->send->seq - s->first] = &sender->head;
    }
    return sender;
}

/* A message whose arrival is routine has no arrow, unless it belongs to an example. */
static void drop_routine_sends(moment *m)
{
    for (message **at = &m->sent, *x; (x = *at);) {
        if (x->to && is_routine(x->to) && x->followed)
            x->to = NULL;
        if (x->to && is_routine(x->to))
            *at = x->next_sent;
        else
            at = &x->next_sent;
    }
}

void routine_keep_state(excerpt *s, const moment *m)
{
    if (m->kind != MOMENT_NODE)
        return;
    s->silent = sim_grow(s->silent, &s->silent_capacity, s->silent_n + 1, sizeof *s->silent);
    s->silent[s->silent_n++] = (silent_change){m->head.node, m->after, true};
}

void routine_fold(excerpt *s)
{
    add_bands(s);
    moment_list out = {0};
    moment waiting = {0};  /* has the lines of the script that have no row yet */
    moment *lowest = NULL; /* of the rows so far */
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        moment *row = m->shown_in ? m->shown_in : m;
        const bool begins_row = row->seq == m->seq;
        if (begins_row && waiting.script) {
            fold_add_script(&waiting, row);
            fold_add_script(row, &waiting);
        }
        lowest = begins_row ? row : lowest;
        if (begins_row || !is_routine(m))
            moments_add(&out, m);
        if (!is_routine(m)) {
            drop_routine_sends(m);
            continue;
        }
        fold_add_script(lowest && lowest->kind == MOMENT_FOLD ? lowest : &waiting, m);
        routine_keep_state(s, m);
        moment *sender = split_off_sends(s, m);
        if (sender)
            moments_add(&out, sender);
    }
    free(s->moments.at);
    s->moments = out;
}

/* ---- writes without an event ---- */

void routine_add_unasked(excerpt *s)
{
    const sim_service_client *c =
        s->outages.service ? sim_service_client_named(s->outages.service, "") : NULL;
    if (!c)
        return;
    moment_list out = {0};
    size_t at = 0;
    uint64_t seq = s->first - 1; /* the last event before the series */
    for (size_t i = 0; i < c->turns_n; i++) {
        const sim_turn *turn = &c->turns[i];
        while (seq <= s->last && seq < s->t->events_n && s->t->events[seq].at_us <= turn->due)
            seq++;
        if (turn->fate != SIM_TURN_NO_LEADER || seq < s->first || seq > s->last)
            continue;
        while (at < s->moments.n && s->moments.at[at]->seq <= seq)
            moments_add(&out, s->moments.at[at++]);
        const moment like = {.head.first = &s->t->events[seq - 1],
                             .seq = seq,
                             .at_us = turn->due,
                             .names = at ? s->moments.at[at - 1]->names : s->names_at_start};
        moment *band = fold_new_line(s, &like, FOLD_ROUTINE);
        band->led = true;
        moment_add_text(s, band, LOOK_TROUBLE, NULL, routine_unasked_words(s, turn));
        moments_add(&out, band);
    }
    while (at < s->moments.n)
        moments_add(&out, s->moments.at[at++]);
    free(s->moments.at);
    s->moments = out;
}
