/* blockers.c - see blockers.h. */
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

typedef struct search_type_traffic type_traffic;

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

static bool has_entries(const type_traffic *type, const sim_message *m)
{
    uint32_t n;
    memcpy(&n, (const char *)m + type->entries, sizeof n);
    return type->entries && n;
}

/* Whether the leader has lowered this follower's next index further, which an election would
 * undo.  The index 0 does not count, because some libraries put it into every heartbeat. */
static bool backs_off(struct search_node_traffic *to, const type_traffic *type,
                      const sim_message *m)
{
    sim_entry_id prev;
    memcpy(&prev, (const char *)m + type->prev, sizeof prev);
    const bool is_lowest =
        prev.index && (m->term > to->lowest.term ||
                       (m->term == to->lowest.term && prev.index < to->lowest.index));
    to->lowest = is_lowest ? (sim_entry_id){prev.index, m->term} : to->lowest;
    return is_lowest;
}

static void note_reply(struct search_node_traffic *node, const type_traffic *type,
                       const sim_message *m, sim_us now)
{
    const sim_entry_id highest = node->acknowledged;
    const bool is_refused = type->ok && !((const char *)m)[type->ok];
    uint64_t match;
    memcpy(&match, (const char *)m + type->match, sizeof match);
    node->answered = now;
    node->refused = is_refused ? now : node->refused;
    if (is_refused || !type->match || (type->is_match_optional && !match))
        return;
    node->accepted = now;
    if (m->term > highest.term || (m->term == highest.term && match > highest.index))
        node->acknowledged = (sim_entry_id){match, m->term};
}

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

/* No present node can win.  If none is absent, stored findings have the general cause. */
static const search_blocker_info *deadlock_blocker(const sim *t, sim_set present)
{
    if (present == sim_first_nodes(sim_nodes(t)))
        return &no_electable_log;
    for (sim_id id = 0; (id = sim_next(present, id));) {
        const sim_view *own = sim_view_of(t, id);
        for (sim_id other = 0; (other = sim_next(present, other));) {
            const sim_view *v = sim_view_of(t, other);
            if (sim_has(v->voters & ~own->voters & ~own->outgoing, id) &&
                members_index(v) > members_index(own) && v->last.index < own->last.index)
                return &unaware_voter;
        }
    }
    return &no_electable_log;
}

/* Of a member that lacks entries. */
static const search_blocker_info *replication_blocker(const struct search_node_traffic *node,
                                                      sim_us since)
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

/* The members with which the leader can exchange messages, or only its voters. */
static sim_set reachable_members(const sim *t, sim_id leader, bool only_voters)
{
    const sim_view *l = sim_view_of(t, leader);
    sim_set members = l->voters | l->outgoing | (only_voters ? 0 : l->learners);
    const sim_set neighbors = search_neighbors(t, leader);
    members &= sim_first_nodes(sim_nodes(t));
    for (sim_id id = 0; (id = sim_next(members, id));)
        if (sim_lifecycle_of(t, id) != SIM_UP || !sim_has(neighbors, id))
            members &= ~sim_one(id);
    return members;
}

/* An older entry commits only with the first one of the leader's term (thesis 3.6.2). */
static uint64_t first_committable(const sim *t, sim_id leader)
{
    const sim_view *l = sim_view_of(t, leader);
    uint64_t index = l->commit + 1;
    for (sim_entry e;
         index < l->last.index && sim_entry_of(t, leader, index, &e) && e.term < l->term;)
        index++;
    return index;
}

