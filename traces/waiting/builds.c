/* builds.c - says when a node of a mixed cluster could not understand a message.
 *
 * Two things show that: its build does not declare the message's type, or its engine has
 * ignored the message with a reason that begins with "not understood".  An adapter's own words
 * for a message that it cannot decode are unknown, so they are quoted if the node has ignored
 * every message of that type from the other build.  A message that is misread in silence shows
 * nothing. */
#include "sim/builds.h"
#include "traces/waiting/inquiry.h"

enum { TYPES_TOLD_MAX = 2, TYPES_MAX = 32, IGNORED_MIN = 3 };

static const char not_understood[] = "not understood";

/* The deliveries of one type from the other build, since the last fault or repair. */
typedef struct crossing {
    const char *type;
    sim_build receiving;
    bool is_certain;
    uint64_t delivered, ignored;
    const trace_event *last; /* that shows the problem */
    sim_set senders, receivers;
} crossing;

static bool is_undeclared(const trace_header *h, sim_build build, const char *type)
{
    const bool is_old = build == SIM_BUILD_OLD;
    for (uint32_t i = 0; i < (is_old ? h->unknown_to_old_n : h->unknown_to_new_n); i++)
        if (strcmp((is_old ? h->unknown_to_old : h->unknown_to_new)[i], type) == 0)
            return true;
    return false;
}

static void count_delivery(const inquiry *q, const trace_event *e, crossing *c)
{
    const char *reason = e->as->message.ignored;
    const bool is_certain = is_undeclared(&q->t->header, c->receiving, c->type) ||
                            sim_starts_with(reason, not_understood);
    c->delivered++;
    c->ignored += reason != NULL;
    if (!is_certain && (c->is_certain || !reason))
        return;
    if (is_certain && !c->is_certain)
        c->senders = c->receivers = 0;
    c->is_certain = is_certain;
    c->last = e;
    c->senders |= sim_one(trace_envelope_of(e)->head.from);
    c->receivers |= sim_one(trace_envelope_of(e)->head.to);
}

/* No node has restarted since the last fault or repair, so each has its present build. */
static size_t find_crossings(const inquiry *q, crossing *all)
{
    size_t n = 0;
    for (const trace_event *e = q->t->events + q->changed; e < q->t->events + q->seq; e++) {
        if (e->kind != SIM_EVENT_DELIVER)
            continue;
        const trace_envelope *m = trace_envelope_of(e);
        const sim_build build = trace_model_options(q->model, m->head.to)->build;
        size_t i = 0;
        while (i < n && (all[i].receiving != build || strcmp(all[i].type, m->type) != 0))
            i++;
        if (i == TYPES_MAX || build == trace_model_options(q->model, m->head.from)->build)
            continue;
        if (i == n)
            all[n++] = (crossing){.type = m->type, .receiving = build};
        count_delivery(q, e, &all[i]);
    }
    return n;
}

static void say_crossing(inquiry *q, const crossing *c)
{
    const char *reason = c->last->as->message.ignored;
    if (sim_starts_with(reason, not_understood))
        reason += strlen(not_understood) + strspn(reason + strlen(not_understood), ": ");
    if (is_undeclared(&q->t->header, c->receiving, c->type))
        reason = "this build has no such message";
    wait_cite(q, c->last);
    wait_say(q, WAIT_OBSTACLE, "%s, on the %s build, %s %s from %s%s%s",
             wait_names(q, c->receivers), sim_build_names[c->receiving],
             c->is_certain ? "could not understand the" : "ignored every", c->type,
             wait_names(q, c->senders), *reason ? ": " : "", reason);
}

void wait_say_misunderstandings(inquiry *q)
{
    crossing all[TYPES_MAX];
    const size_t n = q->t->header.against ? find_crossings(q, all) : 0;
    for (size_t i = 0, told = 0; i < n && told < TYPES_TOLD_MAX; i++) {
        if (all[i].is_certain ||
            (all[i].ignored == all[i].delivered && all[i].ignored >= IGNORED_MIN)) {
            say_crossing(q, &all[i]);
            told++;
        }
    }
}
