/* test_model_faults.c - the trace model against the simulator, in random scenarios.
 *
 * Each scenario runs one command at a time.  After each, the test notes the simulator's own
 * faults and durable indexes, and the deliveries that an observer has seen.  Then a model walks
 * through the recorded trace, and must say the same at each of these moments. */
#include "scenarios/lang/stepper.h"
#include "scenarios/run/run.h"
#include "scenarios/run/test/random_runs.h"
#include "sim/node/node.h"
#include "tests/suite.h"
#include "traces/model/fault_history.h"

#include <stdlib.h>

enum { RUNS = 1000, COMMANDS = 40, STEPS_MAX = 4 * COMMANDS, OCCURRENCES_MIN = 20 };

/* ---- random scenarios ------------------------------------------------------------------- */

/* Many commands are impossible where they fall, and those with several nodes often fail
 * halfway. */
/* clang-format off */
static const char *const commands[] = {
    "elect A", "elect A", "timeout A", "heartbeat leader", "settle", "settle", "settle", "deliver",
    "advance 60ms", "propose leader \"add 1\"", "propose A \"add 2\"", "snapshot A",
    "partition A | others", "isolate leader", "cut A -> B", "cut A <-> B C", "heal", "heal",
    "heal A", "heal A -> B C", "link A -> B loss 50%", "link A <-> B C latency 9ms",
    "link A -> B loss 0% latency 2ms", "link A -> B C ok", "duplicate", "drop",
    "hold A -> B", "hold A -> B C", "hold A B <-> C", "release A -> B C", "release all <-> all",
    "release A <-> B", "hold AppendEntries", "release AppendEntries",
    "hold leader -> A RequestVote", "hold A <-> B C AppendEntries",
    "release A -> B C AppendEntries", "hold N", "hold N", "hold A -> B C N", "release N",
    "hold disk A", "hold disk A B", "release disk A", "release disk A B", "hold persisted A",
    "release persisted A B", "hold noop A", "hold noop A B", "release noop A B", "sync A",
    "disk A slow 30ms", "disk A fail", "disk A full", "disk A B ok", "disk all ok",
    "disk A error write", "disk A B error write 2", "disk A error read",
    "corrupt disk A entry 1", "corrupt disk A entry 2", "corrupt disk A entry 3",
    "corrupt disk A vote", "corrupt disk A snapshot", "crash A", "torn crash A", "shutdown A",
    "restart all", "restart all", "restart A", "restart A wiped", "pause A", "resume all",
    "fail app A for good", "fail app A B", "fail app leader", "mend app A B",
    "skew A +30ms", "skew A B -30ms", "drift A 1%", "drift A B -1/200", "drift A B 0%",
    /* These replace entries that are on a held disk: by other entries, and by a snapshot. */
    "isolate leader\npropose leader \"add 3\"\nelect A\nhold disk B C\nheal\nheartbeat A\nsettle",
    ("isolate leader\npropose leader \"add 4\"\nelect A\npropose A \"add 5\"\nsettle\nsnapshot A\n"
     "hold disk B C\nheal\nheartbeat A\nsettle"),
};
/* clang-format on */

static void generate(uint64_t seed, sim_text *text)
{
    sim_text_format(text, "cluster %d\ntolerant\nelect n1\npropose n1 \"add 1\"\n", NODES);
    const uint64_t first = seed;
    for (int i = 0; i < COMMANDS; i++) {
        if (first % 4 == 0 && i == COMMANDS / 2) /* the same faults come again */
            seed = first;
        RANDOM_LINE(&seed, commands, text);
    }
}

/* ---- a moment, from either side --------------------------------------------------------- */

typedef struct moment {
    uint64_t seq;
    /* By kind, node and peer.  0: not in force.  Else 1, or for some kinds more:
     * a set of indexes, types or numbers, or an amount. */
    uint64_t faults[TRACE_FAULT_COUNT][NODES + 1][NODES + 1];
    uint64_t durable[NODES + 1];
    uint64_t heard[NODES + 1][NODES + 1], heard_append[NODES + 1][NODES + 1];
    /* The rest is only of the simulator. */
    sim_set replaced; /* nodes whose disk has entries that no longer count */
    sim_set torn;     /* nodes that are down after a torn write of several entries */
} moment;

static uint64_t bit(uint64_t number)
{
    return UINT64_C(1) << number % 64;
}

/* What an observer notes, as the simulator itself keeps no record of it. */
typedef struct witness {
    moment seen;
    int64_t skews[NODES + 1];
    sim_set refusing;
    const sim *cluster;
} witness;

