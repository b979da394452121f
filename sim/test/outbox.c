/* outbox.c - what an engine whose library calls back leaves to be done. */
#include "sim/outbox.h"
#include "tests/suite.h"

typedef struct world {
    sim_arena arena;
    void *shared;
    sim_engine_config config;
    sim_outbox out;
} world;

static void begin(world *w, const sim_durable *disk)
{
    static const sim_engine engine;
    *w = (world){0};
    w->arena.pool = sim_pool_new(NULL);
    w->config = (sim_engine_config){.id = 1,
                                    .engine = &engine,
                                    .first = {.voters = sim_first_nodes(3)},
                                    .pool = w->arena.pool,
                                    .arena = &w->arena,
                                    .shared = &w->shared,
                                    .take_message = sim_pool_take,
                                    .take_lasting = sim_arena_take,
                                    .checksum = sim_entry_checksum};
    sim_outbox_start(&w->out, &w->config, disk);
}

static void end(world *w)
{
    sim_outbox_free(&w->out);
    sim_pool_free(w->arena.pool);
}

static void expect(world *w, const sim_action_kind *kinds, uint32_t n, uint32_t writes)
{
    const sim_actions *todo = sim_outbox_todo(&w->out);
    ck_assert_uint_eq(todo->n, n);
    ck_assert_uint_eq(todo->writes, writes);
    for (uint32_t i = 0; i < n; i++)
        ck_assert_int_eq(todo->at[i].kind, kinds[i]);
}
#define EXPECT(w, writes, ...)                                                                 \
    expect(w, (const sim_action_kind[]){__VA_ARGS__},                                          \
           sizeof((const sim_action_kind[]){__VA_ARGS__}) / sizeof(sim_action_kind), writes)

START_TEST(what_has_changed_is_reported_without_a_place)
{
    static const sim_membership two = {.voters = 3};
    const sim_entry noop = {.term = 1};
    world w;
    begin(&w, &(sim_durable){0});
    sim_outbox_save(&w.out, 1, 1);
    sim_outbox_send(&w.out, 0, 2, 1, sizeof(sim_message));
    sim_outbox_end(&w.out, SIM_CANDIDATE, 0, 0);
    sim_outbox_append(&w.out, 1, &noop, 1);
    w.out.members = &two;
    sim_outbox_end(&w.out, SIM_LEADER, 1, 1);
    EXPECT(&w, 4, SIM_DO_HARD_STATE, SIM_DO_SEND, SIM_DO_ROLE, SIM_DO_APPEND, SIM_DO_ROLE,
           SIM_DO_MEMBERSHIP, SIM_DO_COMMIT);
    const sim_action *a = w.out.todo.at;
    ck_assert(w.out.todo.role && a[1].after_writes);
    ck_assert(a[2].n == SIM_OUTBOX_UNPLACED && a[2].offset == 0);
    for (int i = 4; i < 7; i++)
        ck_assert(a[i].n == SIM_OUTBOX_UNPLACED && a[i].offset == 3);
    sim_outbox_begin(&w.out);
    sim_outbox_end(&w.out, SIM_LEADER, 1, 1); /* all is as it was */
    ck_assert_uint_eq(sim_outbox_todo(&w.out)->n, 0);
    end(&w);
}
END_TEST

START_TEST(entries_take_the_place_of_others)
{
    static const sim_entry kept[3] = {{.term = 1}, {.term = 1}, {.term = 1}},
                           new[40] = {{.term = 2}, {.term = 2}};
    world w;
    begin(&w, &(sim_durable){.term = 1, .entries = kept, .n = 3});
    ck_assert_uint_eq(w.out.view.last.index, 3);
    sim_outbox_append(&w.out, 2, new, 2);
    sim_outbox_append(&w.out, 4, new, 40); /* the list moves */
    EXPECT(&w, 3, SIM_DO_TRUNCATE, SIM_DO_APPEND, SIM_DO_APPEND);
    ck_assert_uint_eq(w.out.todo.at[0].index, 2);
    ck_assert_uint_eq(w.out.todo.at[1].entries[1].term, 2);
    ck_assert_ptr_eq(w.out.todo.at[2].entries, w.out.todo.at[1].entries + 2);
    end(&w);
}
END_TEST

