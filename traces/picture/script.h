/* script.h - lines of the scenario, as a picture quotes them. */
#ifndef TRACES_PICTURE_SCRIPT_H
#define TRACES_PICTURE_SCRIPT_H
#include "traces/picture/words.h"

typedef struct script_line {
    struct script_line *next;
    const trace_event *e;
    uint32_t count;             /* the same line of the file so many times */
    const trace_event *variant; /* the last of these whose words differ from e's, or NULL */
} script_line;

/* A line of the script, with the nodes that a `let` has chosen. */
const char *script_words(sim_arena *a, const trace_event *e);
/* Whether two commands or expectations have the same words. */
bool script_is_same(const trace_event *a, const trace_event *b);
/* With its count, and the first and last of the words that vary: `4× propose n1 as w2 … w5`. */
const char *script_line_words(sim_arena *a, const script_line *line);

/* A command whose effect no moment shows, or shows without its cause. */
bool script_is_setting(const trace_event *e);

#endif
