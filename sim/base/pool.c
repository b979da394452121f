/* pool.c - free lists by size, over chunks that blocks are carved from. */
#include "sim/base/pool.h"
#include "sim/base/hints.h"
#include "sim/base/memory.h"
#include <assert.h>
#include <stdalign.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* The address sanitizer is told which bytes belong to nobody, and gets some behind each block.
 */
#if __has_feature(address_sanitizer)
#include <sanitizer/asan_interface.h>
#define FORBID(at, bytes) __asan_poison_memory_region(at, bytes)
#define ALLOW(at, bytes)  __asan_unpoison_memory_region(at, bytes)
enum { GAP = 16 };
#else
#define FORBID(at, bytes) ((void)0)
#define ALLOW(at, bytes)  ((void)0)
enum { GAP = 0 };
#endif

enum {
    UNIT = 16,
    STEP = 5,
    SMALL = 4 << STEP, /* units: 2 KB; nearly everything is */
    CLASSES = SMALL + 4 * 30,
    CHUNK_MIN = 1 << 16,
    CHUNK_MAX = 1 << 20,
    LARGE = CHUNK_MIN / 2, /* what has more bytes has a chunk of its own */
};

typedef struct chunk {
    struct chunk *older, *newer;
    struct chunk *next_spare;
    size_t used, size; /* used <= size, of bytes; used is 0 only in a spare chunk */
    alignas(max_align_t) unsigned char bytes[];
} chunk;

typedef struct free_block {
    struct free_block *next;
} free_block;

/* A block of an inner pool stands in its list. */
typedef struct inner_block {
    struct inner_block *next, **from;
    size_t bytes;
    alignas(max_align_t) unsigned char data[];
} inner_block;

struct sim_pool {
    struct heap *heap;
    bool is_inner;
    inner_block *blocks;
};

/* What a pool and its inner ones share; it stands in the first chunk. */
typedef struct heap {
    sim_pool outermost;
    chunk *newest, *open; /* open: blocks are carved from it */
    bool is_copied;       /* somebody may want the chunks back where they are */
    /* Chunks that a restore took out of use.  Another copy may need them at the same address,
     * so they are reused, and only freed with the pool. */
    chunk *spare;
    free_block *free[CLASSES];
} heap;

/* ---- the heap --------------------------------------------------------------------------- */

/* The free list of a size: blocks have 1, 2 … SMALL units, then there are four sizes for each
 * doubling. */
static inline uint32_t slot_of(size_t bytes)
{
    if (SIM_LIKELY(bytes <= SMALL * UNIT - GAP))
        return (uint32_t)(bytes + GAP + UNIT - 1) / UNIT;
    assert(bytes >> 20 <= 1U << 20); /* about 2^40; size_t may have only 32 bits */
    const size_t units = (bytes + GAP + UNIT - 1) / UNIT;
    const uint32_t shift = 61 - (uint32_t)__builtin_clzll(units - 1); /* at least STEP */
    return SMALL + 4 * (shift - STEP) + (uint32_t)((units - 1) >> shift) - 3;
}

static inline size_t size_of(uint32_t slot)
{
    if (slot <= SMALL)
        return (slot ? slot : 1) * (size_t)UNIT;
    const uint32_t place = slot - SMALL - 1;
    return (size_t)(place % 4 + 5) * UNIT << (place / 4 + STEP);
}

/* Its neighbours know where it is. */
static void join_chunk(heap *h, chunk *c)
{
    *(c->newer ? &c->newer->older : &h->newest) = c;
    if (c->older)
        c->older->newer = c;
}

static chunk *spare_or_new_chunk(heap *h, size_t size)
{
    for (chunk **link = h ? &h->spare : NULL; link && *link; link = &(*link)->next_spare) {
        chunk *c = *link;
        if (c->size == size) {
            *link = c->next_spare;
            return c;
        }
    }
    return sim_realloc(NULL, sizeof(chunk) + size);
}

static chunk *add_chunk(heap *h, size_t size)
{
    chunk *c = spare_or_new_chunk(h, size);
    *c = (chunk){.older = h ? h->newest : NULL, .size = size};
    FORBID(c->bytes, size);
    if (h)
        join_chunk(h, c);
    return c;
}

/* Each chunk is twice the one before, so that a small run stays small and a long one asks the
 * system seldom. */
SIM_NOINLINE static void *carve_anew(heap *h, size_t size)
{
    const size_t next = h->open->size < CHUNK_MAX ? 2 * h->open->size : CHUNK_MAX;
    chunk *c = add_chunk(h, size > LARGE ? size : next);
    if (size <= LARGE)
        h->open = c;
    c->used = size;
    return c->bytes;
}

