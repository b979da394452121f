/* grade.c - see grade.h. */
#include "scenarios/search/grade.h"

#include <assert.h>
#include <string.h>

enum {
    REPETITIONS = 3,
    REPETITION_US = 5 * SEARCH_SECOND,
    /* Before each of them.  After a whole second, all would meet the same moment between two
     * heartbeats, and a request that fails only then would count as stuck. */
    PAUSE_US = SEARCH_SECOND + (17 * SEARCH_MS),
    WRITE_ROUNDS = 10,
    CATCH_UP_US = 5 * SEARCH_SECOND,
    STEPS_PER_SECOND_MAX = 5000, /* ends a wait in which messages multiply */
};

const search_grade_info search_grades[GRADES] = {
    [GRADE_TRANSIENT] = {"transient", "writes are served afterwards, and the rest works too"},
    [GRADE_STUCK] = {"stuck", "writes are served, but the goal stays out of reach, or a member "
                              "stays behind"},
    [GRADE_OUTAGE] = {"outage", "no write is served any more"},
};

search_grade search_grade_named(const char *name)
{
    for (search_grade grade = GRADE_TRANSIENT; grade < GRADES; grade++)
        if (strcmp(name, search_grades[grade].name) == 0)
            return grade;
    return GRADE_NONE;
}

typedef struct grader grader;
typedef bool condition_fn(grader *g);

struct grader {
    sim *t;
    search_player player;
    search_wait wait;               /* the missed one, or its latest repetition */
    scenario_query *goal;           /* its condition, while that is awaited */
    uint64_t first_write, writes_n; /* the IDs of the writes are in this range */
    uint64_t served_index;          /* of the first write that has succeeded, or 0 */
    bool is_served;
    condition_fn *awaited;
    uint64_t last_step;
};

static bool wait_ends(void *self)
{
    grader *g = self;
    return sim_steps(g->t) >= g->last_step || g->awaited(g);
}

static bool comes_within(grader *g, sim_us time, condition_fn *condition)
{
    g->awaited = condition;
    g->last_step = sim_steps(g->t) + (STEPS_PER_SECOND_MAX * (1 + time / SEARCH_SECOND));
    sim_await(g->t, time, wait_ends, g, NULL);
    return condition(g);
}

static sim_id serving_leader(const sim *t)
{
    const sim_set present = search_majority_of(t).present;
    return present ? search_leader_among(t, present) : search_newest_leader(t);
}

/* ---- the goal ---------------------------------------------------------------------------- */

static bool never(grader *g)
{
    (void)g;
    return false;
}

static bool has_leader(grader *g)
{
    return search_newest_leader(g->t) != 0;
}

static bool goal_holds(grader *g)
{
    return scenario_query_holds(g->goal);
}

static bool wait_ends_within(grader *g, sim_us time)
{
    g->goal = search_wait_condition(g->t, &g->wait);
    const bool has_ended = comes_within(g, time, goal_holds);
    scenario_query_free(g->goal);
    return has_ended;
}

/* Whether an earlier attempt has had its effect meanwhile, so that the leader would refuse. */
static bool is_in_effect(const sim *t, const search_move *m)
{
    const sim_view *l = sim_view_of(t, m->node);
    if (search_verbs[m->verb].need == SIM_NEEDS_TRANSFER)
        return m->node == m->other;
    if (!search_is_change_probe(m->verb) || l->outgoing || l->config_index > l->commit)
        return false;
    if (m->verb == MOVE_PROBE_RECONFIGURE)
        return l->voters == m->nodes;
    if (m->verb == MOVE_PROBE_REMOVE)
        return !sim_has(search_members(l), m->other);
    const bool is_for_learner =
        m->verb == MOVE_PROBE_JOIN_LEARNER || m->verb == MOVE_PROBE_DEMOTE;
    return sim_has(is_for_learner ? l->learners : l->voters, m->other);
}

/* A read or a write at a certain member goes there again, and anything else to the leader. */
static bool repetition_succeeds(grader *g, search_move m)
{
    comes_within(g, PAUSE_US, never);
    if (!comes_within(g, REPETITION_US, has_leader))
        return false;
    if (m.verb != MOVE_PROBE_ANSWER && m.verb != MOVE_PROBE_REDIRECT &&
        m.verb != MOVE_PROBE_PROPOSE)
        m.node = serving_leader(g->t);
    if (!m.node || sim_violation(g->t))
        return false;
    if (is_in_effect(g->t, &m))
        return true;
    g->wait = search_wait_begin(g->t, &m);
    if (m.verb == MOVE_PROBE_STAY)
        return !wait_ends_within(g, g->wait.within);
    g->wait.request = search_make_request(&g->player, &m);
    return g->wait.request && wait_ends_within(g, REPETITION_US) &&
           !search_wait_is_refused(g->t, &g->wait);
}

