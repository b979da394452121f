/* adapter.c - hosts the Raft of the template `c` on the files of store.c.
 *
 * Link it with -Wl,--wrap=fsync,--wrap=fdatasync, so that the store's syncs come here. */
#include "sim/own_files.h"
#include "tests/engines/own_files/store.h"

typedef struct message {
    sim_message head;
    sim_entry_id point;
    uint64_t index;
    bool yes;
    uint32_t n, bytes;
    sim_entry entries[]; /* or the bytes of a snapshot */
} message;

#define VALUE(name, kind, member) {name, SIM_VALUE_##kind, false, offsetof(message, member), 0}
static const sim_message_value vote[] = {VALUE("last", POINT, point), {0}},
                               voted[] = {VALUE("granted", YESNO, yes), {0}},
                               append[] = {VALUE("prev", POINT, point),
                                           VALUE("commit", NUMBER, index),
                                           {"entries", SIM_VALUE_ENTRIES, false,
                                            offsetof(message, n), offsetof(message, point)},
                                           {0}},
                               appended[] = {VALUE("ok", YESNO, yes),
                                             VALUE("match", NUMBER, index),
                                             {0}},
                               snapshot[] = {VALUE("last", POINT, point),
                                             VALUE("bytes", BYTES, bytes),
                                             {0}};
static const sim_message_type types[] = {
    [RAFT_VOTE] = {"RequestVote", vote, sizeof(message)},
    [RAFT_VOTED] = {"RequestVoteReply", voted, sizeof(message)},
    [RAFT_APPEND] = {"AppendEntries", append, sizeof(message)},
    [RAFT_APPENDED] = {"AppendEntriesReply", appended, sizeof(message)},
    [RAFT_SNAPSHOT] = {"InstallSnapshot", snapshot, sizeof(message)},
};

typedef struct server {
    sim_engine_config config;
    sim_outbox out;
    sim_files files;
    const char *folder;
    raft *raft;
    store store;
    bool has_opened;
    sim_entry *entries; /* on their way to the cluster */
    uint32_t capacity;
    /* Of the last message.  They are kept here, because a failed sync leaves its call. */
    uint64_t *received_numbers;
    raft_entry *received_entries;
} server;

/* ---- syncs ------------------------------------------------------------------------------- */

static server *called;

int __wrap_fsync(int fd);
int __wrap_fdatasync(int fd);

int __wrap_fsync(int fd)
{
    return sim_files_sync(&called->files, fd);
}

int __wrap_fdatasync(int fd)
{
    return sim_files_sync(&called->files, fd);
}

/* ---- what the library asks for ----------------------------------------------------------- */

/* After a storage error, this stops only the node. */
static void must(bool is_stored)
{
    if (!is_stored)
        abort();
}

static const sim_entry *to_cluster(server *s, const raft_entry *entries, uint64_t n)
{
    s->entries = sim_outbox_grow(s->entries, &s->capacity, (uint32_t)n + 1, sizeof *s->entries);
    for (uint64_t i = 0; i < n; i++)
        s->entries[i] = sim_files_entry(&s->files, entries[i].term, entries[i].data,
                                        entries[i].data ? entries[i].bytes : 0);
    return s->entries;
}

static void save(void *self, uint64_t term, int candidate)
{
    must(store_save(&((server *)self)->store, term, candidate));
}

static void append_entries(void *self, uint64_t index, const raft_entry *entries, uint32_t n)
{
    must(store_append(&((server *)self)->store, index, entries, n));
}

static void install(void *self, const raft_snapshot *given)
{
    must(store_replace(&((server *)self)->store, given, NULL, 0));
}

static void send(void *self, const raft_message *m)
{
    server *s = self;
    message *out = sim_outbox_send(&s->out, (uint8_t)m->type, (sim_id)m->to, m->term,
                                   sizeof *out + m->n * sizeof(sim_entry) + m->snapshot.bytes);
    out->point = (sim_entry_id){m->index, m->index_term};
    out->index = m->type == RAFT_APPEND ? m->commit : m->index;
    out->yes = m->yes;
    out->n = m->n;
    memcpy(out->entries, to_cluster(s, m->entries, m->n), m->n * sizeof(sim_entry));
    if (m->type == RAFT_SNAPSHOT) {
        out->point = (sim_entry_id){m->snapshot.index, m->snapshot.term};
        out->bytes = (uint32_t)m->snapshot.bytes;
        memcpy(out->entries, m->snapshot.data, out->bytes);
    }
}

static void wait_for_leader(void *self)
{
    server *s = self;
    sim_outbox_timer(&s->out, SIM_TIMER_ELECTION, s->config.election_min,
                     s->config.election_max);
}

static void apply(void *self, uint64_t index, const raft_entry *entry)
{
    server *s = self;
    sim_outbox_applied(&s->out, index, to_cluster(s, entry, 1));
}

static void restore(void *self, const raft_snapshot *given)
{
    sim_outbox_restored(&((server *)self)->out, given->index, given->data,
                        (uint32_t)given->bytes);
}

/* ---- what the cluster calls -------------------------------------------------------------- */

static server *begin(void *self)
{
    called = self;
    sim_outbox_begin(&called->out);
    return called;
}

static void show(server *s)
{
    const raft *r = s->raft;
    const raft_snapshot *kept = &r->snapshot;
    const uint64_t n = r->last - kept->index;
    const sim_durable has = {
        .term = r->term,
        .vote = (sim_id)r->vote,
        .snapshot = {.last = {kept->index, kept->term}, .bytes = kept->data, .n = kept->bytes},
        .entries = to_cluster(s, n ? r->log + kept->index + 1 : NULL, n),
        .n = n};
    sim_files_show(&s->files, &has);
}

