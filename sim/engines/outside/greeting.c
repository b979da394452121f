/* greeting.c - what a program says of itself when it is greeted becomes an engine. */
#include "sim/engines/outside/inner.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

/* Words of `can`, and what an engine lacks without them. */
static const struct {
    const char *word;
    size_t function; /* its place in sim_engine; 0: none */
    uint32_t lacks;
} abilities[] = {
    {"campaign", offsetof(sim_engine, campaign), 0},
    {"step_down", offsetof(sim_engine, step_down), 0},
    {"transfer", offsetof(sim_engine, transfer), 0},
    {"change", offsetof(sim_engine, change), 0},
    {"read", offsetof(sim_engine, read), 0},
    {"snapshot", offsetof(sim_engine, snapshot), 0},
    {"lease_read", 0, SIM_LACKS_LEASE_READ},
    {"learners", 0, SIM_LACKS_LEARNERS},
    {"demote", 0, 0},
    {"joint", 0, SIM_LACKS_JOINT},
    {"pre_vote", 0, SIM_LACKS_PRE_VOTE},
    {"check_quorum", 0, SIM_LACKS_CHECK_QUORUM},
    {"forged", 0, SIM_LACKS_FORGED},
    {"disruption_guard", 0, SIM_LACKS_GUARD},
    {"batch_max", 0, SIM_LACKS_BATCH_MAX},
    {"batch_bytes_max", 0, SIM_LACKS_BATCH_BYTES_MAX},
    {"pipeline_max", 0, SIM_LACKS_PIPELINE_MAX},
    {"inflight_bytes_max", 0, SIM_LACKS_INFLIGHT_BYTES_MAX},
    {"log_max", 0, SIM_LACKS_LOG_MAX},
    {"catch_up_rounds", 0, SIM_LACKS_CATCH_UP_ROUNDS},
    {"busy", offsetof(sim_engine, receive_more), 0},
    {"shutdown", offsetof(sim_engine, shutdown), 0},
};
enum { ABILITIES = sizeof abilities / sizeof *abilities };

static bool has(const sim_json *can, const char *word)
{
    const sim_json *i = can->first;
    while (i && strcmp(i->text, word) != 0)
        i = i->next;
    return i != NULL;
}

static void read_abilities(outside_child *c, const sim_json *can, sim_engine *out)
{
    size_t known = 0;
    for (size_t i = 0; i < ABILITIES; i++) {
        if (has(can, abilities[i].word))
            known++;
        else if (abilities[i].function) /* every one of them is a pointer to a function */
            memset((char *)out + abilities[i].function, 0, sizeof out->campaign);
        else
            out->lacks |= abilities[i].lacks;
    }
    if (has(can, "demote"))
        out->can |= SIM_CAN_DEMOTE;
    if (known == can->n)
        return;
    sim_text all = {0};
    for (size_t i = 0; i < ABILITIES; i++)
        sim_text_format(&all, " %s", abilities[i].word);
    outside_child_blame(c, "greets with a word in 'can' that is unknown: known are%s", all.at);
    sim_text_free(&all);
}

/* Scenarios say `engine NAME`. */
static const char *name_of(outside_child *c, const sim_json *a)
{
    size_t len;
    const char *name = outside_text(c, a, "name", &len);
    if (len && strcspn(name, " \t\n") == len)
        return strdup(name);
    outside_child_blame(c, "greets without a 'name' of one word: '%s'", name);
    return NULL;
}

static size_t one_of(outside_child *c, const sim_json *a, const char *key,
                     const char *const *words)
{
    const char *word = outside_text(c, a, key, NULL);
    const size_t i = *word ? outside_word(word, words) : 0;
    if (!words[i])
        outside_child_blame(c, "greets with '%s' as '%s'", word, key);
    return i;
}

static void read_greeting(outside_child *c, const sim_json *a, outside_program *out)
{
    static const char *const processes[] = {"one", "each", NULL};
    static const char *const counts[] = {[SIM_MEMBERS_FROM_APPEND] = "appended",
                                         [SIM_MEMBERS_FROM_DURABLE] = "durable",
                                         [SIM_MEMBERS_FROM_APPLY] = "applied",
                                         NULL};
    sim_engine *e = &out->engine;
    *e = outside_process_functions;
    e->lacks = SIM_LACKS_SNAPSHOT_CHUNK; /* a short text stands for a snapshot */
    e->name = name_of(c, a);
    e->version = strdup(outside_text(c, a, "version", NULL));
    out->for_each = one_of(c, a, "processes", processes) == 1;
    out->resets = outside_yes(c, a, "reset");
    e->members_count = (sim_members_count)one_of(c, a, "members_count", counts);
    e->always_guards_leader = outside_yes(c, a, "always_guards_leader");
    e->always_checks_quorum = outside_yes(c, a, "always_checks_quorum");
    e->synchronous_writes = outside_yes(c, a, "synchronous_writes");
    e->ordered_links = outside_yes(c, a, "ordered_links");
    e->always_pre_vote = outside_yes(c, a, "always_pre_vote");
    e->commits_with_half = outside_yes(c, a, "commits_with_half");
    e->unrepeatable =
        sim_json_get(a, "deterministic")->kind && !outside_yes(c, a, "deterministic");
    if (sim_json_get(a, "no_op")->kind && !outside_yes(c, a, "no_op"))
        e->lacks |= SIM_LACKS_NO_OP;
    read_abilities(c, sim_json_get(a, "can"), e);
    outside_read_messages(c, a, e);
}

bool outside_greet(outside_child *c, outside_program *out)
{
    static const char hello[] =
        "{\"call\":\"hello\",\"protocol\":1,\"wavetank\":\"" WAVETANK_VERSION "\"}\n";
    static_assert(OUTSIDE_PROTOCOL == 1, "as the greeting says");
    sim_arena arena = {0};
    sim_text line = {0};
    sim_text_add(&line, hello, sizeof hello - 1);
    const sim_json *a = outside_ask_line(c, &line, &arena);
    if (a && !sim_json_get(a, "protocol")->kind)
        outside_child_blame(c, "greets without 'protocol', which is %d", OUTSIDE_PROTOCOL);
    else if (a && outside_number(c, a, "protocol") != OUTSIDE_PROTOCOL)
        outside_child_blame(
            c, "speaks version %" PRIu64 " of the protocol, this wavetank speaks %d",
            sim_json_get(a, "protocol")->number, OUTSIDE_PROTOCOL);
    else if (a && out)
        read_greeting(c, a, out);
    sim_text_free(&line);
    sim_arena_free(&arena);
    return outside_child_is_well(c);
}
