/* episode_messages.c - chooses the single messages of a story (episodes.h).
 *
 * A message gets an episode where it arrives or is lost, if one of these facts holds:
 *
 *     named      a `deliver` line moves it, and no other
 *     evidence   its arrival is a marked step of the failure, or that of a fact or a loss
 *     displaced  it was forged, copied, held or delayed, or has outlasted a crash or a start
 *     scripted   `ignore` or `refuse` has caught it, or `inject` has given it a reason
 *     lost       the script's request behind it is delayed, or waits at the next fault
 *     answered   its reply has an episode, and no other episode shows its entries
 *     outdated   it is an append or a snapshot of a term that its receiver has left
 *
 * A run with a load has too many of the following, so they count only in other runs:
 *
 *     refusal    it is a reply that says no, and is not ignored
 *     disk       it acknowledges entries while some disk is slow or held
 *     rare       it is no vote, append or snapshot, and no reply to one, such as ReadIndex
 *     repeated   it is a snapshot that its receiver has already
 *
 * These count under a load too, if the story has *room*, which means that it fits a page:
 *
 *     lossy      a lossy link takes it while such a delayed request waits
 *     campaign   it belongs to a failed campaign, or is a winner's request or pre-vote
 *     cut        it is the first that a cut takes on its link; without room, only an append
 *
 * These need room in any run:
 *
 *     decisive   it decides a request, or ends a campaign; see episode_decisions.c
 *     snapshot   it is a chunk, or the reply to one
 *     first      it is the first that a lossy link takes
 *     missed     it is the refusal of a follower that lacks committed entries
 *
 * A step-down, a repair, an installation or the late outcome of a request names the message
 * that causes it, in its own episode.
 *
 * A *chapter* ends at each fault, election and section.  Within one, a link shows each kind of
 * message once and counts the others, unless they are named or evidence.  A loss also counts
 * the later ones of its kind that have no episode, for as long as the link's fault lasts. */
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/model/episodes/episode_survey.h"
#include "traces/model/event_times.h"
#include "traces/model/message_fields.h"
#include "traces/model/replies.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/typed_fields.h"

#include <stdlib.h>

enum { CAUSES_MAX = 32 }; /* between a lost message and its request */

typedef struct told_kind { /* of message, on one link */
    uint64_t key;
    size_t chapter; /* SIZE_MAX: the message is routine, so one that matters gets an episode */
    size_t link_fault; /* see episode_link() */
    trace_episode_message *message;
} told_kind;

typedef struct message_survey {
    sim_set lost_before[SIM_NODES_MAX + 1]; /* by sender: the links that have lost one */
    message_part *parts;                    /* by the position of a send */
    size_t *campaigns;             /* the same: the place of its failed campaign, or 0 */
    bool *was_held;                /* by the position of a send */
    bool *brings_news;             /* by the seq of a delivery: an episode shows its entries */
    const trace_event *delay_end;  /* the answer to the latest delayed request, or NULL */
    trace_episode_message **told;  /* by the seq of a delivery or a drop; or NULL */
    const trace_event *next_fault; /* the first after the event that was last asked about */
    size_t chapter;                /* the place of the episode that begins it */
    size_t places_seen;
    sim_pool *pool;
    sim_map kinds; /* of told_kind */
    struct {
        /* The latest of each, or NULL. */
        const trace_event *stopped_or_started, *outdated, *disk_released;
        uint64_t voted_term;
        sim_set told_votes;    /* for this node, in that term */
        bool has_told_refusal; /* of entries, and it has appended none since */
    } nodes[SIM_NODES_MAX + 1];
} message_survey;

/* ---- the facts ---- */

static bool ends_message(const trace_event *e)
{
    return e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_DROP;
}

/* The search ends with the line, or at its second message. */
static bool is_named(const trace *t, const trace_event *e)
{
    if (e->seq == 1 || trace_verb(e - 1) != SIM_VERB_DELIVER)
        return false;
    for (const trace_event *x = e + 1; x < t->events + t->events_n; x++) {
        if (x->kind == SIM_EVENT_COMMAND)
            break;
        if (x->kind == SIM_EVENT_DELIVER)
            return false;
    }
    return true;
}

static bool is_evidence(const trace_dependencies *d, const trace_event *e)
{
    if (!d->distance || !d->blames)
        return false;
    for (int i = 0; i < 2; i++)
        if (d->facts[i] && d->step[d->facts[i]] == e->seq)
            return true;
    for (uint32_t i = 0; i < d->losses_n; i++)
        if (d->step[d->losses[i].seq] == e->seq)
            return true;
    return trace_mark_of(d, e->seq) != NULL;
}

