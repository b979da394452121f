/* registry.c - the registry of features: reads feature files, finds names, keeps which
 * scenario tests or uses what. */
#include "features/registry.h"
#include "sim/base/compare.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum {
    FEATURE_SUMMARY_MAX = 120, /* code points: it stands beside the name in a terminal */
    FEATURE_CITES_MAX = 16,
};

feature_registry *feature_registry_new(void)
{
    return sim_alloc(sizeof(feature_registry));
}

void feature_registry_set_title_reader(feature_registry *r, feature_title_reader *read)
{
    r->read_title = read;
}

void feature_registry_free(feature_registry *r)
{
    if (!r)
        return;
    sim_arena_free(&r->arena);
    free(r->features);
    free(r->problems);
    free(r->scenarios);
    free(r->relations);
    free(r);
}

static const char *keep(feature_registry *r, const char *s)
{
    return sim_arena_text(&r->arena, s, strlen(s));
}

/* Always false, so that a reader of files can return it. */
static bool problem(feature_registry *r, const char *path, uint32_t line, const char *text,
                    const char *hint)
{
    SIM_APPEND(
        r->problems, r->problems_n, r->problems_capacity,
        (feature_problem){keep(r, path), line, keep(r, text), hint ? keep(r, hint) : NULL});
    return false;
}

/* ---- a feature file ------------------------------------------------------------- */

typedef struct lines {
    const char *at, *end;
    uint32_t number; /* of the line that was taken last */
} lines;

/* The next line without its newline; false at the end. */
static bool next_line(lines *l, const char **line, size_t *len)
{
    if (l->at == l->end)
        return false;
    const char *newline = memchr(l->at, '\n', (size_t)(l->end - l->at));
    const char *stop = newline ? newline : l->end;
    *line = l->at;
    *len = (size_t)(stop - l->at);
    while (*len && strchr(" \t", (*line)[*len - 1]))
        (*len)--;
    l->at = newline ? newline + 1 : l->end;
    l->number++;
    return true;
}

static bool is_word(const char *s, size_t len)
{
    for (size_t i = 0; i < len; i++)
        if (!((s[i] >= 'a' && s[i] <= 'z') || (s[i] >= '0' && s[i] <= '9') || s[i] == '_'))
            return false;
    return len > 0;
}

/* "a/b/c.md" to "a.b.c"; NULL when it has another form. */
static char *name_of_path(feature_registry *r, const char *path)
{
    size_t len = strlen(path);
    if (len < 3 || strcasecmp(path + len - 3, ".md") != 0)
        return NULL;
    char *name = sim_arena_text(&r->arena, path, len - 3);
    uint32_t words = 0;
    for (char *word = name;;) {
        size_t n = strcspn(word, "/");
        if (!is_word(word, n))
            return NULL;
        words++;
        if (!word[n])
            return words >= 2 ? name : NULL;
        word[n] = '.';
        word += n + 1;
    }
}

static void name_feature(feature_registry *r, feature *f, const char *name)
{
    size_t primary_len = strcspn(name, ".");
    f->name = name;
    f->primary = sim_arena_text(&r->arena, name, primary_len);
    f->branch = name + primary_len + 1;
}

static bool is_cite(const char *line, size_t len)
{
    return len >= 5 && memcmp(line, "cite:", 5) == 0;
}

static size_t count_leading(const char *line, size_t len, char c)
{
    size_t n = 0;
    while (n < len && line[n] == c)
        n++;
    return n;
}

/* False at the end. */
static bool next_filled_line(lines *l, const char **line, size_t *len)
{
    *len = 0;
    while (next_line(l, line, len) && *len == 0)
        ;
    return *len > 0;
}

/* Removes the marks of "## Title ##", or skips the line of '=' or '-' below a title. */
static bool take_heading(lines *l, const char **line, size_t *len)
{
    const size_t blanks = count_leading(*line, *len, ' ');
    size_t marks = blanks + count_leading(*line + blanks, *len - blanks, '#');
    if (marks > blanks) {
        size_t end = *len;
        while (end > marks && (*line)[end - 1] == '#')
            end--;
        end = (*line)[end - 1] == ' ' ? end : *len; /* "C#" keeps its sign */
        while (end > marks && (*line)[end - 1] == ' ')
            end--;
        while (marks < end && strchr(" \t", (*line)[marks]))
            marks++;
        *line += marks;
        *len = end - marks;
        return true;
    }
    lines ahead = *l;
    const char *below;
    size_t n;
    if (!next_line(&ahead, &below, &n) || !n || !strchr("=-", *below) ||
        count_leading(below, n, *below) < n)
        return false;
    *l = ahead;
    return true;
}

