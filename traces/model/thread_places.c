/* thread_places.c - see thread_places.h. */
#include "traces/model/thread_places.h"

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
