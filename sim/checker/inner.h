/* inner.h - what the checker remembers, shared by its files:
 *   violation.c    the table of invariants, and how a violation is described
 *   leader_memberships.c  the memberships that leaders have used
 *   membership.c   who is a member
 *   pages.c        an array that packs its old items
 *   history.c      what is known of each index
 *   node_log.c     the log of each node
 *   reused_terms.c when a term may have a second leader
 *   ranks.c        terms, where leaders are ordered by term and node
 *   disk.c         what is on disks, and whose make a majority
 *   discarded.c    old members that serve what a recovery has given up
 *   acknowledgments.c  whether a follower has the entries that it acknowledges
 *   elections.c    terms, votes and leaders
 *   log.c          what nodes write to their logs and take back
 *   commit.c       what is committed
 *   unreported_commits.c  what leaders may have committed without showing it
 *   state.c        what is applied, and snapshots
 *   losses.c       what an operator gives up leaves the history
 *   recoveries.c   restarts from a backup, and with forced members
 *   loaded_logs.c  entries that a library has loaded from its own files
 *   restart.c      crashes, and what nodes come back with
 *   clients.c      the answers that clients get
 *   library.c      what a library reports of its own state machine and assertions
 *   checker.c      which of them judges which event
 * Each uses only those above it. */
#ifndef SIM_CHECKER_INNER_H
#define SIM_CHECKER_INNER_H
#include "sim/base/map.h"
#include "sim/checker/checker.h"
#include "sim/checker/pages.h"
#include "sim/checker/rules.h"

#include <assert.h>

/* ---- facts ----------------------------------------------------------------------------- */

/* Who said something, and the event of that, in one word; 0: nobody. */
typedef uint64_t check_source;
static inline check_source check_source_of(uint64_t seq, sim_id node)
{
    return seq << 8 | node;
}
static inline sim_id check_node_of(check_source s)
{
    return (sim_id)(s & 0xff);
}
static inline uint64_t check_seq_of(check_source s)
{
    return s >> 8;
}

/* The items of the checker's maps (sim/base/map.h). */
typedef struct check_leader { /* the latest one of a term */
    uint64_t term;
    check_source elected;
    sim_entry_id end;       /* of its log at that event */
    uint64_t last_deed_seq; /* its latest commit or message that was heard, once it has ended */
    /* Restarts, or 0: at which a leader of this term has lost the term, and before which
     * nothing counts that happened in it. */
    uint64_t forgotten_at, void_before;
    bool needed_no_vote, was_idle; /* the two reasons for void_before */
} check_leader;
typedef struct check_newest_request { /* of a session, that has taken effect */
    uint64_t session;
    check_source applied;
    uint64_t serial, index;
    uint64_t highest_serial; /* also of the requests that a loss has given up */
} check_newest_request;
typedef struct check_open_read {
    uint64_t request;
    check_source began;
    uint64_t committed, answered; /* as in sim_check, at that event */
} check_open_read;

/* ---- what is known of an index ----------------------------------------------------------- */

/* An entry is known by its index and its term.  Its checksum and the term of the entry before
 * it are the same wherever it stands: by induction, so is all before it (thesis 3.5). */
typedef struct check_entry {
    uint64_t term, checksum, prev_term;
    check_source written;
} check_entry;

typedef enum check_effect { /* of a session's request, at the index where it was applied */
                            EFFECT_NONE, /* there is no such request */
                            EFFECT_TAKEN,
                            EFFECT_REPEATED, /* it had taken effect before */
                            EFFECT_MISSING,  /* neither here nor before */
} check_effect;

typedef struct check_index {
    check_entry entry; /* the committed one, when committed is set; else the first */
    check_source committed;
    uint64_t hash; /* of the application's state behind it */
    check_source applied;
    uint32_t others; /* entries of other terms here: a place in sim_check.others; 0: none */
    uint16_t effect; /* check_effect */
    uint16_t is_acknowledged; /* a client has got `ok` for it */
} check_index;

