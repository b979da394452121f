/* race_sentence.h - tells a race in one sentence for each thread that was stopped.
 *
 *     On n1, the goroutine that runs Raft.askForVote stopped at raft.go:203, before
 *     `rf.mu.Lock()`; meanwhile n1 became follower in term 2; when it went on, n1 became leader
 *     in term 2 and sent AppendEntries of term 2.
 *
 * A violation names two facts, such as two leaders of a term, but not the line at which the
 * library acted on what it no longer knew.  The stop does.  The trace does not say which thread
 * did what, so the sentence names the node's deeds, and only their order relates them to the
 * thread. */
#ifndef TRACES_TEXT_RACE_SENTENCE_H
#define TRACES_TEXT_RACE_SENTENCE_H
#include "traces/trace.h"

/* Appends a line for each of the last few stops of a run, and nothing if it has none. */
void trace_race_sentences(const trace *t, sim_text *out);
/* The line for one `preempt` event. */
void trace_race_sentence(const trace *t, const trace_event *stop, sim_text *out);
/* Appends `before` and "meanwhile n1 became follower in term 2", for the events between the
 * stop and seq `end`.  Nothing if the node has done nothing of note. */
void trace_race_meanwhile(const trace *t, const trace_event *stop, uint64_t end,
                          const char *before, sim_text *out);

#endif
