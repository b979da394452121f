/* rows.c - each moment gets a row: below what led to it and below the last one of its node, and
 * not above what was earlier in time or was told before by the script.  Moments that owe each
 * other nothing share a row.  In a picture, a row has at most one moment of each column. */
#include "traces/picture/diagram.h"
#include <string.h>

static int32_t side(int32_t of, int32_t column)
{
    return of > column ? 1 : -1;
}

static void find_side(const excerpt *s, moment *m)
{
    if (!m->received)
        return;
    const int32_t other =
        m->near ? message_to_column(s, m->received) : message_from_column(s, m->received);
    m->toward = side(other, m->column);
}

/* ---- the same again -------------------------------------------------------------------- */

static bool text_same(const char *a, const char *b)
{
    return a == b || (a && b && strcmp(a, b) == 0);
}

static bool is_shared(const excerpt *s, const moment *m)
{
    return m->column >= 0 && s->columns[m->column].n > 1;
}

static bool is_same(const excerpt *s, const moment *a, const moment *b)
{
    if (a->column < 0 || a->losses || b->losses || (a->marks | b->marks) & MARK_BREACH ||
        !a->received != !b->received || !text_same(a->ignored, b->ignored) ||
        !text_same(a->reason, b->reason))
        return false;
    if (a->kind == MOMENT_LOAD || (a->received && (a->received->call || b->received->call)))
        return false;
    if (a->received && excerpt_is_loaded(s) && !a->received->from != !b->received->from)
        return false;
    if (a->received && !message_same(a->received->send, b->received->send))
        return false;
    if (a->received && !text_same(trace_scripted_reason(a->received->send),
                                  trace_scripted_reason(b->received->send)))
        return false;
    if (a->in_flight && a->received->held != b->received->held)
        return false;
    if (is_shared(s, a))
        return effects_same(a->effects, b->effects);
    return !a->near || moment_shown_in(a->received->from) == moment_shown_in(b->received->from);
}

static void take_over(moment *to, moment *m)
{
    if (m->received) {
        if (to->received)
            to->received_last->next_received = m->received;
        else
            to->received = m->received;
        to->received_last = m->received_last;
    }
    moment_take_appends(to, m);
    to->marks |= m->marks;
    to->led |= m->led;
    to->count++;
    m->shown_in = to;
    m->next_joined = to->next_joined;
    to->next_joined = m;
}

enum { STEPS_SHOWN = 4 }; /* of many that say the same: then the rest is told at once */

static bool is_next_term(const moment *to, const moment *m)
{
    return to->received && trace_envelope_of(to->received_last->send)->head.term !=
                               trace_envelope_of(m->received->send)->head.term;
}

/* Both were sent when the disk was done. */
static bool both_waited(const moment *to, const moment *m)
{
    return !m->received && to->effects && m->effects &&
           to->effects->e->kind == SIM_EVENT_SEND && m->effects->e->kind == SIM_EVENT_SEND;
}

/* Several nodes that share a column did the same; a node that did nothing before, or only heard
 * the same sender, goes on. */
static bool join(const excerpt *s, moment *to, moment *m)
{
    const bool many = to->steps >= STEPS_SHOWN;
    const bool one = both_waited(to, m) ||
                     (to->received && m->received &&
                      (many || message_from(to->received) == message_from(m->received)));
    if (!many && is_next_term(to, m))
        return false;
    if (!is_shared(s, to) && to->kind == MOMENT_NODE) {
        if (to->effects || (!one && to->sent)) {
            if (!one || (m->effects && !effects_join(to, m->effects)))
                return false;
        } else {
            to->effects = m->effects;
            to->effects_last = m->effects_last;
        }
    }
    to->after = m->after;
    take_over(to, m);
    return true;
}

/* ---- rows ------------------------------------------------------------------------------ */

enum {
    LANES = 4
}; /* of a column: the node, what is lost there, and beside it left and right */

/* In a picture, the losses to both sides share a label, and keep their own arrows. */
static int lane_of(const excerpt *s, const moment *m)
{
    return m->kind != MOMENT_LOSS ? 0 : !m->near ? 1 : m->toward < 0 || !s->as_text ? 2 : 3;
}

static const moment *lowest_of(const moment *sender)
{
    while (sender->loss_below)
        sender = sender->loss_below;
    return sender;
}

