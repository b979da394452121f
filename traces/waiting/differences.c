/* differences.c - tells where an actual value comes from, if nothing waits
 * (traces/waiting/waiting.h).
 *
 *     expect n1 commit 3
 *     Up to index 4, the log of n1 has 3 commands and a new leader's no-op (1@1).
 *
 * Such a line often expects the wrong value, and then no rerun makes it hold.  The trace does
 * not show what its author had in mind, so these sentences only list what has happened. */
#include "traces/causes/dependencies.h"
#include "traces/conduct/breaches.h"
#include "traces/model/requests/entry_history.h"
#include "traces/model/violations.h"
#include "traces/reason.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>

enum { LISTED_MAX = 4 }; /* entries or elections in one sentence */

static const char *join(inquiry *q, const char *const *items, uint32_t n)
{
    const char *text = "";
    for (uint32_t i = 0; i < n; i++)
        text = wait_format(q, "%s%s%s", text, sim_list_separator(i, n), items[i]);
    return text;
}

/* ---- entries ---- */

static void say_snapshot(inquiry *q, sim_id id)
{
    const trace_node *n = wait_node(q, id);
    const trace_event *e = q->servers[id].latest[SIM_EVENT_SNAPSHOT];
    if (e && trace_snapshot_op(e) == SIM_SNAPSHOT_OP_TAKEN)
        wait_say(q, WAIT_DETAIL, "%s took a snapshot (%s) of what it had applied, up to %s%s",
                 n->name, wait_moment(q, e), wait_entry(q, e->as->snapshot.last),
                 trace_kind_at(q->model, id, e->as->snapshot.last.index) == SIM_ENTRY_KIND_COUNT
                     ? ", and these entries have left its log"
                     : "");
    else if (e && trace_snapshot_op(e) == SIM_SNAPSHOT_OP_INSTALLED)
        wait_say(q, WAIT_DETAIL,
                 "%s installed a leader's snapshot (%s), which stands for the entries up to %s",
                 n->name, wait_moment(q, e), wait_entry(q, e->as->snapshot.last));
    else if (n->snapshot.index)
        wait_say(q, WAIT_DETAIL, "%s has the entries up to %s as a snapshot", n->name,
                 wait_entry(q, n->snapshot));
    else
        wait_say(q, WAIT_DETAIL, "%s has neither taken nor received a snapshot", n->name);
}

static bool appends_index(const trace_event *append, uint64_t index)
{
    const uint64_t first = append->as->append.index;
    return index >= first && index - first < append->as->append.n;
}

/* A broken follower can make up an entry. */
static bool is_from_leader(const inquiry *q, sim_entry_id entry)
{
    for (const trace_office *o = trace_latest_office(q->account); o; o = o->previous) {
        const event_list *appends = events_of(q->model, o->leader, LIST_APPENDS);
        for (size_t i = events_up_to(appends, o->began - 1);
             o->term == entry.term && i < events_up_to(appends, o->ended ? o->ended : q->now);
             i++)
            if (appends_index(appends->at[i], entry.index))
                return true;
    }
    return false;
}

/* Counts the entries of each kind after the snapshot, up to this index.  Says nothing if a kind
 * is unknown. */
