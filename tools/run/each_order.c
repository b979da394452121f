/* each_order.c - `wavetank run --every-order`: reports a search, and writes what it found. */
#include "scenarios/search/story.h"
#include "sim/engines/outside/outside.h"
#include "tools/io/write_scenario.h"
#include "tools/run/jobs.h"
#include "tools/run/order_files.h"

#include <inttypes.h>
#include <string.h>

static void describe_success(const sim_engine *engine, const orders_options *options,
                             const orders_result *result, sim_text *out)
{
    sim_text_format(out, "holds in every order: %" PRIu64 " states", result->states);
    if (options->drops || options->crashes)
        sim_text_format(
            out, " (invariants only, with up to %" PRIu32 " drop%s and %" PRIu32 " crash%s)",
            options->drops, sim_plural(options->drops), options->crashes,
            options->crashes == 1 ? "" : "es");
    if (result->timed_steps)
        sim_text_put(out, "; while time flows, only in the seed's order");
    if (run_must_repeat(engine))
        sim_text_put(out, "; only the first order was repeated to its end");
    if (outside_has_independent_nodes(engine))
        sim_text_put(out, "; assuming that the nodes share no state (independent_nodes)");
}

static void report_limit(const orders_result *result, const char *limit, const char *advice,
                         run_result *out)
{
    run_result_set(out, RUN_NO_PROGRESS);
    sim_text_format(&out->why, "incomplete: reached %s after %" PRIu64 " states; %s", limit,
                    result->states, advice);
}

/* A plain run of the written file gives the report, and confirms that the file fails. */
static void run_found(const run_settings *s, const load_name *found, run_result *out)
{
    run_settings plain = *s;
    plain.vary.every_order = false;
    plain.over = (scenario_overrides){0}; /* the file has the seed and the bugs */
    run_one(&plain, found, run_loaded, out);
    if (out->code == CMD_OK) {
        run_result_set(out, RUN_FAILED);
        sim_text_put(&out->why, "the search failed there, but a plain run of that file passes");
    }
    sim_text why = sim_text_formatted("fails in the order of %s: %s", found->path.at,
                                      out->why.len ? out->why.at : "");
    sim_text_free(&out->why);
    out->why = why;
}

/* Gives the failing order its title and sections, and ends it soon after the failure. */
static void make_story(sim_text *script)
{
    search_outline outline;
    search_verdict verdict;
    sim_text text = {0};
    search_judge(&(search_trial){.text = script->at, .outline = &outline}, &verdict);
    if (!search_cut_last_wait(script->at, &verdict, &outline, 0, &text))
        sim_text_put(&text, script->at);
    if (!*outline.failure)
        search_name_failure(&outline, "one order of the messages fails");
    sim_text_clear(script);
    search_write_story(text.at, &outline, script);
    sim_text_free(&text);
}

static void report_failure(const run_settings *s, const load_name *name, const sim_text *script,
                           run_result *out)
{
    sim_text usual = {0}, path = {0};
    files_error error;
    load_name found;
    run_order_file(s->vary.found, name, &usual);
    if (files_are_same(usual.at, name->path.at)) {
        run_result_set(out, RUN_MISTAKES);
        sim_text_put(&out->why, "a failing order would overwrite the scenario itself; choose "
                                "another folder with --found");
    } else if (files_write_finding(usual.at, script->at, NULL, &path, &error) &&
               load_name_of(&found, path.at, path.at, &error)) {
        /* The ".2" of a second file belongs to the name of its trace too. */
        const char *number = path.at + usual.len - strlen(".scenario");
        sim_text_clear(&found.short_name);
        sim_text_format(&found.short_name, "found/%s%.*s", name->short_name.at,
                        (int)(path.len - usual.len), number);
        run_found(s, &found, out);
        files_explain_finding(usual.at, path.at, NULL, &out->mistakes);
        load_name_free(&found);
    } else {
        run_result_write_failed(out, name, &error);
    }
    sim_text_free(&usual);
    sim_text_free(&path);
}

/* run_judge() repeats only a run that passes, and the search might not fail in its place. */
static bool first_order_repeats(const run_settings *s, const scenario *parsed)
{
    if (!run_must_repeat(scenario_config(parsed)->engine))
        return true;
    const run_judgment first = run_judge(parsed, &s->over, &cmd_interrupted, NULL);
    if (first.ending <= RUN_END_PASSED)
        return first.course != RUN_COURSE_DIFFERS;
    return run_judge(parsed, &s->over, &cmd_interrupted, NULL).ending == first.ending ||
           cmd_interrupted;
}

void run_each_order(const run_settings *s, load *l, const load_name *name, run_result *out)
{
    orders_options options = s->vary.orders;
    options.over = s->over;
    options.stop = &cmd_interrupted;
    options.engine_is_slow = outside_is_process(scenario_config(l->scenario)->engine);
    orders_result result = {.verdict = ORDERS_UNREPEATABLE};
    /* The search notices another course only in the part of a run that it has to make again. */
    const bool repeats = first_order_repeats(s, l->scenario);
    outside_reuse(true);
    outside_remember(true);
    if (repeats)
        orders_search(l->scenario, &options, &l->diags, &result);
    const bool is_dependent = outside_remembered_wrongly();
    outside_remember(false);
    outside_reuse(false);
    switch (is_dependent ? ORDERS_UNREPEATABLE : result.verdict) {
    case ORDERS_HOLDS:
        result.judgment.spread = RUN_OVER_ORDERS;
        run_result_judge(out, name, &result.judgment);
        describe_success(scenario_config(l->scenario)->engine, &options, &result, &out->why);
        break;
    case ORDERS_NOT_APPLICABLE:
        run_result_set(out, RUN_NOT_APPLICABLE);
        sim_text_put(&out->why, result.why);
        break;
    case ORDERS_OVER_TCP:
        run_result_set(out, RUN_MISTAKES);
        sim_text_put(&out->why, "--every-order cannot search with 'option network tcp'; add "
                                "--option network=messages");
        break;
    case ORDERS_FAILS:
        make_story(&result.script);
        report_failure(s, name, &result.script, out);
        break;
    case ORDERS_STATE_LIMIT:
        report_limit(&result, "the state limit", "--max-states raises it", out);
        break;
    case ORDERS_MEMORY_LIMIT:
        report_limit(&result, "the memory limit", "--max-memory raises it", out);
        break;
    case ORDERS_NO_PROGRESS:
        report_limit(&result, "settle_limit or advance_limit",
                     "in one order, messages may go round without end", out);
        break;
    case ORDERS_UNREPEATABLE:
        run_result_set(out, RUN_FAILED);
        sim_text_format(
            &out->why, "the engine '%s' %s, so its orders cannot be searched",
            scenario_config(l->scenario)->engine->name,
            is_dependent
                ? "declares independent_nodes, but a node answered the same calls differently"
                : "is not deterministic");
        break;
    case ORDERS_STOPPED:
        run_result_set(out, RUN_STOPPED);
        sim_text_format(&out->why, "after %" PRIu64 " states", result.states);
        break;
    case ORDERS_MISTAKES:
        run_loaded(s, l, name, out); /* reports them */
        break;
    }
    out->expects = result.judgment.expects;
    sim_text_free(&result.script);
}
