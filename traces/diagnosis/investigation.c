/* investigation.c - what all rules share (see investigation.h). */
#include "traces/diagnosis/investigation.h"

#include "sim/base/memory.h"
#include "sim/quorum.h"

#include <assert.h>

static trace_diagnosis with_sorted_evidence(trace_diagnosis d)
{
    trace_diagnosis sorted = d;
    const trace_event *previous = NULL;
    size_t n = 0;
    memset(sorted.evidence, 0, sizeof sorted.evidence);
    for (;;) {
        const trace_event *next = NULL;
        for (size_t i = 0; i < TRACE_EVIDENCE_MAX; i++)
            if (d.evidence[i] && (!previous || d.evidence[i] > previous) &&
                (!next || d.evidence[i] < next))
                next = d.evidence[i];
        if (!next)
            break;
        if (!previous || strcmp(next->origin->source, previous->origin->source) != 0)
            sorted.evidence[n++] = next;
        previous = next;
    }
    assert(n && "a diagnosis cites a line");
    return sorted;
}

size_t diagnosis_add(investigation *in, trace_diagnosis d)
{
    SIM_LIST_ADD(in->found, with_sorted_evidence(d));
    return in->found->n;
}

/* The first of the leader's failed connections to these servers that lead up to its step-down,
 * or NULL. */
static const trace_event *first_failure_of(const investigation *in, const trace_leadership *l,
                                           sim_set missing)
{
    const trace_event *first = NULL;
    /* A leadership that its last lines show has begun before its first event. */
    const trace_event *start = trace_was_elected(l) ? l->began : in->first;
    for (const trace_event *e = l->resigned; e > start;) {
        e--;
        if (l->resigned->at_us - e->at_us > RELATED_US)
            break;
        if (e->node_id != l->leader || !trace_is_own(e))
            continue;
        if (e->kind == SIM_EVENT_RESTART || trace_campaigns(e))
            break;
        if (trace_observes(e, SIM_OBSERVED_REACHABLE) && e->as->text.peer)
            missing &= ~sim_one(e->as->text.peer);
        else if (trace_observes(e, SIM_OBSERVED_UNREACHABLE) &&
                 sim_has(missing, e->as->text.peer))
            first = e;
    }
    return first;
}

/* The evidence for a lost majority begins with the failures that end the leadership. */
static void cite_first_failure(const investigation *in, trace_diagnosis *d)
{
    const bool lacks_majority =
        d->cause == TRACE_CAUSE_MAJORITY_DOWN || d->cause == TRACE_CAUSE_CUT_OFF;
    if (!lacks_majority || !d->ended || !d->ended->resigned)
        return;
    const trace_event *first = first_failure_of(in, d->ended, d->servers);
    if (!first || first >= d->evidence[0])
        return;
    /* If the list is full, it keeps its last line. */
    const size_t kept =
        d->evidence[TRACE_EVIDENCE_MAX - 1] ? TRACE_EVIDENCE_MAX - 2 : TRACE_EVIDENCE_MAX - 1;
    for (size_t i = kept; i > 0; i--)
        d->evidence[i] = d->evidence[i - 1];
    d->evidence[0] = first;
}

void diagnosis_cite_first_failures(const investigation *in, size_t from)
{
    for (size_t i = from; i < in->found->n; i++)
        cite_first_failure(in, &in->found->at[i]);
}

void diagnosis_replace(investigation *in, size_t place, trace_diagnosis d)
{
    assert(place && place <= in->found->n);
    d.ended = in->found->at[place - 1].ended;
    in->found->at[place - 1] = with_sorted_evidence(d);
}

bool diagnosis_is_majority(const investigation *in, sim_set servers)
{
    return voters_are_known(&in->voters) ? voters_have_majority(&in->voters, servers)
                                         : sim_has_quorum_of(servers, in->voters.named, false);
}
