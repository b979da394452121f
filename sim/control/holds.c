/* holds.c - messages that wait for a release: by link, by type, by content, or one by one.
 *
 * A hold does two things.  It sets a *rule* in the network for the messages that are sent
 * later, unless it names a single message.  And it sets a bit in each matching message that is
 * in flight.  Each of the four kinds has its own bit, and a message waits while it has any.
 *
 * In a sim_filter, 0 matches everything, so `type` is 1 + the number of a type.  A filter's
 * content, if it has one, is in sim_network.content while the command runs. */
#include "sim/client/client.h"
#include "sim/control/control.h"
#include "sim/node/node.h"

#include <assert.h>

static void allocate_held_types(sim *t)
{
    sim_network *net = &t->network;
    if (!net->held_types)
        net->held_types =
            sim_pool_alloc(t->pool, t->engine->type_count * sizeof *net->held_types);
}

/* Emits an event if the message starts or stops waiting.  False: nothing has changed. */
static bool set_hold_bits(sim *t, sim_in_flight *f, uint8_t bits, bool hold)
{
    const uint8_t before = f->held;
    f->held = (uint8_t)(hold ? before | bits : before & ~bits);
    if (!(before & SIM_HELD_BY_SCRIPT) && f->held & SIM_HELD_BY_SCRIPT) {
        sim_in_flight undelayed = *f;
        undelayed.until = 0; /* a delay has its own event */
        sim_emit_hold(t, &undelayed, t->command);
    } else if (before & SIM_HELD_BY_SCRIPT && !(f->held & SIM_HELD_BY_SCRIPT)) {
        sim_emit_release(t, f, t->command);
    }
    return f->held != before;
}

/* Holds or releases the filter's links in a matrix of receivers by sender.  False: nothing has
 * changed. */
static bool set_held_links(const sim *t, sim_set *matrix, const sim_filter *f, bool hold)
{
    const sim_set all = sim_first_nodes(t->nodes);
    bool changed = false;
    for (sim_id from = 0; (from = sim_next(f->from ? sim_one(f->from) : all, from));) {
        const sim_set to = f->to ? sim_one(f->to) : all & ~sim_one(from);
        const sim_set before = matrix[from];
        matrix[from] = hold ? before | to : before & ~to;
        changed |= matrix[from] != before;
    }
    return changed;
}

static sim_content_hold *find_or_add_content_hold(sim *t, uint32_t type)
{
    sim_network *net = &t->network;
    sim_content_hold **at = &net->content_holds;
    while (*at &&
           ((*at)->type != type || strcmp((*at)->content->text, net->content->text) != 0))
        at = &(*at)->next;
    if (!*at) {
        *at = sim_pool_alloc(t->pool, sizeof **at);
        **at = (sim_content_hold){
            .content = net->content, .self = net->content_self, .type = type};
    }
    return *at;
}

/* Sets what happens to messages that are sent later.  A release ends narrower holds too: that
 * of a link ends those of its types, and both end those by content.  False: nothing has
 * changed. */
static bool set_hold_rule(sim *t, const sim_filter *f, bool hold)
{
    sim_network *net = &t->network;
    bool changed = false;
    if (!f->type)
        changed = set_held_links(t, net->held, f, hold);
    const uint32_t types_n = net->held_types ? t->engine->type_count : 0;
    const bool releases_link = !f->type && !hold;
    for (uint32_t type = 0; type < types_n; type++) {
        const bool is_named = f->type && sim_message_selects(t->engine, f->type - 1, type);
        if (!is_named && !releases_link)
            continue;
        sim_set *links =
            net->content ? find_or_add_content_hold(t, type)->links : net->held_types[type];
        changed |= set_held_links(t, links, f, hold);
    }
    if (hold || net->content)
        return changed;
    for (sim_content_hold *h = net->content_holds; h; h = h->next)
        if (!f->type || sim_message_selects(t->engine, f->type - 1, h->type))
            changed |= set_held_links(t, h->links, f, /*hold=*/false);
    return changed;
}

static uint8_t bit_of_filter(const sim *t, const sim_filter *f)
{
    if (f->id)
        return SIM_HELD_ALONE;
    if (t->network.content)
        return SIM_HELD_CONTENT;
    return f->type ? SIM_HELD_TYPE : SIM_HELD_LINK;
}

/* The bits that a release clears in the messages that it matches. */
static uint8_t released_bits(const sim *t, const sim_filter *f, bool has_ended_rule)
{
    const uint8_t own = bit_of_filter(t, f);
    if (own == SIM_HELD_TYPE)
        return SIM_HELD_TYPE | SIM_HELD_CONTENT; /* its own hold and the narrower ones */
    if (t->network.content && has_ended_rule)
        return own; /* it undoes a hold of this very content */
    /* It names only links, or it picks messages by their number or their content.  These go on,
     * whichever kind of hold has stopped them. */
    return SIM_HELD_BY_SCRIPT;
}

