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
