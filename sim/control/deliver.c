/* deliver.c - messages that a script moves by hand: one, or all until nothing moves. */
#include "sim/control/control.h"
#include "sim/node/node.h"

/* ---- finding messages -------------------------------------------------------------- */

static bool fits(const sim *t, uint32_t slot, const sim_filter *f)
{
    const sim_in_flight *fl = &t->network.slots[slot];
    return sim_selects(t, f, fl->id, fl->message);
}

static uint32_t younger(const sim *t, uint32_t slot)
{
    return t->network.slots[slot].younger;
}

/* The oldest that fits, from a slot on; 0: none. */
static uint32_t find(const sim *t, uint32_t slot, const sim_filter *f)
{
    while (slot && !fits(t, slot, f))
        slot = younger(t, slot);
    return slot;
}

static void put_link(const sim *t, sim_id from, sim_id to, sim_text *out)
{
    sim_text_format(out, " %s -> %s", from ? t->names[from] : "any", to ? t->names[to] : "any");
}

/* " #7 n1 -> n2 RequestVote", as far as the filter says. */
static void put_filter(const sim *t, const sim_filter *f, sim_text *out)
{
    if (f->id)
        sim_text_format(out, " #%" PRIu64, f->id);
    if (f->from || f->to)
        put_link(t, f->from, f->to, out);
    if (f->type)
        sim_text_format(out, " %s",
                        t->network.content ? t->network.content->text
                                           : sim_message_word(t->engine, f->type - 1));
}

static void put_message(const sim *t, const sim_in_flight *f, sim_text *out)
{
    sim_text_format(out, " #%" PRIu64, f->id);
    put_link(t, f->message->from, f->message->to, out);
    sim_text_format(out, " %s", t->engine->types[f->message->type].name);
}

enum { SHOWN_MAX = 6 }; /* messages in a hint */

/* What is in flight, first of all on the link that was meant. */
static void hint_in_flight(const sim *t, const sim_filter *f, sim_error *error)
{
    sim_filter wide = {.from = f->from, .to = f->to};
    if (!find(t, sim_network_oldest(&t->network), &wide))
        wide = (sim_filter){0};
    sim_text list = {0};
    uint32_t shown = 0, more = 0;
    uint32_t slot = sim_network_oldest(&t->network);
    for (; (slot = find(t, slot, &wide)); slot = younger(t, slot)) {
        if (shown == SHOWN_MAX) {
            more++;
            continue;
        }
        sim_text_put(&list, shown++ ? "," : "");
        put_message(t, &t->network.slots[slot], &list);
    }
    if (!shown && (f->from || f->to || f->type || f->id))
        sim_hint(error, "no message is in flight");
    else if (!shown)
        sim_hint(error, "timers and requests send some: timeout, heartbeat, propose");
    else if (more)
        sim_hint(error, "in flight:%s, and %" PRIu32 " more", list.at, more);
    else
        sim_hint(error, "in flight:%s", list.at);
    sim_text_free(&list);
}

static bool fail_none(const sim *t, const sim_filter *f, sim_error *error)
{
    if (!error)
        return false;
    sim_text what = {0};
    put_filter(t, f, &what);
    sim_fail(error, "no message%s is in flight", what.at ? what.at : "");
    hint_in_flight(t, f, error);
    sim_text_free(&what);
    return false;
}

uint32_t sim_find_message(const sim *t, const sim_filter *f, sim_error *error)
{
    uint32_t slot = find(t, sim_network_oldest(&t->network), f);
    if (!slot)
        fail_none(t, f, error);
    return slot;
}

/* Why a message that is there cannot be delivered. */
static bool fail_stuck(const sim *t, uint32_t slot, sim_error *error)
{
    if (!error)
        return false;
    const sim_in_flight *f = &t->network.slots[slot];
    const sim_message *m = f->message;
    const char *from = t->names[m->from], *to = t->names[m->to];
    sim_text text = {0};
    put_message(t, f, &text);
    sim_fail(error, "message%s cannot move", text.at);
    sim_text_clear(&text);
    if (f->held & SIM_HELD_LINK) {
        sim_hint(error, "it is held: release %s -> %s", from, to);
    } else if (f->held & SIM_HELD_ALONE) {
        sim_hint(error, "it is held: release #%" PRIu64, f->id);
    } else if (f->held & SIM_HELD_STALLED) {
        sim_hint(error, "its TCP connection is stalled, and no packet gets through: heal");
    } else if (f->held) {
        sim_hint(error, "it is held: release %s -> %s %s", from, to,
                 t->engine->types[m->type].name);
    } else if (f->until > t->now) {
        sim_text_put(&text, "it is delayed until ");
        sim_text_us(&text, f->until);
        sim_text_put(&text, ": advance ");
        sim_text_us(&text, f->until - t->now);
        sim_hint(error, "%s", text.at);
    } else {
        sim_hint(error, "%s is paused: resume %s", to, to);
    }
    sim_text_free(&text);
    return false;
}

