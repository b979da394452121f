/* replication.c - checks, in a trace, a leader's log and what the leader sends to the others.
 *
 * A request that is sent is compared with the leader's log at the end of the reaction.  A
 * request that is missing is harder to see, because a leader may send late.  So the leader has
 * duties to each peer (`progress` in review.h), which are held against it if they stay open.
 * For example:
 *
 *     n2 refuses a request that follows index 5    opens the duty `retry`, with index 5
 *     n1 sends n2 a request that follows index 4   closes it
 *     or n2 refuses eight more that follow 5       n1's step at the first refusal is accused
 *
 * review.h defines the words.  A name in capitals is a legal style of
 * tests/engines/styles/style.h. */
#include "sim/base/compare.h"
#include "traces/conduct/review.h"
#include "traces/model/transit.h"

/* Answered requests after which a leader cannot be waiting for an earlier one any more. */
enum { REPLIES_WITHOUT_PROGRESS = 8 };

static bool leads(const review *r, const server *s)
{
    return s->elected && review_node(r, s->id)->role_id == SIM_LEADER;
}

static sim_set others_of(const review *r, const server *s)
{
    const trace_node *n = review_node(r, s->id);
    return (trace_voters(n->members) | n->members.learners) & ~sim_one(s->id);
}

static void take_office(const review *r, server *s, const trace_event *e)
{
    s->elected = e->cause ? e : NULL; /* a preset has no acknowledgments */
    s->inherited = review_node(r, s->id)->last.index;
    s->heartbeat = NULL;
    s->command = (duty){0};
    for (sim_id id = 1; id <= r->t->header.nodes_n; id++) {
        s->peers[id] = (progress){.is_answered = true};
        duty_open(&s->peers[id].heartbeat, s, e, /*index=*/0);
    }
}

/* For an AppendEntries.  A missing `prev` says nothing if no request of the run shows one. */
static bool is_only_heartbeat(const review *r, const trace_fields *f)
{
    return r->habits.shows_prev && f->has_commit && !f->has_prev;
}

/* Closes the duties that this request may fulfill. */
static void note_request(const review *r, server *s, const trace_event *send)
{
    const trace_envelope *m = trace_envelope_of(send);
    const trace_fields f = trace_fields_of(m);
    progress *p = &s->peers[m->head.to];
    p->last_sent = send;
    p->is_answered = false;
    p->sent = sim_max(p->sent, f.end);
    if (m->rpc == TRACE_RPC_SNAPSHOT)
        p->is_installing = true;

    /* Any request serves as a heartbeat, and the wait for the next one begins. */
    p->idle_timer = NULL;
    p->heartbeat = (duty){0};
    duty_open(&p->heartbeat, s, s->heartbeat ? s->heartbeat : s->elected, /*index=*/0);

    const bool is_append = m->rpc == TRACE_RPC_APPEND;
    if (is_append && f.has_range) {
        if (f.end > f.prev.index) /* it has entries */
            p->entries = (duty){0};
        if (!f.is_bare && f.prev.index < p->retry.index) /* it steps back */
            p->retry = (duty){0};
        return;
    }
    /* Any other request, except a heartbeat, may bring what the follower lacks, so it counts in
     * the leader's favor. */
    if (!is_append || !is_only_heartbeat(r, &f))
        p->entries = p->retry = (duty){0};
}

/* The highest index that the reply of this reaction can acknowledge.  last: of the leader's
 * log.
 */
static uint64_t highest_acknowledged(const review *r, const reaction *re,
                                     const trace_envelope *reply, uint64_t last)
{
    const trace_fields f = trace_fields_of(reply);
    if (f.has_match)
        return f.match;
    if (reply->rpc != TRACE_RPC_APPEND || !re->request)
        return last;
    /* A plain "yes" acknowledges what the request had. */
    const trace_fields asked = trace_event_fields(re->request);
    return asked.has_range || is_only_heartbeat(r, &asked) ? asked.end : last;
}

