/* finding_text.c - puts a finding into words: in its scenario file, in a report, and as JSON.
 */
#include "scenarios/lang/idle_lines.h"
#include "scenarios/search/story.h"
#include "sim/base/hash.h"
#include "sim/base/word_matching.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/fuzz/cause_record.h"
#include "tools/wavetank/fuzz/findings.h"
#include "tools/wavetank/io/write_scenario.h"
#include "traces/conduct/breaches.h"

#include <ctype.h>
#include <inttypes.h>
#include <jansson.h>
#include <string.h>

void finding_put_usual_path(const finding *f, const char *folder, sim_text *out)
{
    sim_text name = {0};
    for (const char *at = f->title.at; *at && *at != ','; at++) {
        const unsigned char letter = (unsigned char)*at;
        sim_text_char(&name, (char)(isalnum(letter) ? tolower(letter) : '_'));
    }
    sim_text_format(&name, "-%06" PRIx64 "%s%s%s.scenario",
                    sim_hash_bytes(0, f->cause.at, f->cause.len) >> 40,
                    f->excess.above ? "-lasting" : "", f->excess.rule ? "-" : "",
                    f->excess.rule ? search_rule_name(f->excess.rule) : "");
    files_join(out, folder, name.at);
    sim_text_free(&name);
}

json_t *finding_guilty_step_as_json(const finding_example *e)
{
    const trace_rule *rule = trace_rule_named(e->guilty.rule);
    return rule ? json_pack("{s:s, s:s, s:s, s:s}", "node", e->guilty.node, "rule", rule->name,
                            "statement", rule->statement, "deed", e->guilty.deed)
                : NULL;
}

json_t *finding_seeds_as_json(const finding_example *e)
{
    return json_pack("{s:o, s:I}", "first", json_sprintf("%" PRIu64, e->seeds.first), "count",
                     (json_int_t)e->seeds.n);
}

/* Appends the words that both lists have. */
static void put_common_words(const char *words, const char *others, sim_text *out)
{
    const size_t start = out->len;
    sim_text_put(out, "");
    for (size_t len; (len = strcspn(words, " ")); words += len + strspn(words + len, " "))
        if (sim_has_word(others, words, len))
            sim_text_format(out, "%s%.*s", out->len > start ? " " : "", (int)len, words);
}

void finding_note_modes(finding *f, const char *modes)
{
    sim_text common = {0};
    put_common_words(f->modes.at ? f->modes.at : modes, modes, &common);
    sim_text_free(&f->modes);
    f->modes = common;
}

static void put_needed_modes(const finding *f, sim_text *out)
{
    const finding_example *e = finding_best_example(f);
    const bool is_tested = f->modes.len && !f->known && (e->shrunk || e->at_limit) &&
                           e->cost < FINDING_COST_NOT_SHRUNK;
    put_common_words(is_tested ? e->modes : "", f->modes.at, out);
}

/* Appends "only in the mode ticks" between these texts, or nothing. */
static void describe_modes(const finding *f, const char *before, const char *after,
                           sim_text *out)
{
    sim_text modes = {0};
    put_needed_modes(f, &modes);
    if (modes.len)
        sim_text_format(out, "%sonly in the mode%s ", before, strchr(modes.at, ' ') ? "s" : "");
    for (const char *at = modes.at; *at; at++) {
        if (*at == ' ')
            sim_text_put(out, " and ");
        else
            sim_text_char(out, *at);
    }
    sim_text_put(out, modes.len ? after : "");
    sim_text_free(&modes);
}

json_t *finding_modes_as_json(const finding *f)
{
    sim_text modes = {0};
    put_needed_modes(f, &modes);
    json_t *array = modes.len ? json_array() : NULL;
    const char *at = modes.at;
    for (size_t len; (len = strcspn(at, " ")); at += len + (at[len] == ' '))
        json_array_append_new(array, json_stringn(at, len));
    sim_text_free(&modes);
    return array;
}

