/* recording.h - a trace that somebody else wrote need not say what follows from what stands
 * before it (docs/reference/recordings.md): here that is filled in, so that nobody who reads a
 * trace needs to know who wrote it. */
#ifndef TRACES_RECORDING_H
#define TRACES_RECORDING_H
#include "traces/io/record.h"

/* More values than the line has that an event can get. */
enum { RECORDING_VALUES = 6, RECORDING_STATES = 9 };

recording *recording_new(trace *t);
void recording_free(recording *r);
/* values and state of the event have room for as many more. */
void recording_complete(recording *r, trace_event *e);

#endif
