/* leader_changes.c - the rules that name the cause of the end of one leadership.
 *
 * change_evidence.c first collects the leader's own lines and the followers' absences. Each
 * rule then returns a proven cause, a suggested one, or none. The first proof in the table at
 * the end wins, and without any, the first suggestion.
 *
 * For example, n2 and n3 time out, and n2 asks n1 for its vote. The leader n1 logs nothing for
 * five seconds, and then reads that request. A server that was cut off would have lost the
 * request, so late_reading() finds a stall. */
#include "traces/diagnosis/change_evidence.h"

enum {
    HANDOVER_US = 2000000, /* an older transfer did not end the leadership */
    OVERDUE_US = 3000000,  /* a running leader notices sooner that it has been replaced */
    LOOK_BACK_MAX = 2000,  /* events of all servers */
    /* A leader that has just reconnected sends fewer before it learns of the new term. */
    STALE_MESSAGES_MIN = 4,
};

/* Whether the leader went on for a while after its successor's election. */
static bool outlived_its_term(const change *c)
{
    return c->resigned && diagnosis_is_well_after(c->resigned, c->at);
}

/* Whether it logged nothing between the first follower's leaving and this line. */
static bool was_silent_until(const change *c, const trace_event *e)
{
    return c->left && c->active && diagnosis_is_well_after(e, c->left) &&
           !diagnosis_is_well_after(e, c->active);
}

/* ---- the leader is stopped, or hands over ---- */

/* The target of a transfer: the receiver of its TimeoutNow, the server that its note names, or
 * else the first that campaigns. 0: unknown. */
static sim_id heir_of(const change *c, const trace_event *order)
{
    if (order)
        return trace_envelope_of(order)->head.to;
    return c->transfer->as->text.peer ? c->transfer->as->text.peer : c->first_absent;
}

/* A recent transfer explains the end, unless it has failed: the leader lost its quorum or
 * restarted without a logged stop, or the heir had to time out. It is proven if it has a
 * visible effect, or is part of a shutdown. */
