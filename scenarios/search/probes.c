/* probes.c - see probes.h. */
#include "scenarios/search/probes.h"
#include "scenarios/search/own_timers.h"
#include "sim/outstanding.h"

#include <assert.h>
#include <string.h>

/* docs/reference/search.md states these bounds. */
enum {
    LEADER_TIMEOUTS = 10,
    ELECTION_TIMEOUTS = 50,
    TIMEOUT_MIN_US = 300000, /* libraries have pauses of their own, whatever the option says */
};

static sim_us longer(sim_us a, sim_us b)
{
    return a > b ? a : b;
}

static sim_us timeout_of(const sim *t)
{
    return longer(sim_node_options_of(t, 1)->election_timeout.high, TIMEOUT_MIN_US);
}

/* ---- bounds ------------------------------------------------------------------------------ */

/* The last deadline of any timer. */
static sim_us latest_timer(const sim *t)
{
    sim_us latest = sim_now(t);
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        for (sim_timer timer = 0; timer < SIM_TIMER_COUNT; timer++)
            if (sim_deadline(t, id, timer) != SIM_US_MAX)
                latest = longer(latest, sim_deadline(t, id, timer));
    return latest;
}

/* How long healed faults still have an effect: on timers, connections, messages and disks. */
static sim_us backlog(const sim *t)
{
    sim_us end = longer(latest_timer(t), sim_now(t) + timeout_of(t)) - timeout_of(t);
    sim_queued_message queued;
    for (uint64_t cursor = 0; sim_queue_next(t, &cursor, &queued);)
        end = longer(end, queued.due);
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        end = longer(end, sim_disk_idle_at(t, id));
    return longer(end, sim_connections_recover_at(t)) - sim_now(t);
}

/* A simple leader needs a heartbeat and two round trips for each entry, one to find that the
 * follower lacks it and one to send it. */
static sim_us time_to_send_log(const sim *t)
{
    enum { SNAPSHOT_BYTES = 400, SNAPSHOT_BYTES_PER_ENTRY = 20 };
    const sim_options *o = sim_node_options_of(t, 1);
    uint64_t entries = 0;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        entries = longer(entries, sim_view_of(t, id)->last.index);
    const uint64_t chunks =
        (SNAPSHOT_BYTES + SNAPSHOT_BYTES_PER_ENTRY * entries) / o->snapshot_chunk;
    return (entries + chunks) * (o->heartbeat + 4 * search_hop_time(t, o));
}

static sim_us leader_time(const sim *t, const search_move *probe)
{
    if (probe->verb == MOVE_PROBE_ADD && !sim_has(search_majority_of(t).present, probe->other))
        return SEARCH_MINUTE; /* each library decides when it gives up on an absent server */
    if (search_has_own_timers(t))
        return SEARCH_MINUTE; /* the options need not be the library's timeouts */
    /* A client may ask each node twice before it asks the leader (sim/client/session.c). */
    const uint64_t attempts = probe->verb == MOVE_PROBE_WRITE ? 2 * sim_nodes(t) + 2 : 0;
    return (LEADER_TIMEOUTS + attempts) * timeout_of(t) + backlog(t) + time_to_send_log(t);
}

/* A leader answers a read only after it has committed an entry of its term (thesis 6.4).  The
 * other goals with a fixed time need no long log to be sent. */
static bool is_read_behind_long_log(const sim *t, const search_move *probe)
{
    const sim_view *l = probe->verb == MOVE_PROBE_READ ? sim_view_of(t, probe->node) : NULL;
    return l && l->commit < l->last.index && time_to_send_log(t) > search_probe_time(probe);
}

/* Votes rarely split, and no server with an outdated membership disrupts them (thesis 4.2.3).
 */
