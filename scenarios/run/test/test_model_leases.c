/* test_model_leases.c - the model's leases against the built-in core's answers.
 *
 * A random scenario asks every node for a lease read after each command.  Where the core
 * answers `no_lease`, the model must show none.  Where it serves the read, the model must show
 * a lease, or say that it does not know. */
#include "scenarios/run/test/random_runs.h"
#include "traces/model/elections/leases.h"

enum { RUNS = 1000, COMMANDS = 30, KINDS = TRACE_LEASE_UNCOMMITTED + 1 };

static const char *const options[] = {
    "option lease_reads on", "option lease_reads on\noption check_quorum on",
    "option lease_reads on\noption A election_timeout 80ms", "option A B lease_reads on"};

/* clang-format off */
static const char *const commands[] = {
    "elect A", "heartbeat leader", "heartbeat leader\nsettle", "heartbeat leader\nsettle",
    "settle", "deliver", "deliver\ndeliver", "drop", "duplicate", "advance 20ms", "advance 90ms",
    "advance 350ms", "propose leader \"add 1\"", "read leader \"get\"", "snapshot A",
    "transfer leader -> A", "isolate A\npropose leader \"add 2\"\ntransfer leader -> A",
    "timeout leader", "isolate A", "cut A -> B", "heal", "heal", "hold A -> B",
    "release all <-> all", "hold disk A", "hold disk leader\npropose leader \"add 3\"",
    "release disk A B C", "crash A", "restart all",
    "restart A with lease_reads off", "pause A", "resume all", "remove A", "remove A\nsettle",
    "add A", "demote A", "promote A", "reconfigure A B", "fail app leader",
    ("transfer leader -> A\nsettle until A leader\nisolate A\nsettle\nheal\nheartbeat A\n"
     "deliver\ndeliver\ndeliver"),
    "repeat 17\nheartbeat leader\nend\ndeliver\ndeliver\ndeliver",
};
/* clang-format on */

static void generate(uint64_t seed, sim_text *text)
{
    sim_text_format(text, "cluster %d\ntolerant\n", NODES);
    RANDOM_LINE(&seed, options, text);
    sim_text_put(text, "elect n1\n");
    for (int i = 0; i < COMMANDS; i++) {
        RANDOM_LINE(&seed, commands, text);
        for (int id = 1; id <= NODES; id++)
            sim_text_format(text, "read n%d \"get\" lease as r\n", id);
    }
}

static uint64_t refused[KINDS], served[KINDS];

/* The response that the request gets in its own step, or NULL. */
static const trace_event *answer_to(const trace *t, const trace_event *request)
{
    for (const trace_event *e = request; e < t->events + t->events_n; e++) {
        if (e->kind == SIM_EVENT_COMMAND)
            break;
        if (e->kind == SIM_EVENT_RESPONSE && e->as->request.id == request->as->request.id)
            return e;
    }
    return NULL;
}

static void compare_read(const trace_model *m, const trace_event *answer, const char *text)
{
    const bool is_served = answer->as->request.status == SIM_STATUS_OK;
    if (!is_served && strcmp(trace_or_empty(answer->as->request.answer), "no_lease") != 0)
        return;
    const trace_lease lease = trace_model_lease(m, answer->node_id);
    const bool is_shown = lease.kind == TRACE_LEASE_TIMED && answer->at_us < lease.until_us;
    const bool is_unknown =
        lease.kind == TRACE_LEASE_UNKNOWN || lease.kind == TRACE_LEASE_ALONE;
    if (is_shown != is_served && !is_unknown)
        ck_abort_msg("the read of line %u is %s, with a lease of kind %d, in\n%s", answer->line,
                     is_served ? "served" : "refused", (int)lease.kind, text);
    (is_served ? served : refused)[lease.kind]++;
}

static void compare_run(uint64_t seed)
{
    sim_text text = {0};
    generate(seed, &text);
    run r = recorded_run(text.at);
    trace_model *m = trace_model_new(r.trace);
    for (const trace_event *e = r.trace->events; trace_model_step(m); e++) {
        const bool is_lease_read = e->kind == SIM_EVENT_REQUEST &&
                                   strcmp(trace_or_empty(e->as->request.name), "r") == 0;
        const trace_event *answer = is_lease_read ? answer_to(r.trace, e) : NULL;
        if (answer)
            compare_read(m, answer, text.at);
    }
    trace_model_free(m);
    run_free(&r);
    sim_text_free(&text);
}

START_TEST(fifty_runs_agree_at_every_read)
{
    for (uint64_t seed = first_seed(); seed < first_seed() + RUNS / 20; seed++)
        compare_run(seed);
    ck_assert(served[TRACE_LEASE_TIMED] && refused[TRACE_LEASE_TRANSFER]);
}
END_TEST

START_TEST(a_thousand_runs_agree_at_every_read)
{
    for (uint64_t seed = first_seed(); seed < first_seed() + RUNS; seed++)
        compare_run(seed);
    ck_assert(refused[TRACE_LEASE_OFF] && refused[TRACE_LEASE_NONE]);
    ck_assert(refused[TRACE_LEASE_TIMED] && refused[TRACE_LEASE_TRANSFER]);
    ck_assert_uint_ge(served[TRACE_LEASE_TIMED], RUNS);
    ck_assert_uint_le(20 * served[TRACE_LEASE_UNKNOWN], served[TRACE_LEASE_TIMED]);
}
END_TEST

int main(void)
{
    check_set_max_msg_size(1 << 16);
    Suite *s = suite_create("model leases");
    TCase *c = tcase_create("model leases");
    tcase_add_test(c, fifty_runs_agree_at_every_read);
    suite_add_tcase(s, c);
    tcase_add_test(suite_slow_cases(s), a_thousand_runs_agree_at_every_read);
    return suite_main(s);
}
