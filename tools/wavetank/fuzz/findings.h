/* findings.h - failing runs grouped by cause, for `fuzz`, `shrink` and `conformance`.
 *
 * A finding keeps a few of its runs as examples, and writes the best one as a scenario file.
 * A finding's grade is a search_grade: what follows a missed goal.  A run is shared if the
 * old build of a comparison fails with the same seed and the same cause.
 *
 * The list owns all texts until findings_free(). */
#ifndef TOOLS_FUZZ_FINDINGS_H
#define TOOLS_FUZZ_FINDINGS_H
#include "scenarios/lang/settings_lines.h"
#include "scenarios/search/verdict.h"
#include "tools/wavetank/fuzz/cross_check.h"
#include "tools/wavetank/fuzz/differing_step.h"
#include "tools/wavetank/io/files.h"

enum { FINDING_EXAMPLES_MAX = 8, FINDING_COST_NOT_SHRUNK = INT32_MAX };

/* The titles of the changes that service.h finds.  `better` is kept like a finding, but fails
 * no search.  Neither ends a run, which counts for its difference. */
#define FINDING_WORSE  "worse"
#define FINDING_BETTER "better"

/* In the order of the report.  cause_class.h explains the classes of failures. */
typedef enum finding_class {
    CLASS_NONE,       /* no builds are compared */
    CLASS_ONLY_MIXED, /* mixed_class.h explains these two */
    CLASS_ONLY_AT_ROLLBACK,
    CLASS_INTRODUCED,
    CLASS_FIXED,
    CLASS_IN_BOTH,
    CLASS_UNDECIDED,
    CLASS_WORSE,
    CLASS_BETTER,
    CLASS_DIFFERENCE,
    FINDING_CLASSES
} finding_class;

typedef struct finding_seeds { /* that prove such a change */
    uint64_t first, n;
} finding_seeds;

typedef struct finding_earlier { /* a file that may be kept; see earlier_file.h */
    sim_text story;              /* without its comments; empty: there is no such file */
    uint64_t seed;               /* that has found it */
    uint64_t guilty_rule;        /* that it records, as a bit; or 0 */
    bool at_limit, out_of_time;  /* how its shrinking has ended, as in finding_example */
} finding_earlier;

typedef struct finding_example {
    uint64_t rank; /* the lowest are kept: a seed in `fuzz`, a length in `conformance` */
    uint64_t cost; /* usually by shrink_result_cost(), or FINDING_COST_NOT_SHRUNK */
    sim_text text, message;
    sim_text story;   /* the text with its title and sections, or empty */
    sim_text library; /* as in search_verdict */
    char modes[SIM_MODES_BYTES];
    search_crash_site site;
    search_guilty_step guilty;
    search_reason_proof reason;
    bool is_scripted; /* as in search_verdict */
    finding_seeds seeds;
    shown_step step;   /* of a difference, in the run of `story` */
    bool is_from_file; /* it is a file of --known, and no run of a seed */
    bool is_earlier;   /* it is its finding's `earlier` file, so no run needs to be shrunk */
    bool taken;        /* a worker has begun to shrink it, and was not paused */
    bool shrunk;       /* and has finished */
    bool at_limit;     /* or has given up, because its effort is spent */
    bool out_of_time;  /* or has used up its time (time_budget.h), perhaps with `at_limit` */
    bool was_paused;   /* its finding had used up its turn (campaign.c) */
    bool isolate;      /* it can kill its process, so each trial needs a new one */
    sim_text original, original_message; /* before it was shrunk */
    /* Of a failure in a comparison: */
    cross_check check;
    bool is_check_taken; /* a worker has begun that */
    bool is_shared; /* in a mixed search: the old build alone has the cause with this seed */
} finding_example;

typedef struct finding {
    sim_text cause, title;
    sim_text path;       /* its scenario file; empty until that is chosen or written */
    sim_text usual_path; /* `path` before the first write, which may have gone beside it */
    bool known;          /* the file is one of --known */
    bool is_hang;        /* a call of the engine did not return; a merge does not know this */
    sim_text surprise;   /* a file of --known that records another cause and has this one */
    uint64_t runs;       /* that failed with this cause */
    uint64_t first_rank; /* the lowest of them, even if it is no example */
    search_grade grade;  /* the gravest of them; the examples of a new finding all have it */
    known_excess excess; /* it tells this finding from the known one with the same cause */
    uint64_t rules;      /* that its examined runs break; see known_examines() */
    sim_text modes;      /* that were on in every failure; `at` is NULL before the first */
    sim_us shrinking_us; /* of all tasks that have ended */
    finding_earlier earlier;
    uint32_t examples_n, examples_max;
    finding_example
        examples[FINDING_EXAMPLES_MAX]; /* by ascending rank, the shared ones last */

    /* What a comparison has seen. */
    build_side side;      /* of a failure: the build that has it */
    uint64_t lone_runs;   /* of the new build's failure: those that count for no difference */
    uint64_t shared_runs; /* of that failure: the old build has this cause with that seed too */
    uint64_t outlived_runs; /* the old build has failed earlier in these, with another cause */
    bool is_rule_trial; /* it only tries whether the rule of its excess is new; cause_class.h */
    /* Of the new build's failure: the lowest seed that is not shared and, except in a rule
     * trial, not outlived; or UINT64_MAX. */
    uint64_t own_seed;
    uint64_t showing_runs;    /* of a difference: those in which a build fails in that step */
    files_list shows[BUILDS]; /* the causes of these failures */
    /* In a mixed search: for each kind, the file of --known that would hide it, or empty. */
    sim_text known_as[MIXED_KINDS];
    /* What cause_class_conclude() has made of that. */
    finding_class class;
    bool only_shows_cause; /* a difference that is nothing but an introduced or a fixed cause */
    uint64_t runs_on[BUILDS];
    bool is_more_often; /* than on the old build: a second bug may have this cause */
    sim_text
        old_failure; /* in a mixed search: the most similar one of the old build, or empty */
} finding;

