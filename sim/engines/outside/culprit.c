/* culprit.c - weighs the evidence of a process that has ended (see culprit.h). */
#include "sim/engines/outside/culprit.h"

#include <assert.h>
#include <signal.h>
#include <string.h>

const int outside_fault_signals[] = {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, 0};

static bool is_fault(int signal)
{
    const int *fault = outside_fault_signals;
    while (*fault && *fault != signal)
        fault++;
    return *fault != 0;
}

bool outside_signal_is_deliberate(int signal)
{
    return signal == SIGABRT || signal == SIGILL || signal == SIGTRAP;
}

bool outside_signal_is_external(int signal)
{
    return signal == SIGKILL || signal == SIGXCPU || signal == SIGXFSZ || signal == SIGTERM ||
           signal == SIGHUP;
}

outside_culprit outside_culprit_of(const outside_evidence *e, int signal, bool sanitized)
{
    if (signal && !is_fault(signal))
        return OUTSIDE_BY_SYSTEM;
    if (e->in_engine || e->in_core)
        return OUTSIDE_BY_ENGINE;
    if (e->aborted || !e->hosts_engine)
        return OUTSIDE_BY_WAVETANK;
    /* Without a sanitizer, only the engine's code is left to have called exit(). */
    return signal || sanitized ? OUTSIDE_BY_EITHER : OUTSIDE_BY_ENGINE;
}

void outside_culprit_words(outside_culprit culprit, const char *last_call,
                           char out[OUTSIDE_WORDS_BYTES])
{
    static const char *const words[] = {
        [OUTSIDE_BY_WAVETANK] = "this is a bug in wavetank itself",
        [OUTSIDE_BY_EITHER] =
            "the cause is unknown. No call of the plug-in was running, so this is a bug in "
            "wavetank, or the plug-in had left bad memory. Sanitizers can tell: see "
            "docs/library/engines.md",
        [OUTSIDE_BY_SYSTEM] =
            "it lacked a resource such as memory, or another process ended it",
    };
    assert(culprit != OUTSIDE_BY_ENGINE);
    char *end = stpcpy(out, words[culprit]);
    if (!*last_call || culprit == OUTSIDE_BY_SYSTEM)
        return;
    if (culprit == OUTSIDE_BY_WAVETANK)
        end = stpcpy(end, ". It may have failed to refuse a wrong value from the plug-in");
    end = stpcpy(end, ". The plug-in's last call was ");
    *stpncpy(end, last_call, OUTSIDE_CALL_BYTES - 1) = '\0';
}
