/* folder_place.c - see folder_place.h. */
#include "sim/engines/outside/folder_place.h"
#include "sim/os/os.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static const char run_pattern[] = "/XXXXXX";

static struct {
    char path[PATH_MAX]; /* "": there is none yet */
    pid_t owner, cleaner;
    bool *was_full; /* shared with all jobs; NULL if it is not watched */
} place;

/* ---- removing ---------------------------------------------------------------------------- */

static void empty_folder(int parent, const char *name)
{
    const int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    DIR *folder = fd < 0 ? NULL : fdopendir(fd);
    if (!folder) {
        if (fd >= 0)
            close(fd);
        return;
    }
    for (const struct dirent *e; (e = readdir(folder));)
        if (strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0)
            folder_place_remove(fd, e->d_name);
    closedir(folder);
}

bool folder_place_remove(int parent, const char *name)
{
    struct stat info;
    if (unlinkat(parent, name, 0) == 0 || errno == ENOENT)
        return true;
    if (fstatat(parent, name, &info, AT_SYMLINK_NOFOLLOW) != 0 || !S_ISDIR(info.st_mode))
        return false;
    if ((info.st_mode & S_IRWXU) != S_IRWXU && fchmodat(parent, name, S_IRWXU, 0) != 0)
        return unlinkat(parent, name, AT_REMOVEDIR) == 0; /* it may be empty */
    empty_folder(parent, name);
    return unlinkat(parent, name, AT_REMOVEDIR) == 0;
}

/* The cleaner process waits until the pipe `life` closes, and then removes the folders.  It
 * keeps the standard error open, so a caller that reads Wavetank's messages to their end also
 * waits for the removal.  It retries, because a dying engine may still create a file. */
static _Noreturn void clean_up_after(int life)
{
    enum { ATTEMPTS = 100, PAUSE_MS = 20 };
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    dup2(life, STDIN_FILENO);
    close(STDOUT_FILENO);
    os_close_from(STDERR_FILENO + 1);
    char none;
    while (read(STDIN_FILENO, &none, 1) < 0 && errno == EINTR)
        ;
    for (int i = 0; i < ATTEMPTS && !folder_place_remove(AT_FDCWD, place.path); i++)
        poll(NULL, 0, PAUSE_MS);
    _exit(EXIT_SUCCESS);
}

static void clean_up_at_exit(void)
{
    if (getpid() != place.owner || !folder_place_remove(AT_FDCWD, place.path))
        return;
    kill(place.cleaner, SIGKILL);
    waitpid(place.cleaner, NULL, 0);
}

/* The pipe's other end stays open in this process and in its jobs, until they end. */
static bool start_cleaner(void)
{
    int life[2];
    if (!os_pipe(life))
        return false;
    place.cleaner = fork();
    if (place.cleaner == 0) {
        close(life[1]);
        clean_up_after(life[0]);
    }
    const int reason = errno;
    close(life[0]);
    if (place.cleaner < 0)
        close(life[1]);
    else /* not in the child, which may get no turn before this process's group is killed */
        setpgid(place.cleaner, place.cleaner);
    errno = reason;
    return place.cleaner > 0;
}

/* ---- making ------------------------------------------------------------------------------ */

/* In memory, a library's real syncs take no time. */
static const char *temporary_folder(void)
{
    const char *given = getenv("TMPDIR");
    if (given && *given)
        return given;
    return access("/dev/shm", W_OK | X_OK) == 0 ? "/dev/shm" : "/tmp";
}

/* A library may print a path with its links resolved, so the place has none. */
bool folder_place_prepare(void)
{
    static const char pattern[] = "/wavetank-XXXXXX";
    char path[PATH_MAX + sizeof pattern];
    if (*place.path)
        return true;
    if (!realpath(temporary_folder(), path))
        return false;
    memcpy(path + strlen(path), pattern, sizeof pattern);
    if (!mkdtemp(path))
        return false;
    memcpy(place.path, path, strlen(path) + 1); /* it exists, so it is not too long */
    if (!start_cleaner()) {
        const int reason = errno;
        rmdir(path);
        *place.path = '\0';
        errno = reason;
        return false;
    }
    place.owner = getpid();
    (void)atexit(clean_up_at_exit);
    return true;
}

int folder_place_make_run(sim_text *path)
{
    if (!folder_place_prepare())
        return -1;
    sim_text_format(path, "%s%s", place.path, run_pattern);
    return mkdtemp(path->at) ? open(path->at, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
}

/* ---- a full file system ------------------------------------------------------------------ */

void folder_place_watch(void)
{
    place.was_full = os_shared_memory(sizeof(bool));
}

void folder_place_note_full(void)
{
    if (place.was_full)
        *place.was_full = true;
}

bool folder_place_was_full(void)
{
    return place.was_full && *place.was_full;
}

/* ---- hiding ------------------------------------------------------------------------------ */

size_t folder_place_hide(char *text, size_t len)
{
    const size_t place_len = strlen(place.path), run_len = strlen(run_pattern);
    size_t kept = 0;
    for (size_t at = 0; at < len;) {
        if (!place_len || text[at] != '/' || len - at < place_len ||
            memcmp(text + at, place.path, place_len) != 0) {
            text[kept++] = text[at++];
            continue;
        }
        at += place_len;
        if (at < len && text[at] == '/')
            at += len - at < run_len ? len - at : run_len;
        at += at < len && text[at] == '/';
    }
    if (kept < len)
        text[kept] = '\0';
    return kept;
}
