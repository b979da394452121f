/* worker_failures.c - finds the cause of a seed's failed run, and sends it to the main process.
 */
#include "scenarios/search/story.h"
#include "sim/base/hash.h"
#include "tools/wavetank/fuzz/worker_parts.h"

#include <string.h>

void worker_reply(worker_message message, const char *text, const char *story)
{
    POOL_CLEAR_PADDING(&message);
    pool_reply(&(pool_message){.head = &message,
                               .head_bytes = sizeof message,
                               .texts = {pool_text(text), pool_text(story)},
                               .more = true});
}

static void reply_found(const worker_message *found, const char *text,
                        const search_outline *outline)
{
    sim_text story = sim_text_of("");
    if (*outline->failure)
        search_write_story(text, outline, &story);
    worker_reply(*found, text, story.at);
    sim_text_free(&story);
}

bool worker_count_if_harmless(const search_verdict *verdict, campaign_totals *totals)
{
    const tally_end end = tally_end_of(verdict);
    if (end == TALLY_FAILED)
        return false;
    totals->ends.of[end]++;
    return true;
}

void worker_count_unsupported(worker_slot *slot)
{
    campaign_totals *totals = &slot->totals;
    totals->ends.of[TALLY_UNSUPPORTED]++;
    if (totals->ends.of[TALLY_UNSUPPORTED] > 1)
        return; /* a worker's seeds ascend, so its first such run has its lowest seed */
    totals->unsupported_seed = slot->seed;
    memcpy(totals->unsupported, slot->run.unsupported, sizeof totals->unsupported);
}

uint32_t *worker_examined_runs(const char *cause)
{
    static struct {
        uint64_t cause_hash;
        uint32_t runs;
    } causes[WORKER_KNOWN_MAX];
    const uint64_t hash = sim_hash_string(cause);
    size_t i = 0;
    while (i + 1 < WORKER_KNOWN_MAX && causes[i].runs && causes[i].cause_hash != hash)
        i++;
    if (causes[i].cause_hash != hash) /* a free entry, or the last one of a full table */
        causes[i].runs = 0;
    causes[i].cause_hash = hash;
    return &causes[i].runs;
}

/* A failing run is played again to learn its cause, and stuck runs are the longest.  So once
 * this process has examined all the examples that a cause can get, a witness watches its runs,
 * as for a known cause.  Without --for, no result may depend on which seeds a job has had. */
static search_witness *own_witness;

static bool is_never_known(const void *self, const search_verdict *failure)
{
    (void)self, (void)failure;
    return false;
}

static void count_examined(const campaign *c, const search_verdict *verdict)
{
    if (!c->duration || !search_is_finding(verdict->result))
        return;
    uint32_t *examined = worker_examined_runs(verdict->cause);
    ++*examined;
    if (*examined >= worker_examples_max() && !own_witness)
        own_witness = search_witness_new(is_never_known, NULL);
}

search_witness *worker_witness(const campaign *c)
{
    return c->space.witness ? c->space.witness : own_witness;
}

bool worker_report_note(uint64_t seed, bool is_counted)
{
    if (!second_look_has_note())
        return false;
    worker_message found = {.kind = WORKER_FOUND, .seed = seed, .is_uncounted = !is_counted};
    const char *text = second_look_take(&found.verdict);
    worker_reply(found, text, "");
    return true;
}

failed_seed worker_failed_seed(const campaign *c, worker_slot *slot, const char *text,
                               bool isolate)
{
    return (failed_seed){.run = &slot->run,
                         .judge = worker_judge_of(/*compares=*/false, isolate),
                         .trial = {.text = text, .bugs = c->bugs, .grades = true},
                         .known = &c->known,
                         .first_seed = c->first_seed,
                         .unexamined = &slot->totals.unexamined};
}

