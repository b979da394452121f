/* main.c - the program: which subcommands there are, and the way to each. */
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/engines/outside/folder_place.h"
#include "sim/engines/outside/guard.h"
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/cli/failed_assertion.h"
#include "tools/wavetank/cli/guess.h"
#include "tools/wavetank/io/files.h"
#include "tools/wavetank/io/unfinished.h"
#include "tools/wavetank/load/load.h"
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Each is cmd_NAME in a file of its own.  help_groups.c sorts them by job. */
#define SUBCOMMANDS(X)                                                                         \
    X(run)                                                                                     \
    X(fuzz)                                                                                    \
    X(shrink)                                                                                  \
    X(conformance)                                                                             \
    X(replay)                                                                                  \
    X(diff)                                                                                    \
    X(render)                                                                                  \
    X(page)                                                                                    \
    X(docs)                                                                                    \
    X(check)                                                                                   \
    X(import)                                                                                  \
    X(merge)                                                                                   \
    X(features)                                                                                \
    X(explain)                                                                                 \
    X(new)                                                                                     \
    X(lsp)                                                                                     \
    X(help)                                                                                    \
    X(version)

#define DECLARE(name) extern const cmd cmd_##name;
#define LIST(name)    &cmd_##name,
SUBCOMMANDS(DECLARE)
static const cmd *const all[] = {SUBCOMMANDS(LIST) NULL};

static void no_memory(size_t bytes)
{
    static const char text[] = "wavetank: out of memory\n";
    (void)bytes;
    unfinished_abandon();
    if (write(STDERR_FILENO, text, sizeof text - 1) < 0)
        _exit(CMD_SYSTEM);
    _exit(CMD_SYSTEM);
}

/* Runs in a signal handler. */
static void end_after_fault(const char *words, int signal)
{
    const char *const parts[] = {"wavetank: the process ",
                                 signal == SIGABRT ? "aborted" : "crashed", ": ", words, "\n"};
    unfinished_abandon();
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        if (!cmd_write(STDERR_FILENO, parts[i], strlen(parts[i])))
            break;
    _exit(CMD_SYSTEM);
}

static int unknown(const char *word)
{
    const char *command = guess_command();
    if (files_ends_in(word, ".scenario") || load_has_trace_ending(word))
        return cmd_mistake(command, "'%s' is a file, and a subcommand comes first", word);
    return cmd_mistake(command ? command : "see: wavetank help", "there is no subcommand '%s'",
                       word);
}

int main(int argc, char **argv)
{
    if (argc == 3 && strcmp(argv[1], LINE_LIBRARY_HOST) == 0)
        return line_library_serve(argv[2]);
    signal(SIGPIPE, SIG_IGN); /* a closed pipe is an error of write */
    signal(SIGXFSZ, SIG_IGN); /* so is a file that may not grow */
    sim_memory_on_failure(no_memory);
    outside_stop = &cmd_interrupted;
    outside_guard_main_process(end_after_fault);
    failed_assertion_catch();
    cmd_clean_streams();
    char help[] = "help", version[] = "version";
    if (argc < 2) {
        char *none[] = {help, NULL};
        cmd_call(&cmd_help, all, 1, none);
        return cmd_flush(CMD_USAGE);
    }
    if (strcmp(argv[1], "-h") == 0) {
        cmd_short_overview(all, stdout);
        return cmd_flush(CMD_OK);
    }
    if (strcmp(argv[1], "--help") == 0)
        argv[1] = help;
    if (strcmp(argv[1], "--version") == 0 || strcmp(argv[1], "-V") == 0)
        argv[1] = version;
    guess_remember(all, argc, argv);
    const cmd *c = cmd_find(all, argv[1]);
    folder_place_watch();
    int code = cmd_flush(c ? cmd_call(c, all, argc - 1, argv + 1) : unknown(argv[1]));
    if (folder_place_was_full())
        cmd_worsen(&code, cmd_system_failed("the file system of the nodes' folders is full; "
                                            "set TMPDIR to another place"));
    outside_limit_exit(code == CMD_OK ? CMD_FAILED : code);
    return code;
}
