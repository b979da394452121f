/* classify.c - names the class and the cause of one run.
 *
 * Violations, crashes and lack of progress have the causes of `wavetank fuzz`.  Any other
 * failure is grouped by the subject of the first deviation, because later ones follow from it.
 */
#include "sim/base/word_matching.h"
#include "sim/going_on.h"
#include "tools/wavetank/conformance/conformance.h"

#include <string.h>

const char *const conformance_class_names[VERDICT_COUNT] = {
    [VERDICT_INVALID] = "not run",    [VERDICT_NOT_APPLICABLE] = "not applicable",
    [VERDICT_PASSED] = "as expected", [VERDICT_UNMET] = "differs",
    [VERDICT_STUCK] = "stuck",        [VERDICT_CRASH] = "crash",
    [VERDICT_VIOLATION] = "safety",
};

static const char *const excuses[] = {
    [EXCUSE_DISK] = "outside Raft's model, a disk loses durable data",
    [EXCUSE_FORGERY] = "outside Raft's model, a message is forged",
    [EXCUSE_WAIVER] = SIM_CANNOT_GO_ON_AFTER_WAIVER,
    [EXCUSE_CLOCK] = "outside Raft's model, a clock drifts or jumps under a lease",
    [EXCUSE_CAMPAIGN] = "outside Raft's model, an election is forced under a lease",
    [EXCUSE_TIMER] = "outside Raft's model, a clock jumps past a leader's timer under a lease",
    [EXCUSE_TIMING] = "outside Raft's model, nodes have unequal timing options under a lease",
    [EXCUSE_DOCUMENTED] = "the library documents its lease reads as not linearizable",
};

/* The conditions and commands of the scenario language, by subject. */
static const struct {
    const char *title, *names;
} subjects[] = {
    {"elections take another course",
     "follower pre_candidate candidate leader term vote follows role_changes transferring "
     "elect timeout heartbeat campaign step_down transfer let"},
    {"entries are committed or applied at another moment",
     "commit committed applied state sessions converge"},
    {"logs or snapshots hold other entries", "last first durable log logs has sees snapshot"},
    {"a membership change takes effect at another moment", "config learner learners"},
    {"other messages are sent",
     "message sent queue deliver drop duplicate delay reorder corrupt"},
    {"a request gets another answer", "pending retry"},
    {"a node takes other internal steps", "" /* all others */},
};
enum { SUBJECTS = sizeof subjects / sizeof *subjects };

static const char *subject_title(const search_verdict *verdict)
{
    if (verdict->pending && strcmp(verdict->subject, "pending") == 0)
        return "a request is not answered yet";
    size_t i = 0;
    while (i < SUBJECTS - 1 &&
           !sim_has_word(subjects[i].names, verdict->subject, strlen(verdict->subject)))
        i++;
    return subjects[i].title;
}

bool conformance_is_slow(const search_verdict *result)
{
    enum { MANY_EVENTS = 100000 };
    return result->hung || (result->endless && result->events > MANY_EVENTS);
}

bool conformance_keeps_going(const search_verdict *result)
{
    return result->result == VERDICT_CRASH || result->result == VERDICT_VIOLATION ||
           result->excuse;
}

const char *conformance_omissions(const search_verdict *result)
{
    return result->result == VERDICT_PASSED && *result->message ? result->message : NULL;
}

search_verdict conformance_result_of(search_result class, const char *title,
                                     const char *message)
{
    search_verdict result = {.result = class};
    snprintf(result.title, sizeof result.title, "%s", title);
    snprintf(result.cause, sizeof result.cause, "%s", title);
    while (*message) {
        search_append_line(result.message, message);
        message += strcspn(message, "\n");
        message += strspn(message, "\n\t ");
        search_append_line(result.message, *message ? "; " : "");
    }
    return result;
}

/* An excused finding is named after its excuse, and a failed line after its subject, unless it
 * has reached its limit of events. */
static const char *difference_title(const search_verdict *v)
{
    if (search_is_finding(v->result))
        return excuses[v->excuse];
    return v->endless ? "a command reaches its limit of events" : subject_title(v);
}

search_verdict conformance_classify(const search_verdict *verdict)
{
    if (verdict->result == VERDICT_INVALID || verdict->result == VERDICT_NOT_APPLICABLE) {
        search_verdict skipped = {.result = VERDICT_NOT_APPLICABLE};
        memcpy(skipped.message, verdict->message, sizeof skipped.message);
        return skipped;
    }
    search_verdict result = *verdict;
    /* A library may stop over a disk that has lost data, but not with a memory fault. */
    const bool is_excused =
        verdict->excuse && !(verdict->faulted && verdict->excuse == EXCUSE_DISK);
    const bool is_difference =
        verdict->result == VERDICT_UNMET || (search_is_finding(verdict->result) && is_excused);
    if (is_difference) {
        result.result = VERDICT_UNMET;
        snprintf(result.title, sizeof result.title, "%s", difference_title(verdict));
        snprintf(result.cause, sizeof result.cause, "%s", result.title);
    }
    /* conformance_count() takes a difference with an excuse for an unsafe run.  An excused run
     * that is only stuck is a difference too, but it is safe, so it keeps no excuse. */
    const bool is_unsafe =
        verdict->result == VERDICT_CRASH || verdict->result == VERDICT_VIOLATION;
    if (!is_unsafe)
        result.excuse = EXCUSE_NONE;
    return result;
}
