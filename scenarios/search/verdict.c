/* verdict.c - judges a scenario through the real interpreter, as `wavetank run` would. */
#include "scenarios/search/verdict.h"
#include "scenarios/lang/scenario.h"
#include "scenarios/search/moves.h"
#include "scenarios/search/probe_matcher.h"
#include "sim/checker/rules.h"

#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <string.h>

/* ---- watching the run -------------------------------------------------------------------- */

typedef struct run_state {
    const search_trial *trial;
    search_verdict *verdict;
    sim *cluster;
    bool stop;
    bool deviated; /* an expectation has failed */
    search_excuse lease_excuse;
    search_probe_matcher probes;
    sim_id culprit;    /* the node of the violation */
    bool forgot_lease; /* a node heard a leader, restarted, and voted too soon */
    struct node_history {
        uint64_t restarted,
            heard; /* the latest restart, and message from a leader, as events */
        sim_us heard_at;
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
           strcmp(engine->types[m->type].name, "AppendEntries") == 0 &&
           search_is_fair(t, &move);
}

static bool loses_durable_data(const sim_event *e)
{
    if (e->kind == SIM_EVENT_RESTART)
        return e->as.lifecycle.how && strcmp(e->as.lifecycle.how, "wiped") == 0;
    /* A torn write without a number hits an entry that was durable already. */
    return e->kind == SIM_EVENT_DISK && !e->as.disk.write &&
           (strcmp(e->as.disk.op, "torn") == 0 || strcmp(e->as.disk.op, "damaged") == 0);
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
    if (e->kind == SIM_EVENT_RESTART) {
        node->restarted = e->seq;
    } else if (e->kind == SIM_EVENT_DELIVER &&
               sim_view_of(w->cluster, e->as.message.message->from)->role == SIM_LEADER) {
        node->heard = e->seq;
        node->heard_at = e->at;
    } else if (e->kind == SIM_EVENT_VOTE && e->as.vote.candidate &&
               e->as.vote.candidate != e->node) {
        w->forgot_lease |=
            node->heard && node->heard < node->restarted &&
            e->at - node->heard_at < sim_options_of(w->cluster)->election_timeout.low;
    }
}

static void observe(void *self, const sim_event *e)
{
    run_state *w = self;
    search_verdict *v = w->verdict;
    w->stop = w->trial->events_max && e->seq > w->trial->events_max;
    follow_node(w, e);
    note_excuse(w, e);
    search_probe_observe(&w->probes, w->cluster, e);
    if (e->kind == SIM_EVENT_COMMAND) {
        note_subject(w, e->as.command.verb, "");
    } else if (e->kind == SIM_EVENT_EXPECT && !e->as.expect.passed) {
        assert(e->as.expect.subjects_n);
        note_subject(w, e->as.expect.subjects[0], e->as.expect.found[0]);
        note_deviation(w);
    } else if (e->kind == SIM_EVENT_VIOLATION) {
        w->culprit = e->node;
    } else if (e->kind == SIM_EVENT_NOTE && e->as.text.skipped &&
               v->skipped_n < SEARCH_SKIPPED_MAX &&
               (!v->skipped_n || v->skipped[v->skipped_n - 1] < e->line)) {
        v->skipped[v->skipped_n++] = e->line;
    }
}

/* ---- causes ------------------------------------------------------------------------------ */

void search_append_line(char *to, const char *text)
{
    size_t used = strlen(to);
    for (size_t left = strcspn(text, "\n"); left && used + 5 < SEARCH_CAUSE_BYTES;) {
        bool printable;
        const size_t len = sim_text_next(text, left, &printable);
        memcpy(to + used, printable ? text : "?", printable ? len : 1);
        used += printable ? len : 1;
        text += len;
        left -= len;
    }
    to[used] = '\0';
}

/* Appends the words of `text` before the first of `stops`, except numbers and node names. */
static void append_wording(char *cause, const char *text, const char *stops, const sim *t)
{
    for (const char *end = text + strcspn(text, stops); text < end; text++) {
        size_t len = 0;
        bool has_digit = false;
        for (; isalnum((unsigned char)text[len]) || text[len] == '_'; len++)
            has_digit |= isdigit((unsigned char)text[len]) != 0;
        char word[64];
        snprintf(word, sizeof word, " %.*s", (int)len, text);
        if (len && !has_digit && !(t && sim_node_named(t, text, len)) &&
            strcmp(word, " learners") != 0)
            search_append_line(cause, word);
        text += len;
    }
}

static void append_rule(char *cause, const sim_violation_info *violation, const sim *t)
{
    check_rule rule = 0;
    while (strcmp(check_rules[rule].id, violation->rule) != 0)
        rule++;
    search_append_line(cause, " ");
    search_append_line(cause, check_rules[rule].cause);
    if (rule == RULE_invalid_state) /* only the application's own words say what is wrong */
        append_wording(cause, violation->other, "(:", t);
}

static void begin(search_verdict *v, search_result result, const char *name, const char *detail)
{
    v->result = result;
    snprintf(v->title, sizeof v->title, "%s%s", name, detail);
    snprintf(v->cause, sizeof v->cause, "%s:", v->title);
}

static bool is_about_leases(const sim *t, const sim_violation_info *violation)
{
    return strcmp(violation->invariant, "linearizable") == 0 &&
           sim_options_of(t)->lease_reads == SIM_ON;
}

/* Different bugs can lead to the same two facts.  A node that contradicts itself across a
 * restart has lost state, for example, while one that does so without has a logic error. */
static const char *circumstance(const run_state *w, const sim_violation_info *violation)
{
    const sim *t = w->cluster;
    const sim_id id = w->culprit;
    if (is_about_leases(t, violation))
        return w->forgot_lease ? ", with a lease forgotten in a restart" : ", with leases";
    return id && violation->one_node == id && violation->one_seq &&
                   violation->one_seq < w->nodes[id].restarted
               ? ", after a restart"
               : "";
}

void search_add_crash_output(search_verdict *verdict, const char *output)
{
    static const char *const signs[] = {"ssert", "panic",     "fatal error",
                                        "Error", "Exception", "the call \""};
    const char *latest = NULL;
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        for (const char *at = output; (at = strstr(at, signs[i])); at++) {
            const char *line = at;
            while (line > output && line[-1] != '\n')
                line--;
            const size_t indent = strspn(line, " "); /* stack frames are indented further */
            if (indent <= 2 && line[indent] != '\t' && (!latest || line > latest))
                latest = line + indent;
        }
    }
    if (!latest)
        return;
    /* Rust's first line has only a thread and a path, and ends with a colon. */
    const char *end = latest + strcspn(latest, "\n");
    if (strncmp(latest, "thread ", strlen("thread ")) == 0 && end[-1] == ':' && end[0] &&
        end[1])
        latest = end + strspn(end, "\n ");
    search_append_line(verdict->message, ": ");
    search_append_line(verdict->message, latest);
    /* A C assertion begins with the names of the program and the file, which can change. */
    const char *assertion = strstr(latest, "Assertion ");
    append_wording(verdict->cause, assertion ? assertion : latest, "{[\n", NULL);
}

