/* map.h - a hash table of structs that are found by a number.  It never drops an item by
 * itself.
 *
 *     typedef struct open_read { uint64_t request, began, committed; } open_read;
 *
 *     sim_map reads = {.item_bytes = sizeof(open_read)};
 *     *(open_read *)sim_map_place(pool, &reads, 7) = (open_read){7, seq, committed};
 *     open_read *found = sim_map_find(&reads, 7);
 *
 * An item begins with two uint64_t: its key, and a value that is never 0.  Placing or removing
 * an item may move the others. */
#ifndef SIM_BASE_MAP_H
#define SIM_BASE_MAP_H
#include "sim/base/pool.h"

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef struct sim_map_item {
    uint64_t key, value;
} sim_map_item;

typedef struct sim_map {
    unsigned char *at;
    size_t n, capacity; /* of items; the capacity is 0 or a power of two */
    size_t item_bytes;
} sim_map;

/* NULL: there is none. */
void *sim_map_find(const sim_map *m, uint64_t key);
/* The item with this key.  A new one is zero except for its key, and the caller sets its value.
 */
void *sim_map_place(sim_pool *pool, sim_map *m, uint64_t key);
void sim_map_remove(sim_map *m, void *item);
/* The item after this one, or the first one after NULL.  Their order must not show in an
 * output. */
void *sim_map_next(const sim_map *m, const void *item);

#ifdef __cplusplus
}
#endif
#endif
