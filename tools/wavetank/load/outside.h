/* outside.h - `--engine WHAT`: whose Raft runs.  Other people's are named here alone, never by
 * a scenario, a trace or a link: those know the names that were given. */
#ifndef TOOLS_OUTSIDE_H
#define TOOLS_OUTSIDE_H
#include "sim/sim.h"
#include "tools/wavetank/cli/cmd.h"
#include "traces/trace.h"

/* The rows of the options, for every subcommand that runs or reads scenarios; at is the first.
 */
/* clang-format off */
#define OUTSIDE_OPTIONS(at) OUTSIDE_OPTION_ROWS(at, "", CMD_ONCE)
/* For several scenarios, which can name different engines.  See outside_refuse_unused(). */
#define OUTSIDE_OPTIONS_FOR_MANY(at) OUTSIDE_OPTION_ROWS(at, "; repeatable", CMD_REPEATABLE)
#define OUTSIDE_OPTION_ROWS(at, remark, how_often)                                             \
    [at] = {                                                                                   \
        .name = "engine", .value = "WHAT", .repeats = (how_often),                             \
        .help = "run your own Raft: a plug-in ./mine.so, a command, or a name" remark,         \
    },                                                                                         \
    [(at) + 1] = {                                                                             \
        .name = "engine-log", .value = "FILE",                                                 \
        .help = "log the exchange with the engine's command to this file",            \
    },                                                                                         \
    [(at) + 2] = {                                                                             \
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
/* Makes known all that were given, option being the place of the first row; the last one is the
 * engine of whatever names none.  CMD_OK, or how to end: something was wrong, and reported. */
int outside_given(const char *command, const cmd_args *args, int option);
/* Notes that this engine, or that of each of these scenarios, has something to do. */
void outside_note_use(const sim_engine *engine);
struct load_list;
void outside_note_uses(const struct load_list *list);
/* Of several given engines, each must have had such a note.  Returns the exit code. */
int outside_refuse_unused(const char *command);
/* Appends " --engine ./mine.so --engine native", or nothing. */
void outside_put_given(const cmd_args *args, int option, sim_text *out);
/* The value of --engine for the adapter of the bundled library that made the trace, or NULL.
 * It comes from Wavetank's own table, so a trace cannot choose a command. */
const char *outside_adapter_of_trace(const trace_header *header);
/* Loads that adapter, unless there is none or the trace's engine is known already. */
int outside_load_adapter_of_trace(const char *command, const trace_header *header);
/* For a trace that is taken as it is: says so if the engine in use has not made it. */
void outside_mention_other_engine(const char *path, const trace_header *header);
/* The engine that the trace was made with is the one in use now; false: it is not there, and
 * that was reported. */
bool outside_of_trace(const char *path, const trace_header *header);

/* The part of outside_given() that reads --engine-log and --engine-timeout. */
int outside_read_settings(const char *command, const cmd_args *args, int option);
/* Uses this engine, and frees the name of the one before it.  So two builds can share a name. */
void outside_switch(const sim_engine *engine);

#endif
