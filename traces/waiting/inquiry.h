/* inquiry.h - the state that the parts of an explanation share (see traces/waiting/waiting.h).
 *
 * An inquiry looks at the trace after one event, and collects sentences.  README.md has a map
 * of the files.  These words have a fixed meaning here:
 *
 *     wait_for_X  explains why X has not happened; it never waits
 *     say         to add a sentence
 *     tell        to add a story of several sentences or rows
 *     cite        to note an event or a line as evidence for the next sentence.  Most functions
 *                 that return words cite what they mention: wait_place(), wait_option(), ...
 *     name        to note a fault that has delayed a leg, for wait_say_obstacles()
 *     blame       the same for a fault that is merely in force
 *     omission    a server has not done what was its turn; a fault may still explain that
 *     stage       one of a node's indexes: SIM_STATE_LAST, _DURABLE, _COMMIT or _APPLIED
 *     news        the leader's notice to a follower that an entry is committed
 *     lacking     of voters: those whose reply is still needed
 *     account     the history of the elections (traces/model/elections/elections.h)
 *     trail       the events that lead back to a fault (trace_trail in waiting.h)
 *
 * traces/model/paths.h defines path, leg, spell and detour.
 *
 * Arrays of servers are indexed by sim_id, except `nodes`.  The texts that functions return
 * last as long as the inquiry. */
#ifndef TRACES_WAITING_INQUIRY_H
#define TRACES_WAITING_INQUIRY_H
#include "sim/base/compare.h"
#include "traces/model/elections/elections.h"
#include "traces/model/event_lists.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_history.h"
#include "traces/model/members.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_options.h"
#include "traces/model/node_states.h"
#include "traces/model/paths.h"
#include "traces/model/paths/delays.h"
#include "traces/model/phrases.h"
#include "traces/model/replies.h"
#include "traces/model/requests/request_records.h"
#include "traces/waiting/outage_words.h"
#include "traces/waiting/waiting.h"

#include <inttypes.h>

/* Sets of kinds of faults, which can be joined with |. */
#define WAIT_FAULT(kind) (1U << TRACE_FAULT_##kind)
#define WAIT_STOPS       (WAIT_FAULT(DOWN) | WAIT_FAULT(REFUSES_START) | WAIT_FAULT(PAUSED))

typedef struct wait_server {
    const trace_event *silent_since; /* in a recording: its last event, if it seems down */
    const trace_event *seen, *latest[SIM_EVENT_COUNT];
    const trace_event *new_disk;            /* its latest wipe or restore */
    const trace_event *backlog;             /* since this event it has committed nothing */
    const trace_event *transfer, *catch_up; /* their delta has the details */
    sim_membership members;
    uint64_t config_index;
    uint64_t longest_silence_us, missed_calls, missed_elections;
    const trace_event *sent[SIM_NODES_MAX + 1]; /* its latest message to each server */
    sim_set blamed[TRACE_FAULT_COUNT];          /* itself, or the receivers on its links */
} wait_server;

typedef struct wait_link_counts {
    uint64_t requests, ignored; /* delivered; with a reason for ignoring them */
    uint64_t outdated;          /* their term was below the receiver's */
    uint64_t answers;           /* sent back */
} wait_link_counts;

typedef struct wait_server_counts { /* the short arrays are indexed by trace_rpc */
    uint64_t requests[TRACE_RPC_COUNT], replies[TRACE_RPC_COUNT]; /* sent; from voters */
    sim_set asked[TRACE_RPC_COUNT];
    uint64_t agreements[TRACE_RPC_COUNT]; /* replies that count toward an election or commit */
    bool had_quorum[TRACE_RPC_COUNT];     /* of these, in one round */
    uint64_t timers[SIM_TIMER_WAKE + 1], elections, leaderships, commits;
    uint64_t led_us, term_us,
        longest_term_us; /* as leader: in all; the latest term; the longest */
    /* The longest stretch in which it was not able to act, as a share of the wait. */
    uint64_t hindered_percent;
    bool campaigned, sends_at_heartbeats;
    const trace_event *ignored_timer;
    wait_link_counts from[SIM_NODES_MAX + 1][TRACE_RPC_COUNT];
} wait_server_counts;

typedef struct wait_counts {
    uint64_t since, lasted_us; /* the events after this seq are counted */
    wait_server_counts *of;
} wait_counts;

typedef enum wait_rank { /* in the order of the text */
                         WAIT_OBSTACLE,
                         WAIT_SUBJECT,
                         WAIT_OMISSION, /* a server has not done what was its turn; it stands
                                           with the subjects, and the search for faults goes on
                                         */
                         WAIT_SCRIPTED, /* what a line has done, which may not be the cause */
                         WAIT_DETAIL,
                         WAIT_SYMPTOM, /* a detail of the last messages, which a counted
                                          omission replaces */
                         WAIT_COUNTED, /* in the whole wait */
                         WAIT_CONTEXT,
} wait_rank;
enum { WAIT_SENTENCES_MAX = 24 };
enum { WAIT_UNSTABLE_STEP_DOWNS = 3 }; /* without a new fault: leaders do not last */

