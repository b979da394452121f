/* every_order.c - a depth-first search over the moves of a walk, which visits each state once.
 *
 * The search returns to an earlier choice by restoring a checkpoint.  With an engine that
 * cannot be copied, it starts a new cluster and repeats the moves up to that choice. */
#include "scenarios/search/orders/every_order.h"
#include "scenarios/search/orders/walk.h"
#include "sim/base/memory.h"

#include <stdio.h>
#include <stdlib.h>

/* The cost of a state varies a thousandfold with the size of the cluster, so the default limit
 * is on work.  Its unit is the work of copying and hashing one KiB of state.  Unlike a time
 * limit, it gives the same result in every run. */
enum { WORK_PER_STEP = 3, WORK_PER_SLOW_STEP = 200, WORK_MAX = 100 * 1000 * 1000 };

/* A state on the current path. */
typedef struct choice {
    size_t taken, end;          /* indexes of search.moves; those between are still to try */
    uint64_t digest;            /* of the events that led here */
    sim_checkpoint *checkpoint; /* NULL: there is one move only, or no way to copy */
} choice;

typedef struct search {
    const orders_options *options;
    scenario_diagnostics *mistakes;
    uint64_t bytes_max;
    uint64_t work, step_work, state_kib; /* state_kib: of the latest checkpoint */
    orders_walk walk;
    orders_moves moves; /* of all choices on the path */
    choice *path;
    size_t depth, path_capacity;
    uint64_t checkpoint_bytes;
    uint64_t *visited; /* fingerprints, by open addressing; 0: free */
    size_t slots;      /* a power of two, at least twice the states */
    uint64_t states;
    run_judgment judgment;
    orders_verdict verdict; /* HOLDS while the search goes on */
} search;

/* ---- visited states -------------------------------------------------------------------- */

static uint64_t *slot_for(uint64_t *table, size_t slots, uint64_t fingerprint)
{
    size_t i = (size_t)fingerprint & (slots - 1);
    while (table[i] && table[i] != fingerprint)
        i = (i + 1) & (slots - 1);
    return &table[i];
}

static bool fits_in_memory(search *s, uint64_t more_bytes)
{
    const uint64_t bytes = s->checkpoint_bytes + s->slots * sizeof *s->visited +
                           s->path_capacity * sizeof *s->path +
                           s->moves.capacity * sizeof *s->moves.at;
    if (bytes + more_bytes > s->bytes_max)
        s->verdict = ORDERS_MEMORY_LIMIT;
    return s->verdict == ORDERS_HOLDS;
}

static bool grow_visited(search *s)
{
    enum { SLOTS_MIN = 256 };
    const size_t slots = s->slots ? 2 * s->slots : SLOTS_MIN;
    if (!fits_in_memory(s, (uint64_t)slots * sizeof *s->visited))
        return false;
    uint64_t *table = sim_alloc(slots * sizeof *table);
    for (size_t i = 0; i < s->slots; i++)
        if (s->visited[i])
            *slot_for(table, slots, s->visited[i]) = s->visited[i];
    free(s->visited);
    s->visited = table;
    s->slots = slots;
    return true;
}

static bool is_at_state_limit(const search *s)
{
    return s->options->states_max ? s->states >= s->options->states_max
                                  : s->work + s->walk.timed_steps * s->step_work >= WORK_MAX;
}

/* Records the walk's state.  False: it was visited before, or a limit is reached. */
static bool visit(search *s)
{
    if (2 * s->states >= s->slots && !grow_visited(s))
        return false;
    s->work += s->step_work + s->state_kib;
    const uint64_t hash = orders_walk_fingerprint(&s->walk);
    const uint64_t fingerprint = hash ? hash : 1;
    uint64_t *slot = slot_for(s->visited, s->slots, fingerprint);
    /* An unsafe step may leave no mark in the state, so such an order goes on to its end. */
    if (*slot && !s->options->brute_force &&
        !(s->walk.watch && step_watch_has_unsafe_step(s->walk.watch)))
        return false;
    if (is_at_state_limit(s)) {
        s->verdict = ORDERS_STATE_LIMIT;
        return false;
    }
    *slot = fingerprint;
    s->states++;
    return true;
}

/* ---- the path -------------------------------------------------------------------------- */

/* Adds the walk's state to the path.  False: there is nothing new to explore from it. */
static bool push_choice(search *s)
{
    if (!visit(s))
        return false;
    const size_t first = s->moves.n = s->depth ? s->path[s->depth - 1].end : 0;
    orders_walk_moves(&s->walk, &s->moves);
    choice next = {.taken = first, .end = s->moves.n, .digest = sim_digest(s->walk.cluster)};
    if (next.end - first > 1)
        next.checkpoint = sim_checkpoint_new(s->walk.cluster, NULL);
    s->checkpoint_bytes += sim_checkpoint_bytes(next.checkpoint);
    if (next.checkpoint)
        s->state_kib = sim_checkpoint_bytes(next.checkpoint) >> 10;
    SIM_APPEND(s->path, s->depth, s->path_capacity, next);
    return fits_in_memory(s, 0);
}

