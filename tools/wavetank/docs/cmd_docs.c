/* cmd_docs.c - `wavetank docs`: runs as pages with pictures, and only those made again that
 * changed.
 *
 * Every page has a key, a hash of all that it is made of: this program, the scenario with its
 * includes, the texts of its features, the engines.  OUT/docs.made keeps the keys.  For a
 * scenario that is not applicable, and so has no page, it keeps the complement of the key. */
#include "scenarios/lang/roles.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "tools/wavetank/cli/named_output.h"
#include "tools/wavetank/io/write.h"
#include "tools/wavetank/load/given_engines.h"
#include "tools/wavetank/docs/list_owner.h"
#include "tools/wavetank/docs/markdown.h"
#include "tools/wavetank/docs/pages.h"
#include "tools/wavetank/load/shared_trace.h"
#include "tools/wavetank/run/jobs.h"
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { OUT, FROM, INTO, MAP, CHECK, PLAYGROUND, FEATURES, QUIET, ENGINE };

static const cmd_option options[] = {
    [OUT] = {"out", 'o', "DIR",
             "write the pages to DIR/rst, pictures to DIR/svg (default: out)"},
    [FROM] = {"from", 0, "PATH",
              "generate pages from these stored traces; may be given several times",
              .repeats = CMD_REPEATABLE},
    [INTO] = {"into", 0, "DIR", "also copy the pages into another project's documentation",
              .repeats = CMD_ONCE},
    [MAP] = {"map", 0, "FILE",
             "the file that assigns pages to its folders (default: wavetank.map there)",
             .repeats = CMD_ONCE},
    [CHECK] = {"check", 0, NULL, "only report which pages are missing or stale, with --into those in its folder"},
    [PLAYGROUND] = {"playground", 0, "URL",
                    "link each scenario to the playground at this address"},
    [FEATURES] = {"features", 0, "DIR",
                  "the folder of features (default: located automatically)"},
    [QUIET] = {"quiet", 'q', NULL, "print only what did not pass"},
    OUTSIDE_OPTIONS_FOR_MANY(ENGINE),
    {0},
};

typedef struct source { /* of one page */
    char *place;
    uint64_t key;
    const load_name *scenario; /* or NULL */
    const char *trace;         /* its path, or NULL */
    bool fresh, made;
    bool is_left_out; /* it has no page: it is not applicable, or the engine has died in it */
} source;

typedef struct docs {
    pages pages;
    feature_registry *features;
    source *sources;
    size_t n, capacity;
    load_list scenarios, stale;
    files_list traces;
    files_list places; /* of all pages, the shared ones too */
    pages_list runs;   /* that have a page */
    sim_text before;   /* docs.made as it was */
    uint64_t program;  /* a hash of it */
    given_engines *engines;
    bool has_command;  /* an engine is a command, which can depend on any file */
    bool check, quiet;
    bool is_trial; /* the pages go to a temporary folder, for a comparison with those of --into */
    size_t written, outdated; /* outdated: missing or stale */
    bool lacks_feature;       /* a trace names an unknown feature, and the hint has been printed */
    int code;
    files_list removed; /* the pages that it has removed, and not yet named */
} docs;

/* ---- keys ---------------------------------------------------------------------------- */

static uint64_t hash_text(uint64_t key, const char *s)
{
    return sim_hash_bytes(key, s, strlen(s));
}

/* Only a stored trace can name a feature that does not exist here. */
static uint64_t hash_features(docs *d, uint64_t key, const char *const *names, uint32_t n)
{
    for (uint32_t i = 0; d->features && i < n; i++) {
        const feature *f = load_feature(d->features, names[i]);
        if (f)
            key = hash_text(hash_text(key, f->summary), f->narrative);
        else if (!d->lacks_feature)
            cmd_message("docs: there is no feature '%s', so it gets no page; name its folder "
                        "with --features DIR",
                        names[i]);
        d->lacks_feature |= !f;
    }
    return key;
}

