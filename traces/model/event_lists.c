/* event_lists.c - see event_lists.h. */
#include "traces/model/event_lists.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/whole_trace.h"

#include <assert.h>
#include <stdlib.h>

struct event_lists {
    size_t ids;        /* the nodes, and 0 */
    event_list *lists; /* those of the nodes, and then those of the links */
    uint32_t *sequels; /* by seq */
    uint32_t *replies; /* by seq; NULL until the first question */
};

static size_t lists_n(const event_lists *all)
{
    return (all->ids * NODE_LISTS) + (all->ids * all->ids * LINK_LISTS);
}

static event_list *of_node(const event_lists *all, sim_id node, node_list which)
{
    assert(node < all->ids);
    return &all->lists[((size_t)node * NODE_LISTS) + which];
}

static event_list *of_link(const event_lists *all, sim_id from, sim_id to, link_list which)
{
    assert(from < all->ids && to < all->ids);
    return &all->lists[(all->ids * NODE_LISTS) + (((from * all->ids) + to) * LINK_LISTS) +
                       which];
}

void event_list_add(event_list *list, const trace_event *e)
{
    if (list->n == list->capacity)
        list->at = (const trace_event **)sim_grow((void *)list->at, &list->capacity,
                                                  list->n + 1, sizeof(trace_event *));
    list->at[list->n++] = e;
}

static int by_address(const void *one, const void *other)
{
    const trace_event *a = *(const trace_event *const *)one;
    const trace_event *b = *(const trace_event *const *)other;
    return (a > b) - (a < b);
}

static void sort(const event_list *list, int (*order)(const void *, const void *))
{
    if (list->n)
        qsort((void *)list->at, list->n, sizeof(trace_event *), order);
}

/* ---- reading ---- */

static bool is_listed(const trace_event *send)
{
    const trace_rpc rpc = trace_envelope_of(send)->rpc;
    return !send->as->message.forged && rpc != TRACE_RPC_PRE_VOTE && rpc != TRACE_RPC_VOTE;
}

static bool is_reply(const trace_envelope *m)
{
    return m->reply || m->kind.seems_reply || (!m->rpc && m->answer != TRACE_UNSAID);
}

static void read_send(event_lists *all, const trace_event *e, sim_set leaders)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (!is_listed(e))
        return;
    if (is_reply(m))
        event_list_add(of_link(all, m->head.from, m->head.to, LIST_REPLIES), e);
    else if (m->rpc || sim_has(leaders, m->head.from))
        event_list_add(of_link(all, m->head.from, m->head.to, LIST_CALLS), e);
}

/* A message has few events, so the walk to the last one is short. */
static void read_message(event_lists *all, const trace *t, const trace_event *e)
{
    const sim_message *head = &trace_envelope_of(e)->head;
    uint64_t last = trace_send_of(t, e)->seq;
    while (all->sequels[last])
        last = all->sequels[last];
    all->sequels[last] = last < e->seq ? (uint32_t)e->seq : 0;
    if (e->kind == SIM_EVENT_HOLD)
        event_list_add(of_link(all, head->from, head->to, LIST_HOLDS), e);
}

static void read_write(event_lists *all, const trace *t, const trace_event *e)
{
    const trace_event *cause = trace_event_numbered(t, e->cause);
    const event_list *writes = of_node(all, e->node_id, LIST_WRITES);
    if (trace_disk_op(e) == SIM_DISK_OP_SUBMITTED) {
        event_list_add(of_node(all, e->node_id, LIST_WRITES), e);
    } else if (trace_disk_op(e) == SIM_DISK_OP_NOTIFIED) {
        if (cause && cause < e && trace_disk_op(cause) == SIM_DISK_OP_DURABLE)
            all->sequels[cause->seq] = (uint32_t)e->seq;
    } else if (e->as->disk.write) {
        for (size_t i = writes->n; i-- && !all->sequels[writes->at[i]->seq];) {
            if (writes->at[i]->as->disk.write == e->as->disk.write) {
                all->sequels[writes->at[i]->seq] = (uint32_t)e->seq;
                break;
            }
        }
    }
}

