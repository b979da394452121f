/* leg_words.c - puts the legs of a path into clauses (traces/model/paths.h).
 *
 *     n1 cannot reach n3 and n4 (cut, line 10)
 *     n2 waits for its slow disk (line 6) */
#include "traces/waiting/inquiry.h"
#include "traces/waiting/path_rows.h"

static const char *place_of(inquiry *q, const trace_fault *f)
{
    return wait_place(q, trace_fault_origin(f));
}

const char *wait_node_fault(inquiry *q, const trace_fault *f, sim_set nodes)
{
    const char *how = f->because ? f->set->as->lifecycle.how : NULL;
    return wait_format(q, "%s (%s%s%s)",
                       wait_phrase(q, trace_fault_words[f->kind].present, nodes),
                       trace_or_empty(how), how ? ", " : "", place_of(q, f));
}

/* ---- faults between two nodes ---- */

typedef struct ends { /* `own` waits for the `others` */
    const char *own, *others;
    bool is_back;       /* the fault is on the way from the others */
    bool has_other_way; /* some of the others are delayed only in the opposite direction */
} ends;

static ends ends_of(inquiry *q, const wait_clause *c)
{
    const trace_path_leg *leg = c->leg;
    const sim_id own = leg->leader ? leg->leader : leg->node;
    const bool is_back = wait_fault_is_back(leg);
    const sim_set only_opposite = is_back ? c->outward & ~c->back : c->back & ~c->outward;
    return (ends){wait_name(q, own), wait_names(q, c->nodes), is_back,
                  .has_other_way = only_opposite != 0};
}

static const char *way_of(inquiry *q, ends e)
{
    if (e.has_other_way)
        return wait_format(q, "between %s and its peers %s", e.own, e.others);
    return wait_format(q, "from %s to %s", e.is_back ? e.others : e.own,
                       e.is_back ? e.own : e.others);
}

/* "cut, line 5" */
static const char *tag_of(inquiry *q, const trace_fault *f)
{
    const char *tag = trace_fault_words[f->kind].tag;
    return tag ? wait_format(q, "%s, %s", tag, place_of(q, f)) : place_of(q, f);
}

/* For a fault that has ended, while its messages are still missed.  Over TCP that reads "the
 * cut ended at 2s (line 7), but n1 retransmits only at 3.1s". */
static const char *after_fault(inquiry *q, const wait_clause *c, ends e)
{
    const trace_path_leg *leg = c->leg;
    if (leg->transit != TRACE_TRANSIT_STALLED)
        return wait_format(q, "messages %s were lost (%s)", way_of(q, e),
                           tag_of(q, &leg->fault));
    const trace_path_leg *next = c->next_attempt;
    const char *fault = wait_heal_words(q, &leg->fault, next ? next->until_us : q->now_us);
    if (!next)
        return wait_format(q, "%s, but TCP is still stalled", fault);
    const bool leader_sends = next->node == next->leader; /* else one of its peers does */
    /* Each stalled connection has its own next attempt, and `next` is the earliest.  If the
     * leader makes some attempts and its peers others, only `next` is told.  Otherwise:
     *
     *     the leader's, at one time       n1 retransmits only at 3.1s (to n2 and n3)
     *     the leader's, at several times  n1 retransmits only at 3.1s or later (to n2 and n3)
     *     the peers', at one time         n2 retransmits only at 3.1s
     *     the peers', at several times    n2 and n3 retransmit only at 3.1s or later */
    const bool one_side_sends = !c->has_both_ways;
    const bool has_later = one_side_sends && c->has_later_attempt && sim_count(c->nodes) > 1;
    /* The first form leaves the peers out if an earlier sentence shows the fault's line. */
    const bool names_peers = leader_sends && one_side_sends &&
                             (has_later || !wait_has_cited_line(q, leg->fault.set->line));
    const sim_set senders = has_later && !leader_sends ? c->nodes : sim_one(next->node);
    return wait_format(q, "%s, but %s %s%s only at %s%s%s", fault, wait_names(q, senders),
                       next->dials ? "reconnect" : "retransmit", wait_verb(senders, "s", ""),
                       wait_instant(q, next->until_us), has_later ? " or later" : "",
                       names_peers ? wait_format(q, " (to %s)", e.others) : "");
}

