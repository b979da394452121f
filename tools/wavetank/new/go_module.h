/* go_module.h - makes an engine's folder a package of the Go module that it lies in.
 *
 * A folder with a go.mod of its own is another module: `go test ./...` at the library's root
 * skips it without a word, and it cannot import the library's internal/.  So inside a module,
 * the folder gets no go.mod.  The binding cannot be required either, because that would change
 * the user's go.mod.  It becomes a package too, and each import names its place.  In the module
 * example.com/raft, the folder sim imports "example.com/raft/sim/wavetank". */
#ifndef TOOLS_NEW_GO_MODULE_H
#define TOOLS_NEW_GO_MODULE_H
#include "tools/wavetank/new/file_set.h"

/* Owns its texts. */
typedef struct go_module {
    sim_text root;        /* the folder of go.mod; empty if there is none */
    sim_text import_path; /* of the engine's folder */
    size_t name_len;      /* of the module's own part of import_path; 0 if go.mod has none */
    bool is_before_1_22;  /* its language lacks what the binding uses */
} go_module;

/* Looks for a go.mod in the folder, which need not exist, and above it. */
bool go_module_find(const char *folder, go_module *module);
/* Why the folder cannot be a package of the module, or NULL. */
const char *go_module_objection(const go_module *module);
/* Whether the pattern ./... leaves the folder out, as it does below testdata. */
bool go_module_hides_folder(const go_module *module);
/* Rewrites the imports and commands in the files from `first` on, and removes go.mod. */
void go_module_adapt(const go_module *module, file_set *files, size_t first);
void go_module_free(go_module *module);

#endif
