/* leader_changes.c - names the cause of the end of one leadership.
 *
 * The leader's own lines and the followers' absences are collected first. Then the rules are
 * tried in the order of the table at the end, which has the proofs before the suggestions. Each
 * rule names the causes that its evidence has to exclude. */
#include "traces/diagnosis/investigation.h"

enum {
    HANDOVER_US = 2000000, /* an older transfer did not end the leadership */
    WAKING_US = 1000000,   /* a server logs its stall this near to its step-down */
    OVERDUE_US = 3000000,  /* a running leader notices sooner that it has been replaced */
    SIGN_US = 10000000,    /* an older complaint does not suggest a stall */
    BURST_US = 20000,      /* a server that wakes up reads its queue within this time */
    MOMENT_US = 1000,
    LOOK_AHEAD_MAX = 64,  /* events of one server */
    LOOK_BACK_MAX = 2000, /* events of all servers */
    STALE_MESSAGES_MIN =
        4, /* a leader that has just reconnected sends fewer before it learns */
};

typedef struct change {
    const investigation *in;
    const trace_leadership *led;
    const trace_event *at;
    sim_id leader;
    sim_set absent;          /* by their own logs, they campaign */
    sim_set loyal;           /* by their own logs, they followed the leader until `at` */
    sim_id first;            /* of the absent ones, or 0 */
    const trace_event *left; /* the first sign that a follower has left, or NULL */
    /* The rest is from the leader's own log. */
    const trace_event *resigned;
    const trace_event *deposed_by; /* the message with a higher term */
    const trace_event *no_quorum, *transfer, *sign;
    const trace_event *active;  /* its first line after `left` */
    const trace_event *request; /* the first for a vote that it read after `left` */
    const trace_event *burst; /* one that it read together with the candidate's previous one */
    bool has_read_several;    /* requests within one moment */
    sim_set missed;           /* it failed to reach them well before it resigned */
    const trace_event *missing; /* the latest such report */
} change;

static const absence *first_absence(const change *c)
{
    return &c->in->servers[c->first].away;
}

/* Pre-votes repeat within a term, so only a real request is identified by its term. */
static bool has_exact_term(const trace_event *request)
{
    return trace_envelope_of(request)->rpc == TRACE_RPC_VOTE &&
           !trace_envelope_of(request)->term_unknown;
}

/* ---- collecting ---- */

/* A follower that has long been cut off is a bystander when the leader fails later. */
static sim_set bystanders(const change *c)
{
    const investigation *in = c->in;
    sim_set early = 0, later = 0;
    const bool has_failed = !c->resigned || c->resigned->kind == SIM_EVENT_RESTART ||
                            diagnosis_is_after(c->resigned, c->at, TRACE_PROMPT_US);
    for (sim_id id = 0; (id = sim_next(in->logged & ~sim_one(c->leader), id));) {
        const absence *a = &in->servers[id].away;
        if (a->first)
            *(a->campaigns > 2 && !a->reached_others && !a->at_leader[0] ? &early : &later) |=
                sim_one(id);
    }
    return has_failed && later && sim_has(in->logged, c->leader) ? early : 0;
}

static void read_followers(change *c)
{
    const investigation *in = c->in;
    const sim_set followers = in->logged & ~sim_one(c->leader) & ~bystanders(c);
    for (sim_id id = 0; (id = sim_next(followers, id));) {
        const watched_server *s = &in->servers[id];
        const trace_event *left = s->away.first ? s->away.first : s->moved_on;
        if (left && (!c->left || left < c->left))
            c->left = left;
        c->absent |= s->away.first ? sim_one(id) : 0;
        if (s->away.first && (!c->first || s->away.first < first_absence(c)->first))
            c->first = id;
    }
    const trace_event *since = c->left ? c->left : c->at;
    for (sim_id id = 0; (id = sim_next(followers & ~c->absent, id));) {
        const watched_server *s = &in->servers[id];
        const bool runs = s->last && !sim_has(in->stopped, id) &&
                          (s->next ? s->next->kind != SIM_EVENT_RESTART
                                   : !diagnosis_is_after(c->at, s->last, TRACE_PROMPT_US));
        const bool stayed =
            (!s->unsettled || s->unsettled < since) && !sim_has(in->never_followed, id) &&
            (!s->moved_on || !diagnosis_is_after(c->at, s->moved_on, ARRIVAL_US));
        c->loyal |= runs && stayed ? sim_one(id) : 0;
    }
}

