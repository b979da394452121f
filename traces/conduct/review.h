/* review.h - what the files that judge a run by Raft's rules share (see
 * traces/conduct/breaches.h).
 *
 * The obvious way is to compare each step with what the figure prescribes for its input.  That
 * accuses correct libraries, because they may act later than in that step: when a write is
 * durable, at the end of a batch, or in a wake-up.  So a rule is judged in one of three ways.
 *
 * By history.  What a server does must follow from all that it has ever received: no leader
 * without the votes of a majority.  This holds in every design.
 *
 * By a reaction.  That is an input with all that the server does until its next input.  If
 * nothing hindered it at the start, such as a pending write, the input is in no `busy` batch,
 * and the engine is never seen to put inputs aside, then those effects belong to that input
 * alone.  If nothing hinders it at the end either, and the run does not break off there, the
 * reaction is complete, and what is missing from it was omitted: the deciding vote made no
 * leader.
 *
 * By a duty.  A commit or an apply may be reported late, and a heartbeat is due only in time. A
 * duty remembers the step in which it arose.  That step is accused once the server has had
 * ample time: while timers run, and while it is up and has no write pending.
 *
 * A server's "office" is its time as the leader of one term.  A library "shows" or "reports" a
 * change when the trace gets an event for it, which may be later than the change itself.
 *
 * Most excuses are named predicates, whose comment gives the legal behavior and its test. A
 * name in capitals is a style of tests/engines/styles/style.h, "habit" refers to
 * tests/engines/habit_engine.py, and a name like split_save to tests/engines/designs.py.
 * bench/false_breaches.c judges random runs, also those of the styles.
 *
 * A server with a stopped thread, or with a handler that has not returned, is judged only by
 * history. A storage error excuses what the server omits in that step, its open duties, and its
 * stepping down until it restarts, but not what it confirms. */
#ifndef TRACES_CONDUCT_REVIEW_H
#define TRACES_CONDUCT_REVIEW_H
#include "sim/checker/rules.h"
#include "sim/event/kind_bit.h"
#include "traces/conduct/breaches.h"
#include "traces/conduct/figure_2.h"
#include "traces/faults.h"
#include "traces/model/elections/calls.h"
#include "traces/model/event_lists.h"
#include "traces/model/hindrances.h"
#include "traces/model/members.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_options.h"
#include "traces/model/phrases.h"

#include <assert.h>
#include <inttypes.h>

/* Whether the server's log has the entry that a request names as its `prev`. */
typedef enum log_fit { FIT_UNKNOWN, FIT_MATCHES, FIT_DIFFERS } log_fit;

/* begin_reaction() sets each member. */
typedef struct reaction {
    const trace_event *input; /* NULL: none is open */
    const trace_envelope
        *message;               /* that is delivered; NULL for a forged one and other inputs */
    const trace_event *request; /* see review_request() */
    trace_node before;
    event_list effects;
    uint64_t effect_kinds; /* SIM_KIND_BIT() of each */
    bool is_prompt;        /* the engine takes the input in this call */
    bool is_alone;         /* the effects belong to this input only */
    bool is_complete;      /* at its end: it is alone, and nothing more can follow from it */
    bool is_awaited;       /* a reply whose request the server cannot have given up yet */
    bool may_guard;        /* the server may still believe in a leader (thesis 4.2.3) */
    bool was_vote_bound;   /* of a RequestVote: see is_bound() in votes.c */
    bool is_term_new;      /* no server has been in the message's term before */
    log_fit fit;           /* of the `prev` of an AppendEntries */
    uint64_t acknowledged; /* of an AppendEntries: the highest index so far, in its term */
    sim_entry_id at_prev;  /* the server's own entry there; 0@0: none */
    sim_entry_id conflict; /* its first entry that differs from one of the request; 0@0: none */
} reaction;

typedef struct duty {
    const trace_event *step; /* in which it arose; NULL: no duty is open */
    uint64_t since_us;       /* by the server's free_us */
    uint64_t index;
    bool is_reported;
} duty;

/* What a leader can know of another server in its term. */
typedef struct progress {
    uint64_t acknowledged_min, acknowledged_max; /* certainly, and possibly */
    uint64_t known_max;                          /* the highest `vouched` that has arrived */
    uint64_t sent;                               /* the highest index of any request */
    const trace_event *last_sent;
    bool is_answered;   /* last_sent is */
    bool is_installing; /* it has been sent a snapshot, and no yes since has had a `match` */
    const trace_event *idle_timer; /* the first heartbeat timer since last_sent */
    duty heartbeat;                /* to send it any request */
    duty entries;                  /* to send it the new entries, from `index` on */
    duty retry;           /* to try an earlier `prev` than `index`, which it has refused */
    duty repetition;      /* to stop sending it the entry `index`, which it has acknowledged */
    uint32_t repetitions; /* of acknowledged entries, in a row */
    uint32_t entries_replies, retry_replies; /* to requests that were sent since that duty */
} progress;

