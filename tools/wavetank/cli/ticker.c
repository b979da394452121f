/* ticker.c - see ticker.h. */
#include "tools/wavetank/cli/ticker.h"
#include "sim/base/digits.h"
#include "sim/base/text.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

enum { TICKS_PER_SECOND = 4, LABEL_BYTES = 50 };

static char label[LABEL_BYTES + 8];
static const volatile int *done_percent;
static volatile sig_atomic_t ticks;
static bool running;
static struct sigaction previous_action;
static struct itimerval previous_timer;

/* snprintf() is not allowed in a signal handler. */
static char *put_number(char *to, int number)
{
    char digits[SIM_DIGITS_MAX + 1] = "";
    return stpcpy(to, sim_digits_before(digits + SIM_DIGITS_MAX, (uint64_t)number));
}

static void show(const char *text)
{
    const int saved = errno;
    if (write(STDERR_FILENO, text, strlen(text)) < 0)
        errno = saved;
}

static void tick(int signal_number)
{
    (void)signal_number;
    char line[sizeof label + 48];
    char *end = put_number(stpcpy(stpcpy(line, label), ": "), 1 + ticks++ / TICKS_PER_SECOND);
    end = stpcpy(end, " s");
    if (done_percent)
        end = stpcpy(put_number(stpcpy(end, ", "), *done_percent), "%");
    stpcpy(end, "\033[K\r");
    show(line);
}

void ticker_start(const char *verb, const char *path, const volatile int *percent)
{
    const char *terminal = getenv("TERM"), *slash = strrchr(path, '/');
    if (running || !isatty(STDERR_FILENO) || (terminal && strcmp(terminal, "dumb") == 0))
        return;
    char *end = stpcpy(stpcpy(label, verb), " ");
    for (path = slash ? slash + 1 : path; *path && end - label < LABEL_BYTES;) {
        bool printable;
        const size_t len = sim_text_next(path, strlen(path), &printable);
        end = stpncpy(end, path, printable ? len : 0);
        path += len;
    }
    *end = '\0';
    done_percent = percent;
    ticks = 0;
    running = true;
    const struct sigaction action = {.sa_handler = tick, .sa_flags = SA_RESTART};
    const struct itimerval timer = {.it_value.tv_sec = 1,
                                    .it_interval.tv_usec = 1000000 / TICKS_PER_SECOND};
    sigaction(SIGALRM, &action, &previous_action);
    setitimer(ITIMER_REAL, &timer, &previous_timer);
}

void ticker_stop(void)
{
    if (!running)
        return;
    setitimer(ITIMER_REAL, &previous_timer, NULL);
    sigaction(SIGALRM, &previous_action, NULL);
    running = false;
    if (ticks)
        show("\033[K");
}
