/* outage_story.c - says when an outage was, who led, and what its requests have waited for.
 *
 * The model gives the outage a path (traces/model/paths.h), and path_story.c words its legs.
 * This file adds the first sentence, and the way that the debugger takes to the fault. */
#include "traces/reason.h"
#include "traces/waiting/inquiry.h"
#include "traces/waiting/path_rows.h"

/* ---- the first sentence ---- */

/* ". n3 won term 2 at 1.39s", or "" if that says nothing new. */
static const char *leader_words(inquiry *q, const trace_outage *o)
{
    const trace_office *office = wait_latest_office(q);
    if (office && office->began > o->began && office->began->at_us >= o->gap->began) {
        wait_cite(q, office->began);
        return wait_format(q, ". %s won term %" PRIu64 " at %s", wait_name(q, office->leader),
                           office->term, wait_instant(q, office->began->at_us));
    }
    return o->unreached ? wait_format(q, ". %s was the leader", wait_name(q, o->unreached))
                        : "";
}

static void say_span(inquiry *q, const trace_outage *o, const char *rank)
{
    wait_cite(q, o->began);
    wait_cite(q, o->last);
    wait_cover(q, o->gap->began, o->gap->ended);
    const char *end = wait_instant(q, o->gap->ended);
    if (o->gap->ended_by && trace_verb(o->last) == SIM_VERB_LOAD)
        end = wait_format(q, "%s at %s", wait_command_words(q, o->last), end);
    else if (!o->gap->is_served)
        end = wait_format(q, "the end at %s", end);
    wait_say(q, WAIT_DETAIL, "no %s%s%s succeeded from %s to %s%s%s",
             trace_request_noun(o->client), *o->client->name ? " of " : "", o->client->name,
             wait_instant(q, o->gap->began), end, rank, leader_words(q, o));
}

/* ---- what no leg shows ---- */

static void say_skipped_time(inquiry *q, const sim_gap *gap)
{
    if (gap->skipped && gap->skipped_by)
        wait_say(q, WAIT_DETAIL,
                 "skipped time counts as an outage, from %s on; let time flow instead, as with "
                 "`await leader within 1min`",
                 wait_command_words(q, &q->t->events[gap->skipped_by - 1]));
}

/* ---- the way back to the fault ---- */

static bool disturbs(const trace_event *e)
{
    static const bool verbs[SIM_VERB_COUNT] = {
        [SIM_VERB_ADD] = true,       [SIM_VERB_DELAY] = true,       [SIM_VERB_DEMOTE] = true,
        [SIM_VERB_DROP] = true,      [SIM_VERB_ELECT] = true,       [SIM_VERB_HEARTBEAT] = true,
        [SIM_VERB_PROMOTE] = true,   [SIM_VERB_RECONFIGURE] = true, [SIM_VERB_REMOVE] = true,
        [SIM_VERB_STEP_DOWN] = true, [SIM_VERB_TIMEOUT] = true,     [SIM_VERB_TRANSFER] = true,
    };
    return verbs[trace_verb(e)];
}

static bool sets_fault(const trace_model *m, uint64_t seq, const trace_event *command)
{
    for (const trace_fault_span *f = NULL;
         (f = trace_model_fault_during(m, command->seq, seq, f));)
        if (f->command == command)
            return true;
    return disturbs(command);
}

const trace_event *wait_named_fault(const inquiry *q)
{
    for (const trace_waiting_line *x = q->sentences; x < q->sentences + q->sentences_n; x++) {
        const trace_event *found = NULL;
        for (uint32_t i = x->events_n; i--;) {
            const trace_event *command = wait_command_at(q->t, &q->t->events[x->events[i] - 1]);
            if (!command || !wait_has_cited_line(q, command->line) ||
                !sets_fault(q->model, q->seq, command))
                continue;
            if (command->line == x->first_shown)
                return command;
            found = found ? found : command;
        }
        if (found)
            return found;
    }
    return NULL;
}

void wait_add_to_trail(trace_trail *trail, const trace_event *e)
{
    if (e && trail->n < TRACE_TRAIL_MAX && (!trail->n || e->seq < trail->at[trail->n - 1]))
        trail->at[trail->n++] = e->seq;
}

