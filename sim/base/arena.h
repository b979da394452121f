/* arena.h - memory that lives as long as a run: allocated piece by piece, freed at once.
 *
 *     sim_arena a = {0};
 *     char *s = sim_arena_text(&a, "n1", 2);
 *     sim_arena_free(&a);
 *
 * Zero-initialised is valid and empty.  Pointers stay valid until sim_arena_free() or
 * sim_arena_clear(). */
#ifndef SIM_BASE_ARENA_H
#define SIM_BASE_ARENA_H
#include "sim/base/text.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct sim_arena {
    struct sim_arena_block *head;
    sim_pool *pool; /* that its blocks come from and go with; NULL: the owner frees it */
} sim_arena;

/* Zeroed memory, aligned for any type.  Never NULL. */
void *sim_arena_take(sim_arena *a, size_t bytes);
/* A copy of len bytes, with a NUL behind. */
char *sim_arena_text(sim_arena *a, const char *s, size_t len);
static inline char *sim_arena_string(sim_arena *a, const char *s)
{
    return sim_arena_text(a, s, strlen(s));
}
/* A copy of the text, which is then freed. */
char *sim_arena_keep(sim_arena *a, sim_text *text);
/* Forgets all pieces and keeps the largest block for the next ones. */
void sim_arena_clear(sim_arena *a);
void sim_arena_free(sim_arena *a);

#ifdef __cplusplus
}
#endif
#endif