static uint64_t hash_scenario(docs *d, uint64_t key, const scenario *s)
{
    uint32_t n;
    const scenario_file *files = scenario_files(s, &n);
    for (uint32_t i = 0; i < n; i++)
        key = sim_hash_bytes(key, files[i].text, files[i].len);
    const scenario_section *sections = scenario_sections(s, &n);
    for (uint32_t i = 0; i < n; i++) {
        key = hash_features(d, key, sections[i].uses, sections[i].uses_n);
        key = hash_features(d, key, sections[i].tests, sections[i].tests_n);
    }
    return key;
}

/* The line of docs.made about a place, after its key. */
static bool was_made(const docs *d, const char *place, uint64_t key)
{
    sim_text line = {0};
    sim_text_char(&line, '\n');
    sim_text_hex16(&line, key);
    sim_text_format(&line, " %s\n", place);
    const bool found = strstr(d->before.at, line.at) != NULL;
    sim_text_free(&line);
    return found;
}

static void add_source(docs *d, const char *place, uint64_t key, const load_name *name,
                       const char *stored)
{
    if (pages_is_shared(&d->pages, place)) {
        cmd_worsen(&d->code, cmd_mistake("rename the file",
                                         "docs: %s: this name is taken by the shared page '%s'",
                                         name ? name->path.at : stored, place));
        return;
    }
    for (size_t i = 0; i < d->n; i++) {
        if (strcmp(d->sources[i].place, place) != 0)
            continue;
        cmd_worsen(&d->code,
                   cmd_mistake("give them to two calls, each with an --out of its own",
                               "docs: there are two runs of %s", place));
        return;
    }
    d->sources = sim_grow(d->sources, &d->capacity, d->n + 1, sizeof *d->sources);
    const bool is_left_out = was_made(d, place, ~key);
    const bool is_known =
        is_left_out || (was_made(d, place, key) && pages_is_whole(&d->pages, place));
    d->sources[d->n++] = (source){.place = strdup(place),
                                  .key = key,
                                  .scenario = name,
                                  .trace = stored,
                                  .fresh = is_known && (d->check || !name || !d->has_command),
                                  .is_left_out = is_left_out};
    files_list_add(&d->places, place);
}

/* ---- what there is -------------------------------------------------------------------- */

static void keep_digest(void *digests, size_t i, const run_result *r)
{
    ((uint64_t *)digests)[i] = r->digest;
}

/* An engine can load any file, such as a module or a shared library, and only its runs show
 * that one has changed.  Returns the digest of each scenario, or zeros without --engine. */
static uint64_t *run_for_digests(const docs *d)
{
    const size_t n = d->scenarios.n;
    uint64_t *digests = sim_alloc((n + 1) * sizeof *digests);
    if (!d->engines->n || !n)
        return digests;
    const run_settings settings = {.outputs = &(outputs){0},
                                   .features = d->features,
                                   .foreign = d->engines->options.at,
                                   .skips_reruns = true,
                                   .skips_repetition = true};
    run_result *results = sim_alloc(n * sizeof *results);
    run_all(&settings, &d->scenarios, os_cores(), results, NULL, keep_digest, digests);
    for (size_t i = 0; i < n; i++)
        run_result_free(&results[i]);
    free(results);
    return digests;
}

static void find_scenarios(docs *d, char **paths, int n)
{
    cmd_worsen(&d->code, load_find(paths, n, &d->scenarios));
    given_engines_note_uses(d->engines, &d->scenarios);
    if (given_engines_refuse_unused(d->engines, "docs") != CMD_OK) {
        cmd_worsen(&d->code, CMD_USAGE);
        return;
    }
    uint64_t *digests = run_for_digests(d);
    for (size_t i = 0; i < d->scenarios.n; i++) {
        const load_name *name = &d->scenarios.at[i];
        load l;
        if (load_scenario(&l, name->path.at, d->features)) {
            uint64_t key = hash_scenario(d, d->program, l.scenario);
            if (run_must_repeat(scenario_config(l.scenario)->engine))
                key ^= digests[i];
            add_source(d, name->short_name.at, key, name, NULL);
        } else if (l.diags.n &&
                   load_suits_core(name->path.at, NULL, load_features(d->features))) {
            add_source(d, name->short_name.at, hash_text(d->program, l.text.at), name, NULL);
        } else {
            cmd_worsen(&d->code, load_print_mistakes(&l));
        }
        load_free(&l);
    }
    free(digests);
}

