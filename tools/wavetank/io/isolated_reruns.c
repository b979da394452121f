/* isolated_reruns.c - see isolated_reruns.h. */
#include "tools/wavetank/io/isolated_reruns.h"
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/cli/ticker.h"
#include "tools/wavetank/io/worker_pool.h"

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

typedef struct job {
    const scenario *scenario;
    const scenario_overrides *over;
    rerun_result *shared;
    bool hung;
} job;

static void work(void *self, pool_message *task)
{
    const job *j = self;
    (void)task;
    outside_close_log();
    outside_reuse(true);
    rerun_find_within(j->scenario, j->over, budget_of(j->scenario), j->shared);
    pool_reply(&(pool_message){0});
}

static void lose(void *self, pool_worker *w, const pool_loss *loss)
{
    job *j = self;
    (void)w;
    j->hung = loss->hung;
}

static void find_in_child(const scenario *s, const scenario_overrides *over, rerun_result *out)
{
    job j = {.scenario = s, .over = over, .shared = os_shared_memory(sizeof *j.shared)};
    *out = (rerun_result){0};
    if (!j.shared)
        return;
    outside_reuse(false); /* the child must not share a waiting program with this process */
    const bool foreign = scenario_config(s)->engine->version != NULL;
    uint32_t files_n;
    ticker_start("trying changes to", scenario_files(s, &files_n)->path, NULL);
    pool_run(&(pool_client){.self = &j, .foreign = foreign, .work = work, .lose = lose});
    ticker_stop();
    if (!cmd_interrupted) /* that may have come while the child was writing */
        *out = *j.shared;
    out->cost.hung |= j.hung;
    munmap(j.shared, sizeof *j.shared);
}

/* A child could not call the library that this worker has loaded.  If a rerun ends the worker,
 * the pool repeats its task without that library, and the reruns then get their child. */
static void find_directly(const scenario *s, const scenario_overrides *over, rerun_result *out)
{
    outside_reuse(true);
    rerun_find_within(s, over, budget_of(s), out);
    outside_reuse(false);
}

void rerun_find_isolated(const scenario *s, const scenario_overrides *over, rerun_result *out)
{
    if (line_library_is_loaded() && line_library_is_preferred() &&
        outside_resets(scenario_config(s)->engine))
        find_directly(s, over, out);
    else
        find_in_child(s, over, out);
    if (progress)
        *progress = 0;
}
