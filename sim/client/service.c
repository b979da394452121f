/* service.c - keeps the account of what became of each load's intervals (see sim/service.h,
 * which defines *turn* and *gap*).
 *
 * Time passes in two ways.  It *flows* during `advance`, `await` and `never`, and the loads
 * send their requests.  Otherwise it is *skipped*: `timeout n2` moves the clock to that timer,
 * and no load runs meanwhile.  Whether the cluster would have served then must be inferred:
 *
 *     success at n1 in term 1, 300ms skipped, success at n1 in term 1    unobserved: no outage
 *     success at n1 in term 1, 300ms skipped, success at n2 in term 2    part of an outage
 *
 * So a skip is *undecided* until a later success, and counts as an outage until then.  If the
 * load has stalled before the skip or stalls after it, it stays an outage. */
#include "sim/service.h"
#include "sim/base/compare.h"
#include "sim/base/fold.h"
#include "sim/base/lower_bound.h"
#include "sim/event/kind_bit.h"

#include <assert.h>

const uint64_t sim_service_kinds =
    SIM_KIND_BIT(SECTION) | SIM_KIND_BIT(COMMAND) | SIM_KIND_BIT(REQUEST) |
    SIM_KIND_BIT(RESPONSE) | SIM_KIND_BIT(CLIENT) | SIM_KIND_BIT(TERM) | SIM_KIND_BIT(CRASH);

/* How long a request may wait and still be simply under way, as a multiple of an earlier
 * latency.  These are heuristics; see has_stalled(). */
enum {
    PATIENCE_AT_END = 1,  /* after a fault, to call a gap that is still open incomplete */
    PATIENCE_AT_SKIP = 4, /* after a fault, to count a skip as an outage, and in cut_gap() */
};

typedef struct sim_service_request {
    uint64_t id;
    size_t client, turn;
    bool is_answered;
} sim_service_request;

/* A clock that stands still while hand-fired timers skip time. */
static sim_us flowed(const sim_service *s)
{
    return s->now - s->skipped;
}

/* ---- gaps -------------------------------------------------------------------------------- */

static bool is_named(const sim_service_client *c)
{
    return *c->name != '\0';
}

static sim_gap *open_gap(const sim_service_client *c)
{
    return c->gaps_n && !c->gaps[c->gaps_n - 1].ended_by ? &c->gaps[c->gaps_n - 1] : NULL;
}

/* Whether a request has succeeded, and forget_server() has not been called since. */
static bool has_working_server(const sim_service_client *c)
{
    return c->success.node != 0;
}

/* The load is in trouble, so each gap counts as stalled until the next success. */
static void forget_server(sim_service_client *c)
{
    c->success.node = 0;
}

/* The next success must not count as one of the same leader; see decide_skip(). */
static void forget_leader(sim_service_client *c)
{
    c->success.term = 0;
}

/* Whether the open gap shows trouble, and not just a request that is under way.  A leader that
 * is cut off refuses nothing, so often only the length of the wait shows that. */
static bool has_stalled(const sim_service *s, const sim_service_client *c, unsigned patience)
{
    const sim_gap *gap = open_gap(c);
    if (!gap)
        return false;
    if (gap->failed || !has_working_server(c))
        return true;
    const sim_us waited = flowed(s) - c->gap_flowed;
    /* Latencies vary by chance, so without a fault only a far longer wait counts. */
    if (waited / SIM_PATIENCE_WITHOUT_FAULT > c->success.took_most)
        return true;
    /* After a fault, it is compared with the last success. */
    const bool is_after_fault = c->success.is_disturbed && flowed(s) > c->success.disturbed_at;
    return is_after_fault && waited / patience > c->success.took;
}

/* Which gaps compete for being the longest. */
typedef enum gap_choice { ANY_GAP, INCOMPLETE_GAP } gap_choice;

/* The longer of `best` and the gap at the position `at`, if that is measured and fits `choice`.
 * `best` and the result are 1 + the position of a gap, or 0 for none. */