static void observe(void *self, const sim_event *e)
{
    witness *w = self;
    if (e->kind == SIM_EVENT_DELIVER) {
        const sim_message *m = e->as.message.message;
        w->seen.heard[m->to][m->from] = e->seq;
        if (strcmp(sim_engine_of(w->cluster)->types[m->type].name, "AppendEntries") == 0)
            w->seen.heard_append[m->to][m->from] = e->seq;
    } else if (e->kind == SIM_EVENT_RESTART) {
        if (e->as.lifecycle.how_id == SIM_HOW_WIPED || e->as.lifecycle.backup) {
            memset(w->seen.heard[e->node], 0, sizeof w->seen.heard[e->node]);
            memset(w->seen.heard_append[e->node], 0, sizeof w->seen.heard_append[e->node]);
        }
        w->seen.torn &= ~sim_one(e->node);
        w->refusing &= ~sim_one(e->node);
    } else if (e->kind == SIM_EVENT_DISK && strcmp(e->as.disk.op, "torn") == 0) {
        w->seen.torn |= e->as.disk.n > 1 ? sim_one(e->node) : 0;
    } else if (e->kind == SIM_EVENT_DISK && strcmp(e->as.disk.op, "corrupt") == 0) {
        w->refusing |= e->as.disk.what ? sim_one(e->node) : 0;
    }
}

/* The last entry of a torn write is unsound too, but the model counts that as part of the
 * crash. */
static uint64_t damaged_entries(const sim_disk *d)
{
    uint64_t damaged = 0;
    for (uint64_t index = d->base + 1; !d->torn && index <= sim_disk_last(d); index++) {
        const sim_entry *e = sim_disk_at(d, index);
        damaged |=
            sim_entry_checksum(e->kind, e->data, e->bytes) != e->checksum ? bit(index) : 0;
    }
    return damaged;
}

static void look_at_server(const witness *w, sim_id id, moment *out)
{
    const sim_node *n = sim_node_at(w->cluster, id);
    const uint64_t faults[TRACE_FAULT_COUNT] = {
        [TRACE_FAULT_DOWN] = n->lifecycle == SIM_CRASHED,
        [TRACE_FAULT_PAUSED] = n->lifecycle == SIM_PAUSED,
        [TRACE_FAULT_APP_FAILS] = n->app_fails && n->lifecycle != SIM_CRASHED,
        [TRACE_FAULT_NOOP_HELD] = n->noop_held,
        [TRACE_FAULT_CLOCK_SKEWED] = (uint64_t)w->skews[id],
        [TRACE_FAULT_CLOCK_DRIFTS] = (uint64_t)n->clock.ppm,
        [TRACE_FAULT_DISK_HELD] = n->disk.held,
        [TRACE_FAULT_REPORTS_HELD] = n->notify_held,
        [TRACE_FAULT_DISK_SLOW] = n->disk.slow != 0,
        [TRACE_FAULT_DISK_FULL] = n->disk.mode == SIM_DISK_FULL,
        [TRACE_FAULT_DISK_FAILS] = n->disk.mode == SIM_DISK_FAIL,
        [TRACE_FAULT_WRITE_ERRORS] = n->disk.write_errors != 0,
        [TRACE_FAULT_READ_ERRORS] = n->disk.read_errors != 0,
        [TRACE_FAULT_ENTRY_DAMAGED] = damaged_entries(&n->disk),
        [TRACE_FAULT_VOTE_DAMAGED] = n->disk.vote_damaged,
        [TRACE_FAULT_SNAPSHOT_DAMAGED] = n->disk.snapshot_damaged,
        [TRACE_FAULT_REFUSES_START] = sim_has(w->refusing, id),
    };
    for (int kind = 0; kind < TRACE_FAULT_COUNT; kind++)
        out->faults[kind][id][0] = faults[kind];
    out->durable[id] = sim_durable_last(w->cluster, id);
    if (n->lifecycle != SIM_CRASHED && out->durable[id] < sim_disk_last(&n->disk))
        out->replaced |= sim_one(id);
    if (n->disk.torn)
        out->faults[TRACE_FAULT_ENTRY_DAMAGED][id][0] = UINT64_MAX; /* any */
}

