/* scheduler.h - the state of the main process while a campaign runs.
 *
 * campaign.c decides what each worker does next.  campaign_results.c records what comes back.
 */
#ifndef TOOLS_FUZZ_SCHEDULER_H
#define TOOLS_FUZZ_SCHEDULER_H
#include "tools/wavetank/fuzz/search_worker.h"

/* What one of the --jobs workers is doing.  It outlives a worker that is killed. */
typedef struct job {
    worker_message_kind task; /* the current or last one */
    bool is_running;          /* that task */
    bool must_repeat;         /* a run has killed its worker, so WORKER_REPEAT comes next */
    size_t finding;           /* with `seed`, the example that it shrinks or checks */
    uint64_t seed;
    uint64_t runs_before; /* the runs of its slot when the task began */
    sim_us since;         /* that time, by cmd_wall_us() */
} job;

typedef struct scheduler {
    campaign *campaign;
    job *jobs;
    worker_board *board;
    sim_us saved_at;                   /* campaign.elapsed at the last scheduler_save() */
    bool has_run;                      /* a run has ended */
    sim_us searching_us, shrinking_us; /* over all workers */
    int code;                          /* anything but CMD_OK stops the campaign */
} scheduler;

static inline bool job_has_example(const job *j)
{
    return j->task == WORKER_SHRINK || j->task == WORKER_CHECK;
}

/* The job's example.  NULL if it has none, or if better runs have displaced it. */
finding_example *scheduler_example_of(const scheduler *all, const job *j);
/* Marks the job's task as ended, and books its time. */
void scheduler_end_task(scheduler *all, job *j);
/* Renews campaign.totals and campaign.elapsed.  It also moves the repeats that the workers have
 * only counted (worker_slot.known) to the `runs` of the known findings. */
void scheduler_add_up(const scheduler *all);
/* Writes the shard's record, and then the scenario file of `changed`, which may be NULL.  In
 * this order, a merge has every finding that the user can have seen, even after SIGKILL.  No
 * file is written here for a rule trial, a finding of the old build, or one that may be
 * known. */
void scheduler_save(scheduler *all, finding *changed);
/* The `receive` and the `lose` of the worker pool.  `self` is the scheduler. */
void scheduler_receive(void *self, pool_worker *w, pool_message *reply);
void scheduler_lose(void *self, pool_worker *w, const pool_loss *loss);

#endif
