/* going_on.h - a run that goes on after its violation, so that the harm can be seen.
 *
 *     sim_go_on_after(t, "Election Safety");
 *     sim_attempt(t, deliver_messages, self);
 *     if (sim_failure(t) && sim_violation_passed(t))
 *         puts("cannot go on after the violation");
 *
 * The violation gets its event, but sim_violation() stays NULL, and the cluster moves.  Every
 * rule is left out from then on.  The checker no longer knows what is committed, so an outcome
 * that only it could prove is unknown.
 *
 * The option `waive` leaves single rules out from the start, and all others are still judged.
 *
 * The simulator and the built-in Raft assert what the invariants guarantee.  Once one of these
 * is broken, a failed assertion is no bug.  It ends the run as a failure of the engine does. */
#ifndef SIM_GOING_ON_H
#define SIM_GOING_ON_H
#include "sim/sim.h"

/* A violation of this invariant does not stop the cluster.  Several may be named. */
void sim_go_on_after(sim *t, const char *invariant);
/* The violation after which the cluster has gone on, or NULL. */
const sim_violation_info *sim_violation_passed(const sim *t);
/* The line of the script at which that was; 0: none, or before the first. */
uint32_t sim_violation_passed_line(const sim *t);

/* Of the option `waive`, the rules that were broken (checker/waivers.h). */
uint64_t sim_broken_waivers(const sim *t);
/* Adds the waivers of steps that only the trace shows (checker/step_rules.h). */
void sim_add_broken_waivers(sim *t, uint64_t waivers);
/* The bits of exercised.h. */
uint32_t sim_exercised(const sim *t);
/* A step has broken such a rule, but a fault outside Raft's model can have caused that. */
void sim_note_excused_step(sim *t);
bool sim_has_excused_step(const sim *t);
/* Whether the scenario expects the violation of another invariant than that of this rule. */
bool sim_violation_awaits_another(const sim *t, const char *rule);
/* When the expected violation has not come, raises an early finding of another invariant, which
 * was passed over for it.  False: there is none. */
bool sim_violation_raise_unawaited(sim *t);
/* Makes such a step the violation of a cluster that has none.  `deed` is a sentence. */
void sim_violation_raise_step(sim *t, const char *rule, sim_id node, uint64_t seq,
                              const char *deed);
/* Whether its sim_failure() is a failed assertion after such a breach. */
bool sim_fails_after_waiver(const sim *t);
#define SIM_CANNOT_GO_ON_AFTER_WAIVER "cannot go on after a waived rule"

/* Calls `move`, which may move the cluster.  False: an assertion has failed after the violation
 * or a waived breach, so `move` has not returned, and the cluster has a sim_failure(). */
bool sim_attempt(sim *t, void (*move)(void *self), void *self);

typedef struct sim_assertion { /* its texts are static */
    const char *condition, *file;
    unsigned line;
} sim_assertion;
/* Only a program can take over assert(), so it may provide this function.  It calls `move`.  If
 * an assertion fails in there while *is_excused, it sets *failed and returns false.  Without
 * such a function, the process aborts. */
typedef bool sim_assertion_catcher(void (*move)(void *self), void *self, const bool *is_excused,
                                   sim_assertion *failed);
void sim_catch_assertions_with(sim_assertion_catcher *catcher);

#endif
