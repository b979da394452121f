/* completion.c - which words may stand at a place, derived from the forms in the tables. */
#include "scenarios/lang/arguments.h"
#include "scenarios/lang/outline.h"

#include <string.h>

void scenario_own_names(const scenario *s, scenario_name_fn *fn, void *self)
{
    for (uint32_t i = 0; i < s->config.nodes; i++)
        fn(self, "node", s->config.names[i]);
    for (uint32_t i = 0; i < s->lets_n; i++)
        fn(self, "node", s->lets[i].name);
    for (size_t i = 0; i < s->names_n; i++)
        fn(self, "request", s->names[i]);
    for (const lang_lines *file = s->lines; file < s->lines + s->files_n; file++)
        for (size_t i = 0; i < file->n; i++)
            if (lang_is_word(&file->at[i].tokens[0], "define") && file->at[i].n > 1)
                fn(self, "definition", file->at[i].tokens[1].text);
}

void scenario_keywords(const char *forms, scenario_name_fn *fn, void *self)
{
    sim_text word = {0};
    bool quoted = false;
    for (const char *at = forms; *at; at++) {
        const size_t len = strspn(at + 1, "abcdefghijklmnopqrstuvwxyz_");
        quoted ^= *at == '"';
        if (quoted || len < 2 || !strchr(" [|", *at))
            continue;
        sim_text_clear(&word);
        sim_text_add(&word, at + 1, len);
        fn(self, "keyword", word.at);
    }
    sim_text_free(&word);
}

/* Words after which only names of one kind may stand. */
static const char *only_kind(const scenario_word *words, uint32_t n)
{
    static const struct {
        const char *word, *kind;
        bool is_command; /* it counts only as the first word */
    } rows[] = {
        {"option", "option", true}, {"bug", "bug", true},       {"app", "app", true},
        {"engine", "engine", true}, {"retry", "request", true}, {"refused", "refusal", false},
        {"event", "event", false},  {"has", "request", false},
    };
    if (lang_has_word("tests uses", words[0].text))
        return "feature";
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (strcmp(words[n - 1].text, rows[i].word) == 0 && rows[i].is_command == (n == 1))
            return rows[i].kind;
    return NULL;
}

static bool mentions(const char *forms, const char *placeholder)
{
    return strstr(forms, placeholder) != NULL;
}

static void complete_arguments(const char *forms, scenario_name_fn *fn, void *self)
{
    const bool has_condition = mentions(forms, "CONDITION");
    scenario_keywords(forms, fn, self);
    if (has_condition || mentions(forms, "NODE") || mentions(forms, "A -> B") ||
        mentions(forms, "WORD")) {
        fn(self, "node", NULL);
        scenario_keywords(" all leader followers others", fn, self);
    }
    if (has_condition || mentions(forms, "TYPE"))
        fn(self, "message", NULL);
    if (mentions(forms, "OPTION"))
        fn(self, "option", NULL);
    if (!has_condition)
        return;
    fn(self, "request", NULL);
    fn(self, "condition", NULL);
    scenario_keywords(" and or not no", fn, self);
    const scenario_command_info *row;
    for (uint32_t i = 0; (row = scenario_row(scenario_conditions, i, NULL)); i++)
        scenario_keywords(row->forms, fn, self);
}

static bool is_in_comment(const scenario_line *line, uint32_t column)
{
    return line->comment < line->end &&
           column > sim_text_columns(line->start, (size_t)(line->comment - line->start)) + 1;
}

void scenario_complete(const scenario_outline *outline, uint32_t number, uint32_t column,
                       scenario_name_fn *fn, void *self)
{
    const scenario_line *line = scenario_line_at(outline, number);
    uint32_t n = 0; /* the words before the one that is being typed */
    if (line && (line->last_number != line->number || is_in_comment(line, column)))
        return;
    while (line && n < line->words_n && line->words[n].column + line->words[n].width < column)
        n++;
    if (line && n < line->words_n && line->words[n].quoted && line->words[n].column < column)
        return;
    if (!n) {
        fn(self, "command", NULL);
        fn(self, "definition", NULL);
        return;
    }
    const char *kind = only_kind(line->words, n), *first = line->words[0].text;
    const scenario_command_info *command = lang_command_named(first, strlen(first));
    if (kind)
        fn(self, kind, NULL);
    else if (strcmp(line->words[n - 1].text, "as") != 0) /* a new name follows that word */
        complete_arguments(command ? command->forms : "NODE", fn, self);
}