/* For a session's request at an index whose contents are forgotten (losses.c). */
typedef struct check_uncompared_request {
    uint64_t index, session;
    check_index known; /* only its effect, and who has applied it */
} check_uncompared_request;

typedef struct check_other {
    check_entry entry;
    uint32_t next;
} check_other;

/* ---- a node ------------------------------------------------------------------------------ */

typedef struct check_run { /* from this index on the entries have this term */
    uint64_t first, term;
} check_run;

typedef struct check_truncation { /* a truncation that the disk has not done yet */
    uint64_t write, from;
    sim_entry_id end; /* of the log before it */
} check_truncation;

typedef struct check_config { /* an entry that says who is a member */
    uint64_t index, term, seq;
    sim_membership members;
    bool committed;
    bool changes_voters; /* compared with the configuration before it in the log */
    bool forgotten;      /* or never known, so what the node reports is taken for true */
} check_config;

/* An acknowledged write that a loss has taken out of the history. */
typedef struct check_set_aside {
    uint64_t index;
    uint64_t loss; /* the event that has given it up; 0: it counts */
} check_set_aside;

/* The entries of a log that a recovery has given up. */
typedef struct check_discarded {
    uint64_t first, last; /* first 0: it has none */
    uint64_t loss;        /* the event */
    bool is_inherited;    /* it has got them from an old leader since */
} check_discarded;

typedef struct check_backup {
    uint64_t name, seq; /* a hash of its name, and the event that made it */
    sim_entry_id end;
    check_discarded discarded;
    sim_membership first; /* as in check_node */
} check_backup;

/* A restart that forces members or accepts a loss, and the node's term at it. */
typedef struct check_release {
    uint64_t seq, term;
} check_release;

typedef struct check_commit {
    uint64_t index;
    check_source source;
} check_commit;

/* An answer that has come before its entry was committed, under a waiver. */
typedef struct check_early_answer {
    sim_entry_id entry;
    sim_id node;
    uint64_t seq, request;
    char fact[sizeof((sim_check_finding *)NULL)->one];
} check_early_answer;

typedef struct check_node {
    /* Its log: runs[0] begins at base, the snapshot's last index; up to there it is the
     * committed log.  base <= last. */
    check_run *runs;
    size_t runs_capacity, runs_n;
    uint64_t base, last;
    uint64_t log_seq; /* the event that changed it last */
    /* Up to synced the disk has the same log; synced <= last. */
    uint64_t synced;
    check_truncation *truncations;
    size_t truncations_capacity, truncations_n;
    uint64_t truncate_from; /* the lowest since the last write was submitted; 0: none */
    /* What an operator took from the disk, which goes on counting; 0@0: nothing. */
    sim_entry_id lost;
    uint64_t dropped;  /* see sim_check_dropped() */
    bool disk_damaged; /* since it started last */
    bool crashed;
    bool has_stopped_thread;
    /* Its state. */
    sim_role role;
    uint64_t role_term, role_seq;
    uint64_t led_term; /* the latest term that it has led, or 0 */
    uint64_t term, commit, applied;
    uint64_t older_snapshot; /* the index to which `applied` may fall once, or 0 */
    check_source term_source, commit_source, applied_source;
    bool term_is_unsaved; /* it has asked for no write of this term */
    sim_id voted; /* in this term; 0: for nobody */
    check_source voted_source;
    uint64_t start_seq, start_term;
    /* The newest configuration in its log, and the members that it says it uses.  Only those
     * say whose votes and disks count; where they must be the first, the two are compared. */
    check_config config;
    sim_membership first; /* in force with an empty log */
    sim_membership active_members;
    sim_membership previous_members; /* before the event active_since */
    uint64_t active_since;
    bool config_changed; /* one of them, since they were compared */
    /* What it has reported to others, which binds it across crashes: the highest term, its vote
     * in one, and how far its disk holds the log. */
    uint64_t reported_term, reported_vote_term;
    check_source reported_term_source, reported_vote_source;
    sim_id reported_vote, reported_last_to;
    uint64_t reported_last, reported_last_seq;
    uint64_t sent_seq; /* its latest message */
    uint64_t heard_seq;     /* its latest message that has arrived, or `ok` after a commit */
    sim_entry_id heard;     /* the newest entry that its leader may know it to have */
    uint64_t truncate_term; /* in which it truncated its log last */
    /* Up to this term, forged messages may have misled it about the log up to this index. */
    uint64_t forged_term, forged_up_to;
    sim_entry_id truncated_end; /* of the log before truncate_from was set */
    struct {                    /* until its disk is replaced, or it installs a snapshot */
        sim_membership members; /* no voters: none were forced */
        uint64_t index;         /* they hold from this entry on */
        uint64_t committed;     /* by any node, at that time */
    } forced;
    /* The last index on its disk before an operator last recovered it, and that restart. */
    uint64_t unrecovered_last, recovery_seq;
    check_discarded discarded;
    check_commit fallen_commit; /* the highest from which a waiver has let its commit fall */
} check_node;

