/* stopped_threads.c - see stopped_threads.h. */
#include "traces/text/stopped_threads.h"
#include "traces/model/typed_fields.h"
#include "traces/text/notation.h"
#include "traces/text/race_sentence.h"

static void put_paragraph(const trace *t, const trace_event *stop, sim_text *out)
{
    sim_text sentence = {0}, plain = {0};
    trace_race_sentence(t, stop, &sentence);
    sim_text_plain(&plain, sentence.at, sentence.len - 1); /* wrapping ends the line */
    sim_text_wrap(out, plain.at, 2, 0);
    sim_text_free(&sentence);
    sim_text_free(&plain);
}

static void put_blocked_handler(const trace *t, uint64_t last, sim_id id, bool colour,
                                sim_text *out)
{
    const char *place = "";
    uint64_t since = 0;
    for (const trace_event *e = t->events; e < t->events + last; e++) {
        const bool ends = e->kind == SIM_EVENT_CRASH && e->node_id == id;
        const char *reported = ends ? "" : trace_blocked_handler(t, e, id);
        since = *place ? since : e->seq;
        place = reported ? reported : place;
    }
    if (!*place)
        return;
    sim_text_format(
        out, "\n%sA handler of %s has not returned%s\n  It waits since " TRACE_PRI_EVENT ": ",
        colour ? "\033[1m" : "", t->names[id], colour ? "\033[0m" : "", since);
    sim_text_plain(out, place, strcspn(place, "\n"));
    sim_text_char(out, '\n');
}

void trace_stops_report(const trace *t, uint64_t last, bool with_stacks, bool colour,
                        sim_text *out)
{
    enum { SHOWN_MAX = 3 };
    const trace_event *latest[SHOWN_MAX];
    uint64_t n = 0;
    for (sim_id id = 1; id <= t->header.nodes_n; id++)
        put_blocked_handler(t, last, id, colour, out);
    for (uint64_t seq = last; seq; seq--)
        if (t->events[seq - 1].kind == SIM_EVENT_PREEMPT && n++ < SHOWN_MAX)
            latest[n - 1] = &t->events[seq - 1];
    if (!n)
        return;
    sim_text_format(out, "\n%sThe stopped thread%s%s\n", colour ? "\033[1m" : "", sim_plural(n),
                    colour ? "\033[0m" : "");
    if (n > SHOWN_MAX)
        sim_text_format(out, "  (the last %d of %llu)\n", SHOWN_MAX, (unsigned long long)n);
    for (uint64_t i = n < SHOWN_MAX ? n : SHOWN_MAX; i--;) {
        put_paragraph(t, latest[i], out);
        if (with_stacks)
            trace_put_thread_stack(latest[i], 6, out);
    }
}
