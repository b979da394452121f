/* check_excuses.c - the checkers' excuses, each with a legal case that needs it and the nearest
 * illegal case, which must fail.  Every test runs twice, and `_i` says which of the two it is.
 *
 * The pairs that need more than events are elsewhere:
 *   late_answers.c                              a plug-in that copies data; failures and
 * recoveries tests/checkers/test_checker_excuses.py      the next leader after a loss; another
 * library's terms tests/checkers/test_late_commits.py         the quorum of an earlier
 * membership tests/checkers/test_victories.py            doubts about a victory
 *   tests/checkers/test_election_designs.py     declared designs; check_members.c has half a
 * quorum tests/checkers/test_partial_recordings.py   the unknown past of a recording */
#include "sim/checker/library.h"
#include "sim/test/check_world.h"
#include "tests/suite.h"

enum { LEGAL, ILLEGAL };

static world cluster_of(uint32_t nodes, sim_set voters, sim_set learners)
{
    world w = world_of(nodes, voters, learners);
    sim_check_await(w.check, NULL); /* as in a run */
    return w;
}

/* Ends the run, and frees the world. */
static void judge(world *w, int side, const char *invariant)
{
    if (!w->violated && sim_check_raise_deferred(w->check)) {
        w->violated = true;
        w->found = *sim_check_violation(w->check);
    }
    ck_assert(side == LEGAL ? well(w) : violates(w, invariant));
    world_free(w);
}

/* Returns the event of the send. */
static uint64_t send_anything(world *w, sim_id from, sim_id to)
{
    send(w, from, to, w->at[from].view.term, (sim_claim){.kind = SIM_CLAIM_FUTURE});
    return w->seq;
}

static void deliver(world *w, sim_id from, sim_id to, uint64_t sent)
{
    const sim_message m = {.from = from, .to = to};
    tell(w, to, SIM_EVENT_DELIVER, (sim_event){.cause = sent, .as.message.message = &m});
}

/* The node goes on with these voters, and its log up to `last`. */
static void force_members(world *w, sim_id id, sim_set voters, uint64_t last, uint64_t term)
{
    sim_view *v = &w->at[id].view;
    crash(w, id);
    *v = w->at[id].told =
        (sim_view){.term = term, .voters = voters, .last = point_at(w, id, last)};
    const sim_state s = {
        .changed = SIM_STATE_TERM, .term = term, .last = v->last, .config.voters = voters};
    tell(w, id, SIM_EVENT_RESTART, (sim_event){.state = s, .as.lifecycle.forced = true});
}

static void force(world *w, sim_id id, uint64_t last, uint64_t term)
{
    force_members(w, id, sim_one(id), last, term);
}

/* ---- was_never_heard() ------------------------------------------------------------------- */

