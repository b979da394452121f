/* episode_folds.c - joins similar episodes (episodes.h), so that a thousand writes need only a
 * few.
 *
 *     n1 writes entry 5                         n1 writes entries 5 to 6
 *     n3 campaigns in vain        becomes       n3 campaigns in vain
 *     n1 writes entry 6
 *
 * An episode joins a similar one above it, if it may *pass* all that stand between the two.
 * Usually it passes only the failed campaigns of other nodes, and automatic snapshots.
 *
 * That is not enough for a steady client.  Its writes at two nodes alternate, and so do new
 * writes and the answers to old ones.  All writes, and the reads of named loads, are *traffic*,
 * and a *stretch* is a series of traffic and of what goes on beside it.  It is *busy* if it
 * would keep many episodes.  There writes pass each other too, as long as each log keeps the
 * order of its entries, and each write the order of its episodes.  A write that was passed is
 * marked as happening meanwhile.  In a run with a `load`, or with very many writes, every
 * stretch is busy. */
#include "sim/base/memory.h"
#include "traces/model/episodes/episode_survey.h"

#include <assert.h>
#include <stdlib.h>

enum {
    BUSY_MIN = 12,                  /* changes between unlike writes in one stretch */
    STEADY_MIN = 100,               /* writes of a run in which every stretch counts as busy */
    RECURRING_MIN = 3,              /* snapshots that one node installs in one stretch */
    PASSED_MAX = 2 * SIM_NODES_MAX, /* by one episode, so that folding takes linear time */
};

static bool is_request(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_REQUEST || x->kind == TRACE_EPISODE_OUTCOME;
}

static bool is_traffic(const trace_episode *x)
{
    return is_request(x) && (x->asked.kind == TRACE_REQUEST_WRITE || x->asked.loads);
}

/* It has taken the place of a story's message, so nothing may pass it. */
static bool is_turning_outcome(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_OUTCOME && x->matters;
}

static bool is_automatic_snapshot(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_SNAPSHOTS && !x->log.is_ordered;
}

static bool is_recurring_install(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_INSTALL && x->log.is_recurring;
}

/* Such an episode is no traffic, but does not end a stretch. */
static bool goes_on_beside_writes(const trace_episode *x)
{
    return x->is_removed || x->kind == TRACE_EPISODE_CAMPAIGNS || is_automatic_snapshot(x) ||
           is_recurring_install(x);
}

/* ---- two episodes ---- */

/* The text of the last answer, or "". */
static const char *value_of(const trace_episode *x)
{
    return x->asked.last.answer ? trace_or_empty(x->asked.last.answer->as->request.answer) : "";
}

/* Any answer but a number or "ok" may be an application's error. */
static bool is_plain(const char *answer)
{
    return !answer[strspn(answer, "-0123456789")] ||
           strcmp(answer, sim_status_name(SIM_STATUS_OK)) == 0;
}

/* As the built-in applications word it. */
static bool is_error(const char *answer)
{
    return strstr(answer, "error") == answer;
}

static bool have_same_command(const trace_episode *a, const trace_episode *b)
{
    const trace_event *one = a->asked.last.request;
    const trace_event *other = b->asked.last.request;
    return one && other && strcmp(one->as->request.command, other->as->request.command) == 0;
}

/* Whether one sentence can tell both answers. */
static bool have_like_answers(const trace_episode *a, const trace_episode *b, bool is_busy)
{
    const trace_event *one = a->asked.last.answer;
    const trace_event *other = b->asked.last.answer;
    if (!one || !other)
        return !one && !other;
    const sim_status status = one->as->request.status;
    if (status != other->as->request.status || a->asked.miss != b->asked.miss ||
        a->asked.tries_again != b->asked.tries_again)
        return false;
    /* Successful traffic may differ in its values, as long as no error hides among them. */
    if (is_traffic(a) && status == SIM_STATUS_OK) {
        if (is_plain(value_of(a)) && is_plain(value_of(b)))
            return true;
        if (is_busy && is_error(value_of(a)) == is_error(value_of(b)))
            return true;
    }
    if (status == SIM_STATUS_FAILED && a->asked.fate == TRACE_FATE_LOST)
        return true; /* the loss says it all */
    return one->as->request.leader == other->as->request.leader &&
           strcmp(value_of(a), value_of(b)) == 0;
}

