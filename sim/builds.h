/* builds.h - two builds of an engine in one cluster (docs/operating/upgrades.md).
 *
 *     option build old
 *     restart n1 with build new
 *
 * The cluster still knows one engine, the mixed one, which has what both builds can do.  Only
 * create() gets the node's own build, as sim_engine_config.engine.  So a node keeps its disk
 * and its files when it changes its build.  sim/engines/outside/mixing.h makes such an engine.
 *
 * Like the engine in use, the pair belongs to the process, and workers inherit it. */
#ifndef SIM_BUILDS_H
#define SIM_BUILDS_H
#include "sim/options.h"

typedef struct sim_builds {
    const sim_engine *mixed;
    const sim_engine *of[SIM_BUILDS];
    /* The message types that only the other build declares.  NULL-terminated, or NULL. */
    const char *const *unknown_types[SIM_BUILDS];
    /* The calls and modes that only one build has, so that no run uses them.  The same. */
    const char *const *unshared;
    bool has_own_encoding; /* both send their messages as their library encodes them */
} sim_builds;

extern const char *const sim_build_names[SIM_BUILDS]; /* "new", "old" */

/* The pair must live until the program ends. */
void sim_builds_use(const sim_builds *pair);
/* NULL unless the engine is the mixed one. */
const sim_builds *sim_builds_of(const sim_engine *engine);
/* The engine that a node with these options runs. */
const sim_engine *sim_build_of(const sim_engine *engine, const sim_options *options);
/* ", build old" or ", build new", to follow a node's name.  "" unless `own`, a
 * sim_engine_config.engine, is exactly one build of the pair. */
const char *sim_build_remark(const sim_engine *own);
/* " (its old build lacks that)", to follow "the engine 'x' cannot ...".  "" unless the engine
 * is the mixed one, and exactly one of its builds lacks it. */
const char *sim_builds_lacking(const sim_engine *engine, sim_need need);
const char *sim_builds_lacking_modes(const sim_engine *engine, const char *modes);

/* What takes precedence over a scenario, so that one text can run on either build alone. */
typedef struct sim_build_rule {
    sim_set always[SIM_BUILDS]; /* these nodes never run the other build */
    bool forbids_rollback;      /* a node that has run the new build keeps it */
} sim_build_rule;               /* zero: the scenario decides */

/* For all clusters that are made from now on. */
void sim_builds_restrict(sim_build_rule rule);
/* The build that a node gets if it asks for `wanted`. */
sim_build sim_build_allowed(sim_id node, sim_build wanted, bool has_run_new);

#endif
