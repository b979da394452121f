/* commands.h - holds an engine to the commands that it was given.
 *
 * A library that appends "add 5" twice breaks no invariant: all logs are equal, and every node
 * computes the same wrong sum.  The same is true if it changes the command, or makes one up. So
 * each command that is proposed may come into the logs at one index and term, and unchanged.
 *
 * A command is known by the address of its data.  If a plug-in copies that data, equal commands
 * cannot be told apart, and they are counted instead: three proposals of "add 1" allow three
 * entries with it. */
#ifndef SIM_ENGINES_OUTSIDE_COMMANDS_H
#define SIM_ENGINES_OUTSIDE_COMMANDS_H
#include "sim/engine.h"

/* One call of propose(), or one entry that a script has forged. */
typedef struct outside_command {
    const uint8_t *data; /* only compared, because it may be freed */
    uint64_t ticket, checksum;
    sim_entry_id at; /* where the engine has first shown it; 0@0: nowhere yet */
    uint32_t bytes;
    uint32_t next; /* 1 + the position of the next command of its bucket, or 0 */
    uint8_t kind;
} outside_command;

/* Those of one cluster.  It is empty when only `pool` is set, and is freed with the pool. */
typedef struct outside_commands {
    sim_pool *pool;
    outside_command *at;
    uint32_t *buckets;    /* the placed commands by index, as in `next` */
    uint32_t n, capacity; /* of both arrays; a power of two */
    bool has_copies;
} outside_commands;

void outside_commands_add(outside_commands *list, uint64_t ticket, const sim_entry *entry);
/* Adds the entries of an arriving message that no node has sent, which are forged. */
void outside_commands_receive(outside_commands *list, const sim_engine *engine,
                              const sim_message *m);

/* Checks the entries that a call appends and sends, and where it says that it has put them.
 * Returns as the functions of contract.h do.  The actions must have passed the other checks. */
struct outside_call;
bool outside_check_commands(struct outside_call *call, const sim_actions *todo,
                            const sim_view *view);

#endif
