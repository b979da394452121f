/* import_gaps.c - finds the "gaps" of imported logs: the times without a known leader.
 *
 * The history of leaders divides such a time into "periods" (leader_history.h).  A period is
 * "proven" if the logs show that there was no leader, and otherwise the leader is only unknown.
 * A proven period is a gap by itself; gap_continues() decides which adjacent unproven ones are
 * joined. */
#include "tools/wavetank/import/import_gaps.h"

#include "sim/base/memory.h"
#include "traces/model/server_logs/origin.h"

bool import_gap_took_time(const import_summary *summary, const import_gap *gap)
{
    const trace_origin *origin = gap->first->from->origin;
    return import_gap_us(gap) || summary->result->whole_seconds || !origin || !origin->wall_us;
}

/* Some leaderships are known only from a line such as "lost leader s2".  This finds out whether
 * one of those lay within the gap.  A server forgets its leader when it restarts or changes its
 * role.  If it does so in the gap and later loses a leader, it has heard from it in between. */
static bool led_within(const trace *t, const trace_leadership *l, const import_gap *gap)
{
    const trace_event *loss = l->began; /* the line "lost leader" */
    const trace_event *from = gap->first->from;
    /* The server's campaign may precede the line, and must not count as a change of role. */
    const trace_event *place = trace_leadership_place(t, l);
    if (gap->first->proven || !trace_observes(loss, SIM_OBSERVED_HAD_LEADER) ||
        loss->section != from->section || gap->last->until < place)
        return false;
    for (const trace_event *e = place; e > t->events && e[-1].at_us >= from->at_us;) {
        e--;
        const bool is_own_line =
            e->node_id == loss->node_id && e->section == loss->section && !trace_witness(e);
        const bool forgets_leader = e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_RESTART;
        if (is_own_line && forgets_leader && e->at_us + TRACE_PROMPT_US < loss->at_us)
            return true;
    }
    return false;
}

/* Whether the period after p belongs to the same gap. next: the position of the first
 * leadership that is listed after p. */
static bool gap_continues(const import_summary *s, const trace_period *p, size_t next)
{
    const trace_leader_history *h = &s->history;
    if (p + 1 == h->periods + h->periods_n || p->until != p[1].from || p->proven ||
        p[1].proven || p->growth)
        return false;
    /* The last line that shows the previous leader in office ends the gap, as does a new
     * leader. */
    const trace_event *shown = next ? h->leaderships[next - 1].shown : NULL;
    if (shown && shown > p->from && shown <= p->until)
        return false;
    return next == h->leaderships_n ||
           trace_leadership_place(s->t, &h->leaderships[next]) > p->until;
}

import_gaps import_find_gaps(const import_summary *summary)
{
    const trace_leader_history *h = &summary->history;
    import_gaps gaps = {0};
    size_t capacity = 0, next = 0;
    for (size_t i = 0; i < h->periods_n; i++) {
        import_gap gap = {.first = &h->periods[i]};
        while (next < h->leaderships_n &&
               trace_leadership_place(summary->t, &h->leaderships[next]) <= gap.first->from)
            next++;
        while (gap_continues(summary, &h->periods[i], next))
            i++;
        gap.last = &h->periods[i];
        if (!gap.last->open && !import_gap_took_time(summary, &gap))
            continue;
        if (next < h->leaderships_n && led_within(summary->t, &h->leaderships[next], &gap))
            gap.led = &h->leaderships[next];
        SIM_APPEND(gaps.at, gaps.n, capacity, gap);
    }
    return gaps;
}
