/* plan.c - the table of a random run's phases, and the order in which a run plays them.
 *
 * A "tactic" is a sequence of moves that aims at some situation, such as a leader that is
 * deposed with entries that only it has.  A run plays a few drawn tactics, heals the
 * cluster, and then demands its "goals", such as that a write succeeds.  A "phase" is a part
 * that only some runs have.  search_generate(), at the end, has the whole order.  Runs with the
 * library's own timers (own_timers.c) and drills (drill.h) have their own. */
#include "scenarios/search/generate/plan.h"
#include "scenarios/search/generate/caller_tactics.h"
#include "scenarios/search/generate/error_tactics.h"
#include "scenarios/search/generate/neighbors.h"
#include "scenarios/search/generate/race_tactics.h"
#include "scenarios/search/generate/steps.h"
#include "scenarios/search/generate/sync_tactics.h"
#include "scenarios/search/generate/tactics.h"
#include "scenarios/search/generate/upgrades.h"
#include "scenarios/search/own_timers.h"
#include "sim/base/hash.h"
#include "sim/disk_kind.h"
#include "sim/outstanding.h"

#include <assert.h>
#include <string.h>

/* ---- requirements ------------------------------------------------------------------------ */

/* The phases of the set-up are drawn before there is a cluster. */
static const sim_engine *engine_of(const search_generator *g)
{
    return g->player.cluster ? sim_engine_of(g->player.cluster) : sim_engine_used();
}

static bool has_own_timers(const search_generator *g)
{
    return search_own_timers_bit(engine_of(g));
}

static bool can_stop_threads(const search_generator *g)
{
    return !sim_engine_cannot(engine_of(g), SIM_NEEDS_PREEMPT);
}

static bool can_lose_unsynced(const search_generator *g)
{
    return !g->run->keeps_unsynced;
}

/* A starting scenario's application may keep what it gets, and its snapshots would grow. */
static bool can_take_large_writes(const search_generator *g)
{
    return engine_of(g) != &sim_engine_native &&
           search_workload_of(sim_app_of(g->player.cluster)) == search_workload_of(NULL);
}

static bool has_start(const search_generator *g)
{
    return g->run->start_bytes;
}

static bool has_no_start(const search_generator *g)
{
    return !has_start(g);
}

static bool has_leases(const search_generator *g)
{
    return sim_options_of(g->player.cluster)->lease_reads == SIM_ON;
}

static bool has_followers(const search_generator *g)
{
    return g->nodes > 1;
}

static bool has_four_nodes(const search_generator *g)
{
    return g->nodes >= 4;
}

/* The built-in core only stops, which `disk n1 fail` makes it do as well. */
static bool takes_errors(const search_generator *g)
{
    return engine_of(g)->storage_errors;
}

static bool hosts_five_voters(const search_generator *g)
{
    return engine_of(g) != &sim_engine_native && g->run->voters >= 5;
}

static bool reports_syncs(const search_generator *g)
{
    return sim_disk_kind_in(g->player.cluster).reports_syncs;
}

static bool can_lose_vote_with_power(const search_generator *g)
{
    return sim_options_of(g->player.cluster)->power_loss && g->nodes > 2;
}

static bool owes_answer(const search_generator *g)
{
    return engine_of(g)->preempt && sim_answer_is_owed(g->player.cluster);
}

static bool can_change_leader(const search_generator *g)
{
    return !g->over && g->nodes > 2;
}

static bool can_lose_leader(const search_generator *g)
{
    return can_change_leader(g) && g->supported[MOVE_REMOVE];
}

static bool can_lose_leader_of_learners(const search_generator *g)
{
    return can_lose_leader(g) && g->run->learners;
}

static bool can_lose_leader_of_voters(const search_generator *g)
{
    return can_lose_leader(g) && !g->run->learners;
}

/* Such a transfer can outlive the office in which it began. */
static bool transfers_in_thread(const search_generator *g)
{
    return can_change_leader(g) && g->supported[MOVE_TRANSFER] && engine_of(g)->preempt;
}

/* ---- the table --------------------------------------------------------------------------- */

#define BIT(phase) (UINT32_C(1) << (phase))

