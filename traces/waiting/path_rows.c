/* path_rows.c - see path_rows.h. */
#include "traces/waiting/path_rows.h"
#include "sim/base/memory.h"

#include <stdlib.h>

enum { ROWS_MAX = 64 }; /* before they are reduced; the smallest makes room for a new one */

typedef struct table {
    wait_row at[ROWS_MAX];
    uint32_t n;
    sim_set given_up;  /* the nodes at which the client has timed out */
    sim_id redirector; /* of the present attempt, or 0 */
    wait_row travel;   /* the ordinary ways of the present attempt, if `us` is not 0 */
    sim_us barrier_us; /* no row is continued across a stretch that is longer than this */
} table;

static void set_place(wait_row *row, const trace_path_leg *leg)
{
    static const wait_place_kind places[] = {
        [TRACE_LEG_TO_NODE] = WAIT_ON_THE_WAY,   [TRACE_LEG_TO_CLIENT] = WAIT_ON_THE_WAY,
        [TRACE_LEG_ELECTION] = WAIT_IN_ELECTION, [TRACE_LEG_RETRY] = WAIT_AT_CLIENT,
        [TRACE_LEG_SKIPPED] = WAIT_IN_SKIP,
    };
    if (leg->purpose == TRACE_FOR_QUORUM) {
        row->place = WAIT_AT_LEADER;
        row->node = leg->leader;
    } else if (leg->purpose == TRACE_FOR_NEWS) {
        row->place = WAIT_AT_FOLLOWER;
        row->node = leg->voter;
    } else if (places[leg->kind]) {
        row->place = places[leg->kind];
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
        (a->outcome != b->outcome || !have_same_answer(a->evidence, b->evidence, true)))
        return false;
    if (wait_leg_has_lost_answer(a) || wait_leg_has_lost_answer(b))
        return a->evidence == b->evidence;
    if (!a->fault.set && (a->has_higher_term || b->has_higher_term))
        return a->has_higher_term == b->has_higher_term;
    if (!a->fault.set && a->is_detour && b->is_detour)
        return true;
    if (!a->fault.set)
        return a->is_detour == b->is_detour &&
               (a->kind == b->kind || (is_message(a) && is_message(b)) ||
                (a->kind <= TRACE_LEG_TO_CLIENT && b->kind <= TRACE_LEG_TO_CLIENT));
    return a->fault.kind == b->fault.kind && line_of(&a->fault) == line_of(&b->fault) &&
           trace_leg_outlasts_fault(a) == trace_leg_outlasts_fault(b);
}

bool wait_fault_is_back(const trace_path_leg *leg)
{
    const sim_id own = leg->leader ? leg->leader : leg->node;
    return leg->fault.peer ? leg->fault.peer == own : leg->kind == TRACE_LEG_REPLY;
}

const trace_path_leg *wait_clause_leg(const wait_clause *c)
{
    enum { AFTER_SHARE = 4 }; /* from which on the time after the fault is the news */
    return c->after && c->after_us * AFTER_SHARE >= c->us ? c->after : c->leg;
}

static wait_clause *clause_like(wait_row *row, const trace_path_leg *leg)
{
    for (uint32_t i = 0; i < row->clauses_n; i++)
        if (wait_legs_are_alike(row->clauses[i].leg, leg))
            return &row->clauses[i];
    return NULL;
}

static void add_clause(wait_row *row, wait_clause c)
{
    wait_clause *old = clause_like(row, c.leg);
    if (!old) {
        if (row->clauses_n < WAIT_CLAUSES_MAX)
            row->clauses[row->clauses_n++] = c;
        return;
    }
    old->nodes |= c.nodes;
    old->faulty |= c.faulty;
    old->outward |= c.outward;
    old->back |= c.back;
    if (old->counted_until != c.counted_until) { /* voters wait side by side */
        old->us += c.us;
        old->incidental_us += c.incidental_us;
    }
    old->after_us += old->after_until != c.after_until ? c.after_us : 0;
    old->after_until = c.after ? c.after_until : old->after_until;
    old->after = old->after ? old->after : c.after;
    old->counted_until = c.counted_until;
    const trace_path_leg *next = old->next_attempt;
    old->has_later_attempt |=
        c.has_later_attempt ||
        (next && c.next_attempt && next->until_us != c.next_attempt->until_us);
    old->has_both_ways |= c.has_both_ways || (next && c.next_attempt &&
                                              (next->node == next->leader) !=
                                                  (c.next_attempt->node == next->leader));
    if (c.next_attempt && (!next || c.next_attempt->until_us < next->until_us))
        old->next_attempt = c.next_attempt;
    old->catching_up |= c.catching_up;
}

