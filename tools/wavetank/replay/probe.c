/* probe.c - supplies a trace's model to the language's conditions (see probe.h). */
#include "tools/wavetank/replay/probe.h"
#include "scenarios/lang/condition_source.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "sim/checker/losses.h"
#include "tools/wavetank/replay/sampled_state.h"
#include "traces/judge.h"
#include "traces/model/requests.h"
#include "traces/model/rules.h"

#include <stdlib.h>
#include <string.h>

typedef struct tracked_request {
    trace_request is;
    uint64_t seq; /* the events up to here are included */
    struct tracked_request *next;
} tracked_request;

/* What conditions read of a node beyond the model's trace_node. */
typedef struct probed_node {
    sim_view view;
    uint64_t role_changes, app_hash;
    uint64_t agreed[SIM_NODES_MAX + 1]; /* by node: both logs are equal up to this index */
} probed_node;

struct probe {
    branches *branches;
    const trace *trace;
    trace_model *model;
    const trace_node *model_nodes;
    uint32_t nodes_n;
    uint64_t seq;
    scenario_query *query;
    probed_node nodes[SIM_NODES_MAX + 1];
    const char *violated;
    tracked_request *requests;
    sampled_state *samples[SAMPLE_KINDS]; /* made when the condition first needs them */
    sampled_state *first_apps; /* only for the event at which a state is first needed */
    uint64_t first_apps_seq;
    trace_judging judging; /* begun when the condition first asks what a loss has given up */
    trace_judgement judgement;
    uint64_t judged_seq;
    sim_arena arena, scratch;
    sim_text *error;
    bool failed;
    sim_queued_message only; /* if it has a message, the queue seems to have no other */
    /* What the last evaluation has read. */
    sim_set read_nodes;
    bool read_queue, read_unknown;
};

/* ---- nodes and logs ----------------------------------------------------------------- */

const trace_node *probe_node(probe *p, sim_id node)
{
    p->read_nodes |= sim_one(node);
    return &p->model_nodes[node - 1];
}

static sim_id id_of(const probe *p, const char *name)
{
    return *name ? (sim_id)(trace_node_of(p->trace, name) + 1) : 0;
}

static void refresh_view(probe *p, sim_id node, uint32_t changed)
{
    const trace_node *from = &p->model_nodes[node - 1];
    sim_view *view = &p->nodes[node].view;
    if (changed & SIM_STATE_ROLE && (from->crashed || from->role_id != TRACE_ROLE_UNKNOWN))
        view->role = from->crashed ? SIM_FOLLOWER : from->role_id;
    if (changed & (SIM_STATE_VOTE | SIM_STATE_LEADER)) {
        view->vote = id_of(p, from->vote);
        view->leader = id_of(p, from->leader);
    }
    view->term = from->term;
    view->commit = from->commit;
    view->first = from->snapshot.index + 1;
    view->last = from->last;
    view->snapshot = from->snapshot;
    view->voters = from->members.voters;
    view->outgoing = from->members.outgoing;
    view->learners = from->members.learners;
}

static const sim_view *view_of(void *self, sim_id node)
{
    probe *p = self;
    probe_node(p, node);
    return &p->nodes[node].view;
}

static sim_lifecycle lifecycle_of(void *self, sim_id node)
{
    const trace_node *n = probe_node(self, node);
    if (n->crashed)
        return SIM_CRASHED;
    return n->paused ? SIM_PAUSED : SIM_UP;
}

static uint64_t applied_of(void *self, sim_id node)
{
    return probe_node(self, node)->applied;
}

static uint64_t durable_of(void *self, sim_id node)
{
    return probe_node(self, node)->durable;
}

static uint32_t unknown_of(void *self, sim_id node)
{
    const probe *p = self;
    return probe_node(self, node)->unknown |
           (p->trace->header.mirrors_memory ? SIM_STATE_DURABLE : 0U);
}

static uint64_t role_changes_of(void *self, sim_id node)
{
    probe *p = self;
    probe_node(p, node);
    return p->nodes[node].role_changes;
}

