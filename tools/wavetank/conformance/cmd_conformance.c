/* cmd_conformance.c - `wavetank conformance`: what is unsafe in a Raft, and what only differs.
 */
#include "sim/base/memory.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/check/adapter_mistake.h"
#include "tools/wavetank/cli/named_output.h"
#include "tools/wavetank/cli/results_asked.h"
#include "tools/wavetank/conformance/conformance.h"
#include "tools/wavetank/fuzz/time_budget.h"
#include "tools/wavetank/io/write.h"
#include "tools/wavetank/load/bugs.h"
#include "tools/wavetank/load/waivers.h"

#include <stdlib.h>
#include <string.h>

enum {
    OUT,
    HTML,
    JUNIT,
    JSON,
    JOBS,
    PATHS,
    SEEDS,
    KNOWN,
    WAIVE,
    BUG,
    TIMEOUT,
    DIFFERS,
    ENGINE
};
enum { SEEDS_USUAL = 500, SEEDS_MAX = 100000, JOBS_MAX = 256 };

static const cmd_option options[] = {
    [OUT] = {"out", 'o', "DIR", "write the page and shrunk scenarios here (default: out)"},
    [HTML] = {"html", 0, "FILE", "write the page here (default: OUT/conformance.html)"},
    [JUNIT] = {"junit", 0, "FILE", "write the results as JUnit XML"},
    [JSON] = {"json", 0, NULL, "print the results as one JSON object"},
    [JOBS] = {"jobs", 'j', "N", "runs at a time (default: one for each core)"},
    [PATHS] = {"scenarios", 0, "PATH", "run these instead of the bundled ones; repeatable",
               .repeats = CMD_REPEATABLE},
    [SEEDS] = {"seeds", 0, "A..B", "the random runs, or 'none' (default: 1..500)",
               .repeats = CMD_ONCE},
    [KNOWN] = {"known", 0, "DIR",
               "accept the failures that the scenarios in DIR show; repeatable",
               .repeats = CMD_REPEATABLE},
    [WAIVE] = WAIVE_OPTION,
    [BUG] = {"bug", 0, "NAME", "put this planted bug into 'native'; repeatable",
             .repeats = CMD_REPEATABLE},
    [TIMEOUT] = {"engine-timeout", 0, "N",
                 "seconds to wait for each answer from an engine (default: 10)"},
    [DIFFERS] = {"differs", 0, NULL,
                 "for a student's lab: also show the causes that only differ"},
    [ENGINE] = {"engine", 0, "WHAT", "the same as the argument ENGINE; repeatable",
                .repeats = CMD_REPEATABLE},
    {0},
};

/* ---- options ----------------------------------------------------------------------------- */

static int read_seeds(conformance *c, const char *text)
{
    uint64_t last = SEEDS_USUAL;
    if (text && strcmp(text, "none") == 0)
        return CMD_OK;
    if (text && !cmd_range("seeds", text, &c->first_seed, &last))
        return CMD_USAGE;
    if (last - c->first_seed >= SEEDS_MAX)
        return cmd_mistake("wavetank fuzz makes longer searches",
                           "conformance: --seeds takes at most %d seeds", SEEDS_MAX);
    c->seeds_n = (size_t)(last - c->first_seed) + 1;
    return CMD_OK;
}

static int read_engines(conformance *c, const cmd_args *args)
{
    bugs_list bugs;
    bool has_native = false;
    const char *given[CMD_GIVEN_MAX];
    const size_t given_n = cmd_values(args, ENGINE, given), n = given_n + (size_t)args->rest_n;
    if (!n)
        return cmd_mistake(
            "for example: wavetank conformance native ./mine.so \"python3 main.py\"",
            "conformance: name at least one engine");
    c->engines = sim_alloc(n * sizeof *c->engines);
    for (size_t i = 0; i < n; i++) {
        conformance_engine *e = &c->engines[c->engines_n++];
        e->command = i < given_n ? given[i] : args->rest[i - given_n];
        sim_text_put(&e->name, e->command);
        sim_text_put(&e->version, "");
        has_native |= conformance_is_native(e);
    }
    if (!bugs_given("conformance", args, BUG, &bugs))
        return CMD_USAGE;
    if (bugs.n && !has_native)
        return cmd_mistake("for example: wavetank conformance native --bug vote_twice",
                           "conformance: --bug needs the engine 'native'");
    memcpy(c->bugs, bugs.names, bugs.n * sizeof *bugs.names);
    return CMD_OK;
}

