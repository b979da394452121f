/* election_reader.h - the state that the parts of the account share (see elections.h).
 *
 *     elections.c   takes each event, and answers the questions
 *     campaigns.c   finds where a campaign begins and ends, and its motive
 *     step_downs.c  finds why an office ends
 *     silences.c    finds why one node has not heard another */
#ifndef TRACES_MODEL_ELECTIONS_ELECTION_READER_H
#define TRACES_MODEL_ELECTIONS_ELECTION_READER_H
#include "traces/model/elections/elections.h"

typedef struct elector {      /* one node's part in the elections so far */
    trace_elector shown;      /* what callers see of it */
    trace_campaign *campaign; /* the same as in `shown` */
    trace_office *office;
    const trace_campaign **all; /* its campaigns, in order */
    size_t all_n, all_capacity;
    const trace_event *restart;
    const trace_event *earlier_term; /* the `new_term` before the present one */
    sim_set pre_vote_asked;          /* in its latest campaign */
} elector;

struct trace_elections {
    const trace *t;
    trace_model *model;
    const trace_node *nodes; /* [id - 1] */
    trace_calls *calls;
    trace_campaign *campaign; /* the latest of each */
    const trace_office *office;
    const trace_event *command;
    elector electors[SIM_NODES_MAX + 1];
    sim_arena arena;
};

/* The input whose step has this event: a timer, a delivery, a command or the like; or NULL. */
static inline const trace_event *input_behind(const trace *t, const trace_event *e)
{
    do
        e = e->cause && e->cause < e->seq ? &t->events[e->cause - 1] : NULL;
    while (e && e->kind == SIM_EVENT_DISK);
    return e;
}
static inline bool is_timeout_now(const trace_event *e, sim_event_kind kind)
{
    return e && e->kind == kind && trace_envelope_of(e)->kind.topic == SIM_RPC_TIMEOUT_NOW &&
           !trace_envelope_of(e)->kind.seems_reply;
}

/* An order to campaign ends a pre-vote, where a quorum of grants continues it. */
static inline bool orders_campaign(const trace_event *input)
{
    return is_timeout_now(input, SIM_EVENT_DELIVER) ||
           (input && input->kind == SIM_EVENT_COMMAND);
}

/* The model has taken the event, which is one of a node. */
void campaigns_read(trace_elections *a, const trace_event *e);
void offices_read(trace_elections *a, const trace_event *e);
/* The event is the send or the end of a message of this call. */
void campaigns_read_call(trace_elections *a, trace_call *call, const trace_event *e);

/* since: the event after which the follower has not heard the leader of this office. */
trace_silence silence_of_leader(const trace_elections *a, const trace_office *office,
                                sim_id follower, const trace_event *since);
/* since: the event after which the leader has heard no quorum. */
trace_silence silence_of_voter(const trace_elections *a, const trace_office *office,
                               sim_id voter, const trace_event *since);

#endif
