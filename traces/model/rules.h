/* rules.h - the fields of a trace that are not in sim_event_table, and the text forms of
 * values. */
#ifndef TRACES_RULES_H
#define TRACES_RULES_H
#include "traces/trace.h"

/* Rows for a trace_header (without options and source), a trace_source, a trace_footer, and the
 * part of a trace_record that all kinds share (without kind and state). */
extern const sim_event_value trace_header_rows[], trace_source_rows[], trace_footer_rows[],
    trace_common_rows[];
/* More rows of a trace_record, which only the run of a hosted engine has. */
extern const sim_event_value trace_library_rows[];
/* The yes-or-no field of the reply to each trace_rpc. */
extern const char *const trace_rpc_answers[TRACE_RPC_COUNT];

/* Maps a runner's result to one of the four that a footer knows. */
const char *trace_result_word(const char *result);

/* Each returns the end of what it has read, or NULL. */
const char *trace_parse_u64(const char *s, uint64_t *out);       /* without leading zeros */
[[nodiscard]] const char *trace_parse_point(const char *s, sim_entry_id *out); /* 3@2 */
/* "n1 n2 | n3", "n1 -> n2", "n1 <-> n2", a list of these with commas, or "all". Adds the links
 * from node id to to[id - 1]. */
void trace_parse_links(const trace_header *h, const char *s, sim_set *to);

typedef struct trace_arrow {
    sim_set from, to;
    bool both;
} trace_arrow;
/* "n1 -> n2 n3" or "n1 <-> n2".  Any other text has no receivers. */
trace_arrow trace_parse_arrow(const trace_header *h, const char *s);

#endif
