/* blockers.c - names the first step of Raft that does not happen in a stuck run (see
 * blockers.h).
 *
 * For example, a write gets no answer.  There is a leader, and its entry is not committed,
 * because n2 and n3 lack it.  The leader has recently sent n2 snapshots, and n2 has answered.
 * So the blocker is "the leader sends snapshots again and again".
 *
 * The "traffic" has the time at which each kind of message was last sent.  Only what comes
 * after `since` counts as recent.  After a wait, that is usually its middle (recent_since()),
 * and during the run the previous look at the leader.  search_blocker(), near the end, has the
 * order of the questions. */
#include "scenarios/search/blockers.h"
#include "scenarios/search/verdict.h"

#include <string.h>

/* The cause, and the text for people.  A cause names the file of its finding, so it stays. */
/* clang-format off */
const search_blocker_info search_leaders_keep_changing = {
    "leaders keep changing",
    "leaders keep changing"};
static const search_blocker_info higher_term = {
    "a member stays in a higher term than the leader",
    "a member stays in a higher term than the leader"};
static const search_blocker_info no_campaign = {
    "no server asks for votes",
    "no node asks for votes"};
static const search_blocker_info sole_candidate = {
    "no server asks for votes",
    "a candidate that is a quorum by itself does not become leader"};
static const search_blocker_info no_votes = {
    "candidates get no answers",
    "candidates get no answers"};
static const search_blocker_info elections_fail = {
    "elections fail again and again",
    "elections fail again and again"};
static const search_blocker_info snapshots_repeat = {
    "the leader sends snapshots again and again",
    "the leader sends snapshots again and again"};
static const search_blocker_info snapshots_unanswered = {
    "a member does not answer snapshots",
    "a member does not answer snapshots"};
static const search_blocker_info entries_repeat = {
    "the leader sends entries again and again",
    "the leader sends entries again and again"};
static const search_blocker_info entries_unanswered = {
    "a member does not answer entries",
    "a member does not answer entries"};
static const search_blocker_info only_heartbeats = {
    "the leader sends only heartbeats to a member that lacks entries",
    "the leader sends only heartbeats to a member that lacks entries"};
static const search_blocker_info heartbeats_unanswered = {
    "a member does not answer heartbeats",
    "a member does not answer heartbeats"};
static const search_blocker_info no_entries_sent = {
    "the leader sends nothing to a member that lacks entries",
    "the leader sends nothing to a member that lacks entries"};
static const search_blocker_info no_own_entry = {
    "the leader has no entry of its own term",
    "the leader has no entry of its own term"};
static const search_blocker_info holder_silent = {
    "a member has the entries but does not answer",
    "a member has the entries, but does not answer"};
static const search_blocker_info holder_withholds = {
    "a member has the entries but does not acknowledge them",
    "a member has the entries, but does not acknowledge them"};
static const search_blocker_info no_commit = {
    "the leader does not commit an entry that a quorum has",
    "the leader does not commit an entry that a quorum has"};
static const search_blocker_info commit_unknown = {
    "a member does not learn that its entries are committed",
    "a member does not learn that its entries are committed"};
static const search_blocker_info not_applied = {
    "committed entries are not applied",
    "committed entries are not applied"};
static const search_blocker_info open_transfer = {
    "a leadership transfer never ends",
    "a leadership transfer never ends"};
static const search_blocker_info nothing_sent = {
    "the leader sends nothing to a member",
    "the leader sends nothing to a member"};
static const search_blocker_info no_electable_log = {
    "no voter has a log that a quorum of its membership accepts",
    "no voter has a log that a quorum of its membership accepts"};
static const search_blocker_info unaware_voter = {
    "a new voter has the newest log but does not know that it votes",
    "a new voter has the newest log, but does not know that it votes"};
static const search_blocker_info deaf_leader = {
    "a leader that hears no quorum stays in office",
    "a leader that hears no quorum stays in office"};
const search_blocker_info search_state_machine_lags = {
    "the library s state machine never gets a committed command",
    "the library's state machine never gets a committed command"};
