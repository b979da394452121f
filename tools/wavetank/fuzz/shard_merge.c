/* shard_merge.c - adds up the records of the shards of one search, for `fuzz --merge`.
 *
 * A shard can have several records, because a scheduler repeats one that was killed.  Each is
 * an attempt.  Only the attempt that has come furthest counts; of the others, the merge takes
 * just the findings that it would lack otherwise.
 *
 * `stored` is a part of a record, as shard_record.c writes it.  A function that merges one and
 * returns a bool returns false if it is damaged. */
#include "scenarios/lang/scenario.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/engine_settings.h"
#include "tools/wavetank/fuzz/search_worker.h"
#include "tools/wavetank/fuzz/shard_record.h"
#include "tools/wavetank/io/files.h"

#include <stdlib.h>
#include <string.h>

const char *const shard_cross_results[CROSS_RESULTS] = {
    [CROSS_NOT_TRIED] = "not_tried",   [CROSS_NOT_REPEATED] = "not_repeated",
    [CROSS_UNPLAYABLE] = "unplayable", [CROSS_MASKED] = "masked",
    [CROSS_ABSENT] = "absent",         [CROSS_REACHED] = "reached"};

void campaign_add_totals(campaign_totals *sum, const campaign_totals *part)
{
    sum->runs += part->runs;
    sum->commands += part->commands;
    sum->events += part->events;
    sum->reviewed += part->reviewed;
    sum->unexamined += part->unexamined;
    tally_add(&sum->ends, &part->ends);
    sum->recognition_events += part->recognition_events;
    if (*part->unsupported &&
        (!*sum->unsupported || part->unsupported_seed < sum->unsupported_seed)) {
        sum->unsupported_seed = part->unsupported_seed;
        memcpy(sum->unsupported, part->unsupported, sizeof sum->unsupported);
    }
    sum->shown |= part->shown;
    sum->reached |= part->reached;
    sum->library_reached |= part->library_reached;
}

const char *shard_text_of(const json_t *object, const char *key)
{
    return trace_or_empty(json_string_value(json_object_get(object, key)));
}

static uint64_t count_of(const json_t *object, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(object, key));
}

static build_side side_of(const json_t *stored)
{
    return strcmp(shard_text_of(stored, "build"), build_names[BUILD_OLD]) == 0 ? BUILD_OLD
                                                                               : BUILD_NEW;
}

static known_excess excess_of(const json_t *stored)
{
    known_excess excess = {.rule = search_rule_bit(shard_text_of(stored, "new_rule"))};
    if (json_is_true(json_object_get(stored, "known_as_transient")))
        excess.above = GRADE_TRANSIENT;
    if (json_is_true(json_object_get(stored, "known_as_stuck")))
        excess.above = GRADE_STUCK;
    return excess;
}

static search_grade grade_of(const json_t *stored)
{
    return search_grade_named(shard_text_of(stored, "grade"));
}

bool shard_is_not_repeatable(const json_t *stored)
{
    return strcmp(shard_text_of(stored, "title"), SEARCH_NOT_REPEATABLE) == 0;
}

bool shard_has_finding(const campaign *c, const json_t *stored)
{
    const finding *f = findings_find_with(&c->findings, shard_text_of(stored, "cause"),
                                          side_of(stored), excess_of(stored));
    if (!f)
        return false;
    const bool hides_all_grades = f->known && f->grade == GRADE_NONE;
    return f->grade >= grade_of(stored) || hides_all_grades;
}

/* Lowers *seed to the stored one, if there is one. */
static void take_lower_seed(const json_t *stored, const char *key, uint64_t *seed)
{
    const char *digits = shard_text_of(stored, key);
    uint64_t value;
    if (sim_parse_u64(digits, strlen(digits), &value) && value < *seed)
        *seed = value;
}

static void merge_list(files_list *list, const json_t *stored)
{
    for (size_t i = 0; i < json_array_size(stored); i++) {
        const char *words = json_string_value(json_array_get(stored, i));
        if (words && !files_list_has(list, words))
            files_list_add(list, words);
    }
}