static void look_at_link(const sim *t, sim_id from, sim_id to, moment *out)
{
    const sim_network *net = &t->network;
    const sim_link_quality *quality = sim_link_quality_at(t, from, to);
    out->faults[TRACE_FAULT_CUT][from][to] = !sim_reachable(t, from, to);
    out->faults[TRACE_FAULT_LOSSY][from][to] = quality && quality->loss_ppm;
    out->faults[TRACE_FAULT_OWN_LATENCY][from][to] =
        quality && quality->has_latency ? quality->latency.low : 0;
    out->faults[TRACE_FAULT_LINK_HELD][from][to] = sim_network_is_held(net, from, to);
    for (uint32_t type = 0; net->held_types && type < t->engine->type_count; type++)
        if (sim_has(net->held_types[type][from], to))
            out->faults[TRACE_FAULT_TYPE_HELD][from][to] |= bit(type);
    for (uint32_t slot = sim_network_oldest(net); slot; slot = net->slots[slot].younger) {
        const sim_in_flight *f = &net->slots[slot];
        if (f->held & SIM_HELD_ALONE && f->message->from == from && f->message->to == to)
            out->faults[TRACE_FAULT_MESSAGE_HELD][from][to] |= bit(f->id);
    }
}

static void look_at_simulator(const witness *w, moment *out)
{
    *out = w->seen;
    out->seq = sim_seq(w->cluster);
    for (sim_id id = 1; id <= (sim_id)NODES; id++) {
        look_at_server(w, id, out);
        for (sim_id to = 1; to <= (sim_id)NODES; to++)
            look_at_link(w->cluster, id, to, out);
    }
}

/* As in moment.faults. */
static uint64_t value_of(const trace_fault *f)
{
    uint64_t number = 0;
    if (f->kind == TRACE_FAULT_OWN_LATENCY) {
        const char *latency = f->set->as->command.latency;
        ck_assert(sim_parse_us(latency, strlen(latency), &number));
        return number;
    }
    while (f->type && strcmp(sim_engine_native.types[number].name, f->type) != 0)
        number++;
    return f->amount ? (uint64_t)f->amount : bit(f->type ? number : f->number);
}

/* ---- the comparison --------------------------------------------------------------------- */

typedef struct comparison {
    const char *text;
    const trace_model *model;
    const moment *moments; /* of the simulator */
    size_t now;
} comparison;

static uint64_t occurrences[TRACE_FAULT_COUNT], overlaps, replacements, compared;
static uint64_t repeats[TRACE_FAULT_COUNT];

