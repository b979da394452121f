/* search.c - runs `wavetank fuzz` as a test (see wavetank_test.h).
 *
 * A search ends by itself, without losing a finding, when the pipe of its output is closed.  So
 * it gets its own process group: at Ctrl-C, Check kills the whole group of a test at once. */
#include "sim/os/os.h"
#include "tools/c_tests/inner.h"
#include "tools/wavetank/io/files.h"

#include <assert.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { LOOK_AT_RUNNER_MS = 100, NOT_STARTED = 127 };

static const char default_seeds[] = "1000";

static bool is_count(const char *text)
{
    return !text[strspn(text, "0123456789")] && text[strspn(text, "0")];
}

/* If this program has AddressSanitizer, the plug-in has it too, and needs its runtime to be
 * loaded first.  A runtime that is linked statically has no file to load. */
static void preload_sanitizer(void)
{
    const void *function = dlsym(RTLD_DEFAULT, "__asan_init");
    Dl_info runtime, program;
    if (function && dladdr(function, &runtime) && dladdr(default_seeds, &program) &&
        runtime.dli_fbase != program.dli_fbase)
        setenv("LD_PRELOAD", runtime.dli_fname, 0);
}

static _Noreturn void become_search(const char *plugin, const char *seeds, int output)
{
    sim_text range = sim_text_formatted("1..%s", seeds);
    const char *waived = getenv("WAVETANK_WAIVE");
    const char *more[4] = {NULL};
    size_t n = 0;
    if (files_is_folder("found")) {
        more[n++] = "--known";
        more[n++] = "found";
    }
    if (waived && *waived) {
        more[n++] = "--waive";
        more[n] = waived;
    }
    setpgid(0, 0);
    dup2(open("/dev/null", O_RDONLY), STDIN_FILENO);
    dup2(output, STDOUT_FILENO);
    dup2(output, STDERR_FILENO);
    preload_sanitizer();
    execlp(c_test_program(), c_test_program(), "fuzz", "--engine", plugin, "--seeds", range.at,
           "--found", "found", more[0], more[1], more[2], more[3], (char *)NULL);
    _exit(NOT_STARTED);
}

/* Check's child outlives a runner that is killed, and would keep the pipe open. */
static void read_output(int from, sim_text *out)
{
    const pid_t runner = c_test_runner();
    const bool is_child = getppid() == runner;
    while (!is_child || getppid() == runner) {
        if (poll(&(struct pollfd){.fd = from, .events = POLLIN}, 1, LOOK_AT_RUNNER_MS) <= 0)
            continue;
        char piece[4096];
        const ssize_t n = read(from, piece, sizeof piece);
        if (n == 0 || (n < 0 && errno != EINTR))
            return;
        sim_text_add(out, piece, n > 0 ? (size_t)n : 0);
    }
}

/* Returns the status as from waitpid(), or -1 with errno. */
static int run_search(const char *plugin, const char *seeds)
{
    int ends[2], status = -1;
    if (!os_pipe(ends))
        return -1;
    const pid_t child = fork();
    if (child == 0)
        become_search(plugin, seeds, ends[1]);
    close(ends[1]);
    sim_text output = {0};
    if (child > 0)
        read_output(ends[0], &output);
    close(ends[0]);
    while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR)
        continue;
    c_test_print(output.at);
    sim_text_free(&output);
    return status;
}

static wavetank_result result_of(int status)
{
    if (status < 0)
        return c_test_result(WAVETANK_FAILED, 0, "cannot run the search: %s", strerror(errno));
    if (!WIFEXITED(status))
        return c_test_result(WAVETANK_FAILED, 0, "wavetank ended with signal %d",
                             WTERMSIG(status));
    switch (WEXITSTATUS(status)) {
    case 0:
        return (wavetank_result){.verdict = WAVETANK_PASSED};
    case 1:
        return c_test_result(WAVETANK_FAILED, 0,
                             "Each new finding in found/ is a test from now on.");
    case NOT_STARTED:
        return c_test_result(WAVETANK_FAILED, 0,
                             "cannot start %s. Install Wavetank as its README says. Then put "
                             "wavetank on the PATH, or set WAVETANK to its path.",
                             c_test_program());
    default:
        return c_test_result(WAVETANK_FAILED, 0, "wavetank ended with code %d",
                             WEXITSTATUS(status));
    }
}

wavetank_result wavetank_test_search(const char *plugin)
{
    assert(plugin);
    const char *given = getenv("WAVETANK_SEEDS");
    const char *seeds = given && *given ? given : default_seeds;
    if (!is_count(seeds))
        return c_test_result(WAVETANK_FAILED, 0,
                             "WAVETANK_SEEDS is '%s', but must be a number of seeds, such as "
                             "10000",
                             seeds);
    return result_of(run_search(plugin, seeds));
}
