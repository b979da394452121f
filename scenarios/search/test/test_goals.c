/* test_goals.c - each goal of the search, on the built-in core behind an adapter with one
 * fault. The search must find the fault, with a short scenario that passes without it. */
#include "scenarios/search/flat_text.h"
#include "scenarios/search/generate/random_run.h"
#include "scenarios/search/shrink/shrinker.h"
#include "tests/suite.h"

#include <string.h>

#define COUNT(array) (int)(sizeof(array) / sizeof *(array))

/* ---- the faulty engine ------------------------------------------------------------------- */

typedef enum fault {
    NONE,
    REFUSES_CHANGES,
    IGNORES_CHANGES,
    ABORTS_TRANSFERS,
    NO_LATE_TIMEOUT_NOW,
    REFUSES_READS,
    REDIRECTS_READS,
    IGNORES_READ_INDEX,
    HIDES_LEADER,
    STAYS_JOINT,
    NO_CHECK_QUORUM,
    NO_PRE_VOTE,
    SLEEPS_AFTER_RESTART,
    NEEDS_MODE,
    READS_WITH_LEARNER,
    READS_AT_ONCE,
    CHANGES_NOTHING,
    LOSES_FORWARDED_WRITES,
    IGNORES_LATE_REPLIES,
    REMOVED_NEVER_CAMPAIGNS,
    IGNORES_TRANSFERS,
    NAMES_NO_LEADER_AND_REFUSES,
} fault;

enum { SLEEP_US = 12 * SEARCH_SECOND };

static fault planted;
static sim_engine engine;
static const sim_actions *replaced; /* the answer to the current call, if the core got none */
static struct node {
    void *core;
    sim_us awake_at, proposed_at;
    bool has_mode;
    uint64_t read; /* the ticket of a read that waits for any message */
} nodes[SIM_NODES_MAX + 1];

static struct node *node_of(const void *core)
{
    struct node *n = nodes;
    while (n->core != core)
        n++;
    return n;
}

static sim_view view_of(const void *core)
{
    sim_view v;
    sim_engine_native.inspect(core, &v);
    return v;
}

static void ignore(void)
{
    static const sim_actions nothing;
    replaced = &nothing;
}

static void answer_with(sim_action action)
{
    static sim_action only;
    static const sim_actions actions = {.at = &only, .n = 1};
    only = action;
    replaced = &actions;
}

static void refuse(uint64_t ticket, const char *why, sim_id leader)
{
    answer_with(
        (sim_action){.kind = SIM_DO_REFUSE, .ticket = ticket, .text = why, .leader = leader});
}

static void permit_read(uint64_t ticket)
{
    answer_with((sim_action){.kind = SIM_DO_READ_READY, .ticket = ticket});
}

static const sim_actions *outbox(void *core)
{
    const sim_actions *actions = replaced ? replaced : sim_engine_native.outbox(core);
    replaced = NULL;
    /* The core leaves these undefined.  An engine with before_start() must not. */
    for (sim_action *a = (sim_action *)actions->at; a && a < actions->at + actions->n; a++) {
        if (a->kind != SIM_DO_SNAPSHOT_CHUNK) {
            a->extras = NULL;
            a->n_bytes = 0;
        }
    }
    return actions;
}

static void *create(const sim_engine_config *config)
{
    sim_engine_config changed = *config;
    changed.check_quorum &= planted != NO_CHECK_QUORUM;
    changed.lease_reads &= planted != NO_CHECK_QUORUM;
    changed.pre_vote &= planted != NO_PRE_VOTE;
    void *core = sim_engine_native.create(&changed);
    for (struct node *n = nodes; n <= nodes + SIM_NODES_MAX; n++)
        n->core = n->core == core ? NULL : n->core; /* of an earlier cluster */
    nodes[config->id] = (struct node){.core = core};
    return core;
}

static void note_modes(void *core, const sim_start_details *details)
{
    node_of(core)->has_mode = details->modes & 2;
}

static void start(void *core, sim_us now, const sim_durable *disk)
{
    node_of(core)->awake_at =
        planted == SLEEPS_AFTER_RESTART && disk->term ? now + SLEEP_US : 0;
    sim_engine_native.start(core, now, disk);
}

