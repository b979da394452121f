/* library.c - see library.h.
 *
 * Only an engine that reports its apply path needs the kinds and digests of the committed
 * entries, so this file keeps its own record of them beside that of history.c. */
#include "sim/checker/library.h"
#include "sim/base/fold.h"
#include "sim/checker/inner.h"

#include <inttypes.h>
#include <string.h>

typedef struct committed_entry {
    uint64_t term, checksum;
    check_source committed;
    uint64_t digest;
    check_source digest_source; /* 0: no digest was reported yet */
    uint8_t kind;
    bool is_known, is_command;
    bool digest_is_restored;
} committed_entry;

typedef struct given_snapshot {
    uint64_t index, checksum;
    check_source source;
} given_snapshot;

/* How far a node's state machine is. */
typedef struct position {
    uint64_t start_seq; /* of the boot that this is about */
    uint64_t index, seq;
    bool is_restored; /* it got there by a snapshot */
} position;

typedef struct check_library {
    check_pages entries; /* a committed_entry for each index from 1 on */
    given_snapshot *snapshots;
    size_t snapshots_capacity, snapshots_n;
    position nodes[]; /* by id */
} check_library;

static check_library *library_of(sim_check *c)
{
    if (!c->library) {
        c->library =
            sim_pool_alloc(c->pool, sizeof *c->library + ((c->nodes + 1) * sizeof(position)));
        c->library->entries = check_pages_of(c->pool, sizeof(committed_entry));
    }
    return c->library;
}

/* A state machine is empty after each start. */
static position position_of(const sim_check *c, sim_id node)
{
    const uint64_t start_seq = c->at[node].start_seq;
    const position *known = &c->library->nodes[node];
    return known->start_seq == start_seq ? *known
                                         : (position){.start_seq = start_seq, .seq = start_seq};
}

/* NULL if the index is not committed. */
static committed_entry *entry_at(const check_library *l, uint64_t index)
{
    return index - 1 < l->entries.n
               ? check_pages_at(&l->entries, index - 1, sizeof(committed_entry))
               : NULL;
}

/* An index with a command that is above `after` and at most `last`, or 0. */
static uint64_t command_between(const check_library *l, uint64_t after, uint64_t last)
{
    for (uint64_t i = after + 1; i <= last && i <= l->entries.n; i++)
        if (entry_at(l, i)->is_command)
            return i;
    return 0;
}

/* ---- what reports are compared with ------------------------------------------------------ */

uint64_t sim_check_library_wanted(sim_check *c)
{
    const uint64_t next = library_of(c)->entries.n + 1;
    return next <= c->committed ? next : 0;
}

void sim_check_library_committed(sim_check *c, const sim_entry *entry)
{
    check_library *l = library_of(c);
    assert(l->entries.n < c->committed);
    const check_index *at = check_index_at(c, l->entries.n + 1);
    committed_entry *kept = check_pages_add(&l->entries, sizeof *kept);
    kept->committed = at ? at->committed : 0;
    if (entry) {
        kept->is_known = true;
        kept->is_command = entry->kind != SIM_ENTRY_NOOP && entry->kind != SIM_ENTRY_CONFIG;
        kept->kind = entry->kind;
        kept->term = entry->term;
        kept->checksum = entry->checksum;
    }
}

void check_library_discard(sim_check *c, uint64_t kept)
{
    if (c->library->entries.n > kept)
        check_pages_truncate(&c->library->entries, kept);
}

void sim_check_library_snapshot(sim_check *c, uint64_t seq, sim_id node, uint64_t index,
                                uint64_t checksum)
{
    check_library *l = library_of(c);
    check_pages_pack(&l->entries, index);
    l->snapshots = sim_pool_grow(c->pool, l->snapshots, &l->snapshots_capacity,
                                 l->snapshots_n + 1, sizeof *l->snapshots);
    l->snapshots[l->snapshots_n++] =
        (given_snapshot){index, checksum, check_source_of(seq, node)};
}

/* ---- facts ------------------------------------------------------------------------------- */

/* A report that is being judged. */
typedef struct judged {
    sim_check *c;
    const sim_library_report *report;
    uint64_t seq;
    sim_id node;
    const char *name; /* of the node */
} judged;

static void say_highest_commit(const judged *j)
{
    const committed_entry *last = entry_at(j->c->library, j->c->committed);
    check_say_one(j->c, last ? check_seq_of(last->committed) : 0, 0, j->c->committed,
                  "no node has committed more than index %" PRIu64, j->c->committed);
}

static void say_position(const judged *j, position at)
{
    if (!at.index)
        check_say_one(j->c, at.seq, j->node, 0, "the state machine of %s was empty", j->name);
    else
        check_say_one(j->c, at.seq, j->node, at.index, "the state machine of %s %s %" PRIu64,
                      j->name, at.is_restored ? "restored a snapshot up to index" : "got index",
                      at.index);
}

