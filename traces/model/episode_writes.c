/* episode_writes.c - the episodes of requests, of what becomes of their entries, and of repairs
 * and snapshots.
 *
 * An answer does not always tell the fate of a write: after a timeout, it may still be
 * committed or lost.  So the entry of each write is followed through the logs. */
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/model/entry_history.h"
#include "traces/model/entry_members.h"
#include "traces/model/episode_survey.h"
#include "traces/model/typed_fields.h"

#include <assert.h>
#include <stdlib.h>

typedef struct followed_request {
    uint64_t id;
    const trace_event *last_attempt; /* of the whole run; only its answer is an outcome */
    const trace_event *attempt;      /* the latest so far, or NULL */
    trace_request_kind kind;
    size_t place;       /* of the episode that has last told of it */
    sim_entry_id entry; /* its newest */
    bool is_acknowledged;
} followed_request;

typedef struct followed_entry {
    trace_episode_request is;
    followed_request *request; /* or NULL */
    trace_request_kind kind;
    trace_fate fate;
    size_t written, told; /* the places of its first and of its latest episode */
    bool is_superseded;   /* by the next entry of the same change */
} followed_entry;

typedef struct request_list {
    followed_request **at;
    size_t n, capacity;
} request_list;

typedef struct write_survey {
    followed_request *requests; /* by id */
    size_t requests_n;
    followed_entry *entries; /* by index */
    size_t entries_n, entries_capacity;
    request_list unplaced;                 /* an attempt waits for an entry */
    request_list unanswered;               /* in the order of their episodes */
    bool *was_held;                        /* by the position of a send */
    uint64_t committed;                    /* the highest index so far */
    size_t repairs[SIM_NODES_MAX + 1];     /* the place of each follower's latest */
    uint64_t truncated[SIM_NODES_MAX + 1]; /* the seq at which it last lost entries */
    size_t snapshots;                      /* the place of the latest that were taken */
    uint64_t logs_shown;                   /* the seq of the latest LOGS */
    uint64_t last_written;                 /* the seq of the latest new entry */
    sim_entry_id first_removed;            /* by the event that is being read; index 0: none */
} write_survey;

/* ---- lists ---- */

static bool is_same_entry(sim_entry_id a, sim_entry_id b)
{
    return a.index == b.index && a.term == b.term;
}

static void list_remove(request_list *list, const followed_request *r)
{
    for (size_t i = 0; i < list->n; i++) {
        if (list->at[i] != r)
            continue;
        memmove((void *)(list->at + i), (void *)(list->at + i + 1),
                (--list->n - i) * sizeof(followed_request *));
        return;
    }
}

static void list_add(request_list *list, followed_request *r)
{
    list->at = (followed_request **)sim_grow((void *)list->at, &list->capacity, list->n + 1,
                                             sizeof(followed_request *));
    list->at[list->n++] = r;
}

static int by_id(const void *a, const void *b)
{
    const followed_request *one = a;
    const followed_request *other = b;
    return (one->id > other->id) - (one->id < other->id);
}

static int by_id_and_attempt(const void *a, const void *b)
{
    const trace_event *one = ((const followed_request *)a)->last_attempt;
    const trace_event *other = ((const followed_request *)b)->last_attempt;
    return by_id(a, b) ? by_id(a, b) : (one > other) - (one < other);
}

static followed_request *request_of(const write_survey *w, const trace_event *e)
{
    const followed_request key = {.id = e->as->request.id};
    return bsearch(&key, w->requests, w->requests_n, sizeof key, by_id);
}

