/* capture.h - what an engine prints during one call, for a run that keeps that.
 *
 * Calls never overlap, so one text serves all engines.  A program's standard error is added to
 * it after each answer.  A plug-in prints to this process's own streams, so each of its calls
 * is enclosed in outside_capture_begin() and outside_capture_end(). */
#ifndef SIM_ENGINES_OUTSIDE_CAPTURE_H
#define SIM_ENGINES_OUTSIDE_CAPTURE_H
#include "sim/base/text.h"

/* As sim_engine.set_logging.  Earlier output is discarded. */
void outside_capture_set(bool on);
bool outside_capture_is_on(void);
/* The text to add to. */
sim_text *outside_capture_text(void);
/* As sim_engine.take_output. */
const char *outside_capture_take(size_t *bytes);

void outside_capture_begin(void);
void outside_capture_end(void);
/* For a process whose streams another one collects already.  `copy_new` appends what was
 * printed since its last call. */
void outside_capture_use(void (*copy_new)(sim_text *out));
/* Calls that function, if there is one. */
void outside_capture_copy_new(sim_text *out);

#endif