static bool elections_are_quick(const sim *t)
{
    const sim_options *o = sim_node_options_of(t, 1);
    const sim_view *first = NULL;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++) {
        const sim_view *v = sim_view_of(t, id);
        if (sim_lifecycle_of(t, id) == SIM_CRASHED || !sim_has(v->voters | v->outgoing, id))
            continue;
        first = first ? first : v;
        if (v->voters != first->voters || v->outgoing != first->outgoing)
            return false;
    }
    /* If the higher node wins each tie, a lower one with the newest log can need many tries. */
    return !sim_engine_of(t)->leaders_ordered_by_node &&
           10 * search_hop_time(t, o) <= o->election_timeout.high - o->election_timeout.low;
}

sim_us search_choose_wait(const sim *t, const search_move *probe, search_patience patience)
{
    sim_us wait = SEARCH_MINUTE;
    if (patience == PATIENCE_FOR_LEADER) /* an election or two may come first */
        wait = leader_time(t, probe) + 2 * timeout_of(t);
    else if (patience == PATIENCE_FOR_ELECTIONS && elections_are_quick(t))
        wait = leader_time(t, probe) + ELECTION_TIMEOUTS * timeout_of(t);
    return wait < SEARCH_MINUTE ? (wait / SEARCH_SECOND + 1) * SEARCH_SECOND : SEARCH_MINUTE;
}

/* ---- waiting ----------------------------------------------------------------------------- */

static uint64_t all_role_changes(const sim *t)
{
    uint64_t sum = 0;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        sum += sim_role_changes(t, id);
    return sum;
}

search_move search_finish_probe(const sim *t, uint64_t request)
{
    sim_request write;
    if (!sim_request_of(t, request, &write) || write.status != SIM_STATUS_PENDING)
        return (search_move){0};
    return (search_move){.verb = MOVE_PROBE_FINISH, .node = write.node, .entry = write.point};
}

search_move search_effect_probe(const sim *t, sim_id leader)
{
    const sim_view *l = sim_view_of(t, leader);
    return (search_move){
        .verb = MOVE_PROBE_EFFECT, .node = leader, .nodes = l->voters, .learners = l->learners};
}

search_wait search_wait_begin(const sim *t, const search_move *probe)
{
    const bool is_variable = search_wait_is_variable(probe->verb);
    const sim_id leader = search_newest_leader(t);
    return (search_wait){.probe = *probe,
                         .last_index = leader ? sim_view_of(t, leader)->last.index : 0,
                         .began_seq = sim_seq(t),
                         .term = probe->node ? sim_view_of(t, probe->node)->term : 0,
                         .role_changes = all_role_changes(t),
                         .has_rival = sim_client_is_waiting(t),
                         .is_behind_long_log = is_read_behind_long_log(t, probe),
                         .began = sim_now(t),
                         .within = search_probe_time(probe),
                         .leader_time = is_variable ? leader_time(t, probe) : 0,
                         .quick_elections = is_variable && elections_are_quick(t)};
}

static sim_request request_of(const sim *t, const search_wait *wait)
{
    sim_request found;
    return sim_request_of(t, wait->request, &found)
               ? found
               : (sim_request){.status = SIM_STATUS_PENDING};
}

static bool leads(const sim *t, sim_id id)
{
    return sim_view_of(t, id)->role == SIM_LEADER;
}

sim_set search_not_following(const sim *t, sim_set nodes, sim_id leader)
{
    for (sim_id id = 0; leader && (id = sim_next(nodes, id));)
        if (id == leader || (!leads(t, id) && sim_view_of(t, id)->leader == leader &&
                             sim_lifecycle_of(t, id) != SIM_CRASHED))
            nodes &= ~sim_one(id);
    return nodes;
}

static bool is_joint(const sim *t, sim_id leader, const search_move *m)
{
    return leader && sim_view_of(t, leader)->voters == m->nodes &&
           sim_view_of(t, leader)->outgoing == m->outgoing;
}

