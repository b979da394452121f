/* cmd_fuzz.c - `wavetank fuzz`: searches for failures with random runs. */
#include "sim/os/os.h"
#include "tools/wavetank/check/adapter_mistake.h"
#include "tools/wavetank/cli/named_output.h"
#include "tools/wavetank/fuzz/campaign.h"
#include "tools/wavetank/fuzz/needed_waivers.h"
#include "tools/wavetank/load/input_settings.h"
#include "tools/wavetank/load/waivers.h"

#include <string.h>

enum {
    FOR,
    SEEDS,
    SHARD,
    JOBS,
    FOUND,
    KNOWN,
    WAIVE,
    MERGE,
    JSON,
    JUNIT,
    BUG,
    AGAINST,
    MIXED,
    ROLLBACK,
    ALLOW,
    TRANSIENT,
    ENGINE
};

static const cmd_option options[] = {
    [FOR] = {"for", 0, "DURATION", "search this long (default without --seeds: 10s)",
             .repeats = CMD_ONCE},
    [SEEDS] = {"seeds", 0, "A..B", "make one run for each of these seeds (default: from 1 on)",
               .repeats = CMD_ONCE},
    [SHARD] = {"shard", 0, "I/N", "run only the I-th of N parts of the seeds, counted from 1",
               .repeats = CMD_ONCE},
    [JOBS] = {"jobs", 'j', "N", "processes at a time (default: one for each core)"},
    [FOUND] = {"found", 0, "DIR", "write the failing scenarios here (default: found)"},
    [KNOWN] = {"known", 0, "DIR",
               "accept the failures that the scenarios in DIR show; repeatable",
               .repeats = CMD_REPEATABLE},
    [WAIVE] = WAIVE_OPTION,
    [MERGE] = {"merge", 0, NULL, "combine the --found folders of shards instead of searching"},
    [JSON] = {"json", 0, NULL, "print a line of JSON for each finding, then a summary line"},
    [JUNIT] = {"junit", 0, "FILE", "write the failures as JUnit XML"},
    [BUG] = {"bug", 0, "NAME", "put this planted bug into the built-in Raft; repeatable",
             .repeats = CMD_REPEATABLE},
    [AGAINST] = {"against", 0, "WHAT", "compare your Raft with this older build of it",
                 .repeats = CMD_ONCE},
    [MIXED] = {"mixed", 0, NULL, "with --against: upgrade the nodes of one cluster one by one"},
    [ROLLBACK] = {"rollback", 0, NULL, "as --mixed, and nodes also go back to the old build"},
    [ALLOW] = {"allow-differences", 0, NULL,
               "with --against: do not fail for a mere difference"},
    [TRANSIENT] =
        {"allow-transient", 0, NULL,
         "do not fail for a transient finding, unless only the new build has shown it"},
    OUTSIDE_OPTIONS(ENGINE),
    {0},
};

static int read_subject(campaign *c, const cmd_args *args)
{
    input_settings given = {.command = "fuzz"};
    int code = given_engines_load(&given.engines, "fuzz", args, ENGINE,
                                  c->space.mixing ? args->value[AGAINST] : NULL);
    if (code == CMD_OK && !bugs_given("fuzz", args, BUG, &given.bugs))
        code = CMD_USAGE;
    if (code == CMD_OK)
        code = campaign_take_subject(c, &given, args->value[ENGINE + OUTSIDE_TIMEOUT]);
    input_settings_free(&given);
    return code;
}

static bool parse_shard(const char *text, campaign *c)
{
    const char *slash = strchr(text, '/');
    return slash && sim_parse_u64(text, (size_t)(slash - text), &c->shard) &&
           sim_parse_u64(slash + 1, strlen(slash + 1), &c->shards) && c->shard >= 1 &&
           c->shard <= c->shards && c->shards <= CAMPAIGN_SHARDS_MAX;
}

