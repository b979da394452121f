/* search_worker.h - the tasks of a search, which run in the worker pool.
 *
 * The main process never calls the engine, so no crash can lose a finding.  It sends a worker
 * one task at a time, and the worker answers with any number of results and then DONE. */
#ifndef TOOLS_FUZZ_SEARCH_WORKER_H
#define TOOLS_FUZZ_SEARCH_WORKER_H
#include "tools/wavetank/fuzz/campaign.h"
#include "tools/wavetank/fuzz/failed_seed.h"
#include "tools/wavetank/fuzz/process_judges.h"
#include "tools/wavetank/io/worker_pool.h"

#include <stdatomic.h>

typedef enum worker_message_kind {
    WORKER_SEARCH, /* task: run seeds for a moment */
    WORKER_REPEAT, /* task: judge the run that killed the previous worker of the slot */
    WORKER_SHRINK, /* task: shrink the text; an earlier story, its title and its cause follow */
    WORKER_CHECK,  /* task: cross-check the text, which its original follows */
    WORKER_CHECKED,  /* the result of that */
    WORKER_FOUND,    /* the run of the seed failed */
    WORKER_MEASURED, /* its drill has shown that the new build is worse or better */
    WORKER_REMARKED, /* it has passed, and broken a rule; the head is a worker_remark */
    WORKER_IMPROVED, /* a shorter text */
    WORKER_DONE,
} worker_message_kind;

/* The positions of the texts that follow a message. */
enum {
    TEXT_SCENARIO = 0,
    /* Of a result: */
    TEXT_STORY = 1,       /* the scenario with its title and sections */
    TEXT_STEP_CAUSES = 2, /* of a difference, for each build: its failure in that step, or "" */
    /* Of a task: */
    TEXT_ORIGINAL = 1,      /* WORKER_CHECK: the scenario before it was shrunk */
    TEXT_EARLIER_STORY = 1, /* WORKER_SHRINK: finding.earlier.story, or "" */
    TEXT_TITLE = 2,         /* of the finding */
    TEXT_CAUSE = 3,
};

/* A task or a result. */
typedef struct worker_message {
    worker_message_kind kind;
    bool isolate;          /* see finding_example.isolate */
    bool compares;         /* WORKER_SHRINK: the finding is a difference */
    bool at_limit;         /* WORKER_DONE: shrinking has used up its effort */
    bool out_of_time;      /* WORKER_DONE: shrinking has used up its time */
    search_grade grade;    /* WORKER_SHRINK: of the finding */
    size_t slot;           /* of a task */
    build_side side;       /* of a failure in a comparison */
    known_excess excess;   /* of the finding of a task */
    uint64_t earlier_rule; /* WORKER_SHRINK: finding.earlier.guilty_rule */
    uint64_t rival_cost;   /* WORKER_SHRINK: as in search_shrink_job */
    uint64_t seed, cost;
    search_verdict verdict;
    uint64_t rules;      /* see finding.rules */
    finding_seeds seeds; /* WORKER_MEASURED */
    shown_step step;     /* of a difference */
    bool is_earlier;     /* WORKER_IMPROVED: see finding_example.is_earlier */
    bool is_lone;        /* see finding.lone_runs */
    bool is_shared;      /* see finding.shared_runs */
    bool has_outlived;   /* see finding.outlived_runs */
    bool is_uncounted;   /* the failure is not that of a seed's own run */
    bool is_rule_trial;  /* see finding.is_rule_trial; it follows the run's own message */
    cross_check check;
} worker_message;

typedef struct worker_remark {
    worker_message_kind kind;
    remark_example example;
} worker_remark;

/* A task and WORKER_DONE consist only of these first bytes. */
enum { WORKER_BRIEF_BYTES = offsetof(worker_message, cost) };

enum {
    WORKER_KNOWN_MAX = 128,
    WORKER_CRASHES_MAX = 1000, /* then it is renewed: a plug-in leaks its memory in each */
};

/* Shared memory, which outlives a worker that is killed. */
typedef struct worker_slot {
    campaign_totals totals;
    search_run run;         /* the current one */
    uint64_t seed;          /* the same, set before the run begins */
    campaign_totals before; /* the totals without it */
    bool has_differed;      /* the current run */
    search_result seen;     /* its result; VERDICT_CRASH while it is generated */
    bool is_reported;       /* a loss belongs to a further play, so no seed is repeated */
    uint32_t crashes;       /* runs of the current worker in which an engine has crashed */
    second_look look;
    volatile uint64_t proving; /* see service_client */
    /* The known causes that the slot has reported.  Its seeds ascend, so a further run is no
     * better example, and is only counted. */
    _Atomic uint32_t known_n;
    struct {
        uint64_t cause_hash;
        _Atomic uint64_t repeats; /* that the main process has not collected yet */
    } known[WORKER_KNOWN_MAX];
} worker_slot;
typedef struct worker_board {
    _Atomic uint64_t taken; /* seeds of this shard that workers have claimed */
    volatile bool stop;     /* the time is over, so unfinished runs are dropped */
    volatile bool has_dropped_run;
    worker_slot slots[];
} worker_board;

/* Counts a run that is reported as a failure.  With one build, its finding does that. */
static inline void worker_count_failed_run(worker_slot *slot)
{
    if (builds_are_compared())
        slot->totals.ends.of[TALLY_FAILED]++;
}

/* Computes the shard's seed at a position from 0.  Returns false past its end. */
bool worker_seed_at(const campaign *c, uint64_t position, uint64_t *seed);
/* Carries out one task in a worker. */
void worker_carry_out(const campaign *c, worker_board *board, const pool_message *message);
/* Returns a judge of process_judges.h, or its counterpart that compares two builds. */
search_judge_fn *worker_judge_of(bool compares, bool isolate);
/* A trial's flat text has other lines than the user's file.  So for a verdict that is no
 * failure, this judges the file as `wavetank run` would, and makes those words the message.
 * Returns whether the run repeats.  `isolate`: in a new process. */
run_course worker_judge_file(const char *path, const search_space *space, bool isolate,
                             search_verdict *verdict);
/* How many runs of one cause are worth shrinking. */
uint32_t worker_examples_max(void);

#endif
