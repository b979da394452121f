/* text_panes.c - the panes of plain lines: the reason or the event, the queue, and the events.
 */
#include "tools/wavetank/replay/cause_tree.h"
#include "tools/wavetank/replay/debugger_summary.h"
#include "tools/wavetank/replay/node_details.h"
#include "tools/wavetank/replay/screen/panes.h"
#include "traces/model/server_logs/origin.h"
#include "traces/shorthand.h"
#include "traces/text/fates.h"
#include "traces/text/library_text.h"
#include "traces/text/notation.h"

enum { LINE_ROWS = 3, LIBRARY_ROWS = 4 };
enum { REASON_LINES_MIN = 6 }; /* with fewer, the screen is too small to give it more */

/* What a node has last heard takes a pass over its term.  In a longer run, only :print has it.
 */
enum { DETAILED_EVENTS_MAX = 40000 };

/* ---- the reason, or the event ---- */

/* "E121 n1  truncate from 2 on".  The title has its time. */
static const char *event_words(view *v, const trace_event *e)
{
    sim_text text =
        sim_text_formatted(TRACE_PRI_EVENT " %s%s", e->seq, e->node, *e->node ? "  " : "");
    trace_event_words(v->d->trace, e, &text);
    if (trace_witness(e))
        sim_text_format(&text, " (reported by %s)", v->d->trace->names[trace_witness(e)]);
    return sim_arena_keep(&v->f.arena, &text);
}

/* Frees the text. */
static void add_text(pane *out, const char *ink, sim_text *text)
{
    pane_add_wrapped(out, ink, trace_or_empty(text->at), LINE_ROWS);
    sim_text_free(text);
}

/* A recording has its file and line in the place of a script. */
static void add_origin(view *v, pane *out)
{
    const trace_event *e = view_event(v);
    sim_text text = sim_text_of("  ");
    trace_origin_text(v->d->trace, e->origin, &text);
    if (v->d->trace->imported) {
        sim_text_put(&text, "  ");
        trace_put_printable(e->origin->quote, &text);
    }
    if (text.at[strspn(text.at, " ")])
        pane_add_wrapped(out, INK_DIM, text.at, LINE_ROWS);
    sim_text_free(&text);
}

static void add_cause(view *v, pane *out)
{
    const char *words = NULL;
    const uint64_t cause = debugger_cause(v->d->outages, v->d->seq, &words);
    const int row = out->n;
    if (cause) {
        sim_text text = sim_text_formatted("  %s %s", words,
                                           event_words(v, &v->d->trace->events[cause - 1]));
        add_text(out, "", &text);
        pane_add_target(out, (pane_target){row, 0, out->width, cause, 0});
    }
    sim_text text = {0};
    debugger_put_quorum(view_event(v), &text);
    add_text(out, INK_DIM, &text);
}

/* The most important lines come first. */
static void add_event(view *v, pane *out)
{
    debugger *d = v->d;
    const trace_event *e = view_event(v);
    sim_text text = {0};
    pane_add_wrapped(out, INK_BOLD, event_words(v, e), trace_is_failure(e) ? 0 : LINE_ROWS);
    if (trace_is_recording(d->trace))
        add_origin(v, out);
    add_cause(v, out);
    trace_library_lines(e, "  ", LIBRARY_ROWS, &text);
    add_text(out, "", &text);
    if (!trace_is_failure(e))
        debugger_put_row(d, &text);
    add_text(out, "", &text);
    debugger_put_outages(d->outages, d->seq, &text);
    add_text(out, "", &text);
    if (e->node_id && d->trace->events_n <= DETAILED_EVENTS_MAX)
        node_details_summary(d, e->node_id, &text);
    add_text(out, INK_DIM, &text);
}

pane story_pane(view *v, int width, int lines)
{
    pane out = pane_new(&v->f, width);
    if (v->shows_reason && v->failure->heading) {
        sim_text output = {0};
        pane_add_heading(&out, INK_ALARM, v->failure->heading, "");
        const char *reason = trace_or_empty(v->failure->reason.at);
        const size_t len = v->failure->essential_len;
        pane_add_wrapped(&out, "", sim_arena_text(&v->f.arena, reason, len), 0);
        if (len && lines >= REASON_LINES_MIN && lines <= out.n)
            lines = out.n + 1;
        pane_add_wrapped(&out, "", reason + len, 0);
        trace_library_lines(view_event(v), "  ", LIBRARY_ROWS, &output);
        add_text(&out, "", &output);
        pane_shorten(&out, lines, "; :why shows all");
    } else {
        add_event(v, &out);
        pane_cut(&out, lines);
    }
    return out;
}

