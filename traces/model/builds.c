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

void trace_builds_put(const trace *t, uint64_t seq, sim_text *out)
{
    for (size_t build = SIM_BUILDS; build--;) {
        const bool is_old = build == SIM_BUILD_OLD;
        const char *version = trace_version_in(is_old ? t->header.against : t->header.engine);
        sim_text_format(out, "%s%s%s", is_old ? "" : "; ", sim_build_names[build],
                        *version ? " " : "");
        sim_text_plain(out, version, strlen(version));
        sim_text_char(out, ':');
        const size_t before = out->len;
        for (uint32_t id = 1; id <= t->header.nodes_n; id++)
            if (trace_build_at(t, (sim_id)id, seq) == sim_build_names[build])
                sim_text_format(out, " %s", t->names[id]);
        sim_text_put(out, out->len == before ? " no node" : "");
    }
}
