/* comparison.h - what the files of this folder share (see parting.h).
 *
 *     side     one of the two runs
 *     phase    the number of commands so far.  They are the only clock that both runs share.
 *     input    a command, a timer, a delivery, a request or a restart
 *     step     an input with its effects, including those that have waited for the disk
 *     fact     a value that engines have in common, such as the role of n2
 *     deed     an effect, in words that can be compared: "becomes a follower"
 *     limit    the seq before which a side is looked at
 *
 * goals.c takes a fact behind the failed line that has two values.  walk.c finds the change of
 * it that only one side has, and follows its causes back to the first input that the other side
 * has too.  paragraph.c tells the deeds of these two steps that differ.
 *
 * Nothing is found if the walk ends at a timer that has fired by itself on only one side, or at
 * a lost message.  That may be chance. */
#ifndef TRACES_PARTING_COMPARISON_H
#define TRACES_PARTING_COMPARISON_H
#include "traces/model/event_lists.h"

/* ---- sides.c ---- */

typedef struct parting_side {
    const trace *t;
    trace_model *model;    /* at any moment */
    uint32_t *phase;       /* by seq */
    uint64_t *step, *next; /* by seq: the event's input, and the next effect of that, or 0 */
    event_list commands;
    event_list requests; /* the first attempt of each */
} parting_side;

void parting_side_open(parting_side *out, const trace *t);
void parting_side_close(parting_side *side);
/* The limit that includes all of this phase. */
uint64_t parting_end_of(const parting_side *side, uint32_t phase);

static inline const trace_event *parting_input_of(const parting_side *side,
                                                  const trace_event *e)
{
    return &side->t->events[side->step[e->seq] - 1];
}
/* The next event of the same step, or NULL. */
static inline const trace_event *parting_next(const parting_side *side, const trace_event *e)
{
    return side->next[e->seq] ? &side->t->events[side->next[e->seq] - 1] : NULL;
}

/* ---- facts.c ---- */

typedef enum parting_fact_kind {
    PARTING_NO_FACT, /* the line is about a message */
    PARTING_ROLE,
    PARTING_TERM,
    PARTING_VOTE,
    PARTING_LEADER,
    PARTING_MEMBERS,
    PARTING_SNAPSHOT, /* whether it has one */
    /* Indexes differ between engines, so an entry is known by its request if it has one. */
    PARTING_HAS,
    PARTING_COMMITS,
    PARTING_APPLIES,
    PARTING_ANSWER, /* of no node */
} parting_fact_kind;

typedef struct parting_fact {
    parting_fact_kind kind;
    sim_id node;
    size_t request; /* 1 + its position in `requests`, or 0 */
    uint64_t index; /* of an entry without a request, or 0 */
} parting_fact;

/* Equal values have equal numbers.  It moves the side's model. */
uint64_t parting_value(const parting_side *side, parting_fact fact, uint64_t limit);
/* Whether the message of side `b` serves the fact as well as that of side `a`: it has the same
 * link, kind and verdict, and says no less about the fact's entry. */
bool parting_is_alike(const parting_side *a, const trace_event *of_a, const parting_side *b,
                      const trace_event *of_b, parting_fact fact);

/* ---- walk.c ---- */

enum { PARTING_CORE, PARTING_LIBRARY, PARTING_SIDES };

typedef struct parting_limits {
    uint64_t of[PARTING_SIDES];
} parting_limits;

typedef struct parting_comparison {
    parting_side sides[PARTING_SIDES];
    size_t requests_n; /* so many of the first requests are the same on both sides */
    uint32_t
        facts_left; /* whose history may still be read, which takes a pass over both runs */
} parting_comparison;

typedef struct parting_step { /* all zero: none was found */
    const trace_event *inputs[PARTING_SIDES];
    const trace_event *effect; /* on the way to the failed line; only one side has it */
    int owner;                 /* that side */
    parting_fact fact;
} parting_step;

bool parting_differs(const parting_comparison *c, parting_fact fact, parting_limits limits);
/* For a fact that has two values at the limits. */
parting_step parting_why_differs(parting_comparison *c, parting_fact fact,
                                 parting_limits limits);
/* For an event that only the side `owner` has before the limits. */
parting_step parting_why_missing(parting_comparison *c, int owner, const trace_event *effect,
                                 parting_fact fact, parting_limits limits);

/* ---- goals.c ---- */

parting_step parting_find(parting_comparison *c);

/* ---- deeds.c ---- */

typedef struct parting_deed {
    const trace_event *event; /* the first that does it */
    const char *key;          /* equal for the same deed on both sides */
    const char *words;        /* without the nodes */
    const char *omission;     /* says that the other side does not do it, without the nodes */
    sim_set nodes;            /* to which it sends, or whose timers it fires; else 0 */
    bool is_reply;            /* to the input; its words may end in a reason */
    bool is_on_way;           /* it is the step's `effect` */
} parting_deed;

enum { PARTING_DEEDS_MAX = 24 };
typedef struct parting_deeds {
    parting_deed at[PARTING_DEEDS_MAX];
    uint32_t n;
    bool sends;
    bool is_incomplete; /* there was no room for all */
} parting_deeds;

/* What one side has done in the step.  The texts are in the arena. */
parting_deeds parting_deeds_of(const parting_comparison *c, const parting_step *step, int side,
                               sim_arena *arena);
/* "heartbeat", "refusing AppendEntriesReply" */
const char *parting_message_name(const trace_event *e, sim_arena *arena);

#endif
