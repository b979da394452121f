/* tactics.c - the parts of a random run's plot.
 *
 * Independent random moves rarely elect several leaders in a row or leave logs that diverge.  A
 * tactic is a short random sequence that aims at such a state.  Each seed chooses a subset of
 * the tactics, and mixes random moves into them. */
#include "scenarios/search/generate/tactics.h"
#include "scenarios/search/generate/plan.h"
#include "scenarios/search/generate/snapshot_tactics.h"
#include "scenarios/search/generate/steps.h"
#include "sim/disk_kind.h"

/* ---- elections and replication ----------------------------------------------------------- */

void search_random_moves(search_generator *g)
{
    for (int i = 0; i < 16; i++)
        search_add_random(g);
}

/* A node wins narrowly, and its entries reach only some of the others. */
static void short_reign(search_generator *g)
{
    const sim_id id = search_any_node(g);
    const sim_set voters = bare_majority(g, id);
    if (view(g, id)->role == SIM_LEADER && id != search_newest_leader(g->player.cluster) &&
        !search_one_in(g, 4) && !step(g, MOVE_STEP_DOWN, id, 0))
        reboot(g, id);
    if (!elect(g, id, voters))
        return;
    if (search_one_in(g, 3))
        settle_among(g, voters);
    give_work(g, id);
    if (search_one_in(g, 3))
        settle_among(g, bare_majority(g, id));
    else if (search_one_in(g, 2))
        exchange(g, id, another_node(g, id));
    if (!search_one_in(g, 4))
        step(g, MOVE_DROP_ALL, 0, 0);
}

/* Two candidates compete.  The rival's requests may arrive much later. */
static void contested_election(search_generator *g)
{
    const sim_id first = search_any_node(g), rival = another_node(g, first);
    const sim_id voter = another_node(g, rival);
    become_candidate(g, first);
    become_candidate(g, rival);
    maybe(g, 2, MOVE_HOLD, rival, voter);
    exchange(g, first, voter);
    if (search_one_in(g, 3))
        reboot(g, voter);
    maybe(g, 2, MOVE_SETTLE, 0, 0);
}

/* A follower misses entries, and catches up from the log or from a snapshot. */
static void lagging_follower(search_generator *g)
{
    const sim_id leader = find_leader(g), follower = another_node(g, leader);
    give_work(g, leader);
    settle_among(g, (sim_first_nodes(g->nodes) & ~sim_one(follower)) | sim_one(leader));
    for (int left = search_one_in(g, 4) ? 0 : 8; left && step(g, MOVE_DROP, leader, follower);)
        left--;
    maybe(g, 2, MOVE_SNAPSHOT, leader, 0);
    step(g, search_one_in(g, 2) ? MOVE_HEARTBEAT : MOVE_PROPOSE, leader, 0);
    exchange(g, leader, follower);
    maybe(g, 2, MOVE_SETTLE, 0, 0);
}

/* Writes keep coming while only some are acknowledged, so windows fill, slide and wrap around.
 */
static void steady_load(search_generator *g)
{
    const sim_id leader = find_leader(g), follower = another_node(g, leader);
    for (uint32_t rounds = 3 + search_below(g, 8); rounds; rounds--) {
        propose_several(g, leader, 3);
        for (uint32_t n = search_below(g, 3); n && step(g, MOVE_DELIVER, leader, follower); n--)
            if (!maybe(g, 8, MOVE_DROP, follower, leader))
                step(g, MOVE_DELIVER, follower, leader);
    }
    maybe(g, 2, MOVE_SETTLE, 0, 0);
}

/* The leader asks a follower about an older entry. */
static void old_heartbeat(search_generator *g)
{
    const sim_id leader = find_leader(g), follower = another_node(g, leader);
    if (step(g, MOVE_INJECT, leader, follower))
        exchange(g, leader, follower);
}

/* A leader is replaced without noticing, and is then asked to read. */
static void deposed_leader(search_generator *g)
{
    const sim_id old = find_leader(g), next = another_node(g, old);
    if (maybe(g, 2, MOVE_CUT, old, next))
        for (uint32_t beats = search_below(g, 7); beats; beats--)
            search_add(g, (search_move){.verb = MOVE_ADVANCE, .amount = 40000});
    const bool hears_late = search_one_in(g, 2);
    if (hears_late)
        on_links_to(g, MOVE_HOLD, old);
    maybe(g, 2, MOVE_READ, old, 0);
    step(g, MOVE_SETTLE, 0, 0);
    const bool transfers = maybe(g, 4, MOVE_TRANSFER, old, next);
    step(g, MOVE_DELIVER, old, next);
    const sim_set non_voters = all_nodes(g) & ~view(g, old)->voters;
    if (!hears_late && non_voters && !search_one_in(g, 4))
        search_add(g,
                   (search_move){.verb = MOVE_PARTITION, .nodes = non_voters | sim_one(old)});
    else if (!hears_late)
        step(g, MOVE_ISOLATE, old, 0);
    if (search_one_in(g, 3))
        reboot(g, another_node(g, old));
    if (!transfers && !maybe(g, 3, MOVE_CAMPAIGN, next, 0))
        step(g, MOVE_TIMEOUT, next, 0);
    step(g, MOVE_SETTLE, 0, 0);
    if (!step(g, MOVE_LEASE_READ, old, 0) || search_one_in(g, 2))
        step(g, MOVE_READ, old, 0);
    if (hears_late)
        on_links_to(g, MOVE_RELEASE, old);
    step(g, MOVE_SETTLE, 0, 0);
    maybe(g, 2, MOVE_HEAL, 0, 0);
}