static size_t longer_gap(const sim_service_client *c, size_t best, size_t at, gap_choice choice)
{
    const sim_gap *gap = &c->gaps[at];
    if (!gap->is_measured || (choice == INCOMPLETE_GAP && !gap->is_incomplete))
        return best;
    const bool is_longer = !best || sim_gap_length(gap) > sim_gap_length(&c->gaps[best - 1]);
    return is_longer ? at + 1 : best;
}

/* Brings the open gap and the longest ones up to the present. */
static void update_gaps(const sim_service *s, sim_service_client *c)
{
    sim_gap *gap = open_gap(c);
    if (gap) {
        gap->ended = s->now;
        /* Skipped time counts as an outage until a success takes it back. */
        gap->is_incomplete = gap->skipped || has_stalled(s, c, PATIENCE_AT_END);
    }
    if (c->skip.is_undecided)
        return; /* gaps that have ended may still shrink */
    const size_t ended_n = gap ? c->gaps_n - 1 : c->gaps_n;
    for (; c->settled_n < ended_n; c->settled_n++) {
        c->longest = longer_gap(c, c->longest, c->settled_n, ANY_GAP);
        c->incomplete = longer_gap(c, c->incomplete, c->settled_n, INCOMPLETE_GAP);
    }
}

/* Ends the open gap without a success, at a `load off` or at the border of a `prepare`. */
static void cut_gap(const sim_service *s, sim_service_client *c, const sim_event *e)
{
    sim_gap *gap = open_gap(c);
    if (!gap)
        return;
    if (has_stalled(s, c, PATIENCE_AT_SKIP))
        forget_server(c); /* the next gap goes on with the same trouble */
    gap->ended_by = e->seq;
    c->skip.is_undecided = false;
}

/* The longest gap.  `best` is that among the settled ones, as in longer_gap(). */
static sim_gap find_gap(const sim_service_client *c, size_t best, gap_choice choice)
{
    for (size_t i = c->settled_n; i < c->gaps_n; i++)
        best = longer_gap(c, best, i, choice);
    return best ? c->gaps[best - 1] : (sim_gap){0};
}

sim_gap sim_service_longest_gap(const sim_service_client *c)
{
    return find_gap(c, c->longest, ANY_GAP);
}

sim_gap sim_service_incomplete_gap(const sim_service_client *c)
{
    return find_gap(c, c->incomplete, INCOMPLETE_GAP);
}

uint64_t sim_service_fingerprint(const sim_service *s)
{
    uint64_t hash = 0;
    for (size_t i = 0; i < s->clients_n; i++) {
        const sim_service_client *c = &s->clients[i];
        SIM_FOLD(&hash, c->intervals, c->served, c->under_way, c->incomplete != 0,
                 c->longest ? sim_gap_length(&c->gaps[c->longest - 1]) : 0, c->success.node,
                 c->success.term, c->success.took, c->success.took_most, c->skip.is_undecided,
                 c->success.is_disturbed ? c->success.disturbed_at + 1 : 0);
        for (size_t k = c->settled_n; k < c->gaps_n; k++)
            SIM_FOLD(&hash, c->gaps[k].began, c->gaps[k].ended, c->gaps[k].skipped,
                     c->gaps[k].failed);
    }
    return hash;
}

/* ---- intervals --------------------------------------------------------------------------- */

/* Gives the next n intervals to this turn. */
static void add_intervals(const sim_service *s, sim_service_client *c, size_t at, uint64_t n)
{
    assert(n && at < c->turns_n);
    sim_turn *turn = &c->turns[at];
    if (!open_gap(c)) {
        c->gaps =
            sim_pool_grow(s->pool, c->gaps, &c->gaps_capacity, c->gaps_n + 1, sizeof *c->gaps);
        c->gaps[c->gaps_n++] = (sim_gap){.began = c->due,
                                         .ended = c->due,
                                         .after = s->seq,
                                         .first_turn = at,
                                         .is_measured = s->is_measured};
        /* When the gap began, by flowed().  That clock stands still during a skip. */
        c->gap_flowed = turn->fate == SIM_TURN_SKIPPED ? flowed(s) : c->due - s->skipped;
    }
    sim_gap *gap = &c->gaps[c->gaps_n - 1];
    if (at < gap->first_turn) /* a waiting request is older than the turn that began the gap */
        gap->first_turn = at;
    gap->turns_n = c->turns_n - gap->first_turn;
    const uint64_t measured = s->is_measured ? n : 0;
    turn->intervals += n;
    turn->measured += measured;
    c->intervals += measured;
    if (turn->fate == SIM_TURN_UNDER_WAY)
        c->under_way += measured;
    c->due += n * c->every;
    turn->ended = c->due - c->every;
}

