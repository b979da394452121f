/* cmd_explain.c - `wavetank explain`: the core's own tables, as text. */
#include "sim/base/text.h"
#include "sim/engine.h"
#include "tools/wavetank/cli/guess.h"
#include "tools/wavetank/io/files.h"
#include "tools/wavetank/load/given_engines.h"
#include <string.h>

enum { ENGINE };

static const cmd_option options[] = {
    OUTSIDE_OPTIONS(ENGINE),
    {0},
};

/* Parts are what stands between empty lines; a part is chosen by a word of its first. */
typedef struct part_filter {
    const char *wanted; /* how its first line begins; NULL: all */
    bool at_start, chosen, any;
} part_filter;

static void explain_line(void *to, const char *text)
{
    part_filter *c = to;
    if (c->at_start && *text) {
        c->chosen = !c->wanted || strncmp(text, c->wanted, strlen(c->wanted)) == 0;
        if (c->chosen && c->any)
            putchar('\n');
        c->any = c->any || c->chosen;
    }
    c->at_start = *text == '\0';
    if (c->chosen && *text)
        puts(text);
}

/* The name of each part, and how an engine heads it. */
static const char *const parts[][2] = {{"roles", "Roles"}, {"handlers", "Messages"}};

/* NULL: there is none, which was reported. */
static const char *const *find_part(const char *name)
{
    const char *names[sizeof parts / sizeof *parts];
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        names[i] = parts[i][0];
        if (strcmp(name, names[i]) == 0)
            return parts[i];
    }
    const char *near = sim_text_nearest(name, names, sizeof parts / sizeof *parts);
    const char *hint = files_exists(name) ? guess_with_word("explain", "replay")
                                          : cmd_hint_near(near, "roles or handlers");
    cmd_mistake(hint, "explain: there is no part '%s'", name);
    return NULL;
}

static int action(const cmd_args *args)
{
    given_engines engines = {0};
    const int given = given_engines_load(&engines, "explain", args, ENGINE, NULL);
    const sim_engine *engine = given_engines_last(&engines);
    given_engines_free(&engines);
    if (given != CMD_OK)
        return given;
    if (!engine->explain) {
        cmd_message("explain: the engine '%s' does not explain itself", engine->name);
        return CMD_FAILED;
    }
    if (args->rest_n > 1)
        return cmd_mistake("roles or handlers", "explain: one part at a time");
    const char *const *part = args->rest_n == 1 ? find_part(args->rest[0]) : NULL;
    if (args->rest_n == 1 && !part)
        return CMD_USAGE;
    part_filter c = {.wanted = part ? part[1] : NULL, .at_start = true};
    engine->explain(explain_line, &c);
    return CMD_OK;
}

const cmd cmd_explain = {
    .name = "explain",
    .summary = "print the built-in Raft's tables of roles and message handlers",
    .usage = "[OPTIONS] [roles|handlers]",
    .text =
        "Prints the tables of the built-in Raft. 'roles' lists each role with its transitions "
        "and invariants. 'handlers' gives the rule for each role and message, or why the "
        "message is ignored, with the section of the Raft thesis.",
    .examples = "wavetank explain roles\tthe roles only\n",
    .options = options,
    .main_options = "",
    .action = action,
};
