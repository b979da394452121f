/* run.h - a scenario while it is carried out: what its steps and conditions look at.
 *
 * Ownership: the run lives in the simulator's memory, because the simulator's observer that
 * counts for it lives as long as the simulator. */
#ifndef SCENARIOS_LANG_RUN_H
#define SCENARIOS_LANG_RUN_H
#include "scenarios/lang/lang.h"
#include "sim/effects.h"

/* Virtual time does not wrap, it ends: far enough from where its arithmetic would. */
#define LANG_TIME_MAX (INT64_MAX / 8)

/* The entry of a request, once it is committed.  A snapshot would hide its term later. */
typedef struct lang_commit {
    uint64_t request; /* its number; 0: none is committed */
    sim_entry_id entry;
    uint64_t checksum;    /* after a loss, another entry can have its index and term */
    uint64_t given_up_at; /* the event of that loss, or 0 */
    uint64_t counts_from; /* the event of its commit, or of the loss that has brought it back */
} lang_commit;

/* When a named request was made, and when it has succeeded. */
typedef struct lang_request_times {
    uint64_t request; /* its number */
    sim_us began, ended;
    bool has_succeeded;
    const lang_step *hurried_by; /* the first that has skipped a delay meanwhile, or NULL */
} lang_request_times;

/* A `preempt` with a place that was carried out. */
typedef struct lang_preemption {
    const lang_step *step;
    size_t at; /* in sim_preemptions() */
    struct lang_preemption *next;
} lang_preemption;

struct lang_run {
    const scenario *s;
    sim *t;                        /* for commands; NULL in a scenario_query */
    const scenario_source *source; /* for conditions */
    void *self;
    bool met_unknown; /* the source lacked a value */
    const volatile bool *stop;
    scenario_outcome *out; /* NULL before and after the run */
    bool tolerant;         /* impossible commands are skipped */
    const lang_step *step; /* NULL before the first */
    /* Whom and which messages the step means, found when it begins */
    sim_set nodes;
    sim_id node, to; /* the first of them; 0: nobody is named */
    sim_filter filter;
    /* Why it cannot do what it says */
    sim_error error;
    const char *refusal;           /* or NULL; lives as long as the outcome */
    const lang_condition *awaited; /* that does not hold, or NULL */
    uint64_t failed_seq;           /* the event of its failed expectation, or 0 */
    uint32_t heartbeats;           /* that `converge` has fired */
    sim_set heartbeat_senders;
    bool is_head; /* see scenario_overrides */
    scenario_last_check last_check; /* the same */
    uint32_t accused_line;          /* its result */
    bool goes_on; /* steps follow `expect violation`, so that violation does not end the run */
    bool fails_after_end; /* all steps were done when a deferred violation was raised */

    uint32_t section;              /* that the counters are at, 1-based; 0: before the first */
    uint32_t started;              /* sections that were reported */
    uint64_t *requests;            /* by name: the newest one's number, 0: none */
    uint64_t skewed;               /* microseconds, all in all */
    uint64_t *counts;              /* by counter */
    size_t counters, counters_end; /* those of the section at hand */
    lang_commit *commits;          /* parallel to the scenario's `followed` */
    lang_request_times *times;     /* by name; NULL unless the scenario asks for a latency */
    sim_us *writes_due;            /* with `times`, by node: when its newest write would end */
    uint64_t leaders_last;         /* its last index when the step began; UINT64_MAX: none led */
    bool has_accepted_loss;
    uint64_t observed_seq; /* of a scenario_query: its latest event */
    sim_text scratch;
    struct lang_shown_state *shown_states; /* by node; NULL until one is needed (states.c) */
    sim_text targets; /* of the command that is being emitted */
    sim_set *lets;    /* parallel to the scenario's; empty: the name has no nodes yet */
    uint64_t **counts_by_node; /* by counter; NULL if its match has no `lets` (history.c) */
    lang_preemption *preemptions, *last_preemption;
    struct lang_hiding *hidings;       /* the `hide` lines so far, the newest first (hide.c) */
    sim_id drawn[SIM_SHAPE_NODES_MAX]; /* the order in which nodes get their places in a shape */
    sim_id places[SIM_SHAPE_NODES_MAX]; /* in the latest `cut SHAPE` */
    struct lang_effects *effects; /* NULL until a line is watched (effects/effects.c) */
    bool watches_effects;
    const lang_step *last_opened;
    sim_us step_began;
    sim_deferred deferred; /* see lang_complete_writes_before() */
    sim_set faulty_disks;               /* since their last `disk … ok` */
    sim_set parted[SIM_NODES_MAX + 1]; /* the links that a `partition` has cut, until healed */
    sim_set isolated[SIM_NODES_MAX + 1]; /* those that `isolate` has cut, by the isolated node */
    struct lang_laid_shape *laid_shapes; /* those that no `heal` has ended (cut_shape.c) */
};