static void begin_turn(const sim_service *s, sim_service_client *c, sim_turn_fate fate,
                       uint64_t n)
{
    c->turns =
        sim_pool_grow(s->pool, c->turns, &c->turns_capacity, c->turns_n + 1, sizeof *c->turns);
    c->turns[c->turns_n++] = (sim_turn){
        .due = c->due, .command = c->command, .skipped_before = s->skipped, .fate = fate};
    add_intervals(s, c, c->turns_n - 1, n);
    c->gaps[c->gaps_n - 1].failed += fate == SIM_TURN_NO_LEADER;
    if (is_named(c) && fate == SIM_TURN_UNDER_WAY)
        c->waiting = c->turns_n;
}

/* Changes a turn's fate, and moves its intervals to the matching totals. */
static void set_fate(sim_service_client *c, size_t at, sim_turn_fate fate)
{
    sim_turn *turn = &c->turns[at];
    sim_gap *gap = open_gap(c);
    assert(turn->fate != SIM_TURN_SERVED);
    if (gap && at >= gap->first_turn) {
        gap->failed += fate == SIM_TURN_FAILED;
        gap->failed -= turn->fate == SIM_TURN_FAILED;
    }
    if (turn->fate == SIM_TURN_UNDER_WAY)
        c->under_way -= turn->measured;
    if (fate == SIM_TURN_UNDER_WAY)
        c->under_way += turn->measured;
    else if (fate == SIM_TURN_SERVED)
        c->served += turn->measured;
    else if (fate == SIM_TURN_UNOBSERVED)
        c->intervals -= turn->measured;
    turn->fate = fate;
}

static void end_turn(sim_service_client *c, size_t at, sim_turn_fate fate, const sim_event *e)
{
    set_fate(c, at, fate);
    c->turns[at].answer = e->seq;
    c->turns[at].ended = e->at;
}

/* An interval begins last in its instant, so the one at `now` is not due yet. */
static uint64_t intervals_before(const sim_service_client *c, sim_us now)
{
    return c->every && c->due < now ? ((now - c->due - 1) / c->every) + 1 : 0;
}

/* Intervals have passed without an event of this load.  A named load has spent them waiting for
 * its request.  The load without a name would have had an event if it had found a leader. */
static void pass_flowing_time(const sim_service *s, sim_service_client *c, sim_us now)
{
    const uint64_t n = intervals_before(c, now);
    if (!n)
        return;
    const sim_turn *last = open_gap(c) ? &c->turns[c->turns_n - 1] : NULL;
    if (c->waiting)
        add_intervals(s, c, c->waiting - 1, n);
    else if (last && last->fate == SIM_TURN_NO_LEADER && last->command == c->command)
        add_intervals(s, c, c->turns_n - 1, n);
    else
        begin_turn(s, c, is_named(c) ? SIM_TURN_UNDER_WAY : SIM_TURN_NO_LEADER, n);
}

/* ---- skipped time ------------------------------------------------------------------------ */

/* The clock jumps from s->now to `now`.  Once an interval is due, that time counts as an
 * outage, unless decide_skip() takes it back. */