static void read_node(event_lists *all, const trace_event *e)
{
    const uint32_t changed = e->delta->changed;
    const bool belongs[NODE_LISTS] = {
        [LIST_STATUS] = e->kind == SIM_EVENT_ROLE || changed & SIM_STATE_ROLE ||
                        (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_RESUME),
        [LIST_VICTORIES] = changed & SIM_STATE_ROLE && e->delta->role == SIM_LEADER,
        [LIST_APPENDS] = e->kind == SIM_EVENT_APPEND && e->as->append.n,
        [LIST_COMMITS] = changed & SIM_STATE_COMMIT,
        [LIST_LAST] = changed & SIM_STATE_LAST,
        [LIST_DURABLE] = changed & SIM_STATE_DURABLE,
        [LIST_TERMS] = changed & SIM_STATE_TERM,
        [LIST_VOTES] = changed & SIM_STATE_VOTE,
        [LIST_ROLES] = changed & SIM_STATE_ROLE,
        [LIST_SNAPSHOTS] = changed & SIM_STATE_SNAPSHOT,
        [LIST_TRANSFERS] = changed & SIM_STATE_TRANSFERRING,
        [LIST_MEMBERS] = changed & SIM_STATE_CONFIG,
        [LIST_CHUNKS] = trace_snapshot_op(e) == SIM_SNAPSHOT_OP_CHUNK,
        [LIST_LIFECYCLE] = e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART,
        [LIST_REQUESTS] = e->kind == SIM_EVENT_REQUEST,
        [LIST_STORED] = changed & SIM_STATE_DURABLE || trace_disk_op(e) == SIM_DISK_OP_NOTIFIED,
        [LIST_SUPPORT] = e->kind == SIM_EVENT_DELIVER && !e->as->message.ignored &&
                         trace_envelope_of(e)->reply &&
                         trace_envelope_of(e)->answer == TRACE_YES,
    };
    for (node_list which = 0; which < NODE_LISTS; which++) {
        if (!belongs[which])
            continue;
        event_list_add(of_node(all, e->node_id, which), e);
        event_list_add(of_node(all, 0, which), e);
    }
}

static int by_request(const void *one, const void *other)
{
    const uint64_t a = (*(const trace_event *const *)one)->as->request.id;
    const uint64_t b = (*(const trace_event *const *)other)->as->request.id;
    return a != b ? (a > b) - (a < b) : by_address(one, other);
}

static void link_requests(event_lists *all, const event_list *requests)
{
    sort(requests, by_request);
    for (size_t i = 1; i < requests->n; i++)
        if (requests->at[i - 1]->as->request.id == requests->at[i]->as->request.id)
            all->sequels[requests->at[i - 1]->seq] = (uint32_t)requests->at[i]->seq;
}

static void add_change(event_lists *all, sim_id node, sim_id peer, const trace_event *e)
{
    if (e)
        event_list_add(of_node(all, node, LIST_CHANGES), e);
    if (e && e->kind != SIM_EVENT_CONNECTION)
        event_list_add(of_node(all, 0, LIST_CHANGES), e);
    if (e && peer)
        event_list_add(of_node(all, peer, LIST_CHANGES), e);
}

static void read_faults(event_lists *all, const fault_history *h)
{
    for (size_t i = 0; i < h->parts_n; i++) {
        add_change(all, h->parts[i].node, h->parts[i].peer, h->parts[i].set);
        add_change(all, h->parts[i].node, h->parts[i].peer, h->parts[i].ended);
    }
    for (size_t id = 0; id < all->ids; id++)
        sort(of_node(all, (sim_id)id, LIST_CHANGES), by_address);
}

