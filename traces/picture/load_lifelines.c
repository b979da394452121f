/* load_lifelines.c - see load_lifelines.h. */
#include "traces/picture/load_lifelines.h"

#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/requests/attempts.h"
#include "traces/picture/diagram.h"
#include "traces/picture/figure.h"
#include "traces/picture/routine.h"

#include <assert.h>
#include <stdlib.h>

/* ---- new moments ---- */

typedef struct insertion {
    uint64_t place; /* twice a seq, and one less or one more: before or after that event */
    size_t order;
    moment *m;
} insertion;

typedef struct drawing { /* of one request */
    excerpt *s;
    insertion *added;
    size_t added_n, added_capacity;
    const char *name;                 /* of its client */
    const sim_service_client *client; /* these two are NULL unless that is a load */
    const sim_turn *turn;
    int32_t column;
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

static moment *insert(drawing *d, moment_kind kind, const moment *like, uint64_t place)
{
    moment *m = sim_arena_take(&d->s->arena, sizeof *m);
    *m = (moment){.head.first = like->head.first,
                  .kind = kind,
                  .column = kind == MOMENT_LOAD ? d->column : like->column,
                  .seq = (place + (place < 2 * like->seq)) / 2,
                  .at_us = like->at_us,
                  .names = like->names,
                  .count = 1,
                  .led = like->led};
    d->added = sim_grow(d->added, &d->added_capacity, d->added_n + 1, sizeof *d->added);
    d->added[d->added_n] = (insertion){place, d->added_n, m};
    d->added_n++;
    return m;
}

/* The moment in which the client sends the request that `arrival` shows. */
static moment *insert_departure(drawing *d, moment *arrival)
{
    const excerpt *s = d->s;
    const uint64_t before = trace_events_until(s->t, d->turn->due);
    if (d->turn->due < arrival->at_us && before < s->first)
        return NULL; /* in an earlier section */
    if (d->turn->due < arrival->at_us) {
        moment *m = insert(d, MOMENT_LOAD, arrival, (2 * before) + 1);
        m->seq = before;
        m->at_us = d->turn->due;
        return m;
    }
    return insert(d, MOMENT_LOAD, arrival, (2 * arrival->seq) - 1);
}

static int by_place(const void *one, const void *other)
{
    const insertion *a = one;
    const insertion *b = other;
    if (a->place != b->place)
        return a->place < b->place ? -1 : 1;
    return (a->order > b->order) - (a->order < b->order);
}

/* The lines of the script wait for the first moment after them, which may be a new one. */
static void take_earlier_lines(moment *to, moment *from)
{
    script_line **end = &from->script;
    while (*end && (*end)->e->seq <= to->seq)
        end = &(*end)->next;
    script_line *later = *end;
    *end = NULL;
    fold_add_script(to, from);
    from->script = later;
}

/* An event of a client that has got nothing to show leaves its script to the next moment. */
static void merge_insertions(drawing *d)
{
    excerpt *s = d->s;
    SIM_SORT(d->added, d->added_n, by_place);
    moment_list out = {0};
    moment waiting = {0};
    size_t at = 0;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        for (; at < d->added_n && d->added[at].place < 2 * m->seq; at++) {
            fold_add_script(d->added[at].m, &waiting);
            take_earlier_lines(d->added[at].m,
                               m->shown_in && m->shown_in->seq == m->seq ? m->shown_in : m);
            moments_add(&out, d->added[at].m);
        }
        if (waiting.script || (m->kind == MOMENT_LOAD && !m->received && !m->text))
            fold_add_script(&waiting, m);
        if (m->kind == MOMENT_LOAD && !m->received && !m->text && !m->shown_in)
            continue;
        if (!m->shown_in)
            fold_add_script(m, &waiting);
        moments_add(&out, m);
    }
    for (; at < d->added_n; at++)
        moments_add(&out, d->added[at].m);
    free(s->moments.at);
    s->moments = out;
}

/* ---- arrows ---- */

static const char *with_name(const drawing *d, const char *words)
{
    return strcmp(load_lifelines_name(d->s, d->column), d->name) == 0
               ? words
               : words_join(&d->s->arena, d->name, ": ", words, NULL);
}

/* `from` is NULL if this picture does not show the sending. */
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
    const trace_event *request = a->request;
    for (size_t i = 0; !request && i < d->client->turns_n; i++)
        if (d->client->turns[i].command == d->turn->command)
            request = trace_event_numbered(d->s->t, d->client->turns[i].request);
    return request ? request->as->request.command : d->client->reads ? "read" : "write";
}

