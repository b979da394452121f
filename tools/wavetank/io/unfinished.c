/* unfinished.c - see unfinished.h. */
#include "tools/wavetank/io/unfinished.h"
#include "sim/os/os.h"

#include <assert.h>
#include <limits.h>
#include <stdatomic.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SHARED_RECORDS = 128 }; /* a worker that finds none free keeps its record to itself */

typedef struct record {
    _Atomic pid_t writer; /* 0: the record is free */
    atomic_bool complete; /* the paths are valid */
    char temporary[PATH_MAX], target[PATH_MAX];
} record;

static record private_record, *shared;
static record *volatile current; /* after a fork it may be the parent's; see its writer */
static pid_t parent;             /* of the workers */

static void abandon(record *r)
{
    if (r->complete && (!r->target[0] || rename(r->temporary, r->target) != 0))
        unlink(r->temporary);
}

/* The writer's buffer is lost with the signal.  If that was all, the old file is worth more. */
static void abandon_at_signal(record *r)
{
    struct stat status;
    if (r->complete && stat(r->temporary, &status) == 0 && status.st_size == 0)
        unlink(r->temporary);
    else
        abandon(r);
}

void unfinished_abandon(void)
{
    const pid_t self = getpid();
    if (current && current->writer == self)
        abandon_at_signal(current);
    for (size_t i = 0; self == parent && shared && i < SHARED_RECORDS; i++)
        abandon_at_signal(&shared[i]);
}

static void release(record *r)
{
    r->complete = false;
    r->writer = 0;
}

void unfinished_abandon_of(pid_t worker)
{
    assert(worker > 0);
    for (size_t i = 0; shared && i < SHARED_RECORDS; i++) {
        if (shared[i].writer == worker) {
            abandon(&shared[i]);
            release(&shared[i]);
        }
    }
}

/* ---- signals ----------------------------------------------------------------------------- */

static const int fatal_signals[] = {SIGHUP, SIGINT, SIGTERM};
enum { FATAL_SIGNALS = sizeof fatal_signals / sizeof *fatal_signals };

static void abandon_and_end(int number)
{
    unfinished_abandon();
    (void)signal(number, SIG_DFL);
    (void)raise(number);
}

static void catch_fatal_signals(void)
{
    static bool done;
    const struct sigaction action = {.sa_handler = abandon_and_end};
    for (size_t i = 0; i < FATAL_SIGNALS && !done; i++) {
        struct sigaction before;
        if (sigaction(fatal_signals[i], NULL, &before) == 0 && before.sa_handler == SIG_DFL)
            sigaction(fatal_signals[i], &action, NULL);
    }
    done = true;
}

void unfinished_block_signals(sigset_t *before)
{
    sigset_t fatal;
    sigemptyset(&fatal);
    for (size_t i = 0; i < FATAL_SIGNALS; i++)
        sigaddset(&fatal, fatal_signals[i]);
    sigprocmask(SIG_BLOCK, &fatal, before);
}

/* ---- records ----------------------------------------------------------------------------- */

void unfinished_share(void)
{
    catch_fatal_signals();
    if (!shared)
        shared = os_shared_memory(SHARED_RECORDS * sizeof *shared);
    parent = getpid();
}

static record *claim(pid_t self)
{
    for (size_t i = 0; shared && i < SHARED_RECORDS; i++) {
        pid_t none = 0;
        if (atomic_compare_exchange_strong(&shared[i].writer, &none, self))
            return &shared[i];
    }
    private_record.writer = self;
    return &private_record;
}

void unfinished_begin(const char *temporary, const char *target)
{
    const pid_t self = getpid();
    assert(!current || current->writer != self);
    catch_fatal_signals();
    record *r = claim(self);
    (void)snprintf(r->temporary, sizeof r->temporary, "%s", temporary);
    (void)snprintf(r->target, sizeof r->target, "%s", target ? target : "");
    r->complete = true;
    current = r;
}

void unfinished_end(void)
{
    record *r = current;
    assert(r && r->writer == getpid());
    current = NULL;
    release(r);
}
