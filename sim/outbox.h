/* outbox.h - the list of what shall be done, for an engine whose library calls back.
 *
 * The engine begins the list when it is called and adds to it while the library runs; at the
 * end it says how the library looks now, and what has changed is derived from that:
 *
 *     sim_outbox_begin(&s->out);
 *     raft_receive(s->raft, m);          calls sim_outbox_save(), _append(), _send(), _timer()
 *     sim_outbox_end(&s->out, role, leader, commit);
 *
 * Then `outbox` returns sim_outbox_todo(&s->out), `reports` returns sim_outbox_reports(), and
 * `inspect` copies s->out.view.
 *
 * These names are reserved, so no field of a message type can have them: after, at_us, call,
 * cause, do, forged, from, id, kind, line, node, now, raw, section, seq, state, term, to, type.
 *
 * All of it is inline, for C and C++: a plug-in includes it and is linked to nothing. */
#ifndef SIM_OUTBOX_H
#define SIM_OUTBOX_H
#include "sim/engine.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

typedef struct sim_outbox {
    const sim_engine_config *config; /* a copy that lives as long as the engine */
    sim_view view;                   /* the server as the last call left it */
    uint64_t term, last;             /* before this call: its term, and the end of its log */
    uint32_t placed;                 /* so many actions precede the last sim_outbox_end() */
    /* Who counts from now on, by the entry at that index, for sim_outbox_end() to report; NULL:
     * nothing has changed. */
    const sim_membership *members;
    uint64_t members_index;
    const char *stands; /* why it stands for election, if anybody knows */
    sim_actions todo;
    sim_action *actions;
    sim_entry *entries; /* of all APPENDs of the call */
    uint32_t actions_capacity, entries_capacity, entries_n;
    /* Its messages wait for term and vote alone, not for the log: a leader writes while others
     * do (thesis 10.2.1).  Then the engine has writes_state_alone, and says
     * sim_outbox_written(). */
    bool in_parallel;
    uint64_t writes, saved,
        durable; /* so many writes, the last of term and vote, so many done */
    sim_library_report *reports;
    uint32_t reports_capacity, reports_n;
    /* Copies of the texts of the call's first failed assertion. */
    char assertion[SIM_LIBRARY_NAME_BYTES + 2], detail[1024];
    uint64_t told_commit; /* to the last sim_outbox_end() since the start */
    sim_storage_errors errors; /* as storage_errors() gave them, less those that have come */
} sim_outbox;

static inline void *sim_outbox_grow(void *at, uint32_t *capacity, uint32_t wanted, size_t size)
{
    if (wanted <= *capacity)
        return at;
    *capacity = wanted + *capacity + 16;
    at = realloc(at, *capacity * size);
    if (!at)
        abort();
    return at;
}

static inline sim_action *sim_outbox_add(sim_outbox *o, sim_action_kind kind)
{
    o->actions = (sim_action *)sim_outbox_grow(o->actions, &o->actions_capacity, o->todo.n + 1,
                                               sizeof *o->actions);
    sim_action *a = &o->actions[o->todo.n++];
    memset(a, 0, sizeof *a);
    a->kind = kind;
    if (kind == SIM_DO_HARD_STATE || kind == SIM_DO_TRUNCATE || kind == SIM_DO_APPEND ||
        kind == SIM_DO_SNAPSHOT_INSTALL || kind == SIM_DO_COMPACT)
        o->todo.writes = o->todo.n;
    return a;
}

static inline void sim_outbox_begin(sim_outbox *o)
{
    o->writes += o->todo.writes > 0; /* all of a call are one */
    memset(&o->todo, 0, sizeof o->todo);
    o->entries_n = o->reports_n = 0;
    o->assertion[0] = '\0';
    o->term = o->view.term;
    o->last = o->view.last.index;
    o->placed = 0;
}

