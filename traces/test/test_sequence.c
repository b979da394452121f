/* test_sequence.c - sequence diagrams as text: every kind of event, what people write shown
 * letter by letter, and sections that are long. */
#include "tests/suite.h"
#include "traces/export/mermaid.h"
#include "traces/test/story.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The diagrams of a trace, one after the other, each behind a line with its suffix. */
typedef struct book {
    memory_sink pages;
    uint32_t opened, closed, openable;
} book;

static bool book_open(void *self, const char *suffix, trace_sink *sink)
{
    book *b = self;
    *sink = memory_sink_of(&b->pages);
    sim_text_format(&b->pages.text, "# %s\n", suffix);
    return b->opened++ < b->openable;
}

static bool book_close(void *self)
{
    book *b = self;
    b->closed++;
    return true;
}

static trace_files files_of(book *b)
{
    return (trace_files){book_open, book_close, b};
}

typedef bool export_fn(const trace *t, trace_files files);

/* Frees the trace.  The text is valid until the next call. */
static const char *drawn(export_fn *export, trace *t)
{
    static book b;
    sim_text_free(&b.pages.text);
    b = (book){.openable = UINT32_MAX};
    ck_assert(export(t, files_of(&b)));
    ck_assert_uint_eq(b.opened, b.closed);
    trace_free(t);
    return b.pages.text.at;
}

static trace *story(void)
{
    sim_text s = story_text();
    trace *t = story_read(&s);
    sim_text_free(&s);
    return t;
}

/* WAVETANK_BLESS=1 rewrites; read the difference as if somebody else had written it. */
static void is_golden(const char *name, const char *text)
{
    char path[1024], was[1 << 14];
    (void)snprintf(path, sizeof path, "%s/%s", GOLDEN, name);
    if (getenv("WAVETANK_BLESS")) {
        FILE *to = fopen(path, "wb");
        ck_assert(to != NULL && fputs(text, to) >= 0 && fclose(to) == 0);
    }
    FILE *from = fopen(path, "rb");
    ck_assert_msg(from != NULL, "cannot read %s", path);
    was[fread(was, 1, sizeof was - 1, from)] = '\0';
    fclose(from);
    ck_assert_msg(strcmp(was, text) == 0, "%s is another now:\n%s", path, text);
}

START_TEST(every_kind_of_event_looks_as_before)
{
    is_golden("story.puml", drawn(trace_export_plantuml, story()));
    is_golden("story.mmd", drawn(trace_export_mermaid, story()));
}
END_TEST

/* ---- what people write ------------------------------------------------------------------ */

/* A trace with this text as its title and as a note, of nodes with these names. */
static trace *said(const char *text, const char *const *nodes, uint32_t n)
{
    memory_sink m = {0};
    trace_header header = story_header;
    header.title = text;
    header.nodes = nodes;
    header.nodes_n = n;
    trace_writer *w = trace_writer_new(memory_sink_of(&m), &toy_engine, &header);
    teller t = {.to = trace_writer_observer(w)};
    tell(&t, SIM_EVENT_NOTE, 0, (sim_event){.as.text.text = text});
    ck_assert(trace_writer_finish(w, "passed", "", 1));
    trace_writer_free(w);
    trace *read = story_read(&m.text);
    sim_text_free(&m.text);
    return read;
}

static const char *const plain_nodes[] = {"n1", "n2"};

static const struct {
    const char *text, *plantuml, *mermaid;
} texts[] = {
    {"n1 can't be 1-2 of [3]: ok", "n1 can't be 1-2 of [3]: ok", "n1 can't be 1-2 of [3]: ok"},
    {"two\nlines", "two\\nlines", "two<br/>lines"},
    {"a\xE2\x80\xA8"
     "b\tc\xC2\x85"
     "d",
     "a b c d", "a b c d"},
    {"<b>x</b>", "<U+003C>b<U+003E>x<U+003C><U+002F>b<U+003E>", "#60;b>x#60;/b>"},
    {"a; b #1 & \\n", "a; b #1 <U+0026> <U+005C>n", "a#59; b #35;1 #38; #92;n"},
    {"**x** __y__", "<U+002A><U+002A>x*<U+002A> _<U+005F>y_<U+005F>",
     "#42;#42;x*#42; _#95;y_#95;"},
    {"%date% $x \"y\" \"\"", "<U+0025>date<U+0025> <U+0024>x \"y\" \"<U+0022>",
     "#37;date% $x \"y\" \"#34;"},
    {"= no heading", "<U+003D> no heading", "#61; no heading"},
    {"\xE2\x82\xAC \xF0\x9F\x8C\x8A", "\xE2\x82\xAC \xF0\x9F\x8C\x8A",
     "\xE2\x82\xAC \xF0\x9F\x8C\x8A"},
};

START_TEST(text_is_shown_letter_by_letter)
{
    char line[256];
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        (void)snprintf(line, sizeof line, "note over n1, n2 #FFF8D6 : %s\n", texts[i].plantuml);
        const char *page = drawn(trace_export_plantuml, said(texts[i].text, plain_nodes, 2));
        ck_assert_msg(strstr(page, line) != NULL, "no '%s' in\n%s", line, page);
        (void)snprintf(line, sizeof line, "note over n1, n2 : %s\n", texts[i].mermaid);
        page = drawn(trace_export_mermaid, said(texts[i].text, plain_nodes, 2));
        ck_assert_msg(strstr(page, line) != NULL, "no '%s' in\n%s", line, page);
    }
}
END_TEST

