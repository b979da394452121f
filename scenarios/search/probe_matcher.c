/* probe_matcher.c - see probe_matcher.h. */
#include "scenarios/search/probe_matcher.h"

#include <string.h>

static bool is(const char *word, const char *other)
{
    return word && strcmp(word, other) == 0;
}

/* The probe that the command begins; not a probe if it begins none. */
static search_move probe_begun_by(const sim_event *e)
{
    const char *verb = is(e->as.command.request, "probe") ? e->as.command.verb : "";
    const sim_id node = e->as.command.node;
    const sim_id other = e->as.command.other;
    if (is(verb, "request"))
        return (search_move){.verb = MOVE_PROBE_WRITE};
    if (is(verb, "read") && node)
        return (search_move){.verb = MOVE_PROBE_READ, .node = node};
    if (is(verb, "add") && other)
        return (search_move){.verb = MOVE_PROBE_ADD, .node = other, .other = node};
    if (is(verb, "transfer") && other)
        return (search_move){.verb = MOVE_PROBE_TRANSFER, .node = node, .other = other};
    return (search_move){0};
}

/* A transfer must succeed under a steady load: proposals and short waits in turn. */
static bool continues_load(const search_probe_matcher *m, const sim_event *e)
{
    if (m->move.verb != MOVE_PROBE_TRANSFER)
        return false;
    if (m->load % 2)
        return is(e->as.command.verb, "advance") && e->as.command.duration == SEARCH_LOAD_US;
    return is(e->as.command.verb, "propose") && e->as.command.node == m->move.node;
}

static void begin_wait(search_probe_matcher *m, const sim *t, const sim_event *e)
{
    if (m->move.verb == MOVE_PROBE_TRANSFER && m->load != 2 * SEARCH_LOAD_ROUNDS)
        m->move = (search_move){0};
    m->within = e->as.command.duration;
    m->began = e->at;
    m->line = e->line;
    m->must_catch_up = search_is_fair(t, &(search_move){.verb = MOVE_PROBE_CATCH_UP});
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(sim_nodes(t)), id));)
        if (search_is_fair(t, &(search_move){.verb = MOVE_PROBE_RESIGN, .node = id}))
            m->must_resign |= sim_one(id);
}

static void observe_command(search_probe_matcher *m, const sim *t, const sim_event *e)
{
    if (m->within)
        *m = (search_probe_matcher){0};
    if (is(e->as.command.verb, "await") && e->as.command.duration) {
        begin_wait(m, t, e);
    } else if (continues_load(m, e)) {
        m->load++;
    } else {
        const search_move move = probe_begun_by(e);
        *m = (search_probe_matcher){.term = move.node ? sim_view_of(t, move.node)->term : 0};
        if (search_is_probe(move.verb) && search_is_fair(t, &move))
            m->move = move;
    }
}

/* A read or a membership change needs any answer.  A write or a transfer must succeed. */
static bool request_has_failed(const search_probe_matcher *m, const sim *t,
                               sim_condition_part part)
{
    sim_request request;
    const bool must_succeed =
        m->move.verb == MOVE_PROBE_WRITE || m->move.verb == MOVE_PROBE_TRANSFER;
    return is(part.found, "pending") ||
           (must_succeed && is(part.wanted, "ok") && sim_request_of(t, m->request, &request) &&
            request.status != SIM_STATUS_OK);
}

static void observe_failure(search_probe_matcher *m, const sim *t, sim_condition_part part)
{
    const sim_id node = sim_node_named(t, part.about, strlen(part.about));
    if (is(part.subject, "applied") && is(part.wanted, "equal") && is(part.found, "differs") &&
        m->must_catch_up)
        m->move = (search_move){.verb = MOVE_PROBE_CATCH_UP};
    else if (is(part.subject, "leader") && is(part.found, "holds") &&
             sim_has(m->must_resign, node))
        m->move = (search_move){.verb = MOVE_PROBE_RESIGN, .node = node};
    else if (!is(part.subject, "pending") || !is(part.about, "probe") ||
             !request_has_failed(m, t, part))
        return;
    m->failed = search_is_probe(m->move.verb) && m->within == search_probe_time(m->move.verb);
}

void search_probe_observe(search_probe_matcher *m, const sim *cluster, const sim_event *e)
{
    if (e->kind == SIM_EVENT_COMMAND) {
        observe_command(m, cluster, e);
    } else if (e->kind == SIM_EVENT_REQUEST && is(e->as.request.name, "probe")) {
        m->request = e->as.request.id;
    } else if (e->kind == SIM_EVENT_EXPECT && !e->as.expect.passed &&
               e->as.expect.subjects_n == 1 && e->line == m->line &&
               e->at >= m->began + m->within) { /* not an `expect` after it */
        observe_failure(m, cluster,
                        (sim_condition_part){*e->as.expect.subjects, *e->as.expect.about,
                                             *e->as.expect.wanted, *e->as.expect.found});
    }
}

const char *search_probe_stuck_reason(const search_probe_matcher *m, const sim *cluster)
{
    return m->failed ? search_stuck_reason(cluster, &m->move, m->term, m->request) : NULL;
}
