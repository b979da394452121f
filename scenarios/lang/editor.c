/* editor.c - see editor.h. */
#include "scenarios/lang/editor.h"
#include "scenarios/lang/parser.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- reading ----------------------------------------------------------------------------- */

static scenario_place place_of(const scenario *s, const lang_line *line)
{
    return (scenario_place){(uint32_t)(line->file - s->files), line->number};
}

static void add_words(const lang_line *lexed, scenario_parsed_line *out)
{
    out->lexed = lexed;
    out->words_n = lexed->n;
    if (!lexed->is_call)
        out->head = scenario_head_of(lexed->source);
    if (!lexed->reading)
        return;
    out->head.command = lexed->reading->command;
    out->head.role = lexed->reading->role;
    out->parts = lexed->reading->parts;
    out->parts_n = lexed->reading->parts_n;
}

static void add_file(scenario_editor *e, uint32_t file, size_t *capacity)
{
    const lang_lines *lexed = &e->parsed->lines[file];
    size_t next = 0;
    size_t closings_n = 0;
    scenario_place place = {file, 1};
    for (const char *row = e->parsed->files[file].text; *row; place.line++) {
        size_t len = strcspn(row, "\n");
        len += row[len] == '\n';
        scenario_parsed_line line = {.place = place, .row = {row, len}};
        if (next < lexed->n && lexed->at[next].number == place.line) {
            add_words(&lexed->at[next], &line);
            closings_n += lexed->at[next++].match != 0;
            closings_n -= closings_n && line.head.role == SCENARIO_ROLE_END;
        }
        line.depth = (uint32_t)closings_n;
        e->lines = sim_grow(e->lines, capacity, e->n + 2, sizeof *e->lines);
        e->lines[e->n++] = line;
        row += len;
    }
}

static void take_scenario(scenario_editor *e, scenario *parsed)
{
    size_t capacity = 0;
    scenario_editor_free(e);
    e->parsed = parsed;
    e->text = parsed->files[0].text;
    e->lines = sim_grow(NULL, &capacity, 1, sizeof *e->lines);
    for (uint32_t file = 0; file < parsed->files_n; file++)
        add_file(e, file, &capacity);
    e->lines[e->n] = (scenario_parsed_line){.row.at = e->text + strlen(e->text)};
    while (scenario_is_setup(e->lines[e->setup_n].head))
        e->setup_n++;
}

void scenario_editor_read(scenario_editor *e, const char *text)
{
    scenario_diagnostics ignored = {.is_lenient = true};
    lang_parser *p = lang_parser_new("", text, strlen(text), &ignored);
    p->reports_parts = true;
    take_scenario(e, lang_parse_all(p, ""));
    scenario_diagnostics_free(&ignored);
}

void scenario_editor_open(scenario_editor *e, const scenario *s)
{
    take_scenario(e, lang_parse_with_parts(s));
}

void scenario_editor_free(scenario_editor *e)
{
    scenario_free(e->parsed);
    free(e->lines);
    *e = (scenario_editor){0};
}

static bool is_before(scenario_place a, scenario_place b)
{
    return a.file < b.file || (a.file == b.file && a.line < b.line);
}

const scenario_parsed_line *scenario_editor_line(const scenario_editor *e, scenario_place at)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, e->n, is_before(e->lines[low].place, at));
    assert(low < e->n && scenario_same_place(e->lines[low].place, at));
    return &e->lines[low];
}

bool scenario_has_role(const scenario_editor *e, scenario_role role)
{
    for (size_t i = 0; i < e->n; i++)
        if (e->lines[i].head.role == role)
            return true;
    return false;
}

const scenario_parsed_line *scenario_find_class(const scenario_editor *e, uint32_t classes)
{
    for (size_t i = 0; i < e->n; i++)
        if (e->lines[i].head.classes & classes)
            return &e->lines[i];
    return NULL;
}

/* ---- parts ------------------------------------------------------------------------------- */

const scenario_part *scenario_find_part(const scenario_parsed_line *line,
                                        scenario_part_kind kind)
{
    for (uint32_t i = line->parts_n; i--;)
        if (line->parts[i].kind == kind)
            return &line->parts[i];
    return NULL;
}

const scenario_part *scenario_find_overlap(const scenario_parsed_line *line,
                                           scenario_part_kind kind, const scenario_part *part)
{
    for (uint32_t i = 0; i < line->parts_n; i++) {
        const scenario_part *other = &line->parts[i];
        if (other->kind == kind && other->first < part->end && part->first < other->end)
            return other;
    }
    return NULL;
}

scenario_span scenario_words(const scenario_parsed_line *line, uint32_t first, uint32_t end)
{
    assert(first <= end && end <= line->words_n);
    if (first == end)
        return (scenario_span){"", 0};
    const lang_token *words = line->lexed->tokens;
    return (scenario_span){line->lexed->source + words[first].offset,
                           words[end - 1].end_offset - words[first].offset};
}

/* ---- writing ----------------------------------------------------------------------------- */

void scenario_copy_rows(const scenario_editor *e, size_t from, size_t to, sim_text *out)
{
    assert(to <= e->n);
    sim_text_put(out, "");
    for (size_t i = from; i < to; i++)
        sim_text_add(out, e->lines[i].row.at, e->lines[i].row.len);
}

void scenario_write_variant(const scenario_parsed_line *line, uint32_t first, uint32_t end,
                            const char *text, sim_text *out)
{
    const scenario_span pieces[] = {scenario_words(line, 0, first),
                                    {text, strlen(text)},
                                    scenario_words(line, end, line->words_n)};
    const size_t start = out->len;
    for (size_t i = 0; i < sizeof pieces / sizeof *pieces; i++) {
        sim_text_put(out, pieces[i].len && out->len > start ? " " : "");
        sim_text_add(out, pieces[i].at, pieces[i].len);
    }
}

