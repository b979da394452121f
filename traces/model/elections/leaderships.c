/* leaderships.c - see traces/model/elections/leaderships.h. */
#include "traces/model/elections/leaderships.h"
#include "sim/quorum.h"

#include "sim/base/memory.h"
#include "traces/model/server_logs/origin.h"

enum {
    RECENT_MAX = 1024,     /* leaderships that a late report is compared with */
    HANDOVER_US = 2000000, /* an older TimeoutNow did not end the leadership */
};

typedef struct server_history {
    uint64_t term;               /* 0: unknown */
    size_t leadership;           /* 1 + the position of its latest one, or 0 */
    const trace_event *seen;     /* its latest own event */
    const trace_event *stopping; /* its note that it shuts down, until it restarts */
    const trace_event *left;     /* since this event it does not follow the newest leader */
    bool only_campaigned;        /* so it may return to that leader without a word */
    bool behind;                 /* at `left` it had not reached that leader's term */
} server_history;

typedef struct succession {
    trace_leadership *all;
    size_t n, capacity, newest; /* newest: 1 + a position, or 0 */
    size_t first;               /* the position at which the current cluster begins */
    uint32_t nodes_n;
    sim_set voters;
    server_history servers[SIM_NODES_MAX + 1];
} succession;

static trace_leadership *at(const succession *s, size_t place)
{
    return place ? &s->all[place - 1] : NULL;
}

static void end(const succession *s, trace_leadership *l, trace_ending reason,
                const trace_event *e)
{
    if (!l || l->ended)
        return;
    l->reason = reason;
    l->ended = e;
    l->last_seen = s->servers[l->leader].seen;
    if (l->handover && l->handover->at_us + HANDOVER_US < e->at_us)
        l->handover = NULL;
}

/* The leader is lost at the first desertion after which neither the leader nor a remaining
 * follower has logged anything. */
static void end_if_silent(const succession *s)
{
    uint64_t alive = 0;
    const trace_event *first = NULL;
    for (const server_history *h = s->servers + 1; h <= s->servers + s->nodes_n; h++)
        if (!h->left && h->seen && h->seen->kind != SIM_EVENT_CRASH && h->seen->seq > alive)
            alive = h->seen->seq;
    for (const server_history *h = s->servers + 1; h <= s->servers + s->nodes_n; h++)
        if (h->left && !h->behind && h->left->seq > alive && (!first || h->left < first))
            first = h->left;
    if (first)
        end(s, at(s, s->newest), TRACE_LOST_BY_FOLLOWERS, first);
}

static bool majority_remains(const succession *s)
{
    sim_set remaining = 0;
    for (sim_id id = 0; (id = sim_next(s->voters, id));)
        remaining |= s->servers[id].left ? 0 : sim_one(id);
    return sim_has_quorum_of(remaining, s->voters, false);
}

static void read_follower(succession *s, trace_leadership *l, const trace_event *e)
{
    server_history *h = &s->servers[e->node_id];
    const bool is_role = e->kind == SIM_EVENT_ROLE;
    const bool campaigns = trace_campaigns(e);
    if (e->kind == SIM_EVENT_TIMER && l->handover && !l->ended &&
        trace_envelope_of(l->handover)->head.to == e->node_id)
        l->handover = NULL; /* the TimeoutNow did not start this election */
    if (e->kind == SIM_EVENT_DELIVER && l->handover && !trace_witness(e) &&
        trace_envelope_of(e) == trace_envelope_of(l->handover))
        l->heeded = true;
    const bool has_left = (l->term && h->term > l->term) ||
                          (trace_observes(e, SIM_OBSERVED_NO_LEADER) &&
                           (!e->as->text.peer || e->as->text.peer == l->leader));
    if (campaigns || has_left) {
        h->only_campaigned = !has_left && (!h->left || h->only_campaigned);
        if (!h->left || h->behind) {
            h->left = e;
            h->behind = h->term && h->term < l->term;
        }
        if (!h->behind && !majority_remains(s)) {
            end_if_silent(s);
            end(s, l, TRACE_LOST_BY_FOLLOWERS, e);
        }
    } else if (is_role && e->as->role.to == SIM_FOLLOWER && h->only_campaigned) {
        h->left = NULL;
    }
}