/* The position of the first entry whose index is not below this one. */
static size_t entries_from(const write_survey *w, uint64_t index)
{
    size_t low = 0;
    size_t high = w->entries_n;
    while (low < high) {
        const size_t middle = low + ((high - low) / 2);
        if (w->entries[middle].is.entry.index < index)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static const char *text_of(const followed_entry *x)
{
    return x->is.append->as->append.texts[x->is.item];
}

/* `text` is NULL if any content will do. */
static followed_entry *entry_of(const write_survey *w, sim_entry_id id, const char *text)
{
    for (size_t i = entries_from(w, id.index);
         i < w->entries_n && w->entries[i].is.entry.index == id.index; i++)
        if (w->entries[i].is.entry.term == id.term &&
            (!text || strcmp(text_of(&w->entries[i]), text) == 0))
            return &w->entries[i];
    return NULL;
}

/* ---- outcomes ---- */

static trace_episode *add_about(episode_survey *s, trace_episode_kind kind,
                                const trace_event *e, trace_request_kind request_kind,
                                trace_episode_request is)
{
    trace_episode *x = episode_add(s, kind, e);
    x->asked.kind = request_kind;
    x->asked.first = x->asked.last = is;
    return x;
}

/* The episode at *place if it can still take in an outcome, or else a new one. */
static trace_episode *outcome_episode(episode_survey *s, size_t *place, const trace_event *e)
{
    trace_episode *x = episode_if_open(s, *place);
    if (x && !x->is_overtaken && !x->is_void)
        return x;
    const trace_episode earlier = *episode_at(s, *place);
    x = add_about(s, TRACE_EPISODE_OUTCOME, e, earlier.asked.kind, earlier.asked.last);
    x->node = earlier.node;
    x->asked.target = earlier.asked.target;
    x->asked.first.answer = x->asked.last.answer = NULL;
    *place = s->out->n;
    return x;
}

static bool is_newest_entry(const followed_entry *x)
{
    return x->request && is_same_entry(x->request->entry, x->is.entry);
}

static void set_fate(episode_survey *s, followed_entry *x, trace_fate fate,
                     const trace_event *e)
{
    const trace_fate before = x->fate;
    x->fate = fate;
    if (x->is_superseded || fate == before)
        return;
    if (is_newest_entry(x))
        x->told = x->request->place;
    if (fate == TRACE_FATE_LOST) /* it was written before it was lost */
        episode_at(s, x->told)->is_overtaken |=
            before == TRACE_FATE_COMMITTED || x->told == x->written;
    trace_episode *told = outcome_episode(s, &x->told, e);
    told->asked.fate = fate;
    told->asked.committer = fate == TRACE_FATE_COMMITTED ? e->node_id : 0;
    told->asked.was_acknowledged =
        fate == TRACE_FATE_LOST && is_newest_entry(x) && x->request->is_acknowledged;
    if (is_newest_entry(x))
        x->request->place = x->told;
}

/* The order of answers matters: a read that is answered before a write may miss it. */
static void overtake_earlier(episode_survey *s, const followed_request *r, bool is_good_write)
{
    request_list *list = &s->writes->unanswered;
    size_t kept = 0;
    size_t i = 0;
    for (; i < list->n && list->at[i] != r; i++) {
        followed_request *earlier = list->at[i];
        trace_episode *x = episode_if_open(s, earlier->place);
        if (x && earlier->place < r->place &&
            !(is_good_write && earlier->kind == TRACE_REQUEST_WRITE))
            x->is_overtaken = true;
        else if (x)
            list->at[kept++] = earlier;
    }
    for (i += i < list->n; i < list->n; i++)
        list->at[kept++] = list->at[i];
    list->n = kept;
}

static void read_response(episode_survey *s, const trace_event *e)
{
    followed_request *r = request_of(s->writes, e);
    if (!r || !r->attempt)
        return;
    const sim_status status = e->as->request.status;
    list_remove(&s->writes->unplaced, r);
    if (r->attempt != r->last_attempt)
        return;
    r->is_acknowledged = status == SIM_STATUS_OK;
    if (status == SIM_STATUS_OK && r->kind >= TRACE_REQUEST_TRANSFER) {
        /* The election or the snapshot tells of the success. */
        episode_at(s, r->place)->is_void = r->kind == TRACE_REQUEST_SNAPSHOT;
        episode_at(s, r->place)->asked.last.answer = e;
        return;
    }
    overtake_earlier(s, r, status == SIM_STATUS_OK && r->kind == TRACE_REQUEST_WRITE);
    followed_entry *entry = entry_of(s->writes, r->entry, NULL);
    if (entry && entry->fate == TRACE_FATE_OPEN && status == SIM_STATUS_FAILED &&
        is_same_entry(e->as->request.point, r->entry))
        set_fate(s, entry, TRACE_FATE_LOST, e);
    if (entry && entry->fate == TRACE_FATE_LOST && status != SIM_STATUS_OK &&
        !episode_if_open(s, r->place))
        return; /* that is no news */
    trace_episode *x = outcome_episode(s, &r->place, e);
    x->asked.first.answer = x->asked.last.answer = e;
}

/* ---- requests ---- */

static trace_request_kind kind_of(const trace *t, const trace_event *e)
{
    const sim_verb verb = trace_verb(e->cause ? &t->events[e->cause - 1] : NULL);
    const char *command = e->as->request.command;
    sim_membership members = {0};
    size_t bytes;
    if (verb == SIM_VERB_PROPOSE)
        return TRACE_REQUEST_WRITE;
    if (verb == SIM_VERB_SNAPSHOT)
        return TRACE_REQUEST_SNAPSHOT;
    if (verb == SIM_VERB_TRANSFER)
        return TRACE_REQUEST_TRANSFER;
    if (verb == SIM_VERB_READ || trace_read_query(command, &bytes) != command)
        return TRACE_REQUEST_READ;
    return trace_request_change(t, e, &members) ? TRACE_REQUEST_CHANGE : TRACE_REQUEST_WRITE;
}

static void read_request(episode_survey *s, const trace_event *e)
{
    write_survey *w = s->writes;
    followed_request *r = request_of(w, e);
    assert(r);
    if (r->attempt) {
        list_remove(&w->unplaced, r);
        trace_episode *x = episode_if_open(s, r->place);
        if (x && !x->asked.last.append) /* the client goes on to another node */
            x->node = e->node_id;
    } else {
        r->kind = kind_of(s->t, e);
        trace_episode *x = add_about(s, TRACE_EPISODE_REQUEST, e, r->kind,
                                     (trace_episode_request){.request = e});
        if (r->kind == TRACE_REQUEST_TRANSFER)
            x->asked.target = sim_next(trace_request_targets(s->t, e, 0), 0);
        r->place = s->out->n;
        list_add(&w->unanswered, r);
    }
    r->attempt = e;
    if (r->kind == TRACE_REQUEST_WRITE || r->kind == TRACE_REQUEST_CHANGE)
        list_add(&w->unplaced, r);
}

/* A request with a session begins with its client's name. */
static bool asks_for(const followed_request *r, const sim_entry *entry)
{
    if (r->kind == TRACE_REQUEST_CHANGE || entry->kind == SIM_ENTRY_CONFIG)
        return r->kind == TRACE_REQUEST_CHANGE && entry->kind == SIM_ENTRY_CONFIG;
    uint32_t bytes;
    const uint8_t *command = history_command(entry, &bytes);
    const char *asked = r->attempt->as->request.command;
    const size_t len = strlen(asked);
    return (len == bytes || (len > bytes && entry->kind == SIM_ENTRY_REQUEST)) &&
           (!bytes || memcmp(asked + len - bytes, command, bytes) == 0);
}

/* A library may append later, in a batch, or on the leader to which it has forwarded a request.
 */
static followed_request *requester_of(const write_survey *w, const trace_event *append,
                                      const sim_entry *entry)
{
    followed_request *best = NULL;
    for (size_t i = 0; i < w->unplaced.n; i++) {
        followed_request *r = w->unplaced.at[i];
        const bool is_cause = append->cause == r->attempt->seq;
        if (!asks_for(r, entry) && !(is_cause && append->as->append.n == 1))
            continue;
        if (is_cause && append->as->append.n == 1)
            return r;
        if (!best || (best->attempt->node_id != append->node_id &&
                      r->attempt->node_id == append->node_id))
            best = r;
    }
    return best;
}

void trace_episode_members(const trace *t, const trace_episode_request *change, sim_text *out)
{
    assert(change->append);
    const sim_entry *entry = &change->append->as->append.entries[change->item];
    if (!entry_members_put(t, change->append, change->item, "", out))
        sim_text_plain(out, entry->bytes ? (const char *)entry->data : "", entry->bytes);
}

/* Some libraries begin each term with the configuration that they have. */
static bool changes_members(const episode_survey *s, const trace_episode_request *is)
{
    sim_text members = {0};
    trace_episode_members(s->t, is, &members);
    const bool changes = members.len && strcmp(members.at, s->before.config) != 0;
    sim_text_free(&members);
    return changes;
}

/* The entry that leaves a joint configuration belongs to the change that has entered it. */
static followed_entry *joint_entry_before(const episode_survey *s,
                                          const trace_episode_request *is)
{
    const write_survey *w = s->writes;
    for (size_t i = entries_from(w, is->entry.index); s->before.members.outgoing && i--;)
        if (w->entries[i].kind == TRACE_REQUEST_CHANGE)
            return w->entries[i].fate == TRACE_FATE_COMMITTED ? &w->entries[i] : NULL;
    return NULL;
}

/* Finds or adds the episode that tells of a new entry, and returns its place. */
static size_t tell_entry(episode_survey *s, const followed_entry *x, followed_entry *joint)
{
    const trace_event *e = x->is.append;
    const size_t earlier = joint ? joint->written : x->request ? x->request->place : 0;
    trace_episode *told = episode_if_open(s, earlier);
    if (told && told->kind == TRACE_EPISODE_REQUEST && !told->is_overtaken &&
        (joint || !told->asked.last.append)) {
        told->node = e->node_id;
        told->peers = 0;
        told->asked.fate = TRACE_FATE_OPEN;
        told->asked.was_joint = joint != NULL;
        told->asked.first = told->asked.last = x->is;
        if (joint)
            joint->is_superseded = true;
        return earlier;
    }
    told = add_about(s, TRACE_EPISODE_REQUEST, e, x->kind, x->is);
    told->asked.is_retried = x->kind == TRACE_REQUEST_WRITE && x->request &&
                             x->request->attempt != episode_at(s, earlier)->first;
    return s->out->n;
}

static void read_new_entry(episode_survey *s, const trace_event *e, uint32_t item)
{
    write_survey *w = s->writes;
    const sim_entry *entry = &e->as->append.entries[item];
    const bool is_change = entry->kind == SIM_ENTRY_CONFIG;
    followed_entry x = {.is = {NULL, e, item, {e->as->append.index + item, entry->term}},
                        .request = requester_of(w, e, entry),
                        .kind = is_change ? TRACE_REQUEST_CHANGE : TRACE_REQUEST_WRITE};
    followed_entry *joint = is_change && !x.request ? joint_entry_before(s, &x.is) : NULL;
    if (is_change && !x.request && !changes_members(s, &x.is))
        return;
    if (joint && joint->request && !joint->request->is_acknowledged)
        x.request = joint->request;
    else
        joint = NULL;
    x.is.request = x.request ? x.request->attempt : NULL;
    x.written = x.told = tell_entry(s, &x, joint);
    if (x.request) {
        x.request->place = x.written;
        x.request->entry = x.is.entry;
        list_remove(&w->unplaced, x.request);
    }
    const size_t i = entries_from(w, x.is.entry.index + 1);
    w->entries = sim_grow(w->entries, &w->entries_capacity, w->entries_n + 1, sizeof x);
    memmove(w->entries + i + 1, w->entries + i, (w->entries_n++ - i) * sizeof x);
    w->entries[i] = x;
}

/* ---- copies and repairs ---- */

static sim_id sender_of(const trace_event *delivery)
{
    return delivery ? trace_envelope_of(delivery)->head.from : 0;
}

/* A message that was on its way when its episode was closed still belongs to it. */
static bool takes_copy(const episode_survey *s, const trace_episode *x, const trace_event *e,
                       const trace_event *delivery)
{
    if (s->writes->truncated[e->node_id] > x->seq ||
        (delivery && sender_of(delivery) != x->node))
        return false;
    const uint64_t send = delivery ? trace_envelope_of(delivery)->send : 0;
    return !x->closed || (delivery && send + 1 < x->closed && x->closed > s->divide &&
                          !s->writes->was_held[send]);
}

static trace_episode *repair_of(episode_survey *s, const trace_event *e, sim_id sender)
{
    size_t *place = &s->writes->repairs[e->node_id];
    trace_episode *x = episode_if_open(s, *place);
    if (x && x->node == sender && (e->kind == SIM_EVENT_APPEND || !x->log.added.first.index))
        return x;
    x = episode_add(s, TRACE_EPISODE_REPAIR, e);
    x->node = sender;
    x->peers = sim_one(e->node_id);
    *place = s->out->n;
    return x;
}

static bool is_news(const sim_entry *entry)
{
    return entry->kind != SIM_ENTRY_NOOP && entry->kind != SIM_ENTRY_SESSION;
}

static void read_copies(episode_survey *s, const trace_event *e, const trace_event *delivery)
{
    const sim_event_data *as = e->as;
    bool is_repair = episode_if_open(s, s->writes->repairs[e->node_id]) != NULL;
    sim_entry_id last = {0};
    for (uint32_t i = 0; i < as->append.n; i++) {
        const sim_entry_id id = {as->append.index + i, as->append.entries[i].term};
        followed_entry *entry = entry_of(s->writes, id, as->append.texts[i]);
        trace_episode *written = entry ? episode_at(s, entry->written) : NULL;
        if (entry && entry->fate == TRACE_FATE_LOST) { /* a message has brought it back */
            episode_at(s, entry->told)->is_void = entry->told != entry->written;
            entry->fate = TRACE_FATE_OPEN;
        }
        if (written && takes_copy(s, written, e, delivery)) {
            written->peers |= entry->is_superseded ? 0 : sim_one(e->node_id);
            continue;
        }
        const bool is_bookkeeping = !entry && as->append.entries[i].kind == SIM_ENTRY_CONFIG;
        is_repair |= is_news(&as->append.entries[i]) && !is_bookkeeping;
        last = id;
    }
    if (!is_repair || !last.index)
        return;
    trace_entry_range *added = &repair_of(s, e, sender_of(delivery))->log.added;
    if (!added->first.index)
        added->first = (sim_entry_id){as->append.index, as->append.entries[0].term};
    added->last = last;
}

static void show_logs(episode_survey *s, const trace_event *e, uint64_t seq)
{
    episode_add(s, TRACE_EPISODE_LOGS, e)->seq = seq;
    s->writes->logs_shown = e->seq;
}

static void read_append(episode_survey *s, const trace_event *e)
{
    const sim_event_data *as = e->as;
    const trace_event *delivery = trace_delivery_behind(s->t, e);
    if (!e->cause && !trace_is_recording(s->t)) { /* a preset */
        s->out->n -= episode_if_last(s, TRACE_EPISODE_LOGS) != NULL;
        show_logs(s, e, e->seq);
    } else if (episode_node(s, e->node_id)->role_id != SIM_LEADER) {
        if (delivery || trace_is_recording(s->t) || s->before.leader[0])
            read_copies(s, e, delivery);
    } else {
        s->writes->last_written = e->seq;
        for (uint32_t i = 0; i < as->append.n; i++)
            if (is_news(&as->append.entries[i]) &&
                !entry_of(s->writes,
                          (sim_entry_id){as->append.index + i, as->append.entries[i].term},
                          as->append.texts[i]))
                read_new_entry(s, e, i);
    }
}

static void read_removal(episode_survey *s, const trace_event *e, sim_entry_id first)
{
    write_survey *w = s->writes;
    if (!w->logs_shown || w->last_written > w->logs_shown)
        show_logs(s, e, e->seq - 1);
    trace_episode *x = repair_of(s, e, sender_of(trace_delivery_behind(s->t, e)));
    x->log.removed.first = first;
    if (!x->log.removed.last.index)
        x->log.removed.last = s->before.last;
    w->truncated[e->node_id] = e->seq;
}

static void read_snapshot(episode_survey *s, const trace_event *e)
{
    if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_INSTALLED) {
        trace_episode *x = episode_add(s, TRACE_EPISODE_INSTALL, e);
        x->node = sender_of(trace_delivery_behind(s->t, e));
        x->peers = sim_one(e->node_id);
        x->log.added.last = e->as->snapshot.last;
        s->writes->repairs[e->node_id] = 0;
    } else if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_TAKEN && !trace_is_forced(s->t, e)) {
        trace_episode *x = episode_if_open(s, s->writes->snapshots);
        if (!x) {
            x = episode_add(s, TRACE_EPISODE_SNAPSHOTS, e);
            x->count = 0;
            x->log.added.first = e->as->snapshot.last;
            s->writes->snapshots = s->out->n;
        }
        x->count++;
        x->nodes |= sim_one(e->node_id);
        if (e->as->snapshot.last.index > x->log.added.last.index)
            x->log.added.last = e->as->snapshot.last;
    }
}

