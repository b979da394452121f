/* cmd_help.c - `wavetank help`: everything that the tables know, for people, for bash and
 * for man. */
#include "scenarios/lang/outline.h"
#include "scenarios/lang/scenario.h"
#include "sim/base/memory.h"
#include "sim/library_fields.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/editors/highlighting.h"
#include "tools/wavetank/help/glossary/glossary.h"
#include "tools/wavetank/load/waivers.h"
#include "traces/text/notation.h"
#include "traces/trace.h"
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum { REFERENCE, COMPLETION, MAN, COMMANDS, VIM, TEXTMATE };

static const cmd_option options[] = {
    [REFERENCE] = {"reference", 0, NULL, "the reference of the language, in Markdown"},
    [COMPLETION] = {"completion", 0, NULL, "completion for bash"},
    [MAN] = {"man", 0, NULL, "the manual page: wavetank help --man | man -l -"},
    [COMMANDS] = {"commands", 0, NULL, "the reference of the subcommands, in Markdown"},
    [VIM] = {"vim", 0, NULL, "the syntax of scenarios for Vim (see docs/writing/editors.md)"},
    [TEXTMATE] = {"textmate", 0, NULL, "the same as a TextMate grammar, for VS Code"},
    {0},
};

static const char exit_codes[] =
    "0   all passed\n"
    "1   an expectation failed, an invariant was violated, or a run differs\n"
    "2   usage, a mistake in a scenario or trace, or a file that would be lost\n"
    "3   no progress: a limit was reached\n"
    "4   the system failed (a full disk, an unreadable file, no memory), or wavetank did\n"
    "130 interrupted\n";

static const char purpose[] =
    "Simulates a Raft cluster from a short text, explains failures, and draws runs.\n\n"
    "To begin:\n";

static const char first_steps[] =
    "  wavetank new first                           writes first.scenario\n"
    "  wavetank render first.scenario -o first.svg  draws it\n"
    "  wavetank run first.scenario                  checks its expectations\n"
    "  wavetank replay --step first.scenario        steps through it\n";

static void add_summary(const char *title, const cmd *c, sim_text *out)
{
    if (title)
        sim_text_format(out, "\n%s:\n", title);
    sim_text_format(out, "  %-12s %s\n", c->name, c->summary);
}

static void add_overview(const cmd *const *all, sim_text *out)
{
    sim_text_format(out, "Usage: wavetank SUBCOMMAND [OPTIONS] …\n\n%s%s", purpose, first_steps);
    cmd_list_subcommands(all, out, add_summary);
    sim_text_put(out,
                 "\n  wavetank SUBCOMMAND --help   its options\n"
                 "  wavetank help WORD           a word of the scenario language\n"
                 "  wavetank help TERM           a term in the output, such as remark or guilty step\n"
                 "  wavetank help glossary       all of these terms\n"
                 "  wavetank help notation       the signs in reports, such as E66 and 3@2\n"
                 "\nExit codes:\n");
    sim_text_lines(out, exit_codes, "  ");
}

static void add_short_summary(const char *title, const cmd *c, sim_text *out)
{
    if (title)
        sim_text_format(out, "%s:\n", title);
    add_summary(NULL, c, out);
}

void cmd_short_overview(const cmd *const *all, FILE *to)
{
    sim_text out = {0};
    cmd_list_subcommands(all, &out, add_short_summary);
    fprintf(to,
            "Usage: wavetank SUBCOMMAND [OPTIONS] …\n\n%s%s\n%s\n"
            "The options of a subcommand: wavetank SUBCOMMAND -h\n"
            "More help, and the exit codes: wavetank --help\n",
            purpose, first_steps, out.at);
    sim_text_free(&out);
}

/* ---- words of the language ----------------------------------------------------------- */

typedef struct words {
    const char **at;
    size_t n, capacity;
} words;

static void add_helped(void *self, const char *kind, const char *name)
{
    if (strcmp(kind, "command") == 0 || strcmp(kind, "condition") == 0 ||
        strcmp(kind, "option") == 0 || strcmp(kind, "refusal") == 0 || strcmp(kind, "app") == 0)
        SIM_LIST_ADD((words *)self, name);
}

