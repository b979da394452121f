/* outside.h - `--engine WHAT`: whose Raft runs.  Other people's are named here alone, never by
 * a scenario, a trace or a link: those know the names that were given. */
#ifndef TOOLS_OUTSIDE_H
#define TOOLS_OUTSIDE_H
#include "sim/sim.h"
#include "tools/wavetank/cli/cmd.h"
#include "traces/trace.h"

enum { OUTSIDE_ENGINE, OUTSIDE_LOG, OUTSIDE_TIMEOUT }; /* the places of the rows */

/* The rows of the options, for every subcommand that runs or reads scenarios; at is the first.
 */
/* clang-format off */
#define OUTSIDE_OPTIONS(at) OUTSIDE_OPTION_ROWS(at, "", CMD_ONCE)
/* For several scenarios, which can name different engines (given_engines.h). */
#define OUTSIDE_OPTIONS_FOR_MANY(at) OUTSIDE_OPTION_ROWS(at, "; repeatable", CMD_REPEATABLE)
#define OUTSIDE_OPTION_ROWS(at, remark, how_often)                                             \
    [at] = {                                                                                   \
        .name = "engine", .value = "WHAT", .repeats = (how_often),                             \
        .help = "run your own Raft: a plug-in ./mine.so, a command, or a name" remark,         \
    },                                                                                         \
    [(at) + OUTSIDE_LOG] = {                                                                   \
        .name = "engine-log", .value = "FILE",                                                 \
        .help = "log the exchange with the engine's command to this file",            \
    },                                                                                         \
    [(at) + OUTSIDE_TIMEOUT] = {                                                               \
        .name = "engine-timeout", .value = "N",                                                \
        .help = "seconds to wait for each answer from the engine (default: 10)",        \
    }
/* clang-format on */

/* What a value of --engine stands for.  The name of a bundled library gives its adapter, if that
 * is built.  Any other value stands for itself. */
const char *outside_resolved(const char *what);
/* Whether the value of --engine is the path of a plug-in. */
bool outside_names_plugin(const char *what);
/* Finds, loads or starts one engine, and makes it the one in use.  NULL: *error says why not. */
const sim_engine *outside_use(const char *what, sim_error *error);
/* The same for the value of an option.  Returns an exit code, and has reported any problem. */
int outside_use_option(const char *command, const char *option, const char *what);
/* The value of --engine for the adapter of the bundled library that made the trace, or NULL.
 * It comes from Wavetank's own table, so a trace cannot choose a command. */
const char *outside_adapter_of_trace(const trace_header *header);
/* Loads that adapter, unless there is none or the trace's engine is known already. */
int outside_load_adapter_of_trace(const char *command, const trace_header *header);
/* Whether the trace is of an engine with this one's name. */
bool outside_has_made(const sim_engine *engine, const trace_header *header);
/* The engine that the trace was made with is the one in use now; false: it is not there, and
 * that was reported. */
bool outside_of_trace(const char *path, const trace_header *header);

/* Reads --engine-log and --engine-timeout.  `option` is the place of the first row. */
[[nodiscard]] int outside_read_settings(const char *command, const cmd_args *args, int option);
/* Uses this engine, and frees the name of the one before it.  So two builds can share a name. */
void outside_switch(const sim_engine *engine);

#endif
