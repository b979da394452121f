/* service.c - finds the measures, such as the outage, in which a drill (drill.h) shows the new
 * build to be worse or better than the old one.
 *
 * A pair is the drill's run with one seed on both builds.  A claim, such as "the new build has
 * the longer outage", is tested by playing pairs until a sign test (sign_test.h) has enough
 * evidence, or gives up.  A claim that the drill's own seed suggests takes these steps:
 *
 *     1. trial seeds show that it is promising
 *     2. each part of the drill is removed if the claim survives that
 *     3. other lengths of the fault must not reverse it
 *     4. fresh seeds prove it */
#include "tools/wavetank/fuzz/service.h"
#include "scenarios/search/story.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "tools/wavetank/fuzz/build_runs.h"
#include "tools/wavetank/fuzz/sign_test.h"
#include "traces/measures/measurement.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
    SEEDS_MAX = 1000,  /* of one test, which gives up long before */
    PROMISING = 30,    /* the evidence for which a drill is worth simplifying */
    STILL_THERE = 9,   /* and for which a simpler one is kept */
    LENGTH_SEEDS = 12, /* for each other length of a fault */
    CLAIMS = 2 * SIM_MEASURE_COUNT,
};

/* A smaller change does not count.  They are in microseconds, or in hundredths of a count. */
static const uint64_t floors[SIM_MEASURE_COUNT] = {
    [SIM_MEASURE_AWAIT] = 2000,          [SIM_MEASURE_OUTAGE] = 20000,
    [SIM_MEASURE_UNSERVED_WRITES] = 150, [SIM_MEASURE_WRITE_LATENCY] = 1000,
    [SIM_MEASURE_ELECTIONS] = 25,        [SIM_MEASURE_CATCH_UP] = 10000,
    [SIM_MEASURE_MESSAGES] = 1000,       [SIM_MEASURE_UNSERVED_READS] = 150,
    [SIM_MEASURE_READ_LATENCY] = 1000,
};

/* That one build has the higher values of a measure. */
typedef struct claim {
    sim_measure_kind kind;
    build_side high, low;
} claim;

/* Numbers the claims from 0 to CLAIMS - 1: for each measure, "worse" and then "better". */
static claim claim_at(int i)
{
    const build_side high = i % 2 ? BUILD_OLD : BUILD_NEW;
    return (claim){.kind = (sim_measure_kind)(i / 2), .high = high, .low = builds_other(high)};
}

static const char *direction_of(build_side high)
{
    return high == BUILD_NEW ? FINDING_WORSE : FINDING_BETTER;
}

static search_verdict verdict_of(claim c)
{
    search_verdict v = {0};
    search_begin_verdict(&v, VERDICT_STUCK, direction_of(c.high), "");
    search_append_line(v.cause, " ");
    search_append_line(v.cause, sim_measure_table[c.kind].name);
    return v;
}

/* ---- pairs of runs ----------------------------------------------------------------------- */

typedef struct pair {
    uint64_t text_hash, seed;
    build_measures of[BUILDS];
} pair;

/* Keeps the pairs that it has played, because the claims about one drill mostly ask for the
 * same ones. */
typedef struct player {
    const volatile bool *stop;
    bool has_given_up; /* `stop` was set, so the latest pair may be cut short */
    sim_text *failing; /* as in service_client; may be NULL */
    pair *played;
    size_t n, capacity;
} player;

/* The result is valid until the next call. */
static const pair *play(player *p, const char *text, uint64_t seed)
{
    const uint64_t hash = sim_hash_bytes(0, text, strlen(text));
    for (size_t i = 0; i < p->n; i++)
        if (p->played[i].text_hash == hash && p->played[i].seed == seed)
            return &p->played[i];
    SIM_APPEND(p->played, p->n, p->capacity, (pair){.text_hash = hash, .seed = seed});
    pair *added = &p->played[p->n - 1];
    for (build_side side = 0; side < BUILDS; side++)
        builds_measure(side, &(build_trial){.text = text, .stop = p->stop}, seed,
                       &added->of[side]);
    p->has_given_up |= p->stop && *p->stop;
    if (p->failing && !p->failing->len && added->of[BUILD_NEW].harm &&
        !added->of[BUILD_OLD].harm)
        builds_put_with_seed(text, seed, p->failing);
    return added;
}

/* In the units of `floors`. */
static uint64_t value_of(const pair *runs, build_side side, sim_measure_kind kind)
{
    return runs->of[side].values[kind].value * (sim_measure_table[kind].is_duration ? 1 : 100);
}

