/* named_output.c - see named_output.h. */
#include "tools/wavetank/cli/named_output.h"
#include "tools/wavetank/io/output_path.h"
#include "tools/wavetank/io/write.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

/* NULL: it is none. */
static const char *kind_of_input(const char *path)
{
    struct stat status;
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode) || !status.st_size)
        return NULL;
    if (files_ends_in(path, ".jsonl") || files_ends_in(path, ".jsonl.gz"))
        return "a trace";
    /* On some file systems every file is executable, so a name such as j.xml counts too. */
    const bool has_ending = strchr(sim_file_name(path), '.') != NULL;
    if (files_ends_in(path, ".so") || (status.st_mode & S_IXUSR && !has_ending))
        return "a program";
    return NULL;
}

int named_output_refuse_stdout(const char *path)
{
    if (!path || output_path_kind_of(path) != OUTPUT_PATH_STDOUT)
        return CMD_OK;
    return cmd_mistake("name a file; ./- is the one with this name",
                       "this output cannot go to -, because the report is printed there");
}

int named_output_check_file(const char *path)
{
    files_error error;
    if (!path)
        return CMD_OK;
    if (named_output_refuse_stdout(path) != CMD_OK)
        return CMD_USAGE;
    if (!files_may_write(FILES_NAMED, path, &error))
        return cmd_write_failed(&error);
    const char *kind = kind_of_input(path);
    if (kind)
        return cmd_mistake(CMD_REFUSED_HINT, "the output would overwrite %s, which is %s", path,
                           kind);
    return CMD_OK;
}

int named_output_check_folder(const char *option, const char *path, const char *hint)
{
    if (!path || output_path_kind_of(path) == OUTPUT_PATH_FOLDER)
        return CMD_OK;
    const bool is_new = output_path_ending(path) && !files_exists(path);
    if (!hint)
        hint = is_new ? "a final / makes it the name of a folder" : "name a folder";
    return cmd_mistake(hint, "%s takes a folder, but %s is %s", option, path,
                       is_new ? "the name of a file" : "none");
}

/* Only a terminal gets the stream that replaces control characters. */
static int print(const sim_text *bytes)
{
    if (isatty(STDOUT_FILENO)) {
        (void)fwrite(bytes->at, 1, bytes->len, stdout);
        return CMD_OK;
    }
    files_error error;
    if (cmd_write(STDOUT_FILENO, bytes->at, bytes->len) || errno == EPIPE)
        return CMD_OK;
    files_fail(&error, "write to", "standard output");
    return cmd_system_failed(error.text);
}

int named_output_write(const char *path, sim_text *bytes)
{
    files_error error;
    if (output_path_kind_of(path) == OUTPUT_PATH_STDOUT)
        return print(bytes);
    return files_write(FILES_NAMED, path, bytes->at, bytes->len, &error)
               ? CMD_OK
               : cmd_write_failed(&error);
}
