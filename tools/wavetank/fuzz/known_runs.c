/* known_runs.c - runs the files of --known for a campaign, as far as its time allows.
 *
 * With a slow engine, these files can take longer than the whole search.  So they get half of
 * --for.  A file that is left over is run when a finding appears that it may hide, before that
 * finding is called new. */
#include "sim/base/memory.h"
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/fuzz/difference.h"
#include "tools/wavetank/fuzz/paired_run.h"
#include "tools/wavetank/fuzz/search_worker.h"
#include "tools/wavetank/fuzz/service.h"
#include "tools/wavetank/load/load.h"

#include <assert.h>

typedef struct known_runner {
    campaign *campaign;
    const search_verdict *failure; /* only the files that may hide this are run; or NULL */
    uint64_t until_us;             /* 0: no limit */
    size_t next;                   /* the file that is running, or from which to look on */
    int code;
} known_runner;

static bool is_wanted(const known_runner *runner, size_t file)
{
    const campaign *c = runner->campaign;
    return !c->known_has_run[file] &&
           (!runner->failure || known_may_hide(c->known_files.at[file], runner->failure));
}

/* Moves on to the next wanted file.  False: there is none. */
static bool advance_to_wanted_file(known_runner *runner)
{
    while (runner->next < runner->campaign->known_files.n && !is_wanted(runner, runner->next))
        runner->next++;
    return runner->next < runner->campaign->known_files.n;
}

static void assign_next_file(known_runner *runner, pool_worker *w)
{
    if (!advance_to_wanted_file(runner))
        return;
    if (pool_start(w, /*foreign=*/true))
        pool_assign(
            w, &(pool_message){.head = &runner->next, .head_bytes = sizeof runner->next}, 0);
}

static void schedule(void *self, pool_worker *w)
{
    known_runner *runner = self;
    if (runner->code || (runner->until_us && cmd_wall_us() >= runner->until_us))
        pool_stop(w);
    else if (!w->busy)
        assign_next_file(runner, w);
}

typedef enum file_test {
    TEST_FAILURE,    /* a run on the engine in use */
    TEST_DIFFERENCE, /* a comparison of the events of both builds */
    TEST_MEASURE,    /* a change in a measure; see service_judge() */
} file_test;

/* The text of a file as it is written; "" if it does not load.  The caller frees `file`. */
static const char *load_source(load *file, const char *path)
{
    uint32_t files_n;
    if (!known_load(file, path))
        return "";
    return scenario_files(file->scenario, &files_n)->text;
}

/* With two separate builds, a file gets the test that found its first recorded cause.  Without
 * a record, or if that says "not repeatable", it is compared. */
static file_test test_for(const char *path)
{
    if (!builds_are_compared() || builds_are_mixed())
        return TEST_FAILURE;
    load file;
    const char *rest = load_source(&file, path);
    cause_record record;
    const bool has_record = cause_record_next(&rest, &record);
    load_free(&file);
    if (!has_record || cause_is_difference(record.cause))
        return TEST_DIFFERENCE;
    return service_has_cause(record.cause) ? TEST_MEASURE : TEST_FAILURE;
}

static void judge_measure(const char *path, search_verdict *verdict)
{
    load file;
    const char *text = load_source(&file, path);
    const char *rest = text;
    cause_record record;
    *verdict = (search_verdict){.result = VERDICT_INVALID};
    if (cause_record_next(&rest, &record))
        service_judge(text, scenario_config(file.scenario)->seed, record.cause, verdict);
    load_free(&file);
}

/* Whether the old build fails as the file records. */
static bool fails_on_old_build(const campaign *c, const char *path, bool isolate)
{
    const search_space without_bugs = {.waived = c->space.waived};
    sim_text text = {0};
    search_verdict verdict;
    builds_use(BUILD_OLD);
    known_run_file(path, &without_bugs, worker_judge_of(/*compares=*/false, isolate), &text,
                   &verdict);
    builds_use(BUILD_NEW);
    sim_text_free(&text);
    return search_is_finding(verdict.result) && !known_is_surprise(path, &verdict);
}

