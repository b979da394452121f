/* outage_words.c - words the cause of an outage, and the fates of its requests, for the summary
 * of a run (see outage_words.h). */
#include "traces/waiting/outage_words.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_events.h"
#include "traces/model/members.h"
#include "traces/model/paths/delays.h"
#include "traces/model/phrases.h"
#include "traces/model/requests/attempts.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/typed_fields.h"

#include <assert.h>
#include <inttypes.h>

enum { GROUPS_MAX = 16, NAMES_MAX = 5, REASON_BYTES_MAX = 60, LATE_SHARE = 4 };

static void put_servers(const trace *t, sim_set servers, sim_text *out)
{
    if (sim_count(servers) > NAMES_MAX)
        sim_text_format(out, "%" PRIu32 " nodes", sim_count(servers));
    else
        trace_put_nodes(t, servers, NAMES_MAX, out);
}

/* ---- the cause ---- */

enum { CAUSES_MAX = 3 };

/* % stands for the node. */
static const char *const office_end_nouns[TRACE_OFFICE_UNEXPLAINED + 1] = {
    [TRACE_OFFICE_TRANSFER] = "the handover of %",
    [TRACE_OFFICE_SHUTDOWN] = "the shutdown of %",
    [TRACE_OFFICE_CRASH] = "the crash of %",
    [TRACE_OFFICE_STEP_DOWN] = "the step-down of %",
    [TRACE_OFFICE_REMOVED] = "the removal of %",
    [TRACE_OFFICE_APP_FAILED] = "the failing application of %",
};

typedef struct cause {
    const char *noun;
    const trace_event *event; /* whose line has ordered it, or NULL */
    sim_set nodes;
} cause;

typedef struct causes {
    cause at[CAUSES_MAX];
    uint32_t n;
    bool has_more;
    bool cites_lines;
} causes;

static uint32_t line_of(const causes *all, const cause *c)
{
    return all->cites_lines && c->event ? c->event->line : 0;
}

/* The same fault of several nodes in one line is one cause. */
static void add_cause(causes *all, cause c)
{
    assert(all->n <= CAUSES_MAX);
    uint32_t i = 0;
    while (i < all->n && (strcmp(all->at[i].noun, c.noun) != 0 ||
                          line_of(all, &all->at[i]) != line_of(all, &c)))
        i++;
    if (i < all->n)
        all->at[i].nodes |= c.nodes;
    else if (all->n < CAUSES_MAX)
        all->at[all->n++] = c;
    else
        all->has_more = true;
}

static void add_fault(causes *all, const trace_fault *f)
{
    const char *noun = trace_fault_words[f->kind].noun;
    if (f->kind == TRACE_FAULT_DOWN && f->set && f->set->kind == SIM_EVENT_CRASH &&
        f->set->as->lifecycle.how_id == SIM_HOW_SHUTDOWN)
        noun = office_end_nouns[TRACE_OFFICE_SHUTDOWN];
    if (f->kind == TRACE_FAULT_OF_MESSAGE && f->set && f->set->kind != SIM_EVENT_HOLD)
        noun = "a lost message";
    if (f->set && trace_verb(f->set) == SIM_VERB_IGNORE)
        noun = "ignored messages";
    if (f->set && trace_verb(f->set) == SIM_VERB_REFUSE)
        noun = "refused messages";
    add_cause(all, (cause){noun, trace_fault_origin(f), sim_one(f->node)});
}

/* An `ignore` or a `refuse` is no fault of the model, because its messages arrive.  This makes
 * one of that which catches the leader's calls to the voter, or their replies.  Its `set` is
 * NULL if none does. */
static trace_fault rule_as_fault(const trace *t, sim_id leader, sim_id voter,
                                 const trace_event *until)
{
    const trace_event *rule = trace_catching_rule(t, leader, voter, until);
    return (trace_fault){TRACE_FAULT_OF_MESSAGE, leader, voter,
                         .set = rule ? rule : trace_catching_rule(t, voter, leader, until)};
}

static void blame_rules(const trace *t, trace_path_leg *legs, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        trace_path_leg *leg = &legs[i];
        if (leg->fault.set || !leg->voter || leg->voter == leg->leader || !leg->is_detour)
            continue;
        const trace_fault rule = rule_as_fault(t, leg->leader, leg->voter, leg->ended);
        if (rule.set)
            leg->fault = rule;
    }
}

/* Adds why the leader and the voter had not heard each other, if that is known. */
static void add_silence(causes *all, const trace *t, const trace_fault *fault, sim_id leader,
                        sim_id voter, const trace_event *until)
{
    const trace_fault found = fault->set ? *fault : rule_as_fault(t, leader, voter, until);
    if (found.set)
        add_fault(all, &found);
}

