/* hash.c - bytes taken as little-endian words, whatever the machine's order. */
#include "sim/base/hash.h"
#include <string.h>

static uint64_t word_at(const unsigned char *p)
{
    uint64_t v;
    memcpy(&v, p, sizeof v);
#if __BYTE_ORDER__ == __ORDER_BIG_ENDIAN__
    v = __builtin_bswap64(v);
#endif
    return v;
}

static uint64_t tail_at(const unsigned char *p, size_t len)
{
    uint64_t v = 0;
    for (size_t i = 0; i < len; i++)
        v |= (uint64_t)p[i] << (8 * i);
    return v;
}

uint64_t sim_hash_bytes(uint64_t seed, const void *data, size_t len)
{
    const unsigned char *p = data;
    /* The length goes in first, so that "a" and "a\0" differ. */
    uint64_t h = sim_hash_mix(seed, (uint64_t)len);
    for (; len >= 8; p += 8, len -= 8)
        h = sim_hash_mix(h, word_at(p));
    if (len)
        h = sim_hash_mix(h, tail_at(p, len));
    return sim_hash_final(h);
}

/* Each step of a hash waits for a multiplication, so the processor can work on four at once. */
static void add_rounds(sim_hash_stream *h, const unsigned char *p, size_t rounds)
{
    uint64_t lanes[] = {h->lanes[0], h->lanes[1], h->lanes[2], h->lanes[3]};
    for (; rounds; rounds--, p += SIM_HASH_ROUND_BYTES) {
        lanes[0] = sim_hash_mix(lanes[0] + 1, word_at(p));
        lanes[1] = sim_hash_mix(lanes[1] + 1, word_at(p + 8));
        lanes[2] = sim_hash_mix(lanes[2] + 1, word_at(p + 16));
        lanes[3] = sim_hash_mix(lanes[3] + 1, word_at(p + 24));
    }
    memcpy(h->lanes, lanes, sizeof lanes);
}

void sim_hash_stream_add(sim_hash_stream *h, const void *data, size_t len)
{
    const unsigned char *p = data;
    const size_t waiting = (size_t)(h->len % SIM_HASH_ROUND_BYTES);
    const size_t missing = SIM_HASH_ROUND_BYTES - waiting;
    h->len += len;
    if (len < missing) {
        memcpy(h->rest + waiting, p, len);
        return;
    }
    memcpy(h->rest + waiting, p, missing);
    add_rounds(h, h->rest, 1);
    p += missing;
    len -= missing;
    add_rounds(h, p, len / SIM_HASH_ROUND_BYTES);
    const size_t left = len % SIM_HASH_ROUND_BYTES;
    memcpy(h->rest, p + len - left, left);
}

uint64_t sim_hash_stream_value(const sim_hash_stream *h)
{
    uint64_t seed = h->len;
    for (size_t i = 0; i < SIM_HASH_LANES; i++)
        seed = sim_hash_mix(seed, h->lanes[i]);
    return sim_hash_bytes(seed, h->rest, (size_t)(h->len % SIM_HASH_ROUND_BYTES));
}
