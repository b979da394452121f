/* shell.h - words of a command that the user can paste into a POSIX shell. */
#ifndef SIM_BASE_SHELL_H
#define SIM_BASE_SHELL_H
#include "sim/base/text.h"

/* Appends the text as one word, quoted only if necessary. The result is printable UTF-8 on one
 * line, so it passes unchanged through the filters of terminal output. */
void sim_shell_word(const char *word, sim_text *out);

#endif
