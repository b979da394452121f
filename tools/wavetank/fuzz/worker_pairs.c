/* worker_pairs.c - reports what a seed shows about the two builds of `fuzz --against`.
 *
 * A seed can give several results: a difference between the builds' events, a failure of each
 * build, and a change in a measure.  It counts once in the tally all the same.
 *
 * `pair` is the seed's run on both builds.  `plain` is the second run that some seeds have; see
 * judge_plain_run().  A drill is the manual's "availability run" (drill.h). */
#include "scenarios/search/story.h"
#include "tools/wavetank/fuzz/service.h"
#include "tools/wavetank/fuzz/worker_parts.h"

#include <string.h>

void worker_show_step(const char *story, bool isolate, worker_message *message)
{
    difference found;
    difference_find(&(difference_trial){.text = story, .isolate = isolate}, &found);
    if (strcmp(found.step.verdict.cause, message->verdict.cause) == 0)
        message->step = found.step.shown;
}

static sim_text cause_in_step(const paired_run *pair, build_side side)
{
    const bool fails = pair->compared.step.fails[side] && pair->on[side].fails;
    return pool_text(fails ? pair->on[side].verdict.cause : "");
}

/* One change can alter every run.  A worker's seeds ascend, so only its first runs of a cause
 * can become examples.  The others are only counted, which takes no further run.  Returns
 * false if a build has turned out not to be repeatable. */
static bool report_difference(const campaign *c, const worker_slot *slot,
                              const paired_run *pair)
{
    const search_verdict *verdict = &pair->compared.step.verdict;
    const char *text = pair->text.at;
    const bool isolate = pair->isolate;
    worker_message found = {
        .kind = WORKER_FOUND, .seed = slot->run.seed, .isolate = isolate, .verdict = *verdict};
    uint32_t *examined = worker_examined_runs(verdict->cause);
    sim_text story = sim_text_of("");
    const uint32_t examples_max = c->allows_differences ? 1 : worker_examples_max();
    if (!verdict->took_another_course && !known_find(&c->known, verdict) &&
        *examined < examples_max) {
        difference again;
        difference_find(
            &(difference_trial){
                .text = text, .isolate = isolate, .outlines = true, .confirms = !*examined},
            &again);
        found.verdict = again.step.verdict;
        /* Two comparisons of one scenario that disagree are "not repeatable". */
        if (!found.verdict.took_another_course &&
            strcmp(found.verdict.cause, verdict->cause) != 0)
            found.verdict = second_look_verdict(BUILDS, VERDICT_PASSED);
        if (!found.verdict.took_another_course) {
            ++*examined;
            search_write_story(text, &again.outline, &story);
            worker_show_step(story.at, isolate, &found);
        }
    }
    POOL_CLEAR_PADDING(&found);
    pool_reply(&(pool_message){.head = &found,
                               .head_bytes = sizeof found,
                               .texts = {pair->text, story, cause_in_step(pair, BUILD_NEW),
                                         cause_in_step(pair, BUILD_OLD)},
                               .more = true});
    sim_text_free(&story);
    return !found.verdict.took_another_course;
}

/* Here too, only a worker's first run of a cause can become its example. */
static bool is_unproved(const char *cause)
{
    return !*worker_examined_runs(cause);
}

static void report_change(uint64_t seed, const service_change *change)
{
    ++*worker_examined_runs(change->verdict.cause);
    worker_reply((worker_message){.kind = WORKER_MEASURED,
                                  .seed = seed,
                                  .verdict = change->verdict,
                                  .seeds = change->seeds},
                 change->text, change->story);
}

static bool fail_alike(const judged_run *one, const judged_run *other)
{
    return one->fails && other->fails && strcmp(one->verdict.cause, other->verdict.cause) == 0;
}

/* Whether the old build has played the same steps, and has not come as far. */
static bool has_outlived(const judged_run *now, const judged_run *old)
{
    if (!now->fails || !old->fails || !sim_equals(now->text.at, old->text.at))
        return false;
    if (old->verdict.line == now->verdict.line)
        return old->verdict.events < now->verdict.events;
    return old->verdict.line && old->verdict.line < now->verdict.line;
}