typedef struct inquiry {
    const trace *t;
    uint64_t seq, now_us;
    /* Not 0: the inquiry is at a request's answer, and the run has gone on to this event.  Its
     * sentences then stand in the past tense, and give no advice. */
    uint64_t later_seq;
    const trace_event *now; /* the event seq, or NULL */
    /* The wait lasts from this event to `now`.  A fault whose effects were over by then is no
     * reason.  NULL: no start is known.  See wait_begin(). */
    const trace_event *began;
    trace_elections *account; /* up to seq */
    const trace_model *model; /* at seq */
    trace_model *past;        /* at any moment, for questions about earlier events */
    const trace_node *nodes;  /* [id - 1] */
    wait_server *servers;
    sim_set all, running;
    sim_set forced; /* by an operator; if there are any, only their members count */
    sim_id leader;  /* the running leader of the highest term, or 0 */
    sim_id lagging; /* the follower that the text is about, or 0 */
    bool timers_run;
    bool endless;               /* time stands still, and the run gave up delivering messages */
    const trace_event *command; /* the latest */
    const trace_office *step_down; /* the latest office that a leader has left */
    uint64_t calm_since;           /* the seq of the last is_fault_or_repair() event, or 0 */
    uint64_t step_downs;           /* since then */
    uint64_t longest_trip_us;
    const wait_counts *counts; /* see wait_count() */
    bool has_failed;           /* the condition needs a request that has failed */
    bool is_settled;           /* nothing is left that could change its value */
    bool has_overshot;         /* the awaited number has been passed, so nothing hinders it */
    const trace_event *named_request; /* the attempt that the text is about */
    const trace_event *awaited;       /* see trace_waiting.request */
    const trace_event *stuck_append;  /* see trace_waiting.append */
    const trace_event *replacement;   /* of the awaited entry, which is the way back; or NULL */
    const trace_event *ended_request; /* the attempt whose answer is all that a part rests on */

    const trace_event *stalled_send; /* the awaited message that TCP repeats first, or NULL */
    trace_transit stalled;           /* about that message */

    trace_delays delays;     /* of all paths that were followed */
    bool has_path;           /* one was followed while time flowed, or none can exist */
    sim_set lacking;         /* the voters whose acknowledgment a leader waits for */
    sim_id short_of_voters;  /* a server of which the text says that it lacks a quorum, or 0 */
    sim_set late;            /* the voters whose late replies have been counted */
    sim_set counted;         /* the subjects of WAIT_COUNTED sentences */
    bool explained;          /* a cause was found */
    bool is_complete;        /* that cause suffices, whatever other faults are in force */
    bool has_omission;       /* one was found */
    bool has_stopped_thread; /* one has been named */
    bool has_delayed_change; /* the same */
    bool has_no_voter;       /* a sentence says so */
    bool advises_wait;
    const trace_waiting *reason; /* that stands above this paragraph, or NULL */
    bool blocked;                /* a cause was found that is more than work in progress */
    trace_waiting_line sentences[WAIT_SENTENCES_MAX], draft;
    wait_rank ranks[WAIT_SENTENCES_MAX];
    uint32_t sentences_n;
    uint32_t earlier_sentences; /* about the previous alternatives of an `or` */
    sim_set idle;               /* the servers that idle_sentence is about */
    const char *idle_sentence;
    bool suggests_timeout, has_content_followers;
    /* The condition is about a role, a term or a leader.  */
    bool is_about_election;
    bool is_in_outage; /* its sentences become a part of the story of one */
    sim_arena arena;
} inquiry;

static inline const trace_node *wait_node(const inquiry *q, sim_id id)
{
    return &q->nodes[id - 1];
}
static inline const char *wait_name(const inquiry *q, sim_id id)
{
    return q->t->names[id];
}
static inline sim_id wait_id(const inquiry *q, const char *name)
{
    return (sim_id)(trace_node_of(q->t, name) + 1);
}
static inline bool wait_role_is(const inquiry *q, sim_id id, sim_role role)
{
    return !wait_node(q, id)->crashed && wait_node(q, id)->role_id == role;
}
static inline bool wait_campaigns(const inquiry *q, sim_id id)
{
    return wait_role_is(q, id, SIM_CANDIDATE) || wait_role_is(q, id, SIM_PRE_CANDIDATE);
}
static inline const trace_elector *wait_elector(const inquiry *q, sim_id id)
{
    return trace_elector_of(q->account, id);
}
/* The events with which its latest office began and ended, or NULL. */
static inline const trace_event *wait_elected(const inquiry *q, sim_id id)
{
    return wait_elector(q, id)->office ? wait_elector(q, id)->office->began : NULL;
}
static inline const trace_event *wait_deposed(const inquiry *q, sim_id id)
{
    return wait_elector(q, id)->office ? wait_elector(q, id)->office->ended : NULL;
}
static inline const trace_call *wait_latest_call(const inquiry *q, sim_id from, sim_id to,
                                                 trace_call_topic topic)
{
    return trace_latest_call(trace_elections_calls(q->account), from, to, topic);
}
static inline sim_set wait_voters(const inquiry *q, sim_id id)
{
    return q->servers[id].members.voters | q->servers[id].members.outgoing;
}

static inline uint64_t wait_seq(const trace_event *e)
{
    return e ? e->seq : 0;
}

