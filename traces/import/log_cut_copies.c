/* log_cut_copies.c - finds files that repeat other files with their lines cut short.
 *
 * A line that is the beginning of another file's line with the same stamp is a copy of it:
 *
 *     s2.log       10:00:01.250 heartbeat timeout reached: last-leader-addr=10.0.0.1:8300
 *     screen.txt   10:00:01.250 heartbeat timeout reached: last-leader-addr=10.0.
 *
 * As in log_copies.c, one line proves nothing, so whole files are judged.  A cut line can make
 * a fact where the whole one makes none, so a copy with exact stamps may have a few of its own.
 */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/import/log_copies.h"

#include <ctype.h>
#include <stdlib.h>

enum { OWN_LINES_LEAD_MAX = 16 }; /* after that many, a file is compared no further */

typedef struct stamped_line { /* of a fact, or the first of a run */
    int64_t us;
    const log_fact *fact;
    uint32_t file;
    /* Repeats and runs keep only some of their lines, so the original may lack this one. */
    bool is_sample;
} stamped_line;

typedef struct evidence { /* about one file */
    int64_t first_us, last_us;
    const struct evidence *original; /* of one of its lines */
    bool has_lines, has_shorter_line;
    size_t own_lines;
    size_t exact_lines; /* that an original has with the same fraction of a second */
} evidence;

static int by_stamp(const void *a, const void *b)
{
    const stamped_line *x = a, *y = b;
    return SIM_COMPARE(x->us, y->us);
}

/* Returns the number of lines, in the order of their stamps. */
static size_t list_lines(const log_import *import, stamped_line *lines)
{
    size_t n = 0;
    for (size_t i = 0; i < import->facts.n + import->runs_n; i++) {
        const bool is_run = i >= import->facts.n;
        const log_fact *fact =
            is_run ? &import->runs[i - import->facts.n].first : &import->facts.at[i];
        const bool is_listed = !is_run && i && log_is_same_line(fact - 1, fact);
        if (fact->stamp.form && !is_listed)
            lines[n++] = (stamped_line){fact->stamp.us, fact, import->parts[fact->part].file,
                                        is_run || fact->is_repeat};
    }
    qsort(lines, n, sizeof *lines, by_stamp);
    return n;
}

static const char *without_punctuation(const char *text)
{
    while (*text && !isalnum((uint8_t)*text))
        text++;
    return text;
}

/* What `whole` has beyond `line`, or NULL if it does not begin with that. Only letters and
 * digits count, because the JSON at the end of a line is quoted as key=value unless it is cut.
 */
static const char *rest_after(const log_import *import, const log_fact *line,
                              const log_fact *whole)
{
    const char *host = import->parts[line->part].host, *other = import->parts[whole->part].host;
    if (*host && *other && host != other)
        return NULL;
    const char *begun = without_punctuation(line->quote),
               *rest = without_punctuation(whole->quote);
    while (*begun && *begun == *rest) {
        begun = without_punctuation(begun + 1);
        rest = without_punctuation(rest + 1);
    }
    return *begun ? NULL : rest;
}

/* Compares a line with those from `first` to `end`, which have its stamp. */
static void compare_line(const log_import *import, const stamped_line *line,
                         const stamped_line *first, const stamped_line *end, evidence *files)
{
    evidence *own = &files[line->file];
    if (!own->has_lines)
        own->first_us = line->us;
    own->last_us = line->us;
    own->has_lines = true;
    if (own->own_lines > own->exact_lines + OWN_LINES_LEAD_MAX)
        return;
    for (const stamped_line *other = first; other < end; other++) {
        const char *rest =
            other->file == line->file ? NULL : rest_after(import, line->fact, other->fact);
        if (!rest)
            continue;
        /* Of two files with equal lines, only a cut one is the copy. */
        const bool is_shorter = *rest != '\0';
        if (!is_shorter && import->files[other->file].cut_line)
            continue;
        own->has_shorter_line |= is_shorter;
        own->exact_lines += !line->fact->stamp.whole_seconds;
        own->original = &files[other->file];
        return;
    }
    own->own_lines += !line->is_sample;
}

void log_mark_cut_copies(log_import *import)
{
    const uint32_t files_n = import->result.files_n;
    stamped_line *lines = sim_alloc((import->facts.n + import->runs_n + 1) * sizeof *lines);
    evidence *files = sim_alloc(files_n * sizeof *files);
    const stamped_line *const stop = lines + list_lines(import, lines);
    for (const stamped_line *first = lines, *end = lines; first < stop; first = end) {
        while (end < stop && end->us == first->us)
            end++;
        for (const stamped_line *line = first; line < end; line++)
            compare_line(import, line, first, end, files);
    }
    for (uint32_t i = 0; i < files_n; i++) {
        const evidence *e = &files[i];
        const bool is_cut = e->has_shorter_line || import->files[i].cut_line;
        import->files[i].is_copy =
            is_cut && e->original && 2 * e->own_lines <= e->exact_lines &&
            e->first_us >= e->original->first_us && e->last_us <= e->original->last_us;
    }
    free(files);
    free(lines);
}