/* A server boots with what its disk kept. */
static inline void sim_outbox_start(sim_outbox *o, const sim_engine_config *config,
                                    const sim_durable *disk)
{
    const sim_membership *m =
        disk->snapshot.last.index ? &disk->snapshot.membership : &config->first;
    sim_view *v = &o->view;
    sim_outbox_begin(o);
    o->config = config;
    o->told_commit = 0;
    memset(v, 0, sizeof *v);
    v->term = disk->term;
    v->vote = disk->vote;
    v->snapshot = v->last = disk->snapshot.last;
    v->commit = v->snapshot.index;
    v->first = v->snapshot.index + 1;
    if (disk->n) {
        v->last.index += disk->n;
        v->last.term = disk->entries[disk->n - 1].term;
    }
    o->term = v->term;
    o->last = v->last.index;
    v->voters = m->voters;
    v->outgoing = m->outgoing;
    v->learners = m->learners;
    v->role = m->learners & sim_one(config->id) ? SIM_LEARNER : SIM_FOLLOWER;
}

/* persisted() was called. */
static inline void sim_outbox_written(sim_outbox *o)
{
    o->durable++;
}

static inline void sim_outbox_free(sim_outbox *o)
{
    free(o->actions);
    free(o->entries);
    free(o->reports);
}

/* ---- entries in packets ------------------------------------------------------------------ */

/* A library that packs its messages itself has the bytes of entries in them, and those must be
 * the same in every run: a sim_entry, which points to its bytes, is not.  So the library gets a
 * number for it.  All servers of a cluster know it, by config.shared. */
typedef struct sim_outbox_entries {
    sim_entry *at;
    uint64_t n, capacity;
} sim_outbox_entries;

static inline uint64_t sim_outbox_number(const sim_outbox *o, const sim_entry *e)
{
    const sim_engine_config *c = o->config;
    sim_outbox_entries *all = (sim_outbox_entries *)*c->shared;
    if (!all)
        *c->shared = all = (sim_outbox_entries *)c->take_lasting(c->arena, sizeof *all);
    if (all->n == all->capacity) {
        all->capacity = 2 * all->capacity + 64;
        sim_entry *more =
            (sim_entry *)c->take_lasting(c->arena, (size_t)all->capacity * sizeof *more);
        if (all->n)
            memcpy(more, all->at, (size_t)all->n * sizeof *more);
        all->at = more;
    }
    all->at[all->n] = *e;
    return all->n++;
}

static inline sim_entry sim_outbox_entry(const sim_outbox *o, uint64_t number)
{
    return ((const sim_outbox_entries *)*o->config->shared)->at[number];
}

/* ---- what a library asks for ----------------------------------------------------------- */

/* Writes term and vote; 0: it voted for nobody. */
static inline void sim_outbox_save(sim_outbox *o, uint64_t term, sim_id vote)
{
    sim_action *a = sim_outbox_add(o, SIM_DO_HARD_STATE);
    a->term = o->view.term = term;
    a->vote = o->view.vote = vote;
    o->saved = o->writes + 1;
}

/* Reports the term that the library has in memory, saved or not.  Call it before
 * sim_outbox_end(). */
static inline void sim_outbox_term(sim_outbox *o, uint64_t term)
{
    /* The view is not read after a call without actions. */
    if (term < o->view.term && !o->todo.n)
        sim_outbox_add(o, SIM_DO_IGNORED);
    o->view.term = term;
}

/* The `n` of a TRUNCATE that only makes way for the APPEND after it. */
#define SIM_OUTBOX_IMPLIED UINT32_MAX

/* Writes entries from index on; what stood there and behind goes.  Entries that the log already
 * has at their places stay, unless the engine declares leaders_ordered_by_node.  If the library
 * really deletes them first, call sim_outbox_truncate().  Without entries, it does nothing. */
static inline void sim_outbox_append(sim_outbox *o, uint64_t index, const sim_entry *entries,
                                     uint32_t n)
{
    if (!n)
        return;
    if (index <= o->view.last.index) {
        sim_action *cut = sim_outbox_add(o, SIM_DO_TRUNCATE);
        cut->index = index;
        cut->n = SIM_OUTBOX_IMPLIED;
    }
    o->entries = (sim_entry *)sim_outbox_grow(o->entries, &o->entries_capacity,
                                              o->entries_n + n, sizeof *entries);
    memcpy(o->entries + o->entries_n, entries, n * sizeof *entries);
    sim_action *a = sim_outbox_add(o, SIM_DO_APPEND);
    a->index = index;
    a->n = n;
    a->offset = o->entries_n; /* the list may move until the end */
    o->entries_n += n;
    o->view.last.index = index + n - 1;
    o->view.last.term = entries[n - 1].term;
}