/* The first line alone says which run it is. */
static void add_trace(docs *d, const char *path)
{
    sim_text bytes = {0}, place = {0};
    int code = CMD_OK;
    trace_error error;
    if (load_trace_bytes(path, &bytes, &code)) {
        const char *end = strchr(bytes.at + strcspn(bytes.at, "{"), '\n');
        trace *head =
            trace_read(bytes.at, end ? (size_t)(end - bytes.at) + 1 : bytes.len, &error);
        if (head) {
            load l = {0};
            uint64_t key = sim_hash_bytes(d->program, bytes.at, bytes.len);
            if (!trace_is_recording(head) && load_from_header(&l, &head->header))
                key = hash_scenario(d, key, l.scenario);
            load_free(&l);
            outputs_name(head, path, &place);
            add_source(d, place.at, key, NULL, path);
            trace_free(head);
        } else {
            trace_free(load_parse_trace(path, &bytes, &code)); /* prints what is wrong */
        }
    }
    cmd_worsen(&d->code, code);
    sim_text_free(&bytes);
    sim_text_free(&place);
}

static void find_traces(docs *d, const char *const *paths, uint32_t n)
{
    cmd_worsen(&d->code, load_find_traces(paths, n, &d->traces));
    for (size_t i = 0; i < d->traces.n; i++)
        add_trace(d, d->traces.at[i]);
}

/* ---- pages of runs -------------------------------------------------------------------- */

static source *source_of(docs *d, const char *place)
{
    size_t i = 0;
    while (strcmp(d->sources[i].place, place) != 0)
        i++;
    return &d->sources[i];
}

/* The reason's own advice is an option that this command does not have. */
static void print_verdict(const char *name, const run_result *r)
{
    const char *why = r->why.at ? r->why.at : "";
    const char *builds =
        r->verdict == RUN_NOT_APPLICABLE ? strstr(why, SCENARIO_NEEDS_BUILDS) : NULL;
    printf("%-11s  %s  %.*s%s\n", run_verdict_name(r->verdict), name,
           (int)(builds ? (size_t)(builds - why) : strlen(why)), why,
           builds ? SCENARIO_NEEDS_BUILDS ": use 'wavetank run --engine NEW --against OLD', "
                                          "then 'wavetank docs --from out/json'"
                  : "");
}

static void remove_page(docs *d, const char *path)
{
    const char *out = d->pages.out;
    const bool is_unedited_list =
        !owner_has_checksum(path) && list_owner(out, path, (list_lines){0}) == FILES_OURS;
    if (is_unedited_list ? unlink(path) == 0 : files_remove(out, path))
        files_list_add(&d->removed, path);
}

static void add_run(void *self, size_t i, const run_result *r)
{
    docs *d = self;
    const char *name = d->stale.at[i].short_name.at;
    source *s = source_of(d, name);
    sim_text page = {0};
    outputs_path(d->pages.out, pages_rst.kind, name, pages_rst.ending, &page);
    const bool has_ended =
        r->verdict == RUN_PASSED || r->verdict == RUN_FAILED || r->verdict == RUN_NO_PROGRESS;
    const bool is_inapplicable = r->verdict == RUN_NOT_APPLICABLE;
    const bool is_judged_by_page = d->is_trial && has_ended && r->files.len;
    if (!is_judged_by_page)
        cmd_worsen(&d->code, r->code);
    if (is_inapplicable || (has_ended && !r->files.len))
        remove_page(d, page.at); /* it may show the run of another engine */
    s->is_left_out = !files_exists(page.at);
    s->made = is_inapplicable || (has_ended && !s->is_left_out);
    d->written += s->made && !s->is_left_out;
    sim_text_free(&page);
    if (r->verdict != RUN_PASSED && r->verdict != RUN_NOT_RUN && !is_judged_by_page &&
        !(is_inapplicable && d->quiet))
        print_verdict(name, r);
    if (r->mistakes.len)
        fputs(r->mistakes.at, stderr);
}

