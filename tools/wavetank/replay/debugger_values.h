/* debugger_values.h - the fields of a node that the debugger can watch, and `:print`. */
#ifndef TOOLS_REPLAY_DEBUGGER_VALUES_H
#define TOOLS_REPLAY_DEBUGGER_VALUES_H
#include "tools/wavetank/replay/node_details.h"

/* A field is read as the actual value of a condition.  The expected value does not matter. */
typedef struct debugger_field {
    const char *name, *condition;
} debugger_field;
enum { DEBUGGER_FIELDS = 18 };
extern const debugger_field debugger_fields[DEBUGGER_FIELDS];

/* DETAIL_ALL if the word names none. */
node_detail debugger_detail_named(const char *word);

/* As probe_select(), at the current event. */
const char *debugger_select(debugger *d, const char *words, sim_set *nodes);
/* Returns the NODES of "NODES FIELD".  *field is "" if there is only one word. */
const char *debugger_split_field(debugger *d, const char *argument, const char **field);

/* Answers with a condition's truth, a field of nodes, whole nodes, a message, a request, a
 * client or the queue's length.  False: the argument is none of these, and the answer says why.
 */
bool debugger_print_value(debugger *d, const char *argument);
/* A field without nodes is about all of them: "term" becomes "all term".  Any other argument
 * stays, and so does the condition `leader`. */
const char *debugger_with_nodes(debugger *d, const char *argument);

#endif
