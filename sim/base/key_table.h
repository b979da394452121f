/* key_table.h - gives each distinct byte string a number, 1, 2, 3, and a place for one value.
 *
 *     sim_key_table names = {0};
 *     sim_key_number(&names, "n1", 2);    1, also the next time
 *     sim_key_table_free(&names);
 *
 * Zero-initialized is valid and empty. The table owns copies of its keys. */
#ifndef SIM_BASE_KEY_TABLE_H
#define SIM_BASE_KEY_TABLE_H
#include "sim/base/arena.h"

#include <stdbool.h>
#include <stdint.h>

typedef struct sim_key_entry {
    const char *text; /* followed by a NUL */
    uint32_t len;
    uint32_t value; /* the caller's; 0 at first */
} sim_key_entry;

typedef struct sim_key_table {
    sim_key_entry *at; /* by number; at[0] is unused */
    uint32_t n;
    uint32_t *slots;
    size_t capacity, slots_n;
    sim_arena arena;
} sim_key_table;

/* Returns the key's number, and adds the key if it is new. */
uint32_t sim_key_number(sim_key_table *table, const void *key, size_t len);
/* Returns 0 if the key is not there. */
uint32_t sim_key_find(const sim_key_table *table, const void *key, size_t len);
/* Returns the value of a key that consists of three numbers. Valid until the next addition. */
uint32_t *sim_key_value(sim_key_table *table, uint64_t a, uint64_t b, uint64_t c);
/* Leaves the table empty and usable. */
void sim_key_table_free(sim_key_table *table);

#endif
