/* annotate.c - the optional fields that explain an event: quorums, refusals and waits.
 *
 * Only observers see these fields. The digest and the checkers do not, so a run without
 * observers pays nothing for them. Quorums follow from the claims of delivered messages, or
 * from their standard names. A quorum that depends on any other message is not named.
 *
 * A *claim* is what an engine says that a message means, such as a vote or an acknowledgment.
 * Until it crashes, a server remembers the highest such *support* from each node, and the event
 * that first brought it.  If n1 commits index 5 after the `ok` of n2 and its own write, those
 * two events become the `causes` of the commit. */
#include "sim/annotations.h"
#include "sim/base/compare.h"
#include "sim/event/emit.h"
#include "sim/membership.h"
#include "sim/message.h"
#include "sim/quorum.h"

#include <string.h>

/* The event by which a server learned of a vote, or of entries on a disk. */
typedef struct support {
    uint64_t seq, term;
    uint64_t index; /* the last entry that is durable; 0 for a vote */
} support;

typedef struct sim_annotations {
    support *votes, *acks; /* by the supporter's id; the server supports itself, too */
    /* The same for messages whose meaning is unknown: the most that they can have said. */
    support *possible_votes, *possible_acks;
    uint64_t last; /* index of its log, as in the events so far */
    uint64_t *causes;
    uint64_t elected_term; /* the last one in which it was elected */
    bool has_led;          /* that term, and no higher node of the same has displaced it */
    sim_id transferring;   /* as last reported */
    sim_catch_up catch_up;
    sim_arena members; /* of its latest append */
} sim_annotations;

enum { SUPPORT_LISTS = 4 }; /* they share one allocation */

static sim_annotations *annotations_of(sim *t, sim_node *node)
{
    if (!node->annotations) {
        const size_t ids = t->nodes + 1;
        sim_annotations *a = node->annotations = sim_pool_alloc(t->pool, sizeof *a);
        a->votes = sim_pool_alloc(t->pool, SUPPORT_LISTS * ids * sizeof *a->votes);
        a->acks = a->votes + ids;
        a->possible_votes = a->acks + ids;
        a->possible_acks = a->possible_votes + ids;
        a->causes = sim_pool_alloc(t->pool, ids * sizeof *a->causes);
        a->members.pool = t->pool;
    }
    return node->annotations;
}

/* A library may lead a term that it has not saved, and then the events have an earlier one. */
static uint64_t term_of(const sim_node *node)
{
    return node->view.role == SIM_LEADER && node->view.term > node->reported_term
               ? node->view.term
               : node->reported_term;
}

/* A duplicate or a late message does not replace the one that brought the news. */
static void remember(support *known, support news)
{
    if (!known->seq || news.term > known->term ||
        (news.term == known->term && news.index > known->index))
        *known = news;
}

typedef struct reply_fields {
    bool has_answer, yes, has_match, pre_vote;
    uint64_t match;
} reply_fields;

static void read_reply_field(void *to, const sim_field *f)
{
    reply_fields *r = to;
    if (f->kind == SIM_FIELD_NUMBER && strcmp(f->name, "match") == 0) {
        r->has_match = true;
        r->match = f->number;
    } else if (f->kind == SIM_FIELD_YESNO && strcmp(f->name, "pre_vote") == 0) {
        r->pre_vote = f->number != 0;
    } else if (f->kind == SIM_FIELD_YESNO &&
               (strcmp(f->name, "granted") == 0 || strcmp(f->name, "ok") == 0)) {
        r->has_answer = true;
        r->yes = f->number != 0;
    }
}

static bool never_supports(sim_message_kind kind)
{
    return kind.rpc == SIM_RPC_PRE_VOTE || (kind.rpc != SIM_RPC_OTHER && !kind.reply);
}

/* A hosted engine need not have claims, or may have them for only some of its messages.  Then
 * the standard fields decide.  A message that lacks them is at most possible support. */
