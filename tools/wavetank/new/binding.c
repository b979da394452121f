/* binding.c - see binding.h. */
#include "tools/wavetank/new/binding.h"
#include "sim/base/hash.h"
#include "sim/base/input.h"
#include "sim/os/os.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/load/load.h"
#include <stdlib.h>
#include <string.h>

enum { TEXT_BYTES_MAX = 1 << 20, CHECKSUM_DIGITS = 16, LINE_BYTES_MAX = 512 };

/* ---- layouts ----------------------------------------------------------------------------- */

/* Inside the adapter's module, a go.mod would hide the package, and the binding's tests and
 * inner packages would import it by another name. */
static bool is_outside_go_package(const char *path)
{
    return strchr(path, '/') || !files_ends_in(path, ".go") || files_ends_in(path, "_test.go");
}

/* The user's `go test ./...` is not meant to run the binding's own tests. */
static bool is_outside_go_packages(const char *path)
{
    return !files_ends_in(path, ".go") || files_ends_in(path, "_test.go");
}

static const file_set_replacement lab_binding[] = {{"../sdk/go", "./wavetank"}, {0}};

/* As a module, the binding is part of the user's crate.  That crate may have a feature `tokio`
 * for its own purposes, and its `cargo test` would compile the examples of the documentation,
 * which import a crate named wavetank. */
static const file_set_replacement rust_module[] = {
    {"#[cfg(feature = \"tokio\")]", "#[cfg(all(feature = \"tokio\", tokio_unstable))]"},
    {"```no_run", "```ignore"},
    {0}};

/* Python and Java get the package without its project, where `import wavetank` and
 * `javac Main.java` find it. */
static const binding_layout layouts[] = {
    {.name = "lab",
     .title = "lab adapter",
     .parts = {{.from = "lab", .to = "", .how = {.replacements = lab_binding}},
               {.from = "sdk/go", .to = "wavetank"}}},
    {.name = "go", .title = "Go binding", .parts = {{.from = "sdk/go", .to = "wavetank"}}},
    {.name = "go-in-module",
     .title = "Go binding",
     .parts = {{.from = "sdk/go",
                .to = "wavetank",
                .how = {.leaves_out = is_outside_go_packages}}},
     .is_in_go_module = true},
    {.name = "go-package",
     .title = "Go binding",
     .parts = {{.from = "sdk/go",
                .to = "wavetank",
                .how = {.leaves_out = is_outside_go_package}}}},
    {.name = "java",
     .title = "Java binding",
     .parts = {{.from = "sdk/java/src/main/java/wavetank", .to = "wavetank"}},
     .optional = {"wavetank/junit/ScenarioRunner.java", ".java", "wavetank.junit"}},
    {.name = "python",
     .title = "Python binding",
     .parts = {{.from = "sdk/python/wavetank", .to = "wavetank"},
               {.from = "sdk/python/wavetank_asyncio.py", .to = "wavetank_asyncio.py"}}},
    {.name = "rust",
     .title = "Rust binding",
     .parts = {{.from = "sdk/rust", .to = "wavetank"}}},
    {.name = "rust-module",
     .title = "Rust binding",
     .parts = {{.from = "sdk/rust/src",
                .to = "src/wavetank",
                .how = {.replacements = rust_module}}},
     .license = "src/wavetank/LICENSE"},
};
enum { LAYOUTS = sizeof layouts / sizeof *layouts };

bool binding_find_engines(sim_text *engines)
{
    if (load_beside_program("sim/engines/new", "share/wavetank/engines/new", NULL, engines)) {
        engines->len -= strlen("/new");
        engines->at[engines->len] = '\0';
        return true;
    }
    cmd_mistake("install it with `meson install`, or link to it instead of copying it",
                "new: the folder share/wavetank is missing beside %s", os_program_path());
    return false;
}

const binding_layout *binding_layout_named(const char *name)
{
    for (size_t i = 0; i < LAYOUTS; i++)
        if (strcmp(layouts[i].name, name) == 0)
            return &layouts[i];
    return NULL;
}

