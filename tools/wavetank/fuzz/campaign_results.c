/* campaign_results.c - records what the workers of a campaign report, and handles their death.
 *
 * Say seeds 7 and 12 fail with one cause.  The report of seed 7 adds a finding, whose file is
 * saved at once, so that an interrupt cannot lose it.  Seed 12 adds a second example.  When an
 * example has been shrunk, the file is saved again, with the best example so far. */
#include "sim/base/compare.h"
#include "sim/engines/outside/folder_place.h"
#include "tools/wavetank/fuzz/earlier_file.h"
#include "tools/wavetank/fuzz/scheduler.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

enum { CHECKED_EXAMPLES_MAX = 3 }; /* of a failure in a comparison */

/* Takes over the runs that a worker has counted without a message. */
static void collect_repeats(campaign *c, worker_slot *slot)
{
    for (uint32_t i = 0; i < slot->known_n; i++) {
        for (size_t k = 0; k < c->findings.n; k++) {
            finding *f = &c->findings.at[k];
            if (f->known && sim_hash_string(f->cause.at) == slot->known[i].cause_hash)
                f->runs += atomic_exchange(&slot->known[i].repeats, 0);
        }
    }
}

void scheduler_add_up(const scheduler *all)
{
    campaign *c = all->campaign;
    c->elapsed = cmd_wall_us() - c->began;
    c->totals = (campaign_totals){0};
    for (size_t i = 0; i < c->jobs; i++) {
        campaign_add_totals(&c->totals, &all->board->slots[i].totals);
        collect_repeats(c, &all->board->slots[i]);
    }
    tally *ends = &c->totals.ends;
    if (!campaign_compares(c)) /* see campaign_totals.ends */
        for (size_t i = 0; i < c->findings.n; i++)
            ends->of[TALLY_FAILED] += c->findings.at[i].runs;
    if (c->totals.runs < tally_runs(ends)) /* a worker has gone on while its slot was read */
        c->totals.runs = tally_runs(ends);
    ends->of[TALLY_UNFINISHED] = c->totals.runs - tally_runs(ends);
}

void scheduler_save(scheduler *all, finding *changed)
{
    campaign *c = all->campaign;
    pool_clear_progress();
    scheduler_add_up(all);
    all->saved_at = c->elapsed;
    cmd_worsen(&all->code, campaign_write_record(c));
    if (!changed)
        return;
    /* Until the end, these may turn out to need no file of their own. */
    if (changed->side == BUILD_OLD || finding_may_be_known(changed) || changed->is_rule_trial)
        return;
    cmd_worsen(&all->code, campaign_write_finding(c, changed));
}

/* For a difference: notes the causes with which the builds fail in the differing step. */
static void note_shown_causes(finding *f, const sim_text causes[BUILDS])
{
    f->showing_runs += causes[BUILD_NEW].len || causes[BUILD_OLD].len;
    for (build_side side = 0; side < BUILDS; side++)
        if (causes[side].len && !files_list_has(&f->shows[side], causes[side].at))
            files_list_add(&f->shows[side], causes[side].at);
}

/* Tells the user of a new finding at once, because the report comes after all shrinking, which
 * can take ten times as long as the runs.  With --json or --against, or for a mere change of
 * its grade, only two cases get a line: a shard, which may never print its report, and a hang,
 * whose shrinking takes several timeouts. */
static void announce(const campaign *c, const finding *f, const worker_message *found)
{
    const search_verdict *v = &found->verdict;
    /* A file beside the usual one goes if it turns out to be a copy. */
    const char *place = strcmp(f->path.at, f->usual_path.at) ? c->folder : f->path.at;
    if (c->searches && !c->json && !campaign_compares(c) && f->runs <= 1)
        cmd_message("seed %" PRIu64 ": %s: %.*s%s; see %s", found->seed, v->title,
                    (int)strcspn(v->message, "\n"), v->message,
                    v->took_another_course ? "" : "; it is still being shortened", place);
    else if (c->sharded || v->hung)
        cmd_message("seed %" PRIu64 ": %s; see %s", found->seed, v->title, place);
}

