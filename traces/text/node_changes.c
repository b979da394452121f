/* node_changes.c - says how the nodes and links differ between two moments of a run, in clauses
 * such as "n1 leader T2 last 3@2" or "n2 crashed".
 *
 * It leaves out what a reader assumes anyway: for example, that a node which appends an entry
 * also makes it durable.  Nodes with the same changes share a clause. */
#include "traces/text/node_changes.h"
#include "sim/membership.h"
#include "traces/faults.h"
#include "traces/model/node_states.h"
#include "traces/model/phrases.h"
#include "traces/text/link_words.h"

#include <inttypes.h>
#include <string.h>

void trace_comparison_reset(trace_node_comparison *c, const trace_model *before,
                            const trace_model *after)
{
    uint32_t n;
    c->model = after;
    c->earlier = before;
    c->since = trace_model_seq(before);
    c->before = trace_model_nodes(before, &n);
    c->after = trace_model_nodes(after, &n);
    memset(c->history, 0, c->t->header.nodes_n * sizeof *c->history);
    c->link_events = 0;
}

/* Damage, or a start that it has prevented.  Both are over once the node starts. */
static bool ends_at_restart(const sim_event_data *as)
{
    return as->disk.op_id == SIM_DISK_OP_DAMAGED ||
           (as->disk.op_id == SIM_DISK_OP_CORRUPT && as->disk.what);
}

/* The first index of an append or a truncation, or the last one of a snapshot that moves the
 * log's end.  0 for other events. */
static uint64_t first_index_written(const trace_event *e)
{
    if (e->kind == SIM_EVENT_SNAPSHOT && e->delta->changed & SIM_STATE_LAST)
        return e->as->snapshot.last.index;
    if (e->kind == SIM_EVENT_TRUNCATE)
        return e->as->truncate.index;
    return e->kind == SIM_EVENT_APPEND ? e->as->append.index : 0;
}

/* Whether the event is about the disk itself, as when that is held, slow, full or damaged.  A
 * storage error that names no write counts too. */
static bool changes_disk(const trace_event *e)
{
    return e->kind == SIM_EVENT_DISK && !e->as->disk.write && !e->as->disk.file &&
           trace_disk_op(e) != SIM_DISK_OP_NOTIFIED && trace_disk_op(e) != SIM_DISK_OP_TORN;
}

void trace_comparison_add(trace_node_comparison *c, const trace_event *e)
{
    c->link_events += e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL;
    if (e->kind == SIM_EVENT_PARTITION)
        c->last_cut = e;
    if (e->kind == SIM_EVENT_COMMAND)
        c->is_in_sync = trace_verb(e) == SIM_VERB_SYNC;
    if (!e->node_id)
        return;
    trace_node_history *history = &c->history[e->node_id - 1];
    const uint64_t written = first_index_written(e);
    if (written && (!history->written_from || written < history->written_from))
        history->written_from = written;
    if (e->kind == SIM_EVENT_RESTART && history->disk && ends_at_restart(history->disk->as))
        history->disk = NULL;
    if (c->is_in_sync && trace_disk_op(e) == SIM_DISK_OP_DURABLE && e->as->disk.file)
        history->synced[history->synced_n++ % TRACE_SYNCED_MAX] = e->as->disk.file;
    if (trace_is_recovery(e))
        history->recovery = e;
    if (e->kind == SIM_EVENT_RESTART)
        history->restarted = true;
    else if (trace_disk_op(e) == SIM_DISK_OP_BACKUP)
        history->backup = e;
    else if (e->kind == SIM_EVENT_CRASH)
        history->crash = e->as;
    else if (changes_disk(e))
        history->disk = e;
}

/* ---- links ---------------------------------------------------------------------------- */

