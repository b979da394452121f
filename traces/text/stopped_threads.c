/* stopped_threads.c - see stopped_threads.h. */
#include "traces/text/stopped_threads.h"
#include "traces/text/race_sentence.h"

#include <string.h>

/* A trace from a file may have any characters there, also a newline. */
static void put_one_line(const char *text, sim_text *out)
{
    sim_text_plain(out, text, strcspn(text, "\n"));
}

void trace_put_thread_place(const trace_event *e, sim_text *out)
{
    put_one_line(e->as->thread.place, out);
    if (e->as->thread.function) {
        sim_text_put(out, " in ");
        put_one_line(e->as->thread.function, out);
    }
}

void trace_put_thread_stack(const trace_event *stop, size_t indent, sim_text *out)
{
    for (uint32_t i = 0; i < stop->as->thread.stack_n; i++) {
        sim_text_format(out, "%*s", (int)indent, "");
        put_one_line(stop->as->thread.stack[i], out);
        sim_text_char(out, '\n');
    }
}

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
