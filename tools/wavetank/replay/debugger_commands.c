/* debugger_commands.c - the debugger's commands that begin with a colon, such as :why.
 *
 * The table `commands` has a row for each, from which come its help and its completion.  A
 * command appends its output to d->answer, and returns false if it has failed, as after a
 * mistake of the user. */
#include "tools/wavetank/replay/debugger_commands.h"
#include "scenarios/lang/outline.h"
#include "scenarios/lang/settings_lines.h"
#include "sim/base/input.h"
#include "sim/base/word_matching.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/write_scenario.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/replay/cause_tree.h"
#include "tools/wavetank/replay/debugger_breakpoints.h"
#include "tools/wavetank/replay/debugger_lines.h"
#include "tools/wavetank/replay/debugger_moves.h"
#include "tools/wavetank/replay/debugger_summary.h"
#include "tools/wavetank/replay/debugger_values.h"
#include "tools/wavetank/replay/debugger_words.h"
#include "tools/wavetank/replay/log_view.h"
#include "tools/wavetank/replay/message_filter.h"
#include "traces/model/typed_fields.h"
#include "traces/text/proof_words.h"
#include "traces/waiting/waiting.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* ---- inspecting --------------------------------------------------------------------- */

static bool command_list(debugger *d, const char *argument)
{
    uint64_t line = 0;
    if (!*argument || (debugger_parse_line(argument, &line) && line && line <= UINT32_MAX))
        return debugger_list_lines(d, line);
    sim_text_format(&d->answer, "'%s' is no line number\n", argument);
    return false;
}

static bool command_frame(debugger *d, const char *unused)
{
    (void)unused;
    const trace_event *e = &d->trace->events[d->seq - 1];
    trace_event_line(d->trace, e, d->colour, &d->answer);
    sim_text_format(&d->answer, "\n  event %" PRIu64 " of %" PRIu64, d->seq,
                    d->trace->events_n);
    if (e->line && !trace_is_recording(d->trace))
        sim_text_format(&d->answer, ", line %u", e->line);
    sim_text_char(&d->answer, '\n');
    return true;
}

/* Appends "2: VALUE".  The value is printed aside, because a mistake gets no number, and a
 * value that is indented begins on the next line. */
static bool show_display(debugger *d, size_t i)
{
    sim_text before = d->answer;
    d->answer = (sim_text){0};
    trace_model_seek(d->model, d->seq);
    const bool valid = debugger_print_value(d, d->displays[i]);
    const char *value = trace_or_empty(d->answer.at);
    if (valid)
        sim_text_format(&before, "%zu:%s", i + 1, *value == ' ' ? "\n" : " ");
    sim_text_put(&before, value);
    sim_text_free(&d->answer);
    d->answer = before;
    return valid;
}

void debugger_show_displays(debugger *d)
{
    for (size_t i = 0; i < DEBUGGER_DISPLAYS_MAX; i++)
        if (d->displays[i])
            show_display(d, i);
}

static bool command_display(debugger *d, const char *what)
{
    size_t i = 0;
    while (i < DEBUGGER_DISPLAYS_MAX && d->displays[i])
        i++;
    if (!*what) {
        debugger_show_displays(d);
        if (!d->answer.len)
            sim_text_put(&d->answer, "nothing is displayed\n");
        return true;
    }
    if (i == DEBUGGER_DISPLAYS_MAX) {
        sim_text_put(&d->answer, "too much is displayed\n  = :undisplay N removes one\n");
        return false;
    }
    d->displays[i] = sim_arena_string(&d->arena, what);
    if (!show_display(d, i))
        d->displays[i] = NULL;
    return d->displays[i] != NULL;
}

static bool command_undisplay(debugger *d, const char *number)
{
    uint64_t n = 0;
    if (*number && !(sim_parse_u64(number, strlen(number), &n) &&
                     n - 1 < DEBUGGER_DISPLAYS_MAX && d->displays[n - 1])) {
        sim_text_format(&d->answer, "there is no display '%s'\n  = :display lists them\n",
                        number);
        return false;
    }
    for (size_t i = 0; i < DEBUGGER_DISPLAYS_MAX; i++)
        if (!*number || i == n - 1)
            d->displays[i] = NULL;
    return command_display(d, "");
}

