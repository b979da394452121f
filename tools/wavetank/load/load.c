/* load.c - scenarios from disk, and the names that they go by (see load.h).  It is part of the
 * C library, so it prints nothing; load_find.c has what only the program needs. */
#include "tools/wavetank/load/load.h"
#include "scenarios/lang/corrections.h"

#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "sim/base/shell.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/machine_paths.h"
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

bool load_file(const char *path, size_t max, sim_text *out, files_error *error)
{
    static struct kept_pipe {
        sim_text path, bytes;
        files_error error;
    } * pipes;
    static size_t pipes_n, pipes_capacity;
    struct stat status;
    if (strcmp(path, "-") != 0 && (stat(path, &status) != 0 || S_ISREG(status.st_mode)))
        return files_read(path, max, out, error);
    size_t i = 0;
    while (i < pipes_n && strcmp(pipes[i].path.at, path) != 0)
        i++;
    if (i == pipes_n) {
        pipes = sim_grow(pipes, &pipes_capacity, ++pipes_n, sizeof *pipes);
        pipes[i] = (struct kept_pipe){0};
        sim_text_put(&pipes[i].path, path);
        if (!files_read(path, max, &pipes[i].bytes, &pipes[i].error))
            sim_text_free(&pipes[i].bytes);
    }
    *error = pipes[i].error;
    if (pipes[i].bytes.len > max) { /* it was first read as a trace */
        error->too_large = true;
        snprintf(error->text, sizeof error->text, "%.900s is too large: more than %zu bytes", path,
                 max);
    }
    if (!*error->text)
        sim_text_add(out, pipes[i].bytes.at, pipes[i].bytes.len);
    return !*error->text;
}

/* ---- combinations ----------------------------------------------------------------- */

const char *load_ending_of(const char *path)
{
    return path + strlen(path) - (files_ends_in(path, ".scenario") ? strlen(".scenario") : 0);
}

/* The '@' before the name of a combination, or NULL. */
static const char *combination_mark(const char *path)
{
    const char *mark = strrchr(path, '@');
    return mark && strchr(mark, '=') && !strchr(mark, '/') ? mark : NULL;
}

/* The same, unless a file has this very name. */
const char *load_combination_mark(const char *path)
{
    const char *mark = combination_mark(path);
    return mark && !files_exists(path) ? mark : NULL;
}

void load_source_path(const char *path, sim_text *out)
{
    const char *mark = load_combination_mark(path);
    if (mark)
        sim_text_add(out, path, (size_t)(mark - path));
    sim_text_put(out, mark ? load_ending_of(path) : path);
}

/* A quick test that saves parsing most files twice. */
static bool may_have_combinations(const char *path)
{
    sim_text text = {0};
    bool found = false;
    if (load_file(path, SCENARIO_TEXT_MAX, &text, &(files_error){0}) && text.len &&
        sim_text_decode(&text, &(sim_decode_error){0})) {
        text.at[sim_spaces_normalize(text.at, text.len)] = '\0';
        for (const char *line = text.at; line && !found; line = strchr(line, '\n')) {
            line += strspn(line, "\n\r\t ");
            found = strncmp(line, "with", strlen("with")) == 0;
        }
    }
    sim_text_free(&text);
    return found;
}

/* Whether each part of `wanted`, such as "cluster=5,pre_vote=on", is a part of the name. */
static bool has_parts(const char *name, const char *wanted)
{
    sim_text all = sim_text_formatted(",%s,", name);
    bool has_all = true;
    while (has_all && *wanted) {
        const size_t len = strcspn(wanted, ",");
        sim_text part = sim_text_formatted(",%.*s,", (int)len, wanted);
        has_all = strstr(all.at, part.at) != NULL;
        sim_text_free(&part);
        wanted += len + (wanted[len] == ',');
    }
    sim_text_free(&all);
    return has_all;
}

/* Lists those that have the wanted parts, or none if the scenario has mistakes with this
 * engine. */
static bool list_combinations(const char *path, const char *text, const char *wanted,
                              const sim_engine *engine, const scenario_overrides *over,
                              files_list *out)
{
    const char *ending = load_ending_of(path);
    load l;
    const bool valid = load_text_on(&l, path, text, (scenario_features){0}, engine);
    for (uint32_t i = 0; valid && i < scenario_combinations_n(l.scenario); i++) {
        sim_text name = {0}, whole = {0};
        scenario_combination_name(l.scenario, i, NULL, &name);
        const bool is_wanted = has_parts(name.at, wanted);
        sim_text_clear(&name);
        scenario_combination_name(l.scenario, i, over, &name);
        sim_text_format(&whole, "%.*s%s%s%s", (int)(ending - path), path, name.len ? "@" : "",
                        name.at, ending);
        if (is_wanted)
            files_list_add(out, whole.at);
        sim_text_free(&name);
        sim_text_free(&whole);
    }
    const bool is_sweep = valid && out->n > 1 && scenario_main_variable(l.scenario).label;
    load_free(&l);
    return is_sweep;
}