typedef struct check_past_membership { /* of the leader of a term */
    uint64_t term;
    uint64_t last; /* the highest index that it held while it used these members */
    sim_membership members;
} check_past_membership;

enum { CHECK_ENTRY_NAMES = 2 }; /* in one fact */

struct sim_check {
    sim_pool *pool;
    uint32_t nodes;
    const char *const *names; /* by id */
    check_node *at;           /* by id */
    sim_membership first;
    sim_membership *spare_firsts; /* those with which nodes have restarted as spares */
    size_t spare_firsts_capacity, spare_firsts_n;
    /* A check_index for each index from history_begin on.  That is 1, unless a recording begins
     * later, or a second recovery has made the earlier contents unknown (losses.c). */
    check_pages history;
    uint64_t history_begin;
    check_other *others;
    size_t others_capacity, others_n;
    /* What is committed: 1..committed; commits: in which terms. */
    uint64_t committed;
    sim_entry_id decided; /* the newest that a leader may have committed without showing it */
    check_run *commits;
    size_t commits_capacity, commits_n;
    sim_membership members; /* of whoever moved committed last: whose disks count */
    check_config *configs;  /* of all logs, by index */
    size_t configs_capacity, configs_n;
    bool configs_forgotten;
    sim_map leaders, sessions, reads; /* check_leader, check_newest_request, check_open_read */
    bool left_out[RULE_COUNT];        /* the rules that are not judged */
    bool members_from_events; /* nobody promises that a node uses its log for that */
    bool without_disks, without_configs, without_hashes, violated;
    bool has_lost_data;
    bool commits_with_half;
    bool unusual; /* violated, a loss, an early answer, or another design: the frequent events test
                   * only this */
    sim_check_design design;
    sim_config_reader *config_reader; /* or NULL */
    const void *config_reader_self;
    sim_request_namer *namer; /* or NULL */
    const void *namer_self;
    char label[72]; /* of a request, while a fact is formatted */
    sim_check_finding finding;
    const char *awaited;         /* see sim_check_await(); NULL: none */
    sim_check_finding *deferred; /* the first early finding of that invariant, or NULL */
    sim_check_finding *unawaited; /* the first one of another invariant, or NULL */
    sim_id deferred_node;         /* of `deferred`, or without that of `unawaited` */
    check_past_membership *past; /* the oldest first */
    size_t past_capacity, past_n;
    struct check_library *library; /* NULL until an engine needs it */
    char entry_names[CHECK_ENTRY_NAMES][112]; /* while a fact is formatted */
    uint32_t entry_names_used;
    uint64_t answered; /* the highest index in an answer to a client; only if leaders resume */
    check_release *releases; /* the oldest first */
    size_t releases_capacity, releases_n;
    struct {
        uint64_t last;    /* the highest index in a forced log */
        bool has_members; /* some restart has forced any */
        sim_set left_out; /* by the last of these, and not added again */
    } forcings;
    struct {
        uint64_t seq;       /* of the last loss, or restart that accepts one; 0: there is none */
        uint64_t forgotten; /* because of a loss, the contents up to this index are unknown */
        /* What was committed at that time.  The requests after it are still judged. */
        uint64_t committed_then;
        sim_map requests;      /* check_uncompared_request */
        sim_entry_id regained; /* the last entry that a second recovery has brought back */
        check_source regained_source; /* the restart */
        check_set_aside *writes;
        size_t writes_capacity, writes_n;
    } loss;
    check_backup *backups;
    size_t backups_capacity, backups_n;
    /* The commit up to this index was decided by other members than the committer's own. */
    uint64_t deciders_index;
    sim_membership deciders;
    sim_breach_fn *on_breach; /* or NULL */
    void *on_breach_self;
    check_early_answer *early_answers; /* whose index is not committed yet */
    size_t early_answers_capacity, early_answers_n;
};

