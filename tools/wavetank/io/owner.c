/* owner.c - see owner.h. */
#include "tools/wavetank/io/owner.h"
#include "sim/base/digits.h"
#include "tools/wavetank/io/last_byte.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define WORDS       "wavetank replaces this file until you edit it. Checksum: "
#define REPORT_LINE "<!-- Once you edit this file, wavetank will not replace it. Checksum: "
#define RECORD_NAME ".wavetank-written"
#define WHITE_SPACE " \t\r\n"

enum {
    LINE_BYTES = SIM_DIGITS_HEX + 1, /* of a note */
    NAME_BYTES = 1 + 8,              /* a blank and the hash of a name */
    PNG_NUMBER_BYTES = 4, /* a chunk begins with its length and its type, and ends with a CRC */
    PIECE_BYTES = 16384,  /* also how far from a file's end its stamp can be */
    WHOLE_BYTES_MAX = 1 << 30,
};

/* ---- checksums --------------------------------------------------------------------------- */

static void add_without_cr(owner_hash *hash, const char *bytes, size_t len)
{
    size_t kept = len;
    while (kept && bytes[kept - 1] && strchr(WHITE_SPACE, bytes[kept - 1]))
        kept--;
    if (kept) {
        sim_hash_stream_add(&hash->all, bytes, kept);
        hash->trimmed = hash->all;
    }
    sim_hash_stream_add(&hash->all, bytes + kept, len - kept);
}

void owner_hash_add(owner_hash *hash, const char *bytes, size_t len)
{
    while (len) {
        if (hash->holds_cr && *bytes != '\n')
            add_without_cr(hash, "\r", 1);
        const char *cr = memchr(bytes, '\r', len);
        const size_t before = cr ? (size_t)(cr - bytes) : len;
        add_without_cr(hash, bytes, before);
        hash->holds_cr = cr != NULL;
        bytes += before + hash->holds_cr;
        len -= before + hash->holds_cr;
    }
}

uint64_t owner_content(const owner_hash *hash)
{
    return sim_hash_stream_value(&hash->trimmed) | 1;
}

/* A stamp or a record covers the white space that the file had at its end: a newline, or none.
 * A record has set the lowest bit. */
static bool fits(const owner_hash *hash, uint64_t checksum)
{
    sim_hash_stream with_newline = hash->trimmed;
    sim_hash_stream_add(&with_newline, "\n", 1);
    checksum |= 1;
    return checksum == owner_content(hash) ||
           checksum == (sim_hash_stream_value(&with_newline) | 1) ||
           checksum == (sim_hash_stream_value(&hash->all) | 1);
}

static bool add_part_of_file(owner_hash *hash, int fd, off_t from, off_t to)
{
    char piece[PIECE_BYTES];
    for (ssize_t n = 0; from < to; from += n) {
        n = pread(fd, piece, to - from < PIECE_BYTES ? (size_t)(to - from) : PIECE_BYTES, from);
        if (n <= 0)
            return n == 0;
        owner_hash_add(hash, piece, (size_t)n);
    }
    return true;
}

uint64_t owner_content_of_file(const char *path)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return 0;
    owner_hash hash = {0};
    const bool is_read = add_part_of_file(&hash, fd, 0, lseek(fd, 0, SEEK_END));
    close(fd);
    return is_read ? owner_content(&hash) : 0;
}

static bool has_bytes(const char *path, struct stat *status)
{
    return stat(path, status) == 0 && S_ISREG(status->st_mode) && status->st_size > 0;
}

static bool read_whole(const char *path, sim_text *bytes)
{
    return has_bytes(path, &(struct stat){0}) &&
           files_read_output(path, WHOLE_BYTES_MAX, bytes, &(files_error){0}) && bytes->len;
}

bool owner_has_text(const char *path, const sim_text *text)
{
    owner_hash hash = {0};
    owner_hash_add(&hash, text->at, text->len);
    return has_bytes(path, &(struct stat){0}) &&
           owner_content_of_file(path) == owner_content(&hash);
}

/* ---- stamps ------------------------------------------------------------------------------ */

typedef struct stamp_format {
    const char *ending;
    const char *before, *words, *after; /* the numbers follow the words */
    const char *closing;   /* the stamp goes before the last of these; NULL: to the end */
    const char *last_line; /* JSON: how the last line must begin.  Such a stamp has no name. */
} stamp_format;

