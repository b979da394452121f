/* checker.h - the invariants: they judge the stream of events and nothing else, each event as
 * it comes and in constant time.  They forget nothing, so their memory grows with the committed
 * log.
 *
 *     sim_check *c = sim_check_new(pool, 3, names, &first);
 *     if (!sim_check_event(c, &event))
 *         puts(sim_check_violation(c)->other);
 *
 * So a run, a stored trace and a recording that somebody else wrote are judged alike.  Which
 * events an invariant needs stands with its name and its promise in invariants.h.
 *
 * The first violation stays; what follows from it proves nothing, and is not judged.  Nor is it
 * recorded, so from then on the checker's answers describe the moment of the violation. */
#ifndef SIM_CHECKER_CHECKER_H
#define SIM_CHECKER_CHECKER_H
#include "sim/checker/waivers.h"
#include "sim/event/event.h"

typedef struct sim_check sim_check;

typedef struct sim_check_finding {
    const char *invariant, *cite; /* static */
    char one[256], other[256];    /* the two facts that contradict each other */
    uint64_t one_seq, other_seq;  /* the events that showed them; 0: it was so from the start */
    check_rule rule;
    sim_id one_node; /* whose act the first fact is; 0: it describes a log or a state */
    uint64_t one_index, other_index; /* the log index that each fact is about, or 0 */
} sim_check_finding;
/* Sets the rule, and with it the invariant and its citation. */
void sim_check_finding_name(sim_check_finding *finding, check_rule rule);
/* Whether the run is to show the violation of another invariant than that of this rule. */
bool sim_check_awaits_another(const sim_check *c, check_rule rule);
/* Makes a breach of step_rules.h the violation.  `deed` is a sentence about the event `seq`. */
void sim_check_accuse_step(sim_check *c, check_rule rule, sim_id node, uint64_t seq,
                           const char *deed);

/* All its memory is the pool's, and goes with it.  names: by id, [0] is not used, a NULL stands
 * behind the last; they must live as long as the checker.  first: who is a member before any
 * log says so. */
sim_check *sim_check_new(sim_pool *pool, uint32_t nodes, const char *const *names,
                         const sim_membership *first);
uint64_t sim_check_bytes(const sim_check *c); /* of memory that it has in use */
/* Equal for two checkers that will give the same verdicts on a cluster's future events. */
uint64_t sim_check_fingerprint(const sim_check *c);
/* NULL: none so far. */
const sim_check_finding *sim_check_violation(const sim_check *c);

/* Who is a member on a node: unless its log says so from append on, its `config` events alone.
 */
void sim_check_members(sim_check *c, sim_members_count count);
/* Gives the membership that a configuration entry of the current event sets.  False: unknown,
 * as for an entry that holds only a difference. */
typedef bool sim_config_reader(const void *self, const sim_entry *entry, sim_membership *out);
/* Without a reader, an entry's bytes are its membership in the notation of traces. */
void sim_check_read_configs(sim_check *c, sim_config_reader *reader, const void *self);
/* See sim_engine.commits_with_half. */
void sim_check_allow_half(sim_check *c, bool allowed);
typedef struct sim_check_design { /* see sim_engine */
    bool leaders_ordered_by_node, stores_leader_as_vote, leader_resumes;
    bool mirrors_memory; /* its writes do not show what is durable */
} sim_check_design;
/* Call it before the first event. */
void sim_check_declare(sim_check *c, sim_check_design design);
/* For recordings that lack events: this one of sim_invariants is not judged. */
void sim_check_leave_out(sim_check *c, size_t invariant);
/* A breach of this rule is no violation. */
void sim_check_leave_out_rule(sim_check *c, check_rule rule);
/* Leaves these rules out.  `tell` may be NULL; it hears of each breach of any rule that is left
 * out, while the event that shows it is judged. */
typedef void sim_breach_fn(void *self, sim_id node, check_rule rule);
void sim_check_waive(sim_check *c, check_waivers rules, sim_breach_fn *tell, void *self);
/* No events of this kind come.  Without `disk` an entry counts as durable when it is in the
 * log, without `config` a node is taken to count by the newest configuration there. */
void sim_check_without(sim_check *c, sim_event_kind kind);
/* In a recording, a snapshot without a hash has an unknown state.  In a run, its hash is 0. */
void sim_check_without_hashes(sim_check *c);

