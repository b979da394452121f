/* isolated_reruns.c - see isolated_reruns.h. */
#include "tools/run/isolated_reruns.h"
#include "sim/engines/outside/outside.h"
#include "tools/cmd.h"
#include "tools/io/worker_pool.h"

#include <sys/mman.h>
#include <unistd.h>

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
    rerun_find(j->scenario, j->over, RERUN_EVENTS_MAX, j->shared);
    pool_reply(&(pool_message){0});
}

static void lose(void *self, pool_worker *w, const pool_loss *loss)
{
    job *j = self;
    (void)w;
    j->hung = loss->hung;
}

void rerun_find_isolated(const scenario *s, const scenario_overrides *over, rerun_result *out)
{
    job j = {.scenario = s, .over = over, .shared = os_shared_memory(sizeof *j.shared)};
    *out = (rerun_result){0};
    if (!j.shared)
        return;
    outside_reuse(false); /* the child must not share a waiting program with this process */
    const bool foreign = scenario_config(s)->engine->version != NULL;
    pool_run(&(pool_client){.self = &j, .foreign = foreign, .work = work, .lose = lose});
    if (!cmd_interrupted) /* that may have come while the child was writing */
        *out = *j.shared;
    out->cost.hung |= j.hung;
    munmap(j.shared, sizeof *j.shared);
}
