/* tactics.c - the plot of a random run.
 *
 * Independent random moves rarely elect several leaders in a row or leave logs that diverge.  A
 * tactic is a short random sequence that aims at such a state.  Each seed chooses a subset of
 * the tactics, and mixes random moves into them. */
#include "scenarios/search/generator.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))

static const sim_view *view(const search_generator *g, sim_id id)
{
    return sim_view_of(g->player.cluster, id);
}

static bool step(search_generator *g, search_verb verb, sim_id node, sim_id other)
{
    if (g->noise && search_below(g, 64) < g->noise)
        search_add_random(g);
    return search_add_verb(g, verb, node, other);
}

static bool maybe(search_generator *g, uint32_t one_in, search_verb verb, sim_id node,
                  sim_id other)
{
    return search_one_in(g, one_in) && step(g, verb, node, other);
}

static sim_id another_node(search_generator *g, sim_id id)
{
    return (sim_id)((id + search_below(g, g->nodes - 1U)) % g->nodes + 1);
}

/* The node itself and just enough random voters for a majority. */
static sim_set bare_majority(search_generator *g, sim_id id)
{
    const sim_set voters = view(g, id)->voters & sim_first_nodes(g->nodes);
    sim_set chosen = sim_one(id);
    while (voters && !sim_has_quorum_of(chosen, voters, false))
        chosen |= sim_one(search_any_node(g)) & voters;
    return chosen;
}

static void settle_among(search_generator *g, sim_set nodes)
{
    search_add(g, (search_move){.verb = MOVE_SETTLE_ONLY, .nodes = nodes});
}

/* Stops at the moment of victory, before the new leader's first messages arrive. */
static bool elect(search_generator *g, sim_id id, sim_set voters)
{
    maybe(g, 2, MOVE_HOLD_NOOP, id, 0);
    for (int tries = 0; tries < 3 && view(g, id)->role != SIM_LEADER; tries++) {
        if (!step(g, MOVE_TIMEOUT, id, 0))
            return false;
        search_add(g, (search_move){.verb = MOVE_COLLECT_VOTES, .node = id, .nodes = voters});
    }
    return view(g, id)->role == SIM_LEADER;
}

/* Returns the current leader, or a node that has just tried to become one. */
static sim_id find_leader(search_generator *g)
{
    sim_id id = search_newest_leader(g->player.cluster);
    if (!id) {
        id = search_any_node(g);
        step(g, MOVE_TIMEOUT, id, 0);
        step(g, MOVE_SETTLE, 0, 0);
    }
    return id;
}

static void reboot(search_generator *g, sim_id id)
{
    if (maybe(g, 4, MOVE_TORN_CRASH, id, 0) || maybe(g, 6, MOVE_SHUTDOWN, id, 0) ||
        step(g, MOVE_CRASH, id, 0))
        step(g, MOVE_RESTART, id, 0);
}

/* Delivers a few messages back and forth on one link. */
static void exchange(search_generator *g, sim_id a, sim_id b)
{
    for (uint32_t rounds = 1 + search_below(g, 4); rounds; rounds--) {
        maybe(g, 12, MOVE_DUPLICATE, a, b);
        maybe(g, 12, MOVE_DROP, a, b);
        if (!maybe(g, 8, MOVE_BUSY, b, 0))
            step(g, MOVE_DELIVER, a, b);
        maybe(g, 12, MOVE_DUPLICATE, b, a);
        step(g, MOVE_DELIVER, b, a);
    }
}

static void give_work(search_generator *g, sim_id leader)
{
    for (uint32_t n = search_below(g, 4); n; n--)
        step(g, search_one_in(g, 2) ? g->favorite_work : MOVE_PROPOSE, leader, 0);
}

static void on_links_to(search_generator *g, search_verb verb, sim_id to)
{
    for (sim_id id = 1; id <= g->nodes; id++)
        search_add_verb(g, verb, id, to);
}

static void restore_timeout(search_generator *g, sim_id id)
{
    const sim_range usual = sim_options_of(g->player.cluster)->election_timeout;
    const sim_range own = sim_node_options_of(g->player.cluster, id)->election_timeout;
    if (own.low != usual.low || own.high != usual.high)
        search_add(g, (search_move){.verb = MOVE_SET_TIMEOUT, .node = id, .timeout = usual});
}

