/* probe_matcher.c - recognizes a probe in the commands of a scenario (see probe_matcher.h).
 *
 * A random run knows its probes, but a saved or shrunk scenario has only their lines:
 *
 *     add n4 at n1 as probe                 1. a request named "probe" begins one
 *     await not probe pending within 5s     2. a wait follows at once
 *     expect probe ok                       3. either that wait or this line fails
 *
 * Whether a probe is fair depends on the state at its beginning, but only the failure shows
 * what the wait was for.  So step 2 also notes which of the probes without a request, such as
 * `await all applied equal`, would be fair.  Step 3 picks the one that fits the failed
 * condition.
 *
 * Any other command makes the matcher forget the probe.  A few probes have more lines, and
 * observe_command() lets them go on. */
#include "scenarios/search/probe_matcher.h"
#include "scenarios/search/own_timers.h"
#include "sim/outstanding.h"

#include <string.h>

static const search_move no_probe = {0};

static bool is_fair(const sim *t, search_verb verb, sim_id node, sim_id other)
{
    return search_is_fair(t, &(search_move){.verb = verb, .node = node, .other = other});
}

static void forget_probe(search_probe_matcher *m)
{
    *m = (search_probe_matcher){.history = m->history};
}

/* ---- 1. requests ------------------------------------------------------------------------- */

/* What a read at this node demands: an answer, perhaps a redirection, or else only some end. */
static search_verb probe_of_read(const sim *t, sim_id node)
{
    const bool can_answer = sim_view_of(t, node)->role == SIM_LEADER ||
                            sim_engine_of(t)->can & SIM_CAN_FOLLOWER_READS;
    const search_verb strictest = can_answer ? MOVE_PROBE_ANSWER : MOVE_PROBE_REDIRECT;
    return is_fair(t, strictest, node, 0) ? strictest : MOVE_PROBE_READ;
}

/* Reads from the command's text whether it adds a learner, and which voters it wants:
 * "add n4 learner at n1 as probe", "reconfigure n1 n2 n4 at n1 as probe". */
static search_move with_wanted_members(const sim *t, search_move change, const char *text)
{
    while (*text && *text != ' ') {
        if (sim_starts_with(text, "at ") || sim_starts_with(text, "as "))
            break;
        if (sim_starts_with(text, "learner ")) {
            change.learners = sim_one(change.other);
            break;
        }
        const size_t len = strcspn(text, " ");
        const sim_id named = sim_node_named(t, text, len);
        if (named && change.verb == MOVE_PROBE_RECONFIGURE)
            change.nodes |= sim_one(named);
        text += len + strspn(text + len, " ");
    }
    return change;
}

/* The first fair probe for this change of members. */
static search_move probe_of_change(const sim *t, const sim_event *command)
{
    static const struct {
        sim_verb command;
        search_verb probe;
    } changes[] = {
        {SIM_VERB_ADD, MOVE_PROBE_JOIN}, /* it succeeds; equally fair for a learner */
        {SIM_VERB_ADD, MOVE_PROBE_ADD},  /* or at least it ends */
        {SIM_VERB_PROMOTE, MOVE_PROBE_PROMOTE}, {SIM_VERB_DEMOTE, MOVE_PROBE_DEMOTE},
        {SIM_VERB_REMOVE, MOVE_PROBE_REMOVE},   {SIM_VERB_RECONFIGURE, MOVE_PROBE_RECONFIGURE},
    };
    /* The command names the server first, and the leader after `at`.  A move has them reversed.
     */
    const sim_id server = command->as.command.node;
    const sim_id leader = command->as.command.other;
    if (!leader)
        return no_probe;
    for (size_t i = 0; i < sizeof changes / sizeof *changes; i++) {
        const search_move change = {.verb = changes[i].probe, .node = leader, .other = server};
        if (command->as.command.verb_id == changes[i].command && search_is_fair(t, &change))
            return with_wanted_members(t, change, command->as.command.head.text);
    }
    return no_probe;
}

/* The probe that a command with a request named "probe" begins, if that is fair. */
static search_move probe_of_request(const sim *t, const sim_event *command)
{
    const sim_verb verb = command->as.command.verb_id;
    const sim_id node = command->as.command.node;
    if (verb == SIM_VERB_REQUEST && is_fair(t, MOVE_PROBE_WRITE, 0, 0))
        return (search_move){.verb = MOVE_PROBE_WRITE};
    if (verb == SIM_VERB_PROPOSE && node && is_fair(t, MOVE_PROBE_PROPOSE, node, 0))
        return (search_move){.verb = MOVE_PROBE_PROPOSE, .node = node};
    if (verb == SIM_VERB_READ && node && is_fair(t, probe_of_read(t, node), node, 0))
        return (search_move){.verb = probe_of_read(t, node), .node = node};
    return probe_of_change(t, command);
}

