/* import_gaps.h - the times without a known leader, as the report lists and counts them.
 *
 * The history begins a new unknown period whenever other servers follow no leader. For a
 * reader, these are one gap, until a line shows that there was a leader. */
#ifndef TOOLS_IMPORT_IMPORT_GAPS_H
#define TOOLS_IMPORT_IMPORT_GAPS_H
#include "tools/wavetank/import/import_summary.h"

typedef struct import_gap {
    const trace_period *first, *last; /* the same if it is proven */
    const trace_leadership *led;      /* was in office at an unknown time within it, or NULL */
} import_gap;

typedef struct import_gaps {
    import_gap *at; /* in order; the caller frees it */
    size_t n;
} import_gaps;

/* A gap that took no time is left out, unless the logs end in it. */
import_gaps import_find_gaps(const import_summary *summary);
/* False if the stamps show that it took no time. Those of whole seconds cannot show that. */
bool import_gap_took_time(const import_summary *summary, const import_gap *gap);

static inline uint64_t import_gap_us(const import_gap *gap)
{
    return gap->last->until->at_us - gap->first->from->at_us;
}

#endif
