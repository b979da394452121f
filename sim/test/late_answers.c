/* late_answers.c - a library's answers are judged however late they come, and what excuses one.
 *
 * The engine is the built-in core, whose adapter gives only the answers that a test dictates.
 */
#include "sim/accepted_loss.h"
#include "sim/test/cluster.h"

enum { LEGAL, ILLEGAL };
enum { MANY = 20000, ACTIONS_MAX = 64 };

static sim_engine engine;
static sim_action
    dictated; /* for the next call of any node; its ticket is 0 if there is none */

static const sim_actions *add_dictated(void *self)
{
    static sim_action at[ACTIONS_MAX];
    static sim_actions todo;
    todo = *sim_engine_native.outbox(self);
    if (!dictated.ticket)
        return &todo;
    ck_assert_uint_lt(todo.n, ACTIONS_MAX);
    for (uint32_t i = 0; i < todo.n; i++)
        at[i] = todo.at[i];
    at[todo.n++] = dictated;
    todo.at = at;
    return &todo;
}

static sim *start(void)
{
    engine = sim_engine_native;
    engine.can |= SIM_CAN_ANSWERS;
    engine.outbox = add_dictated;
    sim *t = sim_new(&(sim_config){.nodes = 3, .seed = 1, .engine = &engine}, NULL);
    DO(sim_elect(t, A, e));
    return t;
}

static void say(sim *t, sim_id node, sim_action_kind kind, uint64_t ticket)
{
    dictated = (sim_action){.kind = kind, .ticket = ticket, .text = "log_full"};
    (node == A ? sim_heartbeat : sim_timeout)(t, node, NULL);
    dictated.ticket = 0;
}

static void answer_many(sim *t)
{
    for (int i = 0; i < MANY; i++) {
        const uint64_t id = propose(t, A, "add 1", NULL);
        sim_settle(t, 0, NULL, NULL, NULL);
        say(t, A, SIM_DO_DONE, id);
    }
    ck_assert_ptr_null(sim_violation(t));
}

static void finish(sim *t, const char *rule)
{
    ck_assert_pstr_eq(sim_violation(t) ? sim_violation(t)->rule : NULL, rule);
    sim_free(t);
}

/* ---- long runs --------------------------------------------------------------------------- */

START_TEST(a_failure_binds_after_many_other_proposals)
{
    sim *t = start();
    sim_isolate(t, sim_one(A));
    say(t, A, SIM_DO_REFUSE, propose(t, A, "add 5", NULL));
    for (int i = 0; i < MANY; i++)
        propose(t, A, "add 1", NULL);
    ck_assert_ptr_null(sim_violation(t));
    sim_heal(t);
    DO(sim_heartbeat(t, A, e));
    sim_settle(t, 0, NULL, NULL, NULL);
    finish(t, "library_failure_takes_effect");
}
END_TEST

START_TEST(a_success_binds_after_many_other_answers)
{
    sim *t = start();
    answer_many(t);
    say(t, A, SIM_DO_REFUSE, 1);
    finish(t, "answers_contradict");
}
END_TEST

START_TEST(only_the_node_that_was_asked_confirms_an_old_read)
{
    sim *t = start();
    const uint64_t read = sim_read(t, A, "get", 3, SIM_READ_INDEX, NULL, NULL);
    DO(settle(t, e));
    answer_many(t);
    say(t, _i == LEGAL ? A : B, SIM_DO_READ_READY, read);
    finish(t, _i == LEGAL ? NULL : "answer_at_other_node");
}
END_TEST

/* ---- excuses ----------------------------------------------------------------------------- */

static void propose_copy(void *self, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    static const char *const copies[] = {"add 1", "add 2"};
    sim_entry copy = *entry;
    copy.data = (const uint8_t *)copies[entry->data[4] == '2'];
    sim_engine_native.propose(self, now, ticket, &copy);
}

START_TEST(a_copied_command_excuses_a_success_only_if_an_equal_one_is_committed)
{
    sim *t = start();
    engine.propose = propose_copy;
    if (_i == ILLEGAL)
        sim_isolate(t, sim_one(A));
    const uint64_t id = propose(t, A, "add 1", NULL);
    DO(settle(t, e));
    DO(sim_elect(t, B, e));
    propose(t, B, "add 2", NULL);
    DO(settle(t, e));
    dictated = (sim_action){.kind = SIM_DO_DONE, .ticket = id};
    sim_campaign(t, A, NULL);
    dictated.ticket = 0;
    finish(t, _i == LEGAL ? NULL : "reply_for_other_entry");
}
END_TEST

START_TEST(only_an_accepted_loss_releases_a_failure)
{
    sim *t = start();
    sim_expect_loss(t);
    sim_isolate(t, sim_one(A));
    say(t, A, SIM_DO_REFUSE, propose(t, A, "add 5", NULL));
    DO(sim_crash(t, A, false, e));
    sim_accept_loss(t, _i == LEGAL ? sim_one(A) : 0);
    DO(sim_recover(t, A, NULL, sim_one(A), e) || _i == ILLEGAL);
    sim_elect(t, A, NULL);
    finish(t, _i == LEGAL ? NULL : "library_failure_takes_effect");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("late answers");
    TCase *t = tcase_create("excuses");
    TCase *slow = suite_slow_cases(suite);
    tcase_add_test(slow, a_failure_binds_after_many_other_proposals);
    tcase_add_test(slow, a_success_binds_after_many_other_answers);
    tcase_add_loop_test(slow, only_the_node_that_was_asked_confirms_an_old_read, LEGAL,
                        ILLEGAL + 1);
    tcase_add_loop_test(t, a_copied_command_excuses_a_success_only_if_an_equal_one_is_committed,
                        LEGAL, ILLEGAL + 1);
    tcase_add_loop_test(t, only_an_accepted_loss_releases_a_failure, LEGAL, ILLEGAL + 1);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
