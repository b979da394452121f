/* loaded_logs.c - what the history says of an entry that a library has loaded from its files.
 */
#include "sim/base/text.h"
#include "sim/checker/inner.h"
#include "sim/checker/library.h"

#include <inttypes.h>

sim_entry_origin sim_check_entry_origin(sim_check *c, sim_id node, uint64_t index,
                                        const sim_entry *entry, uint64_t prev_term)
{
    /* Events do not tell the entries of two leaders of one term apart, and those after a
     * violation are not recorded. */
    if (c->violated || c->design.leaders_ordered_by_node || c->design.leader_resumes ||
        index < c->history_begin)
        return SIM_ORIGIN_WRITTEN;
    const check_entry *known = check_entry_at(c, index, entry->term);
    if (known && known->written && known->checksum == entry->checksum &&
        known->prev_term == prev_term)
        return SIM_ORIGIN_WRITTEN;
    if (known && known->written && check_entry_standing(c, index, known, node) == CHECK_COUNTS)
        return SIM_ORIGIN_OTHER;
    const check_leader *leader = check_leader_of(c, entry->term);
    const bool has_other_leader = leader && check_node_of(leader->elected) != node &&
                                  check_leader_standing(c, leader, node) == CHECK_COUNTS;
    return has_other_leader ? SIM_ORIGIN_OTHER : SIM_ORIGIN_NEW;
}

uint64_t sim_check_acknowledged(const sim_check *c, sim_id node)
{
    return c->at[node].reported_last;
}

bool sim_check_other_log(sim_check *c, uint64_t seq, sim_id node, uint64_t crash_seq,
                         sim_entry_id had, uint64_t wrong, const char *difference)
{
    assert(!c->violated);
    check_say_one(c, crash_seq, node, had.index, "%s stopped with a log that ended at %s",
                  check_name(c, node),
                  check_entry_name(c, had.index, check_rank(c, had.term, 0)));
    check_say_other(c, seq, wrong, "%s restarted with another log than it had: %.*s",
                    check_name(c, node), SIM_SHORTENED(difference, 160));
    return check_violated(c, RULE_restarts_with_other_log);
}

bool sim_check_short_restore(sim_check *c, uint64_t seq, sim_id node, uint64_t copied,
                             uint64_t confirmed)
{
    const check_node *n = &c->at[node];
    assert(!c->violated && n->last < confirmed);
    check_say_one(c, copied, node, confirmed,
                  "the backup is of a node that had confirmed its log up to index %" PRIu64,
                  confirmed);
    check_say_other(c, seq, n->last, "%s restarted from it with a log that ends at %s",
                    check_name(c, node), check_entry_name(c, n->last, check_last_term(n)));
    return check_violated_by(c, node, RULE_restart_loses_acknowledged);
}