static int read_options(campaign *c, const cmd_args *args)
{
    const char *duration = args->value[FOR], *seeds = args->value[SEEDS];
    const char *shard = args->value[SHARD];
    if (args->value[MERGE] && (duration || seeds || shard || !args->rest_n))
        return cmd_mistake("for example: wavetank fuzz --merge shards/* --found found",
                           "fuzz: --merge takes folders, and no --for, --seeds or --shard");
    if (args->value[ALLOW] && !args->value[AGAINST] && !args->value[MERGE])
        return cmd_mistake("for example: wavetank fuzz --engine ./new.so --against ./old.so "
                           "--allow-differences",
                           "fuzz: --allow-differences needs --against or --merge");
    if (c->space.mixing && !args->value[AGAINST] && !args->value[MERGE])
        return cmd_mistake(
            "name the old build with --against, as in --engine ./new --against ./old",
            "fuzz: --%s needs --against",
            options[args->value[ROLLBACK] ? ROLLBACK : MIXED].name);
    if (!duration && !seeds && !args->value[MERGE])
        duration = "10s";
    if (duration && (!sim_parse_us(duration, strlen(duration), &c->duration) || !c->duration))
        return cmd_mistake("for example: --for 30s, --for 10min or --for 8h",
                           "fuzz: --for needs a duration with a unit, not '%s'", duration);
    if (seeds && !cmd_range("seeds", seeds, &c->first_seed, &c->last_seed))
        return CMD_USAGE;
    if (shard && !parse_shard(shard, c))
        return cmd_mistake("shards count from 1, for example: --shard 1/8",
                           "fuzz: --shard needs I/N with 1 <= I <= N <= %d, not '%s'",
                           CAMPAIGN_SHARDS_MAX, shard);
    if (args->value[JOBS] && !cmd_number("jobs", args->value[JOBS], 1, 1024, &c->jobs))
        return CMD_USAGE;
    if (!waivers_given("fuzz", args, WAIVE, &c->space.waived))
        return CMD_USAGE;
    if (args->value[AGAINST])
        builds_prepare();
    int code = read_subject(c, args);
    if (code == CMD_OK && args->value[AGAINST])
        code = campaign_read_old_build(c, args, ENGINE, args->value[AGAINST]);
    const char *known[CMD_GIVEN_MAX];
    return code == CMD_OK ? campaign_read_known(c, known, cmd_values(args, KNOWN, known))
                          : code;
}

static int search(campaign *c, const cmd_args *args)
{
    int code = args->rest_n ? campaign_read_starts(c, args->rest, args->rest_n) : CMD_OK;
    cmd_worsen(&code, campaign_add_surprises(c));
    if (code == CMD_OK && c->sharded)
        code = campaign_begin_record(c);
    if (code == CMD_OK)
        code = campaign_run(c);
    if (!args->value[SEEDS]) /* only the time was asked for */
        c->complete = !cmd_interrupted;
    return code == CMD_OK ? campaign_write_record(c) : code;
}

/* JSON Lines on standard output stay as they are. */
static void tell_adapter_mistake(const campaign *c)
{
    enum { BRIEFLY_S = 5 };
    adapter_findings all = {.limit_s = c->duration ? BRIEFLY_S : c->budget_s};
    for (size_t i = 0; i < c->findings.n; i++) {
        const finding *f = &c->findings.at[i];
        if (!f->known)
            adapter_findings_add(&all, finding_best_example(f)->text.at, f->is_hang);
    }
    sim_text paragraph = {0};
    adapter_mistake_find(&all, &paragraph);
    if (!paragraph.len)
        needed_waivers_put(c, all.limit_s, &paragraph);
    if (paragraph.len)
        fputs(paragraph.at, c->json ? stderr : stdout);
    sim_text_free(&paragraph);
}

static int action(const cmd_args *args)
{
    const search_mixing mixing = args->value[ROLLBACK] ? MIXING_ROLLBACKS
                                 : args->value[MIXED]  ? MIXING_UPGRADES
                                                       : MIXING_NONE;
    campaign c = {
        .folder = args->value[FOUND] ? args->value[FOUND] : "found",
        .space.drills = mixing                 ? DRILLS_NONE
                        : args->value[AGAINST] ? DRILLS_TO_COMPARE
                                               : DRILLS_WITH_RULES,
        .space.mixing = mixing,
        .searches = true,
        .json = args->value[JSON] != NULL,
        .allows_differences = args->value[ALLOW] != NULL,
        .allows_transient = args->value[TRANSIENT] != NULL,
        .sharded = args->value[SHARD] != NULL,
        .findings.is_shard = args->value[SHARD] != NULL,
        .first_seed = 1,
        .last_seed = UINT64_MAX,
        .shard = 1,
        .shards = 1,
        .jobs = os_cores(),
    };
    int code = named_output_check_folder("fuzz: --found", args->value[FOUND], NULL);
    if (code == CMD_OK)
        code = read_options(&c, args);
    if (code == CMD_OK)
        code = args->value[MERGE] ? campaign_merge(&c, args->rest, args->rest_n)
                                  : search(&c, args);
    if (code == CMD_OK && c.known_not_run)
        cmd_message("--known: there was no time to run %zu of %zu file%s, so a new failure of "
                    "such a file would go unnoticed",
                    c.known_not_run, c.known_files.n, sim_plural(c.known_files.n));
    if (code == CMD_OK && !args->value[MERGE] && !args->value[AGAINST])
        tell_adapter_mistake(&c);
    if (code == CMD_OK)
        code = campaign_report(&c, args->value[JUNIT] != NULL);
    campaign_free(&c);
    return code;
}