static bool is_sign_of_stall(const trace_event *e)
{
    return trace_observes(e, SIM_OBSERVED_SLOW_DISK) ||
           (trace_observes(e, SIM_OBSERVED_PROBLEM) &&
            (e->as->text.suggests == SIM_SIGN_STALL || e->as->text.suggests == SIM_SIGN_DISK));
}

static void read_leader_note(change *c, const trace_event *e)
{
    const bool leads = !c->resigned || e < c->resigned;
    /* A slow write is logged when it is over, which may be long after the step-down. */
    const bool is_in_time = leads || trace_observes(e, SIM_OBSERVED_SLOW_DISK) ||
                            e->at_us - c->resigned->at_us <= WAKING_US;
    if (is_sign_of_stall(e) && is_in_time &&
        !(c->sign && c->sign > c->resigned &&
          !leads)) /* a line about the disk says more than a late heartbeat */
        c->sign = c->sign && e->as->text.suggests == SIM_SIGN_STALL &&
                          c->sign->as->text.suggests != SIM_SIGN_STALL &&
                          e->at_us - c->sign->at_us <= WAKING_US
                      ? c->sign
                      : e;
    if (leads && trace_observes(e, SIM_OBSERVED_NO_QUORUM))
        c->no_quorum = e;
    if (leads && trace_observes(e, SIM_OBSERVED_TRANSFER))
        c->transfer = e;
    if (!c->resigned || !e->as->text.peer || !leads)
        return;
    if (trace_observes(e, SIM_OBSERVED_REACHABLE)) {
        c->missed &= ~sim_one(e->as->text.peer);
    } else if (trace_observes(e, SIM_OBSERVED_UNREACHABLE) &&
               diagnosis_is_after(c->resigned, e, ARRIVAL_US) &&
               c->resigned->at_us - e->at_us <= SIGN_US) {
        c->missed |= sim_one(e->as->text.peer);
        c->missing = e;
    }
}

static void read_leader(change *c)
{
    const trace_event *requests[SIM_NODES_MAX + 1][2] = {{0}}; /* by sender and by pre-vote */
    const trace_event *end = c->resigned ? c->resigned : c->at;
    const trace_event *e = c->led->began;
    int later = 0;
    if (e->node_id != c->leader) /* another server's line shows the leadership first */
        e = c->in->servers[c->leader].last ? c->in->servers[c->leader].last : c->resigned;
    for (; e && (e <= end || e->at_us - end->at_us <= SIGN_US);
         e = diagnosis_next_own(c->in, e)) {
        if (e > end &&
            (e->kind == SIM_EVENT_RESTART || trace_campaigns(e) || ++later > LOOK_AHEAD_MAX))
            break;
        if (!trace_is_own(e) || e < c->led->began)
            continue;
        if (c->left && e > c->left && !c->active)
            c->active = e;
        if (e->kind == SIM_EVENT_NOTE)
            read_leader_note(c, e);
        if (e->kind != SIM_EVENT_DELIVER || !diagnosis_is_vote_request(e) ||
            (c->left && e < c->left) || diagnosis_is_after(e, end, BURST_US))
            continue;
        const trace_envelope *m = trace_envelope_of(e);
        const trace_event **previous = &requests[m->head.from][m->rpc == TRACE_RPC_PRE_VOTE];
        c->has_read_several |= c->request && e->at_us - c->request->at_us <= MOMENT_US;
        if (!c->request || (!has_exact_term(c->request) && has_exact_term(e) &&
                            e->at_us - c->request->at_us <= BURST_US))
            c->request = e;
        if (*previous && e->origin->wall_us % 1000000 &&
            e->at_us - (*previous)->at_us <= BURST_US &&
            m->term_unknown == trace_envelope_of(*previous)->term_unknown &&
            (m->term_unknown || m->head.term != trace_envelope_of(*previous)->head.term))
            c->burst = e;
        *previous = e;
    }
    const trace_event *cause =
        c->resigned && c->resigned->cause ? &c->in->t->events[c->resigned->cause - 1] : NULL;
    c->deposed_by =
        cause && cause->kind == SIM_EVENT_DELIVER && trace_sender(cause) ? cause : NULL;
    if (c->deposed_by && diagnosis_is_vote_request(cause) &&
        trace_envelope_of(cause)->term_unknown)
        c->deposed_by = NULL; /* it may merely have come in the same moment */
}