static inline void *carve(heap *h, size_t size)
{
    chunk *c = h->open;
    if (!SIM_LIKELY(size <= LARGE && size <= c->size - c->used))
        return carve_anew(h, size);
    void *block = c->bytes + c->used;
    c->used += size;
    return block;
}

static inline bool is_large(size_t bytes)
{
    return bytes > LARGE - GAP;
}

static chunk *chunk_of(void *large)
{
    return (chunk *)((unsigned char *)large - offsetof(chunk, bytes));
}

/* The system has it back. */
SIM_NOINLINE static void drop_large(heap *h, void *block)
{
    chunk *c = chunk_of(block);
    *(c->newer ? &c->newer->older : &h->newest) = c->older;
    c->older->newer = c->newer; /* there is an older one: the first */
    free(c);
}

static inline free_block *next_free(free_block *b)
{
    ALLOW(b, sizeof *b);
    free_block *next = b->next;
    FORBID(b, sizeof *b);
    return next;
}

SIM_INLINE void *take(heap *h, size_t bytes)
{
    const uint32_t slot = slot_of(bytes);
    void *block = h->free[slot];
    if (block)
        h->free[slot] = next_free(block);
    else
        block = carve(h, size_of(slot));
    ALLOW(block, bytes);
    return block;
}

static inline void put_free(heap *h, uint32_t slot, free_block *b)
{
    ALLOW(b, sizeof *b); /* of no bytes it has none */
    b->next = h->free[slot];
    h->free[slot] = b;
    FORBID(b, size_of(slot));
}

static void give(heap *h, void *block, size_t bytes)
{
    if (is_large(bytes) && !h->is_copied)
        drop_large(h, block);
    else
        put_free(h, slot_of(bytes), block);
}

/* A large block that becomes larger is not copied by us: the system may move its pages. */
static void *resize(heap *h, void *old, size_t old_bytes, size_t bytes)
{
    if (is_large(old_bytes) && is_large(bytes) && !h->is_copied) {
        const size_t size = size_of(slot_of(bytes));
        chunk *c = sim_realloc(chunk_of(old), sizeof *c + size);
        c->used = c->size = size;
        join_chunk(h, c);
        ALLOW(c->bytes, bytes);
        return c->bytes;
    }
    void *block = take(h, bytes);
    memcpy(block, old, old_bytes < bytes ? old_bytes : bytes);
    give(h, old, old_bytes);
    return block;
}

/* ---- pools ------------------------------------------------------------------------------ */

sim_pool *sim_pool_new(sim_pool *outer)
{
    if (outer) {
        sim_pool *p = take(outer->heap, sizeof *p);
        *p = (sim_pool){.heap = outer->heap, .is_inner = true};
        return p;
    }
    chunk *c = add_chunk(NULL, CHUNK_MIN);
    heap *h = (heap *)c->bytes;
    c->used = (sizeof *h + UNIT - 1) / UNIT * UNIT;
    ALLOW(h, sizeof *h);
    *h = (heap){.outermost.heap = h, .newest = c, .open = c};
    return &h->outermost;
}

void sim_pool_free(sim_pool *p)
{
    if (!p)
        return;
    heap *h = p->heap;
    if (p->is_inner) {
        for (inner_block *b = p->blocks, *next; b; b = next) {
            next = b->next;
            give(h, b, b->bytes);
        }
        give(h, p, sizeof *p);
        return;
    }
    for (chunk *c = h->spare, *next; c; c = next) {
        next = c->next_spare;
        free(c);
    }
    for (chunk *c = h->newest, *older; c; c = older) {
        older = c->older;
        free(c);
    }
}

size_t sim_pool_bytes(const sim_pool *p)
{
    const heap *h = p->heap;
    size_t bytes = 0;
    for (const inner_block *b = p->blocks; b; b = b->next)
        bytes += b->bytes;
    if (p->is_inner)
        return bytes;
    for (const chunk *c = h->newest; c; c = c->older)
        bytes += c->used;
    for (uint32_t slot = 0; slot < CLASSES; slot++)
        for (free_block *b = h->free[slot]; b; b = next_free(b))
            bytes -= size_of(slot);
    return bytes;
}

static inline void *join_inner(inner_block *b, size_t bytes)
{
    b->bytes = bytes;
    *b->from = b;
    if (b->next)
        b->next->from = &b->next;
    return b->data;
}

SIM_INLINE void *take_inner(sim_pool *p, size_t bytes)
{
    inner_block *b = take(p->heap, bytes);
    b->next = p->blocks;
    b->from = &p->blocks;
    return join_inner(b, bytes);
}

SIM_NOINLINE static void *take_seldom(sim_pool *p, size_t bytes)
{
    return !p            ? sim_realloc(NULL, bytes)
           : p->is_inner ? take_inner(p, sizeof(inner_block) + bytes)
                         : take(p->heap, bytes);
}

static inner_block *inner_of(void *block)
{
    return (inner_block *)((unsigned char *)block - offsetof(inner_block, data));
}