static void say_kinds(inquiry *q, sim_id id, uint64_t up_to)
{
    enum {
        PREPARED = SIM_ENTRY_REQUEST, /* that place is free, as requests count as commands */
        MADE_UP = SIM_ENTRY_KIND_COUNT,
        KINDS
    };
    static const struct {
        const char *singular, *plural;
    } words[KINDS] = {
        [MADE_UP] = {"an entry that no leader has appended",
                     "entries that no leader has appended"},
        [PREPARED] = {"a prepared entry", "prepared entries"},
        [SIM_ENTRY_NOOP] = {"a new leader's no-op", "no-ops of new leaders"},
        [SIM_ENTRY_COMMAND] = {"1 command", "commands"},
        [SIM_ENTRY_CONFIG] = {"a membership", "memberships"},
        [SIM_ENTRY_SESSION] = {"the start of a client's session", "starts of sessions"},
    };
    uint64_t counts[KINDS] = {0};
    const char *ids[KINDS][LISTED_MAX] = {{NULL}};
    const uint64_t first = wait_node(q, id)->snapshot.index + 1;
    for (uint64_t index = first; index <= up_to; index++) {
        const sim_entry_id entry = trace_entry_at(q->model, id, index);
        uint32_t kind = trace_kind_at(q->model, id, index);
        if (kind == SIM_ENTRY_KIND_COUNT)
            return;
        if (kind == SIM_ENTRY_REQUEST)
            kind = SIM_ENTRY_COMMAND;
        else if (kind == SIM_ENTRY_NOOP && history_is_prepared(q->t, entry))
            kind = PREPARED;
        else if (kind == SIM_ENTRY_NOOP && !is_from_leader(q, entry))
            kind = MADE_UP;
        if (counts[kind]++ < LISTED_MAX)
            ids[kind][counts[kind] - 1] = wait_entry(q, entry);
    }
    const char *items[KINDS];
    uint32_t n = 0;
    for (uint32_t kind = 0; kind < KINDS; kind++) {
        if (!counts[kind])
            continue;
        items[n++] = wait_format(
            q, "%s%s",
            counts[kind] == 1
                ? words[kind].singular
                : wait_format(q, "%s %s", wait_number(q, counts[kind]), words[kind].plural),
            counts[kind] > LISTED_MAX
                ? ""
                : wait_format(q, " (%s)", join(q, ids[kind], (uint32_t)counts[kind])));
    }
    if (n)
        wait_say(q, WAIT_DETAIL, "%s to index %" PRIu64 ", the log of %s has %s",
                 first > 1 ? "after its snapshot and up" : "up", up_to, wait_name(q, id),
                 join(q, items, n));
}

/* Says how a leader first committed this index, and returns it.  0: the trace does not show
 * that. */
static sim_id say_commit(inquiry *q, uint64_t index)
{
    const trace_event *e = q->t->events;
    while (e < q->t->events + q->seq &&
           !(e->kind == SIM_EVENT_COMMIT && e->as->range.to >= index))
        e++;
    const sim_set quorum = index && e < q->t->events + q->seq ? trace_quorum(q->t, e) : 0;
    if (!quorum)
        return 0;
    wait_say(q, WAIT_DETAIL, "%s committed entry %" PRIu64 " (%s), counting the copies on %s",
             e->node, index, wait_moment(q, e), wait_names(q, quorum));
    return e->node_id;
}

/* The delivery of the request that brought the entry to the node, or NULL. */
static const trace_event *arrival_of(const inquiry *q, sim_id id, sim_entry_id entry)
{
    const trace_event *e = event_append_of(q->model, id, entry.index, q->now);
    const trace_event *delivery = wait_seq(e) > wait_seq(q->servers[id].new_disk) &&
                                          trace_has_entry(q->model, id, entry) &&
                                          appends_index(e, entry.index)
                                      ? trace_delivery_behind(q->t, e)
                                      : NULL;
    if (!delivery || trace_envelope_of(delivery)->reply)
        return NULL;
    /* A node may append more than the message has brought, such as entries of its own. */
    const trace_fields f = trace_event_fields(trace_send_of(q->t, delivery));
    return f.has_range && f.prev.index < entry.index && entry.index <= f.end ? delivery : NULL;
}

/* A leader sends a snapshot only in place of entries that it no longer has (thesis 5.1).
 * False: it said nothing. */
static bool say_needless_snapshot(inquiry *q, sim_id id)
{
    sim_entry_id entry = {0};
    for (sim_id other = 0; (other = sim_next(q->all, other));)
        if (wait_node(q, other)->snapshot.index > entry.index)
            entry = wait_node(q, other)->snapshot;
    const trace_event *delivery = entry.index ? arrival_of(q, id, entry) : NULL;
    if (delivery)
        wait_say(
            q, WAIT_DETAIL,
            "it needed none: the leader %s still had the entries up to %s, and sent them (%s)",
            trace_send_of(q->t, delivery)->node, wait_entry(q, entry),
            wait_moment(q, trace_send_of(q->t, delivery)));
    return delivery != NULL;
}

