/* known.c - runs the files of --known, learns which causes they hide, and tells whether a
 * failure is among those.  known.h has the rules.
 *
 * Say a file records "Election Safety", and its run fails with that cause, by breaking rule A.
 * A seed that fails with this cause by breaking A is then known.  One that breaks rule B has an
 * excess, and is a new finding.  If the file fails with "Log Matching" instead, that failure is
 * a surprise, which is new too. */
#include "tools/wavetank/fuzz/known.h"
#include "scenarios/lang/editor.h"
#include "scenarios/lang/outline.h"
#include "scenarios/search/crash_cause.h"
#include "scenarios/search/flat_text.h"
#include "sim/base/compare.h"
#include "sim/base/hash.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "sim/builds.h"
#include "sim/checker/waivers.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/fuzz/builds.h"
#include "tools/wavetank/fuzz/remarks.h"
#include "tools/wavetank/fuzz/second_look.h"
#include "tools/wavetank/io/write_scenario.h"
#include "tools/wavetank/load/load.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* A file that cannot be read has no records.  Loading it as a scenario reports that. */
static sim_text read_source(const char *path)
{
    sim_text text = {0};
    if (!files_read(path, SCENARIO_TEXT_MAX, &text, &(files_error){0}) ||
        !sim_text_decode(&text, &(sim_decode_error){0}))
        sim_text_clear(&text);
    sim_text_put(&text, "");
    return text;
}

/* Leaves out the files of remarks (remarks.h) that have "remarks" in their path.  They pass,
 * but are no tests of fixed bugs. */
int known_find_files(const char *const *folders, uint32_t folders_n, files_list *out)
{
    files_error error;
    files_list all = {0};
    int code = CMD_OK;
    for (uint32_t i = 0; i < folders_n && code == CMD_OK; i++)
        if (!files_walk(folders[i], ".scenario", &all, &error))
            code = cmd_system_failed(error.text);
    for (size_t i = 0; i < all.n; i++) {
        sim_text source =
            strstr(all.at[i], "remarks") ? read_source(all.at[i]) : sim_text_of("");
        if (!remarks_is_file(source.at))
            files_list_add(out, all.at[i]);
        sim_text_free(&source);
    }
    files_list_free(&all);
    return code;
}

static bool has_record(const char *source)
{
    return cause_record_next(&source, &(cause_record){0});
}

static bool records_failure(const char *source, const search_verdict *failure)
{
    for (cause_record record; cause_record_next(&source, &record);)
        if (search_is_finding(failure->result) && cause_record_matches(&record, failure))
            return true;
    return false;
}

/* `shrink` records a failed expectation or command too.  No search fails in that way, so there
 * is nothing to hide, but the record still tells a new failure of the file from the old one. */
static bool records_unmet_line(const char *source, const search_verdict *failure)
{
    for (cause_record record; cause_record_next(&source, &record);)
        if (failure->result == VERDICT_UNMET && (cause_record_has(&record, failure->cause) ||
                                                 cause_record_is_split(&record, failure)))
            return true;
    return false;
}

/* ---- running ----------------------------------------------------------------------------- */

/* The lines of a file that say nothing about the failure that it stands for. */
static uint32_t ignored_classes(const load *file)
{
    if (builds_are_compared() && !builds_are_mixed())
        return SCENARIO_NAMES_ENGINE | SCENARIO_PLANTS_BUG;
    bool lacks_engine = false;
    for (uint32_t i = 0; i < file->diags.n; i++)
        lacks_engine |= scenario_missing_engine(file->scenario, &file->diags.at[i]) != NULL;
    return lacks_engine && strstr(file->text.at, FILE_CHECKSUM_LINE) ? SCENARIO_NAMES_ENGINE
                                                                     : 0;
}

bool known_load(load *file, const char *path)
{
    const bool is_valid = load_scenario(file, path, NULL);
    const uint32_t ignored = file->scenario ? ignored_classes(file) : 0;
    if (!ignored)
        return is_valid;
    uint32_t files_n;
    sim_text text = sim_text_of(scenario_files(file->scenario, &files_n)->text);
    while (scenario_remove_line(&text, ignored, NULL))
        continue;
    load_free(file);
    const bool is_valid_now = load_text(file, path, text.at, load_features(NULL));
    sim_text_free(&text);
    return is_valid_now;
}