void worker_report_paired_failures(const campaign *c, worker_slot *slot, paired_run *own,
                                   const paired_run *other, bool is_lone)
{
    judged_run *now = &own->on[BUILD_NEW];
    const bool is_shared =
        fail_alike(now, &own->on[BUILD_OLD]) || fail_alike(now, &other->on[BUILD_OLD]);
    const failed_seed seed = worker_failed_seed(c, slot, now->text.at, own->isolate);
    const judged_run *old = &own->on[BUILD_OLD];
    uint64_t rules = 0;
    if (now->fails) {
        const bool is_selected = failed_seed_select(&seed, &now->verdict);
        if (is_selected)
            rules = failed_seed_find_rules(&seed, &now->verdict);
        worker_reply((worker_message){.kind = WORKER_FOUND,
                                      .seed = slot->run.seed,
                                      .side = BUILD_NEW,
                                      .isolate = own->isolate,
                                      .rules = rules,
                                      .is_lone = is_lone,
                                      .is_shared = is_shared,
                                      .has_outlived = !is_shared && has_outlived(now, old),
                                      .verdict = now->verdict},
                     now->text.at, "");
    }
    slot->crashes += old->verdict.result == VERDICT_CRASH;
    if (old->fails)
        worker_reply((worker_message){.kind = WORKER_FOUND,
                                      .seed = slot->run.seed,
                                      .side = BUILD_OLD,
                                      .isolate = own->isolate,
                                      .verdict = old->verdict},
                     old->text.at, "");
    if (rules && !is_shared && !builds_are_mixed())
        worker_reply((worker_message){.kind = WORKER_FOUND,
                                      .seed = slot->run.seed,
                                      .isolate = own->isolate,
                                      .rules = rules,
                                      .is_rule_trial = true,
                                      .verdict = now->verdict},
                     now->text.at, "");
}

/* Some seeds stand for another run in a search of one build, because that has other drills. The
 * new build plays that run too, so that a comparison finds what such a search would. */
static void judge_plain_run(const campaign *c, worker_slot *slot, paired_run *out)
{
    search_space plain = c->space;
    plain.drills = DRILLS_WITH_RULES;
    if (plain.starts_n || !(search_is_drill(plain.drills, slot->seed) ||
                            search_is_drill(c->space.drills, slot->seed)))
        return;
    const search_run compared = slot->run; /* the slot must have the run that may kill us */
    const search_result seen = slot->seen;
    slot->seen = VERDICT_CRASH;
    out->seen = slot->seen = search_run_seed(&plain, slot->seed, NULL, &slot->run);
    if (search_is_finding(out->seen))
        paired_run_judge(&plain, &slot->run, out);
    slot->seen = seen;
    slot->run = compared;
}

/* How the seed counts in the tally.  `is_suspect`: the new build has failed while the run was
 * generated. */
static tally_end end_of_pair(const paired_run *pair, const paired_run *plain, bool is_suspect)
{
    const search_result compared = pair->compared.step.verdict.result;
    const bool have_same_events = compared == VERDICT_PASSED;
    const bool was_compared = compared >= VERDICT_PASSED;
    const judged_run *now = &pair->on[BUILD_NEW];
    if (have_same_events && (is_suspect || now->fails))
        return TALLY_FAILED_ALIKE;
    if (!was_compared && pair->on[BUILD_OLD].fails)
        return TALLY_NOT_COMPARED; /* as when both have lost their process */
    if (now->fails || (plain->on[BUILD_NEW].fails && !plain->on[BUILD_OLD].fails))
        return TALLY_FAILED;
    if (!was_compared)
        return TALLY_NOT_COMPARED;
    /* The new build has no finding here, but its run may have been excused or cut short. */
    const tally_end end = tally_end_of(&now->verdict);
    return end == TALLY_FAILED ? TALLY_JUDGED : end;
}

