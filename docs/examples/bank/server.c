/* server.c - a bank on several servers: the core of raft/ in processes that talk by UDP, on
 * real clocks and files (docs/reference/core.md).
 *
 *     server 1 FOLDER 7001 7002 7003      the first of three, at port 7001 of this machine
 *
 * What it must remember stands in FOLDER/n1.journal, and what it does in FOLDER/n1.jsonl, its
 * part of the run's recording.  It runs until it is killed, and goes on when it is started
 * again: there is no other way to stop it, so this one works.
 *
 * A client sends "17 transfer 1 5 20" or "18 total" to any server, and gets "17 ok" or
 * "18 800 after 57 transfers".  After "17 ask 2", or "17 try again", nothing has been done.
 *
 *     bank       the application             datagram     a message for another process
 *     journal    the disk                    recording    what the server tells of itself
 *
 * To try it, run this in the checkout.  The client makes transfers and prints the total balance,
 * which must stay 800.
 *
 *     mkdir -p out/bank
 *     ninja -C build docs/bank-server docs/bank-client
 *     for i in 1 2 3; do build/docs/bank-server $i out/bank 7001 7002 7003 & done
 *     build/docs/bank-client 1000 7001 7002 7003
 *     kill %1 %2 %3
 *     build/wavetank merge out/bank/n?.jsonl
 *     build/wavetank check out/merged.trace.jsonl
 *
 * Left out, and never asked of the core: snapshots, changes of members, sessions of clients. */
#define _DEFAULT_SOURCE
#include "bank.h"
#include "datagram.h"
#include "journal.h"
#include "recording.h"

#include <arpa/inet.h>
#include <err.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

enum { SERVERS_MAX = 9, REQUESTS_MAX = 256, MS = 1000 };

/* Of a client that waits for an answer. */
typedef struct request {
    uint64_t id; /* the core's ticket; 0: nobody waits here */
    bool reads;
    raft_entry_id
        at; /* its entry, or what must be applied for a read; index 0: not known yet */
    struct sockaddr_in client;
    char number[24]; /* the client's own */
} request;

typedef struct server {
    raft_id id;
    raft *core;
    journal disk;
    recording tells;
    int socket;
    struct sockaddr_in address[SERVERS_MAX + 1]; /* by id */
    raft_us due[RAFT_TIMER_COUNT];               /* 0: not armed */
    raft_index applied;
    bank bank;
    request requests[REQUESTS_MAX]; /* by ticket; an old one makes room */
} server;

/* ---- clock and chance ------------------------------------------------------------------- */

static raft_us now(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (raft_us)t.tv_sec * 1000000 + (raft_us)t.tv_nsec / 1000;
}

static uint64_t random_number(void)
{
    uint64_t n;
    if (getentropy(&n, sizeof n) != 0)
        err(1, "getentropy");
    return n;
}

/* A number that no message and no request has had, on any server, in any life: a random one of
 * 52 bits, and from there on the next. */
static uint64_t new_id(void)
{
    static uint64_t last;
    if (!last)
        last = random_number() >> 12;
    return ++last;
}

/* ---- the network ------------------------------------------------------------------------ */

/* A datagram may get lost, like any: Raft does not mind. */
static void send_message(server *s, const raft_msg *m)
{
    static uint8_t bytes[DATAGRAM_MAX];
    const uint64_t id = new_id();
    const size_t n = datagram_pack(m, id, bytes);
    recording_send(&s->tells, m, id); /* first: nobody may receive what nobody has sent */
    (void)sendto(s->socket, bytes, n, 0, (const struct sockaddr *)&s->address[m->to],
                 sizeof s->address[m->to]);
}

/* ---- clients ---------------------------------------------------------------------------- */

static void answer(server *s, request *r, const char *status, const char *text)
{
    char line[sizeof r->number + BANK_TEXT_MAX];
    const int n = snprintf(line, sizeof line, "%s %s", r->number, text);
    recording_response(&s->tells, r->id, status, text, r->reads ? (raft_entry_id){0} : r->at);
    (void)sendto(s->socket, line, (size_t)n, 0, (const struct sockaddr *)&r->client,
                 sizeof r->client);
    r->id = 0;
}

/* NULL: it has made room for a newer one. */
static request *request_of(server *s, uint64_t ticket)
{
    request *r = &s->requests[ticket % REQUESTS_MAX];
    return r->id == ticket ? r : NULL;
}

static void refuse(server *s, uint64_t ticket, raft_id leader)
{
    char text[BANK_TEXT_MAX] = "try again";
    request *r = request_of(s, ticket);
    if (leader && leader != s->id)
        snprintf(text, sizeof text, "ask %d", leader);
    if (r)
        answer(s, r, "retry", text);
}