static void pass_skipped_time(const sim_service *s, sim_service_client *c, sim_us now)
{
    const uint64_t n = intervals_before(c, now);
    c->is_overdue |= n > 0;
    /* Several skips without a decision between them are decided together. */
    const size_t first_turn = c->skip.is_undecided ? c->skip.first_turn : c->turns_n;
    if (n)
        begin_turn(s, c, SIM_TURN_SKIPPED, n);
    sim_gap *gap = open_gap(c);
    if (!gap)
        return; /* no interval has been due since the previous gap */
    c->skip.is_undecided = !has_stalled(s, c, PATIENCE_AT_SKIP);
    c->skip.first_turn = first_turn;
    gap->skipped += now - sim_max(gap->began, s->now);
    if (!gap->skipped_by)
        gap->skipped_by = s->command;
}

/* `node` has served a turn while a skip is undecided. */
static void decide_skip(const sim_service *s, sim_service_client *c, const sim_turn *served,
                        sim_id node)
{
    /* One term is one leader here.  With leaders_ordered_by_node, a rival cannot win a term
     * after a commit in it, because it has asked for votes without that entry. */
    const bool has_same_leader = s->terms[node] == c->success.term;
    if (!has_same_leader || has_stalled(s, c, PATIENCE_AT_SKIP)) {
        c->skip.is_undecided = false; /* it stays an outage */
        return;
    }
    /* A request from before the skip proves nothing, because its acknowledgments may have been
     * in flight all that time.  A later success decides. */
    if (served->skipped_before != s->skipped)
        return;
    /* The same leader has served before and after, so the time was only unobserved. */
    c->skip.is_undecided = false;
    for (size_t i = c->skip.first_turn; i < c->turns_n; i++)
        if (c->turns[i].fate == SIM_TURN_SKIPPED)
            set_fate(c, i, SIM_TURN_UNOBSERVED);
    for (size_t i = c->settled_n; i < c->gaps_n; i++) {
        c->gaps[i].unobserved = c->gaps[i].skipped;
        c->gaps[i].skipped = 0;
    }
}

void sim_service_pass(sim_service *s, sim_us now)
{
    if (now <= s->now)
        return;
    if (s->is_flowing) {
        for (size_t i = 0; i < s->clients_n; i++)
            pass_flowing_time(s, &s->clients[i], now);
    } else {
        for (size_t i = 0; i < s->clients_n; i++)
            pass_skipped_time(s, &s->clients[i], now);
        s->skipped += now - s->now;
    }
    s->now = now;
    for (size_t i = 0; i < s->clients_n; i++)
        update_gaps(s, &s->clients[i]);
}

/* ---- requests ---------------------------------------------------------------------------- */

static void add_latency(const sim_service *s, sim_service_client *c, sim_us took, uint64_t seq)
{
    c->latencies = sim_pool_grow(s->pool, c->latencies, &c->latencies_capacity,
                                 c->latencies_n + 1, sizeof *c->latencies);
    c->latencies[c->latencies_n++] = took;
    if (!c->slowest_answer || took > c->slowest) {
        c->slowest = took;
        c->slowest_answer = seq;
    }
}

static void take_success(const sim_service *s, sim_service_client *c, size_t at, sim_id node,
                         const sim_event *e)
{
    const sim_turn *turn = &c->turns[at];
    if (c->skip.is_undecided)
        decide_skip(s, c, turn, node);
    if (turn->fate != SIM_TURN_SERVED)
        end_turn(c, at, SIM_TURN_SERVED, e);
    if (turn->measured)
        add_latency(s, c, s->now - turn->due, e->seq);
    sim_gap *gap = open_gap(c);
    if (gap) {
        gap->ended_by = e->seq;
        gap->is_served = true;
        gap->is_incomplete = false;
    }
    const sim_us began = turn->due - turn->skipped_before;
    c->success.node = node;
    c->success.term = s->terms[node];
    c->success.took = flowed(s) - began;
    if (c->success.took > c->success.took_most)
        c->success.took_most = c->success.took;
    if (began >= s->last_disturbed_at) /* the whole request came after the latest fault */
        c->success.is_disturbed = false;
}