static void receive(void *core, sim_us now, const sim_message *m)
{
    const char *type = engine.types[m->type].name;
    const struct node *n = node_of(core);
    if ((planted == IGNORES_READ_INDEX && strcmp(type, "ReadIndex") == 0) ||
        (now < n->awake_at && strcmp(type, "AppendEntries") == 0) ||
        (planted == IGNORES_LATE_REPLIES && strcmp(type, "AppendEntriesReply") == 0 &&
         now > n->proposed_at + SEARCH_MS * (sim_us)40 && n->proposed_at))
        ignore();
    else if (n->read)
        permit_read(n->read);
    else
        sim_engine_native.receive(core, now, m);
}

static void inspect(const void *core, sim_view *out)
{
    sim_engine_native.inspect(core, out);
    if (planted == HIDES_LEADER && out->role == SIM_LEARNER)
        out->leader = 0;
    if (planted == NAMES_NO_LEADER_AND_REFUSES && out->role == SIM_LEADER)
        out->leader = 0;
}

static void propose(void *core, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    node_of(core)->proposed_at = now;
    if (planted == LOSES_FORWARDED_WRITES && view_of(core).role != SIM_LEADER)
        ignore();
    else
        sim_engine_native.propose(core, now, ticket, entry);
}

static void timer(void *core, sim_us now, sim_timer which)
{
    const sim_view v = view_of(core);
    const sim_id id = (sim_id)(node_of(core) - nodes);
    if (planted == REMOVED_NEVER_CAMPAIGNS && v.role != SIM_LEADER &&
        !sim_has(v.voters | v.outgoing, id))
        ignore();
    else
        sim_engine_native.timer(core, now, which);
}

static void change(void *core, sim_us now, uint64_t ticket, sim_change what, sim_id who,
                   const sim_membership *wanted)
{
    sim_membership members = *wanted;
    members.manual_leave |= planted == STAYS_JOINT;
    if (planted == REFUSES_CHANGES || (planted == NEEDS_MODE && node_of(core)->has_mode))
        refuse(ticket, "change_in_progress", 0);
    else if (planted == CHANGES_NOTHING)
        answer_with((sim_action){.kind = SIM_DO_DONE, .ticket = ticket});
    else if (planted == IGNORES_CHANGES)
        ignore();
    else
        sim_engine_native.change(core, now, ticket, what, who, &members);
}

static void transfer(void *core, sim_us now, sim_id to)
{
    const sim_view v = view_of(core);
    if (planted == ABORTS_TRANSFERS ||
        (planted == NO_LATE_TIMEOUT_NOW && v.commit < v.last.index))
        refuse(0, "timeout", 0);
    else if (planted == IGNORES_TRANSFERS)
        ignore();
    else
        sim_engine_native.transfer(core, now, to);
}

static void answer_read(void *core, sim_us now, uint64_t ticket, bool lease)
{
    const sim_view v = view_of(core);
    node_of(core)->read = planted == READS_WITH_LEARNER ? ticket : 0;
    if (planted == READS_AT_ONCE)
        permit_read(ticket);
    else if (planted == REFUSES_READS || planted == NAMES_NO_LEADER_AND_REFUSES)
        refuse(ticket, "no_leader_yet", 0);
    else if (planted == REDIRECTS_READS && v.role != SIM_LEADER)
        refuse(ticket, "not_leader", v.leader);
    else
        sim_engine_native.read(core, now, ticket, lease);
}

static void use_engine(fault with)
{
    static const char *const modes[] = {"first", "second", "third", NULL};
    planted = with;
    engine = sim_engine_native;
    engine.name = "faulty";
    engine.modes = modes;
    engine.outbox = outbox;
    engine.create = create;
    engine.before_start = note_modes;
    engine.start = start;
    engine.receive = receive;
    engine.receive_more = NULL;
    engine.inspect = inspect;
    engine.propose = propose;
    engine.timer = timer;
    engine.change = change;
    engine.transfer = transfer;
    engine.read = answer_read;
    ck_assert(sim_engine_use(&engine));
}

/* ---- findings ---------------------------------------------------------------------------- */

typedef struct finding {
    sim_text text;
    search_verdict verdict;
} finding;

