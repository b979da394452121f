/* check_trace.c - `wavetank check` of a trace or recording: judges it while it is read, without
 * keeping its events.  judge_file() says when that takes more than one pass.  Only put_harm()
 * and explain_end() load the events. */
#include "tools/wavetank/check/check_trace.h"
#include "sim/checker/rules.h"
#include "sim/sim.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/fit.h"
#include "tools/wavetank/load/load.h"
#include "traces/judge.h"
#include "traces/model/server_logs/origin.h"
#include "traces/model/violations.h"
#include "traces/text/given_up.h"
#include "traces/text/harm.h"
#include "traces/waiting/waiting.h"

#include <inttypes.h>
#include <string.h>

/* ---- passes over the file ---------------------------------------------------------------- */

typedef struct pass { /* what the passes have found so far */
    trace_judging judging;
    trace_judgement verdict;
    uint64_t seq;        /* of the event that shows the violation, or 0 */
    uint32_t file_line;  /* of that event */
    sim_text origins[2]; /* of the first fact, and of that event */
    bool failed;         /* an expectation */
    given_up_list losses;
    sim_text given_up;   /* the writes of all losses that are accepted */
    uint64_t now_us;     /* of the latest event */
    uint64_t last_index; /* the highest that any node has appended */
    uint64_t violation;  /* the event with which the run has stored one, or 0 */
    bool goes_on;        /* commands follow that */
    struct progress {
        uint64_t commit, commit_us;
        bool campaigns;
    } nodes[SIM_NODES_MAX + 1];
} pass;

static void follow_progress(pass *p, const sim_event *e)
{
    struct progress *node = &p->nodes[e->node];
    p->now_us = e->at;
    p->goes_on |= p->violation && e->kind == SIM_EVENT_COMMAND;
    if (e->kind == SIM_EVENT_VIOLATION)
        p->violation = e->seq;
    p->failed |= e->kind == SIM_EVENT_EXPECT && !e->as.expect.passed;
    if (e->kind == SIM_EVENT_ROLE)
        node->campaigns = e->as.role.to == SIM_CANDIDATE || e->as.role.to == SIM_PRE_CANDIDATE;
    else if (e->kind == SIM_EVENT_COMMIT)
        *node = (struct progress){e->as.range.to, e->at, false};
    else if (e->kind == SIM_EVENT_APPEND && e->as.append.index + e->as.append.n > p->last_index)
        p->last_index = e->as.append.index + e->as.append.n - 1;
}

/* Notes where the file has the two facts of the violation, once that is known. */
static void locate_event(void *self, const trace *t, const trace_record *record)
{
    pass *p = self;
    if (p->seq == record->is.seq) {
        p->file_line = record->file_line;
        sim_text_clear(&p->origins[1]);
        trace_origin_quote(t, &record->origin, &p->origins[1]);
    } else if (p->seq && p->verdict.found.one_seq == record->is.seq) {
        trace_origin_quote(t, &record->origin, &p->origins[0]);
    }
}

/* Gives the event to the checkers, if they have begun and have found nothing yet. */
static void judge_event(void *self, const trace *t, const trace_record *record)
{
    pass *p = self;
    if (!p->seq && p->judging.check &&
        !trace_judge_event(&p->judging, &record->is, record->unknown, &record->origin))
        p->seq = record->is.seq;
    locate_event(p, t, record);
}

/* Collects what the report needs, and judges the event too, unless this is a recording. */
static void survey_event(void *self, const trace *t, const trace_record *record)
{
    pass *p = self;
    follow_progress(p, &record->is);
    if (record->is.kind == SIM_EVENT_LOSS)
        given_up_list_add(&p->losses, &record->is, &p->given_up);
    if (record->is.seq == 1 && !trace_is_recording(t))
        p->judging = trace_judge_begin(t, &p->verdict);
    judge_event(p, t, record);
}

typedef void visitor(void *self, const trace *t, const trace_record *record);

/* Returns the trace without its events, or NULL. */
static trace *read_once(const char *path, visitor *visit, pass *p, int *code)
{
    trace *t = load_visit_trace(path, visit, p, code);
    const uint64_t deferred = p->judging.check ? trace_judge_end(&p->judging) : 0;
    if (deferred) /* a violation that the checkers report only at the end */
        p->seq = deferred;
    p->judging.check = NULL;
    return t;
}

/* One pass is enough for most traces. */
static trace *judge_file(const char *path, pass *p, int *code)
{
    trace *t = read_once(path, survey_event, p, code);
    if (!t)
        return NULL;
    /* The checkers must know beforehand what a recording lacks, and which violation a run has
     * stored. */
    if (trace_is_recording(t) || t->violated) {
        p->seq = p->file_line = 0;
        p->judging = trace_judge_begin(t, &p->verdict);
        trace_free(read_once(path, judge_event, p, code));
    }
    /* Two events had passed before they were known to matter: that of a violation which was
     * reported only at the end, and the first fact, whose log line an import quotes. */
    if (p->seq && (!p->file_line || t->imported))
        trace_free(read_once(path, locate_event, p, code));
    return t;
}

