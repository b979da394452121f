/* raft.c - see raft.h. */
#include "raft.h"

#include <stdlib.h>
#include <string.h>

/* ---- the log ------------------------------------------------------------------------- */

static void put(raft *r, uint64_t index, const raft_entry *e)
{
    while (r->last >= index)
        free((void *)r->log[r->last--].data);
    if (index >= r->capacity)
        r->log = realloc(r->log, (r->capacity = 2 * index + 16) * sizeof *r->log);
    r->log[index] = *e;
    if (e->data)
        r->log[index].data = memcpy(malloc(e->bytes + 1), e->data, e->bytes);
    r->last = index;
}

static void append(raft *r, uint64_t index, const raft_entry *entries, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++)
        put(r, index + i, &entries[i]);
    if (r->durable >= index)
        r->durable = index - 1;
    r->io->append(r->program, index, &r->log[index], n);
}

static uint64_t term_at(const raft *r, uint64_t index)
{
    return index ? r->log[index].term : 0;
}

/* ---- snapshots and the state machine ------------------------------------------------------
 */

/* If the log does not reach the snapshot, it gets empty entries up to there. */
static void keep_snapshot(raft *r, const raft_snapshot *s)
{
    for (uint64_t i = 1; i <= s->index; i++) {
        if (i > r->last)
            put(r, i, &(raft_entry){0});
        free((void *)r->log[i].data);
        r->log[i] = (raft_entry){.term = s->term};
    }
    free((void *)r->snapshot.data);
    r->snapshot = *s;
    r->snapshot.data = memcpy(malloc(s->bytes + 1), s->data, s->bytes);
}

static void restore(raft *r, const raft_snapshot *s)
{
    while (r->last)
        free((void *)r->log[r->last--].data);
    keep_snapshot(r, s);
    r->io->restore(r->program, &r->snapshot);
    r->commit = r->applied = s->index;
}

static void apply_committed(raft *r)
{
    while (r->applied < r->commit && r->applied < r->last) {
        r->applied++;
        r->io->apply(r->program, r->applied, &r->log[r->applied]);
    }
}

void raft_compact(raft *r, const void *data, size_t bytes)
{
    keep_snapshot(r, &(raft_snapshot){r->applied, term_at(r, r->applied), data, bytes});
}

/* Entries in the snapshot are committed, so they agree with those of every leader. */
static bool has_entry(const raft *r, uint64_t index, uint64_t term)
{
    return index < r->snapshot.index || (index <= r->last && term_at(r, index) == term);
}

/* ---- what it sends --------------------------------------------------------------------- */

static void send(raft *r, raft_message m)
{
    m.from = r->id;
    m.term = r->term;
    r->io->send(r->program, &m);
}

static void replicate(raft *r, int to)
{
    const uint64_t next = r->next[to];
    if (next <= r->snapshot.index) {
        send(r, (raft_message){.type = RAFT_SNAPSHOT, .to = to, .snapshot = r->snapshot});
        return;
    }
    send(r, (raft_message){.type = RAFT_APPEND,
                           .to = to,
                           .index = next - 1,
                           .index_term = term_at(r, next - 1),
                           .commit = r->commit,
                           .entries = r->log + next,
                           .n = (uint32_t)(r->last + 1 - next)});
}

void raft_heartbeat(raft *r)
{
    for (int i = 0; r->role == RAFT_LEADER && i < r->servers_n; i++)
        if (r->servers[i] != r->id)
            replicate(r, r->servers[i]);
}

/* ---- counting -------------------------------------------------------------------------- */

/* Thesis 3.6.2: only an entry of the own term is committed by counting. */
static void count_copies(raft *r)
{
    r->match[r->id] = r->durable;
    for (uint64_t i = r->last; i > r->commit && r->log[i].term == r->term; i--) {
        int n = 0;
        for (int k = 0; k < r->servers_n; k++)
            n += r->match[r->servers[k]] >= i;
        if (n > r->servers_n / 2)
            r->commit = i;
    }
}

static void count_votes(raft *r)
{
    int n = 0;
    for (int i = 0; i < r->servers_n; i++)
        n += r->votes[r->servers[i]];
    if (r->role != RAFT_CANDIDATE || n <= r->servers_n / 2)
        return;
    r->role = RAFT_LEADER;
    r->leader = r->id;
    memset(r->match, 0, sizeof r->match);
    for (int i = 0; i < r->servers_n; i++)
        r->next[r->servers[i]] = r->last + 1;
    append(r, r->last + 1, &(raft_entry){.term = r->term}, 1);
    raft_heartbeat(r);
}

/* ---- what reaches it -------------------------------------------------------------------- */

static void save(raft *r, uint64_t term, int vote)
{
    r->term = term;
    r->vote = vote;
    r->io->save(r->program, term, vote);
}

