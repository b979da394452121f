/* branch_run.c - runs scenarios for the debugger, without printing (see branch_run.h). */
#include "tools/wavetank/replay/branch_run.h"
#include "sim/builds.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/replay/compare.h"
#include "traces/model/violations.h"

#include <stdlib.h>
#include <string.h>

void branch_describe_mistake(const scenario_diagnostic *mistake, sim_text *out)
{
    sim_text_format(out, "%s\n", mistake->text);
    if (mistake->source && mistake->caret)
        sim_text_format(out, "  %s\n  %*s^\n", mistake->source,
                        (int)scenario_diagnostic_indent(mistake), "");
    if (mistake->hint)
        sim_text_format(out, "  = %s\n", mistake->hint);
}

static bool run_parsed(branch_run *out, scenario_diagnostics *mistakes, sim_text *error)
{
    out->options.record = TRACE_TYPED;
    sim_text refusal = sim_text_of("");
    bool has_run = false;
    if (!mistakes->errors && out->last_seq)
        has_run =
            run_up_to(out->last_seq, out->scenario, &out->options, mistakes, &out->result);
    else if (!mistakes->errors)
        has_run =
            run_if_it_fits(out->scenario, &out->options, mistakes, &out->result, &refusal);
    if (error)
        sim_text_put(error, refusal.at);
    sim_text_free(&refusal);
    if (has_run && !(out->result.outcome.result == SCENARIO_STOPPED && cmd_interrupted))
        return true;
    if (error && mistakes->errors)
        branch_describe_mistake(&mistakes->at[0], error);
    branch_run_free(out);
    return false;
}

bool branch_run_text(const branch_run *parent, const char *text, const char *awaited,
                     bool is_head, branch_run *out, sim_text *error)
{
    scenario_diagnostics mistakes = {.is_lenient = true};
    *out = (branch_run){.options = {.awaited = awaited,
                                    .over = {.keep_going = parent->options.over.keep_going,
                                             .is_head = is_head}}};
    out->scenario = scenario_parse(parent->result.trace->header.scenario, text, strlen(text),
                                   NULL, &(scenario_features){0}, &mistakes);
    const bool has_run = run_parsed(out, &mistakes, error);
    scenario_diagnostics_free(&mistakes);
    return has_run;
}

static bool use_engine(const trace_header *header, sim_text *error)
{
    if (header->against && !sim_builds_of(sim_engine_used())) {
        sim_text_format(error,
                        "this needs the trace's builds '%s' and '%s'\n  = give them with "
                        "--engine and --against\n",
                        header->engine, header->against);
        return false;
    }
    sim_text name =
        sim_text_formatted("%.*s", (int)strcspn(header->engine, " "), header->engine);
    const sim_engine *engine = sim_engine_find(name.at);
    sim_text_free(&name);
    if (engine && sim_engine_use(engine))
        return true;
    sim_text_format(error, "this needs the trace's engine '%s'\n  = give it with --engine\n",
                    header->engine);
    return false;
}

bool branch_run_is_of_other_version(const trace *stored)
{
    return strcmp(stored->header.program, TRACE_PROGRAM_VERSION) != 0;
}

static bool is_older_than(const trace *stored, unsigned minor)
{
    const char *version = stored->header.program;
    return sim_starts_with(version, "0.") && strtoul(version + 2, NULL, 10) < minor;
}

/* A version without today's early checks went on until the damage. */
const char *branch_run_awaited(const trace *stored)
{
    enum { MINOR_WITH_ALL_CHECKS = 15 };
    return is_older_than(stored, MINOR_WITH_ALL_CHECKS) ? stored->violated : NULL;
}

void branch_run_put_versions(const trace *stored, sim_text *out)
{
    if (!branch_run_is_of_other_version(stored))
        return;
    sim_text_put(out, "  = version ");
    sim_text_plain(out, stored->header.program, strlen(stored->header.program));
    sim_text_put(out, " wrote the trace, and this is " TRACE_PROGRAM_VERSION "\n");
}

