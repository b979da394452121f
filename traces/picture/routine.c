/* routine.c - chooses which moments of a run under load are drawn, and which a band counts.
 *
 * First every moment during a load becomes routine.  Then the notable ones are shown again:
 *
 *     n1 gets "add 1", and commits it          shown: the example of the steady service
 *     300 more writes, and their replication   routine
 *     n1 crashes, and n2 is elected            shown: a fault, and an election
 *     n1 restarts, and gets missed entries     shown: its first catch-up in this stage
 *
 * routine.h has the whole plan, and routine_choice.h says what it means to show a moment. */
#include "traces/picture/routine_choice.h"

#include "sim/base/compare.h"
#include "traces/model/event_times.h"
#include "traces/model/transit.h"

#include <assert.h>

enum {
    FOLDED_FROM = 5,      /* requests of a run; fewer are all drawn */
    SHORT_RANGE_MAX = 50, /* requests of a range of events that are all drawn */
    LONG_RANGE_MAX = 20,  /* the same, if it lasts longer than LONG_RANGE_US */
    LONG_RANGE_US = 1000000,
};

/* ---- where a load runs ---- */

/* Gives each request of the section to the moment of its start, and returns their number. */
static size_t place_turns(excerpt *s)
{
    size_t n = 0;
    for (size_t i = 0; i < routine_loads_n(s); i++) {
        const sim_service_client *c = &s->outages.service->clients[i];
        for (size_t k = c->turns_n; k-- > 0;) { /* backwards, because each goes to the front */
            moment *m = routine_turn_moment(s, &c->turns[k]);
            if (!m)
                continue;
            load_turn *placed = sim_arena_take(&s->arena, sizeof *placed);
            *placed = (load_turn){.next = m->load.turns, .client = c, .turn = &c->turns[k]};
            m->load.turns = placed;
            n++;
        }
    }
    return n;
}

/* Makes the moments routine from each `load` command of this client until its last request has
 * ended and the next one would be due, judging by the time between its last two. */
static void make_load_routine(excerpt *s, const sim_service_client *c)
{
    size_t at = 0;
    for (size_t i = 0; i < c->turns_n; i++) {
        const sim_turn *turn = &c->turns[i];
        const bool has_previous = i > 0 && turn[-1].command == turn->command;
        const uint64_t interval_us = has_previous ? turn->due - turn[-1].due : 0;
        const uint64_t until_us = sim_max(turn->ended, turn->due + interval_us);
        for (; at < s->moments.n && s->moments.at[at]->at_us <= until_us; at++)
            if (s->moments.at[at]->seq > turn->command)
                s->moments.at[at]->load.part = LOAD_ROUTINE;
    }
}

/* ---- what each moment is ---- */

/* Whether the event appends an entry that was committed before the stage began, and before its
 * message was sent. */
static bool appends_missed_entry(const excerpt *s, const moment *m, const trace_event *e,
                                 uint64_t stage_began)
{
    if (e->kind != SIM_EVENT_APPEND || !e->as->append.n || !m->received)
        return false;
    const sim_entry_id first = {e->as->append.index, e->as->append.entries[0].term};
    return trace_commits_have(&s->commits, first, sim_min(m->received->send->seq, stage_began));
}

/* Whether the moment's message changes nothing, because it is ignored, or is about the votes of
 * a pre-vote or an election that is over.  `last_change` has, by node, its latest new role,
 * term or crash. */
static bool is_late(const excerpt *s, const moment *m, const uint64_t *last_change)
{
    const message *x = m->received;
    if (!x || (m->kind != MOMENT_NODE && m->kind != MOMENT_LOSS))
        return false;
    if (m->marks || m->effects || message_is_injected(x) || x->delayed ||
        trace_is_caught(m->head.first))
        return false; /* it is evidence, has an effect, or is the script's doing */
    if (m->ignored)
        return true;
    if (message_look(x->send) != LOOK_VOTE)
        return false;
    const trace_event *request = routine_request_of(s, x->send);
    return request && last_change[request->node_id] > request->seq;
}

