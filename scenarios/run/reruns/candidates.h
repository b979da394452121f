/* candidates.h - the changes that are worth a rerun.
 *
 * Most follow from the roles and parts of the lines (scenarios/lang/roles.h), so a new command
 * gets its repairs from its row.  In this header, to offer a change is to add it to a list of
 * candidates.  A list is tried from its start, so likelier changes belong first. */
#ifndef SCENARIOS_RUN_RERUNS_CANDIDATES_H
#define SCENARIOS_RUN_RERUNS_CANDIDATES_H
#include "scenarios/lang/stepper.h"
#include "scenarios/run/reruns/trial.h"
#include "sim/engine_modes.h"

enum {
    RERUN_CANDIDATES_MAX = 32, /* those that find no room are not tried */
    RERUN_STEPS_BACK = 4096,   /* before the failed line; earlier steps can only be removed */
    RERUN_AMPLE_US = 2000000,  /* several elections, with the default timeouts */
};
#define RERUN_AMPLE "2s"

typedef struct rerun_candidates {
    const rerun_subject *subject;
    const rerun_change *like; /* only changes of this likeness are listed; NULL: all */
    rerun_change at[RERUN_CANDIDATES_MAX];
    uint32_t n;
} rerun_candidates;

/* Each of these appends to the list. */
typedef void rerun_lister(rerun_candidates *out);

/* ---- missing_steps.c: a line more, or more time ------------------------------------------ */

/* Ends a fault before the next of its kind begins, as with `heal` between two partitions. */
rerun_lister rerun_list_ends_before_next;
/* Ends a fault that lasts until the failed line, as late as possible. */
rerun_lister rerun_list_ends;
/* The same just before the failed line, and deliveries, because an end alone sends nothing. */
rerun_lister rerun_list_ends_and_deliveries;
/* `load off`, so that the cluster can come to rest. */
rerun_lister rerun_list_load_ends;
/* A transfer before the leader is shut down (thesis 3.10). */
rerun_lister rerun_list_handovers;
/* An election before a step that needs a leader, and has none within reach. */
rerun_lister rerun_list_elections;
/* The election or the timeout of a node that the failed line wants as a leader or a candidate.
 */
rerun_lister rerun_list_campaigns;
/* The vote request of a candidate that has lost a race is delivered first. */
rerun_lister rerun_list_head_starts;
/* `drop all` before a crash, because the node's messages in flight would still arrive. */
rerun_lister rerun_list_drops;
/* Deliveries and waits just before the failed line, or in it. */
rerun_lister rerun_list_near_waits;
/* The same at earlier lines. */
rerun_lister rerun_list_far_waits;
/* The failed `expect` as an `await`. */
rerun_lister rerun_list_await;
/* Time that flows between two earlier lines. */
rerun_lister rerun_list_pauses;
rerun_final_waits rerun_count_final_waits(const rerun_subject *x);

/* ---- other_arguments.c: one argument of one line ----------------------------------------- */

/* Another node to ask, or `other than`. */
rerun_lister rerun_list_other_nodes;
/* An optional part less. */
rerun_lister rerun_list_fewer_parts;
rerun_lister rerun_list_durations;

/* ---- settings.c: what an operator can set ------------------------------------------------ */

rerun_lister rerun_list_client_timeouts;
/* Of the options that the scenario sets. */
rerun_lister rerun_list_other_values;
rerun_lister rerun_list_fewer_options;
rerun_lister rerun_list_more_options;
/* `check_quorum`, where pre-vote is on without it. */
rerun_lister rerun_list_quorum_checks;
/* Of the election timeout. */
rerun_lister rerun_list_shorter_timeouts;
rerun_lister rerun_list_longer_timeouts;
rerun_lister rerun_list_reconnects;
/* A client's timeout, the guards and the timers, two or three of them at once. */
rerun_lister rerun_list_several_settings;
bool rerun_is_load(const scenario_parsed_line *line);

/* ---- candidates.c ------------------------------------------------------------------------ */

/* Removals of faults, the latest first.  The call of a definition that has nothing but faults
 * comes before its lines. */
rerun_lister rerun_list_removals;

static inline bool rerun_may_remove(scenario_role role)
{
    return role == SCENARIO_ROLE_FAULT || role == SCENARIO_ROLE_ADMIN;
}

/* What a change does, in terms that outlive shrinking, which moves lines and renames nodes. */
typedef struct rerun_idea {
    rerun_move move;
    const scenario_parsed_line *about; /* only its command counts; or NULL */
    uint64_t detail; /* any number that tells apart ideas with the same move and command */
} rerun_idea;

static inline bool rerun_is_full(const rerun_candidates *list)
{
    return list->n == RERUN_CANDIDATES_MAX;
}

static inline size_t rerun_first_step(const rerun_subject *x)
{
    return x->step > RERUN_STEPS_BACK ? x->step - RERUN_STEPS_BACK : 0;
}

const scenario_parsed_line *rerun_line_of(const rerun_subject *x, size_t step);
scenario_role rerun_role_of(const rerun_subject *x, size_t step);
/* Appends an edit to a change, unless the text is too long for one. */
void rerun_add_edit(rerun_change *change, scenario_edit_op op, scenario_place at,
                    const char *text);
/* Adds a change with these edits or this override, unless it is empty or the list has it. */
void rerun_offer_change(rerun_candidates *out, rerun_idea idea, const rerun_change *change);
/* The same for a change of one edit. */
void rerun_offer(rerun_candidates *out, rerun_idea idea, scenario_edit_op op, scenario_place at,
                 const char *text);
/* Offers idea.about with `text` in the place of the words from `first` up to `end`. */
void rerun_offer_variant(rerun_candidates *out, rerun_idea idea, uint32_t first, uint32_t end,
                         const char *text);
/* A positive factor multiplies.  A negative one divides, and leaves two significant digits. */
uint64_t rerun_scale(uint64_t amount, int factor);
/* Offers idea.about with a third and a tenth of that amount, and with multiples of it. */
void rerun_offer_scaled(rerun_candidates *out, rerun_idea idea, const scenario_part *part,
                        bool may_grow);
bool rerun_deletes_fault(const rerun_subject *x, const rerun_change *change);
/* Tries the change with the subject's own seed, and sets `is_advice`.  If it removes a fault
 * without which a repair is impossible, it gets the removal of that repair too. */
rerun_end rerun_try_candidate(rerun_subject *x, rerun_change *change);

#endif
