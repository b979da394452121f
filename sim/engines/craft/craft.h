/* craft.h - what the files of the plug-in for C-Raft share.
 *
 * C-Raft 0.15 (Debian's libraft-dev) is a library with callbacks, a heap and a clock of its
 * own, none of which knows of the simulator.  Its log begins with 1@1, the first configuration,
 * where the simulator's is empty: every index and term of the library is one higher.  The bytes
 * of its commands are the simulator's own sim_entry.  Its state machine is a running hash of
 * them, which stands before the simulator's bytes in each snapshot.
 *
 * The adapter supports pre-vote, snapshots, single membership changes, learners (stand-bys),
 * transfer, and reads through raft_barrier().  The library always checks its quorum, and refuses
 * votes while it knows a leader.  It appends no entry when it becomes leader, so Wavetank proposes
 * one.  Adding a node takes two entries: raft_add(), then raft_assign().  set_term() and
 * set_vote() are synchronous by contract, so messages and the election timer wait for them.
 *
 *     entries.c    its heap, members and entries      storage.c    log and snapshots
 *     messages.c   messages, both ways                craft.c      one call to a server
 *     status.c     what the debugger shows */
#ifndef SIM_ENGINES_CRAFT_CRAFT_H
#define SIM_ENGINES_CRAFT_CRAFT_H
#include "sim/outbox.h"

#include <assert.h>
#include <raft.h>

enum {
    VOTE,
    VOTED,
    PRE_VOTE,
    PRE_VOTED,
    APPEND,
    APPENDED,
    INSTALL,
    TIMEOUT_NOW,
};

/* Other legal ways to use the library; ../freedoms.md explains them. */
enum {
    LATE_CALLBACKS = 1 << 0,
    FAILED_SENDS = 1 << 1,
    TRAILING_LOGS = 1 << 2,
    ASYNC_SNAPSHOTS = 1 << 3,
    EMPTY_SPARES = 1 << 4,
};

typedef struct message {
    sim_message head;
    sim_entry_id point; /* the end of the log; APPEND: before the entries; INSTALL: its last */
    uint64_t index;     /* APPEND: committed; APPENDED, when it agrees: the end of the log */
    uint64_t rejected;  /* APPENDED, when it does not: the place before the entries */
    sim_membership members;
    uint64_t members_index;
    const char *members_text;
    uint64_t state; /* INSTALL: of the state machine; it is no field of the trace */
    uint32_t n, bytes_n;
    bool yes, transfer;
    /* About the first configuration, which has no index in the simulator: an APPEND begins with
     * it; the sender of an APPENDED lacks it, or refuses such an APPEND. */
    bool brings_first, lacks_first, refuses_first;
    sim_entry entries[];
} message;

typedef struct block {
    struct block *before, *next;
} block;

/* The library wants to hear that it is done. */
typedef struct append {
    struct raft_io_append *request;
    uint64_t write; /* the number of the write that holds its entries */
} append;

typedef struct change { /* of members, that somebody asked for */
    uint64_t ticket;    /* 0: none */
    sim_id who;
    int role;    /* that it shall have in the end; -1: none */
    bool placed; /* in the log */
    bool again;  /* a server is added first, and then it gets its role */
} change;

typedef struct proposal {
    struct raft_apply request;
    struct server *server;
    uint64_t ticket;
} proposal;

typedef struct read {
    struct raft_barrier request;
    struct server *server;
    uint64_t ticket;
} read;