static search_verdict judge(const char *text)
{
    search_verdict verdict;
    search_judge(&(search_trial){.text = text}, &verdict);
    ck_assert_msg(verdict.result != VERDICT_INVALID, "%s in\n%s", verdict.message, text);
    return verdict;
}

static void keep(void *self, const char *text, const search_verdict *verdict, uint64_t cost)
{
    (void)cost;
    finding *f = self;
    sim_text_clear(&f->text);
    sim_text_put(&f->text, text);
    f->verdict = *verdict;
}

/* Most faults show within the 500 seeds of `conformance`.  A transfer under load is rarer. */
static finding find(const char *cause)
{
    static search_run run;
    const search_space space = {0};
    finding shrunk = {0};
    sim_text text = {0};
    for (uint64_t seed = 1; seed <= 2000 && !shrunk.text.len; seed++) {
        if (!search_is_finding(search_run_seed(&space, seed, NULL, &run)))
            continue;
        sim_text_clear(&text);
        search_run_write(&space, &run, &text);
        const search_verdict verdict = judge(text.at);
        ck_assert_msg(verdict.result == VERDICT_STUCK, "%s in\n%.3000s", verdict.message,
                      text.at);
        if (strstr(verdict.cause, cause) && verdict.events < 10000) /* these shrink quickly */
            search_shrink(&(search_shrink_job){.text = text.at,
                                               .judge = search_judge,
                                               .effort = 500000,
                                               .improved = keep,
                                               .self = &shrunk});
    }
    ck_assert_msg(shrunk.text.len, "no run has the cause '%s'", cause);
    sim_text_free(&text);
    return shrunk;
}

static const struct {
    fault fault;
    const char *cause, *message, *line;
} faults[] = {
    {REFUSES_CHANGES, "request refused: an idle leader refuses a valid membership change",
     "refuses a valid membership change with change_in_progress", "expect probe ok\n"},
    {IGNORES_CHANGES, "no progress: a membership change is never answered",
     "a membership change is never answered", "within 1min\n"},
    {ABORTS_TRANSFERS, "no progress: a leadership transfer to an up to date voter fails",
     "to an up-to-date voter fails", "leader within 5s\n"},
    {NO_LATE_TIMEOUT_NOW,
     "no progress: a leadership transfer right after a write fails although no message is lost",
     "right after a write", "\"add 1\"\ntransfer "},
    {REFUSES_READS, "request refused: an idle leader refuses a read", "with no_leader_yet",
     "expect probe ok\n"},
    {REDIRECTS_READS, "request refused: a follower of an idle leader refuses a read",
     "with not_leader", "expect probe ok\n"},
    {IGNORES_READ_INDEX, "no progress: a read at a follower is never answered",
     "a read at a follower", "pending within 5s\n"},
    {HIDES_LEADER, "no progress: a member never learns its leader",
     "a member never learns its leader", "follows leader within 1min\n"},
    {STAYS_JOINT, "no progress: a joint configuration never ends",
     "a joint configuration never ends", "await not leader config "},
    {NO_CHECK_QUORUM,
     "no progress, while some links are cut: a leader that hears no quorum stays in office",
     "a write is never answered", "cut "},
    {NO_CHECK_QUORUM, "no progress: a leader that hears no quorum does not step down",
     "does not step down", "\nawait not n"},
    {NO_PRE_VOTE,
     "leader deposed: a leader loses its office although its links to a quorum are intact",
     "loses its office", "never not "},
    {SLEEPS_AFTER_RESTART, "slow recovery: ", ", and recovery takes 1", "restart "},
    {NEEDS_MODE, "request refused: an idle leader refuses a valid membership change", "refuses",
     "option modes \"second\"\n"},
    {CHANGES_NOTHING,
     "change without effect: a membership change succeeds but the members stay the same",
     "the members stay the same", "\nawait not n"},
    {LOSES_FORWARDED_WRITES, "no progress: a write at a follower is never answered",
     "a write at a follower", "\"add 1\" as probe\n"},
    {IGNORES_TRANSFERS,
     "no progress: a leadership transfer under a load of writes neither succeeds nor fails",
     "under a load of writes", "repeat 50\n"},
    {NAMES_NO_LEADER_AND_REFUSES, "request refused: an idle leader refuses a read",
     "with no_leader_yet", "expect probe ok\n"},
};