/* The later of two events that come after the send, or NULL.  Each may be NULL. */
static const trace_event *later_than(const trace_event *send, const trace_event *one,
                                     const trace_event *other)
{
    const trace_event *later = !one || (other && other > one) ? other : one;
    return later && later > send ? later : NULL;
}

static const trace_event *outlasted_lifecycle(const episode_survey *s, const trace_event *e)
{
    const sim_message *head = &trace_envelope_of(e)->head;
    return later_than(trace_send_of(s->t, e), s->messages->nodes[head->from].stopped_or_started,
                      s->messages->nodes[head->to].stopped_or_started);
}

static bool is_tampered_with(const episode_survey *s, const trace_event *e)
{
    const trace_event *send = trace_send_of(s->t, e);
    const bool is_copy = send->as->message.id != e->as->message.id;
    return send->as->message.forged || trace_is_caught(e) || is_copy ||
           s->messages->was_held[trace_envelope_of(e)->send];
}

/* Whether it is a reply that a slow or held disk has kept back. */
static bool has_waited_for_disk(const episode_survey *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const trace_event *send = trace_send_of(s->t, e);
    const trace_event *released = s->messages->nodes[m->head.from].disk_released;
    const bool is_slow = trace_model_fault(s->model, TRACE_FAULT_DISK_SLOW, m->head.from, 0);
    const trace_event *request =
        m->reply && (released || is_slow) ? trace_delivery_behind(s->t, send) : NULL;
    return request && ((released > request && released < send) ||
                       (is_slow && send->at_us - request->at_us > EPISODE_LATE_US));
}

/* Which nodes acknowledge an entry, and in which order, is what such a fault changes. */
static bool acknowledges_during_disk_fault(const episode_survey *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (m->rpc != TRACE_RPC_APPEND || m->answer != TRACE_YES ||
        trace_fields_of(m).match <= episode_node(s, m->head.to)->commit)
        return false;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(s->t->header.nodes_n), id));)
        if (trace_model_fault(s->model, TRACE_FAULT_DISK_SLOW, id, 0) ||
            trace_model_fault(s->model, TRACE_FAULT_DISK_HELD, id, 0))
            return true;
    return false;
}

/* A snapshot's reply says no until the last chunk has arrived. */
static bool is_refusal(const trace_envelope *m)
{
    return m->reply && m->answer == TRACE_NO && m->rpc != TRACE_RPC_SNAPSHOT;
}

/* The model has taken the delivery, but not yet what its receiver does. */
static bool is_outdated(const episode_survey *s, const trace_event *delivery)
{
    const trace_envelope *m = trace_envelope_of(delivery);
    const bool is_from_leader = m->rpc == TRACE_RPC_APPEND || m->rpc == TRACE_RPC_SNAPSHOT;
    return is_from_leader && !m->reply && m->head.term &&
           m->head.term < episode_node(s, m->head.to)->term;
}

static bool repeats_snapshot(const episode_survey *s, const trace_event *delivery)
{
    const trace_envelope *m = trace_envelope_of(delivery);
    if (s->wanted && s->wanted->told_by[delivery->seq])
        return false; /* the row of its reply has already given it a row or a count */
    return sim_is_request(m->kind, SIM_RPC_SNAPSHOT) && trace_fields_of(m).has_last &&
           trace_fields_of(m).last.index <= episode_node(s, m->head.to)->snapshot.index;
}

/* Events are asked about in their order, so all searches together pass the trace once. */
static const trace_event *fault_after(const episode_survey *s, const trace_event *e)
{
    const trace_event **next = &s->messages->next_fault;
    if (*next < e)
        *next = e;
    while (*next < s->t->events + s->t->events_n &&
           ((*next)->kind < SIM_EVENT_CRASH || (*next)->kind > SIM_EVENT_HEAL))
        ++*next;
    return *next;
}

/* The request that the causes of the event lead back to, or NULL. */
static const trace_event *request_behind(const trace *t, const trace_event *x)
{
    for (int i = 0; x && x->kind != SIM_EVENT_REQUEST; i++)
        x = i == CAUSES_MAX || trace_ends_chain(t, x) ? NULL
                                                      : trace_event_numbered(t, x->cause);
    return x;
}

/* The script's request that has caused the lost message, or NULL. */
static const trace_event *request_of_loss(const episode_survey *s, const trace_event *drop)
{
    const trace_event *x = request_behind(s->t, trace_send_of(s->t, drop));
    return x && !trace_load_of(s->t, x) && request_record_of(s->model, x) ? x : NULL;
}