const binding_layout *binding_layout_of(const char *folder)
{
    sim_text lock = {0};
    files_join(&lock, folder, BINDING_LOCK);
    const binding_layout *found = NULL;
    for (size_t i = 0; !found && i < LAYOUTS; i++) {
        binding_records records = {0};
        binding_records_read(&records, &layouts[i], lock.at);
        found = records.paths.n ? &layouts[i] : NULL;
        binding_records_free(&records);
    }
    sim_text_free(&lock);
    return found;
}

/* ---- lock files -------------------------------------------------------------------------- */

/* Returns a copy with LF line ends and without a byte order mark. */
static sim_text normalized(const sim_text *text)
{
    sim_text out = sim_text_of("");
    for (size_t i = text->len ? sim_byte_order_mark_len(text->at) : 0; i < text->len; i++)
        if (text->at[i] != '\r' || (i + 1 < text->len && text->at[i + 1] != '\n'))
            sim_text_char(&out, text->at[i]);
    return out;
}

bool binding_texts_are_equal(const sim_text *a, const sim_text *b)
{
    sim_text one = normalized(a), other = normalized(b);
    const bool equal = one.len == other.len && memcmp(one.at, other.at, one.len) == 0;
    sim_text_free(&one);
    sim_text_free(&other);
    return equal;
}

static void put_record(sim_text *out, const char *path, const sim_text *text)
{
    sim_text plain = normalized(text);
    sim_text_hex16(out, sim_hash_bytes(0, plain.at, plain.len));
    sim_text_format(out, " %s", path);
    sim_text_free(&plain);
}

/* `files` has the binding, whose own sources do not count. */
static bool needs_optional(const binding_optional *optional, const char *folder,
                           const file_set *files)
{
    sim_text path = {0}, text = {0};
    files_list sources = {0};
    files_error error;
    files_join(&path, folder, optional->path);
    const size_t folder_len = path.len - strlen(optional->path);
    bool needed = files_exists(path.at);
    if (!needed) /* after an error, the sources that were found so far decide */
        (void)files_walk(folder, optional->source_suffix, &sources, &error);
    for (size_t i = 0; !needed && i < sources.n; i++) {
        sim_text_clear(&text);
        needed = !file_set_find(files, sources.at[i] + folder_len) &&
                 files_read(sources.at[i], TEXT_BYTES_MAX, &text, &error) &&
                 strstr(text.at, optional->name);
    }
    files_list_free(&sources);
    sim_text_free(&path);
    sim_text_free(&text);
    return needed;
}

bool binding_add_license(const char *engines, const char *path, file_set *files,
                         files_error *error)
{
    sim_text license = {0};
    files_join(&license, engines, "LICENSE");
    const bool good = file_set_add(files, license.at, path, &(file_set_options){0}, error);
    sim_text_free(&license);
    return good;
}

bool binding_add_files(const binding_layout *layout, const char *engines, const char *upgraded,
                       const go_module *module, file_set *files, files_error *error)
{
    const size_t first = files->n;
    sim_text from = {0};
    bool good = true;
    for (size_t i = 0; good && i < BINDING_PARTS_MAX && layout->parts[i].from; i++) {
        const binding_part *part = &layout->parts[i];
        sim_text_clear(&from);
        files_join(&from, engines, part->from);
        good = file_set_add(files, from.at, part->to, &part->how, error);
    }
    sim_text_free(&from);
    if (good && layout->is_in_go_module)
        go_module_adapt(module, files, first);
    if (upgraded && layout->optional.path &&
        !needs_optional(&layout->optional, upgraded, files))
        file_set_remove(files, layout->optional.path);
    good = good &&
           binding_add_license(engines, layout->license ? layout->license : "wavetank/LICENSE",
                               files, error);
    sim_text *lock = &file_set_create(files, BINDING_LOCK)->text;
    sim_text_format(
        lock,
        "# These files are Wavetank's. `wavetank new --upgrade FOLDER` renews them.\n"
        "layout %s %s\n",
        layout->name, TRACE_PROGRAM_VERSION);
    for (file_set_file *file = &files->at[first]; file < &files->at[files->n - 1]; file++) {
        if (strcmp(file->path.at, "src/wavetank/lib.rs") == 0) /* a crate's root, as a module */
            memcpy(file->path.at + strlen("src/wavetank/"), "mod", strlen("mod"));
        put_record(lock, file->path.at, &file->text);
        sim_text_char(lock, '\n');
    }
    return good;
}

