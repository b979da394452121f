/* message.h - the test engine's messages and configuration entries, for both of its faces. */
#ifndef STYLES_MESSAGE_H
#define STYLES_MESSAGE_H
#include "raft/raft.h"
#include "sim/engine.h"

typedef struct message {
    union {
        sim_message head;
        raft_msg body; /* it begins like the head */
    };
    /* Where a change counts when it is applied, a server may have to learn of its commit
     * although no leader is left to tell it.  So the messages of an election have the sender's.
     */
    raft_entry_id committed;
    uint64_t digest;  /* of the state in a snapshot */
    const char *text; /* of a snapshot's members; in other messages, the reason of a refusal */
} message;

extern const sim_message_type message_types[RAFT_MSG_COUNT];

/* A configuration entry has bytes for the core and a text for Wavetank.  Each distinct one is
 * kept once, until the process ends. */
typedef struct members_entry {
    uint8_t bytes[RAFT_CONFIGURATION_BYTES];
    raft_configuration members;
    struct members_entry *next;
    char text[96];
} members_entry;

const members_entry *members_entry_of(const raft_configuration *members);
/* `bytes` must be those of a members_entry. */
static inline const members_entry *members_entry_at(const uint8_t *bytes)
{
    return (const members_entry *)(const void *)bytes;
}
/* NULL: the text is not that of a members_entry. */
const members_entry *members_entry_parse(const char *text);

#endif