/* A node's disk stalls, or the node learns late of its writes, while leaders change. */
static void slow_storage(search_generator *g)
{
    const sim_id id = search_one_in(g, 2) ? find_leader(g) : search_any_node(g);
    step(g, search_one_in(g, 2) ? MOVE_HOLD_PERSISTED : MOVE_HOLD_DISK, id, 0);
    give_work(g, find_leader(g));
    maybe(g, 2, MOVE_DROP_ALL, 0, 0);
    (search_one_in(g, 2) ? short_reign : lagging_follower)(g);
    maybe(g, 2, MOVE_SETTLE, 0, 0);
    if (search_one_in(g, 2) && elect(g, id, sim_first_nodes(g->nodes))) {
        maybe(g, 2, MOVE_HOLD_DISK, id, 0);
        give_work(g, id);
        settle_among(g, bare_majority(g, id));
    }
    if (search_one_in(g, 3))
        reboot(g, id);
    step(g, MOVE_RELEASE_PERSISTED, id, 0);
    step(g, MOVE_RELEASE_DISK, id, 0);
}

/* Messages pile up for a node, perhaps from several leaders, and it takes them all at once. */
static void busy_server(search_generator *g)
{
    const sim_id id = search_any_node(g);
    step(g, MOVE_PAUSE, id, 0);
    give_work(g, find_leader(g));
    (search_one_in(g, 2) ? short_reign : lagging_follower)(g);
    step(g, MOVE_RESUME, id, 0);
    step(g, MOVE_BUSY, id, 0);
}

/* A leader with a lease is cut off, and is asked to read as soon as it may have a successor.
 * Time flows meanwhile, because a command that skipped its timers would excuse a stale read. */
void search_expiring_lease(search_generator *g)
{
    const sim *t = g->player.cluster;
    calm(g);
    const sim_id old = search_newest_leader(t);
    if (!old || !step(g, MOVE_ISOLATE, old, 0))
        return;
    for (int tries = 0; tries < 3 && search_newest_leader(t) == old; tries++) {
        sim_us due = sim_now(t) + SEARCH_SECOND;
        for (sim_id id = 1; id <= g->nodes; id++)
            if (id != old && sim_deadline(t, id, SIM_TIMER_ELECTION) < due)
                due = sim_deadline(t, id, SIM_TIMER_ELECTION);
        const sim_us ms = (due > sim_now(t) ? due - sim_now(t) : 0) / SEARCH_MS + 1;
        search_add(g, (search_move){.verb = MOVE_ADVANCE, .amount = (int64_t)ms * SEARCH_MS});
        step(g, MOVE_SETTLE, 0, 0);
    }
    step(g, MOVE_LEASE_READ, old, 0);
}

/* A deposed leader keeps a long tail of its own.  It agrees with its successor about an old
 * entry, and then misses a series of appends except for the last one. */
static void lost_batch(search_generator *g)
{
    const sim_id old = find_leader(g);
    const sim_id next = another_node(g, old);
    step(g, MOVE_ISOLATE, old, 0);
    propose_several(g, old, 4);
    if (!elect(g, next, all_nodes(g) & ~sim_one(old)))
        return;
    step(g, MOVE_DROP_ALL, 0, 0);
    step(g, MOVE_HEAL, 0, 0);
    if (!step(g, MOVE_INJECT, next, old))
        step(g, MOVE_HEARTBEAT, next, 0);
    exchange(g, next, old);
    propose_several(g, next, 6);
    step(g, MOVE_DROP_ALL, 0, 0);
    step(g, MOVE_PROPOSE, next, 0);
    exchange(g, next, old);
}

/* Two nodes stand for the same term, and their requests to a third are under way. */
typedef struct contest {
    sim_id voter, first, second;
} contest;

