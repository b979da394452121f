/* failure.c - prepares what the debugger's screen shows about a run's failure.
 *
 * Besides the text of the reason, it collects three things:
 * - marks: the signs of events in the diagram, for a fact, a guilty step or a cause;
 * - pins: the events whose rows are shown beside the reason.  Those pinned first are the first
 *   to get a line, so the order of the calls of mark() matters;
 * - cited lines: the proven causes, or else the lines of the script that the reason shows. */
#include "tools/wavetank/replay/screen/failure.h"

#include "sim/base/memory.h"
#include "sim/base/word_matching.h"
#include "tools/wavetank/replay/debugger_view.h"
#include "traces/causes/dependencies.h"
#include "traces/model/event_lists.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_events.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"
#include "traces/picture/excerpt.h"
#include "traces/picture/script.h"
#include "traces/text/harm.h"
#include "traces/text/proof_words.h"

#include <stdlib.h>

bool failure_view_cites(const failure_view *view, uint32_t line)
{
    for (uint32_t i = 0; i < view->lines_n; i++)
        if (view->lines[i] == line)
            return true;
    return false;
}

static void cite(failure_view *view, uint64_t line)
{
    if (line && view->lines_n < FAILURE_LINES_MAX && !failure_view_cites(view, (uint32_t)line))
        view->lines[view->lines_n++] = (uint32_t)line;
}

/* Sets FAILURE_ bits of an event; seq may be 0.  Most commands have no row, because their first
 * effect says the same, so that effect gets the bits. */
static void mark(const trace *t, failure_view *view, uint64_t seq, unsigned bits)
{
    if (!seq)
        return;
    const trace_event *e = &t->events[seq - 1];
    if (e->kind == SIM_EVENT_COMMAND && !script_is_setting(e)) {
        if (seq == t->events_n || e[1].cause != seq)
            return;
        seq++;
    }
    if (bits & FAILURE_PINNED && !(view->marks[seq] & FAILURE_PINNED) && seq < view->seq &&
        view->pins_n < FAILURE_PINS_MAX)
        view->pins[view->pins_n++] = seq;
    view->marks[seq] |= (uint8_t)bits;
}

/* A step is guilty if it breaks a rule of Raft and is connected with the failure. */
static void tell_guilty_steps(const trace *t, const trace_dependencies *d, failure_view *view)
{
    for (const trace_mark *x = d->marks; x < d->marks + d->marks_n; x++) {
        if (!x->rule)
            continue;
        mark(t, view, x->step, FAILURE_GUILTY | FAILURE_PINNED);
        sim_text_format(&view->reason, "! %s\n", x->deed);
        view->essential_len = view->reason.len;
    }
}

static void mark_dependencies(const trace *t, const trace_dependencies *d, failure_view *view)
{
    for (uint64_t seq = view->seq - 1; seq; seq--)
        if (trace_depends_on(d, seq))
            mark(t, view, seq, FAILURE_CAUSE);
}

/* Cites the causes, and pins the first event of each. */
static void tell_proof(const trace *t, failure_view *view)
{
    const trace_proof *proof = view->proof;
    if (!proof)
        return;
    trace_put_proof(proof, &view->reason);
    for (const trace_cause *c = proof->causes; c < proof->causes + proof->causes_n; c++) {
        cite(view, c->line);
        const trace_event *e = t->events;
        while (e->seq < view->seq && (e->line != c->line || e->kind == SIM_EVENT_SECTION))
            e++;
        mark(t, view, e->seq, FAILURE_CAUSE | FAILURE_PINNED);
    }
}

static void tell_facts(const trace *t, const trace_event *e, failure_view *view)
{
    view->heading = trace_is_risk(e) ? "Together, these two break a rule"
                                     : "These two contradict each other";
    for (int fact = 0; fact < 2; fact++) {
        sim_text_format(&view->reason, "%d ", fact + 1);
        trace_put_fact(t, e, fact, &view->reason);
        sim_text_char(&view->reason, '\n');
    }
    mark(t, view, trace_violation_seq(e, 1), FAILURE_OTHER_FACT | FAILURE_PINNED);
    mark(t, view, trace_violation_seq(e, 0), FAILURE_FIRST_FACT | FAILURE_PINNED);
}

