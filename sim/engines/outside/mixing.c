/* mixing.c - makes one engine of an old and a new build of a library (see mixing.h).
 *
 * The mixed engine begins as a copy of the new build.  Then it loses the calls and modes that
 * only one build has; those are listed as *unshared*.  The hooks in add_services() are an
 * exception: it has those of either build.  A *trait* is one thing that an engine declares
 * (sim/engine_traits.h). */
#include "sim/engines/outside/mixing.h"
#include "sim/base/memory.h"
#include "sim/engine_traits.h"
#include "sim/engines/outside/inner.h"
#include "sim/message.h"

#include <assert.h>
#include <string.h>

/* The builds may differ in these abilities.  The mixed engine then lacks the ability, so no
 * node is asked for it. */
static const uint64_t optional_abilities =
    SIM_CAN_DEMOTE | SIM_CAN_FOLLOWER_READS | SIM_CAN_TIMERS | SIM_CAN_CONCURRENT_SHUTDOWN;
/* Lacking one of these is treated like lacking a call, and not like lacking an option.  That
 * includes catch_up_rounds, because a goal of the search demands that the leader keeps to it.
 */
static const uint32_t lacks_of_calls = SIM_LACKS_LEARNERS | SIM_LACKS_JOINT | SIM_LACKS_FORGED |
                                       SIM_LACKS_LEASE_READ | SIM_LACKS_CATCH_UP_ROUNDS;

typedef enum treatment { MUST_BE_EQUAL, NEEDS_BOTH, FOLLOWS_NEW } treatment;

