/* cmd_shrink.c - `wavetank shrink`: shortens a failing scenario. */
#include "scenarios/search/flat_text.h"
#include "scenarios/search/scripts/reduction.h"
#include "tools/wavetank/cli/named_output.h"
#include "tools/wavetank/fuzz/campaign.h"
#include "tools/wavetank/fuzz/cause_record.h"
#include "tools/wavetank/fuzz/process_judges.h"
#include "tools/wavetank/fuzz/service.h"
#include "tools/wavetank/io/files.h"
#include "tools/wavetank/load/input.h"

#include <inttypes.h>
#include <string.h>

enum { FOUND, JSON, SETTINGS };

static const cmd_option options[] = {
    [FOUND] = {"found", 0, "DIR", "write the short scenario here (default: found)"},
    [JSON] = {"json", 0, NULL, "print the result as a line of JSON"},
    INPUT_OPTIONS(SETTINGS, 's'),
    {0},
};

/* The name differs from the original's, which may be in the same folder. */
static void name_result(const char *folder, const char *original, sim_text *out)
{
    sim_text_clear(out);
    const trace_header *header = load_kept_header(original);
    files_join(out, folder, sim_file_name(header ? header->scenario : original));
    if (files_ends_in(out->at, ".scenario"))
        out->len -= strlen(".scenario");
    sim_text_put(out, "-shrunk.scenario");
}

/* A finding of `fuzz --against` passes with each of the two builds. */
static const char *hint_for_passing(const char *path)
{
    known_list recorded = {0};
    known_trust(&recorded, path);
    const char *cause = recorded.causes_n ? recorded.causes->record.cause : "";
    const bool compares = cause_is_difference(cause) || service_has_cause(cause);
    known_free(&recorded);
    return compares ? "it shows a change between two builds, and fuzz --against has already "
                      "shortened it"
                    : "give the --engine, --bug and --seed with which it fails";
}

typedef struct seed_count { /* a worker sends it back */
    const campaign *campaign;
    search_judge_fn *judge;
    uint32_t tried, failing;
} seed_count;

/* Each hang would take the engine's whole timeout, so the count ends at the first. */
static void count_seeds(void *data)
{
    seed_count *count = data;
    const campaign *c = count->campaign;
    const finding *f = c->findings.at;
    const char *text = finding_best_example(f)->text.at;
    scenario_editor result = {0};
    scenario_editor_read(&result, text);
    const uint64_t own = scenario_config(result.parsed)->seed;
    /* If shrinking has used up its time, the user must not wait as long again for the seeds. */
    const uint64_t seconds = f->examples->out_of_time ? c->budget_s / 4 : c->budget_s;
    const uint64_t end = cmd_wall_us() + (seconds * 1000000);
    search_verdict verdict = {0};
    sim_text seeded = {0};
    while (count->tried < SCRIPT_OTHER_SEEDS && !verdict.hung && !cmd_interrupted &&
           cmd_wall_us() < end) {
        sim_text_clear(&seeded);
        search_write_with_seed(text, search_other_seed(own, count->tried), &seeded);
        count->judge(
            &(search_trial){.text = seeded.at, .bugs = c->bugs, .keep_going = c->keeps_going},
            &verdict);
        count->tried += !cmd_interrupted;
        count->failing += !cmd_interrupted && strcmp(verdict.cause, f->cause.at) == 0;
    }
    sim_text_free(&seeded);
    scenario_editor_free(&result);
}

/* If the engine can end its process, each seed needs a new one. */
static void try_other_seeds(campaign *c, bool may_crash)
{
    seed_count count = {.campaign = c, .judge = worker_judge_here};
    const pool_function all = {
        .call = count_seeds, .data = &count, .bytes = sizeof count, .loads = true};
    pool_loss loss = {0};
    if (may_crash || !pool_call(all, &loss)) {
        sim_text_free(&loss.output);
        count = (seed_count){.campaign = c, .judge = worker_judge_isolated};
        if (!loss.hung)
            count_seeds(&count);
    }
    c->other_seeds = count.tried;
    c->other_seeds_failing = count.failing;
}

