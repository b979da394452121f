/* run_result.c - the result of one scenario: its verdict, and its texts on their way from a
 * worker to the parent. */
#include "tools/wavetank/io/worker_pool.h"
#include "tools/wavetank/run/jobs.h"

#include <assert.h>
#include <string.h>

static const struct {
    const char *name;
    int code;
} verdicts[RUN_VERDICT_COUNT] = {
    [RUN_NOT_RUN] = {"not run", CMD_OK},
    [RUN_PASSED] = {"passed", CMD_OK},
    [RUN_NOT_APPLICABLE] = {"not applicable", CMD_OK},
    [RUN_FAILED] = {"failed", CMD_FAILED},
    [RUN_NO_PROGRESS] = {"no progress", CMD_NO_PROGRESS},
    [RUN_MISTAKES] = {"mistakes", CMD_USAGE},
    [RUN_SYSTEM] = {"error", CMD_SYSTEM},
    [RUN_STOPPED] = {"interrupted", CMD_INTERRUPTED},
};

const char *run_verdict_name(run_verdict v)
{
    return verdicts[v].name;
}

void run_result_swap_texts(run_result *r, pool_message *m)
{
    sim_text *const texts[POOL_TEXTS] = {&r->report,     &r->mistakes,  &r->why,  &r->trace,
                                         &r->files,      &r->annotated, &r->full, &r->plain,
                                         &r->plain_full, &r->measures};
    for (int i = 0; i < POOL_TEXTS; i++) {
        const sim_text text = *texts[i];
        *texts[i] = m->texts[i];
        m->texts[i] = text;
    }
}

void run_result_free(run_result *r)
{
    pool_message texts = {0};
    run_result_swap_texts(r, &texts);
    pool_message_free(&texts);
    sim_text_free(&r->printed);
    *r = (run_result){0};
}

void run_result_reply(run_result *r, bool more)
{
    POOL_CLEAR_PADDING(r);
    pool_message reply = {.head = r, .head_bytes = sizeof *r, .more = more};
    run_result_swap_texts(r, &reply);
    pool_reply(&reply);
    run_result_swap_texts(r, &reply);
    run_result_free(r);
}

void run_result_put_report(const run_result *r, const sim_text *form, sim_text *out)
{
    const size_t end = r->short_at + (form->len ? r->short_len : 0);
    assert(end <= r->report.len);
    sim_text_add(out, r->report.at, r->short_at);
    sim_text_add(out, form->at, form->len);
    if (end < r->report.len)
        sim_text_add(out, r->report.at + end, r->report.len - end);
}

void run_result_drop_reruns(run_result *r)
{
    r->lacks_reruns = r->wants_reruns;
    if (!r->plain.len)
        return;
    sim_text report = {0};
    run_result_put_report(r, &r->plain, &report);
    sim_text_free(&r->report);
    sim_text_free(&r->full);
    r->report = report;
    r->short_len = r->plain.len;
    r->full = r->plain_full;
    r->plain_full = (sim_text){0};
    sim_text_free(&r->plain);
}

void run_result_files(const run_result *r, outputs *all)
{
    for (size_t at = 0; at < r->files.len; at += strlen(r->files.at + at) + 1)
        files_list_add(&all->written[r->files.at[at] - 'A'], r->files.at + at + 1);
}

void run_result_set(run_result *out, run_verdict verdict)
{
    out->verdict = verdict;
    out->code = verdicts[verdict].code;
}

void run_result_unfinished(run_result *r)
{
    run_result_free(r);
    run_result_set(r, RUN_STOPPED);
    sim_text_put(&r->why, "not all that is made from its trace was written");
}

void run_result_warn_of_reset(run_result *out, const load_name *name)
{
    sim_text_format(&out->mistakes, "wavetank: %s: warning: %s\n", name->path.at,
                    run_course_reason(RUN_COURSE_NEEDS_NEW_PROCESS));
}
