/* reached_copy.c - see reached_copy.h. */
#include "tools/wavetank/run/reached_copy.h"
#include "scenarios/lang/settings_lines.h"
#include "scenarios/search/flat_text.h"
#include "sim/base/memory.h"
#include "tools/wavetank/load/load.h"

#include <stdlib.h>
#include <string.h>

typedef struct row {
    sim_text text;   /* without its newline */
    uint32_t number; /* in the original; 0: it is added */
    bool is_step;    /* it is one of the lines that the search has found */
    bool is_shown;
} row;

typedef struct rows {
    row *at;
    size_t n, capacity;
} rows;

static const scenario_file *own_file(const reach_result *found)
{
    uint32_t n = 0;
    return scenario_files(found->stages.scenario, &n);
}

/* A comment directly above an `expect` is about that line, and stays with it. */
static uint32_t line_with_comments(const scenario_outline *outline, const search_lines *text,
                                   uint32_t line)
{
    while (line > 1 && !scenario_line_at(outline, line - 1) &&
           text->at[line - 2][strspn(text->at[line - 2], " \t")] == '#')
        line--;
    return line;
}

static void add_lines(const char *text, rows *all)
{
    for (const char *end; (end = strchr(text, '\n')); text = end + 1) {
        row added = {.is_shown = true};
        sim_text_add(&added.text, text, (size_t)(end - text));
        SIM_LIST_ADD(all, added);
    }
}

/* Gives the copy the settings of the command line, so that it passes without them. */
static void add_settings(const reach_result *found, const scenario_overrides *over,
                         const scenario_outline *outline, rows *all)
{
    const scenario_settings settings = scenario_settings_of(found->stages.scenario, over);
    sim_text added = {0};
    const uint32_t after = scenario_settings_lines(&settings, outline, &added);
    rows changed = {0};
    if (!after)
        add_lines(added.at, &changed);
    for (row *r = all->at; r < all->at + all->n; r++) {
        const scenario_line *line = r->number ? scenario_line_at(outline, r->number) : NULL;
        if (line && scenario_settings_replace(&settings, line))
            sim_text_free(&r->text);
        else
            SIM_LIST_ADD(&changed, *r);
        if (after && r->number == after)
            add_lines(added.at, &changed);
    }
    sim_text_free(&added);
    free(all->at);
    *all = changed;
}

static rows make_rows(const reach_result *found, const scenario_overrides *over,
                      const scenario_outline *outline)
{
    const script *added = &found->lines;
    sim_text whole = sim_text_of(own_file(found)->text);
    if (whole.at[whole.len - 1] != '\n')
        sim_text_char(&whole, '\n');
    search_lines text = {0};
    search_lines_split(&text, whole.at);
    rows all = {0};
    for (size_t i = 0, next = 0; i < text.n; i++) {
        for (; next < added->n; next++) {
            const uint32_t line = found->stages.at[added->at[next].stage].line;
            if (line_with_comments(outline, &text, line) != i + 1)
                break;
            row own = {.is_step = true, .is_shown = true};
            sim_text_add(&own.text, text.at[line - 1], strspn(text.at[line - 1], " \t"));
            script_write_line(&added->at[next], scenario_config(found->stages.scenario),
                              &own.text);
            SIM_LIST_ADD(&all, own);
        }
        row copied = {.number = (uint32_t)i + 1};
        sim_text_add(&copied.text, text.at[i], strcspn(text.at[i], "\r\n"));
        SIM_LIST_ADD(&all, copied);
    }
    free((void *)text.at);
    sim_text_free(&whole);
    add_settings(found, over, outline, &all);
    return all;
}

static void free_rows(rows *all)
{
    for (size_t i = 0; i < all->n; i++)
        sim_text_free(&all->at[i].text);
    free(all->at);
}

