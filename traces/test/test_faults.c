/* test_faults.c - the model's faults, durable indexes and contacts in traces that say less than
 * today's simulator: those of older releases, recordings and imported logs.
 * scenarios/run/test/test_model_faults.c compares today's traces with the simulator. */
#include "tests/suite.h"
#include "traces/faults.h"
#include "traces/test/story.h"

enum { A = 1, B, C };

static const char scenario_header[] =
    "'program':'0.1.0','scenario':'x','title':'','about':'','cites':[],'engine':'native',"
    "'app':'counter','seed':1,'options':{},'source':[{'path':'x','text':''}],";

/* Each event is JSON with single quotes, without its braces and its `seq`. */
static trace *trace_of(const char *header, const char *const *events, size_t n)
{
    sim_text text = {0};
    sim_text_format(&text, "{'format':'" TRACE_FORMAT "',%s'nodes':['a','b','c']}\n", header);
    for (size_t i = 0; i < n; i++)
        sim_text_format(&text, "{'seq':%zu,%s}\n", i + 1, events[i]);
    for (char *quote = text.at; (quote = strchr(quote, '\''));)
        *quote = '"';
    trace *t = story_read(&text);
    sim_text_free(&text);
    return t;
}
#define TRACE_OF(header, events) trace_of(header, events, sizeof(events) / sizeof *(events))

static uint64_t seq_of(const trace_event *e)
{
    return e ? e->seq : 0;
}

/* The seq of the event that has set the fault that is in force after `seq`, or 0. */
static uint64_t fault_at(trace_model *m, uint64_t seq, trace_fault_kind kind, sim_id node,
                         sim_id peer)
{
    trace_model_seek(m, seq);
    return seq_of(trace_model_fault(m, kind, node, peer));
}

static const trace_node *node_at(trace_model *m, uint64_t seq, sim_id node)
{
    uint32_t n;
    trace_model_seek(m, seq);
    return &trace_model_nodes(m, &n)[node - 1];
}

#define COMMON        "'at_us':0,'section':0,'line':1,'cause':0,"
#define COMMAND(text) COMMON "'kind':'command','node':'','text':'" text "'"

START_TEST(the_commands_of_the_first_release_are_read_from_their_text)
{
    static const char *const events[] = {
        COMMAND("hold a <-> b"),
        COMMAND("release b -> a"),
        COMMAND("fail app c"),
        COMMAND("drift c -1%"),
        COMMON "'kind':'disk','node':'b','op':'muted','write':0,'what':'persisted'",
        COMMAND("hold leader -> c"),
        COMMAND("release leader -> b"),
        COMMAND("mend app leader"),
    };
    trace *t = TRACE_OF(scenario_header, events);
    trace_model *m = trace_model_new(t);
    ck_assert_uint_eq(fault_at(m, 1, TRACE_FAULT_LINK_HELD, B, A), 1);
    ck_assert_uint_eq(fault_at(m, 6, TRACE_FAULT_LINK_HELD, B, A), 0);
    ck_assert_uint_eq(fault_at(m, 6, TRACE_FAULT_LINK_HELD, A, B), 1);
    ck_assert_uint_eq(fault_at(m, 6, TRACE_FAULT_APP_FAILS, C, 0), 3);
    ck_assert_uint_eq(fault_at(m, 6, TRACE_FAULT_REPORTS_HELD, B, 0), 5);
    ck_assert_int_eq(trace_model_latest_fault(m, TRACE_FAULT_CLOCK_DRIFTS, C, 0)->amount,
                     -10000);
    /* Such a trace does not say who `leader` is, so the model claims nothing. */
    ck_assert_uint_eq(fault_at(m, 6, TRACE_FAULT_LINK_HELD, A, C), 0);
    ck_assert_uint_eq(fault_at(m, 7, TRACE_FAULT_LINK_HELD, A, B), 0);
    ck_assert_uint_eq(fault_at(m, 8, TRACE_FAULT_APP_FAILS, C, 0), 0);
    trace_model_free(m);
    trace_free(t);
}
END_TEST

START_TEST(a_recording_has_only_the_faults_and_contacts_that_it_shows)
{
    static const char *const events[] = {
        "'node':'a','kind':'restart'",
        "'node':'a','kind':'send','id':1,'to':'b','type':'AppendEntries'",
        "'node':'c','kind':'send','id':2,'to':'b','type':'Gossip'",
        "'node':'b','kind':'deliver','id':1",
        "'node':'b','kind':'deliver','id':2",
        "'node':'b','kind':'send','id':3,'to':'a','type':'AppendEntriesReply','ok':'no'",
        "'node':'b','kind':'disk','op':'damaged','write':0",
        "'node':'b','kind':'crash','how':'disk full'",
    };
    trace *t = TRACE_OF("", events);
    trace_model *m = trace_model_new(t);
    ck_assert_uint_eq(fault_at(m, 8, TRACE_FAULT_DOWN, B, 0), 8);
    ck_assert_ptr_null(trace_model_latest_fault(m, TRACE_FAULT_DOWN, B, 0)->because);
    ck_assert_uint_eq(fault_at(m, 8, TRACE_FAULT_ENTRY_DAMAGED, B, 0), 0);
    const trace_fault *down = trace_model_latest_fault(m, TRACE_FAULT_DOWN, A, 0);
    ck_assert(!down->set && seq_of(down->ended) == 1);
    ck_assert_uint_eq(seq_of(trace_model_heard(m, B, 0, TRACE_ANY_MESSAGE)), 5);
    ck_assert_uint_eq(seq_of(trace_model_heard(m, B, A, TRACE_ANY_MESSAGE)), 4);
    ck_assert_uint_eq(seq_of(trace_model_heard(m, B, 0, TRACE_REQUESTS(TRACE_RPC_APPEND))), 4);
    ck_assert_ptr_null(trace_model_heard(m, B, 0, TRACE_REPLIES(TRACE_RPC_APPEND)));
    ck_assert_ptr_null(trace_model_heard(m, A, B, TRACE_ANY_MESSAGE)); /* only sent */
    trace_model_seek(m, 3);
    ck_assert_ptr_null(trace_model_heard(m, B, 0, TRACE_ANY_MESSAGE));
    trace_model_free(m);
    trace_free(t);
}
END_TEST

