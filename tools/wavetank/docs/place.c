/* place.c - keeps the pages in the documentation of another project up to date.  A small file
 * there says which go where (page_map.h).
 *
 * That folder is committed, so it depends only on the scenarios: a file that is current is not
 * touched, and none has a line that two branches would both change. */
#include "tools/wavetank/docs/pages.h"
#include "tools/wavetank/docs/placed_page.h"
#include "tools/wavetank/io/stamp.h"
#include "tools/wavetank/io/write_output.h"

#include <stdio.h>
#include <string.h>

typedef struct placer {
    const pages_placement *job;
    page_map map;
    files_list placed;    /* the paths of the pages and pictures that belong there */
    files_list outdated;  /* the paths of the pictures that the old pages have shown */
    files_list removed;
    size_t pages, stale_pages;
    bool is_stale; /* the page that is being compared, or one of its pictures */
    int code;
} placer;

static void complain(placer *p, const files_error *error)
{
    cmd_worsen(&p->code, cmd_write_failed(error));
}

static bool read_file(placer *p, const char *path, sim_text *bytes)
{
    files_error error;
    sim_text_put(bytes, "");
    const bool good = files_read_output(path, INT32_MAX, bytes, &error);
    if (!good)
        complain(p, &error);
    return good;
}

/* A page that cannot be read is empty.  Writing it reports the reason. */
static sim_text read_old_page(const char *path)
{
    sim_text text = sim_text_of("");
    if (files_exists(path) && !files_is_stream(path))
        (void)files_read_output(path, INT32_MAX, &text, &(files_error){0});
    return text;
}

static sim_text path_beside(const char *page, const char *name)
{
    return sim_text_formatted("%.*s%s", (int)(sim_file_name(page) - page), page, name);
}

/* False: the map has no rule for it. */
static bool find_path(const placer *p, const char *place, sim_text *to, sim_text *path)
{
    if (!page_map_find(&p->map, place, to))
        return false;
    files_join(path, p->job->into, to->at);
    sim_text_put(path, pages_rst.ending);
    return true;
}

static void note_old_pictures(placer *p, const char *page)
{
    sim_text text = read_old_page(page);
    files_list names = {0};
    placed_page_pictures(text.at, &names);
    for (size_t i = 0; i < names.n; i++) {
        sim_text path = path_beside(page, names.at[i]);
        files_list_add(&p->outdated, path.at);
        sim_text_free(&path);
    }
    files_list_free(&names);
    sim_text_free(&text);
}

static void report_stale(placer *p, const char *path)
{
    printf("%-7s  %s\n", files_exists(path) ? "stale" : "missing", path);
    p->is_stale = true;
}

/* ---- the pages that there are ------------------------------------------------------------ */

static bool is_current(const char *path, const sim_text *unstamped, bool is_list)
{
    sim_text wanted = {0};
    sim_text_add(&wanted, unstamped->at, unstamped->len);
    if (!is_list)
        stamp_add(path, &wanted);
    const bool is_same = output_is_current(path, &wanted);
    sim_text_free(&wanted);
    return is_same;
}

static void place_file(placer *p, const char *path, sim_text *unstamped, bool is_list)
{
    const pages_placement *job = p->job;
    files_list_add(&p->placed, path);
    if (is_current(path, unstamped, is_list))
        return;
    if (job->only_compares) {
        report_stale(p, path);
        return;
    }
    if (files_ends_in(path, pages_rst.ending))
        note_old_pictures(p, path);
    files_error error;
    const bool is_written = is_list
                                ? pages_write_list(job->pages->out, job->into, path, unstamped, &error)
                                : output_write(files_below(job->into), path, unstamped, &error);
    if (!is_written)
        complain(p, &error);
    else if (!job->quiet)
        puts(path);
}

static void place_picture(placer *p, const char *page, const char *picture, const char *name)
{
    sim_text from = {0};
    sim_text bytes = {0};
    sim_text path = path_beside(page, name);
    files_join(&from, p->job->pages->out, picture);
    if (!files_list_has(&p->placed, path.at) && read_file(p, from.at, &bytes)) {
        stamp_remove(from.at, &bytes);
        place_file(p, path.at, &bytes, /*is_list=*/false);
    }
    sim_text_free(&from);
    sim_text_free(&bytes);
    sim_text_free(&path);
}

/* A page that is refused gets no pictures either. */
static bool may_place(placer *p, const char *path, bool is_list)
{
    files_error error;
    if (p->job->only_compares || is_list ||
        output_may_write(files_below(p->job->into), path, &error))
        return true;
    complain(p, &error);
    return false;
}

static void place_page(placer *p, const char *place, const char *to, const char *path)
{
    const pages_placement *job = p->job;
    const bool is_list = pages_is_list(job->pages, place);
    sim_text from = {0};
    sim_text source = {0};
    outputs_path(job->pages->out, pages_rst.kind, place, pages_rst.ending, &from);
    if (read_file(p, from.at, &source) && may_place(p, path, is_list)) {
        stamp_remove(from.at, &source);
        placed_page page = placed_page_make(source.at, to, &p->map, job->places);
        if (!files_list_has(job->of_traces, place))
            placed_page_mark(place, &page.text);
        for (size_t i = 0; i < page.pictures.n; i++)
            place_picture(p, path, page.pictures.at[i], page.names.at[i]);
        place_file(p, path, &page.text, is_list);
        placed_page_free(&page);
    }
    sim_text_free(&from);
    sim_text_free(&source);
}

