/* leader_history.c - finds the times in which an imported cluster had no leader, or in which
 * its logs do not show one.
 *
 * The events are read once. After each line, the cluster is in one of three states: a leader is
 * known, a majority provably follows none, or neither is known. The times in the last two
 * states become periods. For example, if the leader n1 stops and n2 campaigns, two of three
 * voters follow no leader, and a proven period lasts from then until n2 wins.
 *
 * A server's state is known only between two of its own lines. After its last line it may do
 * anything, unless that line is a stop (see expire_stops()). Within its log, it follows no
 * leader while
 *
 *   - it campaigns or is down, because every format logs the end of these states, unless that
 *     line may be late (see returns_unseen);
 *   - it has lost its leader, in a format that logs each new one;
 *   - it is in a term whose winner still campaigns;
 *   - the logs of all voters show that only servers of lower terms lead, or none.
 *
 * A long silence in its log can void that, and so can a leader that it may follow unseen (see
 * following_none()).  That a follower has voted or lost its leader otherwise proves nothing
 * about the time after that line, because most libraries begin to follow a leader without
 * logging it. */
#include "traces/model/server_logs/leader_history.h"

#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "sim/quorum.h"
#include "traces/model/server_logs/origin.h"
#include "traces/model/server_logs/voter_evidence.h"

#include <assert.h>
#include <stdlib.h>

enum {
    /* A server without a leader logs each timeout. After a longer silence, lines are missing.
     */
    SILENCE_US_MAX = 60 * 1000 * 1000,
    CAMPAIGN_EVENTS_MAX = 4, /* from a timeout to the role that it causes */
    ASSUMED_VOTERS_MIN = 3,
};

typedef struct server_state {
    const trace_event *last, *next; /* in its own log; NULL: there is none */
    const trace_event *campaign;    /* its latest since the latest leadership began */
    uint64_t term;                  /* it is at least in this term */
    uint64_t down_us;               /* its stop, or a later report that it is unreachable */
} server_state;

typedef struct sweep {
    trace_leader_history *history;
    size_t capacity, first_period; /* first_period: of the current cluster */
    bool in_period;                /* the last period has not ended yet */
    const trace_event *end;        /* follows the cluster's last event */
    size_t begun;                  /* leaderships */
    const trace_leadership *current;
    voter_evidence voters;
    uint64_t longest_campaign_us;
    server_state servers[SIM_NODES_MAX + 1];
    /* Sets of servers. First, how far their own logs reach. */
    sim_set logged;     /* have an own line in this cluster */
    sim_set covered;    /* are between two of their lines */
    sim_set restarting; /* their next line is a start, so they may be down already */
    sim_set silent;     /* their next line is too far from their last */
    /* Their roles. Each server is in at most one of these, and in none if its role is unknown.
     */
    sim_set leading, following, campaigning, down;
    /* What else their logs show. `refused` and `unsure` matter only while they campaign. */
    sim_set exact_term; /* their `term` is current, and not only a lower bound */
    sim_set awaiting;   /* have no leader until their log names one */
    sim_set refused;    /* got a refusal in their latest campaign */
    sim_set unsure;     /* their campaign may have ended before the line that says so */
    /* Their relation to the current leader. These sets start anew with each leadership. */
    sim_set deserted;   /* have left it, for example by a campaign or a stop */
    sim_set may_follow; /* may follow it unseen; empty unless its election is logged */
    sim_set unlisted;   /* are missing in its latest list of voters */
    sim_set without;    /* of the state after the previous line */
} sweep;

static void put_in(sim_set *set, sim_set servers, bool inside)
{
    *set = inside ? *set | servers : *set & ~servers;
}

/* ---- reading events ---- */

static const trace_event *next_own(const sweep *s, const trace_event *e, sim_id id)
{
    while (e < s->end && (e->node_id != id || !trace_is_own(e)))
        e++;
    return e < s->end ? e : NULL;
}

static void advance_log(sweep *s, const trace_event *e)
{
    const sim_set own = sim_one(e->node_id);
    const trace_event *next = next_own(s, e + 1, e->node_id);
    const bool restarts = next && next->kind == SIM_EVENT_RESTART;
    s->servers[e->node_id].last = e;
    s->servers[e->node_id].next = next;
    put_in(&s->covered, own, next != NULL);
    put_in(&s->restarting, own, restarts);
    put_in(&s->silent, own, next && !restarts && next->at_us - e->at_us > SILENCE_US_MAX);
}

