/* shared.c - the pages that runs have in common, made of their metadata alone.
 *
 * Git should merge them when two branches add, change or delete different scenarios.  So they
 * have no counts, and each scenario has lines of its own, with an empty one after them. */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "tools/wavetank/docs/markdown.h"
#include "tools/wavetank/docs/pages.h"
#include "tools/wavetank/docs/rst.h"
#include "traces/condensed.h"
#include "traces/shorthand.h"
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static void add_outage(const pages *p, const char *name, json_t *metadata)
{
    sim_text path = {0}, page = {0};
    outputs_path(p->out, pages_rst.kind, name, pages_rst.ending, &path);
    struct stat file; /* the page may have gone into a pipe */
    const bool is_read = stat(path.at, &file) == 0 && S_ISREG(file.st_mode) &&
                         files_read(path.at, INT32_MAX, &page, &(files_error){0}) && page.len;
    const char *outage = is_read ? strstr(page.at, PAGES_OUTAGE) : NULL;
    if (outage) {
        outage += strlen(PAGES_OUTAGE);
        json_object_set_new(metadata, "outage", json_stringn(outage, strcspn(outage, "\n")));
    }
    sim_text_free(&path);
    sim_text_free(&page);
}

bool pages_add(const pages *p, const char *name, const char *file, pages_list *list)
{
    sim_text path = {0};
    outputs_path(p->out, formats[FORMAT_METADATA].kind, name, formats[FORMAT_METADATA].ending, &path);
    json_t *metadata = json_load_file(path.at, 0, NULL);
    /* The strip of logs stays legible when it is small, which a sequence diagram does not. */
    outputs_path(p->out, "logs", name, ".svg", &path);
    const bool has_picture = files_exists(path.at);
    sim_text_free(&path);
    if (!metadata)
        return false;
    add_outage(p, name, metadata);
    SIM_LIST_ADD(list, (pages_run){name, metadata, file, has_picture});
    return true;
}

void pages_list_free(pages_list *list)
{
    for (size_t i = 0; i < list->n; i++)
        json_decref(list->at[i].metadata);
    free(list->at);
    *list = (pages_list){0};
}

static const char *text_of(const json_t *object, const char *key)
{
    const char *s = json_string_value(json_object_get(object, key));
    return s ? s : "";
}

static const char *title_of(const pages_run *r)
{
    const char *title = text_of(r->metadata, "title");
    return *title ? title : r->name;
}

static bool names(const json_t *object, const char *key, const char *name)
{
    const json_t *list = json_object_get(object, key);
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (sim_equals(json_string_value(json_array_get(list, i)), name))
            return true;
    }
    return false;
}

static json_t *copy_filled(const json_t *object)
{
    static const char *const keys[] = {"title", "result", "outage", "about", "tests", "uses"};
    json_t *copy = json_object();
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        json_t *value = json_object_get(object, keys[i]);
        if (json_string_length(value) || json_array_size(value))
            json_object_set(copy, keys[i], value);
    }
    return copy;
}

json_t *pages_entry(const pages *p, const pages_run *run)
{
    json_t *entry = copy_filled(run->metadata), *sections = json_array(), *summaries = json_object();
    const json_t *all = json_object_get(run->metadata, "sections");
    for (size_t i = 0; i < json_array_size(all); i++) {
        json_t *section = copy_filled(json_array_get(all, i));
        if (json_object_get(section, "tests") || json_object_get(section, "uses"))
            json_array_append(sections, section);
        json_decref(section);
    }
    uint32_t n = 0;
    const feature *features = p->features ? feature_list(p->features, &n) : NULL;
    for (uint32_t i = 0; i < n; i++)
        if (names(entry, "tests", features[i].name) || names(entry, "uses", features[i].name))
            json_object_set_new(summaries, features[i].name, json_string(features[i].summary));
    if (json_array_size(sections)) {
        json_object_set(entry, "sections", sections);
        json_object_set(entry, "features", summaries);
    }
    json_decref(sections);
    json_decref(summaries);
    return entry;
}

typedef struct maker {
    const pages *p;
    const pages_list *list;
    pages_write *write;
    void *self;
    const char *place;
    const feature *feature; /* whose page is written */
    sim_text out;
} maker;

#define OVERVIEW ".. list-table::\n   :class: overview\n   :widths: 30 70\n\n"