START_TEST(long_text_is_broken_but_whole)
{
    char text[1001];
    for (size_t i = 0; i < sizeof text - 1; i++)
        text[i] = i % 10 ? 'x' : ' ';
    text[sizeof text - 1] = '\0';
    const char *page = drawn(trace_export_plantuml, said(text, plain_nodes, 1));
    const char *note = strstr(page, "note over n1 #FFF8D6 : ");
    ck_assert_ptr_nonnull(note);
    ck_assert_ptr_nonnull(strstr(note, " xxxxxxxxx\\nxxxxxxxxx "));
    size_t letters = 0;
    for (const char *at = note; *at; at++)
        letters += *at == 'x';
    ck_assert_uint_eq(letters, 900);
}
END_TEST

START_TEST(a_node_has_a_name_that_no_parser_takes_for_a_word)
{
    static const char *const nodes[] = {"end", "s2", "a/b"};
    const char *page = drawn(trace_export_plantuml, said("x", nodes, 3));
    ck_assert_ptr_nonnull(
        strstr(page, "participant \"<b>end\\nfollower T0\" as node_1 #DDE3EA\n"
                     "participant \"<b>s2\\nfollower T0\" as s2 #DDE3EA\n"
                     "participant \"<b>a<U+002F>b\\nfollower T0\" as node_3 #DDE3EA\n\n"
                     "note over node_1, node_3 #FFF8D6 : x\n"));
}
END_TEST

/* ---- what is long, or ends early --------------------------------------------------------- */

static uint32_t times(const char *text, const char *part)
{
    uint32_t n = 0;
    for (; (text = strstr(text, part)); text += strlen(part))
        n++;
    return n;
}

/* A message each millisecond, of a kind that no cycle can stand for. */
static trace *forged_messages(uint64_t n)
{
    static const toy_message vote = {.head = {TOY_ASK, 2, 1, .term = 1}};
    trace_recorder *r = trace_recorder_new(&toy_engine, &story_header, TRACE_TYPED);
    teller t = {.to = trace_recorder_observer(r)};
    for (uint64_t id = 1; id <= n; id++) {
        t.at += 1000;
        tell(&t, SIM_EVENT_SEND, 2,
             (sim_event){.as.message = {id, &vote.head, .forged = true}});
        tell_moved(&t, SIM_EVENT_DELIVER, id, &vote);
    }
    tell(&t, SIM_EVENT_NOTE, 0, (sim_event){.as.text.text = "the last word"});
    return trace_recorder_finish(r, "passed", "", 1);
}

START_TEST(mermaid_leaves_out_the_middle_of_what_it_would_refuse)
{
    const char *page = drawn(trace_export_mermaid, forged_messages(5000));
    const char *gap = strstr(page, " arrows and notes are left out");
    ck_assert_ptr_nonnull(gap);
    while (gap[-1] != ' ')
        gap--;
    ck_assert_uint_eq(strtoul(gap, NULL, 10) + times(page, "->> "), 5000);
    ck_assert_ptr_nonnull(strstr(gap, "the last word"));
    ck_assert_uint_gt(strlen(page), 40000);
    ck_assert_uint_lt(strlen(page), 50000);
}
END_TEST

START_TEST(plantuml_continues_on_further_pages)
{
    const char *page = drawn(trace_export_plantuml, forged_messages(500));
    ck_assert_uint_eq(times(page, " n1 : Ask"), 500);
    ck_assert_uint_eq(times(page, "\nnewpage"), 4);
}
END_TEST

START_TEST(a_report_has_the_whole_run_in_one_diagram)
{
    trace *t = story();
    sim_text text = {0};
    ck_assert(trace_mermaid_of_report(t, NULL, &text));
    ck_assert_uint_eq(times(text.at, "sequenceDiagram"), 1);
    ck_assert_ptr_null(strchr(text.at, '`'));
    sim_text_free(&text);
    trace_free(t);
}
END_TEST

START_TEST(a_run_that_was_cut_short_says_so)
{
    trace_error error;
    sim_text s = story_text();
    trace *t = trace_read(s.at, s.len / 2, &error);
    sim_text_free(&s);
    ck_assert_ptr_nonnull(t);
    const char *page = drawn(trace_export_plantuml, t);
    ck_assert_uint_eq(times(page, "the run was cut short here"), 1);
    ck_assert_ptr_null(strstr(strstr(page, "cut short here\n"), "@startuml"));
}
END_TEST

START_TEST(a_failing_disk_is_told)
{
    trace *t = story();
    book full = {.pages.room = 600, .openable = UINT32_MAX}, closed = {.openable = 1};
    ck_assert(!trace_export_plantuml(t, files_of(&full)));
    ck_assert_uint_eq(full.opened, full.closed);
    ck_assert(!trace_export_mermaid(t, files_of(&closed)));
    ck_assert_uint_eq(closed.closed, 1);
    sim_text_free(&full.pages.text);
    sim_text_free(&closed.pages.text);
    trace_free(t);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("sequence diagrams");
    TCase *tcase = tcase_create("sequence diagrams");
    tcase_add_test(tcase, every_kind_of_event_looks_as_before);
    tcase_add_test(tcase, text_is_shown_letter_by_letter);
    tcase_add_test(tcase, long_text_is_broken_but_whole);
    tcase_add_test(tcase, a_node_has_a_name_that_no_parser_takes_for_a_word);
    tcase_add_test(tcase, mermaid_leaves_out_the_middle_of_what_it_would_refuse);
    tcase_add_test(tcase, plantuml_continues_on_further_pages);
    tcase_add_test(tcase, a_report_has_the_whole_run_in_one_diagram);
    tcase_add_test(tcase, a_run_that_was_cut_short_says_so);
    tcase_add_test(tcase, a_failing_disk_is_told);
    suite_add_tcase(suite, tcase);
    return suite_main(suite);
}
