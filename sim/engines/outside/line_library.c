/* line_library.c - loads and serves a library that speaks the protocol (see line_library.h). */
#include "sim/engines/outside/line_library.h"
#include "sim/base/hash.h"
#include "sim/base/text.h"
#include "sim/engines/outside/guard.h"
#include "sim/os/os.h"

#include <assert.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static const char symbol[] = "wavetank_line";

bool line_library_is(const char *path)
{
    static const char plugin_symbol[] = "wavetank_engine_version";
    struct stat status;
    const int file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (file < 0)
        return false;
    const size_t size = fstat(file, &status) == 0 ? (size_t)status.st_size : 0;
    void *bytes = mmap(NULL, size, PROT_READ, MAP_PRIVATE, file, 0);
    close(file);
    if (bytes == MAP_FAILED)
        return false;
    /* Symbol tables keep names with their NUL in every format of object files. */
    const bool found = memmem(bytes, size, symbol, sizeof symbol) &&
                       !memmem(bytes, size, plugin_symbol, sizeof plugin_symbol);
    munmap(bytes, size);
    return found;
}

/* NULL: dlerror() says why. */
static line_function *load(const char *path)
{
    sim_text here = {0}; /* without a slash, the system's folders would be searched */
    sim_text_format(&here, "%s%s", strchr(path, '/') ? "" : "./", path);
    void *library = os_load_library(here.at, false);
    void *address = library ? dlsym(library, symbol) : NULL;
    sim_text_free(&here);
    line_function *function;
    memcpy(&function, &address, sizeof function);
    return function;
}

static const char *without_newline(const char *answer, size_t *length)
{
    if (!answer)
        *length = 0;
    if (*length && answer[*length - 1] == '\n')
        --*length;
    return answer ? answer : "";
}

/* ---- in a process of its own ------------------------------------------------------------- */

int line_library_serve(const char *path)
{
    FILE *calls = fdopen(fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 3), "r");
    FILE *answers = fdopen(fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3), "w");
    /* What the library prints or reads must not mix with the protocol. */
    dup2(STDERR_FILENO, STDOUT_FILENO);
    dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
    line_function *function = calls && answers ? load(path) : NULL;
    if (!function) {
        const char *reason = dlerror();
        fprintf(stderr, "%s\n", reason ? reason : "there is no standard input or output");
        return EXIT_FAILURE;
    }
    char *call = NULL;
    size_t capacity = 0;
    for (ssize_t n; (n = getline(&call, &capacity, calls)) > 0;) {
        size_t length = 0;
        const char *answer = without_newline(function(call, (size_t)n - 1, &length), &length);
        fflush(stdout);
        fwrite(answer, 1, length, answers);
        fputc('\n', answers);
        fflush(answers);
    }
    free(call);
    return EXIT_SUCCESS;
}

/* ---- in a worker ------------------------------------------------------------------------- */

static struct {
    volatile bool *in_use;
    char *path; /* a process loads one library only: two Go runtimes would conflict */
    line_function *function;
    pid_t pid; /* that loaded it; its threads are missing in a child */
    bool acquired, is_preferred;
} direct;

void line_library_allow(volatile bool *in_use)
{
    direct.in_use = in_use;
}

bool line_library_is_allowed(void)
{
    return direct.in_use != NULL;
}

void line_library_prefer(bool on)
{
    direct.is_preferred = on;
}

bool line_library_is_preferred(void)
{
    return direct.is_preferred;
}

bool line_library_is_loaded(void)
{
    return direct.function && direct.pid == getpid();
}

line_function *line_library_acquire(const char *path)
{
    if (!direct.in_use || direct.acquired)
        return NULL;
    if (!direct.path) {
        *direct.in_use = true;
        direct.path = strdup(path);
        direct.pid = getpid();
        outside_guard_loading(true);
        direct.function = load(path);
        outside_guard_loading(false);
    }
    direct.acquired = line_library_is_loaded() && !strcmp(direct.path, path);
    return direct.acquired ? direct.function : NULL;
}

void line_library_release(void)
{
    assert(direct.acquired);
    direct.acquired = false;
}

static const char *call_guarded(line_function *function, const char *call, size_t length,
                                size_t *answer_length)
{
    *direct.in_use = true;
    outside_guard_loading(true); /* like loading, a call can only be ended with its process */
    const char *answer = function(call, length, answer_length);
    outside_guard_loading(false);
    return without_newline(answer, answer_length);
}

/* ---- repeating the calls ----------------------------------------------------------------- */

enum { KEPT_BYTES_MAX = 64 << 20 };

typedef struct kept_call { /* its line and a newline follow */
    size_t length;
    uint64_t answer_hash;
} kept_call;

static bool keeps_calls;
static sim_text kept;

static void forget_calls(void)
{
    keeps_calls = false;
    sim_text_free(&kept);
}

void line_library_keep_calls(void)
{
    forget_calls();
    keeps_calls = true;
}

const char *line_library_call(line_function *function, const char *call, size_t length,
                              size_t *answer_length)
{
    assert(direct.in_use && direct.acquired);
    const char *answer = call_guarded(function, call, length, answer_length);
    if (kept.len > KEPT_BYTES_MAX)
        forget_calls();
    if (keeps_calls) {
        const kept_call head = {length, sim_hash_bytes(0, answer, *answer_length)};
        sim_text_add(&kept, (const char *)&head, sizeof head);
        sim_text_add(&kept, call, length);
        sim_text_char(&kept, '\n');
    }
    return answer;
}

line_repetition line_library_repeat_calls(void)
{
    assert(!kept.len || (line_library_is_loaded() && !direct.acquired));
    line_repetition result = kept.len ? LINE_SAME : LINE_NOT_REPEATED;
    for (size_t at = 0; at < kept.len && result == LINE_SAME;) {
        kept_call head;
        memcpy(&head, kept.at + at, sizeof head);
        size_t length = 0;
        const char *answer =
            call_guarded(direct.function, kept.at + at + sizeof head, head.length, &length);
        if (sim_hash_bytes(0, answer, length) != head.answer_hash)
            result = LINE_DIFFERENT;
        at += sizeof head + head.length + 1;
    }
    forget_calls();
    return result;
}
