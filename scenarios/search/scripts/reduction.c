/* reduction.c - turns a long script into a few plain lines that meet the same goal (see
 * reduction.h).
 *
 *     timeout n2
 *     deliver n2 -> n1 RequestVote    becomes    timeout n2    and then    elect n2
 *     deliver n1 -> n2 …                         settle
 *
 * Each pass makes "candidates" from the best script, and adopts one that costs less and still
 * meets the goal.  Only regroup() also takes one of equal cost.  A line is "idle" if a trial
 * has skipped it or has not reached it, and "free" if it may be changed.  A "stretch" is a row
 * of lines that only move messages. */
#include "scenarios/search/scripts/reduction.h"
#include "sim/base/compare.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

enum {
    REFUSALS = 4096,  /* a refusal replaces the one in its slot */
    IDLE_ROUNDS = 6,  /* without the skipped lines, others may be skipped */
    WINDOW_MAX = 4,   /* lines that one `elect` or `converge` may replace */
    SHORT_LINES = 24, /* the quadratic passes are for scripts and stretches up to this length */
};

typedef struct reducer {
    script_reduction *job;
    script best, candidate;
    uint32_t ids_n;
    uint64_t refusals[REFUSALS];
} reducer;

/* ---- trials ------------------------------------------------------------------------------ */

static bool run_trial(reducer *r, uint32_t seed, bool *idle)
{
    if (!r->job->trials_left)
        return false;
    r->job->trials_left--;
    return r->job->trial(r->job->self, &r->candidate, seed, idle);
}

/* Returns whether the script has changed.  A `settle` that misses its `until` counts as
 * skipped, but has done its work, so it only loses that part. */
static bool remove_idle(script *s, const bool *idle)
{
    size_t kept = 0;
    bool has_changed = false;
    for (size_t i = 0; i < s->n; i++) {
        script_line line = s->at[i];
        if (idle[i] && !line.is_fixed) {
            has_changed = true;
            const bool has_until = line.verb == SCRIPT_SETTLE && (line.node || line.text);
            if (!has_until)
                continue;
            line.node = 0;
            line.text = NULL;
        }
        s->at[kept++] = line;
    }
    s->n = kept;
    return has_changed;
}

/* Runs the candidate with the first seed, and removes its idle lines, until only fixed ones are
 * idle.  False: it misses the goal, the trials are used up, or IDLE_ROUNDS are not enough. */
static bool remove_all_idle(reducer *r)
{
    bool *idle = sim_alloc(r->candidate.n + 1);
    bool is_clean = false;
    for (int round = 0; round < IDLE_ROUNDS && !is_clean; round++) {
        if (!run_trial(r, 0, idle))
            break;
        const bool has_changed = remove_idle(&r->candidate, idle);
        is_clean = !has_changed;
        memset(idle, 0, r->candidate.n);
    }
    free(idle);
    return is_clean;
}

/* What is left must meet the goal with each seed, and now no line may be skipped.  So the first
 * seed runs again, but last, because it is the least likely to fail. */
static bool meets_goal(reducer *r)
{
    if (!remove_all_idle(r))
        return false;
    for (uint32_t seed = r->job->seeds_n; seed--;)
        if (!run_trial(r, seed, NULL))
            return false;
    return true;
}

static uint64_t hash_of(const script *s)
{
    uint64_t hash = 1;
    for (size_t i = 0; i < s->n; i++) {
        const script_line *line = &s->at[i];
        const uint64_t facts[] = {line->verb, line->node,  line->to,
                                  line->type, line->nodes, line->stage};
        hash = sim_hash_bytes(hash, facts, sizeof facts);
        if (line->text)
            hash = sim_hash_bytes(hash, line->text, strlen(line->text));
    }
    return sim_hash_final(hash);
}

static bool adopt_below(reducer *r, uint64_t limit)
{
    const uint64_t hash = hash_of(&r->candidate);
    uint64_t *refusal = &r->refusals[hash % REFUSALS];
    if (script_cost(&r->candidate) >= limit || *refusal == hash)
        return false;
    if (!meets_goal(r)) {
        *refusal = hash;
        return false;
    }
    script_copy(&r->best, &r->candidate);
    return true;
}

static bool try_candidate(reducer *r)
{
    return adopt_below(r, script_cost(&r->best));
}

