/* load_lifelines.c - turns the drawn requests of clients into arrows to and from their
 * lifelines.
 *
 *     before                          after
 *     alice   n1                      alice          n1
 *       |     | client asks: add 1      o---add 1--->|      a new moment, from which it leaves
 *       |     | client told: 7          |            |
 *       o     |                         o<--ok: 7----|      the client's event gets the answer
 *
 * New moments stand for the ends of arrows that have no event in the trace.  They are collected
 * first, and merged into the section's list at the end.  A *call* is such an arrow: a request
 * or its answer.  Two kinds of clients have them: named loads, and the clients of the script in
 * a figure (figure.h) or a section that loses an answer. */
#include "traces/picture/load_lifelines.h"

#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/requests/attempts.h"
#include "traces/picture/diagram.h"
#include "traces/picture/figure.h"
#include "traces/picture/fold_line.h"
#include "traces/picture/routine.h"

#include <assert.h>
#include <stdlib.h>

/* ---- new moments ---- */

typedef struct insertion {
    uint64_t follows; /* the seq of the event after which it stands */
    size_t order;     /* in which it was made; it decides among those at one place */
    moment *m;
} insertion;

typedef struct drawing {
    excerpt *s;
    insertion *added; /* of all clients */
    size_t added_n, added_capacity;
    /* The rest is about the request that is being drawn. */
    const char *name;                 /* of its client */
    int32_t column;                   /* of its client */
    const sim_service_client *client; /* these two are NULL unless that is a load */
    const sim_turn *turn;
} drawing;

static bool is_drawn(const moment *m)
{
    return m && !m->shown_in;
}

static moment *drawn_moment(const excerpt *s, const trace_event *e)
{
    moment *m = e ? moments_of(&s->index, e->seq) : NULL;
    return is_drawn(m) ? m : NULL;
}

/* A new moment with the seq and the time of `like`.  A MOMENT_LOAD stands on the client's
 * lifeline, and a MOMENT_LOSS on that of `like`. */
static moment *insert(drawing *d, moment_kind kind, const moment *like, uint64_t follows)
{
    moment *m = sim_arena_take(&d->s->arena, sizeof *m);
    *m = (moment){.head.first = like->head.first,
                  .kind = kind,
                  .column = kind == MOMENT_LOAD ? d->column : like->column,
                  .seq = like->seq,
                  .at_us = like->at_us,
                  .names = like->names,
                  .count = 1,
                  .led = like->led};
    d->added = sim_grow(d->added, &d->added_capacity, d->added_n + 1, sizeof *d->added);
    d->added[d->added_n] = (insertion){follows, d->added_n, m};
    d->added_n++;
    return m;
}

static moment *insert_before(drawing *d, moment_kind kind, const moment *next)
{
    return insert(d, kind, next, next->seq - 1);
}

static moment *insert_after(drawing *d, moment_kind kind, const moment *like, uint64_t seq)
{
    moment *m = insert(d, kind, like, seq);
    m->seq = seq;
    return m;
}

/* The moment in which the load sends the request that `arrival` shows, or NULL if that was
 * before this picture begins. */
static moment *insert_departure(drawing *d, const moment *arrival)
{
    const uint64_t sent_us = d->turn->due;
    if (sent_us >= arrival->at_us)
        return insert_before(d, MOMENT_LOAD, arrival);
    const uint64_t previous = trace_events_until(d->s->t, sent_us);
    if (previous < d->s->first)
        return NULL;
    moment *m = insert_after(d, MOMENT_LOAD, arrival, previous);
    m->at_us = sent_us;
    return m;
}

static int by_place(const void *one, const void *other)
{
    const insertion *a = one;
    const insertion *b = other;
    if (a->follows != b->follows)
        return SIM_COMPARE(a->follows, b->follows);
    return SIM_COMPARE(a->order, b->order);
}

/* Whether it stands for an event of a client that has got neither an arrow nor words. */
static bool is_unused(const moment *m)
{
    return m->kind == MOMENT_LOAD && !m->received && !m->text;
}

/* Merges the new moments into the section's list, and takes its unused moments out.
 *
 * A line of the script stands beside the first row after it.  So a new moment takes the earlier
 * lines of the row below it, and an unused moment leaves its lines to the next drawn one. */
