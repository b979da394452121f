/* breaches.c - the starting point for C as a plug-in whose library does what $BREACH names.
 * breaches.py is the same as a program.  tests/hosting/test_one_contract.py compares the two.
 */
#include "sim/engines/new/c/raft.h"
#include "sim/outbox.h"

static bool does(const char *breach)
{
    const char *named = getenv("BREACH");
    return named && strstr(named, breach);
}

static uint64_t propose_wrongly(raft *r, const sim_engine_config *config, sim_entry entry)
{
    if (does("copies") || does("changes")) {
        uint8_t *copy = config->take_lasting(config->arena, entry.bytes);
        entry.data = memcpy(copy, entry.data, entry.bytes);
        copy[entry.bytes - 1] ^= does("changes");
    }
    if (does("drops"))
        return r->last;
    const uint64_t index = raft_propose(r, &entry, sizeof entry);
    if (does("doubles"))
        raft_propose(r, &entry, sizeof entry);
    return index;
}

static void receive_wrongly(raft *r, raft_message m)
{
    if (does("overwrites") && m.type == RAFT_APPEND && m.term == r->term && m.index < r->last &&
        m.index > r->snapshot.index && m.n) {
        const uint64_t last = r->last;
        r->last = m.index;
        for (uint64_t i = m.index + 1; i <= last; i++)
            free((void *)r->log[i].data);
    }
    raft_receive(r, &m);
}

static void append_wrongly(sim_outbox *o, uint64_t index, const sim_entry *entries, uint32_t n)
{
    if (does("deletes") && index <= o->view.last.index)
        sim_outbox_truncate(o, (sim_entry_id){index - 1, 1});
    sim_outbox_append(o, index + does("skips an index"), entries, n);
}

static void end_wrongly(sim_outbox *o, sim_role role, sim_id leader, uint64_t commit);

#define raft_propose(r, entry, bytes) propose_wrongly(r, &s->config, *(entry))
#define raft_receive(r, ...)          receive_wrongly(r, *(__VA_ARGS__))
#define sim_outbox_append             append_wrongly
#define sim_outbox_end                end_wrongly
#define wavetank_engine               correct_engine
#include "sim/engines/new/c/my_raft.c" /* NOLINT(bugprone-suspicious-include) */
#undef wavetank_engine
#undef sim_outbox_end

static void spoil_message(message *m)
{
    if (m->head.type == RAFT_APPEND && m->n && m->entries->data)
        m->point.index -= does("wrong prev");
    if (m->head.type == RAFT_APPENDED && m->yes)
        m->index += does("acknowledges more");
}

static void end_wrongly(sim_outbox *o, sim_role role, sim_id leader, uint64_t commit)
{
    for (sim_action *a = o->actions; a && a < o->actions + o->todo.n; a++) {
        if (a->kind == SIM_DO_SEND)
            spoil_message((message *)a->message);
        if (a->kind == SIM_DO_ARM && does("negative timer"))
            a->max = UINT64_MAX / 2;
        if (a->kind == SIM_DO_COMPACT)
            a->point.index -= does("compacts less");
    }
    sim_outbox_end(o, role, leader, commit);
}

sim_engine wavetank_engine;

/* Like a program, it leaves the meaning of its messages to their names. */
__attribute__((constructor)) static void fill_table(void)
{
    wavetank_engine = correct_engine;
    wavetank_engine.message_claim = NULL;
}
