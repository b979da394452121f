/* edits.h - changes single lines of a scenario's files, and parses the result.
 *
 *     const scenario_edit edit = {.op = SCENARIO_INSERT, .at = {0, 6}, .text = "settle"};
 *     scenario *changed = scenario_edited(s, &edit, 1, scenario_config(s)->engine);
 *
 * An edit changes the text as its author would, and not the list of steps.  So an edit inside a
 * loop or a definition applies to every round and every call, and the author gets the same run
 * from the same edit.  No file is read again: a scenario has the texts of its includes. */
#ifndef SCENARIOS_LANG_EDITS_H
#define SCENARIOS_LANG_EDITS_H
#include "scenarios/lang/scenario.h"

enum { SCENARIO_EDIT_BYTES = 200, SCENARIO_ORIGINS_MAX = 16 };

typedef struct scenario_place {
    uint32_t file; /* an index of scenario_files() */
    uint32_t line; /* from 1; 0: no place */
} scenario_place;

static inline bool scenario_same_place(scenario_place a, scenario_place b)
{
    return a.file == b.file && a.line == b.line;
}

/* ---- the lines of a scenario ------------------------------------------------------------- */

typedef enum scenario_role {
    SCENARIO_ROLE_OTHER,
    SCENARIO_ROLE_FAULT,  /* or an administrative command, such as `remove` */
    SCENARIO_ROLE_REPAIR, /* it is impossible without its fault, as `restart` is */
    SCENARIO_ROLE_REMARK, /* note, show */
    SCENARIO_ROLE_EXPECT,
} scenario_role;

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
/* Moves *at to the next line that has words, in any file.  Begin with zero.  False: there is
 * none. */
bool scenario_next_place(const scenario *s, scenario_place *at);
/* The first word of that line as it is written: a command, or the name of a definition. */
const char *scenario_first_word(const scenario *s, scenario_place at);

typedef enum scenario_setting {
    SCENARIO_SETS_OTHER,
    SCENARIO_SETS_OPTION, /* with `option` or `with`, for the cluster or for some nodes */
    SCENARIO_SETS_MODES,  /* the option of that name, which belongs to one library */
    SCENARIO_SETS_ENGINE,
    SCENARIO_SETS_BUG,
} scenario_setting;

scenario_setting scenario_setting_at(const scenario *s, scenario_place at);
/* Whether the line sets this option for the whole cluster. */
bool scenario_sets_option(const scenario *s, scenario_place at, const char *name);
/* Appends the line as it is written, without its indentation and its comment.  A line with a
 * long text ends with "…" after its first row, and the result is then false. */
bool scenario_write_line(const scenario *s, scenario_place at, sim_text *out);
/* Each of these appends a variant of the line, or returns false if it has none.  The first is
 * for `advance` and `await`, the second for `expect`, and the third for `restart … wiped`. */
bool scenario_write_with_duration(const scenario *s, scenario_place at, sim_us us,
                                  sim_text *out);
bool scenario_write_as_await(const scenario *s, scenario_place at, sim_us us, sim_text *out);
bool scenario_write_without_wiping(const scenario *s, scenario_place at, sim_text *out);

/* ---- edits ------------------------------------------------------------------------------- */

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
/* Where a line is after the edits.  Only insertions move lines. */
scenario_place scenario_place_after(scenario_place at, const scenario_edit *edits, size_t n);

#endif
