/* flat_text.c - splits, classifies and folds the lines of a flat scenario. */
#include "scenarios/search/flat_text.h"
#include "scenarios/lang/stepper.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <ctype.h>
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

bool search_line_is(const char *line, const char *words)
{
    line += strspn(line, " ");
    const size_t len = strcspn(line, " \n");
    for (const char *at = words; len && (at = strchr(at, *line)); at++)
        if ((at == words || at[-1] == ' ') && strncmp(at, line, len) == 0 &&
            (!at[len] || at[len] == ' '))
            return true;
    return false;
}

bool search_line_is_setup(const char *line)
{
    return scenario_line_classes(line) & SCENARIO_SETS_UP || search_line_is(line, "scenario");
}

bool search_line_is_section(const char *line)
{
    return search_line_is(line, "section prepare");
}

bool search_has_sections(const char *text)
{
    for (const char *end; (end = strchr(text, '\n')); text = end + 1)
        if (search_line_is_section(text))
            return true;
    return false;
}

void search_drop_empty_sections(sim_text *text)
{
    size_t kept = 0;
    for (const char *line = text->at, *end; (end = strchr(line, '\n')); line = end + 1) {
        if (search_line_is_section(line) && (!end[1] || search_line_is_section(end + 1)))
            continue;
        memmove(text->at + kept, line, (size_t)(end + 1 - line));
        kept += (size_t)(end + 1 - line);
    }
    text->len = kept;
    text->at[kept] = '\0';
}

unsigned search_count_nodes(const char *text)
{
    const char *line = scenario_find_line(text, SCENARIO_NAMES_NODES);
    return line ? (unsigned)strtoul(line + strlen("cluster "), NULL, 10) : 0;
}

bool search_line_has_title(const char *line)
{
    return search_line_is(line, "scenario section prepare");
}

unsigned long search_last_node_in_titles(const search_lines *lines)
{
    unsigned long last = 0;
    for (size_t i = 0; i < lines->n; i++) {
        const char *line = lines->at[i];
        for (const char *at = line + 1; search_line_has_title(line) && *at != '\n'; at++) {
            const bool is_name =
                *at == 'n' && !isalnum((unsigned char)at[-1]) && isdigit((unsigned char)at[1]);
            const unsigned long id = is_name ? strtoul(at + 1, NULL, 10) : 0;
            last = id > last && id <= search_count_nodes(lines->at[0]) ? id : last;
        }
    }
    return last;
}

void search_renumber_line(const char *line, unsigned gone, sim_text *out)
{
    const size_t start = out->len;
    const bool has_list =
        search_line_is(line, "settle partition reconfigure link option await");
    /* A statement of the library may have a variable `n2`. */
    const char *names_end =
        line + strcspn(line, search_line_is(line, "preempt") ? "\"\n" : "\n");
    for (const char *at = line; *at != '\n';) {
        char *end = NULL;
        const unsigned long id =
            at < names_end && strncmp(at, " n", 2) == 0 ? strtoul(at + 2, &end, 10) : 0;
        if (id == gone && !has_list) {
            out->len = start;
            out->at[start] = '\0';
            return;
        }
        if (!id)
            sim_text_char(out, *at);
        else if (id != gone)
            sim_text_format(out, " n%lu", id - (id > gone));
        at = id ? end : at + 1;
    }
    sim_text_char(out, '\n');
}

sim_us search_advance_of(const char *line)
{
    if (!search_line_is(line, "advance"))
        return 0;
    const char *word = line + strspn(line, " ") + strlen("advance");
    word += strspn(word, " ");
    sim_us duration;
    return sim_parse_us(word, strcspn(word, " \n"), &duration) ? duration : 0;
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
    if (strstr(text, "option settle_limit "))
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

uint32_t search_count_commands(const char *text)
{
    uint32_t n = 0;
    for (const char *end; (end = strchr(text, '\n')); text = end + 1)
        n += !search_line_is_setup(text) && !search_line_is(text, "end section prepare");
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

bool search_delay_request(const search_lines *lines, size_t at, sim_text *out)
{
    static const char requests[] = "propose read add remove promote demote transfer snapshot";
    assert(at < lines->n);
    size_t preempt = at, proceed = at;
    while (preempt && !search_line_is(lines->at[preempt], "preempt proceed"))
        preempt--;
    while (proceed + 1 < lines->n && !search_line_is(lines->at[proceed], "proceed"))
        proceed++;
    if (!search_line_is(lines->at[at], requests) ||
        !search_line_is(lines->at[preempt], "preempt") ||
        !search_line_is(lines->at[proceed], "proceed"))
        return false;
    sim_text_clear(out);
    search_lines_copy(lines, 0, preempt, out);
    search_lines_copy(lines, preempt + 1, at, out);
    search_lines_copy(lines, at + 1, proceed, out);
    search_lines_copy(lines, at, at + 1, out);
    search_lines_copy(lines, proceed + 1, lines->n, out);
    return true;
}
