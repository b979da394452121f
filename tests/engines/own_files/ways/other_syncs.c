/* other_syncs.c - the part of an adapter that reports writes with O_SYNC, and msync().
 *
 * Link it with -Wl,--wrap=write,--wrap=msync.  Both call fsync(), which ../adapter.c wraps. */
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

ssize_t __real_write(int fd, const void *bytes, size_t n);
ssize_t __wrap_write(int fd, const void *bytes, size_t n);
int __wrap_msync(void *address, size_t n, int flags);

ssize_t __wrap_write(int fd, const void *bytes, size_t n)
{
    const ssize_t written = __real_write(fd, bytes, n);
    if (written <= 0 || !(fcntl(fd, F_GETFL) & O_DSYNC) || fsync(fd) == 0)
        return written;
    lseek(fd, -written, SEEK_CUR); /* a failed write does not move the offset */
    return -1;
}

static int open_mapped_file(uintptr_t address)
{
    FILE *table = fopen("/proc/self/maps", "r");
    if (!table)
        abort();
    int fd = -1;
    for (char line[2 * PATH_MAX], *rest; fd < 0 && fgets(line, sizeof line, table);) {
        line[strcspn(line, "\n")] = '\0';
        const char *path = strchr(line, '/');
        if (path && strtoull(line, &rest, 16) <= address &&
            address < strtoull(rest + 1, NULL, 16))
            fd = open(path, O_RDONLY);
    }
    (void)fclose(table);
    return fd;
}

int __wrap_msync(void *address, size_t n, int flags)
{
    const int fd = n && flags & MS_SYNC ? open_mapped_file((uintptr_t)address) : -1;
    if (fd < 0)
        return 0;
    const int result = fsync(fd);
    close(fd);
    return result;
}
