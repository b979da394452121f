/* logged_obstacles.c - see traces/model/server_logs/logged_obstacles.h. It reads the events
 * from the latest to the oldest. */
#include "traces/model/server_logs/logged_obstacles.h"

#include "traces/model/server_logs/origin.h"
#include "traces/model/typed_fields.h"

#include <assert.h>

typedef struct later_events { /* what follows the event that is being read */
    sim_set restarted, stopped, campaigned;
    sim_set moved_on;     /* to a higher term, or away from their leader */
    sim_set reconfigured; /* have logged a list of voters */
    sim_set voters;       /* the latest list, or 0 */
    sim_set reached[SIM_NODES_MAX + 1];
} later_events;

static void read_event(later_events *later, const trace_event *e)
{
    const sim_set own = sim_one(e->node_id);
    if (e->kind == SIM_EVENT_RESTART) {
        later->restarted |= own;
    } else if (e->kind == SIM_EVENT_CRASH) {
        later->stopped |= own;
    } else if (e->kind == SIM_EVENT_TERM || trace_observes(e, SIM_OBSERVED_NO_LEADER)) {
        later->moved_on |= own;
    } else if (trace_campaigns(e)) {
        later->campaigned |= own;
    } else if (e->kind == SIM_EVENT_CONFIG) {
        later->reconfigured |= own;
        later->voters = later->voters ? later->voters : e->as->config.now.voters;
    } else if (e->kind == SIM_EVENT_DELIVER && trace_envelope_of(e)->reply &&
               trace_envelope_of(e)->head.from) {
        later->reached[e->node_id] |= sim_one(trace_envelope_of(e)->head.from);
    } else if (trace_observes(e, SIM_OBSERVED_REACHABLE) && e->as->text.peer) {
        later->reached[e->node_id] |= sim_one(e->as->text.peer);
    }
}

static bool still_applies(const later_events *later, const trace_event *note)
{
    const sim_id id = note->node_id, peer = note->as->text.peer;
    const sim_observation what = note->as->text.observed;
    if (sim_has(later->restarted, id) || (peer && what != SIM_OBSERVED_NOT_MEMBER &&
                                          later->voters && !sim_has(later->voters, peer)))
        return false;
    if (what == SIM_OBSERVED_UNREACHABLE)
        return !peer || !sim_has(later->reached[id] | later->restarted, peer);
    if (what == SIM_OBSERVED_REFUSED || what == SIM_OBSERVED_NO_QUORUM)
        return !sim_has(later->moved_on | later->campaigned, id);
    if (what == SIM_OBSERVED_NOT_MEMBER || what == SIM_OBSERVED_CANNOT_CAMPAIGN)
        return !sim_has(later->reconfigured | (peer ? 0 : later->campaigned), id);
    return true;
}

const char *trace_obstacle_topic(const trace_event *note)
{
    static const char *const usual[SIM_OBSERVED_COUNT] = {
        [SIM_OBSERVED_UNREACHABLE] = "an unreachable server",
        [SIM_OBSERVED_SLOW_DISK] = "a slow sync",
        [SIM_OBSERVED_NOT_MEMBER] = "a server that is no voter",
        [SIM_OBSERVED_STOPPING] = "a shutdown",
        [SIM_OBSERVED_TRANSFER] = "a planned transfer",
    };
    assert(trace_observes_obstacle(note));
    if (*trace_or_empty(note->as->text.topic))
        return note->as->text.topic;
    return usual[note->as->text.observed] ? usual[note->as->text.observed] : "another problem";
}

static bool have_same_topic(const trace_event *a, const trace_event *b)
{
    return strcmp(trace_obstacle_topic(a), trace_obstacle_topic(b)) == 0;
}

/* One server's report that a peer is unreachable stands for all. */
static bool have_same_subject(const trace_event *a, const trace_event *b)
{
    const sim_observation what = a->as->text.observed;
    return what == b->as->text.observed && a->as->text.peer == b->as->text.peer &&
           (what == SIM_OBSERVED_UNREACHABLE ||
            (a->node_id == b->node_id && have_same_topic(a, b)));
}

static void add_unless_repeated(trace_obstacles *found, const trace_event *note,
                                bool (*are_alike)(const trace_event *, const trace_event *))
{
    for (uint32_t i = 0; i < found->n; i++) {
        /* "cannot reach s1: connection refused" says more than a later "cannot reach s1". */
        if (trace_note_adds_error(note, found->at[i])) {
            found->at[i] = found->at[--found->n];
            add_unless_repeated(found, note, are_alike);
            return;
        }
        if (are_alike(note, found->at[i]))
            return;
    }
    if (found->n < TRACE_OBSTACLES_MAX)
        found->at[found->n++] = note;
}

static bool have_same_topic_and_servers(const trace_event *a, const trace_event *b)
{
    return a->node_id == b->node_id && a->as->text.peer == b->as->text.peer &&
           have_same_topic(a, b);
}