static void say_arrival(inquiry *q, sim_id id, uint64_t index)
{
    const sim_entry_id entry = trace_entry_at(q->model, id, index);
    const trace_event *delivery =
        trace_model_append(q->model, id, index) ? arrival_of(q, id, entry) : NULL;
    if (!delivery)
        return;
    const trace_event *send = trace_send_of(q->t, delivery);
    const char *sent = wait_moment(q, send);
    /* A crash does not take back what is in flight. */
    const trace_event *stop =
        event_after(events_of(q->model, send->node_id, LIST_LIFECYCLE), send);
    const char *crash = stop && stop < delivery
                            ? wait_format(q, " before it went down (%s)", wait_place(q, stop))
                            : "";
    wait_say(q, WAIT_DETAIL, "%s got entry %s (%s) in a message that %s had sent (%s)%s",
             wait_name(q, id), wait_entry(q, entry), wait_moment(q, delivery), send->node, sent,
             crash);
}

/* ---- the application ---- */

/* A session's request takes effect only once (thesis 6.3). */
static bool was_skipped(const inquiry *q, sim_id id, uint64_t index)
{
    for (const trace_event *e = q->t->events + q->seq; e-- > q->t->events;)
        if (e->kind == SIM_EVENT_APPLY && e->node_id == id && e->as->apply.from <= index &&
            index <= e->as->apply.to)
            return e->as->apply.session && !e->as->apply.took;
    return false;
}

static const char *command_words(inquiry *q, sim_id id, sim_entry_id entry)
{
    if (was_skipped(q, id, entry.index))
        return wait_format(q, "a session's request without effect (%s)", wait_entry(q, entry));
    const trace_event *attempt = request_attempt_for(q->model, entry);
    if (!attempt)
        return wait_entry(q, entry);
    const wait_request r = wait_request_of(q, attempt);
    return wait_format(
        q, "\"%.*s\" (%s, %s%s)", SIM_SHORTENED(attempt->as->request.command, 40),
        wait_entry(q, entry), wait_place(q, attempt),
        r.has_failed ? wait_format(q, ", committed although its request returned '%.*s'",
                                   SIM_SHORTENED(trace_answer_words(r.response), 40))
                     : "");
}

/* Lists the last commands that the node has applied, and a failed request that it has not. */
static void say_commands(inquiry *q, sim_id id, const char *verb)
{
    const trace_node *n = wait_node(q, id);
    const char *items[LISTED_MAX];
    uint64_t count = 0;
    uint64_t index = n->applied;
    for (; index; index--) {
        const sim_entry_kind kind = trace_kind_at(q->model, id, index);
        if (kind == SIM_ENTRY_KIND_COUNT)
            break;
        if ((kind == SIM_ENTRY_COMMAND || kind == SIM_ENTRY_REQUEST) && count++ < LISTED_MAX)
            items[LISTED_MAX - count] =
                command_words(q, id, trace_entry_at(q->model, id, index));
    }
    if (index > n->snapshot.index)
        return; /* an entry after the snapshot is of an unknown kind, so the count is unknown */
    const uint32_t listed = count < LISTED_MAX ? (uint32_t)count : LISTED_MAX;
    const char *before_list = count > listed ? ", the last ones " : ": ";
    wait_say(q, WAIT_DETAIL, "%s %s applied %s%s command%s%s%s", n->name, verb,
             index ? wait_format(q, "a snapshot up to %" PRIu64 ", and then ", index) : "",
             count ? wait_number(q, count) : "no", sim_plural(count ? count : 1),
             count ? before_list : "", join(q, items + LISTED_MAX - listed, listed));
    const wait_request failed = wait_failed_request(q);
    if (failed.attempt && !wait_has_applied(q, id, failed))
        wait_say(q, WAIT_DETAIL, "%s to %s (%s) returned '%.*s'%s",
                 wait_request_name(q, failed.attempt), failed.attempt->node,
                 wait_place(q, failed.attempt),
                 SIM_SHORTENED(trace_answer_words(failed.response), 60),
                 wait_past_obstacle(q, failed));
}

/* q: at the moment of the answer. */
static void say_answer(inquiry *q, wait_request r)
{
    const sim_id id = r.response->node_id;
    say_commands(q, id, "had then");
    wait_say_lag(q, id, "it");
    wait_say_effects(q);
}

