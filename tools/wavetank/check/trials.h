/* trials.h - the trials of `wavetank check --engine`.  The table in
 * tools/wavetank/check/check_engine.c says what each shows, and when it is made.  Each returns
 * whether the engine has passed it. */
#ifndef TOOLS_CHECK_TRIALS_H
#define TOOLS_CHECK_TRIALS_H
#include "tools/wavetank/check/trial.h"

/* required.c */
bool try_start(trial *a);
bool try_timeout(trial *a);
bool try_votes(trial *a);
bool try_second_vote(trial *a);
bool try_vote_kept(trial *a);
bool try_sole_voter(trial *a);
bool try_slow_disk(trial *a);
bool try_heartbeat(trial *a);
bool try_propose(trial *a);
bool try_crash(trial *a);
bool try_missed_entry(trial *a);
bool try_deposed(trial *a);
bool try_conflict(trial *a);
bool try_time(trial *a);

/* optional.c */
bool try_campaign(trial *a);
bool try_step_down(trial *a);
bool try_transfer(trial *a);
bool try_read(trial *a);
bool try_lease_read(trial *a);
bool try_change(trial *a);
bool try_learner(trial *a);
bool try_joint(trial *a);
bool try_snapshot(trial *a);
bool try_snapshot_kept(trial *a);
bool try_late_snapshot(trial *a);
bool try_applied(trial *a);
bool try_match(trial *a);
bool try_pre_vote(trial *a);
bool try_check_quorum(trial *a);
bool try_busy(trial *a);
bool try_shutdown(trial *a);

/* storage_errors.c */
bool try_storage_errors(trial *a);

/* repeated.c */
bool try_random_runs(trial *a);
bool try_turns_again(trial *a);
bool try_random_runs_again(trial *a);
bool try_independent(trial *a);
void trial_free_random_runs(session *s);

#endif
