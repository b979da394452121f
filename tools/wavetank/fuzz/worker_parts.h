/* worker_parts.h - what the files of a search's worker (search_worker.h) share. */
#ifndef TOOLS_FUZZ_WORKER_PARTS_H
#define TOOLS_FUZZ_WORKER_PARTS_H
#include "tools/wavetank/fuzz/paired_run.h"
#include "tools/wavetank/fuzz/search_worker.h"

/* ---- worker_failures.c: the failed runs of one build, and common replies ---- */

/* Sends a result to the main process. */
void worker_reply(worker_message message, const char *text, const char *story);
/* The same with the text of the slot's run, and without a story. */
void worker_reply_with_run(const campaign *c, const worker_slot *slot,
                           const worker_message *found);
/* Reports the failure that second_look.h has noted as not repeatable.  False: there is none.
 * `is_counted`: it is the result of the seed's own run. */
bool worker_report_note(uint64_t seed, bool is_counted);
/* Counts a run whose failure is no finding, and returns whether it is such a run. */
bool worker_count_if_harmless(const search_verdict *verdict, campaign_totals *totals);
/* Counts the slot's run as one that needs something that the engine lacks. */
void worker_count_unsupported(worker_slot *slot);
/* The counter of the runs with this cause that this process has offered as examples.  Failures
 * are counted only with --for. */
uint32_t *worker_examined_runs(const char *cause);
failed_seed worker_failed_seed(const campaign *c, worker_slot *slot, const char *text,
                               bool isolate);
/* The witness (verdict.h) that is to watch the next run, or NULL. */
search_witness *worker_witness(const campaign *c);
/* Reports or counts the slot's failed run from what the witness has seen, but only if its cause
 * is known or has all its examples.  False: it needs worker_report_failure(). */
bool worker_report_witnessed(const campaign *c, worker_slot *slot);
/* Plays the slot's failed run again for its verdict, and reports or counts it. */
void worker_report_failure(const campaign *c, worker_slot *slot, bool isolate);

/* ---- worker_pairs.c: two builds ---- */

/* Plays the slot's run on the old build too, and reports and counts the outcome. */
void worker_compare_run(const campaign *c, worker_slot *slot, bool isolate);
/* Reports the failure of each build in `own`.  `other` is the seed's other run, or all zero.
 * `is_lone`: see finding.lone_runs. */
void worker_report_paired_failures(const campaign *c, worker_slot *slot, paired_run *own,
                                   const paired_run *other, bool is_lone);
/* Sets message->step from a run of the story, if that has the message's cause.  A story has
 * sections, which are events too, so the numbers of the plain text's events would be wrong for
 * the saved file. */
void worker_show_step(const char *story, bool isolate, worker_message *message);

/* ---- worker_effort.c ---- */

/* The search_shrink_job.effort for one example in a search. */
uint64_t worker_effort(bool isolate);

/* ---- worker_examples.c: shrinking and cross-checks ---- */

/* Carries out WORKER_SHRINK, and notes in `done` how it has ended. */
void worker_shrink(const campaign *c, const pool_message *message, worker_message *done);
/* Carries out WORKER_CHECK. */
void worker_cross_check(const campaign *c, const pool_message *message);

#endif