/* For the office of the highest term that has begun by this time, if it has ended too. */
static void add_office_end(causes *all, const trace_elections *account, sim_us us)
{
    const trace_office *office = trace_office_at(account, us);
    if (!office || !office->ended || office->ended->at_us > us)
        return;
    const trace_model *m = trace_elections_model(account);
    const trace *t = trace_model_trace(m);
    if (office_end_nouns[office->end]) {
        add_cause(all, (cause){office_end_nouns[office->end], office->because,
                               sim_one(office->leader)});
    } else if (office->end == TRACE_OFFICE_HIGHER_TERM && office->rival) {
        const trace_campaign *first =
            office->rival->first->silence.rival ? office->rival->root : office->rival->first;
        const bool is_ordered = first->motive == TRACE_MOTIVE_COMMAND;
        if (first->silence.fault.set || first->motive == TRACE_MOTIVE_TIMER)
            add_silence(all, t, &first->silence.fault, office->leader, first->node,
                        first->began);
        const sim_set members =
            trace_all_members(trace_members_at(m, office->leader, office->ended));
        const trace_event *removal = sim_has(members, first->node)
                                         ? NULL
                                         : trace_removal_of(m, office->ended->seq, first->node);
        if (removal)
            add_cause(all, (cause){office_end_nouns[TRACE_OFFICE_REMOVED], removal,
                                   sim_one(first->node)});
        add_cause(all, (cause){"a campaign of %", is_ordered ? first->trigger : NULL,
                               sim_one(first->node)});
    }
    for (uint32_t i = 0; i < office->unheard_n; i++)
        add_silence(all, t, &office->unheard[i].fault, office->leader, office->unheard[i].peer,
                    office->ended);
}

/* The rule that has caught the call or its reply, or NULL. */
static const trace_event *rule_of_call(const trace *t, const trace_call *call)
{
    const trace_event *const ends[] = {call->request.end, call->reply.end};
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++)
        if (ends[i] && trace_is_caught(ends[i]))
            return trace_event_numbered(t, ends[i]->as->message.rule);
    return NULL;
}

/* For each campaign of the outage that has failed, although only a rule has refused it. */
static void add_caught_votes(causes *all, const trace_elections *account, const trace_outage *o)
{
    const trace *t = trace_model_trace(trace_elections_model(account));
    for (const trace_campaign *c = trace_latest_campaign(account); c; c = c->previous) {
        if (c->won || c->began->at_us < o->gap->began || c->began->at_us > o->gap->ended)
            continue;
        const trace_event *rule = NULL;
        bool is_refused = false;
        for (const trace_call *call = c->calls; call; call = call->of_campaign) {
            const trace_event *own = rule_of_call(t, call);
            rule = own ? own : rule;
            is_refused |= !own && call->reply.send &&
                          trace_envelope_of(call->reply.send)->answer == TRACE_NO;
        }
        if (rule && !is_refused)
            add_fault(all, &(trace_fault){TRACE_FAULT_OF_MESSAGE, c->node, .set = rule});
    }
}

static void add_delay(causes *all, const trace_delay *d)
{
    trace_fault f = d->leg.fault;
    for (f.node = 0; (f.node = sim_next(d->nodes, f.node));)
        add_fault(all, &f);
}

/* Adds the causes, roughly in the order of time.  A handover, and the end of an office, count
 * if they came before the longest delay: they have begun the outage, however short they
 * were. */
static void find_causes(const trace_elections *account, const trace_outage *o, causes *all)
{
    const trace_model *m = trace_elections_model(account);
    trace_path path = {0};
    trace_path_of_outage(m, o, &path);
    blame_rules(trace_model_trace(m), path.legs, path.legs_n);
    blame_rules(trace_model_trace(m), path.lacking, path.lacking_n);
    trace_delays delays;
    trace_delays_of_path(&path, sim_gap_length(o->gap), &delays);
    const sim_us main_delay_from_us = delays.n ? delays.at->leg.from_us : UINT64_MAX;
    const trace_path_leg *first_election = NULL;
    const trace_path_leg *longest_election = NULL;
    const trace_path_leg *first_retry = NULL;
    sim_us election_us = 0;
    for (const trace_path_leg *leg = path.legs; path.legs_n && leg < path.legs + path.legs_n;
         leg++) {
        if (!first_retry && leg->kind == TRACE_LEG_RETRY)
            first_retry = leg;
        if (leg->kind != TRACE_LEG_ELECTION)
            continue;
        election_us += trace_leg_us(leg);
        if (!first_election)
            first_election = leg;
        if (!longest_election || trace_leg_us(leg) > trace_leg_us(longest_election))
            longest_election = leg;
    }
    const trace_event *transfer =
        first_retry && trace_leg_follows_transfer(first_retry)
            ? trace_transfer_behind(trace_model_trace(m), first_retry->evidence)
            : NULL;
    if (transfer && first_retry->from_us <= main_delay_from_us)
        add_cause(all, (cause){office_end_nouns[TRACE_OFFICE_TRANSFER], transfer,
                               sim_one(transfer->node_id)});
    if (first_election && first_election->from_us <= main_delay_from_us)
        add_office_end(all, account, first_election->from_us);
    for (size_t voter = 0; voter <= SIM_NODES_MAX; voter++) /* each may have its own fault */
        for (const trace_delay *d = delays.at; d < delays.at + delays.n; d++)
            if (d->leg.voter == voter && d->us * 2 >= delays.at->us)
                add_delay(all, d);
    if (longest_election &&
        (!delays.n || election_us * TRACE_MINOR_SHARE >= sim_gap_length(o->gap)))
        add_office_end(all, account, longest_election->from_us);
    trace_election_sum sum;
    trace_sum_elections_of(account, &path, &sum);
    for (uint32_t i = 0; i < sum.delays.n; i++)
        add_delay(all, &sum.delays.at[i]);
    if (longest_election)
        add_caught_votes(all, account, o);
    trace_path_free(&path);
}

