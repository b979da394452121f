/* fit.h - prints a report so that it fits the terminal. */
#ifndef TOOLS_IO_FIT_H
#define TOOLS_IO_FIT_H
#include <stdio.h>

/* Prints whole lines. In a terminal, or if $COLUMNS is set, sentences wrap between words, shell
 * commands continue with a backslash, and the table of nodes is split. Otherwise the text is
 * unchanged, so that grep finds whole sentences. */
void fit_print(const char *text, FILE *to);

#endif
