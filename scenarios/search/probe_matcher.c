/* probe_matcher.c - see probe_matcher.h. */
#include "scenarios/search/probe_matcher.h"
#include "scenarios/search/own_timers.h"
#include "sim/outstanding.h"

#include <string.h>

static bool is_fair(const sim *t, search_verb verb, sim_id node, sim_id other)
{
    return search_is_fair(t, &(search_move){.verb = verb, .node = node, .other = other});
}

/* ---- requests ---------------------------------------------------------------------------- */

static search_verb read_probe(const sim *t, sim_id node)
{
    const bool answers = sim_view_of(t, node)->role == SIM_LEADER ||
                         sim_engine_of(t)->can & SIM_CAN_FOLLOWER_READS;
    const search_verb verb = answers ? MOVE_PROBE_ANSWER : MOVE_PROBE_REDIRECT;
    return is_fair(t, verb, node, 0) ? verb : MOVE_PROBE_READ;
}

/* Only the command's text shows whether it adds a learner, and which voters it wants. */
static search_move with_wanted_members(const sim *t, search_move change, const char *text)
{
    for (size_t len; (len = strcspn(text, " ")); text += len + strspn(text + len, " ")) {
        if (strncmp(text, "at ", len + 1) == 0 || strncmp(text, "as ", len + 1) == 0)
            break;
        if (strncmp(text, "learner ", len + 1) == 0) {
            change.learners = sim_one(change.other);
            break;
        }
        const sim_id named = sim_node_named(t, text, len);
        if (named && change.verb == MOVE_PROBE_RECONFIGURE)
            change.nodes |= sim_one(named);
    }
    return change;
}

/* The probe that the command begins, if that is fair; not a probe if it begins none. */
static search_move probe_begun_by(const sim *t, const sim_event *e)
{
    static const struct {
        sim_verb command;
        search_verb verb;
    } changes[] = {
        {SIM_VERB_ADD, MOVE_PROBE_JOIN}, /* equally fair for a learner */
        {SIM_VERB_ADD, MOVE_PROBE_ADD},
        {SIM_VERB_PROMOTE, MOVE_PROBE_PROMOTE},
        {SIM_VERB_DEMOTE, MOVE_PROBE_DEMOTE},
        {SIM_VERB_REMOVE, MOVE_PROBE_REMOVE},
        {SIM_VERB_RECONFIGURE, MOVE_PROBE_RECONFIGURE},
    };
    const sim_verb verb = e->as.command.verb_id;
    const sim_id node = e->as.command.node;
    const sim_id other = e->as.command.other;
    if (verb == SIM_VERB_REQUEST && is_fair(t, MOVE_PROBE_WRITE, 0, 0))
        return (search_move){.verb = MOVE_PROBE_WRITE};
    if (verb == SIM_VERB_PROPOSE && node && is_fair(t, MOVE_PROBE_PROPOSE, node, 0))
        return (search_move){.verb = MOVE_PROBE_PROPOSE, .node = node};
    if (verb == SIM_VERB_READ && node && is_fair(t, read_probe(t, node), node, 0))
        return (search_move){.verb = read_probe(t, node), .node = node};
    for (size_t i = 0; other && i < sizeof changes / sizeof *changes; i++) {
        /* The command names the server first, and the leader after `at`. */
        const search_move change = {.verb = changes[i].verb, .node = other, .other = node};
        if (verb == changes[i].command && search_is_fair(t, &change))
            return with_wanted_members(t, change, e->as.command.head.text);
    }
    return (search_move){0};
}

/* Which probe a transfer is shows only at its wait, by the load in between. */
static void begin_transfer(search_probe_matcher *m, const sim *t, sim_id node, sim_id other)
{
    const bool follows_write = m->proposed_to == node && sim_has(m->successors, other);
    search_move move = {.verb = MOVE_PROBE_TRANSFER, .node = node, .other = other};
    *m = (search_probe_matcher){.wait = search_wait_begin(t, &move)};
    m->wait.probe.verb = search_is_fair(t, &move) ? move.verb : MOVE_SETTLE;
    m->without_load = follows_write                                  ? MOVE_PROBE_BUSY_HANDOVER
                      : is_fair(t, MOVE_PROBE_HANDOVER, node, other) ? MOVE_PROBE_HANDOVER
                                                                     : MOVE_SETTLE;
}