static void pop_choice(search *s)
{
    sim_checkpoint *checkpoint = s->path[--s->depth].checkpoint;
    s->checkpoint_bytes -= sim_checkpoint_bytes(checkpoint);
    sim_checkpoint_free(checkpoint);
}

/* Makes the first moves of the path in a new cluster, as long as the events stay the same. */
static void repeat_path(search *s, size_t moves)
{
    orders_status status = orders_walk_start(&s->walk, s->mistakes);
    for (size_t i = 0; i <= moves && i < s->depth; i++) {
        if (status != ORDERS_WALKING || sim_digest(s->walk.cluster) != s->path[i].digest) {
            s->verdict = ORDERS_UNREPEATABLE;
            return;
        }
        if (i < moves)
            status = orders_walk_move(&s->walk, s->moves.at[s->path[i].taken]);
    }
    s->work += sim_seq(s->walk.cluster) * s->step_work;
}

/* Returns to the latest choice that has an untried move.  False: the search is over. */
static bool backtrack(search *s)
{
    if (s->verdict != ORDERS_HOLDS)
        return false;
    while (s->depth && s->path[s->depth - 1].taken + 1 == s->path[s->depth - 1].end)
        pop_choice(s);
    if (!s->depth)
        return false;
    choice *latest = &s->path[s->depth - 1];
    latest->taken++;
    if (latest->checkpoint)
        orders_walk_restore(&s->walk, latest->checkpoint);
    else
        repeat_path(s, s->depth - 1);
    return s->verdict == ORDERS_HOLDS;
}

/* ---- the search ------------------------------------------------------------------------ */

static bool is_stopped(const search *s)
{
    return s->options->stop && *s->options->stop;
}

static void judge_end(search *s)
{
    const run_ending ending = s->walk.judgment.ending;
    run_judgment_merge(&s->judgment, &s->walk.judgment);
    if (!s->walk.cluster)
        s->verdict = ORDERS_MISTAKES;
    else if (ending == RUN_END_NOT_APPLICABLE)
        s->verdict = ORDERS_NOT_APPLICABLE;
    else if (ending == RUN_END_NO_PROGRESS)
        s->verdict = ORDERS_NO_PROGRESS;
    else if (ending != RUN_END_PASSED)
        s->verdict = ORDERS_FAILS;
    else if (s->options->at_end)
        s->options->at_end(s->options->self, s->walk.cluster);
}

static void explore(search *s)
{
    orders_status status = orders_walk_start(&s->walk, s->mistakes);
    while (!is_stopped(s)) {
        if (status == ORDERS_ENDED)
            judge_end(s);
        const bool is_new = status == ORDERS_WALKING && push_choice(s);
        if (!is_new && !backtrack(s))
            return;
        status = orders_walk_move(&s->walk, s->moves.at[s->path[s->depth - 1].taken]);
    }
}

void orders_search(const scenario *parsed, const orders_options *options,
                   scenario_diagnostics *mistakes, orders_result *out)
{
    /* A state's fingerprint leaves the connections out, so unequal states would be merged. */
    sim_options values = scenario_config(parsed)->options;
    scenario_override_options(&options->over, &values, &(sim_error){0});
    if (values.network == SIM_NETWORK_TCP) {
        *out = (orders_result){.verdict = ORDERS_OVER_TCP};
        return;
    }
    search s = {
        .options = options,
        .mistakes = mistakes,
        .step_work = options->engine_is_slow ? WORK_PER_SLOW_STEP : WORK_PER_STEP,
        .bytes_max =
            options->bytes_max ? options->bytes_max : (uint64_t)ORDERS_MEMORY_MIB_DEFAULT << 20,
    };
    orders_walk_init(&s.walk, parsed, options);
    if (scenario_config(parsed)->engine->unrepeatable)
        s.verdict = ORDERS_UNREPEATABLE;
    else
        explore(&s);
    *out = (orders_result){
        .states = s.states, .judgment = s.judgment, .timed_steps = s.walk.timed_steps};
    /* Orders share their beginnings, so only the walk has seen all lines and expectations. */
    for (size_t i = 0; i < s.walk.steps_n; i++)
        s.walk.was_skipped[i] &= !s.walk.has_run[i];
    run_lines_find(parsed, s.walk.was_skipped, &out->judgment.skipped);
    out->judgment.expects = s.walk.expects;
    (void)snprintf(out->why, sizeof out->why, "%s", s.walk.why.len ? s.walk.why.at : "");
    orders_transcript transcript = {0};
    if (s.verdict == ORDERS_FAILS) {
        s.walk.transcript = &transcript;
        repeat_path(&s, s.depth);
        orders_transcript_finish(&transcript, &options->over, &out->script);
    }
    out->verdict = is_stopped(&s) ? ORDERS_STOPPED : s.verdict;
    while (s.depth)
        pop_choice(&s);
    orders_walk_free(&s.walk);
    free(s.moves.at);
    free(s.path);
    free(s.visited);
}
