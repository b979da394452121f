/* classify.c - names the class and the cause of one run.
 *
 * Violations, crashes and lack of progress have the causes of `wavetank fuzz`.  Any other
 * failure is grouped by the subject of the first deviation, because later ones follow from it.
 */
#include "tools/conformance/conformance.h"

#include <string.h>

const char *const conformance_class_names[CLASS_COUNT] = {
    [CLASS_NOT_RUN] = "not run",
    [CLASS_NOT_APPLICABLE] = "not applicable",
    [CLASS_AS_EXPECTED] = "as expected",
    [CLASS_DIFFERS] = "differs",
    [CLASS_STUCK] = "stuck",
    [CLASS_CRASH] = "crash",
    [CLASS_SAFETY] = "safety",
};

static const char *const excuses[] = {
    [EXCUSE_DISK] = "outside Raft's model, a disk loses durable data",
    [EXCUSE_FORGERY] = "outside Raft's model, a message is forged",
    [EXCUSE_CLOCK] = "outside Raft's model, a clock drifts or jumps under a lease",
    [EXCUSE_CAMPAIGN] = "outside Raft's model, an election is forced under a lease",
};

/* The conditions and commands of the scenario language, by subject. */
static const struct {
    const char *title, *names;
} subjects[] = {
    {"elections take another course",
     "follower pre_candidate candidate leader term vote follows role_changes transferring "
     "elect timeout heartbeat campaign step_down transfer"},
    {"entries are committed or applied at another moment",
     "commit committed applied state sessions converge"},
    {"logs or snapshots hold other entries", "last first durable log logs has sees snapshot"},
    {"a membership change takes effect at another moment", "config learner learners"},
    {"other messages are sent",
     "message sent queue deliver drop duplicate delay reorder corrupt"},
    {"a request gets another answer", "pending retry"},
    {"a server takes other internal steps", "" /* all others */},
};
enum { SUBJECTS = sizeof subjects / sizeof *subjects };

static bool is_among(const char *name, const char *names)
{
    for (size_t len; (len = strcspn(names, " ")); names += len + (names[len] != '\0'))
        if (strlen(name) == len && memcmp(name, names, len) == 0)
            return true;
    return false;
}

static const char *subject_title(const search_verdict *verdict)
{
    if (verdict->pending && strcmp(verdict->subject, "pending") == 0)
        return "a request is not answered yet";
    size_t i = 0;
    while (i < SUBJECTS - 1 && !is_among(verdict->subject, subjects[i].names))
        i++;
    return subjects[i].title;
}

bool conformance_same_cause(const conformance_result *a, const conformance_result *b)
{
    return a->grade == b->grade && strcmp(a->key, b->key) == 0;
}

bool conformance_keeps_going(const conformance_result *result)
{
    return result->grade >= CLASS_CRASH || result->excused;
}

conformance_result conformance_result_of(conformance_class grade, const char *title,
                                         const char *message)
{
    conformance_result result = {.grade = grade};
    snprintf(result.title, sizeof result.title, "%s", title);
    snprintf(result.key, sizeof result.key, "%s", title);
    while (*message) {
        search_append_line(result.message, message);
        message += strcspn(message, "\n");
        message += strspn(message, "\n\t ");
        search_append_line(result.message, *message ? "; " : "");
    }
    return result;
}

static conformance_result classify_finding(const search_verdict *v, conformance_class grade)
{
    conformance_result result;
    if (v->excuse) {
        result = conformance_result_of(CLASS_DIFFERS, excuses[v->excuse], v->message);
        result.excused = grade != CLASS_STUCK;
    } else {
        result = conformance_result_of(grade, v->title, v->message);
        memcpy(result.key, v->cause, sizeof result.key);
    }
    result.hung = v->result == VERDICT_HANG;
    return result;
}

/* Retries without a pause never end while a fault lasts, which is wasteful but legal. */
static conformance_result classify_endless(const search_verdict *v)
{
    conformance_result result =
        v->must_catch_up
            ? conformance_result_of(CLASS_STUCK, "messages circle forever", v->message)
            : conformance_result_of(CLASS_DIFFERS, "messages are repeated without a pause",
                                    v->message);
    result.hung = true;
    return result;
}

conformance_result conformance_classify(const search_verdict *verdict, const char *text)
{
    (void)text;
    switch (verdict->result) {
    case VERDICT_INVALID:
    case VERDICT_NOT_APPLICABLE:
        return conformance_result_of(CLASS_NOT_APPLICABLE, "", verdict->message);
    case VERDICT_PASSED:
        break;
    case VERDICT_UNMET:
        if (verdict->endless)
            return classify_endless(verdict);
        return conformance_result_of(CLASS_DIFFERS, subject_title(verdict), verdict->message);
    case VERDICT_VIOLATION:
        return classify_finding(verdict, CLASS_SAFETY);
    case VERDICT_STUCK:
        return classify_finding(verdict, CLASS_STUCK);
    case VERDICT_CRASH:
    case VERDICT_HANG:
        return classify_finding(verdict, CLASS_CRASH);
    }
    return (conformance_result){.grade = CLASS_AS_EXPECTED};
}
