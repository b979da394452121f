/* failed_seed.c - plays a failed random run again, to find its verdict and the rules of Raft
 * that it breaks.  The rules tell a second bug from a known one with the same cause (known.h).
 */
#include "tools/wavetank/fuzz/failed_seed.h"
#include "tools/wavetank/load/tally.h"

/* Whether the verdict of the second play contradicts the result `seen` of the first.
 *
 * A stuck run has repeated if any line fails again, even if the judge calls that only
 * VERDICT_UNMET.  The run may be endless, or be a drill in which Raft promises no progress. And
 * of a wait for several nodes, the judge sees only the first that fails it, which may be
 * excused. */
static bool refutes(search_result seen, const search_verdict *verdict)
{
    if (seen != VERDICT_STUCK)
        return verdict->result != seen;
    return !search_is_finding(verdict->result) && verdict->result != VERDICT_UNMET;
}

bool failed_seed_select(const failed_seed *seed, const search_verdict *failure)
{
    if (!seed->known || tally_end_of(failure) != TALLY_FAILED ||
        !search_can_have_rules(failure))
        return false;
    if (!seed->unexamined || known_examines(seed->known, seed->first_seed, seed->run->seed,
                                            seed->run->events, failure))
        return true;
    /* Only a cause that the old build or a known file may excuse can hide a second bug. */
    if (builds_are_compared() || known_find(seed->known, failure))
        ++*seed->unexamined;
    return false;
}

uint64_t failed_seed_find_rules(const failed_seed *seed, search_verdict *failure)
{
    search_verdict traced = *failure;
    const bool has_survived =
        known_find_rules(seed->trial.text, seed->trial.bugs, seed->judge, &traced);
    if (!has_survived)
        second_look_note(seed->side, seed->trial.text, VERDICT_CRASH);
    if (!known_find(seed->known, failure))
        return traced.guilty.rules;
    /* With its rules, the failure may have an excess over the known files, and be new. */
    *failure = traced;
    return known_find(seed->known, failure) ? 0 : traced.guilty.rules;
}

uint64_t failed_seed_examine(const failed_seed *seed, search_verdict *out)
{
    second_look_begin(seed->side, &seed->trial);
    seed->judge(&seed->trial, out);
    second_look_end();
    if (search_is_finding(seed->seen) && refutes(seed->seen, out))
        second_look_note(seed->side, seed->trial.text, seed->seen);
    if (second_look_has_note())
        return 0;
    const bool is_selected = failed_seed_select(seed, out);
    return is_selected ? failed_seed_find_rules(seed, out) : 0;
}