/* Every word that `wavetank help` explains. */
static words all_words(const cmd *const *all)
{
    words w = {0};
    for (const cmd *const *c = all; *c; c++)
        SIM_LIST_ADD(&w, (*c)->name);
    scenario_names(add_helped, &w);
    for (const char *const *bug = sim_engine_native.bug_names; *bug; bug++)
        SIM_LIST_ADD(&w, *bug);
    for (uint32_t bit = 0; check_waived_rule(bit) != RULE_COUNT; bit++)
        SIM_LIST_ADD(&w, check_rules[check_waived_rule(bit)].id);
    for (const glossary_term *term = glossary_terms; term->name; term++)
        SIM_LIST_ADD(&w, term->word);
    SIM_LIST_ADD(&w, "glossary");
    SIM_LIST_ADD(&w, "language");
    SIM_LIST_ADD(&w, "notation");
    return w;
}

static void add_list(const scenario_group *groups, const char *title, sim_text *out)
{
    const char *group = NULL;
    const scenario_command_info *row;
    for (uint32_t i = 0; (row = scenario_row(groups, i, &group)); i++) {
        if (!title || strcmp(title, group) != 0) {
            title = group;
            sim_text_format(out, "\n%s\n", title);
        }
        sim_text_format(out, "  %-14s ", row->name);
        for (const char *c = row->summary; *c; c++)
            sim_text_char(out, *c == '`' ? '\'' : *c); /* as `help WORD` has it */
        sim_text_char(out, '\n');
    }
}

static void add_language(sim_text *out)
{
    sim_text_put(out, "The words of a scenario; wavetank help WORD explains each.\n");
    add_list(scenario_commands, NULL, out);
    sim_text_put(out, "\nConditions, after expect, await and settle until\n");
    add_list(scenario_conditions, scenario_conditions[0].title, out);
    sim_text_put(out, "\nOptions, with their defaults\n");
    for (const sim_option_info *o = sim_option_table; o->name; o++)
        sim_text_format(out, "  %-18s %s\n", o->name, o->standard);
    sim_text_put(out, "\nApplications\n");
    for (const char *const *name = sim_app_names; *name; name++)
        sim_text_format(out, "  %-14s %s\n", *name, sim_app_find(*name)->summary);
    sim_text_put(out, "\nInvariants, checked after every event\n");
    for (const sim_invariant_info *i = sim_invariants; i->name; i++)
        sim_text_format(out, "  %s: %s (%s)\n", i->name, i->meaning, i->cite);
    sim_text_put(out, "\nRules that can be waived, by the option waive or by --waive ID\n");
    for (uint32_t bit = 0; check_waived_rule(bit) != RULE_COUNT; bit++) {
        const check_rule_info *rule = &check_rules[check_waived_rule(bit)];
        sim_text_format(out, "  %-28s %s\n", rule->id, check_promises[rule->promise].opposite);
    }
    sim_text_put(out, "\nBugs that can be planted, by a line of a scenario or by --bug NAME\n");
    const sim_engine *e = &sim_engine_native;
    for (size_t i = 0; e->bug_names[i]; i++)
        sim_text_format(out, "  %-26s %s\n", e->bug_names[i], e->bug_texts[i]);
}

/* A bug, which `bug NAME` and `--bug NAME` plant. */
static bool help_bug(const char *word, sim_text *out)
{
    const sim_engine *e = &sim_engine_native;
    for (size_t i = 0; e->bug_names[i]; i++) {
        if (strcmp(word, e->bug_names[i]) != 0)
            continue;
        sim_text_format(out,
                        "bug %s - %s\n\nWhat catches it: %s\n\n"
                        "    bug %s                               in a scenario\n"
                        "    wavetank run --bug %s scenarios      from the command line\n",
                        word, e->bug_texts[i], e->bug_catchers[i], word, word);
        return true;
    }
    return false;
}

/* An invariant, with _ for blanks and in small letters if that is easier to type. */
static bool help_invariant(const char *word, sim_text *out)
{
    for (const sim_invariant_info *i = sim_invariants; i->name; i++) {
        size_t n = 0;
        while (word[n] &&
               (tolower((unsigned char)word[n]) == tolower((unsigned char)i->name[n]) ||
                (word[n] == '_' && i->name[n] == ' ')))
            n++;
        if (word[n] || i->name[n])
            continue;
        sim_text_format(out, "%s - an invariant, checked after every event (%s)\n\n", i->name,
                        i->cite);
        sim_text_wrap(out, i->meaning, 0, 0);
        return true;
    }
    return false;
}