/* ---- violation.c ------------------------------------------------------------------------- */

/* Remembers the violation; both facts were said before.  True when it is left out. */
SIM_COLD bool check_violated(sim_check *c, check_rule rule);
/* The same for a rule that can be waived, whose breach is noted at that node. */
SIM_COLD bool check_violated_by(sim_check *c, sim_id node, check_rule rule);
/* The same for a broken rule that has done no damage yet.  Also true when it is deferred. */
SIM_COLD bool check_violated_early(sim_check *c, sim_id node, check_rule rule);
/* Keeps the finding for sim_check_raise_deferred().  Returns true. */
SIM_COLD bool check_defer(sim_check *c, sim_id node, check_rule rule);
/* Write one of the two facts and the event of it; seq 0: not known.  node and index: as in
 * sim_check_finding. */
SIM_COLD void check_say_one(sim_check *c, uint64_t seq, sim_id node, uint64_t index,
                            const char *format, ...) __attribute__((format(printf, 5, 6)));
SIM_COLD void check_say_other(sim_check *c, uint64_t seq, uint64_t index, const char *format,
                              ...) __attribute__((format(printf, 4, 5)));
/* "3@2", or "3@2 of n1".  Valid for one fact. */
SIM_COLD const char *check_entry_name(sim_check *c, uint64_t index, uint64_t rank);
static inline const char *check_name(const sim_check *c, sim_id node)
{
    return c->names[node];
}

/* ---- leader_memberships.c ---------------------------------------------------------------- */

/* Called before the node's active_members change.  config_index: of its newest entry, or 0. */
void check_membership_ends(sim_check *c, const check_node *n, uint64_t config_index);
/* Called before its role changes. */
void check_leadership_ends(sim_check *c, const check_node *n);
/* The next past membership that may have committed the node's entry at index, or NULL.  The
 * cursor starts at 0. */
const sim_membership *check_past_membership_next(const sim_check *c, const check_node *n,
                                                 uint64_t index, size_t *cursor);
/* The nodes that have n's entry on disk.  It need not be committed. */
sim_set check_entry_holders(const sim_check *c, const check_node *n, uint64_t index);
/* Whether the leader may commit its entry now, by these members or by its earlier ones. */
bool check_could_be_committed(const sim_check *c, const check_node *leader, uint64_t index,
                              const sim_membership *members);

/* ---- history.c --------------------------------------------------------------------------- */

