/* notation.c - see traces/text/notation.h. */
#include "traces/text/notation.h"

#include <ctype.h>

const char *trace_event_digits(const char *typed)
{
    const bool has_sign = toupper((unsigned char)typed[0]) == TRACE_EVENT_SIGN[0] &&
                          isdigit((unsigned char)typed[1]);
    return typed + has_sign;
}

static const struct {
    const char *example, *meaning;
} legend[] = {
    {TRACE_EVENT_SIGN "66", "event 66, as in `replay --at E66` and the debugger's `g E66`"},
    {"#7", "message 7, as in a scenario's `drop #7`"},
    {TRACE_WRITE_SIGN "3", "the third write to this node's disk"},
    {TRACE_REQUEST_SIGN "1", "the first request of the run; its name follows, if it has one"},
    {"T2", "term 2"},
    {"3@2", "the log entry with index 3 and term 2"},
    {"last 3@2", "the last entry of a log"},
    {"prev 1@1 +2", "an AppendEntries with two entries that follow 1@1"},
    {"match 3", "the follower's log agrees with the leader's up to index 3"},
    {"commit 3", "the commit index is 3, or rises to 3"},
    {"commit 2..4", "the entries 2 to 4 become committed"},
    {"durable", "a write has reached the disk; a send before it did not wait"},
    {"durable 2", "the log is on the disk up to index 2"},
    {"[follower T1, …]", "the node's state before a step; the step's effects follow"},
    {"{leader n1}", "what else this event changed on its node"},
    {"(line 17)", "the line of the scenario that caused it"},
    {">", "a step or an event that the failure is blamed on"},
    {"!", "how a marked step breaks a rule of Raft, and that rule"},
};

void trace_notation_legend(sim_text *out)
{
    enum { EXAMPLE_COLUMNS = 18 };
    sim_text_put(out, "notation - how reports, the debugger and tables write things\n\n"
                      "An event is one line: its number, the virtual time, the node, and what "
                      "happened.\nA step is all that one node did for one message, timer, "
                      "request or command.\n\n");
    for (size_t i = 0; i < sizeof legend / sizeof *legend; i++) {
        const size_t start = out->len;
        sim_text_format(out, "  %s", legend[i].example);
        const size_t used = sim_text_cells(out->at + start, out->len - start);
        sim_text_format(out, "%*s%s\n", (int)(EXAMPLE_COLUMNS + 2 - used), "",
                        legend[i].meaning);
    }
}
