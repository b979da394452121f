/* excerpt_moments.c - adds moments to an excerpt, and effects and texts to a moment. */
#include "sim/base/memory.h"
#include "traces/model/majorities.h"
#include "traces/model/typed_fields.h"
#include "traces/picture/excerpt_parts.h"

moment *excerpt_add_moment(excerpt *s, moment_kind kind, int32_t column, const trace_event *e)
{
    moment *m = sim_arena_take(&s->arena, sizeof *m);
    m->kind = kind;
    m->column = column;
    m->head.first = e;
    m->seq = e->seq;
    m->at_us = e->at_us;
    m->count = 1;
    m->script = s->script;
    m->names = s->is_figure ? NULL : s->names;
    s->script = s->script_last = NULL;
    moments_add(&s->moments, m);
    return m;
}

void moments_add(moment_list *list, moment *m)
{
    list->at = sim_grow(list->at, &list->capacity, list->n + 1, sizeof(moment *));
    list->at[list->n++] = m;
}

void moment_add_text(excerpt *s, moment *m, look as, const char *number, const char *text)
{
    paragraph *p = sim_arena_take(&s->arena, sizeof *p);
    *p = (paragraph){.look = as, .number = number, .text = text};
    *(m->text ? &m->text_last->next : &m->text) = p;
    m->text_last = p;
}

/* What says more than something before it takes the place of that. */
static bool replaces(const trace_event *e, const trace_event *before)
{
    return e->kind == before->kind && (e->kind == SIM_EVENT_CONFIG ||
                                       (trace_disk_op(e) == SIM_DISK_OP_LOST &&
                                        trace_disk_op(before) == SIM_DISK_OP_LOST) ||
                                       (e->kind == SIM_EVENT_SNAPSHOT &&
                                        before->as->snapshot.op_id == SIM_SNAPSHOT_OP_ARRIVED));
}

void excerpt_add_effect(moment *m, const trace_event *e, const node_state *before,
                        const node_state *after, excerpt *s)
{
    const bool loses_sync = trace_disk_op(e) == SIM_DISK_OP_LOST && e->as->disk.file;
    for (const effect *x = m->effects; x && loses_sync; x = x->next)
        if (trace_disk_op(x->e) == SIM_DISK_OP_LOST)
            return; /* the crash fell into the first */
    for (effect *term = m->effects; term && e->kind == SIM_EVENT_ROLE; term = term->next) {
        if (term->e->kind != SIM_EVENT_TERM)
            continue;
        /* A new role tells the term too, and comes before the vote in that term. */
        *term = (effect){term->next, e, e, .count = 1, .term = after->term, .log = before->log};
        return;
    }
    effect **at = &m->effects;
    m->effects_last = NULL;
    while (*at) {
        if (replaces(e, (*at)->e))
            *at = (*at)->next;
        else
            at = &(m->effects_last = *at)->next;
    }
    effect *x = sim_arena_take(&s->arena, sizeof *x);
    *x = (effect){.e = e, .last = e, .count = 1, .term = after->term, .log = before->log};
    const sim_membership *members = &trace_model_node(s->model, e->node_id)->members;
    x->lacks_quorum = trace_lacking_quorum(members, trace_quorum(s->t, e), false).voters != 0;
    x->leads = after->role_id == SIM_LEADER;
    x->miscount = trace_miscount_of(s->t, e, trace_model_node(s->model, e->node_id));
    if (e->kind == SIM_EVENT_CRASH) {
        crash_states *states = sim_arena_take(&s->arena, sizeof *states);
        *states = (crash_states){*before, &m->after};
        x->crash = states;
    }
    /* One that heard of the term becomes a follower. */
    if (e->kind == SIM_EVENT_TERM && before->role_id == SIM_CANDIDATE &&
        m->head.first->kind != SIM_EVENT_DELIVER && !s->t->imported)
        x->again = m->head.first->kind == SIM_EVENT_TIMER ? "election timeout again"
                                                          : "campaigns again";
    if (m->effects_last)
        m->effects_last->next = x;
    else
        m->effects = x;
    m->effects_last = x;
}

void excerpt_add_append(excerpt *s, moment *m, const trace_event *e, const node_state *after)
{
    effect *x = sim_arena_take(&s->arena, sizeof *x);
    *x = (effect){.e = e, .last = e, .count = 1, .term = after->term};
    *(m->appends ? &m->appends_last->next : &m->appends) = x;
    m->appends_last = x;
}