static inline sim_set wait_members_of_leader(const inquiry *q)
{
    return wait_voters(q, q->leader) | q->servers[q->leader].members.learners;
}
/* About the present part of the condition. */
static inline bool wait_has_findings(const inquiry *q)
{
    return q->sentences_n > q->earlier_sentences || q->explained;
}
static inline bool wait_is_refused(const trace_call *call)
{
    return call->reply.send && trace_envelope_of(call->reply.send)->answer == TRACE_NO;
}
/* Refused, or ignored for a stated reason. */
static inline bool wait_is_turned_down(const trace_call *call)
{
    if (call->reply.send)
        return wait_is_refused(call);
    return trace_message_arrived(call->request) && trace_call_reason(call);
}
static inline void wait_add_delay(trace_delays *sum, trace_delay delay)
{
    trace_delays_add(sum, &(trace_delays){{delay}, 1}, /*side_by_side=*/true);
}

/* ---- evidence.c ---- */

/* Reads the events up to seq. The caller frees the result with wait_close(). */
inquiry *wait_open(const trace *t, uint64_t seq);
void wait_close(inquiry *q);
/* The last event of the server's step that contains this one. */
uint64_t wait_end_of_step(const inquiry *q, const trace_event *e);
/* Whether a search from e through its step ends at the other event. */
bool wait_is_other_step(const trace_event *e, const trace_event *other);
/* A new inquiry at the end of the step that gives this answer.  NULL: nothing has happened
 * since, so q is as good. */
inquiry *wait_open_at_answer(const inquiry *q, const trace_event *response);
/* Whether the latest command is an `await` in which the clock has not moved. */
bool wait_took_no_time(const inquiry *q);
/* The command during which an event happened, or NULL. */
const trace_event *wait_command_at(const trace *t, const trace_event *e);
/* What has become of this message so far. */
trace_call_message wait_message_of(const inquiry *q, const trace_event *send);

typedef struct wait_request {
    const trace_event *attempt, *response; /* the latest attempt; NULL: none */
    uint64_t index, term;                  /* of its entry; 0: it has none */
    sim_status status;
    bool has_failed; /* it has a response, which is not `ok` */
} wait_request;
/* The command that made this attempt; NULL for a client's later attempts. */
static inline const trace_event *wait_command_of(const inquiry *q, const trace_event *attempt)
{
    const trace_event *cause = attempt->cause ? &q->t->events[attempt->cause - 1] : NULL;
    return cause && cause->kind == SIM_EVENT_COMMAND ? cause : NULL;
}
static inline bool wait_is_answered_at_once(wait_request r)
{
    return r.response && r.response->cause == r.attempt->seq;
}
wait_request wait_request_of(const inquiry *q, const trace_event *attempt);
/* The latest request before this event that has not been retried so far.  Without one, its
 * `attempt` is NULL. */
wait_request wait_request_before(const inquiry *q, uint64_t seq);
/* The latest request of that name. NULL: the latest one that has no final answer. */
wait_request wait_find_request(const inquiry *q, const char *name);

/* The office of the node that was the leader last, or NULL.  See trace_leader_at(). */
const trace_office *wait_latest_office(const inquiry *q);

/* ---- period.c: the first of these calls decides, as it is about the condition itself ---- */

/* e: the first attempt of a request, the first event of a row of an outage, or the event since
 * which no leader has worked. */
void wait_begin(inquiry *q, const trace_event *e);
/* With the node's last contact with a leader. */
void wait_begin_with_contact(inquiry *q, sim_id id);
/* With the leader's append, or with the crash in which the node has lost what it had. */
void wait_begin_with_entry(inquiry *q, sim_id id, uint32_t stage, uint64_t index);

/* ---- awaited.c ---- */

/* For a part of a condition that is false.  nodes: all that the condition is about, or 0. */
void wait_for_part(inquiry *q, const trace_part *part, sim_set nodes);
/* Without a condition: for an open request, a missing leader, or a member that is behind. */
void wait_for_cluster(inquiry *q);
/* As wait_for_request().  For an answered request that has needed a quorum, it also names the
 * fault that has kept it waiting, unless `blocked` is set. */
void wait_for_outcome(inquiry *q, wait_request request);
/* Whether a condition with this subject is about a role, a term or a leader. */
bool wait_is_about_election(trace_subject subject);
static inline bool wait_wants(const trace_part *part, sim_status status)
{
    return sim_equals(part->wanted, sim_status_name(status));
}

/* ---- conclusion.c ---- */

typedef enum wait_verdict {
    WAIT_NOTHING_WAITS,
    WAIT_WAITS,
    WAIT_IS_GUESSED, /* the sentences are about the cluster, and may miss the condition */
} wait_verdict;
/* Writes the paragraph, and closes the inquiry.  False: nothing waits. */
bool wait_conclude(inquiry *q, wait_verdict verdict, trace_waiting *out);

/* ---- needed_replies.c ---- */

/* Why the caller, which leads, lacks what it needs from the peers.  False: no peer is
 * hindered, and it says nothing of the calls.  It may still have noted a fault of a disk. */
bool wait_for_replies(inquiry *q, trace_need need, sim_set peers);
/* The voters whose replies, or whose own write, the caller still waits for.  Hindered voters
 * are left out if the others are a quorum.  Once a quorum has replied, only the caller is left,
 * if it is a voter. */
