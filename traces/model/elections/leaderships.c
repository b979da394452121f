/* leaderships.c - finds who led when, even from logs that omit much (see leaderships.h).
 *
 * It reads the events in order.  A "claim" is an event that names a leader.  It is direct if
 * the leader's own log has it, and indirect if another server reports it.  A follower has
 * "left" its leader once it campaigns, enters a higher term, or says that it has lost that
 * leader.
 *
 *     n1 becomes leader in term 2      a direct claim, which begins a leadership
 *     n2 notes that n1 leads term 2    an indirect claim about the same one
 *     n2 campaigns                     n2 has left, but n1 and n3 are still a majority
 *     n3 campaigns                     no majority remains, so the leadership ends
 *     n3 becomes leader in term 3      the next one begins
 *
 * Many lines name no term, which is then 0.  The rules for those are heuristics. */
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
    size_t leadership;           /* the number of its latest one */
    const trace_event *seen;     /* its latest own event */
    const trace_event *stopping; /* its note that it shuts down, until it restarts */
    const trace_event *left; /* the event with which it has left the newest leader, or NULL */
    bool only_campaigned;    /* so it may return to that leader without a word */
    bool is_behind;          /* at `left` it had not reached that leader's term */
} server_history;

/* Leaderships are numbered from 1, because the list moves when it grows.  0 means none. */
typedef struct succession {
    const trace_event *end; /* of the events that are read */
    trace_leadership *all;
    size_t n, capacity;
    size_t newest;            /* the number of the one that the followers are compared with */
    size_t of_other_clusters; /* so many at the front belong to clusters that have ended */
    sim_id nodes_n;
    sim_set voters;
    sim_set removed; /* by the newest leader, which has stopped sending to them */
    server_history servers[SIM_NODES_MAX + 1];
} succession;

static trace_leadership *numbered(const succession *s, size_t number)
{
    return number ? &s->all[number - 1] : NULL;
}

static trace_leadership *newest_of(const succession *s)
{
    return numbered(s, s->newest);
}

/* ---- how a leadership ends ---- */