/* The shrinker keeps the modes of a starting scenario, so it cannot tell which are needed. */
static void note_modes(const campaign *c, finding *f, const search_verdict *failure)
{
    finding_note_modes(f, c->space.starts_n ? "" : failure->modes);
}

static void set_examples_max(const campaign *c, finding *f, const worker_message *found)
{
    const search_verdict *v = &found->verdict;
    /* One example is enough if the failure is known or not repeatable, or if each trial of it
     * is slow (a hang, or a process of its own). */
    if (!v->took_another_course && !f->known && !v->hung && !found->isolate)
        f->examples_max = worker_examples_max();
    if (campaign_is_compared_failure(c, f) && f->examples_max > CHECKED_EXAMPLES_MAX)
        f->examples_max = CHECKED_EXAMPLES_MAX;
}

/* Counts what a comparison has seen of the old build in this run. */
static void count_for_comparison(finding *f, const worker_message *found)
{
    f->lone_runs += found->is_lone;
    f->shared_runs += found->is_shared;
    f->outlived_runs += found->has_outlived;
    if (!found->is_shared && !found->has_outlived && found->seed < f->own_seed)
        f->own_seed = found->seed;
}

/* Makes the run an example of its finding, unless that is graver or has enough better ones. */
static void offer_example(const campaign *c, finding *f, const worker_message *found,
                          const sim_text *texts)
{
    const bool is_repeatable = !found->verdict.took_another_course;
    const search_verdict named = campaign_with_library(&found->verdict);
    note_modes(c, f, &named);
    finding_example *e = finding_add_shared_example(
        f, found->seed, found->is_shared && campaign_mixes(c), texts[TEXT_SCENARIO].at, &named);
    if (!e)
        return;
    finding_set_story(e, is_repeatable ? texts[TEXT_STORY].at : NULL);
    e->step = found->step;
    e->isolate = found->isolate;
    /* A known finding has its file, but a comparison still needs a cross-check of it. */
    const bool is_hidden = f->known && !campaign_is_compared_failure(c, f);
    if (is_hidden || !is_repeatable)
        e->taken = e->shrunk = true; /* so no worker shrinks it */
}

/* `texts` are those that follow the message. */
static void record_failure(scheduler *all, const worker_message *found, const sim_text *texts)
{
    campaign *c = all->campaign;
    const search_verdict *v = &found->verdict;
    const bool is_repeatable = !v->took_another_course;
    /* Another job may have filled the file system between the two runs.  main() reports it. */
    if (!is_repeatable && folder_place_was_full())
        return;
    cmd_worsen(&all->code, campaign_run_known_for(c, v));
    cmd_worsen(&all->code, campaign_add_surprises(c));
    finding *f = campaign_add_finding(c, v, found->side);
    const search_grade grade_before = f->grade;
    /* Which uncounted runs are made depends on the jobs.  So one serves only while the finding
     * has no other example, and the first counted run replaces it if that is repeatable. */
    if (found->is_uncounted && f->examples_n)
        return;
    earlier_file_read(c, f);
    if (!f->runs && !f->surprise.len && is_repeatable)
        finding_keep_examples(f, 0);

    all->has_run = true;
    set_examples_max(c, f, found);
    f->rules |= found->rules;
    count_for_comparison(f, found);
    note_shown_causes(f, &texts[TEXT_STEP_CAUSES]);
    offer_example(c, f, found, texts);
    if (!found->is_uncounted)
        f->runs++;

    const bool is_news = f->runs <= 1 || f->grade != grade_before;
    if (!is_news)
        return;
    scheduler_save(all, f);
    if (!all->code && !finding_may_be_known(f) && f->side == BUILD_NEW)
        announce(c, f, found);
}

/* Adds the run to the finding for its first broken rule (a rule trial; see cause_class.h).
 * That is not needed if files of --known have the cause, because they tell its rules apart. */