const search_blocker_info search_no_voter = {
    "no voter is left",
    "no voter is left"};
/* clang-format on */

static bool is_candidate(const sim *t, sim_id id)
{
    const sim_role role = sim_view_of(t, id)->role;
    return role == SIM_CANDIDATE || role == SIM_PRE_CANDIDATE;
}

/* ---- reading messages -------------------------------------------------------------------- */

typedef struct search_type_traffic type_traffic;
typedef struct search_node_traffic node_traffic;

/* A search with --known watches every message, so sim_message_describe() is too slow here. */
static void look_up_type(const sim_engine *engine, uint8_t number, type_traffic *type)
{
    *type = (type_traffic){.number_plus_1 = (uint16_t)(number + 1),
                           .kind = sim_message_kind_of(engine, number)};
    for (const sim_message_value *v = engine->types[number].values; v->name; v++) {
        if (v->kind == SIM_VALUE_ENTRIES) {
            type->entries = v->offset;
            type->prev = v->beside;
        } else if (v->kind == SIM_VALUE_YESNO && strcmp(v->name, "ok") == 0) {
            type->ok = v->optional ? 0 : v->offset; /* an optional one never says no */
        } else if (v->kind == SIM_VALUE_YESNO && strcmp(v->name, "granted") == 0) {
            type->granted = v->optional ? 0 : v->offset;
        } else if (v->kind == SIM_VALUE_NUMBER && strcmp(v->name, "match") == 0) {
            type->match = v->offset;
            type->is_match_optional = v->optional;
        }
    }
}

static const char *value_at(const sim_message *m, uint16_t offset)
{
    return (const char *)m + offset;
}

/* offset: of a yes-or-no value, or 0 if the type lacks it or has it only as optional. */
static bool says_no(const sim_message *m, uint16_t offset)
{
    return offset && !*value_at(m, offset);
}

static bool has_entries(const type_traffic *type, const sim_message *m)
{
    uint32_t n;
    memcpy(&n, value_at(m, type->entries), sizeof n);
    return type->entries && n;
}

/* Counts it if the leader has lowered this follower's next index further, which an election
 * would undo.  The first index of each term counts too.  The index 0 does not count, because
 * some libraries put it into every heartbeat. */
static void note_back_off(search_traffic *traffic, const type_traffic *type,
                          const sim_message *m)
{
    sim_entry_id *lowest = &traffic->nodes[m->to].lowest;
    sim_entry_id prev;
    memcpy(&prev, value_at(m, type->prev), sizeof prev);
    const bool is_lower =
        m->term > lowest->term || (m->term == lowest->term && prev.index < lowest->index);
    if (prev.index && is_lower) {
        *lowest = (sim_entry_id){prev.index, m->term};
        traffic->look.back_offs++;
    }
}

static void note_message_of_leader(search_traffic *traffic, const type_traffic *type,
                                   const sim_message *m, sim_us now)
{
    node_traffic *to = &traffic->nodes[m->to];
    if (type->kind.topic == SIM_RPC_SNAPSHOT)
        to->snapshot = now;
    else if (has_entries(type, m))
        to->entries = now;
    else
        to->heartbeat = now;
    if (type->prev)
        note_back_off(traffic, type, m);
}

static void note_message_to_leader(node_traffic *from, const type_traffic *type,
                                   const sim_message *m, sim_us now)
{
    from->answered = now;
    if (says_no(m, type->ok)) {
        from->refused = now;
        return;
    }
    uint64_t match;
    memcpy(&match, value_at(m, type->match), sizeof match);
    if (!type->match || (type->is_match_optional && !match))
        return;
    from->accepted = now;
    const sim_entry_id highest = from->acknowledged;
    if (m->term > highest.term || (m->term == highest.term && match > highest.index))
        from->acknowledged = (sim_entry_id){match, m->term};
}

/* ---- without a leader -------------------------------------------------------------------- */

