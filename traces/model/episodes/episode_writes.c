/* episode_writes.c - tells of requests and of what becomes of their entries, for a summary
 * (episodes.h).
 *
 * A request begins a REQUEST episode.  Its commit and its answer go into the same episode if
 * the order of the story allows it.  Otherwise the request goes on in an OUTCOME:
 *
 *     n1 writes "add 1".            REQUEST
 *     n1 is cut off.
 *     n2 wins term 2.
 *     "add 1" is lost.              OUTCOME, which `follows` the REQUEST
 *
 * An answer does not always tell the fate of a write: after a timeout, it may still be
 * committed or lost.  So each entry is followed through the logs.  A request that is retried
 * may have several entries.  episode_survey.h has both structs: followed_request and
 * followed_entry. */
#include "sim/base/compare.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/model/episodes/episode_survey.h"
#include "traces/model/message_fields.h"
#include "traces/model/requests/entry_members.h"
#include "traces/model/typed_fields.h"

#include <assert.h>
#include <stdlib.h>

typedef struct log_slot { /* an index at which some node appends during the run */
    uint64_t index;
    followed_entry *entries; /* those that are followed there, the newest first */
} log_slot;

typedef struct write_survey {
    followed_request *requests; /* by the numbers of their records */
    log_slot *slots;            /* by index */
    size_t slots_n;
    size_t slots_used;  /* the later ones have had no entry yet */
    uint64_t committed; /* the highest index so far */
    /* The latest places that tell these things.  They limit how far up an outcome may move.
     * Some answers do not count, such as those to the reads of named loads. */
    size_t answer_or_commit;
    size_t answer_to_non_write;
    size_t answered_by[SIM_NODES_MAX + 1];  /* an answer of this node */
    size_t committed_by[SIM_NODES_MAX + 1]; /* a commit of this node */
    size_t awaited_reply;                   /* see name_awaited_reply() */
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
    const log_slot *slot = &w->slots[slots_from(w, as->append.index + item)];
    for (followed_entry *entry = slot->entries; entry; entry = entry->next)
        if (entry->is.entry.term == as->append.entries[item].term &&
            strcmp(entry->is.append->as->append.texts[entry->is.item],
                   as->append.texts[item]) == 0)
            return entry;
    return NULL;
}

/* ---- outcomes ---- */

/* Adds a REQUEST or an OUTCOME about the request `is`. */
static trace_episode *add_about(episode_survey *s, trace_episode_kind kind,
                                const trace_event *e, trace_request_kind request_kind,
                                trace_episode_request is)
{
    trace_episode *added = episode_add(s, kind, e);
    added->asked.loads = is.request ? episode_load_of(s, is.request) : 0;
    if (added->asked.loads) {
        const char *leader = episode_node(s, is.request->node_id)->leader;
        added->asked.miss = request_record_of(s->model, is.request)->miss;
        added->asked.leader =
            (sim_id)(trace_node_index(&s->t->header, leader, strlen(leader)) + 1);
    }
    added->asked.kind = request_kind;
    added->asked.has_lease =
        request_kind == TRACE_REQUEST_READ && is.request && episode_asks_for_lease(is.request);
    added->asked.first = added->asked.last = is;
    return added;
}

/* Single messages would split the rows of a load for no gain.  So its prompt outcome may pass
 * them, unless one of them causes it. */
static bool passes_messages(const episode_survey *s, size_t place, const trace_event *e)
{
    const trace_event *request =
        place > s->open_to_loads ? episode_at(s, place)->asked.last.request : NULL;
    const trace_event *reply = trace_delivery_behind(s->t, e);
    return request && trace_load_of(s->t, request) && reply &&
           trace_envelope_of(reply)->answer == TRACE_YES && !episode_has_told(s, reply) &&
           e->at_us - request->at_us <= EPISODE_LATE_US;
}

/* Whether the episode of a request can still take in what an event does to it.  That moves the
 * event above all later episodes. */
