/* control.h - what the verbs that move a cluster have in common. */
#ifndef SIM_CONTROL_CONTROL_H
#define SIM_CONTROL_CONTROL_H
#include "sim/client/client.h"
#include "sim/event/emit.h"

/* ---- limits ------------------------------------------------------------------------ */

/* A limit on what one command may move.  Near its end it counts which messages go round,
 * so that passing it can say so. */
typedef struct sim_limit {
    uint64_t most, count;
    const char *verb;
    uint32_t *tally; /* [(from * (nodes + 1) + to) * types + type]; NULL: not near yet */
} sim_limit;

void sim_limit_tally_near(const sim *t, sim_limit *l, const sim_message *m);
/* A message is about to arrive. */
static inline void sim_limit_tally(const sim *t, sim_limit *l, const sim_message *m)
{
    if (l->tally)
        sim_limit_tally_near(t, l, m);
}
bool sim_limit_near(const sim *t, sim_limit *l, sim_error *error);
enum { SIM_LIMIT_NEAR = 4096 }; /* so many before the end, what moves is counted */
/* Counts one; false with the error when that passes the limit. */
static inline bool sim_limit_count(const sim *t, sim_limit *l, sim_error *error)
{
    return SIM_LIKELY(++l->count + SIM_LIMIT_NEAR < l->most) ||
           (l->tally && l->count <= l->most) || sim_limit_near(t, l, error);
}
void sim_limit_end(const sim *t, sim_limit *l);
/* True, with the error, when the caller wants to stop. */
static inline bool sim_is_stopped(const sim *t, sim_error *error)
{
    return t->stop && *t->stop && !sim_fail(error, "stopped");
}

/* The oldest message that fits; 0 with the error. */
uint32_t sim_find_message(const sim *t, const sim_filter *f, sim_error *error);

#endif
