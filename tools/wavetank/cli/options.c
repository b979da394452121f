/* options.c - the options and arguments of a subcommand, by its table (see cmd.h). */
#include "sim/options.h"
#include "sim/base/text.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/cli/guess.h"
#include "tools/wavetank/cli/results_asked.h"
#include <assert.h>
#include <inttypes.h>
#include <string.h>

static int find_long(const cmd_option *options, const char *name, size_t len)
{
    for (int i = 0; options[i].name; i++)
        if (strlen(options[i].name) == len && strncmp(options[i].name, name, len) == 0)
            return i;
    return -1;
}

static int find_letter(const cmd_option *options, char letter)
{
    for (int i = 0; options[i].name; i++)
        if (options[i].letter == letter)
            return i;
    return -1;
}

static bool stop(cmd_args *args, int code)
{
    args->exit_code = code;
    return false;
}

static bool unknown_option(const char *command, const char *given,
                           cmd_args *args)
{
    size_t len = strcspn(given, "=");
    sim_text word = {0}, hint = {0};
    sim_text_add(&word, given, len);
    const char *corrected = guess_command();
    if (corrected)
        sim_text_put(&hint, corrected);
    else
        sim_text_format(&hint, "see: wavetank %s --help", command);
    cmd_mistake(hint.at, "%s: there is no option %s", command, word.at);
    sim_text_free(&word);
    sim_text_free(&hint);
    return stop(args, CMD_USAGE);
}

static bool missing_value(const char *command, const cmd_option *o, cmd_args *args)
{
    cmd_mistake(o->help, "%s: --%s wants a value: --%s %s", command, o->name, o->name,
                o->value);
    return stop(args, CMD_USAGE);
}

/* Who forgets the name of the file that is written would lose a scenario. */
static bool is_scenario_for_file(const cmd_option *o, const char *value)
{
    static const char ending[] = ".scenario";
    const size_t len = strlen(value), n = strlen(ending);
    return strcmp(o->value, "FILE") == 0 && len > n && strcmp(value + len - n, ending) == 0;
}

/* The earlier value of option k whose place this one would take, or NULL. */
static const char *rival_of(const cmd_option *o, int k, const char *value, const cmd_args *args)
{
    if (o->repeats == CMD_REPEATABLE || o->repeats == CMD_LAST_COUNTS)
        return NULL;
    const size_t name_len = o->repeats == CMD_ONCE_PER_NAME ? strcspn(value, "=") + 1 : 0;
    for (int i = 0; i < args->given_n; i++)
        if (args->given[i].option == k && strncmp(args->given[i].value, value, name_len) == 0)
            return args->given[i].value;
    return NULL;
}

static bool set_option(const cmd_option *options, const char *command, int k, const char *value,
                       cmd_args *args)
{
    if (is_scenario_for_file(&options[k], value)) {
        cmd_mistake(options[k].help, "%s: --%s FILE is no scenario, and '%s' is one", command,
                    options[k].name, value);
        return stop(args, CMD_USAGE);
    }
    if (!*value &&
        (strcmp(options[k].value, "FILE") == 0 || strcmp(options[k].value, "DIR") == 0))
        return missing_value(command, &options[k], args); /* of a variable that is not set */
    const char *rival = rival_of(&options[k], k, value, args);
    if (rival && strcmp(rival, value) == 0)
        return true;
    if (rival) {
        cmd_mistake("give one of them, or run the command once for each",
                    "%s: --%s is given twice, as '%s' and as '%s'", command, options[k].name,
                    rival, value);
        return stop(args, CMD_USAGE);
    }
    args->value[k] = value;
    if (args->given_n == CMD_GIVEN_MAX) {
        cmd_message("%s: more than %d options, at --%s", command, CMD_GIVEN_MAX,
                    options[k].name);
        return stop(args, CMD_USAGE);
    }
    args->given[args->given_n++] = (cmd_given){k, value};
    return true;
}

uint32_t cmd_values(const cmd_args *args, int option, const char **out)
{
    uint32_t n = 0;
    for (int i = 0; i < args->given_n; i++)
        if (args->given[i].option == option)
            out[n++] = args->given[i].value;
    return n;
}