sim_set wait_awaited_voters(const inquiry *q, trace_need need);
/* Whether time flows, and at most one interval of heartbeats has passed since that event. */
bool wait_is_before_heartbeat(const inquiry *q, sim_id leader, const trace_event *since);
void wait_say_next_heartbeat(inquiry *q, sim_id leader, sim_set peers);
/* As wait_for_replies(), if any call of the leader's office would do. */
bool wait_for_calls(inquiry *q, sim_id leader, sim_set peers);

/* ---- role_waits.c ---- */

void wait_say_leader(inquiry *q, wait_rank rank);
void wait_explain_no_leader(inquiry *q);
/* For a leader that does not satisfy the condition `leader`: it is paused, or has no quorum. */
void wait_for_leader_with_quorum(inquiry *q, sim_id leader);
/* False: the leader reaches a quorum. */
bool wait_explain_lost_quorum(inquiry *q, sim_id leader);
/* A leader without a quorum blocks the cluster only if no other server replaces it. */
void wait_explain_no_successor(inquiry *q, sim_id leader);
/* For a transfer or a catch-up in progress.  False: the leader reports none. */
bool wait_explain_administration(inquiry *q, sim_id leader);
/* False: the server is a member, and the leader sends it entries. */
bool wait_explain_outsider(inquiry *q, sim_id id);
void wait_for_leadership(inquiry *q, sim_id id);
void wait_for_candidacy(inquiry *q, sim_id id); /* which needs no quorum */
void wait_for_successor(inquiry *q);            /* of the leader */
void wait_for_step_down(inquiry *q, sim_id id);
void wait_for_contact(inquiry *q, sim_id id); /* with the leader */

/* ---- commit_waits.c ---- */

void wait_for_commit(inquiry *q, sim_id leader, uint64_t wanted);
/* Returns the seq before the server's append of that index; 0: the trace has none. */
uint64_t wait_cite_append(inquiry *q, sim_id id, uint64_t index);
void wait_say_writing(inquiry *q, sim_set writers);

/* ---- node_waits.c: the node has taken the step before ---- */

void wait_for_copy(inquiry *q, sim_id id, sim_entry_id entry);
void wait_for_disk(inquiry *q, sim_id id, uint64_t index);
void wait_for_news(inquiry *q, sim_id id, sim_entry_id entry);
void wait_for_apply(inquiry *q, sim_id id);

/* ---- request_waits.c ---- */

/* index 0: the leader's last entry. */
void wait_for_entry(inquiry *q, sim_id id, uint32_t stage, uint64_t index);
void wait_for_request(inquiry *q, wait_request request);

/* ---- elections.c ---- */

void wait_for_election(inquiry *q, sim_set nodes);
/* For servers that have not campaigned since they last had a leader. */
void wait_for_campaign(inquiry *q, sim_set idle);
/* The server with the newest log, of those whose members count. */
sim_id wait_best_informed(const inquiry *q);
/* Suggests this command if time stands still. */
void wait_say_no_timer(inquiry *q, const char *command, sim_id id);

/* ---- election_history.c: each function follows the causes back to a line ---- */

void wait_say_campaign(inquiry *q, wait_rank rank, const trace_campaign *c); /* NULL is fine */
void wait_say_office_end(inquiry *q, const trace_office *office);
/* The same as one clause, which goes straight to the line. */
const char *wait_office_end_briefly(inquiry *q, const trace_office *office);
/* Says nothing unless leaders step down again and again. */
void wait_say_instability(inquiry *q);
/* For a server that does not lead: how its last office and its last campaign have ended. */
void wait_say_past_attempts(inquiry *q, sim_id id);
/* Where the newer log, the higher term or the rival comes from for which it was refused. */
void wait_say_objections(inquiry *q, sim_id id);
/* For a candidate that reaches no quorum: a voter that had refused its log before. */
void wait_say_earlier_refusal(inquiry *q, sim_id id);
/* Names the first of these voters that has refused the campaign, whatever has become of its
 * reply.  False: none has. */
bool wait_say_refused_vote(inquiry *q, const trace_campaign *c, sim_set voters);
/* Says nothing unless the calls of the entry's leader up to `until` have missed the node. */
void wait_say_missed_entry(inquiry *q, sim_id id, sim_entry_id entry, const trace_event *until);
/* The campaign has a term that the server lacks: what has become of the request to it. */
void wait_say_unheard_term(inquiry *q, sim_id id, const trace_campaign *c);
/* Says nothing unless a restart has lowered the server's term. */
void wait_say_forgotten_term(inquiry *q, sim_id id);
/* How the server came to its role, or to its term. */
void wait_say_role(inquiry *q, sim_id id);
void wait_say_term(inquiry *q, sim_id id);

/* ---- member_views.c ---- */

void wait_say_member_views(inquiry *q);
/* The index of a change of members in the node's log that its engine does not count yet, or 0.
 */
uint64_t wait_delayed_change(const inquiry *q, sim_id id);
/* The node's voters that the request behind this entry of its log removes. */
sim_set wait_removed_by(const inquiry *q, sim_id id, uint64_t index);
sim_set wait_made_voters_by(const inquiry *q, sim_id id, uint64_t index);
/* Says that of the first node, together with the others that have the same entry. */
void wait_say_delayed_change(inquiry *q, wait_rank rank, sim_id id, sim_set others);
/* ", since `remove n3` (line 3)" for a node that is no voter, or "". */
const char *wait_no_vote_since(inquiry *q, sim_id id);
/* "`remove n1` (line 3) has left no voter" if this node's members are so.  Else NULL. */
const char *wait_no_voter_left(inquiry *q, sim_id id);
/* Says that, and then nothing else matters.  False: the node knows a voter. */
bool wait_say_no_voter_left(inquiry *q, sim_id id);

