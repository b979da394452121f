/* report_data.c - writes the result of `wavetank conformance` for other programs: as JSON, and
 * as JUnit XML. */
#include "sim/base/memory.h"
#include "tools/wavetank/conformance/conformance.h"
#include "tools/wavetank/io/junit.h"
#include "traces/trace.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* ---- JSON -------------------------------------------------------------------------------- */

/* A path need not be UTF-8. */
static json_t *json_text(const char *text)
{
    sim_text clean = {0};
    cmd_clean(text, strlen(text), /*colour=*/false, &clean);
    json_t *value = json_string(clean.len ? clean.at : "");
    sim_text_free(&clean);
    return value;
}

static json_t *json_lines(const char *text)
{
    json_t *lines = json_array();
    for (size_t len; *text; text += len + (text[len] != '\0')) {
        sim_text line = {0};
        len = strcspn(text, "\n");
        sim_text_add(&line, text, len);
        json_array_append_new(lines, json_text(line.at));
        sim_text_free(&line);
    }
    return lines;
}

static json_t *json_cause(const conformance *c, const conformance_engine *e,
                          const conformance_cause *cause)
{
    json_t *scenarios = json_array();
    /* The shortest scenario comes first, and no scenario twice.  If `shortest` is one of the
     * other names, it is the same pointer. */
    if (cause->shortest)
        json_array_append_new(scenarios, json_text(cause->shortest));
    for (size_t i = 0; i < c->scenarios_n && i < e->counted; i++)
        if (conformance_run_has(&e->runs[i], cause) &&
            c->scenarios[i].name.at != cause->shortest)
            json_array_append_new(scenarios, json_text(c->scenarios[i].name.at));
    if (cause->saved && cause->saved != cause->shortest)
        json_array_append_new(scenarios, json_text(cause->saved));
    sim_text summary =
        sim_text_formatted("%s: %s%s", cause->result.title, cause->result.message,
                           cause->unconfirmed ? CONFORMANCE_UNCONFIRMED : "");
    json_t *object =
        json_pack("{s:s, s:o, s:o}", "class", conformance_class_names[cause->result.result],
                  "summary", json_text(summary.at), "scenarios", scenarios);
    if (conformance_part_of(e, cause))
        json_object_set_new(object, "part", json_string(conformance_part_of(e, cause)));
    if (*cause->result.library)
        json_object_set_new(object, "library", json_text(cause->result.library));
    if (cause->race.len)
        json_object_set_new(object, "race", json_lines(cause->race.at));
    const finding *f = &e->findings.at[cause->finding];
    json_t *modes = finding_modes_as_json(f);
    if (modes)
        json_object_set_new(object, "modes", modes);
    finding_add_gravity_to_json(f, object);
    const finding_example *script = conformance_script(e, cause);
    json_t *guilty = script ? finding_guilty_step_as_json(script) : NULL;
    if (guilty)
        json_object_set_new(object, "guilty_step", guilty);
    if (c->known_files.n)
        json_object_set_new(object, "known", json_boolean(cause->known));
    if (f->surprise.len)
        json_object_set_new(object, "shown_by", json_text(f->surprise.at));
    sim_text_free(&summary);
    return object;
}

static json_t *json_parts(const lab_result *lab)
{
    json_t *parts = json_array();
    for (lab_part part = 0; part < LAB_PARTS; part++)
        json_array_append_new(parts,
                              json_pack("{s:s, s:s, s:o}", "part", lab_part_names[part],
                                        "verdict", lab_verdict_names[lab->parts[part].verdict],
                                        "reason", json_text(lab->parts[part].reason)));
    return parts;
}

/* The caveats of the scenarios that have passed.  `only_lines`: of those that skipped lines. */
static json_t *json_omissions(const conformance *c, const conformance_engine *e,
                              bool only_lines)
{
    json_t *all = json_array();
    for (size_t i = 0; i < c->scenarios_n && i < e->counted; i++) {
        const char *words = conformance_omissions(&e->runs[i].result);
        if (words && (!only_lines || e->runs[i].result.has_skipped))
            json_array_append_new(all, json_pack("{s:o, s:s}", "scenario",
                                                 json_text(c->scenarios[i].name.at), "summary",
                                                 words));
    }
    return all;
}

