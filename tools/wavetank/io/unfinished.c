/* unfinished.c - see unfinished.h. */
#include "tools/wavetank/io/unfinished.h"
#include "sim/os/os.h"
#include "tools/wavetank/io/owner.h"

#include <assert.h>
#include <limits.h>
#include <stdatomic.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { SHARED_SLOTS = 128 }; /* a worker that finds none free keeps its slot to itself */

typedef struct slot {
    _Atomic pid_t writer; /* 0: the slot is free */
    atomic_bool complete; /* `temporary` is valid */
    atomic_bool keeps;    /* so are the two paths below `temporary` */
    char temporary[PATH_MAX];
    char target[PATH_MAX], note[PATH_MAX];
} slot;

static slot private_slot, *shared;
static slot *volatile current; /* after a fork it may be the parent's; see its writer */
static pid_t parent;           /* of the workers */

static void abandon(slot *r)
{
    if (!r->complete)
        return;
    const uint64_t content = r->keeps ? owner_content_of_file(r->temporary) : 0;
    const int note = content ? owner_note_begin(r->note, content) : -1;
    const bool is_in_place = note >= 0 && rename(r->temporary, r->target) == 0;
    if (note >= 0)
        owner_note_end(note, content, is_in_place);
    if (!is_in_place)
        unlink(r->temporary);
}

/* The writer's buffer is lost with the signal.  If that was all, the old file is worth more. */
static void abandon_at_signal(slot *r)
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
    if (self != parent || !shared)
        return;
    /* The workers would end with this process anyway.  They end first, so that none adds to a
     * file after its checksum is taken, or holds the lock of a note. */
    for (size_t i = 0; i < SHARED_SLOTS; i++) {
        const pid_t worker = shared[i].writer;
        if (worker > 0 && worker != self && kill(worker, SIGKILL) == 0)
            waitpid(worker, NULL, 0);
    }
    for (size_t i = 0; i < SHARED_SLOTS; i++)
        abandon_at_signal(&shared[i]);
}

static void release(slot *r)
{
    r->complete = false;
    r->writer = 0;
}

void unfinished_abandon_of(pid_t worker)
{
    assert(worker > 0);
    for (size_t i = 0; shared && i < SHARED_SLOTS; i++) {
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

/* ---- slots ------------------------------------------------------------------------------- */

void unfinished_share(void)
{
    catch_fatal_signals();
    if (!shared)
        shared = os_shared_memory(SHARED_SLOTS * sizeof *shared);
    parent = getpid();
}

static slot *claim(pid_t self)
{
    for (size_t i = 0; shared && i < SHARED_SLOTS; i++) {
        pid_t none = 0;
        if (atomic_compare_exchange_strong(&shared[i].writer, &none, self))
            return &shared[i];
    }
    private_slot.writer = self;
    return &private_slot;
}

void unfinished_begin(const char *temporary)
{
    const pid_t self = getpid();
    assert(!current || current->writer != self);
    catch_fatal_signals();
    slot *r = claim(self);
    (void)snprintf(r->temporary, sizeof r->temporary, "%s", temporary);
    r->keeps = false;
    r->complete = true;
    current = r;
}

void unfinished_keep(const char *target, const char *path)
{
    slot *r = current;
    assert(r && r->writer == getpid());
    sim_text note = owner_note_path(path);
    (void)snprintf(r->note, sizeof r->note, "%s", note.at);
    sim_text_free(&note);
    (void)snprintf(r->target, sizeof r->target, "%s", target);
    r->keeps = true;
}

void unfinished_end(void)
{
    slot *r = current;
    assert(r && r->writer == getpid());
    current = NULL;
    release(r);
}