/* A sole voter sends no RequestVote, so no message shows its campaigns. */
static bool has_sole_candidate(const sim *cluster)
{
    for (sim_id id = 1; id <= (sim_id)sim_nodes(cluster); id++) {
        const sim_view *v = sim_view_of(cluster, id);
        if (sim_lifecycle_of(cluster, id) == SIM_UP && is_candidate(cluster, id) &&
            (v->voters | v->outgoing) == sim_one(id))
            return true;
    }
    return false;
}

static const search_blocker_info *election_blocker(const search_traffic *traffic,
                                                   const sim *cluster, sim_us since)
{
    if (traffic->asked_for_votes <= since)
        return has_sole_candidate(cluster) ? &sole_candidate : &no_campaign;
    return traffic->answered_candidate <= since ? &no_votes : &elections_fail;
}

/* An engine need not know the entry of a membership that it has read from a snapshot. */
static uint64_t members_index(const sim_view *v)
{
    return v->config_index > v->snapshot.index ? v->config_index : v->snapshot.index;
}

/* Whether `own` is a voter by the newer members of `other`, but not by its own, and has the
 * longer log.  That is taken to mean that it neither votes for that one nor campaigns. */
static bool is_unaware_voter(sim_id id, const sim_view *own, const sim_view *other)
{
    return sim_has(other->voters, id) && !sim_has(own->voters | own->outgoing, id) &&
           members_index(other) > members_index(own) && other->last.index < own->last.index;
}

/* No present node can win.  If none is absent, stored findings have the general cause. */
static const search_blocker_info *deadlock_blocker(const sim *t, sim_set present)
{
    if (present == sim_first_nodes(sim_nodes(t)))
        return &no_electable_log;
    for (sim_id id = 0; (id = sim_next(present, id));)
        for (sim_id other = 0; (other = sim_next(present, other));)
            if (is_unaware_voter(id, sim_view_of(t, id), sim_view_of(t, other)))
                return &unaware_voter;
    return &no_electable_log;
}

/* ---- with a leader ----------------------------------------------------------------------- */

/* Of a member that lacks entries. */
static const search_blocker_info *replication_blocker(const node_traffic *node, sim_us since)
{
    const bool answers = node->answered > since;
    if (node->snapshot > since)
        return answers ? &snapshots_repeat : &snapshots_unanswered;
    if (node->entries > since)
        return answers ? &entries_repeat : &entries_unanswered;
    if (node->heartbeat > since)
        return answers ? &only_heartbeats : &heartbeats_unanswered;
    return &no_entries_sent;
}

/* Those of the nodes with which the leader can exchange messages.  It may be one of them. */
static sim_set reachable_among(const sim *t, sim_id leader, sim_set nodes)
{
    sim_set reachable = nodes & sim_first_nodes(sim_nodes(t)) & search_neighbors(t, leader);
    for (sim_id id = 0; (id = sim_next(reachable, id));)
        if (sim_lifecycle_of(t, id) != SIM_UP)
            reachable &= ~sim_one(id);
    return reachable;
}

static bool is_quorum(const sim *t, const sim_view *leader, sim_set nodes)
{
    return sim_is_quorum(nodes, leader->voters, leader->outgoing,
                         sim_engine_of(t)->commits_with_half);
}

/* An older entry commits only with the first one of the leader's term (thesis 3.6.2). */
static uint64_t first_committable(const sim *t, sim_id leader)
{
    const sim_view *view = sim_view_of(t, leader);
    uint64_t index = view->commit + 1;
    for (; index < view->last.index; index++) {
        sim_entry entry;
        if (!sim_entry_of(t, leader, index, &entry) || entry.term >= view->term)
            break;
    }
    return index;
}

