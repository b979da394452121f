/* program.c - the library of library.h as a program.  Its nodes must be called n1, n2, … */
#include "sim/base/json.h"
#include "tests/broken/library.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char greeting[] =
    "{\"protocol\":1,\"name\":\"broken\",\"version\":\"1\",\"processes\":\"one\",\"reset\":"
    "true,\"cannot\":[],"
    "\"can\":[\"applied\",\"answers\",\"watch_unknown\"],\"messages\":{"
    "\"RequestVote\":{\"last\":\"entry\"},\"RequestVoteReply\":{\"granted\":\"yesno\"},"
    "\"AppendEntries\":{\"prev\":\"entry\",\"commit\":\"number\",\"entries\":\"entries\"},"
    "\"AppendEntriesReply\":{\"ok\":\"yesno\",\"match\":\"number\"}}}";

static library nodes[RAFT_SERVERS_MAX + 1];
static sim_arena arena; /* of the current call */
static int actions_n;   /* in its answer */
static bool is_unsupported;

/* ---- values ------------------------------------------------------------------------------ */

static uint64_t number(const sim_json *object, const char *key)
{
    return sim_json_get(object, key)->number;
}

static bool is(const sim_json *object, const char *key, const char *text)
{
    return sim_json_same(sim_json_get(object, key)->text, text);
}

static int id_of(const sim_json *name)
{
    return *name->text ? (int)strtol(name->text + 1, NULL, 10) : 0;
}

static const raft_entry *read_entries(const sim_json *list)
{
    raft_entry *entries = sim_arena_take(&arena, (list->n + 1) * sizeof *entries);
    raft_entry *next = entries;
    for (const sim_json *e = list->first; e; e = e->next) {
        const sim_json *data = sim_json_get(e, "data");
        *next++ = (raft_entry){number(e, "term"), data->kind ? data->text : NULL, data->n};
    }
    return entries;
}

/* `quote` is a quotation mark, which `raw` must escape.  No command here has one of its own. */
static void put_entries(const raft_entry *entries, uint32_t n, const char *quote)
{
    putchar('[');
    for (const raft_entry *e = entries; n && e < entries + n; e++) {
        printf("%s{%sterm%s:%" PRIu64 ",", e > entries ? "," : "", quote, quote, e->term);
        if (e->data)
            printf("%sdata%s:%s%.*s%s}", quote, quote, quote, (int)e->bytes,
                   (const char *)e->data, quote);
        else
            printf("%skind%s:%snoop%s}", quote, quote, quote, quote);
    }
    putchar(']');
}

static void put_node(const char *key, int id)
{
    printf(id ? ",\"%s\":\"n%d\"" : ",\"%s\":\"\"", key, id);
}

/* ---- what the library asks for ----------------------------------------------------------- */

/* It also ends the previous action. */
static void act(const char *name)
{
    printf("%s{\"do\":\"%s\"", actions_n++ ? "}," : "", name);
}

static void save(void *self, uint64_t term, int candidate)
{
    (void)self;
    act("save");
    printf(",\"term\":%" PRIu64, term);
    put_node("vote", candidate);
}

static void append_entries(void *self, uint64_t index, const raft_entry *entries, uint32_t n)
{
    (void)self;
    act("append");
    printf(",\"index\":%" PRIu64 ",\"entries\":", index);
    put_entries(entries, n, "\"");
}

static void send_message(void *self, const raft_message *m)
{
    static const char *const types[] = {"RequestVote", "RequestVoteReply", "AppendEntries",
                                        "AppendEntriesReply"};
    const char *yes = m->yes ? "true" : "false";
    (void)self;
    act("send");
    put_node("to", m->to);
    printf(",\"type\":\"%s\",\"term\":%" PRIu64 ",\"after\":\"writes\"", types[m->type],
           m->term);
    if (m->type == RAFT_VOTE) {
        printf(",\"last\":\"%" PRIu64 "@%" PRIu64 "\"", m->index, m->index_term);
    } else if (m->type == RAFT_VOTED) {
        printf(",\"granted\":%s", yes);
    } else if (m->type == RAFT_APPENDED) {
        printf(",\"ok\":%s,\"match\":%" PRIu64, yes, m->index);
    } else {
        printf(",\"prev\":\"%" PRIu64 "@%" PRIu64 "\",\"commit\":%" PRIu64 ",\"entries\":",
               m->index, m->index_term, m->commit);
        put_entries(m->entries, m->n, "\"");
    }
    printf(",\"raw\":\"%d %d %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 " ", m->type, m->yes,
           m->term, m->index, m->index_term, m->commit);
    put_entries(m->entries, m->n, "\\\"");
    putchar('"');
}

static void set_timer(const char *timer, bool stops)
{
    act("timer");
    printf(",\"timer\":\"%s\"%s", timer, stops ? ",\"stop\":true" : "");
}