static void read_leader(succession *s, trace_leadership *l, const trace_event *e)
{
    if (e->kind == SIM_EVENT_SEND && !l->ended &&
        sim_is_request(trace_envelope_of(e)->kind, SIM_RPC_TIMEOUT_NOW)) {
        l->handover = e;
        l->heeded = false;
    }
    if (!l->ended && trace_observes(e, SIM_OBSERVED_NO_QUORUM)) /* the handover has failed */
        l->handover = NULL;
    if (!l->ended && trace_observes(e, SIM_OBSERVED_STOPPING))
        l->stopping = e;
    trace_ending reason = TRACE_STILL_LEADS;
    if (e->kind == SIM_EVENT_CRASH)
        reason = TRACE_STOPPED;
    else if (e->kind == SIM_EVENT_RESTART)
        reason = TRACE_RESTARTED;
    else if (l->term && e->delta->term > l->term)
        reason = TRACE_SAW_NEWER_TERM;
    else if (e->kind == SIM_EVENT_ROLE && e->as->role.to != SIM_LEADER &&
             (!l->indirect || !l->term || e->as->role.to == SIM_FOLLOWER))
        reason = TRACE_STEPPED_DOWN;
    if (!reason) {
        l->shown = l->ended || l->indirect || trace_witness(e) ? l->shown : e;
        return;
    }
    if (reason == TRACE_RESTARTED && l == at(s, s->newest))
        end_if_silent(s);
    end(s, l, reason, e);
    l->resigned = e;
}

/* The leadership that a further statement is about, or NULL if it is a new one. */
static trace_leadership *find(const succession *s, sim_id leader, uint64_t term, bool indirect)
{
    trace_leadership *latest = at(s, s->servers[leader].leadership);
    if (latest && !(term && latest->term) && latest == at(s, s->newest) &&
        (!latest->resigned || (indirect && !term && s->servers[leader].seen)))
        return latest;
    for (size_t i = s->n; term && i > s->first && s->n - i < RECENT_MAX; i--) {
        trace_leadership *l = at(s, i);
        if (l->leader == leader && l->term == term)
            return indirect || l->indirect || !l->resigned ? l : NULL;
    }
    return NULL;
}

static void begin(succession *s, trace_leadership added)
{
    SIM_APPEND(s->all, s->n, s->capacity, added);
    s->servers[added.leader].leadership = s->n;
    const trace_leadership *newest = at(s, s->newest);
    if (newest && !newest->ended && added.term && added.term < newest->term) {
        end(s, at(s, s->n), TRACE_REPLACED, added.began);
        return;
    }
    if (newest && (!added.term || added.term != newest->term)) { /* else both lead */
        end_if_silent(s);
        for (size_t i = s->n - 1; i && s->n - i < RECENT_MAX; i--)
            end(s, at(s, i), TRACE_REPLACED, added.began);
    }
    s->newest = s->n;
    for (uint32_t id = 1; id <= s->nodes_n; id++)
        s->servers[id].left = NULL;
}

/* After all known followers have lost a leader without a log, it may have been elected again.
 */
static bool may_be_reelected(const succession *s, sim_id leader)
{
    bool lost = false;
    for (const server_history *h = s->servers + 1; h <= s->servers + s->nodes_n; h++) {
        if (h->seen && (!h->left || h == &s->servers[leader]))
            return false;
        lost |= h->left != NULL;
    }
    return lost;
}

/* A follower has lost the leader of a known term, which it had seen without a term. That may
 * have been an earlier term, so the term stays unknown, unless the leadership before it has the
 * same one. Returns the leadership that the follower has lost, or NULL if it is a new one. */
