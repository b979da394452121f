/* clients.c - the answers that clients get: acknowledged requests, reads and sessions. */
#include "sim/base/compare.h"
#include "sim/checker/inner.h"
#include "sim/checker/library.h"
#include "sim/checker/losses.h"

#include <inttypes.h>
#include <string.h>
#include <stdio.h>

void sim_check_name_requests(sim_check *c, sim_request_namer *namer, const void *self)
{
    c->namer = namer;
    c->namer_self = self;
}

/* The request's name in quotes, or else its number. Valid until the next call. */
SIM_COLD static const char *label(sim_check *c, uint64_t session, uint64_t number)
{
    const char *name = c->namer ? c->namer(c->namer_self, session, number) : NULL;
    if (name && *name && strlen(name) + sizeof "''" <= sizeof c->label)
        snprintf(c->label, sizeof c->label, "'%s'", name);
    else
        snprintf(c->label, sizeof c->label, "%" PRIu64, number);
    return c->label;
}

/* ---- sessions (thesis 6.3) --------------------------------------------------------------- */

/* Whether the request at index takes effect is the same on every node; else one of them does
 * not know the session as it should. */
static bool differs(sim_check *c, const sim_event *event, const check_index *at)
{
    static const char *const did[] = {"did not apply", "applied"};
    check_say_one(c, check_seq_of(at->applied), check_node_of(at->applied), event->as.apply.to,
                  "%s %s request %s of session %" PRIu64 " at index %" PRIu64,
                  at->applied ? check_name(c, check_node_of(at->applied)) : "another node",
                  did[at->effect == EFFECT_TAKEN],
                  label(c, event->as.apply.session, event->as.apply.serial),
                  event->as.apply.session, event->as.apply.to);
    check_say_other(c, event->seq, 0, "%s %s it there", check_name(c, event->node),
                    did[event->as.apply.took]);
    return check_violated(c, event->as.apply.took ? RULE_request_applied_only_here
                                                  : RULE_request_skipped_here);
}

/* A session's requests take effect in the order of their serials. */
static bool applied_again(sim_check *c, const sim_event *event,
                          const check_newest_request *before)
{
    check_say_one(c, check_seq_of(before->applied), check_node_of(before->applied),
                  before->index,
                  "%s applied request %s of session %" PRIu64 " at index %" PRIu64,
                  check_name(c, check_node_of(before->applied)),
                  label(c, before->session, before->serial), before->session, before->index);
    check_say_other(
        c, event->seq, event->as.apply.to,
        "%s applied request %s of session %" PRIu64 " at index %" PRIu64 "%s",
        check_name(c, event->node), label(c, event->as.apply.session, event->as.apply.serial),
        event->as.apply.session, event->as.apply.to,
        event->as.apply.serial < before->serial ? ", after that newer request" : "");
    return check_violated(c, event->as.apply.serial < before->serial
                                 ? RULE_request_applied_late
                                 : RULE_request_applied_twice);
}

static void note_effect(sim_check *c, const sim_event *event)
{
    check_newest_request *newest = sim_map_place(c->pool, &c->sessions, event->as.apply.session);
    newest->applied = check_source_of(event->seq, event->node);
    newest->serial = event->as.apply.serial;
    newest->index = event->as.apply.to;
    newest->highest_serial = sim_max(newest->highest_serial, newest->serial);
}

/* What is known of the session's request at this index, or NULL. */
static check_index *request_at(const sim_check *c, uint64_t index)
{
    if (index > c->loss.forgotten)
        return check_index_at(c, index);
    check_uncompared_request *request = sim_map_find(&c->loss.requests, index);
    return request ? &request->known : NULL;
}

/* A second recovery may have brought back the effect of a request, in the part of the log that is
 * not compared any more.  Then its session began in that part, and it has taken effect once. */
static bool may_be_regained(const sim_check *c, const check_newest_request *newest,
                            uint64_t serial)
{
    return newest && newest->session <= c->loss.committed_then &&
           serial <= newest->highest_serial;
}

