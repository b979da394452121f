/* line_facts.h - what each line of a run has done, so that the shrinker tries only the edits
 * that could do the same.  For example, `elect n2` can replace only lines in which n2 has won.
 */
#ifndef SCENARIOS_SEARCH_LINE_FACTS_H
#define SCENARIOS_SEARCH_LINE_FACTS_H
#include "sim/sim.h"

enum { SEARCH_FACT_LINES_MAX = 1024 };

/* A line in a loop has the facts of all its rounds. */
typedef struct search_line_fact {
    sim_us duration;
    sim_set elected, campaigned;
    sim_id leader; /* the newest one when the line began, or 0 */
    bool is_calm;  /* then no message was in flight */
    bool delivers, shuts_down;
    /* The failure depends on none of its events (traces/causes/dependencies.h).  Only a trial
     * with `finds_guilty_step` sets this, and nothing else. */
    bool is_unrelated;
} search_line_fact;

typedef struct search_line_facts { /* plain data */
    uint32_t n; /* the lines up to the last one that ran, as far as there is room */
    search_line_fact at[SEARCH_FACT_LINES_MAX];
} search_line_facts;

/* Call this for each event.  `began` is the time of the latest command. */
void search_line_facts_observe(search_line_facts *facts, const sim *cluster, sim_us began,
                               const sim_event *e);
/* The facts of the line at this position from 0, or NULL if they are unknown. */
const search_line_fact *search_line_fact_at(const search_line_facts *facts, size_t at);
/* What the `n` lines from position `from` have done together.  An unknown line may have done
 * anything. */
search_line_fact search_line_facts_sum(const search_line_facts *facts, size_t from, size_t n);

#endif