/* Removes the entries after `last`, and writes none in their place. */
static inline void sim_outbox_truncate(sim_outbox *o, sim_entry_id last)
{
    if (last.index >= o->view.last.index)
        return;
    sim_outbox_add(o, SIM_DO_TRUNCATE)->index = last.index + 1;
    o->view.last = last;
}

/* A message of so many bytes that begins with a sim_message, all else zero; it leaves when what
 * was written so far is durable. */
static inline void *sim_outbox_send(sim_outbox *o, uint8_t type, sim_id to, uint64_t term,
                                    size_t bytes)
{
    assert(o->config && "start() must call sim_outbox_start()");
    sim_message *m = (sim_message *)o->config->take_message(o->config->pool, bytes);
    memset(m, 0, bytes);
    m->type = type;
    m->from = o->config->id;
    m->to = to;
    m->bytes = (uint32_t)bytes;
    m->term = term;
    sim_action *a = sim_outbox_add(o, SIM_DO_SEND);
    a->message = m;
    a->after_writes = !o->in_parallel || o->saved > o->durable;
    return m;
}

/* Starts a timer anew; the simulator picks the time between the two. */
static inline void sim_outbox_timer(sim_outbox *o, sim_timer timer, sim_us min, sim_us max)
{
    sim_action *a = sim_outbox_add(o, SIM_DO_ARM);
    a->timer = (uint8_t)timer;
    a->min = min;
    a->max = max;
}

static inline void sim_outbox_stop_timer(sim_outbox *o, sim_timer timer)
{
    sim_outbox_add(o, SIM_DO_DISARM)->timer = (uint8_t)timer;
}

/* Asks for wake() at this time of the node's clock, in place of the earlier request.
 * SIM_US_MAX cancels it. */
static inline void sim_outbox_wake(sim_outbox *o, sim_us at)
{
    sim_outbox_add(o, SIM_DO_WAKE)->min = at;
}

/* Keeps bytes with the newest write of this call, which is a save, a compact or an install.
 * They must stay valid until the next call.  The engine needs before_start(). */
static inline void sim_outbox_extra(sim_outbox *o, const void *bytes, uint32_t n)
{
    assert(o->todo.writes && o->actions[o->todo.writes - 1].kind != SIM_DO_APPEND);
    o->actions[o->todo.writes - 1].bytes = (const uint8_t *)bytes;
    o->actions[o->todo.writes - 1].n_bytes = n;
}

/* The same after an append, with one extra for each of its entries. */
static inline void sim_outbox_entry_extras(sim_outbox *o, const sim_extra *extras)
{
    assert(o->todo.writes && o->actions[o->todo.writes - 1].kind == SIM_DO_APPEND);
    o->actions[o->todo.writes - 1].extras = extras;
}

/* A proposal has its place in the log. */
static inline void sim_outbox_accept(sim_outbox *o, uint64_t ticket, uint64_t index,
                                     uint64_t term)
{
    sim_action *a = sim_outbox_add(o, SIM_DO_ACCEPT);
    a->ticket = ticket;
    a->point.index = index;
    a->point.term = term;
}

/* Or has none; NULL: because another one leads, or nobody. */
static inline void sim_outbox_refuse(sim_outbox *o, uint64_t ticket, const char *why,
                                     sim_id leader)
{
    sim_action *a = sim_outbox_add(o, SIM_DO_REFUSE);
    a->ticket = ticket;
    a->text = why ? why : leader ? "not_leader" : "no_leader_yet";
    a->leader = leader;
}

/* The read of this ticket may be answered once the entry at index is applied. */
static inline void sim_outbox_ready(sim_outbox *o, uint64_t ticket, uint64_t index)
{
    sim_action *a = sim_outbox_add(o, SIM_DO_READ_READY);
    a->ticket = ticket;
    a->index = index;
}

