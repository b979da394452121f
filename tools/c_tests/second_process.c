/* second_process.c - runs in a child what the test's own process must not see, and stops that
 * before the test framework stops the test.
 *
 * Check kills a test after four seconds, and then says only "Test timeout expired".  The reruns
 * of a failure can take far longer than the scenario, so they would hide the failure. */
#include "sim/os/os.h"
#include "tools/c_tests/inner.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { SILENT_MS = 250, PAUSE_US_MIN = 100, PAUSE_US_MAX = 10000 };

static struct {
    pid_t test; /* the process that `began_ms` is of */
    int64_t began_ms;
    int64_t until_ms; /* 0: there is no limit */
} limit;

void wavetank_test_set_timeout(double seconds)
{
    if (limit.test != getpid()) {
        limit.test = getpid();
        limit.began_ms = os_now_ms();
    }
    const bool can_be_killed =
        seconds > 0 && seconds < INT32_MAX && getpid() != c_test_runner();
    limit.until_ms = can_be_killed ? limit.began_ms + (int64_t)(seconds * 1000 / 2) : 0;
}

void c_test_send(const sim_text *result, FILE *parent)
{
    (void)fwrite(result->at, 1, result->len + 1, parent);
    (void)fflush(parent);
}

/* Each result ends with a NUL. */
static void take_last_result(FILE *results, sim_text *out)
{
    sim_text next = {0};
    if (fseek(results, 0, SEEK_SET) != 0)
        return;
    for (int c; (c = getc(results)) != EOF;) {
        if (c) {
            sim_text_char(&next, (char)c);
            continue;
        }
        sim_text_free(out);
        *out = next;
        next = (sim_text){0};
    }
    sim_text_free(&next);
}

static bool has_result(int file)
{
    struct stat status;
    char last = 1;
    return fstat(file, &status) == 0 && status.st_size > 0 &&
           pread(file, &last, 1, status.st_size - 1) == 1 && !last;
}

/* False: the time is up, and the child is killed. */
static bool await_child(pid_t child, int file, const c_test_task *task)
{
    const int64_t began_ms = os_now_ms();
    const char *notice = task->if_slow;
    for (long pause_us = PAUSE_US_MIN; waitpid(child, NULL, WNOHANG) == 0;) {
        const int64_t now = os_now_ms();
        if (limit.until_ms && now > limit.until_ms &&
            (!task->needs_result || has_result(file))) {
            kill(child, SIGKILL);
            while (waitpid(child, NULL, 0) < 0 && errno == EINTR)
                continue;
            return false;
        }
        if (notice && now > began_ms + SILENT_MS) {
            c_test_print(notice);
            notice = NULL;
        }
        nanosleep(&(struct timespec){.tv_nsec = pause_us * 1000}, NULL);
        pause_us += pause_us < PAUSE_US_MAX ? pause_us / 4 : 0;
    }
    return true;
}

bool c_test_in_child(const c_test_task *task, sim_text *result)
{
    const int file = os_scratch_file();
    FILE *results = file < 0 ? NULL : fdopen(file, "r+b");
    if (!results)
        return true;
    (void)fflush(NULL);
    const pid_t child = os_fork();
    if (child == 0) {
        const int nowhere = open("/dev/null", O_WRONLY);
        dup2(nowhere, STDOUT_FILENO);
        dup2(nowhere, STDERR_FILENO);
        task->run(task->self, results);
        _exit(0);
    }
    const bool is_in_time = child < 0 || await_child(child, file, task);
    take_last_result(results, result);
    (void)fclose(results);
    return is_in_time;
}
