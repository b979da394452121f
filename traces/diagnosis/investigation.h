/* investigation.h - what the rules of trace_diagnose() know at one event of a cluster's logs.
 *
 * diagnoses.c reads the events once, in order. absences.c keeps what the followers have done
 * under the present leader, and when that leadership is over, change_evidence.c and
 * leader_changes.c name the cause. majorities.c follows the elections that reach no majority,
 * and may replace that cause. candidates.c follows the elections that change nothing, and
 * configuration.c and members.c find servers that are misconfigured or broken.
 *
 * An event is a server's own if it comes from that server's log, and a note is an event that
 * only reports something. A follower has left the leader once it campaigns. It has moved on
 * once it is in a higher term. The place of a diagnosis is 1 + its position in `found`; 0 is
 * none. */
#ifndef TRACES_DIAGNOSIS_INVESTIGATION_H
#define TRACES_DIAGNOSIS_INVESTIGATION_H
#include "traces/diagnosis/diagnoses.h"
#include "traces/model/server_logs/origin.h"
#include "traces/model/server_logs/voter_evidence.h"

enum {
    ARRIVAL_US = 30000,            /* within which a working network delivers a message */
    RELATED_US = 60 * 1000 * 1000, /* an older line is about another incident */
};

typedef struct request_arrivals { /* of one server's requests for votes; NULL: there is none */
    const trace_event *first;     /* of its first campaign */
    const trace_event *later;     /* of a later campaign */
} request_arrivals;

/* The campaigns of a server since it last followed the present leader. */
typedef struct absence {
    /* Its first and latest campaign. Without its log, arrivals of its requests stand for them.
     */
    const trace_event *first, *latest;
    const trace_event *complaint; /* its first report of an obstacle in this time */
    uint32_t campaigns;
    uint32_t
        before_others;   /* how many of the first ones it ran alone; see is_only_one_away() */
    bool timed_out;      /* a timeout caused the first one */
    bool raises_term;    /* not all of them were pre-votes */
    bool was_new;        /* it had just started, or had never followed this leader */
    bool reached_others; /* one of its requests arrived promptly at another follower */
    bool answered;       /* the leader's answer to the first one reached it */
    bool was_no_member;  /* when it asked, so the leader had nothing to send it */
    request_arrivals at_leader;
    /* At followers that had not left. `later` is the latest at one of the first_receivers. */
    request_arrivals at_follower;
    sim_set first_receivers;    /* those followers that received its first request */
    uint32_t follower_campaign; /* the number of the campaign of at_follower.later, from 1 */
    bool follower_confirms;     /* that follower had this leader then, and not an older one */
} absence;

/* The elections of a server since it last had any leader. */
typedef struct candidacy {
    const trace_event *campaign; /* the present one, or NULL */
    sim_set asked, heard_by, answered_by;
    const trace_event *heard; /* an arrival of the present request */
    /* The latest election that ended without contact to a majority, or NULL; and the first
     * such. */
    const trace_event *failed, *first_failed;
    sim_set missed; /* in that election */
    uint32_t failures;
    const trace_event *unanswered; /* an arrival of the previous request, which got no answer */
    size_t lost_quorum; /* 1 + the position of the unproven diagnosis of its leadership, or 0 */
} candidacy;

/* The elections that a server has lost in a row, during one leadership. */
typedef struct vain_elections {
    const trace_event *first, *latest; /* elections; without its log, refusals */
    const trace_event *refusal;        /* the latest */
    const trace_event *confirmation;   /* shows that `led` went on after the refusals below */
    const trace_leadership *led;
    uint32_t elections, refused, refused_under_leader;
    bool is_proven; /* a line of the leader, or one that names it, follows enough refusals */
} vain_elections;

/* What a server's log shows about its data and its membership. */
typedef struct member_record {
    const trace_event *start;    /* its latest one */
    const trace_event *entered;  /* gives its latest term */
    const trace_event *kept;     /* gives its latest term that is probably durable */
    size_t loss, forced, shared; /* 1 + the position of its latest such diagnosis, or 0 */
} member_record;

/* One server's unbroken series of reports that it cannot reach another. */
typedef struct silence {
    const trace_event *first, *latest;
    const trace_event *timed; /* the latest that says for how long, or NULL */
    /* Earlier series, which only a pause separates from this one. */
    const trace_event *earliest;
    uint32_t pauses;
    uint64_t longest_pause_us;
} silence;

typedef struct watched_server {
    const trace_event *last, *next; /* in its own log; NULL: there is none */
    const trace_event *unsettled;   /* its latest campaign or start */
    const trace_event *raised;      /* its campaign for the term that it is still in, or NULL */
    const trace_event *timeout;     /* its latest one */
    const trace_event *moved_on;    /* it has entered a term above the present leader's */
    const trace_event *missing;     /* a report that it cannot be reached; see majorities.c */
    const trace_event *nonvoter; /* its note that it is one, unless it has had a leader since */
    uint64_t term;               /* by its own log; 0: unknown */
    sim_set unreachable, refusing;        /* by its own reports; `refusing` seem to be down */
    size_t misconfigured[SIM_SIGN_COUNT]; /* 1 + the position of its diagnosis, or 0 */
    member_record member;
    absence away;
    candidacy elections;
    vain_elections vain;
} watched_server;

