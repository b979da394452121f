/* style.h - the legal ways in which the test engine can behave.
 *
 * The bundled adapters and the simulator were fitted to each other, so they cannot show whether
 * another correct adapter would be accused.  This engine is Wavetank's own Raft behind an
 * adapter that draws its habits from a seed, out of what docs/library/engines.md allows.  Any
 * finding of a search on it is a fault of Wavetank.
 *
 *     STYLE=7 wavetank fuzz --engine build/tests/engines/styles/styled_plugin.so
 *     STYLE=7 wavetank fuzz --engine build/tests/engines/styles/styled_program.so
 *
 * $STYLE chooses what the engine declares.  Each boot of a node draws the other styles from its
 * own seed, so one cluster mixes them.  A style is reported with `sometimes` when it makes a
 * difference, so a search lists those that never did.
 *
 * The engine lacks the other designs of elections that need another Raft, `commits_with_half`,
 * `stops_when_removed` and weaker lease reads.
 *
 * To study one of them, $STYLES lists the IDs that every boot has: STYLES="LATE_COMMIT SPARSE".
 */
#ifndef STYLES_STYLE_H
#define STYLES_STYLE_H
#include "sim/base/random.h"
#include "sim/engine.h"

typedef enum style_face { PLUGIN = 1, PROGRAM = 2, BOTH = PLUGIN | PROGRAM } style_face;

/* The ID, where it is possible, one in how many has it, and its name. */
/* clang-format off */
#define DECLARED_STYLES(X) \
    X(MEMBERS_APPENDED,   BOTH,    0, "a change counts when it is appended") \
    X(MEMBERS_DURABLE,    BOTH,    0, "a change counts when it is durable") \
    X(MEMBERS_APPLIED,    BOTH,    0, "a change counts when it is applied") \
    X(SYNCHRONOUS,        BOTH,    0, "a commit in the call that writes its entry") \
    X(BATCHES,            BOTH,    2, "several inputs in one answer") \
    X(APPLY_PATH,         BOTH,    2, "applied entries are reported") \
    X(NO_NOOP,            BOTH,    4, "the substitute no-op") \
    X(OPAQUE_CHANGES,     BOTH,    3, "a configuration entry without members") \
    X(OPAQUE_MESSAGES,    BOTH,    4, "messages that promise nothing") \
    X(REDIRECTS_READS,    BOTH,    3, "a follower redirects a read") \
    X(ALWAYS_PRE_VOTE,    BOTH,    5, "always_pre_vote") \
    X(ALWAYS_CHECKS,      BOTH,    5, "always_checks_quorum") \
    X(ALWAYS_GUARDS,      BOTH,    5, "always_guards_leader") \
    X(ORDERED_LINKS,      BOTH,    5, "ordered_links") \
    X(FEW_CALLS,          BOTH,    5, "no campaign, step_down, match or shutdown") \
    X(NO_LIMITS,          BOTH,    4, "no size limits") \
    X(LEADER_AS_VOTE,     BOTH,    5, "stores_leader_as_vote") \
    X(STATE_ALONE,        PLUGIN,  2, "writes_state_alone") \
    X(TIMER_AWAITS_VOTE,  PLUGIN,  2, "the election timer waits for the vote") \
    X(ANSWERS,            BOTH,    2, "the library answers a write") \
    X(STORAGE_ERRORS,     BOTH,    2, "a write or a read is retried after an error") \
    X(BLOCKING_WRITES,    BOTH,    2, "a synchronous write waits for a slow disk")
