/* pages.h - an array that grows with the committed log, and packs its old items without loss.
 *
 *     check_pages history = check_pages_of(pool, sizeof(check_index));
 *     check_index *first = check_pages_add(&history, sizeof *first);
 *     check_pages_pack(&history, 1000);                      // the first thousand are old
 *     first = check_pages_at(&history, 0, sizeof *first);    // it is still there
 *
 * An item is a whole number of uint64_t.  Neighbours differ little, so a packed page stores the
 * differences, in about two fifths of the room.  Reading an item unpacks its page.  A pointer
 * to an item stays valid until the next check_pages_pack() or check_pages_truncate(). */
#ifndef SIM_CHECKER_PAGES_H
#define SIM_CHECKER_PAGES_H
#include "sim/base/hints.h"
#include "sim/base/pool.h"

#include <stdint.h>
#include <string.h>

enum { CHECK_PAGE_ITEMS = 16, CHECK_ITEM_BYTES_MAX = 64 };

typedef struct check_page { /* one of the two is NULL */
    unsigned char *items;
    struct check_packed *packed;
} check_page;

typedef struct check_pages {
    sim_pool *pool;
    check_page *at;
    size_t capacity;
    uint64_t n; /* of items */
    size_t item_bytes;
    size_t *packed_n; /* all pages before this one are packed; a reader may lower it */
} check_pages;

check_pages check_pages_of(sim_pool *pool, size_t item_bytes);
/* Packs the pages that have only items before this one. */
void check_pages_pack(check_pages *p, uint64_t first_in_use);
/* Keeps the first n items. */
void check_pages_truncate(check_pages *p, uint64_t n);

/* For the two functions below. */
SIM_COLD unsigned char *check_pages_unpack(const check_pages *p, size_t page);
void check_pages_extend(check_pages *p);

/* item_bytes is p->item_bytes, as a constant. */
static inline void *check_pages_at(const check_pages *p, uint64_t i, size_t item_bytes)
{
    unsigned char *items = p->at[i / CHECK_PAGE_ITEMS].items;
    if (!SIM_LIKELY(items))
        items = check_pages_unpack(p, (size_t)(i / CHECK_PAGE_ITEMS));
    return items + (i % CHECK_PAGE_ITEMS * item_bytes);
}

/* The new item is all zero bytes. */
static inline void *check_pages_add(check_pages *p, size_t item_bytes)
{
    if (p->n % CHECK_PAGE_ITEMS == 0)
        check_pages_extend(p);
    return memset(check_pages_at(p, p->n++, item_bytes), 0, item_bytes);
}

#endif
