/* attempt.c - see attempt.h. */
#include "scenarios/search/scripts/attempt.h"
#include "scenarios/search/moves.h"
#include "sim/going_on.h"

#include <string.h>

enum { DELIVERIES_PER_NODE = 100 }; /* in one `settle`; with more, the messages go round */

/* ---- the scenario's own steps ------------------------------------------------------------ */

bool reach_is_broken(const scenario_outcome *outcome)
{
    return outcome->result == SCENARIO_VIOLATION ||
           (outcome->engine_failed && !outcome->not_applicable);
}

static bool stage_holds(const reach_attempt *a)
{
    const reach_stage *stage = &a->stages->at[a->stage];
    for (size_t step = stage->first; step < stage->end; step++)
        if (!scenario_goal_holds(a->stepper, step))
            return false;
    return true;
}

uint64_t reach_attempt_parts(const reach_attempt *a)
{
    const reach_stage *stage = &a->stages->at[a->stage];
    uint64_t bits = 0;
    for (size_t step = stage->first; step < stage->end; step++)
        bits = scenario_goal_parts(a->stepper, step, bits);
    return bits;
}

static void take_outcome(reach_attempt *a)
{
    a->state = a->outcome.result == SCENARIO_PASSED ? REACH_PASSED
               : reach_is_broken(&a->outcome)       ? REACH_BROKEN
                                                    : REACH_ENDED;
}

/* To open an `expect` begins its section, and lets the stepper judge what the moves have done.
 */
static void go_on(reach_attempt *a)
{
    const reach_stages *stages = a->stages;
    for (; a->step < scenario_steps_n(stages->scenario); a->step++) {
        if (a->stage < stages->n && stages->at[a->stage].first == a->step) {
            sim_set named = 0;
            if (!scenario_stepper_open(a->stepper, a->step, &named))
                break;
            if (!stage_holds(a))
                return;
            a->stage++;
        }
        if (!scenario_stepper_run(a->stepper, a->step))
            break;
    }
    take_outcome(a);
}

static void note_delivery(void *self, const sim_event *e)
{
    reach_attempt *a = self;
    if (e->kind != SIM_EVENT_DELIVER)
        return;
    const sim_message *m = e->as.message.message;
    script_add(&a->deliveries, (script_line){.verb = SCRIPT_DELIVER,
                                             .node = m->from,
                                             .to = m->to,
                                             .type = (uint8_t)m->type,
                                             .stage = a->stage});
}

bool reach_attempt_begin(reach_attempt *a, const scenario_overrides *over,
                         const volatile bool *stop)
{
    scenario_diagnostics mistakes = {0};
    a->cluster = scenario_cluster(a->stages->scenario, over, &mistakes);
    scenario_diagnostics_free(&mistakes);
    if (!a->cluster)
        return false;
    a->state = REACH_WAITING;
    a->lines.n = a->deliveries.n = a->step = a->stage = 0;
    const sim_observer observer = {note_delivery, a};
    if (scenario_asks_measures(a->stages->scenario)) /* these need the only sampler */
        sim_observe(a->cluster, observer);
    else
        sim_sample(a->cluster, observer, UINT64_C(1) << SIM_EVENT_DELIVER);
    a->stepper =
        scenario_stepper_new(a->stages->scenario, a->cluster, stop, false, &a->outcome);
    if (a->stepper)
        go_on(a);
    else
        take_outcome(a);
    return true;
}

void reach_attempt_conclude(reach_attempt *a)
{
    if (a->state == REACH_WAITING && sim_violation_raise_deferred(a->cluster))
        go_on(a);
}

void reach_attempt_end(reach_attempt *a)
{
    scenario_outcome_free(&a->outcome);
    sim_free(a->cluster);
    a->cluster = NULL;
}

void reach_attempt_free(reach_attempt *a)
{
    script_free(&a->lines);
    script_free(&a->deliveries);
}

