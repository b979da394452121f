/* missing_step.c - see missing_step.h. */
#include "scenarios/search/missing_step.h"
#include "scenarios/search/own_timers.h"
#include "scenarios/search/verdict.h"
#include "sim/pre_vote.h"

#include <assert.h>

/* tests/golden/recorded_steps.txt pins these. */
/* clang-format off */
static const char
    ignores_leader[] = "a follower campaigns although it hears its leader",
    no_heartbeat[] = "no heartbeat reaches a follower before it campaigns",
    unheard_term[] = "a node that cannot hear the leader begins a new term",
    no_rival[] = "the leader steps down although no other node has begun a term",
    older_rival[] = "the leader steps down while another node has a higher term",
    not_deposed[] = "the leader steps down, but not because of a higher term",
    vote_for_outsider[] = "a vote is refused by a node that takes itself or the candidate for no voter",
    vote_for_lower_term[] = "a vote is refused by a node whose term is higher",
    vote_withheld[] = "a vote is refused although the candidate is up to date",
    no_winner[] = "no candidate that is up to date is elected or seen to be refused",
    target_behind[] = "the target never gets the last entry of the leader",
    told_early[] = "the leader sends TimeoutNow before the target has its last entry",
    target_waits[] = "the target does not campaign",
    target_ignores[] = "the target does not campaign after TimeoutNow",
    target_loses[] = "the target campaigns but is not elected",
    target_has_led[] = "the target is elected but that does not complete the transfer",
    read_unconfirmed[] = "no quorum answers the leader",
    read_withheld[] = "the leader does not serve the read although a quorum answers",
    not_forwarded[] = "the follower does not ask the leader",
    forwarded[] = "the follower asks the leader but gives no answer",
    not_appended[] = "the leader appends no entry",
    not_committed[] = "the leader appends an entry but then lacks a quorum",
    not_completed[] = "the leader applies its whole log but that does not complete it",
    not_followed[] = "a member is sent the messages of the leader but does not follow it",
    not_equal[] = "the members apply all that they have committed but end at different entries",
    refused[] = "the request is not accepted but gets the answer";
/* clang-format on */

/* ---- watching ---------------------------------------------------------------------------- */

static bool has_last_entry_of(const sim_view *v, const sim_view *leader)
{
    return v->last.index == leader->last.index && v->last.term == leader->last.term;
}

/* No election timeout is shorter.  If the library ignores the option, the run's first campaign
 * shows one of its timeouts, and the thesis suggests a range from T to 2T (section 9.2). */
static sim_us shortest_timeout(const search_steps *steps, const sim *t, sim_id id)
{
    const sim_range option = sim_node_options_of(t, id)->election_timeout;
    const sim_us seen = steps->first_campaign;
    const bool fits = seen >= option.low && seen <= option.high;
    return fits || !seen || !search_has_own_timers(t) ? option.low : seen / 2;
}

static const char *disruption_of(const search_steps *steps, const sim *t, const sim_event *e)
{
    const sim_id leader = search_newest_leader(t);
    const sim_us heard = steps->nodes[e->node].heard;
    if (leader && leader != e->node && !sim_reachable(t, leader, e->node))
        return unheard_term;
    return heard && e->at - heard < shortest_timeout(steps, t, e->node) ? ignores_leader
                                                                        : no_heartbeat;
}

/* The rival is the node that has campaigned last during the leader's time in office.  Without
 * one, a node may still be ahead: it became a candidate before, and has stayed one. */
static const char *deposition_of(const search_steps *steps, const sim *t, const sim_event *e)
{
    const sim_id leader = e->node;
    const struct search_node_steps *node = &steps->nodes[leader];
    const char *step = no_rival;
    uint64_t latest = node->elected_seq;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        if (id != leader && sim_view_of(t, id)->term > node->elected_term)
            step = older_rival;
    /* A leader may ignore a candidate, and hashicorp/raft does not adopt the term of a reply.
     */
    if (step != no_rival && sim_view_of(t, leader)->term == node->elected_term &&
        node->higher_reply_seq < node->elected_seq && node->higher_request_seq != e->cause)
        return not_deposed;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++) {
        if (id != leader && steps->nodes[id].campaigned_seq > latest) {
            latest = steps->nodes[id].campaigned_seq;
            step = steps->nodes[id].disruption;
        }
    }
    return step;
}

