/* compare.h - compares and sorts numbers and strings. */
#ifndef SIM_BASE_COMPARE_H
#define SIM_BASE_COMPARE_H
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* -1, 0 or 1, as a is less than, equal to or greater than b. */
#define SIM_COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

/* Sorts an array, which may be NULL if it is empty.  qsort() does not allow that. */
#define SIM_SORT(items, n, order) ((n) ? qsort(items, n, sizeof *(items), order) : (void)0)

static inline int sim_order_of_u64(const void *a, const void *b)
{
    return SIM_COMPARE(*(const uint64_t *)a, *(const uint64_t *)b);
}

static inline int sim_order_of_strings(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static inline uint64_t sim_min(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static inline uint64_t sim_max(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

#endif