static bool starts_campaign(const sweep *s, const trace_event *timer)
{
    const trace_event *e = timer;
    for (int i = 0; i < CAMPAIGN_EVENTS_MAX && e && e->kind != SIM_EVENT_ROLE; i++)
        e = next_own(s, e + 1, timer->node_id);
    return e && trace_campaigns(e) && e->at_us - timer->at_us <= TRACE_PROMPT_US;
}

/* `role` is one of the four sets of roles, or NULL for an unknown role. */
static void set_role(sweep *s, sim_set server, sim_set *role)
{
    s->leading &= ~server;
    s->following &= ~server;
    s->campaigning &= ~server;
    s->down &= ~server;
    if (role)
        *role |= server;
}

/* The next leadership, if its own log shows its election. */
static const trace_leadership *next_election(const sweep *s)
{
    if (s->begun == s->history->leaderships_n)
        return NULL;
    const trace_leadership *l = &s->history->leaderships[s->begun];
    const bool is_newer = !s->current || !l->term || l->term > s->current->term;
    return l->began < s->end && trace_was_elected(l) && is_newer ? l : NULL;
}

/* Whether the next event, which must exist, comes from another line. */
static bool ends_line(const trace_event *e)
{
    return e[1].at_us != e->at_us || !e->origin || !e[1].origin ||
           strcmp(e[1].origin->source, e->origin->source) != 0;
}

/* hashicorp/raft handles a heartbeat beside its main goroutine. A candidate then follows the
 * sender at once, but logs that only when the main goroutine wakes up, in a line that already
 * names the leader. Returns whether this campaign ends in such a line. If that leader has
 * logged its election meanwhile, the election bounds the time instead. */
static bool returns_unseen(const sweep *s, const trace_event *campaign)
{
    const trace_event *role = next_own(s, campaign + 1, campaign->node_id);
    while (role && role->kind != SIM_EVENT_ROLE && role->kind != SIM_EVENT_RESTART)
        role = next_own(s, role + 1, campaign->node_id);
    if (!role || role->kind != SIM_EVENT_ROLE || role->as->role.to != SIM_FOLLOWER)
        return false;
    const trace_leadership *next = next_election(s);
    for (const trace_event *e = role; e + 1 < s->end && !ends_line(e); e++)
        if (e[1].node_id == role->node_id && e[1].delta->changed & SIM_STATE_LEADER &&
            e[1].delta->leader)
            return !next || next->began > role || next->leader != e[1].delta->leader;
    return false;
}

static void begin_campaign(sweep *s, const trace_event *e)
{
    const sim_set own = sim_one(e->node_id);
    const trace_event *previous = s->servers[e->node_id].campaign;
    const uint64_t interval_us = previous ? e->at_us - previous->at_us : 0;
    if (interval_us > s->longest_campaign_us && interval_us <= SILENCE_US_MAX)
        s->longest_campaign_us = interval_us;
    s->servers[e->node_id].campaign = e;
    set_role(s, own, &s->campaigning);
    s->deserted |= own;
    s->refused &= ~own;
    s->may_follow &= ~own;
    put_in(&s->unsure, own, e->kind == SIM_EVENT_ROLE && returns_unseen(s, e));
}

static void read_role(sweep *s, const trace_event *e)
{
    const sim_set own = sim_one(e->node_id);
    if (trace_campaigns(e)) {
        begin_campaign(s, e);
    } else if (e->as->role.to == SIM_LEADER) {
        set_role(s, own, &s->leading);
        s->awaiting &= ~own;
    } else {
        /* Only a refusal or the leader ends a campaign within the leader's term. */
        const sim_set unrefused_candidates = s->campaigning & ~s->refused;
        if (s->current && sim_has(unrefused_candidates & s->exact_term, e->node_id) &&
            s->servers[e->node_id].term == s->current->term)
            s->deserted &= ~own;
        set_role(s, own, &s->following);
    }
}

