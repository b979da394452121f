/* episode_decisions.c - marks the messages that decide a campaign or a request, for a story.
 *
 *     n1 writes "add 1" as w to n2 n3: pending
 *     AppendEntriesReply n2 → n1 ok match 2 · write "add 1" as w (2@1): ok
 *
 * Only later events show that such a message is decisive, so this pass runs before the episodes
 * are read.  It marks no request of a marked reply, because episode_messages.c adds those. */
#include "sim/base/compare.h"
#include "traces/causes/dependencies.h"
#include "traces/model/episodes/episode_survey.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_events.h"
#include "traces/model/message_fields.h"
#include "traces/model/replies.h"
#include "traces/model/typed_fields.h"

typedef struct awaited_entry {
    uint64_t index; /* 0: none */
    sim_us since_us;
} awaited_entry;

/* Of the entries that a leader has not committed yet, only the two ends count. */
typedef struct awaited_entries {
    awaited_entry first, last;
} awaited_entries;

typedef struct marker {
    const episode_survey *s;
    message_part *parts;
    uint32_t line;  /* of the latest request that is followed */
    bool has_delay; /* a slow commit is marked, and no fault or leader has changed since */
    struct {
        awaited_entries followed, requested;
    } leaders[SIM_NODES_MAX + 1];
    uint64_t acknowledged[SIM_NODES_MAX + 1]; /* by each follower, since the latest election */
} marker;

/* `e` is any event of the message, or NULL.  Of two parts, the later one in the enum stays. */
static void mark(const marker *m, const trace_event *e, message_part part)
{
    if (e && m->parts[trace_envelope_of(e)->send] < part)
        m->parts[trace_envelope_of(e)->send] = part;
}

/* ---- campaigns ---- */

/* The row of an election draws the winner's votes, so only the requests for them are marked.  A
 * brief story has room only for the answers that a loser gets. */
static void mark_call(const marker *m, const trace_call *call)
{
    const trace_campaign *c = call->campaign;
    const bool is_brief = m->s->story->is_brief;
    if (!c->won) {
        mark(m, call->reply.send, PART_OF_FAILURE);
        if (!is_brief)
            mark(m, call->request.send, PART_OF_FAILURE);
        return;
    }
    if (is_brief)
        return;
    const trace_rpc rpc = trace_envelope_of(call->request.send)->rpc;
    if (rpc == TRACE_RPC_VOTE && trace_message_arrived(call->request) &&
        call->request.end < c->ended)
        mark(m, call->request.send, PART_OF_VICTORY);
    /* A denial would be drawn, so without this a campaign would seem to follow from that. */
    if (rpc == TRACE_RPC_PRE_VOTE && trace_message_arrived(call->reply) &&
        call->reply.end < c->stood && trace_envelope_of(call->reply.send)->answer == TRACE_YES)
        mark(m, call->reply.send, PART_OF_VICTORY);
}

/* The call of a leader that makes the candidate a follower again. */
static void mark_defeat(const marker *m, const trace_campaign *c)
{
    const trace_event *call = c->ended ? trace_delivery_behind(m->s->t, c->ended) : NULL;
    if (call && sim_is_request(trace_envelope_of(call)->kind, SIM_RPC_APPEND))
        mark(m, call, PART_OF_ANSWER);
}

static bool loses_request(const trace_campaign *c)
{
    for (const trace_call *call = c->calls; call; call = call->of_campaign)
        if (call->request.end && !trace_message_arrived(call->request))
            return true;
    return false;
}

/* A first election without a rival or a loss only begins the run. */
static void mark_campaigns(const marker *m)
{
    const trace_campaign *next = NULL;
    for (const trace_campaign *c = trace_latest_campaign(m->s->elections); c; c = c->previous) {
        const bool is_routine = c->won && !c->previous && (!next || next->began > c->ended);
        next = c;
        if (is_routine && !(m->s->has_room && loses_request(c)))
            continue;
        for (const trace_call *call = c->calls; call; call = call->of_campaign)
            mark_call(m, call);
        if (!c->won && m->s->has_room)
            mark_defeat(m, c);
    }
}

/* ---- requests ---- */

static bool is_acknowledgment(const trace_event *e)
{
    return e && e->kind == SIM_EVENT_DELIVER && !e->as->message.ignored &&
           trace_envelope_of(e)->rpc == TRACE_RPC_APPEND &&
           trace_envelope_of(e)->answer == TRACE_YES;
}

