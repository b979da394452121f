/* outline.h - where things stand in a scenario's text, for editors and annotations.
 *
 * An outline needs only the lexer, so any text has one, however many mistakes it has.  Lines
 * and columns count from 1, columns in code points, as in diagnostics.
 *
 *     scenario_outline outline;
 *     scenario_outline_read(text, len, &outline);
 *     const char *word = scenario_word_at(&outline, line, column, &place);
 *     scenario_outline_free(&outline); */
#ifndef SCENARIOS_LANG_OUTLINE_H
#define SCENARIOS_LANG_OUTLINE_H
#include "scenarios/lang/scenario.h"

typedef struct scenario_word {
    const char *text; /* without quotes and escapes */
    uint32_t column, width;
    bool quoted;
} scenario_word;

/* A line that has words.  A long text makes it span several lines of the file. */
typedef struct scenario_line {
    uint32_t number, last_number;
    uint32_t top;      /* the line that opens its outermost block, or its own number */
    const char *start; /* of its first line */
    const char *words_end;
    const char *comment; /* the # of its comment, or `end` */
    const char *end;     /* of its last line, before any "\r\n" */
    const scenario_word *words;
    uint32_t words_n;
} scenario_line;

typedef struct scenario_outline {
    scenario_line *lines;
    size_t lines_n;
    sim_arena arena;
} scenario_outline;

/* The text must outlive the outline. */
void scenario_outline_read(const char *text, size_t len, scenario_outline *out);
void scenario_outline_free(scenario_outline *outline);
/* The line that covers this line of the file; NULL for a blank line or a comment. */
const scenario_line *scenario_line_at(const scenario_outline *outline, uint32_t number);
/* The word that has this column; NULL if there is none. */
const scenario_word *scenario_word_at(const scenario_line *line, uint32_t column);
/* The title if the line begins a section, else NULL. */
const char *scenario_line_section(const scenario_line *line);
/* The path as it is written if the line includes a file, else NULL. */
const char *scenario_line_include(const scenario_line *line);
/* The name that the line gives with `let`, `define` or `as`, else NULL. */
const char *scenario_line_new_name(const scenario_line *line);
/* Whether the text is meant to be included: it has definitions, and nothing that acts. */
bool scenario_has_only_definitions(const scenario_outline *outline);
/* Appends a text that includes the file and accepts any name for a node.  Parsing it finds the
 * mistakes of that file; those of the text itself mean nothing. */
void scenario_write_includer(const char *path, sim_text *out);

/* If this mistake of the scenario is only that its engine is not loaded, the engine's name;
 * else NULL. */
const char *scenario_missing_engine(const scenario *s, const scenario_diagnostic *mistake);

/* ---- the lines of a parsed scenario's steps ---------------------------------------------- */

typedef enum scenario_first_event {
    SCENARIO_EMITS_COMMAND,
    SCENARIO_EMITS_EXPECT,
    SCENARIO_EMITS_NOTE,
} scenario_first_event;

/* Zero-initialized, it stands before the first step. */
typedef struct scenario_step_cursor {
    uint32_t line; /* that the step's events have */
    uint32_t top;  /* the line outside all blocks that leads to the step */
    scenario_first_event emits;
    size_t next_step, top_index;
} scenario_step_cursor;

/* Moves to the next step that has an event.  False: there is none. */
bool scenario_next_step(const scenario *s, scenario_step_cursor *cursor);
/* If a call on this line of the scenario leads to the cursor's step, the number of steps that
 * the call runs; else 0. */
size_t scenario_call_steps(const scenario *s, const scenario_step_cursor *cursor,
                           uint32_t line);
/* For a line that opens a loop, the first line inside that does not; else the line itself. */
uint32_t scenario_skip_loop_heads(const scenario *s, uint32_t line);
/* The line of `preset elected`, if it stands outside all blocks; else 0. */
uint32_t scenario_elected_line(const scenario *s);

/* ---- completion.c ------------------------------------------------------------------------ */

/* Reports the names that the scenario gives, as far as its mistakes allow.  The kinds are
 * "node", which includes the names of `let`, "request", "backup", "load", "client" and
 * "definition". */
void scenario_own_names(const scenario *s, scenario_name_fn *fn, void *self);

/* What may stand at a place.  The texts are valid only during the call that reports it. */
typedef struct scenario_candidate {
    /* One of scenario_names() or scenario_own_names(), or "feature"; with a keyword, "keyword"
     * or "field". */
    const char *kind;
    const char *keyword; /* NULL: every name of that kind */
    const char *topic;   /* of a keyword: the word whose help explains it here */
} scenario_candidate;

typedef struct scenario_completer {
    void (*offer)(void *self, const scenario_candidate *candidate); /* possibly several times */
    bool (*is_own)(void *self, const char *kind, const char *name); /* scenario_own_names() */
    void *self;
} scenario_completer;

/* Offers what the forms of the line's command allow after the words before this column. */
void scenario_complete(const scenario_outline *outline, uint32_t number, uint32_t column,
                       const scenario_completer *completer);
/* Whether it is an arrow or a bar, which needs no blank before the next word. */
bool scenario_word_is_symbol(const scenario_word *word);
/* Reports the lowercase words of a row's forms that follow its name. */
void scenario_keywords(const char *forms, scenario_name_fn *fn, void *self);

/* ---- help.c ------------------------------------------------------------------------------ */

/* Appends the summary with which the word's help begins.  Returns the name of its topic, which
 * may be another word: "link" for `loss`.  NULL: the word has no help. */
const char *scenario_help_summary(const char *word, sim_text *out);

/* A word under which people look for something that the language calls otherwise.  The texts
 * are valid only during the call that reports it. */
typedef struct scenario_guess {
    const char *word;    /* "wipe" */
    const char *topic;   /* the command, condition or option: "restart" */
    const char *line;    /* "restart n1 wiped" */
    const char *instead; /* in the middle of a line: "wiped"; or "" */
    bool begins_line;    /* people also write it in the place of a command */
} scenario_guess;

typedef void scenario_guess_fn(void *self, const scenario_guess *guess);
void scenario_guesses(scenario_guess_fn *fn, void *self);
bool scenario_is_only_guess(const char *word);

/* For a word without help of its own, such as "clock": appends a list of the commands,
 * conditions and options whose summary has it.  False: there is none.  For a keyword of one
 * command, such as "forcing", it appends that command's help. */
bool scenario_help_related(const char *word, sim_text *out);

/* ---- annotation_syntax.c ----------------------------------------------------------------- */

enum { SCENARIO_ANNOTATION_GAP = 4 }; /* blanks before an annotation, at least */

/* The author's own comment on a line: what follows an annotation that an earlier run has
 * written, or else all of the comment.  Returns line->end if there is none.  s may be NULL. */
const char *scenario_own_comment(const scenario *s, const scenario_line *line);

#endif