static void read_note(sweep *s, const trace_event *e)
{
    const sim_set own = sim_one(e->node_id);
    const trace_leader_history *h = s->history;
    if (trace_observes(e, SIM_OBSERVED_NO_LEADER)) {
        if (own & s->leading)
            return;
        /* Such a note may hold only for an instant.  It says more if the format logs each new
         * leader, or if it names the lost one. */
        const bool lasts_until_named = e->as->text.lasts;
        const bool names_lost_leader = e->as->text.peer != 0;
        /* After a timeout, only the campaign shows how long it has none. */
        const bool times_out = e + 1 < s->end && !ends_line(e) && e[1].kind == SIM_EVENT_TIMER;
        if (lasts_until_named || times_out)
            put_in(&s->awaiting, own, lasts_until_named);
        if (lasts_until_named || names_lost_leader)
            s->deserted |= own;
    } else if (e->delta->changed & SIM_STATE_LEADER && e->delta->leader) {
        s->awaiting &= ~own;
        if (own & s->campaigning)
            set_role(s, own, &s->following);
        put_in(&s->deserted, own, !s->current || s->current->leader != e->delta->leader);
    } else if (trace_observes(e, SIM_OBSERVED_LOG_GREW) && h->periods_n > s->first_period + 1) {
        /* The note comes after the growth.  If an unknown time leads straight into the latest
         * period, the log may have grown then. */
        trace_period *before = &h->periods[h->periods_n - 2];
        if (before->until == before[1].from && !before->proven && !before->without)
            before->growth = e;
    }
}

/* A log that ends with a stop may lack the restart. Another log can show that. */
static void read_contact(sweep *s, const trace_event *e, sim_id id)
{
    if (id && sim_has(s->down & ~s->covered, id) && s->servers[id].last &&
        e->at_us - s->servers[id].last->at_us > TRACE_PROMPT_US)
        set_role(s, sim_one(id), NULL);
}

/* Its restart may also be in a file that was not given. So such a stop proves nothing after a
 * while, unless others keep missing the server or the time without a leader has begun. */
static void expire_stops(sweep *s, const trace_event *e)
{
    const trace_leader_history *h = s->history;
    const bool is_proven = s->in_period && h->periods[h->periods_n - 1].proven;
    if (!is_proven) {
        for (sim_id id = 0; (id = sim_next(s->down & ~s->covered, id));)
            if (e->at_us - s->servers[id].down_us > SILENCE_US_MAX)
                set_role(s, sim_one(id), NULL);
    }
    if (e->kind == SIM_EVENT_CRASH)
        s->servers[e->node_id].down_us = e->at_us;
    else if (trace_observes(e, SIM_OBSERVED_UNREACHABLE))
        s->servers[e->as->text.peer].down_us = e->at_us;
}

static void read_term(sweep *s, const trace_event *e)
{
    const sim_set own = sim_one(e->node_id);
    server_state *server = &s->servers[e->node_id];
    if (e->kind == SIM_EVENT_RESTART)
        server->term = 0;
    if (e->kind == SIM_EVENT_RESTART ||
        (e->kind == SIM_EVENT_ROLE && e->origin && e->origin->term_unknown))
        s->exact_term &= ~own;
    if (!(e->delta->changed & SIM_STATE_TERM))
        return;
    server->term = e->delta->term;
    s->exact_term |= own;
    if (s->current && s->current->term && server->term > s->current->term) {
        s->deserted |= own;
        s->may_follow &= ~own;
    }
}

static void read_event(sweep *s, const trace_event *e)
{
    const sim_set own = sim_one(e->node_id);
    voters_read(&s->voters, e);
    expire_stops(s, e);
    read_term(s, e);
    if (trace_is_own(e))
        advance_log(s, e);
    else
        read_contact(s, e, e->node_id);
    if (e->kind == SIM_EVENT_ROLE) {
        read_role(s, e);
    } else if (e->kind == SIM_EVENT_TIMER && starts_campaign(s, e)) {
        begin_campaign(s, e);
    } else if (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART) {
        set_role(s, own, e->kind == SIM_EVENT_CRASH ? &s->down : &s->following);
        s->deserted |= own;
    } else if (e->kind == SIM_EVENT_CONFIG && s->current && s->current->leader == e->node_id) {
        s->unlisted = e->as->config.now.voters ? ~e->as->config.now.voters : 0;
    } else if (e->kind == SIM_EVENT_DELIVER && trace_envelope_of(e)->answer == TRACE_NO) {
        s->refused |= own;
    } else if (trace_observes(e, SIM_OBSERVED_REACHABLE)) {
        read_contact(s, e, e->as->text.peer);
    } else if (e->kind == SIM_EVENT_NOTE) {
        read_note(s, e);
    }
}

