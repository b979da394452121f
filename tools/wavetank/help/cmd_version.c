/* cmd_version.c - `wavetank version`. */
#include "tools/wavetank/cli/cmd.h"
#include "traces/trace.h"

static int action(const cmd_args *args)
{
    if (args->rest_n)
        return cmd_mistake("for example: wavetank version",
                           "version: '%s' is one word too many", args->rest[0]);
    printf("wavetank %s (traces: %s)\n", TRACE_PROGRAM_VERSION, TRACE_FORMAT);
    return CMD_OK;
}

const cmd cmd_version = {
    .name = "version",
    .summary = "print the version",
    .usage = "",
    .text = "Prints the program's version and the trace format.",
    .options = (const cmd_option[]){{0}},
    .action = action,
};