typedef struct server {
    struct raft raft;
    struct raft_io io;
    struct raft_fsm fsm;
    struct raft_tracer tracer;
    uint64_t state;        /* of the state machine */
    uint64_t frozen_state; /* for the snapshot that `work` takes */
    raft_io_tick_cb tick;
    raft_io_recv_cb receive;
    sim_engine_config config;
    uint32_t modes;
    uint64_t dice;
    sim_outbox out;
    const sim_durable *disk; /* while it starts */
    block blocks;
    /* Its milliseconds are the simulator's microseconds, and each call has one of its own: so
     * it can be seen whether the election timer was wound up.  ahead: of the node's clock,
     * by these microseconds, or because a script has set that clock back. */
    raft_time clock, ahead;
    sim_us now; /* of the cluster, at the last call */
    raft_term term;
    raft_index next, leader_commit;
    bool refuses_first; /* in this call; the library says so with `rejected` 0, as for a yes */
    struct raft_io_send **sent;
    append *appends;
    uint32_t appends_done; /* so many at their start are finished */
    struct raft_io_snapshot_get **gets;
    uint32_t sent_n, appends_n, gets_n, sent_capacity, appends_capacity, gets_capacity;
    uint32_t sent_earlier, gets_earlier; /* so many at their start are of earlier calls */
    struct raft_io_async_work *work;
    struct raft_io_snapshot_put *put; /* it waits until its snapshot is saved */
    const struct raft_snapshot *putting;
    sim_snapshot kept; /* the newest snapshot, as the cluster has it */
    uint64_t kept_state, put_state; /* in `kept`, and in the snapshot that was put last */
    change change;
    const struct config *last_config;
    sim_entry *entries; /* on their way out */
    uint32_t entries_capacity;
    char failure[RAFT_ERRMSG_BUF_SIZE + 64];
} server;

/* An entry that says who is a member: as a text for people, and as the library's own bytes. */
typedef struct config {
    sim_membership members;
    const void *bytes;
    size_t n;
    uint64_t checksum;
    uint32_t text_n;
    char text[];
} config;

/* Of an index or a term of the library, 0 being none. */
static inline uint64_t less(uint64_t n)
{
    return n ? n - 1 : 0;
}

/* ---- entries.c ------------------------------------------------------------------------- */

/* The library has its memory from these blocks from now on; a crash takes them all. */
void craft_own(block *blocks);
void craft_free_all(block *blocks);
struct raft_buffer craft_copy(const void *bytes, size_t n);

void craft_members_out(const struct raft_configuration *c, sim_membership *out);
void craft_members_in(const sim_membership *m, const char *const *names,
                      struct raft_configuration *out);
const config *craft_config_now(server *s, const struct raft_configuration *c);
const config *craft_config_of(const sim_entry *e);
bool craft_membership_of(const sim_entry *e, sim_membership *out);

/* Valid until the next ones. */
const sim_entry *craft_entries_out(server *s, const struct raft_entry *entries, unsigned n);
/* The library wants one block with the bytes of all. */
struct raft_entry *craft_entries_in(const server *s, const sim_entry *entries, size_t n,
                                    bool after_first_configuration);

/* ---- storage.c --------------------------------------------------------------------------- */

void craft_storage(server *s); /* sets the functions of its io and its fsm */
struct raft_snapshot *craft_new_snapshot(server *s);
/* A snapshot's data in the library, and its two parts. */
struct raft_buffer craft_pack(uint64_t state, const void *bytes, size_t n);
sim_extra craft_unpack(const struct raft_buffer *data, uint64_t *state);
/* The library has a snapshot of its own that waits to be saved. */
bool craft_has_snapshot(const server *s);
void craft_give_up_snapshot(server *s);
void craft_snapshot_saved(server *s, int status);

/* ---- messages.c ---------------------------------------------------------------------------
 */

enum { MESSAGE_TYPES = TIMEOUT_NOW + 1 };
extern const sim_message_type craft_types[MESSAGE_TYPES];
sim_claim craft_claim(const sim_message *head);
int craft_send(struct raft_io *io, struct raft_io_send *request, const struct raft_message *m,
               raft_io_send_cb done);
/* True: a refusal of entries. */
bool craft_message_in(server *s, const sim_message *head, struct raft_message *out);

void craft_status(void *self, char *text, size_t capacity);

#endif