void scenario_write_with_variant(const scenario_editor *e, const scenario_parsed_line *line,
                                 uint32_t first, uint32_t end, const char *text, sim_text *out)
{
    assert(line->words_n && !line->place.file);
    const scenario_span all = scenario_words(line, 0, line->words_n);
    sim_text_add(out, e->text, (size_t)(all.at - e->text));
    scenario_write_variant(line, first, end, text, out);
    sim_text_put(out, all.at + all.len);
}

void scenario_write_without_node(const scenario_parsed_line *line, uint32_t gone, sim_text *out)
{
    const size_t start = out->len;
    const char *copied = line->row.at;
    sim_text_put(out, "");
    for (uint32_t i = 0; i < line->parts_n; i++) { /* nodes are in the order of the line */
        const scenario_part *node = &line->parts[i];
        if (node->kind != SCENARIO_PART_NODE || node->value < gone)
            continue;
        const scenario_part *list = scenario_find_overlap(line, SCENARIO_PART_LIST, node);
        if (node->value == gone && (!list || list->end - list->first == 1)) {
            out->len = start;
            out->at[start] = '\0';
            return;
        }
        const scenario_span name = scenario_words(line, node->first, node->end);
        assert(name.len);
        const bool drops_blank = node->value == gone && name.at[-1] == ' ';
        sim_text_add(out, copied, (size_t)(name.at - drops_blank - copied));
        if (node->value > gone)
            sim_text_format(out, "n%u", node->value - 1);
        copied = name.at + name.len;
    }
    sim_text_add(out, copied, (size_t)(line->row.at + line->row.len - copied));
}

/* ---- steps ------------------------------------------------------------------------------- */

static void add_origin(const scenario *s, const lang_line *line, bool is_call,
                       scenario_origin *out)
{
    const lang_line *first = s->lines[place_of(s, line).file].at;
    for (; out->n < SCENARIO_ORIGINS_MAX; line--, is_call = false) {
        out->lines[out->n].at = place_of(s, line);
        out->lines[out->n++].is_call = is_call;
        if (line == first || !lang_opens_repeat(line - 1))
            return;
    }
}

void scenario_origin_of(const scenario *s, size_t step, scenario_origin *out)
{
    assert(step < s->steps_n);
    const lang_step *own = &s->steps[step];
    out->role = own->args->role;
    out->event_line = own->trace_line;
    out->n = 0;
    add_origin(s, own->line, false, out);
    for (const lang_frame *f = own->frame; f; f = f->up)
        add_origin(s, f->line, f->kind == LANG_IN_DEFINE, out);
}

bool scenario_origin_has(const scenario_origin *origin, scenario_place place)
{
    for (uint32_t i = 0; i < origin->n; i++)
        if (scenario_same_place(origin->lines[i].at, place))
            return true;
    return false;
}

sim_id scenario_step_node(const scenario *s, size_t step, uint32_t word)
{
    assert(step < s->steps_n && word < s->steps[step].line->n);
    for (uint32_t i = 0; i < s->config.nodes; i++)
        if (lang_is_word(&s->steps[step].args->words[word], s->config.names[i]))
            return (sim_id)(i + 1);
    return 0;
}

static const char target_mark[] = "TARGET";

/* False: the line is too long. */
static bool fill_form(const char *form, scenario_span target, char out[SCENARIO_EDIT_BYTES])
{
    const int len = (int)strcspn(form, "\n");
    const char *mark = memmem(form, (size_t)len, target_mark, strlen(target_mark));
    const char *rest = mark ? mark + strlen(target_mark) : form + len;
    return snprintf(out, SCENARIO_EDIT_BYTES, "%.*s%.*s%.*s", mark ? (int)(mark - form) : len,
                    form, mark ? (int)target.len : 0, target.at, (int)(form + len - rest),
                    rest) < SCENARIO_EDIT_BYTES;
}

uint32_t scenario_undos_of(const scenario *s, size_t step, const scenario_parsed_line *line,
                           scenario_undo out[SCENARIO_UNDOS_MAX])
{
    assert(step < s->steps_n);
    const lang_step *own = &s->steps[step];
    const char *form = own->what->ops->undo;
    if (!form || own->args->role != SCENARIO_ROLE_FAULT || line->head.command != own->what)
        return 0;
    const scenario_part *found = scenario_find_part(line, SCENARIO_PART_TARGET);
    const scenario_part target = found ? *found : (scenario_part){0};
    const lang_token *words = own->args->words;
    bool has_selector = false;
    for (uint32_t i = target.first; i < target.end; i++)
        has_selector |= lang_is_role_selector(&words[i]);
    sim_arena arena = {0};
    const char *filled = lang_join(&arena, words + target.first, target.end - target.first);
    uint32_t n = 0;
    for (; *form; form += *form == '\n') {
        assert(n < SCENARIO_UNDOS_MAX);
        const size_t len = strcspn(form, "\n");
        out[n].is_wide = !memmem(form, len, target_mark, strlen(target_mark));
        out[n].has_selector = has_selector && !out[n].is_wide;
        assert(found || out[n].is_wide);
        n += fill_form(form, (scenario_span){filled, strlen(filled)}, out[n].text) &&
             fill_form(form, scenario_words(line, target.first, target.end), out[n].as_written);
        form += len;
    }
    sim_arena_free(&arena);
    return n;
}