/* The site that the cause's line has crashed as a whole, or NULL. */
static const char *crashed_site(const trace *t, const cause *c)
{
    const trace_event *command = c->event && c->event->kind == SIM_EVENT_CRASH
                                     ? trace_event_numbered(t, c->event->cause)
                                     : c->event;
    if (!command || command->kind != SIM_EVENT_COMMAND)
        return NULL;
    sim_set crashed = 0;
    for (const trace_event *e = command + 1;
         e < t->events + t->events_n && e->kind != SIM_EVENT_COMMAND &&
         e->at_us == command->at_us;
         e++)
        crashed |=
            e->kind == SIM_EVENT_CRASH && e->cause == command->seq ? sim_one(e->node_id) : 0;
    return c->nodes & ~crashed ? NULL : trace_whole_site(t, crashed);
}

void trace_outage_cause(const trace_elections *account, const trace_outage *o, bool cites_lines,
                        sim_text *out)
{
    const trace *t = trace_model_trace(trace_elections_model(account));
    causes all = {.cites_lines = cites_lines};
    find_causes(account, o, &all);
    sim_text_put(out, "");
    for (uint32_t i = 0; i < all.n; i++) {
        const cause *c = &all.at[i];
        const int before = (int)strcspn(c->noun, "%");
        sim_text_put(out, sim_list_separator(i, all.n + all.has_more));
        sim_text_format(out, "%.*s", before, c->noun);
        const char *site = c->noun[before] ? crashed_site(t, c) : NULL;
        if (site)
            sim_text_put(out, site);
        else if (c->noun[before])
            put_servers(t, c->nodes, out);
        if (line_of(&all, c))
            sim_text_format(out, " (line %u)", line_of(&all, c));
    }
    sim_text_put(out, all.has_more ? " and other faults" : "");
}

/* ---- the requests ---- */

typedef enum fate {
    NO_LEADER,
    SKIPPED,
    DOWN,
    REDIRECTED,
    REFUSED,
    FAILED_EVERYWHERE,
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
    [FAILED_EVERYWHERE] = "# failed at every node that was asked",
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
    uint64_t count, committed;
} group;

static group fate_of_response(const trace *t, const trace_event *e)
{
    const sim_status status = e->as->request.status;
    const char *reason = trace_or_empty(e->as->request.answer);
    const trace_event *asked = trace_event_numbered(t, e->cause);
    group g = {REFUSED, sim_one(e->node_id), .count = 1};
    if (status == SIM_STATUS_REDIRECT)
        g.fate = REDIRECTED;
    else if (status == SIM_STATUS_TIMEOUT) /* only a crashed server gives that at once */
        g.fate = asked == e - 1 && asked->kind == SIM_EVENT_REQUEST ? DOWN : UNKNOWN;
    else if (status == SIM_STATUS_FAILED && e->as->request.point.index)
        g.fate = LOST;
    else
        g.reason = *reason ? reason : sim_status_name(status);
    return g;
}

static group fate_of_failure(const trace *t, const sim_turn *turn)
{
    const trace_event *response = trace_turn_response(t, turn);
    if (response && response->kind == SIM_EVENT_RESPONSE)
        return fate_of_response(t, response);
    group g = {DOWN, sim_one(trace_turn_server(t, turn)), .count = 1};
    if (response)
        g.fate = UNKNOWN;
    else if (trace_turn_timeout(t, turn))
        g.fate = TIMED_OUT;
    return g;
}

