/* recording.h - the trace of a random run, made while the run is generated.
 *
 *     search_recording recording = {.events_max = RUN_RECORDED_EVENTS_MAX};
 *     space.recording = &recording;
 *     search_run_seed(&space, seed, NULL, &run);
 *     trace_free(recording.passed);
 *
 * The rules of traces/conduct find the same breaches in it as in a run of the scenario's text,
 * so that text need not be played.  For that, each move gets the `command` events that they
 * read.  The events have other numbers, so a report must quote a run of the text.  The
 * library's reports are kept, but not its output, which is slow. */
#ifndef SCENARIOS_SEARCH_RECORDING_H
#define SCENARIOS_SEARCH_RECORDING_H
#include "scenarios/lang/scenario.h"
#include "scenarios/search/moves.h"
#include "traces/trace.h"

typedef struct search_recording {
    uint64_t events_max; /* a longer run is given up */
    /* The latest run, if it has passed and has all its events; else NULL.  The caller frees it
     * before the next seed. */
    trace *passed;

    /* While a run is played. */
    search_narrator narrator;
    const sim_config *config;
    trace_recorder *recorder;
    struct trace_library_log *library;
    sim_observer observers[3];
    sim_text line;
    bool is_given_up;
} search_recording;

/* Adds its observers to the configuration of a new cluster, which may have one already and must
 * outlive the run.  `opening` is the starting scenario, or NULL. */
void search_recording_begin(search_recording *r, const scenario *opening, sim_config *config);
/* Call this when the cluster has been freed. */
void search_recording_end(search_recording *r, bool has_passed);

#endif