static void remember_unclaimed(const sim *t, const sim_node *node, const sim_event *event)
{
    sim_annotations *a = node->annotations;
    const sim_message *m = event->as.message.message;
    const sim_message_kind kind = sim_message_kind_of(t->engine, m->type);
    if (never_supports(kind))
        return;
    const bool is_vote = sim_is_reply(kind, SIM_RPC_VOTE);
    const bool is_ack = sim_is_reply(kind, SIM_RPC_APPEND);
    reply_fields reply = {0};
    if (is_vote || is_ack)
        sim_message_describe(t->engine, m, read_reply_field, &reply);
    if (reply.pre_vote || (reply.has_answer && !reply.yes))
        return;
    if (is_vote && reply.yes) {
        remember(&a->votes[m->from], (support){event->seq, m->term, 0});
    } else if (is_ack && reply.yes && reply.has_match) {
        if (reply.match)
            remember(&a->acks[m->from], (support){event->seq, m->term, reply.match});
    } else {
        if (!is_ack)
            a->possible_votes[m->from] =
                (support){event->seq, sim_max(node->view.term, node->reported_term), 0};
        if (!is_vote)
            a->possible_acks[m->from] = (support){event->seq, term_of(node), a->last};
    }
}

static void remember_message(const sim *t, const sim_node *node, const sim_event *event)
{
    sim_annotations *a = node->annotations;
    const sim_message *m = event->as.message.message;
    if (event->as.message.ignored)
        return;
    const sim_claim claim = sim_message_claim(t->engine, m);
    if (claim.kind == SIM_CLAIM_VOTE && claim.who == m->to)
        remember(&a->votes[m->from], (support){event->seq, m->term, 0});
    else if (claim.kind == SIM_CLAIM_HOLDS)
        remember(&a->acks[m->from], (support){event->seq, m->term, claim.last});
    else if (t->hosted && (claim.kind == SIM_CLAIM_NONE || claim.kind == SIM_CLAIM_FUTURE))
        remember_unclaimed(t, node, event);
}

/* The nodes whose support is of this term and reaches the index.  Once another node supports a
 * commit, the leader's own copy counts in whichever term it was written. */
static sim_set all_supporters(const sim *t, const sim_node *node, const support *from,
                              uint64_t index)
{
    sim_set found = 0;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(t->nodes), id));)
        if (from[id].seq && from[id].term == term_of(node) && from[id].index >= index)
            found |= sim_one(id);
    if (found && index && from[node->id].index >= index)
        found |= sim_one(node->id);
    return found;
}

/* The voters among them. */
static sim_set supporters(const sim *t, const sim_node *node, const support *from,
                          uint64_t index)
{
    return all_supporters(t, node, from, index) &
           (node->reported_config.voters | node->reported_config.outgoing);
}

/* A library may commit by other members than those that it reports in the same call. */
static bool may_count_others(const sim *t, const sim_node *node, const support *from,
                             uint64_t index, sim_set known)
{
    return t->hosted && index &&
           all_supporters(t, node, from, index) & ~known & ~sim_one(node->id);
}

/* Lists the support for an election (index 0) or a commit in the node's `causes`, oldest first,
 * and returns its length.  Too few supporters are listed only if no other node can have been
 * one. */
static uint32_t list_causes(const sim *t, const sim_node *node, const support *from,
                            const support *possible, uint64_t index)
{
    const sim_membership *members = &node->reported_config;
    const sim_set known = supporters(t, node, from, index);
    const bool may_have_others = supporters(t, node, possible, index) & ~known ||
                                 may_count_others(t, node, from, index, known);
    const bool half_is_enough = index && t->engine->commits_with_half;
    if (may_have_others &&
        !sim_is_quorum(known, members->voters, members->outgoing, half_is_enough))
        return 0; /* the list may be incomplete */
    uint64_t *causes = node->annotations->causes;
    uint32_t n = 0;
    for (sim_id id = 0; (id = sim_next(known, id));) {
        uint32_t at = n++;
        for (; at > 0 && causes[at - 1] > from[id].seq; at--)
            causes[at] = causes[at - 1];
        causes[at] = from[id].seq;
    }
    return n;
}

