/* log_pattern.h - a PCRE2 pattern with a step limit, and the groups of its latest match. */
#ifndef TRACES_IMPORT_LOG_PATTERN_H
#define TRACES_IMPORT_LOG_PATTERN_H
#include "sim/base/text.h"

enum { LOG_PATTERN_STEPS_MAX = 1000000 };

typedef struct log_span { /* borrowed text */
    const char *at;
    size_t len;
} log_span;

typedef struct log_pattern log_pattern;
typedef struct log_pattern_error {
    size_t offset;
    char text[160];
} log_pattern_error;

typedef enum log_outcome { LOG_NO_MATCH, LOG_MATCH, LOG_TOO_EXPENSIVE } log_outcome;

/* Returns NULL with *error for a bad pattern. Without `error`, the pattern must be valid. */
log_pattern *log_pattern_new(const char *source, log_pattern_error *error);
/* A valid pattern that is compiled at its first use. The source is borrowed, and writes each
 * group as (?<name>…). */
log_pattern *log_pattern_deferred(const char *source);
/* NULL is fine. */
void log_pattern_free(log_pattern *pattern);
/* Searches the text from an offset. The text must outlive the use of the groups. */
log_outcome log_pattern_match(log_pattern *pattern, log_span text, size_t from);
/* All that the latest match covers. */
log_span log_pattern_matched(const log_pattern *pattern);
/* The first group of this name that matched any text; of length 0 if none did. */
log_span log_pattern_group(const log_pattern *pattern, const char *name);
bool log_pattern_has_group(const log_pattern *pattern, const char *name);
/* Sets `out` to a text that every match of a valid pattern contains. It may be empty. */
void log_pattern_literal(const char *source, sim_text *out);

#endif