static void answer_reads(server *s)
{
    char text[BANK_TEXT_MAX];
    bank_total(&s->bank, text);
    for (request *r = s->requests; r < s->requests + REQUESTS_MAX; r++)
        if (r->id && r->reads && r->at.index && r->at.index <= s->applied)
            answer(s, r, "ok", text);
}

/* Another entry may have taken the place of theirs: then nothing came of it. */
static void answer_writes(server *s, raft_entry_id applied, const char *text)
{
    for (request *r = s->requests; r < s->requests + REQUESTS_MAX; r++) {
        if (!r->id || r->reads || r->at.index != applied.index)
            continue;
        if (r->at.term == applied.term)
            answer(s, r, "ok", text);
        else
            refuse(s, r->id, 0);
    }
}

static void apply_up_to(server *s, raft_index commit)
{
    while (s->applied < commit) {
        const raft_entry *e = raft_entry_at(s->core, ++s->applied);
        char command[BANK_TEXT_MAX] = "";
        const char *text = "";
        if (e->kind == RAFT_ENTRY_COMMAND && e->bytes < sizeof command) {
            memcpy(command, e->data, e->bytes);
            text = bank_apply(&s->bank, command);
        }
        recording_apply(&s->tells, s->applied, bank_hash(&s->bank));
        answer_writes(s, (raft_entry_id){s->applied, e->term}, text);
    }
    answer_reads(s);
}

/* ---- the core --------------------------------------------------------------------------- */

static void carry_out(server *s, const raft_effect *e)
{
    request *r;
    recording_effect(&s->tells, e);
    switch (e->kind) {
    case RAFT_FX_HARD_STATE:
        journal_hard_state(&s->disk, e->as.hard_state.term, e->as.hard_state.vote);
        break;
    case RAFT_FX_TRUNCATE:
        journal_truncate(&s->disk, e->as.truncate);
        break;
    case RAFT_FX_APPEND:
        journal_append(&s->disk, e->as.append.first, e->as.append.at, e->as.append.n);
        break;
    case RAFT_FX_SEND:
        if (!e->as.send.after_writes) /* the others write while this disk does (10.2.1) */
            send_message(s, &e->as.send.msg);
        break;
    case RAFT_FX_ARM:
        s->due[e->as.arm.timer] =
            now() + e->as.arm.min + random_number() % (e->as.arm.max - e->as.arm.min + 1);
        break;
    case RAFT_FX_DISARM:
        s->due[e->as.disarm] = 0;
        break;
    case RAFT_FX_COMMIT:
        apply_up_to(s, e->as.commit);
        break;
    case RAFT_FX_ACCEPT:
        if ((r = request_of(s, e->as.accept.ticket)))
            r->at = e->as.accept.at;
        break;
    case RAFT_FX_READ_READY:
        if ((r = request_of(s, e->as.read_ready.ticket)))
            r->at.index = e->as.read_ready.index;
        answer_reads(s);
        break;
    case RAFT_FX_REFUSE:
        refuse(s, e->as.refuse.ticket, e->as.refuse.leader);
        break;
    case RAFT_FX_ROLE:
    case RAFT_FX_CONFIGURATION:
    case RAFT_FX_IGNORED:
        break; /* to look at */
    case RAFT_FX_SNAPSHOT_CHUNK:
    case RAFT_FX_SNAPSHOT_INSTALL:
    case RAFT_FX_COMPACT:
    case RAFT_FX_DONE:
    case RAFT_EFFECT_COUNT:
        abort(); /* never asked for */
    }
}

/* Gives the core an event, and does what it says: first all that need not wait for the disk,
 * then the disk's work, then what had to wait, and then the core hears that its log is safe. */
static void step(server *s, raft_event event)
{
    event.now = now();
    const raft_effects *todo = raft_step(s->core, &event);
    for (uint32_t i = 0; i < todo->n; i++)
        carry_out(s, &todo->at[i]);
    const bool wrote = s->disk.dirty;
    if (wrote)
        journal_sync(&s->disk);
    for (uint32_t i = 0; i < todo->n; i++) {
        const raft_effect *e = &todo->at[i];
        if (e->kind == RAFT_FX_SEND && e->as.send.after_writes)
            send_message(s, &e->as.send.msg);
        if (e->kind == RAFT_FX_ARM && e->as.arm.after_writes)
            carry_out(s, e); /* the timeout counts from when the vote leaves */
    }
    raft_view v;
    raft_look(s->core, &v);
    if (wrote && v.last.index)
        step(s, (raft_event){.kind = RAFT_EV_PERSISTED, .as.persisted = v.last});
}

/* ---- what comes in ---------------------------------------------------------------------- */