static contest begin_contest(search_generator *g)
{
    const sim_id voter = any_voter(g), first = another_node(g, voter);
    const sim_id second = one_of(g, all_nodes(g) & ~sim_one(voter) & ~sim_one(first));
    search_heal_all(g); /* the candidates need equal terms, and complete logs */
    const sim_id leader = find_leader(g);
    settle_heartbeat(g, leader);
    reboot(g, leader);
    become_candidate(g, first);
    become_candidate(g, second);
    return (contest){voter, first, second};
}

/* A voter crashes right after its answer, before a later sync can save the name of its file. */
void search_vote_before_power_loss(search_generator *g)
{
    search_allow_all(g);
    const contest c = begin_contest(g);
    step(g, MOVE_DELIVER, c.first, c.voter);
    step(g, MOVE_CRASH, c.voter, 0);
    step(g, MOVE_RESTART, c.voter, 0);
    step(g, MOVE_DELIVER, c.second, c.voter);
    step(g, MOVE_SETTLE, 0, 0);
}

/* A voter's disk stalls at its first or second write, and it crashes between two candidates.  A
 * thread that saves the term and the vote apart comes to the second write only after the first.
 */
static void forgotten_vote(search_generator *g)
{
    const contest c = begin_contest(g);
    const sim_id voter = c.voter, first = c.first, second = c.second;
    const bool passes_one_write =
        !search_one_in(g, 3) && step(g, MOVE_HOLD_PERSISTED, voter, 0);
    if (passes_one_write)
        step(g, MOVE_DELIVER, first, voter);
    step(g, MOVE_HOLD_DISK, voter, 0);
    if (passes_one_write)
        step(g, MOVE_RELEASE_PERSISTED, voter, 0);
    else
        step(g, MOVE_DELIVER, first, voter);
    step(g, MOVE_CRASH, voter, 0);
    step(g, MOVE_RELEASE_DISK, voter, 0);
    step(g, MOVE_RESTART, voter, 0);
    step(g, MOVE_DELIVER, second, voter);
    step(g, MOVE_SETTLE, 0, 0);
}

/* A node wins while its disk stalls, works, crashes, and stands for election again. */
static void forgotten_term(search_generator *g)
{
    const sim_id id = any_voter(g);
    const sim_set most =
        all_nodes(g) & ~(search_one_in(g, 4) ? 0 : sim_one(search_any_node(g)));
    if (view(g, id)->role == SIM_LEADER)
        reboot(g, id);
    step(g, MOVE_HOLD_DISK, id, 0);
    if (elect(g, id, all_nodes(g)))
        step(g, MOVE_PROPOSE, id, 0);
    settle_among(g, most | sim_one(id));
    if (step(g, MOVE_CRASH, id, 0)) {
        maybe(g, 2, MOVE_DROP_ALL, 0, 0);
        step(g, MOVE_RELEASE_DISK, id, 0);
        step(g, MOVE_RESTART, id, 0);
    }
    if (elect(g, id, all_nodes(g)))
        step(g, MOVE_PROPOSE, id, 0);
    step(g, MOVE_SETTLE, 0, 0);
}

/* A transfer begins while another node campaigns, and their messages arrive in any order. */
static void contested_transfer(search_generator *g)
{
    const sim_id leader = find_leader(g);
    const sim_id target = another_node(g, leader);
    const sim_id rival = another_node(g, target);
    step(g, search_one_in(g, 2) ? MOVE_HEARTBEAT : MOVE_PROPOSE, leader, 0);
    if (!step(g, MOVE_CAMPAIGN, rival, 0))
        step(g, MOVE_TIMEOUT, rival, 0);
    step(g, MOVE_TRANSFER, leader, target);
    for (int left = 10; left && step(g, MOVE_DELIVER, 0, 0);)
        left--;
    maybe(g, 2, MOVE_SETTLE, 0, 0);
}

/* The target of a transfer is away, or misses its messages. */
static void failed_transfer(search_generator *g)
{
    const sim_id leader = find_leader(g), target = another_node(g, leader);
    give_work(g, leader);
    if (!maybe(g, 4, MOVE_ISOLATE, target, 0) && !maybe(g, 4, MOVE_CRASH, target, 0))
        step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_TRANSFER, leader, target);
    maybe(g, 4, MOVE_TRANSFER, leader, 0);
    step(g, MOVE_DROP_ALL, 0, 0);
}

/* A leader that has lost contact is asked for a transfer, and asked again.  It loses its office
 * while it waits for the target.  When it leads again, it must take writes. */
