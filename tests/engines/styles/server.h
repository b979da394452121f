/* server.h - one node of the test engine: the core, and what its adapter does in any language.
 *
 *     server_begin(s, now);
 *     server_input(s, &event);
 *     server_end(s);
 *     report s->actions, s->reports and the state
 *
 * plugin.c and program.c translate between this and Wavetank's two interfaces. */
#ifndef STYLES_SERVER_H
#define STYLES_SERVER_H
#include "tests/engines/styles/core.h"
#include "tests/engines/styles/message.h"
#include "tests/engines/styles/style.h"

/* An effect of the core, with copies of all that it points to. */
typedef struct action {
    raft_effect effect;
    message message;   /* SEND */
    raft_index commit; /* HARD_STATE; DONE: the index of a write, or 0 */
    /* TRUNCATE and APPEND: the entry before the first that changes. */
    raft_entry_id before_id;
    const raft_entry *before; /* NULL: it is not in the log */
    /* SNAPSHOT_INSTALL and COMPACT: the snapshot. */
    const uint8_t *bytes;
    uint32_t bytes_n;
    uint64_t digest;
} action;

/* What the library's state machine gets. */
typedef struct applied {
    raft_index index;
    raft_entry entry; /* of a snapshot, only data and bytes */
    bool is_snapshot;
    uint64_t digest;
} applied;

/* A write whose caller waits for the library's answer. */
typedef struct open_write {
    uint64_t ticket;
    raft_entry_id at;
} open_write;

typedef struct server {
    raft *core;
    style_set styles;
    style_set shown,
        unreported; /* those that have made a difference, and the new ones of them */
    sim_random random;
    sim_arena lasting, call; /* until the node stops; until the next answer begins */
    raft_us now;
    bool is_waking;
    bool has_slow_disk; /* the face sets it */

    /* The answer. */
    action *actions;
    applied *reports;
    size_t actions_n, actions_capacity, reports_n, reports_capacity;
    uint32_t inputs;   /* so far; 0: the answer has been given */
    raft_index commit; /* as it is reported: applied <= commit <= the core's */
    raft_us wake_at;   /* 0: no new request */

    raft_configuration reported_members; /* by the last answer */
    raft_role reported_role;
    raft_term reported_term;
    raft_index applied;
    uint64_t digest, snapshot_digest;
    raft_index members_limit; /* with `durable`: it counts this far before the disk has it */
    raft_term saved_term;     /* before this answer */
    raft_index saved_commit;
    bool owes_save;
    bool is_late;   /* a wake-up will catch up */
    raft_us due_at; /* its time */
    open_write *writes;
    size_t writes_n, writes_capacity;
    struct {
        uint64_t ticket;
        raft_refusal why;
    } void_change;
    struct {
        uint8_t *bytes;
        uint64_t digest;
    } arriving;
    /* Storage errors.  The face sets those that are due, and reports the others. */
    sim_storage_errors due_errors, errors;
    bool has_had_error;
    enum { GOES_ON, HALTS, DIES } fate; /* DIES: it has no answer but its errors */
} server;

/* config: without `keep`.  The limits that are 0 get the core's usual values. */
server *server_new(style_face face, raft_config config, uint64_t seed);
void server_free(server *s);

static inline bool server_has(const server *s, style one)
{
    return style_has(s->styles, one);
}
static inline bool server_writes_at_once(const server *s)
{
    return server_has(s, SYNCHRONOUS) && !s->has_slow_disk;
}
/* Like server_has(), and a style that it has is noted as shown. */
bool server_uses(server *s, style one);
/* The next shown style that is not reported yet; NULL: none. */
const char *server_next_shown(server *s);
uint32_t server_draw(server *s, uint32_t below);

void server_begin(server *s, raft_us now);
void server_start(server *s, raft_event *start, raft_index commit, uint64_t snapshot_digest);
/* Any event but START, RECEIVE and INSTALLED.  The bytes of a snapshot are copied. */
void server_input(server *s, raft_event *event);
void server_receive(server *s, const message *m);
void server_wake(server *s);
/* Whether the answer to this input waits for the next call.  Then only `wake_at` is reported.
 */
bool server_waits(server *s, const raft_event *input);
/* Completes the answer to all inputs since the last one. */
void server_end(server *s);
raft_role server_role(server *s);

action *server_add_action(server *s, raft_effect_kind kind);
/* arrange.c: puts the actions of an answer into the order of the server's styles. */
void server_arrange(server *s);
/* errors.c.  Whether the input's write fails, and the server then gives the input up. */
bool server_would_skip(const server *s, const raft_event *input);
/* That input must be answered in this call. */
void server_skip(server *s, const raft_event *input);
/* The same file: lets the writes and reads of the answer fail as long as errors are due. */
void server_meet_errors(server *s, bool starts);

#endif