/* A server's requests to one peer. */
typedef struct calls {
    uint64_t given_up_at;               /* it may not await those before this seq */
    const trace_event *oldest, *newest; /* of the AppendEntries that may be open, or NULL */
} calls;

typedef struct server {
    sim_id id;
    const char *name;
    reaction reaction;
    uint64_t free_us;     /* the time in which nothing has kept it from its duties */
    bool has_wrong_clock; /* since a `skew` or a `drift` */
    bool is_blocked;      /* one of its handlers has not returned */
    const trace_event *boot, *timer, *membership; /* the latest of each, or NULL */
    event_list reports_of_members; /* all its events that change them, also those to come */

    /* Its disk. */
    uint64_t writes_fail_until; /* a seq before which review_write_completes() is false */
    uint64_t saved_term, saved_last;
    uint64_t acknowledged;          /* the highest index, in its present term */
    bool has_voided_acknowledgment; /* the one of the violation, by a later snapshot */
    sim_id saved_vote;
    bool has_had_stop;                /* of a thread */
    const trace_event *term_step;     /* in which it entered its term, or NULL */
    event_list promises;              /* its acknowledgments, and its commits as a leader */
    const trace_event *storage_error; /* the latest one, or NULL */

    /* What it has promised. */
    uint64_t sent_term_max; /* the highest term of its messages, or in which it has led */
    sim_id bound_vote;      /* the latest vote that it has sent or counted */
    uint64_t bound_term;    /* of that vote */
    const trace_event *dropped_vote; /* the latest change of a vote that was not bound yet */
    sim_id dropped_for;              /* the candidate of the vote before that change */

    /* Faults outside Raft's model (excuses.c). */
    const trace_event *data_loss; /* the latest one, or NULL */
    bool is_misled;

    /* What its own files must keep (restarts.c). */
    event_list confirmations;      /* of entries, by rising index */
    const trace_event *last_vote;  /* the latest grant that it has sent, or NULL */
    const trace_event *compaction; /* the latest snapshot that it has taken, or NULL */
    bool has_damaged_files;        /* by a command of the scenario */

    /* What it has received. */
    const trace_event *snapshot; /* the latest one that has arrived since its boot, or NULL */
    uint64_t heard_term, heard_commit; /* the highest in any message */
    uint64_t allowed_commit; /* the highest commit index that a request can have given it */
    sim_entry_id offered;    /* the newest entry of any request */
    event_list requests;     /* the deliveries of AppendEntries with entries */
    sim_set unreadable;      /* senders of messages that may mean anything */
    /* By sender: the last entry that such a message can have acknowledged. */
    uint64_t unreadable_up_to[SIM_NODES_MAX + 1];
    uint64_t asked_in[SIM_NODES_MAX + 1]; /* by candidate: the highest term */
    calls calls[SIM_NODES_MAX + 1];       /* by peer */
    const trace_event *contact;           /* see start_of_guard() in votes.c */
    event_list timer_restarts;            /* inputs that had to restart its election timer */

    /* Its elections. */
    const trace_event
        *campaign;       /* the input on which it last voted for itself; NULL: unknown */
    uint64_t sent_term;  /* of its latest RequestVote since its boot */
    uint64_t votes_term; /* of votes_min and votes_max */
    const trace_event *first_request;  /* for votes, of the highest term since its start */
    sim_set votes_min, votes_max;      /* that it has certainly and possibly counted */
    const trace_event *pre_vote_round; /* the input that began its latest one */
    const trace_event *pre_vote_requests[SIM_NODES_MAX + 1]; /* the latest to each server */
    const trace_event *transfer; /* the latest TimeoutNow that it has got */
    sim_set pre_votes;           /* that it has certainly counted in that round */
    sim_set pre_vote_refusals;   /* that have arrived in that round, also late ones */
    duty election;
    const trace_event *ignored_timer; /* the first since that duty */

    /* A change whose write has failed since its boot, and has not been repeated. */
    const trace_event *failed_change; /* the error, or NULL */
    sim_membership failed_members;
    bool uses_failed_change;

    /* Its leadership. */
    const trace_event *elected;   /* its latest election; NULL also after a preset one */
    const trace_event *heartbeat; /* the latest such timer of this office, or NULL */
    uint64_t led_term;            /* the latest one that it has stopped leading */
    uint64_t inherited;           /* the index of its last entry when it was elected */
    progress *peers;              /* by id */
    duty command;                 /* to append or refuse a client's command */

    uint64_t led_up_to; /* the highest index that it can have committed as an earlier leader */

    uint64_t known_committed; /* review.committed when its latest message came */
    duty commit, apply;
    uint64_t applied;    /* by the library's own state machine */
    duty latest_command; /* to apply the newest committed command; it follows `apply` */
} server;

