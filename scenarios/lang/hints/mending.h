/* mending.h - from a line with a mistake to the line that its author has meant.
 *
 *     assert n1 is leader      write: expect n1 leader
 *     loss 30%                 write: link all <-> all loss 30%
 *
 * A draft of the line is rewritten step by step, mostly at the place where the parser stops.  A
 * rewriting uses a row's guesses (guesses.h), or undoes a habit from other languages, such as a
 * comma.  A draft becomes a hint only if it parses, and keeps the meaning of the author's line
 * (meanings.c).  If it only parses, the hint is at most the form of its command.  find_hint()
 * decides when the parser's own hint stays.  The scenario is refused either way.
 *
 * A filler is a word that may be dropped, such as `the`.  The line at hand is the one that the
 * parser is reading.  In hints/, `m` is the mender, `d` a draft, and `v` the verdict on it. */
#ifndef SCENARIOS_LANG_HINTS_MENDING_H
#define SCENARIOS_LANG_HINTS_MENDING_H
#include "scenarios/lang/arguments.h"

/* The line at hand has just had the mistakes from this position of p->diags on.  This improves
 * the hint, and keeps this line and later ones from reporting the same mistake again. */
void lang_mend(lang_parser *p, uint32_t first);
/* The line at hand has a mistake, and is not parsed.  Later lines may still use its names. */
void lang_keep_names(lang_parser *p);
/* Whether the text has the form of one of the application's commands. */
bool lang_app_has_command(const sim_app *app, const char *text);

/* ---- what the files of hints/ share ------------------------------------------------------ */

enum { DRAFT_WORDS_MAX = 32 };

typedef struct draft_word {
    lang_token token;
    const char *written; /* if the author has a variable here, such as "$n"; else NULL */
} draft_word;

typedef struct draft {
    draft_word words[DRAFT_WORDS_MAX];
    uint32_t n;
    bool is_too_long;
    const char *note; /* of a guess that it has used */
    /* The reasons to doubt that it is what was meant, such as a word of the author, other than
     * a filler, that it leaves out.  With any, the hint shows at most the form of its
     * command. */
    uint32_t doubts_n;
    uint32_t leading_n;    /* words at the line's start that have led to a guess: 0, 1 or 2 */
    bool is_example;       /* a guess has added a value that the author did not write */
    bool has_similar_name; /* use_similar_name() or draft_change_command() has changed it */
    bool is_uncertain;     /* another rewriting would have been as good */
    uint32_t sign_at;      /* the last rewriting has put a sign there, which must fit; or 0 */
} draft;

/* What the parser says to a draft. */
typedef struct draft_verdict {
    bool is_valid;
    uint32_t at; /* the word of the mistake; draft.n: something is missing at the end */
    const scenario_command_info *command; /* or NULL */
    const char *similar;                  /* a name that is spelled almost like that word */
    bool has_rival;                       /* a second name is as near as that one */
    bool wants_quotes;
} draft_verdict;

typedef struct mender {
    lang_parser *parser;
    sim_arena arena;
    const draft *written; /* the author's line, once drafts are sought */
    uint32_t trials_left; /* each draft_judge() uses one */
    bool has_offered;     /* the hint has the first draft that was found */
    bool is_lenient; /* a draft is valid even if it misleads: see lang_report_misleading() */
    sim_text conversions; /* of draft_converts(): lines "written mended" */
} mender;

/* draft.c */

/* "" for a text in quotes, a variable, or a place beyond the words. */
const char *draft_text(const draft *d, uint32_t at);
/* Whether the word is one of `words`, which have blanks between them. */
bool draft_is(const draft *d, uint32_t at, const char *words);
bool draft_has(const draft *d, const char *words);
bool draft_is_filler(const draft *d, uint32_t at);
bool draft_is_node(const mender *m, const draft *d, uint32_t at);
bool draft_is_duration(const draft *d, uint32_t at);
void draft_add(draft *d, draft_word word);
/* Appends the words of a text that has blanks between them, and may have quotes. */
void draft_add_text(mender *m, draft *d, const char *text, size_t len);
void draft_append(mender *m, draft *d, const char *text);
/* A copy with `text` in the place of n words. */
draft draft_replace(mender *m, const draft *d, uint32_t at, uint32_t n, const char *text);
/* The words from `first` up to `end` as one text in quotes. */
draft_word draft_quote(mender *m, const draft *d, uint32_t first, uint32_t end);
/* The same for all but the first word of the line at hand, with the punctuation that a draft
 * has lost. */
draft_word draft_quote_rest(mender *m);
const char *draft_line(mender *m, const draft *d);
/* Parses it as if it stood in the place of the line at hand, but changes nothing. */
draft_verdict draft_judge(mender *m, const draft *d);
bool draft_takes_condition(const draft_verdict *v);
/* Whether a line of this command, or of an unknown one, could be about the cursor's guess. */
bool draft_has_room_for(const draft_verdict *v, const lang_guess_cursor *c);

