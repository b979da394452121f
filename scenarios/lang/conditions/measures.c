/* measures.c - the conditions that bound a measure, such as `outage` and `elections`. */
#include "sim/measures.h"
#include "scenarios/lang/conditions/conditions.h"

#include <ctype.h>
#include <inttypes.h>

enum { ALL_PPM = 1000000 };

static bool is_simulated(const scenario_source *source)
{
    return source == &lang_simulated_source;
}

bool lang_is_measure(const scenario_command_info *condition)
{
    return condition->ops->available == is_simulated;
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

/* ---- loads ------------------------------------------------------------------------------- */

/* `[of NAME]` */
static bool parse_client(lang_parser *p, lang_predicate *out)
{
    if (!lang_take_if(p, "of"))
        return true;
    const lang_token *t = lang_need(p, "the name of a load");
    if (!t || !lang_need_load(p, t))
        return false;
    const lang_load *load = lang_load_named(p->s, t->text);
    out->text = t->text;
    if (!load || out->what->ops->loads & (load->reads ? SIM_READERS : SIM_WRITERS))
        return true;
    const char *verb = load->reads ? "read" : "write";
    const char *hint = strstr(out->what->forms, "DURATION")
                           ? lang_format(p->arena, "ask for its '%s_latency'", verb)
                           : lang_format(p->arena, "ask for its 'unserved_%ss'", verb);
    return lang_mistake(p, t, hint, "%s only %ss", lang_q(p, t), verb);
}

/* Reports a measure without an earlier load of one of these sorts: SIM_WRITERS, SIM_READERS. */
static bool need_load(lang_parser *p, const lang_token *name, unsigned sorts)
{
    if (p->dry || (sorts & SIM_WRITERS && p->s->has_writer) ||
        (sorts & SIM_READERS && p->s->has_reader))
        return true;
    const bool reads = sorts == SIM_READERS;
    const char *which = "";
    if (reads)
        which = "that reads ";
    else if (p->s->has_reader)
        which = "that writes ";
    return lang_mistake(p, name,
                        lang_format(p->arena,
                                    "write before the fault: load %s\"%s\" every 10ms",
                                    reads ? "alice read " : "", lang_app_example(p, reads)),
                        "%s needs a 'load' %sin an earlier line", lang_q(p, name), which);
}

static sim_load_total total_of(const lang_run *r, const lang_predicate *t)
{
    return sim_measured_loads(r->t, t->text, t->what->ops->loads);
}

static void put_subject(const lang_predicate *t, const char *client, sim_text *out)
{
    sim_text_format(out, "%s ", t->what->name);
    if (client && *client)
        sim_text_format(out, "of %s ", client);
}

/* A lower bound that has not been reached yet may still hold later. */
static bool is_short(lang_run *r, const lang_predicate *t)
{
    return lang_is_lower_bound(t->relation) && !t->what->ops->cluster_holds(r, t);
}

/* When a row's `cluster_evidence` is called, the last part is that of its own predicate. */
static uint32_t own_part(const lang_parts *parts)
{
    return parts->n - 1;
}

/* Names the load that the predicate's part is about, and adds the times of the longest outage.
 */
static void add_gap(const sim_load_total *total, const char *about, lang_parts *out)
{
    out->about[own_part(out)] = about ? about : "";
    lang_add_part(out, (sim_condition_part){SIM_PART_OUTAGE_BEGAN, total->client, "", "holds"},
                  total->longest.began);
    lang_add_part(out, (sim_condition_part){SIM_PART_OUTAGE_ENDED, total->client, "", "holds"},
                  total->longest.ended);
}

/* Whether more time could still change the result, if the value is only a lower bound. */
static bool may_change(lang_run *r, const lang_predicate *t)
{
    const bool changes_at_number = t->relation == LANG_AT_LEAST || t->relation == LANG_BELOW;
    lang_predicate not_passed = *t;
    not_passed.relation = changes_at_number ? LANG_BELOW : LANG_AT_MOST;
    return t->what->ops->cluster_holds(r, &not_passed);
}

/* A wait would end at once, before the latest fault has had any effect on the loads. */
static bool is_untested(const lang_predicate *t, const sim_load_total *total)
{
    return t->is_awaited && total->is_untested;
}

/* An outage may last beyond the end of its load.  A count cannot rise after that, and a latency
 * changes only while a request waits. */
static bool is_final(const lang_predicate *t, const sim_load_total *total)
{
    const lang_ops *ops = t->what->ops;
    if (total->is_on || ops->loads == (SIM_WRITERS | SIM_READERS))
        return false;
    return !total->under_way || ops->cluster_pending;
}

/* Requests that are simply under way leave nothing open; see sim_gap.is_incomplete. */
static bool is_open_for_loads(lang_run *r, const lang_predicate *t)
{
    const sim_load_total total = total_of(r, t);
    if (!total.intervals)
        return true;
    return !is_final(t, &total) && (total.is_incomplete || is_untested(t, &total)) &&
           may_change(r, t);
}

static void put_why_open(lang_run *r, const lang_predicate *t, sim_text *out)
{
    if (!is_open_for_loads(r, t))
        return;
    const sim_load_total total = total_of(r, t);
    if (!total.intervals)
        sim_text_put(out, ", but nothing was measured");
    else if (total.is_incomplete)
        sim_text_put(out, ", but an outage has not ended");
    else
        sim_text_put(out, ", but no request has succeeded since the last fault");
}

void lang_watch_bounds(lang_run *r, const lang_condition *c)
{
    for (uint32_t i = 0; i < c->n; i++) {
        const lang_predicate *t = c->atoms[i].predicates;
        const unsigned loads = t->what->ops->loads;
        const sim_us outage = t->number + (t->relation == LANG_ABOVE);
        if (loads) /* only an outage concerns both sorts */
            sim_measure_watch(r->t, loads == (SIM_WRITERS | SIM_READERS) ? outage : 0);
    }
}

/* ---- outage ------------------------------------------------------------------------------ */

static bool parse_duration(lang_parser *p, lang_predicate *out)
{
    const lang_token *name = &p->tokens[p->at - 1];
    const unsigned loads = out->what->ops->loads;
    if (!ask_measures(p) || (loads && !parse_client(p, out)))
        return false;
    const uint32_t relation_at = p->at;
    if (!lang_parse_bound(p, out))
        return false;
    if (p->at == relation_at)
        return lang_mistake(
            p,
            lang_peek(p) && !isdigit((unsigned char)*lang_peek(p)->text) ? lang_peek(p) : name,
            lang_format(p->arena, "the form is: expect %s%s at most DURATION, such as 200ms",
                        name->text, p->s->loads && loads ? " [of NAME]" : ""),
            "'at most' or 'at least' must follow '%s'", name->text);
    return lang_parse_us(p, lang_format(p->arena, "the %s", name->text), &out->number) &&
           (!loads || need_load(p, name, loads));
}

static bool outage_holds(lang_run *r, const lang_predicate *t)
{
    const sim_load_total total = total_of(r, t);
    return lang_number_is(t, sim_gap_length(&total.longest));
}

static void show_outage(lang_run *r, const lang_predicate *t, sim_text *out)
{
    const sim_load_total total = total_of(r, t);
    const sim_gap *gap = &total.longest;
    put_subject(t, total.client, out);
    sim_text_us(out, sim_gap_length(gap));
    if (sim_gap_length(gap)) {
        sim_text_put(out, ", from ");
        sim_text_us(out, gap->began);
        sim_text_put(out, gap->is_served ? " to " : " and still at ");
        sim_text_us(out, gap->ended);
        sim_text_put(out, gap->unobserved ? ", without the skipped time" : "");
    }
    put_why_open(r, t, out);
}

static void add_outage(lang_run *r, const lang_predicate *t, lang_parts *out)
{
    const sim_load_total total = total_of(r, t);
    add_gap(&total, total.client, out);
}

/* ---- unserved writes and reads ----------------------------------------------------------- */

static bool parse_amount(lang_parser *p, lang_predicate *out)
{
    const lang_token *t = lang_peek(p);
    out->is_share = t && !t->quoted && strpbrk(t->text, "%/");
    if (!out->is_share)
        return lang_parse_number(p, "the count", 0, UINT64_MAX, &out->number);
    lang_take(p);
    return (sim_parse_ppm(t->text, t->len, &out->number) && out->number <= ALL_PPM) ||
           lang_mistake(p, t, "write a count such as 5, or a share such as 0.5%",
                        "%s is no share from 0%% to 100%%", lang_q(p, t));
}

static bool parse_unserved(lang_parser *p, lang_predicate *out)
{
    const lang_token *name = &p->tokens[p->at - 1];
    return ask_measures(p) && parse_client(p, out) && lang_parse_bound(p, out) &&
           parse_amount(p, out) && need_load(p, name, out->what->ops->loads);
}

static bool unserved_holds(lang_run *r, const lang_predicate *t)
{
    const sim_load_total total = total_of(r, t);
    if (!t->is_share || !total.intervals)
        return lang_number_is(t, total.unserved);
    /* The share as a count, in two parts so that no product overflows. */
    const uint64_t rest = total.intervals % ALL_PPM * t->number;
    const uint64_t count = (total.intervals / ALL_PPM * t->number) + (rest / ALL_PPM);
    /* Both sides are doubled, so that an odd number stands for a count with a fraction. */
    return lang_relation_holds(t->relation, 2 * total.unserved,
                               (2 * count) + (rest % ALL_PPM != 0));
}

static void show_unserved(lang_run *r, const lang_predicate *t, sim_text *out)
{
    const sim_load_total total = total_of(r, t);
    put_subject(t, t->text, out);
    sim_text_format(out, "%" PRIu64 " of %" PRIu64, total.unserved, total.intervals);
    if (total.unserved) {
        sim_text_put(out, " (");
        sim_text_decimal(
            out, ((total.unserved * 10000) + (total.intervals / 2)) / total.intervals, 100);
        sim_text_put(out, "%)");
    }
    if (total.under_way)
        sim_text_format(out, ", with %" PRIu64 " still under way", total.under_way);
    put_why_open(r, t, out);
}

static void add_unserved(lang_run *r, const lang_predicate *t, lang_parts *out)
{
    const sim_load_total total = total_of(r, t);
    if (t->is_share) /* its number is in millionths, and no count to reach */
        out->wanted[own_part(out)] = "";
    add_gap(&total, t->text, out);
}

/* ---- elections --------------------------------------------------------------------------- */

static bool parse_count(lang_parser *p, lang_predicate *out)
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

/* ---- latencies, catching up and messages ------------------------------------------------- */

/* These measures are the details.  They share their functions, and are read by their kind. */

static sim_measure_kind kind_of(const lang_predicate *t)
{
    sim_measure_kind kind = 0;
    while (strcmp(sim_measure_table[kind].name, t->what->name) != 0)
        kind++;
    return kind;
}

static bool parse_detail(lang_parser *p, lang_predicate *out)
{
    p->s->asks_details = true;
    return sim_measure_table[kind_of(out)].is_duration ? parse_duration(p, out)
                                                       : parse_count(p, out);
}

static bool detail_holds(lang_run *r, const lang_predicate *t)
{
    sim_measure_value v;
    return sim_measured_detail(r->t, kind_of(t), t->text, &v) && lang_number_is(t, v.value);
}

static bool is_detail_open(lang_run *r, const lang_predicate *t)
{
    sim_measure_value v;
    if (!sim_measured_detail(r->t, kind_of(t), t->text, &v))
        return true;
    if (v.is_lower_bound)
        return may_change(r, t);
    return t->what->ops->loads && is_open_for_loads(r, t);
}

/* Whether the value of `slowest_write` is the age of a write that has no answer yet. */
static bool is_age(const lang_run *r, const lang_predicate *t, const sim_measure_value *v)
{
    return v->kind == SIM_MEASURE_SLOWEST_WRITE && v->value &&
           v->value == sim_measured_waiting_write(r->t, t->text);
}

static void show_detail(lang_run *r, const lang_predicate *t, sim_text *out)
{
    sim_measure_value v;
    put_subject(t, t->text, out);
    if (!sim_measured_detail(r->t, kind_of(t), t->text, &v)) {
        sim_text_format(out, "without a value, because %s",
                        t->what->ops->loads ? "no such request has succeeded"
                                            : "no repair has followed the last fault");
        return;
    }
    if (sim_measure_table[v.kind].is_duration)
        sim_text_us(out, v.value);
    else
        sim_text_u64(out, v.value);
    if (is_age(r, t, &v))
        sim_text_put(out, ", and that write still waits");
    else if (t->what->ops->loads && is_open_for_loads(r, t))
        put_why_open(r, t, out);
    else if (v.is_lower_bound && may_change(r, t) && t->what->ops->loads)
        sim_text_put(out, ", but another write still waits");
    else if (v.is_lower_bound && !t->what->ops->loads)
        sim_text_put(out, " and not finished");
}

static void add_latency(lang_run *r, const lang_predicate *t, lang_parts *out)
{
    sim_measure_value v;
    if (!t->what->ops->loads || !sim_measured_detail(r->t, kind_of(t), t->text, &v))
        return;
    const bool is_unfinished = is_age(r, t, &v) || is_detail_open(r, t);
    lang_add_part(out,
                  (sim_condition_part){SIM_PART_LATENCY, t->text ? t->text : "", "", "holds"},
                  is_unfinished ? 0 : v.value);
}

#define DETAIL_OF(sorts)                                                                       \
    &(const lang_ops){.available = is_simulated,                                               \
                      .loads = (sorts),                                                        \
                      .cluster_parse = parse_detail,                                           \
                      .cluster_holds = detail_holds,                                           \
                      .cluster_actual = show_detail,                                           \
                      .cluster_is_open = is_detail_open,                                       \
                      .cluster_evidence = add_latency}

const scenario_command_info lang_measure_conditions[] = {
    {.name = "outage",
     .forms = "outage [of NAME] at least|most DURATION",
     .summary = "The longest time that a `load` has gone without a success so far.",
     .text = "An outage begins when a request is due, and ends when any request of that load "
             "succeeds. Without `of`, it is the longest of any load. `prepare` sections do not "
             "count. An upper bound fails if nothing was measured, or if service has not "
             "returned. `await` also waits for a success after the last fault.",
     .example = "cluster 3\nelect n1\nload \"add 1\" every 10ms\ncrash n1\nadvance 2s\n"
                "expect outage at least 100ms\nexpect outage at most 1s\n",
     .guesses = LANG_GUESSES(
         {"downtime unavailability outages unavailable max-outage failover-time failover",
          "expect *outage* at most {1s}", NULL},
         {"slowest-read", "expect *outage* at most {1s}",
          "a slow read counts as an outage of its load"}),
     .ops = &(const lang_ops){.available = is_simulated,
                              .loads = SIM_WRITERS | SIM_READERS,
                              .cluster_parse = parse_duration,
                              .cluster_holds = outage_holds,
                              .cluster_pending = is_short,
                              .cluster_is_open = is_open_for_loads,
                              .cluster_actual = show_outage,
                              .cluster_evidence = add_outage}},
    {.name = "unserved_writes",
     .forms = "unserved_writes [of NAME] [at least|most] N|PERCENT",
     .summary = "The intervals of a `load` in which its write has not succeeded so far.",
     .text = "A percentage is relative to all intervals of the load. Without `of`, all loads "
             "that write count together. Writes that are still under way count too, so for an "
             "exact number, turn the load off and let them finish. As with `outage`, an upper "
             "bound fails until service has returned, unless the load is off.",
     .example = "cluster 3\nelect n1\nload \"add 1\" every 50ms\ncrash n1\nadvance 2s\n"
                "expect unserved_writes at least 1\nexpect unserved_writes at most 50%\n",
     .guesses =
         LANG_GUESSES({"unserved failed-writes failed-requests error-rate errors failures",
                       "expect *unserved_writes* at most {1%}", NULL},
                      {"availability", "expect unserved_writes at most 1%", NULL}),
     .ops = &(const lang_ops){.available = is_simulated,
                              .loads = SIM_WRITERS,
                              .cluster_parse = parse_unserved,
                              .cluster_holds = unserved_holds,
                              .cluster_pending = is_short,
                              .cluster_is_open = is_open_for_loads,
                              .cluster_actual = show_unserved,
                              .cluster_evidence = add_unserved}},
    {.name = "unserved_reads",
     .forms = "unserved_reads [of NAME] [at least|most] N|PERCENT",
     .summary = "The intervals of a `load` in which its read has not succeeded so far.",
     .text = "It is like `unserved_writes`, for the loads that read.",
     .example = "cluster 3\nelect n1\nload carol read \"get\" every 50ms\nadvance 1s\n"
                "expect unserved_reads of carol at most 1%\n",
     .guesses = LANG_GUESSES({"failed-reads", "expect *unserved_reads* at most {1%}", NULL}),
     .ops = &(const lang_ops){.available = is_simulated,
                              .loads = SIM_READERS,
                              .cluster_parse = parse_unserved,
                              .cluster_holds = unserved_holds,
                              .cluster_pending = is_short,
                              .cluster_is_open = is_open_for_loads,
                              .cluster_actual = show_unserved,
                              .cluster_evidence = add_unserved}},
    {.name = "elections",
     .forms = "elections [at least|most] N",
     .summary = "How much the highest term has risen so far.",
     .text =
         "An election without a winner counts, and a pre-vote does not. Neither do `prepare` "
         "sections and presets.",
     .example = "cluster 3\npreset elected n1\nadvance 1s\nexpect elections 0\nelect n2\n"
                "expect elections at least 1\n",
     .guesses =
         LANG_GUESSES({"election-count election", "expect *elections* at most {2}", NULL}),
     .ops = &(const lang_ops){.available = is_simulated,
                              .cluster_parse = parse_count,
                              .cluster_holds = elections_hold,
                              .cluster_actual = show_elections}},
    {.name = "write_latency",
     .forms = "write_latency [of NAME] at least|most DURATION",
     .summary = "The median time that the successful writes of a `load` have taken so far.",
     .text = "Without `of`, all loads that write count together. Until a write has succeeded, "
             "no bound holds.",
     .example = "cluster 3\nelect n1\nload \"add 1\" every 50ms\nadvance 1s\n"
                "expect write_latency at most 20ms\n",
     .guesses = LANG_GUESSES({"latency median-latency response-time commit-latency p50",
                              "expect *write_latency* at most {50ms}", NULL}),
     .ops = DETAIL_OF(SIM_WRITERS)},
    {.name = "slowest_write",
     .forms = "slowest_write [of NAME] at least|most DURATION",
     .summary = "The longest time that a write of a `load` has taken so far.",
     .text = "It is like `write_latency`. A write that still waits counts with its age. One "
             "that has failed does not count, so bound `outage` or `unserved_writes` too.",
     .example = "cluster 3\nelect n1\nload \"add 1\" every 50ms\nadvance 1s\n"
                "expect slowest_write at most 100ms\n",
     .guesses = LANG_GUESSES({"max-latency worst-latency tail-latency slowest-write",
                              "expect *slowest_write* at most {100ms}", NULL},
                             {"p99 p95 p99-latency", "expect *slowest_write* at most {100ms}",
                              "this is the maximum, and no percentile"}),
     .ops = DETAIL_OF(SIM_WRITERS)},
    {.name = "read_latency",
     .forms = "read_latency [of NAME] at least|most DURATION",
     .summary = "The median time that the successful reads of a `load` have taken so far.",
     .text = "It is like `write_latency`, for the loads that read.",
     .example = "cluster 3\nelect n1\nload carol read \"get\" every 50ms\nadvance 1s\n"
                "expect read_latency of carol at most 50ms\n",
     .guesses = LANG_GUESSES({"read-time", "expect *read_latency* at most {50ms}", NULL}),
     .ops = DETAIL_OF(SIM_READERS)},
    {.name = "catch_up",
     .forms = "catch_up at least|most DURATION",
     .summary = "The time from the end of the last fault until the running members have "
                "caught up.",
     .text = "Each must have applied what was committed when that fault ended. Until then, "
             "no upper bound holds. After a later fault, no bound holds at all.",
     .example = "cluster 3\nelect n1\ncrash n3\npropose n1 \"add 1\"\nsettle\nrestart n3\n"
                "advance 1s\nexpect catch_up at most 500ms\n",
     .guesses =
         LANG_GUESSES({"catch-up-time recovery-time", "expect *catch_up* at most {1s}", NULL}),
     .ops = DETAIL_OF(0)},
    {.name = "messages",
     .forms = "messages [at least|most] N",
     .summary = "How many messages the nodes have sent so far.",
     .text = "Forged messages and `prepare` sections do not count. For those in flight, see "
             "`queue`.",
     .example = "cluster 3\nelect n1\nadvance 1s\nexpect messages at most 200\n",
     .guesses = LANG_GUESSES({"traffic", "expect *messages* at most {1000}", NULL}),
     .ops = DETAIL_OF(0)},
    {0},
};
