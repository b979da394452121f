/* tally.c - see tally.h. */
#include "tools/wavetank/load/tally.h"
#include "sim/going_on.h"

#include <inttypes.h>
#include <jansson.h>
#include <string.h>

enum { FIRST_REASON = TALLY_FAILED + 1 };

static const struct {
    const char *name, *words;
} reasons[TALLY_ENDS] = {
    [TALLY_UNSUPPORTED] = {"unsupported", "needed something that the engine cannot do"},
    [TALLY_CUT_SHORT] = {"cut_short",
                         "cut short at a limit of events, but not shown to be wrong"},
    [TALLY_EXCUSED] = {"excused", "stale lease reads after the clock skipped a leader's timer, "
                                  "which is a clock fault"},
    [TALLY_DOCUMENTED] = {"documented",
                          "stale lease reads, which the library documents as possible"},
    [TALLY_NO_PROMISE] = {"no_promise",
                          "missed a goal that Raft is not known to promise there"},
    [TALLY_FAILED_ALIKE] = {"failed_alike", "runs that fail in the same step in both builds"},
    [TALLY_NOT_COMPARED] = {"not_compared", "runs that were not compared to their end, because "
                                            "a build cannot play them"},
    [TALLY_OUTSIDE_MODEL] = {"outside_model", "failed after a fault outside Raft's model"},
    [TALLY_AFTER_WAIVER] = {"after_waiver", SIM_CANNOT_GO_ON_AFTER_WAIVER},
    [TALLY_DIVERGED] = {"diverged", "ended early, at a command that was impossible"},
    [TALLY_SKIPPED_LINES] = {"skipped_lines", "passed without some of their lines"},
    [TALLY_OVER_BUDGET] = {"over_budget", "did not end in their time"},
    [TALLY_GIVEN_UP] = {"given_up", "left out after many failures"},
    [TALLY_UNFINISHED] = {"unfinished", "interrupted"},
    [TALLY_UNRECORDED] = {"unrecorded",
                          "from a shard of another release, which does not record their end"},
};

tally_end tally_end_of(const search_verdict *verdict)
{
    return verdict->result == VERDICT_UNMET && verdict->endless ? TALLY_CUT_SHORT
           : verdict->excuse == EXCUSE_TIMER                    ? TALLY_EXCUSED
           : verdict->excuse == EXCUSE_WAIVER                   ? TALLY_AFTER_WAIVER
           : verdict->excuse == EXCUSE_DOCUMENTED               ? TALLY_DOCUMENTED
                                                                : TALLY_FAILED;
}

void tally_count_waivers(tally *t, const run_caveats *run)
{
    t->waived |= run->waived;
    for (uint32_t bit = 0; run->broken >> bit; bit++)
        t->broken[bit] += run->broken >> bit & 1;
}

static const char *id_of(uint32_t bit)
{
    return check_rules[check_waived_rule(bit)].id;
}

uint64_t tally_runs(const tally *t)
{
    uint64_t runs = 0;
    for (int end = 0; end < TALLY_ENDS; end++)
        runs += t->of[end];
    return runs;
}

static uint64_t count_not_judged(const tally *t)
{
    return tally_runs(t) - t->of[TALLY_JUDGED] - t->of[TALLY_FAILED];
}

void tally_add(tally *sum, const tally *part)
{
    for (int end = 0; end < TALLY_ENDS; end++)
        sum->of[end] += part->of[end];
    sum->waived |= part->waived;
    for (uint32_t bit = 0; part->waived >> bit; bit++)
        sum->broken[bit] += part->broken[bit];
}

bool tally_judged_none(const tally *t)
{
    return tally_runs(t) && count_not_judged(t) == tally_runs(t) && !t->of[TALLY_UNRECORDED];
}

void tally_put_waivers(const tally *t, sim_text *out)
{
    for (uint32_t bit = 0; t->waived >> bit; bit++)
        if (t->waived >> bit & 1)
            sim_text_format(out,
                            "\nwaived: %s, broken in %" PRIu64
                            " run%s. That does not show that it is safe.",
                            id_of(bit), t->broken[bit], sim_plural(t->broken[bit]));
}

void tally_put(const tally *t, bool is_comparison, const char *example, sim_text *out)
{
    sim_text_format(out, "runs: %" PRIu64 " judged to the end, %" PRIu64 " failed%s, ",
                    t->of[TALLY_JUDGED], t->of[TALLY_FAILED],
                    is_comparison ? " in the new build alone or differently" : "");
    sim_text_format(out, "%" PRIu64 " not judged", count_not_judged(t));
    for (int end = FIRST_REASON; end < TALLY_ENDS; end++) {
        if (t->of[end])
            sim_text_format(out, "\n  %s: %" PRIu64, reasons[end].words, t->of[end]);
        if (t->of[end] && end == TALLY_UNSUPPORTED && *example)
            sim_text_format(out, "\n    %s", example);
    }
    tally_put_waivers(t, out);
}

json_t *tally_as_json(const tally *t)
{
    json_t *not_judged = json_object();
    for (int end = FIRST_REASON; end < TALLY_ENDS; end++)
        if (t->of[end])
            json_object_set_new(not_judged, reasons[end].name,
                                json_integer((json_int_t)t->of[end]));
    json_t *waived = t->waived ? json_object() : NULL;
    for (uint32_t bit = 0; t->waived >> bit; bit++)
        if (t->waived >> bit & 1)
            json_object_set_new(waived, id_of(bit), json_integer((json_int_t)t->broken[bit]));
    return json_pack("{s:I, s:I, s:o, s:o*}", "judged", (json_int_t)t->of[TALLY_JUDGED],
                     "failed", (json_int_t)t->of[TALLY_FAILED], "not_judged", not_judged,
                     "waived", waived);
}

tally tally_from_json(json_t *object)
{
    tally t = {0};
    t.of[TALLY_JUDGED] = (uint64_t)json_integer_value(json_object_get(object, "judged"));
    t.of[TALLY_FAILED] = (uint64_t)json_integer_value(json_object_get(object, "failed"));
    json_t *all = json_object_get(object, "not_judged");
    for (void *at = json_object_iter(all); at; at = json_object_iter_next(all, at)) {
        int end = FIRST_REASON;
        while (end < TALLY_UNRECORDED &&
               strcmp(reasons[end].name, json_object_iter_key(at)) != 0)
            end++;
        t.of[end] += (uint64_t)json_integer_value(json_object_iter_value(at));
    }
    for (uint32_t bit = 0; check_waived_rule(bit) != RULE_COUNT; bit++) {
        const json_t *runs = json_object_get(json_object_get(object, "waived"), id_of(bit));
        t.waived |= (check_waivers)(runs != NULL) << bit;
        t.broken[bit] = (uint64_t)json_integer_value(runs);
    }
    return t;
}

void tally_add_to_junit(const tally *t, junit_suite *suite)
{
    junit_add_count(suite, "", "runs", tally_runs(t));
    junit_add_count(suite, "", "judged", t->of[TALLY_JUDGED]);
    junit_add_count(suite, "", "failed", t->of[TALLY_FAILED]);
    junit_add_count(suite, "", "not_judged", count_not_judged(t));
    for (int end = FIRST_REASON; end < TALLY_ENDS; end++)
        if (t->of[end])
            junit_add_count(suite, "not_judged.", reasons[end].name, t->of[end]);
    for (uint32_t bit = 0; t->waived >> bit; bit++)
        if (t->waived >> bit & 1)
            junit_add_count(suite, "waived.", id_of(bit), t->broken[bit]);
}