/* The same for an event of any time. */
static void insert_into_trail(trace_trail *trail, const trace_event *e)
{
    uint32_t i = 0;
    while (e && i < trail->n && trail->at[i] > e->seq)
        i++;
    if (!e || trail->n == TRACE_TRAIL_MAX || (i < trail->n && trail->at[i] == e->seq))
        return;
    memmove(trail->at + i + 1, trail->at + i, (trail->n++ - i) * sizeof *trail->at);
    trail->at[i] = e->seq;
}

trace_trail trace_trail_of_reason(const trace_model *m, uint64_t seq, const trace_waiting *why)
{
    enum { FAULTS_MAX = 4 };
    const trace *t = trace_model_trace(m);
    const trace_event *e = trace_event_numbered(t, seq);
    const uint64_t change = trace_reason(t, e);
    /* If a crash has decided it and no time has passed since, no other fault has had an effect.
     */
    if (change && t->events[change - 1].kind == SIM_EVENT_CRASH &&
        t->events[change - 1].at_us == e->at_us)
        return (trace_trail){{change}, 1};
    trace_trail trail = {0};
    for (const trace_waiting_line *x = why->lines; x < why->lines + why->lines_n; x++) {
        for (uint32_t i = 0; i < x->events_n && trail.n < FAULTS_MAX; i++) {
            const trace_event *command = wait_command_at(t, &t->events[x->events[i] - 1]);
            if (command && wait_shows_line(x, 1, command->line) &&
                trace_verb(command) != SIM_VERB_ELECT && sets_fault(m, seq, command))
                insert_into_trail(&trail, command);
        }
    }
    while (trail.n > 1 && trace_verb(&t->events[trail.at[trail.n - 1] - 1]) == SIM_VERB_TIMEOUT)
        trail.n--; /* like `elect`, it has only set the stage */
    const uint64_t fault = trail.n ? trail.at[0] : seq;
    if (change > fault) {
        const trace_event *x = &t->events[change - 1];
        insert_into_trail(&trail, x);
        if (x->kind == SIM_EVENT_RESPONSE && x->cause > fault)
            insert_into_trail(&trail, &t->events[x->cause - 1]);
    }
    for (uint32_t i = why->lines_n;
         i-- && trail.n + 1 < TRACE_TRAIL_STOPS;) { /* one stop for each sentence */
        const trace_waiting_line *x = &why->lines[i];
        const uint64_t latest = x->events_n ? x->events[x->events_n - 1] : 0;
        if (latest > fault && latest < seq && t->events[latest - 1].cause != fault)
            insert_into_trail(&trail, &t->events[latest - 1]);
    }
    return trail;
}

void wait_add_leg_to_trail(trace_trail *trail, const trace_path_leg *leg,
                           const trace_event *fault)
{
    wait_add_to_trail(trail, leg->evidence > fault ? leg->evidence : NULL);
    wait_add_to_trail(trail, leg->send > fault ? leg->send : NULL);
    wait_add_to_trail(trail, leg->request > fault ? leg->request : NULL);
}

/* The office whose end the story tells first, or NULL. */
static const trace_office *ended_office(const inquiry *q)
{
    for (const trace_waiting_line *x = q->sentences; x < q->sentences + q->sentences_n; x++)
        for (uint32_t i = 0; i < x->events_n; i++)
            for (const trace_office *o = trace_latest_office(q->account); o; o = o->previous)
                if (wait_seq(o->ended) == x->events[i] && x->is_row)
                    return o;
    return NULL;
}

/* The command whose fault has held the requests up for longer than all elections, if the story
 * names it; else NULL. */
static const trace_event *main_fault(const inquiry *q, const trace_path *path,
                                     const trace_delay *d)
{
    sim_us elections_us = 0;
    for (const trace_path_leg *leg = path->legs; leg < path->legs + path->legs_n; leg++)
        elections_us += leg->kind == TRACE_LEG_ELECTION ? trace_leg_us(leg) : 0;
    const trace_event *command = wait_command_at(q->t, trace_fault_origin(&d->leg.fault));
    return command && wait_has_cited_line(q, command->line) &&
                   sets_fault(q->model, q->seq, command) && d->us > elections_us
               ? command
               : NULL;
}

/* An outage may begin with an event that only happens at the same time, such as the request of
 * another client.  Returns the first event of its own client instead, if there is one. */
