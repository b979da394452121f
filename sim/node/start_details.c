/* start_details.c - what an engine gets back at its start besides sim_durable: the extras that
 * it has written, and its modes. */
#include "sim/builds.h"
#include "sim/engine_modes.h"
#include "sim/node/node.h"

/* The first extra that is not empty creates the store.  Until then all of them are empty. */
static void put(sim *t, sim_node *n, sim_extra_owner owner, uint64_t index, sim_extra value)
{
    if (!n->extras && (!value.n || n->files)) /* a library's own files have all */
        return;
    if (!n->extras) {
        n->extras = sim_pool_alloc(t->pool, sizeof *n->extras);
        n->extras->pool = t->pool;
        n->extras->base = n->disk.base;
    }
    /* No event shows it, but two runs that differ in it are different runs. */
    t->digest = sim_hash_mix(t->digest, sim_extra_hash(value));
    sim_extras_complete(n->extras, n->disk.done);
    sim_extras_put(n->extras,
                   (sim_pending_extra){sim_disk_last_number(&n->disk), owner, index, value});
}

void sim_keep_extras(sim *t, sim_node *n, const sim_action *a)
{
    const sim_extra own = {a->bytes, a->n_bytes};
    if (a->kind == SIM_DO_HARD_STATE)
        put(t, n, SIM_EXTRA_VOTE, 0, own);
    else if (a->kind == SIM_DO_SNAPSHOT_INSTALL || a->kind == SIM_DO_COMPACT)
        put(t, n, SIM_EXTRA_SNAPSHOT, a->point.index, own);
    else if ((a->kind == SIM_DO_APPEND && !sim_is_unsaved(t, a)) ||
             a->kind == SIM_DO_SAVE_ENTRIES || a->kind == SIM_DO_REPLACE_EXTRAS)
        for (uint32_t i = 0; i < a->n && (a->extras || n->extras); i++)
            put(t, n, SIM_EXTRA_ENTRY, a->index + i, a->extras ? a->extras[i] : (sim_extra){0});
}

static void traveling_calls(const sim *t, sim_id node, void (*each)(void *, uint64_t),
                            void *self)
{
    if (!t->timed || t->tcp || !t->engine->message_call)
        return;
    const sim_network *w = &t->network;
    for (uint32_t slot = sim_network_oldest(w); slot; slot = w->slots[slot].younger) {
        const sim_in_flight *flight = &w->slots[slot];
        const sim_message *m = flight->message;
        const sim_call call = t->engine->message_call(m);
        const bool is_own = call.number && (call.is_reply ? m->to : m->from) == node;
        if (is_own && !flight->held && flight->due >= t->now)
            each(self, call.number);
    }
}

void sim_give_start_details(const sim *t, const sim_node *n, void *engine, const sim_disk *d,
                            sim_extras *extras, sim_folder *folder)
{
    const sim_engine *build = sim_build_of(t->engine, n->options);
    if (!build->before_start)
        return;
    sim_start_details details = {.modes = sim_modes_on(build, t->options.modes),
                                 .has_tcp = t->tcp != NULL,
                                 .events_n = &t->seq,
                                 .traveling_calls = traveling_calls,
                                 .cluster = t};
    if (extras)
        sim_extras_read(extras, d->base, d->log_n, &details);
    if (folder) {
        details.folder = t->engine->folders->open(folder);
        details.sync = t->engine->folders->sync;
        details.sync_failed = t->engine->folders->sync_failed;
        details.handle = folder;
    }
    t->engine->before_start(engine, &details);
}
