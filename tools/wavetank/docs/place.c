/* place.c - keeps the pages in the documentation of another project up to date.  A small file
 * there says which go where (page_map.h).
 *
 * That folder is committed, so it depends only on the scenarios: a file that is current is not
 * touched, and none has a line that two branches would both change.  It is also the user's, so a
 * file in the way is not even moved aside. */
#include "sim/base/memory.h"
#include "tools/wavetank/docs/list_owner.h"
#include "tools/wavetank/docs/manual.h"
#include "tools/wavetank/docs/placed_page.h"
#include "tools/wavetank/io/write.h"
#include "tools/wavetank/load/load.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

typedef struct placer {
    const pages_placement *job;
    page_map map;
    manual old;
    files_list linkable;   /* the places of all pages that are there afterwards, if the map wants */
    files_list own;        /* the paths that the map gives the command's own pages */
    sim_text descriptions; /* of the old pages, as the lines of a list */
    feature_registry *features; /* the command's, and those that the kept pages name */
    files_list placed;          /* the paths of the pages and pictures that belong there */
    files_list listed;          /* the places of the lists that all pages together need */
    files_list outdated;        /* the paths of the pictures that the old pages have shown */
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
    if (good)
        owner_unstamp(path, bytes);
    else
        complain(p, &error);
    return good;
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

static bool find_linked(const void *self, const char *place, sim_text *to)
{
    const placer *p = self;
    const manual_page *kept = manual_find_kept(&p->old, place);
    if (kept)
        sim_text_put(to, kept->to.at);
    return kept || (files_list_has(&p->linkable, place) && page_map_find(&p->map, place, to));
}

static void note_old_pictures(placer *p, const char *page)
{
    sim_text text = manual_read_text(page);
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

/* ---- files ------------------------------------------------------------------------------- */

/* Says why not.  Nothing is lost with a file that has the new text already. */
static bool may_replace(placer *p, const char *path, files_owner owner, const sim_text *text)
{
    files_error error;
    if (p->job->only_compares || owner == FILES_OURS || owner == FILES_NO_BYTES ||
        owner_has_text(path, text))
        return true;
    if (owner == FILES_UNKNOWN)
        cmd_worsen(&p->code,
                   cmd_mistake("move that file away, or give the page another folder in the map",
                               "the new file would overwrite %s, which wavetank has not written",
                               path));
    else if (owner == FILES_EDITED)
        cmd_worsen(&p->code,
                   cmd_mistake("copy what you want to keep into a file of your own, and delete this one",
                               "the new file would overwrite %s, which was edited", path));
    else if (!files_can_give_way(path, owner, &error))
        complain(p, &error);
    return false;
}

static void place_file(placer *p, const char *path, const sim_text *text, bool is_list)
{
    const pages_placement *job = p->job;
    if (is_list ? owner_has_text(path, text) : files_is_current(path, text))
        return;
    if (job->only_compares) {
        report_stale(p, path);
        return;
    }
    if (files_ends_in(path, pages_rst.ending))
        note_old_pictures(p, path);
    files_error error;
    if (!files_write(is_list ? FILES_CHECKED : files_below(job->into), path, text->at, text->len,
                     &error))
        complain(p, &error);
    else if (!job->quiet)
        puts(path);
}

/* The small picture of a kept page in a list is a copy of the one beside that page. */
static const manual_page *kept_page_of(const placer *p, const char *picture)
{
    if (!sim_starts_with(picture, "logs/"))
        return NULL;
    sim_text place = sim_text_of(picture + strlen("logs/"));
    place.at[place.len - strlen(".svg")] = '\0';
    const manual_page *kept = manual_find_kept(&p->old, place.at);
    sim_text_free(&place);
    return kept;
}

/* A page that is refused gets no pictures either.  Those in the way are named all the same. */
static void place_picture(placer *p, const char *page, const char *picture, const char *name,
                          bool is_wanted)
{
    const manual_page *kept = kept_page_of(p, picture);
    sim_text from = kept ? path_beside(kept->path, name) : (sim_text){0};
    sim_text bytes = {0};
    sim_text path = path_beside(page, name);
    if (!kept)
        files_join(&from, p->job->pages->out, picture);
    const bool is_done = files_list_has(&p->placed, path.at) || (kept && files_exists(path.at));
    files_list_add(&p->placed, path.at);
    if (!is_done && read_file(p, from.at, &bytes) &&
        may_replace(p, path.at, owner_ask(p->job->into, path.at).owner, &bytes) && is_wanted)
        place_file(p, path.at, &bytes, /*is_list=*/false);
    sim_text_free(&from);
    sim_text_free(&bytes);
    sim_text_free(&path);
}

static void place_with_pictures(placer *p, const char *path, const placed_page *page, bool is_list,
                                bool may_write)
{
    p->is_stale = false;
    files_list_add(&p->placed, path);
    for (size_t i = 0; i < page->pictures.n; i++)
        place_picture(p, path, page->pictures.at[i], page->names.at[i], may_write);
    if (may_write)
        place_file(p, path, &page->text, is_list);
    p->pages++;
    p->stale_pages += p->is_stale;
}

/* ---- the pages of runs ------------------------------------------------------------------- */

/* Marks the page.  False: it would take the place of another scenario's.
 *
 * The way from the manual to a scenario may differ between checkouts.  That alone makes no page
 * stale, and a way that still leads to a file stays. */
static bool mark_run(placer *p, const char *path, const pages_run *r, sim_text *text)
{
    const pages_placement *job = p->job;
    sim_text old_text = manual_read_text(path);
    page_mark old = page_mark_read(old_text.at);
    sim_text shown = manual_follow(job->into, old.scenario.len ? old.scenario.at : "");
    const bool shows_file = old.scenario.len && files_exists(shown.at);
    json_t *entry = pages_entry(job->pages, r);
    sim_text as_before = sim_text_of(text->at);
    page_mark_put(r->name, old.scenario.at, entry, &as_before);
    const bool stays = (shows_file || job->only_compares) && files_is_current(path, &as_before);
    sim_text way = r->scenario ? manual_path_to(job->into, r->scenario) : (sim_text){0};
    page_mark_put(r->name, stays ? old.scenario.at : way.at, entry, text);
    const bool is_taken = !stays && !job->only_compares && shows_file && r->scenario &&
                          !files_are_same(shown.at, r->scenario);
    if (is_taken)
        cmd_worsen(&p->code,
                   cmd_mistake("rename one of the scenarios, or delete that page",
                               "the page of %s would overwrite %s, which shows %s", r->scenario,
                               path, shown.at));
    json_decref(entry);
    page_mark_free(&old);
    sim_text_free(&old_text);
    sim_text_free(&shown);
    sim_text_free(&as_before);
    sim_text_free(&way);
    return !is_taken;
}

/* Without a run, it is the legend. */
static void place_page(placer *p, const char *place, const pages_run *r)
{
    const pages_placement *job = p->job;
    sim_text to = {0};
    sim_text path = {0};
    sim_text from = {0};
    sim_text source = {0};
    outputs_path(job->pages->out, pages_rst.kind, place, pages_rst.ending, &from);
    if (find_path(p, place, &to, &path) && read_file(p, from.at, &source)) {
        placed_page page = placed_page_make(source.at, to.at, find_linked, p);
        if (!r)
            page_mark_put(place, NULL, NULL, &page.text);
        const bool may_write =
            (!r || mark_run(p, path.at, r, &page.text)) &&
            may_replace(p, path.at, owner_ask(job->into, path.at).owner, &page.text);
        place_with_pictures(p, path.at, &page, /*is_list=*/false, may_write);
        placed_page_free(&page);
    }
    sim_text_free(&to);
    sim_text_free(&path);
    sim_text_free(&from);
    sim_text_free(&source);
}

/* ---- lists ------------------------------------------------------------------------------- */

static bool lists_own_page(const placer *p, const manual_page *list)
{
    return manual_lists(&p->old, list, MANUAL_RENEWED) || manual_lists(&p->old, list, MANUAL_GONE);
}

/* A list that only has kept pages is left to their command, which knows more about them.  Only
 * that one may have the text of a feature. */
static bool is_ours_to_renew(const placer *p, const char *place, const char *path)
{
    if (files_list_has(&p->own, path))
        return true;
    const feature *f = sim_starts_with(place, "features/")
                           ? feature_find(p->features, place + strlen("features/"))
                           : NULL;
    if (f && !*f->path)
        return false;
    for (size_t i = 0; i < p->old.n; i++)
        if (p->old.at[i].role == MANUAL_LIST && files_are_same(p->old.at[i].path, path))
            return lists_own_page(p, &p->old.at[i]);
    return false;
}

static bool note_list(void *self, const char *place, const sim_text *source)
{
    placer *p = self;
    sim_text to = {0};
    sim_text path = {0};
    (void)source;
    files_list_add(&p->listed, place);
    if (find_path(p, place, &to, &path) && files_exists(path.at))
        files_list_add(&p->linkable, place);
    sim_text_free(&to);
    sim_text_free(&path);
    return true;
}

static bool place_list(void *self, const char *place, const sim_text *source)
{
    placer *p = self;
    sim_text to = {0};
    sim_text path = {0};
    if (strcmp(place, "legend") != 0 && find_path(p, place, &to, &path) &&
        !files_list_has(&p->placed, path.at) && is_ours_to_renew(p, place, path.at)) {
        placed_page page = placed_page_make(source->at, to.at, find_linked, p);
        list_put_mark(place, &page.text);
        const list_lines lines = {page.text.at, p->descriptions.at, page.has_lost_links,
                                  &p->map, source->at};
        const files_owner owner = list_owner(p->job->into, path.at, lines);
        place_with_pictures(p, path.at, &page, /*is_list=*/true,
                            may_replace(p, path.at, owner, &page.text));
        placed_page_free(&page);
    }
    sim_text_free(&to);
    sim_text_free(&path);
    return !cmd_interrupted;
}

/* A feature that only another tree has gets its summary from the entry, and no path. */
static void add_features_of(placer *p, json_t *entry)
{
    const char *name = NULL;
    json_t *summary = NULL;
    json_object_foreach(json_object_get(entry, "features"), name, summary)
    {
        if (feature_find(p->features, name) || !strchr(name, '.') || !json_is_string(summary))
            continue;
        const feature *built_in = feature_find(load_built_in_features(), name);
        const feature named = {
            .name = name, .path = "", .summary = json_string_value(summary), .narrative = ""};
        feature_registry_borrow(p->features, built_in ? built_in : &named);
        feature_registry_seal(p->features);
    }
}

static void add_kept_run(placer *p, const manual_page *page, pages_list *all)
{
    const char *place = page->mark.place.at;
    sim_text picture = sim_text_formatted("logs/%s.svg", place);
    sim_text name = placed_page_picture_name(picture.at);
    sim_text path = path_beside(page->path, name.at);
    json_t *entry = page->mark.entry ? json_incref(page->mark.entry) : json_object();
    SIM_LIST_ADD(all, (pages_run){.name = place, .metadata = entry, .has_picture = files_exists(path.at)});
    add_features_of(p, entry);
    sim_text_free(&picture);
    sim_text_free(&name);
    sim_text_free(&path);
}

static pages_list list_all_runs(placer *p)
{
    const pages_placement *job = p->job;
    uint32_t n = 0;
    const feature *own = job->pages->features ? feature_list(job->pages->features, &n) : NULL;
    for (uint32_t i = 0; i < n; i++)
        feature_registry_borrow(p->features, &own[i]);
    feature_registry_seal(p->features);
    pages_list all = {0};
    for (size_t i = 0; i < job->runs->n; i++) {
        SIM_LIST_ADD(&all, job->runs->at[i]);
        json_incref(job->runs->at[i].metadata);
    }
    for (size_t i = 0; i < p->old.n; i++) {
        const manual_page *page = &p->old.at[i];
        if (page->role == MANUAL_KEPT && page == manual_find_kept(&p->old, page->mark.place.at))
            add_kept_run(p, page, &all);
        if (page->mark.entry)
            pages_put_description(page->mark.entry, &p->descriptions);
        else if (page->role != MANUAL_OTHER && page->role != MANUAL_LIST) /* of 0.16.0 */
            sim_text_lines(&p->descriptions, page->text.at, "       ");
    }
    return all;
}

static void place_pages(placer *p)
{
    const pages_placement *job = p->job;
    pages_list all = list_all_runs(p);
    const pages in_manual = {.out = job->pages->out, .features = p->features, .map = &p->map};
    (void)pages_shared(&in_manual, &all, note_list, p);
    for (size_t i = 0; i < job->runs->n && !cmd_interrupted; i++)
        place_page(p, job->runs->at[i].name, &job->runs->at[i]);
    (void)pages_shared(&in_manual, &all, place_list, p);
    place_page(p, "legend", NULL);
    pages_list_free(&all);
}

/* ---- the pages that are gone ------------------------------------------------------------- */

/* An edit has made a page the user's. */
static bool must_go(const placer *p, const manual_page *page)
{
    if (files_list_has(&p->placed, page->path))
        return false;
    if (page->role == MANUAL_GONE)
        return files_is_removable(p->job->into, page->path);
    const list_lines lines = {.descriptions = p->descriptions.at, .map = &p->map};
    return page->role == MANUAL_LIST && !files_list_has(&p->listed, page->mark.place.at) &&
           lists_own_page(p, page) && !manual_lists(&p->old, page, MANUAL_KEPT) &&
           list_owner(p->job->into, page->path, lines) == FILES_OURS;
}

static void remove_page(placer *p, const char *path)
{
    if (p->job->only_compares) {
        report_stale(p, path);
        p->pages++;
        p->stale_pages++;
        return;
    }
    note_old_pictures(p, path);
    files_error error;
    if (unlink(path) == 0 || files_fail(&error, "remove", path))
        files_list_add(&p->removed, path);
    else
        complain(p, &error);
}

/* The user's own pages may show a picture too.  */
static bool is_shown(const placer *p, const char *picture)
{
    bool is_named = false;
    for (size_t i = 0; i < p->old.n && !is_named; i++) {
        const manual_page *page = &p->old.at[i];
        if (!strstr(page->text.at, sim_file_name(picture)))
            continue;
        sim_text text = manual_read_text(page->path);
        is_named = strstr(text.at, sim_file_name(picture)) != NULL;
        sim_text_free(&text);
    }
    return is_named;
}

static void remove_what_is_gone(placer *p)
{
    for (size_t i = 0; i < p->old.n; i++)
        if (must_go(p, &p->old.at[i]))
            remove_page(p, p->old.at[i].path);
    for (size_t i = 0; i < p->outdated.n; i++) {
        const char *picture = p->outdated.at[i];
        if (!files_list_has(&p->placed, picture) && !is_shown(p, picture) &&
            files_remove(p->job->into, picture))
            files_list_add(&p->removed, picture);
    }
    outputs_print_removed(&p->removed);
}

static void name_pages_that_stay(const placer *p)
{
    files_list older = {0};
    files_list edited = {0};
    for (size_t i = 0; i < p->old.n; i++) {
        const manual_page *page = &p->old.at[i];
        if (files_list_has(&p->placed, page->path))
            continue;
        if (page->role == MANUAL_KEPT && !page->mark.entry)
            files_list_add(&older, page->path);
        if (page->role == MANUAL_GONE &&
            owner_ask(p->job->into, page->path).owner != FILES_OURS)
            files_list_add(&edited, page->path);
    }
    sim_text lines = sim_text_of("");
    outputs_say_paths(
        "kept pages of an older version, which do not name their scenarios; run docs "
        "for each scenario, or delete the page, its pictures and any index that lists "
        "nothing else if its scenario is gone:",
        &older, &lines);
    outputs_say_paths(
        "kept edited pages whose scenarios are gone, and which leave the lists; delete "
        "each, or remove its comment \"wavetank's page\" to make it yours:",
        &edited, &lines);
    (void)fputs(lines.at, stderr);
    sim_text_free(&lines);
}

/* ---- the whole --------------------------------------------------------------------------- */

static void find_own_paths(placer *p)
{
    for (size_t i = 0; i < p->job->places->n; i++) {
        sim_text to = {0};
        sim_text path = {0};
        files_list_add(&p->linkable, p->job->places->at[i]);
        if (find_path(p, p->job->places->at[i], &to, &path))
            files_list_add(&p->own, path.at);
        sim_text_free(&to);
        sim_text_free(&path);
    }
}

static void place_all(placer *p)
{
    const pages_placement *job = p->job;
    find_own_paths(p);
    if (!p->own.n) {
        p->code = cmd_mistake(NULL, "docs: the rules name no page that there is");
        return;
    }
    p->old = manual_read(job, &p->map);
    place_pages(p);
    if (!cmd_interrupted) {
        name_pages_that_stay(p);
        remove_what_is_gone(p);
    }
    if (job->only_compares && !job->quiet)
        printf("%zu of %zu pages missing or stale\n", p->stale_pages, p->pages);
    if (!job->only_compares && p->code == CMD_OK && !cmd_interrupted)
        owner_remove_needless_record(job->into, &p->placed);
    cmd_worsen(&p->code, p->stale_pages ? CMD_FAILED : CMD_OK);
}

int pages_place(const pages_placement *placement)
{
    placer p = {
        .job = placement, .descriptions = sim_text_of(""), .features = feature_registry_new()};
    sim_text usual = {0};
    files_join(&usual, placement->into, "wavetank.map");
    if (page_map_read(placement->map ? placement->map : usual.at, placement->places, &p.map))
        place_all(&p);
    else
        p.code = CMD_USAGE;
    sim_text_free(&usual);
    page_map_free(&p.map);
    manual_free(&p.old);
    feature_registry_free(p.features);
    sim_text_free(&p.descriptions);
    files_list_free(&p.linkable);
    files_list_free(&p.own);
    files_list_free(&p.placed);
    files_list_free(&p.listed);
    files_list_free(&p.outdated);
    return p.code;
}
