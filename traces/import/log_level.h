/* log_level.h - the level of a log line, in the spellings of the common loggers. */
#ifndef TRACES_IMPORT_LOG_LEVEL_H
#define TRACES_IMPORT_LOG_LEVEL_H
#include "traces/import/log_pattern.h"

typedef enum log_level {
    LOG_LEVEL_NONE,
    LOG_LEVEL_INFO, /* or finer */
    LOG_LEVEL_WARNING,
    LOG_LEVEL_ERROR,
    LOG_LEVEL_FATAL,
} log_level;

/* The first level near the start of a line, such as "[WARN]", "<Error>", "C |" or "E0301". */
log_level log_level_in(log_span line);
/* The level that a field of a JSON record names. */
log_level log_level_named(log_span word);

static inline bool log_is_digit(char c)
{
    return (unsigned)(c - '0') < 10;
}

#endif
