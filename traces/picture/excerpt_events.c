/* excerpt_events.c - decides which moment shows an event, and whether the event gets words. */
#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/requests/attempts.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/typed_fields.h"
#include "traces/picture/excerpt_parts.h"
#include "traces/picture/figure.h"
#include "traces/picture/hidden.h"
#include "traces/picture/load_lifelines.h"
#include "traces/picture/notes.h"
#include "traces/picture/view.h"
#include "traces/text/fates.h"

#include <string.h>

static moment *read_loss(excerpt *s, const trace_event *e)
{
    message *x = excerpt_message(s, e);
    const sim_id from = trace_envelope_of(e)->head.from;
    const sim_id to = trace_envelope_of(e)->head.to;
    if (!x || s->column_of[to] < 0)
        return NULL;
    /* At a cut link a message dies near its sender, else before its receiver. */
    const sim_drop reason = e->as->message.drop;
    const bool at_once = e->seq == x->send->seq + 1; /* else a command may have cut its link */
    const bool near = reason == SIM_DROP_CUT && x->view == s->view && x->from &&
                      (at_once || !s->script) && e->at_us - x->from->at_us <= DISK_US;
    moment *m = excerpt_add_moment(s, MOMENT_LOSS, s->column_of[near ? from : to], e);
    m->near = near;
    x->lost = true;
    m->reason = trace_loss_words(reason);
    excerpt_arrive(s, x, m);
    return m;
}

static bool is_single_link(const excerpt *s, const trace_event *e)
{
    sim_set ends = 0;
    for (sim_id id = 1; id <= s->t->header.nodes_n; id++)
        ends |= e->as->links.to[id - 1] ? e->as->links.to[id - 1] | sim_one(id) : 0;
    return sim_count(ends) == 2;
}

/* `cut n1 n2 -> n3 n4` has an event for each link, but it is one change.  So is `heal all`. */
static moment *read_links(excerpt *s, const trace_event *e)
{
    moment *m = s->open_links;
    const uint32_t n = s->t->header.nodes_n;
    const bool can_join = is_single_link(s, e) || e->kind == SIM_EVENT_HEAL;
    if (m && can_join && m->head.first->kind == e->kind && m->at_us == e->at_us) {
        m->links = m->links ? m->links : sim_arena_take(&s->arena, n * sizeof *m->links);
        for (uint32_t i = 0; i < n; i++)
            m->links[i] |= m->head.first->as->links.to[i] | e->as->links.to[i];
    } else {
        m = excerpt_add_moment(s, MOMENT_LINKS, EVERYWHERE, e);
    }
    m->cuts = trace_cuts_of(&s->arena, s->model);
    s->open_links = can_join ? m : NULL;
    return m;
}

/* Bit 0: it is the first fact of the violation; bit 1: the second. */
static uint32_t fact_marks(const excerpt *s, const trace_event *e)
{
    return (e->seq == s->focus.facts[0] ? 1U : 0) | (e->seq == s->focus.facts[1] ? 2U : 0);
}

static uint32_t breach_mark(const excerpt *s, const trace_event *e)
{
    const trace_mark *mark = trace_mark_of(&s->focus, e->seq);
    return mark && mark->rule && mark->node == e->node_id ? MARK_BREACH : 0;
}

static uint32_t losses_at(const excerpt *s, const trace_event *e)
{
    uint32_t losses = 0;
    for (uint32_t i = 0; i < s->focus.losses_n; i++)
        losses |= s->focus.losses[i].seq == e->seq ? 1U << i : 0;
    return losses;
}

/* A configuration is shown where it first appears, and where a node returns to an older one. */
static bool is_new_config(excerpt *s, const trace_event *e, const node_state *before)
{
    const trace_event **shown = &s->configs[e->as->config.index % CONFIGS_KEPT];
    const bool known = *shown && (*shown)->as->config.index == e->as->config.index &&
                       strcmp((*shown)->as->config.text, e->as->config.text) == 0;
    *shown = e;
    return !known || e->as->config.index < before->config_index;
}

