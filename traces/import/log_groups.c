/* log_groups.c - lists the Raft groups of a log, and makes a cluster of each selected one.
 *
 * A recording has a limited number of nodes. If the groups name more servers, those with two
 * leaders in a term come first, and then those with the most leaderships. */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/import/log_facts.h"
#include "traces/import/log_names.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

typedef struct group_facts {
    log_group *group;
    log_facts facts;
} group_facts;

static int by_group(const void *a, const void *b)
{
    const log_fact *x = a, *y = b;
    return x->group != y->group ? SIM_COMPARE(x->group, y->group) : log_by_order(a, b);
}

static int by_name(const void *a, const void *b)
{
    return log_name_compare(((const group_facts *)a)->group->name,
                            ((const group_facts *)b)->group->name);
}

static int by_importance(const void *a, const void *b)
{
    const log_group *x = ((const group_facts *)a)->group, *y = ((const group_facts *)b)->group;
    if (x->two_leaders != y->two_leaders)
        return x->two_leaders ? -1 : 1;
    if (x->led_terms != y->led_terms)
        return SIM_COMPARE(y->led_terms, x->led_terms);
    return x->lines != y->lines ? SIM_COMPARE(y->lines, x->lines) : by_name(a, b);
}

static uint64_t count_lines(log_facts facts)
{
    uint64_t lines = 0;
    for (const log_fact *fact = facts.at; fact < facts.at + facts.n; fact++)
        lines += fact == facts.at || fact->line != fact[-1].line || fact->part != fact[-1].part;
    return lines;
}

static log_group describe(const log_import *import, log_facts facts, sim_key_table *leaders)
{
    log_group group = {import->groups.at[facts.at->group].text, .lines = count_lines(facts)};
    for (const log_fact *fact = facts.at; fact < facts.at + facts.n; fact++) {
        const uint32_t leader = fact->kind == FACT_SEES_LEADER ? fact->peer : fact->server;
        if (!fact->has_term || !leader ||
            (fact->kind != FACT_LEADER && fact->kind != FACT_SEES_LEADER))
            continue;
        uint32_t *known = sim_key_value(leaders, fact->group, fact->term, 0);
        group.led_terms += !*known;
        group.two_leaders |= *known && *known != leader;
        *known = leader;
        if (fact->term > group.term) {
            group.term = fact->term;
            group.leader = import->labels.at[leader].text;
        }
    }
    return group;
}

/* Fills the result's groups in the order of their names. The caller frees the list. */
static group_facts *list_groups(log_import *import)
{
    log_result *result = &import->result;
    log_group *unsorted = sim_alloc(import->groups.n * sizeof *unsorted);
    group_facts *list = sim_alloc(import->groups.n * sizeof *list);
    sim_key_table leaders = {0};
    const log_fact *const end = import->facts.at + import->facts.n;
    for (log_facts facts = {import->facts.at, 0}; (facts.at += facts.n) < end;) {
        for (facts.n = 0;
             facts.at + facts.n < end && facts.at[facts.n].group == facts.at->group;)
            facts.n++;
        if (!facts.at->group)
            continue;
        unsorted[result->groups_n] = describe(import, facts, &leaders);
        list[result->groups_n] = (group_facts){&unsorted[result->groups_n], facts};
        result->groups_n++;
    }
    qsort(list, result->groups_n, sizeof *list, by_name);
    result->groups = sim_alloc(import->groups.n * sizeof *result->groups);
    for (uint32_t i = 0; i < result->groups_n; i++) {
        result->groups[i] = *list[i].group;
        list[i].group = &result->groups[i];
    }
    sim_key_table_free(&leaders);
    free(unsorted);
    return list;
}

/* Adds the group's servers to those of the recording, if they fit. */
static bool add_servers(log_facts facts, uint32_t *labels, uint32_t *labels_n)
{
    uint32_t n = *labels_n;
    for (const log_fact *fact = facts.at; fact < facts.at + facts.n; fact++) {
        for (int is_peer = 0; is_peer < 2; is_peer++) {
            const uint32_t label = is_peer ? fact->peer : fact->server;
            uint32_t i = n;
            while (i && labels[i - 1] != label)
                i--;
            if (label && !i && n == SIM_NODES_MAX)
                return false;
            if (label && !i)
                labels[n++] = label;
        }
    }
    *labels_n = n;
    return true;
}

static void remove_facts(log_import *import, log_facts facts)
{
    log_discount_lines(import, count_lines(facts));
    for (size_t i = 0; i < facts.n; i++)
        facts.at[i].kind = FACT_REMOVED;
}

/* CockroachDB writes range 48 as r48. */
bool log_group_is_wanted(log_span name, const char *wanted)
{
    const size_t len = strlen(wanted);
    const bool has_prefix =
        len == name.len + 1 && wanted[0] == 'r' && isdigit((unsigned char)wanted[1]);
    return len == name.len + has_prefix && memcmp(name.at, wanted + has_prefix, name.len) == 0;
}

static bool is_wanted(const log_group *group, const char *wanted)
{
    return log_group_is_wanted((log_span){group->name, strlen(group->name)}, wanted);
}

/* Returns the number of selected groups. */
static uint32_t select_groups(log_import *import, group_facts *list)
{
    const char *wanted = import->options.group;
    uint32_t labels[SIM_NODES_MAX], labels_n = 0, n = 0;
    qsort(list, import->result.groups_n, sizeof *list, by_importance);
    for (group_facts *g = list; g < list + import->result.groups_n; g++) {
        g->group->selected = wanted ? is_wanted(g->group, wanted)
                                    : add_servers(g->facts, labels, &labels_n) || !n;
        n += g->group->selected;
        for (size_t i = 0; i < g->facts.n; i++)
            g->facts.at[i].group = (uint32_t)(g->group - import->result.groups) + 1;
        if (!g->group->selected)
            remove_facts(import, g->facts);
    }
    return n;
}

static bool refuse_group(log_import *import)
{
    const uint32_t n = import->result.groups_n;
    if (!n)
        return log_refuse(import, "omit --group", "no Raft line names a group");
    return log_refuse(import, "without --group, the report lists the groups",
                      "the logs have %" PRIu32 " group%s, such as '%s', but not '%s'", n,
                      sim_plural(n), import->result.groups->name, import->options.group);
}

bool log_select_groups(log_import *import)
{
    bool has_remarks = false; /* the wanted group may have nothing else */
    for (size_t i = 0; import->options.group && i < import->runs_n; i++)
        has_remarks |= import->runs[i].group != NULL;
    if (!import->groups.n)
        return !import->options.group || has_remarks || refuse_group(import);
    log_sort(&import->facts, by_group);
    log_facts ungrouped = {import->facts.at, 0};
    while (ungrouped.n < import->facts.n && !ungrouped.at[ungrouped.n].group)
        ungrouped.n++;
    group_facts *list = list_groups(import);
    const uint32_t selected = select_groups(import, list);
    free(list);
    import->result.group_sections = selected > 1;
    if (selected > 1) {
        if (ungrouped.n)
            log_warn(import,
                     "Left out: lines that name no Raft group, such as %s. With --group, they "
                     "count for that group.",
                     log_place(import, ungrouped.at));
        remove_facts(import, ungrouped);
        for (size_t i = 0; i < import->facts.n; i++)
            import->facts.at[i].cluster = import->facts.at[i].group;
    }
    log_sort(&import->facts, log_by_order);
    return selected || !import->options.group || has_remarks || refuse_group(import);
}
