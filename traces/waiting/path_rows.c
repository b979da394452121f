/* path_rows.c - sums the legs of a path up into rows (see path_rows.h).
 *
 *     spells   at n1 1s (cut), at n1 1s (cut), election 300ms, to n2 5ms
 *     rows     2s at n1 (cut), 300ms election
 *
 * sum_up() makes a row of each spell, joins it to an earlier row that is alike, and drops the
 * small rows.  Then it joins or drops more until the rest fits.  All shares here are
 * heuristics. */
#include "traces/waiting/path_rows.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <stdlib.h>

enum { ROWS_MAX = 64 }; /* before they are reduced; the smallest makes room for a new one */

typedef struct table {
    wait_row at[ROWS_MAX];
    uint32_t n;
    sim_set given_up;  /* the nodes at which the client has timed out */
    sim_id redirector; /* the node that has sent the present attempt on, or 0 */
    /* Ordinary time between client and node, if `us` is not 0.  It is set aside until the next
     * row shows where it belongs. */
    wait_row travel;
    /* add_row() looks back no further than a row with a stretch that is longer than this. */
    sim_us barrier_us;
} table;

static bool is_travel(const trace_path_leg *leg)
{
    return leg->kind == TRACE_LEG_TO_NODE || leg->kind == TRACE_LEG_TO_CLIENT;
}

static void set_place(wait_row *row, const trace_path_leg *leg)
{
    if (leg->purpose == TRACE_FOR_QUORUM) {
        row->place = WAIT_AT_LEADER;
        row->node = leg->leader;
    } else if (leg->purpose == TRACE_FOR_NEWS) {
        row->place = WAIT_AT_FOLLOWER;
        row->node = leg->voter;
    } else if (is_travel(leg)) {
        row->place = WAIT_ON_THE_WAY;
    } else if (leg->kind == TRACE_LEG_ELECTION) {
        row->place = WAIT_IN_ELECTION;
    } else if (leg->kind == TRACE_LEG_RETRY) {
        row->place = WAIT_AT_CLIENT;
    } else if (leg->kind == TRACE_LEG_SKIPPED) {
        row->place = WAIT_IN_SKIP;
    } else {
        row->place = leg->purpose == TRACE_FOR_FORWARD ? WAIT_IN_FORWARD : WAIT_AT_NODE;
        row->node = leg->node;
    }
}

/* ---- clauses ---- */

static bool is_message(const trace_path_leg *leg)
{
    return leg->kind == TRACE_LEG_MESSAGE || leg->kind == TRACE_LEG_REPLY;
}

static bool have_same_answer(const trace_event *a, const trace_event *b, bool with_hint)
{
    if (!a || !b)
        return a == b;
    if (a->kind != SIM_EVENT_RESPONSE || b->kind != SIM_EVENT_RESPONSE)
        return a->kind == b->kind;
    return a->as->request.status == b->as->request.status &&
           (!with_hint || a->as->request.leader == b->as->request.leader) &&
           strcmp(trace_or_empty(a->as->request.answer),
                  trace_or_empty(b->as->request.answer)) == 0;
}

static uint32_t line_of(const trace_fault *f)
{
    return trace_fault_origin(f)->line;
}

bool wait_legs_are_alike(const trace_path_leg *a, const trace_path_leg *b)
{
    if (!a->fault.set != !b->fault.set || a->is_withheld != b->is_withheld ||
        (a->kind == TRACE_LEG_RETRY) != (b->kind == TRACE_LEG_RETRY))
        return false;
    if (a->kind == TRACE_LEG_RETRY &&
        (a->outcome != b->outcome ||
         !have_same_answer(a->evidence, b->evidence, /*with_hint=*/true)))
        return false;
    if (wait_leg_has_lost_answer(a) || wait_leg_has_lost_answer(b))
        return a->evidence == b->evidence;
    if (a->fault.set)
        return a->fault.kind == b->fault.kind && line_of(&a->fault) == line_of(&b->fault) &&
               trace_leg_outlasts_fault(a) == trace_leg_outlasts_fault(b);
    /* Neither has a fault.  With a higher term or a detour, the kind of leg does not matter. */
    if (a->has_higher_term || b->has_higher_term)
        return a->has_higher_term == b->has_higher_term;
    if (a->is_detour || b->is_detour)
        return a->is_detour == b->is_detour;
    return a->kind == b->kind || (is_message(a) && is_message(b)) ||
           (is_travel(a) && is_travel(b));
}

