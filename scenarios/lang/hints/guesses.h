/* guesses.h - the words under which people look for a command, a condition or an option.
 *
 * They are no second spelling.  A scenario with one is refused, and the hint shows the line to
 * write (mending.h).  `wavetank help` and the editor's completion find the same words.  A row
 * lists them like this:
 *
 *     .guesses = LANG_GUESSES({"wipe erase crash+wiped", "restart {n1} *wiped*", "crash it
 * first"})
 *
 * A word is compared without its case, `-` and `_`, and also matches two words: `step-down` is
 * `stepDown` and `step down`.  `crash+wiped` is a line that begins with the one and has the
 * other.
 *
 * The line is an example.  Each part in braces gives way to the author's words of the same
 * sort: nodes, a duration, a ratio, a number, a switch or a text.  `{}` takes nodes if there
 * are any, and `{...n1}` takes all that is left.  The words between stars can replace a guessed
 * word in the middle of a line. */
#ifndef SCENARIOS_LANG_HINTS_GUESSES_H
#define SCENARIOS_LANG_HINTS_GUESSES_H
#include "scenarios/lang/scenario.h"

typedef struct lang_guess {
    const char *words;
    const char *line;
    const char *note; /* what else the author must know, or NULL */
} lang_guess;

#define LANG_GUESSES(...) ((const lang_guess[]){__VA_ARGS__, {0}})

/* Zero stands before the first guess of the commands.  Those of the conditions follow. */
typedef struct lang_guess_cursor {
    const lang_guess *guess;
    const scenario_command_info *row;
    bool is_condition;
    uint32_t next_row;
} lang_guess_cursor;

bool lang_next_guess(lang_guess_cursor *cursor);
/* Whether the words, with blanks between them, have `first`, or else the two joined. */
bool lang_lists_word(const char *words, const char *first, const char *second);
/* Whether they have `first+other`. */
bool lang_lists_pair(const char *words, const char *first, const char *other);
bool lang_is_same_word(const char *a, size_t a_len, const char *b);
/* The words between the stars; NULL if there are none. */
const char *lang_starred_words(const lang_guess *guess, size_t *len);
/* Appends the line with its examples, and without braces and stars. */
void lang_write_example(const lang_guess *guess, sim_text *out);

#endif