static void say_success(inquiry *q, wait_request r, const trace_part *part)
{
    if (wait_is_answered_at_once(r))
        wait_say(q, WAIT_DETAIL,
                 "%s answered %s at once (%s), without waiting for another node",
                 r.attempt->node, wait_request_name(q, r.attempt), wait_place(q, r.attempt));
    else if (r.index || !r.attempt->as->request.linearizable)
        say_commit(q, r.index ? r.index : r.response->as->request.point.index);
    if (wait_wants(part, SIM_STATUS_FAILED) && r.index &&
        *trace_or_empty(r.response->as->request.answer))
        wait_say(q, WAIT_DETAIL,
                 "an applied command is `ok`, whatever the application answers");
}

/* ---- elections ---- */

static const char *campaign_words(inquiry *q, sim_id id, bool *has_lost)
{
    const trace_event *first = NULL;
    const trace_event *last = NULL;
    uint64_t started = 0;
    uint64_t won = 0;
    for (const trace_campaign *c = wait_elector(q, id)->campaign; c; c = c->previous) {
        if (c->node != id || !c->term)
            continue;
        won += c->won;
        first = c->stood;
        if (!last)
            last = c->stood;
        started++;
    }
    if (!started)
        return NULL;
    *has_lost |= won < started;
    const char *places =
        first == last
            ? wait_moment(q, first)
            : wait_format(q, "first %s, last %s", wait_moment(q, first), wait_moment(q, last));
    return wait_format(q, "%s started %s (%s) and won %s", wait_name(q, id),
                       wait_counted(q, started, "election"), places,
                       won ? wait_number(q, won) : "none");
}

static void say_elections(inquiry *q)
{
    bool has_lost = false;
    const char *text = "";
    uint32_t n = 0;
    for (sim_id id = 0; (id = sim_next(q->all, id));) {
        const char *words = campaign_words(q, id, &has_lost);
        if (words && n++ < LISTED_MAX)
            text = wait_format(q, "%s%s%s", text, *text ? "; " : "", words);
    }
    if (n)
        wait_say(q, WAIT_DETAIL, "%s%s", text, n > LISTED_MAX ? "; others campaigned too" : "");
    else if (!trace_latest_campaign(q->account))
        wait_say(q, WAIT_DETAIL, "no node has started an election in this run");
    if (has_lost)
        wait_say(q, WAIT_DETAIL, "a candidate raises its term even if it does not win");
}

static void say_vote(inquiry *q, sim_id id)
{
    const trace_event *e = q->servers[id].latest[SIM_EVENT_VOTE];
    if (!e || !e->as->vote.candidate)
        return;
    wait_say(q, WAIT_DETAIL, "%s voted for %s in term %" PRIu64 " (%s)%s", e->node,
             e->as->vote.candidate == id ? "itself" : wait_name(q, e->as->vote.candidate),
             e->as->vote.term, wait_moment(q, e),
             e->as->vote.term < wait_node(q, id)->term ? ", and a vote ends with its term"
                                                       : "");
    const trace_campaign *c =
        trace_term_origin(q->account, e->as->vote.term, e->as->vote.candidate);
    if (c && c->node == e->as->vote.candidate)
        wait_say_campaign(q, WAIT_DETAIL, c);
    if (e->as->vote.term < wait_node(q, id)->term)
        wait_say_term(q, id);
}

static void say_membership(inquiry *q, sim_id id)
{
    const trace_event *e = q->servers[id].latest[SIM_EVENT_CONFIG];
    if (!e || !e->as->config.index)
        return;
    wait_say(q, WAIT_DETAIL, "%s adopted this membership with entry %" PRIu64 " (%s)%s",
             e->node, e->as->config.index, wait_moment(q, e),
             e->as->config.index > wait_node(q, id)->commit
                 ? ", which counts before it is committed"
                 : "");
    const sim_set learners = e->as->config.now.learners;
    if (learners)
        wait_say(q, WAIT_DETAIL, "%s %s, which `config` does not list", wait_names(q, learners),
                 wait_verb(learners, "is a learner", "are learners"));
}