static const trace_event *own_beginning(const trace *t, const trace_outage *o)
{
    const bool has_asked =
        o->gap->turns_n && o->client->turns[o->gap->first_turn].fate < SIM_TURN_NO_LEADER;
    for (const trace_event *e = o->began; has_asked && e < o->last; e++)
        if (trace_is_event_of(t, e, o->client))
            return e;
    return o->began;
}

/* It begins within the outage, as early as the fault shows. */
static void find_trail(const inquiry *q, const trace_outage *o, const trace_path *path,
                       const trace_event *load, trace_trail *trail)
{
    const trace_event *first = wait_named_fault(q);
    trace_delays delays;
    trace_delays_of_path(path, 0, &delays);
    const trace_event *longest = delays.n ? main_fault(q, path, delays.at) : NULL;
    const trace_event *fault = longest ? longest : first;
    const trace_path_leg *victim = NULL; /* the first leg that it has delayed */
    for (const trace_delay *d = delays.at; fault && d < delays.at + delays.n; d++)
        if (trace_fault_origin(&d->leg.fault)->line == fault->line &&
            (!victim || d->leg.began < victim->began))
            victim = &d->leg;
    const trace_office *office = fault == first ? ended_office(q) : NULL;
    /* The write that was under way when the leader fell is not what took the time. */
    if (office && victim && victim->began < office->ended &&
        trace_leg_us(victim) * WAIT_SMALL_SHARE >= sim_gap_length(o->gap))
        office = NULL;
    const trace_event *onset = office                               ? office->ended
                               : victim && victim->evidence > fault ? victim->evidence
                                                                    : fault;
    wait_add_to_trail(
        trail, onset && onset >= o->began && onset < o->last ? onset : own_beginning(q->t, o));
    if (office) {
        wait_add_to_trail(trail, office->ended);
        if (office->end == TRACE_OFFICE_HIGHER_TERM)
            wait_add_to_trail(trail, office->because);
        if (office->rival && (!fault || office->rival->began > fault))
            wait_add_to_trail(trail, office->rival->began);
    } else if (victim) {
        wait_add_leg_to_trail(trail, victim, fault);
    }
    wait_add_to_trail(trail, fault || office ? fault : load);
    for (const trace_delay *d = q->delays.at; d < q->delays.at + q->delays.n; d++) {
        const trace_event *origin = trace_fault_origin(&d->leg.fault);
        if (wait_has_cited_line(q, origin->line) && d->us * 2 >= sim_gap_length(o->gap) &&
            (!longest || origin < longest))
            insert_into_trail(trail, wait_command_at(q->t, origin));
    }
}

/* ---- the whole ---- */

wait_subject wait_subject_of(const sim_service_client *client, const trace_event *load)
{
    return (wait_subject){trace_request_noun(client), *client->name ? client->name : "the load",
                          load};
}

void wait_tell_outage(inquiry *q, const trace_outage *o, const char *rank, trace_trail *trail)
{
    const sim_turn *first = o->gap->turns_n ? &o->client->turns[o->gap->first_turn] : NULL;
    const wait_subject subject =
        wait_subject_of(o->client, first ? &q->t->events[first->command - 1] : NULL);
    trace_path path;
    trace_path_of_outage(q->model, o, &path);
    say_span(q, o, rank);
    const uint32_t before = q->sentences_n;
    wait_tell_path(q, &subject, &path);
    say_skipped_time(q, o->gap);
    find_trail(q, o, &path, subject.load, trail);
    if (q->sentences_n == before)
        wait_say(q, WAIT_DETAIL, "the cause is unknown");
    trace_path_free(&path);
}

void wait_tell_slow_request(inquiry *q, const sim_service_client *client, const sim_turn *turn,
                            trace_trail *trail)
{
    const trace_event *request = &q->t->events[turn->request - 1];
    const wait_subject subject = wait_subject_of(client, &q->t->events[turn->command - 1]);
    trace_path path;
    trace_path_of_turn(q->model, client, turn, q->seq, &path);
    wait_tell_path(q, &subject, &path);
    wait_add_to_trail(trail, request);
    wait_add_to_trail(trail, wait_named_fault(q));
    trace_path_free(&path);
}