static const stamp_format formats[] = {
    {".svg", "<!-- ", WORDS, " -->", "</svg>", NULL},
    {".html", "<!-- ", WORDS, " -->", "</html>", NULL},
    {".md", "\n<!-- ", WORDS, " -->\n", NULL, NULL},
    {".rst", "\n.. ", WORDS, "\n", NULL, NULL},
    {".puml", "' ", WORDS, "\n", "@enduml", NULL},
    {".mmd", "%% ", WORDS, "\n", NULL, NULL},
    {".png", NULL, WORDS, "", "IEND", NULL}, /* a chunk instead of a comment */
    {".jsonl", ",", "\"file_checksum\":\"", "\"", "}", "{\"result\":"},
    {".json", ",", "\"file_checksum\":\"", "\"", "}", "]}"},
    {".json", ",\n  ", "\"file_checksum\": \"", "\"", "\n}", "}"},
    {0},
};

/* A page may quote any text, and the stamp comes after all that.  NULL: there is none. */
static char *find_last(const sim_text *bytes, const char *wanted)
{
    const size_t len = strlen(wanted);
    for (size_t end = bytes->len; end >= len; end--)
        if (bytes->at[end - len] == *wanted && memcmp(bytes->at + end - len, wanted, len) == 0)
            return bytes->at + end - len;
    return NULL;
}

/* What the checksum leaves out.  The CRC of a PNG's chunk depends on the numbers. */
static size_t numbers_len(const stamp_format *format)
{
    const size_t name = format->last_line ? 0 : NAME_BYTES;
    return SIM_DIGITS_HEX + name + (format->before ? 0 : PNG_NUMBER_BYTES);
}

static void add_around(owner_hash *hash, const sim_text *bytes, size_t gap_at, size_t gap_len)
{
    owner_hash_add(hash, bytes->at, gap_at);
    hash->trimmed = hash->all; /* the blank before the numbers is not at the end */
    owner_hash_add(hash, bytes->at + gap_at + gap_len, bytes->len - gap_at - gap_len);
}

static uint64_t read_checksum(const char *digits)
{
    char copy[LINE_BYTES] = "";
    memcpy(copy, digits, strnlen(digits, SIM_DIGITS_HEX));
    return strtoull(copy, NULL, 16);
}

static sim_text name_of(const char *path)
{
    return sim_text_formatted(" %08" PRIx32, (uint32_t)sim_hash_string(sim_file_name(path)));
}

static void put_png_number(uint32_t number, char *out)
{
    for (int i = PNG_NUMBER_BYTES; i-- > 0; number >>= 8)
        out[i] = (char)(number & 0xFF);
}

/* Tests in C link this file, and need no zlib. */
static uint32_t png_crc(const char *bytes, size_t len)
{
    uint32_t crc = UINT32_MAX;
    for (size_t i = 0; i < len; i++) {
        crc ^= (unsigned char)bytes[i];
        for (int bit = 0; bit < 8; bit++)
            crc = (crc >> 1) ^ (crc & 1 ? UINT32_C(0xEDB88320) : 0);
    }
    return ~crc;
}

/* A stamp with blanks for its numbers.  Returns where they are. */
static size_t put_blank_stamp(const stamp_format *format, sim_text *out)
{
    static const char chunk[] = "....tEXtComment"; /* with its NUL */
    if (format->before)
        sim_text_put(out, format->before);
    else
        sim_text_add(out, chunk, sizeof chunk);
    sim_text_put(out, format->words);
    const size_t numbers_at = out->len;
    sim_text_format(out, "%*s%s", (int)numbers_len(format), "", format->after);
    if (!format->before)
        put_png_number((uint32_t)out->len - (3 * PNG_NUMBER_BYTES), out->at);
    return numbers_at;
}

static const stamp_format *format_for(const char *path, const sim_text *end)
{
    if (!end->len)
        return NULL;
    const char *newline = find_last_byte(end->at, '\n', end->len - 1);
    const char *last_line = newline ? newline + 1 : end->at;
    for (const stamp_format *format = formats; format->ending; format++)
        if (files_ends_in(path, format->ending) &&
            (!format->last_line || (sim_starts_with(last_line, format->last_line) &&
                                    find_last(end, format->closing))))
            return format;
    return NULL;
}

static size_t place_of_stamp(const stamp_format *format, const sim_text *bytes)
{
    const char *closing = format->closing ? find_last(bytes, format->closing) : NULL;
    if (!closing)
        return bytes->len;
    const size_t at = (size_t)(closing - bytes->at);
    return format->before || at < PNG_NUMBER_BYTES ? at : at - PNG_NUMBER_BYTES;
}

