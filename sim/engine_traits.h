/* engine_traits.h - all that an engine can declare about itself, in one table.
 *
 * An engine says in its greeting how it differs from the thesis, and which optional calls it
 * has.  For example, the row "ordered_links" makes Wavetank read that key of a greeting into
 * sim_engine.ordered_links, and gives the bindings `OrderedLinks` in Go and `orderedLinks()` in
 * Java.
 *
 * A trait that is written by hand in four languages is soon missing in one, and nothing fails:
 * that language's adapters just cannot declare it.  So tools/traits/generate.py writes the
 * bindings' flags and calls, the protocol's schema and the manual's tables from these rows, and
 * a test fails when one of them is stale.  docs/reference/extending.md has the recipes. */
#ifndef SIM_ENGINE_TRAITS_H
#define SIM_ENGINE_TRAITS_H
#include "sim/engine.h"

typedef enum sim_trait_kind {
    SIM_TRAIT_DEVIATION,  /* a key of the greeting; the engine differs from the thesis */
    SIM_TRAIT_CAPABILITY, /* a word in the greeting's `can` */
    SIM_TRAIT_LIMIT,      /* the same for an option whose value `start` passes on */
    SIM_TRAIT_PROCESS,    /* a key of the greeting about a program, which sim_engine lacks */
} sim_trait_kind;

/* Whether a capability is a call of the protocol, which has its key as its name. */
typedef enum sim_trait_call {
    SIM_TRAIT_NO_CALL,
    SIM_TRAIT_PLAIN_CALL,       /* it has only the node and the time, and is wholly generated */
    SIM_TRAIT_CALL_WITH_VALUES, /* each binding reads them in its own code */
} sim_trait_call;

/* Exactly one of flag, function, lacks and can says where sim_engine has the trait, if it does.
 */
typedef struct sim_trait {
    const char *key; /* in the protocol; NULL behind the last row */
    sim_trait_kind kind;
    uint32_t lacks;        /* a sim_lack, or 0 */
    const char *member;    /* its name for a plug-in */
    size_t flag, function; /* an offset in sim_engine, or 0 */
    uint64_t can;          /* a sim_ability, or 0 */
    const char *meaning;   /* of a key or a plain call, as Markdown */
    sim_trait_call call;
    bool negated; /* the deviation is declared by the value false */
} sim_trait;

extern const sim_trait sim_traits[];

/* Whether an engine declares it by a word in `can`, and not by a key of its own. */
static inline bool sim_trait_is_word(const sim_trait *trait)
{
    return trait->kind == SIM_TRAIT_CAPABILITY || trait->kind == SIM_TRAIT_LIMIT;
}

/* Records whether the engine declares the trait.  It starts with every function and no flag. */
void sim_trait_set(sim_engine *e, const sim_trait *trait, bool declared);
/* Whether the engine declares it.  A trait of a program is in no sim_engine, so it is false. */
bool sim_trait_is_set(const sim_engine *e, const sim_trait *trait);

#endif
