/* craft_fixture.c - commits commands one at a time in the test fixture of C-Raft 0.15.
 *
 *     craft_fixture COMMANDS      prints commands per CPU second as JSON
 *
 * The fixture copies the leader's log at every step, so it is fastest with a short log. */
#include <raft.h>
#include <raft/fixture.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { NODES = 3, SNAPSHOT_THRESHOLD = 64, SNAPSHOT_TRAILING = 16, PATIENCE_MS = 10000 };

static void require(bool condition, const char *action)
{
    if (!condition) {
        fprintf(stderr, "craft_fixture: could not %s\n", action);
        exit(1);
    }
}

static struct raft_buffer encode(uint64_t value)
{
    uint64_t *copy = raft_malloc(sizeof value);
    require(copy != NULL, "allocate");
    *copy = value;
    return (struct raft_buffer){copy, sizeof value};
}

static int counter_apply(struct raft_fsm *fsm, const struct raft_buffer *command, void **result)
{
    *(uint64_t *)fsm->data += *(const uint64_t *)command->base;
    *result = NULL;
    return 0;
}

static int counter_snapshot(struct raft_fsm *fsm, struct raft_buffer *buffers[], unsigned *n)
{
    *n = 1;
    *buffers = raft_malloc(sizeof **buffers);
    require(*buffers != NULL, "allocate");
    **buffers = encode(*(uint64_t *)fsm->data);
    return 0;
}

static int counter_restore(struct raft_fsm *fsm, struct raft_buffer *snapshot)
{
    memcpy(fsm->data, snapshot->base, sizeof(uint64_t));
    raft_free(snapshot->base);
    return 0;
}

int main(int argc, char **argv)
{
    static struct raft_fixture cluster;
    static struct raft_fsm machines[NODES];
    static uint64_t counters[NODES];
    const uint64_t commands = argc == 2 ? strtoull(argv[1], NULL, 10) : 0;
    require(commands > 0, "read the number of commands");

    require(raft_fixture_initialize(&cluster) == 0, "initialize");
    for (unsigned i = 0; i < NODES; i++) {
        machines[i] = (struct raft_fsm){.version = 1,
                                        .data = &counters[i],
                                        .apply = counter_apply,
                                        .snapshot = counter_snapshot,
                                        .restore = counter_restore};
        require(raft_fixture_grow(&cluster, &machines[i]) == 0, "add a server");
        raft_set_snapshot_threshold(raft_fixture_get(&cluster, i), SNAPSHOT_THRESHOLD);
        raft_set_snapshot_trailing(raft_fixture_get(&cluster, i), SNAPSHOT_TRAILING);
    }
    struct raft_configuration members;
    require(raft_fixture_configuration(&cluster, NODES, &members) == 0 &&
                raft_fixture_bootstrap(&cluster, &members) == 0 &&
                raft_fixture_start(&cluster) == 0,
            "start");
    raft_configuration_close(&members);
    raft_fixture_elect(&cluster, 0);
    struct raft *leader = raft_fixture_get(&cluster, 0);

    const clock_t start = clock();
    for (uint64_t i = 0; i < commands; i++) {
        struct raft_apply request;
        const struct raft_buffer command = encode(1);
        require(raft_apply(leader, &request, &command, 1, NULL) == 0, "propose");
        require(
            raft_fixture_step_until_applied(&cluster, 0, raft_last_index(leader), PATIENCE_MS),
            "commit");
    }
    const double seconds = (double)(clock() - start) / CLOCKS_PER_SEC;
    require(counters[0] == commands, "apply every command");
    printf("{\"commands_per_s\":%.0f}\n", (double)commands / seconds);
    raft_fixture_close(&cluster);
    return 0;
}
