/* clocks.c - the commands that set clocks, and make them run fast or slow. */
#include "scenarios/lang/commands/commands.h"

/* Nodes, and how much: a word with a sign in front; *bare is the word without it. */
static bool parse_signed(lang_parser *p, lang_args *out, lang_token *bare, int *sign)
{
    const lang_token *t = lang_parse_targets(p, &out->nodes) ? lang_need(p, "how much") : NULL;
    if (!t)
        return false;
    *bare = *t;
    *sign = t->text[0] == '-' ? -1 : 1;
    if (t->text[0] == '-' || t->text[0] == '+') {
        bare->text++;
        bare->len--;
    }
    return true;
}

static bool parse_skew(lang_parser *p, lang_args *out)
{
    lang_token bare;
    int sign;
    sim_us us;
    if (!parse_signed(p, out, &bare, &sign))
        return false;
    const lang_token *t = &p->tokens[p->at - 1];
    if (bare.quoted || !sim_parse_us(bare.text, bare.len, &us))
        return lang_mistake(
            p, t,
            "the amount is a jump, such as +200ms or -1s; for a clock that runs "
            "fast or slow, write: drift NODES PERCENT",
            "%s is no duration with a sign", lang_q(p, t));
    if (us > SIM_OPTION_US_MAX)
        return lang_mistake(p, t, "a year is the most: 8760h", "%s is too long", lang_q(p, t));
    out->amount = sign * (int64_t)us;
    return lang_parse_done(p);
}

static bool run_skew(lang_run *r, const lang_args *a)
{
    r->skewed += (uint64_t)(a->amount < 0 ? -a->amount : a->amount);
    if (r->skewed > LANG_TIME_MAX)
        return lang_refuse(r, "clocks can be set no further");
    for (sim_id id = 0; (id = sim_next(r->nodes, id));)
        sim_skew(r->t, id, a->amount);
    return true;
}

enum { DRIFT_PPM_MAX = 500000 };

static bool parse_drift(lang_parser *p, lang_args *out)
{
    lang_token bare;
    int sign;
    uint64_t ppm;
    if (!parse_signed(p, out, &bare, &sign))
        return false;
    const lang_token *t = &p->tokens[p->at - 1];
    if (bare.quoted || !sim_parse_ppm(bare.text, bare.len, &ppm))
        return lang_mistake(p, t, "the drift is a ratio, such as 1%, -0.5% or 1/200",
                            "%s is no ratio", lang_q(p, t));
    if (ppm > DRIFT_PPM_MAX)
        return lang_mistake(p, t, "at most 50%", "no clock drifts by %s", lang_q(p, t));
    out->amount = sign * (int64_t)ppm;
    return lang_parse_done(p);
}

static bool run_drift(lang_run *r, const lang_args *a)
{
    for (sim_id id = 0; (id = sim_next(r->nodes, id));)
        sim_drift(r->t, id, a->amount);
    return true;
}

/* ---- the table --------------------------------------------------------------------- */

const scenario_command_info lang_clock_commands[] = {
    {.name = "skew",
     .forms = "skew NODES +DURATION\nskew NODES -DURATION",
     .summary = "Sets a node's clock forward or back.",
     .text =
         "Raft measures only durations, so a clock jump makes timers fire early or late. Only "
         "leases (`lease_reads`) depend on clocks for safety: a voter whose clock jumps "
         "forward considers the lease expired, and can help to elect a new leader while the "
         "old one still serves reads locally.",
     .example = "cluster 3\n"
                "skew n2 +200ms\n"
                "await leader within 5s\n",
     .guesses = LANG_GUESSES({"clock clocks clock-skew clock-jump jump time-jump set-clock",
                              "skew {n1} {+200ms}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_FAULT,
                              .parse = parse_skew,
                              .run = run_skew,
                              .fault = SIM_FAULT_CLOCK}},
    {.name = "drift",
     .forms = "drift NODES PERCENT",
     .summary = "Makes a node's clock run fast, or slow if the value is negative.",
     .text = "`drift n2 1%` gains 10ms per second. The limit is 50%. The option `clock_drift` "
             "gives every node its own drift.",
     .example = "cluster 3\n"
                "drift n2 -5%\n"
                "await leader within 5s\n",
     .guesses = LANG_GUESSES({"clock clocks clock-drift clock-rate", "drift {n1} {1%}", NULL}),
     .ops =
         &(const lang_ops){.role = SCENARIO_ROLE_FAULT,
                           .undo = "drift TARGET 0%",
                           .disturbances = LANG_DISTURBANCES(
                               {.line = "drift {NODE} 40%", .words = "NODE's clock runs fast"}),
                           .parse = parse_drift,
                           .watch = lang_watch_drift,
                           .run = run_drift,
                           .fault = SIM_FAULT_CLOCK}},
    {0},
};
