/* losses.c - takes the entries that an operator has given up out of the history.
 *
 * The event `loss` says that the history ends at the index `kept`.  The later entries stay
 * known, because old disks still have them, but they are not committed any more.  The restored
 * nodes have forgotten their terms too, so 3@2 may become another entry: see reused_terms.c.
 *
 * For that reason a log with discarded entries cannot be recognized by its terms later.  It is
 * marked at the loss, and so is every backup.  The mark ends when the entries are overwritten.
 * discarded.c judges what a marked node does.
 *
 * A second recovery may start from such a log, and then its entries count again.  Others may
 * have had their indexes and terms meanwhile, so the checker forgets the contents up to there.
 * The verdict says so.  The sessions' requests that are committed later are judged all the
 * same.
 */
#include "sim/checker/losses.h"
#include "sim/base/compare.h"
#include "sim/base/hash.h"
#include "sim/base/lower_bound.h"
#include "sim/checker/inner.h"

#include <string.h>

/* ---- what a log holds -------------------------------------------------------------------- */

/* The highest committed index of a log that ended there at the event as_of.  An entry that was
 * first written later only has the index and term of the log's own, and sets *is_ambiguous. */
static uint64_t committed_part(const sim_check *c, sim_entry_id end, uint64_t as_of,
                               bool *is_ambiguous)
{
    uint64_t held = 0;
    for (; end.index; end.index--) {
        const check_entry *e = check_entry_at(c, end.index, end.term);
        if (!e) /* what is unknown is taken for the same */
            return held ? held : sim_min(end.index, c->committed);
        if (check_seq_of(e->written) > as_of) {
            held = 0;
            *is_ambiguous = true;
        } else if (!held && check_is_committed(c, end)) {
            held = end.index;
        }
        end.term = e->prev_term;
    }
    return held;
}

static sim_check_holding holding_of(const sim_check *c, const check_discarded *mark,
                                    sim_entry_id end, uint64_t as_of)
{
    bool is_ambiguous = false;
    if (mark->first && mark->first <= end.index)
        return (sim_check_holding){mark->first - 1, sim_min(mark->last, end.index), mark->loss};
    return (sim_check_holding){.index = committed_part(c, end, as_of, &is_ambiguous)};
}

static check_backup *backup_made_at(const sim_check *c, uint64_t seq)
{
    for (size_t i = 0; i < c->backups_n; i++)
        if (c->backups[i].seq == seq)
            return &c->backups[i];
    return NULL;
}

sim_check_holding sim_check_node_holds(const sim_check *c, sim_id node, sim_entry_id on_disk)
{
    assert(node && node <= c->nodes);
    const check_node *n = &c->at[node];
    const sim_entry_id end = n->crashed ? check_rank_on_disk(c, n, on_disk)
                                        : (sim_entry_id){n->last, check_last_term(n)};
    return holding_of(c, &n->discarded, end, n->log_seq);
}

sim_check_holding sim_check_backup_holds(const sim_check *c, uint64_t copied)
{
    const check_backup *backup = backup_made_at(c, copied);
    assert(backup);
    return holding_of(c, &backup->discarded, backup->end, backup->seq);
}

uint64_t sim_check_session_index(sim_check *c, uint64_t session)
{
    const check_newest_request *newest = sim_map_find(&c->sessions, session);
    return newest ? newest->index : 0;
}

bool sim_check_has_lost_data(const sim_check *c)
{
    return c->has_lost_data;
}

sim_set sim_check_forced_out(const sim_check *c)
{
    sim_set down = 0;
    for (sim_id id = 0; (id = sim_next(c->forcings.left_out, id));)
        down |= c->at[id].crashed ? sim_one(id) : 0;
    return down;
}

uint64_t sim_check_disk_holds(const sim_check *c, sim_id node, sim_entry_id on_disk)
{
    const check_node *n = &c->at[node];
    return holding_of(c, &n->discarded, check_rank_on_disk(c, n, on_disk), n->log_seq).index;
}

uint64_t sim_check_dropped(const sim_check *c, sim_id node)
{
    return c->at[node].dropped;
}

static bool is_acknowledged_write(const sim_check *c, uint64_t index)
{
    if (!check_index_at(c, index)->is_acknowledged)
        return false;
    size_t at = 0;
    SIM_LOWER_BOUND(at, c->configs_n, c->configs[at].index < index);
    for (; at < c->configs_n && c->configs[at].index == index; at++)
        if (c->configs[at].committed)
            return false;
    return true;
}

uint64_t sim_check_writes_after(const sim_check *c, uint64_t index)
{
    uint64_t writes = 0;
    for (uint64_t i = c->committed; i > index && check_index_at(c, i); i--)
        writes += is_acknowledged_write(c, i);
    for (size_t i = 0; i < c->loss.writes_n; i++)
        writes += !c->loss.writes[i].loss && c->loss.writes[i].index > index;
    return writes;
}

uint64_t sim_check_uncompared(const sim_check *c)
{
    return c->loss.forgotten;
}