/* A leader has won the term in which it has asked for votes, even if it never saves that. */
static inline uint64_t review_term_of_office(const server *s, const trace_node *n)
{
    return s->sent_term > n->term ? s->sent_term : n->term;
}

/* What is known of a message, by the seq of its send. */
typedef struct message_facts {
    const trace_event *next; /* an AppendEntries: the next one on its link, or NULL */
    uint64_t vouched;        /* see note_vouched() in commits.c */
    bool misleads;           /* see excuses.c */
    bool is_answered;
    bool is_prompt_reply; /* it was sent in a reaction that had only its request to answer */
    bool is_due_refusal;  /* a reply to a request whose `prev` did not match */
} message_facts;

/* Most events send or deliver an AppendEntries or its reply, and few rules read all four of
 * these.  So for a `subject` they are kinds of their own, which SEND and DELIVER leave out. */
enum {
    KIND_SENT_APPEND = SIM_EVENT_COUNT,
    KIND_SENT_APPEND_REPLY,
    KIND_GOT_APPEND,
    KIND_GOT_APPEND_REPLY,
    KINDS
};
#define SENT_APPENDS        (UINT64_C(1) << KIND_SENT_APPEND)
#define SENT_APPEND_REPLIES (UINT64_C(1) << KIND_SENT_APPEND_REPLY)
#define GOT_APPENDS         (UINT64_C(1) << KIND_GOT_APPEND)
#define GOT_APPEND_REPLIES  (UINT64_C(1) << KIND_GOT_APPEND_REPLY)
#define ALL_SENDS           (SIM_KIND_BIT(SEND) | SENT_APPENDS | SENT_APPEND_REPLIES)
#define ALL_DELIVERIES      (SIM_KIND_BIT(DELIVER) | GOT_APPENDS | GOT_APPEND_REPLIES)
#define ALL_KINDS           ((UINT64_C(1) << KINDS) - 1)

typedef struct review {
    const trace *t;
    trace_model *model;      /* just before the event that is being judged */
    const trace_node *nodes; /* the model's */
    uint32_t nodes_n;
    const trace_event *end; /* follows the last event that is judged */
    trace_breaches *out;
    const trace_event *command; /* of the scenario: the latest one, or NULL */
    const trace_event *write;   /* the latest request of a `propose` or a `request` */
    server *servers;            /* by id */
    message_facts *messages;
    uint32_t readers[KINDS];      /* a bit for each subject that reads this kind */
    uint32_t judges_of_reactions; /* the same for those that have that function */
    uint64_t highest_term;        /* that any server has been in */
    /* One PreVote proves that for all, also for one that has waited for its sender's disk. */
    bool pre_votes_name_next_term;
    uint64_t committed; /* the highest index that any server has committed */
    uint64_t decided;   /* the same for a leader that has not shown its commit yet */
    trace_habits habits;
    bool reports_applies;
    /* Only an event that is no routine can change which nodes a fault hinders. */
    sim_set knows_fault, has_fault;
    bool has_other_votes; /* it declares another design of elections */
    bool changes_members; /* some server has had a membership entry */
    bool is_hosted;       /* an adapter makes its reports */
    bool has_passed;      /* see trace_breaches_find_in_passed() */
    bool only_safety;     /* see trace_breaches_find_unsafe() */
    bool lacks_proof;     /* from here on, no step can be called unsafe */
    bool is_open;         /* the run goes on after `end` */
    uint64_t judged;      /* see trace_stretch */
    const char *members_in_deed, *members_in_row; /* of the latest review_members(), or NULL */

    /* If the last event is a violation.  Otherwise these are NULL and RULE_COUNT. */
    const trace_event *violation;
    check_rule verdict;
    trace_model *final; /* at that event */
} review;

/* ---- review.c ---- */