static bool takes_outcome(const episode_survey *s, size_t place, const trace_event *e)
{
    const write_survey *w = s->writes;
    const trace_episode *episode = episode_at(s, place);
    if (!(episode_if_open(s, place) || passes_messages(s, place, e)) || episode->is_removed)
        return false;
    if (place < s->involved[episode->node] || place < s->involved[e->node_id])
        return false; /* something else has happened to either node since */
    if (episode->kind == TRACE_EPISODE_OUTCOME && episode->message &&
        e->node_id != episode->first->node_id)
        return false; /* its arrow names another node and another time */
    if (place < w->answered_by[e->node_id])
        return false; /* each node's answers keep their order */
    if (episode->asked.kind == TRACE_REQUEST_READ && !episode->asked.loads &&
        place < s->caused_place)
        return false; /* the reply to that message may have confirmed the read */
    /* Writes at different nodes are independent.  For all else the order matters: a read that
     * is answered before a write may miss it. */
    const bool is_write =
        episode->asked.kind == TRACE_REQUEST_WRITE || episode->asked.last.append;
    return place >= (is_write ? w->answer_to_non_write : w->answer_or_commit);
}

/* The newest episode is a commit or a success.  If its request has waited through a turning
 * point, the reply that ends the wait is news.  The replies after the first are routine again.
 */
static void name_awaited_reply(episode_survey *s)
{
    const trace_episode *outcome = episode_at(s, s->out->n);
    const trace_event *request = outcome->asked.last.request;
    const trace_event *reply = trace_delivery_behind(s->t, outcome->first);
    const bool is_of_load = request && trace_load_of(s->t, request);
    if (!s->messages || (is_of_load && !episode_has_told(s, reply)))
        return;
    if (episode_if_open(s, outcome->follows) || episode_if_open(s, s->writes->awaited_reply))
        return;
    if (!reply || trace_envelope_of(reply)->answer != TRACE_YES)
        return;
    /* Its arrow stands in this row, so it must have arrived now, and after the row above. */
    if (reply->at_us != outcome->first->at_us || reply->seq < outcome[-1].seq)
        return;
    episode_take_cause(s, reply);
    s->writes->awaited_reply = s->out->n;
}

/* Continues the episode at this place in a new one, and returns the place of that. */
static size_t add_outcome(episode_survey *s, size_t place, const trace_event *e)
{
    const trace_episode earlier = *episode_at(s, place);
    trace_episode *outcome =
        add_about(s, TRACE_EPISODE_OUTCOME, e, earlier.asked.kind, earlier.asked.last);
    outcome->node = earlier.node;
    outcome->follows = place;
    outcome->asked.leaves_joint = earlier.asked.leaves_joint;
    outcome->asked.target = earlier.asked.target;
    outcome->asked.leader = earlier.asked.leader;
    outcome->asked.first.answer = outcome->asked.last.answer = NULL;
    return s->out->n;
}

/* Where the place of the latest episode about this entry is kept.  A request shares it with its
 * newest entry, and an older entry has its own. */
static size_t *latest_place(followed_entry *entry)
{
    followed_request *request = entry->request;
    return request && request->entry == entry ? &request->place : &entry->told;
}

/* Whether the commit relies on a copy that a later episode than the write shows.  If the event
 * names no quorum, any such copy counts. */
static bool relies_on_repair(const episode_survey *s, const followed_entry *entry,
                             const trace_event *commit)
{
    const sim_set quorum = commit->kind == SIM_EVENT_COMMIT ? trace_quorum(s->t, commit) : 0;
    const sim_set repaired = entry->copies & ~episode_at(s, entry->written)->peers;
    return (quorum ? repaired & quorum : repaired) != 0;
}

static void tell_commit(episode_survey *s, followed_entry *entry, const trace_event *e,
                        sim_id committer)
{
    write_survey *w = s->writes;
    size_t *place = latest_place(entry);
    const bool would_pass_commit = *place < w->committed_by[committer];
    if (relies_on_repair(s, entry, e) || would_pass_commit || !takes_outcome(s, *place, e)) {
        *place = add_outcome(s, *place, e);
        name_awaited_reply(s);
    }
    episode_at(s, *place)->asked.fate = TRACE_FATE_COMMITTED;
    episode_at(s, *place)->asked.committer = committer;
    entry->fate = TRACE_FATE_COMMITTED;
    entry->was_committed = true;
    w->committed_by[committer] = *place;
    /* A read may see it from now on. */
    w->answer_or_commit = episode_later(w->answer_or_commit, *place);
}

