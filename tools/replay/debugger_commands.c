/* debugger_commands.c - one function and one table row per command. */
#include "tools/replay/debugger_commands.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "tools/cmd.h"
#include "tools/io/write_scenario.h"
#include "tools/load.h"
#include "tools/replay/cause_tree.h"
#include "tools/replay/debugger_lines.h"
#include "tools/replay/debugger_values.h"
#include "tools/replay/log_view.h"
#include "tools/replay/probe.h"
#include "traces/waiting.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* Returns the word's position among the names, or -1 with a hint in the answer. */
static int choose(debugger *d, const char *kind, const char *word, size_t len,
                  const char *const *names, size_t n)
{
    const char *wanted = sim_arena_text(&d->arena, word, len);
    for (size_t i = 0; i < n; i++)
        if (strcmp(names[i], wanted) == 0)
            return (int)i;
    const char *near = sim_text_nearest(wanted, names, n);
    sim_text_format(&d->answer, "there is no %s '%s'\n  = ", kind, wanted);
    sim_text_put(&d->answer, cmd_hint_near(near, "choose from:"));
    for (size_t i = 0; !near && i < n; i++)
        sim_text_format(&d->answer, " %s", names[i]);
    sim_text_char(&d->answer, '\n');
    return -1;
}

static int choose_node(debugger *d, const char *word, size_t len)
{
    return choose(d, "node", word, len, d->trace->header.nodes, d->trace->header.nodes_n);
}

static size_t word_len(const char *text)
{
    return strcspn(text, " \t");
}

static const char *next_word(const char *text)
{
    text += word_len(text);
    return text + strspn(text, " \t");
}

/* ---- moving by conditions ----------------------------------------------------------- */

static bool parse_line(const char *argument, uint64_t *line)
{
    return sim_parse_u64(argument, strlen(argument), line);
}

/* As debugger_stop_find(), but also for a breakpoint on a line. */
static bool find_stop(debugger *d, debugger_stop stop, uint64_t low, uint64_t high,
                      bool wants_last, stop_hit *hit)
{
    if (!stop.line)
        return debugger_stop_find(&d->branches, stop, low, high, wants_last, hit, &d->answer);
    *hit = (stop_hit){.seq = debugger_find_line(d, stop.line, low, high, wants_last)};
    return true;
}

static bool seek_condition(debugger *d, const char *condition, bool backward)
{
    uint64_t line = 0;
    if (parse_line(condition, &line) && !debugger_check_line(d, line))
        return false;
    stop_hit hit;
    const bool valid = find_stop(
        d, (debugger_stop){.condition = condition, .line = (uint32_t)line},
        backward ? 1 : d->seq + 1, backward ? d->seq - 1 : d->trace->events_n, backward, &hit);
    if (valid && hit.seq)
        d->seq = hit.seq;
    else if (valid)
        sim_text_format(&d->answer,
                        line ? "line %s does not begin %s this event%s\n"
                             : "'%s' never becomes true %s this event%s\n",
                        condition, backward ? "before" : "after",
                        hit.met_unknown ? ", as far as it is recorded" : "");
    stop_hit_free(&hit);
    return valid;
}

static bool command_until(debugger *d, const char *condition)
{
    return seek_condition(d, condition, false);
}

static bool command_back(debugger *d, const char *condition)
{
    return seek_condition(d, condition, true);
}

/* A recording has no commands, so its next step is the next event. */
static bool command_next(debugger *d, const char *unused)
{
    (void)unused;
    const trace *t = d->trace;
    while (d->seq < t->events_n)
        if (line_event_opens_step(&t->events[d->seq++]) || trace_is_recording(t))
            return true;
    sim_text_put(&d->answer, "this is the last event\n");
    return true;
}

static void describe_stop(const debugger_stop *stop, const char *label, sim_text *out)
{
    sim_text_format(out, "%s %u: %s%s", stop->watched ? "watch" : "breakpoint", stop->number,
                    stop->line ? "line " : "", label);
}

static const char *keep(debugger *d, const char *text)
{
    return sim_arena_text(&d->arena, text, strlen(text));
}