/* The answer to the lost message's request, if that had to wait for a message that something
 * else has caused, such as a heartbeat; else NULL. */
static const trace_event *delayed_answer(const episode_survey *s, const trace_event *drop)
{
    const trace_event *request = request_of_loss(s, drop);
    const trace_event *answer = request ? request_record_of(s->model, request)->outcome : NULL;
    return answer && answer->at_us > drop->at_us && !request_behind(s->t, answer) ? answer
                                                                                  : NULL;
}

static bool is_lost_during_delay(const episode_survey *s, const trace_event *drop)
{
    return drop->as->message.drop == SIM_DROP_LOSSY && !episode_is_flooded(s) &&
           !s->story->is_brief && s->messages->delay_end && drop < s->messages->delay_end;
}

static bool leaves_request_waiting(const episode_survey *s, const trace_event *drop)
{
    const trace_event *x = request_of_loss(s, drop);
    if (!x)
        return false;
    const request_record *r = request_record_of(s->model, x);
    const bool is_answered = r->outcome && r->outcome < drop;
    if (is_answered && trace_envelope_of(drop)->head.to == x->node_id)
        return false; /* its node no longer waits for anything */
    return !r->outcome || r->outcome->as->request.status != SIM_STATUS_OK ||
           fault_after(s, drop) < r->outcome || delayed_answer(s, drop);
}

/* A load's calls overtake each other, and then the follower lacks no committed entry. */
static bool refuses_for_missed_entries(const episode_survey *s, const trace_event *reply)
{
    const trace_envelope *m = trace_envelope_of(reply);
    const trace_event *request = is_refusal(m) ? trace_model_request(s->model, reply) : NULL;
    return request &&
           episode_node(s, m->head.from)->last.index < trace_event_fields(request).commit;
}

static bool loss_matters(const episode_survey *s, const trace_event *drop)
{
    const trace_envelope *m = trace_envelope_of(drop);
    if (drop->as->message.drop == SIM_DROP_CORRUPT)
        return true;
    if (sim_is_request(m->kind, SIM_RPC_SNAPSHOT))
        return !episode_is_flooded(s);
    return leaves_request_waiting(s, drop) || is_lost_during_delay(s, drop) ||
           (!s->has_load && !s->story->is_brief && is_refusal(m));
}

static bool matters(const episode_survey *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const bool is_ignored = e->kind == SIM_EVENT_DELIVER && e->as->message.ignored;
    if (is_ignored && is_refusal(m) && !is_tampered_with(s, e) &&
        !trace_send_of(s->t, e)->as->message.scripted)
        return false;
    if (s->messages->parts[m->send] != PART_ROUTINE)
        return true;
    if (m->rpc == TRACE_RPC_SNAPSHOT && s->has_room && !is_ignored)
        return true;
    if (!s->has_load && m->rpc == TRACE_RPC_OTHER && !(m->reply && s->story->is_brief))
        return true;
    if (sim_is_request(m->kind, SIM_RPC_TIMEOUT_NOW))
        return true;
    if (trace_send_of(s->t, e)->as->message.scripted == SIM_SCRIPTED_INJECT)
        return true;
    if (e->kind == SIM_EVENT_DROP)
        return loss_matters(s, e);
    if (is_tampered_with(s, e) || (!s->story->is_brief && is_outdated(s, e)))
        return true;
    if (s->story->is_brief && e->as->message.ignored)
        return false;
    /* A load always has messages on their way, and some that are refused. */
    if (s->has_load)
        return s->has_room && refuses_for_missed_entries(s, e);
    const bool is_timely_heartbeat =
        trace_is_empty_append(m) && e->at_us - trace_send_of(s->t, e)->at_us <= EPISODE_LATE_US;
    return (outlasted_lifecycle(s, e) && !is_timely_heartbeat) || is_refusal(m) ||
           has_waited_for_disk(s, e) ||
           (!s->story->is_brief &&
            (acknowledges_during_disk_fault(s, e) || repeats_snapshot(s, e)));
}

/* ---- a message ---- */

static sim_id hub_of(const trace_envelope *m)
{
    return m->reply ? m->head.to : m->head.from;
}

static sim_id peer_of(const trace_envelope *m)
{
    return m->reply ? m->head.from : m->head.to;
}

