/* debugger.c - `wavetank replay --step`: one trace, one place in it, and keys that move it.
 *
 * The same table of keys serves the terminal and, when standard input is no terminal,
 * lines of commands. */
#include "tools/wavetank/replay/debugger.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/terminal.h"
#include "tools/wavetank/replay/debugger_commands.h"
#include "tools/wavetank/replay/debugger_moves.h"
#include "tools/wavetank/replay/debugger_search.h"
#include "tools/wavetank/replay/debugger_summary.h"
#include "tools/wavetank/replay/line_editor.h"
#include "tools/wavetank/replay/screen/screen.h"
#include "tools/wavetank/replay/source_session.h"
#include "traces/causes/opening.h"
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- moving ------------------------------------------------------------------------- */

static void say(debugger *s, const char *text)
{
    sim_text_set(&s->message, text);
}

static const trace_event *event_at(const debugger *s, uint64_t seq)
{
    return &s->trace->events[seq - 1];
}

static bool is_message_or_section(const trace_event *e)
{
    return e->kind == SIM_EVENT_SECTION || sim_event_is_message(e->kind);
}

static bool is_section(const trace_event *e)
{
    return e->kind == SIM_EVENT_SECTION;
}

static bool is_judgement(const trace_event *e)
{
    return e->kind == SIM_EVENT_EXPECT || e->kind == SIM_EVENT_VIOLATION;
}

/* By so many events, up to the first or the last one. */
static void move(debugger *s, int64_t by)
{
    const int64_t to = (int64_t)s->seq + by, last = (int64_t)s->trace->events_n;
    if (to < 1 || to > last)
        say(s, to < 1 ? "this is the first event" : "this is the last event");
    s->seq = (uint64_t)(to < 1 ? 1 : to > last ? last : to);
}

static void first(debugger *s, const char *a)
{
    (void)a;
    s->seq = 1;
}
static void last(debugger *s, const char *a)
{
    (void)a;
    s->seq = s->trace->events_n;
}
static void failure(debugger *s, const char *a)
{
    (void)a;
    if (!debugger_has_failure(s->trace)) {
        say(s, "nothing failed in this trace");
        return;
    }
    s->seq = trace_failing_seq(s->trace);
    /* A command could not do what it says.  The screen tells that by itself. */
    if (!s->columns && !trace_is_failure(event_at(s, s->seq)))
        sim_text_format(&s->answer, "%s\n", s->trace->footer.why);
}

static void cause(debugger *s, const char *a)
{
    (void)a;
    say(s, trace_or_empty(debugger_go_to_cause(s)));
}

static void effect(debugger *s, const char *a)
{
    (void)a;
    say(s, trace_or_empty(debugger_go_to_effect(s)));
}

static void next_row(debugger *s, const char *a)
{
    (void)a;
    say(s, trace_or_empty(debugger_go_to_next_row(s)));
}

static void previous_row(debugger *s, const char *a)
{
    (void)a;
    say(s, trace_or_empty(debugger_go_to_previous_row(s)));
}

/* To what caused a fact of the violation, wherever in the trace one stands. */
static void fact(debugger *s, int which)
{
    const uint64_t failing = trace_failing_seq(s->trace);
    const trace_event *e = event_at(s, s->seq);
    if (e->kind != SIM_EVENT_VIOLATION)
        e = event_at(s, failing);
    const uint64_t seq = e->kind == SIM_EVENT_VIOLATION ? trace_violation_seq(e, which) : 0;
    if (seq)
        s->seq = seq;
    else
        say(s, e->kind == SIM_EVENT_VIOLATION ? "no event led to it: it was so from the start"
                                              : "nothing is violated in this trace");
}
static void first_fact(debugger *s, const char *a)
{
    (void)a;
    fact(s, 0);
}
static void other_fact(debugger *s, const char *a)
{
    (void)a;
    fact(s, 1);
}

static void go_to(debugger *s, const char *argument)
{
    s->mistakes += !debugger_goto(s, argument);
}

static void search(debugger *s, const char *argument)
{
    if (*argument) {
        sim_text_set(&s->wanted, argument);
    }
    if (s->wanted.len == 0)
        return;
    if (!s->screen) /* a piped session needs it only for this */
        s->screen = screen_new(s, false);
    const uint64_t found = debugger_search(s, s->screen, s->wanted.at);
    if (!found) {
        sim_text_clear(&s->message);
        sim_text_format(&s->message, "'%s' is nowhere", s->wanted.at);
        return;
    }
    if (found <= s->seq)
        say(s, "searched on from the start");
    s->seq = found;
}

static void remember_jump(debugger *s, uint64_t from)
{
    if (s->seq == from)
        return;
    SIM_APPEND(s->jumps, s->jumps_n, s->jumps_capacity, from);
}

