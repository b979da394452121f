/* classify.c - names the class and the cause of one run.
 *
 * Violations, crashes and lack of progress have the causes of `wavetank fuzz`.  Any other
 * failure is grouped by the subject of the first deviation, because later ones follow from it.
 */
#include "scenarios/search/flat_text.h"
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
    const char *title, *words;
} subjects[] = {
    {"elections take another course",
     "follower pre_candidate candidate leader term vote follows role_changes transferring "
     "elect elected campaign step_down transfer"},
    {"entries are committed or applied at another moment",
     "commit committed applied state sessions converge"},
    {"logs or snapshots hold other entries", "last first durable log logs has sees snapshot"},
    {"a membership change takes effect at another moment", "config learner learners"},
    {"other messages are sent",
     "message sent queue deliver drop duplicate delay reorder corrupt"},
    {"a request gets another answer", "pending ok failed redirect retry timeout refused"},
    {"a server takes other internal steps", "event up crashed paused"},
};
enum { SUBJECTS = sizeof subjects / sizeof *subjects };

/* Uses the last keyword of the line that starts at or before `position`, else the next one. */
static const char *subject_at(const char *line, const char *position)
{
    const char *title = NULL;
    for (const char *at = line; *at && *at != '\n' && (at <= position || !title);) {
        for (size_t i = 0; i < SUBJECTS; i++)
            if (search_line_is(at, subjects[i].words))
                title = subjects[i].title;
        if (search_line_is(at, "message sent event")) /* its fields follow */
            break;
        at += strcspn(at, " \n");
        at += *at == ' ';
    }
    return title ? title : subjects[SUBJECTS - 1].title;
}

/* "expected n1 leader commit 2, found n1 leader commit 1" is about `commit`. */
static const char *subject_of(const search_verdict *verdict, const char *text)
{
    char message[SEARCH_CAUSE_BYTES];
    memcpy(message, verdict->message, sizeof message);
    char *found = strstr(message, ", found ");
    if (!found || !search_line_is(message, "expected")) {
        for (uint32_t line = 1; line < verdict->line; line++)
            text += strcspn(text, "\n") + 1;
        return search_line_is(text, "timeout heartbeat") ? subjects[0].title
                                                         : subject_at(text, text);
    }
    *found = '\0';
    found += strlen(", found ");
    if (search_line_is(found + strcspn(found, " "), "pending"))
        return "a request is not answered yet";
    const char *difference = message + strlen("expected ");
    while (*difference && *difference == *found++)
        difference++;
    return subject_at(message, difference);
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
    switch (verdict->result) {
    case VERDICT_INVALID:
    case VERDICT_NOT_APPLICABLE:
        return conformance_result_of(CLASS_NOT_APPLICABLE, "", verdict->message);
    case VERDICT_PASSED:
        break;
    case VERDICT_UNMET:
        if (verdict->endless)
            return classify_endless(verdict);
        return conformance_result_of(CLASS_DIFFERS, subject_of(verdict, text),
                                     verdict->message);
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