bool wait_fault_is_back(const trace_path_leg *leg)
{
    const sim_id own = leg->leader ? leg->leader : leg->node;
    return leg->fault.peer ? leg->fault.peer == own : leg->kind == TRACE_LEG_REPLY;
}

const trace_path_leg *wait_clause_leg(const wait_clause *c)
{
    enum { AFTER_SHARE = 4 }; /* from a quarter on, the time after the fault matters most */
    return c->after && c->after_us * AFTER_SHARE >= c->us ? c->after : c->leg;
}

static wait_clause *clause_like(wait_row *row, const trace_path_leg *leg)
{
    for (uint32_t i = 0; i < row->clauses_n; i++)
        if (wait_legs_are_alike(row->clauses[i].leg, leg))
            return &row->clauses[i];
    return NULL;
}

/* Voters wait side by side, so a spell counts once, however many of them share the clause.  Its
 * end tells whether it has been counted. */
static void add_times(wait_clause *sum, const wait_clause *more)
{
    if (sum->counted_until != more->counted_until) {
        sum->us += more->us;
        sum->incidental_us += more->incidental_us;
        sum->counted_until = more->counted_until;
    }
    if (!more->after)
        return;
    if (sum->after_until != more->after_until) {
        sum->after_us += more->after_us;
        sum->after_until = more->after_until;
    }
    if (!sum->after)
        sum->after = more->after;
}

static void add_next_attempts(wait_clause *sum, const wait_clause *more)
{
    const trace_path_leg *known = sum->next_attempt;
    const trace_path_leg *added = more->next_attempt;
    sum->has_later_attempt |= more->has_later_attempt;
    sum->has_both_ways |= more->has_both_ways;
    if (known && added) {
        sum->has_later_attempt |= known->until_us != added->until_us;
        sum->has_both_ways |= (known->node == known->leader) != (added->node == known->leader);
    }
    if (added && (!known || added->until_us < known->until_us))
        sum->next_attempt = added;
}

static void add_clause(wait_row *row, wait_clause added)
{
    wait_clause *old = clause_like(row, added.leg);
    if (!old) {
        if (row->clauses_n < WAIT_CLAUSES_MAX)
            row->clauses[row->clauses_n++] = added;
        return;
    }
    old->nodes |= added.nodes;
    old->faulty |= added.faulty;
    old->outward |= added.outward;
    old->back |= added.back;
    old->catching_up |= added.catching_up;
    add_times(old, &added);
    add_next_attempts(old, &added);
}

/* The node that the leg adds to `nodes` of its clause. */
static sim_id awaited_node(const trace_path_leg *leg)
{
    if (leg->voter)
        return leg->voter;
    if (leg->slow_end)
        return leg->slow_end;
    return leg->purpose == TRACE_FOR_FORWARD && leg->peer ? leg->peer : leg->node;
}

