/* false_breaches.c - looks for broken rules in the random runs that an engine passes.
 *
 *     false_breaches FIRST_SEED LAST_SEED [ENGINE]
 *
 * Each run is judged whole, and once more cut short.
 * A correct engine should have none, so each one is printed, with the scenario of the first,
 * and makes the exit code 1.  ENGINE is a program, or a plug-in whose name ends in ".so". */
#include "scenarios/run/run.h"
#include "scenarios/search/generate/random_run.h"
#include "sim/engines/outside/outside.h"
#include "traces/conduct/breaches.h"
#include "traces/faults.h"
#include "traces/model/event_times.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef struct totals {
    uint64_t runs, events, accused_runs;
} totals;

static bool is_hashicorp(void)
{
    return strcmp(sim_engine_used()->name, "hashicorp") == 0;
}

/* hashicorp/raft has real races, and real faults after a storage error (docs/findings.md).  So
 * a rule that it breaks after one of these may be a true finding. */
static uint64_t events_to_judge(const trace *t)
{
    const bool has_faults = is_hashicorp();
    for (uint64_t n = 0; n < t->events_n; n++) {
        if (t->events[n].kind == SIM_EVENT_PROCEED)
            return n;
        if (has_faults && trace_is_storage_error(&t->events[n]))
            return t->events[n].cause - 1; /* without the step that has got the error */
    }
    return t->events_n;
}

/* Whether the receiver of this message is a candidate because of a transfer. */
static bool campaigns_for_transfer(const trace *t, const trace_event *delivery)
{
    for (const trace_event *e = delivery; e >= t->events; e--) {
        if (e->kind != SIM_EVENT_ROLE || e->node_id != delivery->node_id)
            continue;
        const trace_event *cause = trace_event_numbered(t, e->cause);
        return e->as->role.to == SIM_CANDIDATE && cause && cause->kind == SIM_EVENT_DELIVER &&
               sim_is_request(trace_envelope_of(cause)->kind, SIM_RPC_TIMEOUT_NOW);
    }
    return false;
}

/* The scenarios in sim/engines/hashicorp/found/remarks with the names of these rules show them.
 */
static bool is_documented(const trace *t, const trace_breach *breach)
{
    if (!is_hashicorp())
        return false;
    const trace_event *e = &t->events[breach->seq - 1];
    if (strcmp(breach->rule->name, "candidate_follows_leader") == 0)
        return trace_envelope_of(e)->rpc == TRACE_RPC_SNAPSHOT;
    return strcmp(breach->rule->name, "leader_restarts_timer") == 0 &&
           campaigns_for_transfer(t, e);
}

/* The first breach that is not documented, or NULL. */
static const trace_breach *first_accusation(const trace *t, const trace_breaches *found)
{
    for (size_t i = 0; i < found->n; i++)
        if (!is_documented(t, &found->at[i]))
            return &found->at[i];
    return NULL;
}

/* The beginning of a scenario may be invalid, if a line of it needs a later one. */
static void judge_text(uint64_t seed, const sim_text *text, bool is_whole, totals *sum)
{
    scenario_diagnostics mistakes = {0};
    run ran;
    if (!run_text("random.scenario", text->at, text->len, &(run_options){.record = TRACE_WHOLE},
                  &mistakes, &ran)) {
        scenario_diagnostics_free(&mistakes);
        if (!is_whole)
            return;
        fprintf(stderr, "seed %" PRIu64 " has no valid scenario\n", seed);
        exit(2);
    }
    trace_breaches found;
    const uint64_t events = events_to_judge(ran.trace);
    if (events == ran.trace->events_n && !ran.trace->violated)
        trace_breaches_find_in_passed(ran.trace, &found);
    else
        trace_breaches_find(ran.trace, events, &found);
    sum->runs++;
    sum->events += ran.trace->events_n;
    const trace_breach *breach = first_accusation(ran.trace, &found);
    if (breach)
        printf("seed %" PRIu64 ", E%" PRIu64 ", %s: %s\n", seed, breach->seq,
               breach->rule->name, breach->deed);
    if (breach && !sum->accused_runs++)
        fputs(text->at, stderr);
    trace_breaches_free(&found);
    run_free(&ran);
    scenario_diagnostics_free(&mistakes);
}

/* A failure may end a run at any line: before a server has finished its work, and before the
 * trace shows the engine's habits.  Short beginnings are the most likely. */
static void cut_text(uint64_t seed, sim_text *text)
{
    enum { LINES_MAX = 24 };
    const char *end = strstr(text->at, "\ntolerant\n");
    for (uint64_t lines = 2 + (seed % LINES_MAX); end && end[1] && lines; lines--)
        end = strchr(end + 1, '\n');
    if (end)
        text->at[text->len = (size_t)(end + 1 - text->at)] = '\0';
}

static bool use_engine(const char *name)
{
    sim_error error = {0};
    const char *ending = strrchr(name, '.');
    const sim_engine *engine = ending && strcmp(ending, ".so") == 0
                                   ? outside_plugin(name, &error)
                                   : outside_process(name, &error);
    if (!engine) {
        fprintf(stderr, "%s\n", error.text);
        return false;
    }
    sim_engine_use(engine);
    outside_reuse(true);
    return true;
}

int main(int argc, char **argv)
{
    if (argc < 3 || argc > 4) {
        fputs("usage: false_breaches FIRST_SEED LAST_SEED [ENGINE]\n", stderr);
        return 2;
    }
    if (argc == 4 && !use_engine(argv[3]))
        return 2;
    static search_run moves;
    const search_space space = {0};
    totals sum = {0};
    for (uint64_t seed = strtoull(argv[1], NULL, 10); seed <= strtoull(argv[2], NULL, 10);
         seed++) {
        if (search_is_finding(search_run_seed(&space, seed, NULL, &moves)))
            continue;
        sim_text text = {0};
        search_run_write(&space, &moves, &text);
        judge_text(seed, &text, true, &sum);
        cut_text(seed, &text);
        judge_text(seed, &text, false, &sum);
        sim_text_free(&text);
    }
    outside_reuse(false);
    printf("%" PRIu64 " of %" PRIu64 " passing runs break a rule (%" PRIu64 " events)\n",
           sum.accused_runs, sum.runs, sum.events);
    return sum.accused_runs || !sum.runs;
}
