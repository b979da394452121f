/* debugger_commands.c - one function and one table row per command. */
#include "tools/replay/debugger_commands.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "tools/cmd.h"
#include "tools/io/write_scenario.h"
#include "tools/load.h"
#include "tools/replay/cause_tree.h"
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

static bool seek_condition(debugger *d, const char *condition, bool backward)
{
    stop_hit hit;
    const bool valid = debugger_stop_find(
        &d->branches, (debugger_stop){.condition = condition}, backward ? 1 : d->seq + 1,
        backward ? d->seq - 1 : d->trace->events_n, backward, &hit, &d->answer);
    if (valid && hit.seq)
        d->seq = hit.seq;
    else if (valid)
        sim_text_format(&d->answer, "'%s' never becomes true %s this event%s\n", condition,
                        backward ? "before" : "after",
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

static void describe_stop(const debugger *d, size_t index, sim_text *out)
{
    const debugger_stop *stop = &d->stops[index];
    sim_text_format(out, "%s %zu: %s", stop->watched ? "watch" : "breakpoint", index + 1,
                    stop->watched ? stop->watched : stop->condition);
}

static bool add_stop(debugger *d, const char *condition, const char *watched)
{
    probe *p = probe_new(&d->branches, condition, &d->answer);
    if (!p)
        return false;
    probe_evaluate(p, NULL);
    if (!probe_finish(p))
        return false;
    d->stops = sim_grow(d->stops, &d->stops_capacity, d->stops_n + 1, sizeof *d->stops);
    d->stops[d->stops_n] = (debugger_stop){
        sim_arena_text(&d->arena, condition, strlen(condition)),
        .watched = watched ? sim_arena_text(&d->arena, watched, strlen(watched)) : NULL};
    describe_stop(d, d->stops_n++, &d->answer);
    sim_text_char(&d->answer, '\n');
    return true;
}

static bool command_break(debugger *d, const char *condition)
{
    if (*condition)
        return add_stop(d, condition, NULL);
    for (size_t i = 0; i < d->stops_n; i++) {
        if (!d->stops[i].condition)
            continue;
        describe_stop(d, i, &d->answer);
        sim_text_char(&d->answer, '\n');
    }
    if (!d->answer.len)
        sim_text_put(&d->answer, "there are no breakpoints or watches\n");
    return true;
}

/* A watch observes the actual value of a condition. The expected value does not matter. */
static const struct {
    const char *name, *condition;
} fields[] = {
    {"role", "follower"},
    {"term", "term 0"},
    {"vote", "vote nobody"},
    {"leader", "follows nobody"},
    {"follows", "follows nobody"},
    {"commit", "commit 0"},
    {"applied", "applied 0"},
    {"last", "last 0@0"},
    {"durable", "durable 0"},
    {"log", "log \"\""},
    {"config", "config nobody learners nobody"},
    {"snapshot", "snapshot 0@0"},
    {"is", "up"},
    {"transferring", "transferring nobody"},
    {"state", "state \"\""},
    {"sessions", "sessions 0"},
};
enum { FIELDS = sizeof fields / sizeof *fields };

static bool command_watch(debugger *d, const char *argument)
{
    const char *names[FIELDS], *word = next_word(argument);
    for (size_t i = 0; i < FIELDS; i++)
        names[i] = fields[i].name;
    const int node = choose_node(d, argument, word_len(argument));
    const int field = node < 0 ? -1 : choose(d, "field", word, strlen(word), names, FIELDS);
    if (field < 0)
        return false;
    sim_text condition = {0};
    sim_text_format(&condition, "%s %s", d->trace->header.nodes[node], fields[field].condition);
    const bool added = add_stop(d, condition.at, argument);
    if (added && strcmp(word, "leader") == 0)
        d->stops[d->stops_n - 1].leader_of = (sim_id)(node + 1);
    sim_text_free(&condition);
    return added;
}

static bool command_delete(debugger *d, const char *argument)
{
    uint64_t number = 0;
    if (!*argument) {
        d->stops_n = 0;
    } else if (sim_parse_u64(argument, strlen(argument), &number) && number - 1 < d->stops_n &&
               d->stops[number - 1].condition) {
        d->stops[number - 1].condition = NULL;
    } else {
        sim_text_format(&d->answer,
                        "there is no breakpoint or watch '%s'\n  = :break lists them\n",
                        argument);
        return false;
    }
    return command_break(d, "");
}

/* "n1 term 2" without the words that the label "n1 term" has already. */
static const char *bare_value(const char *value, const char *label)
{
    while (*label && *next_word(value) && word_len(value) == word_len(label) &&
           strncmp(value, label, word_len(label)) == 0) {
        value = next_word(value);
        label = next_word(label);
    }
    return value;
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
        valid = debugger_stop_find(&d->branches, stop, backward ? target : d->seq + 1,
                                   backward ? d->seq - 1 : target, backward, &hit, &d->answer);
        if (hit.seq) {
            if (hit.seq != target)
                sim_text_clear(&hits);
            target = hit.seq;
            describe_stop(d, i, &hits);
            if (stop.watched)
                sim_text_format(&hits, " %s -> %s", bare_value(hit.was.at, stop.watched),
                                bare_value(hit.is_now.at, stop.watched));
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

static bool command_print(debugger *d, const char *condition)
{
    probe *p = probe_new(&d->branches, condition, &d->answer);
    if (!p)
        return false;
    for (uint64_t seq = 0; seq < d->seq; seq++)
        probe_step(p);
    sim_text actual = {0};
    const probe_truth truth = probe_evaluate(p, &actual);
    const bool valid = probe_finish(p);
    if (valid && truth == PROBE_UNKNOWN)
        sim_text_put(&d->answer, "unknown: the recording does not give this value here\n");
    else if (valid)
        sim_text_format(&d->answer, "%s: %s\n", truth == PROBE_TRUE ? "true" : "false",
                        trace_or_empty(actual.at));
    sim_text_free(&actual);
    return valid;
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
    if (waits && at_failure)
        add_waiting(d, &why);
    sim_text_put(&d->answer, "Causes\n");
    cause_tree_print(t, d->seq, d->colour, &d->answer);
    if (waits && !at_failure) {
        sim_text_format(&d->answer, "\nThe run is stuck at event %" PRIu64 ".\n",
                        trace_failing_seq(t));
        add_waiting(d, &why);
    }
    return true;
}

/* ---- branches ----------------------------------------------------------------------- */

static void add_verdict(debugger *d)
{
    const trace_footer *footer = &d->trace->footer;
    if (debugger_has_failure(d->trace) && *footer->why)
        sim_text_format(&d->answer, "%s: %s\n", footer->result, footer->why);
    else
        sim_text_format(&d->answer, "%s (%" PRIu64 " expectation%s, %" PRIu64 " events)\n",
                        footer->result, footer->expects, sim_plural(footer->expects),
                        footer->events);
    trace_waiting why;
    if (trace_ends_stuck(d->trace, &why))
        add_waiting(d, &why);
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

static bool command_quit(debugger *d, const char *unused)
{
    (void)unused;
    d->done = true;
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
    {"break", "[CONDITION]", "stop where it becomes true; alone: list stops", command_break,
     false, 'b'},
    {"watch", "NODE FIELD", "stop where this value changes", command_watch, false, 0},
    {"delete", "[N]", "remove one stop, or all", command_delete, false, 0},
    {"continue", "", "go to the next stop", command_continue, true, 'c'},
    {"reverse", "", "go to the previous stop", command_reverse, true, 0},
    {"print", "CONDITION", "show whether it holds, and the values", command_print, false, 'p'},
    {"log", "NODE", "show a server's log", command_log, false, 0},
    {"queue", "", "show all messages in flight", command_queue, false, 0},
    {"why", "", "show the tree of causes, and why a stuck run waits", command_why, false, 0},
    {"do", "COMMAND", "start or extend a branch with a scenario command", command_do, true, 0},
    {"resume", "", "run the rest of the scenario on this branch", command_resume, true, 0},
    {"undo", "", "remove the last step of the branch", command_undo, true, 0},
    {"save", "FILE", "write the branch as a scenario", command_save, false, 0},
    {"save!", "FILE", "the same, even over a file that you wrote or edited",
     command_save_forced, false, 0},
    {"help", "[WORD]", "show this list, or explain a word of the language", command_help, false,
     'h'},
    {"quit", "", "quit", command_quit, false, 'q'},
};
enum { COMMANDS = sizeof commands / sizeof *commands };

static const struct command *command_of(const char *line)
{
    const size_t len = word_len(line);
    for (const struct command *c = commands; c < commands + COMMANDS; c++)
        if (len == 1 ? *line == c->letter
                     : strlen(c->name) == len && !strncmp(c->name, line, len))
            return c;
    return NULL;
}

bool debugger_is_command(const char *line)
{
    return word_len(line) > 1 && command_of(line);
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
    const scenario_command_info *row;
    for (uint32_t i = 0; (row = scenario_row(scenario_commands, i, NULL)) != NULL; i++)
        if (strcmp(row->name, word) == 0) {
            sim_text_format(&d->answer, "did you mean ':do %s'?\n", line);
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
    if (!c || !*c->arguments || c->run == command_save || c->run == command_save_forced ||
        c->run == command_delete)
        return;
    if (c->run == command_help || (c->run == command_do && is_first)) {
        scenario_names(
            offer_word,
            &(word_filter){c->run == command_do ? "command" : "command condition", out});
        return;
    }
    if (c->run == command_watch && !is_first) {
        for (size_t i = 0; i < FIELDS; i++)
            sim_text_format(out, "%s\n", fields[i].name);
        return;
    }
    for (uint32_t i = 0; i < t->header.nodes_n; i++)
        sim_text_format(out, "%s\n", t->header.nodes[i]);
    if (c->run == command_watch || c->run == command_log)
        return;
    scenario_names(
        offer_word,
        &(word_filter){strstr(start, " event ") ? "event" : "condition message", out});
    sim_text_put(out, "all\nfollowers\nothers\nnot\nand\nuntil\nwithin\n");
}
