/* log_echoes.h - recognizes a stamped line that its own file already has, as after
 * `cat a.log a.log`, or where an excerpt was appended. Such a line is an "echo".
 *
 * Two servers can write the same line at the same time. So lines from different hosts are never
 * echoes of each other. Without hosts, a new line that goes back in time may begin the log of
 * another server, and the lines before it are forgotten. log_history.c merges what remains. */
#ifndef TRACES_IMPORT_LOG_ECHOES_H
#define TRACES_IMPORT_LOG_ECHOES_H
#include "traces/import/log_line.h"

typedef struct log_seen_line {
    int64_t latest_us; /* of the lines up to this one, so it never decreases */
    uint64_t hash;
} log_seen_line;

/* Zero-initialized is valid and empty. The owner frees `at`, and zeroes `n` for each file. */
typedef struct log_echoes {
    log_seen_line *at;
    size_t n, capacity;
    uint64_t latest_writer; /* of the line with the latest stamp */
    int64_t previous_us;    /* of the previous line with a stamp */
    bool follows_echo;
} log_echoes;

/* Returns whether the line is an echo, and otherwise remembers it. `section` stands for what
 * else tells writers apart in a file, such as a heading. */
bool log_is_echo(log_echoes *seen, const log_line *line, log_stamp stamp, uint64_t section);

#endif
