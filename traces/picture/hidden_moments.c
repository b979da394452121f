/* hidden_moments.c - takes what is hidden out of its moments; see hidden.h. */
#include "traces/picture/hidden.h"

#include "traces/picture/fold_line.h"
#include "traces/picture/routine.h"

/* ---- whole exchanges ---- */

/* "write is on disk" only explains why a message leaves so late. */
static bool has_own_words(const moment *m)
{
    for (const effect *x = m->effects; x; x = x->next)
        if (x->e->kind != SIM_EVENT_SEND)
            return true;
    return m->marks || m->appends || (m->kind != MOMENT_NODE && m->kind != MOMENT_LOSS);
}

static void add_to_exchange(moment *root, const message *x)
{
    root->hiding.hides |= x->hidden;
    root->hiding.shows |= !x->hidden;
}

void hidden_find_exchanges(excerpt *s)
{
    for (size_t i = 0; s->hidden_n && i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        const trace_event *first = m->head.first;
        const moment *cause = m->received ? m->received->from
                              : first->kind == SIM_EVENT_TIMER
                                  ? NULL
                                  : moments_of(&s->index, first->cause);
        moment *root = m->hiding.root = cause && cause->hiding.root ? cause->hiding.root : m;
        root->hiding.shows |= has_own_words(m);
        if (m->received)
            add_to_exchange(root, m->received);
        for (const message *x = m->sent; x; x = x->next_sent)
            add_to_exchange(root, x);
    }
}

bool hidden_is_whole_exchange(const excerpt *s, const trace_event *e)
{
    if (!s->hidden_n)
        return false;
    const moment *m = moments_of(&s->index, e->seq);
    if (!m && sim_event_is_message(e->kind)) /* it is held or copied */
        m = moments_of(&s->index, trace_send_of(s->t, e)->seq);
    const moment *root = m ? m->hiding.root : NULL;
    return root && root->hiding.hides && !root->hiding.shows;
}

/* ---- their removal ---- */

/* Returns whether the moment had any. */
static bool remove_messages(moment *m)
{
    bool had_any = m->received && m->received->hidden;
    if (had_any) {
        m->hiding.cause = m->received->from ? m->received->from : m;
        m->received = m->received_last = NULL;
        m->ignored = NULL;
    }
    for (message **at = &m->sent; *at;) {
        had_any |= (*at)->hidden;
        if ((*at)->hidden)
            *at = (*at)->next_sent;
        else
            at = &(*at)->next_sent;
    }
    return had_any;
}

/* `hide appends` or `hide commits` applies to it, and the failure does not need it. */
static bool is_hidden_change(const excerpt *s, const moment *m, const trace_event *e)
{
    const bool is_marked = (e->kind == SIM_EVENT_APPEND && e->as->append.hidden) ||
                           (e->kind == SIM_EVENT_COMMIT && e->as->range.hidden);
    return is_marked && !s->options.all && !s->options.ignores_figures && !m->marks &&
           !(s->is_evidence && trace_depends_on(&s->focus, e->seq));
}

/* Returns whether the list had any. */
static bool remove_changes(const excerpt *s, const moment *m, effect **at, effect **last)
{
    bool had_any = false;
    for (*last = NULL; *at;) {
        const bool is_hidden = is_hidden_change(s, m, (*at)->e);
        had_any |= is_hidden;
        if (is_hidden)
            *at = (*at)->next;
        else
            at = &(*last = *at)->next;
    }
    return had_any;
}

void hidden_remove(excerpt *s)
{
    moment waiting = {0}; /* has the lines of the script that have lost their moment */
    size_t kept = 0;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        bool has_lost = s->hidden_n && remove_messages(m);
        has_lost |= remove_changes(s, m, &m->effects, &m->effects_last);
        has_lost |= remove_changes(s, m, &m->appends, &m->appends_last);
        const bool is_empty = has_lost && !m->received && !m->sent &&
                              (m->kind == MOMENT_LOSS || !has_own_words(m));
        m->typical &= !is_empty;
        if (is_empty && !m->shown_in) {
            fold_add_script(&waiting, m);
            routine_keep_state(s, m);
            continue;
        }
        moment *row = moment_shown_in(m);
        if (waiting.script && row->seq == m->seq) {
            fold_add_script(&waiting, row);
            fold_add_script(row, &waiting);
        }
        s->moments.at[kept++] = m;
    }
    s->moments.n = kept;
    fold_prepend_script(&s->trailing, &waiting);
}
