/* import_summary.c - leaderships, their endings and the gaps between them. */
#include "tools/import/import_summary.h"

#include "sim/base/memory.h"
#include "tools/cmd.h"
#include "traces/origin.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

static bool misses_leader(const trace_event *e)
{
    return trace_observes(e, SIM_OBSERVED_NO_LEADER) ||
           (e->kind == SIM_EVENT_ROLE &&
            (e->as->role.to == SIM_CANDIDATE || e->as->role.to == SIM_PRE_CANDIDATE));
}

/* Before the first leadership, the leader is unknown. A gap begins when a server misses it. */
static void find_gaps(import_summary *s)
{
    const trace_event *const end = s->t->events + s->t->events_n;
    const trace_event *led_until = NULL, *from = NULL;
    size_t next = 0, capacity = 0;
    assert(s->t->events);
    for (const trace_event *e = s->t->events; e < end; e++) {
        const bool begins = next < s->leaderships_n && s->leaderships[next].began <= e;
        const bool is_last = e + 1 == end || e[1].kind == SIM_EVENT_SECTION;
        if (!from && !begins && (led_until ? e >= led_until : misses_leader(e)))
            from = e;
        if (begins && !led_until && import_led_already(&s->leaderships[next]))
            from = NULL;
        if (from && (begins || is_last)) {
            s->gaps = sim_grow(s->gaps, &capacity, s->gaps_n + 1, sizeof *s->gaps);
            s->gaps[s->gaps_n++] =
                (import_gap){from, e, next, !begins,
                             !led_until || import_ended_unseen(&s->leaderships[next - 1])};
            s->leaderless_us += e->at_us - from->at_us;
            from = NULL;
        }
        for (; next < s->leaderships_n && s->leaderships[next].began <= e; next++) {
            const trace_leadership *l = &s->leaderships[next];
            const trace_event *until =
                l->ended && l->reason != TRACE_CLUSTER_ENDED ? l->ended : end;
            led_until = !led_until || until > led_until ? until : led_until;
        }
        led_until = is_last ? NULL : led_until;
    }
}

import_summary import_summarize(const log_result *result, const trace *t, const char *path)
{
    import_summary s = {.result = result, .t = t, .path = path};
    s.leaderships = trace_leaderships(t, &s.leaderships_n);
    find_gaps(&s);
    if (!trace_ends_stuck(t, &s.why))
        s.why.lines_n = 0;
    return s;
}

void import_summary_free(import_summary *summary)
{
    free(summary->leaderships);
    free(summary->gaps);
}

const char *import_logged_reason(const trace *t, const trace_leadership *leadership)
{
    const trace_event *e = leadership->ended;
    if (leadership->handover)
        return "handed over its leadership";
    if (leadership->reason != TRACE_STEPPED_DOWN && leadership->reason != TRACE_SAW_NEWER_TERM)
        return "";
    if (e->kind == SIM_EVENT_TERM && e->seq < t->events_n && e[1].node_id == e->node_id)
        e++;
    return e->kind == SIM_EVENT_ROLE ? trace_or_empty(e->as->role.why) : "";
}

void import_put_ending(const trace *t, const trace_leadership *leadership, sim_text *out)
{
    const trace_event *e = leadership->ended;
    const trace_event *cause = e->cause ? &t->events[e->cause - 1] : e;
    const char *leader = t->names[leadership->leader],
               *why = import_logged_reason(t, leadership);
    if (leadership->handover) {
        sim_text_format(out, "%s handed over its leadership to %s", leader,
                        t->names[trace_envelope_of(leadership->handover)->head.to]);
        return;
    }
    switch (leadership->reason) {
    case TRACE_STEPPED_DOWN:
    case TRACE_SAW_NEWER_TERM:
        if (*why || leadership->reason == TRACE_STEPPED_DOWN) {
            sim_text_format(out, "%s %s", leader, *why ? why : "stepped down");
            break;
        }
        sim_text_format(out, "%s saw the higher term %" PRIu64, leader, e->delta->term);
        if (cause->kind == SIM_EVENT_DELIVER)
            sim_text_format(out, " in a message from %s",
                            t->names[trace_envelope_of(cause)->head.from]);
        break;
    case TRACE_STOPPED:
        sim_text_format(out, "%s stopped: %s", leader, e->as->lifecycle.how);
        break;
    case TRACE_RESTARTED:
        sim_text_format(out, "%s restarted, and its log does not show when it stopped", leader);
        break;
    case TRACE_LOST_BY_FOLLOWERS:
        if (e->kind == SIM_EVENT_NOTE)
            sim_text_format(out, "%s lost its leader", e->node);
        else if (e->kind == SIM_EVENT_ROLE || cause->kind == SIM_EVENT_TIMER)
            sim_text_format(out, "%s timed out and began an election", e->node);
        else
            sim_text_format(out, "%s moved on to a higher term", e->node);
        break;
    case TRACE_REPLACED:
        sim_text_put(out, "a newer leader was elected");
        break;
    case TRACE_CLUSTER_ENDED:
    case TRACE_STILL_LEADS:
        sim_text_put(out, "the logs of this cluster end");
        break;
    }
    if (trace_witness(e))
        sim_text_format(out, ", according to %s", t->names[trace_witness(e)]);
}

void import_put_command(const import_summary *summary, const char *subcommand, sim_text *out)
{
    cmd_shell_word(os_program_name(), out);
    sim_text_format(out, " %s ", subcommand);
    cmd_shell_word(summary->path, out);
}
