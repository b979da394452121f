/* excerpt_nodes.c - follows the state and the log of each node, also where nothing is drawn. */
#include "traces/model/typed_fields.h"
#include "traces/model/written.h"
#include "traces/picture/excerpt_parts.h"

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

void excerpt_take_node(excerpt *s, sim_id node, const trace_event *e)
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

void excerpt_take_removals(excerpt *s, const trace_event *e, bool shown)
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
