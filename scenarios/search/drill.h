/* drill.h - the random runs that show how well a cluster serves.
 *
 * A drill is an ordinary timed scenario: a load, one or two disturbances, and their repair.
 * Unlike other random runs, it is drawn whole before it is played, and names nodes by their
 * roles.  So it makes sense with any seed and on any build.  Its load lasts equally long in all
 * of them, or their messages and writes could not be compared. */
#ifndef SCENARIOS_SEARCH_DRILL_H
#define SCENARIOS_SEARCH_DRILL_H
#include "scenarios/lang/disturbances.h"

typedef enum search_drills {
    DRILLS_NONE,
    DRILLS_WITH_RULES, /* for one build; see drill_rules.h */
    DRILLS_TO_COMPARE,
} search_drills;

enum {
    DRILL_FIRST,
    DRILL_SECOND, /* at the same time */
    DRILL_LATER,  /* after their repair */
    DRILL_TIMED,  /* after the load; see DRILL_TIMES_REQUEST */
    DRILL_ACTS
};

typedef struct drill_act {
    uint32_t number; /* of a disturbance; 0: none */
    lang_target target;
} drill_act;

typedef enum drill_extra {
    DRILL_WRITES_TO_ALL,    /* so a deposed leader's log goes on to diverge */
    DRILL_UNEQUAL_TIMEOUTS, /* one node waits twice as long */
    DRILL_READS,
    DRILL_BRIEF_FAULTS, /* they end before an election timeout */
    DRILL_NO_REST,      /* the second round meets nodes that are still catching up */
    DRILL_SLOW_MOTION,  /* for a library whose timeouts are fixed at seconds */
    DRILL_LAST_WRITE,   /* it is under way when the timed step begins */
    DRILL_EXTRAS
} drill_extra;

/* The last step of a drill that compares builds.  Its time is the measure `await`. */
typedef enum drill_timing {
    DRILL_TIMES_NOTHING,
    DRILL_TIMES_READ,
    DRILL_TIMES_FOLLOWER_READ,
    DRILL_TIMES_WRITE,
    DRILL_TIMES_REQUEST, /* of an operator */
} drill_timing;

/* Plain data. */
typedef struct search_drill {
    search_drills purpose; /* DRILLS_NONE: the run is no drill */
    drill_act acts[DRILL_ACTS];
    bool has[DRILL_EXTRAS];
    drill_timing timing;
    bool checks_rule;
    bool is_idle; /* the load begins only after the repair */
    uint32_t warm_up_ms, every_ms;
    uint32_t length; /* of its faults: below DRILL_LENGTHS, and 0 as drawn */
} search_drill;

struct search_generator;
struct search_run;

bool search_is_drill(search_drills drills, uint64_t seed);
/* Sets the drill and the nodes of the generator's run. */
void search_draw_drill(struct search_generator *g, search_drills purpose);
/* Appends what follows the run's set-up. */
void search_write_drill(const struct search_run *run, sim_text *out);
/* Appends "the leader is cut off and a follower restarts". */
void search_describe_drill(const search_drill *drill, sim_text *out);
/* Appends "a read is answered", which is the end of the timed step.  The drill must have one.
 */
void search_describe_timing(const search_drill *drill, sim_text *out);

void search_drop_timed_step(struct search_run *run);

/* Whether `length` matters.  An operator's request has none. */
bool search_drill_has_fault(const search_drill *drill);

enum { DRILL_USUAL_VOTERS = 3, DRILL_LENGTHS = 3, DRILL_PARTS = 80 };
/* Leaves out one of the parts, of which the larger ones come first.  False: it lacks that. */
bool search_simplify_drill(struct search_run *run, uint32_t part);

#endif
