/* testimony.c - see testimony.h. */
#include "traces/judge/testimony.h"

#include "sim/base/hash.h"
#include "traces/model/server_logs/origin.h"

#include <inttypes.h>
#include <stdio.h>

typedef struct statement {
    uint64_t seq; /* 0: there is none */
    uint64_t term;
    sim_id choice;  /* the leader, or the candidate of a vote */
    sim_id witness; /* 0: the server's own log says so */
} statement;

/* Who led this term (voter 0), or who got this server's vote in it? */
typedef struct question {
    uint64_t term; /* 0: a free slot */
    sim_id voter;
    statement own, reported;
} question;

typedef struct speaker {
    uint64_t term;           /* its latest, from any log */
    statement own_term;      /* since it started */
    statement heard_term;    /* the highest that another server has received from it */
    uint64_t started, wiped; /* the seq of its latest start, and of that without data */
    statement leads;         /* its own line, while no later one has ended that leadership */
    statement rival;         /* a server without its data has won the same term since */
} speaker;

struct testimony {
    sim_pool *pool;
    const char *const *names;
    question *questions; /* open addressing, at most half full */
    size_t slots, used;
    speaker speakers[SIM_NODES_MAX + 1];
    testimony_verdict verdict;
};

testimony *testimony_new(sim_pool *pool, const trace *t)
{
    testimony *all = sim_pool_alloc(pool, sizeof *all);
    all->pool = pool;
    all->names = t->names;
    return all;
}

const testimony_verdict *testimony_result(const testimony *all)
{
    return &all->verdict;
}

static question *slot_of(const testimony *all, uint64_t term, sim_id voter)
{
    for (size_t i = (size_t)sim_hash_final(term * (SIM_NODES_MAX + 1) + voter);; i++) {
        question *q = &all->questions[i & (all->slots - 1)];
        if (!q->term || (q->term == term && q->voter == voter))
            return q;
    }
}

static question *question_of(testimony *all, uint64_t term, sim_id voter)
{
    if (all->used >= all->slots / 2) {
        const question *old = all->questions;
        const size_t old_slots = all->slots;
        all->slots = old_slots ? 2 * old_slots : 64;
        all->questions = sim_pool_alloc(all->pool, all->slots * sizeof *old);
        for (size_t i = 0; i < old_slots; i++)
            if (old[i].term)
                *slot_of(all, old[i].term, old[i].voter) = old[i];
    }
    question *q = slot_of(all, term, voter);
    all->used += !q->term;
    q->term = term;
    q->voter = voter;
    return q;
}

/* ---- findings ---- */

typedef struct fact {
    sim_id subject;
    const char *verb; /* NULL: it voted */
    statement said;
} fact;

static void describe(const testimony *all, fact f, char *out, size_t bytes)
{
    sim_text text = sim_text_formatted("%s ", all->names[f.subject]);
    if (f.verb)
        sim_text_put(&text, f.verb);
    else
        sim_text_format(&text, "voted for %s in", all->names[f.said.choice]);
    sim_text_format(&text, " term %" PRIu64, f.said.term);
    if (f.said.witness)
        sim_text_format(&text, " (" TRACE_INDIRECT " %s)", all->names[f.said.witness]);
    (void)snprintf(out, bytes, "%s (event %" PRIu64 ")", text.at, f.said.seq);
    sim_text_free(&text);
}

/* The first direct finding wins, and else the first indirect one. */
static void contradict(testimony *all, check_rule rule, fact one, fact other)
{
    sim_check_finding *found = &all->verdict.found;
    const bool indirect = one.said.witness || other.said.witness;
    if (found->invariant && (indirect || !all->verdict.indirect))
        return;
    all->verdict.indirect = indirect;
    *found = (sim_check_finding){
        .one_seq = one.said.seq, .other_seq = other.said.seq, .one_node = one.subject};
    sim_check_finding_name(found, rule);
    describe(all, one, found->one, sizeof found->one);
    describe(all, other, found->other, sizeof found->other);
}

/* ---- leaders and votes ---- */

static fact choice_fact(sim_id voter, statement said)
{
    return voter ? (fact){voter, NULL, said} : (fact){said.choice, "became leader of", said};
}

/* A cluster that is rebuilt on empty disks uses the old terms again. That excuses a second
 * leader only until the first one shows that it is still in office, see is_still_in_office().
 * Tests: test_a_wiped_server_may_lead_the_term_of_a_leader_that_is_gone, and the next one. */
static bool may_be_of_earlier_cluster(const speaker *subject, const statement *old)
{
    return old->seq < subject->wiped;
}

/* A server logs its vote before that is durable, and a candidate may ask for votes as early. So
 * a vote binds after a restart only if another server has received it. Test:
 * test_a_vote_binds_after_a_restart_only_if_it_arrived. */
static bool may_be_unsaved_vote(const speaker *subject, sim_id voter, const statement *old)
{
    return voter && (!old->witness || old->choice == voter) && old->seq < subject->started;
}

