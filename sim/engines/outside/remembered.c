/* remembered.c - answers a call from a table if a node has had the same calls before.
 *
 * A search of every order repeats the beginning of a run thousands of times.  If the engine
 * declares `independent_nodes`, a node's answer depends only on its calls since `start`.  The
 * engine gets the skipped calls when the node first has one that is not in the table. */
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "sim/engines/outside/inner.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    SLOTS = 1 << 18,
    ANSWERS_MAX = SLOTS / 2,
    TEXT_BYTES_MAX = 16 << 20, /* the parsed values take about five times as much */
};

typedef struct slot {
    uint64_t calls;         /* hash of all calls of a node since its start */
    uint64_t text;          /* hash of the answer to the last of them */
    const sim_json *answer; /* NULL: free */
} slot;

static struct {
    slot *slots; /* by open addressing; NULL: remembering is off */
    size_t answers, text_bytes;
    sim_arena arena;
    bool was_wrong;
} table;

bool outside_remembered_wrongly(void)
{
    return table.was_wrong;
}

void outside_remember(bool on)
{
    free(table.slots);
    sim_arena_free(&table.arena);
    table.answers = table.text_bytes = 0;
    table.was_wrong = false;
    table.slots = on ? sim_alloc(SLOTS * sizeof *table.slots) : NULL;
}

bool outside_remembers(const outside_program *p)
{
    return table.slots && outside_has_independent_nodes(&p->engine);
}

static bool is_full(void)
{
    return table.answers >= ANSWERS_MAX || table.text_bytes >= TEXT_BYTES_MAX;
}

void outside_forget_if_full(void)
{
    if (is_full() && !table.was_wrong)
        outside_remember(true);
}

static slot *slot_for(uint64_t calls)
{
    size_t i = (size_t)calls & (SLOTS - 1);
    while (table.slots[i].answer && table.slots[i].calls != calls)
        i = (i + 1) & (SLOTS - 1);
    return &table.slots[i];
}

/* Gives the engine the calls that it has not seen, which also checks its declaration. */
static bool catch_up(outside_node *n)
{
    uint64_t calls = n->calls_sent;
    for (size_t at = 0, length; at < n->skipped.len; at += length) {
        const char *line = n->skipped.at + at;
        length = (size_t)(strchr(line, '\n') + 1 - line);
        calls = sim_hash_bytes(calls, line, length);
        size_t said_length;
        const char *said = outside_child_ask(n->child, line, length, &said_length);
        if (!said)
            return false;
        if (sim_hash_bytes(0, said, said_length) != slot_for(calls)->text) {
            table.was_wrong = true;
            outside_child_blame(n->child, "answers the same calls differently");
            return false;
        }
    }
    assert(calls == n->calls || !n->skipped.len);
    sim_text_clear(&n->skipped);
    return true;
}

static const sim_json *ask_and_remember(outside_node *n, uint64_t calls)
{
    const sim_text *line = &n->cluster->line;
    n->is_in_engine = n->cluster->is_in_engine = true;
    if (!catch_up(n))
        return NULL;
    n->calls = n->calls_sent = calls;
    if (is_full())
        return outside_ask_line(n->child, line, &n->step);
    size_t length;
    const char *said = outside_child_ask(n->child, line->at, line->len, &length);
    if (!said)
        return NULL;
    *slot_for(calls) = (slot){
        .calls = calls,
        .text = sim_hash_bytes(0, said, length),
        .answer = outside_read_line(n->child, sim_arena_text(&table.arena, said, length),
                                    length, &table.arena),
    };
    table.answers++;
    table.text_bytes += length;
    return slot_for(calls)->answer;
}

const sim_json *outside_ask_remembering(outside_node *n)
{
    const sim_text *line = &n->cluster->line;
    const uint64_t calls = sim_hash_bytes(n->calls, line->at, line->len);
    const sim_json *known = slot_for(calls)->answer;
    if (!known || !outside_child_is_well(n->child))
        return ask_and_remember(n, calls);
    sim_text_add(&n->skipped, line->at, line->len);
    n->calls = calls;
    return known;
}
