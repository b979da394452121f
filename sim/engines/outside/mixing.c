/* mixing.c - see mixing.h. */
#include "sim/engines/outside/mixing.h"
#include "sim/base/memory.h"
#include "sim/engine_traits.h"
#include "sim/engines/outside/inner.h"
#include "sim/message.h"

#include <assert.h>
#include <string.h>

/* A node that has one of these is merely not asked for it. */
static const uint64_t optional_abilities =
    SIM_CAN_DEMOTE | SIM_CAN_FOLLOWER_READS | SIM_CAN_TIMERS | SIM_CAN_CONCURRENT_SHUTDOWN;
/* A goal demands that the leader keeps to catch_up_rounds, so that is no mere option. */
static const uint32_t lacks_of_calls = SIM_LACKS_LEARNERS | SIM_LACKS_JOINT | SIM_LACKS_FORGED |
                                       SIM_LACKS_LEASE_READ | SIM_LACKS_CATCH_UP_ROUNDS;

typedef enum treatment { MUST_BE_EQUAL, NEEDS_BOTH, FOLLOWS_NEW } treatment;

static treatment treatment_of(const sim_trait *trait)
{
    if (trait->kind == SIM_TRAIT_PROCESS || strncmp(trait->key, "always_", 7) == 0 ||
        trait->flag == offsetof(sim_engine, unrepeatable))
        return FOLLOWS_NEW;
    if (trait->kind == SIM_TRAIT_DEVIATION ||
        trait->function == offsetof(sim_engine, set_slow_disk))
        return MUST_BE_EQUAL;
    if (trait->can)
        return trait->can & optional_abilities ? NEEDS_BOTH : MUST_BE_EQUAL;
    return trait->function || trait->lacks & lacks_of_calls ? NEEDS_BOTH : FOLLOWS_NEW;
}

/* ---- lists of words ---------------------------------------------------------------------- */

typedef struct word_list {
    const char **at; /* NULL-terminated, or NULL */
    size_t n, capacity;
} word_list;

static bool has_word(const char *const *words, const char *word)
{
    return words && words[outside_word(word, words)];
}

static void add_word(word_list *list, const char *word)
{
    list->at = sim_grow(list->at, &list->capacity, list->n + 2, sizeof *list->at);
    list->at[list->n++] = word;
    list->at[list->n] = NULL;
}

/* ---- what prevents it -------------------------------------------------------------------- */

static bool are_equal_types(const sim_engine *a, const sim_engine *b, uint32_t type)
{
    if (type >= a->type_count || type >= b->type_count ||
        a->types[type].bytes != b->types[type].bytes ||
        !sim_equals(a->types[type].name, b->types[type].name) ||
        !sim_equals(sim_message_alias(a, type), sim_message_alias(b, type)))
        return false;
    const sim_message_value *v = a->types[type].values;
    const sim_message_value *w = b->types[type].values;
    while (v->name && sim_equals(v->name, w->name) && v->kind == w->kind &&
           v->offset == w->offset && v->beside == w->beside) {
        v++;
        w++;
    }
    return !v->name && !w->name;
}

static bool check_tables(const sim_engine *now, const sim_engine *before, sim_error *error)
{
    for (uint32_t type = 0; type < now->type_count || type < before->type_count; type++)
        if (!are_equal_types(now, before, type))
            return outside_fail(error,
                                "a plug-in's messages are structs in memory; give both builds "
                                "one table, and put the library's bytes into a SIM_VALUE_RAW",
                                "their tables of messages differ at %s",
                                sim_message_word(type < now->type_count ? now : before, type));
    return true;
}

/* Up to release 0.8.0, the package goroutines would misread the other build's messages. */
static bool check_binding(const sim_engine *engine, sim_build build, sim_error *error)
{
    const outside_program *p = (const outside_program *)engine;
    return !p->stopping_points || !engine->call_failed || p->has_named_fields ||
           outside_fail(error,
                        "update its binding with 'wavetank new --upgrade', and build it again",
                        "the package goroutines of the %s build lacks 'named_fields'",
                        sim_build_names[build]);
}

static bool check_kinds(const sim_engine *now, const sim_engine *before, sim_error *error)
{
    if (now == &sim_engine_native || before == &sim_engine_native)
        return outside_fail(
            error, "give two builds of your own: --engine ./new --against ./old",
            "the %s build is the built-in Raft", now == &sim_engine_native ? "new" : "old");
    if (outside_is_process(now) != outside_is_process(before))
        return outside_fail(error, "build both in the same way",
                            "the %s build is a plug-in in C, and the other speaks the protocol",
                            outside_is_process(now) ? "old" : "new");
    if (!outside_is_process(now))
        return check_tables(now, before, error);
    return check_binding(now, SIM_BUILD_NEW, error) &&
           check_binding(before, SIM_BUILD_OLD, error);
}

static void note_difference(bool differs, const char *name, const char *how, sim_text *out)
{
    if (differs)
        sim_text_format(out, "%s'%s'%s", out->len ? ", " : "", name, how);
}

static bool check_declarations(const sim_engine *now, const sim_engine *before,
                               sim_error *error)
{
    sim_text names = {0};
    for (const sim_trait *trait = sim_traits; trait->key; trait++) {
        const bool is_new = sim_trait_is_set(now, trait);
        note_difference(
            treatment_of(trait) == MUST_BE_EQUAL && is_new != sim_trait_is_set(before, trait),
            trait->key,
            is_new != trait->negated ? " (only the new one)" : " (only the old one)", &names);
    }
    note_difference(now->members_count != before->members_count, "members_count", "", &names);
    note_difference(!sim_equals(now->own_files_mode, before->own_files_mode), "own_files_mode",
                    "", &names);
    note_difference(now->writes_state_alone != before->writes_state_alone, "writes_state_alone",
                    "", &names);
    note_difference((now->can ^ before->can) & SIM_CAN_ARM_AFTER_WRITES,
                    "SIM_CAN_ARM_AFTER_WRITES", "", &names);
    const bool are_equal = !names.len;
    if (!are_equal)
        outside_fail(error,
                     "all nodes are judged by one set of rules, so declare the same in both",
                     "they differ in %s", names.at);
    sim_text_free(&names);
    return are_equal;
}