static void wait_for_leader(void *self)
{
    (void)self;
    set_timer("election", false);
}

static void apply(void *self, uint64_t index, const raft_entry *entry)
{
    (void)self;
    act("applied");
    printf(",\"index\":%" PRIu64, index);
    if (entry->data)
        printf(",\"data\":\"%.*s\"", (int)entry->bytes, (const char *)entry->data);
}

/* Wavetank finds the command in the log. */
static void accept_write(void *self, uint64_t ticket, uint64_t index)
{
    (void)self, (void)ticket, (void)index;
}

static void answer(void *self, uint64_t ticket, library_answer what)
{
    (void)self;
    act(what == ANSWER_SUCCESS ? "done" : "refuse");
    printf(",\"ticket\":%" PRIu64, ticket);
    if (what != ANSWER_SUCCESS)
        printf(",\"why\":\"%s\"", what == ANSWER_FAILURE ? "not_leader" : "timeout");
}

static void unsupported(void *self)
{
    (void)self;
    is_unsupported = true;
}

static const library_io io = {
    {save, append_entries, send_message, wait_for_leader, .apply = apply},
    accept_write,
    answer,
    unsupported};

/* ---- calls ------------------------------------------------------------------------------- */

static void start(library *l, const sim_json *call)
{
    const sim_json *disk = sim_json_get(call, "disk");
    const sim_json *log = sim_json_get(disk, "entries");
    const sim_json *voters = sim_json_get(sim_json_get(call, "members"), "voters");
    int servers[RAFT_SERVERS_MAX];
    int n = 0;
    for (const sim_json *name = voters->first; name; name = name->next)
        servers[n++] = id_of(name);
    l->io = &io;
    l->writes_n = 0;
    library_start(l, (int)(l - nodes), servers, n, number(disk, "term"),
                  id_of(sim_json_get(disk, "vote")), read_entries(log), log->n);
}

static void receive(library *l, const sim_json *call)
{
    const sim_json *raw = sim_json_get(call, "raw");
    char *at = sim_arena_text(&arena, raw->text, raw->n);
    raft_message m = {.from = id_of(sim_json_get(call, "from"))};
    m.type = (raft_message_type)strtoull(at, &at, 10);
    m.yes = strtoull(at, &at, 10);
    m.term = strtoull(at, &at, 10);
    m.index = strtoull(at, &at, 10);
    m.index_term = strtoull(at, &at, 10);
    m.commit = strtoull(at, &at, 10);
    const sim_json *entries = sim_json_read(at, strlen(at), &arena);
    m.entries = read_entries(entries);
    m.n = entries->n;
    library_receive(l, &m);
}

static void carry_out(library *l, const sim_json *call)
{
    const sim_json *data = sim_json_get(call, "data");
    const char *last = sim_json_get(call, "last")->text;
    if (is(call, "call", "start"))
        start(l, call);
    else if (is(call, "call", "receive"))
        receive(l, call);
    else if (is(call, "call", "propose"))
        library_propose(l, number(call, "ticket"), data->text, data->n);
    else if (is(call, "call", "written"))
        library_written(l, strtoull(last, NULL, 10), strtoull(strchr(last, '@') + 1, NULL, 10));
    else if (is(call, "timer", "election"))
        library_elect(l);
    else
        raft_heartbeat(l->raft);
}

static void serve(library *l, const sim_json *call)
{
    static const char *const roles[] = {"follower", "candidate", "leader"};
    const bool led = l->raft && l->raft->role == RAFT_LEADER;
    actions_n = 0;
    is_unsupported = false;
    printf("{\"do\":[");
    carry_out(l, call);
    const raft *r = l->raft;
    if (r->role == RAFT_LEADER && !led)
        set_timer("election", true);
    if (r->role == RAFT_LEADER && (!led || is(call, "timer", "heartbeat")))
        set_timer("heartbeat", false);
    printf("%s],\"role\":\"%s\",\"term\":%" PRIu64 ",\"commit\":%" PRIu64, actions_n ? "}" : "",
           roles[r->role], r->term, r->commit);
    put_node("vote", r->vote);
    put_node("leader", r->leader);
    puts(is_unsupported ? ",\"unsupported\":\"receive a message\"}" : "}");
}

int main(void)
{
    char *line = NULL;
    size_t capacity = 0;
    for (ssize_t n; (n = getline(&line, &capacity, stdin)) > 0; (void)fflush(stdout)) {
        sim_arena_clear(&arena);
        const sim_json *call = sim_json_read(line, (size_t)n, &arena);
        library *l = &nodes[id_of(sim_json_get(call, "node"))];
        if (is(call, "call", "stop") && l->raft) {
            raft_free(l->raft);
            l->raft = NULL;
        }
        if (l == nodes || is(call, "call", "stop"))
            puts(is(call, "call", "hello") ? greeting : "{}");
        else
            serve(l, call);
    }
    free(line);
    return 0;
}
