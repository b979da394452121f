/* lab_solution.c - passes a student's solution to the lab adapter's builder. */
#include "tools/wavetank/new/lab_solution.h"

#include "sim/os/run.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Returns the exit code of `go run`, or -1 if it has none. */
static int run_builder(const lab_solution *solution, const char *adapter, sim_text *output)
{
    enum { FIXED = 4 };
    const char *argv[FIXED + CMD_GIVEN_MAX + 1] = {"go", "run", "./builder", solution->from};
    for (uint32_t i = 0; i < solution->fields_n; i++)
        argv[FIXED + i] = solution->fields[i];
    const os_program builder = {
        .argv = argv, .folder = adapter, .variable = "GOWORK", .value = "off"};
    return os_run(&builder, output).code;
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
    } else if (status == OS_NOT_FOUND) {
        cmd_message("new: Go is not installed, so the solution was not inspected; "
                    "the next steps need Go 1.27 or newer");
    } else if (refusal) {
        fprintf(stderr, "%.*s\n", (int)(refusal - output.at), output.at);
        code = CMD_USAGE;
    } else {
        fprintf(stderr, "%s", output.at);
        code = cmd_system_failed(
            "new: cannot run the lab's builder, which needs Go 1.27 or newer");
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