/* All that a trace can be made into without another program. */
static void want_all(outputs *made)
{
    for (const cmd_option *o = outputs_options; o->name; o++) {
        if (!o->makes->convert)
            outputs_want(made, o->makes);
    }
    outputs_want(made, &pages_rst); /* last: it shows the pictures that are there */
}

static void run_stale(docs *d, const outputs *made)
{
    for (size_t i = 0; i < d->n; i++) {
        if (d->sources[i].fresh || !d->sources[i].scenario)
            continue;
        SIM_LIST_ADD(&d->stale, *d->sources[i].scenario); /* it stays the owner */
    }
    run_settings settings = {.out = d->pages.out,
                             .outputs = made,
                             .features = d->features,
                             .foreign = d->engines->options.at};
    run_result *results = sim_alloc((d->stale.n + 1) * sizeof *results);
    if (d->stale.n)
        run_all(&settings, &d->stale, os_cores(), results, NULL, add_run, d);
    for (size_t i = 0; i < d->stale.n; i++)
        run_result_free(&results[i]);
    free(results);
    free(d->stale.at);
}

static void read_stale(docs *d, const outputs *made)
{
    for (size_t i = 0; i < d->n && !cmd_interrupted; i++) {
        source *s = &d->sources[i];
        int code = CMD_OK;
        if (s->fresh || !s->trace)
            continue;
        trace *t = shared_trace_load(s->trace, NULL, &code);
        files_error error = {0};
        files_list written = {0};
        d->pages.place = s->place;
        s->made =
            t && outputs_write(d->pages.out, s->place, t, &formats[FORMAT_METADATA], &written, &error);
        for (uint32_t k = 0; s->made && k < made->n; k++)
            s->made =
                outputs_write(d->pages.out, s->place, t, made->wanted[k], &written, &error);
        if (error.text[0])
            code = cmd_write_failed(&error);
        cmd_worsen(&d->code, code);
        d->written += s->made;
        d->pages.place = NULL;
        files_list_free(&written);
        trace_free(t);
    }
}

/* ---- shared pages, and what is left of earlier ones ------------------------------------- */

static void report_outdated(docs *d, const char *path, const char *place)
{
    printf("%-7s  %s\n", files_exists(path) ? "stale" : "missing", place);
    d->outdated++;
}

static bool write_list(const char *out, const char *path, const sim_text *text, files_error *error)
{
    const files_owner owner = list_owner(out, path, (list_lines){.fresh = text->at});
    return files_can_give_way(path, owner, error) &&
           (owner != FILES_UNKNOWN || files_move_aside(path, error)) &&
           files_write(FILES_CHECKED, path, text->at, text->len, error);
}

/* Only what differs is written, so that Sphinx builds nothing twice. */
static bool write_shared(void *self, const char *place, const sim_text *page)
{
    docs *d = self;
    files_error error = {0};
    const char *out = d->pages.out;
    const bool is_list = pages_is_list(&d->pages, place);
    sim_text path = {0}, text = sim_text_of(page->at);
    outputs_path(out, pages_rst.kind, place, pages_rst.ending, &path);
    if (is_list)
        list_put_mark(place, &text);
    const bool same = is_list ? owner_has_text(path.at, &text) : files_is_current(path.at, &text);
    bool good = true;
    if (!same && d->check) {
        report_outdated(d, path.at, place);
    } else if (!same) {
        good = is_list ? write_list(out, path.at, &text, &error)
                       : files_write(files_below(out), path.at, text.at, text.len, &error);
        d->written += good;
        if (!good)
            cmd_worsen(&d->code, cmd_write_failed(&error));
    }
    files_list_add(&d->places, place);
    sim_text_free(&path);
    sim_text_free(&text);
    return (good || error.refused) && !cmd_interrupted;
}

