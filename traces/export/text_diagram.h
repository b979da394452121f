/* text_diagram.h - the sequence diagrams of a trace as plain text, for terminals and comments.
 *
 * It has no color, no control character and no blank at the end of a line. */
#ifndef TRACES_EXPORT_TEXT_DIAGRAM_H
#define TRACES_EXPORT_TEXT_DIAGRAM_H
#include "traces/picture/picture.h"

enum {
    TEXT_DIAGRAM_COLUMNS = 80,
    TEXT_DIAGRAM_COLUMNS_MIN = 40,
    TEXT_DIAGRAM_COLUMNS_MAX = 1000
};

typedef struct text_diagram_format { /* zero-initialized: the usual */
    uint32_t columns;                /* only very many lifelines make a line longer */
    bool ascii;
} text_diagram_format;

/* Appends each section that the options select, as trace_export_mermaid_with() does. */
void trace_put_text_diagrams(const trace *t, const trace_picture_options *options,
                             text_diagram_format format, sim_text *out);

#endif
