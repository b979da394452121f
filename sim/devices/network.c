/* network.c - slots, and the list of those in use. */
#include "sim/devices/network.h"

void sim_network_init(sim_network *w, sim_pool *pool)
{
    *w = (sim_network){.pool = pool};
    w->slots = sim_pool_grow(pool, w->slots, &w->capacity, 16, sizeof *w->slots);
    w->slots[0] = (sim_in_flight){0};
    w->slots_n = 1;
}

uint32_t sim_network_new_slot(sim_network *w)
{
    assert(w->slots_n < UINT32_MAX);
    if (w->slots_n == w->capacity)
        w->slots =
            sim_pool_grow(w->pool, w->slots, &w->capacity, w->slots_n + 1, sizeof *w->slots);
    return (uint32_t)w->slots_n++;
}

void sim_network_move_before(sim_network *w, uint32_t slot, uint32_t before)
{
    assert(slot && slot != before);
    sim_network_unlink(w, slot);
    sim_network_link(w, slot, before);
}

const sim_content_hold *sim_network_content_hold(const sim_network *w, const sim_message *m)
{
    const sim_content_hold *h = w->content_holds;
    while (h && !(h->type == m->type && sim_has(h->links[m->from], m->to) &&
                  h->content->matches(h->self, h->content, m)))
        h = h->next;
    return h;
}