static const char *success_words(excerpt *s, const char *answer)
{
    answer = quoted_words(s, trace_or_empty(answer));
    const bool says_more = *answer && !(s->shows_clients && strcmp(answer, "ok") == 0);
    return words_join(&s->arena, "ok", says_more ? ": " : NULL, answer, NULL);
}

static load_call answer_call(excerpt *s, const trace_attempt *a)
{
    const sim_event_data *as = a->response->as;
    load_call call = {.node = a->node, .is_answer = true, .sent_us = a->response->at_us};
    if (a->response->kind != SIM_EVENT_RESPONSE) {
        call.words = "outcome unknown";
        call.look = LOOK_TROUBLE;
        return call;
    }
    const char *answer = quoted_words(s, trace_or_empty(as->request.answer));
    call.look = as->request.status == SIM_STATUS_OK ? LOOK_CLIENT : LOOK_TROUBLE;
    if (as->request.status == SIM_STATUS_OK) {
        call.words = success_words(s, as->request.answer);
    } else if (as->request.status == SIM_STATUS_REDIRECT && as->request.leader) {
        call.words =
            words_join(&s->arena, "redirect to ", s->t->names[as->request.leader], NULL);
    } else {
        call.words = as->request.status == SIM_STATUS_TIMEOUT ? "outcome unknown"
                     : as->request.point.index                ? "failed"
                                                              : "refused";
        call.reason = *answer && as->request.status != SIM_STATUS_TIMEOUT ? answer : NULL;
    }
    const trace_event *cause = trace_event_numbered(s->t, a->response->cause);
    if (as->request.status == SIM_STATUS_TIMEOUT && cause && cause->kind == SIM_EVENT_CRASH) {
        call.words = "connection lost"; /* a node that is down gives no answer */
        call.reason = "outcome unknown";
    }
    return call;
}

static const char *for_request_words(excerpt *s, const char *command)
{
    return words_join(&s->arena, "for ", quoted_words(s, command), NULL);
}

/* The moment of the client's event becomes the place at which a call is lost. */
static void make_loss(moment *m, int32_t column, const char *reason)
{
    m->kind = MOMENT_LOSS;
    m->column = column;
    m->reason = reason;
}

static void draw_request(drawing *d, const trace_attempt *a, moment *redirected, bool is_first)
{
    excerpt *s = d->s;
    moment *arrival = drawn_moment(s, a->request ? a->request : a->end);
    if (!arrival || (a->request && arrival->received))
        return;
    if (a->fate == TRACE_ATTEMPT_UNANSWERED && !a->request) { /* `end` is the timeout */
        arrival = insert(d, MOMENT_LOSS, arrival, (2 * arrival->seq) - 1);
        arrival->in_flight = true;
    }
    moment *from = is_first ? insert_departure(d, arrival) : redirected;
    if (!a->request)
        make_loss(arrival, s->column_of[a->node],
                  a->fate == TRACE_ATTEMPT_NODE_DOWN     ? "node is down"
                  : a->fate == TRACE_ATTEMPT_REQUEST_CUT ? "lost at a cut"
                                                         : "no answer");
    const load_call call = {.node = a->node,
                            .words = request_words(d, a),
                            .look = LOOK_CLIENT,
                            .sent_us = from       ? from->at_us
                                       : is_first ? d->turn->due
                                                  : 0};
    connect(d, call, a->request ? a->request : a->end, from, arrival);
}

/* Returns the client's moment, if it has got the answer on this picture. */
static moment *draw_response(drawing *d, const trace_attempt *a)
{
    excerpt *s = d->s;
    moment *from = drawn_moment(s, a->response);
    from = from && from->kind == MOMENT_NODE && from->head.node == a->node ? from : NULL;
    moment *to = drawn_moment(s, a->end);
    if (!a->response || !(from || to))
        return NULL;
    /* A violation can end the run in the instant in which a client gets its answer. */
    const bool arrives =
        a->fate == TRACE_ATTEMPT_ANSWERED ||
        (!d->turn->answer && !a->end && !request_record_of(s->model, a->request)->miss);
    if (!to && arrives && !a->end) { /* the trace does not say when a redirect arrives */
        to = insert(d, MOMENT_LOAD, from, (2 * a->response->seq) + 1);
    } else if (!to) {
        to = insert(d, MOMENT_LOSS, from, (2 * a->response->seq) + 1);
        to->near = to->in_flight = true;
        to->reason = !a->end && d->turn->answer ? "too late" : "in flight";
    } else if (!arrives) {
        make_loss(to, d->column, "lost at a cut");
    }
    load_call call = answer_call(s, a);
    if (s->is_figure && a->request && a->request->seq < s->first)
        call.request = for_request_words(s, request_words(d, a));
    connect(d, call, a->response, from, to);
    return to->kind == MOMENT_LOAD ? to : NULL;
}

