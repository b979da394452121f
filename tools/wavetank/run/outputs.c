/* outputs.c - which formats the command line asks for, and how each gets to its folder. */
#include "tools/wavetank/run/outputs.h"
#include "tools/wavetank/load/load.h"
#include "sim/base/compare.h"
#include "tools/wavetank/io/listing.h"
#include "tools/wavetank/io/write.h"
#include "tools/wavetank/cli/ticker.h"
#include "traces/export/summary_text.h"
#include "traces/text/cells.h"
#include <string.h>

enum { PATHS_SHOWN = 24 };

enum { ALL, FOR, THEME, TEXT, ASCII };
const cmd_option outputs_picture_options[] = {
    [ALL] = {"all", 0, NULL,
             "draw what `hide` leaves out, and do not fade the events that are not connected "
             "with the failure"},
    [FOR] = {"for", 0, "MEDIUM", "size pictures for a slide (16:9) or a paper (85 mm column)"},
    [THEME] = {"theme", 0, "NAME", "light, dark, or auto, which follows the reader's browser"},
    [TEXT] = {"text", 0, NULL,
              "print the sequence diagrams as text; with --summary, print a line for each "
              "election, write and fault"},
    [ASCII] = {"ascii", 0, NULL, "like --text, but only with ASCII characters"},
    {.more = outputs_options},
};

/* ---- what is asked for ------------------------------------------------------------------ */

static uint32_t place_of(const outputs *o, const outputs_export *is)
{
    uint32_t i = 0;
    while (i < o->n && o->wanted[i] != is)
        i++;
    return i;
}

void outputs_want(outputs *o, const outputs_export *is)
{
    if (is->from)
        outputs_want(o, is->from);
    if (place_of(o, is) == o->n)
        o->wanted[o->n++] = is;
}

static bool read_medium(const char *name, trace_picture_medium *medium)
{
    *medium = strcmp(name, "slide") == 0   ? TRACE_PICTURE_SLIDE
              : strcmp(name, "paper") == 0 ? TRACE_PICTURE_PAPER
                                           : TRACE_PICTURE_SCREEN;
    if (!*medium)
        cmd_mistake("it is slide or paper", "--for: there is no '%s'", name);
    return *medium;
}

static bool read_theme(const char *name, trace_picture_theme *theme)
{
    static const char *const names[] = {[TRACE_PICTURE_AUTO] = "auto",
                                        [TRACE_PICTURE_LIGHT] = "light",
                                        [TRACE_PICTURE_DARK] = "dark"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (strcmp(name, names[i]) == 0) {
            *theme = (trace_picture_theme)i;
            return true;
        }
    }
    cmd_mistake("it is light, dark or auto", "--theme: there is no '%s'", name);
    return false;
}

static const outputs_export *summary_of(const outputs_export *is)
{
    for (const outputs_export *x = formats; x < formats + FORMATS; x++)
        if (x->summarizes == is)
            return x;
    return is;
}

/* The SVG is wanted only if no other option has chosen a format. */
static void want_summaries(outputs *o)
{
    const outputs asked = *o;
    bool has_format = o->text;
    o->n = 0;
    for (uint32_t i = 0; i < asked.n; i++)
        has_format |= summary_of(asked.wanted[i]) != asked.wanted[i];
    for (uint32_t i = 0; i < asked.n; i++)
        if (asked.wanted[i] != &formats[FORMAT_SUMMARY] || !has_format)
            outputs_want(o, summary_of(asked.wanted[i]));
}

/* --png converts the pictures of --logs and --timeline too. */
static void want_other_pngs(outputs *o)
{
    for (const outputs_export *x = formats; x < formats + FORMATS; x++)
        if (x->convert == formats[FORMAT_PNG].convert && !x->summarizes &&
            place_of(o, x->from) < o->n)
            outputs_want(o, x);
}

