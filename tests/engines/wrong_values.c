/* wrong_values.c - the starting point for C as a plug-in that gives one impossible value, or
 * crashes in one function: as $MISTAKE says.  tests/hosting/test_plugin_values.py has the
 * verdicts.
 */
#include "sim/outbox.h"

/* The template's table gets another name, and the one below replaces some of its functions. */
#define wavetank_engine correct_engine
#include "sim/engines/new/c/my_raft.c" /* NOLINT(bugprone-suspicious-include) */
#undef wavetank_engine

enum { NO_NODE = 200 };
static const sim_set no_member = UINT64_C(1) << 9;

static bool makes(const char *mistake)
{
    const char *made = getenv("MISTAKE");
    return made && strcmp(made, mistake) == 0;
}

#define SPOIL(mistake, place, value) ((place) = makes(mistake) ? (value) : (place))

static void crash_in(const char *function)
{
    if (makes(function))
        abort();
}

static void spoil_message(message *m)
{
    SPOIL("sender", m->head.from, NO_NODE);
    if (m->head.type == RAFT_SNAPSHOT)
        SPOIL("message bytes", m->bytes, 1U << 28);
    if (!m->n)
        return;
    SPOIL("sent kind", m->entries[0].kind, 99);
    SPOIL("one entry more", m->n, m->n + 1);
    SPOIL("message entries", m->n, 1U << 28);
    if (m->entries[0].bytes)
        SPOIL("prev -1", m->point.index, UINT64_MAX);
}

static void spoil_append(sim_action *a, sim_entry *first)
{
    SPOIL("kind", first->kind, 99);
    SPOIL("config entry", first->kind, SIM_ENTRY_CONFIG);
    if (first->bytes) {
        SPOIL("entry bytes", first->bytes, UINT32_MAX);
        SPOIL("entry data", first->data, NULL);
    }
    SPOIL("entries", a->entries, NULL);
    SPOIL("no entries", a->n, 0);
    SPOIL("index 0", a->index, 0);
}

static void spoil_action(sim_outbox *o, sim_action *a)
{
    if (a->kind == SIM_DO_SEND) {
        spoil_message((message *)a->message);
    } else if (a->kind == SIM_DO_APPEND) {
        spoil_append(a, o->entries + a->offset);
    } else if (a->kind == SIM_DO_ARM) {
        SPOIL("unread", a->vote, NO_NODE);
        SPOIL("unread", a->membership.voters, no_member);
        return;
    }
    SPOIL("vote", a->vote, NO_NODE);
    SPOIL("role", a->to, 9);
    SPOIL("former role", a->from, 9);
    SPOIL("redirect", a->leader, NO_NODE);
    SPOIL("refusal", a->text, NULL);
    SPOIL("snapshot members", a->membership.learners, no_member);
    if (a->kind == SIM_DO_SNAPSHOT_CHUNK)
        SPOIL("chunk", a->bytes, NULL);
}

static void append_again(sim_outbox *o)
{
    if (!o->todo.writes || o->view.role == SIM_LEADER)
        return;
    const sim_action last_write = o->actions[o->todo.writes - 1];
    *sim_outbox_add(o, last_write.kind) = last_write;
}

static const sim_actions *wrong_outbox(void *self)
{
    sim_outbox *o = &((server *)self)->out;
    crash_in("outbox");
    outbox(self);
    for (uint32_t i = 0; i < o->todo.n; i++)
        spoil_action(o, &o->actions[i]);
    if (makes("cut at 0"))
        sim_outbox_add(o, SIM_DO_TRUNCATE);
    if (makes("append again"))
        append_again(o);
    if (makes("failure"))
        sim_outbox_failed(o, NULL);
    return makes("no outbox") ? NULL : &o->todo;
}

static void wrong_inspect(const void *self, sim_view *v)
{
    crash_in("inspect");
    inspect(self, v);
    /* NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange) */
    SPOIL("view role", v->role, (sim_role)9);
    SPOIL("view vote", v->vote, NO_NODE);
    SPOIL("view leader", v->leader, (sim_id)-1);
    SPOIL("view members", v->outgoing, no_member);
    SPOIL("transfer", v->transferring_to, NO_NODE);
}

static sim_catch_up wrong_catch_up(const void *self)
{
    (void)self;
    return (sim_catch_up){.who = makes("catch-up") ? NO_NODE : 0};
}

static const sim_library_report *wrong_reports(void *self, uint32_t *n)
{
    crash_in("reports");
    if (makes("report name"))
        sim_outbox_sometimes(&((server *)self)->out, NULL);
    const sim_library_report *all = reports(self, n);
    SPOIL("report count", *n, UINT32_MAX);
    return all;
}

static sim_claim wrong_claim(const sim_message *m)
{
    sim_claim c = claim(m);
    SPOIL(c.kind == SIM_CLAIM_VOTE ? "claim" : "unread", c.who, NO_NODE);
    return c;
}

static bool wrong_membership_of(const sim_entry *e, sim_membership *out)
{
    (void)e;
    *out = (sim_membership){.voters = no_member};
    return true;
}

static uint64_t open_read;

/* The read waits for the next write, which is then accepted with the read's ticket. */
static void waiting_read(void *self, sim_us now, uint64_t ticket, bool lease)
{
    server *s = self;
    (void)now, (void)lease;
    sim_outbox_begin(&s->out);
    sim_outbox_ready(&s->out, ticket, s->raft->last + 1);
    end(s);
    open_read = ticket;
}

static void propose_for_read(void *self, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    propose(self, now, open_read ? open_read : ticket, entry);
}

static void wrong_free(void *self)
{
    destroy(self);
    crash_in("free");
}

sim_engine wavetank_engine;

__attribute__((constructor)) static void fill_table(void)
{
    wavetank_engine = correct_engine;
    wavetank_engine.outbox = wrong_outbox;
    wavetank_engine.inspect = wrong_inspect;
    wavetank_engine.catch_up = wrong_catch_up;
    wavetank_engine.reports = wrong_reports;
    wavetank_engine.message_claim = wrong_claim;
    wavetank_engine.membership_of = wrong_membership_of;
    wavetank_engine.free = wrong_free;
    if (makes("accepted read")) {
        wavetank_engine.read = waiting_read;
        wavetank_engine.propose = propose_for_read;
    }
}