/* Whether the request of a lost entry can still take effect in another way. */
static bool request_survives(const followed_entry *lost)
{
    const followed_request *request = lost->request;
    if (!request)
        return false;
    const request_record *record = request->record;
    if (request->entries_left && record->kind == TRACE_REQUEST_WRITE)
        return true; /* another attempt has an entry too */
    if (request->is_acknowledged)
        return false; /* its client has no reason to try again */
    if (lost->is.request != record->last_attempt)
        return true; /* the trace has a later attempt */
    /* This was the last of several attempts, and the client still gets a success. */
    return request->is_retried && record->outcome &&
           record->outcome->as->request.status == SIM_STATUS_OK;
}

/* The write is told as LOST, or only its entry as DISCARDED if the request survives. */
static void tell_loss(episode_survey *s, followed_entry *entry, const trace_event *e)
{
    assert(entry->fate != TRACE_FATE_LOST);
    followed_request *request = entry->request;
    size_t *place = latest_place(entry);
    const bool is_acknowledged = request && request->is_acknowledged;
    /* A loss does not join the episode of the append, the commit or the success. */
    if (*place == entry->written || entry->fate == TRACE_FATE_COMMITTED || is_acknowledged ||
        !takes_outcome(s, *place, e))
        *place = add_outcome(s, *place, e);
    entry->fate = TRACE_FATE_LOST;
    entry->lost = *place;
    if (request)
        request->entries_left--;
    const bool survives = request_survives(entry);
    trace_episode *told = episode_at(s, *place);
    told->asked.fate = survives ? TRACE_FATE_DISCARDED : TRACE_FATE_LOST;
    told->asked.was_acknowledged = is_acknowledged && !survives;
}

/* A message or a backup has brought back an entry that no log had.  The episode of its loss
 * remains only if it also tells an answer. */
static void retract_loss(const episode_survey *s, followed_entry *entry)
{
    assert(entry->fate == TRACE_FATE_LOST);
    trace_episode *told = episode_at(s, entry->lost);
    told->is_removed = !told->asked.last.answer;
    told->asked.fate = TRACE_FATE_OPEN;
    entry->fate = entry->was_committed ? TRACE_FATE_COMMITTED : TRACE_FATE_OPEN;
    if (entry->request)
        entry->request->entries_left++;
}

size_t episode_note_copy(episode_survey *s, const trace_event *append, uint32_t item)
{
    followed_entry *entry = entry_of(s->writes, append, item);
    if (!entry)
        return 0;
    if (entry->fate == TRACE_FATE_LOST)
        retract_loss(s, entry);
    entry->copies |= sim_one(append->node_id);
    return entry->written;
}

/* ---- answers ---- */

/* The entry that an answer is about, or NULL.  It is the request's newest, except that a client
 * that has retried may get its answer from an earlier one, which `point` then names. */
static followed_entry *answered_entry(const write_survey *w, const followed_request *request,
                                      sim_entry_id point)
{
    const size_t slot = slots_from(w, point.index);
    if (!request->is_retried || slot == w->slots_n)
        return request->entry;
    for (followed_entry *entry = w->slots[slot].entries; entry; entry = entry->next)
        if (entry->request == request && sim_same_entry(entry->is.entry, point))
            return entry;
    return request->entry;
}

/* Returns the place of the episode that is to tell the answer, which may be a new one. */
static size_t make_room_for_answer(episode_survey *s, followed_request *request,
                                   const trace_event *e)
{
    followed_entry *entry = answered_entry(s->writes, request, e->as->request.point);
    if (entry && entry->is.request != request->attempt &&
        e->as->request.status != SIM_STATUS_OK) {
        /* The refusal of a retry says nothing about an earlier entry, so it stands apart. */
        add_about(s, TRACE_EPISODE_OUTCOME, e, request->record->kind,
                  (trace_episode_request){.request = request->attempt});
        return s->out->n;
    }
    size_t *place = entry ? latest_place(entry) : &request->place;
    if (takes_outcome(s, *place, e))
        return *place;
    *place = add_outcome(s, *place, e);
    if (e->as->request.status == SIM_STATUS_OK)
        name_awaited_reply(s);
    return *place;
}