static void record_rule_trial(scheduler *all, const worker_message *found, const char *text)
{
    campaign *c = all->campaign;
    const search_verdict *v = &found->verdict;
    const finding *whole = findings_find(&c->findings, v->cause, BUILD_NEW);
    if (!whole || whole->known || known_has_excess(known_excess_of(&c->known, v)))
        return;
    const known_excess excess = {.rule = known_first_rule(found->rules)};
    finding *f = findings_add_on(&c->findings, v->cause, v->title, BUILD_NEW, excess);
    const search_verdict named = campaign_with_library(v);
    f->is_rule_trial = true;
    f->runs++;
    f->own_seed = sim_min(f->own_seed, found->seed);
    note_modes(c, f, &named);
    finding_example *e = finding_add_example(f, found->seed, text, &named);
    if (e)
        e->isolate = found->isolate;
}

/* Records that the new build is worse or better in a measure.  The scenario is not shrunk,
 * because service.c has already tried to simplify it. */
static void record_change(scheduler *all, const worker_message *found, const char *text,
                          const char *story)
{
    cmd_worsen(&all->code, campaign_run_known_for(all->campaign, &found->verdict));
    finding *f = campaign_add_finding(all->campaign, &found->verdict, BUILD_NEW);
    finding_example *e = finding_add_example(f, found->seed, text, &found->verdict);
    if (!e)
        return;
    finding_note_modes(f, "");
    finding_set_story(e, story);
    e->seeds = found->seeds;
    e->taken = e->shrunk = true;
    scheduler_save(all, f);
}

finding_example *scheduler_example_of(const scheduler *all, const job *j)
{
    if (!job_has_example(j))
        return NULL;
    finding *f = &all->campaign->findings.at[j->finding];
    for (uint32_t i = 0; i < f->examples_n; i++)
        if (f->examples[i].rank == j->seed)
            return &f->examples[i];
    return NULL;
}

void scheduler_end_task(scheduler *all, job *j)
{
    const sim_us spent = cmd_wall_us() - j->since;
    assert(j->is_running);
    j->is_running = false;
    if (job_has_example(j))
        all->shrinking_us += spent;
    else
        all->searching_us += spent;
    if (j->task == WORKER_SHRINK)
        all->campaign->findings.at[j->finding].shrinking_us += spent;
}

/* The engine is not to blame for this loss.  The search stops, because the same fault would end
 * many more runs and hide their findings. */
static void report_own_loss(scheduler *all, const pool_worker *w, const pool_loss *loss)
{
    const job *j = &all->jobs[w->index];
    const worker_slot *slot = &all->board->slots[w->index];
    char during[64] = "while shrinking";
    if (j->task == WORKER_SEARCH && slot->totals.runs == j->runs_before)
        strcpy(during, "between two runs");
    else if (!job_has_example(j))
        snprintf(during, sizeof during, "in the run of seed %" PRIu64, slot->seed);
    if (!all->code)
        all->code = pool_report_loss(loss, during);
}

/* The lost task is offered again, with one process for each trial.  If its example was isolated
 * already, it is given up. */
static void retry_isolated(finding_example *e, worker_message_kind task)
{
    const bool gives_up = e->isolate;
    if (task == WORKER_CHECK) {
        e->is_check_taken = gives_up;
    } else {
        e->taken = gives_up;
        e->at_limit = gives_up;
    }
    e->isolate = true;
}

/* Makes a finding of the loss itself, with the slot's run as its example. */
static void record_loss(scheduler *all, worker_slot *slot, const pool_loss *loss)
{
    worker_message found = {.seed = slot->run.seed, .isolate = true, .is_lone = true};
    sim_text text = {0};
    search_run_write(&all->campaign->space, &slot->run, &text);
    worker_describe_loss(loss, text.at, &found.verdict);
    worker_count_failed_run(slot);
    record_failure(all, &found, (sim_text[POOL_TEXTS]){text});
    sim_text_free(&text);
}

