/* preface.h - what stands above the report of a library's failure: that it has the symptom of a
 * documented bug.  That changes no verdict. */
#ifndef TOOLS_RUN_PREFACE_H
#define TOOLS_RUN_PREFACE_H
#include "tools/wavetank/run/jobs.h"

/* Appends whole paragraphs, or nothing.  It runs the library once at most. */
void run_put_preface(const run_settings *s, const scenario *failed,
                     const scenario_outcome *outcome, sim_text *out);
/* The same for a run in which the engine has ended the process.  It runs nothing. */
void run_put_preface_of_loss(const run_settings *s, const load_name *name,
                             const pool_loss *loss, sim_text *out);

#endif