static void note_proposal(search_probe_matcher *m, const sim *t, sim_id node)
{
    m->proposed_to = node;
    for (sim_id id = 1; node && !sim_queue_length(t) && id <= (sim_id)sim_nodes(t); id++)
        m->successors |= is_fair(t, MOVE_PROBE_BUSY_HANDOVER, node, id) ? sim_one(id) : 0;
}

/* A transfer must succeed under a steady load: proposals and short waits in turn. */
static bool continues_load(const search_probe_matcher *m, const sim_event *e)
{
    if (m->wait.probe.verb != MOVE_PROBE_TRANSFER)
        return false;
    if (m->load % 2)
        return e->as.command.verb_id == SIM_VERB_ADVANCE &&
               e->as.command.duration == SEARCH_LOAD_US;
    return e->as.command.verb_id == SIM_VERB_PROPOSE &&
           e->as.command.node == m->wait.probe.node;
}

/* ---- waits ------------------------------------------------------------------------------- */

static void begin_await(search_probe_matcher *m, const sim *t, const sim_event *e)
{
    search_move *probe = &m->wait.probe;
    if (m->without_load && !m->load)
        probe->verb = m->without_load;
    else if (probe->verb == MOVE_PROBE_TRANSFER && m->load != 2 * SEARCH_LOAD_ROUNDS)
        *probe = (search_move){0};
    const search_move finish = search_finish_probe(t, m->named);
    if (!search_is_probe(probe->verb) && search_is_probe(finish.verb) &&
        search_is_fair(t, &finish)) {
        m->wait = search_wait_begin(t, &finish);
        m->wait.request = m->named;
    }
    m->line = e->line;
    m->plain = search_wait_begin(t, &(search_move){.verb = MOVE_PROBE_CATCH_UP});
    m->wait.began = e->at;
    m->wait.within = m->plain.within = e->as.command.duration;
    m->must_catch_up = is_fair(t, MOVE_PROBE_CATCH_UP, 0, 0);
    const sim_set present = search_majority_of(t).present;
    if (search_is_fair(t, &(search_move){.verb = MOVE_PROBE_FOLLOW, .nodes = present}))
        m->must_follow = present;
    if (is_fair(t, MOVE_PROBE_LEAVE_JOINT, 0, 0)) {
        const sim_view *l = sim_view_of(t, search_leader_among(t, present));
        m->joint = (search_move){
            .verb = MOVE_PROBE_LEAVE_JOINT, .nodes = l->voters, .outgoing = l->outgoing};
    }
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        m->must_resign |= is_fair(t, MOVE_PROBE_RESIGN, id, 0) ? sim_one(id) : 0;
}

static void begin_never(search_probe_matcher *m, const sim *t, const sim_event *e)
{
    const sim_id leader = search_newest_leader(t);
    const bool has_rejoined = leader && !m->line && m->must_stay_at_heal == leader;
    /* A fault may have brought a hidden timer close to its end. */
    const bool may_time_out =
        leader && search_has_own_timers(t) && sim_role_since(t, leader) <= m->disturbed;
    *m = (search_probe_matcher){.line = e->line};
    if (may_time_out)
        return;
    if (has_rejoined || (leader && is_fair(t, MOVE_PROBE_STAY, leader, 0)))
        m->must_stay = leader;
    if (leader && is_fair(t, MOVE_PROBE_REJOIN, leader, 0))
        m->must_stay_at_heal = leader;
}

/* Whether the previous wait was for a change that has succeeded. */
static bool has_changed_members(const search_probe_matcher *m, const sim *t)
{
    sim_request change;
    return m->line && search_is_probe(m->effect.verb) && search_is_fair(t, &m->effect) &&
           sim_request_of(t, m->wait.request, &change) && change.status == SIM_STATUS_OK;
}