/* A quorum, the holders, has the first entry that the leader could commit. */
static const search_blocker_info *commit_blocker(const search_traffic *traffic, const sim *t,
                                                 sim_id leader, sim_set holders, sim_us since)
{
    const sim_view *view = sim_view_of(t, leader);
    if (view->last.term <
        view->term) /* thesis 3.6.2 forbids it to commit the older ones alone */
        return &no_own_entry;
    const uint64_t index = first_committable(t, leader);
    sim_set confirmed = holders & sim_one(leader);
    bool one_is_silent = false;
    bool one_withholds = false;
    for (sim_id id = 0; (id = sim_next(holders & ~sim_one(leader), id));) {
        const node_traffic *node = &traffic->nodes[id];
        if (node->answered <= since)
            one_is_silent = true;
        if (node->acknowledged.term == view->term && node->acknowledged.index >= index)
            confirmed |= sim_one(id);
        else if (node->accepted > since) /* a refusal may be right */
            one_withholds = true;
    }
    if (is_quorum(t, view, confirmed))
        return &no_commit;
    if (one_is_silent)
        return &holder_silent;
    return one_withholds ? &holder_withholds : &no_commit;
}

/* Whether the member has the leader's entry at this index.  One that still gets snapshots, or
 * refuses entries, has not confirmed those that it holds, and so does not count. */
static bool holds_entry(const search_traffic *traffic, const sim *t, sim_id member,
                        sim_id leader, uint64_t index, sim_us since)
{
    const node_traffic *node = &traffic->nodes[member];
    if (node->snapshot > since || (node->entries > since && node->refused > since))
        return false;
    sim_entry own;
    sim_entry leaders;
    const bool differs = sim_entry_of(t, member, index, &own) &&
                         sim_entry_of(t, leader, index, &leaders) && own.term != leaders.term;
    return sim_view_of(t, member)->last.index >= index && !differs;
}

/* A client that never gets its answer retries, so the newest entry may just be on its way. */
static bool commits_retries(const search_traffic *traffic, const sim *t, sim_us since)
{
    return traffic->committed > since && sim_engine_of(t)->can & SIM_CAN_ANSWERS &&
           !run_caveats_of(t).has_confirmed;
}

/* Follows an entry on its way: it is replicated, committed, known to be, and applied.  For a
 * write, only the leader must get to the end.  NULL: no blocker was found. */
static const search_blocker_info *leader_blocker(const search_traffic *traffic, const sim *t,
                                                 sim_id leader, bool all_must_apply,
                                                 sim_us since)
{
    const sim_view *view = sim_view_of(t, leader);
    const bool awaits_commit = view->commit < view->last.index; /* then only voters matter */
    const sim_set members = reachable_among(
        t, leader, awaits_commit ? view->voters | view->outgoing : search_members(view));
    /* A busy log may grow to the end, so a member is behind only if it lacks what waits. */
    const uint64_t awaited = awaits_commit ? first_committable(t, leader) : view->commit;
    sim_set holders = 0;
    sim_set uninformed = 0;
    sim_set unapplied = 0;
    for (sim_id id = 0; (id = sim_next(members, id));) {
        const sim_view *member = sim_view_of(t, id);
        if (member->term > view->term)
            return &higher_term;
        if (holds_entry(traffic, t, id, leader, awaited, since))
            holders |= sim_one(id);
        if (member->commit < view->commit)
            uninformed |= sim_one(id);
        if (sim_applied(t, id) < member->commit)
            unapplied |= sim_one(id);
    }
    const sim_set lacking = members & ~holders;
    const bool has_quorum = is_quorum(t, view, holders);
    if (awaits_commit && (has_quorum || !all_must_apply) && commits_retries(traffic, t, since))
        return NULL;
    if (awaits_commit && has_quorum)
        return commit_blocker(traffic, t, leader, holders, since);
    if ((awaits_commit || all_must_apply) && lacking)
        return replication_blocker(&traffic->nodes[sim_next(lacking, 0)], since);
    if (all_must_apply && uninformed)
        return &commit_unknown;
    if (sim_has(unapplied, leader) || (all_must_apply && unapplied))
        return &not_applied;
    return view->transferring_to ? &open_transfer : NULL;
}

/* Without a write, a leader needs only heartbeats to make itself known. */
static const search_blocker_info *following_blocker(const search_traffic *traffic, const sim *t,
                                                    sim_id leader, sim_id member, sim_us since)
{
    const node_traffic *node = &traffic->nodes[member];
    if (sim_view_of(t, member)->term > sim_view_of(t, leader)->term)
        return &higher_term;
    const bool gets_messages =
        node->heartbeat > since || node->entries > since || node->snapshot > since;
    return gets_messages ? NULL : &nothing_sent;
}