/* The lines from `from` up to `to` must be free, and of one stage. */
static bool try_in_place_of(reducer *r, size_t from, size_t to, const script_line *lines,
                            size_t n)
{
    r->candidate.n = 0;
    script_add_lines(&r->candidate, &r->best, 0, from);
    for (size_t i = 0; i < n; i++) {
        script_add(&r->candidate, lines[i]);
        r->candidate.at[from + i].stage = r->best.at[from].stage;
    }
    script_add_lines(&r->candidate, &r->best, to, r->best.n);
    return try_candidate(r);
}

/* Whether these lines exist, may be changed, and are of one stage. */
static bool are_free(const script *s, size_t from, size_t to)
{
    for (size_t i = from; i < to; i++)
        if (i >= s->n || s->at[i].is_fixed || s->at[i].stage != s->at[from].stage)
            return false;
    return true;
}

/* ---- removing lines ---------------------------------------------------------------------- */

typedef bool line_test(const script_line *line);

/* A line that only continues what a command has begun. */
static bool is_effect(const script_line *line)
{
    return script_moves_message(line) || line->verb == SCRIPT_SYNC;
}

static bool is_command(const script_line *line)
{
    return !line->is_fixed && !is_effect(line);
}

static bool is_drop(const script_line *line)
{
    return line->verb == SCRIPT_DROP;
}

static size_t count_lines(const script *s, line_test *belongs)
{
    size_t n = 0;
    for (size_t i = 0; i < s->n; i++)
        n += belongs(&s->at[i]);
    return n;
}

/* A "group" is all lines that pass a test.  This removes those whose number in their group is
 * from `from` up to `to`, and the lines whose `cause` leads back to them. */
static bool try_without(reducer *r, line_test *belongs, size_t from, size_t to)
{
    bool *is_gone = sim_alloc(r->ids_n + 1); /* by id; 0 is the id of none, and stays false */
    r->candidate.n = 0;
    size_t number = 0;
    for (size_t i = 0; i < r->best.n; i++) {
        const script_line *line = &r->best.at[i];
        const bool is_chosen = belongs(line) && number >= from && number < to;
        if (belongs(line))
            number++;
        if (!is_chosen && !is_gone[line->cause])
            script_add(&r->candidate, *line);
        else if (line->id)
            is_gone[line->id] = true;
    }
    free(is_gone);
    return try_candidate(r);
}

/* Tries the whole group, then its halves, and so on, each from the end. */
static void remove_group(reducer *r, line_test *belongs)
{
    for (size_t size = count_lines(&r->best, belongs); size; size /= 2) {
        for (size_t end = count_lines(&r->best, belongs); end && r->job->trials_left;) {
            const size_t from = end > size ? end - size : 0;
            try_without(r, belongs, from, end);
            end = (size_t)sim_min(from, count_lines(&r->best, belongs));
        }
    }
}

/* Removes two lines, or else these and all between them. */
static void remove_pairs(reducer *r)
{
    for (size_t one = 0; one < r->best.n && r->best.n <= SHORT_LINES; one++) {
        for (size_t other = one + 1; other < r->best.n; other++) {
            if (r->best.at[one].is_fixed || r->best.at[other].is_fixed)
                continue;
            r->candidate.n = 0;
            script_add_lines(&r->candidate, &r->best, 0, one);
            script_add_lines(&r->candidate, &r->best, one + 1, other);
            script_add_lines(&r->candidate, &r->best, other + 1, r->best.n);
            if (try_candidate(r))
                continue;
            if (are_free(&r->best, one, other + 1))
                try_in_place_of(r, one, other + 1, NULL, 0);
        }
    }
}

/* ---- deliveries -------------------------------------------------------------------------- */

/* Moves all that a command has led to up to that command. */
static void gather_effects(reducer *r, size_t at)
{
    const script *s = &r->best;
    bool *follows = sim_alloc(r->ids_n + 1); /* by id: it is the command, or follows from it */
    follows[s->at[at].id] = true;
    r->candidate.n = 0;
    script_add_lines(&r->candidate, s, 0, at + 1);
    for (size_t i = at + 1; i < s->n; i++) {
        if (follows[s->at[i].cause]) {
            follows[s->at[i].id] = true;
            script_add(&r->candidate, s->at[i]);
        }
    }
    for (size_t i = at + 1; i < s->n; i++)
        if (!follows[s->at[i].cause])
            script_add(&r->candidate, s->at[i]);
    free(follows);
    if (hash_of(&r->candidate) != hash_of(s))
        adopt_below(r, script_cost(s) + 1);
}

static void regroup(reducer *r)
{
    for (size_t at = 0; at < r->best.n && r->job->trials_left; at++)
        if (is_command(&r->best.at[at]) && r->best.at[at].id)
            gather_effects(r, at);
}

