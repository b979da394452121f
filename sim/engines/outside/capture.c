/* capture.c - see capture.h.
 *
 * A process cannot empty a pipe while its own call fills it, and a plug-in can end the process
 * right after it has printed why.  So a second process collects the output.  For a worker that
 * is the pool's.  Any other process starts a collector, which prints what was never fetched. */
#include "sim/engines/outside/capture.h"
#include "sim/engines/outside/output.h"
#include "sim/os/os.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

static bool is_on;
static sim_text printed;
static bool is_taken; /* the caller may still read `printed` */
static void (*source)(sim_text *out);

static struct {
    bool was_started, works;
    int channel;
    int pipe, unread;        /* both ends; the second only shows whether the pipe is empty */
    int saved[2];            /* this process's own standard output and error; -1: closed */
    atomic_bool *has_output; /* shared with the collector */
} collector;

/* ---- the text ---------------------------------------------------------------------------- */

void outside_capture_set(bool on)
{
    is_on = on;
    if (on && source)
        source(&printed);
    sim_text_free(&printed);
}

bool outside_capture_is_on(void)
{
    return is_on;
}

sim_text *outside_capture_text(void)
{
    if (is_taken)
        sim_text_clear(&printed);
    is_taken = false;
    return &printed;
}

const char *outside_capture_take(size_t *bytes)
{
    *bytes = outside_capture_text()->len;
    is_taken = true;
    return *bytes ? printed.at : NULL;
}

void outside_capture_use(void (*copy_new)(sim_text *out))
{
    source = copy_new;
}

void outside_capture_copy_new(sim_text *out)
{
    if (source)
        source(out);
}

/* ---- the collector ----------------------------------------------------------------------- */

static bool write_all(int fd, const void *bytes, size_t len)
{
    for (size_t done = 0; done < len;) {
        const ssize_t n = write(fd, (const char *)bytes + done, len - done);
        if (n < 0 && errno != EINTR)
            return false;
        done += n > 0 ? (size_t)n : 0;
    }
    return true;
}

static bool read_all(int fd, void *bytes, size_t len)
{
    for (size_t done = 0; done < len;) {
        const ssize_t n = read(fd, (char *)bytes + done, len - done);
        if (n == 0 || (n < 0 && errno != EINTR))
            return false;
        done += n > 0 ? (size_t)n : 0;
    }
    return true;
}

/* Answers each byte on the channel with a length and the output, until the channel closes. */
static _Noreturn void collect(int channel, outside_output *output)
{
    sim_text text = {0};
    signal(SIGINT, SIG_IGN);
    signal(SIGTSTP, SIG_IGN);
    close(STDOUT_FILENO);
    for (bool is_asked = true; is_asked;) {
        struct pollfd files[] = {{.fd = channel, .events = POLLIN},
                                 {.fd = output->pipe, .events = POLLIN}};
        if (poll(files, 2, -1) <= 0)
            continue;
        *collector.has_output = true; /* before the pipe is emptied */
        outside_output_read(output);
        if (!files[0].revents)
            continue;
        char question;
        is_asked = read_all(channel, &question, 1);
        sim_text_clear(&text);
        outside_output_take(output, &text);
        *collector.has_output = false;
        if (is_asked && write_all(channel, &text.len, sizeof text.len))
            write_all(channel, text.at, text.len);
    }
    sim_text plain = {0};
    sim_text_plain(&plain, text.at, text.len);
    write_all(STDERR_FILENO, plain.at, plain.len);
    _exit(0);
}

/* If the program was started without standard streams, a new descriptor can have their number.
 */
static int move_above_streams(int fd)
{
    const int moved = fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    close(fd);
    return moved;
}

/* With os_fork(), the collector would be killed before it has printed a plug-in's last words.
 */
static void start_collector(void)
{
    outside_output output;
    int ends[2];
    collector.was_started = true;
    (void)setvbuf(stdout, NULL, _IOLBF, 0); /* keeps the order of the two streams */
    collector.has_output = os_shared_memory(sizeof *collector.has_output);
    if (!collector.has_output || socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0)
        return;
    collector.channel = move_above_streams(ends[0]);
    ends[1] = move_above_streams(ends[1]);
    collector.pipe = move_above_streams(outside_output_open(&output));
    collector.unread = output.pipe = move_above_streams(output.pipe);
    const pid_t pid = collector.pipe >= 0 ? fork() : -1;
    if (pid == 0) {
        close(collector.channel);
        collect(ends[1], &output);
    }
    close(ends[1]);
    for (int i = 0; i < 2; i++)
        collector.saved[i] = fcntl(STDOUT_FILENO + i, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    collector.works = pid > 0;
}

static void fetch(sim_text *out)
{
    struct pollfd unread = {.fd = collector.unread, .events = POLLIN};
    size_t left = 0;
    if (poll(&unread, 1, 0) == 0 && !*collector.has_output)
        return;
    collector.works = send(collector.channel, "?", 1, MSG_NOSIGNAL) == 1 &&
                      read_all(collector.channel, &left, sizeof left);
    while (collector.works && left) {
        char piece[4096];
        const size_t n = left < sizeof piece ? left : sizeof piece;
        collector.works = read_all(collector.channel, piece, n);
        sim_text_add(out, piece, collector.works ? n : 0);
        left -= n;
    }
}

/* ---- a plug-in's call -------------------------------------------------------------------- */

void outside_capture_begin(void)
{
    if (source)
        return;
    (void)fflush(NULL);
    if (!collector.was_started)
        start_collector();
    for (int i = 0; collector.works && i < 2; i++)
        dup2(collector.pipe, STDOUT_FILENO + i);
}

void outside_capture_end(void)
{
    (void)fflush(NULL);
    if (source) {
        source(outside_capture_text());
    } else if (collector.works) {
        for (int i = 0; i < 2; i++)
            if (dup2(collector.saved[i], STDOUT_FILENO + i) < 0)
                close(STDOUT_FILENO + i);
        fetch(outside_capture_text());
    }
}