SIM_NOINLINE static void give_seldom(sim_pool *p, void *block, size_t bytes)
{
    if (!p) {
        free(block);
    } else if (!p->is_inner) {
        give(p->heap, block, bytes);
    } else {
        inner_block *b = inner_of(block);
        *b->from = b->next;
        if (b->next)
            b->next->from = b->from;
        give(p->heap, b, b->bytes);
    }
}

static inline bool is_simple(const sim_pool *p, size_t bytes)
{
    return SIM_LIKELY(p && !p->is_inner && bytes <= SMALL * UNIT - GAP);
}

/* Nearly always little: that takes a few steps. */
void *sim_pool_take(sim_pool *p, size_t bytes)
{
    if (!SIM_LIKELY(p && bytes <= SMALL * UNIT - GAP - sizeof(inner_block)))
        return take_seldom(p, bytes);
    return p->is_inner ? take_inner(p, sizeof(inner_block) + bytes) : take(p->heap, bytes);
}

void sim_pool_give(sim_pool *p, void *block, size_t bytes)
{
    if (!block)
        return;
    if (is_simple(p, bytes))
        put_free(p->heap, slot_of(bytes), block);
    else
        give_seldom(p, block, bytes);
}

void *sim_pool_alloc(sim_pool *p, size_t bytes)
{
    if (!p)
        return sim_alloc(bytes);
    unsigned char *block = sim_pool_take(p, bytes);
    enum { PIECE = 1024 }; /* for more, libc uses an instruction that takes long to start */
    size_t at = 0;
    for (; bytes - at > PIECE; at += PIECE)
        memset(block + at, 0, PIECE);
    memset(block + at, 0, bytes - at);
    return block;
}

void *sim_pool_resize(void *pool, void *old, size_t old_bytes, size_t bytes)
{
    sim_pool *p = pool;
    if (!p)
        return sim_realloc(old, bytes);
    if (!old)
        return bytes ? sim_pool_take(p, bytes) : NULL;
    if (!bytes) {
        sim_pool_give(p, old, old_bytes);
        return NULL;
    }
    if (!p->is_inner)
        return resize(p->heap, old, old_bytes, bytes);
    const size_t whole = sizeof(inner_block) + bytes;
    return join_inner(resize(p->heap, inner_of(old), inner_of(old)->bytes, whole), whole);
}

void *sim_pool_grow(sim_pool *p, void *at, size_t *capacity, size_t need, size_t item_bytes)
{
    const size_t had = *capacity;
    if (need <= had)
        return at;
    *capacity = sim_more(had, need, item_bytes);
    return sim_pool_resize(p, at, had * item_bytes, *capacity * item_bytes);
}

/* ---- copies ----------------------------------------------------------------------------- */

struct sim_pool_copy {
    chunk *newest;
    size_t bytes;
    alignas(max_align_t) unsigned char chunks[]; /* each as far as it was used */
};

sim_pool_copy *sim_pool_save(const sim_pool *p)
{
    assert(!p->is_inner);
    p->heap->is_copied = true;
    size_t bytes = 0;
    for (const chunk *c = p->heap->newest; c; c = c->older)
        bytes += sizeof *c + c->used;
    sim_pool_copy *copy = sim_realloc(NULL, sizeof *copy + bytes);
    copy->newest = p->heap->newest;
    copy->bytes = bytes;
    unsigned char *to = copy->chunks;
    for (const chunk *c = copy->newest; c; to += sizeof *c + c->used, c = c->older) {
        ALLOW(c->bytes, c->used); /* what was forbidden is forgotten */
        memcpy(to, c, sizeof *c + c->used);
    }
    return copy;
}

size_t sim_pool_copy_bytes(const sim_pool_copy *copy)
{
    return copy->bytes;
}

void sim_pool_restore(sim_pool *p, const sim_pool_copy *copy)
{
    heap *h = p->heap;
    /* Every chunk becomes a spare one.  Those that the copy fills then leave that list. */
    chunk *spare = h->spare;
    for (chunk *c = h->newest; c; c = c->older) {
        c->used = 0;
        c->next_spare = spare;
        spare = c;
    }
    const unsigned char *from = copy->chunks;
    for (chunk *c = copy->newest; c; c = c->older) {
        const size_t used = ((const chunk *)from)->used;
        chunk *next_spare = c->next_spare;
        ALLOW(c->bytes, used);
        memcpy(c, from, sizeof *c + used);
        c->next_spare = next_spare;
        from += sizeof *c + used;
    }
    h->spare = NULL;
    for (chunk *c = spare, *next; c; c = next) {
        next = c->next_spare;
        if (c->used)
            continue;
        FORBID(c->bytes, c->size);
        c->next_spare = h->spare;
        h->spare = c;
    }
}
