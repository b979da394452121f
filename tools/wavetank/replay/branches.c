/* branches.c - adds, resumes and removes the steps of a branch (see branches.h). */
#include "tools/wavetank/replay/branches.h"
#include "scenarios/lang/idle_lines.h"
#include "scenarios/lang/stepper.h"
#include "sim/base/memory.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/isolated_reruns.h"
#include "tools/wavetank/replay/branch_point.h"
#include "tools/wavetank/replay/compare.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static bool refuse(sim_text *error, const char *reason)
{
    if (!cmd_interrupted)
        sim_text_put(error, reason);
    return false;
}

static const char *text_of(const branch_run *source)
{
    return source->result.trace->header.source[0].text;
}

const trace *branches_trace(const branches *b)
{
    return b->top ? b->top->run.result.trace : b->original;
}

const branch_run *branches_run(branches *b, sim_text *error)
{
    if (b->top)
        return &b->top->run;
    if (b->rerun.scenario)
        return &b->rerun;
    const branch_rerun rerun = branch_run_again(b->original, &b->rerun, error);
    if (rerun == BRANCH_RERUN_DIFFERS) {
        b->rerun_differs = true;
        branches_put_limits(b, error);
    }
    return rerun == BRANCH_RERUN_SAME ? &b->rerun : NULL;
}

void branches_put_limits(const branches *b, sim_text *out)
{
    branch_run_put_versions(b->original, out);
    sim_text_put(out,
                 "  = these need a new run: :do, :save, :debug after the difference, the\n"
                 "    changes that :why tries, the deadlines of timers, and conditions on\n"
                 "    `state`, `sessions` or `match`\n"
                 "  = run the scenario again, and open its new trace; all else works here\n");
}

/* Another version may fail at the same event after another run, which reruns_fit() can miss.
 * A run that was cut short might never end, and a failed engine would end this process. */
static bool is_verified_across_versions(branches *b)
{
    const trace *t = b->original;
    if (b->top || !branch_run_is_of_other_version(t))
        return true;
    sim_text ignored = {0};
    const bool same = t->complete && !trace_engine_failure(t) && branches_run(b, &ignored);
    sim_text_free(&ignored);
    return same;
}

static bool reruns_fit(const trace *t, const rerun_result *found)
{
    /* The digest of a run that has kept going covers its later events too. */
    return found->has_failed_line &&
           (t->header.keep_going ? found->events == trace_failing_seq(t)
                                 : found->digest == t->footer.digest);
}

bool branches_find_reruns(branches *b, rerun_result *out)
{
    const trace *t = branches_trace(b);
    branch_run prepared = {0};
    sim_text ignored = {0};
    const branch_run *source = b->top ? &b->top->run : &prepared;
    out->has_failed_line = false;
    if (!is_verified_across_versions(b))
        return false;
    if (b->top || branch_run_prepare(t, &prepared, &ignored))
        rerun_find_isolated(source->scenario, &source->options.over, out);
    branch_run_free(&prepared);
    sim_text_free(&ignored);
    return reruns_fit(t, out);
}

static bool find_point(branches *b, uint64_t seq, branch_point *point, sim_text *error)
{
    const branch_run *source = branches_run(b, error);
    return source && (branch_point_find(source, seq, point) ||
                      refuse(error, "the rerun diverges before this point\n"));
}

/* A command that was impossible leaves no failure in the trace to look at. */
static bool was_possible(const run *result, sim_text *error)
{
    const trace *t = result->trace;
    if (result->outcome.ending != SCENARIO_FAILED ||
        (t->events_n && trace_is_failure(&t->events[t->events_n - 1])))
        return true;
    branch_describe_mistake(&result->outcome.where, error);
    return false;
}

