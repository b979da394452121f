/* report_data.c - the result for other programs: JSON and JUnit XML. */
#include "sim/base/memory.h"
#include "tools/conformance/conformance.h"
#include "tools/io/junit.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* ---- JSON -------------------------------------------------------------------------------- */

/* A path need not be UTF-8. */
static json_t *json_text(const char *text)
{
    sim_text clean = {0};
    cmd_clean(text, strlen(text), false, &clean);
    json_t *value = json_string(clean.len ? clean.at : "");
    sim_text_free(&clean);
    return value;
}

static json_t *json_cause(const conformance *c, const conformance_engine *e,
                          const conformance_cause *cause)
{
    json_t *scenarios = json_array();
    if (cause->shortest)
        json_array_append_new(scenarios, json_text(cause->shortest));
    for (size_t i = 0; i < c->scenarios_n && i < e->counted; i++)
        if (conformance_same_cause(&cause->result, &e->runs[i].result) &&
            c->scenarios[i].name.at != cause->shortest)
            json_array_append_new(scenarios, json_text(c->scenarios[i].name.at));
    if (cause->saved && cause->saved != cause->shortest)
        json_array_append_new(scenarios, json_text(cause->saved));
    sim_text summary = {0};
    sim_text_format(&summary, "%s: %s%s", cause->result.title, cause->result.message,
                    cause->unconfirmed ? CONFORMANCE_UNCONFIRMED : "");
    json_t *object =
        json_pack("{s:s, s:o, s:o}", "class", conformance_class_names[cause->result.result],
                  "summary", json_text(summary.at), "scenarios", scenarios);
    sim_text_free(&summary);
    return object;
}

static json_t *json_engine(const conformance *c, const conformance_engine *e)
{
    const conformance_counts n = conformance_count(c, e, NULL);
    json_t *causes = json_array();
    for (size_t i = 0; i < e->causes_n; i++)
        json_array_append_new(causes, json_cause(c, e, &e->causes[i]));
    return json_pack("{s:o, s:o, s:i, s:i, s:i, s:o}", "name", json_text(e->name.at), "version",
                     json_text(e->version.at), "safe", (int)n.safe, "as_expected",
                     (int)n.of[VERDICT_PASSED], "not_applicable",
                     (int)n.of[VERDICT_NOT_APPLICABLE], "causes", causes);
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

static void add_case(const conformance *c, const conformance_engine *e, const char *name,
                     const search_verdict *result, junit_suite *suite)
{
    junit_case test = {.group = e->label,
                       .name = name,
                       .outcome =
                           result->result < VERDICT_PASSED ? JUNIT_SKIPPED : JUNIT_PASSED,
                       .type = conformance_class_names[result->result],
                       .message = result->message};
    sim_text message = {0}, details = {0};
    for (size_t i = 0; i < e->causes_n; i++) {
        if (!conformance_same_cause(result, &e->causes[i].result))
            continue;
        sim_text_format(&message, "%s: %s", result->title, result->message);
        if (result->result > VERDICT_UNMET)
            test.outcome = JUNIT_FAILURE;
        else
            sim_text_format(&details, "%s: %s\n", test.type, message.at);
        sim_text_put(&details, "To replay this cause: ");
        conformance_replay_command(c, e, &e->causes[i], &details);
        test.message = message.at;
        test.details = details.at;
    }
    junit_add(suite, &test);
    sim_text_free(&message);
    sim_text_free(&details);
}

/* A suite has one case for each scenario, and one for each cause that no scenario has. */
void conformance_junit(const conformance *c, sim_text *out)
{
    static const search_verdict not_run = {.message = "not run"};
    junit_suite *suites = sim_alloc(c->engines_n * sizeof *suites), *suite = suites;
    for (const conformance_engine *e = c->engines; e < c->engines + c->engines_n;
         e++, suite++) {
        suite->name = e->label;
        for (size_t i = 0; i < c->scenarios_n; i++)
            add_case(c, e, c->scenarios[i].name.at,
                     i < e->counted ? &e->runs[i].result : &not_run, suite);
        for (size_t i = 0; i < e->causes_n; i++)
            if (!e->causes[i].scenarios_n)
                add_case(c, e, e->causes[i].result.cause, &e->causes[i].result, suite);
    }
    junit_document(suites, c->engines_n, true, out);
    free(suites);
}