extern const scenario_source lang_simulated_source; /* its self is a sim */

static inline const sim_view *lang_view(const lang_run *r, sim_id node)
{
    return r->source->view(r->self, node);
}

static inline const char *lang_name(const lang_run *r, sim_id node)
{
    return node ? r->s->config.names[node - 1] : "";
}

static inline bool lang_refuse(lang_run *r, const char *why)
{
    r->refusal = why;
    return false;
}

/* The lists of an `expect` event. */
enum { LANG_PARTS_MAX = 32 };
typedef struct lang_parts {
    const char *subjects[LANG_PARTS_MAX], *about[LANG_PARTS_MAX];
    const char *wanted[LANG_PARTS_MAX], *found[LANG_PARTS_MAX];
    char digits[LANG_PARTS_MAX][sizeof "18446744073709551615"];
    uint32_t n;
} lang_parts;

/* The trace says what was expected, and what was found. */
void lang_tell_expectation(lang_run *r, const char *condition, const char *actual, bool passed,
                           const lang_parts *parts);
/* Returns whether the last check of scenario_overrides has stopped the run with a violation. */
bool lang_fails_last_check(lang_run *r);

/* ---- interpreter.c: the parts of scenario_run(), as stepper.h describes them ---------- */

lang_run *lang_run_new(const scenario *s, sim *t, const volatile bool *stop,
                       scenario_outcome *out);
bool lang_run_setup(lang_run *r);
bool lang_step_open(lang_run *r, const lang_step *step);
bool lang_step_close(lang_run *r, bool done);
bool lang_step_run(lang_run *r, const lang_step *step);
bool lang_set_failure_aside(lang_run *r);
/* Call this between two steps.  next: NULL at the end of the run. */
void lang_complete_writes_before(lang_run *r, const lang_step *next);

/* ---- names.c ----------------------------------------------------------------------- */

/* A request was made, unless id is 0: its number is kept under its name. */
bool lang_keep_request(lang_run *r, const lang_args *a, uint64_t id);
/* Or NULL. */
static inline const char *lang_request_name(const lang_run *r, const lang_args *a)
{
    return a->request ? r->s->names[a->request - 1] : NULL;
}


/* ---- selectors.c ------------------------------------------------------------------- */

/* The nodes that are meant now.  others: those that are not in named.  False when there
 * are none; why then says it, unless NULL. */
bool lang_resolve(const lang_run *r, lang_nodes nodes, sim_set named, sim_set *out,
                  const char **why);
/* The same for a step, which is refused then. */
bool lang_find_nodes(lang_run *r, lang_nodes nodes, sim_set named, sim_set *out);
/* Whether the line has no selector, and no name of `let`, which come with LANG_NAMED. */
static inline bool lang_has_only_names(const lang_args *a)
{
    return !(a->nodes.words | a->to.words | a->filter.from.words | a->filter.to.words);
}
/* All that a step names: r->nodes, r->to, r->filter. */
bool lang_find(lang_run *r, const lang_args *a);
/* Both sides of a link.  `others` on one side excludes the nodes of the other side. */
bool lang_resolve_link(const lang_run *r, const lang_args *a, sim_set *from, sim_set *to,
                       const char **why);
sim_set lang_members(const lang_run *r); /* as the leader knows them, or all nodes */
sim_set lang_running_as(const lang_run *r, sim_role role); /* paused ones too */
sim_set lang_followers(const lang_run *r);
sim_id lang_leader(const lang_run *r);   /* of the highest term, not crashed; 0: none */

/* ---- match.c: how values read in a script ------------------------------------------ */

void lang_put_set(const lang_run *r, sim_set set, sim_text *out); /* n1 n2 */
void lang_field_show(const lang_run *r, const sim_field *f, sim_text *out);
/* Whether the event is one that the match means. */
bool lang_event_matches(lang_run *r, const lang_match *m, const sim_event *n);
bool lang_in_flight_matches(lang_run *r, const lang_match *m, const sim_queued_message *f);

/* ---- history.c --------------------------------------------------------------------- */

void lang_history_init(lang_run *r, sim_arena *arena);
bool lang_history_add(lang_run *r, const sim_event *n); /* true: a count has changed */
size_t lang_counts_by_node_n(const lang_run *r, size_t counter); /* the length of that array */
void lang_count(void *run, const sim_event *n); /* a sim_observer's function */

#endif