/* If the event sends an answer, tells that to the moment in which its request has arrived. */
static void link_answer(const excerpt *s, const trace_event *e)
{
    if (e->kind != SIM_EVENT_SEND || !message_is_answer(e))
        return;
    moment *arrival = routine_request_arrival(s, e);
    if (arrival)
        arrival->load.answer = excerpt_message(s, e);
}

/* Sets `stage`, `is_late`, `is_idle`, `catches_up` and `answer` in each moment's `load`.  It
 * reads the earlier sections too, because a campaign may have ended there. */
static void survey_moments(excerpt *s)
{
    uint32_t stage = 1;
    uint64_t stage_began = s->first;
    uint64_t last_change[SIM_NODES_MAX + 1] = {0};
    for (uint64_t seq = 1; seq <= s->last; seq++) {
        const trace_event *e = trace_event_numbered(s->t, seq);
        if (seq >= s->first && routine_begins_stage(e)) {
            stage++;
            stage_began = seq;
        }
        if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_TERM ||
            e->kind == SIM_EVENT_CRASH)
            last_change[e->node_id] = seq;
        moment *m = moments_of(&s->index, seq);
        if (!m)
            continue;
        const bool begins_moment = m->seq == seq;
        if (begins_moment)
            m->load.is_idle = m->load.is_late = is_late(s, m, last_change);
        /* A win is in the stage that it begins. */
        if (begins_moment || e->kind == SIM_EVENT_ROLE)
            m->load.stage = stage;
        m->load.catches_up |= appends_missed_entry(s, m, e, stage_began);
        link_answer(s, e);
    }
}

/* ---- what is notable ---- */

static bool is_request_or_response(const trace_event *e)
{
    return e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE;
}

static bool asks_for_vote(const message *x)
{
    return message_look(x->send) == LOOK_VOTE && !message_answers(x);
}

/* The part that one effect deserves.  `of_campaign` is that of the steps of a campaign. */
static load_part part_of_effect(const excerpt *s, const trace_event *e, load_part of_campaign)
{
    if (is_request_or_response(e)) /* the script's own requests are drawn */
        return excerpt_load_of(s, e) ? LOAD_ROUTINE : LOAD_DRAWN;
    if (e->kind == SIM_EVENT_COMMIT) /* a commit index that goes back is notable */
        return e->as->range.to < e->as->range.from ? LOAD_KEPT : LOAD_ROUTINE;
    const bool replicates = e->kind == SIM_EVENT_SEND || e->kind == SIM_EVENT_APPEND ||
                            trace_disk_op(e) == SIM_DISK_OP_NOTIFIED ||
                            trace_snapshot_op(e) == SIM_SNAPSHOT_OP_TAKEN;
    if (replicates)
        return LOAD_ROUTINE;
    const bool campaigns = e->kind == SIM_EVENT_TERM || e->kind == SIM_EVENT_VOTE ||
                           (e->kind == SIM_EVENT_ROLE && e->as->role.to != SIM_LEADER);
    if (campaigns)
        return of_campaign;
    return LOAD_KEPT; /* such as a fault, a win, a truncation or a change of members */
}

/* Whether a `heartbeat` or `snapshot` command has caused the moment, or the script has dropped,
 * forged or delayed its message. */
static bool is_scripted(const excerpt *s, const moment *m)
{
    const trace_event *e = m->head.first;
    const sim_verb verb = trace_verb(trace_event_numbered(s->t, e->cause));
    return moment_is_tampered(m) || verb == SIM_VERB_HEARTBEAT || verb == SIM_VERB_SNAPSHOT;
}

/* Whether it receives a message about votes, or sends such a request; TimeoutNow is one too.
 * An idle moment does not count, nor does a request whose arrival is idle. */
static bool takes_part_in_vote(const moment *m)
{
    if (m->load.is_idle)
        return false;
    if (m->received && message_look(m->received->send) == LOOK_VOTE)
        return true;
    for (const message *x = m->sent; x; x = x->next_sent)
        if (asks_for_vote(x) && !(x->to && x->to->load.is_idle))
            return true;
    return false;
}

