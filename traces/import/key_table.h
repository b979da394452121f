/* key_table.h - gives each distinct byte string a number, 1, 2, 3, and a place for one value.
 *
 * Zero-initialized is valid and empty. The table owns copies of its keys. */
#ifndef TRACES_IMPORT_KEY_TABLE_H
#define TRACES_IMPORT_KEY_TABLE_H
#include "sim/base/arena.h"

#include <stdbool.h>
#include <stdint.h>

typedef struct key_entry {
    const char *text; /* followed by a NUL */
    uint32_t len;
    uint32_t value; /* the caller's; 0 at first */
} key_entry;

typedef struct key_table {
    key_entry *at; /* by number; at[0] is unused */
    uint32_t n;
    uint32_t *slots;
    size_t capacity, slots_n;
    sim_arena arena;
} key_table;

/* Returns the key's number, and adds the key if it is new. */
uint32_t key_number(key_table *table, const void *key, size_t len);
bool key_is_known(const key_table *table, const void *key, size_t len);
/* Returns the value of a key that consists of three numbers. Valid until the next addition. */
uint32_t *key_value(key_table *table, uint64_t a, uint64_t b, uint64_t c);
/* Leaves the table empty and usable. */
void key_table_free(key_table *table);

#endif