bool outputs_read(outputs *o, const cmd_option *options, const cmd_args *args)
{
    uint32_t i = 0;
    for (const cmd_option *row = options; row->name; row = cmd_option_next(row), i++) {
        if (!args->value[i])
            continue;
        if (row->makes)
            outputs_want(o, row->makes);
        o->picture.all |= row == &outputs_picture_options[ALL];
        o->format.ascii |= row == &outputs_picture_options[ASCII];
        o->text |= row == &outputs_picture_options[TEXT] || o->format.ascii;
        if (row == &outputs_picture_options[FOR] &&
            !read_medium(args->value[i], &o->picture.medium))
            return false;
        if (row == &outputs_picture_options[THEME] &&
            !read_theme(args->value[i], &o->picture.theme))
            return false;
    }
    if (place_of(o, &formats[FORMAT_PNG]) < o->n)
        want_other_pngs(o);
    o->summary = place_of(o, &formats[FORMAT_SUMMARY]) < o->n;
    if (o->summary)
        want_summaries(o);
    if (!o->n && !o->text && (o->picture.all || o->picture.medium || o->picture.theme))
        outputs_want(o, &formats[FORMAT_SVG]);
    return true;
}

void outputs_put_text(const outputs *o, trace *t, sim_text *out)
{
    if (!o->summary) {
        trace_put_text_diagrams(t, &o->picture, o->format, out);
        return;
    }
    trace_summary rows;
    sim_text text = sim_text_of("");
    sim_arena arena = {0};
    trace_picture_options picture = o->picture;
    picture.ascii = o->format.ascii;
    trace_summary_find(t, &picture, &rows);
    /* In ASCII, some words are longer. */
    for (size_t i = 0; o->format.ascii && i < rows.n; i++)
        rows.at[i].text = cells_plain(&arena, rows.at[i].text, /*ascii=*/true);
    if (picture.story && rows.n)
        trace_story_print(t, &rows, o->format.columns, &text);
    else
        trace_summary_print(t, &rows, o->format.columns, &text);
    sim_text_put(out, o->format.ascii ? cells_plain(&arena, text.at, true) : text.at);
    trace_summary_free(&rows);
    sim_arena_free(&arena);
    sim_text_free(&text);
}

/* Of what was made into something else, that is shown alone. */
static bool is_shown(const outputs *o, uint32_t place)
{
    for (uint32_t i = 0; i < o->n; i++) {
        if (o->wanted[i]->from == o->wanted[place] && o->written[i].n)
            return false;
    }
    return true;
}

static void print_paths(const outputs *o, const char *out, size_t traces_n)
{
    size_t n = 0;
    for (uint32_t i = 0; i < o->n; i++)
        n += is_shown(o, i) ? o->written[i].n : 0;
    if (n > PATHS_SHOWN) {
        printf("%zu files of %zu traces below %s\n", n, traces_n, out);
        return;
    }
    for (uint32_t i = 0; i < o->n; i++) {
        for (size_t k = 0; k < o->written[i].n && is_shown(o, i); k++)
            puts(o->written[i].at[k]);
    }
}

/* Appends the texts that the format's reader can show to `fitting`, and reports the others. */
static int check_limit(const outputs_export *is, const files_list *drawn, files_list *fitting)
{
    int code = CMD_OK;
    for (size_t i = 0; i < drawn->n; i++) {
        sim_text text = {0};
        if (is->limit && !is->limit->scaled_to && !files_is_stream(drawn->at[i]))
            (void)files_read_output(drawn->at[i], INT32_MAX, &text, &(files_error){0});
        formats_warn_of_length(is, drawn->at[i], &text);
        if (formats_is_too_large(is, &text))
            code = cmd_mistake("use the SVG, which has no such limit",
                               "%s is too tall for %s", drawn->at[i], is->limit->reader);
        else
            files_list_add(fitting, drawn->at[i]);
        sim_text_free(&text);
    }
    return code;
}

int outputs_finish(outputs *o, const char *out, size_t traces_n, bool quiet)
{
    int code = CMD_OK;
    for (uint32_t i = 0; i < o->n && !cmd_interrupted; i++) {
        const outputs_export *is = o->wanted[i];
        files_list fitting = {0};
        cmd_worsen(&code,
                   check_limit(is, &o->written[is->from ? place_of(o, is->from) : i], &fitting));
        if (is->convert && fitting.n) {
            files_hold(out, NULL); /* or another command could replace a source meanwhile */
            cmd_worsen(&code, is->convert(out, &fitting, &o->written[i]));
            files_release();
        }
        files_list_free(&fitting);
    }
    if (!quiet)
        print_paths(o, out, traces_n);
    return code;
}