static inline uint64_t check_history_end(const sim_check *c)
{
    return c->history_begin + c->history.n;
}
/* What is known of an index; NULL when nothing is. */
static inline check_index *check_index_at(const sim_check *c, uint64_t index)
{
    const uint64_t place = index - c->history_begin;
    return place < c->history.n ? check_pages_at(&c->history, place, sizeof(check_index))
                                : NULL;
}
/* The same for an index that may be the next one. */
SIM_COLD check_index *check_index_new(sim_check *c, uint64_t index);
static inline check_index *check_index_need(sim_check *c, uint64_t index)
{
    if (index == check_history_end(c))
        return check_pages_add(&c->history, sizeof(check_index));
    check_index *at = check_index_at(c, index);
    return at ? at : check_index_new(c, index);
}
/* The entry of this term at an index; NULL: not known. */
check_entry *check_entry_at(const sim_check *c, uint64_t index, uint64_t term);
check_entry *check_entry_add(sim_check *c, check_index *at, uint64_t term);
/* The node's entry of this term is the committed one. */
void check_entry_commit(sim_check *c, check_index *at, uint64_t term, check_source source);
/* "n1 committed 3@2" as the first fact. */
SIM_COLD void check_say_committed(sim_check *c, uint64_t index);
/* Called when there is a new snapshot.  It moves the items of the history. */
void check_pack_history(sim_check *c);

/* ---- node_log.c-------------------------------------------------------------------------- */

static inline uint64_t check_last_term(const check_node *n)
{
    return n->runs[n->runs_n - 1].term;
}
/* The term of an entry of the log; base <= index <= last. */
static inline uint64_t check_term_at(const check_node *n, uint64_t index)
{
    size_t i = n->runs_n - 1;
    while (i && n->runs[i].first > index)
        i--;
    return n->runs[i].term;
}
/* Whether the log has the committed entry at index, which is committed.  What lies before
 * history_begin is taken for the same. */
static inline bool check_agrees(const sim_check *c, const check_node *n, uint64_t index)
{
    if (n->last < index || index <= n->base)
        return n->last >= index;
    const check_index *at = check_index_at(c, index);
    return !at || !at->committed || at->entry.term == check_term_at(n, index);
}
/* Whether this is committed; before history_begin it is taken for true. */
static inline bool check_is_committed(const sim_check *c, sim_entry_id p)
{
    const check_index *at = check_index_at(c, p.index);
    return p.index && p.index <= c->committed &&
           (!at || !at->committed || at->entry.term == p.term);
}
/* The highest index from low on, which agrees, up to high at which it still does. */
uint64_t check_agrees_up_to(const sim_check *c, const check_node *n, uint64_t low,
                            uint64_t high);
/* The lowest committed entry that the node's log lacks and that is known; there is one,
 * not above index. */
uint64_t check_first_lacking(const sim_check *c, const check_node *n, uint64_t index);
/* Entries of this term stand in it from index on. */
void check_log_add_run(const sim_check *c, check_node *n, uint64_t index, uint64_t term);
/* The log ends at last now. */
void check_log_truncate(check_node *n, uint64_t last);
/* It begins behind a snapshot: of its own log, or (replaces) of another one. */
void check_log_rebase(check_node *n, sim_entry_id snapshot, bool replaces);

/* ---- reused_terms.c ---------------------------------------------------------------------- */

/* Whether a leadership or an entry is in the way of another one with its term. */
typedef enum check_standing {
    CHECK_COUNTS,
    /* It counts, although its node has forgotten it or has outlived a recovery.  The harm may
     * come only later: see check_reuses_forgotten(). */
    CHECK_FORGOTTEN,
    CHECK_RELEASED, /* by an operator */
    CHECK_VOID,     /* it has had no effect outside its node */
} check_standing;

/* NULL: the term has had none. */
static inline check_leader *check_leader_of(const sim_check *c, uint64_t term)
{
    return sim_map_find(&c->leaders, term);
}
/* rival: the node that would lead the term now. */
check_standing check_leader_standing(const sim_check *c, const check_leader *leader,
                                     sim_id rival);