/* gdb's `info locals`, `info breakpoints` and so on, or a prefix of these. */
static bool command_info(debugger *d, const char *topic)
{
    const size_t len = strlen(topic);
    if (strncmp(topic, "locals", len) == 0 || strncmp(topic, "threads", len) == 0) {
        debugger_answer_nodes(d, sim_first_nodes(d->trace->header.nodes_n));
        return true;
    }
    if (strncmp(topic, "breakpoints", len) == 0 || strncmp(topic, "watchpoints", len) == 0)
        return debugger_break(d, "");
    if (strncmp(topic, "display", len) == 0)
        return command_display(d, "");
    if (strncmp(topic, "frame", len) == 0 || strncmp(topic, "line", len) == 0)
        return command_frame(d, "");
    sim_text_format(&d->answer,
                    "there is no info '%s'\n  = use :info break, :info locals, :list or :why\n",
                    topic);
    return false;
}

static bool command_log(debugger *d, const char *name)
{
    const int node = debugger_choose_node(d, name, strlen(name));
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
    if (paragraph.len)
        sim_text_put(&d->answer, paragraph.at + strspn(paragraph.at, "\n"));
    sim_text_free(&paragraph);
}

bool debugger_explain_wait(debugger *d)
{
    trace_waiting why;
    const bool is_explained = trace_why_run_fails(d->trace, &why);
    if (is_explained)
        add_waiting(d, &why);
    return is_explained;
}

/* The steps before a failure are in the order of time, so a long list opens at its end. */
static void focus_on_event(debugger *d, const trace_event *e)
{
    sim_text line = {0};
    trace_event_line(d->trace, e, d->colour, &line);
    const char *found = NULL;
    for (const char *at = d->answer.at; (at = strstr(at, line.at)); at++)
        found = at;
    d->focus = found ? 1 : 0; /* the line of the last match, from 1 */
    if (found)
        for (const char *at = d->answer.at; at < found; at++)
            d->focus += *at == '\n';
    sim_text_free(&line);
}

static void add_reruns(debugger *d, const trace_reruns *reruns)
{
    sim_text paragraph = {0};
    trace_reruns_print(reruns, d->colour, &paragraph);
    if (paragraph.len)
        sim_text_put(&d->answer, paragraph.at + (d->answer.len ? 0 : strlen("\n")));
    sim_text_free(&paragraph);
}

/* Puts into *why the reason for `e` if that is a failed expectation, and else for the run's
 * failure (`at_failure`) or its stuck end.  Returns whether there is one. */
static bool find_wait(const trace *t, const trace_event *e, bool at_failure, trace_waiting *why)
{
    if (trace_is_failure(e) && e->kind == SIM_EVENT_EXPECT)
        return trace_why_it_fails(t, e->seq, why);
    return at_failure ? trace_why_run_fails(t, why) : trace_ends_stuck(t, why);
}

static void add_causes(debugger *d, const trace *t, const trace_reruns *reruns)
{
    add_reruns(d, reruns);
    sim_text_put(&d->answer, "Causes\n");
    cause_tree_print(t, d->seq, d->colour, &d->answer);
}

static void add_proof(debugger *d, const trace *t, const trace_waiting *why)
{
    sim_text paragraph = sim_text_of("");
    trace_proof_print(t, d->seq, why, &paragraph);
    sim_text_put(&d->answer, paragraph.at + (d->answer.len ? 0 : strspn(paragraph.at, "\n")));
    sim_text_free(&paragraph);
}

static void add_request(debugger *d, const trace *t)
{
    trace_waiting request;
    if (trace_why_request(t, d->seq, &request))
        trace_waiting_print(&request, d->colour, &d->answer);
}