/* The part that a moment deserves by itself: the highest of its messages and its effects. */
static load_part part_of(const excerpt *s, const moment *m)
{
    if (m->marks || m->column == EVERYWHERE)
        return LOAD_KEPT; /* evidence of the failure, or a row such as a cut or a note */
    const load_part of_campaign = routine_counts_campaign(m) ? LOAD_ROUTINE : LOAD_DRAWN;
    load_part part = LOAD_ROUTINE;
    if (is_scripted(s, m))
        part = LOAD_DRAWN;
    else if (takes_part_in_vote(m))
        part = of_campaign;
    for (const effect *x = m->effects; x; x = x->next) {
        const load_part of_effect = part_of_effect(s, x->e, of_campaign);
        if (of_effect > part)
            part = of_effect;
    }
    return part;
}

/* Shows how a node gets missed entries, with the refusal that has made the leader send them. */
static void show_catch_up(const excerpt *s, moment *m)
{
    assert(m->received);
    moment *sender = m->received->from;
    routine_show_exchange(s, m, LOAD_KEPT);
    if (sender && sender->received && message_is_refusal(sender->received->send))
        routine_show_exchange(s, sender, LOAD_KEPT);
}

/* A request for a vote that is stopped at once explains why its candidate gets no answer. */
static void follow_stopped_vote_requests(const excerpt *s, const moment *m)
{
    for (message *x = m->sent; x; x = x->next_sent)
        if (asks_for_vote(x) &&
            trace_model_transit(s->model, x->send, x->send->seq + 1).state !=
                TRACE_TRANSIT_FLYING)
            x->followed = true;
}

static void show_if_notable(const excerpt *s, moment *m)
{
    const load_part part = part_of(s, m);
    if (part == LOAD_ROUTINE)
        return;
    follow_stopped_vote_requests(s, m);
    for (const effect *x = m->effects; x; x = x->next) /* a load's request only as evidence */
        if (is_request_or_response(x->e) && (m->marks || !excerpt_load_of(s, x->e)))
            routine_show_request(s, x->e, part);
    if (m->marks)
        routine_show_with_sends(s, m, part);
    else
        routine_show_exchange(s, m, part);
}

/* A refusal makes no sense without its request, nor does a commit without its whole quorum. */
static void show_grounds(const excerpt *s, moment *m)
{
    const load_part part = m->load.part == LOAD_NONE ? LOAD_DRAWN : m->load.part;
    if (m->received && message_is_refusal(m->received->send))
        routine_show_exchange(s, m, part);
    for (const effect *x = m->effects; x; x = x->next) {
        if (x->e->kind != SIM_EVENT_COMMIT)
            continue;
        uint32_t causes_n = 0;
        const uint64_t *causes = trace_causes(x->last, &causes_n);
        for (uint32_t i = 0; i < causes_n; i++)
            if (s->t->events[causes[i] - 1].kind == SIM_EVENT_DELIVER)
                routine_show_exchange(s, moments_of(&s->index, causes[i]), part);
    }
}

/* Shows the first chunk of a snapshot that a node gets in a stage, and the next after one that
 * the script has dropped.  `shown_in` is the stage in which it has got such a chunk, or 0. */
static void show_chunk(const excerpt *s, moment *m, uint32_t *shown_in)
{
    if (m->kind == MOMENT_LOSS && moment_is_tampered(m))
        *shown_in = 0;
    if (m->kind == MOMENT_LOSS || *shown_in == m->load.stage)
        return;
    *shown_in = m->load.stage;
    show_catch_up(s, m);
}

/* Whether the moment is the first loss of its link to a cut or by chance.  `losing` has, by
 * sender, the links that have had theirs. */
static bool take_first_loss(const moment *m, sim_set *losing)
{
    if (m->kind != MOMENT_LOSS || message_look(m->received->send) == LOOK_VOTE)
        return false;
    const sim_drop reason = m->head.first->as->message.drop;
    sim_set *links = &losing[message_from(m->received)];
    if ((reason != SIM_DROP_CUT && reason != SIM_DROP_LOSSY) ||
        sim_has(*links, message_to(m->received)))
        return false;
    *links |= sim_one(message_to(m->received));
    return true;
}