static void merge_insertions(drawing *d)
{
    excerpt *s = d->s;
    SIM_SORT(d->added, d->added_n, by_place);
    moment_list out = {0};
    moment waiting = {0}; /* only holds the script's lines that have no row yet */
    size_t next = 0;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        const bool stands_for_band = m->shown_in && m->shown_in->seq == m->seq;
        for (; next < d->added_n && d->added[next].follows < m->seq; next++) {
            moment *added = d->added[next].m;
            fold_add_script(added, &waiting);
            fold_take_earlier_script(added, stands_for_band ? m->shown_in : m);
            moments_add(&out, added);
        }
        if (is_drawn(m) && is_unused(m)) { /* it is taken out */
            fold_add_script(&waiting, m);
            continue;
        }
        if (is_drawn(m))
            fold_prepend_script(m, &waiting);
        else if (is_unused(m) || waiting.script) /* later lines must not pass waiting ones */
            fold_add_script(&waiting, m);
        moments_add(&out, m);
    }
    for (; next < d->added_n; next++)
        moments_add(&out, d->added[next].m);
    fold_prepend_script(&s->trailing, &waiting);
    free(s->moments.at);
    s->moments = out;
}

/* ---- arrows ---- */

/* "alice: add 1" in a column that several clients share, and else just the words. */
static const char *with_name(const drawing *d, const char *words)
{
    return strcmp(load_lifelines_name(d->s, d->column), d->name) == 0
               ? words
               : words_join(&d->s->arena, d->name, ": ", words, NULL);
}

/* Adds the arrow of a call, for which `e` is the event.  `from` is NULL if this picture does
 * not show the sending. */
static void connect(drawing *d, load_call call, const trace_event *e, moment *from, moment *to)
{
    excerpt *s = d->s;
    load_call *kept = sim_arena_take(&s->arena, sizeof *kept);
    message *x = sim_arena_take(&s->arena, sizeof *x);
    *kept = call;
    kept->load = d->name;
    kept->column = d->column;
    kept->words = with_name(d, call.is_answer ? call.words : quoted_words(s, call.words));
    *x = (message){.send = e, .view = s->view, .from = from, .to = to, .call = kept};
    if (from) {
        x->next_sent = from->sent;
        from->sent = x;
    }
    assert(!to->received);
    to->received = to->received_last = x;
}

/* `add 1`.  A request that reaches no node has no event, so another one of its load tells. */
static const char *request_words(const drawing *d, const trace_attempt *a)
{
    if (a->request)
        return a->request->as->request.command;
    for (size_t i = 0; i < d->client->turns_n; i++) {
        const sim_turn *other = &d->client->turns[i];
        const trace_event *request = trace_event_numbered(d->s->t, other->request);
        if (request && other->command == d->turn->command)
            return request->as->request.command;
    }
    return d->client->reads ? "read" : "write";
}

/* "ok: 7", or "ok" */
static const char *success_words(excerpt *s, const char *answer)
{
    answer = quoted_words(s, trace_or_empty(answer));
    const bool says_more = *answer && !(s->shows_clients && strcmp(answer, "ok") == 0);
    return words_join(&s->arena, "ok", says_more ? ": " : NULL, answer, NULL);
}

/* The arrow with which a node answers. */
static load_call answer_call(excerpt *s, sim_id node, const trace_event *response)
{
    load_call call = {
        .node = node, .is_answer = true, .look = LOOK_TROUBLE, .sent_us = response->at_us};
    if (response->kind != SIM_EVENT_RESPONSE) {
        call.words = "outcome unknown";
        return call;
    }
    const sim_event_data *as = response->as;
    const sim_status status = as->request.status;
    const trace_event *cause = trace_event_numbered(s->t, response->cause);
    if (status == SIM_STATUS_OK) {
        call.words = success_words(s, as->request.answer);
        call.look = LOOK_CLIENT;
    } else if (status == SIM_STATUS_REDIRECT && as->request.leader) {
        call.words =
            words_join(&s->arena, "redirect to ", s->t->names[as->request.leader], NULL);
    } else if (status == SIM_STATUS_TIMEOUT && cause && cause->kind == SIM_EVENT_CRASH) {
        call.words = "connection lost"; /* a node that is down gives no answer */
        call.reason = "outcome unknown";
    } else if (status == SIM_STATUS_TIMEOUT) {
        call.words = "outcome unknown";
    } else {
        const bool has_entry = as->request.point.index != 0;
        const char *answer = quoted_words(s, trace_or_empty(as->request.answer));
        call.words = has_entry ? "failed" : "refused";
        call.reason = *answer ? answer : NULL;
    }
    return call;
}

