/* checker.c - a checker's life, and which file judges which event. */
#include "sim/checker/inner.h"

#include <string.h>

/* ---- life ------------------------------------------------------------------------------ */

sim_check *sim_check_new(sim_pool *pool, uint32_t nodes, const char *const *names,
                         const sim_membership *first)
{
    assert(nodes >= 1 && nodes <= SIM_NODES_MAX);
    sim_pool *own = sim_pool_new(pool);
    sim_check *c = sim_pool_alloc(own, sizeof *c);
    c->pool = own;
    c->nodes = nodes;
    c->names = names;
    c->awaited = "";
    c->first = c->members = *first;
    c->history = check_pages_of(own, sizeof(check_index));
    c->history_begin = 1;
    c->leaders.item_bytes = sizeof(check_leader);
    c->sessions.item_bytes = sizeof(check_newest_request);
    c->loss.requests.item_bytes = sizeof(check_uncompared_request);
    c->reads.item_bytes = sizeof(check_open_read);
    c->at = sim_pool_alloc(own, (nodes + 1) * sizeof *c->at);
    for (uint32_t i = 1; i <= nodes; i++) {
        check_node *n = &c->at[i];
        n->runs = sim_pool_grow(own, NULL, &n->runs_capacity, 1, sizeof *n->runs);
        n->runs[0] = (check_run){0};
        n->runs_n = 1;
        n->first = n->config.members = n->active_members = *first;
    }
    return c;
}

uint64_t sim_check_bytes(const sim_check *c)
{
    return sim_pool_bytes(c->pool);
}

void sim_check_members(sim_check *c, sim_members_count count)
{
    c->members_from_events = count != SIM_MEMBERS_FROM_APPEND;
}

void sim_check_read_configs(sim_check *c, sim_config_reader *reader, const void *self)
{
    c->config_reader = reader;
    c->config_reader_self = self;
}

void sim_check_allow_half(sim_check *c, bool allowed)
{
    c->commits_with_half = allowed;
}

void sim_check_declare(sim_check *c, sim_check_design design)
{
    c->design = design;
    c->unusual = design.leaders_ordered_by_node || design.leader_resumes;
}

void sim_check_leave_out(sim_check *c, size_t invariant)
{
    assert(invariant < INVARIANT_COUNT);
    for (check_rule rule = 0; rule < RULE_COUNT; rule++)
        c->left_out[rule] |= check_invariant_of(rule) == invariant;
}

void sim_check_leave_out_rule(sim_check *c, check_rule rule)
{
    assert(rule < RULE_COUNT);
    c->left_out[rule] = true;
}

void sim_check_waive(sim_check *c, check_waivers rules, sim_breach_fn *tell, void *self)
{
    for (uint32_t bit = 0; rules >> bit; bit++)
        if (rules >> bit & 1)
            sim_check_leave_out_rule(c, check_waived_rule(bit));
    c->on_breach = tell;
    c->on_breach_self = self;
}

void sim_check_without(sim_check *c, sim_event_kind kind)
{
    c->without_disks |= kind == SIM_EVENT_DISK;
    c->without_configs |= kind == SIM_EVENT_CONFIG;
}

void sim_check_without_hashes(sim_check *c)
{
    c->without_hashes = true;
}

/* ---- the rare events ---------------------------------------------------- */

static bool rare_disk(sim_check *c, const sim_event *n)
{
    const sim_disk_op op = n->as.disk.op_id;
    if (op == SIM_DISK_OP_BACKUP)
        check_backup_made(c, n);
    c->has_lost_data |= op == SIM_DISK_OP_DAMAGED;
    /* A write that is torn was not durable, unless the disk had nothing left to do. */
    if ((op == SIM_DISK_OP_DAMAGED && !n->as.disk.what) || /* else it will not start */
        (op == SIM_DISK_OP_TORN && !n->as.disk.write))
        check_disk_damaged(c, &c->at[n->node]);
    /* One that leaves some of its entries has done its truncation. */
    if (op == SIM_DISK_OP_TORN && n->as.disk.write && n->as.disk.n &&
        !n->as.disk.snapshot.index)
        sim_check_durable(c, n->node, n->as.disk.write, true, 0);
    return true;
}

/* A preset: it is on the disk already. */
static bool preset_log(sim_check *c, const sim_event *n)
{
    check_node *node = &c->at[n->node];
    const uint64_t rank = node->term;
    node->term -= check_node_of_rank(c, rank); /* no leader wrote these entries */
    const bool well = sim_check_append(c, n->seq, n->node, n->as.append.index,
                                       n->as.append.entries, n->as.append.n);
    node->term = rank;
    return well && sim_check_durable(c, n->node, 0, true, n->state.durable);
}

bool sim_check_rare(sim_check *c, const sim_event *n)
{
    if (c->violated)
        return true;
    switch ((int)n->kind) {
    case SIM_EVENT_TERM:
        return check_term(c, n);
    case SIM_EVENT_VOTE:
        return check_vote(c, n->seq, n->node, n->as.vote.candidate);
    case SIM_EVENT_ROLE:
        return check_role(c, n);
    case SIM_EVENT_APPEND:
        return preset_log(c, n);
    case SIM_EVENT_TRUNCATE:
        return check_truncate(c, n->seq, n->node, n->as.truncate.index);
    case SIM_EVENT_APPLY:
        if (check_has_discarded(&c->at[n->node], n->as.apply.to))
            return check_serves_discarded(c, n->seq, n->node, "applied them");
        return (!n->as.apply.session || check_session(c, n)) &&
               sim_check_apply(c, n->seq, n->node, n->as.apply.from, n->as.apply.to,
                               n->as.apply.hashes) &&
               check_application(c, n->seq, n->node, n->as.apply.wrong);
    case SIM_EVENT_SNAPSHOT:
        return check_snapshot(c, n);
    case SIM_EVENT_CONFIG:
        check_membership_ends(c, &c->at[n->node], c->at[n->node].config.index);
        c->at[n->node].previous_members = c->at[n->node].active_members;
        c->at[n->node].active_since = n->seq;
        c->at[n->node].active_members = n->as.config.now;
        c->at[n->node].config_changed = true;
        check_note_late_members(c, n->node);
        return true;
    case SIM_EVENT_DISK:
        return rare_disk(c, n);
    case SIM_EVENT_CRASH:
        check_crash(c, n->node);
        return true;
    case SIM_EVENT_RESTART:
        c->at[n->node].has_stopped_thread = false;
        return check_restart(c, n);
    case SIM_EVENT_PREEMPT:
    case SIM_EVENT_PROCEED:
        c->at[n->node].has_stopped_thread = n->kind == SIM_EVENT_PREEMPT;
        return true;
    case SIM_EVENT_LOSS:
        check_loss(c, n);
        return true;
    case SIM_EVENT_REQUEST:
        check_request(c, n);
        return true;
    case SIM_EVENT_NOTE:
        if (n->state.changed & SIM_STATE_TERM && !c->without_disks)
            return check_term(c, n);
        return check_log_end(c, n);
    default:
        return true;
    }
}