static void end(server *s)
{
    static const sim_role roles[] = {SIM_FOLLOWER, SIM_CANDIDATE, SIM_LEADER};
    raft *r = s->raft;
    must(store_idle(&s->store));
    raft_written(r, r->last, r->last ? r->log[r->last].term : 0);
    if (r->role == RAFT_LEADER && s->out.view.role != SIM_LEADER) {
        sim_outbox_stop_timer(&s->out, SIM_TIMER_ELECTION);
        sim_outbox_timer(&s->out, SIM_TIMER_HEARTBEAT, s->config.heartbeat,
                         s->config.heartbeat);
    }
    show(s);
    sim_outbox_end(&s->out, roles[r->role], (sim_id)r->leader, r->commit);
}

static void *create(const sim_engine_config *config)
{
    static const raft_io io = {save,    append_entries, send,   wait_for_leader,
                               install, apply,          restore};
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
    if (s->has_opened)
        store_close(&s->store);
    raft_free(s->raft);
    sim_files_end(&s->files);
    sim_outbox_free(&s->out);
    free(s->entries);
    free(s->received_numbers);
    free(s->received_entries);
    free(s);
}

static void before_start(void *self, const sim_start_details *details)
{
    server *s = self;
    s->folder = sim_files_start(&s->files, &s->out, details);
}

static void start(void *self, sim_us now, const sim_durable *empty)
{
    server *s = called = self;
    (void)now;
    sim_outbox_start(&s->out, &s->config, empty);
    s->has_opened = true;
    must(store_open(&s->store, s->folder, s->raft));
    end(s);
}

static void receive(void *self, sim_us now, const sim_message *head)
{
    server *s = begin(self);
    const message *m = (const message *)head;
    free(s->received_numbers);
    free(s->received_entries);
    uint64_t *numbers = s->received_numbers = calloc(m->n + 1, sizeof *numbers);
    raft_entry *entries = s->received_entries = calloc(m->n + 1, sizeof *entries);
    (void)now;
    for (uint32_t i = 0; i < m->n; i++) {
        numbers[i] = sim_outbox_number(&s->out, &m->entries[i]);
        entries[i] = (raft_entry){m->entries[i].term, &numbers[i], sizeof *numbers};
    }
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
                        .entries = entries,
                        .n = m->n,
                        .snapshot = {m->point.index, m->point.term, m->entries, m->bytes}});
    end(s);
}

static void timer(void *self, sim_us now, sim_timer which)
{
    server *s = begin(self);
    (void)now;
    (which == SIM_TIMER_ELECTION ? raft_elect : raft_heartbeat)(s->raft);
    if (which == SIM_TIMER_HEARTBEAT && s->raft->role == RAFT_LEADER)
        sim_outbox_timer(&s->out, which, s->config.heartbeat, s->config.heartbeat);
    end(s);
}

static void propose(void *self, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    server *s = begin(self);
    const uint64_t number = sim_outbox_number(&s->out, entry);
    const uint64_t index = raft_propose(s->raft, &number, sizeof number);
    (void)now;
    if (index)
        sim_outbox_accept(&s->out, ticket, index, s->raft->term);
    else
        sim_outbox_refuse(&s->out, ticket, NULL, (sim_id)s->raft->leader);
    end(s);
}

static void take_snapshot(void *self, sim_us now, uint64_t index, const uint8_t *bytes,
                          uint64_t n)
{
    server *s = begin(self);
    raft *r = s->raft;
    (void)now;
    if (index != r->applied || index <= r->snapshot.index)
        return;
    raft_compact(r, bytes, n);
    must(store_replace(&s->store, &r->snapshot, r->log + index + 1, r->last - index));
    sim_outbox_compact(&s->out, (sim_entry_id){index, r->snapshot.term}, &s->config.first);
    end(s);
}

/* The library waits for neither of these. */
static void persisted(void *self, sim_us now, sim_entry_id up_to)
{
    (void)now, (void)up_to;
    begin(self);
}

static void installed(void *self, sim_us now, sim_entry_id last, const uint8_t *bytes,
                      uint64_t n)
{
    (void)now, (void)last, (void)bytes, (void)n;
    begin(self);
}

static void storage_errors(void *self, sim_storage_errors pending)
{
    ((server *)self)->out.errors = pending;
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

const sim_engine wavetank_engine = {
    .name = "own_files",
    .version = "0.1",
    .types = types,
    .type_count = sizeof types / sizeof *types,
    .lacks = SIM_LACKS_PRE_VOTE | SIM_LACKS_CHECK_QUORUM | SIM_LACKS_FORGED | SIM_LACKS_GUARD |
             SIM_LACKS_LIMITS,
    .can = SIM_CAN_OWN_FILES | SIM_CAN_SYNCS | SIM_CAN_APPLIED,
    .create = create,
    .free = destroy,
    .before_start = before_start,
    .start = start,
    .receive = receive,
    .timer = timer,
    .persisted = persisted,
    .propose = propose,
    .snapshot = take_snapshot,
    .installed = installed,
    .storage_errors = storage_errors,
    .reports = reports,
    .outbox = outbox,
    .inspect = inspect,
};
/* NOLINTNEXTLINE(bugprone-implicit-widening-of-multiplication-result) */
const uint32_t wavetank_engine_version = SIM_ENGINE_VERSION;
