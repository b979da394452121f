/* script.h - commands of manual mode as data, which a search makes and a reduction edits.
 *
 * A script owns its array.  The texts of its lines belong to whoever has made them. */
#ifndef SCENARIOS_SEARCH_SCRIPTS_SCRIPT_H
#define SCENARIOS_SEARCH_SCRIPTS_SCRIPT_H
#include "sim/sim.h"

typedef enum script_verb {
    SCRIPT_AS_WRITTEN, /* `text` is the whole line */
    SCRIPT_TIMEOUT,
    SCRIPT_HEARTBEAT,
    SCRIPT_ELECT,
    SCRIPT_PROPOSE, /* `text`, which needs no escapes */
    SCRIPT_SETTLE,  /* only `nodes`, until `node` leads or `text` holds; each may be zero */
    SCRIPT_CONVERGE,
    SCRIPT_DELIVER, /* from `node` to `to`; `text` has fields that select it, or is NULL */
    SCRIPT_DROP,    /* the same */
    SCRIPT_DROP_ALL,
    SCRIPT_ISOLATE, /* `nodes` */
    SCRIPT_HEAL,
    SCRIPT_CRASH,
    SCRIPT_RESTART,
    SCRIPT_SNAPSHOT,
    SCRIPT_HOLD_DISKS,
    SCRIPT_SYNC, /* one write */
} script_verb;

typedef struct script_line {
    script_verb verb;
    sim_id node, to;
    uint8_t type;  /* of the message, as the engine numbers them */
    bool is_fixed; /* no reduction touches it */
    sim_set nodes;
    const char *text;
    uint32_t stage; /* its place in a scenario; it never falls within a script */
    /* Optional, from 1.  `cause` is the line that has sent the message or begun the write. */
    uint32_t id, cause;
} script_line;

typedef struct script { /* zero is empty */
    script_line *at;
    size_t n, capacity;
} script;

void script_add(script *s, script_line line);
/* Appends the lines from `from` up to `to` of another script. */
void script_add_lines(script *s, const script *other, size_t from, size_t to);
void script_copy(script *s, const script *other);
void script_free(script *s);
/* How hard it is to read. */
uint64_t script_cost(const script *s);
/* Appends the command, without a newline.  The configuration must name its nodes and engine. */
void script_write_line(const script_line *line, const sim_config *config, sim_text *out);

static inline bool script_moves_message(const script_line *line)
{
    return line->verb == SCRIPT_DELIVER || line->verb == SCRIPT_DROP;
}

#endif
