/* my_raft.c - the glue between the library in raft.h and Wavetank: edit it for yours.
 *
 * Each function of the table at the end is one call to one server, which has no clock, no disk
 * and no network but these.  Wavetank carries out what the library asked for meanwhile.
 * sim/engine.h says more, and what else an engine may offer. */
#include "raft.h"
#include "sim/outbox.h"

#include <inttypes.h>
#include <stdio.h>

/* ---- messages: what the cluster shows, compares and delivers ------------------------------
 */

typedef struct message {
    sim_message head; /* its type, term, and who it is from and for */
    sim_entry_id point;
    uint64_t index;
    bool yes;
    uint32_t n, bytes;
    sim_entry entries[]; /* or the bytes of a snapshot */
} message;

static const sim_message_value
    vote[] = {{"last", SIM_VALUE_POINT, false, offsetof(message, point), 0}, {0}},
    voted[] = {{"granted", SIM_VALUE_YESNO, false, offsetof(message, yes), 0}, {0}},
    append[] = {{"prev", SIM_VALUE_POINT, false, offsetof(message, point), 0},
                {"commit", SIM_VALUE_NUMBER, false, offsetof(message, index), 0},
                {"entries", SIM_VALUE_ENTRIES, false, offsetof(message, n),
                 offsetof(message, point)},
                {0}},
    appended[] = {{"ok", SIM_VALUE_YESNO, false, offsetof(message, yes), 0},
                  {"match", SIM_VALUE_NUMBER, false, offsetof(message, index), 0},
                  {0}},
    sent_snapshot[] = {{"last", SIM_VALUE_POINT, false, offsetof(message, point), 0},
                       {"bytes", SIM_VALUE_BYTES, false, offsetof(message, bytes), 0},
                       {0}};
static const sim_message_type types[] = {
    [RAFT_VOTE] = {"RequestVote", vote, sizeof(message)},
    [RAFT_VOTED] = {"RequestVoteReply", voted, sizeof(message)},
    [RAFT_APPEND] = {"AppendEntries", append, sizeof(message)},
    [RAFT_APPENDED] = {"AppendEntriesReply", appended, sizeof(message)},
    [RAFT_SNAPSHOT] = {"InstallSnapshot", sent_snapshot, sizeof(message)},
};

/* What a message promises or carries.  Wavetank holds a server to its votes and
 * acknowledgments, and names the quorums by them. */
static sim_claim claim(const sim_message *head)
{
    const message *m = (const message *)head;
    const uint64_t at = m->point.index;
    if (head->type == RAFT_VOTED && m->yes)
        return (sim_claim){.kind = SIM_CLAIM_VOTE, .who = head->to};
    if (head->type == RAFT_APPENDED && m->yes)
        return (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = m->index};
    if (head->type == RAFT_APPEND && m->n)
        return (sim_claim){.kind = SIM_CLAIM_BRINGS, .first = at + 1, .last = at + m->n};
    if (head->type == RAFT_SNAPSHOT)
        return (sim_claim){.kind = SIM_CLAIM_BRINGS, .first = at, .last = at};
    return (sim_claim){.kind = SIM_CLAIM_NONE};
}

/* ---- a server ------------------------------------------------------------------------------
 */

typedef struct server {
    sim_engine_config config;
    sim_outbox out;
    raft *raft;
    sim_entry *to;    /* entries on their way to the cluster */
    raft_entry *from; /* and from there */
    uint32_t to_capacity, from_capacity;
    uint64_t state;  /* the state machine: a running hash of the commands */
    uint64_t stored; /* the state in the snapshot on the disk */
} server;

/* The library sees bytes: the cluster's whole entry, which it gives back as it is. */
static const sim_entry *to_cluster(server *s, const raft_entry *entries, uint32_t n)
{
    s->to = sim_outbox_grow(s->to, &s->to_capacity, n, sizeof *s->to);
    for (uint32_t i = 0; i < n; i++) {
        s->to[i] = (sim_entry){.kind = SIM_ENTRY_NOOP,
                               .checksum = s->config.checksum(SIM_ENTRY_NOOP, NULL, 0)};
        if (entries[i].data)
            memcpy(&s->to[i], entries[i].data, sizeof *s->to);
        s->to[i].term = entries[i].term;
    }
    return s->to;
}

static const raft_entry *from_cluster(server *s, const sim_entry *entries, uint32_t n)
{
    s->from = sim_outbox_grow(s->from, &s->from_capacity, n, sizeof *s->from);
    for (uint32_t i = 0; i < n; i++) {
        const bool noop = entries[i].kind == SIM_ENTRY_NOOP;
        s->from[i] = (raft_entry){entries[i].term, noop ? NULL : &entries[i], sizeof *entries};
    }
    return s->from;
}

/* The library's snapshots have our own state, and then that of Wavetank's application. */
typedef struct image {
    uint64_t state;
    uint8_t bytes[];
} image;