static void begin_leadership(sweep *s, const trace_leadership *l)
{
    if (l->is_late)
        return;
    s->current = l;
    s->deserted = s->unlisted = 0;
    s->may_follow = trace_was_elected(l) ? ~(sim_set)0 : 0;
    s->longest_campaign_us = 0;
    for (sim_id id = 0; (id = sim_next(s->logged, id));)
        s->servers[id].campaign = NULL;
    /* An election shows that these servers run again, or are no longer voters. */
    if (trace_was_elected(l) && voters_have_majority(&s->voters, s->down))
        s->down = 0;
}

/* ---- the three states ---- */

static bool has_leadership(const sweep *s, const trace_event *now)
{
    return s->current && (!s->current->ended || s->current->ended > now ||
                          s->current->reason == TRACE_CLUSTER_ENDED);
}

/* The servers whose own logs show that they follow no leader. Here and below, `covered` are the
 * servers whose state counts as known: the sweep's own set, or another at the end of the logs.
 */
static sim_set following_none(const sweep *s, const trace_event *now, sim_set covered)
{
    const sim_set may_have_returned = s->campaigning & s->unsure;
    sim_set none = (s->campaigning | s->awaiting) & ~may_have_returned;
    /* A follower in the term of the next winner has no leader while that one still campaigns.
     */
    const trace_leadership *next = next_election(s);
    if (next && next->term && sim_has(s->campaigning, next->leader))
        for (sim_id id = 0; (id = sim_next(s->following & s->exact_term & covered, id));)
            if (s->servers[id].term == next->term)
                none |= sim_one(id);
    if (has_leadership(s, now))
        none &= ~s->may_follow;
    return (none & covered & ~s->silent) | s->down;
}

/* With the logs of all servers that could lead, a follower may have none left to follow. That
 * is so if nobody leads, or if it is in a higher term than all who do. */
static bool leaders_lack_followers(const sweep *s, const trace_event *now, sim_set covered,
                                   sim_set none)
{
    const sim_set could_lead = voters_all_candidates(&s->voters);
    const sim_set with_known_role =
        s->down | (covered & (s->leading | s->following | s->campaigning));
    if (!could_lead || (could_lead | s->leading) & ~with_known_role)
        return false; /* a leader may exist that no log shows */
    if (s->leading & ~s->exact_term)
        return false; /* a leader's term may be higher than it seems */
    uint64_t highest_led_term = 0;
    for (sim_id id = 0; (id = sim_next(s->leading, id));)
        if (s->servers[id].term > highest_led_term)
            highest_led_term = s->servers[id].term;
    for (sim_id id = 0; (id = sim_next(could_lead & ~s->leading & ~s->down, id));) {
        const server_state *server = &s->servers[id];
        if (server->next && !sim_has(s->restarting, id) &&
            server->next->at_us - now->at_us > SILENCE_US_MAX)
            return false; /* without a leader, it would log a timeout sooner */
        if (server->term > highest_led_term)
            none |= sim_one(id);
    }
    return !s->leading || voters_have_majority(&s->voters, none);
}

/* Without any evidence about the voters, the named servers stand in for them. Other voters may
 * exist, so a bare majority of the named ones counts only during a campaign that is won. */
static bool assumed_voters_follow_none(const sweep *s, sim_set none)
{
    const sim_set named = s->voters.named;
    const trace_leadership *next = next_election(s);
    if (sim_count(named) < ASSUMED_VOTERS_MIN || named & ~s->logged)
        return false;
    const bool is_winning = next && sim_has(s->campaigning, next->leader) &&
                            (!next->term || s->servers[next->leader].term == next->term);
    return is_winning ? sim_has_quorum_of(none, named, /*half=*/false) : !(named & ~none);
}

/* An excerpt may show a leader only by its resignation. Its log has every change of its role,
 * so it already led at the lines just before. */
