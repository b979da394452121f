/* scenario_settings.c - finds the commands that gave a link its latency, or a server its own
 * option. */
#include "traces/waiting/inquiry.h"

#include <assert.h>

enum { OPTION_LINES_MAX = 3 }; /* that one sentence cites */

const trace_event *wait_link_latency(const inquiry *q, const trace_event *send)
{
    const sim_message *m = &trace_envelope_of(send)->head;
    trace_model_seek(q->past, send->seq);
    return trace_model_fault(q->past, TRACE_FAULT_OWN_LATENCY, m->from, m->to);
}

const char *wait_slow_link(inquiry *q, const trace_event *send)
{
    const trace_event *e = wait_link_latency(q, send);
    return e ? wait_format(q, " (link latency, %s)", wait_place(q, e)) : "";
}

const char *wait_option(inquiry *q, trace_option_id option, sim_set nodes)
{
    assert(option < TRACE_OPTION_COUNT && !(nodes & ~q->all));
    const char *name = sim_option_table[option].name;
    const char *text = "";
    uint32_t cited = 0;
    for (sim_id first = 0; (first = sim_next(nodes, first));) {
        const trace_setting *setting = trace_model_setting(q->model, first, option);
        sim_set same = 0;
        for (sim_id id = 0; (id = sim_next(nodes, id));)
            if (trace_model_setting(q->model, id, option)->line == setting->line)
                same |= sim_one(id);
        nodes &= ~same;
        if (!setting->line)
            continue;
        if (cited++ == OPTION_LINES_MAX)
            return wait_format(q, "%s (and further lines)", text);
        text = setting->nodes == q->all
                   ? wait_format(q, "%s (option %s, line %u)", text, name, setting->line)
                   : wait_format(q, "%s (%s of %s, line %u)", text, name, wait_names(q, same),
                                 setting->line);
    }
    return text;
}
