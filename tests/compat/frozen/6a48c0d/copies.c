/* Copies of a server and of a session table outlive their originals. */
#include "raft/bugs.h"
#include "raft/log.h"
#include "raft/membership.h"
#include "raft/session.h"
#include <stdio.h>

static void step(raft *r, raft_event event)
{
    raft_point written = {0};
    const raft_effects *effects = raft_step(r, &event);
    for (const raft_effect *e = effects->at; e < effects->at + effects->n; e++) {
        if (e->kind == RAFT_FX_APPEND)
            written = (struct raft_point){e->as.append.first, e->as.append.at->term};
        if (e->kind == RAFT_FX_COMMIT)
            printf("commit %d\n", (int)e->as.commit);
        if (e->kind != RAFT_FX_SEND)
            continue;
        const raft_msg *m = &e->as.send.msg;
        if (m->kind == RAFT_MSG_REQUEST_VOTE_REPLY)
            printf("granted %d\n", m->as.vote_reply.granted);
    }
    if (written.index)
        step(r, (raft_event){.kind = RAFT_EV_PERSISTED, .as.persisted = written});
}

int main(void)
{
    raft_config config = {.id = 1, .first = {.voters = 1, .by_hand = false},
                          .election_min = 150, .election_max = 300, .heartbeat = 50,
                          .batch_max = 8, .pipeline_max = 2, .snapshot_chunk = 64,
                          .catch_up_rounds = 10};
    raft *original = raft_new(&config);
    step(original, (raft_event){.kind = RAFT_EV_START});
    step(original, (raft_event){.kind = RAFT_EV_CAMPAIGN});
    step(original, (raft_event){.kind = RAFT_EV_CHANGE,
                                .as.change = {.ticket = 1, .what = RAFT_CHANGE_ADD_LEARNER, .who = 2}});
    raft *r = raft_clone(original);
    raft_free(original);
    printf("cloned; its configuration entry begins with %d\n", raft_entry_at(r, 2)->data[0]);
    raft_msg m = {.kind = RAFT_MSG_APPEND_ENTRIES_REPLY, .from = 2, .to = 1, .term = 1,
                  .as.append_reply = {.ok = true, .match = 1}};
    step(r, (raft_event){.kind = RAFT_EV_RECEIVE, .as.receive = &m});
    step(r, (raft_event){.kind = RAFT_EV_PROPOSE,
                         .as.propose = {.ticket = 2, .entry.kind = RAFT_ENTRY_COMMAND}});
    raft_free(r);

    config.first.voters = 7;
    config.bugs = RAFT_BUG_BIT(VOTE_TWICE);
    r = raft_new(&config);
    step(r, (raft_event){.kind = RAFT_EV_START});
    for (raft_id from = 2; from <= 3; from++) {
        m = (raft_msg){.kind = RAFT_MSG_REQUEST_VOTE, .from = from, .to = 1, .term = 1};
        step(r, (raft_event){.kind = RAFT_EV_RECEIVE, .as.receive = &m});
    }
    raft_free(r);

    raft_sessions first = {0};
    raft_answer answer;
    raft_sessions_init(&first, 1000, 0, 0);
    const uint64_t client = raft_sessions_register(&first, 1);
    raft_sessions_find(&first, client, 1, 2, &answer);
    raft_sessions_store(&first, client, 1, (raft_answer){(const uint8_t *)"five", 4});
    raft_sessions second = raft_sessions_copy(&first);
    raft_sessions_free(&first);
    const raft_session_news news = raft_sessions_find(&second, client, 1, 3, &answer);
    printf("again %d: %.*s\n", news == RAFT_SESSION_AGAIN, (int)answer.n, answer.bytes);
    raft_sessions_free(&second);
}