/* ---- the report -------------------------------------------------------------------------- */

static bool lacks_the_same(const trace_judgement *j, size_t a, size_t b)
{
    return j->lacks[a].need && j->lacks[b].need && j->lacks[a].len == j->lacks[b].len &&
           !memcmp(j->lacks[a].need, j->lacks[b].need, (size_t)j->lacks[a].len);
}

/* All that is not judged for want of what the invariant at `first` lacks, unless an earlier one
 * lacks it, too. */
static void print_not_judged(const char *path, const trace_judgement *j, size_t first)
{
    for (size_t i = 0; i < first; i++)
        if (lacks_the_same(j, i, first))
            return;
    printf("%s: not judged: %s", path, sim_invariants[first].name);
    for (size_t i = first + 1; sim_invariants[i].name; i++)
        if (lacks_the_same(j, i, first))
            printf(", %s", sim_invariants[i].name);
    printf(", because `%.*s` is missing\n", j->lacks[first].len, j->lacks[first].need);
}

static void print_limits_of_logs(const char *path, const trace_judgement *j)
{
    sim_text judged = {0}, not_judged = {0}, text = {0};
    for (size_t i = 0; sim_invariants[i].name; i++) {
        sim_text *list = j->lacks[i].need ? &not_judged : &judged;
        if (*sim_invariants[i].needs)
            sim_text_format(list, "%s%s", list->len ? ", " : "", sim_invariants[i].name);
    }
    sim_text_format(&text, "%s: judged as far as the logs name terms: %s\n", path, judged.at);
    sim_text_format(&text, "%s: not judged: %s, because logs do not show entries\n", path,
                    not_judged.at);
    if (j->changed_votes)
        sim_text_format(&text,
                        "%s: not judged: %" PRIu64 " vote%s that changed after a restart, "
                        "because no log shows that the first vote arrived\n",
                        path, j->changed_votes, sim_plural(j->changed_votes));
    fit_print(text.at, stdout);
    sim_text_free(&judged);
    sim_text_free(&not_judged);
    sim_text_free(&text);
}

/* What a recording lacks is said once, and nothing is guessed in its place. */
static void print_lacks(const char *path, const trace *t, const trace_judgement *j)
{
    for (size_t i = 0; sim_invariants[i].name; i++)
        if (j->lacks[i].need)
            print_not_judged(path, j, i);
    if (t->incomplete_log)
        printf("%s: `append` is missing for entries of %s: they are older than the recording\n",
               path, t->incomplete_log);
    else if (t->older_entries)
        printf("%s: logs are judged from index %" PRIu64
               " on: earlier entries are older than the recording\n",
               path, t->older_entries + 1);
    if (t->unanswered)
        printf("%s: not judged: %" PRIu64
               " %s without `granted`, `ok` and `match`, or `done` and `last`\n",
               path, t->unanswered, t->unanswered == 1 ? "reply" : "replies");
    if (j->by_logs)
        printf("%s: judged by the logs: what is on disks, because `disk` is missing\n", path);
}

static bool judged_nothing(const trace_judgement *j)
{
    size_t i = 0;
    while (sim_invariants[i].name && (j->lacks[i].need || !*sim_invariants[i].needs))
        i++;
    return !sim_invariants[i].name;
}

static void put_command(const char *before, const char *subcommand, const char *path,
                        sim_text *out)
{
    sim_text_put(out, before);
    cmd_shell_word(os_program_name(), out);
    sim_text_format(out, " %s ", subcommand);
    cmd_shell_word(path, out);
}

/* This needs the events in memory.  For a long trace, `replay` shows it. */
static void put_harm(const char *path, const trace *summary, sim_text *out)
{
    enum { EVENTS_MAX = 20000 };
    int code = CMD_OK;
    if (summary->footer.events > EVENTS_MAX || summary->imported)
        return;
    trace *t = load_visit_trace(path, NULL, NULL, &code);
    if (!t)
        return;
    trace_mark_violation(t);
    for (uint64_t i = 0; i < t->events_n; i++) {
        if (t->events[i].kind != SIM_EVENT_VIOLATION)
            continue;
        sim_text sentences = {0};
        trace_harm_or_risk(t, &t->events[i], false, &sentences);
        sim_text_lines(out, trace_or_empty(sentences.at), "          = ");
        sim_text_free(&sentences);
        break;
    }
    trace_free(t);
}

static void print_expected(const char *path, const char *invariant, const pass *p)
{
    sim_text text = {0};
    check_put_violated(invariant, &text);
    printf("%s: %s, as its scenario expects\n", path, text.at);
    if (p->goes_on)
        printf("%s: not judged: all that follows the violation, event %" PRIu64 "\n", path,
               p->violation);
    sim_text_free(&text);
}

