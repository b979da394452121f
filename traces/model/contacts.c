/* contacts.c - reads a server's events backward from the model's moment (see contacts.h). */
#include "traces/contacts.h"
#include "sim/membership.h"
#include "sim/quorum.h"
#include "traces/model/rules.h"

#include <assert.h>
#include <string.h>

enum { PPM = 1000000, CAUSE_STEPS_MAX = 8 };

/* ---- options ----------------------------------------------------------------------------- */

/* options: "pre_vote on, heartbeat 20ms", or NULL. */
static const char *value_among(const char *options, const char *name)
{
    const size_t len = strlen(name);
    for (const char *at = options; at; at = strchr(at, ',')) {
        at += strspn(at, ", ");
        if (strncmp(at, name, len) == 0 && at[len] == ' ')
            return at + len + 1;
    }
    return NULL;
}

const trace_event *trace_own_option(const trace *t, uint64_t seq, const char *name,
                                    sim_set servers, const char **value)
{
    for (const trace_event *e = t->events + seq; e > t->events;) {
        if ((--e)->kind != SIM_EVENT_COMMAND)
            continue;
        const char *found = value_among(e->as->command.options, name), *on = e->as->command.on;
        sim_membership nodes;
        if (!found || !on || !sim_membership_parse(on, strlen(on), t->names, &nodes) ||
            !(nodes.voters & servers))
            continue;
        if (value)
            *value = found;
        return e;
    }
    return NULL;
}

/* The options that a lease depends on.  False: the trace does not give the election timeout. */
static bool read_options(const trace_model *m, sim_id node, sim_options *out)
{
    static const char *const names[] = {"election_timeout", "lease_reads",  "disruption_guard",
                                        "pre_vote",         "check_quorum", "clock_drift"};
    const trace *t = trace_model_trace(m);
    sim_text text = {0}, ignored = {0};
    bool has_timeout = false;
    sim_options_default(out);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        const char *value = NULL;
        for (uint32_t k = 0; k < t->header.options_n; k++)
            if (strcmp(t->header.options[k].name, names[i]) == 0)
                value = t->header.options[k].value;
        trace_own_option(t, trace_model_seq(m), names[i], sim_one(node), &value);
        if (!value)
            continue;
        sim_text_clear(&text);
        sim_text_format(&text, "%.*s", (int)strcspn(value, ","), value);
        const bool valid = !sim_options_set(out, names[i], text.at, &ignored);
        has_timeout |= valid && i == 0;
    }
    sim_text_free(&text);
    sim_text_free(&ignored);
    return has_timeout;
}

/* ---- a follower -------------------------------------------------------------------------- */

static bool is_replication(const trace_envelope *m)
{
    return m->rpc == TRACE_RPC_APPEND || m->rpc == TRACE_RPC_SNAPSHOT;
}

/* An engine may have its own type for heartbeats.  Only the sender tells it from others. */
static void find_leader(const trace *t, uint64_t seq, sim_id node, const trace_node *now,
                        trace_contacts *out)
{
    const int leader = *now->leader ? trace_node_of(t, now->leader) + 1 : 0;
    uint64_t term = now->term;
    for (const trace_event *e = t->events + seq;
         e > t->events && !out->leader && !out->restart;) {
        if ((--e)->node_id != node)
            continue;
        if (e->kind == SIM_EVENT_RESTART)
            out->restart = e;
        if (e->kind == SIM_EVENT_TERM)
            term = e->as->term.from;
        const trace_envelope *m = e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
        if (!m || m->kind.seems_reply || !m->head.from ||
            (m->head.term < term && !m->term_unknown))
            continue;
        if (is_replication(m) || (!m->kind.topic && m->head.from == leader))
            out->leader = e;
        else if (!m->kind.rpc && m->kind.topic != SIM_RPC_VOTE &&
                 m->kind.topic != SIM_RPC_PRE_VOTE)
            out->incomplete = true;
    }
}

/* ---- a leader ---------------------------------------------------------------------------- */

typedef struct peer_search {
    uint64_t round; /* the highest that it has answered */
    bool has_index, may_have_acknowledged;
} peer_search;

