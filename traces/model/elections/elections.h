/* elections.h - the account of a run's elections: who campaigned and why, who voted, who led,
 * and why each office ended.
 *
 *     trace_elections *account = trace_elections_until(t, seq);
 *     const trace_office *office = trace_elector_of(account, n1)->office;
 *     if (office && office->end == TRACE_OFFICE_HIGHER_TERM && office->rival)
 *         printf("n1 was deposed by the campaign of %s\n", t->names[office->rival->node]);
 *     trace_elections_free(account);
 *
 * It reads only events, and none of an engine's words, so it is the same for every engine.
 * Each fact points to the one before it.  An office ends with a higher term, a campaign began
 * that term, the silence of a leader caused the campaign, and a line of the scenario caused the
 * silence.  scenarios/run/test/test_model_elections.c compares it with the simulator.
 *
 * calls.h has the fate of each request for a vote, majorities.h says who could win now, and
 * quiet_timers.h says why a node does not campaign.  Logs omit most messages, so an imported
 * recording has leaderships.h instead.
 *
 * All results are valid until the account is freed. */
#ifndef TRACES_MODEL_ELECTIONS_ELECTIONS_H
#define TRACES_MODEL_ELECTIONS_ELECTIONS_H
#include "traces/faults.h"
#include "traces/model/elections/calls.h"

typedef enum trace_silence_cause {
    TRACE_SILENCE_UNEXPLAINED,
    TRACE_SILENCE_FAULT,       /* `fault`, which may have ended since */
    TRACE_SILENCE_MESSAGE,     /* `message` was lost, or had not arrived yet */
    TRACE_SILENCE_NO_OFFICE,   /* the peer had stopped leading */
    TRACE_SILENCE_NO_MEMBER,   /* the leader's configuration did not have the follower */
    TRACE_SILENCE_NO_REQUEST,  /* the leader had sent nothing more */
    TRACE_SILENCE_HIGHER_TERM, /* the follower ignored its leader, for the term of `rival` */
} trace_silence_cause;

/* Why a follower had not heard its leader, or a leader one of its voters. */
typedef struct trace_silence {
    trace_silence_cause cause;
    sim_id peer;
    trace_fault fault;
    trace_call_message message; /* as it was then, after the event seq */
    uint64_t seq;
    const struct trace_campaign *rival;
} trace_silence;

typedef enum trace_motive { /* the comments describe the event `trigger` */
                            TRACE_MOTIVE_UNKNOWN,
                            TRACE_MOTIVE_TIMER,    /* its timer, which expired by itself */
                            TRACE_MOTIVE_COMMAND,  /* a command such as `timeout` or `elect` */
                            TRACE_MOTIVE_TRANSFER, /* the delivery of a TimeoutNow */
} trace_motive;

/* One attempt to be elected.  A pre-vote and the election that follows it are one campaign. */
typedef struct trace_campaign {
    sim_id node;
    uint64_t term;  /* 0: it has not got beyond its pre-vote */
    uint64_t count; /* 1 for its first since it last led, heard a leader or restarted */
    const trace_event *began;
    const trace_event *stood; /* with which it entered `term`, or else `began` */
    /* Its election, its return to following, its crash, or the beginning of its next campaign.
     * NULL: it goes on. */
    const trace_event *ended;
    bool won;
    /* The candidate, and the voters whose grant reached it in time.  Of a campaign with a term,
     * these are votes, and otherwise pre-votes. */
    sim_set votes;
    trace_motive motive;
    const trace_event *trigger;
    /* TRACE_MOTIVE_TIMER: the leader that it missed, or NULL if no node had led yet. */
    const struct trace_office *missed;
    const trace_event *heard; /* its last contact with a leader, or NULL */
    bool has_rejected;        /* since then, a leader of a lower term has reached it */
    trace_silence silence;
    /* The campaign without which it would not have begun, and that no other has caused.  It may
     * be this one. */
    const struct trace_campaign *root;
    const trace_call *calls;            /* the latest */
    const struct trace_campaign *first; /* the one whose `count` is 1 */
    struct trace_campaign *previous;    /* of any node */
} trace_campaign;