static const char *for_request_words(excerpt *s, const char *command)
{
    return words_join(&s->arena, "for ", quoted_words(s, command), NULL);
}

/* Turns a moment into the place at which a call is lost, or stays on its way. */
static void make_loss(moment *m, int32_t column, const char *reason)
{
    m->kind = MOMENT_LOSS;
    m->column = column;
    m->reason = reason;
}

/* ---- named loads ---- */

/* Why an attempt has reached no node. */
static const char *unreached_words(const trace_attempt *a)
{
    if (a->fate == TRACE_ATTEMPT_NODE_DOWN)
        return "node is down";
    if (a->fate == TRACE_ATTEMPT_REQUEST_LOST)
        return "lost on a lossy link";
    return a->fate == TRACE_ATTEMPT_REQUEST_CUT ? "lost at a cut" : "no answer";
}

/* Draws the way of an attempt to its node.  The first attempt leaves when its request is due. A
 * later one leaves from `redirect`, the moment in which the client was sent on, if that is
 * drawn.
 */
static void draw_request(drawing *d, const trace_attempt *a, moment *redirect, bool is_first)
{
    excerpt *s = d->s;
    /* An attempt that reaches no node has only the client's event that ends it. */
    const trace_event *e = a->request ? a->request : a->end;
    moment *arrival = drawn_moment(s, e);
    if (!arrival || (a->request && arrival->received))
        return;
    if (!a->request && a->fate == TRACE_ATTEMPT_UNANSWERED) { /* the timeout keeps its moment */
        arrival = insert_before(d, MOMENT_LOSS, arrival);
        arrival->in_flight = true;
    }
    load_call call = {.node = a->node, .words = request_words(d, a), .look = LOOK_CLIENT};
    moment *from = redirect;
    if (is_first) {
        from = insert_departure(d, arrival);
        call.sent_us = d->turn->due;
    }
    if (from)
        call.sent_us = from->at_us;
    if (!a->request)
        make_loss(arrival, s->column_of[a->node], unreached_words(a));
    connect(d, call, e, from, arrival);
}

static bool answer_arrives(const drawing *d, const trace_attempt *a)
{
    if (a->fate == TRACE_ATTEMPT_ANSWERED)
        return true;
    /* A violation can end the run in the instant in which a client gets its answer. */
    return !d->turn->answer && !a->end && !request_record_of(d->s->model, a->request)->miss;
}

/* Draws the answer to an attempt.  Returns the client's moment, if it gets the answer on this
 * picture, and else NULL. */
static moment *draw_response(drawing *d, const trace_attempt *a)
{
    excerpt *s = d->s;
    moment *from = drawn_moment(s, a->response);
    if (from && (from->kind != MOMENT_NODE || from->head.node != a->node))
        from = NULL;
    moment *to = drawn_moment(s, a->end);
    if (!a->response || (!from && !to))
        return NULL;
    const bool arrives = answer_arrives(d, a);
    if (to) {
        if (!arrives)
            make_loss(to, d->column, "lost at a cut");
    } else if (arrives && !a->end) { /* the trace does not say when a redirect arrives */
        to = insert_after(d, MOMENT_LOAD, from, a->response->seq);
    } else { /* no arrival is drawn, so the arrow ends beside its node */
        to = insert_after(d, MOMENT_LOSS, from, a->response->seq);
        to->near = to->in_flight = true;
        to->reason = !a->end && d->turn->answer ? "too late" : "in flight";
    }
    load_call call = answer_call(s, a->node, a->response);
    if (s->is_figure && a->request && a->request->seq < s->first)
        call.request = for_request_words(s, request_words(d, a));
    connect(d, call, a->response, from, to);
    return to->kind == MOMENT_LOAD ? to : NULL;
}

/* The outage that the success of this request ends, or NULL.  *cursor moves through s->outages,
 * so a client's requests must come in order. */
static const trace_outage *advance_to_ended_outage(const drawing *d, size_t *cursor)
{
    const trace_outages *all = &d->s->outages;
    const uint64_t answer = d->turn->answer;
    if (!answer)
        return NULL;
    for (; *cursor < all->n; ++*cursor) {
        const trace_outage *o = &all->at[*cursor];
        const bool has_ended_before = o->gap->ended_by && o->gap->ended_by < answer;
        if (o->client == d->client && !has_ended_before)
            return o->gap->is_served && o->gap->ended_by == answer ? o : NULL;
    }
    return NULL;
}

