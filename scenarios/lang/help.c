/* help.c - what the tables know, as text for a terminal, as the reference page, and as
 * words for completion. */
#include "scenarios/lang/lang.h"
#include "scenarios/lang/outline.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

/* ---- plain text -------------------------------------------------------------------- */

/* Backquotes are for Markdown; from here on they are quotes. */
static void make_plain(sim_text *out, size_t from)
{
    for (size_t i = from; i < out->len; i++)
        if (out->at[i] == '`')
            out->at[i] = '\'';
}

static void put_wrapped(sim_text *out, const char *text, size_t indent)
{
    const size_t from = out->len;
    sim_text_wrap(out, text, indent, 0);
    make_plain(out, from);
}

static void help_info(const scenario_command_info *c, bool condition, sim_text *out)
{
    const size_t from = out->len;
    sim_text_format(out, "%s - %s\n\n", c->name, c->summary);
    make_plain(out, from);
    sim_text_lines(out, c->forms, condition ? "    expect " : "    ");
    if (*c->text) {
        sim_text_char(out, '\n');
        put_wrapped(out, c->text, 0);
    }
    sim_text_put(out, "\nFor example:\n\n");
    sim_text_lines(out, c->example, "    ");
}

static const sim_option_info *option_named(const char *name)
{
    for (const sim_option_info *o = sim_option_table; o->name; o++)
        if (!strcmp(o->name, name))
            return o;
    return NULL;
}

static void help_option(const sim_option_info *o, sim_text *out)
{
    sim_text_format(out, "option %s - %s\n\n    option %s %s      (the default)\n", o->name,
                    o->help, o->name, o->standard);
}

static const lang_refusal *refusal_named(const char *name)
{
    for (const lang_refusal *r = lang_refusals; r->name; r++)
        if (!strcmp(r->name, name))
            return r;
    return NULL;
}

static const char refusal_summary[] = "a reason why a request did not succeed";

static void help_refusal(const lang_refusal *r, sim_text *out)
{
    sim_text_format(out, "%s - %s\n\n", r->name, refusal_summary);
    put_wrapped(out, r->meaning, 0);
    sim_text_format(out, "\n    expect NAME refused %s\n", r->name);
}

/* What all applications have in common. */
static const char app_manners[] =
    "Quote arguments that contain spaces: `propose n1 \"put k \\\"two words\\\"\"`. An "
    "invalid or rejected command changes nothing and returns `error: …`. That is an ordinary "
    "answer, so the request is `ok`.";

static void help_app(const sim_app *app, sim_text *out)
{
    sim_text_format(out, "app %s - %s\n\n", app->name, app->summary);
    for (const sim_app_command *c = app->commands; c->usage; c++) {
        sim_text_format(out, "    %s%s\n", c->usage, c->query ? "      (also with read)" : "");
        put_wrapped(out, c->answer, 8);
    }
    sim_text_char(out, '\n');
    put_wrapped(out, app->text, 0);
    sim_text_char(out, '\n');
    put_wrapped(out, app_manners, 0);
}

/* A word that stands in the forms of a condition (`redirect`), when it has no entry of its
 * own. */
static const scenario_command_info *condition_with(const char *word)
{
    const scenario_command_info *c = NULL;
    for (uint32_t i = 0; (c = scenario_row(scenario_conditions, i, NULL)); i++)
        if (lang_has_word(c->forms, word))
            break;
    return c;
}

static void list_conditions(sim_text *out)
{
    sim_text_put(out, "\nConditions (each name has its own help):\n");
    for (const scenario_group *g = scenario_conditions; g->title; g++) {
        sim_text_format(out, "\n%s\n", g->title);
        for (const scenario_command_info *c = g->rows; c->name; c++)
            sim_text_lines(out, c->forms, "    ");
    }
}

/* ---- behind the words that take a name, what there is: the reference has it as tables
 * -------- */

static void put_name(sim_text *out, const char *name, const char *text)
{
    enum { TEXT_COLUMN = 28 };
    const size_t from = out->len;
    sim_text_format(out, "    %s ", name);
    sim_text_pad(out, TEXT_COLUMN);
    const size_t at = sim_text_cells(out->at + from, out->len - from);
    sim_text_wrap(out, text, TEXT_COLUMN, at);
}

static void list_options(sim_text *out)
{
    sim_text_put(out, "\nOptions\n\n");
    for (const sim_option_info *o = sim_option_table; o->name; o++)
        put_name(out, o->name, o->help);
}