/* Whether to mark what decides this request.  A line in a loop is followed only once. */
static bool follow(marker *m, const trace_event *request)
{
    if (trace_load_of(m->s->t, request) || request->line <= m->line)
        return false;
    m->line = request->line;
    return true;
}

/* A leader waits for a node to catch up before it adds that node, or hands over to it. */
static void mark_catch_up(const marker *m, const trace_event *e)
{
    const trace_event *reply = trace_delivery_behind(m->s->t, e);
    if (is_acknowledgment(reply))
        mark(m, reply, PART_OF_ANSWER);
}

static void await_entry(awaited_entries *awaited, uint64_t index, const trace_event *append)
{
    awaited->last = (awaited_entry){index, append->at_us};
    if (!awaited->first.index)
        awaited->first = awaited->last;
}

/* Returns how long the first entry has waited for this commit, or 0 if it still waits. */
static sim_us take_committed(awaited_entries *awaited, const trace_event *commit)
{
    const awaited_entry first = awaited->first;
    if (!first.index || first.index > commit->as->range.to)
        return 0;
    if (awaited->last.index <= commit->as->range.to)
        awaited->last.index = 0;
    awaited->first = awaited->last;
    return commit->at_us - first.since_us;
}

/* A write is followed if it has a name, and a change of members always. */
static void read_append(marker *m, const trace_event *e)
{
    for (const request_entry *x = request_entries_in(m->s->model, e); x; x = x->in_batch) {
        await_entry(&m->leaders[e->node_id].requested, x->id.index, e);
        if (*trace_or_empty(x->attempt->as->request.name) && follow(m, x->attempt))
            await_entry(&m->leaders[e->node_id].followed, x->id.index, e);
    }
    const trace_event *behind = trace_delivery_behind(m->s->t, e);
    if (behind && !is_acknowledgment(behind))
        return; /* a follower's copy, or the first entry of a term */
    for (uint32_t i = 0; i < e->as->append.n && e->cause; i++) {
        if (e->as->append.entries[i].kind != SIM_ENTRY_CONFIG)
            continue;
        await_entry(&m->leaders[e->node_id].followed, e->as->append.index + i, e);
        mark_catch_up(m, e);
    }
}

/* Each follower's first acknowledgment of a followed entry counts until the commit.  So a write
 * that stays pending shows who does have it. */
static void read_acknowledgment(marker *m, const trace_event *e)
{
    uint64_t *before = &m->acknowledged[trace_sender(e)];
    uint64_t index = 0;
    if (!trace_model_acknowledged(m->s->model, e, &index) || index <= *before)
        return;
    const uint64_t first = m->leaders[e->node_id].followed.first.index;
    const uint64_t last = m->leaders[e->node_id].followed.last.index;
    if ((*before < first && first <= index) || (*before < last && last <= index))
        mark(m, e, PART_OF_ANSWER);
    *before = index;
}

/* A commit that takes longer than a round trip gets the last acknowledgment of its quorum. */
static void read_commit(marker *m, const trace_event *e)
{
    take_committed(&m->leaders[e->node_id].followed, e);
    const sim_us waited_us = take_committed(&m->leaders[e->node_id].requested, e);
    if (waited_us <= EPISODE_LATE_US || m->has_delay)
        return;
    uint32_t n = 0;
    const uint64_t *quorum = trace_causes(e, &n);
    uint64_t last = 0;
    for (uint32_t i = 0; i < n; i++)
        if (is_acknowledgment(trace_event_numbered(m->s->t, quorum[i])))
            last = sim_max(last, quorum[i]);
    mark(m, trace_event_numbered(m->s->t, last), PART_OF_ANSWER);
    m->has_delay = true;
}

static uint64_t round_of(const trace_event *reply)
{
    return trace_event_fields(reply).round;
}

/* The last acknowledgment before the answer, and those of other followers in the same round or
 * the nearest later one (thesis 6.4).  Only those of a lease can be older than the read. */
