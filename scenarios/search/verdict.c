/* verdict.c - judges a scenario through the real interpreter, as `wavetank run` would. */
#include "scenarios/search/verdict.h"
#include "scenarios/lang/stepper.h"
#include "scenarios/search/activity.h"
#include "scenarios/search/blockers.h"
#include "scenarios/search/circling.h"
#include "scenarios/search/crash_cause.h"
#include "scenarios/search/drill_rules.h"
#include "scenarios/search/grade.h"
#include "scenarios/search/outline.h"
#include "scenarios/search/probe_matcher.h"
#include "scenarios/search/reason.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "sim/checker/rules.h"
#include "sim/folders.h"
#include "sim/going_on.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* ---- watching the run -------------------------------------------------------------------- */

enum { READS_KEPT = 64 };

typedef struct run_state {
    const search_trial *trial;
    search_verdict *verdict;
    sim *cluster;
    bool stop;
    bool deviated;      /* an expectation has failed */
    bool is_over;       /* further events only serve to find the grade */
    search_wait missed; /* has a probe if the verdict is a missed goal */
    search_excuse lease_excuse;
    search_probe_matcher probes;
    drill_watch drill;
    search_traffic traffic;
    search_activity activity;
    sim_us now;
    uint64_t inputs;       /* see search_crash_site */
    sim_set has_run_new;   /* the nodes that have stopped with that build */
    sim_set timer_skipped; /* leaders, since they were elected */
    sim_id culprit;        /* the node of the violation */
    uint64_t answered;     /* the latest request that was answered before the violation */
    uint64_t written;      /* the highest index of a write that has succeeded */
    uint64_t written_before[READS_KEPT]; /* the same when a recent request began, by its ID */
    bool forgot_lease;   /* a node heard a leader, restarted, and voted too soon */
    bool unequal_timing; /* at any time so far */
    struct node_history {
        uint64_t restarted,
            heard; /* the latest restart, and message from a leader, as events */
        sim_us heard_at;
        sim_set heard_since_read; /* the senders of its messages since its latest read */
    } nodes[SIM_NODES_MAX + 1];
} run_state;

/* A field that a heartbeat does not have makes the move invalid. */
static void read_heartbeat_field(void *self, const sim_field *f)
{
    search_move *move = self;
    if (f->kind == SIM_FIELD_POINT && strcmp(f->name, "prev") == 0)
        move->entry = f->point;
    else if (f->kind == SIM_FIELD_NUMBER && strcmp(f->name, "commit") == 0)
        move->amount = (int64_t)f->number;
    else if (f->kind == SIM_FIELD_ENTRIES ? f->n : f->number || f->point.index || f->len)
        move->verb = MOVE_COUNT;
}

static bool is_legal_heartbeat(const sim *t, const sim_message *m)
{
    const sim_engine *engine = sim_engine_of(t);
    search_move move = {.verb = MOVE_INJECT, .node = m->from, .other = m->to};
    sim_message_describe(engine, m, read_heartbeat_field, &move);
    return move.verb == MOVE_INJECT && m->term == sim_view_of(t, m->from)->term &&
           sim_is_request(sim_message_kind_of(engine, m->type), SIM_RPC_APPEND) &&
           search_is_fair(t, &move);
}

static bool loses_durable_data(const sim_event *e)
{
    if (e->kind == SIM_EVENT_RESTART)
        return e->as.lifecycle.how_id == SIM_HOW_WIPED || e->as.lifecycle.backup ||
               e->as.lifecycle.forced;
    /* A torn write without a number hits an entry that was durable already. */
    return e->kind == SIM_EVENT_DISK && !e->as.disk.write &&
           !e->as.disk.what && /* a node with a damaged vote or snapshot does not start */
           (e->as.disk.op_id == SIM_DISK_OP_TORN || e->as.disk.op_id == SIM_DISK_OP_DAMAGED);
}