static int32_t below_causes(const moment *m, int32_t row)
{
    for (const message *x = m->received; x; x = x->next_received) {
        const moment *sender = x->from ? moment_shown_in(x->from) : NULL;
        const int32_t below = sender ? (m->near ? sender : lowest_of(sender))->row + 1 : 0;
        row = below > row ? below : row;
    }
    return row;
}

/* No arrow leads from an answer to the client's next attempt at another node. */
static bool is_retry(const excerpt *s, const moment *m)
{
    const trace_event *e = m->head.first;
    const trace_event *cause =
        e && e->kind == SIM_EVENT_REQUEST && e->cause ? &s->t->events[e->cause - 1] : NULL;
    return cause && cause->kind == SIM_EVENT_RESPONSE;
}

/* No line of the script separates what happens before such a crash or pause from what follows
 * it. */
static bool stops_by_itself(const excerpt *s, const moment *m)
{
    for (const effect *x = m->effects; x; x = x->next)
        if ((x->e->kind == SIM_EVENT_CRASH || x->e->kind == SIM_EVENT_PAUSE) && x->e->cause)
            return s->t->events[x->e->cause - 1].kind != SIM_EVENT_COMMAND;
    return false;
}

/* Without its arrow, only the order shows what has led to a moment.  The receivers of one
 * broadcast still share a row. */
static bool follows_hidden(const moment *m, const moment *before)
{
    return m->hiding.cause && (!before || before->hiding.cause != m->hiding.cause);
}

/* A loss at the sender stands where the sender's other arrows would fan out. So those leave
 * from below it, unless a band lies between: that may be the cut that came after they were
 * sent. */
static void stack_in_column(moment *m, moment *above, int32_t band_row)
{
    if (!above)
        return;
    m->row = length_max(m->row, above->row + 1);
    if (m->near && above->row > band_row &&
        lowest_of(moment_shown_in(m->received->from)) == above)
        above->loss_below = m;
}

/* ---- under load, the copies of one message share their rows ---- */

/* The arrival of another copy of the message that the moment receives, if it has a row. */
static moment *placed_copy(const moment *m)
{
    const message *own = m->received;
    for (const message *x = own && own->from && !own->call && !m->near ? own->from->sent : NULL;
         x; x = x->next_sent) {
        moment *arrival = x->to ? moment_shown_in(x->to) : NULL;
        if (arrival && !x->call && arrival->seq < m->seq && arrival->column >= 0 &&
            !arrival->near && message_same(x->send, own->send))
            return arrival;
    }
    return NULL;
}

/* Both receive an answer, from nodes that have answered in one row. */
static bool answers_alongside(const moment *before, const moment *m)
{
    const message *a = before->received;
    const message *b = m->received;
    return a && b && a->from && b->from && message_answers(a) && message_answers(b) &&
           moment_shown_in(a->from)->row == moment_shown_in(b->from)->row;
}

/* The highest row that the moment may take, although it is later.  `fence` is the lowest band
 * or line of the script, and `above` the lowest moment of its column. */
static int32_t shared_row(const excerpt *s, const moment *m, const moment *above, int32_t fence,
                          int32_t otherwise)
{
    if (!s->has_routine || !excerpt_is_loaded(s) || m->script || m->marks)
        return otherwise;
    if (above && above->row > fence && answers_alongside(above, m) && is_same(s, above, m))
        return length_min(above->row, otherwise);
    const moment *copy = placed_copy(m);
    if (!copy || copy->row <= fence || (above && above->row >= copy->row))
        return otherwise;
    /* One that comes much later has been held up, which is another fate. */
    const uint64_t later_us = m->at_us - copy->at_us;
    return later_us <= SILENCE_US || later_us <= copy->at_us - m->received->send->at_us
               ? copy->row
               : otherwise;
}

/* ---- the order of roles ---- */

typedef struct role_order {
    node_state before[SIM_NODES_MAX]; /* by column */
    int32_t changed;   /* the lowest row in which a role changes */
    int32_t began, ended; /* the first rows below all in which a leadership begins, and ends */
} role_order;

static bool leads(const node_state *n)
{
    return n->role_id == SIM_LEADER && !n->down;
}

/* The highest row in which the moment's new role tells the truth.  Two nodes are drawn as
 * leaders side by side if, and only if, the one began before the other ended. */