/* Its facts, as the only one of its episode. */
static trace_episode_message facts_of(const episode_survey *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const trace_event *send = trace_send_of(s->t, e);
    const trace_event *lifecycle = outlasted_lifecycle(s, e);
    const trace_event *request = is_refusal(m) ? trace_delivery_behind(s->t, send) : NULL;
    const trace_episode_message *told = request ? s->messages->told[request->seq] : NULL;
    bool is_just_above = false; /* the episode of its own may have been added already */
    for (size_t place = s->out->n; told && place && place + 2 > s->out->n; place--)
        is_just_above |= episode_at(s, place)->message == told;
    return (trace_episode_message){
        .hub = hub_of(m),
        .outlasted = lifecycle
                         ? lifecycle
                         : later_than(send, s->messages->nodes[m->head.from].outdated, NULL),
        .has_waited_for_disk = has_waited_for_disk(s, e),
        .is_late = e->at_us - send->at_us > EPISODE_LATE_US,
        .is_on_slow_link = trace_model_fault(s->model, TRACE_FAULT_OWN_LATENCY, m->head.from,
                                             m->head.to) != NULL,
        .is_reason_told = is_just_above && told->ends_n == 1 && request->seq == send->cause,
    };
}

/* ---- the requests of replies ---- */

/* The delivery of the request that this message answers; NULL if there is none, or it is
 * unknown. */
static const trace_event *request_of_reply(const episode_survey *s, const trace_event *e)
{
    if (!s->wanted || !trace_envelope_of(e)->reply)
        return NULL;
    const trace_event *request = trace_model_request(s->model, e);
    return request && !s->messages->brings_news[request->seq] ? request : NULL;
}

/* The reply has an episode, so the next reading gives its request one. */
static void want_request(const episode_survey *s, const trace_event *reply)
{
    const trace_event *request = request_of_reply(s, reply);
    if (!request || s->wanted->told_by[request->seq] == request->seq)
        return;
    s->wanted->told_by[request->seq] = request->seq;
    s->wanted->has_grown |= !s->messages->told[request->seq];
}

/* The message counts the reply, so the episode of its own request counts the reply's. */
static void count_reply(const episode_survey *s, trace_episode_message *message,
                        const trace_event *reply)
{
    const trace_event *request = request_of_reply(s, reply);
    if (!request || s->wanted->told_by[request->seq])
        return;
    for (uint32_t i = 0; i < message->ends_n; i++) {
        const trace_event *first = request_of_reply(s, message->ends[i]);
        if (first && first < request && first->node_id == request->node_id &&
            trace_same_type(trace_envelope_of(first), trace_envelope_of(request))) {
            s->wanted->told_by[request->seq] = first->seq;
            s->wanted->has_grown = true;
        }
    }
}

static uint64_t teller_of(const episode_survey *s, const trace_event *e)
{
    return s->wanted ? s->wanted->told_by[e->seq] : 0;
}

static bool is_wanted(const episode_survey *s, const trace_event *e)
{
    return teller_of(s, e) == e->seq;
}

/* ---- the messages of one episode ---- */

static void add_end(const episode_survey *s, trace_episode_message *message,
                    const trace_event *e)
{
    want_request(s, e);
    message->peers |= sim_one(peer_of(trace_envelope_of(e)));
    message->ends[message->ends_n++] = e;
    s->messages->told[e->seq] = message;
    const trace_envelope *m = trace_envelope_of(e);
    if (e->kind == SIM_EVENT_DELIVER && m->rpc == TRACE_RPC_APPEND && is_refusal(m))
        s->messages->nodes[m->head.from].has_told_refusal = true;
}

static trace_episode_message *new_message(const episode_survey *s, const trace_event *e)
{
    trace_episode_message *message = sim_arena_take(&s->out->arena, sizeof *message);
    *message = facts_of(s, e);
    message->ends = (const trace_event **)sim_arena_take(
        &s->out->arena, s->t->header.nodes_n * sizeof(const trace_event *));
    add_end(s, message, e);
    return message;
}

static bool have_same_fields(const trace_envelope *one, const trace_envelope *other)
{
    const trace_fields a = trace_fields_of(one);
    const trace_fields b = trace_fields_of(other);
    return trace_same_type(one, other) && one->answer == other->answer &&
           one->head.term == other->head.term && a.match == b.match && a.end == b.end &&
           a.entries_n == b.entries_n && a.round == b.round && a.last.index == b.last.index &&
           a.taken == b.taken;
}

/* A shared row of requests cannot say how each receiver reacts, so other rows must. */
static bool has_told_answers(const episode_survey *s, const trace_event *first,
                             const trace_event *e)
{
    if (e->as->message.ignored)
        return false;
    const message_part part = s->messages->parts[trace_envelope_of(e)->send];
    if (part != s->messages->parts[trace_envelope_of(first)->send])
        return false;
    return part != PART_ROUTINE || (is_outdated(s, first) && is_outdated(s, e)) ||
           (is_wanted(s, first) && is_wanted(s, e));
}

