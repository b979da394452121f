/* waived_rules.h - which rules of conduct say the same as a rule of the checker that is waived.
 */
#ifndef TRACES_CONDUCT_WAIVED_RULES_H
#define TRACES_CONDUCT_WAIVED_RULES_H
#include "sim/checker/waivers.h"
#include "traces/conduct/breaches.h"

/* Each of these waives it.  NULL has none. */
check_waivers trace_rule_waivers(const trace_rule *rule);
bool trace_rule_is_waived(const trace_rule *rule, check_waivers waived);

#endif