static search_excuse excuse_of(const sim *t, const sim_event *e)
{
    if (e->kind == SIM_EVENT_SEND && e->as.message.forged)
        return is_legal_heartbeat(t, e->as.message.message) ? EXCUSE_NONE : EXCUSE_FORGERY;
    if (e->kind != SIM_EVENT_COMMAND)
        return loses_durable_data(e) ? EXCUSE_DISK : EXCUSE_NONE;
    if (e->as.command.fault == SIM_FAULT_CLOCK)
        return search_is_fair(t, &(search_move){.verb = MOVE_DRIFT}) ? EXCUSE_NONE
                                                                     : EXCUSE_CLOCK;
    return e->as.command.fault == SIM_FAULT_FORCED_ELECTION ? EXCUSE_CAMPAIGN : EXCUSE_NONE;
}

static void note_excuse(run_state *w, const sim_event *e)
{
    const search_excuse excuse = excuse_of(w->cluster, e);
    if (excuse && !w->verdict->unfair_line)
        w->verdict->unfair_line = e->line;
    if (excuse)
        *(excuse < EXCUSE_CLOCK ? &w->verdict->excuse : &w->lease_excuse) = excuse;
}

static void note_subject(run_state *w, const char *subject, const char *found)
{
    search_verdict *v = w->verdict;
    if (w->deviated)
        return;
    if (strcmp(v->subject, subject) != 0) /* a wait repeats it after each step */
        snprintf(v->subject, sizeof v->subject, "%s", subject);
    v->pending = strcmp(found, "pending") == 0;
}

static void note_deviation(run_state *w)
{
    search_verdict *v = w->verdict;
    if (!w->deviated && !v->unfair_line) {
        v->must_write = search_is_fair(w->cluster, &(search_move){.verb = MOVE_PROBE_WRITE});
        v->must_catch_up =
            search_is_fair(w->cluster, &(search_move){.verb = MOVE_PROBE_CATCH_UP});
    }
    w->deviated = true;
}

static void follow_node(run_state *w, const sim_event *e)
{
    struct node_history *node = &w->nodes[e->node];
    if (e->kind == SIM_EVENT_DELIVER)
        node->heard_since_read |= sim_one(e->as.message.message->from);
    if (e->kind == SIM_EVENT_REQUEST && e->as.request.linearizable) {
        node->heard_since_read = 0;
    } else if (e->kind == SIM_EVENT_RESTART) {
        node->restarted = e->seq;
    } else if (e->kind == SIM_EVENT_DELIVER &&
               sim_view_of(w->cluster, e->as.message.message->from)->role == SIM_LEADER) {
        node->heard = e->seq;
        node->heard_at = e->at;
    } else if (e->kind == SIM_EVENT_VOTE && e->as.vote.candidate &&
               e->as.vote.candidate != e->node) {
        w->forgot_lease |= node->heard && node->heard < node->restarted &&
                           e->at - node->heard_at <
                               sim_node_options_of(w->cluster, e->node)->election_timeout.low;
    }
}

/* A library that counts ticks measures its lease by them.  When the clock passes a timer that
 * does not fire, these ticks are missing, as if that node's clock had stopped. */
static void note_skipped_timers(run_state *w, const sim_event *e)
{
    const sim *t = w->cluster;
    for (sim_id id = 1; e->at > w->now && id <= (sim_id)sim_nodes(t); id++)
        for (sim_timer timer = 0; timer <= SIM_TIMER_WAKE; timer++)
            if (sim_deadline(t, id, timer) < e->at)
                w->timer_skipped |= sim_one(id);
    if (e->kind == SIM_EVENT_ROLE && e->as.role.to == SIM_LEADER)
        w->timer_skipped &= ~sim_one(e->node);
    w->now = e->at;
}

static void follow_writes(run_state *w, const sim_event *e)
{
    sim_entry entry;
    if (e->kind == SIM_EVENT_REQUEST)
        w->written_before[e->as.request.id % READS_KEPT] = w->written;
    if (e->kind == SIM_EVENT_RESPONSE && e->as.request.status == SIM_STATUS_OK &&
        e->as.request.point.index > w->written &&
        sim_entry_of(w->cluster, e->node, e->as.request.point.index, &entry) &&
        (entry.kind == SIM_ENTRY_COMMAND || entry.kind == SIM_ENTRY_REQUEST))
        w->written = e->as.request.point.index;
}