/* Adds a breach, whose topic is that of its rule, unless a storage error excuses the step.  In
 * both cases the caller may fill in the result, which is valid until the next call. */
trace_breach *review_accuse(review *r, const server *s, conduct_rule rule,
                            const trace_event *step, const char *format, ...)
    __attribute__((format(printf, 5, 6)));
/* Says whose entries the breach is about, and which. */
static inline void breach_set_entries(trace_breach *b, sim_id whose, uint64_t first,
                                      uint64_t last)
{
    b->whose = whose;
    b->index_min = first;
    b->index_max = last;
}
static inline const trace_node *review_node(const review *r, sim_id id)
{
    assert(id - 1U < r->nodes_n);
    return &r->nodes[id - 1];
}
const trace_node *review_final_node(const review *r, sim_id id); /* at the violation */
/* The event of the violation's fact 0 or 1, or NULL. */
const trace_event *review_fact(const review *r, int fact);
sim_range review_timeout(const review *r, const server *s); /* its election timeout */
sim_us review_patience(const review *r, const server *s);   /* for what a library may do late */
/* The send of the request that this reply answers.  NULL unless the reply was prompt: about the
 * others, the rules do not know what else the server had done in between. */
const trace_event *review_request(const review *r, const trace_event *reply);
/* The term of an entry of the server's log or snapshot.  False: the trace shows none. */
bool review_term_at(const review *r, sim_id id, uint64_t index, uint64_t *term);
/* Whether the server is writing, and all of that becomes durable before it crashes or the run
 * fails.  A message that has not waited for such a write has done no harm. */
bool review_write_completes(const review *r, server *s, const trace_event *now);
/* "n1", "n1 and n2", "n1, n2 and n3".  Valid as long as the breaches. */
const char *review_names(review *r, sim_set set);
/* "the membership (voter n1, learner n2)", for what a node changes. */
const char *review_new_members(review *r, const sim_membership *members);
/* "its members (voters n1 and n2)" */
const char *review_members(review *r, const sim_membership *members);
const char *review_duration(review *r, sim_us us);

/* The first message that the reaction sends to that server (0: any), or NULL. */
static inline const trace_event *reaction_sent(const reaction *re, trace_rpc rpc, bool reply,
                                               sim_id to)
{
    if (!(re->effect_kinds & SIM_KIND_BIT(SEND)))
        return NULL;
    for (size_t i = 0; i < re->effects.n; i++) {
        const trace_event *e = re->effects.at[i];
        const trace_envelope *m = e->kind == SIM_EVENT_SEND ? trace_envelope_of(e) : NULL;
        if (m && m->rpc == rpc && m->reply == reply && (!to || m->head.to == to))
            return e;
    }
    return NULL;
}
/* Its first effect of that kind, or NULL. */
static inline const trace_event *reaction_effect(const reaction *re, sim_event_kind kind)
{
    if (!(re->effect_kinds >> kind & 1))
        return NULL;
    size_t i = 0;
    while (re->effects.at[i]->kind != kind)
        i++;
    return re->effects.at[i];
}
/* The reply to its input, or NULL. */
static inline const trace_event *reaction_reply(const reaction *re)
{
    const trace_envelope *m = re->message;
    return m && m->rpc && !m->reply ? reaction_sent(re, m->rpc, /*reply=*/true, m->head.from)
                                    : NULL;
}
static inline bool reaction_takes(const reaction *re, trace_rpc rpc, bool reply)
{
    return re->message && re->message->rpc == rpc && re->message->reply == reply;
}
static inline bool has_had_storage_error(const server *s) /* since its boot */
{
    return s->storage_error && (!s->boot || s->boot < s->storage_error);
}
/* Whether the server is restarting, and its writes have only shown its memory. */
static inline bool review_shows_what_was_saved(const review *r, const server *s)
{
    return r->t->header.mirrors_memory && s->reaction.input &&
           s->reaction.input->kind == SIM_EVENT_RESTART;
}
static inline bool is_timer(const trace_event *e, sim_timer timer)
{
    return e->kind == SIM_EVENT_TIMER && e->as->timer.timer == timer;
}
static inline bool appends_membership(const trace_event *e)
{
    if (e->kind != SIM_EVENT_APPEND)
        return false;
    for (uint32_t i = 0; i < e->as->append.n; i++)
        if (e->as->append.entries[i].kind == SIM_ENTRY_CONFIG)
            return true;
    return false;
}

