/* storm.c - see storm.h. */
#include "scenarios/search/storm.h"
#include "scenarios/lang/roles.h"
#include "scenarios/search/circling.h"
#include "sim/going_on.h"

#include <assert.h>
#include <string.h>

static void watch_wait(void *self, bool begins)
{
    search_storm *storm = self;
    const sim_us now = sim_now(storm->cluster);
    const uint64_t steps = sim_steps(storm->cluster);
    if (storm->has_risen)
        return;
    if (begins) {
        storm->waits++;
        storm->wait_began = now;
    }
    if (begins || now - storm->window_began >= STORM_WINDOW_US) {
        storm->window_began = now;
        storm->steps_before = steps;
    }
    storm->has_risen = storm->steps_max && steps - storm->steps_before > storm->steps_max;
    storm->stops = storm->has_risen || (storm->search_stops && *storm->search_stops);
}

void search_storm_watch(search_storm *storm, sim *cluster)
{
    storm->cluster = cluster;
    sim_watch_waits(cluster, watch_wait, storm);
}

typedef struct circle_test {
    sim *cluster;
    search_verdict verdict;
} circle_test;

static void settle_and_judge(void *self)
{
    circle_test *test = self;
    sim_error error = {0};
    if (sim_advance(test->cluster, 0, &error))
        (void)sim_settle(test->cluster, 0, NULL, NULL, &error);
    if (error.no_progress)
        search_judge_circling(test->cluster, CIRCLING_FULL, &test->verdict);
}

bool search_storm_is_circle(sim *cluster)
{
    circle_test test = {.cluster = cluster};
    sim_stop_on(cluster, NULL);
    return sim_attempt(cluster, settle_and_judge, &test) && !sim_violation(cluster) &&
           test.verdict.result == VERDICT_STUCK;
}

static bool is_wait(const char *line)
{
    const scenario_role role = scenario_head_of(line).role;
    return role == SCENARIO_ROLE_WAIT || role == SCENARIO_ROLE_CHECKED_WAIT;
}

void search_storm_write_cut(const char *text, search_storm_cut cut, sim_text *out)
{
    const char *line = text;
    for (uint32_t waits = is_wait(line); waits < cut.wait; waits += is_wait(line)) {
        assert(*line);
        line = strchr(line, '\n') + 1;
    }
    sim_text_add(out, text, (size_t)(line - text));
    sim_text_put(out, "advance ");
    sim_text_us(out, cut.lasted);
    sim_text_put(out, "\nsettle\n");
}