static bool is_flow(const script_line *line)
{
    return script_moves_message(line) || line->verb == SCRIPT_SETTLE;
}

/* What a `settle` would deliver too much may have to be dropped before or after it. */
static bool try_settle(reducer *r, size_t from, size_t to, script_line settle)
{
    const script_line drop_all = {.verb = SCRIPT_DROP_ALL};
    if (try_in_place_of(r, from, to, &settle, 1))
        return true;
    if (from && are_free(&r->best, from - 1, to) &&
        try_in_place_of(r, from - 1, to,
                        (script_line[]){drop_all, r->best.at[from - 1], settle}, 3))
        return true;
    return to < r->best.n && try_in_place_of(r, from, to, (script_line[]){settle, drop_all}, 2);
}

/* Tries `settle`, until the leader leads or the condition holds if one is given.  If that
 * fails, it tries `settle only` with the nodes between which these lines deliver. */
static bool try_settle_until(reducer *r, size_t from, size_t to, sim_id leader,
                             const char *condition)
{
    script_line settle = {.verb = SCRIPT_SETTLE, .node = leader, .text = condition};
    if (try_settle(r, from, to, settle))
        return true;
    for (const script_line *line = r->best.at + from; line < r->best.at + to; line++) {
        if (line->verb == SCRIPT_DELIVER)
            settle.nodes |= sim_one(line->node) | sim_one(line->to);
        else if (line->verb == SCRIPT_SETTLE)
            settle.nodes |= line->nodes ? line->nodes : r->job->nodes;
    }
    return settle.nodes && settle.nodes != r->job->nodes && try_settle(r, from, to, settle);
}

static sim_id latest_candidate(const script *s, size_t before)
{
    while (before--)
        if (s->at[before].verb == SCRIPT_TIMEOUT)
            return s->at[before].node;
    return 0;
}

/* Tries a plain `settle`, one until the latest candidate leads, and at the end of a stage or
 * before a fixed line, one until a condition of that stage holds. */
static bool merge_stretch(reducer *r, size_t from, size_t to)
{
    const sim_id candidate = latest_candidate(&r->best, from);
    if (try_settle_until(r, from, to, 0, NULL))
        return true;
    if (candidate && try_settle_until(r, from, to, candidate, NULL))
        return true;
    const bool ends_stage = !are_free(&r->best, from, to + 1);
    if (!ends_stage)
        return false;
    const script_conditions *all = r->job->conditions;
    for (size_t i = 0; i < all->n; i++)
        if (all->at[i].stage == r->best.at[from].stage &&
            try_settle_until(r, from, to, 0, all->at[i].text))
            return true;
    return false;
}

static size_t end_of_stretch(const script *s, size_t from)
{
    size_t to = from;
    while (to < s->n && s->at[to].stage == s->at[from].stage && is_flow(&s->at[to]))
        to++;
    return to;
}

static void merge_whole_stretches(reducer *r)
{
    size_t from = 0;
    while (from < r->best.n && r->job->trials_left) {
        if (is_flow(&r->best.at[from]))
            merge_stretch(r, from, end_of_stretch(&r->best, from));
        from = (size_t)sim_max(from + 1, end_of_stretch(&r->best, from));
    }
}

/* An election, for example, may be followed by single deliveries.  This tries the beginnings
 * and the ends of a stretch, the longest first.  Of one with more than SHORT_LINES lines, it
 * tries only ends up to that length.  Parts in the middle would take too many trials. */
static void merge_parts_of_stretches(reducer *r)
{
    for (size_t from = 0; from < r->best.n && r->job->trials_left; from++) {
        const size_t end = end_of_stretch(&r->best, from);
        if (end - from > SHORT_LINES || end - from < 2)
            continue;
        const bool begins_stretch = !from || !is_flow(&r->best.at[from - 1]);
        const size_t shortest_end = begins_stretch ? from + 2 : end;
        for (size_t to = end; to >= shortest_end; to--)
            if (merge_stretch(r, from, to))
                break;
    }
}

/* ---- plainer lines ----------------------------------------------------------------------- */

/* If the lines end with a `settle only`, the other nodes may have to be isolated instead. */
static bool try_election(reducer *r, size_t from, size_t to, sim_id node)
{
    const script_line elect = {.verb = SCRIPT_ELECT, .node = node};
    const script_line last = r->best.at[to - 1];
    const script_line isolate = {.verb = SCRIPT_ISOLATE, .nodes = r->job->nodes & ~last.nodes};
    if (try_in_place_of(r, from, to, &elect, 1))
        return true;
    return last.verb == SCRIPT_SETTLE && last.nodes &&
           try_in_place_of(r, from, to, (script_line[]){isolate, elect}, 2);
}