bool check_session(sim_check *c, const sim_event *event)
{
    const uint64_t session = event->as.apply.session, serial = event->as.apply.serial;
    const uint64_t index = event->as.apply.to;
    const bool took = event->as.apply.took;
    check_index *at = request_at(c, index);
    if (at && at->effect)
        return (at->effect == EFFECT_TAKEN) == took || differs(c, event, at);
    if (!at && c->loss.committed_then < index && index <= c->loss.forgotten) {
        check_uncompared_request *request = sim_map_place(c->pool, &c->loss.requests, index);
        request->session = session;
        at = &request->known;
        at->applied = check_source_of(event->seq, event->node);
    }
    const check_newest_request *newest = sim_map_find(&c->sessions, session);
    const bool is_repeated = newest && newest->serial >= serial;
    if (!at) { /* nobody can tell whether this is the first node that applies it */
        if (took && !is_repeated && index <= c->loss.committed_then)
            note_effect(c, event);
        return true;
    }
    if (!took) {
        at->effect =
            is_repeated || may_be_regained(c, newest, serial) ? EFFECT_REPEATED : EFFECT_MISSING;
        return true;
    }
    if (is_repeated && !applied_again(c, event, newest))
        return false;
    at->effect = EFFECT_TAKEN;
    note_effect(c, event);
    return true;
}

/* ---- what has become of a request's entry ------------------------------------------------ */

sim_entry_fate sim_check_fate(const sim_check *c, sim_entry_id entry, sim_id leader)
{
    const uint64_t rank = check_rank(c, entry.term, leader);
    const bool is_decided = entry.index <= c->committed;
    const check_index *at = check_index_at(c, is_decided ? entry.index : c->committed);
    if (c->design.leaders_ordered_by_node && !check_entry_at(c, entry.index, rank))
        return SIM_ENTRY_FORGOTTEN; /* or it was forwarded, and its leader is not known */
    if (!at || !at->committed)
        return is_decided ? SIM_ENTRY_FORGOTTEN : SIM_ENTRY_OPEN;
    if (is_decided)
        return at->entry.term == rank ? SIM_ENTRY_COMMITTED : SIM_ENTRY_LOST;
    /* The terms of a log never fall, so it cannot follow a committed entry of a later term. */
    return at->entry.term > rank ? SIM_ENTRY_LOST : SIM_ENTRY_OPEN;
}

bool sim_check_log_has(const sim_check *c, sim_id node, sim_entry_id entry, sim_id leader)
{
    const check_node *n = &c->at[node];
    return n->base < entry.index && entry.index <= n->last &&
           check_term_at(n, entry.index) == check_rank(c, entry.term, leader);
}

/* ---- answers ----------------------------------------------------------------------------- */

/* Whether an acknowledged entry can never be committed, now that `committed` is, whose index is
 * not higher.  For example, 1@2 rules out 2@1.  Every log with that entry has the same entries
 * before it (thesis 3.5), and none of these has a later term. */
static bool rules_out(const sim_check *c, sim_entry_id committed, sim_entry_id acknowledged)
{
    assert(committed.index <= acknowledged.index);
    /* The ranks within a term may be unknown (ranks.c), so only terms are compared. */
    const uint64_t term = check_term_of_rank(c, committed.term);
    sim_entry_id at = acknowledged;
    while (at.index > committed.index && check_term_of_rank(c, at.term) > term) {
        const check_entry *entry = check_entry_at(c, at.index, at.term);
        if (!entry)
            return false;
        at = (sim_entry_id){at.index - 1, entry->prev_term};
    }
    return term != check_term_of_rank(c, at.term);
}