static int32_t below_roles(const role_order *o, const moment *m, int32_t row, int32_t top)
{
    const node_state *before = m->kind == MOMENT_NODE ? &o->before[m->column] : NULL;
    if (!before || (before->role_id == m->after.role_id && before->down == m->after.down))
        return row;
    row = length_max(row, length_min(o->changed, top)); /* only a shared row lies above `top` */
    if (leads(before) == leads(&m->after))
        return row;
    return length_max(row, leads(before) ? o->began : o->ended);
}

static void take_role(role_order *o, const moment *m, int32_t row)
{
    if (m->kind != MOMENT_NODE)
        return;
    const node_state *before = &o->before[m->column];
    if (before->role_id != m->after.role_id || before->down != m->after.down)
        o->changed = length_max(o->changed, row);
    int32_t *below = leads(before) ? &o->ended : &o->began;
    if (leads(before) != leads(&m->after))
        *below = length_max(*below, row + 1);
    o->before[m->column] = m->after;
}

/* The first moment of a row gives its times. */
static void find_periods(const moment_list *list)
{
    for (size_t i = 0, first = 0; i < list->n; i++) {
        first = list->at[i]->row == list->at[first]->row ? first : i;
        moment *head = list->at[first];
        for (const moment *m = list->at[i]; m && head->column >= 0; m = m->next_joined)
            if (m->at_us / 1000 > head->at_us / 1000 && m->at_us > head->until_us)
                head->until_us = m->at_us;
    }
}

/* ---- all rows ---- */

static void sort_by_row(excerpt *s, moment_list *list, int32_t rows_n)
{
    size_t *places = sim_arena_take(&s->arena, ((size_t)rows_n + 1) * sizeof *places);
    moment **unsorted = sim_arena_take(&s->arena, (list->n + 1) * sizeof *unsorted);
    for (size_t i = 0; i < list->n; i++) {
        unsorted[i] = list->at[i];
        places[list->at[i]->row + 1]++;
    }
    for (int32_t row = 0; row < rows_n; row++)
        places[row + 1] += places[row];
    for (size_t i = 0; i < list->n; i++)
        list->at[places[unsorted[i]->row]++] = unsorted[i];
}

int32_t excerpt_rows(excerpt *s, moment_list *list)
{
    moment *last[SIM_NODES_MAX][LANES] = {{0}}, *lowest[SIM_NODES_MAX] = {0};
    int32_t top = 0, bottom = -1, band_row = -1, fence = -1;
    uint64_t ms = UINT64_MAX;
    size_t kept = 0;
    role_order roles = {.changed = 0};
    for (int32_t i = 0; i < s->columns_n; i++)
        roles.before[i] = s->start[s->columns[i].first];
    for (size_t i = 0; i < list->n; i++) {
        moment *m = list->at[i];
        find_side(s, m);
        const bool divides = m->column < 0 || stops_by_itself(s, m);
        if (m->script || divides || m->at_us / 1000 != ms || is_retry(s, m) ||
            follows_hidden(m, kept ? list->at[kept - 1] : NULL) ||
            (m->kind == MOMENT_LOAD && m->sent && !m->received))
            top = bottom + 1;
        ms = m->at_us / 1000;
        int32_t row = below_causes(
            m, divides ? top : shared_row(s, m, lowest[m->column], fence, top));
        row = below_roles(&roles, m, row, top);
        moment **lane = m->column < 0 ? NULL : &last[m->column][lane_of(s, m)];
        moment *before = lane ? *lane : NULL;
        if (before && before->row >= row && !m->script && is_same(s, before, m)) {
            if (join(s, before, m)) {
                take_role(&roles, m, before->row);
                continue;
            }
            m->steps = before->steps + 1;
            row = length_max(row, top);
        }
        m->row = before && before->row >= row ? before->row + 1 : row;
        if (lane && !s->as_text)
            stack_in_column(m, lowest[m->column], band_row);
        take_role(&roles, m, m->row);
        if (lane)
            *lane = lowest[m->column] = m;
        else
            band_row = m->row;
        fence = m->script || divides ? m->row : fence;
        list->at[kept++] = m;
        bottom = m->row > bottom ? m->row : bottom;
        top = divides ? m->row + 1 : top;
    }
    list->n = kept;
    sort_by_row(s, list, bottom + 1);
    if (s->has_routine)
        find_periods(list);
    return bottom + 1;
}
