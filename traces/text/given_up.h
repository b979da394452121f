/* given_up.h - the acknowledged writes that a restart with `accepting loss` has given up.
 *
 *     Given up at line 10: the acknowledged write "add 10" (3@1, request 'ten').
 */
#ifndef TRACES_TEXT_GIVEN_UP_H
#define TRACES_TEXT_GIVEN_UP_H
#include "traces/trace.h"

/* Appends one sentence per line, for at most `most` writes of an event of the kind
 * SIM_EVENT_LOSS.  Each line begins with `indent`. */
void given_up_put(const sim_event *loss, uint32_t most, const char *indent, sim_text *out);
/* The same for all losses of a run, of which only the first few writes are shown. */
typedef struct given_up_list {
    uint32_t shown;
    uint64_t more;
} given_up_list;
void given_up_list_add(given_up_list *list, const sim_event *loss, sim_text *out);
void given_up_list_end(const given_up_list *list, sim_text *out);
/* Appends "gives up entries 3..4", or "brings back entries 3..4", or both. */
void given_up_put_range(const sim_event_data *as, sim_text *out);
/* The same in the arena. */
const char *given_up_range(sim_arena *arena, const sim_event_data *as);
/* "(1 acknowledged write)", or "" if there is none. */
const char *given_up_writes(sim_arena *arena, const sim_event_data *as);

#endif
