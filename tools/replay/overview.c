/* overview.c - condenses roles and faults to a fixed width (see overview.h). */
#include "tools/replay/overview.h"

#include <string.h>

/* If a column covers several of these, it shows the last. The same goes for markers. */
enum { UNKNOWN, FOLLOWER, LEARNER, CANDIDATE, LEADER, PAUSED, DOWN };
static const struct {
    const char *symbol, *colour;
} looks[] = {
    [UNKNOWN] = {" ", ""},         [FOLLOWER] = {"-", "\033[2m"},
    [LEARNER] = {".", "\033[35m"}, [CANDIDATE] = {"?", "\033[33m"},
    [LEADER] = {"█", "\033[32m"},  [PAUSED] = {"z", "\033[31m"},
    [DOWN] = {"×", "\033[31m"},
};
enum { NO_MARKER, SECTION, HEAL, CUT, FAILURE };
static const char marker_symbols[] = " |)(!";

enum { NAME_COLUMNS_MIN = 4 };

static uint8_t look_of(const trace_node *node)
{
    if (node->crashed || node->paused)
        return node->crashed ? DOWN : PAUSED;
    if (node->role_id == SIM_FOLLOWER)
        return FOLLOWER;
    if (node->role_id == SIM_LEADER)
        return LEADER;
    if (node->role_id == SIM_LEARNER)
        return LEARNER;
    return node->unknown & SIM_STATE_ROLE ? UNKNOWN : CANDIDATE;
}

static uint8_t marker_of(const trace_event *e)
{
    static const uint8_t by_kind[SIM_EVENT_COUNT] = {
        [SIM_EVENT_SECTION] = SECTION, [SIM_EVENT_HEAL] = HEAL, [SIM_EVENT_PARTITION] = CUT};
    return trace_is_failure(e) ? FAILURE : by_kind[e->kind];
}

static void raise_to(uint8_t *cell, uint8_t value)
{
    *cell = value > *cell ? value : *cell;
}

static uint64_t column_of(const overview *cache, const trace *t, uint64_t seq)
{
    return (seq - 1) * cache->width / t->events_n;
}

static void fill(overview *cache, const trace *t, uint32_t width)
{
    *cache = (overview){.width = width};
    trace_model *model = trace_model_new(t);
    uint32_t nodes_n;
    const trace_node *nodes = trace_model_nodes(model, &nodes_n);
    uint64_t begun = 0; /* columns */
    for (const trace_event *e = t->events; trace_model_step(model); e++) {
        const uint64_t column = column_of(cache, t, e->seq);
        for (; begun <= column || begun < column_of(cache, t, e->seq + 1); begun++)
            for (uint32_t i = 0; i < nodes_n; i++)
                cache->cells[i][begun] = look_of(&nodes[i]);
        if (e->node_id)
            raise_to(&cache->cells[e->node_id - 1][column], look_of(&nodes[e->node_id - 1]));
        raise_to(&cache->markers[column], marker_of(e));
    }
    trace_model_free(model);
}

void overview_print(overview *cache, const trace *t, uint64_t seq, int columns, bool colour,
                    sim_text *out)
{
    size_t margin = NAME_COLUMNS_MIN;
    for (uint32_t i = 0; i < t->header.nodes_n; i++) {
        const size_t name = sim_text_columns(t->header.nodes[i], strlen(t->header.nodes[i]));
        margin = name > margin ? name : margin;
    }
    margin += 4; /* two blanks on each side, as in the table */
    if ((size_t)columns <= margin + 1)
        return;
    const size_t room = (size_t)columns - margin - 1;
    const uint32_t width = room < OVERVIEW_WIDTH_MAX ? (uint32_t)room : OVERVIEW_WIDTH_MAX;
    if (cache->width != width)
        fill(cache, t, width);
    for (uint32_t i = 0; i < t->header.nodes_n; i++) {
        const uint8_t *cells = cache->cells[i];
        sim_text_format(out, "  %s", t->header.nodes[i]);
        sim_text_pad(out, margin);
        for (uint32_t column = 0; column < width; column++) {
            if (colour && (!column || cells[column] != cells[column - 1]))
                sim_text_format(out, "\033[0m%s", looks[cells[column]].colour);
            sim_text_put(out, looks[cells[column]].symbol);
        }
        sim_text_put(out, colour ? "\033[0m\n" : "\n");
    }
    sim_text_pad(out, margin);
    for (uint32_t column = 0; column < width; column++)
        sim_text_add(
            out,
            column == column_of(cache, t, seq) ? "^" : &marker_symbols[cache->markers[column]],
            1);
    sim_text_char(out, '\n');
}