static void make_shared(docs *d)
{
    for (size_t i = 0; i < d->n; i++) {
        const source *s = &d->sources[i];
        if (!s->is_left_out)
            (void)pages_add(&d->pages, s->place, s->scenario ? s->scenario->path.at : NULL, &d->runs);
    }
    (void)pages_shared(&d->pages, &d->runs, write_shared, d);
}

/* A page of what is not there any more goes: nothing leads to it. */
static void remove_old(docs *d)
{
    sim_text place = {0}, path = {0};
    for (const char *s = d->before.at + 1; *s;) {
        const size_t len = strcspn(s, "\n"), key = strcspn(s, " \n") + 1;
        sim_text_clear(&place);
        sim_text_add(&place, s + key, key < len ? len - key : 0);
        if (place.len && !files_list_has(&d->places, place.at)) {
            outputs_path(d->pages.out, pages_rst.kind, place.at, pages_rst.ending, &path);
            if (d->check && files_exists(path.at))
                report_outdated(d, path.at, place.at);
            else if (!d->check)
                remove_page(d, path.at);
        }
        s += len + (s[len] == '\n');
    }
    sim_text_free(&place);
    sim_text_free(&path);
}

static void keys_path(const docs *d, sim_text *path)
{
    files_join(path, d->pages.out, "docs.made");
}

static void write_keys(docs *d)
{
    sim_text text = {0}, path = {0};
    files_error error;
    for (size_t i = 0; i < d->places.n; i++) {
        const source *s = i < d->n ? &d->sources[i] : NULL; /* they were added first */
        const bool is_current = s && (s->fresh || s->made);
        sim_text_hex16(&text, !is_current ? 0 : s->is_left_out ? ~s->key : s->key);
        sim_text_format(&text, " %s\n", d->places.at[i]);
    }
    keys_path(d, &path);
    if (!files_write(files_below(d->pages.out), path.at, text.at, text.len, &error))
        cmd_worsen(&d->code, cmd_write_failed(&error));
    sim_text_free(&text);
    sim_text_free(&path);
}

/* ---- the command ----------------------------------------------------------------------- */

static size_t count_pages(const docs *d)
{
    size_t n = d->places.n;
    for (size_t i = 0; i < d->n; i++)
        n -= d->sources[i].is_left_out;
    return n;
}

static int place_pages(const docs *d, const cmd_args *args)
{
    files_list places = {0}, folders = {0};
    for (size_t i = 0; i < d->places.n; i++)
        if (i >= d->n || !d->sources[i].is_left_out)
            files_list_add(&places, d->places.at[i]);
    for (int i = 0; i < args->rest_n; i++) {
        sim_text folder = load_locate(args->rest[i]);
        if (files_is_folder(folder.at))
            files_list_add(&folders, folder.at);
        sim_text_free(&folder);
    }
    const int code = pages_place(&(pages_placement){.pages = &d->pages,
                                                    .into = args->value[INTO],
                                                    .map = args->value[MAP],
                                                    .places = &places,
                                                    .runs = &d->runs,
                                                    .folders = &folders,
                                                    .only_compares = d->is_trial,
                                                    .quiet = d->quiet});
    files_list_free(&places);
    files_list_free(&folders);
    return code;
}

static void check_pages(docs *d)
{
    sim_text path = {0};
    for (size_t i = 0; i < d->n; i++) {
        outputs_path(d->pages.out, pages_rst.kind, d->sources[i].place, pages_rst.ending,
                     &path);
        if (!d->sources[i].fresh)
            report_outdated(d, path.at, d->sources[i].place);
    }
    sim_text_free(&path);
    make_shared(d);
    const size_t to_write = d->outdated;
    remove_old(d);
    const size_t to_remove = d->outdated - to_write;
    cmd_worsen(&d->code, d->outdated ? CMD_FAILED : CMD_OK);
    if (!d->quiet)
        printf("%zu of %zu pages missing or stale\n", d->outdated, count_pages(d) + to_remove);
}