static void follow_build(run_state *w, sim_id id)
{
    if (sim_node_options_of(w->cluster, id)->build == SIM_BUILD_NEW)
        w->has_run_new |= sim_one(id);
    else
        w->verdict->rolled_back |= w->has_run_new & sim_one(id);
}

/* The kinds of event that follow_causes() reads. */
#define KIND(name) (UINT64_C(1) << SIM_EVENT_##name)
#define CAUSAL_KINDS                                                                           \
    (KIND(SEND) | KIND(DELIVER) | KIND(TIMER) | KIND(REQUEST) | KIND(RESPONSE) |               \
     KIND(RESTART) | KIND(VOTE) | KIND(ROLE) | KIND(VIOLATION))

/* All that the cause of a failure depends on, apart from the probe that has failed. */
static void follow_causes(void *self, const sim_event *e)
{
    run_state *w = self;
    w->inputs += e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_TIMER ||
                 e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESTART;
    follow_node(w, e);
    search_traffic_observe(&w->traffic, w->cluster, e);
    if (e->kind == SIM_EVENT_VIOLATION)
        w->culprit = e->node;
    else if (e->kind == SIM_EVENT_RESPONSE && !w->culprit)
        w->answered = e->as.request.id;
}

static void observe(void *self, const sim_event *e)
{
    run_state *w = self;
    search_verdict *v = w->verdict;
    if (w->is_over)
        return;
    w->stop = w->trial->events_max && e->seq > w->trial->events_max;
    if (e->kind == SIM_EVENT_RESTART || e->kind == SIM_EVENT_COMMAND)
        w->unequal_timing |= !search_timing_is_equal(w->cluster);
    if (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART)
        follow_build(w, e->node);
    follow_causes(w, e);
    follow_writes(w, e);
    note_excuse(w, e);
    note_skipped_timers(w, e);
    search_probe_observe(&w->probes, w->cluster, e);
    drill_watch_observe(&w->drill, w->cluster, e);
    search_activity_follow(&w->activity, w->cluster, e);
    if (e->kind == SIM_EVENT_COMMAND) {
        note_subject(w, e->as.command.verb, "");
    } else if (e->kind == SIM_EVENT_EXPECT && !e->as.expect.passed) {
        assert(e->as.expect.subjects_n);
        note_subject(w, e->as.expect.subjects[0], e->as.expect.found[0]);
        note_deviation(w);
    } else if (e->kind == SIM_EVENT_NOTE && e->as.text.skipped &&
               v->skipped_n < SEARCH_SKIPPED_MAX &&
               (!v->skipped_n || v->skipped[v->skipped_n - 1] < e->line)) {
        v->skipped[v->skipped_n++] = e->line;
    }
}

/* ---- causes ------------------------------------------------------------------------------ */

static void append_rule(char *cause, const sim_violation_info *violation, const sim *t)
{
    const check_rule rule = check_rule_named(violation->rule);
    search_append_line(cause, " ");
    search_append_line(cause, check_rules[rule].cause);
    if (rule == RULE_invalid_state) /* only the application's own words say what is wrong */
        search_append_wording(cause, violation->other, "(:", t);
    if (violation->assertion) {
        search_append_line(cause, " ");
        search_append_line(cause, violation->assertion);
    }
}

static bool is_about_leases(const run_state *w, const sim_violation_info *violation)
{
    const sim *t = w->cluster;
    const sim_engine *engine = sim_engine_of(t);
    sim_request read;
    if (strcmp(violation->rule, check_rules[RULE_stale_read].id) != 0)
        return false;
    const bool asked = sim_request_of(t, w->answered, &read) && read.lease;
    if (engine->stale_lease_reads)
        return asked;
    return search_uses_leases(t) && (asked || engine->leases_all_reads);
}