void search_depose_in_transfer(search_generator *g)
{
    calm(g);
    const sim_id leader = find_leader(g);
    step(g, MOVE_ISOLATE, leader, 0);
    step(g, MOVE_PROPOSE, leader, 0);
    let_time_flow(g, 150);
    step(g, MOVE_TRANSFER, leader, another_node(g, leader));
    step(g, MOVE_TRANSFER, leader, another_node(g, leader));
    let_time_flow(g, 600);
    step(g, MOVE_HEAL, 0, 0);
    let_time_flow(g, 1200);
    if (!step(g, MOVE_TRANSFER, find_leader(g), leader))
        elect(g, leader, all_nodes(g));
    step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_PROBE_WRITE, 0, 0);
}

/* A follower campaigns while no other server hears it, so its term gets ahead.  Its log may
 * fall behind meanwhile. */
static void lonely_candidate(search_generator *g)
{
    const sim_id leader = find_leader(g), id = another_node(g, leader);
    settle_heartbeat(g, leader);
    if (!maybe(g, 2, MOVE_TRANSFER, leader, id) || !step(g, MOVE_DELIVER, leader, id))
        become_candidate(g, id);
    step(g, MOVE_DROP_ALL, 0, 0);
    step(g, MOVE_ISOLATE, id, 0);
    for (uint32_t n = search_below(g, 3); n; n--)
        step(g, MOVE_TIMEOUT, id, 0);
    give_work(g, leader);
    step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_HEAL, 0, 0);
}

/* A follower still writes one leader's entries when the next leader replaces some of them. */
static void overwritten_while_writing(search_generator *g)
{
    const sim_id old = find_leader(g), id = another_node(g, old), next = another_node(g, id);
    step(g, search_one_in(g, 2) ? MOVE_HOLD_PERSISTED : MOVE_HOLD_DISK, id, 0);
    settle_proposals(g, old, 2);
    step(g, MOVE_HOLD_DISK, old, 0); /* it forgets these entries, and can vote for any server */
    propose_several(g, old, 3);
    settle_among(g, sim_one(old) | sim_one(id));
    step(g, MOVE_DROP_ALL, 0, 0);
    step(g, MOVE_CRASH, old, 0);
    step(g, MOVE_RELEASE_DISK, old, 0);
    step(g, MOVE_RESTART, old, 0);
    if (elect(g, next, all_nodes(g) & ~sim_one(id)))
        give_work(g, next);
    step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_RELEASE_PERSISTED, id, 0);
    step(g, MOVE_RELEASE_DISK, id, 0);
    maybe(g, 2, MOVE_SETTLE, 0, 0);
}

/* A node restarts, and gets a read as soon as it leads, before it has committed anything. */
static void read_after_restart(search_generator *g)
{
    const sim_id leader = find_leader(g);
    const sim_id id = search_one_in(g, 3) ? search_any_node(g) : leader;
    step(g, MOVE_PROPOSE, leader, 0);
    step(g, MOVE_SETTLE, 0, 0);
    reboot(g, id);
    if (search_one_in(g, 2)) {
        elect(g, id, all_nodes(g));
    } else { /* Time must flow, or its first entry would be durable at once. */
        const bool is_alone = view(g, id)->voters == sim_one(id);
        if (is_alone || step(g, MOVE_TIMEOUT, id, 0))
            search_add(g,
                       (search_move){.verb = MOVE_AWAIT_VICTORY,
                                     .node = id,
                                     .amount = is_alone ? SEARCH_SECOND : SEARCH_SECOND / 10});
    }
    step(g, MOVE_READ, id, 0);
    maybe(g, 2, MOVE_READ, 0, 0);
    maybe(g, 2, MOVE_SETTLE, 0, 0);
}

/* A fault lasts for an election timeout or more, and only the library's own timers react. */
void search_timed_outage(search_generator *g)
{
    static const search_verb faults[][2] = {
        {MOVE_ISOLATE, MOVE_HEAL},
        {MOVE_CUT, MOVE_HEAL},
        {MOVE_CRASH, MOVE_RESTART},
        {MOVE_PAUSE, MOVE_RESUME},
    };
    const search_verb *fault = faults[search_below(g, COUNT(faults))];
    const sim_id leader = find_leader(g);
    const sim_id id = search_one_in(g, 3) ? search_any_node(g) : leader;
    give_work(g, leader);
    step(g, fault[0], id, 0);
    let_time_flow(g, 500);
    give_work(g, find_leader(g));
    maybe(g, 2, MOVE_READ, leader, 0);
    step(g, fault[1], id, 0);
    let_time_flow(g, 100);
}

/* ---- after a repair ---------------------------------------------------------------------- */

/* A leader is cut off with a tail that is often longer than the whole log of its successor. */
static bool leave_tail(search_generator *g)
{
    const sim_id old = find_leader(g);
    const sim_id next = another_node(g, old);
    step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_ISOLATE, old, 0);
    settle_proposals(g, old, 8);
    if (!elect(g, next, all_nodes(g) & ~sim_one(old)))
        return false;
    maybe(g, 3, MOVE_PROPOSE, next, 0);
    step(g, MOVE_SETTLE, 0, 0);
    maybe(g, 4, MOVE_SNAPSHOT, next, 0);
    return true;
}