void outputs_free(outputs *o)
{
    for (uint32_t i = 0; i < o->n; i++)
        files_list_free(&o->written[i]);
    *o = (outputs){0};
}

/* ---- files ----------------------------------------------------------------------------- */

void outputs_path(const char *out, const char *kind, const char *name, const char *suffix,
                  sim_text *path)
{
    sim_text_clear(path);
    files_join(path, out, kind);
    sim_text_char(path, '/');
    sim_text_put(path, name);
    sim_text_put(path, suffix);
}

static void cut_end(sim_text *name, const char *suffix)
{
    if (!files_ends_in(name->at, suffix))
        return;
    name->len -= strlen(suffix);
    name->at[name->len] = '\0';
}

void outputs_name(const trace *t, const char *path, sim_text *name)
{
    path = strcmp(path, "-") == 0 ? "stdin" : path;
    const char *from = *t->header.scenario ? t->header.scenario : sim_file_name(path);
    while (*from) {
        size_t len = strcspn(from, "/");
        bool up = (len == 1 && from[0] == '.') || (len == 2 && strncmp(from, "..", 2) == 0);
        if (len && !up) {
            sim_text_put(name, name->len ? "/" : "");
            sim_text_add(name, from, len);
        }
        from += len + (from[len] == '/');
    }
    sim_text_put(name, name->len ? "" : "trace");
    cut_end(name, ".scenario");
    if (!*t->header.scenario)
        cut_end(name, ".gz");
    cut_end(name, ".jsonl");
    cut_end(name, ".trace");
    /* The traces of one scenario on several engines differ only in their files' names. */
    const char *own = sim_file_name(name->at), *file = sim_file_name(path);
    if (load_has_trace_ending(file) && sim_starts_with(file, own) && file[strlen(own)] == '@') {
        sim_text_put(name, file + strlen(own));
        cut_end(name, ".gz");
        cut_end(name, ".jsonl");
        cut_end(name, ".trace");
    }
}

/* Every run has one, and it is small.  In a repeated run, most stay the same. */
static bool write_metadata(const char *out, const char *path, const trace *t, files_error *error)
{
    sim_text text = {0};
    (void)trace_export_metadata(t, trace_text_sink(&text)); /* this sink cannot fail */
    const bool good = files_renew_if_same(path, &text) ||
                      files_write(files_below(out), path, text.at, text.len, error);
    sim_text_free(&text);
    return good;
}

static bool write_page(const char *out, const char *path, const outputs_export *is, const trace *t,
                       files_error *error)
{
    sim_text text = {0};
    ticker_start("writing", path, NULL);
    bool good = is->whole(t, trace_text_sink(&text));
    ticker_stop();
    if (good)
        good = files_write(files_below(out), path, text.at, text.len, error);
    else
        snprintf(error->text, sizeof error->text, "cannot write %.900s", path);
    sim_text_free(&text);
    return good;
}

static bool write_whole(const char *out, const char *path, const outputs_export *is, const trace *t,
                        files_error *error)
{
    if (is == &formats[FORMAT_METADATA])
        return write_metadata(out, path, t, error);
    if (files_ends_in(path, ".html") || files_ends_in(path, ".rst")) /* a stream has no such stamp */
        return write_page(out, path, is, t, error);
    files_stream stream;
    if (!files_stream_open(&stream, out, path)) {
        *error = stream.error;
        return false;
    }
    ticker_start("writing", path, NULL);
    bool made = is->whole(t, files_stream_sink(&stream));
    ticker_stop();
    if (!made)
        files_stream_discard(&stream);
    else if (files_stream_close(&stream))
        return true;
    *error = stream.error;
    if (!stream.failed)
        snprintf(error->text, sizeof error->text, "cannot write %.900s", path);
    return false;
}

/* ---- diagrams: one file for each section ------------------------------------------------ */

typedef struct diagrams {
    const char *out, *name;
    const outputs_export *is;
    files_error error;
    sim_text path, bytes;
    files_list *written;
} diagrams;

