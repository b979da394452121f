/* option_history.c - reads the options from the header and the commands (see
 * traces/model/node_options.h). */
#include "traces/model/option_history.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/model/rules.h"
#include "traces/model/typed_fields.h"

#include <assert.h>
#include <stdlib.h>

/* TRACE_OPTION_COUNT if this release has no such option. */
static trace_option_id option_named(const char *name, size_t len)
{
    trace_option_id option = 0;
    while (option < TRACE_OPTION_COUNT &&
           (strncmp(sim_option_table[option].name, name, len) != 0 ||
            sim_option_table[option].name[len]))
        option++;
    return option;
}

/* A recording may have any text as a value.  One that is not valid sets nothing. */
static void apply(option_history *h, option_state *state, trace_setting setting)
{
    assert(setting.option < TRACE_OPTION_COUNT);
    sim_text mistake = {0};
    sim_options values = state->values;
    if (!setting.value || !sim_options_set(&values, sim_option_table[setting.option].name,
                                           setting.value, &mistake)) {
        trace_setting *kept = sim_arena_take(&h->arena, sizeof *kept);
        *kept = setting;
        state->settings[setting.option] = kept;
        state->values = values;
    }
    sim_text_free(&mistake);
}

/* ---- the cluster ---- */

/* In a list of "NAME=VALUE": the last value of this option, or NULL. */
static const char *listed_value(const char *const *list, uint32_t n, trace_option_id option)
{
    while (n--) {
        const size_t len = strcspn(list[n], "=");
        if (list[n][len] && option_named(list[n], len) == option)
            return list[n] + len + 1;
    }
    return NULL;
}

static uint32_t cluster_line(const trace *t, trace_option_id option)
{
    const trace_header *h = &t->header;
    if (listed_value(h->overrides, h->overrides_n, option))
        return 0;
    if (!h->option_lines_n)
        return trace_option_line_in_source(t, sim_option_table[option].name);
    const char *listed = listed_value(h->option_lines, h->option_lines_n, option);
    uint64_t line = 0;
    return listed && trace_parse_u64(listed, &line) && line <= UINT32_MAX ? (uint32_t)line : 0;
}

static void read_header(option_history *h, const trace *t)
{
    const sim_set all = sim_first_nodes(t->header.nodes_n);
    trace_setting *unset = sim_arena_take(&h->arena, TRACE_OPTION_COUNT * sizeof *unset);
    sim_options_default(&h->cluster.values);
    for (trace_option_id option = 0; option < TRACE_OPTION_COUNT; option++) {
        unset[option] = (trace_setting){option, .nodes = all};
        h->cluster.settings[option] = &unset[option];
    }
    for (uint32_t i = 0; i < t->header.options_n; i++) {
        const trace_option *given = &t->header.options[i];
        const trace_option_id option = option_named(given->name, strlen(given->name));
        if (option < TRACE_OPTION_COUNT)
            apply(h, &h->cluster,
                  (trace_setting){option, given->value, cluster_line(t, option), .nodes = all});
    }
}

/* ---- single nodes ---- */

static option_state *state_since(option_history *h, sim_id node, uint64_t since)
{
    option_states *own = &h->own[node];
    assert(!own->n || own->at[own->n - 1].since <= since);
    if (!own->n || own->at[own->n - 1].since < since) {
        own->at = sim_grow(own->at, &own->capacity, own->n + 1, sizeof *own->at);
        own->at[own->n] = own->n ? own->at[own->n - 1] : h->cluster;
        own->at[own->n++].since = since;
    }
    return &own->at[own->n - 1];
}

static void mention(option_history *h, trace_option_id option)
{
    size_t i = 0;
    while (i < h->mentioned_n && h->mentioned[i] != option)
        i++;
    assert(i < TRACE_OPTION_COUNT);
    h->mentioned[i] = option;
    h->mentioned_n += i == h->mentioned_n;
}

/* The command has its options as "pre_vote on, heartbeat 20ms". */
static void read_settings(option_history *h, const trace *t, const trace_event *command,
                          option_state *state)
{
    const sim_set nodes = trace_command_nodes(t, command);
    for (const char *at = command->as->command.options; *(at += strspn(at, ", "));) {
        const size_t name_len = strcspn(at, " ,");
        const trace_option_id option = option_named(at, name_len);
        at += name_len + strspn(at + name_len, " ");
        const size_t len = strcspn(at, ",");
        const char *value = sim_arena_text(&h->arena, at, len);
        at += len;
        if (option == TRACE_OPTION_COUNT)
            continue;
        apply(h, state, (trace_setting){option, value, command->line, nodes, command});
        mention(h, option);
    }
}

static bool sets_options(const trace_event *e)
{
    return e->kind == SIM_EVENT_COMMAND && e->as->command.options;
}

/* A node that refuses to start on a damaged disk has its new options all the same. */
static bool is_start(const trace_event *e)
{
    return e->node_id && (e->kind == SIM_EVENT_RESTART ||
                          (trace_disk_op(e) == SIM_DISK_OP_CORRUPT && e->as->disk.what));
}

static void read_event(option_history *h, const trace *t, const trace_event *e)
{
    if (sets_options(e) && trace_verb(e) == SIM_VERB_OPTION) {
        for (sim_id id = 0; (id = sim_next(trace_command_nodes(t, e), id));) {
            /* Only a recording can have this line after a restart with options. */
            const option_states *own = &h->own[id];
            const bool is_late = own->n && own->at[own->n - 1].since;
            read_settings(h, t, e, state_since(h, id, is_late ? e->seq : 0));
        }
    } else if (is_start(e) && e->cause && sets_options(&t->events[e->cause - 1])) {
        read_settings(h, t, &t->events[e->cause - 1], state_since(h, e->node_id, e->seq));
    }
}

/* ---- the whole ---- */

void option_history_read(option_history *h, const trace *t)
{
    if (h->is_read)
        return;
    h->is_read = true;
    read_header(h, t);
    /* Most runs have no such command, and then this loop is the only cost. */
    const trace_event *e = t->events, *end = t->events + t->events_n;
    while (e < end && !sets_options(e))
        e++;
    for (; e < end; e++)
        read_event(h, t, e);
}

const option_state *option_history_at(option_history *h, const trace *t, sim_id node,
                                      uint64_t seq)
{
    assert(node >= 1 && node <= t->header.nodes_n && seq <= t->events_n);
    option_history_read(h, t);
    const option_states *own = &h->own[node];
    size_t low = 0;
    SIM_LOWER_BOUND(low, own->n, own->at[low].since <= seq);
    return low ? &own->at[low - 1] : &h->cluster;
}

void option_history_free(option_history *h)
{
    for (size_t id = 0; id <= SIM_NODES_MAX; id++)
        free(h->own[id].at);
    sim_arena_free(&h->arena);
}

bool trace_is_of_built_in_core(const trace *t)
{
    return !t->foreign && strcmp(t->header.engine, "native") == 0;
}

bool trace_obeys_options(const trace *t)
{
    return t->foreign || trace_is_of_built_in_core(t);
}
