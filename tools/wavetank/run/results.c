/* results.c - what a run came to, for other programs: JUnit's XML and TAP. */
#include "tools/wavetank/io/junit.h"
#include "tools/wavetank/run/jobs.h"
#include <inttypes.h>
#include <string.h>

/* ---- JUnit ------------------------------------------------------------------------ */

static bool is_skipped(const run_result *r)
{
    return r->verdict == RUN_NOT_RUN || r->verdict == RUN_STOPPED ||
           r->verdict == RUN_NOT_APPLICABLE;
}

static void add_reason(const run_result *r, sim_text *out)
{
    sim_text_put(out, run_verdict_name(r->verdict));
    if (r->verdict == RUN_NOT_APPLICABLE)
        sim_text_format(out, ": %s", r->why.at);
}

static void add_case(const run_row *row, bool strict, junit_suite *suite)
{
    const run_result *r = row->result;
    const char *name = row->name->short_name.at, *slash = strrchr(name, '/');
    sim_text folder = {0}, file = {0}, reason = {0}, details = {0};
    sim_text_put(&folder, slash ? "" : "scenarios");
    sim_text_add(&folder, name, slash ? (size_t)(slash - name) : 0);
    if (!strict)
        load_source_path(row->name->path.at, &file);
    add_reason(r, &reason);
    run_result_put_report(r, &r->full, &details);
    sim_text_add(&details, r->mistakes.at, r->mistakes.len);
    const bool failed = run_result_has_failed(r);
    sim_text remark = sim_text_of(r->omissions);
    run_result_put_expected(r, remark.len ? "; " : "", &remark);
    junit_add(suite, &(junit_case){.group = folder.at,
                                   .name = slash ? slash + 1 : name,
                                   .file = file.at,
                                   .outcome = is_skipped(r) ? JUNIT_SKIPPED
                                              : r->verdict == RUN_PASSED ? JUNIT_PASSED
                                              : failed                 ? JUNIT_FAILURE
                                                                       : JUNIT_ERROR,
                                   .type = run_verdict_name(r->verdict),
                                   .message = is_skipped(r) ? reason.at : r->why.at,
                                   .details = r->verdict != RUN_PASSED ? details.at
                                              : remark.len             ? remark.at
                                                                       : NULL,
                                   .us = r->us});
    sim_text_free(&folder);
    sim_text_free(&file);
    sim_text_free(&reason);
    sim_text_free(&details);
    sim_text_free(&remark);
}

void results_junit(const run_row *rows, size_t n, const char *engine, bool strict, sim_text *out)
{
    junit_suite suite = {.name = junit_suite_name(engine), .timed = true};
    for (size_t i = 0; i < n; i++)
        add_case(&rows[i], strict, &suite);
    junit_document(&suite, 1, false, out);
}

/* ---- TAP -------------------------------------------------------------------------- */

static void add_comment(const sim_text *text, sim_text *out)
{
    for (const char *at = text->at; at && *at;) {
        size_t len = strcspn(at, "\n");
        sim_text_put(out, len > 0 ? "# " : "#");
        sim_text_add(out, at, len);
        sim_text_char(out, '\n');
        at += len + (at[len] == '\n');
    }
}

/* A '#' would begin a directive, and a line break another result. */
static void add_description(const char *name, sim_text *out)
{
    for (; *name; name++) {
        sim_text_put(out, strchr("#\\", *name) ? "\\" : "");
        sim_text_char(out, *name == '\n' ? ' ' : *name);
    }
}

void results_tap(const run_row *rows, size_t n, sim_text *out)
{
    sim_text_format(out, "TAP version 13\n1..%zu\n", n);
    for (size_t i = 0; i < n; i++) {
        const run_result *r = rows[i].result;
        bool good = r->verdict == RUN_PASSED || is_skipped(r);
        sim_text_format(out, "%s %zu - ", good ? "ok" : "not ok", i + 1);
        add_description(rows[i].name->short_name.at, out);
        if (is_skipped(r)) {
            sim_text_put(out, " # SKIP ");
            add_reason(r, out);
        }
        sim_text_char(out, '\n');
        if (r->verdict == RUN_PASSED && *r->omissions)
            sim_text_format(out, "# %s\n", r->omissions);
        sim_text expected = {0};
        run_result_put_expected(r, "", &expected);
        add_comment(&expected, out);
        sim_text_free(&expected);
        add_comment(&r->report, out);
        add_comment(&r->mistakes, out);
    }
}
