/* finding_order.h - which findings matter most.  They are shrunk first, and listed first. */
#ifndef TOOLS_FUZZ_FINDING_ORDER_H
#define TOOLS_FUZZ_FINDING_ORDER_H
#include "tools/wavetank/fuzz/findings.h"

/* Whether `one` is graver than `other`: a violation of safety is graver than a crash, and that
 * is graver than a lack of progress, among which the grade decides. */
bool finding_is_graver(const finding *one, const finding *other);
/* Puts the new findings before the known ones, each by class, gravity and first seed. */
void findings_sort(finding_list *list);
/* The new finding that a user should look at first, or NULL.  The list must be sorted. */
const finding *findings_first_to_read(const finding_list *list);

#endif
