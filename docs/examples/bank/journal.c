/* journal.c - see journal.h.  A server that cannot write or sync ends: what is on its disk is
 * unknown then, and it has to begin with what is there. */
#define _DEFAULT_SOURCE
#include "journal.h"

#include <assert.h>
#include <err.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PAYLOAD_BYTES_MAX = 1 << 16, SECTOR_BYTES = 512 };

typedef struct record {
    uint64_t index, term, checksum; /* of the record with checksum 0, and the bytes */
    uint32_t bytes;                 /* behind it */
    char what;                      /* 'H'ard state, 'T'runcate, 'A'ppend */
    uint8_t kind;                   /* of the entry */
    raft_id vote;
    uint8_t nothing; /* so that no byte of the file is left to chance */
} record;

static uint64_t hash(uint64_t h, const void *bytes, size_t n)
{
    for (const uint8_t *at = bytes; n--; at++)
        h = (h ^ *at) * 1099511628211U;
    return h;
}

static uint64_t checksum_of(record r, const void *bytes)
{
    r.checksum = 0;
    return hash(hash(14695981039346656037U, &r, sizeof r), bytes, r.bytes);
}

/* ---- writing ---------------------------------------------------------------------------- */

static void add(journal *j, record r, const void *bytes)
{
    assert(r.bytes <= PAYLOAD_BYTES_MAX);
    r.checksum = checksum_of(r, bytes);
    fwrite(&r, sizeof r, 1, j->file);
    if (r.bytes)
        fwrite(bytes, r.bytes, 1, j->file);
    j->dirty = true;
}

void journal_hard_state(journal *j, raft_term term, raft_id vote)
{
    add(j, (record){.what = 'H', .term = term, .vote = vote}, NULL);
}

void journal_truncate(journal *j, raft_index from)
{
    add(j, (record){.what = 'T', .index = from}, NULL);
}

void journal_append(journal *j, raft_index first, const raft_entry *entries, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++) {
        const raft_entry *e = &entries[i];
        add(j,
            (record){.what = 'A',
                     .index = first + i,
                     .term = e->term,
                     .kind = e->kind,
                     .bytes = e->bytes},
            e->data);
    }
}

void journal_sync(journal *j)
{
    if (fflush(j->file) != 0 || fsync(fileno(j->file)) != 0)
        err(1, "journal");
    j->dirty = false;
}

/* ---- what survived ---------------------------------------------------------------------- */

static uint8_t *read_whole(const char *path, size_t *n)
{
    struct stat file;
    FILE *f = fopen(path, "rb");
    if (!f || fstat(fileno(f), &file) != 0)
        err(1, "%s", path);
    uint8_t *bytes = malloc((size_t)file.st_size + 1);
    *n = fread(bytes, 1, (size_t)file.st_size, f);
    if (*n != (size_t)file.st_size) /* the rest must not be taken for a torn record */
        err(1, "%s", path);
    fclose(f);
    return bytes;
}

static void take(kept *k, const record *r, const uint8_t *bytes)
{
    if (r->what == 'H') {
        k->term = r->term;
        k->vote = r->vote;
        return;
    }
    k->n = r->index - 1;
    if (r->what == 'T')
        return;
    k->entries = realloc(k->entries, (k->n + 1) * sizeof *k->entries);
    k->entries[k->n++] =
        (raft_entry){.term = r->term, .kind = r->kind, .bytes = r->bytes, .data = bytes};
}

static bool is_plausible(const record *r)
{
    return !r->nothing && (r->what == 'A' ? r->bytes <= PAYLOAD_BYTES_MAX
                                          : (r->what == 'H' || r->what == 'T') && !r->bytes);
}

/* Whether these n bytes begin with an intact record. */
static bool read_record(const uint8_t *bytes, size_t n, record *r)
{
    if (n < sizeof *r)
        return false;
    memcpy(r, bytes, sizeof *r);
    return is_plausible(r) && r->bytes <= n - sizeof *r &&
           checksum_of(*r, bytes + sizeof *r) == r->checksum;
}

/* Returns the size of the intact records at the start. */
static size_t take_all(kept *k, const uint8_t *bytes, size_t n)
{
    size_t at = 0;
    record r;
    while (read_record(bytes + at, n - at, &r) &&
           (r.what == 'H' || (r.index >= 1 && r.index <= k->n + 1))) {
        take(k, &r, bytes + at + sizeof r);
        at += sizeof r + r.bytes;
    }
    return at;
}

/* After a power loss, a file can have its new size but zeros in place of the new data.  These
 * begin where the file ended before, or at a sector.  Returns where the data ends. */
static size_t written_end(const uint8_t *file, size_t from, size_t n)
{
    size_t end = n;
    while (end > from && !file[end - 1])
        end--;
    const size_t sector = (end + SECTOR_BYTES - 1) / SECTOR_BYTES * SECTOR_BYTES;
    return end == from ? from : sector < n ? sector : n;
}

/* Whether the file from `at` on is one record whose write a crash interrupted.  That record was
 * never synced, so it was never acknowledged.  A record that is complete but wrong may have been
 * acknowledged, even if it is the last. */
static bool is_torn(const uint8_t *file, size_t at, size_t n)
{
    record r, later;
    const size_t written = written_end(file, at, n) - at;
    if (written == 0 || n - at < sizeof r)
        return true;
    memcpy(&r, file + at, sizeof r);
    if (written < sizeof r) /* more zeros than that could have replaced several records */
        return !r.what && n - at <= sizeof r + r.bytes;
    if (!is_plausible(&r) || written >= sizeof r + r.bytes || n - at > sizeof r + r.bytes)
        return false;
    /* A damaged length also makes a record reach beyond the end of the file.  Then other
     * records follow it, or its checksum is right for a shorter length. */
    for (size_t next = at + sizeof r; next <= n; next++) {
        r.bytes = (uint32_t)(next - at - sizeof r);
        if (read_record(file + next, n - next, &later) ||
            checksum_of(r, file + at + sizeof r) == r.checksum)
            return false;
    }
    return true;
}

/* That the file exists has to survive, too. */
static void sync_folder_of(const char *path)
{
    char *copy = strdup(path);
    const int folder = open(dirname(copy), O_RDONLY);
    if (folder < 0 || fsync(folder) != 0)
        err(1, "the folder of %s", path);
    close(folder);
    free(copy);
}

kept journal_open(journal *j, const char *path)
{
    kept k = {0};
    size_t n;
    *j = (journal){.file = fopen(path, "ab")};
    if (!j->file)
        err(1, "%s", path);
    const uint8_t *bytes = read_whole(path, &n);
    const size_t whole = take_all(&k, bytes, n);
    if (whole < n) {
        if (!is_torn(bytes, whole, n))
            errx(1,
                 "%s: the record at byte %zu is damaged, and may have been acknowledged.\n"
                 "The file is unchanged. Starting without that record could lose transfers.",
                 path, whole);
        warnx("%s: removing a torn last record at byte %zu", path, whole);
        if (truncate(path, (off_t)whole) != 0)
            err(1, "%s", path);
    }
    sync_folder_of(path);
    return k;
}
