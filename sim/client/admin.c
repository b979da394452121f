/* admin.c - what an operator asks of a node, and reads: each is a request, shown as a scenario
 * would write it. */
#include "sim/client/client.h"
#include "sim/membership.h"
#include "sim/node/node.h"

#include <assert.h>

static uint64_t submit_shown(sim *t, sim_id node, sim_request_kind kind,
                             const sim_request_args *args, sim_text *shown, const char *name,
                             sim_error *error)
{
    const uint64_t id = sim_submit(t, node, kind, args, shown->at, shown->len, name, error);
    sim_text_free(shown);
    return id;
}

sim_need sim_change_needs(sim_change what)
{
    switch (what) {
    case SIM_CHANGE_ADD_LEARNER:
    case SIM_CHANGE_PROMOTE:
        return SIM_NEEDS_LEARNERS;
    case SIM_CHANGE_DEMOTE:
        return SIM_NEEDS_DEMOTE;
    case SIM_CHANGE_RECONFIGURE:
    case SIM_CHANGE_LEAVE:
        return SIM_NEEDS_JOINT;
    case SIM_CHANGE_ADD_VOTER:
    case SIM_CHANGE_REMOVE:
        break;
    }
    return SIM_NEEDS_CHANGE;
}

sim_need sim_read_needs(sim_read_mode mode)
{
    return mode == SIM_READ_STALE   ? SIM_NEEDS_NOTHING
           : mode == SIM_READ_LEASE ? SIM_NEEDS_LEASE_READ
                                    : SIM_NEEDS_READ;
}

uint64_t sim_change_members(sim *t, sim_id node, sim_change what, sim_id who,
                            const sim_membership *wanted, const char *name, sim_error *error)
{
    static const char *const verbs[] = {
        [SIM_CHANGE_ADD_VOTER] = "add",           [SIM_CHANGE_ADD_LEARNER] = "add",
        [SIM_CHANGE_PROMOTE] = "promote",         [SIM_CHANGE_REMOVE] = "remove",
        [SIM_CHANGE_RECONFIGURE] = "reconfigure", [SIM_CHANGE_LEAVE] = "leave",
        [SIM_CHANGE_DEMOTE] = "demote"};
    if (!sim_can(t, sim_change_needs(what), error))
        return 0;
    sim_request_args args = {.what = what, .who = who};
    sim_text shown = {0};
    sim_text_put(&shown, verbs[what]);
    if (what == SIM_CHANGE_RECONFIGURE) {
        assert(wanted);
        args.wanted = *wanted;
        t->asked_to_leave_by_hand |= wanted->manual_leave;
        sim_text_char(&shown, ' ');
        sim_membership_put(wanted, t->names, &shown);
        sim_text_put(&shown, wanted->manual_leave ? " by hand" : "");
    } else if (what != SIM_CHANGE_LEAVE) {
        assert(sim_is_node(t, who));
        sim_text_char(&shown, ' ');
        sim_text_put(&shown, t->names[who]);
        sim_text_put(&shown, what == SIM_CHANGE_ADD_LEARNER ? " learner" : "");
    }
    return submit_shown(t, node, SIM_REQUEST_CHANGE, &args, &shown, name, error);
}

uint64_t sim_transfer(sim *t, sim_id from, sim_id to, const char *name, sim_error *error)
{
    assert(!to || sim_is_node(t, to));
    if (!sim_can(t, SIM_NEEDS_TRANSFER, error))
        return 0;
    const sim_request_args args = {.who = to};
    sim_text shown = {0};
    sim_text_format(&shown, "transfer %s", t->names[from]);
    if (to)
        sim_text_format(&shown, " -> %s", t->names[to]);
    return submit_shown(t, from, SIM_REQUEST_TRANSFER, &args, &shown, name, error);
}

uint64_t sim_snapshot_now(sim *t, sim_id node, const char *name, sim_error *error)
{
    if (!sim_can(t, SIM_NEEDS_SNAPSHOT, error))
        return 0;
    sim_text shown = {0};
    sim_text_put(&shown, "snapshot ");
    sim_text_put(&shown, t->names[node]);
    return submit_shown(t, node, SIM_REQUEST_SNAPSHOT, NULL, &shown, name, error);
}

uint64_t sim_read(sim *t, sim_id node, const char *query, size_t len, sim_read_mode mode,
                  const char *name, sim_error *error)
{
    if (!sim_can(t, sim_read_needs(mode), error))
        return 0;
    const sim_request_args args = {.mode = mode, .query = query, .query_len = len};
    sim_text shown = {0};
    sim_read_put(&args, &shown);
    return submit_shown(t, node, SIM_REQUEST_READ, &args, &shown, name, error);
}
