/* story.c - see story.h. */
#include "scenarios/search/story.h"
#include "scenarios/lang/stepper.h"
#include "scenarios/search/flat_text.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum { SET_UP, FAULT, FAILURE, PARTS };
static const char *const labels[PARTS] = {"Set-up: ", "Fault: ", "Failure: "};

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

/* The phrases of the lines from `first` up to `end`, without repetitions.  If there are many,
 * only the faults among them. */
static size_t choose_phrases(const search_outline *outline, uint32_t first, uint32_t end,
                             bool only_faults, const search_phrase **chosen)
{
    size_t n = 0;
    bool has_fault = false;
    for (uint32_t i = 0; i < outline->phrases_n; i++) {
        const search_phrase *phrase = &outline->phrases[i];
        bool is_wanted =
            first <= phrase->line && phrase->line < end && (phrase->is_fault || !only_faults);
        for (size_t k = 0; k < n && is_wanted; k++)
            is_wanted = strcmp(chosen[k]->text, phrase->text) != 0;
        if (is_wanted) {
            chosen[n++] = phrase;
            has_fault |= phrase->is_fault;
        }
    }
    return n > PHRASES_SHOWN && has_fault && !only_faults
               ? choose_phrases(outline, first, end, true, chosen)
               : n;
}

static bool have_same_subject(const search_phrase *a, const search_phrase *b)
{
    return a->subject_len && a->subject_len == b->subject_len &&
           strncmp(a->text, b->text, a->subject_len) == 0;
}

/* "n1 is elected and gets a command, n2 crashes".  False: nothing of note happens there. */
static bool write_phrases(const search_outline *outline, uint32_t first, uint32_t end,
                          sim_text *out)
{
    const search_phrase *chosen[OUTLINE_PHRASES_MAX];
    const size_t n = choose_phrases(outline, first, end, false, chosen);
    for (size_t i = 0; i < n && i < PHRASES_SHOWN; i++) {
        const bool continues = i && have_same_subject(chosen[i - 1], chosen[i]);
        const bool has_more = i + 1 < n && have_same_subject(chosen[i], chosen[i + 1]);
        sim_text_put(out, continues && !has_more ? " and " : i ? ", " : "");
        sim_text_put(out, chosen[i]->text + (continues ? chosen[i]->subject_len : 0));
    }
    if (n > PHRASES_SHOWN || (n && outline->omitted_line && outline->omitted_line < end))
        sim_text_put(out, ", and more");
    return n > 0;
}

/* ---- the story --------------------------------------------------------------------------- */

