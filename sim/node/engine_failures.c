/* engine_failures.c - ends the run when an engine reports SIM_DO_FAILED.
 *
 * That is a failure of the engine, unless the checker finds a violation in it: the library has
 * loaded another log than it had before its crash, has sent a request that does not match its
 * log, or has stopped over entries that a recovery has taken away. */
#include "sim/checker/library.h"
#include "sim/node/node.h"

#include <assert.h>

/* Whether the library has stopped by its own decision, as by a panic or an assertion. */
static bool is_deliberate_stop(const sim *t, const sim_action *failed)
{
    const bool has_kind = failed->n != 0; /* a SIM_FAILED_*, such as a hang or a memory fault */
    const bool is_adapters_mistake = failed->index != 0; /* an outside_contradiction */
    return t->hosted && !has_kind && !is_adapters_mistake &&
           !sim_starts_with(failed->text, SIM_UNSUPPORTED);
}

void sim_node_failed(sim *t, const sim_node *n, const sim_action *failed, uint64_t cause)
{
    assert(failed->kind == SIM_DO_FAILED);
    if (n->files) {
        t->engine->folders->check_room(n->files->folder, failed->text);
        sim_files_check(t, n, cause);
    }
    if (t->violation.invariant)
        return;
    if (!t->is_unjudged && failed->n == SIM_FAILED_OTHER_LOG && n->crash_seq &&
        !sim_check_other_log(t->check, cause, n->id, n->crash_seq, n->view.last,
                             n->files ? n->files->wrong_index : 0,
                             sim_keep_engine_text(t, failed->text))) {
        sim_violated(t, n->id, cause);
    } else if (!t->is_unjudged && failed->n == SIM_FAILED_REQUEST) {
        sim_check_accuse_step(t->check, RULE_request_shows_the_log, n->id, cause, failed->text);
        if (sim_check_violation(t->check))
            sim_violated(t, n->id, cause);
    } else if (!t->is_unjudged && is_deliberate_stop(t, failed) &&
               !sim_check_library_stops(t->check, cause, n->id)) {
        sim_violated(t, n->id, cause);
        t->violation.last_words = sim_keep_engine_text(t, failed->text);
    }
    if (!t->violation.invariant) /* the library has stopped, even if the run is to go on */
        sim_node_keep_failure(t, n, failed, cause);
}
