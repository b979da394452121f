/* storage.c - term and vote, the log and the snapshots of a server (see craft.h). */
#include "sim/engines/craft/craft.h"

/* ---- its own state ------------------------------------------- */

struct raft_buffer craft_pack(uint64_t state, const void *bytes, size_t n)
{
    char *data = memcpy(raft_malloc(sizeof state + n), &state, sizeof state);
    if (n)
        memcpy(data + sizeof state, bytes, n);
    return (struct raft_buffer){data, sizeof state + n};
}

sim_extra craft_unpack(const struct raft_buffer *data, uint64_t *state)
{
    memcpy(state, data->base, sizeof *state);
    return (sim_extra){(const uint8_t *)data->base + sizeof *state,
                       (uint32_t)(data->len - sizeof *state)};
}

struct raft_snapshot *craft_new_snapshot(server *s)
{
    struct raft_snapshot *out = raft_calloc(1, sizeof *out);
    out->index = s->kept.last.index + 1;
    out->term = s->kept.last.term + 1;
    craft_members_in(&s->kept.membership, s->config.names, &out->configuration);
    out->configuration_index = out->index;
    out->bufs = raft_malloc(sizeof *out->bufs);
    out->bufs[0] = craft_pack(s->kept_state, s->kept.bytes, s->kept.n);
    out->n_bufs = 1;
    return out;
}

static int io_init(struct raft_io *io, raft_id id, const char *address)
{
    (void)io, (void)id, (void)address;
    return 0;
}

static void io_close(struct raft_io *io, raft_io_close_cb done)
{
    done(io);
}

static int io_load(struct raft_io *io, raft_term *term, raft_id *vote,
                   struct raft_snapshot **snapshot, raft_index *start,
                   struct raft_entry *entries[], size_t *n)
{
    server *s = io->impl;
    const sim_durable *disk = s->disk;
    s->term = *term = disk->term + 1;
    *vote = disk->vote;
    *snapshot = NULL;
    *start = 1;
    if (disk->snapshot.last.index) {
        *snapshot = craft_new_snapshot(s);
        *start = (*snapshot)->index + 1;
    }
    const bool is_spare = !sim_has(s->config.first.voters | s->config.first.learners, s->config.id);
    const bool has_first = !*snapshot && (disk->n || !is_spare || !(s->modes & EMPTY_SPARES));
    *entries = craft_entries_in(s, disk->entries, disk->n, has_first);
    *n = disk->n + has_first;
    s->next = *start + *n;
    return 0;
}

static int io_bootstrap(struct raft_io *io, const struct raft_configuration *members)
{
    (void)io, (void)members;
    return RAFT_CANTBOOTSTRAP;
}

static int io_set_vote(struct raft_io *io, raft_id id)
{
    server *s = io->impl;
    sim_outbox_save(&s->out, s->term - 1, (sim_id)id);
    return 0;
}

static int io_set_term(struct raft_io *io, raft_term term)
{
    ((server *)io->impl)->term = term;
    return io_set_vote(io, 0);
}

/* ---- writes
 * ---------------------------------------------------------------------------------- */

static int role_in(const sim_membership *m, sim_id id)
{
    return sim_has(m->voters, id) ? RAFT_VOTER : sim_has(m->learners, id) ? RAFT_STANDBY : -1;
}

/* The change that somebody asked for may come to the log long after that. */
static void place_change(server *s, uint64_t index, const sim_entry *entries, unsigned n)
{
    change *c = &s->change;
    for (unsigned i = 0; c->ticket && !c->placed && !c->again && i < n; i++) {
        if (entries[i].kind != SIM_ENTRY_CONFIG ||
            role_in(&craft_config_of(&entries[i])->members, c->who) != c->role)
            continue;
        c->placed = true;
        sim_outbox_accept(&s->out, c->ticket, index + i, entries[i].term);
    }
}

static int io_append(struct raft_io *io, struct raft_io_append *request,
                     const struct raft_entry entries[], unsigned n, raft_io_append_cb done)
{
    server *s = io->impl;
    if (s->next == 1) /* an empty spare gets the first configuration, with further entries */
        s->next++, entries++, n--;
    const sim_entry *out = craft_entries_out(s, entries, n);
    sim_outbox_append(&s->out, s->next - 1, out, n);
    place_change(s, s->next - 1, out, n);
    if (s->raft.state == RAFT_LEADER && out->kind == SIM_ENTRY_CONFIG) {
        /* A commit later in this call already counts the new voters. */
        sim_outbox_members(&s->out, &craft_config_of(out)->members, s->next - 1);
        sim_outbox_end(&s->out, SIM_LEADER, s->config.id, less(s->raft.commit_index));
    }
    s->next += n;
    request->cb = done;
    s->appends =
        sim_outbox_grow(s->appends, &s->appends_capacity, s->appends_n + 1, sizeof(append));
    s->appends[s->appends_n++] = (append){request, s->out.writes + 1};
    return 0;
}

/* An append always follows, and says so on the disk. */
static int io_truncate(struct raft_io *io, raft_index index)
{
    server *s = io->impl;
    s->next = index;
    return 0;
}

/* ---- snapshots (thesis 5)
 * ------------------------------------------------------------------------
 *
 * The library takes a snapshot when it has applied something, and the cluster when somebody
 * asks. So the library does after all that it applies, and that waits to be saved until the
 * cluster wants one, or until there is more. */

