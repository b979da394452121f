/* library.c - see library.h. */
#include "tests/broken/library.h"

#include <assert.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

bool library_is(const char *flaw)
{
    static const char *name;
    Dl_info file;
    if (!name && dladdr((const void *)&name, &file))
        name = strrchr(file.dli_fname, '/') ? strrchr(file.dli_fname, '/') + 1 : file.dli_fname;
    return name && strcspn(name, ".") == strlen(flaw) && strncmp(name, flaw, strlen(flaw)) == 0;
}

/* NOLINTNEXTLINE(misc-no-recursion): that is the flaw */
static int recurse(int depth)
{
    volatile char frame[1024] = {1};
    return depth < INT32_MAX ? recurse(depth + 1) + frame[0] : 0;
}

/* The compiler must not see through it. */
static void free_twice(void)
{
    void (*volatile const release)(void *) = free;
    void *block = malloc(1);
    release(block);
    release(block); /* NOLINT(clang-analyzer-unix.Malloc) */
}

/* Counts the calls of all processes in a file, and is true for the one of $FAIL_AT, or else for
 * the first.  It then leaves a file that says so. */
static bool is_only_chance(void)
{
    const char *wanted = getenv("FAIL_AT");
    const int counter = open("chances", O_WRONLY | O_CREAT | O_APPEND, 0600);
    const off_t count = write(counter, ".", 1) == 1 ? lseek(counter, 0, SEEK_CUR) : 0;
    close(counter);
    return count == (wanted ? strtol(wanted, NULL, 10) : 1) &&
           close(creat("failed", 0600)) == 0;
}

/* Called at a rejection and at a later election, so a first election and its writes work. */
static void maybe_end(void)
{
    if (library_is("exits"))
        exit(0);
    if (library_is("aborts"))
        abort();
    if (library_is("faults"))
        (void)raise(SIGSEGV);
    if (library_is("fails_once") && is_only_chance())
        (void)raise(SIGSEGV);
    if (library_is("is_killed_once") && is_only_chance())
        (void)raise(SIGTERM);
    if (library_is("frees_twice"))
        free_twice();
    if (library_is("asserts"))
        assert(!"a follower has lost entries");
    if (library_is("overflows"))
        recurse(0);
    if (library_is("terminates"))
        (void)raise(SIGTERM);
    while (library_is("hangs"))
        pause();
}

static void answer_writes(library *l)
{
    const raft *r = l->raft;
    int left = 0;
    for (int i = 0; i < l->writes_n; i++) {
        const struct library_write w = l->writes[i];
        const bool is_open = w.index > r->commit;
        if (is_open ? !library_is("gives_up") : library_is("never_answers"))
            l->writes[left++] = w;
        else if (is_open || library_is("never_knows"))
            l->io->answer(l->program, w.ticket, ANSWER_UNKNOWN);
        else if (r->log[w.index].term != w.term || library_is("false_failure"))
            l->io->answer(l->program, w.ticket, ANSWER_FAILURE);
        else
            l->io->answer(l->program, w.ticket, ANSWER_SUCCESS);
    }
    l->writes_n = left;
}

/* A leader sends extra heartbeats, as the real clock or an earlier run decides.  That is safe,
 * so nothing is wrong but that the run does not repeat. */
static void maybe_vary(library *l)
{
    static int calls;
    struct timespec now;
    if (library_is("remembers") && l->raft->role == RAFT_LEADER && calls++ < 2)
        raft_heartbeat(l->raft);
    if (!library_is("varies") || clock_gettime(CLOCK_MONOTONIC, &now) != 0)
        return;
    for (uint64_t n = (uint64_t)now.tv_nsec * UINT64_C(0x9E3779B97F4A7C15) >> 61; n; n--)
        raft_heartbeat(l->raft);
}

void library_start(library *l, int id, const int *servers, int n, uint64_t term, int vote,
                   const raft_entry *log, uint64_t log_n)
{
    l->has_restarted = term != 0;
    l->raft = raft_new(id, servers, n, &l->io->raft, l->program);
    raft_start(l->raft, term, vote, &(raft_snapshot){0}, log,
               library_is("forgets_log") ? 0 : log_n);
}

void library_receive(library *l, const raft_message *m)
{
    raft *r = l->raft;
    raft_message seen = *m;
    const bool refuses =
        library_is("unsupported") || (l->has_restarted && library_is("cannot_restart"));
    if (refuses)
        l->io->unsupported(l->program);
    if (refuses || library_is("deaf"))
        return;
    if (m->type == RAFT_APPENDED && !m->yes)
        maybe_end();
    if (m->type == RAFT_VOTE && library_is("second_vote"))
        r->vote = 0;
    if (m->type == RAFT_VOTE && library_is("lost_commit")) /* any log is good enough */
        seen.index_term = UINT64_MAX;
    if (m->type == RAFT_APPEND && r->applied > 1 && library_is("applies_twice"))
        r->applied--;
    raft_receive(r, &seen);
    answer_writes(l);
}

void library_elect(library *l)
{
    if (l->raft->term)
        maybe_end();
    const int servers_n = l->raft->servers_n;
    if (library_is("commit_falls"))
        l->raft->commit = 0;
    raft_elect(l->raft);
    if (servers_n == 2 && library_is("leads_with_half")) /* as if it had the other vote */
        raft_receive(l->raft, &(raft_message){.type = RAFT_VOTED,
                                              .from = 3 - l->raft->id,
                                              .term = l->raft->term,
                                              .yes = true});
}

void library_written(library *l, uint64_t index, uint64_t term)
{
    raft *r = l->raft;
    for (int i = 0; i < r->servers_n && library_is("commits_alone"); i++)
        r->match[r->servers[i]] = index;
    raft_written(r, index, term);
    maybe_vary(l);
    answer_writes(l);
}

void library_propose(library *l, uint64_t ticket, const void *data, size_t bytes)
{
    const bool refuses = library_is("refuses_writes") || l->writes_n == LIBRARY_WRITES_MAX;
    const uint64_t index = refuses ? 0 : raft_propose(l->raft, data, bytes);
    if (!index) {
        l->io->answer(l->program, ticket, ANSWER_FAILURE);
        return;
    }
    if (library_is("doubles_writes"))
        raft_propose(l->raft, data, bytes);
    l->io->accept(l->program, ticket, index);
    if (library_is("false_success"))
        l->io->answer(l->program, ticket, ANSWER_SUCCESS);
    else
        l->writes[l->writes_n++] = (struct library_write){ticket, index, l->raft->term};
}