void trace_put_link_changes(const trace_node_comparison *c, sim_text *out)
{
    if (!c->link_events)
        return;
    sim_set cut[SIM_NODES_MAX] = {0}, healed[SIM_NODES_MAX] = {0}, any_cut = 0;
    /* "n2 | n1 n3" reads as the whole network, so it is used only if no other link is cut. */
    bool only_last_cut = c->last_cut != NULL;
    for (uint32_t i = 0; i < c->t->header.nodes_n; i++) {
        cut[i] = c->after[i].cut_to & ~c->before[i].cut_to;
        healed[i] = c->before[i].cut_to & ~c->after[i].cut_to;
        any_cut |= cut[i];
        only_last_cut = only_last_cut && c->after[i].cut_to == c->last_cut->as->links.to[i];
    }
    trace_put_links(c->t, "healed", healed, out);
    if (!only_last_cut)
        trace_put_links(c->t, "cut", cut, out);
    else if (any_cut && trace_begin_clause(out))
        sim_text_format(out, "cut %s", c->last_cut->as->links.text);
}

/* ---- one node ------------------------------------------------------------------------- */

/* What is shown of a node is a set of these bits and of the SIM_STATE_ ones. */
enum {
    SHOWS_CRASH = SIM_STATE_ROUNDS << 1, /* after the SIM_STATE_ bits */
    SHOWS_RESTART = SHOWS_CRASH << 1,
    SHOWS_PAUSE = SHOWS_CRASH << 2,
    SHOWS_DISK = SHOWS_CRASH << 3,
    SHOWS_STILL = SHOWS_CRASH << 4,
    SHOWS_BACKUP = SHOWS_CRASH << 5,
};

static uint32_t bit_if(bool condition, uint32_t bit)
{
    return condition ? bit : 0;
}

/* For an index that usually keeps up with another, as `applied` does with `commit`.  If it has
 * caught up, it is news only if it has moved alone.  If it lags, any move of either is. */
static bool is_news(bool has_caught_up, bool has_moved, bool other_has_moved)
{
    if (has_caught_up)
        return has_moved && !other_has_moved;
    return has_moved || other_has_moved;
}

static uint32_t shown_of_log(const trace_node *was, const trace_node *is)
{
    const bool appended = !sim_same_entry(was->last, is->last);
    const bool committed = was->commit != is->commit;
    /* A follower learns of a commit one message after it gets the entry. */
    const bool trails = appended && !trace_node_leads(is) && is->commit < is->last.index &&
                        is->commit >= was->commit;
    const bool wrote = was->durable != is->durable, applied = was->applied != is->applied;
    return bit_if(committed && !trails, SIM_STATE_COMMIT) |
           bit_if(is_news(is->durable == is->last.index, wrote, appended), SIM_STATE_DURABLE) |
           bit_if(is_news(is->applied == is->commit, applied, committed), SIM_STATE_APPLIED);
}

static uint32_t shown_of(const trace_node *was, const trace_node *is,
                         const trace_node_history *history, bool damaged)
{
    uint32_t shown = bit_if(was->term != is->term, SIM_STATE_TERM) |
                     bit_if(!sim_same_entry(was->last, is->last), SIM_STATE_LAST) |
                     bit_if(!sim_same_entry(was->snapshot, is->snapshot), SIM_STATE_SNAPSHOT);
    /* How much of a torn write or a damaged log is whole shows only at the restart. */
    const bool torn = history->crash && history->crash->lifecycle.how_id == SIM_HOW_TORN;
    if (is->crashed && (torn || damaged))
        shown &= ~(uint32_t)SIM_STATE_LAST;
    if (is->crashed)
        return shown | bit_if(!was->crashed || history->restarted, SHOWS_CRASH);
    /* A vote is news only while the node knows no leader, and not if it is a candidate's own.
     */
    const bool voted = strcmp(was->vote, is->vote) != 0 || was->term != is->term;
    const bool shows_vote =
        voted && *is->vote && !*is->leader && strcmp(is->vote, is->name) != 0;
    const bool new_role = was->role_id != is->role_id || history->restarted ||
                          (was->term != is->term && !sim_is_passive(is->role_id));
    shown |= shown_of_log(was, is) | bit_if(new_role, SIM_STATE_ROLE | SIM_STATE_TERM) |
             bit_if(history->restarted, SHOWS_RESTART | SIM_STATE_LAST) |
             bit_if(was->paused != is->paused, SHOWS_PAUSE) |
             bit_if(shows_vote, SIM_STATE_VOTE) |
             bit_if(!sim_membership_equal(&was->members, &is->members), SIM_STATE_CONFIG);
    if (shown)
        return shown;
    /* A new leader is named only by a node that shows none of the changes above. */
    return bit_if(strcmp(was->leader, is->leader) != 0, SIM_STATE_LEADER);
}

