/* worker_pool.h - the child processes in which engines run.
 *
 * `run`, `fuzz`, `shrink` and `conformance` decide what the tasks are.  The pool starts the
 * workers, passes messages, collects what the workers print, ends calls that take too long, and
 * draws the progress line.
 *
 *     static void schedule(void *self, pool_worker *w)
 *     {
 *         if (!w->busy && has_work(self) && pool_start(w, false))
 *             pool_assign(w, &task, 0);
 *     }
 *     pool_run(&(pool_client){.jobs = 4, .schedule = schedule, .work = work, ...});
 *
 * A worker is a copy of the parent at the time of pool_start().  It has one task at a time, and
 * is killed when the parent ends, by whatever signal. */
#ifndef TOOLS_IO_WORKER_POOL_H
#define TOOLS_IO_WORKER_POOL_H
#include "sim/base/text.h"
#include "sim/engines/outside/culprit.h"

#include <string.h>
#include <sys/types.h>

enum { POOL_TEXTS = 10 };

/* A struct of plain data, and texts.  The pool frees a message that it has received when the
 * callback returns, so the callback may move texts out.  Received texts are never NULL. */
typedef struct pool_message {
    void *head;
    size_t head_bytes;
    sim_text texts[POOL_TEXTS];
    bool more;         /* of a reply: the task goes on */
    bool about_output; /* the pool's own, for pool_take_output() */
    bool only_new;     /* with that: a copy of what was printed since the last such message */
    bool is_repeated;  /* of a task: a line library ended the worker that had it first */
} pool_message;

/* Call this for a struct before it is sent.  Otherwise valgrind reports its padding, among the
 * errors that the author of a plug-in is looking for. */
#if __has_builtin(__builtin_clear_padding) /* clang lacks it */
#define POOL_CLEAR_PADDING(pointer) __builtin_clear_padding(pointer)
#else
#define POOL_CLEAR_PADDING(pointer) ((void)(pointer))
#endif

void pool_message_free(pool_message *m);

/* Lends a string to a message that is to be sent. */
static inline sim_text pool_text(const char *string)
{
    return (sim_text){.at = (char *)string, .len = strlen(string)};
}

/* How a worker ended in the middle of a task. */
typedef struct pool_loss {
    bool hung;        /* the pool killed it */
    const char *call; /* if it hung: the plug-in's function, or NULL if it was not overdue */
    bool over_limit;  /* if it hung: its task has passed the limit of pool_assign() */
    int status;       /* otherwise: as from waitpid() */
    char reason[128]; /* "it was killed because …", or "… died of signal 11 (…)" */
    sim_text output;  /* what it printed, as from pool_take_output() */
    pid_t pid;        /* that it had */
    outside_culprit culprit; /* only the engine's loss, which includes a hang, is a finding */
    char last_call[OUTSIDE_CALL_BYTES]; /* as in outside_evidence */
} pool_loss;

typedef struct pool_worker {
    size_t index; /* below the number of jobs */
    bool running, busy;
} pool_worker;

typedef struct pool_client {
    size_t jobs;
    void *self; /* for all callbacks */
    /* Called for each worker, before each wait and at least ten times a second.  The pool ends
     * when no worker is busy afterwards.  NULL: one worker gets one empty task. */
    void (*schedule)(void *self, pool_worker *w);
    bool foreign;     /* for that one task, as in pool_start() */
    uint64_t limit_s; /* for that one task, as in pool_assign() */
    /* Runs in the worker, and ends with a pool_reply() without `more`. */
    void (*work)(void *self, pool_message *task);
    void (*receive)(void *self, pool_worker *w, pool_message *reply); /* may be NULL */
    /* The worker is no longer running.  It can be started again. */
    void (*lose)(void *self, pool_worker *w, const pool_loss *loss);
    /* A lost worker's task is about to be repeated (see `repeats_tasks`).  The new worker sees
     * what this changes.  It may be NULL. */
    void (*repeat)(void *self, pool_worker *w, const pool_loss *loss);
    /* Appends the progress line, for a terminal.  NULL: there is none. */
    void (*describe)(void *self, sim_text *line);
    bool hides_line; /* even in a terminal */
    /* Where that line is not shown, standard error gets it now and then, unless it is empty. */
    bool logs_progress;
    /* true: an interrupt is passed on, and the workers still reply.  false: they exit at their
     * next pool_reply() or pool_take_output(), or are killed after a few seconds.  Because
     * their engine is expected to crash often, they also dump no core. */
    bool interactive;
    /* Workers may call a line library directly.  If it ends one, the task begins again in a new
     * worker, with the library in a separate process, and `lose` is not called. */
    bool repeats_tasks;
    /* It counts as an interrupt if the program that reads this process's output has ended. */
    bool ends_with_reader;
} pool_client;

/* Runs until no work is left, or until an interrupt.  Returns false and sets errno if work is
 * left because no process can be started.  If only some cannot, the others do the work. */
bool pool_run(const pool_client *client);
/* Prints why pool_run() has just returned false.  Returns CMD_SYSTEM. */
int pool_report_refusal(void);
/* Appends a sentence about a loss that is not the engine's.  `during`: "while shrinking". */
void pool_explain_loss(const pool_loss *loss, const char *during, sim_text *out);
/* Prints the worker's output and that sentence.  Returns CMD_SYSTEM. */
int pool_report_loss(const pool_loss *loss, const char *during);
/* Whether standard output is a terminal that can show a progress line. */
bool pool_can_show_progress(void);
/* Call this before printing from a callback. */
void pool_clear_progress(void);

/* ---- for `schedule`, `receive` and `lose` ------------------------------------------------ */

/* Starts the worker unless it is running.  `foreign`: it runs a user's engine, so the processes
 * that it starts are killed with it. */
bool pool_start(pool_worker *w, bool foreign);
/* `limit_s` bounds the whole task; 0: only each call of the engine has its timeout. */
void pool_assign(pool_worker *w, const pool_message *task, uint64_t limit_s);
/* Ends the worker if it is running.  A busy one is killed, without a call of `lose`. */
void pool_stop(pool_worker *w);

/* ---- for `work` -------------------------------------------------------------------------- */

void pool_reply(const pool_message *reply);
/* Appends the end of what this worker has printed since the last call.  NULL discards it. */
void pool_take_output(sim_text *out);
/* Whether this task is repeated and its engine has not failed again so far. */
bool pool_failure_vanished(void);

/* ---- a single call ----------------------------------------------------------------------- */

typedef struct pool_function {
    void (*call)(void *data);
    void *data;
    size_t bytes;     /* at `data`, which are copied back */
    uint64_t limit_s; /* as in pool_assign() */
    /* In the main process, it may call a line library directly, and is then repeated as with
     * `repeats_tasks`. */
    bool loads;
    bool runs_only_core; /* so a library's waiting program can stay */
} pool_function;

/* Calls the function in a new worker.  Returns false if the worker was lost; the caller then
 * frees loss->output.  A worker may call this, too. */
bool pool_call(pool_function function, pool_loss *loss);
/* The same with pool_end_unless_engine_failed().  After a hang it sets *hung, unless that is
 * NULL. */
bool pool_survives(void (*call)(void *data), void *data, size_t bytes, bool *hung);
/* From now on, the calls of the main process log their progress as "ACTIVITY SUBJECT".  The
 * texts are lent until the next call of this function.  NULL ends that. */
void pool_describe_calls(const char *activity, const char *subject);
/* Returns only if the engine has caused that loss.  Otherwise the program reports it and ends,
 * or, in a worker, the worker is lost in the same way. */
void pool_end_unless_engine_failed(const pool_loss *loss);

#endif