/* Sets the parts of a verdict that an example stores. */
static void unpack_verdict(const json_t *example, search_verdict *out)
{
    const char *function;
    json_int_t inputs;
    snprintf(out->message, sizeof out->message, "%s", shard_text_of(example, "message"));
    snprintf(out->library, sizeof out->library, "%s", shard_text_of(example, "library"));
    snprintf(out->modes, sizeof out->modes, "%s", shard_text_of(example, "modes"));
    const json_t *guilty = json_object_get(example, "guilty_step");
    snprintf(out->guilty.node, sizeof out->guilty.node, "%s", shard_text_of(guilty, "node"));
    snprintf(out->guilty.rule, sizeof out->guilty.rule, "%s", shard_text_of(guilty, "rule"));
    snprintf(out->guilty.deed, sizeof out->guilty.deed, "%s", shard_text_of(guilty, "deed"));
    if (json_unpack(json_object_get(example, "site"), SITE, "function", &function, "inputs",
                    &inputs) == 0) {
        out->site = (search_crash_site){.has_place = true, .inputs = (uint64_t)inputs};
        snprintf(out->site.function, sizeof out->site.function, "%s", function);
    }
}

static void unpack_step(json_t *stored, shown_step *out)
{
    json_int_t begins[BUILDS];
    const char *events[BUILDS], *values;
    if (json_unpack(stored, STEP, "new", &begins[BUILD_NEW], &events[BUILD_NEW], "old",
                    &begins[BUILD_OLD], &events[BUILD_OLD], "values", &values) != 0)
        return;
    for (int i = 0; i < BUILDS; i++) {
        out->begins[i] = (uint64_t)begins[i];
        (void)snprintf(out->events[i], sizeof out->events[i], "%s", events[i]);
    }
    (void)snprintf(out->values, sizeof out->values, "%s", values);
}

static void unpack_check(json_t *stored, finding_example *e)
{
    const char *result, *cause, *original, *message;
    json_int_t runs;
    if (json_unpack(stored, CHECK, "result", &result, "runs", &runs, "cause", &cause,
                    "original", &original, "original_message", &message) != 0)
        return;
    for (cross_result i = 0; i < CROSS_RESULTS; i++)
        if (strcmp(result, shard_cross_results[i]) == 0)
            e->check.result = i;
    e->check.runs = (uint32_t)runs;
    search_append_line(e->check.cause, cause);
    sim_text_set(&e->original, original);
    sim_text_set(&e->original_message, message);
}

static void unpack_mixed_check(json_t *stored, mixed_check *out)
{
    const char *nodes, *alone[SIM_BUILDS];
    int needs_rollback;
    if (json_unpack(stored, MIXED, "builds", &nodes, "alone", "new", &alone[SIM_BUILD_NEW],
                    "old", &alone[SIM_BUILD_OLD], "needs_rollback", &needs_rollback) != 0)
        return;
    (void)snprintf(out->nodes, sizeof out->nodes, "%s", nodes);
    out->needs_rollback = needs_rollback;
    for (size_t build = 0; build < SIM_BUILDS; build++)
        for (mixed_alone i = 0; i < ALONE_RESULTS; i++)
            if (strcmp(alone[build], mixed_alone_keys[i]) == 0)
                out->on[build] = i;
}

