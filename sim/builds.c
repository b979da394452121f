/* builds.c - see builds.h. */
#include "sim/builds.h"

#include <assert.h>

const char *const sim_build_names[SIM_BUILDS] = {"new", "old"};

static const sim_builds *used;
static sim_build_rule restriction;

void sim_builds_use(const sim_builds *pair)
{
    assert(pair->mixed && pair->of[SIM_BUILD_NEW] && pair->of[SIM_BUILD_OLD]);
    used = pair;
}

const sim_builds *sim_builds_of(const sim_engine *engine)
{
    return used && used->mixed == engine ? used : NULL;
}

const sim_engine *sim_build_of(const sim_engine *engine, const sim_options *options)
{
    return sim_builds_of(engine) ? used->of[options->build] : engine;
}

void sim_builds_restrict(sim_build_rule rule)
{
    assert(!(rule.always[SIM_BUILD_NEW] & rule.always[SIM_BUILD_OLD]));
    restriction = rule;
}

sim_build sim_build_allowed(sim_id node, sim_build wanted, bool has_run_new)
{
    if (sim_has(restriction.always[SIM_BUILD_OLD], node))
        return SIM_BUILD_OLD;
    const bool is_new = sim_has(restriction.always[SIM_BUILD_NEW], node) ||
                        (has_run_new && restriction.forbids_rollback);
    return is_new ? SIM_BUILD_NEW : wanted;
}