/* The send of the request that has caused this reply, or NULL. */
static const trace_event *request_of(const trace *t, const trace_event *reply)
{
    const sim_message *head = &trace_envelope_of(reply)->head;
    const trace_event *e = trace_send_of(t, reply);
    for (int step = 0; step < CAUSE_STEPS_MAX && e->cause && e->kind != SIM_EVENT_DELIVER;
         step++)
        e = &t->events[e->cause - 1];
    const trace_envelope *m = e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
    return m && !m->reply && m->head.from == head->to && m->head.to == head->from &&
                   m->head.term == head->term
               ? trace_send_of(t, e)
               : NULL;
}

/* A reply without an index of its own acknowledges what its request has carried. */
static bool acknowledged_index(const trace_envelope *reply, const trace_event *request,
                               uint64_t *out)
{
    const trace_value *match = trace_own(reply, "match", TRACE_NUMBER);
    if (match) {
        *out = match->number;
        return true;
    }
    const trace_envelope *asked = request ? trace_envelope_of(request) : NULL;
    const trace_value *point = trace_own(reply, "last", TRACE_TEXT), *entries = NULL;
    if (asked && asked->rpc == TRACE_RPC_APPEND) {
        point = trace_own(asked, "prev", TRACE_TEXT);
        entries = trace_own(asked, "entries", TRACE_TEXTS);
        point = entries ? point : NULL;
    } else if (asked && !point) {
        point = trace_own(asked, "last", TRACE_TEXT);
    }
    if (!point || !trace_parse_u64(point->text, out))
        return false;
    *out += entries ? entries->n : 0;
    return true;
}

static uint64_t round_of(const trace_event *e)
{
    const trace_value *round = trace_own(trace_envelope_of(e), "round", TRACE_NUMBER);
    return round ? round->number : 0;
}

/* by_rounds: the built-in core counts a lease from the first message of a numbered round. */
static void read_delivery(const trace *t, const trace_event *e, bool by_rounds,
                          peer_search *search, trace_peer_contact *peer)
{
    const trace_envelope *m = trace_envelope_of(e);
    peer->heard = peer->heard ? peer->heard : e;
    search->may_have_acknowledged |=
        !by_rounds && !m->kind.rpc && m->kind.topic != SIM_RPC_VOTE;
    if (!m->reply || !is_replication(m))
        return;
    const trace_event *request = request_of(t, e);
    if (by_rounds && round_of(e) > search->round)
        search->round = round_of(e);
    if (!by_rounds && request && (!peer->confirmed || request > peer->confirmed))
        peer->confirmed = request;
    uint64_t index;
    search->may_have_acknowledged |= m->answer != TRACE_NO;
    if (m->answer == TRACE_YES && acknowledged_index(m, request, &index)) {
        search->has_index = true;
        peer->match = index > peer->match ? index : peer->match;
    }
}

static void find_peers(const trace *t, uint64_t seq, sim_id node, uint64_t term,
                       trace_contacts *out)
{
    const bool by_rounds = !t->foreign && strcmp(t->header.engine, "native") == 0;
    const bool omits_messages = out->incomplete;
    peer_search searches[SIM_NODES_MAX + 1] = {0};
    for (const trace_event *e = t->events + seq; e > t->events;) {
        if ((--e)->node_id != node)
            continue;
        if (e->kind == SIM_EVENT_TERM || e->kind == SIM_EVENT_RESTART)
            break;
        if (e->kind != SIM_EVENT_SEND && e->kind != SIM_EVENT_DELIVER)
            continue;
        const trace_envelope *m = trace_envelope_of(e);
        if (m->head.term != term && !m->term_unknown)
            continue;
        if (e->kind == SIM_EVENT_DELIVER)
            read_delivery(t, e, by_rounds, &searches[m->head.from], &out->peers[m->head.from]);
        const uint64_t round = by_rounds && e->kind == SIM_EVENT_SEND ? round_of(e) : 0;
        for (uint32_t id = 1; round && id <= t->header.nodes_n; id++)
            if (searches[id].round == round)
                out->peers[id].confirmed = e;
    }
    for (uint32_t id = 1; id <= t->header.nodes_n; id++) {
        const peer_search *s = &searches[id];
        out->peers[id].match_unknown =
            omits_messages || (s->may_have_acknowledged && !s->has_index);
        out->incomplete |= !by_rounds && s->may_have_acknowledged && !out->peers[id].confirmed;
    }
}

