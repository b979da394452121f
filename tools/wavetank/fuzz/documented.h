/* documented.h - the documented bugs of a bundled library that have the symptom of a failure.
 *
 *     documented_bugs like = documented_find("hashicorp 1.7.3", verdict.cause, flat_text);
 *     documented_put(&like, &out);
 *     documented_free(&like);
 *
 * They are the files of sim/engines/NAME/found, which an installation has too.  A cause names
 * only a symptom, and a fork can report the same version.  So nothing may say that a failure is
 * such a bug, and no verdict depends on this. */
#ifndef TOOLS_FUZZ_DOCUMENTED_H
#define TOOLS_FUZZ_DOCUMENTED_H
#include "tools/wavetank/io/files.h"

typedef struct documented_bugs { /* zero: there are none */
    const char *name, *version;  /* of the library; static */
    sim_text folder;             /* for --known */
    files_list files;            /* variants come last */
} documented_bugs;

/* `library` begins with an engine's name and version, as from sim_engine_describe(). */
bool documented_has_library(const char *library);
/* `script` is the flat text that fails. */
documented_bugs documented_find(const char *library, const char *cause, const char *script);
/* Appends "looks like a documented bug of …:", and a line for each file; or nothing. */
void documented_put(const documented_bugs *like, sim_text *out);
/* Appends the search that accepts them.  `engine` is " --engine …", as it is typed. */
void documented_put_command(const documented_bugs *like, const char *engine, sim_text *out);
void documented_free(documented_bugs *like);

#endif