/* The writes that one interval gives to several nodes are one turn. */
static void take_write(sim_service *s, sim_service_client *c, const sim_event *e)
{
    const sim_turn *last = c->turns_n ? &c->turns[c->turns_n - 1] : NULL;
    if (!last || last->due != s->now || last->command != c->command) {
        c->due = s->now;
        begin_turn(s, c, SIM_TURN_UNDER_WAY, 1);
        c->turns[c->turns_n - 1].request = e->seq;
    } else if (last->fate == SIM_TURN_FAILED) {
        /* The nodes asked so far have refused at once, but this one may still serve the turn.
         */
        set_fate(c, c->turns_n - 1, SIM_TURN_UNDER_WAY);
        c->turns[c->turns_n - 1].answer = 0;
    }
    c->turns[c->turns_n - 1].open++;
    s->requests = sim_pool_grow(s->pool, s->requests, &s->requests_capacity, s->requests_n + 1,
                                sizeof *s->requests);
    s->requests[s->requests_n++] = (sim_service_request){
        .id = e->as.request.id, .client = (size_t)(c - s->clients), .turn = c->turns_n - 1};
}

/* An event shows that a named load has a request, which may have begun in this instant. Returns
 * whether c->waiting now names its turn. */
static bool begin_turn_if_due(const sim_service *s, sim_service_client *c)
{
    if (!c->waiting && c->every && c->due == s->now)
        begin_turn(s, c, SIM_TURN_UNDER_WAY, 1);
    return c->waiting != 0;
}

static void take_request(sim_service *s, const sim_event *e)
{
    for (size_t i = 0; i < s->clients_n; i++) {
        sim_service_client *c = &s->clients[i];
        /* The cause of a load's request is the command `load`. */
        const uint64_t load = c->waiting ? c->turns[c->waiting - 1].command : c->command;
        if (e->cause != load)
            continue;
        if (!is_named(c))
            take_write(s, c, e);
        else if (begin_turn_if_due(s, c) && !c->turns[c->waiting - 1].request)
            c->turns[c->waiting - 1].request = e->seq;
    }
}

static sim_service_request *find_write(const sim_service *s, uint64_t id)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, s->requests_n, s->requests[low].id < id);
    return low < s->requests_n && s->requests[low].id == id ? &s->requests[low] : NULL;
}

static void take_response(const sim_service *s, const sim_event *e)
{
    sim_service_request *write = find_write(s, e->as.request.id);
    if (!write || write->is_answered)
        return;
    sim_service_client *c = &s->clients[write->client];
    sim_turn *turn = &c->turns[write->turn];
    write->is_answered = true;
    turn->open--;
    if (e->as.request.status == SIM_STATUS_OK)
        take_success(s, c, write->turn, e->node, e);
    else if (!turn->open && turn->fate == SIM_TURN_UNDER_WAY)
        end_turn(c, write->turn, SIM_TURN_FAILED, e);
}

static sim_service_client *find_client(const sim_service *s, const char *name)
{
    for (size_t i = 0; i < s->clients_n; i++)
        if (strcmp(s->clients[i].name, name) == 0)
            return &s->clients[i];
    return NULL;
}

const sim_service_client *sim_service_client_named(const sim_service *s, const char *name)
{
    return find_client(s, name);
}

static void take_outcome(const sim_service *s, const sim_event *e)
{
    const sim_client_outcome outcome = e->as.client.outcome;
    sim_service_client *c = find_client(s, e->as.client.name);
    if (!c || !begin_turn_if_due(s, c))
        return;
    if (sim_client_lost_request(outcome) || sim_client_lost_answer(outcome)) {
        forget_server(c); /* it still waits, but in vain */
        return;
    }
    if (outcome == SIM_CLIENT_SERVED)
        take_success(s, c, c->waiting - 1, e->as.client.server, e);
    else
        end_turn(c, c->waiting - 1, SIM_TURN_FAILED, e);
    c->waiting = 0;
}

/* ---- the scenario ------------------------------------------------------------------------ */

static void end_loads(const sim_service *s, const sim_event *e)
{
    for (size_t i = 0; i < s->clients_n; i++) {
        sim_service_client *c = &s->clients[i];
        if (e->as.command.load && strcmp(c->name, e->as.command.load) != 0)
            continue;
        cut_gap(s, c, e);
        c->every = 0;
        forget_leader(c);
    }
}

