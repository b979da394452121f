/* excerpt.c - reads a trace section by section, and gives each event to excerpt_parts.h.
 *
 * Of sections that are not drawn, only what outlasts them is read. */
#include "traces/picture/excerpt.h"
#include "sim/base/memory.h"
#include "traces/model/heartbeats.h"
#include "traces/model/requests/attempts.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"
#include "traces/picture/excerpt_parts.h"
#include "traces/picture/figure.h"
#include "traces/picture/hidden.h"
#include "traces/picture/refusals.h"
#include "traces/picture/view.h"
#include <stdlib.h>
#include <string.h>

/* Names outlast their section. */
static void read_name(excerpt *s, const trace_event *e)
{
    size_t at = 0;
    while (at < NAMES_KEPT - 1 && s->lets[at] &&
           strcmp(s->lets[at]->as->command.name, e->as->command.name) != 0)
        at++;
    for (; at > 0; at--)
        s->lets[at] = s->lets[at - 1];
    s->lets[0] = e;
    s->names = NULL;
    for (size_t i = 0; i < NAMES_KEPT && s->lets[i]; i++)
        if (*trace_let_choice(s->lets[i]))
            s->names = words_join(&s->kept, trace_or_empty(s->names), s->names ? ", " : "",
                                  s->lets[i]->as->command.name, " = ",
                                  trace_let_choice(s->lets[i]), NULL);
}

/* Messages outlast their moments, and the path of a later request may lead to them. */
static void forget_moments(const excerpt *s)
{
    for (uint64_t seq = s->first; s->view && seq <= s->last; seq++) {
        const trace_event *e = &s->t->events[seq - 1];
        message *x =
            sim_event_is_message(e->kind) ? s->messages[trace_envelope_of(e)->send] : NULL;
        for (; x; x = x->next_copy)
            x->from = x->to = x->band = NULL;
    }
}

static void begin_view(excerpt *s, const view *v)
{
    const uint64_t first = v->first;
    forget_moments(s);
    sim_arena_clear(&s->arena);
    s->view++;
    s->first = first;
    s->moments.n = s->silent_n = s->hidden_n = 0;
    s->section = v->section;
    s->will_end = v->last;
    const trace_picture_options *o = &s->options;
    const bool was_figure = s->is_figure;
    s->is_figure = v->is_figure && !o->ignores_figures;
    s->has_dividers = o->as_one && !o->section && (v->sections > 1 || !s->is_figure);
    s->shows_clients = s->is_figure || (!o->ignores_figures && figure_loses_answer(s));
    const bool may_hide = !o->ignores_figures && !o->all;
    s->hides_logs = may_hide && (v->hides_logs || o->hides_logs);
    s->hides_time = may_hide && (v->hides_time || o->hides_time);
    const bool reorders = s->has_partitions && (was_figure || s->is_figure);
    if (reorders)
        excerpt_find_columns(s);
    excerpt_arrange_columns(s);
    for (sim_id id = 1; reorders && id <= s->t->header.nodes_n; id++)
        excerpt_compare_nodes(s, id);
    s->names_at_start = s->is_figure ? NULL : s->names;
    s->open_links = NULL;
    s->script = s->script_last = NULL;
    s->index = (moment_index){first, .of = s->index.of, .capacity = s->index.capacity};
    memcpy(s->start, s->now, sizeof s->start);
    memcpy(s->end, s->now, sizeof s->end);
    memset(s->configs, 0, sizeof s->configs);
    s->cuts = trace_cuts_of(&s->arena, s->model);
}

static void count_reads(excerpt *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_REQUEST && e->as->request.linearizable)
        s->reads_waiting++;
    const request_record *r = e->kind == SIM_EVENT_RESPONSE ? request_record_of(s->model, e) : NULL;
    if (r && r->last_attempt->as->request.linearizable && s->reads_waiting)
        s->reads_waiting--;
}