static void begin(maker *m, const char *place, const char *title)
{
    m->place = place;
    sim_text_put(&m->out, ":orphan:\n\n");
    rst_heading(&m->out, title, '=');
}

static bool finish(maker *m)
{
    rst_tidy(&m->out);
    const bool good = m->write(m->self, m->place, &m->out);
    sim_text_clear(&m->out);
    return good;
}

/* ---- folders of runs -------------------------------------------------------------------- */

static size_t folder_len(const char *name)
{
    const char *slash = strrchr(name, '/');
    return slash ? (size_t)(slash - name) : 0;
}

/* Those of one folder stand together, since names are sorted by folder. */
static int by_folder(const void *a, const void *b)
{
    const char *x = ((const pages_run *)a)->name, *y = ((const pages_run *)b)->name;
    const size_t n = folder_len(x), m = folder_len(y);
    const int order = strncmp(x, y, n < m ? n : m);
    return order ? order : n != m ? (n < m ? -1 : 1) : strcmp(x, y);
}

static size_t folder_end(const pages_list *list, size_t from)
{
    const char *name = list->at[from].name;
    const size_t len = folder_len(name);
    size_t end = from + 1;
    while (end < list->n && folder_len(list->at[end].name) == len &&
           strncmp(list->at[end].name, name, len) == 0)
        end++;
    return end;
}

/* A row begins with a small picture; a click on it shows it whole. */
static void put_picture(maker *m, const pages_run *r)
{
    sim_text file = sim_text_formatted("logs/%s.svg", r->name);
    sim_text_put(&m->out, "   * - ");
    if (r->has_picture) {
        sim_text_put(&m->out, ".. image:: ../");
        rst_path(&m->out, m->place, file.at);
        sim_text_put(&m->out, "\n          :width: 220px\n          :alt: ");
        rst_option_value(&m->out, title_of(r));
        sim_text_char(&m->out, '\n');
    }
    sim_text_put(&m->out, "\n     - ");
    sim_text_free(&file);
}

static void put_result(maker *m, const pages_run *r)
{
    const char *result = text_of(r->metadata, "result"), *outage = text_of(r->metadata, "outage");
    rst_link(&m->out, m->place, r->name, title_of(r));
    if (*result) /* a page of 0.16.0 does not tell it */
        sim_text_format(&m->out, strcmp(result, "passed") == 0 ? " (%s)" : " **(%s)**", result);
    if (*outage)
        sim_text_format(&m->out, ", outage %s", outage);
}

void pages_put_description(const json_t *metadata, sim_text *out)
{
    sim_text_put(out, "       ");
    (void)rst_first_sentence(out, text_of(metadata, "about"));
    sim_text_put(out, "\n\n");
}

static void put_run(maker *m, const pages_run *r)
{
    put_picture(m, r);
    put_result(m, r);
    sim_text_put(&m->out, "\n\n");
    pages_put_description(r->metadata, &m->out);
}

static void put_runs(maker *m, size_t from, size_t end)
{
    sim_text_put(&m->out, OVERVIEW);
    for (size_t i = from; i < end; i++)
        put_run(m, &m->list->at[i]);
}

static void put_folder_name(sim_text *out, const char *name)
{
    sim_text_add(out, name, folder_len(name));
    for (char *c = out->at; *c; c++)
        *c = *c == '_' ? ' ' : *c;
    if (out->at[0] >= 'a' && out->at[0] <= 'z')
        out->at[0] = (char)(out->at[0] - 'a' + 'A');
}

void pages_put_folder_heading(const char *place, sim_text *out)
{
    sim_text title = sim_text_of("");
    put_folder_name(&title, place);
    rst_heading(out, title.at, '=');
    sim_text_free(&title);
}

/* A map may send several folders to the same one, which then has one index for all. */
static bool has_index(const maker *m, const char *name, const char *index)
{
    sim_text place = sim_text_formatted("%.*s/index", (int)folder_len(name), name);
    sim_text one = {0}, other = {0};
    const bool is_same = strcmp(place.at, index) == 0 ||
                         (m->p->map && folder_len(name) && page_map_find(m->p->map, place.at, &one) &&
                          page_map_find(m->p->map, index, &other) && strcmp(one.at, other.at) == 0);
    sim_text_free(&place);
    sim_text_free(&one);
    sim_text_free(&other);
    return is_same;
}

