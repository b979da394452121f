/* edits.c - parses a scenario again with some lines changed (see editor.h). */
#include "scenarios/lang/editor.h"
#include "scenarios/lang/parser.h"
#include "sim/base/lower_bound.h"

#include <assert.h>
#include <string.h>

/* The index of the first line of the file that does not stand before the place. */
static size_t index_from(const scenario *s, scenario_place at)
{
    assert(at.file < s->files_n);
    const lang_lines *lines = &s->lines[at.file];
    size_t low = 0;
    SIM_LOWER_BOUND(low, lines->n, lines->at[low].number < at.line);
    return low;
}

static const lang_line *line_at(const scenario *s, scenario_place at)
{
    const size_t index = index_from(s, at);
    const lang_lines *lines = &s->lines[at.file];
    assert(index < lines->n && lines->at[index].number == at.line);
    return &lines->at[index];
}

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

typedef enum purpose { FOR_ONE_LINE, FOR_WHOLE_RUN, FOR_PARTS } purpose;

static scenario *parse_edited(const scenario *s, const scenario_edit *edits, size_t n,
                              const sim_engine *engine, purpose what_for)
{
    const bool reports_parts = what_for == FOR_PARTS;
    assert(engine && (edits || !n));
    edits = edits ? edits : &no_edit;
    edited_files files = {.original = s};
    for (uint32_t i = 0; i < s->files_n; i++)
        write_edited_file(s, i, edits, n, &files.texts[i]);
    const scenario_loader loader = {.read = read_edited, .self = &files};
    scenario_diagnostics mistakes = {.is_lenient = what_for != FOR_WHOLE_RUN};
    lang_parser *p =
        lang_parser_new(s->files[0].path, files.texts[0].at, files.texts[0].len, &mistakes);
    p->loader = &loader;
    p->s->config.engine = engine;
    p->is_edited = true;
    p->s->is_edited = what_for != FOR_WHOLE_RUN;
    p->s->is_stored = s->is_stored;
    p->reports_parts = reports_parts;
    scenario *edited = lang_parse_all(p, s->combination);
    if (mistakes.errors && !reports_parts) {
        scenario_free(edited);
        edited = NULL;
    }
    scenario_diagnostics_free(&mistakes);
    for (uint32_t i = 0; i < s->files_n; i++)
        sim_text_free(&files.texts[i]);
    return edited;
}

scenario *scenario_edited(const scenario *s, const scenario_edit *edits, size_t n,
                          const sim_engine *engine)
{
    return parse_edited(s, edits, n, engine, FOR_ONE_LINE);
}

scenario *scenario_edited_strictly(const scenario *s, const scenario_edit *edits, size_t n,
                                   const sim_engine *engine)
{
    return parse_edited(s, edits, n, engine, FOR_WHOLE_RUN);
}

scenario *lang_parse_with_parts(const scenario *s)
{
    return parse_edited(s, NULL, 0, s->config.engine, FOR_PARTS);
}

void scenario_judge_lost_writes(scenario *edited)
{
    edited->judges_lost_writes = true;
}

void scenario_make_tolerant(scenario *edited)
{
    edited->tolerant = true;
}

scenario_place scenario_place_after(scenario_place at, const scenario_edit *edits, size_t n)
{
    scenario_place after = at;
    for (size_t i = 0; i < n; i++)
        after.line += edits[i].op == SCENARIO_INSERT && edits[i].at.file == at.file &&
                      edits[i].at.line <= at.line;
    return after;
}
