/* message.h - what can be done with a message of any engine, once the table of its type
 * (sim_engine.types) says which values stand where. */
#ifndef SIM_MESSAGE_H
#define SIM_MESSAGE_H
#include "sim/engine.h"
#include "sim/message_kind.h"

#include <string.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The type's alias, or NULL. */
static inline const char *sim_message_alias(const sim_engine *e, uint32_t type)
{
    return e->type_aliases ? e->type_aliases[type] : NULL;
}
/* The word by which a scenario selects the type. */
static inline const char *sim_message_word(const sim_engine *e, uint32_t type)
{
    const char *alias = sim_message_alias(e, type);
    return alias ? alias : e->types[type].name;
}
/* Whether the word of the type `selector` selects the other type. */
static inline bool sim_message_selects(const sim_engine *e, uint32_t selector, uint32_t type)
{
    return selector == type || (sim_message_alias(e, type) && !sim_message_alias(e, selector) &&
                                strcmp(e->types[selector].name, e->types[type].name) == 0);
}

static inline sim_message_kind sim_message_kind_of(const sim_engine *e, uint32_t type)
{
    return sim_message_classify(e->types[type].name);
}

/* What a reply with the standard names promises: a RequestVoteReply with `granted`, and an
 * AppendEntriesReply with `ok` and `match` (thesis 3.4, 3.8).  Otherwise SIM_CLAIM_NONE. */
sim_claim sim_message_standard_claim(const sim_engine *e, const sim_message *m);
static inline sim_claim sim_message_claim(const sim_engine *e, const sim_message *m)
{
    return e->message_claim ? e->message_claim(m) : sim_message_standard_claim(e, m);
}

/* Of type, term and every value. */
uint64_t sim_message_hash(const sim_engine *e, const sim_message *m);
/* Its own values, in the order of the table. */
void sim_message_describe(const sim_engine *e, const sim_message *m, sim_field_fn *fn,
                          void *to);
/* The names that forge and describe know for a type: "term" is the first; NULL behind the
 * last. */
const char *sim_message_field(const sim_engine *e, uint32_t type, uint32_t i);

sim_message *sim_message_copy(sim_pool *pool, const sim_message *m);
static inline void sim_message_free(sim_pool *pool, sim_message *m)
{
    sim_pool_give(pool, m, m->bytes);
}

/* A field of a forged message, as the script wrote it. */
typedef struct sim_forged_field {
    const char *name, *value;
} sim_forged_field;

/* A message as the script wrote it; NULL on a mistake, which then stands in error (at most
 * error_bytes with the NUL).  names: as in sim_engine_config.  Entry bytes are taken from the
 * arena. */
sim_message *sim_message_forge(const sim_engine *e, sim_pool *pool, sim_arena *arena,
                               const char *const *names, sim_id from, sim_id to, uint32_t type,
                               const sim_forged_field *fields, uint32_t n, char *error,
                               size_t error_bytes);

#ifdef __cplusplus
}
#endif
#endif