/* Both facts get the index of `committed`, because that is where the two logs part. */
static bool answer_is_lost(sim_check *c, const check_early_answer *answer,
                           sim_entry_id committed, check_source source)
{
    const char *where = committed.index == answer->entry.index
                            ? " there"
                            : ", which that entry can never follow";
    check_say_one(c, 0, answer->node, committed.index, "%s", answer->fact);
    c->finding.one_seq = answer->seq;
    check_say_other(c, check_seq_of(source), committed.index, "%s committed %s%s",
                    check_name(c, check_node_of(source)),
                    check_entry_name(c, committed.index, committed.term), where);
    return check_violated(c, RULE_reply_for_other_entry);
}

/* A waiver has let this answer pass, whose fact was just said.  Its harm shows when a commit rules
 * its entry out.  That may have happened already, if the node is a deposed leader. */
static bool watch_early_answer(sim_check *c, sim_id node, uint64_t request, sim_entry_id p,
                               uint64_t seq)
{
    c->early_answers = sim_pool_grow(c->pool, c->early_answers, &c->early_answers_capacity,
                                     c->early_answers_n + 1, sizeof *c->early_answers);
    check_early_answer *a = &c->early_answers[c->early_answers_n++];
    *a = (check_early_answer){.entry = p, .node = node, .seq = seq, .request = request};
    memcpy(a->fact, c->finding.one, sizeof a->fact);
    c->unusual = true;

    const check_index *newest = check_index_at(c, c->committed);
    if (!newest || !newest->committed)
        return true;
    const sim_entry_id committed = {c->committed, newest->entry.term};
    return !rules_out(c, committed, p) || answer_is_lost(c, a, committed, newest->committed);
}

/* Nothing that is committed stands where the answer says. */
SIM_COLD static bool not_committed(sim_check *c, sim_id node, uint64_t request, sim_entry_id p,
                                   uint64_t seq)
{
    const bool there = p.index <= c->committed;
    const check_index *at = check_index_at(c, there ? p.index : c->committed);
    const check_source source = at ? at->committed : 0;
    check_say_one(c, seq, node, p.index, "%s acknowledged request %s as entry %s",
                  check_name(c, node), label(c, 0, request),
                  check_entry_name(c, p.index, p.term));
    if (there && source)
        check_say_other(c, check_seq_of(source), p.index, "%s committed %s there",
                        check_name(c, check_node_of(source)),
                        check_entry_name(c, p.index, at->entry.term));
    else
        check_say_other(c, check_seq_of(source), c->committed,
                        "no node has committed more than index %" PRIu64, c->committed);
    if (there && source)
        return check_violated(c, RULE_reply_for_other_entry);
    if (!check_violated_by(c, node, RULE_reply_before_commit))
        return false;
    if (there || c->left_out[RULE_reply_for_other_entry])
        return true;
    return watch_early_answer(c, node, request, p, seq);
}

bool check_early_answers_hold(sim_check *c, uint64_t seq, sim_id node, uint64_t to)
{
    const check_node *n = &c->at[node];
    size_t kept = 0;
    for (size_t i = 0; i < c->early_answers_n; i++) {
        const check_early_answer *a = &c->early_answers[i];
        const uint64_t index = sim_min(a->entry.index, sim_min(to, n->last));
        const bool is_decided = index == a->entry.index;
        if (index > c->committed) {
            const sim_entry_id committed = {index, check_term_at(n, index)};
            if (rules_out(c, committed, a->entry) &&
                !answer_is_lost(c, a, committed, check_source_of(seq, node)))
                return false;
        }
        if (!is_decided)
            c->early_answers[kept++] = *a;
    }
    c->early_answers_n = kept;
    return true;
}

/* Thesis 6.3: a session's request is done when it has taken effect, once, and not because an
 * entry of it is committed: that one may have been refused, or be a copy. */
SIM_COLD static bool took_no_effect(sim_check *c, sim_id node, uint64_t request, sim_entry_id p,
                                    const check_index *at, uint64_t seq)
{
    check_say_one(c, check_seq_of(at->applied), 0, p.index,
                  "the session's request at index %" PRIu64 " was never applied", p.index);
    check_say_other(c, seq, p.index, "%s acknowledged request %s as entry %s",
                    check_name(c, node), label(c, 0, request),
                    check_entry_name(c, p.index, p.term));
    return check_violated(c, RULE_reply_without_effect);
}

