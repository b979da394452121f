/* episode_writes.c - the episodes of requests, and of what becomes of their entries.
 *
 * An answer does not always tell the fate of a write: after a timeout, it may still be
 * committed or lost.  So the entry of each write is followed through the logs. */
#include "sim/base/compare.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/model/episodes/episode_survey.h"
#include "traces/model/message_fields.h"
#include "traces/model/requests/entry_members.h"

#include <assert.h>
#include <stdlib.h>

typedef struct log_slot { /* an index at which some node appends during the run */
    uint64_t index;
    followed_entry *entries;
} log_slot;

typedef struct write_survey {
    followed_request *requests; /* by the numbers of their records */
    log_slot *slots;            /* by index */
    size_t slots_n;
    size_t slots_used;  /* the later ones have had no entry yet */
    uint64_t committed; /* the highest index so far */
    /* The latest places with an answer: any, one to another request than a write, and one of
     * each node. */
    size_t answered, answered_other, answered_by[SIM_NODES_MAX + 1];
    size_t committed_by[SIM_NODES_MAX + 1]; /* the place of each node's latest commit */
    sim_arena arena;
} write_survey;

/* ---- lists ---- */

static followed_request *followed(const episode_survey *s, const trace_event *e)
{
    const request_record *record = request_record_of(s->model, e);
    return record ? &s->writes->requests[record->number] : NULL;
}

static int by_index(const void *a, const void *b)
{
    const log_slot *one = a;
    const log_slot *other = b;
    return (one->index > other->index) - (one->index < other->index);
}

/* The position of the first slot whose index is not below this one. */
static size_t slots_from(const write_survey *w, uint64_t index)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, w->slots_n, w->slots[low].index < index);
    return low;
}

/* The newest entry that equals an item of an append, or NULL. */
static followed_entry *entry_of(const write_survey *w, const trace_event *append, uint32_t item)
{
    const sim_event_data *as = append->as;
    followed_entry *x = w->slots[slots_from(w, as->append.index + item)].entries;
    while (x &&
           (x->is.entry.term != as->append.entries[item].term ||
            strcmp(x->is.append->as->append.texts[x->is.item], as->append.texts[item]) != 0))
        x = x->next;
    return x;
}

/* ---- outcomes ---- */

static trace_episode *add_about(episode_survey *s, trace_episode_kind kind,
                                const trace_event *e, trace_request_kind request_kind,
                                trace_episode_request is)
{
    trace_episode *x = episode_add(s, kind, e);
    x->asked.loads = is.request ? episode_load_of(s, is.request) : 0;
    if (x->asked.loads) {
        const char *leader = episode_node(s, is.request->node_id)->leader;
        x->asked.miss = request_record_of(s->model, is.request)->miss;
        x->asked.leader = (sim_id)(trace_node_index(&s->t->header, leader, strlen(leader)) + 1);
    }
    x->asked.kind = request_kind;
    x->asked.first = x->asked.last = is;
    return x;
}

/* Whether the episode of a request can still take in what an event does to it.  The order of
 * answers matters: a read that is answered before a write may miss it.  Only writes at
 * different nodes are independent. */
static bool takes_outcome(const episode_survey *s, size_t place, const trace_event *e)
{
    const write_survey *w = s->writes;
    const trace_episode *x = episode_if_open(s, place);
    if (!x || x->is_void || place < s->turned[x->node] || place < s->turned[e->node_id])
        return false;
    return place >= w->answered_by[e->node_id] &&
           place >= (x->asked.kind == TRACE_REQUEST_WRITE || x->asked.last.append
                         ? w->answered_other
                         : w->answered);
}

/* Continues the episode at this place in a new one, and returns the place of that. */
static size_t add_outcome(episode_survey *s, size_t place, const trace_event *e)
{
    const trace_episode earlier = *episode_at(s, place);
    trace_episode *x =
        add_about(s, TRACE_EPISODE_OUTCOME, e, earlier.asked.kind, earlier.asked.last);
    x->node = earlier.node;
    x->follows = place;
    x->asked.leaves_joint = earlier.asked.leaves_joint;
    x->asked.target = earlier.asked.target;
    x->asked.leader = earlier.asked.leader;
    x->asked.first.answer = x->asked.last.answer = NULL;
    return s->out->n;
}