/* Takes a reply that is no refusal.  The leader may have counted any such reply, but must have
 * counted only one that it awaits, and that names an index of its log. */
static void note_acceptance(const review *r, server *s, progress *p, const trace_envelope *m,
                            uint64_t last)
{
    const reaction *re = &s->reaction;
    const uint64_t match = trace_fields_of(m).match;
    p->acknowledged_max = sim_max(p->acknowledged_max, highest_acknowledged(r, re, m, last));
    if (m->answer != TRACE_YES || !match)
        return;
    p->retry = (duty){0};
    p->is_installing = false;
    if (re->is_awaited && !re->input->as->message.ignored && match <= last)
        p->acknowledged_min = sim_max(p->acknowledged_min, match);
}

/* A leader may ignore a refusal of another term, one that it no longer awaits, and any while it
 * sends a snapshot.  A retry shows that it has read this one.  Test: test_rule_excuses.py. */
static bool may_ignore_refusal(const review *r, const server *s, const trace_event *retry)
{
    const reaction *re = &s->reaction;
    const sim_message *m = &re->message->head;
    return m->term != review_node(r, s->id)->term || s->peers[m->from].is_installing ||
           (!re->is_awaited && !retry);
}

/* A leader may follow the refusal's hint, and never goes back behind an acknowledgment.  Test:
 * test_rule_excuses.py. */
static bool may_stay_at(const reaction *re, const progress *p, uint64_t prev)
{
    return prev <= trace_fields_of(re->message).match || prev <= p->acknowledged_max;
}

/* Opens the duty to retry, if the logs do differ, unless the leader steps back at once or has
 * an excuse. */
static void note_refusal(const review *r, server *s)
{
    const reaction *re = &s->reaction;
    progress *p = &s->peers[re->message->head.from];
    assert(re->message->answer == TRACE_NO);
    const trace_event *retry =
        reaction_sent(re, TRACE_RPC_APPEND, /*reply=*/false, re->message->head.from);
    if (!r->messages[trace_send_of(r->t, re->input)->seq].is_due_refusal || p->retry.step ||
        may_ignore_refusal(r, s, retry))
        return;
    const uint64_t prev = trace_event_fields(re->request).prev.index;
    const bool steps_back = retry && trace_event_fields(retry).prev.index < prev;
    if (!steps_back && !may_stay_at(re, p, prev)) {
        duty_open(&p->retry, s, re->input, prev);
        p->retry_replies = 0;
    }
}

/* Takes a refusal of a request that was sent although the duty to retry was open. */
static void count_futile_retry(review *r, server *s, sim_id follower)
{
    progress *p = &s->peers[follower];
    p->retry_replies++;
    if (p->retry_replies != REPLIES_WITHOUT_PROGRESS)
        return;
    trace_breach *b =
        review_accuse(r, s, FIGURE_2_refusal_steps_back, p->retry.step,
                      "learns that the log of %s differs at index %" PRIu64
                      ", and tries no earlier index in its next %d requests",
                      r->t->names[follower], p->retry.index, REPLIES_WITHOUT_PROGRESS);
    breach_set_entries(b, follower, p->retry.index, p->retry.index);
}

/* A leader may wait for the answer to its last request if its timer runs meanwhile, as
 * hashicorp/raft does.  Test: random runs of hashicorp/raft. */
static bool may_await_answer(const review *r, const progress *p)
{
    return !p->is_answered && (p->idle_timer || r->habits.has_own_clock);
}