/* Leaves `out` empty if the scenario does not parse.  If it only asks for something that the
 * engine cannot do, `verdict` says so. */
static void read_flat(const char *path, check_waivers waived, sim_text *out,
                      search_verdict *verdict)
{
    load file;
    sim_text flat = {0};
    sim_text_set(out, "");
    if (known_load(&file, path)) {
        scenario_flatten(file.scenario, &flat);
        while (scenario_remove_line(&flat, SCENARIO_EXPECTS_VIOLATION, NULL))
            continue;
        search_add_waivers(&flat, waived);
        search_fold_repeats(flat.at, out);
    } else if (file.diags.n && load_suits_core(path, file.text.at, (scenario_features){0})) {
        verdict->result = VERDICT_NOT_APPLICABLE;
        search_append_line(verdict->message, file.diags.at[0].text);
    }
    sim_text_free(&flat);
    load_free(&file);
}

/* The file has stopped at a failed expectation.  If it records a cause, this plays on to find a
 * failure after that.  `conformance` saves such files, and a user may add an expectation that
 * holds only after the fix.  A failure that the file does not record must also show without the
 * expectations, because it is then shrunk and saved. */
static void look_behind_expectations(const char *path, const char *const *bugs,
                                     search_judge_fn *judge, sim_text *text,
                                     search_verdict *verdict)
{
    sim_text source = read_source(path);
    search_verdict later = {0};
    if (has_record(source.at) && !cmd_interrupted)
        judge(&(search_trial){.text = text->at,
                              .bugs = bugs,
                              .keep_going = true,
                              .grades = true,
                              .finds_rules = true},
              &later);
    if (search_is_finding(later.result) && !records_failure(source.at, &later) &&
        !cmd_interrupted) {
        while (scenario_remove_line(text, SCENARIO_OBSERVES, NULL))
            continue;
        judge(
            &(search_trial){
                .text = text->at, .bugs = bugs, .grades = true, .finds_rules = true},
            &later);
    }
    if (search_is_finding(later.result))
        *verdict = later;
    sim_text_free(&source);
}

/* A heuristic.  Finding a run's rules costs about four plain runs, and a missed goal ends the
 * longest runs.  So the sample prefers short runs, and thins out in a long search: of the runs
 * with 400 events, it takes one in 13 at first, and one in 52 after seed 1500. */
static bool is_in_sample(uint64_t seed, uint64_t events)
{
    enum { SHORTEST_ONE_IN = 3, EVENTS_PER_STEP = 40, THINNING_SEEDS = 500, THINNING_MAX = 4 };
    const uint64_t thinning = sim_min(1 + ((seed - 1) / THINNING_SEEDS), THINNING_MAX);
    const uint64_t one_in = (SHORTEST_ONE_IN + (events / EVENTS_PER_STEP)) * thinning;
    return sim_hash_final(seed - 1) % one_in == 0;
}

/* Whether the file may come from an earlier release, which listed only the rules of a sample of
 * runs.  Looking at more runs than its own search did would report its bug again. */
static bool may_lack_rules(const known_cause *known, const search_verdict *failure)
{
    /* Such a file names no guilty rule, so cause_record_read_rules() gives it all of these. */
    const bool names_no_rule = (known->rules & search_thesis_rules()) == search_thesis_rules();
    if (!names_no_rule)
        return false;
    if (failure->result != VERDICT_VIOLATION)
        return true;
    /* A violation needs more.  Either the file is surely old, because today it would name its
     * guilty step, or it does not show its cause, and so hides all rules anyway. */
    return known->has_guilty_step || !known->is_shown;
}

