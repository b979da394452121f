/* hosted.c - whatever a hosted core does, the simulator says what is wrong with it, and goes on
 * standing. */
#include "sim/cluster.h"
#include "sim/test/cluster.h"

typedef void change_fn(sim_action *a);

/* What the engine says wrongly, once: the first action of the kind that comes. */
static struct {
    bool due;
    sim_action_kind kind;
    change_fn *change;
} lie;

static const sim_actions *lie_once(void *self)
{
    const sim_actions *todo = sim_engine_native.outbox(self);
    for (uint32_t i = 0; i < todo->n && lie.due; i++) {
        if (todo->at[i].kind != lie.kind)
            continue;
        lie.change((sim_action *)&todo->at[i]);
        lie.due = false;
    }
    return todo;
}

static sim *start(sim_engine *engine)
{
    *engine = sim_engine_native;
    engine->outbox = lie_once;
    lie.due = false;
    sim *t = sim_new(&(sim_config){.nodes = 3, .seed = 1, .engine = engine}, NULL);
    DO(sim_elect(t, A, e));
    DO(sim_heartbeat(t, A, e));
    DO(settle(t, e));
    return t;
}

static void commit_too_much(sim_action *a)
{
    a->index += 5;
}

static void truncate_all(sim_action *a)
{
    a->kind = SIM_DO_TRUNCATE;
    a->index = 0;
}

static void leave_a_gap(sim_action *a)
{
    a->index++;
}

static void compact(sim_action *a)
{
    a->kind = SIM_DO_COMPACT;
    a->point = (sim_entry_id){1, 1};
    a->membership = (sim_membership){0}; /* it states no members */
}

static void compact_too_much(sim_action *a)
{
    a->kind = SIM_DO_COMPACT;
    a->point = (sim_entry_id){2, 1};
    a->membership = (sim_membership){.voters = ~(sim_set)0}; /* most of these do not exist */
}

static const struct {
    const char *says; /* NULL: it may do that */
    sim_action_kind kind;
    change_fn *change;
} lies[] = {
    {"monotonic applied: n1 has committed up to index 2; n1 applied up to index 3",
     SIM_DO_COMMIT, commit_too_much},
    {"Committed stays: n1 had committed up to 1@1; n1 truncated its log from index 0 on",
     SIM_DO_COMMIT, truncate_all},
    {"Log Matching: the log of n1 ended at index 1; n1 wrote its next entry at index 3",
     SIM_DO_APPEND, leave_a_gap},
    {NULL, SIM_DO_ACCEPT, compact},
    {"State Machine Safety: no node has committed more than index 1; n1 took a snapshot of its "
     "own up to 2@1",
     SIM_DO_ACCEPT, compact_too_much},
};

/* Without the numbers of the events. */
static int fact_len(const char *fact)
{
    const char *event = strstr(fact, " (event ");
    return event ? (int)(event - fact) : (int)strlen(fact);
}

static const char *violation(const sim *t)
{
    static char text[600];
    const sim_violation_info *v = sim_violation(t);
    if (!v)
        return "none";
    snprintf(text, sizeof text, "%s: %.*s; %.*s", v->invariant, fact_len(v->one), v->one,
             fact_len(v->other), v->other);
    return text;
}

START_TEST(it_is_told_what_it_did)
{
    sim_engine engine;
    sim *t = start(&engine);
    lie.due = true;
    lie.kind = lies[_i].kind;
    lie.change = lies[_i].change;
    propose(t, A, "add 1", NULL);
    sim_settle(t, 0, NULL, NULL, NULL);
    ck_assert_str_eq(violation(t), lies[_i].says ? lies[_i].says : "none");
    sim_free(t);
}
END_TEST

static void answer_another(sim_action *a)
{
    a->ticket = 77;
}

START_TEST(a_ticket_that_nobody_gave_is_nobodys)
{
    sim_engine engine;
    sim *t = start(&engine);
    lie.due = true;
    lie.kind = SIM_DO_ACCEPT;
    lie.change = answer_another;
    const uint64_t id = propose(t, A, "add 1", "one");
    DO(settle(t, e));
    ck_assert_str_eq(request(t, id), "pending");
    ck_assert_str_eq(request(t, propose(t, A, "add 1", "two")), "pending");
    DO(settle(t, e));
    ck_assert_str_eq(app(t, A), "2");
    sim_free(t);
}
END_TEST

