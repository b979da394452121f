/* model.c - any moment of a trace, rebuilt from the deltas.
 *
 * A node has two logs here, as it has in the simulator: what it works with, and what its disk
 * holds.  An append goes into the first; the disk's writes, which name indexes only, take
 * their entries from it when they are submitted and put them into the second when they are
 * durable.  A restart begins with what the disk holds.
 *
 * Going back is going forward again from the start: a step costs so little that a trace of
 * a million events is there in a moment. */
#include "sim/base/memory.h"
#include "traces/model/log.h"
#include "traces/trace.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

typedef struct pending_write { /* submitted, not durable yet */
    uint64_t number, truncate;
    const trace_event *submitted;
    entry_log entries; /* what it appends, if anything */
} pending_write;

typedef struct node_disk {
    entry_log log;
    sim_entry_id snapshot; /* the log begins after it */
    uint64_t term;
    const char *vote;
    pending_write *writes;
    uint32_t writes_n;
    size_t capacity;
} node_disk;

struct trace_model {
    const trace *t;
    uint64_t seq, at_us;
    uint32_t nodes_n;
    trace_node nodes[SIM_NODES_MAX];
    entry_log logs[SIM_NODES_MAX];
    node_disk disks[SIM_NODES_MAX];
    trace_node *changed;    /* by the last step, or NULL */
    trace_in_flight *queue; /* by id */
    uint32_t queue_n;
    size_t queue_capacity;
    bool delays; /* some message was delayed */
};

/* ---- the queue -------------------------------------------------------------------- */