/* Whether the leader went on for a while after its successor's election. */
static bool outlived_its_term(const change *c)
{
    return c->resigned && diagnosis_is_after(c->resigned, c->at, TRACE_PROMPT_US);
}

/* Whether it logged nothing between the first follower's leaving and this line. */
static bool was_silent_until(const change *c, const trace_event *e)
{
    return c->left && c->active && diagnosis_is_after(e, c->left, TRACE_PROMPT_US) &&
           !diagnosis_is_after(e, c->active, TRACE_PROMPT_US);
}

/* ---- the leader is stopped, or hands over ---- */

static trace_diagnosis handover(const change *c)
{
    const investigation *in = c->in;
    const trace_event *order = in->timeout_now ? in->timeout_now : c->led->handover;
    const trace_event *begun = c->transfer ? c->transfer : order;
    const sim_id heir = order                           ? trace_envelope_of(order)->head.to
                        : begun && begun->as->text.peer ? begun->as->text.peer
                                                        : c->first;
    const absence *a = &in->servers[heir].away;
    if (!begun || c->no_quorum || c->at->at_us - (order ? order : begun)->at_us > HANDOVER_US ||
        (a->timed_out && a->first > begun) ||
        (c->resigned && c->resigned->kind == SIM_EVENT_RESTART))
        return (trace_diagnosis){0};
    const bool obeyed = a->first && !a->timed_out;
    const bool took_over = heir && (trace_sender(c->deposed_by) == heir ||
                                    (in->successor && in->successor->leader == heir));
    const bool gave_up = c->resigned && !c->deposed_by && !c->first;
    return (trace_diagnosis){
        c->led->stopping ? TRACE_CAUSE_STOP : TRACE_CAUSE_HANDOVER,
        c->led->stopping || obeyed || took_over || gave_up,
        c->leader,
        heir,
        .reasoning = c->led->stopping
                         ? "{server} handed over its leadership while it shut down"
                         : "the leadership ended just after {server} began a transfer",
        .evidence = {c->led->stopping, c->transfer, order, obeyed ? a->first : NULL,
                     c->resigned}};
}

static trace_diagnosis logged_stop(const change *c)
{
    const trace_event *stop = c->led->reason == TRACE_STOPPED ? c->led->ended : NULL;
    if (!stop && !c->led->stopping)
        return (trace_diagnosis){0};
    return (trace_diagnosis){TRACE_CAUSE_STOP, true, c->leader,
                             .reasoning = "{server} logged its stop while it was the leader",
                             .evidence = {c->led->stopping, stop}};
}

/* A leader may also hang or be cut off first, and be restarted for that reason. A restart
 * before any timeout excludes that, and so does a connection that is refused before the
 * election. */
static trace_diagnosis unlogged_stop(const change *c)
{
    const investigation *in = c->in;
    const trace_event *last = in->servers[c->leader].last;
    trace_diagnosis d = {TRACE_CAUSE_STOP, .server = c->leader,
                         .evidence = {c->left, in->refused_connection}};
    if (c->resigned && c->resigned->kind == SIM_EVENT_RESTART &&
        (!c->active || c->active == c->resigned)) {
        d.proven =
            in->refused_connection ||
            (!c->left && voters_have_majority(&in->voters, c->loyal | sim_one(c->leader)));
        d.reasoning =
            "the next line of {server} is a start, so it stopped while it was the leader";
        d.evidence[2] = c->resigned;
    } else if (in->refused_connection && !c->resigned) {
        d.reasoning = "its followers timed out, and a connection to {server} was refused";
    } else if (last && !in->servers[c->leader].next && !c->active && in->successor && c->left) {
        d.reasoning = "the log of {server} ends before its followers time out";
    } else {
        return (trace_diagnosis){0};
    }
    return d;
}