static void find_violation(const trace *t, failure_view *view)
{
    const trace_event *e = &t->events[view->seq - 1];
    trace_dependencies d;
    trace_dependencies_of(t, e, &d);
    if (trace_is_unsafe_step(e) && trace_guilty_step(&d)) /* its deed is the only fact */
        view->heading = "This step breaks a rule";
    else
        tell_facts(t, e, view);
    tell_guilty_steps(t, &d, view);
    trace_harm_or_risk(t, e, true, &view->reason);
    for (uint32_t i = 0; i < d.losses_n; i++)
        mark(t, view, d.losses[i].seq, FAILURE_PINNED);
    tell_proof(t, view);
    if (d.distance)
        mark_dependencies(t, &d, view);
    trace_dependencies_free(&d);
}

static bool is_stopped(const trace_event *e)
{
    return e->kind == SIM_EVENT_DROP || (e->kind == SIM_EVENT_HOLD && !e->as->message.released);
}

/* The first lost or held message after the pinned rows, or else the last one before.  It shows
 * what the fault does, but need not be a cause. */
static void pin_stopped_message(const trace *t, failure_view *view)
{
    uint64_t seq = 0;
    for (uint32_t i = 0; i < view->pins_n; i++)
        if (view->pins[i] > seq)
            seq = view->pins[i];
    if (!seq || !view->lines_n)
        return;
    while (seq < view->seq && !is_stopped(&t->events[seq - 1]))
        seq++;
    while (seq && !is_stopped(&t->events[seq - 1]))
        seq--;
    mark(t, view, seq, FAILURE_PINNED);
}

/* What the cited lines have done. */
static void pin_cited_faults(const trace *t, failure_view *view)
{
    if (!view->lines_n)
        return;
    uint32_t pinned = 0; /* the last line that has its row */
    for (const trace_event *e = t->events; e->seq < view->seq; e++) {
        if (e->line != pinned && trace_begins_fault(e) && failure_view_cites(view, e->line)) {
            mark(t, view, e->seq, FAILURE_CAUSE | FAILURE_PINNED);
            pinned = e->line;
        }
    }
}

/* A message has one row where it is sent, and another where it arrives or is lost. */
static void pin_numbered_events(const trace_model *m, const trace_waiting *why,
                                failure_view *view)
{
    const trace *t = trace_model_trace(m);
    for (const trace_waiting_line *x = why->lines; x < why->lines + why->lines_n; x++) {
        for (uint32_t i = x->numbered_n; i--;) {
            const trace_event *e = trace_event_numbered(t, x->numbered[i]);
            if (!e)
                continue;
            mark(t, view, e->seq, FAILURE_PINNED);
            if (!sim_event_is_message(e->kind))
                continue;
            const trace_event *other =
                e->kind == SIM_EVENT_SEND ? event_sequel(m, e) : trace_send_of(t, e);
            if (other && other->seq < view->seq)
                mark(t, view, other->seq, FAILURE_PINNED);
        }
    }
}

/* Of the events that a sentence rests on, marks the cited faults and the stopped messages. */
static void mark_evidence(const trace *t, const trace_waiting_line *sentence,
                          failure_view *view)
{
    for (uint32_t i = 0; i < sentence->events_n; i++) {
        const trace_event *e = &t->events[sentence->events[i] - 1];
        const bool is_cited = failure_view_cites(view, e->line) &&
                              (trace_begins_fault(e) || e->kind == SIM_EVENT_COMMAND);
        if (is_cited)
            mark(t, view, e->seq, FAILURE_CAUSE | FAILURE_PINNED);
        else if (is_stopped(e))
            mark(t, view, e->seq, FAILURE_CAUSE);
    }
}

/* Marks the way that the key `c` takes from the failure to a command, and pins its first step.
 */
static void mark_way_back(const trace *t, debugger_outages *outages, failure_view *view)
{
    const char *words = NULL;
    uint64_t seq = debugger_cause(outages, view->seq, &words);
    mark(t, view, seq, FAILURE_PINNED);
    for (int i = 0; i < TRACE_TRAIL_MAX && seq; i++) {
        mark(t, view, seq, FAILURE_CAUSE);
        if (t->events[seq - 1].kind == SIM_EVENT_COMMAND)
            break;
        seq = debugger_cause(outages, seq, &words);
    }
    /* debugger_cause() remembers the latest way that it has begun, and this walk may have begun
     * another.  The user's first `c` must find that of the failure. */
    (void)debugger_cause(outages, view->seq, &words);
}