/* NULL if the probe has no line with this command. */
static scenario_query *condition_of(const sim *t, const search_wait *wait, const char *command)
{
    sim_text line = {0};
    if (!search_move_write_line(&wait->probe, command, &line))
        return NULL;
    const scenario_query_past past = {"probe", wait->request,
                                      wait->last_index ? wait->last_index : UINT64_MAX};
    scenario_query *condition = scenario_query_of_line(line.at, t, past);
    sim_text_free(&line);
    assert(condition);
    return condition;
}

scenario_query *search_wait_condition(const sim *t, const search_wait *wait)
{
    scenario_query *awaited = condition_of(t, wait, "await ");
    return awaited ? awaited : condition_of(t, wait, "never ");
}

bool search_wait_is_over(const sim *t, const search_wait *wait)
{
    scenario_query *awaited = search_wait_condition(t, wait);
    const bool is_over = scenario_query_holds(awaited);
    scenario_query_free(awaited);
    return is_over;
}

bool search_wait_is_refused(const sim *t, const search_wait *wait)
{
    if (request_of(t, wait).status == SIM_STATUS_PENDING)
        return false;
    scenario_query *expected = condition_of(t, wait, "expect ");
    const bool is_refused = expected && !scenario_query_holds(expected);
    scenario_query_free(expected);
    return is_refused;
}

typedef struct longer_wait {
    const sim *cluster;
    scenario_query *awaited;
    uint64_t last_step;
} longer_wait;

static bool longer_wait_ends(void *self)
{
    const longer_wait *w = self;
    return sim_steps(w->cluster) >= w->last_step || scenario_query_holds(w->awaited);
}

bool search_wait_longer(sim *t, const search_wait *wait)
{
    assert(wait->within < SEARCH_MINUTE);
    longer_wait w = {t, search_wait_condition(t, wait), sim_steps(t) + SEARCH_LONGER_STEPS};
    sim_stop_on(t, NULL);
    const bool has_come =
        sim_await(t, SEARCH_MINUTE - wait->within, longer_wait_ends, &w, NULL) &&
        scenario_query_holds(w.awaited);
    scenario_query_free(w.awaited);
    return has_come && !search_wait_is_refused(t, wait);
}

/* ---- excuses ----------------------------------------------------------------------------- */

/* While a new server catches up, the pending change is not yet visible in the log.  Other
 * libraries may also abort a transfer, for example after a lost message (thesis 3.10). */
static bool may_abort_transfer(const sim *t, const char *answer)
{
    return sim_engine_of(t) != &sim_engine_native || strcmp(answer, "change_in_progress") == 0;
}

/* A server that was removed may have just the snapshot's entries, while a late reply makes the
 * leader that adds it again believe that it has fewer. */
static bool may_need_snapshot(const sim *t, sim_id id, uint64_t index)
{
    const sim_view *v = sim_view_of(t, id);
    return v->commit < index || (v->commit == index && !sim_has(search_members(v), id));
}

/* Some libraries let a server refuse a snapshot whose membership lacks it.  A new server then
 * waits until the application takes a newer snapshot. */
static bool awaits_newer_snapshot(const sim *t, sim_set present)
{
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++) {
        const sim_view *v = sim_view_of(t, id);
        const sim_set members = search_members(v) & present;
        for (sim_id other = 0; (other = sim_next(members, other));)
            if (v->snapshot.index && v->snapshot.index < v->config_index &&
                may_need_snapshot(t, other, v->snapshot.index))
                return true;
    }
    return false;
}

/* A clock that a starting scenario has set far back still holds up its node's timers. */
static bool has_delayed_timer(const sim *t)
{
    return latest_timer(t) > sim_now(t) + 2 * sim_node_options_of(t, 1)->election_timeout.high;
}

/* ---- symptoms ---------------------------------------------------------------------------- */

/* The title, the cause, and the texts for people. */
/* clang-format off */
static const search_symptom no_leader = {"no progress",
    "no leader is elected",
    "no leader is elected",
    "no leader is elected"};
static const search_symptom no_write = {"no progress",
    "a write is never answered",
    "a write is never answered",
    "a write is not answered"};