/* Only the author knows what a title means, so shrinking keeps it even if it is false now. */
static void warn_of_titles(const finding *f)
{
    scenario_editor result = {0};
    scenario_editor_read(&result, finding_best_example(f)->text.at);
    if (scenario_has_role(&result, SCENARIO_ROLE_TITLE) ||
        scenario_has_role(&result, SCENARIO_ROLE_SECTION))
        cmd_message("%s keeps the original's titles, which may describe lines that are gone",
                    f->path.at);
    scenario_editor_free(&result);
}

/* --keep-going matters only if it leads to something worse than a failed expectation. */
static int judge_original(campaign *c, const char *path, sim_text *text,
                          search_verdict *verdict)
{
    const int code = campaign_judge_file(c, path, text, verdict);
    if (code != CMD_OK || !c->keeps_going)
        return code;
    if (search_is_finding(verdict->result)) {
        sim_text_put(&c->subject, " --keep-going");
        return CMD_OK;
    }
    c->keeps_going = false;
    return campaign_judge_file(c, path, text, verdict);
}

static int shrink(campaign *c, const char *path)
{
    sim_text text = {0};
    search_verdict verdict;
    int code = judge_original(c, path, &text, &verdict);
    if (code == CMD_OK && verdict.result == VERDICT_NOT_APPLICABLE)
        code = cmd_mistake(NULL, "shrink: %s is not applicable: %s", path, verdict.message);
    if (code == CMD_OK && verdict.result == VERDICT_PASSED &&
        sim_starts_with(verdict.message, "line "))
        code =
            cmd_mistake("`wavetank run` says how to repair that line",
                        "shrink: %s has no failure to shrink, only a line without effect: %s",
                        path, verdict.message);
    if (code == CMD_OK && verdict.result == VERDICT_PASSED)
        code = cmd_mistake(hint_for_passing(path),
                           "shrink: %s passes, so there is no failure to shrink%s%s", path,
                           *verdict.message ? "; but " : "", verdict.message);
    if (code == CMD_OK) {
        finding *f = findings_add_on(&c->findings, verdict.cause, verdict.title, BUILD_NEW,
                                     (known_excess){0});
        f->runs = 1;
        name_result(c->folder, path, &f->usual_path);
        finding_example *example = finding_add_example(f, 0, text.at, &verdict);
        example->taken = example->shrunk = verdict.took_another_course; /* no trial can tell */
        finding_note_modes(f, verdict.modes);
        if (verdict.hung)
            cmd_message("engine hang: %s; shrinking it takes several timeouts",
                        verdict.message);
        code = campaign_run(c);
        if (code == CMD_OK && !verdict.took_another_course && !verdict.hung && !cmd_interrupted)
            try_other_seeds(c, verdict.result == VERDICT_CRASH);
        if (code == CMD_OK)
            warn_of_titles(c->findings.at);
        if (code == CMD_OK && c->findings.at->examples->out_of_time)
            cmd_message("shrinking reached its limit of %" PRIu64 " s, so a shorter scenario "
                        "may exist; shrink the result to go on",
                        c->budget_s);
        else if (code == CMD_OK && c->findings.at->examples->at_limit)
            cmd_message("shrinking reached its limit, so a shorter scenario may exist");
    }
    sim_text_free(&text);
    return code == CMD_OK ? campaign_report(c, /*junit=*/false) : code;
}

/* Without --engine, a trace is shrunk on the engine that has made it. */
static int take_engine_of_trace(const trace_header *header, cmd_args *args)
{
    enum { ENGINE = SETTINGS + INPUT_ENGINE };
    const char *adapter = args->value[ENGINE] ? NULL : outside_adapter_of_trace(header);
    if (!adapter)
        return CMD_OK;
    if (args->given_n == CMD_GIVEN_MAX)
        return cmd_mistake(NULL, "shrink: more than %d options", CMD_GIVEN_MAX - 1);
    args->value[ENGINE] = adapter;
    args->given[args->given_n++] = (cmd_given){ENGINE, adapter};
    return CMD_OK;
}

/* Gives the scenario the options, and all settings of its trace `t`, which may be NULL.  The
 * campaign has the seed and the bugs of the command line. */