/* ---- commits and losses ---- */

static bool has_in_log(const episode_survey *s, sim_id id, const followed_entry *x)
{
    uint64_t term;
    const char *text;
    return trace_model_entry(s->model, id - 1U, x->is.entry.index, &term, &text) &&
           term == x->is.entry.term && strcmp(text, text_of(x)) == 0;
}

static bool is_anywhere(const episode_survey *s, const followed_entry *x)
{
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(s->t->header.nodes_n), id));) {
        const trace_node *n = episode_node(s, id);
        const bool may_be_in_snapshot =
            x->is.entry.index <= n->snapshot.index &&
            (x->fate == TRACE_FATE_COMMITTED || x->is.entry.index > s->writes->committed);
        if (may_be_in_snapshot || n->unknown & SIM_STATE_LAST || has_in_log(s, id, x))
            return true;
    }
    return false;
}

static void read_commit(episode_survey *s, const trace_event *e)
{
    write_survey *w = s->writes;
    const uint64_t commit = episode_node(s, e->node_id)->commit;
    for (size_t i = entries_from(w, s->before.commit + 1);
         i < w->entries_n && w->entries[i].is.entry.index <= commit; i++)
        if (w->entries[i].fate == TRACE_FATE_OPEN && has_in_log(s, e->node_id, &w->entries[i]))
            set_fate(s, &w->entries[i], TRACE_FATE_COMMITTED, e);
    w->committed = commit > w->committed ? commit : w->committed;
}

