/* bundled_libraries.h - the Raft libraries whose adapters come with Wavetank, and where
 * `tools/engines` has built those.
 *
 *     const bundled_library *etcd = bundled_library_named("etcd");
 *     const char *engine = bundled_adapter(etcd);    // "…/build/engines/etcd", or NULL
 */
#ifndef TOOLS_LOAD_BUNDLED_LIBRARIES_H
#define TOOLS_LOAD_BUNDLED_LIBRARIES_H
#include "sim/base/text.h"

typedef struct bundled_library {
    const char *name;    /* of the engine, and of its folder in sim/engines */
    const char *version; /* the release in which the documented bugs were found */
    const char *file;    /* what `tools/engines` writes into build/engines */
    const char *quicker; /* a shared library that it also writes for that program, or NULL */
    bool is_java;        /* that file has the arguments of `java` */
} bundled_library;

/* NULL: no bundled library has this name. */
const bundled_library *bundled_library_named(const char *name);
/* The library of an engine that describes itself as "etcd 3.7.0"; NULL for any other release.
 */
const bundled_library *bundled_library_described(const char *description);
/* The value of --engine that runs the library's adapter, or NULL if that has not been built.
 * The text lives until the program ends. */
const char *bundled_adapter(const bundled_library *library);
/* Appends the path of the adapter's quicker build.  False: it has none, or only one that is
 * older than its program, and so may be of other sources. */
bool bundled_quicker_build(const bundled_library *library, sim_text *path);

#endif