/* Four checks are early: they report a false acknowledgment, an older term's entry that is
 * committed by counting, a message in an unsaved term, and the second use of a term that its
 * leader has forgotten, before these do damage.  invariant says what becomes of their findings:
 *   NULL    They are violations at once.
 *   ""      The first is deferred, and judging goes on.  A new checker starts like this.
 *   a name  The first of this invariant is deferred, and takes the place of a later violation
 *           of another invariant.  The name must live as long as the checker. */
void sim_check_await(sim_check *c, const char *invariant);

/* Returns the scenario's name of a request, or NULL. number: its serial in the session, or its
 * id if session is 0. It is called only to describe a violation. */
typedef const char *sim_request_namer(const void *self, uint64_t session, uint64_t number);
void sim_check_name_requests(sim_check *c, sim_request_namer *namer, const void *self);
/* Makes the deferred finding the violation; its other_seq is the event that showed it.  Returns
 * the node of that event, or 0 if nothing is deferred or there is a violation already. */
sim_id sim_check_raise_deferred(sim_check *c);
/* If no finding of the awaited invariant is deferred, defers the first of another one. */
void sim_check_defer_unawaited(sim_check *c);

/* The highest index that any node has shown as committed. */
uint64_t sim_check_committed(const sim_check *c);
/* The voters of the node that has committed it. */
sim_set sim_check_voters(const sim_check *c);
/* The highest index up to `to` that the node can commit now, by the membership that it has
 * reported so far.  At least its commit index, unless `to` is lower. */
uint64_t sim_check_committable(sim_check *c, sim_id node, uint64_t to);
/* The highest index of the node's log that a former leader may have committed without showing it
 * (unreported_commits.c), or 0. */
uint64_t sim_check_decided_by_former_leader(const sim_check *c, sim_id node);
/* The membership that the node must use by its log, and the index of its entry or 0.  False: it
 * is unknown, or the engine does not promise to follow its log at once. */
bool sim_check_logged_members(const sim_check *c, sim_id node, sim_membership *out,
                              uint64_t *index);

typedef enum sim_entry_fate {
    SIM_ENTRY_OPEN,
    SIM_ENTRY_COMMITTED,
    SIM_ENTRY_LOST,
    SIM_ENTRY_FORGOTTEN, /* it will never be known */
} sim_entry_fate;
/* What the committed log says of an entry.  `leader` wrote it; that matters only where a term
 * can have several leaders. */
sim_entry_fate sim_check_fate(const sim_check *c, sim_entry_id entry, sim_id leader);
/* Whether the node's log has such an entry after its snapshot. */
bool sim_check_log_has(const sim_check *c, sim_id node, sim_entry_id entry, sim_id leader);

/* ---- events; false: an invariant is violated ----------------------------------------- */

/* Each of these judges one kind of event.  The frequent ones take values, so that a caller who
 * knows the kind need not put the event into memory. */
bool sim_check_append(sim_check *c, uint64_t seq, sim_id node, uint64_t index,
                      const sim_entry *entries, uint32_t n);
bool sim_check_commit(sim_check *c, uint64_t seq, sim_id node, uint64_t to);
bool sim_check_apply(sim_check *c, uint64_t seq, sim_id node, uint64_t from, uint64_t to,
                     const uint64_t *hashes);
bool sim_check_claim(sim_check *c, uint64_t seq, sim_id node, sim_id to, uint64_t term,
                     sim_claim claim);
/* A message reaches a node of a hosted engine.  Call it before the events of that step. */
void sim_check_delivered(sim_check *c, const sim_message *m, sim_claim claim);
/* A message that the script forged.  The claim of a heartbeat is the empty range after its
 * `prev`: first is last + 1. */
SIM_COLD void sim_check_forged(sim_check *c, sim_id to, uint64_t term, sim_claim claim);
/* Completes such a claim from the message's fields; a sim_field_fn. */
void sim_check_forged_field(void *claim, const sim_field *field);
/* continued: another write of the same step follows. */
bool sim_check_submitted(sim_check *c, uint64_t seq, sim_id node, uint64_t write,
                         bool continued);
