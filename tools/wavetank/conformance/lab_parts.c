/* lab_parts.c - see lab_parts.h. */
#include "scenarios/search/activity.h"
#include "tools/wavetank/conformance/conformance.h"

#include <assert.h>
#include <string.h>

const char *const lab_part_topics[LAB_PARTS] = {"elections", "replication", "persistence",
                                                "snapshots"};
const char *const lab_verdict_names[LAB_VERDICTS] = {
    [LAB_NOT_JUDGED] = "not judged", [LAB_NOT_STARTED] = "not started",
    [LAB_NOT_TRIED] = "not tried",   [LAB_UNDECIDED] = "undecided",
    [LAB_PASSED] = "passed",         [LAB_STUCK] = "stuck",
    [LAB_CRASH] = "crash",           [LAB_UNSAFE] = "unsafe",
};

static const struct {
    uint32_t needed_by; /* any of these in a failed run */
    uint32_t tried_by;  /* in a run without a finding */
    const char *trial, *not_started;
} parts[LAB_PARTS] = {
    {ACTIVITY_KNOWN, ACTIVITY_LEADER, "elected a leader", ""},
    {ACTIVITY_COMMAND, ACTIVITY_APPLY, "applied a command", "Start does not use its command"},
    {ACTIVITY_RESTART | ACTIVITY_PREPARED_DISK, ACTIVITY_RESTART, "restarted a node",
     "nothing is saved to the persister"},
    {ACTIVITY_SNAPSHOT, ACTIVITY_SNAPSHOT, "took a snapshot",
     "it needs 3B, 3C and a Snapshot that uses its data"},
};

/* ---- causes ------------------------------------------------------------------------------ */

static unsigned parts_needed(unsigned started, const search_verdict *run)
{
    uint32_t activity = run->activity;
    /* Every new leader gets a no-op through Start.  That is replication, but it is incidental
     * to a failure of the election protocol. */
    if (activity & ACTIVITY_LEADER && !(activity & ACTIVITY_ENDS_IN_ELECTION))
        activity |= ACTIVITY_COMMAND;
    unsigned needed = 0;
    for (lab_part part = 0; part < LAB_PARTS; part++)
        if (activity & parts[part].needed_by)
            needed |= 1U << part;
    return needed & started;
}

lab_part lab_part_needed(unsigned started, const search_verdict *run)
{
    const unsigned needed = parts_needed(started, run);
    lab_part last = LAB_PARTS;
    for (lab_part part = 0; part < LAB_PARTS; part++)
        if (needed & 1U << part)
            last = part;
    return last;
}

/* A run may use more than its failure depends on, so the earliest part of any run counts. */
static void attribute(const conformance_engine *e, unsigned started, conformance_cause *cause)
{
    cause->part = lab_part_needed(started, &cause->result);
    for (size_t i = 0; i < e->counted; i++) {
        const lab_part part = lab_part_needed(started, &e->runs[i].result);
        if (part < cause->part && conformance_run_has(&e->runs[i], cause))
            cause->part = part;
    }
}

/* ---- verdicts ---------------------------------------------------------------------------- */

static void decide(lab_part_result *out, lab_verdict verdict, const char *reason)
{
    out->verdict = verdict;
    snprintf(out->reason, sizeof out->reason, "%s", reason);
}

static size_t count_trials(const conformance_engine *e, lab_part part)
{
    size_t n = 0;
    for (size_t i = 0; i < e->counted; i++) {
        const search_verdict *run = &e->runs[i].result;
        n += (run->result == VERDICT_PASSED || run->result == VERDICT_UNMET) && !run->excuse &&
             !run->endless && run->activity & parts[part].tried_by;
    }
    return n;
}

/* Whether the cause, which belongs to another part, may hide a fault of this one. */
static bool may_hide(const conformance_engine *e, const conformance_cause *cause, lab_part part)
{
    if (cause->part >= part)
        return cause->part == LAB_PARTS;
    for (size_t i = 0; i < e->counted; i++)
        if (parts_needed(1U << part, &e->runs[i].result) &&
            conformance_run_has(&e->runs[i], cause))
            return true;
    return false;
}

static lab_verdict failure_of(search_result grade)
{
    assert(search_is_finding(grade));
    return grade == VERDICT_VIOLATION ? LAB_UNSAFE
           : grade == VERDICT_CRASH   ? LAB_CRASH
                                      : LAB_STUCK;
}

