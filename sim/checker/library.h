/* library.h - judges what a library reports: the entries and snapshots that its own state
 * machine gets, the digests of that state, and its assertions.
 *
 * Reports are no events, so the simulator passes them in after the events of each call,
 * together with the committed entries and the snapshots to compare them with.  `seq` is always
 * the event of that call, or 0 at the first boot. */
#ifndef SIM_CHECKER_LIBRARY_H
#define SIM_CHECKER_LIBRARY_H
#include "sim/checker/checker.h"

/* The next committed index whose entry the checker needs; 0: it has all. */
uint64_t sim_check_library_wanted(sim_check *c);
/* The entry of that index; NULL: unknown. */
void sim_check_library_committed(sim_check *c, const sim_entry *entry);
/* The node's library is given a snapshot up to index. */
void sim_check_library_snapshot(sim_check *c, uint64_t seq, sim_id node, uint64_t index,
                                uint64_t checksum);
/* False: an invariant is violated.  An assertion's name must be printable. */
bool sim_check_library_report(sim_check *c, uint64_t seq, sim_id node,
                              const sim_library_report *report);
/* Whether the library reports what it applies, and has applied nothing beyond this index. */
bool sim_check_library_is_within(const sim_check *c, sim_id node, uint64_t index);
/* The first command that the running node has committed and its state machine lacks, or 0. */
uint64_t sim_check_library_unapplied(const sim_check *c, sim_id node);

/* The node's library has crashed in the call `seq`.  False: that is a violation, because an
 * operator has taken committed entries from this node, or from a follower that it leads. */
bool sim_check_library_stops(sim_check *c, uint64_t seq, sim_id node);

/* The index up to which the node has told a leader that it holds the log. */
uint64_t sim_check_acknowledged(const sim_check *c, sim_id node);
/* At the restart `seq`, its library has loaded less than was confirmed when the event `copied`
 * made the backup.  False unless that is left out. */
bool sim_check_short_restore(sim_check *c, uint64_t seq, sim_id node, uint64_t copied,
                             uint64_t confirmed);

typedef enum sim_entry_origin {
    SIM_ORIGIN_WRITTEN, /* some log has had this very entry here, or that is unknown */
    SIM_ORIGIN_NEW,     /* none has, but the node itself may have led its term */
    SIM_ORIGIN_OTHER,   /* it contradicts the logs */
} sim_entry_origin;
/* Of an entry that the node's library has loaded, behind one of the term prev_term. */
sim_entry_origin sim_check_entry_origin(sim_check *c, sim_id node, uint64_t index,
                                        const sim_entry *entry, uint64_t prev_term);
/* Its log ended at `had` when it stopped, and at the restart `seq` it has loaded one that it
 * cannot have had.  It is wrong from the index `wrong` on; 0 if that is unknown.  False unless
 * that is left out. */
bool sim_check_other_log(sim_check *c, uint64_t seq, sim_id node, uint64_t crash_seq,
                         sim_entry_id had, uint64_t wrong, const char *difference);

/* What an engine that answers writes itself has told a client (sim/node/answers.c). */
typedef struct sim_check_answer {
    sim_id node;
    uint64_t request, seq;
} sim_check_answer;
/* Both describe a violation of `acknowledged`, and return false unless that is left out.  A
 * success may name an index, or 0.  committed: the request's entry, or 0@0 if it has none. */
bool sim_check_success_is_false(sim_check *c, const sim_check_answer *success,
                                uint64_t named_index, sim_entry_id committed);
bool sim_check_failure_took_effect(sim_check *c, const sim_check_answer *failure,
                                   sim_entry_id committed);

/* The same for the rules of sim/node/answer_rules.c. */
typedef struct sim_check_outcome {
    bool succeeds;
    uint64_t index, seq; /* index: that a success names, or 0 */
} sim_check_outcome;
bool sim_check_answer_without_request(sim_check *c, const sim_check_answer *answer,
                                      uint64_t ticket, bool is_for_read);
bool sim_check_answer_at_other_node(sim_check *c, const sim_check_answer *answer, sim_id asked);
bool sim_check_answers_contradict(sim_check *c, const sim_check_answer *answer,
                                  const sim_check_outcome *first,
                                  const sim_check_outcome *later);

/* The same for the promises of sim/node/promises.c.  asked: the change as a scenario has it. */
bool sim_check_other_change(sim_check *c, const sim_check_answer *success, const char *asked,
                            uint64_t asked_seq, const sim_membership *before,
                            const sim_membership *after);
bool sim_check_snapshot_members(sim_check *c, uint64_t seq, sim_id node, uint64_t index,
                                const sim_membership *logged, const sim_membership *stored);
bool sim_check_learner_campaigns(sim_check *c, uint64_t seq, sim_id node);

/* The findings of sim/node/victories.c, which wait for sim_check_raise_deferred().  to: the
 * receiver of the node's AppendEntries, or 0 if the node has taken the leader's role. */
void sim_check_leads_without_majority(sim_check *c, uint64_t seq, sim_id node, sim_id to,
                                      uint64_t term, sim_set supporters,
                                      const sim_membership *members);
void sim_check_sends_later_entry(sim_check *c, uint64_t seq, const sim_message *m,
                                 sim_entry_id entry);

#endif