/* Takes the reply to an AppendEntries or to a snapshot. */
static void note_reply(review *r, server *s, const trace_event *e)
{
    const reaction *re = &s->reaction;
    const trace_envelope *m = trace_envelope_of(e);
    const trace_node *n = review_node(r, s->id);
    progress *p = &s->peers[m->head.from];
    const bool was_asked_in_term =
        re->request && trace_envelope_of(re->request)->head.term == n->term;
    if (m->head.term != n->term && !was_asked_in_term)
        return;

    if (re->request && re->request == p->last_sent && !p->is_answered) {
        if (may_await_answer(r, p)) /* that time does not count as silence */
            p->heartbeat.since_us = s->free_us;
        p->is_answered = true;
        p->idle_timer = NULL;
    }
    if (m->answer == TRACE_NO)
        p->entries = (duty){0}; /* it may first look for the index at which the logs match */
    else
        note_acceptance(r, s, p, m, n->last.index);

    /* Count the answered requests that have left a duty open. */
    if (!re->is_awaited || p->is_installing)
        return;
    if (p->entries.step && re->request > p->entries.step)
        p->entries_replies++;
    if (p->retry.step && re->request > p->retry.step && m->answer == TRACE_NO)
        count_futile_retry(r, s, m->head.from);
}

/* An append fulfills the duty to a client, and opens the duty to send the entries. */
static void note_new_entries(const review *r, server *s, const trace_event *e)
{
    s->command = (duty){0};
    for (sim_id id = 1; id <= r->t->header.nodes_n; id++) {
        progress *p = &s->peers[id];
        if (!p->entries.step)
            p->entries_replies = 0;
        if (p->sent < e->as->append.index)
            duty_open(&p->entries, s, e, e->as->append.index);
    }
}

static void note_heartbeat_timer(const review *r, server *s, const trace_event *e)
{
    s->heartbeat = e;
    for (sim_id id = 1; id <= r->t->header.nodes_n; id++)
        if (!s->peers[id].idle_timer)
            s->peers[id].idle_timer = e;
}

static bool answers_replication(const trace_envelope *m)
{
    return m->reply && (m->rpc == TRACE_RPC_APPEND || m->rpc == TRACE_RPC_SNAPSHOT);
}

static void on_event(review *r, server *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER)
        take_office(r, s, e);
    if (e->kind == SIM_EVENT_REQUEST && r->command && e->cause == r->command->seq &&
        (trace_verb(r->command) == SIM_VERB_PROPOSE ||
         trace_verb(r->command) == SIM_VERB_REQUEST))
        r->write = e;
    if (!leads(r, s))
        return;
    if (e->kind == SIM_EVENT_DELIVER && answers_replication(trace_envelope_of(e)))
        note_reply(r, s, e);
    if (e->kind == SIM_EVENT_SEND && !trace_envelope_of(e)->reply)
        note_request(r, s, e);
    if (e->kind == SIM_EVENT_APPEND)
        note_new_entries(r, s, e);
    if (e->kind == SIM_EVENT_RESPONSE && e->as->request.status != SIM_STATUS_TIMEOUT)
        s->command = (duty){0};
    if (is_timer(e, SIM_TIMER_HEARTBEAT))
        note_heartbeat_timer(r, s, e);
}

/* ---- one reaction ---- */

/* Only a leader appends for a client.  It appends in its own term, and never deletes.  Of the
 * reactions that change the role or the term, only an election is judged. */
static void judge_own_entries(review *r, server *s, const trace_node *after)
{
    const reaction *re = &s->reaction;
    const trace_event *append = reaction_effect(re, SIM_EVENT_APPEND);
    const bool stays = re->before.role_id == after->role_id && re->before.term == after->term;
    const bool is_elected = re->before.role_id != SIM_LEADER && after->role_id == SIM_LEADER;
    if (!stays && !is_elected)
        return;
    const uint64_t term = review_term_of_office(s, after);
    const uint64_t old_last = re->before.last.index, last = after->last.index;
    /* A sole voter can take a request's entries as a follower, and win in the same reaction. */
    const bool ends_with_request = is_elected &&
                                   reaction_takes(re, TRACE_RPC_APPEND, /*reply=*/false) &&
                                   trace_fields_of(re->message).end == last;
    trace_breach *b = NULL;
    if (after->role_id != SIM_LEADER) {
        if (append && re->input->kind == SIM_EVENT_REQUEST && !logs_was_offered(r, s, last))
            b = review_accuse(r, s, FIGURE_2_only_leader_appends, re->input,
                              "is %s, and appends %s for a client", after->role,
                              trace_entry(after->last).text);
    } else if (last < old_last && re->is_complete) {
        b = review_accuse(r, s, FIGURE_2_only_leader_appends, re->input,
                          "leads term %" PRIu64 ", and deletes its entry %" PRIu64, after->term,
                          last + 1);
    } else if (append && last > old_last && after->last.term != term && !ends_with_request) {
        b = review_accuse(r, s, FIGURE_2_only_leader_appends, re->input,
                          "leads term %" PRIu64 ", and appends %s", term,
                          trace_entry(after->last).text);
    }
    if (b)
        breach_set_entries(b, s->id, append ? append->as->append.index : last + 1,
                           sim_max(last, old_last));
}