static void list_bugs(sim_text *out)
{
    const sim_engine *e = &sim_engine_native;
    sim_text_put(out, "\nBugs that can be planted\n\n");
    for (size_t i = 0; e->bug_names && e->bug_names[i]; i++)
        put_name(out, e->bug_names[i], e->bug_texts[i]);
}

static void list_messages(sim_text *out)
{
    const sim_engine *e = &sim_engine_native;
    sim_text fields = {0};
    sim_text_put(out, "\nMessages and their fields\n\n");
    for (uint32_t type = 0; type < e->type_count; type++) {
        sim_text_clear(&fields);
        for (uint32_t i = 0; sim_message_field(e, type, i); i++)
            sim_text_format(&fields, "%s%s", i ? " " : "", sim_message_field(e, type, i));
        put_name(out, e->types[type].name, fields.at);
    }
    sim_text_free(&fields);
}

static void list_events(sim_text *out)
{
    sim_text values = {0};
    sim_text_put(out, "\nEvents and their values\n\n");
    for (uint32_t i = 0; i < SIM_EVENT_COUNT; i++) {
        sim_text_set(&values, "");
        for (const sim_event_value *v = sim_event_values((sim_event_kind)i); v->name; v++)
            sim_text_format(&values, "%s%s", values.len ? " " : "", v->name);
        put_name(out, sim_event_kind_name((sim_event_kind)i), values.at);
    }
    sim_text_free(&values);
}

static void list_invariants(sim_text *out)
{
    sim_text_put(out, "\nInvariants\n\n");
    for (const sim_invariant_info *i = sim_invariants; i->name; i++)
        put_name(out, i->name, i->meaning);
}

static void list_names(const char *word, sim_text *out)
{
    static const struct {
        const char *word;
        void (*list)(sim_text *out);
    } lists[] = {
        {"expect", list_conditions}, {"option", list_options},       {"bug", list_bugs},
        {"message", list_messages},  {"sent", list_messages},        {"inject", list_messages},
        {"event", list_events},      {"violation", list_invariants},
    };
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++)
        if (!strcmp(word, lists[i].word))
            lists[i].list(out);
}

static const char *nearest_name(const char *name)
{
    const char *names[256];
    uint32_t n = 0;
    const scenario_command_info *c;
    for (uint32_t i = 0; n < 256 && (c = scenario_row(scenario_commands, i, NULL)); i++)
        names[n++] = c->name;
    for (uint32_t i = 0; n < 256 && (c = scenario_row(scenario_conditions, i, NULL)); i++)
        names[n++] = c->name;
    for (const sim_option_info *o = sim_option_table; o->name && n < 256; o++)
        names[n++] = o->name;
    for (const lang_refusal *r = lang_refusals; r->name && n < 256; r++)
        names[n++] = r->name;
    return sim_text_nearest(name, names, n);
}

static bool is_message(const char *name)
{
    const sim_engine *e = &sim_engine_native;
    uint32_t type = 0;
    while (type < e->type_count && strcmp(e->types[type].name, name) != 0)
        type++;
    return type < e->type_count || lang_message_called(name);
}

/* All that a word can mean, in the order of its help. */
typedef struct meanings {
    const scenario_command_info *command, *condition;
    const sim_option_info *option;
    const lang_refusal *refusal;
    const sim_app *app;
} meanings;

static meanings meanings_of(const char *name)
{
    const scenario_command_info *command = lang_command_named(name, strlen(name));
    const scenario_command_info *condition = lang_condition_named(name, strlen(name));
    const sim_option_info *option = option_named(name);
    const lang_refusal *refusal = refusal_named(name);
    if (!command && !condition && !option && !refusal)
        condition =
            is_message(name) ? lang_condition_named("message", 7) : condition_with(name);
    if (lang_has_word("and or not any", name) && !strchr(name, ' '))
        command = lang_command_named("expect", strlen("expect"));
    return (meanings){command, condition, option, refusal, sim_app_find(name)};
}

static bool has_meaning(const meanings *m)
{
    return m->command || m->condition || m->option || m->refusal || m->app;
}

/* The option, if the guess is for one. */
static const sim_option_info *option_of(const lang_guess_cursor *c)
{
    size_t len;
    const char *own = lang_starred_words(c->guess, &len);
    if (!own || c->row->ops->role != SCENARIO_ROLE_OPTION)
        return NULL;
    const sim_option_info *option = sim_option_table;
    while (option->name && !lang_is_same_word(own, len, option->name))
        option++;
    assert(option->name);
    return option;
}

