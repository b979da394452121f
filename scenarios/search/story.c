/* story.c - gives a failing scenario a title and up to three sections (see story.h).
 *
 * The words come from the outline of its run (outline.h), which has a "phrase" such as "n2
 * crashes" for each line of note.  An outline counts lines from 1, and a "position" in the text
 * counts from 0. */
#include "scenarios/search/story.h"
#include "scenarios/lang/stepper.h"
#include "scenarios/search/flat_text.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum { SET_UP, FAULT, FAILURE, PARTS };
static const char *const labels[PARTS] = {"Set-up: ", "Fault: ", "Failure: "};
static const char difference_label[] = "Difference: "; /* in place of the last */

enum { PHRASES_SHOWN = 5 };

/* ---- titles ------------------------------------------------------------------------------ */

static void write_heading(const char *command, const char *title, sim_text *out)
{
    search_write_quoted(command, title, out);
    sim_text_char(out, '\n');
}

void search_write_title(const search_outline *outline, sim_text *out)
{
    sim_text title = {0};
    if (*outline->deed)
        sim_text_format(&title, "%s Then, ", outline->deed);
    if (*outline->context)
        sim_text_format(&title, "%s %s, ", title.len ? "after" : "After", outline->context);
    sim_text_put(&title, outline->failure);
    if (!*outline->context && !outline->begins_with_name)
        title.at[0] = (char)toupper((unsigned char)title.at[0]);
    write_heading("scenario", title.at, out);
    sim_text_free(&title);
}

typedef struct phrase_list {
    const search_phrase *at[OUTLINE_PHRASES_MAX];
    size_t n;
} phrase_list;

static bool has_phrase(const phrase_list *list, const char *text)
{
    for (size_t i = 0; i < list->n; i++)
        if (strcmp(list->at[i]->text, text) == 0)
            return true;
    return false;
}

/* The phrases of the lines from `first` up to `end`, without repetitions. */
static void collect_phrases(const search_outline *outline, uint32_t first, uint32_t end,
                            bool only_faults, phrase_list *out)
{
    out->n = 0;
    for (uint32_t i = 0; i < outline->phrases_n; i++) {
        const search_phrase *phrase = &outline->phrases[i];
        if (phrase->line < first || phrase->line >= end || (only_faults && !phrase->is_fault))
            continue;
        if (!has_phrase(out, phrase->text))
            out->at[out->n++] = phrase;
    }
}

static bool has_fault(const phrase_list *list)
{
    for (size_t i = 0; i < list->n; i++)
        if (list->at[i]->is_fault)
            return true;
    return false;
}

static bool have_same_subject(const search_phrase *a, const search_phrase *b)
{
    return a->subject_len && a->subject_len == b->subject_len &&
           strncmp(a->text, b->text, a->subject_len) == 0;
}

/* "n1 is elected and gets a command, n2 crashes".  Of too many phrases, it takes the faults.
 * False: the outline has no phrase for these lines. */
static bool write_phrases(const search_outline *outline, uint32_t first, uint32_t end,
                          sim_text *out)
{
    phrase_list list;
    collect_phrases(outline, first, end, /*only_faults=*/false, &list);
    if (list.n > PHRASES_SHOWN && has_fault(&list))
        collect_phrases(outline, first, end, /*only_faults=*/true, &list);
    for (size_t i = 0; i < list.n && i < PHRASES_SHOWN; i++) {
        const search_phrase *phrase = list.at[i];
        const bool repeats_subject = i && have_same_subject(list.at[i - 1], phrase);
        const bool subject_goes_on =
            i + 1 < list.n && have_same_subject(phrase, list.at[i + 1]);
        if (i)
            sim_text_put(out, repeats_subject && !subject_goes_on ? " and " : ", ");
        sim_text_put(out, phrase->text + (repeats_subject ? phrase->subject_len : 0));
    }
    const bool outline_omits_some = outline->omitted_line && outline->omitted_line < end;
    if (list.n > PHRASES_SHOWN || (list.n && outline_omits_some))
        sim_text_put(out, ", and more");
    return list.n > 0;
}

/* ---- the story --------------------------------------------------------------------------- */

