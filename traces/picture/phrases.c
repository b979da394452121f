/* phrases.c - see phrases.h. */
#include "traces/picture/phrases.h"

#include <assert.h>

/* ---- what is said ---- */

typedef struct phrase_list {
    phrase *first, *last;
} phrase_list;

static void add_phrase(layout *l, phrase_list *list, const piece *at, uint32_t n)
{
    if (!n)
        return;
    phrase *made = sim_arena_take(&l->s->arena, sizeof *made);
    *made = (phrase){
        .at = memcpy(sim_arena_take(&l->s->arena, n * sizeof *at), at, n * sizeof *at), .n = n};
    *(list->first ? &list->last->next : &list->first) = made;
    list->last = made;
}

/* Whether the sender's card, on the same page, has named the message already. */
static bool is_named_by_sender(const moment *m)
{
    const moment *sender = m->received->from ? moment_shown_in(m->received->from) : NULL;
    return sender && sender->broadcasts && !m->received->call && !m->far_from_sender &&
           !m->marks && !m->ignored && (m->count == 1 || m->near);
}

static void add_message(layout *l, const moment *m, phrase_list *list)
{
    pieces p = {0};
    message_words(l->s, m, &p);
    message_senders(l->s, m, &p);
    uint32_t known = 0; /* its name, and after that its fields unless it is lost */
    if (is_named_by_sender(m))
        known = m->kind == MOMENT_NODE ? 2 : p.n > 1;
    assert(known <= p.n);
    add_phrase(l, list, p.at + known, p.n - known);
    if (list->first)
        list->first->is_message = true;
}

/* A thread that goes on is the reason for the rest of its card, so it stands before a box. */
enum { RANK_THREAD, RANK_BOX, RANK_OTHER, RANKS };

static int rank_of(const effect *x, const piece *first)
{
    if (x->e->kind == SIM_EVENT_PROCEED)
        return RANK_THREAD;
    return look_is_box(first->look) ? RANK_BOX : RANK_OTHER;
}

/* First what has a box, and a phrase for each effect, but a vote follows the term that it is
 * for. */
static void add_effects(layout *l, const moment *m, phrase_list *list)
{
    for (int rank = 0; rank < RANKS; rank++) {
        pieces p = {0};
        for (const effect *x = m->effects; x; x = x->next) {
            const uint32_t before = p.n;
            effect_words(l->s, m, x, &p);
            if (p.n == before || rank_of(x, &p.at[before]) != rank) {
                p.n = before;
                continue;
            }
            if (x->e->kind == SIM_EVENT_TERM && x->next && x->next->e->kind == SIM_EVENT_VOTE)
                continue;
            add_phrase(l, list, p.at, p.n);
            p.n = 0;
        }
    }
    for (uint32_t i = 0; i < l->s->focus.losses_n; i++) {
        if (!moment_labels_loss(l->s, m, i))
            continue;
        const piece loss = {LOOK_TROUBLE, 0,
                            loss_words(&l->s->arena, l->s->t, &l->s->focus.losses[i], false)};
        add_phrase(l, list, &loss, 1);
    }
    if (m->marks & MARK_BREACH)
        add_phrase(l, list, &(piece){LOOK_TROUBLE, 0, breach_label(l->s, m)}, 1);
}

const phrase *phrases_of(layout *l, moment *m)
{
    phrase_list list = {0};
    if (m->received)
        add_message(l, m, &list);
    const char *subjects = moment_subjects(l->s, m);
    add_phrase(l, &list, &(piece){LOOK_STRONG, 0, subjects}, subjects != NULL);
    add_effects(l, m, &list);
    for (const paragraph *p = m->text; p; p = p->next)
        add_phrase(l, &list, &(piece){p->look, 0, p->text}, 1);
    /* Narrow columns have no room to repeat "RequestVote T3 last 2@2" at each receiver.
     * A card that also has a message of its own gets long by this, and does it only if it must.
     */
    enum { NARROW = 60 * PX };
    pieces sent = {0};
    if (l->cards && (!m->received || l->lane < NARROW))
        message_broadcast_words(l->s, m, &sent);
    m->broadcasts = sent.n > 0;
    add_phrase(l, &list, sent.at, sent.n);
    return list.first;
}

/* ---- lines ---- */

enum {
    APART = 4 * PX, /* that piece_width() adds to a text */
    FIRST_MIN = 6,  /* bytes; a name before a colon gets no line of its own */
    WHOLE_MAX = 12, /* bytes; so short a text should not be broken */
};

