/* stepper.h - runs a scenario one step at a time, for a search that makes the decisions inside
 * a step itself.
 *
 *     scenario_stepper *r = scenario_stepper_new(s, cluster, NULL, false, &outcome);
 *     for (size_t i = 0; r && i < scenario_steps_n(s) && scenario_stepper_run(r, i); i++)
 *         ;
 *
 * A stepper lives in its cluster's memory, so a checkpoint of the cluster includes it. */
#ifndef SCENARIOS_LANG_STEPPER_H
#define SCENARIOS_LANG_STEPPER_H
#include "scenarios/lang/roles.h"

typedef enum scenario_step_kind {
    SCENARIO_STEP_ACT,     /* any other command */
    SCENARIO_STEP_OBSERVE, /* expect, note, show */
    SCENARIO_STEP_SETTLE,
    SCENARIO_STEP_ELECT,
    SCENARIO_STEP_DELIVER_N,
    SCENARIO_STEP_FLOW, /* advance, await, never */
    SCENARIO_STEP_CONVERGE,
} scenario_step_kind;

/* A command after blocks and includes have been expanded. */
typedef struct scenario_step {
    scenario_step_kind kind;
    scenario_role role;
    const char *text; /* as a scenario would write it */
    uint32_t section; /* an index of scenario_sections() */
    uint64_t amount;  /* DELIVER_N: messages; FLOW: microseconds */
    bool has_condition;
    bool awaits; /* more time can make that condition hold */
    /* What its outcome can depend on, as in sim_fingerprint_scope. */
    uint32_t details;
    sim_set timers;
    sim_verb verb;
    /* The length of `text` without the condition of a SETTLE or the duration of a FLOW. */
    int stem_len;
} scenario_step;

/* Whether the text has a `scenario` line, and a line that starts this section. */
bool scenario_has_title(const scenario *s);
bool scenario_names_section(const scenario *s, uint32_t section);
/* Whether a condition counts events, which it does from the start of its section, or asks for a
 * measure, which leaves out the sections that prepare. */
bool scenario_counts_events(const scenario *s);
bool scenario_asks_measures(const scenario *s);

bool scenario_goes_on(const scenario *s); /* steps follow its `expect violation` */
size_t scenario_steps_n(const scenario *s);
scenario_step scenario_step_at(const scenario *s, size_t index);
/* Whether a line of the source spells the step as its `text` does. */
bool scenario_step_is_line(const scenario_step *step, const char *line);
/* Appends a line with a command and one quoted text. */
void scenario_write_quoted(const char *command, const char *text, sim_text *out);

typedef struct lang_run scenario_stepper;

/* Runs the set-up.  NULL if that ends the run.  tolerant: as if the scenario said so.  Whenever
 * the run ends, *out has its result; the caller frees it. */
scenario_stepper *scenario_stepper_new(const scenario *s, sim *t, const volatile bool *stop,
                                       bool tolerant, scenario_outcome *out);
/* The outcome lists the idle lines (idle_lines.h), although the stepper was made tolerant. */
void scenario_stepper_watch_effects(scenario_stepper *r);
/* More lines may follow the last step; see scenario_overrides.is_head. */
void scenario_stepper_leave_open(scenario_stepper *r);
/* Lets `expect violation` ask this check, as scenario_overrides.last_check does in a run. */
void scenario_stepper_set_last_check(scenario_stepper *r, scenario_last_check check);
/* Carries out a whole step.  False: the run has ended. */
bool scenario_stepper_run(scenario_stepper *r, size_t index);
/* Begins a step that the caller carries out.  *nodes: those that it names.  False: it is
 * impossible.  Either way scenario_stepper_close() follows. */
bool scenario_stepper_open(scenario_stepper *r, size_t index, sim_set *nodes);
/* Where the caller's calls to the cluster report their errors during that step. */
sim_error *scenario_stepper_error(scenario_stepper *r);
/* Whether the open step has a condition, and it holds now. */
bool scenario_stepper_is_met(scenario_stepper *r);
/* One round of an open `converge`, when no message can move.  Fires the heartbeat of *leader,
 * or sets it to 0 because the step is done.  False: the step fails. */
bool scenario_stepper_converge(scenario_stepper *r, sim_id *leader);
/* Ends the open step; done: it did what it says.  False: the run has ended. */
bool scenario_stepper_close(scenario_stepper *r, bool done);
/* After a step has ended the run: moves a failed expectation to the outcome's `failures`, so
 * that the run can go on.  False: it ended for another reason. */
bool scenario_stepper_keep_going(scenario_stepper *r);
/* Hashes what the run remembers outside the cluster: names of requests, counts of events. */
uint64_t scenario_stepper_fingerprint(const scenario_stepper *r);

#endif
