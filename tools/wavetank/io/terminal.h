/* terminal.h - the terminal as a screen that is drawn whole and keys that come one by one.
 *
 * Always true: the terminal and its mouse are as they were when the program ends, whether by
 * terminal_close(), exit(), a signal or a failed assertion, and while it is stopped (ctrl-Z). */
#ifndef TOOLS_IO_TERMINAL_H
#define TOOLS_IO_TERMINAL_H
#include "sim/base/text.h"
#include <stdbool.h>

enum terminal_key { /* other keys are their byte */
                    KEY_UP = 256,
                    KEY_DOWN,
                    KEY_LEFT,
                    KEY_RIGHT,
                    KEY_PAGE_UP,
                    KEY_PAGE_DOWN,
                    KEY_HOME,
                    KEY_END,
                    KEY_DELETE,
                    KEY_WHEEL_UP,
                    KEY_WHEEL_DOWN,
                    KEY_CLICK, /* see terminal_click() */
                    KEY_OTHER, /* an escape sequence without a meaning here */
                    KEY_ESCAPE,
                    KEY_RESIZED, /* draw again */
                    KEY_CLOSED, /* nothing more will come: end of input, SIGINT, SIGTERM, SIGHUP
                                 */
};

/* Whether it says that it knows no escape sequences, as in an editor's window. */
bool terminal_is_dumb(void);
/* Whether the locale says that it shows UTF-8. */
bool terminal_has_unicode(void);
/* False: standard input and output are no terminal, or a dumb one. */
bool terminal_open(void);
void terminal_close(void);
void terminal_size(int *rows, int *columns);
/* Replaces the screen by these lines, each cut at the last column with a "…"; colour sequences
 * take no room. */
void terminal_draw(const sim_text *lines);
/* Empties the line that the cursor is on, after what was printed. */
void terminal_clear_line(void);
int terminal_key(void);
/* Where the last KEY_CLICK was.  Both count from 0. */
void terminal_click(int *row, int *column);

/* Lends the bottom row to a line editor, and takes it back. */
void terminal_begin_line(void);
void terminal_end_line(void);
/* Replaces the row above the bottom row. The cursor stays. */
void terminal_show_above(const char *text);
/* While this is on, Ctrl-C does not close the terminal. It sets cmd_interrupted and counts as
 * Escape. */
void terminal_interrupt_cancels(bool cancels);

/* The bytes of a line that fit into so many columns; sequences take no room. */
size_t terminal_fitting(const char *line, size_t len, int columns);

#endif
