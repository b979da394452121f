/* episode_folds.c - joins similar episodes, so that a thousand writes need only a few.
 *
 * An episode joins a similar one above it, if it may pass all that stand between the two.
 * Usually it passes only the failed campaigns of other nodes, and automatic snapshots.
 *
 * That is not enough for a steady client.  Its writes at two nodes alternate, and so do new
 * writes and the answers to old ones.  Where that would leave many episodes in a row, the
 * stretch is busy.  There writes pass each other too, as long as each log keeps the order of
 * its entries, and each write the order of its episodes.  What was passed is marked as
 * happening meanwhile.  In a run with a `load`, or with very many writes, every stretch is
 * busy.  The reads of a load are treated like writes without an entry. */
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

/* A write, or a read of a load. */
static bool is_traffic(const trace_episode *x)
{
    return is_request(x) && (x->asked.kind == TRACE_REQUEST_WRITE || x->asked.loads);
}

static bool is_automatic_snapshot(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_SNAPSHOTS && !x->log.is_ordered;
}

static bool is_recurring_install(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_INSTALL && x->log.is_recurring;
}

static bool goes_on_beside_writes(const trace_episode *x)
{
    return x->is_void || x->kind == TRACE_EPISODE_CAMPAIGNS || is_automatic_snapshot(x) ||
           is_recurring_install(x);
}

/* ---- two episodes ---- */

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

static bool have_like_answers(const trace_episode *a, const trace_episode *b, bool is_busy)
{
    const trace_event *one = a->asked.last.answer;
    const trace_event *other = b->asked.last.answer;
    if (!one || !other || one->as->request.status != other->as->request.status)
        return !one && !other;
    const sim_status status = one->as->request.status;
    if (a->asked.miss != b->asked.miss || a->asked.tries_again != b->asked.tries_again)
        return false;
    if (is_traffic(a) && status == SIM_STATUS_OK &&
        ((is_plain(value_of(a)) && is_plain(value_of(b))) ||
         (is_busy && is_error(value_of(a)) == is_error(value_of(b)))))
        return true;
    return (status == SIM_STATUS_FAILED && a->asked.fate == TRACE_FATE_LOST) ||
           (one->as->request.leader == other->as->request.leader &&
            strcmp(value_of(a), value_of(b)) == 0);
}

static bool fare_alike(const trace_episode *a, const trace_episode *b, bool is_busy)
{
    const trace_episode_request *last = &a->asked.last;
    const trace_episode_request *next = &b->asked.first;
    if (a->kind != b->kind || a->node != b->node || a->asked.kind != b->asked.kind ||
        a->asked.fate != b->asked.fate || a->peers != b->peers ||
        a->asked.committer != b->asked.committer ||
        a->asked.is_retried != b->asked.is_retried ||
        a->asked.was_acknowledged != b->asked.was_acknowledged ||
        !have_like_answers(a, b, is_busy))
        return false;
    if (a->asked.kind == TRACE_REQUEST_READ)
        return have_same_command(a, b) && a->asked.loads == b->asked.loads &&
               a->asked.leader == b->asked.leader &&
               last->request->as->request.linearizable ==
                   next->request->as->request.linearizable;
    if (!a->asked.loads != !b->asked.loads)
        return false; /* the row would give all writes to the loads that it names */
    /* The run is named by a range of entries, so they ascend within one term. */
    return is_traffic(a) && last->entry.term == next->entry.term &&
           !last->append == !next->append && last->entry.index <= next->entry.index;
}

