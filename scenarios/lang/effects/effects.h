/* effects.h - watches whether each line of a running scenario acts (see ../idle_lines.h).
 *
 * Before a step runs, the `watch` of its row registers what it is to bring about:
 *
 *     lang_watch_effect(r, (lang_watch){.effect = &failed_write, .node = 2, .mark = failures});
 *
 * That watch is reviewed after this step and after each later one, until it has acted or is
 * over.  Only steps begin and end faults, so nothing has to be seen in between.  A line whose
 * step registers no watch counts as having acted: a cut, for one, need not lose a message.
 *
 * Ownership: all of it lives in the cluster's memory, so a checkpoint includes it. */
#ifndef SCENARIOS_LANG_EFFECTS_EFFECTS_H
#define SCENARIOS_LANG_EFFECTS_EFFECTS_H
#include "scenarios/lang/idle_lines.h"
#include "scenarios/lang/run.h"

typedef enum lang_progress {
    LANG_NOT_YET,
    LANG_UNDER_WAY, /* it counts as having acted if the run ends now */
    LANG_ACTED,
    LANG_OVER, /* without having acted */
} lang_progress;

typedef struct lang_miss {
    const char *text;
    const char *hint; /* NULL if no repair is certain; see hints.c */
} lang_miss;

typedef struct lang_watch lang_watch;

typedef struct lang_effect {
    scenario_idleness idleness;
    lang_progress (*review)(lang_run *r, lang_watch *w); /* NULL: it is over at once */
    /* The texts may live in the outcome's arena. */
    lang_miss (*explain)(lang_run *r, const lang_watch *w);
    /* Optional, when the run has ended: whether a condition asks for what has happened instead.
     */
    bool (*is_asked_for)(lang_run *r, const lang_watch *w);
    bool is_due_in_each_round; /* else one round of a loop is enough */
    bool may_be_harmless;      /* a test can set out to show that this fault changes nothing */
} lang_effect;

struct lang_watch {
    const lang_effect *effect;
    sim_id is_alone_for; /* the line must act on this node, whatever it does to its others */
    /* What these mean is the effect's own matter. */
    sim_id node;
    sim_set from, to;
    uint64_t mark;
    sim_request request;
    /* What the run has shown, for the hint. */
    const lang_step *witness; /* that has kept the line from acting, or NULL */
    sim_id leader;            /* see lang_serving_leader() */
    bool can_be_repaired;     /* no other fault stands in the way */
    /* Set by lang_watch_effect(). */
    const lang_step *step;
    struct lang_watched_line *line;
    lang_progress progress;
    lang_watch *next;
};

/* ---- effects.c --------------------------------------------------------------------------- */

/* Whether a line may be refused, or fail, because it does not do what it says. */
static inline bool lang_is_strict(const scenario *s)
{
    return !s->tolerant && !s->is_stored;
}

void lang_watch_effect(lang_run *r, lang_watch watch);
/* A line has done something else than it says, or the engine ignores it.  line: NULL for the
 * step at hand.  The texts must live in the cluster's memory. */
void lang_note_wrong_line(lang_run *r, const lang_line *line, scenario_idleness idleness,
                          lang_miss miss);
/* The same for a watch under review, whose line the engine has ignored in part. */
void lang_note_ignored_watch(const lang_watch *w, lang_miss miss);
/* A repair knows before it runs whether there is anything to repair. */
void lang_watch_repair(lang_run *r, lang_watch watch, bool is_needed);
bool lang_time_has_flowed(const lang_run *r); /* in the step at hand */

void lang_review_effects(lang_run *r); /* after each step */
/* When the run has ended, fills the outcome's `idle`.  is_whole: it has run all its steps. */
void lang_list_idle_lines(lang_run *r, bool is_whole);
bool lang_is_line_watched(const lang_run *r, uint32_t trace_line);

/* ---- verdict.c --------------------------------------------------------------------------- */

/* Fails the outcome at its first idle line, unless its lines may be idle. */
void lang_judge_idle_lines(lang_run *r, const scenario_overrides *o);

/* ---- hints.c ----------------------------------------------------------------------------- */

bool lang_has_no_fault(const lang_run *r); /* that is in force now, apart from the clocks' */
bool lang_has_no_fault_but_cuts(const lang_run *r);
/* The leader, if a write that is proposed there now is sure to reach the node; else 0. */
sim_id lang_serving_leader(const lang_run *r, sim_id node);
/* Makes the step at hand the witness, if it is the first `settle` or `converge`. */
void lang_note_skipped_delays(const lang_run *r, lang_watch *w);
const char *lang_hint_for_skipped_delays(lang_run *r, const lang_watch *w); /* or NULL */
const char *lang_hint_with_tolerant(lang_run *r, const char *hint); /* hint: may be NULL */

/* ---- requests.c -------------------------------------------------------------------------- */

void lang_watch_request(lang_run *r, uint64_t id); /* after it was made */
void lang_watch_load(lang_run *r, const lang_args *a);

/* ---- links.c and nodes.c: the `watch` of each row ---------------------------------------- */

void lang_watch_held_messages(lang_run *r, const lang_args *a);
void lang_watch_reaction(lang_run *r, const lang_args *a);
void lang_watch_injection(lang_run *r, const lang_args *a);
void lang_watch_lost_answer(lang_run *r, const lang_args *a);
void lang_watch_heal(lang_run *r);
void lang_watch_latency(lang_run *r, const lang_args *a);
void lang_watch_link_repair(lang_run *r, const lang_args *a);

void lang_watch_held_disk(lang_run *r);
void lang_watch_disk_mode(lang_run *r, const lang_args *a);
void lang_watch_disk_errors(lang_run *r);
void lang_watch_damage(lang_run *r, const lang_args *a);
void lang_watch_sync(lang_run *r, const lang_args *a);
void lang_watch_shutdown(lang_run *r, const lang_args *a);
void lang_watch_restart(lang_run *r, const lang_args *a);
void lang_watch_election(lang_run *r, const lang_args *a);
void lang_watch_victory(lang_run *r, const lang_args *a);
void lang_watch_drift(lang_run *r, const lang_args *a);
void lang_watch_app(lang_run *r, const lang_args *a);

/* ---- setup.c ----------------------------------------------------------------------------- */

void lang_review_setup(lang_run *r); /* before the first step */

#endif