void scheduler_lose(void *self, pool_worker *w, const pool_loss *loss)
{
    scheduler *all = self;
    job *j = &all->jobs[w->index];
    worker_slot *slot = &all->board->slots[w->index];
    finding_example *e = scheduler_example_of(all, j);
    const bool was_searching = j->task == WORKER_SEARCH;
    scheduler_end_task(all, j);
    /* The worker may have outlived its last run, which is now to count as failed instead. */
    if (was_searching && slot->totals.runs > j->runs_before && !slot->is_reported)
        slot->totals.ends = slot->before.ends;
    /* The next worker only makes that play again; see second_look_after_loss(). */
    if (job_has_example(j) && slot->look.running.is_set)
        j->must_repeat = slot->is_reported = true;

    if (loss->culprit != OUTSIDE_BY_ENGINE) {
        report_own_loss(all, w, loss);
    } else if (job_has_example(j)) {
        if (e)
            retry_isolated(e, j->task);
    } else if (was_searching && slot->totals.runs == j->runs_before) {
        all->code = cmd_system_failed("a job ended before its first run");
    } else if (was_searching && (!loss->hung || builds_are_compared())) {
        j->must_repeat = true; /* the run is judged in a process of its own */
    } else {
        /* That repetition was lost too.  Or a single build has hung, and a repetition would
         * take another timeout. */
        record_loss(all, slot, loss);
    }
}

static void record_improvement(campaign *c, finding *f, finding_example *e,
                               const pool_message *reply)
{
    const worker_message *message = reply->head;
    const search_verdict named = campaign_with_library(&message->verdict);
    finding_improve(e, reply->texts[TEXT_SCENARIO].at, &named);
    /* `wavetank shrink` may change such a cause; see search_shrink_job.removes_luck. */
    if (!c->searches && named.result == VERDICT_UNMET)
        sim_text_set(&f->cause, named.cause);
    finding_set_story(e, reply->texts[TEXT_STORY].at);
    e->step = message->step;
    e->cost = message->cost;
    e->is_earlier = message->is_earlier;
}

void scheduler_receive(void *self, pool_worker *w, pool_message *reply)
{
    scheduler *all = self;
    job *j = &all->jobs[w->index];
    finding_example *e = scheduler_example_of(all, j);
    const worker_message *message = reply->head;
    const char *text = reply->texts[TEXT_SCENARIO].at;
    if (message->kind == WORKER_FOUND && message->is_rule_trial) {
        record_rule_trial(all, message, text);
    } else if (message->kind == WORKER_FOUND) {
        record_failure(all, message, reply->texts);
    } else if (message->kind == WORKER_MEASURED) {
        record_change(all, message, text, reply->texts[TEXT_STORY].at);
    } else if (message->kind == WORKER_REMARKED) {
        const worker_remark *remarked = reply->head;
        remarks_add(&all->campaign->remarks, 1, &remarked->example, text);
    } else if (message->kind == WORKER_IMPROVED && e) {
        record_improvement(all->campaign, &all->campaign->findings.at[j->finding], e, reply);
    } else if (message->kind == WORKER_CHECKED && e) {
        e->check = message->check;
        scheduler_save(all, NULL);
    } else if (message->kind == WORKER_DONE) {
        if (e && j->task == WORKER_SHRINK) {
            finding *f = &all->campaign->findings.at[j->finding];
            e->at_limit = e->is_earlier ? f->earlier.at_limit : message->at_limit;
            e->out_of_time = e->is_earlier ? f->earlier.out_of_time : message->out_of_time;
            e->shrunk = !e->at_limit;
            scheduler_save(all, f);
        }
        if (!job_has_example(j) && all->board->slots[w->index].totals.runs)
            all->has_run = true;
        scheduler_end_task(all, j);
        if (all->board->slots[w->index].crashes >= WORKER_CRASHES_MAX)
            pool_stop(w);
    }
}
