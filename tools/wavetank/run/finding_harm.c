/* finding_harm.c - says in one sentence what harm a finding's run shows, for its report.
 *
 * The put_ functions append clauses, one on each line, and finding_harm_put() joins them.  A
 * "probe" is a step of a generated scenario that demands progress, such as a write that must be
 * answered.  Its "symptom" is what it finds instead, and a "blocker" is what stands in the way.
 */
#include "tools/wavetank/run/finding_harm.h"
#include "scenarios/search/blockers.h"
#include "scenarios/search/circling.h"
#include "scenarios/search/majority.h"
#include "scenarios/search/probe_matcher.h"
#include "sim/checker/rules.h"
#include "tools/wavetank/io/worker_pool.h"
#include "traces/model/phrases.h"
#include "traces/model/typed_fields.h"
#include "traces/text/crash_output.h"
#include "traces/text/harm.h"
#include "traces/waiting/unmet.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

/* ---- stuck runs -------------------------------------------------------------------------- */

typedef struct second_run {
    sim *cluster;
    search_probe_matcher probes;
    search_traffic traffic;
} second_run;

static void observe(void *self, const sim_event *e)
{
    second_run *again = self;
    search_traffic_observe(&again->traffic, again->cluster, e);
    search_probe_observe(&again->probes, again->cluster, e);
}

/* Why Raft promises what the probe demands. */
static void put_circumstances(const finding_run *f, const second_run *again, sim_text *out)
{
    const sim *cluster = again->cluster;
    const search_move *probe = &again->probes.wait.probe;
    if (probe->verb == MOVE_PROBE_ADD &&
        !sim_has(search_neighbors(cluster, probe->node), probe->other))
        sim_text_format(out, ": %s is unreachable, and the leader does not give up",
                        sim_name(cluster, probe->other));
    else if (!trace_unmet_circumstances(f->ran->trace, f->failure, out) &&
             search_majority_of(cluster).present)
        sim_text_put(out, ", although a quorum of the nodes is connected");
}

/* Appends "TEXT within 5s, although …; at the end, STATE". */
static void put_missed_deadline(const finding_run *f, const second_run *again, const char *text,
                                sim_text *out)
{
    const trace *t = f->ran->trace;
    sim_text state = {0};
    sim_text_format(out, "%s within ", text);
    sim_text_us(out, trace_unmet_waited_us(t, f->failure));
    put_circumstances(f, again, out);
    if (trace_unmet_state(t, f->failure, &state))
        sim_text_format(out, "\nat the end, %s", state.at);
    sim_text_free(&state);
}

/* Appends "TEXT; after 5s, STATE". */
static void put_lasting_symptom(const finding_run *f, const char *text, sim_text *out)
{
    const trace *t = f->ran->trace;
    sim_text state = {0};
    sim_text_format(out, "%s\nafter ", text);
    sim_text_us(out, trace_unmet_waited_us(t, f->failure));
    if (trace_unmet_state(t, f->failure, &state))
        sim_text_format(out, ", %s", state.at);
    else
        sim_text_format(out, ", the scenario finds \"%s\"", f->failure->as->expect.actual);
    sim_text_free(&state);
}

/* False: no failed probe shows that the cluster is stuck, and nothing is appended. */
static bool put_failed_probe(const finding_run *f, const second_run *again, sim_text *out)
{
    const trace *t = f->ran->trace;
    const search_symptom *symptom = search_probe_symptom(&again->probes, again->cluster);
    if (!symptom)
        return false;
    if (search_has_no_voter(again->cluster)) {
        sim_text_format(out, "%s, so the cluster can commit nothing", search_no_voter.text);
        return true;
    }
    const search_wait *wait = &again->probes.wait;
    const search_blocker_info *blocker = search_blocker(&again->traffic, again->cluster, wait);
    sim_request request;
    if (search_wait_is_refused(again->cluster, wait) &&
        sim_request_of(again->cluster, wait->request, &request)) {
        sim_text_format(out, "%s with \"%s\"", symptom->text, request.answer);
        put_circumstances(f, again, out);
    } else if (trace_unmet_request(t, f->failure, out)) {
        put_circumstances(f, again, out);
    } else if (blocker && search_has_recent_election(&again->traffic, again->cluster, wait)) {
        put_missed_deadline(f, again, "the cluster does not recover", out);
    } else if (symptom->late) {
        put_missed_deadline(f, again, symptom->late, out);
    } else {
        put_lasting_symptom(f, symptom->text, out);
    }
    if (blocker)
        sim_text_format(out, "\n%s", blocker->text);
    return true;
}

/* For a run whose messages never end.  Returns whether the search would call that stuck. */
static bool put_circling(sim *cluster, sim_text *out)
{
    search_verdict verdict = {0};
    search_judge_circling(cluster, CIRCLING_FULL, &verdict);
    sim_text_put(out, verdict.message);
    return verdict.result == VERDICT_STUCK;
}

/* False: the search would not call the run stuck.  Its judges need the cluster itself, and
 * search_judge() takes neither includes nor overrides. */