/* Appends the way from the folder of one file to another file. */
static void put_relative_path(const char *from, const char *to, sim_text *out)
{
    sim_text start = {0};
    sim_text goal = {0};
    files_error error;
    if (files_absolute(from, &start, &error) && files_absolute(to, &goal, &error)) {
        size_t common = 0;
        for (size_t i = 0; start.at[i] && start.at[i] == goal.at[i]; i++)
            common = start.at[i] == '/' ? i + 1 : common;
        for (size_t i = common; i < start.len; i++)
            sim_text_put(out, start.at[i] == '/' ? "../" : "");
        sim_text_put(out, goal.at + common);
    } else {
        sim_text_put(out, to);
    }
    sim_text_free(&start);
    sim_text_free(&goal);
}

static void put_include(const char *original, const scenario_line *line, const char *path,
                        sim_text *out)
{
    sim_text included = {0};
    sim_text relative = {0};
    load_include_path(original, scenario_line_include(line), &included);
    put_relative_path(path, included.at, &relative);
    sim_text_add(out, line->start, strspn(line->start, " \t"));
    search_write_quoted("include", relative.at, out);
    sim_text_add(out, line->words_end, (size_t)(line->end - line->words_end));
    sim_text_free(&included);
    sim_text_free(&relative);
}

void reached_copy_write(const reach_result *found, const scenario_overrides *over,
                        const char *path, sim_text *out)
{
    const scenario_file *file = own_file(found);
    scenario_outline outline;
    scenario_outline_read(file->text, file->len, &outline);
    rows all = make_rows(found, over, &outline);
    for (const row *r = all.at; r < all.at + all.n; r++) {
        const scenario_line *line = r->number ? scenario_line_at(&outline, r->number) : NULL;
        const char *included = line ? scenario_line_include(line) : NULL;
        if (!included || *included == '/')
            sim_text_add(out, r->text.at, r->text.len);
        else if (line->number == r->number)
            put_include(file->path, line, path, out);
        sim_text_char(out, '\n');
    }
    free_rows(&all);
    scenario_outline_free(&outline);
}

/* Shows the command before the added lines, and the stage after them. */
static void mark_neighbours(const reach_result *found, const scenario_outline *outline,
                            rows *all)
{
    for (size_t i = 0, added = 0; i < all->n; i++) {
        if (!all->at[i].is_step)
            continue;
        const reach_stage *stage = &found->stages.at[found->lines.at[added++].stage];
        for (size_t k = i; k-- && all->at[k].number;) {
            all->at[k].is_shown = true;
            if (scenario_line_at(outline, all->at[k].number))
                break;
        }
        size_t left = stage->end - stage->first;
        for (size_t k = i + 1; k < all->n && all->at[k].number && left; k++) {
            all->at[k].is_shown = true;
            left -= scenario_line_at(outline, all->at[k].number) != NULL;
        }
    }
}

void reached_copy_show(const reach_result *found, const scenario_overrides *over, bool colour,
                       sim_text *out)
{
    const scenario_file *file = own_file(found);
    scenario_outline outline;
    scenario_outline_read(file->text, file->len, &outline);
    rows all = make_rows(found, over, &outline);
    mark_neighbours(found, &outline, &all);
    for (size_t i = 0, next = 0; i < all.n; i++) {
        const row *r = &all.at[i];
        if (!r->is_shown)
            continue;
        const bool is_green = colour && !r->number;
        sim_text line = sim_text_formatted("%5zu %c%s", i + 1, r->number ? '|' : '+',
                                           r->text.len ? " " : "");
        sim_text_add(&line, r->text.at, r->text.len);
        sim_text_put(out, next && next < i ? "      …\n" : "");
        sim_text_put(out, is_green ? "\033[32m" : "");
        sim_text_plain(out, line.at, line.len);
        out->len -= out->at[out->len - 1] == '\n';
        sim_text_put(out, is_green ? "\033[0m\n" : "\n");
        sim_text_free(&line);
        next = i + 1;
    }
    free_rows(&all);
    scenario_outline_free(&outline);
}
