/* routine_requests.c - chooses the requests that a diagram under load draws, and keeps their
 * messages out of the bands; see routine_choice.h.
 *
 * A request is shown with its path (traces/model/paths.h): the messages for which it has
 * waited.  One in trouble, such as the first of an outage, also gets messages of the voters
 * that did not help.  So a write at a leader that is cut off has its AppendEntries, which end
 * at the cut. */
#include "traces/picture/routine_choice.h"

#include "traces/model/event_times.h"
#include "traces/model/paths.h"
#include "traces/model/requests/attempts.h"

#include <assert.h>

enum {
    OUTAGES_MAX = 3, /* of a client in one stage; of the others, only the longest is drawn */
    CHOSEN_TURNS_MAX = 3, /* the first requests of an outage, if only its load is drawn */
    DETOURS_MAX = 2,      /* messages of a path that had to be sent again */
};

typedef enum path_detail {
    PATH_ONLY,
    PATH_WITH_OBSTACLES, /* also its detours, and the voters that did not help */
} path_detail;

/* Shows the message of a leg, if it has one, and its arrival unless the leg ends before it. */
static void show_leg(const excerpt *s, const trace_path_leg *leg, load_part part)
{
    message *x = leg->send ? excerpt_message(s, leg->send) : NULL;
    if (!x)
        return;
    if (message_answers(x))
        routine_show(routine_request_arrival(s, x->send), part);
    if (x->to && x->to->seq <= leg->ended->seq)
        routine_show(x->to, part);
    else
        x->followed = true;
}

/* ---- the voters that did not help ---- */

/* Shows each voter's first message from event `since` on.  If a fault holds up the path, it
 * shows up to DETOURS_MAX of them, and the one that the fault holds up.  Returns the voters
 * that have no such message. */
static sim_set show_voters(const excerpt *s, const trace_path *path, sim_set voters,
                           bool has_fault, const trace_event *since, load_part part)
{
    uint32_t messages[SIM_NODES_MAX + 1] = {0};
    sim_set unfinished = voters;
    sim_set without_message = voters;
    for (size_t i = 0; i < path->lacking_n; i++) {
        const trace_path_leg *leg = &path->lacking[i];
        if (!sim_has(unfinished, leg->voter) || (leg->send && leg->send < since))
            continue;
        if (messages[leg->voter] < DETOURS_MAX || leg->fault.set)
            show_leg(s, leg, part);
        if (leg->send) {
            messages[leg->voter]++;
            without_message &= ~sim_one(leg->voter);
        }
        if (messages[leg->voter] && (leg->fault.set || !has_fault))
            unfinished &= ~sim_one(leg->voter);
    }
    return without_message;
}

/* Whether the message has left by event `until`, and has not arrived.  A broken leader may
 * answer a request before it sends anything. */
static bool is_missing(const excerpt *s, const message *x, const trace_event *until)
{
    return x && x->send <= until &&
           trace_model_transit(s->model, x->send, until->seq).state != TRACE_TRANSIT_ARRIVED;
}

/* Shows the messages with which a request leaves its node, if they or their answers are lost or
 * still on their way at event `until`.  Returns the other voters. */
static sim_set show_own_messages(const excerpt *s, const trace_event *request, sim_set voters,
                                 const trace_event *until, load_part part)
{
    const moment *m = moments_of(&s->index, request->seq);
    for (const message *x = m ? m->sent : NULL; x; x = x->next_sent) {
        if (!sim_has(voters, message_to(x)))
            continue;
        const message *answer = x->to ? x->to->load.answer : NULL;
        const message *awaited = is_missing(s, x, until) ? x : answer;
        if (!is_missing(s, awaited, until))
            continue;
        show_leg(s, &(trace_path_leg){.send = awaited->send, .ended = until}, part);
        voters &= ~sim_one(message_to(x));
    }
    return voters;
}

/* Shows why voters have not helped; if faults hinder some, only those.  The request's own
 * messages say that best, and then those that followed it.  Earlier ones come last: a leader
 * may send nothing while it waits for a reply. */
static void show_lacking_voters(const excerpt *s, const trace_path *path, load_part part)
{
    sim_set lacking = 0;
    sim_set hindered = 0;
    for (size_t i = 0; i < path->lacking_n; i++) {
        lacking |= sim_one(path->lacking[i].voter);
        if (path->lacking[i].fault.set)
            hindered |= sim_one(path->lacking[i].voter);
    }
    const bool has_fault = hindered != 0;
    sim_set unexplained = has_fault ? hindered : lacking;
    const trace_event *request = lacking ? path->lacking->request : NULL;
    if (request) {
        const trace_event *end = path->legs[path->legs_n - 1].ended;
        unexplained = show_own_messages(s, request, unexplained, end, part);
        unexplained = show_voters(s, path, unexplained, has_fault, request, part);
    }
    show_voters(s, path, unexplained, has_fault, s->t->events, part);
}