bool owner_stamp(const char *path, owner_hash *hash, sim_text *end)
{
    const stamp_format *format = format_for(path, end);
    if (!format) {
        owner_hash_add(hash, end->at, end->len);
        return false;
    }
    sim_text blank = {0};
    const size_t at = place_of_stamp(format, end);
    const size_t tail = end->len - at;
    const size_t numbers_at = at + put_blank_stamp(format, &blank);
    sim_text_add(end, blank.at, blank.len);
    memmove(end->at + at + blank.len, end->at + at, tail);
    memcpy(end->at + at, blank.at, blank.len);
    add_around(hash, end, numbers_at, numbers_len(format));
    char *numbers = end->at + numbers_at;
    sim_digits_hex(numbers, sim_hash_stream_value(&hash->all));
    sim_text name = name_of(path);
    if (!format->last_line)
        memcpy(numbers + SIM_DIGITS_HEX, name.at, NAME_BYTES);
    if (!format->before)
        put_png_number(png_crc(end->at + at + PNG_NUMBER_BYTES,
                               blank.len - ((size_t)2 * PNG_NUMBER_BYTES)),
                       numbers + SIM_DIGITS_HEX + NAME_BYTES);
    sim_text_free(&name);
    sim_text_free(&blank);
    return true;
}

/* Sets where the numbers are.  NULL: these last bytes of a file have no stamp. */
static const stamp_format *find_stamp(const char *path, const sim_text *end, size_t *numbers_at)
{
    for (const stamp_format *format = formats; format->ending; format++) {
        const char *words =
            files_ends_in(path, format->ending) ? find_last(end, format->words) : NULL;
        if (!words)
            continue;
        *numbers_at = (size_t)(words - end->at) + strlen(format->words);
        if (*numbers_at + numbers_len(format) <= end->len)
            return format;
    }
    return NULL;
}

void owner_unstamp(const char *path, sim_text *text)
{
    size_t found_at = 0;
    const stamp_format *format = find_stamp(path, text, &found_at);
    if (!format)
        return;
    owner_hash hash = {0};
    add_around(&hash, text, found_at, numbers_len(format));
    sim_text blank = {0};
    const size_t numbers_at = put_blank_stamp(format, &blank);
    if (fits(&hash, read_checksum(text->at + found_at)) && found_at >= numbers_at &&
        found_at - numbers_at + blank.len <= text->len) {
        const size_t at = found_at - numbers_at;
        text->len -= blank.len;
        memmove(text->at + at, text->at + at + blank.len, text->len - at + 1);
    }
    sim_text_free(&blank);
}

void owner_stamp_scenario(sim_text *text)
{
    sim_text_format(text, FILE_CHECKSUM_LINE "%016" PRIx64 "\n",
                    sim_hash_bytes(0, text->at, text->len));
}

/* For a stamp that is the last line, and covers all before it. */
static files_owner owner_by_last_line(const sim_text *text, const char *words,
                                      const char *after)
{
    const char *line = find_last(text, words);
    if (!line)
        return FILES_UNKNOWN;
    sim_text before = sim_text_of("");
    for (const char *at = text->at; at < line; at++)
        if (!sim_starts_with(at, "\r\n"))
            sim_text_char(&before, *at);
    sim_text right = sim_text_formatted("%s%016" PRIx64 "%s", words,
                                        sim_hash_bytes(0, before.at, before.len), after);
    const bool holds =
        sim_starts_with(line, right.at) &&
        line + right.len + strspn(line + right.len, WHITE_SPACE) == text->at + text->len;
    sim_text_free(&before);
    sim_text_free(&right);
    return holds ? FILES_OURS : FILES_EDITED;
}

files_owner owner_of_scenario(const sim_text *text)
{
    return owner_by_last_line(text, FILE_CHECKSUM_LINE, "");
}

/* ---- notes ------------------------------------------------------------------------------- */

sim_text owner_note_path(const char *path)
{
    enum { KEPT_BYTES_MAX = 200 }; /* with the hash, well below a name's limit of 255 */
    const char *name = sim_file_name(path);
    sim_text note = sim_text_formatted("%.*s.%.*s", (int)(name - path), path,
                                       SIM_SHORTENED(name, KEPT_BYTES_MAX));
    if (strlen(name) > KEPT_BYTES_MAX)
        sim_text_hex16(&note, sim_hash_string(name));
    sim_text_put(&note, ".checksum");
    return note;
}

