/* builds.c - see builds.h. */
#include "traces/model/builds.h"
#include "sim/builds.h"
#include "traces/model/option_history.h"

#include <string.h>

const char *trace_build_at(const trace *t, sim_id node, uint64_t seq)
{
    if (!t->header.against)
        return NULL;
    option_history history = {0};
    const sim_build build = option_history_at(&history, t, node, seq)->values.build;
    option_history_free(&history);
    return sim_build_names[build];
}

const char *trace_build_change(const trace *t, const trace_event *e)
{
    if (e->kind != SIM_EVENT_RESTART || !e->node_id)
        return NULL;
    const char *build = trace_build_at(t, e->node_id, e->seq);
    return build != trace_build_at(t, e->node_id, e->seq - 1) ? build : NULL;
}

const char *trace_version_in(const char *engine)
{
    const char *blank = strchr(engine, ' ');
    return blank ? blank + 1 : "";
}
