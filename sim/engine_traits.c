/* engine_traits.c - the table of traits (see engine_traits.h). */
#include "sim/engine_traits.h"

#include <string.h>

#define FLAG(name)             .member = #name, .flag = offsetof(sim_engine, name)
#define FUNCTION(name)         .member = #name, .function = offsetof(sim_engine, name)
#define LACKS(bit)             .member = #bit, .lacks = (bit)
#define CAN(bit)               .member = #bit, .can = (bit)
#define CALL(name)             FUNCTION(name), .call = SIM_TRAIT_PLAIN_CALL
#define CALL_WITH_VALUES(name) FUNCTION(name), .call = SIM_TRAIT_CALL_WITH_VALUES

const sim_trait sim_traits[] = {
    {"no_op", SIM_TRAIT_DEVIATION, LACKS(SIM_LACKS_NO_OP), .negated = true,
     .meaning = "A new leader appends no entry (thesis 3.6.2), so Wavetank proposes one."},
    {"always_guards_leader", SIM_TRAIT_DEVIATION, FLAG(always_guards_leader),
     .meaning = "A node always refuses votes while it hears a leader (thesis 4.2.3)."},
    {"always_checks_quorum", SIM_TRAIT_DEVIATION, FLAG(always_checks_quorum),
     .meaning = "A leader always steps down when it hears no quorum (thesis 6.2)."},
    {"always_pre_vote", SIM_TRAIT_DEVIATION, FLAG(always_pre_vote),
     .meaning = "Elections always begin with a pre-vote (thesis 9.6)."},
    {"synchronous_writes", SIM_TRAIT_DEVIATION, FLAG(synchronous_writes),
     .meaning = "Each write is durable before the next action of the same call."},
    {"ordered_links", SIM_TRAIT_DEVIATION, FLAG(ordered_links),
     .meaning = "The library needs links that may lose messages, but never reorder or "
                "duplicate them."},
    {"commits_with_half", SIM_TRAIT_DEVIATION, FLAG(commits_with_half),
     .meaning = "Half of an even number of voters can commit. This can be unsafe during "
                "membership changes, which Wavetank still reports."},
    {"stops_when_removed", SIM_TRAIT_DEVIATION, FLAG(stops_when_removed),
     .meaning = "A node shuts down when it learns of its removal, so it cannot be added "
                "again."},
    {"stale_lease_reads", SIM_TRAIT_DEVIATION, FLAG(stale_lease_reads),
     .meaning = "The library documents that its lease reads can be stale, so such a read is "
                "no finding."},
    {"leases_all_reads", SIM_TRAIT_DEVIATION, FLAG(leases_all_reads),
     .meaning = "With `lease_reads`, every read uses the lease, so a clock fault excuses any "
                "stale read."},
    {"leaders_ordered_by_node", SIM_TRAIT_DEVIATION, FLAG(leaders_ordered_by_node),
     .meaning = "Within a term, a node may vote again for a node that is later in the "
                "cluster's list."},
    {"stores_leader_as_vote", SIM_TRAIT_DEVIATION, FLAG(stores_leader_as_vote),
     .meaning = "A follower saves the leader of its term in place of its vote."},
    {"leader_resumes", SIM_TRAIT_DEVIATION, FLAG(leader_resumes),
     .meaning = "A leader that restarts may lead the same term again without an election."},
    {"deterministic", SIM_TRAIT_DEVIATION, FLAG(unrepeatable), .negated = true,
     .meaning = "Runs may differ, so Wavetank does not compare them."},

    {"reset", SIM_TRAIT_PROCESS,
     .meaning = "All state is in the nodes, so one process can serve many runs of a search."},
    {"independent_nodes", SIM_TRAIT_PROCESS,
     .meaning = "A node's answers depend only on the calls to it since its start, so Wavetank "
                "may remember them. Nodes must then share no state."},
    {"own_encoding", SIM_TRAIT_PROCESS,
     .meaning = "`raw` has the bytes that the library itself would send, so a mixed cluster "
                "judges its encoding."},

    {"campaign", SIM_TRAIT_CAPABILITY, CALL(campaign), .meaning = "Start an election now."},
    {"step_down", SIM_TRAIT_CAPABILITY, CALL(step_down), .meaning = "Give up leadership."},
    {"transfer", SIM_TRAIT_CAPABILITY, CALL_WITH_VALUES(transfer)},
    {"change", SIM_TRAIT_CAPABILITY, CALL_WITH_VALUES(change)},
    {"read", SIM_TRAIT_CAPABILITY, CALL_WITH_VALUES(read)},
    {"snapshot", SIM_TRAIT_CAPABILITY, CALL_WITH_VALUES(snapshot)},
    {"lease_read", SIM_TRAIT_CAPABILITY, LACKS(SIM_LACKS_LEASE_READ)},
    {"mirrors_memory", SIM_TRAIT_CAPABILITY, CAN(SIM_CAN_MIRRORS_MEMORY)},
    {"follower_reads", SIM_TRAIT_CAPABILITY, CAN(SIM_CAN_FOLLOWER_READS)},
    {"learners", SIM_TRAIT_CAPABILITY, LACKS(SIM_LACKS_LEARNERS)},
    {"demote", SIM_TRAIT_CAPABILITY, CAN(SIM_CAN_DEMOTE)},
    {"joint", SIM_TRAIT_CAPABILITY, LACKS(SIM_LACKS_JOINT)},
    {"pre_vote", SIM_TRAIT_CAPABILITY, LACKS(SIM_LACKS_PRE_VOTE)},
    {"check_quorum", SIM_TRAIT_CAPABILITY, LACKS(SIM_LACKS_CHECK_QUORUM)},
    {"forged", SIM_TRAIT_CAPABILITY, LACKS(SIM_LACKS_FORGED)},
    {"disruption_guard", SIM_TRAIT_CAPABILITY, LACKS(SIM_LACKS_GUARD)},
    {"batch_max", SIM_TRAIT_LIMIT, LACKS(SIM_LACKS_BATCH_MAX)},
    {"batch_bytes_max", SIM_TRAIT_LIMIT, LACKS(SIM_LACKS_BATCH_BYTES_MAX)},
    {"pipeline_max", SIM_TRAIT_LIMIT, LACKS(SIM_LACKS_PIPELINE_MAX)},
    {"inflight_bytes_max", SIM_TRAIT_LIMIT, LACKS(SIM_LACKS_INFLIGHT_BYTES_MAX)},
    {"log_max", SIM_TRAIT_LIMIT, LACKS(SIM_LACKS_LOG_MAX)},
    {"catch_up_rounds", SIM_TRAIT_LIMIT, LACKS(SIM_LACKS_CATCH_UP_ROUNDS)},
    {"busy", SIM_TRAIT_CAPABILITY, FUNCTION(receive_more)},
    {"shutdown", SIM_TRAIT_CAPABILITY, CALL(shutdown),
     .meaning =
         "Shut down cleanly. Earlier writes are durable and confirmed. The answer may write "
         "and send, and then the node is stopped."},
    {"concurrent_shutdown", SIM_TRAIT_CAPABILITY, CAN(SIM_CAN_CONCURRENT_SHUTDOWN)},
    {"applied", SIM_TRAIT_CAPABILITY, CAN(SIM_CAN_APPLIED)},
    {"answers", SIM_TRAIT_CAPABILITY, CAN(SIM_CAN_ANSWERS)},
    {"watch_unknown", SIM_TRAIT_CAPABILITY, CAN(SIM_CAN_WATCH_UNKNOWN)},
    {"timers", SIM_TRAIT_CAPABILITY, CAN(SIM_CAN_TIMERS)},
    {"match", SIM_TRAIT_CAPABILITY, FUNCTION(match)},
    {"blocking_writes", SIM_TRAIT_CAPABILITY, FUNCTION(set_slow_disk)},
    {"preempt", SIM_TRAIT_CAPABILITY, FUNCTION(preempt)},
    {"force_config", SIM_TRAIT_CAPABILITY, FUNCTION(force_config)},
    {"storage_errors", SIM_TRAIT_CAPABILITY, FUNCTION(storage_errors)},
    {"own_files", SIM_TRAIT_CAPABILITY, CAN(SIM_CAN_OWN_FILES)},
    {"syncs", SIM_TRAIT_CAPABILITY, CAN(SIM_CAN_SYNCS)},
    {"folder_syncs", SIM_TRAIT_CAPABILITY, CAN(SIM_CAN_FOLDER_SYNCS)},
    {"calls", SIM_TRAIT_CAPABILITY, FUNCTION(call_failed)},
    {"status", SIM_TRAIT_CAPABILITY, FUNCTION(status)},
    {0},
};

void sim_trait_set(sim_engine *e, const sim_trait *trait, bool declared)
{
    const bool is_deviation = trait->kind == SIM_TRAIT_DEVIATION;
    if (trait->flag)
        memcpy((char *)e + trait->flag, &declared, sizeof declared);
    if (trait->function && !declared) /* all of them are pointers to functions */
        memset((char *)e + trait->function, 0, sizeof e->campaign);
    if (declared == is_deviation)
        e->lacks |= trait->lacks;
    if (declared)
        e->can |= trait->can;
}

bool sim_trait_is_set(const sim_engine *e, const sim_trait *trait)
{
    bool flag = false;
    void (*function)(void) = NULL;
    if (trait->flag)
        memcpy(&flag, (const char *)e + trait->flag, sizeof flag);
    if (trait->function)
        memcpy(&function, (const char *)e + trait->function, sizeof function);
    if (trait->lacks)
        return ((e->lacks & trait->lacks) != 0) == (trait->kind == SIM_TRAIT_DEVIATION);
    return flag || function || e->can & trait->can;
}