static const trace_outage *outage_ended_by(const drawing *d, size_t *cursor)
{
    const trace_outages *all = &d->s->outages;
    for (; *cursor < all->n && d->turn->answer; ++*cursor) {
        const trace_outage *o = &all->at[*cursor];
        if (o->client == d->client &&
            (!o->gap->ended_by || o->gap->ended_by >= d->turn->answer))
            return o->gap->is_served && o->gap->ended_by == d->turn->answer ? o : NULL;
    }
    return NULL;
}

static const char *after_words(excerpt *s, uint64_t us)
{
    return words_join(&s->arena, "after ", words_ms(&s->arena, us), NULL);
}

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

static void draw_turn(drawing *d)
{
    excerpt *s = d->s;
    moment *redirected = NULL;
    bool is_first = true;
    for (trace_attempt a = {0}; trace_next_attempt(s->model, d->client, d->turn, &a);
         is_first = false) {
        const bool is_shown = s->column_of[a.node] >= 0;
        if (is_shown)
            draw_request(d, &a, redirected, is_first);
        redirected = is_shown ? draw_response(d, &a) : NULL;
    }
}

static bool begins_outage(const excerpt *s, const sim_turn *turn)
{
    for (const trace_outage *o = s->outages.at; o < s->outages.at + s->outages.n; o++)
        if (o->gap->turns_n && &o->client->turns[o->gap->first_turn] == turn)
            return true;
    return false;
}