/* At a failure or at the last event, the reason for a wait comes first, and then the causes. */
static void explain_failure(debugger *d, const trace *t, const trace_reruns *reruns)
{
    const trace_event *e = &t->events[d->seq - 1];
    trace_waiting why = {0};
    const bool waits = find_wait(t, e, /*at_failure=*/true, &why);
    /* Imported logs can end with servers that lack a leader, without proof of a wait. */
    const bool has_reason = waits || (t->imported && why.lines_n);
    if (has_reason)
        add_waiting(d, &why);
    trace_waiting awaited;
    if (waits && trace_why_awaited(t, d->seq, &why, &awaited))
        trace_waiting_print(&awaited, d->colour, &d->answer);
    add_proof(d, t, &why);
    add_causes(d, t, reruns);
    for (uint32_t i = 0; i < why.trail.n; i++) {
        trace_event_line(t, &t->events[why.trail.at[i] - 1], d->colour, &d->answer);
        sim_text_char(&d->answer, '\n');
    }
    const bool has_told_request = waits && why.request;
    if (!trace_is_failure(e) && !has_told_request)
        add_request(d, t);
    if (trace_is_failure(e) && !has_reason)
        focus_on_event(d, e);
}

/* Elsewhere the event's own causes come first, and the end of a stuck run last. */
static void explain_earlier_event(debugger *d, const trace *t, const trace_reruns *reruns)
{
    trace_waiting why = {0};
    const bool waits = find_wait(t, &t->events[d->seq - 1], /*at_failure=*/false, &why);
    add_causes(d, t, reruns);
    debugger_explain_outages(d->outages, d->seq, d->colour, &d->answer);
    add_request(d, t);
    const bool is_about_outage_or_bound = why.trail.n > 0;
    if (waits && !is_about_outage_or_bound) {
        sim_text_format(&d->answer, "\nThe run fails at event %" PRIu64 ".\n",
                        trace_failing_seq(t));
        add_waiting(d, &why);
    } else if (!waits && t->imported && why.lines_n) {
        sim_text_put(&d->answer, "\nAt the end of the logs:\n");
        add_waiting(d, &why);
    }
}

/* reruns: about the failure at this event, or NULL. */
static void explain_event(debugger *d, const trace_reruns *reruns)
{
    trace with_reruns = *d->trace;
    with_reruns.reruns = reruns;
    if (trace_is_failure(&d->trace->events[d->seq - 1]) || d->seq == d->trace->events_n)
        explain_failure(d, &with_reruns, reruns);
    else
        explain_earlier_event(d, &with_reruns, reruns);
}

static bool command_why(debugger *d, const char *unused)
{
    (void)unused;
    rerun_result found;
    const bool is_at_failed_line = debugger_has_failure(d->trace) &&
                                   d->trace->events[d->seq - 1].kind != SIM_EVENT_VIOLATION &&
                                   d->seq == trace_failing_seq(d->trace);
    const bool has_reruns = is_at_failed_line && branches_find_reruns(&d->branches, &found);
    explain_event(d, has_reruns ? &found.report : NULL);
    if (is_at_failed_line && d->branches.rerun_differs) {
        sim_text_put(&d->answer, "no changes were tried, because the rerun diverges\n");
        branches_put_limits(&d->branches, &d->answer);
    }
    return true;
}

/* ---- branches ----------------------------------------------------------------------- */

/* The web page has no files, and its editor takes the place of branches. */
#ifndef __wasm__
static void add_verdict(debugger *d)
{
    const trace_footer *footer = &d->trace->footer;
    uint64_t expects = footer->expects;
    for (const trace_event *e = d->trace->events; e < d->trace->events + d->trace->events_n;
         e++)
        expects += trace_verb(e) == SIM_VERB_AWAIT || trace_verb(e) == SIM_VERB_NEVER;
    if (debugger_has_failure(d->trace) && *footer->why)
        sim_text_format(&d->answer, "%s: %s\n", footer->result, footer->why);
    else
        sim_text_format(&d->answer, "%s (%" PRIu64 " expectation%s, %" PRIu64 " events)\n",
                        footer->result, expects, sim_plural(expects), footer->events);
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
        /* The branch has the other settings already. */
        const scenario_settings settings = {.engine = d->trace->header.engine};
        sim_text file = {0};
        scenario_write_with_settings(trace_or_empty(text.at), &settings, &file);
        if (file.len)
            scenario_expect_errors(&file);
        saved = write_saved(d, path.at, file.at, force, argument);
        sim_text_free(&file);
    }
    sim_text_free(&path);
    sim_text_free(&text);
    return saved;
}