/* A term of the glossary, and then what the same word means in a scenario. */
static bool help_term(const char *word, sim_text *out)
{
    if (!glossary_explain(word, out))
        return false;
    sim_text of_language = {0};
    if (scenario_help(word, &of_language))
        sim_text_format(out, "\nIn the scenario language%s:\n\n%s",
                        scenario_is_only_guess(word) ? ", you may be looking for this" : "",
                        of_language.at);
    sim_text_free(&of_language);
    return true;
}

/* A field of a bundled library's configuration, which may also be the name of a message. */
static bool help_field(const char *word, sim_text *out)
{
    sim_text text = {0};
    if (!sim_explain_field(&sim_engine_native, word, &text))
        return false;
    sim_text_wrap(out, text.at, 0, 0);
    sim_text_put(out, "\nTo turn modes on, write: option modes \"NAME …\"\n"
                      "All fields are listed in docs/library/settings.md.\n");
    for (uint32_t type = 0; type < sim_engine_native.type_count; type++) {
        if (strcmp(word, sim_engine_native.types[type].name) == 0) {
            sim_text_char(out, '\n');
            scenario_help(word, out);
        }
    }
    sim_text_free(&text);
    return true;
}

static int help_word(const cmd *const *all, const char *word, sim_text *out)
{
    const cmd *c = cmd_find(all, word);
    if (c)
        cmd_usage(c, stdout);
    if (strcmp(word, "language") == 0) {
        add_language(out);
        return CMD_OK;
    }
    if (strcmp(word, "notation") == 0) {
        trace_notation_legend(out);
        return CMD_OK;
    }
    if (strcmp(word, "glossary") == 0) {
        glossary_list(out);
        return CMD_OK;
    }
    if (help_field(word, out) || (!c && help_term(word, out)))
        return CMD_OK;
    bool found = !(c && scenario_is_only_guess(word)) && scenario_help(word, out);
    if (c && found) /* a word of both worlds: one after the other */
        putchar('\n');
    if (c || found) {
        if (!found)
            sim_text_clear(out);
        return CMD_OK;
    }
    sim_text_clear(out);
    if (help_bug(word, out) || help_invariant(word, out) || waivers_explain(word, out) ||
        scenario_help_related(word, out))
        return CMD_OK;
    words w = all_words(all);
    const char *near = sim_text_nearest(word, w.at, w.n);
    free(w.at);
    return cmd_mistake(cmd_hint_near(near, "see: wavetank help language, wavetank help glossary, "
                                           "and wavetank help notation for signs such as E66"),
                       "help: nothing is called '%s'", word);
}

/* ---- for other programs ---------------------------------------------------------------- */

static void add_bug(void *self, const char *kind, const char *name)
{
    if (strcmp(kind, "bug") == 0)
        sim_text_format(self, " %s", name);
}

static void add_completion(const cmd *const *all, sim_text *out)
{
    words w = all_words(all);
    sim_text_put(out, "# bash completion for wavetank; made by: wavetank help --completion\n"
                      "_wavetank()\n{\n"
                      "    local word=${COMP_WORDS[COMP_CWORD]} options= words=\n"
                      "    if [ \"$COMP_CWORD\" -eq 1 ]; then\n        words=\"");
    for (const cmd *const *c = all; *c; c++)
        sim_text_format(out, "%s ", (*c)->name);
    sim_text_put(out, "--help --version\"\n        COMPREPLY=($(compgen -W \"$words\" -- "
                      "\"$word\"))\n        return\n    fi\n"
                      "    case ${COMP_WORDS[1]} in\n");
    for (const cmd *const *c = all; *c; c++) {
        sim_text_format(out, "    %s) options=\"", (*c)->name);
        for (const cmd_option *o = (*c)->options; o->name; o = cmd_option_next(o))
            sim_text_format(out, "--%s ", o->name);
        sim_text_put(out, "--help\" ;;\n");
    }
    sim_text_put(
        out, "    esac\n    [ \"${COMP_WORDS[COMP_CWORD-1]}\" = --bug ] && options= words=\"");
    scenario_names(add_bug, out);
    sim_text_put(out, "\"\n    [ \"${COMP_WORDS[COMP_CWORD-1]}\" = --waive ] && options= words=\"");
    for (uint32_t bit = 0; check_waived_rule(bit) != RULE_COUNT; bit++)
        sim_text_format(out, " %s", check_rules[check_waived_rule(bit)].id);
    sim_text_put(out, "\"\n    [ \"${COMP_WORDS[1]}\" = help ] && words=\"");
    for (size_t i = 0; i < w.n; i++)
        sim_text_format(out, "%s%s", i > 0 ? " " : "", w.at[i]);
    sim_text_put(out, "\"\n    COMPREPLY=($(compgen -W \"$options $words\" -- \"$word\"))\n"
                      "    [ -n \"$words\" ] || COMPREPLY+=($(compgen -f -- \"$word\"))\n"
                      "}\ncomplete -o filenames -F _wavetank wavetank\n");
    free(w.at);
}