/* rival: the node that has another entry with its index and term now, or 0. */
check_standing check_entry_standing(const sim_check *c, uint64_t index, const check_entry *e,
                                    sim_id rival);
/* As check_violated(), where the first fact is CHECK_FORGOTTEN. */
SIM_COLD bool check_reuses_forgotten(sim_check *c, sim_id node, check_rule rule);
bool check_another_log_has(const sim_check *c, sim_id node, sim_entry_id entry);
/* Called before the node's role changes. */
void check_note_last_deed(const sim_check *c, const check_node *n);
/* Called after the node's active_members have changed. */
void check_note_late_members(const sim_check *c, sim_id node);
/* Called before the node's log is read.  Its disk has the term `saved`, and ends at on_disk. */
void check_review_leaderships(sim_check *c, const sim_event *restart, uint64_t saved,
                              sim_entry_id on_disk);
/* At the event `seq`, an operator starts a new cluster in this term. */
void check_release_terms(sim_check *c, uint64_t seq, uint64_t term);

/* ---- unreported_commits.c ---------------------------------------------------------------- */

/* Whether an earlier leader may have committed the node's entry at this index. */
bool check_was_decided(const sim_check *c, const check_node *n, uint64_t index);

/* ---- ranks.c ----------------------------------------------------------------------------- */

/* Every term that the checker keeps is such a rank. */
static inline uint64_t check_rank(const sim_check *c, uint64_t term, sim_id node)
{
    return c->design.leaders_ordered_by_node ? term * (c->nodes + 1) + node : term;
}
static inline uint64_t check_term_of_rank(const sim_check *c, uint64_t rank)
{
    return c->design.leaders_ordered_by_node ? rank / (c->nodes + 1) : rank;
}
static inline sim_id check_node_of_rank(const sim_check *c, uint64_t rank)
{
    return (sim_id)(c->design.leaders_ordered_by_node ? rank % (c->nodes + 1) : 0);
}
/* Of the entry that the node appends next. */
uint64_t check_rank_of_appended(sim_check *c, sim_id node, const sim_entry *e);
uint64_t check_rank_of_message(const sim_check *c, sim_id node, sim_id to, uint64_t term,
                               sim_claim claim);
/* An entry of an event with its rank.  Of several with that term, it is taken to be the
 * committed one, the one in the node's log, or the last one on its disk after a crash. */
sim_entry_id check_rank_committed(const sim_check *c, const check_node *n, sim_entry_id entry);
sim_entry_id check_rank_logged(const sim_check *c, const check_node *n, sim_entry_id entry);
sim_entry_id check_rank_on_disk(const sim_check *c, const check_node *n, sim_entry_id last);

/* ---- disk.c ------------------------------------------------------------------------------ */

/* Whether enough disks hold the committed entry at index; holders: those that do. */
bool check_quorum_holds(const sim_check *c, uint64_t index, sim_set *holders);
/* Whether a quorum of these members, instead of c->members, holds that entry. */
bool check_is_held_by(sim_check *c, const sim_membership *members, uint64_t index);
/* The voters whose disks do not hold the committed entry at index. */
sim_set check_voters_lacking(const sim_check *c, uint64_t index);
bool check_is_quorum(const sim_check *c, sim_set set);
/* Says which disks hold an entry and how many it takes. */
SIM_COLD void check_say_holders(sim_check *c, sim_set holders, uint64_t index, uint64_t seq,
                                sim_id gave_up);
/* The node's disk and log agree up to synced only, from now on. */
bool check_lower_synced(sim_check *c, sim_id node, uint64_t synced, uint64_t seq);
/* The running step removes the node's entries from this index on. */
void check_note_truncation(check_node *n, uint64_t from);
/* An operator takes durable data away: the node goes on counting for what it held. */
void check_disk_damaged(sim_check *c, check_node *n);
/* It no longer counts for what it held after this index. */
void check_limit_lost(const sim_check *c, check_node *n, uint64_t kept);