/* Where the message is in the queue, or where it belongs. */
static uint32_t queue_place(const trace_model *m, uint64_t id)
{
    uint32_t low = 0, high = m->queue_n;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (m->queue[middle].id < id)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static trace_in_flight *queue_find(trace_model *m, uint64_t id)
{
    uint32_t i = queue_place(m, id);
    return i < m->queue_n && m->queue[i].id == id ? &m->queue[i] : NULL;
}

static void queue_add(trace_model *m, uint64_t id)
{
    uint32_t i = queue_place(m, id);
    size_t after = m->queue_n - i;
    m->queue = sim_grow(m->queue, &m->queue_capacity, m->queue_n + 1U, sizeof *m->queue);
    memmove(m->queue + i + 1, m->queue + i, after * sizeof *m->queue);
    m->queue[i] = (trace_in_flight){.id = id, .send = trace_message(m->t, id)};
    m->queue_n++;
}

/* On the same link: held when that is. */
static void queue_copy(trace_model *m, uint64_t id, uint64_t copy)
{
    const trace_in_flight *f = queue_find(m, id);
    const bool held = f && f->link_held;
    queue_add(m, copy);
    trace_in_flight *added = queue_find(m, copy);
    added->link_held = added->held = held;
}

static void queue_remove(trace_model *m, uint64_t id)
{
    trace_in_flight *f = queue_find(m, id);
    if (!f)
        return;
    const size_t after = --m->queue_n - (size_t)(f - m->queue);
    memmove(f, f + 1, after * sizeof *f);
}

static void queue_update(const trace_model *m, trace_in_flight *f)
{
    f->held = f->link_held || f->due_us > m->at_us;
}

/* due 0: as long as the link is held, unless it is so no more. */
static void queue_hold(trace_model *m, uint64_t id, uint64_t due, bool released)
{
    trace_in_flight *f = queue_find(m, id);
    if (!f)
        return;
    f->link_held = !released && (f->link_held || due == 0);
    f->due_us = due ? due : f->due_us;
    m->delays |= due != 0;
    queue_update(m, f);
}

/* A delay is over when the clock has come that far. */
static void queue_time(trace_model *m, uint64_t at_us)
{
    bool moved = at_us != m->at_us;
    m->at_us = at_us;
    for (uint32_t i = 0; m->delays && moved && i < m->queue_n; i++)
        queue_update(m, &m->queue[i]);
}

/* ---- links ------------------------------------------------------------------------- */

/* Reads names until something else; moves *s there. */
static sim_set read_nodes(const trace_model *m, const char **s)
{
    sim_set set = 0;
    for (;;) {
        *s += strspn(*s, " ");
        size_t len = strcspn(*s, " ,");
        int i = len ? trace_node_index(&m->t->header, *s, len) : -1;
        if (i < 0)
            return set;
        set |= sim_one((sim_id)(i + 1));
        *s += len;
    }
}

static void set_links(trace_model *m, sim_set from, sim_set to, bool cut)
{
    for (sim_id a = 0; (a = sim_next(from, a));) {
        sim_set others = to & ~sim_one(a);
        if (cut)
            m->nodes[a - 1].cut_to |= others;
        else
            m->nodes[a - 1].cut_to &= ~others;
    }
}

/* Both ways between different groups; who is in none is one more group with the others in
 * none. */
static void change_groups(trace_model *m, const sim_set *groups, uint32_t n, bool cut)
{
    sim_set rest = sim_first_nodes(m->nodes_n);
    for (uint32_t i = 0; i < n; i++) {
        rest &= ~groups[i];
        for (uint32_t other = 0; other < n; other++) {
            if (other != i)
                set_links(m, groups[i], groups[other], cut);
        }
    }
    for (uint32_t i = 0; i < n; i++) {
        set_links(m, groups[i], rest, cut);
        set_links(m, rest, groups[i], cut);
    }
}

/* After the first set: its arrow, and the second; true when it goes both ways. */
static bool read_arrow(const trace_model *m, const char **s, sim_set *to)
{
    bool both = **s == '<';
    *s += strcspn(*s, ">");
    *s += **s == '>';
    *to = read_nodes(m, s);
    return both;
}

static void apply_arrow(trace_model *m, sim_set from, const char **s, bool cut)
{
    sim_set to;
    bool both = read_arrow(m, s, &to);
    set_links(m, from, to, cut);
    if (both)
        set_links(m, to, from, cut);
}

/* "n1 n2 | n3", "n1 -> n2", "n1 <-> n2", several of them with a comma between, or "all":
 * every cut. */
static void apply_links(trace_model *m, const char *s, bool cut)
{
    sim_set all = sim_first_nodes(m->nodes_n);
    if (strcmp(s, "all") == 0) {
        set_links(m, all, all, cut);
        return;
    }
    for (;; s++) {
        sim_set groups[SIM_NODES_MAX] = {read_nodes(m, &s)};
        uint32_t n = 1;
        for (; *s == '|' && n < SIM_NODES_MAX; n++) {
            s++;
            groups[n] = read_nodes(m, &s);
        }
        if (n > 1)
            change_groups(m, groups, n, cut);
        else if (*s == '-' || *s == '<')
            apply_arrow(m, groups[0], &s, cut);
        if (*s != ',')
            return;
    }
}

/* ---- logs and disks ------------------------------------------------------------------ */

static void drop_write(node_disk *d, uint32_t i)
{
    log_free(&d->writes[i].entries);
    memmove(d->writes + i, d->writes + i + 1, (--d->writes_n - i) * sizeof *d->writes);
}

static void disk_forget(node_disk *d)
{
    while (d->writes_n)
        drop_write(d, d->writes_n - 1);
}

static void disk_submit(trace_model *m, uint32_t node, const trace_event *e)
{
    node_disk *d = &m->disks[node];
    uint64_t first = trace_number_of(e, "first"), count = trace_number_of(e, "count");
    d->writes = sim_grow(d->writes, &d->capacity, d->writes_n + 1U, sizeof *d->writes);
    pending_write *w = &d->writes[d->writes_n++];
    *w = (pending_write){trace_number_of(e, "write"), trace_number_of(e, "truncate"), e, {0}};
    for (uint64_t i = 0; i < count; i++) {
        const log_entry *entry = log_at(&m->logs[node], first + i);
        if (!entry)
            break;
        log_put(&w->entries, first + i, *entry);
    }
}

/* The term and the vote, which stand together when either is written. */
static void disk_take_vote(node_disk *d, const trace_event *e)
{
    if (!trace_value_of(e, "term"))
        return;
    d->term = trace_number_of(e, "term");
    d->vote = trace_text_of(e, "vote");
}

static void disk_write(node_disk *d, const pending_write *w)
{
    disk_take_vote(d, w->submitted);
    const trace_value *snapshot = trace_value_of(w->submitted, "snapshot");
    const char *end;
    if (snapshot && trace_parse_point(snapshot->text, &d->snapshot, &end))
        log_drop(&d->log, d->snapshot.index);
    if (w->truncate)
        log_cut(&d->log, w->truncate);
    for (uint64_t k = 0; k < w->entries.n; k++)
        log_put(&d->log, w->entries.base + 1 + k, w->entries.at[k]);
}

/* The write is durable, or torn: then a part of its entries is there, and the restart will
 * say how many; or lost.  Whichever it is, it is pending no more. */
static void disk_end(node_disk *d, uint64_t number, const char *op)
{
    bool torn = strcmp(op, "torn") == 0;
    for (uint32_t i = 0; i < d->writes_n; i++) {
        const pending_write *w = &d->writes[i];
        if (w->number != number)
            continue;
        if (strcmp(op, "durable") == 0 || (torn && w->entries.n))
            disk_write(d, w);
        drop_write(d, i);
        return;
    }
}

/* How much of a torn write is whole shows at the next restart; without one, or when that
 * finds another disk, all that is certain is what was there before. */
static uint64_t sound_after(const trace_model *m, const trace_event *torn)
{
    const uint64_t first = trace_number_of(torn, "first");
    for (uint64_t i = torn->seq; i < m->t->events_n; i++) {
        const trace_event *e = &m->t->events[i];
        if (e->kind != SIM_EVENT_RESTART || strcmp(e->node, torn->node) != 0)
            continue;
        const trace_value *last = trace_state_of(e, "last");
        sim_entry_id point;
        const char *end;
        if (last && trace_parse_point(last->text, &point, &end) && point.index >= first)
            return point.index;
        break;
    }
    return first - 1;
}

static void apply_torn(trace_model *m, uint32_t node, const trace_event *e)
{
    trace_node *n = &m->nodes[node];
    const node_disk *d = &m->disks[node];
    if (!n->crashed || !trace_number_of(e, "first"))
        return;
    const uint64_t sound = sound_after(m, e);
    const log_entry *last = log_at(&d->log, sound);
    n->term = d->term;
    n->vote = d->vote;
    n->last.index = n->durable = last ? sound : 0;
    n->last.term = last ? last->term : 0;
}

static void apply_disk(trace_model *m, uint32_t node, const trace_event *e)
{
    const char *op = trace_text_of(e, "op");
    uint64_t number = trace_number_of(e, "write");
    if (strcmp(op, "submitted") == 0)
        disk_submit(m, node, e);
    else if (number)
        disk_end(&m->disks[node], number, op);
    if (strcmp(op, "torn") == 0)
        apply_torn(m, node, e);
}

static void apply_entries(trace_model *m, uint32_t node, const trace_event *e)
{
    const trace_value *v = trace_value_of(e, "entries");
    for (uint32_t i = 0; i < v->n; i++) {
        trace_entry entry;
        bool fine = trace_parse_entry(v->texts[i], &entry);
        assert(fine); /* the reader saw to it */
        log_put(&m->logs[node], entry.at.index,
                (log_entry){entry.at.term, entry.kind_and_text});
    }
}

/* What is on the disk without a write in the trace: a node that boots with a log. */
static void disk_catch_up(trace_model *m, uint32_t node, uint64_t durable)
{
    entry_log *disk = &m->disks[node].log;
    const log_entry *e;
    for (uint64_t i = log_last(disk) + 1; i <= durable && (e = log_at(&m->logs[node], i)); i++)
        log_put(disk, i, *e);
}

/* The node starts on what its disk holds, up to its last entry. */
static void apply_restart(trace_model *m, uint32_t node, uint64_t last)
{
    entry_log *log = &m->logs[node];
    disk_forget(&m->disks[node]);
    log_copy(log, &m->disks[node].log, last);
    if (log_last(log) != last) {
        log->base = last; /* the trace does not tell what it holds */
        log->n = 0;
    }
    log_copy(&m->disks[node].log, log, last);
}

/* Down, a node is what its disk would give it back. */
static void apply_crash(trace_model *m, uint32_t node)
{
    trace_node *n = &m->nodes[node];
    node_disk *d = &m->disks[node];
    if (m->t->without_disks) {
        log_copy(&d->log, &m->logs[node], log_last(&m->logs[node]));
        d->term = n->term;
        d->vote = n->vote;
    }
    const log_entry *e = log_at(&d->log, log_last(&d->log));
    n->term = d->term;
    n->vote = d->vote;
    n->last.index = n->durable = log_last(&d->log);
    n->last.term = e ? e->term : d->snapshot.term;
    n->snapshot = d->snapshot;
    n->leader = "";
    n->commit = n->applied = 0;
}

/* A node that boots has its term and its vote from the disk. */
static void apply_boot(trace_model *m, uint32_t node)
{
    m->disks[node].term = m->nodes[node].term;
    m->disks[node].vote = m->nodes[node].vote;
    m->disks[node].snapshot = m->nodes[node].snapshot;
}

/* What the snapshot stands for is no longer in the log; neither is what did not agree with
 * one that was installed: then the log ends with it. */
static void apply_snapshot(trace_model *m, uint32_t node)
{
    const trace_node *n = &m->nodes[node];
    log_drop(&m->logs[node], n->snapshot.index);
    log_cut(&m->logs[node], n->last.index + 1);
}

/* ---- one event ------------------------------------------------------------------------ */

/* Where a node has the values of a state, in the order of sim_state_values. */
static const size_t places[] = {
    offsetof(trace_node, role),   offsetof(trace_node, term),
    offsetof(trace_node, vote),   offsetof(trace_node, leader),
    offsetof(trace_node, commit), offsetof(trace_node, applied),
    offsetof(trace_node, last),   offsetof(trace_node, durable),
    offsetof(trace_node, config), offsetof(trace_node, snapshot),
};

static void apply_state(trace_model *m, uint32_t node, const trace_event *e)
{
    trace_node *n = &m->nodes[node];
    for (uint32_t i = 0; i < sizeof places / sizeof *places && e->state_n; i++) {
        const trace_value *v = trace_state_of(e, sim_state_values[i].name);
        char *at = (char *)n + places[i];
        const char *end;
        if (!v)
            continue;
        if (v->kind == TRACE_NUMBER)
            memcpy(at, &v->number, sizeof v->number);
        else if (sim_state_values[i].type == SIM_TYPE_POINT)
            (void)trace_parse_point(v->text, (sim_entry_id *)(void *)at, &end); /* it is one */
        else
            memcpy(at, &v->text, sizeof v->text);
        n->changed |= 1U << i;
    }
    if (n->changed)
        m->changed = n;
}

static void apply_message(trace_model *m, const trace_event *e)
{
    uint64_t id = trace_number_of(e, "id");
    if (e->kind == SIM_EVENT_SEND)
        queue_add(m, id);
    else if (e->kind == SIM_EVENT_DUPLICATE)
        queue_copy(m, id, trace_number_of(e, "copy"));
    else if (e->kind == SIM_EVENT_HOLD)
        queue_hold(m, id, trace_number_of(e, "due"), trace_text_is(e, "released", "yes"));
    else
        queue_remove(m, id);
}

/* What a kind does to its node, with the state already taken. */
static void take_node_event(trace_model *m, uint32_t node, const trace_event *e)
{
    trace_node *n = &m->nodes[node];
    if (e->kind == SIM_EVENT_APPEND)
        apply_entries(m, node, e);
    else if (e->kind == SIM_EVENT_TRUNCATE)
        log_cut(&m->logs[node], trace_number_of(e, "index"));
    else if (e->kind == SIM_EVENT_DISK)
        apply_disk(m, node, e);
    else if (e->kind == SIM_EVENT_RESTART)
        apply_restart(m, node, n->last.index);
    else if (e->kind == SIM_EVENT_CRASH)
        apply_crash(m, node);
    /* without a cause: what the scenario prepared */
    if (e->kind == SIM_EVENT_RESTART || (e->cause == 0 && e->state_n))
        apply_boot(m, node);
    if (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART) {
        n->crashed = e->kind == SIM_EVENT_CRASH;
        n->paused = false;
    }
    if (e->kind == SIM_EVENT_PAUSE || e->kind == SIM_EVENT_RESUME)
        n->paused = e->kind == SIM_EVENT_PAUSE;
    if (n->changed & SIM_STATE_SNAPSHOT)
        apply_snapshot(m, node);
    if (n->changed & SIM_STATE_DURABLE)
        disk_catch_up(m, node, n->durable);
}

bool trace_model_step(trace_model *m)
{
    if (m->seq >= m->t->events_n)
        return false;
    const trace_event *e = &m->t->events[m->seq++];
    if (m->changed)
        m->changed->changed = 0;
    m->changed = NULL;
    queue_time(m, e->at_us);
    if (sim_event_is_message(e->kind))
        apply_message(m, e);
    else if (e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL)
        apply_links(m, trace_text_of(e, "links"), e->kind == SIM_EVENT_PARTITION);
    if (*e->node) {
        uint32_t node = (uint32_t)trace_node_of(m->t, e->node);
        apply_state(m, node, e);
        take_node_event(m, node, e);
    }
    return true;
}

/* ---- moving about ---------------------------------------------------------------------- */

/* Does the node learn from the start? */
static bool is_learner(const char *members, const char *name)
{
    static const char learners[] = "learners";
    const char *at = members ? strstr(members, " learners ") : NULL;
    if (!at && members && strncmp(members, learners, sizeof learners - 1) == 0)
        at = members;
    const size_t len = strlen(name);
    for (; at && *at; at += strcspn(at, " ")) {
        at += strspn(at, " ");
        if (strcspn(at, " ") == len && strncmp(at, name, len) == 0)
            return true;
    }
    return false;
}

static void start(trace_model *m)
{
    const trace_header *h = &m->t->header;
    m->seq = m->at_us = 0;
    m->changed = NULL;
    m->queue_n = 0;
    for (uint32_t i = 0; i < m->nodes_n; i++) {
        m->nodes[i] =
            (trace_node){.name = h->nodes[i],
                         .role = is_learner(h->members, h->nodes[i]) ? "learner" : "follower",
                         .vote = "",
                         .leader = "",
                         .config = h->members ? h->members : ""};
        m->logs[i].n = m->logs[i].base = 0;
        m->disks[i].log.n = m->disks[i].log.base = 0;
        m->disks[i].snapshot = (sim_entry_id){0};
        m->disks[i].term = 0;
        m->disks[i].vote = "";
        disk_forget(&m->disks[i]);
    }
}

trace_model *trace_model_new(const trace *t)
{
    trace_model *m = sim_alloc(sizeof *m);
    m->t = t;
    m->nodes_n = t->header.nodes_n;
    start(m);
    return m;
}

void trace_model_free(trace_model *m)
{
    if (!m)
        return;
    for (uint32_t i = 0; i < m->nodes_n; i++) {
        disk_forget(&m->disks[i]);
        free(m->disks[i].writes);
        log_free(&m->disks[i].log);
        log_free(&m->logs[i]);
    }
    free(m->queue);
    free(m);
}

void trace_model_seek(trace_model *m, uint64_t seq)
{
    if (seq < m->seq)
        start(m);
    while (m->seq < seq && trace_model_step(m))
        continue;
}

/* ---- looking ---------------------------------------------------------------------------- */

const trace *trace_model_trace(const trace_model *m)
{
    return m->t;
}

uint64_t trace_model_seq(const trace_model *m)
{
    return m->seq;
}

uint64_t trace_model_at_us(const trace_model *m)
{
    return m->at_us;
}

const trace_node *trace_model_nodes(const trace_model *m, uint32_t *n)
{
    *n = m->nodes_n;
    return m->nodes;
}

const trace_in_flight *trace_model_queue(const trace_model *m, uint32_t *n)
{
    *n = m->queue_n;
    return m->queue;
}

bool trace_model_entry(const trace_model *m, uint32_t node, uint64_t index, uint64_t *term,
                       const char **kind_and_text)
{
    assert(node < m->nodes_n);
    const entry_log *log = m->nodes[node].crashed ? &m->disks[node].log : &m->logs[node];
    const log_entry *e = log_at(log, index);
    if (!e)
        return false;
    if (term)
        *term = e->term;
    if (kind_and_text)
        *kind_and_text = e->kind_and_text;
    return true;
}