/* ---- digests ----------------------------------------------------------------------------- */

static bool has_same_digest(const judged *j)
{
    const sim_library_report *r = j->report;
    const bool restores = r->kind == SIM_LIBRARY_RESTORED;
    committed_entry *e = entry_at(j->c->library, r->index);
    if (!e || !r->has_digest)
        return true;
    if (!e->digest_source) {
        e->digest = r->digest;
        e->digest_source = check_source_of(j->seq, j->node);
        e->digest_is_restored = restores;
    }
    if (e->digest == r->digest)
        return true;
    static const char *const after[] = {"index", "restoring a snapshot up to index"};
    /* No node is named as the actor, so that a restart makes no second cause of one bug. */
    check_say_one(j->c, check_seq_of(e->digest_source), 0, r->index,
                  "the state machine of %s had one digest after %s %" PRIu64,
                  check_name(j->c, check_node_of(e->digest_source)),
                  after[e->digest_is_restored], r->index);
    check_say_other(j->c, j->seq, r->index,
                    "the state machine of %s has another digest after %s %" PRIu64, j->name,
                    after[restores], r->index);
    return check_violated(j->c, restores || e->digest_is_restored
                                    ? RULE_library_restored_digest_differs
                                    : RULE_library_digests_differ);
}

static bool moves_on(const judged *j)
{
    j->c->library->nodes[j->node] =
        (position){.start_seq = j->c->at[j->node].start_seq,
                   .index = j->report->index,
                   .seq = j->seq,
                   .is_restored = j->report->kind == SIM_LIBRARY_RESTORED};
    return has_same_digest(j);
}

/* ---- entries ----------------------------------------------------------------------------- */

/* The host has freed the command, so only its text can be compared.  That follows the number
 * which the host has put before it. */
static bool is_same_old_command(const sim_library_report *r, const committed_entry *e)
{
    const char *text = r->command_text ? strchr(r->command_text, ' ') : NULL;
    return !text ||
           e->checksum == sim_entry_checksum(e->kind, text + 1, (uint32_t)strlen(text + 1));
}

static bool is_committed_entry(const sim_library_report *r, const committed_entry *e)
{
    if (!e || !e->is_known)
        return true;
    if (r->term && r->term != e->term)
        return false;
    if (!e->is_command)
        return r->data != SIM_DATA_CLIENTS;
    if (r->data == SIM_DATA_NONE || r->data == SIM_DATA_FORGOTTEN)
        return r->data == SIM_DATA_FORGOTTEN && is_same_old_command(r, e);
    /* Two requests can have the same command. */
    return r->checksum == e->checksum &&
           (!r->origin.index || (r->origin.index == r->index && r->origin.term == e->term));
}

SIM_COLD static bool applies_other_entry(const judged *j, const committed_entry *e)
{
    const sim_library_report *r = j->report;
    const bool has_origin = r->origin.index && r->data == SIM_DATA_CLIENTS &&
                            (r->origin.index != r->index || r->origin.term != e->term);
    const sim_entry_id got = has_origin ? r->origin : (sim_entry_id){r->index, r->term};
    if (e->committed)
        check_say_one(j->c, check_seq_of(e->committed), 0, r->index,
                      "%s committed %" PRIu64 "@%" PRIu64,
                      check_name(j->c, check_node_of(e->committed)), r->index, e->term);
    else
        check_say_committed(j->c, r->index);
    if (has_origin || (r->term && r->term != e->term))
        check_say_other(j->c, j->seq, r->index,
                        "the state machine of %s got %" PRIu64 "@%" PRIu64 " as index %" PRIu64,
                        j->name, got.index, got.term, r->index);
    else
        check_say_other(j->c, j->seq, r->index,
                        "the state machine of %s got %s as index %" PRIu64, j->name,
                        r->data == SIM_DATA_NONE ? "no command" : "another command", r->index);
    return check_violated(j->c, RULE_library_applies_other_entry);
}

static bool applies(const judged *j)
{
    sim_check *c = j->c;
    const uint64_t index = j->report->index;
    const committed_entry *e = entry_at(c->library, index);
    const position at = position_of(c, j->node);
    const bool is_command = j->report->data == SIM_DATA_CLIENTS || (e && e->is_command);
    /* Libraries deliver configurations and no-ops on other paths, early or once more. */
    if (!is_command && (index > c->committed || index <= at.index))
        return true;
    if (index > c->committed) {
        say_highest_commit(j);
        check_say_other(c, j->seq, index, "the state machine of %s got index %" PRIu64, j->name,
                        index);
        return check_violated(c, RULE_library_applies_uncommitted);
    }
    const uint64_t skipped =
        index > at.index ? command_between(c->library, at.index, index - 1) : 0;
    if (skipped) {
        say_position(j, at);
        check_say_other(c, j->seq, skipped,
                        "it got index %" PRIu64 " next, without the command at index %" PRIu64,
                        index, skipped);
        return check_violated(c, RULE_library_skips_command);
    }
    if (!is_committed_entry(j->report, e))
        return applies_other_entry(j, e);
    if (index <= at.index) {
        say_position(j, at);
        check_say_other(c, j->seq, index, "it then got index %" PRIu64 "%s", index,
                        at.is_restored ? ", which that snapshot covers" : " again");
        return check_violated(c, RULE_library_applies_twice);
    }
    return moves_on(j);
}