void search_leave_tail(search_generator *g)
{
    (void)leave_tail(g);
}

void search_abandoned_tail(search_generator *g)
{
    if (leave_tail(g))
        calm(g);
}

/* A library keeps more about its log than the entries, such as the durable index, a cached last
 * term or the newest membership.  If it forgets one of these when a follower's log is
 * rewritten, only a leader will use the stale value, and later appends soon correct it.  So
 * that server leads next, and works with a bare majority, often while its own disk or its
 * notices stall. */
void search_lead_after_repair(search_generator *g)
{
    const sim_id id = g->repaired;
    g->repaired = 0;
    maybe(g, 2, MOVE_SETTLE, 0, 0);
    if (!elect(g, id, all_nodes(g)))
        return;
    maybe(g, 2, MOVE_SETTLE, 0, 0);
    if (!maybe(g, 2, MOVE_HOLD_DISK, id, 0))
        maybe(g, 3, MOVE_HOLD_PERSISTED, id, 0);
    step(g, MOVE_PROPOSE, id, 0);
    give_work(g, id);
    settle_among(g, bare_majority(g, id));
    if (search_one_in(g, 4))
        reboot(g, id);
    step(g, MOVE_RELEASE_PERSISTED, id, 0);
    step(g, MOVE_RELEASE_DISK, id, 0);
}

/* ---- old messages ------------------------------------------------------------------------ */

/* Lets the node exchange messages with the others.  Some of those to it stay in the network,
 * or copies of them do. */
static void keep_messages_for(search_generator *g, sim_id id, search_verb hold)
{
    for (int round = 0; round < 2; round++) {
        for (sim_id other = 1; other <= g->nodes; other++) {
            const uint32_t n = count_on_link(g, other, id);
            const bool keeps = n && !search_one_in(g, 3);
            if (!keeps || maybe(g, 2, MOVE_DUPLICATE_LINK, other, id))
                deliver_on_link(g, other, id, n);
            if (keeps && !step(g, hold, other, id))
                step(g, MOVE_HOLD, other, id);
        }
        for (sim_id other = 1; other <= g->nodes; other++)
            deliver_on_link(g, id, other, count_on_link(g, id, other));
    }
}

/* Requests and replies outlast a change of leader.  Their receiver has not noticed the change,
 * or follows the new leader, or leads again. */
static void old_messages(search_generator *g)
{
    const sim_id old = find_leader(g);
    const sim_id id = search_one_in(g, 4) ? another_node(g, old) : old;
    const sim_id next = another_node(g, old);
    const bool notices = id != old || search_one_in(g, 3);
    const bool reads = maybe(g, 2, MOVE_READ, 0, 0);
    if (!reads && !maybe(g, 3, MOVE_HEARTBEAT, old, 0))
        step(g, search_one_in(g, 2) ? g->favorite_work : MOVE_PROPOSE, old, 0);
    keep_messages_for(g, id, notices ? MOVE_HOLD_TYPE : MOVE_HOLD);
    if (!notices)
        on_links_to(g, MOVE_HOLD, old);
    else if (search_one_in(g, 4))
        reboot(g, id);
    if (elect(g, next, all_nodes(g)))
        maybe(g, 2, MOVE_PROPOSE, next, 0);
    step(g, MOVE_SETTLE, 0, 0);
    if (notices && search_one_in(g, 2) && elect(g, id, all_nodes(g)))
        give_work(g, id);
    step(g, reads || search_one_in(g, 2) ? MOVE_READ : MOVE_PROPOSE, id, 0);
    on_links_to(g, MOVE_RELEASE, id);
    for (uint32_t left = 2 * g->nodes; left; left--)
        step(g, MOVE_DELIVER, another_node(g, id), id);
    maybe(g, 2, MOVE_SETTLE, 0, 0);
}

/* A follower's acknowledgment arrives when its leader has lost those entries, and leads again.
 * If it still counts, an entry commits on two of five nodes.  Fewer nodes cannot show that,
 * because the others would have no majority without these two. */
void search_late_acknowledgment(search_generator *g)
{
    assert(g->nodes >= 5);
    search_allow_all(g);
    calm(g);
    const sim_id old = find_leader(g), late = another_node(g, old);
    const sim_set rest = all_nodes(g) & ~sim_one(late), others = rest & ~sim_one(old);
    search_add(g, (search_move){.verb = MOVE_PARTITION, .nodes = others});
    step(g, MOVE_HOLD, late, old);
    settle_proposals(g, old, 4);
    const sim_id next = one_of(g, others);
    elect(g, next, others);
    step(g, MOVE_HEAL, 0, 0);
    step(g, MOVE_HEARTBEAT, next, 0);
    settle_among(g, rest);
    elect(g, old, rest);
    step(g, MOVE_RELEASE, late, old);
    deliver_on_link(g, late, old, count_on_link(g, late, old));
    settle_among(g, sim_one(old) | sim_one(next));
}

