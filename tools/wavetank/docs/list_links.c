/* list_links.c - see list_links.h. */
#include "tools/wavetank/docs/list_links.h"
#include "tools/wavetank/docs/manual.h"
#include "tools/wavetank/docs/rst.h"

#include <string.h>

#define LINK             ":doc:`"
#define NAVIGATION_ENTRY "   ./"

/* ---- pages, by their path from the top, without an ending -------------------------------- */

static sim_text file_of(const list_links *list, const char *page, const char *ending)
{
    sim_text file = {0};
    if (list->given.map) {
        files_join(&file, list->folder, page);
        sim_text_put(&file, ending);
    } else {
        outputs_path(list->folder, pages_rst.kind, page, ending, &file);
    }
    return file;
}

static bool is_in_mapped_folder(const page_map *map, const char *page)
{
    const bool is_below_top = *page != '/' && !sim_starts_with(page, "../");
    for (size_t i = 0; map && i < map->folders.n; i++) {
        const char *folder = map->folders.at[i];
        const bool has_page = sim_starts_with(page, folder) && page[strlen(folder)] == '/';
        if (strcmp(folder, ".") == 0 ? is_below_top : has_page)
            return true;
    }
    return !map && is_below_top;
}

/* An edited page is still one of ours, but a copy with another name is not.  The page of a run
 * in OUT has no mark, but a checksum. */
static bool was_written(const char *file, const char *page, owner_answer answer)
{
    sim_text text = manual_read_text(file);
    page_mark mark = page_mark_read(text.at);
    const bool is_ours = mark.place.len
                             ? strcmp(sim_file_name(mark.place.at), sim_file_name(page)) == 0
                             : answer.owner != FILES_UNKNOWN && !answer.is_copy;
    page_mark_free(&mark);
    sim_text_free(&text);
    return is_ours;
}

static bool is_our_page(const list_links *list, const char *page)
{
    sim_text file = file_of(list, page, pages_rst.ending);
    sim_text markdown = file_of(list, page, ".md"); /* Sphinx may read that too */
    const owner_answer answer = owner_ask(list->folder, file.at);
    const bool is_ours =
        answer.owner == FILES_NO_BYTES
            ? !files_exists(markdown.at) && is_in_mapped_folder(list->given.map, page)
            : was_written(file.at, page, answer);
    sim_text_free(&file);
    sim_text_free(&markdown);
    return is_ours;
}

/* ---- links ------------------------------------------------------------------------------- */

static bool has_between(const char *text, const char *before, const char *part,
                        const char *after)
{
    sim_text wanted = sim_text_formatted("%s%s%s", before, part, after);
    const bool has = text && strstr(text, wanted.at);
    sim_text_free(&wanted);
    return has;
}

/* Empty if the link does not go to the top first, as ours do. */
static sim_text page_of(const list_links *list, const char *target, size_t len)
{
    sim_text to = {0};
    sim_text up = sim_text_of("");
    sim_text page = sim_text_of("");
    if (!list->given.map || !page_map_find(list->given.map, list->place, &to))
        sim_text_put(&to, list->place);
    rst_path(&up, to.at, "");
    if (up.len <= len && sim_starts_with(target, up.at))
        rst_path_read(&page, target + up.len, len - up.len);
    sim_text_free(&to);
    sim_text_free(&up);
    return page;
}

static bool leads_to_our_page(const list_links *list, const sim_text *target)
{
    sim_text page = page_of(list, target->at, target->len);
    const bool is_ours = page.len && is_our_page(list, page.at);
    sim_text_free(&page);
    return is_ours;
}

/* A file of the user's may be in the way of a page, or the map may have moved the page since.
 * It never changes the file's name. */
static bool is_our_target(const list_links *list, const sim_text *target, bool is_renewed)
{
    const char *name = sim_file_name(target->at);
    const char *source = list->given.source;
    const bool has_moved = is_renewed && (has_between(source, "/", name, ">`") ||
                                          has_between(source, "<", name, ">`"));
    return has_moved || has_between(list->given.fresh, "<", target->at, ">`") ||
           leads_to_our_page(list, target);
}

/* Returns the first of `ends` that has no backslash, or the end of the text. */
static const char *find_unescaped(const char *at, const char *ends)
{
    while (*at && !strchr(ends, *at))
        at += at[0] == '\\' && at[1] ? 2 : 1;
    return at;
}

/* Only the index in OUT has a navigation. */
static bool is_our_entry(const list_links *list, const char *entry)
{
    sim_text page = sim_text_of(entry);
    if (files_ends_in(page.at, pages_rst.ending))
        page.at[page.len - strlen(pages_rst.ending)] = '\0';
    const bool is_ours = !list->given.map && is_our_page(list, page.at);
    sim_text_free(&page);
    return is_ours;
}

bool list_links_are_ours(const list_links *list, const char *line, bool is_renewed)
{
    if (has_between(list->given.fresh, "\n", line, "\n"))
        return true;
    if (sim_starts_with(line, NAVIGATION_ENTRY))
        return is_our_entry(list, line + strlen(NAVIGATION_ENTRY));
    bool good = true;
    for (const char *at = line; good && (at = strstr(at, LINK));) {
        const char *open = find_unescaped(at + strlen(LINK), "<`");
        at = find_unescaped(open, "`");
        if (*open != '<' || at[-1] != '>')
            return false;
        sim_text target = sim_text_formatted("%.*s", (int)(at - open - 2), open + 1);
        good = is_our_target(list, &target, is_renewed);
        sim_text_free(&target);
    }
    return good;
}

bool list_links_lead_nowhere(const list_links *list, const char *line)
{
    const char *link = strstr(line, LINK);
    const char *open = link ? find_unescaped(link + strlen(LINK), "<") : "";
    const char *end = strstr(open, ">`");
    if (!end)
        return false;
    sim_text page = page_of(list, open + 1, (size_t)(end - open - 1));
    sim_text file = file_of(list, page.at, pages_rst.ending);
    const bool is_missing = page.len && !files_exists(file.at);
    sim_text_free(&page);
    sim_text_free(&file);
    return is_missing;
}
