/* rules.h - what may stand in the values of a trace, as people write them. */
#ifndef TRACES_RULES_H
#define TRACES_RULES_H
#include "sim/event/event.h"

/* What a type accepts, for messages: "a point such as 3@2". */
const char *trace_type_words(sim_value_type type);
/* The results that a footer may have; ends with NULL. */
extern const char *const trace_results[];

/* No log comes near; so counting from an index on never wraps. */
#define TRACE_INDEX_MAX (UINT64_MAX / 2)

/* An entry as it stands in a trace, taken apart.  False when it is of another form. */
typedef struct trace_entry {
    sim_entry_id at;
    const char *kind_and_text; /* command "add 1" */
} trace_entry;
bool trace_parse_entry(const char *s, trace_entry *out);
/* "3@2"; *end is what follows it. */
bool trace_parse_point(const char *s, sim_entry_id *out, const char **end);
/* 16 hexadecimal digits and nothing else. */
bool trace_parse_hash(const char *s, uint64_t *out);
/* Decimal digits without leading zeros, no sign. */
bool trace_parse_u64(const char *s, uint64_t *out, const char **end);

#endif