/* The node may have lost its entries after this index. */
static void find_losses(episode_survey *s, const trace_event *e, uint64_t kept)
{
    write_survey *w = s->writes;
    for (size_t i = entries_from(w, kept + 1); i < w->entries_n; i++)
        if (w->entries[i].fate != TRACE_FATE_LOST && !is_anywhere(s, &w->entries[i]))
            set_fate(s, &w->entries[i], TRACE_FATE_LOST, e);
}

/* They are not followed any further, because new writes may get their indexes and terms.  The
 * episode of the loss tells of them, so they get no outcome of their own. */
static void give_up_entries(episode_survey *s, const trace_event *loss)
{
    write_survey *w = s->writes;
    const uint64_t kept = loss->as->loss.kept;
    size_t left = 0;
    for (size_t i = 0; i < w->entries_n; i++)
        if (w->entries[i].is.entry.index <= kept || w->entries[i].fate != TRACE_FATE_COMMITTED)
            w->entries[left++] = w->entries[i];
    w->entries_n = left;
    w->committed = kept < w->committed ? kept : w->committed;
}

/* Whether the node has committed an entry of a later term at this index or before it. */
static bool excludes(const episode_survey *s, sim_id id, const followed_entry *x)
{
    const trace_node *n = episode_node(s, id);
    const uint64_t index = n->commit < x->is.entry.index ? n->commit : x->is.entry.index;
    uint64_t term = index == n->snapshot.index ? n->snapshot.term : 0;
    trace_model_entry(s->model, id - 1U, index, &term, NULL);
    return term > x->is.entry.term;
}