/* The membership change of this ticket is complete; with ticket 0, the leadership transfer. */
static inline void sim_outbox_done(sim_outbox *o, uint64_t ticket)
{
    sim_outbox_add(o, SIM_DO_DONE)->ticket = ticket;
}

/* With SIM_CAN_ANSWERS: the library tells its caller that this proposal has succeeded.  index is
 * that of its entry, or 0 if the library does not say. */
static inline void sim_outbox_succeeded(sim_outbox *o, uint64_t ticket, uint64_t index)
{
    if (!ticket)
        return; /* no client waits for the substitute no-op */
    sim_action *a = sim_outbox_add(o, SIM_DO_DONE);
    a->ticket = ticket;
    a->index = index;
}

/* Or that it cannot tell.  sim_outbox_refuse() promises that the proposal never takes effect. */
static inline void sim_outbox_unknown(sim_outbox *o, uint64_t ticket)
{
    if (ticket)
        sim_outbox_refuse(o, ticket, SIM_OUTCOME_UNKNOWN, 0);
}

/* Why the call changed nothing. */
static inline void sim_outbox_ignored(sim_outbox *o, const char *why)
{
    sim_outbox_add(o, SIM_DO_IGNORED)->text = o->todo.ignored = why;
}

/* The engine is broken, and the run ends here; the lines behind the first are for the report.
 */
static inline void sim_outbox_failed(sim_outbox *o, const char *text)
{
    sim_outbox_add(o, SIM_DO_FAILED)->text = text;
}

/* ---- storage errors (docs/reference/storage.md) ------------------------------------------ */

static inline bool sim_outbox_take_error(sim_outbox *o, uint32_t *pending, sim_action_kind kind,
                                         const char *what)
{
    if (o->config && o->config->engine && !o->config->engine->storage_errors)
        sim_outbox_failed(o, "the adapter's store asks whether it must fail, but its sim_engine "
                             "has no storage_errors(), so it never does");
    if (!*pending)
        return false;
    --*pending;
    sim_outbox_add(o, kind)->text = what;
    return true;
}

/* Call this first in each function of the store that writes.  True: it must store nothing, and
 * return an error to the library.  `what` names the function for reports, or is NULL. */
static inline bool sim_outbox_write_fails(sim_outbox *o, const char *what)
{
    return sim_outbox_take_error(o, &o->errors.writes, SIM_DO_WRITE_ERROR, what);
}

/* The same for a function that reads entries or a snapshot. */
static inline bool sim_outbox_read_fails(sim_outbox *o, const char *what)
{
    return sim_outbox_take_error(o, &o->errors.reads, SIM_DO_READ_ERROR, what);
}

/* The library gives up after such an error, and must not write or send any more.  The node
 * crashes when this call ends, and the run goes on.  `why` may be NULL. */
static inline void sim_outbox_halt(sim_outbox *o, const char *why)
{
    sim_outbox_add(o, SIM_DO_HALT)->text = why;
}

/* ---- snapshots (thesis 5) ---------------------------------------------------------------- */

/* What snapshot() gave stands for the log up to its last entry. */
static inline void sim_outbox_compact(sim_outbox *o, sim_entry_id last, const sim_membership *m)
{
    sim_action *a = sim_outbox_add(o, SIM_DO_COMPACT);
    a->point = o->view.snapshot = last;
    a->membership = *m;
    o->view.first = last.index + 1;
}

/* One came from another server, whole, and replaces state and log; then the cluster calls
 * installed(). */
static inline void sim_outbox_install(sim_outbox *o, sim_entry_id last, const sim_membership *m,
                                      const void *bytes, uint32_t n)
{
    sim_action *a = sim_outbox_add(o, SIM_DO_SNAPSHOT_CHUNK);
    a->point = last;
    a->bytes = (const uint8_t *)bytes;
    a->total = a->n_bytes = n;
    a = sim_outbox_add(o, SIM_DO_SNAPSHOT_INSTALL);
    a->point = o->view.snapshot = o->view.last = last;
    a->membership = *m;
    o->view.first = last.index + 1;
    o->view.commit = last.index;
}

