/* generator.h - draws moves and plays them, for random_run.c, the tactics and goals.c.
 *
 * Draw at most one random number per expression: C leaves the order of arguments and
 * initializers open, and a seed must give the same run with every compiler. */
#ifndef SCENARIOS_SEARCH_GENERATE_GENERATOR_H
#define SCENARIOS_SEARCH_GENERATE_GENERATOR_H
#include "scenarios/search/generate/random_run.h"
#include "scenarios/search/probes.h"
#include "sim/base/random.h"

typedef struct search_generator {
    search_player player;
    search_run *run;
    sim_random random;
    sim_id nodes;                    /* how many */
    bool over;                       /* no more moves are played */
    const volatile bool *stop;       /* as in search_space */
    bool allowed[MOVE_COUNT];        /* the verbs that this run may use */
    uint32_t cumulative[MOVE_COUNT]; /* running sum of the verbs' weights */
    uint32_t noise;                  /* random moves per 64 moves of a tactic */
    search_verb favorite_work;       /* what tactics ask of a leader, besides proposals */
    bool is_timed;                   /* time flows, and messages are not moved by hand */
    bool slow_disk;                  /* a disk was slow, and may still be busy */
    bool supported[MOVE_COUNT];      /* the verbs that the engine and the options permit */
    bool has_races;                  /* it stops threads */
    bool mixes_sizes;                /* some writes are long */
    bool exceeds_page;               /* and some of those are larger than a page */
    search_patience patience;        /* of its probes */
    const uint16_t *skipped_from;    /* by verb: the first move that it skips, or 0; or NULL */
    bool omits_steps;                /* a tactic loses some of its faults and cures */
    bool splits_voters;              /* interrupted changes have disjoint majorities */
    bool follows_repairs;            /* a server leads soon after its log was rewritten */
    sim_id repaired;                 /* the latest such server that has not had its turn */
    sim_entry_id ends[SIM_NODES_MAX + 1]; /* of the logs after the previous move */
    search_mixing mixing;                 /* in this run */
    bool may_finish_upgrade;              /* even the last old node may be upgraded */
    bool has_requested[SEARCH_CLIENTS];   /* so `retry` can name that request */
    sim_set upgraded;                     /* the nodes that were last given the new build */
} search_generator;

static inline uint32_t search_below(search_generator *g, uint64_t n)
{
    return (uint32_t)(((sim_random_next(&g->random) >> 32) * n) >> 32);
}

static inline bool search_one_in(search_generator *g, uint32_t n)
{
    return search_below(g, n) == 0;
}

static inline sim_id search_any_node(search_generator *g)
{
    return (sim_id)(1 + search_below(g, g->nodes));
}

/* Chooses the verbs of this run and their weights.  degraded: see search_is_degradation(). */
void search_draw_mix(search_generator *g, bool timed, bool degraded);
/* From now on, a tactic may use every supported verb, and no random move disturbs it. */
void search_allow_all(search_generator *g);
/* Plays and records a move.  Returns false if it is not allowed or not possible. */
bool search_add(search_generator *g, search_move move);
/* The same with random arguments, apart from `node` and `other` where they are not 0. */
bool search_add_verb(search_generator *g, search_verb verb, sim_id node, sim_id other);
/* The same with a verb drawn by weight. */
void search_add_random(search_generator *g);
/* For a restart in a mixed cluster.  Returns false if the node is to keep its build. */
bool search_choose_other_build(const search_generator *g, search_move *restart);

/* Heals all faults, perhaps adds some that last, and plays probes (goals.c). */
void search_demand_goals(search_generator *g);
/* Plays a whole run: faults and requests, then healing and probes (plan.c). */
void search_generate(search_generator *g);

#endif