/* ---- membership -------------------------------------------------------------------------- */

static void change_members(search_generator *g, sim_id leader)
{
    const sim_id who = search_any_node(g);
    if (!maybe(g, 4, MOVE_RECONFIGURE, leader, 0))
        step(g, change_for(g, leader, who), leader, who);
}

/* Two changes of one voter each can have majorities that do not overlap, but only from an even
 * number of voters (thesis 4.1, as corrected in 2015).  So the voters form two halves.  The old
 * leader's change stays in its own log.  A node of the other half wins, and at once removes one
 * of the first.  Each half is then a majority by its own change. */
static void changes_without_overlap(search_generator *g)
{
    assert(g->nodes >= 4);
    calm(g);
    const sim_id old = find_leader(g);
    sim_set voters = view(g, old)->voters & all_nodes(g);
    const sim_set to_change =
        (sim_count(voters) > 3 ? voters : all_nodes(g) & ~voters) & ~sim_one(old);
    if (sim_count(voters) % 2 && to_change) {
        const sim_id who = one_of(g, to_change);
        step(g, change_for(g, old, who), old, who);
        step(g, MOVE_SETTLE, 0, 0);
        settle_heartbeat(g, old);
        voters = view(g, old)->voters & all_nodes(g);
    }
    if (sim_count(voters) < 4 || !sim_has(voters, old))
        return;
    sim_set own = sim_one(old);
    while (2 * sim_count(own) < sim_count(voters))
        own |= sim_one(one_of(g, voters & ~own));
    const sim_set other = voters & ~own;
    step(g, MOVE_REMOVE, old, one_of(g, other));
    step(g, MOVE_DROP_ALL, 0, 0);
    const sim_id next = one_of(g, other);
    if (!elect(g, next, voters & ~sim_one(old)))
        return;
    search_add(g, (search_move){.verb = MOVE_PARTITION, .nodes = other});
    step(g, MOVE_REMOVE, next, one_of(g, own));
    step(g, MOVE_SETTLE, 0, 0);
    settle_heartbeat(g, next);
    settle_heartbeat(g, old);
    elect(g, old, own);
    step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_HEAL, 0, 0);
}

/* A change reaches only some servers before a transfer, restarts or an election interrupt it.
 * The next leader may begin another, and the first may come back. */
static void interrupted_change(search_generator *g)
{
    if (g->splits_voters) {
        search_plan_play(g, PHASE_CHANGES_WITHOUT_OVERLAP, changes_without_overlap);
        return;
    }
    const sim_id old = find_leader(g);
    maybe(g, 4, MOVE_SNAPSHOT, old, 0);
    change_members(g, old);
    if (search_one_in(g, 2))
        exchange(g, old, another_node(g, old));
    if (maybe(g, 4, MOVE_TRANSFER, old, 0)) {
        settle_among(g, bare_majority(g, old));
        maybe(g, 2, MOVE_DROP_ALL, 0, 0);
        return;
    }
    step(g, MOVE_DROP_ALL, 0, 0);
    for (sim_id id = search_one_in(g, 2) ? g->nodes : 0; id; id--)
        reboot(g, id);
    const sim_id next = search_any_node(g);
    sim_set informed = 0;
    if (elect(g, next, (all_nodes(g) & ~sim_one(old)) | sim_one(next))) {
        if (!search_one_in(g, 3))
            change_members(g, next);
        maybe(g, 2, MOVE_PROPOSE, next, 0);
        informed = search_one_in(g, 2) ? bare_majority(g, next)
                                       : sim_one(next) | sim_one(search_any_node(g));
        settle_among(g, informed);
    }
    /* Quorums of different memberships must overlap, so the others must not suffice. */
    if (!search_one_in(g, 4))
        elect(g, old, (all_nodes(g) & ~informed) | sim_one(old));
}

/* Changes follow writes and each other before the earlier ones are committed. */
static void overlapping_changes(search_generator *g)
{
    const sim_id leader = find_leader(g);
    for (uint32_t left = 2 + search_below(g, 2); left; left--) {
        if (!search_one_in(g, 4))
            propose_several(g, leader, 3);
        change_members(g, leader);
        for (uint32_t n = search_below(g, 3); n; n--)
            exchange(g, leader, another_node(g, leader));
    }
    maybe(g, 2, MOVE_SETTLE, 0, 0);
}