/* Undoes only the faults that are there. */
static void heal_all(search_generator *g)
{
    const sim *t = g->player.cluster;
    search_add_verb(g, MOVE_HEAL, 0, 0);
    for (sim_id id = 1; id <= g->nodes; id++) {
        if (sim_disk_mode_of(t, id) != SIM_DISK_OK)
            search_add_verb(g, MOVE_MEND_DISK, id, 0);
        if (sim_app_is_failing(t, id))
            search_add_verb(g, MOVE_MEND_APP, id, 0);
        if (sim_lifecycle_of(t, id) != SIM_UP && !search_add_verb(g, MOVE_RESTART, id, 0))
            search_add_verb(g, MOVE_RESUME, id, 0);
        if (sim_disk_is_held(t, id))
            search_add_verb(g, MOVE_RELEASE_DISK, id, 0);
        if (sim_persisted_is_held(t, id))
            search_add_verb(g, MOVE_RELEASE_PERSISTED, id, 0);
        if (sim_noop_is_held(t, id))
            search_add_verb(g, MOVE_RELEASE_NOOP, id, 0);
        for (sim_id other = 1; other <= g->nodes; other++)
            if (other != id && sim_is_held(t, id, other))
                search_add_verb(g, MOVE_RELEASE, id, other);
        restore_timeout(g, id);
    }
}

/* ---- tactics ----------------------------------------------------------------------------- */

static void random_moves(search_generator *g)
{
    for (int i = 0; i < 16; i++)
        search_add_random(g);
}

/* A node wins narrowly, and its entries reach only some of the others. */
static void short_reign(search_generator *g)
{
    const sim_id id = search_any_node(g);
    const sim_set voters = bare_majority(g, id);
    if (view(g, id)->role == SIM_LEADER && id != search_newest_leader(g->player.cluster) &&
        !search_one_in(g, 4) && !step(g, MOVE_STEP_DOWN, id, 0))
        reboot(g, id);
    if (!elect(g, id, voters))
        return;
    if (search_one_in(g, 3))
        settle_among(g, voters);
    give_work(g, id);
    if (search_one_in(g, 3))
        settle_among(g, bare_majority(g, id));
    else if (search_one_in(g, 2))
        exchange(g, id, another_node(g, id));
    if (!search_one_in(g, 4))
        step(g, MOVE_DROP_ALL, 0, 0);
}

/* With pre-vote, a timeout alone requests no vote. */
static void become_candidate(search_generator *g, sim_id id)
{
    step(g, MOVE_TIMEOUT, id, 0);
    for (sim_id other = 1; other <= g->nodes && view(g, id)->role == SIM_PRE_CANDIDATE; other++)
        if (view(g, other)->role != SIM_CANDIDATE && step(g, MOVE_DELIVER, id, other))
            step(g, MOVE_DELIVER, other, id);
}

/* Two candidates compete.  The rival's requests may arrive much later. */
static void contested_election(search_generator *g)
{
    const sim_id first = search_any_node(g), rival = another_node(g, first);
    const sim_id voter = another_node(g, rival);
    become_candidate(g, first);
    become_candidate(g, rival);
    maybe(g, 2, MOVE_HOLD, rival, voter);
    exchange(g, first, voter);
    if (search_one_in(g, 3))
        reboot(g, voter);
    maybe(g, 2, MOVE_SETTLE, 0, 0);
}

/* A follower misses entries, and catches up from the log or from a snapshot. */
static void lagging_follower(search_generator *g)
{
    const sim_id leader = find_leader(g), follower = another_node(g, leader);
    give_work(g, leader);
    settle_among(g, (sim_first_nodes(g->nodes) & ~sim_one(follower)) | sim_one(leader));
    for (int left = search_one_in(g, 4) ? 0 : 8; left && step(g, MOVE_DROP, leader, follower);)
        left--;
    maybe(g, 2, MOVE_SNAPSHOT, leader, 0);
    step(g, search_one_in(g, 2) ? MOVE_HEARTBEAT : MOVE_PROPOSE, leader, 0);
    exchange(g, leader, follower);
    maybe(g, 2, MOVE_SETTLE, 0, 0);
}

/* The leader asks a follower about an older entry. */
static void old_heartbeat(search_generator *g)
{
    const sim_id leader = find_leader(g), follower = another_node(g, leader);
    if (step(g, MOVE_INJECT, leader, follower))
        exchange(g, leader, follower);
}

