/* routine.c - chooses the moments of a run under load that are drawn; see routine.h. */
#include "traces/picture/routine.h"

#include "traces/model/event_times.h"
#include "traces/model/paths.h"
#include "traces/model/replies.h"
#include "traces/model/requests/attempts.h"

enum {
    FOLDED_FROM = 5,      /* requests of a run; fewer are all drawn */
    SHORT_RANGE_MAX = 50, /* requests of a range of events that are all drawn */
    LONG_RANGE_MAX = 20,  /* the same, if it lasts longer than LONG_RANGE_US */
    LONG_RANGE_US = 1000000,
    OUTAGES_MAX = 3, /* of a client in one stage; of the others, only the longest is drawn */
    CHOSEN_TURNS_MAX = 3, /* the first requests of an outage, if only its load is drawn */
    GRANTS_MIN = 3,       /* in repeated campaigns, for a band without a load */
    DETOURS_MAX = 2,      /* messages of a path that had to be sent again */
};

/* ---- where a load runs ---- */

static moment *moment_of_turn(const excerpt *s, const sim_turn *turn)
{
    return moments_of(&s->index, routine_turn_seq(turn));
}

/* Gives each request of the section to the moment of its start, and returns their number. */
static size_t place_turns(excerpt *s)
{
    size_t n = 0;
    for (size_t i = 0; i < routine_loads_n(s); i++) {
        const sim_service_client *c = &s->outages.service->clients[i];
        for (size_t k = c->turns_n; k-- > 0;) {
            moment *m = moment_of_turn(s, &c->turns[k]);
            if (!m)
                continue;
            load_turn *placed = sim_arena_take(&s->arena, sizeof *placed);
            *placed = (load_turn){m->load.turns, c, &c->turns[k], .ends_outage = false};
            m->load.turns = placed;
            n++;
        }
    }
    return n;
}

/* The time from each `load` command until its last request has ended or the next one is due. */
static void mark_loaded_times(excerpt *s, const sim_service_client *c)
{
    size_t at = 0;
    for (const sim_turn *turn = c->turns; turn < c->turns + c->turns_n; turn++) {
        const bool follows = turn > c->turns && turn[-1].command == turn->command;
        const uint64_t next_us = turn->due + (follows ? turn->due - turn[-1].due : 0);
        const uint64_t until_us = turn->ended > next_us ? turn->ended : next_us;
        for (; at < s->moments.n && s->moments.at[at]->at_us <= until_us; at++)
            if (s->moments.at[at]->seq > turn->command)
                s->moments.at[at]->load.part = LOAD_ROUTINE;
    }
}

bool routine_begins_stage(const trace_event *e)
{
    const sim_verb verb = trace_verb(e);
    if (e->kind == SIM_EVENT_COMMAND)
        return verb == SIM_VERB_LOAD || verb == SIM_VERB_ADD ||
               (verb != SIM_VERB_LET && script_is_setting(e));
    return (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_HEAL) ||
           (e->kind == SIM_EVENT_DISK && !e->as->disk.write) ||
           (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER);
}

/* It was committed before the stage began, and before the message was sent. */
static bool appends_missed_entry(const excerpt *s, const moment *m, const trace_event *e,
                                 uint64_t began)
{
    if (e->kind != SIM_EVENT_APPEND || !e->as->append.n || !m->received)
        return false;
    const sim_entry_id first = {e->as->append.index, e->as->append.entries[0].term};
    const uint64_t sent = m->received->send->seq;
    return trace_commits_have(&s->commits, first, sent < began ? sent : began);
}

/* The sending of this request, or of the one that this reply answers; NULL if unknown. */
static const trace_event *request_of(const excerpt *s, const trace_event *send)
{
    const trace_event *asked =
        message_is_answer(send) ? trace_model_request(s->model, send) : send;
    return asked && asked != send ? trace_send_of(s->t, asked) : asked;
}

/* Whether a message about votes arrives or is lost after its campaign, and changes nothing.
 * `changed` has the latest event in which each node has changed its role or its term. */