/* A line of images, which may be links. */
static bool is_badge(const char *line, size_t len)
{
    return len > 3 && memcmp(line + (*line == '['), "![", 2) == 0 &&
           (line[len - 1] == ')' || line[len - 1] == ']');
}

/* Skips front matter in YAML or TOML.  *yaml gets the lines between the fences of YAML.
 * False: it has no end. */
static bool skip_front_matter(lines *l, lines *yaml)
{
    lines ahead = *l;
    const char *fence, *line;
    size_t len;
    if (!next_filled_line(&ahead, &fence, &len) || len != 3 ||
        (memcmp(fence, "---", 3) != 0 && memcmp(fence, "+++", 3) != 0))
        return true;
    for (*l = ahead; next_line(&ahead, &line, &len);) {
        if (len == 3 && (memcmp(line, fence, 3) == 0 || memcmp(line, "...", 3) == 0)) {
            if (*fence == '-')
                *yaml = (lines){l->at, line, l->number};
            *l = ahead;
            return true;
        }
    }
    return false;
}

/* Leaves *title as it is if there is none.  False: a problem was added. */
static bool read_title(feature_registry *r, const feature *f, lines yaml, const char **title)
{
    if (!r->read_title || yaml.at == yaml.end)
        return true;
    feature_title found = r->read_title(yaml.at, (size_t)(yaml.end - yaml.at));
    if (found.mistake.len)
        problem(r, f->path, yaml.number + found.line, found.mistake.at, found.hint);
    else if (found.text.len)
        *title = keep(r, found.text.at);
    const bool good = !found.mistake.len;
    sim_text_free(&found.text);
    sim_text_free(&found.mistake);
    return good;
}

/* Such as a license above the title. */
static void skip_comments(lines *l)
{
    const char *line;
    size_t len;
    for (lines ahead = *l; next_filled_line(&ahead, &line, &len); ahead = *l) {
        if (is_badge(line, len)) {
            *l = ahead;
            continue;
        }
        if (len < strlen("<!--") || memcmp(line, "<!--", strlen("<!--")) != 0)
            return;
        while (len < strlen("-->") || memcmp(line + len - strlen("-->"), "-->", strlen("-->")))
            if (!next_line(&ahead, &line, &len))
                return;
        *l = ahead;
    }
}

/* An editor may have wrapped the summary.  If nothing follows, those lines are rather a
 * narrative that lacks its empty line. */
static void take_wrapped_lines(lines *l, sim_text *summary)
{
    lines taken = *l;
    sim_text more = {0};
    const char *line;
    size_t len;
    for (lines ahead = taken; next_line(&ahead, &line, &len) && len && !is_cite(line, len);
         taken = ahead)
        sim_text_format(&more, " %.*s", (int)len, line);
    lines rest = taken;
    if (more.len && next_filled_line(&rest, &line, &len)) {
        sim_text_put(summary, more.at);
        *l = taken;
    }
    sim_text_free(&more);
}

static bool read_summary(feature_registry *r, feature *f, lines *l, bool *is_heading)
{
    const char *line, *title = "";
    size_t len;
    lines yaml = {0};
    skip_comments(l);
    if (!skip_front_matter(l, &yaml))
        return problem(r, f->path, l->number, "the front matter has no end",
                       "repeat this line after it");
    skip_comments(l);
    const lines body = *l;
    if (!next_filled_line(l, &line, &len))
        return problem(r, f->path, 1, "the first line is empty",
                       "the first line is the short description of the feature");
    const uint32_t number = l->number;
    *is_heading = take_heading(l, &line, &len);
    if (!*is_heading && !read_title(r, f, yaml, &title))
        return false;
    if (*title) {
        *l = body;
        *is_heading = true;
        line = title;
        len = strlen(title);
    }
    if (len == 0 || is_cite(line, len))
        return problem(r, f->path, number, "the short description is missing",
                       "it comes first, before the citations");
    sim_text summary = {0};
    sim_text_add(&summary, line, len);
    if (!*is_heading)
        take_wrapped_lines(l, &summary);
    f->summary = sim_arena_keep(&r->arena, &summary);
    if (sim_text_columns(f->summary, strlen(f->summary)) > FEATURE_SUMMARY_MAX)
        return problem(r, f->path, number, "the short description is too long",
                       "at most 120 characters; the narrative starts after an empty line");
    return true;
}

/* A heading ends by itself, so empty lines after it are optional.  False: no citation follows.
 */
static bool next_cite_line(lines *l, bool after_heading, const char **line, size_t *len)
{
    if (!after_heading)
        return next_line(l, line, len) && *len > 0;
    lines ahead = *l;
    if (!next_filled_line(&ahead, line, len) || !is_cite(*line, *len))
        return false;
    *l = ahead;
    return true;
}

