/* found_numbers.h - what a failed line has found, without the numbers that are only chance.
 *
 *     n3 has w          n3 lacks w (34@17)      n3 lacks w (N@N)
 *     n1 commit 99      n1 commit 31            n1 commit 31
 *
 * Almost every edit of a scenario changes such numbers, although the line fails as before. */
#ifndef SCENARIOS_RUN_FOUND_NUMBERS_H
#define SCENARIOS_RUN_FOUND_NUMBERS_H
#include "sim/base/text.h"

/* Appends `found` with an N in the place of each number that the condition does not name.  It
 * names one if it has a number itself, and the word before the found one.  It may be empty. */
void run_put_without_numbers(const char *found, const char *condition, sim_text *out);

#endif