/* ---- during the run ---------------------------------------------------------------------- */

/* If a leader is stuck for seconds, an election now and then is not what blocks the cluster.
 * The final state may be just after such an election, so the blocker is found while the leader
 * lasts.
 */
static void look_at_leader(search_traffic *traffic, const sim *t, sim_us now)
{
    struct search_look *look = &traffic->look;
    const search_blocker_info *of_write =
        leader_blocker(traffic, t, look->leader, /*all_must_apply=*/false, look->at);
    const search_blocker_info *of_catch_up =
        leader_blocker(traffic, t, look->leader, /*all_must_apply=*/true, look->at);
    const uint64_t progress = sim_view_of(t, look->leader)->commit + look->back_offs;
    const bool has_earlier_look = look->at > traffic->elected;
    if (has_earlier_look) {
        const bool stands_still = progress == look->progress;
        look->of_write.lasting =
            stands_still && of_write == look->of_write.seen ? of_write : NULL;
        look->of_catch_up.lasting =
            stands_still && of_catch_up == look->of_catch_up.seen ? of_catch_up : NULL;
        look->compared_at = now;
    }
    look->of_write.seen = of_write;
    look->of_catch_up.seen = of_catch_up;
    look->progress = progress;
    look->at = now;
}

static bool is_time_to_look(const struct search_look *look, const sim *t, const sim_event *e)
{
    return e->at >= look->at + SEARCH_SECOND && e->node == look->leader &&
           (e->kind == SIM_EVENT_SEND || e->kind == SIM_EVENT_TIMER) &&
           sim_view_of(t, e->node)->role == SIM_LEADER;
}

/* The roles of the two nodes mainly say what a message is, so this works with any engine's
 * types. */
static void observe_send(search_traffic *traffic, const sim *t, const sim_event *e)
{
    const sim_message *m = e->as.message.message;
    type_traffic *type = &traffic->types[m->type % (sizeof traffic->types / sizeof *type)];
    if (type->number_plus_1 != m->type + 1)
        look_up_type(sim_engine_of(t), m->type, type);
    search_steps_observe_send(&traffic->steps, t, e, type->kind, says_no(m, type->granted));
    if (sim_view_of(t, m->from)->role == SIM_LEADER)
        note_message_of_leader(traffic, type, m, e->at);
    else if (sim_view_of(t, m->to)->role == SIM_LEADER)
        note_message_to_leader(&traffic->nodes[m->from], type, m, e->at);
    else if (type->kind.seems_reply || !is_candidate(t, m->from))
        traffic->answered_candidate = e->at;
    else
        traffic->asked_for_votes = e->at;
}

void search_traffic_observe(search_traffic *traffic, const sim *cluster, const sim_event *e)
{
    if (e->kind == SIM_EVENT_ROLE && e->as.role.to == SIM_LEADER) {
        traffic->elected = traffic->look.at = e->at;
        traffic->look.leader = e->node;
    }
    if (e->kind == SIM_EVENT_REQUEST && e->node &&
        sim_view_of(cluster, e->node)->commit > traffic->commit) {
        traffic->commit = sim_view_of(cluster, e->node)->commit;
        traffic->committed = e->at;
    }
    if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_DELIVER)
        search_steps_observe(&traffic->steps, cluster, e);
    if (is_time_to_look(&traffic->look, cluster, e))
        look_at_leader(traffic, cluster, e->at);
    if (e->kind == SIM_EVENT_SEND)
        observe_send(traffic, cluster, e);
}

/* ---- after the wait ---------------------------------------------------------------------- */

/* The middle of the wait.  If a short wait has failed because one leader has used up the time
 * that a leader gets, it is half of that time ago. */
