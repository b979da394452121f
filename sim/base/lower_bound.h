/* lower_bound.h - the binary search.
 *
 *     size_t at = 0;
 *     SIM_LOWER_BOUND(at, list->n, list->items[at].key < key);
 *
 * Now `at` is the position of the first item whose key is not lower, or list->n. */
#ifndef SIM_BASE_LOWER_BOUND_H
#define SIM_BASE_LOWER_BOUND_H
#include <stddef.h>

/* Advances the variable `at` to the first position for which the expression `is_before` is
 * false, or else to `end`.  The expression must be false for all later positions too. */
#define SIM_LOWER_BOUND(at, end, is_before)                                                    \
    for (size_t sim_low = (at), sim_high = (end);                                              \
         (at) = sim_low + ((sim_high - sim_low) / 2), sim_low < sim_high;)                     \
    (void)((is_before) ? (sim_low = (at) + 1) : (sim_high = (at)))

#endif