bool known_examines(const known_list *list, uint64_t first_seed, uint64_t seed, uint64_t events,
                    const search_verdict *failure)
{
    enum { ALL_EXAMINED_SEEDS = 500 };
    const known_cause *known = known_find(list, failure);
    const bool is_due = (failure->result == VERDICT_VIOLATION && !failure->is_unsafe_step) ||
                        seed - first_seed < ALL_EXAMINED_SEEDS;
    if (!is_due || (known && may_lack_rules(known, failure)))
        return is_in_sample(seed, events);
    return true;
}

bool known_find_rules(const char *text, const char *const *bugs, search_judge_fn *judge,
                      search_verdict *failure)
{
    search_verdict traced = {0};
    if (search_can_have_rules(failure) && !cmd_interrupted)
        judge(
            &(search_trial){
                .text = text, .bugs = bugs, .finds_guilty_step = true, .finds_rules = true},
            &traced);
    failure->guilty = traced.guilty;
    return traced.result != VERDICT_CRASH;
}

/* Plays the text again, and makes the verdict "not repeatable" if it then has another
 * search_result.  A crash that a recovery excuses, or that a file without a record has, would
 * else be hidden.  A recorded failure needs no second play, and a hang gets none. */
static void confirm_crash_or_violation(const char *path, const char *const *bugs,
                                       search_judge_fn *judge, const char *text,
                                       search_verdict *verdict)
{
    sim_text source = read_source(path);
    search_verdict again = *verdict;
    if ((verdict->result == VERDICT_CRASH || verdict->result == VERDICT_VIOLATION) &&
        !verdict->hung && !records_failure(source.at, verdict) && !cmd_interrupted)
        judge(&(search_trial){.text = text, .bugs = bugs, .keep_going = true}, &again);
    if (again.result != verdict->result && !cmd_interrupted)
        *verdict = second_look_verdict(BUILD_NEW, verdict->result);
    sim_text_free(&source);
}

void known_run_file(const char *path, const search_space *space, search_judge_fn *judge,
                    sim_text *text, search_verdict *verdict)
{
    const char *const *bugs = space->bugs;
    files_list combinations = {0};
    load_combinations(path, NULL, &combinations);
    *verdict = (search_verdict){.result = VERDICT_NOT_APPLICABLE};
    for (size_t i = 0; i < combinations.n && !cmd_interrupted; i++) {
        search_verdict result = {.result = VERDICT_INVALID};
        read_flat(combinations.at[i], space->waived, text, &result);
        if (text->len && !cmd_interrupted)
            judge(
                &(search_trial){
                    .text = text->at, .bugs = bugs, .grades = true, .finds_rules = true},
                &result);
        if (result.result == VERDICT_UNMET)
            look_behind_expectations(path, bugs, judge, text, &result);
        if (!i || result.result > verdict->result)
            *verdict = result;
        if (result.result > VERDICT_PASSED)
            break;
    }
    if (!cause_is_difference(verdict->cause)) /* that is no failure of one build */
        confirm_crash_or_violation(path, bugs, judge, text->at, verdict);
    files_list_free(&combinations);
}

/* ---- learning ---------------------------------------------------------------------------- */

/* Whether the run's excuse is a loss of durable data or a forged message, or it may have had a
 * recovery.  Other faults outside Raft's model, such as those of clocks, do not count. */
static bool follows_fault(const search_verdict *verdict)
{
    return verdict->excuse == EXCUSE_DISK || verdict->excuse == EXCUSE_FORGERY ||
           verdict->may_have_recovered;
}

/* Notes in the causes from `first` on whether their file has a fault (see follows_fault()) or a
 * storage error.  The text counts too, because a new bug can end the file's run before its
 * recovery.  `verdict` is NULL if the file has not run. */
static void note_needed_faults(known_list *list, size_t first, const char *text,
                               const search_verdict *verdict)
{
    const bool has_fault =
        (verdict && follows_fault(verdict)) || scenario_find_line(text, SCENARIO_RECOVERS);
    const bool has_error = (verdict && verdict->had_storage_error) ||
                           scenario_find_line(text, SCENARIO_ORDERS_ERRORS);
    for (size_t i = first; i < list->causes_n; i++) {
        list->causes[i].needs_fault = has_fault;
        list->causes[i].needs_error = has_error;
    }
}