/* One line can cut the way to some peers, and the way back from others. */
static const char *cut_words(inquiry *q, const wait_clause *c, ends e)
{
    const trace_path_leg *leg = c->leg;
    const sim_id own = leg->leader ? leg->leader : leg->node;
    /* The peers that are not cut in the direction of the clause's leg.  They get the other
     * verb: "n1 cannot reach n2, and cannot hear n3". */
    const sim_set other_way =
        c->nodes & ~(e.is_back ? c->back : c->outward) &
        ~trace_peers_with_fault(q->model, &leg->fault, own, c->nodes, e.is_back,
                                leg->ended ? leg->ended : q->now);
    const char *verbs[] = {"reach", "hear"};
    return wait_format(q, "%s cannot %s %s%s (%s)", e.own, verbs[e.is_back],
                       wait_names(q, c->nodes & ~other_way),
                       other_way ? wait_format(q, ", and cannot %s %s", verbs[!e.is_back],
                                               wait_names(q, other_way))
                                 : "",
                       tag_of(q, &leg->fault));
}

static const char *link_fault(inquiry *q, const wait_clause *c)
{
    const trace_path_leg *leg = c->leg;
    const trace_fault *f = &leg->fault;
    const ends e = ends_of(q, c);
    const bool is_one = sim_count(c->nodes) == 1;
    if (f->kind == TRACE_FAULT_OWN_LATENCY)
        return wait_format(q, "%s has %s %s (%s)", e.own,
                           is_one ? "a slow link with" : "slow links with", e.others,
                           place_of(q, f));
    if (wait_leg_is_after_fault(leg))
        return after_fault(q, c, e);
    if (f->kind == TRACE_FAULT_CUT)
        return cut_words(q, c, e);
    if (f->kind == TRACE_FAULT_LOSSY) {
        const char *direction = e.is_back ? "from" : "to";
        return wait_format(q, "%s loses messages %s %s (%s)", e.own,
                           c->outward && c->back ? "to or from" : direction, e.others,
                           tag_of(q, f));
    }
    const char *kept = leg->until_us ? "delayed" : "held";
    const char *fate;
    if (leg->transit == TRACE_TRANSIT_LOST)
        fate = is_one ? "was dropped" : "were dropped";
    else if (leg->transit == TRACE_TRANSIT_BEHIND)
        fate = wait_format(q, "wait%s behind a %s one", is_one ? "s" : "", kept);
    else
        fate = wait_format(q, "%s %s", is_one ? "is" : "are", kept);
    return wait_format(q, "%s %s %s (%s)", is_one ? "a message" : "messages", way_of(q, e),
                       fate, place_of(q, f));
}

const char *wait_catch_up_words(inquiry *q, const trace_path_leg *leg, sim_us until_us)
{
    const char *snapshots = wait_replaced_snapshots(q, leg->voter, until_us);
    return wait_format(q, "%s has to catch up on what it has missed (%s)%s%s",
                       wait_name(q, leg->voter), tag_of(q, &leg->behind),
                       *snapshots ? WAIT_AND : "", snapshots);
}

/* ---- what a fault has done ---- */

static const char *link_effect(inquiry *q, const trace_path_leg *leg)
{
    const trace_fault *f = &leg->fault;
    const trace_envelope *m = leg->send ? trace_envelope_of(leg->send) : NULL;
    const char *from = wait_name(q, m ? m->head.from : f->node);
    const char *to = wait_name(q, m ? m->head.to : f->peer);
    const char *message =
        m ? wait_format(q, "%s %s", strchr("AEIOU", *m->type) ? "an" : "a", m->type)
          : "a message";
    if (leg->transit == TRACE_TRANSIT_STALLED)
        return wait_format(q, "stalled the TCP connection between %s and %s", from, to);
    if (f->kind == TRACE_FAULT_OWN_LATENCY)
        return wait_format(q, "slowed the messages from %s to %s", from, to);
    if (leg->transit == TRACE_TRANSIT_LOST || f->kind == TRACE_FAULT_CUT)
        return wait_format(q, "made %s miss %s from %s", to, message, from);
    return wait_format(q, "held back %s from %s to %s", message, from, to);
}

