/* outline.c - the lexer's lines and the parser's steps, as outline.h shows them. */
#include "scenarios/lang/outline.h"
#include "scenarios/lang/arguments.h"
#include "sim/base/lower_bound.h"

#include <stdlib.h>
#include <string.h>

static bool begins_with(const scenario_line *line, const char *names)
{
    const scenario_word *first = &line->words[0];
    return !first->quoted && lang_has_word(names, first->text);
}

static scenario_line convert_line(const lang_line *from, const char *text_end, sim_arena *arena)
{
    scenario_word *words = sim_arena_take(arena, from->n * sizeof *words);
    for (uint32_t i = 0; i < from->n; i++) {
        const bool is_path = i && lang_is_word(from->tokens, "include");
        const lang_token t = is_path ? lang_literal(arena, from->tokens[i]) : from->tokens[i];
        words[i] = (scenario_word){t.text, t.column, t.width, t.quoted};
    }
    scenario_line line = {.number = from->number,
                          .last_number = from->number,
                          .start = from->source,
                          .words_end = from->end,
                          .words = words,
                          .words_n = from->n};
    for (const char *at = line.start; at < line.words_end; at++)
        line.last_number += *at == '\n';
    line.end = memchr(line.words_end, '\n', (size_t)(text_end - line.words_end));
    line.end = line.end ? line.end : text_end;
    line.end -= line.end > line.words_end && line.end[-1] == '\r';
    line.comment = memchr(line.words_end, '#', (size_t)(line.end - line.words_end));
    line.comment = line.comment ? line.comment : line.end;
    return line;
}

void scenario_outline_read(const char *text, size_t len, scenario_outline *out)
{
    const scenario_file file = {"", text, len};
    scenario_diagnostics ignored = {0};
    lang_lines lines = {0};
    *out = (scenario_outline){0};
    lang_lex(&file, &out->arena, &ignored, &lines);
    out->lines = sim_arena_take(&out->arena, (lines.n + 1) * sizeof *out->lines);
    out->lines_n = lines.n;
    uint32_t depth = 0;
    for (size_t i = 0; i < lines.n; i++) {
        scenario_line *line = &out->lines[i];
        *line = convert_line(&lines.at[i], text + len, &out->arena);
        line->top = depth ? line[-1].top : line->number;
        depth += begins_with(line, "define for repeat");
        depth -= depth && begins_with(line, "end");
    }
    free(lines.at);
    scenario_diagnostics_free(&ignored);
}

void scenario_outline_free(scenario_outline *outline)
{
    sim_arena_free(&outline->arena);
    *outline = (scenario_outline){0};
}

const scenario_line *scenario_line_at(const scenario_outline *outline, uint32_t number)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, outline->lines_n, outline->lines[low].last_number < number);
    const scenario_line *line = &outline->lines[low];
    return low < outline->lines_n && line->number <= number ? line : NULL;
}

const scenario_word *scenario_word_at(const scenario_line *line, uint32_t column)
{
    for (const scenario_word *w = line->words; w < line->words + line->words_n; w++)
        if (w->column <= column && column < w->column + w->width)
            return w;
    return NULL;
}

static const char *text_after(const scenario_line *line, const char *commands)
{
    const bool fits = begins_with(line, commands) && line->words_n > 1 && line->words[1].quoted;
    return fits ? line->words[1].text : NULL;
}

const char *scenario_line_section(const scenario_line *line)
{
    return text_after(line, "prepare section figure");
}

const char *scenario_line_include(const scenario_line *line)
{
    return text_after(line, "include");
}

const char *scenario_line_new_name(const scenario_line *line)
{
    if (begins_with(line, "define let"))
        return line->words_n > 1 ? line->words[1].text : NULL;
    if (begins_with(line, "restart")) /* its `as spare` is no name */
        return NULL;
    for (uint32_t i = 1; i + 1 < line->words_n; i++)
        if (!line->words[i].quoted && strcmp(line->words[i].text, "as") == 0)
            return line->words[i + 1].text;
    return NULL;
}

bool scenario_has_only_definitions(const scenario_outline *outline)
{
    bool defines = false;
    for (const scenario_line *l = outline->lines; l < outline->lines + outline->lines_n; l++) {
        if (l->top == l->number && !begins_with(l, "define include"))
            return false;
        defines |= begins_with(l, "define");
    }
    return defines;
}

void scenario_write_includer(const char *path, sim_text *out)
{
    /* After a mistake in the `cluster` line, the parser lets every name pass. */
    const lang_token words[] = {{.text = "include", .len = (uint32_t)strlen("include")},
                                {path, (uint32_t)strlen(path), .quoted = true}};
    sim_arena arena = {0};
    sim_text_format(out, "cluster\n%s\n", lang_join(&arena, words, 2));
    sim_arena_free(&arena);
}

const char *scenario_missing_engine(const scenario *s, const scenario_diagnostic *mistake)
{
    const lang_line *line = s->missing_engine;
    const bool is_there = line && mistake->line == line->number &&
                          mistake->column == line->tokens[1].column &&
                          strcmp(mistake->file, line->file->path) == 0;
    return is_there ? line->tokens[1].text : NULL;
}

/* ---- steps ------------------------------------------------------------------------------- */

static const lang_line *outermost_caller(const lang_line *line, const lang_frame *frame)
{
    for (; frame; frame = frame->up)
        line = frame->line;
    return line;
}

/* Steps come in the order of the lines outside blocks, so the search continues where it ended.
 */
static uint32_t top_line(const scenario *s, const lang_line *line, size_t *index)
{
    const lang_line *lines = s->lines[0].at;
    for (;;) {
        const size_t last = lines[*index].match ? lines[*index].match : *index;
        if (line <= lines + last)
            return lines[*index].number;
        *index = last + 1;
    }
}

bool scenario_next_step(const scenario *s, scenario_step_cursor *cursor)
{
    while (cursor->next_step < s->steps_n &&
           s->steps[cursor->next_step].what->ops->classes & SCENARIO_ONLY_DRAWS)
        cursor->next_step++;
    if (cursor->next_step == s->steps_n)
        return false;
    const lang_step *step = &s->steps[cursor->next_step++];
    cursor->line = step->trace_line;
    cursor->top = top_line(s, outermost_caller(step->line, step->frame), &cursor->top_index);
    if (!step->what->ops->own_event)
        cursor->emits = SCENARIO_EMITS_COMMAND;
    else
        cursor->emits = step->args->condition ? SCENARIO_EMITS_EXPECT : SCENARIO_EMITS_NOTE;
    return true;
}

size_t scenario_call_steps(const scenario *s, const scenario_step_cursor *cursor, uint32_t line)
{
    for (const lang_frame *f = s->steps[cursor->next_step - 1].frame; f; f = f->up)
        if (f->kind == LANG_IN_DEFINE && f->line->file == &s->files[0] &&
            f->line->number == line)
            return f->steps_n;
    return 0;
}

uint32_t scenario_skip_loop_heads(const scenario *s, uint32_t line)
{
    const lang_lines *lines = &s->lines[0];
    for (size_t i = 0; i + 1 < lines->n; i++) {
        const lang_line *l = &lines->at[i];
        if (l->number == line && l->match && strcmp(l->tokens[0].text, "define") != 0)
            line = l[1].number;
    }
    return line;
}

uint32_t scenario_elected_line(const scenario *s)
{
    if (!s->elected || s->elected_at.frame)
        return 0;
    size_t index = 0;
    const uint32_t number = s->elected_at.line->number;
    return top_line(s, s->elected_at.line, &index) == number ? number : 0;
}
