/* message.c - see message.h. */
#include "tests/engines/styles/message.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define AT(member)           offsetof(message, body.as.member)
#define NUMBER(name, member) {name, SIM_VALUE_NUMBER, false, AT(member)}
#define YESNO(name, member)  {name, SIM_VALUE_YESNO, false, AT(member)}
#define POINT(name, member)  {name, SIM_VALUE_POINT, false, AT(member)}
#define COMMITTED            {"committed", SIM_VALUE_POINT, true, offsetof(message, committed)}

/* clang-format off */
#define VOTE {POINT("last", vote.last), YESNO("transfer", vote.transfer), \
              NUMBER("question", vote.question), COMMITTED}
#define VOTE_REPLY {YESNO("granted", vote_reply.granted), POINT("left_out", vote_reply.left_out), \
                    NUMBER("question", vote_reply.question), COMMITTED}

static const sim_message_value values[RAFT_MSG_COUNT][8] = {
    [RAFT_MSG_REQUEST_VOTE] = VOTE,
    [RAFT_MSG_REQUEST_VOTE_REPLY] = VOTE_REPLY,
    [RAFT_MSG_PRE_VOTE] = VOTE,
    [RAFT_MSG_PRE_VOTE_REPLY] = VOTE_REPLY,
    [RAFT_MSG_APPEND_ENTRIES] = {
        POINT("prev", append.prev), NUMBER("commit", append.commit),
        {"entries", SIM_VALUE_ENTRIES, false, AT(append.n), AT(append.prev)},
        NUMBER("round", append.round)},
    [RAFT_MSG_APPEND_ENTRIES_REPLY] = {
        YESNO("ok", append_reply.ok), NUMBER("prev", append_reply.prev),
        NUMBER("match", append_reply.match), POINT("conflict", append_reply.conflict),
        NUMBER("round", append_reply.round)},
    [RAFT_MSG_INSTALL_SNAPSHOT] = {
        POINT("last", snapshot.last), NUMBER("offset", snapshot.offset),
        NUMBER("total", snapshot.total), {"bytes", SIM_VALUE_BYTES, false, AT(snapshot.n)},
        {"config", SIM_VALUE_MEMBERS, false, AT(snapshot.configuration), offsetof(message, text)},
        NUMBER("round", snapshot.round),
        {"digest", SIM_VALUE_NUMBER, true, offsetof(message, digest)}},
    [RAFT_MSG_INSTALL_SNAPSHOT_REPLY] = {
        POINT("last", snapshot_reply.last), NUMBER("next", snapshot_reply.next),
        YESNO("done", snapshot_reply.done), NUMBER("round", snapshot_reply.round)},
    [RAFT_MSG_TIMEOUT_NOW] = {COMMITTED},
    [RAFT_MSG_READ_INDEX] = {NUMBER("ticket", read.ticket)},
    [RAFT_MSG_READ_INDEX_REPLY] = {
        NUMBER("ticket", read.ticket), NUMBER("index", read.index), YESNO("ok", read.ok)},
};
/* clang-format on */

#define TYPE(name, text) {text, values[RAFT_MSG_##name], sizeof(message)},
const sim_message_type message_types[RAFT_MSG_COUNT] = {RAFT_MSGS(TYPE)};

const members_entry *members_entry_of(const raft_configuration *members)
{
    enum { BUCKETS = 1 << 14 };
    static members_entry *buckets[BUCKETS];
    uint8_t bytes[RAFT_CONFIGURATION_BYTES];
    raft_configuration_encode(members, bytes);
    members_entry **place = &buckets[sim_hash_bytes(0, bytes, sizeof bytes) % BUCKETS];
    while (*place && memcmp((*place)->bytes, bytes, sizeof bytes) != 0)
        place = &(*place)->next;
    if (*place)
        return *place;
    members_entry *made = *place = sim_alloc(sizeof *made);
    memcpy(made->bytes, bytes, sizeof bytes);
    made->members = *members;
    snprintf(made->text, sizeof made->text, "sets %" PRIx64 " %" PRIx64 " %" PRIx64 " %d",
             members->voters, members->outgoing, members->learners, members->manual_leave);
    return made;
}

const members_entry *members_entry_parse(const char *text)
{
    static const char word[] = "sets ";
    if (strncmp(text, word, strlen(word)) != 0)
        return NULL;
    char *rest;
    raft_configuration members = {.voters = strtoull(text + strlen(word), &rest, 16)};
    members.outgoing = strtoull(rest, &rest, 16);
    members.learners = strtoull(rest, &rest, 16);
    members.manual_leave = strtoull(rest, &rest, 16);
    return members_entry_of(&members);
}
