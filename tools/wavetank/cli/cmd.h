/* cmd.h - what every subcommand of wavetank shares: its row in the table, its options,
 * messages, colour and exit codes.
 *
 * A subcommand is one file, cmd_NAME.c, that holds all there is of it: its options, what it
 * does, and its row, from which --help, `wavetank help`, completion and the manual page are
 * made. docs/reference/extending.md shows how to add one.
 *
 * Always true: mistakes and messages go to standard error and begin with "wavetank:"; standard
 * output holds only what was asked for.
 *
 *     cmd.c      messages, exit codes, interrupts      usage.c    what -h and --help print
 *     options.c  from the command line to cmd_args     print.c    clean and coloured streams */
#ifndef TOOLS_CMD_H
#define TOOLS_CMD_H
#include "sim/base/text.h"
#include "sim/os/os.h" /* replaces stdout and stderr on musl */
#include "tools/wavetank/io/write.h"
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum cmd_exit {
    CMD_OK = 0,            /* all passed */
    CMD_FAILED = 1,        /* an expectation failed, an invariant was violated, a run differs */
    CMD_USAGE = 2,         /* usage, or a mistake in a scenario or trace */
    CMD_NO_PROGRESS = 3,   /* a limit was reached */
    CMD_SYSTEM = 4,        /* disk full, file unreadable, no memory, or a bug of our own */
    CMD_INTERRUPTED = 130, /* SIGINT or SIGTERM: 128 + SIGINT, as shells have it */
};

enum { CMD_OPTIONS_MAX = 64, CMD_GIVEN_MAX = 256 };

/* What it means if an option gets a value several times. */
typedef enum cmd_repeats {
    CMD_LAST_COUNTS,   /* so a script can set a default, as in `run -j2 "$@"` */
    CMD_ONCE,          /* it chooses what is judged, so a second value is refused */
    CMD_REPEATABLE,    /* the subcommand uses all of cmd_values() */
    CMD_ONCE_PER_NAME, /* the same, for values of the form NAME=VALUE */
} cmd_repeats;

typedef struct cmd_option {
    const char *name;  /* "out" for --out; NULL ends the table, unless it goes on in more */
    char letter;       /* 'o' for -o; 0: none */
    const char *value; /* what follows it, "DIR"; NULL: a switch */
    const char *help;  /* one line */
    const struct outputs_export *makes; /* the option asks for this; else NULL */
    const struct cmd_option *more;      /* rows that other subcommands have, too */
    cmd_repeats repeats;
} cmd_option;

/* Goes through a table, which ends with a NULL name. */
static inline const cmd_option *cmd_option_next(const cmd_option *o)
{
    o++;
    return !o->name && o->more ? o->more : o;
}

typedef struct cmd_given { /* an option with a value, as it came */
    int option;
    const char *value;
} cmd_given;

typedef struct cmd_args {
    const char *value[CMD_OPTIONS_MAX]; /* by position in the table: the last one given,
                                           "" for a switch, NULL when it was not given */
    cmd_given given[CMD_GIVEN_MAX];     /* for those that may be given several times */
    int given_n;
    char **rest; /* what is no option, in order; points into argv */
    int rest_n;
    int exit_code;                /* when there is nothing left to do */
    const struct cmd *const *all; /* every subcommand; ends with NULL */
} cmd_args;

/* The values of an option that was given several times, in their order; at most
 * CMD_GIVEN_MAX.  Returns how many. */
uint32_t cmd_values(const cmd_args *args, int option, const char **out);

/* A whole number, in [low, high].  False: the mistake was reported as one of option NAME. */
bool cmd_number(const char *option, const char *text, uint64_t low, uint64_t high,
                uint64_t *out);

/* "A..B" with A <= B.  False: the mistake was reported. */
bool cmd_range(const char *option, const char *text, uint64_t *first, uint64_t *last);

/* A heading in the help, for subcommands or options.  A table of groups ends with one that has
 * no names, and that one gets all the rest. */
enum { CMD_GROUP_NAMES_MAX = 16 };
typedef struct cmd_group {
    const char *title;
    const char *names[CMD_GROUP_NAMES_MAX + 1];
} cmd_group;

/* A subcommand: the row that stands at the end of its file. */
typedef struct cmd {
    const char *name, *summary;
    const char *usage;                   /* after the name: "[OPTIONS] PATH…" */
    const char *text;                    /* what it does; later paragraphs are details */
    const char *examples;                /* lines "command<TAB>what it does"; NULL: none */
    const cmd_option *options;           /* a table that ends with {0} */
    int (*action)(const cmd_args *args); /* returns the exit code */
    const cmd_group *groups; /* of its options; NULL: one list */
    const char *main_options; /* the names that -h shows, with blanks between them; NULL: all */
    bool json_ends_with_summary; /* as run_summary in docs/reference/results.schema.json */
} cmd;
enum { CMD_SUBCOMMANDS_MAX = 64 };