const cmd cmd_fuzz = {
    .name = "fuzz",
    .summary = "search for failures with random runs",
    .usage = "[OPTIONS] [SCENARIO…]",
    .text =
        "Searches for bugs with random runs, which have partitions, crashes, disk and clock "
        "faults, client requests, snapshots and membership changes. For each kind of failure, "
        "it writes a short scenario to found/. That scenario fails until the bug is "
        "fixed.\n\n"
        "A run has only the faults and requests that the engine supports. Given scenarios are "
        "starting points: a run plays one of them up to a random line, without its "
        "expectations, and continues at random. It does not continue after a fault that Raft "
        "need not survive, such as a wiped disk.\n\n"
        "A finding is a violated invariant, a crash or hang of the engine, or no progress "
        "after all faults are healed. Findings are grouped by their failure signature, which "
        "the files and the JSON call the cause. Each is shrunk and written below --found as a "
        "scenario that fails until the bug is fixed. A missed goal has the severity 'outage', "
        "'stuck' or 'transient'.\n\n"
        "A step that breaks a rule of safety is a finding, even before it does harm "
        "(docs/reference/rules.md). A broken rule of progress is only a remark: it gets a "
        "short "
        "scenario in the folder remarks below --found, and does not change the exit code.\n\n"
        "--waive lets every run go on past one rule of safety. All other checks stay "
        "on, and the summary counts the runs that broke it. A finding that needs the waiver "
        "gets the line 'option waive'. See docs/library/waivers.md.\n\n"
        "With --against, each run is judged on both builds, and no thread is stopped or "
        "shuffled. Each cause of a failure is 'introduced', 'fixed', 'in both' or "
        "'undecided'. The lines 'worse' and 'better' say how the builds serve a steady client "
        "under faults. Then come the differences in what the nodes send, store or answer, "
        "which need not be bugs, but are findings unless you give --allow-differences. The "
        "last line is the verdict. --bug plants in the new build only. See "
        "docs/library/two_builds.md.\n\n"
        "With --mixed or --rollback, both builds run in one cluster, and no differences are "
        "reported. A cause can then also be 'only mixed' or 'only at rollback', which fail "
        "the search as 'introduced' does. See docs/operating/upgrades.md.\n\n"
        "The files of --known are run first, for at most half of --for. Any other is run when "
        "a finding appears that it may hide. At least one run is finished, however long that "
        "takes. Shrinking a run takes at most a minute.\n\n"
        "A range of seeds gives the same findings for any number of jobs and shards. --merge "
        "combines the shards' folders, and prints 'missing shard I/N' for each shard that is "
        "absent or did not finish. A shard records each finding at once, so the merge also "
        "has those of a killed shard.\n\n"
        "--junit writes a failed test for each new finding, and a skipped test for each known "
        "one. A missing shard is an error, and without a finding the exit code is 2.\n\n"
        "The summary counts each run as judged to its end, failed, or not judged for a "
        "reason. The exit code is 1 for a new finding, or for a capability that only the old "
        "build has. It is 2 if there were runs and none was judged or failed. SIGINT and "
        "SIGTERM keep all findings and exit with 130.",
    .examples =
        "wavetank fuzz --bug vote_not_durable --seeds 1..500\tput a bug into the built-in "
        "Raft, and watch the search find it\n"
        "wavetank fuzz --engine ./mine.so --for 10min\tsearch your own Raft for ten minutes\n"
        "wavetank fuzz --engine ./new --against ./old\tsee whether a change has introduced a "
        "failure\n"
        "wavetank fuzz --engine ./new --against ./old --mixed\trehearse a rolling upgrade\n"
        "wavetank fuzz --engine ./new --against ./old --rollback\tand its rollback\n"
        "wavetank fuzz --bug vote_twice --against native --allow-differences --seeds 1..100\t"
        "judge a change\n"
        "wavetank fuzz --allow-transient --seeds 1..100\tdo not fail for an outage that ends "
        "by itself\n"
        "wavetank fuzz --bug vote_twice --waive two_votes --seeds 1..200\tgo on past a broken "
        "rule, and look for its harm\n"
        "wavetank fuzz --seeds 1..1000 --shard 3/8 --found shards/3\trun one of eight parts\n"
        "wavetank fuzz --merge shards --found found\tcombine the parts\n",
    .options = options,
    .main_options = "for seeds found known junit bug against engine",
    .action = action,
};
