/* terminal.c - raw mode, keys and the screen (see terminal.h). */
#include "tools/wavetank/io/terminal.h"
#include "tools/wavetank/cli/cmd.h"
#include "traces/text/cells.h"
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

/* Signal handlers get no pointer, so what they need is here. */
static struct termios before;
static volatile bool is_raw;
static volatile sig_atomic_t closed, resized, suspended, interrupt_cancels;

static pid_t owner; /* a child that it has forked leaves the terminal alone */
static int click_row, click_column;

#define MOUSE_ON  "\033[?1000h\033[?1006h"
#define MOUSE_OFF "\033[?1006l\033[?1000l"
static const char enter[] = "\033[?1049h\033[?25l" MOUSE_ON;
static const char leave[] = MOUSE_OFF "\033[?25h\033[?1049l";

static void put(const char *bytes, size_t len)
{
    (void)cmd_write(STDOUT_FILENO, bytes, len);
}

static void restore(void)
{
    if (!is_raw || getpid() != owner)
        return;
    is_raw = false;
    put(leave, sizeof leave - 1);
    tcsetattr(STDIN_FILENO, TCSANOW, &before);
}

static void set_raw_mode(void)
{
    struct termios raw = before;
    raw.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
    raw.c_iflag &= ~(tcflag_t)(IXON | ICRNL);
    raw.c_cc[VMIN] = 1;
    raw.c_cc[VTIME] = 0;
    tcsetattr(STDIN_FILENO, TCSANOW, &raw);
}

static void make_raw(void)
{
    set_raw_mode();
    put(enter, sizeof enter - 1);
    is_raw = true;
}

/* ---- signals ---------------------------------------------------------------------- */

static void on_close(int number)
{
    cmd_interrupted = true;
    closed |= number != SIGINT || !interrupt_cancels;
}
static void on_resize(int number)
{
    (void)number;
    resized = 1;
}
static void on_suspend(int number)
{
    (void)number;
    suspended = 1;
}
static void on_death(int number) /* a bug: leave a terminal that shows the message */
{
    restore();
    signal(number, SIG_DFL);
    raise(number);
}

static void handle(int number, void (*fn)(int))
{
    struct sigaction action = {.sa_handler = fn}; /* no SA_RESTART: read() must wake up */
    sigemptyset(&action.sa_mask);
    sigaction(number, &action, NULL);
}

static sim_text drawn; /* the last frame, with its control sequences */

static void suspend(void)
{
    suspended = 0;
    restore();
    raise(SIGSTOP);
    make_raw();
    put(drawn.at, drawn.len); /* while a line is typed, no other frame comes */
    resized = 1;
}

bool terminal_is_dumb(void)
{
    const char *term = getenv("TERM");
    return term && strcmp(term, "dumb") == 0;
}

bool terminal_has_unicode(void)
{
    static const char *const names[] = {"LC_ALL", "LC_CTYPE", "LANG"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        const char *locale = getenv(names[i]);
        if (locale && *locale)
            return strcasestr(locale, "utf-8") || strcasestr(locale, "utf8");
    }
    return false;
}

bool terminal_open(void)
{
    if (terminal_is_dumb() || !isatty(STDIN_FILENO) || !isatty(STDOUT_FILENO) ||
        tcgetattr(STDIN_FILENO, &before) != 0)
        return false;
    static const int closing[] = {SIGINT, SIGTERM, SIGHUP};
    static const int deaths[] = {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGQUIT};
    /* These end the program too, unless it has given them another meaning. */
    static const int others[] = {SIGTRAP,   SIGSYS,  SIGUSR1, SIGUSR2, SIGALRM,
                                 SIGVTALRM, SIGPROF, SIGXCPU, SIGXFSZ, SIGPIPE};
    for (size_t i = 0; i < sizeof closing / sizeof *closing; i++)
        handle(closing[i], on_close);
    for (size_t i = 0; i < sizeof deaths / sizeof *deaths; i++)
        handle(deaths[i], on_death);
    struct sigaction old;
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        if (sigaction(others[i], NULL, &old) == 0 && old.sa_handler == SIG_DFL)
            handle(others[i], on_death);
    if (!owner)
        atexit(restore);
    owner = getpid();
    handle(SIGWINCH, on_resize);
    handle(SIGTSTP, on_suspend);
    make_raw();
    return true;
}

