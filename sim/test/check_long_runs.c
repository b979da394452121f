/* check_long_runs.c - the verdict does not depend on how much lies between the two facts. */
#include "sim/test/check_world.h"
#include "tests/suite.h"

enum { MANY = 300, FEW = 70 };

static void fill(world *w, sim_id id, uint64_t last)
{
    while (w->at[id].view.last.index < last)
        put(w, id, 1, "x");
    sync(w, id);
}

/* n1 leads term 1 and has MANY entries committed with n2, which have snapshots of them; n3 has
 * the first FEW. */
static world two_behind_snapshots(void)
{
    world w = world_new(3);
    lead(&w, 1, 1);
    for (sim_id id = 1; id <= 3; id++) {
        if (id > 1)
            be(&w, id, SIM_FOLLOWER, 1);
        fill(&w, id, id < 3 ? MANY : FEW);
    }
    for (sim_id id = 1; id <= 2; id++)
        commit(&w, id, MANY);
    for (sim_id id = 1; id <= 2; id++) {
        compact(&w, id, MANY);
        sync(&w, id);
    }
    ck_assert(well(&w));
    return w;
}

/* n3 has it as well, and what is before is packed. */
static world all_behind_snapshots(void)
{
    world w = two_behind_snapshots();
    install(&w, 3, 1, MANY, false);
    sync(&w, 3);
    installed(&w, 3, MANY);
    ck_assert(well(&w));
    return w;
}

START_TEST(an_index_behind_all_snapshots_takes_little_memory)
{
    world w = all_behind_snapshots();
    const uint64_t after = sim_check_bytes(w.check);
    for (uint64_t last = MANY + 100; last <= MANY + 2000; last += 100) {
        for (sim_id id = 1; id <= 3; id++)
            fill(&w, id, last);
        for (sim_id id = 1; id <= 3; id++) {
            commit(&w, id, last);
            compact(&w, id, last);
            sync(&w, id);
        }
    }
    ck_assert_uint_lt(sim_check_bytes(w.check), after + (2000 * 32));
    ck_assert(well(&w));
    world_free(&w);
}
END_TEST

START_TEST(who_is_behind_is_judged)
{
    world w = two_behind_snapshots();
    put(&w, 3, 1, "x");
    ck_assert(well(&w));
    put(&w, 3, 1, "of its own");
    ck_assert(violates(&w, "Log Matching"));
    ck_assert(says(w.found.one, "n1 wrote 72@1 to its log"));
    world_free(&w);
}
END_TEST

/* A node that was away while the others went on. */
START_TEST(old_disk_is_judged_behind_all_snapshots)
{
    world w = two_behind_snapshots();
    crash(&w, 3);
    for (sim_id id = 1; id <= 2; id++)
        fill(&w, id, MANY + 10);
    for (sim_id id = 1; id <= 2; id++) {
        commit(&w, id, MANY + 10);
        compact(&w, id, MANY + 10);
    }
    restart(&w, 3, FEW, 1, 0);
    put(&w, 3, 1, "x");
    ck_assert(well(&w));
    const world then = world_save(&w);
    lead(&w, 3, 2);
    ck_assert(violates(&w, "Leader Completeness"));
    ck_assert(says(w.found.one, "n1 committed 72@1"));
    world_restore(&w, &then);
    put(&w, 3, 1, "of its own");
    ck_assert(violates(&w, "Log Matching"));
    ck_assert(says(w.found.one, "n1 wrote 72@1"));
    world_free(&w);
}
END_TEST

START_TEST(committed_entries_stay_behind_snapshots)
{
    world w = all_behind_snapshots();
    for (sim_id id = 1; id <= 2; id++)
        fill(&w, id, MANY + 10);
    commit(&w, 1, MANY + 10);
    ck_assert(well(&w));
    crash(&w, 2);
    restart_behind(&w, 2, MANY, MANY + 9, 1, 0);
    ck_assert(violates(&w, "Committed stays"));
    ck_assert(says(w.found.one, "n1 committed 310@1"));
    world_free(&w);
}
END_TEST

/* Operators empty all disks: the cluster begins anew. */
START_TEST(cluster_that_begins_anew_is_judged_by_its_beginning)
{
    world w = all_behind_snapshots();
    for (sim_id id = 1; id <= 3; id++) {
        crash(&w, id);
        restart_wiped(&w, id);
    }
    lead(&w, 1, 2);
    ck_assert(violates(&w, "Leader Completeness"));
    ck_assert(says(w.found.one, "n1 committed 1@1"));
    world_free(&w);
}
END_TEST

