/* message_kind.h - what the name of a message's type says about it.
 *
 * Every engine names its own messages, yet reports, pictures and the search must know a vote
 * from a snapshot.  The name is all that they have:
 *
 *     sim_message_classify("RequestVoteReply")   rpc VOTE, reply, topic VOTE
 *     sim_message_classify("MsgVoteResp")        rpc OTHER, topic VOTE, seems_reply
 *
 * `rpc` and `reply` are certain, because the engine protocol defines these names.  `topic` and
 * `seems_reply` also guess from the parts of other names.  A guess may choose a color or steer
 * the search, but no checker may rest a violation on it.  If each caller looked for its own
 * fragment, such as "Snap" or "Snapshot", the same message would be a snapshot to some and not
 * to others. */
#ifndef SIM_MESSAGE_KIND_H
#define SIM_MESSAGE_KIND_H
#include <stdbool.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef enum sim_rpc {
    SIM_RPC_OTHER,
    SIM_RPC_PRE_VOTE,
    SIM_RPC_VOTE,
    SIM_RPC_APPEND,
    SIM_RPC_SNAPSHOT,
    SIM_RPC_TIMEOUT_NOW,
    SIM_RPC_COUNT
} sim_rpc;

typedef struct sim_message_kind {
    uint8_t rpc;      /* sim_rpc: the name is that of its request, or that with "Reply" */
    uint8_t topic;    /* sim_rpc: the same, or the one that the name resembles */
    bool reply;       /* the name ends in "Reply" */
    bool seems_reply; /* it contains "Reply" or "Resp" */
} sim_message_kind;

sim_message_kind sim_message_classify(const char *name);
/* The standard name of the request, such as "RequestVote"; "" for SIM_RPC_OTHER. */
const char *sim_rpc_name(sim_rpc rpc);

static inline bool sim_is_request(sim_message_kind kind, sim_rpc rpc)
{
    return kind.rpc == rpc && !kind.reply;
}
static inline bool sim_is_reply(sim_message_kind kind, sim_rpc rpc)
{
    return kind.rpc == rpc && kind.reply;
}
static inline bool sim_is_about_votes(sim_message_kind kind)
{
    return kind.topic == SIM_RPC_PRE_VOTE || kind.topic == SIM_RPC_VOTE;
}

#ifdef __cplusplus
}
#endif
#endif