static bool fits(const layout *l, const piece *p, const char *text, int32_t room)
{
    const piece part = {p->look, p->term, text};
    return piece_width(&part, l->small) <= room;
}

static void add_part(wrapped *out, const piece *whole, const char *text)
{
    out->penalty += out->all.n == PIECES_MAX ? COST_CUT : 0;
    if (out->all.n < PIECES_MAX)
        out->all.at[out->all.n++] = (piece){whole->look, whole->term, text};
}

static void begin_line(wrapped *out)
{
    out->line_starts |= out->all.n < PIECES_MAX ? 1U << out->all.n : 0;
}

/* Breaks after the first `mark`, if the rest then fits: "client asks:", and below it what. */
static bool break_after(layout *l, const piece *p, const char *mark, int32_t room, wrapped *out)
{
    const char *at = strstr(p->text, mark), *rest = at ? at + strlen(mark) : NULL;
    if (!at || (at - p->text < FIRST_MIN && *mark == ':'))
        return false;
    const char *first =
        sim_arena_text(&l->s->arena, p->text, (size_t)(rest - p->text) - (rest[-1] == ' '));
    if (!fits(l, p, first, room) || !fits(l, p, rest, room))
        return false;
    begin_line(out);
    add_part(out, p, first);
    add_part(out, p, rest);
    out->penalty += COST_BREAK;
    return true;
}

/* A word that is wider than the room is shortened on a screen, where the picture could be made
 * wider. On a slide or on paper it continues in the next line. */
static void break_words(layout *l, const piece *p, int32_t room, wrapped *out)
{
    sim_arena *a = &l->s->arena;
    const int32_t size = piece_size(p, l->small);
    const bool strong = look_is_strong(p->look);
    const char *text = p->text;
    for (int32_t n = 0; *(text += strspn(text, " \n")); n++) {
        const char *rest = text, *line = words_line(a, &text, room - APART, size, strong);
        const bool is_cut = !sim_starts_with(rest, line);
        if (is_cut && l->compact) {
            text = rest;
            line = words_whole_line(a, &text, (room - APART) * (strong ? 10 : 11) / 11, size);
        }
        out->penalty += is_cut ? COST_CUT : 0;
        out->penalty += !n ? 0 : strlen(p->text) <= WHOLE_MAX ? 2 * COST_BREAK : COST_BREAK;
        add_part(out, p, line);
    }
    begin_line(out);
}

static void break_piece(layout *l, const piece *p, int32_t room, wrapped *out)
{
    if (fits(l, p, p->text, room)) {
        add_part(out, p, p->text);
    } else if (!look_is_box(p->look)) {
        static const char *const marks[] = {": ", ", ", "elected by ", "quorum ", "outage of "};
        for (size_t i = 0; i < sizeof marks / sizeof *marks; i++)
            if (break_after(l, p, marks[i], room, out))
                return;
        break_words(l, p, room, out);
    } else if (!break_after(l, p, "-", room, out)) {
        break_words(l, &(piece){LOOK_STRONG, 0, p->text}, room, out);
        out->penalty += COST_CUT; /* it has lost its box */
    }
}

void phrase_wrap(layout *l, const phrase *p, int32_t room, wrapped *out)
{
    out->all.n = out->line_starts = 0;
    out->lines = out->width = out->penalty = 0;
    for (uint32_t i = 0; i < p->n; i++)
        break_piece(l, &p->at[i], room, out);
    if (out->all.n == PIECES_MAX && out->penalty >= COST_CUT)
        out->all.at[PIECES_MAX - 1].text = "…";
    int32_t used = 0;
    for (uint32_t i = 0; i < out->all.n; i++) {
        const int32_t width = piece_width(&out->all.at[i], l->small);
        if (used && (used + width > room || out->line_starts >> i & 1)) {
            out->ends[out->lines++] = i;
            used = 0;
        }
        used += width;
        out->width = length_max(out->width, used);
    }
    if (out->all.n)
        out->ends[out->lines++] = out->all.n;
}

void wrapped_add(layout *l, moment *m, const wrapped *text, int32_t side, int32_t first)
{
    uint32_t from = 0;
    for (int32_t i = 0; i < text->lines; from = text->ends[i++])
        layout_add_label(l, m, side, first + i, text->all.at + from, text->ends[i] - from);
}