START_TEST(a_recorded_truncation_lowers_what_is_durable)
{
    static const char *const events[] = {
        "'node':'a','kind':'append','entries':['1@1 noop','2@1 noop','3@1 noop']",
        "'node':'a','kind':'disk','op':'submitted','write':1,'first':1,'count':3",
        "'node':'a','kind':'disk','op':'durable','write':1,'state':{'durable':3}",
        "'node':'a','kind':'truncate','index':2",
        "'node':'a','kind':'append','entries':['2@2 noop']",
    };
    trace *t = TRACE_OF("", events);
    trace_model *m = trace_model_new(t);
    ck_assert_uint_eq(node_at(m, 3, A)->durable, 3);
    ck_assert_uint_eq(node_at(m, 4, A)->durable, 1);
    ck_assert(node_at(m, 4, A)->changed & SIM_STATE_DURABLE);
    ck_assert_uint_eq(node_at(m, 5, A)->durable, 1);
    trace_model_free(m);
    trace_free(t);
}
END_TEST

START_TEST(another_cluster_in_the_logs_starts_without_faults_and_contacts)
{
    static const char *const events[] = {
        "'kind':'section','title':'group 1'",
        "'node':'a','kind':'send','id':1,'to':'b','type':'RequestVote'",
        "'node':'b','kind':'deliver','id':1",
        "'node':'b','kind':'crash'",
        "'kind':'section','title':'group 2'",
    };
    trace *t = TRACE_OF("'logs':['a','b'],", events);
    trace_model *m = trace_model_new(t);
    ck_assert(node_at(m, 4, B)->crashed && node_at(m, 4, B)->unknown & SIM_STATE_DURABLE);
    ck_assert_uint_eq(seq_of(trace_model_heard(m, B, A, TRACE_ANY_MESSAGE)), 3);
    ck_assert_uint_eq(fault_at(m, 5, TRACE_FAULT_DOWN, B, 0), 0);
    ck_assert_ptr_null(trace_model_heard(m, B, A, TRACE_ANY_MESSAGE));
    ck_assert(!node_at(m, 5, B)->crashed && node_at(m, 5, B)->role_id == TRACE_ROLE_UNKNOWN);
    trace_model_free(m);
    trace_free(t);
}
END_TEST

/* The trace is long enough for several checkpoints. */
START_TEST(seeking_back_restores_faults_and_contacts)
{
    enum { ROUNDS = 3000, PER_ROUND = 4 };
    sim_text text = {0};
    sim_text_put(&text, "{\"format\":\"" TRACE_FORMAT "\",\"nodes\":[\"a\",\"b\"]}\n");
    for (unsigned seq = 1; seq <= ROUNDS * PER_ROUND; seq += PER_ROUND)
        sim_text_format(&text,
                        "{\"seq\":%u,\"node\":\"a\",\"kind\":\"send\",\"id\":%u,\"to\":\"b\","
                        "\"type\":\"X\"}\n"
                        "{\"seq\":%u,\"node\":\"b\",\"kind\":\"deliver\",\"id\":%u}\n"
                        "{\"seq\":%u,\"kind\":\"partition\",\"links\":\"a -> b\"}\n"
                        "{\"seq\":%u,\"kind\":\"heal\",\"links\":\"all\"}\n",
                        seq, seq, seq + 1, seq, seq + 2, seq + 3);
    trace *t = story_read(&text);
    trace_model *m = trace_model_new(t);
    for (uint64_t round = ROUNDS; round > 500; round -= 500) {
        const uint64_t healed = round * PER_ROUND;
        ck_assert_uint_eq(fault_at(m, healed, TRACE_FAULT_CUT, A, B), 0);
        ck_assert_uint_eq(fault_at(m, healed - 1, TRACE_FAULT_CUT, A, B), healed - 1);
        ck_assert_uint_eq(seq_of(trace_model_heard(m, B, A, TRACE_ANY_MESSAGE)), healed - 2);
    }
    trace_model_free(m);
    trace_free(t);
    sim_text_free(&text);
}
END_TEST

int main(void)
{
    Suite *s = suite_create("faults");
    TCase *c = tcase_create("faults");
    tcase_add_test(c, the_commands_of_the_first_release_are_read_from_their_text);
    tcase_add_test(c, a_recording_has_only_the_faults_and_contacts_that_it_shows);
    tcase_add_test(c, a_recorded_truncation_lowers_what_is_durable);
    tcase_add_test(c, another_cluster_in_the_logs_starts_without_faults_and_contacts);
    tcase_add_test(c, seeking_back_restores_faults_and_contacts);
    suite_add_tcase(s, c);
    return suite_main(s);
}