static bool write_folder(maker *m, size_t from)
{
    const char *name = m->list->at[from].name;
    sim_text place = {0}, title = {0};
    sim_text_format(&place, "%.*s/index", (int)folder_len(name), name);
    put_folder_name(&title, name);
    begin(m, place.at, title.at);
    sim_text_put(&m->out, OVERVIEW);
    for (size_t i = from; i < m->list->n; i++)
        if (has_index(m, m->list->at[i].name, place.at))
            put_run(m, &m->list->at[i]);
    const bool good = finish(m);
    sim_text_free(&place);
    sim_text_free(&title);
    return good;
}

static void put_folder(maker *m, size_t from, size_t end)
{
    const char *name = m->list->at[from].name;
    sim_text place = {0}, title = {0};
    sim_text_format(&place, "%.*s/index", (int)folder_len(name), name);
    put_folder_name(&title, name);
    put_picture(m, &m->list->at[from]);
    rst_link(&m->out, m->place, place.at, title.at);
    sim_text_put(&m->out, "\n\n");
    for (size_t i = from; i < end; i++) {
        sim_text_put(&m->out, "       - ");
        put_result(m, &m->list->at[i]);
        sim_text_put(&m->out, "\n\n");
    }
    sim_text_free(&place);
    sim_text_free(&title);
}

/* Hundreds of entries would cost each page more time than all else that Sphinx does for it, so a
 * large site lists only its folders. */
static void put_navigation(maker *m)
{
    enum { RUNS_LISTED_MAX = 40 };
    const pages_list *list = m->list;
    const bool lists_runs = list->n <= RUNS_LISTED_MAX;
    sim_text_put(&m->out, PAGES_NAVIGATION "   :hidden:\n\n");
    for (size_t i = 0; i < list->n; i = lists_runs ? i + 1 : folder_end(list, i)) {
        const char *name = list->at[i].name;
        if (strpbrk(name, "\t\n\v\f\r\\")) /* an entry has no escapes */
            continue;
        if (lists_runs)
            sim_text_format(&m->out, "   ./%s.rst\n", name);
        else if (folder_len(name))
            sim_text_format(&m->out, "   ./%.*s/index\n", (int)folder_len(name), name);
    }
    sim_text_put(&m->out, "   features/index\n   matrix\n   legend\n");
}

static bool write_index(maker *m)
{
    const pages_list *list = m->list;
    const size_t loose = list->n && !folder_len(list->at[0].name) ? folder_end(list, 0) : 0;
    begin(m, "index", "Scenarios");
    sim_text_put(&m->out, "Each run has a page with pictures. ");
    rst_link(&m->out, m->place, "features/index", "Features");
    sim_text_put(&m->out, " tells what they show, the ");
    rst_link(&m->out, m->place, "matrix", "matrix");
    sim_text_put(&m->out, " which of them tests what, and the ");
    rst_link(&m->out, m->place, "legend", "legend");
    sim_text_put(&m->out, " how to read their tables.\n\n");
    if (loose)
        put_runs(m, 0, loose);
    if (loose < list->n)
        sim_text_put(&m->out, OVERVIEW);
    for (size_t i = loose; i < list->n; i = folder_end(list, i))
        put_folder(m, i, folder_end(list, i));
    put_navigation(m);
    bool good = finish(m);
    for (size_t i = loose; good && i < list->n; i = folder_end(list, i))
        good = write_folder(m, i);
    return good;
}

/* ---- features --------------------------------------------------------------------------- */

static size_t count_runs(const maker *m, const char *name, const char *key)
{
    size_t n = 0;
    for (size_t i = 0; i < m->list->n; i++)
        n += names(m->list->at[i].metadata, key, name);
    return n;
}

/* Each run with the sections that do it. */
static void put_related(maker *m, const char *name, const char *key, const char *title)
{
    if (!count_runs(m, name, key))
        return;
    rst_heading(&m->out, title, '-');
    for (size_t i = 0; i < m->list->n; i++) {
        const pages_run *r = &m->list->at[i];
        if (!names(r->metadata, key, name))
            continue;
        sim_text_put(&m->out, "- ");
        rst_link(&m->out, m->place, r->name, title_of(r));
        const json_t *sections = json_object_get(r->metadata, "sections");
        const char *before = ": ";
        for (size_t k = 0; k < json_array_size(sections); k++) {
            const json_t *s = json_array_get(sections, k);
            if (!names(s, key, name))
                continue;
            sim_text_put(&m->out, before);
            rst_line(&m->out, text_of(s, "title"));
            before = "; ";
        }
        sim_text_put(&m->out, "\n\n");
    }
}