bool load_text_combinations(const char *path, const char *text, const scenario_overrides *over,
                            files_list *out)
{
    const char *mark = load_combination_mark(path);
    sim_text file = {0}, wanted = sim_text_of("");
    bool is_sweep = false;
    load_source_path(path, &file);
    if (mark)
        sim_text_add(&wanted, mark + 1, (size_t)(load_ending_of(mark) - mark - 1));
    if (text || may_have_combinations(file.at)) {
        /* Another engine may lack what only some combinations need. */
        is_sweep = list_combinations(file.at, text, wanted.at, &sim_engine_native, over, out);
        if (!out->n && sim_engine_used() != &sim_engine_native)
            is_sweep = list_combinations(file.at, text, wanted.at, sim_engine_used(), over, out);
    }
    if (mark && out->n == 1) /* it keeps the name that it was given */
        files_list_free(out);
    if (!out->n)
        files_list_add(out, path);
    sim_text_free(&file);
    sim_text_free(&wanted);
    return is_sweep;
}

bool load_is_same_sweep(const load_name *a, const load_name *b)
{
    if (!a->is_in_sweep || !b->is_in_sweep || a->engine != b->engine)
        return false;
    const ptrdiff_t len = combination_mark(a->path.at) - a->path.at;
    return combination_mark(b->path.at) - b->path.at == len &&
           memcmp(a->path.at, b->path.at, (size_t)len) == 0;
}

bool load_combinations(const char *path, const scenario_overrides *over, files_list *out)
{
    return load_text_combinations(path, NULL, over, out);
}

/* ---- names ------------------------------------------------------------------------ */

/* The nearest folder of an absolute path that is called "scenarios"; 0: there is none. */
static size_t root_called_scenarios(const char *absolute)
{
    static const char word[] = "/scenarios/";
    size_t found = 0;
    for (const char *at = absolute; (at = strstr(at, word)) != NULL; at++)
        found = (size_t)(at - absolute) + strlen(word) - 1;
    return found;
}

static bool is_below(const char *path, const sim_text *folder)
{
    return folder->len == 1 ||
           (strncmp(path, folder->at, folder->len) == 0 && path[folder->len] == '/');
}

static bool find_root(const char *absolute, const char *given, sim_text *root,
                      files_error *error)
{
    size_t len = root_called_scenarios(absolute);
    if (len > 0) {
        sim_text_add(root, absolute, len);
        return true;
    }
    if (!files_absolute(".", root, error))
        return false;
    if (is_below(absolute, root))
        return true;
    sim_text_clear(root);
    if (files_is_folder(given))
        return files_absolute(given, root, error);
    sim_text_add(root, absolute, (size_t)(strrchr(absolute, '/') - absolute));
    return true;
}

/* path as seen from root: "a/b", "../a". */
static void add_relative(const char *path, const char *root, sim_text *out)
{
    size_t common = 0;
    for (size_t i = 0;; i++) {
        bool end_path = path[i] == '/' || path[i] == '\0';
        bool end_root = root[i] == '/' || root[i] == '\0';
        if (end_path && end_root)
            common = i;
        if (path[i] != root[i] || path[i] == '\0')
            break;
    }
    for (const char *at = root + common; *at; at++)
        if (*at == '/' && at[1] != '\0')
            sim_text_put(out, "../");
    sim_text_put(out, path + common + (path[common] == '/'));
}

bool load_name_find(load_name *n, const char *path, const char *given, files_error *error)
{
    *n = (load_name){0};
    sim_text absolute = {0}, of_stdin = {0};
    if (path[0] == '-' && (!path[1] || load_combination_mark(path) == path + 1))
        sim_text_format(&of_stdin, "stdin%s.scenario", path + 1);
    bool good = files_absolute(of_stdin.len ? of_stdin.at : path, &absolute, error) &&
                find_root(absolute.at, given, &n->root, error);
    if (good) {
        sim_text_put(&n->path, path);
        add_relative(absolute.at, n->root.at, &n->file);
        size_t len = n->file.len;
        if (files_ends_in(n->file.at, ".scenario"))
            len -= strlen(".scenario");
        sim_text_add(&n->short_name, n->file.at, len);
    } else {
        load_name_free(n);
    }
    sim_text_free(&absolute);
    sim_text_free(&of_stdin);
    return good;
}

void load_name_free(load_name *n)
{
    sim_text_free(&n->path);
    sim_text_free(&n->root);
    sim_text_free(&n->file);
    sim_text_free(&n->short_name);
}

/* ---- texts ------------------------------------------------------------------------ */