/* The stop gets the next number, which announce_stop() then uses up. */
static bool add_stop(debugger *d, debugger_stop stop, const char *label)
{
    if (stop.selector) {
        stop_hit hit;
        const bool valid = find_stop(d, stop, d->seq + 1, d->seq, false, &hit);
        stop_hit_free(&hit);
        if (!valid)
            return false;
    } else if (!stop.line) {
        probe *p = probe_new(&d->branches, stop.condition, &d->answer);
        if (!p)
            return false;
        probe_evaluate(p, NULL);
        if (!probe_finish(p))
            return false;
    }
    stop.condition = keep(d, stop.condition);
    stop.watched = stop.watched ? keep(d, stop.watched) : NULL;
    stop.label = keep(d, label);
    stop.number = d->stops_numbered + 1;
    d->stops = sim_grow(d->stops, &d->stops_capacity, d->stops_n + 1, sizeof *d->stops);
    d->stops[d->stops_n++] = stop;
    return true;
}

static bool announce_stop(debugger *d)
{
    const debugger_stop *stop = &d->stops[d->stops_n - 1];
    d->stops_numbered++;
    describe_stop(stop, stop->label, &d->answer);
    sim_text_char(&d->answer, '\n');
    return true;
}

static bool command_break(debugger *d, const char *condition)
{
    uint64_t line = 0;
    if (parse_line(condition, &line) && !debugger_check_line(d, line))
        return false;
    if (*condition)
        return add_stop(d, (debugger_stop){.condition = condition, .line = (uint32_t)line},
                        condition) &&
               announce_stop(d);
    for (size_t i = 0; i < d->stops_n; i++) {
        if (!d->stops[i].condition || (i && d->stops[i - 1].number == d->stops[i].number))
            continue;
        describe_stop(&d->stops[i], d->stops[i].label, &d->answer);
        sim_text_char(&d->answer, '\n');
    }
    if (!d->answer.len)
        sim_text_put(&d->answer, "there are no breakpoints or watches\n");
    return true;
}

static bool add_watch(debugger *d, sim_id node, const debugger_field *field, const char *label)
{
    sim_text condition = {0}, watched = {0};
    sim_text_format(&condition, "%s %s", d->trace->names[node], field->condition);
    sim_text_format(&watched, "%s %s", d->trace->names[node], field->name);
    const bool added =
        add_stop(d,
                 (debugger_stop){.condition = condition.at,
                                 .watched = watched.at,
                                 .leader_of = strcmp(field->name, "leader") == 0 ? node : 0},
                 label);
    sim_text_free(&condition);
    sim_text_free(&watched);
    return added;
}

/* Whether the words mean the same nodes at every event. */
static bool are_fixed_nodes(const debugger *d, const char *words)
{
    for (; *words; words = next_word(words))
        if (trace_node_index(&d->trace->header, words, word_len(words)) < 0 &&
            (word_len(words) != strlen("all") || strncmp(words, "all", strlen("all")) != 0))
            return false;
    return true;
}

static bool add_selection_watch(debugger *d, const char *selector, const debugger_field *field,
                                const char *label)
{
    sim_text watched = {0};
    sim_text_format(&watched, "%s %s", selector, field->name);
    const bool added = add_stop(d,
                                (debugger_stop){.condition = field->condition,
                                                .watched = watched.at,
                                                .leader_of = strcmp(field->name, "leader") == 0,
                                                .selector = keep(d, selector)},
                                label);
    sim_text_free(&watched);
    return added;
}

static bool command_watch(debugger *d, const char *argument)
{
    const char *names[DEBUGGER_FIELDS], *word;
    for (size_t i = 0; i < DEBUGGER_FIELDS; i++)
        names[i] = debugger_fields[i].name;
    sim_set nodes;
    const char *selector = debugger_split_field(d, argument, &word);
    const char *unknown = debugger_select(d, selector, &nodes);
    if (*unknown) {
        choose_node(d, unknown, word_len(unknown));
        return false;
    }
    const int field = choose(d, "field", word, strlen(word), names, DEBUGGER_FIELDS);
    if (field < 0)
        return false;
    if (!are_fixed_nodes(d, selector))
        return add_selection_watch(d, selector, &debugger_fields[field], argument) &&
               announce_stop(d);
    const size_t before = d->stops_n;
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        if (!add_watch(d, id, &debugger_fields[field], argument)) {
            d->stops_n = before;
            return false;
        }
    return announce_stop(d);
}