/* ---- quorums.c ---- */

/* The voters of this server, new or old, of which the set is no quorum; 0: it is one of both.
 */
sim_set wait_lacking_quorum(const inquiry *q, sim_id id, sim_set set);
/* For a node that the configuration does not count.  what: "only a learner" or the like. */
void wait_say_no_voter(inquiry *q, wait_rank rank, sim_id id, const char *what);
/* After wait_quorum(): names the running nodes that do not count toward that quorum, and the
 * change of members by which an absent one does. */
void wait_say_non_voters(inquiry *q);
/* "a quorum is 2 of 3", for a set that is none. */
const char *wait_quorum(inquiry *q, sim_id id, sim_set set);
/* No fault in force keeps a quorum from answering this server. */
bool wait_reaches_quorum(const inquiry *q, sim_id id);
/* For candidates of which none reaches a quorum.  Says nothing if only disks are in the way. */
void wait_say_no_majority(inquiry *q, sim_set candidates);

/* ---- obstacles.c ---- */

/* The order of the node's latest storage error between these events, or NULL. */
const trace_event *wait_storage_error(const inquiry *q, sim_id id, const trace_event *first,
                                      const trace_event *last);
/* Those of the peers that can answer the caller, and write first if `writes` is set. */
sim_set wait_reachable(const inquiry *q, sim_id caller, sim_set peers, bool writes);
/* Adds the fault of this leg to the obstacles.  False: it has none, or the leg's message says
 * more. */
bool wait_name_leg(inquiry *q, const trace_path_leg *leg);
/* The same for what has delayed a whole path, which this frees. */
void wait_name_path(inquiry *q, trace_path *path);
/* The same for the campaigns of these nodes. */
void wait_name_campaigns(inquiry *q, sim_set nodes);
/* The same for the node's own writes.  False: no fault holds them up. */
bool wait_name_disk(inquiry *q, sim_id id);

/* The next two name faults that are merely in force.  They are only for recordings, and for
 * nodes that cannot act or have not asked yet. */
/* Blames the faults that keep the other peers from answering, and returns the peers that can.
 * With caller 0, no link counts. */
sim_set wait_blame_paths(inquiry *q, sim_id caller, sim_set peers, bool writes);
/* Blames these servers' faults of these kinds. False: they have none. */
bool wait_blame(inquiry *q, sim_set servers, uint32_t kinds);
/* Names the blamed faults, and those of the legs. */
void wait_say_obstacles(inquiry *q);
/* Says only what the faults of the legs have done, which stays true when they have ended. */
void wait_say_effects(inquiry *q);

/* ---- past_faults.c ---- */

/* Adds the first fault on the way to the peer to the obstacles.  A fault that has ended can
 * still have decided an answer, if the peer had not made up for it by then. */
void wait_name_past_fault(inquiry *q, trace_need need, sim_id peer);
/* The same for the voters of the caller, which leads.  Faults of some followers decide nothing
 * if the rest is a quorum, so then only the leader's own faults are named. */
void wait_name_past_faults_of_quorum(inquiry *q, trace_need need);

/* The faults that kept this answered request waiting longest, which need not be why it failed.
 * Delays that begin after the next leader's election do not count.  "": there are none, or they
 * have been named. */
const char *wait_past_obstacle_words(inquiry *q, wait_request r);
/* The same after "; while it was open, ". */
const char *wait_past_obstacle(inquiry *q, wait_request r);

/* ---- scripted_faults.c: this comes after all other sentences ---- */

/* expects_effect: the author may have counted on a fault, so one without an effect is named
 * too. */
void wait_say_scripted_faults(inquiry *q, bool expects_effect);
/* The next three are in scripted_reactions.c. */
void wait_say_scripted_reactions(inquiry *q);
/* The same for the rules that have delayed a request, even if they have ended. */
void wait_say_reactions_on_path(inquiry *q, const trace_path *path);
/* The words follow "n3 ignores AppendEntries", and cite the rule. */
const char *wait_scripted_words(inquiry *q, const trace_event *caught);
/* "is in force" or "is still in force in part", for a fault that has not ended. */
const char *wait_force_words(const inquiry *q, const trace_fault_span *f);

/* ---- scenario_settings.c ---- */

/* Whether the scenario makes the messages between the two slow or lossy.  A correct library
 * then repeats its requests, and gets outdated ones.  It needs wait_count() first. */
bool wait_is_slowed(const inquiry *q, sim_id a, sim_id b);

/* ---- builds.c ---- */

/* Says nothing unless the cluster is mixed. */
void wait_say_misunderstandings(inquiry *q);

/* ---- replies.c ---- */

/* What became of the calls after event `since`; "" if all were accepted. *unasked: the peers
 * without such a call.  legs: the last one to each peer, or NULL. */
const char *wait_replies(inquiry *q, sim_id caller, sim_set peers, trace_call_topic topic,
                         uint64_t since, const trace_path_leg *legs, sim_set *unasked);