static int keep_settings(campaign *c, const char *path, const trace *t,
                         const input_settings *given)
{
    scenario_overrides over = {.options = given->over.options,
                               .options_n = given->over.options_n - (given->waived != 0),
                               .keep_going = given->over.keep_going};
    sim_arena arena = {0};
    if (t)
        over = input_overrides_of_trace(&t->header, &over, &arena);
    c->keeps_going = over.keep_going;
    const int code = t || over.options_n ? input_keep_settings(path, &over) : CMD_OK;
    sim_arena_free(&arena);
    return code;
}

static int read_subject(campaign *c, const char *path, const cmd_args *typed,
                        input_settings *given)
{
    cmd_args args = *typed;
    int code = CMD_OK;
    const trace *t = input_is_trace(path) ? input_keep_trace(path, &code) : NULL;
    if (t)
        code = take_engine_of_trace(&t->header, &args);
    if (code == CMD_OK)
        code = input_settings_read(given, &args, SETTINGS);
    if (code == CMD_OK)
        code = campaign_take_subject(c, given,
                                     args.value[SETTINGS + INPUT_ENGINE + OUTSIDE_TIMEOUT]);
    if (code != CMD_OK)
        return code;
    if (t && !typed->value[SETTINGS + INPUT_ENGINE] && !outside_of_trace(path, &t->header))
        return CMD_USAGE;
    c->seed = given->over.seed;
    c->space.waived = given->waived;
    return keep_settings(c, path, t, given);
}

static int action(const cmd_args *args)
{
    if (args->rest_n != 1)
        return cmd_mistake("for example: wavetank shrink long.scenario",
                           "shrink: name one failing scenario or trace");
    if (named_output_check_folder("shrink: --found", args->value[FOUND], NULL) != CMD_OK)
        return CMD_USAGE;
    input_settings given = {.command = "shrink"};
    campaign c = {.folder = args->value[FOUND] ? args->value[FOUND] : "found",
                  .json = args->value[JSON] != NULL,
                  .jobs = 1};
    cmd_catch_interrupt(); /* an engine may take a while to start */
    sim_text path = load_locate(args->rest[0]);
    int code = read_subject(&c, path.at, args, &given);
    if (code == CMD_OK)
        code = shrink(&c, path.at);
    campaign_free(&c);
    input_settings_free(&given);
    sim_text_free(&path);
    return cmd_interrupted ? CMD_INTERRUPTED : code;
}

const cmd cmd_shrink = {
    .name = "shrink",
    .summary = "shorten a failing scenario",
    .usage = "[OPTIONS] SCENARIO|TRACE",
    .text =
        "Makes a failing scenario shorter. It removes and simplifies lines and nodes as long "
        "as the scenario fails in the same way, and writes the result to "
        "found/NAME-shrunk.scenario. The original is not changed. A trace gives its "
        "scenario, with the settings of its run.\n\n"
        "The short scenario has the same failure signature and severity. A failed expectation "
        "keeps the values that its condition names, and its reason: what makes the original "
        "line hold must still make it hold. If nothing is known to, shrink keeps the reasons "
        "that the report gives, and says that the reason could not be verified. The result "
        "records its failure signature, for --known. Shrinking has a limit of events, and "
        "takes at most a minute, or six times --engine-timeout if that is more. It says when "
        "it reaches a limit.\n\n"
        "If a violation or a failed never needs its seed, shrink tries to replace time, loads "
        "and lossy links with explicit steps, which fail with any seed. They are one way to "
        "the failure, and not the original run's. It always says with how many of 20 other "
        "seeds the result fails in the same way, unless the engine hangs or does not repeat "
        "its runs.\n\n"
        "As with fuzz, the exit code is 1 when a failing scenario was written. It is 2 if the "
        "scenario passes. SIGINT and SIGTERM keep the shortest scenario so far.",
    .examples =
        "wavetank shrink long.scenario\twrite found/long-shrunk.scenario\n"
        "wavetank shrink --seed 11 long.scenario\tshorten a failure that run --seeds has "
        "found\n"
        "wavetank shrink --engine ./mine.so long.scenario\tshorten a failure of your own "
        "Raft\n",
    .options = options,
    .main_options = "seed found engine",
    .action = action,
};
