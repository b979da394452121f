/* excerpt.c - the events of a section become moments.
 *
 * Of sections that are not drawn, only what outlasts them is read. */
#include "traces/picture/excerpt.h"
#include "sim/base/memory.h"
#include "traces/model/requests/attempts.h"
#include "traces/model/event_times.h"
#include "traces/model/heartbeats.h"
#include "traces/model/majorities.h"
#include "traces/model/phrases.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"
#include "traces/model/written.h"
#include "traces/picture/figure.h"
#include "traces/picture/hidden.h"
#include "traces/picture/load_lifelines.h"
#include "traces/picture/notes.h"
#include "traces/picture/refusals.h"
#include "traces/picture/view.h"
#include "traces/text/fates.h"
#include "traces/text/harm.h"
#include <stdlib.h>
#include <string.h>

const char *names_words(excerpt *s, sim_set nodes)
{
    sim_text names = {0};
    trace_put_names(s->t, nodes, &names);
    return sim_arena_keep(&s->arena, &names);
}

const char *names_short(excerpt *s, const char *names)
{
    sim_arena *a = &s->arena;
    const char *before = ""; /* the words before `rising` */
    sim_set rising = 0; /* the latest names, as far as they are in the order of the nodes */
    const char *all = "";
    for (size_t len; (len = strcspn(names, " ")); names += len + strspn(names + len, " ")) {
        const sim_id id = (sim_id)(trace_node_index(&s->t->header, names, len) + 1);
        const bool goes_on = id && rising && sim_one(id) > rising;
        before = goes_on ? before : all;
        rising = (goes_on ? rising : 0) | sim_one(id);
        all = words_join(
            a, before, *before ? " " : "",
            id ? trace_servers_words(a, s->t, rising) : sim_arena_text(a, names, len), NULL);
    }
    return all;
}

void moments_add(moment_list *list, moment *m)
{
    list->at = sim_grow(list->at, &list->capacity, list->n + 1, sizeof *list->at);
    list->at[list->n++] = m;
}

void moment_add_text(excerpt *s, moment *m, look as, const char *number, const char *text)
{
    paragraph *p = sim_arena_take(&s->arena, sizeof *p);
    *p = (paragraph){.look = as, .number = number, .text = text};
    *(m->text ? &m->text_last->next : &m->text) = p;
    m->text_last = p;
}

/* ---- nodes ----------------------------------------------------------------------------- */

static const log_link *push(excerpt *s, const log_link *before, sim_entry_id at,
                            const char *what)
{
    log_link *l = sim_arena_take(&s->kept, sizeof *l);
    *l = (log_link){before, at, what};
    return l;
}

/* The end of a node's log as the model has it: after a restart, say, nobody told each entry. */
static const log_link *log_now(excerpt *s, uint32_t node, uint64_t last)
{
    uint64_t first = last, term;
    const char *what;
    while (first > 0 && last - first < LOG_SHOWN_MAX &&
           trace_model_entry(s->model, node, first, NULL, NULL))
        first--;
    /* A summary folds a log instead of cutting it, so it keeps the older part. */
    const log_link *log = s->options.summary ? s->now[node + 1].log : NULL;
    while (log && log->at.index > first)
        log = log->before;
    if (log && (log->at.index != first ||
                !trace_model_entry(s->model, node, first, &term, NULL) || term != log->at.term))
        log = NULL;
    while (first < last) {
        if (trace_model_entry(s->model, node, ++first, &term, &what))
            log = push(s, log, (sim_entry_id){first, term}, what);
    }
    return log;
}

static const log_link *log_appended(excerpt *s, const log_link *log, const sim_event_data *as)
{
    const uint32_t n = as->append.n;
    while (log && log->at.index >= as->append.index)
        log = log->before;
    const bool is_cut = n > LOG_SHOWN_MAX && !s->options.summary;
    for (uint32_t i = is_cut ? n - LOG_SHOWN_MAX : 0; i < n; i++)
        log = push(s, log, (sim_entry_id){as->append.index + i, as->append.entries[i].term},
                   as->append.texts[i]);
    return log;
}

static bool is_outside(const sim_membership *m, sim_id node)
{
    return m->voters && !sim_has(m->voters | m->outgoing | m->learners, node);
}

