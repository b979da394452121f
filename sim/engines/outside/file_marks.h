/* file_marks.h - two things that a file's bytes do not show: that it was emptied and written
 * again, and that its sync has failed.
 *
 * Wavetank sees none of a library's calls, so it leaves marks that the kernel removes.  Where a
 * mark cannot be set, the file seems to be only overwritten, or its sync to have succeeded. */
#ifndef SIM_ENGINES_OUTSIDE_FILE_MARKS_H
#define SIM_ENGINES_OUTSIDE_FILE_MARKS_H
#include <stdbool.h>
#include <sys/stat.h>

/* A private mapping of the file's first page, with a mark in it.  A write to the file leaves
 * such a page alone, but Linux discards it when the file is truncated to nothing.  Zero means
 * that there is none. */
typedef struct truncation_mark {
    void *page;
} truncation_mark;

/* The file must have data in its first page. */
void truncation_mark_set(truncation_mark *mark, int fd);
void truncation_mark_remove(truncation_mark *mark);
/* Whether the file was emptied since the mark was set.  `has_data`: in its first page, now. */
bool truncation_mark_is_lost(const truncation_mark *mark, bool has_data);

/* After a failed sync, both times of the file are set to this second.  Any write renews one of
 * them, even a write of the same bytes, and so does a new mapping.  A store into an existing
 * mapping need not, so a file with one gets no mark.  A program's binding sets the mark itself
 * (docs/reference/engine_protocol.md). */
enum { FAILED_SYNC_TIME_S = 1000000000 };

/* For a library in this process. */
void failed_sync_mark_set(int fd, const struct stat *info);
bool failed_sync_mark_is_on(const struct stat *info);

#endif