static void put_entry(const char *word, sim_entry_id id, sim_text *out)
{
    sim_text_format(out, " %s %s", word, trace_entry(id).text);
}

static void put_disk(const sim_event_data *as, sim_text *out)
{
    const char *op = as->disk.op, *what = as->disk.what;
    if (!what)
        sim_text_format(out, " disk %s", op);
    else if (as->disk.what_id == SIM_DISK_WHAT_PERSISTED)
        sim_text_format(out, " persisted %s", op);
    else if (as->disk.op_id == SIM_DISK_OP_ERROR)
        sim_text_format(out, " disk error %s", what);
    else if (as->disk.op_id == SIM_DISK_OP_FAILED)
        sim_text_format(out, " %s failed", what);
    else if (as->disk.op_id == SIM_DISK_OP_CORRUPT)
        sim_text_format(out, " refuses to start (corrupt %s)", what);
    else
        sim_text_format(out, " disk %s (%s)", op, what);
}

static bool has_disk_mode(const trace_model *m, sim_id id)
{
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++)
        if (trace_fault_kinds[kind].disk_mode && trace_model_fault(m, kind, id, 0))
            return true;
    return false;
}

/* The latest event that tells the present state of this kind of disk fault, or NULL.  That is
 * the beginning of a fault in force, or the "released" or "disk ok" that has ended one.  "disk
 * ok" counts only if the disk has no other mode. */
static const trace_event *disk_news(const trace_model *m, trace_fault_kind kind, sim_id id)
{
    size_t n;
    const trace_fault *faults = trace_model_faults(m, kind, id, 0, &n);
    const trace_event *latest = NULL;
    for (size_t i = 0; i < n; i++) {
        const trace_event *e = faults[i].ended ? faults[i].ended : faults[i].set;
        const bool is_repair = trace_disk_op(e) == SIM_DISK_OP_RELEASED ||
                               (trace_disk_op(e) == SIM_DISK_OP_OK && !has_disk_mode(m, id));
        if ((!faults[i].ended || is_repair) && (!latest || e > latest))
            latest = e;
    }
    return latest;
}

/* A loop can change a disk in several ways, and each kind of fault has its own news.  Returns
 * the first after `seq`, among those and the disk's last change; or NULL. */
static const trace_event *next_disk_change(const trace_node_comparison *c, sim_id id,
                                           uint64_t seq)
{
    const trace_event *last = c->history[id - 1].disk;
    if (!last && !c->history[id - 1].restarted)
        return NULL;
    const trace_event *next = last && last->seq > seq ? last : NULL;
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
        if (!trace_fault_kinds[kind].is_of_disk)
            continue;
        const trace_event *e = disk_news(c->model, kind, id);
        if (e && e->seq > seq && (!next || e < next))
            next = e;
    }
    return next;
}

/* " synced (log, state)", with the last few files. */
static void put_synced(const trace_node_history *history, sim_text *out)
{
    const uint64_t n = history->synced_n;
    if (!n)
        return;
    const uint64_t first = n > TRACE_SYNCED_MAX ? n - TRACE_SYNCED_MAX : 0;
    sim_text_put(out, first ? " synced (..., " : " synced (");
    for (uint64_t i = first; i < n; i++) {
        if (i > first)
            sim_text_put(out, ", ");
        /* A name must end neither the list nor the line. */
        for (const char *at = history->synced[i % TRACE_SYNCED_MAX]; *at; at++)
            sim_text_add(out, strchr("()\\\n", *at) ? "?" : at, 1);
    }
    sim_text_char(out, ')');
}

static void put_disk_changes(const trace_node_comparison *c, sim_id id, sim_text *out)
{
    for (const trace_event *e = next_disk_change(c, id, c->since); e;
         e = next_disk_change(c, id, e->seq))
        put_disk(e->as, out);
}