static void place_pages(placer *p)
{
    const files_list *places = p->job->places;
    for (size_t i = 0; i < places->n; i++) {
        sim_text to = {0};
        sim_text path = {0};
        p->is_stale = false;
        if (find_path(p, places->at[i], &to, &path)) {
            place_page(p, places->at[i], to.at, path.at);
            p->pages++;
            p->stale_pages += p->is_stale;
        }
        sim_text_free(&to);
        sim_text_free(&path);
    }
}

/* ---- the pages that are gone ------------------------------------------------------------- */

static void list_pages_there(const placer *p, files_list *paths)
{
    for (size_t i = 0; i < p->map.folders.n; i++) {
        const char *name = p->map.folders.at[i];
        if (files_list_has(&(files_list){.at = p->map.folders.at, .n = i}, name))
            continue;
        sim_text folder = {0};
        files_list below = {0};
        files_join(&folder, p->job->into, strcmp(name, ".") == 0 ? "" : name);
        (void)files_walk_all(folder.at, pages_rst.ending, &below, &(files_error){0});
        for (size_t k = 0; k < below.n; k++)
            if (!files_list_has(paths, below.at[k]))
                files_list_add(paths, below.at[k]);
        files_list_free(&below);
        sim_text_free(&folder);
    }
}

/* Whether this command would write the file if the place still had a page. */
static bool was_ours(const placer *p, const char *place, const char *file)
{
    const files_list *folders = p->job->whole_folders;
    bool is_below = false;
    for (size_t i = 0; i < folders->n; i++)
        is_below |= sim_starts_with(place, folders->at[i]);
    sim_text to = {0};
    sim_text path = {0};
    const bool was = is_below && find_path(p, place, &to, &path) && files_are_same(path.at, file);
    sim_text_free(&to);
    sim_text_free(&path);
    return was;
}

static void remove_page(placer *p, const char *place, const char *path)
{
    const pages_placement *job = p->job;
    const bool is_list = pages_is_list(job->pages, place);
    if (!is_list && !output_is_removable(job->into, path))
        return; /* an edit has made it the user's */
    if (job->only_compares) {
        report_stale(p, path);
        p->pages++;
        p->stale_pages++;
        return;
    }
    note_old_pictures(p, path);
    files_error error;
    if (is_list && !pages_remove_list(job->pages->out, job->into, path, &error))
        complain(p, &error);
    else if (is_list || output_remove(job->into, path))
        files_list_add(&p->removed, path);
}

static void remove_pages(placer *p, const files_list *there)
{
    for (size_t i = 0; i < there->n; i++) {
        sim_text text = read_old_page(there->at[i]);
        sim_text place = {0};
        if (placed_page_place(text.at, &place) && !files_list_has(p->job->places, place.at) &&
            was_ours(p, place.at, there->at[i]))
            remove_page(p, place.at, there->at[i]);
        sim_text_free(&text);
        sim_text_free(&place);
    }
}

/* The user's own pages may show a picture too. */
static bool is_shown(const char *picture, const files_list *there)
{
    bool is_named = false;
    for (size_t i = 0; i < there->n && !is_named; i++) {
        sim_text text = read_old_page(there->at[i]);
        is_named = strstr(text.at, sim_file_name(picture)) != NULL;
        sim_text_free(&text);
    }
    return is_named;
}

static void remove_what_is_gone(placer *p)
{
    files_list there = {0};
    list_pages_there(p, &there);
    remove_pages(p, &there);
    for (size_t i = 0; i < p->outdated.n; i++) {
        const char *picture = p->outdated.at[i];
        if (!files_list_has(&p->placed, picture) && !is_shown(picture, &there) &&
            output_remove(p->job->into, picture))
            files_list_add(&p->removed, picture);
    }
    outputs_print_removed(&p->removed);
    files_list_free(&there);
}

/* ---- the whole --------------------------------------------------------------------------- */

/* A page or a picture without a stamp is from a release that recorded those too. */
static bool needs_record(const void *self, const char *path)
{
    const placer *p = self;
    return !files_list_has(&p->placed, path) && !output_has_stamp(path);
}

static void place_all(placer *p)
{
    const pages_placement *job = p->job;
    place_pages(p);
    if (!p->pages) {
        p->code = cmd_mistake(NULL, "docs: the rules name no page that there is");
        return;
    }
    remove_what_is_gone(p);
    if (job->only_compares && !job->quiet)
        printf("%zu of %zu pages missing or stale\n", p->stale_pages, p->pages);
    if (!job->only_compares && p->code == CMD_OK)
        files_remove_needless_record(job->into, needs_record, p);
    cmd_worsen(&p->code, p->stale_pages ? CMD_FAILED : CMD_OK);
}

int pages_place(const pages_placement *placement)
{
    placer p = {.job = placement};
    sim_text usual = {0};
    files_join(&usual, placement->into, "wavetank.map");
    if (page_map_read(placement->map ? placement->map : usual.at, placement->places, &p.map))
        place_all(&p);
    else
        p.code = CMD_USAGE;
    sim_text_free(&usual);
    page_map_free(&p.map);
    files_list_free(&p.placed);
    files_list_free(&p.outdated);
    return p.code;
}
