/* diagram.h - the model of a sequence diagram, which SVG, PlantUML and Mermaid all write.
 *
 *     excerpt_start(s, t, options);
 *     while (diagram_next(s))
 *         ... s->moments, in the order of their rows ...
 *     excerpt_free(s);
 *
 * The model decides what a diagram says: its moments and their labels, what is folded, which
 * links are cut, the logs, and what is pale. A writer decides only where that stands and how it
 * looks. It does not read the trace's events.
 *
 * A band (the manual's gray row) speaks only of the time up to the next drawn row.  Only one
 * that names its period, as in "9 more messages, 2964 ms to 3518 ms", can overlap other rows.
 */
#ifndef TRACES_PICTURE_DIAGRAM_H
#define TRACES_PICTURE_DIAGRAM_H
#include "traces/picture/excerpt.h"

enum { SILENCE_US = 20000 }; /* a longer one is shown */

/* Builds the next section that is to be drawn, with at least one moment. False: there is none.
 */
bool diagram_next(excerpt *s);
/* The round that stands for a folded cycle, in the order of its rows. The caller frees `at`. */
moment_list diagram_round(excerpt *s, moment *fold);

/* When the last thing that it stands for happens, apart from stray messages in a band. */
uint64_t moment_end_us(const moment *m);

/* Whether such a band states a failure or explains it. */
static inline bool band_tells_failure(moment_kind kind)
{
    return kind == MOMENT_FAILURE || kind == MOMENT_REASONS || kind == MOMENT_CLIENTS;
}

static inline bool moment_is_pale(const excerpt *s, const moment *m)
{
    return excerpt_is_pale(s, m->led || m->kind >= MOMENT_FAILURE);
}

/* The length of a silence: "50 ms". */
static inline const char *diagram_silence(excerpt *s, uint64_t us)
{
    return (s->t->imported ? words_duration : words_ms)(&s->arena, us);
}

/* The time of an event, written like the other times of the picture: "2030 ms", in a summary
 * "2.03s", and for a log the time of day.  NULL if the log has none. */
const char *diagram_time(excerpt *s, const trace_event *e);

#endif