static bool merge_example(finding *f, json_t *example, search_grade grade)
{
    const char *digits, *message, *text;
    json_int_t cost;
    uint64_t seed;
    int shrunk;
    if (json_unpack(example, EXAMPLE, "seed", &digits, "cost", &cost, "shrunk", &shrunk,
                    "message", &message, "text", &text) != 0 ||
        !sim_parse_u64(digits, strlen(digits), &seed))
        return false;
    search_verdict verdict = {.grade = grade};
    unpack_verdict(example, &verdict);
    finding_example *e = finding_add_shared_example(
        f, seed, json_is_true(json_object_get(example, "shared")), text, &verdict);
    if (e) {
        e->cost = (uint64_t)cost;
        e->shrunk = shrunk;
        finding_set_story(e, json_string_value(json_object_get(example, "story")));
        unpack_step(json_object_get(example, "step"), &e->step);
        unpack_check(json_object_get(example, "cross_check"), e);
        unpack_mixed_check(json_object_get(example, "mixed"), &e->check.mixed);
        const json_t *seeds = json_object_get(example, "seeds");
        const char *first = shard_text_of(seeds, "first");
        if (sim_parse_u64(first, strlen(first), &e->seeds.first))
            e->seeds.n = count_of(seeds, "count");
        e->at_limit = json_is_true(json_object_get(example, "at_limit"));
        e->out_of_time = json_is_true(json_object_get(example, "out_of_time"));
        e->is_from_file = json_is_true(json_object_get(example, "from_file"));
    }
    return true;
}

static bool all_have_line(const json_t *examples, uint32_t line_class)
{
    for (size_t i = 0; i < json_array_size(examples); i++)
        if (!scenario_find_line(shard_text_of(json_array_get(examples, i), "text"), line_class))
            return false;
    return true;
}

/* The failure that a stored finding stands for, for known_find().  It has no excuse and no
 * storage error, so a file that needs one of these does not hide it. */
static search_verdict failure_of(const json_t *stored, const char *cause, const char *title)
{
    search_verdict failure = {.grade = grade_of(stored)};
    snprintf(failure.cause, sizeof failure.cause, "%s", cause);
    snprintf(failure.title, sizeof failure.title, "%s", title);
    unpack_verdict(json_array_get(json_object_get(stored, "examples"), 0), &failure);
    const uint64_t new_rule = excess_of(stored).rule;
    if (new_rule)
        failure.guilty.rules = new_rule;
    else
        failure.guilty.rules = search_rule_bit(failure.guilty.rule) |
                               cause_record_parse_rules(shard_text_of(stored, "rules"));
    if (*shard_text_of(stored, "known") && failure.grade > GRADE_TRANSIENT)
        failure.grade = GRADE_NONE; /* it is that of the shard's file, and of no run */
    return failure;
}

/* Whether a file of --known might hide this finding under another cause than the stored one. */
static bool may_be_known_today(const campaign *c, const json_t *stored,
                               const search_verdict *failure)
{
    if (!c->known.causes_n)
        return false;
    if (campaign_compares(c) || shard_is_not_repeatable(stored))
        return false; /* one run on one build may not show it again */
    if (known_find(&c->known, failure) || known_has_excess(known_excess_of(&c->known, failure)))
        return false; /* a file has the stored cause */
    /* If the merge has a finding with this cause, that has been decided already. */
    return !findings_find(&c->findings, shard_text_of(stored, "cause"), BUILD_NEW);
}

/* Finds or adds the finding for a stored one.  A record of an earlier release can have another
 * cause, which matches no file of --known.  The engine is at hand when there are such files, so
 * a run of the first example shows what the cause is today. */
static finding *add_with_current_cause(campaign *c, const json_t *stored, const char *cause,
                                       const char *title)
{
    const json_t *examples = json_object_get(stored, "examples");
    const char *text = shard_text_of(json_array_get(examples, 0), "text");
    const search_verdict recorded = failure_of(stored, cause, title);
    search_verdict today = {0};
    if (*text && may_be_known_today(c, stored, &recorded) && !cmd_interrupted)
        worker_judge_isolated(&(search_trial){.text = text, .bugs = c->bugs, .grades = true},
                              &today);
    const known_cause *known =
        search_is_finding(today.result) ? known_find(&c->known, &today) : NULL;
    /* A file with a storage error or a recovery hides only runs that have one, so all examples
     * must. */
    const bool is_known_today =
        known && (!known->needs_error || all_have_line(examples, SCENARIO_ORDERS_ERRORS)) &&
        (!known->needs_fault || all_have_line(examples, SCENARIO_RECOVERS));
    return campaign_add_recorded_finding(c, is_known_today ? &today : &recorded,
                                         side_of(stored), excess_of(stored));
}

