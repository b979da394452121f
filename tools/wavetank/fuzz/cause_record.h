/* cause_record.h - the comment in which a scenario file records its cause, for --known.
 *
 *     # Cause for --known: Election Safety, after a restart: voted for in term; voted for in
 * term # Cause for --known: engine failure: at log.go:324 out of range [in commitTo, input 57]
 *     # Cause for --known while this passes: no progress: elections fail again and again
 *
 * Searches and `shrink` write the first two forms.  The third is for a scenario that a person
 * has written to expect the faulty behavior.  A file may have several records, on any lines.
 * They are comments, so every release can run the file.
 *
 * One bug can break several rules, of which its shrunk file shows only some.  A search lists
 * the others that it has seen with the cause:
 *
 *     # Further rules for --known: committed_is_applied request_shows_the_commit */
#ifndef TOOLS_FUZZ_CAUSE_RECORD_H
#define TOOLS_FUZZ_CAUSE_RECORD_H
#include "scenarios/search/verdict.h"

typedef struct cause_record {
    char cause[SEARCH_CAUSE_BYTES];
    search_crash_site site;
    bool while_passing;
} cause_record;

/* Appends the comment for a failure, without a newline. */
void cause_record_write(const char *cause, const search_crash_site *site, sim_text *out);
/* Reads the next record of a file's decoded text, and moves *text behind it.  Returns false if
 * there is no further one. */
bool cause_record_next(const char **text, cause_record *out);
/* Appends the names of a set of rules, with blanks between them. */
void cause_record_put_rules(uint64_t rules, sim_text *out);
/* Reads such names, up to the end of the line.  A name that is no rule adds nothing. */
uint64_t cause_record_parse_rules(const char *names);
/* Appends the comment for further rules, with its newline, unless the set is empty. */
void cause_record_write_rules(uint64_t rules, sim_text *out);
/* Appends the comment for the rule of the file's own guilty step, unless the name is empty. */
void cause_record_write_guilty_rule(const char *name, sim_text *out);
/* Returns the bit of that rule in a file's decoded text, or 0. */
uint64_t cause_record_read_guilty_rule(const char *text);
/* Returns the rules of all such comments in a file's decoded text. */
uint64_t cause_record_read_named_rules(const char *text);
/* The same, but a file without a guilty rule has all rules of the thesis, because releases up
 * to 0.10.0 did not list those of their bug. */
uint64_t cause_record_read_rules(const char *text);
/* The same for the grade that the user has accepted.  An outage is the gravest, and needs no
 * line.  Without a line, the result is GRADE_NONE, and an unknown word is the mildest grade. */
void cause_record_write_grade(search_grade grade, sim_text *out);
search_grade cause_record_read_grade(const char *text);
/* Whether the record has this cause, or its symptom without the step.  Editors remove blanks at
 * the end of a line, and earlier releases had other words (sim/base/former_wording.h). */
bool cause_record_has(const cause_record *record, const char *cause);
/* Whether an earlier release gave the failure this cause, which now stands for several. */
bool cause_record_is_split(const cause_record *record, const search_verdict *failure);
/* Whether a failure has the recorded cause.  This is for a run of the record's own file, and
 * allows for a crash whose line in the library has moved. */
bool cause_record_matches(const cause_record *record, const search_verdict *failure);
/* Whether a comparison of events gives this cause or title.  A drill can also give others. */
bool cause_is_difference(const char *cause);

#endif