static bool write_line(int fd, uint64_t content, off_t at)
{
    char line[LINE_BYTES];
    sim_digits_hex(line, content);
    line[SIM_DIGITS_HEX] = '\n';
    return at >= 0 && files_write_at(fd, line, sizeof line, (uint64_t)at);
}

int owner_note_begin(const char *note, uint64_t content)
{
    const int fd = open(note, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0666);
    if (fd < 0)
        return -1;
    (void)fcntl(fd, F_SETLKW,
                &(struct flock){.l_type = F_WRLCK}); /* not every disk has locks */
    if (write_line(fd, content, lseek(fd, 0, SEEK_END)))
        return fd;
    close(fd);
    return -1;
}

void owner_note_end(int fd, uint64_t content, bool is_in_place)
{
    if (is_in_place && write_line(fd, content, 0))
        (void)!ftruncate(fd, LINE_BYTES); /* the note is true with further lines too */
    close(fd);
}

static files_owner owner_by_note(const char *path, uint64_t content)
{
    sim_text note = owner_note_path(path);
    sim_text lines = {0};
    char digits[LINE_BYTES] = "";
    sim_digits_hex(digits, content);
    files_owner owner = FILES_UNKNOWN;
    if (read_whole(note.at, &lines))
        owner = strstr(lines.at, digits) ? FILES_OURS : FILES_EDITED;
    sim_text_free(&note);
    sim_text_free(&lines);
    return owner;
}

/* ---- records ----------------------------------------------------------------------------- */

/* A line has three checksums and a path, with a NUL for each newline.  The first is the file's,
 * or 0 if that was removed.  The second is that of a file that was about to be replaced. */
enum { RECORD_PATH_AT = 3 * LINE_BYTES };

/* Returns the lines with LF, also before the first.  A process asks about many files of one
 * folder, so the text stays until the next call. */
static const sim_text *read_record(const char *folder)
{
    static sim_text lines;
    static struct stat known;
    struct stat status = {0};
    sim_text path = {0};
    sim_text bytes = {0};
    files_join(&path, folder, RECORD_NAME);
    if (!has_bytes(path.at, &status) || !files_is_unchanged(&known, &status)) {
        known = status;
        sim_text_set(&lines, "\n");
        (void)read_whole(path.at, &bytes);
        for (size_t i = 0; i < bytes.len; i++)
            if (!sim_starts_with(bytes.at + i, "\r\n"))
                sim_text_char(&lines, bytes.at[i]);
    }
    sim_text_free(&path);
    sim_text_free(&bytes);
    return &lines;
}

/* A record's checksum includes the CRs that Wavetank itself wrote, as in a PNG. */
static bool fits_with_cr(const char *path, uint64_t checksum)
{
    sim_text bytes = {0};
    sim_hash_stream hash = {0};
    if (read_whole(path, &bytes))
        sim_hash_stream_add(&hash, bytes.at, bytes.len);
    sim_text_free(&bytes);
    return (sim_hash_stream_value(&hash) | 1) == checksum;
}

/* After a conflict in git, a file has several lines. */
static files_owner owner_by_record(const char *folder, const char *path, const owner_hash *hash)
{
    const sim_text *lines = read_record(folder);
    const char *name = sim_starts_with(path, folder) ? path + strlen(folder) : path;
    sim_text wanted = sim_text_formatted(" %s\n", name + strspn(name, "/"));
    for (char *newline = wanted.at; (newline = strchr(newline, '\n'))[1]; newline++)
        *newline = '\0';
    files_owner owner = FILES_UNKNOWN;
    const char *end = lines->at + lines->len;
    for (const char *at = lines->at;
         owner != FILES_OURS && (at = memmem(at, (size_t)(end - at), wanted.at, wanted.len));
         at++) {
        if (at - lines->at < RECORD_PATH_AT || at[-RECORD_PATH_AT] != '\n')
            continue;
        const char *line = at + 1 - RECORD_PATH_AT;
        const uint64_t checksum = read_checksum(line);
        if (fits(hash, checksum) || fits(hash, read_checksum(line + LINE_BYTES)))
            owner = FILES_OURS;
        else if (checksum)
            owner = fits_with_cr(path, checksum) ? FILES_OURS : FILES_EDITED;
    }
    sim_text_free(&wanted);
    return owner;
}

