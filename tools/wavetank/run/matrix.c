/* matrix.c - see matrix.h. */
#include "tools/wavetank/run/matrix.h"
#include "sim/base/memory.h"
#include "tools/wavetank/load/input.h"

#include <string.h>

static const given_engine core = {.engine = &sim_engine_native, .label = "native"};

/* ---- engines ----------------------------------------------------------------------------- */

/* NULL: it is missing, and that was reported. */
static const given_engine *engine_of_trace(matrix *m, const char *path)
{
    const trace_header *header = load_kept_header(path);
    const size_t len = strcspn(header->engine, " ");
    const given_engine *found = NULL;
    for (const given_engine *e = m->engines->at; e < m->engines->at + m->engines->n; e++)
        if (strlen(e->label) == len && strncmp(e->label, header->engine, len) == 0)
            found = e;
    const char *adapter = found ? NULL : outside_adapter_of_trace(header);
    if (adapter && given_engines_add(m->engines, "run", adapter) == CMD_OK)
        found = &m->engines->at[m->engines->n - 1];
    if (!found)
        found = &core;
    outside_switch(found->engine);
    return outside_of_trace(path, header) ? found : NULL;
}

/* ---- rows -------------------------------------------------------------------------------- */

/* Returns the engine that the scenario names, or NULL.  The title stays NULL if none of the
 * engines can read it. */
static const sim_engine *read_scenario(matrix *m, const given_engine *engines, uint32_t n,
                                       const char *path, matrix_row *row)
{
    const sim_engine *named = NULL;
    bool is_loaded = false;
    for (uint32_t i = 0; !is_loaded && i <= n; i++) {
        load file;
        sim_text setup = {0};
        is_loaded = load_text_on(&file, path, NULL, (scenario_features){0},
                                 i < n ? engines[i].engine : &sim_engine_native);
        if (is_loaded) {
            row->title = sim_arena_string(&m->arena, scenario_title(file.scenario));
            row->combination = sim_arena_string(&m->arena, scenario_combination(file.scenario));
            if (*row->combination) /* the title ends with it, in parentheses */
                row->title = sim_arena_text(&m->arena, row->title,
                                            strlen(row->title) - strlen(row->combination) -
                                                strlen(" ()"));
            const scenario_variable v = scenario_main_variable(file.scenario);
            if (v.label)
                row->variable = (scenario_variable){
                    sim_arena_string(&m->arena, v.label), sim_arena_string(&m->arena, v.value),
                    v.sites ? sim_arena_string(&m->arena, v.sites) : NULL};
            row->nodes = scenario_config(file.scenario)->nodes;
            scenario_flatten(file.scenario, &setup);
        }
        if (setup.len && scenario_find_line(setup.at, SCENARIO_NAMES_ENGINE))
            named = scenario_config(file.scenario)->engine;
        sim_text_free(&setup);
        load_free(&file);
    }
    return named;
}

static const char *as_part_of_file_name(matrix *m, const char *name)
{
    char *part = sim_arena_string(&m->arena, name);
    for (char *at = part; *at; at++)
        if (*at == '/' || *at == '\\' || (unsigned char)*at < ' ')
            *at = '_';
    return part;
}

/* What is known of an entry before it is repeated. */
typedef struct entry {
    matrix_row row;
    const given_engine *only; /* its one engine; NULL: each given one that `named` allows */
    const char *named;        /* by its `engine` line, or NULL */
    bool is_refused;
} entry;

static bool runs_on(const entry *e, const given_engine *engine)
{
    return !e->named || strcmp(e->named, engine->engine->name) == 0;
}

static entry read_entry(matrix *m, const load_name *name, const scenario_overrides *over)
{
    const char *path = name->path.at;
    entry e = {
        .row = {.combination = "", .run = sim_arena_string(&m->arena, name->short_name.at)}};
    if (name->is_trace && !m->engines->given_n) {
        e.only = engine_of_trace(m, path);
        e.is_refused = !e.only;
    }
    const sim_engine *named =
        e.only ? read_scenario(m, e.only, 1, path, &e.row)
               : read_scenario(m, m->engines->at, m->engines->given_n, path, &e.row);
    e.named = named ? named->name : NULL;
    if (name->is_trace) {
        scenario_overrides *own = sim_arena_take(&m->arena, sizeof *own);
        *own = input_overrides_of_trace(load_kept_header(path), over, &m->arena);
        own->failed_line = name->failed_line;
        e.row.over = own;
    }
    m->has_mistakes |= !e.row.title || e.is_refused;
    uint32_t engines_n = 0;
    const given_engine *first = &core;
    for (uint32_t i = m->engines->given_n; i-- > 0;) {
        if (runs_on(&e, &m->engines->at[i])) {
            first = &m->engines->at[i];
            engines_n++;
        }
    }
    if (!e.only && (engines_n <= 1 || !e.row.title)) /* mistakes are reported once */
        e.only = first;
    return e;
}