/* Whether the request of `b` can continue the series of requests in `a`. */
static bool fare_alike(const trace_episode *a, const trace_episode *b, bool is_busy)
{
    const trace_episode_request *last = &a->asked.last;
    const trace_episode_request *next = &b->asked.first;
    if (a->kind != b->kind || a->node != b->node || a->asked.kind != b->asked.kind ||
        a->asked.fate != b->asked.fate || a->peers != b->peers ||
        a->asked.committer != b->asked.committer ||
        a->asked.is_retried != b->asked.is_retried ||
        a->asked.is_repetition != b->asked.is_repetition ||
        a->asked.was_acknowledged != b->asked.was_acknowledged ||
        !have_like_answers(a, b, is_busy))
        return false;
    if (a->asked.kind == TRACE_REQUEST_READ)
        return have_same_command(a, b) && a->asked.loads == b->asked.loads &&
               a->asked.leader == b->asked.leader &&
               last->request->as->request.linearizable ==
                   next->request->as->request.linearizable;
    if ((a->asked.loads != 0) != (b->asked.loads != 0))
        return false; /* the row would give all writes to the loads that it names */
    if (!is_traffic(a) || (last->append != NULL) != (next->append != NULL))
        return false;
    /* The series is named by a range of entries, so they ascend within one term. */
    return last->entry.term == next->entry.term && last->entry.index <= next->entry.index;
}

static void join_request(trace_episode *into, const trace_episode *next)
{
    assert(next->count == 1);
    into->asked.is_uniform =
        (into->count == 1 || into->asked.is_uniform) && have_same_command(into, next);
    if (strcmp(value_of(into), value_of(next)) != 0)
        into->asked.answers_differ = true;
    if (into->count == 1)
        into->asked.second = next->asked.first;
    into->count++;
    into->asked.last = next->asked.last;
    into->asked.loads |= next->asked.loads;
}

static void join_snapshot(trace_episode *into, const trace_episode *next)
{
    into->count++;
    into->nodes |= next->nodes;
    if (next->log.added.first.index < into->log.added.first.index)
        into->log.added.first = next->log.added.first;
    if (next->log.added.last.index > into->log.added.last.index)
        into->log.added.last = next->log.added.last;
}

/* Of two REPAIRs or two INSTALLs: whether the same sender makes the same change to a log. */
static bool transfer_the_same(const trace_episode *a, const trace_episode *b)
{
    return a->node == b->node && a->log.has_only_arrived == b->log.has_only_arrived &&
           memcmp(&a->log.added, &b->log.added, sizeof a->log.added) == 0 &&
           memcmp(&a->log.removed, &b->log.removed, sizeof a->log.removed) == 0;
}

/* Lets `into` tell `next` too.  False: they are not similar, and nothing has changed. */
static bool try_to_join(trace_episode *into, const trace_episode *next, bool is_busy)
{
    if (into->kind != next->kind)
        return false;
    if (is_request(into)) {
        /* An outcome that names a reply takes only those that the same event tells. */
        const bool has_other_cause =
            next->message || (into->message && into->first != next->first);
        if (has_other_cause || !fare_alike(into, next, is_busy))
            return false;
        join_request(into, next);
        return true;
    }
    if (into->matters || next->matters || into->is_told_above != next->is_told_above)
        return false;
    if (into->kind == TRACE_EPISODE_SNAPSHOTS && into->log.is_ordered == next->log.is_ordered) {
        join_snapshot(into, next);
        return true;
    }
    /* One receiver installs a series of snapshots. */
    if (is_recurring_install(into) || is_recurring_install(next)) {
        if (into->log.is_recurring != next->log.is_recurring || into->node != next->node ||
            into->peers != next->peers ||
            into->log.has_only_arrived != next->log.has_only_arrived)
            return false;
        into->count++;
        into->log.added = next->log.added;
        into->message = NULL;
        return true;
    }
    /* Several receivers get the same. */
    if ((into->kind == TRACE_EPISODE_REPAIR || into->kind == TRACE_EPISODE_INSTALL) &&
        transfer_the_same(into, next)) {
        into->peers |= next->peers;
        into->message = NULL;
        return true;
    }
    return false;
}

static sim_set nodes_in(const trace_episode *x)
{
    return sim_one(x->node) | x->nodes | x->peers;
}

static bool share_a_node(const trace_episode *a, const trace_episode *b)
{
    return (nodes_in(a) & nodes_in(b)) != 0;
}