static wait_clause clause_of(const trace_spell *s, const trace_path_leg *leg)
{
    const bool is_snapshot =
        leg->send && trace_envelope_of(leg->send)->rpc == TRACE_RPC_SNAPSHOT;
    const sim_id other = leg->slow_end                                    ? leg->slow_end
                         : leg->purpose == TRACE_FOR_FORWARD && leg->peer ? leg->peer
                                                                          : leg->node;
    const sim_set nodes = sim_one(leg->voter ? leg->voter : other);
    const bool is_after = leg->transit == TRACE_TRANSIT_LOST && leg->fault.ended;
    return (wait_clause){
        leg,
        nodes,
        s->to_us - s->from_us,
        s->to_us,
        is_after ? leg : NULL,
        is_after ? s->to_us - s->from_us : 0,
        is_after ? s->to_us : 0,
        leg->until_us ? leg : NULL,
        .catching_up =
            leg->is_detour && (is_snapshot || leg->outcome == TRACE_LEG_REFUSED) ? nodes : 0,
        .outward = wait_fault_is_back(leg) ? 0 : nodes,
        .back = wait_fault_is_back(leg) ? nodes : 0,
        .faulty = leg->fault.set ? sim_one(leg->fault.node) : 0,
        .incidental_us = s->incidental & sim_one(leg->voter) ? s->to_us - s->from_us : 0};
}

/* ---- rows ---- */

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

static void join(wait_row *row, const wait_row *later)
{
    row->stretch_from_us =
        row->to_us == later->from_us ? row->stretch_from_us : later->longest_from_us;
    const sim_us end_us =
        row->to_us == later->from_us && later->us == later->to_us - later->from_us
            ? later->to_us
            : later->longest_to_us;
    if (end_us - row->stretch_from_us > row->longest_to_us - row->longest_from_us) {
        row->longest_from_us = row->stretch_from_us;
        row->longest_to_us = end_us;
    }
    row->us += later->us;
    row->to_us = later->to_us > row->to_us ? later->to_us : row->to_us;
    row->timeouts += later->timeouts;
    row->redirectors =
        row->redirectors && later->redirectors ? row->redirectors | later->redirectors : 0;
    row->last_turn = later->last_turn > row->last_turn ? later->last_turn : row->last_turn;
    row->has_several_attempts |=
        later->has_several_attempts || later->leg->request != row->leg->request;
    row->behind = row->behind ? row->behind : later->behind;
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
        smallest = rows->at[i].us < rows->at[smallest].us ? i : smallest;
    return smallest;
}

