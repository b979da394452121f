/* entry_members.c - see entry_members.h. */
#include "traces/model/requests/entry_members.h"
#include "sim/membership.h"
#include "traces/model/members.h"
#include "traces/model/node_states.h"
#include "traces/model/requests/request_records.h"

#include <assert.h>

/* The server's `config` event for this entry; NULL if it loses or passes the entry first. */
static const trace_event *adoption_of(const trace *t, const trace_event *append, uint64_t index)
{
    for (const trace_event *e = t->events + append->seq; e < t->events + t->events_n; e++) {
        if (e->node_id != append->node_id)
            continue;
        if (e->kind == SIM_EVENT_CONFIG && e->as->config.index >= index)
            return e->as->config.index == index ? e : NULL;
        if ((e->delta->changed & SIM_STATE_LAST && e->delta->last.index < index) ||
            (e->kind == SIM_EVENT_APPEND && e->as->append.index <= index) ||
            trace_snapshot_op(e) == SIM_SNAPSHOT_OP_INSTALLED)
            return NULL;
    }
    return NULL;
}

bool entry_members_hold_at_once(const trace *t, const trace_event *append, uint32_t item)
{
    const uint64_t index = append->as->append.index + item;
    const trace_event *adoption = adoption_of(t, append, index);
    for (const trace_event *e = append; adoption && e < adoption; e++)
        if (e->node_id == append->node_id && e->kind == SIM_EVENT_COMMIT &&
            e->delta->commit >= index)
            return false;
    return adoption != NULL;
}

typedef enum source { IN_TEXT, KNOWN, REQUESTED } source;

static source find_members(const trace *t, const trace_event *append, uint32_t item,
                           sim_text *out)
{
    assert(append->kind == SIM_EVENT_APPEND && item < append->as->append.n);
    const sim_event_data *as = append->as;
    const sim_entry *entry = &as->append.entries[item];
    sim_membership members;
    if (entry->kind != SIM_ENTRY_CONFIG || !entry->bytes ||
        sim_membership_parse((const char *)entry->data, entry->bytes, t->names, &members))
        return IN_TEXT;
    if (item < as->append.members_n && *as->append.members[item]) {
        sim_text_put(out, as->append.members[item]);
        return KNOWN;
    }
    const sim_entry_id id = {as->append.index + item, entry->term};
    const trace_event *adoption = adoption_of(t, append, id.index);
    if (adoption) {
        sim_membership_put(&adoption->as->config.now, t->names, out);
        return KNOWN;
    }
    trace_model *m = trace_model_new(t);
    const trace_event *request = request_attempt_for(m, id);
    members = trace_members_at(m, request ? request->node_id : 0, request);
    trace_model_free(m);
    if (!request || !trace_request_change(t, request, &members))
        return IN_TEXT;
    sim_membership_put(&members, t->names, out);
    return REQUESTED;
}

bool entry_members_put(const trace *t, const trace_event *append, uint32_t item,
                       const char *quote, sim_text *out)
{
    sim_text members = {0};
    const source found = find_members(t, append, item, &members);
    if (found != IN_TEXT)
        sim_text_format(out, "%s%s%s%s", quote, trace_or_empty(members.at), quote,
                        found == REQUESTED ? " " ENTRY_MEMBERS_REQUESTED : "");
    sim_text_free(&members);
    return found != IN_TEXT;
}

bool entry_members_put_stored(const trace_model *m, sim_id node, sim_entry_id id, sim_text *out)
{
    const trace_event *e = trace_model_append(m, node, id.index);
    return e && entry_members_put(trace_model_trace(m), e,
                                  (uint32_t)(id.index - e->as->append.index), "\"", out);
}
