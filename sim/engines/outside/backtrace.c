/* backtrace.c - turns the stack of a crashed plug-in into names and lines (see backtrace.h). */
#include "sim/engines/outside/backtrace.h"
#include "sim/os/run.h"

#include <dlfcn.h>
#include <inttypes.h>
#include <string.h>

enum { FRAMES_MAX = 32, FRAMES_SHOWN = 6, CACHED = 64, LINE_BYTES = 256 };

/* The source of one address.  It has several functions if calls were inlined. */
typedef struct source {
    const char *address;
    sim_text lines;
    char file[LINE_BYTES]; /* of its functions outside sim/outbox.h; empty: it has none */
    bool is_known, has_several_files;
    bool is_in_outbox; /* its innermost function is in sim/outbox.h */
} source;

static void *frames[FRAMES_MAX];
static int frames_n;
static bool includes_program;
const void *outside_backtrace_call_returns_to;

void outside_backtrace_include_program(void)
{
    includes_program = true;
}

void outside_backtrace_capture(void)
{
    frames_n = 0; /* in case the stack is too damaged to be read */
    frames_n = os_backtrace(frames, FRAMES_MAX);
}

/* place: as "raft.c:12". */
static void add_function(source *s, const char *function, char *place)
{
    sim_text_format(&s->lines, "  at %.*s (%.*s)\n", (int)strcspn(function, "("), function,
                    (int)strcspn(place, " "), place);
    place[strcspn(place, ":")] = '\0';
    const bool is_outbox = strcmp(place, "outbox.h") == 0;
    s->is_in_outbox |= is_outbox && !s->is_known;
    s->is_known = true;
    if (is_outbox)
        return;
    s->has_several_files |= *s->file && strcmp(s->file, place) != 0;
    snprintf(s->file, sizeof s->file, "%s", place);
}

/* addr2line prints a function and a place for the address, and for each call that it inlined.
 */
static void ask_addr2line(const char *library, const char *offset, source *out)
{
    const char *const argv[] = {"addr2line", "-Cfis", "-e", library, offset, NULL};
    sim_text answer = {0};
    os_run(&(os_program){.argv = argv, .drops_errors = true}, &answer);
    char *rest;
    for (char *function = strtok_r(answer.at, "\n", &rest); function;
         function = strtok_r(NULL, "\n", &rest)) {
        char *place = strtok_r(NULL, "\n", &rest);
        if (!place || strchr(place, '?'))
            break;
        add_function(out, function, place);
    }
    sim_text_free(&answer);
}

/* A search meets the same crash many times.  The result is valid until the next call. */
static const source *source_of(const char *address)
{
    static source cache[CACHED];
    source *s = &cache[(uintptr_t)address % CACHED];
    if (s->address == address)
        return s;
    sim_text_free(&s->lines);
    *s = (source){.address = address};
    Dl_info info;
    if (!dladdr(address, &info))
        return s;
    char offset[32];
    snprintf(offset, sizeof offset, "0x%" PRIxPTR,
             (uintptr_t)address - (uintptr_t)info.dli_fbase);
    ask_addr2line(info.dli_fname, offset, s);
    if (!s->is_known)
        sim_text_format(&s->lines, "  at %s (%s+%s)\n", info.dli_sname ? info.dli_sname : "?",
                        sim_file_name(info.dli_fname), offset);
    return s;
}

static bool is_runtime(const char *library)
{
    static const char *const names[] = {"libc.so", "libgcc_s.", "libstdc++.", "libasan.",
                                        "linux-vdso."};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (sim_starts_with(sim_file_name(library), names[i]))
            return true;
    return false;
}

/* The addresses in the plug-in and its libraries, the innermost first.  Returns their count.
 *
 * From its innermost end, the stack has:
 *
 *     the signal handler        frames of this program or of the sanitizer; skipped
 *     the kernel's trampoline   in a library of the runtime; skipped, as all of those are
 *     the interrupted frame     only this one has its own address
 *     its callers               they have the addresses after their calls
 *     Wavetank's call           the end of the plug-in's part */