static bool is_leader_of_later_line(const sweep *s, const trace_event *now)
{
    if (s->current || s->begun == s->history->leaderships_n)
        return false;
    const trace_leadership *l = &s->history->leaderships[s->begun];
    const sim_set with_role = s->leading | s->following | s->campaigning | s->down;
    return l->began < s->end && l->began->kind == SIM_EVENT_ROLE && !l->indirect &&
           !trace_was_elected(l) && s->servers[l->leader].last &&
           !sim_has(with_role, l->leader) && l->began->at_us - now->at_us <= SILENCE_US_MAX;
}

/* Whether the server's log has not begun yet, but will begin under the current leader: its
 * first line names that leader without an obstacle, or has that leader's term. */
static bool begins_under_leader(const sweep *s, sim_id id)
{
    const trace_event *first = s->servers[id].next;
    if (s->servers[id].last || !first)
        return false;
    if (first->kind == SIM_EVENT_NOTE)
        return first->as->text.peer == s->current->leader && !trace_observes_obstacle(first);
    return first->kind == SIM_EVENT_TERM && first->delta->term == s->current->term;
}

/* Whether the logs show a leader after this line. The first case that applies wins. */
static bool leader_is_known(const sweep *s, const trace_event *now, sim_set covered,
                            sim_set none)
{
    const trace_leadership *l = s->current;
    if (!has_leadership(s, now))
        return !none && is_leader_of_later_line(s, now);
    const trace_leadership *next = next_election(s);
    if (next && sim_has(s->campaigning, next->leader) &&
        next->began->at_us - now->at_us <= TRACE_PROMPT_US)
        return false; /* a majority is about to vote for its successor */
    if (now < l->shown && l->term && !(none & ~s->down))
        return true; /* a term has one leadership, which a later line still shows */
    /* After the last line that shows it, it may have ended at any time if terms are missing, or
     * if only a later note tells that a server has had another leader. */
    const bool has_undated_end =
        l->ended && (l->first_skipped || trace_observes(l->ended, SIM_OBSERVED_HAD_LEADER));
    if (now >= l->shown && has_undated_end)
        return false;
    /* A server that the leader has removed is expected to campaign. */
    if (covered & s->campaigning && !(covered & ~s->unlisted))
        return true;
    /* Some server must still be there that would have logged the leader's loss. */
    if (covered & ~s->restarting & ~s->deserted & ~s->campaigning & ~s->down)
        return true;
    for (sim_id id = 0; (id = sim_next(s->logged, id));)
        if (begins_under_leader(s, id))
            return true;
    return false;
}

/* The state after a line, as a period that begins there. `from` is NULL for a known leader. */
static trace_period state_after(const sweep *s, const trace_event *now, sim_set covered)
{
    const sim_set none = following_none(s, now, covered);
    const bool proven = voters_are_known(&s->voters)
                            ? voters_have_majority(&s->voters, none) ||
                                  leaders_lack_followers(s, now, covered, none)
                            : assumed_voters_follow_none(s, none);
    if (!proven && leader_is_known(s, now, covered, none))
        return (trace_period){0};
    return (trace_period){
        .from = now, .until = now, .proven = proven, .without = proven ? 0 : none & ~s->down};
}

/* ---- periods ---- */

static bool is_known_leader(const trace_period *state)
{
    return !state->from;
}

/* Whether the period goes on in this state. */
static bool continues(const sweep *s, const trace_period *p, const trace_period *state)
{
    if (is_known_leader(state) || p->proven != state->proven)
        return false;
    /* A line that names the present leader interrupts an unknown time, if only for a moment. */
    const trace_event *named = s->current ? s->current->began : NULL;
    if (!p->proven && named && named > p->from && trace_period_us(p) &&
        !trace_observes(named, SIM_OBSERVED_HAD_LEADER))
        return false;
    /* A period names the servers that lack a leader throughout. So one of them must remain,
     * unless there is none before and after. */
    return (p->without & state->without) || (!p->without && !state->without);
}

/* Whether the period begins exactly where the previous one of its cluster ends. */
static bool follows_period(const sweep *s, const trace_period *p)
{
    return p > s->history->periods + s->first_period && p[-1].until == p->from;
}

/* Lines with equal stamps may be in the wrong order, so most periods without a duration are
 * dropped. One remains between two leaderships, for logs with stamps of whole seconds. */