/* ---- the quorum of a read, and the commit of a write ---- */

/* Whether the event delivers a reply that can have confirmed the read whose wait ends with the
 * leg `last`.  If that leg is a reply itself, only those of its type can. */
static bool may_confirm(const trace_event *e, const trace_path_leg *last)
{
    const sim_id leader = last->leader ? last->leader : last->node;
    if (e->kind != SIM_EVENT_DELIVER || e->node_id != leader)
        return false;
    const trace_envelope *reply = trace_envelope_of(e);
    if (!reply->reply || reply->rpc != TRACE_RPC_APPEND || !reply->head.from)
        return false;
    return last->kind != TRACE_LEG_REPLY || !last->send ||
           strcmp(reply->type, trace_envelope_of(last->send)->type) == 0;
}

/* A path has at most the reply that completes a quorum.  This shows the latest reply of each
 * node that can have confirmed a read, for which the leader has waited since `from_us`. */
static void show_confirmations(const excerpt *s, const trace_path_leg *last, sim_us from_us,
                               load_part part)
{
    sim_set shown = 0;
    for (const trace_event *e = last->ended; e->seq > s->first && e->at_us >= from_us; e--) {
        if (!may_confirm(e, last))
            continue;
        const sim_id follower = trace_envelope_of(e)->head.from;
        if (sim_has(shown, follower))
            continue;
        const trace_event *asked = routine_request_of(s, trace_send_of(s->t, e));
        /* hashicorp/raft also counts the reply to a call from before the read. */
        const bool has_quorum = sim_count(shown) >= s->t->header.nodes_n / 2;
        if (asked && asked->at_us < from_us && has_quorum)
            continue;
        routine_show_exchange(s, moments_of(&s->index, e->seq), part);
        shown |= sim_one(follower);
    }
}

/* A path assumes that the first round of heartbeats confirms a read.  If the library needs a
 * later round, the path shows that wait as the leader's own work. */
static bool awaits_quorum(const trace_path_leg *leg)
{
    return leg->purpose == TRACE_FOR_QUORUM || leg->kind == TRACE_LEG_QUORUM ||
           (leg->kind == TRACE_LEG_NODE && !leg->leader && leg->to_us > leg->from_us);
}

static bool is_of_confirmed_read(const excerpt *s, const trace_path_leg *leg)
{
    const request_record *r = leg->request ? request_record_of(s->model, leg->request) : NULL;
    return r && leg->request->as->request.linearizable && r->outcome &&
           r->outcome->as->request.status == SIM_STATUS_OK;
}

/* Shows the commit of a write, which is not on the write's path if a later leader makes it. */
static void show_commit(const excerpt *s, const trace_path_leg *leg, load_part part)
{
    const request_record *r = leg->request ? request_record_of(s->model, leg->request) : NULL;
    if (!r || !r->entry || r->outcome != leg->ended ||
        r->outcome->as->request.status != SIM_STATUS_OK)
        return;
    for (size_t i = 0; i < s->commits.n; i++)
        if (s->commits.at[i].first <= r->entry->id.index &&
            r->entry->id.index <= s->commits.at[i].last)
            routine_show(moments_of(&s->index, s->commits.at[i].seq), part);
}

/* ---- one request ---- */

static void show_path(const excerpt *s, const trace_path *path, load_part part,
                      path_detail detail)
{
    uint32_t detours = 0;
    sim_us waits_from_us = path->legs_n ? path->legs->from_us : 0; /* for a quorum */
    for (size_t i = 0; i < path->legs_n; i++) {
        const trace_path_leg *leg = &path->legs[i];
        if (leg->is_detour && leg->send)
            detours++;
        if (!leg->is_detour || (detail == PATH_WITH_OBSTACLES && detours <= DETOURS_MAX))
            show_leg(s, leg, part);
        show_commit(s, leg, part);
        if (!awaits_quorum(leg)) {
            waits_from_us = leg->to_us;
            continue;
        }
        const bool ends_wait = i + 1 == path->legs_n || !awaits_quorum(leg + 1);
        if (ends_wait && is_of_confirmed_read(s, leg))
            show_confirmations(s, leg, waits_from_us, part);
    }
    if (detail == PATH_WITH_OBSTACLES)
        show_lacking_voters(s, path, part);
}