/* The probe that repeats the missed one; not a probe if there is only a state to wait for. */
static search_move repetition_of(const sim *t, search_move m)
{
    const search_verb verb = m.verb;
    if (verb == MOVE_PROBE_REJOIN)
        m.verb = MOVE_PROBE_STAY;
    else if (verb == MOVE_PROBE_ADD && sim_has(search_majority_of(t).present, m.other))
        m.verb = MOVE_PROBE_JOIN;
    else if (verb == MOVE_PROBE_ADD || verb == MOVE_PROBE_CATCH_UP ||
             verb == MOVE_PROBE_FOLLOW || verb == MOVE_PROBE_LEAVE_JOINT ||
             verb == MOVE_PROBE_FINISH || verb == MOVE_PROBE_RESIGN ||
             verb == MOVE_PROBE_EFFECT || (verb == MOVE_PROBE_RECONFIGURE && !m.nodes))
        return (search_move){0};
    if (m.verb == MOVE_PROBE_JOIN && m.learners)
        m.verb = MOVE_PROBE_JOIN_LEARNER;
    /* The events of a scenario show no more than this, and a random run must get its grade. */
    return (search_move){.verb = m.verb, .node = m.node, .other = m.other, .nodes = m.nodes};
}

static bool goal_is_reached(grader *g)
{
    const search_move missed = g->wait.probe;
    /* The writes that follow repeat these.  A former leader's write goes to its successor. */
    if (missed.verb == MOVE_PROBE_WRITE ||
        (missed.verb == MOVE_PROBE_FINISH && missed.node != serving_leader(g->t)))
        return true;
    const search_move again = repetition_of(g->t, missed);
    if (!search_is_probe(again.verb))
        return wait_ends_within(g, (sim_us)REPETITIONS * REPETITION_US);
    for (int i = 0; i < REPETITIONS; i++)
        if (repetition_succeeds(g, again))
            return true;
    return false;
}

/* ---- the writes -------------------------------------------------------------------------- */

static void write_to_all(grader *g)
{
    const char *write = search_workload_of(sim_app_of(g->t))->write;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(g->t); id++) {
        if (sim_lifecycle_of(g->t, id) != SIM_UP || sim_violation(g->t))
            continue;
        const uint64_t request = sim_propose(g->t, id, write, strlen(write), "grade", NULL);
        g->first_write = g->first_write ? g->first_write : request;
        g->writes_n = request ? request - g->first_write + 1 : g->writes_n;
    }
}

static void look_for_served_write(grader *g)
{
    for (uint64_t i = 0; i < g->writes_n && !g->is_served; i++) {
        sim_request r;
        g->is_served = sim_request_of(g->t, g->first_write + i, &r) &&
                       r.status == SIM_STATUS_OK && r.name && strcmp(r.name, "grade") == 0;
        g->served_index = g->is_served ? r.point.index : 0;
    }
}

static bool no_member_is_behind(grader *g)
{
    const search_majority majority = search_majority_of(g->t);
    const sim_id leader = search_leader_among(g->t, majority.present);
    if (majority.has_cuts || !majority.present)
        return true;
    const sim_set members = leader ? search_members(sim_view_of(g->t, leader)) : 0;
    for (sim_id id = 0; (id = sim_next(members & majority.present, id));) {
        const uint64_t unapplied = sim_library_unapplied(g->t, id);
        if (sim_view_of(g->t, id)->commit < g->served_index ||
            (unapplied && unapplied <= g->served_index))
            return false;
    }
    return leader != 0;
}

/* Looking after every event would take longer than the events themselves. */
static bool all_is_served_within(grader *g, sim_us time)
{
    enum { GLANCE_US = SEARCH_SECOND / 4 };
    for (sim_us waited = 0; waited < time; waited += GLANCE_US) {
        comes_within(g, GLANCE_US, never);
        look_for_served_write(g);
        if (g->is_served && no_member_is_behind(g))
            return true;
    }
    return false;
}

static search_grade grade_of_writes(grader *g)
{
    for (int round = 0; round < WRITE_ROUNDS; round++) {
        write_to_all(g);
        if (all_is_served_within(g, SEARCH_SECOND))
            return GRADE_TRANSIENT;
    }
    if (all_is_served_within(g, CATCH_UP_US))
        return GRADE_TRANSIENT;
    return g->is_served ? GRADE_STUCK : GRADE_OUTAGE;
}

search_grade search_grade_miss(sim *cluster, const search_wait *missed)
{
    assert(search_is_probe(missed->probe.verb));
    grader g = {.t = cluster, .wait = *missed};
    search_book *book = search_book_for(sim_nodes(cluster));
    search_player_begin(&g.player, book, cluster);
    /* A leader must also resign where no majority is left, and then nobody owes a write. */
    const bool owes_writes = search_majority_of(cluster).present != 0;
    const bool is_reached = goal_is_reached(&g);
    search_player_free(&g.player);
    search_book_free(book);
    const search_grade of_writes = owes_writes ? grade_of_writes(&g) : GRADE_TRANSIENT;
    if (sim_unsupported(cluster))
        return GRADE_NONE;
    if (sim_violation(cluster))
        return GRADE_OUTAGE;
    return of_writes == GRADE_TRANSIENT && !is_reached ? GRADE_STUCK : of_writes;
}
