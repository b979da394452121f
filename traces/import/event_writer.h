/* event_writer.h - writes the lines of an imported recording (docs/reference/recordings.md).
 *
 *     writer.fact = fact;
 *     event_begin(&writer, "term", node);
 *     event_number(&writer, "to", 7);
 *
 * An event ends where the next one begins. */
#ifndef TRACES_IMPORT_EVENT_WRITER_H
#define TRACES_IMPORT_EVENT_WRITER_H
#include "traces/import/log_facts.h"
#include "traces/out.h"

typedef struct event_writer {
    log_import *import;
    trace_out *out;
    const log_fact *fact; /* the source of the next events */
    uint64_t seq, at_us, cause;
    int64_t earliest_us; /* a fact from before the period is shown at this time */
    uint32_t sections;
    bool muted; /* nothing is written */
} event_writer;

/* Writes the header to the import's result. voters: 0 if they are unknown. */
event_writer event_writer_open(log_import *import, sim_set voters);
void event_writer_close(event_writer *w);
/* If the node is not the fact's server, that server becomes the event's witness. */
void event_begin(event_writer *w, const char *kind, uint32_t node);
void event_number(event_writer *w, const char *name, uint64_t value);
/* An empty text is omitted. */
void event_text(event_writer *w, const char *name, const char *text);
/* Writes the field only if it is true. */
void event_flag(event_writer *w, const char *name, bool value);
/* Node 0 is omitted. */
void event_node(event_writer *w, const char *name, uint32_t node);
/* Writes nothing without voters. */
void event_members(event_writer *w, sim_set voters, sim_set nonvoters);
/* Adds a state with one value: the term, or the known leader (0: none). */
void event_state_term(event_writer *w, uint64_t term);
void event_state_leader(event_writer *w, uint32_t leader);

#endif
