/* log_notes.h - writes the notes of an imported recording: what a line says besides roles,
 * terms, votes and messages.
 *
 *     log_note(writer, fact, "reachable", "reaches \1");
 *
 * In a sentence, LOG_PEER_MARK stands for the fact's peer. The fact's text follows it. */
#ifndef TRACES_IMPORT_LOG_NOTES_H
#define TRACES_IMPORT_LOG_NOTES_H
#include "traces/import/event_writer.h"

enum { LOG_SENTENCE_BYTES = 400 };

/* `observed` is the name of a sim_observation. The caller may add fields to the note. */
void log_note(event_writer *w, const log_fact *fact, const char *observed,
              const char *sentence);
/* Also adds the obstacle's topic in the format, and the fault that this suggests. */
void log_note_obstacle(event_writer *w, const log_fact *fact, const char *observed,
                       const char *sentence);
/* For FACT_PROBLEM and FACT_TROUBLE. */
void log_note_problem(event_writer *w, const log_fact *fact);

#endif