/* Each engine needs its own trace, so with several the name becomes "cut@etcd".  Two builds
 * with one name also get their positions, as in "cut@etcd.2". */
static void add_row(matrix *m, const load_name *name, const entry *e,
                    const given_engine *engine, load_list *to)
{
    const bool names_engine = m->engines->given_n > 1 && (!e->only || m->is_compared);
    matrix_row *row = &m->rows[to->n];
    *row = e->row;
    row->engine = engine;
    load_name added = {.path = sim_text_of(name->path.at),
                       .root = sim_text_of(trace_or_empty(name->root.at)),
                       .file = sim_text_of(name->file.at),
                       .short_name = sim_text_of(row->run),
                       .is_in_sweep = name->is_in_sweep,
                       .is_trace = name->is_trace,
                       .row = row,
                       .engine = names_engine && !m->is_compared ? engine->label : NULL};
    if (names_engine) {
        const char *part = as_part_of_file_name(m, engine->engine->name);
        sim_text_format(&added.short_name, "@%s", part);
        if (strcmp(part, engine->label) != 0)
            sim_text_format(&added.short_name, ".%td", engine - m->engines->at + 1);
    }
    SIM_LIST_ADD(to, added);
}

/* The end of the entries that run on one engine before the next engine begins.  The
 * combinations of a sweep stay together, because they share a process and a report. */
static size_t end_of_group(const matrix *m, const load_list *list, size_t first)
{
    size_t end = first + 1;
    while (!m->is_compared && end < list->n &&
           load_is_same_sweep(&list->at[first], &list->at[end]))
        end++;
    return end;
}

void matrix_expand(matrix *m, const scenario_overrides *over, load_list *list)
{
    const sim_engine *used = sim_engine_used();
    load_list all = {.refused = list->refused};
    entry *entries = sim_arena_take(&m->arena, (list->n + 1) * sizeof *entries);
    m->rows =
        sim_arena_take(&m->arena, (list->n + 1) * (m->engines->given_n + 1) * sizeof *m->rows);
    m->has_mistakes = false;
    for (size_t first = 0, end; first < list->n; first = end) {
        end = end_of_group(m, list, first);
        for (size_t i = first; i < end; i++) {
            entries[i] = read_entry(m, &list->at[i], over);
            if (entries[i].is_refused)
                load_add_refusal(&all, CMD_USAGE, list->at[i].path.at, "its engine is missing");
            else if (entries[i].only)
                add_row(m, &list->at[i], &entries[i], entries[i].only, &all);
        }
        for (const given_engine *engine = m->engines->at;
             engine < m->engines->at + m->engines->given_n; engine++)
            for (size_t i = first; i < end; i++)
                if (!entries[i].only && runs_on(&entries[i], engine))
                    add_row(m, &list->at[i], &entries[i], engine, &all);
    }
    outside_switch(used);
    memset(&list->refused, 0, sizeof list->refused);
    load_list_free(list);
    *list = all;
}

/* ---- engines that judge nothing ---------------------------------------------------------- */

/* results: NULL before the runs. */
static bool has_row(const given_engine *engine, const load_list *list,
                    const run_result *results)
{
    for (size_t i = 0; i < list->n; i++)
        if (list->at[i].row->engine == engine &&
            (!results || results[i].verdict != RUN_NOT_APPLICABLE))
            return true;
    return false;
}

void matrix_refuse_unused(const matrix *m, load_list *list)
{
    if (m->engines->given_n < 2 || m->has_mistakes || !list->n)
        return;
    for (const given_engine *e = m->engines->at; e < m->engines->at + m->engines->given_n; e++)
        if (!has_row(e, list, NULL))
            load_refuse(list, CMD_USAGE, "run", "each has an `engine` line that names another",
                        "run: no scenario would run on --engine %s", e->label);
}

void matrix_refuse_unjudged(const matrix *m, load_list *list, const run_result *results)
{
    for (const given_engine *e = m->engines->at;
         m->engines->given_n > 1 && e < m->engines->at + m->engines->given_n; e++)
        if (has_row(e, list, NULL) && !has_row(e, list, results))
            load_refuse(list, CMD_USAGE, "run", "choose another engine, or other scenarios",
                        "run: no scenario was applicable to --engine %s", e->label);
}
