/* causes.c - counts an engine's runs, groups the failed ones by cause, and saves a scenario for
 * a cause.
 *
 * A cause's example is preferably a script: a text that was generated, such as a random run,
 * and that is usually shrunk before it is saved.  If a finding has no script, the example is a
 * copy of a given scenario, its `source`.  That is saved as it is, to serve as a file of
 * --known, and the report goes on naming the given scenario. */
#include "scenarios/search/flat_text.h"
#include "sim/base/compare.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "tools/wavetank/conformance/conformance.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* The remaining runs are given up at these counts. */
enum {
    HANGS_AHEAD_MAX = 3, /* more hangs than completed runs */
    HANGS_MAX = 20,
    STUCK_AHEAD_MAX = 10, /* more stuck runs than runs as expected; ends only random runs */
    SLOW_SEEDS_MAX = 100, /* that are stuck or crash: each needs a long wait or a new process */
};
enum { FOLDER_NAME_MAX = 40 };

void conformance_learn_known(const conformance *c, conformance_engine *e)
{
    for (size_t i = 0; i < c->known_files.n; i++) {
        const conformance_run *run = &e->known_runs[i];
        known_learn(&e->known, c->known_files.at[i], run->script.len ? run->script.at : "",
                    &run->result, e->name.at);
    }
}

/* Returns the file of --known that hides this result, or NULL. */
static const char *known_file_of(const conformance_engine *e, const search_verdict *result)
{
    const known_cause *known =
        search_is_finding(result->result) ? known_find(&e->known, result) : NULL;
    return known ? known->path.at : NULL;
}

/* A run is over budget if it has not ended in its time. */
static bool is_often_over_budget(const conformance_engine *e)
{
    return e->over_budget >= e->completed + HANGS_AHEAD_MAX;
}

/* Whether the remaining runs are not made, because too many have hung, were over budget or
 * stuck, or have crashed. */
static bool is_given_up(const conformance *c, const conformance_engine *e)
{
    const bool hangs_often =
        e->hangs >= HANGS_MAX || e->hangs >= e->completed + HANGS_AHEAD_MAX;
    const bool is_at_seeds = e->counted >= c->seeds_from;
    const bool is_mostly_stuck = e->stuck >= e->as_expected + STUCK_AHEAD_MAX;
    return hangs_often || is_often_over_budget(e) || e->slow_seeds >= SLOW_SEEDS_MAX ||
           (is_at_seeds && is_mostly_stuck);
}

/* Adds the result of run number e->counted to the counts of is_given_up(). */
static void count_result(const conformance *c, conformance_engine *e,
                         const search_verdict *result)
{
    /* A mere difference never ends the examination, which would then count as passed. */
    const bool has_reached_limit = conformance_is_slow(result);
    e->hangs += has_reached_limit && search_is_finding(result->result);
    e->completed += !has_reached_limit && result->result != VERDICT_NOT_APPLICABLE;
    e->as_expected += result->result == VERDICT_PASSED;
    /* Nor may a known cause end it.  Only hangs do, because each takes a whole timeout. */
    if (known_file_of(e, result))
        return;
    const bool is_stuck = result->result == VERDICT_STUCK;
    const bool is_seed = e->counted >= c->seeds_from;
    e->stuck += is_stuck;
    e->slow_seeds += is_seed && (is_stuck || result->result == VERDICT_CRASH);
}

bool conformance_count_and_wants_more(const conformance *c, conformance_engine *e)
{
    for (; e->counted < c->runs_n && !is_given_up(c, e); e->counted++) {
        const conformance_run *run = &e->runs[e->counted];
        if (run->is_over_budget)
            e->over_budget++;
        else if (run->result.result == VERDICT_INVALID)
            return true; /* it has not arrived yet */
        else
            count_result(c, e, &run->result);
    }
    return false;
}

void conformance_count_arrived(const conformance *c, conformance_engine *e)
{
    assert(e->runs);
    for (size_t i = e->counted; i < c->runs_n; i++) {
        e->over_budget += e->runs[i].is_over_budget;
        if (e->runs[i].result.result != VERDICT_INVALID || e->runs[i].is_over_budget)
            e->counted = i + 1;
    }
}

