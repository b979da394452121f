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
    X(ANSWER,      FAULT, "the answer",                        "docs/reference/engine_protocol.md#answers") \
    X(FORMAT,      FAULT, "a value of the answer",             "docs/reference/engine_protocol.md#values") \
    X(OFFSET,      FAULT, "that value",                        "docs/reference/engine_protocol.md#values") \
    X(VALUE,       FAULT, "a value that the plug-in gives",    "docs/library/engines.md#write-the-adapter") \
    X(GREETING,    FAULT, "the message, or the greeting",      "docs/reference/engine_protocol.md#the-greeting") \
    X(COMMAND,     FAULT, "the entry's kind or data",          "docs/library/engines.md#write-the-adapter") \
    X(LATER_TERM,  FAULT, "the entry's term in `append`",      "docs/library/engines.md#write-the-adapter") \
    X(BINDING,     FAULT, "what the adapter gives its binding", "docs/library/engines.md#contradictions") \
    X(BOOT,        FAULT, "the missing answer to `start`",     "docs/library/engines.md#write-the-adapter") \
    X(COMPACT,     FAULT, "`compact`",                         "docs/library/engines.md#snapshots") \
    X(REPEATABLE,  FAULT, "the declaration `deterministic`",   "docs/library/engines.md#make-the-library-deterministic") \
    X(RESET,       FAULT, "the declaration `reset`",           "docs/reference/engine_protocol.md#the-greeting") \
    X(INDEPENDENT, FAULT, "the declaration `independent_nodes`", "docs/writing/every_order.md#states-and-limits") \
    X(DECLARATION, FAULT, "that declaration",                  "docs/library/engines.md#optional-capabilities") \
    X(DEVIATION,   FAULT, "that declaration",                  "docs/library/engines.md#deviations-from-the-thesis") \
    X(COMMIT,      CLUE,  "the state's `commit`",              "docs/library/engines.md#the-apply-path") \
    X(SAVE,        CLUE,  "`save`, or the state",              "docs/library/engines.md#write-the-adapter") \
    X(APPEND,      CLUE,  "`append`",                          "docs/library/engines.md#write-the-adapter") \
    X(NO_APPEND,   CLUE,  "`append`, which lacks its entries", "docs/library/engines.md#write-the-adapter") \
    X(CHECKSUM,    CLUE,  "the entry, which must be passed on whole", "docs/library/engines.md#write-the-adapter") \
    X(ACCEPT,      CLUE,  "the answer to the command",         "docs/library/engines.md#write-the-adapter") \
    X(TIMER,       CLUE,  "the timer, or the role",            "docs/library/engines.md#write-the-adapter") \
    X(FOLLOWER_TIMERS, CLUE, "the timer, or the role",         "docs/library/engines.md#write-the-adapter") \
    X(MESSAGE,     CLUE,  "the description of the message",    "docs/reference/engine_protocol.md#answers") \
    X(RECEIVER,    CLUE,  "the message's `to`",                "docs/reference/engine_protocol.md#answers") \
    X(CLAIM,       CLUE,  "`message_claim`",                   "docs/library/engines.md#contradictions") \
    X(SNAPSHOT,    CLUE,  "the snapshot's entry or data",      "docs/library/engines.md#snapshots") \
    X(APPLIED,     CLUE,  "`applied`, or the `append`",        "docs/library/engines.md#the-apply-path") \
    X(NO_APPLIED,  CLUE,  "the apply path, for lack of an `applied`", "docs/library/engines.md#the-apply-path") \
    X(NO_RESTORED, CLUE,  "the apply path, for lack of a `restored`", "docs/library/engines.md#the-apply-path") \
    X(DIGEST,      CLUE,  "`digest`, or the state machine's snapshot", "docs/library/engines.md#the-apply-path")

/* Rules that the adapter or the library has broken, with what to look at.  Only `check` tells
 * them. */
#define OUTSIDE_BROKEN_RULES(X) \
    X(LEADER,      FAULT, "the state's `leader`",              "docs/library/engines.md#write-the-adapter") \
    X(FIRST_COMMIT, FAULT, "the state's `commit`",             "docs/reference/engine_protocol.md#values") \
    X(NEEDLESS_SAVE, CLUE, "`save`, which is for a change only", "docs/library/engines.md#write-the-adapter") \
    X(HOLE,        CLUE,  "the index of `append`",             "docs/library/engines.md#write-the-adapter") \
    X(REFUSAL,     CLUE,  "the refusal",                       "docs/library/engines.md#write-the-adapter") \
    X(SYNCHRONOUS, CLUE,  "the commit, unless `synchronous_writes` is missing", "docs/library/engines.md#synchronous-storage") \
    X(BLOCKING,    CLUE,  "the commit, unless `blocking_writes` is missing", "docs/reference/engine_protocol.md#blocking-writes")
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
