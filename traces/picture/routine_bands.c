/* routine_bands.c - replaces the routine moments of a run under load by bands that count them;
 * see routine.h.
 *
 * A *stretch* is a series of routine moments of one stage between two drawn rows.  Routine goes
 * on between the rows of an election, and a band for each stretch would tear those rows apart:
 *
 *     n1 crashes
 *         2 writes        no band here; they count for the one below
 *     n2 asks for votes
 *         40 writes       ( 42 more writes, … )
 *     n3 asks for votes
 *         3 messages      no band here; the stage has none below, so they count for that above
 *
 * So only some stretches get a band of their own.  The others go into the next band of their
 * stage, or else into its last; if it has none, a band of a later stage hides them.  But a
 * request counts only for a band of its stage.  It also avoids a band beyond an end of a drawn
 * outage of its load, unless it is served beyond that end. */
#include "traces/picture/routine.h"

#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/transit.h"
#include "traces/picture/fold_line.h"

#include <assert.h>
#include <stdlib.h>

enum {
    LONG_STRETCH = 24, /* messages and requests */
    MANY_TURNS = 5,    /* requests that get a band even if it parts an arrow */
};

typedef struct stretch {
    size_t first, end; /* in s->moments, which may have moments of cycles between them */
    size_t weight;     /* its moments that receive a message or begin a request */
    size_t turns;      /* its moments that begin a request */
    uint32_t stage;
    bool is_crossed; /* by a drawn arrow, which a band here would part */
    bool campaigns;  /* a role or a term changes in it, which only a band here can explain */
    /* Each of these bands may be NULL. */
    moment *own;       /* stands at its place */
    moment *preferred; /* takes its moments, as far as it may */
    moment *above;     /* the nearest one above it in its stage */
    moment *below;     /* the nearest one below it in any stage, before add_missing_bands() */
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

/* ---- stretches ---- */

/* The last event that a drawn arrow from this moment leads to, or 0.  For a request that is
 * served, it is the one that brings its answer. */
static uint64_t end_of_arrows(const moment *m)
{
    uint64_t seq = 0;
    for (const message *x = m->sent; x; x = x->next_sent)
        if (is_drawn(x->to))
            seq = sim_max(seq, x->to->seq);
    if (!is_drawn(m))
        return seq;
    for (const load_turn *placed = m->load.turns; placed; placed = placed->next)
        if (placed->turn->fate == SIM_TURN_SERVED)
            seq = sim_max(seq, placed->turn->answer);
    return seq;
}

/* Whether a counted campaign changes a node in this moment.  Without a load, the beginning of
 * one is enough. */
static bool is_step_of_campaign(const excerpt *s, const moment *m)
{
    if (!routine_counts_campaign(m))
        return false;
    const bool changes_node = m->effects && m->effects_last->e->kind != SIM_EVENT_SEND;
    return changes_node || (!excerpt_is_loaded(s) && m->load.campaign->first == m);
}

static void find_stretches(const excerpt *s, stretches *out)
{
    uint64_t arrows_until = 0; /* the seq at which all drawn arrows so far have ended */
    stretch *open = NULL;
    for (size_t i = 0; i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        arrows_until = sim_max(arrows_until, end_of_arrows(m));
        if (is_drawn(m))
            open = NULL;
        if (!is_routine(m))
            continue;
        if (!open || open->stage != m->load.stage) {
            out->at = sim_grow(out->at, &out->capacity, out->n + 1, sizeof *out->at);
            open = &out->at[out->n++];
            *open = (stretch){
                .first = i, .stage = m->load.stage, .is_crossed = arrows_until > m->seq};
        }
        open->end = i + 1;
        if (m->received || m->load.turns)
            open->weight++;
        if (m->load.turns)
            open->turns++;
        open->campaigns |= is_step_of_campaign(s, m);
        if (open->turns >= MANY_TURNS) /* its band parts all arrows so far */
            arrows_until = 0;
    }
}

/* ---- where the bands stand ---- */

static void add_band(excerpt *s, stretch *at)
{
    at->own = fold_new_line(s, s->moments.at[at->first], FOLD_ROUTINE);
    at->own->fold.until_us = s->moments.at[at->end - 1]->at_us;
    at->own->load.stage = at->stage;
    at->preferred = at->own;
}

static bool deserves_band(const stretch *x)
{
    return x->campaigns || x->turns >= MANY_TURNS ||
           (x->weight >= LONG_STRETCH && !x->is_crossed);
}

/* Of two places for a band, one that parts no arrow wins, and else a later one with requests.
 */
static bool is_better_place(const stretch *later, const stretch *earlier)
{
    if (later->is_crossed != earlier->is_crossed)
        return !later->is_crossed;
    return later->turns > 0;
}

typedef struct leftover { /* the stretches of a stage after its last band so far */
    stretch *best_place;  /* NULL: there are none */
    size_t weight, turns;
    bool is_whole_stage;
} leftover;

static bool leftover_needs_band(const excerpt *s, const leftover *rest, bool is_last_stage)
{
    if (!rest->best_place)
        return false;
    if (rest->turns >= MANY_TURNS || (rest->turns && !rest->best_place->is_crossed))
        return true; /* its requests are many, or their band parts no arrow */
    if (!rest->is_whole_stage)
        return false; /* the band above can count it */
    if (is_last_stage || rest->turns)
        return true; /* no band follows, or none of another stage may count its requests */
    /* Under load, a few messages vanish in a later band, unless each has to be counted. */
    const bool may_drop_few = excerpt_is_loaded(s) && !excerpt_counts_messages(s);
    return rest->weight >= (may_drop_few ? LONG_STRETCH : 1);
}

/* Makes each stretch of a stage prefer the next band of that stage, or else its last. */
static void prefer_bands_of_stage(stretch *stage, size_t n)
{
    for (size_t i = n - 1; i > 0; i--)
        if (!stage[i - 1].preferred)
            stage[i - 1].preferred = stage[i].preferred;
    for (size_t i = 1; i < n; i++)
        if (!stage[i].preferred)
            stage[i].preferred = stage[i - 1].preferred;
}

static void add_bands_of_stage(excerpt *s, stretch *stage, size_t n, bool is_last_stage)
{
    leftover rest = {.is_whole_stage = true};
    for (stretch *x = stage; x < stage + n; x++) {
        if (deserves_band(x)) {
            add_band(s, x);
            rest = (leftover){.is_whole_stage = false};
            continue;
        }
        if (!rest.best_place || is_better_place(x, rest.best_place))
            rest.best_place = x;
        rest.weight += x->weight;
        rest.turns += x->turns;
    }
    if (leftover_needs_band(s, &rest, is_last_stage))
        add_band(s, rest.best_place);
    prefer_bands_of_stage(stage, n);
}

/* ---- which band counts a moment ---- */

/* The seqs that divide the requests of this client among the bands: 0, the beginning and the
 * end of each drawn outage, and UINT64_MAX. */
static const uint64_t *outage_borders(excerpt *s, const sim_service_client *c)
{
    uint64_t *borders = sim_arena_take(&s->arena, 2 * (s->outages.n + 1) * sizeof *borders);
    size_t n = 0;
    borders[n++] = 0;
    for (size_t i = 0; i < s->outages.n; i++) {
        const trace_outage *o = &s->outages.at[i];
        if (o->client != c || !o->gap->turns_n || routine_hides_outage(s, o))
            continue;
        const uint64_t asked = routine_turn_seq(&c->turns[o->gap->first_turn]);
        const uint64_t due = trace_events_until(s->t, o->gap->began) + 1;
        borders[n++] = asked ? sim_min(asked, due) : due;
        borders[n++] = o->gap->ended_by ? o->gap->ended_by : UINT64_MAX;
    }
    borders[n] = UINT64_MAX;
    return borders;
}

/* Gives each request the two borders between which its band must stand. */
static void limit_turns_by_outages(excerpt *s, const sim_service_client *c)
{
    const uint64_t *borders = outage_borders(s, c);
    size_t next = 1; /* the first border after the beginning of the request */
    for (const sim_turn *turn = c->turns; turn < c->turns + c->turns_n; turn++) {
        while (borders[next] <= routine_turn_seq(turn))
            next++;
        const moment *m = routine_turn_moment(s, turn);
        if (!m)
            continue;
        /* The requests of the load without a name overlap, so one may begin before a border and
         * be served after it.  That one may count on either side. */
        const bool straddles = turn->fate == SIM_TURN_SERVED && turn->answer > borders[next];
        for (load_turn *placed = m->load.turns; placed; placed = placed->next) {
            placed->from = borders[next - 1];
            placed->until = straddles ? borders[next + 1] : borders[next];
        }
    }
}

/* Any band may take a message.  A request needs one of its stage, between its borders. */
static bool may_count(const moment *band, const moment *m)
{
    const load_turn *request = m->load.turns;
    if (!request)
        return true;
    return band->load.stage == m->load.stage && band->seq >= request->from &&
           band->seq < request->until;
}

static moment *band_at_or_above(const stretch *x)
{
    return x->own ? x->own : x->above;
}

/* The band for a moment of this stretch, or NULL if none nearby may count it. */
static moment *band_for(const stretch *x, const moment *m)
{
    moment *const choices[] = {x->preferred, band_at_or_above(x), x->below};
    for (size_t i = 0; i < sizeof choices / sizeof(moment *); i++)
        if (choices[i] && may_count(choices[i], m))
            return choices[i];
    return NULL;
}

/* A stretch whose stage has no band prefers the one below. */
static void find_bands_below(stretches *all)
{
    moment *below = NULL;
    for (size_t i = all->n; i-- > 0;) {
        stretch *x = &all->at[i];
        x->below = below;
        if (!x->preferred)
            x->preferred = below;
        if (x->own)
            below = x->own;
    }
}

static bool all_moments_have_band(const excerpt *s, const stretch *x)
{
    for (size_t i = x->first; i < x->end; i++)
        if (!band_for(x, s->moments.at[i]))
            return false;
    return true;
}

/* Gives a stretch without a band its own, if one of its requests can count for none nearby.  It
 * sets `above` on the way, because a new band may serve the next stretch too. */
static void add_missing_bands(excerpt *s, stretches *all)
{
    for (size_t i = 0; i < all->n; i++) {
        stretch *x = &all->at[i];
        if (i > 0 && x[-1].stage == x->stage)
            x->above = band_at_or_above(&x[-1]);
        if (!x->own && !all_moments_have_band(s, x))
            add_band(s, x);
    }
}

/* Puts the moments of a stretch at the front of their bands' lists, the last one first. */
static void fold_stretch(excerpt *s, const stretch *x)
{
    assert(x->preferred); /* the last stage always has a band */
    for (size_t i = x->end; i-- > x->first;) {
        moment *m = s->moments.at[i];
        if (!is_routine(m))
            continue;
        moment *band = band_for(x, m);
        if (!band)
            band = x->preferred;
        m->shown_in = band;
        m->next_folded = band->fold.routine;
        band->fold.routine = m;
        band->led |= m->led;
        for (const load_turn *placed = m->load.turns; placed; placed = placed->next)
            if (!band->fold.earliest || placed->turn->due < band->fold.earliest->due)
                band->fold.earliest = placed->turn;
    }
}

/* Tells each band the range of indexes that its counted moments are the first to commit. */
static void find_committed_ranges(const excerpt *s)
{
    for (size_t i = 0; i < s->commits.n; i++) {
        const trace_commit *commit = &s->commits.at[i];
        const moment *m = moments_of(&s->index, commit->seq);
        if (!m || !is_routine(m) || !routine_is_counted(m))
            continue;
        moment *band = m->shown_in;
        if (!band->fold.last)
            band->fold.first = commit->first;
        band->fold.last = commit->last;
    }
}

/* Makes the bands, and sets `shown_in` in each routine moment. */
static void assign_bands(excerpt *s)
{
    stretches all = {0};
    find_stretches(s, &all);
    for (size_t first = 0, end = 0; first < all.n; first = end) {
        while (end < all.n && all.at[end].stage == all.at[first].stage)
            end++;
        add_bands_of_stage(s, &all.at[first], end - first, /*is_last_stage=*/end == all.n);
    }
    for (size_t i = 0; i < routine_loads_n(s); i++)
        limit_turns_by_outages(s, &s->outages.service->clients[i]);
    find_bands_below(&all);
    add_missing_bands(s, &all);
    for (size_t i = all.n; i-- > 0;)
        fold_stretch(s, &all.at[i]);
    free(all.at);
    find_committed_ranges(s);
}

/* ---- what is drawn around them ---- */

/* A moment of the same node as `m`, in which it only sends. */
static moment *new_sender(excerpt *s, const moment *m, const trace_event *send)
{
    moment *sender = sim_arena_take(&s->arena, sizeof *sender);
    *sender = (moment){.head = {send, m->head.node},
                       .kind = MOMENT_NODE,
                       .column = m->column,
                       .seq = send->seq,
                       .at_us = m->at_us,
                       .names = m->names,
                       .after = m->after,
                       .count = 1,
                       .led = m->led,
                       .load.part = LOAD_DRAWN};
    if (m->effects && m->effects->e->kind == SIM_EVENT_SEND && !m->effects->next)
        sender->effects = sender->effects_last = m->effects; /* "write is on disk" */
    return sender;
}

/* A message that is drawn needs a place to leave from, even if its sender's moment is routine.
 * This moves such messages to a new moment, and returns that, or NULL if there are none. */
static moment *split_off_sends(excerpt *s, moment *m)
{
    moment *sender = NULL;
    message **end_of_moved = NULL;
    for (message **link = &m->sent; *link;) {
        message *x = *link;
        if (!is_drawn(x->to) && !x->followed) {
            link = &x->next_sent;
            continue;
        }
        if (!sender) {
            sender = new_sender(s, m, x->send);
            end_of_moved = &sender->sent;
        }
        *link = x->next_sent;
        *end_of_moved = x;
        end_of_moved = &x->next_sent;
        x->next_sent = NULL;
        x->from = sender;
        s->index.of[x->send->seq - s->first] = &sender->head;
    }
    return sender;
}

/* A message whose arrival is routine has no arrow.  But it stays, as if it never arrived, if it
 * is followed, or is sent into a stalled connection where no load runs. */
static void drop_routine_sends(const excerpt *s, moment *m)
{
    for (message **link = &m->sent; *link;) {
        message *x = *link;
        if (!x->to || !is_routine(x->to)) {
            link = &x->next_sent;
        } else if (x->followed ||
                   (m->load.part == LOAD_NONE && trace_is_sent_into_stall(s->model, x->send))) {
            x->to = NULL;
            link = &x->next_sent;
        } else {
            *link = x->next_sent;
        }
    }
}

void routine_keep_state(excerpt *s, const moment *m)
{
    if (m->kind != MOMENT_NODE)
        return;
    SIM_APPEND(s->silent, s->silent_n, s->silent_capacity,
               (silent_change){m->head.node, m->after, .is_folded = true});
}

/* Whether this row is a band beside which the script's lines of a routine moment may stand. */
static bool may_take_script(const moment *row, const moment *m)
{
    return row && row->kind == MOMENT_FOLD &&
           (row->fold.kind != FOLD_ROUTINE || row->load.stage == m->load.stage);
}

/* Of the routine moments, only the one at which a band stands stays in the list, and stands for
 * that band.  The script's lines of them all go to the band directly above, or else to the next
 * row. */
void routine_fold(excerpt *s)
{
    assign_bands(s);
    moment_list out = {0};
    moment waiting = {0}; /* only holds the script's lines that have no row yet */
    moment *latest_row = NULL;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        moment *row = m->shown_in ? m->shown_in : m;
        const bool begins_row = row->seq == m->seq;
        if (begins_row) {
            fold_prepend_script(row, &waiting);
            latest_row = row;
        }
        if (begins_row || !is_routine(m))
            moments_add(&out, m);
        if (!is_routine(m)) {
            drop_routine_sends(s, m);
            continue;
        }
        fold_add_script(may_take_script(latest_row, m) ? latest_row : &waiting, m);
        routine_keep_state(s, m);
        moment *sender = split_off_sends(s, m);
        if (sender) {
            drop_routine_sends(s, sender);
            moments_add(&out, sender);
        }
    }
    fold_prepend_script(&s->trailing, &waiting);
    free(s->moments.at);
    s->moments = out;
}
