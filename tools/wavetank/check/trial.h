/* trial.h - one trial of `wavetank check --engine`, and the steps that trials are made of.
 *
 *     return trial_lead(a) && trial_propose(a, 1, "add 5") && trial_shows(a, 1, "5");
 *
 * Each trial has a cluster of its own: n1, n2 and n3 are members, and n4 may become one where
 * the engine can change that.  A step returns false at the first thing that is wrong, and
 * leaves it in the trial, in words for whoever writes the engine. */
#ifndef TOOLS_CHECK_TRIAL_H
#define TOOLS_CHECK_TRIAL_H
#include "sim/engines/outside/contradictions.h"
#include "sim/sim.h"
#include "tools/wavetank/load/not_judged.h"
#include "tools/wavetank/load/tally.h"

/* What the trials of one engine share. */
typedef struct session {
    const sim_engine *engine;
    const char *command; /* the value of --engine; NULL: a search has asked */
    bool is_short;       /* it only looks for a contradiction, and prints nothing */
    bool quiet;          /* it prints only what is wrong */
    bool reuses;         /* a program serves one trial after another, if it offers `reset` */
    struct history *random_runs; /* see repeated.c; NULL before that trial */
    size_t right, wrong, left_out;
    bool has_tried_correction;
    bool has_waivable_violation; /* or any violation in a random run */
    not_judged_set shown;        /* by the runs so far */
    sim_text contradiction;
    tally waivers; /* only its waived rules, and the runs that broke them */
} session;

typedef struct trial {
    session *session;
    const sim_engine *engine;
    sim *t;
    sim_error error; /* of the last thing that was tried */
    sim_text wrong;
    sim_text contradiction; /* as from outside_audit_end() */
    sim_text broken_rule;   /* as from outside_audit_broken_rule() */
    sim_text script;        /* a scenario with the steps of the latest run, or nothing */
    sim_text printed;       /* by a plug-in */
    sim_text remark;        /* on a trial that is passed, or the reason why it is not offered */
    sim_text advice;        /* for one that is wrong: how to turn off what it has checked */
    bool breaks_rule;       /* `wrong` is a violation */
    bool script_fails; /* by a line, a violation, a failure of the engine or a difference */
    bool is_unsupported, has_hung;
    bool has_led;          /* n1, when the run reached something unsupported */
    const char *heartbeat; /* the latest one's type if it is none of Raft's, or NULL */
    const char *mode;      /* that is on, or NULL */
    sim_view booted;       /* of n1: its log may begin with the first configuration */
} trial;

/* good, or false with the reason: the engine has broken, or it broke a rule of Raft, or the
 * text. */
bool trial_expect(trial *a, bool good, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Returns `good`.  If it is false, the script ends with these lines, which fail as long as the
 * engine is wrong here:
 *
 *     trial_expect(a, trial_line(a, leads, "expect n1 leader"), "n1 is not elected") */
bool trial_line(trial *a, bool good, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Two conditions, each with its trial_line(). */
bool trial_has_role(trial *a, sim_id id, sim_role role);
bool trial_has_timer(trial *a, sim_id id, sim_timer timer);
/* If the condition does not hold yet, time runs for as long as a search would wait.  The format
 * gives the same condition for the script. */
bool trial_await(trial *a, sim_until_fn *holds, void *self, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* The trial has shown that a declaration of the engine is not true.  Returns false. */
bool trial_refute(trial *a, outside_contradiction declaration, const char *facts);
/* The event that the trial is about has not happened, so it is neither right nor wrong. Returns
 * false. */
bool trial_give_up(trial *a, const char *why);
const sim_view *trial_view(const trial *a, sim_id id);
/* The name of the type of the first message in flight, or NULL. */
const char *trial_first_message(const trial *a);
void trial_end_run(trial *a, bool has_failed);
/* Begins a run, after the trial's earlier one if there is any. */
bool trial_boot_cluster(trial *a, uint32_t nodes, sim_set spares, const char *option);
bool trial_boot(trial *a, const char *option);
/* An engine may leave a request, a commit or a change for a wake-up. */
bool trial_settle(trial *a);
/* Three times: many leaders send new entries with their next heartbeat only, and what is
 * committed with the one after that. */
bool trial_heartbeat(trial *a, sim_id leader);
/* Whoever has just heard a leader may refuse its vote (thesis 4.2.3): the other must have
 * missed it, too. */
bool trial_elect(trial *a, sim_id id, sim_id other);
bool trial_lead(trial *a);
/* The request is answered ok, or it says what became of it. */
bool trial_answered(trial *a, uint64_t id, const char *what);
bool trial_propose(trial *a, sim_id to, const char *command);
bool trial_shows(trial *a, sim_id id, const char *state);

/* ---- steps.c ----------------------------------------------------------------------------- */

/* Each of these gives the cluster one command, and adds its line to the trial's script.  It
 * judges nothing, and leaves a failure in the trial's `error`. */
typedef enum trial_verb {
    DO_TIMEOUT,
    DO_HEARTBEAT,
    DO_CAMPAIGN,
    DO_STEP_DOWN,
    DO_CRASH,
    DO_RESTART,
    DO_SHUTDOWN,
    DO_BUSY,
    DO_HOLD_DISK,
    DO_RELEASE_DISK,
    DO_FAIL_APP,
    DO_ISOLATE,
} trial_verb;
bool trial_do(trial *a, trial_verb verb, sim_id id);
void trial_heal(trial *a);
bool trial_advance(trial *a, sim_us by);
bool trial_deliver(trial *a, sim_id from, sim_id to);
bool trial_deliver_all(trial *a);
/* These two return the request's ID, or 0. */
uint64_t trial_submit(trial *a, sim_id to, const char *command);
uint64_t trial_snapshot(trial *a, sim_id id);
/* Names the request of the script's last line, as "r3" for the ID 3.  Returns the ID. */
uint64_t trial_name(trial *a, uint64_t request);
/* Adds the line of a command that the caller has given itself.  Returns `is_done`. */
bool trial_record(trial *a, bool is_done, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