void worker_report_failure(const campaign *c, worker_slot *slot, bool isolate)
{
    worker_message found = {.kind = WORKER_FOUND, .seed = slot->run.seed, .isolate = isolate};
    sim_text text = {0};
    search_outline outline;
    search_run_write(&c->space, &slot->run, &text);
    failed_seed seed = worker_failed_seed(c, slot, text.at, isolate);
    seed.seen = slot->seen;
    seed.trial.outline = &outline;
    found.rules = failed_seed_examine(&seed, &found.verdict);
    if (search_is_finding(found.verdict.result) && known_find(&c->known, &found.verdict))
        slot->totals.recognition_events += found.verdict.events;
    /* For example, a drill may elect no leader, or may not be calm enough for its rule. */
    const bool has_no_promise = found.verdict.result == VERDICT_UNMET && !found.verdict.endless;
    if (second_look_has_note()) {
        worker_report_note(found.seed, /*is_counted=*/true);
    } else if (has_no_promise) {
        slot->totals.ends.of[TALLY_NO_PROMISE]++;
    } else if (!worker_count_if_harmless(&found.verdict, &slot->totals)) {
        count_examined(c, &found.verdict);
        reply_found(&found, text.at, &outline);
    }
    sim_text_free(&text);
}

void worker_reply_with_run(const campaign *c, const worker_slot *slot,
                           const worker_message *found)
{
    sim_text text = {0};
    search_run_write(&c->space, &slot->run, &text);
    worker_reply(*found, text.at, "");
    sim_text_free(&text);
}

/* Sends the run, or only counts it if worker_slot.known has its cause already. */
static void report_known(const campaign *c, worker_slot *slot, const worker_message *found)
{
    sim_text cause = {0};
    known_put_cause(known_find(&c->known, &found->verdict), &found->verdict, &cause);
    const uint64_t hash = sim_hash_string(cause.at);
    sim_text_free(&cause);
    for (uint32_t i = 0; i < slot->known_n; i++) {
        if (slot->known[i].cause_hash == hash) {
            slot->known[i].repeats++;
            return;
        }
    }
    worker_reply_with_run(c, slot, found);
    if (slot->known_n < WORKER_KNOWN_MAX) {
        slot->known[slot->known_n].cause_hash = hash;
        slot->known_n++;
    }
}

static bool may_become_example(const campaign *c, const search_verdict *failure)
{
    return !known_find(&c->known, failure) &&
           *worker_examined_runs(failure->cause) < worker_examples_max();
}

bool worker_report_witnessed(const campaign *c, worker_slot *slot)
{
    const search_witness *witness = worker_witness(c);
    if (!witness || slot->run.drill.purpose ||
        !search_is_finding(search_witness_verdict(witness)->result))
        return false;
    worker_message found = {.kind = WORKER_FOUND,
                            .seed = slot->run.seed,
                            .verdict = *search_witness_verdict(witness)};
    worker_add_crash_output(&found.verdict);
    if (may_become_example(c, &found.verdict))
        return false;
    failed_seed seed = worker_failed_seed(c, slot, NULL, /*isolate=*/false);
    const bool is_selected = failed_seed_select(&seed, &found.verdict);
    if (is_selected) {
        sim_text text = {0};
        search_run_write(&c->space, &slot->run, &text);
        seed.trial.text = text.at;
        found.rules = failed_seed_find_rules(&seed, &found.verdict);
        sim_text_free(&text);
    }
    if (worker_report_note(found.seed, /*is_counted=*/true))
        return true;
    /* The rules that the run breaks may have shown that no known file hides it after all. */
    if (may_become_example(c, &found.verdict))
        return false;
    const bool is_known = known_find(&c->known, &found.verdict) != NULL;
    if (is_known)
        slot->totals.recognition_events += found.verdict.events - slot->run.events;
    if (worker_count_if_harmless(&found.verdict, &slot->totals))
        return true;
    if (is_known)
        report_known(c, slot, &found);
    else
        worker_reply_with_run(c, slot, &found);
    return true;
}