static int read_options(conformance *c, const cmd_args *args)
{
    const char *jobs = args->value[JOBS], *timeout = args->value[TIMEOUT];
    if ((jobs && !cmd_number("jobs", jobs, 1, JOBS_MAX, &c->jobs)) ||
        (timeout && !cmd_number("engine-timeout", timeout, 1, 1000000, &c->timeout_s)) ||
        read_seeds(c, args->value[SEEDS]) != CMD_OK ||
        !waivers_given("conformance", args, WAIVE, &c->waived))
        return CMD_USAGE;
    return read_engines(c, args);
}

/* ---- reporting --------------------------------------------------------------------------- */

static void drop_unfinished(conformance *c)
{
    size_t kept = 0, whole = 0;
    for (size_t i = 0; i < c->engines_n; i++) {
        whole += c->engines[i].finished && !c->engines[i].is_interrupted;
        if (c->engines[i].finished)
            c->engines[kept++] = c->engines[i];
        else
            conformance_engine_free(c, &c->engines[i]);
    }
    if (whole < c->engines_n)
        cmd_message("%s after %zu of %zu engine%s", cmd_interrupted ? "interrupted" : "stopped",
                    whole, c->engines_n, sim_plural(c->engines_n));
    c->engines_n = kept;
}

static void choose_label(const conformance *c, conformance_engine *e)
{
    e->label = e->name.at;
    for (size_t i = 0; i < c->engines_n; i++)
        if (&c->engines[i] != e && strcmp(c->engines[i].name.at, e->name.at) == 0)
            e->label = e->command;
    if (strchr(e->command, '\033') || strchr(e->name.at, '\033') ||
        strchr(e->version.at, '\033'))
        cmd_print_plain();
}

static int write_page(const conformance *c, files_origin origin, const char *path)
{
    sim_text text = {0};
    files_error error;
    conformance_html(c, &text);
    const bool written = files_write(origin, path, text.at, text.len, &error);
    sim_text_free(&text);
    return written ? CMD_OK : cmd_write_failed(&error);
}

static int write_junit(const conformance *c)
{
    sim_text xml = {0};
    conformance_junit(c, &xml);
    const int code = results_asked_write_junit(&xml);
    sim_text_free(&xml);
    return code;
}

static int check_outputs(const conformance *c, const cmd_args *args)
{
    sim_text usual = {0};
    files_join(&usual, c->out, "conformance.html");
    int code = named_output_check_file(args->value[HTML]);
    files_error error;
    if (!args->value[HTML] && !files_may_write(files_below(c->out), usual.at, &error))
        code = cmd_write_failed(&error);
    cmd_worsen(&code, named_output_check_folder("conformance: -o", args->value[OUT], NULL));
    sim_text_free(&usual);
    return code;
}

static void find_adapter_mistake(const conformance *c, conformance_engine *e)
{
    adapter_findings all = {.command = e->command, .limit_s = time_budget_s(c->timeout_s)};
    for (size_t i = 0; e->runs && !conformance_is_native(e) && i < e->causes_n; i++) {
        const conformance_cause *cause = &e->causes[i];
        const finding_example *script = conformance_script(e, cause);
        if (search_is_finding(cause->result.result) && !cause->known && !e->lab.is_lab)
            adapter_findings_add(&all, script ? script->text.at : NULL, cause->result.hung);
    }
    adapter_mistake_find(&all, &e->contradiction);
}

static int report(conformance *c, const cmd_args *args)
{
    int verdict = CMD_OK;
    conformance_judge_labs(c);
    for (size_t i = 0; i < c->engines_n; i++) {
        conformance_engine *e = &c->engines[i];
        choose_label(c, e);
        find_adapter_mistake(c, e);
        cmd_worsen(&verdict, conformance_fails(e) ? CMD_FAILED : CMD_OK);
        if (conformance_judged_nothing(c, e))
            cmd_worsen(&verdict, cmd_mistake("the report gives the reasons",
                                             "conformance: no run of %s was judged", e->label));
        if (args->value[JSON] && e->runs && e->counted < c->runs_n && !e->is_interrupted)
            cmd_message("%s was given up after %zu of %zu runs", e->label, e->counted,
                        c->runs_n);
    }
    (args->value[JSON] ? conformance_print_json : conformance_print)(c);
    sim_text usual = {0};
    files_join(&usual, c->out, "conformance.html");
    const char *page = args->value[HTML] ? args->value[HTML] : usual.at;
    int code = write_page(c, files_named_or_below(args->value[HTML], c->out), page);
    if (code == CMD_OK && !args->value[JSON])
        printf("\nThe page with pictures is %s\n", page);
    if (args->value[JUNIT])
        cmd_worsen(&code, write_junit(c));
    cmd_worsen(&code, verdict);
    sim_text_free(&usual);
    return code;
}

