/* stack_trace.c - reads the stack and the message in a failed engine's output (stack_trace.h).
 *
 * Nothing says which language has printed the text, so each line is known by its form:
 *
 *     C plug-in     at step (raft.c:7)
 *     Java          at a.Raft.step(Raft.java:7)
 *     Go binding    a.step (/x/raft.go:7)
 *     Go runtime    a.step(...), and "/x/raft.go:7 +0x1d" after a tab on the next line
 *     Python        File "raft.py", line 7, in step
 *     Rust          thread 'main' panicked at src/raft.rs:7:5: */
#include "sim/base/stack_trace.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { LINE_BYTES = 512 };

/* `starts` has a blank after each word. */
static bool starts_with_any(const char *text, const char *starts)
{
    for (size_t len; (len = strcspn(starts, " ")); starts += len + 1)
        if (strncmp(text, starts, len) == 0)
            return true;
    return false;
}

/* Whether the function merely reports a failure.  This is a heuristic, which goes by the last
 * word of the name, as in "raft_assert" or "(*Logger).Panicf". */
static bool only_reports(const char *function)
{
    static const char *const names[] = {"abort",  "assert", "bug",     "check",       "die",
                                        "ensure", "fail",   "fatal",   "fatalf",      "must",
                                        "panic",  "panicf", "require", "unreachable", "verify"};
    const char *last = function + strlen(function);
    while (last > function && isalpha((unsigned char)last[-1]))
        last--;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (strcasecmp(last, names[i]) == 0)
            return true;
    return false;
}

/* Whether the frame is in Wavetank's own code for that language.  Python's frames are told by
 * their file, and the others by their package. */
static bool is_in_binding(const char *function, const char *file)
{
    const char *name = sim_file_name(file);
    if (strstr(name, ".py")) {
        const size_t folder = strlen("wavetank/");
        const bool is_in_package =
            (size_t)(name - file) >= folder && sim_starts_with(name - folder, "wavetank/");
        return is_in_package || starts_with_any(name, "wavetank.py wavetank_asyncio.py ");
    }
    return starts_with_any(function,
                           "wavetank. wavetank/ wavetank:: lab/adapter. lab/hooks. ") ||
           strstr(function, "/wavetank.") || strstr(function, "/wavetank/goroutines.");
}

static sim_frame_owner owner_of(const char *function, const char *file)
{
    if (starts_with_any(function, "runtime. os/signal. testing. java.base/ ") ||
        sim_starts_with(file, "java.base@") ||
        (strstr(file, "/lib/python3") && !strstr(file, "-packages/")))
        return SIM_FRAME_RUNTIME;
    if (starts_with_any(function, "bytes. container/ encoding/ fmt. internal/ log. maps. math/ "
                                  "reflect. slices. sort. strconv. strings. sync. time. "))
        return SIM_FRAME_STANDARD;
    return is_in_binding(function, file) ? SIM_FRAME_BINDING : SIM_FRAME_USER;
}

typedef struct reader {
    sim_stack *stack;
    bool of_hang;
    bool is_in_goroutine; /* in one whose frames are to be read */
    bool is_wrapped;      /* Python's next exception was raised `from` the one before it */
    bool message_follows; /* on the next line */
    uint32_t thread;
} reader;

static const char *join(reader *r, const char *one, const char *gap, const char *other)
{
    char text[3 * LINE_BYTES];
    (void)snprintf(text, sizeof text, "%s%s%s", one, gap, other);
    return sim_arena_string(&r->stack->arena, text);
}

/* Inserts a frame at the position `at`.  `call` is a function, perhaps followed by parentheses.
 * `place` is a path, and its line follows a colon or a quote. */
static sim_frame *add_frame(reader *r, size_t at, const char *call, const char *place,
                            const char *text)
{
    sim_stack *s = r->stack;
    size_t name = strrchr(call, '(') ? (size_t)(strrchr(call, '(') - call) : strlen(call);
    while (name && call[name - 1] == ' ')
        name--;
    const size_t path = strcspn(place, strchr(place, '"') ? "\"" : ":)");
    sim_frame f = {
        .function = sim_arena_text(&s->arena, call, *call == '?' ? 0 : name),
        .file = sim_arena_text(&s->arena, place, path),
        .line = (uint32_t)strtoul(place + path + strspn(place + path, ":\", line"), NULL, 10),
        .thread = r->thread,
        .text = join(r, text, "", "")};
    f.owner = owner_of(f.function, f.file);
    f.only_reports = only_reports(f.function);
    s->at = sim_grow(s->at, &s->capacity, s->n + 1, sizeof f);
    memmove(s->at + at + 1, s->at + at, (s->n - at) * sizeof f);
    s->at[at] = f;
    s->n++;
    /* Go prints the frames of a deferred call above the panic that it handles. */
    if (strstr(f.file, "runtime/panic.go") &&
        starts_with_any(f.function, "panic runtime.gopanic "))
        s->origin = s->n;
    return &s->at[at];
}

/* "at f (a.c:7)" of a plug-in, "at a.B.f(B.java:7)", or "a.f (/x/a.go:7)" of the Go binding. */
static bool is_frame(const char *line)
{
    const char *open = strrchr(line, '(');
    return open && (sim_starts_with(line, "at ") ||
                    (strstr(open, ".go:") && line + strcspn(line, " ") + 1 == open));
}

/* A Python traceback or a Java cause begins, and replaces the frames so far.  Java prints the
 * original exception last.  A Python exception that only wraps the one before it keeps them. */
