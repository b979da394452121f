/* test_model_options.c - the model's options of each node against those of the simulator.
 *
 * An observer notes the simulator's options at every event of a random scenario.  A model of
 * the recorded trace must give the same at each event, and a line that says so. */
#include "scenarios/run/test/random_runs.h"
#include "sim/base/memory.h"
#include "traces/model/node_options.h"

enum { RUNS = 1000, COMMANDS = 16 };

/* Each of these lists sets other options, because none may be set twice. */
static const char *const timeouts[] = {"", "option election_timeout 200ms..400ms",
                                       "option A election_timeout 1s",
                                       "option A B election_timeout 0.1s..0.2s"};
static const char *const disks[] = {"", "option A disk_latency 3s\noption B disk_latency 1ms",
                                    "option disk_latency 5ms\noption A disk_latency 7ms",
                                    "option A B C disk_latency 9ms"};
static const char *const votes[] = {"", "option pre_vote on",
                                    "option A pre_vote off\noption pre_vote on"};

/* clang-format off */
static const char *const commands[] = {
    "elect A", "settle", "advance 60ms", "propose leader \"add 1\"", "crash A", "pause A",
    "resume all", "restart A", "restart all", "restart A wiped", "corrupt disk A vote",
    "restart A with pre_vote on", "restart A B with pre_vote off heartbeat 20ms",
    "restart all with disk_latency 1ms..4ms", "restart leader with log_max 7 check_quorum on",
    "restart A wiped with batch_max 2", "restart followers with election_timeout 500ms",
    "crash A\ncorrupt disk A vote\nrestart A B with snapshot_chunk 100",
};
/* clang-format on */

static void generate(uint64_t seed, sim_text *text)
{
    sim_text_format(text, "cluster %d\ntolerant\n", NODES);
    RANDOM_LINE(&seed, timeouts, text);
    RANDOM_LINE(&seed, disks, text);
    RANDOM_LINE(&seed, votes, text);
    for (int i = 0; i < COMMANDS; i++)
        RANDOM_LINE(&seed, commands, text);
}

typedef struct moment {
    uint64_t seq;
    sim_options of[NODES + 1];
} moment;

typedef struct witness {
    const sim *cluster; /* NULL while it boots */
    moment *moments;
    size_t n, capacity;
} witness;

static void observe(void *self, const sim_event *e)
{
    witness *w = self;
    if (!w->cluster)
        return;
    w->moments = sim_grow(w->moments, &w->capacity, w->n + 1, sizeof *w->moments);
    moment *now = &w->moments[w->n++];
    now->seq = e->seq;
    for (sim_id id = 1; id <= (sim_id)NODES; id++)
        memcpy(&now->of[id], sim_node_options_of(w->cluster, id), sizeof now->of[id]);
}

static trace *simulate(const char *text, const scenario_overrides *given, witness *w)
{
    scenario_diagnostics mistakes = {0};
    scenario *s = scenario_parse("random.scenario", text, strlen(text), NULL, NULL, &mistakes);
    ck_assert_msg(!mistakes.errors, "line %u: %s", mistakes.at[0].line, mistakes.at[0].text);
    sim_arena arena = {0};
    trace_header header;
    run_header(s, &(run_options){.over = *given}, &arena, &header);
    trace_recorder *recorder = trace_recorder_new(&sim_engine_native, &header, TRACE_TYPED);
    const sim_observer observers[] = {trace_recorder_observer(recorder), {observe, w}};
    scenario_overrides over = *given;
    over.observers = observers;
    over.observers_n = 2;
    sim *t = scenario_cluster(s, &over, &mistakes);
    w->cluster = t;
    scenario_outcome outcome;
    scenario_run_with(s, t, &over, NULL, &outcome);
    scenario_outcome_free(&outcome);
    sim_free(t);
    sim_arena_free(&arena);
    scenario_free(s);
    scenario_diagnostics_free(&mistakes);
    return trace_recorder_finish(recorder, "passed", "", 0);
}

static bool line_has(const char *text, uint32_t line, const char *name, const char *value)
{
    while (--line)
        text = strchr(text, '\n') + 1;
    const char *found = strstr(text, name);
    /* The header has the cluster's values in their standard form, such as 5ms..5ms. */
    return found && found < strchr(text, '\n') &&
           strncmp(found + strlen(name) + 1, value, strcspn(value, ".")) == 0;
}

static uint64_t own_settings, changes;