START_TEST(each_goal_finds_its_fault)
{
    use_engine(faults[_i].fault);
    finding f = find(faults[_i].cause);
    ck_assert(strstr(f.verdict.cause, faults[_i].cause));
    ck_assert_msg(strstr(f.verdict.message, faults[_i].message), "%s", f.verdict.message);
    ck_assert_msg(strstr(f.text.at, faults[_i].line) && search_count_commands(f.text.at) <= 12,
                  "%s", f.text.at);
    planted = NONE;
    ck_assert_msg(judge(f.text.at).result == VERDICT_PASSED, "%s", f.text.at);
    sim_text_free(&f.text);
}
END_TEST

/* ---- excuses ----------------------------------------------------------------------------- */

#define ELECTED     "cluster 3\npreset elected n1\n"
#define PAIRED      "cluster 3\noption pre_vote on\noption check_quorum on\npreset elected n1\n"
#define ANSWERED    " as probe\nawait not probe pending within 5s\nexpect probe ok\n"
#define WRITE(time) "request client_z \"add 1\" as probe\nawait probe ok within " time "\n"
#define ASLEEP      PAIRED "crash n3\npropose n1 \"add 1\"\nsettle\nrestart n3\n"
#define LAST_WRITE  ELECTED "propose n1 \"add 1\" as probe\ndrop all\n"
#define FINISHED    "await not probe pending within 1min\n"
#define LEAVING     "preset elected n2\nremove n2\ndrop all\nstep_down n2\n"
#define UNCHANGED   "await not n1 config n1 n2 n3 learners nobody within 5s\n"
#define REJOINS(between)                                                                       \
    "isolate n3\nnever not n1 leader within 700ms\nheal\n" between                             \
    "never not n1 leader within 200ms\n"

