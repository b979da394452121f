/* source_session.c - stops a debugger such as gdb in the engine's call that made an event.
 *
 * A first run, in a child process, finds the number of that call.  A second run counts the
 * calls, and stops at that one.  It runs in a child too, unless the user has started Wavetank
 * itself under a debugger. */
#include "tools/wavetank/replay/source_session.h"
#include "sim/call_watch.h"
#include "sim/engines/outside/outside.h"
#include "sim/os/os.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/replay/engine_calls.h"
#include "tools/wavetank/replay/session_keeper.h"
#include "tools/wavetank/replay/source_debuggers.h"

#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

static struct session {
    const trace *t;
    uint64_t seq;
    branch_run run;
    source_debugger kind;
    bool is_debugged;    /* by the user's own debugger */
    uint64_t calls_left; /* up to and including the wanted one */
    int input;           /* becomes the standard input in start_child() */
    int arrival[2]; /* a pipe, which gets the function's address when the run is at the call */
} session;

uint64_t source_session_isolate(uint64_t (*function)(void *self, sim_text *out), void *self,
                                uint64_t otherwise, sim_text *out)
{
    FILE *file = fdopen(os_scratch_file(), "w+");
    if (!file)
        return otherwise;
    os_child child;
    uint64_t result;
    (void)fflush(NULL);
    if (os_child_start(&child, false) == 0) {
        sim_text text = {0};
        outside_close_log();
        result = function(self, &text);
        (void)fwrite(&result, sizeof result, 1, file);
        (void)fwrite(trace_or_empty(text.at), 1, text.len, file);
        session_keeper_exit(fflush(NULL) != 0);
    }
    os_child_wait(&child);
    if (os_child_end(&child) != 0 || fseek(file, 0, SEEK_SET) != 0 ||
        fread(&result, sizeof result, 1, file) != 1)
        result = otherwise;
    for (char piece[BUFSIZ]; !feof(file) && !ferror(file);)
        sim_text_add(out, piece, fread(piece, 1, sizeof piece, file));
    (void)fclose(file);
    return result;
}

static uint64_t find_call(void *self, sim_text *words)
{
    struct session *s = self;
    (void)signal(SIGINT, SIG_DFL);
    return engine_calls_find(s->t, &s->run, s->seq, words);
}

/* ---- the run that stops ---- */

static void wait_for_ide(void)
{
    const bool asks = isatty(STDIN_FILENO);
    printf("No debugger is started. In Java, set a breakpoint in "
           "wavetank.Wavetank.debugStop().\n%s",
           asks ? "Attach your IDE to the engine, and then press Enter.\n" : "");
    (void)fflush(stdout);
    for (char key = 0; asks && key != '\n' && read(STDIN_FILENO, &key, 1) == 1;)
        continue;
}

/* Called before a call that gives the engine an input.  function: its address, or 0 if the
 * engine is a separate program.  True asks the caller to stop a debugger at this call. */
static bool count_call(sim_id node, const char *name, uintptr_t function)
{
    enum { PAUSE_MS = 10 };
    (void)node, (void)name;
    if (--session.calls_left)
        return false;
    sim_call_watch = NULL;
    const bool is_program = !function;
    if (!session.is_debugged) { /* this is the child of run_in_child() */
        if (!is_program)        /* Ctrl-C at the prompt is only for gdb */
            setpgid(0, 0);
        if (write(session.arrival[1], &function, sizeof function) < 0)
            return false;
    }
    if (session.kind == SOURCE_IDE) {
        wait_for_ide();
        return true;
    }
    if (session.is_debugged && is_program) { /* that debugger cannot follow into a program */
        SIM_STOP_DEBUGGER();
        return false;
    }
    if (session.is_debugged || is_program) /* the engine is under a debugger already */
        return true;
    /* The parent now attaches gdb, and gives it the function's address. */
    while (!os_is_debugged())
        poll(NULL, 0, PAUSE_MS);
    return false;
}

static void raise_trap(void)
{
    (void)raise(SIGTRAP);
}

static void ignore_actions(const sim_actions *todo)
{
    (void)todo;
}