/* Does nothing if it has an end already. */
static void end_leadership(const succession *s, trace_leadership *l, trace_ending reason,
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

/* The seq of the latest event of the leader or of a follower that has not left it.  Servers
 * that are down do not count. */
static uint64_t last_sign_of_life(const succession *s)
{
    uint64_t seq = 0;
    for (sim_id id = 1; id <= s->nodes_n; id++) {
        const server_history *server = &s->servers[id];
        const trace_event *seen = server->seen;
        if (!server->left && seen && seen->kind != SIM_EVENT_CRASH && seen->seq > seq)
            seq = seen->seq;
    }
    return seq;
}

/* A killed leader logs no end.  So the newest leadership ends with the first follower that has
 * left it after the last sign of life, if there is one.  One that `is_behind` does not
 * count. */
static void end_if_silent(const succession *s)
{
    const uint64_t alive_until = last_sign_of_life(s);
    const trace_event *first = NULL;
    for (sim_id id = 1; id <= s->nodes_n; id++) {
        const trace_event *left = s->servers[id].left;
        if (!left || s->servers[id].is_behind || left->seq <= alive_until)
            continue;
        if (!first || left < first)
            first = left;
    }
    if (first)
        end_leadership(s, newest_of(s), TRACE_LOST_BY_FOLLOWERS, first);
}

static bool majority_remains(const succession *s)
{
    sim_set remaining = 0;
    for (sim_id id = 0; (id = sim_next(s->voters, id));)
        if (!s->servers[id].left)
            remaining |= sim_one(id);
    return sim_has_quorum_of(remaining, s->voters, /*half=*/false);
}

/* ---- the events of a follower ---- */

static void follow_handover(trace_leadership *l, const trace_event *e)
{
    if (!l->handover)
        return;
    const trace_envelope *order = trace_envelope_of(l->handover);
    if (e->kind == SIM_EVENT_TIMER && !l->ended && order->head.to == e->node_id)
        l->handover = NULL; /* the timer starts its election, and not the TimeoutNow */
    else if (e->kind == SIM_EVENT_DELIVER && !trace_witness(e) && trace_envelope_of(e) == order)
        l->heeded = true;
}

/* Whether the server is in a higher term than the leader, or reports its loss in this event. */
static bool has_lost_leader(const server_history *server, const trace_leadership *l,
                            const trace_event *e)
{
    if (l->term && server->term > l->term)
        return true;
    if (!trace_observes(e, SIM_OBSERVED_NO_LEADER))
        return false;
    const sim_id named = e->as->text.peer;
    return !named || named == l->leader;
}

/* l: the newest leadership, which is that of another server than the event's. */
static void read_follower(succession *s, trace_leadership *l, const trace_event *e)
{
    server_history *server = &s->servers[e->node_id];
    follow_handover(l, e);
    if (sim_has(s->removed, e->node_id))
        return;
    const bool has_lost = has_lost_leader(server, l, e);
    if (!has_lost && !trace_campaigns(e)) {
        const bool follows_again = e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_FOLLOWER;
        if (follows_again && server->only_campaigned)
            server->left = NULL;
        return;
    }
    if (has_lost)
        server->only_campaigned = false;
    else if (!server->left)
        server->only_campaigned = true;

    /* A server in a lower term has never followed this leader, so its campaign cannot date the
     * end.  A later one can. */
    if (!server->left || server->is_behind) {
        server->left = e;
        server->is_behind = server->term && server->term < l->term;
    }
    if (!server->is_behind && !majority_remains(s)) {
        end_if_silent(s); /* which may find an earlier event */
        end_leadership(s, l, TRACE_LOST_BY_FOLLOWERS, e);
    }
}

/* ---- the events of a leader ---- */

/* Notes how a leader prepares its end. */
static void read_preparation(trace_leadership *l, const trace_event *e)
{
    if (e->kind == SIM_EVENT_SEND &&
        sim_is_request(trace_envelope_of(e)->kind, SIM_RPC_TIMEOUT_NOW)) {
        l->handover = e;
        l->heeded = false;
    } else if (trace_observes(e, SIM_OBSERVED_NO_QUORUM)) { /* the handover has failed */
        l->handover = NULL;
    } else if (trace_observes(e, SIM_OBSERVED_STOPPING)) {
        l->stopping = e;
    }
}

/* The end that this event of the leader shows, or TRACE_STILL_LEADS. */
static trace_ending own_ending(const trace_leadership *l, const trace_event *e)
{
    if (e->kind == SIM_EVENT_CRASH)
        return TRACE_STOPPED;
    if (e->kind == SIM_EVENT_RESTART)
        return TRACE_RESTARTED;
    if (l->term && e->delta->term > l->term)
        return TRACE_SAW_NEWER_TERM;
    if (e->kind != SIM_EVENT_ROLE || e->as->role.to == SIM_LEADER)
        return TRACE_STILL_LEADS;
    /* If others have reported it first, its own log may only now get to its campaign. */
    const bool may_be_its_election = l->indirect && l->term && e->as->role.to != SIM_FOLLOWER;
    return may_be_its_election ? TRACE_STILL_LEADS : TRACE_STEPPED_DOWN;
}

/* l: the latest leadership of the event's server, which has not resigned from it yet. */
static void read_leader(succession *s, trace_leadership *l, const trace_event *e)
{
    if (!l->ended)
        read_preparation(l, e);
    const trace_ending reason = own_ending(l, e);
    if (reason == TRACE_STILL_LEADS) {
        if (!l->ended && !l->indirect && !trace_witness(e))
            l->shown = e;
        return;
    }
    /* It was down before it restarted, and its followers may show since when. */
    if (reason == TRACE_RESTARTED && l == newest_of(s))
        end_if_silent(s);
    end_leadership(s, l, reason, e);
    l->resigned = e;
}

/* ---- claims ---- */

typedef struct claim {
    const trace_event *event;
    sim_id leader;
    uint64_t term; /* 0: it names none */
    bool is_indirect;
} claim;

/* Without two terms to compare, a claim is about the newest leadership if it names that leader.
 * After the leader has resigned, that holds only for another server's report that has no term
 * or is about the past, and only if the leader has a log: a second election would show there.
 */
static bool fits_newest_without_term(const succession *s, const claim *c)
{
    const server_history *leader = &s->servers[c->leader];
    const trace_leadership *latest = numbered(s, leader->leadership);
    if (!latest || latest != newest_of(s) || (c->term && latest->term))
        return false;
    const bool may_be_late = !c->term || trace_observes(c->event, SIM_OBSERVED_HAD_LEADER);
    return !latest->resigned || (c->is_indirect && may_be_late && leader->seen);
}

/* Only its own log counts.  Others show a step-down whenever it votes for its successor. */
static bool steps_down_promptly(const succession *s, const claim *c)
{
    const uint64_t until_us = c->event->at_us + TRACE_PROMPT_US;
    for (const trace_event *e = c->event; e < s->end && e->at_us <= until_us; e++)
        if (e->kind == SIM_EVENT_ROLE && e->node_id == c->leader &&
            e->as->role.to == SIM_FOLLOWER && !trace_witness(e))
            return true;
    return false;
}

/* Whether the claim is about a lower term than the present leader's.  Without a term, that is
 * assumed if the claimant's log begins just before it steps down, as after a pause. */
static bool precedes_newest(const succession *s, const claim *c)
{
    const trace_leadership *newest = newest_of(s);
    if (!newest || newest->ended)
        return false;
    if (c->term)
        return c->term < newest->term;
    return !s->servers[c->leader].seen && steps_down_promptly(s, c);
}

/* The known leadership that the claim is about, or NULL. */
static trace_leadership *find_leadership(const succession *s, const claim *c)
{
    if (fits_newest_without_term(s, c))
        return newest_of(s);
    if (!c->term) {
        trace_leadership *latest = numbered(s, s->servers[c->leader].leadership);
        return latest && !latest->resigned && precedes_newest(s, c) ? latest : NULL;
    }
    for (size_t i = s->n; i > s->of_other_clusters && s->n - i < RECENT_MAX; i--) {
        trace_leadership *l = numbered(s, i);
        if (l->leader != c->leader || l->term != c->term)
            continue;
        const bool leads_term_twice = !c->is_indirect && !l->indirect && l->resigned;
        return leads_term_twice ? NULL : l;
    }
    return NULL;
}

/* After all known followers have lost a leader without a log, it may have been elected again.
 */
static bool may_be_reelected(const succession *s, sim_id leader)
{
    if (s->servers[leader].seen)
        return false;
    bool some_have_left = false;
    for (sim_id id = 1; id <= s->nodes_n; id++) {
        if (s->servers[id].left)
            some_have_left = true;
        else if (s->servers[id].seen)
            return false;
    }
    return some_have_left;
}

/* Whether the last leadership of the list only continues the one before it: they have the same
 * leader, which has not resigned in between, and both are seen in this term. */
static bool continues_previous(const succession *s, const trace_leadership *l, uint64_t term)
{
    if (l != numbered(s, s->n) || s->n < s->of_other_clusters + 2)
        return false;
    const trace_leadership *previous = l - 1;
    const uint64_t previous_term = previous->term ? previous->term : previous->final_term;
    return previous->leader == l->leader && !previous->resigned && previous_term == term;
}

/* A follower says that it had this leader in `term`, and l has no term.  l may have begun in an
 * earlier one, so this is only its final term.  Returns the leadership that the follower means,
 * or NULL if it is a new one. */
static trace_leadership *note_final_term(succession *s, trace_leadership *l, uint64_t term)
{
    if (l->final_term)
        return l->final_term == term ? l : NULL;
    l->final_term = term;
    if (!continues_previous(s, l, term))
        return l;
    s->n--; /* it was not elected again after all, so the two become one */
    s->newest = s->n;
    s->servers[l->leader].leadership = s->n;
    trace_leadership *previous = numbered(s, s->n);
    previous->reason = TRACE_LOST_BY_FOLLOWERS;
    return previous;
}

/* The last leadership of the list is new.  It replaces all before it, with two exceptions: one
 * with a lower term than the present leader's is only reported late, and two leaders of one
 * term both lead. */
static void take_office(succession *s, const claim *c)
{
    trace_leadership *added = numbered(s, s->n);
    const trace_leadership *newest = newest_of(s);
    s->removed = 0;
    if (precedes_newest(s, c)) {
        added->is_late = true;
        /* Only a term proves that it was replaced.  Otherwise its own step-down will end it. */
        if (c->term)
            end_leadership(s, added, TRACE_REPLACED, added->began);
        return;
    }
    const bool shares_term = newest && added->term && added->term == newest->term;
    if (newest && !shares_term) {
        end_if_silent(s);
        for (size_t i = s->n - 1; i && s->n - i < RECENT_MAX; i--)
            end_leadership(s, numbered(s, i), TRACE_REPLACED, added->began);
    }
    s->newest = s->n;
    for (sim_id id = 1; id <= s->nodes_n; id++)
        s->servers[id].left = NULL;
}

static void begin_leadership(succession *s, const claim *c)
{
    trace_leadership added = {.leader = c->leader,
                              .term = c->term,
                              .indirect = c->is_indirect,
                              .began = c->event,
                              .shown = c->event};
    /* A log that begins after the election may show the leader only while it shuts down. */
    if (!c->is_indirect && !trace_was_elected(&added))
        added.stopping = s->servers[c->leader].stopping;
    SIM_APPEND(s->all, s->n, s->capacity, added);
    s->servers[c->leader].leadership = s->n;
    take_office(s, c);
}

/* The followers have returned, so the leadership has not ended after all. */
static void take_back_end(trace_leadership *l, const trace_event *e)
{
    l->reason = TRACE_STILL_LEADS;
    l->ended = NULL;
    l->last_seen = NULL;
    l->stopping = NULL;
    if (!trace_observes(e, SIM_OBSERVED_HAD_LEADER)) /* which is only about the past */
        l->handover = NULL;
}

/* Takes a further claim about the newest leadership.  That can undo an end that only followers
 * have shown. */
static void confirm_newest(succession *s, trace_leadership *l, const claim *c)
{
    const trace_event *e = c->event;
    if (l->indirect && !c->is_indirect) /* its own word replaces all that was inferred */
        *l = (trace_leadership){.leader = c->leader, .term = l->term, .began = e, .shown = e};
    s->servers[e->node_id].left = NULL;
    if (l->reason == TRACE_LOST_BY_FOLLOWERS && !l->resigned && majority_remains(s))
        take_back_end(l, e);
    if (!l->ended)
        l->shown = e;
}

static void read_claim(succession *s, const trace_event *e, sim_id leader, uint64_t term)
{
    const claim c = {e, leader, term, .is_indirect = leader != e->node_id || trace_witness(e)};
    trace_leadership *l = find_leadership(s, &c);
    if (l && c.is_indirect && !term && may_be_reelected(s, leader))
        l = NULL;
    if (l && term && !l->term) {
        if (trace_observes(e, SIM_OBSERVED_HAD_LEADER))
            l = note_final_term(s, l, term);
        else
            l->term = term;
    }
    if (!l)
        begin_leadership(s, &c);
    else if (l == newest_of(s))
        confirm_newest(s, l, &c);
    else if (!c.is_indirect)
        l->indirect = false;
}

/* ---- all events ---- */

static bool names_leader(const trace_event *e)
{
    return (trace_observes(e, SIM_OBSERVED_LEADER) ||
            trace_observes(e, SIM_OBSERVED_HAD_LEADER)) &&
           e->as->text.peer;
}

static void read_event(succession *s, const trace_event *e)
{
    server_history *server = &s->servers[e->node_id];
    if (e->delta->changed & SIM_STATE_TERM || e->unknown & SIM_STATE_TERM)
        server->term = e->delta->term;
    if (e->kind == SIM_EVENT_CONFIG && e->as->config.now.voters) {
        const trace_leadership *newest = newest_of(s);
        /* A log may lack the earlier list, or name the removed server by another word. */
        const sim_set before = e->origin ? sim_first_nodes(s->nodes_n) : s->removed | s->voters;
        if (newest && newest->leader == e->node_id && !newest->ended)
            s->removed = before & ~e->as->config.now.voters;
        s->voters = e->as->config.now.voters;
    }
    if (e->kind == SIM_EVENT_RESTART)
        server->stopping = NULL;
    else if (trace_observes(e, SIM_OBSERVED_STOPPING))
        server->stopping = e;

    /* A former leader can be both: it has not resigned yet, and another one is the newest. */
    trace_leadership *own = numbered(s, server->leadership);
    trace_leadership *newest = newest_of(s);
    if (own && !own->resigned)
        read_leader(s, own, e);
    if (newest && newest->leader != e->node_id)
        read_follower(s, newest, e);

    if (e->delta->changed & SIM_STATE_ROLE && e->delta->role == SIM_LEADER)
        read_claim(s, e, e->node_id, server->term);
    else if (names_leader(e))
        read_claim(s, e, e->as->text.peer, e->as->text.term);
    if (trace_is_own(e))
        server->seen = e;
}

static void end_cluster(succession *s, const trace *t, const trace_event *last)
{
    end_if_silent(s);
    for (size_t i = s->of_other_clusters; i < s->n; i++)
        end_leadership(s, &s->all[i], TRACE_CLUSTER_ENDED, last);
    s->of_other_clusters = s->n;
    s->newest = 0;
    s->voters = t->members.voters;
    memset(s->servers, 0, sizeof s->servers);
}

/* A transfer can fail.  It is a handover only if its target leads the next term. */
static bool has_handed_over(const trace_leadership *l, const trace_leadership *next)
{
    if (!next || next->leader != trace_envelope_of(l->handover)->head.to)
        return false;
    return !l->term || !next->term || next->term == l->term + 1;
}

static void forget_failed_handovers(const succession *s)
{
    for (size_t i = 0; i < s->n; i++) {
        trace_leadership *l = &s->all[i];
        const trace_leadership *next = i + 1 < s->n ? l + 1 : NULL;
        if (l->handover && !has_handed_over(l, next))
            l->handover = NULL;
    }
}

/* ---- terms that no line shows; one line of a log can become several events ---- */

static bool have_same_line(const trace_event *a, const trace_event *b)
{
    return a->origin && b->origin && strcmp(a->origin->source, b->origin->source) == 0;
}

static bool have_same_line_and_node(const trace_event *a, const trace_event *b)
{
    return a->node_id == b->node_id && have_same_line(a, b);
}

/* The term in which the line of this event shows its server time out, campaign or lead; or 0.
 */
static uint64_t term_of_campaign(const trace_event *first, const trace_event *end)
{
    uint64_t term = 0;
    bool campaigns = false;
    for (const trace_event *e = first; e < end && have_same_line_and_node(e, first); e++) {
        if (e->delta->changed & SIM_STATE_TERM)
            term = e->delta->term;
        const bool leads = e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER;
        if (e->kind == SIM_EVENT_TIMER || trace_campaigns(e) || leads)
            campaigns = true;
    }
    return campaigns ? term : 0;
}

/* Whether the line of this new term is about something that its server did afterwards, and no
 * earlier line has led to that term.  Such a line has more events than the term and a role. */
static bool only_mentions_term(const trace_event *first, const trace_event *end)
{
    if (first->kind != SIM_EVENT_TERM || first->cause)
        return false;
    const trace_event *e = first + 1;
    while (e < end && e->kind == SIM_EVENT_ROLE && have_same_line_and_node(e, first))
        e++;
    return e < end && have_same_line(e, first);
}

/* The leadership's term, or the highest that a server has entered during it. */
static uint64_t highest_term_during(const trace_leadership *l)
{
    uint64_t highest = l->term;
    for (const trace_event *e = l->began; e < l->ended; e++)
        if (e->delta->changed & SIM_STATE_TERM && e->delta->term > highest)
            highest = e->delta->term;
    return highest;
}

/* Lines are missing before the end of a leadership in two cases:
 *   - A server campaigns in term 9 after term 5.  A follower can learn any higher term at once,
 *     but a candidate raises its term only by one, so 6 to 8 are missing.
 *   - The leader is found in a higher term, which it has entered in a line that is missing. */
static void find_skipped_terms(trace_leadership *l, const trace_event *end)
{
    if (!l->term || !l->ended)
        return;
    const uint64_t campaign_term = term_of_campaign(l->ended, end);
    const bool is_found_in_term = !campaign_term && !l->indirect &&
                                  l->reason == TRACE_SAW_NEWER_TERM &&
                                  only_mentions_term(l->ended, end);
    const uint64_t term = is_found_in_term ? l->ended->delta->term : campaign_term;
    if (term <= l->term)
        return;
    const uint64_t highest = highest_term_during(l);
    if (term <= highest)
        return;
    if (term > highest + 1) {
        l->first_skipped = highest + 1;
        l->last_skipped = term - 1;
    } else if (is_found_in_term) {
        l->first_skipped = term;
        l->last_skipped = term;
    }
}

/* ---- the whole ---- */

const trace_event *trace_leadership_place(const trace *t, const trace_leadership *leadership)
{
    const trace_event *began = leadership->began;
    if (!trace_observes(began, SIM_OBSERVED_HAD_LEADER))
        return began;
    /* Go back to the timer of that campaign, through what the server has just logged. */
    const trace_event *e = began;
    while (e > t->events && e->kind != SIM_EVENT_TIMER) {
        const trace_event *previous = e - 1;
        if (previous->node_id != began->node_id ||
            began->at_us - previous->at_us > TRACE_PROMPT_US)
            break;
        e = previous;
    }
    return e;
}

trace_leadership *trace_leaderships_until(const trace *t, uint64_t seq, size_t *n)
{
    succession s = {.end = t->events + seq,
                    .nodes_n = (sim_id)t->header.nodes_n,
                    .voters = t->members.voters};
    for (uint64_t i = 0; i < seq; i++) {
        const trace_event *e = &t->events[i];
        if (i && t->imported && e->kind == SIM_EVENT_SECTION) /* another cluster begins */
            end_cluster(&s, t, e - 1);
        else if (e->node_id && e->kind != SIM_EVENT_VIOLATION)
            read_event(&s, e);
    }
    end_if_silent(&s);
    forget_failed_handovers(&s);
    if (t->imported) {
        for (size_t i = 0; i < s.n; i++)
            find_skipped_terms(&s.all[i], s.end);
    }
    *n = s.n;
    return s.all;
}
