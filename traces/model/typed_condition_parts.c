/* typed_condition_parts.c - turns the words of a condition's part into enums (see
 * typed_fields.h). */
#include "sim/measures.h"
#include "traces/model/typed_fields.h"

#include <string.h>

/* The row of the table that has this word.  Row 0 is empty, and stands for any other word. */
static int row_named(const char *word, const char *const *table, int rows)
{
    for (int row = rows - 1; row > 0; row--)
        if (strcmp(word, table[row]) == 0)
            return row;
    return 0;
}

trace_part trace_part_of(sim_condition_part part)
{
    static const char *const subjects[TRACE_SUBJECT_COUNT] = {
        [TRACE_SUBJECT_FOLLOWER] = "follower",
        [TRACE_SUBJECT_PRE_CANDIDATE] = "pre_candidate",
        [TRACE_SUBJECT_CANDIDATE] = "candidate",
        [TRACE_SUBJECT_LEADER] = "leader",
        [TRACE_SUBJECT_LEARNER] = "learner",
        [TRACE_SUBJECT_ROLE_CHANGES] = "role_changes",
        [TRACE_SUBJECT_TERM] = "term",
        [TRACE_SUBJECT_VOTE] = "vote",
        [TRACE_SUBJECT_FOLLOWS] = "follows",
        [TRACE_SUBJECT_LAST] = "last",
        [TRACE_SUBJECT_DURABLE] = "durable",
        [TRACE_SUBJECT_COMMIT] = "commit",
        [TRACE_SUBJECT_APPLIED] = "applied",
        [TRACE_SUBJECT_FIRST] = "first",
        [TRACE_SUBJECT_LOG] = "log",
        [TRACE_SUBJECT_LOGS] = "logs",
        [TRACE_SUBJECT_HAS] = "has",
        [TRACE_SUBJECT_SEES] = "sees",
        [TRACE_SUBJECT_STATE] = "state",
        [TRACE_SUBJECT_SESSIONS] = "sessions",
        [TRACE_SUBJECT_SNAPSHOT] = "snapshot",
        [TRACE_SUBJECT_CONFIG] = "config",
        [TRACE_SUBJECT_LEARNERS] = "learners",
        [TRACE_SUBJECT_TRANSFERRING] = "transferring",
        [TRACE_SUBJECT_UP] = "up",
        [TRACE_SUBJECT_PENDING] = "pending",
        [TRACE_SUBJECT_COMMITTED] = "committed",
        [TRACE_SUBJECT_QUEUE] = "queue",
        [TRACE_SUBJECT_MESSAGE] = "message",
        [TRACE_SUBJECT_VIOLATION] = "violation",
        [TRACE_SUBJECT_OUTAGE] = "outage",
        [TRACE_SUBJECT_ELECTIONS] = "elections",
        [TRACE_SUBJECT_READ_LATENCY] = "read_latency",
        [TRACE_SUBJECT_OUTAGE_BEGAN] = SIM_PART_OUTAGE_BEGAN,
        [TRACE_SUBJECT_LATENCY] = SIM_PART_LATENCY,
    };
    static const char *const results[] = {[TRACE_FOUND_HOLDS] = "holds",
                                          [TRACE_FOUND_PENDING] = "pending"};
    static const char *const wishes[] = {[TRACE_WANTS_EQUAL] = "equal",
                                         [TRACE_WANTS_LEADER] = "leader",
                                         [TRACE_WANTS_ANOTHER_NODE] = SIM_WANTS_ANOTHER_NODE};
    trace_part typed = {
        .subject = (trace_subject)row_named(part.subject, subjects, TRACE_SUBJECT_COUNT),
        .role = sim_role_named(part.subject),
        .found = (trace_found)row_named(part.found, results, sizeof results / sizeof *results),
        .wish = (trace_wish)row_named(part.wanted, wishes, sizeof wishes / sizeof *wishes),
        .name = part.subject,
        .about = part.about,
        .wanted = part.wanted};
    if (typed.subject == TRACE_SUBJECT_HAS) /* a request may have any name */
        typed.wish = TRACE_WANTS_VALUE;
    return typed;
}
