/* fates.h - the words for a message that is lost or waits. */
#ifndef TRACES_TEXT_FATES_H
#define TRACES_TEXT_FATES_H
#include "traces/trace.h"

/* "cut", "dropped", "node is down" */
const char *trace_loss_words(sim_drop reason);
/* Appends " (held)", " (delayed until 2s)", " (stalled)", or nothing. */
void trace_put_queued_wait(const trace_model *m, const trace_in_flight *f, bool colour,
                           sim_text *out);

#endif