typedef struct story {
    const search_outline *outline;
    scenario_editor text;
    size_t body;        /* the position of the first line after the set-up commands */
    const char *indent; /* that the lines of the body lack */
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
    sim_text_put(s->out, line->head.role == SCENARIO_ROLE_SECTION && *row != ' ' ? "\n"
                         : at < s->body                                          ? "  "
                                                                                 : s->indent);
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

static void write_part(const story *s, int part, size_t first, size_t end, bool has_presets)
{
    sim_text title = sim_text_of(part == FAILURE && s->outline->is_difference ? "Difference: "
                                                                              : labels[part]);
    if (part == FAILURE)
        sim_text_put(&title, s->outline->failure);
    else if (!write_phrases(s->outline, part == SET_UP ? 0 : (uint32_t)first + 1,
                            (uint32_t)end + 1, &title))
        sim_text_put(&title, part == SET_UP ? "the cluster starts" : "further faults");
    /* Pictures leave a `prepare` section out, which suits only a preset. */
    sim_text_char(s->out, '\n');
    write_heading(first == end && part == SET_UP ? "prepare" : "section", title.at, s->out);
    for (size_t at = 0; has_presets && at < s->body; at++)
        if (is_preset(&s->text.lines[at]))
            write_line(s, at);
    for (size_t at = first; at < end; at++)
        write_line(s, at);
    sim_text_free(&title);
}

static void write_parts(const story *s, bool has_presets)
{
    const search_outline *outline = s->outline;
    /* Each section counts anew, so more of them would change what such a scenario means. */
    const bool is_whole = outline->counts_events || !outline->failure_line;
    const size_t failure = is_whole ? s->body : start_of_part(s, outline->failure_line);
    const bool has_fault = outline->fault_line && outline->fault_line < outline->failure_line;
    const size_t fault =
        has_fault && !is_whole ? start_of_part(s, outline->fault_line) : failure;
    if (!is_whole && (has_presets || fault > s->body))
        write_part(s, SET_UP, s->body, fault, has_presets);
    if (fault < failure)
        write_part(s, FAULT, fault, failure, false);
    write_part(s, FAILURE, failure, s->text.n, has_presets && is_whole);
}

void search_write_story(const char *text, const search_outline *outline, sim_text *out)
{
    assert(*outline->failure);
    story s = {.outline = outline, .indent = "  ", .out = out};
    scenario_editor_read(&s.text, text);
    const scenario_parsed_line *lines = s.text.lines;
    for (; *lines[s.body].row.at == '#'; s.body++)
        scenario_copy_rows(&s.text, s.body, s.body + 1, out);
    if (lines[s.body].head.role != SCENARIO_ROLE_TITLE)
        search_write_title(outline, out);
    const bool has_sections = scenario_has_role(&s.text, SCENARIO_ROLE_SECTION);
    bool has_presets = false;
    for (; scenario_is_setup(lines[s.body].head); s.body++) {
        if (is_preset(&lines[s.body]) && !has_sections)
            has_presets = true;
        else
            scenario_copy_rows(&s.text, s.body, s.body + 1, out);
    }
    const scenario_parsed_line *command = &lines[s.body];
    while (*command->row.at == '\n' || command->head.role == SCENARIO_ROLE_SECTION)
        command++;
    s.indent = *command->row.at == ' ' ? "" : "  ";
    for (size_t at = s.body; has_sections && at < s.text.n; at++)
        write_line(&s, at);
    if (!has_sections)
        write_parts(&s, has_presets);
    scenario_editor_free(&s.text);
}

/* ---- a scenario's own titles ------------------------------------------------------------- */

/* The clause of the failure, if the sections are those of a story; else NULL. */
static const char *failure_of_story(const scenario *s)
{
    uint32_t n;
    const scenario_section *sections = scenario_sections(s, &n);
    int part = SET_UP;
    for (uint32_t i = 0; i < n; i++, part++)
        while (part < PARTS && !sim_starts_with(sections[i].title, labels[part]))
            part += part == FAILURE ? 2 : 1;
    return part == PARTS ? sections[n - 1].title + strlen(labels[FAILURE]) : NULL;
}

static bool ends_with(const char *text, const char *end)
{
    const size_t len = strlen(text);
    const size_t end_len = strlen(end);
    return end_len && len >= end_len &&
           tolower((unsigned char)text[len - end_len]) == tolower((unsigned char)*end) &&
           strcmp(text + len - end_len + 1, end + 1) == 0;
}

void search_flatten_with_titles(const scenario *s, bool is_finding, sim_text *out)
{
    uint32_t sections_n;
    const scenario_section *sections = scenario_sections(s, &sections_n);
    const char *failure = is_finding ? failure_of_story(s) : NULL;
    const bool keeps_sections = !failure || (scenario_counts_events(s) && sections_n > 1);
    if (scenario_has_title(s) && !(failure && ends_with(scenario_title(s), failure)))
        write_heading("scenario", scenario_title(s), out);
    sim_text flat = {0};
    search_lines lines = {0};
    scenario_flatten(s, &flat);
    search_lines_split(&lines, flat.at);
    uint32_t begun = 0;
    for (size_t at = 0, step = 0; at < lines.n; at++) {
        if (scenario_head_of(lines.at[at]).role == SCENARIO_ROLE_SECTION)
            continue;
        const bool is_step = !search_line_is_setup(lines.at[at]);
        const uint32_t section = is_step ? scenario_step_at(s, step++).section : 0;
        if (is_step && section >= begun && keeps_sections && scenario_names_section(s, section))
            write_heading(sections[section].prepare ? "prepare" : "section",
                          sections[section].title, out);
        begun = is_step ? section + 1 : begun;
        if (!(scenario_head_of(lines.at[at]).classes & SCENARIO_ONLY_DRAWS))
            search_lines_copy(&lines, at, at + 1, out);
    }
    free(lines.at);
    sim_text_free(&flat);
}

/* ---- time -------------------------------------------------------------------------------- */

bool search_cut_last_wait(const char *text, const search_verdict *verdict,
                          const search_outline *outline, sim_us at_least, sim_text *out)
{
    scenario_editor e = {0};
    scenario_editor_read(&e, text);
    const size_t at = (size_t)outline->last_line - 1;
    const scenario_parsed_line *line = &e.lines[at < e.n && !e.lines[at].depth ? at : e.n];
    const sim_us needed = outline->last_us > at_least ? outline->last_us : at_least;
    const sim_us wanted = search_round_duration(search_duration_rank(needed));
    /* A wait that fails by itself needs all of its time, or a correct engine could fail too. */
    const bool is_cut =
        (line->head.role == SCENARIO_ROLE_CHECKED_WAIT && verdict->result >= VERDICT_CRASH) ||
        (search_is_finding(verdict->result) && wanted < search_advance_of(line));
    if (is_cut) {
        scenario_copy_rows(&e, 0, at, out);
        sim_text_add(out, line->row.at, strspn(line->row.at, " "));
        search_write_advance(wanted, out);
        scenario_copy_rows(&e, at + 1, e.n, out);
    }
    scenario_editor_free(&e);
    return is_cut;
}
