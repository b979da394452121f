/* engine_traits.h - all that an engine can declare about itself, in one table.
 *
 * A program's greeting is read by this table.  The protocol's schema and the tables in
 * docs/engines.md and docs/engine_protocol.md are generated from it, and a test compares it
 * with the templates (tests/cli/test_engine_traits.py). */
#ifndef SIM_ENGINE_TRAITS_H
#define SIM_ENGINE_TRAITS_H
#include "sim/engine.h"

typedef enum sim_trait_kind {
    SIM_TRAIT_DEVIATION,  /* a key of the greeting; the engine differs from the thesis */
    SIM_TRAIT_CAPABILITY, /* a word in the greeting's `can` */
    SIM_TRAIT_LIMIT,      /* the same for an option whose value `start` passes on */
} sim_trait_kind;

/* Exactly one of flag, function, lacks and can says where sim_engine has the trait. */
typedef struct sim_trait {
    const char *key; /* in the protocol; NULL behind the last row */
    sim_trait_kind kind;
    const char *member;    /* its name for a plug-in */
    size_t flag, function; /* an offset in sim_engine, or 0 */
    uint32_t lacks;        /* a sim_lack, or 0 */
    uint64_t can;          /* a sim_ability, or 0 */
    bool negated;          /* the deviation is declared by the value false */
    const char *meaning;   /* of a deviation, as Markdown */
} sim_trait;

extern const sim_trait sim_traits[];

/* Records whether the engine declares the trait.  It starts with every function and no flag. */
void sim_trait_set(sim_engine *e, const sim_trait *trait, bool declared);

#endif