static bool is_late(const excerpt *s, const moment *m, const uint64_t *changed)
{
    const message *x = m->received;
    if (!x || (m->kind != MOMENT_NODE && m->kind != MOMENT_LOSS) || m->marks || m->effects ||
        x->forged || x->delayed)
        return false;
    if (m->ignored || message_look(x->send) != LOOK_VOTE)
        return m->ignored != NULL;
    const trace_event *asked = request_of(s, x->send);
    return asked && changed[asked->node_id] > asked->seq;
}

/* Also finds the moments that catch up or come late, and where each message is answered. */
static void find_stages(excerpt *s)
{
    uint32_t stage = 1;
    uint64_t began = s->first;
    uint64_t changed[SIM_NODES_MAX + 1] = {0};
    for (uint64_t seq = 1; seq <= s->last; seq++) {
        const trace_event *e = trace_event_numbered(s->t, seq);
        moment *m = moments_of(&s->index, seq);
        if (seq >= s->first && routine_begins_stage(e)) {
            stage++;
            began = seq;
        }
        if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_TERM ||
            e->kind == SIM_EVENT_CRASH)
            changed[e->node_id] = seq;
        if (!m)
            continue;
        if (m->seq == seq)
            m->load.is_idle = m->load.is_late = is_late(s, m, changed);
        if (m->seq == seq || e->kind == SIM_EVENT_ROLE)
            m->load.stage = stage;
        m->load.catches_up |= appends_missed_entry(s, m, e, began);
        const trace_event *asked = e->kind == SIM_EVENT_SEND && message_is_answer(e)
                                       ? trace_model_request(s->model, e)
                                       : NULL;
        moment *arrival = asked ? moments_of(&s->index, asked->seq) : NULL;
        if (arrival)
            arrival->load.answer = excerpt_message(s, e);
    }
}

/* ---- campaigns that decide nothing ---- */

/* The node that wins the term after this event, or 0. */
static sim_id winner_of(const excerpt *s, uint64_t term, const trace_event *after)
{
    const trace_office *office = trace_latest_office(s->elections);
    while (office && office->began >= after && office->term != term)
        office = office->previous;
    return office && office->began >= after ? office->leader : 0;
}

/* If an election has a winner, a denial or a request that gets no vote decides nothing. */
static bool is_idle_vote(const excerpt *s, const moment *m)
{
    if (!m->received || m->effects || m->marks || m->kind != MOMENT_NODE)
        return false;
    const trace_envelope *is = trace_envelope_of(m->received->send);
    const trace_event *asked =
        is->rpc == TRACE_RPC_VOTE ? request_of(s, m->received->send) : NULL;
    const sim_id winner = asked ? winner_of(s, trace_envelope_of(asked)->head.term, asked) : 0;
    return winner && !(is->answer == TRACE_YES && is->head.to == winner);
}

/* Marks where each begins, and where a failed pre-vote makes its node a follower again. */
static void place_failed_campaigns(excerpt *s)
{
    for (const trace_campaign *c = trace_latest_campaign(s->elections); c; c = c->previous) {
        moment *first = moments_of(&s->index, c->began->seq);
        if (!first || !c->ended || c->motive != TRACE_MOTIVE_TIMER ||
            winner_of(s, c->term, c->began))
            continue;
        first->load.campaign = sim_arena_take(&s->arena, sizeof *first->load.campaign);
        *first->load.campaign = (failed_campaign){c, first, .is_counted = false};
        moment *end = moments_of(&s->index, c->ended->seq);
        const trace_campaign *next = trace_campaign_after(s->elections, c->node, c->ended);
        if (next && (next->term || next->motive != TRACE_MOTIVE_TIMER) &&
            moments_of(&s->index, next->began->seq) == end)
            continue; /* that moment begins a campaign of another kind, which may win */
        if (end && !end->load.campaign && !c->term && end->after.term == first->after.term &&
            end->load.stage == first->load.stage && (end->load.part || !end->received))
            end->load.campaign = first->load.campaign;
    }
}

/* The campaign whose message the moment receives, or for whose write it has waited; or NULL. */
static failed_campaign *continued_campaign(const excerpt *s, const moment *m)
{
    const trace_event *send = m->received ? m->received->send : m->head.first;
    if (send->kind != SIM_EVENT_SEND || message_look(send) != LOOK_VOTE)
        return NULL;
    const trace_event *asked = request_of(s, send); /* its answer may wait for another write */
    const moment *before = m->received ? m->received->from : moments_of(&s->index, send->cause);
    before = asked && asked != send ? moments_of(&s->index, asked->seq) : before;
    return before ? before->load.campaign : NULL;
}