static void mark_confirmations(const marker *m, const request_record *read)
{
    const trace *t = m->s->t;
    const trace_event *answer = read->outcome;
    const trace_event *news = trace_delivery_behind(t, answer);
    if (news && trace_envelope_of(news)->rpc == TRACE_RPC_OTHER) {
        mark(m, news, PART_OF_ANSWER); /* a follower has asked its leader */
        answer = trace_send_of(t, news);
    }
    const trace_event *since =
        episode_asks_for_lease(read->last_attempt) ? t->events : read->last_attempt;
    const trace_event *last = NULL;
    const trace_event *of_follower[SIM_NODES_MAX + 1] = {0};
    for (const trace_event *e = answer; e > since; e--) {
        if (e->node_id == answer->node_id && e->kind == SIM_EVENT_ROLE)
            break;
        if (e->node_id != answer->node_id || !is_acknowledgment(e))
            continue;
        last = last ? last : e;
        const trace_event **kept = &of_follower[trace_sender(e)];
        if (round_of(e) >= round_of(last) && (!*kept || round_of(e) < round_of(*kept)))
            *kept = e;
    }
    for (uint32_t id = 1; id <= t->header.nodes_n; id++)
        mark(m, of_follower[id], PART_OF_ANSWER);
}

/* Each follower's first acknowledgment of a message that has left the request's node since the
 * request.  The search ends at `end`, which may be NULL, or with that node's office. */
static void mark_round(const marker *m, const trace_event *request, const trace_event *end)
{
    const trace *t = m->s->t;
    sim_set heard = 0;
    for (const trace_event *e = request; e < (end ? end : t->events + t->events_n); e++) {
        if (e->node_id != request->node_id)
            continue;
        if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_CRASH)
            break;
        if (!is_acknowledgment(e) || sim_has(heard, trace_sender(e)))
            continue;
        const trace_event *call = trace_delivery_behind(t, trace_send_of(t, e));
        if (call && trace_send_of(t, call) > request) {
            mark(m, e, PART_OF_ANSWER);
            heard |= sim_one(trace_sender(e));
        }
    }
}

static void read_request(marker *m, const trace_event *e)
{
    const request_record *r = request_record_of(m->s->model, e);
    if (!r || r->kind != TRACE_REQUEST_READ || !e->as->request.linearizable)
        return;
    const bool is_served = r->outcome && r->outcome->as->request.status == SIM_STATUS_OK;
    const bool has_name = *trace_or_empty(e->as->request.name);
    if (!(is_served || has_name) || !follow(m, e))
        return;
    if (is_served)
        mark_confirmations(m, r);
    if (has_name) /* it may have waited for its quorum, or never got one */
        mark_round(m, e, r->outcome);
}

static void read_send(const marker *m, const trace_event *e)
{
    const trace *t = m->s->t;
    if (sim_is_request(trace_envelope_of(e)->kind, SIM_RPC_TIMEOUT_NOW))
        mark_catch_up(m, e);
    const trace_event *cause = trace_event_numbered(t, e->cause);
    if (!cause)
        return;
    const bool is_asked_for =
        cause->kind == SIM_EVENT_TIMER &&
        trace_verb(trace_event_numbered(t, cause->cause)) == SIM_VERB_HEARTBEAT;
    const bool forwards = cause->kind == SIM_EVENT_REQUEST && !trace_load_of(t, cause) &&
                          trace_envelope_of(e)->rpc == TRACE_RPC_OTHER;
    if (is_asked_for || forwards)
        mark(m, e, PART_OF_SCRIPT);
}

static void read_role(marker *m, const trace_event *e)
{
    memset(&m->leaders[e->node_id], 0, sizeof *m->leaders);
    if (e->as->role.to != SIM_LEADER)
        return;
    memset(m->acknowledged, 0, sizeof m->acknowledged);
    m->has_delay = false;
}

static void mark_requests(marker *m)
{
    const trace *t = m->s->t;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (trace_begins_fault(e) || trace_fault_role_of(e) == TRACE_ENDS_FAULT)
            m->has_delay = false;
        if (is_acknowledgment(e))
            read_acknowledgment(m, e);
        else if (e->kind == SIM_EVENT_APPEND)
            read_append(m, e);
        else if (e->kind == SIM_EVENT_COMMIT)
            read_commit(m, e);
        else if (e->kind == SIM_EVENT_REQUEST)
            read_request(m, e);
        else if (e->kind == SIM_EVENT_SEND)
            read_send(m, e);
        else if (e->kind == SIM_EVENT_ROLE)
            read_role(m, e);
    }
}

void episode_mark_decisions(const episode_survey *s, message_part *parts)
{
    marker m = {.s = s};
    m.parts = parts;
    if (!episode_is_flooded(s))
        mark_campaigns(&m);
    if (s->has_room)
        mark_requests(&m);
}