static search_excuse lease_excuse(const run_state *w)
{
    if (sim_engine_of(w->cluster)->stale_lease_reads)
        return EXCUSE_DOCUMENTED;
    if (w->unequal_timing)
        return EXCUSE_TIMING;
    if (sim_has(w->timer_skipped, w->culprit))
        return EXCUSE_TIMER;
    return sim_options_of(w->cluster)->clock_drift ? EXCUSE_CLOCK : w->lease_excuse;
}

/* Libraries have separate code for these cases, and each can be wrong on its own. */
static const char *stale_read_circumstance(const run_state *w)
{
    const sim_view *asked = sim_view_of(w->cluster, w->culprit);
    /* A follower gets its read index from its leader. */
    const sim_id id = asked->role == SIM_LEADER || !asked->leader ? w->culprit : asked->leader;
    const sim_view *v = sim_view_of(w->cluster, id);
    const sim_set voters = v->voters | v->outgoing;
    const sim_set heard = id == w->culprit ? w->nodes[id].heard_since_read : 0;
    /* That leader may have resigned before the follower has answered. */
    if (voters && !sim_has(voters, id) && (v->role == SIM_LEADER || id != w->culprit))
        return ", at a leader that is no voter";
    if (v->role != SIM_LEADER || !voters)
        return "";
    if (voters == sim_one(id))
        return ", at a sole voter";
    return heard & v->learners && !sim_is_quorum(heard | sim_one(id), v->voters, v->outgoing,
                                                 sim_engine_of(w->cluster)->commits_with_half)
               ? ", after a learner's reply"
               : "";
}

/* Different bugs can lead to the same two facts.  A node that contradicts itself across a
 * restart has lost state, for example, while one that does so without has a logic error. */
static const char *circumstance(const run_state *w, const sim_violation_info *violation)
{
    const sim_id id = w->culprit;
    if (is_about_leases(w, violation))
        return w->forgot_lease ? ", with a lease forgotten in a restart"
               : id && sim_view_of(w->cluster, id)->transferring_to
                   ? ", with a lease during a transfer"
                   : ", with leases";
    if (id && strcmp(violation->rule, check_rules[RULE_stale_read].id) == 0 &&
        *stale_read_circumstance(w))
        return stale_read_circumstance(w);
    return id && violation->one_node == id && violation->one_seq &&
                   violation->one_seq < w->nodes[id].restarted
               ? ", after a restart"
               : "";
}

/* A scenario's own expectation keeps its exact values.  Otherwise `expect n1 commit 5` would
 * shrink to a cluster in which nothing happens. */
static void describe_unmet(const sim *t, const scenario_outcome *outcome, search_verdict *v)
{
    const scenario_failure ending = {.where = outcome->where,
                                     .line = outcome->line,
                                     .expected = outcome->expected,
                                     .actual = outcome->actual};
    const scenario_failure *first = outcome->failures_n ? outcome->failures : &ending;
    search_begin_verdict(v, VERDICT_UNMET,
                         first->expected ? "failed expectation" : "failed command", "");
    v->line = first->line;
    v->quorum = search_quorum_of(t);
    if (first->expected) {
        search_append_line(v->message, "expected ");
        search_append_line(v->message, first->expected);
        search_append_line(v->message, ", found ");
    }
    search_append_line(v->message, first->expected ? first->actual : first->where.text);
    search_append_line(v->cause, search_is_healed(t) ? " healed: " : " under faults: ");
    /* Any change of a run moves the times of its outage, and the counts of its load. */
    const bool is_of_load =
        strcmp(v->subject, "outage") == 0 || sim_starts_with(v->subject, "unserved_") ||
        strstr(v->subject, "_latency") || strcmp(v->subject, "slowest_write") == 0;
    const bool is_too_long = first->expected && is_of_load && !v->pending;
    search_append_line(v->cause, is_too_long ? first->expected : v->message);
}

/* Whether the members have caught up, except for a library's own state machine. */
static bool only_a_state_machine_lags(const run_state *w)
{
    const sim *t = w->cluster;
    const sim_id leader = search_newest_leader(t);
    if (w->probes.wait.probe.verb != MOVE_PROBE_CATCH_UP || !leader)
        return false;
    const sim_view *v = sim_view_of(t, leader);
    bool lags = false;
    for (sim_id id = 0; (id = sim_next(v->voters | v->outgoing | v->learners, id));) {
        if (sim_applied(t, id) != sim_applied(t, leader))
            return false;
        lags |= sim_library_unapplied(t, id) != 0;
    }
    return lags;
}