static bool refuses_stale_term(const episode_survey *s, const trace_event *reply)
{
    const trace_event *request = trace_model_request(s->model, reply);
    return request &&
           trace_envelope_of(request)->head.term < trace_envelope_of(reply)->head.term;
}

/* A log is its owner's own reason to refuse an append, and an office to deny a vote. */
static bool have_same_reason(const episode_survey *s, const trace_event *a,
                             const trace_event *b)
{
    if (trace_envelope_of(a)->rpc == TRACE_RPC_APPEND)
        return refuses_stale_term(s, a) && refuses_stale_term(s, b);
    return !trace_node_leads(episode_node(s, trace_envelope_of(a)->head.from)) &&
           !trace_node_leads(episode_node(s, trace_envelope_of(b)->head.from)) &&
           sim_equals(trace_or_empty(trace_send_of(s->t, a)->as->message.why),
                      trace_or_empty(trace_send_of(s->t, b)->as->message.why));
}

/* Whether the words of the message are true of this one too, which has another peer. */
static bool can_share(const episode_survey *s, const trace_episode_message *message,
                      const trace_event *e)
{
    const trace_event *first = message->ends[0];
    const trace_envelope *m = trace_envelope_of(e);
    if (message->is_counted_alone || message->more || message->hub != hub_of(m) ||
        sim_has(message->peers, peer_of(m)) || first->kind != e->kind ||
        !have_same_fields(trace_envelope_of(first), m))
        return false;
    /* A message that the script has handled has words of its own, and so has a late one. */
    const trace_episode_message own = facts_of(s, e);
    if (is_tampered_with(s, first) || is_tampered_with(s, e) ||
        message->has_waited_for_disk != own.has_waited_for_disk ||
        !sim_equals(trace_or_empty(trace_scripted_reason(trace_send_of(s->t, first))),
                    trace_or_empty(trace_scripted_reason(trace_send_of(s->t, e)))))
        return false;
    if (e->kind == SIM_EVENT_DROP)
        return first->as->message.drop == e->as->message.drop;
    if (is_refusal(m) && !e->as->message.ignored && !have_same_reason(s, first, e))
        return false;
    const bool is_plain =
        !message->outlasted && !own.outlasted && !message->is_late && !own.is_late;
    return is_plain && (m->reply || has_told_answers(s, first, e)) &&
           message->is_reason_told == own.is_reason_told &&
           sim_equals(trace_or_empty(first->as->message.ignored),
                      trace_or_empty(e->as->message.ignored));
}

/* ---- repeats ---- */

static size_t chapter_of(const episode_survey *s)
{
    message_survey *survey = s->messages;
    for (; survey->places_seen < s->out->n; survey->places_seen++) {
        const trace_episode_kind kind = s->out->at[survey->places_seen].kind;
        if (kind == TRACE_EPISODE_FAULT || kind == TRACE_EPISODE_ELECTION ||
            kind == TRACE_EPISODE_MESSAGES || kind == TRACE_EPISODE_SECTION)
            survey->chapter = survey->places_seen + 1;
    }
    survey->places_seen = s->out->n; /* a preset's episode can be taken back */
    return survey->chapter;
}

/* A leader goes back through a follower's log, and each refused step says something new.  For
 * the refusal of such a step, this is 1 + the index at which it asks; else 0. */
static uint64_t refused_step(const episode_survey *s, const trace_event *e)
{
    if (!s->has_room || !is_refusal(trace_envelope_of(e)))
        return 0;
    const trace_event *request = trace_model_request(s->model, e);
    const trace_event *earlier =
        request ? trace_delivery_behind(s->t, trace_send_of(s->t, request)) : NULL;
    const bool goes_back = earlier && is_refusal(trace_envelope_of(earlier));
    return goes_back ? 1 + trace_event_fields(request).prev.index : 0;
}

/* Whether it is the chunk that follows a reply which confirms no byte, as after a restart. */
static bool begins_snapshot_again(const episode_survey *s, const trace_event *e)
{
    if (!s->has_room || !sim_is_request(trace_envelope_of(e)->kind, SIM_RPC_SNAPSHOT))
        return false;
    const trace_event *reply = trace_delivery_behind(s->t, trace_send_of(s->t, e));
    return reply && trace_envelope_of(reply)->rpc == TRACE_RPC_SNAPSHOT &&
           !trace_event_fields(reply).taken;
}

