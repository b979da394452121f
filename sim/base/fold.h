/* fold.h - hashes a list of values into a running fingerprint.
 *
 *     uint64_t hash = 0;
 *     SIM_FOLD(&hash, node->term, node->vote); */
#ifndef SIM_BASE_FOLD_H
#define SIM_BASE_FOLD_H
#include "sim/base/hash.h"

/* The order and the number of the values matter, also of zeros. */
static inline void sim_fold(uint64_t *hash, const uint64_t *values, size_t n)
{
    /* The list is hashed on its own first, so the processor can overlap successive calls. */
    uint64_t list = UINT64_C(0x9E3779B97F4A7C15);
    for (size_t i = 0; i < n; i++)
        list = sim_hash_mix(list, values[i]);
    *hash = sim_hash_mix(*hash + 1, list);
}

#define SIM_FOLD(hash, ...)                                                                    \
    sim_fold(hash, (const uint64_t[]){__VA_ARGS__},                                            \
             sizeof((const uint64_t[]){__VA_ARGS__}) / sizeof(uint64_t))

#endif