/* Runs the point's head and pushes it, if it repeats the events before the point. */
static bool push(branches *b, const branch_point *point, branch_step step, const char *label,
                 sim_text *error)
{
    const branch_run *source = b->top ? &b->top->run : &b->rerun;
    const trace *parent = source->result.trace;
    if (!branch_run_text(source, point->head.at, point->awaited, !step.resumed, &step.run,
                         error))
        return false;
    const bool repeats =
        (step.run.result.trace->events_n &&
         compare_cluster_events(parent, step.run.result.trace).common >= point->events) ||
        refuse(error, "the rerun diverges before this point\n");
    if (!repeats || (!step.resumed && !was_possible(&step.run.result, error))) {
        branch_run_free(&step.run);
        return false;
    }
    sim_text_put(&step.label, label);
    sim_text_put(&step.rest, trace_or_empty(point->rest.at));
    step.fork_seq = compare_cluster_seq(parent, point->events);
    step.indent = point->indent;
    step.previous = b->top;
    b->top = sim_alloc(sizeof step);
    *b->top = step;
    b->steps_n++;
    return true;
}

/* They do not fail a branch.  Of one that is not whole, only the last line is new. */
static void mark_idle_lines(const branch_run *branch, bool is_whole, sim_text *out)
{
    const scenario_outcome *outcome = &branch->result.outcome;
    for (const scenario_idle_line *idle = outcome->idle; idle < outcome->idle + outcome->idle_n;
         idle++)
        if (is_whole || idle->step + 1 == scenario_steps_n(branch->scenario))
            sim_text_format(out, "line %" PRIu32 " has no effect: %s\n", idle->line,
                            idle->where.text);
}

bool branches_do(branches *b, uint64_t seq, const char *command, sim_text *error)
{
    branch_point point = {0};
    bool added = find_point(b, seq, &point, error);
    const trace_event *passed = trace_passed_violation(branches_trace(b));
    if (passed && seq >= passed->seq && (!added || point.violated)) {
        sim_text_clear(error);
        added =
            refuse(error, "without its `expect violation`, the run would end before this step\n"
                          "  = branch before the violation, or after the command that "
                          "follows that line\n");
    }
    if (added && point.violated)
        added = refuse(error, "the run ends in this step with a violation\n"
                              "  = go back to an earlier step, then branch\n");
    if (added) {
        sim_text_format(&point.head, "%*s%s\n", point.indent, "", command);
        sim_text_put(&point.rest, b->top ? b->top->rest.at : "");
        added = push(b, &point, (branch_step){.from_seq = seq}, command, error);
        if (added)
            mark_idle_lines(&b->top->run, /*is_whole=*/false, error);
        const uint64_t end = compare_cluster_seq(branches_trace(b), point.events);
        if (!added && end > seq && !cmd_interrupted)
            sim_text_format(error,
                            "  = it would come after event %" PRIu64 ", where this step ends\n",
                            end);
    }
    branch_point_free(&point);
    return added;
}

/* The event of a command that has ended the run without doing anything, or NULL.  A failed
 * expectation has a later event of its own. */
static const trace_event *impossible_command(const run *result)
{
    const trace *t = result->trace;
    const trace_event *last = t->events_n ? &t->events[t->events_n - 1] : NULL;
    const bool has_failed = result->outcome.ending == SCENARIO_FAILED &&
                            !result->outcome.engine_failed && !result->outcome.not_applicable &&
                            !result->outcome.expected;
    return has_failed && last && last->kind == SIM_EVENT_COMMAND ? last : NULL;
}

/* Whether the command was impossible without the branch too. */
static bool has_failed_before(const branches *b, const trace_event *command)
{
    const trace_event *original = impossible_command(&b->rerun.result);
    return original && trace_texts_are_equal(original, command);
}

/* Turns the line of that command into a comment, and runs the new text.  False: nothing has
 * changed, as when later lines need a name that the command gives. */
static bool skip_command(const trace_event *command, branch_run *resumed, sim_text *text,
                         sim_text *notes)
{
    branch_point point;
    branch_run next;
    bool has_skipped = branch_point_find(resumed, command->seq, &point) && point.rest.len;
    if (has_skipped) {
        sim_text_format(&point.head,
                        "%*s# skipped, because the branch has made it impossible: %s",
                        point.indent, "", point.rest.at + strspn(point.rest.at, " \t"));
        has_skipped = branch_run_text(resumed, point.head.at, resumed->options.awaited, false,
                                      &next, NULL);
    }
    if (has_skipped) {
        sim_text_format(notes, "skipped '%s': %s\n", command->as->text.text,
                        resumed->result.outcome.where.text);
        sim_text_set(text, point.head.at);
        branch_run_free(resumed);
        *resumed = next;
    }
    branch_point_free(&point);
    return has_skipped;
}