/* Which probe a transfer is shows only at its wait: with a load in between, it is
 * MOVE_PROBE_TRANSFER, and without one a handover.  So this notes both, where they are fair. */
static void begin_transfer(search_probe_matcher *m, const sim *t, sim_id leader, sim_id target)
{
    const bool follows_proposal = m->proposed_to == leader && sim_has(m->successors, target);
    const search_move under_load = {
        .verb = MOVE_PROBE_TRANSFER, .node = leader, .other = target};
    forget_probe(m);
    m->wait = search_wait_begin(t, &under_load);
    if (!search_is_fair(t, &under_load))
        m->wait.probe.verb = no_probe.verb; /* a handover still needs the two nodes */
    if (follows_proposal)
        m->without_load = MOVE_PROBE_BUSY_HANDOVER;
    else if (is_fair(t, MOVE_PROBE_HANDOVER, leader, target))
        m->without_load = MOVE_PROBE_HANDOVER;
}

/* MOVE_PROBE_BUSY_HANDOVER begins with an ordinary proposal, and must be fair before it. */
static void note_proposal(search_probe_matcher *m, const sim *t, sim_id leader)
{
    m->proposed_to = leader;
    if (!leader || sim_queue_length(t))
        return; /* it is not idle */
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        if (is_fair(t, MOVE_PROBE_BUSY_HANDOVER, leader, id))
            m->successors |= sim_one(id);
}

static bool is_named_probe(const sim_event *command)
{
    return sim_equals(command->as.command.request, "probe");
}

/* Takes a command that continues no probe, and may begin one. */
static void begin_anew(search_probe_matcher *m, const sim *t, const sim_event *command)
{
    const search_move probe = is_named_probe(command) ? probe_of_request(t, command) : no_probe;
    forget_probe(m);
    if (search_is_change_probe(probe.verb) && probe.verb != MOVE_PROBE_RECONFIGURE)
        m->effect = search_effect_probe(t, probe.node);
    if (search_is_probe(probe.verb))
        m->wait = search_wait_begin(t, &probe);
    else if (command->as.command.verb_id == SIM_VERB_PROPOSE)
        note_proposal(m, t, command->as.command.node);
}

/* A transfer must succeed under a steady load: proposals and short waits in turn. */
static bool continues_load(const search_probe_matcher *m, const sim_event *command)
{
    if (m->wait.probe.verb != MOVE_PROBE_TRANSFER)
        return false;
    const sim_verb verb = command->as.command.verb_id;
    if (m->load_commands % 2)
        return verb == SIM_VERB_ADVANCE && command->as.command.duration == SEARCH_LOAD_US;
    return verb == SIM_VERB_PROPOSE && command->as.command.node == m->wait.probe.node;
}

/* ---- 2. waits ---------------------------------------------------------------------------- */

/* Settles which probe with a request this wait belongs to, if any. */
static void choose_awaited_probe(search_probe_matcher *m, const sim *t)
{
    search_move *probe = &m->wait.probe;
    if (m->without_load && !m->load_commands)
        probe->verb = m->without_load;
    else if (probe->verb == MOVE_PROBE_TRANSFER && m->load_commands != 2 * SEARCH_LOAD_ROUNDS)
        *probe = no_probe;
    if (search_is_probe(probe->verb))
        return;
    /* It may wait for a proposal that was made long before. */
    const search_move finish = search_finish_probe(t, m->history.proposal);
    if (search_is_probe(finish.verb) && search_is_fair(t, &finish)) {
        m->wait = search_wait_begin(t, &finish);
        m->wait.request = m->history.proposal;
    }
}

/* Of the probes that are one `await` and need no earlier line, notes which are fair now. */
static void note_plain_probes(search_probe_matcher *m, const sim *t)
{
    m->plain = search_wait_begin(t, &(search_move){.verb = MOVE_PROBE_CATCH_UP});
    m->must_catch_up = is_fair(t, MOVE_PROBE_CATCH_UP, 0, 0);
    const sim_set present = search_majority_of(t).present;
    if (search_is_fair(t, &(search_move){.verb = MOVE_PROBE_FOLLOW, .nodes = present}))
        m->must_follow = present;
    if (is_fair(t, MOVE_PROBE_LEAVE_JOINT, 0, 0)) {
        const sim_view *leader = sim_view_of(t, search_leader_among(t, present));
        m->must_leave_joint = (search_move){.verb = MOVE_PROBE_LEAVE_JOINT,
                                            .nodes = leader->voters,
                                            .outgoing = leader->outgoing};
    }
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        if (is_fair(t, MOVE_PROBE_RESIGN, id, 0))
            m->must_resign |= sim_one(id);
}

