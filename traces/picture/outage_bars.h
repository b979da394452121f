/* outage_bars.h - the rows of a diagram during which a load is not served.
 *
 * A named load has a red bar on its lifeline there.  The load without a name has no lifeline,
 * so its bar stands at the edge of the margin. */
#ifndef TRACES_PICTURE_OUTAGE_BARS_H
#define TRACES_PICTURE_OUTAGE_BARS_H
#include "traces/picture/excerpt.h"

/* Sets `unserved` and `outage` in each moment.  They must be in the order of their rows. */
void outage_bars_add(excerpt *s);

#endif