static json_t *json_engine(const conformance *c, const conformance_engine *e)
{
    const conformance_counts n = conformance_count(c, e, NULL);
    json_t *causes = json_array();
    for (size_t i = 0; i < e->causes_n; i++)
        json_array_append_new(causes, json_cause(c, e, &e->causes[i]));
    json_t *object = json_pack("{s:o, s:o, s:i, s:i, s:i, s:o}", "name", json_text(e->name.at),
                               "version", json_text(e->version.at), "safe", (int)n.safe,
                               "as_expected", (int)n.of[VERDICT_PASSED], "not_applicable",
                               (int)n.of[VERDICT_NOT_APPLICABLE], "causes", causes);
    json_object_set_new(object, "apply_path_judged",
                        json_boolean(e->runs && !not_judged_has_apply_path(e->not_judged)));
    if (e->runs)
        json_object_set_new(object, "not_judged",
                            not_judged_as_json(conformance_not_judged(e)));
    const tally ends = conformance_tally(c, e);
    json_object_set_new(object, "runs", json_integer((json_int_t)tally_runs(&ends)));
    json_object_set_new(object, "outcomes", tally_as_json(&ends));
    if (ends.of[TALLY_SKIPPED_LINES])
        json_object_set_new(object, "skipped_lines", json_omissions(c, e, /*only_lines=*/true));
    json_object_set_new(object, "caveats", json_omissions(c, e, /*only_lines=*/false));
    if (e->over_budget)
        json_object_set_new(object, "over_budget", json_integer((json_int_t)e->over_budget));
    if (e->is_interrupted)
        json_object_set_new(object, "interrupted", json_true());
    if (e->contradiction.len)
        json_object_set_new(object, "contradiction", json_text(e->contradiction.at));
    if (e->lab.is_lab)
        json_object_set_new(object, "parts", json_parts(&e->lab));
    return object;
}

void conformance_print_json(const conformance *c)
{
    json_t *engines = json_array();
    for (size_t i = 0; i < c->engines_n; i++)
        json_array_append_new(engines, json_engine(c, &c->engines[i]));
    json_t *all = json_pack("{s:o}", "engines", engines);
    json_dumpf(all, stdout, JSON_ENSURE_ASCII);
    putchar('\n');
    json_decref(all);
}

/* ---- JUnit ------------------------------------------------------------------------------- */

/* The cases of a suite are added in two passes, so that with --known the failed ones go first.
 */
typedef enum case_pass { PASS_FIRST, PASS_REST } case_pass;

static case_pass pass_of(const conformance *c, const junit_case *test)
{
    return c->known_files.n && test->outcome == JUNIT_FAILURE ? PASS_FIRST : PASS_REST;
}

/* Adds the case if it belongs to this pass.  A new finding fails it, a known one skips it, and
 * a difference passes it.  `cause` is NULL if the result has none that is shown, and then any
 * case that has run passes. */
static void add_case(const conformance *c, const conformance_engine *e, const char *name,
                     const search_verdict *result, const conformance_cause *cause,
                     case_pass pass, junit_suite *suite)
{
    const bool has_run =
        result->result != VERDICT_INVALID && result->result != VERDICT_NOT_APPLICABLE;
    junit_case test = {.group = e->label,
                       .name = name,
                       .outcome = has_run ? JUNIT_PASSED : JUNIT_SKIPPED,
                       .type = conformance_class_names[result->result],
                       .message = result->message,
                       .details = conformance_omissions(result)};
    sim_text message = {0}, details = {0};
    if (cause) {
        sim_text_format(&message, "%s%s: %s", cause->known ? "known finding: " : "",
                        result->title, result->message);
        if (result->grade)
            sim_text_format(&message, "; grade: %s", search_grades[result->grade].name);
        if (search_is_finding(result->result))
            test.outcome = cause->known ? JUNIT_SKIPPED : JUNIT_FAILURE;
        else
            sim_text_format(&details, "%s: %s\n", test.type, message.at);
        sim_text_put(&details, trace_or_empty(cause->race.at));
        conformance_circumstances(e, cause, &details);
        sim_text_put(&details, "To replay this cause: ");
        conformance_replay_command(c, e, cause, &details);
        test.message = message.at;
        test.details = details.at;
    }
    if (pass_of(c, &test) == pass)
        junit_add(suite, &test);
    sim_text_free(&message);
    sim_text_free(&details);
}