static void jump_back(debugger *s, const char *a)
{
    (void)a;
    if (s->jumps_n)
        s->seq = s->jumps[--s->jumps_n];
    else
        say(s, "there is no jump to return from");
}

static void run_command(debugger *s, char *line)
{
    const uint64_t from = s->seq, steps_n = s->branches.steps_n;
    debugger_command(s, line);
    if (s->branches.steps_n == steps_n)
        remember_jump(s, from);
}

static void show_help(debugger *s, const char *a);
static void quit(debugger *s, const char *a)
{
    (void)a;
    s->done = true;
}

/* A key moves by so many events, or to the nearest one that is wanted, or has a function. */
static const struct key {
    int keys[5]; /* the first one is shown */
    const char *shown, *what;
    int64_t by;
    bool (*wanted)(const trace_event *e);
    void (*act)(debugger *s, const char *argument);
    const char *ask; /* the key wants a word after it */
} keys[] = {
    {{'n', ' ', KEY_RIGHT, KEY_DOWN, '\r'}, "n  space  →", "next event", .by = 1},
    {{'p', KEY_LEFT, KEY_UP, 127, 'b'}, "p  ←", "previous event", .by = -1},
    {{'j', ']'}, "j  ]", "next line of the summary", .act = next_row},
    {{'k', '['}, "k  [", "previous line of the summary", .act = previous_row},
    {{'N'}, "N", "next message or section", .by = 1, .wanted = is_message_or_section},
    {{'P'}, "P", "previous message or section", .by = -1, .wanted = is_message_or_section},
    {{'s'}, "s", "next section", .by = 1, .wanted = is_section},
    {{'S'}, "S", "previous section", .by = -1, .wanted = is_section},
    {{'e'}, "e", "next expectation or violation", .by = 1, .wanted = is_judgement},
    {{'f'}, "f", "the failure, if there is one", .act = failure},
    {{'1'}, "1", "the first of the two events that conflict in a violation", .act = first_fact},
    {{'2'}, "2", "the second of them", .act = other_fact},
    {{'c'},
     "c",
     "the cause: what led to this event, or made an expectation fail",
     .act = cause},
    {{'v'}, "v", "the effect: the first event that this one led to", .act = effect},
    {{'o', 'O' & 0x1f}, "o  Ctrl-O", "return from the last jump", .act = jump_back},
    {{'g'},
     "g SEQ",
     "go to an event, or to a message such as #7",
     .act = go_to,
     .ask = "go to event: "},
    {{'/'}, "/ TEXT", "search on; empty: the same again", .act = search, .ask = "/"},
    {{KEY_PAGE_DOWN, 'd'}, "d  PgDn", "ten events on", .by = 10},
    {{KEY_PAGE_UP, 'u'}, "u  PgUp", "ten events back", .by = -10},
    {{KEY_HOME, '<'}, "<  Home", "the first event", .act = first},
    {{KEY_END, '>'}, ">  End", "the last event", .act = last},
    {{'h', '?'}, "h  ?", "show or hide help", .act = show_help},
    {{'q', KEY_CLOSED}, "q", "quit", .act = quit},
};

/* The nearest event after the current one, or before it, that the key wants. */
static void find(debugger *s, const struct key *k)
{
    const uint64_t by = (uint64_t)k->by; /* -1 wraps round */
    const bool is_rare = k->wanted != is_message_or_section;
    const uint64_t n = is_rare ? s->landmarks.n : s->trace->events_n;
    for (uint64_t i = !is_rare ? s->seq - 1 : k->by > 0 ? 0 : n - 1; i < n; i += by) {
        const uint64_t seq = is_rare ? s->landmarks.at[i] : i + 1;
        if ((k->by > 0 ? seq > s->seq : seq < s->seq) && k->wanted(event_at(s, seq))) {
            s->seq = seq;
            return;
        }
    }
    sim_text_clear(&s->message);
    sim_text_format(&s->message, "there is no %s", k->what);
}

static void press(debugger *s, const struct key *k, const char *argument)
{
    const uint64_t from = s->seq;
    if (k->act)
        k->act(s, argument);
    else if (k->wanted)
        find(s, k);
    else
        move(s, k->by);
    if (k->wanted || (k->act && k->act != jump_back))
        remember_jump(s, from);
    if (s->seq != from)
        debugger_show_displays(s);
}

static void list_keys(bool are_main, sim_text *out)
{
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        if ((strchr("npjkfc/q", keys[i].keys[0]) && keys[i].keys[0] <= '~') != are_main)
            continue;
        sim_text_format(out, "  %s", keys[i].shown);
        sim_text_pad(out, 16);
        sim_text_format(out, "%s\n", keys[i].what);
    }
}

