/* print.c - what the program prints, on its way to a terminal.
 *
 * Titles, notes and names come from files of others.  Standard output and standard error let
 * no control character of theirs through, so that nobody who prints has to think of it. */
#include "sim/base/shell.h"
#include "sim/os/os.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/terminal.h"
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static bool is_plain; /* no colour, wherever it goes */

void cmd_print_plain(void)
{
    is_plain = true;
}

static bool is_coloured(int fd)
{
    const char *no = getenv("NO_COLOR");
    return !is_plain && isatty(fd) && !(no && *no) && !terminal_is_dumb();
}

bool cmd_colour(FILE *to)
{
    return is_coloured(to == stdout ? STDOUT_FILENO : STDERR_FILENO);
}

/* ---- cleaning --------------------------------------------------------------------- */

static const char *const colours[] = {"\033[0m",  "\033[1m",  "\033[2m",   "\033[7m",
                                      "\033[31m", "\033[32m", "\033[33m",  "\033[35m",
                                      "\033[36m", "\033[93m", "\033[1;31m"};
enum { COLOUR_BYTES_MAX = 7 };

/* The bytes of the colour at s; 0: there is none. */
static size_t colour_at(const char *s, size_t len)
{
    for (size_t i = 0; *s == '\033' && i < sizeof colours / sizeof *colours; i++) {
        size_t n = strlen(colours[i]);
        if (n <= len && memcmp(s, colours[i], n) == 0)
            return n;
    }
    return 0;
}

void cmd_clean(const char *s, size_t len, bool colour, sim_text *out)
{
    for (size_t i = 0, n; i < len; i += n) {
        bool printable = true;
        n = colour ? colour_at(s + i, len - i) : 0;
        if (n == 0 && s[i] == '\n')
            n = 1;
        if (n == 0)
            n = sim_text_next(s + i, len - i, &printable);
        if (printable)
            sim_text_add(out, s + i, n);
        else
            sim_text_char(out, s[i] == '\t' ? ' ' : '?');
    }
}

void cmd_shell_word(const char *path, sim_text *out)
{
    if (path[0] == '-' && path[1])
        sim_text_put(out, "./");
    sim_shell_word(path, out);
}

/* ---- the streams ------------------------------------------------------------------ */

/* Whether a colour or a character begins with these bytes, and does not end with them. */
static bool is_cut(const char *s, size_t len)
{
    for (size_t i = 0; i < sizeof colours / sizeof *colours; i++)
        if (len < strlen(colours[i]) && memcmp(s, colours[i], len) == 0)
            return true;
    return sim_text_is_partial(s, len);
}

/* How much of the text can leave; what is cut at its end waits for the rest. */
static size_t whole(const sim_text *text)
{
    for (size_t n = 1; n < COLOUR_BYTES_MAX && n <= text->len; n++)
        if (is_cut(text->at + text->len - n, n))
            return text->len - n;
    return text->len;
}

bool cmd_write(int fd, const char *bytes, size_t len)
{
    while (len > 0) {
        ssize_t n = write(fd, bytes, len);
        if (n < 0 && errno == EINTR)
            continue;
        if (n <= 0)
            return false;
        bytes += n;
        len -= (size_t)n;
    }
    return true;
}

int cmd_stdout_errno;
bool cmd_has_printed;

static bool stream_write(int fd, const char *bytes, size_t len)
{
    static sim_text unwritten[STDERR_FILENO + 1];
    sim_text *text = &unwritten[fd];
    sim_text clean = {0};
    sim_text_add(text, bytes, len);
    const size_t n = whole(text);
    cmd_clean(text->at, n, is_coloured(fd), &clean);
    memmove(text->at, text->at + n, text->len - n);
    text->len -= n;
    const bool good = cmd_write(fd, clean.at, clean.len);
    const int reason = errno;
    cmd_has_printed |= fd == STDOUT_FILENO;
    if (!good && fd == STDOUT_FILENO)
        cmd_stdout_errno = reason;
    sim_text_free(&clean);
    errno = reason;
    return good;
}

void cmd_clean_streams(void)
{
    os_filter_output(stream_write);
}