static void judge_part(const conformance *c, const conformance_engine *e, lab_part part,
                       lab_part_result *out)
{
    const conformance_cause *own = NULL, *other = NULL;
    for (size_t i = 0; i < e->causes_n && !own; i++) { /* the most urgent comes first */
        const conformance_cause *cause = &e->causes[i];
        if (!search_is_finding(cause->result.result))
            break;
        if (cause->part == part)
            own = cause;
        else if ((!other || cause->part < other->part) && may_hide(e, cause, part))
            other = cause;
    }
    sim_text text = {0};
    out->runs = count_trials(e, part);
    if (own) {
        decide(out, failure_of(own->result.result), own->result.title);
    } else if (other && other->part == LAB_PARTS) {
        decide(out, LAB_UNDECIDED, "a failure belongs to no known part");
    } else if (other) {
        sim_text_format(&text, "a fault of %s ends some of its runs",
                        lab_part_names[other->part]);
        decide(out, LAB_UNDECIDED, text.at);
    } else if (e->is_interrupted) {
        decide(out, LAB_UNDECIDED, "the examination was interrupted");
    } else if (e->over_budget) {
        decide(out, LAB_UNDECIDED, "some runs did not end in their time");
    } else if (e->counted < c->runs_n) {
        decide(out, LAB_UNDECIDED, "runs were left out after many failures");
    } else if (!out->runs) {
        sim_text_format(&text, "no completed run %s", parts[part].trial);
        decide(out, LAB_NOT_TRIED, text.at);
    } else {
        sim_text_format(&text, "%zu run%s %s", out->runs, sim_plural(out->runs),
                        parts[part].trial);
        decide(out, LAB_PASSED, text.at);
    }
    sim_text_free(&text);
}

static void judge_solution(const conformance *c, conformance_engine *e, unsigned started)
{
    e->lab.is_lab = true;
    for (size_t i = 0; i < e->causes_n; i++)
        attribute(e, started, &e->causes[i]);
    for (lab_part part = 0; part < LAB_PARTS; part++) {
        if (started & 1U << part)
            judge_part(c, e, part, &e->lab.parts[part]);
        else
            decide(&e->lab.parts[part], LAB_NOT_STARTED, parts[part].not_started);
    }
}

/* ---- solutions without an engine --------------------------------------------------------- */

static void refuse(conformance_engine *e, const char *summary, const char *details)
{
    const search_verdict line = conformance_result_of(VERDICT_CRASH, "", details);
    e->lab.is_lab = true;
    e->lab.not_judged = summary;
    e->causes->part = LAB_PARTS;
    for (lab_part part = 0; part < LAB_PARTS; part++)
        decide(&e->lab.parts[part], LAB_NOT_JUDGED, line.message);
}

/* Such an engine has no version, so its path decides.  A refused `new` leaves no folder, which
 * only the other engines of a class can tell from any other wrong path. */
static void explain_absence(conformance_engine *e, bool in_class)
{
    enum { ERRORS_MAX = 1 << 20 };
    if (!files_ends_in(e->command, "/engine"))
        return;
    sim_text folder = {0}, settings = {0}, errors = {0}, text = {0};
    sim_text_add(&folder, e->command, strlen(e->command) - strlen("engine"));
    files_join(&settings, folder.at, "lab.json");
    files_join(&errors, folder.at, "build_errors.txt");
    if (!files_exists(settings.at)) {
        if (in_class && !files_exists(folder.at))
            refuse(e, "it has no adapter",
                   "the adapter's folder does not exist: `wavetank new` refused the solution, "
                   "or was not run");
    } else if (files_exists(e->command)) {
        refuse(e, CONFORMANCE_NO_START, e->causes->result.message);
    } else if (files_read(errors.at, ERRORS_MAX, &text, &(files_error){0}) && text.len) {
        for (char *heading = text.at; (heading = strstr(heading, ":\n"));)
            *++heading = ' '; /* the other lines are joined by semicolons */
        refuse(e, "it does not build", text.at);
    } else {
        refuse(e, "it is not built",
               "there is no engine: `go run ./builder` failed, or was not run");
    }
    sim_text_free(&folder);
    sim_text_free(&settings);
    sim_text_free(&errors);
    sim_text_free(&text);
}

size_t conformance_count_labs(const conformance *c)
{
    size_t n = 0;
    for (size_t i = 0; i < c->engines_n; i++)
        n += c->engines[i].lab.is_lab;
    return n;
}

void conformance_judge_labs(conformance *c)
{
    conformance_engine *const end = c->engines + c->engines_n;
    for (conformance_engine *e = c->engines; e < end; e++) {
        const unsigned started = lab_started_parts(e->version.at);
        if (!e->runs)
            explain_absence(e, false);
        else if (started)
            judge_solution(c, e, started);
    }
    for (conformance_engine *e = c->engines; e < end; e++)
        if (!e->runs && !e->lab.is_lab)
            explain_absence(e, conformance_count_labs(c) > 0);
}

/* ---- for the reports --------------------------------------------------------------------- */

size_t conformance_causes_shown(const conformance *c, const conformance_engine *e)
{
    if (e->lab.not_judged)
        return 0;
    const bool hides = e->lab.is_lab && !c->shows_differences;
    return e->causes_n - (hides ? conformance_causes_in(e, VERDICT_UNMET) : 0);
}

const char *conformance_part_of(const conformance_engine *e, const conformance_cause *cause)
{
    return e->lab.is_lab && cause->part < LAB_PARTS && search_is_finding(cause->result.result)
               ? lab_part_names[cause->part]
               : NULL;
}

const char *conformance_lab_remark(const conformance_engine *e)
{
    if (e->lab.not_judged)
        return e->lab.not_judged;
    for (lab_part part = 0; part < LAB_PARTS; part++)
        if (e->lab.parts[part].verdict > LAB_PASSED)
            return e->lab.parts[part].reason;
    return conformance_fails(e) ? e->causes->result.title : "";
}
