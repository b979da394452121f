/* way_store.c - implements ../store.h in the ways of tests/hosting/storage_ways.py. */
#include "tests/engines/own_files/store.h"

#include <assert.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum {
    SEGMENT_BYTES = 64000000,
    SLOT_BYTES = 32000000,
    FILLER_BYTES = 600,
    DATA_BYTES = 1 << 15
};

typedef struct entry {
    uint64_t term, has_command, command;
} entry;

/* The data of the log is its entries, its snapshot and the filler.  A vote has no data. */
typedef struct record {
    uint64_t checksum, number, bytes;
    uint64_t term, vote, base, entries_n, snapshot_bytes;
    entry data[DATA_BYTES / sizeof(entry)];
} record;
enum { HEAD_BYTES = offsetof(record, data) };

static uint64_t checksum_of(const record *r)
{
    uint64_t sum = 1;
    for (size_t i = sizeof r->checksum; i < r->bytes; i++)
        sum = sum * 1000003 + ((const uint8_t *)r)[i];
    return sum;
}

static bool read_record(int fd, off_t at, record *r)
{
    return pread(fd, r, HEAD_BYTES, at) == HEAD_BYTES && HEAD_BYTES <= r->bytes &&
           r->bytes <= sizeof *r && pread(fd, r, r->bytes, at) == (ssize_t)r->bytes &&
           r->checksum == checksum_of(r);
}

typedef struct saving {
    const char *name;
    int folder, fd;
    off_t end; /* of the newest whole record */
    FILE *file;
    char *memory;
    record record;
} saving;

static void scan(const store *s, const char *name, saving *out)
{
    record next;
    memset(out, 0, offsetof(saving, record) + HEAD_BYTES);
    out->name = name;
    out->folder = s->folder;
    const int fd = openat(s->folder, name, O_RDONLY | O_CREAT, 0600);
    for (off_t start = 0; start <= SLOT_BYTES; start += SLOT_BYTES) {
        for (off_t at = start; read_record(fd, at, &next); at += (off_t)next.bytes) {
            if (next.number > out->record.number) {
                memcpy(&out->record, &next, next.bytes);
                out->end = at + (off_t)next.bytes;
            }
        }
    }
    close(fd);
}

static bool open_file(saving *s, const char *name, int flags)
{
    s->fd = openat(s->folder, name, O_RDWR | O_CREAT | flags, 0600);
    s->file = fdopen(s->fd, "w");
    return s->file;
}

static bool map_file(saving *s)
{
    s->memory = mmap(NULL, SEGMENT_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, s->fd, 0);
    return s->memory != MAP_FAILED;
}

static bool is(const char *step, const char *name)
{
    return strcspn(step, " ?,") == strlen(name) && strncmp(step, name, strlen(name)) == 0;
}

/* clang-format off */
static bool do_step(saving *s, const char *step)
{
    const record *r = &s->record;
    if (is(step, "open")) return open_file(s, s->name, 0);
    if (is(step, "open_empty")) return open_file(s, s->name, O_TRUNC);
    if (is(step, "open_new")) return open_file(s, "new", O_TRUNC);
    if (is(step, "open_sync")) return open_file(s, s->name, O_SYNC);
    if (is(step, "open_empty_sync")) return open_file(s, s->name, O_TRUNC | O_SYNC);
    if (is(step, "allocate")) return ftruncate(s->fd, SEGMENT_BYTES) == 0;
    if (is(step, "cut")) return ftruncate(s->fd, s->end) == 0;
    if (is(step, "cut_to_one")) return ftruncate(s->fd, 1) == 0;
    if (is(step, "after_record")) return lseek(s->fd, s->end, SEEK_SET) >= 0;
    if (is(step, "after_file")) return lseek(s->fd, 0, SEEK_END) >= 0;
    if (is(step, "other_slot")) return lseek(s->fd, r->number % 2 ? SLOT_BYTES : 0, SEEK_SET) >= 0;
    if (is(step, "write")) return write(s->fd, r, r->bytes) > 0;
    if (is(step, "buffer")) return s->file && fwrite(r, r->bytes, 1, s->file) == 1;
    if (is(step, "flush")) return fflush(s->file) == 0;
    if (is(step, "map")) return map_file(s);
    if (is(step, "store")) return s->memory && memcpy(s->memory + s->end, r, r->bytes);
    if (is(step, "msync")) return msync(s->memory, SEGMENT_BYTES, MS_SYNC) == 0;
    if (is(step, "sync")) return fdatasync(s->fd) == 0;
    if (is(step, "rename")) return renameat(s->folder, "new", s->folder, s->name) == 0;
    assert(is(step, "sync_folder"));
    return fsync(s->folder) == 0;
}
/* clang-format on */