/* The result is valid until the next call. */
static told_kind *kind_of(const episode_survey *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const char *of_sender = trace_or_empty(trace_scripted_reason(trace_send_of(s->t, e)));
    const uint64_t facts[] = {m->head.from,
                              m->head.to,
                              m->answer,
                              e->kind,
                              sim_hash_string(of_sender),
                              e->as->message.rule,
                              s->messages->parts[m->send] == PART_OF_VICTORY,
                              refused_step(s, e),
                              begins_snapshot_again(s, e),
                              s->has_room && is_tampered_with(s, e),
                              e->kind == SIM_EVENT_DROP ? e->as->message.drop : 0};
    const uint64_t key = sim_hash_bytes(sim_hash_string(m->type), facts, sizeof facts);
    return sim_map_place(s->messages->pool, &s->messages->kinds, key);
}

/* ---- episodes ---- */

/* The rows of votes keep the campaign's own row from telling its result, or drawing them again.
 */
static void note_vote(const episode_survey *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (m->rpc != TRACE_RPC_VOTE && m->rpc != TRACE_RPC_PRE_VOTE)
        return;
    const sim_id candidate = hub_of(m);
    trace_episode *campaigns = episode_at(s, s->messages->campaigns[m->send]);
    if (campaigns)
        campaigns->term.has_votes_below = true;
    if (m->rpc != TRACE_RPC_VOTE || m->answer != TRACE_YES || e->kind != SIM_EVENT_DELIVER)
        return;
    if (s->messages->nodes[candidate].voted_term < m->head.term) {
        s->messages->nodes[candidate].voted_term = m->head.term;
        s->messages->nodes[candidate].told_votes = 0;
    }
    if (s->messages->nodes[candidate].voted_term == m->head.term)
        s->messages->nodes[candidate].told_votes |= sim_one(m->head.from);
}

/* Returns the message of the episode that it joins or begins. */
static trace_episode_message *tell(episode_survey *s, const trace_event *e, bool stands_alone)
{
    const trace_envelope *m = trace_envelope_of(e);
    trace_episode *x = stands_alone ? NULL : episode_if_last(s, TRACE_EPISODE_MESSAGE);
    if (x && can_share(s, x->message, e)) {
        add_end(s, x->message, e);
        x->seq = e->seq;
    } else {
        trace_episode_message *message = new_message(s, e);
        message->is_counted_alone = stands_alone;
        x = episode_add_turning_point(s, TRACE_EPISODE_MESSAGE, e);
        x->message = message;
        x->node = message->hub;
    }
    x->peers = x->message->peers;
    note_vote(s, e);
    if (stands_alone) /* the script has chosen the order */
        s->copy_barrier = s->out->n;
    /* No row above may show an entry that the peer gets with this message or after it. */
    episode_involve(s, s->out->n, sim_one(peer_of(m)));
    return x->message;
}

static void tell_or_count(episode_survey *s, const trace_event *e, bool stands_alone)
{
    const sim_message *head = &trace_envelope_of(e)->head;
    const size_t chapter = chapter_of(s);
    told_kind *kind = kind_of(s, e);
    const message_part part = s->messages->parts[trace_envelope_of(e)->send];
    const bool needs_row = stands_alone || is_wanted(s, e) || part == PART_OF_ANSWER;
    if (!needs_row && kind->message && kind->chapter == chapter) {
        kind->message->more++;
        count_reply(s, kind->message, e);
        return;
    }
    kind->message = tell(s, e, stands_alone);
    kind->message->is_plain =
        (part != PART_ROUTINE || is_wanted(s, e)) && !stands_alone && !is_tampered_with(s, e);
    kind->chapter = chapter;
    kind->link_fault = *episode_link(s, head->from, head->to);
}

/* A cut also takes the heartbeats and acknowledgments in flight.  Their rows would part those
 * of `cut n1 <-> n2 n3`, and the next loss says the same. */
static bool is_caught_in_passing(const episode_survey *s, const trace_event *drop)
{
    const trace_envelope *m = trace_envelope_of(drop);
    const bool acknowledges = m->rpc == TRACE_RPC_APPEND && m->answer == TRACE_YES;
    return drop->kind == SIM_EVENT_DROP && drop->as->message.drop == SIM_DROP_CUT &&
           (acknowledges || trace_is_empty_append(m)) &&
           trace_send_of(s->t, drop)->seq + 1 < drop->seq;
}