const char *wait_effect_words(inquiry *q, const trace_path_leg *leg, sim_set nodes)
{
    const trace_fault *f = &leg->fault;
    if (f->peer || (leg->send && leg->transit == TRACE_TRANSIT_LOST))
        return link_effect(q, leg);
    if (trace_fault_kinds[f->kind].is_of_disk)
        return wait_phrase(
            q, "delayed a write to the disk of %|delayed a write to the disks of %", nodes);
    const char *work = "acting";
    if (f->kind == TRACE_FAULT_APP_FAILS)
        work = "applying entries";
    else if (f->kind == TRACE_FAULT_CLOCK_DRIFTS)
        work = "timing out";
    return wait_format(q, "kept %s from %s", wait_names(q, nodes), work);
}

/* ---- without a fault ---- */

/* A message can be on its way to a node that is down, but that is no exchange.  Returns the
 * clause's other nodes, or all if there is no other. */
static sim_set running_nodes(const inquiry *q, const wait_clause *c)
{
    sim_set running = 0;
    for (sim_id id = 0; (id = sim_next(c->nodes, id));)
        if (!trace_model_fault_at(q->model, TRACE_FAULT_DOWN, id, 0, c->leg->send).set)
            running |= sim_one(id);
    return running ? running : c->nodes;
}

/* The cases go from the general to the particular.  First come the states that last for many
 * legs: waiting for the outcome, a higher term, nothing sent, catching up, a detour.  Then
 * comes what this leg is: a write, a message, a missing reply.  What is left is the node's own
 * turn. */
static const char *ordinary_words(inquiry *q, const wait_clause *c)
{
    const trace_path_leg *leg = c->leg;
    const sim_id own = leg->leader ? leg->leader : leg->node;
    const char *names = wait_names(q, c->nodes);
    if (leg->purpose == TRACE_FOR_NEWS)
        return wait_format(q, "it has no outcome yet, and the leader is %s%s",
                           wait_name(q, leg->leader),
                           sim_distance_of(&q->t->sites, leg->leader, leg->voter)
                               ? wait_latency(q, leg->leader, leg->voter)
                               : "");
    if (leg->has_higher_term)
        return wait_phrase(q, "% is in a higher term|% are in a higher term", c->nodes);
    if (leg->is_withheld)
        return wait_format(q, "%s has not sent anything for it yet", wait_name(q, leg->leader));
    if (c->catching_up) {
        const char *snapshots =
            wait_replaced_snapshots(q, sim_next(c->catching_up, 0), c->counted_until);
        if (*snapshots)
            return snapshots;
        return wait_phrase(q, "% has to catch up|% have to catch up", c->catching_up);
    }
    if (leg->is_detour)
        return wait_phrase(q, "% has not acknowledged it|% have not acknowledged it", c->nodes);
    if (leg->kind == TRACE_LEG_DISK)
        return wait_format(q, "%s %s to disk%s", names, wait_verb(c->nodes, "writes", "write"),
                           wait_option(q, TRACE_OPTION_disk_latency, c->nodes));
    if (leg->transit == TRACE_TRANSIT_LOST)
        return wait_format(q, "a message %s was lost", way_of(q, ends_of(q, c)));
    if (leg->transit == TRACE_TRANSIT_FLYING && leg->send)
        return wait_format(q, "%s %s", wait_name(q, own),
                           wait_exchanges(q, own, running_nodes(q, c), !c->is_beside_fault));
    const bool awaits_other_node = leg->send || leg->voter != leg->leader;
    if (awaits_other_node)
        return wait_format(q, "%s %s not replied", names, wait_verb(c->nodes, "has", "have"));
    const request_entry *entry =
        leg->request ? request_entry_of(q->model, leg->request, q->seq) : NULL;
    trace_model_seek(q->past, leg->ended->seq);
    if (entry && leg->node &&
        trace_entry_at(q->past, leg->node, entry->id.index).term > entry->id.term)
        return wait_format(
            q, "%s has not told the client that a later leader replaced its entry", names);
    return wait_format(q, "the trace does not show what %s waits for", names);
}