void owner_remove_needless_record(const char *folder, const files_list *known)
{
    const sim_text *lines = read_record(folder);
    sim_text path = {0};
    bool is_needed = false;
    const char *end = lines->at + lines->len;
    for (const char *line = lines->at, *next = NULL;
         !is_needed && (next = memchr(line, '\n', (size_t)(end - line))); line = next + 1) {
        if (next - line <= RECORD_PATH_AT || !read_checksum(line))
            continue;
        sim_text_clear(&path);
        files_join(&path, folder, "");
        for (const char *at = line + RECORD_PATH_AT; at < next; at++)
            sim_text_char(&path, *at ? *at : '\n');
        is_needed = has_bytes(path.at, &(struct stat){0}) && !files_list_has(known, path.at) &&
                    !owner_has_checksum(path.at);
    }
    sim_text_clear(&path);
    files_join(&path, folder, RECORD_NAME);
    if (!is_needed)
        (void)unlink(path.at); /* it does no harm either */
    sim_text_free(&path);
}

/* ---- the question ------------------------------------------------------------------------ */

/* Hashes the file without the numbers of its stamp, and sets what that stamp says. */
static void ask_stamp(const char *path, owner_hash *hash, owner_answer *answer)
{
    char last_bytes[PIECE_BYTES + 1] = "";
    const off_t size = answer->status.st_size;
    const off_t end_at = size > PIECE_BYTES ? size - PIECE_BYTES : 0;
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    const bool has_start = fd >= 0 && add_part_of_file(hash, fd, 0, end_at);
    const ssize_t n = has_start ? pread(fd, last_bytes, PIECE_BYTES, end_at) : -1;
    if (fd >= 0)
        close(fd);
    answer->owner = n < 0 ? FILES_UNREADABLE : FILES_UNKNOWN;
    if (n < 0)
        return;
    const sim_text end = {.at = last_bytes, .len = (size_t)n};
    size_t at = 0;
    const stamp_format *format = find_stamp(path, &end, &at);
    if (!format) {
        owner_hash_add(hash, end.at, end.len);
        return;
    }
    add_around(hash, &end, at, numbers_len(format));
    answer->owner = fits(hash, read_checksum(end.at + at)) ? FILES_OURS : FILES_EDITED;
    sim_text name = name_of(path);
    answer->is_copy =
        !format->last_line && memcmp(end.at + at + SIM_DIGITS_HEX, name.at, NAME_BYTES) != 0;
    sim_text_free(&name);
}

/* The first reports ended with a stamp like that of a scenario. */
static files_owner owner_of_early_report(const char *path)
{
    sim_text text = {0};
    const files_owner owner = files_ends_in(path, ".md") && read_whole(path, &text)
                                  ? owner_by_last_line(&text, REPORT_LINE, " -->")
                                  : FILES_UNKNOWN;
    sim_text_free(&text);
    return owner;
}

/* A checksum that holds wins, and one that does not wins over none. */
static files_owner better(files_owner a, files_owner b)
{
    return a == FILES_OURS || b == FILES_UNKNOWN ? a : b;
}

static owner_answer ask_once(const char *folder, const char *path)
{
    owner_answer answer = {.owner = FILES_NO_BYTES};
    if (!has_bytes(path, &answer.status))
        return answer;
    owner_hash hash = {0};
    ask_stamp(path, &hash, &answer);
    answer.content = owner_content(&hash);
    if (answer.owner == FILES_OURS || answer.owner == FILES_UNREADABLE)
        return answer;
    answer.owner = better(answer.owner, owner_of_early_report(path));
    answer.is_copy = answer.owner == FILES_OURS; /* that stamp has no name */
    answer.owner = better(answer.owner, owner_by_note(path, answer.content));
    if (answer.owner != FILES_OURS)
        answer.owner = better(answer.owner, owner_by_record(folder, path, &hash));
    return answer;
}

/* Another command may replace the file and its note while they are read. */
owner_answer owner_ask(const char *folder, const char *path)
{
    enum { ATTEMPTS_MAX = 20 };
    for (int attempt = 1;; attempt++) {
        const owner_answer answer = ask_once(folder, path);
        struct stat now;
        if (answer.owner == FILES_OURS || answer.owner == FILES_NO_BYTES ||
            attempt == ATTEMPTS_MAX ||
            (stat(path, &now) == 0 && files_is_unchanged(&answer.status, &now)))
            return answer;
    }
}

bool owner_has_checksum(const char *path)
{
    owner_answer answer = {.owner = FILES_UNKNOWN};
    if (!has_bytes(path, &answer.status))
        return false;
    ask_stamp(path, &(owner_hash){0}, &answer);
    return answer.owner == FILES_OURS || answer.owner == FILES_EDITED ||
           owner_by_note(path, 0) != FILES_UNKNOWN;
}