/* ---- making moves ------------------------------------------------------------------------ */

typedef struct flow {
    reach_attempt *attempt;
    sim_id candidate;
    size_t deliveries_max;
    bool is_cut; /* its line would have gone on */
} flow;

static bool flow_ends(void *self)
{
    flow *f = self;
    const reach_attempt *a = f->attempt;
    if (f->candidate && sim_view_of(a->cluster, f->candidate)->role == SIM_LEADER)
        return true;
    f->is_cut = a->deliveries.n >= f->deliveries_max || (a->deliveries.n && stage_holds(a));
    return f->is_cut;
}

/* One that is cut short becomes single deliveries, which a reduction can merge again. */
static void settle(reach_attempt *a, script_line line, size_t deliveries_max)
{
    const size_t endless = (size_t)DELIVERIES_PER_NODE * sim_nodes(a->cluster);
    flow f = {a, line.node, deliveries_max ? deliveries_max : endless, false};
    a->deliveries.n = 0;
    if (!sim_settle(a->cluster, line.nodes, flow_ends, &f, NULL))
        line.node = 0;
    if (a->deliveries.n >= endless)
        a->state = REACH_ENDED;
    else if (f.is_cut)
        script_add_lines(&a->lines, &a->deliveries, 0, a->deliveries.n);
    else if (a->deliveries.n || sim_violation(a->cluster) || sim_failure(a->cluster))
        script_add(&a->lines, line);
}

/* False: it is impossible, and nothing has changed. */
static bool carry_out(reach_attempt *a, const script_line *line)
{
    sim *t = a->cluster;
    const sim_filter message = {.from = line->node, .to = line->to, .type = line->type + 1U};
    switch (line->verb) {
    case SCRIPT_TIMEOUT:
        return sim_timeout(t, line->node, NULL);
    case SCRIPT_HEARTBEAT:
        return sim_heartbeat(t, line->node, NULL);
    case SCRIPT_ELECT: /* no line stands for what a failed one has done */
        if (!sim_elect(t, line->node, NULL) && !sim_violation(t) && !sim_failure(t))
            a->state = REACH_ENDED;
        return true;
    case SCRIPT_PROPOSE:
        return sim_propose(t, line->node, line->text, strlen(line->text), NULL, NULL) != 0;
    case SCRIPT_DELIVER:
        return sim_deliver(t, &message, NULL);
    case SCRIPT_DROP:
        return sim_drop_message(t, &message, false, NULL);
    case SCRIPT_DROP_ALL:
        return sim_drop_message(t, &(sim_filter){0}, true, NULL);
    case SCRIPT_ISOLATE:
        sim_isolate(t, line->nodes);
        return true;
    case SCRIPT_HEAL:
        sim_heal(t);
        return true;
    case SCRIPT_CRASH:
        return sim_crash(t, line->node, false, NULL);
    case SCRIPT_RESTART:
        return sim_restart(t, line->node, false, NULL);
    case SCRIPT_SNAPSHOT:
        return sim_snapshot_now(t, line->node, NULL, NULL) != 0;
    case SCRIPT_AS_WRITTEN:
    case SCRIPT_SETTLE:
    case SCRIPT_CONVERGE:
    case SCRIPT_HOLD_DISKS:
    case SCRIPT_SYNC:
        break;
    }
    return false;
}

typedef struct single_move {
    reach_attempt *attempt;
    script_line line;
    size_t deliveries_max;
} single_move;

static void move_cluster(void *self)
{
    const single_move *m = self;
    reach_attempt *a = m->attempt;
    if (m->line.verb == SCRIPT_SETTLE)
        settle(a, m->line, m->deliveries_max);
    else if (carry_out(a, &m->line) || sim_violation(a->cluster) || sim_failure(a->cluster))
        script_add(&a->lines, m->line);
}

