/* commits.c - finds what the cluster has committed, and whom that has removed (see commits.h).
 *
 * It follows all nodes through the trace.  The first whose commit index passes an entry commits
 * it for the cluster.  Only an operator can take that back, by a recovery that accepts the loss
 * of all entries after some index.  Those entries are then "given up". */
#include "traces/model/commits.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/model/members.h"
#include "traces/model/node_states.h"
#include "traces/model/written.h"

#include <stdlib.h>

static uint64_t last_committed(const trace_commits *c)
{
    return c->n ? c->at[c->n - 1].last : 0;
}

/* The node's commit index has changed.  Adds the entries that no node has committed before. */
static void read_entries(trace_commits *c, const trace_model *m, const trace_event *e)
{
    const trace_node *node = trace_model_node(m, e->node_id);
    uint64_t known = last_committed(c);
    if (known < node->snapshot.index) /* a snapshot does not show the terms of its entries */
        known = node->snapshot.index;
    for (uint64_t before = known; before < node->commit; before++) {
        const uint64_t index = before + 1;
        uint64_t term;
        if (!trace_model_entry(m, e->node_id - 1U, index, &term, NULL))
            return;
        trace_commit *last = c->n ? &c->at[c->n - 1] : NULL;
        if (last && last->seq == e->seq && last->term == term)
            last->last = index;
        else
            SIM_LIST_ADD(c,
                         (trace_commit){e->seq, .first = index, .last = index, .term = term});
    }
}

/* Moves the entries that the loss does not keep to `given_up`. */
static void give_up_entries(trace_commits *c, const trace_event *loss)
{
    const uint64_t kept = loss->as->loss.kept;
    while (last_committed(c) > kept) {
        trace_commit *last = &c->at[c->n - 1];
        trace_given_up gone = {.entries = *last, .until = loss->seq};
        if (last->first > kept) {
            c->n--;
        } else {
            last->last = kept;
            gone.entries.first = kept + 1;
        }
        SIM_APPEND(c->given_up, c->given_up_n, c->given_up_capacity, gone);
    }
}

/* ---- removed members ---- */

/* Configurations are known by the index of their entry.  0 stands for one without a known
 * entry, such as the first one, or one that an operator has forced on a node at its restart. */
typedef struct member_survey {
    uint64_t adopted[SIM_NODES_MAX + 1]; /* each node's; a recovery can reset all to 0 */
    uint64_t
        committed; /* the newest committed one.  With 0, the next that a node commits counts. */
    sim_set ever;  /* the first members, and those of all that have counted */
} member_survey;

static void add_removal(trace_commits *c, trace_removal removal)
{
    if (removal.removed != trace_commits_removed(c, removal.seq))
        SIM_APPEND(c->removals, c->removals_n, c->removals_capacity, removal);
}

/* A node is a member again if the entry that has removed it is given up.  So the latest removal
 * whose entry is kept holds again. */
static void give_up_members(trace_commits *c, member_survey *survey, const trace_event *loss)
{
    const uint64_t kept = loss->as->loss.kept;
    size_t n = c->removals_n;
    while (n && c->removals[n - 1].index > kept)
        n--;
    trace_removal earlier = n ? c->removals[n - 1] : (trace_removal){0};
    earlier.seq = loss->seq;
    /* Forced members have no index to compare, so they may be lost with the later entries. Then
     * nobody is claimed to be removed. */
    if (!earlier.index && n < c->removals_n)
        earlier.removed = 0;
    add_removal(c, earlier);
    if (survey->committed > kept)
        survey->committed = 0;
    memset(survey->adopted, 0, sizeof survey->adopted);
}

/* A node is also a member again if, after a wipe or a restore, all nodes list it as one. */
static void forget_removals(trace_commits *c, member_survey *survey, const trace_model *m,
                            uint64_t seq)
{
    if (!c->removals_n)
        return;
    const trace_removal latest = c->removals[c->removals_n - 1];
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(m, &n);
    sim_set still_removed = 0;
    for (uint32_t i = 0; i < n; i++)
        still_removed |= latest.removed & ~trace_all_members(nodes[i].members);
    if (still_removed == latest.removed)
        return;
    add_removal(c, (trace_removal){seq, still_removed, latest.index});
    survey->committed = 0;
}

/* A node's members count for the cluster if it has committed them and they are the newest, or
 * if an operator has forced them, which needs no commit. */