/* The file that a record names may be removed, so it must lie inside the folder. */
static bool is_record(const char *line)
{
    if (strspn(line, "0123456789abcdef") != CHECKSUM_DIGITS || line[CHECKSUM_DIGITS] != ' ')
        return false;
    const char *path = line + CHECKSUM_DIGITS + 1;
    return *path && *path != '/' && !strstr(path, "..");
}

/* A file that is missing or unreadable has no lines. */
static void read_lines(const char *lock, files_list *lines)
{
    sim_text bytes = {0};
    files_error error;
    if (files_irregular_kind(lock) || !files_read(lock, TEXT_BYTES_MAX, &bytes, &error))
        sim_text_clear(&bytes);
    sim_text text = normalized(&bytes);
    for (const char *at = text.at; *at; at += strspn(at, "\r\n")) {
        char line[LINE_BYTES_MAX];
        const size_t len = strcspn(at, "\r\n");
        (void)snprintf(line, sizeof line, "%.*s", (int)len, at);
        files_list_add(lines, line);
        at += len;
    }
    sim_text_free(&bytes);
    sim_text_free(&text);
}

static bool is_layout_line(const char *line)
{
    return sim_starts_with(line, "layout ");
}

/* Compares number by number, so 0.10.0 is later than 0.9.0.  A missing number is 0. */
static bool is_later(const char *version, const char *other)
{
    enum { DECIMAL = 10 };
    while (*version || *other) {
        const unsigned long long a = strtoull(version, NULL, DECIMAL);
        const unsigned long long b = strtoull(other, NULL, DECIMAL);
        if (a != b)
            return a > b;
        version += strcspn(version, ".");
        version += *version == '.';
        other += strcspn(other, ".");
        other += *other == '.';
    }
    return false;
}

/* Any layout counts, because a later version may have one that is unknown here. */
bool binding_is_from_later_version(const char *folder, sim_text *version)
{
    sim_text lock = {0};
    files_list lines = {0};
    files_join(&lock, folder, BINDING_LOCK);
    read_lines(lock.at, &lines);
    bool found = false;
    for (size_t i = 0; !found && i < lines.n; i++) {
        char word[LINE_BYTES_MAX];
        found = is_layout_line(lines.at[i]) &&
                sscanf(lines.at[i], "layout %*s %64s", word) == 1 &&
                is_later(word, TRACE_PROGRAM_VERSION);
        if (found)
            sim_text_put(version, word);
    }
    files_list_free(&lines);
    sim_text_free(&lock);
    return found;
}

void binding_records_read(binding_records *records, const binding_layout *layout,
                          const char *lock)
{
    files_list lines = {0};
    sim_text heading = sim_text_formatted("layout %s ", layout->name);
    read_lines(lock, &lines);
    bool is_of_layout = false;
    for (size_t i = 0; i < lines.n; i++) {
        const char *line = lines.at[i];
        if (is_layout_line(line))
            is_of_layout = strncmp(line, heading.at, heading.len) == 0;
        if (!is_of_layout || !is_record(line))
            continue;
        files_list_add(&records->lines, line);
        if (!files_list_has(&records->paths, line + CHECKSUM_DIGITS + 1))
            files_list_add(&records->paths, line + CHECKSUM_DIGITS + 1);
    }
    files_list_free(&lines);
    sim_text_free(&heading);
}

bool binding_records_have(const binding_records *records, const char *path,
                          const sim_text *text)
{
    sim_text line = {0};
    put_record(&line, path, text);
    const bool found = files_list_has(&records->lines, line.at);
    sim_text_free(&line);
    return found;
}

void binding_records_free(binding_records *records)
{
    files_list_free(&records->paths);
    files_list_free(&records->lines);
}