/* Some libraries log a transfer only at a verbose level. Its target campaigns without a
 * timeout. */
static trace_diagnosis unlogged_handover(const change *c)
{
    const absence *a = first_absence(c);
    const investigation *in = c->in;
    if (!c->first || a->timed_out || a->was_new || a->campaigns > 1 || c->no_quorum ||
        !in->t->has[SIM_EVENT_TIMER] || !trace_was_elected(c->led) || outlived_its_term(c) ||
        diagnosis_is_after(c->at, a->first, TRACE_PROMPT_US) || sim_count(c->absent) > 1)
        return (trace_diagnosis){0};
    return (trace_diagnosis){TRACE_CAUSE_HANDOVER,
                             false,
                             c->leader,
                             c->first,
                             .reasoning = "{peer} began its election without a timeout",
                             .evidence = {a->first, c->resigned}};
}

/* ---- the leader stalls ---- */

static trace_cause cause_of_stall(const change *c)
{
    const bool is_near =
        c->sign && c->resigned && c->sign->at_us + WAKING_US >= c->resigned->at_us;
    return is_near && c->sign->as->text.suggests != SIM_SIGN_STALL ? TRACE_CAUSE_DISK
                                                                   : TRACE_CAUSE_STALL;
}

/* An event by which the request had been sent, or NULL. *is_exact: its term shows that. */
static const trace_event *sent_by(const change *c, const trace_event *request, bool *is_exact)
{
    const investigation *in = c->in;
    const trace_envelope *m = trace_envelope_of(request);
    const trace_event *send = trace_send_of(in->t, request);
    *is_exact = has_exact_term(request);
    if (*is_exact && trace_is_own(send))
        return send;
    if (*is_exact && in->successor && in->successor->term >= m->head.term)
        return in->successor->began;
    *is_exact = false;
    for (const trace_event *e = request; e > c->left && request - e < LOOK_BACK_MAX;)
        if ((--e)->node_id == m->head.from && trace_campaigns(e) && trace_is_own(e))
            return e;
    return NULL;
}

/* Whether a follower logs a message of the leader between two events. */
static bool is_heard_between(const change *c, const trace_event *from, const trace_event *until)
{
    for (const trace_event *e = until; e > from && until - e < LOOK_BACK_MAX; e--)
        if (e->kind == SIM_EVENT_DELIVER && trace_is_own(e) && trace_sender(e) == c->leader &&
            diagnosis_is_after(until, e, TRACE_PROMPT_US) &&
            diagnosis_is_after(e, from, TRACE_PROMPT_US))
            return true;
    return false;
}

/* A server that is cut off loses its messages. One that is paused finds them in its queue. The
 * candidate's own slow link also delays them, but then to all servers. A clock that jumps ahead
 * also makes one request seem late, but cannot make a second follower time out, or put two
 * requests into one moment. */
static trace_diagnosis late_reading(const change *c)
{
    const investigation *in = c->in;
    bool is_exact = false;
    const trace_event *sent = c->request && c->left ? sent_by(c, c->request, &is_exact) : NULL;
    const bool is_late = sent && diagnosis_is_after(c->request, sent, TRACE_PROMPT_US);
    const trace_event *read = is_late ? c->request : c->burst;
    if (!read ||
        (c->left && (!was_silent_until(c, read) || is_heard_between(c, c->left, read))))
        return (trace_diagnosis){0};
    const sim_id candidate = trace_sender(read);
    const bool is_prompt_elsewhere =
        in->servers[candidate].away.reached_others ||
        (outlived_its_term(c) && in->successor && in->successor->leader == candidate);
    if (!is_prompt_elsewhere && sim_count(c->absent) < 2 && c->loyal)
        return (trace_diagnosis){0};
    const bool has_one_clock = is_exact && sim_has(in->compared_clocks, c->leader);
    const bool is_confirmed = sim_count(c->absent) > 1 || c->has_read_several;
    return (trace_diagnosis){
        cause_of_stall(c),
        c->first && is_prompt_elsewhere && (c->burst || (has_one_clock && is_confirmed)),
        c->leader,
        candidate,
        .reasoning =
            is_late ? "{server} logged nothing while its followers timed out, and read the "
                      "request of {peer} only later"
                    : "{server} read the requests of several elections at once",
        .evidence = {c->left, is_late ? sent : c->request, read, c->burst,
                     c->sign && c->left && c->sign > c->left ? c->sign : NULL}};
}

