/* process_judges.c - see process_judges.h. */
#include "tools/wavetank/fuzz/process_judges.h"
#include "scenarios/lang/scenario.h"
#include "scenarios/search/crash_cause.h"
#include "scenarios/search/outline.h"
#include "scenarios/search/reason.h"

#include <assert.h>
#include <stdio.h>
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
    POOL_CLEAR_PADDING(call);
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
