/* check_twins.c - what the checkers forget is hardly ever missed: of two clusters that go
 * through the same storm one forgets and the other never does.  Forgetting never makes a
 * violation, and it hides one only where an old disk or message brings back what nobody has any
 * more.
 *
 * Here a few requests share their texts (meson.build), so that these go soon.  The storms have
 * all that brings old indexes back: disks that are held, torn, damaged and wiped, news of them
 * that come late, messages that wait, double and overtake, snapshots in many chunks, sessions
 * that ask again. */
#include "sim/checker/checker.h"
#include "sim/cluster.h"
#include "sim/test/storm.h"
#include <assert.h>

enum { STEPS = 250 };

/* What a violation says of itself; where it came from is in its texts, if it is remembered. */
typedef struct verdict {
    const char *invariant; /* NULL: none */
    sim_id node;
    uint64_t seq;
} verdict;

typedef struct twin {
    sim *t;
    verdict verdict;
    bool spoilt; /* an entry's text */
} twin;

typedef struct twins {
    storm storm;
    sim_engine engine;
    twin forgets, keeps;
    bool parted; /* different things happen to them */
} twins;

/* ---- two clusters in one storm ------------------------------------------------------------
 */

/* An engine whose messages all wait for the disk, as a leader's need not (thesis 10.2.1). */
static const sim_actions *wait_with_all(void *self)
{
    const sim_actions *todo = sim_engine_native.outbox(self);
    for (uint32_t i = 0; i < todo->n; i++)
        if (todo->at[i].kind == SIM_DO_SEND)
            ((sim_action *)todo->at)[i].after_writes = true;
    return todo;
}

/* An entry says what it said when it was made: its text has not become another's. */
static void listen(void *self, const sim_event *n)
{
    twin *w = self;
    if (n->kind == SIM_EVENT_VIOLATION)
        w->verdict = (verdict){n->as.violation.invariant, n->node, n->seq};
    if (n->kind != SIM_EVENT_APPEND)
        return;
    for (uint32_t i = 0; i < n->as.append.n; i++) {
        const sim_entry *e = &n->as.append.entries[i];
        w->spoilt |= sim_entry_checksum(e->kind, e->data, e->bytes) != e->checksum;
    }
}

static void begin(twins *w, uint64_t seed, const char *bug)
{
    *w = (twins){.forgets.t = NULL};
    sim_config config = storm_config(&w->storm, seed);
    const char *const bugs[] = {bug, NULL};
    config.bugs = bugs;
    config.engine = &w->engine;
    w->engine = sim_engine_native;
    if (seed / (5 * HARMS) % 2)
        w->engine.outbox = wait_with_all;
    config.options.snapshot_every = seed % 3 ? 3 + roll(&w->storm, 18) : 0;
    config.observers_n = 1;
    twin *const both[] = {&w->forgets, &w->keeps};
    for (int i = 0; i < 2; i++) {
        const sim_observer observer = {.event = listen, .self = both[i]};
        config.observers = &observer;
        both[i]->t = sim_new(&config, NULL);
        assert(both[i]->t);
    }
    sim_check_keep_all(w->keeps.t->check);
}

static void step(twins *w, harm_kind harm)
{
    storm *s = &w->storm;
    const sim_random dice = s->dice;
    s->t = w->keeps.t;
    act_roughly(s, harm);
    const sim_random after = s->dice;
    s->dice = dice;
    s->t = w->forgets.t;
    act_roughly(s, harm);
    w->parted |= s->dice.n != after.n;
}

/* It found nothing, as it has forgotten what that would be compared with. */
static bool is_missed(const twins *w)
{
    return w->keeps.verdict.invariant && !w->forgets.verdict.invariant && !w->forgets.spoilt;
}

static bool is_same(const twins *w)
{
    const verdict *a = &w->forgets.verdict, *b = &w->keeps.verdict;
    if (w->forgets.spoilt || w->parted)
        return false;
    if (!a->invariant || !b->invariant)
        return a->invariant == b->invariant &&
               sim_digest(w->forgets.t) == sim_digest(w->keeps.t);
    return strcmp(a->invariant, b->invariant) == 0 && a->node == b->node && a->seq == b->seq;
}

static const char *said(const sim *t)
{
    static char text[2][700];
    static int which;
    const sim_violation_info *v = sim_violation(t);
    which = !which;
    if (!v)
        return "nothing";
    snprintf(text[which], sizeof text[which], "%s at event %" PRIu64 ": %s; %s", v->invariant,
             v->seq, v->one, v->other);
    return text[which];
}

