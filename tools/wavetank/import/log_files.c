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

/* `endings` ends with NULL. */
static bool ends_in_any(const char *path, const char *const *endings)
{
    while (*endings && !files_ends_in(path, *endings))
        endings++;
    return *endings != NULL;
}

/* The result of an earlier import, which may lie in the folder of its logs. */
static bool is_recording(const char *path)
{
    static const char *const endings[] = {".trace.jsonl", ".trace.jsonl.gz", NULL};
    return ends_in_any(path, endings);
}

/* Whether the name says that the file holds a log, so that an answer without it may be wrong.
 */
static bool is_named_like_log(const char *path)
{
    static const char *const archives[] = {".gz",  ".xz",  ".zst", ".bz2",
                                           ".zip", ".tar", ".tgz", NULL};
    const char *slash = strrchr(path, '/');
    return strstr(slash ? slash : path, ".log") || ends_in_any(path, archives);
}

/* Pictures and format files quote log lines, and databases are not text. */
static bool is_named_like_no_log(const char *path)
{
    static const char *const quoting[] = {".svg", ".html", ".format", NULL};
    static const char *const data[] = {".png", ".db", "/db", ".wal", ".snap", ".tmp", NULL};
    return ends_in_any(path, quoting) || (ends_in_any(path, data) && !is_named_like_log(path));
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
        if ((!is_folder || !is_recording(found.at[i])) && !files_list_has(logs, found.at[i]))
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

/* Reads the file. Returns why it could not be read to its end, or NULL. */
static const char *read_to_end(const char *path, bool optional, log_import *import, reading *r)
{
    const int fd = is_stdin(path) ? dup(STDIN_FILENO) : open(path, O_RDONLY);
    if (fd < 0)
        return strerror(errno);
    log_unpacker_init(&r->file, fd);
    /* The caller finds a refusal in the result, after the reasons below, which come first. */
    (void)log_import_read(import, is_stdin(path) ? "stdin" : path,
                          (log_source){read_some, r, next_part, optional});
    log_unpacker_free(&r->file);
    close(fd);
    if (r->file.error_number)
        return strerror(r->file.error_number);
    if (r->file.damaged)
        return "it is a damaged gzip file";
    return r->file.truncated ? "it is a truncated gzip file" : NULL;
}

/* False: the import is refused. */
static bool read_log(const char *path, bool in_folder, log_import *import, reading *r)
{
    static const char leave_out[] = "move it out of the folder, or name the logs one by one";
    const char *name = is_stdin(path) ? "stdin" : path;
    const bool optional = in_folder && !is_named_like_log(path);
    const char *kind = in_folder ? files_irregular_kind(path) : NULL;
    if (kind && !optional)
        return log_refuse(import, leave_out, "cannot read %s: it is %s", name, kind);
    if (kind) {
        log_warn(import, "%s is %s, and is left out.", name, kind);
        return true;
    }
    r->file.truncated = r->file.damaged = false;
    const char *failure = read_to_end(path, optional, import, r);
    if (!failure)
        return !log_import_result(import)->error;
    /* Whatever its name, the part that was not read may be a log. */
    const char *hint = in_folder ? leave_out : NULL;
    if (r->file.truncated || r->file.damaged)
        hint = "copy it again, or unpack its readable part with `gzip -dc < FILE.gz > FILE`, "
               "and import that in its place";
    return log_refuse(import, hint, "cannot read %s: %s", name, failure);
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

bool log_files_read(const cmd_args *args, const files_list *logs, log_import *import,
                    volatile int *percent)
{
    reading r = {0};
    sim_text left_out = {0};
    bool accepted = true;
    r.percent = percent;
    for (size_t i = 0; i < logs->n; i++)
        r.total_bytes += size_of(logs->at[i]);
    for (size_t i = 0; i < logs->n && accepted; i++) {
        const char *path = logs->at[i];
        const bool in_folder = is_in_folder(args, path);
        if (in_folder && is_named_like_no_log(path))
            sim_text_format(&left_out, "%s%s", left_out.len ? ", " : "", path);
        else
            accepted = read_log(path, in_folder, import, &r);
        r.done_bytes += size_of(path);
    }
    if (left_out.len)
        log_warn(import, "Pictures, formats and data files are left out: %s", left_out.at);
    sim_text_free(&left_out);
    return accepted;
}