static bool command_save(debugger *d, const char *argument)
{
    return save(d, argument, /*force=*/false);
}

static bool command_save_forced(debugger *d, const char *argument)
{
    return save(d, argument, /*force=*/true);
}

/* The screen applies the filters, also to later branches. */
static bool command_hide(debugger *d, const char *filter)
{
    d->switches++;
    if (!*filter) {
        d->hidings_n = 0;
        sim_text_put(&d->answer, "no message is hidden\n");
        return true;
    }
    if (d->hidings_n == DEBUGGER_HIDINGS_MAX) {
        sim_text_put(&d->answer, "there are too many filters\n  = :hide removes them\n");
        return false;
    }
    bool *selected = message_filter_select(&d->branches, filter, SIM_EVENT_SEND, &d->answer);
    if (!selected)
        return false;
    uint64_t n = 0;
    for (uint64_t seq = 1; seq <= d->trace->events_n; seq++)
        n += selected[seq];
    free(selected);
    d->hidings[d->hidings_n++] = sim_arena_string(&d->arena, filter);
    sim_text_format(&d->answer, "this hides %" PRIu64 " message%s in the diagram\n", n,
                    sim_plural(n));
    return true;
}

static bool command_debug(debugger *d, const char *argument)
{
    (void)argument;
    return d->open_source(d);
}

static bool command_quit(debugger *d, const char *unused)
{
    (void)unused;
    d->done = true;
    return true;
}
#endif

/* ---- the table ---------------------------------------------------------------------- */

static bool command_help(debugger *d, const char *topic);

enum {
    MOVES = 1,           /* it goes to another event */
    REPEATS = 2,         /* it is kept in d->repeated, to be given again */
    TAKES_CONDITION = 4, /* Tab offers nodes and conditions */
    TAKES_DETAIL = 8,    /* Tab offers a node's fields and details */
};