/* deliveries_max: of a `settle`; 0: no limit. */
static void make_move(reach_attempt *a, script_line line, size_t deliveries_max)
{
    if (a->state != REACH_WAITING)
        return;
    line.stage = a->stage;
    /* After an expected violation, a cluster that cannot go on is only a dead end. */
    if (!sim_attempt(a->cluster, move_cluster, &(single_move){a, line, deliveries_max}))
        a->state = REACH_ENDED;
    if (a->state == REACH_WAITING)
        go_on(a);
}

void reach_attempt_repeat(reach_attempt *a, const script *lines, size_t n)
{
    for (size_t i = 0; i < n; i++)
        make_move(a, lines->at[i], 0);
}

static sim_set leading_nodes(const sim *t)
{
    sim_set leaders = 0;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(sim_nodes(t)), id));)
        if (sim_lifecycle_of(t, id) == SIM_UP && sim_view_of(t, id)->role == SIM_LEADER)
            leaders |= sim_one(id);
    return leaders;
}

/* The one with the lowest term, or 0 for no nodes. */
static sim_id earliest_leader(const scenario_leaders *wanted, sim_set nodes)
{
    sim_id earliest = sim_next(nodes, 0);
    for (sim_id id = earliest; (id = sim_next(nodes, id));)
        earliest = wanted->terms[id] < wanted->terms[earliest] ? id : earliest;
    return earliest;
}

/* A node that must go on leading is isolated, so that it does not hear of the next one. */
static void elect_wanted_leaders(reach_attempt *a)
{
    const uint32_t stage = a->stage;
    const scenario_leaders *wanted = &a->stages->at[stage].leaders;
    sim_set ahead = wanted->nodes & leading_nodes(a->cluster);
    sim_set left = wanted->nodes & ~ahead;
    while (left && a->state == REACH_WAITING && a->stage == stage) {
        const sim_id next = earliest_leader(wanted, left);
        if (ahead)
            make_move(a, (script_line){.verb = SCRIPT_ISOLATE, .nodes = ahead}, 0);
        make_move(a, (script_line){.verb = SCRIPT_ELECT, .node = next}, 0);
        ahead = sim_one(next);
        left &= ~ahead;
    }
}

void reach_attempt_go_straight(reach_attempt *a)
{
    for (uint32_t stage = UINT32_MAX; a->state == REACH_WAITING && a->stage != stage;) {
        const size_t before = a->lines.n;
        stage = a->stage;
        elect_wanted_leaders(a);
        if (a->state == REACH_WAITING && a->lines.n > before)
            a->watch(a->self, a);
    }
}

/* ---- drawing moves ----------------------------------------------------------------------- */

typedef enum move_kind {
    DRAW_ELECTION,
    DRAW_WRITE,
    DRAW_HEARTBEAT,
    DRAW_TIMEOUT,
    DRAW_FLOW,
    DRAW_MESSAGE,
    DRAW_CUT,
    DRAW_CRASH,
    DRAW_SNAPSHOT,
    DRAW_KINDS
} move_kind;

/* Each attempt has its own mix of moves, because most situations need much of a few kinds. */
typedef struct habits {
    reach_attempt *attempt;
    sim_random *random;
    uint32_t weights[DRAW_KINDS];
    uint32_t losses; /* in how many of four moves all messages in flight are dropped first */
    sim_set behind;  /* nodes that get no messages for now */
} habits;

static uint32_t below(const habits *h, uint64_t n)
{
    return (uint32_t)sim_random_between(h->random, 0, n - 1);
}

static sim_set all_nodes(const habits *h)
{
    return sim_first_nodes(sim_nodes(h->attempt->cluster));
}

static sim_id one_of(const habits *h, sim_set nodes)
{
    sim_id id = sim_next(nodes, 0);
    for (uint32_t skipped = below(h, sim_count(nodes)); skipped; skipped--)
        id = sim_next(nodes, id);
    return id;
}