/* A request that a band counts has no arrows, even if its answer leaves a drawn moment. */
static bool is_turn_drawn(const excerpt *s, const sim_turn *turn)
{
    const uint64_t first = routine_turn_seq(turn);
    if (!first || first > s->last)
        return turn->due <= s->t->events[s->last - 1].at_us &&
               turn->fate < SIM_TURN_NO_LEADER &&
               (!s->has_routine || (!first && begins_outage(s, turn)));
    if (first >= s->first)
        return is_drawn(moments_of(&s->index, first)) || !moments_of(&s->index, first);
    return !s->has_routine || is_drawn(moments_of(&s->index, turn->answer));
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

static void draw_attempt(drawing *d, moment *m, const trace_event *request)
{
    const excerpt *s = d->s;
    moment *from = find_redirect(d, request);
    from = from ? from : insert(d, MOMENT_LOAD, m, (2 * m->seq) - 1);
    if (m->after.down && m->after.seq <= request->seq + 1)
        make_loss(m, m->column, "node is down");
    connect(d,
            (load_call){.node = request->node_id,
                        .words = figure_command_of(s, request),
                        .reason = request_opens_session(s->t, request) ? "first opens a session"
                                                                       : NULL,
                        .look = LOOK_CLIENT,
                        .sent_us = request->at_us},
            request, from, m);
}

/* "for add 1" if the reader cannot tell which request gets this answer, and else NULL. */
static const char *doubtful_request_words(excerpt *s, const trace_event *answer)
{
    if (!figure_answer_is_in_doubt(s, answer))
        return NULL;
    return for_request_words(s, figure_command_of(s, answer));
}

static void draw_answer(drawing *d, moment *m, const trace_event *response)
{
    excerpt *s = d->s;
    moment *to = insert(d, MOMENT_LOAD, m, (2 * response->seq) + 1);
    to->at_us = response->at_us;
    to->head.first = response;
    load_call call = answer_call(s, &(trace_attempt){response->node_id, .response = response});
    call.request = doubtful_request_words(s, response);
    /* The gaps leave out the short waits, so they do not add up to this. */
    const uint64_t us =
        response->at_us - request_record_of(s->model, response)->first_attempt->at_us;
    if (s->has_flowing_time && !s->hides_time && us >= SILENCE_US)
        call.after = after_words(s, us);
    connect(d, call, response, m, to);
}

static void draw_lost_answer(drawing *d, moment *m, const trace_event *note)
{
    moment *to = insert(d, MOMENT_LOAD, m, (2 * note->seq) + 1);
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
    for (size_t i = 0; s->shows_clients && i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        for (const effect *x = m->effects; x; x = x->next) {
            d->name = figure_client_of(s, x->e);
            if (!d->name)
                continue;
            d->column = load_lifelines_script_column(s, d->name);
            if (x->e->kind == SIM_EVENT_REQUEST)
                draw_attempt(d, m, x->e);
            else if (x->e->kind == SIM_EVENT_NOTE)
                draw_lost_answer(d, m, x->e);
            else if (m->kind == MOMENT_NODE) /* else the request has not arrived */
                draw_answer(d, m, x->e);
        }
    }
}

/* ---- all clients ---- */

static void remove_effects(excerpt *s, moment *m)
{
    m->effects_last = NULL;
    for (effect **at = &m->effects; *at;) {
        const trace_event *load = excerpt_load_of(s, (*at)->e);
        if ((load && load->as->command.load) || figure_client_of(s, (*at)->e))
            *at = (*at)->next;
        else
            at = &(m->effects_last = *at)->next;
    }
}

void load_lifelines_add_arrows(excerpt *s)
{
    if (!excerpt_has_clients(s))
        return;
    drawing d = {.s = s};
    draw_figure_clients(&d);
    const uint64_t from_us = s->t->events[s->first - 1].at_us;
    for (size_t i = 0; i < routine_loads_n(s); i++) {
        d.client = &s->outages.service->clients[i];
        d.name = d.client->name;
        d.column = load_lifelines_column(s, d.client);
        size_t outage = 0;
        for (size_t k = 0; d.column >= 0 && k < d.client->turns_n; k++) {
            d.turn = &d.client->turns[k];
            if ((d.turn->answer && d.turn->ended < from_us) || !is_turn_drawn(s, d.turn))
                continue;
            draw_turn(&d);
            draw_end(&d, outage_ended_by(&d, &outage));
        }
    }
    for (size_t i = 0; i < s->moments.n; i++)
        remove_effects(s, s->moments.at[i]);
    merge_insertions(&d);
    free(d.added);
}

int32_t load_lifelines_waiting_column(excerpt *s, const trace_event *request)
{
    for (size_t i = 0; i < routine_loads_n(s); i++) {
        const sim_service_client *c = &s->outages.service->clients[i];
        const sim_turn *latest = NULL;
        for (const sim_turn *turn = c->turns; turn < c->turns + c->turns_n; turn++)
            latest = turn->request && turn->request <= request->seq ? turn : latest;
        if (latest && latest->command == excerpt_load_of(s, request)->seq &&
            (!latest->answer || latest->answer > s->last))
            return load_lifelines_column(s, c);
    }
    return EVERYWHERE;
}

/* ---- outages ---- */

static bool has_begun(const trace_outage *o, const moment *m)
{
    return m->at_us >= o->gap->began &&
           (m->at_us > o->gap->began || m->seq >= o->began->seq || m->kind == MOMENT_LOAD);
}

static bool has_ended(const excerpt *s, const trace_outage *o, const moment *m)
{
    const moment *end = moments_of(&s->index, o->gap->ended_by);
    if (is_drawn(end) &&
        (*o->client->name ? end->kind == MOMENT_LOAD && end->received : o->gap->is_served))
        return m->row >= end->row;
    return o->gap->ended_by && m->seq >= o->gap->ended_by;
}

void load_lifelines_add_outages(excerpt *s)
{
    const trace_outages *all = &s->outages;
    s->unserved_at_start = 0;
    for (size_t k = 0; k < routine_loads_n(s); k++) {
        const sim_service_client *client = &s->outages.service->clients[k];
        const int32_t column = load_lifelines_column(s, client);
        const moment start = {
            .seq = s->first - 1, .row = -1, .at_us = s->t->events[s->first - 1].at_us};
        moment reached = start; /* rows are not strictly in the order of their events */
        size_t at = 0;
        size_t begun = SIZE_MAX; /* the latest outage that has begun in a row */
        for (size_t i = 0; i <= s->moments.n; i++) {
            moment *m = i ? s->moments.at[i - 1] : NULL;
            if (m && m->seq >= reached.seq)
                reached = (moment){.kind = column >= 0 && m->column == column ? MOMENT_LOAD
                                                                              : MOMENT_NODE,
                                   .seq = m->seq,
                                   .at_us = m->at_us};
            reached.row = m ? m->row : reached.row;
            while (at < all->n &&
                   (all->at[at].client != client || has_ended(s, &all->at[at], &reached) ||
                    (at != begun && routine_hides_outage(s, &all->at[at]))))
                at++;
            begun = at < all->n && has_begun(&all->at[at], &reached) ? at : begun;
            if (begun == at && column >= 0)
                *(m ? &m->unserved : &s->unserved_at_start) |= (uint64_t)1 << column;
            else if (begun == at && m)
                m->outage = &all->at[at];
        }
    }
}
