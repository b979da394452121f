/* node_options.c - options in which one node differs from its cluster.
 *
 * An engine gets its options when it is created, so they change only while the node is down. */
#include "sim/builds.h"
#include "sim/control/control.h"

#include <assert.h>

const sim_options *sim_node_options_of(const sim *t, sim_id node)
{
    assert(sim_is_node(t, node));
    return sim_node_at(t, node)->options;
}

static bool apply_option(const sim *t, const sim_node_option *option, sim_options *options,
                         sim_error *error)
{
    const char *shared = sim_option_is_shared(option->name);
    if (shared) {
        sim_fail(error, "%s cannot be set for one node", option->name);
        sim_hint(error, "%s", shared);
        return false;
    }
    sim_text text = {0};
    const char *mistake = sim_options_set(options, option->name, option->value, &text);
    if (mistake)
        sim_fail(error, "%s", mistake);
    sim_text_free(&text);
    return !mistake && sim_can(t, sim_options_beyond(options, t->engine), error);
}

bool sim_node_option_set(sim *t, const sim_node_option *option, sim_error *error)
{
    assert(sim_is_node(t, option->node));
    sim_node *n = sim_node_at(t, option->node);
    if (!sim_may_move(t, error))
        return false;
    if (n->lifecycle != SIM_CRASHED)
        return sim_fail(error, "%s is running, and has read its options", t->names[n->id]);
    sim_options changed = *n->options;
    if (!apply_option(t, option, &changed, error))
        return false;
    changed.build =
        sim_build_allowed(n->id, changed.build, n->boots && n->options->build == SIM_BUILD_NEW);
    if (n->options == &t->options)
        n->options = sim_pool_take(t->pool, sizeof *n->options);
    *n->options = changed;
    return true;
}