/* Lets `a` tell `b` too, if that is possible. */
static bool join(trace_episode *a, const trace_episode *b, bool is_busy)
{
    if (a->kind != b->kind)
        return false;
    if (is_request(a) && fare_alike(a, b, is_busy)) {
        assert(b->count == 1);
        a->asked.is_uniform = (a->count == 1 || a->asked.is_uniform) && have_same_command(a, b);
        a->asked.answers_differ |= strcmp(value_of(a), value_of(b)) != 0;
        if (a->count++ == 1)
            a->asked.second = b->asked.first;
        a->asked.last = b->asked.last;
        a->asked.loads |= b->asked.loads;
        return true;
    }
    if (a->kind == TRACE_EPISODE_SNAPSHOTS && a->log.is_ordered == b->log.is_ordered) {
        a->count++;
        a->nodes |= b->nodes;
        if (b->log.added.first.index < a->log.added.first.index)
            a->log.added.first = b->log.added.first;
        if (b->log.added.last.index > a->log.added.last.index)
            a->log.added.last = b->log.added.last;
        return true;
    }
    if (is_recurring_install(a) || is_recurring_install(b)) {
        if (a->log.is_recurring != b->log.is_recurring || a->node != b->node ||
            a->peers != b->peers || a->log.has_only_arrived != b->log.has_only_arrived)
            return false;
        a->count++;
        a->log.added = b->log.added;
        return true;
    }
    if ((a->kind == TRACE_EPISODE_REPAIR || a->kind == TRACE_EPISODE_INSTALL) &&
        a->node == b->node && a->log.has_only_arrived == b->log.has_only_arrived &&
        memcmp(&a->log.added, &b->log.added, sizeof a->log.added) == 0 &&
        memcmp(&a->log.removed, &b->log.removed, sizeof a->log.removed) == 0) {
        a->peers |= b->peers;
        return true;
    }
    return false;
}

static bool share_a_node(const trace_episode *a, const trace_episode *b)
{
    return ((sim_one(a->node) | a->nodes | a->peers) &
            (sim_one(b->node) | b->nodes | b->peers)) != 0;
}

static bool appends(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_REQUEST && x->asked.last.append;
}

static bool may_pass(const trace_episode *x, const trace_episode *above, bool is_busy)
{
    if (above->kind == TRACE_EPISODE_CAMPAIGNS)
        return !share_a_node(x, above) || (is_busy && is_traffic(x) && !appends(x));
    if (is_recurring_install(above) ||
        is_recurring_install(x)) { /* only its receiver changes */
        const trace_episode *other = is_recurring_install(x) ? above : x;
        const sim_set receiver = (other == x ? above : x)->peers;
        return (is_traffic(other) || goes_on_beside_writes(other)) &&
               !((sim_one(other->node) | other->nodes | other->peers) & receiver);
    }
    if (is_automatic_snapshot(above))
        return is_traffic(x) || !share_a_node(x, above);
    if (!is_busy || !is_traffic(above))
        return false;
    return !appends(above) || !share_a_node(x, above) || (is_traffic(x) && !appends(x));
}

/* ---- stretches ---- */

static bool is_single_install(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_INSTALL && !x->is_void && x->node &&
           sim_count(x->peers) == 1;
}

/* A follower that is slower than the writes needs one snapshot after another. */
static void mark_recurring_installs(trace_episodes *all)
{
    for (size_t first = 0, end = 0; first < all->n; first = ++end) {
        uint32_t counts[SIM_NODES_MAX + 1] = {0};
        for (; end < all->n; end++) {
            const trace_episode *x = &all->at[end];
            if (is_single_install(x))
                counts[sim_next(x->peers, 0)]++;
            else if (!is_traffic(x) && !goes_on_beside_writes(x))
                break;
        }
        for (trace_episode *x = all->at + first; x < all->at + end; x++)
            if (is_single_install(x))
                x->log.is_recurring = counts[sim_next(x->peers, 0)] >= RECURRING_MIN;
    }
}

/* The position after the stretch that begins at `first`.  Any other episode than a write and
 * what goes on beside writes is a stretch by itself. */
static size_t find_stretch(const trace_episodes *all, size_t first, bool *is_busy)
{
    const trace_episode *previous = NULL;
    size_t changes = 0;
    size_t end = first;
    for (; end < all->n; end++) {
        const trace_episode *x = &all->at[end];
        if (goes_on_beside_writes(x))
            continue;
        if (!is_traffic(x))
            break;
        changes += previous && !fare_alike(previous, x, false);
        previous = x;
    }
    *is_busy = changes >= BUSY_MIN;
    return end > first ? end : first + 1;
}