static void take_node(excerpt *s, sim_id node, const trace_event *e)
{
    uint32_t count;
    const trace_node *n = &trace_model_nodes(s->model, &count)[node - 1];
    node_state *now = &s->now[node];
    now->role_id = n->role_id;
    now->vote = n->vote;
    now->term = n->term;
    now->commit = trace_commits_index(&s->commits, s->model, node);
    now->snapshot = n->snapshot;
    now->down = n->crashed;
    now->paused = n->paused;
    now->term_unknown = n->unknown & SIM_STATE_TERM;
    now->outside = is_outside(&n->members, node);
    if (!e) /* the start */
        return;
    now->seq = e->seq;
    if (e->kind == SIM_EVENT_DISK || e->kind == SIM_EVENT_APPEND ||
        e->kind == SIM_EVENT_CRASH || n->changed & (SIM_STATE_DURABLE | SIM_STATE_LAST))
        now->written = trace_model_written(s->model, node - 1U);
    if (e->kind == SIM_EVENT_APPEND)
        now->log = log_appended(s, now->log, e->as);
    else if (e->kind == SIM_EVENT_TRUNCATE)
        now->log = log_now(s, node - 1U, e->as->truncate.index - 1);
    else if (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART ||
             trace_disk_op(e) == SIM_DISK_OP_TORN || e->delta->changed & SIM_STATE_SNAPSHOT)
        now->log = log_now(s, node - 1U, n->last.index);
    if (e->kind == SIM_EVENT_CONFIG)
        now->config_index = e->as->config.index;
}

static void take_removals(excerpt *s, const trace_event *e, bool shown)
{
    const sim_set removed = trace_commits_removed(&s->commits, e->seq);
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(s->t->header.nodes_n), id));) {
        s->now[id].removed = sim_has(removed, id);
        s->end[id].removed = shown ? s->now[id].removed : s->end[id].removed;
    }
}

void excerpt_catch_up(const excerpt *s, node_state *columns, uint64_t seq, size_t *cursor)
{
    for (; *cursor < s->silent_n && s->silent[*cursor].after.seq < seq; ++*cursor) {
        const silent_change *change = &s->silent[*cursor];
        node_state *n = &columns[s->column_of[change->node]];
        const bool removed = n->removed; /* which is the deed of another node */
        if (n->seq < change->after.seq && change->is_folded)
            *n = change->after;
        else if (n->seq < change->after.seq && n->log == change->after.log)
            n->written = change->after.written;
        n->differs &= change->after.differs | (uint8_t)~DIFFERENT_DISKS;
        n->removed = removed;
    }
}

/* ---- messages -------------------------------------------------------------------------- */

static message *add_message(excerpt *s, uint64_t id, const trace_event *send, moment *from)
{
    message *m = sim_arena_take(&s->kept, sizeof *m),
            **first = &s->messages[send - s->t->events];
    *m = (message){.send = send, .id = id, .view = s->view, .from = from, .next_copy = *first};
    m->forged = send->as->message.forged;
    m->waits = s->now[message_to(m)].paused;
    m->hidden = hidden_is(s, send);
    m->meets_read = s->reads_waiting != 0;
    if (from) {
        m->next_sent = from->sent;
        from->sent = m;
        hidden_count(s, m);
    }
    return *first = m;
}

static void copy_message(excerpt *s, const trace_event *e)
{
    const message *first = excerpt_message(s, e);
    if (!first)
        return;
    moment *from = first->view == s->view ? first->from : NULL;
    message *copy = add_message(s, e->as->message.copy, first->send, from);
    copy->copied = true;
    copy->view = first->view;
}

static void hold_message(const excerpt *s, const trace_event *e)
{
    message *m = excerpt_message(s, e);
    if (!m || e->as->message.released)
        return;
    m->delayed |= e->as->message.due != 0;
    m->held |= e->as->message.due == 0;
    m->held_at_once |= m->held && e->seq == m->send->seq + 1;
}

static void arrive(excerpt *s, message *x, moment *m)
{
    if (x->view != s->view)
        x->from = NULL; /* it was sent on an earlier picture */
    hidden_count(s, x);
    x->to = m;
    x->meets_read |= s->reads_waiting && message_answers(x);
    x->next_received = NULL;
    if (m->received)
        m->received_last->next_received = x;
    else
        m->received = x;
    m->received_last = x;
}

/* ---- moments --------------------------------------------------------------------------- */

static moment *new_moment(excerpt *s, moment_kind kind, int32_t column, const trace_event *e)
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
    moment *m = new_moment(s, MOMENT_LOSS, s->column_of[near ? from : to], e);
    m->near = near;
    x->lost = true;
    m->reason = trace_loss_words(reason);
    arrive(s, x, m);
    return m;
}

static void mark(const excerpt *s, uint64_t seq, uint32_t bit)
{
    moment *m = moments_of(&s->index, seq);
    if (m)
        m->marks |= bit;
}

/* A slide may not hold a whole explanation, so there each line is a band of its own. Returns
 * the band, which is NULL before the first line. */
static moment *say_reason(excerpt *s, moment *band, const trace_event *e, const char *heading,
                          const char *line)
{
    const bool is_first = !band;
    if (is_first || s->options.medium == TRACE_PICTURE_SLIDE)
        band = new_moment(s, MOMENT_REASONS, EVERYWHERE, e);
    if (is_first)
        moment_add_text(s, band, LOOK_TROUBLE, NULL, heading);
    moment_add_text(s, band, LOOK_PLAIN, NULL, line);
    return band;
}