/* Without -k, groff reads Latin-1.  Returns the last byte of this character in UTF-8. */
static const char *add_roff_code_point(const char *text, sim_text *out)
{
    uint32_t code;
    const size_t bytes = sim_text_character(text, strnlen(text, 4), &code);
    sim_text_format(out, "\\[u%04X]", (unsigned)code);
    return text + bytes - 1;
}

/* Text for man: a backslash and a leading dot or quote mean something there. */
static void add_roff(const char *text, sim_text *out)
{
    for (bool at_start = true; *text; text++) {
        if (at_start && (*text == '.' || *text == '\''))
            sim_text_put(out, "\\&");
        at_start = *text == '\n';
        if (*text == '\\')
            sim_text_put(out, "\\e");
        else if (*text == '-')
            sim_text_put(out, "\\-");
        else if (text[0] == '\n' && text[1] == '\n')
            sim_text_put(out, "\n.PP");
        else if (*text & 0x80)
            text = add_roff_code_point(text, out);
        else
            sim_text_char(out, *text);
    }
}

static void add_roff_option(const char *title, const cmd_option *o, sim_text *out)
{
    if (title)
        sim_text_format(out, ".PP\n%s:\n", title);
    sim_text form = {0};
    cmd_option_form(o, &form);
    sim_text_put(out, ".TP\n.B ");
    add_roff(form.at, out);
    sim_text_char(out, '\n');
    add_roff(o->help, out);
    sim_text_char(out, '\n');
    sim_text_free(&form);
}

static void add_roff_subcommand(const char *title, const cmd *c, sim_text *out)
{
    (void)title;
    sim_text_format(out, ".SS \"%s ", c->name);
    add_roff(c->usage, out);
    sim_text_put(out, "\"\n");
    sim_text what = cmd_purpose(c);
    add_roff(what.at, out);
    sim_text_free(&what);
    sim_text_char(out, '\n');
    cmd_list_options(c, out, add_roff_option);
    if (c->examples) {
        sim_text lines = {0};
        cmd_examples(c->examples, "", "\n    ", "\n", &lines);
        sim_text_put(out, ".PP\nExamples:\n.PP\n.nf\n");
        add_roff(lines.at, out);
        sim_text_put(out, ".fi\n");
        sim_text_free(&lines);
    }
    if (cmd_details(c)) {
        sim_text_put(out, ".PP\n");
        add_roff(cmd_details(c), out);
        sim_text_char(out, '\n');
    }
}

static void add_roff_summary(const char *title, const cmd *c, sim_text *out)
{
    if (title)
        sim_text_format(out, ".PP\n%s:\n", title);
    sim_text_format(out, ".TP 13\n.B %s\n", c->name);
    add_roff(c->summary, out);
    sim_text_char(out, '\n');
}

static void add_man(const cmd *const *all, sim_text *out)
{
    static const char date[] = "2027-01-04"; /* of this version; a build must not depend on a clock */
    sim_text_format(out,
                    ".TH WAVETANK 1 \"%s\" \"wavetank %s\" \"User Commands\"\n"
                    ".nh\n.ad l\n.SH NAME\n" /* a hyphenated path could not be copied */
                    "wavetank \\- a deterministic simulator for Raft\n.SH SYNOPSIS\n"
                    ".B wavetank\nSUBCOMMAND [OPTIONS] \\[u2026]\n.SH DESCRIPTION\n",
                    date, TRACE_PROGRAM_VERSION);
    add_roff(purpose, out);
    sim_text_put(out, ".PP\n.nf\n");
    add_roff(first_steps, out);
    sim_text_put(out, ".fi\n");
    cmd_list_subcommands(all, out, add_roff_summary);
    sim_text_put(out, ".SH SUBCOMMANDS\n");
    cmd_list_subcommands(all, out, add_roff_subcommand);
    sim_text_put(out, ".SH EXIT STATUS\n.nf\n");
    add_roff(exit_codes, out);
    sim_text_put(out, ".fi\n.SH ENVIRONMENT\n.TP\n.B WAVETANK_FEATURES\n"
                      "the folder of features\n.TP\n.B WAVETANK_INPUT_LOG\n"
                      "an existing file, which gets the path of each scenario, included file "
                      "and feature that is read, followed by a NUL\n"
                      ".TP\n.B WAVETANK_ENGINE_LIBRARY\nthe engine's program as a shared "
                      "library, which is called in its place where that is possible\n"
                      ".TP\n.B NO_COLOR\nno colour when set\n"
                      ".SH SEE ALSO\n.B wavetank help language\n"
                      "lists the words of a scenario.\n"
                      "The manual begins at docs/README.md, which is installed in "
                      "share/doc/wavetank below the program's prefix.\n");
}

