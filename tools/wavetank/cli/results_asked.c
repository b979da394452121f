/* results_asked.c - see results_asked.h. */
#include "tools/wavetank/cli/results_asked.h"
#include "tools/wavetank/cli/named_output.h"
#include "tools/wavetank/io/junit.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* An exit handler has no argument for this. */
static struct {
    const cmd *command; /* NULL: no result is owed */
    pid_t process;      /* a worker owes none */
    const char *junit;  /* NULL once it is written */
    bool tap, json;
} asked;

static const char *value_of(const cmd *c, const cmd_args *args, const char *name)
{
    int at = 0;
    for (const cmd_option *row = c->options; row->name; row = cmd_option_next(row), at++)
        if (strcmp(row->name, name) == 0)
            return args->value[at];
    return NULL;
}

/* The words that `run` has for such a result. */
static const char *verdict_of(int code)
{
    if (code == CMD_INTERRUPTED)
        return "interrupted";
    return code == CMD_USAGE ? "mistakes" : "error";
}

/* ---- JUnit ------------------------------------------------------------------------------- */

static const char *junit_path; /* for the subcommand, which may write it more than once */

int results_asked_write_junit(const sim_text *xml)
{
    files_error error;
    asked.junit = NULL;
    return files_write(FILES_NAMED, junit_path, xml->at, xml->len, &error)
               ? CMD_OK
               : cmd_write_failed(&error);
}

/* In `conformance --junit ./engine.sh`, the user has forgotten the name.  That is a mistake,
 * and must not cost the script. */
static bool is_other_file(const char *path)
{
    enum { HEAD_BYTES = 1024 };
    char head[HEAD_BYTES] = "";
    FILE *file = files_is_stream(path) ? NULL : fopen(path, "rb");
    if (!file)
        return false;
    const size_t len = fread(head, 1, sizeof head - 1, file);
    (void)fclose(file);
    return len && !strstr(head, "<testsuite");
}

static bool write_junit_error(int code, const char *why, files_error *error)
{
    if (is_other_file(asked.junit))
        return true;
    sim_text xml = {0};
    junit_suite suite = {.name = junit_suite_name(NULL)};
    junit_add(&suite, &(junit_case){.group = "wavetank",
                                    .name = asked.command->name,
                                    .outcome = JUNIT_ERROR,
                                    .type = verdict_of(code),
                                    .message = why});
    junit_document(&suite, 1, /*listed=*/false, &xml);
    const bool good = files_write(FILES_NAMED, asked.junit, xml.at, xml.len, error);
    sim_text_free(&xml);
    return good;
}

/* ---- standard output --------------------------------------------------------------------- */

static void print_line(json_t *object)
{
    (void)json_dumpf(object, stdout, JSON_COMPACT);
    putchar('\n');
    json_decref(object);
}

static void print_json_error(int code, const char *why)
{
    json_t *message = json_string(why); /* NULL if a path in it is not UTF-8 */
    print_line(json_pack("{ss ss ss so* si}", "kind", "result", "name", asked.command->name,
                         "result", verdict_of(code), "message", message, "exit_code", code));
    if (asked.command->json_ends_with_summary)
        print_line(json_pack("{ss s{si} si}", "kind", "summary", "results", verdict_of(code), 1,
                             "exit_code", code));
}

/* ---- the end ----------------------------------------------------------------------------- */

static void give_missing_results(int code)
{
    if (!asked.command || asked.process != getpid() || code == CMD_OK)
        return;
    const char *why = cmd_last_mistake();
    if (code == CMD_INTERRUPTED)
        why = "interrupted, so not all was judged";
    else if (!why)
        why = "the command has ended early; standard error says why";
    if (asked.junit) /* a folder that cannot be written was reported at the start */
        (void)write_junit_error(code, why, &(files_error){0});
    (void)fflush(stdout);
    if (asked.json && !cmd_has_printed)
        print_json_error(code, why);
    else if (asked.tap && !cmd_has_printed)
        printf("TAP version 13\n1..1\nnot ok 1 - %s\n# %.*s\n", asked.command->name,
               (int)strcspn(why, "\n"), why);
}

static void give_results_at_exit(void)
{
    give_missing_results(CMD_SYSTEM);
}

static int begin_junit(const char *path)
{
    const int code = named_output_check_file(path);
    if (!path || code != CMD_OK)
        return code;
    asked.junit = junit_path = path;
    files_error error;
    if (files_is_stream(path) ||
        write_junit_error(CMD_SYSTEM, "the command has not ended", &error))
        return CMD_OK;
    return cmd_write_failed(&error);
}

int results_asked_call(const cmd *c, const cmd_args *args)
{
    asked.command = c;
    asked.process = getpid();
    asked.tap = value_of(c, args, "tap") != NULL;
    asked.json = value_of(c, args, "json") != NULL;
    (void)atexit(give_results_at_exit); /* it fails only after 32 handlers */
    int code = begin_junit(value_of(c, args, "junit"));
    if (code == CMD_OK)
        code = c->action(args);
    give_missing_results(code);
    asked.command = NULL;
    return code;
}