static bool entry_of(void *self, sim_id node, uint64_t index, sim_entry *out)
{
    probe *p = self;
    const trace_node *n = probe_node(p, node);
    const char *text = NULL;
    *out = (sim_entry){0};
    if (index > n->last.index || index <= n->snapshot.index)
        return false;
    if (!trace_model_entry(p->model, node - 1U, index, &out->term, &text)) {
        p->read_unknown = true;
        return false;
    }
    if (sim_starts_with(text, "session")) /* the only kind that matters by itself */
        out->kind = SIM_ENTRY_SESSION;
    /* A recording may give an entry's text on one node and omit it on another. */
    out->checksum = p->trace->foreign ? 0 : sim_hash_bytes(0, text, strlen(text));
    return true;
}

static uint64_t agreed_up_to(void *self, sim_id a, sim_id b)
{
    probe *p = self;
    uint64_t index = p->nodes[a].agreed[b];
    const uint64_t snapshots[] = {view_of(p, a)->snapshot.index, view_of(p, b)->snapshot.index};
    for (int i = 0; i < 2; i++)
        index = snapshots[i] > index ? snapshots[i] : index;
    sim_entry one, other;
    while (entry_of(p, a, index + 1, &one) && entry_of(p, b, index + 1, &other) &&
           one.term == other.term && one.checksum == other.checksum)
        index++;
    p->nodes[a].agreed[b] = p->nodes[b].agreed[a] = index;
    return index;
}

static void limit_agreement(probe *p, sim_id node, uint64_t index)
{
    for (uint32_t other = 1; other <= p->nodes_n; other++)
        if (p->nodes[node].agreed[other] > index)
            p->nodes[node].agreed[other] = p->nodes[other].agreed[node] = index;
}

/* Only the checker follows which logs and snapshots still hold what was given up. */
static uint64_t discarded_by(void *self, sim_id node, uint64_t index)
{
    probe *p = self;
    probe_node(p, node);
    if (!p->judging.t)
        p->judging = trace_judge_begin(p->trace, &p->judgement);
    for (; p->judged_seq < p->seq && !p->judgement.found.invariant; p->judged_seq++) {
        const trace_event *e = &p->trace->events[p->judged_seq];
        const sim_event event = trace_sim_event(e);
        (void)trace_judge_event(&p->judging, &event, e->unknown, e->origin);
    }
    return sim_check_discarded_by(p->judging.check, node, index);
}

/* ---- applications and match indexes ------------------------------------------------- */

/* `:print` asks about one moment only.  NULL: the rerun has failed. */
static sampled_state *samples_of(probe *p, sample_kind kind)
{
    if (kind == SAMPLE_APP && !p->first_apps) {
        p->first_apps = sampled_state_of_apps_at(p->branches, p->seq, p->error);
        p->first_apps_seq = p->seq;
    }
    if (kind == SAMPLE_APP && p->seq == p->first_apps_seq)
        return p->first_apps;
    if (!p->samples[kind])
        p->samples[kind] = sampled_state_new(p->branches, kind, p->error);
    return p->samples[kind];
}

static sample sample_of(probe *p, sample_kind kind, sim_id node, sim_id peer)
{
    sampled_state *samples = p->failed ? NULL : samples_of(p, kind);
    p->failed = !samples;
    if (probe_node(p, node)->crashed || p->failed)
        return (sample){0};
    p->read_queue |= kind == SAMPLE_MATCH; /* any delivery can change it */
    return sampled_state_at(samples, node, peer, p->seq);
}

static void show_app(void *self, sim_id node, sim_text *out)
{
    sim_text_put(out, trace_or_empty(sample_of(self, SAMPLE_APP, node, 0).text));
}

static uint64_t sessions_of(void *self, sim_id node)
{
    return sample_of(self, SAMPLE_SESSIONS, node, 0).number;
}

static uint64_t match_of(void *self, sim_id leader, sim_id follower)
{
    return sample_of(self, SAMPLE_MATCH, leader, follower).number;
}

static uint64_t app_hash_of(void *self, sim_id node)
{
    probe *p = self;
    return probe_node(p, node)->applied && !p->trace->foreign ? p->nodes[node].app_hash : 0;
}

