/* test_seeking.c - on a trace with many checkpoints, any order of seeks gives the state that
 * stepping from the start gives. */
#include "sim/base/hash.h"
#include "tests/suite.h"
#include "traces/test/story.h"

enum { EVENTS = 14000, SEEKS = 60 };

/* Logs that grow and are cut, writes that stay pending, crashes, and messages in flight. */
static trace *long_trace(void)
{
    sim_text text = {0};
    unsigned last = 0;
    sim_text_put(&text, "{\"format\":\"wavetank-trace/1\",\"nodes\":[\"a\",\"b\"]}\n");
    for (unsigned seq = 1; seq <= EVENTS; seq++) {
        sim_text_format(&text, "{\"seq\":%u,\"node\":\"a\",\"kind\":", seq);
        if (seq % 10 == 1)
            sim_text_format(&text, "\"send\",\"id\":%u,\"to\":\"b\",\"type\":\"X\"", seq);
        else if (seq % 10 == 2 && seq > 31)
            sim_text_format(&text, "\"deliver\",\"id\":%u", seq - 31);
        else if (seq % 10 == 3 && last > 9)
            sim_text_format(
                &text, "\"disk\",\"op\":\"submitted\",\"write\":%u,\"first\":%u,\"count\":10",
                seq, last - 9);
        else if (seq % 10 == 4 && seq > 21)
            sim_text_format(&text, "\"disk\",\"op\":\"durable\",\"write\":%u", seq - 21);
        else if (seq % 10 == 9)
            sim_text_format(&text, "\"truncate\",\"index\":%u", (last -= 2) + 1);
        else if (seq == 8000) /* from here on, the model shows the log on disk */
            sim_text_put(&text, "\"crash\"");
        else
            sim_text_format(&text, "\"append\",\"entries\":[\"%u@%u noop\"]", ++last, seq);
        sim_text_put(&text, "}\n");
    }
    trace *t = story_read(&text);
    sim_text_free(&text);
    return t;
}

static sim_text describe(const trace_model *model)
{
    sim_text text = {0};
    uint64_t index = 1, term;
    trace_model_table(model, false, &text);
    trace_model_queue_lines(model, false, &text);
    for (; index < EVENTS; index++)
        if (trace_model_entry(model, 0, index, &term, NULL))
            sim_text_u64(&text, term);
    return text;
}

START_TEST(seeking_equals_stepping)
{
    trace *t = long_trace();
    trace_model *seeking = trace_model_new(t);
    for (uint64_t i = 0; i < SEEKS; i++) {
        const uint64_t seq = i < 4 ? 8194 - i : sim_hash_final(i) % EVENTS;
        trace_model *stepping = trace_model_new(t);
        while (trace_model_seq(stepping) < seq)
            trace_model_step(stepping);
        trace_model_seek(seeking, seq);
        sim_text found = describe(seeking), expected = describe(stepping);
        ck_assert_uint_gt(expected.len, seq / 2);
        ck_assert_msg(strcmp(found.at, expected.at) == 0, "at event %u", (unsigned)seq);
        sim_text_free(&found);
        sim_text_free(&expected);
        trace_model_free(stepping);
    }
    trace_model_free(seeking);
    trace_free(t);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("seeking");
    TCase *cases = tcase_create("seeking");
    tcase_add_test(cases, seeking_equals_stepping);
    suite_add_tcase(suite, cases);
    return suite_main(suite);
}