static sim_us recent_since(const sim *cluster, const search_wait *wait)
{
    const bool is_judged_by_leader = wait->leader_time && wait->within < SEARCH_MINUTE &&
                                     search_leader_is_overdue(cluster, wait);
    const sim_us length = is_judged_by_leader ? wait->leader_time : wait->within;
    return sim_now(cluster) - (length / 2);
}

bool search_has_recent_election(const search_traffic *traffic, const sim *cluster,
                                const search_wait *wait)
{
    return traffic->elected > recent_since(cluster, wait);
}

/* These probes are about who holds the office, or about the effect of a finished change.  The
 * way of an entry says nothing about them. */
static bool has_no_blocker(search_verb probe)
{
    return probe == MOVE_PROBE_RESIGN || probe == MOVE_PROBE_TRANSFER ||
           probe == MOVE_PROBE_HANDOVER || probe == MOVE_PROBE_BUSY_HANDOVER ||
           probe == MOVE_PROBE_STAY || probe == MOVE_PROBE_REJOIN || probe == MOVE_PROBE_EFFECT;
}

/* After a recent election: the blocker that has recently lasted under one leader.  Without one,
 * and always for MOVE_PROBE_FOLLOW, the leaders keep changing. */
static const search_blocker_info *blocker_despite_elections(const struct search_look *look,
                                                            search_verb probe, sim_us since)
{
    const search_blocker_info *lasting =
        probe == MOVE_PROBE_CATCH_UP ? look->of_catch_up.lasting : look->of_write.lasting;
    if (lasting && look->compared_at > since && probe != MOVE_PROBE_FOLLOW)
        return lasting;
    return &search_leaders_keep_changing;
}

const search_blocker_info *search_blocker(const search_traffic *traffic, const sim *cluster,
                                          const search_wait *wait)
{
    const search_verb probe = wait->probe.verb;
    if (has_no_blocker(probe) || search_wait_is_refused(cluster, wait))
        return NULL;
    const sim_us since = recent_since(cluster, wait);
    if (search_has_recent_election(traffic, cluster, wait))
        return blocker_despite_elections(&traffic->look, probe, since);

    const search_majority majority = search_majority_of(cluster);
    const sim_id leader = majority.present ? search_leader_among(cluster, majority.present)
                                           : search_newest_leader(cluster);
    if (!leader && majority.present && !search_can_elect(cluster, majority.present))
        return deadlock_blocker(cluster, majority.present);
    if (!leader)
        return election_blocker(traffic, cluster, since);
    if (majority.has_cuts && !search_hears_quorum(cluster, leader))
        return &deaf_leader;
    if (probe == MOVE_PROBE_FOLLOW)
        return following_blocker(traffic, cluster, leader, sim_next(wait->probe.nodes, 0),
                                 since);
    const search_blocker_info *blocker = leader_blocker(
        traffic, cluster, leader, /*all_must_apply=*/probe == MOVE_PROBE_CATCH_UP, since);
    /* A voter that can reach the leader has nothing to answer if it does not hear it. */
    const bool lacks_answers =
        !is_quorum(cluster, sim_view_of(cluster, leader), search_neighbors(cluster, leader));
    return !blocker && majority.has_cuts && lacks_answers ? &deaf_leader : blocker;
}

void search_put_step(const search_traffic *traffic, const sim *cluster, const search_wait *wait,
                     const search_blocker_info *blocker, sim_text *out)
{
    if (!blocker)
        search_put_missing_step(&traffic->steps, cluster, wait, out);
    else if (blocker == &elections_fail)
        sim_text_put(out, search_election_step(&traffic->steps, recent_since(cluster, wait)));
    else if (blocker == &search_leaders_keep_changing)
        sim_text_put(out, search_deposition_step(&traffic->steps));
}

bool search_cause_is_wide(const char *cause)
{
    const char *title_end = strstr(cause, ": ");
    const char *symptom = title_end ? title_end + strlen(": ") : "";
    return search_symptom_is_wide(symptom) || strcmp(symptom, elections_fail.cause) == 0 ||
           strcmp(symptom, search_leaders_keep_changing.cause) == 0;
}
