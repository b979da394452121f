/* distance_bands.c - see distance_bands.h. */
#include "traces/picture/distance_bands.h"

/* 0 if the link has no distance. */
static sim_us least_latency(const sim_sites *sites, sim_id from, sim_id to)
{
    for (const sim_distance *d = sites->distances; d < sites->distances + sites->distances_n;
         d++)
        if ((sim_has(d->from, from) && sim_has(d->to, to)) ||
            (d->is_two_way && sim_has(d->from, to) && sim_has(d->to, from)))
            return d->latency.low;
    return 0;
}

static void add_band(excerpt *s, moment_list *bands, uint64_t seq, const char *words)
{
    moment *band = moment_new_band(s, MOMENT_SETTING, &s->t->events[seq - 1]);
    moment_add_text(s, band, LOOK_SCRIPT, NULL, words);
    moments_add(bands, band);
}

void distance_bands_add(excerpt *s)
{
    if (!s->t->sites.distances_n || s->hides_time)
        return;
    moment_list bands = {0};
    bool is_instant = false;
    uint64_t command = s->first; /* the latest one that has no band yet, or 0 */
    for (uint64_t seq = s->first; seq <= s->last; seq++) {
        const trace_event *e = &s->t->events[seq - 1];
        command = e->kind == SIM_EVENT_COMMAND ? seq : command;
        const message *x = e->kind == SIM_EVENT_DELIVER ? excerpt_message(s, e) : NULL;
        if (!x || x->forged || !command || (e->at_us == x->send->at_us) == is_instant ||
            !least_latency(&s->t->sites, message_from(x), message_to(x)))
            continue;
        is_instant = !is_instant;
        const moment *sender = x->view == s->view && is_instant ? x->from : NULL;
        const uint64_t earliest = bands.n ? bands.at[bands.n - 1]->seq : s->first;
        const uint64_t place = sender && sender->seq > earliest && sender->seq < command
                                   ? sender->seq - 1 /* so that it covers no arrow */
                                   : command;
        add_band(s, &bands, place,
                 is_instant ? "in this part, messages take no time, whatever their distance"
                            : "from here on, messages take the time of their distance");
        command = 0;
    }
    excerpt_insert_bands(s, &bands);
}
