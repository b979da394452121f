/* idle_voters.c - explains why servers that could win an election start none.
 *
 * A server that grants its vote restarts its election timer (thesis 3.4).  So a candidate that
 * cannot hear the replies, and campaigns again and again, keeps all the others from
 * campaigning:
 *
 *     n2 does not hear n1 and n3 (cut, line 3).
 *     n1 and n3 gave 24 votes to n2, whose campaigns restart their election timers.
 *
 * The path of such a voter to a quorum is free, so following only its own calls finds no fault.
 */
#include "traces/model/elections/quiet_timers.h"
#include "traces/waiting/inquiry.h"

/* The servers whose timers are quiet for one reason. */
typedef struct quiet_group {
    sim_set servers, senders;
    uint64_t count;
} quiet_group;

static quiet_group group_of(inquiry *q, const trace_quiet_timer *timers, sim_set servers,
                            trace_quiet_reason reason)
{
    quiet_group g = {0};
    for (sim_id id = 0; (id = sim_next(servers, id));) {
        if (timers[id].reason != reason ||
            !sim_has(wait_voters(q, id), id)) /* a learner never campaigns */
            continue;
        wait_cite(q, timers[id].shown);
        g.servers |= sim_one(id);
        g.senders |= timers[id].senders;
        g.count += timers[id].count;
    }
    return g;
}

static void say_content_followers(inquiry *q, quiet_group g)
{
    q->has_content_followers = true;
    wait_say(q, WAIT_DETAIL, "%s still %s %s, and so %s no election", wait_names(q, g.servers),
             wait_verb(g.servers, "hears", "hear"),
             sim_count(g.senders) == 1 ? wait_names(q, g.senders) : "a leader",
             wait_verb(g.servers, "starts", "start"));
}

static void say_busy_voters(inquiry *q, quiet_group g)
{
    wait_say(q, WAIT_COUNTED, "%s gave %s to %s, whose campaigns restart %s",
             wait_names(q, g.servers), wait_counted(q, g.count, "vote"),
             wait_names(q, g.senders),
             wait_verb(g.servers, "its election timer", "their election timers"));
    wait_blame(q, g.senders, WAIT_STOPS);
    wait_name_campaigns(q, g.senders);
}

static void say_refusing_voters(inquiry *q, quiet_group g)
{
    wait_say(q, WAIT_COUNTED,
             "%s refused %s of %s and never campaigned; each had a new term, with which some "
             "engines restart the election timer%s",
             wait_names(q, g.servers), wait_counted(q, g.count, "vote request"),
             wait_names(q, g.senders),
             wait_option(q, TRACE_OPTION_election_timeout, g.servers | g.senders));
    for (sim_id id = 0; (id = sim_next(g.senders, id));)
        wait_say_objections(q, id);
}

sim_set wait_say_quiet_timers(inquiry *q, sim_set idle, uint64_t since)
{
    static void (*const say[])(inquiry *, quiet_group) = {
        [TRACE_QUIET_LEADER] = say_content_followers,
        [TRACE_QUIET_VOTES] = say_busy_voters,
        [TRACE_QUIET_REFUSALS] = say_refusing_voters,
    };
    if (!idle || !q->timers_run)
        return 0;
    trace_quiet_timer timers[SIM_NODES_MAX + 1];
    for (sim_id id = 0; (id = sim_next(q->running, id));)
        timers[id] = trace_why_timer_is_quiet(q->account, id, since);
    sim_set told = 0;
    /* A recording may omit events, so it never shows that nothing else has happened. */
    const trace_quiet_reason last = q->t->foreign ? TRACE_QUIET_LEADER : TRACE_QUIET_REFUSALS;
    for (trace_quiet_reason reason = TRACE_QUIET_LEADER; reason <= last; reason++) {
        /* The alternatives of an `or` share a sentence about a candidate, if it has them all.
         */
        const sim_set servers = q->running & (reason == TRACE_QUIET_LEADER ? idle : q->all);
        const quiet_group g = group_of(q, timers, servers, reason);
        if (g.servers & idle)
            say[reason](q, g);
        wait_drop_citations(q);
        told |= g.servers & idle;
    }
    return told;
}

/* How long the timers have had since this event. */
static const char *patience_words(inquiry *q, uint64_t since)
{
    const uint64_t waited = q->now_us - (since ? q->t->events[since - 1].at_us : 0);
    if (wait_took_no_time(q))
        return wait_format(q, ": `%.*s` (%s) has let no time pass",
                           SIM_SHORTENED(q->command->as->text.text, 60),
                           wait_place(q, q->command));
    if (!q->timers_run || !waited)
        return "";
    const trace_event *start = trace_event_numbered(q->t, since);
    const bool is_of_line = start && !trace_lets_time_flow(wait_command_at(q->t, start));
    return wait_format(q, " within %s of %s%s", wait_time(q, waited),
                       !start                      ? "the start"
                       : is_of_line && start->line ? wait_format(q, "line %u", start->line)
                                                   : wait_event(q, since),
                       wait_option(q, TRACE_OPTION_election_timeout, q->idle));
}

/* Each alternative of an `or` asks about its own server, and all share one sentence. */
void wait_say_no_election(inquiry *q, sim_set idle, uint64_t since)
{
    if (q->idle_sentence)
        wait_retract(q, q->idle_sentence);
    q->idle |= idle;
    bool has_campaigned = false;
    for (sim_id id = 0; (id = sim_next(q->idle, id));)
        has_campaigned |= wait_elector(q, id)->campaign != NULL;
    q->idle_sentence = wait_format(q, "%s %s not started %s election%s", wait_names(q, q->idle),
                                   wait_verb(q->idle, "has", "have"),
                                   has_campaigned ? "a new" : "an", patience_words(q, since));
    wait_say(q, WAIT_DETAIL, "%s", q->idle_sentence);
}
