/* record.c - see record.h. */
#include "tools/wavetank/io/record.h"
#include "sim/base/digits.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/memory.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define HEADING "# The checksums by which wavetank knows the files that it may replace.\n"

enum {
    FIELD_BYTES = SIM_DIGITS_HEX + 1,
    EARLIER_AT = FIELD_BYTES,
    UNUSED_AT = 2 * FIELD_BYTES,
    PATH_AT = 3 * FIELD_BYTES,
    PIECE_BYTES = 16384,
    /* Locks are on single bytes of the file: this one for its lines, and later ones for runs.
     */
    LINES_LOCK = 0,
    RUN_LOCKS = 1 << 30,
};

/* Where a path's line is.  The checksums are read anew each time. */
typedef struct known_path {
    uint64_t path_hash, offset;
} known_path;

static struct {
    sim_text folder; /* with a slash at its end, unless it is empty */
    sim_text path;
    int fd, append_fd;
    struct stat opened;
    uint64_t known_bytes; /* the lines up to here are in the tables */
    bool has_cut_line;    /* after them, as a full disk leaves it */
    sim_pool *pool;
    sim_map paths;  /* of known_path */
    sim_text names; /* the paths below the folder, each followed by a NUL */
} record = {.fd = -1, .append_fd = -1};

/* ---- lines ------------------------------------------------------------------------------- */

static void put_field(uint64_t value, char *field)
{
    sim_digits_hex(field, value);
    field[SIM_DIGITS_HEX] = ' ';
}

static bool has_fields(const char *line)
{
    for (size_t at = 0; at < PATH_AT; at += FIELD_BYTES)
        if (strspn(line + at, "0123456789abcdef") != SIM_DIGITS_HEX ||
            line[at + SIM_DIGITS_HEX] != ' ')
            return false;
    return true;
}

/* A line cannot contain a newline, so it has a NUL for each, which no path contains. */
static void replace_bytes(char *bytes, size_t len, char from, char to)
{
    for (size_t i = 0; i < len; i++)
        if (bytes[i] == from)
            bytes[i] = to;
}

static const char *below_folder(const char *path)
{
    return sim_starts_with(path, record.folder.at) ? path + record.folder.len : path;
}

static void remember(const char *name, size_t len, uint64_t offset)
{
    const size_t name_at = record.names.len;
    sim_text_add(&record.names, name, len);
    replace_bytes(record.names.at + name_at, len, '\0', '\n');
    sim_text_char(&record.names, '\0');
    const uint64_t path_hash = sim_hash_string(record.names.at + name_at);
    known_path *known = sim_map_place(record.pool, &record.paths, path_hash);
    known->offset = offset;
}

static void forget_lines(void)
{
    if (record.pool)
        sim_pool_free(record.pool);
    record.pool = sim_pool_new(NULL);
    record.paths = (sim_map){.item_bytes = sizeof(known_path)};
    record.known_bytes = 0;
    sim_text_clear(&record.names);
}

/* It skips what is no line of the record, such as the heading or a marker of git's merge. */
static bool read_new_lines(void)
{
    struct stat status;
    if (fstat(record.fd, &status) != 0)
        return false;
    if ((uint64_t)status.st_size < record.known_bytes)
        forget_lines();
    record.has_cut_line = false;
    const size_t wanted = (size_t)((uint64_t)status.st_size - record.known_bytes);
    if (!wanted)
        return true;
    char *bytes = sim_alloc(wanted + 1);
    const ssize_t n = pread(record.fd, bytes, wanted, (off_t)record.known_bytes);
    const char *line = bytes;
    for (const char *end; n > 0 && (end = memchr(line, '\n', (size_t)(bytes + n - line)));) {
        const bool has_cr = end > line && end[-1] == '\r'; /* see record_checksum_with_lf() */
        const size_t len = (size_t)(end - line) - has_cr;
        if (len > PATH_AT && has_fields(line))
            remember(line + PATH_AT, len - PATH_AT, record.known_bytes);
        record.known_bytes += (uint64_t)(end + 1 - line);
        line = end + 1;
    }
    record.has_cut_line = line < bytes + n;
    free(bytes);
    return n >= 0;
}

record_line record_find(const char *path)
{
    const known_path *known = sim_map_find(&record.paths, sim_hash_string(below_folder(path)));
    char fields[PATH_AT + 1] = "";
    if (!known || pread(record.fd, fields, PATH_AT, (off_t)known->offset) != PATH_AT ||
        !has_fields(fields))
        return (record_line){0};
    return (record_line){.checksum = strtoull(fields, NULL, 16),
                         .earlier = strtoull(fields + EARLIER_AT, NULL, 16),
                         .offset = known->offset};
}

/* O_APPEND keeps the lines of parallel processes apart, also where locks do not work.  So only
 * the file tells where the line has landed. */
static bool append_line(const char *fields, const char *path, record_line *line)
{
    sim_text text = sim_text_of(record.has_cut_line ? "\n" : "");
    sim_text_put(&text, record.known_bytes ? "" : HEADING);
    const size_t line_at = text.len;
    sim_text_add(&text, fields, PATH_AT);
    sim_text_put(&text, below_folder(path));
    replace_bytes(text.at + line_at, text.len - line_at, '\n', '\0');
    sim_text_char(&text, '\n');
    errno = ENOSPC; /* a short write sets none */
    const bool good =
        write(record.append_fd, text.at, text.len) == (ssize_t)text.len && read_new_lines();
    if (good)
        line->offset = record_find(path).offset;
    sim_text_free(&text);
    return good;
}

