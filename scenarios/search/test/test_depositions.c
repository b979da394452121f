/* test_depositions.c - the step that a finding's title gives for a step-down, against the
 * account of elections from which its report is written. */
#include "scenarios/run/test/random_runs.h"
#include "scenarios/search/missing_step.h"
#include "traces/model/elections/elections.h"

enum { RUNS = 200, COMMANDS = 10, STEP_DOWNS_MAX = 64 };

/* clang-format off */
static const char *const options[] = {
    "", "option pre_vote on", "option check_quorum on", "option check_quorum on",
    "option check_quorum on\noption pre_vote on",
    "option check_quorum on\noption disruption_guard on"};

static const char *const commands[] = {
    "advance 200ms", "advance 700ms", "advance 700ms", "advance 700ms", "isolate A",
    "isolate leader", "cut A -> B", "cut A <-> B", "cut B C -> A", "heal", "heal", "pause A",
    "resume all", "timeout A", "step_down leader", "transfer leader -> A\nsettle",
};
/* clang-format on */

typedef struct watcher {
    sim *cluster;
    search_steps steps;
    struct {
        uint64_t seq;
        const char *step;
    } step_downs[STEP_DOWNS_MAX];
    size_t n;
} watcher;

static void observe(void *self, const sim_event *e)
{
    watcher *w = self;
    if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_DELIVER)
        search_steps_observe(&w->steps, w->cluster, e);
    if (e->kind == SIM_EVENT_ROLE && e->as.role.from == SIM_LEADER && w->n < STEP_DOWNS_MAX) {
        w->step_downs[w->n].seq = e->seq;
        w->step_downs[w->n++].step = search_deposition_step(&w->steps);
    }
}

static void watch(const char *text, watcher *w)
{
    scenario_diagnostics mistakes = {0};
    scenario *script = scenario_parse("", text, strlen(text), NULL, NULL, &mistakes);
    ck_assert_msg(!mistakes.errors, "%s", mistakes.at[0].text);
    w->cluster = scenario_cluster(script, NULL, &mistakes);
    sim_observe(w->cluster, (sim_observer){observe, w});
    scenario_outcome outcome;
    scenario_run(script, w->cluster, NULL, &outcome);
    scenario_outcome_free(&outcome);
    scenario_diagnostics_free(&mistakes);
    sim_free(w->cluster);
    scenario_free(script);
}

static struct {
    unsigned by_rival, beside_rival, alone;
} seen;

static bool agrees(const char *step, const trace_elections *account, const trace_office *o)
{
    const trace_campaign *latest = trace_latest_campaign(account);
    if (strstr(step, "no other node has begun a term")) {
        seen.alone++;
        while (latest && (latest->node == o->leader || latest->term <= o->term))
            latest = latest->previous;
        return !latest;
    }
    const bool denies_rival = strstr(step, "not because of a higher term") != NULL;
    seen.beside_rival += denies_rival;
    seen.by_rival += !denies_rival;
    return denies_rival == !o->rival;
}

static void compare_run(uint64_t seed)
{
    sim_text text = {0};
    sim_text_format(&text, "cluster %d\ntolerant\nseed %u\n", NODES, draw(&seed, 1000));
    RANDOM_LINE(&seed, options, &text);
    sim_text_put(&text, "elect n1\n");
    for (int i = 0; i < COMMANDS; i++)
        RANDOM_LINE(&seed, commands, &text);
    watcher w = {0};
    watch(text.at, &w);
    run r = recorded_run(text.at);
    for (size_t i = 0; i < w.n; i++) {
        const trace_event *e = &r.trace->events[w.step_downs[i].seq - 1];
        trace_elections *account = trace_elections_until(r.trace, e->seq);
        const trace_office *o = trace_elector_of(account, e->node_id)->office;
        ck_assert(o->ended == e);
        if (!agrees(w.step_downs[i].step, account, o))
            ck_abort_msg("\"%s\", at event %llu in\n%s", w.step_downs[i].step,
                         (unsigned long long)e->seq, text.at);
        trace_elections_free(account);
    }
    run_free(&r);
    sim_text_free(&text);
}

START_TEST(a_title_names_a_rival_exactly_if_the_report_does)
{
    for (uint64_t seed = first_seed(); seed < first_seed() + RUNS; seed++)
        compare_run(seed);
    ck_assert(seen.by_rival && seen.beside_rival && seen.alone);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("depositions");
    TCase *all = tcase_create("all");
    tcase_add_test(all, a_title_names_a_rival_exactly_if_the_report_does);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