/* The cited lines are limited, so each sentence cites one before any cites more. */
static void cite_reason(const trace_waiting *why, failure_view *view)
{
    for (const trace_waiting_line *x = why->lines; x < why->lines + why->lines_n; x++)
        cite(view, x->first_shown);
    for (const trace_waiting_line *x = why->lines; x < why->lines + why->lines_n; x++)
        for (uint32_t i = 0; i < x->shown_n; i++)
            cite(view, x->shown[i]);
}

/* For a failure that is no violation, such as an expectation that does not come true. */
static void find_reason(const trace_model *m, const trace_waiting *why,
                        debugger_outages *outages, failure_view *view)
{
    const trace *t = trace_model_trace(m);
    trace_dependencies d;
    trace_dependencies_find(t, &d);
    tell_guilty_steps(t, &d, view);
    trace_dependencies_free(&d);
    view->heading = trace_waiting_heading(why);

    for (const trace_waiting_line *x = why->lines; x < why->lines + why->lines_n; x++)
        sim_text_format(&view->reason, "%s\n", x->text);
    if (view->proof)
        tell_proof(t, view);
    else
        cite_reason(why, view);
    for (const trace_waiting_line *x = why->lines; x < why->lines + why->lines_n; x++)
        mark_evidence(t, x, view);

    pin_cited_faults(t, view);
    pin_numbered_events(m, why, view);
    for (uint32_t i = 0; i < why->terms.n; i++)
        mark(t, view, why->terms.at[i], FAILURE_PINNED);
    mark(t, view, why->request, FAILURE_PINNED);
    mark_way_back(t, outages, view);
    pin_stopped_message(t, view); /* last, because it looks at the other pins */
}

static void name_node(failure_view *view, sim_id node)
{
    for (uint32_t i = 0; i < view->nodes_n; i++)
        if (view->nodes[i] == node)
            return;
    view->nodes[view->nodes_n++] = node;
}

/* A trace has the facts of a violation only as text, so the names are looked up in the reason.
 */
static void find_named_nodes(const trace *t, const trace_event *failure, failure_view *view)
{
    static const char separators[] = " ,.:;()`'\n";
    const sim_set expected =
        failure->kind == SIM_EVENT_EXPECT ? trace_expectation_nodes(t, failure) : 0;
    for (sim_id id = 0; (id = sim_next(expected, id));)
        name_node(view, id);
    for (const char *at = trace_or_empty(view->reason.at); *at; at += strspn(at, separators)) {
        const size_t len = strcspn(at, separators);
        for (sim_id id = 1; id <= t->header.nodes_n; id++)
            if (sim_has_word(t->names[id], at, len))
                name_node(view, id);
        at += len;
    }
}

void failure_view_find(const trace_model *m, debugger_outages *outages, failure_view *out)
{
    const trace *t = trace_model_trace(m);
    trace_waiting why;
    const bool has_failed = debugger_has_failure(t);
    const bool is_explained = !t->imported && trace_why_run_fails(t, &why);
    *out = (failure_view){0};
    if (!has_failed && !is_explained)
        return;
    out->seq = has_failed ? trace_failing_seq(t) : t->events_n;
    out->marks = sim_alloc((size_t)t->events_n + 1);
    out->proof = trace_proof_of(t, out->seq);
    const trace_event *e = &t->events[out->seq - 1];
    out->has_failed = has_failed && (trace_is_failure(e) || *trace_or_empty(t->footer.why));
    if (out->has_failed && !trace_is_failure(e)) { /* a command could not do what it says */
        out->heading = "The run ends here";
        sim_text_format(&out->reason, "%s\n", t->footer.why);
    }
    if (e->kind == SIM_EVENT_VIOLATION)
        find_violation(t, out);
    else if (is_explained)
        find_reason(m, &why, outages, out);
    else
        tell_proof(t, out);
    find_named_nodes(t, e, out);
}

void failure_view_free(failure_view *view)
{
    sim_text_free(&view->reason);
    free(view->marks);
    *view = (failure_view){0};
}