static bool read_cites(feature_registry *r, feature *f, lines *l, bool after_heading)
{
    const char *cites[FEATURE_CITES_MAX];
    const char *line;
    size_t len;
    while (next_cite_line(l, after_heading, &line, &len)) {
        if (!is_cite(line, len))
            return problem(r, f->path, l->number, "expected a line 'cite: …' or an empty line",
                           "the narrative starts after an empty line");
        size_t skip = 5;
        while (skip < len && line[skip] == ' ')
            skip++;
        if (skip == len)
            return problem(r, f->path, l->number, "the citation is empty",
                           "for example: cite: Raft thesis 3.4");
        if (f->cites_n == FEATURE_CITES_MAX)
            return problem(r, f->path, l->number, "more than 16 citations", NULL);
        cites[f->cites_n++] = sim_arena_text(&r->arena, line + skip, len - skip);
    }
    const char **kept = sim_arena_take(&r->arena, (f->cites_n + 1) * sizeof *kept);
    memcpy(kept, cites, f->cites_n * sizeof *kept);
    f->cites = kept;
    return true;
}

static bool read_narrative(feature_registry *r, feature *f, lines *l)
{
    const char *line;
    size_t len;
    if (next_filled_line(l, &line, &len))
        l->at = line; /* with its indentation, which has a meaning in Markdown */
    while (l->end > l->at && strchr(" \r\n", l->end[-1]))
        l->end--;
    if (l->at == l->end)
        return problem(r, f->path, 0, "the narrative is missing",
                       "after an empty line: what happens, why, and what goes wrong without");
    f->narrative = sim_arena_text(&r->arena, l->at, (size_t)(l->end - l->at));
    return true;
}

/* Before sealing, names stand in no order. */
static bool is_taken(const feature_registry *r, const char *name)
{
    for (uint32_t i = 0; i < r->features_n; i++)
        if (strcmp(r->features[i].name, name) == 0)
            return true;
    return false;
}

static bool read_feature(feature_registry *r, feature *f, sim_text *text)
{
    sim_decode_error error;
    if (!sim_text_decode(text, &error))
        return problem(r, f->path, (uint32_t)error.line, error.text, error.hint);
    size_t bad;
    if (!sim_text_utf8(text->at, text->len, &bad)) {
        uint32_t line = 1;
        while (bad-- > 0)
            line += text->at[bad] == '\n';
        return problem(r, f->path, line, "the file is not UTF-8 text", "save it as UTF-8");
    }
    lines l = {text->at, text->at + sim_spaces_normalize(text->at, text->len), 0};
    bool is_heading = false;
    return read_summary(r, f, &l, &is_heading) && read_cites(r, f, &l, is_heading) &&
           read_narrative(r, f, &l);
}

static void add_feature(feature_registry *r, const feature *f)
{
    SIM_APPEND(r->features, r->features_n, r->features_capacity, *f);
    r->sealed = false;
}

bool feature_registry_add(feature_registry *r, const char *path, const char *text, size_t len)
{
    r->sealed = false;
    feature f = {.path = keep(r, path)};
    const char *name = name_of_path(r, path);
    if (!name)
        return problem(r, path, 0, "the name of the file is not that of a feature",
                       "PRIMARY/BRANCH.md, in small letters, digits and '_'");
    if (is_taken(r, name))
        return problem(r, path, 0, "the feature is defined twice", NULL);
    name_feature(r, &f, name);
    sim_text copy = {0};
    sim_text_add(&copy, text, len);
    const bool good = read_feature(r, &f, &copy);
    sim_text_free(&copy);
    if (good)
        add_feature(r, &f);
    return good;
}

bool feature_registry_add_problem(feature_registry *r, feature_problem p)
{
    return problem(r, p.path, p.line, p.text, p.hint);
}

void feature_registry_add_unreadable(feature_registry *r, const char *path, const char *why)
{
    problem(r, path, 0, why, NULL);
}

void feature_registry_borrow(feature_registry *r, const feature *f)
{
    assert(!is_taken(r, f->name));
    const char **cites = sim_arena_take(&r->arena, (f->cites_n + 1) * sizeof *cites);
    for (uint32_t i = 0; i < f->cites_n; i++)
        cites[i] = keep(r, f->cites[i]);
    feature copy = {.path = keep(r, f->path),
                    .summary = keep(r, f->summary),
                    .cites = cites,
                    .cites_n = f->cites_n,
                    .narrative = keep(r, f->narrative)};
    name_feature(r, &copy, keep(r, f->name));
    add_feature(r, &copy);
}

static int by_name(const void *a, const void *b)
{
    return strcmp(((const feature *)a)->name, ((const feature *)b)->name);
}

static int by_path(const void *a, const void *b)
{
    const feature_problem *p = a, *q = b;
    int order = strcmp(p->path, q->path);
    return order ? order : (p->line > q->line) - (p->line < q->line);
}

