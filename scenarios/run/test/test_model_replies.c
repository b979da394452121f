/* test_model_replies.c - the request that the model gives for each reply.
 *
 * The built-in core answers the requests of a link in order, and repeats their round and their
 * end.  So the truth is known for it.  The same traces without those fields stand for an engine
 * that declares none: there the model may say "unknown", but must not name another request. */
#include "scenarios/run/test/random_runs.h"
#include "traces/model/hindrances.h"
#include "traces/model/kept.h"
#include "traces/model/message_fields.h"
#include "traces/model/replies.h"

enum { RUNS = 300, COMMANDS = 40 };

static bool is_reply(const trace_event *e)
{
    return e->kind == SIM_EVENT_SEND && trace_envelope_of(e)->reply &&
           trace_envelope_of(e)->rpc;
}

static void remove_fields(trace *t)
{
    trace_forget(t);
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        if (e->kind == SIM_EVENT_SEND)
            ((trace_envelope *)trace_envelope_of(e))->own_n = 0;
}

/* For each reply since that line, the line in which its request was sent, or "?". */
static void expect_requests(const trace *t, uint32_t since, const char *expected)
{
    trace_model *m = trace_model_new(t);
    sim_text lines = {0};
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (!is_reply(e) || e->line < since)
            continue;
        const trace_event *request = trace_model_request(m, e);
        sim_text_put(&lines, lines.len ? " " : "");
        if (request)
            sim_text_u64(&lines, trace_send_of(t, request)->line);
        else
            sim_text_char(&lines, '?');
    }
    ck_assert_str_eq(trace_or_empty(lines.at), expected);
    sim_text_free(&lines);
    trace_model_free(m);
}

#define HELD_DISK                                                                              \
    "cluster 2\n"                                                                              \
    "elect n1\n"                                                                               \
    "hold disk n2\n"                                                                           \
    "propose n1 \"add 1\"\n"

START_TEST(one_write_releases_several_replies)
{
    run r = recorded_run(HELD_DISK "heartbeat n1\n"
                                   "heartbeat n1\n"
                                   "settle\n"
                                   "sync n2\n");
    const trace_event *last = r.trace->events + r.trace->events_n - 1;
    ck_assert(is_reply(last - 2) && is_reply(last) && last[-2].cause == last->cause);
    expect_requests(r.trace, 3, "4 5 6");
    remove_fields(r.trace);
    expect_requests(r.trace, 3, "4 5 6");
    run_free(&r);
}
END_TEST

START_TEST(each_write_releases_its_own_replies)
{
    run r = recorded_run(HELD_DISK "heartbeat n1\n"
                                   "propose n1 \"add 2\"\n"
                                   "heartbeat n1\n"
                                   "settle\n"
                                   "release disk n2\n");
    expect_requests(r.trace, 3, "4 5 6 7");
    run_free(&r);
}
END_TEST

START_TEST(a_reply_without_an_index_acknowledges_the_end_of_its_request)
{
    run r = recorded_run(HELD_DISK "propose n1 \"add 2\"\nsettle\nrelease disk n2\n");
    trace_model *m = trace_model_new(r.trace);
    uint64_t expected = 2;
    for (const trace_event *e = r.trace->events; e < r.trace->events + r.trace->events_n; e++) {
        if (!is_reply(e) || e->line < 3)
            continue;
        ((trace_envelope *)trace_envelope_of(e))->own_n = 0;
        uint64_t index = 0;
        ck_assert(trace_model_acknowledged(m, e, &index));
        ck_assert_uint_eq(index, expected++);
    }
    ck_assert_uint_eq(expected, 4);
    trace_model_free(m);
    run_free(&r);
}
END_TEST

/* As in a recording, whose events need not have causes. */
START_TEST(a_reply_that_fits_several_requests_is_unknown)
{
    run r = recorded_run(HELD_DISK "propose n1 \"add 2\"\nsettle\nsync n2\n");
    expect_requests(r.trace, 3, "4 5");
    const trace_event *last = r.trace->events + r.trace->events_n - 1;
    ck_assert(is_reply(last));
    r.trace->events_n--;
    for (uint64_t i = 0; i < r.trace->events_n; i++)
        r.trace->events[i].cause = 0;
    expect_requests(r.trace, 3, "4");
    remove_fields(r.trace);
    expect_requests(r.trace, 3, "?");
    run_free(&r);
}
END_TEST