static bool is_negligible(const sweep *s, const trace_period *p, const trace_period *next)
{
    if (trace_period_us(p))
        return false;
    if (!is_known_leader(next))
        return true; /* the next period takes its place */
    if (follows_period(s, p))
        return !p->proven || p[-1].proven; /* it stays only if it adds a proof */
    return !p->proven && !p->without;      /* it stays if it shows anybody without a leader */
}

/* Records who has followed no leader since the previous line. */
static void pass_time(trace_period *p, sim_set without)
{
    p->always_without = trace_period_us(p) ? p->always_without & without : without;
    p->sometimes_without |= without;
}

/* Extends the current period up to `now`. If the state differs, ends it, and begins another
 * unless a leader is known. */
static void enter_state(sweep *s, const trace_event *now, trace_period state)
{
    trace_leader_history *h = s->history;
    if (s->in_period && now->at_us > h->periods[h->periods_n - 1].until->at_us)
        pass_time(&h->periods[h->periods_n - 1], s->without);
    s->without = state.without;
    while (s->in_period) {
        trace_period *p = &h->periods[h->periods_n - 1];
        p->until = now;
        if (continues(s, p, &state)) {
            p->without &= state.without;
            return;
        }
        if (is_negligible(s, p, &state)) {
            s->in_period = follows_period(s, p); /* then the one before may continue instead */
            h->periods_n--;
        } else {
            s->in_period = false;
        }
    }
    if (is_known_leader(&state))
        return;
    SIM_APPEND(h->periods, h->periods_n, s->capacity, state);
    s->in_period = true;
}

/* Logs rarely end together, so a proven period often ends only because one log does. It lasts
 * if the proof would still hold with that server's last state, and if all logs end within two
 * intervals between campaigns, before which that server need not have logged another. */
static bool lasts_to_the_end(const sweep *s, const trace_period *p, const trace_event *last)
{
    sim_set covered = 0;
    for (sim_id id = 0; (id = sim_next(s->logged, id));)
        if (s->servers[id].last->at_us >= p->until->at_us)
            covered |= sim_one(id);
    return last->at_us - p->until->at_us <= 2 * s->longest_campaign_us &&
           state_after(s, last, covered).proven;
}

/* Marks as open the period in which the logs end. As the logs end one by one, a proven period
 * turns into unknown ones. That proven period is then open too, if it lasts to the end. */
static void end_periods(sweep *s, const trace_event *last)
{
    trace_leader_history *h = s->history;
    if (!s->in_period)
        return;
    trace_period *final = &h->periods[h->periods_n - 1];
    const bool is_instant = trace_period_us(final) == 0;
    if (is_instant) /* lines with equal stamps may be in the wrong order */
        final->proven = false;
    /* Go back through the unknown periods at the end, to the proven one from which they come.
     */
    trace_period *stuck = final;
    while (!stuck->proven && follows_period(s, stuck))
        stuck--;
    stuck->open = stuck->proven && lasts_to_the_end(s, stuck, last);
    final->open = true;
    if (!is_instant || !follows_period(s, final))
        return;
    /* A last instant joins the period before it, if that is stuck, or if that is unknown too
     * and the instant shows nobody without a leader. */
    trace_period *previous = final - 1;
    if (previous->open || (!previous->proven && !final->without)) {
        previous->until = last;
        previous->open = true;
        h->periods_n--;
    }
}

static void describe_end(const sweep *s)
{
    trace_leader_history *h = s->history;
    const sim_set listed = voters_undisputed(&s->voters);
    const sim_set possible = listed ? listed : s->voters.named;
    h->voters = listed;
    h->lacking_logs = possible & ~s->logged;
    h->down = s->down;
    h->ended_logs = 0;
    for (sim_id id = 0; (id = sim_next(possible & s->logged & ~s->down, id));)
        if (s->servers[id].last->at_us < s->end[-1].at_us)
            h->ended_logs |= sim_one(id);
    for (size_t i = s->first_period; i < h->periods_n; i++)
        h->voters_assumed |= h->periods[i].proven && !voters_are_known(&s->voters);
}

