/* routine.h - the part of the folding (fold.c) that deals with a run under load.
 *
 *     client asks: add 1 … client told: 1
 *     ( 312 more writes, 2200 ms to 5300 ms: all ok, commit 27 to 339 )
 *     n1 crashes
 *
 * Requests overlap, and one message carries many, so they do not divide into rounds as
 * heartbeats do.  Instead, while a load runs, its requests and all replication are *routine*,
 * and are folded unless there is a reason to draw them.  The cycles are then found among what
 * is left.
 *
 * Drawn are faults, elections, changes of members, repairs of a log and the evidence of a
 * failure.  Of an outage, the first request, the longest one and the success that ends it are
 * drawn, with the messages on their paths (traces/model/paths.h).  So is one request of the
 * steady service, and one that a fault slows down.  So are the first message that a link loses,
 * and the first chunk of a snapshot.  Of many outages in one stage, some are only counted.  A
 * *stage* lasts from one change, such as a fault, a repair or a new leader, to the next.  A
 * band counts requests of one stage.  Bands also count the failed campaigns that repeat an
 * earlier one.  While no load runs, only these are routine, and only in a section where they
 * keep getting votes. Otherwise they are cycles.
 *
 *     routine.c        chooses the moments that are drawn, with the files of routine_choice.h
 *     routine_bands.c  puts the others into bands
 *     routine_words.c  counts what a band stands for
 *     routine_unasked.c  adds the bands for writes that found no leader
 *
 * A band gives the final outcomes of its requests, even those that came after its period.
 *
 * What became of a request is known only to the model (traces/model/requests/outages.h). */
#ifndef TRACES_PICTURE_ROUTINE_H
#define TRACES_PICTURE_ROUTINE_H
#include "traces/picture/excerpt.h"

static inline size_t routine_loads_n(const excerpt *s)
{
    return excerpt_is_loaded(s) ? s->outages.service->clients_n : 0;
}

/* The first event of a request, or 0. */
static inline uint64_t routine_turn_seq(const sim_turn *turn)
{
    return turn->request ? turn->request : turn->answer;
}

/* The moment of its first event, or NULL if this picture has none. */
static inline moment *routine_turn_moment(const excerpt *s, const sim_turn *turn)
{
    return moments_of(&s->index, routine_turn_seq(turn));
}

/* The other turns stand for intervals in which the load has sent nothing. */
static inline bool routine_turn_is_request(const sim_turn *turn)
{
    return turn->fate == SIM_TURN_UNDER_WAY || turn->fate == SIM_TURN_SERVED ||
           turn->fate == SIM_TURN_FAILED;
}

/* A timer has begun it, and it has ended.  For an election, no node goes on to win its term. */
typedef struct failed_campaign {
    const trace_campaign *of;
    const moment *first; /* in which it begins */
    bool is_counted;     /* by a band, because it only repeats an earlier one */
} failed_campaign;

/* Whether the moment is part of a failed campaign that is counted, or is a part of a drawn one
 * that comes after its end. */
static inline bool routine_counts_campaign(const moment *m)
{
    const failed_campaign *c = m->load.campaign;
    return c && (c->is_counted || m->seq > c->of->ended->seq);
}

/* Whether the event is a fault or a repair of a node, a link or a disk, a new leader, or a
 * command: `load`, `add`, or one of script_is_setting() other than `let`.  A dropped message or
 * a stopped thread begins no stage.  A disk event begins one if it has no write's number, so a
 * backup does too. */
static inline bool routine_begins_stage(const trace_event *e)
{
    if (e->kind == SIM_EVENT_SECTION)
        return true;
    if (e->kind == SIM_EVENT_COMMAND) {
        const sim_verb verb = trace_verb(e);
        return verb == SIM_VERB_LOAD || verb == SIM_VERB_ADD ||
               (verb != SIM_VERB_LET && script_is_setting(e));
    }
    if (e->kind == SIM_EVENT_DISK)
        return !e->as->disk.write;
    if (e->kind == SIM_EVENT_ROLE)
        return e->as->role.to == SIM_LEADER;
    /* Crash, restart, pause, resume, partition and heal. */
    return e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_HEAL;
}

/* ---- the steps ---- */

/* Sets `load` in each moment.  Returns false if no moment is routine. */
bool routine_choose(excerpt *s);
/* Whether a band only counts this outage, which then has no red bar. */
bool routine_hides_outage(const excerpt *s, const trace_outage *o);
/* Replaces the routine moments by bands.  The cycles must have been folded. */
void routine_fold(excerpt *s);
/* Whether the band of a routine moment counts it.  A band also hides stray messages from before
 * the period that it names, and from before its stage. */
bool routine_is_counted(const moment *m);
/* A band need not stand at the place of its moments, so the states follow these one by one. The
 * caller sorts s->silent afterwards. */
void routine_keep_state(excerpt *s, const moment *m);
/* Adds a band for each series of writes that found no leader, and so have no event. */
void routine_add_unasked(excerpt *s);

/* Gives a band its text. */
void routine_words(excerpt *s, moment *band);
/* ", 2200 ms to 5300 ms", in the unit of the margin; "" with `hide time`. */
const char *routine_period_words(excerpt *s, uint64_t from_us, uint64_t to_us);

#endif