/* What at least half of the failed campaigns have met, apart from faults; or "". */
const char *wait_vote_outcome(inquiry *q, const trace_election_sum *sum);

/* "when n1 asked, n2 refused, because …", for a request for a vote. */
const char *wait_refusal_words(inquiry *q, const trace_call *call);

/* "the ReadIndex to n1 is in flight" or the like, of a message that was not delivered. */
const char *wait_undelivered(inquiry *q, trace_call_message leg);

/* ---- message_words.c ---- */

/* " is held (line 5)" or the like.  NULL if nothing keeps the message back after event seq. */
const char *wait_kept_back(inquiry *q, const trace_event *send, uint64_t seq, bool is_past);
/* "the cut ended at 2s (line 7)".  If it has returned, that is its last end by this time. */
const char *wait_heal_words(inquiry *q, const trace_fault *f, sim_us us);
/* Says when TCP repeats a message that wait_kept_back() has named, if its fault is over. */
void wait_say_silence_after_heal(inquiry *q);
/* " was dropped (line 5)" or the like.  drop: NULL if a recording has none. */
const char *wait_loss(inquiry *q, const trace_event *drop);

/* ---- replication.c: these functions read all messages, not only the recent ones ---- */

/* For an entry that a quorum has.  since: the seq before the leader appended it. */
void wait_say_acknowledgments(inquiry *q, sim_id leader, sim_set holders, uint64_t index,
                              uint64_t since);
/* If no acknowledgment of its last entry had reached the leader from the peer by the moment
 * `then`, returns "n1 had no acknowledgment of entry 2@1 from n4" and the reason.  Else NULL.
 */
const char *wait_missing_acknowledgment(inquiry *q, const inquiry *then, sim_id leader,
                                        sim_id peer);
/* For a peer that lacks an entry and accepts the leader's calls.  False: it said nothing. */
bool wait_say_only_heartbeats(inquiry *q, sim_id leader, sim_id peer);

/* For a peer that lacks an entry.  False: the size of the batches is not what it waits for. */
bool wait_explain_small_batches(inquiry *q, sim_id leader, sim_id peer);
/* How far the node is behind the leader's commit, and which fault has put it there.  subject:
 * its name, or "it".  Says nothing unless it is behind. */
void wait_say_lag(inquiry *q, sim_id id, const char *subject);

/* ---- restarts.c ---- */

/* The latest restart with which this value of the node has fallen below `had`, or NULL. */
const trace_event *wait_lowering_restart(const inquiry *q, sim_id id, uint32_t value,
                                         uint64_t had);
/* "; it had that index before its restart (wiped, line 6)", or "". */
const char *wait_shortening_restart(inquiry *q, sim_id id, uint64_t index);
/* "; its restart (line 6) reset its commit index" if the node had committed this index before.
 * Else "". */
const char *wait_forgetful_restart(inquiry *q, sim_id id, uint64_t index);

/* ---- snapshot_series.c ---- */

/* "n3 has begun to receive 10 snapshots in a row, and …", as of this time; or "". */
const char *wait_replaced_snapshots(inquiry *q, sim_id id, sim_us until_us);

/* ---- late_replies.c ---- */

/* Names the voters on this path whose replies have come too late again and again. */
void wait_say_late_replies(inquiry *q, const trace_path *path);

/* ---- counts.c ---- */

/* NULL if time stands still and the messages end, or if the trace may omit events. */
const wait_counts *wait_count(inquiry *q);

/* ---- whole_wait.c ---- */

void wait_say_whole_wait(inquiry *q);
/* Says what the timers of these voters have done, if the counts show a fault.  Returns those.
 */
sim_set wait_say_faulty_timers(inquiry *q, sim_set idle);
void wait_say_unheard_leader(inquiry *q, sim_id leader);

/* ---- idle_voters.c ---- */

/* Says what has kept restarting the election timers of these servers after event `since`.
 * Returns those for which that is known. */
sim_set wait_say_quiet_timers(inquiry *q, sim_set idle, uint64_t since);
void wait_say_no_election(inquiry *q, sim_set idle, uint64_t since);

/* ---- overshoot.c ---- */

/* value: SIM_STATE_TERM, _LAST, _DURABLE, _COMMIT or _APPLIED. */
uint64_t wait_value_of(const trace_node *n, uint32_t value);
/* Says nothing unless a command waits for this number, and the server has passed it. */
void wait_say_overshoot(inquiry *q, sim_id id, const char *subject, uint32_t value,
                        uint64_t wanted);
/* The same for a value whose history the model lacks.  what: "first index".  words:
 * those before the number in the condition, such as "first" or "sees n3 match". */
void wait_say_passed(inquiry *q, const char *what, sim_id id, const char *words);

/* ---- request_history.c ---- */

const char *wait_request_name(inquiry *q, const trace_event *attempt); /* "request 'w'" */
/* Of a request that is retried, the attempt with which the present wait began. */
const trace_event *wait_first_stuck_attempt(const inquiry *q, const trace_event *latest);
/* For a change of members that was refused at once, an earlier request for the same change that
 * was taken and has not succeeded.  Else `r` itself. */
wait_request wait_original_request(const inquiry *q, wait_request r);
/* Says nothing unless the entry of this failed request is committed. */
void wait_say_hidden_commit(inquiry *q, wait_request r);
/* The latest one of this kind that has failed.  If that was refused at once while another was
 * open, it is that other one.  targets: those of a transfer, or 0 for any. */