/* Notes the place of an answer, so that later events keep their order with it. */
static void note_answer(episode_survey *s, size_t place, trace_request_kind kind,
                        const trace_event *e)
{
    write_survey *w = s->writes;
    const sim_id node = e->node_id;
    w->answer_or_commit = episode_later(w->answer_or_commit, place);
    w->answered_by[node] = place;
    if (kind == TRACE_REQUEST_WRITE) {
        s->electors[node].write_answer = place;
        return;
    }
    w->answer_to_non_write = place;
    s->electors[node].snapshot_or_answer =
        episode_later(s->electors[node].snapshot_or_answer, place);
    /* An entry that arrives later must not stand above the read that has missed it. */
    if (kind == TRACE_REQUEST_READ && e->as->request.status == SIM_STATUS_OK)
        s->acted[node] = episode_later(s->acted[node], place);
}

static void tell_answer(episode_survey *s, followed_request *request, const trace_event *e)
{
    const size_t place = make_room_for_answer(s, request, e);
    trace_episode *told = episode_at(s, place);
    told->asked.first.answer = told->asked.last.answer = e;
    told->asked.tries_again = request_is_retried(s->model, e);
    if (!told->asked.last.append)
        told->node = e->node_id;
    /* The reads of named loads are folded, so their order among the writes is not told. */
    if (!told->asked.loads || told->asked.kind != TRACE_REQUEST_READ)
        note_answer(s, place, request->record->kind, e);
}

static void read_response(episode_survey *s, const trace_event *e)
{
    followed_request *request = followed(s, e);
    if (!request || !request->attempt || e != request->record->outcome)
        return; /* only the final answer to a known request is told */
    const sim_status status = e->as->request.status;
    const trace_request_kind kind = request->record->kind;
    request->is_acknowledged = status == SIM_STATUS_OK;
    if (status == SIM_STATUS_OK &&
        (kind == TRACE_REQUEST_TRANSFER || kind == TRACE_REQUEST_SNAPSHOT)) {
        /* The election or the snapshot tells of the success. */
        episode_at(s, request->place)->is_removed = kind == TRACE_REQUEST_SNAPSHOT;
        episode_at(s, request->place)->asked.last.answer = e;
        return;
    }
    if (kind == TRACE_REQUEST_SNAPSHOT)
        s->asked_for_snapshot &= ~sim_one(e->node_id);
    followed_entry *entry = request->entry;
    if (status == SIM_STATUS_FAILED && entry) {
        /* A failure that names the entry tells the client that it is lost. */
        if (entry->fate == TRACE_FATE_OPEN &&
            sim_same_entry(e->as->request.point, entry->is.entry))
            tell_loss(s, entry, e);
        trace_episode *told = episode_at(s, request->place);
        if (told->asked.fate == TRACE_FATE_LOST) { /* the answer adds nothing to that */
            told->asked.first.answer = told->asked.last.answer = e;
            return;
        }
    }
    tell_answer(s, request, e);
}

/* ---- requests ---- */

/* A node that is no member yet gets entries only because of a change of members.  So its copies
 * must not move above that change, which is at this place. */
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
    followed_request *request = followed(s, e);
    assert(request);
    if (request->attempt) {
        trace_episode *episode = episode_if_open(s, request->place);
        if (episode && !episode->asked.last.append) /* the client goes on to another node */
            episode->node = e->node_id;
    } else {
        request->record = request_record_of(s->model, e);
        trace_episode *episode = add_about(s, TRACE_EPISODE_REQUEST, e, request->record->kind,
                                           (trace_episode_request){.request = e});
        if (request->record->kind == TRACE_REQUEST_TRANSFER)
            episode->asked.target = sim_next(trace_request_targets(s->t, e, 0), 0);
        request->place = s->out->n;
        if (request->record->kind == TRACE_REQUEST_CHANGE)
            involve_newcomers(s, request->place, e->node_id);
        if (request->record->kind == TRACE_REQUEST_SNAPSHOT)
            s->asked_for_snapshot |= sim_one(e->node_id);
    }
    request->is_retried = request->attempt != NULL;
    request->attempt = e;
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

/* The entry that leaves a joint configuration belongs to the change that has entered it.
 * Returns the request of the latest committed change, if the configuration is joint and that
 * request has had no success yet; else NULL. */
