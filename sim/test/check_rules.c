/* check_rules.c - violations of one invariant that differ in their rule. */
#include "sim/sim.h"
#include "sim/test/check_world.h"
#include "tests/suite.h"

#define COUNT(array) (int)(sizeof(array) / sizeof *(array))

/* n1 and n2 have committed 1@1.  n3 has an entry of this term instead, or none for term 0. */
static world with_outsider(uint64_t term)
{
    world w = world_new(3);
    lead_with_entries(&w, sim_one(1) | sim_one(2), 1);
    commit(&w, 1, 1);
    be(&w, 3, SIM_FOLLOWER, term ? term : 1);
    if (term)
        put(&w, 3, term, "other");
    ck_assert(well(&w));
    return w;
}

static void assert_rule(world *w, check_rule rule)
{
    ck_assert(violates(w, sim_invariants[check_invariant_of(rule)].name));
    ck_assert_str_eq(check_rules[w->found.rule].id, check_rules[rule].id);
    world_free(w);
}

static const struct {
    const char *op; /* NULL: n3 restarts on the snapshot */
    sim_entry_id snapshot;
    uint64_t own_term, log_end;
    check_rule rule;
} snapshots[] = {
    {"taken", {0, 0}, 0, 0, RULE_takes_empty_snapshot},
    {"taken", {1, 1}, 0, 0, RULE_takes_snapshot_beyond_log},
    {"taken", {1, 1}, 2, 0, RULE_takes_snapshot_unlike_log},
    {"taken", {1, 2}, 2, 0, RULE_takes_conflicting_snapshot},
    {"taken", {2, 1}, 0, 0, RULE_takes_uncommitted_snapshot},
    {"arrived", {0, 0}, 0, 0, RULE_installs_empty_snapshot},
    {"arrived", {1, 2}, 0, 0, RULE_installs_conflicting_snapshot},
    {"arrived", {2, 1}, 0, 0, RULE_installs_uncommitted_snapshot},
    {"arrived", {1, 1}, 0, 2, RULE_keeps_missing_tail},
    {"arrived", {1, 1}, 2, 2, RULE_keeps_conflicting_tail},
    {NULL, {1, 2}, 0, 0, RULE_starts_on_conflicting_snapshot},
    {NULL, {2, 1}, 0, 0, RULE_starts_on_uncommitted_snapshot},
};

START_TEST(each_wrong_snapshot_has_its_rule)
{
    world w = with_outsider(snapshots[_i].own_term);
    sim_event event = {.state = {.changed = SIM_STATE_SNAPSHOT | SIM_STATE_LAST,
                                 .last = {snapshots[_i].log_end, 1},
                                 .snapshot = snapshots[_i].snapshot}};
    event.as.snapshot.op = snapshots[_i].op;
    event.as.snapshot.last = snapshots[_i].snapshot;
    tell(&w, 3, snapshots[_i].op ? SIM_EVENT_SNAPSHOT : SIM_EVENT_RESTART, event);
    assert_rule(&w, snapshots[_i].rule);
}
END_TEST

START_TEST(each_false_acknowledgment_has_its_rule)
{
    world w = with_outsider(0);
    sim_check_await(w.check, NULL);
    send(&w, 3, 1, 1, (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = _i ? 2 : 1});
    assert_rule(&w, _i ? RULE_ack_beyond_leader_log : RULE_ack_beyond_own_log);
}
END_TEST

START_TEST(a_change_on_top_of_a_replaced_change_has_its_rule)
{
    world w = world_of(5, sim_first_nodes(3), 0);
    lead(&w, 3, 1);
    put_config(&w, 3, 1, sim_first_nodes(4), 0);
    for (sim_id id = 1; id <= 2; id++) {
        be(&w, id, id == 1 ? SIM_LEADER : SIM_FOLLOWER, 2);
        put(&w, id, 2, "noop");
        sync(&w, id);
    }
    commit(&w, 1, 1);
    ck_assert(well(&w));
    put_config(&w, 3, 1, sim_first_nodes(5), 0);
    assert_rule(&w, RULE_change_after_stale_change);
}
END_TEST

/* Two rules with one cause would be a single finding of a search. */
START_TEST(no_two_rules_share_a_cause)
{
    for (const check_rule_info *a = check_rules; a < check_rules + RULE_COUNT; a++)
        for (const check_rule_info *b = check_rules; b < a; b++)
            ck_assert_msg(check_promises[a->promise].invariant !=
                                  check_promises[b->promise].invariant ||
                              strcmp(a->cause, b->cause) != 0,
                          "%s and %s", a->id, b->id);
}
END_TEST

static void assert_placeholders(const char *id, const char *text, const char *letters)
{
    for (const char *at = text; (at = strchr(at, '%')); at += 2)
        ck_assert_msg(at[1] && strchr(letters, at[1]), "%s has \"%.2s\"", id, at);
}

START_TEST(every_placeholder_is_one_that_its_reader_knows)
{
    const check_rule_info *rule = &check_rules[_i];
    const bool compares = rule->harm[0] == '%' && strchr("VEPFSATD", rule->harm[1]);
    assert_placeholders(rule->id, rule->title, "noija");
    assert_placeholders(rule->id, rule->harm + (compares ? 2 : 0), "noija12cCrdsmlLO");
    ck_assert_msg(_i == RULE_assertion_fails ||
                      !(strstr(rule->title, "%a") || strstr(rule->harm, "%a")),
                  "%s has \"%%a\", but no assertion", rule->id);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("check rules");
    TCase *all = tcase_create("all");
    tcase_add_loop_test(all, each_wrong_snapshot_has_its_rule, 0, COUNT(snapshots));
    tcase_add_loop_test(all, each_false_acknowledgment_has_its_rule, 0, 2);
    tcase_add_test(all, a_change_on_top_of_a_replaced_change_has_its_rule);
    tcase_add_test(all, no_two_rules_share_a_cause);
    tcase_add_loop_test(all, every_placeholder_is_one_that_its_reader_knows, 0, RULE_COUNT);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
