/* manual.c - see manual.h. */
#include "tools/wavetank/docs/manual.h"
#include "sim/base/memory.h"
#include "tools/wavetank/docs/rst.h"
#include "tools/wavetank/io/write.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* ---- paths ------------------------------------------------------------------------------- */

/* From the root, with a slash at the end. */
static sim_text whole_path(const char *path)
{
    sim_text whole = {0};
    if (!files_absolute(path, &whole, &(files_error){0}))
        sim_text_set(&whole, path);
    if (!files_ends_in(whole.at, "/"))
        sim_text_char(&whole, '/');
    return whole;
}

sim_text manual_path_to(const char *into, const char *file)
{
    sim_text from = whole_path(into);
    sim_text to = whole_path(file);
    size_t common = 0;
    for (size_t i = 0; from.at[i] && from.at[i] == to.at[i]; i++)
        if (from.at[i] == '/')
            common = i + 1;
    sim_text path = sim_text_of("");
    for (const char *slash = from.at + common; (slash = strchr(slash, '/')); slash++)
        sim_text_put(&path, "../");
    sim_text_put(&path, to.at + common);
    files_tidy(&path);
    sim_text_free(&from);
    sim_text_free(&to);
    return path;
}

sim_text manual_follow(const char *into, const char *path)
{
    sim_text whole = whole_path(into);
    sim_text_put(&whole, path);
    files_tidy(&whole);
    return whole;
}

/* ---- reading ----------------------------------------------------------------------------- */

sim_text manual_read_text(const char *path)
{
    sim_text text = sim_text_of("");
    if (files_exists(path) && !files_is_stream(path))
        (void)files_read_output(path, INT32_MAX, &text, &(files_error){0});
    return text;
}

/* A tree that the command was not given may just not be checked out here. */
static bool is_gone(const pages_placement *job, const char *path)
{
    sim_text file = manual_follow(job->into, path);
    bool is_below = false;
    for (size_t i = 0; i < job->folders->n; i++) {
        sim_text folder = whole_path(job->folders->at[i]);
        is_below |= sim_starts_with(file.at, folder.at);
        sim_text_free(&folder);
    }
    const bool gone = is_below && lstat(file.at, &(struct stat){0}) != 0 && errno == ENOENT;
    sim_text_free(&file);
    return gone;
}

static manual_role role_of(const pages_placement *job, const manual_page *page)
{
    const char *place = page->mark.place.at;
    if (!page->mark.place.len || strcmp(place, "legend") == 0 ||
        strcmp(sim_file_name(place), sim_file_name(page->to.at)) != 0)
        return MANUAL_OTHER;
    if (!page->mark.entry &&
        (pages_is_list(job->pages, place) || !owner_has_checksum(page->path)))
        return MANUAL_LIST;
    if (files_list_has(job->places, place))
        return MANUAL_RENEWED;
    return page->mark.scenario.len && is_gone(job, page->mark.scenario.at) ? MANUAL_GONE
                                                                           : MANUAL_KEPT;
}

static void find_paths(const char *into, const page_map *map, files_list *paths)
{
    for (size_t i = 0; i < map->folders.n; i++) {
        const char *name = map->folders.at[i];
        if (files_list_has(&(files_list){.at = map->folders.at, .n = i}, name))
            continue;
        sim_text folder = {0};
        files_list below = {0};
        files_join(&folder, into, strcmp(name, ".") == 0 ? "" : name);
        (void)files_walk_all(folder.at, pages_rst.ending, &below, &(files_error){0});
        for (size_t k = 0; k < below.n; k++)
            if (!files_list_has(paths, below.at[k]))
                files_list_add(paths, below.at[k]);
        files_list_free(&below);
        sim_text_free(&folder);
    }
}

manual manual_read(const pages_placement *job, const page_map *map)
{
    manual m = {0};
    find_paths(job->into, map, &m.paths);
    for (size_t i = 0; i < m.paths.n; i++) {
        manual_page page = {.path = m.paths.at[i], .text = manual_read_text(m.paths.at[i])};
        page.to = manual_path_to(job->into, page.path);
        if (files_ends_in(page.to.at, pages_rst.ending))
            page.to.len -= strlen(pages_rst.ending);
        page.to.at[page.to.len] = '\0';
        page.mark = page_mark_read(page.text.at);
        page.role = role_of(job, &page);
        SIM_LIST_ADD(&m, page);
    }
    return m;
}

void manual_free(manual *m)
{
    for (size_t i = 0; i < m->n; i++) {
        sim_text_free(&m->at[i].to);
        sim_text_free(&m->at[i].text);
        page_mark_free(&m->at[i].mark);
    }
    free(m->at);
    files_list_free(&m->paths);
}

/* ---- questions --------------------------------------------------------------------------- */

const manual_page *manual_find_kept(const manual *m, const char *place)
{
    for (size_t i = 0; i < m->n; i++)
        if (m->at[i].role == MANUAL_KEPT && strcmp(m->at[i].mark.place.at, place) == 0)
            return &m->at[i];
    return NULL;
}

bool manual_lists(const manual *m, const manual_page *list, manual_role role)
{
    bool has_link = false;
    sim_text link = {0};
    for (size_t i = 0; i < m->n && !has_link; i++) {
        if (m->at[i].role != role)
            continue;
        sim_text_clear(&link);
        rst_link(&link, list->to.at, m->at[i].to.at, "");
        has_link = strstr(list->text.at, strchr(link.at, '<')) != NULL;
    }
    sim_text_free(&link);
    return has_link;
}