/* A refused pre-vote is not counted, because a leader has no pre-vote open.  If it reacts all
 * the same, its term shows that. */
static void note_higher_term(struct search_node_steps *node, const sim *t, const sim_event *e)
{
    const sim_message_kind kind =
        sim_message_kind_of(sim_engine_of(t), e->as.message.message->type);
    if (sim_carries_begun_term(kind, false))
        *(kind.seems_reply ? &node->higher_reply_seq : &node->higher_request_seq) = e->seq;
}

void search_steps_observe(search_steps *steps, const sim *t, const sim_event *e)
{
    struct search_node_steps *node = &steps->nodes[e->node];
    if (e->kind == SIM_EVENT_DELIVER) {
        if (sim_view_of(t, e->as.message.message->from)->role == SIM_LEADER)
            node->heard = e->at;
        if (node->leads && e->as.message.message->term > node->elected_term)
            note_higher_term(node, t, e);
        return;
    }
    assert(e->kind == SIM_EVENT_ROLE);
    const sim_role from = e->as.role.from, to = e->as.role.to;
    if (to == SIM_CANDIDATE || to == SIM_PRE_CANDIDATE) {
        steps->first_campaign = steps->first_campaign ? steps->first_campaign : e->at;
        if (from != SIM_PRE_CANDIDATE || !node->disruption)
            node->disruption = disruption_of(steps, t, e);
    }
    if (to == SIM_CANDIDATE)
        node->campaigned_seq = e->seq;
    if (from == SIM_LEADER)
        steps->deposition = deposition_of(steps, t, e);
    node->leads = to == SIM_LEADER;
    if (to == SIM_LEADER) {
        node->elected_seq = e->seq;
        node->elected_term = sim_view_of(t, e->node)->term;
    }
}

/* NULL: the candidate's log is outdated, so the refusal is right (thesis 3.6.1). */
static const char *refusal_of(const sim *t, const sim_message *m)
{
    const sim_view *voter = sim_view_of(t, m->from), *candidate = sim_view_of(t, m->to);
    const sim_set voters = voter->voters | voter->outgoing;
    if (candidate->last.term < voter->last.term ||
        (candidate->last.term == voter->last.term && candidate->last.index < voter->last.index))
        return NULL;
    if (!sim_has(voters, m->from) || !sim_has(voters, m->to))
        return vote_for_outsider;
    return voter->term > candidate->term ? vote_for_lower_term : vote_withheld;
}

void search_steps_observe_send(search_steps *steps, const sim *t, const sim_event *e,
                               sim_message_kind kind, bool refuses_vote)
{
    assert(e->kind == SIM_EVENT_SEND);
    const sim_message *m = e->as.message.message;
    const char *refusal = refuses_vote ? refusal_of(t, m) : NULL;
    if (refusal) {
        const uint32_t at = steps->refusals_n++ % SEARCH_REFUSALS_KEPT;
        steps->refusals[at].at = e->at;
        steps->refusals[at].step = refusal;
    } else if (kind.topic == SIM_RPC_TIMEOUT_NOW && !kind.seems_reply) {
        struct search_node_steps *target = &steps->nodes[m->to];
        target->told_seq = e->seq;
        target->was_behind = !has_last_entry_of(sim_view_of(t, m->to), sim_view_of(t, m->from));
    } else if (sim_view_of(t, m->to)->role == SIM_LEADER) {
        steps->nodes[m->from].answered_seq = e->seq;
        if (!kind.seems_reply)
            steps->nodes[m->from].asked_seq = e->seq;
    }
}

/* ---- naming ------------------------------------------------------------------------------ */

/* Any election has some refusals, so the most frequent kind counts. */
const char *search_election_step(const search_steps *steps, sim_us since)
{
    static const char *const kinds[] = {vote_for_outsider, vote_for_lower_term, vote_withheld};
    const char *step = no_winner;
    uint32_t most = 0;
    for (size_t k = 0; k < sizeof kinds / sizeof *kinds; k++) {
        uint32_t n = 0;
        for (uint32_t i = 0; i < SEARCH_REFUSALS_KEPT; i++)
            n += steps->refusals[i].step == kinds[k] && steps->refusals[i].at > since;
        if (n > most) {
            most = n;
            step = kinds[k];
        }
    }
    return step;
}