bool sim_check_durable(sim_check *c, sim_id node, uint64_t write, bool log, uint64_t last);
bool sim_check_response(sim_check *c, uint64_t seq, sim_id node, uint64_t request, bool ok,
                        sim_entry_id at, uint64_t session);
/* The message that the node has sent at the event `sent` arrives. */
void sim_check_heard(sim_check *c, sim_id from, uint64_t sent);
bool sim_check_rare(sim_check *c, const sim_event *n);

SIM_INLINE bool sim_check_disk(sim_check *c, const sim_event *n)
{
    const sim_disk_op op = n->as.disk.op_id; /* submitted and durable are nearly all */
    if (op == SIM_DISK_OP_SUBMITTED)
        return sim_check_submitted(c, n->seq, n->node, n->as.disk.write,
                                   n->as.disk.what_id == SIM_DISK_WHAT_CONTINUED);
    if (op == SIM_DISK_OP_DURABLE)
        return sim_check_durable(c, n->node, n->as.disk.write,
                                 n->state.changed & SIM_STATE_DURABLE, n->state.durable);
    const sim_event whole = *n;
    return sim_check_rare(c, &whole);
}

SIM_INLINE bool sim_check_event(sim_check *c, const sim_event *n)
{
    switch (n->kind) {
    case SIM_EVENT_SEND:
        if (!n->as.message.forged)
            return sim_check_claim(c, n->seq, n->node, n->as.message.message->to,
                                   n->as.message.message->term, n->as.message.claim);
        if (n->as.message.scripted != SIM_SCRIPTED_REFUSE) /* a no misleads nobody */
            sim_check_forged(c, n->as.message.message->to, n->as.message.message->term,
                             n->as.message.claim);
        return true;
    case SIM_EVENT_DELIVER:
        sim_check_heard(c, n->as.message.message->from, n->cause ? n->cause : n->seq);
        return true;
    case SIM_EVENT_COMMIT:
        return sim_check_commit(c, n->seq, n->node, n->as.range.to);
    case SIM_EVENT_DISK:
        return sim_check_disk(c, n);
    case SIM_EVENT_RESPONSE:
        return sim_check_response(c, n->seq, n->node, n->as.request.id,
                                  n->as.request.status == SIM_STATUS_OK, n->as.request.point,
                                  n->as.request.session);
    case SIM_EVENT_APPEND:
        if (!(n->state.changed & SIM_STATE_DURABLE))
            return sim_check_append(c, n->seq, n->node, n->as.append.index,
                                    n->as.append.entries, n->as.append.n);
        break;
    case SIM_EVENT_APPLY:
        if (!n->as.apply.session && !n->as.apply.wrong)
            return sim_check_apply(c, n->seq, n->node, n->as.apply.from, n->as.apply.to,
                                   n->as.apply.hashes);
        break;
    case SIM_EVENT_REQUEST:
        if (!n->as.request.linearizable)
            return true;
        break;
    case SIM_EVENT_TERM:
    case SIM_EVENT_VOTE:
    case SIM_EVENT_ROLE:
    case SIM_EVENT_TRUNCATE:
    case SIM_EVENT_SNAPSHOT:
    case SIM_EVENT_CONFIG:
    case SIM_EVENT_CRASH:
    case SIM_EVENT_RESTART:
    case SIM_EVENT_NOTE:
    case SIM_EVENT_PREEMPT:
    case SIM_EVENT_PROCEED:
    case SIM_EVENT_LOSS:
        break;
    case SIM_EVENT_CLIENT:
    case SIM_EVENT_SECTION:
    case SIM_EVENT_COMMAND:
    case SIM_EVENT_TIMER:
    case SIM_EVENT_DROP:
    case SIM_EVENT_DUPLICATE:
    case SIM_EVENT_HOLD:
    case SIM_EVENT_CONNECTION:
    case SIM_EVENT_PAUSE:
    case SIM_EVENT_RESUME:
    case SIM_EVENT_PARTITION:
    case SIM_EVENT_HEAL:
    case SIM_EVENT_EXPECT:
    case SIM_EVENT_VIOLATION:
    case SIM_EVENT_COUNT:
        return true; /* nothing that an invariant speaks of */
    }
    const sim_event whole = *n; /* so that nobody else needs it in memory */
    return sim_check_rare(c, &whole);
}

#endif