static bool put_stuck(const finding_run *f, sim_text *out)
{
    const bool is_endless = f->ran->outcome.result == SCENARIO_NO_PROGRESS;
    if (scenario_config(f->scenario)->engine->unrepeatable || !(is_endless || f->failure))
        return false;
    scenario_diagnostics mistakes = {0};
    second_run again = {.cluster = scenario_cluster(f->scenario, f->over, &mistakes)};
    assert(again.cluster);
    sim_observe(again.cluster, (sim_observer){observe, &again});
    scenario_outcome outcome;
    /* The cluster has its overrides already; here they would add --keep-going.  A probe must be
     * judged where it fails, but the endless part of a run may follow a failure. */
    const scenario_overrides *over = is_endless ? f->over : NULL;
    scenario_run_with(f->scenario, again.cluster, over, NULL, &outcome);
    bool is_stuck = false;
    if (outcome.result == f->ran->outcome.result)
        is_stuck =
            is_endless ? put_circling(again.cluster, out) : put_failed_probe(f, &again, out);
    scenario_outcome_free(&outcome);
    sim_free(again.cluster);
    scenario_diagnostics_free(&mistakes);
    pool_take_output(NULL); /* a plug-in has printed the same before */
    return is_stuck;
}

/* ---- other endings ----------------------------------------------------------------------- */

/* Only the scenario says that this is wrong, so the sentence names it. */
static void put_expectation(const finding_run *f, sim_text *out)
{
    const trace *t = f->ran->trace;
    const scenario_outcome *outcome = &f->ran->outcome;
    const trace_event *e = f->failure;
    const uint64_t waited_us = trace_unmet_waited_us(t, e);
    const bool waits = waited_us && outcome->expected; /* `never` has no expected value */
    if (trace_unmet_request(t, e, out)) {
        sim_text_format(out, ", but line %u of the scenario expects \"%s\"", outcome->line,
                        e->as->expect.condition);
        return;
    }
    sim_text_format(out, "line %u of the scenario %s", outcome->line, waits ? "waits " : "");
    if (waits)
        sim_text_us(out, waited_us);
    sim_text_format(out, "%s \"%s\", but ", waits ? " for" : "expects",
                    outcome->expected ? outcome->expected : e->as->expect.condition);
    if (waited_us && !waits)
        sim_text_format(out, "after %s ", trace_duration(waited_us).text);
    if (!trace_unmet_state(t, e, out))
        sim_text_format(out, "finds \"%s\"",
                        outcome->actual ? outcome->actual : e->as->expect.actual);
}

/* Without a message or a stack, Wavetank may just have rejected an answer of the engine. */
static void put_engine_failure(const run *ran, sim_text *out)
{
    const trace_event *note = trace_engine_failure(ran->trace);
    char message[CRASH_LINE_BYTES];
    const bool has_message = note && trace_crash_message(ran->trace, note, message);
    const bool crashed =
        has_message || crash_output_has_stack(trace_or_empty(ran->outcome.details));
    sim_text_format(out, "%s: %s", crashed ? "a node fails" : "the run cannot go on",
                    ran->outcome.where.text);
    if (has_message)
        sim_text_format(out, "\nits message is: %s", message);
}

/* A stored finding passes while the library behaves as its expectations describe. */
static void put_pass(const finding_run *f, sim_text *out)
{
    const trace_header *header = &f->ran->trace->header;
    const bool may_be_faulty =
        scenario_config(f->scenario)->engine != &sim_engine_native || header->bugs_n;
    const bool title_is_claim =
        strchr(header->title, ' '); /* a heuristic: it has several words */
    if (may_be_faulty && !f->is_from_search && f->ran->outcome.expects && title_is_claim)
        sim_text_format(
            out,
            "the scenario claims: \"%s\"\nthe run shows the behavior that the scenario expects",
            header->title);
    else
        sim_text_put(out, "Wavetank judged none: no invariant is violated, and the library "
                          "does what the scenario's expectations describe");
}

static void put_clauses(const finding_run *f, sim_text *out)
{
    const scenario_outcome *outcome = &f->ran->outcome;
    if (f->failure && f->failure->kind == SIM_EVENT_VIOLATION) {
        trace_harm(f->ran->trace, f->failure, out);
        if (!out->len)
            check_put_violated(f->failure->as->violation.invariant, out);
    } else if (outcome->not_applicable) {
        sim_text_format(out, "unknown, because %s", outcome->where.text);
    } else if (outcome->engine_failed) {
        put_engine_failure(f->ran, out);
    } else if (outcome->result == SCENARIO_PASSED) {
        put_pass(f, out);
    } else if (put_stuck(f, out)) {
        return;
    } else if (f->failure) {
        put_expectation(f, out);
    } else {
        sim_text_format(out, "the run ends at line %u: %s", outcome->line, outcome->where.text);
    }
}

/* ---- the sentence ------------------------------------------------------------------------ */

static bool begins_with_name(const trace *t, const char *sentence)
{
    return trace_node_index(&t->header, sentence, strcspn(sentence, " ',")) >= 0 ||
           strncmp(sentence, "Raft ", 5) == 0 || isupper((unsigned char)sentence[1]);
}

/* Joins the clauses with semicolons.  Only the first begins with a capital, but names stay. */
void finding_harm_put(const finding_run *f, sim_text *out)
{
    sim_text lines = {0};
    put_clauses(f, &lines);
    for (const char *at = lines.at; *at;) {
        const size_t length = strcspn(at, "\n");
        const size_t start = out->len;
        const char *next = at + length + (at[length] == '\n');
        sim_text_add(out, at, length - (length && at[length - 1] == '.'));
        if (length && !begins_with_name(f->ran->trace, at))
            out->at[start] = (char)(at > lines.at ? tolower((unsigned char)*at)
                                                  : toupper((unsigned char)*at));
        sim_text_put(out, *next ? "; " : ".");
        at = next;
    }
    sim_text_free(&lines);
}