static void add_election(const sim *t, const sim_node *node, sim_event *event)
{
    sim_annotations *a = node->annotations;
    const sim_membership *members = &node->reported_config;
    a->elected_term = term_of(node);
    a->has_led = true;
    /* An engine may count its own vote without saving it. */
    a->possible_votes[node->id] = (support){event->seq, term_of(node), 0};
    event->as.role.causes = a->causes;
    event->as.role.causes_n = list_causes(t, node, a->votes, a->possible_votes, 0);
    /* An elected leader comes with the reason "elected by a majority", whatever it has counted.
     * That is cut short if even the possible votes are too few. */
    const sim_set most =
        supporters(t, node, a->votes, 0) | supporters(t, node, a->possible_votes, 0);
    if (sim_equals(event->as.role.why, "elected by a majority") &&
        !sim_is_quorum(most, members->voters, members->outgoing, false))
        event->as.role.why = "elected";
}

/* A transfer and a catch-up have no event, so a change goes with the server's next event. */
static void add_waits(const sim *t, const sim_node *node, sim_event *event)
{
    sim_annotations *a = node->annotations;
    const bool leads =
        node->view.role == SIM_LEADER && node->engine && event->kind != SIM_EVENT_CRASH;
    const sim_id transferring = leads ? node->view.transferring_to : 0;
    if (transferring != a->transferring) {
        event->state.changed |= SIM_STATE_TRANSFERRING;
        event->state.transferring = a->transferring = transferring;
    }
    const sim_catch_up now =
        leads && t->engine->catch_up ? t->engine->catch_up(node->engine) : (sim_catch_up){0};
    if (now.who != a->catch_up.who || now.round != a->catch_up.round) {
        event->state.changed |= SIM_STATE_CATCHING_UP | SIM_STATE_ROUND | SIM_STATE_ROUNDS;
        event->state.catching_up = now.who;
        event->state.round = (uint16_t)sim_min(now.round, UINT16_MAX);
        event->state.rounds = (uint16_t)sim_min(now.rounds, UINT16_MAX);
        a->catch_up = now;
    }
}

/* Whether a reader of the entry's text would find what the engine says of its membership. */
static bool text_is_membership(const sim *t, const sim_entry *entry)
{
    sim_membership real;
    sim_membership read;
    const bool readable =
        sim_membership_parse((const char *)entry->data, entry->bytes, t->names, &read);
    if (!sim_engine_membership(t->engine, entry, &real))
        return !readable;
    read.manual_leave = real.manual_leave;
    return readable && sim_membership_equal(&read, &real);
}

/* The text of a configuration entry is free, so a stored trace needs the membership, too. */
static void add_members(sim *t, sim_arena *arena, sim_event *event)
{
    const sim_entry *entries = event->as.append.entries;
    const uint32_t n = event->as.append.n;
    bool needed = false;
    for (uint32_t i = 0; i < n; i++)
        needed |= entries[i].kind == SIM_ENTRY_CONFIG && !text_is_membership(t, &entries[i]);
    event->as.append.members_n = needed ? n : 0;
    if (!needed)
        return;
    sim_arena_clear(arena);
    const char **members = sim_arena_take(arena, n * sizeof *members);
    for (uint32_t i = 0; i < n; i++) {
        sim_membership m;
        sim_text text = {0};
        if (sim_engine_membership(t->engine, &entries[i], &m))
            sim_membership_put(&m, t->names, &text);
        members[i] = text.len ? sim_arena_text(arena, text.at, text.len) : "";
        sim_text_free(&text);
    }
    event->as.append.members = members;
}

const char sim_leader_resumes_text[] = "resumes its term after a restart";

/* Some libraries store their leader as the vote.  Whether the engine is one of them, and this
 * vote is for another node that has already won the term. */
static bool is_stored_leader(const sim *t, const sim_event *vote)
{
    const sim_id id = vote->as.vote.candidate;
    if (!t->engine->stores_leader_as_vote || !id || id == vote->node)
        return false;
    const sim_annotations *leader = sim_node_at(t, id)->annotations;
    return leader && leader->elected_term && leader->elected_term == vote->as.vote.term;
}

/* The role does not tell: a leader can commit and step down in one step. */
static bool has_led_its_term(const sim_node *node)
{
    const sim_annotations *a = node->annotations;
    return a->has_led && a->elected_term == term_of(node);
}

/* A restart, a truncation or a preset also changes how much of the log is on the disk. */
static void follow_own_copy(const sim_node *node, const sim_event *event)
{
    support *own = &node->annotations->acks[node->id];
    if (event->state.durable != own->index)
        *own = (support){event->seq, own->term, event->state.durable};
}

