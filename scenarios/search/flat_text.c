/* flat_text.c - splits, classifies and folds the lines of a flat scenario. */
#include "scenarios/search/flat_text.h"
#include "scenarios/lang/stepper.h"
#include "sim/base/memory.h"
#include "sim/checker/waivers.h"

#include <stdlib.h>
#include <string.h>

void search_lines_split(search_lines *lines, const char *text)
{
    for (lines->n = 0;; lines->n++) {
        lines->at = sim_grow(lines->at, &lines->capacity, lines->n + 1, sizeof *lines->at);
        lines->at[lines->n] = text;
        text = strchr(text, '\n');
        if (!text)
            return;
        text++;
    }
}

void search_lines_copy(const search_lines *lines, size_t from, size_t to, sim_text *out)
{
    sim_text_add(out, lines->at[from], (size_t)(lines->at[to] - lines->at[from]));
}

bool search_line_is_setup(const char *line)
{
    return scenario_is_setup(scenario_head_of(line));
}

static bool is_section(const char *line)
{
    return scenario_head_of(line).role == SCENARIO_ROLE_SECTION;
}

void search_drop_empty_sections(sim_text *text)
{
    size_t kept = 0;
    for (const char *line = text->at, *end; (end = strchr(line, '\n')); line = end + 1) {
        if (is_section(line) && (!end[1] || is_section(end + 1)))
            continue;
        memmove(text->at + kept, line, (size_t)(end + 1 - line));
        kept += (size_t)(end + 1 - line);
    }
    text->len = kept;
    text->at[kept] = '\0';
}

sim_us search_advance_of(const scenario_parsed_line *line)
{
    const scenario_part *part = scenario_find_part(line, SCENARIO_PART_DURATION);
    if (line->head.role != SCENARIO_ROLE_WAIT || !part)
        return 0;
    const scenario_span word = scenario_words(line, part->first, part->end);
    sim_us duration;
    return sim_parse_us(word.at, word.len, &duration) ? duration : 0;
}

void search_write_advance(sim_us duration, sim_text *out)
{
    sim_text_put(out, "advance ");
    sim_text_us(out, duration);
    sim_text_char(out, '\n');
}

void search_write_quoted(const char *word, const char *text, sim_text *out)
{
    sim_text line = {0};
    scenario_write_quoted(word, text, &line);
    for (size_t i = 0; i + 1 < line.len; i++) {
        sim_text_put(out, line.at[i] == '$' ? "\\" : "");
        sim_text_char(out, line.at[i]);
    }
    sim_text_free(&line);
}

enum { RANKS_PER_DECADE = 90, MS = 1000 };

uint32_t search_duration_rank(sim_us duration)
{
    uint32_t rank = 0;
    sim_us units = duration > MS ? (duration - 1) / MS + 1 : 1;
    for (; units > 99; rank += RANKS_PER_DECADE)
        units = (units + 9) / 10;
    return rank + (uint32_t)units - 1;
}

sim_us search_round_duration(uint32_t rank)
{
    sim_us unit = MS;
    for (; rank >= 99; rank -= RANKS_PER_DECADE)
        unit *= 10;
    return (rank + 1) * unit;
}

bool search_add_settle_limit(const char *text, unsigned deliveries, sim_text *out)
{
    if (scenario_find_line(text, SCENARIO_LIMITS_SETTLE))
        return false;
    search_lines lines = {0};
    search_lines_split(&lines, text);
    size_t setup_n = 0;
    while (search_line_is_setup(lines.at[setup_n]))
        setup_n++;
    search_lines_copy(&lines, 0, setup_n, out);
    sim_text_format(out, "option settle_limit %u\n", deliveries);
    search_lines_copy(&lines, setup_n, lines.n, out);
    free(lines.at);
    return true;
}

static bool is_seed(scenario_head head)
{
    return head.command && strcmp(head.command->name, "seed") == 0;
}

bool search_sets_seed(const scenario_parsed_line *line)
{
    return is_seed(line->head);
}

void search_write_with_seed(const char *text, uint64_t seed, sim_text *out)
{
    for (const char *end; (end = strchr(text, '\n')) && search_line_is_setup(text);
         text = end + 1)
        if (!is_seed(scenario_head_of(text)))
            sim_text_add(out, text, (size_t)(end + 1 - text));
    sim_text_put(out, "seed ");
    sim_text_u64(out, seed);
    sim_text_format(out, "\n%s", text);
}

uint32_t search_count_commands(const char *text)
{
    uint32_t n = 0;
    for (const char *end; (end = strchr(text, '\n')); text = end + 1) {
        const scenario_head head = scenario_head_of(text);
        n += !scenario_is_setup(head) && head.role != SCENARIO_ROLE_END &&
             head.role != SCENARIO_ROLE_SECTION;
    }
    return n;
}

/* How often the `period` lines at `from` occur in a row. */
static size_t count_rounds(const search_lines *lines, size_t from, size_t period)
{
    size_t rounds = 1;
    while (from + (rounds + 1) * period <= lines->n &&
           strncmp(lines->at[from], lines->at[from + rounds * period],
                   (size_t)(lines->at[from + period] - lines->at[from])) == 0)
        rounds++;
    return rounds;
}

void search_fold_repeats(const char *text, sim_text *out)
{
    enum { PERIOD_MAX = 32, ROUNDS_MIN = 8 };
    search_lines lines = {0};
    search_lines_split(&lines, text);
    for (size_t from = 0; from < lines.n;) {
        size_t period = 0, rounds = 0;
        while (rounds < ROUNDS_MIN && period < PERIOD_MAX)
            rounds = count_rounds(&lines, from, ++period);
        if (rounds < ROUNDS_MIN) {
            search_lines_copy(&lines, from, from + 1, out);
            from++;
            continue;
        }
        sim_text_format(out, "repeat %zu\n", rounds);
        for (size_t i = from; i < from + period; i++) {
            sim_text_put(out, "  ");
            search_lines_copy(&lines, i, i + 1, out);
        }
        sim_text_put(out, "end\n");
        from += rounds * period;
    }
    free(lines.at);
}

bool search_uses_builds(const char *flat)
{
    scenario_editor e = {0};
    scenario_editor_read(&e, flat);
    const bool uses_them = scenario_uses_builds(e.parsed);
    scenario_editor_free(&e);
    return uses_them;
}

void search_add_waivers(sim_text *text, uint64_t waived)
{
    if (!waived || !text->len)
        return;
    scenario_editor e = {0};
    scenario_editor_read(&e, text->at);
    sim_text_clear(text);
    for (size_t i = 0; i < e.setup_n; i++)
        if (!(e.lines[i].head.classes & SCENARIO_WAIVES))
            scenario_copy_rows(&e, i, i + 1, text);
    check_waivers_put_line(waived | scenario_config(e.parsed)->options.waive, text);
    scenario_copy_rows(&e, e.setup_n, e.n, text);
    scenario_editor_free(&e);
}