/* first_draft.c */

/* The line at hand, with `n1,n2`, `term(n1)>=2` and `5 seconds` in the words of the language.
 */
draft draft_of_line(mender *m);
/* The word with `->` for `→`, and so on.  Pictures print such signs, and people paste them. */
const char *draft_in_ascii(mender *m, const char *word);
/* The unit of the language for one in other words, or NULL. */
const char *draft_unit_of(const char *word);
/* Appends the word, split at its punctuation.  *brackets counts those that are open. */
void draft_add_pieces(mender *m, const char *word, int *brackets, draft *out);

/* habits.c */

/* Each of these makes *out from the draft, or returns false if it has nothing to change.  Some
 * have several results, which `choice` counts from 0. */
typedef bool draft_rule(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                        draft *out);
draft_rule draft_use_sign, draft_drop_filler, draft_name_node, draft_use_variable,
    draft_put_nodes_first, draft_use_equals, draft_add_quotes, draft_add_keyword,
    draft_split_word, draft_end_fault, draft_change_command, draft_put_not_first,
    draft_drop_verb, draft_drop_quotes, draft_compare_logs;

/* loads.c */

/* These make a whole new line from the author's words. */
typedef bool draft_line_rule(mender *m, const draft *d, draft *out);
draft_line_rule draft_stop_load, draft_make_load, draft_make_bound;

/* distances.c */

draft_line_rule draft_make_distance;
bool draft_is_site(const mender *m, const draft *d, uint32_t at);

/* later_lines.c */

/* Returns a better hint for the line at hand, or NULL.  is_plain: it has no odd characters. */
const char *draft_prepare_later_lines(mender *m, const draft *meant, bool is_plain);

/* notes.c */

draft_line_rule draft_make_note;

/* sentences.c */

/* out->leading_n is 2 if the verb and its next word name a command together. */
draft_line_rule draft_make_command;

/* advice.c */

const char *draft_with_advice(mender *m, const draft *meant, const char *hint);

/* certainty.c */

/* Each gives the mistake a correction, if that is certain.  The line is the only one that the
 * hint offers, and the word is the parser's respelling. */
void draft_correct_line(mender *m, const draft *mended, scenario_diagnostic *mistake);
void draft_correct_word(mender *m, const draft_verdict *v, scenario_diagnostic *mistake);

/* directions.c */

typedef struct draft_span {
    uint32_t first, n;
} draft_span;

typedef struct draft_direction {
    draft_span from, to; /* empty if the line leaves that side open */
    bool is_one_way;
} draft_direction;

draft_direction draft_direction_of(const mender *m, const draft *d);
/* The same line with `A -> B`.  False: it names no single direction. */
draft_line_rule draft_with_arrow;

/* forms.c */

/* Appends the forms of the draft's command that are most like it, unless `out` has them. */
void draft_add_forms(mender *m, const draft *d, sim_text *out);
/* Appends what their words in capitals stand for. */
void draft_explain_forms(sim_text *forms);

/* meanings.c */

/* A rule says that the author's word means the same as another: `2` as `n2`, or the rate `20`
 * as the interval `50ms`.  Returns the second. */
const char *draft_converts(mender *m, const char *written, const char *mended);
/* Whether the mended line has a place for every word of the written one, and has the same
 * nodes, sites, amounts and direction. */
bool draft_keeps_meaning(mender *m, const draft *written, const draft *mended);
/* Appends a note if the forms have no place for the nodes or the number of the written line. */
void draft_say_what_is_lost(const mender *m, const draft *written, sim_text *forms);
/* False: even its form would mislead, as that of `crash` does for `stop clock n1`. */
bool draft_keeps_subject(mender *m, const draft *written, const draft *mended);
/* A note if the mended line means something else than the written one, or NULL. */
const char *draft_difference(const mender *m, const draft *written, const draft *mended);

/* examples.c */

/* Replaces a guessed word in the middle of the line. */
draft_rule draft_use_guess;
/* What must lead from the author's line to a guess. */
typedef enum draft_lead {
    DRAFT_LEAD_PAIR, /* two words, as for `add-voter` or `expect+within` */
    DRAFT_LEAD_START /* its first word, or its first two */
} draft_lead;
/* Fills the line of a guess with the author's words.  False: they do not lead to this guess. */
bool draft_fill(mender *m, const draft *d, const lang_guess *guess, draft_lead lead,
                draft *out);
/* It has no place for the author's words, so only its form is shown. */
draft draft_of_example(mender *m, const lang_guess *guess);

#endif
