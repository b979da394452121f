/* search_worker.h - the processes in which the engine runs.
 *
 * The main process never calls the engine, so no crash can lose a finding.  It sends a worker
 * one task at a time, and the worker answers with any number of results and then DONE. */
#ifndef TOOLS_SEARCH_SEARCH_WORKER_H
#define TOOLS_SEARCH_SEARCH_WORKER_H
#include "tools/search/campaign.h"

#include <stdatomic.h>

typedef enum worker_message_kind {
    WORKER_SEARCH,   /* task: run seeds for a moment */
    WORKER_SHRINK,   /* task: shrink the text */
    WORKER_FOUND,    /* the run of the seed failed */
    WORKER_IMPROVED, /* a shorter text */
    WORKER_DONE,
} worker_message_kind;

/* A scenario text follows each message. */
typedef struct worker_message {
    worker_message_kind kind;
    bool isolate;
    uint64_t seed, cost;
    search_verdict verdict;
} worker_message;

/* Exchange a struct of plain data and a text.  False: the other process has ended. */
bool worker_send(int channel, const void *message, size_t bytes, const char *text);
bool worker_receive(int channel, void *message, size_t bytes, sim_text *text);

/* Shared memory, which outlives a worker that is killed. */
typedef struct worker_slot {
    campaign_totals totals;
    search_run run; /* the current one */
} worker_slot;
typedef struct worker_board {
    _Atomic uint64_t taken; /* seeds of this shard that workers have claimed */
    worker_slot slots[];
} worker_board;

/* Computes the shard's seed at a position from 0.  Returns false past its end. */
bool worker_seed_at(const campaign *c, uint64_t position, uint64_t *seed);
/* Call this after fork().  It carries out tasks until the channel is closed. */
_Noreturn void worker_serve(const campaign *c, worker_board *board, size_t slot, int channel);
/* Like search_judge() in a new process.  The death of that process is a VERDICT_CRASH. */
search_judge_fn worker_judge_isolated;
/* Makes the verdict for a process that the engine has ended.  `status` is from waitpid(). */
void worker_describe_death(int status, search_verdict *out);

#endif
