/* log_line.h - separates a server's own line from what collectors and terminals added to it. */
#ifndef TRACES_IMPORT_LOG_LINE_H
#define TRACES_IMPORT_LOG_LINE_H
#include "sim/base/arena.h"
#include "sim/base/key_table.h"
#include "traces/import/log_level.h"
#include "traces/import/log_time.h"

enum { LOG_LINE_LAYERS_MAX = 3 }; /* JSON in JSON */

/* One value serves for all lines. Its spans are valid until the next log_line_read(). */
typedef struct log_line {
    log_span text;  /* what patterns see */
    log_span whole; /* with prefixes, and JSON as it was written */
    log_span more;  /* the further lines of a JSON record's message */
    log_span host, program, process;
    log_span outer_time, json_time, json_level;
    bool is_json;     /* the server's own line is a JSON record with a message */
    bool is_cut_json; /* a JSON record that does not end */
    /* A JSON record without a known field for its message, or a text around other lines. */
    bool is_in_unknown_envelope, follows_unknown_envelope;
    const char *server_field; /* see log_options */
    log_span server;          /* its value, which replaces the host */
    bool has_server_field;    /* in any line so far */
    bool is_under_heading;    /* whose fields `text` now ends with */
    log_pattern *prefix, *stamp, *heading;
    sim_key_table headings;      /* of this file, each with its indentation */
    sim_key_table host_headings; /* by host: the number of its latest heading, or 0 */
    sim_text layers[LOG_LINE_LAYERS_MAX], flat;
    sim_arena arena;
} log_line;

void log_line_init(log_line *line);
void log_line_free(log_line *line);
/* Forgets the headings. */
void log_line_begin_file(log_line *line);
/* Takes a line without its newline. Returns the bytes used, which are fewer than all if another
 * JSON record follows in the same line. */
size_t log_line_read(log_line *line, log_span raw);
/* Moves `text` to the next line of a JSON record's message. False: there is none. */
bool log_line_continue(log_line *line);
/* Returns the line's time, from the group `time` or `ms` if the matching pattern has one.
 * `match` may be NULL. *message is the text without a leading time stamp. */
log_stamp log_line_stamp(log_line *line, const log_pattern *match, log_span *message);
log_level log_line_level(const log_line *line);

typedef enum log_precision { LOG_NO_OWN_STAMP, LOG_WHOLE_SECONDS, LOG_FRACTION } log_precision;
/* Of the stamp that the server itself has written. A quick look, which reads no time. */
log_precision log_line_precision(const log_line *line);

typedef enum log_escaping {
    LOG_ESCAPED_IN_JSON,
    LOG_ESCAPED_BY_RSYSLOG,
    LOG_ESCAPINGS
} log_escaping;
/* Appends the text with its tabs, quotes and backslashes as that wrapping writes them. */
void log_line_escape(const char *text, log_escaping escaping, sim_text *out);

/* The first colon of something like "10:00:01" near the start, or NULL. This quick test saves
 * most searches for a stamp. */
const char *log_line_early_clock(log_span text);

#endif