typedef struct finding_list {
    finding *at;
    size_t n, capacity;
    bool is_mixed; /* they are from `fuzz --mixed` */
    bool is_shard; /* a merge will add those of other seeds */
} finding_list;

/* Returns the finding of that cause, which is added if necessary.  Adding moves the others.
 * It is for one of two builds, and may stand beside a known cause.  A single build is the new
 * one. */
finding *findings_add_on(finding_list *list, const char *cause, const char *title,
                         build_side side, known_excess excess);
/* NULL if there is none.  The second one finds no finding that has an excess. */
finding *findings_find_with(const finding_list *list, const char *cause, build_side side,
                            known_excess excess);
finding *findings_find(const finding_list *list, const char *cause, build_side side);
/* The last finding takes its place. */
void findings_remove(finding_list *list, size_t at);
void findings_free(finding_list *list);

bool finding_is_not_repeatable(const finding *f);
bool finding_is_better(const finding *f);
bool finding_is_measured(const finding *f); /* worse or better */
/* Whether its class is that of a failure in a comparison. */
bool finding_is_compared_cause(const finding *f);
/* A cause that both builds have keeps that name, even if it is known. */
bool finding_is_listed_as_known(const finding *f);
/* It is known, or in a mixed search it will be if its class turns out so. */
bool finding_may_be_known(const finding *f);

/* Call this for each failure, with the modes that were on in it. */
void finding_note_modes(finding *f, const char *modes);
/* Returns a new array of the modes that it needs, or NULL.  It needs a mode if that was on in
 * every failure, and the shrinker has seen that the best example does not fail so without it.
 */
struct json_t *finding_modes_as_json(const finding *f);

/* Appends a line for each that it has: those modes, its grade, its excess and its surprise. */
void finding_describe(const finding *f, sim_text *out);
/* Adds its grade and its excess to an object. */
void finding_add_gravity_to_json(const finding *f, struct json_t *object);

/* Returns NULL if the finding has this rank already, enough lower ones, or a graver grade. */
finding_example *finding_add_example(finding *f, uint64_t rank, const char *text,
                                     const search_verdict *verdict);
/* The same for a run that may be shared. */
finding_example *finding_add_shared_example(finding *f, uint64_t rank, bool is_shared,
                                            const char *text, const search_verdict *verdict);
/* Drops all but the first `n` examples. */
void finding_keep_examples(finding *f, uint32_t n);
/* Leaves only the first example, as it was before any shrinking. */
void finding_keep_first_run(finding *f);
/* Gives an example a shorter text, without a story. */
void finding_improve(finding_example *e, const char *text, const search_verdict *verdict);
/* `story` may be NULL. */
void finding_set_story(finding_example *e, const char *story);
/* The guilty step of an example, or NULL if none is known. */
struct json_t *finding_guilty_step_as_json(const finding_example *e);
struct json_t *finding_seeds_as_json(const finding_example *e);
/* After a few examples have given a short text, further ones rarely give a shorter one.  Only
 * earlier examples decide this, so the result does not depend on jobs or shards. */
bool finding_needs_example(const finding *f, uint32_t position);
/* Returns the cheapest needed example.  The finding must have one. */
const finding_example *finding_best_example(const finding *f);
/* Appends "FOLDER/election_safety-1a2b3c.scenario".  A cause always has the same name. */
void finding_put_usual_path(const finding *f, const char *folder, sim_text *out);
/* Writes the best example, with its message, its library, `remarks` and the record of its cause
 * as comments.  It supersedes the file f->path, if that is set.  It may change f->path.  It
 * replaces no file of `kept`, which may be NULL. Returns an exit code, and has reported any
 * problem. */
[[nodiscard]] int finding_write(finding *f, const char *folder, const char *remarks,
                                const scenario_settings *settings, const files_list *kept);
/* After the last write: says so if the file went beside another one. */
void finding_explain_path(const finding *f, const files_list *kept);

#endif
