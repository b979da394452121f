/* scripted_reactions.c - names the latest lines `ignore` and `refuse` that have caught
 * messages.
 *
 *     Line 6 made n3 ignore 12 AppendEntries from n1: "it has no leader". */
#include "traces/model/scripted_steps.h"
#include "traces/waiting/inquiry.h"

enum { RULES_TOLD_MAX = 2 };

typedef struct catches { /* of one rule */
    const trace_event *command, *last;
    const char *type; /* NULL: several */
    uint64_t n;
    sim_set senders, receivers;
} catches;

/* NULL if the trace does not show it. */
static const trace_event *rule_of(const inquiry *q, const trace_event *e)
{
    const bool has_rule = trace_is_caught(e) && e->as->message.rule < e->seq;
    const trace_event *command =
        has_rule ? trace_event_numbered(q->t, e->as->message.rule) : NULL;
    return command && command->line ? command : NULL;
}

const char *wait_scripted_words(inquiry *q, const trace_event *caught)
{
    const trace_event *command = rule_of(q, caught);
    return wait_format(q, ", as %s says: \"%s\"",
                       command ? wait_place(q, command) : "the script",
                       trace_scripted_reason(caught));
}

static void count(catches *c, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    c->type = !c->n || sim_equals(c->type, m->type) ? m->type : NULL;
    c->n++;
    c->senders |= sim_one(m->head.from);
    c->receivers |= sim_one(m->head.to);
}

static size_t find_catches(const inquiry *q, catches *all)
{
    size_t n = 0;
    for (const trace_event *e = q->t->events + q->seq; e-- > q->t->events;) {
        const trace_event *command = rule_of(q, e);
        if (!command)
            continue;
        size_t i = 0;
        while (i < n && all[i].command != command)
            i++;
        if (i == RULES_TOLD_MAX)
            continue;
        if (i == n)
            all[n++] = (catches){.command = command, .last = e};
        count(&all[i], e);
    }
    return n;
}

/* Whether a `release` has followed, and a message like the last one has then been handled. */
static bool is_overcome(const inquiry *q, const catches *c)
{
    const trace_envelope *caught = trace_envelope_of(c->last);
    bool is_released = false;
    for (const trace_event *e = c->last; e < q->t->events + q->seq; e++) {
        is_released |= trace_verb(e) == SIM_VERB_RELEASE;
        if (is_released && trace_is_heard(e) && e->node_id == c->last->node_id &&
            trace_envelope_of(e)->head.from == caught->head.from &&
            sim_equals(trace_envelope_of(e)->type, caught->type))
            return true;
    }
    return false;
}

static void say_catches(inquiry *q, wait_rank rank, const catches *c)
{
    const bool refuses = c->last->as->message.scripted == SIM_SCRIPTED_REFUSE;
    wait_drop_citations(q);
    const char *line = wait_place(q, c->command);
    wait_say(q, rank, "%s made %s %s %s %s from %s: \"%s\"", line, wait_names(q, c->receivers),
             refuses ? "refuse" : "ignore", wait_number(q, c->n),
             c->type ? c->type : "messages", wait_names(q, c->senders),
             trace_scripted_reason(c->last));
}

/* It does not claim a cause.  That is left to the sentences about the last messages. */
void wait_say_scripted_reactions(inquiry *q)
{
    catches all[RULES_TOLD_MAX];
    const size_t n = find_catches(q, all);
    for (const catches *c = all; c < all + n; c++)
        if (!wait_has_cited_line(q, c->command->line) && !is_overcome(q, c))
            say_catches(q, WAIT_SCRIPTED, c);
}

/* Whether the rule has caught a message for which the request has waited. */
static bool is_on_path(const inquiry *q, const catches *c, const trace_path *path)
{
    for (trace_spell s = {0}; trace_path_next_spell(path, &s);) {
        for (uint32_t i = 0; i < s.obstacles_n; i++) {
            const trace_event *send = s.obstacles[i]->send;
            const trace_event *end = send ? wait_message_of(q, send).end : NULL;
            if (end && rule_of(q, end) == c->command)
                return true;
        }
    }
    return false;
}

void wait_say_reactions_on_path(inquiry *q, const trace_path *path)
{
    catches all[RULES_TOLD_MAX];
    const size_t n = find_catches(q, all);
    for (const catches *c = all; c < all + n; c++) {
        const uint32_t line = c->command->line;
        if (!wait_has_cited_line(q, line) && !wait_reason_shows(q, line) &&
            is_on_path(q, c, path))
            say_catches(q, WAIT_CONTEXT, c);
    }
}
