/* machine_paths.c - finds paths in a text, and cuts them (see machine_paths.h). */
#include "tools/run/machine_paths.h"

#include <ctype.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

static const char ends[] = " \t\n\"'`:;,()[]<>|\\";

static bool begins_path(const char *text, const char *at)
{
    const unsigned char before = at > text ? (unsigned char)at[-1] : ' ';
    if (isalnum(before) || before >= 0x80 || strchr("._-~<*", before))
        return false;
    if (before == '/') /* of an address, only file:// has a path of this machine */
        return *at == '/' && at - text >= 7 && strncmp(at - 7, "file://", 7) == 0;
    const char *slash = at + (*at == '~' ? 1 : strncmp(at, "..", 2) == 0 ? 2 : 0);
    return *slash == '/' && slash[1] && slash[1] != '/' && !strchr(ends, slash[1]);
}

static bool is_folder_or_file(const char *path, size_t length)
{
    sim_text copy = {0};
    sim_text_add(&copy, path, length);
    const bool exists = access(copy.at, F_OK) == 0;
    sim_text_free(&copy);
    return exists;
}

/* A name can contain blanks and brackets, which only the file system can tell. */
static size_t path_length(const char *at)
{
    size_t length = strcspn(at, ends);
    const size_t line = strcspn(at, "\n");
    for (size_t end = length + 1; end < line && end < PATH_MAX; end++)
        if (at[end] == '/' && at[end - 1] != ' ' && is_folder_or_file(at, end))
            length = end + strcspn(at + end, ends);
    return length;
}

/* The length of the folders, with the last slash. */
static size_t folders_length(const char *path, size_t length)
{
    while (length && path[length - 1] != '/')
        length--;
    return length;
}

typedef void cut_fn(const char *path, size_t length, const void *how, sim_text *out);

static void cut_all(const char *text, cut_fn *cut, const void *how, sim_text *out)
{
    sim_text_put(out, "");
    for (const char *at = text; *at;) {
        const size_t length = begins_path(text, at) ? path_length(at) : 0;
        if (length)
            cut(at, length, how, out);
        else
            sim_text_char(out, *at);
        at += length ? length : 1;
    }
}

typedef struct text_rule {
    const char *mark, *keep;
} text_rule;

static void cut_in_text(const char *path, size_t length, const void *how, sim_text *out)
{
    const text_rule *rule = how;
    const bool stays = memmem(rule->keep, strlen(rule->keep), path, length) != NULL;
    const size_t folders = stays ? 0 : folders_length(path, length);
    sim_text_put(out, stays ? "" : rule->mark);
    sim_text_add(out, path + folders, length - folders);
}

void machine_paths_remove(const char *text, const char *mark, const char *keep, sim_text *out)
{
    cut_all(text, cut_in_text, &(text_rule){mark, keep}, out);
}

/* A path below the current folder stays usable, and so does that of an engine that
 * tools/engines has built.  An interpreter is found on the PATH. */
static void cut_in_command(const char *path, size_t length, const void *how, sim_text *out)
{
    const char *here = how;
    const size_t here_length = strlen(here), folders = folders_length(path, length);
    const bool is_below = here_length > 1 && length > here_length &&
                          strncmp(path, here, here_length) == 0 && path[here_length] == '/';
    const bool is_installed = folders >= 5 && strncmp(path + folders - 5, "/bin/", 5) == 0;
    static const char engines[] = "/build/engines/";
    const char *built = memmem(path, length, engines, strlen(engines));
    const size_t dropped = built      ? (size_t)(built - path) + 1
                           : is_below ? here_length + 1
                                      : folders;
    sim_text_put(out, is_installed && !is_below ? "" : "./");
    sim_text_add(out, path + dropped, length - dropped);
}

void machine_paths_remove_from_command(const char *command, sim_text *out)
{
    char here[PATH_MAX];
    cut_all(command, cut_in_command, getcwd(here, sizeof here) ? here : "", out);
}