/* ---- messages ---- */

static void say_queue(inquiry *q)
{
    uint32_t n;
    const trace_in_flight *queue = trace_model_queue(q->model, &n);
    const char *items[LISTED_MAX];
    const uint32_t listed = n < LISTED_MAX ? n : LISTED_MAX;
    for (uint32_t i = 0; i < listed; i++) {
        const trace_envelope *m = trace_envelope_of(queue[i].send);
        items[i] =
            wait_format(q, "%s from %s to %s (%s%s)", m->type, wait_name(q, m->head.from),
                        wait_name(q, m->head.to), queue[i].held ? "cannot move; " : "",
                        wait_moment(q, queue[i].send));
    }
    if (n)
        wait_say(q, WAIT_DETAIL, "%s in flight: %s", n > listed ? "the oldest" : "still",
                 join(q, items, listed));
}

/* ---- a violation that has not come ---- */

/* Whether a step has broken a rule tells if a planted bug has acted at all. */
static void say_no_violation(inquiry *q)
{
    const trace_event *first = q->t->events;
    while (first < q->now && !trace_is_waived_breach(first) &&
           first->kind != SIM_EVENT_VIOLATION)
        first++;
    if (first->kind == SIM_EVENT_VIOLATION) /* another one, which the line has expected */
        return;
    if (first < q->now) {
        wait_say(q, WAIT_DETAIL, "no invariant was broken, but a step broke a waived rule (%s)",
                 wait_event(q, first->seq));
        return;
    }
    trace_breaches breaches;
    trace_breaches_find(q->t, q->seq, &breaches);
    if (breaches.n)
        wait_say(q, WAIT_DETAIL,
                 "no invariant was broken, but a step of %s broke a rule of Raft (%s)",
                 wait_name(q, breaches.at->node), wait_event(q, breaches.at->seq));
    else
        wait_say(q, WAIT_DETAIL,
                 "no invariant was broken, and no step broke a rule that Wavetank checks");
    trace_breaches_free(&breaches);
}

/* ---- conditions ---- */

/* named: the role in the condition, or SIM_ROLE_COUNT. */
static void say_role(inquiry *q, sim_id id, sim_role named)
{
    const trace_node *n = wait_node(q, id);
    if (named == SIM_LEARNER && n->role_id != SIM_LEARNER)
        wait_say(q, WAIT_DETAIL, "%s is %s in its configuration", n->name,
                 sim_has(wait_voters(q, id), id) ? "a voter" : "no member");
    if (named == SIM_LEARNER || n->role_id == SIM_LEARNER)
        say_membership(q, id);
    else
        wait_say_role(q, id);
    if (named == SIM_PRE_CANDIDATE && n->role_id != SIM_PRE_CANDIDATE &&
        trace_obeys_options(q->t) && trace_model_options(q->model, id)->pre_vote != SIM_ON)
        wait_say(q, WAIT_DETAIL, "the option pre_vote is off for %s", n->name);
}

static void explain_node(inquiry *q, sim_id id, const trace_part *part)
{
    const trace_subject subject = part->subject;
    const trace_node *n = wait_node(q, id);
    const uint32_t stage = trace_field_asked(part);
    if (part->role != SIM_ROLE_COUNT || subject == TRACE_SUBJECT_ROLE_CHANGES) {
        say_role(q, id, part->role);
    } else if (subject == TRACE_SUBJECT_FOLLOWS) {
        if (!*n->leader && n->role_id == SIM_FOLLOWER) /* a new term has no leader at first */
            wait_say_term(q, id);
        if (!q->sentences_n || wait_elector(q, id)->office)
            wait_say_role(q, *n->leader ? wait_id(q, n->leader) : id);
    } else if (subject == TRACE_SUBJECT_TERM) {
        say_elections(q);
        wait_say_term(q, id);
    } else if (subject == TRACE_SUBJECT_VOTE) {
        say_vote(q, id);
    } else if (subject == TRACE_SUBJECT_STATE) {
        say_commands(q, id, "has");
    } else if (stage & (SIM_STATE_COMMIT | SIM_STATE_APPLIED)) {
        say_kinds(q, id, wait_value_of(n, stage));
        say_commit(q, wait_value_of(n, stage));
    } else if (stage & (SIM_STATE_LAST | SIM_STATE_DURABLE)) {
        if (n->snapshot.index)
            say_snapshot(q, id);
        say_kinds(q, id, wait_value_of(n, stage));
        say_arrival(q, id, wait_value_of(n, stage));
    } else if (subject == TRACE_SUBJECT_SNAPSHOT || subject == TRACE_SUBJECT_FIRST) {
        say_snapshot(q, id);
        if (n->snapshot.index || q->servers[id].latest[SIM_EVENT_SNAPSHOT] ||
            !say_needless_snapshot(q, id))
            say_kinds(q, id, n->last.index);
    } else if (subject == TRACE_SUBJECT_SEES) {
        if (wait_id(q, part->wanted))
            wait_begin_with_contact(q, wait_id(q, part->wanted));
        say_kinds(q, id, n->last.index);
    } else if (stage == SIM_STATE_CONFIG) {
        say_membership(q, id);
    }
}