START_TEST(a_lost_term_is_free_if_it_needed_no_vote)
{
    world w = cluster_of(2, _i == LEGAL ? 1 : 3, 0);
    lead(&w, 1, 1);
    crash(&w, 1);
    restart_wiped(&w, 1);
    lead(&w, 1, 1);
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(a_sole_voter_may_report_its_members_after_its_role)
{
    world w = cluster_of(2, 3, 0);
    if (_i == ILLEGAL) /* it has needed a vote, and only then removes n2 */
        lead(&w, 1, 2);
    write_config(&w, 1, _i == LEGAL ? 1 : 2, 1, 0);
    lead(&w, 1, 2);
    crash(&w, 1);
    w.at[1].view.voters = 3;
    restart_wiped(&w, 1);
    ck_assert(well(&w));
    lead(&w, 2, 2);
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(late_members_excuse_no_leader_that_has_sent_its_term)
{
    world w = cluster_of(2, 3, 0);
    vote(&w, 1, 2, 1);
    sync(&w, 1);
    if (_i == ILLEGAL)
        send(&w, 1, 2, 2, (sim_claim){0});
    write_config(&w, 1, 1, 1, 0);
    lead(&w, 1, 2);
    crash(&w, 1);
    w.at[1].view.voters = 3;
    restart_wiped(&w, 1);
    ck_assert(well(&w));
    lead(&w, 2, 2);
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(a_lost_term_is_free_if_no_message_has_arrived)
{
    world w = cluster_of(2, 1, 2);
    const uint64_t before = send_anything(&w, 1, 2);
    lead(&w, 1, 1);
    const uint64_t after = send_anything(&w, 1, 2);
    deliver(&w, 1, 2, _i == LEGAL ? before : after);
    crash(&w, 1);
    restart(&w, 1, 0, 0, 0);
    lead(&w, 1, 1);
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(a_lost_term_is_free_if_no_client_has_got_ok)
{
    world w = cluster_of(1, 1, 0);
    lead_with_entries(&w, 1, 1);
    commit(&w, 1, 1);
    answer(&w, 1, 1, _i == LEGAL ? SIM_STATUS_TIMEOUT : SIM_STATUS_OK, (sim_entry_id){1, 1});
    crash(&w, 1);
    restart_wiped(&w, 1);
    lead(&w, 1, 1);
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(a_lost_term_is_free_if_no_other_log_has_it)
{
    world w = cluster_of(2, 1, 2);
    lead(&w, 1, 1);
    put(&w, 1, 1, "a");
    if (_i == ILLEGAL) /* as in a recording without messages */
        put(&w, 2, 1, "a");
    crash(&w, 1);
    restart(&w, 1, 0, 0, 0);
    lead(&w, 1, 1);
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(a_lost_entry_is_free_until_a_late_message_brings_it)
{
    world w = cluster_of(2, 1, 2);
    lead(&w, 1, 1);
    put(&w, 1, 1, "a");
    crash(&w, 1);
    restart(&w, 1, 0, 0, 0);
    if (_i == ILLEGAL)
        put(&w, 2, 1, "a");
    lead(&w, 1, 1);
    put(&w, 1, 1, "b");
    judge(&w, _i, "Log Matching");
}
END_TEST

START_TEST(any_number_of_restarts_leaves_a_lost_term_free)
{
    enum { LOST_TERMS = 10 };
    world w = cluster_of(1, 1, 0);
    for (uint64_t term = LOST_TERMS; term; term--) {
        lead(&w, 1, term);
        put(&w, 1, term, "a");
        crash(&w, 1);
        restart(&w, 1, 0, _i == ILLEGAL && term == LOST_TERMS ? term : 0, 0);
        if (_i == ILLEGAL)
            break;
    }
    be(&w, 1, SIM_FOLLOWER, LOST_TERMS);
    crash(&w, 1);
    restart(&w, 1, 0, LOST_TERMS, 0);
    lead(&w, 1, LOST_TERMS);
    put(&w, 1, LOST_TERMS, "b");
    judge(&w, _i, "Election Safety");
}
END_TEST

/* ---- left_nothing_behind() --------------------------------------------------------------- */

static world with_leader_whose_write_is_lost(bool sends)
{
    world w = cluster_of(3, 7, 0);
    vote(&w, 1, 1, 1);
    send_anything(&w, 1, 2);
    lead(&w, 1, 1);
    put(&w, 1, 1, "a");
    if (sends)
        send_anything(&w, 1, 2);
    crash(&w, 1);
    return w;
}

START_TEST(a_leader_that_has_sent_nothing_may_win_again)
{
    world w = with_leader_whose_write_is_lost(_i == ILLEGAL);
    restart(&w, 1, 0, 1, 1);
    lead(&w, 1, 1);
    put(&w, 1, 1, "b");
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(no_other_node_may_win_the_term_of_such_a_leader)
{
    world w = with_leader_whose_write_is_lost(false);
    restart(&w, 1, 0, 1, 1);
    lead(&w, _i == LEGAL ? 1 : 3, 1);
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(such_a_leader_may_not_win_again_after_a_wipe)
{
    world w = with_leader_whose_write_is_lost(false);
    if (_i == ILLEGAL) {
        restart_wiped(&w, 1);
        crash(&w, 1);
    }
    restart(&w, 1, 0, 0, 0);
    lead(&w, 1, 1);
    judge(&w, _i, "Election Safety");
}
END_TEST

/* ---- is_released() ----------------------------------------------------------------------- */

/* All have committed 1@1, and n2 leads term 2 with an entry that n1 has too. */
static world with_old_leader(void)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 7, 1);
    commit(&w, 1, 1);
    lead(&w, 2, 2);
    be(&w, 1, SIM_FOLLOWER, 2);
    for (sim_id id = 2; id; id--) {
        put(&w, id, 2, "old");
        sync(&w, id);
    }
    return w;
}

START_TEST(a_forcing_releases_a_term_whose_leader_is_gone)
{
    world w = with_old_leader();
    force(&w, 3, 1, 1);
    if (_i == LEGAL)
        crash(&w, 2);
    lead(&w, 3, 2);
    put(&w, 3, 2, "new");
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(a_forcing_releases_no_later_commit)
{
    world w = with_old_leader();
    force(&w, 3, 1, 1);
    commit(&w, 2, _i == LEGAL ? 0 : 2);
    crash(&w, 2);
    lead(&w, 3, 2);
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(a_forcing_releases_no_later_message)
{
    world w = with_old_leader();
    const uint64_t before = send_anything(&w, 2, 1);
    force(&w, 3, 1, 1);
    const uint64_t after = send_anything(&w, 2, 1);
    deliver(&w, 2, 1, _i == LEGAL ? before : after);
    crash(&w, 2);
    lead(&w, 3, 2);
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(a_forcing_releases_no_later_entry)
{
    world w = with_old_leader();
    if (_i == LEGAL)
        put(&w, 2, 2, "old");
    force(&w, 3, 1, 1);
    if (_i == ILLEGAL)
        put(&w, 2, 2, "old");
    crash(&w, 2);
    lead(&w, 3, 2);
    put(&w, 3, 2, "old");
    put(&w, 3, 2, "new");
    judge(&w, _i, "Log Matching");
}
END_TEST

START_TEST(a_forcing_releases_only_the_terms_above_its_own)
{
    world w = cluster_of(3, 7, 0);
    force(&w, 3, 0, 0);
    lead(&w, 2, 2);
    crash(&w, 2);
    force(&w, 1, 0, _i == LEGAL ? 1 : 2);
    lead(&w, 3, 2);
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(a_forcing_releases_a_term_but_not_its_commits)
{
    world w = with_old_leader();
    commit(&w, 2, _i == LEGAL ? 1 : 2);
    crash(&w, 2);
    force(&w, 1, 2, 1);
    lead(&w, 3, 2);
    judge(&w, _i, "Leader Completeness");
}
END_TEST

/* ---- committed_before() ------------------------------------------------------------------ */

START_TEST(a_late_winner_may_lack_a_later_commit_but_not_replace_it)
{
    world w = cluster_of(3, 7, 0);
    lead(&w, 1, 3);
    for (sim_id id = 1; id <= 2; id++) {
        put(&w, id, 3, "a");
        sync(&w, id);
    }
    commit(&w, 1, 1);
    lead(&w, 3, 2);
    put(&w, 3, 2, "b");
    sync(&w, 3);
    commit(&w, 3, _i == LEGAL ? 0 : 1);
    judge(&w, _i, "State Machine Safety");
}
END_TEST

/* ---- lacks_hash() ------------------------------------------------------------------------ */

START_TEST(only_a_recording_may_lack_the_hash_of_a_snapshot)
{
    world w = cluster_of(3, 7, 0);
    if (_i == LEGAL)
        sim_check_without_hashes(w.check);
    lead_with_entries(&w, 3, 1);
    commit(&w, 1, 1);
    apply(&w, 1, 1, 5);
    install(&w, 3, 1, 1, false);
    installed(&w, 3, 0);
    judge(&w, _i, "equal state");
}
END_TEST

/* ---- has_first_members_of_a_snapshot() --------------------------------------------------- */

static void restart_as_spare(world *w, sim_id id, sim_set voters)
{
    crash(w, id);
    w->at[id].view = w->at[id].told = (sim_view){.voters = voters};
    const sim_state s = {.changed = SIM_STATE_TERM, .config.voters = voters};
    tell(w, id, SIM_EVENT_RESTART,
         (sim_event){.state = s, .as.lifecycle = {.how = "wiped", .as_spare = true}});
}

START_TEST(a_spare_keeps_its_first_members_across_a_restart)
{
    world w = cluster_of(3, 7, 0);
    restart_as_spare(&w, 3, 3);
    crash(&w, 3);
    w.at[3].view.voters = _i == LEGAL ? 3 : 7;
    restart(&w, 3, 0, 0, 0);
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(a_snapshot_may_bring_the_first_members_of_another_node)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 3, 1);
    commit(&w, 1, 1);
    restart_as_spare(&w, 3, 3);
    w.at[3].view.voters = _i == LEGAL ? 7 : 5;
    install(&w, 3, 1, 1, false);
    judge(&w, _i, "Election Safety");
}
END_TEST

/* ---- disks that an operator has damaged -------------------------------------------------- */

START_TEST(a_wiped_disk_counts_for_what_it_had)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 1, 1);
    put(&w, 2, 1, "a");
    if (_i == LEGAL)
        sync(&w, 2);
    crash(&w, 2);
    restart_wiped(&w, 2);
    commit(&w, 1, 1);
    judge(&w, _i, "Committed stays");
}
END_TEST

START_TEST(only_a_wiped_node_is_released_from_its_term)
{
    world w = cluster_of(3, 7, 0);
    be(&w, 1, SIM_FOLLOWER, 2);
    send(&w, 1, 2, 2, (sim_claim){0});
    crash(&w, 1);
    w.at[1].wiped = _i == LEGAL;
    restart(&w, 1, 0, 0, 0);
    judge(&w, _i, "monotonic term");
}
END_TEST

/* ---- acknowledgments --------------------------------------------------------------------- */

static void acknowledge(world *w, sim_id id, uint64_t term, uint64_t index)
{
    send(w, id, 1, term, (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = index});
}

START_TEST(a_forged_message_excuses_acknowledgments_only_in_its_term)
{
    world w = cluster_of(3, 7, 0);
    lead(&w, 1, 2);
    put(&w, 1, 2, "a");
    sim_check_forged(w.check, 2, _i == LEGAL ? 2 : 1, (sim_claim){0});
    be(&w, 2, SIM_FOLLOWER, 2);
    acknowledge(&w, 2, 2, 1);
    judge(&w, _i, "Committed stays");
}
END_TEST

START_TEST(a_wipe_excuses_acknowledgments_only_of_what_it_took)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 3, 1);
    put(&w, 1, 1, "b");
    crash(&w, 2);
    restart_wiped(&w, 2);
    be(&w, 2, SIM_FOLLOWER, 1);
    acknowledge(&w, 2, 1, _i == LEGAL ? 1 : 2);
    judge(&w, _i, "Committed stays");
}
END_TEST

START_TEST(an_acknowledgment_may_outlive_the_term_of_its_follower)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 3, 1);
    be(&w, 2, SIM_FOLLOWER, _i == LEGAL ? 2 : 1);
    cut(&w, 2, 1);
    acknowledge(&w, 2, 1, 1);
    judge(&w, _i, "Committed stays");
}
END_TEST

START_TEST(an_acknowledgment_may_outlive_the_term_of_its_leader)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 1, 1);
    be(&w, 2, SIM_FOLLOWER, 1);
    put(&w, 2, 0, "older");
    if (_i == LEGAL)
        be(&w, 1, SIM_FOLLOWER, 2);
    acknowledge(&w, 2, 1, 2);
    judge(&w, _i, "Log Matching");
}
END_TEST

START_TEST(a_crash_in_a_truncation_may_take_an_acknowledged_entry)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 7, 1);
    acknowledge(&w, 2, 1, 1);
    commit(&w, 1, 1);
    crash(&w, 2);
    const sim_state s = {.changed = SIM_STATE_TERM, .term = 1};
    tell(&w, 2, SIM_EVENT_RESTART,
         (sim_event){.state = s, .as.lifecycle.replacing = _i == LEGAL});
    judge(&w, _i, "Committed stays");
}
END_TEST

