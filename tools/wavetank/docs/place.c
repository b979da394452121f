/* place.c - pages in the documentation of another project: a small file there says which go
 * where (page_map.h).
 *
 * Links between pages that are both there are kept, others become text, so that Sphinx has
 * nothing to warn about. */
#include "tools/wavetank/docs/page_map.h"
#include "tools/wavetank/docs/pages.h"
#include "tools/wavetank/docs/rst.h"
#include <stdio.h>
#include <string.h>

typedef struct placer {
    const char *out, *into;
    page_map rules;
    sim_text page;
    const files_list *places;
    files_list written;
    int code;
} placer;

static bool find_place(const placer *p, const char *place, sim_text *to)
{
    sim_text_clear(to);
    return files_list_has(p->places, place) && page_map_find(&p->rules, place, to);
}

/* Links and pictures are written from a page to the top and down again. */
static const char *from_top(const char *path)
{
    while (strncmp(path, "../", 3) == 0)
        path += 3;
    return path;
}

static void complain(placer *p, const files_error *error)
{
    cmd_worsen(&p->code, cmd_write_failed(error));
}

static void write_file(placer *p, const char *name, const sim_text *bytes)
{
    files_error error;
    sim_text path = {0};
    if (files_list_has(&p->written, name)) /* a page may show a picture twice */
        return;
    files_join(&path, p->into, name);
    if (!files_write(files_below(p->into), path.at, bytes->at, bytes->len, &error))
        complain(p, &error);
    else
        puts(path.at);
    files_list_add(&p->written, name);
    sim_text_free(&path);
}

/* A page that is refused gets no pictures either. */
static bool may_place(placer *p, const char *place)
{
    files_error error;
    sim_text path = {0};
    files_join(&path, p->into, place);
    sim_text_put(&path, pages_rst.ending);
    const bool may = files_may_write(files_below(p->into), path.at, &error);
    if (!may)
        complain(p, &error);
    sim_text_free(&path);
    return may;
}

/* The picture stands beside its page, by a name that no other one has. */
static void place_picture(placer *p, const char *to, const char *path, size_t len)
{
    sim_text file = {0}, from = {0}, name = {0}, bytes = {0};
    files_error error;
    rst_path_read(&file, path, len);
    const char *picture = from_top(file.at);
    files_join(&from, p->out, picture);
    const char *slash = strrchr(to, '/');
    sim_text_add(&name, to, slash ? (size_t)(slash - to) + 1 : 0);
    const size_t begin = name.len;
    sim_text_put(&name, picture + (strncmp(picture, "svg/", 4) == 0 ? 4 : 0));
    for (char *c = name.at + begin; *c; c++)
        *c = *c == '/' ? '-' : *c;
    if (files_read(from.at, 64 << 20, &bytes, &error))
        write_file(p, name.at, &bytes);
    else
        complain(p, &error);
    rst_path(&p->page, "", name.at + begin);
    sim_text_free(&file);
    sim_text_free(&from);
    sim_text_free(&name);
    sim_text_free(&bytes);
}

/* ":doc:`text <target>`", of which s is the start; returns what follows. */
static const char *place_link(placer *p, const char *to, const char *s)
{
    sim_text text = {0}, target = {0}, place = {0};
    const char *at = s + strlen(":doc:`");
    for (; *at && *at != '<'; at++) {
        at += *at == '\\';
        sim_text_char(&text, *at);
    }
    const size_t len = strcspn(at, ">");
    rst_path_read(&target, at + 1, len - 1);
    text.at[--text.len] = '\0'; /* the blank before < */
    if (find_place(p, from_top(target.at), &place))
        rst_link(&p->page, to, place.at, text.at);
    else
        rst_line(&p->page, text.at);
    sim_text_free(&text);
    sim_text_free(&target);
    sim_text_free(&place);
    return at + len + strlen(">`");
}

static void place_page(placer *p, const char *to, const char *s)
{
    static const char image[] = ".. image:: ", link[] = ":doc:`";
    sim_text_clear(&p->page);
    while (*s && !sim_starts_with(s, PAGES_NAVIGATION)) {
        const size_t line = strcspn(s, "\n");
        if (strncmp(s, image, strlen(image)) == 0) {
            sim_text_put(&p->page, image);
            place_picture(p, to, s + strlen(image), line - strlen(image));
            s += line;
        } else if (strncmp(s, link, strlen(link)) == 0) {
            s = place_link(p, to, s);
        } else {
            sim_text_char(&p->page, *s++);
        }
    }
}

static bool read_rules(placer *p, const char *map)
{
    sim_text path = {0};
    files_join(&path, p->into, "wavetank.map");
    const bool good = page_map_read(map ? map : path.at, p->places, &p->rules);
    sim_text_free(&path);
    return good;
}

int pages_place(const char *out, const files_list *places, const char *into, const char *map)
{
    placer p = {.out = out, .into = into, .places = places};
    sim_text to = {0}, from = {0}, text = {0};
    files_error error;
    if (!read_rules(&p, map)) {
        page_map_free(&p.rules);
        return CMD_USAGE;
    }
    for (size_t i = 0; i < places->n; i++) {
        if (!find_place(&p, places->at[i], &to))
            continue;
        outputs_path(out, pages_rst.kind, places->at[i], pages_rst.ending, &from);
        sim_text_clear(&text);
        if (!files_read(from.at, 1 << 30, &text, &error)) {
            complain(&p, &error);
            continue;
        }
        if (!may_place(&p, to.at))
            continue;
        place_page(&p, to.at, text.at);
        sim_text_put(&to, pages_rst.ending);
        write_file(&p, to.at, &p.page);
    }
    const bool has_written = p.written.n > 0;
    files_list_free(&p.written);
    if (!has_written && !p.code)
        cmd_message("docs: the rules name no page that there is");
    sim_text_free(&to);
    sim_text_free(&from);
    sim_text_free(&text);
    sim_text_free(&p.page);
    page_map_free(&p.rules);
    return has_written || p.code ? p.code : CMD_USAGE;
}