#define REQUIRE(c, condition, ...)                                                             \
    do {                                                                                       \
        if (!(condition))                                                                      \
            fail_at(c, #condition, (const int[3]){__VA_ARGS__});                               \
    } while (0)

static void fail_at(const comparison *c, const char *condition, const int where[3])
{
    const trace *t = trace_model_trace(c->model);
    ck_abort_msg("%s: n%d, peer %d, kind %d, after line %u of\n%s", condition, where[0],
                 where[1], where[2], t->events[c->moments[c->now].seq - 1].line, c->text);
}

/* Its event belongs to a command since which the simulator has always had the fault. */
static bool was_set_then(const comparison *c, const trace_fault *f)
{
    size_t i = c->now;
    while (i > 0 && c->moments[i - 1].seq >= f->set->seq)
        if (!c->moments[--i].faults[f->kind][f->node][f->peer])
            return false;
    const trace *t = trace_model_trace(c->model);
    return f->set->seq <= c->moments[c->now].seq &&
           (f->set->kind == SIM_EVENT_COMMAND || f->set->kind == SIM_EVENT_PARTITION ||
            f->set->node_id == f->node) &&
           f->set->line == t->events[c->moments[i].seq - 1].line;
}

/* The history is read at the end of the run, when later faults have taken many of the places.
 */
static void compare_history(const comparison *c)
{
    const moment *real = &c->moments[c->now];
    uint32_t listed[TRACE_FAULT_COUNT][NODES + 1][NODES + 1] = {0};
    for (const trace_fault_span *f = NULL;
         (f = trace_model_fault_during(c->model, real->seq, real->seq, f));) {
        for (const trace_fault *p = f->parts; p < f->parts + f->parts_n; p++) {
            if (!trace_fault_covers(f, p->node, p->peer, real->seq))
                continue;
            const uint32_t earlier = listed[f->kind][p->node][p->peer]++;
            REQUIRE(c, was_set_then(c, p) && p->set->line == f->command->line, p->node);
            REQUIRE(c, !earlier || !trace_fault_kinds[f->kind].has_value, p->node);
        }
    }
    for (int kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
        for (int place = 0; place < (NODES + 1) * (NODES + 1); place++) {
            const int id = place / (NODES + 1);
            const int peer = place % (NODES + 1);
            const uint64_t value = real->faults[kind][id][peer];
            REQUIRE(c, value == UINT64_MAX || !value == !listed[kind][id][peer], id, peer,
                    kind);
        }
    }
}

/* Counts the faults whose place has had the same kind before. */
static void count_repeats(const trace_model *model)
{
    sim_set seen[TRACE_FAULT_COUNT][NODES + 1] = {0};
    for (const trace_fault_span *f = NULL;
         (f = trace_model_fault_during(model, 0, UINT64_MAX, f));) {
        for (const trace_fault *p = f->parts; p < f->parts + f->parts_n; p++) {
            repeats[f->kind] += sim_has(seen[f->kind][p->peer], p->node);
            seen[f->kind][p->peer] |= sim_one(p->node);
        }
    }
}

static void compare_place(const comparison *c, trace_fault_kind kind, sim_id id, sim_id peer)
{
    const uint64_t real = c->moments[c->now].faults[kind][id][peer];
    if (kind == TRACE_FAULT_ENTRY_DAMAGED && real == UINT64_MAX)
        return;
    size_t n;
    const trace_fault *faults = trace_model_faults(c->model, kind, id, peer, &n);
    uint64_t said = 0;
    uint32_t in_force = 0;
    for (size_t i = 0; i < n; i++) {
        if (faults[i].ended)
            continue;
        said |= value_of(&faults[i]);
        in_force++;
        REQUIRE(c, was_set_then(c, &faults[i]), id, peer, (int)kind);
    }
    REQUIRE(c, said == real, id, peer, (int)kind);
    REQUIRE(c, !real == !trace_model_fault(c->model, kind, id, peer), id, peer, (int)kind);
    occurrences[kind] += real && !(c->now && c->moments[c->now - 1].faults[kind][id][peer]);
    overlaps += in_force > 1;
}

static uint64_t seq_of(const trace_event *e)
{
    return e ? e->seq : 0;
}

static void compare_link(const comparison *c, const trace_node *n, sim_id id, sim_id peer)
{
    const moment *real = &c->moments[c->now];
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++)
        if (trace_fault_kinds[kind].is_of_link)
            compare_place(c, kind, id, peer);
    REQUIRE(c, sim_has(n->cut_to, peer) == real->faults[TRACE_FAULT_CUT][id][peer], id, peer);
    const trace_event *any = trace_model_heard(c->model, id, peer, TRACE_ANY_MESSAGE);
    const trace_event *append =
        trace_model_heard(c->model, id, peer, TRACE_REQUESTS(TRACE_RPC_APPEND));
    REQUIRE(c, seq_of(any) == real->heard[id][peer], id, peer);
    REQUIRE(c, seq_of(append) == real->heard_append[id][peer], id, peer);
}

static void compare_moment(const comparison *c)
{
    const moment *real = &c->moments[c->now];
    uint32_t nodes_n;
    const trace_node *nodes = trace_model_nodes(c->model, &nodes_n);
    for (sim_id id = 1; id <= (sim_id)NODES; id++) {
        const trace_node *n = &nodes[id - 1];
        for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++)
            if (!trace_fault_kinds[kind].is_of_link)
                compare_place(c, kind, id, 0);
        REQUIRE(c, n->crashed == real->faults[TRACE_FAULT_DOWN][id][0], id);
        REQUIRE(c, n->paused == real->faults[TRACE_FAULT_PAUSED][id][0], id);
        /* No event says where a write of several entries tears, unless a restart shows it. */
        REQUIRE(c,
                n->durable == real->durable[id] ||
                    (sim_has(real->torn, id) && n->durable < real->durable[id]),
                id);
        replacements += sim_has(real->replaced, id);
        uint64_t latest = 0;
        for (sim_id peer = 0; (peer = sim_next(sim_first_nodes(NODES) & ~sim_one(id), peer));) {
            compare_link(c, n, id, peer);
            latest = real->heard[id][peer] > latest ? real->heard[id][peer] : latest;
        }
        REQUIRE(c, seq_of(trace_model_heard(c->model, id, 0, TRACE_ANY_MESSAGE)) == latest, id);
    }
    compared++;
}

