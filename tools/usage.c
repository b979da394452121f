/* usage.c - what `wavetank NAME --help` prints, from the subcommand's row. */
#include "tools/cmd.h"
#include <string.h>

void cmd_option_form(const cmd_option *o, sim_text *out)
{
    if (o->letter)
        sim_text_format(out, "-%c, ", o->letter);
    sim_text_format(out, "--%s", o->name);
    if (o->value)
        sim_text_format(out, " %s", o->value);
}

static const cmd_option help_option = {.name = "help", .letter = 'h', .help = "print this"};

static void add_option(const char *title, const cmd_option *o, sim_text *out)
{
    enum { COLUMN = 24 };
    if (title)
        sim_text_format(out, "\n%s:\n", title);
    sim_text form = sim_text_of(o->letter ? "  " : "      ");
    cmd_option_form(o, &form);
    size_t wide = sim_text_columns(form.at, form.len);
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

void cmd_usage(const cmd *c, FILE *to)
{
    sim_text out = sim_text_formatted("Usage: wavetank %s%s%s\n\n", c->name,
                                      *c->usage ? " " : "", c->usage);
    sim_text_wrap(&out, c->text, 0, 0);
    cmd_list_options(c, &out, add_option);
    add_option(c->options->name ? NULL : "Options", &help_option, &out);
    if (c->examples) {
        sim_text_put(&out, "\nExamples:\n");
        cmd_examples(c->examples, "  ", "\n      ", "\n", &out);
    }
    fputs(out.at, to);
    sim_text_free(&out);
}