/* `word` may be two, with a blank between them. */
static bool next_guess_for(const char *word, lang_guess_cursor *c)
{
    sim_text joined = sim_text_of("");
    for (; *word; word++)
        sim_text_char(&joined, *word == ' ' ? '-' : *word);
    while (lang_next_guess(c) && !lang_lists_word(c->guess->words, joined.at, NULL))
        continue;
    sim_text_free(&joined);
    return c->guess != NULL;
}

bool scenario_is_only_guess(const char *word)
{
    const meanings m = meanings_of(word);
    return !has_meaning(&m) && next_guess_for(word, &(lang_guess_cursor){0});
}

/* The help of all that people look for under this word, unless the word has a help of its own,
 * and then their lines. */
static bool help_guess(const char *word, bool has_own_help, sim_text *out)
{
    sim_text lines = {0};
    const scenario_command_info *last = NULL;
    for (lang_guess_cursor c = {0}; next_guess_for(word, &c); last = c.row) {
        if (has_own_help && strcmp(c.row->name, word) == 0)
            continue;
        sim_text_put(out, !has_own_help && lines.len ? "\n" : "");
        if (!has_own_help && option_of(&c))
            help_option(option_of(&c), out);
        else if (!has_own_help && c.row != last)
            help_info(c.row, c.is_condition, out);
        sim_text_put(&lines, "    ");
        lang_write_example(c.guess, &lines);
        sim_text_format(&lines, "%s%s\n", c.guess->note ? "    # " : "",
                        c.guess->note ? c.guess->note : "");
    }
    const bool found = lines.len > 0;
    if (found && has_own_help)
        sim_text_format(out, "\nYou may also be looking for:\n\n%s", lines.at);
    else if (found)
        sim_text_format(out, "\nFor '%s', write, for instance:\n\n%s", word,
                        lines.at);
    sim_text_free(&lines);
    return found;
}

void scenario_guesses(scenario_guess_fn *fn, void *self)
{
    sim_text word = {0}, line = {0}, starred = {0};
    for (lang_guess_cursor c = {0}; lang_next_guess(&c);) {
        size_t len;
        const char *own = lang_starred_words(c.guess, &len);
        const char *topic = option_of(&c) ? option_of(&c)->name : c.row->name;
        sim_text_clear(&line);
        sim_text_clear(&starred);
        lang_write_example(c.guess, &line);
        sim_text_add(&starred, own ? own : "", len);
        for (const char *at = c.guess->words; *at; at += *at == ' ') {
            sim_text_clear(&word);
            for (; *at && *at != ' '; at++)
                sim_text_char(&word, *at == '-' ? '_' : *at);
            if (isalpha((unsigned char)*word.at) && !strchr(word.at, '+'))
                fn(self, &(scenario_guess){word.at, topic, line.at, starred.at,
                                           !c.is_condition});
        }
    }
    sim_text_free(&word);
    sim_text_free(&line);
    sim_text_free(&starred);
}

const char *scenario_help_summary(const char *word, sim_text *out)
{
    assert(word && out);
    const meanings m = meanings_of(word);
    const scenario_command_info *row = m.command ? m.command : m.condition;
    if (row) {
        const size_t from = out->len;
        sim_text_put(out, row->summary);
        make_plain(out, from);
        return row->name;
    }
    if (m.option) {
        sim_text_put(out, m.option->help);
        return m.option->name;
    }
    if (m.refusal) {
        sim_text_put(out, refusal_summary);
        return m.refusal->name;
    }
    sim_text_put(out, m.app ? m.app->summary : "");
    return m.app ? m.app->name : NULL;
}

bool scenario_help(const char *name, sim_text *out)
{
    const meanings m = meanings_of(name);
    const scenario_command_info *command = m.command, *condition = m.condition;
    const sim_option_info *option = m.option;
    const lang_refusal *refusal = m.refusal;
    if (command)
        help_info(command, false, out);
    if (command)
        list_names(command->name, out);
    if (condition) {
        if (command)
            sim_text_char(out, '\n');
        help_info(condition, true, out);
        list_names(condition->name, out);
    }
    if (option) {
        if (command || condition)
            sim_text_char(out, '\n');
        help_option(option, out);
    }
    const sim_app *app = m.app;
    if (refusal)
        help_refusal(refusal, out);
    if (app && !command) {
        if (condition || option)
            sim_text_char(out, '\n');
        help_app(app, out);
    }
    const bool found = help_guess(name, has_meaning(&m), out) || has_meaning(&m);
    const char *near = found ? NULL : nearest_name(name);
    if (near)
        sim_text_put(out, near);
    return found;
}