static const search_symptom no_finish = {"no progress",
    "a write in the leader s log is never answered",
    "a write in the leader's log is never answered",
    "a write in the leader's log is not answered"};
static const search_symptom no_follower_write = {"no progress",
    "a write at a follower is never answered",
    "a write at a follower is never answered",
    "a write at a follower is not answered"};
static const search_symptom no_catch_up = {"no progress",
    "a member never catches up",
    "a member never catches up",
    "a member does not catch up"};
static const search_symptom unknown_leader = {"no progress",
    "a member never learns its leader",
    "a member never learns its leader",
    "a member does not learn its leader"};
static const search_symptom stays_joint = {"no progress",
    "a joint configuration never ends",
    "a joint configuration never ends",
    "a joint configuration does not end"};
static const search_symptom no_change = {"no progress",
    "a membership change is never answered",
    "a membership change is never answered",
    "a membership change is not answered"};
static const search_symptom no_read = {"no progress",
    "a read is never answered",
    "a read is never answered", NULL};
static const search_symptom no_follower_read = {"no progress",
    "a read at a follower is never answered",
    "a read at a follower is never answered", NULL};
static const search_symptom no_transfer = {"no progress",
    "a leadership transfer under a load of writes fails",
    "a leadership transfer under a load of writes fails", NULL};
static const search_symptom open_transfer = {"no progress",
    "a leadership transfer under a load of writes neither succeeds nor fails",
    "a leadership transfer under a load of writes neither succeeds nor fails", NULL};
static const search_symptom no_handover = {"no progress",
    "a leadership transfer to an up to date voter fails",
    "a leadership transfer to an up-to-date voter fails", NULL};
static const search_symptom no_busy_handover = {"no progress",
    "a leadership transfer right after a write fails although no message is lost",
    "a leadership transfer right after a write fails, although no message is lost", NULL};
static const search_symptom isolated_leader = {"no progress",
    "an isolated leader does not step down",
    "an isolated leader does not step down", NULL};
static const search_symptom unheard_leader = {"no progress",
    "a leader that hears no quorum does not step down",
    "a leader that hears no quorum does not step down", NULL};
static const search_symptom refused_read = {"request refused",
    "an idle leader refuses a read",
    "an idle leader refuses a read", NULL};
static const search_symptom refused_follower_read = {"request refused",
    "a follower of an idle leader refuses a read",
    "a follower of an idle leader refuses a read", NULL};
static const search_symptom refused_change = {"request refused",
    "an idle leader refuses a valid membership change",
    "an idle leader refuses a valid membership change", NULL};
static const search_symptom no_effect = {"change without effect",
    "a membership change succeeds but the members stay the same",
    "a membership change succeeds, but the members stay the same", NULL};
static const search_symptom deposed = {"leader deposed",
    "a leader loses its office although its links to a quorum are intact",
    "a leader loses its office, although its links to a quorum are intact", NULL};
/* clang-format on */

bool search_symptom_is_wide(const char *cause)
{
    static const search_symptom *const wide[] = {
        &no_write,         &no_finish,      &no_follower_write,
        &no_catch_up,      &unknown_leader, &stays_joint,
        &no_change,        &no_read,        &no_follower_read,
        &no_transfer,      &open_transfer,  &no_handover,
        &no_busy_handover, &refused_read,   &refused_follower_read,
        &refused_change,   &deposed,
    };
    for (size_t i = 0; i < sizeof wide / sizeof(const search_symptom *); i++)
        if (strcmp(wide[i]->cause, cause) == 0)
            return true;
    return false;
}

static bool is_isolated(const sim *t, sim_id id)
{
    for (sim_id other = 1; other <= (sim_id)sim_nodes(t); other++)
        if (other != id && (sim_reachable(t, id, other) || sim_reachable(t, other, id)))
            return false;
    return true;
}

