/* cmd_shrink.c - `wavetank shrink`: shortens a failing scenario. */
#include "tools/io/files.h"
#include "tools/load.h"
#include "tools/mixed_builds.h"
#include "tools/outside.h"
#include "tools/search/campaign.h"
#include "tools/search/cause_record.h"
#include "tools/search/service.h"

#include <inttypes.h>
#include <string.h>

enum { FOUND, JSON, BUG, AGAINST, ENGINE };

static const cmd_option options[] = {
    [FOUND] = {"found", 0, "DIR", "write the short scenario here (default: found)"},
    [JSON] = {"json", 0, NULL, "print the result as a line of JSON"},
    [BUG] = {"bug", 0, "NAME",
             "plant this bug in addition to the scenario's own; may be given several times"},
    [AGAINST] = MIXED_BUILDS_OPTION,
    OUTSIDE_OPTIONS(ENGINE),
    {0},
};

/* The name differs from the original's, which may be in the same folder. */
static void name_result(const char *folder, const char *original, sim_text *out)
{
    sim_text_clear(out);
    files_join(out, folder, sim_file_name(original));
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
                    : "give the --engine and --bug with which it fails";
}

static int shrink(campaign *c, const char *path)
{
    if (load_refuses_trace(path))
        return CMD_USAGE;
    sim_text text = {0};
    search_verdict verdict;
    int code = campaign_judge_file(c, path, &text, &verdict);
    if (code == CMD_OK && verdict.result == VERDICT_NOT_APPLICABLE)
        code = cmd_mistake(NULL, "shrink: %s is not applicable: %s", path, verdict.message);
    if (code == CMD_OK && verdict.result == VERDICT_PASSED)
        code = cmd_mistake(hint_for_passing(path),
                           "shrink: %s passes, so there is no failure to shrink%s%s", path,
                           *verdict.message ? "; but " : "", verdict.message);
    if (code == CMD_OK) {
        finding *f = findings_add_on(&c->findings, verdict.cause, verdict.title, BUILD_NEW,
                                     (known_excess){0});
        f->runs = 1;
        name_result(c->folder, path, &f->path);
        finding_example *example = finding_add_example(f, 0, text.at, &verdict);
        example->taken = example->shrunk = verdict.took_another_course; /* no trial can tell */
        finding_note_modes(f, verdict.modes);
        if (verdict.hung)
            cmd_message("engine hang: %s; shrinking it takes several timeouts",
                        verdict.message);
        code = campaign_run(c);
        if (code == CMD_OK && c->findings.at->examples->out_of_time)
            cmd_message("shrinking reached its limit of %" PRIu64 " s, so a shorter scenario "
                        "may exist; shrink the result to go on",
                        c->budget_s);
        else if (code == CMD_OK && c->findings.at->examples->at_limit)
            cmd_message("shrinking reached its limit, so a shorter scenario may exist");
    }
    sim_text_free(&text);
    return code == CMD_OK ? campaign_report(c, NULL) : code;
}

static int action(const cmd_args *args)
{
    if (args->rest_n != 1)
        return cmd_mistake("for example: wavetank shrink long.scenario",
                           "shrink: name one failing scenario");
    campaign c = {.folder = args->value[FOUND] ? args->value[FOUND] : "found",
                  .json = args->value[JSON] != NULL,
                  .jobs = 1};
    cmd_catch_interrupt(); /* an engine may take a while to start */
    int code = campaign_read_subject(&c, "shrink", args, ENGINE, BUG, args->value[AGAINST]);
    if (code == CMD_OK)
        code = shrink(&c, args->rest[0]);
    campaign_free(&c);
    return cmd_interrupted ? CMD_INTERRUPTED : code;
}

const cmd cmd_shrink = {
    .name = "shrink",
    .summary = "shorten a failing scenario",
    .usage = "[OPTIONS] SCENARIO",
    .text =
        "Removes and simplifies commands, options and nodes as long as the scenario fails "
        "with the same cause and grade. A failed expectation keeps its expected and its actual "
        "value, and its reason: what makes the original line hold must still make it hold. If "
        "nothing is known to, shrink keeps the reasons of 'Why it waits', and says that the "
        "reason could not be verified. The result is NAME-shrunk.scenario below --found, and "
        "records its cause for "
        "--known. The original is not changed. Shrinking has a limit of events, and takes at "
        "most a minute, or six times --engine-timeout if that is more. It says when it reaches "
        "a limit.\n\n"
        "As with fuzz, the exit code is 1 when a failing scenario was written. It is 2 if "
        "the scenario passes. SIGINT and SIGTERM keep the shortest scenario so far.",
    .examples = "wavetank shrink long.scenario\twrite found/long-shrunk.scenario\n"
                "wavetank shrink --engine ./mine.so long.scenario\tthe same on your own Raft\n",
    .options = options,
    .action = action,
};