static bool deposes_leader(const moment *m)
{
    for (const effect *x = m->effects; x; x = x->next)
        if (x->e->kind == SIM_EVENT_ROLE && x->e->as->role.from == SIM_LEADER)
            return true;
    return false;
}

/* A campaign that begins between a drawn request for a vote and its answer is drawn too.  It
 * may have split the vote, and a band for it would part the arrows. */
static void show_rivals(const excerpt *s, const moment *m)
{
    const message *x = m->received;
    if (!x || !message_answers(x) || message_look(x->send) != LOOK_VOTE || m->load.is_late ||
        routine_counts_campaign(m))
        return;
    const trace_campaign *own = trace_campaign_after(s->elections, message_to(x), x->send);
    for (uint64_t seq = own ? own->began->seq + 1 : m->seq; seq < m->seq; seq++) {
        const moment *between = moments_of(&s->index, seq);
        if (between && between->load.campaign && between->load.campaign->first == between)
            between->load.campaign->is_counted = false;
    }
}

static bool fails_like(const failed_campaign *c, const failed_campaign *example)
{
    return c->first->load.stage == example->first->load.stage ||
           (c->of->missed == example->of->missed && !(c->of->votes & ~example->of->votes));
}

/* After each cut or heal, the first failed pre-vote and election are drawn.  Those that fail
 * like them are only counted, unless they depose a leader or are evidence. */
static void find_futile_campaigns(excerpt *s)
{
    const failed_campaign *pre_vote = NULL;
    const failed_campaign *election = NULL;
    place_failed_campaigns(s);
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        if (m->kind == MOMENT_LINKS)
            pre_vote = election = NULL;
        m->load.is_idle |= is_idle_vote(s, m);
        m->load.campaign = m->load.campaign ? m->load.campaign : continued_campaign(s, m);
        failed_campaign *c = m->load.campaign;
        if (!c || c == election || c == pre_vote)
            show_rivals(s, m);
        if (!c)
            continue;
        const failed_campaign **example = c->of->term ? &election : &pre_vote;
        if (c->first == m && *example && fails_like(c, *example))
            c->is_counted = true;
        else if (c->first == m)
            *example = c;
        if (m->marks || deposes_leader(m)) {
            c->is_counted = false;
            m->load.campaign = NULL;
        }
    }
}

/* Makes the counted campaigns routine even without a load, if they keep getting some votes. */
static bool mark_minority(const excerpt *s)
{
    size_t grants = 0;
    for (size_t i = 0; i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        grants += m->load.campaign && m->load.campaign->is_counted && m->received &&
                  trace_envelope_of(m->received->send)->answer == TRACE_YES &&
                  m->kind == MOMENT_NODE;
    }
    for (size_t i = 0; grants >= GRANTS_MIN && i < s->moments.n; i++)
        if (!s->moments.at[i]->load.part && routine_counts_campaign(s->moments.at[i]))
            s->moments.at[i]->load.part = LOAD_ROUTINE;
    /* A folded win would get lost among these bands.  A failure chooses its own wins. */
    for (const trace_office *o = trace_latest_office(s->elections); o; o = o->previous) {
        moment *win = moments_of(&s->index, o->began->seq);
        if (win && grants >= GRANTS_MIN && !s->focus.distance)
            win->load.part = LOAD_KEPT;
    }
    return grants >= GRANTS_MIN;
}

/* ---- a moment, with the messages that explain it ---- */

static void draw(moment *m, load_part part)
{
    if (m && m->load.part && m->load.part < part)
        m->load.part = part;
}

/* A message that outlasts its stage, as one to a paused node does, is drawn in flight. */
static bool draw_arrival(message *x, load_part part)
{
    x->followed = true;
    if (!x->to || !x->from || x->to->load.stage > x->from->load.stage || x->to->load.is_late)
        return false;
    draw(x->to, part);
    return true;
}

/* An answer that only confirms entries explains nothing, unless it is near the failure. */
static bool explains(const moment *m, const message *answer)
{
    return answer->to && answer->to->load.is_idle
               ? m->marks != 0
               : m->marks || message_look(answer->send) == LOOK_VOTE ||
                     message_is_refusal(answer->send);
}

