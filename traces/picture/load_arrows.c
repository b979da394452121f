/* load_arrows.c - parts the arrows that would begin in a band, end in one, or run through one.
 *
 *     n1 |--- AppendEntries           the *stub*: it leaves its sender, and does not arrive
 *        ( 40 more writes )
 *     n1 o--- AppendEntries --->| n2  the arrival, from a ring: it was sent earlier
 *
 * load_arrows.h says why.  Before that, a moment that only sends after a short write to disk is
 * joined to the moment that began the write. */
#include "traces/picture/load_arrows.h"

static bool is_in_band(moment *m)
{
    return moment_shown_in(m)->column == EVERYWHERE;
}

/* A copy of the message that never arrives. */
static message *new_stub(excerpt *s, const message *x)
{
    message *stub = sim_arena_take(&s->arena, sizeof *stub);
    *stub = *x;
    stub->to = NULL;
    stub->resumes = false;
    return stub;
}

static void cut_from_sender(excerpt *s, message *x, moment *arrival)
{
    x->from = NULL;
    if (arrival->near) { /* there is no sender to stand beside */
        arrival->near = false;
        arrival->column = message_to_column(s, x);
    }
}

/* Whether it matters what has become of a message whose arrival is not drawn. */
static bool needs_stub(const excerpt *s, const moment *sender, const message *x)
{
    if (excerpt_counts_messages(s)) { /* each message is drawn or counted, once */
        if (!x->to)
            return true; /* no band counts it */
        if (moment_shown_in(x->to)->fold.kind == FOLD_CHUNKS)
            return false; /* it is one of the "5 more chunks" */
    }
    if (!s->has_routine || sender->load.part == LOAD_NONE)
        return true; /* it is no routine */
    if (sender->marks)
        return true; /* its moment is evidence of the failure */
    if (x->call || x->followed)
        return true; /* it is a client's call, or routine*.c has chosen to follow it */
    /* It is a request for a vote, or a TimeoutNow. */
    return message_look(x->send) == LOOK_VOTE && !message_answers(x);
}

/* Returns what the sender keeps of a message: the message itself, a stub, or NULL. */
static message *untangle_send(excerpt *s, moment *sender, message *x)
{
    if (!x->to)
        return needs_stub(s, sender, x) ? x : NULL;
    if (is_in_band(x->to))
        return needs_stub(s, sender, x) ? new_stub(s, x) : NULL;
    const bool crosses_band =
        moment_shown_in(x->to)->bands_above != moment_shown_in(sender)->bands_above;
    if (!crosses_band)
        return x;
    message *stub = NULL;
    /* A loss that stood beside its sender needs no stub: it moves to its receiver's lifeline.
     */
    if (!x->to->near) {
        stub = new_stub(s, x);
        stub->resumes = true; /* its arrival has an arrow of its own below the band */
    }
    cut_from_sender(s, x, x->to);
    return stub;
}

static void untangle_sends(excerpt *s, moment *m)
{
    for (message **link = &m->sent; *link;) {
        message *x = *link;
        message *kept = untangle_send(s, m, x);
        if (kept) {
            *link = kept;
            link = &kept->next_sent;
        } else {
            *link = x->next_sent;
        }
    }
}

/* Whether a node's moment has nothing to show but the messages that it sends.  It may have one
 * effect of the kind SEND, which says that these messages have waited for the disk. */
static bool only_sends(const moment *m)
{
    return m->kind == MOMENT_NODE && !m->received && !m->marks && !m->script && !m->ignored &&
           (!m->effects || (m->effects->e->kind == SIM_EVENT_SEND && !m->effects->next));
}

static bool changes_links(const trace *t, uint64_t after, uint64_t until)
{
    for (const trace_event *e = t->events + after; e < t->events + until; e++)
        if (e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL)
            return true;
    return false;
}

/* Whether `m` only sends what has waited for a short write that `above` began.  These are one
 * moment in a quiet run, but other traffic can come between them. */
static bool ends_short_write(const excerpt *s, const moment *m, const moment *above)
{
    return only_sends(m) && above == moments_of(&s->index, m->head.first->cause) &&
           m->at_us - above->at_us <= DISK_US && m->bands_above == above->bands_above &&
           !changes_links(s->t, above->seq, m->seq);
}

static void join_moment_above(moment *m, moment *above)
{
    while (m->sent) {
        message *x = m->sent;
        m->sent = x->next_sent;
        x->next_sent = above->sent;
        x->from = above;
        above->sent = x;
    }
    m->shown_in = above;
    above->after = m->after;
}

static void count_bands_above(const excerpt *s)
{
    uint32_t bands = 0;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        const moment *shown = moment_shown_in(m);
        /* Of the moments in a band, only the one with the band's seq stands at its place. */
        const bool stands_for_band = shown->kind == MOMENT_FOLD && shown->seq == m->seq;
        if (stands_for_band)
            bands++;
        m->bands_above = bands;
    }
}

static void join_short_writes(const excerpt *s)
{
    moment *latest[SIM_NODES_MAX] = {0}; /* by column: its latest drawn moment */
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        if (m->shown_in || m->column == EVERYWHERE)
            continue;
        moment *above = latest[m->column];
        if (above && ends_short_write(s, m, above))
            join_moment_above(m, above);
        else
            latest[m->column] = m;
    }
}

void load_arrows_untangle(excerpt *s)
{
    count_bands_above(s);
    join_short_writes(s);
    size_t kept = 0;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        if (!is_in_band(m)) {
            untangle_sends(s, m);
            if (m->received && m->received->from && is_in_band(m->received->from))
                cut_from_sender(s, m->received, m);
        }
        const bool has_nothing_left = !m->shown_in && only_sends(m) && !m->sent;
        if (!has_nothing_left)
            s->moments.at[kept++] = m;
    }
    s->moments.n = kept;
}