static trace_diagnosis logged_stall(const change *c)
{
    if (!c->sign || !c->resigned || c->sign->at_us + WAKING_US < c->resigned->at_us)
        return (trace_diagnosis){0};
    const bool proven = c->first && was_silent_until(c, c->sign);
    return (trace_diagnosis){
        cause_of_stall(c), proven, c->leader,
        .reasoning = proven ? "{server} logged nothing while its followers timed out, and then "
                              "reported the delay itself"
                            : "{server} reported a problem of its own around its step-down",
        .evidence = {c->left, c->sign, c->resigned}};
}

static trace_diagnosis earlier_stall(const change *c)
{
    const trace_event *end = c->left ? c->left : c->at;
    if (!c->sign || c->sign->at_us + SIGN_US < end->at_us)
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        c->sign->as->text.suggests == SIM_SIGN_STALL ? TRACE_CAUSE_STALL : TRACE_CAUSE_DISK,
        false, c->leader,
        .reasoning = "{server} reported a problem of its own near the end of its leadership",
        .evidence = {c->sign, end}};
}

/* ---- one link is broken ---- */

static trace_diagnosis repeated_timeouts(const change *c)
{
    const investigation *in = c->in;
    trace_diagnosis best = {0};
    for (sim_id id = 0; (id = sim_next(in->voters.named & ~sim_one(c->leader), id));) {
        const absence *a = &in->servers[id].away;
        const trace_diagnosis d = diagnosis_of_link(in, id);
        /* Unless it raises its term, a single follower ends no leadership. */
        const bool matters = a->raises_term || trace_sender(c->deposed_by) == id ||
                             sim_count(c->absent) > 1 || c->led->may_continue;
        if (d.cause && matters && c->at->at_us - a->latest->at_us <= RELATED_US &&
            (d.proven || a->at_leader[1] || !(c->absent & ~sim_one(id))) &&
            d.proven >= best.proven)
            best = d;
    }
    if (best.cause)
        best.evidence[3] = c->deposed_by ? c->deposed_by : c->resigned;
    return best;
}

/* The voter goes on receiving messages of the old term, without a pause after its vote. Returns
 * how many, and the last one. */
static uint32_t stale_messages(const change *c, const trace_event *vote,
                               const trace_event **last)
{
    uint32_t n = 0;
    uint64_t first_us = 0, longest_us = 0; /* before the first one, and between the others */
    const trace_event *e = vote;
    *last = vote;
    for (int i = 0; i < LOOK_AHEAD_MAX && (e = diagnosis_next_own(c->in, e)); i++) {
        if (e->kind != SIM_EVENT_DELIVER || trace_sender(e) != c->leader ||
            !sim_is_request(trace_envelope_of(e)->kind, SIM_RPC_APPEND))
            continue;
        const uint64_t us = e->at_us - (*last)->at_us;
        if (us > RELATED_US || (c->resigned && e > c->resigned))
            break;
        first_us = n ? first_us : us;
        longest_us = n && us > longest_us ? us : longest_us;
        n += !n || diagnosis_is_after(e, *last, BURST_US);
        *last = e;
    }
    return first_us <= longest_us + ARRIVAL_US ? n : 0;
}

/* Without a guard against disruption, the first campaign succeeds through a third server. The
 * old leader still reaches that server, but hears nothing from the candidate. */
