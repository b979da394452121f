/* message_kind.c - see message_kind.h. */
#include "sim/message_kind.h"
#include "sim/message.h"

#include <assert.h>
#include <string.h>

static const char *const request_names[SIM_RPC_COUNT] = {
    [SIM_RPC_OTHER] = "",
    [SIM_RPC_PRE_VOTE] = "PreVote",
    [SIM_RPC_VOTE] = "RequestVote",
    [SIM_RPC_APPEND] = "AppendEntries",
    [SIM_RPC_SNAPSHOT] = "InstallSnapshot",
    [SIM_RPC_TIMEOUT_NOW] = "TimeoutNow",
};

const char *sim_rpc_name(sim_rpc rpc)
{
    assert((uint32_t)rpc < SIM_RPC_COUNT);
    return request_names[rpc];
}

/* The rpc with whose standard name this name begins.  *rest is what follows that. */
static sim_rpc rpc_at_start(const char *name, const char **rest)
{
    for (sim_rpc rpc = SIM_RPC_PRE_VOTE; rpc < SIM_RPC_COUNT; rpc++) {
        if (*name != *request_names[rpc])
            continue;
        const size_t len = strlen(request_names[rpc]);
        if (strncmp(name, request_names[rpc], len) == 0) {
            *rest = name + len;
            return rpc;
        }
    }
    *rest = name;
    return SIM_RPC_OTHER;
}

sim_message_kind sim_message_classify(const char *name)
{
    static const char reply[] = "Reply";
    /* A search asks for each message, and most are these two. */
    if (strcmp(name, "AppendEntries") == 0)
        return (sim_message_kind){SIM_RPC_APPEND, SIM_RPC_APPEND, false, false};
    if (strcmp(name, "AppendEntriesReply") == 0)
        return (sim_message_kind){SIM_RPC_APPEND, SIM_RPC_APPEND, true, true};
    const char *rest;
    const uint8_t rpc = (uint8_t)rpc_at_start(name, &rest);
    if (!*rest || strcmp(rest, reply) == 0)
        return (sim_message_kind){rpc, rpc, *rest != '\0', *rest != '\0'};
    const size_t len = strlen(rest);
    sim_message_kind kind = {.topic = rpc,
                             .reply = len >= strlen(reply) &&
                                      strcmp(rest + len - strlen(reply), reply) == 0,
                             .seems_reply = strstr(rest, reply) || strstr(rest, "Resp")};
    if (!rpc && strstr(name, "Vote"))
        kind.topic = SIM_RPC_VOTE;
    else if (!rpc && strstr(name, "Snap"))
        kind.topic = SIM_RPC_SNAPSHOT;
    return kind;
}

/* 0 if the type has no such number or yes-or-no value. */
static uint64_t named_value(const sim_message_type *type, const sim_message *m,
                            sim_value_kind kind, const char *name)
{
    for (const sim_message_value *v = type->values; v->name; v++) {
        const void *at = (const char *)m + v->offset;
        if (v->kind == kind && strcmp(v->name, name) == 0)
            return kind == SIM_VALUE_YESNO ? *(const bool *)at : *(const uint64_t *)at;
    }
    return 0;
}

sim_claim sim_message_standard_claim(const sim_engine *e, const sim_message *m)
{
    const sim_message_type *type = &e->types[m->type];
    const sim_message_kind kind = sim_message_classify(type->name);
    if (sim_is_reply(kind, SIM_RPC_VOTE) && named_value(type, m, SIM_VALUE_YESNO, "granted") &&
        !named_value(type, m, SIM_VALUE_YESNO, "pre_vote"))
        return (sim_claim){.kind = SIM_CLAIM_VOTE, .who = m->to};
    const bool acknowledges =
        sim_is_reply(kind, SIM_RPC_APPEND) && named_value(type, m, SIM_VALUE_YESNO, "ok");
    const uint64_t match = acknowledges ? named_value(type, m, SIM_VALUE_NUMBER, "match") : 0;
    return (sim_claim){.kind = match ? SIM_CLAIM_HOLDS : SIM_CLAIM_NONE, .last = match};
}
