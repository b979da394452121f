/* load_arrows.c - see load_arrows.h. */
#include "traces/picture/load_arrows.h"

static bool is_in_band(moment *m)
{
    return moment_shown_in(m)->column == EVERYWHERE;
}

/* The sender keeps a copy that never arrives. */
static void leave_stub(excerpt *s, message **at, bool resumes)
{
    message *stub = sim_arena_take(&s->arena, sizeof *stub);
    *stub = **at;
    stub->to = NULL;
    stub->resumes = resumes;
    *at = stub;
}

static void cut_from_sender(excerpt *s, message *x, moment *arrival)
{
    x->from = NULL;
    if (arrival->near) { /* there is no sender to stand beside */
        arrival->near = false;
        arrival->column = message_to_column(s, x);
    }
}

/* Whether it matters what has become of a message whose arrival is not drawn.  A figure, and a
 * picture that counts what it hides, must account for every message. */
static bool needs_stub(const excerpt *s, const moment *sender, const message *x)
{
    if (excerpt_counts_messages(s) && x->to && moment_shown_in(x->to)->fold.kind == FOLD_CHUNKS)
        return false; /* it is one of the "5 more chunks" */
    return !s->has_routine || !sender->load.part || sender->marks || x->call || x->followed ||
           (!x->to && excerpt_counts_messages(s)) ||
           (message_look(x->send) == LOOK_VOTE && !message_answers(x));
}

static void untangle_sends(excerpt *s, moment *m)
{
    for (message **at = &m->sent, *x; (x = *at);) {
        const bool ends_in_band = x->to && is_in_band(x->to);
        if ((ends_in_band || !x->to) && !needs_stub(s, m, x)) {
            *at = x->next_sent;
            continue;
        }
        const bool crosses_band =
            x->to && moment_shown_in(x->to)->bands_above != moment_shown_in(m)->bands_above;
        if (ends_in_band || (crosses_band && !x->to->near))
            leave_stub(s, at, !ends_in_band);
        else if (crosses_band)
            *at = x->next_sent;
        if (!ends_in_band && crosses_band)
            cut_from_sender(s, x, x->to);
        at = *at == x->next_sent ? at : &(*at)->next_sent;
    }
}

/* It has nothing to say, except perhaps that it has waited for its disk. */
static bool only_sends(const moment *m)
{
    return m->kind == MOMENT_NODE && !m->received && !m->marks && !m->script && !m->ignored &&
           (!m->effects || (m->effects->e->kind == SIM_EVENT_SEND && !m->effects->next));
}

/* Hidden traffic can part a short write from the moment that began it. */
static void join_short_write(excerpt *s, moment *m, moment *above)
{
    if (!only_sends(m) || !above || above != moments_of(&s->index, m->head.first->cause) ||
        m->at_us - above->at_us > DISK_US || m->bands_above != above->bands_above)
        return;
    for (message *x = m->sent, *next; x; x = next) {
        next = x->next_sent;
        x->next_sent = above->sent;
        x->from = above;
        above->sent = x;
    }
    m->sent = NULL;
    m->shown_in = above;
    above->after = m->after;
}

void load_arrows_untangle(excerpt *s)
{
    moment *lowest[SIM_NODES_MAX] = {0};
    uint32_t bands = 0;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        const moment *shown = moment_shown_in(m);
        bands += shown->kind == MOMENT_FOLD && shown->seq == m->seq;
        m->bands_above = bands;
        if (!m->shown_in && m->kind == MOMENT_NODE)
            join_short_write(s, m, lowest[m->column]);
        if (!m->shown_in && m->column >= 0)
            lowest[m->column] = m;
    }
    size_t kept = 0;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        if (!is_in_band(m)) {
            untangle_sends(s, m);
            if (m->received && m->received->from && is_in_band(m->received->from))
                cut_from_sender(s, m->received, m);
        }
        if (m->shown_in || m->sent || !only_sends(m))
            s->moments.at[kept++] = m;
    }
    s->moments.n = kept;
}