/* A comparison does not say why a build cannot play a file, but a run on that build does. */
static void explain_not_applicable(sim_text text, bool isolate, search_verdict *verdict)
{
    judged_run alone = {.text = text};
    for (build_side side = 0; side < BUILDS && !*verdict->message; side++) {
        paired_run_judge_text(side, isolate, &alone);
        if (alone.verdict.result < VERDICT_PASSED)
            search_append_line(verdict->message, alone.verdict.message);
    }
}

/* A direct call that fails ends the worker, and the file then runs again through a pipe.  For a
 * hang, that would take the engine's timeout twice. */
static bool records_engine_failure(const char *path)
{
    load file;
    const char *rest = load_source(&file, path);
    bool fails = false;
    for (cause_record record; cause_record_next(&rest, &record);)
        fails |= sim_starts_with(record.cause, "engine failure") ||
                 sim_starts_with(record.cause, "engine hang");
    load_free(&file);
    return fails;
}

typedef struct known_result {
    search_verdict verdict;
    bool is_fixed;      /* by the new build, so it hides nothing, and needs no warning */
    bool spoils_worker; /* a library that the worker has loaded may have kept some state */
    mixed_kind kind;    /* as in known_cause */
} known_result;

/* A program such as a JVM takes far longer to start than to run a file, so one instance runs
 * them all.  So does a line library, which the worker calls directly.  A plug-in in C could
 * damage its process, and starts quickly. */
static bool files_share_process(void)
{
    return outside_is_process(sim_engine_used()) &&
           (!builds_are_compared() || outside_is_process(builds_engine(BUILD_OLD)));
}

/* What the failure of a mixed cluster in this text needs. */
static mixed_kind find_mixed_kind(const campaign *c, const char *text, bool isolate)
{
    const mixed_check_job job = {text, c->bugs, worker_judge_of(/*compares=*/false, isolate)};
    mixed_check check;
    const bool fails = mixed_check_run(&job, &check);
    return fails ? mixed_check_kind(&check) : MIXED_NEEDS_NEITHER;
}

/* Judges one file in a worker.  `text` gets its flat text, except with TEST_MEASURE. */
static known_result judge_file(const campaign *c, const char *path, bool isolate,
                               sim_text *text)
{
    const file_test test = test_for(path);
    const bool compares = test == TEST_DIFFERENCE;
    const build_side suspect = compares ? BUILDS : BUILD_NEW; /* as in second_look_note() */
    known_result result = {0};
    search_verdict *verdict = &result.verdict;
    if (test == TEST_MEASURE)
        judge_measure(path, verdict);
    else
        known_run_file(path, &c->space, worker_judge_of(compares, isolate), text, verdict);

    /* An earlier file may have caused a surprise.  It must show in a process of its own too. */
    const bool needs_confirmation = !isolate && known_is_surprise(path, verdict);
    if (needs_confirmation) {
        const search_result seen = verdict->result;
        known_run_file(path, &c->space, worker_judge_of(compares, /*isolate=*/true), text,
                       verdict);
        if (!known_is_surprise(path, verdict))
            *verdict = second_look_verdict(suspect, seen);
    }
    if (compares && verdict->result == VERDICT_NOT_APPLICABLE)
        explain_not_applicable(*text, isolate, verdict);
    result.spoils_worker = needs_confirmation && line_library_is_loaded();

    const bool fails = search_is_finding(verdict->result);
    if (builds_are_compared() && test == TEST_FAILURE && !fails &&
        verdict->result != VERDICT_NOT_APPLICABLE)
        result.is_fixed = fails_on_old_build(c, path, isolate);
    if (builds_are_mixed() && fails)
        result.kind = find_mixed_kind(c, text->at, isolate);

    /* The file has ended the previous worker, but the engine has not failed this time. */
    if (!needs_confirmation && pool_failure_vanished())
        return (known_result){.verdict = second_look_verdict(suspect, VERDICT_CRASH)};
    return result;
}

static void work(void *self, pool_message *task)
{
    const campaign *c = ((const known_runner *)self)->campaign;
    const char *path = c->known_files.at[*(const size_t *)task->head];
    const bool shares_process = files_share_process();
    if (line_library_is_allowed() && records_engine_failure(path))
        line_library_allow(NULL);
    outside_reuse(shares_process);
    sim_text text = sim_text_of("");
    known_result result = judge_file(c, path, /*isolate=*/!shares_process, &text);
    POOL_CLEAR_PADDING(&result);
    pool_reply(&(pool_message){.head = &result, .head_bytes = sizeof result, .texts = {text}});
    sim_text_free(&text);
}

