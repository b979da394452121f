/* cmd.c - messages, exit codes and interrupts for every subcommand (see cmd.h). */
#include "tools/wavetank/cli/cmd.h"
#include "sim/engines/outside/guard.h"
#include "sim/base/text.h"
#include "tools/wavetank/io/files.h"
#include "tools/wavetank/io/unfinished.h"
#include "tools/wavetank/load/load.h"
#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

/* ---- messages --------------------------------------------------------------------- */

/* An installed program names a page of the manual by its full path. */
static void print_hint(const char *hint)
{
    static const char manual[] = "share/doc/wavetank";
    const char *page = strstr(hint, "docs/");
    sim_text folder = {0};
    if (page && strstr(page, ".md") && load_beside_program(manual, manual, NULL, &folder))
        fprintf(stderr, "          = %.*s%s/%s\n", (int)(page - hint), hint, folder.at, page);
    else
        fprintf(stderr, "          = %s\n", hint);
    sim_text_free(&folder);
}

static char last_mistake[1024];

const char *cmd_last_mistake(void)
{
    return *last_mistake ? last_mistake : NULL;
}

static void __attribute__((format(printf, 2, 0)))
print_mistake(const char *hint, const char *format, va_list args)
{
    fflush(stdout); /* so that both streams in one terminal keep their order */
    fputs("wavetank: ", stderr);
    vfprintf(stderr, format, args);
    fputc('\n', stderr);
    if (hint)
        print_hint(hint);
}

void cmd_message(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    print_mistake(NULL, format, args);
    va_end(args);
}

int cmd_mistake(const char *hint, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    vsnprintf(last_mistake, sizeof last_mistake, format, args);
    va_end(args);
    va_start(args, format);
    print_mistake(hint, format, args);
    va_end(args);
    return CMD_USAGE;
}

int cmd_system_failed(const char *why)
{
    cmd_mistake(NULL, "%s", why);
    return CMD_SYSTEM;
}

int cmd_write_failed(const files_error *error)
{
    return error->refused ? cmd_mistake(CMD_REFUSED_HINT, "%s", error->text)
                          : cmd_system_failed(error->text);
}

const char *cmd_hint_near(const char *near, const char *otherwise)
{
    static char hint[160];
    snprintf(hint, sizeof hint, "did you mean '%s'?", near ? near : "");
    return near ? hint : otherwise;
}

void cmd_worsen(int *code, int other)
{
    static const int order[] = {CMD_INTERRUPTED, CMD_SYSTEM, CMD_USAGE, CMD_NO_PROGRESS,
                                CMD_FAILED};
    for (size_t i = 0; i < sizeof order / sizeof *order && *code != order[i]; i++)
        if (other == order[i])
            *code = other;
}

int cmd_flush(int code)
{
    sim_text moved = sim_text_of("");
    files_say_moved(&moved);
    (void)fputs(moved.at, stderr);
    sim_text_free(&moved);
    if (fflush(stdout) == 0 && !ferror(stdout))
        return code;
    if (cmd_stdout_errno == EPIPE) /* the reader had enough */
        return code;
    cmd_message("cannot write to standard output: %s", strerror(cmd_stdout_errno));
    cmd_worsen(&code, CMD_SYSTEM);
    return code;
}

uint64_t cmd_wall_us(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

/* ---- interruption ----------------------------------------------------------------- */

volatile bool cmd_interrupted, cmd_makes_files;

static int64_t interrupted_ms;
static bool once;

/* Some who start programs signal them once themselves and once with their group: that is
 * one interrupt, not two. */
enum { SAME_INTERRUPT_MS = 300 };

static void interrupt(int number, siginfo_t *info, void *context)
{
    (void)context;
    outside_guard_own_signal(number, info);
    if (cmd_makes_files) {
        unfinished_abandon();
        _exit(CMD_INTERRUPTED);
    }
    if (!cmd_interrupted) {
        interrupted_ms = os_now_ms();
        cmd_interrupted = true;
    } else if (!once && os_now_ms() - interrupted_ms >= SAME_INTERRUPT_MS) {
        unfinished_abandon();
        signal(number, SIG_DFL);
        raise(number);
    }
}

bool cmd_is_interrupted(void)
{
    return cmd_interrupted;
}

void cmd_interrupt_once(void)
{
    once = true;
}

void cmd_catch_interrupt(void)
{
    struct sigaction action = {.sa_sigaction = interrupt, .sa_flags = SA_SIGINFO};
    sigemptyset(&action.sa_mask);
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
}

/* ---- the table -------------------------------------------------------------------- */

const cmd *cmd_find(const cmd *const *all, const char *name)
{
    while (*all && strcmp((*all)->name, name) != 0)
        all++;
    return *all;
}

const char *cmd_nearest(const cmd *const *all, const char *name)
{
    const char *names[CMD_SUBCOMMANDS_MAX];
    size_t n = 0;
    for (; all[n] && n < CMD_SUBCOMMANDS_MAX; n++)
        names[n] = all[n]->name;
    return sim_text_nearest(name, names, n);
}
