/* distance_bands.c - says in a diagram with distant sites where messages take no time.
 *
 * `elect`, `settle` and `deliver` move a message at once, whatever its distance.  A band
 * stands wherever deliveries change from taking time to taking none, or back; a command gets at
 * most one. */
#include "traces/picture/distance_bands.h"

/* The message that this event delivers over a link whose distance always takes time.  NULL
 * for any other event, and for a forged message. */
static const message *distant_delivery(const excerpt *s, const trace_event *e)
{
    const message *x = e->kind == SIM_EVENT_DELIVER ? excerpt_message(s, e) : NULL;
    if (!x || x->forged)
        return NULL;
    const sim_distance *d = sim_distance_of(&s->t->sites, message_from(x), message_to(x));
    return d && d->latency.low ? x : NULL;
}

static void add_band(excerpt *s, moment_list *bands, uint64_t seq, const char *words)
{
    moment *band = moment_new_band(s, MOMENT_SETTING, &s->t->events[seq - 1]);
    moment_add_text(s, band, LOOK_SCRIPT, NULL, words);
    moments_add(bands, band);
}

/* The band for an instant message stands at the command that delivers it.  If the message has
 * left earlier, the band moves above its sender, so that it covers no arrow.  But it stays
 * below the band before it. */
static uint64_t place_of_instant_part(const excerpt *s, const moment_list *bands,
                                      const message *x, uint64_t command)
{
    const moment *sender = x->view == s->view ? x->from : NULL;
    const uint64_t earliest = bands->n ? bands->at[bands->n - 1]->seq : s->first;
    if (sender && sender->seq > earliest && sender->seq < command)
        return sender->seq - 1;
    return command;
}

void distance_bands_add(excerpt *s)
{
    if (!s->t->sites.distances_n || s->hides_time)
        return;
    moment_list bands = {0};
    bool in_instant_part = false;
    uint64_t command = s->first;   /* the seq of the latest one */
    bool command_has_band = false; /* each gets at most one */
    for (uint64_t seq = s->first; seq <= s->last; seq++) {
        const trace_event *e = &s->t->events[seq - 1];
        if (e->kind == SIM_EVENT_COMMAND) {
            command = seq;
            command_has_band = false;
        }
        const message *x = distant_delivery(s, e);
        if (!x || command_has_band)
            continue;
        const bool is_instant = e->at_us == x->send->at_us;
        if (is_instant == in_instant_part)
            continue; /* nothing changes */
        if (is_instant)
            add_band(s, &bands, place_of_instant_part(s, &bands, x, command),
                     "in this part, messages take no time, whatever their distance");
        else
            add_band(s, &bands, command,
                     "from here on, messages take the time of their distance");
        in_instant_part = is_instant;
        command_has_band = true;
    }
    excerpt_insert_bands(s, &bands);
}
