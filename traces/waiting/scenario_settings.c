/* scenario_settings.c - finds where an option was set, and whether a link is slowed. */
#include "traces/model/sites.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>

static bool is_overridden(const inquiry *q, trace_option_id option)
{
    const char *name = sim_option_table[option].name;
    for (uint32_t i = 0; i < q->t->header.overrides_n; i++) {
        const char *setting = q->t->header.overrides[i];
        if (sim_starts_with(setting, name) && setting[strlen(name)] == '=')
            return true;
    }
    return false;
}

const char *wait_option(inquiry *q, trace_option_id option, sim_set nodes)
{
    assert(option < TRACE_OPTION_COUNT && !(nodes & ~q->all));
    const char *name = sim_option_table[option].name;
    const char *text = "";
    for (sim_id first = 0; (first = sim_next(nodes, first));) {
        const trace_setting *setting = trace_model_setting(q->model, first, option);
        sim_set same = 0;
        for (sim_id id = 0; (id = sim_next(nodes, id));)
            if (trace_model_setting(q->model, id, option)->line == setting->line)
                same |= sim_one(id);
        nodes &= ~same;
        if (!setting->line && is_overridden(q, option))
            text = wait_format(q, "%s (option %s, from --option)", text, name);
        if (!setting->line)
            continue;
        const char *line = wait_line(q, setting->line);
        const char *value = /* a picture may omit the line */
            setting->value
                ? wait_format(q, WAIT_PICTURE_BEGIN ": %s" WAIT_PICTURE_END, setting->value)
                : "";
        text = setting->nodes == q->all
                   ? wait_format(q, "%s (option %s%s, %s)", text, name, value, line)
                   : wait_format(q, "%s (%s of %s%s, %s)", text, name, wait_names(q, same),
                                 value, line);
    }
    return text;
}

static bool is_poor(const inquiry *q, sim_id from, sim_id to)
{
    return trace_model_fault(q->model, TRACE_FAULT_LOSSY, from, to) ||
           trace_model_fault(q->model, TRACE_FAULT_OWN_LATENCY, from, to);
}

bool wait_is_slowed(const inquiry *q, sim_id a, sim_id b)
{
    const sim_us round_trip =
        trace_normal_latency(q->model, a, b).high + trace_normal_latency(q->model, b, a).high;
    const bool is_long = round_trip >= trace_model_options(q->model, a)->election_timeout.low ||
                         2 * round_trip >= q->counts->lasted_us;
    return is_poor(q, a, b) || is_poor(q, b, a) || (is_long && q->counts->lasted_us);
}
