/* lab_solution.c - passes a student's solution to the lab adapter's builder. */
#include "tools/wavetank/new/lab_solution.h"

#include <jansson.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { NO_GO = 127 };

static _Noreturn void become_builder(const lab_solution *solution, const char *adapter,
                                     int output)
{
    enum { FIXED = 4 };
    const char *argv[FIXED + CMD_GIVEN_MAX + 1] = {"go", "run", "./builder", solution->from};
    for (uint32_t i = 0; i < solution->fields_n; i++)
        argv[FIXED + i] = solution->fields[i];
    if (dup2(output, STDOUT_FILENO) < 0 || dup2(output, STDERR_FILENO) < 0 ||
        chdir(adapter) != 0 || setenv("GOWORK", "off", 1) != 0)
        _exit(CMD_SYSTEM);
    execvp(argv[0], (char **)argv);
    _exit(NO_GO);
}

/* Returns the exit code of `go run`, or -1 if it has none. */
static int run_builder(const lab_solution *solution, const char *adapter, sim_text *output)
{
    int ends[2];
    if (!os_pipe(ends))
        return -1;
    os_child builder;
    const pid_t child = os_child_start(&builder, true);
    if (child == 0)
        become_builder(solution, adapter, ends[1]);
    close(ends[1]);
    char bytes[4096];
    for (ssize_t n; (n = read(ends[0], bytes, sizeof bytes)) > 0;)
        sim_text_add(output, bytes, (size_t)n);
    close(ends[0]);
    while (child > 0 && !os_child_has_ended(&builder))
        poll(NULL, 0, 1);
    const int status = os_child_end(&builder);
    return child > 0 && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

int lab_solution_inspect(const lab_solution *solution, const char *adapter)
{
    sim_text output = sim_text_of("");
    const int status = run_builder(solution, adapter, &output);
    /* `go run` reports the builder's exit code only as this line. */
    const char *refusal = strstr(output.at, "\nexit status 2\n");
    int code = CMD_OK;
    if (status == 0) {
        printf("%s", output.at);
    } else if (status == NO_GO) {
        cmd_message("new: Go is not installed, so the solution was not inspected; "
                    "the next steps need Go 1.22 or newer");
    } else if (refusal) {
        fprintf(stderr, "%.*s\n", (int)(refusal - output.at), output.at);
        code = CMD_USAGE;
    } else {
        fprintf(stderr, "%s", output.at);
        code = cmd_system_failed(
            "new: cannot run the lab's builder, which needs Go 1.22 or newer");
    }
    sim_text_free(&output);
    return code;
}

bool lab_solution_settings(const lab_solution *solution, sim_text *out)
{
    json_t *fields = json_array();
    for (uint32_t i = 0; i < solution->fields_n; i++)
        json_array_append_new(fields, json_string(solution->fields[i]));
    json_t *settings = json_pack("{ss ss so}", "name", solution->name, "from", solution->from,
                                 "fields", fields);
    char *text = json_dumps(settings, JSON_INDENT(2));
    const bool good = text != NULL;
    if (good)
        sim_text_format(out, "%s\n", text);
    free(text);
    json_decref(settings);
    return good;
}