/* id: a node that is down, or 0 for `no leader`. */
static void explain_missing_role(inquiry *q, sim_id id)
{
    const trace_office *office = wait_latest_office(q);
    q->is_about_election = true;
    if (id)
        wait_blame(q, sim_one(id), WAIT_STOPS);
    else if (office && office->ended)
        wait_say_office_end(q, office);
    else if (!office)
        wait_say(q, WAIT_DETAIL, "no node has been elected in this run");
    wait_say_obstacles(q);
}

/* Replaces *q by an inquiry at the request's answer, if it has ended and the run has gone on.
 */
static void move_to_answer(inquiry **q, wait_request r)
{
    inquiry *then = wait_has_ended(*q, r) ? wait_open_at_answer(*q, r.response) : NULL;
    if (!then)
        return;
    wait_close(*q);
    *q = then;
}

/* False: `tolerant` has skipped no line that would have made this request. */
static bool say_skipped_request(inquiry *q, const char *name)
{
    for (const trace_event *e = q->now - 1; e > q->t->events; e--) {
        const trace_event *command = e - 1;
        if (e->kind != SIM_EVENT_NOTE || !e->as->text.skipped ||
            command->kind != SIM_EVENT_COMMAND ||
            !sim_equals(trace_or_empty(command->as->command.request), name))
            continue;
        wait_say(q, WAIT_DETAIL, "request '%s' was not made, because %s was skipped", name,
                 wait_place(q, command));
        const trace_event *victory = trace_victory_before(q->model, command);
        sim_set needed = trace_command_nodes(q->t, command);
        if (victory && !trace_leader_at(q->model, command))
            needed |= sim_one(victory->node_id);
        for (sim_id id = 0; (id = sim_next(needed, id));) {
            const trace_event *down = trace_model_fault(q->model, TRACE_FAULT_DOWN, id, 0);
            if (down && down < command)
                wait_blame(q, sim_one(id), WAIT_FAULT(DOWN));
        }
        wait_say_obstacles(q);
        return true;
    }
    return false;
}

/* It may replace *q by an inquiry at the moment of the answer. */
static void explain_request(inquiry **q, const trace_part *part)
{
    const wait_request r = wait_find_request(*q, part->about);
    const bool holds = part->found == TRACE_FOUND_HOLDS; /* but stands under a `not` */
    if (part->subject == TRACE_SUBJECT_COMMITTED && holds) {
        const sim_id committer = say_commit(*q, r.index);
        if (committer && committer != r.attempt->node_id)
            say_arrival(*q, committer, r.index);
        return;
    }
    if (part->subject == TRACE_SUBJECT_COMMITTED && wait_say_given_up(*q, r))
        return;
    const bool is_ok = r.status == SIM_STATUS_OK;
    const bool wants_ok = wait_wants(part, SIM_STATUS_OK);
    if (is_ok && wants_ok && !holds) { /* only its answer differs */
        const trace *t = (*q)->t;
        wait_close(*q);
        *q = wait_open(t, r.response->seq);
        say_answer(*q, r);
    } else if (is_ok) { /* it should not have succeeded */
        move_to_answer(q, r);
        say_success(*q, r, part);
    } else if (r.attempt && !wants_ok) { /* it has failed, or is pending */
        move_to_answer(q, r);
        wait_for_request(*q, r);
        wait_say_obstacles(*q);
    }
}