static void draw_answer(const moment *m, load_part part)
{
    message *answer = m->load.answer;
    for (message *x = m->sent; x && !m->load.answer; x = x->next_sent)
        answer = message_is_answer(x->send) ? x : answer;
    if (answer && answer->from && answer->from->load.stage == m->load.stage &&
        explains(m, answer)) {
        draw(answer->from, part);
        draw_arrival(answer, part);
    }
}

/* If the moment receives an answer, this includes the arrival of its request. */
static void draw_exchange(const excerpt *s, moment *m, load_part part)
{
    if (!m)
        return;
    draw(m, part);
    draw_answer(m, part);
    if (!m->received || !message_is_answer(m->received->send))
        return;
    const trace_event *asked = trace_model_request(s->model, m->received->send);
    draw(m->received->from, part);
    draw(asked ? moments_of(&s->index, asked->seq) : NULL, part);
}

/* The same, and the first exchange that the moment begins with each node.  A leader that goes
 * on after a pause may begin hundreds. */
static void draw_with_sends(const excerpt *s, moment *m, load_part part)
{
    draw_exchange(s, m, part);
    message *first[SIM_NODES_MAX + 1] = {0};
    for (message *x = m ? m->sent : NULL; x; x = x->next_sent) /* newest first */
        if (!message_is_answer(x->send))
            first[message_to(x)] = x;
    for (uint32_t id = 1; id <= s->t->header.nodes_n; id++)
        if (first[id] && draw_arrival(first[id], part))
            draw_answer(first[id]->to, part);
}

/* ---- a request, with what it has waited for ---- */

static void draw_leg(const excerpt *s, const trace_path_leg *leg, load_part part)
{
    message *x = leg->send ? excerpt_message(s, leg->send) : NULL;
    if (!x)
        return;
    const trace_event *asked =
        message_answers(x) ? trace_model_request(s->model, x->send) : NULL;
    draw(asked ? moments_of(&s->index, asked->seq) : NULL, part);
    if (x->to && x->to->seq <= leg->ended->seq)
        draw(x->to, part);
    else
        x->followed = true;
}

/* Of each of these voters, its messages up to the one that a fault holds up, or else its first
 * message.  Only those after `since` count.  Returns the voters that have none. */
static sim_set draw_voters(const excerpt *s, const trace_path *path, sim_set voters,
                           bool to_fault, const trace_event *since, load_part part)
{
    uint32_t drawn[SIM_NODES_MAX + 1] = {0};
    for (const trace_path_leg *leg = path->lacking; leg < path->lacking + path->lacking_n;
         leg++) {
        if (!sim_has(voters, leg->voter) || (leg->send && leg->send < since))
            continue;
        if (drawn[leg->voter] < DETOURS_MAX || leg->fault.set)
            draw_leg(s, leg, part);
        drawn[leg->voter] += leg->send != NULL;
        if (drawn[leg->voter] && (leg->fault.set || !to_fault))
            voters &= ~sim_one(leg->voter);
    }
    for (sim_id id = 0; (id = sim_next(voters, id));)
        voters &= drawn[id] ? ~sim_one(id) : voters;
    return voters;
}

/* Whether the message has left by event `until`, and has not arrived.  A broken leader may
 * answer a request before it sends anything. */
static bool is_missing(const excerpt *s, const message *x, const trace_event *until)
{
    return x && x->send <= until &&
           trace_model_transit(s->model, x->send, until->seq).state != TRACE_TRANSIT_ARRIVED;
}

/* The messages with which a request leaves its node, if they or their answers have not arrived
 * by event `until`.  Returns the other voters. */
static sim_set draw_own_messages(const excerpt *s, const trace_event *request, sim_set voters,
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
        draw_leg(s, &(trace_path_leg){.send = awaited->send, .ended = until}, part);
        voters &= ~sim_one(message_to(x));
    }
    return voters;
}

/* Why the other voters have not helped.  A request's own messages say that best, but a leader
 * may send none while it waits for an earlier reply. */