/* For a message that is lost to a fault, and that does not matter otherwise. */
static void read_routine_loss(episode_survey *s, const trace_event *drop)
{
    const sim_message *head = &trace_envelope_of(drop)->head;
    told_kind *kind = kind_of(s, drop);
    const bool is_same_fault =
        kind->message && kind->link_fault == *episode_link(s, head->from, head->to) &&
        (drop->as->message.drop != SIM_DROP_CRASHED ||
         s->messages->nodes[head->to].stopped_or_started < kind->message->ends[0]);
    if (is_same_fault) {
        kind->message->more++;
        count_reply(s, kind->message, drop);
        return;
    }
    const bool may_delay_load = trace_envelope_of(drop)->rpc == TRACE_RPC_APPEND;
    const sim_drop reason = drop->as->message.drop;
    const bool shows_fault =
        reason == SIM_DROP_CUT || (reason == SIM_DROP_LOSSY && s->has_room);
    if ((episode_is_flooded(s) && !may_delay_load) || s->story->is_brief || !shows_fault ||
        sim_has(s->messages->lost_before[head->from], head->to))
        return;
    kind->message = tell(s, drop, /*stands_alone=*/false);
    kind->chapter = SIZE_MAX;
    kind->link_fault = *episode_link(s, head->from, head->to);
}

/* For a request that does not matter by itself. */
static void read_answered_request(episode_survey *s, const trace_event *e)
{
    if (is_wanted(s, e))
        tell(s, e, /*stands_alone=*/false)->is_plain = true;
    else if (s->messages->told[teller_of(s, e)])
        s->messages->told[teller_of(s, e)]->more++;
}

/* An outage may take the place of such a write's episode, and so of its arrows. */
static bool is_failed_write_of_load(const episode_survey *s, sim_entry_id id)
{
    const trace_event *request = s->has_load ? request_attempt_for(s->model, id) : NULL;
    if (!request || !trace_load_of(s->t, request))
        return false;
    const request_record *r = request_record_of(s->model, request);
    return !r->outcome || r->outcome->as->request.status != SIM_STATUS_OK || r->miss;
}

static void note_news(const episode_survey *s, const trace_event *append)
{
    const trace_event *delivery = trace_delivery_behind(s->t, append);
    if (!delivery)
        return;
    for (uint32_t i = 0; i < append->as->append.n; i++) {
        const sim_entry *entry = &append->as->append.entries[i];
        const sim_entry_id id = {append->as->append.index + i, entry->term};
        if (episode_is_news(entry) && !is_failed_write_of_load(s, id))
            s->messages->brings_news[delivery->seq] = true;
    }
}

static void note_event(episode_survey *s, const trace_event *e)
{
    message_survey *survey = s->messages;
    if (e->kind == SIM_EVENT_HOLD)
        survey->was_held[trace_envelope_of(e)->send] = true;
    if (!e->node_id || sim_event_is_message(e->kind))
        return;
    if (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_RESUME)
        survey->nodes[e->node_id].stopped_or_started = e;
    const bool steps_down = e->kind == SIM_EVENT_ROLE && trace_node_leads(&s->before);
    if (trace_disk_op(e) == SIM_DISK_OP_RELEASED)
        survey->nodes[e->node_id].disk_released = e;
    if (e->kind == SIM_EVENT_TERM || steps_down)
        survey->nodes[e->node_id].outdated = e;
    if (e->kind == SIM_EVENT_APPEND)
        note_news(s, e);
    const bool is_write = e->kind == SIM_EVENT_DISK && e->as->disk.write;
    if (is_write || e->kind == SIM_EVENT_SNAPSHOT ||
        e->delta->changed & ~(uint32_t)SIM_STATE_LEADER)
        episode_note_effect(s, trace_delivery_behind(s->t, e));
}

void episode_read_messages(episode_survey *s, const trace_event *e)
{
    if (!s->messages)
        return;
    note_event(s, e);
    if (e->kind == SIM_EVENT_NOTE && e->as->text.lost_answer)
        episode_add_turning_point(s, TRACE_EPISODE_ACT, e);
    if (!ends_message(e))
        return;
    if (e->kind == SIM_EVENT_DROP && e->as->message.drop == SIM_DROP_SCRIPT) {
        note_vote(s, e); /* it has an episode of episode_faults.c */
        want_request(s, e);
        return;
    }
    const sim_message *head = &trace_envelope_of(e)->head;
    if (!head->from || !head->to || head->from == head->to || e->as->message.hidden ||
        trace_send_of(s->t, e)->as->message.hidden)
        return;
    const bool stands_alone = is_named(s->t, e) || is_evidence(s->story->focus, e);
    const bool is_cut = e->kind == SIM_EVENT_DROP && e->as->message.drop == SIM_DROP_CUT;
    const bool is_lossy = e->kind == SIM_EVENT_DROP && e->as->message.drop == SIM_DROP_LOSSY;
    const bool finds_node_down =
        e->kind == SIM_EVENT_DROP && e->as->message.drop == SIM_DROP_CRASHED;
    const trace_event *answer = is_lossy ? delayed_answer(s, e) : NULL;
    if (answer && (!s->messages->delay_end || answer > s->messages->delay_end))
        s->messages->delay_end = answer;
    if (stands_alone || matters(s, e))
        tell_or_count(s, e, stands_alone);
    else if (s->has_room && is_caught_in_passing(s, e))
        return;
    else if (is_cut || is_lossy || finds_node_down)
        read_routine_loss(s, e);
    else if (teller_of(s, e))
        read_answered_request(s, e);
    if (is_cut || (is_lossy && s->has_room))
        s->messages->lost_before[head->from] |= sim_one(head->to);
}