bool trace_topic_is_among(const trace_obstacles *found, uint32_t n, const trace_event *note)
{
    assert(n <= found->n);
    for (uint32_t i = 0; i < n; i++)
        if (have_same_topic(found->at[i], note))
            return true;
    return false;
}

/* In a full list, a new topic replaces a repeated one. */
static void add_observation(trace_obstacles *found, const trace_event *note)
{
    if (found->n == TRACE_OBSTACLES_MAX && !trace_topic_is_among(found, found->n, note))
        for (uint32_t i = found->n - 1; i && found->n == TRACE_OBSTACLES_MAX; i--)
            if (trace_topic_is_among(found, i, found->at[i]))
                found->at[i] = found->at[--found->n];
    add_unless_repeated(found, note, have_same_topic_and_servers);
}

static trace_obstacles oldest_first(trace_obstacles found)
{
    for (uint32_t i = 1; i < found.n; i++) {
        for (uint32_t k = i; k && found.at[k] < found.at[k - 1]; k--) {
            const trace_event *moved = found.at[k];
            found.at[k] = found.at[k - 1];
            found.at[k - 1] = moved;
        }
    }
    return found;
}

trace_obstacles trace_present_obstacles(const trace *t, uint64_t after, uint64_t earliest_us,
                                        uint64_t last)
{
    later_events later = {0};
    trace_obstacles found = {0};
    assert(last <= t->events_n);
    for (uint64_t seq = last; seq > after; seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (e->at_us < earliest_us || e->kind == SIM_EVENT_SECTION)
            break;
        if (!e->node_id)
            continue;
        read_event(&later, e);
        if (!trace_observes_obstacle(e) || e->as->text.observed >= SIM_OBSERVED_STOPPING)
            continue;
        /* That a server is down says more than that it cannot be reached. */
        const bool involves_stopped =
            trace_observes(e, SIM_OBSERVED_UNREACHABLE) &&
            (sim_has(later.stopped, e->node_id) ||
             (e->as->text.peer && sim_has(later.stopped, e->as->text.peer)));
        if (!involves_stopped && still_applies(&later, e))
            add_unless_repeated(&found, e, have_same_subject);
    }
    return oldest_first(found);
}

/* Refusals and a lost quorum are parts of the change itself. */
static bool may_precede_change(const trace_event *e)
{
    return trace_observes_obstacle(e) && !trace_observes(e, SIM_OBSERVED_REFUSED) &&
           !trace_observes(e, SIM_OBSERVED_NO_QUORUM) &&
           !trace_observes(e, SIM_OBSERVED_CANNOT_CAMPAIGN);
}

/* What a replaced leader logs until it steps down counts for the end of its own leadership. */
static bool is_about_end(const trace_event *note, const trace_leadership *previous)
{
    return previous && note->node_id == previous->leader && previous->resigned &&
           note < previous->resigned;
}

trace_obstacles trace_obstacles_before_end(const trace *t, const trace_leadership *leadership,
                                           const trace_leadership *previous)
{
    const trace_event *ended = leadership->ended, *resigned = leadership->resigned;
    later_events later = {0};
    trace_obstacles found = {0};
    if (!ended || leadership->reason == TRACE_CLUSTER_ENDED)
        return found;
    /* A blocked leader logs its slow sync only after its followers have left. */
    if (resigned && resigned > ended && resigned->at_us - ended->at_us <= TRACE_LEAD_UP_US)
        for (const trace_event *e = resigned; e > ended; e--)
            if (e->node_id == leadership->leader && may_precede_change(e) &&
                !trace_observes(e, SIM_OBSERVED_TRANSFER))
                add_observation(&found, e);
    const trace_event *bound = previous ? previous->ended : NULL;
    bound = trace_was_elected(leadership) ? leadership->began : bound;
    /* A restart may come long after the failure. */
    const bool died = leadership->reason == TRACE_RESTARTED && leadership->last_seen;
    const uint64_t end_us = (died ? leadership->last_seen : ended)->at_us;
    for (uint64_t seq = ended->seq - 1; seq > (bound ? bound->seq : 0); seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (e->at_us + TRACE_LEAD_UP_US < end_us || e->kind == SIM_EVENT_SECTION)
            break;
        if (!e->node_id)
            continue;
        read_event(&later, e);
        if (may_precede_change(e) && still_applies(&later, e) && !is_about_end(e, previous))
            add_observation(&found, e);
    }
    return oldest_first(found);
}

trace_obstacles trace_obstacles_during(const trace_event *from, const trace_event *until)
{
    trace_obstacles found = {0};
    assert(from <= until);
    for (const trace_event *e = until; e > from; e--)
        if (trace_observes_obstacle(e) && !trace_observes(e, SIM_OBSERVED_REFUSED) &&
            e->as->text.observed < SIM_OBSERVED_STOPPING)
            add_unless_repeated(&found, e, have_same_subject);
    return oldest_first(found);
}