/* Gives the causes from `first` on the rules and the grade that their file records. */
static void note_limits(known_list *list, size_t first, const char *source)
{
    const search_grade accepted = cause_record_read_grade(source);
    for (size_t i = first; i < list->causes_n; i++) {
        known_cause *known = &list->causes[i];
        known->rules |= cause_record_read_rules(source);
        known->named_rules = cause_record_read_named_rules(source);
        if (accepted && (!known->grade || accepted < known->grade))
            known->grade = accepted;
    }
}

/* `shown` is the failure of the file's run if it has this cause, and else NULL. */
static void add_cause(known_list *list, const char *path, const cause_record *record,
                      const search_verdict *shown)
{
    SIM_APPEND(list->causes, list->causes_n, list->causes_capacity,
               (known_cause){.record = *record, .is_shown = shown != NULL});
    known_cause *added = &list->causes[list->causes_n - 1];
    if (shown) {
        added->grade = shown->grade;
        added->rules = shown->guilty.rules;
        added->has_guilty_step = *shown->guilty.rule;
    }
    sim_text_put(&added->path, path);
}

/* Hides the failure's own cause, which has today's words and the current line of a crash. */
static void add_shown_cause(known_list *list, const char *path, const search_verdict *failure)
{
    cause_record record = {.site = failure->site};
    memcpy(record.cause, failure->cause, sizeof record.cause);
    add_cause(list, path, &record, failure);
}

static void add_surprise(known_list *list, const char *path, const char *text,
                         const search_verdict *failure)
{
    SIM_APPEND(list->surprises, list->surprises_n, list->surprises_capacity,
               (known_surprise){.verdict = *failure});
    known_surprise *added = &list->surprises[list->surprises_n - 1];
    sim_text_put(&added->path, path);
    sim_text_put(&added->text, text);
}

static void warn_of_missing_record(const char *path, const search_verdict *failure)
{
    sim_text record = {0};
    cause_record_write(failure->cause, &failure->site, &record);
    cmd_message("--known: %s records no cause, so it hides whatever it fails with, which is "
                "now: %s: %s\n  To hide only that, use the file that `wavetank shrink` writes, "
                "or add this line:\n  %s",
                path, failure->title, failure->message, record.at);
    sim_text_free(&record);
}

static void warn_of_wide_record(const char *path, const cause_record *record,
                                const search_verdict *shown)
{
    sim_text remedy = {0};
    if (shown) {
        sim_text_put(&remedy, "To hide only this file's bug, replace that line with:\n  ");
        cause_record_write(shown->cause, &shown->site, &remedy);
    } else {
        sim_text_put(&remedy,
                     "Remove that line, and keep the file that the search then saves.");
    }
    cmd_message("--known: %s records only a symptom, so it hides every bug with it: %s\n  %s",
                path, record->cause, remedy.at);
    sim_text_free(&remedy);
}

static void warn_of_unshown_records(const char *path, size_t records_n)
{
    assert(records_n > 1);
    cmd_message("--known: %s records %zu causes, but can show only one, so it may hide other "
                "bugs\n  Keep one of these lines, and for each other cause the file that the "
                "search then saves.",
                path, records_n);
}

bool known_is_surprise(const char *path, const search_verdict *verdict)
{
    sim_text source = read_source(path);
    const bool surprises = search_is_finding(verdict->result) && !verdict->excuse &&
                           has_record(source.at) && !records_failure(source.at, verdict);
    sim_text_free(&source);
    return surprises;
}

static void warn_of_no_finding(const char *path, const search_verdict *verdict,
                               const char *engine)
{
    if (verdict->result == VERDICT_NOT_APPLICABLE && *verdict->message)
        cmd_message("--known: %s shows no finding with %s, because it is not applicable: %s",
                    path, engine, verdict->message);
    else
        cmd_message("--known: %s shows no finding with %s", path, engine);
}

/* One folder serves the searches with and without --mixed, so such a file gets no warning. */
static bool is_for_mixed_search(const char *text)
{
    return search_uses_builds(text) && !sim_builds_of(sim_engine_used());
}

