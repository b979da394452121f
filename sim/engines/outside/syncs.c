/* syncs.c - reads the syncs of a program whose library keeps its own files.
 *
 * A sync that returns at once is announced in the middle of the call, because the folder must
 * be read before the library goes on.  Its action in the answer then only says where it stands
 * among the messages:
 *
 *     > {"call":"timer","node":"n1",...}
 *     < {"sync":"state"}
 *     > {"call":"synced"}
 *     < {"do":[{"do":"save",...},{"do":"sync"},{"do":"send",...}],...} */
#include "sim/base/ring.h"
#include "sim/engines/outside/inner.h"

#include <assert.h>

/* Each announcement is an answer in time, so a library that only syncs would never hang. */
enum { SYNCS_IN_CALL_MAX = 10000 };

const sim_json *outside_follow_syncs(outside_node *n, const sim_json *line)
{
    static const char reply[] = "{\"call\":\"synced\"}\n";
    assert(n->details.folder);
    n->announced.first = n->announced.last;
    while (line && sim_json_get(line, "sync")->kind) {
        const char *file = outside_text(n->child, line, "sync", NULL);
        if (n->announced.last - n->announced.first == SYNCS_IN_CALL_MAX)
            outside_child_blame(n->child, "syncs more than %d times in one call",
                                SYNCS_IN_CALL_MAX);
        if (!outside_child_is_well(n->child))
            return NULL;
        SIM_RING_PUSH(n->config.memory, &n->announced,
                      n->details.sync(n->details.handle, file, -1, true));
        size_t len;
        char *said = outside_child_ask(n->child, reply, sizeof reply - 1, &len);
        line = said ? outside_read_line(n->child, said, len, &n->step) : NULL;
    }
    return line;
}

void outside_read_sync(outside_node *n, const sim_json *action)
{
    sim_action *sync = sim_outbox_add(&n->out, SIM_DO_SYNC);
    if (!n->details.folder)
        return; /* contract.c refuses it */
    if (sim_json_get(action, "file")->kind) {
        const char *file = outside_text(n->child, action, "file", NULL);
        sync->ticket = n->details.sync(n->details.handle, file, -1, false);
        n->awaited_syncs += sync->ticket != 0;
    } else if (n->announced.first < n->announced.last) {
        sync->ticket = *SIM_RING_AT(&n->announced, n->announced.first++);
        sync->after_writes = true;
    } else {
        outside_child_contradict(
            n->child, CONTRADICTS_ANSWER,
            "asks to 'sync' without 'file', and has not announced that sync");
    }
}

void outside_end_syncs(outside_node *n)
{
    if (n->announced.first < n->announced.last)
        outside_child_contradict(
            n->child, CONTRADICTS_ANSWER,
            "has announced a sync, but its answer has no action 'sync' for it");
}
