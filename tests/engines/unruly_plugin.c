/* unruly_plugin.c - the plug-in $UNRULY_PLUGIN, but now and then with a false action, view or
 * report.
 *
 *     UNRULY_PLUGIN=./styled_plugin.so wavetank fuzz --engine ./unruly_plugin.so
 *
 * A false value is near the true one, and no pointer or length becomes invalid.  So many pass
 * the first checks, and the cluster must go on with them.  The lies depend only on the seed of
 * the latest boot, and on the number of calls since then. */
#include "sim/base/hash.h"
#include "sim/engine.h"

#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>

enum { ACTIONS_MAX = 256, REPORTS_MAX = 256, KEPT_MAX = 32, NODES = 3 };

static const sim_engine *real;
static uint64_t dice, one_in;
static sim_action kept[KEPT_MAX]; /* recent actions of all nodes that point to nothing */
static uint64_t kept_n;

static uint64_t below(uint64_t n)
{
    return sim_hash_final(++dice) % n;
}

static uint64_t near(uint64_t was)
{
    const uint64_t step = below(2) ? 1 : 1 + below(4);
    return below(2) ? was + step : was - (step < was ? step : was);
}

static sim_id any_node(void)
{
    return (sim_id)below(NODES + 1);
}

static sim_set with_other_node(sim_set set)
{
    return set ^ sim_one((sim_id)(1 + below(NODES)));
}

static void *create(const sim_engine_config *config)
{
    static const uint64_t rates[] = {8, 32, 128};
    dice = config->seed;
    one_in = rates[below(sizeof rates / sizeof *rates)];
    kept_n = 0;
    return real->create(config);
}

/* ---- actions ----------------------------------------------------------------------------- */

static void change_numbers(sim_action *a)
{
    uint64_t *const numbers[] = {&a->index,      &a->index,  &a->term,   &a->point.index,
                                 &a->point.term, &a->ticket, &a->offset, &a->total};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++)
        if (*numbers[i] && below(2))
            *numbers[i] = near(*numbers[i]);
}

static void change_action(sim_action *a)
{
    if (a->kind == SIM_DO_SEND && below(2)) {
        a->message->term = near(a->message->term);
    } else if (a->kind == SIM_DO_SEND) {
        a->message->to = any_node();
    } else if (below(4)) {
        change_numbers(a);
    } else {
        a->vote = any_node();
        a->to = (uint8_t)below(SIM_ROLE_COUNT);
        a->keeps_log = !a->keeps_log;
        a->membership.voters = with_other_node(a->membership.voters);
        a->n -= a->kind == SIM_DO_APPEND && a->n;
    }
}

/* A message has one owner, so no action that sends is repeated.  There is room for one more. */
static void falsify(sim_action *at, uint32_t *n)
{
    sim_action *one = &at[below(*n)], *other = &at[below(*n)];
    const sim_action copy = *other;
    const size_t bytes_from_one = (size_t)(at + *n - one) * sizeof *at;
    const uint64_t lie = below(6);
    if (lie == 0) {
        memmove(one, one + 1, bytes_from_one - sizeof *at);
        --*n;
    } else if (lie == 1) {
        *other = *one;
        *one = copy;
    } else if (lie == 2 && kept_n) {
        memmove(one + 1, one, bytes_from_one);
        *one = below(2) && copy.kind != SIM_DO_SEND
                   ? copy
                   : kept[below(kept_n < KEPT_MAX ? kept_n : KEPT_MAX)];
        ++*n;
    } else {
        change_action(one);
    }
}

static bool is_write(sim_action_kind kind)
{
    return kind == SIM_DO_HARD_STATE || kind == SIM_DO_TRUNCATE || kind == SIM_DO_APPEND ||
           kind == SIM_DO_SNAPSHOT_INSTALL || kind == SIM_DO_COMPACT;
}

static const sim_actions *outbox(void *self)
{
    static sim_action actions[ACTIONS_MAX + 1];
    static sim_actions todo;
    const sim_actions *given = real->outbox(self);
    if (!given->n)
        return given;
    for (const sim_action *a = given->at; a < given->at + given->n; a++)
        if (!a->message && !a->entries && !a->bytes && a->kind != SIM_DO_FAILED)
            kept[kept_n++ % KEPT_MAX] = *a;
    if (given->n > ACTIONS_MAX || below(one_in))
        return given;
    todo = (sim_actions){.at = memcpy(actions, given->at, given->n * sizeof *actions),
                         .n = given->n,
                         .ignored = given->ignored};
    falsify(actions, &todo.n);
    for (uint32_t i = 0; i < todo.n; i++) {
        todo.writes = is_write(actions[i].kind) ? i + 1 : todo.writes;
        todo.role |= actions[i].kind == SIM_DO_ROLE;
    }
    return &todo;
}

/* ---- views and reports ------------------------------------------------------------------- */

static void inspect(const void *self, sim_view *out)
{
    real->inspect(self, out);
    if (below(4 * one_in))
        return;
    uint64_t *const numbers[] = {&out->term,          &out->commit,        &out->first,
                                 &out->last.index,    &out->last.term,     &out->config_index,
                                 &out->snapshot.term, &out->snapshot.index};
    sim_set *const sets[] = {&out->voters, &out->outgoing, &out->learners};
    sim_id *const nodes[] = {&out->vote, &out->leader, &out->transferring_to};
    uint64_t *number = numbers[below(sizeof numbers / sizeof *numbers)];
    sim_set *set = sets[below(sizeof sets / sizeof *sets)];
    const uint64_t lie = below(6);
    if (lie == 0)
        out->role = (sim_role)below(SIM_ROLE_COUNT);
    else if (lie == 1)
        *set = with_other_node(*set);
    else if (lie == 2)
        *nodes[below(sizeof nodes / sizeof *nodes)] = any_node();
    else
        *number = near(*number);
}

static const sim_library_report *reports(void *self, uint32_t *n)
{
    static sim_library_report changed[REPORTS_MAX];
    const sim_library_report *given = real->reports(self, n);
    if (!*n || *n > REPORTS_MAX || below(4 * one_in))
        return given;
    memcpy(changed, given, *n * sizeof *changed);
    sim_library_report *one = &changed[below(*n)];
    if (below(2))
        one->index = near(one->index);
    else
        *one = changed[--*n];
    return changed;
}

/* ---- the engine -------------------------------------------------------------------------- */

/* NOLINTNEXTLINE(bugprone-implicit-widening-of-multiplication-result) */
const uint32_t wavetank_engine_version = SIM_ENGINE_VERSION;
sim_engine wavetank_engine;

__attribute__((constructor)) static void wrap(void)
{
    /* NOLINTNEXTLINE(clang-analyzer-optin.taint.GenericTaint): the test names it */
    real = dlsym(dlopen(getenv("UNRULY_PLUGIN"), RTLD_NOW), "wavetank_engine");
    wavetank_engine = *real;
    wavetank_engine.create = create;
    wavetank_engine.outbox = outbox;
    wavetank_engine.inspect = inspect;
    wavetank_engine.reports = real->reports ? reports : NULL;
}