static void learn(known_runner *runner, const char *text, const known_result *result)
{
    const search_verdict *verdict = &result->verdict;
    campaign *c = runner->campaign;
    assert(runner->next < c->known_files.n && !c->known_has_run[runner->next]);
    const char *path = c->known_files.at[runner->next];
    c->known_has_run[runner->next] = true;
    c->known_not_run--;
    const size_t before = c->known.causes_n;
    c->known.is_quiet = c->json; /* scripts rely on an empty standard error */
    if (verdict->result == VERDICT_INVALID && *verdict->message)
        runner->code = cmd_mistake(NULL, "%s: %s", path, verdict->message);
    else if (!result->is_fixed)
        known_learn(&c->known, path, text, verdict,
                    builds_are_compared() ? "these builds" : "this engine");
    for (size_t i = before; i < c->known.causes_n; i++)
        c->known.causes[i].kind = result->kind;
}

static void receive(void *self, pool_worker *w, pool_message *reply)
{
    const known_result *result = reply->head;
    learn(self, reply->texts[0].at, result);
    if (result->spoils_worker)
        pool_stop(w);
}

/* If the engine ends a worker, the pool repeats the task.  So this loss has another reason. */
static void lose(void *self, pool_worker *w, const pool_loss *loss)
{
    (void)w;
    ((known_runner *)self)->code = pool_report_loss(loss, "during a run");
}

static void describe(void *self, sim_text *line)
{
    const known_runner *runner = self;
    sim_text_format(line, "running --known %zu/%zu", runner->next + 1,
                    runner->campaign->known_files.n);
}

static void run_files(known_runner *runner)
{
    if (!advance_to_wanted_file(runner))
        return;
    if (!pool_run(&(pool_client){.jobs = 1,
                                 .self = runner,
                                 .schedule = schedule,
                                 .work = work,
                                 .receive = receive,
                                 .lose = lose,
                                 .repeats_tasks = true,
                                 .ends_with_reader = true,
                                 .describe = describe,
                                 .hides_line = true,
                                 .logs_progress = true}))
        runner->code = pool_report_refusal();
}

static bool is_known(const void *list, const search_verdict *failure)
{
    return known_find(list, failure) != NULL;
}

static void watch_for_known_causes(campaign *c)
{
    if (c->known.causes_n && !c->space.witness && !builds_are_compared())
        c->space.witness = search_witness_new(is_known, &c->known);
}

int campaign_report_interrupt(const char *path)
{
    cmd_message("interrupted in the first run of %s; nothing was written", path);
    return CMD_INTERRUPTED;
}

int campaign_run_known(campaign *c)
{
    assert(!c->known_has_run && c->known_files.n);
    c->known_has_run = sim_alloc(c->known_files.n * sizeof *c->known_has_run);
    c->known_not_run = c->known_files.n;
    known_runner runner = {.campaign = c,
                           .until_us = c->duration ? c->began + c->duration / 2 : 0};
    cmd_catch_interrupt();
    run_files(&runner);
    watch_for_known_causes(c);
    if (runner.code == CMD_OK && cmd_interrupted && advance_to_wanted_file(&runner))
        return campaign_report_interrupt(c->known_files.at[runner.next]);
    return runner.code;
}

int campaign_run_known_for(campaign *c, const search_verdict *failure)
{
    if (!c->known_not_run)
        return CMD_OK;
    /* In a mixed search, a further file may hide another mixed_kind of the failure. */
    if (known_find(&c->known, failure) && !campaign_mixes(c))
        return CMD_OK;
    /* The files that may hide this cause were run before its finding was added. */
    if (findings_find_with(&c->findings, failure->cause, BUILD_NEW,
                           known_excess_of(&c->known, failure)))
        return CMD_OK;
    known_runner runner = {.campaign = c, .failure = failure};
    pool_clear_progress();
    run_files(&runner);
    /* After an interrupt, the record is the best evidence that there is. */
    if (cmd_interrupted)
        for (; advance_to_wanted_file(&runner); runner.next++)
            known_trust(&c->known, c->known_files.at[runner.next]);
    watch_for_known_causes(c);
    return runner.code;
}
