/* file_marks.c - see file_marks.h. */
#include "sim/engines/outside/file_marks.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

static const char mark_text[] = "\x7f Wavetank's mark on a private page";

void truncation_mark_set(truncation_mark *mark, int fd)
{
    if (!mark->page)
        mark->page = mmap(NULL, sizeof mark_text, PROT_READ | PROT_WRITE, MAP_PRIVATE, fd, 0);
    if (mark->page == MAP_FAILED)
        mark->page = NULL;
    else
        memcpy(mark->page, mark_text, sizeof mark_text);
}

void truncation_mark_remove(truncation_mark *mark)
{
    if (mark->page)
        munmap(mark->page, sizeof mark_text);
    mark->page = NULL;
}

/* Touching a page without data can raise SIGBUS.  The file's bytes show such a change anyway.
 */
bool truncation_mark_is_lost(const truncation_mark *mark, bool has_data)
{
    return mark->page && has_data && memcmp(mark->page, mark_text, sizeof mark_text) != 0;
}

static bool may_be_mapped_for_writing(ino_t inode)
{
    FILE *table = fopen("/proc/self/maps", "re");
    if (!table)
        return true;
    char column[32], *line = NULL;
    (void)snprintf(column, sizeof column, " %" PRIu64 " ", (uint64_t)inode);
    bool is_mapped = false;
    for (size_t capacity = 0; !is_mapped && getline(&line, &capacity, table) > 0;)
        is_mapped = strstr(line, "w-s ") && strstr(line, column);
    free(line);
    (void)fclose(table);
    return is_mapped;
}

void failed_sync_mark_set(int fd, const struct stat *info)
{
    const struct timespec times[] = {{.tv_sec = FAILED_SYNC_TIME_S},
                                     {.tv_sec = FAILED_SYNC_TIME_S}};
    if (!may_be_mapped_for_writing(info->st_ino))
        (void)futimens(fd, times);
}

bool failed_sync_mark_is_on(const struct stat *info)
{
    return info->st_mtime == FAILED_SYNC_TIME_S && info->st_atime == FAILED_SYNC_TIME_S;
}