typedef struct investigation {
    const trace *t;
    const trace_leader_history *history;
    trace_diagnoses *found;
    const uint32_t *next_own;       /* by position: 1 + that of its server's next event, or 0 */
    const trace_event *first, *end; /* of the cluster; `end` follows its last event */
    voter_evidence voters;
    bool reports_losses; /* its servers log a lost connection or quorum somewhere */
    sim_set logged;      /* have lines of their own in this cluster */
    sim_set campaigning, leading, stopped;
    /* A request of theirs is in two logs, so the import has corrected a clock that is ahead. */
    sim_set compared_clocks;
    const trace_leadership *led, *successor; /* the present or latest leadership; may be NULL */
    bool in_office;                          /* the end of `led` has not been judged yet */
    const trace_leadership *candidates_led;  /* in office at the previous event, or NULL */
    sim_set never_followed;                /* did not follow when `led` began, and do not yet */
    const trace_event *refused_connection; /* to the leader, since its last line */
    const trace_event *timeout_now;        /* its arrival from the leader */
    bool is_alone;       /* `led` has needed no other vote, and no log shows a follower of it */
    size_t change;       /* 1 + the position of the diagnosis of the end of `led`, or 0 */
    trace_diagnosis gap; /* why no leader follows `led`; its cause may be unknown */
    sim_set last_list, removed; /* the latest list of voters, and those only in earlier ones */
    watched_server servers[SIM_NODES_MAX + 1];
    silence (*silences)[SIM_NODES_MAX + 1]; /* by the reporting server, and by its peer */
} investigation;

static inline const trace_event *diagnosis_next_own(const investigation *in,
                                                    const trace_event *e)
{
    const uint32_t next = in->next_own[e - in->t->events];
    return next ? &in->t->events[next - 1] : NULL;
}

/* Whether the stamps show that `later` came more than `us` after `earlier`. */
static inline bool diagnosis_is_after(const trace_event *later, const trace_event *earlier,
                                      uint64_t us)
{
    const bool whole_seconds = later->origin->wall_us % 1000000 == 0;
    return later->origin->wall_us &&
           later->at_us > earlier->at_us + us + (whole_seconds ? 1000000 : 0);
}

/* Whether the stamps show that `later` came too long after `earlier` for a prompt reaction. */
static inline bool diagnosis_is_well_after(const trace_event *later, const trace_event *earlier)
{
    return diagnosis_is_after(later, earlier, TRACE_PROMPT_US);
}

/* Whether the next line of the server's log is a start, so that it may be down already. */
static inline bool diagnosis_starts_next(const watched_server *s)
{
    return s->next && s->next->kind == SIM_EVENT_RESTART;
}

static inline bool diagnosis_is_vote_request(const trace_event *e)
{
    const trace_envelope *m = sim_event_is_message(e->kind) ? trace_envelope_of(e) : NULL;
    return m && m->head.from && m->head.to && !m->reply &&
           (m->rpc == TRACE_RPC_VOTE || m->rpc == TRACE_RPC_PRE_VOTE);
}

/* A successful pre-vote continues the same election. */
static inline bool diagnosis_begins_election(const trace_event *e)
{
    return trace_campaigns(e) && trace_is_own(e) &&
           (e->as->role.from != SIM_PRE_CANDIDATE || e->as->role.to != SIM_CANDIDATE);
}

/* Whether a timeout began this campaign. Some servers write their new state to disk in between.
 */
static inline bool diagnosis_has_timed_out(const investigation *in, const trace_event *campaign)
{
    const trace_event *timeout = in->servers[campaign->node_id].timeout;
    return timeout && timeout > in->servers[campaign->node_id].unsettled &&
           campaign->at_us - timeout->at_us <= 1000000;
}

/* Sorts the evidence and drops its repeated lines. Returns 1 + the position. */
size_t diagnosis_add(investigation *in, trace_diagnosis d);
/* Replaces the diagnosis at that place, but keeps the leadership that it explains. */
void diagnosis_replace(investigation *in, size_t place, trace_diagnosis d);
/* Completes the evidence of the cluster's diagnoses, which begin at that position. */
void diagnosis_cite_first_failures(const investigation *in, size_t from);
/* Whether these servers are a majority. Without a list, the named servers are the voters. */
bool diagnosis_is_majority(const investigation *in, sim_set servers);

/* absences.c */
void diagnosis_read_absences(investigation *in, const trace_event *e);
/* A diagnosis of the link from the leader to a server that has left it, or an unknown cause. */
trace_diagnosis diagnosis_of_link(const investigation *in, sim_id id);

/* leader_changes.c. `at` is the leader's own end, the next leadership, or the last event. */
trace_diagnosis diagnosis_of_change(const investigation *in, const trace_event *at);

/* majorities.c */
void diagnosis_read_majorities(investigation *in, const trace_event *e);
/* Sets `gap` if the logs end while a server finds no majority. */
void diagnosis_end_majorities(investigation *in);

/* members.c */
void diagnosis_read_members(investigation *in, const trace_event *e);
/* Adds the members that cannot be reached when the cluster's logs end. */
void diagnosis_end_members(investigation *in);
/* 1 + the position of the diagnosis that the next leader was forced while `led` lasted, or 0.
 */
size_t diagnosis_of_forced_successor(const investigation *in);

/* candidates.c */
void diagnosis_read_candidates(investigation *in, const trace_event *e);
void diagnosis_end_candidates(investigation *in);

/* configuration.c */
void diagnosis_read_configuration(investigation *in, const trace_event *e);

#endif