/* A server that has missed its removal keeps deposing leaders (thesis 4.2.3).  Then there are
 * moments without one, and a wait that also names that server ends at any of them. */
static bool has_unaware_removed_voter(const sim *t, sim_set present)
{
    const sim_view *newest = sim_view_of(t, 1);
    for (sim_id id = 2; id <= (sim_id)sim_nodes(t); id++)
        if (sim_view_of(t, id)->commit > newest->commit)
            newest = sim_view_of(t, id);
    const sim_set removed = present & ~search_members(newest);
    for (sim_id id = 0; (id = sim_next(removed, id));)
        if (sim_has(sim_view_of(t, id)->voters | sim_view_of(t, id)->outgoing, id))
            return true;
    return false;
}

/* For the probes that any leader can satisfy. */
static const search_symptom *cluster_symptom(const sim *t, const search_move *m,
                                             sim_set present)
{
    const sim_id leader = search_leader_among(t, present);
    if (m->verb == MOVE_PROBE_FOLLOW && !leader && has_unaware_removed_voter(t, present))
        return NULL;
    if (!leader)
        return &no_leader;
    const sim_view *l = sim_view_of(t, leader);
    if (m->verb == MOVE_PROBE_WRITE)
        return &no_write;
    if (m->verb == MOVE_PROBE_CATCH_UP)
        return search_members(l) & ~present ? NULL : &no_catch_up;
    if (m->verb == MOVE_PROBE_LEAVE_JOINT)
        return is_joint(t, leader, m) ? &stays_joint : NULL;
    assert(m->verb == MOVE_PROBE_FOLLOW);
    const sim_id first = sim_next(search_not_following(t, m->nodes, leader), 0);
    return first && sim_has(search_members(l) & present, first) ? &unknown_leader : NULL;
}

/* Some libraries wait only one heartbeat interval for the replies that confirm a read. */
static bool may_time_out(const sim *t, const search_wait *wait)
{
    const sim_options *o = sim_node_options_of(t, 1);
    const char *answer = request_of(t, wait).answer;
    return answer && strcmp(answer, "timeout") == 0 &&
           2 * sim_slowest_latency(t) > o->heartbeat;
}

static const search_symptom *read_symptom(const sim *t, const search_wait *wait)
{
    const sim_view *v = sim_view_of(t, wait->probe.node);
    if (v->term != wait->term || all_role_changes(t) != wait->role_changes)
        return NULL;
    if (search_wait_is_refused(t, wait) && may_time_out(t, wait))
        return NULL;
    if (search_wait_is_refused(t, wait))
        return v->role == SIM_LEADER ? &refused_read : &refused_follower_read;
    return v->role == SIM_LEADER ? &no_read : &no_follower_read;
}

static const search_symptom *change_symptom(const sim *t, const search_wait *wait)
{
    if (!search_wait_is_refused(t, wait))
        return &no_change;
    /* Only for `reconfigure` is it unknown whether the request changes anything. */
    const char *answer = request_of(t, wait).answer;
    return wait->probe.verb == MOVE_PROBE_RECONFIGURE && sim_equals(answer, "already_member")
               ? NULL
               : &refused_change;
}

static const search_symptom *transfer_symptom(const sim *t, const search_wait *wait)
{
    const sim_request request = request_of(t, wait);
    if (request.status == SIM_STATUS_PENDING)
        return &open_transfer;
    return may_abort_transfer(t, request.answer) ? NULL : &no_transfer;
}

/* A leader that is no voter any more may never learn what became of its last entries. */
static const search_symptom *proposal_symptom(const sim *t, const search_wait *wait)
{
    const sim_view *v = sim_view_of(t, wait->probe.node);
    if (v->term != wait->term)
        return NULL;
    /* A leader that another write has just filled up drops a forwarded one without a reply. */
    if (v->role != SIM_LEADER)
        return wait->probe.verb == MOVE_PROBE_PROPOSE && !wait->has_rival &&
                       all_role_changes(t) == wait->role_changes
                   ? &no_follower_write
                   : NULL;
    /* A later leader may have removed it, and then sends it nothing that would depose it. */
    const sim_id newest = search_newest_leader(t);
    if (!sim_has(v->voters, wait->probe.node) ||
        (newest && !sim_has(search_members(sim_view_of(t, newest)), wait->probe.node)))
        return NULL;
    return request_of(t, wait).point.index ? &no_finish : &no_write;
}

