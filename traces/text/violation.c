/* violation.c - a violation for the person who has to understand it: the invariant and what it
 * promises, and for each of the two facts that contradict each other the event that caused it,
 * how the script came there, and what it led to on its node. */
#include "sim/sim.h"
#include "traces/harm.h"
#include "traces/origin.h"
#include "traces/reason.h"
#include "traces/waiting.h"

#include <inttypes.h>
#include <string.h>

enum {
    CAUSES_MAX = 8,  /* events from the script to a fact; of more the first are left out */
    EFFECTS_MAX = 8, /* that are shown of it */
    NEAR_MAX = 4096, /* events after it that are looked through for them */
};

uint64_t trace_violation_seq(const trace_event *violation, int fact)
{
    if (violation->kind != SIM_EVENT_VIOLATION)
        return 0;
    return fact ? violation->as->violation.other_seq : violation->as->violation.one_seq;
}

static const char *promise_of(const char *invariant)
{
    for (const sim_invariant_info *i = sim_invariants; i->name; i++)
        if (strcmp(i->name, invariant) == 0)
            return i->meaning;
    return "";
}

static const trace_event *event_of(const trace *t, uint64_t seq)
{
    return &t->events[seq - 1];
}

static void add_event(const trace *t, uint64_t seq, const char *before, bool colour,
                      sim_text *out)
{
    sim_text_put(out, before);
    trace_event_line(t, event_of(t, seq), colour, out);
    sim_text_char(out, '\n');
}

/* How the script came to the event, oldest first; not the event itself. */
static void add_causes(const trace *t, uint64_t seq, bool colour, sim_text *out)
{
    uint64_t causes[CAUSES_MAX];
    uint32_t n = 0, left_out = 0;
    for (uint64_t at = event_of(t, seq)->cause; at; at = event_of(t, at)->cause) {
        if (n < CAUSES_MAX)
            causes[n++] = at;
        else
            left_out++;
    }
    if (left_out)
        sim_text_format(out, "      %" PRIu32 " event%s before these\n", left_out,
                        sim_plural(left_out));
    while (n)
        add_event(t, causes[--n], "      ", colour, out);
}

/* What happens to a node, as opposed to its disk and its messages. */
static bool is_change(sim_event_kind kind)
{
    static const bool changes[SIM_EVENT_COUNT] = {
        [SIM_EVENT_TERM] = true,     [SIM_EVENT_VOTE] = true,     [SIM_EVENT_ROLE] = true,
        [SIM_EVENT_APPEND] = true,   [SIM_EVENT_TRUNCATE] = true, [SIM_EVENT_COMMIT] = true,
        [SIM_EVENT_APPLY] = true,    [SIM_EVENT_SNAPSHOT] = true, [SIM_EVENT_CONFIG] = true,
        [SIM_EVENT_RESPONSE] = true,
    };
    return changes[kind];
}

static void add_effects(const trace *t, uint64_t seq, uint64_t end, bool colour, sim_text *out)
{
    uint32_t shown = 0;
    for (uint64_t i = seq + 1; i < end && i - seq <= NEAR_MAX && shown < EFFECTS_MAX; i++) {
        if (event_of(t, i)->cause != seq || !is_change(event_of(t, i)->kind))
            continue;
        add_event(t, i, "      ", colour, out);
        shown++;
    }
}

static void add_fact(const trace *t, const trace_event *violation, int fact, bool colour,
                     sim_text *out)
{
    const uint64_t seq = trace_violation_seq(violation, fact);
    sim_text_format(out, "  %s%s%s\n", colour ? "\033[31m" : "",
                    fact ? violation->as->violation.other : violation->as->violation.one,
                    colour ? "\033[0m" : "");
    if (!seq) {
        sim_text_put(out, "      true from the start: no event led to it\n");
    } else if (fact == 1 && seq == trace_violation_seq(violation, 0)) {
        sim_text_put(out, "      the same event\n");
    } else {
        add_causes(t, seq, colour, out);
        add_event(t, seq, "    > ", colour, out);
        if (t->imported) {
            sim_text_put(out, "      ");
            trace_origin_quote(t, event_of(t, seq)->origin, out);
            sim_text_char(out, '\n');
        }
        add_effects(t, seq, violation->seq, colour, out);
    }
}

void trace_violation_report(const trace *t, const trace_event *violation, bool colour,
                            sim_text *out)
{
    const char *invariant = violation->as->violation.invariant;
    const char *promise = promise_of(invariant);
    sim_text_format(out, "\n%s%s (%s)%s\n", colour ? "\033[1m" : "", invariant,
                    violation->as->violation.cite, colour ? "\033[0m" : "");
    if (*promise) {
        sim_text_put(out, "  It promises:");
        sim_text_wrap(out, promise, 4, strlen("  It promises:"));
        out->len -= out->at[out->len - 1] == '\n';
        sim_text_put(out, ".\n");
    }
    sim_text_put(out, "  These two contradict each other:\n");
    add_fact(t, violation, 0, colour, out);
    add_fact(t, violation, 1, colour, out);
    trace_harm_report(t, violation, colour, out);
}

void trace_failure_report(const trace *t, const trace_event *e, bool colour, sim_text *out)
{
    if (e->kind == SIM_EVENT_VIOLATION)
        trace_violation_report(t, e, colour, out);
    trace_waiting why;
    if (e->kind == SIM_EVENT_EXPECT && !e->as->expect.passed &&
        trace_why_waiting(t, e->seq, &why))
        trace_waiting_print(&why, colour, out);
    const uint64_t seq = e->kind == SIM_EVENT_EXPECT ? trace_reason(t, e) : 0;
    if (!seq)
        return;
    sim_text_format(out, "\n%sHow it came to this%s\n  %s\n", colour ? "\033[1m" : "",
                    colour ? "\033[0m" : "", e->as->expect.actual);
    add_causes(t, seq, colour, out);
    add_event(t, seq, "    > ", colour, out);
}
