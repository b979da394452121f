/* builds.c - says when a node of a mixed cluster could not understand a message.
 *
 * Two things show that: its build does not declare the message's type, or its engine has
 * ignored the message with a reason that begins with "not understood".  A message that is
 * ignored for another reason, or misread in silence, shows nothing. */
#include "sim/builds.h"
#include "traces/waiting/inquiry.h"

enum { TYPES_TOLD_MAX = 2 };

static const char not_understood[] = "not understood";

/* The deliveries of one type that one build has not understood, since the last fault or repair.
 */
typedef struct crossing {
    const char *type;
    sim_build receiving;
    const trace_event *last;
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

/* No node has restarted since the last fault or repair, so each has its present build. */
static size_t find_crossings(const inquiry *q, crossing *all)
{
    size_t n = 0;
    for (const trace_event *e = q->t->events + q->calm_since; e < q->t->events + q->seq; e++) {
        if (e->kind != SIM_EVENT_DELIVER)
            continue;
        const trace_envelope *m = trace_envelope_of(e);
        const sim_build build = trace_model_options(q->model, m->head.to)->build;
        if (!is_undeclared(&q->t->header, build, m->type) &&
            !sim_starts_with(e->as->message.ignored, not_understood))
            continue;
        size_t i = 0;
        while (i < n && (all[i].receiving != build || strcmp(all[i].type, m->type) != 0))
            i++;
        if (i == TYPES_TOLD_MAX || build == trace_model_options(q->model, m->head.from)->build)
            continue;
        if (i == n)
            all[n++] = (crossing){.type = m->type, .receiving = build};
        all[i].last = e;
        all[i].senders |= sim_one(m->head.from);
        all[i].receivers |= sim_one(m->head.to);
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
    wait_say(q, WAIT_OBSTACLE, "%s, on the %s build, could not understand the %s from %s%s%s",
             wait_names(q, c->receivers), sim_build_names[c->receiving], c->type,
             wait_names(q, c->senders), *reason ? ": " : "", reason);
}

void wait_say_misunderstandings(inquiry *q)
{
    crossing all[TYPES_TOLD_MAX];
    const size_t n = q->t->header.against ? find_crossings(q, all) : 0;
    for (size_t i = 0; i < n; i++)
        say_crossing(q, &all[i]);
}
