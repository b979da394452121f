/* isolated_reruns.c - see isolated_reruns.h. */
#include "tools/wavetank/io/isolated_reruns.h"
#include "scenarios/search/shrink/shortest_form.h"
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/cli/ticker.h"
#include "tools/wavetank/io/worker_pool.h"

#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* Each of the least budgets takes well under a second.  Through a pipe, an event of a library
 * takes up to 20 microseconds. */
enum {
    BUILT_IN_EVENTS = 3 * RERUN_EVENTS_MAX,
    LIBRARY_EVENTS = 40000,
    BUDGET_MAX = 20 * RERUN_EVENTS_MAX,
};

static volatile uint64_t *progress;

void rerun_count_progress_at(volatile uint64_t *counter)
{
    progress = counter;
}

static rerun_budget budget_of(const scenario *s)
{
    const uint64_t least = scenario_config(s)->engine == &sim_engine_native
                               ? BUILT_IN_EVENTS
                               : LIBRARY_EVENTS * RERUN_LIBRARY_EVENT_COST;
    return (rerun_budget){least, BUDGET_MAX, progress};
}

/* Reruns of one kind, whose result is plain data. */
typedef struct job {
    const scenario *scenario;
    const scenario_overrides *over;
    const trace *trace; /* of the failed run, for a proof */
    bool wants_shortest_form;
    void (*find)(const struct job *j);
    void *result; /* zero at first */
    size_t result_bytes;
    bool hung;
} job;

static void work(void *self, pool_message *task)
{
    const job *j = self;
    (void)task;
    outside_close_log();
    outside_reuse(true);
    j->find(j);
    pool_reply(&(pool_message){0});
}

static void lose(void *self, pool_worker *w, const pool_loss *loss)
{
    job *j = self;
    (void)w;
    j->hung = loss->hung;
}

static void find_in_child(job *j)
{
    job shared = *j;
    shared.result = os_shared_memory(j->result_bytes);
    if (!shared.result)
        return;
    outside_reuse(false); /* the child must not share a waiting program with this process */
    const bool foreign = scenario_config(j->scenario)->engine->version != NULL;
    uint32_t files_n;
    ticker_start("trying changes to", scenario_files(j->scenario, &files_n)->path, NULL);
    pool_run(&(pool_client){.self = &shared, .foreign = foreign, .work = work, .lose = lose});
    ticker_stop();
    if (!cmd_interrupted) /* that may have come while the child was writing */
        memcpy(j->result, shared.result, j->result_bytes);
    j->hung = shared.hung;
    munmap(shared.result, j->result_bytes);
}

/* A child could not call the library that this worker has loaded.  If a rerun ends the worker,
 * the pool repeats its task without that library, and the reruns then get their child. */
static void find_directly(const job *j)
{
    outside_reuse(true);
    j->find(j);
    outside_reuse(false);
}

static void find_isolated(job *j)
{
    memset(j->result, 0, j->result_bytes);
    if (line_library_is_loaded() && line_library_is_preferred() &&
        outside_resets(scenario_config(j->scenario)->engine))
        find_directly(j);
    else
        find_in_child(j);
    if (progress)
        *progress = 0;
}

static void find_advice(const job *j)
{
    rerun_find_within(j->scenario, j->over, budget_of(j->scenario), j->result);
}

void rerun_find_isolated(const scenario *s, const scenario_overrides *over, rerun_result *out)
{
    job j = {.scenario = s,
             .over = over,
             .find = find_advice,
             .result = out,
             .result_bytes = sizeof *out};
    find_isolated(&j);
    out->cost.hung |= j.hung;
}

typedef struct costed_proof {
    trace_proof proof;
    rerun_cost cost;
} costed_proof;

static void find_proof(const job *j)
{
    costed_proof *out = j->result;
    rerun_prove(j->scenario, j->over, j->trace, &out->cost, &out->proof);
    if (j->wants_shortest_form)
        search_find_shortest_form(j->scenario, j->over, j->trace, &out->cost, &out->proof);
}

rerun_cost rerun_prove_isolated(const scenario *s, const scenario_overrides *over,
                                rerun_proof_scope scope, trace *t)
{
    const bool wants_shortest_form =
        scope == RERUN_CAUSES_AND_SHORTEST_FORM && search_may_find_shortest_form(s, t);
    if (!wants_shortest_form && !rerun_may_prove(s, t))
        return (rerun_cost){0};
    costed_proof *found = sim_arena_take(&t->arena, sizeof *found);
    job j = {.scenario = s,
             .over = over,
             .trace = t,
             .wants_shortest_form = wants_shortest_form,
             .find = find_proof,
             .result = found,
             .result_bytes = sizeof *found};
    find_isolated(&j);
    found->cost.hung |= j.hung;
    t->proof = &found->proof;
    return found->cost;
}
