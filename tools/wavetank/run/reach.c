/* reach.c - `wavetank run --reach`: reports the search for steps, and writes what it found. */
#include "scenarios/search/scripts/reach.h"
#include "scenarios/search/scripts/attempt.h"
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/io/write_scenario.h"
#include "tools/wavetank/run/jobs.h"
#include "tools/wavetank/run/reached_copy.h"

#include <inttypes.h>

/* Every run begins with the scenario's own lines, which may be long. */
enum { REACH_EVENTS_MAX = 20 * 1000 * 1000 };

static void put_thousands(uint64_t n, sim_text *out)
{
    uint64_t unit = 1;
    while (n / unit >= 1000)
        unit *= 1000;
    sim_text_u64(out, n / unit);
    while ((unit /= 1000))
        sim_text_format(out, ",%03" PRIu64, n / unit % 1000);
}

static void put_command(const run_settings *s, const char *what, const char *command,
                        const char *path, sim_text *out)
{
    sim_text_format(out, "  %-13s ", what);
    cmd_shell_word(os_program_name(), out);
    sim_text_format(out, " %s ", command);
    cmd_shell_word(path, out);
    run_settings rest = *s;
    rest.over = (scenario_overrides){0}; /* the copy has them */
    run_put_settings(&rest, out);
    sim_text_char(out, '\n');
}

static void put_next_heading(const run_settings *s, sim_text *out)
{
    sim_text_put(out, s->colour ? "\n\033[1mWhat next\033[0m\n" : "\nWhat next\n");
}

/* A plain run confirms the file, and makes the trace and the pictures that were asked for. */
static bool copy_passes(const run_settings *s, const load_name *name, const char *path,
                        run_result *out)
{
    run_settings plain = *s;
    load_name copy;
    files_error error;
    plain.vary.reaches = false;
    plain.over = (scenario_overrides){0};
    if (!load_name_of(&copy, path, path, &error)) {
        run_result_system_failed(out, name, error.text);
        return false;
    }
    run_one(&plain, &copy, run_loaded, out);
    load_name_free(&copy);
    if (out->verdict == RUN_PASSED || out->verdict == RUN_STOPPED)
        return out->verdict == RUN_PASSED;
    sim_text why =
        sim_text_formatted("the search reached it, but a plain run of %s does not: %s", path,
                           trace_or_empty(out->why.at));
    sim_text_free(&out->why);
    out->why = why;
    return false;
}

static void say_reached(const run_settings *s, const reach_result *found, const char *path,
                        run_result *out)
{
    sim_text shown = out->report;
    out->report = (sim_text){0};
    out->is_of_reach = true;
    sim_text_format(&out->why, "%zu line%s added; holds with %d seeds", found->lines.n,
                    sim_plural(found->lines.n), SCRIPT_OTHER_SEEDS);
    sim_text_plain(&out->report, path, strlen(path));
    out->report.len -= out->report.at[out->report.len - 1] == '\n';
    sim_text_put(&out->report, ":\n");
    reached_copy_show(found, &s->over, s->colour, &out->report);
    if (shown.len)
        sim_text_format(&out->report, "\n%s", shown.at);
    sim_text_format(&out->report,
                    "\nThis is one way of many%s; check that it is what you mean.\n",
                    s->foreign ? ", found for this engine only" : "");
    put_next_heading(s, &out->report);
    put_command(s, "what it does", "run --annotate", path, &out->report);
    put_command(s, "draw it", "run --svg", path, &out->report);
    sim_text_free(&shown);
}

static void report_copy(const run_settings *s, const load_name *name, const reach_result *found,
                        run_result *out)
{
    sim_text usual = {0};
    sim_text path = {0};
    sim_text text = {0};
    files_error error;
    files_join(&usual, s->vary.found, name->short_name.at);
    sim_text_put(&usual, "-reached.scenario");
    reached_copy_write(found, &s->over, usual.at, &text);
    if (!files_write_example(usual.at, text.at, &path, &error)) {
        run_result_write_failed(out, name, &error);
    } else {
        if (cmd_interrupted)
            sim_text_format(&out->mistakes, "wavetank: the steps found so far are in %s\n",
                            path.at);
        else if (copy_passes(s, name, path.at, out))
            say_reached(s, found, path.at, out);
        files_explain_finding(usual.at, path.at, NULL, &out->mistakes);
    }
    sim_text_free(&usual);
    sim_text_free(&path);
    sim_text_free(&text);
}

/* A library with a known bug can still be led to other situations. */
static void report_failure(const run_settings *s, const load_name *name, reach_result *found,
                           run_result *out)
{
    run_report_found(s, name, &found->failure, "fails on the way, in",
                     "a search for steps fails", out);
    if (out->verdict == RUN_STOPPED) { /* before the saved file had run */
        run_result_set(out, RUN_FAILED);
        sim_text_format(&out->why, "%s%s", found->violated.len ? found->violated.at : "",
                        found->violated.len ? " is violated" : "the engine has failed");
    } else if (!found->lines.n && out->verdict == RUN_FAILED) {
        sim_text_put(&out->report, "\nNo steps that reach the situation were found in ");
        put_thousands(found->runs, &out->report);
        sim_text_format(&out->report, " run%s.\n", sim_plural(found->runs));
    }
    if (!found->lines.n || out->verdict != RUN_FAILED)
        return;
    run_result copy = {0};
    report_copy(s, name, found, &copy);
    if (copy.is_of_reach)
        sim_text_format(&out->report,
                        "\nOther steps reach the situation without that failure.\n%s",
                        copy.report.at);
    sim_text_add(&out->mistakes, copy.mistakes.at, copy.mistakes.len);
    run_result_free(&copy);
}