START_TEST(messages_may_wait_for_the_vote_alone)
{
    const sim_entry entry = {.term = 1};
    world w;
    begin(&w, &(sim_durable){0});
    w.out.in_parallel = true;
    sim_outbox_save(&w.out, 1, 1);
    sim_outbox_send(&w.out, 0, 2, 1, sizeof(sim_message));
    ck_assert(sim_outbox_todo(&w.out)->at[1].after_writes);
    sim_outbox_begin(&w.out);
    sim_outbox_written(&w.out);
    sim_outbox_append(&w.out, 1, &entry, 1);
    sim_outbox_send(&w.out, 0, 2, 1, sizeof(sim_message));
    ck_assert(!sim_outbox_todo(&w.out)->at[1].after_writes);
    end(&w);
}
END_TEST

START_TEST(numbers_stand_for_entries)
{
    world w;
    begin(&w, &(sim_durable){0});
    for (uint64_t i = 0; i < 1000; i++)
        ck_assert_uint_eq(sim_outbox_number(&w.out, &(sim_entry){.checksum = i}), i);
    for (uint64_t i = 0; i < 1000; i++)
        ck_assert_uint_eq(sim_outbox_entry(&w.out, i).checksum, i);
    end(&w);
}
END_TEST

START_TEST(a_truncation_a_read_and_a_change_have_calls)
{
    const sim_entry entries[] = {{.term = 1}, {.term = 2}, {.term = 2}};
    world w;
    begin(&w, &(sim_durable){.term = 2, .entries = entries, .n = 3});
    sim_outbox_truncate(&w.out, (sim_entry_id){3, 2}); /* nothing follows it */
    sim_outbox_truncate(&w.out, (sim_entry_id){1, 1});
    sim_outbox_ready(&w.out, 7, 1);
    sim_outbox_done(&w.out, 8);
    expect(&w, (const sim_action_kind[]){SIM_DO_TRUNCATE, SIM_DO_READ_READY, SIM_DO_DONE}, 3,
           1);
    const sim_action *a = w.out.actions;
    ck_assert(a[0].index == 2 && w.out.view.last.index == 1 && w.out.view.last.term == 1);
    ck_assert(a[1].ticket == 7 && a[1].index == 1 && a[2].ticket == 8);
    end(&w);
}
END_TEST

static void take_errors(void *self, sim_storage_errors pending)
{
    ((world *)self)->out.errors = pending;
}

START_TEST(storage_errors_are_counted_down)
{
    static const sim_engine can_fail = {.storage_errors = take_errors};
    world w;
    begin(&w, &(sim_durable){0});
    w.config.engine = &can_fail;
    can_fail.storage_errors(&w, (sim_storage_errors){.writes = 1, .reads = 1});
    ck_assert(sim_outbox_write_fails(&w.out, "append"));
    ck_assert(!sim_outbox_write_fails(&w.out, "append"));
    ck_assert(sim_outbox_read_fails(&w.out, NULL));
    ck_assert(!sim_outbox_read_fails(&w.out, NULL));
    sim_outbox_halt(&w.out, "no disk");
    EXPECT(&w, 0, SIM_DO_WRITE_ERROR, SIM_DO_READ_ERROR, SIM_DO_HALT);
    ck_assert_str_eq(w.out.todo.at->text, "append");
    end(&w);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("sim outbox");
    TCase *tc = tcase_create("outbox");
    tcase_add_test(tc, what_has_changed_is_reported_without_a_place);
    tcase_add_test(tc, entries_take_the_place_of_others);
    tcase_add_test(tc, messages_may_wait_for_the_vote_alone);
    tcase_add_test(tc, numbers_stand_for_entries);
    tcase_add_test(tc, storage_errors_are_counted_down);
    tcase_add_test(tc, a_truncation_a_read_and_a_change_have_calls);
    suite_add_tcase(suite, tc);
    return suite_main(suite);
}