/* ---- a leader that has entered a later term, and is about to step down ------------------- */

START_TEST(a_deposed_leader_may_lack_a_commit)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 3, 1);
    lead(&w, 3, 2);
    if (_i == LEGAL)
        tell(&w, 3, SIM_EVENT_TERM, (sim_event){.as.term = {2, 3}});
    commit(&w, 1, 1);
    judge(&w, _i, "Leader Completeness");
}
END_TEST

START_TEST(a_deposed_leader_may_truncate)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 1, 1);
    if (_i == LEGAL)
        tell(&w, 1, SIM_EVENT_TERM, (sim_event){.as.term = {1, 2}});
    write_cut(&w, 1, 1);
    judge(&w, _i, "Leader Append-Only");
}
END_TEST

/* ---- forced members and accepted losses -------------------------------------------------- */

START_TEST(only_the_entries_of_a_forced_log_need_no_quorum)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 1, 1);
    force_members(&w, 1, 3, 1, 1);
    lead(&w, 1, 2);
    put(&w, 1, 2, "new");
    sync(&w, 1);
    be(&w, 1, SIM_FOLLOWER, 2);
    commit(&w, 1, _i == LEGAL ? 1 : 2);
    judge(&w, _i, "Committed stays");
}
END_TEST

START_TEST(a_forced_node_must_keep_its_forced_members)
{
    world w = cluster_of(3, 7, 0);
    force(&w, 1, 0, 0);
    crash(&w, 1);
    w.at[1].view.voters = _i == LEGAL ? 1 : 7;
    restart(&w, 1, 0, 0, 0);
    judge(&w, _i, "Election Safety");
}
END_TEST

