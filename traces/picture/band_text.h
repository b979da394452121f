/* band_text.h - what the moments across all columns say: folds, links, notes and failures. */
#ifndef TRACES_PICTURE_BAND_TEXT_H
#define TRACES_PICTURE_BAND_TEXT_H
#include "traces/picture/excerpt.h"

/* Fills m->text. */
void band_add_text(excerpt *s, moment *m);

enum { OPERATIONS_MAX = 5 };

typedef struct operation {
    const trace_event *request, *response; /* response NULL: still open at the violation */
} operation;

/* The operations of a MOMENT_CLIENTS, oldest first, as its text lists them after the heading:
 * the stale read, the write that it missed, and the latest others. Returns their number. */
int32_t operations_find(const excerpt *s, operation *out);

#endif
