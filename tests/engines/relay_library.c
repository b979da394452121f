/* relay_library.c - a line library that passes each call to the program $RELAY_ENGINE.
 *
 * It appends "host" or "worker" to the file `loaded` for each process that uses it.  At a call
 * that contains $RELAY_AT, it does what $RELAY_FAULT says. */
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

const char *wavetank_line(const char *call, size_t length, size_t *answer_length);

static FILE *to, *from;
static bool in_host;

static void note_process(void)
{
    char command[4096];
    FILE *file = fopen("/proc/self/cmdline", "r");
    const size_t n = fread(command, 1, sizeof command, file);
    fclose(file);
    in_host = memmem(command, n, "(library host)", 14) != NULL;
    file = fopen("loaded", "a");
    fputs(in_host ? "host\n" : "worker\n", file);
    fclose(file);
}

static void start_engine(void)
{
    int calls[2], answers[2];
    if (pipe(calls) || pipe(answers))
        abort();
    if (fork() == 0) {
        dup2(calls[0], STDIN_FILENO);
        dup2(answers[1], STDOUT_FILENO);
        close(calls[1]);
        execl("/bin/sh", "sh", "-c", getenv("RELAY_ENGINE"), (char *)NULL);
        _exit(1);
    }
    to = fdopen(calls[1], "w");
    from = fdopen(answers[0], "r");
}

static void ignore(int number)
{
    (void)number;
}

static bool is_due(const char *fault, const char *call, size_t length)
{
    const char *wanted = getenv("RELAY_FAULT"), *at = getenv("RELAY_AT");
    return wanted && at && !strcmp(wanted, fault) && memmem(call, length, at, strlen(at));
}

const char *wavetank_line(const char *call, size_t length, size_t *answer_length)
{
    static char *answer;
    static size_t capacity;
    if (!to) {
        note_process();
        start_engine();
    }
    if (is_due("panic", call, length) || (is_due("panic once", call, length) && !in_host)) {
        printf("panic: index out of range\n");
        exit(2);
    }
    if (is_due("signals", call, length)) { /* as Go's runtime sends them to its host */
        signal(SIGALRM, ignore);
        setitimer(ITIMER_REAL, &(struct itimerval){{.tv_usec = 500}, {.tv_usec = 500}}, NULL);
    }
    if (is_due("log", call, length))
        fputs("a line of the log\n", stderr);
    if (is_due("hang", call, length)) {
        if (access("hanging", W_OK) == 0) /* a test waits for this */
            fclose(fopen("hanging", "w"));
        for (;;)
            pause();
    }
    static bool was_reset;
    was_reset |= memmem(call, length, "\"call\":\"reset\"", 14) != NULL;
    if (was_reset && is_due("leak", call, length)) { /* it ignores the message */
        *answer_length = 2;
        return "{}";
    }
    if (was_reset && is_due("panic after reset", call, length))
        exit(2);
    if (is_due("garbage", call, length)) {
        *answer_length = 7;
        return "garbage";
    }
    fprintf(to, "%.*s\n", (int)length, call);
    fflush(to);
    *answer_length = (size_t)getline(&answer, &capacity, from);
    return answer;
}
