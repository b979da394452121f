/* cause_tree.c - follows causes backward (see cause_tree.h). */
#include "tools/replay/cause_tree.h"
#include "sim/base/memory.h"
#include "traces/reason.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    CAUSES_MAX = 2 * SIM_NODES_MAX + 1, /* a joint quorum and the trigger */
    DEPTH_MAX = 24,                     /* events on one path */
};

typedef struct cause_list {
    uint64_t at[CAUSES_MAX];
    uint32_t n;
} cause_list;

static void add_cause(cause_list *list, const trace_event *effect, uint64_t seq)
{
    for (uint32_t i = 0; i < list->n; i++)
        if (list->at[i] == seq)
            return;
    if (seq && seq < effect->seq && list->n < CAUSES_MAX)
        list->at[list->n++] = seq;
}

static cause_list causes_of(const trace *t, const trace_event *e)
{
    cause_list list = {0};
    uint32_t quorum_n;
    const uint64_t *quorum = trace_causes(e, &quorum_n);
    for (uint32_t i = 0; i < quorum_n; i++)
        add_cause(&list, e, quorum[i]);
    add_cause(&list, e, trace_violation_seq(e, 0));
    add_cause(&list, e, trace_violation_seq(e, 1));
    add_cause(&list, e, trace_reason(t, e));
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
        sim_text_format(p->out, "#%" PRIu64 " (see above)\n", seq);
        return;
    }
    p->printed[seq] = true;
    trace_event_line(p->trace, e, p->colour, p->out);
    sim_text_char(p->out, '\n');
    const cause_list causes = causes_of(p->trace, e);
    /* Each heartbeat arms the next, so a timer's causes reach back through the whole term. */
    if (!causes.n || (depth && e->kind == SIM_EVENT_TIMER &&
                      p->trace->events[causes.at[0] - 1].kind != SIM_EVENT_COMMAND))
        return;
    if (depth == DEPTH_MAX) {
        sim_text_format(p->out, "%s… g %" PRIu64 " and :why show more\n", margin, seq);
        return;
    }
    for (uint32_t i = 0; i < causes.n; i++) {
        const bool is_last = i + 1 == causes.n;
        sim_text inner = {0};
        sim_text_put(p->out, margin);
        sim_text_put(&inner, margin);
        if (causes.n > 1) {
            sim_text_put(p->out, is_last ? "└ " : "├ ");
            sim_text_put(&inner, is_last ? "  " : "│ ");
        }
        print_event(p, causes.at[i], inner.at, depth + 1);
        sim_text_free(&inner);
    }
}

void cause_tree_print(const trace *t, uint64_t seq, bool colour, sim_text *out)
{
    const tree_printer printer = {t, colour, sim_alloc((size_t)seq + 1), out};
    print_event(&printer, seq, "", 0);
    free(printer.printed);
}
