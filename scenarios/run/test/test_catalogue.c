/* test_catalogue.c - of every scenario of the catalogue: the trace that is recorded in memory
 * is the one that the reader takes from the written text. */
#include "scenarios/run/run.h"
#include "tests/suite.h"
#include "traces/test/story.h"

#include <glob.h>
#include <inttypes.h>
#include <stdio.h>

static void read_text(const char *path, sim_text *out)
{
    char piece[4096];
    FILE *f = fopen(path, "rb");
    ck_assert_msg(f != NULL, "%s", path);
    sim_text_clear(out);
    for (size_t n; (n = fread(piece, 1, sizeof piece, f)) > 0;)
        sim_text_add(out, piece, n);
    (void)fclose(f);
}

typedef struct included {
    sim_text path, text;
} included;

/* Files are named from the folder of the one that includes them. */
static bool read_included(void *self, const char *from, const char *path, const char **resolved,
                          const char **text, size_t *len, const char **error)
{
    included *i = self;
    (void)error;
    sim_text_clear(&i->path);
    sim_text_add(&i->path, from, (size_t)(strrchr(from, '/') + 1 - from));
    sim_text_put(&i->path, path);
    read_text(i->path.at, &i->text);
    *resolved = i->path.at;
    *text = i->text.at;
    *len = i->text.len;
    return true;
}

static uint64_t compare(const char *path)
{
    sim_text text = {0};
    included file = {0};
    memory_sink written = {0};
    scenario_diagnostics mistakes = {0};
    run r;
    read_text(path, &text);
    scenario *s =
        scenario_parse(path, text.at, text.len, &(scenario_loader){.read = read_included, .self = &file},
                       &(scenario_features){0}, &mistakes);
    ck_assert_msg(!mistakes.errors, "%s: %s", path, mistakes.errors ? mistakes.at[0].text : "");
    const run_options options = {.write = memory_sink_of(&written), .record = TRACE_WHOLE};
    ck_assert(run_scenario(s, &options, &mistakes, &r) && r.written);
    trace *read = story_read(&written.text);
    const char *difference = story_difference(read, r.trace);
    ck_assert_msg(!difference, "%s: %s", path, difference);
    const uint64_t events = read->events_n;
    trace_free(read);
    run_free(&r);
    scenario_free(s);
    sim_text_free(&text);
    sim_text_free(&file.path);
    sim_text_free(&file.text);
    sim_text_free(&written.text);
    return events;
}

START_TEST(recorded_is_what_the_reader_reads)
{
    glob_t found;
    uint64_t events = 0;
    ck_assert_int_eq(glob(SCENARIOS "/*/*.scenario", 0, NULL, &found), 0);
    for (size_t i = 0; i < found.gl_pathc; i++)
        events += compare(found.gl_pathv[i]);
    ck_assert_msg(found.gl_pathc > 100 && events > 10000, "%zu scenarios, %" PRIu64 " events",
                  found.gl_pathc, events);
    globfree(&found);
}
END_TEST

int main(void)
{
    Suite *s = suite_create("catalogue");
    TCase *c = tcase_create("catalogue");
    tcase_set_timeout(c, 300);
    tcase_add_test(c, recorded_is_what_the_reader_reads);
    suite_add_tcase(s, c);
    return suite_main(s);
}