/* A leader is replaced without noticing, and is then asked to read. */
static void deposed_leader(search_generator *g)
{
    const sim_id old = find_leader(g), next = another_node(g, old);
    if (maybe(g, 2, MOVE_CUT, old, next))
        for (uint32_t beats = search_below(g, 7); beats; beats--)
            search_add(g, (search_move){.verb = MOVE_ADVANCE, .amount = 40000});
    const bool hears_late = search_one_in(g, 2);
    if (hears_late)
        on_links_to(g, MOVE_HOLD, old);
    maybe(g, 2, MOVE_READ, old, 0);
    step(g, MOVE_SETTLE, 0, 0);
    const bool transfers = maybe(g, 4, MOVE_TRANSFER, old, next);
    step(g, MOVE_DELIVER, old, next);
    if (!hears_late)
        step(g, MOVE_ISOLATE, old, 0);
    if (search_one_in(g, 3))
        reboot(g, another_node(g, old));
    if (!transfers && !maybe(g, 3, MOVE_CAMPAIGN, next, 0))
        step(g, MOVE_TIMEOUT, next, 0);
    step(g, MOVE_SETTLE, 0, 0);
    if (!step(g, MOVE_LEASE_READ, old, 0) || search_one_in(g, 2))
        step(g, MOVE_READ, old, 0);
    if (hears_late)
        on_links_to(g, MOVE_RELEASE, old);
    step(g, MOVE_SETTLE, 0, 0);
    maybe(g, 2, MOVE_HEAL, 0, 0);
}

/* A node's disk stalls, or the node learns late of its writes, while leaders change. */
static void slow_storage(search_generator *g)
{
    const sim_id id = search_one_in(g, 2) ? find_leader(g) : search_any_node(g);
    step(g, search_one_in(g, 2) ? MOVE_HOLD_PERSISTED : MOVE_HOLD_DISK, id, 0);
    give_work(g, find_leader(g));
    maybe(g, 2, MOVE_DROP_ALL, 0, 0);
    (search_one_in(g, 2) ? short_reign : lagging_follower)(g);
    maybe(g, 2, MOVE_SETTLE, 0, 0);
    if (search_one_in(g, 2) && elect(g, id, sim_first_nodes(g->nodes))) {
        maybe(g, 2, MOVE_HOLD_DISK, id, 0);
        give_work(g, id);
        settle_among(g, bare_majority(g, id));
    }
    if (search_one_in(g, 3))
        reboot(g, id);
    step(g, MOVE_RELEASE_PERSISTED, id, 0);
    step(g, MOVE_RELEASE_DISK, id, 0);
}

/* Messages pile up for a node, perhaps from several leaders, and it takes them all at once. */
static void busy_server(search_generator *g)
{
    const sim_id id = search_any_node(g);
    step(g, MOVE_PAUSE, id, 0);
    give_work(g, find_leader(g));
    (search_one_in(g, 2) ? short_reign : lagging_follower)(g);
    step(g, MOVE_RESUME, id, 0);
    step(g, MOVE_BUSY, id, 0);
}

static void calm(search_generator *g)
{
    heal_all(g);
    step(g, MOVE_HEARTBEAT, find_leader(g), 0);
    step(g, MOVE_SETTLE, 0, 0);
}

/* A leader with a lease is cut off, and is asked to read as soon as it may have a successor.
 * Time flows meanwhile, because a command that skipped its timers would excuse a stale read. */
static void expiring_lease(search_generator *g)
{
    const sim *t = g->player.cluster;
    calm(g);
    const sim_id old = search_newest_leader(t);
    if (!old || !step(g, MOVE_ISOLATE, old, 0))
        return;
    for (int tries = 0; tries < 3 && search_newest_leader(t) == old; tries++) {
        sim_us due = sim_now(t) + SEARCH_SECOND;
        for (sim_id id = 1; id <= g->nodes; id++)
            if (id != old && sim_deadline(t, id, SIM_TIMER_ELECTION) < due)
                due = sim_deadline(t, id, SIM_TIMER_ELECTION);
        const sim_us ms = (due > sim_now(t) ? due - sim_now(t) : 0) / SEARCH_MS + 1;
        search_add(g, (search_move){.verb = MOVE_ADVANCE, .amount = (int64_t)ms * SEARCH_MS});
        step(g, MOVE_SETTLE, 0, 0);
    }
    step(g, MOVE_LEASE_READ, old, 0);
}

/* ---- the end of a run -------------------------------------------------------------------- */