/* The moments of an attempt and of its answer, unless that comes after event `until`. */
static void show_attempt(const excerpt *s, const trace_event *e, load_part part, uint64_t until)
{
    const request_record *r = request_record_of(s->model, e);
    if (!r)
        return;
    routine_show(moments_of(&s->index, r->last_attempt->seq), part);
    if (r->outcome && r->outcome->seq <= until)
        routine_show(moments_of(&s->index, r->outcome->seq), part);
}

void routine_show_request(const excerpt *s, const trace_event *e, load_part part)
{
    const request_record *r = request_record_of(s->model, e);
    if (!r || r->last_attempt->seq > s->last)
        return;
    trace_path path;
    trace_path_of_request(s->model, r->last_attempt, s->last, &path);
    bool has_trouble = !r->outcome || r->outcome->as->request.status != SIM_STATUS_OK;
    for (size_t i = 0; i < path.legs_n; i++)
        has_trouble |= path.legs[i].fault.set || path.legs[i].kind == TRACE_LEG_QUORUM;
    show_path(s, &path, part, has_trouble ? PATH_WITH_OBSTACLES : PATH_ONLY);
    trace_path_free(&path);
    show_attempt(s, e, part, s->last);
}

static void show_event(const excerpt *s, const trace_event *e, uint64_t until)
{
    if (e && e->seq <= until)
        routine_show(moments_of(&s->index, e->seq), LOAD_KEPT);
}

/* A named load makes one attempt after another, as it follows redirects. */
static void show_named_attempts(const excerpt *s, const sim_service_client *c,
                                const sim_turn *turn, uint64_t until)
{
    for (trace_attempt a = {0}; trace_next_attempt(s->model, c, turn, &a);) {
        show_event(s, a.request, until);
        show_event(s, a.response, until);
        show_event(s, a.end, until);
    }
}

/* The load without a name may send one write to several nodes at once. */
static void show_unnamed_attempts(const excerpt *s, const sim_turn *turn, uint64_t until)
{
    const trace_event *first = trace_event_numbered(s->t, turn->request);
    if (!first)
        return;
    const trace_event *end = s->t->events + s->t->events_n;
    for (const trace_event *e = first; e < end && e->at_us == turn->due; e++)
        if (e->kind == SIM_EVENT_REQUEST && e->cause == turn->command)
            show_attempt(s, e, LOAD_KEPT, until);
}

/* Shows one request of a load. */
static void show_turn(const excerpt *s, const sim_service_client *c, const sim_turn *turn,
                      path_detail detail)
{
    const uint64_t until = turn->answer ? turn->answer : s->last;
    if (!routine_turn_is_request(turn) || until < s->first || turn->request > s->last)
        return;
    if (*c->name)
        show_named_attempts(s, c, turn, until);
    else
        show_unnamed_attempts(s, turn, until);
    routine_show(routine_turn_moment(s, turn), LOAD_KEPT);
    routine_show(moments_of(&s->index, turn->answer), LOAD_KEPT);
    trace_path path;
    trace_path_of_turn(s->model, c, turn, until, &path);
    show_path(s, &path, LOAD_KEPT, detail);
    trace_path_free(&path);
}

/* ---- outages ---- */

/* The first of the requests that have taken the most time of the outage, or NULL. */
static const sim_turn *longest_turn(const trace_outage *o)
{
    const sim_turn *longest = NULL;
    sim_us longest_us = 0;
    for (size_t i = 0; i < o->gap->turns_n; i++) {
        const sim_turn *turn = &o->client->turns[o->gap->first_turn + i];
        const sim_us until_us =
            turn->answer && turn->ended < o->gap->ended ? turn->ended : o->gap->ended;
        if (routine_turn_is_request(turn) && until_us > turn->due + longest_us) {
            longest = turn;
            longest_us = until_us - turn->due;
        }
    }
    return longest;
}

/* No single band could count such an outage. */
static bool outlasts_stage(const excerpt *s, const trace_outage *o)
{
    if (!o->gap->is_served || o->began->seq < s->first || o->last->seq > s->last)
        return true;
    for (const trace_event *e = o->began + 1; e < o->last; e++)
        if (routine_begins_stage(e))
            return true;
    return false;
}

bool routine_hides_outage(const excerpt *s, const trace_outage *o)
{
    const moment *end = moments_of(&s->index, o->gap->ended_by);
    return end && end->load.part == LOAD_ROUTINE && !outlasts_stage(s, o);
}