static void compare(testimony *all, sim_id voter, statement *old, statement now)
{
    const speaker *subject = &all->speakers[voter ? voter : now.choice];
    if (may_be_of_earlier_cluster(subject, old)) {
        speaker *first = &all->speakers[old->choice];
        if (!voter && first != subject && first->leads.term == now.term && !first->rival.seq)
            first->rival = now;
        old->seq = 0;
    }
    if (!old->seq || old->choice == now.choice)
        return;
    if (may_be_unsaved_vote(subject, voter, old)) {
        all->verdict.changed_votes++;
        old->seq = 0;
        return;
    }
    contradict(all, voter ? RULE_two_votes : RULE_two_leaders, choice_fact(voter, *old),
               choice_fact(voter, now));
}

static void hear_choice(testimony *all, sim_id voter, statement now)
{
    if (!now.term || !now.choice)
        return;
    question *q = question_of(all, now.term, voter);
    compare(all, voter, &q->own, now);
    compare(all, voter, &q->reported, now);
    statement *kept = now.witness ? &q->reported : &q->own;
    if (!kept->seq)
        *kept = now;
}

/* A granted vote that arrived binds its sender, also after a crash (thesis 3.8). A request does
 * not: etcd may send it before its term is durable. */
static void hear_delivery(testimony *all, const sim_event *e)
{
    const trace_envelope *m = (const trace_envelope *)e->as.message.message;
    speaker *sender = &all->speakers[m->head.from];
    const bool is_vote = m->rpc == TRACE_RPC_VOTE && m->reply && m->answer == TRACE_YES;
    if (!is_vote || m->term_unknown || !m->head.from || m->head.from == e->node)
        return;
    const statement said = {e->seq, m->head.term, e->node, e->node};
    hear_choice(all, m->head.from, said);
    /* With skewed clocks, only the sender's own line places the term before its next start. */
    if (said.term > sender->heard_term.term && said.term <= sender->own_term.term)
        sender->heard_term = said;
}

/* Of a leader's own event. One that changes its role or term proves nothing, because the lines
 * about an earlier end may be missing. */
static bool is_still_in_office(const speaker *s, const sim_event *e)
{
    if (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART)
        return false;
    if (e->state.changed & SIM_STATE_TERM && e->state.term != s->leads.term)
        return false;
    return !(e->state.changed & SIM_STATE_ROLE) || e->state.role == SIM_LEADER;
}

static void hear_own_event(testimony *all, const sim_event *e)
{
    speaker *s = &all->speakers[e->node];
    if (!is_still_in_office(s, e))
        s->leads = s->rival = (statement){0};
    else if (s->rival.seq)
        contradict(all, RULE_two_leaders, choice_fact(0, s->leads), choice_fact(0, s->rival));
}

static void hear_election(testimony *all, statement now)
{
    hear_choice(all, 0, now);
    if (!now.witness)
        all->speakers[now.choice].leads = now;
}

/* ---- terms ---- */

static void hear_start(testimony *all, const sim_event *e)
{
    speaker *s = &all->speakers[e->node];
    const bool has_term = e->state.changed & SIM_STATE_TERM;
    const bool wiped = strcmp(trace_or_empty(e->as.lifecycle.how), "wiped") == 0;
    if (wiped || (has_term && !e->state.term && s->term))
        *s = (speaker){.wiped = e->seq};
    if (has_term && e->state.term < s->heard_term.term)
        contradict(all, RULE_restart_loses_term,
                   (fact){e->node, "told others of", s->heard_term},
                   (fact){e->node, "restarted in", {.seq = e->seq, .term = e->state.term}});
    s->started = e->seq;
    s->own_term = (statement){0};
}

static void hear_term(testimony *all, sim_id id, statement now)
{
    speaker *s = &all->speakers[id];
    s->term = now.term;
    if (now.witness)
        return;
    if (now.term < s->own_term.term)
        contradict(all, RULE_term_falls, (fact){id, "was in", s->own_term},
                   (fact){id, "is in", now});
    s->own_term = now;
}

bool testimony_hear(testimony *all, const sim_event *e, uint32_t unknown,
                    const trace_origin *origin)
{
    const sim_id witness = origin && origin->witness != e->node ? origin->witness : 0;
    const bool term_known = !(unknown & ~e->state.changed & SIM_STATE_TERM);
    for (size_t id = 0; e->kind == SIM_EVENT_SECTION && id <= SIM_NODES_MAX; id++)
        all->speakers[id] = (speaker){.wiped = e->seq}; /* another cluster begins */
    if (!e->node)
        return true;
    if (!witness)
        hear_own_event(all, e);
    if (e->kind == SIM_EVENT_RESTART)
        hear_start(all, e);
    if (e->state.changed & SIM_STATE_TERM)
        hear_term(all, e->node, (statement){e->seq, e->state.term, 0, witness});
    if (e->state.changed & SIM_STATE_ROLE && e->state.role == SIM_LEADER && term_known)
        hear_election(all, (statement){e->seq, all->speakers[e->node].term, e->node, witness});
    if (e->kind == SIM_EVENT_VOTE && term_known)
        hear_choice(all, e->node,
                    (statement){e->seq, e->as.vote.term, e->as.vote.candidate, witness});
    else if (e->kind == SIM_EVENT_DELIVER && !witness)
        hear_delivery(all, e);
    else if (e->kind == SIM_EVENT_NOTE && e->as.text.observed == SIM_OBSERVED_LEADER)
        hear_choice(all, 0,
                    (statement){e->seq, e->as.text.term, e->as.text.peer,
                                e->as.text.peer == e->node ? 0 : e->node});
    return !all->verdict.found.invariant || all->verdict.indirect;
}