static followed_request *joint_request_before(const episode_survey *s, uint64_t index)
{
    if (!s->before.members.outgoing)
        return NULL;
    const write_survey *w = s->writes;
    for (size_t i = slots_from(w, index); i--;)
        for (const followed_entry *entry = w->slots[i].entries; entry; entry = entry->next)
            if (entry->kind == TRACE_REQUEST_CHANGE && entry->fate == TRACE_FATE_COMMITTED)
                return entry->request && !entry->request->is_acknowledged ? entry->request
                                                                          : NULL;
    return NULL;
}

/* An entry takes over the episode of its request, unless more has happened since, such as the
 * catch-up of a new member.  Returns its place. */
static size_t tell_entry(episode_survey *s, const followed_entry *entry)
{
    const trace_event *e = entry->is.append;
    const followed_request *request = entry->request;
    const size_t earlier = request ? request->place : 0;
    trace_episode *told = episode_at(s, earlier);
    const bool only_asks =
        episode_if_open(s, earlier) && !told->asked.last.append && !told->asked.last.answer;
    if (only_asks && earlier == s->out->n) {
        told->node = e->node_id;
        told->asked.first = told->asked.last = entry->is;
        return earlier;
    }
    const bool is_write = entry->kind == TRACE_REQUEST_WRITE;
    if (only_asks && is_write) /* it is told at its append instead */
        told->is_removed = true;
    told = add_about(s, TRACE_EPISODE_REQUEST, e, entry->kind, entry->is);
    told->follows = earlier;
    told->asked.is_retried = is_write && request && request->entry && request->is_retried;
    return s->out->n;
}

/* Begins to follow an item of a leader's append.  `request` has asked for it, or is NULL. */
static void read_new_entry(episode_survey *s, const trace_event *e, uint32_t item,
                           followed_request *request)
{
    write_survey *w = s->writes;
    const sim_entry *content = &e->as->append.entries[item];
    const bool is_change = content->kind == SIM_ENTRY_CONFIG;
    trace_episode_request is = {
        .append = e, .item = item, .entry = {e->as->append.index + item, content->term}};
    bool leaves_joint = false;
    if (is_change && !request) {
        if (!changes_members(s, &is))
            return;
        request = joint_request_before(s, is.entry.index);
        leaves_joint = request != NULL;
    }
    is.request = request ? request->attempt : NULL;

    const size_t slot = slots_from(w, is.entry.index);
    followed_entry *entry = sim_arena_take(&w->arena, sizeof *entry);
    *entry = (followed_entry){.is = is,
                              .request = request,
                              .kind = is_change ? TRACE_REQUEST_CHANGE : TRACE_REQUEST_WRITE,
                              .next = w->slots[slot].entries};
    w->slots[slot].entries = entry;
    w->slots_used = (size_t)sim_max(w->slots_used, slot + 1);

    const size_t place = tell_entry(s, entry);
    entry->written = entry->told = place;
    s->acted[e->node_id] = place;
    episode_at(s, place)->asked.leaves_joint = leaves_joint;
    if (is_change)
        involve_newcomers(s, place, e->node_id);
    if (!request)
        return;
    if (request->entry) /* see latest_place() */
        request->entry->told = request->place;
    request->place = place;
    request->entry = entry;
    request->entries_left++;
}

/* Finds the new entries in a leader's append.  episode_copies.c reads the other appends. */
static void read_append(episode_survey *s, const trace_event *e)
{
    const bool is_preset = !e->cause && !trace_is_recording(s->t);
    if (is_preset || episode_node(s, e->node_id)->role_id != SIM_LEADER)
        return;
    const request_entry *next_asked = request_entries_in(s->model, e);
    for (uint32_t i = 0; i < e->as->append.n; i++) {
        followed_request *request = NULL;
        if (next_asked && next_asked->id.index == e->as->append.index + i) {
            request = followed(s, next_asked->attempt);
            next_asked = next_asked->in_batch;
        }
        /* After a loss of all disks, a new entry may equal an old one. */
        const followed_entry *known = entry_of(s->writes, e, i);
        const bool is_new = !known || known->fate == TRACE_FATE_LOST;
        if (is_new && episode_is_news(&e->as->append.entries[i]))
            read_new_entry(s, e, i, request);
    }
}

/* ---- commits and losses ---- */

