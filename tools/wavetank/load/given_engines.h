/* given_engines.h - the engines that --engine and --against name, as a value.
 *
 *     given_engines engines = {0};
 *     code = given_engines_load(&engines, "docs", args, ENGINE, NULL);
 *     ...
 *     given_engines_free(&engines);
 *
 * A scenario finds each of them by its name, and the last one is for a scenario without an
 * `engine` line.  Every function reports its mistakes itself, and an `int` is an exit code. */
#ifndef TOOLS_LOAD_GIVEN_ENGINES_H
#define TOOLS_LOAD_GIVEN_ENGINES_H
#include "sim/base/arena.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/load/outside.h"

typedef struct given_engine {
    const sim_engine *engine;
    const char *what;    /* the value of --engine */
    const char *label;   /* its name, or `what` if another engine has that name too */
    const char *options; /* " --engine ./new --against ./old", for a command that we print */
    bool is_used;
} given_engine;

typedef struct given_engines {
    given_engine at[CMD_GIVEN_MAX];
    uint32_t n;
    uint32_t given_n; /* those after it are bundled adapters that a trace needs */
    const char *old;  /* the value of --against, or NULL */
    sim_text options; /* of all that were given; `at` is NULL if none was */
    sim_arena arena;
} given_engines;

/* `option` is the place of OUTSIDE_OPTIONS in the table.  Unless `old` is NULL, the only engine
 * is mixed with that build.  Call given_engines_free() after a mistake too. */
[[nodiscard]] int given_engines_load(given_engines *engines, const char *command,
                                     const cmd_args *args, int option, const char *old);
/* Loads one more.  It may have the name of an earlier one. */
int given_engines_add(given_engines *engines, const char *command, const char *what);
void given_engines_free(given_engines *engines);

/* The last one that was given, or else the built-in Raft. */
const sim_engine *given_engines_last(const given_engines *engines);

/* Notes that this engine, or that of each of these scenarios, has something to do. */
void given_engines_note_use(given_engines *engines, const sim_engine *used);
void given_engines_note_uses(given_engines *engines, const load_list *scenarios);
/* Of several engines, each must have had such a note. */
int given_engines_refuse_unused(const given_engines *engines, const char *command);

#endif