static bool is_quorum(sim_set servers, const sim_membership *members)
{
    return sim_is_quorum(servers, members->voters, members->outgoing, false);
}

/* The latest time since which a quorum has answered requests. */
static trace_lease_kind find_lease(const trace *t, sim_id node, const sim_membership *members,
                                   trace_contacts *c)
{
    trace_lease_kind kind = c->incomplete ? TRACE_LEASE_UNKNOWN : TRACE_LEASE_NONE;
    if (is_quorum(sim_one(node), members))
        return TRACE_LEASE_ALONE;
    for (uint32_t id = 1; !c->incomplete && id <= t->header.nodes_n; id++) {
        const trace_event *sent = c->peers[id].confirmed;
        sim_set since = sim_one(node);
        for (uint32_t other = 1; sent && other <= t->header.nodes_n; other++)
            if (c->peers[other].confirmed && c->peers[other].confirmed >= sent)
                since |= sim_one((sim_id)other);
        if (sent && is_quorum(since, members) && sent->at_us >= c->lease_from_us) {
            c->lease_from_us = sent->at_us;
            kind = TRACE_LEASE_TIMED;
        }
    }
    return kind;
}

/* ---- the whole --------------------------------------------------------------------------- */

static void add_lease(const trace_model *m, sim_id node, const trace_node *now,
                      trace_contacts *out)
{
    const bool leads = now->role_id == SIM_LEADER;
    sim_options o;
    const bool has_options = read_options(m, node, &o);
    out->lease_reads = o.lease_reads == SIM_ON;
    const bool guards =
        o.disruption_guard == SIM_AUTO
            ? out->lease_reads || o.pre_vote == SIM_ON || o.check_quorum == SIM_ON
            : o.disruption_guard == SIM_ON;
    uint64_t lasts_us = o.election_timeout.low;
    if (!has_options || now->role_id == TRACE_ROLE_UNKNOWN) {
        out->lease = TRACE_LEASE_UNKNOWN;
    } else if (!guards || (leads && !out->lease_reads)) {
        out->lease = TRACE_LEASE_OFF;
    } else if (leads) {
        /* The followers' clocks may run fast, and its own slow. */
        const uint64_t fast = PPM + o.clock_drift, slow = PPM - o.clock_drift;
        lasts_us = lasts_us / fast * slow + lasts_us % fast * slow / fast;
        out->lease = find_lease(trace_model_trace(m), node, &now->members, out);
    } else {
        /* Before a crash, it may have heard a leader that counts on it. */
        const trace_event *from = out->leader;
        from = !from && out->lease_reads && now->term ? out->restart : from;
        out->lease = out->incomplete ? TRACE_LEASE_UNKNOWN
                     : from          ? TRACE_LEASE_TIMED
                                     : TRACE_LEASE_NONE;
        out->lease_from_us = from ? from->at_us : 0;
    }
    out->lease_until_us = out->lease_from_us + lasts_us;
}

void trace_model_contacts(const trace_model *m, sim_id node, trace_contacts *out)
{
    const trace *t = trace_model_trace(m);
    uint32_t n;
    const trace_node *now = &trace_model_nodes(m, &n)[node - 1];
    assert(node && node <= n && !now->crashed);
    *out = (trace_contacts){.incomplete =
                                t->imported || (t->foreign && !t->has[SIM_EVENT_DELIVER])};
    if (now->role_id == SIM_LEADER)
        find_peers(t, trace_model_seq(m), node, now->term, out);
    else
        find_leader(t, trace_model_seq(m), node, now, out);
    add_lease(m, node, now, out);
}

const trace_event *trace_model_firing(const trace_model *m, sim_id node, sim_timer timer,
                                      bool is_future)
{
    const trace *t = trace_model_trace(m);
    for (uint64_t seq = trace_model_seq(m) + is_future; seq >= 1 && seq <= t->events_n;
         is_future ? seq++ : seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (e->kind == SIM_EVENT_TIMER && e->node_id == node && e->as->timer.timer == timer)
            return e;
    }
    return NULL;
}