typedef struct story {
    const search_outline *outline;
    scenario_editor text;
    size_t body;        /* the position of the first line after the set-up commands */
    const char *indent; /* that the lines of the body lack */
    bool
        holds_presets; /* presets of the set-up are still to be written, in the first section */
    sim_text *out;
} story;

static char first_letter(const scenario_parsed_line *line)
{
    return line->row.at[strspn(line->row.at, " ")];
}

static bool is_preset(const scenario_parsed_line *line)
{
    return line->head.classes & SCENARIO_PRESETS_LEADER;
}

static void write_line(const story *s, size_t at)
{
    const scenario_parsed_line *line = &s->text.lines[at];
    const char *row = line->row.at;
    if (first_letter(line) == '\n')
        return;
    if (line->head.role == SCENARIO_ROLE_SECTION && *row != ' ')
        sim_text_char(s->out, '\n');
    else if (at < s->body) /* a preset, which has moved into a section */
        sim_text_put(s->out, "  ");
    else
        sim_text_put(s->out, s->indent);
    sim_text_add(s->out, row, strcspn(row, "\n"));
    /* What happens while time flows is not in the text. */
    sim_text comment = {0};
    if (line->head.role == SCENARIO_ROLE_WAIT &&
        write_phrases(s->outline, (uint32_t)at + 1, (uint32_t)at + 2, &comment))
        sim_text_format(s->out, "    # %s", comment.at);
    sim_text_char(s->out, '\n');
    sim_text_free(&comment);
}

/* The position at which a part begins that has this line: before its block and its comments. */
static size_t start_of_part(const story *s, uint32_t line)
{
    size_t start = s->body;
    for (size_t at = s->body; at < s->text.n && at + 1 < line; at++)
        if (!s->text.lines[at].depth && first_letter(&s->text.lines[at]) != '#')
            start = at + 1;
    return start;
}

/* For the part from the position `first` up to `end`. */
static void put_part_title(const story *s, int part, size_t first, size_t end, sim_text *title)
{
    if (part == FAILURE) {
        sim_text_put(title, s->outline->is_difference ? difference_label : labels[FAILURE]);
        sim_text_put(title, s->outline->failure);
        return;
    }
    sim_text_put(title, labels[part]);
    const uint32_t first_line = part == SET_UP ? 0 : (uint32_t)first + 1; /* with the presets */
    if (!write_phrases(s->outline, first_line, (uint32_t)end + 1, title))
        sim_text_put(title, part == SET_UP ? "the cluster starts" : "further faults");
}

static void write_part(story *s, int part, size_t first, size_t end)
{
    sim_text title = {0};
    put_part_title(s, part, first, end, &title);
    /* Pictures leave a `prepare` section out, which suits only a preset. */
    const bool has_only_presets = part == SET_UP && first == end;
    sim_text_char(s->out, '\n');
    write_heading(has_only_presets ? "prepare" : "section", title.at, s->out);
    sim_text_free(&title);
    if (s->holds_presets) {
        for (size_t at = 0; at < s->body; at++)
            if (is_preset(&s->text.lines[at]))
                write_line(s, at);
        s->holds_presets = false;
    }
    for (size_t at = first; at < end; at++)
        write_line(s, at);
}

static void write_parts(story *s)
{
    const search_outline *outline = s->outline;
    /* Each section counts anew, so more of them would change what such a scenario means. */
    if (outline->counts_events || !outline->failure_line) {
        write_part(s, FAILURE, s->body, s->text.n);
        return;
    }
    const size_t failure = start_of_part(s, outline->failure_line);
    const bool has_fault_line =
        outline->fault_line && outline->fault_line < outline->failure_line;
    const size_t fault = has_fault_line ? start_of_part(s, outline->fault_line) : failure;
    if (s->holds_presets || fault > s->body)
        write_part(s, SET_UP, s->body, fault);
    if (fault < failure)
        write_part(s, FAULT, fault, failure);
    write_part(s, FAILURE, failure, s->text.n);
}

static bool is_indented(const scenario_parsed_line *body)
{
    while (*body->row.at == '\n' || body->head.role == SCENARIO_ROLE_SECTION)
        body++;
    return *body->row.at == ' ';
}