/* ---- what the library applies and asserts ------------------------------------------------ */

static inline sim_library_report *sim_outbox_report(sim_outbox *o, sim_library_report_kind kind)
{
    o->reports = (sim_library_report *)sim_outbox_grow(o->reports, &o->reports_capacity,
                                                       o->reports_n + 1, sizeof *o->reports);
    sim_library_report *r = &o->reports[o->reports_n++];
    memset(r, 0, sizeof *r);
    r->kind = kind;
    return r;
}

/* The library hands this entry to its state machine.  An entry without a command may be NULL,
 * or be left out.  The engine must declare SIM_CAN_APPLIED. */
static inline void sim_outbox_applied(sim_outbox *o, uint64_t index, const sim_entry *entry)
{
    sim_library_report *r = sim_outbox_report(o, SIM_LIBRARY_APPLIED);
    r->index = index;
    if (!entry || entry->kind == SIM_ENTRY_NOOP || entry->kind == SIM_ENTRY_CONFIG)
        return;
    r->data = SIM_DATA_CLIENTS;
    r->term = entry->term;
    r->checksum = entry->checksum;
}

/* The state machine loads a snapshot up to index, also at a start.  bytes: what snapshot() gave
 * for it, or NULL. */
static inline void sim_outbox_restored(sim_outbox *o, uint64_t index, const void *bytes,
                                       uint32_t n)
{
    sim_library_report *r = sim_outbox_report(o, SIM_LIBRARY_RESTORED);
    r->index = index;
    r->data = bytes ? SIM_DATA_CLIENTS : SIM_DATA_NONE;
    r->checksum = bytes ? o->config->checksum(0, bytes, n) : 0;
}

/* A number that stands for the state after the last sim_outbox_applied() or _restored() of this
 * call.  Equal indexes must have equal digests on all servers. */
static inline void sim_outbox_digest(sim_outbox *o, uint64_t digest)
{
    for (uint32_t i = o->reports_n; i--;) {
        sim_library_report *r = &o->reports[i];
        if (r->kind == SIM_LIBRARY_APPLIED || r->kind == SIM_LIBRARY_RESTORED) {
            r->has_digest = true;
            r->digest = digest;
            return;
        }
    }
}

static inline const char *sim_outbox_copy(char *to, size_t room, const char *text)
{
    const size_t len = strlen(text) < room ? strlen(text) : room - 1;
    to[len] = '\0';
    return (const char *)memcpy(to, text, len);
}

/* An invariant of the library.  Each name is a cause of its own, so what varies belongs in
 * `detail`, which may be NULL.  Both are copied. */
static inline void sim_outbox_always(sim_outbox *o, const char *name, bool holds,
                                     const char *detail)
{
    if (holds || o->assertion[0])
        return;
    sim_library_report *r = sim_outbox_report(o, SIM_LIBRARY_ASSERTION_FAILED);
    r->name = sim_outbox_copy(o->assertion, sizeof o->assertion, name);
    r->detail = detail ? sim_outbox_copy(o->detail, sizeof o->detail, detail) : NULL;
}

/* The library has reached this situation of sim_engine.sometimes.  The name is not copied. */
static inline void sim_outbox_sometimes(sim_outbox *o, const char *name)
{
    sim_outbox_report(o, SIM_LIBRARY_REACHED)->name = name;
}

static inline const sim_library_report *sim_outbox_reports(const sim_outbox *o, uint32_t *n)
{
    *n = o->reports_n;
    return o->reports;
}

/* ---- how it looks now ---------------------------------------------------------------------
 */

static inline sim_action *sim_outbox_insert(sim_outbox *o, uint32_t at, sim_action_kind kind)
{
    sim_outbox_add(o, kind);
    sim_action *a = &o->actions[at];
    memmove(a + 1, a, (o->todo.n - 1 - at) * sizeof *a);
    memset(a, 0, sizeof *a);
    a->kind = kind;
    if (o->todo.writes > at)
        o->todo.writes++;
    return a;
}

/* Where leaders are ordered by node, a vote for a higher one acts like a higher term. */
static inline bool sim_outbox_is_displaced(const sim_outbox *o)
{
    return o->config->engine->leaders_ordered_by_node && o->view.vote > o->config->id;
}

