/* reason.c - why an expectation held or failed (see reason.h). */
#include "traces/reason.h"
#include <string.h>

/* Words of a condition on nodes, and the field of an event's `state` that they speak of; or
 * none, for what an event of this kind changes. */
static const struct subject {
    const char *word;
    uint32_t field;
    sim_event_kind kinds[3];
} subjects[] = {
    {"follower", SIM_STATE_ROLE, {0}},
    {"pre_candidate", SIM_STATE_ROLE, {0}},
    {"candidate", SIM_STATE_ROLE, {0}},
    {"leader", SIM_STATE_ROLE, {0}},
    {"learner", SIM_STATE_CONFIG, {0}},
    {"term", SIM_STATE_TERM, {0}},
    {"vote", SIM_STATE_VOTE, {0}},
    {"follows", SIM_STATE_LEADER, {0}},
    {"commit", SIM_STATE_COMMIT, {0}},
    {"applied", SIM_STATE_APPLIED, {0}},
    {"state", SIM_STATE_APPLIED, {0}},
    {"last", SIM_STATE_LAST, {0}},
    {"log", SIM_STATE_LAST, {SIM_EVENT_APPEND, SIM_EVENT_TRUNCATE, SIM_EVENT_SNAPSHOT}},
    {"durable", SIM_STATE_DURABLE, {0}},
    {"config", SIM_STATE_CONFIG, {0}},
    {"learners", SIM_STATE_CONFIG, {0}},
    {"snapshot", 0, {SIM_EVENT_SNAPSHOT}},
    {"crashed", 0, {SIM_EVENT_CRASH}},
    {"paused", 0, {SIM_EVENT_PAUSE}},
    {"up", 0, {SIM_EVENT_RESTART, SIM_EVENT_RESUME}},
};
enum { SUBJECTS = sizeof subjects / sizeof *subjects };

static size_t word_len(const char *s)
{
    return strcspn(s, " ");
}

static const struct subject *subject_at(const char *s)
{
    const size_t len = word_len(s);
    for (size_t i = 0; i < SUBJECTS; i++)
        if (strlen(subjects[i].word) == len && memcmp(subjects[i].word, s, len) == 0)
            return &subjects[i];
    return NULL;
}

static const char *next_word(const char *s)
{
    s += word_len(s);
    return s + strspn(s, " ");
}

/* Up to the next word that is a subject of its own: "vote n1". */
static size_t claim_len(const char *s)
{
    const char *end = next_word(s);
    while (*end && !subject_at(end))
        end = next_word(end);
    while (end > s && end[-1] == ' ')
        end--;
    return (size_t)(end - s);
}

static bool says(const char *condition, const char *claim, size_t len)
{
    for (const char *at = condition; *at; at = next_word(at))
        if (strncmp(at, claim, len) == 0 && (at[len] == ' ' || !at[len]))
            return true;
    return false;
}

static bool changes(const trace_event *e, const struct subject *s)
{
    for (size_t i = 0; i < 3; i++)
        if (s->kinds[i] && e->kind == s->kinds[i])
            return true;
    return e->delta->changed & s->field;
}

/* The last event before that changed it on this node. */
static uint64_t changed_by(const trace *t, uint64_t before, const char *node, size_t len,
                           const struct subject *s)
{
    for (uint64_t seq = before - 1; seq > 0; seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (strlen(e->node) == len && memcmp(e->node, node, len) == 0 && changes(e, s))
            return seq;
    }
    return 0;
}

/* Of what was found on the node, "n1 follower vote nobody": what the condition does not say, or
 * when it says all of it, everything. */
static uint64_t reason_on_node(const trace *t, const trace_event *e, bool all)
{
    const char *found = e->as->expect.actual, *condition = e->as->expect.condition;
    const size_t node_len = word_len(found);
    uint64_t last = 0;
    for (const char *s = next_word(found); *s; s = next_word(s)) {
        const struct subject *subject = subject_at(s);
        if (!subject || (!all && says(condition, s, claim_len(s))))
            continue;
        const uint64_t seq = changed_by(t, e->seq, found, node_len, subject);
        last = seq > last ? seq : last;
    }
    return last;
}

/* What became of a request, or that it was made. */
static uint64_t reason_of_request(const trace *t, const trace_event *e)
{
    const char *found = e->as->expect.actual;
    const size_t len = word_len(found);
    for (uint64_t seq = e->seq - 1; len && seq > 0; seq--) {
        const trace_event *r = &t->events[seq - 1];
        if ((r->kind == SIM_EVENT_REQUEST || r->kind == SIM_EVENT_RESPONSE) &&
            strncmp(r->as->request.name, found, len) == 0 && !r->as->request.name[len])
            return seq;
    }
    return 0;
}

static bool led(const trace *t, const trace_event *crash)
{
    const char *node = crash->node;
    const uint64_t seq = changed_by(t, crash->seq, node, strlen(node), subject_at("leader"));
    return seq && t->events[seq - 1].delta->role == SIM_LEADER;
}

/* "no leader": the last one that there was went, if one was. */
static uint64_t reason_of_none(const trace *t, const trace_event *e)
{
    for (uint64_t seq = e->seq - 1; seq > 0; seq--) {
        const trace_event *r = &t->events[seq - 1];
        if ((r->kind == SIM_EVENT_CRASH && led(t, r)) ||
            (r->kind == SIM_EVENT_ROLE && r->as->role.from == SIM_LEADER))
            return seq;
    }
    return 0;
}

uint64_t trace_reason(const trace *t, const trace_event *e)
{
    if (!e->cause && e->kind == SIM_EVENT_DELIVER) /* a recording need not tell causes */
        return trace_send_of(t, e)->seq;
    if (e->kind != SIM_EVENT_EXPECT)
        return e->cause;
    const char *found = e->as->expect.actual;
    if (strcmp(found, "no leader") == 0)
        return reason_of_none(t, e);
    if (strncmp(found, "leader ", strlen("leader ")) == 0)
        return changed_by(t, e->seq, next_word(found), word_len(next_word(found)),
                          subject_at("leader"));
    if (trace_node_index(&t->header, found, word_len(found)) < 0)
        return reason_of_request(t, e);
    const uint64_t seq = reason_on_node(t, e, false);
    return seq ? seq : reason_on_node(t, e, true);
}