static trace_diagnosis handover(const change *c)
{
    const investigation *in = c->in;
    const trace_event *order = in->timeout_now ? in->timeout_now : c->led->handover;
    if (!order && !c->transfer)
        return (trace_diagnosis){0};
    const trace_event *begun = c->transfer ? c->transfer : order;
    const trace_event *latest_step = order ? order : c->transfer;
    const sim_id heir = heir_of(c, order);
    const absence *a = &in->servers[heir].away;
    if (c->no_quorum || c->at->at_us - latest_step->at_us > HANDOVER_US ||
        (a->timed_out && a->first > begun) ||
        (c->resigned && c->resigned->kind == SIM_EVENT_RESTART))
        return (trace_diagnosis){0};
    const bool obeyed = a->first && !a->timed_out;
    const bool took_over = heir && (trace_sender(c->deposed_by) == heir ||
                                    (in->successor && in->successor->leader == heir));
    const bool gave_up = c->resigned && !c->deposed_by && !c->first_absent;
    return (trace_diagnosis){
        c->led->stopping ? TRACE_CAUSE_STOP : TRACE_CAUSE_HANDOVER,
        .proven = c->led->stopping || obeyed || took_over || gave_up,
        .server = c->leader,
        .peer = heir,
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
    return (trace_diagnosis){TRACE_CAUSE_STOP, .proven = true, .server = c->leader,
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
    if (!c->first_absent || a->timed_out || a->was_new || a->campaigns > 1 || c->no_quorum ||
        !in->t->has[SIM_EVENT_TIMER] || !trace_was_elected(c->led) || outlived_its_term(c) ||
        diagnosis_is_well_after(c->at, a->first) || sim_count(c->absent) > 1)
        return (trace_diagnosis){0};
    return (trace_diagnosis){TRACE_CAUSE_HANDOVER,
                             .proven = false,
                             .server = c->leader,
                             .peer = c->first_absent,
                             .reasoning = "{peer} began its election without a timeout",
                             .evidence = {a->first, c->resigned}};
}

/* ---- the leader stalls ---- */

static trace_cause cause_of_stall(const change *c)
{
    const bool is_near =
        c->stall_note && c->resigned && c->stall_note->at_us + WAKING_US >= c->resigned->at_us;
    return is_near && c->stall_note->as->text.suggests != SIM_SIGN_STALL ? TRACE_CAUSE_DISK
                                                                         : TRACE_CAUSE_STALL;
}

/* An event by which the request had been sent, found by its term; or NULL. */
static const trace_event *sent_by_term(const change *c, const trace_event *request)
{
    const investigation *in = c->in;
    if (!has_exact_term(request))
        return NULL;
    const trace_event *send = trace_send_of(in->t, request);
    if (trace_is_own(send))
        return send;
    if (in->successor && in->successor->term >= trace_envelope_of(request)->head.term)
        return in->successor->began;
    return NULL;
}

/* The sender's latest campaign before the request arrived, since `left`; or NULL. */
static const trace_event *campaign_before(const change *c, const trace_event *request)
{
    for (const trace_event *e = request - 1; e >= c->left && request - e <= LOOK_BACK_MAX; e--)
        if (e->node_id == trace_envelope_of(request)->head.from && trace_campaigns(e) &&
            trace_is_own(e))
            return e;
    return NULL;
}

/* Whether a follower logs a message of the leader between two events. */
static bool is_heard_between(const change *c, const trace_event *from, const trace_event *until)
{
    for (const trace_event *e = until; e > from && until - e < LOOK_BACK_MAX; e--)
        if (e->kind == SIM_EVENT_DELIVER && trace_is_own(e) && trace_sender(e) == c->leader &&
            diagnosis_is_well_after(until, e) && diagnosis_is_well_after(e, from))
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
    const trace_event *sent = NULL;
    bool is_exact = false;
    if (c->request && c->left) {
        sent = sent_by_term(c, c->request);
        is_exact = sent != NULL;
        if (!sent)
            sent = campaign_before(c, c->request);
    }
    const bool is_late = sent && diagnosis_is_well_after(c->request, sent);
    const trace_event *read = is_late ? c->request : c->burst;
    if (!read ||
        (c->left && (!was_silent_until(c, read) || is_heard_between(c, c->left, read))))
        return (trace_diagnosis){0};
    const sim_id candidate = trace_sender(read);
    const bool is_prompt_elsewhere =
        in->servers[candidate].away.reached_others ||
        (outlived_its_term(c) && in->successor && in->successor->leader == candidate);
    if (!is_prompt_elsewhere && sim_count(c->absent) < 2 && c->loyal)
        return (trace_diagnosis){0}; /* it may be the candidate's own slow link */
    const bool has_one_clock = is_exact && sim_has(in->compared_clocks, c->leader);
    const bool is_confirmed = sim_count(c->absent) > 1 || c->has_read_several;
    return (trace_diagnosis){
        cause_of_stall(c),
        .proven = c->first_absent && is_prompt_elsewhere &&
                  (c->burst || (has_one_clock && is_confirmed)),
        .server = c->leader,
        .peer = candidate,
        .reasoning =
            is_late ? "{server} logged nothing while its followers timed out, and read the "
                      "request of {peer} only later"
                    : "{server} read the requests of several elections at once",
        .evidence = {c->left, is_late ? sent : c->request, read, c->burst,
                     c->stall_note && c->left && c->stall_note > c->left ? c->stall_note
                                                                         : NULL}};
}

/* The leader reports a delay around its step-down. That is a proof if a follower has
 * campaigned, and the leader was silent until its report. */
static trace_diagnosis logged_stall(const change *c)
{
    if (!c->stall_note || !c->resigned || c->stall_note->at_us + WAKING_US < c->resigned->at_us)
        return (trace_diagnosis){0};
    const bool proven = c->first_absent && was_silent_until(c, c->stall_note);
    return (trace_diagnosis){
        cause_of_stall(c), .proven = proven, .server = c->leader,
        .reasoning = proven ? "{server} logged nothing while its followers timed out, and then "
                              "reported the delay itself"
                            : "{server} reported a problem of its own around its step-down",
        .evidence = {c->left, c->stall_note, c->resigned}};
}

/* A weaker form of logged_stall(): the report may be up to SIGN_US older than the change. */
static trace_diagnosis earlier_stall(const change *c)
{
    const trace_event *end = c->left ? c->left : c->at;
    if (!c->stall_note || c->stall_note->at_us + SIGN_US < end->at_us)
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        c->stall_note->as->text.suggests == SIM_SIGN_STALL ? TRACE_CAUSE_STALL
                                                           : TRACE_CAUSE_DISK,
        .proven = false, .server = c->leader,
        .reasoning = "{server} reported a problem of its own near the end of its leadership",
        .evidence = {c->stall_note, end}};
}

/* ---- one link is broken ---- */

/* A follower has kept timing out, although its requests arrived (see absences.c). */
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
        if (!d.cause || !matters || c->at->at_us - a->latest->at_us > RELATED_US)
            continue;
        /* If others have left too, a mere suggestion needs a later request at the leader. */
        const bool others_left = (c->absent & ~sim_one(id)) != 0;
        if (!d.proven && others_left && !a->at_leader.later)
            continue;
        if (d.proven || !best.proven)
            best = d;
    }
    if (best.cause)
        best.evidence[3] = c->deposed_by ? c->deposed_by : c->resigned;
    return best;
}

