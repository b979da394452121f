/* commits.c - see commits.h. */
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

static void read_entries(trace_commits *c, const trace_model *m, const trace_event *e)
{
    const trace_node *n = trace_model_node(m, e->node_id);
    uint64_t index =
        last_committed(c) > n->snapshot.index ? last_committed(c) : n->snapshot.index;
    uint64_t term;
    while (index++ < n->commit && trace_model_entry(m, e->node_id - 1U, index, &term, NULL)) {
        trace_commit *last = c->n ? &c->at[c->n - 1] : NULL;
        if (last && last->seq == e->seq && last->term == term) {
            last->last = index;
            continue;
        }
        SIM_LIST_ADD(c, (trace_commit){e->seq, index, index, term});
    }
}

static void give_up(trace_commits *c, const trace_event *loss)
{
    const uint64_t kept = loss->as->loss.kept;
    while (last_committed(c) > kept) {
        trace_commit *last = &c->at[c->n - 1];
        trace_given_up gone = {*last, loss->seq};
        if (last->first > kept) {
            c->n--;
        } else {
            last->last = kept;
            gone.entries.first = kept + 1;
        }
        SIM_APPEND(c->given_up, c->given_up_n, c->given_up_capacity, gone);
    }
}

typedef struct member_survey {
    uint64_t adopted[SIM_NODES_MAX + 1]; /* the index of each server's configuration, or 0 */
    uint64_t committed;                  /* the index of the newest committed one */
    sim_set ever;
} member_survey;

static void add_removal(trace_commits *c, trace_removal removal)
{
    if (removal.removed != trace_commits_removed(c, removal.seq))
        SIM_APPEND(c->removals, c->removals_n, c->removals_capacity, removal);
}

/* A node is a member again if the entry that has removed it is given up. */
static void give_up_members(trace_commits *c, member_survey *s, const trace_event *loss)
{
    size_t n = c->removals_n;
    while (n && c->removals[n - 1].index > loss->as->loss.kept)
        n--;
    trace_removal earlier = n ? c->removals[n - 1] : (trace_removal){0};
    earlier.seq = loss->seq;
    if (!earlier.index && n < c->removals_n) /* the forced members may have been replaced too */
        earlier.removed = 0;
    add_removal(c, earlier);
    s->committed = s->committed > loss->as->loss.kept ? 0 : s->committed;
    memset(s->adopted, 0, sizeof s->adopted);
}

/* So it is if a wipe or a restore leaves no node that knows of the removal. */
static void forget_removals(trace_commits *c, member_survey *s, const trace_model *m,
                            uint64_t seq)
{
    trace_removal left = c->removals_n ? c->removals[c->removals_n - 1] : (trace_removal){0};
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(m, &n);
    sim_set excluded = 0;
    for (uint32_t i = 0; i < n; i++)
        excluded |= ~trace_all_members(nodes[i].members);
    if (!(left.removed & ~excluded))
        return;
    add_removal(c, (trace_removal){seq, left.removed & excluded, left.index});
    s->committed = 0;
}

static void read_members(trace_commits *c, member_survey *s, const trace_node *n,
                         const trace_event *e)
{
    uint64_t *adopted = &s->adopted[e->node_id];
    if (e->kind == SIM_EVENT_CONFIG || e->delta->changed & SIM_STATE_CONFIG)
        *adopted = e->kind == SIM_EVENT_CONFIG ? e->as->config.index : 0;
    if (e->kind == SIM_EVENT_RESTART && e->as->lifecycle.forced)
        memset(s->adopted, 0, sizeof s->adopted);
    else if (*adopted <= s->committed || *adopted > n->commit || !n->members.voters)
        return;
    s->committed = *adopted;
    s->ever |= trace_all_members(n->members);
    add_removal(c, (trace_removal){e->seq, s->ever & ~trace_all_members(n->members), *adopted});
}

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
            give_up(out, e);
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

bool trace_has_entry(const trace_model *m, sim_id id, sim_entry_id entry)
{
    const trace_node *n = trace_model_node(m, id);
    uint64_t term = trace_entry_at(m, id, entry.index).term;
    const bool is_in_snapshot = !term && entry.index <= n->snapshot.index;
    /* A snapshot that ends in the entry's term has all earlier entries of that leader. */
    if (is_in_snapshot && entry.term && entry.term != n->snapshot.term)
        term = committed_term(m, entry.index);
    return n->last.index >= entry.index && (!term || !entry.term || term == entry.term);
}
