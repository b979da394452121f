/* report_data.c - the result for other programs: JSON and JUnit XML. */
#include "tools/conformance/conformance.h"
#include "tools/run/jobs.h"

#include <jansson.h>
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
    if (cause->saved.len && cause->saved.at != cause->shortest)
        json_array_append_new(scenarios, json_text(cause->saved.at));
    sim_text summary = {0};
    sim_text_format(&summary, "%s: %s%s", cause->result.title, cause->result.message,
                    cause->unconfirmed ? CONFORMANCE_UNCONFIRMED : "");
    json_t *object =
        json_pack("{s:s, s:o, s:o}", "class", conformance_class_names[cause->result.grade],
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
                     (int)n.of[CLASS_AS_EXPECTED], "not_applicable",
                     (int)n.of[CLASS_NOT_APPLICABLE], "causes", causes);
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

typedef struct junit_suite {
    const conformance *c;
    const conformance_engine *engine;
    sim_text cases;
    size_t tests, failures, skipped;
} junit_suite;

static void put_cause(junit_suite *s, const conformance_result *result,
                      const conformance_cause *cause)
{
    const bool fails = result->grade > CLASS_DIFFERS;
    const char *grade = conformance_class_names[result->grade];
    sim_text text = {0};
    s->failures += fails;
    sim_text_format(&s->cases,
                    fails ? "<failure type=\"%s\" message=\"" : "<system-out>%s: ", grade);
    sim_text_format(&text, "%s: %s", result->title, result->message);
    results_escape(text.at, &s->cases);
    sim_text_format(&s->cases, "%sTo replay this cause: ", fails ? "\">" : "\n");
    sim_text_clear(&text);
    conformance_replay_command(s->c, s->engine, cause, &text);
    results_escape(text.at, &s->cases);
    sim_text_put(&s->cases, fails ? "</failure>" : "</system-out>");
    sim_text_free(&text);
}

static void put_case(junit_suite *s, const char *name, const conformance_result *result)
{
    s->tests++;
    sim_text_put(&s->cases, "    <testcase classname=\"");
    results_escape(s->engine->label, &s->cases);
    sim_text_put(&s->cases, "\" name=\"");
    results_escape(name, &s->cases);
    sim_text_put(&s->cases, "\">");
    if (result->grade < CLASS_AS_EXPECTED) {
        s->skipped++;
        sim_text_put(&s->cases, "<skipped message=\"");
        results_escape(result->message, &s->cases);
        sim_text_put(&s->cases, "\"/>");
    }
    for (size_t i = 0; i < s->engine->causes_n; i++)
        if (conformance_same_cause(result, &s->engine->causes[i].result))
            put_cause(s, result, &s->engine->causes[i]);
    sim_text_put(&s->cases, "</testcase>\n");
}

/* One case for each scenario, and one for each cause that no scenario has. */
static void put_suite(const conformance *c, const conformance_engine *e, sim_text *out)
{
    static const conformance_result not_run = {.message = "not run"};
    junit_suite s = {.c = c, .engine = e};
    for (size_t i = 0; i < c->scenarios_n; i++)
        put_case(&s, c->scenarios[i].name.at, i < e->counted ? &e->runs[i].result : &not_run);
    for (size_t i = 0; i < e->causes_n; i++)
        if (!e->causes[i].scenarios_n)
            put_case(&s, e->causes[i].result.key, &e->causes[i].result);
    sim_text_put(out, "  <testsuite name=\"");
    results_escape(e->label, out);
    sim_text_format(out, "\" tests=\"%zu\" failures=\"%zu\" errors=\"0\" skipped=\"%zu\">\n",
                    s.tests, s.failures, s.skipped);
    sim_text_add(out, s.cases.at, s.cases.len);
    sim_text_put(out, "  </testsuite>\n");
    sim_text_free(&s.cases);
}

void conformance_junit(const conformance *c, sim_text *out)
{
    sim_text_put(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n");
    for (size_t i = 0; i < c->engines_n; i++)
        put_suite(c, &c->engines[i], out);
    sim_text_put(out, "</testsuites>\n");
}
