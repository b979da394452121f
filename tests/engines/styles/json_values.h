/* json_values.h - the values of the engine protocol, read and written for program.c. */
#ifndef STYLES_JSON_VALUES_H
#define STYLES_JSON_VALUES_H
#include "sim/base/json.h"
#include "sim/base/text.h"
#include "tests/engines/styles/server.h"

/* A node of the program. */
typedef struct node {
    server *server;
    const char *names[SIM_NODES_MAX + 2]; /* by ID; "" for 0, and a NULL after the last */
    raft_view reported;                   /* what its answers have said so far */
    bool has_answered;
} node;

raft_id read_name(const node *n, const sim_json *value);
raft_entry_id read_entry_id(const sim_json *value);
raft_configuration read_members(const node *n, const sim_json *value);
/* The bytes of a command last until the node stops. */
raft_entry read_command(const node *n, const sim_json *data);
const raft_entry *read_entries(const node *n, const sim_json *list);
/* From a call `receive`. */
message read_message(const node *n, const sim_json *call);

/* Each of these writes `"key":value,`.  put_end() replaces the last comma by a bracket. */
void put_key(sim_text *out, const char *key);
void put_end(sim_text *out, char bracket);
void put_number(sim_text *out, const char *key, uint64_t value);
void put_yes(sim_text *out, const char *key, bool value);
void put_bytes(sim_text *out, const char *key, const void *bytes, size_t n);
void put_text(sim_text *out, const char *key, const char *text);
void put_entry_id(sim_text *out, const char *key, raft_entry_id id);
void put_members(sim_text *out, const char *key, const node *n,
                 const raft_configuration *members);
/* before: one more entry in front of them, or NULL. */
void put_entries(sim_text *out, const node *n, const raft_entry *before,
                 const raft_entry *entries, uint32_t count);
/* The type, the term, the declared fields and the raw bytes of a `send`. */
void put_message(sim_text *out, const node *n, const message *m);
/* The greeting's `messages`. */
void put_message_types(sim_text *out, style_set declared);

#endif