static void run_to_call(void)
{
    static const sim_call_watcher watcher = {count_call, ignore_actions};
    const bool is_attached = session.kind == SOURCE_GDB_ATTACHED || session.is_debugged;
    const bool starts_debugger = !is_attached && session.kind != SOURCE_IDE;
    run *ran = &session.run.result;
    outside_begin_debugging(starts_debugger ? source_debugger_run : NULL);
    sim_call_watch = &watcher;
    sim_raise_trap = raise_trap;
    const bool has_run = run_up_to(session.run.last_seq, session.run.scenario,
                                   &session.run.options, &(scenario_diagnostics){0}, ran);
    /* A user who has quit the debugger is not told the ending.  A plug-in then runs on alone,
     * and a program seems to have failed. */
    const bool has_quit =
        is_attached ? !os_is_debugged() : starts_debugger && ran->outcome.engine_failed;
    if (has_run && !has_quit) {
        const char *why = ran->trace->footer.why;
        if (ran->outcome.result == SCENARIO_STOPPED)
            why = "its trace stops here";
        printf("The run has ended: %s\n", *why ? why : "passed");
    }
    sim_call_watch = NULL;
    (void)fflush(NULL);
}

/* Forks, and returns true in the child. */
static bool start_child(os_child *child)
{
    if (os_child_start(child, false) != 0)
        return false;
    dup2(session.input, STDIN_FILENO);
    return true;
}

/* Returns whether the run has reached the call. */
static bool run_in_child(void)
{
    os_child runner, gdb = {0};
    if (!os_pipe(session.arrival))
        return false;
    if (start_child(&runner)) {
        if (session.kind == SOURCE_IDE)
            (void)signal(SIGINT, SIG_DFL);
        os_allow_debugger();
        run_to_call();
        session_keeper_exit(EXIT_SUCCESS);
    }
    close(session.arrival[1]);
    uintptr_t function = 0;
    const bool has_arrived = read(session.arrival[0], &function, sizeof function) > 0;
    if (function && start_child(&gdb)) {
        (void)signal(SIGINT, SIG_DFL);
        source_debugger_attach(runner.pid, function);
        perror("wavetank: gdb");
        _exit(SOURCE_NOT_ATTACHED);
    }
    os_child_wait(function ? &gdb : &runner);
    const int status = os_child_end(&gdb);
    os_child_end(&runner);
    return has_arrived && !(WIFEXITED(status) && WEXITSTATUS(status) == SOURCE_NOT_ATTACHED);
}

static bool run_in_this_process(void)
{
    run_to_call();
    return !session.calls_left;
}

/* Meanwhile Ctrl-C is for the debugger, and the other signals do not concern our screen. */
static bool debug(void)
{
    static const int numbers[] = {SIGINT, SIGTERM, SIGHUP, SIGTSTP, SIGWINCH};
    enum { SIGNALS = sizeof numbers / sizeof *numbers };
    struct sigaction before[SIGNALS];
    for (int i = 0; i < SIGNALS; i++)
        sigaction(numbers[i],
                  &(struct sigaction){.sa_handler = numbers[i] == SIGINT ? SIG_IGN : SIG_DFL},
                  &before[i]);
    (void)fflush(NULL);
    const bool has_arrived =
        session.is_debugged ? run_in_this_process() : session_keeper_run(run_in_child);
    for (int i = 0; i < SIGNALS; i++)
        sigaction(numbers[i], &before[i], NULL);
    return has_arrived;
}

/* ---- the whole ---- */

static bool find_and_debug(sim_text *why)
{
    session.kind = source_debugger_of(scenario_config(session.run.scenario)->engine, why);
    if (!source_debugger_works(session.kind) ||
        !(session.is_debugged || source_debugger_prepare(session.kind, why)))
        return false;
    sim_text words = {0};
    session.calls_left = source_session_isolate(find_call, &session, 0, &words);
    if (session.calls_left)
        printf("%s", words.at);
    else
        sim_text_put(why, words.len
                              ? words.at
                              : "the run has ended its process\n  = `wavetank run` says how\n");
    sim_text_free(&words);
    if (!session.calls_left)
        return false;
    if (cmd_interrupted) {
        sim_text_put(why, "interrupted\n");
        return false;
    }
    if (debug())
        return true;
    sim_text_put(why, "the run under the debugger has not reached that call\n"
                      "  = check that the debugger can run the engine, and that the engine is "
                      "deterministic\n");
    return false;
}

bool source_session_run(const trace *t, uint64_t seq, int input, sim_text *why)
{
    session =
        (struct session){.t = t, .seq = seq, .input = input, .is_debugged = os_is_debugged()};
    if (!branch_run_prepare(t, &session.run, why))
        return false;
    const bool has_failed = t->first_failure || (t->complete && *t->footer.why);
    const bool has_event = t->events_n && (seq || has_failed);
    if (!has_event)
        sim_text_put(why, "this run has no failure to stop at\n  = choose an event, for "
                          "example with --at E20\n");
    const bool has_stopped = has_event && find_and_debug(why);
    branch_run_free(&session.run);
    return has_stopped;
}