static void read_members(trace_commits *c, member_survey *survey, const trace_node *node,
                         const trace_event *e)
{
    if (e->kind == SIM_EVENT_CONFIG)
        survey->adopted[e->node_id] = e->as->config.index;
    else if (e->delta->changed & SIM_STATE_CONFIG)
        survey->adopted[e->node_id] = 0;
    const bool is_forced = e->kind == SIM_EVENT_RESTART && e->as->lifecycle.forced;
    if (is_forced) /* what the other nodes have is outdated now */
        memset(survey->adopted, 0, sizeof survey->adopted);

    const uint64_t index = survey->adopted[e->node_id];
    const bool is_newly_committed =
        index > survey->committed && index <= node->commit && node->members.voters;
    if (!is_forced && !is_newly_committed)
        return;
    const sim_set members = trace_all_members(node->members);
    survey->committed = index;
    survey->ever |= members;
    add_removal(c, (trace_removal){e->seq, survey->ever & ~members, index});
}

/* ---- the whole ---- */

void trace_commits_find(const trace *t, trace_commits *out)
{
    *out = (trace_commits){0};
    if (t->imported) /* logs show no entries, and a section may be another cluster */
        return;
    member_survey members = {.ever = trace_all_members(t->members)};
    trace_model *m = trace_model_new(t);
    for (const trace_event *e = t->events; trace_model_step(m); e++) {
        if (!e->node_id)
            continue;
        if (e->kind == SIM_EVENT_LOSS) {
            give_up_entries(out, e);
            give_up_members(out, &members, e);
        }
        if (trace_replaces_disk(e))
            forget_removals(out, &members, m, e->seq);
        if (e->delta->changed & SIM_STATE_COMMIT)
            read_entries(out, m, e);
        read_members(out, &members, trace_model_node(m, e->node_id), e);
    }
    trace_model_free(m);
}

void trace_commits_free(trace_commits *c)
{
    free(c->at);
    free(c->removals);
    free(c->given_up);
    *c = (trace_commits){0};
}

static bool includes(const trace_commit *commit, sim_entry_id entry, uint64_t seq)
{
    return commit->first <= entry.index && entry.index <= commit->last &&
           commit->term == entry.term && commit->seq <= seq;
}

uint64_t trace_commits_first(const trace_commits *c, sim_entry_id entry, uint64_t seq)
{
    for (size_t i = 0; i < c->given_up_n; i++)
        if (seq < c->given_up[i].until && includes(&c->given_up[i].entries, entry, seq))
            return c->given_up[i].entries.seq;
    size_t low = 0;
    SIM_LOWER_BOUND(low, c->n, c->at[low].last < entry.index);
    return low < c->n && includes(&c->at[low], entry, seq) ? c->at[low].seq : 0;
}

sim_set trace_commits_removed(const trace_commits *c, uint64_t seq)
{
    size_t i = c->removals_n;
    while (i && c->removals[i - 1].seq > seq)
        i--;
    return i ? c->removals[i - 1].removed : 0;
}

uint64_t trace_commits_index(const trace_commits *c, const trace_model *m, sim_id node)
{
    const trace_node *n = trace_model_node(m, node);
    if (!n->crashed)
        return n->commit;
    sim_entry_id entry = {n->last.index, 0};
    while (entry.index > n->snapshot.index &&
           trace_model_entry(m, node - 1U, entry.index, &entry.term, NULL)) {
        if (trace_commits_have(c, entry, trace_model_seq(m)))
            return entry.index;
        entry.index--;
    }
    return n->snapshot.index;
}

/* The term of the entry that the cluster has committed at this index, or 0. */
static uint64_t committed_term(const trace_model *m, uint64_t index)
{
    uint64_t term = 0;
    trace_commits c;
    trace_commits_find(trace_model_trace(m), &c);
    for (size_t i = 0; i < c.n && c.at[i].seq <= trace_model_seq(m); i++)
        if (c.at[i].first <= index && index <= c.at[i].last)
            term = c.at[i].term;
    trace_commits_free(&c);
    return term;
}

/* Of node_states.h.  Where a term is unknown, which 0 stands for, the index decides alone. */
bool trace_has_entry(const trace_model *m, sim_id id, sim_entry_id entry)
{
    const trace_node *node = trace_model_node(m, id);
    if (entry.index > node->last.index)
        return false;
    if (!entry.term)
        return true;
    uint64_t term = trace_entry_at(m, id, entry.index).term;
    const bool is_in_snapshot = !term && entry.index <= node->snapshot.index;
    /* A snapshot that ends in the entry's term has all earlier entries of that leader.  Any
     * other has what the cluster has committed. */
    if (is_in_snapshot && entry.term != node->snapshot.term)
        term = committed_term(m, entry.index);
    return !term || term == entry.term;
}
