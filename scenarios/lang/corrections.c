/* corrections.c - see corrections.h. */
#include "scenarios/lang/corrections.h"
#include "sim/base/input.h"
#include "sim/base/word_matching.h"

#include <string.h>

typedef struct row {
    const char *at;
    size_t len;
    const char *end; /* "\n", "\r\n", "\r", or "" at the end of the file */
} row;

static row row_at(const char *at, const char *limit)
{
    size_t len = 0;
    while (at + len < limit && at[len] != '\r' && at[len] != '\n')
        len++;
    if (at + len == limit)
        return (row){at, len, ""};
    if (at[len] == '\n')
        return (row){at, len, "\n"};
    return (row){at, len, at[len + 1] == '\n' ? "\r\n" : "\r"};
}

static size_t offset_of(const row *r, uint32_t column)
{
    size_t offset = 0;
    for (; column > 1 && offset < r->len; column--)
        offset += sim_text_step(r->at + offset, r->len - offset);
    return offset;
}

static const char declarations[] = "cluster spare learner site define include let with app";

bool scenario_declares(const char *command)
{
    return sim_has_word(declarations, command, strlen(command));
}

static bool is_in_declaration(const scenario_diagnostic *mistake)
{
    const char *line = mistake->source ? mistake->source + strspn(mistake->source, " \t") : "";
    return mistake->may_be_declaration ||
           sim_has_word(declarations, line, strcspn(line, " \t"));
}

void scenario_correct_declarations_first(scenario_diagnostics *mistakes)
{
    bool has_wrong_declaration = false;
    for (uint32_t i = 0; i < mistakes->n; i++)
        has_wrong_declaration |= is_in_declaration(&mistakes->at[i]);
    for (uint32_t i = 0; has_wrong_declaration && i < mistakes->n; i++)
        if (!is_in_declaration(&mistakes->at[i]))
            mistakes->at[i].correction = (scenario_correction){0};
}

bool scenario_can_correct(const scenario_diagnostic *mistake, const char *path)
{
    return mistake->correction.text && strcmp(mistake->file, path) == 0;
}

/* Two lines can ask for the same `spare`, and each round of a loop for its own replacement. */
static bool repeats_earlier(const scenario_diagnostics *mistakes, uint32_t at, const char *path)
{
    const scenario_correction *own = &mistakes->at[at].correction;
    for (const scenario_diagnostic *d = mistakes->at; d < mistakes->at + at; d++) {
        const scenario_correction *c = &d->correction;
        if (scenario_can_correct(d, path) && c->line == own->line &&
            ((c->width && own->width) || strcmp(c->text, own->text) == 0))
            return true;
    }
    return false;
}

/* If a `spare` is there already and has not helped, another one would not either. */
static bool has_line(const sim_text *text, const char *line)
{
    const size_t len = strcspn(line, "\n");
    for (const char *at = text->at; (at = strpbrk(at, "\r\n")); at++)
        if (strncmp(at + 1, line, len) == 0 && strchr("\r\n", at[1 + len]))
            return true;
    return false;
}

bool scenario_correct(const char *path, const scenario_diagnostics *mistakes, sim_text *text)
{
    const char *at = text->at + sim_byte_order_mark_len(text->at);
    const char *const limit = text->at + text->len;
    const char *earlier_end = "\n";
    sim_text out = sim_text_of("");
    sim_text_add(&out, text->at, (size_t)(at - text->at));
    for (uint32_t line = 1; at < limit; line++) {
        const row r = row_at(at, limit);
        scenario_correction replacement = {.text = ""};
        for (uint32_t i = 0; i < mistakes->n; i++) {
            const scenario_correction *c = &mistakes->at[i].correction;
            if (c->line != line || !scenario_can_correct(&mistakes->at[i], path) ||
                repeats_earlier(mistakes, i, path) || (!c->width && has_line(text, c->text)))
                continue;
            if (c->width)
                replacement = *c;
            else
                sim_text_format(&out, "%.*s%s", (int)strlen(c->text) - 1, c->text, earlier_end);
        }
        const size_t behind = offset_of(&r, replacement.column + replacement.width);
        sim_text_add(&out, r.at, offset_of(&r, replacement.column));
        sim_text_put(&out, replacement.text);
        sim_text_add(&out, r.at + behind, r.len - behind);
        sim_text_put(&out, r.end);
        earlier_end = r.end;
        at += r.len + strlen(r.end);
    }
    const bool has_changed = out.len != text->len || memcmp(out.at, text->at, out.len) != 0;
    sim_text_free(text);
    *text = out;
    return has_changed;
}