static void give_the_place_before(sim_action *a)
{
    a->point.index--;
}

START_TEST(a_place_that_is_given_twice_is_the_lasts)
{
    sim_engine engine;
    sim *t = start(&engine);
    const uint64_t one = propose(t, A, "add 1", "one");
    lie.due = true;
    lie.kind = SIM_DO_ACCEPT;
    lie.change = give_the_place_before;
    propose(t, A, "add 1", "two");
    ck_assert_str_eq(request(t, one), "timeout timeout");
    DO(settle(t, e));
    sim_free(t);
}
END_TEST

static void skip_a_byte(sim_action *a)
{
    a->offset++;
}

START_TEST(a_snapshot_with_a_hole_cannot_be_read)
{
    sim_engine engine;
    sim *t = start(&engine);
    sim_isolate(t, sim_one(C));
    propose(t, A, "add 1", NULL);
    DO(settle(t, e));
    DO(sim_snapshot_now(t, A, NULL, e));
    sim_heal(t);
    lie.due = true;
    lie.kind = SIM_DO_SNAPSHOT_CHUNK;
    lie.change = skip_a_byte;
    DO(sim_heartbeat(t, A, e));
    sim_settle(t, 0, NULL, NULL, NULL);
    ck_assert_str_eq(violation(t),
                     "application: n1 committed 2@1; the application of n3 cannot "
                     "read the snapshot of what is committed up to there: 0 bytes");
    sim_free(t);
}
END_TEST

START_TEST(sessions_that_do_not_come_back_are_told)
{
    sim_engine engine;
    sim *t = start(&engine);
    DO(sim_snapshot_now(t, A, NULL, e));
    DO(sim_crash(t, A, false, e));
    t->node[A].disk.snapshot_data->n--; /* they stand at its end */
    ck_assert(!sim_restart(t, A, false, NULL));
    ck_assert_str_eq(sim_violation(t)->invariant, "application");
    sim_free(t);
}
END_TEST

START_TEST(a_leader_that_writes_no_no_op_is_given_one)
{
    static const char *const bugs[] = {"no_noop", NULL};
    sim_engine engine = sim_engine_native;
    engine.lacks = _i ? SIM_LACKS_NO_OP : 0;
    sim *t =
        sim_new(&(sim_config){.nodes = 3, .seed = 1, .engine = &engine, .bugs = bugs}, NULL);
    DO(sim_elect(t, A, e));
    STATE(A, _i ? "leader term 1 vote n1 follows n1 commit 1 applied 1 last 1@1 durable 1"
                : "leader term 1 vote n1 follows n1 commit 0 applied 0 last 0@0 durable 0");
    propose(t, A, "add 1", NULL);
    DO(settle(t, e));
    ck_assert_str_eq(log_of(t, B), _i ? "1@1 2@1" : "1@1");
    sim_free(t);
}
END_TEST

static uint32_t confirmed;

static void confirm(void *self, sim_us now, sim_entry_id up_to)
{
    confirmed++;
    sim_engine_native.persisted(self, now, up_to);
}

START_TEST(a_write_of_term_and_vote_alone_is_confirmed_to_who_wants_it)
{
    sim_engine engine = sim_engine_native;
    engine.persisted = confirm;
    engine.writes_state_alone = _i;
    sim *t = sim_new(&(sim_config){.nodes = 3, .seed = 1, .engine = &engine}, NULL);
    DO(sim_timeout(t, A, e));
    ck_assert_uint_eq(confirmed, (uint32_t)_i);
    DO(settle(t, e));
    STATE(A, "leader term 1 vote n1 follows n1 commit 1 applied 1 last 1@1 durable 1");
    sim_free(t);
}
END_TEST