static void merge_comparison(const campaign *c, finding *f, const json_t *stored)
{
    /* Up to release 0.7.0, a record has no "build", and each run of a failure was lone. */
    const char *lone_key = json_object_get(stored, "build") ? "lone_runs" : "runs";
    if (campaign_is_compared_failure(c, f))
        f->lone_runs += count_of(stored, lone_key);
    const json_t *known_as = json_object_get(stored, "known_as");
    for (size_t kind = 0; kind < MIXED_KINDS; kind++) {
        const char *file = trace_or_empty(json_string_value(json_array_get(known_as, kind)));
        if (!f->known_as[kind].len && grade_of(stored) >= f->grade)
            sim_text_put(&f->known_as[kind], file);
    }
    f->shared_runs += count_of(stored, "shared_runs");
    f->outlived_runs += count_of(stored, "outlived_runs");
    take_lower_seed(stored, "own_seed", &f->own_seed);
    f->showing_runs += count_of(stored, "showing_runs");
    for (build_side side = 0; side < BUILDS; side++)
        merge_list(&f->shows[side],
                   json_object_get(json_object_get(stored, "shows"), build_names[side]));
}

static bool is_file_of_merge(const campaign *c, const char *path)
{
    for (size_t i = 0; i < c->known.causes_n; i++)
        if (sim_equals(c->known.causes[i].path.at, path))
            return true;
    return false;
}

/* Shards may have had different files of --known.  A file of one shard hides the runs of the
 * others too, unless they are graver.  `file` is the one that has hidden the finding in this
 * shard, or "", and `grade` is the finding's there. */
static void merge_known_file(const campaign *c, finding *f, const char *file,
                             search_grade grade)
{
    if (*file) {
        const bool hides_earlier_runs = grade == GRADE_NONE || grade >= f->grade;
        if (!f->known && hides_earlier_runs) {
            f->known = true;
            f->grade = grade;
            sim_text_set(&f->path, file);
        }
        return;
    }
    if (is_file_of_merge(c, trace_or_empty(f->path.at)))
        return; /* the merge has judged these runs by its own files already */
    if (f->known && f->grade != GRADE_NONE && grade > f->grade) {
        f->known = false;
        f->grade = GRADE_NONE; /* its examples will set it */
        sim_text_set(&f->path, "");
    }
}

bool shard_merge_finding(campaign *c, json_t *stored)
{
    const char *cause, *title, *known;
    json_t *examples;
    json_int_t runs;
    int examples_max;
    if (json_unpack(stored, FINDING, "cause", &cause, "title", &title, "known", &known, "runs",
                    &runs, "examples_max", &examples_max, "examples", &examples) != 0 ||
        examples_max < 1 || examples_max > FINDING_EXAMPLES_MAX)
        return false;
    finding *f = add_with_current_cause(c, stored, cause, title);
    const search_grade grade = grade_of(stored);
    take_lower_seed(stored, "first_seed", &f->first_rank);
    if (campaign_compares(c))
        merge_comparison(c, f, stored);
    f->runs += (uint64_t)runs;
    if (!f->known && json_is_true(json_object_get(stored, "rule_trial")))
        f->is_rule_trial = true;
    f->rules |= cause_record_parse_rules(shard_text_of(stored, "rules"));
    if (f->examples_max < (uint32_t)examples_max)
        f->examples_max = (uint32_t)examples_max;
    finding_note_modes(f, shard_text_of(stored, "modes"));
    if (!f->surprise.len)
        sim_text_put(&f->surprise, shard_text_of(stored, "shown_by"));
    merge_known_file(c, f, known, grade);
    for (size_t i = 0; i < json_array_size(examples); i++)
        if (!merge_example(f, json_array_get(examples, i), grade))
            return false;
    return f->examples_n > 0;
}

