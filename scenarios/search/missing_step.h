/* missing_step.h - names the step that did not happen, where a goal's symptom is all that
 * blockers.h knows.
 *
 * Many bugs leave a write unanswered.  If that were the whole cause, a known one of them
 * would hide all others.  So the cause goes on:
 *
 *     no progress: a write is never answered; step: the leader appends no entry
 *
 * A step says only what the events and the final state show.  Findings record these texts, so
 * they must never change.  Each trial needs its cause, and has no trace, so the steps cannot be
 * read from the account of elections.  test/test_depositions.c holds them against it. */
#ifndef SCENARIOS_SEARCH_MISSING_STEP_H
#define SCENARIOS_SEARCH_MISSING_STEP_H
#include "scenarios/search/probes.h"
#include "sim/message_kind.h"

enum { SEARCH_REFUSALS_KEPT = 16 };

/* What the steps are read from.  Start with all zero.  A `seq` of 0 means never. */
typedef struct search_steps {
    struct search_node_steps {
        sim_us heard;            /* a message from a leader */
        uint64_t campaigned_seq; /* it became a candidate */
        uint64_t elected_seq, elected_term;
        uint64_t higher_request_seq, higher_reply_seq; /* a higher term reached it in office */
        bool leads;
        uint64_t told_seq;      /* a leader sent it TimeoutNow */
        uint64_t asked_seq;     /* it sent a leader a message that is no reply */
        uint64_t answered_seq;  /* it sent a leader any message */
        bool was_behind;        /* at told_seq, it lacked the leader's last entry */
        const char *disruption; /* the step, if its latest campaign deposes a leader */
    } nodes[SIM_NODES_MAX + 1];
    sim_us first_campaign;  /* of the run */
    const char *deposition; /* the step by which a leader last lost its office */
    struct {
        sim_us at;
        const char *step;
    } refusals[SEARCH_REFUSALS_KEPT]; /* the latest ones, to up-to-date candidates */
    uint32_t refusals_n;
} search_steps;

/* For the events ROLE and DELIVER. */
void search_steps_observe(search_steps *steps, const sim *t, const sim_event *e);
/* For SEND.  `refuses_vote`: the message has `granted`, and that is false. */
void search_steps_observe_send(search_steps *steps, const sim *t, const sim_event *e,
                               sim_message_kind kind, bool refuses_vote);

/* The step of a probe that has failed without a blocker.  Appends nothing if the symptom is
 * itself a step, such as a leader that does not step down. */
void search_put_missing_step(const search_steps *steps, const sim *t, const search_wait *wait,
                             sim_text *out);
/* Why the elections after `since` have failed. */
const char *search_election_step(const search_steps *steps, sim_us since);
/* Why the latest leader has lost its office. */
const char *search_deposition_step(const search_steps *steps);

#endif