static const char *after_words(excerpt *s, uint64_t us)
{
    return words_join(&s->arena, "after ", words_ms(&s->arena, us), NULL);
}

/* Says at the client that its request "times out", or that its "outage of 900 ms ends". */
static void draw_end(drawing *d, const trace_outage *ended)
{
    excerpt *s = d->s;
    moment *m = drawn_moment(s, trace_event_numbered(s->t, d->turn->answer));
    if (!m || m->kind != MOMENT_LOAD)
        return;
    if (trace_turn_timeout(s->t, d->turn)) {
        m->gives_up = true;
        moment_add_text(s, m, LOOK_TROUBLE, NULL, with_name(d, "times out"));
        if (!s->hides_time)
            moment_add_text(s, m, LOOK_DIM, NULL,
                            after_words(s, d->turn->ended - d->turn->due));
    } else if (ended) {
        const char *length = words_join(&s->arena, " of ",
                                        words_ms(&s->arena, sim_gap_length(ended->gap)), NULL);
        moment_add_text(s, m, LOOK_DIM, NULL,
                        with_name(d, words_join(&s->arena, "outage",
                                                s->hides_time ? "" : length, " ends", NULL)));
    }
}

static void draw_attempts(drawing *d)
{
    excerpt *s = d->s;
    moment *redirect = NULL;
    bool is_first = true;
    for (trace_attempt a = {0}; trace_next_attempt(s->model, d->client, d->turn, &a);) {
        if (s->column_of[a.node] == EVERYWHERE) { /* its node is not on the picture */
            redirect = NULL;
        } else {
            draw_request(d, &a, redirect, is_first);
            redirect = draw_response(d, &a);
        }
        is_first = false;
    }
}

static bool begins_outage(const excerpt *s, const sim_turn *turn)
{
    for (const trace_outage *o = s->outages.at; o < s->outages.at + s->outages.n; o++)
        if (o->gap->turns_n && &o->client->turns[o->gap->first_turn] == turn)
            return true;
    return false;
}

static bool is_turn_drawn(const excerpt *s, const sim_turn *turn)
{
    if (turn->answer && turn->ended < s->t->events[s->first - 1].at_us)
        return false; /* it was over before the section */
    const uint64_t first = routine_turn_seq(turn);
    const bool begins_here = first >= s->first && first <= s->last;
    if (begins_here) {
        /* If a band counts it, it has no arrows even where its answer is drawn. */
        const moment *m = moments_of(&s->index, first);
        return !m || is_drawn(m);
    }
    if (first && first < s->first) /* it has begun before this picture */
        return !s->has_routine || is_drawn(moments_of(&s->index, turn->answer));
    /* It has no event yet, but may be on its way.  Among bands, only one that never gets an
     * event and begins an outage is drawn. */
    const bool has_left =
        routine_turn_is_request(turn) && turn->due <= s->t->events[s->last - 1].at_us;
    return has_left && (!s->has_routine || (!first && begins_outage(s, turn)));
}

static void draw_load(drawing *d, const sim_service_client *client)
{
    d->client = client;
    d->name = client->name;
    d->column = load_lifelines_column(d->s, client);
    if (d->column == EVERYWHERE)
        return;
    size_t outage_cursor = 0;
    for (size_t i = 0; i < client->turns_n; i++) {
        d->turn = &client->turns[i];
        if (!is_turn_drawn(d->s, d->turn))
            continue;
        draw_attempts(d);
        const trace_outage *ended = advance_to_ended_outage(d, &outage_cursor);
        draw_end(d, ended);
    }
}

/* ---- the clients of a figure ---- */

/* The moment in which the client has got the redirect that this attempt follows, or NULL. */
static moment *find_redirect(const drawing *d, const trace_event *request)
{
    for (size_t i = d->added_n; i-- > 0 && d->added[i].m->at_us == request->at_us;) {
        const message *x = d->added[i].m->received;
        if (x && x->send->kind != SIM_EVENT_NOTE && x->send->seq == request->cause &&
            x->send->as->request.id == request->as->request.id)
            return d->added[i].m;
    }
    return NULL;
}

