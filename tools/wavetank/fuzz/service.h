/* service.h - finds out in which measures a drill shows the new build to be worse or better.
 *
 *     worse  outage: 326ms -> 430ms when the leader is cut off; worse with 38 of 60 seeds, …
 *
 * The drill's own seed only raises a suspicion.  A few further seeds check that, and serve to
 * make the drill simpler.  The proof then uses seeds that have had no part in any choice.
 *
 * The cause has only the direction and the measure, so that one change gives a few lines.  Each
 * is examined as if there were no other, so the result depends on the drill's seed alone. */
#ifndef TOOLS_FUZZ_SERVICE_H
#define TOOLS_FUZZ_SERVICE_H
#include "scenarios/search/generate/random_run.h"
#include "tools/wavetank/fuzz/findings.h"

typedef struct service_change {
    search_verdict verdict;
    finding_seeds seeds;
    const char *text, *story;
} service_change;

typedef struct service_client {
    bool (*is_wanted)(const char *cause);
    void (*report)(uint64_t seed, const service_change *change);
    /* Has the drill's seed while a promising change is being proved, and else 0.  It keeps the
     * seed if the search is stopped meanwhile. */
    volatile uint64_t *proving;
    /* Gets the first of the further runs in which only the new build crashes or violates an
     * invariant, and else stays empty. */
    sim_text *failing;
} service_client;

/* The run is a drill.  It is played in this process. */
void service_compare(const search_space *space, const search_run *run,
                     const service_client *client);
/* Whether this is the cause of such a change. */
bool service_has_cause(const char *cause);
/* Repeats the proof of that cause with a stored scenario.  Without one, the run has passed.
 * `better` is taken on trust, because it hides nothing. */
void service_judge(const char *text, uint64_t seed, const char *cause, search_verdict *out);

#endif
