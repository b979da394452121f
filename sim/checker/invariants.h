/* invariants.h - every invariant, a row each: its constant, its name, where the thesis has it,
 * the events that a recording must have for it, and what it promises.
 *
 * An invariant is judged in the file of what it speaks of: it compares a new fact with what is
 * known and says both, with the broken rule (rules.h).  What it needs is a list of kinds of
 * events, some with a field: "apply.hashes".  If it is empty, only a running engine can show
 * it. */
#ifndef SIM_CHECKER_INVARIANTS_H
#define SIM_CHECKER_INVARIANTS_H

/* clang-format off */
#define INVARIANTS(X) \
    X(ELECTION_SAFETY, "Election Safety", "Raft thesis 3.2, 3.4", "term role", \
      "a term has at most one leader, elected once, a node votes for at most one candidate in " \
      "it, and majorities overlap: every node uses the newest configuration in its log, " \
      "and a leader changes the voters one committed step at a time (4.1, 4.3)") \
    X(LEADER_APPEND_ONLY, "Leader Append-Only", "Raft thesis 3.2, 3.5", "term role append", \
      "a leader never overwrites or deletes entries of its log, it only appends") \
    X(LOG_MATCHING, "Log Matching", "Raft thesis 3.2, 3.5", "append", \
      "two logs that have an entry of the same index and term are the same up to it, a " \
      "log is what its node wrote, and a follower acknowledges only its leader's entries") \
    X(LEADER_COMPLETENESS, "Leader Completeness", "Raft thesis 3.2, 3.6.3", \
      "term role append commit", \
      "an entry that was committed in a term is in the log of every leader of a higher term, " \
      "so a leader commits no entry of an older term by counting replicas (3.6.2)") \
    X(STATE_MACHINE_SAFETY, "State Machine Safety", "Raft thesis 3.2, 3.6.3", "append commit", \
      "no two nodes commit or apply different entries at an index, nor take a snapshot of them") \
    X(COMMITTED_STAYS, "Committed stays", "Raft thesis 3.6, 3.8", "append commit", \
      "a committed entry is on the disks of a majority, stays there and never changes, and no " \
      "crash takes it from a disk whose node has acknowledged it") \
    X(MONOTONIC_TERM, "monotonic term", "Raft thesis 3.3, 3.8", "term", \
      "a node's term never falls, and no crash takes it below a term that others have heard " \
      "from it") \
    X(MONOTONIC_COMMIT, "monotonic commit", "Raft thesis 3.5", "append commit", \
      "a node's commit index never falls while it runs, nor passes the end of its log") \
    X(MONOTONIC_APPLIED, "monotonic applied", "Raft thesis 3.5", "append commit apply", \
      "a node applies every entry once and in order while it runs, and none that it has not " \
      "committed") \
    X(ACKNOWLEDGED, "acknowledged", "Raft thesis 3.5, 3.8, 6.3", "append commit response.at", \
      "a request that was answered ok is committed at the index that the answer names; " \
      "with a session, it has taken effect there or earlier; a write that its library calls " \
      "a definite failure is never committed; a change that is ok is the one that was asked " \
      "for; an answer is for a request that exists, comes at the node that was asked, and " \
      "agrees with the first definite answer") \
    X(EQUAL_STATE, "equal state", "Raft thesis 3.2, 5.1", "append apply.hashes", \
      "two nodes that have applied the same index have the same state, whether by entries " \
      "or by a snapshot, and a snapshot holds the state at its index") \
    X(EXACTLY_ONCE, "exactly once", "Raft thesis 6.3", "append apply.session", \
      "a session's request takes effect at one index only, however often it is sent, and " \
      "there on every node") \
    X(LINEARIZABLE, "linearizable", "Raft thesis 6.4", \
      "append commit apply request.linearizable response", \
      "a read is answered with a state that includes everything that was committed when " \
      "the read began") \
    X(APPLICATION, "application", "Raft thesis 2.1, 5.1", "apply", \
      "the application's own invariant holds (money is conserved, no message is lost or " \
      "duplicated, a lock has one owner), and it can read every snapshot that it is given") \
    X(KNOWN_LEARNERS, "known learners", "Raft thesis 4.1, 4.2.1", "append", \
      "a node's learners are those of the newest configuration in its log; a difference in them " \
      "alone changes no majority; a node that has only ever been a learner does not campaign") \
    X(ASSERTION, "assertion", "the library or its adapter", "", \
      "every condition that the library or its adapter asserts with `always` holds")
/* clang-format on */

#define SIM_NAME(constant, name, cite, needs, meaning) constant,
typedef enum check_invariant { INVARIANTS(SIM_NAME) INVARIANT_COUNT } check_invariant;
#undef SIM_NAME

#endif