void terminal_close(void)
{
    sim_text_free(&drawn);
    restore();
}

/* ---- the screen -------------------------------------------------------------------- */

void terminal_size(int *rows, int *columns)
{
    struct winsize size;
    *rows = 24;
    *columns = 80;
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 0 && size.ws_col > 0) {
        *rows = size.ws_row;
        *columns = size.ws_col;
    }
}

/* The length of the sequence ESC [ … letter at s; 0: there is none. */
static size_t sequence(const char *s, size_t len)
{
    if (len < 2 || s[0] != '\033' || s[1] != '[')
        return 0;
    size_t n = 2;
    while (n < len && !((s[n] >= 'A' && s[n] <= 'Z') || (s[n] >= 'a' && s[n] <= 'z')))
        n++;
    return n < len ? n + 1 : len;
}

size_t terminal_fitting(const char *line, size_t len, int columns)
{
    size_t at = 0;
    while (at < len) {
        size_t skip = sequence(line + at, len - at);
        if (skip > 0) {
            at += skip;
            continue;
        }
        const char *next = memchr(line + at + 1, '\033', len - at - 1);
        const size_t text = (next ? (size_t)(next - line) : len) - at;
        const size_t fits = columns > 0 ? cells_fitting(line + at, text, (size_t)columns) : 0;
        columns -= (int)sim_text_cells(line + at, fits);
        at += fits;
        if (fits < text)
            break;
    }
    return at;
}

void terminal_draw(const sim_text *lines)
{
    int rows, columns;
    terminal_size(&rows, &columns);
    sim_text out = {0}, clean = {0};
    cmd_clean(lines->at, lines->len, cmd_colour(stdout), &clean);
    sim_text_put(&out, "\033[H");
    const char *at = clean.at;
    for (int row = 0; row < rows; row++) {
        size_t len = at ? strcspn(at, "\n") : 0;
        if (row > 0)
            sim_text_put(&out, "\r\n");
        sim_text_put(&out, "\033[K"); /* after a full row, it would erase the last column */
        const size_t fits = len ? terminal_fitting(at, len, columns) : 0;
        const bool is_cut = len && fits + strspn(at + fits, " ") < len;
        if (len > 0)
            sim_text_add(&out, at, is_cut ? terminal_fitting(at, len, columns - 1) : fits);
        sim_text_put(&out, is_cut ? "…" : "");
        sim_text_put(&out, "\033[0m");
        if (at)
            at += len + (at[len] == '\n');
    }
    put(out.at, out.len);
    sim_text_free(&drawn);
    drawn = out;
    sim_text_free(&clean);
}

void terminal_clear_line(void)
{
    static const char empty[] = "\r\033[K";
    fflush(stdout);
    put(empty, sizeof empty - 1);
}

void terminal_begin_line(void)
{
    static const char to_bottom[] = MOUSE_OFF "\033[9999;1H\033[K\033[?25h";
    put(to_bottom, sizeof to_bottom - 1);
}

void terminal_end_line(void)
{
    static const char back[] = "\033[?25l" MOUSE_ON;
    set_raw_mode();
    put(back, sizeof back - 1);
}

void terminal_show_above(const char *text)
{
    int rows, columns;
    terminal_size(&rows, &columns);
    const size_t len = terminal_fitting(text, strlen(text), columns - 1);
    sim_text out = sim_text_formatted("\0337\033[%d;1H\033[K", rows - 1);
    cmd_clean(text, len, false, &out);
    sim_text_put(&out, !text[len] ? "\0338" : terminal_has_unicode() ? "…\0338" : ">\0338");
    put(out.at, out.len);
    sim_text_free(&out);
}

void terminal_interrupt_cancels(bool cancels)
{
    interrupt_cancels = cancels;
    cmd_interrupted = closed;
}

/* ---- keys -------------------------------------------------------------------------- */

