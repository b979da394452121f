/* judge.c - hands a trace's events to the checkers, and leaves out what a recording cannot
 * show. */
#include "traces/judge.h"

#include "sim/checker/invariants.h"
#include "sim/checker/midlife.h"
#include "sim/membership.h"
#include "sim/sim.h"
#include "traces/judge/testimony.h"
#include "traces/model/data.h"
#include "traces/model/violations.h"

#include <stdio.h>

/* need: as in invariants.h, "apply" or "apply.hashes". Of `append`, all must be there. */
static bool has(const trace *t, const char *need, size_t len)
{
    if (t->imported) /* an observed leader needs neither event */
        return strncmp(need, "term", len) == 0 || strncmp(need, "role", len) == 0;
    for (sim_event_kind kind = 0; kind < SIM_EVENT_COUNT; kind++) {
        const sim_event_value *rows = sim_event_values(kind);
        for (uint32_t i = 0; t->has[kind] >> i; i++) {
            char name[64];
            snprintf(name, sizeof name, "%s.%s", sim_event_kind_name(kind), rows[i].name);
            if (t->has[kind] >> i & 1 && !strncmp(name, need, len) && strchr(".", name[len]))
                return kind != SIM_EVENT_APPEND || !t->incomplete_log;
        }
    }
    return false;
}

trace_judging trace_judge_begin(const trace *t, trace_judgement *out)
{
    sim_pool *pool = sim_pool_new(NULL);
    sim_check *c = sim_check_new(pool, t->header.nodes_n, t->names, &t->members);
    *out = (trace_judgement){.by_logs = t->without_disks};
    sim_check_members(c, t->header.members_count);
    sim_check_allow_half(c, t->header.commits_with_half);
    sim_check_declare(c, (sim_check_design){
                             t->header.leaders_ordered_by_node, t->header.stores_leader_as_vote,
                             t->header.leader_resumes, t->header.mirrors_memory});
    if (t->violated || trace_is_recording(t)) /* a run may have passed an early finding */
        sim_check_await(c, t->violated);
    sim_check_waive(c, trace_waivers(t), NULL, NULL);
    sim_check_begin_after(c, t->older_entries);
    if (trace_is_recording(t))
        sim_check_without_hashes(c);
    for (size_t i = 0; trace_is_recording(t) && sim_invariants[i].name; i++) {
        const char *need = sim_invariants[i].needs;
        while (*need && has(t, need, strcspn(need, " ")))
            need += strcspn(need, " "), need += *need == ' ';
        if (!*need && (i == COMMITTED_STAYS || i == LEADER_COMPLETENESS) && t->older_entries &&
            sim_count(t->known_logs) < t->header.nodes_n)
            need = "state.last"; /* an unknown log may be part of a majority */
        if (!*need)
            continue;
        sim_check_leave_out(c, i);
        out->lacks[i].need = need;
        out->lacks[i].len = (int)strcspn(need, " ");
    }
    if (t->without_disks)
        sim_check_without(c, SIM_EVENT_DISK);
    if (trace_is_recording(t) && !t->header.members_count && !t->has[SIM_EVENT_CONFIG])
        sim_check_without(c, SIM_EVENT_CONFIG);
    return (trace_judging){t, pool, c, out, t->imported ? testimony_new(pool, t) : NULL};
}

/* A recorded event may imply others, and proves nothing about a term that is unknown. */
static bool check_recorded(const trace_judging *j, sim_event e, uint32_t unknown)
{
    sim_event implied = {
        .seq = e.seq, .kind = SIM_EVENT_TERM, .node = e.node, .as.term.to = e.state.term};
    if (trace_opens(e.kind, unknown, &e.state)) {
        e.kind = SIM_EVENT_RESTART;
        e.as.lifecycle.how = NULL;
    }
    sim_check_assume_past(j->check, &e, j->t->older_entries, unknown);
    if (e.kind != SIM_EVENT_RESTART && e.state.changed & SIM_STATE_TERM &&
        !sim_check_event(j->check, &implied))
        return false;
    const bool term_known = !(unknown & ~e.state.changed & SIM_STATE_TERM);
    if (!term_known && (e.kind == SIM_EVENT_ROLE || e.kind == SIM_EVENT_VOTE))
        return true;
    if (e.kind == SIM_EVENT_SEND && e.as.message.claim.kind == SIM_CLAIM_VOTE &&
        ((const trace_envelope *)e.as.message.message)->term_unknown)
        return true;
    implied.kind = SIM_EVENT_ROLE;
    implied.as.role.to = e.state.role;
    return sim_check_event(j->check, &e) &&
           (e.kind != SIM_EVENT_RESTART || !term_known || sim_check_event(j->check, &implied));
}

/* No earlier event is kept, so only the request of the current response has a name. */
static const char *name_in_event(const void *event, uint64_t session, uint64_t number)
{
    const sim_event *e = event;
    return e->kind == SIM_EVENT_RESPONSE && !session && e->as.request.id == number
               ? e->as.request.name
               : NULL;
}

typedef struct stored_append {
    const trace *t;
    const sim_event *event;
} stored_append;

