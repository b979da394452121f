/* excuses.c - which steps a fault outside Raft's model can have caused.
 *
 * Such a fault is a loss of durable data or a forged message.  It "misleads" its node, and
 * every message of a misled node misleads the receiver.  A misled node may hold an entry that
 * Raft rules out, so no rule about logs, commits or members can accuse it.
 *
 * The rules of terms and votes compare a node's step only with its own state and its input.  A
 * correct node keeps them whatever it has been told, so the fault excuses only the step in
 * which it strikes.  For example, if n1 was wiped and n2 has heard of it since, n2 must still
 * refuse a candidate whose log is behind its own.  Nor may n2 acknowledge an entry before its
 * own disk has it, and after its wipe, nor may n1. */
#include "traces/conduct/review.h"
#include "traces/model/scripted_steps.h"

static bool has_stored_anything(const trace_node *n)
{
    return n->term || n->last.index;
}

static bool replaces_data(const review *r, const trace_event *e)
{
    if (e->kind == SIM_EVENT_RESTART)
        return e->as->lifecycle.backup || e->as->lifecycle.forced ||
               (e->as->lifecycle.how_id == SIM_HOW_WIPED &&
                has_stored_anything(review_node(r, e->node_id)));
    const sim_disk_op op = trace_disk_op(e);
    return (op == SIM_DISK_OP_TORN || op == SIM_DISK_OP_DAMAGED) && !e->as->disk.write;
}

/* A forged heartbeat stands for a late one, and the no of `refuse` claims nothing. */
static bool is_forgery(const trace_event *send)
{
    const trace_envelope *m = trace_envelope_of(send);
    return send->as->message.forged && !trace_is_scripted_refusal(send) &&
           (m->rpc != TRACE_RPC_APPEND || m->reply || trace_fields_of(m).entries_n);
}

void excuses_follow(review *r, const trace_event *e)
{
    server *s = &r->servers[e->node_id];
    if (e->kind == SIM_EVENT_SEND) {
        r->messages[e->seq].misleads = e->as->message.forged ? is_forgery(e) : s->is_misled;
    } else if (trace_is_heard(e)) {
        s->is_misled |= r->messages[trace_send_of(r->t, e)->seq].misleads;
    } else if (replaces_data(r, e)) {
        s->is_misled = true;
        s->data_loss = e;
        s->promises.n = 0;
        s->sent_term_max = s->bound_term = 0;
        s->dropped_vote = NULL;
    }
}

static bool needs_only_own_state(conduct_rule rule)
{
    return rule == FIGURE_2_term_never_falls || rule == FIGURE_2_term_is_saved ||
           rule == FIGURE_2_vote_is_kept || rule == FIGURE_2_stale_candidate_is_refused ||
           rule == FIGURE_2_second_candidate_is_refused ||
           rule == FIGURE_2_outdated_log_is_refused || rule == FIGURE_2_vote_is_saved ||
           rule == FIGURE_2_stale_leader_is_refused || rule == FIGURE_2_mismatch_is_refused ||
           rule == FIGURE_2_candidate_votes_for_itself ||
           rule == FIGURE_2_candidate_names_its_log || rule == FIGURE_2_leader_needs_quorum;
}

/* A restart that replaces the disk shows what the new one has, and damage does not. */
static bool has_known_disk(const server *s, const trace_event *step)
{
    const trace_event *loss = s->data_loss;
    return !loss ||
           (loss->kind == SIM_EVENT_RESTART && loss < step && loss != s->reaction.input);
}

/* A leader counts the copies of others too. */
static bool concerns_only_own_disk(const review *r, const server *s, conduct_rule rule)
{
    return (rule == FIGURE_2_entries_are_saved || rule == THESIS_snapshot_is_saved) &&
           review_node(r, s->id)->role_id != SIM_LEADER;
}

bool excuses_cover(const review *r, const server *s, conduct_rule rule, const trace_event *step)
{
    if (!s->is_misled)
        return false;
    const trace_event *input = s->reaction.input;
    if (!input || (input->kind == SIM_EVENT_DELIVER && is_forgery(trace_send_of(r->t, input))))
        return true;
    if (concerns_only_own_disk(r, s, rule))
        return !has_known_disk(s, step);
    return !needs_only_own_state(rule) || (input->kind == SIM_EVENT_RESTART && s->data_loss);
}