/* "17 transfer 1 5 20" */
static void take_request(server *s, const char *text, const struct sockaddr_in *client)
{
    const uint64_t id = new_id();
    const size_t number = strcspn(text, " "), n = strlen(text);
    if (n >= BANK_TEXT_MAX || number == n || number >= sizeof s->requests->number ||
        strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789 ") != n)
        return; /* whoever that is, it is no client of ours */
    const char *command = text + number + 1;
    request *r = &s->requests[id % REQUESTS_MAX];
    *r = (request){.id = id, .reads = strcmp(command, "total") == 0, .client = *client};
    memcpy(r->number, text, number);
    recording_request(&s->tells, id, command, r->reads);
    if (r->reads) {
        step(s, (raft_event){.kind = RAFT_EV_READ, .as.read.ticket = id});
        return;
    }
    const raft_entry entry = {.kind = RAFT_ENTRY_COMMAND,
                              .data = (const uint8_t *)strdup(command), /* the log holds it */
                              .bytes = (uint32_t)strlen(command)};
    step(s,
         (raft_event){.kind = RAFT_EV_PROPOSE, .as.propose = {.ticket = id, .entry = entry}});
}

static void receive(server *s)
{
    static uint8_t bytes[DATAGRAM_MAX + 1];
    struct sockaddr_in from;
    socklen_t from_size = sizeof from;
    raft_msg m;
    uint64_t id;
    const ssize_t n = recvfrom(s->socket, bytes, DATAGRAM_MAX, MSG_DONTWAIT,
                               (struct sockaddr *)&from, &from_size);
    if (n < 0)
        return;
    if (datagram_unpack(bytes, (size_t)n, &m, &id)) {
        recording_deliver(&s->tells, id);
        step(s, (raft_event){.kind = RAFT_EV_RECEIVE, .as.receive = &m});
    } else {
        bytes[n] = '\0';
        take_request(s, (const char *)bytes, &from);
    }
}

static void fire_timers(server *s)
{
    for (int t = 0; t < RAFT_TIMER_COUNT; t++) {
        if (!s->due[t] || s->due[t] > now())
            continue;
        s->due[t] = 0;
        recording_timer(&s->tells, (raft_timer)t);
        step(s, (raft_event){.kind = RAFT_EV_TIMER, .as.timer = (raft_timer)t});
    }
}

/* Until a datagram is there, or a timer has run out. */
static void wait_for_input(const server *s)
{
    const raft_us at = now();
    raft_us most = 1000 * MS;
    for (int t = 0; t < RAFT_TIMER_COUNT; t++)
        if (s->due[t] && s->due[t] < at + most)
            most = s->due[t] > at ? s->due[t] - at : 0;
    poll(&(struct pollfd){.fd = s->socket, .events = POLLIN}, 1, (int)((most + MS - 1) / MS));
}

/* ---- the beginning ---------------------------------------------------------------------- */

static void open_socket(server *s, char **ports, int servers)
{
    for (int i = 1; i <= servers; i++)
        s->address[i] = (struct sockaddr_in){.sin_family = AF_INET,
                                             .sin_port = htons((uint16_t)atoi(ports[i - 1])),
                                             .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    s->socket = socket(AF_INET, SOCK_DGRAM, 0);
    if (s->socket < 0 || bind(s->socket, (const struct sockaddr *)&s->address[s->id],
                              sizeof s->address[s->id]) != 0)
        err(1, "port %s", ports[s->id - 1]);
}

static void start(server *s, const char *folder, int servers)
{
    char path[4096];
    snprintf(path, sizeof path, "%s/n%d.journal", folder, s->id);
    const kept k = journal_open(&s->disk, path);
    const raft_entry_id last = {k.n, k.n ? k.entries[k.n - 1].term : 0};
    snprintf(path, sizeof path, "%s/n%d.jsonl", folder, s->id);
    recording_open(&s->tells, path, s->id, servers, k.term, k.vote, last);
    bank_open(&s->bank);
    s->core = raft_new(&(raft_config){
        .id = s->id,
        .first.voters = (UINT64_C(1) << servers) - 1, /* the same on all, for ever */
        .election_min = 300 * MS,
        .election_max = 600 * MS,
        .heartbeat = 75 * MS,
        .batch_max = 64,
        .pipeline_max = 16,
        .snapshot_chunk = 65536,
        .catch_up_rounds = 10,
        .pre_vote = true,
        .check_quorum = true,
        .disruption_guard = true,
    });
    step(s, (raft_event){
                .kind = RAFT_EV_START,
                .as.start = {.term = k.term, .vote = k.vote, .entries = k.entries, .n = k.n}});
    free(k.entries);
}

int main(int argc, char **argv)
{
    static server s;
    const int servers = argc - 3, id = argc > 1 ? atoi(argv[1]) : 0;
    if (id < 1 || id > servers || servers > SERVERS_MAX) {
        fputs("usage: server ID FOLDER PORT...\n", stderr);
        return 2;
    }
    s.id = (raft_id)id;
    open_socket(&s, argv + 3, servers);
    start(&s, argv[2], servers);
    for (;;) {
        wait_for_input(&s);
        fire_timers(&s);
        receive(&s);
    }
}