/* Merges the situations that the library declares itself; see pack_sometimes(). */
static bool merge_sometimes(campaign *c, json_t *all)
{
    for (void *at = json_object_iter(all); at; at = json_object_iter_next(all, at)) {
        const char *name = json_object_iter_key(at);
        uint32_t i = 0;
        while (i < c->sometimes_n && strcmp(c->sometimes[i], name) != 0)
            i++;
        if (i == SIM_SOMETIMES_MAX || !sim_library_name_is_valid(name))
            return false;
        if (i == c->sometimes_n)
            snprintf(c->sometimes[c->sometimes_n++], sizeof *c->sometimes, "%s", name);
        c->totals.library_reached |= (uint64_t)json_is_true(json_object_iter_value(at)) << i;
    }
    return true;
}

/* Only the record of a comparison has this part. */
static bool merge_against(campaign *c, json_t *stored)
{
    const char *subject;
    json_int_t failed_alike, not_compared;
    if (!stored)
        return true;
    if (json_unpack(stored, AGAINST, "subject", &subject, "failed_alike", &failed_alike,
                    "not_compared", &not_compared) != 0)
        return false;
    if (!c->old_subject.len)
        sim_text_put(&c->old_subject, subject);
    return true;
}

/* Up to release 0.5.0, a record does not tell a run that passed from an unsupported one. */
static tally read_older_ends(const json_t *record)
{
    const json_t *against = json_object_get(record, "against");
    const json_t *findings = json_object_get(record, "findings");
    tally ends = {.of = {[TALLY_CUT_SHORT] = count_of(record, "cut_short"),
                         [TALLY_EXCUSED] = count_of(record, "excused"),
                         [TALLY_DOCUMENTED] = count_of(record, "documented"),
                         [TALLY_FAILED_ALIKE] = count_of(against, "failed_alike"),
                         [TALLY_NOT_COMPARED] = count_of(against, "not_compared")}};
    const uint64_t runs = count_of(record, "runs");
    const uint64_t left = runs > tally_runs(&ends) ? runs - tally_runs(&ends) : 0;
    uint64_t failed = 0; /* it can include those of an earlier attempt */
    for (size_t i = 0; i < json_array_size(findings); i++)
        failed += count_of(json_array_get(findings, i), "runs");
    ends.of[TALLY_FAILED] = failed < left ? failed : left;
    ends.of[TALLY_UNRECORDED] = left - ends.of[TALLY_FAILED];
    return ends;
}

/* False: the counts do not add up. */
static bool merge_totals(campaign *c, const json_t *record)
{
    json_t *outcomes = json_object_get(record, "outcomes");
    const json_t *unsupported = json_object_get(record, "first_unsupported");
    const char *seed = shard_text_of(unsupported, "seed");
    campaign_totals part = {
        .runs = count_of(record, "runs"),
        .commands = count_of(record, "commands"),
        .events = count_of(record, "events"),
        .ends = outcomes ? tally_from_json(outcomes) : read_older_ends(record),
        .reviewed = count_of(record, "reviewed_runs"),
        .unexamined = count_of(record, "unexamined_runs"),
        .reached = (uint32_t)count_of(record, "reached"),
        .recognition_events = count_of(record, "recognition_events"),
    };
    if (sim_parse_u64(seed, strlen(seed), &part.unsupported_seed))
        search_append_line(part.unsupported, shard_text_of(unsupported, "why"));
    campaign_add_totals(&c->totals, &part);
    remarks_merge(&c->remarks, json_object_get(record, "broken_rules"));
    return !outcomes || tally_runs(&part.ends) == part.runs;
}

static int damaged(const char *path)
{
    return cmd_mistake("run that shard again", "fuzz: %s is not a valid shard record", path);
}

typedef struct merge_state {
    sim_text search;  /* as the first record describes it */
    bool *is_counted; /* for each shard, from 0: one of its attempts is */
} merge_state;