static void annotate_vote(const sim *t, const sim_node *node, sim_event *event)
{
    sim_annotations *a = node->annotations;
    event->as.vote.leads = is_stored_leader(t, event);
    if (event->as.vote.candidate == node->id)
        a->votes[node->id] = (support){event->seq, event->as.vote.term, 0};
    else if (t->engine->leaders_ordered_by_node)
        a->has_led = false; /* a higher node may have displaced it within its term */
}

static void annotate_lifecycle(const sim *t, const sim_node *node, sim_event *event)
{
    sim_annotations *a = node->annotations;
    if (event->kind == SIM_EVENT_CRASH) /* a wiped server can reuse a term */
        memset(a->votes, 0, sizeof *a->votes * SUPPORT_LISTS * (t->nodes + 1));
    else if (event->kind == SIM_EVENT_RESTART && t->engine->leader_resumes)
        a->acks[node->id] = (support){event->seq, event->state.term, event->state.durable};
}

/* Adds the fields of the event's kind, and remembers the support that it brings. */
static void annotate_kind(sim *t, const sim_node *node, sim_event *event)
{
    sim_annotations *a = node->annotations;
    const sim_event_kind kind = event->kind;
    if (kind == SIM_EVENT_APPEND) {
        add_members(t, &a->members, event);
    } else if (kind == SIM_EVENT_DELIVER) {
        remember_message(t, node, event);
    } else if (kind == SIM_EVENT_VOTE) {
        annotate_vote(t, node, event);
    } else if (kind == SIM_EVENT_DISK && event->state.changed & SIM_STATE_DURABLE) {
        a->acks[node->id] = (support){event->seq, term_of(node), event->state.durable};
    } else if (kind == SIM_EVENT_ROLE && event->as.role.to == SIM_LEADER) {
        add_election(t, node, event);
    } else if (kind == SIM_EVENT_COMMIT && has_led_its_term(node)) {
        event->as.range.causes = a->causes;
        event->as.range.causes_n =
            list_causes(t, node, a->acks, a->possible_acks, event->as.range.to);
    } else if (kind == SIM_EVENT_CRASH || kind == SIM_EVENT_RESTART) {
        annotate_lifecycle(t, node, event);
    }
}

/* Sets the fields that the rules of a step read, and clears the others. */
static void complete(const sim *t, sim_event *event)
{
    const sim_event_kind kind = event->kind;
    if (kind == SIM_EVENT_SEND) {
        if (t->engine->message_reason && !event->as.message.forged)
            event->as.message.why = t->engine->message_reason(event->as.message.message);
    } else if (kind == SIM_EVENT_ROLE) {
        event->as.role.resumed = event->as.role.why == sim_leader_resumes_text;
    } else if (kind == SIM_EVENT_VOTE) {
        event->as.vote.leads = false;
    } else if (kind == SIM_EVENT_APPEND) {
        event->as.append.members_n = 0;
    } else if (kind == SIM_EVENT_CRASH || kind == SIM_EVENT_RESTART ||
               kind == SIM_EVENT_PAUSE || kind == SIM_EVENT_RESUME) {
        sim_event_identify(kind, &event->as);
    }
}

void sim_omit_annotations(sim *t)
{
    t->omits_annotations = true;
}

bool sim_has_command_observer(const sim *t)
{
    return t->shown_kinds >> SIM_EVENT_COMMAND & 1;
}

void sim_annotate(sim *t, sim_event *event)
{
    if (!event->node) {
        const bool is_identified = event->kind == SIM_EVENT_COMMAND &&
                                   event->as.command.verb_id && !event->as.command.head.op;
        if (!is_identified)
            sim_event_identify(event->kind, &event->as);
        return;
    }
    complete(t, event);
    if (t->omits_annotations)
        return;
    sim_node *node = sim_node_at(t, event->node);
    sim_annotations *a = annotations_of(t, node);
    annotate_kind(t, node, event);
    if (event->state.changed & SIM_STATE_DURABLE && event->kind != SIM_EVENT_CRASH)
        follow_own_copy(node, event);
    if (event->state.changed & SIM_STATE_LAST)
        a->last = event->state.last.index;
    add_waits(t, node, event);
}
