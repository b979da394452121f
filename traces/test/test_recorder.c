/* test_recorder.c - events recorded in memory are what the reader gives back from the file. */
#include "tests/suite.h"
#include "traces/io/reading.h"
#include "traces/test/story.h"

START_TEST(every_kind_is_recorded_as_the_reader_reads_it)
{
    sim_text text = story_text();
    trace *read = story_read(&text), *recorded = story_recorded(TRACE_WHOLE);
    const char *difference = story_difference(read, recorded);
    ck_assert_msg(!difference, "%s", difference);
    trace_free(read);
    trace_free(recorded);
    sim_text_free(&text);
}
END_TEST

START_TEST(a_trace_in_memory_is_written_as_its_file)
{
    sim_text text = story_text(), again = {0};
    trace *recorded = story_recorded(TRACE_TYPED);
    ck_assert(trace_write_run(recorded, trace_text_sink(&again)));
    ck_assert_str_eq(again.at, text.at);
    trace_free(recorded);
    sim_text_free(&text);
    sim_text_free(&again);
}
END_TEST

/* Bytes that JSON cannot carry, and a number that is too large for it. */
START_TEST(odd_texts_are_recorded_as_the_reader_reads_them)
{
    static const char *const nodes[] = {"n1"};
    const trace_header header = {.scenario = "a\xFF",
                                 .title = "\xC3\xA9\x01",
                                 .engine = "toy",
                                 .nodes = nodes,
                                 .nodes_n = 1,
                                 .seed = UINT64_MAX};
    static const char command[] = "a\0b\n\"\\\xC3";
    const sim_event note = {.seq = 1,
                            .kind = SIM_EVENT_REQUEST,
                            .node = 1,
                            .as.request = {.id = UINT64_MAX,
                                           .command = command,
                                           .command_len = sizeof command - 1}};
    const sim_entry entry = {.term = 1,
                             .kind = SIM_ENTRY_COMMAND,
                             .data = (const unsigned char *)command,
                             .bytes = sizeof command - 1};
    const sim_event append = {.seq = 2,
                              .kind = SIM_EVENT_APPEND,
                              .node = 1,
                              .as.append = {.index = 1, .n = 1, .entries = &entry}};
    memory_sink m = {0};
    trace_writer *w = trace_writer_new(memory_sink_of(&m), &toy_engine, &header);
    trace_recorder *r = trace_recorder_new(&toy_engine, &header, TRACE_WHOLE);
    const sim_observer to[] = {trace_writer_observer(w), trace_recorder_observer(r)};
    for (int i = 0; i < 2; i++) {
        to[i].event(to[i].self, &note);
        to[i].event(to[i].self, &append);
    }
    ck_assert(trace_writer_flush(w));
    trace *read = story_read(&m.text), *recorded = trace_recorder_finish(r, NULL, "", 0);
    const char *difference = story_difference(read, recorded);
    ck_assert_msg(!difference, "%s", difference);
    trace_free(read);
    trace_free(recorded);
    trace_writer_free(w);
    sim_text_free(&m.text);
}
END_TEST

START_TEST(sections_alone_are_enough_for_metadata)
{
    memory_sink whole = {0}, sections = {0};
    trace *all = story_recorded(TRACE_WHOLE), *few = story_recorded(TRACE_SECTIONS);
    ck_assert_uint_lt(few->events_n, all->events_n);
    ck_assert(trace_export_metadata(all, memory_sink_of(&whole)));
    ck_assert(trace_export_metadata(few, memory_sink_of(&sections)));
    ck_assert_str_eq(whole.text.at, sections.text.at);
    trace_free(all);
    trace_free(few);
    sim_text_free(&whole.text);
    sim_text_free(&sections.text);
}
END_TEST

int main(void)
{
    Suite *s = suite_create("recorder");
    TCase *c = tcase_create("recorder");
    tcase_add_test(c, every_kind_is_recorded_as_the_reader_reads_it);
    tcase_add_test(c, a_trace_in_memory_is_written_as_its_file);
    tcase_add_test(c, odd_texts_are_recorded_as_the_reader_reads_them);
    tcase_add_test(c, sections_alone_are_enough_for_metadata);
    suite_add_tcase(s, c);
    return suite_main(s);
}