START_TEST(a_held_disk_hinders_a_node_only_while_it_waits_for_a_write)
{
    run r = recorded_run(HELD_DISK "settle\nrelease disk n2\npause n2\n");
    trace_model *m = trace_model_new(r.trace);
    sim_text lines = {0};
    const trace_event *before = NULL;
    for (const trace_event *e = r.trace->events; trace_model_step(m); e++) {
        const trace_event *hindrance = trace_model_hindrance(m, 2);
        if (hindrance != before && e->line >= 3)
            sim_text_format(&lines, "%u %s; ", e->line,
                            hindrance ? sim_event_kind_name(hindrance->kind) : "able");
        before = hindrance;
    }
    ck_assert_str_eq(lines.at, "5 disk; 6 able; 7 pause; ");
    sim_text_free(&lines);
    trace_model_free(m);
    run_free(&r);
}
END_TEST

/* ---- random scenarios ---- */

static const char *const options[] = {"", "option pre_vote on", "option disk_latency 1ms..90ms",
                                      "option A disk_latency 120ms\noption batch_max 1"};
/* clang-format off */
static const char *const commands[] = {
    "elect A", "timeout A", "heartbeat leader", "heartbeat leader", "settle", "settle", "deliver",
    "advance 120ms", "propose leader \"add 1\"", "propose leader \"add 2\"", "snapshot leader",
    "read leader \"get\"", "isolate A", "heal", "heal", "duplicate", "drop", "hold disk A",
    "hold disk A B", "release disk A B C", "sync A", "disk A slow 70ms", "crash A", "restart all",
    "pause A", "resume all",
};
/* clang-format on */

static bool is_its_request(const trace_event *reply, const trace_event *request)
{
    const trace_envelope *m = trace_envelope_of(reply);
    const trace_fields answer = trace_fields_of(m);
    const trace_fields asked = trace_event_fields(request);
    if (trace_envelope_of(request)->rpc != m->rpc || request->node_id != reply->node_id ||
        trace_envelope_of(request)->head.from != m->head.to)
        return false;
    if (m->rpc != TRACE_RPC_APPEND || trace_envelope_of(request)->head.term != m->head.term)
        return m->answer != TRACE_YES || m->rpc != TRACE_RPC_APPEND;
    return answer.round == asked.round &&
           (m->answer == TRACE_YES ? answer.match >= asked.end
                                   : answer.refused_prev == asked.prev.index);
}

static uint64_t replies, late_replies, unknown, unknown_without_fields;

static void compare_run(uint64_t seed)
{
    sim_text text = {0};
    sim_text_format(&text, "cluster %d\ntolerant\n", NODES);
    RANDOM_LINE(&seed, options, &text);
    sim_text_put(&text, "elect n1\n");
    for (int i = 0; i < COMMANDS; i++)
        RANDOM_LINE(&seed, commands, &text);
    run r = recorded_run(text.at);
    run bare = recorded_run(text.at);
    remove_fields(bare.trace);
    trace_model *m = trace_model_new(r.trace);
    trace_model *without = trace_model_new(bare.trace);
    bool *is_answered = calloc(r.trace->events_n + 1, sizeof *is_answered);
    for (const trace_event *e = r.trace->events; e < r.trace->events + r.trace->events_n; e++) {
        if (!is_reply(e))
            continue;
        const trace_event *request = trace_model_request(m, e);
        const trace_event *other =
            trace_model_request(without, &bare.trace->events[e->seq - 1]);
        if (request && (!is_its_request(e, request) || is_answered[request->seq] ||
                        (other && other->seq != request->seq)))
            ck_abort_msg("event %d gets the requests %d and %d in\n%s", (int)e->seq,
                         (int)request->seq, other ? (int)other->seq : 0, text.at);
        is_answered[request ? request->seq : 0] = true;
        replies++;
        late_replies += e > r.trace->events && e[-1].cause == e->cause && is_reply(e - 1);
        unknown += !request;
        unknown_without_fields += !other;
    }
    free(is_answered);
    trace_model_free(m);
    trace_model_free(without);
    run_free(&r);
    run_free(&bare);
    sim_text_free(&text);
}

START_TEST(random_runs_get_no_wrong_request)
{
    for (uint64_t seed = first_seed(); seed < first_seed() + RUNS; seed++)
        compare_run(seed);
    ck_assert_uint_ge(late_replies, RUNS / 3);
    ck_assert_uint_le(100 * unknown, replies);
    ck_assert_uint_le(20 * unknown_without_fields, replies);
}
END_TEST

int main(void)
{
    check_set_max_msg_size(1 << 16);
    Suite *s = suite_create("model replies");
    TCase *c = tcase_create("model replies");
    tcase_add_test(c, one_write_releases_several_replies);
    tcase_add_test(c, each_write_releases_its_own_replies);
    tcase_add_test(c, a_reply_without_an_index_acknowledges_the_end_of_its_request);
    tcase_add_test(c, a_reply_that_fits_several_requests_is_unknown);
    tcase_add_test(c, a_held_disk_hinders_a_node_only_while_it_waits_for_a_write);
    suite_add_tcase(s, c);
    tcase_add_test(suite_slow_cases(s), random_runs_get_no_wrong_request);
    return suite_main(s);
}
