/* trails.c - finds the trail of a failure: the events at which the debugger stops on its way
 * back to the fault, the latest first.  For example: n1 steps down, a higher term reaches n1,
 * n3 campaigns, `cut n1 n3`. */
#include "traces/reason.h"
#include "traces/waiting/inquiry.h"
#include "traces/waiting/path_rows.h"

/* Whether a trail counts the command as a fault, although it leaves none in force. */
static bool disturbs(const trace_event *e)
{
    static const bool verbs[SIM_VERB_COUNT] = {
        [SIM_VERB_ADD] = true,       [SIM_VERB_DELAY] = true,       [SIM_VERB_DEMOTE] = true,
        [SIM_VERB_DROP] = true,      [SIM_VERB_ELECT] = true,       [SIM_VERB_HEARTBEAT] = true,
        [SIM_VERB_PROMOTE] = true,   [SIM_VERB_RECONFIGURE] = true, [SIM_VERB_REMOVE] = true,
        [SIM_VERB_STEP_DOWN] = true, [SIM_VERB_TIMEOUT] = true,     [SIM_VERB_TRANSFER] = true,
        [SIM_VERB_IGNORE] = true,    [SIM_VERB_REFUSE] = true,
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
    for (const trace_waiting_line *sentence = q->sentences;
         sentence < q->sentences + q->sentences_n; sentence++) {
        const trace_event *found = NULL;
        for (uint32_t i = sentence->events_n; i--;) {
            const trace_event *command =
                wait_command_at(q->t, &q->t->events[sentence->events[i] - 1]);
            if (!command || !wait_has_cited_line(q, command->line) ||
                !sets_fault(q->model, q->seq, command))
                continue;
            if (command->line == sentence->first_shown)
                return command;
            if (!found)
                found = command;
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
    /* The last event that has changed what the expectation asks of its first node or
     * request. */
    const uint64_t change = trace_reason(t, e);
    /* If a crash has decided it and no time has passed since, no other fault has had an effect.
     */
    if (change && t->events[change - 1].kind == SIM_EVENT_CRASH &&
        t->events[change - 1].at_us == e->at_us)
        return (trace_trail){{change}, 1};
    trace_trail trail = {0};
    for (const trace_waiting_line *sentence = why->lines; sentence < why->lines + why->lines_n;
         sentence++) {
        for (uint32_t i = 0; i < sentence->events_n && trail.n < FAULTS_MAX; i++) {
            const trace_event *command =
                wait_command_at(t, &t->events[sentence->events[i] - 1]);
            if (command && wait_shows_line(sentence, 1, command->line) &&
                trace_verb(command) != SIM_VERB_ELECT && sets_fault(m, seq, command))
                insert_into_trail(&trail, command);
        }
    }
    while (trail.n > 1 && trace_verb(&t->events[trail.at[trail.n - 1] - 1]) == SIM_VERB_TIMEOUT)
        trail.n--; /* like `elect`, it has only set the stage */
    const uint64_t fault = trail.n ? trail.at[0] : seq;
    if (change > fault) {
        const trace_event *changing = &t->events[change - 1];
        insert_into_trail(&trail, changing);
        if (changing->kind == SIM_EVENT_RESPONSE && changing->cause > fault)
            insert_into_trail(&trail, &t->events[changing->cause - 1]);
    }
    /* While there is room, each sentence adds its latest event, if that lies between the latest
     * fault and the failure, and is not that fault's direct effect. */
    for (uint32_t i = why->lines_n; i-- && trail.n + 1 < TRACE_TRAIL_STOPS;) {
        const trace_waiting_line *sentence = &why->lines[i];
        const uint64_t latest =
            sentence->events_n ? sentence->events[sentence->events_n - 1] : 0;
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
    for (const trace_waiting_line *sentence = q->sentences;
         sentence < q->sentences + q->sentences_n; sentence++)
        for (uint32_t i = 0; i < sentence->events_n; i++)
            for (const trace_office *o = trace_latest_office(q->account); o; o = o->previous)
                if (wait_seq(o->ended) == sentence->events[i] && sentence->is_row)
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
    if (!o->gap->turns_n)
        return o->began;
    const sim_turn_fate fate = o->client->turns[o->gap->first_turn].fate;
    if (fate != SIM_TURN_UNDER_WAY && fate != SIM_TURN_SERVED && fate != SIM_TURN_FAILED)
        return o->began; /* the first turn has asked no node */
    for (const trace_event *e = o->began; e < o->last; e++)
        if (trace_is_event_of(t, e, o->client))
            return e;
    return o->began;
}

/* The first leg that this command's fault has delayed, or NULL. */
static const trace_path_leg *first_delayed_leg(const trace_delays *delays,
                                               const trace_event *fault)
{
    const trace_path_leg *first = NULL;
    for (const trace_delay *d = delays->at; d < delays->at + delays->n; d++)
        if (trace_fault_origin(&d->leg.fault)->line == fault->line &&
            (!first || d->leg.began < first->began))
            first = &d->leg;
    return first;
}

/* The trail leads to the fault of main_fault(), or else to the first that the story names.
 * Unless those are two faults, it goes through the end of an office if a row tells one.
 * Otherwise it goes through the leg that the fault has delayed.  It begins within the outage,
 * as early as the fault shows. */
void wait_find_outage_trail(const inquiry *q, const trace_outage *o, const trace_path *path,
                            const trace_event *load, trace_trail *trail)
{
    const trace_event *first_named = wait_named_fault(q);
    trace_delays delays;
    trace_delays_of_path(path, 0, &delays);
    const trace_event *longest = delays.n ? main_fault(q, path, delays.at) : NULL;
    const trace_event *fault = longest ? longest : first_named;
    const trace_path_leg *delayed = fault ? first_delayed_leg(&delays, fault) : NULL;
    const trace_office *office = fault == first_named ? ended_office(q) : NULL;
    /* A leg that began before the office ended wins, unless it took only a small share. */
    if (office && delayed && delayed->began < office->ended &&
        trace_leg_us(delayed) * WAIT_SMALL_SHARE >= sim_gap_length(o->gap))
        office = NULL;
    const trace_event *first_sign = fault;
    if (office)
        first_sign = office->ended;
    else if (delayed && delayed->evidence > fault)
        first_sign = delayed->evidence;
    const bool is_within = first_sign && first_sign >= o->began && first_sign < o->last;
    wait_add_to_trail(trail, is_within ? first_sign : own_beginning(q->t, o));
    if (office) {
        wait_add_to_trail(trail, office->ended);
        if (office->end == TRACE_OFFICE_HIGHER_TERM)
            wait_add_to_trail(trail, office->because);
        if (office->rival && (!fault || office->rival->began > fault))
            wait_add_to_trail(trail, office->rival->began);
    } else if (delayed) {
        wait_add_leg_to_trail(trail, delayed, fault);
    }
    wait_add_to_trail(trail, fault || office ? fault : load);
    /* A named fault that has held up the elections for half of the outage is a stop too, unless
     * it came after that of main_fault(). */
    for (const trace_delay *d = q->delays.at; d < q->delays.at + q->delays.n; d++) {
        const trace_event *origin = trace_fault_origin(&d->leg.fault);
        if (wait_has_cited_line(q, origin->line) && d->us * 2 >= sim_gap_length(o->gap) &&
            (!longest || origin < longest))
            insert_into_trail(trail, wait_command_at(q->t, origin));
    }
}
