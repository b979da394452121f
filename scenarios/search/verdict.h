/* verdict.h - runs a scenario and names the cause of its failure.
 *
 * A cause is a text without node names and numbers.  Two failures with equal causes count as
 * one finding, and the shrinker never changes the cause. */
#ifndef SCENARIOS_SEARCH_VERDICT_H
#define SCENARIOS_SEARCH_VERDICT_H
#include "scenarios/run/judgment.h"
#include "scenarios/search/majority.h"

typedef struct search_trial {
    const char *text;        /* a scenario without includes */
    const char *const *bugs; /* to plant besides its own, NULL-terminated; or NULL */
    bool without_bugs;       /* plant none, not even its own */
    uint64_t events_max;     /* 0: no limit */
    bool keep_going;         /* past failed expectations; VERDICT_UNMET describes the first */
    struct search_outline *outline; /* gets what happened in the run (outline.h); or NULL */
    bool grades;           /* a missed goal gets its grade, unless the trial is hasty */
    uint64_t graded_cause; /* the sim_hash_string() of the only one that gets it; 0: any */
    /* The text is known to fail.  Of the verdict, only `events` and `guilty` are set, and
     * `result` if the engine fails.  An outline only learns which lines are unrelated. */
    bool finds_guilty_step;
    /* Only `guilty.rules` matters, so the library need not log.  Without `finds_guilty_step`, a
     * whole verdict gets them from a second run in the same process. */
    bool finds_rules;
    /* The verdict only predicts that of a longer run (shrink_haste.c).  A probe counts as
     * overdue however briefly it has waited, and circling messages get only a glance. */
    bool is_hasty;
    bool ignores_steps;    /* a run that passes is not judged by step_watch.h */
    uint32_t settle_limit; /* overrides that option; 0: it does not */
    /* With one of these, the trial is only about the reason of a failed line (reason.h). */
    struct search_reason *finds_reason;
    const struct search_reason *keeps_reason;
    bool spares_reruns; /* with finds_reason: as if they had found nothing */
} search_trial;

/* How a run ended, in rising order of urgency. */
typedef enum search_result {
    VERDICT_INVALID,        /* the text has mistakes or passed events_max, or has not run yet */
    VERDICT_NOT_APPLICABLE, /* it reached something that the engine cannot do */
    VERDICT_PASSED,
    VERDICT_UNMET, /* an expectation or a command of the scenario failed */
    /* The rest are findings. */
    VERDICT_STUCK,
    VERDICT_CRASH, /* or a hang */
    VERDICT_VIOLATION,
    VERDICT_COUNT
} search_result;

static inline bool search_is_finding(search_result ending)
{
    return ending > VERDICT_UNMET;
}

/* Why a failure is not the engine's fault.  From EXCUSE_CLOCK on, each covers only a stale
 * lease read. */
typedef enum search_excuse {
    EXCUSE_NONE,
    EXCUSE_DISK,       /* durable data was wiped, corrupted, torn, restored or forced */
    EXCUSE_FORGERY,    /* a message that no correct node would send */
    EXCUSE_WAIVER,     /* the run cannot go on after a waived rule (sim/going_on.h) */
    EXCUSE_CLOCK,      /* skew or drift */
    EXCUSE_CAMPAIGN,   /* `campaign anyway` */
    EXCUSE_TIMER,      /* a command moved the clock past a timer of the answering leader */
    EXCUSE_DOCUMENTED, /* no fault: the engine declares stale_lease_reads */
    EXCUSE_TIMING,     /* the nodes differed in an option on which leases rely */
} search_excuse;

/* What follows a missed goal (grade.h), in rising order of gravity. */
typedef enum search_grade {
    GRADE_NONE, /* the failure is of another kind, or was not graded */
    GRADE_TRANSIENT,
    GRADE_STUCK,
    GRADE_OUTAGE,
    GRADES
} search_grade;

typedef struct search_grade_info {
    const char *name, *meaning;
} search_grade_info;
extern const search_grade_info search_grades[GRADES]; /* NULL for GRADE_NONE */
search_grade search_grade_named(const char *name);    /* GRADE_NONE for any other text */