static void lose_second_entry(world *w)
{
    for (sim_id id = 1; id <= 3; id++)
        crash(w, id);
    tell(w, 1, SIM_EVENT_LOSS, (sim_event){.as.loss = {.kept = 1, .last = 2}});
}

/* All have 1@1 to 3@1, and n1 has committed two of them.  Only the first is kept. */
static world after_loss(void)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 7, 3);
    commit(&w, 1, 2);
    lose_second_entry(&w);
    return w;
}

START_TEST(a_loss_frees_only_the_entries_that_are_not_kept)
{
    world w = after_loss();
    restart_wiped(&w, 1);
    put(&w, 1, 1, _i == LEGAL ? "a" : "new");
    put(&w, 1, 1, "new");
    judge(&w, _i, "Log Matching");
}
END_TEST

START_TEST(a_wiped_disk_does_not_count_for_a_later_entry_in_the_place_of_its_own)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 3, 2);
    commit(&w, 1, 2);
    for (sim_id id = 1; id <= 2; id++) {
        crash(&w, id);
        restart_wiped(&w, id);
    }
    if (_i == ILLEGAL)
        tell(&w, 1, SIM_EVENT_LOSS, (sim_event){.as.loss = {.kept = 0, .last = 2}});
    put(&w, 3, 1, "a");
    commit(&w, 3, 1);
    judge(&w, _i, "Committed stays");
}
END_TEST