/* Each of these fails.  A finding is followed by the nearest cases that are none. */
static const struct {
    fault fault;
    const char *text;
    const char *title;
} failures[] = {
    {REFUSES_CHANGES, ELECTED "remove n3" ANSWERED, "request refused"},
    {REFUSES_CHANGES, ELECTED "propose n1 \"add 1\"\nremove n3" ANSWERED, NULL},
    {NONE, ELECTED "add n3" ANSWERED, NULL},
    {NONE, ELECTED "reconfigure n1 n2 n3" ANSWERED, NULL},
    {NONE, ELECTED "remove n3 at n2" ANSWERED, NULL},
    {NONE, ELECTED "remove n3 as probe\nexpect probe ok\n", NULL},
    {CHANGES_NOTHING, ELECTED "remove n3" ANSWERED UNCHANGED, "change without effect"},
    {CHANGES_NOTHING, ELECTED "remove n3\n" UNCHANGED, NULL},
    {NONE, ELECTED "remove n3" ANSWERED "await not n1 config n1 n2 within 5s\n", NULL},
    {NONE, ELECTED "read n1 \"get\"" ANSWERED UNCHANGED, NULL},
    {IGNORES_LATE_REPLIES, LAST_WRITE FINISHED, "no progress"},
    {NONE, LAST_WRITE "crash n2 n3\n" FINISHED, NULL},
    {NONE, LAST_WRITE "isolate n1\n" FINISHED, NULL},
    {LOSES_FORWARDED_WRITES, ELECTED "propose n2 \"add 1\" as probe\n" FINISHED, "no progress"},
    {LOSES_FORWARDED_WRITES, ELECTED "propose n2 \"add 1\" as probe\nheal\n" FINISHED, NULL},
    {REMOVED_NEVER_CAMPAIGNS, "cluster 2\n" LEAVING WRITE("1min"), "no progress"},
    {NONE, "cluster 2\n" LEAVING "crash n2\n" WRITE("1min"), NULL},
    {REDIRECTS_READS, ELECTED "read n2 \"get\"" ANSWERED, "request refused"},
    {NONE, ELECTED "read n1 \"get\" lease" ANSWERED, NULL},
    {NONE, "cluster 3\nread n1 \"get\"" ANSWERED, NULL},
    {ABORTS_TRANSFERS, ELECTED "transfer n1 -> n2 as probe\nawait n2 leader within 5s\n",
     "no progress"},
    {NONE, ELECTED "transfer n1 -> n2 as probe\nawait n3 leader within 5s\n", NULL},
    {NONE, ELECTED "transfer n1 -> n2 as probe\ncrash n2\nawait n2 leader within 5s\n", NULL},
    {ABORTS_TRANSFERS,
     ELECTED "propose n1 \"add 1\"\ndrop n1 -> n2\ntransfer n1 -> n2 as probe\nawait n2 leader "
             "within 5s\n",
     NULL},
    {HIDES_LEADER, "cluster 1\nlearner n2\nawait n2 follows leader within 1min\n",
     "no progress"},
    {NONE, "cluster 1\nspare n2\nawait n2 follows leader within 1min\n", NULL},
    {NONE, ELECTED "await n2 follows n3 within 1min\n", NULL},
    {NONE, ELECTED "crash n3\nawait n3 follows leader within 1min\n", NULL},
    {STAYS_JOINT,
     ELECTED
     "reconfigure n1 n2\nsettle\nawait not leader config n1 n2 n3 | n1 n2 within 1min\n",
     "no progress"},
    {NONE,
     ELECTED "reconfigure n1 n2 by hand\nsettle\nawait not leader config n1 n2 n3 | n1 n2 "
             "within 1min\n",
     NULL},
    {NO_CHECK_QUORUM, PAIRED "cut n2 n3 -> n1\n" WRITE("1min"),
     "no progress, while some links are cut"},
    {NONE, ELECTED "cut n2 n3 -> n1\n" WRITE("1min"), NULL},
    {NO_PRE_VOTE, PAIRED REJOINS(""), "leader deposed"},
    {NONE, ELECTED REJOINS(""), NULL},
    {NONE, PAIRED REJOINS("step_down n1\n"), NULL},
    {NONE, ELECTED "never n1 leader within 700ms\n", NULL},
    {SLEEPS_AFTER_RESTART, ASLEEP "await all applied equal within 5s\n", "slow recovery"},
    {SLEEPS_AFTER_RESTART, ASLEEP "await all applied equal within 3s\n", NULL},
    {NONE, "cluster 3\nbug no_noop\npreset log all \"1@1\"\nawait n1 commit 1 within 1min\n",
     NULL},
};

START_TEST(only_what_raft_promises_is_demanded)
{
    use_engine(failures[_i].fault);
    const search_verdict v = judge(failures[_i].text);
    ck_assert_msg(v.result == (failures[_i].title ? VERDICT_STUCK : VERDICT_UNMET),
                  "%d, %s in\n%s", v.result, v.message, failures[_i].text);
    if (failures[_i].title)
        ck_assert_str_eq(v.title, failures[_i].title);
}
END_TEST

/* n2 reaches the leader, but has nothing to answer. */
START_TEST(a_leader_that_no_quorum_can_answer_is_blamed_for_staying)
{
    use_engine(NO_CHECK_QUORUM);
    const search_verdict deaf = judge(PAIRED "cut n3 -> n1\ncut n1 -> n2\n" WRITE("1min"));
    ck_assert_str_eq(
        deaf.cause,
        "no progress, while some links are cut: a leader that hears no quorum stays in office");
}
END_TEST

START_TEST(runs_await_a_write_without_another_one)
{
    static search_run run;
    use_engine(NONE);
    int waits = 0;
    for (uint64_t seed = 1; seed <= 300; seed++) {
        ck_assert(search_run_seed(&(search_space){0}, seed, NULL, &run) == VERDICT_PASSED);
        for (uint32_t i = 0; i < run.moves_n; i++)
            waits += run.moves[i].verb == MOVE_PROBE_FINISH;
    }
    ck_assert_int_gt(waits, 1);
}
END_TEST