static bool fail_unchanged_hold(const sim *t, const sim_filter *f, bool both, bool hold,
                                sim_error *error)
{
    if (!error)
        return false;
    sim_text what = sim_text_of("");
    if (f->from)
        sim_text_format(&what, "%s %s %s ", t->names[f->from], both ? "<->" : "->",
                        t->names[f->to]);
    if (f->type)
        sim_text_format(&what, "%s ",
                        t->network.content ? t->network.content->text
                                           : sim_message_word(t->engine, f->type - 1));
    if (f->id)
        sim_text_format(&what, "#%" PRIu64 " ", f->id);
    sim_fail(error, "%sis %s", what.at, hold ? "held already" : "not held");
    if (f->type || f->id)
        sim_hint(
            error,
            t->network.reactions
                ? "'release' takes the filter of its 'hold', 'ignore' or 'refuse'"
                : "'release' takes the filter of its 'hold'; 'show queue' lists what waits");
    sim_text_free(&what);
    return false;
}

/* Holds, or else releases.  both: also in the opposite direction.  It is an error if that
 * changes nothing. */
static bool change_hold(sim *t, const sim_filter *f, bool both, bool hold, sim_error *error)
{
    assert((!f->from && !f->to) ||
           (sim_is_node(t, f->from) && sim_is_node(t, f->to) && f->from != f->to));
    if (!sim_may_move(t, error))
        return false;
    const sim_filter back = {f->to, f->from, f->type, f->id};
    bool ends_reaction = false;
    if (!hold)
        ends_reaction = sim_reactions_end(t, f);
    if (!hold && both)
        ends_reaction |= sim_reactions_end(t, &back);
    if (f->id && !ends_reaction && !sim_find_message(t, f, error))
        return false;
    if (f->type || f->id)
        allocate_held_types(t);
    bool changed = false;
    if (!f->id) {
        changed = set_hold_rule(t, f, hold);
        if (both)
            changed |= set_hold_rule(t, &back, hold);
    }
    const sim_network *net = &t->network;
    const uint8_t bits = hold ? bit_of_filter(t, f) : released_bits(t, f, changed);
    for (uint32_t slot = sim_network_oldest(net); slot; slot = net->slots[slot].younger) {
        sim_in_flight *it = &net->slots[slot];
        if (!hold && bits == SIM_HELD_CONTENT && sim_network_content_hold(net, it->message))
            continue; /* it also has the content of another hold */
        if (sim_selects(t, f, it->id, it->message) ||
            (both && sim_selects(t, &back, it->id, it->message)))
            changed |= set_hold_bits(t, it, bits, hold);
    }
    return changed || ends_reaction || fail_unchanged_hold(t, f, both, hold, error);
}

bool sim_hold_messages(sim *t, const sim_filter *f, bool both, sim_error *error)
{
    const bool lets_others_pass = t->tcp && (f->type || f->id);
    if (lets_others_pass && !sim_can(t, SIM_NEEDS_UNORDERED, error))
        return false;
    return change_hold(t, f, both, /*hold=*/true, error);
}

bool sim_release_messages(sim *t, const sim_filter *f, bool both, sim_error *error)
{
    if (!change_hold(t, f, both, /*hold=*/false, error))
        return false;
    sim_messages_schedule(t);
    sim_named_loads_meet_release(t);
    return true;
}

bool sim_hold(sim *t, sim_id from, sim_id to, bool both, sim_error *error)
{
    return sim_hold_messages(t, &(sim_filter){.from = from, .to = to}, both, error);
}

bool sim_release(sim *t, sim_id from, sim_id to, bool both, sim_error *error)
{
    return sim_release_messages(t, &(sim_filter){.from = from, .to = to}, both, error);
}

bool sim_is_held(const sim *t, sim_id from, sim_id to)
{
    const sim_network *net = &t->network;
    bool held = sim_network_is_held(net, from, to);
    if (!net->held_types)
        return held;
    for (uint32_t type = 0; type < t->engine->type_count; type++)
        held |= sim_has(net->held_types[type][from], to);
    for (const sim_content_hold *h = net->content_holds; h; h = h->next)
        held |= sim_has(h->links[from], to);
    for (uint32_t slot = sim_network_oldest(net); slot; slot = net->slots[slot].younger) {
        const sim_in_flight *it = &net->slots[slot];
        held |=
            it->held & SIM_HELD_BY_SCRIPT && it->message->from == from && it->message->to == to;
    }
    return held;
}