/* Whether the voter goes on receiving the old leader's entries, without a pause after its vote.
 * Returns the last of these messages if there are enough, or NULL. */
static const trace_event *last_stale_message(const change *c, const trace_event *vote)
{
    uint32_t n = 0;                        /* messages that arrive together count once */
    uint64_t first_us = 0, longest_us = 0; /* before the first one, and between the others */
    const trace_event *e = vote, *last = vote;
    for (int i = 0; i < LOOK_AHEAD_MAX && (e = diagnosis_next_own(c->in, e)); i++) {
        if (e->kind != SIM_EVENT_DELIVER || trace_sender(e) != c->leader ||
            !sim_is_request(trace_envelope_of(e)->kind, SIM_RPC_APPEND))
            continue;
        const uint64_t us = e->at_us - last->at_us;
        if (us > RELATED_US || (c->resigned && e > c->resigned))
            break;
        if (!n)
            first_us = us;
        else if (us > longest_us)
            longest_us = us;
        if (!n || diagnosis_is_after(e, last, BURST_US))
            n++;
        last = e;
    }
    return n >= STALE_MESSAGES_MIN && first_us <= longest_us + ARRIVAL_US ? last : NULL;
}

/* Without a guard against disruption, the first campaign succeeds through a third server. The
 * old leader still reaches that server, but hears nothing from the candidate. */
static trace_diagnosis third_server(const change *c)
{
    const absence *a = first_absence(c);
    const trace_event *vote = c->first_absent ? a->at_follower.first : NULL;
    if (!vote || !a->timed_out || a->was_no_member ||
        (trace_sender(c->request) == c->first_absent && c->request < c->resigned))
        return (trace_diagnosis){0};
    /* Any of three signs will do. The voter keeps hearing the old leader. */
    const trace_event *stale = last_stale_message(c, vote);
    /* Or a server that did not campaign passes the new term on to the leader at once. */
    const bool is_relayed = c->deposed_by && trace_envelope_of(c->deposed_by)->reply &&
                            !sim_has(c->absent, trace_sender(c->deposed_by)) &&
                            a->campaigns == 1 && !diagnosis_is_well_after(c->deposed_by, vote);
    /* Or the candidate's own later reply does, after its request reached a loyal follower but
     * not the leader. */
    const bool has_returned = trace_sender(c->deposed_by) == c->first_absent &&
                              trace_envelope_of(c->deposed_by)->reply &&
                              a->first_receivers & c->loyal && !a->at_leader.first;
    if (!is_relayed && !stale && !has_returned)
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        TRACE_CAUSE_BROKEN_LINK,
        .proven = stale && outlived_its_term(c),
        .server = c->first_absent,
        .peer = c->leader,
        .reasoning = "{server} and {peer} both reached a third server, but not each other",
        .evidence = {a->first, vote, stale ? stale : c->deposed_by, c->resigned}};
}

/* The answer may arrive after the leader has stepped down. */
static bool got_answer(const change *c)
{
    const trace_event *first = first_absence(c)->first, *e = first;
    for (int i = 0; i < LOOK_AHEAD_MAX && (e = diagnosis_next_own(c->in, e)); i++)
        if (e->kind == SIM_EVENT_DELIVER && trace_sender(e) == c->leader)
            return !diagnosis_is_well_after(e, first);
    return false;
}

/* The leader answers the very first request at once, so it was running and in reach. A follower
 * that had only been paused would get that answer. */
