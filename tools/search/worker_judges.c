/* worker_judges.c - judges a scenario in a worker or in a new process (see search_worker.h). */
#include "scenarios/lang/scenario.h"
#include "scenarios/search/crash_cause.h"
#include "scenarios/search/reason.h"
#include "tools/load.h"
#include "tools/search/difference.h"
#include "tools/search/search_worker.h"

#include <assert.h>
#include <string.h>
#include <sys/wait.h>

static void add_output(const sim_text *output, search_verdict *verdict)
{
    enum { TAIL = 4096 };
    if (output->len)
        search_add_crash_output(verdict,
                                output->at + (output->len > TAIL ? output->len - TAIL : 0));
}

void worker_add_crash_output(search_verdict *verdict)
{
    sim_text output = {0};
    if (verdict->result == VERDICT_CRASH && !verdict->hung)
        pool_take_output(&output);
    add_output(&output, verdict);
    sim_text_free(&output);
}

void worker_judge_here(const search_trial *trial, search_verdict *out)
{
    pool_take_output(NULL);
    search_judge(trial, out);
    worker_add_crash_output(out);
}

static void describe_end(const pool_loss *loss, search_verdict *out)
{
    assert(loss->culprit == OUTSIDE_BY_ENGINE);
    if (loss->hung) {
        *out = (search_verdict){.result = VERDICT_CRASH, .title = "engine hang", .hung = true};
        search_append_line(out->message, loss->reason);
        snprintf(out->cause, sizeof out->cause, "engine hang: killed in %s",
                 loss->call ? loss->call : "a long task");
        return;
    }
    *out = (search_verdict){.result = VERDICT_CRASH, .title = "engine failure", .events = 200};
    const bool signaled = WIFSIGNALED(loss->status);
    snprintf(out->message, sizeof out->message, "the engine ended the process with %s %d",
             signaled ? "signal" : "exit code",
             signaled ? WTERMSIG(loss->status) : WEXITSTATUS(loss->status));
    memcpy(out->cause, out->message, sizeof out->cause);
    add_output(&loss->output, out);
}

void worker_describe_loss(const pool_loss *loss, const char *script, search_verdict *out)
{
    describe_end(loss, out);
    out->may_have_recovered = scenario_find_line(script, SCENARIO_RECOVERS) != NULL;
    out->had_storage_error = scenario_find_line(script, SCENARIO_ORDERS_ERRORS) != NULL;
}

typedef struct isolated_trial {
    const search_trial *trial;
    search_verdict verdict;
    search_outline outline;
    search_reason reason;
} isolated_trial;

static void judge_in_child(void *data)
{
    isolated_trial *call = data;
    search_trial trial = *call->trial;
    trial.outline = trial.outline ? &call->outline : NULL;
    trial.finds_reason = trial.finds_reason ? &call->reason : NULL;
    worker_judge_here(&trial, &call->verdict);
}

void worker_judge_isolated(const search_trial *trial, search_verdict *out)
{
    isolated_trial call = {.trial = trial};
    pool_loss loss;
    if (!pool_call((pool_function){judge_in_child, &call, sizeof call, .loads = true}, &loss)) {
        pool_end_unless_engine_failed(&loss);
        worker_describe_loss(&loss, trial->text, &call.verdict);
    }
    *out = call.verdict;
    if (trial->outline)
        *trial->outline = call.outline;
    if (trial->finds_reason)
        *trial->finds_reason = call.reason;
    sim_text_free(&loss.output);
}

search_judge_fn *worker_judge_of(bool compares, bool isolate)
{
    if (compares)
        return isolate ? difference_judge_isolated : difference_judge_here;
    return isolate ? worker_judge_isolated : worker_judge_here;
}

typedef struct judged_file {
    const char *path;
    scenario_overrides over;
    run_judgment judgment;
    char words[SEARCH_CAUSE_BYTES];
} judged_file;

static void judge_file_here(void *data)
{
    judged_file *file = data;
    load loaded;
    sim_text words = {0};
    if (load_scenario(&loaded, file->path, NULL))
        file->judgment = run_judge(loaded.scenario, &file->over, NULL, &words);
    search_append_line(file->words, trace_or_empty(words.at));
    sim_text_free(&words);
    load_free(&loaded);
}

run_course worker_judge_file(const char *path, const char *const *bugs, bool isolate,
                             search_verdict *verdict)
{
    judged_file file = {.path = path, .over = search_planting(bugs)};
    if (!isolate)
        judge_file_here(&file);
    else if (!pool_survives(judge_file_here, &file, sizeof file, NULL))
        return RUN_COURSE_DIFFERS; /* the flat text has not ended its process */
    memcpy(verdict->message, file.words, sizeof file.words);
    verdict->has_skipped = file.judgment.skipped.n > 0;
    return file.judgment.course;
}