static sim_id draw_node(const habits *h)
{
    const sim_set named = h->attempt->stages->at[h->attempt->stage].nodes;
    return one_of(h, named && below(h, 2) ? named : all_nodes(h));
}

static void play(const habits *h, script_line line, size_t deliveries_max)
{
    reach_attempt *a = h->attempt;
    make_move(a, line, deliveries_max);
    if (a->state == REACH_WAITING)
        a->watch(a->self, a);
}

static void move(const habits *h, script_verb verb, sim_id node)
{
    play(h, (script_line){.verb = verb, .node = node}, 0);
}

static void draw_habits(habits *h)
{
    static const uint8_t choices[DRAW_KINDS][4] = {
        [DRAW_ELECTION] = {1, 4, 4, 6},  [DRAW_WRITE] = {0, 2, 2, 5},
        [DRAW_HEARTBEAT] = {1, 1, 2, 4}, [DRAW_TIMEOUT] = {0, 0, 1, 3},
        [DRAW_FLOW] = {0, 0, 2, 2},      [DRAW_MESSAGE] = {0, 0, 1, 6},
        [DRAW_CUT] = {0, 0, 1, 2},       [DRAW_CRASH] = {0, 0, 0, 2},
        [DRAW_SNAPSHOT] = {0, 0, 0, 1},
    };
    const reach_attempt *a = h->attempt;
    for (int kind = 0; kind < DRAW_KINDS; kind++)
        h->weights[kind] = choices[kind][below(h, 4)];
    if (a->stages->at[a->stage].mentions_snapshots)
        h->weights[DRAW_SNAPSHOT] = h->weights[DRAW_WRITE] = h->weights[DRAW_HEARTBEAT] = 4;
    if (sim_engine_cannot(sim_engine_of(a->cluster), SIM_NEEDS_SNAPSHOT))
        h->weights[DRAW_SNAPSHOT] = 0;
    h->losses = 2 * below(h, 3);
    h->behind = below(h, 3) ? 0 : sim_one(draw_node(h));
}

static move_kind draw_kind(const habits *h)
{
    uint32_t sum = 0;
    for (int kind = 0; kind < DRAW_KINDS; kind++)
        sum += h->weights[kind];
    move_kind kind = 0;
    for (uint32_t drawn = below(h, sum); drawn >= h->weights[kind]; kind++)
        drawn -= h->weights[kind];
    return kind;
}

/* Delivers among the node and at least so many others. */
static void draw_flow(const habits *h, sim_id node, uint32_t others, sim_id candidate)
{
    enum { FEW_DELIVERIES = 6 };
    const sim_set all = all_nodes(h);
    sim_set nodes = sim_one(node);
    if (h->behind && !sim_has(h->behind, node) && below(h, 4))
        nodes = all & ~h->behind;
    else if (others < sim_count(all))
        for (uint32_t n = others + below(h, sim_count(all) - others); n; n--)
            nodes |= sim_one(one_of(h, all & ~nodes));
    const script_line line = {
        .verb = SCRIPT_SETTLE, .node = candidate, .nodes = nodes == all ? 0 : nodes};
    play(h, line, below(h, 6) ? 0 : 1 + below(h, FEW_DELIVERIES));
}

/* If a follower that hears a leader refuses to vote, its own timer must run out first. */
static void draw_election(const habits *h, sim_id node)
{
    const sim *t = h->attempt->cluster;
    const bool is_guarded = sim_engine_of(t)->always_guards_leader;
    if (is_guarded && !below(h, 3)) {
        move(h, SCRIPT_ELECT, node);
        return;
    }
    for (sim_id id = 0; is_guarded && (id = sim_next(all_nodes(h) & ~sim_one(node), id));)
        if (sim_view_of(t, id)->role == SIM_FOLLOWER && sim_view_of(t, id)->leader &&
            below(h, 3))
            move(h, SCRIPT_TIMEOUT, id);
    for (uint32_t n = below(h, 3) ? 1 : 2; n; n--)
        move(h, SCRIPT_TIMEOUT, node);
    draw_flow(h, node, sim_nodes(t) / 2, below(h, 2) ? node : 0);
}