/* ---- the queue ---- */

/* "#20 n2→n3 AppendEntries T2 prev 3@2 commit 3 (held)" */
static const char *queued_words(view *v, const trace_in_flight *x)
{
    const trace *t = v->d->trace;
    const sim_message *head = &trace_envelope_of(x->send)->head;
    sim_text text = sim_text_formatted("#%" PRIu64 " %s→%s ", x->id, t->names[head->from],
                                       t->names[head->to]);
    sim_text wait = sim_text_of("");
    if (x->held || t->has[SIM_EVENT_CONNECTION]) /* the first such question reads all events */
        trace_put_queued_wait(v->d->model, x, false, &wait);
    /* If the line is cut, what the message waits for should remain. */
    sim_text_format(&text, "%s%s", wait.at + (wait.len > 0), wait.len ? " " : "");
    trace_message_words(x->send, &text);
    sim_text_free(&wait);
    return sim_arena_keep(&v->f.arena, &text);
}

static void add_queue_line(view *v, const trace_in_flight *queue, uint32_t n, pane *out)
{
    frame *f = &v->f;
    const char *line = frame_format(f, INK_BOLD "Queue (%u)" INK_PLAIN, n);
    for (uint32_t i = 0; i < n; i++) {
        const char *rest = i + 1 < n ? frame_format(f, ", and %u more", n - i - 1) : "";
        const char *longer = frame_clean(
            f, frame_format(f, "%s%s%s", line, i ? ", " : " ", queued_words(v, &queue[i])));
        const int room = out->width - frame_width(rest);
        if (frame_width(longer) > room) {
            line = i ? frame_format(f, "%s, and %u more", line, n - i)
                     : frame_format(f, "%s%s", frame_fit(f, longer, room > 1 ? room : 1), rest);
            break;
        }
        line = longer;
    }
    pane_add(out, queue->send->seq, "", line);
}

pane queue_pane(view *v, int width, int lines)
{
    pane out = pane_new(&v->f, width);
    uint32_t n = 0;
    const trace_in_flight *queue = trace_model_queue(v->d->model, &n);
    if (!n || lines < 1)
        return out;
    if (lines < 3) {
        add_queue_line(v, queue, n, &out);
        return out;
    }
    const uint32_t shown = n < (uint32_t)lines ? n : (uint32_t)lines - 2;
    pane_add_heading(&out, INK_BOLD, frame_format(&v->f, "Queue (%u)", n), "");
    for (uint32_t i = 0; i < shown; i++)
        pane_add(&out, queue[i].send->seq, queue[i].held ? INK_MAGENTA : "",
                 queued_words(v, &queue[i]));
    if (shown < n)
        pane_add(&out, 0, INK_DIM,
                 frame_format(&v->f, "and %u more; :queue shows all", n - shown));
    return out;
}

/* ---- the events ---- */

pane events_pane(view *v, int width, int lines)
{
    const trace *t = v->d->trace;
    const uint64_t here = v->d->seq;
    pane out = pane_new(&v->f, width);
    if (lines < 3)
        return out;
    const uint64_t room = (uint64_t)lines - 1;
    uint64_t last = here + (room / 3) > room ? here + (room / 3) : room;
    last = last < t->events_n ? last : t->events_n;
    const uint64_t first = last > room ? last - room + 1 : 1;
    bool *is_cause = sim_arena_take(&v->f.arena, (size_t)(last - first + 1));
    const uint8_t *marks = here == v->failure->seq ? v->failure->marks : NULL;
    for (uint64_t seq = first; marks && seq < here; seq++)
        is_cause[seq - first] = marks[seq] & FAILURE_CAUSE;
    if (!marks)
        cause_tree_mark(t, first, here, is_cause);
    pane_add_heading(&out, INK_BOLD, "Events", "* led to the current one");
    for (uint64_t seq = first; seq <= last; seq++)
        pane_add(&out, seq,
                 seq == here  ? INK_INVERSE
                 : seq > here ? INK_DIM
                              : "",
                 frame_format(&v->f, "%s %s",
                              seq == here             ? ">"
                              : is_cause[seq - first] ? "*"
                                                      : " ",
                              event_words(v, &t->events[seq - 1])));
    return out;
}
