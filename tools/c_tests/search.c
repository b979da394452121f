/* search.c - runs `wavetank fuzz` as a test (see wavetank_test.h).
 *
 * A search ends by itself, without losing a finding, when the pipe of its output is closed.  So
 * it is not killed with the test. */
#include "sim/os/run.h"
#include "tools/c_tests/inner.h"
#include "tools/wavetank/io/files.h"

#include <assert.h>
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char default_seeds[] = "1000";

static bool is_count(const char *text)
{
    return !text[strspn(text, "0123456789")] && text[strspn(text, "0")];
}

/* If this program has AddressSanitizer, the plug-in has it too, and needs its runtime to be
 * loaded first.  Returns its file, or NULL: a runtime that is linked statically has none. */
static const char *sanitizer_runtime(void)
{
    const void *function = dlsym(RTLD_DEFAULT, "__asan_init");
    Dl_info runtime, program;
    if (function && dladdr(function, &runtime) && dladdr(default_seeds, &program) &&
        runtime.dli_fbase != program.dli_fbase)
        return runtime.dli_fname;
    return NULL;
}

static bool was_child_of_runner;

/* Check's child outlives a runner that is killed, and would keep the pipe open. */
static bool has_lost_runner(void)
{
    return was_child_of_runner && getppid() != c_test_runner();
}

static os_ending run_search(const char *plugin, const char *seeds)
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
    const char *const argv[] = {c_test_program(), "fuzz",    "--engine", plugin,  "--seeds",
                                range.at,         "--found", "found",    more[0], more[1],
                                more[2],          more[3],   NULL};
    const os_program search = {.argv = argv,
                               .variable = "LD_PRELOAD",
                               .value = getenv("LD_PRELOAD") ? NULL : sanitizer_runtime(),
                               .ends_by_itself = true,
                               .is_cancelled = has_lost_runner};
    was_child_of_runner = getppid() == c_test_runner();
    sim_text output = {0};
    const os_ending ending = os_run(&search, &output);
    c_test_print(output.at);
    sim_text_free(&output);
    sim_text_free(&range);
    return ending;
}

static wavetank_result result_of(os_ending ending)
{
    if (ending.error)
        return c_test_result(WAVETANK_FAILED, 0, "cannot run the search: %s",
                             strerror(ending.error));
    if (ending.signal)
        return c_test_result(WAVETANK_FAILED, 0, "wavetank ended with signal %d",
                             ending.signal);
    switch (ending.code) {
    case 0:
        return (wavetank_result){.verdict = WAVETANK_PASSED};
    case 1:
        return c_test_result(WAVETANK_FAILED, 0,
                             "Each new finding in found/ is a test from now on.");
    case OS_NOT_FOUND:
        return c_test_result(WAVETANK_FAILED, 0,
                             "cannot start %s. Install Wavetank as its README says. Then put "
                             "wavetank on the PATH, or set WAVETANK to its path.",
                             c_test_program());
    default:
        return c_test_result(WAVETANK_FAILED, 0, "wavetank ended with code %d", ending.code);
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