wait_request wait_failed_operation(const inquiry *q, trace_request_kind kind, sim_set targets);
/* The latest one that is older than the request that the text is about. */
wait_request wait_failed_request(const inquiry *q);
/* Whether it has an answer, and its client makes no further attempt. */
bool wait_has_ended(const inquiry *q, wait_request r);
/* As wait_find_request() without a name, unless that has ended and could add no entry. */
wait_request wait_find_write(const inquiry *q);
/* False: no recovery has given up the entry of the request. */
bool wait_say_given_up(inquiry *q, wait_request r);
/* False: no leader has overwritten the uncommitted entry of the request in this node's log. */
bool wait_say_replaced(inquiry *q, sim_id id, wait_request r);
/* Whether some server has committed the entry of the request, whatever its response says. */
bool wait_is_committed(const inquiry *q, wait_request r);
/* Names the storage error behind the answer `disk_failed`.  False: there is none. */
bool wait_say_failed_write(inquiry *q, const trace_event *response);
/* Whether the node has applied the entry of the request, whatever its response says. */
bool wait_has_applied(const inquiry *q, sim_id id, wait_request r);
void wait_say_failed_transfer(inquiry *q, wait_request r);

/* ---- request_progress.c ---- */

typedef struct wait_read {
    const trace_event *arrival; /* at the server that it was forwarded to, if it waits there */
    uint64_t index;             /* the read index, if its server has yet to apply that */
} wait_read;
/* For a pending read.  False: its leader may explain more. */
bool wait_follow_read(inquiry *q, wait_request r, wait_read *out);
/* False: no message of the request itself, such as a forwarded read, was lost. */
bool wait_say_lost_message(inquiry *q, wait_request r);
/* "the answer of n1 to c1 was lost (drop, line 4)".  loss: see request_lost_answer(). */
const char *wait_lost_answer_words(inquiry *q, const trace_event *attempt,
                                   const trace_event *loss);
/* Names the latest answer to this request that `drop` has lost.  True: it was that to this very
 * attempt, so the client waits for nothing else. */
bool wait_say_lost_answer(inquiry *q, wait_request r);
/* begun: the request for the transfer, which may have ended. */
void wait_say_transfer_progress(inquiry *q, const trace_event *begun, sim_id target);
/* False: the leader has sent no TimeoutNow since that request, or the latest has arrived. */
bool wait_say_missing_order(inquiry *q, const trace_event *begun, sim_id target);
/* For a pending request at a leader. */
void wait_say_progress(inquiry *q, wait_request r);

/* ---- refusals.c ---- */

/* For a request with a response.  True: the cluster's state explains no more. */
bool wait_explain_refusal(inquiry *q, wait_request r);

/* ---- logged.c ---- */

/* False: there is a leader, or the logs do not show that one is missing. */
bool wait_for_logged_leader(inquiry *q);

/* ---- measures.c ---- */

/* False: the failed line does not wait for a reply whose request was refused or ignored. */
bool wait_say_refused_reply(inquiry *q, const trace_event *line);

/* False: the failed expectation is not about a measure. */
bool wait_explain_measure(const trace *t, const trace_event *e, trace_waiting *out);
/* For a condition that needs the cluster to come to rest: names a load that still writes. */
void wait_say_running_load(inquiry *q);

/* ---- outage_story.c: the inquiry is at the end of the outage, or at the answer ---- */

/* rank: ", the longest of 2 outages", or "". */
void wait_tell_outage(inquiry *q, const trace_outage *o, const char *rank, trace_trail *trail);
/* What a successful request has waited for. */
void wait_tell_slow_request(inquiry *q, const sim_service_client *client, const sim_turn *turn,
                            trace_trail *trail);

/* ---- trails.c ---- */

/* After the story of the outage has been told.  load: its command, or NULL. */
void wait_find_outage_trail(const inquiry *q, const trace_outage *o, const trace_path *path,
                            const trace_event *load, trace_trail *trail);
/* The command of the first fault, or of the first act of an operator, that the sentences name.
 */
const trace_event *wait_named_fault(const inquiry *q);
/* Leaves out NULL, and an event that is not earlier than the last one. */
void wait_add_to_trail(trace_trail *trail, const trace_event *e);
/* The events of a delayed leg, back to its request, as far as they come after the fault. */
void wait_add_leg_to_trail(trace_trail *trail, const trace_path_leg *leg,
                           const trace_event *fault);

/* ---- path_story.c and leg_words.c ---- */

typedef struct wait_subject {
    const char *noun, *client; /* "write", "alice" */
    const trace_event *load;   /* or NULL */
} wait_subject;
wait_subject wait_subject_of(const sim_service_client *client, const trace_event *load);
/* Says a row for each leg that took much of the time.  The inquiry is at the path's end. */
/* Returns whether the request has waited in several places. */
bool wait_tell_path(inquiry *q, const wait_subject *subject, const trace_path *path);
struct wait_clause;
const char *wait_clause_words(inquiry *q, const struct wait_clause *clause);
/* For a delay of the elections. */
const char *wait_delay_words(inquiry *q, const trace_delay *d);
/* What the fault of this leg has done to it: "made n3 miss an AppendEntries from n1".  nodes:
 * all that it has stopped, or whose writes it has delayed. */