/* Shows the first loss of each link of which no request has shown one. */
static void show_first_losses(const excerpt *s)
{
    sim_set losing[SIM_NODES_MAX + 1] = {0};
    for (size_t i = 0; i < s->moments.n; i++)
        if (s->moments.at[i]->load.part != LOAD_ROUTINE)
            take_first_loss(s->moments.at[i], losing);
    for (size_t i = 0; i < s->moments.n; i++)
        if (take_first_loss(s->moments.at[i], losing))
            routine_show_exchange(s, s->moments.at[i], LOAD_KEPT);
}

static void show_notable_moments(const excerpt *s)
{
    uint32_t chunk_shown_in[SIM_NODES_MAX + 1] = {0};
    /* By node: the stage in which its catch-up was last shown. */
    uint32_t caught_up_in[SIM_NODES_MAX + 1] = {0};
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        if (m->load.part == LOAD_NONE)
            continue;
        const bool ends_pause = m->appends && m->received && m->received->waits;
        if ((m->load.catches_up || ends_pause) && caught_up_in[m->head.node] != m->load.stage) {
            caught_up_in[m->head.node] = m->load.stage;
            show_catch_up(s, m);
        }
        const message *x = m->received;
        if (x && message_look(x->send) == LOOK_SNAPSHOT && !message_answers(x))
            show_chunk(s, m, &chunk_shown_in[message_to(x)]);
        show_if_notable(s, m);
    }
    for (size_t i = s->moments.n; i-- > 0;) /* backwards: a reply that it adds may commit too */
        if (s->moments.at[i]->load.part != LOAD_ROUTINE)
            show_grounds(s, s->moments.at[i]);
}

/* ---- the whole section ---- */

static sim_us section_us(const excerpt *s)
{
    return s->t->events[s->last - 1].at_us - s->t->events[s->first - 1].at_us;
}

/* Whether the loads get bands.  `turns_n` is the number of their requests in the section. */
static bool should_fold_loads(const excerpt *s, size_t turns_n)
{
    size_t of_run = 0;
    for (size_t i = 0; i < routine_loads_n(s); i++)
        of_run += s->outages.service->clients[i].turns_n;
    if (!turns_n || of_run < FOLDED_FROM)
        return false;
    if (s->options.load)
        return true; /* only the requests of that load are to be drawn */
    /* A reader who has chosen a short range of events wants to see all of it. */
    const bool is_range = s->options.first || s->options.last;
    const size_t drawn_max = section_us(s) > LONG_RANGE_US ? LONG_RANGE_MAX : SHORT_RANGE_MAX;
    return !is_range || turns_n > drawn_max;
}

/* Without bands for the loads, no cycle may fold their requests either. */
static void keep_all_requests(const excerpt *s)
{
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        bool is_of_load = m->kind == MOMENT_LOAD || m->load.turns;
        for (const effect *x = m->effects; x; x = x->next)
            is_of_load |= excerpt_load_of(s, x->e) != NULL;
        m->load.part = is_of_load ? LOAD_KEPT : LOAD_NONE;
    }
}

/* Two things can be routine: what happens while a load runs, and the repeated campaigns of a
 * minority.  The second are looked for if the loads get bands, and else only in a long
 * section that was simulated. */
bool routine_choose(excerpt *s)
{
    const size_t turns_n = place_turns(s);
    const bool folds_loads = should_fold_loads(s, turns_n);
    if (folds_loads) {
        for (size_t i = 0; i < routine_loads_n(s); i++)
            make_load_routine(s, &s->outages.service->clients[i]);
    } else {
        if (excerpt_is_loaded(s))
            keep_all_requests(s);
        if (section_us(s) < LONG_RANGE_US || trace_is_recording(s->t))
            return false;
    }

    survey_moments(s);
    if (!s->elections)
        s->elections = trace_elections_until(s->t, s->t->events_n);
    routine_find_failed_campaigns(s);
    const bool folds_minority = routine_has_voting_minority(s);
    if (!folds_loads && !folds_minority)
        return false;

    if (folds_minority)
        routine_fold_minority(s);
    if (folds_loads) {
        routine_show_loads(s);
        show_first_losses(s);
    }
    show_notable_moments(s);
    return true;
}