START_TEST(a_discarded_log_is_not_compared_until_it_serves)
{
    world w = after_loss();
    restart_wiped(&w, 1);
    for (int i = 0; i < 4; i++)
        put(&w, 1, 1, i ? "new" : "a");
    restart(&w, 2, 3, 1, 0);
    put(&w, 2, 1, "old");
    commit(&w, 2, _i == LEGAL ? 1 : 2);
    judge(&w, _i, "State Machine Safety");
}
END_TEST

/* A second recovery brings 2@1 back. */
static void regain_second_entry(world *w)
{
    const sim_event_data regain = {
        .loss = {.kept = 1, .last = 1, .regained = 2, .undoes = w->seq}};
    tell(w, 2, SIM_EVENT_LOSS, (sim_event){.as = regain});
    restart(w, 2, 3, 1, 0);
    restart(w, 3, 3, 1, 0);
}

START_TEST(after_a_second_recovery_only_the_later_entries_are_compared)
{
    world w = after_loss();
    regain_second_entry(&w);
    restart_wiped(&w, 1);
    for (int i = 0; i < 3; i++)
        put(&w, 1, 1, "other");
    put(&w, 1, 1, "next");
    put(&w, 2, 1, _i == LEGAL ? "next" : "another");
    judge(&w, _i, "Log Matching");
}
END_TEST