static bool command_delete(debugger *d, const char *argument)
{
    uint64_t number = 0;
    bool found = !*argument;
    const bool is_number = sim_parse_u64(argument, strlen(argument), &number);
    if (!*argument)
        d->stops_n = d->stops_numbered = 0;
    for (size_t i = 0; is_number && i < d->stops_n; i++)
        if (d->stops[i].number == number && d->stops[i].condition) {
            d->stops[i].condition = NULL;
            found = true;
        }
    if (!found)
        sim_text_format(&d->answer,
                        "there is no breakpoint or watch '%s'\n  = :break lists them\n",
                        argument);
    return found && command_break(d, "");
}

/* Each hit narrows the range for the remaining stops. All stops of the nearest event are named.
 */
static bool run_to_stop(debugger *d, bool backward)
{
    uint64_t target = backward ? 1 : d->trace->events_n;
    sim_text hits = {0};
    bool valid = true;
    for (size_t i = 0; valid && i < d->stops_n; i++) {
        const debugger_stop stop = d->stops[i];
        if (!stop.condition)
            continue;
        stop_hit hit;
        valid = find_stop(d, stop, backward ? target : d->seq + 1,
                          backward ? d->seq - 1 : target, backward, &hit);
        if (hit.seq) {
            if (hit.seq != target)
                sim_text_clear(&hits);
            target = hit.seq;
            describe_stop(&stop, stop.watched ? stop.watched : stop.label, &hits);
            const char *said = stop.selector ? "" : stop.watched;
            if (stop.watched)
                sim_text_format(&hits, " %s -> %s", debugger_bare_value(hit.was.at, said),
                                debugger_bare_value(hit.is_now.at, said));
            sim_text_char(&hits, '\n');
        }
        stop_hit_free(&hit);
    }
    if (valid) {
        d->seq = target;
        if (!hits.len)
            sim_text_format(&hits, "this is the %s event\n", backward ? "first" : "last");
        sim_text_put(&d->answer, hits.at);
    }
    sim_text_free(&hits);
    return valid;
}

static bool command_continue(debugger *d, const char *unused)
{
    (void)unused;
    return run_to_stop(d, false);
}

static bool command_reverse(debugger *d, const char *unused)
{
    (void)unused;
    return run_to_stop(d, true);
}

/* ---- inspecting --------------------------------------------------------------------- */

static bool command_list(debugger *d, const char *argument)
{
    uint64_t line = 0;
    if (!*argument || (parse_line(argument, &line) && line && line <= UINT32_MAX))
        return debugger_list_lines(d, line);
    sim_text_format(&d->answer, "'%s' is no line number\n", argument);
    return false;
}

/* gdb's `info breakpoints`, `info watchpoints` and `info locals`, or a prefix of these. */
static bool command_info(debugger *d, const char *topic)
{
    const size_t len = strlen(topic);
    if (strncmp(topic, "locals", len) == 0)
        return debugger_print_value(d, "all");
    if (strncmp(topic, "breakpoints", len) == 0 || strncmp(topic, "watchpoints", len) == 0)
        return command_break(d, "");
    sim_text_format(&d->answer,
                    "there is no info '%s'\n  = use :info break, :info locals, :list or :why\n",
                    topic);
    return false;
}

static bool command_log(debugger *d, const char *name)
{
    const int node = choose_node(d, name, strlen(name));
    if (node >= 0)
        log_view_list(d->model, (uint32_t)node, &d->answer);
    return node >= 0;
}

