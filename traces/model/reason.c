/* reason.c - why an expectation held or failed (see reason.h). */
#include "traces/reason.h"
#include "traces/model/typed_fields.h"
#include <string.h>

/* The conditions on a node, and the fields of `state` and kinds of event that change them. */
/* clang-format off */
#define ROLE      .field = SIM_STATE_ROLE, .kinds = {SIM_EVENT_CRASH}, .is_role = true
#define LIFECYCLE .kinds = {SIM_EVENT_CRASH, SIM_EVENT_RESTART, SIM_EVENT_PAUSE, SIM_EVENT_RESUME}
static const struct subject {
    const char *name;
    uint32_t field;
    sim_event_kind kinds[4];
    bool is_role;
} subjects[] = {
    {"follower", ROLE},
    {"pre_candidate", ROLE},
    {"candidate", ROLE},
    {"leader", ROLE},
    {"learner", ROLE},
    {"role_changes", .field = SIM_STATE_ROLE},
    {"term", .field = SIM_STATE_TERM},
    {"vote", .field = SIM_STATE_VOTE},
    {"follows", .field = SIM_STATE_LEADER, .kinds = {SIM_EVENT_CRASH}},
    {"commit", .field = SIM_STATE_COMMIT},
    {"applied", .field = SIM_STATE_APPLIED},
    {"state", .field = SIM_STATE_APPLIED},
    {"last", .field = SIM_STATE_LAST},
    {"log", .field = SIM_STATE_LAST,
     .kinds = {SIM_EVENT_APPEND, SIM_EVENT_TRUNCATE, SIM_EVENT_SNAPSHOT}},
    {"first", .field = SIM_STATE_SNAPSHOT},
    {"durable", .field = SIM_STATE_DURABLE},
    {"config", .field = SIM_STATE_CONFIG},
    {"learners", .field = SIM_STATE_CONFIG},
    {"transferring", .field = SIM_STATE_TRANSFERRING},
    {"snapshot", .kinds = {SIM_EVENT_SNAPSHOT}},
    {"crashed", LIFECYCLE},
    {"paused", LIFECYCLE},
    {"up", LIFECYCLE},
};
/* clang-format on */
enum { SUBJECTS = sizeof subjects / sizeof *subjects };

static const struct subject *subject_named(const char *name)
{
    for (size_t i = 0; i < SUBJECTS; i++)
        if (strcmp(subjects[i].name, name) == 0)
            return &subjects[i];
    return NULL;
}

uint32_t trace_field_asked(const trace_part *part)
{
    const struct subject *subject = subject_named(part->name);
    return subject ? subject->field : 0;
}

static bool changes(const trace_event *e, const struct subject *s)
{
    for (size_t i = 0; i < sizeof s->kinds / sizeof *s->kinds; i++)
        if (s->kinds[i] && e->kind == s->kinds[i])
            return true;
    return e->delta->changed & s->field;
}

/* The last event before that changed it on this node. */
static uint64_t changed_by(const trace *t, uint64_t before, const char *node,
                           const struct subject *s)
{
    for (uint64_t seq = before - 1; s && seq > 0; seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (strcmp(e->node, node) == 0 && changes(e, s))
            return seq;
    }
    return 0;
}

/* A truncation can lower it too, which only the model knows. */
static uint64_t durable_changed_by(const trace *t, uint64_t before, int node)
{
    trace_model *model = trace_model_new(t);
    uint32_t n;
    const trace_node *server = &trace_model_nodes(model, &n)[node];
    uint64_t seq = 0;
    while (trace_model_seq(model) + 1 < before && trace_model_step(model))
        seq = server->changed & SIM_STATE_DURABLE ? trace_model_seq(model) : seq;
    trace_model_free(model);
    return seq;
}

/* What became of a request, or that it was made. */
static uint64_t reason_of_request(const trace *t, const trace_event *e, const char *name)
{
    for (uint64_t seq = e->seq - 1; seq > 0; seq--) {
        const trace_event *r = &t->events[seq - 1];
        if ((r->kind == SIM_EVENT_REQUEST || r->kind == SIM_EVENT_RESPONSE) &&
            strcmp(r->as->request.name, name) == 0)
            return seq;
    }
    return 0;
}

static bool led(const trace *t, const trace_event *crash)
{
    const uint64_t seq = changed_by(t, crash->seq, crash->node, subject_named("role_changes"));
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

static uint64_t reason_of_part(const trace *t, const trace_event *e, const trace_part *part)
{
    if (!*part->about)
        return part->role == SIM_LEADER ? reason_of_none(t, e) : 0;
    if (trace_node_of(t, part->about) < 0)
        return reason_of_request(t, e, part->about);
    const struct subject *subject = subject_named(part->name);
    if (subject && subject->field == SIM_STATE_DURABLE)
        return durable_changed_by(t, e->seq, trace_node_of(t, part->about));
    const uint64_t seq = changed_by(t, e->seq, part->about, subject);
    if (!subject || !subject->is_role || part->found != TRACE_FOUND_DIFFERS)
        return seq;
    /* A report shows an unexpected follower with its leader. */
    const uint64_t followed = changed_by(t, e->seq, part->about, subject_named("follows"));
    return followed > seq ? followed : seq;
}

uint64_t trace_reason(const trace *t, const trace_event *e)
{
    if (!e->cause && e->kind == SIM_EVENT_DELIVER) /* a recording need not tell causes */
        return trace_send_of(t, e)->seq;
    if (e->kind != SIM_EVENT_EXPECT)
        return e->cause;
    sim_arena arena = {0};
    trace_parts parts;
    trace_parts_of(t, e, &arena, &parts);
    uint64_t last = 0;
    for (uint32_t i = 0; i < parts.n && strcmp(parts.at[i].about, parts.at[0].about) == 0;
         i++) {
        const uint64_t seq = reason_of_part(t, e, &parts.at[i]);
        last = seq > last ? seq : last;
    }
    sim_arena_free(&arena);
    return last;
}
