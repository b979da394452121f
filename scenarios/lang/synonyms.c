/* synonyms.c - what other test languages for Raft and a shell call the things that a scenario
 * says, for hints: who types `stabilize` or `kill n1` learns the word that stands here. */
#include "scenarios/lang/lang.h"

#include <string.h>

typedef struct synonyms {
    const char *name;   /* here */
    const char *others; /* elsewhere: small letters, - for _ */
} synonyms;

static const synonyms commands[] = {
    {"add", "add-node add-nodes trust-node trust-nodes add-member join"},
    {"advance", "sleep wait tick elapse run-for periodic-one periodic-all"},
    {"campaign", "stand become-candidate"},
    {"cluster", "nodes servers create-new-nodes start-node start-nodes"},
    {"crash", "kill stop terminate sigkill stop-node kill-node"},
    {"cut", "disconnect disconnect-link unlink block"},
    {"deliver", "deliver-msgs deliver-messages dispatch dispatch-one receive recv"},
    {"drop", "drop-pending drop-pending-to drop-msgs lose"},
    {"end", "done fi endfor"},
    {"expect", "assert verify ensure require"},
    {"heal", "reconnect reconnect-node reconnect-link connect unpartition"},
    {"heartbeat", "tick-heartbeat beat"},
    {"isolate", "disconnect-node"},
    {"pause", "freeze suspend sigstop pause-node"},
    {"propose", "replicate submit write put append command emit-signature"},
    {"reconfigure", "propose-conf-change change-membership swap-node swap-nodes replace"},
    {"remove", "remove-node remove-member evict"},
    {"repeat", "loop while times"},
    {"restart", "start boot reboot restart-node recover force force-config"},
    {"resume", "unpause thaw continue sigcont resume-node"},
    {"settle", "stabilize dispatch-all loop-until-sync process-ready quiesce flush drain"},
    {"show", "status raft-log raft-state state-all print dump"},
    {"shutdown", "shut-down close sigterm"},
    {"snapshot", "compact trigger-snapshot purge"},
    {"step_down", "resign stepdown"},
    {"sync", "process-append-thread fsync persist"},
    {"timeout", "set-randomized-election-timeout tick-election election trigger-elect"},
    {"transfer", "transfer-leadership transfer-leader"},
    {NULL, NULL},
};

static const synonyms messages[] = {
    {"AppendEntries", "msgapp msgheartbeat append heartbeat appendentriesrequest"},
    {"AppendEntriesReply", "msgappresp msgheartbeatresp appendresponse"},
    {"RequestVote", "msgvote vote"},
    {"RequestVoteReply", "msgvoteresp voteresponse"},
    {"PreVote", "msgprevote requestprevote"},
    {"PreVoteReply", "msgprevoteresp"},
    {"InstallSnapshot", "msgsnap snapshot"},
    {"TimeoutNow", "msgtimeoutnow"},
    {"ReadIndex", "msgreadindex"},
    {"ReadIndexReply", "msgreadindexresp"},
    {NULL, NULL},
};

/* Up to what no name has, as in `start_node,0`; an `assert_…` is an `assert`. */
static void normalise(const char *word, bool dashes, char *out, size_t size)
{
    size_t n = 0;
    for (; n + 1 < size && *word && !strchr(",(:=", *word); word++) {
        const bool dash = *word == '_' || *word == '-';
        if (dash && !dashes)
            continue;
        out[n++] = dash ? '-' : *word >= 'A' && *word <= 'Z' ? (char)(*word + 32) : *word;
    }
    out[n] = '\0';
    if (strncmp(out, "assert-", 7) == 0)
        out[6] = '\0';
}

static const char *find(const synonyms *in, const char *word, bool dashes)
{
    char name[32];
    normalise(word, dashes, name, sizeof name);
    while (in->name && !lang_has_word(in->others, name))
        in++;
    return in->name;
}

const char *lang_command_called(const char *word)
{
    return find(commands, word, true);
}

const char *lang_message_called(const char *word)
{
    return find(messages, word, false);
}