/* A leader may send an entry that it has compacted since, or that it has yet to write
 * (EAGER_MESSAGES). */
static bool may_have_unseen_entry(const review *r, const server *s, uint64_t index)
{
    return index <= review_node(r, s->id)->last.index || !s->reaction.is_complete;
}

/* A request's `prev` and its entries must be those of the leader's log. */
static void judge_content(review *r, server *s, const trace_envelope *m, const trace_fields *f)
{
    const reaction *re = &s->reaction;
    for (uint64_t index = f->prev.index; index <= f->end; index++) {
        const bool is_prev = index == f->prev.index;
        const sim_entry_id sent = {index,
                                   is_prev ? f->prev.term : trace_fields_entry_term(f, index)};
        sim_entry_id own = {.index = index};
        const bool has_it = review_term_at(r, s->id, index, &own.term);
        if (has_it ? own.term == sent.term : may_have_unseen_entry(r, s, index))
            continue;
        trace_breach *b =
            review_accuse(r, s, FIGURE_2_request_shows_the_log, re->input,
                          "sends %s %s as %s, but its log %s %s", r->t->names[m->head.to],
                          trace_entry(sent).text, is_prev ? "the previous entry" : "an entry",
                          has_it ? "has" : "ends at",
                          trace_entry(has_it ? own : review_node(r, s->id)->last).text);
        if (is_prev) /* such a request is usually refused, so the follower lacks a copy */
            b->topic = TRACE_TOPIC_NO_COPY;
        breach_set_entries(b, m->head.to, index, f->end);
        return;
    }
}

/* A leader may tell a follower no more than it knows that follower to have, as etcd raft does.
 * With its own timers, it may send a request that it has made earlier.  A commit index of an
 * older term may be that of a snapshot, which it need not tell.  Test: random runs of etcd
 * raft. */
static bool may_tell_lower_commit(const review *r, const server *s, sim_id follower,
                                  const trace_fields *f)
{
    if (f->commit >= f->end || f->commit >= s->peers[follower].acknowledged_min ||
        r->habits.has_own_clock)
        return true;
    uint64_t term;
    return !review_term_at(r, s->id, s->reaction.before.commit, &term) ||
           term != review_node(r, s->id)->term;
}

/* A request may have been made earlier, and have waited for the follower's reply to the one
 * before, as in openraft.  Test: test_rule_excuses.py. */
static bool may_have_waited_for_reply(const reaction *re, sim_id follower)
{
    return reaction_takes(re, TRACE_RPC_APPEND, /*reply=*/true) &&
           re->message->head.from == follower;
}

/* A request must tell the leader's commit index.  That may be more than the leader has reported
 * yet (LATE_COMMIT), but not more than its log has. */
