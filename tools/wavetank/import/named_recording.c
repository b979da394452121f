/* named_recording.c - see named_recording.h. */
#include "tools/wavetank/import/named_recording.h"
#include "tools/wavetank/cli/named_output.h"

#include <jansson.h>
#include <sys/stat.h>

/* A result has the header of a trace.  The recording of one server has "node" in it. */
static bool could_be_input(const char *path)
{
    json_t *header = json_load_file(path, JSON_DISABLE_EOF_CHECK, NULL);
    const char *format = json_string_value(json_object_get(header, "format"));
    const bool is_trace = format && sim_starts_with(format, "wavetank-trace/");
    const bool is_one_servers = json_object_get(header, "node") != NULL;
    json_decref(header);
    return is_trace ? is_one_servers : !files_ends_in(path, ".trace.jsonl");
}

int named_recording_check(const char *path)
{
    if (named_output_refuse_stdout(path) != CMD_OK)
        return CMD_USAGE;
    struct stat status;
    if (!path || stat(path, &status) != 0 || !S_ISREG(status.st_mode) || !status.st_size ||
        !could_be_input(path))
        return CMD_OK;
    return cmd_mistake(CMD_REFUSED_HINT,
                       "the recording would overwrite %s, which may be a server's own file",
                       path);
}