/* A `catch_up` of zero only says that there was nothing to catch up on. */
static bool has_both(const pair *runs, sim_measure_kind kind)
{
    return runs->of[BUILD_NEW].has[kind] && runs->of[BUILD_OLD].has[kind] &&
           (kind != SIM_MEASURE_CATCH_UP ||
            (value_of(runs, BUILD_NEW, kind) && value_of(runs, BUILD_OLD, kind)));
}

/* By at least the measure's floor, and by at least a tenth. */
static bool is_above(uint64_t high, uint64_t low, sim_measure_kind kind)
{
    return high >= low + floors[kind] && high >= low + (low / 10);
}

static bool supports(const pair *runs, claim c)
{
    return has_both(runs, c.kind) && !runs->of[c.low].values[c.kind].is_lower_bound &&
           is_above(value_of(runs, c.high, c.kind), value_of(runs, c.low, c.kind), c.kind);
}

/* ---- evidence ---------------------------------------------------------------------------- */

/* One build's part in all pairs of a test. */
typedef struct totals {
    uint64_t sum[SIM_MEASURE_COUNT];
    uint32_t values[SIM_MEASURE_COUNT], lower_bounds[SIM_MEASURE_COUNT];
    uint32_t successes, refusals;
} totals;

typedef struct evidence {
    sign_test test;
    totals of[BUILDS];
} evidence;

static void add_pair(evidence *e, const pair *runs, claim c)
{
    e->test.pairs++;
    e->test.wins += supports(runs, c);
    e->test.losses += supports(runs, (claim){c.kind, c.low, c.high});
    for (build_side side = 0; side < BUILDS; side++) {
        totals *t = &e->of[side];
        t->successes += runs->of[side].successes;
        t->refusals += runs->of[side].refusals;
        for (sim_measure_kind kind = 0; kind < SIM_MEASURE_COUNT; kind++) {
            t->sum[kind] += value_of(runs, side, kind);
            t->values[kind] += runs->of[side].has[kind];
            t->lower_bounds[kind] += runs->of[side].values[kind].is_lower_bound;
        }
    }
}

static uint64_t mean_of(const totals *t, sim_measure_kind kind)
{
    return t->values[kind] ? (t->sum[kind] + (t->values[kind] / 2)) / t->values[kind] : 0;
}

static bool has_higher_mean(const totals *one, const totals *other, sim_measure_kind kind)
{
    return is_above(mean_of(one, kind), mean_of(other, kind), kind);
}

/* Whether the build with the lower values owes them to work that it has left undone.  A leader
 * that refuses to be removed causes no outage, and a cluster that commits nothing during a
 * fault has nothing to catch up on. */
static bool low_does_less(const evidence *e, claim c)
{
    const totals *low = &e->of[c.low];
    const totals *high = &e->of[c.high];
    const uint32_t by_chance = e->test.pairs / 10;
    if (low->successes + by_chance < high->successes ||
        low->refusals > high->refusals + by_chance)
        return true;
    if (c.low == BUILD_OLD && c.kind != SIM_MEASURE_MESSAGES && c.kind != SIM_MEASURE_CATCH_UP)
        return false; /* the others do not grow with the work that is done */
    return has_higher_mean(low, high, SIM_MEASURE_UNSERVED_WRITES) ||
           has_higher_mean(low, high, SIM_MEASURE_OUTAGE) ||
           low->lower_bounds[SIM_MEASURE_CATCH_UP] >
               high->lower_bounds[SIM_MEASURE_CATCH_UP] + by_chance;
}

/* Whether a claim that has passed its sign test is worth reporting. */
static bool matters(const evidence *e, claim c)
{
    const totals *low = &e->of[c.low];
    const totals *high = &e->of[c.high];
    if (!has_higher_mean(high, low, c.kind) || low_does_less(e, c))
        return false;
    if (c.high == BUILD_NEW)
        return true;
    /* `better` may be taken for a permission, so it needs more. */
    const bool is_tenth_lower = mean_of(low, c.kind) * 10 <= mean_of(high, c.kind) * 9;
    const bool is_exact = !low->lower_bounds[c.kind];
    const bool serves_as_many =
        low->sum[SIM_MEASURE_UNSERVED_WRITES] <= high->sum[SIM_MEASURE_UNSERVED_WRITES];
    return is_tenth_lower && is_exact && serves_as_many;
}