conformance_cause *conformance_cause_of(conformance_engine *e, const search_verdict *result,
                                        size_t run)
{
    const bool is_finding = search_is_finding(result->result);
    sim_text cause = {0};
    known_put_cause(is_finding ? known_find(&e->known, result) : NULL, result, &cause);
    /* Without a comparison, the engine under test counts as BUILD_NEW. */
    finding *f =
        findings_add_on(&e->findings, cause.at, result->title, BUILD_NEW,
                        is_finding ? known_excess_of(&e->known, result) : (known_excess){0});
    sim_text_free(&cause);
    const size_t i = (size_t)(f - e->findings.at);
    if (i == e->causes_n) { /* the finding has just been added */
        e->causes = sim_grow(e->causes, &e->causes_capacity, ++e->causes_n, sizeof *e->causes);
        e->causes[i] = (conformance_cause){.result = *result, .finding = i, .first = run};
        e->causes[i].known = known_file_of(e, result);
        f->known = e->causes[i].known != NULL;
        /* A known finding has the grade of its file.  A new one gets that of its runs, below.
         */
        f->grade = f->known ? known_find(&e->known, result)->grade : GRADE_NONE;
    }
    /* A new finding's scenario must show its gravest grade, so the milder ones are dropped. */
    if (!f->known && result->grade > f->grade) {
        f->grade = result->grade;
        finding_keep_examples(f, 0);
        e->causes[i].result = *result;
        e->causes[i].shortest = e->causes[i].path = NULL;
    }
    finding_note_modes(f, result->modes);
    assert(e->causes[i].finding == i); /* they are not sorted yet */
    return &e->causes[i];
}

finding_example *conformance_script(const conformance_engine *e, const conformance_cause *cause)
{
    finding *f = &e->findings.at[cause->finding];
    return f->examples_n ? f->examples : NULL;
}

/* Makes this the scenario that the report names for the cause, if it is the shortest so far.
 * Unless the cause is known, a scenario with a milder grade is refused.  For a lab engine, one
 * that needs an earlier part of the lab is better than a shorter one. */
static void offer_scenario(const conformance_engine *e, conformance_cause *cause,
                           const conformance_scenario *s, const search_verdict *result)
{
    const unsigned started = lab_started_parts(e->version.at);
    const lab_part offered = lab_part_needed(started, result);
    const lab_part kept = lab_part_needed(started, &cause->result);
    if (!cause->known && result->grade < cause->result.grade)
        return;
    const bool is_better = offered == kept ? s->commands < cause->commands : offered < kept;
    if (!cause->shortest || is_better) {
        cause->shortest = s->name.at;
        cause->path = s->path.at;
        cause->commands = s->commands;
        cause->result = *result;
    }
}

typedef enum report_section { NEW_FINDINGS, KNOWN_FINDINGS, DIFFERENCES } report_section;

static report_section section_of(const conformance_cause *cause)
{
    if (!search_is_finding(cause->result.result))
        return DIFFERENCES;
    return cause->known ? KNOWN_FINDINGS : NEW_FINDINGS;
}

/* Messages that circle have no grade, and are no less grave than a cluster that is stuck. */
static search_grade gravity_of(const conformance_cause *cause)
{
    return cause->result.grade ? cause->result.grade : GRADE_STUCK;
}

static int compare_urgency(const void *one, const void *other)
{
    const conformance_cause *a = one, *b = other;
    const size_t a_runs = a->scenarios_n + a->seeds_n + a->traps_n;
    const size_t b_runs = b->scenarios_n + b->seeds_n + b->traps_n;
    if (section_of(a) != section_of(b))
        return SIM_COMPARE(section_of(a), section_of(b));
    if (a->result.result != b->result.result)
        return a->result.result > b->result.result ? -1 : 1;
    const bool a_is_excused = a->result.excuse != EXCUSE_NONE;
    const bool b_is_excused = b->result.excuse != EXCUSE_NONE;
    /* Only a crash or a violation keeps an excuse, so such a difference is the graver one. */
    if (a_is_excused != b_is_excused)
        return a_is_excused ? -1 : 1;
    if (!a->known && gravity_of(a) != gravity_of(b))
        return gravity_of(a) > gravity_of(b) ? -1 : 1;
    if (a_runs != b_runs)
        return a_runs > b_runs ? -1 : 1;
    return SIM_COMPARE(a->first, b->first);
}

/* A file of --known that fails with another cause than it records counts as a scenario. */
static void add_surprises(const conformance *c, conformance_engine *e)
{
    for (size_t i = 0; i < e->known.surprises_n; i++) {
        const known_surprise *s = &e->known.surprises[i];
        if (known_file_of(e, &s->verdict))
            continue;
        conformance_cause *cause = conformance_cause_of(e, &s->verdict, c->runs_n + i);
        finding *f = &e->findings.at[cause->finding];
        if (!f->surprise.len)
            sim_text_put(&f->surprise, s->path.at);
        if (s->text.len) /* not if it has killed its worker */
            finding_add_example(f, s->text.len, s->text.at, &s->verdict);
        if (!cause->shortest) {
            cause->shortest = cause->path = s->path.at;
            cause->commands = UINT32_MAX; /* the saved file is better, since it has a record */
        }
    }
}