/* In a joint configuration, a majority of only one side works together. */
static void one_side_of_joint(search_generator *g)
{
    const sim_id leader = find_leader(g);
    if (!step(g, MOVE_ENTER_JOINT, leader, 0))
        return;
    step(g, MOVE_SETTLE, 0, 0);
    const sim_view *l = view(g, leader);
    const sim_set side = (search_one_in(g, 2) ? l->voters : l->outgoing) & all_nodes(g);
    if (!side)
        return;
    const sim_id id = one_of(g, side);
    maybe(g, 3, MOVE_SNAPSHOT, id, 0);
    if (search_one_in(g, 2))
        reboot(g, id);
    search_add(g, (search_move){.verb = MOVE_PARTITION, .nodes = side});
    elect(g, id, side);
    if (side != all_nodes(g) && search_one_in(g, 2))
        elect(g, one_of(g, ~side), all_nodes(g) & ~side);
    step(g, search_one_in(g, 3) ? MOVE_READ : MOVE_PROPOSE, id, 0);
    step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_HEAL, 0, 0);
    maybe(g, 2, MOVE_LEAVE_JOINT, 0, 0);
}

/* The cluster loses voters, perhaps down to one.  All servers, also the removed ones, get
 * reads.
 */
static void shrinking_cluster(search_generator *g)
{
    const sim_id leader = find_leader(g);
    sim_set voters = view(g, leader)->voters & all_nodes(g);
    if (sim_count(voters) < 2)
        return;
    const sim_id last = one_of(g, voters);
    const search_move at_once = {
        .verb = MOVE_RECONFIGURE, .node = leader, .nodes = sim_one(last)};
    if (search_one_in(g, 4) && search_add(g, at_once))
        voters = 0;
    for (voters &= ~sim_one(last); voters && !search_one_in(g, 8);) {
        const sim_id who =
            voters == sim_one(leader) ? leader : one_of(g, voters & ~sim_one(leader));
        step(g, MOVE_SETTLE, 0, 0);
        step(g, change_for(g, leader, who), leader, who);
        voters &= ~sim_one(who);
    }
    if (search_one_in(g, 3)) {
        deliver_on_link(g, leader, last, 1);
        step(g, MOVE_HOLD_DISK, last, 0);
        step(g, MOVE_PROPOSE, leader, 0);
    }
    step(g, MOVE_SETTLE, 0, 0);
    if (search_one_in(g, 3))
        reboot(g, search_any_node(g));
    if (elect(g, last, all_nodes(g)))
        maybe(g, 2, MOVE_PROPOSE, last, 0);
    step(g, MOVE_RELEASE_DISK, last, 0);
    for (sim_id id = 1; id <= g->nodes; id++)
        step(g, MOVE_READ, id, 0);
    if (search_one_in(g, 2))
        read_after_restart(g);
}

static void cut_from(search_generator *g, sim_id from, sim_set nodes)
{
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        step(g, MOVE_CUT, from, id);
}

/* The leader never returns from the middle of a change.  One server has the longest log, but
 * only the others may have learned that the change is committed.  One may have missed it all.
 */
void search_lose_leader_in_change(search_generator *g)
{
    calm(g);
    const sim_id leader = find_leader(g);
    const sim_set others = all_nodes(g) & ~view(g, leader)->voters;
    const sim_id who = one_of(g, others && !search_one_in(g, 8) ? others : all_nodes(g));
    const sim_id ahead = who == leader || search_one_in(g, 4) ? another_node(g, leader) : who;
    const search_verb change = change_for(g, leader, who);
    const sim_id behind = another_node(g, leader);
    maybe(g, 4, MOVE_ISOLATE, behind, 0);
    if (!search_one_in(g,
                       change == MOVE_ADD ? 2 : 8)) /* a new node may have to catch up first */
        on_links_to(g, MOVE_HOLD, leader);
    step(g, change, leader, who);
    step(g, MOVE_SETTLE, 0, 0);
    cut_from(g, leader, all_nodes(g) & ~sim_one(ahead));
    step(g, MOVE_PROPOSE, leader, 0);
    step(g, MOVE_SETTLE, 0, 0);
    if (!search_one_in(g, 4)) {
        step(g, MOVE_CUT, leader, ahead);
        on_links_to(g, MOVE_RELEASE, leader);
        step(g, MOVE_SETTLE, 0, 0);
        step(g, MOVE_HEAL, 0, 0);
        step(g, MOVE_CUT, leader, ahead);
        on_links_to(g, MOVE_CUT, leader);
        settle_heartbeat(g, leader);
    }
    step(g, MOVE_CRASH, leader, 0);
    step(g, MOVE_HEAL, 0, 0);
    step(g, MOVE_PROBE_WRITE, 0, 0);
}

/* ---- drawing tactics --------------------------------------------------------------------- */