static void list_mentions(const scenario_group *groups, const char *word, sim_text *out)
{
    const scenario_command_info *c;
    for (uint32_t i = 0; (c = scenario_row(groups, i, NULL)); i++)
        if (lang_mentions(c->summary, word))
            put_name(out, c->name, c->summary);
}

/* The command of a keyword such as `forcing`; NULL if none has it, or if several do. */
static const scenario_command_info *only_command_with(const char *words)
{
    const scenario_command_info *c, *found = NULL;
    for (uint32_t i = 0; (c = scenario_row(scenario_commands, i, NULL)); i++) {
        if (!lang_has_word(c->forms, words))
            continue;
        if (found)
            return NULL;
        found = c;
    }
    return found;
}

bool scenario_help_related(const char *word, sim_text *out)
{
    const scenario_command_info *owner = only_command_with(word);
    if (owner) {
        sim_text_format(out, "'%s' is part of the command '%s'.\n\n", word, owner->name);
        return scenario_help(owner->name, out);
    }
    sim_text list = {0};
    list_mentions(scenario_commands, word, &list);
    list_mentions(scenario_conditions, word, &list);
    for (const sim_option_info *o = sim_option_table; o->name; o++)
        if (lang_mentions(o->help, word))
            put_name(&list, o->name, o->help);
    const bool found = list.len > 0;
    make_plain(&list, 0);
    if (found)
        sim_text_format(out, "Nothing is called '%s'. These are about it:\n\n%s", word,
                        list.at);
    sim_text_free(&list);
    return found;
}

/* ---- the reference page ------------------------------------------------------------ */

static void reference_info(const scenario_command_info *c, const char *level, sim_text *out)
{
    sim_text_format(out, "%s `%s`\n\n%s\n\n", level, c->name, c->summary);
    sim_text_lines(out, c->forms, "    ");
    sim_text_char(out, '\n');
    if (*c->text)
        sim_text_format(out, "%s\n\n", c->text);
    sim_text_put(out, "```scenario\n");
    sim_text_put(out, c->example);
    sim_text_put(out, "```\n\n");
}

static void reference_groups(const scenario_group *groups, const char *level, const char *entry,
                             sim_text *out)
{
    for (const scenario_group *g = groups; g->title; g++) {
        if (g == groups || strcmp(g->title, g[-1].title) != 0)
            sim_text_format(out, "%s %s\n\n", level, g->title);
        for (const scenario_command_info *c = g->rows; c->name; c++)
            reference_info(c, entry, out);
    }
}

/* A cell of a table must not hold a bar. */
static void put_cell(sim_text *out, const char *s)
{
    for (; *s; s++) {
        if (*s == '|')
            sim_text_char(out, '\\');
        sim_text_char(out, *s);
    }
}

static void reference_options(sim_text *out)
{
    sim_text_put(out,
                 "## Options\n\n"
                 "Set them with `option NAME VALUE` before the first action. A duration has a "
                 "unit: `20ms`. A range is `1ms..5ms` or a single duration. A size is `100` "
                 "(bytes), `64KiB` or `1MiB`. A ratio is `5%` or `1/200`. A switch is `on` or "
                 "`off`. All other values are counts.\n\n"
                 "| option | default | meaning |\n"
                 "|---|---|---|\n");
    for (const sim_option_info *o = sim_option_table; o->name; o++) {
        sim_text_format(out, "| `%s` | `%s` | ", o->name, o->standard);
        put_cell(out, o->help);
        sim_text_put(out, " |\n");
    }
    sim_text_char(out, '\n');
}

static void reference_messages(sim_text *out)
{
    const sim_engine *e = &sim_engine_native;
    sim_text_put(out, "## Messages and their fields\n\n"
                      "Every message also has `term`. `last` and `conflict` are index@term, "
                      "`granted` and `ok` are yes or no. A heartbeat is an AppendEntries "
                      "without entries.\n\n| type | fields |\n|---|---|\n");
    for (uint32_t type = 0; type < e->type_count; type++) {
        sim_text_format(out, "| `%s` | ", e->types[type].name);
        for (uint32_t i = 0; sim_message_field(e, type, i); i++)
            sim_text_format(out, "%s`%s`", i ? ", " : "", sim_message_field(e, type, i));
        sim_text_put(out, " |\n");
    }
    sim_text_char(out, '\n');
}

