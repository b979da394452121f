/* earlier_file.c - see earlier_file.h. */
#include "tools/wavetank/fuzz/earlier_file.h"
#include "scenarios/search/flat_text.h"
#include "tools/wavetank/fuzz/second_look.h"
#include "tools/wavetank/io/write_scenario.h"

#include <stdlib.h>
#include <string.h>

/* ---- reading ----------------------------------------------------------------------------- */

static bool may_keep_file(const campaign *c, const finding *f)
{
    /* A shard may share its folder, and must not depend on the shards that have ended. */
    if (!c->searches || c->sharded)
        return false;
    /* The file might not have the start, the other build or the rule that this one is about. */
    if (c->space.starts_n || campaign_compares(c) || f->excess.rule)
        return false;
    return !f->known && !finding_is_not_repeatable(f);
}

/* Reads the last of the finding's unedited files, if it has one.  A search has put that one
 * beside the others, so those no longer showed its failure. */
static void read_unedited(const campaign *c, const finding *f, sim_text *out)
{
    sim_text usual = {0};
    sim_text path = {0};
    files_error error = {0};
    finding_put_usual_path(f, c->folder, &usual);
    for (unsigned number = 1;; number++) {
        sim_text_clear(&path);
        files_finding_path(usual.at, number, &path);
        if (!files_exists(path.at) || files_irregular_kind(path.at))
            break;
        if (files_list_has_same(&c->known_files, path.at) ||
            !files_is_unedited_scenario(path.at))
            continue;
        sim_text_clear(out);
        if (!files_read(path.at, SCENARIO_TEXT_MAX, out, &error))
            sim_text_clear(out);
    }
    sim_text_free(&usual);
    sim_text_free(&path);
}

/* The checksum holds, so the file has the form of finding_write(): comments, the story, an
 * empty line, and comments again. */
static void take_story(const char *file, finding_earlier *out)
{
    static const char found_by[] = "\n# " CAMPAIGN_FOUND_WITH_SEED;
    const char *seed = strstr(file, found_by);
    const char *title = strstr(file, "\nscenario ");
    const char *end = title ? strstr(title, "\n\n# ") : NULL;
    if (!seed || !end || strstr(file, "\n# " CAMPAIGN_CUT_SHORT))
        return;
    out->at_limit = strstr(file, "\n# " CAMPAIGN_AT_LIMIT) != NULL;
    out->out_of_time = strstr(file, "\n# " CAMPAIGN_OUT_OF_TIME) != NULL;
    out->seed = strtoull(seed + strlen(found_by), NULL, 10);
    out->guilty_rule = cause_record_read_guilty_rule(end);
    sim_text_add(&out->story, title + 1, (size_t)(end - title));
    /* It must fail with this search's engine and bugs, and is written with those. */
    while (scenario_remove_line(&out->story, SCENARIO_NAMES_ENGINE | SCENARIO_PLANTS_BUG, NULL))
        continue;
}

void earlier_file_read(const campaign *c, finding *f)
{
    if (f->path.len || !may_keep_file(c, f))
        return;
    sim_text file = {0};
    read_unedited(c, f, &file);
    if (file.len)
        take_story(file.at, &f->earlier);
    sim_text_free(&file);
}

/* ---- running ----------------------------------------------------------------------------- */

static bool shows_finding(const campaign *c, const earlier_file_trial *trial,
                          const search_verdict *verdict)
{
    if (strcmp(verdict->cause, trial->cause) != 0 || verdict->grade != trial->grade)
        return false;
    /* It may have come from a search with other options. */
    const bool has_other_waivers = (verdict->caveats.waived & ~c->space.waived) != 0;
    return tally_end_of(verdict) == TALLY_FAILED && !has_other_waivers &&
           !known_find(&c->known, verdict);
}

static void put_without_titles(const char *story, sim_text *out)
{
    search_lines lines = {0};
    search_lines_split(&lines, story);
    sim_text_put(out, "");
    for (size_t i = 0; i < lines.n; i++) {
        const char *line = lines.at[i] + strspn(lines.at[i], " ");
        const scenario_role role = scenario_head_of(line).role;
        if (*line != '\n' && role != SCENARIO_ROLE_TITLE && role != SCENARIO_ROLE_SECTION)
            sim_text_add(out, line, (size_t)(lines.at[i + 1] - line));
    }
    free((void *)lines.at);
}

bool earlier_file_still_fails(const campaign *c, const earlier_file_trial *trial,
                              search_verdict *verdict, sim_text *flat)
{
    put_without_titles(trial->story, flat);
    const search_trial graded = {.text = flat->at, .bugs = c->bugs, .grades = true};
    second_look_judge(trial->judge, BUILD_NEW, &graded, trial->title, verdict);
    if (!shows_finding(c, trial, verdict))
        return false;
    if (verdict->result == VERDICT_CRASH) /* it may take the trace with it */
        return true;
    if (!trial->guilty_rule) /* its title names no step that could be wrong */
        return true;
    search_verdict traced;
    trial->judge(&(search_trial){.text = flat->at, .bugs = c->bugs, .finds_guilty_step = true},
                 &traced);
    verdict->guilty = traced.guilty;
    /* Else its title may name another step.  And the shrinker finds the step of a missed goal
     * in a shorter wait than it saves, so only it could report that step again. */
    return search_rule_bit(traced.guilty.rule) == trial->guilty_rule;
}
