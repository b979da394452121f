/* time.c - the commands that let time flow. */
#include "scenarios/lang/commands/commands.h"
#include "sim/measures.h"

static bool parse_advance(lang_parser *p, lang_args *out)
{
    return lang_parse_us(p, "the time", &out->us) && lang_parse_done(p);
}

static bool run_advance(lang_run *r, const lang_args *a)
{
    return sim_advance(r->t, a->us, &r->error);
}

static bool parse_await(lang_parser *p, lang_args *out)
{
    out->condition = lang_parse_condition(p);
    return out->condition && lang_need_word(p, "within") &&
           lang_parse_us(p, "the time", &out->us) && lang_parse_done(p);
}

static bool parse_never(lang_parser *p, lang_args *out)
{
    out->passes_unmet = true;
    return parse_await(p, out);
}

static bool wait_for_condition(lang_run *r, const lang_args *a)
{
    if (r->s->asks_measures)
        lang_watch_bounds(r, a->condition);
    const bool came = sim_await(r->t, a->us, lang_is_met, r, &r->error);
    sim_measure_unwatch(r->t);
    return came;
}

static bool run_await(lang_run *r, const lang_args *a)
{
    if (!lang_check_latencies(r, a->condition))
        return false;
    r->awaited = a->condition;
    const sim_us began = sim_now(r->t);
    const bool came = wait_for_condition(r, a);
    sim_measure_wait(r->t, r->step->trace_line, began, came);
    return came;
}

static bool run_never(lang_run *r, const lang_args *a)
{
    if (!lang_check_latencies(r, a->condition))
        return false;
    r->awaited = a->condition;
    const bool came = wait_for_condition(r, a);
    r->awaited = NULL; /* that it does not hold is no failure */
    if (!came && r->error.no_progress)
        return false;
    const bool has_ended = sim_violation(r->t) || (r->stop && *r->stop);
    if (!came && (has_ended || !lang_may_hold(r, a->condition)))
        return true;
    sim_text expected = {0}, actual = {0};
    lang_parts parts;
    lang_describe(r, a->condition, &expected, &actual);
    lang_tell_expectation(r, lang_format(&r->out->arena, "never %s", a->condition->text),
                          actual.at ? actual.at : "", false,
                          lang_deciding_parts(r, a->condition, &parts));
    const char *why = lang_format(&r->out->arena, "it came to hold: %s", a->condition->text);
    if (!came)
        why = lang_format(&r->out->arena, "%s: %s",
                          r->s->asks_measures ? "it may still come to hold"
                                              : "it needs a value that is missing",
                          actual.at);
    sim_text_free(&expected);
    sim_text_free(&actual);
    return lang_refuse(r, why);
}

/* ---- the table --------------------------------------------------------------------- */

const scenario_command_info lang_time_commands[] = {
    {.name = "advance",
     .forms = "advance DURATION",
     .summary = "Lets time run for this duration.",
     .text = "Messages and writes take their latency, and timers fire when due. Overdue "
             "events come first. If there are more events than the option `advance_limit` "
             "allows, the run ends with the result `no progress`.",
     .example = "cluster 3\n"
                "advance 2s\n"
                "expect leader\n"
                "expect all commit 1\n",
     .guesses = LANG_GUESSES(
         {"let+pass await sleep wait tick ticks elapse run run-for periodic-one periodic-all "
          "time after pause delay settle step simulate fast-forward",
 "advance {2s}", NULL},
 {"at", "advance 2s", "this counts from the line before it"}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_WAIT,
                              .step = SCENARIO_STEP_FLOW,
                              .classes = SCENARIO_HIDES_STEPS,
                              .parse = parse_advance,
                              .run = run_advance}},
    {.name = "await",
     .forms = "await CONDITION within DURATION",
     .summary = "Lets time run until the condition holds.",
     .text = "The condition is checked at the start and after every event. The scenario fails "
             "if it does not hold within the duration.",
     .example = "cluster 5\n"
                "await leader within 5s\n"
                "await all commit 1 within 1s\n",
     .guesses = LANG_GUESSES(
         {"eventually wait wait-for wait-until until run-until within poll expect+eventually "
          "expect+within expect+in expect+after assert+eventually assert+within settle+within "
          "advance+until",
          "await {...leader} within {2s}", NULL},
         {"wait-for-leader wait-leader await-leader any-leader election elect+any "
          "elect+within",
          "await leader within {2s}", NULL},
         {"elect+new", "await leader other than n1 within {2s}", "name the old leader"}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_CHECKED_WAIT,
                              .step = SCENARIO_STEP_FLOW,
                              .parse = parse_await,
                              .run = run_await}},
    {.name = "never",
     .forms = "never CONDITION within DURATION",
     .summary = "Lets time run, and fails if the condition ever holds.",
     .text = "`never n2 n3 leader` fails as soon as one of them leads. `never not n2 n3 up` "
             "means that both are always up.",
     .example = "cluster 3\n"
                "crash n1 n2\n"
                "never leader within 5s\n",
     .guesses = LANG_GUESSES(
         {"forbid expect+never assert+never", "never {...leader} within {2s}", NULL},
         {"always stays invariant consistently expect+for expect+always expect+stays "
          "expect+remains",
          "never not {...n1 leader} within {2s}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_CHECKED_WAIT,
                              .step = SCENARIO_STEP_FLOW,
                              .parse = parse_never,
                              .run = run_never}},
    {0},
};