/* ---- discarded.c ------------------------------------------------------------------------- */

/* Whether the node's log up to this index has an entry that a recovery has given up. */
static inline bool check_has_discarded(const check_node *n, uint64_t index)
{
    return n->discarded.first && index >= n->discarded.first;
}
/* Reports that.  deed: "leads with them". */
SIM_COLD bool check_serves_discarded(sim_check *c, uint64_t seq, sim_id node, const char *deed);
/* Marks a follower that has appended such entries from an old leader. */
void check_inherit_discarded(sim_check *c, sim_id node, uint64_t index, const sim_entry *entries,
                             uint32_t n);
bool check_acknowledges_discarded(const sim_check *c, sim_id node, sim_id to, sim_claim claim);

/* ---- the others: a function for each event ------------------------------------------------
 */

SIM_NOINLINE bool check_acknowledgment(sim_check *c, uint64_t seq, sim_id node, sim_id to,
                                       uint64_t term, uint64_t index);
bool check_term(sim_check *c, const sim_event *n);
bool check_vote(sim_check *c, uint64_t seq, sim_id node, sim_id candidate);
bool check_role(sim_check *c, const sim_event *n);
bool check_truncate(sim_check *c, uint64_t seq, sim_id node, uint64_t from);
bool check_log_end(sim_check *c, const sim_event *n);
/* For each restart, before and after the node's log is read. */
void check_recovery_begin(sim_check *c, const sim_event *restart);
void check_recovery_end(sim_check *c, const sim_event *restart, uint64_t term);
/* With its rank.  A backup may be from another node, or older than the node's own log. */
sim_entry_id check_last_at_restart(const sim_check *c, const sim_event *restart);
void check_loss_replaces_disk(sim_check *c, const sim_event *restart);
void check_loss_restarts(sim_check *c, const sim_event *restart, uint64_t term);
void check_loss(sim_check *c, const sim_event *event);
void check_backup_made(sim_check *c, const sim_event *event);
void check_library_discard(sim_check *c, uint64_t kept);
void check_crash(sim_check *c, sim_id node);
bool check_restart(sim_check *c, const sim_event *n);
bool check_snapshot(sim_check *c, const sim_event *n);
typedef enum check_snapshot_use {
    CHECK_SNAPSHOT_TAKEN,
    CHECK_SNAPSHOT_INSTALLED,
    CHECK_SNAPSHOT_STARTED_ON,
} check_snapshot_use;
/* Reports a snapshot up to p. */
bool check_snapshot_is_wrong(sim_check *c, sim_id node, sim_entry_id p, check_snapshot_use use,
                             uint64_t seq);
/* False: the commit of this node rules out an entry that an early answer has named. */
SIM_COLD bool check_early_answers_hold(sim_check *c, uint64_t seq, sim_id node, uint64_t to);
bool check_session(sim_check *c, const sim_event *n);
bool check_application(sim_check *c, uint64_t seq, sim_id node, const char *wrong);
void check_request(sim_check *c, const sim_event *n);
uint64_t check_library_fingerprint(const sim_check *c);
/* Of what stands in logs. */
bool check_config_append(sim_check *c, sim_id node, uint64_t index, const sim_entry *e,
                         uint64_t seq);
/* The entry there was lost for good, and another takes its index and term. */
void check_config_remove(sim_check *c, uint64_t index, uint64_t term);
void check_config_commit(sim_check *c, const check_node *n, uint64_t before);
/* The node has restarted outside these members. */
void check_config_start_as_spare(sim_check *c, check_node *n, const sim_membership *first);
/* The log was truncated or replaced: its newest configuration may be another one. */
void check_config_find(const sim_check *c, check_node *n);
/* The node uses the newest configuration in its log (thesis 4.1). */
bool check_uses_log_config(sim_check *c, sim_id node, uint64_t seq);

#endif
