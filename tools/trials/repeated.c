/* repeated.c - random runs, and the trials that repeat a run to test a declaration. */
#include "sim/engines/outside/outside.h"
#include "tools/trials/trials.h"

bool try_random_runs(trial *a)
{
    random_runs *runs = &a->session->random;
    check_random_runs(runs);
    if (runs->contradiction.len)
        sim_text_put(&a->contradiction, runs->contradiction.at);
    if (runs->crash.len)
        sim_text_put(&a->wrong, runs->crash.at);
    a->script_fails = true;
    if (runs->script.len)
        sim_text_put(&a->script, runs->script.at);
    if (runs->violation.len)
        sim_text_format(&a->remark, "; %s, so run `wavetank fuzz`", runs->violation.at);
    if (runs->unsupported)
        sim_text_format(&a->remark, "; not judged: %u of %u runs, which ended as unsupported",
                        runs->unsupported, runs->made);
    return !runs->crash.len;
}

static bool differs(trial *a, const char *how)
{
    sim_text_format(
        &a->wrong,
        "%s the second time: it looks at a clock, rolls dice of its own, or walks a "
        "table in no order (or greet with \"deterministic\": false)",
        how);
    a->script_fails = true;
    /* The library of a plug-in that has gone wrong before may read memory that it has not set.
     */
    const session *s = a->session;
    if (!outside_is_process(a->engine) && (s->wrong || s->random.violation.len))
        return false;
    return trial_refute(
        a, CONTRADICTS_REPEATABLE,
        "the engine declares that it is deterministic, but answers the same calls "
        "differently");
}

static bool accept_course(trial *a, run_course course, const char *difference)
{
    if (course == RUN_COURSE_DIFFERS)
        return differs(a, difference);
    sim_text_clear(&a->script); /* no single run shows it */
    return course <= RUN_COURSE_SAME ||
           trial_refute(a, CONTRADICTS_RESET,
                        "the engine declares `reset`, but a run takes another course after a "
                        "reset than in a new process");
}

/* Three leaders take turns, so that every node has inputs of every kind.  It demands nothing,
 * because only its course matters.  Returns its digest. */
static uint64_t take_turns(trial *a)
{
    if (!trial_boot(a, NULL))
        return 0;
    for (sim_id id = 1; id <= 3; id++) {
        trial_record(a, sim_elect(a->t, id, &a->error), "elect n%d", id);
        trial_submit(a, id, "add 1");
        trial_advance(a, 200000);
    }
    return sim_digest(a->t);
}

static bool take_turns_again(void *self, uint64_t *digest)
{
    *digest = take_turns(self);
    return true;
}

/* The first two runs have processes of their own, and the third follows the second. */
bool try_turns_again(trial *a)
{
    outside_reuse(false);
    const uint64_t first = take_turns(a);
    const bool has_failed = !a->t || sim_failure(a->t); /* a crash may say anything */
    trial_end_run(a, false);
    if (has_failed)
        return true;
    outside_reuse(true);
    const run_course course =
        run_repeats(&(run_repetition){.digest = first,
                                      .play = take_turns_again,
                                      .self = a,
                                      .extra_plays = 1,
                                      .isolate = outside_isolator(a->engine)});
    return accept_course(a, course, "the same run took another course");
}

bool try_random_runs_again(trial *a)
{
    sim_text difference = {0};
    const run_course course = check_repeatable(&a->session->random, &difference, &a->script);
    const bool is_same = accept_course(a, course, difference.at);
    sim_text_free(&difference);
    return is_same;
}

/* The second run is answered from the table of remembered.c.  Then each node gets a new input,
 * and with it all its earlier calls at once, while the others have had none or all of theirs.
 */
bool try_independent(trial *a)
{
    outside_remember(true);
    take_turns(a);
    take_turns(a);
    for (sim_id id = 3; a->t && id >= 1; id--)
        sim_propose(a->t, id, "add 2", 5, NULL, NULL);
    const bool is_dependent = outside_remembered_wrongly();
    trial_end_run(a, false);
    sim_text_clear(&a->script); /* no single run shows it */
    outside_remember(false);
    return !is_dependent ||
           trial_refute(
               a, CONTRADICTS_INDEPENDENT,
               "the engine declares `independent_nodes`, but a node answers the same calls "
               "differently when the other nodes have had other calls");
}
