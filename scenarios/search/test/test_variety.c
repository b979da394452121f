/* test_variety.c - what random runs draw, and how often they reach states that bugs need. */
#include "scenarios/search/generate/random_run.h"
#include "tests/suite.h"

#include <string.h>

enum { SEEDS = 500 }; /* as in `conformance` */

static search_run run;

START_TEST(the_writes_of_a_run_are_distinct_and_differ_in_size)
{
    int mixed = 0;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        search_run_seed(&(search_space){0}, seed, NULL, &run);
        bool seen[SEARCH_MOVES_MAX + 2] = {0};
        size_t shortest = SIZE_MAX;
        size_t longest = 0;
        for (const search_move *m = run.moves; m < run.moves + run.moves_n; m++) {
            if (m->verb != MOVE_PROPOSE && m->verb != MOVE_REQUEST)
                continue;
            char buffer[SEARCH_WRITE_BYTES];
            const char *write = search_write_of(search_workload_of(NULL), m, buffer);
            const long value = strtol(write + strlen("add "), NULL, 10);
            ck_assert(value > 1 && !seen[value]);
            seen[value] = true;
            shortest = strlen(write) < shortest ? strlen(write) : shortest;
            longest = strlen(write) > longest ? strlen(write) : longest;
        }
        mixed += longest / 5 >= shortest;
    }
    ck_assert_int_gt(mixed, SEEDS / 10);
}
END_TEST

START_TEST(every_limit_is_drawn_at_a_middle_value)
{
    static const char *const wanted[] = {"batch_max 3\n",       "batch_bytes_max 48\n",
                                         "pipeline_max 2\n",    "inflight_bytes_max 100\n",
                                         "snapshot_chunk 33\n", "snapshot_every 5\n",
                                         "log_max 6\n",         "catch_up_rounds 2\n",
                                         "sessions_max 2\n",    "session_ttl 5\n"};
    sim_text text = {0};
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        search_run_seed(&(search_space){0}, seed, NULL, &run);
        run.moves_n = 0;
        search_run_write(&(search_space){0}, &run, &text);
    }
    for (size_t i = 0; i < sizeof wanted / sizeof *wanted; i++)
        ck_assert_msg(strstr(text.at, wanted[i]), "no run has %s", wanted[i]);
    sim_text_free(&text);
}
END_TEST

START_TEST(the_mode_with_real_files_gets_fewer_runs_than_another)
{
    static const char *const modes[] = {"cache", "files", NULL};
    static sim_engine engine;
    engine = sim_engine_native;
    engine.name = "with_modes";
    engine.modes = modes;
    engine.own_files_mode = "files";
    ck_assert(sim_engine_use(&engine));
    int runs_with[4] = {0}; /* by the bits of the modes */
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        search_run_seed(&(search_space){0}, seed, NULL, &run);
        runs_with[run.modes]++;
    }
    ck_assert(sim_engine_use(&sim_engine_native));
    const int with_cache = runs_with[1] + runs_with[3],
              with_files = runs_with[2] + runs_with[3];
    ck_assert_int_gt(with_cache, SEEDS / 4);
    ck_assert_msg(with_files > SEEDS / 30 && with_files < SEEDS / 12, "%d runs", with_files);
    ck_assert(runs_with[2] && runs_with[3]);
}
END_TEST

/* ---- states ------------------------------------------------------------------------------ */

enum {
    SNAPSHOT_OVER_TAIL,
    APPEND_INTO_SNAPSHOT,
    COPY_AFTER_ELECTION,
    READ_AT_RESTARTED_SOLE_VOTER,
    STATES
};
enum { LOG_MAX = 2048, COPIES_MAX = 64 };

/* The nodes' logs, as far as the events show them. */
typedef struct watcher {
    bool reached[STATES];
    struct node {
        uint64_t terms[LOG_MAX], last, snapshot;
        sim_set voters;
        bool leads, restarted;
    } nodes[9 + 1];
    uint64_t copied_after[COPIES_MAX], elections, copies_n, copies[COPIES_MAX];
} watcher;

typedef struct log_fields {
    sim_entry_id point;
    uint64_t entries;
} log_fields;

