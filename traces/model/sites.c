/* sites.c - see sites.h. */
#include "traces/model/sites.h"
#include "traces/model/fault_history.h"
#include "traces/model/node_options.h"

sim_range trace_normal_latency(const trace_model *m, sim_id from, sim_id to)
{
    const sim_distance *distance = sim_distance_of(&trace_model_trace(m)->sites, from, to);
    return distance ? distance->latency : trace_model_options(m, from)->latency;
}

sim_id trace_client_node(const trace_model *m, const trace_event *load, sim_id server,
                         bool is_request, const trace_event *at)
{
    const sim_id first = load->as->command.site;
    const sim_site *site =
        load->as->command.at_site ? sim_site_of(&trace_model_trace(m)->sites, first) : NULL;
    for (const sim_id *id = site && server ? site->order : NULL; id && *id; id++)
        if (*id == server ||
            !trace_model_fault_at(m, TRACE_FAULT_CUT, is_request ? *id : server,
                                  is_request ? server : *id, at)
                 .set)
            return *id;
    return first;
}