static void begin_await(search_probe_matcher *m, const sim *t, const sim_event *command)
{
    choose_awaited_probe(m, t);
    note_plain_probes(m, t);
    m->wait_line = command->line;
    m->wait.began = command->at;
    m->wait.within = command->as.command.duration;
    m->plain.within = command->as.command.duration;
}

/* A `never` can only demand that the leader stays.  MOVE_PROBE_REJOIN has two, with a `heal`
 * between them, and the second is fair if the whole was fair at the first. */
static void begin_never(search_probe_matcher *m, const sim *t, const sim_event *command)
{
    const sim_id leader = search_newest_leader(t);
    const bool follows_heal = !m->wait_line && m->must_stay_at_heal == leader;
    forget_probe(m);
    m->wait_line = command->line;
    if (!leader)
        return;
    /* A fault may have brought one of the library's own timers close to its end. */
    if (search_has_own_timers(t) && sim_role_since(t, leader) <= m->history.disturbed_until)
        return;
    if (follows_heal || is_fair(t, MOVE_PROBE_STAY, leader, 0))
        m->must_stay = leader;
    if (is_fair(t, MOVE_PROBE_REJOIN, leader, 0))
        m->must_stay_at_heal = leader;
}

/* Whether the previous command has waited for a probe that changes one member, the change has
 * succeeded, and it is fair to demand its effect. */
static bool has_changed_members(const search_probe_matcher *m, const sim *t)
{
    if (!m->wait_line || !search_is_probe(m->effect.verb) || !search_is_fair(t, &m->effect))
        return false;
    sim_request change;
    return sim_request_of(t, m->wait.request, &change) && change.status == SIM_STATUS_OK;
}

static void begin_await_of_effect(search_probe_matcher *m, const sim *t,
                                  const sim_event *command)
{
    const search_move effect = m->effect;
    forget_probe(m);
    m->wait_line = command->line;
    m->wait = search_wait_begin(t, &effect);
    m->wait.within = command->as.command.duration;
}

static void observe_command(search_probe_matcher *m, const sim *t, const sim_event *command)
{
    const sim_verb verb = command->as.command.verb_id;

    /* These three may build on the previous wait. */
    if (verb == SIM_VERB_NEVER) {
        begin_never(m, t, command);
        return;
    }
    if (verb == SIM_VERB_AWAIT && has_changed_members(m, t)) {
        begin_await_of_effect(m, t, command);
        return;
    }
    if (verb == SIM_VERB_HEAL && m->must_stay_at_heal) {
        const sim_id leader = m->must_stay_at_heal;
        forget_probe(m);
        m->must_stay_at_heal = leader;
        return;
    }

    /* For all others, a probe is over once it has waited. */
    if (m->wait_line || m->must_stay_at_heal)
        forget_probe(m);
    if (verb == SIM_VERB_AWAIT && command->as.command.duration)
        begin_await(m, t, command);
    else if (continues_load(m, command))
        m->load_commands++;
    else if (verb == SIM_VERB_TRANSFER && is_named_probe(command) && command->as.command.other)
        begin_transfer(m, t, command->as.command.node, command->as.command.other);
    else
        begin_anew(m, t, command);
}

/* ---- 3. failures ------------------------------------------------------------------------- */

/* The first part of a failed condition.  `await not n1 leader` has the subject "leader", is
 * about n1, and has found that this "holds". */
typedef struct failure {
    sim_condition_part part;
    sim_id node; /* that it is about, or 0 */
} failure;

static bool has_found(const failure *f, const char *subject, const char *found)
{
    return sim_equals(f->part.subject, subject) && sim_equals(f->part.found, found);
}

static bool is_about_leader(const failure *f)
{
    return sim_role_named(f->part.subject) == SIM_LEADER;
}

/* The subject of any condition on the status of a request is "pending". */
static bool is_about_probe_request(const failure *f)
{
    return sim_equals(f->part.subject, "pending") && sim_equals(f->part.about, "probe");
}

/* Whether the failed part is what the probe's request has to lead to. */
static bool request_has_failed(const search_probe_matcher *m, const sim *t, const failure *f)
{
    const search_move *probe = &m->wait.probe;
    if (!search_is_probe(probe->verb) || search_wait_is_over(t, &m->wait))
        return false;
    if (probe->verb == MOVE_PROBE_HANDOVER || probe->verb == MOVE_PROBE_BUSY_HANDOVER)
        return is_about_leader(f) && sim_equals(f->part.found, "differs") &&
               f->node == probe->other;
    return is_about_probe_request(f) &&
           (sim_equals(f->part.found, "pending") || sim_equals(f->part.wanted, "ok"));
}