static const struct command {
    const char *name;
    const char *arguments; /* in brackets if they are optional */
    const char *help;
    bool (*run)(debugger *d, const char *arguments); /* false: a mistake */
    unsigned flags;
    const char *aliases; /* of gdb and rr, with blanks between them */
} commands[] = {
    {"step", "[N]", "go to the next event", debugger_step, MOVES | REPEATS,
     "s si stepi ni nexti"},
    {"next", "[N]", "go to the next command of the scenario", debugger_next, MOVES | REPEATS,
     "n"},
    {"finish", "", "go to the last event of this command", debugger_finish, MOVES, "fin"},
    {"continue", "[N]", "go to the next breakpoint or watch", debugger_continue,
     MOVES | REPEATS, "c"},
    {"until", "POSITION", "go to the next CONDITION, LINE or message such as #7",
     debugger_until, MOVES | REPEATS | TAKES_CONDITION, "u"},
    {"reverse-step", "[N]", "go to the previous event", debugger_reverse_step, MOVES | REPEATS,
     "rs rsi reverse-stepi rni reverse-nexti"},
    {"reverse-next", "[N]", "go to the previous command", debugger_reverse_next,
     MOVES | REPEATS, "rn"},
    {"reverse-finish", "", "go to the first event of this command", debugger_reverse_finish,
     MOVES, ""},
    {"reverse", "[N]", "go to the previous breakpoint or watch", debugger_reverse,
     MOVES | REPEATS, "rc reverse-continue reverse-cont"},
    {"back", "POSITION", "as :until, backward", debugger_back,
     MOVES | REPEATS | TAKES_CONDITION, ""},
    {"up", "[N]", "go to the cause", debugger_up, MOVES | REPEATS, ""},
    {"down", "[N]", "go back from :up, or to the first effect", debugger_down, MOVES | REPEATS,
     ""},
    {"goto", "EVENT", "go to an event, a time, or a message's send", debugger_goto, MOVES,
     "seek"},
    {"run", "[EVENT]", "go from the start to the first breakpoint or watch", debugger_run,
     MOVES, "r"},
    {"break", "[POSITION]", "stop there, such as: 12 if n3 leader; alone: list", debugger_break,
     TAKES_CONDITION, "b br"},
    {"tbreak", "POSITION", "the same, only once", debugger_break_once, TAKES_CONDITION, ""},
    {"watch", "NODES FIELD", "stop where this value or a CONDITION changes: leader term",
     debugger_watch, 0, ""},
    {"condition", "N [IF]", "change the condition after the `if` of a breakpoint",
     debugger_condition, TAKES_CONDITION, ""},
    {"delete", "[N…]", "remove these breakpoints or watches, or all", debugger_delete, 0,
     "d de"},
    {"clear", "LINE", "remove the breakpoints on a line", debugger_clear, 0, ""},
    {"disable", "[N…]", "pass over these breakpoints or watches, or all", debugger_disable, 0,
     "dis"},
    {"enable", "[N…]", "stop at them again", debugger_enable, 0, ""},
    {"print", "WHAT", "show a NODE [FIELD], #7, 2@1, REQUEST, CLIENT or CONDITION",
     debugger_print_value, TAKES_CONDITION | TAKES_DETAIL, "p"},
    {"display", "[WHAT]", "the same after each move", command_display,
     TAKES_CONDITION | TAKES_DETAIL, ""},
    {"undisplay", "[N]", "remove one display, or all", command_undisplay, 0, ""},
    {"summary", "", "list the lines of the summary, and mark the current one",
     debugger_list_rows, 0, ""},
    {"frame", "", "show the current event", command_frame, 0, "f when"},
    {"list", "[LINE]", "show the scenario, with the effect of each line", command_list, 0, "l"},
    {"info", "[break]", "show all nodes, or the breakpoints and watches", command_info, 0, "i"},
    {"log", "NODE", "show a node's log", command_log, 0, ""},
    {"queue", "", "show all messages in flight", command_queue, 0, ""},
    {"why", "", "show the causes, and why a stuck run waits; also :bt", command_why, 0,
     "bt backtrace where"},
#ifndef __wasm__
    {"hide", "[FILTER]", "leave heartbeats or other messages out; alone: show all",
     command_hide, 0, ""},
    {"debug", "", "open gdb, Delve or pdb in the call that made this event", command_debug, 0,
     ""},
    {"do", "COMMAND", "start or extend a branch with a scenario command", command_do, MOVES,
     ""},
    {"resume", "", "run the rest of the scenario on this branch", command_resume, MOVES, ""},
    {"undo", "", "remove the last step of the branch", command_undo, MOVES, ""},
    {"save", "FILE", "write the branch as a scenario", command_save, 0, ""},
    {"save!", "FILE", "the same, even over a file that you wrote or edited",
     command_save_forced, 0, ""},
#endif
    {"help", "[WORD]", "show this list, or explain a command or a word", command_help, 0, "h"},
#ifndef __wasm__
    {"quit", "", "quit", command_quit, 0, "q exit"},
#endif
};
enum { COMMANDS = sizeof commands / sizeof *commands };

/* By its name or an alias. */
static const struct command *command_named(const char *line)
{
    const size_t len = debugger_word_len(line);
    for (const struct command *c = commands; c < commands + COMMANDS; c++)
        if (sim_has_word(c->name, line, len) || sim_has_word(c->aliases, line, len))
            return c;
    return NULL;
}

/* As in gdb, the beginning of only one name is enough. */
static const struct command *command_of(const char *line)
{
    const size_t len = debugger_word_len(line);
    const struct command *found = command_named(line);
    if (found || len < 2 || sim_has_word("do", line, len)) /* the web page has no :do */
        return found;
    for (const struct command *c = commands; c < commands + COMMANDS; c++) {
        if (strncmp(c->name, line, len) != 0)
            continue;
        if (found)
            return NULL;
        found = c;
    }
    return found;
}