static wait_row row_of(table *rows, const trace_spell *s)
{
    const trace_path_leg *leg = s->leg;
    wait_row row = {.leg = leg, .us = s->to_us - s->from_us};
    row.from_us = row.longest_from_us = row.stretch_from_us = s->from_us;
    row.to_us = row.longest_to_us = s->to_us;
    row.turn = row.last_turn = leg->turn;
    set_place(&row, leg);
    if (leg->kind == TRACE_LEG_TO_NODE)
        rows->redirector = leg->peer;
    row.is_again = row.node && sim_has(rows->given_up, row.node);
    row.redirectors = row.is_again ? sim_one(rows->redirector) : 0;
    if (leg->outcome == TRACE_LEG_TIMED_OUT && leg->kind != TRACE_LEG_RETRY &&
        s->ended == leg->ended) {
        row.timeouts = 1;
        rows->given_up |= sim_one(row.node);
        rows->redirector = 0;
    }
    for (uint32_t i = 0; i < s->obstacles_n; i++)
        if (!s->can_do_without_faults || !s->obstacles[i]->fault.set)
            add_clause(&row, clause_of(s, s->obstacles[i]));
    for (uint32_t i = 0;
         row.place == WAIT_AT_LEADER && !s->can_do_without_faults && i < s->obstacles_n; i++)
        row.behind =
            s->obstacles[i]->behind.set && s->obstacles[i]->transit != TRACE_TRANSIT_LOST
                ? s->obstacles[i]
                : row.behind;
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

static void take_travel(table *rows)
{
    if (rows->travel.us)
        add_row(rows, &rows->travel);
    rows->travel = (wait_row){0};
}

/* The ordinary way to a node that refuses, and back, is a part of that refusal.  It is a part
 * of an election only if no node led when the client set out. */
static void take_row(table *rows, wait_row *row)
{
    const bool is_travel =
        row->place == WAIT_ON_THE_WAY && !row->leg->fault.set && !row->timeouts;
    const bool has_failed = row->place == WAIT_IN_ELECTION
                                ? rows->travel.us && !rows->travel.leg->has_leader
                                : row->place == WAIT_AT_CLIENT && row->leg->evidence &&
                                      row->leg->outcome != TRACE_LEG_TIMED_OUT;
    if (!row->us && !row->timeouts && !(has_failed && rows->travel.us))
        return;
    if (is_travel && rows->travel.us) {
        join(&rows->travel, row);
    } else if (is_travel) {
        rows->travel = *row;
    } else {
        if (has_failed && rows->travel.us) {
            row->us += rows->travel.us;
            row->clauses->us += rows->travel.us;
            row->longest_from_us = row->stretch_from_us = rows->travel.from_us;
            row->from_us = rows->travel.from_us;
            rows->travel.us = 0;
        }
        take_travel(rows);
        add_row(rows, row);
    }
}

static bool is_unbroken(const wait_row *row)
{
    return (row->longest_to_us - row->longest_from_us) * 4 >= row->us * 3;
}

/* On a lossy link, for example, the faults of a wait change with every message. */
static void join_interleaved(table *rows)
{
    for (uint32_t i = 0; i < rows->n; i++) {
        wait_row *row = &rows->at[i];
        for (uint32_t k = i + 1; k < rows->n; k++) {
            const wait_row *later = &rows->at[k];
            if (row->place != WAIT_AT_CLIENT && have_same_place(row, later) &&
                row->is_again == later->is_again && later->from_us < row->to_us &&
                !(is_unbroken(row) && is_unbroken(later))) {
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
        first = first ? first : leg;
        last = leg;
    }
    if (!first || first->kind != TRACE_LEG_RETRY || first->fault.set ||
        first->outcome != TRACE_LEG_REFUSED || path->is_served ||
        last->kind != TRACE_LEG_RETRY || last->fault.set ||
        first->evidence->kind != SIM_EVENT_RESPONSE ||
        !have_same_answer(first->evidence, last->evidence, false))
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
        kept += stays || is_nearly_large(row, whole_us);
        nearly_us += !stays && is_nearly_large(row, whole_us) ? row->us : 0;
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
        wait_row row = row_of(rows, &s);
        out->us += row.us;
        out->timeouts += row.timeouts;
        last = row;
        take_row(rows, &row);
    }
    take_travel(rows);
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

void wait_rows_of(const trace_path *path, wait_rows *out)
{
    sum_up(path, UINT64_MAX, out);
    const sim_us small_us = out->us / WAIT_SMALL_SHARE;
    bool has_sum = false;
    for (uint32_t i = 0; i < out->n; i++)
        has_sum |= wait_row_is_sum(out, &out->at[i]);
    wait_rows in_order;
    if (has_sum && sum_up(path, small_us, &in_order) &&
        in_order.rest_us <= out->rest_us + small_us)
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
            *out = row_of(rows, &s);
    }
    free(rows);
}