bool record_store(const char *path, record_line *line)
{
    char fields[PATH_AT];
    put_field(line->checksum, fields);
    put_field(line->earlier, fields + EARLIER_AT);
    put_field(0, fields + UNUSED_AT);
    if (line->offset)
        return files_write_at(record.fd, fields, UNUSED_AT, line->offset);
    return append_line(fields, path, line);
}

void record_list(files_list *paths)
{
    sim_text path = {0};
    for (size_t at = 0; at < record.names.len; at += strlen(record.names.at + at) + 1) {
        sim_text_set(&path, record.folder.at);
        sim_text_put(&path, record.names.at + at);
        files_list_add(paths, path.at);
    }
    sim_text_free(&path);
}

/* ---- locks ------------------------------------------------------------------------------- */

/* These locks end with their process, and a forked worker does not inherit them.  On a file
 * system without locks, the record still serves processes that write different files. */
static void set_lock(int fd, short type, off_t first, off_t count)
{
    struct flock lock = {
        .l_type = type, .l_whence = SEEK_SET, .l_start = first, .l_len = count};
    const int saved = errno;
    while (fcntl(fd, F_SETLKW, &lock) != 0 && errno == EINTR)
        continue;
    errno = saved;
}

/* A user may remove the folder at any time, for example during `run --watch`. */
static bool is_open(void)
{
    struct stat named;
    return record.fd >= 0 && stat(record.path.at, &named) == 0 &&
           named.st_dev == record.opened.st_dev && named.st_ino == record.opened.st_ino;
}

bool record_open(const char *folder, bool creates)
{
    sim_text_clear(&record.folder);
    files_join(&record.folder, folder, "");
    sim_text_set(&record.path, record.folder.at);
    sim_text_put(&record.path, RECORD_NAME);
    if (is_open())
        return true;
    if (record.fd >= 0)
        close(record.fd);
    if (record.append_fd >= 0)
        close(record.append_fd);
    forget_lines();
    record.fd = open(record.path.at, O_RDWR | O_CLOEXEC | (creates ? O_CREAT : 0), 0666);
    record.append_fd =
        record.fd < 0 ? -1 : open(record.path.at, O_WRONLY | O_APPEND | O_CLOEXEC);
    return record.append_fd >= 0 && fstat(record.fd, &record.opened) == 0;
}

bool record_lock(const char *folder, bool creates)
{
    if (!record_open(folder, creates))
        return false;
    set_lock(record.fd, F_WRLCK, LINES_LOCK, 1);
    if (read_new_lines())
        return true;
    record_unlock();
    return false;
}

void record_unlock(void)
{
    set_lock(record.fd, F_UNLCK, LINES_LOCK, 1);
}

void record_hold_run(uint64_t run)
{
    if (run)
        set_lock(record.fd, F_WRLCK, LINES_LOCK + 1 + (off_t)(run % RUN_LOCKS), 1);
    else
        set_lock(record.fd, F_WRLCK, LINES_LOCK + 1, RUN_LOCKS);
}

void record_release_runs(void)
{
    set_lock(record.fd, F_UNLCK, LINES_LOCK + 1, RUN_LOCKS);
}

/* ---- converted line ends ----------------------------------------------------------------- */

uint64_t record_checksum_with_lf(const char *path)
{
    FILE *file = fopen(path, "rb");
    if (!file)
        return 0;
    sim_hash_stream bytes = {0};
    for (int byte = getc(file), next; byte != EOF; byte = next) {
        next = getc(file);
        if (byte != '\r' || next != '\n')
            sim_hash_stream_add(&bytes, &(char){(char)byte}, 1);
    }
    const bool has_failed = ferror(file);
    (void)fclose(file);
    return has_failed ? 0 : record_checksum_of(&bytes);
}

/* ---- also for signal handlers ------------------------------------------------------------ */

uint64_t record_checksum_of(const sim_hash_stream *bytes)
{
    return sim_hash_stream_value(bytes) | 1;
}

uint64_t record_checksum(const char *path)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return 0;
    char piece[PIECE_BYTES];
    sim_hash_stream bytes = {0};
    ssize_t n = 0;
    while ((n = read(fd, piece, sizeof piece)) > 0)
        sim_hash_stream_add(&bytes, piece, (size_t)n);
    close(fd);
    return n < 0 ? 0 : record_checksum_of(&bytes);
}

bool record_renew(const char *record_path, uint64_t offset, uint64_t checksum)
{
    const int fd = open(record_path, O_RDWR | O_CLOEXEC);
    if (fd < 0)
        return errno == ENOENT;
    char fields[UNUSED_AT];
    put_field(checksum, fields);
    set_lock(fd, F_WRLCK, LINES_LOCK, 1);
    const bool has_line =
        pread(fd, fields + EARLIER_AT, FIELD_BYTES, (off_t)offset) == FIELD_BYTES;
    const bool good = !has_line || files_write_at(fd, fields, sizeof fields, offset);
    close(fd);
    return good;
}
