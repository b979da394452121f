/* hide_option.h - `render --hide WHAT`, which acts like a line `hide WHAT` at the top of the
 * scenario.  It marks the events of the trace, so it needs no new run. */
#ifndef TOOLS_RENDER_HIDE_OPTION_H
#define TOOLS_RENDER_HIDE_OPTION_H
#include "traces/picture/picture.h"

/* `path` names the trace in messages.  False: a mistake was reported. */
bool hide_option_apply(const char *what, trace *t, const char *path,
                       trace_picture_options *picture);

#endif