/* Every new finding gets a file with the record of its cause, so that it can become known. */
static void copy_scenarios(conformance_engine *e)
{
    for (size_t i = 0; i < e->counted; i++) {
        const conformance_run *run = &e->runs[i];
        if (!run->source.len)
            continue;
        conformance_cause *cause = conformance_cause_of(e, &run->result, i);
        const bool has_generated_script = conformance_script(e, cause) && !cause->is_copied;
        if (has_generated_script)
            continue;
        cause->is_copied = true;
        finding_add_example(&e->findings.at[cause->finding], run->source.len, run->source.at,
                            &run->result);
    }
}

/* An examination that was given up, or that has judged nothing, must not count as passed. */
static void add_slowness(conformance_engine *e)
{
    if (!e->over_budget || e->is_interrupted || (e->completed && !is_often_over_budget(e)))
        return;
    size_t first = 0;
    while (!e->runs[first].is_over_budget)
        first++;
    const search_verdict result = conformance_result_of(
        VERDICT_STUCK, "the engine is too slow",
        "most of its runs did not end in their time; a higher --engine-timeout allows more");
    conformance_cause_of(e, &result, first)->is_slowness = true;
}

void conformance_group(const conformance *c, conformance_engine *e)
{
    for (size_t i = 0; i < e->counted; i++) {
        conformance_run *run = &e->runs[i];
        if (run->result.result != VERDICT_UNMET && !search_is_finding(run->result.result))
            continue;
        const bool is_trap = i >= c->scenarios_n && i < c->seeds_from;
        if (is_trap && !run->script.len) /* as when its worker was killed */
            sim_text_put(&run->script, c->traps.at[i - c->scenarios_n]);
        conformance_cause *cause = conformance_cause_of(e, &run->result, i);
        run->has_cause = true;
        run->finding = cause->finding;
        if (i < c->scenarios_n)
            cause->scenarios_n++;
        else if (i >= c->seeds_from)
            cause->seeds_n++;
        else
            cause->traps_n++;
        if (!run->script.len && i < c->scenarios_n)
            offer_scenario(e, cause, &c->scenarios[i], &run->result);
        if (run->script.len)
            finding_add_example(&e->findings.at[cause->finding], run->script.len,
                                run->script.at, &run->result);
    }
    add_slowness(e);
    add_surprises(c, e);
    copy_scenarios(e);
    for (size_t i = 0; i < e->causes_n; i++)
        if (e->causes[i].known && !e->causes[i].shortest)
            e->causes[i].shortest = e->causes[i].path = e->causes[i].known;
    SIM_SORT(e->causes, e->causes_n, compare_urgency);
}

bool conformance_run_has(const conformance_run *run, const conformance_cause *cause)
{
    return run->has_cause && run->finding == cause->finding;
}

/* "OUT/conformance/etcd-1a2b3c".  The hash separates engines of the same name. */
static void put_folder(const conformance *c, const conformance_engine *e, sim_text *out)
{
    files_join(out, c->out, "conformance/");
    for (size_t i = 0; i < e->name.len && i < FOLDER_NAME_MAX; i++)
        sim_text_add(out, isalnum((unsigned char)e->name.at[i]) ? &e->name.at[i] : "_", 1);
    uint64_t hash = sim_hash_bytes(0, e->command, strlen(e->command));
    for (const char *const *bug = c->bugs; *bug; bug++)
        hash = sim_hash_bytes(hash, *bug, strlen(*bug));
    sim_text_format(out, "-%06" PRIx64, hash >> 40);
}

int conformance_save(const conformance *c, conformance_engine *e, conformance_cause *cause,
                     const search_verdict *result)
{
    finding *f = &e->findings.at[cause->finding];
    sim_text folder = {0};
    put_folder(c, e, &folder);
    scenario_settings settings = {.engine = e->runs ? e->name.at : NULL};
    if (conformance_is_native(e))
        settings.over = search_planting(c->bugs);
    const int code = finding_write(f, folder.at, "", &settings, &c->known_files);
    sim_text_free(&folder);
    if (code != CMD_OK)
        return code;
    finding_explain_path(f, &c->known_files);
    if (cause->is_copied)
        return CMD_OK; /* the report names the original */
    cause->saved = f->path.at;
    const conformance_scenario saved = {.path = f->path,
                                        .name = f->path,
                                        .commands =
                                            search_count_commands(f->examples->text.at)};
    search_verdict of_file = *result; /* the example's message has no event numbers */
    of_file.message[0] = '\0';
    search_append_line(of_file.message, finding_best_example(f)->message.at);
    offer_scenario(e, cause, &saved, &of_file);
    return CMD_OK;
}
conformance_counts conformance_count(const conformance *c, const conformance_engine *e,
                                     const char *feature)
{
    conformance_counts n = {0};
    for (size_t i = 0; i < c->scenarios_n; i++) {
        if (feature && !files_list_has(&c->scenarios[i].features, feature))
            continue;
        const search_result class = i < e->counted ? e->runs[i].result.result : VERDICT_INVALID;
        n.of[class]++;
        if (class > n.worst)
            n.worst = class;
        if (class == VERDICT_INVALID || class == VERDICT_NOT_APPLICABLE)
            continue;
        const search_verdict *v = &e->runs[i].result;
        const bool is_harm = class == VERDICT_CRASH || class == VERDICT_VIOLATION;
        const bool has_own_harm = is_harm && !e->runs[i].is_extra;
        /* conformance_classify() has turned an excused crash or violation into a difference. */
        const bool has_excused_harm = class == VERDICT_UNMET && v->excuse;
        n.ran++;
        n.safe += !has_own_harm && !has_excused_harm && !v->has_expected_violation;
        n.intended += v->has_expected_violation;
        n.excused += has_excused_harm && v->excuse != EXCUSE_DOCUMENTED;
        n.documented += has_excused_harm && v->excuse == EXCUSE_DOCUMENTED;
    }
    return n;
}