static void put_miss(const reach_result *found, sim_text *out)
{
    if (found->verdict == REACH_NEEDS_LUCK)
        sim_text_put(out, "the expectations held, but with every seed in none of ");
    else if (found->refusal.len)
        sim_text_format(out, "line %" PRIu32 " could run in none of ", found->first_line);
    else if (found->first_line == found->last_line)
        sim_text_format(out, "line %" PRIu32 " held in none of ", found->first_line);
    else
        sim_text_format(out, "lines %" PRIu32 " to %" PRIu32 " held together in none of ",
                        found->first_line, found->last_line);
    put_thousands(found->runs, out);
    sim_text_format(out, " run%s", sim_plural(found->runs));
}

/* False: no invariant is known to forbid the situation. */
static bool say_forbidden(const reach_result *found, run_result *out)
{
    const sim_set rivals = found->missed ? reach_rivals(found->missed) : 0;
    if (!rivals)
        return false;
    const char *const *names = scenario_config(found->stages.scenario)->names;
    const sim_id one = sim_next(rivals, 0);
    sim_text_put(&out->why, "; Election Safety forbids it");
    sim_text_format(&out->report,
                    "  %s and %s would both lead term %" PRIu64
                    ", and a term has at most one leader (thesis 3.4).\n"
                    "  For an old leader beside a new one, give them different terms.\n",
                    names[one - 1], names[sim_next(rivals, one) - 1],
                    found->missed->leaders.terms[one]);
    return true;
}

static void report_miss(const run_settings *s, const load_name *name, const reach_result *found,
                        run_result *out)
{
    enum { LONGER = 10 };
    run_result_set(out, RUN_NO_PROGRESS);
    out->is_of_reach = true;
    put_miss(found, &out->why);
    if (say_forbidden(found, out))
        return;
    sim_text_put(&out->why, "; it may still be possible");
    const char *advice =
        "Write other steps yourself, such as reads, held disks and changes of members.";
    if (found->verdict == REACH_NEEDS_LUCK) {
        advice =
            "If the seed decides in your own lines, as in `await leader`, name a node there.";
    } else if (found->refusal.len) {
        sim_text_format(&out->report,
                        "  The expectations before that line held, but then: %s.\n",
                        found->refusal.at);
        advice = "Ask for the state that this command needs, in the `expect` before it.";
    }
    sim_text_format(
        &out->report,
        "  Each run made up to %d random moves before an `expect`, often after those of an "
        "earlier run.\n"
        "  The moves are timeouts, heartbeats, writes, deliveries, lost messages, isolations, "
        "crashes and snapshots.\n"
        "  %s\n",
        REACH_MOVES_MAX, advice);
    put_next_heading(s, &out->report);
    sim_text longer =
        sim_text_formatted("run --reach --seeds 1..%" PRIu64,
                           LONGER * (found->runs > REACH_RUNS ? found->runs : REACH_RUNS));
    run_settings again = *s;
    again.over.seed = NULL; /* it does not go with --seeds */
    put_command(&again, "search more", longer.at, name->path.at, &out->report);
    sim_text_free(&longer);
}

/* The ordinary run tells how it ends. */
static void report_plain_run(const run_settings *s, load *l, const load_name *name,
                             run_result *out)
{
    run_loaded(s, l, name, out);
    if (out->verdict == RUN_PASSED && !out->why.len)
        sim_text_put(&out->why, "with this seed, it holds already, so no copy is written");
    else if (out->verdict == RUN_FAILED && out->wants_reruns)
        sim_text_format(&out->mistakes,
                        "wavetank: %s: nothing was searched, because --reach adds lines only "
                        "before an `expect` outside of blocks, and another line fails first\n",
                        name->path.at);
}

void run_reach(const run_settings *s, load *l, const load_name *name, run_result *out)
{
    const char *obstacle = reach_obstacle(l->scenario, &s->over);
    if (obstacle) {
        run_result_set(out, RUN_MISTAKES);
        sim_text_format(&out->why, "--reach cannot search %s", obstacle);
        return;
    }
    const bool is_given = s->vary.has_own_runs;
    const reach_options options = {.over = s->over,
                                   .first_run = is_given ? s->vary.first_seed : 1,
                                   .last_run = is_given ? s->vary.last_seed : REACH_RUNS,
                                   .events_max = is_given ? 0 : REACH_EVENTS_MAX,
                                   .stop = &cmd_interrupted,
                                   .progress = s->reach_runs};
    reach_result found;
    outside_reuse(true);
    reach_search(l->scenario, &options, &found);
    outside_reuse(false);
    line_library_prefer(true); /* for the plain run, which would else blame a reset */
    pool_take_output(NULL);    /* of runs that nobody sees */
    switch (found.verdict) {
    case REACH_NOT_SEARCHED:
        report_plain_run(s, l, name, out);
        break;
    case REACH_REACHED:
        report_copy(s, name, &found, out);
        break;
    case REACH_NOT_REACHED:
    case REACH_NEEDS_LUCK:
        report_miss(s, name, &found, out);
        break;
    case REACH_FOUND_FAILURE:
        report_failure(s, name, &found, out);
        break;
    case REACH_STOPPED:
        run_result_set(out, RUN_STOPPED);
        sim_text_format(&out->why, "after %" PRIu64 " run%s", found.runs,
                        sim_plural(found.runs));
        if (found.lines.n)
            report_copy(s, name, &found, out);
        break;
    }
    reach_result_free(&found);
}