void check_backup_made(sim_check *c, const sim_event *event)
{
    const check_node *n = &c->at[event->node];
    const char *text = event->as.disk.backup ? event->as.disk.backup : "";
    const uint64_t name = sim_hash_bytes(1, text, strlen(text));
    size_t i = 0;
    while (i < c->backups_n && c->backups[i].name != name)
        i++;
    c->backups_n += i == c->backups_n;
    c->backups = sim_pool_grow(c->pool, c->backups, &c->backups_capacity, c->backups_n,
                               sizeof *c->backups);
    c->backups[i] = (check_backup){.name = name,
                                   .seq = event->seq,
                                   .end = check_rank_on_disk(c, n, event->as.disk.up_to),
                                   .discarded = n->discarded,
                                   .first = n->first};
}

/* ---- forgetting the contents ------------------------------------------------------------- */

/* The history will no longer tell which entries after this index were acknowledged. */
static void set_writes_aside(sim_check *c, uint64_t index, uint64_t loss)
{
    const uint64_t last = sim_min(c->committed, check_history_end(c) - 1);
    for (uint64_t i = last; i > index && check_index_at(c, i); i--) {
        if (!is_acknowledged_write(c, i))
            continue;
        c->loss.writes = sim_pool_grow(c->pool, c->loss.writes, &c->loss.writes_capacity,
                                       c->loss.writes_n + 1, sizeof *c->loss.writes);
        c->loss.writes[c->loss.writes_n++] = (check_set_aside){i, loss};
    }
}

/* From now on, the logs are compared only after the committed entries and the unmarked logs. */
static void forget_contents(sim_check *c)
{
    uint64_t last = c->committed;
    for (const check_node *n = &c->at[1]; n <= &c->at[c->nodes]; n++)
        last = !n->discarded.first && n->last > last ? n->last : last;
    set_writes_aside(c, 0, 0);
    check_pages_truncate(&c->history, 0);
    c->history_begin = last + 1;
    c->others_n = 0;
    c->configs_n = 0;
    c->configs_forgotten = true;
    c->loss.forgotten = last;
    c->loss.committed_then = c->committed;
    c->loss.requests = (sim_map){.item_bytes = sizeof(check_uncompared_request)};
}

/* ---- the loss ---------------------------------------------------------------------------- */

static void mark_log(const sim_check *c, check_discarded *mark, sim_entry_id end,
                     uint64_t as_of, const sim_event *loss)
{
    const sim_check_holding held = holding_of(c, mark, end, as_of);
    if (held.index <= loss->as.loss.kept)
        return;
    if (!held.discarded)
        *mark = (check_discarded){.last = held.index, .loss = loss->seq};
    mark->first = loss->as.loss.kept + 1;
}

/* A disk counts for a majority only with the entries that the history still has. */
static void limit_disk(check_node *n)
{
    n->synced = sim_min(n->synced, n->discarded.first - 1);
}

static void mark_logs(sim_check *c, const sim_event *loss)
{
    const uint64_t kept = loss->as.loss.kept;
    for (size_t i = 0; i < c->backups_n; i++)
        mark_log(c, &c->backups[i].discarded, c->backups[i].end, c->backups[i].seq, loss);
    for (check_node *n = &c->at[1]; n <= &c->at[c->nodes]; n++) {
        mark_log(c, &n->discarded, (sim_entry_id){n->last, check_last_term(n)}, n->log_seq,
                 loss);
        if (n->discarded.first)
            limit_disk(n);
        check_limit_lost(c, n, kept);
        n->forced.committed = sim_min(n->forced.committed, kept);
        n->unrecovered_last = sim_min(n->unrecovered_last, kept);
        n->heard = (sim_entry_id){0};
    }
}

static void discard_answers(sim_check *c, uint64_t kept)
{
    for (check_newest_request *newest = NULL; (newest = sim_map_next(&c->sessions, newest));)
        if (newest->index > kept)
            newest->serial = newest->index = 0;
    for (check_open_read *read = NULL; (read = sim_map_next(&c->reads, read));) {
        read->committed = sim_min(read->committed, kept);
        read->answered = sim_min(read->answered, kept);
    }
    c->answered = sim_min(c->answered, kept);
}

static void discard_after(sim_check *c, uint64_t kept)
{
    for (size_t i = 0; i < c->loss.writes_n; i++)
        if (!c->loss.writes[i].loss && c->loss.writes[i].index > kept)
            c->loss.writes[i].loss = c->loss.seq;
    set_writes_aside(c, kept, c->loss.seq);
    if (kept < c->loss.regained.index)
        c->loss.regained = (sim_entry_id){0};
    c->committed = kept;
    c->decided = (sim_entry_id){0};
    c->past_n = 0;
    c->forcings.last = sim_min(c->forcings.last, kept);
    while (c->commits_n && c->commits[c->commits_n - 1].first > kept)
        c->commits_n--;
    for (size_t i = 0; i < c->configs_n; i++)
        c->configs[i].committed &= c->configs[i].index <= kept;
    if (kept + 1 < c->history_begin)
        forget_contents(c);
    for (uint64_t i = kept < c->history_begin ? c->history_begin : kept + 1;
         i < check_history_end(c); i++) {
        check_index *at = check_index_at(c, i);
        *at = (check_index){.entry = at->entry, .others = at->others};
    }
    discard_answers(c, kept);
    if (c->library)
        check_library_discard(c, kept);
}

