/* episode_survey.h - what the files that find episodes share (see episodes.h).
 *
 *     episodes.c         the pass over the events, and the joining of runs
 *     episode_leaders.c  elections, failed campaigns and step-downs
 *     episode_writes.c   requests, their entries, repairs and snapshots
 *     episode_faults.c   faults and their ends
 *
 * An episode is named by its place, which is 1 + its position; 0 is none. */
#ifndef TRACES_MODEL_EPISODE_SURVEY_H
#define TRACES_MODEL_EPISODE_SURVEY_H
#include "traces/model/episodes.h"

typedef struct episode_survey {
    const trace *t;
    trace_model *model; /* has taken the event that is being read */
    trace_node before;  /* the node of that event, before it */
    trace_episodes *out;
    size_t open_from; /* the position of the first episode that may be open */
    /* The latest event across which no message counts for the episode in which it was sent. */
    uint64_t divide;
    struct {
        uint64_t term;    /* that it has last led; 0: unknown */
        size_t campaigns; /* the place of its failed ones, while it keeps trying */
    } electors[SIM_NODES_MAX + 1];
    size_t campaigns_place; /* of the latest that have failed */
    trace_elections *elections;
    const trace_office **offices;     /* by the seq at which one ends */
    const trace_campaign **campaigns; /* by the seq at which one is won, or stands in vain */
    struct write_survey *writes;
} episode_survey;

static inline trace_episode *episode_at(const episode_survey *s, size_t place)
{
    return place ? &s->out->at[place - 1] : NULL;
}
/* The episode at this place, if it is open; else NULL. */
static inline trace_episode *episode_if_open(const episode_survey *s, size_t place)
{
    return place && !episode_at(s, place)->closed ? episode_at(s, place) : NULL;
}
/* The newest episode, if it has this kind; else NULL. */
static inline trace_episode *episode_if_last(const episode_survey *s, trace_episode_kind kind)
{
    trace_episode *last = episode_at(s, s->out->n);
    return last && last->kind == kind ? last : NULL;
}
static inline const trace_node *episode_node(const episode_survey *s, sim_id id)
{
    uint32_t n;
    return &trace_model_nodes(s->model, &n)[id - 1];
}

/* The result is valid until the next episode is added.  Its place is s->out->n. */
trace_episode *episode_add(episode_survey *s, trace_episode_kind kind, const trace_event *e);
/* The same for a turning point of the story, which closes all episodes before it. */
trace_episode *episode_add_turn(episode_survey *s, trace_episode_kind kind,
                                const trace_event *e);

void episode_begin_leaders(episode_survey *s);
void episode_read_leaders(episode_survey *s, const trace_event *e);
void episode_end_leaders(episode_survey *s);
/* For a leader that only the logs of other servers report. */
void episode_add_reported_leader(episode_survey *s, const trace_event *e, sim_id leader,
                                 uint64_t term);
void episode_read_faults(episode_survey *s, const trace_event *e);

void episode_begin_writes(episode_survey *s);
/* Before the model takes the event, which may remove entries. */
void episode_prepare_writes(episode_survey *s, const trace_event *e);
void episode_read_writes(episode_survey *s, const trace_event *e);
/* Adds the writes that can no longer be committed, and frees s->writes. */
void episode_end_writes(episode_survey *s);

#endif