static bool appends(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_REQUEST && x->asked.last.append;
}

/* A recurring install changes only its receiver.  So its order matters to nothing else in its
 * stretch that leaves this node out. */
static bool is_independent_of_install(const trace_episode *other, const trace_episode *install)
{
    return (is_traffic(other) || goes_on_beside_writes(other)) &&
           !(nodes_in(other) & install->peers);
}

/* Whether an episode may move above another.  The order of each node's episodes is kept, except
 * where a case says otherwise. */
static bool may_pass(const trace_episode *moving, const trace_episode *above, bool is_busy)
{
    const bool is_apart = !share_a_node(moving, above);
    const bool is_traffic_without_entry = is_traffic(moving) && !appends(moving);
    /* In a busy stretch, a candidate's answers may pass its campaigns.  Its entries may not. */
    if (above->kind == TRACE_EPISODE_CAMPAIGNS)
        return is_apart || (is_busy && is_traffic_without_entry);
    if (is_recurring_install(moving))
        return is_independent_of_install(above, moving);
    if (is_recurring_install(above))
        return is_independent_of_install(moving, above);
    /* Writes bring these about, so they would split every long series of writes. */
    if (is_automatic_snapshot(above))
        return is_apart || is_traffic(moving);
    /* In a busy stretch, traffic may be passed if each log keeps the order of its entries. */
    if (is_busy && is_traffic(above) && !is_turning_outcome(above))
        return is_apart || !appends(above) || is_traffic_without_entry;
    return false;
}

/* ---- stretches ---- */

static bool is_single_install(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_INSTALL && !x->is_removed && x->node &&
           sim_count(x->peers) == 1;
}

/* A follower that is slower than the writes needs one snapshot after another.  Once marked, its
 * installs no longer end a stretch. */
static void mark_recurring_installs(trace_episodes *all)
{
    size_t first = 0;
    while (first < all->n) {
        uint32_t installs[SIM_NODES_MAX + 1] = {0}; /* by receiver */
        size_t end = first;
        for (; end < all->n; end++) {
            const trace_episode *x = &all->at[end];
            if (is_single_install(x))
                installs[sim_next(x->peers, 0)]++;
            else if (!is_traffic(x) && !goes_on_beside_writes(x))
                break;
        }
        for (trace_episode *x = all->at + first; x < all->at + end; x++)
            if (is_single_install(x))
                x->log.is_recurring = installs[sim_next(x->peers, 0)] >= RECURRING_MIN;
        first = end + 1;
    }
}

typedef struct stretch {
    size_t first, end; /* positions, not places; `end` is the first after it */
    size_t changes;    /* how often its traffic is unlike the traffic before */
} stretch;

/* An episode that belongs to no stretch is returned alone. */
static stretch stretch_from(const trace_episodes *all, size_t first)
{
    stretch found = {.first = first, .end = first};
    const trace_episode *previous = NULL;
    for (; found.end < all->n; found.end++) {
        const trace_episode *x = &all->at[found.end];
        if (goes_on_beside_writes(x))
            continue;
        if (!is_traffic(x) || is_turning_outcome(x))
            break;
        if (previous && !fare_alike(previous, x, /*is_busy=*/false))
            found.changes++;
        previous = x;
    }
    if (found.end == first)
        found.end++;
    return found;
}

/* The previous episode about the same request, if that is within the stretch; else NULL. */
static trace_episode *predecessor(const trace_episodes *all, stretch within,
                                  const trace_episode *x)
{
    return x->follows > within.first ? &all->at[x->follows - 1] : NULL;
}

static bool tells_loss(const trace_episode *x)
{
    return x->asked.fate == TRACE_FATE_LOST || x->asked.fate == TRACE_FATE_DISCARDED;
}

/* An outcome stands apart from its write to keep the order of answers, which a busy stretch
 * does not show.  So it goes back into the write's episode, if that is in the stretch, neither
 * tells of a loss, and the outcome names no message. */
static void merge_outcome(trace_episodes *all, stretch busy, trace_episode *outcome)
{
    /* An answer may follow a commit that has gone back already. */
    const trace_episode *previous = predecessor(all, busy, outcome);
    if (previous && previous->is_removed)
        outcome->follows = previous->follows;
    trace_episode *write = predecessor(all, busy, outcome);
    if (!write || write->is_removed || tells_loss(write) || tells_loss(outcome) ||
        outcome->message)
        return;
    if (outcome->asked.fate == TRACE_FATE_COMMITTED) {
        write->asked.fate = TRACE_FATE_COMMITTED;
        write->asked.committer = outcome->asked.committer;
    }
    if (outcome->asked.last.answer)
        write->asked.first.answer = write->asked.last.answer = outcome->asked.last.answer;
    outcome->is_removed = true;
}

