/* measures.c - the conditions that bound a measure: `outage` and `elections`. */
#include "sim/measures.h"
#include "scenarios/lang/conditions/conditions.h"

#include <inttypes.h>

static bool is_simulated(const scenario_source *source)
{
    return source == &lang_simulated_source;
}

/* Before the first measured section, a bound could not fail. */
static bool ask_measures(lang_parser *p)
{
    p->s->asks_measures = true;
    lang_part(p, SCENARIO_PART_MEASURE, p->at - 1, 0);
    bool is_measured = p->dry || !p->s->sections_n;
    for (size_t i = 0; !is_measured && i < p->s->sections_n; i++)
        is_measured = !p->s->sections[i].prepare;
    return is_measured || lang_mistake(p, &p->tokens[p->at - 1],
                                       "begin a 'section' before the lines to measure",
                                       "nothing is measured in a 'prepare' section");
}

static bool parse_outage(lang_parser *p, lang_predicate *out)
{
    const lang_token *name = &p->tokens[p->at - 1];
    if (!ask_measures(p) || !lang_parse_bound(p, out))
        return false;
    if (!out->at_least && !out->at_most)
        return lang_mistake(p, name, "write, for instance: expect outage at most 1s",
                            "'at most' or 'at least' must follow 'outage'");
    return lang_parse_us(p, "the outage", &out->number) &&
           (p->s->has_load || p->dry ||
            lang_mistake(p, name, "write before the fault: load \"add 1\" every 10ms",
                         "'outage' needs a 'load' in an earlier line"));
}

static bool outage_holds(lang_run *r, const lang_predicate *t)
{
    return lang_number_is(t, sim_measured_outage(r->t).length);
}

static bool outage_is_short(lang_run *r, const lang_predicate *t)
{
    return t->at_least && !outage_holds(r, t);
}

static void show_outage(lang_run *r, const lang_predicate *t, sim_text *out)
{
    (void)t;
    const sim_outage outage = sim_measured_outage(r->t);
    sim_text_put(out, "outage ");
    sim_text_us(out, outage.length);
    if (!outage.length)
        return;
    sim_text_put(out, ", from ");
    sim_text_us(out, outage.began);
    sim_text_put(out, outage.is_open ? " and still at " : " to ");
    sim_text_us(out, outage.began + outage.length);
}

static void add_times(lang_run *r, lang_parts *out)
{
    const sim_outage outage = sim_measured_outage(r->t);
    lang_add_part(out, (sim_condition_part){SIM_PART_OUTAGE_BEGAN, "", "", "holds"},
                  outage.began);
    lang_add_part(out, (sim_condition_part){SIM_PART_OUTAGE_ENDED, "", "", "holds"},
                  outage.began + outage.length);
}

static bool parse_elections(lang_parser *p, lang_predicate *out)
{
    return ask_measures(p) && lang_parse_value(p, out);
}

static bool elections_hold(lang_run *r, const lang_predicate *t)
{
    return lang_number_is(t, sim_measured_elections(r->t));
}

static void show_elections(lang_run *r, const lang_predicate *t, sim_text *out)
{
    (void)t;
    sim_text_format(out, "elections %" PRIu64, sim_measured_elections(r->t));
}

const scenario_command_info lang_measure_conditions[] = {
    {.name = "outage",
     .forms = "outage at least|most DURATION",
     .summary = "The longest time that the `load` has gone without an acknowledgment so far.",
     .text = "It begins when a write is due, and ends when any write of the load succeeds. "
             "`prepare` sections do not count.",
     .example = "cluster 3\nelect n1\nload \"add 1\" every 10ms\ncrash n1\nadvance 2s\n"
                "expect outage at least 100ms\nexpect outage at most 1s\n",
     .guesses = LANG_GUESSES({"downtime unavailability", "expect *outage* at most {1s}", NULL}),
     .ops = &(const lang_ops){.available = is_simulated,
                              .cluster_parse = parse_outage,
                              .cluster_holds = outage_holds,
                              .cluster_pending = outage_is_short,
                              .cluster_actual = show_outage,
                              .cluster_evidence = add_times}},
    {.name = "elections",
     .forms = "elections [at least|most] N",
     .summary = "How much the highest term has risen so far.",
     .text =
         "An election without a winner counts, and a pre-vote does not. Neither do `prepare` "
         "sections and presets.",
     .example = "cluster 3\npreset elected n1\nadvance 1s\nexpect elections 0\nelect n2\n"
                "expect elections at least 1\n",
     .guesses = LANG_GUESSES({"election-count", "expect *elections* at most {2}", NULL}),
     .ops = &(const lang_ops){.available = is_simulated,
                              .cluster_parse = parse_elections,
                              .cluster_holds = elections_hold,
                              .cluster_actual = show_elections}},
    {0},
};
