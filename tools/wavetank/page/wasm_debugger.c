/* wasm_debugger.c - see wasm_debugger.h. */
#include "tools/wavetank/page/wasm_debugger.h"
#include "scenarios/search/shrink/shortest_form.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/replay/debugger_commands.h"
#include "tools/wavetank/replay/proof_of_trace.h"

#include <assert.h>
#include <string.h>

static run last_run;
static sim_text last_combination;
static uint32_t last_hidden_bugs_n;
static debugger session;

/* ---- what the debugger needs of tools/wavetank/cli/cmd.c and tools/wavetank/load/load.c,
 * without a system ---------- */

volatile bool cmd_interrupted;

const char *cmd_hint_near(const char *near, const char *otherwise)
{
    static sim_text hint;
    sim_text_clear(&hint);
    sim_text_format(&hint, "did you mean '%s'?", near ? near : "");
    return near ? hint.at : otherwise;
}

/* The header names an included file by its tidied path, which ends with what the scenario wrote
 * after any "../".  Of several such files, one in the including file's folder wins. */
static bool read_include(void *self, const char *from, const char *path, const char **resolved,
                         const char **text, size_t *len, const char **error)
{
    const trace_header *header = self;
    const size_t folder = strrchr(from, '/') ? (size_t)(strrchr(from, '/') - from) + 1 : 0;
    const trace_source *found = NULL;
    while (strstr(path, "./"))
        path = strstr(path, "./") + strlen("./");
    for (const trace_source *s = header->source + 1; s < header->source + header->source_n;
         s++) {
        const size_t before = strlen(s->path) - strlen(path);
        if (strlen(s->path) < strlen(path) || strcmp(s->path + before, path) != 0 ||
            (before && *path != '/' && s->path[before - 1] != '/'))
            continue;
        if (!found || (before == folder && strncmp(s->path, from, folder) == 0))
            found = s;
    }
    *error = "the trace does not hold it";
    if (!found)
        return false;
    *resolved = found->path;
    *text = found->text;
    *len = found->len;
    return true;
}

bool load_from_header(load *l, const trace_header *header)
{
    *l = (load){.diags = {.is_lenient = true}};
    if (!header->source_n)
        return false;
    const trace_source *source = &header->source[0];
    trace_header copy = *header;
    const scenario_loader loader = {.read = read_include, .self = &copy};
    l->scenario = scenario_parse_combination(source->path, last_combination.at, source->text,
                                             source->len, &loader, NULL, &l->diags);
    return l->diags.errors == 0;
}

void load_free(load *l)
{
    scenario_free(l->scenario);
    scenario_diagnostics_free(&l->diags);
}

/* The page isolates a whole call: after a trap, it starts another worker. */
void rerun_find_isolated(const scenario *s, const scenario_overrides *over, rerun_result *out)
{
    rerun_find(s, over, RERUN_EVENTS_MAX, out);
}

rerun_cost rerun_prove_isolated(const scenario *s, const scenario_overrides *over,
                                rerun_proof_scope scope, trace *t)
{
    rerun_cost cost = {0};
    trace_proof *proof = sim_arena_take(&t->arena, sizeof *proof);
    rerun_prove(s, over, t, &cost, proof);
    if (scope == RERUN_CAUSES_AND_SHORTEST_FORM)
        search_find_shortest_form(s, over, t, &cost, proof);
    t->proof = proof;
    return cost;
}

/* ---- the session ------------------------------------------------------------------------ */

static bool has_same_nodes(const trace_header *a, const trace_header *b)
{
    bool same = a->nodes_n == b->nodes_n;
    for (uint32_t i = 0; same && i < a->nodes_n; i++)
        same = strcmp(a->nodes[i], b->nodes[i]) == 0;
    return same;
}

void wasm_debugger_take(run *r, const char *combination, uint32_t hidden_bugs_n)
{
    if (last_run.trace && !has_same_nodes(&last_run.trace->header, &r->trace->header))
        debugger_free(&session);
    branches_free(&session.branches);
    session.branches.original = r->trace;
    debugger_switch_trace(&session, 1);
    run_free(&last_run);
    last_run = *r;
    last_hidden_bugs_n = hidden_bugs_n;
    session.hide_bug = hidden_bugs_n > 0;
    sim_text_set(&last_combination, trace_or_empty(combination));
    if (!hidden_bugs_n)
        proof_of_trace_find(last_run.trace, RERUN_CAUSES);
}

const trace *wasm_debugger_trace(void)
{
    assert(last_run.trace);
    return last_run.trace;
}

const run *wasm_debugger_rerun(rerun_result *found)
{
    if (!last_run.trace || last_run.outcome.result == SCENARIO_STOPPED || last_hidden_bugs_n)
        return NULL;
    if (last_run.outcome.result == SCENARIO_VIOLATION) {
        *found = (rerun_result){0};
        proof_of_trace_find(last_run.trace, RERUN_CAUSES_AND_SHORTEST_FORM);
        return &last_run;
    }
    return branches_find_reruns(&session.branches, found) ? &last_run : NULL;
}

const char *wasm_debugger_command(char *line, uint64_t *seq, uint32_t *focus)
{
    if (!last_run.trace || !*seq || *seq > last_run.trace->events_n)
        return "there is no run to debug; change the scenario to run it again";
    /* Commands run the scenario again, and would do so without the page's limit of events. */
    if (last_run.outcome.result == SCENARIO_STOPPED)
        return "this run was stopped before its end; shorten the scenario to use commands";
    sim_text_clear(&session.answer);
    session.seq = *seq;
    last_run.trace->header.bugs_n += last_hidden_bugs_n; /* a rerun needs them */
    debugger_command(&session, line);
    last_run.trace->header.bugs_n -= last_hidden_bugs_n;
    *seq = session.seq;
    *focus = (uint32_t)session.focus;
    return trace_or_empty(session.answer.at);
}

uint64_t wasm_debugger_cause(uint64_t seq)
{
    const char *words = NULL;
    const bool exists = last_run.trace && seq && seq <= last_run.trace->events_n;
    return exists ? debugger_cause(session.outages, seq, &words) : 0;
}