static void begin_load(sim_service *s, const sim_event *e)
{
    const char *name = e->as.command.load ? e->as.command.load : "";
    sim_service_client *c = find_client(s, name);
    if (!c && s->clients_n > SIM_NAMED_LOADS_MAX)
        return; /* no scenario has made this trace */
    if (!c) {
        s->clients = sim_pool_grow(s->pool, s->clients, &s->clients_capacity, s->clients_n + 1,
                                   sizeof *s->clients);
        c = &s->clients[s->clients_n++];
        const size_t bytes = strlen(name) + 1;
        *c = (sim_service_client){.name = memcpy(sim_pool_take(s->pool, bytes), name, bytes),
                                  .reads = e->as.command.reads};
    }
    c->command = e->seq;
    c->every = e->as.command.every_us;
    c->due = s->now;
}

/* Notes a crash, or with `crashed` 0 a command that may be a fault.  See has_stalled(). */
static void disturb(sim_service *s, sim_id crashed)
{
    s->last_disturbed_at = flowed(s);
    for (size_t i = 0; i < s->clients_n; i++) {
        sim_service_client *c = &s->clients[i];
        if (!c->success.is_disturbed)
            c->success.disturbed_at = flowed(s);
        c->success.is_disturbed = true;
        /* Some libraries lead the same term again after a restart, so a crash of the load's
         * server ends that leadership.  `crashed` 0 matches a load without a working server. */
        if (crashed == c->success.node)
            forget_leader(c);
    }
}

static void take_command(sim_service *s, const sim_event *e)
{
    static const bool is_harmless[SIM_VERB_COUNT] = {
        [SIM_VERB_HEARTBEAT] = true, [SIM_VERB_SETTLE] = true, [SIM_VERB_CONVERGE] = true,
        [SIM_VERB_DELIVER] = true,   [SIM_VERB_LET] = true,    [SIM_VERB_PROPOSE] = true,
        [SIM_VERB_REQUEST] = true,   [SIM_VERB_READ] = true,   [SIM_VERB_LOAD] = true};
    const sim_verb verb = sim_verb_named(e->as.command.verb);
    s->command = e->seq;
    s->is_flowing =
        verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT || verb == SIM_VERB_NEVER;
    if (verb == SIM_VERB_LOAD && e->as.command.every_us)
        begin_load(s, e);
    else if (verb == SIM_VERB_LOAD && e->as.command.ends_load)
        end_loads(s, e);
    else if (!s->is_flowing && !is_harmless[verb])
        disturb(s, 0);
    if (!s->is_flowing)
        return;
    for (size_t i = 0; i < s->clients_n; i++) {
        sim_service_client *c = &s->clients[i];
        if (c->is_overdue)
            c->due = s->now;
        c->is_overdue = false;
    }
}

/* No gap reaches from a `prepare` into a measured section, or back. */
static void take_section(sim_service *s, const sim_event *e)
{
    const bool is_measured = !e->as.section.prepare;
    if (is_measured == s->is_measured)
        return;
    for (size_t i = 0; i < s->clients_n; i++)
        cut_gap(s, &s->clients[i], e);
    s->is_measured = is_measured;
}

void sim_service_take(sim_service *s, const sim_event *e)
{
    sim_service_pass(s, e->at);
    if (e->kind == SIM_EVENT_REQUEST)
        take_request(s, e);
    else if (e->kind == SIM_EVENT_RESPONSE)
        take_response(s, e);
    else if (e->kind == SIM_EVENT_CLIENT)
        take_outcome(s, e);
    else if (e->kind == SIM_EVENT_COMMAND)
        take_command(s, e);
    else if (e->kind == SIM_EVENT_SECTION)
        take_section(s, e);
    else if (e->kind == SIM_EVENT_CRASH)
        disturb(s, e->node);
    else if (e->kind == SIM_EVENT_TERM)
        s->terms[e->node] = e->as.term.to;
    s->seq = e->seq;
    for (size_t i = 0; i < s->clients_n; i++)
        update_gaps(s, &s->clients[i]);
}
