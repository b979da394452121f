/* routine_bands.c - puts the routine moments into bands; see routine.h.
 *
 * Routine goes on between the rows of an election or of an example.  A band in each of those
 * gaps would tear them apart.  So only a long stretch that no arrow crosses gets a band of its
 * own, and the other stretches count for the next band of their stage, or else for its last.
 * But a request never counts for a band beyond an end of a drawn outage of its load. */
#include "traces/picture/routine.h"

#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/transit.h"

#include <assert.h>
#include <stdlib.h>

enum {
    LONG_STRETCH = 24, /* messages and requests */
    MANY_TURNS = 5,    /* requests that get a band even if it parts an arrow */
};

typedef struct stretch { /* routine moments between two that are drawn */
    size_t first, end;   /* in the list, which may have moments of cycles between them */
    size_t weight;       /* its messages and requests */
    size_t turns;
    uint32_t stage;
    bool is_crossed;
    bool campaigns; /* a role or a term changes in it, which only a band here can explain */
    moment *band;
    moment *above, *below; /* the nearest bands; `above` is of its stage, and may be its own */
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

/* The last event that a drawn arrow from this moment leads to, or 0.  For a request that is
 * served, it is the one that brings its answer. */
static uint64_t end_of_arrows(const moment *m)
{
    uint64_t seq = 0;
    for (const message *x = m->sent; x; x = x->next_sent)
        seq = is_drawn(x->to) && x->to->seq > seq ? x->to->seq : seq;
    for (const load_turn *x = is_drawn(m) ? m->load.turns : NULL; x; x = x->next)
        seq = x->turn->fate == SIM_TURN_SERVED && x->turn->answer > seq ? x->turn->answer : seq;
    return seq;
}

static void find_stretches(const excerpt *s, stretches *out)
{
    uint64_t arrows_until = 0; /* a seq */
    stretch *open = NULL;
    for (size_t i = 0; i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        const uint64_t end = end_of_arrows(m);
        arrows_until = end > arrows_until ? end : arrows_until;
        if (!is_routine(m)) {
            open = m->shown_in ? open : NULL;
            continue;
        }
        if (!open || open->stage != m->load.stage) {
            out->at = sim_grow(out->at, &out->capacity, out->n + 1, sizeof *out->at);
            open = &out->at[out->n++];
            *open = (stretch){
                .first = i, .stage = m->load.stage, .is_crossed = arrows_until > m->seq};
        }
        open->end = i + 1;
        open->weight += m->received || m->load.turns;
        open->turns += m->load.turns != NULL;
        const bool changes = m->effects && m->effects_last->e->kind != SIM_EVENT_SEND;
        open->campaigns |= routine_counts_campaign(m) &&
                           (changes || (!excerpt_is_loaded(s) && m->load.campaign->first == m));
        if (open->turns >= MANY_TURNS) /* its band parts all arrows so far */
            arrows_until = 0;
    }
}

static void add_band(excerpt *s, stretch *x)
{
    x->band = fold_new_line(s, s->moments.at[x->first], FOLD_ROUTINE);
    x->band->fold.until_us = s->moments.at[x->end - 1]->at_us;
    x->band->load.stage = x->stage;
    x->above = x->band;
}

static bool deserves_band(const stretch *x)
{
    return x->campaigns || x->turns >= MANY_TURNS ||
           (x->weight >= LONG_STRETCH && !x->is_crossed);
}

/* What follows the last band of a stage gets another one if it has requests, unless they are
 * too few to part an arrow for.  Under load, a stage with a few messages and no request gets
 * none at all if another follows, unless each message has to be counted. */
static void add_bands_of_stage(excerpt *s, stretch *first, const stretch *end, bool is_last)
{
    stretch *best = NULL; /* of those after the last band */
    size_t weight = 0;
    size_t turns = 0;
    bool has_band = false;
    for (stretch *x = first; x < end; x++) {
        /* A band stands at the last of its requests at which it parts no arrow. */
        if (!best || (x->turns && (!x->is_crossed || best->is_crossed)) ||
            (best->is_crossed && !x->is_crossed))
            best = x;
        weight += x->weight;
        turns += x->turns;
        if (deserves_band(x)) {
            add_band(s, x);
            has_band = true;
            best = NULL;
            weight = turns = 0;
        }
    }
    const bool is_worth_it = turns >= MANY_TURNS || (turns && !best->is_crossed);
    const size_t least = excerpt_is_loaded(s) && !excerpt_counts_messages(s) ? LONG_STRETCH : 1;
    if (best && (is_worth_it || (!has_band && (is_last || turns || weight >= least))))
        add_band(s, best);
    for (ptrdiff_t i = end - first - 1; i > 0; i--)
        first[i - 1].band = first[i - 1].band ? first[i - 1].band : first[i].band;
    for (stretch *x = first + 1; x < end; x++)
        x->band = x->band ? x->band : x[-1].band;
}

/* The requests of the load without a name overlap, so one may begin before the end of an outage
 * and be served after it.  That one may count on either side. */
static void limit_turns_by_outages(excerpt *s, const sim_service_client *c)
{
    uint64_t *ends = sim_arena_take(&s->arena, 2 * (s->outages.n + 1) * sizeof *ends);
    size_t n = 1; /* after a 0, the first and the last event of each drawn outage */
    for (size_t i = 0; i < s->outages.n; i++) {
        const trace_outage *o = &s->outages.at[i];
        if (o->client != c || !o->gap->turns_n || routine_hides_outage(s, o))
            continue;
        const uint64_t asked = routine_turn_seq(&c->turns[o->gap->first_turn]);
        const uint64_t due = trace_events_until(s->t, o->gap->began) + 1;
        ends[n++] = asked && asked < due ? asked : due;
        ends[n++] = o->gap->ended_by ? o->gap->ended_by : UINT64_MAX;
    }
    ends[n] = UINT64_MAX;
    for (size_t i = 0; i < c->turns_n; i++) {
        const sim_turn *turn = &c->turns[i];
        const moment *m = moments_of(&s->index, routine_turn_seq(turn));
        while (ends[1] <= routine_turn_seq(turn))
            ends++;
        for (load_turn *x = m ? m->load.turns : NULL; x; x = x->next) {
            x->from = ends[0];
            x->until = ends[turn->fate == SIM_TURN_SERVED && turn->answer > ends[1] ? 2 : 1];
        }
    }
}

static bool may_count(const moment *band, const moment *m)
{
    const load_turn *x = m->load.turns;
    return band && (!x || (band->load.stage == m->load.stage && band->seq >= x->from &&
                           band->seq < x->until));
}

/* NULL if no band nearby is in its stage and on the right side of the outages. */
static moment *band_for(const stretch *x, const moment *m)
{
    return may_count(x->band, m)    ? x->band
           : may_count(x->above, m) ? x->above
           : may_count(x->below, m) ? x->below
                                    : NULL;
}

/* Gives each stretch its bands, and adds one where a request can count for none of them. */
static void complete_bands(excerpt *s, stretches *all)
{
    moment *below = NULL;
    for (size_t i = all->n; i-- > 0;) {
        stretch *x = &all->at[i];
        x->below = below;
        x->band = x->band ? x->band : below;
        below = x->above ? x->above : below;
    }
    for (size_t i = 0; i < all->n; i++) {
        stretch *x = &all->at[i];
        if (x->above)
            continue;
        x->above = i && x[-1].stage == x->stage ? x[-1].above : NULL;
        bool fits = true;
        for (size_t k = x->first; k < x->end; k++)
            fits &= band_for(x, s->moments.at[k]) != NULL;
        if (!fits)
            add_band(s, x);
    }
}

static void fill_band(excerpt *s, const stretch *x)
{
    assert(x->band); /* the last stage always has one */
    for (size_t i = x->end; i-- > x->first;) {
        moment *m = s->moments.at[i];
        if (!is_routine(m))
            continue;
        moment *band = band_for(x, m);
        band = band ? band : x->band;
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
        while (end < all.n && all.at[end].stage == all.at[first].stage)
            end++;
        add_bands_of_stage(s, &all.at[first], all.at + end, end == all.n);
    }
    for (size_t i = 0; i < routine_loads_n(s); i++)
        limit_turns_by_outages(s, &s->outages.service->clients[i]);
    complete_bands(s, &all);
    for (size_t i = all.n; i-- > 0;)
        fill_band(s, &all.at[i]);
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
        if (!is_drawn(x->to) && !x->followed) {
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
            if (m->effects && m->effects->e->kind == SIM_EVENT_SEND && !m->effects->next)
                sender->effects = sender->effects_last = m->effects; /* "write is on disk" */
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
static void drop_routine_sends(const excerpt *s, moment *m)
{
    for (message **at = &m->sent, *x; (x = *at);) {
        if (x->to && is_routine(x->to) &&
            (x->followed || (!m->load.part && trace_is_sent_into_stall(s->model, x->send))))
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
    SIM_APPEND(s->silent, s->silent_n, s->silent_capacity,
               (silent_change){m->head.node, m->after, true});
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
            drop_routine_sends(s, m);
            continue;
        }
        const bool is_in_lowest =
            lowest && lowest->kind == MOMENT_FOLD &&
            (lowest->fold.kind != FOLD_ROUTINE || lowest->load.stage == m->load.stage);
        fold_add_script(is_in_lowest ? lowest : &waiting, m);
        routine_keep_state(s, m);
        moment *sender = split_off_sends(s, m);
        if (sender) {
            drop_routine_sends(s, sender);
            moments_add(&out, sender);
        }
    }
    free(s->moments.at);
    s->moments = out;
}

/* ---- writes without an event ---- */

/* For the writes of a series after the first `done`, up to the next stage.  *seq is
 * an event before them, and becomes the last such.  Returns their number. */
static uint64_t add_unasked_band(excerpt *s, const sim_turn *series, uint64_t done,
                                 uint64_t *seq, moment_list *bands)
{
    const uint64_t every_us =
        series->intervals > 1 ? (series->ended - series->due) / (series->intervals - 1) : 0;
    const uint64_t due_us = series->due + (done * every_us);
    while (*seq <= s->last && *seq < s->t->events_n && s->t->events[*seq].at_us <= due_us)
        ++*seq;
    if (*seq > s->last)
        return series->intervals - done;
    uint64_t n = series->intervals - done;
    for (uint64_t i = *seq; every_us && i < s->t->events_n; i++) {
        const trace_event *e = &s->t->events[i];
        if (e->at_us > series->ended)
            break;
        if (e->at_us > due_us && (routine_begins_stage(e) || e->kind == SIM_EVENT_SECTION)) {
            n = (e->at_us - due_us + every_us - 1) / every_us;
            break;
        }
    }
    if (*seq < s->first)
        return n;
    moment *band = moment_new_band(s, MOMENT_FOLD, &s->t->events[*seq - 1]);
    band->fold.kind = FOLD_ROUTINE;
    band->at_us = due_us;
    moment_add_text(s, band, LOOK_TROUBLE, NULL,
                    words_join(&s->arena, words_count(&s->arena, n, "write"),
                               routine_period_words(s, due_us, due_us + ((n - 1) * every_us)),
                               ": no leader", NULL));
    moments_add(bands, band);
    return n;
}

void routine_add_unasked(excerpt *s)
{
    const sim_service_client *c = sim_service_client_named(s->outages.service, "");
    if (!c)
        return;
    moment_list bands = {0};
    uint64_t seq = s->first - 1;
    for (const sim_turn *turn = c->turns; turn < c->turns + c->turns_n; turn++)
        for (uint64_t done = 0; turn->fate == SIM_TURN_NO_LEADER && done < turn->intervals;)
            done += add_unasked_band(s, turn, done, &seq, &bands);
    excerpt_insert_bands(s, &bands);
}