static tally_end end_of(const conformance_run *run)
{
    const search_verdict *v = &run->result;
    if (run->is_over_budget)
        return TALLY_OVER_BUDGET;
    if (v->result == VERDICT_INVALID)
        return TALLY_UNFINISHED;
    if (v->result == VERDICT_NOT_APPLICABLE)
        return TALLY_UNSUPPORTED;
    if (search_is_finding(v->result))
        return TALLY_FAILED;
    if (v->excuse == EXCUSE_WAIVER)
        return TALLY_AFTER_WAIVER;
    if (v->excuse)
        return v->excuse == EXCUSE_DOCUMENTED ? TALLY_DOCUMENTED : TALLY_OUTSIDE_MODEL;
    if (v->has_skipped)
        return TALLY_SKIPPED_LINES;
    if (v->endless)
        return TALLY_CUT_SHORT;
    return v->is_cut ? TALLY_DIVERGED : TALLY_JUDGED;
}

tally conformance_tally(const conformance *c, const conformance_engine *e)
{
    tally ends = {.waived = c->waived};
    for (size_t i = 0; i < e->counted; i++) {
        ends.of[end_of(&e->runs[i])]++;
        if (c->waived)
            tally_count_waivers(&ends, &e->runs[i].result.caveats);
    }
    if (e->runs)
        ends.of[e->is_interrupted ? TALLY_UNFINISHED : TALLY_GIVEN_UP] +=
            c->runs_n - e->counted;
    return ends;
}

/* A part in `until_success` counts as judged once a run has shown what it needs: a reported
 * success, or a sync of a directory. */
not_judged_set conformance_not_judged(const conformance_engine *e)
{
    not_judged_set left = e->until_success;
    for (size_t i = 0; i < e->counted; i++)
        left &= ~not_judged_shown_by(&e->runs[i].result.caveats);
    return e->not_judged | left;
}

bool conformance_judged_nothing(const conformance *c, const conformance_engine *e)
{
    const tally ends = conformance_tally(c, e);
    return tally_judged_none(&ends) && !ends.of[TALLY_SKIPPED_LINES] && !e->causes_n &&
           !e->is_interrupted;
}

size_t conformance_causes_in(const conformance_engine *e, search_result class)
{
    size_t n = 0;
    for (size_t i = 0; i < e->causes_n; i++)
        n += e->causes[i].result.result == class;
    return n;
}

bool conformance_fails(const conformance_engine *e)
{
    return e->causes_n && section_of(&e->causes[0]) == NEW_FINDINGS; /* they are sorted */
}

bool conformance_is_native(const conformance_engine *e)
{
    return strcmp(e->command, sim_engine_native.name) == 0;
}

void conformance_engine_free(const conformance *c, conformance_engine *e)
{
    for (size_t i = 0; e->runs && i < c->runs_n; i++) {
        sim_text_free(&e->runs[i].script);
        sim_text_free(&e->runs[i].source);
    }
    for (size_t i = 0; e->known_runs && i < c->known_files.n; i++)
        sim_text_free(&e->known_runs[i].script);
    known_free(&e->known);
    free(e->known_runs);
    for (size_t i = 0; i < e->causes_n; i++) {
        sim_text_free(&e->causes[i].report);
        sim_text_free(&e->causes[i].pictures);
        sim_text_free(&e->causes[i].race);
    }
    findings_free(&e->findings);
    sim_text_free(&e->contradiction);
    sim_text_free(&e->name);
    sim_text_free(&e->version);
    sim_text_free(&e->library);
    free(e->runs);
    free(e->causes);
}