/* A request goes on in the episodes of its newest entry. */
static size_t *latest_place(followed_entry *x)
{
    return x->request && x->request->entry == x ? &x->request->place : &x->told;
}

static void tell_commit(episode_survey *s, followed_entry *x, const trace_event *e,
                        sim_id committer)
{
    write_survey *w = s->writes;
    size_t *place = latest_place(x);
    const sim_set quorum = e->kind == SIM_EVENT_COMMIT ? trace_quorum(s->t, e) : 0;
    const sim_set repaired = x->copies & ~episode_at(s, x->written)->peers;
    const bool needs_repair = (quorum ? repaired & quorum : repaired) != 0;
    if (needs_repair || *place < w->committed_by[committer] || !takes_outcome(s, *place, e))
        *place = add_outcome(s, *place, e);
    episode_at(s, *place)->asked.fate = x->fate = TRACE_FATE_COMMITTED;
    episode_at(s, *place)->asked.committer = committer;
    x->was_committed = true;
    w->committed_by[committer] = *place;
    w->answered = episode_later(w->answered, *place); /* a read may see it from now on */
}

/* A loss belongs to the request: a write is not lost while another entry or a retry has it. */
static void tell_loss(episode_survey *s, followed_entry *x, const trace_event *e)
{
    assert(x->fate != TRACE_FATE_LOST);
    followed_request *r = x->request;
    size_t *place = latest_place(x);
    const bool is_acknowledged = r && r->is_acknowledged;
    if (*place == x->written || x->fate == TRACE_FATE_COMMITTED || is_acknowledged ||
        !takes_outcome(s, *place, e))
        *place = add_outcome(s, *place, e);
    x->fate = TRACE_FATE_LOST;
    x->lost = *place;
    if (r)
        r->entries_left--;
    const bool is_tried_again = r && !is_acknowledged &&
                                (x->is.request != r->record->last_attempt ||
                                 (r->is_retried && r->record->outcome &&
                                  r->record->outcome->as->request.status == SIM_STATUS_OK));
    const bool goes_on =
        is_tried_again || (r && r->entries_left && r->record->kind == TRACE_REQUEST_WRITE);
    trace_episode *told = episode_at(s, *place);
    told->asked.fate = goes_on ? TRACE_FATE_DISCARDED : TRACE_FATE_LOST;
    told->asked.was_acknowledged = is_acknowledged && !goes_on;
}

/* A message or a backup has brought back an entry that no log had. */
static void retract_loss(const episode_survey *s, followed_entry *x)
{
    assert(x->fate == TRACE_FATE_LOST);
    trace_episode *told = episode_at(s, x->lost);
    told->is_void = !told->asked.last.answer;
    told->asked.fate = TRACE_FATE_OPEN;
    x->fate = x->was_committed ? TRACE_FATE_COMMITTED : TRACE_FATE_OPEN;
    if (x->request)
        x->request->entries_left++;
}

size_t episode_note_copy(episode_survey *s, const trace_event *append, uint32_t item)
{
    followed_entry *x = entry_of(s->writes, append, item);
    if (!x)
        return 0;
    if (x->fate == TRACE_FATE_LOST)
        retract_loss(s, x);
    x->copies |= sim_one(append->node_id);
    return x->written;
}

/* A client that has retried may still get its answer from an earlier entry. */
static followed_entry *answered_entry(const write_survey *w, const followed_request *r,
                                      sim_entry_id point)
{
    const size_t slot = slots_from(w, point.index);
    for (followed_entry *x = slot < w->slots_n ? w->slots[slot].entries : NULL; x; x = x->next)
        if (x->request == r && r->is_retried && sim_same_entry(x->is.entry, point))
            return x;
    return r->entry;
}

