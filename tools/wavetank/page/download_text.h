/* download_text.h - a stored run's scenario with its settings, for the editor and for download.
 *
 * After `run --seed 7`, the editor shows `seed 7` in place of `seed 42`.  The events refer to
 * the original lines, so the page also gets the original number of each line. */
#ifndef TOOLS_PAGE_DOWNLOAD_TEXT_H
#define TOOLS_PAGE_DOWNLOAD_TEXT_H
#include "scenarios/lang/scenario.h"
#include "traces/out.h"
#include "traces/trace.h"

/* Appends `,"download":TEXT` and `,"whole":{"text":TEXT,"numbers":[1,0,3]}` to a JSON object,
 * each only if it differs from the original.  An added line has the number 0.  `whole` gets no
 * `engine` line, because an edit runs on the built-in Raft. */
void download_text_put(trace_out *o, const trace *t, const scenario *parsed);

#endif
