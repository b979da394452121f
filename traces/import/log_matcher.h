/* log_matcher.h - the state while lines are read. log_match.c makes facts of the current line,
 * and log_reading.c makes remarks of it. */
#ifndef TRACES_IMPORT_LOG_MATCHER_H
#define TRACES_IMPORT_LOG_MATCHER_H
#include "traces/import/keyword_filter.h"
#include "traces/import/log_facts.h"
#include "traces/import/log_line.h"

enum { QUOTE_BYTES_MAX = 300 };

typedef struct format_state {
    uint64_t keyword_in; /* the latest line with one of its keywords */
    uint64_t raft_facts;
    uint64_t fit;       /* grows with each line that it recognizes, until any has a Raft fact */
    bool has_raft_line; /* among those lines */
    uint64_t shapes[LOG_SAMPLES_MAX];
    log_tally tally;
} format_state;

typedef struct reading {    /* what one format makes of the current line */
    const log_rule *rule;   /* the latest that matched, or NULL */
    const log_rule *source; /* of `telling` */
    log_subject subject;
    bool has_fact, is_raft_line;
} reading;

typedef struct log_matcher {
    keyword_filter keywords, literals;
    format_state formats[LOG_FORMATS_MAX];
    bool examines_all, has_raft_facts;
    uint64_t serial, order;
    uint64_t raft_word_in; /* the latest line with that word */
    uint32_t file, cluster;
    const char *heading; /* the file that `tail` named last */
    log_line line;
    log_fact common; /* what the line's facts share; its part is 0 until the first one */
    uint32_t group;  /* of the line, in the current format */
    bool has_group;  /* it has been looked for */
    reading reading;
    log_fact telling; /* the fact that gives the reading its subject */
    log_level level;  /* of the line, if has_level */
    log_stamp stamp;  /* and the text after it, if has_stamp */
    log_span message;
    uint64_t shape; /* of the message; 0: not known yet */
    bool has_level, has_stamp;
    const log_pattern *match, *each;
    sim_text value;
    bool value_begins_line, value_ends_line;
    bool value_runs_into_date; /* "term 52025-03-01": the line had no newline */
    key_table parts, repeats;
    int64_t clock_us, excess_us, scanned_bytes, examined_bytes;
} log_matcher;

static inline const log_file *log_current_file(const log_import *import)
{
    return &import->files[import->result.files_n - 1];
}

/* Returns the import's copy of the text, cut to the length of a quotation. */
const char *log_shortened(log_import *import, log_span text);
/* A line without a stamp never ends a part, unless it starts a server. */
uint32_t log_part_of_line(log_import *import, log_stamp stamp, bool starts);
/* Also sets the matcher's `message`. `match` may be NULL. */
log_stamp log_stamp_of_line(log_import *import, uint8_t format, const log_pattern *match);

/* Adds one of the line's facts to the matcher's reading. */
void log_consider_fact(log_matcher *m, const log_fact *fact);
/* `match` is the pattern that knows the line, or NULL. is_early: no Raft fact precedes it. */
void log_remark_on_line(log_import *import, uint8_t format, const log_pattern *match,
                        bool is_early);

#endif