static bool has_in_log(const episode_survey *s, sim_id id, const followed_entry *entry)
{
    uint64_t term;
    const char *text;
    return trace_model_entry(s->model, id - 1U, entry->is.entry.index, &term, &text) &&
           term == entry->is.entry.term &&
           strcmp(text, entry->is.append->as->append.texts[entry->is.item]) == 0;
}

/* Whether some node has the entry, or may have it in its snapshot or in a log that is unknown.
 */
static bool is_anywhere(const episode_survey *s, const followed_entry *entry)
{
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(s->t->header.nodes_n), id));) {
        const trace_node *node = episode_node(s, id);
        const bool may_be_in_snapshot = entry->is.entry.index <= node->snapshot.index &&
                                        (entry->fate == TRACE_FATE_COMMITTED ||
                                         entry->is.entry.index > s->writes->committed);
        if (may_be_in_snapshot || node->unknown & SIM_STATE_LAST || has_in_log(s, id, entry))
            return true;
    }
    return false;
}

/* The node that has committed the entry, of which event e is the first sign.  A library can
 * send a commit index before it reports it, so that event may be a follower's. */
static sim_id committer_of(const episode_survey *s, const followed_entry *entry,
                           const trace_event *e)
{
    const trace_event *call =
        trace_model_heard(s->model, e->node_id, 0, TRACE_REQUESTS(TRACE_RPC_APPEND));
    if (!call || trace_node_leads(episode_node(s, e->node_id)))
        return e->node_id;
    const trace_envelope *heard = trace_envelope_of(call);
    const bool is_from_sender = trace_fields_of(heard).commit >= entry->is.entry.index &&
                                has_in_log(s, heard->head.from, entry);
    return is_from_sender ? heard->head.from : e->node_id;
}

static void read_commit(episode_survey *s, const trace_event *e)
{
    write_survey *w = s->writes;
    const uint64_t commit = episode_node(s, e->node_id)->commit;
    for (size_t i = slots_from(w, s->before.commit + 1);
         i < w->slots_used && w->slots[i].index <= commit; i++) {
        followed_entry *entry = w->slots[i].entries;
        /* A node that has restarted commits its whole log again. */
        if (entry && !entry->next && entry->fate == TRACE_FATE_COMMITTED)
            continue;
        while (entry && !has_in_log(s, e->node_id, entry))
            entry = entry->next;
        if (!entry)
            continue;
        if (entry->fate == TRACE_FATE_LOST)
            retract_loss(s, entry);
        if (entry->fate == TRACE_FATE_OPEN)
            tell_commit(s, entry, e, committer_of(s, entry, e));
    }
    w->committed = sim_max(w->committed, commit);
}

/* The node that has written a retry skips it if its session has had that request (thesis 6.3).
 */
static void read_repetition(const episode_survey *s, const trace_event *apply)
{
    const write_survey *w = s->writes;
    const size_t slot = slots_from(w, apply->as->apply.to);
    if (slot == w->slots_n)
        return;
    for (followed_entry *entry = w->slots[slot].entries; entry; entry = entry->next)
        if (entry->fate == TRACE_FATE_COMMITTED &&
            entry->is.entry.index == apply->as->apply.to &&
            entry->is.append->node_id == apply->node_id)
            episode_at(s, *latest_place(entry))->asked.is_repetition = true;
}

static int by_writing(const void *a, const void *b)
{
    const size_t one = (*(followed_entry *const *)a)->written;
    const size_t other = (*(followed_entry *const *)b)->written;
    return (one > other) - (one < other);
}

/* Tells of the entries after an index that are no longer alive.  They come in the order in
 * which they were written, so that those of one leader stand together. */
static void tell_losses(episode_survey *s, const trace_event *e, uint64_t kept,
                        bool (*is_alive)(const episode_survey *, const followed_entry *))
{
    const write_survey *w = s->writes;
    followed_entry **lost = NULL;
    size_t n = 0;
    size_t capacity = 0;
    for (size_t i = slots_from(w, kept + 1); i < w->slots_used; i++) {
        for (followed_entry *entry = w->slots[i].entries; entry; entry = entry->next) {
            if (entry->fate == TRACE_FATE_LOST || is_alive(s, entry))
                continue;
            lost = (followed_entry **)sim_grow((void *)lost, &capacity, n + 1,
                                               sizeof(followed_entry *));
            lost[n++] = entry;
        }
    }
    if (n)
        qsort((void *)lost, n, sizeof(followed_entry *), by_writing);
    for (size_t i = 0; i < n; i++)
        tell_loss(s, lost[i], e);
    free((void *)lost);
}

