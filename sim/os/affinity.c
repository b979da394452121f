/* affinity.c - Linux's calls and files for the placement of threads (see affinity.h). */
#include "sim/os/affinity.h"

#include <assert.h>
#include <time.h>

static uint64_t nanoseconds(clockid_t clock)
{
    struct timespec t = {0};
    clock_gettime(clock, &t);
    return (uint64_t)t.tv_sec * 1000000000 + (uint64_t)t.tv_nsec;
}

os_times os_read_times(void)
{
    return (os_times){nanoseconds(CLOCK_MONOTONIC), nanoseconds(CLOCK_THREAD_CPUTIME_ID)};
}

#if defined(__linux__) && !defined(OS_POSIX_ONLY)
#include <dirent.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { PATH_BYTES = 64, FILE_BYTES = 512 };

bool os_get_affinity(pid_t thread, os_core_set *out)
{
    cpu_set_t set;
    *out = (os_core_set){0};
    if (sched_getaffinity(thread, sizeof set, &set) != 0)
        return false;
    for (size_t core = 0, left = (size_t)CPU_COUNT(&set); left && core < OS_CORES_MAX; core++) {
        if (!CPU_ISSET(core, &set))
            continue;
        out->words[core / 64] |= UINT64_C(1) << core % 64;
        left--;
    }
    return true;
}

bool os_set_affinity(pid_t thread, const os_core_set *cores)
{
    cpu_set_t set;
    CPU_ZERO(&set);
    for (size_t core = 0; core < OS_CORES_MAX; core++)
        if (cores->words[core / 64] >> core % 64 & 1)
            CPU_SET(core, &set);
    return sched_setaffinity(thread, sizeof set, &set) == 0;
}

unsigned os_current_core(void)
{
    const int core = sched_getcpu();
    return core > 0 && core < OS_CORES_MAX ? (unsigned)core : 0;
}

/* The claim is a name in the abstract namespace of sockets, which leaves no file behind and is
 * the same for all users.  Nothing listens or connects to it. */
int os_claim_core(unsigned core)
{
    assert(core < OS_CORES_MAX);
    struct sockaddr_un name = {.sun_family = AF_UNIX};
    const int length =
        snprintf(name.sun_path + 1, sizeof name.sun_path - 1, "wavetank-core-%u", core);
    const size_t bytes = offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)length;
    const int claim = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (claim < 0 || bind(claim, (const struct sockaddr *)&name, (socklen_t)bytes) == 0)
        return claim;
    close(claim);
    return -1;
}

/* Reads the start of a thread's file in the folder /proc/PID/task.  A missing one is empty. */
static char *read_file(DIR *tasks, pid_t thread, const char *name, char text[FILE_BYTES])
{
    char path[PATH_BYTES];
    (void)snprintf(path, sizeof path, "%d/%s", (int)thread, name);
    const int file = openat(dirfd(tasks), path, O_RDONLY | O_CLOEXEC);
    const ssize_t length = file < 0 ? 0 : read(file, text, FILE_BYTES - 1);
    text[length > 0 ? length : 0] = '\0';
    if (file >= 0)
        close(file);
    return text;
}

static os_thread read_thread(DIR *tasks, pid_t id)
{
    static const char key[] = "syscw:";
    char text[FILE_BYTES];
    os_thread thread = {.id = id};
    const char *writes = strstr(read_file(tasks, id, "io", text), key);
    thread.writes = writes ? strtoull(writes + strlen(key), NULL, 10) : 0;
    thread.cpu_ns = strtoull(read_file(tasks, id, "schedstat", text), NULL, 10);
    return thread;
}

size_t os_list_threads(pid_t process, os_thread *out, size_t capacity)
{
    assert(process > 0);
    char path[PATH_BYTES], text[FILE_BYTES];
    (void)snprintf(path, sizeof path, "/proc/%d/task", (int)process);
    DIR *tasks = opendir(path);
    if (!tasks)
        return 0;
    size_t n = 0;
    for (const struct dirent *entry; n < capacity && (entry = readdir(tasks));) {
        const pid_t id = (pid_t)strtol(entry->d_name, NULL, 10);
        if (id <= 0)
            continue;
        out[n++] = read_thread(tasks, id);
        /* A blank follows each number.  One without it was cut off. */
        char *rest = read_file(tasks, id, "children", text);
        for (long child; (child = strtol(rest, &rest, 10)) > 0 && *rest == ' ';)
            n += os_list_threads((pid_t)child, out + n, capacity - n);
    }
    closedir(tasks);
    return n;
}

#else

bool os_get_affinity(pid_t thread, os_core_set *out)
{
    (void)thread;
    *out = (os_core_set){0};
    return false;
}

bool os_set_affinity(pid_t thread, const os_core_set *cores)
{
    (void)thread;
    (void)cores;
    return false;
}

unsigned os_current_core(void)
{
    return 0;
}

int os_claim_core(unsigned core)
{
    assert(core < OS_CORES_MAX);
    return -1;
}

size_t os_list_threads(pid_t process, os_thread *out, size_t capacity)
{
    (void)process;
    (void)out;
    (void)capacity;
    return 0;
}

#endif
