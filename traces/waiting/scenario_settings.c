/* scenario_settings.c - finds the commands that gave a link its latency, or a server its own
 * option. */
#include "traces/contacts.h"
#include "traces/typed_fields.h"
#include "traces/waiting/inquiry.h"

const trace_event *wait_own_option(const inquiry *q, const char *name, sim_set servers)
{
    return trace_own_option(q->t, q->seq, name, servers, NULL);
}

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

const char *wait_option_value(const inquiry *q, const char *name)
{
    return trace_option_value(q->t, name);
}

const char *wait_option(inquiry *q, const char *name)
{
    const uint32_t line = trace_option_line(q->t, name);
    const trace_event *own = wait_own_option(q, name, q->all);
    const char *text = line ? wait_format(q, " (option %s, line %u)", name, line) : "";
    return own ? wait_format(q, "%s (%s of %s, line %u)", text, name, own->as->command.on,
                             own->line)
               : text;
}
