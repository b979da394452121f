/* pool.h - memory that goes all at once: a cluster is one pool, and within it each node has one
 * that goes when it crashes.
 *
 *     sim_pool *cluster = sim_pool_new(NULL), *node = sim_pool_new(cluster);
 *     char *s = sim_pool_take(node, 100);
 *     sim_pool_free(node);                    frees s
 *     sim_pool_free(cluster);                 would have freed both
 *
 * Blocks are carved from a few large chunks.  One that is given back is kept for the next of
 * its size, so that a run at its steady state asks the system for nothing.  Because the chunks
 * are all there is, a copy of them, put back in its place, takes everything back to where it
 * was.
 *
 * Wherever a pool is asked for, NULL stands for malloc() and free(): then each block has to be
 * given back. */
#ifndef SIM_BASE_POOL_H
#define SIM_BASE_POOL_H
#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef struct sim_pool sim_pool;

/* outer: the pool that it goes with at the latest; NULL: none. */
sim_pool *sim_pool_new(sim_pool *outer);
void sim_pool_free(sim_pool *p);
/* What is in use of it, with its inner pools. */
size_t sim_pool_bytes(const sim_pool *p);

void *sim_pool_take(sim_pool *p, size_t bytes);  /* not zeroed */
void *sim_pool_alloc(sim_pool *p, size_t bytes); /* zeroed */
/* bytes is what was asked for when the block was taken. */
void sim_pool_give(sim_pool *p, void *block, size_t bytes);
/* As realloc(); bytes 0: gives it back.  p is a sim_pool: so this can be handed to the core. */
void *sim_pool_resize(void *p, void *old, size_t old_bytes, size_t bytes);
/* As sim_grow(). */
void *sim_pool_grow(sim_pool *p, void *at, size_t *capacity, size_t need, size_t item_bytes);

/* All that is in a pool without an outer one.  free() frees the copy. */
typedef struct sim_pool_copy sim_pool_copy;
sim_pool_copy *sim_pool_save(const sim_pool *p);
size_t sim_pool_copy_bytes(const sim_pool_copy *copy);
/* p is the one that was saved, and all its blocks are again where and as they were then. */
void sim_pool_restore(sim_pool *p, const sim_pool_copy *copy);

#ifdef __cplusplus
}
#endif
#endif
