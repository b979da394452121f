/* wavetank_test.h without a framework, on the built-in core.  Run it in c_tests/. */
#include "tools/c_tests/wavetank_test.h"
#include <stdio.h>

static void show(const char *what, wavetank_result r)
{
    _Static_assert(sizeof r.why == WAVETANK_WHY_BYTES, "");
    printf("%s: %s%s%s, %s\n", what, r.verdict == WAVETANK_PASSED ? "passed" : "",
           r.verdict == WAVETANK_FAILED ? "failed" : "",
           r.verdict == WAVETANK_NOT_APPLICABLE ? "not applicable" : "",
           r.why[0] ? "with a reason" : "without a reason");
    fflush(stdout);
}

int main(void)
{
    const sim_config config = {.nodes = 3, .seed = 1};
    wavetank_result r = wavetank_test_text(NULL, "wrong", "cluster 3\nexpect n1 leader\n");
    printf("line %u\n", (unsigned)r.line);
    show("text", r);
    show("file", wavetank_test_file(NULL, "../scenarios/recovery.scenario"));
    show("no file", wavetank_test_file(NULL, "missing.scenario"));
    show("threads", wavetank_test_text(NULL, "threads", "cluster 3\npreempt n1 at \"a.go:1\"\n"));

    sim *t = wavetank_test_begin(&config, "kept", "plain.c", 1, &r);
    wavetank_test_keep_trace(t, "kept.trace.jsonl");
    sim_elect(t, 1, NULL);
    show("steps", wavetank_test_end(t));
    t = wavetank_test_begin(&config, "expected", "plain.c", 2, &r);
    sim_expect(t, 2, "a leader", "none", false);
    show("sim_expect", wavetank_test_end(t));
    sim_elect(wavetank_test_begin(&config, "aborted", "plain.c", 3, &r), 1, NULL);
    wavetank_test_abort("plain.c", 3, "an assertion");

    int n = 0;
    const wavetank_case *cases = wavetank_test_cases(&n);
    for (int i = 0; i < n; i++)
        printf("case %s %d %d\n", cases[i].name, !!cases[i].file, cases[i].is_skipped);
    wavetank_result (*search)(const char *) = wavetank_test_search;
    return !search;
}
