/* request_path.h - the path that trace_why_request() tells, for those who draw it. */
#ifndef TRACES_WAITING_REQUEST_PATH_H
#define TRACES_WAITING_REQUEST_PATH_H
#include "traces/model/paths.h"

/* Of the request that event seq makes or answers, to its end.  False: the event is about no
 * request, or about one that has reached no node. */
bool trace_path_of_request_at(const trace_model *m, uint64_t seq, trace_path *out);

#endif
