/* program_stack.c - see program_stack.h. */
#include "sim/engines/outside/program_stack.h"

#include <stdio.h>
#include <string.h>

enum { LINE_BYTES = 512 };

typedef enum frame_kind { NO_FRAME, OF_RUNTIME, OF_BINDING, OF_USER, UNKNOWN } frame_kind;

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* `File "PATH", line 7, in f`.  The binding is a folder or a file called wavetank. */
static frame_kind read_python_frame(char *line, char **file)
{
    *file = line + strlen("File \"");
    (*file)[strcspn(*file, "\"")] = '\0';
    const char *name = strrchr(*file, '/') ? strrchr(*file, '/') + 1 : *file;
    const size_t folder = strlen("wavetank/");
    const bool is_in_folder =
        (size_t)(name - *file) >= folder && starts_with(name - folder, "wavetank/");
    return is_in_folder || starts_with(name, "wavetank") ? OF_BINDING : OF_USER;
}

/* "at a::f (src/a.rs:7:1)".  The Rust binding leaves out its own frames below the adapter, and
 * writes "..." if it leaves out others.  Without debug information, a frame has no file. */
static frame_kind read_rust_frame(char *line, char **file)
{
    line += strspn(line, " ");
    if (!starts_with(line, "at "))
        return strcmp(line, "...") == 0 ? UNKNOWN : NO_FRAME;
    char *open = strrchr(line, '(');
    if (!open || !strstr(open, ".rs:"))
        return UNKNOWN;
    *file = open + 1;
    (*file)[strcspn(*file, ":")] = '\0';
    return starts_with(line, "at wavetank::") ? OF_BINDING : OF_USER;
}

/* "at a.B.f(B.java:7)", or "a.f (/x/a.go:7)" of the Go binding.  Cuts the line after *file. */
static frame_kind read_frame(char *line, char **file)
{
    line += strspn(line, " \t");
    if (starts_with(line, "File \""))
        return read_python_frame(line, file);
    const bool is_java = starts_with(line, "at ");
    const char *function = line + (is_java ? strlen("at ") : 0);
    char *open = strrchr(line, '(');
    if (!open || (!is_java && !strstr(open, ".go:")))
        return NO_FRAME;
    *file = open + 1;
    (*file)[strcspn(*file, ":)")] = '\0';
    if (starts_with(function, "wavetank.") || starts_with(function, "wavetank/"))
        return OF_BINDING;
    return starts_with(function, "java.base/") ? OF_RUNTIME : OF_USER;
}

bool outside_stack_stays_in_adapter(const char *text)
{
    char adapter[LINE_BYTES] = "";
    size_t user_frames = 0;
    /* The program has died, so there is no answer with a field; this is the panic's header. */
    const bool is_rust = strstr(text, "thread 'main' panicked at ") != NULL;
    bool has_binding = is_rust;
    for (size_t len; *text; text += len + (text[len] == '\n')) {
        char line[LINE_BYTES], *file = NULL;
        len = strcspn(text, "\n");
        snprintf(line, sizeof line, "%.*s", (int)len, text);
        const frame_kind kind =
            is_rust ? read_rust_frame(line, &file) : read_frame(line, &file);
        if (kind == UNKNOWN)
            return false;
        has_binding |= kind == OF_BINDING;
        if (kind != OF_USER)
            continue;
        if (user_frames++ && strcmp(adapter, file) != 0)
            return false;
        snprintf(adapter, sizeof adapter, "%s", file);
    }
    return has_binding && user_frames;
}