/* The first case that fits decides. */
static treatment treatment_of(const sim_trait *trait)
{
    /* How a build is run, and options that it always has on, may differ between nodes. */
    const bool is_fixed_option = sim_starts_with(trait->key, "always_");
    const bool is_repeatability = trait->flag == offsetof(sim_engine, unrepeatable);
    if (trait->kind == SIM_TRAIT_PROCESS || is_fixed_option || is_repeatability)
        return FOLLOWS_NEW;
    /* These change the rules by which all nodes are simulated and judged. */
    const bool is_slow_disk = trait->function == offsetof(sim_engine, set_slow_disk);
    if (trait->kind == SIM_TRAIT_DEVIATION || is_slow_disk)
        return MUST_BE_EQUAL;
    if (trait->can)
        return trait->can & optional_abilities ? NEEDS_BOTH : MUST_BE_EQUAL;
    /* A call may go to any node.  What is left is an option. */
    const bool is_call = trait->function || trait->lacks & lacks_of_calls;
    return is_call ? NEEDS_BOTH : FOLLOWS_NEW;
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

static bool check_tables(const sim_engine *new_build, const sim_engine *old_build,
                         sim_error *error)
{
    for (uint32_t type = 0; type < new_build->type_count || type < old_build->type_count;
         type++)
        if (!are_equal_types(new_build, old_build, type))
            return outside_fail(
                error,
                "a plug-in's messages are structs in memory; give both builds "
                "one table, and put the library's bytes into a SIM_VALUE_RAW",
                "their tables of messages differ at %s",
                sim_message_word(type < new_build->type_count ? new_build : old_build, type));
    return true;
}

static bool check_kinds(const sim_engine *new_build, const sim_engine *old_build,
                        sim_error *error)
{
    if (new_build == &sim_engine_native || old_build == &sim_engine_native)
        return outside_fail(error,
                            "give two builds of your own: --engine ./new --against ./old",
                            "the %s build is the built-in Raft",
                            new_build == &sim_engine_native ? "new" : "old");
    if (outside_is_process(new_build) != outside_is_process(old_build))
        return outside_fail(error, "build both in the same way",
                            "the %s build is a plug-in in C, and the other speaks the protocol",
                            outside_is_process(new_build) ? "old" : "new");
    return outside_is_process(new_build) || check_tables(new_build, old_build, error);
}

static void note_difference(bool differs, const char *name, const char *how, sim_text *out)
{
    if (differs)
        sim_text_format(out, "%s'%s'%s", out->len ? ", " : "", name, how);
}

static bool check_declarations(const sim_engine *new_build, const sim_engine *old_build,
                               sim_error *error)
{
    sim_text names = {0};
    for (const sim_trait *trait = sim_traits; trait->key; trait++) {
        const bool new_has_it = sim_trait_is_set(new_build, trait);
        /* The message names the key, and a negated trait is set when its key is false. */
        const bool key_is_true_in_new = new_has_it != trait->negated;
        note_difference(treatment_of(trait) == MUST_BE_EQUAL &&
                            new_has_it != sim_trait_is_set(old_build, trait),
                        trait->key,
                        key_is_true_in_new ? " (only the new one)" : " (only the old one)",
                        &names);
    }
    note_difference(new_build->members_count != old_build->members_count, "members_count", "",
                    &names);
    note_difference(!sim_equals(new_build->own_files_mode, old_build->own_files_mode),
                    "own_files_mode", "", &names);
    note_difference(new_build->writes_state_alone != old_build->writes_state_alone,
                    "writes_state_alone", "", &names);
    note_difference((new_build->can ^ old_build->can) & SIM_CAN_ARM_AFTER_WRITES,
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

/* Of the capabilities and limits that only one build has, takes those from `mixed` that it
 * cannot offer, and adds their names to `unshared`. */
static void share_calls(const sim_engine *new_build, const sim_engine *old_build,
                        sim_engine *mixed, word_list *unshared)
{
    for (const sim_trait *trait = sim_traits; trait->key; trait++) {
        const bool new_has_it = sim_trait_is_set(new_build, trait);
        const treatment how = treatment_of(trait);
        if (new_has_it == sim_trait_is_set(old_build, trait) || !sim_trait_is_word(trait))
            continue;
        if (trait->function == offsetof(sim_engine, status)) /* no run depends on it */
            continue;
        /* An option stays if only the new build has it, and is unshared if only the old one has
         * it. */
        if (how == FOLLOWS_NEW && new_has_it)
            continue;
        assert(how != MUST_BE_EQUAL);
        sim_trait_set(mixed, trait, false);
        mixed->can &= ~trait->can;
        add_word(unshared, trait->key);
    }
    /* The answers of a build that alone declares them are no mistake. */
    mixed->cannot |= old_build->cannot | ((new_build->can ^ old_build->can) & SIM_CAN_ANSWERS);
    /* These two hooks need both builds, and the two flags after them hold if either has
     * them. */
    mixed->app_failed = old_build->app_failed ? new_build->app_failed : NULL;
    mixed->app_mended = old_build->app_mended ? new_build->app_mended : NULL;
    mixed->unrepeatable |= old_build->unrepeatable;
    mixed->always_guards_leader |= old_build->always_guards_leader; /* `elect` must expect it */
}

/* A node gets these only if its own build has them, or asks for them. */
static void add_services(const sim_engine *old_build, sim_engine *mixed)
{
#define EITHER(name) mixed->name = mixed->name ? mixed->name : old_build->name
    EITHER(installed);
    EITHER(free_shared);
    EITHER(forget);
    EITHER(catch_up);
    EITHER(reports);
    EITHER(wake);
    EITHER(before_start);
    EITHER(status);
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

/* The mixed engine has the modes that both builds have, and the `sometimes` of either. */
static void share_words(const sim_engine *new_build, const sim_engine *old_build,
                        sim_engine *mixed)
{
    word_list modes = {0};
    word_list situations = {0};
    for (const char *const *mode = new_build->modes; mode && *mode; mode++)
        if (has_word(old_build->modes, *mode))
            add_word(&modes, *mode);
    for (const char *const *name = new_build->sometimes; name && *name; name++)
        add_word(&situations, *name);
    for (const char *const *name = old_build->sometimes; name && *name; name++)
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
    const outside_program *old_build = (const outside_program *)pair->of[SIM_BUILD_OLD];
    if (!outside_unite_messages(&mixed->engine, &old_build->engine, error))
        return false;
    /* outside_resets() reads these two.  A build's processes follow its own declarations. */
    mixed->for_each |= old_build->for_each;
    mixed->resets &= old_build->resets;
    mixed->independent_nodes = false; /* so no answers are remembered (remembered.c) */
    pair->has_own_encoding = mixed->has_own_encoding && old_build->has_own_encoding;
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

const sim_builds *outside_mix(const sim_engine *new_build, const sim_engine *old_build,
                              sim_error *error)
{
    static sim_builds pair;
    static outside_program mixed; /* of two plug-ins, only its engine is used */
    assert(!pair.mixed);
    if (!check_kinds(new_build, old_build, error) ||
        !check_declarations(new_build, old_build, error))
        return NULL;
    pair = (sim_builds){.mixed = &mixed.engine,
                        .of = {new_build, old_build},
                        .unknown_types = {types_unknown_to(new_build, old_build),
                                          types_unknown_to(old_build, new_build)}};
    mixed = outside_is_process(new_build) ? *(const outside_program *)new_build
                                          : (outside_program){.engine = *new_build};
    word_list unshared = {0};
    share_calls(new_build, old_build, &mixed.engine, &unshared);
    add_services(old_build, &mixed.engine);
    share_words(new_build, old_build, &mixed.engine);
    add_own_modes(new_build, old_build, &unshared);
    add_own_modes(old_build, new_build, &unshared);
    pair.unshared = unshared.at;
    if (outside_is_process(new_build) && !mix_programs(&pair, &mixed, error))
        return NULL;
    return &pair;
}