void feature_registry_seal(feature_registry *r)
{
    SIM_SORT(r->features, r->features_n, by_name);
    SIM_SORT(r->problems, r->problems_n, by_path);
    r->sealed = true;
}

void feature_registry_set_unread(feature_registry *r, const char *folder)
{
    r->unread = folder ? keep(r, folder) : NULL;
    r->folder = folder ? r->unread : r->folder;
}

const char *feature_registry_unread(const feature_registry *r)
{
    return r->unread;
}

/* ---- looking up ------------------------------------------------------------------- */

const feature *feature_find(const feature_registry *r, const char *name)
{
    assert(r->sealed);
    feature key = {.name = name};
    return r->features_n
               ? bsearch(&key, r->features, r->features_n, sizeof *r->features, by_name)
               : NULL;
}

/* A branch that was written without its primary, or with a wrong one, names its feature
 * better than any distance between letters. */
static const char *same_branch(const feature_registry *r, const char *name)
{
    const char *dot = strchr(name, '.');
    for (uint32_t i = 0; i < r->features_n; i++) {
        const char *branch = r->features[i].branch;
        if (strcmp(branch, name) == 0 || (dot && strcmp(branch, dot + 1) == 0))
            return r->features[i].name;
    }
    return NULL;
}

const char *feature_nearest(const feature_registry *r, const char *name)
{
    assert(r->sealed);
    const char *found = same_branch(r, name);
    if (found || r->features_n == 0)
        return found;
    const char **names = sim_alloc(r->features_n * sizeof *names);
    for (uint32_t i = 0; i < r->features_n; i++)
        names[i] = r->features[i].name;
    found = sim_text_nearest(name, names, r->features_n);
    free(names);
    return found;
}

const feature *feature_list(const feature_registry *r, uint32_t *n)
{
    assert(r->sealed);
    *n = r->features_n;
    return r->features;
}

const feature_problem *feature_problems(const feature_registry *r, uint32_t *n)
{
    *n = r->problems_n;
    return r->problems;
}

/* "tcp/Short-cut.md" was meant to define tcp.short_cut. */
static bool is_meant_for(const char *path, const char *name)
{
    for (; *name; path++, name++) {
        const int c = *path == '/' ? '.' : *path == '-' || *path == ' ' ? '_' : *path;
        if (tolower((unsigned char)c) != *name)
            return false;
    }
    return strcasecmp(path, ".md") == 0;
}

const feature_problem *feature_problem_of(const feature_registry *r, const char *name)
{
    for (uint32_t i = 0; i < r->problems_n; i++)
        if (is_meant_for(r->problems[i].path, name))
            return &r->problems[i];
    return NULL;
}

const char *feature_problem_text(feature_registry *r, const feature_problem *p)
{
    sim_text text = sim_text_of(r->folder ? r->folder : "");
    sim_text_put(&text, text.len && text.at[text.len - 1] != '/' ? "/" : "");
    sim_text_put(&text, p->path);
    if (p->line)
        sim_text_format(&text, ":%u", p->line);
    sim_text_format(&text, ": %s", p->text);
    const char *kept = keep(r, text.at);
    sim_text_free(&text);
    return kept;
}

uint32_t feature_primary_end(const feature_registry *r, uint32_t start)
{
    uint32_t i = start;
    while (i < r->features_n && strcmp(r->features[i].primary, r->features[start].primary) == 0)
        i++;
    return i;
}

/* ---- scenarios ---------------------------------------------------------------------- */

/* From the newest on: the features of one scenario are added together. */
uint32_t feature_scenario(feature_registry *r, const char *scenario)
{
    for (uint32_t i = r->scenarios_n; i-- > 0;)
        if (strcmp(r->scenarios[i], scenario) == 0)
            return i;
    r->scenarios = sim_grow(r->scenarios, &r->scenarios_capacity, (size_t)r->scenarios_n + 1,
                            sizeof *r->scenarios);
    r->scenarios[r->scenarios_n] = keep(r, scenario);
    return r->scenarios_n++;
}

void feature_use(feature_registry *r, const char *scenario, const char *name, bool tests)
{
    uint32_t index = feature_scenario(r, scenario);
    for (uint32_t i = 0; i < r->relations_n; i++) {
        const feature_relation *known = &r->relations[i];
        if (known->scenario == index && known->tests == tests && !strcmp(known->name, name))
            return;
    }
    SIM_APPEND(r->relations, r->relations_n, r->relations_capacity,
               (feature_relation){index, keep(r, name), tests});
}

uint32_t feature_relations_count(const feature_registry *r, const char *name, bool tests)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < r->relations_n; i++)
        n += r->relations[i].tests == tests && strcmp(r->relations[i].name, name) == 0;
    return n;
}
