/* download_text.h - the scenario that a page offers for download.
 *
 * The editor shows the original text, because the events refer to its lines.  The download also
 * has the run's settings, so that `wavetank run` repeats the run. */
#ifndef TOOLS_PAGE_DOWNLOAD_TEXT_H
#define TOOLS_PAGE_DOWNLOAD_TEXT_H
#include "scenarios/lang/scenario.h"
#include "traces/out.h"
#include "traces/trace.h"

/* Appends `,"download":TEXT` to a JSON object, unless the scenario needs no change. */
void download_text_put(trace_out *o, const trace *t, const scenario *parsed);

#endif