/* The fair probe without a request whose `await` fails in this way. */
static search_move plain_probe_of(const search_probe_matcher *m, const sim *t, const failure *f)
{
    const sim_id leader = search_newest_leader(t);
    const char *wanted = f->part.wanted;
    if (has_found(f, "applied", "differs") && sim_equals(wanted, "equal") && m->must_catch_up)
        return (search_move){.verb = MOVE_PROBE_CATCH_UP};
    if (is_about_leader(f) && sim_equals(f->part.found, "holds") &&
        sim_has(m->must_resign, f->node))
        return (search_move){.verb = MOVE_PROBE_RESIGN, .node = f->node};
    if (has_found(f, "follows", "differs") && sim_has(m->must_follow, f->node) &&
        sim_equals(wanted, leader ? sim_name(t, leader) : ""))
        return (search_move){.verb = MOVE_PROBE_FOLLOW, .nodes = sim_one(f->node)};
    if (has_found(f, "config", "holds") && f->node == leader)
        return m->must_leave_joint;
    return no_probe;
}

static void observe_timeout(search_probe_matcher *m, const sim *t, const failure *f)
{
    if (!request_has_failed(m, t, f)) {
        const search_move plain = plain_probe_of(m, t, f);
        if (!search_is_probe(plain.verb))
            return;
        m->wait = m->plain;
        m->wait.probe = plain;
    }
    m->timed_out = true;
    /* A fixed wait counts only with its own time.  search_stall_of() judges a variable one. */
    m->failed = search_wait_is_variable(m->wait.probe.verb) ||
                m->wait.within == search_probe_time(&m->wait.probe);
}

/* A condition has failed, and the latest command is a wait. */
static void observe_failure(search_probe_matcher *m, const sim *t, const sim_event *e)
{
    const sim_condition_part part = {*e->as.expect.subjects, *e->as.expect.about,
                                     *e->as.expect.wanted, *e->as.expect.found};
    const failure f = {part, sim_node_named(t, part.about, strlen(part.about))};
    search_wait *wait = &m->wait;
    if (e->line != m->wait_line) { /* `expect probe ok`, after the wait */
        if (is_about_probe_request(&f) && sim_equals(part.wanted, "ok") &&
            search_wait_is_refused(t, wait))
            m->failed = true;
    } else if (m->must_stay) { /* `never not n1 leader` */
        wait->probe = (search_move){.verb = MOVE_PROBE_STAY, .node = m->must_stay};
        m->failed = is_about_leader(&f) && search_wait_is_over(t, wait) &&
                    !sim_equals(part.found, "holds");
    } else if (wait->probe.verb == MOVE_PROBE_EFFECT) { /* `await not n1 config …` */
        m->failed = has_found(&f, "config", "holds") && f.node == wait->probe.node &&
                    !search_wait_is_over(t, wait) &&
                    e->at >= wait->began + search_probe_time(&wait->probe);
    } else if (wait->within && e->as.expect.subjects_n == 1 &&
               e->at >= wait->began + wait->within) {
        observe_timeout(m, t, &f);
    }
}

/* ---- all events -------------------------------------------------------------------------- */

/* Until when a command can keep a leader's messages from coming in time; 0: it cannot. */
static sim_us disturbs_until(const sim_event *command)
{
    const sim_verb verb = command->as.command.verb_id;
    if (verb == SIM_VERB_SKEW || verb == SIM_VERB_DRIFT || verb == SIM_VERB_DELAY)
        return SIM_US_MAX;
    const bool is_harmless = verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT ||
                             verb == SIM_VERB_NEVER || verb == SIM_VERB_LET ||
                             verb == SIM_VERB_PROPOSE;
    return is_harmless ? 0 : command->at;
}

static void add_to_history(struct search_probe_history *history, const sim_event *command)
{
    const sim_us until = disturbs_until(command);
    if (until > history->disturbed_until)
        history->disturbed_until = until;
    history->is_proposing = command->as.command.verb_id == SIM_VERB_PROPOSE;
}

static void observe_probe_request(search_probe_matcher *m, const sim *t, uint64_t id)
{
    m->wait.request = id;
    m->history.proposal = m->history.is_proposing ? id : 0;
    /* A lease read is no probe, because the lease may have run out.  The command's event
     * shows that only in its text. */
    sim_request request;
    if (sim_request_of(t, id, &request) && request.lease)
        m->wait.probe = no_probe;
}

void search_probe_observe(search_probe_matcher *m, const sim *cluster, const sim_event *e)
{
    if (e->kind == SIM_EVENT_COMMAND) {
        observe_command(m, cluster, e);
        add_to_history(&m->history, e);
    } else if (e->kind == SIM_EVENT_REQUEST && sim_equals(e->as.request.name, "probe")) {
        observe_probe_request(m, cluster, e->as.request.id);
    } else if (e->kind == SIM_EVENT_EXPECT && !e->as.expect.passed && m->wait_line) {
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