static void judge_commit_field(review *r, server *s, const trace_envelope *m,
                               const trace_fields *f)
{
    if (!f->has_commit)
        return;
    const reaction *re = &s->reaction;
    const trace_node *after = review_node(r, s->id);
    const bool is_low = f->commit < re->before.commit &&
                        !may_tell_lower_commit(r, s, m->head.to, f) &&
                        !may_have_waited_for_reply(re, m->head.to);
    const bool is_high = re->is_complete && f->commit > after->last.index;
    if (!is_low && !is_high)
        return;
    trace_breach *b = review_accuse(r, s, FIGURE_2_request_shows_the_commit, re->input,
                                    "has committed up to %" PRIu64 ", and tells %s %" PRIu64,
                                    after->commit, r->t->names[m->head.to], f->commit);
    b->is_unsafe &= is_high;
    if (is_low) {
        b->topic = TRACE_TOPIC_NO_COMMIT;
        breach_set_entries(b, m->head.to, f->commit + 1, after->commit);
    } else {
        b->topic = TRACE_TOPIC_COMMIT;
        breach_set_entries(b, m->head.to, after->commit + 1, f->commit);
    }
}

/* Counts how often in a row the leader answers an acknowledgment with entries that it covers.
 * A few times are legal, for example after a refusal that came late. */
static void judge_repetition(review *r, server *s, const trace_envelope *m,
                             const trace_fields *f)
{
    const reaction *re = &s->reaction;
    if (!reaction_takes(re, TRACE_RPC_APPEND, /*reply=*/true) || !re->is_awaited ||
        re->message->answer != TRACE_YES || re->message->head.from != m->head.to)
        return;
    const uint64_t match = trace_fields_of(re->message).match;
    progress *p = &s->peers[m->head.to];
    const bool repeats_entries = f->end != f->prev.index && f->prev.index < match;
    if (!repeats_entries || match > p->acknowledged_min) {
        p->repetitions = 0;
        return;
    }
    p->repetitions++;
    if (p->repetitions == 1)
        p->repetition = (duty){.step = re->input, .index = match};
    if (p->repetitions == REPLIES_WITHOUT_PROGRESS) {
        trace_breach *b = review_accuse(r, s, FIGURE_2_success_advances, p->repetition.step,
                                        "learns that %s has entry %" PRIu64
                                        ", and sends it that entry again and again",
                                        r->t->names[m->head.to], p->repetition.index);
        breach_set_entries(b, m->head.to, p->repetition.index, p->repetition.index + 1);
    }
}

static void on_reaction(review *r, server *s)
{
    const reaction *re = &s->reaction;
    const trace_node *after = review_node(r, s->id);
    judge_own_entries(r, s, after);
    if (!leads(r, s))
        return;
    if (!r->only_safety && reaction_takes(re, TRACE_RPC_APPEND, /*reply=*/true) &&
        re->message->answer == TRACE_NO)
        note_refusal(r, s);
    const bool takes_write = re->input->kind == SIM_EVENT_REQUEST && r->write &&
                             re->input->as->request.id == r->write->as->request.id;
    if (takes_write && !re->effects.n)
        duty_open(&s->command, s, re->input, /*index=*/0);
    for (size_t i = 0; i < re->effects.n; i++) {
        const trace_event *e = re->effects.at[i];
        const trace_envelope *m = e->kind == SIM_EVENT_SEND ? trace_envelope_of(e) : NULL;
        if (!m || m->rpc != TRACE_RPC_APPEND || m->reply || m->head.term != after->term)
            continue;
        const trace_fields f = trace_fields_of(m);
        if (!f.has_prev || f.is_bare)
            continue;
        judge_content(r, s, m, &f);
        judge_commit_field(r, s, m, &f);
        judge_repetition(r, s, m, &f);
    }
}

/* ---- time ---- */

/* The scenario may set a heartbeat that is too slow for its election timeout.  Test:
 * test_rule_excuses.py. */
static bool has_slow_heartbeat(const review *r, const server *s, sim_us limit_us)
{
    return 2 * trace_model_options(r->model, s->id)->heartbeat > limit_us;
}

/* A leader must send each peer something within an election timeout, or within
 * review_patience() if it has its own clock. stalled: the peers to which its TCP connection is
 * stalled. */
