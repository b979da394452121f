/* entry_history.c - see entry_history.h. */
#include "traces/model/requests/entry_history.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/model/node_states.h"

#include <assert.h>
#include <stdlib.h>

/* ---- lists ------------------------------------------------------------------------------- */

static uint64_t last_index(const history_list *list)
{
    return list->n ? list->at[list->n - 1].id.index : 0;
}

/* The position of the first entry whose index is not lower. */
static size_t position_of(const history_list *list, uint64_t index)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, list->n, list->at[low].id.index < index);
    return low;
}

history_entry *history_find(const history_list *list, uint64_t index)
{
    const size_t i = position_of(list, index);
    return i < list->n && list->at[i].id.index == index ? &list->at[i] : NULL;
}

/* ---- what was written -------------------------------------------------------------------- */

/* The model says which entry the log has, also after a restart has undone a truncation.  The
 * event that wrote it has its bytes. */
history_entry history_entry_of(entry_history *h, sim_id node, uint64_t index, uint64_t seq)
{
    trace_model_seek(h->model, seq);
    const trace_event *e = node ? trace_model_append(h->model, node, index) : NULL;
    if (!e)
        return (history_entry){.id.index = index};
    const uint64_t item = index - e->as->append.index;
    const sim_entry *content = &e->as->append.entries[item];
    return (history_entry){
        {index, content->term}, content, e->as->append.texts[item], .append = e, .event = e};
}

/* ---- what became of it ------------------------------------------------------------------- */

/* Adds the entries up to `last` that are new to the list and are in the log of the event's
 * node.  A recording may begin at any index, so the range is not walked from its start. */
static void add_range(entry_history *h, history_list *list, const trace_event *e,
                      uint64_t first, uint64_t last)
{
    trace_model_seek(h->model, e->seq);
    uint64_t before = last;
    while (before && before >= first &&
           trace_model_entry(h->model, e->node_id - 1U, before, NULL, NULL))
        before--;
    while (before < last) {
        history_entry entry = history_entry_of(h, e->node_id, ++before, e->seq);
        entry.event = e;
        SIM_LIST_ADD(list, entry);
    }
}

static void note_effect(const history_list *list, const trace_event *apply)
{
    history_entry *entry = history_find(list, apply->as->apply.to);
    if (entry && apply->as->apply.session && entry->effect == HISTORY_NOT_APPLIED)
        entry->effect = apply->as->apply.took ? HISTORY_TOOK_EFFECT : HISTORY_SKIPPED;
}

static void follow_fact(entry_history *h, int fact, const trace_event *e)
{
    history_list *applied = &h->applied[fact];
    if (e->kind == SIM_EVENT_APPLY) {
        applied->n = position_of(applied, e->as->apply.from); /* a restart applies them anew */
        add_range(h, applied, e, e->as->apply.from, e->as->apply.to);
        note_effect(applied, e);
    } else if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_INSTALLED) {
        applied->n = 0;
        h->installed[fact] = e;
    }
}

/* Such a response names the snapshot's last entry, and acknowledges nothing about it. */
static bool answers_snapshot(const entry_history *h, const trace_event *response)
{
    const request_record *r = request_record_of(h->model, response);
    return r && r->kind == TRACE_REQUEST_SNAPSHOT;
}

static void give_up_after(entry_history *h, uint64_t kept)
{
    h->committed.n = kept < UINT64_MAX ? position_of(&h->committed, kept + 1) : h->committed.n;
    size_t left = 0;
    for (size_t i = 0; i < h->acknowledged.n; i++)
        if (h->acknowledged.at[i].id.index <= kept)
            h->acknowledged.at[left++] = h->acknowledged.at[i];
    h->acknowledged.n = left;
}