void finding_describe(const finding *f, sim_text *out)
{
    describe_modes(f, "", "\n", out);
    if (f->grade)
        sim_text_format(out, "grade: %s (%s)\n", search_grades[f->grade].name,
                        search_grades[f->grade].meaning);
    if (f->excess.above)
        sim_text_format(out, "its cause is known, but only as %s\n",
                        search_grades[f->excess.above].name);
    if (f->is_rule_trial)
        sim_text_format(out,
                        "the old build has this cause too, but not by breaking the rule %s\n",
                        search_rule_name(f->excess.rule));
    else if (f->excess.rule)
        sim_text_format(
            out, "its cause is known, but no known file of that cause breaks the rule %s\n",
            search_rule_name(f->excess.rule));
    if (f->surprise.len)
        sim_text_format(out, "%s records another cause, but now fails with this one\n",
                        f->surprise.at);
}

void finding_add_gravity_to_json(const finding *f, json_t *object)
{
    if (f->grade)
        json_object_set_new(object, "grade", json_string(search_grades[f->grade].name));
    if (f->excess.above)
        json_object_set_new(
            object, f->excess.above == GRADE_STUCK ? "known_as_stuck" : "known_as_transient",
            json_true());
    if (f->excess.rule)
        json_object_set_new(object, "new_rule", json_string(search_rule_name(f->excess.rule)));
}

/* A run that killed its process or did not repeat has no events to tell its story. */
static void write_story(const finding_example *e, sim_text *out)
{
    search_outline outline;
    search_outline_clear(&outline);
    search_name_failure(&outline, e->message.len ? e->message.at : "the run fails");
    if (e->story.len)
        sim_text_put(out, e->story.at);
    else
        search_write_story(e->text.at, &outline, out);
}

/* The file of a violation shows the rule of its guilty step.  For a missed goal, the shrinker
 * takes that step from the beginning of the wait, and the whole run may not have it. */
static uint64_t further_rules(const finding *f, const finding_example *e)
{
    return f->grade ? f->rules : f->rules & ~search_rule_bit(e->guilty.rule);
}

int finding_write(finding *f, const char *folder, const char *remarks,
                  const scenario_settings *settings, const files_list *kept)
{
    if (!f->usual_path.len && f->path.len)
        sim_text_put(&f->usual_path, f->path.at);
    if (!f->usual_path.len)
        finding_put_usual_path(f, folder, &f->usual_path);
    const finding_example *e = finding_best_example(f);
    sim_text comment = {0}, file = {0};
    cmd_clean(e->message.at, e->message.len, /*colour=*/false, &comment);
    if (e->library.len) {
        sim_text_char(&comment, '\n');
        cmd_clean(e->library.at, e->library.len, /*colour=*/false, &comment);
    }
    describe_modes(f, "\nIt has failed ", ".", &comment);
    sim_text_put(&comment, remarks);
    sim_text_lines(&file, comment.at, "# ");
    sim_text story = {0};
    write_story(e, &story);
    scenario_write_with_settings(story.at, settings, &file);
    sim_text_free(&story);
    sim_text_char(&file, '\n');
    cause_record_write_grade(f->grade, &file);
    cause_record_write_guilty_rule(e->guilty.rule, &file);
    cause_record_write_rules(further_rules(f, e), &file);
    sim_text_put(&file, "# This signature omits names and numbers.\n");
    cause_record_write(f->cause.at, &e->site, &file);
    files_error error;
    scenario_expect_errors(&file);
    const bool written = files_write_finding(f->usual_path.at, file.at, kept, &f->path, &error);
    sim_text_free(&comment);
    sim_text_free(&file);
    return written ? CMD_OK : cmd_write_failed(&error);
}

void finding_explain_path(const finding *f, const files_list *kept)
{
    sim_text note = {0};
    if (f->usual_path.len)
        files_explain_finding(f->usual_path.at, f->path.at, kept, &note);
    if (note.len)
        (void)fputs(note.at, stderr);
    sim_text_free(&note);
}
