/* test_model_transit.c - why a message waits, and what a request waits for, in random
 * scenarios.
 *
 * Each scenario runs one command at a time.  After each, the test notes what the simulator says
 * about every message in flight.  The model must say the same from the trace, or "unknown". The
 * paths of the same runs must keep what paths.h promises. */
#include "scenarios/lang/stepper.h"
#include "scenarios/run/test/random_runs.h"
#include "sim/base/memory.h"
#include "sim/node/node.h"
#include "traces/model/paths.h"

enum { RUNS = 400, COMMANDS = 24 };

static const char *const lines[] = {
    "isolate A",
    "cut A -> B",
    "heal",
    "heal",
    "link A <-> B loss 50%",
    "link A -> B latency 80ms",
    "hold A -> B",
    "release A -> B",
    "delay A -> B 200ms",
    "drop A -> B",
    "pause A",
    "resume A",
    "crash A",
    "restart A",
    "disk A slow 90ms",
    "disk A ok",
    "hold disk A",
    "release disk A",
    "propose A \"add 1\"",
    "read A \"get\"",
    "request ann \"add 1\"",
    "heartbeat A",
    "timeout A",
    "settle",
    "advance 2ms",
    "advance 2ms",
    "advance 70ms",
    "advance 70ms",
    "advance 400ms",
};
static const char *const without_tcp[] = {"duplicate A -> B", "hold A -> B AppendEntries",
                                          "hold N"};
static const char *const loads[] = {"load \"add 1\" every 40ms",
                                    "load \"add 1\" every 40ms to A B",
                                    "load bob \"add 1\" every 40ms at A timeout 150ms",
                                    "load cy read \"get\" every 40ms timeout 300ms"};

static void generate(uint64_t seed, sim_text *text)
{
    uint64_t state = seed;
    sim_text_format(text, "cluster 3\ntolerant\noption network %s\npreset elected n1\n",
                    seed % 2 ? "tcp" : "messages");
    RANDOM_LINE(&state, loads, text);
    for (int i = 0; i < COMMANDS; i++) {
        if (seed % 2 == 0 && draw(&state, 10) == 0)
            RANDOM_LINE(&state, without_tcp, text);
        RANDOM_LINE(&state, lines, text);
    }
}

/* ---- the simulator's view ---- */

typedef struct sighting {
    uint64_t seq;
    sim_us at_us;           /* may be after a retransmission, which has no event */
    sim_queued_message is;  /* its `message` is gone */
    bool is_between_events; /* the clock has moved on, and a delay may have ended since */
} sighting;

typedef struct witness {
    uint64_t seq;
    sim_us at;
    sighting *seen;
    size_t n, capacity;
} witness;

static void observe(void *self, const sim_event *e)
{
    witness *w = self;
    w->seq = e->seq;
    w->at = e->at;
}

static void look(witness *w, const sim *t)
{
    sim_queued_message message;
    for (uint64_t cursor = 0; sim_queue_next(t, &cursor, &message);) {
        w->seen = sim_grow(w->seen, &w->capacity, w->n + 1, sizeof *w->seen);
        w->seen[w->n++] = (sighting){w->seq, t->now, message, t->now != w->at};
    }
}

static trace *simulate(const scenario *s, witness *w)
{
    sim_arena arena = {0};
    trace_header header;
    run_header(s, &(run_options){0}, &arena, &header);
    trace_recorder *recorder = trace_recorder_new(&sim_engine_native, &header, TRACE_TYPED);
    const sim_observer observers[] = {trace_recorder_observer(recorder), {observe, w}};
    scenario_diagnostics mistakes = {0};
    scenario_outcome outcome;
    sim *t = scenario_cluster(
        s, &(scenario_overrides){.observers = observers, .observers_n = 2}, &mistakes);
    scenario_stepper *stepper = scenario_stepper_new(s, t, NULL, false, &outcome);
    for (size_t i = 0; i < scenario_steps_n(s) && scenario_stepper_run(stepper, i); i++)
        look(w, t);
    scenario_outcome_free(&outcome);
    sim_free(t);
    sim_arena_free(&arena);
    return trace_recorder_finish(recorder, "passed", "", 0);
}

/* ---- messages ---- */

static uint64_t answers[TRACE_TRANSIT_UNKNOWN + 1], just_left;

static bool agrees(const sighting *s, trace_transit why)
{
    const sim_queued_message *is = &s->is;
    const bool has_fault = why.fault.set != NULL;
    switch (why.state) {
    case TRACE_TRANSIT_FLYING:
        return !is->held && !is->delayed && !is->paused;
    case TRACE_TRANSIT_HELD:
        return is->held && !is->stalled && has_fault;
    case TRACE_TRANSIT_DELAYED:
        return (is->delayed || s->is_between_events) && has_fault;
    case TRACE_TRANSIT_STALLED:
        /* On a lossy link, a retransmission that has just got through leaves no sign. */
        just_left += !is->stalled;
        return has_fault && (is->stalled || (why.until_us && why.until_us <= s->at_us) ||
                             (why.fault.kind == TRACE_FAULT_LOSSY && !is->held));
    case TRACE_TRANSIT_BEHIND:
        return (is->stalled || s->is_between_events) && has_fault;
    case TRACE_TRANSIT_PAUSED:
        return is->paused && why.fault.kind == TRACE_FAULT_PAUSED;
    case TRACE_TRANSIT_UNKNOWN:
        return true;
    case TRACE_TRANSIT_ARRIVED:
    case TRACE_TRANSIT_LOST:
        break;
    }
    return false;
}