static void read(excerpt *s, const trace_event *e, bool shown)
{
    const sim_id node = e->node_id;
    const node_state before = s->now[node];
    message *delivered = e->kind == SIM_EVENT_DELIVER ? excerpt_message(s, e) : NULL;
    if (delivered) {
        delivered->objection = trace_is_caught(e) ? NULL : refusal_objection(s, e);
        delivered->has_reached_leader =
            e->node_id && trace_model_node(s->model, e->node_id)->role_id == SIM_LEADER;
    }
    message *ended = e->kind == SIM_EVENT_DROP ? excerpt_message(s, e) : delivered;
    if (ended) /* it may have left before the `hide` line */
        ended->hidden |= hidden_is(s, e);
    trace_model_step(s->model);
    count_reads(s, e);
    if (e->kind == SIM_EVENT_SECTION || e->kind == SIM_EVENT_PARTITION ||
        e->kind == SIM_EVENT_HEAL || trace_disk_op(e) == SIM_DISK_OP_RELEASED)
        s->barrier = e->seq;
    for (sim_id id = 1; s->t->imported && id <= s->t->header.nodes_n; id++)
        excerpt_take_node(s, id, NULL); /* its state may have become unknown */
    if (node)
        excerpt_take_node(s, node, e);
    for (sim_id id = 1; s->t->imported && id <= s->t->header.nodes_n; id++)
        excerpt_compare_nodes(s, id);
    excerpt_compare_nodes(s, node);
    if (e->kind == SIM_EVENT_COMMIT || e->kind == SIM_EVENT_CONFIG ||
        e->kind == SIM_EVENT_RESTART || e->kind == SIM_EVENT_LOSS)
        excerpt_take_removals(s, e, shown);
    if (e->kind == SIM_EVENT_DUPLICATE)
        excerpt_copy_message(s, e);
    else if (e->kind == SIM_EVENT_HOLD)
        excerpt_hold_message(s, e);
    else if (e->kind == SIM_EVENT_COMMAND && e->as->command.name)
        read_name(s, e);
    if (!shown && e->kind == SIM_EVENT_SEND)
        excerpt_add_message(s, e->as->message.id, e, NULL);
    if (!shown)
        return;
    s->last = e->seq;
    s->end[node] = s->now[node];
    if (s->column_of[node] >= 0)
        s->end[s->columns[s->column_of[node]].first].differs = s->now[node].differs;
    excerpt_add_event(s, e, &before);
}

static const trace_event *next_event(const excerpt *s)
{
    const uint64_t seq = trace_model_seq(s->model);
    return seq < s->t->events_n ? &s->t->events[seq] : NULL;
}

void excerpt_skip_to(excerpt *s, uint64_t seq)
{
    for (const trace_event *e; (e = next_event(s)) && e->seq <= seq;)
        read(s, e, false);
}

bool excerpt_next(excerpt *s)
{
    const view v = view_find_next(s);
    if (!v.sections)
        return false;
    excerpt_skip_to(s, v.first - 1);
    begin_view(s, &v);
    for (uint64_t seq = v.first; seq <= v.last; seq++)
        read(s, &s->t->events[seq - 1], true);
    const uint64_t end = view_end_of_section(s->t, &s->t->events[v.last - 1]);
    excerpt_skip_to(s, end);
    excerpt_add_failed_command(s);
    if (s->last == s->focus.end && !s->t->first_failure)
        excerpt_add_reasons(s, &s->t->events[s->last - 1]);
    if (end == s->t->events_n && !s->t->complete && !trace_is_recording(s->t))
        excerpt_add_moment(s, MOMENT_NOTE, EVERYWHERE, &s->t->events[s->last - 1])->reason =
            "the run was cut short here";
    s->trailing = (moment){.script = s->script};
    return true;
}

void excerpt_start(excerpt *s, const trace *t, const trace_picture_options *options)
{
    *s = (excerpt){.t = t, .options = options ? *options : (trace_picture_options){0}};
    s->options.ignores_figures |= s->options.summary;
    s->messages = sim_alloc((size_t)t->events_n * sizeof *s->messages);
    view_count_sections(s);
    if (s->options.as_one)
        s->is_prepared = sim_arena_take(&s->kept, ((size_t)s->sections + 1) * sizeof(bool));
    trace_commits_find(t, &s->commits);
    s->model = trace_model_new(t);
    s->cycles_model = trace_model_new(t);
    if (!s->options.summary)
        trace_outages_find(t, t->events_n, &s->outages);
    for (uint32_t i = 0; i <= SIM_NODES_MAX; i++) {
        s->column_of[i] = EVERYWHERE;
        s->now[i] = (node_state){.role_id = SIM_FOLLOWER, .vote = ""};
    }
    for (sim_id id = 1; id <= t->header.nodes_n; id++)
        excerpt_take_node(s, id, NULL);
    if (s->options.dependencies)
        s->focus = *s->options.dependencies;
    else
        trace_dependencies_find(t, &s->focus);
    entry_variants_find(t, &s->variants);
    s->has_own_heartbeat = trace_has_own_heartbeat(t);
    s->engine_failure = trace_engine_failure(t);
    s->passed_violation = trace_passed_violation(t);
    hidden_find_evidence(s);
    excerpt_find_columns(s);
    excerpt_arrange_columns(s);
    for (sim_id id = 1; id <= t->header.nodes_n; id++)
        excerpt_compare_nodes(s, id);
}

void excerpt_free(excerpt *s)
{
    trace_model_free(s->model);
    trace_model_free(s->cycles_model);
    if (!s->options.dependencies)
        trace_dependencies_free(&s->focus);
    if (s->elections)
        trace_elections_free(s->elections);
    trace_outages_free(&s->outages);
    trace_commits_free(&s->commits);
    sim_arena_free(&s->arena);
    sim_arena_free(&s->kept);
    free(s->messages);
    free(s->variants.at);
    free(s->silent);
    free(s->hidden);
    free(s->index.of);
    free(s->moments.at);
    free(s->summary.at);
}