const char *wait_clause_words(inquiry *q, const wait_clause *clause)
{
    wait_clause told = *clause;
    const wait_clause *c = &told;
    told.leg = wait_clause_leg(clause);
    const trace_path_leg *leg = c->leg;
    const trace_fault *f = &leg->fault;
    wait_cite(q, leg->evidence ? leg->evidence : leg->send);
    if (!f->set)
        return ordinary_words(q, c);
    const bool is_of_link = f->peer != 0;
    /* If a node's fault has lost the message and is over, the loss is told, not the fault. */
    const bool is_loss_to_ended_fault = f->ended && leg->transit == TRACE_TRANSIT_LOST;
    if (is_of_link || is_loss_to_ended_fault)
        return link_fault(q, c);
    return wait_node_fault(q, f, c->faulty | sim_one(f->node));
}

/* "n2, n3 and n4" if all links among the delay's nodes have its fault.  Else only the links of
 * the node that has the most: "n4 and its peers n2 and n3". */
static const char *links_words(inquiry *q, const trace_delay *d)
{
    const trace_fault *f = &d->leg.fault;
    const trace_event *end = d->leg.ended ? d->leg.ended : q->now;
    const sim_set all = d->nodes | d->peers;
    if (!trace_peers_with_fault(q->model, f, f->node, sim_one(f->peer), /*is_back=*/false, end))
        end = f->set; /* a slow vote can outlast its fault */
    sim_id busiest = 0;
    sim_set most = 0;
    bool is_complete = true;
    for (sim_id id = 0; (id = sim_next(all, id));) {
        const sim_set peers =
            trace_peers_with_fault(q->model, f, id, all, /*is_back=*/false, end) |
            trace_peers_with_fault(q->model, f, id, all, /*is_back=*/true, end);
        is_complete &= (peers | sim_one(id)) == all;
        if (sim_count(peers) > sim_count(most)) {
            busiest = id;
            most = peers;
        }
    }
    if (is_complete || sim_count(most) < 2)
        return wait_names(q, is_complete ? all : most | sim_one(busiest));
    return wait_format(q, "%s and its peers %s", wait_name(q, busiest), wait_names(q, most));
}

const char *wait_delay_words(inquiry *q, const trace_delay *d)
{
    const trace_fault *f = &d->leg.fault;
    const bool is_slow = f->kind == TRACE_FAULT_OWN_LATENCY;
    wait_cite(q, d->leg.evidence ? d->leg.evidence : d->leg.send);
    if (!f->peer)
        return wait_node_fault(q, f, d->nodes);
    if (d->leg.purpose == TRACE_FOR_TIMER)
        return wait_format(q, "the last heartbeats of %s reach %s late (%s%s)",
                           wait_name(q, d->leg.leader), wait_names(q, d->voters),
                           is_slow ? "slow link, " : "", tag_of(q, f));
    if (trace_leg_outlasts_fault(&d->leg))
        return wait_format(q, "%s, but TCP from %s to %s is still stalled",
                           wait_heal_words(q, f, q->now_us), wait_name(q, d->leg.node),
                           wait_name(q, d->leg.peer));
    if (is_slow || (f->kind == TRACE_FAULT_LOSSY && !f->ended))
        return wait_format(q, "votes between %s are %s%s)", links_words(q, d),
                           is_slow ? "slow (link latency, " : "lost (", tag_of(q, f));
    return link_fault(q, &(wait_clause){.leg = &d->leg, d->voters});
}