static void show_help(debugger *s, const char *a)
{
    (void)a;
    sim_text *out = &s->answer;
    s->help = s->only_answers = true;
    sim_text_put(out, "Signs\n" SCREEN_LEGEND "Keys\n");
    list_keys(true, out);
    sim_text_put(out, "More keys\n");
    list_keys(false, out);
    sim_text_put(out, "Commands (: opens the command line)\n");
    debugger_list_commands(out);
    sim_text_put(out, "Mouse\n  The wheel moves by a row.  A click goes to a row, a line or a time.\n"
                      "  Hold Shift to select text.\n");
}

static void clear_answer(debugger *s)
{
    sim_text_clear(&s->message);
    sim_text_clear(&s->answer);
    s->help = s->only_answers = false;
    s->scrolled = s->focus = 0;
}

static const struct key *key_of(int code)
{
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        for (size_t k = 0; k < sizeof keys[i].keys / sizeof *keys[i].keys; k++)
            if (keys[i].keys[k] == code && code != 0)
                return &keys[i];
    return NULL;
}

/* ---- line by line -------------------------------------------------------------------- */

static void do_line(debugger *s, char *line)
{
    line[strcspn(line, "\r\n")] = '\0';
    if (line[strspn(line, " \t")] == ':' || debugger_is_command(line)) {
        run_command(s, line);
        return;
    }
    char code = line[0] ? line[0] : 'n'; /* an empty line is "next" */
    const struct key *k = key_of(code);
    const char *argument = line[0] ? line + 1 : line;
    while (*argument == ' ')
        argument++;
    if (!k || (!k->ask && *argument)) {
        sim_text_clear(&s->message);
        sim_text_format(&s->message, "there is no command '%s'; h lists them", line);
        s->mistakes++;
        return;
    }
    press(s, k, argument);
}

/* A source debugger would read ahead in a pipe.  So it gets a copy of the next lines, up to its
 * `quit` or to a line that begins with a colon. */
static void copy_source_commands(int file)
{
    char *line = NULL;
    size_t capacity = 0;
    while (ungetc(getchar(), stdin) != ':' && getline(&line, &capacity, stdin) > 0) {
        line[strcspn(line, "\r\n")] = '\0';
        dprintf(file, "%s\n", line);
        if (strcmp(line, "quit") == 0 || strcmp(line, "q") == 0 || strcmp(line, "exit") == 0)
            break;
    }
    free(line);
    lseek(file, 0, SEEK_SET);
}

static bool open_source_from_lines(debugger *s)
{
    const int file = isatty(STDIN_FILENO) ? -1 : os_scratch_file();
    if (file >= 0)
        copy_source_commands(file);
    const bool has_stopped =
        source_session_run(s->trace, s->seq, file < 0 ? STDIN_FILENO : file, &s->answer);
    if (file >= 0)
        close(file);
    if (has_stopped)
        sim_text_format(&s->answer, "\nback at event %" PRIu64 "\n", s->seq);
    return has_stopped;
}

static int walk_lines(debugger *s)
{
    sim_text out = {0};
    char *line = NULL;
    size_t capacity = 0;
    while (!s->done) {
        sim_text_clear(&out);
        debugger_print(s, &out);
        fputs(out.at, stdout);
        fflush(stdout);
        clear_answer(s);
        const ssize_t len = getline(&line, &capacity, stdin);
        sim_decode_error error;
        if (len < 0 || cmd_interrupted)
            break;
        if (sim_text_is_foreign(line, (size_t)len, &error)) {
            cmd_mistake(error.hint, "replay: standard input: %s", error.text);
            s->mistakes++;
            break;
        }
        do_line(s, line + sim_byte_order_mark_len(line));
    }
    free(line);
    sim_text_free(&out);
    if (cmd_interrupted)
        return CMD_INTERRUPTED;
    return cmd_flush(s->mistakes > 0 ? CMD_USAGE : CMD_OK);
}

/* ---- in the terminal ------------------------------------------------------------------- */

static bool open_source_from_screen(debugger *s)
{
    terminal_close();
    const bool has_stopped = source_session_run(s->trace, s->seq, STDIN_FILENO, &s->answer);
    s->done = !terminal_open();
    return has_stopped;
}

static void ask_command(debugger *s, line_editor *editor)
{
    sim_text line = {0};
    terminal_interrupt_cancels(true);
    if (line_editor_read(editor, ":", &line)) {
        if (!line.len) /* as in gdb */
            sim_text_put(&line, trace_or_empty(s->repeated));
        run_command(s, line.at);
    }
    terminal_interrupt_cancels(false);
    sim_text_free(&line);
}