static void compare_setting(const trace_model *m, sim_id id, trace_option_id option,
                            const sim_options *real, const char *text)
{
    const char *name = sim_option_table[option].name;
    const trace_setting *setting = trace_model_setting(m, id, option);
    sim_text said = {0};
    sim_text truth = {0};
    sim_options_get(trace_model_options(m, id), name, &said);
    sim_options_get(real, name, &truth);
    const bool is_same = strcmp(trace_or_empty(said.at), trace_or_empty(truth.at)) == 0;
    const bool is_cited =
        setting->line ? line_has(text, setting->line, name, setting->value) : !setting->command;
    if (!is_same || !is_cited || !sim_has(setting->nodes, id))
        ck_abort_msg("%s of n%d is %s, not %s of line %u, after event %d of\n%s", name, id,
                     truth.at, said.at, setting->line, (int)trace_model_seq(m), text);
    own_settings += setting->command != NULL;
    sim_text_free(&said);
    sim_text_free(&truth);
}

/* Formatting is slow, so the values are compared only where either side has changed. */
static void compare_node(trace_model *m, const witness *w, sim_id id, const char *text)
{
    const sim_options *compared = NULL;
    for (const moment *now = w->moments; now < w->moments + w->n; now++) {
        trace_model_seek(m, now->seq);
        if (now > w->moments && compared == trace_model_options(m, id) &&
            memcmp((const char *)&now->of[id], (const char *)&now[-1].of[id],
                   sizeof(sim_options)) == 0)
            continue;
        changes += compared != NULL;
        compared = trace_model_options(m, id);
        for (trace_option_id option = 0; option < TRACE_OPTION_COUNT; option++)
            compare_setting(m, id, option, &now->of[id], text);
    }
}

static void compare_run(uint64_t seed)
{
    sim_text text = {0};
    generate(seed, &text);
    witness w = {0};
    trace *t = simulate(text.at, &(scenario_overrides){0}, &w);
    trace_model *m = trace_model_new(t);
    for (sim_id id = 1; id <= (sim_id)NODES; id++)
        compare_node(m, &w, id, text.at);
    trace_model_free(m);
    trace_free(t);
    free(w.moments);
    sim_text_free(&text);
}

START_TEST(a_thousand_runs_agree_at_every_event)
{
    for (uint64_t seed = first_seed(); seed < first_seed() + RUNS; seed++)
        compare_run(seed);
    ck_assert_uint_ge(changes, RUNS);
    ck_assert_uint_ge(own_settings, RUNS);
}
END_TEST

static const char layered[] = "cluster 3\n"
                              "option heartbeat 20ms\n"
                              "option n2 heartbeat 30ms\n"
                              "elect n1\n"
                              "restart n3 with heartbeat 40ms\n";

START_TEST(each_node_has_the_line_that_set_its_value)
{
    run r = recorded_run(layered);
    trace_model *m = trace_model_new(r.trace);
    ck_assert_uint_eq(trace_model_setting(m, 2, TRACE_OPTION_heartbeat)->line, 3);
    ck_assert_uint_eq(trace_model_setting(m, 3, TRACE_OPTION_heartbeat)->line, 2);
    trace_model_seek(m, r.trace->events_n);
    ck_assert_uint_eq(trace_model_setting(m, 1, TRACE_OPTION_heartbeat)->line, 2);
    ck_assert_uint_eq(trace_model_setting(m, 3, TRACE_OPTION_heartbeat)->line, 5);
    ck_assert_uint_eq(trace_model_setting(m, 3, TRACE_OPTION_pre_vote)->line, 0);
    trace_model_free(m);
    run_free(&r);
}
END_TEST

START_TEST(an_overridden_line_is_not_cited)
{
    witness w = {0};
    const char *const options[] = {"heartbeat=10ms"};
    trace *t = simulate(layered, &(scenario_overrides){.options = options, .options_n = 1}, &w);
    trace_model *m = trace_model_new(t);
    compare_node(m, &w, 2, layered);
    ck_assert_uint_eq(trace_model_options(m, 1)->heartbeat, 10000);
    ck_assert_uint_eq(trace_model_setting(m, 1, TRACE_OPTION_heartbeat)->line, 0);
    trace_model_free(m);
    trace_free(t);
    free(w.moments);
}
END_TEST

int main(void)
{
    check_set_max_msg_size(1 << 16);
    Suite *s = suite_create("model options");
    TCase *c = tcase_create("model options");
    tcase_add_test(c, each_node_has_the_line_that_set_its_value);
    tcase_add_test(c, an_overridden_line_is_not_cited);
    suite_add_tcase(s, c);
    tcase_add_test(suite_slow_cases(s), a_thousand_runs_agree_at_every_event);
    return suite_main(s);
}