/* Plays the seeds from `first` on, and returns whether the evidence has reached `wanted`.  If a
 * build crashes or breaks an invariant, its mean is unknown, and so is the change. */
static bool gather(player *p, const char *text, uint64_t first, claim c, double wanted,
                   evidence *e)
{
    *e = (evidence){0};
    while (!p->has_given_up && !sign_test_is_futile(&e->test)) {
        if (sign_test_evidence(&e->test) >= wanted)
            return matters(e, c);
        assert(e->test.pairs < SEEDS_MAX);
        const pair *runs = play(p, text, first + e->test.pairs);
        if (!runs->of[BUILD_NEW].is_whole || !runs->of[BUILD_OLD].is_whole)
            break;
        add_pair(e, runs, c);
    }
    return false;
}

/* The first seed of the proof. */
static uint64_t first_fresh_seed(uint64_t seed)
{
    return seed < UINT64_MAX - (UINT64_C(2) * SEEDS_MAX) ? seed + 1 : 1;
}

/* The first seed of the tests before the proof, which share no seed with it. */
static uint64_t first_trial_seed(uint64_t seed)
{
    return first_fresh_seed(seed) + SEEDS_MAX;
}

/* ---- a drill ----------------------------------------------------------------------------- */

typedef struct comparison {
    const search_space *space;
    player player;
    sim_text text; /* of the drill that was tested last */
    evidence evidence;
} comparison;

static const char *write_drill(comparison *drill_test, const search_run *run)
{
    sim_text_clear(&drill_test->text);
    search_run_write(drill_test->space, run, &drill_test->text);
    return drill_test->text.at;
}

/* Whether the trial seeds give this much evidence for the claim, and the change matters(). */
static bool try_claim(comparison *drill_test, const search_run *run, claim c, double wanted)
{
    const char *text = write_drill(drill_test, run);
    return gather(&drill_test->player, text, first_trial_seed(run->seed), c, wanted,
                  &drill_test->evidence);
}

static bool prove_claim(comparison *drill_test, const search_run *run, claim c)
{
    const char *text = write_drill(drill_test, run);
    return gather(&drill_test->player, text, first_fresh_seed(run->seed), c, SIGN_TEST_PROOF,
                  &drill_test->evidence);
}

static void simplify(comparison *drill_test, search_run *run, claim c)
{
    for (uint32_t part = 0; part < DRILL_PARTS; part++) {
        search_run simpler = *run;
        if (!search_simplify_drill(&simpler, part))
            continue;
        if (try_claim(drill_test, &simpler, c, STILL_THERE))
            *run = simpler;
    }
}

/* Whether the other build has the higher values, both in the mean and with clearly more seeds.
 */
static bool is_reversed(player *p, const char *text, uint64_t first, claim c)
{
    evidence e = {0};
    for (uint64_t i = 0; i < LENGTH_SEEDS && !p->has_given_up; i++) {
        const pair *runs = play(p, text, first + i);
        if (runs->of[BUILD_NEW].is_whole && runs->of[BUILD_OLD].is_whole)
            add_pair(&e, runs, c);
    }
    return e.test.losses > 2 * (e.test.wins + 1) &&
           has_higher_mean(&e.of[c.low], &e.of[c.high], c.kind);
}

/* With a back-off, the build whose next attempt happens to follow the repair wins with every
 * seed.  A fault of another length then favors the other build. */
static bool depends_on_length(comparison *drill_test, search_run run, claim c)
{
    if (!search_drill_has_fault(&run.drill))
        return false;
    for (run.drill.length++; run.drill.length < DRILL_LENGTHS; run.drill.length++) {
        const char *text = write_drill(drill_test, &run);
        if (is_reversed(&drill_test->player, text, first_trial_seed(run.seed), c))
            return true;
    }
    return false;
}

static void put_mean(const evidence *e, build_side side, sim_measure_kind kind, sim_text *out)
{
    sim_text_put(out, e->of[side].lower_bounds[kind] ? ">" : "");
    measure_put_value(kind, mean_of(&e->of[side], kind), out);
}