static trace_diagnosis one_direction(const change *c)
{
    const absence *a = first_absence(c);
    if (!c->first_absent || !a->timed_out || !a->at_leader.first ||
        !trace_is_own(a->at_leader.first) || !a->first->origin->wall_us ||
        a->at_leader.first->at_us - a->first->at_us > ARRIVAL_US)
        return (trace_diagnosis){0};
    /* A newcomer or a server that is no member times out also over a working link. */
    const bool link_may_work = a->answered || got_answer(c) || a->was_new || a->was_no_member;
    if (link_may_work && (sim_count(c->absent) > 1 || c->no_quorum))
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        link_may_work ? TRACE_CAUSE_DISRUPTION : TRACE_CAUSE_BROKEN_LINK,
        .proven = false,
        .server = c->first_absent,
        .peer = c->leader,
        .reasoning = link_may_work
                         ? "{server} timed out, although {peer} was running and in its reach"
                         : "{server} timed out and logged no answer of {peer}, which "
                           "received its request at once",
        .evidence = {a->first, a->at_leader.first, c->resigned}};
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
    const sim_id id = deposer && sim_has(c->absent, deposer) ? deposer : c->first_absent;
    const absence *a = &in->servers[id].away;
    const bool was_received = a->at_leader.first || a->at_follower.later ||
                              a->first_receivers & (c->loyal | ~in->logged);
    if (!id || !a->raises_term || was_received)
        return 0;
    return diagnosis_is_after(c->at, a->first, ARRIVAL_US) ? id : 0;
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
    /* Two weaker signs, if this follower has campaigned several times, and no other that still
     * followed received its first request. Without the leader's log, the others stayed
     * meanwhile. With it, the leader stepped down although it had not lost its majority. */
    const bool others_waited =
        a->before_others > 1 && !a->first_receivers && !sim_has(in->logged, c->leader);
    const bool is_alone =
        stepped_down && a->campaigns > 1 && !a->first_receivers && !has_lost_majority(c);
    if (!proven && !others_waited && !is_alone)
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        TRACE_CAUSE_DISRUPTION,
        .proven = proven,
        .server = id,
        .peer = c->leader,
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
    if (!m || c->no_quorum || outlived_its_term(c) ||
        (c->left && c->first_absent != m->head.from) || has_lost_majority(c) ||
        (!m->reply && !diagnosis_is_vote_request(c->deposed_by)))
        return (trace_diagnosis){0};
    if (trace_was_elected(c->led) && !diagnosis_is_well_after(c->resigned, c->led->began))
        return (trace_diagnosis){0}; /* any voter can be ahead just after contested elections */
    const watched_server *s = &c->in->servers[m->head.from];
    if (s->last && !s->away.first && !(s->unsettled && s->unsettled > c->led->began))
        return (trace_diagnosis){0}; /* by its own log, it has the term from another server */
    if (!m->term_unknown && (!c->led->term || m->head.term < c->led->term + 2))
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        TRACE_CAUSE_DISRUPTION,
        .proven = false,
        .server = m->head.from,
        .peer = c->leader,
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
        !diagnosis_is_well_after(c->deposed_by, s->raised) ||
        (trace_was_elected(c->led) && s->raised < c->led->began))
        return (trace_diagnosis){0};
    return (trace_diagnosis){
        TRACE_CAUSE_DISRUPTION,
        .proven = false,
        .server = m->head.from,
        .peer = c->leader,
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
        .proven = proven,
        .server = c->leader,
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
    /* At least one of the servers that it lacked is down, which is the more exact cause. */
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
    if (!c->first_absent || c->request || !outlived_its_term(c) ||
        c->resigned->kind == SIM_EVENT_RESTART || c->resigned->kind == SIM_EVENT_CRASH)
        return (trace_diagnosis){0};
    const bool stalled = c->in->reports_losses && was_silent_until(c, c->resigned);
    return (trace_diagnosis){
        stalled ? TRACE_CAUSE_STALL : TRACE_CAUSE_CUT_OFF, .proven = false, .server = c->leader,
        .reasoning = stalled
                         ? "{server} logged nothing, not even a lost connection, while its "
                           "followers elected another leader"
                         : "{server} received no request while its followers elected another "
                           "leader",
        .evidence = {c->left, c->at, c->resigned}};
}

static trace_diagnosis unknown_cause(const change *c)
{
    if (c->first_absent)
        return (trace_diagnosis){
            .server = c->first_absent,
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
    const change c = diagnosis_collect_change(in, at);
    trace_diagnosis suggested = {0};
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++) {
        const trace_diagnosis d = rules[i](&c);
        if (d.proven)
            return d;
        if (!suggested.cause)
            suggested = d;
    }
    return suggested.cause ? suggested : unknown_cause(&c);
}
