/* edits.c - see edits.h. */
#include "scenarios/lang/edits.h"
#include "scenarios/lang/commands/commands.h"
#include "scenarios/lang/parser.h"

#include <assert.h>
#include <string.h>

/* ---- the lines of a scenario ------------------------------------------------------------- */

static scenario_place place_of(const scenario *s, const lang_line *line)
{
    return (scenario_place){(uint32_t)(line->file - s->files), line->number};
}

/* The index of the first line of the file that does not stand before the place. */
static size_t index_from(const scenario *s, scenario_place at)
{
    assert(at.file < s->files_n);
    const lang_lines *lines = &s->lines[at.file];
    size_t low = 0;
    for (size_t high = lines->n; low < high;) {
        const size_t middle = low + (high - low) / 2;
        if (lines->at[middle].number < at.line)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static const lang_line *line_at(const scenario *s, scenario_place at)
{
    const size_t index = index_from(s, at);
    const lang_lines *lines = &s->lines[at.file];
    assert(index < lines->n && lines->at[index].number == at.line);
    return &lines->at[index];
}

static scenario_role role_of(const lang_step *step)
{
    static const struct {
        const char *commands;
        scenario_role role;
    } roles[] = {
        {"partition isolate cut link hold pause crash shutdown torn disk skew drift fail "
         "busy drop duplicate delay reorder inject corrupt "
         "add promote demote remove reconfigure leave snapshot transfer step_down",
         SCENARIO_ROLE_FAULT},
        {"restart resume release mend sync", SCENARIO_ROLE_REPAIR},
        {"note show", SCENARIO_ROLE_REMARK},
        {"expect", SCENARIO_ROLE_EXPECT},
    };
    if (lang_has_word("link disk", step->what->name) &&
        strcmp(strrchr(step->text, ' '), " ok") == 0)
        return SCENARIO_ROLE_REPAIR;
    for (size_t i = 0; i < sizeof roles / sizeof *roles; i++)
        if (lang_has_word(roles[i].commands, step->what->name))
            return roles[i].role;
    return SCENARIO_ROLE_OTHER;
}

static void add_origin(const scenario *s, const lang_line *line, bool is_call,
                       scenario_origin *out)
{
    const lang_line *first = s->lines[place_of(s, line).file].at;
    for (; out->n < SCENARIO_ORIGINS_MAX; line--, is_call = false) {
        out->lines[out->n].at = place_of(s, line);
        out->lines[out->n++].is_call = is_call;
        if (line == first || !lang_is_word(line[-1].tokens, "repeat"))
            return;
    }
}

void scenario_origin_of(const scenario *s, size_t step, scenario_origin *out)
{
    assert(step < s->steps_n);
    const lang_step *own = &s->steps[step];
    out->role = role_of(own);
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

bool scenario_next_place(const scenario *s, scenario_place *at)
{
    for (at->line++; at->file < s->files_n; *at = (scenario_place){at->file + 1, 1}) {
        const size_t index = index_from(s, *at);
        if (index < s->lines[at->file].n) {
            at->line = s->lines[at->file].at[index].number;
            return true;
        }
    }
    return false;
}

const char *scenario_first_word(const scenario *s, scenario_place at)
{
    return line_at(s, at)->tokens[0].text;
}

static bool has_word(const lang_line *line, uint32_t index, const char *word)
{
    return index < line->n && lang_is_word(&line->tokens[index], word);
}

bool scenario_sets_option(const scenario *s, scenario_place at, const char *name)
{
    const lang_line *line = line_at(s, at);
    return (has_word(line, 0, "option") || has_word(line, 0, "with")) &&
           has_word(line, 1, name);
}

scenario_setting scenario_setting_at(const scenario *s, scenario_place at)
{
    const lang_line *line = line_at(s, at);
    if (scenario_sets_option(s, at, "modes"))
        return SCENARIO_SETS_MODES;
    if (has_word(line, 0, "option") ||
        (has_word(line, 0, "with") && line->n > 1 && lang_is_option(&line->tokens[1])))
        return SCENARIO_SETS_OPTION;
    if (has_word(line, 0, "engine"))
        return SCENARIO_SETS_ENGINE;
    return has_word(line, 0, "bug") ? SCENARIO_SETS_BUG : SCENARIO_SETS_OTHER;
}

bool scenario_write_line(const scenario *s, scenario_place at, sim_text *out)
{
    const lang_line *line = line_at(s, at);
    const char *start = line->source + strspn(line->source, " \t");
    const char *row_end = line->source + line->source_len;
    const bool is_whole = line->end <= row_end;
    sim_text_add(out, start, (size_t)((is_whole ? line->end : row_end) - start));
    sim_text_put(out, is_whole ? "" : "…");
    return is_whole;
}

/* Appends the line without its last word, which has no blanks, and without the blanks before.
 */
static bool write_stem(const scenario *s, scenario_place at, sim_text *out)
{
    const lang_line *line = line_at(s, at);
    const size_t start = out->len;
    if (line->n < 2 || line->tokens[line->n - 1].quoted || !scenario_write_line(s, at, out))
        return false;
    while (out->len > start && !strchr(" \t", out->at[out->len - 1]))
        out->len--;
    while (out->len > start && strchr(" \t", out->at[out->len - 1]))
        out->len--;
    out->at[out->len] = '\0';
    return out->len > start;
}

bool scenario_write_with_duration(const scenario *s, scenario_place at, sim_us us,
                                  sim_text *out)
{
    const lang_line *line = line_at(s, at);
    if (!(has_word(line, 0, "advance") || has_word(line, 0, "await")) ||
        !write_stem(s, at, out))
        return false;
    sim_text_char(out, ' ');
    sim_text_us(out, us);
    return true;
}

bool scenario_write_as_await(const scenario *s, scenario_place at, sim_us us, sim_text *out)
{
    static const char expect[] = "expect";
    sim_text line = {0};
    const bool is_expect = has_word(line_at(s, at), 0, expect) &&
                           scenario_write_line(s, at, &line) &&
                           strncmp(line.at, expect, strlen(expect)) == 0;
    if (is_expect) {
        sim_text_format(out, "await%s within ", line.at + strlen(expect));
        sim_text_us(out, us);
    }
    sim_text_free(&line);
    return is_expect;
}

bool scenario_write_without_wiping(const scenario *s, scenario_place at, sim_text *out)
{
    const lang_line *line = line_at(s, at);
    return has_word(line, 0, "restart") && has_word(line, line->n - 1, "wiped") &&
           write_stem(s, at, out);
}

/* ---- edits ------------------------------------------------------------------------------- */

/* Appends what takes the place of the line's words.  The rows of a long text stay as empty
 * ones, so that the later lines keep their numbers. */
static void write_edited_line(const lang_line *line, const scenario_edit *edits, size_t n,
                              scenario_place at, sim_text *out)
{
    const scenario_edit *change = NULL;
    for (const scenario_edit *edit = edits; edit < edits + n; edit++) {
        if (!scenario_same_place(edit->at, at))
            continue;
        assert(!strchr(edit->text, '\n'));
        if (edit->op == SCENARIO_INSERT)
            sim_text_format(out, "%s\n", edit->text);
        else
            change = edit;
    }
    if (change && change->op == SCENARIO_REPLACE)
        sim_text_put(out, change->text);
    for (const char *byte = line->source; byte < line->end; byte++)
        if (!change || *byte == '\n')
            sim_text_char(out, *byte);
}

static void write_edited_file(const scenario *s, uint32_t file, const scenario_edit *edits,
                              size_t n, sim_text *out)
{
    const char *copied = s->files[file].text;
    sim_text_put(out, "");
    for (uint32_t done = 0;;) {
        scenario_place next = {file, UINT32_MAX};
        for (const scenario_edit *edit = edits; edit < edits + n; edit++)
            if (edit->at.file == file && edit->at.line > done && edit->at.line < next.line)
                next = edit->at;
        if (next.line == UINT32_MAX)
            break;
        const lang_line *line = line_at(s, next);
        sim_text_add(out, copied, (size_t)(line->source - copied));
        write_edited_line(line, edits, n, next, out);
        copied = line->end;
        done = next.line;
    }
    sim_text_put(out, copied);
}

static const scenario_edit no_edit;

typedef struct edited_files {
    const scenario *original;
    sim_text texts[LANG_FILES_MAX];
} edited_files;

static bool read_edited(void *self, const char *from, const char *path, const char **resolved,
                        const char **text, size_t *len, const char **error)
{
    const edited_files *files = self;
    const scenario *s = files->original;
    for (const lang_include *include = s->includes; include; include = include->next) {
        if (strcmp(include->from, from) != 0 || strcmp(include->written, path) != 0)
            continue;
        for (uint32_t i = 0; i < s->files_n; i++) {
            if (strcmp(s->files[i].path, include->resolved) == 0) {
                *resolved = include->resolved;
                *text = files->texts[i].at;
                *len = files->texts[i].len;
                return true;
            }
        }
    }
    *error = "the scenario did not include it before";
    return false;
}

scenario *scenario_edited(const scenario *s, const scenario_edit *edits, size_t n,
                          const sim_engine *engine)
{
    assert(engine && (edits || !n));
    edits = edits ? edits : &no_edit;
    edited_files files = {.original = s};
    for (uint32_t i = 0; i < s->files_n; i++)
        write_edited_file(s, i, edits, n, &files.texts[i]);
    scenario_diagnostics mistakes = {0};
    const scenario_loader loader = {read_edited, &files};
    lang_parser *p =
        lang_parser_new(s->files[0].path, files.texts[0].at, files.texts[0].len, &mistakes);
    p->loader = &loader;
    p->s->config.engine = engine;
    p->is_edited = true;
    scenario *edited = lang_parse_all(p, s->combination);
    if (mistakes.errors) {
        scenario_free(edited);
        edited = NULL;
    }
    scenario_diagnostics_free(&mistakes);
    for (uint32_t i = 0; i < s->files_n; i++)
        sim_text_free(&files.texts[i]);
    return edited;
}

scenario_place scenario_place_after(scenario_place at, const scenario_edit *edits, size_t n)
{
    scenario_place after = at;
    for (size_t i = 0; i < n; i++)
        after.line += edits[i].op == SCENARIO_INSERT && edits[i].at.file == at.file &&
                      edits[i].at.line <= at.line;
    return after;
}