/* The event and the node of the commit of this index; 0: they are unknown. */
static check_source commit_source(const sim_check *c, uint64_t index)
{
    const check_index *at = check_index_at(c, index);
    return at ? at->committed : 0;
}

static void say_request_committed(sim_check *c, sim_entry_id committed)
{
    check_say_other(c, check_seq_of(commit_source(c, committed.index)), committed.index,
                    "its command was committed as entry %" PRIu64 "@%" PRIu64, committed.index,
                    committed.term);
}

bool sim_check_success_is_false(sim_check *c, const sim_check_answer *success,
                                uint64_t named_index, sim_entry_id committed)
{
    assert(committed.index != named_index || !named_index);
    const char *name = check_name(c, success->node);
    if (committed.index) {
        check_say_one(c, success->seq, success->node, named_index,
                      "%s acknowledged request %s at index %" PRIu64, name,
                      label(c, 0, success->request), named_index);
        say_request_committed(c, committed);
        return check_violated(c, RULE_library_names_other_index);
    }
    check_say_one(c, success->seq, success->node, named_index, "%s acknowledged request %s", name,
                  label(c, 0, success->request));
    check_say_other(c, check_seq_of(commit_source(c, c->committed)), c->committed,
                    "the log is committed up to index %" PRIu64 ", without its command",
                    c->committed);
    return check_violated_by(c, success->node, RULE_library_confirms_uncommitted);
}

bool sim_check_failure_took_effect(sim_check *c, const sim_check_answer *failure,
                                   sim_entry_id committed)
{
    assert(committed.index);
    check_say_one(c, failure->seq, failure->node, 0,
                  "%s answered that request %s has failed, and will never take effect",
                  check_name(c, failure->node), label(c, 0, failure->request));
    say_request_committed(c, committed);
    return check_violated(c, RULE_library_failure_takes_effect);
}

bool sim_check_answer_without_request(sim_check *c, const sim_check_answer *answer,
                                      uint64_t ticket, bool is_for_read)
{
    check_say_one(c, 0, 0, 0, "no node was given a %s with the ticket %" PRIu64,
                  is_for_read ? "read" : "request", ticket);
    check_say_other(c, answer->seq, 0, "%s %s it", check_name(c, answer->node),
                    is_for_read ? "confirmed" : "answered");
    return check_violated(c, RULE_answer_without_request);
}

bool sim_check_answer_at_other_node(sim_check *c, const sim_check_answer *answer, sim_id asked)
{
    assert(asked != answer->node);
    check_say_one(c, 0, 0, 0, "only the node that was asked answers a request");
    check_say_other(c, answer->seq, 0, "%s answered request %s, which was given to %s",
                    check_name(c, answer->node), label(c, 0, answer->request),
                    check_name(c, asked));
    return check_violated(c, RULE_answer_at_other_node);
}

enum { OUTCOME_BYTES = 48 };

static const char *outcome_words(const sim_check_outcome *outcome, char text[OUTCOME_BYTES])
{
    if (!outcome->index)
        return outcome->succeeds ? "succeeded" : "failed";
    (void)snprintf(text, OUTCOME_BYTES, "succeeded at index %" PRIu64, outcome->index);
    return text;
}

bool sim_check_answers_contradict(sim_check *c, const sim_check_answer *answer,
                                  const sim_check_outcome *first, const sim_check_outcome *later)
{
    char text[OUTCOME_BYTES];
    const char *name = check_name(c, answer->node);
    check_say_one(c, first->seq, answer->node, first->index, "%s answered that request %s has %s",
                  name, label(c, 0, answer->request), outcome_words(first, text));
    check_say_other(c, later->seq, later->index, "%s then answered that it has %s", name,
                    outcome_words(later, text));
    return check_violated(c, RULE_answers_contradict);
}

/* ---- reads (thesis 6.4) ------------------------------------------------------------------ */