/* Moves a clock to just before a 32-bit count of microseconds or milliseconds overflows. */
static void approach_overflow(search_generator *g, sim_id id)
{
    int64_t limit = INT64_C(1) << (31 + search_below(g, 2));
    limit *= search_one_in(g, 2) ? SEARCH_MS : 1;
    const int64_t ms =
        (limit - (int64_t)sim_now(g->player.cluster)) / SEARCH_MS - search_below(g, 300);
    if (ms > 0)
        search_add(
            g, (search_move){.verb = MOVE_SKEW_FORWARD, .node = id, .amount = ms * SEARCH_MS});
}

/* Heals all faults, perhaps takes one node away, and demands progress. */
static void probe_progress(search_generator *g)
{
    g->noise = 0;
    heal_all(g);
    if (!maybe(g, 4, MOVE_CRASH, 0, 0))
        maybe(g, 4, MOVE_ISOLATE, 0, 0);
    if (search_one_in(g, 8)) {
        search_add(g, (search_move){.verb = MOVE_ADVANCE, .amount = SEARCH_SECOND / 2});
        step(g, MOVE_PROBE_READ, 0, 0);
    }
    if (!step(g, MOVE_PROBE_WRITE, 0, 0))
        step(g, MOVE_SETTLE, 0, 0);
    maybe(g, 2, MOVE_PROBE_CATCH_UP, 0, 0);
    const sim_id leader = search_newest_leader(g->player.cluster);
    if (!leader || !search_one_in(g, 3))
        return;
    if (search_one_in(g, 4))
        approach_overflow(g, leader);
    const sim_id other = another_node(g, leader);
    if (search_one_in(g, 2)) {
        maybe(g, 2, MOVE_ISOLATE, other, 0);
        step(g, MOVE_PROBE_ADD, leader, other);
    } else if (search_one_in(g, 2) && !g->slow_disk) {
        maybe(g, 2, MOVE_PROPOSE, leader, 0);
        maybe(g, 2, MOVE_DROP, leader, other);
        step(g, MOVE_PROBE_TRANSFER, leader, other);
    } else if (step(g, MOVE_ISOLATE, leader, 0)) {
        step(g, MOVE_PROBE_RESIGN, leader, 0);
    }
}

void search_generate(search_generator *g)
{
    typedef void tactic(search_generator *);
    static tactic *const tactics[] = {
        random_moves,  random_moves,   random_moves,     short_reign,
        short_reign,   short_reign,    lagging_follower, contested_election,
        old_heartbeat, deposed_leader, lagging_follower, slow_storage,
        calm,          busy_server,
    };
    static const search_verb work[] = {
        MOVE_PROPOSE, MOVE_PROPOSE,     MOVE_REMOVE,   MOVE_REMOVE, MOVE_ADD,
        MOVE_DEMOTE,  MOVE_RECONFIGURE, MOVE_SNAPSHOT, MOVE_READ,   MOVE_REQUEST,
    };
    static const search_verb degradations[] = {MOVE_LOSSY_LINK, MOVE_LOSSY_NODE, MOVE_SLOW_LINK,
                                               MOVE_SET_TIMEOUT};
    /* Lossy links would thwart the tactics of every run, so only some seeds have such faults.
     * Time flows in more of those, because latencies and timeouts need that. */
    const bool degraded = sim_hash_final(g->run->seed) % 4 == 0;
    const bool timed = search_one_in(g, degraded ? 2 : 5);
    search_draw_mix(g, timed, degraded);
    g->favorite_work = work[search_below(g, COUNT(work))];
    if (sim_options_of(g->player.cluster)->lease_reads == SIM_ON && g->run->seed % 4 == 1)
        expiring_lease(g);
    if (search_one_in(g, 2) && !g->run->start_bytes)
        calm(g);
    for (uint32_t left = degraded ? search_below(g, 4) : 0; left; left--)
        search_add_verb(g, degradations[search_below(g, COUNT(degradations))], 0, 0);
    g->noise = search_one_in(g, 2) ? 0 : 2U << search_below(g, 4);
    tactic *chosen[4] = {random_moves};
    const uint32_t chosen_n = 1 + search_below(g, COUNT(chosen));
    for (uint32_t i = timed; i < chosen_n; i++)
        chosen[i] = tactics[search_below(g, COUNT(tactics))];
    for (uint32_t left = 3 + search_below(g, 2U << search_below(g, 4)); left && !g->over;
         left--)
        chosen[search_below(g, chosen_n)](g);
    probe_progress(g);
    search_add(g, (search_move){.verb = MOVE_SETTLE}); /* shows messages that still circle */
}