bool episode_has_told(const episode_survey *s, const trace_event *delivery)
{
    return s->messages && delivery && s->messages->told[delivery->seq];
}

bool episode_take_refusal(const episode_survey *s, sim_id node)
{
    if (!s->messages)
        return false;
    const bool has_refused = s->messages->nodes[node].has_told_refusal;
    s->messages->nodes[node].has_told_refusal = false;
    return has_refused;
}

void episode_note_effect(episode_survey *s, const trace_event *delivery)
{
    if (episode_has_told(s, delivery))
        s->messages->told[delivery->seq]->has_effect = true;
}

/* The episode of the message, if it has only this one and nothing but logs stands below it. */
static trace_episode *own_episode_above(const episode_survey *s, const trace_event *delivery)
{
    trace_episode *above = episode_at(s, s->out->n - 1);
    if (above && above->kind == TRACE_EPISODE_LOGS)
        above = episode_at(s, s->out->n - 2);
    if (!above || above->kind != TRACE_EPISODE_MESSAGE || above->first != delivery ||
        above->message->ends_n > 1)
        return NULL;
    /* The row of its broken rule stands between the two. */
    return trace_mark_of(s->story->focus, delivery->seq) ? NULL : above;
}

void episode_take_cause(episode_survey *s, const trace_event *delivery)
{
    if (!s->messages || !delivery || !trace_sender(delivery) ||
        trace_sender(delivery) == delivery->node_id)
        return;
    trace_episode *x = episode_at(s, s->out->n);
    trace_episode *own = own_episode_above(s, delivery);
    if (own) {
        own->is_removed = true;
        x->message = own->message;
        x->message->is_counted_alone = x->matters = true;
    } else if (s->messages->told[delivery->seq]) {
        x->is_told_above = true;
    } else {
        x->message = new_message(s, delivery);
    }
    s->caused_place = s->out->n;
    episode_note_effect(s, delivery);
}

void episode_note_campaign(const episode_survey *s, const trace_campaign *c, size_t place)
{
    if (!s->messages)
        return;
    for (const trace_call *call = c->calls; call; call = call->of_campaign) {
        s->messages->campaigns[trace_envelope_of(call->request.send)->send] = place;
        if (call->reply.send)
            s->messages->campaigns[trace_envelope_of(call->reply.send)->send] = place;
    }
}

sim_set episode_told_votes(const episode_survey *s, sim_id candidate, uint64_t term)
{
    if (!s->messages || s->messages->nodes[candidate].voted_term != term)
        return 0;
    return s->messages->nodes[candidate].told_votes;
}

void episode_begin_messages(episode_survey *s)
{
    if (!s->story || !s->story->has_messages)
        return;
    const size_t n = (size_t)s->t->events_n + 1;
    s->messages = sim_alloc(sizeof *s->messages);
    s->messages->was_held = sim_alloc(n * sizeof(bool));
    s->messages->brings_news = sim_alloc(n * sizeof(bool));
    s->messages->told =
        (trace_episode_message **)sim_alloc(n * sizeof(trace_episode_message *));
    s->messages->next_fault = s->t->events;
    s->messages->pool = sim_pool_new(NULL);
    s->messages->kinds = (sim_map){.item_bytes = sizeof(told_kind)};
    s->messages->parts = sim_alloc(n * sizeof(message_part));
    s->messages->campaigns = sim_alloc(n * sizeof(size_t));
    episode_mark_decisions(s, s->messages->parts);
}

void episode_end_messages(episode_survey *s)
{
    if (!s->messages)
        return;
    sim_pool_free(s->messages->pool);
    free(s->messages->parts);
    free(s->messages->campaigns);
    free(s->messages->was_held);
    free(s->messages->brings_news);
    free((void *)s->messages->told);
    free(s->messages);
    s->messages = NULL;
}