/* What one parse needs to read the files that it includes. */
typedef struct reader {
    const trace_header *header; /* the texts stand there; NULL: on disk */
    sim_text resolved, text;
    const char *mark;         /* where the path names a combination, or NULL */
    const sim_engine *engine; /* as in scenario_loader */
    files_list *read;
    files_error error;
} reader;

void load_include_path(const char *from, const char *path, sim_text *out)
{
    const char *slash = strrchr(from, '/');
    if (path[0] != '/' && slash)
        sim_text_add(out, from, (size_t)(slash - from) + 1);
    sim_text_put(out, path);
    files_tidy(out);
}

static bool read_from_header(reader *r, const char **text, size_t *len)
{
    for (uint32_t i = 0; i < r->header->source_n; i++) {
        const trace_source *s = &r->header->source[i];
        if (strcmp(s->path, r->resolved.at) != 0)
            continue;
        *text = s->text;
        *len = s->len;
        return true;
    }
    snprintf(r->error.text, sizeof r->error.text, "the trace does not hold the file %.900s",
             r->resolved.at);
    return false;
}

static bool read_include(void *self, const char *from, const char *path, const char **resolved,
                         const char **text, size_t *len, const char **error)
{
    reader *r = self;
    sim_text_clear(&r->resolved);
    load_include_path(from, path, &r->resolved);
    *resolved = r->resolved.at;
    *error = r->error.text;
    if (r->header)
        return read_from_header(r, text, len);
    sim_text_clear(&r->text);
    if (!files_list_has(r->read, r->resolved.at))
        files_list_add(r->read, r->resolved.at);
    if (!files_read(r->resolved.at, SCENARIO_TEXT_MAX, &r->text, &r->error))
        return false;
    *text = r->text.at;
    *len = r->text.len;
    return true;
}

static void parse(load *l, const char *path, const char *text, size_t len, reader *r,
                  scenario_features features)
{
    scenario_loader loader = {read_include, r, r->engine};
    sim_text name = {0};
    if (r->mark)
        sim_text_add(&name, r->mark + 1, (size_t)(load_ending_of(r->mark) - r->mark - 1));
    l->scenario = r->mark ? scenario_parse_combination(path, name.at, text, len, &loader,
                                                       &features, &l->diags)
                          : scenario_parse(path, text, len, &loader, &features, &l->diags);
    sim_text_free(&name);
    sim_text_free(&r->resolved);
    sim_text_free(&r->text);
}

typedef struct kept_scenario {
    sim_text path, text;
    const trace_header *header;
} kept_scenario;

static struct {
    kept_scenario *at;
    size_t n, capacity;
} kept_scenarios;

static const kept_scenario *find_kept(const char *path)
{
    for (size_t i = kept_scenarios.n; i-- > 0;)
        if (strcmp(kept_scenarios.at[i].path.at, path) == 0)
            return &kept_scenarios.at[i];
    return NULL;
}

void load_keep(const char *path, const trace_header *header, const char *text)
{
    const kept_scenario added = {sim_text_of(path), text ? sim_text_of(text) : (sim_text){0},
                                 header};
    SIM_LIST_ADD(&kept_scenarios, added);
}

const trace_header *load_kept_header(const char *path)
{
    const kept_scenario *found = find_kept(path);
    return found ? found->header : NULL;
}

/* text: NULL for that of the header. */
static bool parse_header(load *l, const trace_header *header, const char *text,
                         const sim_engine *engine)
{
    reader r = {.header = header, .mark = combination_mark(header->scenario), .engine = engine};
    const trace_source *s = &header->source[0];
    l->diags.is_lenient = true;
    sim_text_add(&l->text, text ? text : s->text, text ? strlen(text) : s->len);
    parse(l, s->path, l->text.at, l->text.len, &r, (scenario_features){0});
    return l->diags.errors == 0;
}

bool load_text_on(load *l, const char *path, const char *text, scenario_features features,
                  const sim_engine *engine)
{
    *l = (load){0};
    reader r = {.mark = load_combination_mark(path), .engine = engine, .read = &l->read};
    sim_text file = {0};
    load_source_path(path, &file);
    files_list_add(&l->read, file.at);
    const kept_scenario *stand_in = find_kept(file.at);
    if (stand_in && !text)
        text = stand_in->text.at;
    if (stand_in && stand_in->header) {
        sim_text_free(&file);
        return parse_header(l, stand_in->header, text, engine);
    }
    if (text)
        sim_text_put(&l->text, text);
    if (text || load_file(file.at, (size_t)SCENARIO_TEXT_MAX, &l->text, &l->error))
        parse(l, file.at, l->text.at, l->text.len, &r, features);
    if (r.mark && l->scenario && !l->diags.errors && !scenario_combinations_n(l->scenario)) {
        load_free(l);
        snprintf(l->error.text, sizeof l->error.text,
                 "cannot read %.400s: there is no such file, and %.400s has no 'with' line",
                 path, file.at);
    }
    sim_text_free(&file);
    return l->scenario && l->diags.errors == 0;
}

