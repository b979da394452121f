/* excerpt_failures.c - the bands that tell a failure, its harm and its reasons. */
#include "traces/model/event_times.h"
#include "traces/model/violations.h"
#include "traces/picture/excerpt_parts.h"
#include "traces/picture/figure.h"
#include "traces/text/harm.h"

#include <string.h>

static void mark(const excerpt *s, uint64_t seq, uint32_t bit)
{
    moment *m = moments_of(&s->index, seq);
    if (m)
        m->marks |= bit;
}

/* A slide may not hold a whole explanation, so there each line is a band of its own. Returns
 * the band, which is NULL before the first line. */
static moment *say_reason(excerpt *s, moment *band, const trace_event *e, const char *heading,
                          const char *line)
{
    const bool is_first = !band;
    if (is_first || s->options.medium == TRACE_PICTURE_SLIDE)
        band = excerpt_add_moment(s, MOMENT_REASONS, EVERYWHERE, e);
    if (is_first)
        moment_add_text(s, band, LOOK_TROUBLE, NULL, heading);
    moment_add_text(s, band, LOOK_PLAIN, NULL, line);
    return band;
}

const char *trace_picture_reasons(const trace *t, const trace_dependencies *d,
                                  trace_waiting *out)
{
    if (!d->end || t->imported || !trace_why_run_fails(t, out))
        *out = d->waiting; /* such as that of a planted bug which ends in `never` */
    else if (trace_guilty_step(d))
        trace_waiting_drop_doubt(out);
    return trace_waiting_heading(out);
}

void excerpt_add_reasons(excerpt *s, const trace_event *e)
{
    trace_waiting why;
    const char *heading = trace_picture_reasons(s->t, &s->focus, &why);
    moment *band = NULL;
    for (const trace_waiting_line *x = why.lines; x < why.lines + why.lines_n; x++) {
        /* Beside the margin, the bare duration of a row would read as a point in time. */
        const bool lasts = x->is_row && x->text[2] != ' ';
        sim_text line = sim_text_formatted("%s%s", lasts ? "for" : "", x->in_ms + lasts);
        const char *words = trace_times_in_ms(s->t, &s->arena, line.at);
        /* The author reads the text in a terminal. */
        band = say_reason(s, band, e, heading,
                          s->has_rows_of_text ? words : figure_without_advice(s, words));
        sim_text_free(&line);
    }
}

static void say_harm(excerpt *s, const trace_event *violation)
{
    sim_text harm = {0};
    trace_harm_briefly(s->t, violation, &harm);
    if (harm.len) {
        moment *band = say_reason(s, NULL, violation, trace_harm_heading(violation),
                                  sim_arena_text(&s->arena, harm.at, harm.len - 1));
        band->text_last->lines_max = HARM_LINES_MAX;
    }
    sim_text_free(&harm);
}

moment *excerpt_add_failure(excerpt *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_VIOLATION) {
        mark(s, e->as->violation.one_seq, 1);
        mark(s, e->as->violation.other_seq, 2);
    }
    moment *m = excerpt_add_moment(s, MOMENT_FAILURE, EVERYWHERE, e);
    if (e->kind == SIM_EVENT_VIOLATION && !s->has_harm)
        say_harm(s, e);
    s->has_harm |= e->kind == SIM_EVENT_VIOLATION;
    if (e->seq == s->focus.end)
        excerpt_add_reasons(s, e);
    /* The client's arrows in a figure show the read, and the write too unless that is older. */
    const bool has_arrows = s->is_figure && s->focus.facts[0] >= s->first;
    if (s->focus.facts[1] && trace_violation_seq(e, 1) == s->focus.facts[1] && !has_arrows &&
        strcmp(e->as->violation.invariant, "linearizable") == 0)
        excerpt_add_moment(s, MOMENT_CLIENTS, EVERYWHERE, e);
    return m;
}

/* Of a command that could not do what it says only the footer tells. */
void excerpt_add_failed_command(excerpt *s)
{
    const char *why = s->t->complete ? s->t->footer.why : "";
    if (!*why || s->last < s->t->events_n)
        return;
    for (size_t i = 0; i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        if (m->kind == MOMENT_FAILURE && m->head.first != s->passed_violation)
            return;
    }
    excerpt_add_moment(s, MOMENT_FAILURE, EVERYWHERE, &s->t->events[s->last - 1])->reason = why;
}