/* The records of earlier releases have none. */
static void take_settings(campaign *c, const json_t *settings)
{
    if (!json_is_object(settings))
        return;
    sim_text_set(&c->engine_names[BUILD_NEW], shard_text_of(settings, "engine"));
    if (*shard_text_of(settings, "old_engine"))
        sim_text_set(&c->engine_names[BUILD_OLD], shard_text_of(settings, "old_engine"));
    const json_t *bugs = json_object_get(settings, "bugs");
    files_list_free(&c->bug_names);
    for (size_t i = 0; i < json_array_size(bugs); i++)
        if (json_is_string(json_array_get(bugs, i)))
            files_list_add(&c->bug_names, json_string_value(json_array_get(bugs, i)));
}

static int merge_record(campaign *c, const char *path, json_t *record, merge_state *state)
{
    sim_text *first = &state->search;
    const char *search, *subject;
    json_int_t runs, commands, events, cut_short, elapsed;
    int shard, shards, complete, situations, reached;
    json_t *findings;
    if (json_unpack(record, RECORD, "search", &search, "subject", &subject, "shard", &shard,
                    "shards", &shards, "complete", &complete, "runs", &runs, "commands",
                    &commands, "events", &events, "cut_short", &cut_short, "microseconds",
                    &elapsed, "situations", &situations, "reached", &reached, "findings",
                    &findings) != 0 ||
        shard < 1 || shard > shards || shards > CAMPAIGN_SHARDS_MAX)
        return damaged(path);
    const not_judged_set not_judged =
        not_judged_from_json(json_object_get(record, "not_judged"));
    const bool is_mixed = json_is_array(json_object_get(record, "unshared"));
    const bool is_first = !first->at;
    if (is_first && c->subject.len && is_mixed != c->findings.is_mixed)
        return cmd_mistake(
            is_mixed ? "give the merge --engine, --against and --mixed, or none of them"
                     : "leave out --mixed and --rollback",
            "fuzz: %s is %sfrom a mixed search", path, is_mixed ? "" : "not ");
    if (is_first) {
        sim_text_put(first, search);
        take_settings(c, json_object_get(record, "settings"));
        if (!c->subject.len)
            sim_text_put(&c->subject, subject);
        c->shards = (uint64_t)shards;
        c->situations = (uint32_t)situations;
        c->not_judged = not_judged;
        c->until_success = 0; /* the records include it */
        c->knows_not_judged = json_is_array(json_object_get(record, "not_judged"));
        c->merged = sim_alloc((size_t)shards * sizeof *c->merged);
        state->is_counted = sim_alloc((size_t)shards * sizeof *state->is_counted);
    }
    if (strcmp(first->at, search) != 0 || c->shards != (uint64_t)shards)
        return cmd_mistake("merge the shards of one search at a time",
                           "fuzz: %s is from another search (%s) than the others (%s)", path,
                           search, first->at);
    if (state->is_counted[shard - 1]) { /* see merge_other_attempts() */
        json_array_extend(c->uncounted_findings, findings);
        return CMD_OK;
    }
    state->is_counted[shard - 1] = true;
    c->merged[shard - 1] = complete;
    if (!complete)
        cmd_message("fuzz: the shard of %s did not finish; it recorded %zu finding%s", path,
                    json_array_size(findings), sim_plural(json_array_size(findings)));
    c->not_judged &= not_judged; /* one shard may have judged what another has not */
    c->elapsed += (sim_us)elapsed;
    c->lacks_stopping_points |= json_is_true(json_object_get(record, "no_stopping_points"));
    c->has_same_builds |= json_is_true(json_object_get(record, "same_builds"));
    c->findings.is_mixed = is_mixed;
    merge_list(&c->unshared, json_object_get(record, "unshared"));
    merge_list(&c->lost, json_object_get(record, "lost_capabilities"));
    if (!merge_totals(c, record) || !merge_sometimes(c, json_object_get(record, "sometimes")) ||
        !merge_against(c, json_object_get(record, "against")))
        return damaged(path);
    for (size_t i = 0; i < json_array_size(findings); i++)
        if (!shard_merge_finding(c, json_array_get(findings, i)))
            return damaged(path);
    return CMD_OK;
}

typedef struct record_file {
    const char *path;
    size_t position; /* among the files */
    json_t *record;  /* NULL: it is no JSON */
} record_file;