static void add_markdown_option(const char *title, const cmd_option *o, sim_text *out)
{
    if (title)
        sim_text_format(out, "\n| %s | |\n|---|---|\n", title);
    sim_text_put(out, "| `");
    cmd_option_form(o, out);
    sim_text_format(out, "` | %s |\n", o->help);
}

static void add_markdown_subcommand(const char *title, const cmd *c, sim_text *out)
{
    (void)title;
    sim_text what = cmd_purpose(c);
    sim_text_format(out, "\n## wavetank %s\n\n    wavetank %s %s\n\n%s\n", c->name, c->name,
                    c->usage, what.at);
    sim_text_free(&what);
    cmd_list_options(c, out, add_markdown_option);
    if (c->examples) {
        sim_text_char(out, '\n');
        cmd_examples(c->examples, "- `", "`: ", "\n", out);
    }
    if (cmd_details(c))
        sim_text_format(out, "\n%s\n", cmd_details(c));
}

static void add_commands_reference(const cmd *const *all, sim_text *out)
{
    sim_text_put(out, "# The program\n\nMade by `wavetank help --commands` from the table of "
                      "subcommands.\n");
    cmd_list_subcommands(all, out, add_markdown_subcommand);
    sim_text_put(out, "\n## Exit codes\n\n");
    sim_text_lines(out, exit_codes, "    ");
}

static int action(const cmd_args *args)
{
    sim_text out = {0}, word = {0}; /* word: "Election Safety" may come as two */
    for (int i = 0; i < args->rest_n; i++)
        sim_text_format(&word, "%s%s", i ? " " : "", args->rest[i]);
    int code = CMD_OK;
    if (args->value[REFERENCE])
        scenario_reference(&out);
    else if (args->value[COMPLETION])
        add_completion(args->all, &out);
    else if (args->value[MAN])
        add_man(args->all, &out);
    else if (args->value[COMMANDS])
        add_commands_reference(args->all, &out);
    else if (args->value[VIM])
        highlighting_vim(&out);
    else if (args->value[TEXTMATE])
        highlighting_textmate(&out);
    else if (args->rest_n == 0)
        add_overview(args->all, &out);
    else
        code = help_word(args->all, word.at, &out);
    if (out.at)
        fputs(out.at, stdout);
    sim_text_free(&out);
    sim_text_free(&word);
    return code;
}

const cmd cmd_help = {
    .name = "help",
    .summary = "explain a subcommand, a word of the scenario language, or a term",
    .usage = "[OPTIONS] [WORD]",
    .text =
        "WORD is a subcommand, a command or condition of the scenario language, a scenario "
        "option, a refusal, an application, a planted bug, an invariant, a rule that can be "
        "waived, or 'language' for a "
        "list of all of these. It can also be a term that Wavetank prints, and 'glossary' lists "
        "those. 'notation' explains the signs in reports. A field of hashicorp/raft or etcd raft "
        "leads to its option or mode. Words such as "
        "'wipe' or 'sleep' lead to what the language has for them.",
    .examples = "wavetank help run\ta subcommand\n"
                "wavetank help partition\ta command of the language\n"
                "wavetank help guilty step\ta term\n"
                "wavetank help wipe\thow to say that in the language\n"
                "wavetank help language\tall words\n"
                "source <(wavetank help --completion)\tcompletion for bash\n",
    .options = options,
    .main_options = "completion man vim",
    .action = action,
};