/* ---- delivering -------------------------------------------------------------------- */

/* The oldest that fits and can move, from a slot on; 0: none. */
static uint32_t find_movable(const sim *t, uint32_t slot, const sim_filter *f)
{
    while ((slot = find(t, slot, f)) && !sim_can_move(t, &t->network.slots[slot]))
        slot = younger(t, slot);
    return slot;
}

SIM_COLD static bool fail_overtaking(const sim *t, uint32_t slot, sim_error *error)
{
    sim_text ahead = {0};
    put_message(t, sim_message_ahead(t, &t->network.slots[slot]), &ahead);
    sim_can(t, SIM_NEEDS_UNORDERED, error);
    sim_hint(error, "deliver or drop%s first", ahead.at);
    sim_text_free(&ahead);
    if (error)
        error->not_applicable = !t->tcp;
    return false;
}

bool sim_deliver(sim *t, const sim_filter *f, sim_error *error)
{
    if (t->tcp)
        sim_tcp_hurry(t);
    if (!sim_may_move(t, error))
        return false;
    const uint32_t oldest = sim_network_oldest(&t->network);
    uint32_t slot = find_movable(t, oldest, f);
    const uint32_t meant = slot ? slot : find(t, oldest, f);
    if (t->ordered_links && meant && sim_message_ahead(t, &t->network.slots[meant]))
        return fail_overtaking(t, meant, error);
    if (!slot)
        return meant ? fail_stuck(t, meant, error) : fail_none(t, f, error);
    sim_input_message(t, slot);
    return sim_finish(t, error);
}

bool sim_deliver_n(sim *t, uint64_t n, sim_error *error)
{
    for (uint64_t i = 0; i < n; i++) {
        if (sim_deliver(t, &(sim_filter){0}, error))
            continue;
        if (!sim_violation(t) && i)
            sim_fail(error, "only %" PRIu64 " of %" PRIu64 " message%s could be delivered", i,
                     n, sim_plural(n));
        return false;
    }
    return true;
}

/* ---- settling ---------------------------------------------------------------------- */

static bool takes_part(sim_set only, sim_id id)
{
    return !only || sim_has(only, id);
}

/* Writes that timed mode has left over become durable too, and the nodes learn of them. */
static void settle_disks(sim *t, sim_set only)
{
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(t->nodes), id));) {
        sim_node *n = sim_node_at(t, id);
        if (takes_part(only, id))
            sim_input_disk(t, n, !n->disk.held);
        sim_clients_run(t);
    }
}

/* The slot after the last one that was passed over.  Nothing that cannot move now can move
 * later in the same settle, so each is looked at once. */
static uint32_t next_to_settle(const sim *t, uint32_t passed, sim_set only, uint32_t *last)
{
    uint32_t slot = younger(t, passed);
    for (; slot; passed = slot, slot = younger(t, slot)) {
        const sim_in_flight *f = &t->network.slots[slot];
        if (takes_part(only, f->message->from) && takes_part(only, f->message->to) &&
            sim_can_move(t, f))
            break;
    }
    *last = passed;
    return slot;
}

/* With TCP, a crash removes messages that were passed over, and a lossy link stalls new ones.
 * So the search always starts at the oldest.  The cap on a connection's queue bounds its cost. */
SIM_COLD static uint32_t next_on_connections(sim *t, sim_set only)
{
    uint32_t passed;
    const uint32_t slot = next_to_settle(t, 0, only, &passed);
    return slot || !sim_tcp_recover(t) ? slot : next_to_settle(t, 0, only, &passed);
}

static bool settle(sim *t, sim_set only, sim_until_fn *until, void *self, sim_limit *limit,
                   sim_error *error)
{
    uint32_t passed = 0, slot; /* slot 0 is the list's head */
    if (t->tcp)
        sim_tcp_hurry(t);
    settle_disks(t, only);
    for (;;) {
        if (!sim_may_move(t, error) || sim_is_stopped(t, error))
            return false;
        if (until && until(self))
            return true;
        slot = SIM_LIKELY(!t->tcp) ? next_to_settle(t, passed, only, &passed)
                                   : next_on_connections(t, only);
        if (!slot)
            break;
        if (!sim_limit_count(t, limit, error))
            return false;
        sim_limit_tally(t, limit, t->network.slots[slot].message);
        sim_input_message(t, slot);
        sim_clients_run(t);
    }
    return until ? sim_fail(error, "nothing can move any more, and the condition does not hold")
                 : true;
}

bool sim_settle(sim *t, sim_set only, sim_until_fn *until, void *self, sim_error *error)
{
    if (!sim_may_move(t, error))
        return false;
    sim_limit limit = {.most = t->options.settle_limit, .verb = "settle"};
    bool settled = settle(t, only, until, self, &limit, error);
    sim_limit_end(t, &limit);
    return settled;
}