/* Tries one `elect` or `converge` in place of these lines. */
static bool summarize_window(reducer *r, size_t from, size_t to)
{
    for (size_t i = to; i-- > from;) {
        const script_line line = r->best.at[i];
        if ((line.verb == SCRIPT_TIMEOUT || line.verb == SCRIPT_ELECT) &&
            try_election(r, from, to, line.node))
            return true;
    }
    const script_verb last = r->best.at[to - 1].verb;
    return (is_flow(&r->best.at[to - 1]) || last == SCRIPT_ELECT) &&
           try_in_place_of(r, from, to, &(script_line){.verb = SCRIPT_CONVERGE}, 1);
}

static void summarize(reducer *r)
{
    for (size_t from = 0; from < r->best.n && r->job->trials_left; from++)
        for (size_t n = WINDOW_MAX; n; n--)
            if (are_free(&r->best, from, from + n) && summarize_window(r, from, from + n))
                break;
}

/* Tries it without its selecting fields or its `until`, without its `only`, and with one node
 * less.
 */
static bool simplify_line(reducer *r, size_t at)
{
    const script_line line = r->best.at[at];
    script_line plain = line;
    if (is_flow(&line)) {
        plain.text = NULL;
        if (line.verb == SCRIPT_SETTLE)
            plain.node = 0;
        if (try_in_place_of(r, at, at + 1, &plain, 1))
            return true;
    }
    plain = line;
    plain.nodes = 0;
    if (line.verb == SCRIPT_SETTLE && try_in_place_of(r, at, at + 1, &plain, 1))
        return true;
    if (sim_count(line.nodes) < 2)
        return false;
    for (sim_id id = 0; (id = sim_next(line.nodes, id));) {
        plain.nodes = line.nodes & ~sim_one(id);
        if (try_in_place_of(r, at, at + 1, &plain, 1))
            return true;
    }
    return false;
}

static void simplify_lines(reducer *r)
{
    for (size_t at = 0; at < r->best.n; at++)
        while (are_free(&r->best, at, at + 1) && simplify_line(r, at))
            continue;
}

/* A node that has missed an election needs one more timeout to catch up with the term.  So
 * this tries to add the node to an earlier `settle only`, in place of that timeout. */
static void spare_timeouts(reducer *r)
{
    for (size_t at = 0; at < r->best.n; at++) {
        for (size_t earlier = at; earlier-- && are_free(&r->best, at, at + 1);) {
            const script_line timeout = r->best.at[at];
            if (timeout.verb != SCRIPT_TIMEOUT || r->best.at[earlier].verb != SCRIPT_SETTLE ||
                !r->best.at[earlier].nodes)
                continue;
            r->candidate.n = 0;
            script_add_lines(&r->candidate, &r->best, 0, at);
            script_add_lines(&r->candidate, &r->best, at + 1, r->best.n);
            r->candidate.at[earlier].nodes |= sim_one(timeout.node);
            try_candidate(r);
        }
    }
}

/* ---- the whole --------------------------------------------------------------------------- */

static void run_passes(reducer *r)
{
    for (uint64_t before = UINT64_MAX; script_cost(&r->best) < before;) {
        before = script_cost(&r->best);
        remove_group(r, is_command);
        try_without(r, is_drop, 0, SIZE_MAX);
        remove_group(r, is_effect);
        regroup(r);
        merge_whole_stretches(r);
        summarize(r);
        simplify_lines(r);
        /* The costly passes come only while nothing else has helped. */
        if (script_cost(&r->best) == before)
            merge_parts_of_stretches(r);
        if (script_cost(&r->best) == before)
            remove_pairs(r);
        if (script_cost(&r->best) == before)
            spare_timeouts(r);
    }
}

bool script_reduce(script_reduction *job, script *lines)
{
    reducer *r = sim_alloc(sizeof *r);
    r->job = job;
    for (size_t i = 0; i < lines->n; i++)
        r->ids_n = (uint32_t)sim_max(r->ids_n, lines->at[i].id);
    script_copy(&r->candidate, lines);
    const bool meets = adopt_below(r, UINT64_MAX);
    if (meets) {
        run_passes(r);
        script_copy(lines, &r->best);
    }
    script_free(&r->best);
    script_free(&r->candidate);
    free(r);
    return meets;
}