void raft_elect(raft *r)
{
    save(r, r->term + 1, r->id);
    r->role = RAFT_CANDIDATE;
    r->leader = 0;
    memset(r->votes, 0, sizeof r->votes);
    r->votes[r->id] = true;
    r->io->wait(r->program);
    for (int i = 0; i < r->servers_n; i++)
        if (r->servers[i] != r->id)
            send(r, (raft_message){.type = RAFT_VOTE,
                                   .to = r->servers[i],
                                   .index = r->last,
                                   .index_term = term_at(r, r->last)});
    count_votes(r);
}

static void on_vote(raft *r, const raft_message *m)
{
    const uint64_t last_term = term_at(r, r->last);
    const bool complete =
        m->index_term > last_term || (m->index_term == last_term && m->index >= r->last);
    const bool yes = m->term == r->term && complete && (!r->vote || r->vote == m->from);
    if (yes && !r->vote)
        save(r, r->term, m->from);
    if (yes)
        r->io->wait(r->program);
    send(r, (raft_message){.type = RAFT_VOTED, .to = m->from, .yes = yes});
}

static void on_append(raft *r, const raft_message *m)
{
    bool yes = m->term == r->term;
    if (yes) {
        r->role = RAFT_FOLLOWER;
        r->leader = m->from;
        r->io->wait(r->program);
        yes = has_entry(r, m->index, m->index_term);
    }
    uint32_t known = 0;
    while (yes && known < m->n && has_entry(r, m->index + 1 + known, m->entries[known].term))
        known++;
    if (yes && known < m->n)
        append(r, m->index + 1 + known, m->entries + known, m->n - known);
    const uint64_t agreed = yes ? m->index + m->n : 0;
    if (r->commit < m->commit && r->commit < agreed)
        r->commit = m->commit < agreed ? m->commit : agreed;
    send(r, (raft_message){.type = RAFT_APPENDED, .to = m->from, .yes = yes, .index = agreed});
}

/* After the snapshot, if it is needed, this is an append without entries. */
static void on_snapshot(raft *r, const raft_message *m)
{
    const raft_snapshot *s = &m->snapshot;
    if (m->term == r->term && !has_entry(r, s->index, s->term)) {
        r->io->install(r->program, s);
        r->durable = 0;
        restore(r, s);
    }
    on_append(r, &(raft_message){.from = m->from,
                                 .term = m->term,
                                 .index = s->index,
                                 .index_term = s->term,
                                 .commit = s->index});
}

static void on_appended(raft *r, const raft_message *m)
{
    if (r->role != RAFT_LEADER || m->term != r->term)
        return;
    if (m->yes && m->index > r->match[m->from])
        r->match[m->from] = m->index;
    if (m->yes) {
        r->next[m->from] = r->match[m->from] + 1;
        count_copies(r);
    } else if (r->next[m->from] > 1) { /* even of what it had: its disk may have lost that */
        r->next[m->from]--;
        replicate(r, m->from);
    }
}

void raft_receive(raft *r, const raft_message *m)
{
    if (m->term > r->term) {
        save(r, m->term, 0);
        if (r->role == RAFT_LEADER)
            r->io->wait(r->program);
        r->role = RAFT_FOLLOWER;
        r->leader = 0;
    }
    switch (m->type) {
    case RAFT_VOTE:
        on_vote(r, m);
        break;
    case RAFT_VOTED:
        if (m->yes && m->term == r->term)
            r->votes[m->from] = true;
        count_votes(r);
        break;
    case RAFT_APPEND:
        on_append(r, m);
        break;
    case RAFT_APPENDED:
        on_appended(r, m);
        break;
    case RAFT_SNAPSHOT:
        on_snapshot(r, m);
        break;
    }
    apply_committed(r);
}

void raft_written(raft *r, uint64_t index, uint64_t term)
{
    if (index <= r->last && term_at(r, index) == term)
        r->durable = index;
    if (r->role == RAFT_LEADER)
        count_copies(r);
    apply_committed(r);
}

uint64_t raft_propose(raft *r, const void *data, size_t bytes)
{
    if (r->role != RAFT_LEADER)
        return 0;
    append(r, r->last + 1, &(raft_entry){r->term, data, bytes}, 1);
    raft_heartbeat(r);
    return r->last;
}

/* ---- life -------------------------------------------------------------------------------- */

raft *raft_new(int id, const int *servers, int n, const raft_io *io, void *program)
{
    raft *r = calloc(1, sizeof *r);
    r->id = id;
    memcpy(r->servers, servers, (size_t)n * sizeof *servers);
    r->servers_n = n;
    r->io = io;
    r->program = program;
    return r;
}

void raft_start(raft *r, uint64_t term, int vote, const raft_snapshot *snapshot,
                const raft_entry *log, uint64_t n)
{
    r->term = term;
    r->vote = vote;
    if (snapshot->index)
        restore(r, snapshot);
    for (uint64_t i = 0; i < n; i++)
        put(r, snapshot->index + i + 1, &log[i]);
    r->durable = r->last;
    r->io->wait(r->program);
}

void raft_free(raft *r)
{
    while (r->last)
        free((void *)r->log[r->last--].data);
    free((void *)r->snapshot.data);
    free(r->log);
    free(r);
}