static const search_symptom *symptom_of(const sim *t, const search_wait *wait,
                                        search_majority majority)
{
    const search_move *m = &wait->probe;
    const search_verb verb = m->verb;
    const bool still_leads =
        m->node && leads(t, m->node) && sim_view_of(t, m->node)->term == wait->term;
    /* A pending membership change may have made an absent node necessary in the meantime. */
    const bool healed = majority.present && !majority.has_cuts;
    /* `await probe ok` also fails if the application has answered with an error. */
    if (verb == MOVE_PROBE_WRITE && request_of(t, wait).status == SIM_STATUS_OK)
        return NULL;
    if (verb == MOVE_PROBE_RESIGN && search_is_fair(t, m))
        return is_isolated(t, m->node) ? &isolated_leader : &unheard_leader;
    if (verb == MOVE_PROBE_STAY || verb == MOVE_PROBE_REJOIN)
        return &deposed;
    if (verb == MOVE_PROBE_ADD)
        return still_leads && (healed || search_limits_catch_up(t)) ? &no_change : NULL;
    if (verb == MOVE_PROBE_RESIGN || !(verb == MOVE_PROBE_WRITE ? majority.present : healed))
        return NULL;
    if (verb == MOVE_PROBE_READ)
        return still_leads && !wait->is_behind_long_log ? &no_read : NULL;
    if (verb == MOVE_PROBE_ANSWER || verb == MOVE_PROBE_REDIRECT)
        return read_symptom(t, wait);
    if (search_is_change_probe(verb))
        return still_leads ? change_symptom(t, wait) : NULL;
    if (verb == MOVE_PROBE_EFFECT)
        return still_leads ? &no_effect : NULL;
    if (verb == MOVE_PROBE_TRANSFER)
        return transfer_symptom(t, wait);
    if (verb == MOVE_PROBE_FINISH || verb == MOVE_PROBE_PROPOSE)
        return proposal_symptom(t, wait);
    if (verb == MOVE_PROBE_HANDOVER || verb == MOVE_PROBE_BUSY_HANDOVER)
        return verb == MOVE_PROBE_HANDOVER ? &no_handover : &no_busy_handover;
    return cluster_symptom(t, m, majority.present);
}

bool search_leader_is_overdue(const sim *t, const search_wait *wait)
{
    const sim_id leader = search_leader_among(t, search_majority_of(t).present);
    return leader &&
           longer(sim_role_since(t, leader), wait->began) + wait->leader_time <= sim_now(t);
}

static bool is_overdue(const sim *t, const search_wait *wait)
{
    if (!search_wait_is_variable(wait->probe.verb) || wait->within >= SEARCH_MINUTE ||
        search_wait_is_refused(t, wait))
        return true;
    return search_leader_is_overdue(t, wait) ||
           (wait->quick_elections && elections_are_quick(t) &&
            wait->within >= wait->leader_time + ELECTION_TIMEOUTS * timeout_of(t));
}

search_stall search_stall_of(const sim *t, const search_wait *wait)
{
    const search_majority majority = search_majority_of(t);
    /* A library may take its time to shut down after an earlier storage error. */
    if (awaits_newer_snapshot(t, majority.present) || has_delayed_timer(t) ||
        sim_halted_since(t, wait->began_seq))
        return (search_stall){0};
    const search_symptom *symptom = symptom_of(t, wait, majority);
    if (symptom && !is_overdue(t, wait))
        return (search_stall){.needs_more_time = true};
    return (search_stall){.symptom = symptom};
}