void search_write_story(const char *text, const search_outline *outline, sim_text *out)
{
    assert(*outline->failure);
    story s = {.outline = outline, .out = out};
    scenario_editor_read(&s.text, text);
    const scenario_parsed_line *lines = s.text.lines; /* an empty one ends them */
    for (; *lines[s.body].row.at == '#'; s.body++)
        scenario_copy_rows(&s.text, s.body, s.body + 1, out);
    if (lines[s.body].head.role != SCENARIO_ROLE_TITLE)
        search_write_title(outline, out);
    const bool has_sections = scenario_has_role(&s.text, SCENARIO_ROLE_SECTION);
    for (; scenario_is_setup(lines[s.body].head); s.body++) {
        if (is_preset(&lines[s.body]) && !has_sections)
            s.holds_presets = true;
        else
            scenario_copy_rows(&s.text, s.body, s.body + 1, out);
    }
    s.indent = is_indented(&lines[s.body]) ? "" : "  ";
    if (has_sections) {
        for (size_t at = s.body; at < s.text.n; at++)
            write_line(&s, at);
    } else {
        write_parts(&s);
    }
    scenario_editor_free(&s.text);
}

/* ---- a scenario's own titles ------------------------------------------------------------- */

/* The clause of the failure, if the sections are those of a story; else NULL.  They are if
 * their labels come in the order of the parts, and the last is that of a failure or a
 * difference. */
static const char *failure_of_story(const scenario *s)
{
    uint32_t n;
    const scenario_section *sections = scenario_sections(s, &n);
    int next_part = SET_UP;
    for (uint32_t i = 0; i < n; i++) {
        if (i + 1 == n && next_part < PARTS &&
            sim_starts_with(sections[i].title, difference_label))
            return sections[i].title + strlen(difference_label);
        while (next_part < PARTS && !sim_starts_with(sections[i].title, labels[next_part]))
            next_part++;
        if (next_part == PARTS)
            return NULL;
        next_part++;
    }
    return next_part == PARTS ? sections[n - 1].title + strlen(labels[FAILURE]) : NULL;
}

/* The first letter of `clause` may differ in case, as it does at the beginning of a title. */
static bool ends_with_clause(const char *title, const char *clause)
{
    const size_t len = strlen(clause);
    if (!len || strlen(title) < len)
        return false;
    const char *end = title + strlen(title) - len;
    return tolower((unsigned char)*end) == tolower((unsigned char)*clause) &&
           strcmp(end + 1, clause + 1) == 0;
}

void search_flatten_with_titles(const scenario *s, bool is_finding, sim_text *out)
{
    uint32_t sections_n;
    const scenario_section *sections = scenario_sections(s, &sections_n);
    const char *failure = is_finding ? failure_of_story(s) : NULL;
    /* Even a story's sections stay if they decide what its lines count. */
    const bool keeps_sections = !failure || (scenario_counts_events(s) && sections_n > 1);
    if (scenario_has_title(s) && !(failure && ends_with_clause(scenario_title(s), failure)))
        write_heading("scenario", scenario_title(s), out);
    sim_text flat = {0};
    search_lines lines = {0};
    scenario_flatten(s, &flat);
    search_lines_split(&lines, flat.at);
    uint32_t next_section = 0;
    size_t step = 0;
    for (size_t at = 0; at < lines.n; at++) {
        if (scenario_head_of(lines.at[at]).role == SCENARIO_ROLE_SECTION)
            continue; /* those that stay are written anew, before their first step */
        if (!search_line_is_setup(lines.at[at])) {
            const uint32_t section = scenario_step_at(s, step).section;
            if (section >= next_section && keeps_sections && scenario_names_section(s, section))
                write_heading(sections[section].prepare ? "prepare" : "section",
                              sections[section].title, out);
            next_section = section + 1;
            step++;
        }
        if (!(scenario_head_of(lines.at[at]).classes & SCENARIO_ONLY_DRAWS))
            search_lines_copy(&lines, at, at + 1, out);
    }
    free(lines.at);
    sim_text_free(&flat);
}
