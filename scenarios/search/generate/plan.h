/* plan.h - the optional phases of a random run, and which of them a seed has.
 *
 *     if (search_plan_has(g, PHASE_STORAGE_ERRORS))
 *         search_storage_error(g);
 *
 * One table has the share and the requirement of each phase.  Any two phases are played in some
 * run, unless the table excludes that and says why. */
#ifndef SCENARIOS_SEARCH_GENERATE_PLAN_H
#define SCENARIOS_SEARCH_GENERATE_PLAN_H
#include "scenarios/search/generate/generator.h"

typedef enum search_phase {
    /* These decide the cluster's set-up. */
    PHASE_OWN_TIMERS,
    PHASE_RACES,
    PHASE_POWER_LOSS,
    /* The rest are in the order of a run. */
    PHASE_DEGRADED_LINKS,
    PHASE_LARGE_WRITES,
    PHASE_EARLY_PROBE,
    PHASE_EXPIRING_LEASE,
    PHASE_CALM_START,
    PHASE_LEAD_AFTER_REPAIR,
    PHASE_CHANGES_WITHOUT_OVERLAP,
    PHASE_STORAGE_ERRORS,
    PHASE_LATE_ACKNOWLEDGMENT,
    PHASE_TORN_AND_WRITTEN_AGAIN,
    PHASE_CRASHES_BETWEEN_SYNCS,
    PHASE_VOTE_BEFORE_POWER_LOSS,
    PHASE_LAST_TACTIC,
    PHASE_OWED_ANSWERS,
    PHASE_LEADER_LOST_WITH_LEARNERS,
    PHASE_LEADER_LOST,
    PHASE_DEPOSED_IN_TRANSFER,
    PHASE_NEIGHBOR,
    PHASE_COUNT
} search_phase;

typedef enum search_phase_draw {
    DRAW_BY_HASH, /* of the seed, so it may be asked at any time, and again */
    DRAW_BY_SEED, /* by its remainder, which the manual may document */
    DRAW_IN_RUN,  /* from the run's random numbers, once, when the run has come that far */
} search_phase_draw;

typedef struct search_phase_row {
    const char *name;
    uint32_t one_in; /* of the runs that meet its requirement */
    search_phase_draw draw;
    bool (*is_possible)(const search_generator *g); /* NULL: always */
    uint64_t salt;      /* DRAW_BY_HASH: rows with equal salts share one hash */
    uint32_t remainder; /* of the seed or its hash */
    /* Bits for phases that never meet this one, and why.  Such a pair is listed in only one of
     * its rows.  Only test/test_plan.c reads this, and checks that all other pairs meet. */
    uint32_t excludes;
    const char *because;
} search_phase_row;
extern const search_phase_row search_phases[PHASE_COUNT];

/* Whether the phase gets its share in this run, whatever its requirement. */
bool search_plan_draws(search_generator *g, search_phase phase);
bool search_plan_has(search_generator *g, search_phase phase);
/* Plays the tactic of a phase, and notes in the run whether it has made a move. */
static inline void search_plan_play(search_generator *g, search_phase phase,
                                    void (*play)(search_generator *g))
{
    const uint32_t before = g->run->moves_n;
    play(g);
    g->run->phases |= (uint32_t)(g->run->moves_n > before) << phase;
}

#endif