/* Salts have many bits, so that no row repeats the choices of another for a nearby seed.  Tests
 * and the manual name the lowest seeds, so a new salt should leave their phases as they are.
 * The seed is XORed with the salt, so UINT64_MAX is a salt like any other.  The two hashed rows
 * without one share the salt 0, and their remainders keep them apart.
 *
 * The columns: name, one in so many runs, how it is drawn, requirement, salt (see plan.h). */
const search_phase_row search_phases[PHASE_COUNT] = {
    [PHASE_OWN_TIMERS] = {"own timers", 16, DRAW_BY_SEED, has_own_timers,
                          .excludes = ~BIT(PHASE_OWN_TIMERS),
                          .because = "only the library's timers may move such a run"},
    [PHASE_RACES] = {"races", 2, DRAW_BY_HASH, can_stop_threads, UINT64_MAX, .remainder = 1},
    [PHASE_POWER_LOSS] = {"power loss", 2, DRAW_BY_SEED, can_lose_unsynced, .remainder = 1},
    /* Lossy links would thwart the tactics of every run. */
    [PHASE_DEGRADED_LINKS] = {"degraded links", 4, DRAW_BY_HASH},
    /* Its seeds are even, and those of a power loss odd.  Little is lost by that, because a
     * store on own files can get large writes without this phase (draw_work()). */
    [PHASE_LARGE_WRITES] = {"large writes", 4, DRAW_BY_SEED, can_take_large_writes,
                            .remainder = 2, .excludes = BIT(PHASE_POWER_LOSS),
                            .because = "every run on own files has large writes"},
    /* The goals begin with a repair, which would end a deadlock of the starting scenario. */
    [PHASE_EARLY_PROBE] = {"early probe", 8, DRAW_BY_HASH, has_start, 0x70726f62,
                           .excludes = BIT(PHASE_CALM_START) | BIT(PHASE_POWER_LOSS) |
                                       BIT(PHASE_LATE_ACKNOWLEDGMENT) |
                                       BIT(PHASE_LEADER_LOST_WITH_LEARNERS),
                           .because = "a starting scenario takes the place of the calm start, "
                                      "and of the drawn cluster that the others ask for"},
    [PHASE_EXPIRING_LEASE] = {"expiring lease", 4, DRAW_BY_HASH, has_leases, 0x6021f09200000},
    [PHASE_CALM_START] = {"calm start", 2, DRAW_IN_RUN, has_no_start},
    [PHASE_LEAD_AFTER_REPAIR] = {"lead after a repair", 8, DRAW_BY_HASH, has_followers,
                                 .remainder = 1, .excludes = BIT(PHASE_DEGRADED_LINKS),
                                 .because = "its bare majority must lose no message"},
    [PHASE_CHANGES_WITHOUT_OVERLAP] = {"changes without overlap", 4, DRAW_BY_HASH,
                                       has_four_nodes, 0x600044dd00000},
    [PHASE_STORAGE_ERRORS] = {"storage errors", 4, DRAW_BY_HASH, takes_errors, 0x6572726f},
    [PHASE_LATE_ACKNOWLEDGMENT] = {"late acknowledgment", 8, DRAW_BY_HASH, hosts_five_voters,
                                   0x6036507300000,
                                   .excludes = BIT(PHASE_LEADER_LOST_WITH_LEARNERS),
                                   .because = "only fewer than five voters get learners"},
    [PHASE_TORN_AND_WRITTEN_AGAIN] = {"torn and written again", 4, DRAW_IN_RUN, reports_syncs},
    [PHASE_CRASHES_BETWEEN_SYNCS] = {"crashes between syncs", 2, DRAW_IN_RUN, reports_syncs},
    [PHASE_VOTE_BEFORE_POWER_LOSS] = {"vote before a power loss", 4, DRAW_IN_RUN,
                                      can_lose_vote_with_power},
    [PHASE_LAST_TACTIC] = {"last tactic", 5, DRAW_IN_RUN},
    /* Its minute costs as much as many runs. */
    [PHASE_OWED_ANSWERS] = {"owed answers", 8, DRAW_BY_HASH, owes_answer, 0x6164601000000},
    [PHASE_LEADER_LOST_WITH_LEARNERS] = {"leader lost in a change, with learners", 4,
                                         DRAW_IN_RUN, can_lose_leader_of_learners,
                                         .excludes = BIT(PHASE_LEADER_LOST),
                                         .because = "they are two shares of one tactic"},
    [PHASE_LEADER_LOST] = {"leader lost in a change", 24, DRAW_IN_RUN,
                           can_lose_leader_of_voters},
    [PHASE_DEPOSED_IN_TRANSFER] = {"deposed in a transfer", 12, DRAW_IN_RUN,
                                   transfers_in_thread},
    [PHASE_NEIGHBOR] = {"neighbor of a tactic", 8, DRAW_IN_RUN, can_change_leader},
};