static inline const char *sim_outbox_why(const sim_outbox *o, sim_role role)
{
    if (role == SIM_LEADER)
        return "elected by a majority";
    if (role == SIM_LEARNER)
        return "only receives the log";
    if (role == SIM_CANDIDATE && o->view.role == SIM_PRE_CANDIDATE)
        return "a majority would vote for it";
    if (role != SIM_FOLLOWER)
        return o->stands ? o->stands : "stands for election";
    if (o->view.term > o->term)
        return "heard a higher term";
    if (sim_outbox_is_displaced(o))
        return "heard a higher node of this term";
    /* A leader that resigns may still name itself as the leader. */
    return o->view.leader && o->view.role != SIM_LEADER ? "heard the leader of this term"
                                                        : "gave up";
}

static inline void sim_outbox_put_role(sim_outbox *o, uint32_t at, sim_role role)
{
    sim_action *a = sim_outbox_insert(o, at, SIM_DO_ROLE);
    a->from = (uint8_t)o->view.role;
    a->to = (uint8_t)role;
    a->text = sim_outbox_why(o, role);
    o->todo.role = true;
    o->view.role = role;
}

static inline void sim_outbox_put_members(sim_outbox *o, uint32_t at, const sim_membership *m,
                                          uint64_t index)
{
    static const char *const why[] = {"appended", "durable", "applied"};
    sim_view *v = &o->view;
    sim_action *a = sim_outbox_insert(o, at, SIM_DO_MEMBERSHIP);
    a->membership = *m;
    a->index = v->config_index = index;
    a->text = why[o->config->engine->members_count];
    v->voters = m->voters;
    v->outgoing = m->outgoing;
    v->learners = m->learners;
    o->members = NULL;
}

/* For an engine that knows the place: behind all that was asked for until now. */
static inline void sim_outbox_members(sim_outbox *o, const sim_membership *m, uint64_t index)
{
    const sim_view *v = &o->view;
    if (m->voters != v->voters || m->outgoing != v->outgoing || m->learners != v->learners)
        sim_outbox_put_members(o, o->todo.n, m, index);
}

/* The `n` of a ROLE, COMMIT or MEMBERSHIP whose place the engine does not know.  It happened
 * somewhere between the action at `offset` and its own position, and the simulator finds a
 * place at which it can be true. */
#define SIM_OUTBOX_UNPLACED UINT32_MAX

/* Reports what has changed since the call began, or since the last sim_outbox_end() in it. */
static inline void sim_outbox_end(sim_outbox *o, sim_role role, sim_id leader, uint64_t commit)
{
    const uint32_t first = o->todo.n;
    o->view.leader = leader;
    if (role != o->view.role)
        sim_outbox_put_role(o, o->todo.n, role);
    if (o->members)
        sim_outbox_put_members(o, o->todo.n, o->members, o->members_index);
    if (commit > o->view.commit)
        sim_outbox_add(o, SIM_DO_COMMIT)->index = o->view.commit = commit;
    /* A library may lag behind a snapshot's index, but a fall of its own must be seen. */
    if (commit < o->told_commit)
        o->view.commit = commit;
    o->told_commit = commit;
    for (uint32_t i = first; i < o->todo.n; i++) {
        o->actions[i].n = SIM_OUTBOX_UNPLACED;
        o->actions[i].offset = o->placed;
    }
    o->placed = o->todo.n;
}

static inline const sim_actions *sim_outbox_todo(sim_outbox *o)
{
    if (o->reports_n && !o->config->engine->reports) { /* they would be lost unnoticed */
        o->reports_n = 0;
        sim_outbox_failed(o,
                          "the engine makes reports, but has no function 'reports'\n"
                          "Set sim_engine.reports to one that returns sim_outbox_reports().\n");
    }
    for (uint32_t i = 0; i < o->todo.writes; i++)
        if (o->actions[i].kind == SIM_DO_APPEND)
            o->actions[i].entries = o->entries + o->actions[i].offset;
    o->todo.at = o->actions;
    return &o->todo;
}

#endif