static raft_snapshot new_snapshot(sim_entry_id last, uint64_t state, const uint8_t *bytes,
                                  uint64_t n)
{
    image *data = malloc(sizeof *data + n);
    data->state = state;
    if (n)
        memcpy(data->bytes, bytes, n);
    return (raft_snapshot){last.index, last.term, data, sizeof *data + n};
}

/* ---- what the library asks for
 * ----------------------------------------------------------------- */

static void save(void *program, uint64_t term, int candidate)
{
    server *s = program;
    sim_outbox_save(&s->out, term, (sim_id)candidate);
}

static void append_entries(void *program, uint64_t index, const raft_entry *entries, uint32_t n)
{
    server *s = program;
    sim_outbox_append(&s->out, index, to_cluster(s, entries, n), n);
}

static void send(void *program, const raft_message *m)
{
    server *s = program;
    message *out = sim_outbox_send(&s->out, (uint8_t)m->type, (sim_id)m->to, m->term,
                                   sizeof *out + m->n * sizeof(sim_entry) + m->snapshot.bytes);
    out->point = (sim_entry_id){m->index, m->index_term};
    out->index = m->type == RAFT_APPEND ? m->commit : m->index;
    out->yes = m->yes;
    out->n = m->n;
    if (m->n)
        memcpy(out->entries, to_cluster(s, m->entries, m->n), m->n * sizeof(sim_entry));
    if (m->type == RAFT_SNAPSHOT) {
        out->point = (sim_entry_id){m->snapshot.index, m->snapshot.term};
        out->bytes = (uint32_t)m->snapshot.bytes;
        memcpy(out->entries, m->snapshot.data, out->bytes);
    }
}

static void wait_for_leader(void *program)
{
    server *s = program;
    sim_outbox_timer(&s->out, SIM_TIMER_ELECTION, s->config.election_min,
                     s->config.election_max);
}

/* Wavetank's disk keeps its application's bytes, and our state as the snapshot's extra. */
static void store_state(server *s, uint64_t state)
{
    s->stored = state;
    sim_outbox_extra(&s->out, &s->stored, sizeof s->stored);
}

static void install(void *program, const raft_snapshot *snapshot)
{
    server *s = program;
    const image *data = snapshot->data;
    sim_outbox_install(&s->out, (sim_entry_id){snapshot->index, snapshot->term},
                       &s->config.first, data->bytes,
                       (uint32_t)(snapshot->bytes - sizeof *data));
    store_state(s, data->state);
}

/* The state machine reports all that it gets, so that Wavetank judges the apply path. */
static void apply(void *program, uint64_t index, const raft_entry *entry)
{
    server *s = program;
    const sim_entry *command = entry->data;
    if (command)
        s->state = s->state * 1000003 + command->checksum;
    sim_outbox_applied(&s->out, index, command);
    sim_outbox_digest(&s->out, s->state);
}

static void restore_state(void *program, const raft_snapshot *snapshot)
{
    server *s = program;
    const image *data = snapshot->data;
    s->state = data->state;
    sim_outbox_restored(&s->out, snapshot->index, data->bytes,
                        (uint32_t)(snapshot->bytes - sizeof *data));
    sim_outbox_digest(&s->out, s->state);
}

static const raft_io io = {save,    append_entries, send,         wait_for_leader,
                           install, apply,          restore_state};

/* ---- what the cluster calls
 * ---------------------------------------------------------------------- */

static void *create(const sim_engine_config *config)
{
    server *s = calloc(1, sizeof *s);
    int servers[RAFT_SERVERS_MAX], n = 0;
    for (sim_id id = 0; (id = sim_next(config->first.voters, id));)
        servers[n++] = id;
    s->config = *config;
    s->raft = raft_new(config->id, servers, n, &io, s);
    return s;
}

static void destroy(void *self)
{
    server *s = self;
    raft_free(s->raft);
    sim_outbox_free(&s->out);
    free(s->to);
    free(s->from);
    free(s);
}

/* Behind every call: how the server looks now. */
static void end(server *s)
{
    static const sim_role roles[] = {SIM_FOLLOWER, SIM_CANDIDATE, SIM_LEADER};
    const sim_role role = roles[s->raft->role];
    if (role == SIM_LEADER && s->out.view.role != SIM_LEADER) {
        sim_outbox_stop_timer(&s->out, SIM_TIMER_ELECTION);
        sim_outbox_timer(&s->out, SIM_TIMER_HEARTBEAT, s->config.heartbeat,
                         s->config.heartbeat);
    }
    sim_outbox_term(&s->out, s->raft->term);
    sim_outbox_end(&s->out, role, (sim_id)s->raft->leader, s->raft->commit);
}

static void before_start(void *self, const sim_start_details *details)
{
    server *s = self;
    if (details->snapshot_extra.n == sizeof s->stored)
        memcpy(&s->stored, details->snapshot_extra.bytes, sizeof s->stored);
}