static bool has_unsafe_step(const trace *t)
{
    for (uint64_t i = t->events_n; i--;)
        if (trace_is_unsafe_step(&t->events[i]))
            return true;
    return false;
}

/* The footer has the words of run_why(). */
uint32_t branch_run_failed_line(const trace *stored)
{
    enum { MINOR_WITH_IDLE_LINES = 16 };
    static const char start[] = "line ";
    const char *why = stored->complete ? stored->footer.why : NULL;
    if (!why || !sim_starts_with(why, start) || is_older_than(stored, MINOR_WITH_IDLE_LINES))
        return 0;
    if (strcmp(stored->footer.result, run_ending_name(RUN_END_VIOLATION)) == 0)
        return 0;
    return (uint32_t)strtoul(why + strlen(start), NULL, 10);
}

/* The rules of single steps are checked only if one of them failed the stored run.  So a trace
 * that passed in a release without those rules still replays as the same run. */
scenario_overrides branch_run_overrides(const trace *stored)
{
    const trace_header *header = &stored->header;
    return (scenario_overrides){.seed = &header->seed,
                                .bugs = header->bugs,
                                .bugs_n = header->bugs_n,
                                .options = header->overrides,
                                .options_n = header->overrides_n,
                                .keep_going = header->keep_going,
                                .failed_line = branch_run_failed_line(stored),
                                .ignores_steps = !has_unsafe_step(stored)};
}

bool branch_run_prepare(const trace *stored, branch_run *out, sim_text *error)
{
    const trace_header *header = &stored->header;
    if (trace_is_recording(stored)) {
        sim_text_put(error,
                     "this needs the trace's scenario, and a recording has no scenario\n");
        return false;
    }
    if (!use_engine(header, error))
        return false;
    load parsed;
    const bool valid = load_from_header(&parsed, header);
    *out = (branch_run){.scenario = parsed.scenario,
                        .options.over = branch_run_overrides(stored),
                        .last_seq = run_limit_of_trace(stored)};
    parsed.scenario = NULL;
    out->options.awaited = branch_run_awaited(stored);
    if (!valid) {
        sim_text_put(error, "the trace's scenario cannot be run: ");
        branch_describe_mistake(&parsed.diags.at[0], error);
        branch_run_free(out);
    }
    load_free(&parsed);
    return valid;
}

branch_rerun branch_run_again(const trace *stored, branch_run *out, sim_text *error)
{
    scenario_diagnostics mistakes = {0};
    const bool has_run =
        branch_run_prepare(stored, out, error) && run_parsed(out, &mistakes, error);
    scenario_diagnostics_free(&mistakes);
    if (!has_run)
        return BRANCH_RERUN_IMPOSSIBLE;
    sim_text difference = {0};
    const bool same = compare_traces(&(compare_side){"the trace", stored},
                                     &(compare_side){"this run", out->result.trace},
                                     /*skip_header=*/true, /*colour=*/false, &difference);
    if (!same) {
        sim_text_format(error, "the rerun diverges: %s", difference.at);
        branch_run_free(out);
    }
    sim_text_free(&difference);
    return same ? BRANCH_RERUN_SAME : BRANCH_RERUN_DIFFERS;
}

sim *branch_run_cluster(const branch_run *source, run_limit *limit, scenario_overrides *over,
                        step_watch **steps)
{
    *limit = (run_limit){.last_seq = source->last_seq ? source->last_seq : UINT64_MAX};
    const sim_observer watcher = run_limit_observer(limit);
    scenario_overrides watched = source->options.over;
    watched.observers = &watcher;
    watched.observers_n = 1;
    *over = source->options.over;
    if (steps) {
        *steps = step_watch_begin(source->scenario, &watched);
        over->last_check = watched.last_check;
    }
    scenario_diagnostics mistakes = {0};
    sim *cluster = scenario_cluster(source->scenario, &watched, &mistakes);
    scenario_diagnostics_free(&mistakes);
    if (cluster)
        sim_violation_await(cluster, source->options.awaited);
    return cluster;
}

void branch_run_free(branch_run *source)
{
    run_free(&source->result);
    scenario_free(source->scenario);
    *source = (branch_run){0};
}
