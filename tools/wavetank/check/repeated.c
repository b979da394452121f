/* repeated.c - random runs, and the trials that repeat a run to test a declaration.
 *
 * An engine may crash or be nondeterministic only in a rare situation, such as two reads that
 * become ready together.  The runs of `wavetank fuzz` reach far more of these than a fixed
 * script. */
#include "scenarios/search/generate/random_run.h"
#include "sim/base/fold.h"
#include "sim/base/memory.h"
#include "sim/engines/outside/audit.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/check/trials.h"
#include "tools/wavetank/cli/cmd.h"

#include <inttypes.h>
#include <stdlib.h>

/* ---- random runs ------------------------------------------------------------------------- */

/* No further run starts after that many events, so that a slow engine takes only seconds. */
enum { RUNS_MAX = 24, EVENTS_MAX = 20000, RUNS_AFTER_RESET = 4 };

/* The hashes of all events of the first pass, and the second pass's position in them. */
typedef struct history {
    search_start starts[2];
    search_space space;
    search_run run;
    uint32_t runs; /* that are to be repeated */
    uint64_t *hashes;
    size_t n, capacity;
    size_t ends[RUNS_MAX]; /* of each run */
    uint64_t digests[RUNS_MAX];
    uint32_t repeated; /* the run of the second pass */
    size_t at, end;
    uint64_t differs_at; /* an event of the current run; 0: none so far */
    sim_event_kind differing_kind;
    bool has_violation;
} history;

/* Three members, as in the other trials, because a new adapter may support no more yet. */
static search_start start_with(bool options, check_waivers waived)
{
    static const struct {
        sim_need need;
        const char *lines;
    } offered[] = {
        {SIM_NEEDS_PRE_VOTE, "option pre_vote on\n"},
        {SIM_NEEDS_CHECK_QUORUM, "option check_quorum on\n"},
        {SIM_NEEDS_LEASE_READ, "option lease_reads on\n"},
        {SIM_NEEDS_SNAPSHOT, "option snapshot_every 3\n"},
        {SIM_NEEDS_NOTHING, "option latency 1ms..40ms\noption disk_latency 0ms..25ms\n"},
    };
    const sim_engine *engine = sim_engine_used();
    search_start start = {0};
    sim_text_put(&start.text, "scenario \"repeatable\"\n");
    sim_text_put(&start.text, engine->change ? "cluster 4\nspare n4\n" : "cluster 3\n");
    sim_text_put(&start.text, "option settle_limit 2000\noption advance_limit 5000\n");
    check_waivers_put_line(waived, &start.text);
    for (size_t i = 0; options && i < sizeof offered / sizeof *offered; i++)
        if (!sim_engine_cannot(engine, offered[i].need))
            sim_text_put(&start.text, offered[i].lines);
    /* A random run goes on after a line that has no effect, so its scenario must, too. */
    sim_text_put(&start.text, "tolerant\n");
    start.setup_end = start.fair_end = start.text.len;
    return start;
}

static uint64_t hash_event(const sim_event *event)
{
    uint64_t hash = 0;
    SIM_FOLD(&hash, event->kind, event->node, event->at, event->cause);
    if (event->kind == SIM_EVENT_SEND)
        SIM_FOLD(&hash, event->as.message.message->to,
                 sim_message_hash(sim_engine_used(), event->as.message.message));
    if (event->kind == SIM_EVENT_RESPONSE)
        SIM_FOLD(&hash, event->as.request.id, event->as.request.status);
    if (event->state.changed & SIM_STATE_LAST)
        SIM_FOLD(&hash, event->state.last.index, event->state.last.term);
    if (event->state.changed & SIM_STATE_COMMIT)
        SIM_FOLD(&hash, event->state.commit);
    return hash;
}

static void record_event(void *self, const sim_event *event)
{
    history *h = self;
    SIM_APPEND(h->hashes, h->n, h->capacity, hash_event(event));
}

static void compare_event(void *self, const sim_event *event)
{
    history *h = self;
    if (h->differs_at || (h->at < h->end && h->hashes[h->at++] == hash_event(event)))
        return;
    h->differs_at = event->seq;
    h->differing_kind = event->kind;
}