static void make_pages(docs *d)
{
    outputs made = {0};
    want_all(&made);
    pages_use(&d->pages);
    run_stale(d, &made);
    read_stale(d, &made);
    outputs_free(&made);
    if (!cmd_interrupted)
        make_shared(d);
    if (!cmd_interrupted)
        remove_old(d);
    outputs_print_removed(&d->removed);
    write_keys(d);
    if (!d->quiet && !d->is_trial)
        printf("%zu of %zu pages written below %s/%s\n", d->written, count_pages(d),
               d->pages.out, pages_rst.kind);
}

static void hash_program(docs *d)
{
    files_error error;
    sim_text bytes = {0};
    d->program = hash_text(0, d->pages.playground ? d->pages.playground : "");
    if (files_read(os_program_path(), 1 << 30, &bytes, &error))
        d->program = sim_hash_bytes(d->program, bytes.at, bytes.len);
    else
        d->program = hash_text(d->program, TRACE_PROGRAM_VERSION);
    sim_text_free(&bytes);
}

/* The bytes of a plug-in, or of each file that a command names. */
static void hash_engine(docs *d, const char *what)
{
    sim_text word = {0}, bytes = {0};
    const bool is_path = files_exists(what); /* it may have blanks */
    const bool is_library = is_path && files_ends_in(what, ".so");
    d->has_command |= !is_library && !sim_engine_find(what);
    for (size_t len; (len = is_path ? strlen(what) : strcspn(what, " \"'")) || *what;
         what += len ? len : 1) {
        sim_text_clear(&word);
        sim_text_clear(&bytes);
        sim_text_add(&word, what, len);
        const bool is_file = len && !files_irregular_kind(word.at) &&
                             files_read(word.at, 1 << 30, &bytes, &(files_error){0});
        const sim_text *part = is_file ? &bytes : &word;
        d->program = sim_hash_bytes(d->program, part->at, part->len);
    }
    sim_text_free(&word);
    sim_text_free(&bytes);
}

static void hash_engines(docs *d)
{
    for (uint32_t i = 0; i < d->engines->n; i++)
        hash_engine(d, outside_resolved(d->engines->at[i].what));
    d->program = hash_text(d->program, trace_or_empty(given_engines_last(d->engines)->version));
}

static void read_keys(docs *d)
{
    files_error error;
    sim_text path = {0};
    keys_path(d, &path);
    sim_text_char(&d->before, '\n');
    if (files_exists(path.at) && !files_read(path.at, 1 << 30, &d->before, &error))
        cmd_worsen(&d->code, cmd_system_failed(error.text));
    sim_text_free(&path);
}

static void docs_free(docs *d)
{
    for (size_t i = 0; i < d->n; i++)
        free(d->sources[i].place);
    free(d->sources);
    load_list_free(&d->scenarios);
    files_list_free(&d->traces);
    files_list_free(&d->places);
    pages_list_free(&d->runs);
    sim_text_free(&d->before);
    if (d->features)
        feature_registry_free(d->features);
}

