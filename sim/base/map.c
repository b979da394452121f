/* map.c - see map.h.  Open addressing with linear probing, at most three quarters full. */
#include "sim/base/map.h"
#include "sim/base/hints.h"

#include <assert.h>
#include <string.h>

enum { FIRST_CAPACITY = 4 };

static sim_map_item *item_at(const sim_map *m, size_t place)
{
    return (sim_map_item *)(m->at + ((place & (m->capacity - 1)) * m->item_bytes));
}

static size_t home_of(uint64_t key)
{
    return (size_t)(key * UINT64_C(0x9E3779B97F4A7C15) >> 32);
}

/* The item with this key, or the free place where it belongs. */
static sim_map_item *probe(const sim_map *m, uint64_t key)
{
    for (size_t place = home_of(key);; place++) {
        sim_map_item *item = item_at(m, place);
        if (!item->value || item->key == key)
            return item;
    }
}

void *sim_map_find(const sim_map *m, uint64_t key)
{
    sim_map_item *item = m->n ? probe(m, key) : NULL;
    return item && item->value ? item : NULL;
}

void *sim_map_next(const sim_map *m, const void *item)
{
    size_t offset = item ? (size_t)((const unsigned char *)item - m->at) + m->item_bytes : 0;
    for (; offset < m->capacity * m->item_bytes; offset += m->item_bytes)
        if (((const sim_map_item *)(m->at + offset))->value)
            return m->at + offset;
    return NULL;
}

SIM_NOINLINE static void grow(sim_pool *pool, sim_map *m)
{
    assert(m->item_bytes >= sizeof(sim_map_item));
    const sim_map old = *m;
    m->capacity = old.capacity ? 2 * old.capacity : FIRST_CAPACITY;
    m->at = sim_pool_alloc(pool, m->capacity * m->item_bytes);
    for (const sim_map_item *item = NULL; (item = sim_map_next(&old, item));)
        memcpy(probe(m, item->key), item, m->item_bytes);
    sim_pool_give(pool, old.at, old.capacity * old.item_bytes);
}

void *sim_map_place(sim_pool *pool, sim_map *m, uint64_t key)
{
    if (4 * m->n >= 3 * m->capacity)
        grow(pool, m);
    sim_map_item *item = probe(m, key);
    m->n += !item->value;
    item->key = key;
    return item;
}

/* A search ends at a free place, so each later item that had to pass the hole moves into it. */
void sim_map_remove(sim_map *m, void *item)
{
    const size_t mask = m->capacity - 1;
    size_t hole = (size_t)((unsigned char *)item - m->at) / m->item_bytes;
    assert(m->n && item_at(m, hole)->value);
    for (size_t place = hole + 1; item_at(m, place)->value; place++) {
        if (((place - home_of(item_at(m, place)->key)) & mask) < place - hole)
            continue;
        memcpy(item_at(m, hole), item_at(m, place), m->item_bytes);
        hole = place;
    }
    memset(item_at(m, hole), 0, m->item_bytes);
    m->n--;
}
