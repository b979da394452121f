/* junit.c - writes JUnit XML (see junit.h). */
#include "tools/wavetank/io/junit.h"
#include "sim/base/escape.h"
#include "tools/wavetank/cli/cmd.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

void junit_escape(const char *text, sim_text *out)
{
    sim_text clean = {0};
    cmd_clean(text ? text : "", text ? strlen(text) : 0, false, &clean);
    if (clean.len)
        sim_escape_xml(out, clean.at, clean.len);
    sim_text_free(&clean);
}

static void add_attribute(const char *name, const char *value, sim_text *out)
{
    sim_text_format(out, " %s=\"", name);
    junit_escape(value, out);
    sim_text_char(out, '"');
}

static void add_time(const junit_suite *suite, uint64_t us, sim_text *out)
{
    if (suite->timed)
        sim_text_format(out, " time=\"%" PRIu64 ".%03" PRIu64 "\"", us / 1000000,
                        us / 1000 % 1000);
}

static void add_body(const junit_case *test, sim_text *out)
{
    static const char *const tags[JUNIT_OUTCOMES] = {"system-out", "skipped", "failure",
                                                     "error"};
    sim_text_format(out, "    <%s", tags[test->outcome]);
    if (test->outcome >= JUNIT_FAILURE)
        add_attribute("type", test->type, out);
    if (test->outcome != JUNIT_PASSED)
        add_attribute("message", test->message, out);
    if (test->outcome == JUNIT_SKIPPED) {
        sim_text_put(out, "/>\n");
        return;
    }
    sim_text_char(out, '>');
    junit_escape(test->details, out);
    sim_text_format(out, "</%s>\n", tags[test->outcome]);
}

const char *junit_suite_name(const char *engine)
{
    return engine && strcmp(engine, "native") != 0 ? engine : "wavetank";
}

void junit_add(junit_suite *suite, const junit_case *test)
{
    sim_text *out = &suite->cases;
    suite->counts[test->outcome]++;
    suite->us += test->us;
    sim_text_put(out, "  <testcase");
    add_attribute("classname", test->group, out);
    add_attribute("name", test->name, out);
    if (test->file)
        add_attribute("file", test->file, out);
    add_time(suite, test->us, out);
    if (test->outcome == JUNIT_PASSED && !test->details) {
        sim_text_put(out, "/>\n");
        return;
    }
    sim_text_put(out, ">\n");
    add_body(test, out);
    sim_text_put(out, "  </testcase>\n");
}

void junit_add_count(junit_suite *suite, const char *group, const char *name, uint64_t n)
{
    sim_text_format(&suite->properties,
                    "    <property name=\"wavetank.%s%s\" value=\"%" PRIu64 "\"/>\n", group,
                    name, n);
}

static void add_suite(const junit_suite *suite, sim_text *out)
{
    const size_t *n = suite->counts;
    sim_text_put(out, "<testsuite");
    add_attribute("name", suite->name, out);
    sim_text_format(out, " tests=\"%zu\" failures=\"%zu\" errors=\"%zu\" skipped=\"%zu\"",
                    n[JUNIT_PASSED] + n[JUNIT_SKIPPED] + n[JUNIT_FAILURE] + n[JUNIT_ERROR],
                    n[JUNIT_FAILURE], n[JUNIT_ERROR], n[JUNIT_SKIPPED]);
    add_time(suite, suite->us, out);
    sim_text_put(out, ">\n");
    if (suite->properties.len)
        sim_text_format(out, "  <properties>\n%s  </properties>\n", suite->properties.at);
    sim_text_add(out, suite->cases.at, suite->cases.len);
    sim_text_put(out, "</testsuite>\n");
}

void junit_document(junit_suite *suites, size_t n, bool listed, sim_text *out)
{
    assert(listed || n == 1);
    sim_text_put(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    sim_text_put(out, listed ? "<testsuites>\n" : "");
    for (size_t i = 0; i < n; i++) {
        add_suite(&suites[i], out);
        sim_text_free(&suites[i].properties);
        sim_text_free(&suites[i].cases);
    }
    sim_text_put(out, listed ? "</testsuites>\n" : "");
}