/* Only the wait goes on, so that a recovery that is merely slow gets its own cause. */
static bool recovers_later(run_state *w)
{
    const search_wait wait = w->probes.wait;
    const bool recovers = search_wait_longer(w->cluster, &wait);
    w->verdict->events = sim_seq(w->cluster);
    return recovers;
}

/* Without a voter nothing can progress, so the probe and its blocker do not matter.  Up to
 * 0.13.0 they made the cause, which users' files for --known still have. */
static void describe_no_voter(search_verdict *v)
{
    memcpy(v->former_cause, v->cause, sizeof v->former_cause);
    search_begin_verdict(v, VERDICT_STUCK, "no progress", "");
    search_append_line(v->cause, " ");
    search_append_line(v->cause, search_no_voter.cause);
    *v->message = '\0';
    search_append_line(v->message, search_no_voter.text);
    v->may_wait_longer = false;
}

static void describe_stuck(run_state *w, const search_symptom *symptom, bool waits_on,
                           search_verdict *v)
{
    const sim *t = w->cluster;
    const search_wait *wait = &w->probes.wait;
    const search_blocker_info *blocker = only_a_state_machine_lags(w)
                                             ? &search_state_machine_lags
                                             : search_blocker(&w->traffic, t, wait);
    const bool is_brief = symptom->late && wait->within < SEARCH_MINUTE;
    const bool has_cuts =
        wait->probe.verb == MOVE_PROBE_WRITE && search_majority_of(t).has_cuts;
    sim_text step = {0};
    search_put_step(&w->traffic, t, wait, blocker, &step);
    const bool had_election = blocker && blocker != &search_state_machine_lags &&
                              search_has_recent_election(&w->traffic, t, wait);
    const char *deposition = search_deposition_step(&w->traffic.steps);
    const bool is_slow = is_brief && waits_on && recovers_later(w);
    search_begin_verdict(v, VERDICT_STUCK, is_slow ? "slow recovery" : symptom->title,
                         has_cuts ? ", while some links are cut" : "");
    if (had_election && blocker != &search_leaders_keep_changing)
        (void)snprintf(v->former_cause, sizeof v->former_cause, "%s: %s%s%s", v->title,
                       search_leaders_keep_changing.cause, SEARCH_STEP_SEPARATOR, deposition);
    search_append_line(v->cause, " ");
    search_append_line(v->cause, blocker ? blocker->cause : symptom->cause);
    if (step.len) {
        search_append_line(v->cause, SEARCH_STEP_SEPARATOR);
        search_append_line(v->cause, step.at);
    }
    v->may_wait_longer = is_brief && !is_slow;
    sim_text text = sim_text_of(blocker == &search_leaders_keep_changing ? "no leader lasts"
                                : had_election ? "the cluster does not recover"
                                : is_brief     ? symptom->late
                                               : symptom->text);
    if (is_brief) {
        sim_text_put(&text,
                     blocker == &search_leaders_keep_changing ? " for the first " : " within ");
        sim_text_us(&text, wait->within);
    }
    if (is_slow) {
        sim_text_put(&text, ", and recovery takes ");
        sim_text_us(&text, (sim_now(t) - wait->began) / SEARCH_MS * SEARCH_MS);
    }
    sim_request request;
    const bool is_refused = search_wait_is_refused(t, wait) && !is_brief &&
                            sim_request_of(t, wait->request, &request);
    if (is_refused)
        sim_text_format(&text, " with %s", request.answer);
    if (blocker)
        sim_text_format(&text, ": %s", blocker->text);
    if (step.len && !is_refused)
        sim_text_format(&text, "%s %s", blocker ? ";" : ":", step.at);
    search_append_line(v->message, text.at);
    sim_text_free(&step);
    sim_text_free(&text);
    if (search_has_no_voter(t))
        describe_no_voter(v);
}