static void free_all(conformance *c)
{
    for (size_t i = 0; i < c->engines_n; i++)
        conformance_engine_free(c, &c->engines[i]);
    for (size_t i = 0; i < c->scenarios_n; i++) {
        sim_text_free(&c->scenarios[i].path);
        sim_text_free(&c->scenarios[i].name);
        files_list_free(&c->scenarios[i].features);
    }
    files_list_free(&c->features);
    files_list_free(&c->traps);
    files_list_free(&c->known_files);
    free(c->scenarios);
    free(c->engines);
}

static int action(const cmd_args *args)
{
    conformance c = {
        .out = args->value[OUT] ? args->value[OUT] : "out",
        .first_seed = 1,
        .jobs = os_cores(),
        .timeout_s = OUTSIDE_TIMEOUT_S,
        .shows_differences = args->value[DIFFERS] != NULL,
    };
    const char *paths[CMD_GIVEN_MAX];
    int code = check_outputs(&c, args);
    if (code == CMD_OK)
        code = read_options(&c, args);
    if (code == CMD_OK)
        code = conformance_read_scenarios(&c, paths, (int)cmd_values(args, PATHS, paths));
    if (code == CMD_OK)
        code = conformance_read_known(&c, paths, cmd_values(args, KNOWN, paths));
    if (code == CMD_OK) {
        code = conformance_dispatch(&c, !args->value[JSON]);
        drop_unfinished(&c);
        if (c.engines_n)
            cmd_worsen(&code, report(&c, args));
    }
    free_all(&c);
    return cmd_interrupted ? CMD_INTERRUPTED : code;
}

const cmd cmd_conformance = {
    .name = "conformance",
    .summary = "test a Raft engine, and separate bugs from mere differences",
    .usage = "[OPTIONS] ENGINE…",
    .text =
        "Tests a Raft implementation with all bundled scenarios and 500 random runs, and "
        "separates its bugs from harmless differences in behaviour. ENGINE is 'native' (the "
        "built-in Raft), a plug-in ./mine.so, or a command in quotes. It runs with your "
        "permissions and without a sandbox.\n\n"
        "Scenarios continue after a failed expectation. For a course, this runs the students' "
        "code.\n\n"
        "A scenario is safe if no invariant is violated and the engine does not crash. It is "
        "as expected if all its expectations hold. Failures are grouped by cause, in the "
        "classes safety, crash, stuck and differs. Each cause comes with its shortest "
        "scenario and the command that replays it. A failure after a fault outside Raft's "
        "model, such as a wiped disk, only differs.\n\n"
        "It also runs the traps, which are the scenarios of scenarios/bugs without their "
        "planted bugs and expectations. --scenarios leaves them out. Traps and random runs "
        "add causes, but are not counted as scenarios.\n\n"
        "Each run has a minute, or six times --engine-timeout if that is more. A run that "
        "needs longer is reported as not judged. SIGINT and SIGTERM report the causes so far, "
        "and exit with 130.\n\n"
        "--junit writes a suite for each engine, with a case for each scenario and for each "
        "cause that no scenario shows. Differences pass, and known causes are skipped. A file "
        "of --known that names an engine counts only for that engine.\n\n"
        "An engine from `new --engine lab` gets one verdict for each part of the lab instead "
        "of the counts, and a class gets one row for each student (docs/teaching/lab.md).\n\n"
        "The exit code is 1 if there is a cause of any class but differs, unless a file of "
        "--known records it. It is 2 if no run of an engine gets any class. An engine that "
        "does not start, hangs or dies costs only its own results. See "
        "docs/library/conformance.md.",
    .examples =
        "wavetank conformance native --bug vote_twice\tsee how a bug is reported\n"
        "wavetank conformance ./mine.so \"python3 main.py\"\tcompare two implementations\n"
        "wavetank conformance --junit junit.xml --engine ./mine.so\tfor a CI system\n"
        "wavetank conformance --known accepted ./mine.so\tfail only for new kinds of failure\n",
    .options = options,
    .main_options = "out junit scenarios seeds known bug",
    .action = action,
};