/* ---- all events ---- */

static uint64_t least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

void episode_prepare_writes(episode_survey *s, const trace_event *e)
{
    const bool cuts = e->kind == SIM_EVENT_TRUNCATE;
    sim_entry_id first = {cuts ? e->as->truncate.index : 0, 0};
    if (e->kind == SIM_EVENT_APPEND && e->as->append.n && e->cause)
        first.index = e->as->append.index;
    const bool is_known =
        e->node_id && first.index &&
        trace_model_entry(s->model, e->node_id - 1U, first.index, &first.term, NULL);
    const bool removes = cuts || (is_known && first.term != e->as->append.entries[0].term);
    s->writes->first_removed = removes ? first : (sim_entry_id){0};
}

void episode_read_writes(episode_survey *s, const trace_event *e)
{
    const sim_entry_id removed = s->writes->first_removed;
    if (e->kind == SIM_EVENT_HOLD)
        s->writes->was_held[trace_envelope_of(e)->send] = true;
    if (!e->node_id)
        return;
    if (removed.index)
        read_removal(s, e, removed);
    if (e->kind == SIM_EVENT_REQUEST)
        read_request(s, e);
    else if (e->kind == SIM_EVENT_RESPONSE)
        read_response(s, e);
    else if (e->kind == SIM_EVENT_APPEND && e->as->append.n)
        read_append(s, e);
    else if (e->kind == SIM_EVENT_SNAPSHOT)
        read_snapshot(s, e);
    else if (e->kind == SIM_EVENT_LOSS)
        give_up_entries(s, e);
    if (e->delta->changed & SIM_STATE_COMMIT)
        read_commit(s, e);
    if (removed.index)
        find_losses(s, e, removed.index - 1);
    else if (e->kind == SIM_EVENT_RESTART)
        find_losses(s, e, least(episode_node(s, e->node_id)->last.index, s->before.last.index));
    else if (e->kind == SIM_EVENT_CRASH || trace_snapshot_op(e) == SIM_SNAPSHOT_OP_INSTALLED)
        find_losses(s, e, least(s->before.commit, s->before.durable));
}