static void merge_outcomes(trace_episodes *all, stretch busy)
{
    for (size_t i = busy.first; i < busy.end; i++)
        if (all->at[i].kind == TRACE_EPISODE_OUTCOME && !all->at[i].is_removed)
            merge_outcome(all, busy, &all->at[i]);

    /* An outcome that remains happens meanwhile if a later one has gone above it. */
    const trace_episode *topmost = all->at + busy.end; /* to which a later outcome has gone */
    for (size_t i = busy.end; i-- > busy.first;) {
        trace_episode *outcome = &all->at[i];
        if (outcome->kind != TRACE_EPISODE_OUTCOME)
            continue;
        const trace_episode *write = predecessor(all, busy, outcome);
        if (outcome->is_removed && write) {
            if (write < topmost)
                topmost = write;
        } else if (topmost < outcome) {
            outcome->is_meanwhile = true;
        }
    }
}

/* ---- all episodes ---- */

/* Lets `next` join a kept episode below the place `limit`, or else appends it.  Returns the
 * place that now tells it. */
static size_t join_or_append(trace_episodes *kept, const trace_episode *next, size_t limit,
                             bool is_busy)
{
    for (size_t place = kept->n; place > limit && kept->n - place < PASSED_MAX; place--) {
        trace_episode *above = &kept->at[place - 1];
        const bool has_joined = try_to_join(above, next, is_busy);
        if (has_joined) {
            if (next->is_meanwhile && place == kept->n)
                above->is_meanwhile = true;
            for (trace_episode *passed = above + 1; passed < kept->at + kept->n; passed++)
                if (is_traffic(passed) || share_a_node(next, passed))
                    passed->is_meanwhile = true;
            return place;
        }
        if (!may_pass(next, above, is_busy))
            break;
    }
    kept->at[kept->n++] = *next;
    return kept->n;
}

static void join_similar(trace_episodes *all, bool is_steady)
{
    /* The result overwrites the same array, and never overtakes the episode that is read. */
    trace_episodes kept = {.at = all->at};
    size_t *new_place = sim_alloc((all->n + 1) * sizeof *new_place); /* by the old one */
    for (size_t i = 0; i < all->n;) {
        const stretch now = stretch_from(all, i);
        const bool may_have_traffic = now.end > i + 1 || is_traffic(&all->at[i]);
        const bool is_busy = now.changes >= BUSY_MIN || (is_steady && may_have_traffic);
        if (is_busy)
            merge_outcomes(all, now);
        for (; i < now.end; i++) {
            const trace_episode next = all->at[i];
            assert(next.follows <= i);
            /* It stays below the previous episode about its request. */
            const size_t limit = new_place[next.follows];
            if (next.is_removed)
                new_place[i + 1] = limit;
            else
                new_place[i + 1] = join_or_append(&kept, &next, limit, is_busy);
        }
    }
    all->n = kept.n;
    free(new_place);
}

static size_t count_traffic_requests(const trace_episodes *all)
{
    size_t n = 0;
    for (size_t i = 0; i < all->n; i++)
        if (is_traffic(&all->at[i]) && !all->at[i].follows)
            n++;
    return n;
}

static void gather_reads_of_stretches(trace_episodes *all)
{
    for (size_t first = 0; first < all->n;) {
        const size_t end = stretch_from(all, first).end;
        episode_gather_reads(all->at + first, end - first);
        first = end;
    }
}

static void delete_removed(trace_episodes *all)
{
    size_t kept = 0;
    for (size_t i = 0; i < all->n; i++)
        if (!all->at[i].is_removed)
            all->at[kept++] = all->at[i];
    all->n = kept;
}

void episode_fold(trace_episodes *all, bool has_load)
{
    const bool is_steady = has_load || count_traffic_requests(all) >= STEADY_MIN;
    if (has_load)
        mark_recurring_installs(all);
    join_similar(all, is_steady);
    if (has_load)
        gather_reads_of_stretches(all);
    delete_removed(all);
}
