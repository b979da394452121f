/* check_library.c - a library's reports at the end of a long run, and the checker's
 * fingerprint.  tests/hosting/test_library_reports.py has the rules. */
#include "sim/checker/library.h"
#include "tests/suite.h"

enum { LONG_LOG = 40000, MANY_SNAPSHOTS = 3000 };

typedef struct world {
    sim_pool *pool;
    sim_check *check;
    uint64_t last;
} world;

/* A sole voter commits this many more commands.  The checksum of each is its index. */
static void commit(world *w, uint64_t n)
{
    while (n--) {
        const sim_entry entry = {.kind = SIM_ENTRY_COMMAND, .checksum = ++w->last};
        if (!sim_check_append(w->check, 1, 1, w->last, &entry, 1) ||
            !sim_check_commit(w->check, 2, 1, w->last) ||
            sim_check_library_wanted(w->check) != w->last)
            ck_abort();
        sim_check_library_committed(w->check, &entry);
    }
}

static world with_commands(uint64_t n)
{
    static const char *const names[] = {"", "n1", NULL};
    world w = {.pool = sim_pool_new(NULL)};
    w.check = sim_check_new(w.pool, 1, names, &(sim_membership){.voters = 1});
    sim_check_without(w.check, SIM_EVENT_DISK);
    commit(&w, n);
    return w;
}

static bool report(const world *w, sim_library_report_kind kind, uint64_t index,
                   uint64_t checksum, uint64_t digest)
{
    return sim_check_library_report(w->check, 3, 1,
                                    &(sim_library_report){.kind = kind,
                                                          .data = SIM_DATA_CLIENTS,
                                                          .index = index,
                                                          .checksum = checksum,
                                                          .has_digest = true,
                                                          .digest = digest});
}

START_TEST(a_library_may_lag_far_behind)
{
    const world w = with_commands(LONG_LOG);
    ck_assert_uint_ne(sim_check_library_unapplied(w.check, 1), 0);
    for (uint64_t i = 1; i <= LONG_LOG; i++)
        if (!report(&w, SIM_LIBRARY_APPLIED, i, i, i))
            ck_abort_msg("%s", sim_check_violation(w.check)->other);
    ck_assert_uint_eq(sim_check_library_unapplied(w.check, 1), 0);
    sim_pool_free(w.pool);
}
END_TEST

START_TEST(an_old_command_must_not_be_skipped_or_repeated)
{
    const world w = with_commands(LONG_LOG);
    ck_assert(report(&w, SIM_LIBRARY_APPLIED, 1, 1, 0));
    ck_assert(!report(&w, SIM_LIBRARY_APPLIED, _i ? 1 : LONG_LOG, _i ? 1 : LONG_LOG, 0));
    ck_assert_int_eq(sim_check_violation(w.check)->rule,
                     _i ? RULE_library_applies_twice : RULE_library_skips_command);
    sim_pool_free(w.pool);
}
END_TEST

START_TEST(an_old_snapshot_is_compared)
{
    const world w = with_commands(MANY_SNAPSHOTS);
    for (uint64_t i = 1; i <= MANY_SNAPSHOTS; i++)
        sim_check_library_snapshot(w.check, 3, 1, i, i);
    ck_assert(report(&w, SIM_LIBRARY_RESTORED, 5, 5, 0));
    ck_assert(!report(&w, SIM_LIBRARY_RESTORED, 6, 5, 0));
    sim_pool_free(w.pool);
}
END_TEST

START_TEST(an_old_command_and_its_digest_are_compared)
{
    const world w = with_commands(LONG_LOG);
    ck_assert(report(&w, SIM_LIBRARY_APPLIED, 1, 1, 7));
    ck_assert(sim_check_library_report(w.check, 4, 1,
                                       &(sim_library_report){.kind = SIM_LIBRARY_RESTORED}));
    ck_assert(!report(&w, SIM_LIBRARY_APPLIED, 1, _i ? 1 : 2, _i ? 8 : 7));
    ck_assert_int_eq(sim_check_violation(w.check)->rule,
                     _i ? RULE_library_digests_differ : RULE_library_applies_other_entry);
    sim_pool_free(w.pool);
}
END_TEST

START_TEST(a_command_that_the_host_has_freed_is_compared_by_its_text)
{
    const world w = with_commands(0);
    const sim_entry entry = {.kind = SIM_ENTRY_REQUEST,
                             .checksum = sim_entry_checksum(SIM_ENTRY_REQUEST, "2 1 add 5", 9)};
    ck_assert(sim_check_append(w.check, 1, 1, 1, &entry, 1) &&
              sim_check_commit(w.check, 2, 1, 1));
    sim_check_library_committed(w.check, &entry);
    const sim_library_report applied = {.kind = SIM_LIBRARY_APPLIED,
                                        .data = SIM_DATA_FORGOTTEN,
                                        .index = 1,
                                        .command_text = _i ? "17 2 1 add 5" : "17 2 1 add 6"};
    ck_assert_int_eq(sim_check_library_report(w.check, 3, 1, &applied), _i);
    sim_pool_free(w.pool);
}
END_TEST

START_TEST(the_fingerprint_has_all_that_decides_a_later_verdict)
{
    enum { SAME, APPLIED, OTHER_DIGEST, BACK_AGAIN, SNAPSHOT, CASES };
    uint64_t prints[CASES];
    for (int i = 0; i < CASES; i++) {
        const world w = with_commands(2);
        if (i != SAME && i != SNAPSHOT)
            ck_assert(report(&w, SIM_LIBRARY_APPLIED, 1, 1, i == OTHER_DIGEST));
        if (i == BACK_AGAIN)
            ck_assert(sim_check_library_report(
                w.check, 4, 1, &(sim_library_report){.kind = SIM_LIBRARY_RESTORED}));
        if (i == SNAPSHOT)
            sim_check_library_snapshot(w.check, 3, 1, 1, 1);
        prints[i] = sim_check_fingerprint(w.check);
        for (int k = 0; k < i; k++)
            ck_assert_uint_ne(prints[i], prints[k]);
        sim_pool_free(w.pool);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("check library");
    TCase *all = tcase_create("all");
    tcase_add_test(all, a_library_may_lag_far_behind);
    tcase_add_loop_test(all, an_old_command_must_not_be_skipped_or_repeated, 0, 2);
    tcase_add_test(all, an_old_snapshot_is_compared);
    tcase_add_loop_test(all, an_old_command_and_its_digest_are_compared, 0, 2);
    tcase_add_loop_test(all, a_command_that_the_host_has_freed_is_compared_by_its_text, 0, 2);
    tcase_add_test(all, the_fingerprint_has_all_that_decides_a_later_verdict);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