bool craft_has_snapshot(const server *s)
{
    return s->put && s->putting == &s->raft.snapshot.pending;
}

void craft_snapshot_saved(server *s, int status)
{
    struct raft_io_snapshot_put *request = s->put;
    s->put = NULL;
    request->cb(request, status);
}

/* The library is about to apply more. */
void craft_give_up_snapshot(server *s)
{
    if (craft_has_snapshot(s))
        craft_snapshot_saved(s, RAFT_CANCELED);
}

/* The library passes no index.  It is the one after last_applied, which is ours plus 1. */
static int fsm_apply(struct raft_fsm *fsm, const struct raft_buffer *bytes, void **result)
{
    server *s = fsm->data;
    sim_entry entry;
    memcpy(&entry, bytes->base, sizeof entry);
    if (entry.kind != SIM_ENTRY_NOOP) /* after a restart, the substitute no-op is a barrier */
        s->state = s->state * 1000003 + entry.checksum;
    sim_outbox_applied(&s->out, s->raft.last_applied, &entry);
    sim_outbox_digest(&s->out, s->state);
    craft_give_up_snapshot(s);
    *result = NULL;
    return 0;
}

/* The cluster's bytes join it in craft_new_snapshot(). */
static int fsm_snapshot(struct raft_fsm *fsm, struct raft_buffer *bytes[], unsigned *n)
{
    *bytes = raft_malloc(sizeof **bytes);
    **bytes = craft_pack(((server *)fsm->data)->state, NULL, 0);
    *n = 1;
    return 0;
}

/* In the mode async_snapshots, the library calls these three in place of fsm_snapshot(). */
static int fsm_begin_snapshot(struct raft_fsm *fsm, struct raft_buffer *bytes[], unsigned *n)
{
    server *s = fsm->data;
    (void)bytes, (void)n;
    s->frozen_state = s->state;
    return 0;
}

static int fsm_finish_snapshot(struct raft_fsm *fsm, struct raft_buffer *bytes[], unsigned *n)
{
    *bytes = raft_malloc(sizeof **bytes);
    **bytes = craft_pack(((server *)fsm->data)->frozen_state, NULL, 0);
    *n = 1;
    return 0;
}

static int fsm_free_snapshot(struct raft_fsm *fsm, struct raft_buffer *bytes[], unsigned *n)
{
    (void)fsm, (void)n;
    raft_free((*bytes)->base);
    raft_free(*bytes);
    return 0;
}

static int io_async_work(struct raft_io *io, struct raft_io_async_work *request,
                         raft_io_async_work_cb done)
{
    request->cb = done;
    ((server *)io->impl)->work = request;
    return 0;
}

static int fsm_restore(struct raft_fsm *fsm, struct raft_buffer *bytes)
{
    server *s = fsm->data;
    const sim_extra rest = craft_unpack(bytes, &s->state);
    sim_outbox_restored(&s->out, s->kept.last.index, rest.bytes, rest.n);
    sim_outbox_digest(&s->out, s->state);
    raft_free(bytes->base);
    return 0;
}

static int io_snapshot_put(struct raft_io *io, unsigned trailing,
                           struct raft_io_snapshot_put *request,
                           const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb done)
{
    server *s = io->impl;
    (void)trailing;
    request->cb = done;
    s->put = request;
    s->putting = snapshot;
    const sim_extra rest = craft_unpack(snapshot->bufs, &s->put_state);
    if (craft_has_snapshot(s))
        return 0;
    sim_membership members;
    craft_members_out(&snapshot->configuration, &members);
    sim_outbox_install(&s->out, (sim_entry_id){snapshot->index - 1, snapshot->term - 1},
                       &members, rest.bytes, rest.n);
    sim_outbox_extra(&s->out, &s->put_state, sizeof s->put_state);
    s->next = snapshot->index + 1;
    return 0;
}

static int io_snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request,
                           raft_io_snapshot_get_cb done)
{
    server *s = io->impl;
    request->cb = done;
    s->gets = sim_outbox_grow(s->gets, &s->gets_capacity, s->gets_n + 1,
                              sizeof(struct raft_io_snapshot_get *));
    s->gets[s->gets_n++] = request;
    return 0;
}

void craft_storage(server *s)
{
    struct raft_io *io = &s->io;
    struct raft_fsm *fsm = &s->fsm;
    io->init = io_init;
    io->close = io_close;
    io->load = io_load;
    io->bootstrap = io->recover = io_bootstrap;
    io->set_term = io_set_term;
    io->set_vote = io_set_vote;
    io->append = io_append;
    io->truncate = io_truncate;
    io->snapshot_put = io_snapshot_put;
    io->snapshot_get = io_snapshot_get;
    fsm->apply = fsm_apply;
    fsm->snapshot = fsm_snapshot;
    fsm->restore = fsm_restore;
    if (s->modes & ASYNC_SNAPSHOTS) {
        io->version = 2;
        io->async_work = io_async_work;
        fsm->version = 3;
        fsm->snapshot = fsm_begin_snapshot;
        fsm->snapshot_async = fsm_finish_snapshot;
        fsm->snapshot_finalize = fsm_free_snapshot;
    }
}
