/* repetition.c - plays a run again to see whether its engine is deterministic, and adds that to
 * the run's judgment (judgment.h). */
#include "scenarios/run/judgment.h"

#include <assert.h>

bool run_must_repeat(const sim_engine *engine)
{
    return engine != &sim_engine_native && !engine->unrepeatable;
}

/* Stops at the first play that differs, or is cut short. */
static run_course compare_plays(const run_repetition *r, uint64_t digest, uint32_t plays)
{
    run_course course = RUN_COURSE_UNTESTED;
    for (uint32_t i = 0; i < plays; i++) {
        uint64_t again;
        if (!r->play(r->self, &again))
            break;
        if (again != digest)
            return RUN_COURSE_DIFFERS;
        course = RUN_COURSE_SAME;
    }
    return course;
}

run_course run_repeats(const run_repetition *r)
{
    /* A library with its own random numbers can take the same course twice by chance. */
    enum { ISOLATED_REPEATS = 3 };
    const run_course course = compare_plays(r, r->digest, 1 + r->extra_plays);
    if (course != RUN_COURSE_DIFFERS || !r->isolate)
        return course;
    uint64_t digest = r->digest;
    r->isolate(true);
    const bool repeats_alone =
        (r->was_isolated || r->play(r->self, &digest)) &&
        compare_plays(r, digest, r->was_isolated ? 1 : ISOLATED_REPEATS) == RUN_COURSE_SAME;
    r->isolate(false);
    return repeats_alone ? RUN_COURSE_NEEDS_NEW_PROCESS : RUN_COURSE_DIFFERS;
}

bool run_has_broken(const scenario_outcome *outcome)
{
    return !outcome->not_applicable &&
           (outcome->has_crashed || outcome->ending == SCENARIO_VIOLATION);
}

run_course run_course_after(run_course course, bool has_broken, run_ending latest)
{
    return course == RUN_COURSE_NEEDS_NEW_PROCESS && has_broken && latest <= RUN_END_PASSED
               ? RUN_COURSE_DIFFERS
               : course;
}

void run_judgment_set_course(run_judgment *j, run_course course)
{
    assert(j->runs == 1);
    j->course = course;
    j->repeated = course != RUN_COURSE_UNTESTED;
    if (course == RUN_COURSE_DIFFERS && j->ending < RUN_END_FAILED) {
        j->ending = RUN_END_FAILED;
        j->passed = j->not_applicable = 0;
    }
}

const char *run_course_reason(run_course course)
{
    assert(course > RUN_COURSE_SAME);
    return course == RUN_COURSE_DIFFERS
               ? "the same run took another course; " RUN_CAUSES_OF_CHANCE
               : "the run repeats in a new process, but not after a reset; remove `reset` (in "
                 "Go, `Reset`), or the state that outlives a run, such as a global random "
                 "generator";
}
