/* script.c - see script.h. */
#include "scenarios/search/scripts/script.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

/* `isolate` and `elect` together cost a little less than `timeout` and `settle only`. */
enum { COST_ONLY = 30, COST_UNTIL = 20, COST_FIELDS = 20, COST_NODE = 1 };

static const struct {
    const char *word;
    uint32_t cost;
} verbs[] = {
    [SCRIPT_AS_WRITTEN] = {"", 130},         [SCRIPT_TIMEOUT] = {"timeout", 100},
    [SCRIPT_HEARTBEAT] = {"heartbeat", 100}, [SCRIPT_ELECT] = {"elect", 110},
    [SCRIPT_PROPOSE] = {"propose", 100},     [SCRIPT_SETTLE] = {"settle", 100},
    [SCRIPT_CONVERGE] = {"converge", 105},   [SCRIPT_DELIVER] = {"deliver", 160},
    [SCRIPT_DROP] = {"drop", 160},           [SCRIPT_DROP_ALL] = {"drop all", 100},
    [SCRIPT_ISOLATE] = {"isolate", 100},     [SCRIPT_HEAL] = {"heal", 100},
    [SCRIPT_CRASH] = {"crash", 180},         [SCRIPT_RESTART] = {"restart", 100},
    [SCRIPT_SNAPSHOT] = {"snapshot", 100},   [SCRIPT_HOLD_DISKS] = {"hold disk all", 180},
    [SCRIPT_SYNC] = {"sync", 180},
};

void script_add(script *s, script_line line)
{
    SIM_LIST_ADD(s, line);
}

void script_add_lines(script *s, const script *other, size_t from, size_t to)
{
    for (size_t i = from; i < to; i++)
        script_add(s, other->at[i]);
}

void script_copy(script *s, const script *other)
{
    s->n = 0;
    script_add_lines(s, other, 0, other->n);
}

void script_free(script *s)
{
    free(s->at);
    *s = (script){0};
}

static uint64_t cost_of(const script_line *line)
{
    uint64_t cost = verbs[line->verb].cost + ((uint64_t)COST_NODE * sim_count(line->nodes));
    if (script_moves_message(line) && line->text)
        cost += COST_FIELDS;
    if (line->verb == SCRIPT_SETTLE)
        cost += (line->nodes ? COST_ONLY : 0U) + (line->node || line->text ? COST_UNTIL : 0U) +
                (line->text ? strlen(line->text) / 2 : 0);
    return cost;
}

uint64_t script_cost(const script *s)
{
    uint64_t cost = 0;
    for (size_t i = 0; i < s->n; i++)
        cost += cost_of(&s->at[i]);
    return cost;
}

static void put_nodes(sim_set nodes, const sim_config *config, sim_text *out)
{
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        sim_text_char(out, ' ');
        sim_text_put(out, config->names[id - 1]);
    }
}

/* The text has its variables put in already, so each dollar sign is a literal one. */
static void put_literally(const char *text, sim_text *out)
{
    for (; *text; text++) {
        if (*text == '$')
            sim_text_char(out, '\\');
        sim_text_char(out, *text);
    }
}

static void put_settle(const script_line *line, const sim_config *config, sim_text *out)
{
    sim_text_put(out, line->nodes ? " only" : "");
    put_nodes(line->nodes, config, out);
    if (line->node) {
        sim_text_format(out, " until %s leader", config->names[line->node - 1]);
    } else if (line->text) {
        sim_text_put(out, " until ");
        put_literally(line->text, out);
    }
}

void script_write_line(const script_line *line, const sim_config *config, sim_text *out)
{
    sim_text_put(out, verbs[line->verb].word);
    if (line->verb == SCRIPT_AS_WRITTEN) {
        put_literally(line->text, out);
    } else if (line->verb == SCRIPT_SETTLE) {
        put_settle(line, config, out);
    } else if (script_moves_message(line)) {
        sim_text_format(
            out, " %s -> %s %s%s", config->names[line->node - 1], config->names[line->to - 1],
            sim_message_word(config->engine, line->type), line->text ? line->text : "");
    } else {
        put_nodes(line->nodes | sim_one(line->node), config, out);
        if (line->verb == SCRIPT_PROPOSE)
            sim_text_format(out, " \"%s\"", line->text);
        sim_text_put(out, line->verb == SCRIPT_SYNC ? " 1" : "");
    }
}
