/* sampled_state.c - gives the debugger values that a trace lacks, such as a match index.
 *
 * The scenario runs again, and the simulator is read along the way.  The run's digest proves
 * that it was the same run. */
#include "tools/wavetank/replay/sampled_state.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "tools/wavetank/cli/cmd.h"

#include <stdlib.h>
#include <string.h>

enum { TEXT_MIB_MAX = 256 };

typedef struct sample_list {
    sample *at;
    size_t n, capacity;
} sample_list;

typedef struct sample_plan {
    sample_kind kind;
    bool is_of_one_moment;
    uint64_t
        last_change[SIM_NODES_MAX + 1]; /* then, by node: the only event that gets a sample */
} sample_plan;

struct sampled_state {
    sample_kind kind;
    const sample_plan *plan; /* during the rerun */
    /* By node, and then by peer for SAMPLE_MATCH and SAMPLE_PROGRESS, by timer for
     * SAMPLE_DEADLINE, and else at 0. */
    sample_list lists[SIM_NODES_MAX + 1][SIM_NODES_MAX + 1];
    const sim *cluster; /* during the rerun */
    sim_arena texts;
    size_t text_bytes;
    bool uses_timer[SIM_TIMER_COUNT]; /* false: the engine may keep it by wake-ups instead */
    uint64_t seq;                     /* of the latest event */
    sim_id rearming;                  /* its node, which may have armed a timer since, or 0 */
};

static bool is_full(const sampled_state *state)
{
    return state->text_bytes >> 20 >= TEXT_MIB_MAX;
}

static void add_sample(sample_list *list, sample value)
{
    const sample *last = list->n ? &list->at[list->n - 1] : NULL;
    if (last && !value.text && last->number == value.number &&
        memcmp(&last->progress, &value.progress, sizeof value.progress) == 0)
        return;
    SIM_LIST_ADD(list, value);
}

static void sample_node(sampled_state *state, sim_id node, uint64_t seq)
{
    const sim *cluster = state->cluster;
    sample_list *lists = state->lists[node];
    if (state->kind == SAMPLE_APP) {
        sim_text text = sim_text_of("");
        sim_app_show(cluster, node, &text);
        state->text_bytes += text.len;
        add_sample(lists, (sample){seq, .text = sim_arena_keep(&state->texts, &text)});
    } else if (state->kind == SAMPLE_SESSIONS) {
        add_sample(lists, (sample){seq, .number = sim_sessions(cluster, node)});
    } else if (sim_lifecycle_of(cluster, node) != SIM_CRASHED &&
               sim_view_of(cluster, node)->role == SIM_LEADER) {
        for (uint32_t peer = 1; peer <= sim_nodes(cluster); peer++) {
            sample value = {.seq = seq};
            if (state->kind == SAMPLE_MATCH)
                value.number = sim_match(cluster, node, (sim_id)peer);
            else
                sim_progress_of(cluster, node, (sim_id)peer, &value.progress);
            add_sample(&lists[peer], value);
        }
    }
}

/* next: as in sample_deadlines(). */
static void sample_deadline(sampled_state *state, sim_id id, sim_timer timer,
                            const sim_event *next)
{
    const bool is_next = next && next->node == id;
    const bool fires =
        is_next && next->kind == SIM_EVENT_TIMER && next->as.timer.timer == timer;
    const sim_us due =
        fires ? sim_now(state->cluster) : sim_deadline(state->cluster, id, timer);
    state->uses_timer[timer] |= due != SIM_US_MAX;
    if (is_next && next->kind == SIM_EVENT_CRASH)
        return;
    /* The earlier sample of a firing timer stays valid, unless the node may have just armed it.
     */
    if (fires && state->rearming != id)
        return;
    add_sample(&state->lists[id][timer],
               (sample){state->seq, .number = state->uses_timer[timer] ? due : SAMPLE_UNKNOWN});
}

/* Arming a timer has no event, and usually follows the last event of a step.  So the deadlines
 * after an event are read when the next one comes, or at the end (next is NULL).  By then, a
 * timer that fires in the next event is disarmed already, and so are those of a crash. */
static void sample_deadlines(void *self, const sim_event *next)
{
    sampled_state *state = self;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(sim_nodes(state->cluster)), id));)
        for (sim_timer timer = 0; timer < SIM_TIMER_COUNT; timer++)
            sample_deadline(state, id, timer, next);
    if (next)
        state->seq = next->seq;
    /* A resume arms no timer.  One that fires right after it may be overdue from the pause, and
     * its sample must keep that earlier deadline. */
    state->rearming = next && next->kind != SIM_EVENT_RESUME ? next->node : 0;
}

static bool changes_app(const sim_event *e)
{
    return e->state.changed & SIM_STATE_APPLIED || e->kind == SIM_EVENT_SNAPSHOT;
}

