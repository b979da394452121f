/* test_page_selection.c - the parts of a run that the playground asks for.  The browser's tests
 * reach this code only as WebAssembly, where no sanitizer sees it. */
#include "scenarios/run/test/random_runs.h"
#include "traces/export/page_parts.h"

#include <inttypes.h>
#include <stdio.h>

static const char scenario_text[] = "cluster 3\nelect n1\n"
                                    "load bob \"add 1\" every 100ms at n3 timeout 150ms\n"
                                    "advance 150ms\nisolate n3\nadvance 200ms\nheal\n"
                                    "advance 600ms\n";

/* The caller frees the result. */
static char *selected(const trace *t, const char *what)
{
    sim_text json = {0};
    ck_assert(trace_export_selection(t, what, 900, trace_text_sink(&json)));
    ck_assert_msg(json.at[0] == '{' && json.at[json.len - 1] == '}', "%s", what);
    return json.at;
}

static void expect(const trace *t, const char *what, const char *words)
{
    char *json = selected(t, what);
    ck_assert_msg(strstr(json, words), "%s lacks %s: %.300s", what, words, json);
    free(json);
}

START_TEST(an_outage_and_an_interval_are_drawn)
{
    run r = recorded_run(scenario_text);
    expect(r.trace, "outage=0", "bob, at the site of n3, cannot reach n1 (cut, line 5)");
    expect(r.trace, "outage=0", "<svg");
    expect(r.trace, "events=3-9", "\"first\":3,");
    run_free(&r);
}
END_TEST

START_TEST(what_does_not_exist_is_named)
{
    run r = recorded_run(scenario_text);
    expect(r.trace, "outage=99", "no such outage");
    expect(r.trace, "events=9-3", "no such events");
    expect(r.trace, "events=1-99999", "no such events");
    expect(r.trace, "request=99999", "no such event");
    expect(r.trace, "request=1", "is no request");
    expect(r.trace, "node=1", "is unknown");
    run_free(&r);
}
END_TEST

START_TEST(each_event_of_a_client_marks_itself_first)
{
    run r = recorded_run(scenario_text);
    uint32_t cut = 0;
    for (const trace_event *e = r.trace->events; e < r.trace->events + r.trace->events_n; e++) {
        if (e->kind != SIM_EVENT_REQUEST && e->kind != SIM_EVENT_CLIENT)
            continue;
        char what[40];
        char marks[40];
        (void)snprintf(what, sizeof what, "request=%" PRIu64, e->seq);
        (void)snprintf(marks, sizeof marks, "\"marks\":[%" PRIu64, e->seq);
        const bool is_cut = e->kind == SIM_EVENT_CLIENT && !e->as->client.id;
        expect(r.trace, what, is_cut ? "has reached no node" : marks);
        cut += is_cut;
    }
    ck_assert_uint_gt(cut, 0);
    run_free(&r);
}
END_TEST

int main(void)
{
    Suite *s = suite_create("page selection");
    TCase *c = tcase_create("page selection");
    tcase_add_test(c, an_outage_and_an_interval_are_drawn);
    tcase_add_test(c, what_does_not_exist_is_named);
    tcase_add_test(c, each_event_of_a_client_marks_itself_first);
    suite_add_tcase(s, c);
    return suite_main(s);
}