static void draw_message(const habits *h)
{
    const sim *t = h->attempt->cluster;
    sim_queued_message queued = {0};
    uint64_t cursor = 0;
    for (uint32_t n = sim_queue_length(t) ? 1 + below(h, sim_queue_length(t)) : 0; n; n--)
        sim_queue_next(t, &cursor, &queued);
    if (queued.message)
        play(h,
             (script_line){.verb = below(h, 5) ? SCRIPT_DELIVER : SCRIPT_DROP,
                           .node = queued.message->from,
                           .to = queued.message->to,
                           .type = (uint8_t)queued.message->type},
             0);
}

static void draw_work_of_leader(const habits *h, sim_id leader, bool writes)
{
    const script_line write = {.verb = SCRIPT_PROPOSE,
                               .node = leader,
                               .text =
                                   search_workload_of(sim_app_of(h->attempt->cluster))->write};
    if (!writes)
        move(h, SCRIPT_HEARTBEAT, leader);
    for (uint32_t n = !writes ? 0 : below(h, 3) ? 1 : 2 + below(h, 2); n; n--)
        play(h, write, 0);
    if (below(h, 3))
        draw_flow(h, leader, 1, 0);
}

static void draw_cut(const habits *h, sim_id node)
{
    if (below(h, 4))
        move(h, SCRIPT_HEAL, 0);
    if (below(h, 2))
        play(h, (script_line){.verb = SCRIPT_ISOLATE, .nodes = sim_one(node)}, 0);
}

static void draw_move(const habits *h)
{
    const sim *t = h->attempt->cluster;
    const sim_id node = draw_node(h);
    const sim_set leaders = leading_nodes(t);
    const move_kind kind = draw_kind(h);
    if (below(h, 4) < h->losses && kind != DRAW_FLOW && kind != DRAW_MESSAGE)
        move(h, SCRIPT_DROP_ALL, 0);
    if (sim_lifecycle_of(t, node) == SIM_CRASHED && below(h, 2)) {
        move(h, SCRIPT_RESTART, node);
    } else if ((kind == DRAW_WRITE || kind == DRAW_HEARTBEAT) && leaders) {
        draw_work_of_leader(h, one_of(h, leaders), kind == DRAW_WRITE);
    } else if (kind <= DRAW_HEARTBEAT) {
        draw_election(h, node);
    } else if (kind == DRAW_TIMEOUT) {
        move(h, SCRIPT_TIMEOUT, node);
    } else if (kind == DRAW_FLOW) {
        draw_flow(h, node, 1, 0);
    } else if (kind == DRAW_MESSAGE) {
        draw_message(h);
    } else if (kind == DRAW_CUT) {
        draw_cut(h, node);
    } else if (kind == DRAW_CRASH) {
        move(h, SCRIPT_CRASH, node);
        if (below(h, 4))
            move(h, SCRIPT_RESTART, node);
    } else {
        move(h, SCRIPT_SNAPSHOT, leaders && below(h, 3) ? one_of(h, leaders) : node);
    }
}

void reach_attempt_wander(reach_attempt *a, sim_random *random)
{
    for (uint32_t stage = UINT32_MAX; a->state == REACH_WAITING && a->stage != stage;) {
        habits h = {.attempt = a, .random = random};
        stage = a->stage;
        draw_habits(&h);
        const uint32_t moves = (uint32_t)REACH_MOVES_MAX >> below(&h, 3);
        for (uint32_t i = 0; i < moves && a->state == REACH_WAITING && a->stage == stage; i++) {
            draw_move(&h);
            if (2 * i >= moves)
                h.behind = 0;
        }
    }
}
