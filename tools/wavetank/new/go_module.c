/* go_module.c - see go_module.h. */
#include "tools/wavetank/new/go_module.h"
#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum { GO_MOD_BYTES_MAX = 1 << 22, BINDING_GO_MINOR = 22, DECIMAL = 10 };

/* Skips blanks, comments, and the bracket and the quotes that a value may have. */
static const char *start_of_value(const char *at)
{
    for (at += strspn(at, " \t\r\n(\"`"); sim_starts_with(at, "//");) {
        at += strcspn(at, "\n");
        at += strspn(at, " \t\r\n(\"`");
    }
    return at;
}

/* The value of a line such as `module example.com/raft`, or "". */
static const char *directive(const char *text, const char *name)
{
    for (const char *line = text; *line; line += strcspn(line, "\n")) {
        line += strspn(line, " \t\r\n");
        if (sim_starts_with(line, name) && line[strlen(name)] &&
            strchr(" \t(", line[strlen(name)]))
            return start_of_value(line + strlen(name));
    }
    return "";
}

static void read_go_mod(const char *path, go_module *module)
{
    sim_text text = {0};
    files_error error;
    if (files_irregular_kind(path) || !files_read(path, GO_MOD_BYTES_MAX, &text, &error))
        sim_text_clear(&text);
    sim_text_put(&text, "");
    const char *name = directive(text.at, "module"), *version = directive(text.at, "go");
    const char *comment = strstr(name, "//");
    module->name_len = strcspn(name, " \t\r\n)\"`");
    if (comment && comment < name + module->name_len)
        module->name_len = (size_t)(comment - name);
    sim_text_add(&module->import_path, name, module->name_len);
    module->is_before_1_22 = !sim_starts_with(version, "1.") ||
                             strtol(version + strlen("1."), NULL, DECIMAL) < BINDING_GO_MINOR;
    sim_text_free(&text);
}

bool go_module_find(const char *folder, go_module *module)
{
    *module = (go_module){0};
    sim_text absolute = {0}, path = {0};
    files_error error;
    size_t len = files_absolute(folder, &absolute, &error) ? absolute.len : 0;
    while (len > 0 && !module->root.len) {
        sim_text_clear(&path);
        sim_text_format(&path, "%.*s/go.mod", (int)len, absolute.at);
        if (files_exists(path.at) && !files_is_folder(path.at)) {
            read_go_mod(path.at, module);
            sim_text_add(&module->root, absolute.at, len);
            sim_text_put(&module->import_path, absolute.at + len);
        }
        while (absolute.at[--len] != '/') {
        }
    }
    sim_text_free(&absolute);
    sim_text_free(&path);
    return module->root.len > 0;
}

const char *go_module_objection(const go_module *module)
{
    assert(module->root.len);
    if (!module->name_len)
        return "its go.mod cannot be read, or has no line `module`";
    for (const char *at = module->import_path.at + module->name_len; *at; at++)
        if (!isalnum((unsigned char)*at) && !strchr("/-._~+", *at))
            return "Go's import paths have only ASCII letters, digits and - . _ ~ +";
    return NULL;
}

bool go_module_hides_folder(const go_module *module)
{
    sim_text below = sim_text_formatted("%s/", module->import_path.at + module->name_len);
    const bool hides = strstr(below.at, "/.") || strstr(below.at, "/_") ||
                       strstr(below.at, "/testdata/") || strstr(below.at, "/vendor/");
    sim_text_free(&below);
    return hides;
}

/* A build constraint raises the language version of one file above that of go.mod. */
static void require_go_1_22(sim_text *text)
{
    static const char constraint[] = "//go:build ";
    sim_text out = {0};
    if (sim_starts_with(text->at, constraint))
        sim_text_format(&out, "%sgo1.22 && %s", constraint, text->at + strlen(constraint));
    else
        sim_text_format(&out, "%sgo1.22\n\n%s", constraint, text->at);
    sim_text_free(text);
    *text = out;
}

void go_module_adapt(const go_module *module, file_set *files, size_t first)
{
    assert(!go_module_objection(module));
    sim_text binding = sim_text_formatted("\n\t\"%s/wavetank", module->import_path.at);
    sim_text library = sim_text_formatted("\n\t\"%s/raft", module->import_path.at);
    const file_set_replacement replacements[] = {
        {"\n\t\"wavetank", binding.at},
        {"\n\t\"engine/raft", library.at},
        {"go run wavetank/", "go run ./wavetank/"},
        {"go doc -all wavetank", "go doc -all ./wavetank"},
        {"    go build\n", "    go build -o engine\n"},
        {0}};
    for (file_set_file *file = &files->at[first]; file < files->at + files->n; file++) {
        file_set_replace(file, replacements);
        if (module->is_before_1_22 && files_ends_in(file->path.at, ".go"))
            require_go_1_22(&file->text);
    }
    file_set_remove(files, "go.mod");
    sim_text_free(&binding);
    sim_text_free(&library);
}

void go_module_free(go_module *module)
{
    sim_text_free(&module->root);
    sim_text_free(&module->import_path);
}
