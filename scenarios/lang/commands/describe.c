/* describe.c - the commands that tell what a scenario is about. */
#include "scenarios/lang/commands/commands.h"
#include "sim/base/memory.h"

#include <string.h>

static bool parse_scenario(lang_parser *p, lang_args *out)
{
    (void)out;
    return lang_once(p, &p->title_at) && lang_parse_text(p, "the title", &p->s->title, NULL) &&
           lang_parse_done(p);
}

static bool parse_about(lang_parser *p, lang_args *out)
{
    (void)out;
    return lang_once(p, &p->about_at) && lang_parse_text(p, "the text", &p->s->about, NULL) &&
           lang_parse_done(p);
}

static bool parse_cite(lang_parser *p, lang_args *out)
{
    (void)out;
    scenario *s = p->s;
    const char *text;
    if (!lang_parse_text(p, "the source", &text, NULL) || !lang_parse_done(p))
        return false;
    SIM_APPEND(s->cites, s->cites_n, s->cites_capacity, text);
    return true;
}

/* ---- sections ---------------------------------------------------------------------- */

/* A `hide` above the first section covers all of them.  Such lines alone are no section. */
static void end_top(scenario *s)
{
    s->top_steps_n = s->steps_n;
    s->top_hides_logs = s->sections->hides_logs;
    s->top_hides_time = s->sections->hides_time;
    bool only_hides = s->steps_n && !s->sections->tests_n && !s->sections->uses_n;
    for (size_t i = 0; i < s->steps_n; i++)
        only_hides &= s->steps[i].what == lang_hide_commands;
    if (only_hides)
        s->sections_n = 0;
}

static bool parse_section(lang_parser *p, lang_args *out)
{
    (void)out;
    const bool prepare = !strcmp(p->command->name, "prepare");
    scenario *s = p->s;
    const char *title;
    if (!lang_parse_text(p, "the title", &title, NULL) || !lang_parse_done(p))
        return false;
    if (s->sections_n == SCENARIO_EXPANDED_MAX) {
        p->stopped = true;
        return lang_mistake(p, &p->tokens[0], "repeat less", "there are too many sections");
    }
    if (s->sections_n == 1 && !s->sections->title)
        end_top(s);
    SIM_APPEND(s->sections, s->sections_n, s->sections_capacity,
               (scenario_section){.title = title,
                                  .has_title = true,
                                  .prepare = prepare,
                                  .line = lang_trace_line(p),
                                  .figure = !strcmp(p->command->name, "figure"),
                                  .hides_logs = s->top_hides_logs,
                                  .hides_time = s->top_hides_time});
    return true;
}

/* ---- features ---------------------------------------------------------------------- */

static bool is_feature_form(const char *s)
{
    const char *dot = strchr(s, '.');
    if (!dot || dot == s)
        return false;
    for (; *s; s++) {
        bool letter = (*s >= 'a' && *s <= 'z') || (*s >= '0' && *s <= '9') || *s == '_';
        if (!letter && !(*s == '.' && s[1] && s[1] != '.'))
            return false;
    }
    return true;
}

static bool feature_is_known(lang_parser *p, const lang_token *t)
{
    const scenario_features *f = p->features;
    if (t->quoted || !is_feature_form(t->text))
        return lang_mistake(p, t,
                            "a feature is written primary.branch: leader_election.re_election",
                            "%s is no name of a feature", lang_q(p, t));
    if (!f || !f->known || f->known(f->self, t->text))
        return true;
    const char *hint = NULL;
    const char *mistake = f->mistake ? f->mistake(f->self, t->text, &hint) : NULL;
    if (mistake)
        return lang_mistake(p, t, hint, "the feature %s cannot be used: %s", lang_q(p, t),
                            mistake);
    const char *near = f->nearest ? f->nearest(f->self, t->text) : NULL;
    return lang_mistake(p, t,
                        near ? lang_format(p->arena, "did you mean '%s'?", near)
                             : "'wavetank features' lists them",
                        "there is no feature %s", lang_q(p, t));
}

/* Lists are short: each addition makes a new one in the arena. */
static const char *const *longer(sim_arena *a, const char *const *list, uint32_t n,
                                 const char *name)
{
    const char **now = sim_arena_take(a, (n + 1) * sizeof *now);
    if (n)
        memcpy(now, list, n * sizeof *now);
    now[n] = name;
    return now;
}