static void judge_silence(review *r, server *s, sim_id id, sim_set stalled)
{
    progress *p = &s->peers[id];
    const sim_us limit_us =
        r->habits.has_own_clock ? review_patience(r, s) : review_timeout(r, s).low;
    /* A library may wait for its calls, and TCP can hold those up long after a cut. */
    if (p->heartbeat.step && sim_has(stalled, id))
        p->heartbeat.since_us = s->free_us;
    if (has_slow_heartbeat(r, s, limit_us) || may_await_answer(r, p))
        return;
    if (!duty_expires(&p->heartbeat, s, limit_us))
        return;
    const char *waited = review_duration(r, limit_us);
    trace_breach *b;
    if (p->idle_timer && p->last_sent)
        b = review_accuse(
            r, s, FIGURE_2_leader_sends_heartbeats, p->idle_timer,
            "sends %s nothing when its heartbeat timer expires, and stays silent for %s",
            r->t->names[id], waited);
    else if (p->last_sent)
        b = review_accuse(r, s, FIGURE_2_leader_sends_heartbeats, p->heartbeat.step,
                          "has no heartbeat timer after this step, and sends %s nothing for %s",
                          r->t->names[id], waited);
    else
        b = review_accuse(r, s, FIGURE_2_leader_sends_heartbeats, s->elected,
                          "becomes leader, and sends %s nothing for %s", r->t->names[id],
                          waited);
    b->whose = id;
}

/* A leader may keep entries back until it has the answers to its earlier requests.  The option
 * pipeline_max makes the core do that.  Test: random runs of the core. */
static bool may_have_full_window(const progress *p)
{
    return p->entries_replies < REPLIES_WITHOUT_PROGRESS || p->acknowledged_min < p->sent;
}

/* A leader may keep a command back while its earlier entries are not committed.  Test:
 * test_rule_excuses.py. */
static bool may_keep_command_back(const trace_node *n)
{
    return n->commit != n->last.index;
}

/* After a change, a leader may serve other members than it has shown, or leave a learner
 * alone.  Test: test_rule_excuses.py. */
static bool may_serve_other_members(const server *s)
{
    return s->membership > s->elected;
}

static void on_time(review *r, server *s)
{
    if (!leads(r, s) || may_serve_other_members(s))
        return;
    const sim_set stalled =
        trace_model_stalled_peers(r->model, s->id, trace_model_seq(r->model));
    for (sim_id id = 0; (id = sim_next(others_of(r, s), id));) {
        progress *p = &s->peers[id];
        judge_silence(r, s, id, stalled);
        if (!may_have_full_window(p) && duty_expires(&p->entries, s, review_patience(r, s))) {
            trace_breach *b = review_accuse(
                r, s, FIGURE_2_leader_sends_entries, p->entries.step,
                "appends entry %" PRIu64 ", and does not send it to %s in %s, although "
                "%s answers",
                p->entries.index, r->t->names[id], review_duration(r, review_patience(r, s)),
                r->t->names[id]);
            breach_set_entries(b, id, p->entries.index, p->entries.index);
        }
    }
    const trace_node *n = review_node(r, s->id);
    if (duty_expires(&s->command, s, review_patience(r, s)) && !may_keep_command_back(n))
        review_accuse(r, s, FIGURE_2_command_is_appended, s->command.step,
                      "leads, and neither appends nor refuses the command in %s",
                      review_duration(r, review_patience(r, s)));
}

static uint64_t kinds_read(const review *r)
{
    const uint64_t for_duties = SIM_KIND_BIT(SEND) | SENT_APPENDS | SIM_KIND_BIT(APPEND) |
                                SIM_KIND_BIT(REQUEST) | SIM_KIND_BIT(RESPONSE) |
                                SIM_KIND_BIT(TIMER);
    return SIM_KIND_BIT(ROLE) | SIM_KIND_BIT(DELIVER) | GOT_APPEND_REPLIES |
           (r->only_safety ? 0 : for_duties);
}

const subject review_replication = {
    .kinds = kinds_read, .event = on_event, .reaction = on_reaction, .time = on_time};
