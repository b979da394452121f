/* test_stopped_servers.c - random runs do not add a server that stopped at its removal. */
#include "scenarios/search/generate/random_run.h"
#include "tests/suite.h"

typedef struct memberships {
    sim_set last[SIM_NODES_MAX + 1]; /* of each node; 0: it has shown none yet */
    sim_set leaders, removed;
    bool added_again;
} memberships;

static void watch_leaders(void *self, const sim_event *event)
{
    memberships *m = self;
    const sim_set node = event->node ? sim_one(event->node) : 0;
    if (event->state.changed & SIM_STATE_ROLE)
        m->leaders = event->state.role == SIM_LEADER ? m->leaders | node : m->leaders & ~node;
    if (!(event->state.changed & SIM_STATE_CONFIG))
        return;
    const sim_membership *config = &event->state.config;
    const sim_set now = config->voters | config->outgoing | config->learners;
    const sim_set before = m->last[event->node];
    if (before && m->leaders & node) {
        m->added_again |= (now & ~before & m->removed) != 0;
        m->removed |= before & ~now;
    }
    m->last[event->node] = now;
}

START_TEST(a_removed_server_comes_back_only_without_the_trait)
{
    static sim_engine engine;
    static search_run run;
    engine = sim_engine_native;
    engine.name = _i ? "stopping" : "staying";
    engine.stops_when_removed = _i;
    ck_assert(sim_engine_use(&engine));
    uint32_t removals = 0, returns = 0;
    for (uint64_t seed = 1; seed <= 400; seed++) {
        memberships m = {0};
        const sim_observer observer = {.event = watch_leaders, .self = &m};
        ck_assert_int_eq(search_run_seed(&(search_space){0}, seed, &observer, &run),
                         VERDICT_PASSED);
        removals += m.removed != 0;
        returns += m.added_again;
    }
    ck_assert_uint_gt(removals, 0);
    ck_assert_int_eq(returns == 0, engine.stops_when_removed);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("stopped servers");
    TCase *t = tcase_create("search");
    tcase_add_loop_test(t, a_removed_server_comes_back_only_without_the_trait, 0, 2);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
