/* configuration.c - finds a wrong address, a wrong cluster ID, and a nonvoter that leads. Each
 * is reported once for each server, whether or not it has cost a leader. */
#include "traces/diagnosis/investigation.h"

static void read_sign(investigation *in, const trace_event *e)
{
    const sim_sign sign = (sim_sign)e->as->text.suggests;
    if (sign != SIM_SIGN_ADDRESS && sign != SIM_SIGN_CLUSTER_ID)
        return;
    size_t *place = &in->servers[e->node_id].misconfigured[sign];
    const trace_diagnosis *old = *place ? &in->found->at[*place - 1] : NULL;
    const trace_diagnosis d = {
        sign == SIM_SIGN_ADDRESS ? TRACE_CAUSE_ADDRESS : TRACE_CAUSE_CLUSTER_ID,
        true,
        e->node_id,
        old && old->peer ? old->peer : e->as->text.peer,
        .reasoning = sign == SIM_SIGN_ADDRESS
                         ? "a message for another server arrived at {server}"
                         : "{server} logged that a request had the ID of another cluster",
        .evidence = {old ? old->evidence[0] : NULL, e}};
    if (old)
        diagnosis_replace(in, *place, d);
    else
        *place = diagnosis_add(in, d);
}

/* Some libraries log the members only at a start, and a nonvoter is usually promoted later.
 * That needs a leader. So the list is certain only if the server times out without having had
 * one. */
static void read_election(investigation *in, const trace_event *e)
{
    const watched_server *s = &in->servers[e->node_id];
    if (!s->nonvoter || sim_has(in->voters.listed, e->node_id) ||
        e->at_us - s->nonvoter->at_us > RELATED_US)
        return;
    diagnosis_add(
        in,
        (trace_diagnosis){
            TRACE_CAUSE_NONVOTER, s->timeout && s->timeout > s->nonvoter, e->node_id,
            .reasoning = "{server} has logged no leader in between that could have promoted it",
            .evidence = {s->nonvoter, e}});
}

void diagnosis_read_configuration(investigation *in, const trace_event *e)
{
    watched_server *s = &in->servers[e->node_id];
    if (!trace_is_own(e))
        return;
    if (trace_observes(e, SIM_OBSERVED_NONVOTER))
        s->nonvoter = e;
    else if (trace_observes(e, SIM_OBSERVED_LEADER) ||
             (trace_observes(e, SIM_OBSERVED_NO_LEADER) && e->as->text.peer))
        s->nonvoter = NULL;
    else if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER &&
             !*trace_or_empty(e->as->role.why))
        read_election(in, e);
    else if (trace_observes_obstacle(e))
        read_sign(in, e);
}