static void tell_answer(episode_survey *s, followed_request *r, const trace_event *e)
{
    write_survey *w = s->writes;
    followed_entry *entry = answered_entry(w, r, e->as->request.point);
    size_t *place = entry ? latest_place(entry) : &r->place;
    size_t apart; /* the refusal of a retry says nothing about an earlier entry */
    if (entry && entry->is.request != r->attempt && e->as->request.status != SIM_STATUS_OK) {
        add_about(s, TRACE_EPISODE_OUTCOME, e, r->record->kind,
                  (trace_episode_request){.request = r->attempt});
        apart = s->out->n;
        place = &apart;
    } else if (!takes_outcome(s, *place, e)) {
        *place = add_outcome(s, *place, e);
    }
    trace_episode *x = episode_at(s, *place);
    x->asked.first.answer = x->asked.last.answer = e;
    x->asked.tries_again = request_is_retried(s->model, e);
    if (!x->asked.last.append)
        x->node = e->node_id;
    if (x->asked.loads && x->asked.kind == TRACE_REQUEST_READ)
        return; /* these are folded, so their order among the writes is not told */
    w->answered = episode_later(w->answered, *place);
    w->answered_by[e->node_id] = *place;
    if (r->record->kind != TRACE_REQUEST_WRITE) {
        w->answered_other = *place;
        s->electors[e->node_id].served = episode_later(s->electors[e->node_id].served, *place);
    } else {
        s->electors[e->node_id].refused = *place;
    }
    /* An entry that arrives later must not stand above the read that has missed it. */
    if (r->record->kind == TRACE_REQUEST_READ && e->as->request.status == SIM_STATUS_OK)
        s->acted[e->node_id] = episode_later(s->acted[e->node_id], *place);
}

static void read_response(episode_survey *s, const trace_event *e)
{
    followed_request *r = followed(s, e);
    if (!r || !r->attempt)
        return;
    const sim_status status = e->as->request.status;
    if (e != r->record->outcome)
        return;
    r->is_acknowledged = status == SIM_STATUS_OK;
    if (status == SIM_STATUS_OK && r->record->kind >= TRACE_REQUEST_TRANSFER) {
        /* The election or the snapshot tells of the success. */
        episode_at(s, r->place)->is_void = r->record->kind == TRACE_REQUEST_SNAPSHOT;
        episode_at(s, r->place)->asked.last.answer = e;
        return;
    }
    if (r->record->kind == TRACE_REQUEST_SNAPSHOT)
        s->asked_for_snapshot &= ~sim_one(e->node_id);
    followed_entry *x = status == SIM_STATUS_FAILED ? r->entry : NULL;
    if (x && x->fate == TRACE_FATE_OPEN && sim_same_entry(e->as->request.point, x->is.entry))
        tell_loss(s, x, e);
    trace_episode *told = episode_at(s, r->place);
    if (x && told->asked.fate == TRACE_FATE_LOST) /* that says it already */
        told->asked.first.answer = told->asked.last.answer = e;
    else
        tell_answer(s, r, e);
}

/* ---- requests ---- */

/* What a node gets from the leader before it is a member, it gets because of a change. */
static void involve_newcomers(episode_survey *s, size_t place, sim_id leader)
{
    const sim_membership *m = &s->before.members;
    const sim_set others =
        sim_first_nodes(s->t->header.nodes_n) & ~(m->voters | m->outgoing | m->learners);
    for (sim_id id = 0; (id = sim_next(others, id));)
        *episode_link(s, leader, id) = episode_later(*episode_link(s, leader, id), place);
}