/* Hides the cause of one record.  `verdict` is that of the file's run.  Returns whether the
 * record is wide: it also fits the failures of other bugs. */
static bool learn_record(known_list *list, const char *path, const cause_record *record,
                         const search_verdict *verdict)
{
    const bool is_shown =
        search_is_finding(verdict->result) && cause_record_matches(record, verdict);
    const search_verdict *shown = is_shown ? verdict : NULL;
    const bool is_wide =
        search_cause_is_wide(record->cause) || cause_record_is_split(record, verdict);
    if (is_shown && !is_wide)
        add_shown_cause(list, path, verdict);
    else /* a wide record keeps its words, so that it still hides all that it did */
        add_cause(list, path, record, shown);
    if (is_wide && !list->is_quiet)
        warn_of_wide_record(path, record, shown);
    return is_wide;
}

/* Hides the recorded causes: all if the run has a finding, and those "while this passes" if it
 * passes. */
static void learn_records(known_list *list, const char *path, const char *source,
                          const search_verdict *verdict)
{
    size_t learned = 0;
    bool has_wide = false;
    for (cause_record record; cause_record_next(&source, &record);) {
        const bool counts = search_is_finding(verdict->result) ||
                            (record.while_passing && verdict->result == VERDICT_PASSED);
        if (!counts)
            continue;
        const bool is_wide = learn_record(list, path, &record, verdict);
        has_wide |= is_wide;
        learned++;
    }
    if (has_wide || learned > 1)
        files_list_add(&list->wide, path);
    if (learned > 1 && !list->is_quiet)
        warn_of_unshown_records(path, learned);
}

void known_learn(known_list *list, const char *path, const char *text,
                 const search_verdict *verdict, const char *engine)
{
    sim_text source = read_source(path);
    const size_t first_added = list->causes_n;
    learn_records(list, path, source.at, verdict);
    if (verdict->took_another_course || known_is_surprise(path, verdict)) {
        /* The failure does not repeat, or is not the recorded one, so it is new. */
        add_surprise(list, path, text, verdict);
    } else if (search_is_finding(verdict->result) && !has_record(source.at)) {
        add_shown_cause(list, path, verdict);
        warn_of_missing_record(path, verdict);
    } else if (list->causes_n == first_added && !records_unmet_line(source.at, verdict) &&
               !is_for_mixed_search(text)) {
        warn_of_no_finding(path, verdict, engine);
    }
    note_needed_faults(list, first_added, text, verdict);
    note_limits(list, first_added, source.at);
    sim_text_free(&source);
}

void known_trust(known_list *list, const char *path)
{
    sim_text source = read_source(path);
    const char *rest = source.at;
    const size_t first_added = list->causes_n;
    for (cause_record record; cause_record_next(&rest, &record);)
        add_cause(list, path, &record, NULL);
    note_needed_faults(list, first_added, source.at, NULL);
    note_limits(list, first_added, source.at);
    sim_text_free(&source);
}

/* ---- asking ------------------------------------------------------------------------------ */

static bool is_among_surprises(const known_list *list, const search_verdict *failure)
{
    for (size_t i = 0; i < list->surprises_n; i++)
        if (strcmp(list->surprises[i].verdict.cause, failure->cause) == 0)
            return true;
    return false;
}

/* If the file ends before it reaches its recorded crash, the current line of that is unknown.
 * The function and the message must then suffice. */
static bool may_have_moved_to(const known_list *list, const known_cause *known,
                              const search_verdict *failure)
{
    assert(known);
    return !known->is_shown && *known->record.site.function && *failure->site.function &&
           search_differ_only_in_line(known->record.cause, failure->cause) &&
           !is_among_surprises(list, failure);
}

/* Of two entries that fit a failure, whether `known` is at least as good as `other`. */
static bool fits_as_well(const known_cause *known, const known_cause *other)
{
    const bool needs_nothing = !known->needs_fault && !known->needs_error;
    const bool other_needs_nothing = !other->needs_fault && !other->needs_error;
    if (needs_nothing != other_needs_nothing)
        return needs_nothing;
    if (known->is_shown != other->is_shown)
        return known->is_shown;
    return known->grade >= other->grade;
}