/* An outcome stands apart from its write to keep the order of answers, which a busy stretch
 * does not show. */
static void return_outcomes(trace_episodes *all, size_t first, size_t end)
{
    for (trace_episode *x = all->at + first; x < all->at + end; x++) {
        if (x->is_void || x->kind != TRACE_EPISODE_OUTCOME || x->follows <= first)
            continue;
        if (all->at[x->follows - 1].is_void)
            x->follows = all->at[x->follows - 1].follows;
        if (x->follows <= first || x->asked.fate >= TRACE_FATE_LOST)
            continue;
        trace_episode *write = &all->at[x->follows - 1];
        if (write->is_void || write->asked.fate >= TRACE_FATE_LOST)
            continue;
        if (x->asked.fate == TRACE_FATE_COMMITTED) {
            write->asked.fate = x->asked.fate;
            write->asked.committer = x->asked.committer;
        }
        if (x->asked.last.answer)
            write->asked.first.answer = write->asked.last.answer = x->asked.last.answer;
        x->is_void = true;
    }
    size_t highest = end; /* the first place to which a later outcome has returned */
    for (size_t i = end; i-- > first;) {
        trace_episode *x = &all->at[i];
        if (x->kind == TRACE_EPISODE_OUTCOME && x->is_void && x->follows > first)
            highest = x->follows < highest ? x->follows : highest;
        else if (x->kind == TRACE_EPISODE_OUTCOME)
            x->is_meanwhile |= highest <= i;
    }
}

/* Joins x with one of the episodes after the first `above`, or appends it.  Returns its place.
 */
static size_t keep(trace_episodes *kept, const trace_episode *x, size_t above, bool is_busy)
{
    for (size_t place = kept->n; place > above && kept->n - place < PASSED_MAX; place--) {
        if (join(&kept->at[place - 1], x, is_busy)) {
            kept->at[place - 1].is_meanwhile |= x->is_meanwhile && place == kept->n;
            for (trace_episode *y = kept->at + place; y < kept->at + kept->n; y++)
                y->is_meanwhile |= is_traffic(y) || share_a_node(x, y);
            return place;
        }
        if (!may_pass(x, &kept->at[place - 1], is_busy))
            break;
    }
    kept->at[kept->n++] = *x;
    return kept->n;
}

void episode_fold(trace_episodes *all, bool has_load)
{
    trace_episodes kept = {.at = all->at};
    size_t *moved = sim_alloc((all->n + 1) * sizeof *moved); /* from old places to new ones */
    size_t writes = 0;
    for (size_t i = 0; i < all->n; i++)
        writes += is_traffic(&all->at[i]) && !all->at[i].follows;
    const bool is_steady = has_load || writes >= STEADY_MIN;
    if (has_load)
        mark_recurring_installs(all);
    for (size_t i = 0; i < all->n;) {
        bool is_busy;
        const size_t end = find_stretch(all, i, &is_busy);
        is_busy |= is_steady && (end > i + 1 || is_traffic(&all->at[i]));
        if (is_busy)
            return_outcomes(all, i, end);
        for (; i < end; i++) {
            const trace_episode x = all->at[i];
            assert(x.follows <= i);
            moved[i + 1] =
                x.is_void ? moved[x.follows] : keep(&kept, &x, moved[x.follows], is_busy);
        }
    }
    all->n = kept.n;
    free(moved);
    for (size_t i = 0; has_load && i < all->n;) {
        bool is_busy;
        const size_t end = find_stretch(all, i, &is_busy);
        episode_gather_reads(all->at + i, end - i);
        i = end;
    }
    kept.n = 0;
    for (size_t i = 0; i < all->n; i++)
        if (!all->at[i].is_void)
            kept.at[kept.n++] = all->at[i];
    all->n = kept.n;
}