static void observe_command(search_probe_matcher *m, const sim *t, const sim_event *e)
{
    const sim_verb verb = e->as.command.verb_id;
    const bool is_probe = sim_equals(e->as.command.request, "probe");
    if (verb == SIM_VERB_NEVER) {
        begin_never(m, t, e);
        return;
    }
    if (verb == SIM_VERB_AWAIT && has_changed_members(m, t)) {
        *m = (search_probe_matcher){.line = e->line, .wait = search_wait_begin(t, &m->effect)};
        m->wait.within = e->as.command.duration;
        return;
    }
    if (m->line || m->must_stay_at_heal)
        *m = (search_probe_matcher){.named = m->named,
                                    .must_stay_at_heal =
                                        verb == SIM_VERB_HEAL ? m->must_stay_at_heal : 0};
    if (verb == SIM_VERB_AWAIT && e->as.command.duration) {
        begin_await(m, t, e);
    } else if (continues_load(m, e)) {
        m->load++;
    } else if (is_probe && verb == SIM_VERB_TRANSFER && e->as.command.other) {
        begin_transfer(m, t, e->as.command.node, e->as.command.other);
    } else if (!m->must_stay_at_heal) {
        const search_move move = is_probe ? probe_begun_by(t, e) : (search_move){0};
        *m = (search_probe_matcher){0};
        if (search_is_change_probe(move.verb) && move.verb != MOVE_PROBE_RECONFIGURE)
            m->effect = search_effect_probe(t, move.node);
        if (search_is_probe(move.verb))
            m->wait = search_wait_begin(t, &move);
        else if (verb == SIM_VERB_PROPOSE)
            note_proposal(m, t, e->as.command.node);
    }
}

/* ---- failures ---------------------------------------------------------------------------- */

/* Whether the failed part is what the probe's request has to lead to. */
static bool request_has_failed(const search_probe_matcher *m, const sim *t,
                               sim_condition_part part, sim_id node)
{
    const search_verb verb = m->wait.probe.verb;
    if (!search_is_probe(verb) || search_wait_is_over(t, &m->wait))
        return false;
    if (verb == MOVE_PROBE_HANDOVER || verb == MOVE_PROBE_BUSY_HANDOVER)
        return sim_role_named(part.subject) == SIM_LEADER &&
               sim_equals(part.found, "differs") && node == m->wait.probe.other;
    return sim_equals(part.subject, "pending") && sim_equals(part.about, "probe") &&
           (sim_equals(part.found, "pending") || sim_equals(part.wanted, "ok"));
}

/* The probe without a request whose `await` has this failed part; or not a probe. */
static search_move plain_probe_of(const search_probe_matcher *m, const sim *t,
                                  sim_condition_part part, sim_id node)
{
    const sim_id leader = search_newest_leader(t);
    const bool differs = sim_equals(part.found, "differs");
    if (sim_equals(part.subject, "applied") && sim_equals(part.wanted, "equal") && differs &&
        m->must_catch_up)
        return (search_move){.verb = MOVE_PROBE_CATCH_UP};
    if (sim_role_named(part.subject) == SIM_LEADER && sim_equals(part.found, "holds") &&
        sim_has(m->must_resign, node))
        return (search_move){.verb = MOVE_PROBE_RESIGN, .node = node};
    if (sim_equals(part.subject, "follows") && differs && sim_has(m->must_follow, node) &&
        sim_equals(part.wanted, leader ? sim_name(t, leader) : ""))
        return (search_move){.verb = MOVE_PROBE_FOLLOW, .nodes = sim_one(node)};
    if (sim_equals(part.subject, "config") && sim_equals(part.found, "holds") && node == leader)
        return m->joint;
    return (search_move){0};
}

