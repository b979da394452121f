/* log_remarks.h - collects the lines that the answer may have to quote (see log_remark).
 *
 * These lines are kept apart from the facts. A line that no pattern matches must not change who
 * is taken for the leader, and a million such lines must not need more memory than ten.
 *
 *     log_run *run = log_count_line(import, &line);
 *     if (run)
 *         run->first.quote = ...;  // the line begins a new run
 */
#ifndef TRACES_IMPORT_LOG_REMARKS_H
#define TRACES_IMPORT_LOG_REMARKS_H
#include "traces/import/log_facts.h"

typedef struct log_counted_line {
    const log_fact *fact; /* its stamp, line, format, server, peer and text */
    log_level level;
    log_subject subject;
    uint64_t shape;           /* the same for lines that say the same */
    uint64_t stream, process; /* hashes */
} log_counted_line;

/* The same for texts that differ only in words with digits, such as times, IDs and addresses.
 */
uint64_t log_shape_of(log_span text);
/* Whether the text has "raft" in any case, other than in a word such as "draft". */
bool log_mentions_raft(log_span text);
/* Returns NULL if the line continues a run. Otherwise the caller completes the new run. */
log_run *log_count_line(log_import *import, const log_counted_line *line);
/* Drops the runs of all formats but the chosen one. */
void log_keep_runs_of_format(log_import *import);
/* Makes the result's remarks from the runs in this period. Servers and clocks are known. */
void log_list_remarks(log_import *import, int64_t since_us, int64_t until_us);

#endif