/* At a LOSS event, the cluster gives up its committed entries after an index.  They are not
 * followed any further, because new writes may get their indexes and terms.  The episode of
 * that event tells of them, so they get no outcome of their own. */
static void give_up_entries(episode_survey *s, const trace_event *loss)
{
    write_survey *w = s->writes;
    const uint64_t kept = loss->as->loss.kept;
    for (size_t i = slots_from(w, kept + 1); i < w->slots_used; i++) {
        for (followed_entry **link = &w->slots[i].entries; *link;) {
            (*link)->was_committed = false;
            if ((*link)->fate == TRACE_FATE_COMMITTED)
                *link = (*link)->next;
            else
                link = &(*link)->next;
        }
    }
    w->committed = sim_min(w->committed, kept);
}

/* Whether what this node has committed leaves no room for the entry. */
static bool excludes(const episode_survey *s, sim_id id, const followed_entry *entry)
{
    const trace_node *node = episode_node(s, id);
    const sim_entry_id own = entry->is.entry;
    /* It has committed an entry of a later term at this index or before it. */
    const uint64_t index = sim_min(node->commit, own.index);
    uint64_t term = index == node->snapshot.index ? node->snapshot.term : 0;
    trace_model_entry(s->model, id - 1U, index, &term, NULL);
    if (term > own.term)
        return true;
    /* Its snapshot covers the index, but no node has committed this entry there. */
    return entry->fate == TRACE_FATE_OPEN && !s->t->foreign &&
           own.index <= node->snapshot.index && own.index <= s->writes->committed;
}

static bool can_be_committed(const episode_survey *s, const followed_entry *entry)
{
    const sim_set all = sim_first_nodes(s->t->header.nodes_n);
    const sim_id leader = trace_model_leader(s->model, all);
    const bool leader_has_it = leader && has_in_log(s, leader, entry);
    for (sim_id id = 0; (id = sim_next(all, id));) {
        /* A leader that violates Leader Completeness can still commit what a node excludes. */
        const bool is_overruled =
            leader_has_it && episode_node(s, leader)->term >= episode_node(s, id)->term;
        if (excludes(s, id, entry) && !is_overruled)
            return false;
    }
    return true;
}

/* If the event may have taken entries from its node, tells of those that no node has any more.
 */
static void read_removal(episode_survey *s, const trace_event *e, sim_entry_id removed)
{
    uint64_t kept; /* only the entries after this index are looked for */
    if (removed.index)
        kept = removed.index - 1;
    else if (e->kind == SIM_EVENT_RESTART)
        kept = sim_min(episode_node(s, e->node_id)->last.index, s->before.last.index);
    else if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_INSTALLED)
        kept = s->before.applied; /* `commit` may have risen already */
    else if (e->kind == SIM_EVENT_CRASH)
        kept = sim_min(s->before.commit, s->before.durable);
    else
        return;
    tell_losses(s, e, kept, is_anywhere);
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
    else if (e->kind == SIM_EVENT_APPLY && s->story && e->as->apply.session &&
             !e->as->apply.took)
        read_repetition(s, e);
    if (e->delta->changed & SIM_STATE_COMMIT)
        read_commit(s, e);
    read_removal(s, e, removed);
}

/* Makes one slot for each index that the trace appends at, in ascending order. */
static void make_slots(const trace *t, write_survey *w)
{
    size_t n = 0;
    size_t capacity = 0;
    for (uint64_t i = 0; i < t->events_n; i++) {
        const trace_event *e = &t->events[i];
        if (e->kind != SIM_EVENT_APPEND)
            continue;
        for (uint32_t k = 0; k < e->as->append.n; k++)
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
        tell_losses(s, &t->events[t->events_n - 1], 0, can_be_committed);
    episode_leave_to_outages(s, w->requests);
    free(w->requests);
    free(w->slots);
    sim_arena_free(&w->arena);
    free(w);
    s->writes = NULL;
}
