/* log_files.c - see log_files.h. */
#include "tools/wavetank/import/log_files.h"

#include "tools/wavetank/import/log_unpacker.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

static bool is_stdin(const char *path)
{
    return strcmp(path, "-") == 0;
}

static bool is_regular(const char *path, struct stat *status)
{
    return (is_stdin(path) ? fstat(STDIN_FILENO, status) : stat(path, status)) == 0 &&
           S_ISREG(status->st_mode);
}

static bool is_same_file(const char *a, const char *b)
{
    struct stat one, other;
    return is_regular(a, &one) && is_regular(b, &other) && one.st_dev == other.st_dev &&
           one.st_ino == other.st_ino;
}

/* In a folder, Wavetank's own results quote log lines, and databases are not text. */
static bool looks_like_log(const char *path)
{
    static const char *const endings[] = {".trace.jsonl", ".trace.jsonl.gz",
                                          ".svg",         ".html",
                                          ".png",         ".csv",
                                          ".format",      ".db",
                                          "/db",          ".wal",
                                          ".snap",        ".tmp"};
    for (size_t i = 0; i < sizeof endings / sizeof *endings; i++)
        if (files_ends_in(path, endings[i]))
            return false;
    return true;
}

static int add_logs(const char *path, files_list *logs)
{
    files_list found = {0};
    files_error error;
    const bool is_folder = files_is_folder(path);
    int code = CMD_OK;
    if (!is_folder)
        files_list_add(&found, path);
    else if (!files_walk_all(path, "", &found, &error))
        code = cmd_system_failed(error.text);
    for (size_t i = 0; i < found.n; i++)
        if ((!is_folder || looks_like_log(found.at[i])) && !files_list_has(logs, found.at[i]))
            files_list_add(logs, found.at[i]);
    files_list_free(&found);
    return code;
}

int log_files_find(const cmd_args *args, const char *format, const char *out, files_list *logs)
{
    static const char own_name[] =
        "give the recording a name of its own, such as --out night.trace.jsonl";
    if (!args->rest_n && isatty(STDIN_FILENO))
        return cmd_mistake("for example: wavetank import s1.log s2.log s3.log",
                           "import: name the logs, or - for standard input");
    int code = args->rest_n ? CMD_OK : add_logs("-", logs);
    for (int i = 0; i < args->rest_n && code == CMD_OK; i++)
        code = add_logs(args->rest[i], logs);
    if (!*out || is_stdin(out) || files_is_folder(out))
        return cmd_mistake(own_name, "import: --out needs the name of a file");
    bool is_input = format && is_same_file(format, out);
    for (size_t i = 0; i < logs->n; i++)
        is_input = is_input || is_same_file(logs->at[i], out);
    return is_input ? cmd_mistake(own_name, "import: the recording would overwrite %s", out)
                    : code;
}

typedef struct reading {
    log_unpacker file;
    int64_t done_bytes, total_bytes; /* as stored, of all logs */
    volatile int *percent;
    int error_number;
} reading;

static size_t read_some(void *self, char *to, size_t room)
{
    reading *r = self;
    const size_t len = log_unpacker_read(&r->file, to, room);
    const int64_t done = r->done_bytes + r->file.read_bytes;
    if (done < r->total_bytes)
        *r->percent = (int)(100 * done / r->total_bytes);
    return len;
}

static bool next_part(void *self)
{
    return log_unpacker_next_part(&((reading *)self)->file);
}

static int read_log(const char *path, bool in_folder, log_import *import, reading *r)
{
    const char *name = is_stdin(path) ? "stdin" : path;
    const char *kind = in_folder ? files_irregular_kind(path) : NULL;
    if (kind) {
        log_warn(import, "%s is %s, and is left out.", name, kind);
        return CMD_OK;
    }
    const int fd = is_stdin(path) ? dup(STDIN_FILENO) : open(path, O_RDONLY);
    r->error_number = errno;
    if (fd < 0)
        return CMD_SYSTEM;
    log_unpacker_init(&r->file, fd);
    const bool taken =
        log_import_read(import, name, (log_source){read_some, r, next_part, in_folder});
    log_unpacker_free(&r->file);
    close(fd);
    r->error_number = r->file.error_number;
    if (r->error_number)
        return CMD_SYSTEM;
    if (r->file.truncated || r->file.damaged)
        log_warn(import, "%s is %s gzip file. Lines may be missing or wrong.", name,
                 r->file.damaged ? "a damaged" : "a truncated");
    return taken ? CMD_OK : CMD_USAGE;
}

static bool is_in_folder(const cmd_args *args, const char *path)
{
    const files_list named = {.at = args->rest, .n = (size_t)args->rest_n};
    return !files_list_has(&named, path) && !is_stdin(path);
}

static int64_t size_of(const char *path)
{
    struct stat status;
    return is_regular(path, &status) ? status.st_size : 0;
}

int log_files_read(const cmd_args *args, const files_list *logs, log_import *import,
                   volatile int *percent, files_error *error)
{
    reading r = {0};
    int code = CMD_OK;
    r.percent = percent;
    for (size_t i = 0; i < logs->n; i++)
        r.total_bytes += size_of(logs->at[i]);
    for (size_t i = 0; i < logs->n && code == CMD_OK; i++) {
        code = read_log(logs->at[i], is_in_folder(args, logs->at[i]), import, &r);
        r.done_bytes += size_of(logs->at[i]);
        if (code == CMD_SYSTEM)
            (void)snprintf(error->text, sizeof error->text, "cannot read %s: %s", logs->at[i],
                           strerror(r.error_number));
    }
    return code;
}
