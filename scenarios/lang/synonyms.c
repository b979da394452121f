/* synonyms.c - what other Raft libraries call the types of messages, for hints: who types
 * `MsgApp` learns the word that stands here. */
#include "scenarios/lang/lang.h"

typedef struct synonyms {
    const char *name;   /* here */
    const char *others; /* elsewhere: see hints/guesses.h */
} synonyms;

static const synonyms messages[] = {
    {"AppendEntries", "msgapp msgheartbeat append appends heartbeat heartbeats appendentries "
                      "appendentriesrequest"},
    {"AppendEntriesReply", "msgappresp msgheartbeatresp appendresponse"},
    {"RequestVote", "msgvote vote votes requestvote"},
    {"RequestVoteReply", "msgvoteresp voteresponse"},
    {"PreVote", "msgprevote requestprevote"},
    {"PreVoteReply", "msgprevoteresp"},
    {"InstallSnapshot", "msgsnap snapshot"},
    {"TimeoutNow", "msgtimeoutnow"},
    {"ReadIndex", "msgreadindex"},
    {"ReadIndexReply", "msgreadindexresp"},
    {NULL, NULL},
};

const char *lang_message_called(const char *word)
{
    const synonyms *row = messages;
    while (row->name && !lang_lists_word(row->others, word, NULL))
        row++;
    return row->name;
}