bool debugger_is_command(const char *line)
{
    return debugger_word_len(line) > 1 && command_of(line);
}

static void list_command(const struct command *c, sim_text *out)
{
    sim_text_format(out, "  :%s %s", c->name, c->arguments);
    sim_text_pad(out, 23);
    sim_text_format(out, "%s\n", c->help);
}

static void put_fields(bool with_details, const char *before, const char *after, sim_text *out)
{
    for (size_t i = 0; i < DEBUGGER_FIELDS; i++)
        sim_text_format(out, "%s%s%s", before, debugger_fields[i].name, after);
    for (node_detail i = 0; i < DETAIL_ALL; i++)
        if (with_details || i == DETAIL_MATCH)
            sim_text_format(out, "%s%s%s", before, node_detail_names[i], after);
}

void debugger_list_commands(sim_text *out)
{
    for (const struct command *c = commands; c < commands + COMMANDS; c++)
        list_command(c, out);
}

static void explain_command(const struct command *c, sim_text *out)
{
    list_command(c, out);
    if (*c->aliases)
        sim_text_format(out, "  Other names: %s\n", c->aliases);
    if (strstr(c->arguments, "POSITION"))
        sim_text_put(
            out,
            "  A POSITION is where a condition becomes true (n1 leader), a line begins (12),"
            " something happens to a message (#7, deliver #7), or any such event or message "
            "comes"
            " (drop, RequestVote, deliver n1 -> n2). 'if CONDITION' "
            "may follow it.\n");
    if (c->run != debugger_watch && !(c->flags & TAKES_DETAIL))
        return;
    sim_text_put(out, "  Fields:");
    put_fields(c->flags & TAKES_DETAIL, " ", "", out);
    sim_text_char(out, '\n');
}

/* A word such as `resume` is a command of both the debugger and the language. */
static bool command_help(debugger *d, const char *topic)
{
    topic += *topic == ':';
    const struct command *c = command_named(topic);
    sim_text of_language = {0};
    if (c)
        explain_command(c, &d->answer);
    if (*topic && scenario_help(topic, &of_language) &&
        (!c || sim_starts_with(of_language.at, topic)))
        sim_text_format(&d->answer, "%s%s", c ? "\n" : "", of_language.at);
    else if (!c && !scenario_help_related(topic, &d->answer))
        debugger_list_commands(&d->answer);
    sim_text_free(&of_language);
    return true;
}

/* Whether the line would be no mistake at the end of the scenario. */
static bool is_scenario_command(const debugger *d, const char *line)
{
    const trace_header *h = &d->branches.original->header;
    if (!h->source_n)
        return false;
    sim_text text =
        sim_text_formatted("%.*s\n%s\n", (int)h->source->len, h->source->text, line);
    uint32_t number = 0;
    for (const char *at = text.at; *at; at++)
        number += *at == '\n';
    scenario_diagnostics mistakes = {0};
    scenario_free(scenario_parse("", text.at, text.len, NULL, NULL, &mistakes));
    bool is_valid = true;
    for (uint32_t i = 0; i < mistakes.n; i++)
        is_valid &= mistakes.at[i].warning || mistakes.at[i].line != number;
    scenario_diagnostics_free(&mistakes);
    sim_text_free(&text);
    return is_valid;
}

