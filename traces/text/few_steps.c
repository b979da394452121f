/* few_steps.c - see few_steps.h. */
#include "traces/text/few_steps.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/faults.h"
#include "traces/model/proof.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

enum {
    LINES_MAX = 9,         /* of all steps together, unless the marked ones need more */
    CONTEXT_LINES_MIN = 2, /* that other steps get even then */
};

typedef struct selection {
    const trace_dependencies *d;
    trace_model *model;
    bool *is_shown;  /* by seq */
    uint64_t *steps; /* room for the shown ones */
    size_t capacity;
} selection;

static void print_shown(selection *s, bool colour, sim_text *out)
{
    uint32_t n = 0;
    for (uint64_t seq = 1; seq <= s->d->failure; seq++) {
        if (!s->is_shown[seq])
            continue;
        SIM_APPEND(s->steps, n, s->capacity, seq);
    }
    trace_these_steps_print(s->model, s->d, s->steps, n, colour, out);
}

/* The words of a step depend on which others are shown, so all are printed and counted. */
static size_t lines_of(selection *s)
{
    sim_text text = {0};
    print_shown(s, false, &text);
    size_t lines = 0;
    for (size_t i = 0; i < text.len; i++)
        lines += text.at[i] == '\n';
    sim_text_free(&text);
    return lines;
}

/* The steps of the full report, the nearest first.  Returns their number. */
static uint32_t order_by_nearness(const trace *t, const trace_dependencies *d, uint64_t *order)
{
    const uint32_t steps_max = trace_report_steps(t, d);
    assert(steps_max <= TRACE_REPORT_STEPS_MAX);
    uint32_t order_n = 0;
    /* Of the steps that handled a request, the first ones show where it went wrong. */
    for (uint64_t seq = 1; order_n < d->handling_n && order_n < steps_max && seq <= d->failure;
         seq++)
        if (trace_handles_request(d, seq))
            order[order_n++] = seq;
    for (uint32_t count = 1; count <= steps_max; count++) {
        uint64_t nearest[TRACE_REPORT_STEPS_MAX];
        uint64_t further;
        const uint32_t n = trace_nearest_steps(t, d, nearest, count, &further);
        for (uint32_t i = 0; i < n; i++) {
            uint32_t at = 0;
            while (at < order_n && order[at] != nearest[i])
                at++;
            if (at == order_n && order_n < steps_max)
                order[order_n++] = nearest[i];
        }
    }
    return order_n;
}

/* Shows the step if all of them then take at most lines_max lines. */
static void try_step(selection *s, uint64_t step, size_t lines_max)
{
    if (s->is_shown[step])
        return;
    s->is_shown[step] = true;
    s->is_shown[step] = lines_of(s) <= lines_max;
}

/* A report that lists the causes of its violation has set the scene with them, so their own
 * steps come last. */
static void add_context(const trace *t, selection *s)
{
    const trace_proof *proof = trace_proof_of(t, s->d->failure);
    const bool lists_causes = proof && proof->kind == TRACE_FAILS_WITH_ONLY && proof->causes_n;
    uint64_t order[TRACE_REPORT_STEPS_MAX];
    const uint32_t n = order_by_nearness(t, s->d, order);
    const size_t lines_max = lists_causes
                                 ? LINES_MAX - CONTEXT_LINES_MIN
                                 : (size_t)sim_max(lines_of(s) + CONTEXT_LINES_MIN, LINES_MAX);
    for (uint32_t i = 0; i < n; i++)
        if (!lists_causes || !trace_proof_cites(proof, t->events[order[i] - 1].line))
            try_step(s, order[i], lines_max);
    for (uint32_t i = 0; lists_causes && i < n; i++)
        try_step(s, order[i], lines_max);
}

/* What a library does wrong after a storage error makes no sense without that step. */
static void show_storage_error(const trace *t, selection *s)
{
    for (uint64_t seq = s->d->failure; seq; seq--) {
        if (trace_is_storage_error(&t->events[seq - 1]) && trace_depends_on(s->d, seq)) {
            s->is_shown[s->d->step[seq]] = true;
            return;
        }
    }
}

static uint64_t count_left_out(const trace *t, const selection *s)
{
    uint64_t all;
    uint64_t left_out;
    trace_nearest_steps(t, s->d, NULL, 0, &all);
    uint64_t *steps = sim_alloc(((size_t)all + 1) * sizeof *steps);
    const uint32_t n = trace_nearest_steps(t, s->d, steps, (uint32_t)all, &left_out);
    for (uint32_t i = 0; i < n; i++)
        left_out += !s->is_shown[steps[i]];
    free(steps);
    return left_out;
}

void trace_few_steps_print(const trace *t, const trace_dependencies *d, bool colour,
                           sim_text *out)
{
    assert(d->distance);
    selection s = {
        .d = d, .model = trace_model_new(t), .is_shown = sim_alloc((size_t)d->failure + 1)};
    for (uint64_t seq = 1; seq <= d->failure; seq++)
        s.is_shown[seq] =
            d->step[seq] == seq && (trace_mark_of(d, seq) || trace_breaks_waived_rule(d, seq));
    show_storage_error(t, &s);
    if (d->compaction)
        s.is_shown[d->step[d->compaction]] = true;
    add_context(t, &s);
    const uint64_t left_out = count_left_out(t, &s);
    if (left_out)
        sim_text_format(out, "    (%" PRIu64 " step%s left out; run --verbose shows more)\n",
                        left_out, left_out == 1 ? " is" : "s are");
    print_shown(&s, colour, out);
    trace_model_free(s.model);
    free(s.is_shown);
    free(s.steps);
}
