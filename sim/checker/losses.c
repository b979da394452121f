/* losses.c - takes the entries that an operator has given up out of the history, which is the
 * checker's record of what is committed at each index.
 *
 * For example, 1..5 are committed, and the cluster is restored from a backup that ends at 3.
 *
 * 1. The event `loss` says that the history ends at `kept`, here 3.  The entries 4 and 5 stay
 *    known, because old disks still have them, but they are not committed any more.
 * 2. The restored nodes have forgotten their terms too, so 4@2 may become another entry (see
 *    reused_terms.c).  Terms cannot tell later which logs have the discarded entries.  So each
 *    such log and backup gets a *mark* at the loss (check_discarded), here for 4..5.  The mark
 *    ends when the entries are overwritten.  discarded.c judges what a marked node does.
 * 3. A second recovery may start from a marked log.  Then 4 and 5 are *regained*: they count
 *    again.  Other entries may have had their indexes and terms meanwhile, so the checker
 *    *forgets the contents* at least up to there, and the verdict says so.  The sessions'
 *    requests that are committed later are judged all the same.
 *
 * A log is given by its last entry, `end`, and by `as_of`, an event at which it ended there. */
#include "sim/checker/losses.h"
#include "sim/base/compare.h"
#include "sim/base/hash.h"
#include "sim/base/lower_bound.h"
#include "sim/checker/inner.h"

#include <inttypes.h>
#include <string.h>

/* ---- what a log holds -------------------------------------------------------------------- */

/* What the history knows of a log. */
typedef struct traced_log {
    uint64_t committed; /* the highest committed index that the log holds */
    /* The known entry with the index and term of one of its entries was first written after
     * `as_of`, so it is another entry. */
    bool has_reused_id;
} traced_log;

/* Follows the log back from its end, by the term that each known entry has before it. */
static traced_log trace_log(const sim_check *c, sim_entry_id end, uint64_t as_of)
{
    traced_log log = {0};
    for (; end.index; end.index--) {
        const check_entry *e = check_entry_at(c, end.index, end.term);
        if (!e) { /* what is unknown is taken for the committed entries */
            if (!log.committed)
                log.committed = sim_min(end.index, c->committed);
            break;
        }
        if (check_seq_of(e->written) > as_of) {
            log.committed = 0; /* the log can agree with the history only below this entry */
            log.has_reused_id = true;
        } else if (!log.committed && check_is_committed(c, end)) {
            log.committed = end.index;
        }
        end.term = e->prev_term;
    }
    return log;
}