/* A quorum, the holders, has the first entry that the leader could commit. */
static const search_blocker_info *commit_blocker(const search_traffic *traffic, const sim *t,
                                                 sim_id leader, sim_set holders, sim_us since)
{
    const sim_view *l = sim_view_of(t, leader);
    sim_set silent = 0, withholding = 0, confirmed = holders & sim_one(leader);
    for (sim_id id = 0; (id = sim_next(holders & ~sim_one(leader), id));) {
        const struct search_node_traffic *node = &traffic->nodes[id];
        silent |= node->answered <= since ? sim_one(id) : 0;
        if (node->acknowledged.term == l->term &&
            node->acknowledged.index >= first_committable(t, leader))
            confirmed |= sim_one(id);
        else if (node->accepted > since) /* a refusal may be right */
            withholding |= sim_one(id);
    }
    if (l->last.term < l->term) /* thesis 3.6.2 forbids it to commit the older ones alone */
        return &no_own_entry;
    if (!sim_is_quorum(confirmed, l->voters, l->outgoing,
                       sim_engine_of(t)->commits_with_half)) {
        if (silent)
            return &holder_silent;
        if (withholding)
            return &holder_withholds;
    }
    return &no_commit;
}

static const search_blocker_info *leader_blocker(const search_traffic *traffic, const sim *t,
                                                 sim_id leader, bool all_must_apply,
                                                 sim_us since)
{
    const sim_view *l = sim_view_of(t, leader);
    const bool uncommitted = l->commit < l->last.index;
    const sim_set members = reachable_members(t, leader, uncommitted);
    const uint64_t wanted = uncommitted ? first_committable(t, leader) : l->commit;
    sim_set holders = 0, informed = 0, applied = 0;
    for (sim_id id = 0; (id = sim_next(members, id));) {
        const sim_view *v = sim_view_of(t, id);
        if (v->term > l->term)
            return &higher_term;
        /* A busy log may grow to the end, so a member is behind only if it lacks what waits. */
        sim_entry own, leaders;
        const bool differs = sim_entry_of(t, id, wanted, &own) &&
                             sim_entry_of(t, leader, wanted, &leaders) &&
                             own.term != leaders.term;
        /* A member that still gets snapshots, or refuses entries, has not confirmed those that
         * it holds. */
        const struct search_node_traffic *node = &traffic->nodes[id];
        const bool is_stalled =
            node->snapshot > since || (node->entries > since && node->refused > since);
        const bool holds = v->last.index >= wanted && !differs && !is_stalled;
        holders |= holds ? sim_one(id) : 0;
        informed |= v->commit >= l->commit ? sim_one(id) : 0;
        applied |= sim_applied(t, id) >= v->commit ? sim_one(id) : 0;
    }
    const bool has_quorum =
        sim_is_quorum(holders, l->voters, l->outgoing, sim_engine_of(t)->commits_with_half);
    if (uncommitted && has_quorum)
        return commit_blocker(traffic, t, leader, holders, since);
    if ((uncommitted || all_must_apply) && holders != members)
        return replication_blocker(&traffic->nodes[sim_next(members & ~holders, 0)], since);
    if (all_must_apply && informed != members)
        return &commit_unknown;
    if ((all_must_apply ? members : members & sim_one(leader)) & ~applied)
        return &not_applied;
    return l->transferring_to ? &open_transfer : NULL;
}

/* If a leader is stuck for seconds, an election now and then is not what blocks the cluster. */
static void look_at_leader(search_traffic *traffic, const sim *t, sim_us now)
{
    struct search_look *look = &traffic->look;
    const uint64_t progress = sim_view_of(t, look->leader)->commit + look->back_offs;
    for (int all = 0; all < 2; all++) {
        const search_blocker_info *seen =
            leader_blocker(traffic, t, look->leader, all, look->at);
        if (look->at > traffic->elected) {
            look->lasting[all] =
                seen == look->seen[all] && progress == look->progress ? seen : NULL;
            look->compared_at = now;
        }
        look->seen[all] = seen;
    }
    look->progress = progress;
    look->at = now;
}