/* How a shrunk scenario is known to fail for the reason of the original. */
typedef enum search_reason_proof {
    REASON_NONE,       /* that was not asked, or it fails for another one */
    REASON_UNVERIFIED, /* "Why it waits" rests on the same kinds of events */
    REASON_VERIFIED,   /* the same changes make its line hold */
} search_reason_proof;

enum { SEARCH_CAUSE_BYTES = 512, SEARCH_SUBJECT_BYTES = 24, SEARCH_SKIPPED_MAX = 64 };
enum { SEARCH_BUILDS_BYTES = 200 };

/* What tells a crash from others when the lines of the library have moved. */
typedef struct search_crash_site {
    bool has_place;    /* its cause names a place; otherwise the rest is empty */
    char function[96]; /* of that place, or empty if the stack trace does not name it */
    uint64_t inputs;   /* the messages, timers, requests and restarts of the run */
} search_crash_site;

/* The marked step that breaks a rule (traces/causes/dependencies.h).  All empty: none is known.
 */
typedef struct search_guilty_step {
    char node[64];
    char rule[48]; /* its name */
    char deed[320];
    uint64_t rules; /* of all guilty steps of the run; see search_rule_bit() */
} search_guilty_step;

/* Plain data, so that processes can exchange it.  Lines count from 1. */
typedef struct search_verdict {
    search_result result;
    char title[96]; /* "Election Safety, after a restart" */
    char cause[SEARCH_CAUSE_BYTES];
    char former_cause[SEARCH_CAUSE_BYTES]; /* if an earlier release had a wider one */
    char message[SEARCH_CAUSE_BYTES];      /* with names and numbers, for people */
    uint64_t events, digest;               /* without the steps that find the grade */
    search_grade grade;
    bool hung;         /* VERDICT_CRASH: a call did not return in time */
    bool faulted;      /* VERDICT_CRASH: it is no deliberate stop; see sim_engine_faulted() */
    bool endless;      /* a command passed its limit of events */
    bool is_cut;       /* it has ended before its last line, even with `keep_going` */
    uint32_t activity; /* the bits of activity.h */
    uint32_t line;     /* of the failure, or 0 */
    uint32_t unfair_line; /* the first fault that Raft need not survive, or 0 */
    search_excuse excuse; /* an earlier fault that can explain this failure */
    /* For VERDICT_UNMET, at its line: */
    /* The name of the condition that failed first, else of the command. */
    char subject[SEARCH_SUBJECT_BYTES];
    bool pending;                   /* what that condition asks about has not happened yet */
    bool must_write, must_catch_up; /* these probes would be fair */
    uint32_t skipped_n;
    uint32_t skipped[SEARCH_SKIPPED_MAX]; /* the first impossible lines, ascending */
    /* Of a failure: the library's name, version and settings.  Empty for the built-in core. */
    char library[SEARCH_CAUSE_BYTES];
    char modes[SIM_MODES_BYTES]; /* of a failure: the engine's modes that were on */
    search_crash_site site;
    search_guilty_step guilty;  /* only if the trial asks for it */
    search_reason_proof reason; /* the same */
    bool is_scripted;           /* the shrinker has replaced its luck with explicit steps */
    run_caveats caveats;
    bool lacks_place;         /* of a `preempt` under `tolerant`, so its race was not tested */
    bool has_caveats;         /* it has passed, and `wavetank run` would add a "but" */
    bool has_skipped;         /* it has passed without some of its lines */
    bool took_another_course; /* a repetition of the run differed */
    bool may_wait_longer;     /* VERDICT_STUCK: its `await` allows less than a minute */
    bool misses_no_write; /* a stale read lacks no write that a client saw succeed before it */
    bool had_storage_error;      /* some node's library has got one */
    bool may_have_recovered;     /* its process is lost, and its script has a recovery */
    bool is_unsafe_step;         /* VERDICT_VIOLATION: of sim/checker/step_rules.h */
    bool has_expected_violation; /* an `expect violation` has held */
    /* Of a mixed cluster: */
    char builds[SEARCH_BUILDS_BYTES]; /* at its failure: "old 1.6.0: n1 n3; new 1.7.3: n2" */
    search_quorum quorum;             /* VERDICT_UNMET: at the end of the run */
    sim_set rolled_back;              /* the nodes that have gone back to the old build */
} search_verdict;