/* For one of the obstacles of a spell. */
static wait_clause clause_of(const trace_spell *spell, const trace_path_leg *leg)
{
    wait_clause c = {.leg = leg,
                     .nodes = sim_one(awaited_node(leg)),
                     .us = spell->to_us - spell->from_us,
                     .counted_until = spell->to_us};
    if (leg->transit == TRACE_TRANSIT_LOST && leg->fault.ended) {
        c.after = leg;
        c.after_us = c.us;
        c.after_until = spell->to_us;
    }
    if (leg->until_us)
        c.next_attempt = leg;
    const bool is_snapshot =
        leg->send && trace_envelope_of(leg->send)->rpc == TRACE_RPC_SNAPSHOT;
    if (leg->is_detour && (is_snapshot || leg->outcome == TRACE_LEG_REFUSED))
        c.catching_up = c.nodes;
    if (wait_fault_is_back(leg))
        c.back = c.nodes;
    else
        c.outward = c.nodes;
    if (leg->fault.set)
        c.faulty = sim_one(leg->fault.node);
    if (sim_has(spell->incidental, leg->voter))
        c.incidental_us = c.us;
    return c;
}

/* ---- rows ---- */

/* Whether `a` has a clause for each fault, and for each failed attempt, of `b`. */
static bool has_faults_of(wait_row *a, const wait_row *b)
{
    for (const wait_clause *c = b->clauses; c < b->clauses + b->clauses_n; c++)
        if ((c->leg->fault.set || c->leg->kind == TRACE_LEG_RETRY) && !clause_like(a, c->leg))
            return false;
    return true;
}

static bool have_same_place(const wait_row *a, const wait_row *b)
{
    return a->place == b->place && a->node == b->node;
}

/* A stretch is a time in which the row waits without a break.  If the later row begins where
 * this one ends, it continues the latest stretch. */
static void join_stretches(wait_row *row, const wait_row *later)
{
    const bool continues = row->to_us == later->from_us;
    const bool later_has_no_break = later->us == later->to_us - later->from_us;
    if (!continues)
        row->stretch_from_us = later->longest_from_us;
    const sim_us end_us = continues && later_has_no_break ? later->to_us : later->longest_to_us;
    if (end_us - row->stretch_from_us > row->longest_to_us - row->longest_from_us) {
        row->longest_from_us = row->stretch_from_us;
        row->longest_to_us = end_us;
    }
}

static void join(wait_row *row, const wait_row *later)
{
    join_stretches(row, later);
    row->us += later->us;
    row->to_us = sim_max(row->to_us, later->to_us);
    row->timeouts += later->timeouts;
    row->redirectors =
        row->redirectors && later->redirectors ? row->redirectors | later->redirectors : 0;
    if (later->last_turn > row->last_turn)
        row->last_turn = later->last_turn;
    row->has_several_attempts |=
        later->has_several_attempts || later->leg->request != row->leg->request;
    if (!row->behind)
        row->behind = later->behind;
    row->behind_us += later->behind_us;
    for (uint32_t i = 0; i < later->clauses_n; i++)
        add_clause(row, later->clauses[i]);
}

static void remove_row(table *rows, uint32_t i)
{
    memmove(rows->at + i, rows->at + i + 1, (--rows->n - i) * sizeof *rows->at);
}

static uint32_t smallest_row(const table *rows)
{
    uint32_t smallest = 0;
    for (uint32_t i = 1; i < rows->n; i++)
        if (rows->at[i].us < rows->at[smallest].us)
            smallest = i;
    return smallest;
}

/* Makes a row of one spell, and notes in the table where the client was sent or gave up. */
static wait_row read_spell(table *rows, const trace_spell *spell)
{
    const trace_path_leg *leg = spell->leg;
    wait_row row = {.leg = leg, .us = spell->to_us - spell->from_us};
    row.from_us = row.longest_from_us = row.stretch_from_us = spell->from_us;
    row.to_us = row.longest_to_us = spell->to_us;
    row.turn = row.last_turn = leg->turn;
    set_place(&row, leg);
    if (leg->kind == TRACE_LEG_TO_NODE)
        rows->redirector = leg->peer;
    row.is_again = row.node && sim_has(rows->given_up, row.node);
    row.redirectors = row.is_again ? sim_one(rows->redirector) : 0;
    if (leg->outcome == TRACE_LEG_TIMED_OUT && leg->kind != TRACE_LEG_RETRY &&
        spell->ended == leg->ended) {
        row.timeouts = 1;
        rows->given_up |= sim_one(row.node);
        rows->redirector = 0;
    }
    const bool awaits_faulty_voter =
        row.place == WAIT_AT_LEADER && !spell->can_do_without_faults;
    for (uint32_t i = 0; i < spell->obstacles_n; i++) {
        const trace_path_leg *obstacle = spell->obstacles[i];
        if (!spell->can_do_without_faults || !obstacle->fault.set)
            add_clause(&row, clause_of(spell, obstacle));
        if (awaits_faulty_voter && obstacle->behind.set &&
            obstacle->transit != TRACE_TRANSIT_LOST)
            row.behind = obstacle;
    }
    row.behind_us = row.behind ? row.us : 0;
    return row;
}