START_TEST(a_follower_may_redirect_unless_the_engine_declares_its_reads)
{
    static search_run run;
    use_engine(REDIRECTS_READS);
    engine.can &= ~(uint64_t)SIM_CAN_FOLLOWER_READS;
    ck_assert_int_eq(judge(ELECTED "read n2 \"get\"" ANSWERED).result, VERDICT_UNMET);
    int redirects = 0;
    for (uint64_t seed = 1; seed <= 300; seed++) {
        ck_assert(search_run_seed(&(search_space){0}, seed, NULL, &run) == VERDICT_PASSED);
        for (uint32_t i = 0; i < run.moves_n; i++)
            redirects += run.moves[i].verb == MOVE_PROBE_REDIRECT;
    }
    ck_assert_int_gt(redirects, 0);
    planted = REFUSES_READS;
    const search_verdict v = judge(ELECTED "read n2 \"get\" as probe\nawait not probe pending "
                                           "within 5s\nexpect probe ok or probe redirect\n");
    ck_assert_str_eq(v.title, "request refused");
}
END_TEST

/* ---- stale reads ------------------------------------------------------------------------- */

#define SPLIT(side)                                                                            \
    "cluster 3\nlearner n4\npreset elected n1\npartition n1 n4 | others\nelect n2\n" side      \
    "read n1 \"get\"\nsettle\n"

static const struct {
    fault fault;
    const char *text, *title;
} stale_reads[] = {
    {READS_WITH_LEARNER, SPLIT(""), "linearizable, after a learner's reply"},
    {READS_AT_ONCE, SPLIT(""), "linearizable"},
    {READS_AT_ONCE, SPLIT("remove n1 at n1\n"), "linearizable, at a leader that is no voter"},
    {READS_AT_ONCE,
     "cluster 1\noption disk_latency 5ms\npreset elected n1\ncrash n1\nrestart n1\n"
     "await n1 leader within 1s\nread n1 \"get\"\n",
     "linearizable, at a sole voter"},
};

START_TEST(the_cause_of_a_stale_read_names_who_confirmed_it)
{
    use_engine(stale_reads[_i].fault);
    const search_verdict v = judge(stale_reads[_i].text);
    ck_assert_str_eq(v.title, stale_reads[_i].title);
}
END_TEST

START_TEST(a_shrunk_stale_read_misses_a_write)
{
    use_engine(READS_AT_ONCE);
    ck_assert(judge(SPLIT("")).misses_no_write);
    finding f = {0};
    search_shrink(&(search_shrink_job){.text = SPLIT(""),
                                       .judge = search_judge,
                                       .effort = 500000,
                                       .improved = keep,
                                       .self = &f});
    ck_assert_msg(strstr(f.text.at, "propose ") && !judge(f.text.at).misses_no_write, "%s",
                  f.text.at);
    const search_verdict verdict = judge(f.text.at);
    ck_assert_str_eq(verdict.title, "linearizable");
    sim_text_free(&f.text);
}
END_TEST

/* ---- the cost of stuck runs -------------------------------------------------------------- */

START_TEST(a_run_with_a_leader_in_office_is_stuck_after_seconds)
{
    static search_run run;
    use_engine(HIDES_LEADER);
    int stuck = 0;
    int brief = 0;
    for (uint64_t seed = 1; seed <= 300; seed++) {
        if (search_run_seed(&(search_space){0}, seed, NULL, &run) != VERDICT_STUCK)
            continue;
        stuck++;
        brief += run.moves[run.moves_n - 1].amount <= (int64_t)15 * SEARCH_SECOND;
    }
    ck_assert_int_gt(stuck, 4);
    ck_assert_int_ge(brief, stuck * 3 / 4);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("goals");
    TCase *all = tcase_create("all");
    tcase_add_loop_test(suite_slow_cases(suite), each_goal_finds_its_fault, 0, COUNT(faults));
    tcase_add_loop_test(all, only_what_raft_promises_is_demanded, 0, COUNT(failures));
    tcase_add_test(all, a_leader_that_no_quorum_can_answer_is_blamed_for_staying);
    tcase_add_test(all, runs_await_a_write_without_another_one);
    tcase_add_test(all, a_shrunk_stale_read_misses_a_write);
    tcase_add_test(all, a_follower_may_redirect_unless_the_engine_declares_its_reads);
    tcase_add_test(all, a_run_with_a_leader_in_office_is_stuck_after_seconds);
    tcase_add_loop_test(all, the_cause_of_a_stale_read_names_who_confirmed_it, 0,
                        COUNT(stale_reads));
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