static void compare_messages(trace_model *m, const witness *w, const char *text)
{
    for (const sighting *s = w->seen; s && s < w->seen + w->n; s++) {
        uint32_t n;
        trace_model_seek(m, s->seq);
        const trace_in_flight *f = trace_model_queue(m, &n);
        for (; n && f->id != s->is.id; n--)
            f++;
        const trace_transit why =
            n ? trace_model_transit_of(m, f) : (trace_transit){.state = TRACE_TRANSIT_LOST};
        if (!agrees(s, why))
            ck_abort_msg("the model gives #%d the state %d after event %d in\n%s",
                         (int)s->is.id, why.state, (int)s->seq, text);
        answers[why.state]++;
    }
}

/* ---- paths ---- */

static uint64_t kinds[TRACE_LEG_SKIPPED + 1];

static bool is_sound(const trace_path_leg *leg)
{
    kinds[leg->kind]++;
    return leg->began <= leg->ended && leg->from_us <= leg->to_us &&
           (!leg->fault.set || leg->fault.set <= leg->ended) &&
           (!leg->send || leg->send <= leg->ended);
}

static void check_path(trace_path *p, sim_us from_us, sim_us to_us, const char *text)
{
    bool holds = true;
    sim_us at_us = from_us;
    for (size_t i = 0; i < p->legs_n; i++) {
        holds &= is_sound(&p->legs[i]) && p->legs[i].from_us == at_us &&
                 (!i || p->legs[i].began == p->legs[i - 1].ended);
        at_us = p->legs[i].to_us;
    }
    for (size_t i = 0; i < p->lacking_n; i++)
        holds &= is_sound(&p->lacking[i]) && p->lacking[i].voter &&
                 p->lacking[i].from_us >= from_us && p->lacking[i].to_us <= to_us;
    sim_us spells_us = 0;
    for (trace_spell s = {0}; trace_path_next_spell(p, &s);) {
        spells_us += s.to_us - s.from_us;
        holds &= s.obstacles_n > 0;
    }
    if (!holds || at_us != to_us || spells_us != to_us - from_us)
        ck_abort_msg("the path from %d to %d us ends at %d, or has a wrong leg, in\n%s",
                     (int)from_us, (int)to_us, (int)at_us, text);
    trace_path_free(p);
}

static void check_paths(const trace_model *m, const char *text)
{
    const trace *t = trace_model_trace(m);
    trace_path path;
    trace_outages all;
    trace_outages_find(t, t->events_n, &all);
    for (size_t i = 0; i < all.n; i++) {
        trace_path_of_outage(m, &all.at[i], &path);
        check_path(&path, all.at[i].gap->began, all.at[i].gap->ended, text);
    }
    const sim_service_client *client = all.service->clients;
    for (const sim_turn *turn = client->turns; turn && turn < client->turns + client->turns_n;
         turn++) {
        if (turn->fate != SIM_TURN_SERVED)
            continue;
        trace_path_of_turn(m, client, turn, t->events_n, &path);
        check_path(&path, turn->due, turn->ended, text);
    }
    trace_outages_free(&all);
}

static void compare_runs(uint64_t runs)
{
    for (uint64_t seed = first_seed(); seed < first_seed() + runs; seed++) {
        sim_text text = {0};
        generate(seed, &text);
        scenario_diagnostics mistakes = {0};
        scenario *s =
            scenario_parse("random.scenario", text.at, text.len, NULL, NULL, &mistakes);
        ck_assert_msg(!mistakes.errors, "line %u: %s", mistakes.at[0].line,
                      mistakes.at[0].text);
        witness w = {0};
        trace *t = simulate(s, &w);
        trace_model *m = trace_model_new(t);
        compare_messages(m, &w, text.at);
        check_paths(m, text.at);
        trace_model_free(m);
        trace_free(t);
        free(w.seen);
        scenario_free(s);
        scenario_diagnostics_free(&mistakes);
        sim_text_free(&text);
    }
}

START_TEST(forty_runs_agree_with_the_simulator)
{
    compare_runs(RUNS / 10);
    ck_assert_uint_gt(answers[TRACE_TRANSIT_STALLED], 0);
}
END_TEST

START_TEST(many_runs_have_every_answer_and_few_unknown_ones)
{
    compare_runs(RUNS);
    uint64_t known = 0;
    for (int state = TRACE_TRANSIT_HELD; state < TRACE_TRANSIT_UNKNOWN; state++) {
        ck_assert_msg(answers[state] > 0, "no message had the state %d", state);
        known += answers[state];
    }
    ck_assert_uint_lt(answers[TRACE_TRANSIT_UNKNOWN] * 100, known);
    ck_assert_uint_lt(just_left * 200, answers[TRACE_TRANSIT_STALLED]);
    for (int kind = 0; kind <= TRACE_LEG_SKIPPED; kind++)
        ck_assert_msg(kinds[kind] > 0 || kind == TRACE_LEG_APPLY, "no leg had the kind %d",
                      kind);
}
END_TEST

int main(void)
{
    check_set_max_msg_size(1 << 16);
    Suite *s = suite_create("model transit");
    TCase *c = tcase_create("model transit");
    tcase_add_test(c, forty_runs_agree_with_the_simulator);
    suite_add_tcase(s, c);
    tcase_add_test(suite_slow_cases(s), many_runs_have_every_answer_and_few_unknown_ones);
    return suite_main(s);
}