static bool is_told(excerpt *s, const trace_event *e, const node_state *before)
{
    if (e->kind == SIM_EVENT_REQUEST && figure_client_of(s, e))
        return figure_is_attempt(s, e);
    if (e->kind == SIM_EVENT_CONFIG)
        return is_new_config(s, e, before) || fact_marks(s, e);
    if (s->t->imported && e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_FOLLOWER &&
        before->role_id == SIM_FOLLOWER)
        return false;
    return effect_is_shown(e) ||
           (fact_marks(s, e) && (e->kind == SIM_EVENT_VOTE || e->kind == SIM_EVENT_APPLY ||
                                 (e->kind == SIM_EVENT_APPEND && e->as->append.n)));
}

/* An append goes without saying if the label of a request or of a message stands beside it. */
static bool lacks_label(excerpt *s, const moment *m, const trace_event *append)
{
    const trace_event *cause = trace_event_numbered(s->t, append->cause);
    if (!m) /* in a run, an append without a cause is a preset */
        return cause || trace_is_recording(s->t);
    return (m->received && m->received->hidden) || (cause && figure_client_of(s, cause));
}

/* Two requests of one load have the same cause, and can reach a node in the same instant. */
static bool has_own_arrow(excerpt *s, const trace_event *e)
{
    const trace_event *load = e->kind == SIM_EVENT_REQUEST ? excerpt_load_of(s, e) : NULL;
    return figure_is_attempt(s, e) || (load && load->as->command.load && e->cause == load->seq);
}

static moment *read_node(excerpt *s, const trace_event *e, sim_id node,
                         const node_state *before)
{
    moment *cause = moments_of(&s->index, e->cause);
    /* Only one arrow can arrive in a moment. */
    moment *m = has_own_arrow(s, e) ? NULL : moments_find(&s->index, s->t, e, node);
    if (m && m->seq < s->barrier)
        m = NULL;
    const bool appends = e->kind == SIM_EVENT_APPEND && e->as->append.n;
    const bool told = is_told(s, e, before) || (appends && lacks_label(s, m, e));
    if (!m && !told && e->kind != SIM_EVENT_DELIVER && e->kind != SIM_EVENT_TIMER &&
        e->kind != SIM_EVENT_SEND) {
        if (before->written != s->now[node].written) {
            s->silent =
                sim_grow(s->silent, &s->silent_capacity, s->silent_n + 1, sizeof *s->silent);
            s->silent[s->silent_n++] = (silent_change){node, s->now[node], false};
        }
        return cause;
    }
    const bool waited = /* for a slow disk */
        !m && cause && e->kind == SIM_EVENT_SEND && !s->t->imported;
    if (!m) {
        m = excerpt_add_moment(s, MOMENT_NODE, s->column_of[node], e);
        m->head.node = node;
        m->ignored = e->kind == SIM_EVENT_TIMER     ? e->as->timer.ignored
                     : e->kind == SIM_EVENT_DELIVER ? e->as->message.ignored
                                                    : NULL;
    }
    if (told || waited)
        excerpt_add_effect(m, e, before, &s->now[node], s);
    else if (appends)
        excerpt_add_append(s, m, e, &s->now[node]);
    message *x = e->kind == SIM_EVENT_DELIVER ? excerpt_message(s, e) : NULL;
    if (x)
        excerpt_arrive(s, x, m);
    /* While it waits for a short write, other nodes act, but their rows stand below it. */
    const uint8_t differs = e->at_us == m->at_us ? s->now[node].differs : m->after.differs;
    m->after = s->now[node];
    m->after.differs = differs & (uint8_t)~DIFFERENT_DISKS;
    return m;
}

static moment *read_send(excerpt *s, const trace_event *e, sim_id node,
                         const node_state *before)
{
    /* What is forged comes from the script, unless that gives its sender a reason. */
    const bool shown = s->column_of[trace_envelope_of(e)->head.to] >= 0 &&
                       trace_envelope_of(e)->head.from && s->column_of[node] >= 0 &&
                       (!e->as->message.forged || trace_scripted_reason(e));
    moment *m = shown ? read_node(s, e, node, before) : NULL;
    excerpt_add_message(s, e->as->message.id, e, m);
    return m;
}