static bool read_members(const void *self, const sim_entry *entry, sim_membership *out)
{
    const stored_append *append = self;
    const sim_event_data *as = &append->event->as;
    const size_t i = (size_t)(entry - as->append.entries);
    const char *text = i < as->append.members_n ? as->append.members[i] : "";
    return sim_membership_parse(text, strlen(text), append->t->names, out);
}

/* A run holds another library only to granted votes and acknowledged entries, because its other
 * messages may leave before their term is durable. A plug-in may promise more, and its trace
 * then has the violation. */
static bool promises_nothing(const trace *t, const sim_event *e)
{
    if (e->kind != SIM_EVENT_SEND || e->as.message.forged || t->violated ||
        trace_is_recording(t) || strcmp(t->header.engine, "native") == 0)
        return false;
    const sim_claim claim = e->as.message.claim;
    return claim.kind == SIM_CLAIM_VOTE ? claim.who == e->node
                                        : claim.kind != SIM_CLAIM_HOLDS || !claim.last;
}

/* A trace has no events for a library's reports, nor for what the disks hold at the end, and
 * the checker does not judge single steps.  So the run's own finding stands. */
static bool is_found_without_events(const trace_judging *j, const sim_event *e)
{
    const check_rule rule =
        e->kind == SIM_EVENT_VIOLATION ? check_rule_named(e->as.violation.rule) : RULE_COUNT;
    if (!check_rule_is_about_reports(rule) && !check_rule_is_about_the_end(rule) &&
        !check_rule_is_about_a_step(rule))
        return false;
    sim_check_finding *found = &j->out->found;
    *found = (sim_check_finding){.one_seq = e->as.violation.one_seq,
                                 .other_seq = e->as.violation.other_seq,
                                 .one_index = e->as.violation.one_index,
                                 .other_index = e->as.violation.other_index};
    sim_check_finding_name(found, rule);
    snprintf(found->one, sizeof found->one, "%s", e->as.violation.one);
    snprintf(found->other, sizeof found->other, "%s", e->as.violation.other);
    return true;
}

bool trace_judge_event(const trace_judging *j, const sim_event *e, uint32_t unknown,
                       const trace_origin *origin)
{
    if (j->testimony)
        return testimony_hear(j->testimony, e, unknown, origin);
    if (j->out->is_over)
        return true;
    if (is_found_without_events(j, e))
        return false;
    j->out->is_over = e->kind == SIM_EVENT_VIOLATION && !trace_is_recording(j->t);
    const stored_append append = {j->t, e};
    if (e->kind == SIM_EVENT_APPEND)
        sim_check_read_configs(j->check, e->as.append.members_n ? read_members : NULL, &append);
    sim_check_name_requests(j->check, name_in_event, e);
    if (e->kind == SIM_EVENT_DELIVER && !e->as.message.scripted &&
        strcmp(j->t->header.engine, "native") != 0)
        sim_check_delivered(j->check, e->as.message.message,
                            ((const trace_envelope *)e->as.message.message)->claim);
    sim_event unclaimed;
    if (promises_nothing(j->t, e)) { /* it still shows that the node has sent something */
        unclaimed = *e;
        unclaimed.as.message.claim = (sim_claim){.kind = SIM_CLAIM_FUTURE};
        e = &unclaimed;
    }
    if (!e->node ||
        (j->t->foreign ? check_recorded(j, *e, unknown) : sim_check_event(j->check, e)))
        return true;
    j->out->found = *sim_check_violation(j->check);
    return false;
}

uint64_t trace_judge_end(const trace_judging *j)
{
    bool deferred = !j->out->found.invariant && sim_check_raise_deferred(j->check);
    if (deferred)
        j->out->found = *sim_check_violation(j->check);
    if (j->testimony) {
        const testimony_verdict *verdict = testimony_result(j->testimony);
        j->out->found = verdict->found;
        j->out->changed_votes = verdict->changed_votes;
        deferred = j->out->indirect = verdict->indirect;
    }
    sim_pool_free(j->pool);
    return deferred ? j->out->found.other_seq : 0;
}

bool trace_judge(const trace *t, trace_judgement *out)
{
    const trace_judging j = trace_judge_begin(t, out);
    for (uint64_t i = 0; i < t->events_n && !out->at; i++) {
        const sim_event event = trace_sim_event(&t->events[i]);
        if (!trace_judge_event(&j, &event, t->events[i].unknown, t->events[i].origin))
            out->at = &t->events[i];
    }
    const uint64_t deferred = trace_judge_end(&j);
    out->at = deferred ? &t->events[deferred - 1] : out->at;
    return !out->at;
}

void trace_mark_violation(trace *t)
{
    trace_judgement j;
    if (t->violated || trace_judge(t, &j))
        return;
    const sim_check_finding *f = &j.found;
    const trace_event at = *j.at;
    trace_record record = {
        {at.seq + 1, at.seq, at.at_us, SIM_EVENT_VIOLATION, at.node_id, at.section, at.line,
         .as.violation = {f->invariant, f->cite, f->one, f->other, f->one_seq, f->other_seq,
                          check_rules[f->rule].id, f->one_index, f->other_index, j.indirect}},
        .file_line = at.file_line};
    if (t->imported)
        record.origin = (trace_origin){at.origin->wall_us, .source = at.origin->source};
    trace_insert(t, &record);
    if (at.values)
        trace_name_values(t);
}