static bool command_queue(debugger *d, const char *unused)
{
    (void)unused;
    uint32_t n;
    trace_model_queue(d->model, &n);
    sim_text_format(&d->answer, "Queue (%" PRIu32 ")\n", n);
    trace_model_queue_lines(d->model, d->colour, &d->answer);
    return true;
}

static void add_waiting(debugger *d, const trace_waiting *why)
{
    sim_text paragraph = {0};
    trace_waiting_print(why, d->colour, &paragraph);
    sim_text_put(&d->answer, paragraph.at + strspn(paragraph.at, "\n"));
    sim_text_free(&paragraph);
}

bool debugger_explain_wait(debugger *d)
{
    trace_waiting why;
    const bool stuck = trace_ends_stuck(d->trace, &why) ||
                       (debugger_has_failure(d->trace) && !d->trace->first_failure &&
                        trace_why_command_waits(d->trace, SIM_VERB_ELECT, &why));
    if (stuck)
        add_waiting(d, &why);
    return stuck;
}

static bool command_why(debugger *d, const char *unused)
{
    (void)unused;
    const trace *t = d->trace;
    const trace_event *e = &t->events[d->seq - 1];
    trace_waiting why;
    const bool at_failure = trace_is_failure(e) || d->seq == t->events_n;
    const bool waits = trace_is_failure(e) && e->kind == SIM_EVENT_EXPECT
                           ? trace_why_waiting(t, d->seq, &why)
                           : trace_ends_stuck(t, &why);
    const bool is_view = !waits && t->imported && why.lines_n; /* of servers without a leader */
    if ((waits || is_view) && at_failure)
        add_waiting(d, &why);
    sim_text_put(&d->answer, "Causes\n");
    cause_tree_print(t, d->seq, d->colour, &d->answer);
    if (waits && !at_failure) {
        sim_text_format(&d->answer, "\nThe run is stuck at event %" PRIu64 ".\n",
                        trace_failing_seq(t));
        add_waiting(d, &why);
    } else if (is_view && !at_failure) {
        sim_text_put(&d->answer, "\nAt the end of the logs:\n");
        add_waiting(d, &why);
    }
    return true;
}

/* ---- branches ----------------------------------------------------------------------- */

/* The web page has no files, and its editor takes the place of branches. */
#ifndef __wasm__
static void add_verdict(debugger *d)
{
    const trace_footer *footer = &d->trace->footer;
    if (debugger_has_failure(d->trace) && *footer->why)
        sim_text_format(&d->answer, "%s: %s\n", footer->result, footer->why);
    else
        sim_text_format(&d->answer, "%s (%" PRIu64 " expectation%s, %" PRIu64 " events)\n",
                        footer->result, footer->expects, sim_plural(footer->expects),
                        footer->events);
    debugger_explain_wait(d);
}

static bool command_do(debugger *d, const char *command)
{
    const bool extends = d->branches.top && d->seq == d->trace->events_n;
    if (!branches_do(&d->branches, d->seq, command, &d->answer))
        return false;
    debugger_switch_trace(d, branches_trace(&d->branches)->events_n);
    if (!extends && d->branches.top->fork_seq)
        sim_text_format(&d->answer, "branched after event %" PRIu64 "\n",
                        d->branches.top->fork_seq);
    if (debugger_has_failure(d->trace))
        add_verdict(d);
    return true;
}

static bool command_resume(debugger *d, const char *unused)
{
    (void)unused;
    if (!branches_resume(&d->branches, d->seq, &d->answer))
        return false;
    debugger_switch_trace(d, trace_failing_seq(branches_trace(&d->branches)));
    add_verdict(d);
    return true;
}

static bool command_undo(debugger *d, const char *unused)
{
    (void)unused;
    if (!d->branches.top) {
        sim_text_put(&d->answer, "there is no branch, so nothing to undo\n");
        return true;
    }
    const uint64_t seq = d->branches.top->from_seq;
    sim_text_format(&d->answer, "undone: %s\n", d->branches.top->label.at);
    branches_undo(&d->branches);
    debugger_switch_trace(d, seq);
    return true;
}