/* may_be_new: service may have returned before this request, so a quick success is ordinary. */
static group fate_of(const trace *t, const trace_outage *o, const sim_turn *turn,
                     bool may_be_new)
{
    if (*o->client->name && turn->fate == SIM_TURN_FAILED && turn->answer > o->last->seq)
        return (group){UNDER_WAY, .count = 1}; /* it failed only after the outage */
    /* Each node gives its own answer to such a write. */
    if (turn->fate == SIM_TURN_FAILED && !*o->client->name &&
        sim_count(trace_command_nodes(t, &t->events[turn->command - 1])) > 1)
        return (group){FAILED_EVERYWHERE, .count = 1};
    if (turn->fate == SIM_TURN_FAILED)
        return fate_of_failure(t, turn);
    if (turn->fate == SIM_TURN_NO_LEADER || turn->fate == SIM_TURN_SKIPPED)
        return (group){turn->fate == SIM_TURN_SKIPPED ? SKIPPED : NO_LEADER,
                       .count = turn->intervals};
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
            sim_text_format(out, "%.*s",
                            SIM_SHORTENED(trace_or_empty(g->reason), REASON_BYTES_MAX));
        else
            sim_text_char(out, *at);
    }
}

static void put_committed(uint64_t n, sim_text *out)
{
    if (n)
        sim_text_format(out, " (%" PRIu64 " %s committed all the same)", n,
                        n > 1 ? "are" : "is");
}

bool trace_outage_tried_others(const trace *t, const trace_outage *o, sim_text *out)
{
    sim_set tried = 0;
    for (size_t i = 0; i < o->gap->turns_n; i++) {
        const sim_turn *turn = &o->client->turns[o->gap->first_turn + i];
        const uint64_t end = turn->answer ? turn->answer : o->last->seq;
        if (turn->fate == SIM_TURN_SERVED || end < o->unreached_at->seq ||
            end > o->unreached_until->seq)
            continue;
        const trace_event *request = trace_event_numbered(t, turn->request);
        const sim_id node = turn->answer ? trace_turn_server(t, turn)
                            : request    ? request->node_id
                                         : 0;
        tried |= node ? sim_one(node) : 0;
    }
    if (o->is_cut_off || sim_has(tried, o->unreached))
        return false;
    sim_text_put(out, tried ? "was still trying " : "was still waiting");
    if (tried)
        put_servers(t, tried, out);
    return true;
}

static bool is_failure(fate f)
{
    return f != LATE && f != UNREMARKABLE;
}

/* How many groups are larger than this one, or as large and earlier. */
static uint32_t rank_of(const group *groups, uint32_t n, uint32_t i)
{
    uint32_t rank = 0;
    for (uint32_t k = 0; k < n; k++)
        if (groups[k].count > groups[i].count || (groups[k].count == groups[i].count && k < i))
            rank++;
    return rank;
}

void trace_outage_fates(const trace *t, const trace_outage *o, uint32_t clauses_max,
                        const bool *committed, sim_text *out)
{
    group groups[GROUPS_MAX];
    uint32_t n = 0;
    uint64_t total = 0;
    uint64_t other_failures = 0; /* that no clause has told yet */
    uint64_t other_committed = 0;
    bool all_were_late = true; /* of the requests so far */
    for (size_t i = 0; i < o->gap->turns_n; i++) {
        group g = fate_of(t, o, &o->client->turns[o->gap->first_turn + i],
                          /*may_be_new=*/!all_were_late || i + 1 == o->gap->turns_n);
        g.committed = committed[i];
        other_committed += g.committed;
        total += g.count;
        if (is_failure(g.fate))
            other_failures += g.count;
        all_were_late &= g.fate == LATE;
        uint32_t k = 0;
        while (k < n && (groups[k].fate != g.fate || strcmp(trace_or_empty(groups[k].reason),
                                                            trace_or_empty(g.reason)) != 0))
            k++;
        if (k < n) {
            groups[k].servers |= g.servers;
            groups[k].count += g.count;
            groups[k].committed += g.committed;
        } else if (n < GROUPS_MAX && g.fate != UNREMARKABLE && g.count) {
            groups[n++] = g;
        }
    }
    sim_text_put(out, "");
    for (uint32_t i = 0, said = 0; i < n; i++) {
        if (rank_of(groups, n, i) >= clauses_max)
            continue;
        sim_text_put(out, said++ ? "; " : "");
        put_clause(t, o, &groups[i], groups[i].count == total, out);
        put_committed(groups[i].committed, out);
        other_committed -= groups[i].committed;
        if (is_failure(groups[i].fate))
            other_failures -= groups[i].count;
    }
    if (other_failures)
        sim_text_format(out, "; %" PRIu64 " more got no success", other_failures);
    put_committed(other_committed, out);
}
