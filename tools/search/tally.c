/* tally.c - see tally.h. */
#include "tools/search/tally.h"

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
    [TALLY_NO_PROMISE] =
        {"no_promise", "availability runs that missed a goal which Raft did not promise there"},
    [TALLY_FAILED_ALIKE] = {"failed_alike", "runs that fail in the same step in both builds"},
    [TALLY_NOT_COMPARED] = {"not_compared", "runs that were not compared to their end, because "
                                            "a build cannot play them"},
    [TALLY_OUTSIDE_MODEL] = {"outside_model", "failed after a fault outside Raft's model"},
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
           : verdict->excuse == EXCUSE_DOCUMENTED               ? TALLY_DOCUMENTED
                                                                : TALLY_FAILED;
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
}

bool tally_judged_none(const tally *t)
{
    return tally_runs(t) && count_not_judged(t) == tally_runs(t) && !t->of[TALLY_UNRECORDED];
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
}

json_t *tally_as_json(const tally *t)
{
    json_t *not_judged = json_object();
    for (int end = FIRST_REASON; end < TALLY_ENDS; end++)
        if (t->of[end])
            json_object_set_new(not_judged, reasons[end].name,
                                json_integer((json_int_t)t->of[end]));
    return json_pack("{s:I, s:I, s:o}", "judged", (json_int_t)t->of[TALLY_JUDGED], "failed",
                     (json_int_t)t->of[TALLY_FAILED], "not_judged", not_judged);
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
}
