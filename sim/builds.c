/* builds.c - see builds.h. */
#include "sim/builds.h"
#include "sim/engine_modes.h"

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

const char *sim_build_remark(const sim_engine *own)
{
    const bool is_new = used && own == used->of[SIM_BUILD_NEW];
    const bool is_old = used && own == used->of[SIM_BUILD_OLD];
    if (is_new == is_old)
        return "";
    return is_new ? ", build new" : ", build old";
}

static const char *words_for_lack(bool in_new, bool in_old)
{
    if (in_new == in_old)
        return "";
    return in_new ? " (its new build lacks that)" : " (its old build lacks that)";
}

const char *sim_builds_lacking(const sim_engine *engine, sim_need need)
{
    if (!sim_builds_of(engine))
        return "";
    return words_for_lack(sim_engine_cannot(used->of[SIM_BUILD_NEW], need) != NULL,
                          sim_engine_cannot(used->of[SIM_BUILD_OLD], need) != NULL);
}

const char *sim_builds_lacking_modes(const sim_engine *engine, const char *modes)
{
    if (!sim_builds_of(engine))
        return "";
    sim_text unused = {0};
    const bool in_new = sim_modes_lacking(used->of[SIM_BUILD_NEW], modes, &unused);
    const bool in_old = sim_modes_lacking(used->of[SIM_BUILD_OLD], modes, &unused);
    sim_text_free(&unused);
    return words_for_lack(in_new, in_old);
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
