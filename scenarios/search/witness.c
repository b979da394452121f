/* witness.c - names the cause of a random run while that is played (see verdict.h).
 *
 * It cheaply recognizes a cause that is known, or that has enough examples already.  A known
 * stall gets no grade if that cannot matter, and then only a sample of such runs waits on.  For
 * some runs, such as the first stale read under a lease, it leaves its verdict VERDICT_INVALID,
 * and they go to search_judge(). */
#include "scenarios/search/circling.h"
#include "scenarios/search/crash_cause.h"
#include "scenarios/search/grade.h"
#include "scenarios/search/run_watch.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "sim/going_on.h"

struct search_witness {
    search_watch watch;
    search_verdict verdict;
    search_is_known_fn *is_known;
    const void *self;
    /* Skipped timers excuse only a stale read under a lease, and following them needs every
     * event.  So that begins after the first such read, which is left to search_judge(). */
    bool follows_timers;
};

search_witness *search_witness_new(search_is_known_fn *is_known, const void *self)
{
    search_witness *witness = sim_alloc(sizeof *witness);
    witness->is_known = is_known;
    witness->self = self;
    return witness;
}

void search_witness_begin(search_witness *witness, sim *cluster)
{
    witness->watch = (search_watch){.verdict = &witness->verdict, .cluster = cluster};
    witness->verdict.result = VERDICT_INVALID;
    const bool with_timers = witness->follows_timers && search_uses_leases(cluster);
    search_watch_causes(&witness->watch, with_timers);
}

/* A cause that would be known even with the gravest grade needs none. */
static bool needs_grade(const search_witness *witness)
{
    search_verdict gravest = witness->verdict;
    gravest.grade = GRADE_OUTAGE;
    return !witness->is_known(witness->self, &gravest);
}

/* Waiting on costs up to SEARCH_LONGER_STEPS.  A run of n steps does it with a chance of n in
 * 16 times that many, so on average these waits add at most a sixteenth to the steps.  The
 * choice depends only on the seed and the run. */
static bool is_chosen_to_wait_on(const sim *t)
{
    enum { STEPS_PER_ADDED_STEP = 16 };
    const uint64_t sides = (uint64_t)STEPS_PER_ADDED_STEP * SEARCH_LONGER_STEPS;
    return sim_hash_final(~sim_seed(t)) % sides < sim_steps(t);
}

/* Waiting on tells a slow recovery from no progress, but can take longer than the run itself.
 * So the stall is first described without it.  Then the run waits on and is described again.
 * But if that cause would be known even with the gravest grade, only a sample of the runs does
 * so. */
static void describe_stall(search_witness *witness, const search_wait *missed)
{
    search_watch *watch = &witness->watch;
    const sim *t = watch->cluster;
    const search_symptom *symptom = search_stall_of(t, missed).symptom;
    watch->probes.wait = *missed;
    /* A scenario's `await` names the first member that does not follow. */
    if (missed->probe.verb == MOVE_PROBE_FOLLOW)
        watch->probes.wait.probe.nodes =
            search_not_following(t, missed->probe.nodes, search_newest_leader(t));
    search_describe_stuck(watch, symptom, /*waits_on=*/false);
    if (is_chosen_to_wait_on(t) || needs_grade(witness)) {
        witness->verdict = (search_verdict){0};
        search_describe_stuck(watch, symptom, /*waits_on=*/true);
    }
}

void search_witness_end(search_witness *witness, const search_wait *missed)
{
    search_watch *watch = &witness->watch;
    search_verdict *v = &witness->verdict;
    sim *t = watch->cluster;
    const sim_violation_info *violation = sim_violation(t);
    if (sim_broken_waivers(t) && !violation)
        return; /* search_judge() can survive a breakdown while it waits on */
    if (!witness->follows_timers && violation && !sim_failure(t) &&
        search_is_about_leases(watch, violation)) {
        witness->follows_timers = true;
        return;
    }
    *v = (search_verdict){.had_storage_error = sim_had_storage_error(t)};
    if (sim_failure(t))
        search_describe_crash(t, watch->inputs, v);
    else if (violation)
        search_describe_violation(watch, violation);
    else if (missed)
        describe_stall(witness, missed);
    else
        search_judge_circling(t, CIRCLING_GLANCE, v);
    v->events = sim_seq(t);
    search_name_library(v, sim_engine_of(t), sim_options_of(t));
    if (missed && v->result == VERDICT_STUCK && needs_grade(witness))
        v->grade = search_grade_miss(t, &watch->probes.wait);
}

const search_verdict *search_witness_verdict(const search_witness *witness)
{
    return &witness->verdict;
}
