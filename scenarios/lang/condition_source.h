/* condition_source.h - conditions outside a scenario, for example on a moment of a trace.
 *
 * Conditions read a cluster through a scenario_source.  A run supplies the simulator, and a
 * debugger supplies its model, so both share one parser and one evaluator.
 *
 *     scenario_query *q = scenario_query_new("n1 leader", &subject, &diags);
 *     while (q && !scenario_query_holds(q) && step(model, &event))
 *         scenario_query_observe(q, &event);
 *     scenario_query_free(q); */
#ifndef SCENARIOS_LANG_CONDITION_SOURCE_H
#define SCENARIOS_LANG_CONDITION_SOURCE_H
#include "scenarios/lang/scenario.h"

/* The calls mean the same as their namesakes in sim/sim.h.  Node ids start at 1. */
typedef struct scenario_source {
    const sim_view *(*view)(void *self, sim_id node); /* valid until the cluster moves */
    sim_lifecycle (*lifecycle)(void *self, sim_id node);
    uint64_t (*applied)(void *self, sim_id node);
    uint64_t (*durable)(void *self, sim_id node);
    /* Only term, kind and checksum are read. */
    bool (*entry)(void *self, sim_id node, uint64_t index, sim_entry *out);
    uint64_t (*queue_length)(void *self);
    /* Only id and message are read. */
    bool (*queue_next)(void *self, uint64_t *cursor, sim_queued_message *out);
    const char *(*message_type)(void *self, const sim_message *m);
    /* Each field but the term.  Any value can be given as text, as a scenario writes it. */
    void (*message_fields)(void *self, const sim_message *m, sim_field_fn *fn, void *to);

    /* ---- optional: a condition that needs a missing call is refused when it is parsed ---- */

    uint64_t (*role_changes)(void *self, sim_id node);
    uint64_t (*sessions)(void *self, sim_id node);
    void (*app_show)(void *self, sim_id node, sim_text *out);
    uint64_t (*match)(void *self, sim_id leader, sim_id follower);
    const char *(*violation)(void *self); /* the violated invariant, or NULL */
    /* The newest request of this name.  False: there is none yet. */
    bool (*request)(void *self, const char *name, sim_request *out);

    /* Optional: without it, `all applied equal` compares only the indexes. */
    uint64_t (*app_hash)(void *self, sim_id node);
    /* Optional: an index up to which two logs are known to be equal, to speed up `logs equal`.
     */
    uint64_t (*agreed)(void *self, sim_id a, sim_id b);
    /* Optional: the SIM_STATE_ bits that a recording leaves open.  Neither a condition on such
     * a value nor its negation holds. */
    uint32_t (*unknown)(void *self, sim_id node);
    /* Optional: as sim_library_unapplied(), for `applied` and `state`. */
    uint64_t (*unapplied)(void *self, sim_id node);
    /* Optional: as sim_discarded_by(), for `has`. */
    uint64_t (*discarded_by)(void *self, sim_id node, uint64_t index);
    /* Optional: whether any message can get through.  Without it, `leader` needs no quorum. */
    bool (*is_linked)(void *self, sim_id from, sim_id to);
} scenario_source;

/* What a query is about.  Everything that it points to must outlive the query. */
typedef struct scenario_subject {
    const scenario_source *source;
    void *self;
    const char *const *nodes, *const *requests;
    /* Message types besides the native ones.  If there are any, fields are not checked. */
    const char *const *types;
    uint32_t nodes_n, requests_n, types_n;
    /* The names that `let` gives.  Each gets its nodes when the query observes that command. */
    const char *const *lets;
    uint32_t lets_n;
    sim_sites sites;
    bool is_only_tried; /* its mistakes are not shown, so no better hints are sought */
} scenario_subject;

typedef struct scenario_query scenario_query;

/* Parses what can follow `await`, and also an event's kind or a link alone.  NULL if mistakes
 * were added to diags. */
scenario_query *scenario_query_new(const char *text, const scenario_subject *subject,
                                   scenario_diagnostics *diags);
/* What a line of a run would know of the lines before it. */
typedef struct scenario_query_past {
    const char *request_name;
    uint64_t request; /* the number of that request */
    uint64_t
        leaders_last; /* the leader's last index when the line began; UINT64_MAX: none led */
} scenario_query_past;
/* The condition of a line such as "await n1 leader within 5s", on a cluster whose nodes it
 * calls n1, n2 and so on.  It counts no events.  NULL if the line has a mistake. */
scenario_query *scenario_query_of_line(const char *line, const sim *t,
                                       scenario_query_past past);
void scenario_query_free(scenario_query *q); /* NULL is fine */
/* Call it after the source has taken the event.  `sent` and `event` count observed events.
 * Returns whether a count or the nodes of a name have changed. */
bool scenario_query_observe(scenario_query *q, const sim_event *event);
/* Restarts the counts, as a new section does. */
void scenario_query_reset(scenario_query *q);
/* The nodes that `leader`, `followers` or a name of `let` means now, which may be none.  False:
 * the word is none of these. */
bool scenario_query_select(const scenario_query *q, const char *word, sim_set *out);
bool scenario_query_holds(scenario_query *q);
/* Whether it holds by an event or a message that has come since the last call, as `event drop`
 * does at each drop.  A condition with a number of times has none. */
bool scenario_query_has_new_match(scenario_query *q);
/* Whether the last scenario_query_holds() was false and met an unknown value. */
bool scenario_query_is_unknown(const scenario_query *q);
/* Appends the actual values, in the words of the condition. */
void scenario_query_actual(scenario_query *q, sim_text *out);

#endif
