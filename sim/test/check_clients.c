/* check_clients.c - what clients are told: reads, sessions, answers behind snapshots, and the
 * application's own promise: each breaks, and nearly breaks. */
#include "sim/test/check_world.h"
#include "tests/suite.h"

/* n1 leads term 1; all three have n entries on disk and know that they are committed. */
static world committed(uint64_t n)
{
    world w = world_new(3);
    lead_with_entries(&w, sim_first_nodes(3), n);
    for (sim_id id = 1; id <= 3; id++)
        commit(&w, id, n);
    ck_assert(well(&w));
    return w;
}

static void one_more(world *w)
{
    for (sim_id id = 1; id <= 3; id++) {
        put(w, id, 1, "more");
        sync(w, id);
    }
    commit(w, 1, w->at[1].view.last.index);
}

/* ---- reads ---------------------------------------------------------------------------- */

static void ask_read(world *w, uint64_t request)
{
    tell(w, 1, SIM_EVENT_REQUEST,
         (sim_event){.as.request = {.id = request, .linearizable = true}});
}

/* The node answers with its state, which is the one behind index. */
static void answer_read(world *w, sim_id id, uint64_t request, uint64_t index)
{
    if (index > w->at[id].applied)
        apply(w, id, index, index);
    answer(w, id, request, SIM_STATUS_OK, (sim_entry_id){0});
}

START_TEST(read_of_a_stale_state)
{
    world w = committed(3);
    ask_read(&w, 7);
    answer_read(&w, 3, 7, 2);
    ck_assert(violates(&w, "linearizable"));
    ck_assert(says(w.found.one, "n1 had committed 3@1 when request 7 began to read at event"));
    ck_assert(says(w.found.other, "n3 answered it with its state after index 2"));
    ck_assert_uint_gt(w.found.one_seq, 0);
    ck_assert_uint_eq(w.found.other_seq, w.seq);
    world_free(&w);
}
END_TEST

/* What is committed after a read began may be in its answer or not. */
START_TEST(read_that_began_before)
{
    world w = committed(2);
    ask_read(&w, 7);
    one_more(&w);
    ask_read(&w, 8);
    answer_read(&w, 3, 7, 2);
    ck_assert(well(&w));
    answer_read(&w, 3, 8, 2);
    ck_assert(violates(&w, "linearizable"));
    world_free(&w);
}
END_TEST

/* A stale read asks for nothing, and one that failed is over; of many at once each is
 * judged. */
START_TEST(read_that_nobody_waits_for)
{
    world w = committed(3);
    tell(&w, 1, SIM_EVENT_REQUEST, (sim_event){.as.request = {.id = 6}});
    answer(&w, 1, 6, SIM_STATUS_OK, (sim_entry_id){0});
    ask_read(&w, 7);
    answer(&w, 1, 7, SIM_STATUS_RETRY, (sim_entry_id){0});
    answer(&w, 1, 7, SIM_STATUS_OK, (sim_entry_id){0});
    for (uint64_t request = 10; request < 5000; request++)
        ask_read(&w, request);
    ck_assert(well(&w));
    answer(&w, 1, 10, SIM_STATUS_OK, (sim_entry_id){0});
    ck_assert(violates(&w, "linearizable"));
    world_free(&w);
}
END_TEST

/* ---- sessions ------------------------------------------------------------------------- */

/* The node applies up to index, where a session's request stands. */
static void apply_request(world *w, sim_id id, uint64_t session, uint64_t serial,
                          uint64_t index, bool took)
{
    world_node *n = &w->at[id];
    const uint64_t hash = index;
    if (index > n->applied + 1)
        apply(w, id, index - 1, index - 1);
    n->applied = index;
    tell(w, id, SIM_EVENT_APPLY,
         (sim_event){.as.apply = {index, index, &hash, session, serial, took, NULL}});
}

START_TEST(request_takes_effect_twice)
{
    world w = committed(5);
    apply_request(&w, 1, 4, 1, 2, true);
    apply_request(&w, 1, 4, 2, 3, true);
    apply_request(&w, 2, 4, 1, 2, true);
    ck_assert(well(&w));
    apply_request(&w, 1, 4, 1, 5, true);
    ck_assert(violates(&w, "exactly once"));
    ck_assert(says(w.found.one, "n1 applied request 2 of session 4 at index 3"));
    ck_assert(says(w.found.other, "n1 applied request 1 of session 4 at index 5"));
    world_free(&w);
}
END_TEST

/* A node that lost its sessions refuses what the others carry out, or the other way round. */
START_TEST(request_takes_effect_on_some_nodes)
{
    for (int took = 0; took < 2; took++) {
        world w = committed(5);
        apply_request(&w, 1, 4, 1, 2, took);
        ck_assert(well(&w));
        apply_request(&w, 2, 4, 1, 2, !took);
        ck_assert(violates(&w, "exactly once"));
        ck_assert(says(w.found.one, took ? "n1 applied request 1 of session 4 at index 2"
                                         : "n1 did not apply request 1 of session 4"));
        ck_assert(says(w.found.other, took ? "n2 did not apply it there" : "n2 applied it"));
        world_free(&w);
    }
}
END_TEST

