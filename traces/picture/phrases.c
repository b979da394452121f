/* phrases.c - collects all that an SVG diagram says of one moment, and breaks it into lines.
 *
 * A *piece* is a text with one look, such as the box "leader".  A *phrase* is some pieces that
 * begin a new line.  A moment has a phrase for the message that it receives, and one for each
 * thing that its node does:
 *
 *     [granted] [T2]    [leader] [T2] [elected by n1 n2]    [commits 3]
 *
 * Breaking has a penalty, by which beside.c and cards.c choose among several widths. */
#include "traces/picture/phrases.h"

#include "traces/picture/sheet.h"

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

static void add_text(layout *l, phrase_list *list, look as, const char *text)
{
    add_phrase(l, list, &(piece){as, 0, text}, 1);
}

/* Whether the sender's card, on the same page, has named the message already. */
static bool is_named_by_sender(const moment *m)
{
    const moment *sender = m->received->from ? moment_shown_in(m->received->from) : NULL;
    const bool name_has_count = m->count != 1 && !m->near; /* "×3", which that card lacks */
    return sender && sender->broadcasts && !m->received->call && !m->far_from_sender &&
           !m->marks && !m->ignored && !name_has_count;
}

/* How many of the first pieces of the moment's message its sender's card has said already.
 * The first piece of message_words() is the name.  The second has the fields if the message
 * arrives.  If it is lost, the second says how, which the sender has not said. */
static uint32_t pieces_said_by_sender(const moment *m, const pieces *words)
{
    enum { NAME = 1, NAME_AND_FIELDS = 2 };
    if (!is_named_by_sender(m))
        return 0;
    if (m->kind == MOMENT_NODE)
        return NAME_AND_FIELDS;
    return words->n > NAME ? NAME : 0; /* a loss that has only its name keeps that */
}

static void add_message(layout *l, const moment *m, phrase_list *list)
{
    pieces words = {0};
    message_words(l->s, m, &words);
    message_senders(l->s, m, &words);
    const uint32_t said = pieces_said_by_sender(m, &words);
    assert(said <= words.n);
    add_phrase(l, list, words.at + said, words.n - said);
    if (list->first)
        list->first->is_message = true;
}

/* A thread that goes on is the reason for the rest of its card, so it stands before a box. */
enum { RANK_THREAD, RANK_BOX, RANK_OTHER, RANKS };

/* A box has the term, so it may stand before a new term and its vote, but before nothing else:
 * a leaving leader commits, and only then steps down. */
static bool follows_other_words(excerpt *s, const moment *m, const effect *box)
{
    for (const effect *x = m->effects; x != box; x = x->next) {
        pieces words = {0};
        const sim_event_kind kind = x->e->kind;
        if (kind != SIM_EVENT_TERM && kind != SIM_EVENT_VOTE && kind != SIM_EVENT_PROCEED)
            effect_words(s, m, x, &words);
        if (words.n && !look_is_box(words.at->look))
            return true;
    }
    return false;
}

static int rank_of(excerpt *s, const moment *m, const effect *x, const piece *first)
{
    if (x->e->kind == SIM_EVENT_PROCEED)
        return RANK_THREAD;
    return look_is_box(first->look) && !follows_other_words(s, m, x) ? RANK_BOX : RANK_OTHER;
}

/* Adds a phrase for each effect of this rank.  A term and the vote after it share one phrase:
 * "T1→T2 votes n1". */
static void add_effects_of_rank(layout *l, const moment *m, int rank, phrase_list *list)
{
    pieces words = {0};
    for (const effect *x = m->effects; x; x = x->next) {
        const uint32_t before = words.n;
        effect_words(l->s, m, x, &words);
        if (words.n == before || rank_of(l->s, m, x, &words.at[before]) != rank) {
            words.n = before;
            continue;
        }
        if (x->e->kind == SIM_EVENT_TERM && x->next && x->next->e->kind == SIM_EVENT_VOTE)
            continue; /* its words wait for those of the vote */
        add_phrase(l, list, words.at, words.n);
        words.n = 0;
    }
}

/* What the node does, and then what it destroys or breaks by that. */
static void add_effects(layout *l, const moment *m, phrase_list *list)
{
    excerpt *s = l->s;
    for (int rank = 0; rank < RANKS; rank++)
        add_effects_of_rank(l, m, rank, list);
    for (uint32_t i = 0; i < s->focus.losses_n; i++)
        if (moment_labels_loss(s, m, i))
            add_text(l, list, LOOK_TROUBLE,
                     loss_words(&s->arena, s->t, &s->focus.losses[i], /*whole=*/false));
    if (m->marks & MARK_BREACH)
        add_text(l, list, LOOK_TROUBLE, breach_label(s, m));
}

const phrase *phrases_of(layout *l, moment *m)
{
    phrase_list list = {0};
    if (m->received)
        add_message(l, m, &list);
    const char *subjects = moment_subjects(l->s, m);
    if (subjects)
        add_text(l, &list, LOOK_STRONG, subjects);
    add_effects(l, m, &list);
    for (const paragraph *p = m->text; p; p = p->next)
        add_text(l, &list, p->look, p->text);
    /* With cards, the sender names a broadcast once: "RequestVote T3 last 2@2" has no room at
     * each receiver.  A moment that also receives a message would get a long card, so it names
     * its broadcast only if the columns are very narrow. */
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
    if (out->all.n < PIECES_MAX)
        out->all.at[out->all.n++] = (piece){whole->look, whole->term, text};
    else
        out->penalty += COST_CUT;
}

/* Makes the next part begin a line. */
static void begin_line(wrapped *out)
{
    if (out->all.n < PIECES_MAX)
        out->line_starts |= 1U << out->all.n;
}

/* Breaks after the first `mark`, if both parts then fit: "client asks:", and below it what.
 * Returns whether it has added the two parts. */
static bool break_after(layout *l, const piece *p, const char *mark, int32_t room, wrapped *out)
{
    const char *at = strstr(p->text, mark);
    if (!at || (at - p->text < FIRST_MIN && *mark == ':'))
        return false;
    const char *rest = at + strlen(mark);
    const char *first_end = rest[-1] == ' ' ? rest - 1 : rest;
    const char *first = sim_arena_text(&l->s->arena, p->text, (size_t)(first_end - p->text));
    if (!fits(l, p, first, room) || !fits(l, p, rest, room))
        return false;
    begin_line(out); /* the first part does not share a line with the piece before it */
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
    const int32_t break_cost = strlen(p->text) <= WHOLE_MAX ? 2 * COST_BREAK : COST_BREAK;
    const char *text = p->text + strspn(p->text, " \n");
    for (int32_t lines = 0; *text; lines++) {
        const char *unbroken = text;
        const char *line = words_line(a, &text, room - APART, size, strong);
        const bool is_cut = !sim_starts_with(unbroken, line);
        if (is_cut && l->compact) {
            text = unbroken;
            line = words_whole_line(a, &text, sheet_plain_room(room - APART, p->look), size);
        }
        if (is_cut)
            out->penalty += COST_CUT;
        if (lines > 0)
            out->penalty += break_cost;
        add_part(out, p, line);
        text += strspn(text, " \n");
    }
    begin_line(out); /* the next piece does not continue the last of these lines */
}

/* Adds the piece whole if it fits, else in two parts at a natural place, and else by words. */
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
        const bool must_begin_line = out->line_starts & (1U << i);
        if (used && (used + width > room || must_begin_line)) {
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
    for (int32_t i = 0; i < text->lines; i++) {
        layout_add_label(l, m, side, first + i, text->all.at + from, text->ends[i] - from);
        from = text->ends[i];
    }
}