static sim_check_holding holding_of(const sim_check *c, const check_discarded *mark,
                                    sim_entry_id end, uint64_t as_of)
{
    if (mark->first && mark->first <= end.index)
        return (sim_check_holding){.index = mark->first - 1,
                                   .discarded = sim_min(mark->last, end.index),
                                   .loss = mark->loss};
    return (sim_check_holding){.index = trace_log(c, end, as_of).committed};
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
        if (c->at[id].crashed)
            down |= sim_one(id);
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

/* Whether a client has got `ok` for the entry, and it is no membership change. */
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

/* Returns how many of the committed entries after the index are acknowledged writes, and sets
 * *first to the lowest. */
static uint64_t count_writes_after(const sim_check *c, uint64_t index, uint64_t *first)
{
    uint64_t writes = 0;
    *first = UINT64_MAX;
    for (uint64_t i = c->committed; i > index && check_index_at(c, i); i--) {
        if (is_acknowledged_write(c, i)) {
            writes++;
            *first = i;
        }
    }
    for (size_t i = 0; i < c->loss.writes_n; i++) {
        if (!c->loss.writes[i].loss && c->loss.writes[i].index > index) {
            writes++;
            *first = sim_min(*first, c->loss.writes[i].index);
        }
    }
    return writes;
}

sim_id sim_check_lose_writes_after(sim_check *c, uint64_t index)
{
    uint64_t first;
    const uint64_t writes = count_writes_after(c, index, &first);
    if (!writes || c->violated || c->deferred)
        return 0;
    const check_index *at = check_index_at(c, first); /* NULL after a second recovery */
    const check_source commit = at ? at->committed : 0;
    const sim_id node = commit ? check_node_of(commit) : 1;
    if (commit)
        check_say_one(c, check_seq_of(commit), node, first,
                      "a client got ok for the write %s, which %s committed",
                      check_entry_name(c, first, at->entry.term), check_name(c, node));
    else
        check_say_one(c, 0, 0, first, "a client got ok for the write at index %" PRIu64, first);
    if (writes == 1)
        check_say_other(c, 0, first, "it is on no disk at the end");
    else
        check_say_other(c, 0, first,
                        "%" PRIu64 " acknowledged writes are on no disk at the end", writes);
    return check_violated(c, RULE_write_on_no_disk) ? 0 : node;
}

static bool some_log_has(const sim_check *c, sim_entry_id entry)
{
    for (const check_node *n = &c->at[1]; n <= &c->at[c->nodes]; n++) {
        if (n->crashed || entry.index > n->last)
            continue;
        if (entry.index <= n->base || check_term_at(n, entry.index) == entry.term)
            return true;
    }
    return false;
}

sim_id sim_check_lose_early_answers(sim_check *c, sim_check_copy_fn *may_exist, void *self)
{
    if (c->violated || c->deferred)
        return 0;
    for (size_t i = 0; i < c->early_answers_n; i++) {
        const check_early_answer *a = &c->early_answers[i];
        const sim_entry_id entry = {a->entry.index, check_term_of_rank(c, a->entry.term)};
        const bool may_be_given_up = c->loss.seq > a->seq;
        if (may_be_given_up || some_log_has(c, a->entry) || may_exist(self, a->request, entry))
            continue;
        check_say_one(c, 0, a->node, entry.index, "%s", a->fact);
        c->finding.one_seq = a->seq;
        check_say_other(c, 0, entry.index, "no node or message holds that entry at the end");
        return check_violated(c, RULE_reply_for_lost_entry) ? 0 : a->node;
    }
    return 0;
}

uint64_t sim_check_discarded_by(const sim_check *c, sim_id node, uint64_t index)
{
    const check_discarded *mark = &c->at[node].discarded;
    return mark->first && mark->first <= index ? mark->loss : 0;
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
    if (i == c->backups_n) /* otherwise it replaces the backup of that name */
        c->backups_n++;
    c->backups = sim_pool_grow(c->pool, c->backups, &c->backups_capacity, c->backups_n,
                               sizeof *c->backups);
    c->backups[i] = (check_backup){.name = name,
                                   .seq = event->seq,
                                   .end = check_rank_on_disk(c, n, event->as.disk.up_to),
                                   .discarded = n->discarded,
                                   .first = n->first};
}

/* ---- forgetting the contents ------------------------------------------------------------- */

/* Lists the acknowledged writes after this index in c->loss.writes, before the history loses
 * them.  loss: the event that gives them up, or 0 if they still count. */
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
        if (!n->discarded.first)
            last = sim_max(last, n->last);
    set_writes_aside(c, /*index=*/0, /*loss=*/0);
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

/* Marks a log that holds more than the loss keeps.  An earlier mark is extended downwards. */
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

/* Marks the logs and backups that hold more than is kept, and releases the nodes from holding
 * it. */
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
        /* These say what the node counts for, or must still have.  The indexes after `kept`
         * will get other entries, for which none of that holds. */
        check_limit_lost(c, n, kept);
        n->forced.committed = sim_min(n->forced.committed, kept);
        n->unrecovered_last = sim_min(n->unrecovered_last, kept);
        n->heard = (sim_entry_id){0};
    }
}

/* What clients were told about entries after `kept` no longer binds the cluster. */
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

/* Makes the committed history end at `kept`. */
static void discard_after(sim_check *c, uint64_t kept)
{
    for (size_t i = 0; i < c->loss.writes_n; i++)
        if (!c->loss.writes[i].loss && c->loss.writes[i].index > kept)
            c->loss.writes[i].loss = c->loss.seq;
    set_writes_aside(c, kept, c->loss.seq);
    if (kept < c->loss.regained.index)
        c->loss.regained = (sim_entry_id){0};
    c->committed = kept;
    /* What leaders may have committed without showing it, and by which earlier members, must
     * not justify a commit of the new entries at these indexes. */
    c->decided = (sim_entry_id){0};
    c->past_n = 0;
    c->forcings.last = sim_min(c->forcings.last, kept);
    while (c->commits_n && c->commits[c->commits_n - 1].first > kept)
        c->commits_n--;
    for (size_t i = 0; i < c->configs_n; i++)
        if (c->configs[i].index > kept)
            c->configs[i].committed = false;
    if (kept + 1 < c->history_begin) /* the next entry would lie before the history */
        forget_contents(c);
    /* The later entries stay known, but nobody has committed or applied them. */
    for (uint64_t i = sim_max(c->history_begin, kept + 1); i < check_history_end(c); i++) {
        check_index *at = check_index_at(c, i);
        *at = (check_index){.entry = at->entry, .others = at->others};
    }
    discard_answers(c, kept);
    if (c->library)
        check_library_discard(c, kept);
}