static search_verdict judge_last_run(const history *h)
{
    sim_text script = {0};
    search_verdict verdict;
    search_run_write(&h->space, &h->run, &script);
    search_judge(&(search_trial){.text = script.at}, &verdict);
    sim_text_free(&script);
    return verdict;
}

static void describe_crash(const history *h, sim_text *out)
{
    const search_verdict verdict = judge_last_run(h);
    sim_text_format(out, "random run %" PRIu64 ": %s", h->run.seed,
                    verdict.result == VERDICT_CRASH
                        ? verdict.message
                        : "the engine failed, but not when the run was repeated");
}

/* A violation fails no check, because the rare bugs of a library are left to `fuzz`. */
static void remark_on_violation(history *h, sim_text *out)
{
    const search_verdict verdict = judge_last_run(h);
    h->has_violation = verdict.result == VERDICT_VIOLATION && !verdict.excuse;
    if (h->has_violation)
        sim_text_format(out,
                        "; run %" PRIu64 " breaks a rule of Raft (%s), so run `wavetank fuzz`",
                        h->run.seed, verdict.title);
}

/* Each pass has its own process, because some hash tables are seeded once per process. */
static void use_new_process(void)
{
    outside_reuse(false);
    outside_reuse(true);
}

/* A crash or hang ends the pass: it takes long, and a crash need not happen at the same place
 * again. */
bool try_random_runs(trial *a)
{
    history *h = a->session->random_runs = sim_alloc(sizeof *h);
    h->starts[0] = start_with(false, a->session->waivers.waived);
    h->starts[1] = start_with(true, a->session->waivers.waived);
    h->space =
        (search_space){.starts = h->starts, .starts_n = sizeof h->starts / sizeof *h->starts};
    const sim_observer observer = {.event = record_event, .self = h};
    uint32_t made = 0;
    uint32_t unsupported = 0;
    use_new_process();
    for (; h->runs < RUNS_MAX && h->n < EVENTS_MAX && !cmd_interrupted; h->runs++) {
        outside_audit_begin(sim_engine_used());
        const search_result result = search_run_seed(&h->space, ++made, &observer, &h->run);
        outside_audit_end(search_is_finding(result), &a->contradiction);
        tally_count_waivers(&a->session->waivers, &h->run.caveats);
        a->session->shown |= not_judged_shown_by(&h->run.caveats);
        unsupported += result == VERDICT_NOT_APPLICABLE;
        if (result == VERDICT_CRASH)
            describe_crash(h, &a->wrong);
        if (a->wrong.len || a->contradiction.len) {
            search_run_write(&h->space, &h->run, &a->script);
            break;
        }
        if (result == VERDICT_VIOLATION && !h->has_violation)
            remark_on_violation(h, &a->remark);
        a->session->has_waivable_violation |= h->has_violation;
        h->ends[h->runs] = h->n;
        h->digests[h->runs] = h->run.digest;
    }
    outside_reuse(false);
    a->script_fails = true;
    if (unsupported)
        sim_text_format(&a->remark, "; not judged: %u of %u runs, which ended as unsupported",
                        unsupported, made);
    return !a->wrong.len;
}

void trial_free_random_runs(session *s)
{
    history *h = s->random_runs;
    for (uint32_t i = 0; h && i < h->space.starts_n; i++)
        sim_text_free(&h->starts[i].text);
    free(h ? h->hashes : NULL);
    free(h);
}

/* ---- repeating --------------------------------------------------------------------------- */

static bool differs(trial *a, const char *how)
{
    sim_text_format(
        &a->wrong,
        "%s the second time: it looks at a clock, rolls dice of its own, or walks a "
        "table in no order (or greet with \"deterministic\": false)",
        how);
    a->script_fails = true;
    /* The library of a plug-in that has gone wrong before may read memory that it has not set.
     */
    const session *s = a->session;
    if (!outside_is_process(a->engine) &&
        (s->wrong || (s->random_runs && s->random_runs->has_violation)))
        return false;
    return trial_refute(
        a, CONTRADICTS_REPEATABLE,
        "the engine declares that it is deterministic, but answers the same calls "
        "differently");
}