#define BOOT_STYLES(X) \
    X(LATE_COMMIT,        BOTH,    2, "a commit is reported in a later call") \
    X(LATE_APPLY,         BOTH,    2, "an entry is applied in a later call") \
    X(CHANGE_IN_WAKE_UP,  BOTH,    2, "a change is applied in a wake-up") \
    X(REFUSES_AT_APPLY,   BOTH,    2, "a change is refused when it is applied") \
    X(LATE_REQUESTS,      BOTH,    3, "a request is taken up in a later call") \
    X(LATE_SAVE,          BOTH,    3, "a term is saved in a later call") \
    X(SENDS_SNAPSHOTS,    BOTH,    3, "a leader sends a snapshot that nobody needs") \
    X(KEEPS_LOG,          BOTH,    2, "a snapshot is installed below entries that stay") \
    X(APPENDS_KEPT,       BOTH,    2, "the entries that stay are appended again") \
    X(REPLAYS,            BOTH,    4, "an older snapshot is restored, and its entries applied again") \
    X(DURABLE_MACHINE,    BOTH,    3, "the state machine survives a crash") \
    X(TICKS,              BOTH,   12, "a wake-up without effect") \
    X(ANY_ORDER,          BOTH,    2, "replies and timers change places") \
    X(WRITES_FIRST,       BOTH,    3, "messages follow all writes") \
    X(EAGER_MESSAGES,     BOTH,    3, "a leader sends before it writes") \
    X(PATIENT_MESSAGES,   BOTH,    4, "a leader's messages wait for its disk") \
    X(SAVE_LAST,          BOTH,    3, "one save follows the entries") \
    X(SPLIT_SAVES,        BOTH,    3, "term and vote are saved separately") \
    X(SAVES_COMMIT,       BOTH,    6, "each commit is saved") \
    X(SINGLE_ENTRIES,     BOTH,    4, "one append for each entry") \
    X(LONE_TRUNCATION,    BOTH,    2, "a truncation is a write of its own") \
    X(NO_LEARNER_ROLE,    BOTH,    3, "a learner is called a follower") \
    X(SKIPS_EMPTY,        BOTH,    2, "entries without a command are not reported as applied") \
    X(DIGESTS,            BOTH,    2, "digests") \
    X(SPARSE,             BOTH,    2, "optional fields are left out") \
    X(PLACES_MEMBERS,     PLUGIN,  2, "the membership is reported by sim_outbox_members") \
    X(HIDES_TRANSFER,     PLUGIN,  2, "the target of a transfer is not reported") \
    X(REFUSAL_FIELD,      PROGRAM, 1, "a refusal as a field") \
    X(REFUSAL_ACTION,     PROGRAM, 2, "a refusal as an action") \
    X(ONLY_CHANGES,       PROGRAM, 2, "unchanged values are left out") \
    X(NO_RAW,             PROGRAM, 2, "a message without raw bytes") \
    X(REWRITES,           PROGRAM, 3, "an append repeats an entry") \
    X(AFTER_SAVE,         PROGRAM, 2, "a vote waits only for its save") \
    X(APPLIES_FIRST,      PROGRAM, 2, "applied entries precede the other actions") \
    X(NAMES_INDEX,        BOTH,    2, "a success names its index") \
    X(GIVES_UP,           BOTH,    2, "a write is unknown when its leader steps down") \
    X(COPIES_DATA,        PLUGIN,  3, "a command's data is copied") \
    X(DIES_AT_ERROR,      BOTH,    4, "the library dies at an error") \
    X(HALTS_AFTER_STEP,   BOTH,    4, "the library halts at the end of a step with an error") \
    X(SKIPS_WORK,         BOTH,    2, "a request is refused or dropped after an error") \
    X(RESIGNS,            BOTH,    3, "a leader steps down after an error")
/* clang-format on */

#define STYLE_ID(id, face, odds, name) id,
typedef enum style { DECLARED_STYLES(STYLE_ID) BOOT_STYLES(STYLE_ID) STYLE_COUNT } style;
#undef STYLE_ID

typedef uint64_t style_set;

static inline bool style_has(style_set set, style one)
{
    return set >> one & 1;
}

const char *style_name(style one);
/* The names of all that are possible for this face, and a NULL. */
const char *const *style_names(style_face face);

/* The value of $STYLE, or 0.  Any six numbers in a row have each value of members_count with
 * and without synchronous writes. */
uint64_t style_seed(void);
style_set style_declared(style_face face);
style_set style_of_boot(style_face face, sim_random *random);
sim_members_count style_members_count(style_set set);

#endif
