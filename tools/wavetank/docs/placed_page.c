/* placed_page.c - see placed_page.h. */
#include "tools/wavetank/docs/placed_page.h"
#include "tools/wavetank/docs/pages.h"
#include "tools/wavetank/docs/rst.h"

#include <assert.h>
#include <string.h>

#define IMAGE ".. image:: "
#define ALT   ":alt: "
#define LINK  ":doc:`"

/* Links and pictures are written from a page to the top and down again. */
static const char *from_top(const char *path)
{
    while (sim_starts_with(path, "../"))
        path += strlen("../");
    return path;
}

sim_text placed_page_picture_name(const char *picture)
{
    sim_text name =
        sim_text_of(picture + (sim_starts_with(picture, "svg/") ? strlen("svg/") : 0));
    for (char *slash = name.at; (slash = strchr(slash, '/'));)
        *slash = '-';
    return name;
}

static void put_picture(placed_page *page, const char *markup, size_t len)
{
    sim_text file = sim_text_of("");
    rst_path_read(&file, markup, len);
    const char *picture = from_top(file.at);
    sim_text name = placed_page_picture_name(picture);
    files_list_add(&page->pictures, picture);
    files_list_add(&page->names, name.at);
    sim_text_put(&page->text, IMAGE);
    rst_path(&page->text, "", name.at);
    sim_text_free(&file);
    sim_text_free(&name);
}

/* ":doc:`text <target>`", of which `link` is the start.  Returns what follows. */
static const char *put_link(placed_page *page, const char *link, const char *to,
                            placed_page_finder *find, const void *self)
{
    sim_text text = {0};
    sim_text target = {0};
    sim_text place = {0};
    const char *at = link + strlen(LINK);
    for (; *at && *at != '<'; at++) {
        at += *at == '\\';
        sim_text_char(&text, *at);
    }
    const size_t len = strcspn(at, ">");
    rst_path_read(&target, at + 1, len - 1);
    assert(text.at);
    text.at[--text.len] = '\0'; /* the blank before < */
    if (find(self, from_top(target.at), &place)) {
        rst_link(&page->text, to, place.at, text.at);
    } else {
        rst_line(&page->text, text.at);
        page->has_lost_links = true;
    }
    sim_text_free(&text);
    sim_text_free(&target);
    sim_text_free(&place);
    return at + len + strlen(">`");
}

/* Only a picture's directive and its options start a line, or a cell, in this way.  Elsewhere
 * the same words are a scenario's own. */
static bool starts_line_with(const char *source, const char *at, const char *markup)
{
    if (!sim_starts_with(at, markup))
        return false;
    while (at > source && strchr(" *-", at[-1]))
        at--;
    return at == source || at[-1] == '\n';
}

placed_page placed_page_make(const char *source, const char *to, placed_page_finder *find,
                             const void *self)
{
    placed_page page = {.text = sim_text_of("")};
    for (const char *at = source; *at && !sim_starts_with(at, PAGES_NAVIGATION);) {
        if (starts_line_with(source, at, ALT)) { /* its text is not escaped */
            const size_t line = strcspn(at, "\n");
            sim_text_add(&page.text, at, line);
            at += line;
        } else if (starts_line_with(source, at, IMAGE)) {
            const size_t line = strcspn(at, "\n");
            put_picture(&page, at + strlen(IMAGE), line - strlen(IMAGE));
            at += line;
        } else if (sim_starts_with(at, LINK)) {
            at = put_link(&page, at, to, find, self);
        } else {
            sim_text_char(&page.text, *at++);
        }
    }
    rst_tidy(&page.text);
    return page;
}

void placed_page_free(placed_page *page)
{
    sim_text_free(&page->text);
    files_list_free(&page->pictures);
    files_list_free(&page->names);
}

void placed_page_pictures(const char *text, files_list *names)
{
    for (const char *at = text; (at = strstr(at, IMAGE));) {
        at += strlen(IMAGE);
        sim_text name = sim_text_of("");
        rst_path_read(&name, at, strcspn(at, "\r\n"));
        if (!strchr(name.at, '/'))
            files_list_add(names, name.at);
        sim_text_free(&name);
    }
}