/* step_rule: of search_step_rule_of() for the failure. */
static bool has_cause_of(const known_list *list, const known_cause *known,
                         const search_verdict *failure, uint64_t step_rule)
{
    if ((known->needs_fault && !follows_fault(failure)) ||
        (known->needs_error && !failure->had_storage_error))
        return false;
    if (cause_record_is_split(&known->record, failure) || known->named_rules & step_rule)
        return true;
    if (!search_functions_agree(&known->record.site, &failure->site))
        return false;
    return cause_record_has(&known->record, failure->cause) ||
           may_have_moved_to(list, known, failure);
}

/* Returns the best entry whose cause and grade fit, or NULL.  The failure's excess is a rule
 * that none of those entries has, or, if no entry fits, the gravest grade of those that are
 * too mild.  `kind` selects the entries; MIXED_KINDS takes all. */
static const known_cause *compare_with_files(const known_list *list,
                                             const search_verdict *failure, mixed_kind kind,
                                             known_excess *excess)
{
    const known_cause *found = NULL;
    search_grade gravest_milder = GRADE_NONE; /* of the entries that are too mild */
    uint64_t new_rules = failure->guilty.rules;
    const uint64_t step_rule = search_step_rule_of(failure->cause);
    for (size_t i = 0; i < list->causes_n; i++) {
        const known_cause *known = &list->causes[i];
        if ((kind != MIXED_KINDS && known->kind != kind) ||
            !has_cause_of(list, known, failure, step_rule))
            continue;
        if (known->grade && known->grade < failure->grade) {
            if (known->grade > gravest_milder)
                gravest_milder = known->grade;
            continue;
        }
        if (known->is_shown)
            new_rules &= ~known->rules;
        else
            new_rules = 0; /* its own rules are unknown, so it hides all */
        if (!found || fits_as_well(known, found))
            found = known;
    }
    if (found)
        *excess = (known_excess){.rule = known_first_rule(new_rules)};
    else
        *excess = (known_excess){.above = gravest_milder};
    return found;
}

const known_cause *known_find_of_kind(const known_list *list, const search_verdict *failure,
                                      mixed_kind kind)
{
    known_excess excess;
    const known_cause *found = compare_with_files(list, failure, kind, &excess);
    return known_has_excess(excess) ? NULL : found;
}

const known_cause *known_find(const known_list *list, const search_verdict *failure)
{
    return known_find_of_kind(list, failure, MIXED_KINDS);
}

known_excess known_excess_of(const known_list *list, const search_verdict *failure)
{
    known_excess excess;
    (void)compare_with_files(list, failure, MIXED_KINDS, &excess);
    return excess;
}

void known_put_cause(const known_cause *known, const search_verdict *failure, sim_text *out)
{
    sim_text_put(out, failure->cause);
    if (known && known->needs_fault)
        sim_text_put(out, ", after a fault outside Raft's model");
    else if (known && known->needs_error)
        sim_text_put(out, ", after a storage error");
}

/* A file without a record hides whatever it fails with. */
bool known_may_hide(const char *path, const search_verdict *failure)
{
    known_list recorded = {0};
    known_trust(&recorded, path);
    bool may_hide = !recorded.causes_n || known_find(&recorded, failure);
    for (size_t i = 0; i < recorded.causes_n; i++)
        may_hide |= cause_record_matches(&recorded.causes[i].record, failure) ||
                    search_differ_only_in_line(recorded.causes[i].record.cause, failure->cause);
    known_free(&recorded);
    return may_hide;
}

void known_free(known_list *list)
{
    for (size_t i = 0; i < list->causes_n; i++)
        sim_text_free(&list->causes[i].path);
    for (size_t i = 0; i < list->surprises_n; i++) {
        sim_text_free(&list->surprises[i].path);
        sim_text_free(&list->surprises[i].text);
    }
    files_list_free(&list->wide);
    free(list->causes);
    free(list->surprises);
    *list = (known_list){0};
}
