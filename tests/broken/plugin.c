/* plugin.c - the library of library.h as a plug-in. */
#include "sim/outbox.h"
#include "tests/broken/library.h"

typedef struct message {
    sim_message head;
    sim_entry_id point;
    uint64_t index;
    bool yes;
    uint32_t n;
    sim_entry entries[];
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
                  {0}};
static const sim_message_type types[] = {
    [RAFT_VOTE] = {"RequestVote", vote, sizeof(message)},
    [RAFT_VOTED] = {"RequestVoteReply", voted, sizeof(message)},
    [RAFT_APPEND] = {"AppendEntries", append, sizeof(message)},
    [RAFT_APPENDED] = {"AppendEntriesReply", appended, sizeof(message)},
};

typedef struct server {
    sim_engine_config config;
    sim_outbox out;
    library library;
    sim_entry *to;
    raft_entry *from;
    uint32_t to_capacity, from_capacity;
} server;

/* The library's data is the cluster's whole entry. */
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

/* ---- what the library asks for ----------------------------------------------------------- */

static void save(void *self, uint64_t term, int candidate)
{
    sim_outbox_save(&((server *)self)->out, term, (sim_id)candidate);
}

static void append_entries(void *self, uint64_t index, const raft_entry *entries, uint32_t n)
{
    sim_outbox_append(&((server *)self)->out, index, to_cluster(self, entries, n), n);
}

static void send_message(void *self, const raft_message *m)
{
    server *s = self;
    message *out = sim_outbox_send(&s->out, (uint8_t)m->type, (sim_id)m->to, m->term,
                                   sizeof *out + m->n * sizeof(sim_entry));
    out->point = (sim_entry_id){m->index, m->index_term};
    out->index = m->type == RAFT_APPEND ? m->commit : m->index;
    out->yes = m->yes;
    out->n = m->n;
    if (m->n)
        memcpy(out->entries, to_cluster(s, m->entries, m->n), m->n * sizeof(sim_entry));
}

static void wait_for_leader(void *self)
{
    server *s = self;
    sim_outbox_timer(&s->out, SIM_TIMER_ELECTION, s->config.election_min,
                     s->config.election_max);
}

static void apply(void *self, uint64_t index, const raft_entry *entry)
{
    sim_outbox_applied(&((server *)self)->out, index, entry->data);
}

static void accept_write(void *self, uint64_t ticket, uint64_t index)
{
    server *s = self;
    sim_outbox_accept(&s->out, ticket, index, s->library.raft->term);
}

static void answer(void *self, uint64_t ticket, library_answer what)
{
    server *s = self;
    if (what == ANSWER_SUCCESS)
        sim_outbox_succeeded(&s->out, ticket, 0);
    else if (what == ANSWER_FAILURE)
        sim_outbox_refuse(&s->out, ticket, NULL, (sim_id)s->library.raft->leader);
    else
        sim_outbox_unknown(&s->out, ticket);
}

static void unsupported(void *self)
{
    sim_outbox_failed(&((server *)self)->out, SIM_UNSUPPORTED "receive a message");
}

static const library_io io = {
    {save, append_entries, send_message, wait_for_leader, .apply = apply},
    accept_write,
    answer,
    unsupported};

/* ---- what the cluster calls -------------------------------------------------------------- */

static void *create(const sim_engine_config *config)
{
    server *s = calloc(1, sizeof *s);
    s->config = *config;
    s->library.io = &io;
    s->library.program = s;
    return s;
}

static void destroy(void *self)
{
    server *s = self;
    if (s->library.raft)
        raft_free(s->library.raft);
    sim_outbox_free(&s->out);
    free(s->to);
    free(s->from);
    free(s);
}

static library *begin(void *self, sim_us now)
{
    (void)now;
    sim_outbox_begin(&((server *)self)->out);
    return &((server *)self)->library;
}

static void end(server *s, bool has_beaten)
{
    static const sim_role roles[] = {SIM_FOLLOWER, SIM_CANDIDATE, SIM_LEADER};
    const raft *r = s->library.raft;
    const bool is_elected = r->role == RAFT_LEADER && s->out.view.role != SIM_LEADER;
    if (is_elected)
        sim_outbox_stop_timer(&s->out, SIM_TIMER_ELECTION);
    if (is_elected || (has_beaten && r->role == RAFT_LEADER))
        sim_outbox_timer(&s->out, SIM_TIMER_HEARTBEAT, s->config.heartbeat,
                         s->config.heartbeat);
    sim_outbox_term(&s->out, r->term);
    sim_outbox_end(&s->out, roles[r->role], (sim_id)r->leader, r->commit);
}

static void start(void *self, sim_us now, const sim_durable *disk)
{
    server *s = self;
    int servers[RAFT_SERVERS_MAX];
    int n = 0;
    (void)now;
    for (sim_id id = 0; (id = sim_next(s->config.first.voters, id));)
        servers[n++] = id;
    sim_outbox_start(&s->out, &s->config, disk);
    library_start(&s->library, s->config.id, servers, n, disk->term, disk->vote,
                  from_cluster(s, disk->entries, (uint32_t)disk->n), disk->n);
    end(s, false);
}

static void receive(void *self, sim_us now, const sim_message *head)
{
    const message *m = (const message *)head;
    library_receive(
        begin(self, now),
        &(raft_message){.type = (raft_message_type)head->type,
                        .from = head->from,
                        .term = head->term,
                        .index = head->type == RAFT_APPENDED ? m->index : m->point.index,
                        .index_term = m->point.term,
                        .commit = m->index,
                        .yes = m->yes,
                        .entries = from_cluster(self, m->entries, m->n),
                        .n = m->n});
    end(self, false);
}

static void timer(void *self, sim_us now, sim_timer which)
{
    library *l = begin(self, now);
    if (which == SIM_TIMER_ELECTION)
        library_elect(l);
    else
        raft_heartbeat(l->raft);
    end(self, which == SIM_TIMER_HEARTBEAT);
}

static void persisted(void *self, sim_us now, sim_entry_id up_to)
{
    library_written(begin(self, now), up_to.index, up_to.term);
    end(self, false);
}

static void propose(void *self, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    library_propose(begin(self, now), ticket, entry, sizeof *entry);
    end(self, false);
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

static sim_claim claim(const sim_message *head)
{
    const message *m = (const message *)head;
    if (head->type == RAFT_VOTED && m->yes)
        return (sim_claim){.kind = SIM_CLAIM_VOTE, .who = head->to};
    if (head->type == RAFT_APPENDED && m->yes)
        return (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = m->index};
    return (sim_claim){.kind = SIM_CLAIM_NONE};
}

const sim_engine wavetank_engine = {
    .name = "broken",
    .version = "1",
    .types = types,
    .type_count = sizeof types / sizeof *types,
    .lacks = SIM_LACKS_PRE_VOTE | SIM_LACKS_CHECK_QUORUM | SIM_LACKS_FORGED | SIM_LACKS_GUARD |
             SIM_LACKS_LIMITS,
    .can = SIM_CAN_APPLIED | SIM_CAN_ANSWERS | SIM_CAN_WATCH_UNKNOWN,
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
    .reports = reports,
};
/* NOLINTNEXTLINE(bugprone-implicit-widening-of-multiplication-result) */
const uint32_t wavetank_engine_version = SIM_ENGINE_VERSION;
