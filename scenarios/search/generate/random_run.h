/* random_run.h - the run that a seed stands for.
 *
 *     search_space space = {0};
 *     search_run run;
 *     if (search_is_finding(search_run_seed(&space, seed, NULL, &run)))
 *         search_run_write(&space, &run, &text); // for search_judge() and search_shrink()
 *
 * A run depends only on the space, the seed and the engine of sim_engine_used(). */
#ifndef SCENARIOS_SEARCH_GENERATE_RANDOM_RUN_H
#define SCENARIOS_SEARCH_GENERATE_RANDOM_RUN_H
#include "scenarios/run/step_watch.h"
#include "scenarios/search/drill.h"
#include "scenarios/search/moves.h"
#include "scenarios/search/verdict.h"

/* A scenario whose beginning runs can continue.  Positions are byte offsets of line starts. */
typedef struct search_start {
    sim_text text;    /* flat, without expectations */
    size_t setup_end; /* where the commands begin */
    size_t fair_end;  /* the first fault that Raft need not survive, or the end */
} search_start;

/* Whether the nodes of a mixed engine change their builds (upgrades.h). */
typedef enum search_mixing { MIXING_NONE, MIXING_UPGRADES, MIXING_ROLLBACKS } search_mixing;

/* What earlier runs have parsed, and the memory of their steps.  It only makes later ones
 * faster. */
typedef struct search_books search_books;
search_books *search_books_new(void);
void search_books_free(search_books *books); /* NULL is fine */

typedef struct search_space {
    search_books *books;     /* or NULL; it must not outlive an engine that it has served */
    const char *const *bugs; /* to plant, NULL-terminated; or NULL */
    search_start *starts;
    uint32_t starts_n; /* 0: each seed chooses its own cluster */
    /* Gets the verdict of each failing run that has no starting scenario; or NULL. */
    search_witness *witness;
    bool finds_remarks;     /* in a sample of the runs */
    bool omits_annotations; /* the caller's observer needs none; see sim/annotations.h */
    uint64_t window;        /* as in step_watch_options */
    /* A run ends early when this becomes true.  Only a crash is then a result.  May be NULL. */
    const volatile bool *stop;
    /* Threads are neither stopped nor shuffled.  Any edit of a library moves its stopping
     * points and shifts its scheduler's random numbers, so equal builds would differ. */
    bool steers_no_thread;
    search_drills drills; /* there are none with starting scenarios */
    search_mixing mixing; /* it needs DRILLS_NONE */
    uint64_t waived;      /* the option `waive`; a starting scenario must have it already */
} search_space;

/* Far below the defaults, so that messages that circle forever cost little time. */
enum { SEARCH_SETTLE_LIMIT = 1000, SEARCH_ADVANCE_LIMIT = 200000 };
enum { SEARCH_MOVES_MAX = 1000, SEARCH_OPTIONS_MAX = 24 };

/* Plain data.  A move is stored before it is played, so the record is complete even if the
 * engine kills the process. */
typedef struct search_run {
    uint64_t seed, events, digest;
    uint64_t library_reached; /* see sim_library_reached() */
    size_t start_bytes;       /* how much of its starting scenario it uses */
    uint32_t nodes, voters;
    bool learners; /* the other nodes are learners, not spares */
    /* For each row of the table of options, which of its values counting from 1, or 0. */
    uint8_t options[SEARCH_OPTIONS_MAX];
    uint32_t modes;          /* a bit for each mode of the engine */
    bool keeps_unsynced;     /* it has the option keep_unsynced */
    sim_toggle power_loss;   /* that option */
    bool endless;            /* a command passed its limit of events */
    bool needs_more_time;    /* a probe did, so the run is played again with longer waits */
    bool had_harmless_storm; /* so it is played again without that watch (storm.h) */
    bool was_repeated;       /* for the sake of longer waits */
    bool is_unproven;        /* it has an unsafe step, and a last probe that may time out */
    search_storm_cut cut;    /* of its drill, or of its last move */
    step_remarks remarks;
    run_caveats caveats;
    search_drill drill; /* it stands in the place of the moves */
    uint32_t phases;    /* a bit for each phase with a tactic that has made a move (plan.h) */
    uint32_t commands, moves_n;
    search_move moves[SEARCH_MOVES_MAX];
    char unsupported[SEARCH_CAUSE_BYTES]; /* why its result is VERDICT_NOT_APPLICABLE */
} search_run;

/* Generates and plays the run of a seed, and judges its steps.  `observer` may be NULL; it does
 * not see the end of a wait that had to be made longer.  search_judge() has the last word on a
 * finding. */
search_result search_run_seed(const search_space *space, uint64_t seed,
                              const sim_observer *observer, search_run *run);
/* Appends the line that turns on these modes, a bit for each; nothing if there is none. */
void search_write_modes(const sim_engine *engine, uint32_t modes, sim_text *out);
/* Appends the run as a tolerant scenario. */
void search_run_write(const search_space *space, const search_run *run, sim_text *out);
/* The same with the low limits of an endless run, for another build, which may circle. */
void search_run_write_limited(const search_space *space, const search_run *run, sim_text *out);

#endif
