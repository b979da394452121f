/* waivers.h - sets of rules that a maintainer accepts (docs/library/waivers.md).
 *
 *     check_waivers set = 0;
 *     if (!check_waivers_add("change_before_commit", &set, &why))
 *         puts(why.at);
 *
 * A set has a bit for each rule of the class CHECK_WAIVABLE, unless another rule is its waiver.
 * Files store the IDs, and never the bits. */
#ifndef SIM_CHECKER_WAIVERS_H
#define SIM_CHECKER_WAIVERS_H
#include "sim/checker/rules.h"

#include <stdint.h>

typedef uint64_t check_waivers;
enum { CHECK_WAIVERS_MAX = 48 };

/* 0 if the rule cannot be waived, or is RULE_COUNT. */
check_waivers check_waiver_of(check_rule rule);
/* The rule of a bit, counted from 0.  RULE_COUNT: there is none. */
check_rule check_waived_rule(uint32_t bit);
/* Adds IDs that are separated by blanks.  False: one cannot be waived, and *why gets the
 * reason. */
bool check_waivers_add(const char *ids, check_waivers *set, sim_text *why);
/* Appends the IDs, with the separator between them. */
void check_waivers_put(check_waivers set, const char *separator, sim_text *out);
/* Appends the line `option waive "ID ID"`, unless the set is empty. */
void check_waivers_put_line(check_waivers set, sim_text *out);

#endif
