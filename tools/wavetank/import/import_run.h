/* import_run.h - the action of `wavetank import`. */
#ifndef TOOLS_IMPORT_IMPORT_RUN_H
#define TOOLS_IMPORT_IMPORT_RUN_H
#include "tools/wavetank/cli/cmd.h"

#define IMPORT_DEFAULT_OUT "out/imported.trace.jsonl"

enum {
    IMPORT_OUT,
    IMPORT_FORMAT,
    IMPORT_SINCE,
    IMPORT_UNTIL,
    IMPORT_SERVER,
    IMPORT_SERVER_FIELD,
    IMPORT_GROUP,
    IMPORT_ZONE,
    IMPORT_YEAR,
    IMPORT_ALL,
    IMPORT_JSON,
    IMPORT_QUIET
};

/* Returns the exit code. */
int import_run(const cmd_args *args);

#endif