static bool accept_course(trial *a, run_course course, const char *difference)
{
    if (course == RUN_COURSE_DIFFERS)
        return differs(a, difference);
    sim_text_clear(&a->script); /* no single run shows it */
    return course <= RUN_COURSE_SAME ||
           trial_refute(a, CONTRADICTS_RESET,
                        "the engine declares `reset`, but a run takes another course after a "
                        "reset than in a new process");
}

/* Three leaders take turns, so that every node has inputs of every kind.  It demands nothing,
 * because only its course matters.  Returns its digest. */
static uint64_t take_turns(trial *a)
{
    if (!trial_boot(a, NULL))
        return 0;
    for (sim_id id = 1; id <= 3; id++) {
        trial_record(a, sim_elect(a->t, id, &a->error), "elect n%d", id);
        trial_submit(a, id, "add 1");
        trial_advance(a, 200000);
    }
    return sim_digest(a->t);
}

static bool take_turns_again(void *self, uint64_t *digest)
{
    *digest = take_turns(self);
    return true;
}

/* The first two runs have processes of their own, and the third follows the second. */
bool try_turns_again(trial *a)
{
    outside_reuse(false);
    const uint64_t first = take_turns(a);
    const bool has_failed = !a->t || sim_failure(a->t); /* a crash may say anything */
    trial_end_run(a, false);
    if (has_failed)
        return true;
    outside_reuse(true);
    const run_course course =
        run_repeats(&(run_repetition){.digest = first,
                                      .play = take_turns_again,
                                      .self = a,
                                      .extra_plays = 1,
                                      .isolate = outside_isolator(a->engine)});
    return accept_course(a, course, "the same run took another course");
}

static bool play_again(void *self, uint64_t *digest)
{
    history *h = self;
    h->at = h->repeated ? h->ends[h->repeated - 1] : 0;
    h->end = h->ends[h->repeated];
    search_run_seed(&h->space, h->repeated + 1, &(sim_observer){compare_event, h}, &h->run);
    *digest = h->run.digest;
    return !cmd_interrupted;
}

/* Both passes have the same order, which hides state that outlives a reset.  So the first runs
 * are then made once more. */
bool try_random_runs_again(trial *a)
{
    history *h = a->session->random_runs;
    run_course course = RUN_COURSE_SAME;
    use_new_process();
    for (uint32_t i = 0; h->runs && i < h->runs + RUNS_AFTER_RESET && course == RUN_COURSE_SAME;
         i++) {
        h->repeated = i % h->runs;
        course = run_repeats(
            &(run_repetition){.digest = h->digests[h->repeated],
                              .play = play_again,
                              .self = h,
                              .isolate = i < h->runs ? NULL : outside_isolator(a->engine)});
    }
    outside_reuse(false);
    sim_text difference = sim_text_formatted("random run %" PRIu32 " differs", h->repeated + 1);
    if (h->differs_at)
        sim_text_format(&difference, " from its event %" PRIu64 " (%s) on", h->differs_at,
                        sim_event_kind_name(h->differing_kind));
    if (course == RUN_COURSE_DIFFERS)
        search_run_write(&h->space, &h->run, &a->script);
    const bool is_same = accept_course(a, course, difference.at);
    sim_text_free(&difference);
    return is_same;
}

/* The second run is answered from the table of remembered.c.  Then each node gets a new input,
 * and with it all its earlier calls at once, while the others have had none or all of theirs.
 */
bool try_independent(trial *a)
{
    outside_remember(true);
    take_turns(a);
    take_turns(a);
    for (sim_id id = 3; a->t && id >= 1; id--)
        sim_propose(a->t, id, "add 2", 5, NULL, NULL);
    const bool is_dependent = outside_remembered_wrongly();
    trial_end_run(a, false);
    sim_text_clear(&a->script); /* no single run shows it */
    outside_remember(false);
    return !is_dependent ||
           trial_refute(
               a, CONTRADICTS_INDEPENDENT,
               "the engine declares `independent_nodes`, but a node answers the same calls "
               "differently when the other nodes have had other calls");
}
