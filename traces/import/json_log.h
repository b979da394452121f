/* json_log.h - turns a JSON log record into the text `MODULE: MESSAGE: key=value …`, so that
 * one pattern matches a server's JSON and text logs. */
#ifndef TRACES_IMPORT_JSON_LOG_H
#define TRACES_IMPORT_JSON_LOG_H
#include "sim/base/arena.h"
#include "traces/import/log_pattern.h"

typedef struct json_log {
    const char *time, *host, *program, *process, *level; /* in the arena; "" if absent */
    const char *server; /* the field at the path that was asked for, or "" */
    bool has_message;
    bool has_lines;   /* its text is lines of the server's text log, without other fields */
    bool is_envelope; /* of a collector such as Docker: the text is the server's whole line */
} json_log;

/* The length of the object at the start of the text; 0 if it does not end. */
size_t json_log_length(log_span text);
/* Whether the text is a JSON record, or has a time of day before its first longer word. */
bool json_log_is_whole_line(const char *text);
/* Appends the text of a whole object. False: it is not JSON. `server_field` is a path
 * such as "labels.pod", or NULL. */
bool json_log_flatten(log_span object, const char *server_field, sim_arena *arena,
                      json_log *record, sim_text *out);
/* Whether a file that begins with this text is a JSON array, or JSON with a line for each key.
 * A pattern would read only parts of its records. */
bool json_log_is_document(log_span start);
/* Whether the line begins with the key of a record's message, as in indented JSON. */
bool json_log_is_lone_message(log_span line);

#endif