static trace_diagnosis third_server(const change *c)
{
    const absence *a = first_absence(c);
    const trace_event *vote = c->first ? a->at_follower[0] : NULL, *stale;
    if (!vote || !a->timed_out || a->is_stranger ||
        (trace_sender(c->request) == c->first && c->request < c->resigned))
        return (trace_diagnosis){0};
    const uint32_t n = stale_messages(c, vote, &stale);
    const bool is_relayed = c->deposed_by && trace_envelope_of(c->deposed_by)->reply &&
                            !sim_has(c->absent, trace_sender(c->deposed_by)) &&
                            a->campaigns == 1 &&
                            !diagnosis_is_after(c->deposed_by, vote, TRACE_PROMPT_US);
    const bool has_returned = trace_sender(c->deposed_by) == c->first &&
                              trace_envelope_of(c->deposed_by)->reply &&
                              a->first_receivers & c->loyal && !a->at_leader[0];
    const bool is_stale = n >= STALE_MESSAGES_MIN;
    if (!is_relayed && !is_stale && !has_returned)
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        TRACE_CAUSE_BROKEN_LINK,
        is_stale && outlived_its_term(c),
        c->first,
        c->leader,
        .reasoning = "{server} and {peer} both reached a third server, but not each other",
        .evidence = {a->first, vote, is_stale ? stale : c->deposed_by, c->resigned}};
}

/* The answer may arrive after the leader has stepped down. */
static bool got_answer(const change *c)
{
    const trace_event *first = first_absence(c)->first, *e = first;
    for (int i = 0; i < LOOK_AHEAD_MAX && (e = diagnosis_next_own(c->in, e)); i++)
        if (e->kind == SIM_EVENT_DELIVER && trace_sender(e) == c->leader)
            return !diagnosis_is_after(e, first, TRACE_PROMPT_US);
    return false;
}

/* The leader answers the very first request at once, so it was running and in reach. A follower
 * that had only been paused would get that answer. */
static trace_diagnosis one_direction(const change *c)
{
    const absence *a = first_absence(c);
    if (!c->first || !a->timed_out || !a->at_leader[0] || !trace_is_own(a->at_leader[0]) ||
        !a->first->origin->wall_us || a->at_leader[0]->at_us - a->first->at_us > ARRIVAL_US)
        return (trace_diagnosis){0};
    const bool returned = a->answered || got_answer(c) || a->was_new || a->is_stranger;
    if (returned && (sim_count(c->absent) > 1 || c->no_quorum))
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        returned ? TRACE_CAUSE_DISRUPTION : TRACE_CAUSE_BROKEN_LINK,
        false,
        c->first,
        c->leader,
        .reasoning = returned
                         ? "{server} timed out, although {peer} was running and in its reach"
                         : "{server} timed out and logged no answer of {peer}, which "
                           "received its request at once",
        .evidence = {a->first, a->at_leader[0], c->resigned}};
}

/* ---- a follower returns with a higher term ---- */

/* The absent server that brought the higher term, if its first request reached at most servers
 * that were cut off with it. One of those may also be the first to answer the leader. */
static sim_id returning_follower(const change *c)
{
    const investigation *in = c->in;
    const sim_id deposer = trace_sender(c->deposed_by);
    if (deposer && !sim_has(c->absent, deposer) && !in->servers[deposer].moved_on)
        return 0;
    const sim_id id = deposer && sim_has(c->absent, deposer) ? deposer : c->first;
    const absence *a = &in->servers[id].away;
    const bool was_received =
        a->at_leader[0] || a->at_follower[1] || a->first_receivers & (c->loyal | ~in->logged);
    return id && a->raises_term && !was_received &&
                   diagnosis_is_after(c->at, a->first, ARRIVAL_US)
               ? id
               : 0;
}

static bool has_lost_majority(const change *c)
{
    return sim_count(c->absent) > 1 &&
           !diagnosis_is_majority(c->in, c->in->voters.named & ~c->absent);
}

/* The leader was healthy if it and a majority stayed together during the follower's campaigns.
 */
