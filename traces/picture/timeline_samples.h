/* timeline_samples.h - a run as one sample for each pixel of a timeline, which timeline.c
 * draws. */
#ifndef TRACES_PICTURE_TIMELINE_SAMPLES_H
#define TRACES_PICTURE_TIMELINE_SAMPLES_H
#include "traces/model/commits.h"
#include "traces/picture/cuts.h"
#include "traces/picture/timeline_loads.h"

typedef enum phase { /* from the least to the most notable */
                     PHASE_UNKNOWN,
                     PHASE_FOLLOWER,
                     PHASE_LEARNER,
                     PHASE_REMOVED,
                     PHASE_DEPOSED, /* by its own log it still leads */
                     PHASE_LEADER,
                     PHASE_PRE_CANDIDATE,
                     PHASE_CANDIDATE,
                     PHASE_PAUSED,
                     PHASE_DOWN,
                     PHASE_COUNT
} phase;

typedef struct sample {
    phase phase;
    uint64_t term, commit;
    bool has_commit;
    bool elected; /* it gets a mark, because a leadership can be shorter than a pixel */
} sample;

typedef enum leader_gap { /* a period of imported logs without a known leader */
                          LEADER_UNKNOWN,
                          LEADER_NONE, /* provably */
                          LEADER_GAPS
} leader_gap;

typedef struct pixel {
    const char *section, *cuts; /* NULL: none */
    sim_set cut_off;            /* in a group without a majority */
    struct {
        uint64_t length;          /* on the axis */
        const trace_event *since; /* the beginning of such a period, or NULL */
    } periods[LEADER_GAPS];
    const char *silence; /* explains the longest wait of TCP after a heal in this pixel */
    sim_us silence_us;
    int32_t silence_end; /* a pixel */
} pixel;

typedef struct lane_change { /* at an event: what a server's own role does not show */
    sim_set reported;        /* lead from here on, according to others */
    sim_set deposed;         /* lead no more */
    sim_set unclear;         /* may or may not lead from here on */
} lane_change;

typedef struct timeline {
    sheet sheet;
    sim_arena arena;
    const trace_event *first, *last, *failure;
    bool timed;               /* false: no time passes, so the axis counts events */
    uint64_t start, span;     /* of the axis */
    uint64_t lowest, highest; /* commit index */
    int32_t left, pixels_n;
    int32_t sites_width; /* left of the names of the nodes */
    pixel *pixels;
    trace_commits commits;
    sim_set removed;                    /* at the event that is being sampled */
    const server_cuts *cuts;            /* likewise */
    sample *samples[SIM_NODES_MAX + 1]; /* by server and pixel */
    bool seen[PHASE_COUNT], has_cuts, has_groups, has_sections, has_commits;
    load_lanes loads;
    size_t loads_drawn; /* on the pages so far */
    /* The rest is for a recording that was imported from logs. */
    uint64_t wall_start;  /* 0: the axis has no wall clock */
    lane_change *changes; /* by seq */
    lane_change lanes;    /* in force at the event that is being sampled */
    bool has_periods[LEADER_GAPS];
} timeline;

static inline uint64_t position_of(const timeline *l, const trace_event *e)
{
    return (l->timed ? e->at_us : e->seq) - l->start;
}

/* The last pixel is left for the final state. */
static inline int32_t pixel_of(const timeline *l, const trace_event *e)
{
    return timeline_scaled(l->pixels_n - 2, position_of(l, e), l->span);
}

static inline uint64_t pixel_span(const timeline *l)
{
    return l->span / (uint64_t)length_max(l->pixels_n - 2, 1) + 1;
}

/* For imported logs, before the samples are taken: who has led, and when nobody is known to. */
void timeline_read_history(timeline *l);
/* The wall clock's time at the start of the axis, or 0 if no event tells it. */
uint64_t timeline_wall_clock_at_start(const timeline *l);
/* Fills `samples` and `pixels`, and notes which rows and keys the picture needs. */
void timeline_take_samples(timeline *l);

#endif