static trace_leadership *note_final_term(succession *s, trace_leadership *l, uint64_t term)
{
    if (l->final_term)
        return l->final_term == term ? l : NULL;
    l->final_term = term;
    trace_leadership *before = s->n > s->first + 1 && l == at(s, s->n) ? l - 1 : NULL;
    if (!before || before->leader != l->leader || before->resigned ||
        (before->term ? before->term : before->final_term) != term)
        return l;
    s->newest = s->servers[l->leader].leadership = --s->n;
    before->reason = TRACE_LOST_BY_FOLLOWERS;
    return before;
}

static void read_claim(succession *s, const trace_event *e, sim_id leader, uint64_t term)
{
    const bool indirect = leader != e->node_id || trace_witness(e);
    trace_leadership *l = find(s, leader, term, indirect);
    if (l && indirect && !term && may_be_reelected(s, leader))
        l = NULL;
    else if (l && term && !l->term && trace_observes(e, SIM_OBSERVED_HAD_LEADER))
        l = note_final_term(s, l, term);
    else if (l && !l->term)
        l->term = term;
    if (!l) {
        begin(s, (trace_leadership){leader, term, indirect, .began = e, .shown = e});
        if (!indirect && !trace_was_elected(at(s, s->n)))
            at(s, s->n)->stopping = s->servers[leader].stopping;
        return;
    }
    const bool is_newest = l == at(s, s->newest);
    if (l->indirect && !indirect && is_newest)
        *l = (trace_leadership){leader, l->term, .began = e, .shown = e};
    l->indirect &= indirect;
    if (!is_newest)
        return;
    s->servers[e->node_id].left = NULL;
    const trace_event *handover =
        trace_observes(e, SIM_OBSERVED_HAD_LEADER) ? l->handover : NULL;
    if (l->reason == TRACE_LOST_BY_FOLLOWERS && !l->resigned && majority_remains(s))
        *l = (trace_leadership){leader,
                                l->term,
                                l->indirect,
                                .began = l->began,
                                .handover = handover,
                                .heeded = l->heeded,
                                .final_term = l->final_term};
    l->shown = l->ended ? l->shown : e;
}

static void read_event(succession *s, const trace_event *e)
{
    server_history *h = &s->servers[e->node_id];
    if (e->delta->changed & SIM_STATE_TERM || e->unknown & SIM_STATE_TERM)
        h->term = e->delta->term;
    if (e->kind == SIM_EVENT_CONFIG && e->as->config.now.voters)
        s->voters = e->as->config.now.voters;
    if (trace_observes(e, SIM_OBSERVED_STOPPING) || e->kind == SIM_EVENT_RESTART)
        h->stopping = e->kind == SIM_EVENT_RESTART ? NULL : e;
    trace_leadership *own = at(s, h->leadership), *newest = at(s, s->newest);
    if (own && !own->resigned)
        read_leader(s, own, e);
    if (newest && newest->leader != e->node_id)
        read_follower(s, newest, e);
    if (e->delta->changed & SIM_STATE_ROLE && e->delta->role == SIM_LEADER)
        read_claim(s, e, e->node_id, h->term);
    else if ((trace_observes(e, SIM_OBSERVED_LEADER) ||
              trace_observes(e, SIM_OBSERVED_HAD_LEADER)) &&
             e->as->text.peer)
        read_claim(s, e, e->as->text.peer, e->as->text.term);
    if (!trace_witness(e) && e->kind != SIM_EVENT_DROP)
        h->seen = e;
}

static void end_cluster(succession *s, const trace *t, const trace_event *last)
{
    end_if_silent(s);
    for (; s->first < s->n; s->first++)
        end(s, &s->all[s->first], TRACE_CLUSTER_ENDED, last);
    s->newest = 0;
    s->voters = t->members.voters;
    memset(s->servers, 0, sizeof s->servers);
}