static void describe_violation(run_state *w, const sim_violation_info *violation)
{
    const sim *t = w->cluster;
    search_verdict *v = w->verdict;
    if (!v->excuse && is_about_leases(w, violation))
        v->excuse = lease_excuse(w);
    search_begin_verdict(v, VERDICT_VIOLATION, violation->invariant,
                         circumstance(w, violation));
    append_rule(v->cause, violation, t);
    v->misses_no_write =
        check_rule_named(violation->rule) == RULE_stale_read && w->culprit &&
        w->written_before[w->answered % READS_KEPT] <= sim_applied(t, w->culprit);
    search_append_line(v->message, violation->one);
    search_append_line(v->message, "; ");
    search_append_line(v->message, violation->other);
    if (violation->detail && *violation->detail) {
        search_append_line(v->message, ": ");
        search_append_line(v->message, violation->detail);
    }
}

static void describe(run_state *w, const scenario_outcome *outcome)
{
    const sim *t = w->cluster;
    search_verdict *v = w->verdict;
    const sim_violation_info *violation = sim_violation(t);
    const bool is_hasty = w->trial->is_hasty;
    const search_symptom *stuck = outcome->ending != SCENARIO_FAILED ? NULL
                                  : outcome->has_gone_on ? NULL /* no stall is judged then */
                                  : is_hasty ? search_probe_likely_symptom(&w->probes, t)
                                             : search_probe_symptom(&w->probes, t);
    v->events = sim_seq(t);
    v->digest = sim_digest(t);
    v->activity = search_activity_end(&w->activity, t);
    v->line = outcome->line;
    v->caveats = run_caveats_of(t);
    v->had_storage_error = sim_had_storage_error(t);
    v->is_cut = outcome->ending != SCENARIO_PASSED;
    v->has_expected_violation =
        (violation || outcome->has_gone_on) && outcome->ending == SCENARIO_PASSED;
    const run_ending ending = run_ending_of(outcome);
    v->endless = ending == RUN_END_NO_PROGRESS;
    if (ending == RUN_END_PASSED) {
        v->result = VERDICT_PASSED;
        v->has_caveats =
            outcome->skipped || outcome->has_gone_on || run_caveats_matter(&v->caveats);
    } else if (ending == RUN_END_NOT_APPLICABLE) {
        v->result = VERDICT_NOT_APPLICABLE;
        search_append_line(v->message, outcome->where.text);
    } else if (outcome->not_applicable) {
        describe_unmet(t, outcome, v);
    } else if (sim_failure(t)) {
        search_describe_crash(t, w->inputs, v);
        v->faulted = sim_engine_faulted(t);
    } else if (violation && outcome->ending != SCENARIO_PASSED) { /* not an expected one */
        describe_violation(w, violation);
    } else if (w->drill.is_broken && outcome->ending == SCENARIO_FAILED && outcome->actual) {
        drill_watch_describe(&w->drill, outcome->actual, v);
        w->missed.probe = drill_watch_probe(&w->drill);
    } else if (stuck) {
        w->missed = w->probes.wait;
        describe_stuck(w, stuck, !is_hasty, v);
    } else if (ending != RUN_END_STOPPED) {
        note_deviation(w);
        describe_unmet(t, outcome, v);
        if (v->endless)
            search_judge_circling(w->cluster,
                                  is_hasty               ? CIRCLING_HASTY
                                  : w->trial->events_max ? CIRCLING_BRIEF
                                                         : CIRCLING_FULL,
                                  v);
    }
    if (v->result >= VERDICT_UNMET) {
        search_name_library(v, sim_engine_of(t), sim_options_of(t));
        search_name_builds(v, t);
    }
}

typedef struct ended_run {
    run_state *state;
    const scenario_outcome *outcome;
    const search_wait *missed;
} ended_run;

/* Naming a cause may move the cluster on, and after a waived rule it can break down there. */
static void conclude_run(void (*name_cause)(void *run), ended_run run)
{
    run_state *w = run.state;
    if (sim_attempt(w->cluster, name_cause, &run))
        return;
    *w->verdict =
        (search_verdict){.events = sim_seq(w->cluster), .caveats = run_caveats_of(w->cluster)};
    search_describe_crash(w->cluster, w->inputs, w->verdict);
}

