/* usage.c - what `wavetank NAME -h` and `--help` print, from the subcommand's row. */
#include "tools/wavetank/cli/cmd.h"
#include <assert.h>
#include <string.h>

void cmd_option_form(const cmd_option *o, sim_text *out)
{
    if (o->letter)
        sim_text_format(out, "-%c, ", o->letter);
    sim_text_format(out, "--%s", o->name);
    if (o->value)
        sim_text_format(out, " %s", o->value);
}

static const cmd_option help_option = {.name = "help",
                                       .help = "print this; -h prints a short version"};

static void add_option(const char *title, const cmd_option *o, sim_text *out)
{
    enum { COLUMN = 24 };
    if (title)
        sim_text_format(out, "\n%s:\n", title);
    sim_text form = sim_text_of(o->letter ? "  " : "      ");
    cmd_option_form(o, &form);
    size_t wide = sim_text_cells(form.at, form.len);
    sim_text_put(out, form.at);
    if (wide + 1 >= COLUMN) {
        sim_text_char(out, '\n');
        wide = 0;
    } else {
        sim_text_format(out, "%*s", (int)(COLUMN - wide), "");
        wide = COLUMN;
    }
    sim_text_wrap(out, o->help, COLUMN, wide);
    sim_text_free(&form);
}

void cmd_examples(const char *examples, const char *before, const char *between,
                  const char *after, sim_text *out)
{
    for (const char *at = examples; *at;) {
        size_t len = strcspn(at, "\n"), command = strcspn(at, "\t\n");
        sim_text_put(out, before);
        sim_text_add(out, at, command);
        sim_text_put(out, between);
        if (command < len)
            sim_text_add(out, at + command + 1, len - command - 1);
        sim_text_put(out, after);
        at += len + (at[len] == '\n');
    }
}

const char *cmd_details(const cmd *c)
{
    const char *gap = strstr(c->text, "\n\n");
    return gap ? gap + 2 : NULL;
}

sim_text cmd_purpose(const cmd *c)
{
    return sim_text_formatted("%.*s", (int)strcspn(c->text, "\n"), c->text);
}

static sim_text beginning(const cmd *c)
{
    sim_text out = sim_text_formatted("Usage: wavetank %s%s%s\n\n", c->name,
                                      *c->usage ? " " : "", c->usage);
    sim_text purpose = cmd_purpose(c);
    sim_text_wrap(&out, purpose.at, 0, 0);
    sim_text_free(&purpose);
    return out;
}

static void add_examples(const cmd *c, size_t most, sim_text *out)
{
    if (!c->examples)
        return;
    const char *end = c->examples;
    for (; *end && most; end++)
        most -= *end == '\n';
    sim_text first = sim_text_formatted("%.*s", (int)(end - c->examples), c->examples);
    sim_text_put(out, "\nExamples:\n");
    cmd_examples(first.at, "  ", "\n      ", "\n", out);
    sim_text_free(&first);
}

void cmd_usage(const cmd *c, FILE *to)
{
    sim_text out = beginning(c);
    cmd_list_options(c, &out, add_option);
    add_option(c->options->name ? NULL : "Options", &help_option, &out);
    add_examples(c, SIZE_MAX, &out);
    if (cmd_details(c)) {
        sim_text_put(&out, "\nDetails:\n");
        sim_text_wrap(&out, cmd_details(c), 0, 0);
    }
    fputs(out.at, to);
    sim_text_free(&out);
}

static void add_main_options(const cmd *c, sim_text *out)
{
    const char *title = "Main options";
    for (const char *at = c->main_options; *(at += strspn(at, " ")); title = NULL) {
        const size_t len = strcspn(at, " ");
        const cmd_option *o = c->options;
        while (o->name && (strlen(o->name) != len || strncmp(o->name, at, len) != 0))
            o = cmd_option_next(o);
        assert(o->name && "main_options has a name that is no option");
        add_option(title, o, out);
        at += len;
    }
}

void cmd_short_usage(const cmd *c, FILE *to)
{
    enum { EXAMPLES_MAX = 4 };
    sim_text out = beginning(c);
    if (c->main_options)
        add_main_options(c, &out);
    else
        cmd_list_options(c, &out, add_option);
    add_examples(c, EXAMPLES_MAX, &out);
    fprintf(to, "%s\nAll options and details: wavetank %s --help\n", out.at, c->name);
    sim_text_free(&out);
}
