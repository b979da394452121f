/* snapshot.c - the application's state goes into snapshots and comes out of them (thesis 5).
 *
 * A snapshot's bytes: how long the application's state is, that state, then the sessions. */
#include "sim/checker/library.h"
#include "sim/exercised.h"
#include "sim/node/node.h"

#include <assert.h>

/* ---- the state as bytes -------------------------------------------------------------- */

enum { LENGTH_BYTES = 8 };

static sim_snapshot_data *pack(const sim *t, const sim_node *n)
{
    sim_text state = {0}, all = {0};
    t->app->snapshot(n->app, &state);
    for (int i = 0; i < LENGTH_BYTES; i++) /* little end first, on every machine */
        sim_text_char(&all, (char)(uint8_t)((uint64_t)state.len >> 8 * i));
    if (state.len)
        sim_text_add(&all, state.at, state.len);
    sim_session_table_pack(n->sessions, &all);
    sim_snapshot_data *snapshot_data = sim_snapshot_data_new(t->pool, all.at, all.len);
    sim_text_free(&state);
    sim_text_free(&all);
    return snapshot_data;
}

/* What a node replicates: its application and the sessions of the clients. */
typedef struct machine {
    sim_pool *memory;
    void *app;
    sim_session_table *sessions;
} machine;

static machine new_machine(const sim *t)
{
    sim_pool *memory = sim_pool_new(t->pool);
    return (machine){memory, t->app->create(memory), sim_session_table_new(t, memory)};
}

static bool restore(const sim *t, machine m, const sim_snapshot_data *snapshot_data)
{
    uint64_t state_n = 0;
    if (snapshot_data->n < LENGTH_BYTES)
        return false;
    for (int i = 0; i < LENGTH_BYTES; i++)
        state_n |= (uint64_t)snapshot_data->bytes[i] << 8 * i;
    const uint64_t left = snapshot_data->n - LENGTH_BYTES;
    const uint8_t *state = snapshot_data->bytes + LENGTH_BYTES;
    return state_n <= left && t->app->restore(m.app, state, state_n) &&
           sim_session_table_unpack(m.sessions, state + state_n, left - state_n);
}

static bool is_readable(const sim *t, const sim_snapshot_data *snapshot_data)
{
    const machine m = new_machine(t);
    const bool readable = restore(t, m, snapshot_data);
    sim_pool_free(m.memory);
    return readable;
}

static const char unreadable[] = "the application cannot read the snapshot";

/* The node goes on with what the image holds; what is wrong with that, or NULL. */
static const char *take_over(sim *t, sim_node *n, const sim_snapshot_data *snapshot_data)
{
    const machine m = new_machine(t);
    const bool readable = !snapshot_data || restore(t, m, snapshot_data);
    sim_pool_free(n->state);
    n->state = m.memory;
    n->app = m.app;
    n->sessions = m.sessions;
    return readable ? sim_app_wrong(t, n) : unreadable;
}

/* Thesis 5.1.2: when the log has grown by so much.  Scenario: snapshots/by_size_of_the_log. */
static void plan_snapshot(sim_node *n, uint64_t behind)
{
    const uint64_t every = n->options->snapshot_every;
    n->snapshot_at = every && every <= UINT64_MAX - behind ? behind + every : UINT64_MAX;
}

/* ---- taking snapshots ---------------------------------------------------------------- */

static void begin_event(sim_event *event, const sim_node *n, sim_snapshot_op op,
                        sim_entry_id last, uint64_t bytes, uint64_t cause)
{
    sim_event_begin(event, SIM_EVENT_SNAPSHOT, n->id, cause);
    event->as.snapshot.op = sim_snapshot_op_name(op);
    event->as.snapshot.op_id = op;
    event->as.snapshot.last = last;
    event->as.snapshot.bytes = bytes;
    event->as.snapshot.offset = 0;
    event->as.snapshot.hash = 0;
    event->as.snapshot.applied = 0;
    event->as.snapshot.wrong = NULL;
}

sim_snapshot_data *sim_snapshot_take(sim *t, sim_node *n)
{
    plan_snapshot(n, n->applied);
    n->taking_index = n->applied;
    return n->taking = pack(t, n);
}

void sim_snapshot_taken(sim_node *n, const sim_snapshot_data *snapshot_data)
{
    if (n->taking != snapshot_data)
        return;
    sim_snapshot_data_drop(n->taking); /* the engine had no use for it */
    n->taking = NULL;
}

static void write_snapshot(sim *t, sim_node *n, sim_snapshot_data *snapshot_data,
                           const sim_action *a, bool installs, uint64_t cause)
{
    snapshot_data->last = a->point;
    snapshot_data->membership = a->membership;
    if (sim_disk_must_close(&n->disk))
        sim_storage_submit_part(t, n, cause);
    sim_disk_put_snapshot(&n->disk, snapshot_data, installs, !installs || a->keeps_log);
}