/* ---- messages ----------------------------------------------------------------------- */

static uint64_t queue_length(void *self)
{
    probe *p = self;
    uint32_t n;
    if (p->only.message)
        return 1;
    trace_model_queue(p->model, &n);
    p->read_queue = true;
    p->read_unknown |= p->trace->foreign && !p->trace->has[SIM_EVENT_SEND];
    return n;
}

static bool queue_next(void *self, uint64_t *cursor, sim_queued_message *out)
{
    probe *p = self;
    if (*cursor >= queue_length(p))
        return false;
    if (p->only.message) {
        ++*cursor;
        *out = p->only;
        return true;
    }
    uint32_t n;
    const trace_in_flight *next = &trace_model_queue(p->model, &n)[(*cursor)++];
    *out = (sim_queued_message){.id = next->id, .message = next->send->as->message.message};
    return true;
}

static const char *message_type(void *self, const sim_message *message)
{
    (void)self;
    return ((const trace_envelope *)message)->type;
}

/* Turns a list of texts such as `2@1 command "add 1"` into entries. Other lists stay. */
static void restore_entries(probe *p, sim_field *field)
{
    static const char command[] = " command \"";
    sim_entry *entries = sim_arena_take(&p->scratch, (field->n + 1) * sizeof *entries);
    for (uint32_t i = 0; i < field->n; i++) {
        sim_entry_id id;
        const char *rest = trace_parse_point(field->texts[i], &id);
        if (!rest)
            return;
        field->number = id.index - i;
        entries[i] = (sim_entry){.term = id.term};
        if (!sim_starts_with(rest, command))
            continue;
        uint8_t *data = sim_arena_take(&p->scratch, strlen(rest));
        for (rest += strlen(command); *rest && rest[1]; rest++) {
            const bool is_newline = *rest == '\\' && *++rest == 'n';
            data[entries[i].bytes++] = (uint8_t)(is_newline ? '\n' : *rest);
        }
        entries[i].kind = SIM_ENTRY_COMMAND;
        entries[i].data = data;
    }
    field->kind = SIM_FIELD_ENTRIES;
    field->entries = entries;
}

static void message_fields(void *self, const sim_message *message, sim_field_fn *fn, void *to)
{
    probe *p = self;
    const trace_envelope *envelope = (const trace_envelope *)message;
    for (uint32_t i = 0; i < envelope->own_n; i++) {
        const trace_value *value = &envelope->own[i];
        sim_field field = {value->name, SIM_FIELD_NUMBER, value->number, .texts = value->texts,
                           .n = value->n};
        if (value->kind == TRACE_TEXT) {
            field.kind = SIM_FIELD_TEXT;
            field.text = value->text;
            field.len = strlen(value->text);
        } else if (value->kind == TRACE_TEXTS) {
            field.kind = SIM_FIELD_TEXTS;
            sim_arena_clear(&p->scratch);
            restore_entries(p, &field);
        }
        fn(to, &field);
    }
}

/* ---- requests ----------------------------------------------------------------------- */

static bool request_named(void *self, const char *name, sim_request *out)
{
    probe *p = self;
    tracked_request *request = p->requests;
    while (request && strcmp(request->is.state.name, name) != 0)
        request = request->next;
    if (!request) {
        request = sim_arena_take(&p->arena, sizeof *request);
        *request = (tracked_request){.is.state.name = sim_arena_string(&p->arena, name),
                                     .next = p->requests};
        p->requests = request;
    }
    for (; request->seq < p->seq; request->seq++) {
        const trace_event *e = &p->trace->events[request->seq];
        if (strcmp(trace_request_name(e), name) == 0)
            trace_request_update(&request->is, e);
        else if (e->kind == SIM_EVENT_APPEND && e->cause && e->cause == request->is.attempt_seq)
            request->is.state.point = e->delta->last;
    }
    *out = request->is.state;
    return request->is.exists;
}

static const char *violation_of(void *self)
{
    return ((const probe *)self)->violated;
}