const char *search_deposition_step(const search_steps *steps)
{
    return steps->deposition ? steps->deposition : no_rival;
}

static const char *transfer_step(const search_steps *steps, const sim *t,
                                 const search_wait *wait)
{
    const search_move *m = &wait->probe;
    const struct search_node_steps *target = &steps->nodes[m->other];
    const bool is_told = target->told_seq > wait->began_seq;
    if (target->elected_seq > wait->began_seq)
        return target_has_led;
    if (is_told && target->was_behind)
        return told_early;
    if (target->campaigned_seq > wait->began_seq)
        return target_loses;
    if (is_told)
        return target_ignores;
    return has_last_entry_of(sim_view_of(t, m->other), sim_view_of(t, m->node)) ? target_waits
                                                                                : target_behind;
}

static const char *read_step(const search_steps *steps, const sim *t, const search_wait *wait)
{
    const sim_id asked = wait->probe.node;
    const sim_view *v = sim_view_of(t, asked);
    if (v->role != SIM_LEADER)
        return steps->nodes[asked].asked_seq > wait->began_seq ? forwarded : not_forwarded;
    sim_set heard = sim_one(asked);
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        heard |= steps->nodes[id].answered_seq > wait->began_seq ? sim_one(id) : 0;
    return sim_is_quorum(heard, v->voters, v->outgoing, sim_engine_of(t)->commits_with_half)
               ? read_withheld
               : read_unconfirmed;
}

/* For a goal that needs an entry.  There is no blocker, so the leader has applied its log. */
static const char *entry_step(const search_steps *steps, const sim *t, const search_wait *wait)
{
    const search_move *m = &wait->probe;
    const sim_id leader = search_leader_among(t, search_majority_of(t).present);
    if (m->verb == MOVE_PROBE_FINISH ||
        (leader && sim_view_of(t, leader)->last.index > wait->last_index))
        return not_completed;
    /* The entry itself can take the majority away, by counting a node that cannot be reached.
     */
    const sim_id newest = search_newest_leader(t);
    if (!leader && newest && sim_view_of(t, newest)->last.index > wait->last_index)
        return not_committed;
    const bool must_forward = m->verb == MOVE_PROBE_PROPOSE && m->node != leader;
    return must_forward && steps->nodes[m->node].asked_seq <= wait->began_seq ? not_forwarded
                                                                              : not_appended;
}

static bool is_transfer(search_verb verb)
{
    return verb == MOVE_PROBE_TRANSFER || verb == MOVE_PROBE_HANDOVER ||
           verb == MOVE_PROBE_BUSY_HANDOVER;
}

static const char *step_of(const search_steps *steps, const sim *t, const search_wait *wait)
{
    const search_verb verb = wait->probe.verb;
    if (verb == MOVE_PROBE_RESIGN || verb == MOVE_PROBE_EFFECT)
        return "";
    if (verb == MOVE_PROBE_STAY || verb == MOVE_PROBE_REJOIN)
        return search_deposition_step(steps);
    if (verb == MOVE_PROBE_FOLLOW || verb == MOVE_PROBE_CATCH_UP)
        return verb == MOVE_PROBE_FOLLOW ? not_followed : not_equal;
    if (is_transfer(verb))
        return transfer_step(steps, t, wait);
    return search_verbs[verb].need == SIM_NEEDS_READ ? read_step(steps, t, wait)
                                                     : entry_step(steps, t, wait);
}

void search_put_missing_step(const search_steps *steps, const sim *t, const search_wait *wait,
                             sim_text *out)
{
    assert(search_is_probe(wait->probe.verb));
    sim_request request;
    /* A client with a session sends a refused request again, so that one is still pending. */
    const bool is_refused =
        sim_request_of(t, wait->request, &request) && request.answer &&
        (search_wait_is_refused(t, wait) || wait->probe.verb == MOVE_PROBE_WRITE);
    if (!is_refused) {
        sim_text_put(out, step_of(steps, t, wait));
        return;
    }
    char answer[SEARCH_CAUSE_BYTES] = "";
    search_append_wording(answer, request.answer, ":", t);
    sim_text_format(out, "%s%s", refused, answer);
}