static void start(void *self, sim_us now, const sim_durable *disk)
{
    server *s = self;
    (void)now;
    sim_outbox_start(&s->out, &s->config, disk);
    const raft_snapshot kept =
        new_snapshot(disk->snapshot.last, s->stored, disk->snapshot.bytes, disk->snapshot.n);
    raft_start(s->raft, disk->term, disk->vote, &kept,
               from_cluster(s, disk->entries, (uint32_t)disk->n), disk->n);
    free((void *)kept.data);
    end(s);
}

static void receive(void *self, sim_us now, const sim_message *head)
{
    server *s = self;
    const message *m = (const message *)head;
    (void)now;
    sim_outbox_begin(&s->out);
    raft_receive(
        s->raft,
        &(raft_message){.type = (raft_message_type)head->type,
                        .from = head->from,
                        .to = head->to,
                        .term = head->term,
                        .index = head->type == RAFT_APPENDED ? m->index : m->point.index,
                        .index_term = m->point.term,
                        .commit = m->index,
                        .yes = m->yes,
                        .entries = from_cluster(s, m->entries, m->n),
                        .n = m->n,
                        .snapshot = {m->point.index, m->point.term, m->entries, m->bytes}});
    end(s);
}

static void timer(void *self, sim_us now, sim_timer which)
{
    server *s = self;
    (void)now;
    sim_outbox_begin(&s->out);
    if (which == SIM_TIMER_ELECTION)
        raft_elect(s->raft);
    else
        raft_heartbeat(s->raft);
    if (which == SIM_TIMER_HEARTBEAT && s->raft->role == RAFT_LEADER)
        sim_outbox_timer(&s->out, which, s->config.heartbeat, s->config.heartbeat);
    end(s);
}

static void persisted(void *self, sim_us now, sim_entry_id up_to)
{
    server *s = self;
    (void)now;
    sim_outbox_begin(&s->out);
    raft_written(s->raft, up_to.index, up_to.term);
    end(s);
}

static void propose(void *self, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    server *s = self;
    (void)now;
    sim_outbox_begin(&s->out);
    const uint64_t index = raft_propose(s->raft, entry, sizeof *entry);
    if (index)
        sim_outbox_accept(&s->out, ticket, index, s->raft->term);
    else
        sim_outbox_refuse(&s->out, ticket, NULL, (sim_id)s->raft->leader);
    end(s);
}

/* Our state machine can only save its present state, so it declines any other index. */
static void take_snapshot(void *self, sim_us now, uint64_t index, const uint8_t *bytes,
                          uint64_t n)
{
    server *s = self;
    (void)now;
    sim_outbox_begin(&s->out);
    if (index != s->raft->applied || index <= s->raft->snapshot.index)
        return;
    const sim_entry_id last = {index, s->raft->log[index].term};
    const raft_snapshot taken = new_snapshot(last, s->state, bytes, n);
    raft_compact(s->raft, taken.data, taken.bytes);
    free((void *)taken.data);
    sim_outbox_compact(&s->out, last, &s->config.first);
    store_state(s, s->state);
    end(s);
}

/* The library waits only for persisted(), which follows. */
static void installed(void *self, sim_us now, sim_entry_id last, const uint8_t *bytes,
                      uint64_t n)
{
    (void)now, (void)last, (void)bytes, (void)n;
    sim_outbox_begin(&((server *)self)->out);
}

static const sim_library_report *reports(void *self, uint32_t *n)
{
    return sim_outbox_reports(&((server *)self)->out, n);
}

static const sim_actions *outbox(void *self)
{
    return sim_outbox_todo(&((server *)self)->out);
}

static void inspect(const void *self, sim_view *out)
{
    *out = ((const server *)self)->out.view;
}

/* Any text, which the debugger shows for `:print n1`. */
static void status(void *self, char *text, size_t capacity)
{
    const server *s = self;
    const raft *r = s->raft;
    size_t len = (size_t)snprintf(text, capacity, "durable=%" PRIu64 "\n", r->durable);
    for (int i = 0; r->role == RAFT_LEADER && i < r->servers_n && len < capacity; i++) {
        const int id = r->servers[i];
        if (id != r->id)
            len += (size_t)snprintf(text + len, capacity - len,
                                    "%s: next=%" PRIu64 " match=%" PRIu64 "\n",
                                    s->config.names[id], r->next[id], r->match[id]);
    }
}

const sim_engine wavetank_engine = {
    .name = "my_raft",
    .version = "0.1",
    .types = types,
    .type_count = sizeof types / sizeof *types,
    /* take away what yours can */
    .lacks = SIM_LACKS_PRE_VOTE | SIM_LACKS_CHECK_QUORUM | SIM_LACKS_FORGED | SIM_LACKS_GUARD |
             SIM_LACKS_LIMITS,
    .create = create,
    .free = destroy,
    .start = start,
    .receive = receive,
    .timer = timer,
    .persisted = persisted,
    .propose = propose,
    .outbox = outbox,
    .inspect = inspect,
    .message_claim = claim,
    .before_start = before_start,
    .snapshot = take_snapshot,
    .installed = installed,
    .can = SIM_CAN_APPLIED,
    .reports = reports,
    .status = status,
};
const uint32_t wavetank_engine_version = SIM_ENGINE_VERSION;