static void print_waivers(const char *path, const trace *t)
{
    sim_text ids = {0};
    check_waivers_put(trace_waivers(t), ", ", &ids);
    printf("%s: not judged, because the run has waived it: %s\n", path, ids.at);
    sim_text_free(&ids);
}

static int report(const char *path, const trace *t, const pass *p, bool quiet)
{
    const sim_check_finding *found = &p->verdict.found;
    const bool expected = t->footer.violations && strcmp(t->footer.result, "passed") == 0;
    load_print_trace_warning(path, &t->warning);
    if (!quiet && t->imported)
        print_limits_of_logs(path, &p->verdict);
    else if (!quiet)
        print_lacks(path, t, &p->verdict);
    if (p->seq && !expected) {
        sim_text text = sim_text_formatted("%s:%u: error: ", path, p->file_line);
        check_put_violated(found->invariant, &text);
        sim_text_format(&text, " (%s)\n    %s\n    %s\n", found->cite, found->one,
                        found->other);
        for (int i = 0; i < 2; i++)
            if (p->origins[i].len)
                sim_text_format(&text, "          = recorded at %s\n", p->origins[i].at);
        if (p->verdict.indirect)
            sim_text_put(&text, "          = indirect: this rests on another server's report; "
                                "compare the accused servers' own logs\n");
        put_harm(path, t, &text);
        put_command("          = ", "replay --step", path, &text);
        put_command(", then f: what led to it; ", "render", path, &text);
        sim_text_put(&text, ": draw it\n");
        fit_print(text.at, stderr);
        sim_text_free(&text);
        return CMD_FAILED;
    }
    if (p->seq && !quiet)
        print_expected(path, found->invariant, p);
    if (trace_waivers(t) && !quiet)
        print_waivers(path, t);
    if (p->given_up.len && !quiet)
        printf("%s: the run accepts a loss\n%s", path, p->given_up.at);
    if (!p->seq && judged_nothing(&p->verdict)) {
        fflush(stdout);
        fprintf(
            stderr,
            "%s: error: nothing could be judged: no invariant has the events that it needs\n"
            "          = record at least `term` and `role`; clients' requests and answers "
            "alone are not judged\n",
            path);
        return CMD_USAGE;
    }
    if (t->complete || trace_is_recording(t))
        return CMD_OK;
    fprintf(stderr,
            "%s: error: the run was cut short: the trace has no footer and ends after "
            "event %" PRIu64 "\n",
            path, t->footer.events);
    return CMD_USAGE;
}

/* An explanation needs the events in memory. A long recording is read again only if a server
 * campaigns at its end, or has stopped committing. */
static bool may_be_stuck(const trace *t, const pass *p)
{
    enum { SHORT_EVENTS = 10000 };
    bool suspect = t->imported || t->footer.events <= SHORT_EVENTS;
    for (const struct progress *n = p->nodes + 1; n <= p->nodes + t->header.nodes_n; n++)
        suspect |= n->campaigns ||
                   (n->commit < p->last_index && p->now_us - n->commit_us >= TRACE_STUCK_US);
    return p->failed || (suspect && trace_is_recording(t));
}

static void explain_end(const char *path, const trace *summary, int *code)
{
    enum { EVENTS_MAX = 4 << 20 };
    if (summary->footer.events > EVENTS_MAX) {
        printf("%s: may end stuck, but has too many events for an explanation\n", path);
        return;
    }
    trace *t = load_visit_trace(path, NULL, NULL, code);
    trace_waiting why;
    const trace_log_end end = t && t->imported ? trace_why_logs_end(t, NULL, &why) : 0;
    if (end || (t && !t->imported && trace_ends_stuck(t, &why))) {
        const char *ending = !end && t->first_failure ? "an expectation failed" : "ends stuck";
        sim_text text = sim_text_formatted(
            "%s: %s\n", path,
            end == TRACE_LOGS_UNCLEAR ? "the leader at the end is unknown" : ending);
        trace_waiting_print(&why, cmd_colour(stdout), &text);
        sim_text_char(&text, '\n');
        fit_print(text.at, stdout);
        sim_text_free(&text);
    }
    trace_free(t);
}

int check_trace(const char *path, bool quiet)
{
    int code = CMD_OK;
    pass p = {0};
    trace *t = judge_file(path, &p, &code);
    given_up_list_end(&p.losses, &p.given_up);
    if (t && code == CMD_OK)
        code = report(path, t, &p, quiet);
    if (t && code == CMD_OK && !quiet && !p.seq && may_be_stuck(t, &p))
        explain_end(path, t, &code);
    sim_text_free(&p.origins[0]);
    sim_text_free(&p.origins[1]);
    sim_text_free(&p.given_up);
    trace_free(t);
    return code;
}