/* A signal that arrives just before poll() does not wake it, so no wait is longer than this. */
enum { SIGNAL_CHECK_MS = 250 };

/* The next byte; -1: none came within the time, -2: look at the flags. */
static int next_byte(int timeout_ms)
{
    struct pollfd fd = {.fd = STDIN_FILENO, .events = POLLIN};
    int ready = poll(&fd, 1, timeout_ms);
    if (ready < 0)
        return -2;
    if (ready == 0)
        return -1;
    unsigned char c;
    ssize_t n = read(STDIN_FILENO, &c, 1);
    if (n == 1)
        return c;
    if (n == 0 || errno != EINTR)
        closed = 1;
    return -2;
}

enum { NO_KEY = -1, SEQUENCE_WAIT_MS = 50 };

/* The lowest two bits name the button, and 64 is the wheel.  Others are for Shift and Ctrl. */
static int mouse_key(long buttons, long column, long row)
{
    enum { BUTTON = 3, MOTION = 32, WHEEL = 64, OTHER_BUTTONS = 128 };
    click_row = (int)row - 1;
    click_column = (int)column - 1;
    switch (buttons & (BUTTON | MOTION | WHEEL | OTHER_BUTTONS)) {
    case 0:
        return KEY_CLICK;
    case WHEEL:
        return KEY_WHEEL_UP;
    case WHEEL + 1:
        return KEY_WHEEL_DOWN;
    default:
        return NO_KEY;
    }
}

/* "[<0;12;5M" is a press, and the same with "m" a release.  An older terminal sends "[M" and
 * three bytes. */
static int mouse_report(const char *got)
{
    long numbers[3] = {0};
    const char *at = got + 1;
    for (size_t i = 0; i < 3; i++) {
        char *end = NULL;
        numbers[i] = *at == 'M' && at == got + 1 ? next_byte(SEQUENCE_WAIT_MS) - ' '
                                                 : strtol(at + (*at != '\0'), &end, 10);
        at = end ? end : at;
    }
    return *at == 'M' ? mouse_key(numbers[0], numbers[1], numbers[2]) : NO_KEY;
}

void terminal_click(int *row, int *column)
{
    *row = click_row;
    *column = click_column;
}

static int after_escape(void)
{
    static const struct {
        const char *sequence;
        int key;
    } keys[] = {
        {"[A", KEY_UP},       {"[B", KEY_DOWN},       {"[C", KEY_RIGHT},   {"[D", KEY_LEFT},
        {"OA", KEY_UP},       {"OB", KEY_DOWN},       {"OC", KEY_RIGHT},   {"OD", KEY_LEFT},
        {"[5~", KEY_PAGE_UP}, {"[6~", KEY_PAGE_DOWN}, {"[H", KEY_HOME},    {"[F", KEY_END},
        {"OH", KEY_HOME},     {"OF", KEY_END},        {"[1~", KEY_HOME},   {"[4~", KEY_END},
        {"[7~", KEY_HOME},    {"[8~", KEY_END},       {"[3~", KEY_DELETE},
    };
    char got[32] = {0};
    for (size_t n = 0; n + 1 < sizeof got; n++) {
        int c = next_byte(SEQUENCE_WAIT_MS);
        if (c < 0)
            return n ? KEY_OTHER : KEY_ESCAPE;
        got[n] = (char)c;
        if (n ? c >= '@' : c != '[' && c != 'O') /* the last byte of a sequence */
            break;
    }
    if (sim_starts_with(got, "[<") || sim_starts_with(got, "[M"))
        return mouse_report(got);
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        if (strcmp(got, keys[i].sequence) == 0)
            return keys[i].key;
    return KEY_OTHER;
}

int terminal_key(void)
{
    for (;;) {
        if (suspended)
            suspend();
        if (closed)
            return KEY_CLOSED;
        if (cmd_interrupted)
            return KEY_ESCAPE;
        if (resized) {
            resized = 0;
            return KEY_RESIZED;
        }
        int c = next_byte(SIGNAL_CHECK_MS);
        if (c == '\033')
            c = after_escape();
        if (c >= 0)
            return c;
    }
}