static void feature_place(const feature *f, sim_text *place)
{
    sim_text_clear(place);
    sim_text_format(place, "features/%s", f->name);
}

static bool has_page(const maker *m, const feature *f)
{
    return count_runs(m, f->name, "tests") || count_runs(m, f->name, "uses");
}

/* Writes the text, as a link if the feature has a page. */
static void put_feature(const maker *m, const feature *f, const char *text, sim_text *out)
{
    sim_text place = {0};
    feature_place(f, &place);
    if (has_page(m, f))
        rst_link(out, m->place, place.at, text);
    else
        rst_line(out, text);
    sim_text_free(&place);
}

/* A link names a feature as "stop.md" or "../ops/stop.md". */
static bool find_linked_page(const void *self, const char *file, sim_text *place)
{
    const maker *m = self;
    sim_text name = {0};
    file += sim_starts_with(file, "./") ? 2 : 0;
    if (sim_starts_with(file, "../"))
        sim_text_put(&name, file + 3);
    else
        sim_text_format(&name, "%s/%s", m->feature->primary, file);
    *strrchr(name.at, '.') = '\0';
    for (char *c = name.at; *c; c++)
        *c = *c == '/' ? '.' : *c;
    const feature *f = feature_find(m->p->features, name.at);
    sim_text_free(&name);
    if (f)
        feature_place(f, place);
    return f && has_page(m, f);
}

static bool write_feature(maker *m, const feature *f)
{
    sim_text place = {0};
    feature_place(f, &place);
    sim_text title = {0};
    begin(m, place.at, markdown_plain(f->summary, &title));
    sim_text_free(&title);
    rst_literal(&m->out, f->name);
    sim_text_put(&m->out, "\n\n");
    m->feature = f;
    markdown_to_rst(&m->out, f->narrative, &(markdown_links){m->place, find_linked_page, m});
    for (uint32_t i = 0; i < f->cites_n; i++) {
        sim_text_put(&m->out, i ? "; " : "Source: ");
        rst_line(&m->out, f->cites[i]);
    }
    sim_text_put(&m->out, f->cites_n ? ".\n\n" : "");
    if (!count_runs(m, f->name, "tests"))
        sim_text_put(&m->out, "No scenario tests it yet.\n\n");
    put_related(m, f->name, "tests", "Tested by");
    put_related(m, f->name, "uses", "Used by");
    const bool good = finish(m);
    sim_text_free(&place);
    return good;
}

static void put_primary(maker *m, const char *primary)
{
    sim_text title = sim_text_formatted("%s/", primary);
    sim_text name = {0};
    put_folder_name(&name, title.at);
    rst_heading(&m->out, name.at, '-');
    sim_text_free(&name);
    sim_text_free(&title);
}

static bool write_features(maker *m)
{
    uint32_t n = 0;
    const feature *all = m->p->features ? feature_list(m->p->features, &n) : NULL;
    bool good = true;
    for (uint32_t i = 0; good && i < n; i++)
        good = !has_page(m, &all[i]) || write_feature(m, &all[i]);
    begin(m, "features/index", "Features");
    sim_text_format(&m->out,
                    "%u feature%s: what a run can show, and which scenarios test it.\n\n", n,
                    sim_plural(n));
    for (uint32_t i = 0; i < n; i++) {
        if (!i || strcmp(all[i].primary, all[i - 1].primary) != 0) {
            sim_text_char(&m->out, '\n');
            put_primary(m, all[i].primary);
        }
        sim_text_put(&m->out, "- ");
        sim_text summary = {0};
        put_feature(m, &all[i], markdown_plain(all[i].summary, &summary), &m->out);
        sim_text_free(&summary);
        const bool is_tested = count_runs(m, all[i].name, "tests") > 0;
        sim_text_put(&m->out, is_tested ? "\n\n" : " (no scenario tests it yet)\n\n");
    }
    return good && finish(m);
}