bool load_text(load *l, const char *path, const char *text, scenario_features features)
{
    return load_text_on(l, path, text, features, NULL);
}

bool load_suits_core(const char *path, const char *text, scenario_features features)
{
    if (sim_engine_used() == &sim_engine_native)
        return false;
    load l;
    const bool is_sound = load_text_on(&l, path, text, features, &sim_engine_native);
    load_free(&l);
    return is_sound;
}

bool load_from_header(load *l, const trace_header *header)
{
    *l = (load){0};
    if (header->source_n == 0) {
        snprintf(l->error.text, sizeof l->error.text, "its header holds no scenario");
        return false;
    }
    return parse_header(l, header, NULL, NULL);
}

static void mention_fix(const load *l, sim_text *out)
{
    const char *path = l->read.n ? l->read.at[0] : "-"; /* a trace has no file to correct */
    uint32_t n = 0;
    for (uint32_t i = 0; i < l->diags.n; i++)
        n += scenario_can_correct(&l->diags.at[i], path);
    if (!n || strcmp(path, "-") == 0 || !files_exists(path) || files_irregular_kind(path))
        return;
    sim_text_put(out, "wavetank: 'wavetank check --fix ");
    sim_shell_word(path, out);
    if (l->diags.errors == 1)
        sim_text_put(out, "' corrects this mistake\n");
    else
        sim_text_format(out, "' corrects %u of these mistakes\n", n);
}

int load_add_mistakes(const load *l, bool colour, sim_text *out)
{
    if (!l->scenario) {
        sim_text_format(out, "wavetank: %s\n", l->error.text);
        return l->error.too_large ? CMD_USAGE : CMD_SYSTEM;
    }
    for (uint32_t i = 0; i < l->diags.n; i++)
        scenario_diagnostic_show(&l->diags.at[i], colour, out);
    if (l->diags.errors > l->diags.n)
        sim_text_format(out, "wavetank: %u more mistake%s not shown\n",
                        l->diags.errors - l->diags.n,
                        l->diags.errors - l->diags.n == 1 ? " is" : "s are");
    if (l->diags.passed > 0)
        sim_text_format(out,
                        "wavetank: a line has %d mistakes already; %" PRIu64
                        " more round%s of it %s not looked at\n",
                        SCENARIO_DIAGNOSTICS_MAX, l->diags.passed, sim_plural(l->diags.passed),
                        l->diags.passed == 1 ? "was" : "were");
    mention_fix(l, out);
    return l->diags.errors > 0 ? CMD_USAGE : CMD_OK;
}

void load_free(load *l)
{
    if (l->scenario)
        scenario_free(l->scenario);
    scenario_diagnostics_free(&l->diags);
    sim_text_free(&l->text);
    files_list_free(&l->read);
    *l = (load){0};
}

/* ---- names for a trace ------------------------------------------------------------- */

trace_text_filter load_path_filter(const scenario *s, sim_arena *arena)
{
    data_folders all = {0};
    uint32_t n;
    const scenario_file *files = scenario_files(s, &n);
    for (uint32_t i = 0; i < n; i++)
        data_folders_add_scenario(&all, files[i].text);
    data_folders *kept = sim_arena_take(arena, sizeof *kept);
    *kept = (data_folders){sim_arena_take(arena, (all.n + 1) * sizeof *all.hashes), .n = all.n};
    if (all.n)
        memcpy(kept->hashes, all.hashes, all.n * sizeof *all.hashes);
    data_folders_free(&all);
    return (trace_text_filter){machine_paths_filter_known, kept};
}

void load_run_names(const load *l, const load_name *name, sim_arena *arena, run_options *out)
{
    uint32_t n;
    const scenario_file *files = scenario_files(l->scenario, &n);
    const char **included = sim_arena_take(arena, n * sizeof *included);
    sim_text absolute = {0}, below = {0};
    for (uint32_t i = 1; i < n; i++) {
        files_error error;
        included[i - 1] = files[i].path;
        sim_text_clear(&absolute);
        sim_text_clear(&below);
        if (name->root.len > 0 && files_absolute(files[i].path, &absolute, &error)) {
            add_relative(absolute.at, name->root.at, &below);
            included[i - 1] = sim_arena_text(arena, below.at, below.len);
        }
    }
    sim_text_free(&absolute);
    sim_text_free(&below);
    machine_paths_know(name->root.at);
    out->name = name->file.at;
    out->included = included;
    if (scenario_config(l->scenario)->engine != &sim_engine_native)
        out->library_filter = load_path_filter(l->scenario, arena);
}
