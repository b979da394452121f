/* own_files.h - for a plug-in whose library keeps its own files (docs/library/own_files.md).
 *
 * The adapter gives the library a folder, reports its syncs, and shows what it has after each
 * call.  The writes of sim/outbox.h are derived from that:
 *
 *     before_start():  s->folder = sim_files_start(&s->files, &s->out, details);
 *     each call:       sim_outbox_begin(&s->out);
 *                      raft_receive(s->raft, m);     calls sim_files_sync(), sim_outbox_send()
 *                      sim_files_show(&s->files, &(sim_durable){.term = ..., .entries = ...});
 *                      sim_outbox_end(&s->out, role, leader, commit);
 *
 * No call of persisted() follows for them: they are durable once their sync has returned.
 *
 * The engine declares SIM_CAN_OWN_FILES, and SIM_CAN_SYNCS if it reports every sync.  All of it
 * is inline, for C and C++. */
#ifndef SIM_OWN_FILES_H
#define SIM_OWN_FILES_H
#include "sim/outbox.h"

#include <errno.h>

typedef struct sim_files_place {
    uint64_t term, checksum;
} sim_files_place;

/* Zero-initialised, it reports nothing. */
typedef struct sim_files {
    sim_outbox *out;
    sim_start_details details;
    uint64_t term; /* as last shown, with the vote and the log */
    sim_id vote;
    sim_files_place *log; /* by index */
    uint32_t log_capacity;
} sim_files;

/* Returns the node's folder, or NULL in a run without the engine's own_files_mode. */
static inline const char *sim_files_start(sim_files *f, sim_outbox *out,
                                          const sim_start_details *details)
{
    f->out = out;
    f->details = *details;
    return details->folder;
}

static inline void sim_files_end(sim_files *f)
{
    free(f->log);
    memset(f, 0, sizeof *f);
}

/* Reports a sync of the open file or folder `fd`, in place of the real one, and returns as
 * fsync() does.  Later messages wait until the simulated disk has done it.  It fails only in an
 * engine with storage_errors(). */
[[nodiscard]] static inline int sim_files_sync(sim_files *f, int fd)
{
    if (!f->details.folder)
        return 0;
    if (f->out->errors.writes && sim_outbox_write_fails(f->out, "sync")) {
        f->details.sync_failed(f->details.handle, fd);
        errno = EIO;
        return -1;
    }
    const uint64_t ticket = f->details.sync(f->details.handle, NULL, fd, true);
    if (ticket) {
        sim_action *a = sim_outbox_add(f->out, SIM_DO_SYNC);
        a->ticket = ticket;
        a->after_writes = true;
    }
    return 0;
}

/* A sim_entry points to its bytes, so the library gets the uint64_t of sim_outbox_number() as
 * its command.  This is the way back, from what the library has in an entry of this term.  An
 * entry without bytes becomes a no-op.  Damaged bytes become a command that no client has
 * proposed, which Wavetank then reports. */
static inline sim_entry sim_files_entry(const sim_files *f, uint64_t term, const void *data,
                                        size_t bytes)
{
    static const char damaged[] = "(damaged)";
    const sim_engine_config *c = f->out->config;
    const sim_outbox_entries *all = (const sim_outbox_entries *)*c->shared;
    uint64_t number = UINT64_MAX;
    if (bytes == sizeof number)
        memcpy(&number, data, sizeof number);
    sim_entry e;
    memset(&e, 0, sizeof e);
    if (all && number < all->n) {
        e = all->at[number];
    } else {
        e.kind = bytes ? SIM_ENTRY_COMMAND : SIM_ENTRY_NOOP;
        e.data = bytes ? (const uint8_t *)damaged : NULL;
        e.bytes = bytes ? (uint32_t)sizeof damaged - 1 : 0;
        e.checksum = c->checksum(e.kind, e.data, e.bytes);
    }
    e.term = term;
    return e;
}

static inline void sim_files_show_log(sim_files *f, const sim_durable *has)
{
    sim_outbox *o = f->out;
    const uint64_t base = has->snapshot.last.index;
    uint64_t same = 0;
    while (same < has->n && base + same < o->view.last.index &&
           f->log[base + same + 1].term == has->entries[same].term &&
           f->log[base + same + 1].checksum == has->entries[same].checksum)
        same++;
    sim_entry_id last = has->snapshot.last;
    if (same) {
        last.index += same;
        last.term = has->entries[same - 1].term;
    }
    sim_outbox_truncate(o, last);
    if (same == has->n)
        return;
    sim_outbox_append(o, last.index + 1, has->entries + same, (uint32_t)(has->n - same));
    f->log = (sim_files_place *)sim_outbox_grow(f->log, &f->log_capacity,
                                                (uint32_t)(base + has->n + 1), sizeof *f->log);
    for (uint64_t i = same; i < has->n; i++) {
        f->log[base + i + 1].term = has->entries[i].term;
        f->log[base + i + 1].checksum = has->entries[i].checksum;
    }
}

/* Shows the library's term, vote, snapshot and log.  Call it at the end of start() and of every
 * other call.  In snapshot(), call sim_outbox_compact() before it.  The snapshot's bytes must
 * stay valid until the next call. */
static inline void sim_files_show(sim_files *f, const sim_durable *has)
{
    sim_outbox *o = f->out;
    const uint32_t earlier = o->todo.n, earlier_writes = o->todo.writes;
    assert(o->config && !o->placed && "show after sim_outbox_start(), before sim_outbox_end()");
    if (has->term != f->term || has->vote != f->vote)
        sim_outbox_save(o, f->term = has->term, f->vote = has->vote);
    const sim_snapshot *s = &has->snapshot;
    if (s->last.index != o->view.snapshot.index || s->last.term != o->view.snapshot.term)
        sim_outbox_install(o, s->last,
                           s->membership.voters ? &s->membership : &o->config->first, s->bytes,
                           (uint32_t)s->n);
    sim_files_show_log(f, has);
    /* The call's messages rely on these changes, so they go to the front. */
    const uint32_t added = o->todo.n - earlier;
    for (uint32_t i = 0; earlier && i < added; i++) {
        const sim_action write = o->actions[earlier + i];
        memmove(&o->actions[i + 1], &o->actions[i], earlier * sizeof write);
        o->actions[i] = write;
    }
    o->todo.writes = earlier_writes + added;
}

#endif