void sim_snapshot_compact(sim *t, sim_node *n, const sim_action *a, uint64_t cause)
{
    const bool is_late = n->taking && n->taking_index != n->applied;
    if (!n->taking)
        n->taking = pack(t, n); /* the core compacts its log unasked */
    sim_snapshot_data_drop(n->snapshot_data);
    n->snapshot_data = n->taking;
    n->taking = NULL;
    t->exercised |= SIM_EXERCISED_COMPACTION;
    write_snapshot(t, n, sim_snapshot_data_hold(n->snapshot_data), a, false, cause);
    sim_event event;
    begin_event(&event, n, SIM_SNAPSHOT_OP_TAKEN, a->point, n->snapshot_data->n, cause);
    event.as.snapshot.applied = is_late ? n->taking_index : 0;
    event.state.changed = SIM_STATE_SNAPSHOT;
    event.state.snapshot = a->point;
    sim_emit(t, &event);
}

/* ---- snapshots that arrive ----------------------------------------------------------- */

void sim_snapshot_chunk(sim *t, sim_node *n, const sim_action *a, uint64_t cause)
{
    if (a->offset == 0)
        sim_text_clear(&n->arriving);
    /* One that comes out of its order is missing, and the application cannot read the whole. */
    if (a->n_bytes && a->offset == n->arriving.len)
        sim_text_add(&n->arriving, (const char *)a->bytes, a->n_bytes);
    sim_event event;
    begin_event(&event, n, SIM_SNAPSHOT_OP_CHUNK, a->point, a->n_bytes, cause);
    event.as.snapshot.offset = a->offset;
    sim_emit(t, &event);
}

/* From this step on the engine's log begins behind it.  The application follows when it is
 * durable; one that it cannot read must not take the place of one that it can. */
void sim_snapshot_install(sim *t, sim_node *n, const sim_action *a, uint64_t cause)
{
    sim_snapshot_data *snapshot_data =
        sim_snapshot_data_new(t->pool, n->arriving.at, n->arriving.len);
    sim_text_clear(&n->arriving);
    const bool readable = is_readable(t, snapshot_data);
    sim_event event;
    begin_event(&event, n, SIM_SNAPSHOT_OP_ARRIVED, a->point, snapshot_data->n, cause);
    if (!readable)
        event.as.snapshot.wrong = unreadable;
    if (a->point.index < n->applied && t->engine->can & SIM_CAN_APPLIED &&
        sim_check_library_is_within(t->check, n->id, a->point.index))
        event.as.snapshot.applied = a->point.index;
    event.state.changed = SIM_STATE_SNAPSHOT | SIM_STATE_COMMIT | SIM_STATE_LAST;
    event.state.snapshot = a->point;
    event.state.commit = n->view.commit;
    event.state.last = n->view.last;
    sim_emit(t, &event);
    n->installing = true;
    if (!a->keeps_log)
        sim_request_cut(t, n, a->point.index + 1);
    if (readable)
        write_snapshot(t, n, snapshot_data, a, true, cause);
    else
        sim_snapshot_data_drop(snapshot_data);
}

/* Another one may have arrived since: the application waits for the last. */
static bool newer_arrived(const sim_node *n)
{
    const sim_disk *d = &n->disk;
    for (uint64_t i = n->notifications.first; i < n->notifications.last; i++)
        if (n->notifications.at[i & (n->notifications.capacity - 1)].write.installs)
            return true;
    for (uint64_t i = d->done + 1; i <= d->submitted; i++)
        if (sim_disk_write(d, i)->installs)
            return true;
    return false;
}

sim_snapshot_data *sim_snapshot_installed(sim *t, sim_node *n, sim_event *event, uint64_t cause)
{
    if (newer_arrived(n))
        return NULL;
    n->snapshot_data = sim_snapshot_data_hold(n->disk.snapshot_data);
    const char *wrong = take_over(t, n, n->snapshot_data);
    n->applied = n->snapshot_data->last.index;
    n->installing = n->app_stuck = false;
    plan_snapshot(n, n->applied);
    begin_event(event, n, SIM_SNAPSHOT_OP_INSTALLED, n->snapshot_data->last,
                n->snapshot_data->n, cause);
    event->as.snapshot.hash = t->app->hash(n->app);
    event->as.snapshot.wrong = wrong;
    event->state.changed = SIM_STATE_APPLIED;
    event->state.applied = n->applied;
    return n->snapshot_data;
}

/* ---- booting ------------------------------------------------------------------------- */

void sim_app_boot(sim *t, sim_node *n, uint64_t cause)
{
    sim_snapshot_data *snapshot_data = n->disk.snapshot_data;
    const char *wrong = take_over(t, n, snapshot_data);
    n->snapshot_data = snapshot_data ? sim_snapshot_data_hold(snapshot_data) : NULL;
    n->applied = n->disk.base;
    n->installing = n->snapshot_waits = false;
    n->app_fails = n->app_stuck = false;
    sim_text_clear(&n->arriving);
    plan_snapshot(n, n->disk.base);
    if (!snapshot_data)
        return;
    sim_event event;
    begin_event(&event, n, SIM_SNAPSHOT_OP_RESTORED, snapshot_data->last, snapshot_data->n,
                cause);
    event.as.snapshot.hash = t->app->hash(n->app);
    event.as.snapshot.wrong = wrong;
    sim_emit(t, &event);
}