static const struct {
    const char *option, *value;
    uint32_t lacks;
    const char *says; /* NULL: it asks for nothing that the engine lacks */
} asked[] = {
    {"pre_vote", "on", SIM_LACKS_PRE_VOTE, "ask before it stands for election"},
    {"check_quorum", "on", SIM_LACKS_CHECK_QUORUM, "step down when it hears no majority"},
    {"disruption_guard", "on", SIM_LACKS_GUARD,
     "refuse its vote while it hears a leader, unless check_quorum is on"},
    {"lease_reads", "on", SIM_LACKS_LEASE_READ, "answer reads by a lease"},
    {"batch_max", "2", SIM_LACKS_BATCH_MAX, "limit the entries of a message"},
    {"batch_max", "2", SIM_LACKS_LIMITS & ~SIM_LACKS_BATCH_MAX, NULL},
    {"batch_max", "64", SIM_LACKS_BATCH_MAX, NULL},
    {"batch_bytes_max", "100", SIM_LACKS_BATCH_BYTES_MAX, "limit the bytes of a message"},
    {"batch_bytes_max", "0", SIM_LACKS_BATCH_BYTES_MAX, NULL},
    {"pipeline_max", "2", SIM_LACKS_PIPELINE_MAX,
     "limit the messages on their way to a follower"},
    {"inflight_bytes_max", "100", SIM_LACKS_INFLIGHT_BYTES_MAX,
     "limit the bytes on their way to a follower"},
    {"snapshot_chunk", "100", SIM_LACKS_SNAPSHOT_CHUNK,
     "send a snapshot in pieces of a given size"},
    {"log_max", "10", SIM_LACKS_LOG_MAX, "refuse commands when its log is long"},
    {"catch_up_rounds", "2", SIM_LACKS_CATCH_UP_ROUNDS,
     "limit the rounds in which a new voter catches up"},
    {"heartbeat", "20ms", UINT32_MAX, NULL},
};

START_TEST(what_it_cannot_do_is_refused_and_not_ignored)
{
    sim_engine engine = sim_engine_native;
    engine.name = "other";
    engine.lacks = asked[_i].lacks;
    sim_config config = {.nodes = 3, .engine = &engine, .options_set = true};
    sim_options_default(&config.options);
    ck_assert_ptr_null(
        sim_options_set(&config.options, asked[_i].option, asked[_i].value, NULL));
    sim_error error = {0};
    sim *t = sim_new(&config, &error);
    ck_assert_int_eq(t != NULL, !asked[_i].says);
    char says[128] = "";
    if (asked[_i].says)
        snprintf(says, sizeof says, "the engine 'other' cannot %s", asked[_i].says);
    ck_assert_str_eq(error.text, says);
    sim_free(t);
}
END_TEST

START_TEST(what_it_does_always_cannot_be_switched_off)
{
    sim_engine engine = sim_engine_native;
    engine.snapshot = NULL;
    engine.always_guards_leader = engine.always_checks_quorum = true;
    engine.lacks = SIM_LACKS_LEARNERS;
    sim_error error = {0};
    sim_config config = {.nodes = 3, .engine = &engine, .options_set = true};
    sim_options_default(&config.options);
    sim_free(sim_new(&config, &error));
    ck_assert_str_eq(error.text,
                     ""); /* check_quorum is off by default: nobody asked for that */
    config.options.disruption_guard = SIM_OFF;
    ck_assert_ptr_null(sim_new(&config, &error));
    ck_assert_str_eq(error.text, "the engine 'native' cannot vote while it hears a leader");
    config.options.disruption_guard = SIM_ON;
    config.options.snapshot_every = 5;
    ck_assert_ptr_null(sim_new(&config, &error));
    ck_assert_str_eq(error.text, "the engine 'native' cannot take snapshots");
    sim_options_default(&config.options);
    config.learners = sim_one(C);
    ck_assert_ptr_null(sim_new(&config, &error));
    ck_assert_str_eq(error.text, "the engine 'native' cannot have learners");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("sim hosted");
    TCase *t = tcase_create("core");
    tcase_add_loop_test(t, it_is_told_what_it_did, 0, (int)(sizeof lies / sizeof *lies));
    tcase_add_test(t, a_ticket_that_nobody_gave_is_nobodys);
    tcase_add_test(t, a_place_that_is_given_twice_is_the_lasts);
    tcase_add_test(t, a_snapshot_with_a_hole_cannot_be_read);
    tcase_add_test(t, sessions_that_do_not_come_back_are_told);
    tcase_add_loop_test(t, a_write_of_term_and_vote_alone_is_confirmed_to_who_wants_it, 0, 2);
    tcase_add_loop_test(t, a_leader_that_writes_no_no_op_is_given_one, 0, 2);
    tcase_add_loop_test(t, what_it_cannot_do_is_refused_and_not_ignored, 0,
                        (int)(sizeof asked / sizeof *asked));
    tcase_add_test(t, what_it_does_always_cannot_be_switched_off);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