enum { FEATURES_MAX = 100 }; /* in one section */

static bool parse_features(lang_parser *p, lang_args *out)
{
    (void)out;
    const bool tests = !strcmp(p->command->name, "tests");
    scenario_section *s = lang_section_now(p);
    bool valid = true;
    if (!lang_peek(p))
        return lang_need(p, "a feature") != NULL;
    while (lang_peek(p)) {
        const lang_token *t = lang_take(p);
        if (!feature_is_known(p, t)) {
            valid = false;
        } else if (lang_is_in(s->uses, s->uses_n, t->text) ||
                   lang_is_in(s->tests, s->tests_n, t->text)) {
            valid = lang_mistake(p, t, "a feature that a section tests it uses as well",
                                 "this section names %s already", lang_q(p, t));
        } else if (s->uses_n + s->tests_n == FEATURES_MAX) {
            return lang_mistake(p, t, NULL, "a section names at most %d features",
                                FEATURES_MAX);
        } else if (tests) {
            s->tests = longer(p->arena, s->tests, s->tests_n++, t->text);
        } else {
            s->uses = longer(p->arena, s->uses, s->uses_n++, t->text);
        }
    }
    return valid;
}

/* ---- notes ------------------------------------------------------------------------- */

/* A note may come before the line that gives its client a request or a load. */
static bool is_client(const lang_parser *p, const lang_token *t)
{
    const scenario *s = p->s;
    if (!t || t->quoted || lang_is_nodes(p, t))
        return false;
    if (lang_is_word(t, "client") || lang_load_named(s, t->text))
        return true;
    for (const lang_lines *file = s->lines; file < s->lines + s->files_n; file++)
        for (const lang_line *x = file->at; x < file->at + file->n; x++)
            if (x->n > 2 && lang_is_word(&x->tokens[1], t->text) &&
                (lang_is_word(x->tokens, "request") ||
                 (lang_is_word(x->tokens, "load") && !lang_is_word(t, "read"))))
                return true;
    for (size_t i = s->steps_n; i-- > 0;) /* its name may have come from a variable */
        if (sim_equals(s->steps[i].args->client, t->text))
            return true;
    return false;
}

/* Each name in out->client follows a blank. */
static void take_clients(lang_parser *p, lang_args *out)
{
    while (is_client(p, lang_peek(p)))
        out->client =
            lang_format(p->arena, "%s %s", out->client ? out->client : "", lang_take(p)->text);
}

/* Diagrams have the whole note, but PlantUML cuts a page off, and Mermaid limits its text. */
static void warn_of_long_note(lang_parser *p, const lang_args *a)
{
    enum { CHARACTERS_MAX = 2000, LINES_MAX = 60 };
    size_t lines = 1;
    for (size_t i = 0; i < a->len; i++)
        lines += a->text[i] == '\n';
    const lang_token *t = &p->tokens[p->at - 1];
    if (!p->dry && (lines > LINES_MAX || sim_text_columns(a->text, a->len) > CHARACTERS_MAX))
        lang_warn_in_runs(
            p->diags, (lang_place){p->line, t->column, t->width, p->frame},
            lang_format(p->arena, "split it into notes of at most %d characters and %d lines",
                        CHARACTERS_MAX, LINES_MAX),
            "PlantUML and Mermaid may not show all of so long a note");
}

static bool parse_note(lang_parser *p, lang_args *out)
{
    /* In `note n1 is slow`, the quotes are missing, and no list of nodes is wrong. */
    if (lang_peek(p) && p->tokens[p->n - 1].quoted) {
        take_clients(p, out);
        if (!lang_peek(p)->quoted && !lang_parse_nodes(p, &out->nodes))
            return false;
        take_clients(p, out);
    }
    while (p->at + 1 < p->n && /* the mistake is in the text */
           (lang_node_of(p, lang_peek(p)) || lang_site_of(p, lang_peek(p)) ||
            is_client(p, lang_peek(p))))
        p->at++;
    if (!lang_parse_text(p, "the text", &out->text, &out->len))
        return false;
    warn_of_long_note(p, out);
    return lang_parse_done(p);
}

