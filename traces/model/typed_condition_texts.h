/* typed_condition_texts.h - recovers the parts of a condition from its text, for an old trace.
 */
#ifndef TRACES_MODEL_TYPED_CONDITION_TEXTS_H
#define TRACES_MODEL_TYPED_CONDITION_TEXTS_H
#include "traces/model/typed_fields.h"

/* Adds the part, unless the list is full. */
static inline void trace_parts_add(trace_parts *parts, sim_condition_part part)
{
    if (parts->n < TRACE_PARTS_MAX)
        parts->at[parts->n++] = trace_part_of(part);
}

/* e: an expectation or a `never` without typed fields. */
void trace_parts_from_text(const trace *t, const trace_event *e, sim_arena *arena,
                           trace_parts *out);

#endif
