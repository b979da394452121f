/* shard_record.c - writes the result of one shard of a search as JSON, for shard_merge.c.
 *
 * The record has the totals, and each finding with its examples.  It is written again and again
 * while the shard runs.  A shard that was killed and is started again is a new attempt, which
 * keeps the findings of the earlier one in its record until it is complete itself.  Those that
 * are not repeatable stay even then. */
#include "tools/wavetank/fuzz/shard_record.h"
#include "sim/base/hash.h"
#include "tools/wavetank/fuzz/cause_class.h"
#include "tools/wavetank/fuzz/search_worker.h"
#include "tools/wavetank/io/files.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* All that the shards of one search must have in common. */
static void describe_search(const campaign *c, sim_text *out)
{
    const sim_engine *engine = sim_engine_used();
    sim_text_format(out, "seeds %" PRIu64 "..%" PRIu64 " in %" PRIu64 " shard%s, engine %s %s",
                    c->first_seed, c->last_seed, c->shards, sim_plural(c->shards), engine->name,
                    engine->version ? engine->version : TRACE_PROGRAM_VERSION);
    if (engine->version) /* another version makes other runs from the same seeds */
        sim_text_put(out, ", wavetank " TRACE_PROGRAM_VERSION);
    for (const char *const *bug = c->bugs; *bug; bug++)
        sim_text_format(out, ", bug %s", *bug);
    if (builds_are_compared())
        sim_text_format(out, ", against %s %s", builds_engine(BUILD_OLD)->name,
                        trace_or_empty(builds_engine(BUILD_OLD)->version));
    if (c->space.mixing)
        sim_text_put(out, c->space.mixing == MIXING_ROLLBACKS ? ", with rollbacks" : ", mixed");
    sim_text_put(out, c->space.waived ? ", waived " : "");
    check_waivers_put(c->space.waived, " ", out);
    uint64_t hash = 0;
    for (uint32_t i = 0; i < c->space.starts_n; i++)
        hash = sim_hash_bytes(hash, c->space.starts[i].text.at, c->space.starts[i].text.len);
    if (hash)
        sim_text_format(out, ", starting scenarios %016" PRIx64, hash);
}

static json_t *pack_step(const shown_step *step)
{
    return json_pack(STEP, "new", (json_int_t)step->begins[BUILD_NEW], step->events[BUILD_NEW],
                     "old", (json_int_t)step->begins[BUILD_OLD], step->events[BUILD_OLD],
                     "values", step->values);
}

/* The class is the shard's own.  A merge does not read it. */
static json_t *pack_comparison(const campaign *c, const finding *f)
{
    return json_pack("{s:s, s:s, s:I, s:I, s:{s:o, s:o}}", "class",
                     cause_class_key(cause_class_of(&c->findings, f)), "build",
                     build_names[f->side], "lone_runs", (json_int_t)f->lone_runs,
                     "showing_runs", (json_int_t)f->showing_runs, "shows", "new",
                     campaign_list_as_json(&f->shows[BUILD_NEW]), "old",
                     campaign_list_as_json(&f->shows[BUILD_OLD]));
}

static json_t *pack_check(const finding_example *e)
{
    return json_pack(CHECK, "result", shard_cross_results[e->check.result], "runs",
                     (json_int_t)e->check.runs, "cause", e->check.cause, "original",
                     e->original.at, "original_message", e->original_message.at);
}

json_t *campaign_mixed_check_as_json(const mixed_check *check)
{
    return json_pack(MIXED, "builds", check->nodes, "alone", "new",
                     mixed_alone_keys[check->on[SIM_BUILD_NEW]], "old",
                     mixed_alone_keys[check->on[SIM_BUILD_OLD]], "needs_rollback",
                     check->needs_rollback);
}

static json_t *pack_known_files(const finding *f)
{
    json_t *files = json_array();
    for (size_t kind = 0; kind < MIXED_KINDS; kind++)
        json_array_append_new(files, json_string(trace_or_empty(f->known_as[kind].at)));
    return files;
}