static trace_diagnosis disruption(const change *c)
{
    const investigation *in = c->in;
    const sim_id id = returning_follower(c);
    const absence *a = &in->servers[id].away;
    const bool stepped_down = c->resigned && (c->resigned->kind == SIM_EVENT_TERM ||
                                              c->resigned->kind == SIM_EVENT_ROLE);
    if (!id || c->no_quorum || outlived_its_term(c) || (c->resigned && !stepped_down))
        return (trace_diagnosis){0};
    const bool proven =
        stepped_down && voters_have_majority(&in->voters, c->loyal | sim_one(c->leader));
    const bool others_waited =
        a->before_others > 1 && !a->first_receivers && !sim_has(in->logged, c->leader);
    const bool is_alone =
        stepped_down && a->campaigns > 1 && !a->first_receivers && !has_lost_majority(c);
    if (!proven && !others_waited && !is_alone)
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        TRACE_CAUSE_DISRUPTION,
        proven,
        id,
        c->leader,
        .reasoning = proven ? "{server} was cut off when it timed out, while a majority stayed "
                              "with {peer}"
                            : "{server} timed out, and these logs show nobody who received its "
                              "first request",
        .evidence = {a->first, a->complaint, a->latest, c->deposed_by,
                     c->resigned ? c->resigned : c->at}};
}

/* Only the leader's log shows the peer. A successor would send entries, and the first election
 * after a stall has the very next term. */
static trace_diagnosis higher_term_of_peer(const change *c)
{
    const trace_envelope *m = c->deposed_by ? trace_envelope_of(c->deposed_by) : NULL;
    if (!m || c->no_quorum || outlived_its_term(c) || (c->left && c->first != m->head.from) ||
        has_lost_majority(c) || (!m->reply && !diagnosis_is_vote_request(c->deposed_by)))
        return (trace_diagnosis){0};
    if (trace_was_elected(c->led) &&
        !diagnosis_is_after(c->resigned, c->led->began, TRACE_PROMPT_US))
        return (trace_diagnosis){0}; /* any voter can be ahead just after contested elections */
    const watched_server *s = &c->in->servers[m->head.from];
    if (s->last && !s->away.first && !(s->unsettled && s->unsettled > c->led->began))
        return (trace_diagnosis){0}; /* by its own log, it has the term from another server */
    if (!m->term_unknown && (!c->led->term || m->head.term < c->led->term + 2))
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        TRACE_CAUSE_DISRUPTION,
        false,
        m->head.from,
        c->leader,
        .reasoning =
            "{server} had the higher term, and these logs show no other leader in between",
        .evidence = {c->left, c->deposed_by, c->resigned}};
}

/* One campaign is enough if the follower's own log shows it, and the leader learns of that term
 * only later, from the follower's answer to its entries. The follower may have restarted in
 * between, and the campaign may precede the first line that shows the leader. */
static trace_diagnosis earlier_campaign(const change *c)
{
    const trace_envelope *m = c->deposed_by ? trace_envelope_of(c->deposed_by) : NULL;
    if (!m || !sim_is_reply(m->kind, SIM_RPC_APPEND) || c->no_quorum || outlived_its_term(c) ||
        c->absent & ~sim_one(m->head.from))
        return (trace_diagnosis){0};
    const watched_server *s = &c->in->servers[m->head.from];
    if (!s->raised || (!m->term_unknown && s->term != m->head.term) ||
        !diagnosis_is_after(c->deposed_by, s->raised, TRACE_PROMPT_US) ||
        (trace_was_elected(c->led) && s->raised < c->led->began))
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        TRACE_CAUSE_DISRUPTION,
        false,
        m->head.from,
        c->leader,
        .reasoning = "{server} had campaigned without winning, and {peer} learned of that term "
                     "only from its later answer",
        .evidence = {s->raised, c->deposed_by, c->resigned}};
}

/* ---- the leader reaches no majority ---- */

/* A paused leader also finds its quorum gone when it wakes up. It cannot have complained
 * before. */
