/* test_picture.c - words that fit, and pictures of a run with every kind of event.  What holds
 * for all pictures of the catalogue is looked at in tests/cli/test_pictures.py. */
#include "tests/suite.h"
#include "traces/picture/picture.h"
#include "traces/picture/words.h"
#include "traces/test/story.h"
#include <stdio.h>
#include <string.h>

START_TEST(cut_words_fit)
{
    static const char *const texts[] = {"",
                                        "AppendEntries T2 +2@2",
                                        "WWWWWWWWWWWW",
                                        "iiiiiiiiii",
                                        "\xE6\xBC\xA2\xE5\xAD\x97 and more",
                                        "\xFF\xC3("};
    sim_arena a = {0};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        const int32_t whole = words_width(texts[i], 11, true);
        ck_assert_str_eq(words_cut(&a, texts[i], whole, 11, true), texts[i]);
        for (int32_t room = 13 * PX; room < whole; room += 7)
            ck_assert_int_le(words_width(words_cut(&a, texts[i], room, 11, true), 11, true),
                             room);
    }
    sim_arena_free(&a);
}
END_TEST

START_TEST(lines_hold_all_words)
{
    sim_arena a = {0};
    const char *text = " one two  three\nfour", *rest = text;
    ck_assert_str_eq(words_line(&a, &rest, words_width("one two", 11, false), 11, false),
                     "one two");
    ck_assert_str_eq(words_line(&a, &rest, 200 * PX, 11, false), "three");
    ck_assert_str_eq(words_line(&a, &rest, 200 * PX, 11, false), "four");
    ck_assert_ptr_null(words_line(&a, &rest, 200 * PX, 11, false));
    rest = "told: no_leader_yet";
    ck_assert_str_eq(words_line(&a, &rest, 62 * PX, 11, false), "told: no_");
    ck_assert_str_eq(words_line(&a, &rest, 62 * PX, 11, false), "leader_yet");
    rest = "request anna \"add 1\" as one";
    ck_assert_str_eq(words_line(&a, &rest, 95 * PX, 11, false), "request anna");
    ck_assert_str_eq(words_line(&a, &rest, 95 * PX, 11, false), "\"add 1\" as one");
    rest = "\"much more than one line has room for\"";
    ck_assert_str_eq(words_line(&a, &rest, 95 * PX, 11, false), "\"much more");
    rest = "awordwithoutend and more";
    ck_assert_ptr_nonnull(strstr(words_line(&a, &rest, 30 * PX, 11, false), "\u2026"));
    ck_assert_str_eq(words_line(&a, &rest, 200 * PX, 11, false), "and more");
    sim_arena_free(&a);
}
END_TEST

START_TEST(joined_words_end_at_a_whole_character)
{
    sim_arena a = {0};
    char many[WORDS_BYTES_MAX + 10];
    memset(many, 'x', sizeof many);
    many[sizeof many - 1] = '\0';
    ck_assert_str_eq(words_join(&a, "a", "", "b", NULL), "ab");
    for (size_t i = 0; i < 4; i++) {
        memcpy(many + WORDS_BYTES_MAX - 1 - i, "\xF0\x9F\x8C\x8A", 4);
        const char *s = words_join(&a, many, NULL);
        ck_assert_uint_le(strlen(s), WORDS_BYTES_MAX + strlen("\u2026"));
        ck_assert(sim_text_utf8(s, strlen(s), &(size_t){0}));
    }
    sim_arena_free(&a);
}
END_TEST

/* ---- pictures of the story -------------------------------------------------------------- */

typedef struct drawn {
    memory_sink all;
    char names[64];
} drawn;

static bool open_picture(void *self, const char *suffix, trace_sink *sink)
{
    drawn *d = self;
    strcat(strcat(d->names, suffix), " ");
    *sink = memory_sink_of(&d->all);
    return true;
}

static bool close_picture(void *self)
{
    return self != NULL;
}

static drawn draw(const trace *t, trace_picture_options options)
{
    drawn d = {0};
    ck_assert(
        trace_export_pictures(t, &options, (trace_files){open_picture, close_picture, &d}));
    ck_assert_ptr_nonnull(d.all.text.at);
    return d;
}

START_TEST(each_event_has_its_moment)
{
    sim_text text = story_text();
    trace *t = story_read(&text);
    uint64_t moments[256] = {0}, shown = 0;
    ck_assert_uint_lt(t->events_n, 256);
    drawn d = draw(t, (trace_picture_options){.prepare = true, .moments = moments});
    for (uint64_t i = 0; i < t->events_n; i++) {
        char mark[64];
        snprintf(mark, sizeof mark, "<g data-seq=\"%d\"", (int)moments[i]);
        ck_assert_msg(!moments[i] || strstr(d.all.text.at, mark), "event %d: no %s", (int)i + 1,
                      mark);
        shown += moments[i] != 0;
    }
    ck_assert_uint_gt(shown, t->events_n / 2);
    sim_text_free(&d.all.text);
    trace_free(t);
    sim_text_free(&text);
}
END_TEST

START_TEST(one_style_serves_a_page)
{
    sim_text text = story_text(), style = {0};
    trace *t = story_read(&text);
    drawn with = draw(t, (trace_picture_options){.theme = TRACE_PICTURE_DARK});
    drawn bare = draw(t, (trace_picture_options){.bare = true});
    trace_picture_style(TRACE_PICTURE_DARK, &style);
    /* The page's style also has the rules for loads, which this picture does not need. */
    const char *end = strstr(with.all.text.at, "</style>");
    const char *rule = strchr(strstr(with.all.text.at, "<style"), '>') + 1;
    for (size_t len = 0; rule < end; rule += len) {
        len = strcspn(rule, "}") + 1;
        ck_assert_ptr_nonnull(memmem(style.at, style.len, rule, len));
    }
    ck_assert_ptr_null(strstr(bare.all.text.at, "<style"));
    ck_assert_str_eq(with.names, bare.names);
    sim_text_free(&with.all.text);
    sim_text_free(&bare.all.text);
    sim_text_free(&style);
    trace_free(t);
    sim_text_free(&text);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("trace picture");
    TCase *words = tcase_create("words"), *pictures = tcase_create("pictures");
    tcase_add_test(words, cut_words_fit);
    tcase_add_test(words, lines_hold_all_words);
    tcase_add_test(words, joined_words_end_at_a_whole_character);
    tcase_add_test(pictures, each_event_has_its_moment);
    tcase_add_test(pictures, one_style_serves_a_page);
    suite_add_tcase(suite, words);
    suite_add_tcase(suite, pictures);
    return suite_main(suite);
}