/* Does what the command line says; argv[0] is the subcommand's name.  Options may stand
 * anywhere:
 * --name VALUE, --name=VALUE, -oVALUE, -o VALUE; what follows -- is none.  -h, --help, and a
 * mistake, which is reported with the nearest name, end it before the action. */
int cmd_call(const cmd *c, const cmd *const *all, int argc, char **argv);

const cmd *cmd_find(const cmd *const *all, const char *name); /* NULL: there is none */
const char *cmd_nearest(const cmd *const *all, const char *name);

/* Prints `wavetank NAME --help`: what it does, options, examples, and then the details. */
void cmd_usage(const cmd *c, FILE *to);
/* Prints `wavetank NAME -h`: what it does, the main options, and the first examples. */
void cmd_short_usage(const cmd *c, FILE *to);
/* Prints `wavetank -h`. */
void cmd_short_overview(const cmd *const *all, FILE *to);
/* The two parts of a subcommand's text.  The caller frees the first.  NULL: it has no details.
 */
sim_text cmd_purpose(const cmd *c);
const char *cmd_details(const cmd *c);
/* Calls add for each subcommand, or each option, in the order of their groups.  title is NULL
 * unless a group begins there. */
void cmd_list_subcommands(const cmd *const *all, sim_text *out,
                          void (*add)(const char *title, const cmd *, sim_text *));
void cmd_list_options(const cmd *c, sim_text *out,
                      void (*add)(const char *title, const cmd_option *, sim_text *));
/* Pieces for `wavetank help`: "-o, --out DIR"; each example as before COMMAND between TEXT
 * after. */
void cmd_option_form(const cmd_option *o, sim_text *out);
void cmd_examples(const char *examples, const char *before, const char *between,
                  const char *after, sim_text *out);

/* "wavetank: …" and a newline on standard error. */
void cmd_message(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* The same about a mistake of whoever called the program, with a hint on a second line unless
 * that is NULL.  Returns CMD_USAGE. */
int cmd_mistake(const char *hint, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* The same about a file that cannot be read or written.  Returns CMD_SYSTEM. */
int cmd_system_failed(const char *why);
/* The text of the last of these two, or NULL. */
const char *cmd_last_mistake(void);
/* Reports why a write failed.  Returns CMD_USAGE if it was refused, otherwise CMD_SYSTEM. */
int cmd_write_failed(const files_error *error);
#define CMD_REFUSED_HINT "choose another name or folder, or move that file away"

/* "did you mean 'NEAR'?", or another hint when there is no near one.  Valid until the next
 * call. */
const char *cmd_hint_near(const char *near, const char *otherwise);

/* Whether text to this stream, stdout or stderr, may be coloured: a terminal, no NO_COLOR, TERM
 * not dumb. */
bool cmd_colour(FILE *to);
/* From now on nothing is: a text of others holds escape sequences, which look like colours of
 * our own. */
void cmd_print_plain(void);

/* From now on both streams print a question mark for whatever a terminal would act on, but for
 * newlines and our colours.  Called once, before anything is printed. */
void cmd_clean_streams(void);

/* Why standard output could not be written, at the last time that it could not. */
extern int cmd_stdout_errno;
extern bool cmd_has_printed; /* something has left the buffer of stdout */
/* Adds a text as they print it. */
void cmd_clean(const char *s, size_t len, bool colour, sim_text *out);
/* Writes all bytes, past interrupts, as they are; false: it failed.  A signal handler may call
 * it. */
[[nodiscard]] bool cmd_write(int fd, const char *bytes, size_t len);
/* Adds a path as one word for a shell (sim/base/shell.h) that cannot be taken for an option. */
void cmd_shell_word(const char *path, sim_text *out);

/* Set once SIGINT or SIGTERM came (after cmd_catch_interrupt()).  The second one ends the
 * program at once. */
extern volatile bool cmd_interrupted;
bool cmd_is_interrupted(void); /* the same, for os_program.is_cancelled */
void cmd_catch_interrupt(void);
/* A worker is interrupted by its parent, and by the terminal too: that is one interrupt. */
void cmd_interrupt_once(void);
/* True while files are made from one that stands whole, or old ones removed: nobody waits for
 * them.  An interrupt ends the program at once then, and removes the file that is half written.
 */
extern volatile bool cmd_makes_files;

/* Names the files that were moved aside, and flushes standard output.
 * CMD_SYSTEM with a message when that failed (a full disk), else
 * code.  A reader that closed the pipe had enough: that is no failure. */
[[nodiscard]] int cmd_flush(int code);

/* Makes *code the worse of the two exit codes: 130 > 4 > 2 > 3 > 1 > 0. */
void cmd_worsen(int *code, int other);

/* A clock of the wall that never goes back, for how long something took. */
uint64_t cmd_wall_us(void);

#endif