bool search_plan_draws(search_generator *g, search_phase phase)
{
    const search_phase_row *row = &search_phases[phase];
    if (row->draw == DRAW_IN_RUN)
        return search_one_in(g, row->one_in);
    const uint64_t seed = g->run->seed;
    const uint64_t number = row->draw == DRAW_BY_SEED ? seed : sim_hash_final(seed ^ row->salt);
    return number % row->one_in == row->remainder;
}

bool search_plan_has(search_generator *g, search_phase phase)
{
    const search_phase_row *row = &search_phases[phase];
    return (!row->is_possible || row->is_possible(g)) && search_plan_draws(g, phase);
}

/* ---- a whole run ------------------------------------------------------------------------- */

/* A "race" stops a thread of the library, and lets other things happen meanwhile.  race_share:
 * how many of four tactics give way to one.  The others get a race added.  0: this run has
 * none. */
static void play_tactic(search_generator *g, search_tactic *play, uint32_t race_share)
{
    if (!race_share)
        play(g);
    else if (search_below(g, 4) < race_share)
        search_race(g);
    else
        search_race_during(g, play);
}

/* The package goroutines reports a call that is still blocked a minute after its node has
 * applied the entry's index. */
static void await_owed_answers(search_generator *g)
{
    enum { STEP_US = 8 * SEARCH_SECOND };
    const sim *t = g->player.cluster;
    search_heal_all(g);
    for (sim_us waited = 0; waited <= SEARCH_MINUTE && sim_answer_is_owed(t); waited += STEP_US)
        search_add(g, (search_move){.verb = MOVE_ADVANCE, .amount = STEP_US});
}

static void probe_write(search_generator *g)
{
    step(g, MOVE_PROBE_WRITE, 0, 0);
}

static void play_phase(search_generator *g, search_phase phase, search_tactic *play)
{
    if (search_plan_has(g, phase))
        search_plan_play(g, phase, play);
}

/* Chooses what tactics ask of a leader besides proposals, and how large the writes are. */
static void draw_work(search_generator *g)
{
    /* A heuristic: above each limit that random_run.c draws, and far below the default. */
    enum { SMALL_BATCH_BYTES = 288 };
    static const search_verb work[] = {
        MOVE_PROPOSE, MOVE_PROPOSE,     MOVE_REMOVE,   MOVE_REMOVE, MOVE_ADD,
        MOVE_DEMOTE,  MOVE_RECONFIGURE, MOVE_SNAPSHOT, MOVE_READ,   MOVE_REQUEST,
    };
    const sim_options *options = sim_options_of(g->player.cluster);
    g->favorite_work = work[search_below(g, COUNT(work))];
    g->mixes_sizes = search_one_in(g, 4) || options->inflight_bytes_max ||
                     options->batch_bytes_max < SMALL_BATCH_BYTES;
    /* Pages matter most to a store on own files, so that always gets them. */
    g->exceeds_page = sim_disk_kind_in(g->player.cluster).has_files
                          ? can_take_large_writes(g)
                          : search_plan_has(g, PHASE_LARGE_WRITES);
}

/* 1 to 4 tactics, among which a run draws again and again. */
typedef struct repertoire {
    search_tactic *at[4];
    uint32_t n;
} repertoire;

static repertoire draw_repertoire(search_generator *g, bool timed, bool has_modes)
{
    /* Only a timed run uses this choice.  The others with modes draw it too, and would change
     * without that draw. */
    search_tactic *for_timed_run =
        has_modes && search_one_in(g, 2) ? search_timed_outage : search_random_moves;
    repertoire tactics = {0};
    const uint32_t wanted = 1 + search_below(g, COUNT(tactics.at));
    if (timed)
        tactics.at[tactics.n++] = for_timed_run;
    while (tactics.n < wanted)
        tactics.at[tactics.n++] = search_draw_tactic(g);
    return tactics;
}

