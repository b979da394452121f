/* machine_paths.c - finds paths in a text, and cuts them (see machine_paths.h). */
#include "tools/wavetank/io/machine_paths.h"
#include "scenarios/lang/outline.h"
#include "scenarios/lang/roles.h"
#include "sim/base/compare.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "tools/wavetank/io/files.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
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

/* The length of the folders, with the last slash. */
static size_t folders_length(const char *path, size_t length)
{
    while (length && path[length - 1] != '/')
        length--;
    return length;
}

/* A folder's name can contain blanks and brackets, which only the file system can tell.  If the
 * text up to the next slash is no folder, no longer text is. */
static size_t path_length(const char *at)
{
    size_t length = strcspn(at, ends);
    for (;;) {
        size_t end = length;
        while (at[end] && at[end] != '\n' && at[end] != '/' && end - length <= NAME_MAX)
            end++;
        if (at[end] != '/' || at[end - 1] == ' ' || !is_folder_or_file(at, end))
            return length;
        length = end + strcspn(at + end, ends);
    }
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

/* ---- a user's data ---- */

/* The folders are hashed part by part, so that all those of a path take linear time. */
static uint64_t hash_next_part(uint64_t hash, const char **at)
{
    const size_t length = strcspn(*at, "/") + 1;
    hash = sim_hash_bytes(hash, *at, length);
    *at += length;
    return hash;
}

static void add_folders(data_folders *folders, const char *path, size_t length)
{
    const char *const end = path + folders_length(path, length);
    for (uint64_t hash = 0; path < end;) {
        hash = hash_next_part(hash, &path);
        SIM_APPEND(folders->hashes, folders->n, folders->capacity, hash);
    }
}

void data_folders_add(data_folders *folders, const char *text)
{
    for (const char *at = text; *at;) {
        const size_t length = begins_path(text, at) ? path_length(at) : 0;
        add_folders(folders, at, length);
        at += length ? length : 1;
    }
    SIM_SORT(folders->hashes, folders->n, sim_order_of_u64);
}

void data_folders_add_scenario(data_folders *folders, const char *text)
{
    scenario_outline outline;
    sim_text commands = sim_text_of("");
    scenario_outline_read(text, strlen(text), &outline);
    for (size_t i = 0; i < outline.lines_n; i++) {
        const scenario_line *line = &outline.lines[i];
        if (scenario_line_include(line) || scenario_line_section(line) ||
            scenario_head_of(line->start).role == SCENARIO_ROLE_TITLE)
            continue;
        for (uint32_t k = 0; k < line->words_n; k++)
            sim_text_format(&commands, "%s\n", line->words[k].text);
    }
    data_folders_add(folders, commands.at);
    sim_text_free(&commands);
    scenario_outline_free(&outline);
}

void data_folders_free(data_folders *folders)
{
    free(folders->hashes);
    *folders = (data_folders){0};
}

static bool has_folder(const data_folders *data, const char *folder, size_t length)
{
    uint64_t hash = 0;
    for (const char *at = folder; at < folder + length;)
        hash = hash_next_part(hash, &at);
    return data->n && bsearch(&hash, data->hashes, data->n, sizeof hash, sim_order_of_u64);
}

/* An application may derive new keys, so a first folder that this machine lacks is enough. */
static bool is_key(const data_folders *data, const char *path, size_t length)
{
    const size_t folders = folders_length(path, length), root = strcspn(path, "/") + 1;
    const size_t first = root < folders ? root + strcspn(path + root, "/") + 1 : root;
    return has_folder(data, path, folders) ||
           (has_folder(data, path, first) && !is_folder_or_file(path, first));
}

/* A state joins keys and values, as in "/a/x=/b/y". */
static bool is_data(const data_folders *data, const char *path, size_t length)
{
    const char *joint = memmem(path, length, "=/", 2);
    const size_t key = joint ? (size_t)(joint - path) : length;
    return is_key(data, path, length) ||
           (joint && is_key(data, path, key) && is_key(data, joint + 1, length - key - 1));
}

/* ---- texts and commands ---- */

static void cut_in_text(const char *path, size_t length, const void *how, sim_text *out)
{
    const size_t folders = folders_length(path, length);
    const size_t dropped = is_data(how, path, length) ? 0 : folders;
    sim_text_put(out, dropped ? "…/" : "");
    sim_text_add(out, path + dropped, length - dropped);
}

void machine_paths_remove(const char *text, const data_folders *data, sim_text *out)
{
    cut_all(text, cut_in_text, data, out);
}

void machine_paths_filter(const void *data, const char *text, sim_text *out)
{
    machine_paths_remove(text, data, out);
}

static files_list known_folders; /* each ends with a slash */

static void know_spelling(const char *folder)
{
    sim_text path = {0};
    files_join(&path, folder, "");
    if (*folder == '/' && path.len > 1 && !files_list_has(&known_folders, path.at))
        files_list_add(&known_folders, path.at);
    sim_text_free(&path);
}

void machine_paths_know(const char *folder)
{
    char real[PATH_MAX];
    if (!folder || !*folder)
        return;
    know_spelling(folder);
    if (realpath(folder, real))
        know_spelling(real);
}

static bool is_below_known(const char *path, size_t length)
{
    for (size_t i = 0; i < known_folders.n; i++) {
        const size_t known = strlen(known_folders.at[i]);
        if (length >= known && strncmp(path, known_folders.at[i], known) == 0)
            return true;
        if (length == known - 1 && strncmp(path, known_folders.at[i], length) == 0)
            return true; /* the folder itself */
    }
    return false;
}

static void cut_if_known(const char *path, size_t length, const void *how, sim_text *out)
{
    if (is_below_known(path, length))
        cut_in_text(path, length, how, out);
    else
        sim_text_add(out, path, length);
}

void machine_paths_filter_known(const void *data, const char *text, sim_text *out)
{
    static bool has_begun;
    if (!has_begun) {
        const char *temporary = getenv("TMPDIR");
        machine_paths_know(".");
        machine_paths_know(getenv("HOME"));
        machine_paths_know(temporary && *temporary ? temporary : "/tmp");
        has_begun = true;
    }
    cut_all(text, cut_if_known, data, out);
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
