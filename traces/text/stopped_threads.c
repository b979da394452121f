/* stopped_threads.c - see stopped_threads.h. */
#include "traces/text/stopped_threads.h"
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

void trace_stops_report(const trace *t, uint64_t last, bool with_stacks, bool colour,
                        sim_text *out)
{
    enum { SHOWN_MAX = 3 };
    const trace_event *latest[SHOWN_MAX];
    uint64_t n = 0;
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