/* No shell has seen the argument, so quotes and ~/ are handled here. */
static void expand_path(const char *argument, sim_text *path)
{
    const size_t len = strlen(argument);
    const char *home = getenv("HOME");
    if (len > 2 && strchr("\"'", argument[0]) && argument[len - 1] == argument[0])
        sim_text_add(path, argument + 1, len - 2);
    else if (home && strncmp(argument, "~/", 2) == 0)
        sim_text_format(path, "%s%s", home, argument + 1);
    else
        sim_text_put(path, argument);
}

/* An unchanged finding could be replaced, but saving a part of its own run would cut it.  A
 * trace does not say where its scenario is, so the text identifies it. */
static bool would_replace_source(const debugger *d, const char *path, const char *text)
{
    const trace_header *h = &d->branches.original->header;
    bool is_source = files_are_same(path, d->path);
    for (uint32_t i = 0; i < h->source_n && !is_source; i++)
        is_source = files_has_text(path, h->source[i].text, h->source[i].len);
    sim_text file = {0};
    files_add_checksum(text, &file);
    const bool changes = is_source && !files_has_text(path, file.at, file.len);
    sim_text_free(&file);
    return changes;
}

static bool write_saved(debugger *d, const char *path, const char *text, bool force,
                        const char *argument)
{
    files_error error = {.refused = !force && would_replace_source(d, path, text)};
    if (error.refused) {
        sim_text_format(&d->answer, "%s is the file being replayed\n", path);
    } else if (files_write_scenario(path, text, force, &error)) {
        sim_text_format(&d->answer, "saved %s\n", path);
        return true;
    } else {
        sim_text_format(&d->answer, "%s\n", error.text);
    }
    if (error.refused)
        sim_text_format(&d->answer, "  = choose another name, or replace it with :save! %s\n",
                        argument);
    return false;
}

static bool save(debugger *d, const char *argument, bool force)
{
    sim_text path = {0}, text = {0};
    bool saved = false;
    expand_path(argument, &path);
    if (files_are_same(path.at, d->path) && !load_is_scenario(d->path)) {
        sim_text_format(&d->answer, "%s is the file being replayed\n  = choose another name\n",
                        path.at);
    } else if (branches_write(&d->branches, d->seq, &text, &d->answer)) {
        if (d->trace->header.keep_going)
            sim_text_put(&text, "# Run this scenario with --keep-going.\n");
        saved = write_saved(d, path.at, text.len ? text.at : "", force, argument);
    }
    sim_text_free(&path);
    sim_text_free(&text);
    return saved;
}

static bool command_save(debugger *d, const char *argument)
{
    return save(d, argument, false);
}

static bool command_save_forced(debugger *d, const char *argument)
{
    return save(d, argument, true);
}

static bool command_quit(debugger *d, const char *unused)
{
    (void)unused;
    d->done = true;
    return true;
}
#endif

/* ---- the table ---------------------------------------------------------------------- */

static bool command_help(debugger *d, const char *topic)
{
    if (!*topic) {
        debugger_list_commands(&d->answer);
    } else if (!scenario_help(topic, &d->answer)) {
        sim_text_clear(&d->answer);
        debugger_list_commands(&d->answer);
    }
    return true;
}