static void play_tactics(search_generator *g, bool timed, bool has_modes)
{
    /* In half of the runs, a random move precedes 2, 4, 8 or 16 of 64 steps (steps.h). */
    g->noise = search_one_in(g, 2) ? 0 : 2U << search_below(g, 4);
    repertoire tactics = draw_repertoire(g, timed, has_modes);
    assert(tactics.n && tactics.n <= COUNT(tactics.at));
    g->splits_voters = search_plan_has(g, PHASE_CHANGES_WITHOUT_OVERLAP);
    g->follows_repairs = search_plan_has(g, PHASE_LEAD_AFTER_REPAIR);
    if (g->follows_repairs && search_one_in(g, 2)) /* this tactic leaves a log to repair */
        tactics.at[tactics.n - 1] = search_abandoned_tail;
    const uint32_t race_share = g->has_races ? 2 + search_below(g, 3) : 0;
    const uint32_t spread =
        2U << search_below(g, 4); /* 2 to 16, so that short runs are common */
    const uint32_t rounds = 2 + search_below(g, spread);
    for (uint32_t round = 0; round < rounds && !g->over; round++) {
        play_phase(g, PHASE_STORAGE_ERRORS, search_storage_error);
        play_tactic(g, tactics.at[search_below(g, tactics.n)], race_share);
        if (g->repaired)
            search_plan_play(g, PHASE_LEAD_AFTER_REPAIR, search_lead_after_repair);
        search_upgrade_between_tactics(g);
    }
    g->follows_repairs = false;
}

/* Up to three faults that impair the cluster until they are repaired. */
static void degrade(search_generator *g)
{
    static const search_verb verbs[] = {MOVE_LOSSY_LINK, MOVE_LOSSY_NODE, MOVE_SLOW_LINK,
                                        MOVE_SET_TIMEOUT};
    const uint32_t n = search_below(g, 4);
    for (uint32_t i = 0; i < n; i++)
        search_add_verb(g, verbs[search_below(g, COUNT(verbs))], 0, 0);
}

void search_generate(search_generator *g)
{
    const char *modes = sim_options_of(g->player.cluster)->modes;
    const bool degraded = search_plan_has(g, PHASE_DEGRADED_LINKS);
    const bool has_modes = *modes && strcmp(modes, SEARCH_SHUFFLE_MODE) != 0;
    /* In a timed run, time flows.  The others deliver by hand.  Latencies and timeouts need
     * time, and in a mode a library may count its ticks. */
    const bool timed = search_one_in(g, degraded || has_modes ? 2 : 5);
    search_draw_mix(g, timed, degraded);
    draw_work(g);
    play_phase(g, PHASE_EARLY_PROBE, probe_write);
    search_ask_before_elections(g);
    play_phase(g, PHASE_EXPIRING_LEASE, search_expiring_lease);
    play_phase(g, PHASE_CALM_START, calm);
    if (degraded)
        degrade(g);
    play_tactics(g, timed, has_modes);
    play_phase(g, PHASE_LATE_ACKNOWLEDGMENT, search_late_acknowledgment);
    play_phase(g, PHASE_TORN_AND_WRITTEN_AGAIN, search_torn_and_written_again);
    play_phase(g, PHASE_CRASHES_BETWEEN_SYNCS, search_crashes_between_syncs);
    play_phase(g, PHASE_VOTE_BEFORE_POWER_LOSS, search_vote_before_power_loss);
    search_ask_any_role(g);
    play_phase(g, PHASE_LAST_TACTIC, search_play_last_tactic);
    search_demand_goals(g);
    play_phase(g, PHASE_OWED_ANSWERS, await_owed_answers);
    search_add(g, (search_move){.verb = MOVE_SETTLE}); /* shows messages that still circle */
    /* These come last, so that they take no run away from the other goals. */
    play_phase(g, PHASE_LEADER_LOST_WITH_LEARNERS, search_lose_leader_in_change);
    play_phase(g, PHASE_LEADER_LOST, search_lose_leader_in_change);
    play_phase(g, PHASE_DEPOSED_IN_TRANSFER, search_depose_in_transfer);
    play_phase(g, PHASE_NEIGHBOR, search_play_neighbor);
}
