/* arena.c - a chain of blocks; the newest is filled from its start. */
#include "sim/base/arena.h"
#include "sim/base/hints.h"
#include <assert.h>
#include <stdalign.h>
#include <stdint.h>
#include <string.h>

enum { BLOCK_BYTES_MIN = 4096, BLOCK_BYTES_MAX = 1 << 20 };

typedef struct sim_arena_block {
    struct sim_arena_block *older;
    size_t used, size; /* used <= size, of bytes */
    alignas(max_align_t) unsigned char bytes[];
} block;

static block *block_new(sim_pool *pool, block *older, size_t bytes)
{
    /* Each block is twice the last, so that a small run stays small and a long one
     * allocates seldom. */
    size_t size = older ? older->size * 2 : BLOCK_BYTES_MIN;
    if (size > BLOCK_BYTES_MAX)
        size = BLOCK_BYTES_MAX;
    if (size < bytes)
        size = bytes;
    block *b = sim_pool_take(pool, sizeof *b + size);
    *b = (block){.size = size};
    return b;
}

static void block_free(sim_pool *pool, block *b)
{
    sim_pool_give(pool, b, sizeof *b + b->size);
}

/* Returns the new block. */
static SIM_NOINLINE block *add_block(sim_arena *a, size_t bytes)
{
    block *b = a->head;
    block *fresh = block_new(a->pool, b, bytes);
    /* A piece larger than what is left of a good block goes behind it, so that the
     * rest of the block is not lost. */
    if (b && fresh->size == bytes) {
        fresh->older = b->older;
        b->older = fresh;
    } else {
        fresh->older = b;
        a->head = fresh;
    }
    return fresh;
}

static inline void *take(sim_arena *a, size_t bytes)
{
    assert(bytes <= SIZE_MAX / 4);
    const size_t unit = alignof(max_align_t);
    size_t padded = (bytes + unit - 1) / unit * unit;
    if (!padded)
        padded = unit;
    block *b = a->head;
    if (!b || b->size - b->used < padded)
        b = add_block(a, padded);
    void *p = b->bytes + b->used;
    b->used += padded;
    return p;
}

void *sim_arena_take(sim_arena *a, size_t bytes)
{
    return memset(take(a, bytes), 0, bytes);
}

char *sim_arena_text(sim_arena *a, const char *s, size_t len)
{
    assert(len < SIZE_MAX / 4);
    char *copy = take(a, len + 1);
    if (len) /* gcc turns memcpy() into `rep movsb` here, which is slow for short texts */
        memmove(copy, s, len);
    copy[len] = 0;
    return copy;
}

char *sim_arena_keep(sim_arena *a, sim_text *text)
{
    char *kept = sim_arena_text(a, text->at, text->len);
    sim_text_free(text);
    return kept;
}

void sim_arena_clear(sim_arena *a)
{
    block *keep = a->head;
    for (block *b = keep; b; b = b->older)
        if (b->size > keep->size)
            keep = b;
    for (block *b = a->head, *older; b; b = older) {
        older = b->older;
        if (b != keep)
            block_free(a->pool, b);
    }
    if (keep) {
        keep->used = 0;
        keep->older = NULL;
    }
    *a = (sim_arena){.head = keep, .pool = a->pool};
}

void sim_arena_free(sim_arena *a)
{
    for (block *b = a->head, *older; b; b = older) {
        older = b->older;
        block_free(a->pool, b);
    }
    *a = (sim_arena){.pool = a->pool};
}