static void read_field(void *self, const sim_field *f)
{
    log_fields *fields = self;
    if (f->kind == SIM_FIELD_POINT)
        fields->point = f->point;
    else if (f->kind == SIM_FIELD_ENTRIES)
        fields->entries = f->n;
}

static void watch_delivery(watcher *w, const struct node *n, const sim_event *e)
{
    const sim_message *m = e->as.message.message;
    const char *type = sim_engine_native.types[m->type].name;
    log_fields f = {0};
    sim_message_describe(&sim_engine_native, m, read_field, &f);
    const uint64_t index = f.point.index;
    if (strcmp(type, "InstallSnapshot") == 0)
        w->reached[SNAPSHOT_OVER_TAIL] |=
            n->snapshot < index && index < n->last && n->terms[index] != f.point.term;
    else if (strcmp(type, "AppendEntries") == 0)
        w->reached[APPEND_INTO_SNAPSHOT] |= index < n->snapshot && f.entries;
    for (uint64_t i = 0; i < w->copies_n; i++)
        w->reached[COPY_AFTER_ELECTION] |=
            w->copies[i] == e->as.message.id && w->copied_after[i] < w->elections;
}

static void watch(void *self, const sim_event *e)
{
    watcher *w = self;
    struct node *n = &w->nodes[e->node];
    if (e->kind == SIM_EVENT_DELIVER) {
        watch_delivery(w, n, e);
    } else if (e->kind == SIM_EVENT_APPEND) {
        for (uint32_t i = 0; i < e->as.append.n; i++)
            n->terms[(e->as.append.index + i) % LOG_MAX] = e->as.append.entries[i].term;
    } else if (e->kind == SIM_EVENT_SNAPSHOT && e->as.snapshot.op_id == SIM_SNAPSHOT_OP_TAKEN) {
        n->snapshot = e->as.snapshot.last.index;
    } else if (e->kind == SIM_EVENT_DUPLICATE && w->copies_n < COPIES_MAX) {
        w->copied_after[w->copies_n] = w->elections;
        w->copies[w->copies_n++] = e->as.message.copy;
    } else if (e->kind == SIM_EVENT_ROLE) {
        n->leads = e->as.role.to == SIM_LEADER;
        w->elections += n->leads;
    } else if (e->kind == SIM_EVENT_RESTART) {
        n->restarted = true;
    } else if (e->kind == SIM_EVENT_REQUEST && e->as.request.linearizable) {
        w->reached[READ_AT_RESTARTED_SOLE_VOTER] |=
            n->restarted && n->leads &&
            (n->voters ? n->voters == sim_one(e->node) : run.voters == 1);
    }
    if (e->state.changed & SIM_STATE_LAST)
        n->last = e->state.last.index;
    if (e->state.changed & SIM_STATE_CONFIG)
        n->voters = e->state.config.voters;
}

/* The engine has the abilities of a course's lab, or all. */
START_TEST(many_runs_reach_each_state)
{
    static sim_engine lab;
    static watcher w;
    lab = sim_engine_native;
    lab.name = "lab";
    lab.change = NULL;
    lab.transfer = NULL;
    lab.read = NULL;
    lab.lacks =
        SIM_LACKS_LIMITS | SIM_LACKS_PRE_VOTE | SIM_LACKS_CHECK_QUORUM | SIM_LACKS_GUARD;
    ck_assert(sim_engine_use(_i <= APPEND_INTO_SNAPSHOT ? &lab : &sim_engine_native));
    int runs = 0;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        memset(&w, 0, sizeof w);
        search_run_seed(&(search_space){0}, seed, &(sim_observer){watch, &w}, &run);
        runs += w.reached[_i];
    }
    ck_assert_int_ge(runs, 12);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("variety");
    TCase *all = tcase_create("all");
    tcase_add_test(all, the_writes_of_a_run_are_distinct_and_differ_in_size);
    tcase_add_test(all, every_limit_is_drawn_at_a_middle_value);
    tcase_add_test(all, the_mode_with_real_files_gets_fewer_runs_than_another);
    tcase_add_loop_test(all, many_runs_reach_each_state, 0, STATES);
    suite_add_tcase(suite, all);
    return suite_main(suite);
}