typedef struct record_files {
    record_file *at;
    size_t n, capacity;
} record_files;

static int read_record(const char *path, record_files *out)
{
    const char *name = sim_file_name(path);
    if (!sim_starts_with(name, "shard-") || !strstr(name, "-of-"))
        return CMD_OK;
    sim_text bytes = {0};
    files_error error;
    const bool is_read = files_read(path, RECORD_BYTES_MAX, &bytes, &error);
    if (is_read) {
        const record_file file = {path, out->n, json_loadb(bytes.at, bytes.len, 0, NULL)};
        SIM_LIST_ADD(out, file);
    }
    sim_text_free(&bytes);
    return is_read ? CMD_OK : cmd_system_failed(error.text);
}

static uint64_t progress_of(const json_t *record)
{
    return json_is_true(json_object_get(record, "complete")) ? UINT64_MAX
                                                             : count_of(record, "runs");
}

/* The attempt that has come furthest is the first of its shard, and so the one that counts. */
static int by_progress(const void *one, const void *other)
{
    const record_file *a = one, *b = other;
    if (progress_of(a->record) != progress_of(b->record))
        return SIM_COMPARE(progress_of(b->record), progress_of(a->record));
    return SIM_COMPARE(a->position, b->position);
}

static int merge_files(campaign *c, const files_list *files, merge_state *state)
{
    record_files all = {0};
    int code = CMD_OK;
    for (size_t i = 0; i < files->n && code == CMD_OK; i++)
        code = read_record(files->at[i], &all);
    SIM_SORT(all.at, all.n, by_progress);
    for (size_t i = 0; i < all.n; i++) {
        if (code == CMD_OK)
            code = merge_record(c, all.at[i].path, all.at[i].record, state);
        json_decref(all.at[i].record);
    }
    free(all.at);
    return code;
}

/* Of two attempts at one shard, only one counts.  But the other may have seen a failure that
 * is in no counted record, because it does not repeat, or because that attempt had more time.
 */
static void merge_other_attempts(campaign *c)
{
    for (size_t i = 0; i < json_array_size(c->uncounted_findings); i++) {
        json_t *stored = json_array_get(c->uncounted_findings, i);
        if (!*shard_text_of(stored, "known") && !shard_has_finding(c, stored) &&
            json_array_size(json_object_get(stored, "examples")))
            (void)shard_merge_finding(c, stored);
    }
}

static bool has_all_shards(const campaign *c)
{
    if (!c->merged)
        return false;
    for (uint64_t i = 0; i < c->shards; i++)
        if (!c->merged[i])
            return false;
    return true;
}

int campaign_merge(campaign *c, char **folders, int n)
{
    files_list files = {0};
    files_error error;
    merge_state state = {0};
    int code = CMD_OK;
    for (int i = 0; i < n && code == CMD_OK; i++) {
        if (!files_exists(folders[i])) /* its task may never have started */
            cmd_message("fuzz: there is no folder %s", folders[i]);
        else if (!files_walk(folders[i], ".json", &files, &error))
            code = cmd_system_failed(error.text);
    }
    c->uncounted_findings = json_array();
    if (code == CMD_OK)
        code = merge_files(c, &files, &state);
    if (code == CMD_OK)
        merge_other_attempts(c);
    if (code == CMD_OK && c->totals.runs && c->space.waived & ~c->totals.ends.waived)
        code = cmd_mistake("give --waive to the shards; a merge only reports their waivers",
                           "fuzz: --merge: the shards have not waived that rule (%s)",
                           state.search.at);
    if (code == CMD_OK && !c->merged)
        code = cmd_mistake("name the --found folders of 'wavetank fuzz --shard I/N'",
                           "fuzz: --merge found no shard-I-of-N.json");
    cmd_worsen(&code, campaign_add_surprises(c));
    c->complete = code == CMD_OK && has_all_shards(c);
    sim_text_free(&state.search);
    free(state.is_counted);
    files_list_free(&files);
    return code;
}
