/* commands.c - each proposed command may come into the logs once, in legal ways of any kind. */
#include "sim/engines/outside/contract.h"
#include "tests/suite.h"

#include <string.h>

enum { MANY = 40000 };

static struct {
    outside_commands list;
    outside_call call;
    char texts[MANY + 8][sizeof "add 1"];
    size_t texts_n;
} world;

static void begin(void)
{
    world.list = (outside_commands){.pool = sim_pool_new(NULL)};
    world.call = (outside_call){.commands = &world.list, .function = "timer", .node = "n1"};
    world.texts_n = 0;
}

static void end(void)
{
    sim_text_free(&world.call.mistake);
    sim_pool_free(world.list.pool);
}

/* Each has an address of its own. */
static sim_entry entry(const char *text)
{
    const char *data = memcpy(world.texts[world.texts_n++], text, sizeof *world.texts);
    return (sim_entry){.term = 1,
                       .kind = SIM_ENTRY_COMMAND,
                       .data = (const uint8_t *)data,
                       .bytes = (uint32_t)strlen(data),
                       .checksum = sim_entry_checksum(SIM_ENTRY_COMMAND, data, 5)};
}

static sim_entry propose(uint64_t ticket, const char *text)
{
    const sim_entry e = entry(text);
    outside_commands_add(&world.list, ticket, &e);
    return e;
}

static bool may_append(uint64_t index, sim_entry e)
{
    const sim_action append = {.kind = SIM_DO_APPEND, .index = index, .entries = &e, .n = 1};
    return outside_check_commands(&world.call, &(sim_actions){.at = &append, .n = 1},
                                  &(sim_view){0});
}

START_TEST(an_equal_command_that_was_refused_excuses_no_second_entry)
{
    propose(1, "add 1");
    const sim_entry e = propose(2, "add 1");
    ck_assert(may_append(1, e) && may_append(1, e));
    ck_assert(!may_append(2, e));
}
END_TEST

START_TEST(each_attempt_of_a_session_may_have_an_entry)
{
    const sim_entry e = propose(1, "add 1");
    ck_assert(may_append(1, e));
    outside_commands_add(&world.list, 1, &e);
    ck_assert(may_append(1, e) && may_append(2, e));
    ck_assert(!may_append(3, e));
}
END_TEST

START_TEST(copies_are_counted_in_any_order)
{
    const sim_entry first = propose(1, "add 1"), second = propose(2, "add 1");
    ck_assert(may_append(1, entry("add 1")));
    ck_assert(may_append(2, second) && may_append(1, first) && may_append(2, entry("add 1")));
    ck_assert(!may_append(3, entry("add 1")));
}
END_TEST

START_TEST(a_damaged_copy_is_found_in_spite_of_its_checksum)
{
    const sim_entry e = propose(1, "add 1");
    sim_entry damaged = entry("add 2");
    damaged.checksum = e.checksum;
    ck_assert(may_append(1, e));
    ck_assert(!may_append(1, damaged));
    ck_assert_ptr_nonnull(strstr(world.call.mistake.at, "'add 2', which nobody has proposed"));
}
END_TEST

START_TEST(a_long_run_still_finds_a_second_entry_of_its_oldest_command)
{
    const sim_entry oldest = propose(1, "add 1"), late = propose(2, "add 1");
    sim_entry newest = oldest;
    uint64_t index = 1;
    bool is_legal = may_append(index, oldest);
    while (++index < MANY)
        is_legal &= may_append(index, newest = propose(index + 1, "add 1"));
    ck_assert(is_legal && may_append(1, oldest) && may_append(index, late));
    ck_assert(!may_append(index + 1, newest));
    ck_assert(!may_append(index + 1, oldest));
    ck_assert(!may_append(index + 1, entry("add 2")));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("engine commands");
    TCase *t = tcase_create("places");
    tcase_add_checked_fixture(t, begin, end);
    tcase_add_test(t, an_equal_command_that_was_refused_excuses_no_second_entry);
    tcase_add_test(t, each_attempt_of_a_session_may_have_an_entry);
    tcase_add_test(t, copies_are_counted_in_any_order);
    tcase_add_test(t, a_damaged_copy_is_found_in_spite_of_its_checksum);
    tcase_add_test(t, a_long_run_still_finds_a_second_entry_of_its_oldest_command);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