void episode_begin_writes(episode_survey *s)
{
    const trace *t = s->t;
    write_survey *w = s->writes = sim_alloc(sizeof *w);
    size_t n = 0;
    for (uint64_t i = 0; i < t->events_n; i++)
        n += t->events[i].kind == SIM_EVENT_REQUEST;
    w->was_held = sim_alloc((size_t)t->events_n + 1);
    w->requests = sim_alloc((n + 1) * sizeof *w->requests);
    n = 0;
    for (uint64_t i = 0; i < t->events_n; i++)
        if (t->events[i].kind == SIM_EVENT_REQUEST)
            w->requests[n++] = (followed_request){.id = t->events[i].as->request.id,
                                                  .last_attempt = &t->events[i]};
    qsort(w->requests, n, sizeof *w->requests, by_id_and_attempt);
    for (size_t i = 0; i < n; i++)
        if (i + 1 == n || w->requests[i].id != w->requests[i + 1].id)
            w->requests[w->requests_n++] = w->requests[i];
}

void episode_end_writes(episode_survey *s)
{
    write_survey *w = s->writes;
    const trace *t = s->t;
    for (size_t i = 0; i < w->entries_n; i++)
        for (sim_id id = 0; (id = sim_next(sim_first_nodes(t->header.nodes_n), id));)
            if (excludes(s, id, &w->entries[i]))
                set_fate(s, &w->entries[i], TRACE_FATE_LOST, &t->events[t->events_n - 1]);
    free(w->requests);
    free(w->entries);
    free((void *)w->unplaced.at);
    free((void *)w->unanswered.at);
    free(w->was_held);
    free(w);
    s->writes = NULL;
}
