/* binding.h - the files of an engine's folder that belong to Wavetank.
 *
 * They are the language's binding, and in a lab's folder also the adapter.  A layout says where
 * they lie.  The folder's lock file names the layout and lists the files with their checksums:
 *
 *     layout python 0.3.0
 *     3f0c5d1e2a4b6c78 wavetank/__init__.py
 *
 * A checksum is that of the text with LF line ends and without a byte order mark, because git
 * and editors change these on their own.
 */
#ifndef TOOLS_NEW_BINDING_H
#define TOOLS_NEW_BINDING_H
#include "tools/wavetank/new/go_module.h"

#define BINDING_LOCK "wavetank.lock"

enum { BINDING_PARTS_MAX = 2 };

typedef struct binding_part {
    const char *from; /* below the folder of engines; NULL: no part */
    const char *to;   /* below the engine's folder */
    file_set_options how;
} binding_part;

/* A file that compiles only with a dependency, such as Java's runner for JUnit.  Maven and
 * Gradle compile every source in a folder, whether it is used or not, so adding this file would
 * break a build that lacks the dependency.  A folder gets it only if it has it already, or if
 * one of the user's sources names it. */
typedef struct binding_optional {
    const char *path;          /* below the engine's folder; NULL: the layout has none */
    const char *source_suffix; /* of the files that may name it */
    const char *name;
} binding_optional;

typedef struct binding_layout {
    const char *name; /* for the layout that `new` writes, that of --engine */
    const char *title;
    binding_part parts[BINDING_PARTS_MAX];
    binding_optional optional;
    const char *license;  /* its path; NULL: wavetank/LICENSE */
    bool is_in_go_module; /* its imports depend on the folder's place; see go_module.h */
} binding_layout;

/* Finds the folder with new/, sdk/ and lab/.  Otherwise it says so and returns false. */
bool binding_find_engines(sim_text *engines);
/* NULL if there is none, as for C. */
const binding_layout *binding_layout_named(const char *name);
/* Adds the license of Wavetank under this path.  binding_add_files() does that too. */
[[nodiscard]] bool binding_add_license(const char *engines, const char *path, file_set *files,
                                       files_error *error);
/* The layout that a folder's lock file names; NULL if that is missing or lists no file. */
const binding_layout *binding_layout_of(const char *folder);
/* Adds the files of this version, and last the lock file that lists them.  `upgraded` is the
 * existing folder that they are for, or NULL for a new one.  `module` is needed only by a
 * layout that is in a Go module. */
[[nodiscard]] bool binding_add_files(const binding_layout *layout, const char *engines,
                                     const char *upgraded, const go_module *module,
                                     file_set *files, files_error *error);

/* Whether two texts differ at most in their line ends and in a byte order mark. */
bool binding_texts_are_equal(const sim_text *a, const sim_text *b);
/* Whether the folder's lock file names a later version than this one, which is then appended.
 */
bool binding_is_from_later_version(const char *folder, sim_text *version);

/* What Wavetank has written in one layout.  A path can have several checksums. */
typedef struct binding_records {
    files_list paths;
    files_list lines; /* "CHECKSUM PATH" */
} binding_records;

/* Adds the layout's records in a lock file.  A missing file and other lines are ignored: the
 * files then count as changed, and are kept. */
void binding_records_read(binding_records *records, const binding_layout *layout,
                          const char *lock);
/* Whether Wavetank wrote this text at this path. */
bool binding_records_have(const binding_records *records, const char *path,
                          const sim_text *text);
void binding_records_free(binding_records *records);

#endif
