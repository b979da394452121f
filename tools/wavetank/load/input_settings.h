/* input_settings.h - the settings that describe a run, for every subcommand that plays a
 * scenario: `run`, `replay`, `render`, `diff`, `page` and `shrink`.
 *
 *     enum { OUT, SETTINGS };
 *     static const cmd_option options[] = {[OUT] = ..., INPUT_OPTIONS(SETTINGS, 's'), {0}};
 *
 *     input_settings settings = {.command = "page"};
 *     code = input_settings_read(&settings, args, SETTINGS);
 *     ...
 *     input_settings_free(&settings);
 *
 * Every function reports its mistakes itself, and an `int` is an exit code. */
#ifndef TOOLS_LOAD_INPUT_SETTINGS_H
#define TOOLS_LOAD_INPUT_SETTINGS_H
#include "tools/wavetank/load/bugs.h"
#include "tools/wavetank/load/given_engines.h"
#include "tools/wavetank/load/waivers.h"

/* The places of the rows, counted from the first. */
enum {
    INPUT_SEED,
    INPUT_BUG,
    INPUT_OPTION,
    INPUT_WAIVE,
    INPUT_KEEP_GOING,
    INPUT_AGAINST,
    INPUT_ENGINE
};

/* clang-format off */
#define INPUT_RUN_OPTIONS(at, seed_letter)                                                     \
    [(at) + INPUT_SEED] = {"seed", seed_letter, "N", "use this seed instead of the scenario's own", \
                           .repeats = CMD_ONCE},                                               \
    [(at) + INPUT_BUG] = {"bug", 0, "NAME", "also plant this bug; repeatable",                 \
                          .repeats = CMD_REPEATABLE},                                          \
    [(at) + INPUT_OPTION] = {"option", 0, "NAME=VALUE", "override an option; repeatable",      \
                             .repeats = CMD_ONCE_PER_NAME},                                    \
    [(at) + INPUT_WAIVE] = WAIVE_OPTION,                                                       \
    [(at) + INPUT_KEEP_GOING] = {"keep-going", 'k', NULL, "continue after a failed expectation"}, \
    [(at) + INPUT_AGAINST] = {"against", 0, "WHAT",                                            \
                              "the old build of the engine, for nodes with 'build old'",       \
                              .repeats = CMD_ONCE}
#define INPUT_OPTIONS(at, seed_letter)                                                         \
    INPUT_RUN_OPTIONS(at, seed_letter), OUTSIDE_OPTIONS((at) + INPUT_ENGINE)
/* For a subcommand that can use several engines at once. */
#define INPUT_OPTIONS_FOR_MANY(at, seed_letter)                                                \
    INPUT_RUN_OPTIONS(at, seed_letter), OUTSIDE_OPTIONS_FOR_MANY((at) + INPUT_ENGINE)
/* clang-format on */

typedef struct input_settings {
    const char *command;
    bool is_shared;             /* a trace loses the folders of its machine: shared_trace.h */
    bool reruns_traces;         /* so --against has a use beside a trace */
    feature_registry *features; /* NULL: any name is accepted */
    bool has_scenarios;         /* among the inputs; input_find() sets it */
    /* input_settings_read() sets the rest.  `over` points into this struct. */
    scenario_overrides over; /* the waivers are its last option */
    given_engines engines;
    check_waivers waived;
    uint64_t seed;
    bugs_list bugs;
    const char *options[CMD_GIVEN_MAX];
    sim_text waiver; /* "waive=ID ID" */
} input_settings;

/* `first` is the place of the first row.  Call input_settings_free() after a mistake too. */
[[nodiscard]] int input_settings_read(input_settings *s, const cmd_args *args, int first);
void input_settings_free(input_settings *s);

/* The name of a given option that changes a run on one engine, such as "seed"; or NULL. */
const char *input_settings_change(const input_settings *s);

#endif