static json_t *pack_finding(const campaign *c, const finding *f)
{
    json_t *examples = json_array();
    for (const finding_example *e = f->examples; e < f->examples + f->examples_n; e++) {
        char seed[24];
        snprintf(seed, sizeof seed, "%" PRIu64, e->rank);
        json_t *example =
            json_pack(EXAMPLE, "seed", seed, "cost", (json_int_t)e->cost, "shrunk", e->shrunk,
                      "message", e->message.at, "text", e->text.at);
        if (e->at_limit)
            json_object_set_new(example, "at_limit", json_true());
        if (e->out_of_time)
            json_object_set_new(example, "out_of_time", json_true());
        if (e->story.len)
            json_object_set_new(example, "story", json_string(e->story.at));
        if (e->library.len)
            json_object_set_new(example, "library", json_string(e->library.at));
        if (*e->modes)
            json_object_set_new(example, "modes", json_string(e->modes));
        if (e->site.has_place)
            json_object_set_new(example, "site",
                                json_pack(SITE, "function", e->site.function, "inputs",
                                          (json_int_t)e->site.inputs));
        if (*e->guilty.rule)
            json_object_set_new(example, "guilty_step", finding_guilty_step_as_json(e));
        if (*e->step.events[BUILD_NEW])
            json_object_set_new(example, "step", pack_step(&e->step));
        if (e->seeds.n)
            json_object_set_new(example, "seeds", finding_seeds_as_json(e));
        if (e->is_from_file)
            json_object_set_new(example, "from_file", json_true());
        if (campaign_is_compared_failure(c, f))
            json_object_set_new(example, "cross_check", pack_check(e));
        if (campaign_mixes(c))
            json_object_set_new(example, "mixed",
                                campaign_mixed_check_as_json(&e->check.mixed));
        if (e->is_shared)
            json_object_set_new(example, "shared", json_true());
        json_array_append_new(examples, example);
    }
    json_t *stored = json_pack(FINDING, "cause", f->cause.at, "title", f->title.at, "known",
                               f->known ? f->path.at : "", "runs", (json_int_t)f->runs,
                               "examples_max", (int)f->examples_max, "examples", examples);
    if (f->modes.len)
        json_object_set_new(stored, "modes", json_string(f->modes.at));
    if (f->surprise.len)
        json_object_set_new(stored, "shown_by", json_string(f->surprise.at));
    if (f->is_rule_trial)
        json_object_set_new(stored, "rule_trial", json_true());
    finding_add_gravity_to_json(f, stored);
    sim_text rules = {0};
    cause_record_put_rules(f->rules, &rules);
    if (rules.len)
        json_object_set_new(stored, "rules", json_string(rules.at));
    sim_text_free(&rules);
    if (f->first_rank < f->examples->rank)
        json_object_set_new(stored, "first_seed", json_sprintf("%" PRIu64, f->first_rank));
    if (campaign_mixes(c))
        json_object_set_new(stored, "known_as", pack_known_files(f));
    if (campaign_compares(c))
        json_object_update_new(stored, pack_comparison(c, f));
    if (campaign_is_compared_failure(c, f) && f->side == BUILD_NEW) {
        json_object_set_new(stored, "shared_runs", json_integer((json_int_t)f->shared_runs));
        if (f->outlived_runs)
            json_object_set_new(stored, "outlived_runs",
                                json_integer((json_int_t)f->outlived_runs));
        json_object_set_new(stored, "own_seed", json_sprintf("%" PRIu64, f->own_seed));
    }
    return stored;
}

/* Whether each of the library's situations was reached, by name. */
static json_t *pack_sometimes(const campaign *c)
{
    json_t *all = json_object();
    for (uint32_t i = 0; i < c->sometimes_n; i++)
        json_object_set_new(all, c->sometimes[i],
                            json_boolean(c->totals.library_reached >> i & 1));
    return all;
}

json_t *campaign_unsupported_as_json(const campaign *c)
{
    return json_pack("{s:o, s:o*}", "seed",
                     json_sprintf("%" PRIu64, c->totals.unsupported_seed), "why",
                     json_string(c->totals.unsupported));
}

json_t *campaign_list_as_json(const files_list *list)
{
    json_t *array = json_array();
    for (size_t i = 0; i < list->n; i++)
        json_array_append_new(array, json_string(list->at[i]));
    return array;
}

static void record_path(const campaign *c, sim_text *out)
{
    sim_text_format(out, "%s/shard-%" PRIu64 "-of-%" PRIu64 ".json", c->folder, c->shard,
                    c->shards);
}

/* Adds the findings of earlier attempts that this one has not found again yet. */
static void add_earlier_attempts(const campaign *c, json_t *findings)
{
    for (size_t i = 0; i < json_array_size(c->uncounted_findings); i++) {
        json_t *stored = json_array_get(c->uncounted_findings, i);
        if (*shard_text_of(stored, "cause") && !shard_has_finding(c, stored))
            json_array_append(findings, stored);
    }
}