static void put_lifecycle(const trace_node *n, const trace_node_history *history,
                          uint32_t shown, sim_text *out)
{
    sim_text_put(out, shown & SHOWS_STILL ? " still" : "");
    sim_text_put(out, shown & SHOWS_CRASH ? " crashed" : "");
    if (shown & SHOWS_CRASH && history->crash && history->crash->lifecycle.how)
        sim_text_format(out, " (%s)", history->crash->lifecycle.how);
    sim_text_put(out, shown & SHOWS_RESTART ? " restarted" : "");
    if (shown & SHOWS_RESTART && history->recovery) {
        const bool is_copy = history->recovery->as->lifecycle.backup != NULL;
        const bool is_forced = history->recovery->as->lifecycle.forced;
        sim_text_format(out, " (%s%s%s)", is_copy ? "from backup" : "",
                        is_copy && is_forced ? ", " : "", is_forced ? "forced" : "");
    }
    if (shown & SHOWS_PAUSE)
        sim_text_put(out, n->paused ? " paused" : " resumed");
}

/* " backup (T1 last 3@1)" */
static void put_backup(const sim_event_data *as, sim_text *out)
{
    sim_text_format(out, " backup (T%" PRIu64, as->disk.term);
    put_entry("last", as->disk.up_to, out);
    sim_text_char(out, ')');
}

static void put_values(const trace_node *n, uint32_t shown, sim_text *out)
{
    if (shown & SIM_STATE_ROLE)
        sim_text_format(out, " %s", n->role);
    if (shown & SIM_STATE_TERM)
        sim_text_format(out, " T%" PRIu64, n->term);
    if (shown & SIM_STATE_VOTE)
        sim_text_format(out, " vote %s", n->vote);
    if (shown & SIM_STATE_LEADER)
        sim_text_format(out, " follows %s", *n->leader ? n->leader : "nobody");
    if (shown & SIM_STATE_LAST)
        put_entry("last", n->last, out);
    if (shown & SIM_STATE_DURABLE)
        sim_text_format(out, " durable %" PRIu64, n->durable);
    if (shown & SIM_STATE_COMMIT)
        sim_text_format(out, " commit %" PRIu64, n->commit);
    if (shown & SIM_STATE_APPLIED)
        sim_text_format(out, " applied %" PRIu64, n->applied);
    if (shown & SIM_STATE_SNAPSHOT)
        put_entry("snapshot", n->snapshot, out);
    if (shown & SIM_STATE_CONFIG)
        sim_text_format(out, " config %s", *n->config ? n->config : "nobody");
}

/* An entry that a snapshot covers by now has no known term, and does not count as lost. */
static bool is_replaced(const trace_node_comparison *c, uint32_t node, sim_entry_id old)
{
    const trace_node *is = &c->after[node];
    uint64_t term = old.index == is->snapshot.index ? is->snapshot.term : old.term;
    trace_model_entry(c->model, node, old.index, &term, NULL);
    return old.index > is->last.index || term != old.term;
}

/* " loses 2@2 3@2".  `last` alone would hide this if the new log is as long as the old one. The
 * losses of a crash are not meant: `last` falls then. */
static void put_lost_entries(const trace_node_comparison *c, uint32_t node, sim_text *out)
{
    /* scenarios/lang/annotation_syntax.c has a phrase for each number up to this. */
    enum { SHOWN_MAX = 4 };
    const uint64_t from = c->history[node].written_from;
    if (!from)
        return;
    const bool crashed = c->history[node].crash != NULL;
    sim_entry_id lost[SHOWN_MAX], last = {0};
    uint64_t n = 0;
    for (sim_entry_id old = {from, 0}; old.index <= c->before[node].last.index; old.index++) {
        if (!trace_model_entry(c->earlier, node, old.index, &old.term, NULL) ||
            !is_replaced(c, node, old) || (crashed && old.index > c->after[node].last.index))
            continue;
        if (n < SHOWN_MAX)
            lost[n] = old;
        last = old;
        n++;
    }
    if (n > SHOWN_MAX) {
        put_entry("loses", lost[0], out);
        put_entry("to", last, out);
        return;
    }
    for (uint64_t i = 0; i < n; i++)
        sim_text_format(out, "%s %s", i ? "" : " loses", trace_entry(lost[i]).text);
}

