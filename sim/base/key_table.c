/* key_table.c - see key_table.h. */
#include "sim/base/key_table.h"

#include "sim/base/hash.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

static uint32_t *slot_of(const sim_key_table *table, const void *key, size_t len)
{
    for (uint64_t hash = sim_hash_final(sim_hash_bytes(0, key, len));; hash++) {
        uint32_t *slot = &table->slots[hash & (table->slots_n - 1)];
        if (!*slot ||
            (table->at[*slot].len == len && memcmp(table->at[*slot].text, key, len) == 0))
            return slot;
    }
}

uint32_t sim_key_number(sim_key_table *table, const void *key, size_t len)
{
    if (table->n >= table->slots_n / 2) {
        free(table->slots);
        table->slots_n = table->slots_n ? 2 * table->slots_n : 64;
        table->slots = sim_alloc(table->slots_n * sizeof *table->slots);
        for (uint32_t i = 1; i <= table->n; i++)
            *slot_of(table, table->at[i].text, table->at[i].len) = i;
    }
    uint32_t *slot = slot_of(table, key, len);
    if (!*slot) {
        *slot = ++table->n;
        table->at = sim_grow(table->at, &table->capacity, table->n + 1, sizeof *table->at);
        table->at[*slot] =
            (sim_key_entry){sim_arena_text(&table->arena, key, len), (uint32_t)len, 0};
    }
    return *slot;
}

uint32_t sim_key_find(const sim_key_table *table, const void *key, size_t len)
{
    return table->n ? *slot_of(table, key, len) : 0;
}

uint32_t *sim_key_value(sim_key_table *table, uint64_t a, uint64_t b, uint64_t c)
{
    const uint64_t key[] = {a, b, c};
    const uint32_t number = sim_key_number(table, key, sizeof key);
    return &table->at[number].value;
}

void sim_key_table_free(sim_key_table *table)
{
    free(table->at);
    free(table->slots);
    sim_arena_free(&table->arena);
    *table = (sim_key_table){0};
}