static void regain_log(check_discarded *mark, const sim_event *loss)
{
    if (!mark->first || mark->loss != loss->as.loss.undoes)
        return;
    mark->first = loss->as.loss.regained + 1;
    if (mark->first > mark->last)
        *mark = (check_discarded){0};
}

static void regain(sim_check *c, const sim_event *loss)
{
    for (size_t i = 0; i < c->backups_n; i++)
        regain_log(&c->backups[i].discarded, loss);
    for (check_node *n = &c->at[1]; n <= &c->at[c->nodes]; n++) {
        const bool was_marked = n->discarded.first != 0;
        regain_log(&n->discarded, loss);
        if (was_marked)
            n->synced = n->discarded.first ? sim_min(n->last, n->discarded.first - 1) : n->last;
    }
    for (size_t i = 0; i < c->loss.writes_n; i++)
        if (c->loss.writes[i].loss == loss->as.loss.undoes &&
            c->loss.writes[i].index <= loss->as.loss.regained)
            c->loss.writes[i].loss = 0;
    c->committed = loss->as.loss.regained;
    c->loss.regained = (sim_entry_id){.index = c->committed}; /* the restart tells its term */
    if (c->forcings.has_members)
        c->forcings.last = c->committed;
    forget_contents(c);
}

void check_loss(sim_check *c, const sim_event *event)
{
    assert(event->kind == SIM_EVENT_LOSS);
    if (event->as.loss.kept >= c->committed && !event->as.loss.regained)
        return; /* it only names writes, and excuses nothing */
    c->unusual = true;
    c->loss.seq = event->seq;
    if (event->as.loss.kept < c->committed) {
        mark_logs(c, event);
        discard_after(c, event->as.loss.kept);
    }
    if (event->as.loss.regained > c->committed && event->as.loss.regained < UINT64_MAX)
        regain(c, event);
}

/* ---- restarts ---------------------------------------------------------------------------- */

static const check_backup *backup_of(const sim_check *c, const sim_event *restart)
{
    return restart->as.lifecycle.backup ? backup_made_at(c, restart->as.lifecycle.copied)
                                        : NULL;
}

sim_entry_id check_last_at_restart(const sim_check *c, const sim_event *restart)
{
    const check_backup *backup = backup_of(c, restart);
    const sim_entry_id last = restart->state.last;
    const bool is_of_backup = backup && backup->end.index == last.index &&
                              check_term_of_rank(c, backup->end.term) == last.term;
    return is_of_backup ? backup->end : check_rank_on_disk(c, &c->at[restart->node], last);
}

void check_loss_replaces_disk(sim_check *c, const sim_event *restart)
{
    check_node *n = &c->at[restart->node];
    const check_backup *backup = backup_of(c, restart);
    if (restart->as.lifecycle.backup)
        n->discarded = backup ? backup->discarded : (check_discarded){0};
    if (backup)
        n->first = backup->first;
    if (n->discarded.first > restart->state.last.index)
        n->discarded = (check_discarded){0};
}

/* The entries that stay were committed before every term that the node can still begin. */
static void accept(sim_check *c, const sim_event *restart, uint64_t term)
{
    check_node *n = &c->at[restart->node];
    c->loss.seq = restart->seq;
    for (uint32_t id = 1; id <= c->nodes; id++)
        c->at[id].dropped = 0;
    n->unrecovered_last = sim_min(n->unrecovered_last, c->committed);
    size_t earlier = c->commits_n;
    while (earlier && c->commits[earlier - 1].term > term)
        earlier--;
    if (earlier < c->commits_n) {
        c->commits[earlier].term = term;
        c->commits_n = earlier + 1;
    }
}

void check_loss_restarts(sim_check *c, const sim_event *restart, uint64_t term)
{
    check_node *n = &c->at[restart->node];
    if (restart->as.lifecycle.accepts_loss)
        accept(c, restart, term);
    if (!c->loss.seq)
        return;
    sim_entry_id *regained = &c->loss.regained;
    if (regained->index && !regained->term && n->base <= regained->index &&
        regained->index <= n->last) {
        regained->term = check_term_at(n, regained->index);
        c->loss.regained_source = check_source_of(restart->seq, restart->node);
    }
    /* What it did in the terms that it has forgotten must not hide its deeds in earlier ones.
     */
    n->truncate_term = sim_min(n->truncate_term, term);
    if (!n->reported_vote)
        n->reported_vote_term = 0;
    if (n->discarded.first) {
        limit_disk(n);
        return;
    }
    const sim_entry_id end = {n->last, check_last_term(n)};
    const check_backup *backup = backup_of(c, restart);
    bool is_unknown = end.index >= c->history_begin && !check_entry_at(c, end.index, end.term);
    if (restart->as.lifecycle.accepts_loss)
        (void)committed_part(c, end, backup ? backup->seq : n->log_seq, &is_unknown);
    if (is_unknown)
        forget_contents(c);
}