/* Plants a NULL-terminated list of bugs, which may be NULL. */
static inline scenario_overrides search_planting(const char *const *bugs)
{
    scenario_overrides over = {.bugs = bugs};
    while (bugs && bugs[over.bugs_n])
        over.bugs_n++;
    return over;
}

typedef void search_judge_fn(const search_trial *trial, search_verdict *out);
/* Runs the trial in this process, on the engine of sim_engine_used(). */
search_judge_fn search_judge;

/* A witness names the cause of a random run while that is played.
 *
 * search_judge() needs the run's text, and runs it a second time.  With a known bug that ends
 * nine runs in ten, half of a search would go into that.  A witness watches the first run, and
 * follows only what a cause depends on.  Its verdict serves to recognize a known cause; any
 * other run still gets search_judge(), and so does one for which the verdict is no finding. */
typedef struct search_witness search_witness;
struct search_wait;
typedef bool search_is_known_fn(const void *self, const search_verdict *failure);
/* The caller frees the result with free(). */
search_witness *search_witness_new(search_is_known_fn *is_known, const void *self);
/* Watches a new cluster, in which no fault outside Raft's model will happen. */
void search_witness_begin(search_witness *witness, sim *cluster);
/* Call this when the run has failed.  `missed` is the wait of a probe that has timed out, or
 * NULL. Afterwards the cluster may only be freed. */
void search_witness_end(search_witness *witness, const struct search_wait *missed);
/* Of the latest run.  Its `events` include those that the witness has added to name the cause.
 */
const search_verdict *search_witness_verdict(const search_witness *witness);

/* ---- blockers.c -------------------------------------------------------------------------- */

/* In a cause, this separates a symptom from the step that did not happen (missing_step.h). */
#define SEARCH_STEP_SEPARATOR "; step: "
/* Whether a recorded cause ends at such a symptom, as those of release 0.4.0 and earlier do. */
bool search_cause_is_wide(const char *cause);

/* ---- guilty_step.c ----------------------------------------------------------------------- */

/* The bit of the rule with this name in a set of rules; 0 if there is no such rule. */
uint64_t search_rule_bit(const char *name);
/* The bit of the rule, if the cause is an unsafe step (sim/checker/step_rules.h); else 0. */
uint64_t search_step_rule_of(const char *cause);
/* The set of all rules that are not in Figure 2. */
uint64_t search_thesis_rules(void);
/* The name of the first rule of a set, which must not be empty. */
const char *search_rule_name(uint64_t rules);
/* Whether such a failure can have a guilty step.  The engine's own crash has none. */
static inline bool search_can_have_rules(const search_verdict *failure)
{
    return failure->result == VERDICT_STUCK || failure->result == VERDICT_VIOLATION;
}
/* Serves a trial that has only `finds_rules`, after its first run. */
void search_add_rules(const search_trial *trial, search_verdict *verdict);
/* Serves a trial that has `finds_guilty_step`. */
void search_find_guilty_step(const search_trial *trial, search_verdict *verdict);

/* ---- cause_text.c ------------------------------------------------------------------------ */

/* Sets the result and the title, and begins the cause with that title. */
void search_begin_verdict(search_verdict *v, search_result result, const char *name,
                          const char *detail);
/* "rule" or "fact" for the cause of a violation (sim/checker/rules.h); else NULL. */
const char *search_evidence_of(const char *cause);
#define SEARCH_NOT_REPEATABLE "not repeatable" /* a title; with one build, the cause too */
/* The finding about an engine whose run does not repeat.  Its title is also its cause. */
search_verdict search_verdict_of_course(run_course course, const char *title);
/* Sets v->library and v->modes.  `options` are those of the run, or NULL if they are unknown.
 */
void search_name_library(search_verdict *v, const sim_engine *engine,
                         const sim_options *options);
/* Sets v->builds, if the cluster is mixed. */
void search_name_builds(search_verdict *v, const sim *t);
/* Appends the first line of `text` to a cause or message, as far as SEARCH_CAUSE_BYTES allow.
 * Unprintable characters become '?'. */
void search_append_line(char *to, const char *text);
/* Appends the words of `text` before the first of `stops`, except numbers and, if there is a
 * cluster, the names of its nodes. */
void search_append_wording(char *cause, const char *text, const char *stops, const sim *t);

#endif
