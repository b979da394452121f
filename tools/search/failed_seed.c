/* failed_seed.c - see failed_seed.h. */
#include "tools/search/failed_seed.h"
#include "tools/search/tally.h"

/* A line that fails again has repeated, even if the judge sees no missed goal in it.  The run
 * may be endless, or be a drill without a promise.  And of a wait for several nodes, the judge
 * sees only the first that fails it, which may be excused. */
static bool refutes(search_result seen, const search_verdict *verdict)
{
    if (seen != VERDICT_STUCK)
        return verdict->result != seen;
    return !search_is_finding(verdict->result) && verdict->result != VERDICT_UNMET;
}

bool failed_seed_is_examined(const failed_seed *seed, const search_verdict *failure)
{
    if (!seed->known || tally_end_of(failure) != TALLY_FAILED ||
        !search_can_have_rules(failure))
        return false;
    if (!seed->unexamined || known_examines(seed->known, seed->first_seed, seed->run->seed,
                                            seed->run->events, failure))
        return true;
    if (builds_are_compared() || known_find(seed->known, failure))
        ++*seed->unexamined;
    return false;
}

uint64_t failed_seed_find_rules(const failed_seed *seed, search_verdict *failure)
{
    search_verdict traced = *failure;
    if (!known_find_rules(seed->trial.text, seed->trial.bugs, seed->judge, &traced))
        second_look_note(seed->side, seed->trial.text, VERDICT_CRASH);
    if (known_find(seed->known, failure))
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
    return !second_look_has_note() && failed_seed_is_examined(seed, out)
               ? failed_seed_find_rules(seed, out)
               : 0;
}