static void skip_impossible_commands(const branches *b, branch_point *point, sim_text *notes)
{
    branch_run resumed;
    if (!branch_run_text(&b->top->run, point->head.at, point->awaited, false, &resumed, NULL))
        return;
    const trace_event *command = impossible_command(&resumed.result);
    while (command && !has_failed_before(b, command) &&
           skip_command(command, &resumed, &point->head, notes))
        command = impossible_command(&resumed.result);
    branch_run_free(&resumed);
}

bool branches_resume(branches *b, uint64_t seq, sim_text *error)
{
    if (!b->top)
        return refuse(error, "there is no branch to resume\n  = :do COMMAND starts one\n");
    if (b->top->resumed)
        return refuse(error, "this branch has already run to its end\n");
    /* An `expect violation` in the rest can defer a violation that has ended the branch. */
    const trace *t = branches_trace(b);
    const bool has_stopped = t->violated && !trace_passed_violation(t);
    branch_point point = {.events = compare_cluster_count(t, t->events_n) - has_stopped};
    sim_text_format(&point.head, "%s%s", text_of(&b->top->run), b->top->rest.at);
    if (!scenario_find_line(b->top->rest.at, SCENARIO_EXPECTS_VIOLATION))
        point.awaited = b->top->run.options.awaited;
    skip_impossible_commands(b, &point, error);
    const bool added =
        push(b, &point, (branch_step){.from_seq = seq, .resumed = true}, "resume", error);
    if (added)
        mark_idle_lines(&b->top->run, /*is_whole=*/true, error);
    branch_point_free(&point);
    return added;
}

void branches_undo(branches *b)
{
    branch_step *step = b->top;
    b->top = step->previous;
    b->steps_n--;
    branch_run_free(&step->run);
    sim_text_free(&step->rest);
    sim_text_free(&step->label);
    free(step);
}

static void write_scenario(const char *text, const char *awaited, int indent, sim_text *out)
{
    sim_text_put(out, text);
    if (awaited)
        sim_text_format(out,
                        "%*s# Without the next line, an early check would end the run sooner.\n"
                        "%*sexpect violation \"%s\"\n",
                        indent, "", indent, "", awaited);
}

/* A branch may have an idle line, which must not fail its file. */
static void tolerate_idle_lines(const branch_run *source, const char *awaited, sim_text *text)
{
    branch_run trial;
    if (!text->len ||
        !branch_run_text(source, text->at, awaited, /*is_head=*/false, &trial, NULL))
        return;
    if (trial.result.outcome.idle_n) {
        sim_text tolerant = sim_text_formatted("tolerant\n%s", text->at);
        sim_text_free(text);
        *text = tolerant;
    }
    branch_run_free(&trial);
}

bool branches_write(branches *b, uint64_t seq, sim_text *out, sim_text *error)
{
    if (b->top) {
        write_scenario(text_of(&b->top->run), b->top->run.options.awaited, b->top->indent, out);
        if (!b->top->resumed)
            tolerate_idle_lines(&b->top->run, b->top->run.options.awaited, out);
        return true;
    }
    /* At the end of the run, the whole scenario also reproduces the verdict. */
    if (seq == b->original->events_n && b->original->complete) {
        const branch_run *source = branches_run(b, error);
        if (source)
            branch_point_write_all(source, out);
        return source != NULL;
    }
    branch_point point = {0};
    const bool found = find_point(b, seq, &point, error);
    if (found) {
        write_scenario(point.head.at, point.awaited, point.indent, out);
        tolerate_idle_lines(&b->rerun, point.awaited, out);
    }
    branch_point_free(&point);
    return found;
}

void branches_free(branches *b)
{
    while (b->top)
        branches_undo(b);
    branch_run_free(&b->rerun);
}