static inline bool is_yes(const trace_event *reply)
{
    return reply && trace_envelope_of(reply)->answer == TRACE_YES;
}
/* A server may refuse for any reason that it states, such as a storage error (SKIPS_WORK). */
static inline bool is_refusal_without_reason(const trace_event *reply)
{
    return reply && trace_envelope_of(reply)->answer == TRACE_NO && !reply->as->message.why;
}
/* Whether the input is stale by a term that the server has heard before, and saves only now. */
static inline bool is_of_passed_term(const review *r, const server *s)
{
    const uint64_t term = review_node(r, s->id)->term;
    return s->reaction.message->head.term < term && term <= s->heard_term;
}
/* The voters that the server certainly had at the input.  None if it reports a change in this
 * reaction, because it may have made that earlier. */
static inline sim_set certain_voters(const reaction *re)
{
    return reaction_effect(re, SIM_EVENT_CONFIG) ? 0 : trace_voters(re->before.members);
}

/* Does nothing if the duty is open already. */
static inline void duty_open(duty *d, const server *s, const trace_event *step, uint64_t index)
{
    if (!d->step)
        *d = (duty){.step = step, .since_us = s->free_us, .index = index};
}
/* True once for each duty. */
static inline bool duty_expires(duty *d, const server *s, sim_us patience_us)
{
    if (!d->step || d->is_reported || s->free_us - d->since_us < patience_us)
        return false;
    d->is_reported = true;
    return true;
}

/* Whether a log that ends with `a` is less up to date than one that ends with `b`. */
static inline bool is_behind(sim_entry_id a, sim_entry_id b)
{
    return trace_log_is_ahead(b, a);
}

/* ---- calls.c ---- */

/* Whether the server must still be waiting for the reply to this send. */
bool calls_await(const review *r, const server *s, const trace_event *request);
/* Takes each event, after the rules have. */
void calls_follow(review *r, const trace_event *e);

/* ---- commits.c ---- */

/* Whether a leader has no quorum for this entry without its own copy. */
bool commits_need_own_copy(const review *r, const server *s, uint64_t index);

/* ---- excuses.c ---- */

/* Takes each event of these kinds, before the rules do. */
#define EXCUSES_KINDS                                                                          \
    (SIM_KIND_BIT(SEND) | SIM_KIND_BIT(DELIVER) | SIM_KIND_BIT(RESTART) | SIM_KIND_BIT(DISK))
void excuses_follow(review *r, const trace_event *e);
/* Whether a fault outside Raft's model can have made the server break this rule in that step.
 */
bool excuses_cover(const review *r, const server *s, conduct_rule rule,
                   const trace_event *step);

/* ---- logs.c ---- */

/* Whether the server's log has this index from a request of its present term, which may have
 * come in any earlier step.  Up to there, the log is then that of the term's leader. */
bool logs_was_offered(const review *r, const server *s, uint64_t index);

/* ---- members.c ---- */

/* Whether the set is a quorum by any membership that the node of `e` has reported, from the
 * event `since` to the end of the call that has `e`.  half: as in sim_is_quorum(). */
bool members_allow(const review *r, const trace_event *since, const trace_event *e, sim_set set,
                   bool half);
/* For a violation in which the server has wrong members.  If those come from a change that it
 * has failed to store, this accuses that earlier step, and returns true. */
bool members_blame_failed_change(review *r, const server *s);
/* These take the place of Figure 2's rules about quorums once the members have changed.  The
 * set has all nodes that the server can have counted. */
void members_judge_commit(review *r, server *s, const trace_event *e, sim_set holders);
void members_judge_election(review *r, server *s, const trace_event *e, sim_set votes);

/* ---- reads.c and snapshots.c: these follow the last event, and move the model ---- */

void reads_explain_stale_read(review *r);
void snapshots_explain_wrong_members(review *r);

/* ---- the rules ---- */

/* Each file judges one subject.  `reaction` and `time` may be NULL. */
typedef struct subject {
    /* Of the events that it must read in this review.  With none, it is left out. */
    uint64_t (*kinds)(const review *r);
    /* Each such event of the server, after the reaction to it has begun if it is an input. */
    void (*event)(review *r, server *s, const trace_event *e);
    /* The end of a reaction whose effects are its own.  The model shows the server after it. */
    void (*reaction)(review *r, server *s);
    /* The server has had more free time. */
    void (*time)(review *r, server *s);
} subject;
extern const subject review_terms, review_votes, review_campaigns, review_timers,
    review_appends, review_replication, review_commits, review_logs, review_changes,
    review_snapshots, review_restarts, review_last_step;

#endif