/* For a part about the messages, or about the node `id`, which may be 0. */
static void explain_state(inquiry *q, sim_id id, const trace_part *part)
{
    const trace_subject subject = part->subject;
    if (subject == TRACE_SUBJECT_QUEUE || subject == TRACE_SUBJECT_MESSAGE)
        say_queue(q);
    else if (id && subject == TRACE_SUBJECT_HAS && part->found == TRACE_FOUND_HOLDS)
        say_arrival(q, id, wait_find_request(q, part->wanted).index);
    else if (id && subject == TRACE_SUBJECT_HAS)
        wait_say_given_up(q, wait_find_request(q, part->wanted));
    else if (id && (!wait_node(q, id)->crashed || subject == TRACE_SUBJECT_SNAPSHOT))
        explain_node(q, id, part);
    else if (part->role != SIM_ROLE_COUNT || (id && subject == TRACE_SUBJECT_ROLE_CHANGES))
        explain_missing_role(q, id);
}

/* Returns whether that says all, so that the scenario's faults need not be named.  It may
 * replace *q by an earlier inquiry. */
static bool explain_part(inquiry **q, const trace_part *part)
{
    const sim_id id = wait_id(*q, part->about);
    bool says_all = false;
    if (part->subject == TRACE_SUBJECT_VIOLATION && part->found != TRACE_FOUND_HOLDS) {
        say_no_violation(*q);
        says_all = true;
    } else if (part->subject != TRACE_SUBJECT_PENDING &&
               part->subject != TRACE_SUBJECT_COMMITTED) {
        explain_state(*q, id, part);
    } else if (*part->about) {
        if (!wait_find_request(*q, part->about).attempt)
            says_all = say_skipped_request(*q, part->about);
        explain_request(q, part);
    }
    (*q)->is_about_election |= wait_is_about_election(part->subject);
    /* The origin of a node's value has been told, so a fault is not named just for lasting. */
    (*q)->is_settled = id && (*q)->sentences_n;
    return says_all;
}

static bool why_it_differs(const trace *t, uint64_t seq, trace_waiting *out)
{
    assert(seq && seq <= t->events_n);
    const trace_event *e = &t->events[seq - 1];
    *out = (trace_waiting){0};
    if (e->kind != SIM_EVENT_EXPECT || e->as->expect.passed || t->foreign)
        return false;
    inquiry *q = wait_open(t, seq);
    sim_arena arena = {0};
    trace_parts parts;
    trace_parts_of(t, e, &arena, &parts);
    bool says_all = false;
    if (parts.n)
        says_all = explain_part(&q, &parts.at[0]);
    if (!says_all)
        wait_say_scripted_faults(q, /*expects_effect=*/true);
    wait_pack(q, NULL, out);
    out->differs = true;
    wait_close(q);
    sim_arena_free(&arena);
    return out->lines_n != 0;
}

bool trace_why_it_fails(const trace *t, uint64_t seq, trace_waiting *out)
{
    const bool waits = trace_why_waiting(t, seq, out);
    trace_waiting origin;
    /* A line that knows no cause says nothing more than the origin of the value does. */
    const uint32_t doubt_lines = out->has_doubt ? 1 : 0;
    if ((!waits || out->lines_n == doubt_lines) && why_it_differs(t, seq, &origin))
        *out = origin;
    return waits || out->differs;
}

bool trace_why_run_fails(const trace *t, trace_waiting *out)
{
    if (t->first_failure && !t->imported)
        return t->events[t->first_failure - 1].kind == SIM_EVENT_EXPECT &&
               trace_why_it_fails(t, t->first_failure, out);
    const bool has_stopped =
        !trace_is_recording(t) && t->complete && *trace_or_empty(t->footer.why);
    if (has_stopped)
        return trace_why_command_fails(t, out) ||
               (!trace_engine_failure(t) && trace_why_command_waits(t, SIM_VERB_ELECT, out));
    return trace_ends_stuck(t, out);
}