static void describe_ended(void *run)
{
    const ended_run *ended = run;
    describe(ended->state, ended->outcome);
}

static void grade_ended(void *run)
{
    const ended_run *ended = run;
    ended->state->verdict->grade = search_grade_miss(ended->state->cluster, ended->missed);
}

/* ---- witnesses --------------------------------------------------------------------------- */

struct search_witness {
    run_state state;
    search_verdict verdict;
    search_is_known_fn *is_known;
    const void *self;
    /* Skipped timers excuse only a stale read under a lease, and following them needs every
     * event.  So that begins after the first such read, which is left to search_judge(). */
    bool follows_timers;
};

search_witness *search_witness_new(search_is_known_fn *is_known, const void *self)
{
    search_witness *witness = sim_alloc(sizeof *witness);
    witness->is_known = is_known;
    witness->self = self;
    return witness;
}

static bool needs_grade(const search_witness *witness)
{
    search_verdict gravest = witness->verdict;
    gravest.grade = GRADE_OUTAGE;
    return !witness->is_known(witness->self, &gravest);
}

/* Waiting on tells a slow recovery from no progress, but can take longer than the run itself.
 * If "no progress" with this blocker is known, only a sample of the runs waits on, so that
 * these waits add a sixteenth to the steps.  The sample depends on the seed alone.  A run that
 * would be known even as an outage needs no grade. */
static void witness_stuck(search_witness *witness, const search_wait *missed)
{
    enum { SHARE = 16 };
    run_state *w = &witness->state;
    const sim *t = w->cluster;
    const search_symptom *symptom = search_stall_of(t, missed).symptom;
    w->probes.wait = *missed;
    /* A scenario's `await` names the first member that does not follow. */
    if (missed->probe.verb == MOVE_PROBE_FOLLOW)
        w->probes.wait.probe.nodes =
            search_not_following(t, missed->probe.nodes, search_newest_leader(t));
    describe_stuck(w, symptom, false, w->verdict);
    const uint64_t dice =
        sim_hash_final(~sim_seed(t)) % ((uint64_t)SHARE * SEARCH_LONGER_STEPS);
    if (dice < sim_steps(t) || needs_grade(witness)) {
        *w->verdict = (search_verdict){0};
        describe_stuck(w, symptom, true, w->verdict);
    }
}

static void follow_causes_and_timers(void *self, const sim_event *e)
{
    follow_causes(self, e);
    note_skipped_timers(self, e);
}

void search_witness_begin(search_witness *witness, sim *cluster)
{
    witness->state = (run_state){.verdict = &witness->verdict, .cluster = cluster};
    witness->verdict.result = VERDICT_INVALID;
    if (witness->follows_timers && search_uses_leases(cluster))
        sim_sample(cluster, (sim_observer){follow_causes_and_timers, &witness->state},
                   UINT64_MAX);
    else
        sim_sample(cluster, (sim_observer){follow_causes, &witness->state}, CAUSAL_KINDS);
}

void search_witness_end(search_witness *witness, const search_wait *missed)
{
    run_state *w = &witness->state;
    search_verdict *v = &witness->verdict;
    const sim *t = w->cluster;
    if (sim_broken_waivers(t) && !sim_violation(t))
        return; /* search_judge() can survive a breakdown while it waits on */
    if (!witness->follows_timers && sim_violation(t) && !sim_failure(t) &&
        is_about_leases(w, sim_violation(t))) {
        witness->follows_timers = true;
        return;
    }
    *v = (search_verdict){.had_storage_error = sim_had_storage_error(t)};
    if (sim_failure(t)) {
        search_describe_crash(t, w->inputs, v);
    } else if (sim_violation(t)) {
        describe_violation(w, sim_violation(t));
    } else if (missed) {
        witness_stuck(witness, missed);
    } else {
        search_judge_circling(w->cluster, CIRCLING_GLANCE, v);
    }
    v->events = sim_seq(t);
    search_name_library(v, sim_engine_of(t), sim_options_of(t));
    if (missed && v->result == VERDICT_STUCK && needs_grade(witness))
        v->grade = search_grade_miss(w->cluster, &w->probes.wait);
}