static void add_row(table *rows, wait_row *added)
{
    for (uint32_t i = rows->n; i--;) {
        wait_row *old = &rows->at[i];
        if (have_same_place(old, added) && old->is_again == added->is_again &&
            has_faults_of(old, added) && has_faults_of(added, old)) {
            join(old, added);
            return;
        }
        if (old->longest_to_us - old->longest_from_us > rows->barrier_us)
            break;
    }
    if (rows->n == ROWS_MAX)
        remove_row(rows, smallest_row(rows));
    rows->at[rows->n++] = *added;
}

static void add_pending_travel(table *rows)
{
    if (rows->travel.us)
        add_row(rows, &rows->travel);
    rows->travel = (wait_row){0};
}

/* Whether the travel that is set aside belongs to this row.  The way to a node that refuses,
 * and back, is a part of that refusal.  It is a part of an election only if no node led when
 * the client set out. */
static bool absorbs_travel(const table *rows, const wait_row *row)
{
    if (!rows->travel.us)
        return false;
    if (row->place == WAIT_IN_ELECTION)
        return !rows->travel.leg->has_leader;
    return row->place == WAIT_AT_CLIENT && row->leg->evidence &&
           row->leg->outcome != TRACE_LEG_TIMED_OUT;
}

static void take_row(table *rows, wait_row *row)
{
    if (absorbs_travel(rows, row)) {
        row->us += rows->travel.us;
        row->clauses[0].us += rows->travel.us;
        row->from_us = row->longest_from_us = row->stretch_from_us = rows->travel.from_us;
        rows->travel.us = 0;
    }
    if (!row->us && !row->timeouts)
        return;
    const bool is_ordinary_travel =
        row->place == WAIT_ON_THE_WAY && !row->leg->fault.set && !row->timeouts;
    if (!is_ordinary_travel) {
        add_pending_travel(rows);
        add_row(rows, row);
    } else if (rows->travel.us) {
        join(&rows->travel, row);
    } else {
        rows->travel = *row;
    }
}

static bool is_mostly_one_stretch(const wait_row *row)
{
    return (row->longest_to_us - row->longest_from_us) * 4 >= row->us * 3;
}

/* Joins rows of one place that overlap in time, even if their faults differ.  On a lossy link,
 * for example, the faults of a wait change with every message.  Rows at the client stay apart,
 * and so do two that are each mostly one stretch. */
static void join_interleaved(table *rows)
{
    for (uint32_t i = 0; i < rows->n; i++) {
        wait_row *row = &rows->at[i];
        for (uint32_t k = i + 1; k < rows->n; k++) {
            const wait_row *later = &rows->at[k];
            if (row->place != WAIT_AT_CLIENT && have_same_place(row, later) &&
                row->is_again == later->is_again && later->from_us < row->to_us &&
                !(is_mostly_one_stretch(row) && is_mostly_one_stretch(later))) {
                join(row, later);
                remove_row(rows, k--);
            }
        }
    }
}

