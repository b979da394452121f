/* editor.h - the parsed lines of a scenario, and their changes.
 *
 * The shrinker, the stories of findings and the reruns all edit scenarios through this file.
 * It tells them each line's role and parts (roles.h), and writes lines with a part replaced:
 *
 *     scenario_editor e = {0};
 *     scenario_editor_read(&e, "cluster 3\ncrash n3\nrestart n3 wiped\n");
 *     const scenario_part *part = scenario_find_part(&e.lines[2], SCENARIO_PART_OPTIONAL);
 *     scenario_write_variant(&e.lines[2], part->first, part->end, "", &out);    // restart n3
 *     scenario_editor_free(&e);
 *
 * An edit changes the text as its author would, and not the list of steps.  So an edit inside a
 * loop or a definition applies to every round and every call, and the author gets the same run
 * from the same edit.  No file is read again: a scenario has the texts of its includes. */
#ifndef SCENARIOS_LANG_EDITOR_H
#define SCENARIOS_LANG_EDITOR_H
#include "scenarios/lang/roles.h"

enum { SCENARIO_EDIT_BYTES = 200, SCENARIO_ORIGINS_MAX = 16 };

typedef struct scenario_place {
    uint32_t file; /* an index of scenario_files() */
    uint32_t line; /* from 1; 0: no place */
} scenario_place;

static inline bool scenario_same_place(scenario_place a, scenario_place b)
{
    return a.file == b.file && a.line == b.line;
}

/* ---- editor.c: lines --------------------------------------------------------------------- */

typedef struct scenario_span {
    const char *at;
    size_t len;
} scenario_span;

/* A line of a file.  Blank lines, comments and the later rows of a long text have no words. */
typedef struct scenario_parsed_line {
    scenario_place place;
    scenario_span row; /* with its indentation, its comment and its newline */
    scenario_head head;
    uint32_t depth; /* the blocks that are open after it */
    uint32_t words_n, parts_n;
    const scenario_part *parts; /* after a mistake in the line, those before it */
    const struct lang_line *lexed;
} scenario_parsed_line;

typedef struct scenario_editor { /* zero is empty; it owns a copy of the texts */
    const char *text;            /* of the scenario's own file */
    scenario_parsed_line *lines; /* of all files in their order, and then one without words */
    size_t n;
    size_t setup_n; /* the title and the set-up lines with which the text begins */
    scenario *parsed;
} scenario_editor;

/* Both replace the editor's content.  The text has no includes, and may have mistakes. */
void scenario_editor_read(scenario_editor *e, const char *text);
void scenario_editor_open(scenario_editor *e, const scenario *s);
void scenario_editor_free(scenario_editor *e);
const scenario_parsed_line *scenario_editor_line(const scenario_editor *e, scenario_place at);

static inline bool scenario_is_setup(scenario_head head)
{
    return head.classes & SCENARIO_SETS_UP || head.role == SCENARIO_ROLE_TITLE;
}

static inline bool scenario_stops_thread(scenario_head head)
{
    return head.classes & SCENARIO_STEERS_THREADS && head.role == SCENARIO_ROLE_FAULT;
}

bool scenario_has_role(const scenario_editor *e, scenario_role role);
/* The first line with one of the classes, or NULL. */
const scenario_parsed_line *scenario_find_class(const scenario_editor *e, uint32_t classes);

/* The outermost or last part of this kind, or NULL. */
const scenario_part *scenario_find_part(const scenario_parsed_line *line,
                                        scenario_part_kind kind);
/* The first part of this kind that shares a word with `part`, or NULL. */
const scenario_part *scenario_find_overlap(const scenario_parsed_line *line,
                                           scenario_part_kind kind, const scenario_part *part);
/* The words from `first` up to `end`, as they are written. */
scenario_span scenario_words(const scenario_parsed_line *line, uint32_t first, uint32_t end);

/* Appends the rows from `from` up to `to`, which are in the scenario's own file. */
void scenario_copy_rows(const scenario_editor *e, size_t from, size_t to, sim_text *out);
/* Appends the line's words, with `text` in the place of those from `first` up to `end`.  It
 * leaves out the indentation, the comment and the newline. */
void scenario_write_variant(const scenario_parsed_line *line, uint32_t first, uint32_t end,
                            const char *text, sim_text *out);
/* Appends the whole of the scenario's own file, with that variant in the place of the line. */
void scenario_write_with_variant(const scenario_editor *e, const scenario_parsed_line *line,
                                 uint32_t first, uint32_t end, const char *text, sim_text *out);
/* Appends the row for a cluster without node n`gone`, in which the later nodes move down.  A
 * list of several nodes loses the name, and any other line that has it is left out. */
void scenario_write_without_node(const scenario_parsed_line *line, uint32_t gone,
                                 sim_text *out);

/* ---- editor.c: steps --------------------------------------------------------------------- */

/* Where a step is written. */
typedef struct scenario_origin {
    scenario_role role;
    uint32_t event_line; /* the line that its events name */
    /* Its own line, and then outward each call and each `for` that leads to it, and each
     * `repeat` that begins with one of these. */
    struct {
        scenario_place at;
        bool is_call;
    } lines[SCENARIO_ORIGINS_MAX];
    uint32_t n;
} scenario_origin;

void scenario_origin_of(const scenario *s, size_t step, scenario_origin *out);
bool scenario_origin_has(const scenario_origin *origin, scenario_place place);
/* The node that this word of the step names, with variables put in; 0: it is no node's name. */
sim_id scenario_step_node(const scenario *s, size_t step, uint32_t word);

/* One of the lines that undo a step, according to its row. */
typedef struct scenario_undo {
    char text[SCENARIO_EDIT_BYTES];       /* "restart n2" */
    char as_written[SCENARIO_EDIT_BYTES]; /* "restart $n", for the step's own block */
    bool is_wide;                         /* it undoes all such faults: "restart all" */
    bool has_selector; /* such as `leader`, which may mean another node by then */
} scenario_undo;

enum { SCENARIO_UNDOS_MAX = 3 };

/* `line` is that of the step.  Returns the number of lines. */
uint32_t scenario_undos_of(const scenario *s, size_t step, const scenario_parsed_line *line,
                           scenario_undo out[SCENARIO_UNDOS_MAX]);

/* ---- edits.c: changed scenarios ---------------------------------------------------------- */

typedef enum scenario_edit_op {
    SCENARIO_REMOVE,
    SCENARIO_REPLACE,
    SCENARIO_INSERT, /* before the line */
} scenario_edit_op;

typedef struct scenario_edit { /* plain data */
    scenario_edit_op op;
    scenario_place at;              /* a line that has words */
    char text[SCENARIO_EDIT_BYTES]; /* one line, without a newline */
} scenario_edit;

/* Parses the same combination of the edited texts, for `engine` unless a line names another.
 * Returns NULL if they have a mistake.  The caller frees the result. */
scenario *scenario_edited(const scenario *s, const scenario_edit *edits, size_t n,
                          const sim_engine *engine);
/* The same, but it is parsed and judged like a file that the user has edited. */
scenario *scenario_edited_strictly(const scenario *s, const scenario_edit *edits, size_t n,
                                   const sim_engine *engine);
/* An edited scenario asks about some line.  After this, a lost write at its end fails it too.
 */
void scenario_judge_lost_writes(scenario *edited);
/* After this, it skips impossible commands, as if it had the line `tolerant`. */
void scenario_make_tolerant(scenario *edited);
/* Where a line is after the edits.  Only insertions move lines. */
scenario_place scenario_place_after(scenario_place at, const scenario_edit *edits, size_t n);

#endif