static void reference_events(sim_text *out)
{
    sim_text_put(out, "## Events and their values\n\n"
                      "The `event` condition can match these values. Message events (send, "
                      "deliver, drop, duplicate, hold) also have the fields of their "
                      "message.\n\n"
                      "| kind | values | meaning |\n"
                      "|---|---|---|\n");
    for (uint32_t i = 0; i < SIM_EVENT_COUNT; i++) {
        sim_text_format(out, "| `%s` | ", sim_event_kind_name((sim_event_kind)i));
        for (const sim_event_value *v = sim_event_values((sim_event_kind)i); v->name; v++)
            sim_text_format(out, "%s`%s`", v > sim_event_values((sim_event_kind)i) ? ", " : "",
                            v->name);
        sim_text_format(out, " | %s |\n", sim_event_table[i].meaning);
    }
    sim_text_char(out, '\n');
}

static void reference_invariants(sim_text *out)
{
    sim_text_put(out, "## Invariants\n\n"
                      "They are checked after every event. The `violation` condition takes "
                      "these names.\n\n"
                      "| name | source | statement |\n"
                      "|---|---|---|\n");
    for (const sim_invariant_info *i = sim_invariants; i->name; i++)
        sim_text_format(out, "| `%s` | %s | %s |\n", i->name, i->cite, i->meaning);
    sim_text_char(out, '\n');
}

static void reference_bugs(sim_text *out)
{
    const char *const *names = sim_engine_native.bug_names;
    if (!names || !*names)
        return;
    sim_text_put(out, "## Bugs that can be planted\n\n"
                      "[Planted bugs](../teaching/planted_bugs.md) explains how to use them, "
                      "and [the thesis, section by section](thesis.md) which rule each one "
                      "breaks.\n\n"
                      "| name | what it does | what catches it |\n"
                      "|---|---|---|\n");
    for (size_t i = 0; names[i]; i++)
        sim_text_format(out, "| `%s` | %s | %s |\n", names[i], sim_engine_native.bug_texts[i],
                        sim_engine_native.bug_catchers[i]);
    sim_text_char(out, '\n');
}

static void reference_refusals(sim_text *out)
{
    sim_text_put(out, "## Refusals\n\n"
                      "The reasons why a request can fail. `NAME refused WHY` and the trace's "
                      "`response` events use these names.\n\n"
                      "| name | when |\n"
                      "|---|---|\n");
    for (const lang_refusal *r = lang_refusals; r->name; r++) {
        sim_text_format(out, "| `%s` | ", r->name);
        put_cell(out, r->meaning);
        sim_text_put(out, " |\n");
    }
    sim_text_char(out, '\n');
}

static void reference_apps(sim_text *out)
{
    sim_text_format(out,
                    "## Applications\n\n"
                    "%s Commands marked in the last column also work with `read`.\n\n",
                    app_manners);
    for (const char *const *name = sim_app_names; *name; name++) {
        const sim_app *app = sim_app_find(*name);
        sim_text_format(out, "### `%s`\n\n%s\n\n| command | answer | `read` |\n|---|---|---|\n",
                        *name, app->summary);
        for (const sim_app_command *c = app->commands; c->usage; c++) {
            sim_text_format(out, "| `%s` | ", c->usage);
            put_cell(out, c->answer);
            sim_text_put(out, c->query ? " | yes |\n" : " | |\n");
        }
        sim_text_format(out, "\n%s\n\n", app->text);
    }
}