/* One argument that begins with "--"; *i moves on when its value is the next one. */
static bool parse_long(const cmd_option *options, int argc, char **argv, int *i, cmd_args *args)
{
    const char *given = argv[*i] + 2;
    size_t len = strcspn(given, "=");
    int k = find_long(options, given, len);
    if (k < 0)
        return unknown_option(argv[0], argv[*i], args);
    const cmd_option *o = &options[k];
    bool has_value = given[len] == '=';
    if (!o->value && has_value) {
        cmd_mistake(o->help, "%s: --%s takes no value", argv[0], o->name);
        return stop(args, CMD_USAGE);
    }
    if (!o->value)
        args->value[k] = "";
    else if (has_value)
        return set_option(options, argv[0], k, given + len + 1, args);
    else if (*i + 1 < argc)
        return set_option(options, argv[0], k, argv[++*i], args);
    else
        return missing_value(argv[0], o, args);
    return true;
}

/* One argument of letters, "-qo DIR", "-j4"; *i moves on when a value is the next one. */
static bool parse_letters(const cmd_option *options, int argc, char **argv, int *i,
                          cmd_args *args)
{
    /* Otherwise -seed=4 would be -s with the value "eed=4". */
    if (find_long(options, argv[*i] + 1, strcspn(argv[*i] + 1, "=")) >= 0)
        return unknown_option(argv[0], argv[*i], args);
    for (const char *at = argv[*i] + 1; *at; at++) {
        int k = find_letter(options, *at);
        if (k < 0) {
            char given[] = {'-', *at, '\0'};
            return unknown_option(argv[0], at == argv[*i] + 1 ? argv[*i] : given, args);
        }
        if (!options[k].value) {
            args->value[k] = "";
            continue;
        }
        if (at[1])
            return set_option(options, argv[0], k, at + 1, args);
        if (*i + 1 < argc)
            return set_option(options, argv[0], k, argv[++*i], args);
        return missing_value(argv[0], &options[k], args);
    }
    return true;
}

static bool parse(const cmd *c, int argc, char **argv, cmd_args *args)
{
    cmd_option options[CMD_OPTIONS_MAX + 1] = {{0}};
    size_t n = 0;
    for (const cmd_option *o = c->options; o->name; o = cmd_option_next(o)) {
        assert(n < CMD_OPTIONS_MAX);
        options[n++] = *o;
    }
    bool literal = false;
    for (int i = 1; i < argc; i++) {
        char *arg = argv[i];
        bool good = true;
        if (!literal && strcmp(arg, "--") == 0) {
            literal = true;
        } else if (!literal && strcmp(arg, "-h") == 0) {
            cmd_short_usage(c, stdout);
            return stop(args, CMD_OK);
        } else if (!literal && strcmp(arg, "--help") == 0) {
            cmd_usage(c, stdout);
            return stop(args, CMD_OK);
        } else if (!literal && strncmp(arg, "--", 2) == 0) {
            good = parse_long(options, argc, argv, &i, args);
        } else if (!literal && arg[0] == '-' && arg[1] != '\0') {
            good = parse_letters(options, argc, argv, &i, args);
        } else {
            args->rest[args->rest_n++] = arg; /* never ahead of i: overwrites what was read */
        }
        if (!good)
            return false;
    }
    return true;
}

bool cmd_number(const char *option, const char *text, uint64_t low, uint64_t high,
                uint64_t *out)
{
    if (sim_parse_u64(text, strlen(text), out) && *out >= low && *out <= high)
        return true;
    cmd_mistake(NULL, "--%s wants a whole number from %" PRIu64 " to %" PRIu64 ", not '%s'",
                option, low, high, text);
    return false;
}

bool cmd_range(const char *option, const char *text, uint64_t *first, uint64_t *last)
{
    const char *dots = strstr(text, "..");
    if (dots && sim_parse_u64(text, (size_t)(dots - text), first) &&
        sim_parse_u64(dots + 2, strlen(dots + 2), last) && *first <= *last)
        return true;
    cmd_mistake("for example: 1..100", "--%s needs A..B with A <= B, not '%s'", option, text);
    return false;
}

int cmd_call(const cmd *c, const cmd *const *all, int argc, char **argv)
{
    cmd_args args = {.all = all, .rest = argv + 1};
    return parse(c, argc, argv, &args) ? results_asked_call(c, &args) : args.exit_code;
}