/* Session 1 has its first request at index 2, which a second recovery brings back.  A later
 * entry of that session has no effect, and is acknowledged. */
START_TEST(only_a_request_that_is_brought_back_may_lack_its_effect)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 7, 3);
    commit(&w, 1, 2);
    tell(
        &w, 1, SIM_EVENT_APPLY,
        (sim_event){.as.apply = {.from = 1, .to = 2, .session = 1, .serial = 1, .took = true}});
    lose_second_entry(&w);
    regain_second_entry(&w);
    for (sim_id id = 2; id <= 3; id++) {
        put(&w, id, 1, "request");
        sync(&w, id);
    }
    commit(&w, 2, 4);
    const uint64_t serial = _i == LEGAL ? 1 : 2;
    tell(&w, 2, SIM_EVENT_APPLY,
         (sim_event){.as.apply = {.from = 1, .to = 4, .session = 1, .serial = serial}});
    answer(&w, 2, 1, SIM_STATUS_OK, (sim_entry_id){4, 1});
    judge(&w, _i, "acknowledged");
}
END_TEST

/* ---- what an engine or a client declares ------------------------------------------------- */

START_TEST(only_a_stale_read_may_miss_a_commit)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 3, 1);
    commit(&w, 1, 1);
    tell(&w, 3, SIM_EVENT_REQUEST,
         (sim_event){.as.request = {.id = 1, .linearizable = _i == ILLEGAL}});
    answer(&w, 3, 1, SIM_STATUS_OK, (sim_entry_id){0});
    judge(&w, _i, "linearizable");
}
END_TEST

START_TEST(a_nodes_word_about_its_members_counts_only_where_that_is_declared)
{
    world w = cluster_of(3, 7, 0);
    sim_check_members(w.check, _i == LEGAL ? SIM_MEMBERS_FROM_APPLY : SIM_MEMBERS_FROM_APPEND);
    w.at[1].view.voters = 3;
    put(&w, 1, 1, "a");
    judge(&w, _i, "Election Safety");
}
END_TEST

START_TEST(a_resumed_leader_may_rewrite_only_what_no_other_log_has)
{
    world w = cluster_of(3, 7, 0);
    sim_check_declare(w.check, (sim_check_design){.leader_resumes = true});
    lead(&w, 1, 1);
    put(&w, 1, 1, "a");
    if (_i == ILLEGAL)
        put(&w, 2, 1, "a");
    crash(&w, 1);
    restart(&w, 1, 0, 1, 1);
    lead(&w, 1, 1);
    put(&w, 1, 1, "b");
    judge(&w, _i, "Log Matching");
}
END_TEST

/* ---- late reports ------------------------------------------------------------------------ */

START_TEST(an_older_entry_may_be_shown_as_committed_if_its_leader_had_heard_a_majority)
{
    world w = cluster_of(3, 7, 0);
    lead_with_entries(&w, 3, 1);
    if (_i == LEGAL)
        sim_check_delivered(w.check, &(sim_message){.from = 2, .to = 1, .term = 1},
                            (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = 1});
    lead(&w, 1, 3);
    commit(&w, 1, 1);
    judge(&w, _i, "Leader Completeness");
}
END_TEST