static void put_message(const evidence *e, const search_run *run, claim c, sim_text *out)
{
    sim_text_format(out, "%s: ", sim_measure_table[c.kind].name);
    put_mean(e, BUILD_OLD, c.kind, out);
    sim_text_put(out, " -> ");
    put_mean(e, BUILD_NEW, c.kind, out);
    if (c.kind == SIM_MEASURE_AWAIT) {
        sim_text_put(out, " until ");
        search_describe_timing(&run->drill, out);
        sim_text_put(out, " at the end,");
    }
    sim_text_put(out, " when ");
    search_describe_drill(&run->drill, out);
    if (run->voters != DRILL_USUAL_VOTERS)
        sim_text_format(out, ", with %" PRIu32 " voters", run->voters);
    sim_text_format(out, "; %s with %" PRIu32 " of %" PRIu32 " seeds, %s with %" PRIu32,
                    direction_of(c.high), e->test.wins, e->test.pairs, direction_of(c.low),
                    e->test.losses);
}

static void report(const comparison *drill_test, const search_run *run, claim c,
                   const service_client *client)
{
    service_change change = {
        .verdict = verdict_of(c),
        .seeds = {first_fresh_seed(run->seed), drill_test->evidence.test.pairs},
        .text = drill_test->text.at};
    sim_text words = {0};
    put_message(&drill_test->evidence, run, c, &words);
    search_append_line(change.verdict.message, words.at);
    builds_name(&change.verdict);
    sim_text_clear(&words);
    sim_text_format(&words, "the new build is %s in %s when ", direction_of(c.high),
                    sim_measure_table[c.kind].name);
    search_describe_drill(&run->drill, &words);
    search_outline outline;
    search_outline_clear(&outline);
    search_name_failure(&outline, words.at);
    sim_text_clear(&words);
    search_write_story(drill_test->text.at, &outline, &words);
    change.story = words.at;
    client->report(run->seed, &change);
    sim_text_free(&words);
}

static void examine(comparison *drill_test, search_run run, claim c,
                    const service_client *client)
{
    /* A build that needs longer for the timed step would also send more heartbeats meanwhile.
     */
    if (c.kind != SIM_MEASURE_AWAIT)
        search_drop_timed_step(&run);
    if (!try_claim(drill_test, &run, c, PROMISING))
        return;
    *client->proving = run.seed;
    search_run simple = run;
    simplify(drill_test, &simple, c);
    /* The whole drill gets its turn only if the proof fails with the simple one.  A claim that
     * another length of the fault reverses is dropped altogether. */
    const search_run *const drills[] = {&simple, &run};
    bool is_proved = false;
    for (size_t i = 0; i < sizeof drills / sizeof drills[0] && !is_proved; i++) {
        if (depends_on_length(drill_test, *drills[i], c))
            break;
        is_proved = prove_claim(drill_test, drills[i], c);
        if (is_proved)
            report(drill_test, drills[i], c, client);
    }
    /* If the stop has cut the proof short, the seed stays, for campaign.unconfirmed_seed. */
    const bool was_cut_short = !is_proved && drill_test->player.has_given_up;
    if (!was_cut_short)
        *client->proving = 0;
}

void service_compare(const search_space *space, const search_run *run,
                     const service_client *client)
{
    comparison drill_test = {.space = space, .player.stop = space->stop};
    search_run_write(space, run, &drill_test.text);
    const pair own = *play(&drill_test.player, drill_test.text.at, run->seed);
    drill_test.player.failing = client->failing;
    for (int i = 0; i < CLAIMS; i++) {
        const claim c = claim_at(i);
        const search_verdict suspected = verdict_of(c);
        if (supports(&own, c) && client->is_wanted(suspected.cause))
            examine(&drill_test, *run, c, client);
    }
    sim_text_free(&drill_test.text);
    free(drill_test.player.played);
}

/* ---- a stored scenario ------------------------------------------------------------------- */

/* CLAIMS if there is none. */
static int claim_with_cause(const char *cause)
{
    int i = 0;
    for (; i < CLAIMS; i++) {
        const search_verdict v = verdict_of(claim_at(i));
        if (strcmp(v.cause, cause) == 0)
            break;
    }
    return i;
}

bool service_has_cause(const char *cause)
{
    return claim_with_cause(cause) < CLAIMS;
}

void service_judge(const char *text, uint64_t seed, const char *cause, search_verdict *out)
{
    assert(service_has_cause(cause));
    const claim c = claim_at(claim_with_cause(cause));
    player p = {0};
    evidence e;
    bool holds = true; /* `better` is taken on trust */
    if (c.high == BUILD_NEW)
        holds = gather(&p, text, first_fresh_seed(seed), c, SIGN_TEST_PROOF, &e);
    *out = holds ? verdict_of(c) : (search_verdict){.result = VERDICT_PASSED};
    free(p.played);
}