void search_traffic_observe(search_traffic *traffic, const sim *cluster, const sim_event *e)
{
    if (e->kind == SIM_EVENT_ROLE && e->as.role.to == SIM_LEADER) {
        traffic->elected = traffic->look.at = e->at;
        traffic->look.leader = e->node;
    }
    if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_DELIVER)
        search_steps_observe(&traffic->steps, cluster, e);
    if (e->at >= traffic->look.at + SEARCH_SECOND && e->node == traffic->look.leader &&
        (e->kind == SIM_EVENT_SEND || e->kind == SIM_EVENT_TIMER) &&
        sim_view_of(cluster, e->node)->role == SIM_LEADER)
        look_at_leader(traffic, cluster, e->at);
    if (e->kind != SIM_EVENT_SEND)
        return;
    const sim_message *m = e->as.message.message;
    type_traffic *type = &traffic->types[m->type % (sizeof traffic->types / sizeof *type)];
    if (type->number_plus_1 != m->type + 1)
        look_up_type(sim_engine_of(cluster), m->type, type);
    search_steps_observe_send(&traffic->steps, cluster, e, type->kind,
                              type->granted && !((const char *)m)[type->granted]);
    struct search_node_traffic *to = &traffic->nodes[m->to];
    if (sim_view_of(cluster, m->from)->role == SIM_LEADER) {
        *(type->kind.topic == SIM_RPC_SNAPSHOT ? &to->snapshot
          : has_entries(type, m)               ? &to->entries
                                               : &to->heartbeat) = e->at;
        traffic->look.back_offs += type->prev && backs_off(to, type, m);
    } else if (sim_view_of(cluster, m->to)->role == SIM_LEADER) {
        note_reply(&traffic->nodes[m->from], type, m, e->at);
    } else if (type->kind.seems_reply || !is_candidate(cluster, m->from)) {
        traffic->answered_candidate = e->at;
    } else {
        traffic->asked_for_votes = e->at;
    }
}

/* Without a write, a leader needs only heartbeats to make itself known. */
static const search_blocker_info *following_blocker(const search_traffic *traffic, const sim *t,
                                                    sim_id leader, sim_id member, sim_us since)
{
    const struct search_node_traffic *node = &traffic->nodes[member];
    if (sim_view_of(t, member)->term > sim_view_of(t, leader)->term)
        return &higher_term;
    return node->heartbeat <= since && node->entries <= since && node->snapshot <= since
               ? &nothing_sent
               : NULL;
}

/* The middle of the wait. */
static sim_us recent_since(const sim *cluster, const search_wait *wait)
{
    const bool is_brief = wait->leader_time && wait->within < SEARCH_MINUTE &&
                          search_leader_is_overdue(cluster, wait);
    return sim_now(cluster) - (is_brief ? wait->leader_time : wait->within) / 2;
}

bool search_has_recent_election(const search_traffic *traffic, const sim *cluster,
                                const search_wait *wait)
{
    return traffic->elected > recent_since(cluster, wait);
}

const search_blocker_info *search_blocker(const search_traffic *traffic, const sim *cluster,
                                          const search_wait *wait)
{
    const search_verb probe = wait->probe.verb;
    if (probe == MOVE_PROBE_RESIGN || probe == MOVE_PROBE_TRANSFER ||
        probe >= MOVE_PROBE_HANDOVER || search_wait_is_refused(cluster, wait))
        return NULL;
    const search_majority majority = search_majority_of(cluster);
    const sim_id leader = majority.present ? search_leader_among(cluster, majority.present)
                                           : search_newest_leader(cluster);
    const sim_us since = recent_since(cluster, wait);
    const search_blocker_info *lasting = traffic->look.lasting[probe == MOVE_PROBE_CATCH_UP];
    if (search_has_recent_election(traffic, cluster, wait))
        return lasting && traffic->look.compared_at > since && probe != MOVE_PROBE_FOLLOW
                   ? lasting
                   : &search_leaders_keep_changing;
    if (!leader && majority.present && !search_can_elect(cluster, majority.present))
        return deadlock_blocker(cluster, majority.present);
    if (!leader)
        return election_blocker(traffic, cluster, since);
    if (majority.has_cuts && !search_hears_quorum(cluster, leader))
        return &deaf_leader;
    if (probe == MOVE_PROBE_FOLLOW)
        return following_blocker(traffic, cluster, leader, sim_next(wait->probe.nodes, 0),
                                 since);
    return leader_blocker(traffic, cluster, leader, probe == MOVE_PROBE_CATCH_UP, since);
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
