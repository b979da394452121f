/* typed_library_reports.c - reads what a hosted library has reported in a step (see
 * typed_fields.h).
 *
 * An event's `reports` are lines of text, such as "applied 5" or "read R3 ready at 7".  A
 * command can concern several nodes, so there each line begins with a name: "n2: applied 5". */
#include "traces/model/rules.h"
#include "traces/model/typed_fields.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static const char *first_line(const trace_event *e)
{
    return e->library ? trace_or_empty(e->library->reports) : "";
}

static const char *next_line(const char *line)
{
    const char *end = line + strcspn(line, "\n");
    return *end ? end + 1 : end;
}

/* The line without its name, or "" if it is another node's. */
static const char *report_of(const trace *t, const trace_event *e, sim_id node,
                             const char *line)
{
    if (e->node_id)
        return e->node_id == node ? line : "";
    const char *name = t->names[node];
    const char *colon = strchr(line, ':');
    const bool has_name = sim_starts_with(line, name) && strchr(": ", line[strlen(name)]);
    if (!colon || !has_name)
        return "";
    return colon[1] == ' ' ? colon + 2 : colon + 1;
}

void trace_read_applied(const trace *t, const trace_event *e, sim_id node, uint64_t *index)
{
    for (const char *line = first_line(e); *line; line = next_line(line)) {
        const char *report = report_of(t, e, node, line);
        if (sim_starts_with(report, "applied ") || sim_starts_with(report, "restored "))
            trace_parse_u64(strchr(report, ' ') + 1, index);
    }
}

const char *trace_blocked_handler(const trace *t, const trace_event *e, sim_id node)
{
    static const char start[] = "a handler waits: ";
    const char *place = NULL;
    for (const char *line = first_line(e); *line; line = next_line(line)) {
        const char *report = report_of(t, e, node, line);
        if (sim_starts_with(report, start))
            place = report + strlen(start);
        else if (sim_starts_with(report, "no handler waits"))
            place = "";
    }
    return place;
}

const trace_event *trace_read_ready(const trace *t, const trace_event *request, uint64_t seq,
                                    uint64_t *index)
{
    assert(request->kind == SIM_EVENT_REQUEST && seq <= t->events_n);
    char start[sizeof "read R18446744073709551615 ready at "];
    (void)snprintf(start, sizeof start, "read R%" PRIu64 " ready at ", request->as->request.id);
    for (const trace_event *e = request; e < t->events + seq; e++) {
        for (const char *line = first_line(e); *line; line = next_line(line)) {
            const char *report = report_of(t, e, request->node_id, line);
            if (sim_starts_with(report, start) &&
                trace_parse_u64(report + strlen(start), index))
                return e;
        }
    }
    return NULL;
}

bool trace_shows_state_machine(const trace *t)
{
    if (t->header.reports_applied)
        return true;
    for (uint64_t i = 0; i < t->events_n; i++) {
        if (!t->events[i].library)
            continue;
        uint64_t applied = 0;
        for (sim_id id = 1; id <= t->header.nodes_n; id++)
            trace_read_applied(t, &t->events[i], id, &applied);
        if (applied)
            return true;
    }
    return false;
}
