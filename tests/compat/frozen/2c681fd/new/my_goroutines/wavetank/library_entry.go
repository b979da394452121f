//go:build wavetank_library

package wavetank

// The entry point of the shared library. A file with //export may not define C functions.
//
// After a panic in another goroutine, or a fatal error such as a stack overflow, Go's runtime ends
// a program with code 2, but a shared library with SIGABRT. The handler makes both alike.

/*
#include <signal.h>
#include <stddef.h>
#include <unistd.h>

char *wavetank_go_answer(char *call, size_t length, size_t *answer_length);

static volatile sig_atomic_t is_in_call;
static struct sigaction host_action;

static void on_abort(int number)
{
    if (is_in_call)
        _exit(2);
    sigaction(number, &host_action, NULL);
    raise(number);
}

const char *wavetank_line(const char *call, size_t length, size_t *answer_length)
{
    static int has_handler;
    if (!has_handler) {
        const struct sigaction action = {.sa_handler = on_abort, .sa_flags = SA_ONSTACK};
        has_handler = sigaction(SIGABRT, &action, &host_action) == 0;
    }
    is_in_call = 1;
    const char *answer = wavetank_go_answer((char *)call, length, answer_length);
    is_in_call = 0;
    return answer;
}
*/
import "C"