const char *wait_effect_words(inquiry *q, const trace_path_leg *leg, sim_set nodes);
/* For a leg with the fault `behind`, as of this time. */
const char *wait_catch_up_words(inquiry *q, const trace_path_leg *leg, sim_us until_us);
/* "n2 and n3 are down (line 4)" */
const char *wait_node_fault(inquiry *q, const trace_fault *f, sim_set nodes);

/* ---- past_tense.c ---- */

const char *wait_in_past(inquiry *q, const char *text);

/* ---- sentences.c ---- */

/* Stands between two clauses.  It becomes a semicolon, or in a long row a new line. */
#define WAIT_AND "\x1e"
/* Adds a line with a duration and two clauses, and a line for each further one. */
void wait_say_row(inquiry *q, sim_us us, const char *text);
/* Adds a line without a duration for each clause. */
void wait_say_untimed_rows(inquiry *q, const char *text);
/* A sentence of another inquiry, without its capital and its period. */
const char *wait_as_clause(inquiry *q, const trace_waiting_line *sentence);
const char *wait_format(inquiry *q, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Both texts, with the separator only if neither is empty. */
const char *wait_join(inquiry *q, const char *text, const char *separator, const char *more);
/* Adds a sentence that rests on the events cited since the last one. Any rank but WAIT_SUBJECT,
 * WAIT_OMISSION, WAIT_SCRIPTED and WAIT_CONTEXT states a cause. */
void wait_say(inquiry *q, wait_rank rank, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Removes the sentence that was said with this text, if it still stands alone. */
void wait_retract(inquiry *q, const char *text);
void wait_forget_symptoms(inquiry *q);
/* The next sentence or row is about this time, and not only about the inquiry's moment. */
void wait_cover(inquiry *q, sim_us from_us, sim_us to_us);
/* Forgets that time and what was cited since the last sentence, for words that are not used. */
void wait_drop_citations(inquiry *q);
/* Cites all that a sentence of another inquiry does, for one that quotes it. */
void wait_cite_sentence(inquiry *q, const trace_waiting_line *sentence);
const char *wait_line(inquiry *q, uint32_t line); /* cites it: "line 5" */
const char *wait_event(inquiry *q, uint64_t seq); /* cites it: "event 173" */
/* Whether a sentence shows the reader this line of the scenario. */
bool wait_shows_line(const trace_waiting_line *sentences, uint32_t n, uint64_t line);
bool wait_has_cited_line(const inquiry *q, uint32_t line);
bool wait_reason_shows(const inquiry *q, uint64_t line);
/* Whether the sentence shows a line that the reason does not. */
bool wait_shows_new_line(const inquiry *q, const trace_waiting_line *sentence);
/* For a sentence that would suggest `settle`, a timer or more time.  False: reruns have tried
 * that in vain. */
bool wait_may_advise_wait(inquiry *q);
/* Cites it: "`crash n1` (line 5)". */
const char *wait_command_words(inquiry *q, const trace_event *command);
const char *wait_number(inquiry *q, uint64_t n);                    /* "1,200" */
const char *wait_counted(inquiry *q, uint64_t n, const char *noun); /* "2 votes", or "" */
void wait_cite(inquiry *q, const trace_event *e);                   /* NULL is fine */
const char *wait_place(inquiry *q, const trace_event *e); /* cites it: "line 5", "at 1.2s" */
/* Cites it: "line 5", or "at 1.2s" if that line lets time pass. */
const char *wait_moment(inquiry *q, const trace_event *e);
const char *wait_places(inquiry *q);             /* of all cited: "lines 5 and 6" */
const char *wait_names(inquiry *q, sim_set set); /* "n1, n2 and n3" */
const char *wait_phrase(inquiry *q, const char *phrase, sim_set nodes); /* see phrases.h */
const char *wait_entry(inquiry *q, sim_entry_id id);                    /* "2@1" */
const char *wait_time(inquiry *q, uint64_t us); /* with three significant digits */
/* For a point in time.  wait_pack() gives it more digits if another one would look equal. */
const char *wait_instant(inquiry *q, uint64_t at_us);
/* Words between these two are only in trace_waiting_line.in_ms, which is for pictures. */
#define WAIT_PICTURE_BEGIN "\x1f<"
#define WAIT_PICTURE_END   "\x1f>"
/* The lines that set the option of these nodes: " (option heartbeat, line 3)" if one sets it
 * for all nodes, " (heartbeat of n2, line 4)" for others, and "" if they have the default. */
const char *wait_option(inquiry *q, trace_option_id option, sim_set nodes);
/* The same for one link, which may have a distance: " (from east to west takes 30ms, line 5)".
 */
const char *wait_latency(inquiry *q, sim_id from, sim_id to);
/* "waits for west, 30ms away (line 5)".  Of peers without a distance or at several places, or
 * unless they are needed, it says only "exchanges messages with".  own: 0 for a client without
 * a place. */
const char *wait_exchanges(inquiry *q, sim_id own, sim_set peers, bool are_needed);
static inline const char *wait_verb(sim_set subject, const char *singular, const char *plural)
{
    return sim_count(subject) == 1 ? singular : plural;
}
/* doubt: a sentence for a last line of its own, or NULL. */
void wait_pack(inquiry *q, const char *doubt, trace_waiting *out);

#endif
