/* record.h - the steps of reading, shared by the reader and merge:
 *
 *     json_line.c   a line becomes a JSON tree
 *     record.c      the tree fills a struct, by the rows of a table
 *     recording.c   what a recording omits is derived from earlier events
 *     reader.c      lines must fit each other */
#ifndef TRACES_RECORD_H
#define TRACES_RECORD_H
#include "sim/base/json.h"
#include "traces/io/reading.h"
#include "traces/model/data.h"
#include "traces/model/rules.h"

typedef struct recorded_node {
    sim_state now;      /* now.changed: the values that are known */
    sim_entry_id *runs; /* the first entry of each term in its log */
    size_t runs_n, capacity;
} recorded_node;

struct trace_reader {
    trace *t;
    trace_error *error;
    trace_visitor *visit;
    void *self;
    uint64_t line;        /* of the file */
    sim_arena scratch;    /* of that line */
    bool incomplete;      /* the line was refused because it ends in the middle of its JSON */
    uint32_t given;       /* a bit for each row of its kind that the line had */
    uint64_t first_index; /* of its entries */
    uint64_t
        unknown_lines; /* with unknown fields; only the first ones are searched for typos */
    bool failed;
    bool is_hosted;    /* its events can have trace_library_rows */
    bool jansson_only; /* for the test that compares the two parsers */
    trace_footer counts;
    uint32_t section;
    recorded_node nodes[SIM_NODES_MAX + 1];
};

/* Sets the error and returns false. Text from the file must go through trace_quote(). */
bool trace_refuse(trace_reader *p, const char *hint, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Turns the refusal just made into the trace's one warning. The first one with a hint wins. */
void trace_only_warn(trace_reader *p);
/* Shortens text for a message, and makes invisible characters visible. */
const char *trace_quote(trace_reader *p, const char *s);
/* Clears the scratch arena and parses a line into it. *object is NULL for a blank line. A
 * negative integer is SIM_JSON_OTHER with its bits in number. */
[[nodiscard]] bool trace_parse_line(trace_reader *p, const char *s, size_t len,
                                    sim_json **object);
/* Removes a member from an object and returns it, or NULL. What remains is unknown. */
sim_json *trace_take(sim_json *object, const char *name);
/* An integer from 0 on. Above 2^53 it may be a string. */
bool trace_json_u64(const sim_json *v, uint64_t *out);

[[nodiscard]] bool trace_record_header(trace_reader *p, sim_json *line);
[[nodiscard]] bool trace_record_footer(trace_reader *p, sim_json *line);
[[nodiscard]] bool trace_record_kind(trace_reader *p, sim_json *line, sim_event_kind *out);
[[nodiscard]] bool trace_record_event(trace_reader *p, sim_json *line, trace_record *out);

/* Sets the implied values of the event's kind, before those of the line overwrite them. */
void recording_defaults(const trace_reader *p, trace_record *record);
/* Derives the change of state from the event. */
void recording_complete(trace_reader *p, trace_record *record);

#endif
