/* hindrances.c - see traces/model/hindrances.h.  model.c follows the writes. */
#include "traces/model/hindrances.h"
#include "traces/faults.h"

#include <assert.h>

static const trace_event *older(const trace_event *a, const trace_event *b)
{
    return a && (!b || a < b) ? a : b;
}

const trace_event *trace_model_hindering_fault(const trace_model *m, sim_id node)
{
    static const trace_fault_kind kinds[] = {TRACE_FAULT_DOWN, TRACE_FAULT_PAUSED,
                                             TRACE_FAULT_APP_FAILS, TRACE_FAULT_THREAD_STOPPED};
    assert(node >= 1 && node <= trace_model_trace(m)->header.nodes_n);
    const trace_event *oldest = NULL;
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
        oldest = older(trace_model_fault(m, kinds[i], node, 0), oldest);
    return oldest;
}

const trace_event *trace_model_hindrance(const trace_model *m, sim_id node)
{
    return older(trace_model_hindering_fault(m, node), trace_model_unconfirmed(m, node).oldest);
}