START_TEST(a_state_machine_may_get_only_a_no_op_before_its_commit)
{
    world w = cluster_of(3, 7, 0);
    sim_check_library_wanted(w.check);
    const sim_library_report applied = {.kind = SIM_LIBRARY_APPLIED,
                                        .data = _i == LEGAL ? SIM_DATA_NONE : SIM_DATA_CLIENTS,
                                        .index = 1};
    w.violated = !sim_check_library_report(w.check, 1, 1, &applied);
    if (w.violated)
        w.found = *sim_check_violation(w.check);
    judge(&w, _i, "monotonic applied");
}
END_TEST

START_TEST(an_early_finding_is_dropped_only_while_another_is_awaited)
{
    world w = cluster_of(3, 7, 0);
    sim_check_await(w.check, _i == LEGAL ? "Election Safety" : "Committed stays");
    lead_with_entries(&w, 1, 1);
    be(&w, 2, SIM_FOLLOWER, 1);
    acknowledge(&w, 2, 1, 1);
    judge(&w, _i, "Committed stays");
}
END_TEST

int main(void)
{
    const TTest *const pairs[] = {
        a_lost_term_is_free_if_it_needed_no_vote,
        a_sole_voter_may_report_its_members_after_its_role,
        late_members_excuse_no_leader_that_has_sent_its_term,
        a_lost_term_is_free_if_no_message_has_arrived,
        a_lost_term_is_free_if_no_client_has_got_ok,
        a_lost_term_is_free_if_no_other_log_has_it,
        a_lost_entry_is_free_until_a_late_message_brings_it,
        any_number_of_restarts_leaves_a_lost_term_free,
        a_leader_that_has_sent_nothing_may_win_again,
        no_other_node_may_win_the_term_of_such_a_leader,
        such_a_leader_may_not_win_again_after_a_wipe,
        a_forcing_releases_a_term_whose_leader_is_gone,
        a_forcing_releases_no_later_commit,
        a_forcing_releases_no_later_message,
        a_forcing_releases_no_later_entry,
        a_forcing_releases_only_the_terms_above_its_own,
        a_forcing_releases_a_term_but_not_its_commits,
        a_late_winner_may_lack_a_later_commit_but_not_replace_it,
        only_a_recording_may_lack_the_hash_of_a_snapshot,
        a_spare_keeps_its_first_members_across_a_restart,
        a_snapshot_may_bring_the_first_members_of_another_node,
        a_wiped_disk_counts_for_what_it_had,
        only_a_wiped_node_is_released_from_its_term,
        a_forged_message_excuses_acknowledgments_only_in_its_term,
        a_wipe_excuses_acknowledgments_only_of_what_it_took,
        an_acknowledgment_may_outlive_the_term_of_its_follower,
        an_acknowledgment_may_outlive_the_term_of_its_leader,
        a_crash_in_a_truncation_may_take_an_acknowledged_entry,
        a_deposed_leader_may_lack_a_commit,
        a_deposed_leader_may_truncate,
        only_the_entries_of_a_forced_log_need_no_quorum,
        a_forced_node_must_keep_its_forced_members,
        a_loss_frees_only_the_entries_that_are_not_kept,
        a_wiped_disk_does_not_count_for_a_later_entry_in_the_place_of_its_own,
        a_discarded_log_is_not_compared_until_it_serves,
        after_a_second_recovery_only_the_later_entries_are_compared,
        only_a_request_that_is_brought_back_may_lack_its_effect,
        only_a_stale_read_may_miss_a_commit,
        a_nodes_word_about_its_members_counts_only_where_that_is_declared,
        a_resumed_leader_may_rewrite_only_what_no_other_log_has,
        an_older_entry_may_be_shown_as_committed_if_its_leader_had_heard_a_majority,
        a_state_machine_may_get_only_a_no_op_before_its_commit,
        an_early_finding_is_dropped_only_while_another_is_awaited,
        NULL,
    };
    Suite *suite = suite_create("check excuses");
    TCase *t = tcase_create("pairs");
    for (size_t i = 0; pairs[i]; i++)
        tcase_add_loop_test(t, pairs[i], LEGAL, ILLEGAL + 1);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
