/* setting_changes.h - the part of changes.h for commands whose effect has no event: names,
 * lossy and slow links, holds, and the options, clocks and applications of single nodes.
 *
 * It reports the values that differ from those at the start of the current range.  Faults come
 * from two models.  Names and options are no faults, so it follows the whole run for them. */
#ifndef TRACES_TEXT_SETTING_CHANGES_H
#define TRACES_TEXT_SETTING_CHANGES_H
#include "traces/trace.h"

typedef struct trace_settings trace_settings;

/* The caller keeps the models at the start and at the end of the current range. */
trace_settings *trace_settings_new(const trace_model *before, const trace_model *after);
void trace_settings_free(trace_settings *s);
void trace_settings_begin_range(trace_settings *s);
/* Takes every event in order, except a command that has failed. */
void trace_settings_add(trace_settings *s, const trace_event *e);

/* Whether any link is lossy or slow now. */
bool trace_settings_degrade_links(const trace_settings *s);
/* Whether a plain `heal` in this range has reset a link that was lossy or slow before it. */
bool trace_settings_were_healed(const trace_settings *s);
/* Appends clauses.  with_links: also for the loss and latency of links. */
void trace_put_setting_changes(const trace_settings *s, bool with_links, sim_text *out);

#endif
