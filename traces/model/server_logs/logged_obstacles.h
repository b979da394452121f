/* logged_obstacles.h - the obstacles in an imported recording that still apply at some event.
 *
 * An obstacle no longer applies once a later line shows a recovery, a restart, a higher term or
 * other voters. It is an observation: nothing here claims that it caused anything. */
#ifndef TRACES_MODEL_LOGGED_OBSTACLES_H
#define TRACES_MODEL_LOGGED_OBSTACLES_H
#include "traces/model/elections/leaderships.h"

enum {
    TRACE_OBSTACLES_MAX = 5,
    TRACE_LEAD_UP_US = 60 * 1000 * 1000, /* an older obstacle is unrelated to a leader's loss */
};

typedef struct trace_obstacles {
    const trace_event *at[TRACE_OBSTACLES_MAX]; /* notes, the oldest first */
    uint32_t n;
} trace_obstacles;

/* The latest obstacles that apply at event `last`, one of each kind and peer. They are after
 * event `after` (0: any in the section), and not before `earliest_us`. */
trace_obstacles trace_present_obstacles(const trace *t, uint64_t after, uint64_t earliest_us,
                                        uint64_t last);
/* What the servers logged just before a leadership ended, the latest note of each topic,
 * server and peer. If these are too many, each topic comes before a repeated one.
 * previous: the leadership before it, or NULL. */
trace_obstacles trace_obstacles_before_end(const trace *t, const trace_leadership *leadership,
                                           const trace_leadership *previous);
/* What the servers logged after `from` and up to `until`, whether or not it applies later: the
 * latest note of each kind and peer. */
trace_obstacles trace_obstacles_during(const trace_event *from, const trace_event *until);
/* The name under which an obstacle is counted: "a slow sync". */
const char *trace_obstacle_topic(const trace_event *note);
/* Whether one of the first n obstacles has the topic of this note. */
bool trace_topic_is_among(const trace_obstacles *found, uint32_t n, const trace_event *note);

#endif
