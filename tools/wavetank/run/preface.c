/* preface.c - see preface.h. */
#include "tools/wavetank/run/preface.h"
#include "scenarios/lang/stepper.h"
#include "scenarios/run/reruns/reruns.h"
#include "sim/builds.h"
#include "sim/engine_settings.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/fuzz/documented.h"
#include "tools/wavetank/fuzz/process_judges.h"
#include "tools/wavetank/run/finding_report.h"

/* ---- a documented bug -------------------------------------------------------------------- */

/* Leaves `out` empty unless the engine has documented bugs. */
static void name_library(const scenario *failed, sim_text *out)
{
    const sim_engine *engine = scenario_config(failed)->engine;
    sim_engine_describe(engine, NULL, out);
    if (sim_builds_of(engine) || !documented_has_library(out->at))
        sim_text_clear(out);
}

static void put_documented(const run_settings *s, const char *library,
                           const search_verdict *verdict, const char *script, sim_text *out)
{
    if (!search_is_finding(verdict->result))
        return;
    documented_bugs like = documented_find(library, verdict->cause, script);
    if (like.files.n) {
        sim_text_put(out, "This ");
        documented_put(&like, out);
        sim_text_put(out, "To search for other bugs:\n  ");
        documented_put_command(&like, trace_or_empty(s->foreign), out);
        sim_text_put(out, "\n\n");
    }
    documented_free(&like);
}

/* Of the failed lines, only one that waits for progress can have the cause of a finding. */
static bool may_be_finding(const scenario *failed, const scenario_outcome *outcome)
{
    if (outcome->not_applicable || outcome->has_gone_on)
        return false;
    for (size_t i = 0; i < scenario_steps_n(failed); i++)
        if (scenario_step_at(failed, i).awaits)
            return true;
    return !rerun_applies(outcome);
}

void run_put_preface(const run_settings *s, const scenario *failed,
                     const scenario_outcome *outcome, sim_text *out)
{
    const sim_engine *engine = scenario_config(failed)->engine;
    sim_text library = {0}, script = {0};
    name_library(failed, &library);
    if (library.len && may_be_finding(failed, outcome) && !cmd_interrupted) {
        search_verdict verdict;
        finding_put_flat_text(failed, &s->over, &script);
        (outside_is_process(engine) ? worker_judge_here : worker_judge_isolated)(
            &(search_trial){.text = script.at, .keep_going = s->over.keep_going}, &verdict);
        put_documented(s, library.at, &verdict, script.at, out);
    }
    sim_text_free(&library);
    sim_text_free(&script);
}

void run_put_preface_of_loss(const run_settings *s, const load_name *name,
                             const pool_loss *loss, sim_text *out)
{
    load l;
    sim_text library = {0}, script = {0};
    if (load_scenario(&l, name->path.at, s->features))
        name_library(l.scenario, &library);
    if (library.len) {
        search_verdict verdict;
        finding_put_flat_text(l.scenario, &s->over, &script);
        worker_describe_loss(loss, script.at, &verdict);
        put_documented(s, library.at, &verdict, script.at, out);
    }
    sim_text_free(&library);
    sim_text_free(&script);
    load_free(&l);
}
