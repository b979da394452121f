/* connection_words.h - the sentence that explains the silence after a heal, for all outputs. */
#ifndef TRACES_MODEL_CONNECTION_WORDS_H
#define TRACES_MODEL_CONNECTION_WORDS_H
#include "traces/model/connections.h"

/* Appends, for the links that this heal leaves silent: "the cut ended at 5s (line 9), but n1
 * retransmits only at 6.6s (to n2 n3), n2 reconnects only at 7s (to n1)".  It leaves out a
 * stall that is cut again, or ends before its attempt.  Returns the time of the last attempt;
 * 0, with nothing appended, if there is none to tell.
 *
 * digits: so many significant digits for each time, or more if the silence would seem to have
 * no length.  Or one of these two, which give whole milliseconds. */
enum {
    TRACE_WHOLE_MS = 0, /* in the unit that fits: "6.6s" */
    TRACE_IN_MS = 100,  /* always in that unit: "6600 ms" */
};
sim_us trace_put_silence_after(const trace_model *m, const trace_event *heal, uint32_t digits,
                               sim_text *out);

#endif
