/* harm.h - what a violation means for the application and its clients.
 *
 * The two facts of a violation speak of indexes and terms.  These sentences name the commands,
 * requests and answers behind them:
 *
 *     2@1 is "add 2" on n1 and "add 1" on n5.
 *
 * They are derived from the trace alone, so they cost a run nothing, and are the same for every
 * engine and for recordings.  A command that the trace does not have is called unknown. */
#ifndef TRACES_TEXT_HARM_H
#define TRACES_TEXT_HARM_H
#include "traces/trace.h"

/* One of the two facts, as the trace has it.  But two states that differ are shown. */
void trace_put_fact(const trace *t, const trace_event *violation, int fact, sim_text *out);
/* The same without its "(event 17)". */
const char *trace_fact_words(const trace *t, const trace_event *violation, int fact,
                             sim_arena *arena);

/* Whether it breaks a rule that is only sufficient for safety (sim/checker/rules.h). */
bool trace_is_risk(const trace_event *violation);
/* "The risk" then, and else "The harm". */
const char *trace_harm_heading(const trace_event *violation);

/* Appends one sentence per line, and then what an operator's recoveries have cost.  A violation
 * without a known rule may have none. */
void trace_harm(const trace *t, const trace_event *violation, sim_text *out);
/* The same for a picture, which draws the recoveries themselves.  It names each loss once. */
void trace_harm_briefly(const trace *t, const trace_event *violation, sim_text *out);
/* Either of the two, for a place without headings.  A risk begins with "The risk: ". */
void trace_harm_or_risk(const trace *t, const trace_event *violation, bool is_brief,
                        sim_text *out);
/* Appends these sentences as paragraphs of a report, with their headings. */
void trace_harm_report(const trace *t, const trace_event *violation, bool colour,
                       sim_text *out);

#endif
