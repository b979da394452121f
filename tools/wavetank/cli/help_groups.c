/* help_groups.c - the order and the headings with which the help lists subcommands and options.
 * The three main jobs come first: writing a scenario, replaying a failure, and drawing. */
#include "tools/wavetank/cli/cmd.h"
#include <assert.h>
#include <string.h>

static const cmd_group jobs[] = {
    {"Write and run scenarios", {"new", "run", "check"}},
    {"Replay a failure", {"replay", "shrink", "diff"}},
    {"Draw a run", {"render", "page", "docs"}},
    {"Test your own Raft", {"fuzz", "conformance"}},
    {"Read the logs of real servers", {"import", "merge"}},
    {.title = "Reference and editors"},
};

typedef struct item {
    const char *name, *title;
    const void *row;
} item;

/* Moves the named item to the front, and keeps the order of the others. */
static void move_to_front(item *items, size_t n, const char *name)
{
    size_t i = 0;
    while (i < n && strcmp(items[i].name, name) != 0)
        i++;
    assert(i < n && "a group has a name that is unknown, or is in an earlier group");
    const item named = items[i];
    memmove(items + 1, items, i * sizeof *items);
    items[0] = named;
}

static void arrange(item *items, size_t n, const cmd_group *group)
{
    for (; group->names[0]; group++) {
        item *first = items;
        for (const char *const *name = group->names; *name; name++)
            move_to_front(items++, n--, *name);
        first->title = group->title;
    }
    if (n)
        items->title = group->title;
}

void cmd_list_subcommands(const cmd *const *all, sim_text *out,
                          void (*add)(const char *title, const cmd *, sim_text *))
{
    item items[CMD_SUBCOMMANDS_MAX];
    size_t n = 0;
    for (; *all; all++)
        items[n++] = (item){.name = (*all)->name, .row = *all};
    arrange(items, n, jobs);
    for (size_t i = 0; i < n; i++)
        add(items[i].title, items[i].row, out);
}

void cmd_list_options(const cmd *c, sim_text *out,
                      void (*add)(const char *title, const cmd_option *, sim_text *))
{
    static const cmd_group one_list = {.title = "Options"};
    item items[CMD_OPTIONS_MAX];
    size_t n = 0;
    for (const cmd_option *o = c->options; o->name; o = cmd_option_next(o))
        items[n++] = (item){.name = o->name, .row = o};
    arrange(items, n, c->groups ? c->groups : &one_list);
    for (size_t i = 0; i < n; i++)
        add(items[i].title, items[i].row, out);
}