static trace_diagnosis lost_quorum(const change *c)
{
    const investigation *in = c->in;
    if (!c->no_quorum || (was_silent_until(c, c->no_quorum) &&
                          diagnosis_is_after(c->no_quorum, c->at, OVERDUE_US)))
        return (trace_diagnosis){0};
    const sim_set others = in->voters.named & ~sim_one(c->leader);
    const sim_set down = (in->stopped | in->servers[c->leader].refusing) & others;
    const sim_set missed = c->missed | (in->stopped & others);
    const bool proven = voters_are_known(&in->voters) && c->missed &&
                        !diagnosis_is_majority(in, in->voters.named & ~missed);
    trace_diagnosis d = {
        TRACE_CAUSE_CUT_OFF,
        proven,
        c->leader,
        .servers = proven ? missed : 0,
        .reasoning = proven
                         ? "{server} was running, failed to reach {servers}, and stepped down"
                         : "{server} heard from no majority, and stepped down",
        .evidence = {proven ? c->missing : NULL, c->no_quorum}};
    /* If one other server would have been enough, it has heard from none. */
    const sim_set unheard = in->voters.listed && sim_count(in->voters.listed) <= 3
                                ? in->voters.listed & others
                                : missed | down;
    const sim_id example = sim_next(down & unheard, 0);
    if (!example || diagnosis_is_majority(in, in->voters.named & ~unheard))
        return d;
    d.evidence[2] = sim_has(in->stopped, example) ? in->servers[example].last
                                                  : in->servers[example].missing;
    d.cause = TRACE_CAUSE_MAJORITY_DOWN;
    d.server = example;
    d.peer = c->leader;
    d.servers = proven ? missed : unheard;
    d.reasoning = sim_has(in->stopped, example)
                      ? "{server} had stopped, and {peer} lost its quorum"
                      : "a connection to {server} was refused, and {peer} lost its quorum";
    return d;
}

/* The leader missed a whole election. If it had been running, these servers would have logged
 * their lost connections. Others log none, and then the missing requests suggest the network.
 */
static trace_diagnosis missed_election(const change *c)
{
    if (!c->first || c->request || !outlived_its_term(c) ||
        c->resigned->kind == SIM_EVENT_RESTART || c->resigned->kind == SIM_EVENT_CRASH)
        return (trace_diagnosis){0};
    const bool stalled = c->in->reports_losses && was_silent_until(c, c->resigned);
    return (trace_diagnosis){
        stalled ? TRACE_CAUSE_STALL : TRACE_CAUSE_CUT_OFF, false, c->leader,
        .reasoning = stalled
                         ? "{server} logged nothing, not even a lost connection, while its "
                           "followers elected another leader"
                         : "{server} received no request while its followers elected another "
                           "leader",
        .evidence = {c->left, c->at, c->resigned}};
}

static trace_diagnosis unknown_cause(const change *c)
{
    if (c->first)
        return (trace_diagnosis){
            .server = c->first,
            .peer = c->leader,
            .reasoning = "{server} was the first in these logs to stop following {peer}",
            .evidence = {first_absence(c)->first}};
    if (c->deposed_by)
        return (trace_diagnosis){.server = trace_sender(c->deposed_by),
                                 .peer = c->leader,
                                 .reasoning = "{server} deposed {peer} with a higher term",
                                 .evidence = {c->deposed_by}};
    return (trace_diagnosis){.peer = c->leader, .reasoning = "", .evidence = {c->led->ended}};
}

static trace_diagnosis (*const rules[])(const change *) = {
    handover,      logged_stop,   late_reading,        logged_stall,      repeated_timeouts,
    disruption,    third_server,  one_direction,       unlogged_handover, lost_quorum,
    unlogged_stop, earlier_stall, higher_term_of_peer, earlier_campaign,  missed_election};

trace_diagnosis diagnosis_of_change(const investigation *in, const trace_event *at)
{
    const trace_leadership *l = in->led;
    change c = {in, l, at, l->leader,
                .resigned = l->resigned && trace_is_own(l->resigned) ? l->resigned : NULL};
    read_followers(&c);
    read_leader(&c);
    trace_diagnosis suggested = {0};
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++) {
        const trace_diagnosis d = rules[i](&c);
        if (d.proven)
            return d;
        suggested = suggested.cause ? suggested : d;
    }
    return suggested.cause ? suggested : unknown_cause(&c);
}
