/* excerpt_parts.h - what the files that build an excerpt (excerpt.h) offer each other.
 *
 * Each file uses only those above it in this header, and excerpt.c uses them all. */
#ifndef TRACES_PICTURE_EXCERPT_PARTS_H
#define TRACES_PICTURE_EXCERPT_PARTS_H
#include "traces/picture/excerpt.h"

/* excerpt_nodes.c.  The model has already taken the event, which is NULL at the start. */
void excerpt_take_node(excerpt *s, sim_id node, const trace_event *e);
void excerpt_take_removals(excerpt *s, const trace_event *e, bool shown);

/* excerpt_messages.c.  `from` is NULL if the send is not drawn. */
message *excerpt_add_message(excerpt *s, uint64_t id, const trace_event *send, moment *from);
void excerpt_copy_message(excerpt *s, const trace_event *e);
void excerpt_hold_message(const excerpt *s, const trace_event *e);
void excerpt_arrive(excerpt *s, message *x, moment *m);

/* excerpt_moments.c */
moment *excerpt_add_moment(excerpt *s, moment_kind kind, int32_t column, const trace_event *e);
void excerpt_add_effect(moment *m, const trace_event *e, const node_state *before,
                        const node_state *after, excerpt *s);
void excerpt_add_append(excerpt *s, moment *m, const trace_event *e, const node_state *after);

/* excerpt_failures.c */
moment *excerpt_add_failure(excerpt *s, const trace_event *e);
void excerpt_add_reasons(excerpt *s, const trace_event *e);
void excerpt_add_failed_command(excerpt *s);

/* excerpt_events.c.  `before` is the state of the event's node. */
void excerpt_add_event(excerpt *s, const trace_event *e, const node_state *before);

#endif