const char *trace_picture_reasons(const trace *t, const trace_dependencies *d,
                                  trace_waiting *out)
{
    if (!d->end || t->imported || !trace_why_run_fails(t, out))
        *out = d->waiting; /* such as that of a planted bug which ends in `never` */
    else if (trace_guilty_step(d))
        trace_waiting_drop_doubt(out);
    return trace_waiting_heading(out);
}

static void say_waiting(excerpt *s, const trace_event *e)
{
    trace_waiting why;
    const char *heading = trace_picture_reasons(s->t, &s->focus, &why);
    moment *band = NULL;
    for (const trace_waiting_line *x = why.lines; x < why.lines + why.lines_n; x++) {
        /* Beside the margin, the bare duration of a row would read as a point in time. */
        const bool lasts = x->is_row && x->text[2] != ' ';
        sim_text line = sim_text_formatted("%s%s", lasts ? "for" : "", x->in_ms + lasts);
        band = say_reason(s, band, e, heading, trace_times_in_ms(s->t, &s->arena, line.at));
        sim_text_free(&line);
    }
}

static void say_harm(excerpt *s, const trace_event *violation)
{
    sim_text harm = {0};
    trace_harm_briefly(s->t, violation, &harm);
    if (harm.len) {
        moment *band = say_reason(s, NULL, violation, trace_harm_heading(violation),
                                  sim_arena_text(&s->arena, harm.at, harm.len - 1));
        band->text_last->lines_max = HARM_LINES_MAX;
    }
    sim_text_free(&harm);
}

static moment *read_failure(excerpt *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_VIOLATION) {
        mark(s, e->as->violation.one_seq, 1);
        mark(s, e->as->violation.other_seq, 2);
    }
    moment *m = new_moment(s, MOMENT_FAILURE, EVERYWHERE, e);
    if (e->kind == SIM_EVENT_VIOLATION && !s->has_harm)
        say_harm(s, e);
    s->has_harm |= e->kind == SIM_EVENT_VIOLATION;
    if (e->seq == s->focus.end)
        say_waiting(s, e);
    /* The client's arrows in a figure show the read, and the write too unless that is older. */
    const bool has_arrows = s->is_figure && s->focus.facts[0] >= s->first;
    if (s->focus.facts[1] && trace_violation_seq(e, 1) == s->focus.facts[1] && !has_arrows &&
        strcmp(e->as->violation.invariant, "linearizable") == 0)
        new_moment(s, MOMENT_CLIENTS, EVERYWHERE, e);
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
        m = new_moment(s, MOMENT_LINKS, EVERYWHERE, e);
    }
    m->cuts = trace_cuts_of(&s->arena, s->model);
    s->open_links = can_join ? m : NULL;
    return m;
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

static void add_effect(moment *m, const trace_event *e, const node_state *before,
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
        x->again =
            m->head.first->kind == SIM_EVENT_TIMER ? "election timeout again" : "campaigns again";
    if (m->effects_last)
        m->effects_last->next = x;
    else
        m->effects = x;
    m->effects_last = x;
}

static void add_append(excerpt *s, moment *m, const trace_event *e, const node_state *after)
{
    effect *x = sim_arena_take(&s->arena, sizeof *x);
    *x = (effect){.e = e, .last = e, .count = 1, .term = after->term};
    *(m->appends ? &m->appends_last->next : &m->appends) = x;
    m->appends_last = x;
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
        m = new_moment(s, MOMENT_NODE, s->column_of[node], e);
        m->head.node = node;
        m->ignored = e->kind == SIM_EVENT_TIMER     ? e->as->timer.ignored
                     : e->kind == SIM_EVENT_DELIVER ? e->as->message.ignored
                                                    : NULL;
    }
    if (told || waited)
        add_effect(m, e, before, &s->now[node], s);
    else if (appends)
        add_append(s, m, e, &s->now[node]);
    message *x = e->kind == SIM_EVENT_DELIVER ? excerpt_message(s, e) : NULL;
    if (x)
        arrive(s, x, m);
    /* While it waits for a short write, other nodes act, but their rows stand below it. */
    const uint8_t differs = e->at_us == m->at_us ? s->now[node].differs : m->after.differs;
    m->after = s->now[node];
    m->after.differs = differs & (uint8_t)~DIFFERENT_DISKS;
    return m;
}

