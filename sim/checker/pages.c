/* pages.c - see pages.h.
 *
 * A packed page has each word of each item as its difference from the same word of the item
 * before, with the sign in the lowest bit, in groups of seven bits. */
#include "sim/checker/pages.h"

#include <assert.h>

enum {
    WORDS_MAX = CHECK_ITEM_BYTES_MAX / sizeof(uint64_t) * CHECK_PAGE_ITEMS,
    PACKED_WORD_BYTES_MAX = 10,
    MORE_FOLLOWS = 0x80,
};

typedef struct check_packed {
    uint16_t bytes;
    unsigned char data[];
} check_packed;

check_pages check_pages_of(sim_pool *pool, size_t item_bytes)
{
    assert(item_bytes % sizeof(uint64_t) == 0 && item_bytes <= CHECK_ITEM_BYTES_MAX);
    return (check_pages){.pool = pool,
                         .item_bytes = item_bytes,
                         .packed_n = sim_pool_alloc(pool, sizeof(size_t))};
}

static size_t page_bytes(const check_pages *p)
{
    return CHECK_PAGE_ITEMS * p->item_bytes;
}

static void free_page(const check_pages *p, check_page *page)
{
    sim_pool_give(p->pool, page->items, page_bytes(p));
    if (page->packed)
        sim_pool_give(p->pool, page->packed, sizeof *page->packed + page->packed->bytes);
    *page = (check_page){0};
}

void check_pages_extend(check_pages *p)
{
    const size_t n = (size_t)(p->n / CHECK_PAGE_ITEMS);
    p->at = sim_pool_grow(p->pool, p->at, &p->capacity, n + 1, sizeof *p->at);
    p->at[n] = (check_page){.items = sim_pool_take(p->pool, page_bytes(p))};
}

static void pack(const check_pages *p, check_page *page)
{
    const size_t stride = p->item_bytes / sizeof(uint64_t);
    uint64_t words[WORDS_MAX];
    unsigned char data[WORDS_MAX * PACKED_WORD_BYTES_MAX];
    size_t bytes = 0;
    memcpy(words, page->items, page_bytes(p));
    for (size_t i = 0; i < CHECK_PAGE_ITEMS * stride; i++) {
        const uint64_t difference = words[i] - (i < stride ? 0 : words[i - stride]);
        uint64_t rest = difference << 1 ^ -(difference >> 63);
        for (; rest >= MORE_FOLLOWS; rest >>= 7)
            data[bytes++] = (unsigned char)(rest | MORE_FOLLOWS);
        data[bytes++] = (unsigned char)rest;
    }
    free_page(p, page);
    page->packed = sim_pool_take(p->pool, sizeof *page->packed + bytes);
    page->packed->bytes = (uint16_t)bytes;
    memcpy(page->packed->data, data, bytes);
}

unsigned char *check_pages_unpack(const check_pages *p, size_t page)
{
    const size_t stride = p->item_bytes / sizeof(uint64_t);
    const unsigned char *data = p->at[page].packed->data;
    uint64_t words[WORDS_MAX] = {0};
    for (size_t i = 0; i < CHECK_PAGE_ITEMS * stride; i++) {
        uint64_t coded = 0;
        for (unsigned shift = 0; !shift || data[-1] & MORE_FOLLOWS; shift += 7)
            coded |= (uint64_t)(*data++ & (MORE_FOLLOWS - 1)) << shift;
        words[i] = (coded >> 1 ^ -(coded & 1)) + (i < stride ? 0 : words[i - stride]);
    }
    free_page(p, &p->at[page]);
    if (*p->packed_n > page)
        *p->packed_n = page;
    p->at[page].items = sim_pool_take(p->pool, page_bytes(p));
    return memcpy(p->at[page].items, words, page_bytes(p));
}

void check_pages_pack(check_pages *p, uint64_t first_in_use)
{
    const uint64_t pages = (first_in_use < p->n ? first_in_use : p->n) / CHECK_PAGE_ITEMS;
    for (; *p->packed_n < pages; ++*p->packed_n)
        if (p->at[*p->packed_n].items)
            pack(p, &p->at[*p->packed_n]);
}

void check_pages_truncate(check_pages *p, uint64_t n)
{
    assert(n <= p->n);
    for (uint64_t page = (n + CHECK_PAGE_ITEMS - 1) / CHECK_PAGE_ITEMS;
         page * CHECK_PAGE_ITEMS < p->n; page++)
        free_page(p, &p->at[page]);
    p->n = n;
    if (*p->packed_n > n / CHECK_PAGE_ITEMS)
        *p->packed_n = (size_t)(n / CHECK_PAGE_ITEMS);
}