static void observe(void *self, const sim_event *e)
{
    sampled_state *state = self;
    const sample_plan *plan = state->plan;
    if (plan->is_of_one_moment && e->seq != plan->last_change[e->node])
        return;
    const bool changes_match = e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_ROLE ||
                               e->state.changed & (SIM_STATE_CONFIG | SIM_STATE_DURABLE);
    bool changes = state->kind == SAMPLE_MATCH ? changes_match : changes_app(e);
    if (state->kind == SAMPLE_PROGRESS)
        changes = changes_match || e->kind == SIM_EVENT_SEND;
    sample_list *own = state->lists[e->node];
    /* At a restart the new application does not exist yet.  The sample from before the first
     * event stands in for it.  If a snapshot is restored, that is a later event. */
    if (e->kind == SIM_EVENT_RESTART && own->n)
        add_sample(own, (sample){e->seq, .text = own->at[0].text});
    else if (changes && !is_full(state))
        sample_node(state, e->node, e->seq);
}

/* NULL if it fails.  Another digest sets *diverges, and error explains any other failure. */
static sampled_state *sample_run(const branch_run *source, uint64_t digest,
                                 const sample_plan *plan, bool *diverges, sim_text *error)
{
    const sample_kind kind = plan->kind;
    *diverges = false;
    const sim_engine *engine = scenario_config(source->scenario)->engine;
    const char *missing =
        kind == SAMPLE_MATCH ? sim_engine_cannot(engine, SIM_NEEDS_MATCH) : NULL;
    if (missing) {
        sim_text_format(error, "the engine '%s' cannot %s\n", engine->name, missing);
        return NULL;
    }
    sampled_state *state = sim_alloc(sizeof *state);
    run_limit limit;
    scenario_overrides over;
    step_watch *steps;
    sim *cluster = branch_run_cluster(source, &limit, &over, &steps);
    bool repeats = false;
    if (cluster) {
        state->kind = kind;
        state->plan = plan;
        state->cluster = cluster;
        const bool of_timers = kind == SAMPLE_DEADLINE;
        for (sim_timer timer = 0; timer < SIM_TIMER_COUNT; timer++)
            state->uses_timer[timer] = !engine->wake;
        if (of_timers)
            sample_deadlines(state, NULL);
        else
            for (uint32_t node = 1; node <= sim_nodes(cluster); node++)
                sample_node(state, (sim_id)node, 0);
        sim_observe(cluster, (sim_observer){of_timers ? sample_deadlines : observe, state});
        scenario_outcome outcome;
        scenario_run_with(source->scenario, cluster, &over, &limit.stops, &outcome);
        if (of_timers)
            sample_deadlines(state, NULL);
        repeats = sim_digest(cluster) == digest;
        sim_free(cluster);
        scenario_outcome_free(&outcome);
    }
    step_watch_free(steps);
    if (repeats && !is_full(state))
        return state;
    if (is_full(state))
        sim_text_format(error, "the applications' states exceed %d MiB\n", TEXT_MIB_MAX);
    else
        *diverges = !cmd_interrupted;
    sampled_state_free(state);
    return NULL;
}

static sampled_state *sample_by_plan(branches *b, const sample_plan *plan, sim_text *error)
{
    const trace *t = branches_trace(b);
    bool diverges = false;
    /* The stored digest verifies a run much more cheaply than a comparison of its events.  If
     * it differs, that comparison says where. */
    if (!b->top && t->complete && !branch_run_is_of_other_version(t)) {
        branch_run prepared = {0};
        sampled_state *state = NULL;
        if (branch_run_prepare(t, &prepared, error))
            state = sample_run(&prepared, t->footer.digest, plan, &diverges, error);
        branch_run_free(&prepared);
        if (!diverges)
            return state;
    }
    const branch_run *source = branches_run(b, error);
    if (!source)
        return NULL;
    sampled_state *state =
        sample_run(source, source->result.trace->footer.digest, plan, &diverges, error);
    if (diverges)
        sim_text_put(error, "the rerun diverges\n");
    return state;
}

sampled_state *sampled_state_new(branches *b, sample_kind kind, sim_text *error)
{
    return sample_by_plan(b, &(sample_plan){.kind = kind}, error);
}

sampled_state *sampled_state_of_apps_at(branches *b, uint64_t seq, sim_text *error)
{
    sample_plan plan = {.kind = SAMPLE_APP, .is_of_one_moment = true};
    const trace *t = branches_trace(b);
    for (const trace_event *e = t->events; e < t->events + seq; e++) {
        const sim_event event = trace_sim_event(e);
        if (changes_app(&event) || e->kind == SIM_EVENT_RESTART)
            plan.last_change[e->node_id] = e->seq;
    }
    return sample_by_plan(b, &plan, error);
}

sample sampled_state_at(sampled_state *state, sim_id node, sim_id peer, uint64_t seq)
{
    sample_list *list = &state->lists[node][peer];
    size_t passed = 0;
    SIM_LOWER_BOUND(passed, list->n, list->at[passed].seq <= seq);
    return passed ? list->at[passed - 1] : (sample){0};
}

void sampled_state_free(sampled_state *state)
{
    if (!state)
        return;
    for (size_t node = 0; node <= SIM_NODES_MAX; node++)
        for (size_t peer = 0; peer <= SIM_NODES_MAX; peer++)
            free(state->lists[node][peer].at);
    sim_arena_free(&state->texts);
    free(state);
}