typedef struct tally {
    uint64_t runs, violated, missed, differing;
    uint64_t bytes, all_bytes; /* of the checker that forgets, and of the other */
} tally;

static harm_kind harm_of(storm *s, uint64_t seed)
{
    const harm_kind harm = (harm_kind)(seed / 5 % HARMS);
    if (harm == HARM_TO_ONE)
        s->victim = 1;
    return harm == HARM_TO_ONE && s->nodes < 3 ? NO_HARM : harm;
}

/* In step with each other to the end, or until one of them finds something. */
static void go_through(uint64_t seed, const char *bug, tally *sum)
{
    twins w;
    begin(&w, seed, bug);
    const harm_kind harm = harm_of(&w.storm, seed);
    int i = 0;
    while (i++ < STEPS && is_same(&w) && !w.keeps.verdict.invariant)
        step(&w, harm);
    const bool cries_wolf = w.keeps.verdict.invariant && !bug && harm == NO_HARM;
    sum->missed += is_missed(&w);
    if ((!is_same(&w) && !is_missed(&w)) || cries_wolf) {
        fprintf(stderr, "seed %" PRIu64 ", %s, step %d: %s; but with all in mind %s\n", seed,
                bug ? bug : "no bug", i, said(w.forgets.t), said(w.keeps.t));
        sum->differing++;
    }
    sum->runs++;
    sum->violated += w.keeps.verdict.invariant != NULL;
    sum->bytes += sim_check_bytes(w.forgets.t->check);
    sum->all_bytes += sim_check_bytes(w.keeps.t->check);
    sim_free(w.forgets.t);
    sim_free(w.keeps.t);
}

static void go_through_many(const char *bug, uint64_t first, uint64_t last, tally *sum)
{
    for (uint64_t seed = first; seed <= last; seed++)
        go_through(seed, bug, sum);
}

/* ---- runs -------------------------------------------------------------------------------- */

enum { GOOD = 50, BAD = 3 };

START_TEST(a_run_is_judged_the_same)
{
    tally sum = {0};
    go_through_many(NULL, 1, GOOD, &sum);
    ck_assert_uint_eq(sum.differing, 0);
    ck_assert_uint_eq(sum.missed, 0);
    ck_assert_uint_lt(sum.bytes, sum.all_bytes - sum.all_bytes / 10);
}
END_TEST

START_TEST(a_planted_bug_is_found_all_the_same)
{
    tally sum = {0};
    const char *const *names = sim_engine_native.bug_names;
    for (size_t i = 0; names[i]; i++)
        go_through_many(names[i], 1 + i * BAD, (i + 1) * BAD, &sum);
    ck_assert_uint_eq(sum.differing, 0);
    ck_assert_uint_gt(sum.violated, 50);
    ck_assert_uint_le(sum.missed, sum.violated / 50);
}
END_TEST

static Suite *suite(void)
{
    Suite *s = suite_create("check twins");
    TCase *t = tcase_create("twins");
    suite_add_tcase(s, t);
    tcase_add_test(t, a_run_is_judged_the_same);
    if (sim_engine_native.bug_names[0])
        tcase_add_test(suite_slow_cases(s), a_planted_bug_is_found_all_the_same);
    return s;
}

static uint64_t tell_of(const char *bug, uint64_t first, uint64_t last)
{
    tally sum = {0};
    go_through_many(bug, first, last, &sum);
    printf("%-30s %8" PRIu64 " runs, %8" PRIu64 " violated, %8" PRIu64 " missed, %" PRIu64
           " differing\n",
           bug ? bug : "no bug", sum.runs, sum.violated, sum.missed, sum.differing);
    fflush(stdout);
    return sum.differing;
}

/* With two numbers: all these seeds, good and with each bug.  With a third, that bug only. */
static int run_for_long(uint64_t first, uint64_t last, const char *only)
{
    const char *const *names = sim_engine_native.bug_names;
    uint64_t differing = !only || strcmp(only, "none") == 0 ? tell_of(NULL, first, last) : 0;
    for (size_t i = 0; names[i]; i++)
        if (!only || strcmp(only, names[i]) == 0)
            differing += tell_of(names[i], first, last);
    return differing ? EXIT_FAILURE : EXIT_SUCCESS;
}

int main(int argc, char **argv)
{
    if (argc > 2)
        return run_for_long(strtoull(argv[1], NULL, 10), strtoull(argv[2], NULL, 10), argv[3]);
    return suite_main(suite());
}