static int generate(const cmd_args *args, const char *out, given_engines *engines)
{
    const char *traces[CMD_GIVEN_MAX];
    const uint32_t traces_n = cmd_values(args, FROM, traces);
    files_error error;
    docs d = {.pages = {.out = out, .playground = args->value[PLAYGROUND]},
              .engines = engines,
              .check = args->value[CHECK] && !args->value[INTO],
              .is_trial = args->value[CHECK] && args->value[INTO],
              .quiet = args->value[QUIET] != NULL};
    d.features = load_registry(args->value[FEATURES], NULL, &error);
    d.pages.features = d.features;
    if (!d.features) {
        cmd_message("%s%s", error.text,
                    args->value[FEATURES] ? ""
                                          : "; the pages name features and do not tell them");
        if (args->value[FEATURES])
            return CMD_SYSTEM;
    }
    if (d.features)
        load_print_feature_problems(d.features);
    cmd_catch_interrupt();
    hash_program(&d);
    hash_engines(&d);
    read_keys(&d);
    if (args->rest_n)
        find_scenarios(&d, args->rest, args->rest_n);
    find_traces(&d, traces, traces_n);
    if (traces_n && !d.traces.n && d.code == CMD_OK)
        d.code =
            cmd_mistake("traces end in .trace.jsonl; `wavetank run` writes them to out/json",
                        "docs: there is no trace below %s", traces[0]);
    if (d.check)
        check_pages(&d);
    else if (d.n)
        make_pages(&d);
    if (args->value[INTO] && d.n && !cmd_interrupted)
        cmd_worsen(&d.code, place_pages(&d, args));
    if (cmd_interrupted)
        cmd_worsen(&d.code, CMD_INTERRUPTED);
    docs_free(&d);
    return d.code;
}

/* A fresh clone has no OUT, and the check must not leave one. */
static int compare_with_manual(const cmd_args *args, given_engines *engines)
{
    sim_text folder = {0};
    files_error error;
    if (!files_make_temporary_folder(&folder, &error))
        return cmd_system_failed(error.text);
    const int code = generate(args, folder.at, engines);
    files_remove_temporary_folder(&folder);
    return code;
}

static int action(const cmd_args *args)
{
    if (!args->rest_n && !args->value[FROM])
        return cmd_mistake(
            "for example: wavetank docs scenarios",
            "docs: name a scenario, a folder of scenarios, or traces with --from");
    if (args->value[MAP] && !args->value[INTO])
        return cmd_mistake("for example: --into ../project/docs --map wavetank.map",
                           "docs: --map wants --into DIR beside it");
    if (args->value[ENGINE] && !args->rest_n)
        return cmd_mistake("a stored trace names its own engine",
                           "docs: --engine needs scenarios to run");
    given_engines engines = {0};
    int code = named_output_check_folder("docs: -o", args->value[OUT], NULL);
    if (code == CMD_OK)
        code = named_output_check_folder("docs: --into", args->value[INTO], NULL);
    if (code == CMD_OK)
        code = given_engines_load(&engines, "docs", args, ENGINE, NULL);
    if (code == CMD_OK && args->value[CHECK] && args->value[INTO])
        code = compare_with_manual(args, &engines);
    else if (code == CMD_OK)
        code = generate(args, args->value[OUT] ? args->value[OUT] : FILES_OUT, &engines);
    given_engines_free(&engines);
    return code;
}

const cmd cmd_docs = {
    .name = "docs",
    .summary = "generate Sphinx pages with pictures from scenarios",
    .usage = "[OPTIONS] [PATH…]",
    .text =
        "Runs scenarios, and writes a page of documentation for each, with its source, its "
        "result and its pictures. The pages are reStructuredText for Sphinx, in out/rst.\n\n"
        "The page rst/NAME.rst has the scenario's result, engine and expectations, its "
        "source, and for each section its features, its picture, and a table of what each "
        "node did. It also writes a page for each feature that the scenarios name, an index "
        "with thumbnails, a matrix of features and scenarios, and a legend. The other outputs "
        "of each trace go to their usual folders.\n\n"
        "Sphinx builds the pages without extensions: sphinx-build -C -D project=Raft out/rst "
        "site. Only what has changed is regenerated. --into copies pages and pictures into "
        "another documentation tree, where the file wavetank.map assigns them to folders.",
    .examples = "wavetank docs scenarios\tpages for all scenarios, in out/rst\n"
                "wavetank docs --engine ./mine.so scenarios\tthe same for your own Raft\n"
                "wavetank docs --from out/json\tpages for stored traces\n"
                "wavetank docs --check scenarios\twhich pages are missing or stale?\n"
                "wavetank docs scenarios --into ../project/docs\tcopy the pages that its "
                "wavetank.map lists\n",
    .options = options,
    .main_options = "out from into check engine",
    .action = action,
};