static event_lists *read_trace(const trace_model *m)
{
    const trace *t = trace_model_trace(m);
    event_lists *all = sim_alloc(sizeof *all);
    all->ids = (size_t)t->header.nodes_n + 1;
    all->lists = sim_alloc(lists_n(all) * sizeof *all->lists);
    all->sequels = sim_alloc(((size_t)t->events_n + 1) * sizeof *all->sequels);
    event_list requests = {0};
    sim_set leaders = 0;
    for (size_t i = 0; i < t->events_n; i++) {
        const trace_event *e = trace_event_after(t, i);
        if (e->kind == SIM_EVENT_SEND)
            read_send(all, e, leaders);
        else if (sim_event_is_message(e->kind))
            read_message(all, t, e);
        else if (e->kind == SIM_EVENT_DISK)
            read_write(all, t, e);
        else if (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE)
            event_list_add(&requests, e);
        else if (e->kind == SIM_EVENT_CONNECTION)
            add_change(all, e->as->connection.from, e->as->connection.to, e);
        if (!e->node_id)
            continue;
        read_node(all, e);
        if (e->delta->changed & SIM_STATE_ROLE) {
            leaders &= ~sim_one(e->node_id);
            leaders |= e->delta->role == SIM_LEADER ? sim_one(e->node_id) : 0;
        }
    }
    link_requests(all, &requests);
    free((void *)requests.at);
    read_faults(all, model_fault_history(m));
    return all;
}

static void free_lists(event_lists *lists)
{
    for (size_t i = 0; i < lists_n(lists); i++)
        free((void *)lists->lists[i].at);
    free(lists->lists);
    free(lists->sequels);
    free(lists->replies);
    free(lists);
}

static event_lists *lists_of(const trace_model *m)
{
    whole_trace *whole = model_whole(m);
    if (!whole->lists) {
        whole->lists = read_trace(m);
        whole->free_lists = free_lists;
    }
    return whole->lists;
}

/* ---- questions ---- */

const event_list *events_of(const trace_model *m, sim_id node, node_list which)
{
    return of_node(lists_of(m), node, which);
}

const event_list *events_on(const trace_model *m, sim_id from, sim_id to, link_list which)
{
    return of_link(lists_of(m), from, to, which);
}

size_t events_up_to(const event_list *list, const trace_event *e)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, e ? list->n : 0, list->at[low] <= e);
    return low;
}

const trace_event *event_up_to(const event_list *list, const trace_event *e)
{
    const size_t n = events_up_to(list, e);
    return n ? list->at[n - 1] : NULL;
}

const trace_event *event_after(const event_list *list, const trace_event *e)
{
    const size_t n = events_up_to(list, e);
    return n < list->n ? list->at[n] : NULL;
}

const trace_event *event_append_of(const trace_model *m, sim_id node, uint64_t index,
                                   const trace_event *e)
{
    const event_list *appends = events_of(m, node, LIST_APPENDS);
    for (size_t i = events_up_to(appends, e); i--;)
        if (appends->at[i]->as->append.index <= index)
            return appends->at[i];
    return NULL;
}

const sim_state *event_state_at(const trace_model *m, sim_id node, node_list which,
                                const trace_event *e)
{
    static const sim_state initial;
    const trace_event *change = event_up_to(events_of(m, node, which), e);
    return change ? change->delta : &initial;
}

const trace_event *event_sequel(const trace_model *m, const trace_event *e)
{
    return trace_event_numbered(trace_model_trace(m), lists_of(m)->sequels[e->seq]);
}

static void pair_replies(const trace_model *m, event_lists *all)
{
    const trace *t = trace_model_trace(m);
    all->replies = sim_alloc(((size_t)t->events_n + 1) * sizeof *all->replies);
    for (size_t i = 0; i < t->events_n; i++) {
        const trace_event *e = trace_event_after(t, i);
        if (e->kind != SIM_EVENT_SEND || !is_listed(e) || !is_reply(trace_envelope_of(e)))
            continue;
        const trace_event *request = trace_model_request(m, e);
        uint32_t *first = request ? &all->replies[trace_send_of(t, request)->seq] : NULL;
        if (first && !*first)
            *first = (uint32_t)e->seq;
    }
}

const trace_event *event_reply(const trace_model *m, const trace_event *send)
{
    event_lists *all = lists_of(m);
    if (!all->replies)
        pair_replies(m, all);
    return trace_event_numbered(trace_model_trace(m), all->replies[send->seq]);
}