/* ---- all nodes ------------------------------------------------------------------------ */

/* After an election, a follower with the new leader's term and last entry is no news.  If such
 * followers are left out, the members that did not follow must be named instead. */
static void omit_followers(const trace_node_comparison *c, const trace_node *leader,
                           uint32_t *shown)
{
    const uint32_t usual = SIM_STATE_TERM | SIM_STATE_LAST;
    const sim_membership *m = &leader->members;
    sim_set omitted = 0, behind = 0;
    for (sim_id id = 0; (id = sim_next(m->voters | m->outgoing | m->learners, id));) {
        const trace_node *n = &c->after[id - 1];
        const bool follows = n->term == leader->term && sim_same_entry(n->last, leader->last) &&
                             strcmp(n->leader, leader->name) == 0;
        if (!n->crashed && follows && !(shown[id - 1] & ~usual))
            omitted |= sim_one(id);
        else if (!n->crashed && !shown[id - 1])
            behind |= sim_one(id);
    }
    if (!omitted)
        return;
    for (sim_id id = 0; (id = sim_next(omitted | behind, id));)
        shown[id - 1] = sim_has(behind, id) ? SHOWS_STILL | usual : 0;
}

/* Servers with the same words share a clause.  Frees the words. */
static void put_clauses(const trace_node_comparison *c, sim_set changed, sim_text *words,
                        sim_text *out)
{
    for (sim_id first = 0; (first = sim_next(changed, first));) {
        if (!trace_begin_clause(out))
            break;
        sim_set same = 0;
        for (sim_id id = 0; (id = sim_next(changed, id));)
            if (strcmp(words[id - 1].at, words[first - 1].at) == 0)
                same |= sim_one(id);
        trace_put_names(c->t, same, out);
        sim_text_put(out, words[first - 1].at);
        changed &= ~same;
    }
    for (uint32_t i = 0; i < c->t->header.nodes_n; i++)
        sim_text_free(&words[i]);
}

static void put_losses(const trace_node_comparison *c, sim_text *out)
{
    sim_text words[SIM_NODES_MAX] = {0};
    sim_set losers = 0;
    for (uint32_t i = 0; i < c->t->header.nodes_n; i++) {
        put_lost_entries(c, i, &words[i]);
        if (words[i].len)
            losers |= sim_one((sim_id)(i + 1));
    }
    put_clauses(c, losers, words, out);
}

void trace_put_node_changes(const trace_node_comparison *c, sim_text *out)
{
    const uint32_t n = c->t->header.nodes_n;
    uint32_t shown[SIM_NODES_MAX] = {0};
    const trace_node *elected = NULL;
    for (uint32_t i = 0; i < n; i++) {
        const sim_id id = (sim_id)(i + 1);
        const bool damaged = trace_model_fault(c->model, TRACE_FAULT_ENTRY_DAMAGED, id, 0);
        shown[i] =
            shown_of(&c->before[i], &c->after[i], &c->history[i], damaged) |
            bit_if(next_disk_change(c, id, c->since) || c->history[i].synced_n, SHOWS_DISK) |
            bit_if(c->history[i].backup != NULL, SHOWS_BACKUP);
        if (shown[i] & SIM_STATE_ROLE && trace_node_leads(&c->after[i]) &&
            (!elected || c->after[i].term > elected->term))
            elected = &c->after[i];
    }
    if (elected)
        omit_followers(c, elected, shown);
    sim_text words[SIM_NODES_MAX] = {0};
    sim_set changed = 0;
    for (uint32_t i = 0; i < n; i++) {
        if (!shown[i])
            continue;
        put_lifecycle(&c->after[i], &c->history[i], shown[i], &words[i]);
        put_disk_changes(c, (sim_id)(i + 1), &words[i]);
        put_synced(&c->history[i], &words[i]);
        put_values(&c->after[i], shown[i], &words[i]);
        if (shown[i] & SHOWS_BACKUP)
            put_backup(c->history[i].backup->as, &words[i]);
        changed |= sim_one((sim_id)(i + 1));
    }
    put_clauses(c, changed, words, out);
    put_losses(c, out);
}
