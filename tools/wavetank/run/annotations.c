/* annotations.c - see annotations.h. */
#include "tools/wavetank/run/annotations.h"
#include "scenarios/lang/settings_lines.h"
#include "scenarios/run/annotated_text.h"
#include "sim/base/input.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

void annotations_make(const scenario *s, const scenario_overrides *over, const run *ran,
                      run_result *out)
{
    line_effects effects;
    line_effects_of_run(ran, &effects);
    sim_text text = sim_text_of("");
    annotated_text(ran->trace, s, &effects, &text);
    const scenario_settings settings = scenario_settings_of(s, over);
    scenario_write_with_settings(text.at, &settings, &out->annotated);
    sim_text_free(&text);
    line_effects_free(&effects);
}

/* The filter of stdout would replace tabs and line ends, also inside quotes, and so change the
 * scenario.  Only a terminal needs that protection; the lexer has refused escape characters. */
static bool print_scenario(const sim_text *text)
{
    if (!isatty(STDOUT_FILENO))
        return fflush(stdout) == 0 && cmd_write(STDOUT_FILENO, text->at, text->len);
    for (size_t i = sim_byte_order_mark_len(text->at); i < text->len; i++)
        if (text->at[i] != '\r')
            (void)putchar(text->at[i]);
    if (text->at[text->len - 1] != '\n')
        (void)putchar('\n');
    return fflush(stdout) == 0;
}

/* The end of the combinations of one file, which stand together in the list. */
static size_t end_of_file(const load_list *list, size_t first)
{
    sim_text file = {0}, other = {0};
    load_source_path(list->at[first].path.at, &file);
    size_t end = first + 1;
    for (; end < list->n; end++) {
        sim_text_clear(&other);
        load_source_path(list->at[end].path.at, &other);
        if (strcmp(file.at, other.at) != 0)
            break;
    }
    sim_text_free(&file);
    sim_text_free(&other);
    return end;
}

static size_t choose(const run_result *results, size_t first, size_t end)
{
    size_t chosen = first;
    for (size_t i = first; i < end; i++)
        if (results[i].annotated.len &&
            (!results[chosen].annotated.len ||
             (results[chosen].code == CMD_OK && results[i].code != CMD_OK)))
            chosen = i;
    return chosen;
}

int annotations_print(const load_list *list, const run_result *results)
{
    const bool several = end_of_file(list, 0) < list->n;
    for (size_t first = 0, end; first < list->n; first = end) {
        end = end_of_file(list, first);
        const size_t i = choose(results, first, end);
        if (!results[i].annotated.len)
            continue;
        if (several)
            printf("%s# ==> %s <==\n", first ? "\n" : "", list->at[i].path.at);
        if (!print_scenario(&results[i].annotated) && errno != EPIPE) {
            cmd_message("cannot write to standard output: %s", strerror(errno));
            return CMD_SYSTEM;
        }
        if (!several && end - first > 1)
            cmd_message("these are the effects of %s", list->at[i].path.at);
    }
    return CMD_OK;
}
