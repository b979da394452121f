/* line_facts.c - see line_facts.h. */
#include "scenarios/search/line_facts.h"
#include "scenarios/search/moves.h"

void search_line_facts_observe(search_line_facts *facts, const sim *cluster, sim_us began,
                               const sim_event *e)
{
    if (!e->line || e->line > SEARCH_FACT_LINES_MAX)
        return;
    while (facts->n < e->line)
        facts->at[facts->n++] = (search_line_fact){0};
    search_line_fact *line = &facts->at[e->line - 1];
    if (e->kind == SIM_EVENT_COMMAND) {
        line->leader = search_newest_leader(cluster);
        line->is_calm = !sim_queue_length(cluster);
    } else if (e->at - began > line->duration) {
        line->duration = e->at - began;
    }
    line->delivers |= e->kind == SIM_EVENT_DELIVER;
    line->shuts_down |=
        e->kind == SIM_EVENT_CRASH && e->as.lifecycle.how_id == SIM_HOW_SHUTDOWN;
    if (e->kind == SIM_EVENT_ROLE && e->as.role.to == SIM_LEADER)
        line->elected |= sim_one(e->node);
    else if (e->kind == SIM_EVENT_ROLE && e->as.role.to != SIM_FOLLOWER)
        line->campaigned |= sim_one(e->node);
}

const search_line_fact *search_line_fact_at(const search_line_facts *facts, size_t at)
{
    return at < facts->n ? &facts->at[at] : NULL;
}

search_line_fact search_line_facts_sum(const search_line_facts *facts, size_t from, size_t n)
{
    const sim_set all = sim_first_nodes(SIM_NODES_MAX);
    const search_line_fact anything = {.elected = all, .campaigned = all, .delivers = true};
    search_line_fact sum = {0};
    for (size_t at = from; at < from + n; at++) {
        const search_line_fact *line = at < facts->n ? &facts->at[at] : &anything;
        sum.elected |= line->elected;
        sum.campaigned |= line->campaigned;
        sum.delivers |= line->delivers;
    }
    return sum;
}