/* Joins the smallest two rows of one place.  False: there are no such two. */
static bool join_smallest(table *rows)
{
    uint32_t first = 0;
    uint32_t second = 0;
    for (uint32_t i = 0; i < rows->n; i++)
        for (uint32_t k = i + 1; k < rows->n; k++)
            if (rows->at[i].place != WAIT_AT_CLIENT &&
                have_same_place(&rows->at[i], &rows->at[k]) &&
                (!second ||
                 rows->at[i].us + rows->at[k].us < rows->at[first].us + rows->at[second].us)) {
                first = i;
                second = k;
            }
    if (second) {
        join(&rows->at[first], &rows->at[second]);
        remove_row(rows, second);
    }
    return second != 0;
}

/* Whether the row has no fault, and is neither an election nor the wait after a failure. */
static bool is_ordinary(const wait_row *row)
{
    bool is_plain =
        row->place != WAIT_IN_ELECTION && (row->place != WAIT_AT_CLIENT || !row->leg->evidence);
    for (uint32_t i = 0; i < row->clauses_n; i++)
        is_plain &= !row->clauses[i].leg->fault.set;
    return is_plain;
}

static bool is_small(const wait_row *row, sim_us whole_us)
{
    enum { ORDINARY_SHARE = 8 };
    return row->us * (is_ordinary(row) ? ORDINARY_SHARE : WAIT_SMALL_SHARE) < whole_us;
}

/* However short it is, the failure before the first long wait has sent the client there.
 * Returns the position of its row, or one that does not exist. */
static uint32_t find_trigger(const table *rows, sim_us whole_us)
{
    for (uint32_t i = 0; i < rows->n; i++) {
        const wait_row *row = &rows->at[i];
        if (!is_small(row, whole_us) && !(row->place == WAIT_ON_THE_WAY && is_ordinary(row)))
            break;
        if (row->place == WAIT_IN_ELECTION || trace_leg_follows_transfer(row->leg) ||
            (row->place == WAIT_AT_CLIENT && row->leg->fault.set))
            return i;
    }
    return ROWS_MAX;
}

/* If the same refusal meets the first request and the last, without any fault, then no fault in
 * between has kept the client from anything.  Returns its row, or NULL. */
static const wait_row *standing_refusal(const table *rows, const trace_path *path)
{
    const trace_path_leg *first = NULL;
    const trace_path_leg *last = NULL;
    for (const trace_path_leg *leg = path->legs; leg < path->legs + path->legs_n; leg++) {
        if (leg->kind != TRACE_LEG_RETRY && leg->kind != TRACE_LEG_ELECTION && !leg->fault.set)
            continue;
        if (!first)
            first = leg;
        last = leg;
    }
    if (!first || path->is_served)
        return NULL;
    const bool are_plain_retries = first->kind == TRACE_LEG_RETRY && !first->fault.set &&
                                   last->kind == TRACE_LEG_RETRY && !last->fault.set;
    if (!are_plain_retries || first->outcome != TRACE_LEG_REFUSED ||
        first->evidence->kind != SIM_EVENT_RESPONSE ||
        !have_same_answer(first->evidence, last->evidence, /*with_hint=*/false))
        return NULL;
    for (const wait_row *row = rows->at; row < rows->at + rows->n; row++)
        if (row->place == WAIT_AT_CLIENT && wait_legs_are_alike(row->leg, first))
            return row;
    return NULL;
}

static bool is_nearly_large(const wait_row *row, sim_us whole_us)
{
    return !is_ordinary(row) && row->us * 2 * WAIT_SMALL_SHARE >= whole_us;
}

/* Rows that are nearly large enough stay if they are so together, and if there is room. */
static void drop_small_rows(table *rows, sim_us whole_us)
{
    const uint32_t trigger = find_trigger(rows, whole_us);
    uint32_t kept = 0;
    sim_us nearly_us = 0;
    for (uint32_t i = 0; i < rows->n; i++) {
        const wait_row *row = &rows->at[i];
        const bool stays = i == trigger || !is_small(row, whole_us);
        if (stays) {
            kept++;
        } else if (is_nearly_large(row, whole_us)) {
            kept++;
            nearly_us += row->us;
        }
    }
    const bool keeps_more = kept <= WAIT_ROWS_SHOWN && nearly_us * WAIT_SMALL_SHARE >= whole_us;
    for (uint32_t i = rows->n; rows->n > 1 && i--;)
        if (i != trigger && is_small(&rows->at[i], whole_us) &&
            !(keeps_more && is_nearly_large(&rows->at[i], whole_us)))
            remove_row(rows, i);
}

