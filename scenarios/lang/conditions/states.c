/* states.c - compares the states of applications, as in `await n1.state == n3.state`.
 *
 * A wait asks after every event, and the text of a state can grow with every write.  So a run
 * first asks the state's hash and size, which take constant time.  If these cannot decide, it
 * makes the text, and keeps that until the hash changes.  A recording has neither a size nor
 * always a hash, so there the text is made each time. */
#include "scenarios/lang/conditions/conditions.h"
#include "sim/base/hash.h"

typedef struct lang_shown_state {
    uint64_t state_hash, text_hash;
    sim_text text; /* `at` is NULL until it is made */
} shown_state;

static void show(const lang_run *r, sim_id node, sim_text *out)
{
    sim_text_set(out, "");
    r->source->app_show(r->self, node, out);
}

static const shown_state *shown_state_of(lang_run *r, sim_id node)
{
    if (!r->shown_states)
        r->shown_states =
            sim_arena_take(sim_memory(r->t), (sim_nodes(r->t) + 1) * sizeof *r->shown_states);
    shown_state *shown = &r->shown_states[node];
    const uint64_t state_hash = sim_app_hash(r->t, node);
    if (shown->text.at && shown->state_hash == state_hash)
        return shown;
    shown->text.pool = r->scratch.pool;
    show(r, node, &shown->text);
    shown->state_hash = state_hash;
    shown->text_hash = sim_hash_bytes(0, shown->text.at, shown->text.len);
    return shown;
}

bool lang_state_is(lang_run *r, sim_id node, const char *text)
{
    if (!r->t) {
        show(r, node, &r->scratch);
        return strcmp(r->scratch.at, text) == 0;
    }
    return sim_app_size(r->t, node) <= strlen(text) &&
           strcmp(shown_state_of(r, node)->text.at, text) == 0;
}

bool lang_states_are_equal(lang_run *r, sim_id a, sim_id b)
{
    if (!r->t) {
        sim_text other = {0};
        show(r, b, &other);
        const bool is_equal = lang_state_is(r, a, other.at);
        sim_text_free(&other);
        return is_equal;
    }
    if (sim_app_hash(r->t, a) == sim_app_hash(r->t, b))
        return true;
    if (sim_app_size(r->t, a) != sim_app_size(r->t, b))
        return false;
    /* States with different hashes can have one text, as a queue does not show what has left
     * it. */
    return shown_state_of(r, a)->text_hash == shown_state_of(r, b)->text_hash;
}