static const struct command {
    const char *name;
    const char *arguments; /* in brackets if they are optional */
    const char *help;
    bool (*run)(debugger *d, const char *arguments); /* false: a mistake */
    bool moves;
    char letter; /* its abbreviation, as in gdb */
} commands[] = {
    {"until", "CONDITION", "go to where it next becomes true", command_until, true, 'u'},
    {"back", "CONDITION", "go to where it last became true", command_back, true, 0},
    {"next", "", "go to the next command of the scenario", command_next, true, 'n'},
    {"break", "[CONDITION]", "stop where it becomes true, or at a LINE; alone: list",
     command_break, false, 'b'},
    {"watch", "NODES FIELD", "stop where this value changes, such as: leader term",
     command_watch, false, 0},
    {"delete", "[N]", "remove one stop, or all", command_delete, false, 0},
    {"continue", "", "go to the next stop", command_continue, true, 'c'},
    {"reverse", "", "go to the previous stop; also :rc", command_reverse, true, 0},
    {"print", "WHAT", "show a NODE, NODE FIELD, REQUEST or CONDITION", debugger_print_value,
     false, 'p'},
    {"list", "[LINE]", "show the scenario, with the effect of each line", command_list, false,
     'l'},
    {"info", "[break]", "show all nodes, or the stops", command_info, false, 'i'},
    {"log", "NODE", "show a server's log", command_log, false, 0},
    {"queue", "", "show all messages in flight", command_queue, false, 0},
    {"why", "", "show the causes, and why a stuck run waits; also :bt", command_why, false, 0},
#ifndef __wasm__
    {"do", "COMMAND", "start or extend a branch with a scenario command", command_do, true, 0},
    {"resume", "", "run the rest of the scenario on this branch", command_resume, true, 0},
    {"undo", "", "remove the last step of the branch", command_undo, true, 0},
    {"save", "FILE", "write the branch as a scenario", command_save, false, 0},
    {"save!", "FILE", "the same, even over a file that you wrote or edited",
     command_save_forced, false, 0},
#endif
    {"help", "[WORD]", "show this list, or explain a word of the language", command_help, false,
     'h'},
#ifndef __wasm__
    {"quit", "", "quit", command_quit, false, 'q'},
#endif
};
enum { COMMANDS = sizeof commands / sizeof *commands };

/* Commands of gdb: another name of one of ours, or else what to do instead. */
static const struct gdb_word {
    const char *word, *command, *advice;
} gdb_words[] = {
    {"bt", "why", NULL},
    {"backtrace", "why", NULL},
    {"where", "why", NULL},
    {"rc", "reverse", NULL},
    {"reverse-continue", "reverse", NULL},
#ifndef __wasm__ /* the web page has other keys */
    {"step", NULL, "the key n goes to the next event, and :next to the next command"},
    {"reverse-step", NULL, "the key p goes to the previous event"},
    {"reverse-next", NULL, "the key p goes to the previous event, and :back LINE to a line"},
    {"up", NULL, "the key c goes to the cause"},
    {"down", NULL, "the key v goes to the first effect"},
    {"run", NULL, "the key < goes to the start, and :continue to the next stop"},
#endif
    {"frame", NULL, ":list shows the current line"},
    {"finish", NULL, ":next goes to the end of this command"},
    {"display", NULL, ":watch NODE FIELD stops where a value changes"},
    {"tbreak", NULL, ":until CONDITION or :until LINE stops once"},
};

static const struct gdb_word *gdb_word_of(const char *line)
{
    for (size_t i = 0; i < sizeof gdb_words / sizeof *gdb_words; i++)
        if (strlen(gdb_words[i].word) == word_len(line) &&
            strncmp(gdb_words[i].word, line, word_len(line)) == 0)
            return &gdb_words[i];
    return NULL;
}

static const struct command *command_of(const char *line)
{
    const struct gdb_word *alias = gdb_word_of(line);
    line = alias && alias->command ? alias->command : line;
    const size_t len = word_len(line);
    for (const struct command *c = commands; c < commands + COMMANDS; c++)
        if (len == 1 ? *line == c->letter
                     : strlen(c->name) == len && !strncmp(c->name, line, len))
            return c;
    return NULL;
}

bool debugger_is_command(const char *line)
{
    return word_len(line) > 1 && (command_of(line) || gdb_word_of(line));
}

void debugger_list_commands(sim_text *out)
{
    for (const struct command *c = commands; c < commands + COMMANDS; c++) {
        sim_text_format(out, "  :%s %s", c->name, c->arguments);
        sim_text_pad(out, 23);
        sim_text_format(out, "%s\n", c->help);
    }
}