/* A clock has no record of its jumps, but only a jump moves it while time stands still. */
static bool run_step(witness *w, scenario_stepper *stepper, size_t step, bool jumps)
{
    int64_t before[NODES + 1];
    for (sim_id id = 1; id <= (sim_id)NODES; id++)
        before[id] = sim_clock_local(w->cluster, &sim_node_at(w->cluster, id)->clock);
    const bool goes_on = scenario_stepper_run(stepper, step);
    for (sim_id id = 1; jumps && id <= (sim_id)NODES; id++)
        w->skews[id] +=
            sim_clock_local(w->cluster, &sim_node_at(w->cluster, id)->clock) - before[id];
    return goes_on;
}

/* Returns the trace, and *n moments. */
static trace *simulate(const scenario *s, moment *moments, size_t *n)
{
    sim_arena arena = {0};
    trace_header header;
    run_header(s, &(run_options){0}, &arena, &header);
    trace_recorder *recorder = trace_recorder_new(&sim_engine_native, &header, TRACE_TYPED);
    witness w = {0};
    const sim_observer observers[] = {trace_recorder_observer(recorder), {observe, &w}};
    scenario_diagnostics mistakes = {0};
    scenario_outcome outcome;
    sim *t = scenario_cluster(
        s, &(scenario_overrides){.observers = observers, .observers_n = 2}, &mistakes);
    w.cluster = t;
    scenario_stepper *stepper = scenario_stepper_new(s, t, NULL, false, &outcome);
    /* Lost data can lead to a violation, which stops the cluster in the middle of a command. */
    for (*n = 0; *n < scenario_steps_n(s) && *n < STEPS_MAX &&
                 run_step(&w, stepper, *n, scenario_step_at(s, *n).verb == SIM_VERB_SKEW);)
        look_at_simulator(&w, &moments[(*n)++]);
    scenario_outcome_free(&outcome);
    sim_free(t);
    sim_arena_free(&arena);
    return trace_recorder_finish(recorder, "passed", "", 0);
}

static void compare_run(uint64_t seed, moment *moments)
{
    sim_text text = {0};
    generate(seed, &text);
    scenario_diagnostics mistakes = {0};
    scenario *s = scenario_parse("random.scenario", text.at, text.len, NULL, NULL, &mistakes);
    ck_assert_msg(!mistakes.errors, "line %u: %s", mistakes.at[0].line, mistakes.at[0].text);
    size_t n;
    trace *t = simulate(s, moments, &n);
    trace_model *model = trace_model_new(t);
    comparison c = {text.at, model, .moments = moments};
    for (; c.now < n; c.now++) {
        trace_model_seek(model, moments[c.now].seq);
        compare_moment(&c);
        compare_history(&c);
    }
    count_repeats(model);
    trace_model_free(model);
    trace_free(t);
    scenario_free(s);
    scenario_diagnostics_free(&mistakes);
    sim_text_free(&text);
}

static void compare_runs(uint64_t runs)
{
    const uint64_t first = first_seed();
    moment *moments = calloc(STEPS_MAX, sizeof *moments);
    for (uint64_t seed = first; seed < first + runs; seed++)
        compare_run(seed, moments);
    free(moments);
}

START_TEST(a_hundred_runs_agree_after_every_command)
{
    compare_runs(RUNS / 10);
    ck_assert_uint_gt(replacements, 0);
}
END_TEST

START_TEST(a_thousand_runs_with_every_fault_agree_after_every_command)
{
    compare_runs(RUNS);
    for (int kind = 0; kind < TRACE_FAULT_COUNT; kind++) /* the built-in core has no threads */
        ck_assert_msg(occurrences[kind] >= OCCURRENCES_MIN ||
                          kind == TRACE_FAULT_THREAD_STOPPED,
                      "fault %d began only %d times", kind, (int)occurrences[kind]);
    for (int kind = 0; kind < TRACE_FAULT_COUNT; kind++)
        ck_assert_msg(repeats[kind] || kind == TRACE_FAULT_THREAD_STOPPED,
                      "fault %d never came twice in one place", kind);
    ck_assert_uint_ge(overlaps, OCCURRENCES_MIN);
    ck_assert_uint_ge(replacements, OCCURRENCES_MIN);
    ck_assert_uint_ge(compared, (uint64_t)RUNS * COMMANDS * 9 / 10); /* few runs end early */
}
END_TEST

int main(void)
{
    check_set_max_msg_size(1 << 16);
    Suite *s = suite_create("model faults");
    TCase *c = tcase_create("model faults");
    tcase_add_test(c, a_hundred_runs_agree_after_every_command);
    suite_add_tcase(s, c);
    tcase_add_test(suite_slow_cases(s),
                   a_thousand_runs_with_every_fault_agree_after_every_command);
    return suite_main(s);
}
