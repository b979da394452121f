/* phrases.h - the words for entries, sets of nodes and faults, which all outputs share.
 *
 *     trace_put_phrase(trace_fault_words[TRACE_FAULT_PAUSED].present, "n1 and n2", 2, &out);
 *
 * This appends "n1 and n2 are paused". */
#ifndef TRACES_MODEL_PHRASES_H
#define TRACES_MODEL_PHRASES_H
#include "traces/model/transit.h"

/* "2@1".  As in puts(trace_entry(id).text), the text lives until the statement ends. */
typedef struct trace_entry_text {
    char text[sizeof "18446744073709551615@18446744073709551615"];
} trace_entry_text;
trace_entry_text trace_entry(sim_entry_id id);
/* "1.5ms", in the same way. */
trace_entry_text trace_duration(uint64_t us);

void trace_put_heading(const char *text, bool colour, sim_text *out);

/* "n1 n2 n3", as in a scenario. */
void trace_put_names(const trace *t, sim_set nodes, sim_text *out);
/* "n1, n2 and n3", as in a sentence.  With a names_max of 1, that is "n1 and 2 more". */
void trace_put_nodes(const trace *t, sim_set nodes, uint32_t names_max, sim_text *out);

/* A phrase has a % in the place of the names, and may have its plural behind a bar. */
void trace_put_phrase(const char *phrase, const char *names, uint32_t count, sim_text *out);

/* Every kind has a noun, and every fault of a node has `begins` and `ends`.  The tenses are
 * given for the faults that can hold up a request or an election. */
typedef struct trace_fault_phrases {
    const char *noun;
    const char *begins, *ends;
    const char *sign; /* in a picture's box; NULL: a dot */
    const char *present, *past;
    const char *in_force; /* where it differs from `present`, which says that something waits */
    const char *adjective; /* of a link */
    const char *label;     /* of a disk's mode, beside the lifeline in a diagram */
    /* These stand before the place in a reason, as "held" does in "(held, line 7)". */
    const char *how;        /* a % is the `what` of the disk's event that set it */
    const char *tag;        /* if the sentence is about messages that it has stopped */
    const char *unrecorded; /* if no event has set it, so that another one is cited */
} trace_fault_phrases;
extern const trace_fault_phrases trace_fault_words[TRACE_FAULT_OF_MESSAGE + 1];
/* The name of the site that has exactly these nodes, if they are several; else NULL. */
const char *trace_whole_site(const trace *t, sim_set nodes);

#endif
