/* verdict.c - decides whether an idle line fails its run (see ../idle_lines.h). */
#include "scenarios/lang/effects/effects.h"

bool scenario_fails_at_idle_lines(const scenario *s)
{
    return lang_is_strict(s);
}

static void fail_at(const scenario_idle_line *idle, scenario_outcome *out)
{
    out->result = out->ending = SCENARIO_FAILED;
    out->where = idle->where;
    out->line = idle->line;
    out->expected = out->actual = NULL;
    out->not_applicable = idle->idleness == SCENARIO_IDLE_IGNORED;
    out->has_missed_fault = true;
    out->ends_at_violation = false;
}

static bool is_judged(const scenario *s)
{
    return lang_is_strict(s) && (!s->is_edited || s->judges_lost_writes);
}

/* A failed line is then only a consequence.  Anything graver is reported as what it is. */
static bool has_only_failed(const scenario_outcome *out)
{
    return out->result == SCENARIO_FAILED && !out->engine_failed && !out->not_applicable &&
           !out->has_gone_on;
}

static const scenario_idle_line *idle_at(const scenario_outcome *out, uint32_t line)
{
    for (size_t i = 0; i < out->idle_n; i++)
        if (out->idle[i].line == line)
            return &out->idle[i];
    return NULL;
}

static const scenario_idle_line *first_to_fail(const scenario_outcome *out)
{
    const scenario_idle_line *first = NULL;
    for (size_t i = 0; i < out->idle_n; i++) {
        const scenario_idle_line *idle = &out->idle[i];
        if (idle->idleness == SCENARIO_IDLE_IGNORED && out->result == SCENARIO_PASSED)
            return idle;
        if (idle->idleness != SCENARIO_IDLE_IGNORED && !first)
            first = idle;
    }
    return first;
}

/* The text of a trace is stored, so only its failure shows that its lines had to act.  With
 * another seed or engine, the failed line may act, and another be idle. */
static const scenario_idle_line *fails_again(const lang_run *r, uint32_t failed_line)
{
    const scenario_idle_line *same = idle_at(r->out, failed_line);
    if (same || r->out->result != SCENARIO_PASSED)
        return same;
    return lang_is_line_watched(r, failed_line) ? first_to_fail(r->out) : NULL;
}

void lang_judge_idle_lines(lang_run *r, const scenario_overrides *o)
{
    scenario_outcome *out = r->out;
    if (out->failures_n || !(out->result == SCENARIO_PASSED || has_only_failed(out)))
        return;
    if (o && o->allows_idle_lines)
        return;
    const scenario_idle_line *idle = NULL;
    if (is_judged(r->s))
        idle = first_to_fail(out);
    else if (o && o->failed_line && !r->s->is_edited && !r->s->is_finding)
        idle = fails_again(r, o->failed_line);
    if (idle)
        fail_at(idle, out);
}