/* ---- moving ------------------------------------------------------------------------- */

static const scenario_source model_source = {
    .view = view_of,
    .lifecycle = lifecycle_of,
    .applied = applied_of,
    .durable = durable_of,
    .entry = entry_of,
    .agreed = agreed_up_to,
    .discarded_by = discarded_by,
    .queue_length = queue_length,
    .queue_next = queue_next,
    .message_type = message_type,
    .message_fields = message_fields,
    .role_changes = role_changes_of,
    .violation = violation_of,
    .request = request_named,
    .unknown = unknown_of,
    .app_show = show_app,
    .app_hash = app_hash_of,
    .sessions = sessions_of,
    .match = match_of,
};

typedef struct name_list {
    const char **at;
    size_t n, capacity;
} name_list;

/* Skips the name if it is among the newest few. The parser tolerates other duplicates. */
static void add_name(name_list *list, const char *name)
{
    enum { NEWEST = 16 };
    for (size_t i = list->n; i && list->n - i < NEWEST; i--)
        if (strcmp(list->at[i - 1], name) == 0)
            return;
    SIM_LIST_ADD(list, name);
}

static void collect_names(const trace *t, name_list *requests, name_list *types,
                          name_list *lets)
{
    const bool is_native = !t->foreign && strcmp(t->header.engine, "native") == 0;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (*trace_request_name(e))
            add_name(requests, trace_request_name(e));
        else if (e->kind == SIM_EVENT_COMMAND && e->as->command.name)
            add_name(lets, e->as->command.name);
        else if (e->kind == SIM_EVENT_SEND && !is_native)
            add_name(types, trace_envelope_of(e)->type);
    }
}

static bool parse_condition(probe *p, const char *condition, bool is_only_tried)
{
    name_list requests = {0}, types = {0}, lets = {0};
    collect_names(p->trace, &requests, &types, &lets);
    if (p->branches->top) /* a breakpoint may name a request that the branch has not made yet */
        collect_names(p->branches->original, &requests, &types, &lets);
    const scenario_subject subject = {.source = &model_source,
                                      .self = p,
                                      .nodes = p->trace->header.nodes,
                                      .nodes_n = p->nodes_n,
                                      .requests = requests.at,
                                      .requests_n = (uint32_t)requests.n,
                                      .types = types.at,
                                      .types_n = (uint32_t)types.n,
                                      .lets = lets.at,
                                      .lets_n = (uint32_t)lets.n,
                                      .sites = p->trace->sites,
                                      .is_only_tried = is_only_tried};
    /* A recording may have values that the simulator never writes. */
    scenario_diagnostics mistakes = {.is_lenient = p->trace->foreign};
    p->query = scenario_query_new(condition, &subject, &mistakes);
    if (!p->query && !is_only_tried)
        branch_describe_mistake(&mistakes.at[0], p->error);
    scenario_diagnostics_free(&mistakes);
    free(requests.at);
    free(types.at);
    free(lets.at);
    return p->query != NULL;
}

static probe *new_probe(branches *b, const char *condition, bool is_only_tried, sim_text *error)
{
    probe *p = sim_alloc(sizeof *p);
    p->branches = b;
    p->trace = branches_trace(b);
    p->error = error;
    p->model = trace_model_new(p->trace);
    p->model_nodes = trace_model_nodes(p->model, &p->nodes_n);
    for (uint32_t node = 1; node <= p->nodes_n; node++)
        refresh_view(p, (sim_id)node, SIM_STATE_RAFT);
    if (parse_condition(p, condition, is_only_tried))
        return p;
    probe_finish(p);
    return NULL;
}

probe *probe_new(branches *b, const char *condition, sim_text *error)
{
    return new_probe(b, condition, /*is_only_tried=*/false, error);
}

probe *probe_try(branches *b, const char *condition, sim_text *error)
{
    return new_probe(b, condition, /*is_only_tried=*/true, error);
}

probe *probe_new_selector(branches *b, sim_text *error)
{
    return probe_new(b, "queue 0", error); /* it is never evaluated */
}

