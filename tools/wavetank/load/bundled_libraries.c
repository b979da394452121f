/* bundled_libraries.c - see bundled_libraries.h. */
#include "tools/wavetank/load/bundled_libraries.h"

#include "sim/base/word_matching.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/load/load.h"

#include <sys/stat.h>

static const bundled_library libraries[] = {
    {"craft", "0.15.0", .file = "craft.so"},
    {"etcd", "3.7.0", .file = "etcd", .quicker = "etcd.so"},
    {"hashicorp", "1.7.3", .file = "hashicorp", .quicker = "hashicorp.so"},
    {"microraft", "0.9", .file = "microraft/engine", .is_java = true},
    {"openraft", "0.10.2", .file = "openraft.so"},
    {"tikv", "0.7.0", .file = "tikv.so"},
};
enum { LIBRARIES = sizeof libraries / sizeof *libraries };

const bundled_library *bundled_library_named(const char *name)
{
    for (const bundled_library *l = libraries; l < libraries + LIBRARIES; l++)
        if (sim_equals(l->name, name))
            return l;
    return NULL;
}

const bundled_library *bundled_library_described(const char *description)
{
    for (const bundled_library *l = libraries; l < libraries + LIBRARIES; l++) {
        const char *at = description;
        if (sim_skip(&at, l->name) && sim_skip(&at, " ") && sim_skip(&at, l->version) &&
            (!*at || *at == ' '))
            return l;
    }
    return NULL;
}

/* `tools/engines` writes into build/, so a program in build-work/ finds the adapters there. */
static bool find_file(const bundled_library *library, sim_text *path)
{
    sim_text beside = sim_text_formatted("engines/%s", library->file);
    sim_text in_checkout = sim_text_formatted("build/engines/%s", library->file);
    const bool exists = load_beside_program(beside.at, in_checkout.at, NULL, path);
    sim_text_free(&beside);
    sim_text_free(&in_checkout);
    return exists;
}

const char *bundled_adapter(const bundled_library *library)
{
    static sim_text adapters[LIBRARIES];
    sim_text *adapter = &adapters[library - libraries];
    sim_text path = {0};
    if (!adapter->len && find_file(library, &path)) {
        if (library->is_java) {
            sim_text_put(adapter, "java @");
            cmd_shell_word(path.at, adapter);
        } else {
            sim_text_put(adapter, path.at);
        }
    }
    sim_text_free(&path);
    return adapter->len ? adapter->at : NULL;
}

bool bundled_quicker_build(const bundled_library *library, sim_text *path)
{
    const char *program = bundled_adapter(library);
    if (!library->quicker || !program)
        return false;
    sim_text_format(path, "%.*s%s", (int)(sim_file_name(program) - program), program,
                    library->quicker);
    struct stat slow;
    struct stat quick;
    return stat(program, &slow) == 0 && stat(path->at, &quick) == 0 &&
           quick.st_mtime >= slow.st_mtime;
}