static const conformance_cause *
shown_cause_of(const conformance *c, const conformance_engine *e, const conformance_run *run)
{
    const size_t shown = conformance_causes_shown(c, e);
    for (size_t i = 0; i < shown; i++)
        if (conformance_run_has(run, &e->causes[i]))
            return &e->causes[i];
    return NULL;
}

static void add_cases(const conformance *c, const conformance_engine *e, case_pass pass,
                      junit_suite *suite)
{
    static const conformance_run not_run = {.result.message = "not run"};
    for (size_t i = 0; i < c->scenarios_n; i++) {
        const bool was_run = i < e->counted && (e->runs[i].result.result != VERDICT_INVALID ||
                                                e->runs[i].is_over_budget);
        const conformance_run *run = was_run ? &e->runs[i] : &not_run;
        add_case(c, e, c->scenarios[i].name.at, &run->result, shown_cause_of(c, e, run), pass,
                 suite);
    }
    for (size_t i = 0; i < conformance_causes_shown(c, e); i++)
        if (!e->causes[i].scenarios_n)
            add_case(c, e, e->causes[i].result.cause, &e->causes[i].result, &e->causes[i], pass,
                     suite);
}

/* `has_new`: a finding of that part is not known. */
static junit_outcome outcome_of_part(lab_verdict verdict, bool has_new)
{
    if (verdict == LAB_NOT_JUDGED)
        return JUNIT_ERROR;
    if (verdict == LAB_PASSED)
        return JUNIT_PASSED;
    const bool has_failed = verdict > LAB_PASSED;
    return has_failed && has_new ? JUNIT_FAILURE : JUNIT_SKIPPED;
}

static void add_part(const conformance *c, const conformance_engine *e, lab_part part,
                     junit_suite *suite)
{
    const lab_part_result *result = &e->lab.parts[part];
    sim_text name = {0}, message = {0}, details = {0};
    sim_text_format(&name, "%s %s", lab_part_names[part], lab_part_topics[part]);
    sim_text_format(&message, "%s: %s", lab_verdict_names[result->verdict], result->reason);
    bool has_new = false;
    for (const conformance_cause *cause = e->causes; cause < e->causes + e->causes_n; cause++) {
        if (cause->part != part || !search_is_finding(cause->result.result))
            continue;
        has_new |= !cause->known;
        sim_text_format(&details, "%s: %s\n", cause->result.title, cause->result.message);
        sim_text_put(&details, trace_or_empty(cause->race.at));
        conformance_replay_command(c, e, cause, &details);
        sim_text_char(&details, '\n');
    }
    junit_add(suite, &(junit_case){.group = e->label,
                                   .name = name.at,
                                   .outcome = outcome_of_part(result->verdict, has_new),
                                   .type = lab_verdict_names[result->verdict],
                                   .message = message.at,
                                   .details = details.at});
    sim_text_free(&name);
    sim_text_free(&message);
    sim_text_free(&details);
}

static void add_ends(const conformance *c, const conformance_engine *e, junit_suite *suite)
{
    const tally ends = conformance_tally(c, e);
    tally_add_to_junit(&ends, suite);
    if (!conformance_judged_nothing(c, e))
        return;
    sim_text counts = {0};
    tally_put(&ends, /*is_comparison=*/false, "", &counts);
    junit_add(suite, &(junit_case){.group = e->label,
                                   .name = "runs",
                                   .outcome = JUNIT_ERROR,
                                   .type = "not judged",
                                   .message = "no run was judged",
                                   .details = counts.at});
    sim_text_free(&counts);
}

/* A suite has one case for each part of a lab, for each scenario, and for each cause that no
 * scenario has. */
void conformance_junit(const conformance *c, sim_text *out)
{
    junit_suite *suites = sim_alloc(c->engines_n * sizeof *suites);
    for (size_t i = 0; i < c->engines_n; i++) {
        const conformance_engine *e = &c->engines[i];
        junit_suite *suite = &suites[i];
        suite->name = e->label;
        if (e->lab.is_lab)
            for (lab_part part = 0; part < LAB_PARTS; part++)
                add_part(c, e, part, suite);
        add_cases(c, e, PASS_FIRST, suite);
        add_cases(c, e, PASS_REST, suite);
        add_ends(c, e, suite);
    }
    junit_document(suites, c->engines_n, /*listed=*/true, out);
    free(suites);
}