static bool diagram_open(void *self, const char *suffix, trace_sink *sink)
{
    diagrams *d = self;
    if (cmd_interrupted) /* no error: who interrupts knows */
        return false;
    sim_text ending = {0};
    if (!d->is->paged || strcmp(suffix, "1") != 0)
        sim_text_format(&ending, "%s%s", d->is->paged ? ".page" : "_", suffix);
    sim_text_put(&ending, d->is->ending);
    outputs_path(d->out, d->is->kind, d->name, ending.at, &d->path);
    sim_text_free(&ending);
    sim_text_clear(&d->bytes);
    *sink = trace_text_sink(&d->bytes);
    return true;
}

static bool diagram_close(void *self)
{
    diagrams *d = self;
    formats_prevent_cut(d->is, &d->bytes);
    const bool good = files_write(files_below(d->out), d->path.at, d->bytes.at, d->bytes.len, &d->error);
    if (good)
        files_list_add(d->written, d->path.at);
    return good;
}

/* ---- files of an earlier trace ----------------------------------------------------------- */

/* What follows the text and a number at the start of `rest`; `rest` itself if they are not there. */
static const char *after_number(const char *rest, const char *text)
{
    if (!sim_starts_with(rest, text))
        return rest;
    const size_t digits = strspn(rest + strlen(text), "0123456789");
    return digits ? rest + strlen(text) + digits : rest;
}

/* Whether a run's file has such a name after the run's own, as in "_2-3.svg" or ".page2.svg". */
static bool is_suffix_of(const outputs_export *is, const char *suffix)
{
    const char *rest = after_number(suffix, is->paged ? ".page" : "_");
    if (rest == suffix && !is->paged)
        return false;
    if (rest != suffix) /* else x-2.svg is the picture of the run x-2 */
        rest = after_number(rest, "-");
    return strcmp(rest, is->ending) == 0;
}

/* Appends the paths that this format may have for a run.  Some may be gone, or a user's. */
static void list_files(const char *out, const char *name, const outputs_export *is,
                       files_list *paths)
{
    if (!is->kind)
        return;
    sim_text beginning = {0};
    files_list alike = {0};
    outputs_path(out, is->kind, name, is->whole ? is->ending : "", &beginning);
    if (is->whole)
        files_list_add(paths, beginning.at);
    else
        listing_find(beginning.at, &alike);
    for (size_t i = 0; i < alike.n; i++)
        if (is_suffix_of(is, alike.at[i] + beginning.len))
            files_list_add(paths, alike.at[i]);
    files_list_free(&alike);
    sim_text_free(&beginning);
}

/* Whether the file exists from which another program draws this one, as svg/x_2.svg is for
 * png/x_2.png. */
static bool has_source(const outputs_export *is, const char *out, const char *path)
{
    sim_text folder = {0}, source = {0};
    outputs_path(out, is->kind, "", "", &folder);
    outputs_path(out, is->from->kind, path + folder.len, "", &source);
    cut_end(&source, is->ending);
    sim_text_put(&source, is->from->ending);
    const bool exists = files_exists(source.at);
    sim_text_free(&folder);
    sim_text_free(&source);
    return exists;
}

static void remove_file(const char *out, const char *path, files_list *removed)
{
    if (files_remove(out, path) && removed)
        files_list_add(removed, path);
}

/* A section or a page that is gone must not leave its diagram behind.  The files of `current`
 * stay, or for a converted export, those with a source. */
static void remove_surplus(const char *out, const char *name, const outputs_export *is,
                           files_list current, files_list *removed)
{
    files_list old = {0};
    list_files(out, name, is, &old);
    for (size_t i = 0; i < old.n; i++)
        if (!(is->convert ? has_source(is, out, old.at[i]) : files_list_has(&current, old.at[i])))
            remove_file(out, old.at[i], removed);
    files_list_free(&old);
}

void outputs_remove(const char *out, const char *name, const outputs *renewed,
                    files_list *removed)
{
    files_list old = {0};
    for (const outputs_export *is = formats; is < formats + FORMATS; is++)
        if (!renewed || (is != &formats[FORMAT_METADATA] && place_of(renewed, is) == renewed->n))
            list_files(out, name, is, &old);
    for (size_t i = 0; i < old.n; i++)
        remove_file(out, old.at[i], removed);
    files_list_free(&old);
}

