/* known.h - the causes that the files of --known hide, for `fuzz` and `conformance`.
 *
 * A user accepts a finding by keeping its file, and from then on wants to hear only of other
 * bugs.  The obvious way is to run the file and to hide whatever it fails with.  But a new bug
 * that breaks most runs also breaks that file, and would hide itself.  So each file records its
 * cause (cause_record.h), and its run decides what becomes of that:
 *
 *     the run                      what is hidden          what is new
 *     fails as recorded            the recorded causes
 *     fails in another way         the recorded causes     this failure
 *     passes                       see below
 *     fails, and has no record     this failure, with a warning
 *
 * A file that passes hides only its records "while this passes".  Otherwise its bug is fixed.
 * A failed expectation alone hides nothing, and a failure that has an excuse is not new.
 *
 * Even a correct library fails after a bad recovery, with the causes of real bugs.  So a file
 * with a recovery, another loss of durable data or a forged message hides only the failures of
 * runs that have one of these too.  The same holds for a storage error, after which a library
 * may fail in a way that it never should without one.
 *
 * Two bugs can have one cause.  So a file also hides no failure that has an excess over it: one
 * that is graver than the file, or one whose guilty step breaks a rule that no such file
 * breaks. Both come from the file's run, and a file that does not show its cause hides all
 * rules.  A new bug can make that run graver too, so a grade that the file records is the
 * limit.  The further rules that a file lists count as its own, so the findings of a search
 * make the same search pass.  A file that names no guilty rule also hides all rules that are
 * not in Figure 2.  A run that has only an unsafe step is hidden by a file that names its rule,
 * whatever the cause of that file: it is the same bug, before its harm.
 *
 * A record that names only a symptom, or that shares its file with others, can hide other bugs
 * too.  It counts all the same, with a warning.
 *
 * Running and learning are separate steps, because `conformance` runs an engine only in its
 * workers.  The list owns all its texts until known_free(). */
#ifndef TOOLS_FUZZ_KNOWN_H
#define TOOLS_FUZZ_KNOWN_H
#include "scenarios/search/generate/random_run.h"
#include "tools/wavetank/fuzz/cause_record.h"
#include "tools/wavetank/fuzz/mixed_check.h"
#include "tools/wavetank/io/files.h"

typedef struct known_cause {
    cause_record record;
    sim_text path;
    bool is_shown;    /* its file has just failed with it, so a crash has its current line */
    bool needs_fault; /* outside Raft's model, such as a recovery; its file has one */
    bool needs_error; /* of the storage; its file has one */
    /* For the next three, the file's run counts only with `is_shown`. */
    search_grade grade; /* the milder of its run's and its recorded one; GRADE_NONE: no limit */
    uint64_t rules;     /* those that its run breaks, and those of cause_record_read_rules() */
    bool has_guilty_step; /* its run has one */
    uint64_t named_rules; /* of cause_record_read_named_rules() */
    mixed_kind kind;      /* in a mixed search: what its file's failure needs */
} known_cause;

/* What sets a failure apart from the known files of its cause.  Zero: nothing does. */
typedef struct known_excess {
    search_grade above; /* the gravest grade of the files, if the failure is graver */
    uint64_t rule;      /* the bit of a rule that none of them breaks */
} known_excess;

static inline bool known_has_excess(known_excess excess)
{
    return excess.above || excess.rule;
}

/* The first rule of a set, as a bit; 0 if the set is empty. */
static inline uint64_t known_first_rule(uint64_t rules)
{
    return rules & ~(rules - 1);
}

/* A file that fails with another cause than it records. */
typedef struct known_surprise {
    sim_text path;
    sim_text text; /* flat */
    search_verdict verdict;
} known_surprise;

typedef struct known_list {
    known_cause *causes;
    known_surprise *surprises;
    files_list wide; /* the files whose records can hide other bugs */
    bool is_quiet;   /* about those, because the caller reports them */
    size_t causes_n, causes_capacity, surprises_n, surprises_capacity;
} known_list;

/* Appends the scenario files below the folders.  Returns an exit code, and has reported any
 * problem. */
int known_find_files(const char *const *folders, uint32_t folders_n, files_list *out);
/* Runs a file on the engine of sim_engine_used(), with the bugs and the waivers of `space`, and
 * without its `expect violation`.  Of several combinations, the first that does not pass gives
 * the verdict, and `text` is its flat text.
 * If one does not parse, `text` is empty, and the verdict is VERDICT_INVALID, or
 * VERDICT_NOT_APPLICABLE if the engine lacks something. */
void known_run_file(const char *path, const search_space *space, search_judge_fn *judge,
                    sim_text *text, search_verdict *verdict);
/* Whether this is a failure of the file that none of its records names, although it has some.
 */
bool known_is_surprise(const char *path, const search_verdict *verdict);
/* Learns from the result of known_run_file(); `text` may be empty.  It warns if
 * the file has no record, or hides nothing and does not fail as recorded.
 * `engine` is for these warnings: "this engine", or a name. */
void known_learn(known_list *list, const char *path, const char *text,
                 const search_verdict *verdict, const char *engine);
/* Whether a file that has not run yet could turn out to hide this failure. */
bool known_may_hide(const char *path, const search_verdict *failure);
/* Hides the causes that a file records, without a run of it. */
void known_trust(known_list *list, const char *path);
/* Returns the entry that hides this failure, or NULL. */
const known_cause *known_find(const known_list *list, const search_verdict *failure);
/* Like known_find(), among the entries of one kind. */
const known_cause *known_find_of_kind(const known_list *list, const search_verdict *failure,
                                      mixed_kind kind);
known_excess known_excess_of(const known_list *list, const search_verdict *failure);
/* Whether a failing run is played again to find the rules that it breaks.  Every harm is, and
 * every missed goal or unsafe step in the first seeds of a range, unless its file may be an
 * older one. Of the others a sample is, which depends on the seed and the length of its run, so
 * jobs and shards do not affect it.  A failure that is not known is taken if any list would
 * take it, as in a later search. */
bool known_examines(const known_list *list, uint64_t first_seed, uint64_t seed, uint64_t events,
                    const search_verdict *failure);
/* Sets failure->guilty by another run of its text.  False: the engine has failed in that. */
bool known_find_rules(const char *text, const char *const *bugs, search_judge_fn *judge,
                      search_verdict *failure);
/* Appends the cause under which this failure is counted; `known` is from known_find().  A run
 * that is known only for its fault or its error is kept apart from the runs without one. */
void known_put_cause(const known_cause *known, const search_verdict *failure, sim_text *out);
void known_free(known_list *list);

/* Loads a known file.  A search's finding also counts for a later build of another name, and in
 * a merge, which has no engine.  So it loses an `engine` line that names no loaded engine.  In
 * a comparison, any file runs on each build in turn, without its `engine` and `bug` lines. */
struct load;
[[nodiscard]] bool known_load(struct load *file, const char *path);

#endif