static void begin_exception(reader *r, const char *previous)
{
    sim_stack *s = r->stack;
    r->is_wrapped = sim_starts_with(previous, "The above exception was the direct cause");
    s->is_partial |= s->n > 0;
    if (!r->is_wrapped)
        s->n = s->origin = 0;
}

/* The heading of a goroutine, or of a thread in Java's dump. */
static void begin_thread(reader *r, const char *line)
{
    r->thread++;
    /* A shared library serves its calls on the thread of its host. */
    const bool serves_calls =
        sim_starts_with(line, "goroutine 1 ") || strstr(line, ", locked to thread");
    const bool may_block_call = serves_calls || strstr(line, "[runnable");
    r->is_in_goroutine = strstr(line, "[running") || (r->of_hang && may_block_call);
}

/* Python prints the innermost frame last, except in the dump of a hang. */
static void add_python_frame(reader *r, const char *line, const char *after_file)
{
    const char *in = strstr(after_file, " in ");
    const char *function = in ? in + strlen(" in ") : "";
    add_frame(r, r->of_hang ? r->stack->n : 0, function, line + strlen("File \""), line);
    if (r->is_wrapped)
        r->stack->origin++;
}

static void add_goroutine_frame(reader *r, const char *call, char *place)
{
    char *ending = strstr(place, ".go:");
    ending[strcspn(ending, " ")] = '\0'; /* cuts off the offset, as in " +0x1d" */
    sim_frame *f = add_frame(r, r->stack->n, call, place, "");
    f->text = join(r, f->function, " ", place);
}

/* Takes what the line says about the stack.  is_deeper: it is indented more than `previous`. */
static void read_line(reader *r, char *line, const char *previous, bool is_deeper)
{
    sim_stack *s = r->stack;
    char *frame = line + (*line == '\t');
    const char *python = sim_starts_with(line, "File \"") ? strstr(line, "\", line ") : NULL;
    const char *rust = strstr(line, "panicked at ");
    if (sim_starts_with(line, "Traceback ") || sim_starts_with(line, "Caused by: ")) {
        begin_exception(r, previous);
    } else if (sim_starts_with(line, "goroutine ") || *line == '"') {
        begin_thread(r, line);
    } else if (python) {
        add_python_frame(r, line, python);
    } else if (is_deeper && s->n && sim_starts_with(previous, "File \"")) {
        s->at[0].text = join(r, previous, ": ", line); /* the source line of a Python frame */
    } else if (rust) {
        add_frame(r, s->n, "", rust + strlen("panicked at "), line);
    } else if (is_frame(frame)) {
        const char *call = sim_starts_with(frame, "at ") ? frame + strlen("at ") : frame;
        add_frame(r, s->n, call, strrchr(frame, '(') + 1, frame);
    } else if (r->is_in_goroutine && *line == '\t' && strstr(line, ".go:") &&
               !sim_starts_with(previous, "created by ")) {
        add_goroutine_frame(r, previous, frame);
    } else if (sim_starts_with(line, "at ") || strcmp(line, "...") == 0) {
        s->is_partial = true; /* Rust has these without debug information, or in a deep stack */
    }
}

static bool names_failure(const char *line)
{
    static const char *const signs[] = {
        "ssert",     "panic",       "fatal error", "Error",
        "Exception", "the call \"", "SUMMARY: ",   ": runtime error: "};
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        if (strstr(line, signs[i]))
            return true;
    return false;
}

/* Takes what the line says about the failure.  `at` is the place of the line in the text. */
static void read_words(reader *r, const char *at, size_t indent, const char *whole)
{
    sim_stack *s = r->stack;
    char line[SIM_STACK_MESSAGE_BYTES] = "";
    memcpy(line, whole, strnlen(whole, sizeof line - 1));
    const bool is_failure = names_failure(line);
    if (!s->start && (is_failure || sim_starts_with(line, "Traceback ")))
        s->start = at;
    if (sim_starts_with(line, "panic: ") || sim_starts_with(line, "fatal error: "))
        memcpy(s->message, line, sizeof line);
    /* Stack frames are indented further, and the protocol's lines begin with < or >. */
    if (r->message_follows ||
        (is_failure && indent <= 2 && !strchr("\t<>", *line) && !is_frame(line))) {
        memcpy(s->last_words, line, sizeof line);
        /* Rust's first line has only a thread and a path, and ends with a colon. */
        r->message_follows = !r->message_follows && sim_starts_with(line, "thread ") &&
                             line[strlen(line) - 1] == ':';
    }
}

void sim_stack_read(const char *text, bool of_hang, sim_stack *out)
{
    *out = (sim_stack){0};
    reader r = {.stack = out, .of_hang = of_hang};
    char line[LINE_BYTES];
    char previous[LINE_BYTES] = "";
    for (size_t len, previous_indent = 0; *text; text += len + (text[len] == '\n')) {
        const size_t indent = strspn(text, " ");
        len = strcspn(text, "\n");
        if (len == indent)
            continue;
        (void)snprintf(line, sizeof line, "%.*s", (int)(len - indent), text + indent);
        read_words(&r, text, indent, line);
        read_line(&r, line, previous, indent > previous_indent);
        memcpy(previous, line, sizeof line);
        previous_indent = indent;
    }
    /* The message is the last words, unless Go has printed a "panic: " or "fatal error: ".  But
     * without any last words, such a line was indented like a frame, and does not count. */
    if (!*out->message || !*out->last_words)
        memcpy(out->message, out->last_words, sizeof out->message);
}

void sim_stack_free(sim_stack *stack)
{
    free(stack->at);
    sim_arena_free(&stack->arena);
}
