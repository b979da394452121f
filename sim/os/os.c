/* os.c - this folder has the only code for particular operating systems (see os.h). */
#include "sim/os/os.h"
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#if defined(__linux__) && !defined(OS_POSIX_ONLY)
#define USE_LINUX_CALLS
#include <link.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#endif
#ifdef __GLIBC__
#include <execinfo.h>
#include <gnu/lib-names.h>
#endif
#ifdef __APPLE__
#include <crt_externs.h>
#include <mach-o/dyld.h>
#endif

enum {
    PARENT_POLL_MS = 100,
    DESCRIPTORS_MAX = 1 << 16, /* a container's limit can be a billion */
};

/* ---- processes --------------------------------------------------------------------------- */

int64_t os_now_ms(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

unsigned os_cores(void)
{
#ifdef USE_LINUX_CALLS
    cpu_set_t allowed;
    if (sched_getaffinity(0, sizeof allowed, &allowed) == 0)
        return (unsigned)CPU_COUNT(&allowed);
#endif
    const long online = sysconf(_SC_NPROCESSORS_ONLN);
    return online > 0 ? (unsigned)online : 1;
}

const char *os_program_name(void)
{
#if defined(__linux__)
    return program_invocation_name;
#elif defined(__APPLE__)
    return (*_NSGetArgv())[0];
#else
    return getprogname();
#endif
}

const char *os_program_path(void)
{
    static char path[PATH_MAX];
#ifdef __APPLE__
    char started[PATH_MAX];
    uint32_t capacity = sizeof started;
    if (_NSGetExecutablePath(started, &capacity) == 0 && realpath(started, path))
        return path;
#elif defined(USE_LINUX_CALLS)
    const ssize_t len = readlink("/proc/self/exe", path, sizeof path - 1);
    if (len > 0) {
        path[len] = '\0';
        return path;
    }
#endif
    return realpath(os_program_name(), path) ? path : "";
}

#ifdef USE_LINUX_CALLS
static bool end_with_parent(pid_t parent)
{
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    return getppid() == parent;
}
#else
static void *watch_parent(void *parent)
{
    while (getppid() == *(const pid_t *)parent)
        poll(NULL, 0, PARENT_POLL_MS);
    kill(getpid(), SIGKILL);
    return NULL;
}

static bool end_with_parent(pid_t parent)
{
    static pid_t watched;
    watched = parent;
    if (getppid() != parent)
        return false;
    /* The watcher blocks all signals, so that handlers still run in the calling thread. */
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pthread_t watcher;
    if (pthread_create(&watcher, NULL, watch_parent, &watched) == 0)
        pthread_detach(watcher);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return true;
}
#endif

pid_t os_fork(void)
{
    const pid_t parent = getpid(), pid = fork();
    if (pid == 0 && !end_with_parent(parent))
        _exit(EXIT_FAILURE);
    return pid;
}

/* The guard belongs to the group itself, so that the group's number cannot be reused. */
static _Noreturn void guard_group(pid_t group, int life)
{
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    if (setpgid(0, group) != 0 && getpgrp() != group)
        _exit(EXIT_SUCCESS);
    dup2(life, STDIN_FILENO);
    os_close_from(STDIN_FILENO + 1);
    char none;
    while (read(STDIN_FILENO, &none, 1) < 0 && errno == EINTR)
        ;
    kill(-group, SIGKILL);
    _exit(EXIT_SUCCESS);
}

static bool start_guard(os_child *child)
{
    int life[2];
    if (!os_pipe(life))
        return false;
    const pid_t guard = fork();
    if (guard == 0)
        guard_group(child->pid, life[0]);
    close(life[0]);
    if (guard < 0) {
        close(life[1]);
        return false;
    }
    setpgid(guard, child->pid);
    child->guard = guard;
    child->life = life[1];
    return true;
}

pid_t os_child_start(os_child *child, bool own_group)
{
    const pid_t pid = os_fork();
    *child = (os_child){.pid = pid > 0 ? pid : 0};
    if (pid >= 0 && own_group)
        setpgid(pid, pid); /* in both processes, because either can run first */
    if (pid > 0 && own_group && !start_guard(child)) {
        const int reason = errno;
        os_child_end(child);
        errno = reason;
        return -1;
    }
    return pid;
}

bool os_child_has_ended(const os_child *child)
{
    siginfo_t info = {0};
    return waitid(P_PID, (id_t)child->pid, &info, WEXITED | WNOHANG | WNOWAIT) != 0 ||
           info.si_pid != 0;
}

void os_child_wait(const os_child *child)
{
    siginfo_t info;
    while (child->pid && waitid(P_PID, (id_t)child->pid, &info, WEXITED | WNOWAIT) != 0 &&
           errno == EINTR)
        ;
}

static int kill_and_wait(pid_t pid)
{
    int status = 0;
    kill(pid, SIGKILL);
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
        ;
    return status;
}

int os_child_end(os_child *child)
{
    if (child->guard) {
        kill(-child->pid, SIGKILL);
        kill_and_wait(child->guard);
        close(child->life);
    }
    const int status = child->pid ? kill_and_wait(child->pid) : 0;
    *child = (os_child){0};
    return status;
}

void *os_shared_memory(size_t bytes)
{
    void *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    return memory == MAP_FAILED ? NULL : memory;
}

static struct {
    bool is_wanted, has_failed;
} separation;

void os_separate_libraries(void)
{
    separation.is_wanted = true;
}

bool os_libraries_are_separate(void)
{
    return separation.is_wanted && !separation.has_failed;
}

#if defined(USE_LINUX_CALLS) && defined(__GLIBC__)
/* backtrace() uses libgcc's unwinder.  Some builds of that, such as conda-forge's, see only the
 * libraries of their own namespace, so it is given the tables of the others. */
static void register_unwind_tables(void *library)
{
    void *unwinder = dlopen(LIBGCC_S_SO, RTLD_NOW);
    void *address = unwinder ? dlsym(unwinder, "__register_frame") : NULL;
    struct link_map *map;
    if (!address || dlinfo(library, RTLD_DI_LINKMAP, (void *)&map) != 0)
        return;
    void (*register_frame)(void *);
    memcpy((void *)&register_frame, (const void *)&address, sizeof register_frame);
    while (map->l_prev)
        map = map->l_prev;
    for (; map; map = map->l_next) {
        struct dl_find_object found;
        if (!map->l_ld || _dl_find_object(map->l_ld, &found) != 0 ||
            found.dlfo_link_map != map || !found.dlfo_eh_frame)
            continue;
        /* The second word of .eh_frame_hdr is the distance from there to .eh_frame. */
        int32_t *distance = (int32_t *)found.dlfo_eh_frame + 1;
        register_frame((char *)distance + *distance);
    }
}

/* Each namespace has its own libc, which numbers the keys of pthread_key_create() from 0, but a
 * thread has only one table of their values.  So each libc first uses up the keys of the
 * others.
 */
static void *load_separately(const char *path)
{
    enum { KEYS_FOR_EACH = 64 };
    static int namespaces;
    void *libc = dlmopen(LM_ID_NEWLM, LIBC_SO, RTLD_NOW);
    void *address = libc ? dlsym(libc, "pthread_key_create") : NULL;
    Lmid_t id;
    if (!address || dlinfo(libc, RTLD_DI_LMID, &id) != 0)
        return NULL;
    __typeof__(pthread_key_create) *create_key;
    memcpy(&create_key, &address, sizeof create_key);
    namespaces++;
    for (int i = 0; i < namespaces * KEYS_FOR_EACH; i++)
        create_key(&(pthread_key_t){0}, NULL);
    void *library = dlmopen(id, path, RTLD_NOW | RTLD_LOCAL | RTLD_DEEPBIND);
    if (library)
        register_unwind_tables(library);
    return library;
}
#else
static void *load_separately(const char *path)
{
    (void)path;
    return NULL;
}
#endif

void *os_load_library(const char *path, bool own_symbols_first)
{
#ifdef RTLD_DEEPBIND
    const int precedence = RTLD_DEEPBIND;
#else
    const int precedence = 0;
#endif
    void *library = separation.is_wanted && own_symbols_first ? load_separately(path) : NULL;
    if (library)
        return library;
    separation.has_failed = separation.is_wanted;
    return dlopen(path, RTLD_NOW | RTLD_LOCAL | (own_symbols_first ? precedence : 0));
}

bool os_is_debugged(void)
{
    static const char key[] = "TracerPid:";
    FILE *status = fopen("/proc/self/status", "r");
    char line[128];
    bool is_traced = false;
    while (status && fgets(line, sizeof line, status))
        if (strncmp(line, key, strlen(key)) == 0)
            is_traced = strtol(line + strlen(key), NULL, 10) != 0;
    if (status)
        (void)fclose(status);
    return is_traced;
}

void os_allow_debugger(void)
{
#ifdef USE_LINUX_CALLS
    prctl(PR_SET_PTRACER, getppid());
#endif
}

#ifdef USE_LINUX_CALLS
static bool read_section(int file, const ElfW(Ehdr) * head, size_t i, ElfW(Shdr) * out)
{
    return i < head->e_shnum &&
           pread(file, out, sizeof *out, (off_t)(head->e_shoff + (i * sizeof *out))) ==
               sizeof *out;
}

bool os_may_have_debug_info(const char *path)
{
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return true;
    ElfW(Ehdr) head;
    ElfW(Shdr) names, section;
    const bool is_elf = read(file, &head, sizeof head) == sizeof head &&
                        memcmp(head.e_ident, ELFMAG, SELFMAG) == 0 &&
                        read_section(file, &head, head.e_shstrndx, &names);
    bool has = false;
    for (size_t i = 0; is_elf && !has && read_section(file, &head, i, &section); i++) {
        char name[sizeof ".gnu_debuglink"] = "";
        has = pread(file, name, sizeof name - 1, (off_t)(names.sh_offset + section.sh_name)) >
                  0 &&
              (strstr(name, "debug_info") || strcmp(name, ".gnu_debuglink") == 0);
    }
    close(file);
    return has;
}
#else
bool os_may_have_debug_info(const char *path)
{
    (void)path;
    return true;
}
#endif

int os_backtrace(void **frames, int capacity)
{
#ifdef __GLIBC__
    return backtrace(frames, capacity);
#else
    (void)frames;
    (void)capacity;
    return 0;
#endif
}

/* ---- descriptors ------------------------------------------------------------------------- */

int os_scratch_file(void)
{
#ifdef USE_LINUX_CALLS /* works on a full or read-only disk */
    const int in_memory = memfd_create("wavetank", MFD_CLOEXEC);
    if (in_memory >= 0)
        return in_memory;
#endif
    FILE *file = tmpfile();
    if (!file)
        return -1;
    const int fd = fcntl(fileno(file), F_DUPFD_CLOEXEC, 0);
    fclose(file);
    return fd;
}

bool os_pipe(int ends[2])
{
    if (pipe(ends) != 0)
        return false;
    fcntl(ends[0], F_SETFD, FD_CLOEXEC);
    fcntl(ends[1], F_SETFD, FD_CLOEXEC);
    return true;
}

void os_close_from(int first)
{
#if defined(USE_LINUX_CALLS) && defined(SYS_close_range)
    if (syscall(SYS_close_range, first, ~0U, 0) == 0)
        return;
#endif
    const long limit = sysconf(_SC_OPEN_MAX);
    const int end = limit > 0 && limit < DESCRIPTORS_MAX ? (int)limit : DESCRIPTORS_MAX;
    for (int fd = first; fd < end; fd++)
        close(fd);
}

/* ---- standard output and standard error -------------------------------------------------- */

static os_output_filter *output_filter;

#ifdef __linux__
static ssize_t write_filtered(void *fd, const char *bytes, size_t len)
{
#ifdef __GLIBC__
    const ssize_t failed = 0;
#else
    const ssize_t failed = -1;
#endif
    return len == 0 || output_filter(*(int *)fd, bytes, len) ? (ssize_t)len : failed;
}

static FILE *open_filtered(int *fd)
{
    return fopencookie(fd, "w", (cookie_io_functions_t){.write = write_filtered});
}
#else
static int write_filtered(void *fd, const char *bytes, int len)
{
    return output_filter(*(int *)fd, bytes, (size_t)len) ? len : -1;
}

static FILE *open_filtered(int *fd)
{
    return funopen(fd, NULL, write_filtered, NULL, NULL);
}
#endif

static void replace_stream(FILE **stream, int *fd, int buffering)
{
    FILE *filtered = open_filtered(fd);
    if (!filtered)
        return;
    setvbuf(filtered, NULL, buffering, BUFSIZ);
    *stream = filtered;
}

void os_filter_output(os_output_filter *filter)
{
    static int out = STDOUT_FILENO, err = STDERR_FILENO;
    output_filter = filter;
#ifdef OS_CONSTANT_STREAMS /* plug-ins keep the original stream, and may never flush it */
    setvbuf(stdout, NULL, _IONBF, 0);
#endif
    replace_stream(&stdout, &out, isatty(out) ? _IOLBF : _IOFBF);
    replace_stream(&stderr, &err, _IOLBF);
}

#ifdef OS_CONSTANT_STREAMS
#undef stdout
#undef stderr
FILE **os_stream(int fd)
{
    static FILE *streams[STDERR_FILENO + 1];
    if (!streams[fd])
        streams[fd] = fd == STDOUT_FILENO ? stdout : stderr;
    return &streams[fd];
}
#endif