START_TEST(newest_configuration_is_remembered)
{
    world w = world_new(3);
    lead(&w, 1, 1);
    for (sim_id id = 1; id <= 3; id++) {
        if (id > 1)
            be(&w, id, SIM_FOLLOWER, 1);
        put_config(&w, id, 1, 7, 0);
        fill(&w, id, 80);
    }
    for (sim_id id = 1; id <= 3; id++)
        commit(&w, id, 80);
    for (sim_id id = 1; id <= 3; id++) {
        put_config(&w, id, 1, 3, 0);
        fill(&w, id, MANY);
    }
    for (sim_id id = 1; id <= 3; id++) {
        commit(&w, id, MANY);
        compact(&w, id, MANY);
    }
    sync(&w, 2);
    crash(&w, 2);
    restart_behind(&w, 2, MANY, MANY, 1, 0);
    ck_assert(well(&w));
    crash(&w, 2);
    w.at[2].view.voters = 7;
    restart_behind(&w, 2, MANY, MANY, 1, 0);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.one, "at index 81, is n1 n2"));
    world_free(&w);
}
END_TEST

enum { VERY_MANY = 20000 };

START_TEST(the_leader_of_the_first_term_is_remembered)
{
    world w = world_new(3);
    for (uint64_t term = 1; term <= VERY_MANY; term++)
        lead(&w, (sim_id)(1 + (term % 2)), term);
    ck_assert(well(&w));
    lead(&w, 3, 1);
    ck_assert(violates(&w, "Election Safety"));
    ck_assert(says(w.found.one, "n2 became leader of term 1 "));
    world_free(&w);
}
END_TEST

START_TEST(the_commit_of_the_first_term_is_remembered)
{
    world w = world_of(2, 1, 0);
    for (uint64_t i = 0; i < WORLD_ENTRIES; i++) {
        lead(&w, 1, 1 + (2 * i));
        put(&w, 1, 1 + (2 * i), "x");
        sync(&w, 1);
        commit(&w, 1, i + 1);
    }
    ck_assert(well(&w));
    lead(&w, 2, 2);
    ck_assert(violates(&w, "Leader Completeness"));
    ck_assert(says(w.found.one, "n1 committed 1@1"));
    world_free(&w);
}
END_TEST

static void begin_read(world *w, sim_id id, uint64_t request)
{
    tell(w, id, SIM_EVENT_REQUEST,
         (sim_event){.as.request = {.id = request, .linearizable = true}});
}

START_TEST(an_open_read_is_remembered)
{
    world w = world_new(3);
    lead_with_entries(&w, 3, 1);
    commit(&w, 1, 1);
    apply(&w, 1, 1, 7);
    begin_read(&w, 3, 1);
    for (uint64_t request = 2; request <= VERY_MANY; request++) {
        begin_read(&w, 1, request);
        if (request % 3)
            answer(&w, 1, request, SIM_STATUS_OK, (sim_entry_id){0});
    }
    ck_assert(well(&w));
    answer(&w, 3, 1, SIM_STATUS_OK, (sim_entry_id){0});
    ck_assert(violates(&w, "linearizable"));
    world_free(&w);
}
END_TEST

static void commit_request(world *w, uint64_t session)
{
    put(w, 1, 1, "x");
    sync(w, 1);
    const uint64_t index = w->at[1].view.last.index;
    commit(w, 1, index);
    tell(w, 1, SIM_EVENT_APPLY,
         (sim_event){
             .as.apply = {
                 .from = index, .to = index, .session = session, .serial = 1, .took = true}});
}

START_TEST(the_first_session_is_remembered)
{
    world w = world_new(1);
    lead(&w, 1, 1);
    for (uint64_t session = 1; session < WORLD_ENTRIES; session++)
        commit_request(&w, session);
    ck_assert(well(&w));
    commit_request(&w, 1);
    ck_assert(violates(&w, "exactly once"));
    world_free(&w);
}
END_TEST

START_TEST(the_state_of_an_old_index_is_remembered)
{
    world w = world_new(1);
    lead(&w, 1, 1);
    fill(&w, 1, MANY);
    commit(&w, 1, MANY);
    for (uint64_t index = 1; index <= MANY; index++)
        apply(&w, 1, index, index * UINT64_C(0x9E3779B97F4A7C15));
    compact(&w, 1, MANY);
    crash(&w, 1);
    restart(&w, 1, MANY, 1, 1);
    commit(&w, 1, MANY);
    for (uint64_t index = 1; index < FEW; index++)
        apply(&w, 1, index, index * UINT64_C(0x9E3779B97F4A7C15));
    ck_assert(well(&w));
    apply(&w, 1, FEW, 0);
    ck_assert(violates(&w, "equal state"));
    world_free(&w);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("check long runs");
    TCase *t = tcase_create("long runs");
    tcase_add_test(t, an_index_behind_all_snapshots_takes_little_memory);
    tcase_add_test(t, who_is_behind_is_judged);
    tcase_add_test(t, old_disk_is_judged_behind_all_snapshots);
    tcase_add_test(t, committed_entries_stay_behind_snapshots);
    tcase_add_test(t, cluster_that_begins_anew_is_judged_by_its_beginning);
    tcase_add_test(t, newest_configuration_is_remembered);
    tcase_add_test(t, the_leader_of_the_first_term_is_remembered);
    tcase_add_test(t, the_commit_of_the_first_term_is_remembered);
    tcase_add_test(t, an_open_read_is_remembered);
    tcase_add_test(t, the_first_session_is_remembered);
    tcase_add_test(t, the_state_of_an_old_index_is_remembered);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