/* A transfer can fail. It is a handover only if its target leads the next term. */
static void confirm_handovers(const succession *s)
{
    for (size_t i = 0; i < s->n; i++) {
        trace_leadership *l = &s->all[i];
        if (l->handover &&
            (i + 1 == s->n || l[1].leader != trace_envelope_of(l->handover)->head.to ||
             (l->term && l[1].term && l[1].term != l->term + 1)))
            l->handover = NULL;
    }
}

static bool is_same_line(const trace_event *a, const trace_event *b)
{
    return a->origin && b->origin && a->node_id == b->node_id &&
           strcmp(a->origin->source, b->origin->source) == 0;
}

/* The term in which the line of this event shows its server time out, campaign or lead; or 0.
 */
static uint64_t term_of_campaign(const trace_event *first, const trace_event *end)
{
    uint64_t term = 0;
    bool campaigns = false;
    for (const trace_event *e = first; e < end && is_same_line(e, first); e++) {
        term = e->delta->changed & SIM_STATE_TERM ? e->delta->term : term;
        campaigns |= e->kind == SIM_EVENT_TIMER || trace_campaigns(e) ||
                     (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER);
    }
    return campaigns ? term : 0;
}

/* Whether the line of this new term is about something that its server did afterwards, and no
 * earlier line has led to that term. */
static bool only_mentions_term(const trace_event *first, const trace_event *end)
{
    const trace_event *e = first + 1;
    while (e < end && e->kind == SIM_EVENT_ROLE && is_same_line(e, first))
        e++;
    return first->kind == SIM_EVENT_TERM && !first->cause && e < end && e->origin &&
           first->origin && strcmp(e->origin->source, first->origin->source) == 0;
}

/* A follower can learn any higher term at once, but a candidate raises its term only by one.
 * A leader that is found in a higher term has entered it in a line that is missing. */
static void find_skipped_terms(trace_leadership *l, const trace_event *end)
{
    if (!l->term || !l->ended)
        return;
    const uint64_t campaign = term_of_campaign(l->ended, end);
    const bool is_found = !campaign && !l->indirect && l->reason == TRACE_SAW_NEWER_TERM &&
                          only_mentions_term(l->ended, end);
    const uint64_t term = is_found ? l->ended->delta->term : campaign;
    uint64_t highest = l->term;
    for (const trace_event *e = l->began; term > highest && e < l->ended; e++)
        if (e->delta->changed & SIM_STATE_TERM && e->delta->term > highest)
            highest = e->delta->term;
    if (term > highest && (is_found || term - highest > 1)) {
        l->first_skipped = highest + 1;
        l->last_skipped = term > l->first_skipped ? term - 1 : term;
    }
}

const trace_event *trace_leadership_place(const trace *t, const trace_leadership *leadership)
{
    const trace_event *began = leadership->began, *e = began;
    if (trace_observes(e, SIM_OBSERVED_HAD_LEADER))
        while (e > t->events && began->at_us - e[-1].at_us <= TRACE_PROMPT_US &&
               e[-1].node_id == began->node_id && e->kind != SIM_EVENT_TIMER)
            e--;
    return e;
}

trace_leadership *trace_leaderships_until(const trace *t, uint64_t seq, size_t *n)
{
    succession s = {.nodes_n = t->header.nodes_n, .voters = t->members.voters};
    for (uint64_t i = 0; i < seq; i++)
        if (i && t->imported && t->events[i].kind == SIM_EVENT_SECTION)
            end_cluster(&s, t, &t->events[i - 1]);
        else if (t->events[i].node_id && t->events[i].kind != SIM_EVENT_VIOLATION)
            read_event(&s, &t->events[i]);
    end_if_silent(&s);
    confirm_handovers(&s);
    for (size_t i = 0; t->imported && i < s.n; i++)
        find_skipped_terms(&s.all[i], t->events + seq);
    *n = s.n;
    return s.all;
}