static void draw_figure_request(drawing *d, moment *m, const trace_event *request)
{
    const excerpt *s = d->s;
    moment *from = find_redirect(d, request);
    if (!from)
        from = insert_before(d, MOMENT_LOAD, m);
    const bool was_down = m->after.down && m->after.seq <= request->seq + 1;
    if (was_down)
        make_loss(m, m->column, "node is down");
    const load_call call = {.node = request->node_id,
                            .words = figure_command_of(s, request),
                            .reason = request_remark(s->t, request),
                            .look = LOOK_CLIENT,
                            .sent_us = request->at_us};
    connect(d, call, request, from, m);
}

/* "for add 1" if the reader cannot tell which request gets this answer, and else NULL. */
static const char *doubtful_request_words(excerpt *s, const trace_event *answer)
{
    if (!figure_answer_is_in_doubt(s, answer))
        return NULL;
    return for_request_words(s, figure_command_of(s, answer));
}

static void draw_figure_answer(drawing *d, moment *m, const trace_event *response)
{
    excerpt *s = d->s;
    moment *to = insert_after(d, MOMENT_LOAD, m, response->seq);
    to->at_us = response->at_us;
    to->head.first = response;
    load_call call = answer_call(s, response->node_id, response);
    call.request = doubtful_request_words(s, response);
    /* The gaps leave out the short waits, so they do not add up to this. */
    const uint64_t us =
        response->at_us - request_record_of(s->model, response)->first_attempt->at_us;
    if (s->has_flowing_time && !s->hides_time && us >= SILENCE_US)
        call.after = after_words(s, us);
    connect(d, call, response, m, to);
}

/* A trace records it as a NOTE if the script loses the answer to a client. */
static void draw_lost_answer(drawing *d, moment *m, const trace_event *note)
{
    moment *to = insert_after(d, MOMENT_LOAD, m, note->seq);
    to->at_us = note->at_us;
    to->head.first = note;
    make_loss(to, d->column, "lost");
    connect(d,
            (load_call){.node = note->node_id,
                        .is_answer = true,
                        .words = success_words(d->s, note->as->text.answer),
                        .request = doubtful_request_words(d->s, note),
                        .look = LOOK_CLIENT,
                        .sent_us = note->at_us},
            note, m, to);
}

/* Folding has kept all their moments. */
static void draw_figure_clients(drawing *d)
{
    excerpt *s = d->s;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        for (const effect *x = m->effects; x; x = x->next) {
            d->name = figure_client_of(s, x->e);
            if (!d->name)
                continue;
            d->column = load_lifelines_script_column(s, d->name);
            if (x->e->kind == SIM_EVENT_REQUEST)
                draw_figure_request(d, m, x->e);
            else if (x->e->kind == SIM_EVENT_NOTE)
                draw_lost_answer(d, m, x->e);
            else if (m->kind == MOMENT_NODE) /* else the request has not arrived */
                draw_figure_answer(d, m, x->e);
        }
    }
}

/* ---- all clients ---- */

/* Removes the effects of the clients that have a lifeline, such as "client asks: add 1". */
static void remove_client_effects(excerpt *s, moment *m)
{
    m->effects_last = NULL;
    for (effect **link = &m->effects; *link;) {
        effect *x = *link;
        const trace_event *load = excerpt_load_of(s, x->e);
        const bool is_of_named_load = load && load->as->command.load;
        if (is_of_named_load || figure_client_of(s, x->e)) {
            *link = x->next;
        } else {
            m->effects_last = x;
            link = &x->next;
        }
    }
}

void load_lifelines_add_arrows(excerpt *s)
{
    if (!excerpt_has_clients(s))
        return;
    drawing d = {.s = s};
    if (s->shows_clients)
        draw_figure_clients(&d);
    for (size_t i = 0; i < routine_loads_n(s); i++)
        draw_load(&d, &s->outages.service->clients[i]);
    for (size_t i = 0; i < s->moments.n; i++)
        remove_client_effects(s, s->moments.at[i]);
    merge_insertions(&d);
    free(d.added);
}

int32_t load_lifelines_waiting_column(excerpt *s, const trace_event *request)
{
    for (size_t i = 0; i < routine_loads_n(s); i++) {
        const sim_service_client *c = &s->outages.service->clients[i];
        const sim_turn *latest = NULL; /* that has begun by this event */
        for (const sim_turn *turn = c->turns; turn < c->turns + c->turns_n; turn++)
            if (turn->request && turn->request <= request->seq)
                latest = turn;
        if (!latest || latest->command != excerpt_load_of(s, request)->seq)
            continue;
        if (!latest->answer || latest->answer > s->last)
            return load_lifelines_column(s, c);
    }
    return EVERYWHERE;
}
