/* outage_words.c - see outage_words.h. */
#include "traces/waiting/outage_words.h"
#include "traces/model/event_times.h"

#include <inttypes.h>

enum { GROUPS_MAX = 16, NAMES_MAX = 5, REASON_BYTES_MAX = 60, LATE_SHARE = 4 };

typedef enum fate {
    NO_LEADER,
    SKIPPED,
    DOWN,
    REDIRECTED,
    REFUSED,
    LOST,
    UNKNOWN,
    TIMED_OUT,
    UNANSWERED,
    UNDER_WAY,
    LATE,
    UNREMARKABLE,
} fate;

/* # stands for the requests, @ for the servers, ~ for "was" or "were", and $ for the reason. */
static const char *const clauses[UNREMARKABLE] = {
    [NO_LEADER] = "# found no leader",
    [SKIPPED] = "# ~ skipped",
    [DOWN] = "# found @ down",
    [REDIRECTED] = "@ redirected #",
    [REFUSED] = "@ refused # with '$'",
    [LOST] = "# to @ ~ lost",
    [UNKNOWN] = "# to @ ended with an unknown outcome",
    [TIMED_OUT] = "# to @ timed out",
    [UNANSWERED] = "# to @ got no answer",
    [UNDER_WAY] = "# got no answer",
    [LATE] = "# succeeded late",
};

typedef struct group {
    fate fate;
    sim_set servers;
    const char *reason; /* of REFUSED */
    uint64_t count;
} group;

const trace_event *trace_turn_refusal(const trace *t, const sim_turn *turn)
{
    const trace_event *e = trace_event_numbered(t, turn->answer);
    if (!e || turn->fate != SIM_TURN_FAILED)
        return NULL;
    if (e->kind == SIM_EVENT_CLIENT && e->as->client.outcome == SIM_CLIENT_REFUSED)
        e = trace_event_numbered(t, e->cause);
    return e && e->kind == SIM_EVENT_RESPONSE ? e : NULL;
}

static group fate_of_response(const trace *t, const trace_event *e)
{
    const sim_status status = e->as->request.status;
    const char *reason = trace_or_empty(e->as->request.answer);
    const trace_event *cause = trace_event_numbered(t, e->cause);
    group g = {REFUSED, sim_one(e->node_id), .count = 1};
    if (status == SIM_STATUS_REDIRECT)
        g.fate = REDIRECTED;
    else if (status == SIM_STATUS_TIMEOUT) /* only a crashed server gives that at once */
        g.fate = cause == e - 1 && cause->kind == SIM_EVENT_REQUEST ? DOWN : UNKNOWN;
    else if (status == SIM_STATUS_FAILED && e->as->request.point.index)
        g.fate = LOST;
    else
        g.reason = *reason ? reason : sim_status_name(status);
    return g;
}

/* may_be_new: service may have returned before this request, so a quick success is ordinary. */
static group fate_of(const trace *t, const trace_outage *o, const sim_turn *turn,
                     bool may_be_new)
{
    const trace_event *answer = trace_event_numbered(t, turn->answer);
    const trace_event *refusal = trace_turn_refusal(t, turn);
    if (*o->client->name && turn->fate == SIM_TURN_FAILED && turn->answer > o->last->seq)
        return (group){UNDER_WAY, .count = 1}; /* it failed only after the outage */
    if (refusal)
        return fate_of_response(t, refusal);
    if (turn->fate == SIM_TURN_NO_LEADER || turn->fate == SIM_TURN_SKIPPED)
        return (group){turn->fate == SIM_TURN_SKIPPED ? SKIPPED : NO_LEADER,
                       .count = turn->intervals};
    if (turn->fate == SIM_TURN_FAILED && answer && answer->kind == SIM_EVENT_CLIENT)
        return (group){answer->as->client.outcome == SIM_CLIENT_DOWN      ? DOWN
                       : answer->as->client.outcome == SIM_CLIENT_TIMEOUT ? TIMED_OUT
                                                                          : UNKNOWN,
                       sim_one(answer->as->client.server), .count = 1};
    if (turn->fate == SIM_TURN_UNDER_WAY) {
        const bool has_one_server =
            turn->request && !*o->client->name && !t->events[turn->command - 1].as->command.on;
        return has_one_server
                   ? (group){UNANSWERED, sim_one(t->events[turn->request - 1].node_id),
                             .count = 1}
                   : (group){UNDER_WAY, .count = 1};
    }
    const bool has_waited =
        !may_be_new || turn->ended - turn->due > sim_gap_length(o->gap) / LATE_SHARE;
    return (group){turn->fate == SIM_TURN_SERVED && has_waited ? LATE : UNREMARKABLE,
                   .count = 1};
}

static void put_servers(const trace *t, sim_set servers, sim_text *out)
{
    uint32_t left = sim_count(servers);
    if (left > NAMES_MAX)
        sim_text_format(out, "%" PRIu32 " nodes", left);
    for (sim_id id = 0; left <= NAMES_MAX && (id = sim_next(servers, id)); left--)
        sim_text_format(out, "%s%s", t->names[id], left > 2 ? ", " : left == 2 ? " and " : "");
}

static void put_clause(const trace *t, const trace_outage *o, const group *g, bool is_all,
                       sim_text *out)
{
    for (const char *at = clauses[g->fate]; *at; at++) {
        if (*at == '#')
            sim_text_format(out, "%s%" PRIu64 " %s%s", is_all && g->count > 2 ? "all " : "",
                            g->count, trace_request_noun(o->client), sim_plural(g->count));
        else if (*at == '@')
            put_servers(t, g->servers, out);
        else if (*at == '~')
            sim_text_put(out, g->count == 1 ? "was" : "were");
        else if (*at == '$')
            sim_text_format(out, "%.*s", REASON_BYTES_MAX, trace_or_empty(g->reason));
        else
            sim_text_char(out, *at);
    }
}

void trace_outage_fates(const trace *t, const trace_outage *o, uint32_t clauses_max,
                        sim_text *out)
{
    group groups[GROUPS_MAX];
    uint32_t n = 0;
    uint64_t total = 0;
    bool has_failure = false;
    for (size_t i = 0; i < o->gap->turns_n; i++) {
        const group g = fate_of(t, o, &o->client->turns[o->gap->first_turn + i],
                                has_failure || i + 1 == o->gap->turns_n);
        total += g.count;
        has_failure |= g.fate != LATE;
        uint32_t k = 0;
        while (k < n && (groups[k].fate != g.fate || strcmp(trace_or_empty(groups[k].reason),
                                                            trace_or_empty(g.reason)) != 0))
            k++;
        if (k < n) {
            groups[k].servers |= g.servers;
            groups[k].count += g.count;
        } else if (n < GROUPS_MAX && g.fate != UNREMARKABLE && g.count) {
            groups[n++] = g;
        }
    }
    sim_text_put(out, "");
    for (uint32_t i = 0, said = 0; i < n; i++) {
        uint32_t rank = 0;
        for (uint32_t k = 0; k < n; k++)
            rank += groups[k].count + (k < i) > groups[i].count;
        if (rank >= clauses_max)
            continue;
        sim_text_put(out, said++ ? "; " : "");
        put_clause(t, o, &groups[i], groups[i].count == total, out);
    }
}
