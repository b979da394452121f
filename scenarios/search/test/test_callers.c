/* test_callers.c - random runs give every kind of request to nodes in every role. */
#include "scenarios/search/generate/random_run.h"
#include "tests/suite.h"

#include <string.h>

enum { SEEDS = 2000, NODES_MAX = 9, REQUESTS_MIN = 5 };
enum { REMOVED = SIM_ROLE_COUNT, NOT_JOINED, STANDINGS };

/* How the events show each kind.  A write of the application `counter` is "add NUMBER". */
static const char *const kinds[] = {"read ",   "transfer ", "snapshot ",    "add n", "promote ",
                                    "demote ", "remove ",   "reconfigure ", "leave", "add "};
enum { KINDS = sizeof kinds / sizeof *kinds };

static search_run run;
static int requests[STANDINGS][KINDS];

typedef struct node {
    sim_role role;
    bool has_config, is_member, was_member;
} node;

static int standing_of(const node *n, sim_id id)
{
    const bool is_first_member = id <= run.voters || run.learners;
    if (n->has_config ? !n->is_member : !is_first_member)
        return n->was_member || is_first_member ? REMOVED : NOT_JOINED;
    return !n->has_config && id > run.voters ? SIM_LEARNER : (int)n->role;
}

static void watch(void *self, const sim_event *e)
{
    node *n = (node *)self + e->node;
    if (e->state.changed & SIM_STATE_ROLE)
        n->role = e->state.role;
    if (e->state.changed & SIM_STATE_CONFIG) {
        const sim_membership *m = &e->state.config;
        n->has_config = true;
        n->is_member = sim_has(m->voters | m->outgoing | m->learners, e->node);
        n->was_member |= n->is_member;
    }
    for (int kind = 0; e->kind == SIM_EVENT_REQUEST && kind < KINDS; kind++) {
        if (strncmp(e->as.request.command, kinds[kind], strlen(kinds[kind])) == 0) {
            requests[standing_of(n, e->node)][kind]++;
            break;
        }
    }
}

START_TEST(every_role_gets_every_kind_of_request)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        node nodes[NODES_MAX + 1] = {0};
        const sim_observer observer = {watch, nodes};
        ck_assert(search_run_seed(&(search_space){0}, seed, &observer, &run) == VERDICT_PASSED);
    }
    for (int standing = 0; standing < STANDINGS; standing++)
        for (int kind = 0; kind < KINDS; kind++)
            ck_assert_msg(requests[standing][kind] >= REQUESTS_MIN,
                          "standing %d got '%s' %d times", standing, kinds[kind],
                          requests[standing][kind]);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("callers");
    TCase *slow = suite_slow_cases(suite);
    tcase_set_timeout(slow, 60);
    tcase_add_test(slow, every_role_gets_every_kind_of_request);
    return suite_main(suite);
}