/* The drill is played with further seeds, which may meet a bug that no other run does. */
static void measure_drill(const campaign *c, worker_slot *slot)
{
    judged_run further = {0};
    service_compare(
        &c->space, &slot->run,
        &(service_client){is_unproved, report_change, &slot->proving, &further.text});
    if (further.text.len)
        paired_run_judge_text(BUILD_NEW, /*isolate=*/false, &further);
    if (further.fails)
        worker_reply((worker_message){.kind = WORKER_FOUND,
                                      .seed = slot->seed,
                                      .is_uncounted = true,
                                      .verdict = further.verdict},
                     further.text.at, "");
    sim_text_free(&further.text);
}

/* Reports all results of the seed.  It counts as `end`, but as failed if its own run does not
 * repeat, and as unsupported instead of judged if it needs what the engine lacks. */
static void report_pair(const campaign *c, worker_slot *slot, paired_run *pair,
                        paired_run *plain, tally_end end)
{
    const search_verdict *compared = &pair->compared.step.verdict;
    const bool is_drill = slot->run.drill.purpose && !pair->isolate && !compared->hung;
    /* Such a drill counts for that failure, and not for its difference. */
    const bool only_new_fails_drill = is_drill && pair->on[BUILD_NEW].fails &&
                                      pair->on[BUILD_OLD].verdict.result == VERDICT_PASSED;

    /* The difference. */
    bool is_repeatable = !worker_report_note(slot->seed, /*is_counted=*/true);
    slot->has_differed =
        is_repeatable && search_is_finding(compared->result) && !only_new_fails_drill;
    if (slot->has_differed)
        is_repeatable = report_difference(c, slot, pair);
    if (!is_repeatable)
        end = TALLY_FAILED;

    /* The failures.  A seed counts once for a cause, even if both of its runs have it. */
    for (build_side side = 0; side < BUILDS; side++)
        if (fail_alike(&plain->on[side], &pair->on[side]))
            plain->on[side].fails = false;
    const bool is_lone = end == TALLY_FAILED && !slot->has_differed;
    worker_report_paired_failures(c, slot, pair, plain, is_lone);
    /* The plain run is not compared, so its first difference may well be a known one.  Its
     * failure is lone only if the run needs something that the old build lacks. */
    const bool is_plain_lone = !pair->on[BUILD_NEW].fails &&
                               plain->on[BUILD_OLD].verdict.result == VERDICT_NOT_APPLICABLE;
    worker_report_paired_failures(c, slot, plain, pair, is_plain_lone);

    if (end == TALLY_JUDGED && *slot->run.unsupported)
        worker_count_unsupported(slot);
    else
        slot->totals.ends.of[end]++;

    /* The measures.  If one of their runs kills the worker, the seed must not count again. */
    if (is_drill && slot->has_differed) {
        slot->is_reported = true;
        measure_drill(c, slot);
    }
    slot->is_reported = false;
    worker_report_note(slot->seed, /*is_counted=*/false);
}

static bool has_seen_failure(const paired_run *pair)
{
    return pair->on[BUILD_NEW].fails || pair->on[BUILD_OLD].fails || second_look_has_note();
}

void worker_compare_run(const campaign *c, worker_slot *slot, bool isolate)
{
    const bool is_suspect = !isolate && paired_run_is_suspect(&slot->run, slot->seen);
    paired_run pair = {.isolate = isolate, .seen = slot->seen};
    paired_run plain = {0};
    paired_run_compare(&c->space, &slot->run, is_suspect || isolate, &pair);
    if (!isolate)
        judge_plain_run(c, slot, &plain);
    if (c->space.stop && *c->space.stop && pair.compared.step.verdict.result < VERDICT_PASSED &&
        !has_seen_failure(&pair) && !has_seen_failure(&plain))
        slot->totals.ends.of[TALLY_NOT_COMPARED]++; /* the end of the search has cut it off */
    else
        report_pair(c, slot, &pair, &plain, end_of_pair(&pair, &plain, is_suspect));
    paired_run_free(&pair);
    paired_run_free(&plain);
}