static moment *read_send(excerpt *s, const trace_event *e, sim_id node,
                         const node_state *before)
{
    /* What is forged comes from the script, whatever it says. */
    const bool shown = s->column_of[trace_envelope_of(e)->head.to] >= 0 &&
                       trace_envelope_of(e)->head.from && s->column_of[node] >= 0 &&
                       !e->as->message.forged;
    moment *m = shown ? read_node(s, e, node, before) : NULL;
    add_message(s, e->as->message.id, e, m);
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

/* It stays empty until load_lifelines.c draws its request. */
static moment *read_client(excerpt *s, const trace_event *e)
{
    const int32_t column = load_lifelines_column(s, trace_client_of(s->outages.service, e));
    return column < 0 ? NULL : new_moment(s, MOMENT_LOAD, column, e);
}

/* The lines above the first section have the run's title, which needs no divider. */
static moment *read_section(excerpt *s, const trace_event *e)
{
    const char *title = e->as->section.title;
    const bool is_untitled = e->seq == s->first && strcmp(title, s->t->header.title) == 0;
    if (!s->has_dividers || is_untitled || !*title || excerpt_is_preparation(s, e))
        return NULL;
    moment *divider = new_moment(s, MOMENT_NOTE, EVERYWHERE, e);
    divider->reason = title;
    return divider;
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
            return new_moment(s, MOMENT_FAILURE, EVERYWHERE, e);
        if (node)
            break;
        return notes_place(s, new_moment(s, MOMENT_NOTE, EVERYWHERE, e));
    case SIM_EVENT_PARTITION:
    case SIM_EVENT_HEAL:
        return read_links(s, e);
    case SIM_EVENT_VIOLATION:
        return read_failure(s, e);
    case SIM_EVENT_EXPECT:
        return !e->as->expect.passed ? read_failure(s, e) : NULL;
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
    }
    return node && s->column_of[node] >= 0 ? read_node(s, e, node, before) : NULL;
}

/* ---- sections -------------------------------------------------------------------------- */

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
        delivered->objection = refusal_objection(s, e);
        delivered->has_reached_leader =
            e->node_id && trace_model_node(s->model, e->node_id)->role_id == SIM_LEADER;
    }
    trace_model_step(s->model);
    count_reads(s, e);
    if (e->kind == SIM_EVENT_SECTION || e->kind == SIM_EVENT_PARTITION ||
        e->kind == SIM_EVENT_HEAL || trace_disk_op(e) == SIM_DISK_OP_RELEASED)
        s->barrier = e->seq;
    for (sim_id id = 1; s->t->imported && id <= s->t->header.nodes_n; id++)
        take_node(s, id, NULL); /* its state may have become unknown */
    if (node)
        take_node(s, node, e);
    for (sim_id id = 1; s->t->imported && id <= s->t->header.nodes_n; id++)
        excerpt_compare_nodes(s, id);
    excerpt_compare_nodes(s, node);
    if (e->kind == SIM_EVENT_COMMIT || e->kind == SIM_EVENT_CONFIG ||
        e->kind == SIM_EVENT_RESTART || e->kind == SIM_EVENT_LOSS)
        take_removals(s, e, shown);
    if (e->kind == SIM_EVENT_DUPLICATE)
        copy_message(s, e);
    else if (e->kind == SIM_EVENT_HOLD)
        hold_message(s, e);
    else if (e->kind == SIM_EVENT_COMMAND && e->as->command.name)
        read_name(s, e);
    if (!shown && e->kind == SIM_EVENT_SEND)
        add_message(s, e->as->message.id, e, NULL);
    if (!shown)
        return;
    s->last = e->seq;
    s->end[node] = s->now[node];
    if (s->column_of[node] >= 0)
        s->end[s->columns[s->column_of[node]].first].differs = s->now[node].differs;
    moment *m = read_event(s, e, node, &before);
    moments_put(&s->index, e, m);
    if (m) {
        m->losses |= losses_at(s, e);
        m->marks |= fact_marks(s, e) | (m->losses ? MARK_LOSS : 0) | breach_mark(s, e);
        m->led |= trace_depends_on(&s->focus, e->seq);
    }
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

/* Of a command that could not do what it says only the footer tells. */
static void say_failure(excerpt *s)
{
    const char *why = s->t->complete ? s->t->footer.why : "";
    if (!*why || s->last < s->t->events_n)
        return;
    for (size_t i = 0; i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        if (m->kind == MOMENT_FAILURE && m->head.first != s->passed_violation)
            return;
    }
    new_moment(s, MOMENT_FAILURE, EVERYWHERE, &s->t->events[s->last - 1])->reason = why;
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
    say_failure(s);
    if (s->last == s->focus.end && !s->t->first_failure)
        say_waiting(s, &s->t->events[s->last - 1]);
    if (end == s->t->events_n && !s->t->complete && !trace_is_recording(s->t))
        new_moment(s, MOMENT_NOTE, EVERYWHERE, &s->t->events[s->last - 1])->reason =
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
        take_node(s, id, NULL);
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
