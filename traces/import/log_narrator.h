/* log_narrator.h - what the events so far have told about a cluster, while its facts become a
 * recording. To tell a fact is to write its events and to update this state.
 *
 * One log can tell of another server: a vote that arrived was sent, whether or not the sender's
 * log shows it. Such an event names the writer of the line as its witness. It changes the
 * other server's term, vote or role only if narrator_can_be_in() allows the term. */
#ifndef TRACES_IMPORT_LOG_NARRATOR_H
#define TRACES_IMPORT_LOG_NARRATOR_H
#include "traces/import/log_events.h"

enum { REACTION_US = 5000 }; /* an input this recent is taken for the cause of an event */
#define ALREADY_LEADER                                                                         \
    "was already leader" /* for a leadership that began before its log or the period */

typedef enum role { UNKNOWN, FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER } role;

typedef struct server {
    role role;
    uint64_t term;              /* its latest known term, which is current if has_term */
    uint64_t first_term;        /* that its own log states, also later; 0: none */
    uint64_t campaign;          /* the term that it last campaigned for, or 0 */
    uint64_t log_end;           /* in its latest request for a vote, or 0 */
    int64_t retired_us;         /* when it last stopped leading, or 0 */
    uint32_t vote;              /* in its term; 0: none is known */
    uint32_t seen_leader;       /* its latest known leader since its start, or itself, or 0 */
    sim_set voters, unanswered; /* unanswered: peers that its campaign could not reach */
    const log_fact *role_source, *term_source; /* the facts that have set these */
    const log_fact *stop;                      /* NULL unless it is down */
    const log_fact *urged; /* its latest TimeoutNow, which starts an election without a timer */
    const log_fact *previous,
        *next;                /* in its own log: the latest fact that was told, and the next */
    uint64_t input, input_us; /* its latest arrival, timer or stop; seq 0: it is no cause */
    bool follows;             /* it has not lost seen_leader */
    bool stopping;            /* it has announced its stop */
    bool wins;                /* its own log has a won election */
    bool gave_up_vote;        /* as leader, it has listed the voters without itself */
    bool is_nonvoter;         /* by its latest list */
    bool has_own_term;        /* its own log has shown a term */
    bool has_term, campaign_open; /* open: it has not yet entered the campaign's term */
} server;

/* What has been told of the latest message with some sender, receiver, type, term and answer.
 */
typedef struct message_state {
    uint32_t send; /* the seq of its send, or 0 */
    bool has_arrived;
} message_state;

typedef struct narrator {
    event_writer *w;
    const log_setting *setting;
    server servers[LOG_SERVER_SLOTS];
    sim_key_table messages; /* numbers the states, from 1 */
    message_state *states;
    size_t states_n, states_capacity;
    sim_key_table
        winners; /* by server and term: its leadership is in its own log, or was told */
    uint32_t leader, former_leader; /* the latest, and the one before it */
    uint32_t retired;               /* the latest leader, if it resigned before the period */
    uint64_t leader_term;           /* 0: unknown */
    uint64_t quorum;                /* the latest that was told since a list of voters, or 0 */
    sim_set removed;                /* no voters, by a leader's own list */
    bool has_bare_requests;         /* a line has shown an arrival without its term */
    const log_fact *listing;        /* the latest list of voters */
    size_t fatal_lines_told;        /* of the setting's */
} narrator;

/* ---- log_event_roles.c ---- */

/* Begins an event of the server, caused by its latest input if that is recent. */
void narrator_begin_event(narrator *n, const char *kind, uint32_t id);
/* Begins an event that becomes the server's latest input. `cause` is a seq, or 0. */
void narrator_begin_input(narrator *n, const char *kind, uint32_t id, uint64_t cause);
bool narrator_is_in_term(const server *s, uint64_t term);
/* Whether the server can be in this term now, judging by its own log. */
bool narrator_can_be_in(const narrator *n, uint32_t id, uint64_t term);
/* These three write nothing if the server has that term or vote already. follow_in also makes
 * it a follower in a new term. */
void narrator_enter_term(narrator *n, uint32_t id, uint64_t term);
void narrator_follow_in(narrator *n, uint32_t id, uint64_t term);
void narrator_vote(narrator *n, uint32_t id, uint32_t candidate);
/* Makes the server the latest leader, without an event. Term 0 is unknown. */
void narrator_change_leader(narrator *n, uint32_t id, uint64_t term);
/* take_role always writes a role event. tell_role does so only if the fact is a change. */
void narrator_take_role(narrator *n, uint32_t id, role to, const char *why);
void narrator_tell_role(narrator *n, const log_fact *fact, role to);
/* The fact shows that its server leads, or has just led. If it has no role yet, its log begins
 * after the election, and it becomes the leader, unless it cannot be in that term, or may be
 * the known leader under another name. has_term: the fact's term is the server's own. */
void narrator_find_leading(narrator *n, const log_fact *fact, bool has_term);
void narrator_start(narrator *n, const log_fact *fact, bool has_term);
void narrator_stop(narrator *n, const log_fact *fact);

/* ---- log_event_messages.c ---- */

/* The fact's server asks for a vote, answers a request, or gets the answer. */
void narrator_tell_request(narrator *n, const log_fact *fact);
void narrator_tell_answer(narrator *n, const log_fact *fact);
void narrator_hear_answer(narrator *n, const log_fact *fact);
/* It sends or receives a message of the type that the fact names. */
void narrator_tell_message(narrator *n, const log_fact *fact);
/* Any of these, with itself as the peer. */
void narrator_tell_own_message(narrator *n, const log_fact *fact);
void narrator_tell_quorum(narrator *n, const log_fact *fact, uint64_t votes);

/* ---- log_event_leaders.c ---- */

void narrator_see_leader(narrator *n, const log_fact *fact);
void narrator_lose_leader(narrator *n, const log_fact *fact);

#endif