typedef enum trace_office_end { /* the comments describe the event `because` */
                                TRACE_OFFICE_LASTS,
                                TRACE_OFFICE_HIGHER_TERM, /* the delivery of that term */
                                TRACE_OFFICE_LOST_QUORUM, /* its last contact with a quorum */
                                TRACE_OFFICE_TRANSFER,    /* the send of its TimeoutNow */
                                TRACE_OFFICE_SHUTDOWN,    /* its `crash` */
                                TRACE_OFFICE_CRASH,     /* the same, or the fault behind that */
                                TRACE_OFFICE_STEP_DOWN, /* the command `step_down` */
                                TRACE_OFFICE_REMOVED,   /* the request for that, or NULL */
                                TRACE_OFFICE_APP_FAILED, /* the command `fail app` */
                                TRACE_OFFICE_UNEXPLAINED,
} trace_office_end;

typedef struct trace_office {
    sim_id leader;
    uint64_t term;
    const trace_campaign *campaign;   /* NULL: the trace shows none */
    const trace_event *began, *ended; /* ended: its change of role or its crash; or NULL */
    trace_office_end end;
    const trace_event *because;
    /* HIGHER_TERM and TRANSFER: the campaign that began the higher term.  NULL if there is
     * none, as for a term that was preset or forged. */
    const trace_campaign *rival;
    const trace_silence *unheard; /* LOST_QUORUM: one for each voter that it had not heard */
    uint32_t unheard_n;
    const struct trace_office *previous; /* of any node */
} trace_office;

typedef struct trace_elector { /* one node; each pointer is to the latest, or NULL */
    const trace_campaign *campaign;
    const trace_office *office;
    uint64_t campaigns;           /* since it last led, heard a leader or restarted */
    const trace_event *heard;     /* a delivery from a leader whose term was not stale */
    const trace_event *new_term;  /* the event with which it entered its term */
    const trace_office *followed; /* of the sender of `heard` */
} trace_elector;

typedef struct trace_elections trace_elections;

/* Reads the events up to seq, in linear time. */
trace_elections *trace_elections_until(const trace *t, uint64_t seq);
/* Takes one more event; false at the end. */
bool trace_elections_step(trace_elections *a);
void trace_elections_free(trace_elections *a);

/* The model at the account's moment.  Only trace_elections_step() may move it. */
const trace_model *trace_elections_model(const trace_elections *a);
const trace_calls *trace_elections_calls(const trace_elections *a);
const trace_elector *trace_elector_of(const trace_elections *a, sim_id node);
/* The ones that began last, or NULL.  `previous` leads to all others. */
const trace_campaign *trace_latest_campaign(const trace_elections *a);
const trace_office *trace_latest_office(const trace_elections *a);
/* The office with the highest term until this time, whether it has ended or not; or NULL. */
const trace_office *trace_office_at(const trace_elections *a, sim_us us);
/* The node's first campaign that has not ended by this event, or NULL. */
const trace_campaign *trace_campaign_after(const trace_elections *a, sim_id node,
                                           const trace_event *e);
/* How many of the `count` campaigns up to this one are more than a pre-vote. */
uint64_t trace_elections_in_a_row(const trace_campaign *latest);
/* The campaign that began this term, or NULL.  Of several, it is the one of `messenger`, or
 * else the winner's, or else the first. */
const trace_campaign *trace_term_origin(const trace_elections *a, uint64_t term,
                                        sim_id messenger);

/* ---- single events (step_downs.c) ---- */

/* The reason to show for a change of role.  A hosted library gives none, so the trace has
 * "gave up" for a step-down without a new term.  This looks for the real reason. */
const char *trace_role_reason(const trace *t, const trace_event *role);
/* The latest request up to seq that removes the node or makes it a learner, and was not
 * refused; or NULL. */
const trace_event *trace_removal_of(const trace_model *m, uint64_t seq, sim_id node);
/* The latest request up to this event of a leader that has told it to hand over, or NULL. */
const trace_event *trace_transfer_behind(const trace *t, const trace_event *event);

#endif