int campaign_write_record(const campaign *c)
{
    if (!c->sharded)
        return CMD_OK;
    json_t *findings = json_array();
    for (size_t i = 0; i < c->findings.n; i++)
        if (!c->findings.at[i].known)
            json_array_append_new(findings, pack_finding(c, &c->findings.at[i]));
    if (!c->complete)
        add_earlier_attempts(c, findings);
    for (size_t i = 0; i < c->findings.n; i++)
        if (c->findings.at[i].known)
            json_array_append_new(findings, pack_finding(c, &c->findings.at[i]));
    sim_text search = {0}, path = {0};
    describe_search(c, &search);
    const campaign_totals *t = &c->totals;
    const uint64_t *ends = t->ends.of;
    json_t *record = json_pack(
        RECORD, "search", search.at, "subject", c->subject.at, "shard", (int)c->shard, "shards",
        (int)c->shards, "complete", c->complete, "runs", (json_int_t)t->runs, "commands",
        (json_int_t)t->commands, "events", (json_int_t)t->events, "cut_short",
        (json_int_t)ends[TALLY_CUT_SHORT], "microseconds", (json_int_t)c->elapsed, "situations",
        (int)c->situations, "reached", (int)t->reached, "findings", findings);
    json_object_set_new(record, "settings",
                        json_pack("{s:s, s:s*, s:o}", "engine", c->engine_names[BUILD_NEW].at,
                                  "old_engine", c->engine_names[BUILD_OLD].at, "bugs",
                                  campaign_list_as_json(&c->bug_names)));
    json_object_set_new(record, "outcomes", tally_as_json(&t->ends));
    json_object_set_new(record, "reviewed_runs", json_integer((json_int_t)t->reviewed));
    if (t->unexamined)
        json_object_set_new(record, "unexamined_runs", json_integer((json_int_t)t->unexamined));
    json_object_set_new(record, "broken_rules",
                        remarks_as_json(&c->remarks, /*subject=*/NULL, /*can_debug=*/false));
    if (*t->unsupported)
        json_object_set_new(record, "first_unsupported", campaign_unsupported_as_json(c));
    if (c->lost.n)
        json_object_set_new(record, "lost_capabilities", campaign_list_as_json(&c->lost));
    if (ends[TALLY_EXCUSED])
        json_object_set_new(record, "excused", json_integer((json_int_t)ends[TALLY_EXCUSED]));
    if (ends[TALLY_DOCUMENTED])
        json_object_set_new(record, "documented",
                            json_integer((json_int_t)ends[TALLY_DOCUMENTED]));
    if (t->recognition_events)
        json_object_set_new(record, "recognition_events",
                            json_integer((json_int_t)t->recognition_events));
    if (campaign_compares(c))
        json_object_set_new(record, "against",
                            json_pack(AGAINST, "subject", c->old_subject.at, "failed_alike",
                                      (json_int_t)ends[TALLY_FAILED_ALIKE], "not_compared",
                                      (json_int_t)ends[TALLY_NOT_COMPARED]));
    if (campaign_mixes(c))
        json_object_set_new(record, "unshared", campaign_list_as_json(&c->unshared));
    if (c->has_same_builds)
        json_object_set_new(record, "same_builds", json_true());
    if (c->lacks_stopping_points)
        json_object_set_new(record, "no_stopping_points", json_true());
    json_object_set_new(record, "not_judged", not_judged_as_json(campaign_not_judged(c)));
    if (c->sometimes_n)
        json_object_set_new(record, "sometimes", pack_sometimes(c));
    char *text = json_dumps(record, JSON_INDENT(1));
    record_path(c, &path);
    files_error error = {.text = "cannot write the shard's record: --engine is not UTF-8"};
    const bool written =
        text && files_write(files_below(c->folder), path.at, text, strlen(text), &error);
    free(text);
    json_decref(record);
    sim_text_free(&search);
    sim_text_free(&path);
    return written ? CMD_OK : cmd_write_failed(&error);
}

/* A scheduler repeats a shard that was killed.  That attempt will find all other findings
 * again, but hardly one that is not repeatable. */
static void inherit_not_repeatable(campaign *c, json_t *findings)
{
    for (size_t i = 0; i < json_array_size(findings); i++)
        if (shard_is_not_repeatable(json_array_get(findings, i)))
            (void)shard_merge_finding(c, json_array_get(findings, i));
    for (size_t i = 0; i < c->findings.n; i++) {
        finding *f = &c->findings.at[i];
        if (!finding_is_not_repeatable(f))
            continue;
        f->runs = 0; /* they are not among the runs of this attempt */
        for (uint32_t k = 0; k < f->examples_n; k++)
            f->examples[k].taken = true; /* so no worker shrinks them */
    }
}

/* The older record is replaced at once, so that it cannot pass for this attempt's. */
int campaign_begin_record(campaign *c)
{
    sim_text search = {0}, path = {0}, bytes = {0};
    files_error unreadable;
    describe_search(c, &search);
    record_path(c, &path);
    json_t *record = files_read(path.at, RECORD_BYTES_MAX, &bytes, &unreadable)
                         ? json_loadb(bytes.at, bytes.len, 0, NULL)
                         : NULL;
    const char *described = json_string_value(json_object_get(record, "search"));
    json_t *findings = json_object_get(record, "findings");
    const size_t n = json_array_size(findings);
    if (described && strcmp(described, search.at) == 0)
        c->uncounted_findings = json_incref(findings);
    else if (described && n)
        cmd_message(
            "fuzz: replacing %s, the record of another search (%s); a merge will no longer "
            "have its %zu finding%s, but the scenario files stay",
            path.at, described, n, sim_plural(n));
    if (c->uncounted_findings && !json_is_true(json_object_get(record, "complete")))
        inherit_not_repeatable(c, findings);
    json_decref(record);
    sim_text_free(&search);
    sim_text_free(&path);
    sim_text_free(&bytes);
    return campaign_write_record(c);
}
