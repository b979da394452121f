/* log_matcher.h - the state while lines are read, and the way of one line.
 *
 * log_match.c finds the rules of each format that match the line. log_steps.c fills in the
 * facts that these rules state, and log_fact_store.c keeps them. log_reading.c then decides
 * whether the report may have to quote the line. */
#ifndef TRACES_IMPORT_LOG_MATCHER_H
#define TRACES_IMPORT_LOG_MATCHER_H
#include "traces/import/keyword_filter.h"
#include "traces/import/log_echoes.h"
#include "traces/import/log_facts.h"
#include "traces/import/log_line.h"

enum { QUOTE_BYTES_MAX = 300 };

typedef struct format_state {
    uint64_t keyword_in; /* the serial of the latest line with one of its keywords */
    uint64_t raft_facts;
    /* A score for the lines that it recognizes. It chooses the format if none finds a Raft
     * fact, so it stops growing, once above 0, when any has found one. */
    uint64_t fit;
    bool has_raft_line;               /* among the scored lines */
    uint64_t shapes[LOG_SAMPLES_MAX]; /* hashes of the tally's samples */
    log_tally tally;
} format_state;

typedef struct reading {    /* what one format makes of the current line */
    const log_rule *rule;   /* the latest that matched, or NULL */
    const log_rule *source; /* of `telling` */
    log_subject subject;
    bool has_fact; /* so the matcher's `telling` is set */
    /* By a `raft-line` pattern, or because the format has none. After the first Raft fact, it
     * stays false for a line that is understood. */
    bool is_raft_line;
} reading;

typedef struct log_matcher {
    keyword_filter keywords, literals;
    format_state formats[LOG_FORMATS_MAX];
    bool examines_all;     /* some format has no keywords */
    bool has_raft_facts;   /* in any format */
    uint64_t serial;       /* of the current line, through all files */
    uint64_t order;        /* of the latest fact */
    uint64_t raft_word_in; /* the latest line with that word */
    uint32_t file, cluster;
    const char *heading; /* the file that `tail` named last */
    log_line line;
    sim_arena spellings; /* of keywords, as wrappings write them */
    bool is_about_raft;  /* the line, in any format */
    bool is_timeless;    /* it states no event, like a banner */
    log_fact common;     /* what the line's facts share; its part is 0 until the first one */
    uint32_t group;      /* of the line, in the current format */
    bool has_group;      /* it has been looked for */
    reading reading;
    log_fact telling; /* the fact that gives the reading its subject */
    log_level level;  /* of the line, if has_level */
    log_stamp stamp;  /* and the text after it, if has_stamp */
    log_span message;
    uint64_t shape; /* of the message; 0: not known yet */
    bool has_level, has_stamp;
    log_echoes echoes;
    bool is_echo; /* so the line leaves no fact and no remark; known with its stamp */
    const log_pattern *match, *each; /* whose groups fill the fields; `each` may be NULL */
    sim_text value;                  /* of the field that was filled last */
    bool value_begins_line, value_ends_line;
    bool value_is_key;         /* of a JSON field, which a pattern has taken by its place */
    bool value_runs_into_date; /* "term 52025-03-01": the line had no newline */
    sim_key_table parts;       /* by stream and process: the number of the current part */
    sim_key_table repeats;     /* by latest_alike()'s key: 1 + the latest fact's position */
    /* For the limit on the patterns' time. The bytes count from the reading of the clock. */
    int64_t clock_us, excess_us, scanned_bytes, examined_bytes;
} log_matcher;

static inline const log_file *log_current_file(const log_import *import)
{
    return &import->files[import->result.files_n - 1];
}

/* Returns the import's copy of the text, cut to the length of a quotation. */
const char *log_shortened(log_import *import, log_span text);
/* Returns the number of the current line's part, which may be a new one. `starts`: the line
 * says that a server starts. */
uint32_t log_enter_part(log_import *import, log_stamp stamp, bool starts);
/* Completes a fact of the current line with its time and place, and stores it. */
void log_keep_fact(log_import *import, log_fact fact);
/* Runs the steps up to the next `each`. Returns whether a fact or an identity was kept. */
bool log_run_steps(log_import *import, const log_step *step, uint8_t format);
/* Also sets the matcher's `message` and `is_echo`. `match` may be NULL. */
log_stamp log_stamp_of_line(log_import *import, uint8_t format, const log_pattern *match);

/* Adds one of the line's facts to the matcher's reading. */
void log_consider_fact(log_matcher *m, const log_fact *fact);
/* `match` is the pattern that knows the line, or NULL. is_early: no Raft fact precedes it. */
void log_remark_on_line(log_import *import, uint8_t format, const log_pattern *match,
                        bool is_early);

#endif