/* False: the key does not scroll. */
static bool scroll(debugger *s, int code)
{
    int rows, columns;
    terminal_size(&rows, &columns);
    if (code == KEY_DOWN || code == KEY_UP)
        s->scrolled += code == KEY_DOWN ? 1 : -1;
    else if (code == KEY_WHEEL_DOWN || code == KEY_WHEEL_UP)
        s->scrolled += code == KEY_WHEEL_DOWN ? 3 : -3;
    else if (code == ' ' || code == KEY_PAGE_DOWN || code == KEY_PAGE_UP)
        s->scrolled += code == KEY_PAGE_UP ? 2 - rows : rows - 2;
    else if (code == KEY_HOME || code == KEY_END)
        s->scrolled = code == KEY_HOME ? 0 : INT32_MAX;
    else
        return false;
    return true;
}

/* A click beside every target does nothing, because it may only bring the window to the front.
 */
static void do_mouse(debugger *s, const screen *shown, int code)
{
    const uint64_t from = s->seq;
    int row = 0;
    int column = 0;
    terminal_click(&row, &column);
    const uint64_t to = code == KEY_CLICK ? screen_event_at(shown, row, column)
                                          : screen_next_row(shown, code == KEY_WHEEL_DOWN);
    if (!to)
        return;
    clear_answer(s);
    s->seq = to;
    if (code == KEY_CLICK)
        remember_jump(s, from);
    debugger_show_displays(s);
}

/* What a key asks for, such as a text to search, stays out of the history of commands. */
typedef struct prompts {
    line_editor commands, answers;
} prompts;

static void do_key(debugger *s, const screen *shown, prompts *editors, int code)
{
    const struct key *k = key_of(code);
    if (code == KEY_RESIZED || (s->paging && scroll(s, code)))
        return;
    if (code == KEY_CLICK || code == KEY_WHEEL_UP || code == KEY_WHEEL_DOWN) {
        do_mouse(s, shown, code);
        return;
    }
    clear_answer(s);
    if (code == ':') {
        ask_command(s, &editors->commands);
        return;
    }
    if (s->paging && code != KEY_CLOSED && !(k && k->ask)) /* it only closes the page */
        return;
    if (!k) {
        say(s, "h lists the keys");
        return;
    }
    sim_text answer = sim_text_of("");
    if (!k->ask || line_editor_read(&editors->answers, k->ask, &answer))
        press(s, k, answer.at);
    sim_text_free(&answer);
}

/* Without a place, it opens at the guilty step, at a loop's first round, or at the failure.
 * The report's own place shows the reason too. */
static screen *open_screen(debugger *s, uint64_t seq)
{
    screen *shown = screen_new(s, !terminal_has_unicode());
    const uint64_t failing = screen_failure(shown);
    if (!failing)
        return shown;
    const uint64_t opening = trace_opening_seq(s->trace, failing);
    screen_explain_at(shown, opening);
    if (!seq) {
        /* The outage of a bound is only offered, because the bound is stated at the failure. */
        const bool is_outage = opening == trace_replay_seq(s->trace, failing);
        s->seq = is_outage ? failing : opening;
    }
    return shown;
}

static int walk_screen(debugger *s, uint64_t seq)
{
    screen *shown = s->screen = open_screen(s, seq);
    sim_text out = {0};
    prompts editors = {.commands = {.words = debugger_complete, .self = s}};
    int code = CMD_OK;
    while (!s->done) {
        int rows, columns;
        terminal_size(&rows, &columns);
        sim_text_clear(&out);
        screen_draw(shown, rows, columns, &out);
        terminal_draw(&out);
        int key = terminal_key();
        if (key == KEY_CLOSED)
            code = CMD_INTERRUPTED;
        do_key(s, shown, &editors, key);
    }
    line_editor_free(&editors.commands);
    line_editor_free(&editors.answers);
    sim_text_free(&out);
    return code;
}

int debugger_walk(const trace *t, const char *path, uint64_t seq, bool hide_bug)
{
    if (t->events_n == 0) {
        cmd_message("replay: the trace has no events");
        return CMD_USAGE;
    }
    debugger s = {.path = path, .hide_bug = hide_bug, .branches.original = t};
    debugger_switch_trace(&s, seq ? seq : 1);
    int code;
    if (terminal_open()) {
        s.colour = cmd_colour(stdout);
        s.open_source = open_source_from_screen;
        code = walk_screen(&s, seq);
        terminal_close();
    } else {
        s.open_source = open_source_from_lines;
        code = walk_lines(&s);
    }
    if (s.screen)
        screen_free(s.screen);
    debugger_free(&s);
    return code;
}
