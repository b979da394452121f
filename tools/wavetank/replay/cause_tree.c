/* cause_tree.c - follows causes backward (see cause_tree.h). */
#include "tools/wavetank/replay/cause_tree.h"
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/text/notation.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    DEPTH_MAX = 24, /* events on one path */
    STEPS_MAX = 48,
};

typedef struct cause_list {
    uint64_t at[TRACE_DIRECT_CAUSES_MAX];
    uint32_t n;
} cause_list;

static cause_list causes_of(const trace *t, const trace_event *e)
{
    cause_list list;
    list.n = trace_direct_causes(t, e, list.at);
    return list;
}

void cause_tree_mark(const trace *t, uint64_t first, uint64_t seq, bool *marks)
{
    for (uint64_t at = seq; at > first; at--) {
        if (at < seq && !marks[at - first])
            continue;
        const cause_list causes = causes_of(t, &t->events[at - 1]);
        for (uint32_t i = 0; i < causes.n; i++)
            if (causes.at[i] >= first)
                marks[causes.at[i] - first] = true;
    }
}

typedef struct tree_printer {
    const trace *trace;
    bool colour;
    bool *printed; /* by seq */
    sim_text *out;
} tree_printer;

/* The caller has begun the event's line. margin begins each line below it. */
static void print_event(const tree_printer *p, uint64_t seq, const char *margin, uint32_t depth)
{
    const trace_event *e = &p->trace->events[seq - 1];
    if (p->printed[seq]) {
        sim_text_format(p->out, TRACE_PRI_EVENT " (see above)\n", seq);
        return;
    }
    p->printed[seq] = true;
    trace_event_line(p->trace, e, p->colour, p->out);
    sim_text_char(p->out, '\n');
    const cause_list causes = causes_of(p->trace, e);
    if (!causes.n || (depth && trace_ends_chain(p->trace, e)))
        return;
    if (depth == DEPTH_MAX) {
        sim_text_format(p->out, "%s… g " TRACE_PRI_EVENT " and :why show more\n", margin, seq);
        return;
    }
    for (uint32_t i = 0; i < causes.n; i++) {
        const bool is_last = i + 1 == causes.n;
        sim_text_put(p->out, margin);
        sim_text inner = sim_text_of(margin);
        if (causes.n > 1) {
            sim_text_put(p->out, is_last ? "└ " : "├ ");
            sim_text_put(&inner, is_last ? "  " : "│ ");
        }
        print_event(p, causes.at[i], inner.at, depth + 1);
        sim_text_free(&inner);
    }
}

/* Returns false if no event explains the failure. */
static bool print_dependencies(const trace *t, const trace_event *e, bool colour, sim_text *out)
{
    trace_dependencies d;
    trace_dependencies_of(t, e, &d);
    const bool known = d.distance != NULL;
    if (known) {
        trace_steps_print(t, &d, STEPS_MAX, colour, out);
        sim_text_put(out, "    ");
        trace_event_line(t, e, colour, out);
        sim_text losses = {0};
        trace_losses_print(t, &d, colour, &losses);
        sim_text_format(out, "\n%s%s", losses.len ? "What was lost\n" : "",
                        trace_or_empty(losses.at));
        sim_text_free(&losses);
    }
    trace_bystanders_print(&d, false, colour, out);
    trace_dependencies_free(&d);
    return known;
}

void cause_tree_print(const trace *t, uint64_t seq, bool colour, sim_text *out)
{
    const trace_event *e = &t->events[seq - 1];
    if (trace_is_failure(e) && print_dependencies(t, e, colour, out))
        return;
    const tree_printer printer = {t, colour, sim_alloc((size_t)seq + 1), out};
    print_event(&printer, seq, "", 0);
    free(printer.printed);
}