static bool save(saving *s, size_t data_bytes, const char *steps)
{
    assert(steps);
    s->record.number++;
    s->record.bytes = HEAD_BYTES + data_bytes;
    s->record.checksum = checksum_of(&s->record);
    bool is_done = true;
    while (is_done && *steps) {
        is_done = do_step(s, steps);
        steps += strcspn(steps, " ?,");
        if (*steps == '?') {
            steps += is_done ? strcspn(steps, " ") : 0;
            is_done = true;
        }
        steps += *steps != '\0';
    }
    if (s->memory)
        munmap(s->memory, SEGMENT_BYTES);
    return s->file && fclose(s->file) == 0 && is_done;
}

bool store_save(store *s, uint64_t term, int vote)
{
    saving next;
    scan(s, "vote", &next);
    next.record.term = term;
    next.record.vote = (uint64_t)vote;
    return save(&next, 0, getenv("WAY_OF_vote"));
}

static bool save_log(saving *s, const void *snapshot, uint64_t kept, const raft_entry *entries,
                     uint64_t n)
{
    record *r = &s->record;
    r->entries_n = kept + n;
    const size_t bytes = r->entries_n * sizeof(entry) + r->snapshot_bytes;
    assert(bytes + FILLER_BYTES <= sizeof r->data);
    memmove(r->data + r->entries_n, snapshot, r->snapshot_bytes);
    memset((char *)r->data + bytes, (uint8_t)r->number, FILLER_BYTES);
    for (uint64_t i = 0; i < n; i++) {
        r->data[kept + i] =
            (entry){.term = entries[i].term, .has_command = entries[i].data != NULL};
        if (entries[i].data)
            memcpy(&r->data[kept + i].command, entries[i].data, sizeof(uint64_t));
    }
    return save(s, bytes + FILLER_BYTES, getenv("WAY_OF_log"));
}

bool store_append(store *s, uint64_t index, const raft_entry *entries, uint32_t n)
{
    saving next;
    scan(s, "log", &next);
    const record *r = &next.record;
    return save_log(&next, r->data + r->entries_n, index - 1 - r->base, entries, n);
}

bool store_replace(store *s, const raft_snapshot *snapshot, const raft_entry *entries,
                   uint64_t n)
{
    saving next;
    scan(s, "log", &next);
    next.record.base = snapshot->index;
    next.record.term = snapshot->term;
    next.record.snapshot_bytes = snapshot->bytes;
    return save_log(&next, snapshot->data, 0, entries, n);
}

static bool make_sparse_file(const store *s, const char *name)
{
    const int fd = openat(s->folder, name, O_WRONLY | O_CREAT, 0600);
    return ftruncate(fd, SEGMENT_BYTES) == 0 && close(fd) == 0;
}

bool store_open(store *s, const char *folder, raft *r)
{
    *s = (store){.folder = open(folder, O_RDONLY | O_DIRECTORY)};
    saving vote, log;
    scan(s, "vote", &vote);
    scan(s, "log", &log);
    const record *l = &log.record;
    raft_entry entries[DATA_BYTES / sizeof(entry)];
    for (uint64_t i = 0; i < l->entries_n; i++)
        entries[i] = l->data[i].has_command
                         ? (raft_entry){l->data[i].term, &l->data[i].command, sizeof(uint64_t)}
                         : (raft_entry){.term = l->data[i].term};
    raft_start(r, vote.record.term, (int)vote.record.vote,
               &(raft_snapshot){l->base, l->term, l->data + l->entries_n, l->snapshot_bytes},
               entries, l->entries_n);
    return !getenv("SPARSE_FILES") || (make_sparse_file(s, "a") && make_sparse_file(s, "b"));
}

bool store_idle(store *s)
{
    (void)s;
    return true;
}

void store_close(store *s)
{
    close(s->folder);
}