static bool run_note(lang_run *r, const lang_args *a)
{
    sim_text_clear(&r->targets);
    lang_put_set(r, r->nodes, &r->targets);
    if (a->client)
        sim_text_put(&r->targets, a->client + !r->nodes);
    sim_script_event(
        r->t, r->step->trace_line, SIM_EVENT_NOTE,
        &(sim_event_data){.text = {.text = a->text, .nodes = r->targets.len ? r->targets.at : NULL}});
    return true;
}

/* ---- the table --------------------------------------------------------------------- */

const scenario_command_info lang_describe_commands[] = {
    {.name = "scenario",
     .forms = "scenario \"title\"",
     .summary = "Names the scenario.",
     .text = "The title appears on the scenario's page, above its diagrams and in the summary "
             "of a run. Write it as a sentence that says what the scenario shows. The default "
             "is the file's base name.",
     .example = "scenario \"A lone node elects itself\"\n"
                "cluster 1\n"
                "timeout n1\n"
                "expect n1 leader term 1\n",
     .guesses = LANG_GUESSES({"title name test-case", "scenario {...\"A title\"}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_TITLE,
                              .phase = LANG_DESCRIBE,
                              .parse = parse_scenario}},
    {.name = "about",
     .forms = "about \"text\"\nabout \"\"\"\ntext\n\"\"\"",
     .summary = "Describes the scenario in a few sentences.",
     .text = "The text opens the scenario's page. Text between triple quotes may span lines "
             "and needs no escapes; its common indentation is removed.",
     .example = "about \"\"\"\n"
                "  The smallest cluster: its only node is a majority of one.\n"
                "\"\"\"\n"
                "cluster 1\n"
                "timeout n1\n"
                "expect leader n1\n",
     .guesses = LANG_GUESSES(
         {"description describe summary doc", "about {...\"What it shows\"}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_DESCRIPTION,
                              .phase = LANG_DESCRIBE,
                              .parse = parse_about}},
    {.name = "cite",
     .forms = "cite \"source\"",
     .summary = "Cites a source for the behavior that the scenario shows.",
     .text = "Use one line for each source. Sources appear on the page and in the trace.",
     .example = "cite \"Raft thesis 3.4\"\n"
                "cluster 3\n"
                "elect n1\n"
                "expect n1 leader\n",
     .guesses =
         LANG_GUESSES({"source reference citation", "cite {...\"Raft thesis 3.4\"}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_DESCRIPTION,
                              .phase = LANG_DESCRIBE,
                              .parse = parse_cite}},
    {.name = "prepare",
     .forms = "prepare \"title\"",
     .summary = "Starts a section that only prepares for what the scenario shows.",
     .text = "Like `section`, but marked as preparation, which pages and diagrams may "
             "abbreviate or omit. List the features that it relies on with `uses`.",
     .example = "cluster 3\n"
                "prepare \"A leader\"\n"
                "  uses leader_election.all_yes_votes\n"
                "  elect n1\n"
                "section \"A command\"\n"
                "  tests log_replication.normal_replication\n"
                "  propose n1 \"add 1\" as one\n"
                "  settle\n"
                "  expect one ok \"1\"\n",
     .guesses = LANG_GUESSES({"setup set-up given arrange", "prepare {...\"A leader\"}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_SECTION,
                              .phase = LANG_DESCRIBE,
                              .parse = parse_section}},
    {.name = "section",
     .forms = "section \"title\"",
     .summary = "Starts a section, which gets its own diagram and its own part of the page.",
     .text = "It extends to the next `section`, `figure` or `prepare`. Lines before the first "
             "section form one that has the scenario's title. The counts of `sent` and `event` "
             "restart in each section.",
     .example = "cluster 3\n"
                "section \"An election\"\n"
                "  elect n2\n"
                "section \"A heartbeat\"\n"
                "  heartbeat n2\n"
                "  settle\n"
                "  expect all commit 1\n",
     .guesses = LANG_GUESSES({"phase stage chapter part", "section {...\"A title\"}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_SECTION,
                              .classes = SCENARIO_STARTS_SECTION,
                              .phase = LANG_DESCRIBE,
                              .parse = parse_section}},
    {.name = "figure",
     .forms = "figure \"title\"",
     .summary = "Starts a section whose diagram explains one point to a reader.",
     .text = "Its diagram leaves out the scenario's commands, the passed expectations, and "
             "the numbers of events and lines. Each client of `request` has a lifeline, and "
             "the other requests share one called \"client\". PlantUML and Mermaid number "
             "the arrows. Prefer `propose`, because `request` first opens a session. See "
             "also `hide` and `note`.",
     .example = "cluster 3\n"
                "preset elected n1\n"
                "figure \"A write\"\n"
                "  propose n1 \"add 1\" as write\n"
                "  settle\n"
                "  expect write ok\n",
     .guesses = LANG_GUESSES({"diagram picture fig illustration sequence-diagram",
                              "figure {...\"A title\"}", NULL},
                             {"caption", "figure {...\"A title\"}",
                              "this begins a new figure, whose title is its caption"},
                             {"draw render plot", "figure \"A title\"",
                              "'wavetank render -h' lists the kinds of pictures"}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_SECTION,
                              .classes = SCENARIO_STARTS_SECTION,
                              .phase = LANG_DESCRIBE,
                              .parse = parse_section}},
    {.name = "uses",
     .forms = "uses FEATURE…",
     .summary = "Lists the features that this section relies on but does not test.",
     .text = "Feature names have the form `primary.branch`; `wavetank features` lists them. "
             "An unknown name is an error, and the closest name is suggested. A section lists "
             "a feature only once, either here or with `tests`.",
     .example = "cluster 3\n"
                "prepare \"A leader\"\n"
                "  uses leader_election.all_yes_votes\n"
                "  elect n1\n"
                "  expect leader n1\n",
     .guesses =
         LANG_GUESSES({"relies-on depends", "uses {...leader_election.all_yes_votes}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_DESCRIPTION,
                              .phase = LANG_DESCRIBE,
                              .parse = parse_features}},
    {.name = "tests",
     .forms = "tests FEATURE…",
     .summary = "Lists the features that this section tests.",
     .text = "`wavetank features --check` reports each feature that no scenario tests, and "
             "each scenario that names no feature.",
     .example = "cluster 3\n"
                "section \"A follower starts an election\"\n"
                "  tests leader_election.follower_promotion\n"
                "  timeout n1\n"
                "  expect n1 candidate\n",
     .guesses = LANG_GUESSES(
         {"feature features covers tag", "tests {...leader_election.all_yes_votes}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_DESCRIPTION,
                              .phase = LANG_DESCRIBE,
                              .parse = parse_features}},
    {.name = "note",
     .forms = "note [NODES] \"text\"\nnote CLIENT \"text\"",
     .summary = "Adds a note to the trace and the diagram.",
     .text = "It appears between the events of the lines before and after it. If it names "
             "nodes, it is drawn across their lifelines. It can also name a load, a client "
             "of `request`, or the `client` of a figure.",
     .example = "cluster 3\n"
                "note \"No node has voted yet.\"\n"
                "note n1 \"Its timer is the shortest.\"\n"
                "timeout n1\n"
                "expect n1 vote n1\n",
     .guesses = LANG_GUESSES({"comment say echo annotate // --", "note {...\"A remark\"}",
                              "a comment begins with #"},
                             {"note+over note+at note+on note+of highlight label callout",
                              "note {n1} {\"A remark\"}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_REMARK,
                              .parse = parse_note,
                              .run = run_note,
                              .own_event = true}},
    {.name = "include",
     .forms = "include \"file\"",
     .summary = "Imports the definitions of another file.",
     .text = "The path is relative to the folder of the including file. The file may contain "
             "only `define` blocks, further includes and comments. Including it twice has no "
             "further effect. Definitions may be used before the line that includes them. The "
             "trace stores the text of included files, so replay does not need them.",
     .example = "# include \"common.inc\"   would take the definition below from a file\n"
                "cluster 3\n"
                "define settle_and_count n\n"
                "  settle\n"
                "  expect queue $n\n"
                "end\n"
                "settle_and_count 0\n",
     .guesses = LANG_GUESSES({"import require-file", "include \"common.inc\"", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_DEFINITION, .phase = LANG_BLOCK}},
    {0},
};