static void read_request(episode_survey *s, const trace_event *e)
{
    followed_request *r = followed(s, e);
    assert(r);
    if (r->attempt) {
        trace_episode *x = episode_if_open(s, r->place);
        if (x && !x->asked.last.append) /* the client goes on to another node */
            x->node = e->node_id;
    } else {
        r->record = request_record_of(s->model, e);
        trace_episode *x = add_about(s, TRACE_EPISODE_REQUEST, e, r->record->kind,
                                     (trace_episode_request){.request = e});
        if (r->record->kind == TRACE_REQUEST_TRANSFER)
            x->asked.target = sim_next(trace_request_targets(s->t, e, 0), 0);
        r->place = s->out->n;
        if (r->record->kind == TRACE_REQUEST_CHANGE)
            involve_newcomers(s, r->place, e->node_id);
        if (r->record->kind == TRACE_REQUEST_SNAPSHOT)
            s->asked_for_snapshot |= sim_one(e->node_id);
    }
    r->is_retried = r->attempt != NULL;
    r->attempt = e;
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
static followed_request *joint_request_before(const episode_survey *s, uint64_t index)
{
    const write_survey *w = s->writes;
    for (size_t i = slots_from(w, index); s->before.members.outgoing && i--;)
        for (const followed_entry *x = w->slots[i].entries; x; x = x->next)
            if (x->kind == TRACE_REQUEST_CHANGE && x->fate == TRACE_FATE_COMMITTED)
                return x->request && !x->request->is_acknowledged ? x->request : NULL;
    return NULL;
}

/* An entry takes over the episode of its request, unless more has happened since, such as the
 * catch-up of a new member.  Returns its place. */
static size_t tell_entry(episode_survey *s, const followed_entry *x)
{
    const trace_event *e = x->is.append;
    const followed_request *r = x->request;
    const size_t earlier = r ? r->place : 0;
    trace_episode *told = episode_at(s, earlier);
    const bool only_asks =
        episode_if_open(s, earlier) && !told->asked.last.append && !told->asked.last.answer;
    if (only_asks && earlier == s->out->n) {
        told->node = e->node_id;
        told->asked.first = told->asked.last = x->is;
        return earlier;
    }
    const bool is_write = x->kind == TRACE_REQUEST_WRITE;
    if (only_asks && is_write)
        told->is_void = true;
    told = add_about(s, TRACE_EPISODE_REQUEST, e, x->kind, x->is);
    told->follows = earlier;
    told->asked.is_retried = is_write && r && r->entry && r->is_retried;
    return s->out->n;
}

static void read_new_entry(episode_survey *s, const trace_event *e, uint32_t item,
                           followed_request *r)
{
    write_survey *w = s->writes;
    const sim_entry *entry = &e->as->append.entries[item];
    const bool is_change = entry->kind == SIM_ENTRY_CONFIG;
    const trace_episode_request is = {
        NULL, e, item, {e->as->append.index + item, entry->term}, NULL};
    const bool is_unasked = is_change && !r;
    if (is_unasked && !changes_members(s, &is))
        return;
    r = is_unasked ? joint_request_before(s, is.entry.index) : r;
    const size_t slot = slots_from(w, is.entry.index);
    followed_entry *x = sim_arena_take(&w->arena, sizeof *x);
    *x = (followed_entry){.is = is,
                          .request = r,
                          .kind = is_change ? TRACE_REQUEST_CHANGE : TRACE_REQUEST_WRITE,
                          .next = w->slots[slot].entries};
    w->slots[slot].entries = x;
    w->slots_used = slot < w->slots_used ? w->slots_used : slot + 1;
    x->is.request = r ? r->attempt : NULL;
    s->acted[e->node_id] = x->written = x->told = tell_entry(s, x);
    episode_at(s, x->written)->asked.leaves_joint = is_unasked && r;
    if (is_change)
        involve_newcomers(s, x->written, e->node_id);
    if (!r)
        return;
    if (r->entry)
        r->entry->told = r->place;
    r->place = x->written;
    r->entry = x;
    r->entries_left++;
}

/* After a loss of all disks, a new entry may equal an old one. */
static void read_append(episode_survey *s, const trace_event *e)
{
    if ((!e->cause && !trace_is_recording(s->t)) ||
        episode_node(s, e->node_id)->role_id != SIM_LEADER)
        return;
    const request_entry *asked = request_entries_in(s->model, e);
    for (uint32_t i = 0; i < e->as->append.n; i++) {
        const bool is_asked = asked && asked->id.index == e->as->append.index + i;
        const followed_entry *known = entry_of(s->writes, e, i);
        if (episode_is_news(&e->as->append.entries[i]) &&
            (!known || known->fate == TRACE_FATE_LOST))
            read_new_entry(s, e, i, is_asked ? followed(s, asked->attempt) : NULL);
        asked = is_asked ? asked->in_batch : asked;
    }
}

/* ---- commits and losses ---- */

static bool has_in_log(const episode_survey *s, sim_id id, const followed_entry *x)
{
    uint64_t term;
    const char *text;
    return trace_model_entry(s->model, id - 1U, x->is.entry.index, &term, &text) &&
           term == x->is.entry.term &&
           strcmp(text, x->is.append->as->append.texts[x->is.item]) == 0;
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

/* A library can send a commit index before it reports it, so a follower's event can be first.
 */
static sim_id committer_of(const episode_survey *s, const followed_entry *x,
                           const trace_event *e)
{
    const trace_event *call =
        trace_model_heard(s->model, e->node_id, 0, TRACE_REQUESTS(TRACE_RPC_APPEND));
    const trace_envelope *heard = call ? trace_envelope_of(call) : NULL;
    return heard && !trace_node_leads(episode_node(s, e->node_id)) &&
                   trace_fields_of(heard).commit >= x->is.entry.index &&
                   has_in_log(s, heard->head.from, x)
               ? heard->head.from
               : e->node_id;
}

static void read_commit(episode_survey *s, const trace_event *e)
{
    write_survey *w = s->writes;
    const uint64_t commit = episode_node(s, e->node_id)->commit;
    for (size_t i = slots_from(w, s->before.commit + 1);
         i < w->slots_used && w->slots[i].index <= commit; i++) {
        followed_entry *x = w->slots[i].entries;
        while (x && !has_in_log(s, e->node_id, x))
            x = x->next;
        if (x && x->fate == TRACE_FATE_LOST)
            retract_loss(s, x);
        if (x && x->fate == TRACE_FATE_OPEN)
            tell_commit(s, x, e, committer_of(s, x, e));
    }
    w->committed = commit > w->committed ? commit : w->committed;
}

static int by_writing(const void *a, const void *b)
{
    const size_t one = (*(followed_entry *const *)a)->written;
    const size_t other = (*(followed_entry *const *)b)->written;
    return (one > other) - (one < other);
}

/* Tells of the entries after an index that are no longer alive.  They come in the order in
 * which they were written, so that those of one leader stand together. */
static void find_losses(episode_survey *s, const trace_event *e, uint64_t kept,
                        bool (*is_alive)(const episode_survey *, const followed_entry *))
{
    const write_survey *w = s->writes;
    followed_entry **lost = NULL;
    size_t n = 0;
    size_t capacity = 0;
    for (size_t i = slots_from(w, kept + 1); i < w->slots_used; i++) {
        for (followed_entry *x = w->slots[i].entries; x; x = x->next) {
            if (x->fate == TRACE_FATE_LOST || is_alive(s, x))
                continue;
            lost = (followed_entry **)sim_grow((void *)lost, &capacity, n + 1,
                                               sizeof(followed_entry *));
            lost[n++] = x;
        }
    }
    if (n)
        qsort((void *)lost, n, sizeof(followed_entry *), by_writing);
    for (size_t i = 0; i < n; i++)
        tell_loss(s, lost[i], e);
    free((void *)lost);
}

/* They are not followed any further, because new writes may get their indexes and terms.  The
 * episode of the loss tells of them, so they get no outcome of their own. */
static void give_up_entries(episode_survey *s, const trace_event *loss)
{
    write_survey *w = s->writes;
    const uint64_t kept = loss->as->loss.kept;
    for (size_t i = slots_from(w, kept + 1); i < w->slots_used; i++) {
        for (followed_entry **x = &w->slots[i].entries; *x;) {
            (*x)->was_committed = false;
            if ((*x)->fate == TRACE_FATE_COMMITTED)
                *x = (*x)->next;
            else
                x = &(*x)->next;
        }
    }
    w->committed = kept < w->committed ? kept : w->committed;
}

/* Whether the node has committed an entry of a later term at this index or before it, or
 * has a snapshot beyond an entry that no node has committed. */
static bool excludes(const episode_survey *s, sim_id id, const followed_entry *x)
{
    const trace_node *n = episode_node(s, id);
    const uint64_t index = n->commit < x->is.entry.index ? n->commit : x->is.entry.index;
    uint64_t term = index == n->snapshot.index ? n->snapshot.term : 0;
    trace_model_entry(s->model, id - 1U, index, &term, NULL);
    return term > x->is.entry.term || (x->fate == TRACE_FATE_OPEN && !s->t->foreign &&
                                       x->is.entry.index <= n->snapshot.index &&
                                       x->is.entry.index <= s->writes->committed);
}

/* A leader that violates Leader Completeness can still commit what another node excludes. */
static bool can_be_committed(const episode_survey *s, const followed_entry *x)
{
    const sim_set all = sim_first_nodes(s->t->header.nodes_n);
    const sim_id leader = trace_model_leader(s->model, all);
    const bool leader_has_it = leader && has_in_log(s, leader, x);
    for (sim_id id = 0; (id = sim_next(all, id));)
        if (excludes(s, id, x) &&
            !(leader_has_it && episode_node(s, leader)->term >= episode_node(s, id)->term))
            return false;
    return true;
}

/* ---- all events ---- */

void episode_read_writes(episode_survey *s, const trace_event *e, sim_entry_id removed)
{
    if (!e->node_id)
        return;
    if (e->kind == SIM_EVENT_REQUEST)
        read_request(s, e);
    else if (e->kind == SIM_EVENT_RESPONSE)
        read_response(s, e);
    else if (e->kind == SIM_EVENT_APPEND && e->as->append.n)
        read_append(s, e);
    else if (e->kind == SIM_EVENT_LOSS)
        give_up_entries(s, e);
    if (e->delta->changed & SIM_STATE_COMMIT)
        read_commit(s, e);
    if (removed.index)
        find_losses(s, e, removed.index - 1, is_anywhere);
    else if (e->kind == SIM_EVENT_RESTART)
        find_losses(s, e,
                    sim_min(episode_node(s, e->node_id)->last.index, s->before.last.index),
                    is_anywhere);
    else if (trace_snapshot_op(e) ==
             SIM_SNAPSHOT_OP_INSTALLED) /* `commit` may have risen already */
        find_losses(s, e, s->before.applied, is_anywhere);
    else if (e->kind == SIM_EVENT_CRASH)
        find_losses(s, e, sim_min(s->before.commit, s->before.durable), is_anywhere);
}

static void make_slots(const trace *t, write_survey *w)
{
    size_t n = 0;
    size_t capacity = 0;
    for (uint64_t i = 0; i < t->events_n; i++) {
        const trace_event *e = &t->events[i];
        for (uint32_t k = 0; e->kind == SIM_EVENT_APPEND && k < e->as->append.n; k++)
            SIM_APPEND(w->slots, n, capacity, (log_slot){.index = e->as->append.index + k});
    }
    SIM_SORT(w->slots, n, by_index);
    for (size_t i = 0; i < n; i++)
        if (i + 1 == n || w->slots[i].index != w->slots[i + 1].index)
            w->slots[w->slots_n++] = w->slots[i];
}

void episode_begin_writes(episode_survey *s)
{
    const trace *t = s->t;
    write_survey *w = s->writes = sim_alloc(sizeof *w);
    w->requests = sim_alloc((request_records_n(s->model) + 1) * sizeof *w->requests);
    make_slots(t, w);
}

void episode_end_writes(episode_survey *s)
{
    write_survey *w = s->writes;
    const trace *t = s->t;
    if (t->events_n)
        find_losses(s, &t->events[t->events_n - 1], 0, can_be_committed);
    episode_leave_to_outages(s, w->requests);
    free(w->requests);
    free(w->slots);
    sim_arena_free(&w->arena);
    free(w);
    s->writes = NULL;
}