/* False: there was no room for all rows that are large enough. */
static bool sum_up(const trace_path *path, sim_us barrier_us, wait_rows *out)
{
    table *rows = sim_alloc(sizeof *rows);
    rows->barrier_us = barrier_us;
    wait_row last = {0};
    *out = (wait_rows){0};
    for (trace_spell s = {0}; trace_path_next_spell(path, &s);) {
        wait_row row = read_spell(rows, &s);
        out->us += row.us;
        out->timeouts += row.timeouts;
        last = row;
        take_row(rows, &row);
    }
    add_pending_travel(rows);
    if (!rows->n && last.leg) /* time has stood still */
        add_row(rows, &last);
    const wait_row *refusal = standing_refusal(rows, path);
    if (refusal) {
        rows->at[0] = *refusal;
        rows->n = 1;
        out->timeouts = 0;
    }
    out->is_refused_anyway = refusal != NULL;
    join_interleaved(rows);
    drop_small_rows(rows, out->us);
    const bool has_room = rows->n <= WAIT_ROWS_SHOWN;
    while (rows->n > WAIT_ROWS_SHOWN)
        if (!join_smallest(rows))
            remove_row(rows, smallest_row(rows));
    out->rest_us = out->us;
    for (; out->n < rows->n; out->n++) {
        out->at[out->n] = rows->at[out->n];
        out->rest_us -= rows->at[out->n].us;
    }
    free(rows);
    return has_room;
}

bool wait_row_is_sum(const wait_rows *rows, const wait_row *row)
{
    return row->to_us - row->from_us > row->us + (rows->us / WAIT_SMALL_SHARE);
}

/* The first pass joins all rows that are alike, which gives the fewest.  If that has joined
 * waits across others, the order of events is lost.  A second pass then tries to keep them
 * apart, and wins if its rows fit and cover nearly as much of the time. */
void wait_rows_of(const trace_path *path, wait_rows *out)
{
    sum_up(path, /*barrier_us=*/UINT64_MAX, out);
    bool has_sum = false;
    for (uint32_t i = 0; i < out->n; i++)
        has_sum |= wait_row_is_sum(out, &out->at[i]);
    if (!has_sum)
        return;
    const sim_us small_us = out->us / WAIT_SMALL_SHARE;
    wait_rows in_order;
    const bool fits = sum_up(path, /*barrier_us=*/small_us, &in_order);
    if (fits && in_order.rest_us <= out->rest_us + small_us)
        *out = in_order;
}

void wait_row_of_obstacle(const trace_path *path, const trace_event *before, wait_row *out)
{
    table *rows = sim_alloc(sizeof *rows);
    *out = (wait_row){0};
    const trace_event *began = path->legs_n ? path->legs->began : NULL;
    for (trace_spell s = {0}; trace_path_next_spell(path, &s) && began < before;
         began = s.ended) {
        bool has_fault = false;
        for (uint32_t i = 0; i < s.obstacles_n; i++)
            has_fault |= s.obstacles[i]->fault.set && !s.can_do_without_faults;
        /* The crash that ends a request at once is not what it has waited for. */
        const bool is_end = out->leg && s.leg->kind == TRACE_LEG_STOPPED &&
                            s.leg->fault.kind == TRACE_FAULT_DOWN;
        if (has_fault && !is_end && s.to_us - s.from_us >= out->us)
            *out = read_spell(rows, &s);
    }
    free(rows);
}