static void read_cluster(sweep *s, const trace *t, const trace_event *first)
{
    const trace_leader_history *h = s->history;
    assert(first < s->end);
    s->voters = voters_begin(t, first, s->end);
    for (sim_id id = 0; (id = sim_next(s->voters.named & t->logged, id));) {
        s->servers[id].next = next_own(s, first, id);
        if (s->servers[id].next)
            s->logged |= sim_one(id);
    }
    const trace_event *last = s->end - 1;
    for (const trace_event *e = first; e <= last; e++) {
        for (; s->begun < h->leaderships_n && h->leaderships[s->begun].began <= e; s->begun++)
            begin_leadership(s, &h->leaderships[s->begun]);
        if (e->node_id && e->kind != SIM_EVENT_VIOLATION)
            read_event(s, e);
        if (e < last && e->node_id && ends_line(e))
            enter_state(s, e, state_after(s, e, s->covered));
    }
    /* No log has a next line now. Those that write at the last instant count as covered. */
    sim_set final_writers = 0;
    for (sim_id id = 0; (id = sim_next(s->logged, id));)
        if (s->servers[id].last->at_us == last->at_us)
            final_writers |= sim_one(id);
    if (s->logged)
        enter_state(s, last, state_after(s, last, final_writers));
    end_periods(s, last);
    describe_end(s);
}

/* A paused leader and its followers can write their lines long after its successor's. */
static bool is_surely_newer(const trace_leadership *next, const trace_leadership *l)
{
    const bool same_follower =
        l->indirect && next->indirect && l->shown->node_id == next->began->node_id;
    return trace_was_elected(next) || (l->term && next->term) || same_follower;
}

/* The leadership whose first event has ended l, or NULL. */
static const trace_leadership *replacement_of(const trace_leader_history *h,
                                              const trace_leadership *l)
{
    const trace_leadership *next = l + 1, *const end = h->leaderships + h->leaderships_n;
    if (l->reason != TRACE_REPLACED || l->ended == l->began)
        return NULL;
    while (next < end && next->is_late)
        next++;
    return next < end && next->began == l->ended ? next : NULL;
}

/* A follower that leaves its leader may only be cut off from it. The end is certain if the
 * leader's own end, its successor or a time without a leader follows at once. */
static void judge_endings(trace_leader_history *h)
{
    const trace_period *p = h->periods, *const end = p ? p + h->periods_n : NULL;
    for (size_t i = 0; i < h->leaderships_n; i++) {
        trace_leadership *l = &h->leaderships[i];
        const trace_leadership *replacement = replacement_of(h, l);
        if (replacement)
            l->may_continue = !is_surely_newer(replacement, l);
        if (l->reason != TRACE_LOST_BY_FOLLOWERS)
            continue;
        const uint64_t soon_us = l->ended->at_us + TRACE_PROMPT_US;
        while (p != end && (!p->proven || !trace_period_us(p) || p->until < l->ended))
            p++;
        const bool replaced = i + 1 < h->leaderships_n && trace_was_elected(l + 1) &&
                              l[1].began->section == l->ended->section &&
                              l[1].began->at_us <= soon_us;
        const bool proven =
            p != end && p->from->section == l->ended->section && p->from->at_us <= soon_us;
        l->may_continue = !replaced && !proven && !l->stopping &&
                          !(l->resigned && l->resigned->at_us <= soon_us);
    }
}

trace_leader_history trace_leader_history_of(const trace *t, uint64_t seq)
{
    trace_leader_history h = {0};
    assert(seq <= t->events_n);
    h.leaderships = trace_leaderships_until(t, seq, &h.leaderships_n);
    sweep s = {0};
    for (uint64_t first = 0, end; first < seq; first = end) {
        end = first + 1; /* each cluster is one section of the recording */
        while (end < seq && t->events[end].kind != SIM_EVENT_SECTION)
            end++;
        s = (sweep){.history = &h,
                    .capacity = s.capacity,
                    .first_period = h.periods_n,
                    .end = t->events + end,
                    .begun = s.begun};
        read_cluster(&s, t, t->events + first);
    }
    judge_endings(&h);
    return h;
}

void trace_leader_history_free(trace_leader_history *history)
{
    free(history->leaderships);
    free(history->periods);
}

const trace_period *trace_final_period(const trace_leader_history *history, uint32_t section)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, history->periods_n, history->periods[low].from->section < section);
    for (; low < history->periods_n && history->periods[low].from->section == section; low++)
        if (history->periods[low].open)
            return &history->periods[low];
    return NULL;
}