static void follow_cluster(entry_history *h, const trace_event *e)
{
    if (e->kind == SIM_EVENT_COMMIT) {
        add_range(h, &h->committed, e, last_index(&h->committed) + 1, e->as->range.to);
    } else if (e->kind == SIM_EVENT_LOSS) {
        give_up_after(h, e->as->loss.kept);
    } else if (e->kind == SIM_EVENT_APPLY) {
        note_effect(&h->committed, e);
    } else if (e->kind == SIM_EVENT_RESPONSE && e->as->request.status == SIM_STATUS_OK &&
               e->as->request.point.index && !answers_snapshot(h, e)) {
        history_entry entry =
            history_entry_of(h, e->node_id, e->as->request.point.index, e->seq);
        entry.text = entry.id.term == e->as->request.point.term ? entry.text : NULL;
        entry.id = e->as->request.point;
        entry.event = e;
        SIM_LIST_ADD(&h->acknowledged, entry);
    }
}

void history_read(entry_history *h, const trace *t, const trace_event *violation)
{
    assert(violation->kind == SIM_EVENT_VIOLATION && violation->seq <= t->events_n + 1);
    const trace_event *end = t->events + (violation->seq - 1);
    *h = (entry_history){.t = t, .model = trace_model_new(t)};
    for (int fact = 0; fact < 2; fact++) {
        const uint64_t seq = trace_violation_seq(violation, fact);
        h->facts[fact] = seq && seq < violation->seq ? &t->events[seq - 1] : NULL;
    }
    for (const trace_event *e = t->events; e < end; e++) {
        if (!e->node_id)
            continue;
        follow_cluster(h, e);
        for (int fact = 0; fact < 2; fact++)
            if (h->facts[fact] && e <= h->facts[fact] && e->node_id == h->facts[fact]->node_id)
                follow_fact(h, fact, e);
    }
}

void history_free(entry_history *h)
{
    trace_model_free(h->model);
    free(h->acknowledged.at);
    free(h->committed.at);
    free(h->applied[0].at);
    free(h->applied[1].at);
}

/* In a broken cluster, two different entries can have the same index and term. */
const trace_event *history_acknowledgment(const entry_history *h, const history_entry *entry)
{
    for (size_t i = 0; i < h->acknowledged.n; i++) {
        const history_entry *ack = &h->acknowledged.at[i];
        if (ack->id.index == entry->id.index && ack->id.term == entry->id.term &&
            (!ack->text || !entry->text || strcmp(ack->text, entry->text) == 0))
            return ack->event;
    }
    return NULL;
}

/* ---- the application --------------------------------------------------------------------- */

const sim_app *history_app(const entry_history *h)
{
    return h->t->foreign || !h->t->header.app ? NULL : sim_app_find(h->t->header.app);
}

void *history_replay(const entry_history *h, const history_list *applied, uint64_t last,
                     sim_pool *pool)
{
    const sim_app *app = history_app(h);
    void *state = app ? app->create(pool) : NULL;
    for (uint64_t index = 1; state && index <= last; index++) {
        const history_entry *entry = applied ? history_find(applied, index) : NULL;
        entry = entry ? entry : history_find(&h->committed, index);
        if (!entry || !entry->content ||
            (entry->content->kind == SIM_ENTRY_REQUEST && entry->effect == HISTORY_NOT_APPLIED))
            return NULL;
        if (entry->content->kind == SIM_ENTRY_COMMAND || entry->effect == HISTORY_TOOK_EFFECT) {
            uint32_t bytes;
            const uint8_t *command = request_command_in(entry->content, &bytes);
            app->apply(state, command, bytes, NULL);
        }
    }
    return state;
}

bool history_is_prepared(const trace *t, sim_entry_id entry)
{
    for (const trace_event *e = t->events; e < t->events + t->events_n && !e->line; e++)
        if (e->kind == SIM_EVENT_APPEND && !e->cause &&
            entry.index - e->as->append.index < e->as->append.n &&
            e->as->append.entries[entry.index - e->as->append.index].term == entry.term)
            return true;
    return false;
}