static const char opening[] =
    "# The scenario language\n\n"
    "*This page is generated from the table of commands: `wavetank help --reference`. Every "
    "example on it is run by a test.*\n\n"
    "A scenario is a text file, `NAME.scenario`, that sets up a cluster, drives it step by "
    "step and states expectations. This one cuts a leader off, and checks that it cannot "
    "commit a write:\n\n"
    "```scenario\n"
    "cluster 3\n"
    "elect n1\n"
    "partition n1 | n2 n3\n"
    "propose n1 \"add 5\" as write\n"
    "settle\n"
    "expect write pending\n"
    "```\n\n"
    "Each line has one command, with spaces between its words. "
    "Text goes in \"double quotes\" (with `\\\"`, `\\\\`, `\\n`, `\\$`), longer text between "
    "`\"\"\"`. `#` starts a comment. Indentation is ignored. The symbols `->`, `<->` and `|` "
    "need no spaces around them. Durations are `150us`, `20ms`, `2s`, `5min`, `1h`; ranges "
    "`150ms..300ms`; ratios `5%` or `1/200`. `[ ]` is optional, `…` repeats.\n\n"
    "By default, virtual **time stands still**: `deliver` delivers one "
    "message, `settle` delivers all deliverable messages, timers fire only through `timeout` "
    "and `heartbeat`, and a write is durable at once unless the disk is held. `advance`, "
    "`await` and `never` let **time run**: messages and writes take their latency, and "
    "timers fire when due. A scenario can mix both. With a `disk_latency` above the default, the "
    "writes of requests stay pending up to the next other command, and take their time if that "
    "lets time run.\n\n"
    "**Nodes** are given by name or by a selector: `all`; `leader` (the leader with the "
    "highest term); `followers`; `others` (the nodes that the line "
    "does not name). Several nodes act in the order of the `cluster` line. `crash all`, "
    "`restart all`, `pause all` and `resume all` skip nodes that are already in the resulting "
    "state.\n\n"
    "**Messages** are selected by link, type or number. `#7` after `deliver`, `drop`, "
    "`duplicate`, `delay`, `corrupt`, `hold` and `release` is the seventh message sent; "
    "everywhere else `#` starts a comment. An omitted filter matches everything. If several "
    "messages match, the oldest is used.\n\n"
    "`cluster` is required; everything else has a default. Set-up commands come before the "
    "first action. All mistakes in a file are reported before anything runs.\n\n"
    "**A line does what it says, or the run fails**, as it does at the first invariant "
    "violation. Each seed and each combination is judged alone.\n\n"
    "- **A request must be accepted.** If n2 is a follower, `propose n2 \"add 5\" as w` fails, "
    "unless a later line expects that, as `expect w refused` does. `never w ok` expects it only "
    "if n2 had led before. In a loop, this holds for every round.\n"
    "- **A fault or a repair must act.** `hold n1 -> n2` fails if it never holds a message. One "
    "round of a loop is enough, and so is one of the nodes that the line names. But `restart` "
    "must start each node that it names, and a `drift` other than 0% must act on each. `all` and "
    "a site name none.\n"
    "- **Some lines pass without having an effect:** cuts, losses, `pause`, `skew` and a plain "
    "`heal`. So "
    "`isolate n3` passes even if nobody sends to n3. Likewise, `link n1 -> n2 latency 50ms` "
    "passes even if n1 sends nothing to n2, but it fails if no time runs while it is set.\n\n"
    "Nothing of this is demanded under `tolerant`, or of a finding, which must pass after its "
    "fix. `--every-order` demands it only in the script's own order. The scenario in a trace is "
    "judged by this rule only if it has failed by it.\n\n";

void scenario_reference(sim_text *out)
{
    sim_text_put(out, opening);
    reference_groups(scenario_commands, "##", "###", out);
    sim_text_put(out, "## Conditions\n\n"
                      "Conditions follow `expect`, `await`, `never` and `settle until`.\n\n");
    reference_groups(scenario_conditions, "###", "####", out);
    reference_options(out);
    reference_messages(out);
    reference_events(out);
    reference_refusals(out);
    reference_apps(out);
    reference_invariants(out);
    reference_bugs(out);
}

/* ---- completion -------------------------------------------------------------------- */

void scenario_names(scenario_name_fn *fn, void *self)
{
    const scenario_command_info *c;
    for (uint32_t i = 0; (c = scenario_row(scenario_commands, i, NULL)); i++)
        fn(self, "command", c->name);
    for (uint32_t i = 0; (c = scenario_row(scenario_conditions, i, NULL)); i++)
        fn(self, "condition", c->name);
    for (const sim_option_info *o = sim_option_table; o->name; o++)
        fn(self, "option", o->name);
    for (uint32_t type = 0; type < sim_engine_native.type_count; type++)
        fn(self, "message", sim_engine_native.types[type].name);
    for (const char *const *name = sim_app_names; *name; name++)
        fn(self, "app", *name);
    for (const char *const *name = sim_engine_names; *name; name++)
        fn(self, "engine", *name);
    for (const char *const *name = sim_engine_native.bug_names; name && *name; name++)
        fn(self, "bug", *name);
    for (const lang_refusal *r = lang_refusals; r->name; r++)
        fn(self, "refusal", r->name);
    for (uint32_t i = 0; i < SIM_EVENT_COUNT; i++)
        fn(self, "event", sim_event_kind_name((sim_event_kind)i));
}