void outputs_remove_older(const char *out, const char *name, const char *trace_path,
                          files_list *removed)
{
    files_list old = {0};
    for (const outputs_export *is = formats; is < formats + FORMATS; is++)
        list_files(out, name, is, &old);
    for (size_t i = 0; i < old.n; i++)
        if (files_is_older(old.at[i], trace_path))
            remove_file(out, old.at[i], removed);
    files_list_free(&old);
}

void outputs_say_edited(const char *out, const char *name, const outputs *wanted,
                        const files_error *refusal, sim_text *text)
{
    files_list old = {0}, edited = {0};
    for (const outputs_export *is = formats; refusal->refused && is < formats + FORMATS; is++)
        if (is == &formats[FORMAT_METADATA] || place_of(wanted, is) < wanted->n)
            list_files(out, name, is, &old);
    for (size_t i = 0; i < old.n; i++)
        if (!strstr(refusal->text, old.at[i]) && owner_ask(out, old.at[i]).owner == FILES_EDITED)
            files_list_add(&edited, old.at[i]);
    outputs_say_paths("other edited outputs of this run:", &edited, text);
    files_list_free(&old);
}

/* ---- all of them ------------------------------------------------------------------------- */

static bool write_sections(const char *out, const char *name, const trace *t,
                           const outputs_export *is, const trace_picture_options *options,
                           files_list *written, files_list *removed, files_error *error)
{
    const size_t before = written->n;
    diagrams d = {.out = out, .name = name, .is = is, .written = written};
    const trace_files files = {diagram_open, diagram_close, &d};
    ticker_start("drawing", name, NULL);
    trace_picture_options chosen = options ? *options : (trace_picture_options){0};
    chosen.summary = is->summarizes != NULL;
    const bool good = is->draw(t, &chosen, files);
    ticker_stop();
    const size_t n = written->n - before;
    if (good && (is->paged || !options || (!options->section && !options->first)))
        remove_surplus(out, name, is, (files_list){.at = n ? &written->at[before] : NULL, .n = n},
                       removed);
    *error = d.error;
    sim_text_free(&d.path);
    sim_text_free(&d.bytes);
    return good;
}

bool outputs_write(const char *out, const char *name, const trace *t, const outputs_export *is,
                   files_list *written, files_error *error)
{
    return outputs_write_with(out, name, t, is, NULL, written, NULL, error);
}

bool outputs_write_with(const char *out, const char *name, const trace *t,
                        const outputs_export *is, const trace_picture_options *options,
                        files_list *written, files_list *removed, files_error *error)
{
    if (is->convert) {
        remove_surplus(out, name, is, (files_list){0}, removed);
        return true; /* its turn comes with outputs_finish() */
    }
    if (!is->typed)
        trace_name_values((trace *)t); /* only adds a view of the same values */
    if (is->draw)
        return write_sections(out, name, t, is, options, written, removed, error);
    sim_text path = {0};
    outputs_path(out, is->kind, name, is->ending, &path);
    bool good = write_whole(out, path.at, is, t, error);
    if (good)
        files_list_add(written, path.at);
    sim_text_free(&path);
    return good;
}

void outputs_say_paths(const char *words, files_list *paths, sim_text *out)
{
    SIM_SORT(paths->at, paths->n, sim_order_of_strings);
    if (paths->n)
        sim_text_format(out, "wavetank: %s", words);
    for (size_t i = 0; i < paths->n && i < PATHS_SHOWN; i++) {
        sim_text_char(out, ' ');
        cmd_shell_word(paths->at[i], out);
    }
    if (paths->n > PATHS_SHOWN)
        sim_text_format(out, " and %zu more", paths->n - PATHS_SHOWN);
    if (paths->n)
        sim_text_char(out, '\n');
    files_list_free(paths);
}

void outputs_say_removed(files_list *removed, sim_text *out)
{
    outputs_say_paths("removed what an earlier run has left:", removed, out);
}

void outputs_print_removed(files_list *removed)
{
    sim_text line = sim_text_of("");
    outputs_say_removed(removed, &line);
    (void)fputs(line.at, stderr);
    sim_text_free(&line);
}