static void read_script(excerpt *s, const trace_event *e)
{
    if (s->script_last && script_is_same(s->script_last->e, e)) {
        s->script_last->count++;
        return;
    }
    script_line *l = sim_arena_take(&s->arena, sizeof *l);
    *l = (script_line){.e = e, .count = 1};
    if (s->script)
        s->script_last->next = l;
    else
        s->script = l;
    s->script_last = l;
}

/* It stays empty until load_lifelines.c draws its request. */
static moment *read_client(excerpt *s, const trace_event *e)
{
    const int32_t column = load_lifelines_column(s, trace_client_of(s->outages.service, e));
    return column < 0 ? NULL : excerpt_add_moment(s, MOMENT_LOAD, column, e);
}

/* The lines above the first section have the run's title, which needs no divider. */
static moment *read_section(excerpt *s, const trace_event *e)
{
    const char *title = e->as->section.title;
    const bool is_untitled = e->seq == s->first && strcmp(title, s->t->header.title) == 0;
    if (!s->has_dividers || is_untitled || !*title || excerpt_is_preparation(s, e))
        return NULL;
    moment *divider = excerpt_add_moment(s, MOMENT_NOTE, EVERYWHERE, e);
    divider->reason = title;
    return divider;
}

/* It expires again and again, without effect.  One that a line fires has that line's row. */
static bool is_idle_timer_of_spare(const excerpt *s, const trace_event *timer)
{
    const node_state *n = &s->now[timer->node_id];
    const bool is_fired = s->script && trace_verb(s->script_last->e) == SIM_VERB_TIMEOUT;
    return timer->as->timer.ignored && n->outside && !n->removed && !is_fired &&
           !s->options.all;
}

static moment *read_event(excerpt *s, const trace_event *e, sim_id node,
                          const node_state *before)
{
    if (e->kind != SIM_EVENT_PARTITION && e->kind != SIM_EVENT_HEAL &&
        e->kind != SIM_EVENT_DROP && e->kind != SIM_EVENT_CONNECTION)
        s->open_links = NULL;
    switch ((int)e->kind) {
    case SIM_EVENT_COMMAND:
        if (!excerpt_is_preparation(s, e))
            read_script(s, e);
        return NULL;
    case SIM_EVENT_NOTE:
        if (e == s->engine_failure)
            return excerpt_add_moment(s, MOMENT_FAILURE, EVERYWHERE, e);
        if (node)
            break;
        return notes_place(s, excerpt_add_moment(s, MOMENT_NOTE, EVERYWHERE, e));
    case SIM_EVENT_PARTITION:
    case SIM_EVENT_HEAL:
        return read_links(s, e);
    case SIM_EVENT_TIMER:
        if (is_idle_timer_of_spare(s, e))
            return NULL;
        break;
    case SIM_EVENT_VIOLATION:
        return excerpt_add_failure(s, e);
    case SIM_EVENT_EXPECT:
        return !e->as->expect.passed ? excerpt_add_failure(s, e) : NULL;
    case SIM_EVENT_SEND:
        return read_send(s, e, node, before);
    case SIM_EVENT_DROP:
        return read_loss(s, e);
    case SIM_EVENT_CLIENT:
        return read_client(s, e);
    case SIM_EVENT_SECTION:
        return read_section(s, e);
    case SIM_EVENT_DUPLICATE:
    case SIM_EVENT_HOLD:
        return NULL;
    default:
        break;
    }
    return node && s->column_of[node] >= 0 ? read_node(s, e, node, before) : NULL;
}

void excerpt_add_event(excerpt *s, const trace_event *e, const node_state *before)
{
    moment *m = read_event(s, e, e->node_id, before);
    moments_put(&s->index, e, m);
    if (m) {
        m->losses |= losses_at(s, e);
        m->marks |= fact_marks(s, e) | (m->losses ? MARK_LOSS : 0) | breach_mark(s, e);
        m->led |= trace_depends_on(&s->focus, e->seq);
    }
}