const search_verdict *search_witness_verdict(const search_witness *witness)
{
    return &witness->verdict;
}

/* ---- running ----------------------------------------------------------------------------- */

static sim *new_cluster(const scenario *s, const search_trial *trial,
                        scenario_diagnostics *mistakes)
{
    if (trial->without_bugs) {
        sim_config config = *scenario_config(s);
        config.bugs = NULL;
        return sim_new(&config, NULL);
    }
    scenario_overrides overrides = search_planting(trial->bugs);
    char limit[sizeof "settle_limit=4294967295"];
    const char *const options[] = {limit};
    if (trial->settle_limit) {
        (void)snprintf(limit, sizeof limit, "settle_limit=%" PRIu32, trial->settle_limit);
        overrides.options = options;
        overrides.options_n = 1;
    }
    return scenario_cluster(s, &overrides, mistakes);
}

static void judge_once(const search_trial *trial, search_verdict *out)
{
    memset(out, 0, sizeof *out);
    run_state w = {.trial = trial, .verdict = out};
    scenario_diagnostics mistakes = {0};
    scenario *s = scenario_parse("", trial->text, strlen(trial->text), NULL, NULL, &mistakes);
    w.cluster = mistakes.errors ? NULL : new_cluster(s, trial, &mistakes);
    if (w.cluster) {
        scenario_outcome outcome;
        w.activity = search_activity_begin(w.cluster);
        sim_watch_no_files(w.cluster);
        sim_observe(w.cluster, (sim_observer){observe, &w});
        search_outliner outliner;
        if (trial->outline)
            search_outline_begin(&outliner, w.cluster, trial->outline);
        scenario_run_with(s, w.cluster, &(scenario_overrides){.keep_going = trial->keep_going},
                          &w.stop, &outcome);
        conclude_run(describe_ended, (ended_run){&w, &outcome, NULL});
        if (trial->outline) {
            search_outline_end(&outliner, out);
            trial->outline->counts_events = scenario_counts_events(s);
        }
        w.is_over = true;
        if (trial->grades && !trial->is_hasty && search_is_probe(w.missed.probe.verb) &&
            (!trial->graded_cause || trial->graded_cause == sim_hash_string(out->cause)))
            conclude_run(grade_ended, (ended_run){&w, NULL, &w.missed});
        scenario_outcome_free(&outcome);
        sim_free(w.cluster);
    } else if (mistakes.n) {
        search_append_line(out->message, mistakes.at[0].text);
    }
    scenario_diagnostics_free(&mistakes);
    scenario_free(s);
}

static bool fails_without_lease_faults(const search_trial *trial, const search_verdict *verdict)
{
    sim_text text = sim_text_of(trial->text);
    while (scenario_remove_line(&text, SCENARIO_ENDANGERS_LEASES, NULL))
        continue;
    search_trial fair = *trial;
    fair.text = text.at;
    fair.outline = NULL;
    search_verdict again;
    judge_once(&fair, &again);
    sim_text_free(&text);
    return !again.excuse && strcmp(again.cause, verdict->cause) == 0;
}

void search_judge(const search_trial *trial, search_verdict *out)
{
    if (trial->finds_reason || trial->keeps_reason) {
        search_judge_reason(trial, out);
        return;
    }
    if (trial->finds_guilty_step) {
        search_find_guilty_step(trial, out);
        return;
    }
    if (trial->outline)
        search_outline_clear(trial->outline);
    judge_once(trial, out);
    /* A clock fault or a forced election excuses only a stale read that needs it. */
    if ((out->excuse == EXCUSE_CLOCK || out->excuse == EXCUSE_CAMPAIGN) &&
        fails_without_lease_faults(trial, out))
        out->excuse = EXCUSE_NONE;
    if (trial->finds_rules)
        search_add_rules(trial, out);
}