/* What was committed then may have been answered to somebody, so a later read has to show it.
 * Nothing that was not committed can have been. */
void check_request(sim_check *c, const sim_event *event)
{
    const uint64_t request = event->as.request.id;
    *(check_open_read *)sim_map_place(c->pool, &c->reads, request) = (check_open_read){
        request, check_source_of(event->seq, event->node), c->committed, c->answered};
}

SIM_COLD static bool is_stale(sim_check *c, sim_id node, const check_open_read *read,
                              uint64_t seq)
{
    const check_index *at = check_index_at(c, read->committed);
    if (at && at->committed)
        check_say_one(c, check_seq_of(at->committed), check_node_of(at->committed),
                      read->committed,
                      "%s had committed %s when request %s began to read at event %" PRIu64,
                      check_name(c, check_node_of(at->committed)),
                      check_entry_name(c, read->committed, at->entry.term),
                      label(c, 0, read->request), check_seq_of(read->began));
    else
        check_say_one(c, check_seq_of(read->began), 0, read->committed,
                      "index %" PRIu64 " was committed when request %s began to read",
                      read->committed, label(c, 0, read->request));
    check_say_other(c, seq, c->at[node].applied,
                    "%s answered it with its state after index %" PRIu64, check_name(c, node),
                    c->at[node].applied);
    return check_violated(c, RULE_stale_read);
}

/* A leader that resumes has no new entry to wait for, and may have told its followers of a
 * commit that it has not saved.  No client can tell, unless that entry was in an answer. */
static bool has_resumed_newest_term(const sim_check *c, const check_node *n)
{
    return c->design.leader_resumes && n->role == SIM_LEADER && n->start_term == n->term &&
           c->commits_n && c->commits[c->commits_n - 1].term == n->term;
}

static bool read_is_answered(sim_check *c, sim_id node, uint64_t request, bool ok, uint64_t seq)
{
    check_open_read *open = sim_map_find(&c->reads, request);
    if (!open)
        return true;
    check_open_read read = *open;
    sim_map_remove(&c->reads, open);
    if (has_resumed_newest_term(c, &c->at[node]))
        read.committed = read.answered;
    if (ok && c->design.leader_resumes && c->answered < c->at[node].applied)
        c->answered = c->at[node].applied;
    return !ok || c->at[node].applied >= read.committed || is_stale(c, node, &read, seq);
}

bool sim_check_response(sim_check *c, uint64_t seq, sim_id node, uint64_t request, bool ok,
                        sim_entry_id at, uint64_t session)
{
    if (!SIM_LIKELY(!c->unusual)) {
        if (c->violated)
            return true;
        if (ok && check_has_discarded(&c->at[node], c->at[node].applied))
            return check_serves_discarded(c, seq, node, "answered a client from them");
        at = check_rank_committed(c, &c->at[node], at);
        if (ok && c->design.leader_resumes && c->answered < at.index)
            c->answered = at.index;
    }
    if (c->reads.n && !read_is_answered(c, node, request, ok, seq))
        return false;
    check_node *n = &c->at[node];
    const bool is_of_own_term =
        at.index && at.term >= n->led_term; /* a snapshot may be older */
    if (ok && (is_of_own_term || check_seq_of(n->commit_source) > n->role_seq))
        n->heard_seq = seq;
    if (!ok || !at.index)
        return true;
    /* That a committed entry is and stays on a majority's disks is checked where it is
     * committed and wherever a disk gives something up, not once more here. */
    if (!check_is_committed(c, at))
        return not_committed(c, node, request, at, seq);
    check_index *it = request_at(c, at.index);
    if (it && session && it->effect == EFFECT_MISSING)
        return took_no_effect(c, node, request, at, it, seq);
    if (it && it->effect == EFFECT_REPEATED) /* the write is the earlier entry */
        it = check_index_at(c, sim_check_session_index(c, session));
    if (it)
        it->is_acknowledged = true;
    return true;
}
