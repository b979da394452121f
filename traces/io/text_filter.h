/* text_filter.h - changes a text on its way into an output, for example to remove paths. */
#ifndef TRACES_IO_TEXT_FILTER_H
#define TRACES_IO_TEXT_FILTER_H
#include "sim/base/text.h"

typedef struct trace_text_filter {
    void (*put)(const void *self, const char *text, sim_text *out); /* appends the result */
    const void *self;
} trace_text_filter;

#endif
