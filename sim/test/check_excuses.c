/* check_excuses.c - each excuse of the checkers, with a legal case that needs it and the
 * nearest illegal case, which must fail.  Every test runs twice, and `_i` says which of the two
 * it is. */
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

/* The node goes on alone, with its log up to `last`. */
static void force(world *w, sim_id id, uint64_t last, uint64_t term)
{
    sim_view *v = &w->at[id].view;
    crash(w, id);
    *v = w->at[id].told =
        (sim_view){.term = term, .voters = sim_one(id), .last = point_at(w, id, last)};
    const sim_state s = {
        .changed = SIM_STATE_TERM, .term = term, .last = v->last, .config.voters = v->voters};
    tell(w, id, SIM_EVENT_RESTART, (sim_event){.state = s, .as.lifecycle.forced = true});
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

int main(void)
{
    const TTest *const pairs[] = {
        a_lost_term_is_free_if_it_needed_no_vote,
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
        NULL,
    };
    Suite *suite = suite_create("check excuses");
    TCase *t = tcase_create("pairs");
    for (size_t i = 0; pairs[i]; i++)
        tcase_add_loop_test(t, pairs[i], LEGAL, ILLEGAL + 1);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