static void observe_timeout(search_probe_matcher *m, const sim *t, sim_condition_part part,
                            sim_id node)
{
    const search_move plain = plain_probe_of(m, t, part, node);
    if (!request_has_failed(m, t, part, node)) {
        if (!search_is_probe(plain.verb))
            return;
        m->wait = m->plain;
        m->wait.probe = plain;
    }
    m->timed_out = true;
    m->failed = search_wait_is_variable(m->wait.probe.verb) ||
                m->wait.within == search_probe_time(&m->wait.probe);
}

static void observe_failure(search_probe_matcher *m, const sim *t, const sim_event *e)
{
    const sim_condition_part part = {*e->as.expect.subjects, *e->as.expect.about,
                                     *e->as.expect.wanted, *e->as.expect.found};
    const sim_id node = sim_node_named(t, part.about, strlen(part.about));
    if (e->line != m->line) { /* an `expect` after the wait */
        m->failed |= sim_equals(part.subject, "pending") && sim_equals(part.about, "probe") &&
                     sim_equals(part.wanted, "ok") && search_wait_is_refused(t, &m->wait);
    } else if (m->must_stay) {
        m->wait.probe = (search_move){.verb = MOVE_PROBE_STAY, .node = m->must_stay};
        m->failed = sim_role_named(part.subject) == SIM_LEADER &&
                    search_wait_is_over(t, &m->wait) && !sim_equals(part.found, "holds");
    } else if (m->wait.probe.verb == MOVE_PROBE_EFFECT) {
        m->failed = sim_equals(part.subject, "config") && sim_equals(part.found, "holds") &&
                    node == m->wait.probe.node && !search_wait_is_over(t, &m->wait) &&
                    e->at >= m->wait.began + search_probe_time(&m->wait.probe);
    } else if (m->wait.within && e->as.expect.subjects_n == 1 &&
               e->at >= m->wait.began + m->wait.within) {
        observe_timeout(m, t, part, node);
    }
}

/* Until when a command can keep a leader's messages from coming in time; 0: it cannot. */
static sim_us disturbs_until(const sim_event *e)
{
    const sim_verb verb = e->as.command.verb_id;
    if (verb == SIM_VERB_SKEW || verb == SIM_VERB_DRIFT || verb == SIM_VERB_DELAY)
        return SIM_US_MAX;
    const bool is_harmless = verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT ||
                             verb == SIM_VERB_NEVER || verb == SIM_VERB_LET ||
                             verb == SIM_VERB_PROPOSE;
    return is_harmless ? 0 : e->at;
}

void search_probe_observe(search_probe_matcher *m, const sim *cluster, const sim_event *e)
{
    if (e->kind == SIM_EVENT_COMMAND) {
        const uint64_t named = m->named;
        const sim_us disturbed = m->disturbed, until = disturbs_until(e);
        observe_command(m, cluster, e);
        m->disturbed = until > disturbed ? until : disturbed;
        m->named = named;
        m->proposes = e->as.command.verb_id == SIM_VERB_PROPOSE;
    } else if (e->kind == SIM_EVENT_REQUEST && sim_equals(e->as.request.name, "probe")) {
        m->wait.request = e->as.request.id;
        m->named = m->proposes ? e->as.request.id : 0;
        /* A lease may have run out, which the command's event does not show. */
        sim_request request;
        if (sim_request_of(cluster, m->wait.request, &request) && request.lease)
            m->wait.probe = (search_move){0};
    } else if (e->kind == SIM_EVENT_EXPECT && !e->as.expect.passed && m->line) {
        observe_failure(m, cluster, e);
    }
}

const search_symptom *search_probe_symptom(const search_probe_matcher *m, const sim *cluster)
{
    return m->failed ? search_stall_of(cluster, &m->wait).symptom : NULL;
}

const search_symptom *search_probe_likely_symptom(const search_probe_matcher *m,
                                                  const sim *cluster)
{
    search_wait wait = m->wait;
    wait.within = SEARCH_MINUTE;
    return m->failed || m->timed_out ? search_stall_of(cluster, &wait).symptom : NULL;
}
