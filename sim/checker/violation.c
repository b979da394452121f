/* violation.c - the table of invariants, and how a violation is described. */
#include "sim/checker/inner.h"
#include "sim/sim.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define SIM_NAME(constant, name, cite, needs, meaning) {name, cite, meaning, needs},
const sim_invariant_info sim_invariants[] = {INVARIANTS(SIM_NAME){NULL, NULL, NULL, NULL}};
#undef SIM_NAME

static bool awaits_one(const sim_check *c)
{
    return c->awaited && *c->awaited;
}

bool check_violated(sim_check *c, check_invariant invariant)
{
    assert(!c->violated && invariant < INVARIANT_COUNT);
    if (c->left_out >> invariant & 1)
        return true;
    c->violated = true;
    c->finding.invariant = sim_invariants[invariant].name;
    c->finding.cite = sim_invariants[invariant].cite;
    if (awaits_one(c) && c->deferred && c->deferred->invariant != c->finding.invariant)
        c->finding = *c->deferred;
    return false;
}

bool check_defer(sim_check *c, sim_id node, check_invariant invariant)
{
    const sim_invariant_info *info = &sim_invariants[invariant];
    if (c->deferred || c->left_out >> invariant & 1 ||
        (awaits_one(c) && strcmp(c->awaited, info->name) != 0))
        return true;
    c->deferred = sim_pool_take(c->pool, sizeof *c->deferred);
    *c->deferred = c->finding;
    c->deferred->invariant = info->name;
    c->deferred->cite = info->cite;
    c->deferred_node = node;
    return true;
}

bool check_violated_early(sim_check *c, sim_id node, check_invariant invariant)
{
    return c->awaited ? check_defer(c, node, invariant) : check_violated(c, invariant);
}

void sim_check_await(sim_check *c, const char *invariant)
{
    c->awaited = invariant;
}

sim_id sim_check_raise_deferred(sim_check *c)
{
    if (c->violated || !c->deferred)
        return 0;
    c->finding = *c->deferred;
    c->violated = true;
    return c->deferred_node;
}

static void say(char *to, size_t bytes, uint64_t seq, const char *format, va_list args)
    __attribute__((format(printf, 4, 0)));
static void say(char *to, size_t bytes, uint64_t seq, const char *format, va_list args)
{
    assert(format);
    vsnprintf(to, bytes, format, args);
    const size_t len = strlen(to);
    if (seq)
        snprintf(to + len, bytes - len, " (event %" PRIu64 ")", seq);
}

void check_say_one(sim_check *c, uint64_t seq, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    c->finding.one_seq = seq;
    say(c->finding.one, sizeof c->finding.one, seq, format, args);
    va_end(args);
}

void check_say_other(sim_check *c, uint64_t seq, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    c->finding.other_seq = seq;
    say(c->finding.other, sizeof c->finding.other, seq, format, args);
    va_end(args);
}

const sim_check_finding *sim_check_violation(const sim_check *c)
{
    return c->violated ? &c->finding : NULL;
}