static void explain_unknown(debugger *d, const char *line)
{
    const char *word = sim_arena_text(&d->arena, line, word_len(line));
    sim_text_format(&d->answer, "there is no command ':%s'\n  = ", word);
    if (gdb_word_of(line)) {
        sim_text_format(&d->answer, "%s\n", gdb_word_of(line)->advice);
        return;
    }
    const scenario_command_info *row;
    for (uint32_t i = 0; (row = scenario_row(scenario_commands, i, NULL)) != NULL; i++)
        if (strcmp(row->name, word) == 0) {
            sim_text_format(&d->answer,
                            command_of("do") ? "did you mean ':do %s'?\n"
                                             : "write '%s' into the scenario\n",
                            line);
            return;
        }
    const char *names[COMMANDS];
    for (size_t i = 0; i < COMMANDS; i++)
        names[i] = commands[i].name;
    sim_text_format(&d->answer, "%s\n",
                    cmd_hint_near(sim_text_nearest(word, names, COMMANDS), ":help lists them"));
}

/* Returns the line without outer blanks. Unusual spaces before the first quote become blanks.
 */
static const char *tidy(char *line)
{
    const size_t unquoted = strcspn(line, "\"");
    const bool has_quote = line[unquoted] != '\0';
    const size_t kept = sim_spaces_normalize(line, unquoted);
    line[unquoted] = has_quote ? '"' : '\0';
    memmove(line + kept, line + unquoted, strlen(line + unquoted) + 1);
    for (size_t len = strlen(line); len && strchr(" \t", line[len - 1]); len--)
        line[len - 1] = '\0';
    return line + strspn(line, " \t:");
}

void debugger_command(debugger *d, char *line)
{
    const char *text = tidy(line), *arguments = next_word(text);
    const struct command *c = command_of(text);
    bool succeeded = false;
    if (!*text)
        return;
    trace_model_seek(d->model, d->seq);
    if (!c)
        explain_unknown(d, text);
    else if (*c->arguments != '[' && !*c->arguments != !*arguments)
        sim_text_format(&d->answer, "usage: :%s%s%s\n", c->name, *arguments ? "" : " ",
                        c->arguments);
    else
        succeeded = c->run(d, arguments);
    if (!succeeded && cmd_interrupted)
        sim_text_put(&d->answer, "interrupted\n");
    d->mistakes += !succeeded;
    d->only_answers = !succeeded || !c->moves;
}

/* ---- completion --------------------------------------------------------------------- */

typedef struct word_filter {
    const char *kinds;
    sim_text *out;
} word_filter;

static void offer_word(void *self, const char *kind, const char *name)
{
    const word_filter *filter = self;
    if (strstr(filter->kinds, kind))
        sim_text_format(filter->out, "%s\n", name);
}

void debugger_complete(void *self, const char *start, sim_text *out)
{
    const trace *t = ((const debugger *)self)->trace;
    start += strspn(start, " ");
    for (size_t i = 0; !*start && i < COMMANDS; i++)
        sim_text_format(out, "%s\n", commands[i].name);
    const struct command *c = command_of(start);
    const bool is_first = !*next_word(start);
    if (!c || !*c->arguments || strcmp(c->arguments, "FILE") == 0 || c->run == command_delete ||
        c->run == command_list || c->run == command_info)
        return;
    const bool is_do = strcmp(c->name, "do") == 0;
    if (c->run == command_help || (is_do && is_first)) {
        scenario_names(offer_word,
                       &(word_filter){is_do ? "command" : "command condition", out});
        return;
    }
    if (c->run == command_watch && !is_first) {
        for (size_t i = 0; i < DEBUGGER_FIELDS; i++)
            sim_text_format(out, "%s\n", debugger_fields[i].name);
        return;
    }
    for (uint32_t i = 0; i < t->header.nodes_n; i++)
        sim_text_format(out, "%s\n", t->header.nodes[i]);
    sim_text_put(out, c->run == command_watch ? "all\n" : "");
    if (c->run == command_watch || c->run == command_log)
        return;
    scenario_names(
        offer_word,
        &(word_filter){strstr(start, " event ") ? "event" : "condition message", out});
    sim_text_put(out, "all\nfollowers\nothers\nnot\nand\nuntil\nwithin\n");
}