/* ---- snapshots --------------------------------------------------------------------------- */

/* Two indexes have the same state if no command lies between them. */
static bool is_snapshot_of_its_index(const judged *j)
{
    const check_library *l = j->c->library;
    const uint64_t index = j->report->index;
    const given_snapshot *same_data = NULL;
    for (size_t i = l->snapshots_n; i--;) {
        const given_snapshot *s = &l->snapshots[i];
        if (s->checksum != j->report->checksum)
            continue;
        if (s->index < index ? !command_between(l, s->index, index)
                             : !command_between(l, index, s->index))
            return true;
        same_data = s;
    }
    if (same_data)
        check_say_one(j->c, check_seq_of(same_data->source), 0, same_data->index,
                      "%s was given a snapshot of the state after index %" PRIu64,
                      check_name(j->c, check_node_of(same_data->source)), same_data->index);
    else
        check_say_one(j->c, 0, 0, 0, "a snapshot has the data that a node was given for it");
    check_say_other(j->c, j->seq, index,
                    "the state machine of %s restored %s as the state after index %" PRIu64,
                    j->name, same_data ? "that snapshot" : "unknown data", index);
    return check_violated(j->c, RULE_library_restores_other_snapshot);
}

/* An older snapshot is fine, because the commands after it must then come again. */
static bool restores(const judged *j)
{
    if (j->report->index > j->c->committed) {
        say_highest_commit(j);
        check_say_other(j->c, j->seq, j->report->index,
                        "the state machine of %s restored a snapshot up to index %" PRIu64,
                        j->name, j->report->index);
        return check_violated(j->c, RULE_library_restores_uncommitted);
    }
    return (j->report->data == SIM_DATA_NONE || is_snapshot_of_its_index(j)) && moves_on(j);
}

/* ---- all reports ------------------------------------------------------------------------- */

/* The detail is left out: it may differ between runs, and these facts are in the digest. */
static bool fails_assertion(const judged *j)
{
    check_say_one(j->c, 0, 0, 0, "the library or its adapter asserts \"%s\"", j->report->name);
    check_say_other(j->c, j->seq, 0, "that does not hold on %s", j->name);
    return check_violated(j->c, RULE_assertion_fails);
}

bool sim_check_library_report(sim_check *c, uint64_t seq, sim_id node,
                              const sim_library_report *report)
{
    const judged j = {c, report, seq, node, check_name(c, node)};
    if (c->violated || report->kind == SIM_LIBRARY_REACHED)
        return true;
    if (report->kind == SIM_LIBRARY_ASSERTION_FAILED)
        return fails_assertion(&j);
    assert(c->library && c->library->entries.n >= c->committed);
    return report->kind == SIM_LIBRARY_APPLIED ? applies(&j) : restores(&j);
}

bool sim_check_library_is_within(const sim_check *c, sim_id node, uint64_t index)
{
    return c->library && position_of(c, node).index <= index;
}

uint64_t sim_check_library_unapplied(const sim_check *c, sim_id node)
{
    if (!c->library || c->at[node].crashed)
        return 0;
    return command_between(c->library, position_of(c, node).index, c->at[node].commit);
}

uint64_t check_library_fingerprint(const sim_check *c)
{
    const check_library *l = c->library;
    uint64_t hash = 0;
    uint64_t snapshots = 0; /* a sum, because their order does not matter */
    for (sim_id id = 1; id <= c->nodes; id++)
        SIM_FOLD(&hash, c->at[id].crashed ? 0 : position_of(c, id).index);
    for (uint64_t i = 1; i <= l->entries.n; i++) {
        const committed_entry *e = entry_at(l, i);
        SIM_FOLD(&hash, e->term, e->checksum, e->digest_source != 0, e->digest,
                 e->digest_is_restored);
    }
    for (size_t i = 0; i < l->snapshots_n; i++) {
        const given_snapshot *s = &l->snapshots[i];
        uint64_t one = 0;
        SIM_FOLD(&one, s->index, s->checksum);
        snapshots += one;
    }
    SIM_FOLD(&hash, snapshots);
    return hash;
}
