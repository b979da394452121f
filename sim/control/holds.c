/* holds.c - messages that wait for a release: by link, by type, by content, or one by one. */
#include "sim/control/control.h"
#include "sim/node/node.h"

#include <assert.h>

static void allocate_held_types(sim *t)
{
    sim_network *w = &t->network;
    if (!w->held_types)
        w->held_types = sim_pool_alloc(t->pool, t->engine->type_count * sizeof *w->held_types);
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

static sim_content_hold *hold_of_content(sim *t, uint32_t type)
{
    sim_network *w = &t->network;
    sim_content_hold **at = &w->content_holds;
    while (*at && ((*at)->type != type || strcmp((*at)->content->text, w->content->text) != 0))
        at = &(*at)->next;
    if (!*at) {
        *at = sim_pool_alloc(t->pool, sizeof **at);
        **at = (sim_content_hold){.content = w->content, .self = w->content_self, .type = type};
    }
    return *at;
}

/* Sets what happens to messages that are sent later.  A release ends narrower holds too. */
static bool set_hold_rule(sim *t, const sim_filter *f, bool hold)
{
    sim_network *w = &t->network;
    bool changed = !f->type && set_held_links(t, w->held, f, hold);
    for (uint32_t type = 0; w->held_types && type < t->engine->type_count; type++)
        if (f->type ? sim_message_selects(t->engine, f->type - 1, type) : !hold)
            changed |= set_held_links(
                t, w->content ? hold_of_content(t, type)->links : w->held_types[type], f, hold);
    for (sim_content_hold *h = w->content_holds; h && !hold && !w->content; h = h->next)
        if (!f->type || sim_message_selects(t->engine, f->type - 1, h->type))
            changed |= set_held_links(t, h->links, f, false);
    return changed;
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
        sim_hint(error,
                 "'release' takes the filter of its 'hold'; 'show queue' lists what waits");
    sim_text_free(&what);
    return false;
}

static bool change_hold(sim *t, const sim_filter *f, bool both, bool hold, sim_error *error)
{
    assert((!f->from && !f->to) ||
           (sim_is_node(t, f->from) && sim_is_node(t, f->to) && f->from != f->to));
    if (!sim_may_move(t, error) || (f->id && !sim_find_message(t, f, error)))
        return false;
    if (f->type || f->id)
        allocate_held_types(t);
    const sim_filter back = {f->to, f->from, f->type, f->id};
    bool changed = !f->id && set_hold_rule(t, f, hold);
    changed |= !f->id && both && set_hold_rule(t, &back, hold);
    const sim_network *w = &t->network;
    uint8_t bits = f->id        ? SIM_HELD_ALONE
                   : w->content ? SIM_HELD_CONTENT
                   : f->type    ? SIM_HELD_TYPE
                                : SIM_HELD_LINK;
    if (!hold && bits == SIM_HELD_TYPE)
        bits |= SIM_HELD_CONTENT;
    else if (!hold && !(w->content && changed))
        bits = SIM_HELD_BY_SCRIPT;
    for (uint32_t slot = sim_network_oldest(w); slot; slot = w->slots[slot].younger) {
        sim_in_flight *it = &w->slots[slot];
        if (!hold && bits == SIM_HELD_CONTENT && sim_network_content_hold(w, it->message))
            continue; /* it also has the content of another hold */
        if (sim_selects(t, f, it->id, it->message) ||
            (both && sim_selects(t, &back, it->id, it->message)))
            changed |= set_hold_bits(t, it, bits, hold);
    }
    return changed || fail_unchanged_hold(t, f, both, hold, error);
}

bool sim_hold_messages(sim *t, const sim_filter *f, bool both, sim_error *error)
{
    const bool lets_others_pass = t->tcp && (f->type || f->id);
    return (!lets_others_pass || sim_can(t, SIM_NEEDS_UNORDERED, error)) &&
           change_hold(t, f, both, true, error);
}

bool sim_release_messages(sim *t, const sim_filter *f, bool both, sim_error *error)
{
    if (!change_hold(t, f, both, false, error))
        return false;
    sim_messages_schedule(t);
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
    const sim_network *w = &t->network;
    bool held = sim_network_is_held(w, from, to);
    if (!w->held_types)
        return held;
    for (uint32_t type = 0; type < t->engine->type_count; type++)
        held |= sim_has(w->held_types[type][from], to);
    for (const sim_content_hold *h = w->content_holds; h; h = h->next)
        held |= sim_has(h->links[from], to);
    for (uint32_t slot = sim_network_oldest(w); slot; slot = w->slots[slot].younger) {
        const sim_in_flight *it = &w->slots[slot];
        held |=
            it->held & SIM_HELD_BY_SCRIPT && it->message->from == from && it->message->to == to;
    }
    return held;
}