static void put_matrix_row(maker *m, const feature *f)
{
    sim_text_put(&m->out, "   * - ");
    put_feature(m, f, f->branch, &m->out);
    sim_text_put(&m->out, "\n\n     -\n\n");
    for (size_t i = 0; i < m->list->n; i++) {
        if (!names(m->list->at[i].metadata, "tests", f->name))
            continue;
        sim_text_put(&m->out, "       - ");
        rst_link(&m->out, m->place, m->list->at[i].name, m->list->at[i].name);
        sim_text_put(&m->out, "\n\n");
    }
    sim_text_format(&m->out, "     - %s\n\n", count_runs(m, f->name, "uses") ? "yes" : "no");
}

static bool write_matrix(maker *m)
{
    uint32_t n = 0;
    const feature *all = m->p->features ? feature_list(m->p->features, &n) : NULL;
    begin(m, "matrix", "Features and scenarios");
    for (uint32_t i = 0; i < n; i++) {
        if (!i || strcmp(all[i].primary, all[i - 1].primary) != 0) {
            put_primary(m, all[i].primary);
            sim_text_put(&m->out, ".. list-table::\n   :header-rows: 1\n   :widths: 30 60 10\n\n"
                                  "   * - feature\n     - tested by\n     - used\n\n");
        }
        put_matrix_row(m, &all[i]);
    }
    return finish(m);
}

/* ---- the legend ------------------------------------------------------------------------- */

static void put_row(maker *m, const char *a, const char *b)
{
    sim_text cell = {0};
    rst_literal(&cell, a);
    rst_cell(&m->out, cell.at, true);
    sim_text_clear(&cell);
    rst_line(&cell, b);
    rst_cell(&m->out, cell.at, false);
    sim_text_char(&m->out, '\n');
    sim_text_free(&cell);
}

static bool write_legend(maker *m)
{
    static const char *const titles[TRACE_SHORT_GROUPS] = {
        [TRACE_SHORT_ROLE] = "Roles",
        [TRACE_SHORT_MESSAGE] = "Messages",
        [TRACE_SHORT_OPERATION] = "Operations",
        [TRACE_SHORT_CHANGE] = "Deltas",
    };
    begin(m, "legend", "Legend");
    sim_text_put(&m->out,
                 "The tables have three columns for each node: its role, what it did, and what "
                 "changed. What stands in one row happened at the same time, and none of it "
                 "caused another part of it.\n");
    for (const trace_short *s = trace_shorts; s->name; s++) {
        if (s == trace_shorts || s->group != s[-1].group) {
            sim_text_char(&m->out, '\n');
            rst_heading(&m->out, titles[s->group], '-');
            sim_text_put(&m->out, ".. csv-table::\n   :widths: 25 75\n\n");
        }
        sim_text mark = {0};
        const char *gap = strstr(s->mark, "{}");
        sim_text_add(&mark, s->mark, gap ? (size_t)(gap - s->mark) : strlen(s->mark));
        if (gap)
            sim_text_format(&mark, "…%s", gap + strlen("{}"));
        put_row(m, mark.at, s->words);
        sim_text_free(&mark);
    }
    sim_text_char(&m->out, '\n');
    rst_heading(&m->out, "Events in words", '-');
    sim_text_put(&m->out,
                 "Reports, the debugger and diagrams say events like this. What stands in "
                 "brackets is left out where there is none.\n\n"
                 ".. csv-table::\n   :widths: 50 50\n\n");
    for (size_t i = 0; i < SIM_EVENT_COUNT; i++)
        put_row(m, trace_shorthand[i].form, trace_shorthand[i].meaning);
    return finish(m);
}

bool pages_is_shared(const pages *p, const char *place)
{
    bool taken = !strcmp(sim_file_name(place), "index") || !strcmp(place, "matrix") ||
                 !strcmp(place, "legend");
    uint32_t n = 0;
    const feature *all = p->features ? feature_list(p->features, &n) : NULL;
    sim_text other = {0};
    for (uint32_t i = 0; i < n && !taken; i++) {
        sim_text_clear(&other);
        feature_place(&all[i], &other);
        taken = !strcmp(place, other.at);
    }
    sim_text_free(&other);
    return taken;
}

bool pages_is_list(const pages *p, const char *place)
{
    return pages_is_shared(p, place) && strcmp(place, "legend") != 0;
}

bool pages_shared(const pages *p, const pages_list *list, pages_write *write, void *self)
{
    maker m = {.p = p, .list = list, .write = write, .self = self};
    SIM_SORT(list->at, list->n, by_folder);
    const bool good =
        write_index(&m) && write_features(&m) && write_matrix(&m) && write_legend(&m);
    sim_text_free(&m.out);
    return good;
}
