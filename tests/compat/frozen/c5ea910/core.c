/* A sole voter with its own allocator, and a session table. */
#include "raft/bugs.h"
#include "raft/configuration.h"
#include "raft/session.h"
#include <stdio.h>
#include <stdlib.h>

static void *resize(void *used, void *old, size_t old_bytes, size_t bytes)
{
    *(size_t *)used += bytes - old_bytes;
    if (bytes)
        return realloc(old, bytes);
    free(old);
    return NULL;
}

int main(void)
{
    size_t used = 0;
    raft *r = raft_new(&(raft_config){.id = 1, .first = {.voters = 1, .manual_leave = false},
                                      .election_min = 150, .election_max = 300, .heartbeat = 50,
                                      .batch_max = 8, .pipeline_max = 2, .memory = {resize, &used},
                                      .bugs = raft_bugs_named(NULL)});
    raft_step(r, &(raft_event){.kind = RAFT_EV_START});
    raft_step(r, &(raft_event){.kind = RAFT_EV_CAMPAIGN, .as.campaign.anyway = true});
    raft_step(r, &(raft_event){.kind = RAFT_EV_PERSISTED, .as.persisted = (raft_entry_id){1, 1}});
    raft_view view;
    raft_look(r, &view);
    printf("%s, commit %d, allocated %d\n", raft_role_name(view.role), (int)view.commit, used > 0);
    raft_free(r);
    printf("leaked %zu\n", used);

    raft_sessions sessions = {0};
    raft_answer answer;
    raft_sessions_init(&sessions, 1000, 0, (raft_bugs){{0, 0}});
    const raft_session_state state = raft_sessions_find(&sessions, 7, 1, 8, &answer);
    printf("expired %d\n", state == RAFT_SESSION_EXPIRED);
    raft_sessions_free(&sessions);
}