/* ---- answers, and the application ------------------------------------------------------ */

START_TEST(answered_behind_a_snapshot)
{
    world w = committed(5);
    compact(&w, 1, 5);
    answer(&w, 1, 9, SIM_STATUS_OK, (sim_entry_id){3, 1});
    answer(&w, 1, 9, SIM_STATUS_FAILED, (sim_entry_id){9, 9});
    ck_assert(well(&w));
    answer(&w, 1, 9, SIM_STATUS_OK, (sim_entry_id){3, 2});
    ck_assert(violates(&w, "acknowledged"));
    world_free(&w);
}
END_TEST

/* A session's request is done when it has taken effect, there or before. */
START_TEST(answered_without_effect)
{
    world w = committed(5);
    apply_request(&w, 1, 1, 1, 2, true);
    apply_request(&w, 1, 1, 1, 3, false); /* its copy */
    answer(&w, 1, 9, SIM_STATUS_OK, (sim_entry_id){2, 1});
    answer(&w, 1, 9, SIM_STATUS_OK, (sim_entry_id){3, 1});
    ck_assert(well(&w));
    apply_request(&w, 1, 1, 2, 5, false);
    answer(&w, 1, 10, SIM_STATUS_OK, (sim_entry_id){5, 1});
    ck_assert(violates(&w, "acknowledged"));
    ck_assert(says(w.found.one, "the session's request at index 5 was never applied"));
    ck_assert(says(w.found.other, "n1 acknowledged request 10 as entry 5@1"));
    world_free(&w);
}
END_TEST

START_TEST(snapshot_of_another_state)
{
    world w = committed(5);
    apply(&w, 1, 3, 77);
    const sim_event n = {.as.snapshot = {.op = "taken", .last = {5, 1}}};
    tell(&w, 1, SIM_EVENT_SNAPSHOT, n);
    ck_assert(violates(&w, "equal state"));
    ck_assert(says(w.found.one, "n1 has applied up to index 3"));
    ck_assert(says(w.found.other, "n1 took a snapshot of this state but labeled it 5@1"));
    world_free(&w);
}
END_TEST

START_TEST(snapshot_that_cannot_be_read)
{
    world w = committed(5);
    tell(&w, 3, SIM_EVENT_SNAPSHOT,
         (sim_event){
             .state = {.changed = SIM_STATE_LAST, .last = {5, 1}},
             .as.snapshot = {
                 .op = "arrived", .last = {5, 1}, .bytes = 99, .wrong = "nobody can read it"}});
    ck_assert(violates(&w, "application"));
    ck_assert(says(w.found.one, "n1 committed 5@1"));
    ck_assert(says(w.found.other, "the application of n3 cannot read the snapshot"));
    world_free(&w);
}
END_TEST

START_TEST(application_breaks_its_promise)
{
    world w = committed(5);
    tell(&w, 1, SIM_EVENT_APPLY,
         (sim_event){.as.apply = {.from = 1, .to = 5, .wrong = "money is not conserved"}});
    ck_assert(violates(&w, "application"));
    ck_assert(says(w.found.one, "n1 has applied up to index 5"));
    ck_assert(says(w.found.other, "money is not conserved"));
    world_free(&w);
}
END_TEST

START_TEST(reads_and_sessions_are_remembered_together)
{
    world w = committed(3);
    ask_read(&w, 7);
    apply_request(&w, 1, 4, 1, 2, true);
    const world then = world_save(&w);
    answer(&w, 1, 7, SIM_STATUS_OK, (sim_entry_id){0});
    ck_assert(violates(&w, "linearizable"));
    world_restore(&w, &then);
    ck_assert(well(&w));
    apply_request(&w, 1, 4, 1, 3, true);
    ck_assert(violates(&w, "exactly once"));
    world_free(&w);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("check clients");
    TCase *t = tcase_create("clients");
    tcase_add_test(t, read_of_a_stale_state);
    tcase_add_test(t, read_that_began_before);
    tcase_add_test(t, read_that_nobody_waits_for);
    tcase_add_test(t, request_takes_effect_twice);
    tcase_add_test(t, request_takes_effect_on_some_nodes);
    tcase_add_test(t, answered_behind_a_snapshot);
    tcase_add_test(t, answered_without_effect);
    tcase_add_test(t, snapshot_of_another_state);
    tcase_add_test(t, snapshot_that_cannot_be_read);
    tcase_add_test(t, application_breaks_its_promise);
    tcase_add_test(t, reads_and_sessions_are_remembered_together);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