static void describe_crash(const sim *t, search_verdict *v)
{
    const char *text = sim_failure(t), *output = strstr(text, "Its standard error:");
    search_append_line(v->message, text);
    if (strstr(v->message, "has not answered for") || strstr(v->message, "did not return from"))
        begin(v, VERDICT_HANG, "engine hang", "");
    else
        begin(v, VERDICT_CRASH, "engine failure", "");
    append_wording(v->cause, text, "{\n", t);
    if (output && v->result == VERDICT_CRASH)
        search_add_crash_output(v, output);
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
    begin(v, VERDICT_UNMET, first->expected ? "failed expectation" : "failed command", "");
    v->line = first->line;
    v->endless = outcome->result == SCENARIO_NO_PROGRESS;
    if (first->expected) {
        search_append_line(v->message, "expected ");
        search_append_line(v->message, first->expected);
        search_append_line(v->message, ", found ");
    }
    search_append_line(v->message, first->expected ? first->actual : first->where.text);
    search_append_line(v->cause, search_is_healed(t) ? " healed: " : " under faults: ");
    search_append_line(v->cause, v->message);
}

static void describe(run_state *w, const scenario_outcome *outcome)
{
    const sim *t = w->cluster;
    search_verdict *v = w->verdict;
    const sim_violation_info *violation = sim_violation(t);
    const char *stuck =
        outcome->ending == SCENARIO_FAILED ? search_probe_stuck_reason(&w->probes, t) : NULL;
    v->events = sim_seq(t);
    v->line = outcome->line;
    if (outcome->result == SCENARIO_PASSED) {
        v->result = VERDICT_PASSED;
    } else if (outcome->not_applicable && outcome->failures_n) {
        describe_unmet(t, outcome, v);
    } else if (outcome->not_applicable) {
        v->result = VERDICT_NOT_APPLICABLE;
        search_append_line(v->message, outcome->where.text);
    } else if (sim_failure(t)) {
        describe_crash(t, v);
    } else if (violation && outcome->ending != SCENARIO_PASSED) { /* not an expected one */
        if (!v->excuse && is_about_leases(t, violation))
            v->excuse = sim_options_of(t)->clock_drift ? EXCUSE_CLOCK : w->lease_excuse;
        begin(v, VERDICT_VIOLATION, violation->invariant, circumstance(w, violation));
        append_rule(v->cause, violation, t);
        search_append_line(v->message, violation->one);
        search_append_line(v->message, "; ");
        search_append_line(v->message, violation->other);
    } else if (stuck) {
        begin(v, VERDICT_STUCK, "no progress", "");
        append_wording(v->cause, stuck, "", NULL);
        search_append_line(v->message, stuck);
    } else if (outcome->result != SCENARIO_STOPPED) {
        note_deviation(w);
        describe_unmet(t, outcome, v);
    }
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
    scenario_overrides overrides = {.bugs = trial->bugs};
    while (trial->bugs && trial->bugs[overrides.bugs_n])
        overrides.bugs_n++;
    return scenario_cluster(s, &overrides, mistakes);
}

void search_judge(const search_trial *trial, search_verdict *out)
{
    memset(out, 0, sizeof *out);
    run_state w = {.trial = trial, .verdict = out};
    scenario_diagnostics mistakes = {0};
    scenario *s = scenario_parse("", trial->text, strlen(trial->text), NULL, NULL, &mistakes);
    w.cluster = mistakes.errors ? NULL : new_cluster(s, trial, &mistakes);
    if (w.cluster) {
        scenario_outcome outcome;
        sim_observe(w.cluster, (sim_observer){observe, &w});
        scenario_run_with(s, w.cluster, &(scenario_overrides){.keep_going = trial->keep_going},
                          &w.stop, &outcome);
        describe(&w, &outcome);
        scenario_outcome_free(&outcome);
        sim_free(w.cluster);
    } else if (mistakes.n) {
        search_append_line(out->message, mistakes.at[0].text);
    }
    scenario_diagnostics_free(&mistakes);
    scenario_free(s);
}
