/* contradictions.h - the ways in which an engine's reports can contradict each other or the
 * request, and where the manual explains each.
 *
 * The checkers believe an engine.  If an adapter reports each applied command one index too
 * low, they accuse the library of applying another entry than the committed one.  But the same
 * engine has reported where it appended that command, and both reports cannot be true.  That is
 * a contradiction.
 *
 * An engine's reports are true if they describe its nodes as they are:
 *
 * - The state is the one on which the library acts, and a timer is that of the reported role.
 * - A write, an answer to a command and an `applied` name the term, vote, entry and index that
 *   the library has.
 * - A message's description says what the receiver gets.
 * - A snapshot has the data and the state of the entry that it names.
 * - An entry has the checksum of its kind and data.
 * - The greeting's declarations hold, and each answer has the protocol's form.
 *
 * With true reports, a library can still have any wrong number in its memory, misread its disk,
 * send or apply anything, refuse, crash, write too often or never, and ask for no timer.  No
 * single fault of this sort may lead to a row of the first table.  What an adapter often gets
 * wrong, but such a library shows as well, belongs in the second table.  So does a wrong index
 * or term in a write of a library that calls its storage itself, which is assumed of a plug-in
 * and of an engine with `synchronous_writes`.
 *
 * A row is either a FAULT, which is wrong in itself, or a CLUE.  A clue is told only if its run
 * fails, because an unforeseen but legal style must not fail a correct engine. */
#ifndef SIM_ENGINES_OUTSIDE_CONTRADICTIONS_H
#define SIM_ENGINES_OUTSIDE_CONTRADICTIONS_H

/* clang-format off */
#define OUTSIDE_CONTRADICTIONS(X) \
    X(ANSWER,      FAULT, "the answer",                        "docs/engine_protocol.md#answers") \
    X(FORMAT,      FAULT, "a value of the answer",             "docs/engine_protocol.md#values") \
    X(OFFSET,      FAULT, "that value",                        "docs/engine_protocol.md#values") \
    X(VALUE,       FAULT, "a value that the plug-in gives",    "docs/engines.md#write-the-adapter") \
    X(GREETING,    FAULT, "the message, or the greeting",      "docs/engine_protocol.md#the-greeting") \
    X(COMMAND,     FAULT, "the entry's kind or data",          "docs/engines.md#write-the-adapter") \
    X(LATER_TERM,  FAULT, "the entry's term in `append`",      "docs/engines.md#write-the-adapter") \
    X(BINDING,     FAULT, "what the adapter gives its binding", "docs/engines.md#contradictions") \
    X(BOOT,        FAULT, "the missing answer to `start`",     "docs/engines.md#write-the-adapter") \
    X(COMPACT,     FAULT, "`compact`",                         "docs/engines.md#snapshots") \
    X(REPEATABLE,  FAULT, "the declaration `deterministic`",   "docs/engines.md#make-the-library-deterministic") \
    X(RESET,       FAULT, "the declaration `reset`",           "docs/engine_protocol.md#the-greeting") \
    X(INDEPENDENT, FAULT, "the declaration `independent_nodes`", "docs/every_order.md#states-and-limits") \
    X(DECLARATION, FAULT, "that declaration",                  "docs/engines.md#optional-capabilities") \
    X(DEVIATION,   FAULT, "that declaration",                  "docs/engines.md#deviations-from-the-thesis") \
    X(COMMIT,      CLUE,  "the state's `commit`",              "docs/engines.md#the-apply-path") \
    X(SAVE,        CLUE,  "`save`, or the state",              "docs/engines.md#write-the-adapter") \
    X(APPEND,      CLUE,  "`append`",                          "docs/engines.md#write-the-adapter") \
    X(NO_APPEND,   CLUE,  "`append`, which lacks its entries", "docs/engines.md#write-the-adapter") \
    X(CHECKSUM,    CLUE,  "the entry, which must be passed on whole", "docs/engines.md#write-the-adapter") \
    X(ACCEPT,      CLUE,  "the answer to the command",         "docs/engines.md#write-the-adapter") \
    X(TIMER,       CLUE,  "the timer, or the role",            "docs/engines.md#write-the-adapter") \
    X(FOLLOWER_TIMERS, CLUE, "the timer, or the role",         "docs/engines.md#write-the-adapter") \
    X(MESSAGE,     CLUE,  "the description of the message",    "docs/engine_protocol.md#answers") \
    X(RECEIVER,    CLUE,  "the message's `to`",                "docs/engine_protocol.md#answers") \
    X(CLAIM,       CLUE,  "`message_claim`",                   "docs/engines.md#contradictions") \
    X(SNAPSHOT,    CLUE,  "the snapshot's entry or data",      "docs/engines.md#snapshots") \
    X(APPLIED,     CLUE,  "`applied`, or the `append`",        "docs/engines.md#the-apply-path") \
    X(NO_APPLIED,  CLUE,  "the apply path, for lack of an `applied`", "docs/engines.md#the-apply-path") \
    X(NO_RESTORED, CLUE,  "the apply path, for lack of a `restored`", "docs/engines.md#the-apply-path") \
    X(DIGEST,      CLUE,  "`digest`, or the state machine's snapshot", "docs/engines.md#the-apply-path")

/* Rules that the adapter or the library has broken, with what to look at.  Only `check` tells
 * them. */
#define OUTSIDE_BROKEN_RULES(X) \
    X(LEADER,      FAULT, "the state's `leader`",              "docs/engines.md#write-the-adapter") \
    X(FIRST_COMMIT, FAULT, "the state's `commit`",             "docs/engine_protocol.md#values") \
    X(NEEDLESS_SAVE, CLUE, "`save`, which is for a change only", "docs/engines.md#write-the-adapter") \
    X(HOLE,        CLUE,  "the index of `append`",             "docs/engines.md#write-the-adapter") \
    X(REFUSAL,     CLUE,  "the refusal",                       "docs/engines.md#write-the-adapter") \
    X(SYNCHRONOUS, CLUE,  "the commit, unless `synchronous_writes` is missing", "docs/engines.md#synchronous-storage") \
    X(BLOCKING,    CLUE,  "the commit, unless `blocking_writes` is missing", "docs/engine_protocol.md#blocking-writes")
/* clang-format on */

/* A host of engines puts one into the `index` of a SIM_DO_FAILED that it has made. */
#define OUTSIDE_CONTRADICTION(name, weight, report, place) CONTRADICTS_##name,
#define OUTSIDE_BROKEN_RULE(name, weight, report, place)   BREAKS_##name,
typedef enum outside_contradiction {
    CONTRADICTS_NOTHING,
    OUTSIDE_CONTRADICTIONS(OUTSIDE_CONTRADICTION) OUTSIDE_BROKEN_RULES(OUTSIDE_BROKEN_RULE)
        CONTRADICTS_COUNT
} outside_contradiction;
#undef OUTSIDE_CONTRADICTION
#undef OUTSIDE_BROKEN_RULE

#endif
