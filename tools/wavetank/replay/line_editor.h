/* line_editor.h - reads a line at the bottom of the open terminal, with libedit's editing,
 * history and completion. */
#ifndef TOOLS_REPLAY_LINE_EDITOR_H
#define TOOLS_REPLAY_LINE_EDITOR_H
#include "sim/base/text.h"

/* Appends each word that can follow the start of a line, with a newline after it. */
typedef void line_editor_words_fn(void *self, const char *start, sim_text *out);

typedef struct line_editor {
    line_editor_words_fn *words; /* NULL: nothing is completed */
    void *self;
    sim_text prompt;
    struct editline *libedit; /* like history: created for the first line */
    struct history *history;
} line_editor;

/* False: the user pressed Escape or Ctrl-C. */
[[nodiscard]] bool line_editor_read(line_editor *editor, const char *question, sim_text *line);
/* Call it before terminal_close(). */
void line_editor_free(line_editor *editor);

#endif
