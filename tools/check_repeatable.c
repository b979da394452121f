/* check_repeatable.c - compares random runs with their repetitions (see check_repeatable.h). */
#include "tools/check_repeatable.h"
#include "scenarios/search/random_run.h"
#include "sim/base/fold.h"
#include "sim/base/memory.h"
#include "sim/engines/outside/outside.h"
#include "tools/cmd.h"

#include <inttypes.h>
#include <stdlib.h>

/* No further run starts after that many events, so that a slow engine takes only seconds. */
enum { RUNS_MAX = 24, EVENTS_MAX = 20000 };

/* The hashes of all events of the first pass, and the second pass's position in them. */
typedef struct history {
    uint64_t *hashes;
    size_t n, capacity;
    size_t ends[RUNS_MAX]; /* of each run */
    size_t at, end;
    uint64_t differs_at; /* an event of the current run; 0: none so far */
    sim_event_kind differing_kind;
} history;

/* Three members, as in the other trials, because a new adapter may support no more yet. */
static search_start start_with(bool options)
{
    static const struct {
        sim_need need;
        const char *lines;
    } offered[] = {
        {SIM_NEEDS_PRE_VOTE, "option pre_vote on\n"},
        {SIM_NEEDS_CHECK_QUORUM, "option check_quorum on\n"},
        {SIM_NEEDS_LEASE_READ, "option lease_reads on\n"},
        {SIM_NEEDS_SNAPSHOT, "option snapshot_every 3\n"},
        {SIM_NEEDS_NOTHING, "option latency 1ms..40ms\noption disk_latency 0ms..25ms\n"},
    };
    const sim_engine *engine = sim_engine_used();
    search_start start = {0};
    sim_text_put(&start.text, "scenario \"repeatable\"\n");
    sim_text_put(&start.text, engine->change ? "cluster 4\nspare n4\n" : "cluster 3\n");
    sim_text_put(&start.text, "option settle_limit 2000\noption advance_limit 5000\n");
    for (size_t i = 0; options && i < sizeof offered / sizeof *offered; i++)
        if (!sim_engine_cannot(engine, offered[i].need))
            sim_text_put(&start.text, offered[i].lines);
    start.setup_end = start.fair_end = start.text.len;
    return start;
}

static uint64_t hash_event(const sim_event *event)
{
    uint64_t hash = 0;
    SIM_FOLD(&hash, event->kind, event->node, event->at, event->cause);
    if (event->kind == SIM_EVENT_SEND)
        SIM_FOLD(&hash, event->as.message.message->to,
                 sim_message_hash(sim_engine_used(), event->as.message.message));
    if (event->kind == SIM_EVENT_RESPONSE)
        SIM_FOLD(&hash, event->as.request.id, event->as.request.status);
    if (event->state.changed & SIM_STATE_LAST)
        SIM_FOLD(&hash, event->state.last.index, event->state.last.term);
    if (event->state.changed & SIM_STATE_COMMIT)
        SIM_FOLD(&hash, event->state.commit);
    return hash;
}

static void record_event(void *self, const sim_event *event)
{
    history *h = self;
    h->hashes = sim_grow(h->hashes, &h->capacity, h->n + 1, sizeof *h->hashes);
    h->hashes[h->n++] = hash_event(event);
}

static void compare_event(void *self, const sim_event *event)
{
    history *h = self;
    if (h->differs_at || (h->at < h->end && h->hashes[h->at++] == hash_event(event)))
        return;
    h->differs_at = event->seq;
    h->differing_kind = event->kind;
}

/* Returns the number of runs to repeat.  A crash or hang ends the pass: it takes long, and a
 * crash need not happen at the same place again. */
static uint32_t record_runs(const search_space *space, history *h, search_run *run)
{
    const sim_observer observer = {.event = record_event, .self = h};
    uint32_t runs = 0;
    for (; runs < RUNS_MAX && h->n < EVENTS_MAX && !cmd_interrupted; runs++) {
        if (search_run_seed(space, runs + 1, &observer, run) == VERDICT_CRASH)
            break;
        h->ends[runs] = h->n;
    }
    return runs;
}

static bool repeat_runs(const search_space *space, history *h, uint32_t runs, search_run *run,
                        sim_text *difference)
{
    const sim_observer observer = {.event = compare_event, .self = h};
    for (uint32_t i = 0; i < runs && !cmd_interrupted; i++) {
        h->end = h->ends[i];
        search_run_seed(space, i + 1, &observer, run);
        if (cmd_interrupted || (!h->differs_at && h->at == h->end))
            continue;
        sim_text_format(difference, "random run %" PRIu32, i + 1);
        if (h->differs_at)
            sim_text_format(difference, " differs from its event %" PRIu64 " (%s) on",
                            h->differs_at, sim_event_kind_name(h->differing_kind));
        else
            sim_text_put(difference, " ends earlier");
        return false;
    }
    return true;
}

bool check_repeatable(sim_text *difference)
{
    search_start starts[] = {start_with(false), start_with(true)};
    const search_space space = {.starts = starts, .starts_n = sizeof starts / sizeof *starts};
    history h = {0};
    search_run *run = sim_alloc(sizeof *run);
    /* Each pass has its own process, because some hash tables are seeded once per process. */
    outside_reuse(true);
    const uint32_t runs = record_runs(&space, &h, run);
    outside_reuse(false);
    outside_reuse(true);
    const bool same = repeat_runs(&space, &h, runs, run, difference);
    outside_reuse(false);
    for (uint32_t i = 0; i < space.starts_n; i++)
        sim_text_free(&starts[i].text);
    free(run);
    free(h.hashes);
    return same;
}