static int plugin_frames(const char *out[FRAMES_MAX])
{
    Dl_info program = {0}, info;
    dladdr(frames, &program);
    int count = 0;
    int handlers_n = 0;
    for (int i = 0; i < frames_n; i++) {
        const bool is_interrupted = i == handlers_n + 1;
        const char *address = (const char *)frames[i] - (is_interrupted ? 0 : 1);
        const bool is_known = dladdr(address, &info);
        const bool is_in_program = is_known && info.dli_fbase == program.dli_fbase;
        if (includes_program) {
            /* The engine is linked in, so only the return address tells where Wavetank calls
             * it. */
            if (i + 1 < frames_n && frames[i + 1] == outside_backtrace_call_returns_to)
                break;
        } else if (is_in_program && count) {
            break;
        }
        if (!is_known)
            continue;
        if (i == handlers_n && (is_in_program || strstr(info.dli_fname, "libasan.")))
            handlers_n++;
        else if ((!is_in_program || includes_program) && !is_runtime(info.dli_fname))
            out[count++] = address;
    }
    return count;
}

void outside_backtrace_describe(sim_text *out)
{
    const char *addresses[FRAMES_MAX];
    const int count = plugin_frames(addresses);
    for (int i = 0; i < count && i < FRAMES_SHOWN; i++) {
        sim_text_put(out, i ? "" : "\nBacktrace:\n");
        sim_text_put(out, source_of(addresses[i])->lines.at);
    }
}

bool outside_backtrace_stays_beside(const void *function)
{
    char file[LINE_BYTES];
    memcpy(file, source_of(function)->file, sizeof file);
    const char *addresses[FRAMES_MAX];
    const int count = plugin_frames(addresses);
    for (int i = 0; i < count; i++) {
        const source *s = source_of(addresses[i]);
        if (!s->is_known || s->has_several_files || (*s->file && strcmp(s->file, file) != 0))
            return false;
    }
    return count && *file && frames_n < FRAMES_MAX;
}

/* The address after a call that never returns can belong to the next function. */
static bool look_up_caller(int frame, Dl_info *info)
{
    return dladdr((const char *)frames[frame] - 1, info) != 0;
}

bool outside_backtrace_enters(const void *library)
{
    Dl_info wanted, info;
    if (!dladdr(library, &wanted))
        return false;
    for (int i = 0; i < frames_n; i++)
        if (look_up_caller(i, &info) && info.dli_fbase == wanted.dli_fbase)
            return true;
    return false;
}

static bool is_in_function(int frame, const char *name)
{
    Dl_info info;
    return look_up_caller(frame, &info) && info.dli_sname && strcmp(info.dli_sname, name) == 0;
}

/* In glibc 2.41, __assert_fail has no frame: it jumps to a function without a symbol, which
 * calls abort().  If malloc() aborts instead, libc has several frames before abort(). */
static bool has_failed_assertion(int frame)
{
    Dl_info callee;
    if (is_in_function(frame - 1, "__assert_fail"))
        return true;
    return frame >= 2 && is_in_function(frame - 2, "abort") &&
           look_up_caller(frame - 1, &callee) && is_runtime(callee.dli_fname);
}

bool outside_backtrace_shows_own_abort(void)
{
    Dl_info program = {0}, caller;
    dladdr(frames, &program);
    for (int i = 1; i < frames_n; i++)
        if (look_up_caller(i, &caller) && caller.dli_fbase == program.dli_fbase &&
            (is_in_function(i - 1, "abort") || has_failed_assertion(i)))
            return true;
    return false;
}

bool outside_backtrace_shows_outbox_assertion(void)
{
    Dl_info caller;
    for (int i = 1; i < frames_n; i++)
        if (look_up_caller(i, &caller) && !is_runtime(caller.dli_fname) &&
            has_failed_assertion(i))
            return source_of((const char *)frames[i] - 1)->is_in_outbox;
    return false;
}

static bool is_in_library(int frame, const char *name)
{
    Dl_info info;
    return frame < frames_n && look_up_caller(frame, &info) &&
           sim_starts_with(sim_file_name(info.dli_fname), name);
}

bool outside_backtrace_shows_bad_memory(void)
{
    int caller = 1;
    while (caller < frames_n && !is_in_function(caller - 1, "abort"))
        caller++;
    if (caller >= frames_n)
        return false; /* nothing has called abort() */
    if (!is_in_library(caller, "libc.so"))
        return is_in_library(caller, "libasan.") || is_in_library(caller, "libubsan.");
    /* The C library aborts for a failed assertion, or else for damaged memory. */
    while (is_in_library(caller, "libc.so"))
        caller++;
    return !has_failed_assertion(caller);
}