/* Most tactics need a rival.  What is left to a sole voter is its disk and its restarts. */
static bool has_sole_voter(const search_generator *g)
{
    return g->run->voters == 1;
}

/* They must not count for any quorum. */
static bool has_learners(const search_generator *g)
{
    return g->run->learners;
}

static bool can_crash_in_blocked_write(const search_generator *g)
{
    return sim_disk_kind_in(g->player.cluster).can_block && g->nodes > 2 &&
           g->allowed[MOVE_HOLD_DISK] && g->allowed[MOVE_CRASH];
}

/* A small library, such as a course's lab, has most of its difficulty in snapshots. */
static bool has_only_snapshots(const search_generator *g)
{
    return !g->supported[MOVE_REMOVE] && g->allowed[MOVE_SNAPSHOT];
}

/* What some kinds of clusters get in one of `one_in` draws, before the weights count. */
static const struct {
    bool (*suits)(const search_generator *g);
    uint32_t one_in, first_one_in;
    search_tactic *first, *second; /* the second may be NULL */
} favorites[] = {
    {has_sole_voter, 2, 2, forgotten_term, read_after_restart},
    {has_learners, 8, 1, deposed_leader, NULL},
    {can_crash_in_blocked_write, 12, 1, forgotten_vote, NULL},
    {has_only_snapshots, 4, 3, search_snapshot_over_tail, search_append_into_snapshot},
};

search_tactic *search_draw_tactic(search_generator *g)
{
    static const struct {
        search_tactic *play;
        uint8_t weight;
        search_verb needs;
    } tactics[] = {
        {search_random_moves, 6, MOVE_SETTLE},
        {short_reign, 6, MOVE_SETTLE},
        {lagging_follower, 4, MOVE_SETTLE},
        {contested_election, 2, MOVE_SETTLE},
        {old_heartbeat, 2, MOVE_SETTLE},
        {deposed_leader, 3, MOVE_SETTLE},
        {slow_storage, 2, MOVE_SETTLE},
        {calm, 2, MOVE_SETTLE},
        {busy_server, 2, MOVE_SETTLE},
        {lost_batch, 1, MOVE_SETTLE},
        {steady_load, 1, MOVE_SETTLE},
        {search_timed_outage, 1, MOVE_SETTLE},
        {old_messages, 2, MOVE_SETTLE},
        {forgotten_term, 1, MOVE_HOLD_DISK},
        {contested_transfer, 1, MOVE_TRANSFER},
        {read_after_restart, 1, MOVE_READ},
        {search_snapshot_over_tail, 2, MOVE_SNAPSHOT},
        {search_append_into_snapshot, 2, MOVE_SNAPSHOT},
        {search_snapshot_after_vote, 1, MOVE_SNAPSHOT},
        {interrupted_change, 2, MOVE_REMOVE},
        {shrinking_cluster, 1, MOVE_REMOVE},
        {overlapping_changes, 1, MOVE_REMOVE},
        {one_side_of_joint, 1, MOVE_ENTER_JOINT},
        {overwritten_while_writing, 1, MOVE_HOLD_DISK},
        {search_snapshot_while_writing, 1, MOVE_SNAPSHOT},
        {search_late_snapshot, 1, MOVE_SNAPSHOT},
    };
    enum { WEIGHT_MAX = 6 };
    for (size_t i = 0; i < COUNT(favorites); i++)
        if (favorites[i].suits(g) && search_one_in(g, favorites[i].one_in))
            return favorites[i].second && !search_one_in(g, favorites[i].first_one_in)
                       ? favorites[i].second
                       : favorites[i].first;
    for (;;) {
        const uint32_t i = search_below(g, COUNT(tactics));
        if (search_below(g, WEIGHT_MAX) < tactics[i].weight && g->allowed[tactics[i].needs])
            return tactics[i].play;
    }
}

/* Later faults and writes often repair what these leave behind, so they come right before the
 * goals. */
void search_play_last_tactic(search_generator *g)
{
    static const struct {
        search_tactic *play;
        search_verb needs;
    } tactics[] = {
        {lonely_candidate, MOVE_SETTLE},
        {lonely_candidate, MOVE_SETTLE},
        {failed_transfer, MOVE_TRANSFER},
        {search_late_snapshot, MOVE_SNAPSHOT},
        {search_append_into_snapshot, MOVE_SNAPSHOT},
        {search_snapshot_while_writing, MOVE_SNAPSHOT},
        {overwritten_while_writing, MOVE_HOLD_DISK},
    };
    const uint32_t i = search_below(g, COUNT(tactics));
    if (g->nodes < 2 || !g->supported[tactics[i].needs])
        return;
    search_allow_all(g);
    calm(g);
    tactics[i].play(g);
}
