/* episode_survey.c - see episode_survey.h. */
#include "traces/model/episodes/episode_survey.h"
#include "sim/base/memory.h"

#include <assert.h>

trace_episode *episode_add(episode_survey *s, trace_episode_kind kind, const trace_event *e)
{
    trace_episodes *all = s->out;
    all->at = sim_grow(all->at, &all->capacity, all->n + 1, sizeof *all->at);
    trace_episode *added = memset(&all->at[all->n++], 0, sizeof *added);
    added->kind = kind;
    added->first = e;
    added->seq = e->seq;
    added->count = 1;
    added->node = e->node_id;
    return added;
}

trace_episode *episode_add_turning_point(episode_survey *s, trace_episode_kind kind,
                                         const trace_event *e)
{
    s->open_from = s->out->n;
    if (kind != TRACE_EPISODE_MESSAGE)
        s->open_to_loads = s->out->n;
    return episode_add(s, kind, e);
}

void episode_involve(episode_survey *s, size_t place, sim_set nodes)
{
    assert(place && place <= s->out->n);
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        assert(s->acted[id] <= place);
        s->acted[id] = s->involved[id] = place;
    }
}

bool episode_asks_for_lease(const trace_event *request)
{
    const char *command = request->as->request.command;
    size_t bytes;
    const char *query = trace_read_query(command, &bytes);
    return query != command && strstr(query + bytes, "lease") != NULL;
}