/* Takes the regained entries out of a mark, if that stems from the loss which is undone. */
static void regain_log(check_discarded *mark, const sim_event *loss)
{
    if (!mark->first || mark->loss != loss->as.loss.undoes)
        return;
    mark->first = loss->as.loss.regained + 1;
    if (mark->first > mark->last)
        *mark = (check_discarded){0};
}

/* A second recovery makes entries count again that an earlier loss has given up. */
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
    /* Appends, commits and messages look for marks only while this is set. */
    c->unusual = true;
    c->loss.seq = event->seq;
    if (event->as.loss.kept < c->committed) {
        mark_logs(c, event);
        discard_after(c, event->as.loss.kept);
    }
    /* UINT64_MAX has no meaning here.  It is left out because the history would have to begin
     * after it, which overflows. */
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

/* A node that starts from a backup takes its mark.  A mark beyond the log's end is dropped. */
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

/* The node restarts in `term`, with `accepting loss`. */
static void accept_loss(sim_check *c, const sim_event *restart, uint64_t term)
{
    check_node *n = &c->at[restart->node];
    c->loss.seq = restart->seq;
    for (uint32_t id = 1; id <= c->nodes; id++)
        c->at[id].dropped = 0;
    n->unrecovered_last = sim_min(n->unrecovered_last, c->committed);

    /* A leader must have the entries that were committed in earlier terms, and the recovered
     * cluster counts on from `term`.  So commits of later terms are dated back to it: then
     * every leader of a higher term must have the entries that stay. */
    size_t first_later = c->commits_n;
    while (first_later && c->commits[first_later - 1].term > term)
        first_later--;
    if (first_later < c->commits_n) {
        c->commits[first_later].term = term;
        c->commits_n = first_later + 1;
    }
}

/* The event `loss` has only the index of the last regained entry.  The first log that restarts
 * with that index shows its term. */
static void learn_regained_term(sim_check *c, const sim_event *restart)
{
    const check_node *n = &c->at[restart->node];
    sim_entry_id *regained = &c->loss.regained;
    const bool lacks_term = regained->index && !regained->term;
    if (lacks_term && n->base <= regained->index && regained->index <= n->last) {
        regained->term = check_term_at(n, regained->index);
        c->loss.regained_source = check_source_of(restart->seq, restart->node);
    }
}

/* Whether the restarted log ends with an unknown entry at or after `history_begin`.  If the
 * restart accepts a loss, it is also true if the history knows another entry by the index and
 * term of one in that log. */
static bool has_unknown_entries(const sim_check *c, const sim_event *restart)
{
    const check_node *n = &c->at[restart->node];
    const sim_entry_id end = {n->last, check_last_term(n)};
    if (end.index >= c->history_begin && !check_entry_at(c, end.index, end.term))
        return true;
    if (!restart->as.lifecycle.accepts_loss)
        return false;
    const check_backup *backup = backup_of(c, restart);
    return trace_log(c, end, backup ? backup->seq : n->log_seq).has_reused_id;
}

/* Called at each restart, after the node's log is read.  It starts in `term`. */
void check_loss_restarts(sim_check *c, const sim_event *restart, uint64_t term)
{
    check_node *n = &c->at[restart->node];
    if (restart->as.lifecycle.accepts_loss)
        accept_loss(c, restart, term);
    if (!c->loss.seq)
        return; /* the run has had no loss */
    learn_regained_term(c, restart);
    /* What it did in terms that it has forgotten must not hide its deeds in earlier ones. */
    n->truncate_term = sim_min(n->truncate_term, term);
    if (!n->reported_vote)
        n->reported_vote_term = 0;
    if (n->discarded.first)
        limit_disk(n);
    else if (has_unknown_entries(c, restart))
        forget_contents(c);
}