const char *probe_select(probe *p, const char *words, sim_set *nodes)
{
    for (size_t len; *words; words += len + strspn(words + len, " \t")) {
        len = strcspn(words, " \t");
        sim_arena_clear(&p->scratch);
        const char *word = sim_arena_text(&p->scratch, words, len);
        sim_set more = sim_one(id_of(p, word));
        if (!more && strcmp(word, "all") == 0)
            more = sim_first_nodes(p->nodes_n);
        if (!more && !scenario_query_select(p->query, word, &more))
            break;
        *nodes |= more;
    }
    return words;
}

/* True if the event may have changed its node. */
static bool update_node(probe *p, const trace_event *e)
{
    probed_node *node = &p->nodes[e->node_id];
    const bool reloads = e->kind == SIM_EVENT_RESTART || p->model_nodes[e->node_id - 1].crashed;
    if (!e->delta->changed && (sim_event_is_message(e->kind) || e->kind == SIM_EVENT_TIMER))
        return false;
    refresh_view(p, e->node_id, reloads ? SIM_STATE_RAFT : e->delta->changed);
    if (reloads || e->delta->changed & SIM_STATE_TRANSFERRING)
        node->view.transferring_to = e->delta->transferring;
    if (reloads)
        limit_agreement(p, e->node_id, 0);
    else if (e->kind == SIM_EVENT_APPEND)
        limit_agreement(p, e->node_id, e->as->append.index - 1);
    else if (e->kind == SIM_EVENT_APPLY && e->as->apply.hashes)
        node->app_hash = e->as->apply.hashes[e->as->apply.to - e->as->apply.from];
    else if (e->kind == SIM_EVENT_SNAPSHOT && e->as->snapshot.hash)
        node->app_hash = e->as->snapshot.hash;
    node->role_changes += e->kind == SIM_EVENT_ROLE;
    return true;
}

bool probe_step(probe *p)
{
    const trace_event *e = &p->trace->events[p->seq++];
    trace_model_step(p->model);
    bool matters = e->node_id && update_node(p, e) && sim_has(p->read_nodes, e->node_id);
    if (e->kind == SIM_EVENT_SECTION)
        scenario_query_reset(p->query);
    if (e->kind == SIM_EVENT_VIOLATION)
        p->violated = e->as->violation.invariant;
    const sim_event event = trace_sim_event(e);
    matters |= scenario_query_observe(p->query, &event);
    return matters || e->kind == SIM_EVENT_SECTION || e->kind == SIM_EVENT_VIOLATION ||
           e->kind == SIM_EVENT_LOSS || (p->read_queue && sim_event_is_message(e->kind)) ||
           (p->requests && (e->kind == SIM_EVENT_APPEND || *trace_request_name(e)));
}

bool probe_holds_for_message(probe *p, uint64_t id, const trace_envelope *message)
{
    p->only = (sim_queued_message){.id = id, .message = &message->head};
    const bool holds = probe_evaluate(p, NULL) == PROBE_TRUE;
    p->only.message = NULL;
    return holds;
}

probe_truth probe_evaluate(probe *p, sim_text *actual)
{
    p->read_nodes = 0;
    p->read_queue = p->read_unknown = false;
    const bool holds = scenario_query_holds(p->query);
    if (p->read_unknown || (!holds && scenario_query_is_unknown(p->query)))
        return PROBE_UNKNOWN;
    if (actual)
        scenario_query_actual(p->query, actual);
    return holds ? PROBE_TRUE : PROBE_FALSE;
}

bool probe_has_new_match(probe *p)
{
    return scenario_query_has_new_match(p->query);
}

bool probe_finish(probe *p)
{
    const bool valid = !p->failed;
    scenario_query_free(p->query);
    for (size_t kind = 0; kind < SAMPLE_KINDS; kind++)
        sampled_state_free(p->samples[kind]);
    sampled_state_free(p->first_apps);
    if (p->judging.t)
        (void)trace_judge_end(&p->judging);
    trace_model_free(p->model);
    sim_arena_free(&p->arena);
    sim_arena_free(&p->scratch);
    free(p);
    return valid;
}
