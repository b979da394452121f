/* verdict.c - decides whether an idle line fails its run (see ../idle_lines.h). */
#include "scenarios/lang/effects/effects.h"

static bool has_key(const scenario_idle_keys *keys, uint32_t key)
{
    for (uint32_t i = 0; i < keys->n; i++)
        if (keys->at[i] == key)
            return true;
    return false;
}

bool scenario_fails_at_idle_lines(const scenario *s)
{
    return lang_is_strict(s);
}

scenario_idle_keys scenario_idle_keys_of(const scenario_outcome *outcome)
{
    scenario_idle_keys keys = {0};
    for (size_t i = 0; i < outcome->idle_n; i++)
        keys.at[keys.n++] = outcome->idle[i].key;
    return keys;
}

void scenario_idle_keys_intersect(scenario_idle_keys *keys, const scenario_idle_keys *other)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < keys->n; i++)
        if (has_key(other, keys->at[i]))
            keys->at[kept++] = keys->at[i];
    keys->n = kept;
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

scenario_idle_keys lang_suspect_lines(const scenario *s, const scenario_overrides *o,
                                      const scenario_outcome *out)
{
    scenario_idle_keys keys =
        is_judged(s) ? scenario_idle_keys_of(out) : (scenario_idle_keys){0};
    if (o && o->other_runs)
        scenario_idle_keys_intersect(&keys, &o->other_runs->idle);
    return keys;
}

void lang_fail_at_first_of(const scenario_idle_keys *keys, scenario_outcome *out)
{
    for (size_t i = 0; i < out->idle_n; i++) {
        if (has_key(keys, out->idle[i].key)) {
            fail_at(&out->idle[i], out);
            return;
        }
    }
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

static const scenario_idle_line *first_to_fail(const scenario *s, const scenario_overrides *o,
                                               const scenario_outcome *out)
{
    const scenario_idle_keys keys =
        s->combinations_n > 1 ? (scenario_idle_keys){0} : lang_suspect_lines(s, o, out);
    const scenario_idle_line *first = NULL;
    for (const scenario_idle_line *idle = out->idle; idle < out->idle + out->idle_n; idle++) {
        if (idle->idleness == SCENARIO_IDLE_IGNORED && out->result == SCENARIO_PASSED)
            return idle;
        const bool fails =
            idle->idleness == SCENARIO_IDLE_WRONG ||
            (idle->idleness != SCENARIO_IDLE_IGNORED && has_key(&keys, idle->key));
        if (fails && !first)
            first = idle;
    }
    return first;
}

void lang_judge_idle_lines(const scenario *s, const scenario_overrides *o,
                           scenario_outcome *out)
{
    if (out->failures_n || !(out->result == SCENARIO_PASSED || has_only_failed(out)))
        return;
    const uint32_t failed_line = o && !s->is_edited ? o->failed_line : 0;
    const scenario_idle_line *idle = failed_line    ? idle_at(out, failed_line)
                                     : is_judged(s) ? first_to_fail(s, o, out)
                                                    : NULL;
    if (idle)
        fail_at(idle, out);
}