/* Shows its first request, its longest one, and the success that ends it. */
static void show_outage(const excerpt *s, const trace_outage *o)
{
    assert(o->client->turns || !o->gap->turns_n);
    const sim_turn *first = o->gap->turns_n ? &o->client->turns[o->gap->first_turn] : NULL;
    const sim_turn *ending = trace_ending_turn(o);
    if (first)
        show_turn(s, o->client, first, PATH_WITH_OBSTACLES);
    if (first && s->options.load)
        for (size_t i = 1; i < o->gap->turns_n && i < CHOSEN_TURNS_MAX; i++)
            if (first + i != ending)
                show_turn(s, o->client, first + i, PATH_WITH_OBSTACLES);
    const sim_turn *longest = longest_turn(o);
    if (longest && longest != first && longest != ending)
        show_turn(s, o->client, longest, PATH_WITH_OBSTACLES);
    if (ending && ending != first)
        show_turn(s, o->client, ending, PATH_ONLY);
}

/* By this mark, a band counts an outage that is not drawn. */
static void mark_ending_turn(const excerpt *s, const trace_outage *o)
{
    const sim_turn *ending = trace_ending_turn(o);
    const moment *m = ending ? routine_turn_moment(s, ending) : NULL;
    if (!m)
        return;
    for (load_turn *placed = m->load.turns; placed; placed = placed->next)
        if (placed->turn == ending)
            placed->ends_outage = true;
}

/* A lossy link causes one outage after another.  So each stage shows only its first few, its
 * longest, and those that outlast it. */
static void show_outages(const excerpt *s, const sim_service_client *c)
{
    const trace_outage *longest = NULL; /* of the present stage */
    uint32_t in_stage = 0;
    uint64_t seq = s->first;
    for (const trace_outage *o = s->outages.at; o < s->outages.at + s->outages.n; o++) {
        if (o->client != c || o->last->seq < s->first || o->began->seq > s->last)
            continue;
        bool is_new_stage = false;
        for (; seq <= o->began->seq; seq++)
            is_new_stage |= routine_begins_stage(trace_event_numbered(s->t, seq));
        if (is_new_stage && longest) {
            show_outage(s, longest);
            longest = NULL;
            in_stage = 0;
        }
        in_stage++;
        if (!longest || sim_gap_length(o->gap) > sim_gap_length(longest->gap))
            longest = o;
        if (in_stage <= OUTAGES_MAX || outlasts_stage(s, o))
            show_outage(s, o);
        mark_ending_turn(s, o);
    }
    if (longest)
        show_outage(s, longest);
}

/* ---- all loads ---- */

/* Shows how a load is served at first.  Several requests at once are a tangle, so there is one
 * example.  Of the loads whose first turn is in the section and is served, it is the first that
 * writes, or else the first that reads. */
static void show_example(const excerpt *s)
{
    const sim_service_client *best = NULL;
    for (size_t i = 0; i < routine_loads_n(s); i++) {
        const sim_service_client *c = &s->outages.service->clients[i];
        const bool begins_served =
            c->turns_n && c->turns->fate == SIM_TURN_SERVED && routine_turn_moment(s, c->turns);
        if (begins_served && (!best || (best->reads && !c->reads)))
            best = c;
    }
    if (best)
        show_turn(s, best, best->turns, PATH_ONLY);
}

/* A fault can slow a load down without an outage, as when a far follower completes the quorum.
 * This shows the first request of each stage that takes much longer than the one before it. */
static void show_slowdowns(const excerpt *s, const sim_service_client *c)
{
    enum { ROUND_TRIP_US = 20000 };
    uint32_t shown_in = 0;
    for (size_t i = 1; i < c->turns_n; i++) {
        const sim_turn *turn = &c->turns[i];
        const moment *m = routine_turn_moment(s, turn);
        if (!m || m->load.stage == shown_in || turn->fate != SIM_TURN_SERVED ||
            turn[-1].fate != SIM_TURN_SERVED ||
            turn->ended - turn->due < (2 * (turn[-1].ended - turn[-1].due)) + ROUND_TRIP_US)
            continue;
        shown_in = m->load.stage;
        show_turn(s, c, turn, PATH_ONLY);
    }
}

/* The one request that the options ask for. */
static void show_chosen_request(const excerpt *s, const sim_service_client *c)
{
    if (!*c->name) {
        routine_show_request(s, trace_event_numbered(s->t, s->options.request), LOAD_KEPT);
        return;
    }
    for (size_t i = 0; i < c->turns_n; i++)
        if (c->turns[i].request == s->options.request)
            show_turn(s, c, &c->turns[i], PATH_WITH_OBSTACLES);
}

void routine_show_loads(const excerpt *s)
{
    if (!s->options.load)
        show_example(s);
    for (size_t i = 0; i < routine_loads_n(s); i++) {
        const sim_service_client *c = &s->outages.service->clients[i];
        if (s->options.load && strcmp(s->options.load, c->name) != 0)
            continue;
        if (s->options.request) {
            show_chosen_request(s, c);
        } else {
            show_outages(s, c);
            show_slowdowns(s, c);
        }
    }
}