static void explain_unknown(debugger *d, const char *line)
{
    const char *word = sim_arena_text(&d->arena, line, debugger_word_len(line));
    sim_text_format(&d->answer, "there is no command ':%s'\n  = ", word);
    if (strcmp(word, "do") == 0) { /* only the playground lacks it */
        const char *command = debugger_next_word(line);
        if (*command)
            sim_text_format(&d->answer, "write '%s' into the scenario\n", command);
        else
            sim_text_put(&d->answer, "write the command into the scenario\n");
        return;
    }
    const scenario_command_info *row;
    for (uint32_t i = 0; (row = scenario_row(scenario_commands, i, NULL)) != NULL; i++)
        if (strcmp(row->name, word) == 0 && is_scenario_command(d, line)) {
            sim_text_format(&d->answer,
                            command_named("do") ? "did you mean ':do %s'?\n"
                                                : "write '%s' into the scenario\n",
                            line);
            return;
        }
    const char *names[COMMANDS];
    bool is_ambiguous = false; /* the word begins some names */
    for (size_t i = 0; i < COMMANDS; i++) {
        names[i] = commands[i].name;
        if (!sim_starts_with(names[i], word))
            continue;
        sim_text_format(&d->answer, "%s :%s", is_ambiguous ? "," : "it could be", names[i]);
        is_ambiguous = true;
    }
    if (!is_ambiguous)
        sim_text_put(&d->answer, cmd_hint_near(sim_text_nearest(word, names, COMMANDS),
                                               ":help lists them"));
    sim_text_char(&d->answer, '\n');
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

static bool fits_usage(const struct command *c, const char *arguments)
{
    const bool is_optional = *c->arguments == '[';
    const bool is_wanted = *c->arguments != '\0';
    const bool is_given = *arguments != '\0';
    return is_optional || is_wanted == is_given;
}

void debugger_command(debugger *d, char *line)
{
    const char *text = tidy(line), *arguments = debugger_next_word(text);
    const struct command *c = command_of(text);
    bool succeeded = false;
    if (!*text)
        return;
    trace_model_seek(d->model, d->seq);
    d->focus = 0;
    if (!c)
        explain_unknown(d, text);
    else if (!fits_usage(c, arguments))
        sim_text_format(&d->answer, "usage: :%s%s%s\n", c->name, *arguments ? "" : " ",
                        c->arguments);
    else
        succeeded = c->run(d, arguments);
    if (!succeeded && cmd_interrupted)
        sim_text_put(&d->answer, "interrupted\n");
    d->mistakes += !succeeded;
    d->only_answers = !succeeded || !(c->flags & MOVES);
    if (d->only_answers)
        return;
    if (!(c->flags & REPEATS))
        d->repeated = NULL;
    else if (!d->repeated || strcmp(d->repeated, text) != 0)
        d->repeated = sim_arena_string(&d->arena, text);
    debugger_show_displays(d);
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
    const struct command *c = command_of(start);
    if (!*start || (c && c->run == command_help))
        for (size_t i = 0; i < COMMANDS; i++)
            sim_text_format(out, "%s\n", commands[i].name);
    if (!c)
        return;
    const bool is_first_argument = !*debugger_next_word(start);
    const bool is_do = strcmp(c->name, "do") == 0;
    /* After its `if`, a watch takes a condition instead of nodes and a field. */
    const bool is_watch = c->run == debugger_watch && !strstr(start, " if ");
    const bool takes_condition =
        c->flags & TAKES_CONDITION || is_do || (c->run == debugger_watch && !is_watch);
    if (c->run == command_help || (is_do && is_first_argument)) {
        scenario_names(offer_word,
                       &(word_filter){is_do ? "command" : "command condition", out});
        return;
    }
    if (c->run == command_info)
        sim_text_put(out, "breakpoints\ndisplay\nframe\nlocals\n");
    if (!is_first_argument && (is_watch || c->flags & TAKES_DETAIL))
        put_fields(!is_watch, "", "\n", out);
    if (!is_first_argument && (is_watch || strstr(c->arguments, "POSITION")))
        sim_text_put(out, "if\n");
    if (!takes_condition && !(is_first_argument && (is_watch || c->run == command_log)))
        return;
    for (uint32_t i = 0; i < t->header.nodes_n; i++)
        sim_text_format(out, "%s\n", t->header.nodes[i]);
    if (is_watch)
        sim_text_put(out, "all\n");
    if (!takes_condition)
        return;
    scenario_names(
        offer_word,
        &(word_filter){strstr(start, " event ") ? "event" : "condition message", out});
    sim_text_put(out, "all\nfollowers\nothers\nnot\nand\nuntil\nwithin\n");
}
