/* found_failure.c - saves and reports a failure that a search of `wavetank run` has found. */
#include "scenarios/lang/settings_lines.h"
#include "scenarios/search/shrink/last_wait.h"
#include "scenarios/search/story.h"
#include "tools/wavetank/io/write_scenario.h"
#include "tools/wavetank/run/jobs.h"
#include "tools/wavetank/run/order_files.h"

#include <string.h>

/* A plain run of the written file gives the report, and confirms that the file fails. */
static void run_found(const run_settings *s, const load_name *found, const char *words,
                      run_result *out)
{
    run_settings plain = *s;
    plain.vary.every_order = plain.vary.reaches = false;
    plain.over = (scenario_overrides){0}; /* the file has the seed and the bugs */
    if (cmd_interrupted)
        run_result_set(out, RUN_STOPPED);
    else
        run_one(&plain, found, run_loaded, out);
    if (out->code == CMD_OK) {
        run_result_set(out, RUN_FAILED);
        sim_text_put(&out->why, "the search failed there, but a plain run of that file passes");
    }
    sim_text why =
        sim_text_formatted("%s %s: %s", words, found->path.at, out->why.len ? out->why.at : "");
    sim_text_free(&out->why);
    out->why = why;
}

/* Gives the scenario its title and sections, and ends it soon after the failure. */
static void make_story(sim_text *script, const char *untitled)
{
    search_outline outline;
    search_verdict verdict;
    sim_text text = {0};
    search_judge(&(search_trial){.text = script->at, .outline = &outline}, &verdict);
    if (!search_cut_last_wait(script->at, &verdict, &outline, 0, &text))
        sim_text_put(&text, script->at);
    if (!*outline.failure)
        search_name_failure(&outline, untitled);
    sim_text story = {0};
    search_write_story(text.at, &outline, &story);
    sim_text_clear(script);
    /* The search has written the other settings, and an engine that the scenario names. */
    const scenario_settings settings = {.engine = sim_engine_used()->name};
    scenario_write_with_settings(story.at, &settings, script);
    sim_text_free(&story);
    sim_text_free(&text);
}

void run_report_found(const run_settings *s, const load_name *name, sim_text *script,
                      const char *words, const char *untitled, run_result *out)
{
    sim_text usual = {0}, path = {0};
    files_error error;
    load_name found;
    make_story(script, untitled);
    run_order_file(s->vary.found, name, &usual);
    if (files_are_same(usual.at, name->path.at)) {
        run_result_set(out, RUN_MISTAKES);
        sim_text_put(&out->why, "the failing run would overwrite the scenario itself; choose "
                                "another folder with --found");
    } else if (files_write_finding(usual.at, script->at, NULL, &path, &error) &&
               load_name_of(&found, path.at, path.at, &error)) {
        /* The ".2" of a second file belongs to the name of its trace too. */
        const char *number = path.at + usual.len - strlen(".scenario");
        sim_text_clear(&found.short_name);
        sim_text_format(&found.short_name, "found/%s%.*s", name->short_name.at,
                        (int)(path.len - usual.len), number);
        run_found(s, &found, words, out);
        files_explain_finding(usual.at, path.at, NULL, &out->mistakes);
        load_name_free(&found);
    } else {
        run_result_write_failed(out, name, &error);
    }
    sim_text_free(&usual);
    sim_text_free(&path);
}