/* ---- the mixed engine -------------------------------------------------------------------- */

static void share_calls(const sim_engine *now, const sim_engine *before, sim_engine *mixed,
                        word_list *unshared)
{
    for (const sim_trait *trait = sim_traits; trait->key; trait++) {
        const bool is_new = sim_trait_is_set(now, trait);
        const treatment how = treatment_of(trait);
        if (is_new == sim_trait_is_set(before, trait) || !sim_trait_is_word(trait) ||
            (how == FOLLOWS_NEW && is_new))
            continue;
        assert(how != MUST_BE_EQUAL);
        sim_trait_set(mixed, trait, false);
        mixed->can &= ~trait->can;
        add_word(unshared, trait->key);
    }
    mixed->app_failed = before->app_failed ? now->app_failed : NULL;
    mixed->app_mended = before->app_mended ? now->app_mended : NULL;
    mixed->unrepeatable |= before->unrepeatable;
    mixed->always_guards_leader |= before->always_guards_leader; /* `elect` must expect it */
}

/* A node gets these only if its own build has them, or asks for them. */
static void add_services(const sim_engine *before, sim_engine *mixed)
{
#define EITHER(name) mixed->name = mixed->name ? mixed->name : before->name
    EITHER(installed);
    EITHER(free_shared);
    EITHER(forget);
    EITHER(catch_up);
    EITHER(reports);
    EITHER(wake);
    EITHER(before_start);
#undef EITHER
}

static void add_own_modes(const sim_engine *engine, const sim_engine *other,
                          word_list *unshared)
{
    for (const char *const *mode = engine->modes; mode && *mode; mode++) {
        if (has_word(other->modes, *mode))
            continue;
        sim_text words = sim_text_formatted("the mode %s", *mode);
        add_word(unshared, words.at);
    }
}

static void share_words(const sim_engine *now, const sim_engine *before, sim_engine *mixed)
{
    word_list modes = {0};
    word_list situations = {0};
    for (const char *const *mode = now->modes; mode && *mode; mode++)
        if (has_word(before->modes, *mode))
            add_word(&modes, *mode);
    for (const char *const *name = now->sometimes; name && *name; name++)
        add_word(&situations, *name);
    for (const char *const *name = before->sometimes; name && *name; name++)
        if (!has_word(situations.at, *name) && situations.n < SIM_SOMETIMES_MAX)
            add_word(&situations, *name);
    mixed->modes = modes.at;
    mixed->sometimes = situations.at;
}

static const char *const *types_unknown_to(const sim_engine *engine, const sim_engine *other)
{
    word_list unknown = {0};
    for (uint32_t type = 0; type < other->type_count; type++) {
        uint32_t own = 0;
        const char *name = other->types[type].name;
        while (own < engine->type_count && strcmp(engine->types[own].name, name) != 0)
            own++;
        if (own == engine->type_count && !has_word(unknown.at, name))
            add_word(&unknown, name);
    }
    return unknown.at;
}

/* Each build gets a copy of its program, which reads messages by the united table. */
static bool mix_programs(sim_builds *pair, outside_program *mixed, sim_error *error)
{
    const outside_program *before = (const outside_program *)pair->of[SIM_BUILD_OLD];
    if (!outside_unite_messages(&mixed->engine, &before->engine, error))
        return false;
    mixed->for_each |= before->for_each;
    mixed->resets &= before->resets;
    mixed->independent_nodes = false;
    pair->has_own_encoding = mixed->has_own_encoding && before->has_own_encoding;
    for (sim_build build = SIM_BUILD_NEW; build <= SIM_BUILD_OLD; build++) {
        outside_program *p = sim_alloc(sizeof *p);
        *p = *(const outside_program *)pair->of[build];
        p->engine.types = mixed->engine.types;
        p->engine.type_count = mixed->engine.type_count;
        p->engine.type_aliases = mixed->engine.type_aliases;
        p->is_mixed = true;
        p->build = build;
        p->independent_nodes = false;
        if (build == SIM_BUILD_OLD) /* a process loads one library only, so this gets a host */
            p->library = NULL;
        pair->of[build] = &p->engine;
    }
    return true;
}

const sim_builds *outside_mix(const sim_engine *now, const sim_engine *before, sim_error *error)
{
    static sim_builds pair;
    static outside_program mixed; /* of two plug-ins, only its engine is used */
    assert(!pair.mixed);
    if (!check_kinds(now, before, error) || !check_declarations(now, before, error))
        return NULL;
    pair = (sim_builds){
        .mixed = &mixed.engine,
        .of = {now, before},
        .unknown_types = {types_unknown_to(now, before), types_unknown_to(before, now)}};
    mixed = outside_is_process(now) ? *(const outside_program *)now
                                    : (outside_program){.engine = *now};
    word_list unshared = {0};
    share_calls(now, before, &mixed.engine, &unshared);
    add_services(before, &mixed.engine);
    share_words(now, before, &mixed.engine);
    add_own_modes(now, before, &unshared);
    add_own_modes(before, now, &unshared);
    pair.unshared = unshared.at;
    return !outside_is_process(now) || mix_programs(&pair, &mixed, error) ? &pair : NULL;
}