static void draw_lacking(const excerpt *s, const trace_path *path, load_part part)
{
    sim_set voters = 0;
    sim_set hindered = 0;
    for (size_t i = 0; i < path->lacking_n; i++) {
        voters |= sim_one(path->lacking[i].voter);
        hindered |= path->lacking[i].fault.set ? sim_one(path->lacking[i].voter) : 0;
    }
    const trace_event *request = voters ? path->lacking->request : NULL;
    voters = hindered ? hindered : voters;
    if (request) {
        voters =
            draw_own_messages(s, request, voters, path->legs[path->legs_n - 1].ended, part);
        voters = draw_voters(s, path, voters, hindered != 0, request, part);
    }
    draw_voters(s, path, voters, hindered != 0, s->t->events, part);
}

/* A path has at most the reply that completes a quorum.  This draws the latest reply of each
 * node that can have confirmed a read, for which the leader has waited since `from_us`. */
static void draw_confirmations(const excerpt *s, const trace_path_leg *last, sim_us from_us,
                               load_part part)
{
    const sim_id leader = last->leader ? last->leader : last->node;
    sim_set drawn = 0;
    for (const trace_event *e = last->ended; e->seq > s->first && e->at_us >= from_us; e--) {
        if (e->kind != SIM_EVENT_DELIVER || e->node_id != leader)
            continue;
        const trace_envelope *is = trace_envelope_of(e);
        if (!is->reply || is->rpc != TRACE_RPC_APPEND || !is->head.from ||
            sim_has(drawn, is->head.from) ||
            (last->kind == TRACE_LEG_REPLY && last->send &&
             strcmp(is->type, trace_envelope_of(last->send)->type) != 0))
            continue;
        const trace_event *asked = request_of(s, trace_send_of(s->t, e));
        /* hashicorp/raft also counts the reply to a call from before the read. */
        if (asked && asked->at_us < from_us && sim_count(drawn) >= s->t->header.nodes_n / 2)
            continue;
        draw_exchange(s, moments_of(&s->index, e->seq), part);
        drawn |= sim_one(is->head.from);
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

/* Draws the commit of a write, which is not on the write's path if a later leader makes it. */
static void draw_commit(const excerpt *s, const trace_path_leg *leg, load_part part)
{
    const request_record *r = leg->request ? request_record_of(s->model, leg->request) : NULL;
    if (!r || !r->entry || r->outcome != leg->ended ||
        r->outcome->as->request.status != SIM_STATUS_OK)
        return;
    for (size_t i = 0; i < s->commits.n; i++)
        if (s->commits.at[i].first <= r->entry->id.index &&
            r->entry->id.index <= s->commits.at[i].last)
            draw(moments_of(&s->index, s->commits.at[i].seq), part);
}

/* `has_waited`: it has failed or was slow, so it matters why the other voters did not help. */
static void draw_path(const excerpt *s, trace_path *path, load_part part, bool has_waited)
{
    uint32_t detours = 0;
    sim_us waits_from_us = path->legs_n ? path->legs->from_us : 0;
    for (const trace_path_leg *leg = path->legs; leg < path->legs + path->legs_n; leg++) {
        detours += leg->is_detour && leg->send;
        if (!leg->is_detour || (has_waited && detours <= DETOURS_MAX))
            draw_leg(s, leg, part);
        draw_commit(s, leg, part);
        if (!awaits_quorum(leg))
            waits_from_us = leg->to_us;
        else if ((leg + 1 == path->legs + path->legs_n || !awaits_quorum(leg + 1)) &&
                 is_of_confirmed_read(s, leg))
            draw_confirmations(s, leg, waits_from_us, part);
    }
    if (has_waited)
        draw_lacking(s, path, part);
    trace_path_free(path);
}

/* The moments of an attempt and of its answer, unless that comes after event `until`. */
static void draw_attempt(const excerpt *s, const trace_event *e, load_part part, uint64_t until)
{
    const request_record *r = request_record_of(s->model, e);
    if (!r)
        return;
    draw(moments_of(&s->index, r->last_attempt->seq), part);
    if (r->outcome && r->outcome->seq <= until)
        draw(moments_of(&s->index, r->outcome->seq), part);
}

/* A request that the script makes, or that is evidence of the failure. */
static void draw_request(const excerpt *s, const trace_event *e, load_part part)
{
    const request_record *r = request_record_of(s->model, e);
    if (!r || r->last_attempt->seq > s->last)
        return;
    trace_path path;
    trace_path_of_request(s->model, r->last_attempt, s->last, &path);
    bool has_waited = !r->outcome || r->outcome->as->request.status != SIM_STATUS_OK;
    for (size_t i = 0; i < path.legs_n; i++)
        has_waited |= path.legs[i].fault.set || path.legs[i].kind == TRACE_LEG_QUORUM;
    draw_path(s, &path, part, has_waited);
    draw_attempt(s, e, part, s->last);
}

static void draw_event(const excerpt *s, const trace_event *e, uint64_t until)
{
    if (e && e->seq <= until)
        draw(moments_of(&s->index, e->seq), LOAD_KEPT);
}

/* It has several attempts if it goes to several nodes, or follows a redirect. */
static void draw_turn(const excerpt *s, const sim_service_client *c, const sim_turn *turn,
                      bool has_waited)
{
    const uint64_t until = turn->answer ? turn->answer : s->last;
    moment *first = moment_of_turn(s, turn);
    if (turn->fate >= SIM_TURN_NO_LEADER || until < s->first || turn->request > s->last)
        return;
    for (trace_attempt a = {0}; *c->name && trace_next_attempt(s->model, c, turn, &a);) {
        draw_event(s, a.request, until);
        draw_event(s, a.response, until);
        draw_event(s, a.end, until);
    }
    for (const trace_event *e = trace_event_numbered(s->t, turn->request);
         !*c->name && e && e < s->t->events + s->t->events_n && e->at_us == turn->due; e++)
        if (e->kind == SIM_EVENT_REQUEST && e->cause == turn->command)
            draw_attempt(s, e, LOAD_KEPT, until);
    draw(first, LOAD_KEPT);
    draw(moments_of(&s->index, turn->answer), LOAD_KEPT);
    trace_path path;
    trace_path_of_turn(s->model, c, turn, until, &path);
    draw_path(s, &path, LOAD_KEPT, has_waited);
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
        if (turn->fate < SIM_TURN_NO_LEADER && until_us > turn->due + longest_us) {
            longest = turn;
            longest_us = until_us - turn->due;
        }
    }
    return longest;
}

/* No single band could count such an outage. */
static bool outlasts_stage(const excerpt *s, const trace_outage *o)
{
    bool outlasts = !o->gap->is_served || o->began->seq < s->first || o->last->seq > s->last;
    for (const trace_event *e = o->began + 1; !outlasts && e < o->last; e++)
        outlasts = routine_begins_stage(e);
    return outlasts;
}

bool routine_hides_outage(const excerpt *s, const trace_outage *o)
{
    const moment *end = moments_of(&s->index, o->gap->ended_by);
    return end && end->load.part == LOAD_ROUTINE && !outlasts_stage(s, o);
}

static void draw_outage(const excerpt *s, const trace_outage *o)
{
    const sim_turn *first = o->gap->turns_n ? &o->client->turns[o->gap->first_turn] : NULL;
    const sim_turn *last = trace_ending_turn(o);
    if (o->gap->turns_n)
        draw_turn(s, o->client, first, true);
    for (size_t i = 1; s->options.load && i < o->gap->turns_n && i < CHOSEN_TURNS_MAX; i++)
        if (first + i != last)
            draw_turn(s, o->client, first + i, true);
    const sim_turn *longest = longest_turn(o);
    if (longest && longest != first && longest != last)
        draw_turn(s, o->client, longest, true);
    if (last && last != first)
        draw_turn(s, o->client, last, false);
}

/* A lossy link causes one outage after another.  Those that are not drawn are counted. */
static void draw_outages(const excerpt *s, const sim_service_client *c)
{
    const trace_outage *longest = NULL;
    uint32_t in_stage = 0;
    uint64_t seq = s->first;
    for (const trace_outage *o = s->outages.at; o < s->outages.at + s->outages.n; o++) {
        if (o->client != c || o->last->seq < s->first || o->began->seq > s->last)
            continue;
        bool is_new_stage = false;
        for (; seq <= o->began->seq; seq++)
            is_new_stage |= routine_begins_stage(trace_event_numbered(s->t, seq));
        if (is_new_stage && longest)
            draw_outage(s, longest);
        in_stage = is_new_stage ? 1 : in_stage + 1;
        if (in_stage == 1 || sim_gap_length(o->gap) > sim_gap_length(longest->gap))
            longest = o;
        if (in_stage <= OUTAGES_MAX || outlasts_stage(s, o))
            draw_outage(s, o);
        const sim_turn *last = trace_ending_turn(o);
        const moment *m = last ? moment_of_turn(s, last) : NULL;
        for (load_turn *x = m ? m->load.turns : NULL; x; x = x->next)
            x->ends_outage |= x->turn == last;
    }
    if (longest)
        draw_outage(s, longest);
}

/* Shows how the load is served at first.  Several requests at once are a tangle, so only the
 * first load of the section that writes, or else the first that reads, is an example. */
static void draw_example(const excerpt *s)
{
    const sim_service *service = s->outages.service;
    const sim_service_client *best = NULL;
    for (const sim_service_client *c = service->clients;
         c < service->clients + service->clients_n; c++)
        if (c->turns_n && c->turns->fate == SIM_TURN_SERVED && moment_of_turn(s, c->turns) &&
            (!best || (best->reads && !c->reads)))
            best = c;
    if (best)
        draw_turn(s, best, best->turns, false);
}

static void draw_chosen_request(const excerpt *s, const sim_service_client *c)
{
    for (size_t i = 0; *c->name && i < c->turns_n; i++)
        if (c->turns[i].request == s->options.request)
            draw_turn(s, c, &c->turns[i], true);
    if (!*c->name)
        draw_request(s, trace_event_numbered(s->t, s->options.request), LOAD_KEPT);
}

static void draw_loads(const excerpt *s)
{
    if (!s->options.load)
        draw_example(s);
    for (size_t i = 0; i < routine_loads_n(s); i++) {
        const sim_service_client *c = &s->outages.service->clients[i];
        if (s->options.load && strcmp(s->options.load, c->name) != 0)
            continue;
        if (s->options.request)
            draw_chosen_request(s, c);
        else
            draw_outages(s, c);
    }
}

/* ---- all that is not routine ---- */

static load_part part_of_effect(const excerpt *s, const trace_event *e, load_part of_campaign)
{
    if (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE)
        return excerpt_load_of(s, e) ? LOAD_ROUTINE : LOAD_DRAWN;
    if (e->kind == SIM_EVENT_COMMIT)
        return e->as->range.to < e->as->range.from ? LOAD_KEPT : LOAD_ROUTINE;
    if (e->kind == SIM_EVENT_SEND || e->kind == SIM_EVENT_APPEND ||
        trace_disk_op(e) == SIM_DISK_OP_NOTIFIED ||
        trace_snapshot_op(e) == SIM_SNAPSHOT_OP_TAKEN)
        return LOAD_ROUTINE;
    const bool campaigns = e->kind == SIM_EVENT_TERM || e->kind == SIM_EVENT_VOTE ||
                           (e->kind == SIM_EVENT_ROLE && e->as->role.to != SIM_LEADER);
    return campaigns ? of_campaign : LOAD_KEPT;
}

static bool is_scripted(const excerpt *s, const moment *m)
{
    const trace_event *e = m->head.first;
    const sim_verb verb = trace_verb(trace_event_numbered(s->t, e->cause));
    return moment_is_tampered(m) || verb == SIM_VERB_HEARTBEAT || verb == SIM_VERB_SNAPSHOT;
}

static load_part part_of(const excerpt *s, const moment *m)
{
    if (m->marks || m->column == EVERYWHERE)
        return LOAD_KEPT;
    bool votes = m->received && message_look(m->received->send) == LOOK_VOTE;
    for (const message *x = m->sent; x; x = x->next_sent)
        votes |= message_look(x->send) == LOOK_VOTE && !message_answers(x) &&
                 !(x->to && x->to->load.is_idle);
    const load_part of_campaign = routine_counts_campaign(m) ? LOAD_ROUTINE : LOAD_DRAWN;
    load_part part = votes && !m->load.is_idle ? of_campaign : LOAD_ROUTINE;
    part = is_scripted(s, m) ? LOAD_DRAWN : part;
    for (const effect *x = m->effects; x; x = x->next) {
        const load_part own = part_of_effect(s, x->e, of_campaign);
        part = own > part ? own : part;
    }
    return part;
}

/* `caught_up`: the stage in which the catch-up of this node was last drawn. */
static void draw_if_notable(const excerpt *s, moment *m, uint32_t *caught_up)
{
    if (m->load.catches_up && *caught_up != m->load.stage) {
        moment *sender = m->received->from;
        *caught_up = m->load.stage;
        draw_exchange(s, m, LOAD_KEPT);
        if (sender && sender->received && message_is_refusal(sender->received->send))
            draw_exchange(s, sender, LOAD_KEPT);
    }
    const load_part part = part_of(s, m);
    if (part == LOAD_ROUTINE)
        return;
    for (message *x = m->sent; x; x = x->next_sent) /* why a candidate gets no answer */
        x->followed |= message_look(x->send) == LOOK_VOTE && !message_answers(x) &&
                       trace_model_transit(s->model, x->send, x->send->seq + 1).state !=
                           TRACE_TRANSIT_FLYING;
    for (const effect *x = m->effects; x; x = x->next)
        if ((x->e->kind == SIM_EVENT_REQUEST || x->e->kind == SIM_EVENT_RESPONSE) &&
            (m->marks || !excerpt_load_of(s, x->e)))
            draw_request(s, x->e, part);
    if (m->marks)
        draw_with_sends(s, m, part);
    else
        draw_exchange(s, m, part);
}

/* A refusal makes no sense without its request, nor does a commit without its whole quorum. */
static void draw_grounds(const excerpt *s, moment *m)
{
    const load_part part = m->load.part ? m->load.part : LOAD_DRAWN;
    if (m->received && message_is_refusal(m->received->send))
        draw_exchange(s, m, part);
    for (const effect *x = m->effects; x; x = x->next) {
        uint32_t n = 0;
        const uint64_t *causes =
            x->e->kind == SIM_EVENT_COMMIT ? trace_causes(x->last, &n) : NULL;
        for (uint32_t i = 0; i < n; i++)
            if (s->t->events[causes[i] - 1].kind == SIM_EVENT_DELIVER)
                draw_exchange(s, moments_of(&s->index, causes[i]), part);
    }
}

static bool is_of_load(const excerpt *s, const moment *m)
{
    bool is = m->kind == MOMENT_LOAD || m->load.turns;
    for (const effect *x = m->effects; x; x = x->next)
        is |= excerpt_load_of(s, x->e) != NULL;
    return is;
}

bool routine_choose(excerpt *s)
{
    const size_t turns = place_turns(s);
    size_t of_run = 0;
    for (size_t i = 0; turns && i < routine_loads_n(s); i++)
        of_run += s->outages.service->clients[i].turns_n;
    const sim_us us = s->t->events[s->last - 1].at_us - s->t->events[s->first - 1].at_us;
    const size_t drawn_max = us > LONG_RANGE_US ? LONG_RANGE_MAX : SHORT_RANGE_MAX;
    const bool is_short = (s->options.first || s->options.last) && turns <= drawn_max;
    const bool folds_loads = of_run >= FOLDED_FROM && (!is_short || s->options.load);
    for (size_t i = 0; !folds_loads && s->outages.service && i < s->moments.n; i++)
        s->moments.at[i]->load.part = is_of_load(s, s->moments.at[i]) ? LOAD_KEPT : LOAD_NONE;
    if (!folds_loads && (us < LONG_RANGE_US || trace_is_recording(s->t)))
        return false;
    uint32_t caught_up[SIM_NODES_MAX + 1] = {0};
    for (size_t i = 0; folds_loads && i < routine_loads_n(s); i++)
        if (s->outages.service->clients[i].turns_n)
            mark_loaded_times(s, &s->outages.service->clients[i]);
    find_stages(s);
    if (!s->elections)
        s->elections = trace_elections_until(s->t, s->t->events_n);
    find_futile_campaigns(s);
    if (!mark_minority(s) && !folds_loads)
        return false;
    if (folds_loads)
        draw_loads(s);
    for (size_t i = 0; i < s->moments.n; i++)
        if (s->moments.at[i]->load.part)
            draw_if_notable(s, s->moments.at[i], &caught_up[s->moments.at[i]->head.node]);
    for (size_t i = s->moments.n; i-- > 0;) /* a reply that it adds may commit too */
        if (s->moments.at[i]->load.part != LOAD_ROUTINE)
            draw_grounds(s, s->moments.at[i]);
    return true;
}
