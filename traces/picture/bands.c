/* bands.c - moments that go across all columns: folds, notes, failures and their reasons. */
#include "traces/picture/page.h"
#include "traces/typed_fields.h"

static int32_t count_lines(const moment *m)
{
    int32_t lines = 0;
    for (const label *line = m->labels; line; line = line->next)
        lines += line->side != 0;
    return lines;
}

static int32_t full_width(const layout *l)
{
    return l->width - EDGE - l->margin;
}

static void add_paragraph(layout *l, moment *m, look as, const char *number, const char *text)
{
    sim_arena *a = &l->s->arena;
    const int32_t room = full_width(l) - 2 * BAND_PADDING - (number ? 14 * PX : 0);
    const int32_t size = piece_size(&(piece){.look = as}, l->small);
    const int32_t lines_max = m->kind == MOMENT_WAITING ? 14 : 5;
    for (int32_t i = 1; i <= lines_max && *(text += strspn(text, " \n")); i++) {
        pieces p = {0};
        if (number)
            pieces_add(&p, LOOK_TROUBLE, i > 1 ? "  " : number);
        pieces_add(&p, as,
                   i < lines_max ? words_line(a, &text, room, size, look_is_strong(as))
                                 : words_cut(a, text, room, size, look_is_strong(as)));
        layout_add_label(l, m, 1, count_lines(m), p.at, p.n);
    }
}

/* A fact of a violation, with its section if that is another one. */
static const char *fact_words(const excerpt *s, sim_arena *a, const trace_event *e, int fact)
{
    const uint64_t seq = fact ? e->as->violation.other_seq : e->as->violation.one_seq;
    const char *words = trace_violation_words(e, fact, a);
    const uint32_t section = seq ? s->t->events[seq - 1].section : s->section->section;
    if (section == s->section->section)
        return words_join(a, words, seq >= s->first ? NULL : "  (earlier)", NULL);
    return words_join(a, words, section ? "  (section " : "  (before section ",
                      words_number(a, section ? section : 1), ")", NULL);
}

static void place_failure(layout *l, moment *m)
{
    sim_arena *a = &l->s->arena;
    const trace_event *e = m->head.first;
    if (m->reason) {
        add_paragraph(l, m, LOOK_TROUBLE, NULL, "The scenario ends here");
        add_paragraph(l, m, LOOK_PLAIN, NULL, m->reason);
        return;
    }
    if (e->kind == SIM_EVENT_EXPECT) {
        add_paragraph(l, m, LOOK_TROUBLE, NULL, "Expectation failed");
        add_paragraph(l, m, LOOK_PLAIN, NULL,
                      words_join(a, "Expected:  ", e->as->expect.condition, NULL));
        add_paragraph(l, m, LOOK_PLAIN, NULL,
                      words_join(a, "Actually:  ", e->as->expect.actual, NULL));
        return;
    }
    add_paragraph(l, m, LOOK_TROUBLE, NULL,
                  words_join(a, "Violated: ", e->as->violation.invariant, "  (",
                             e->as->violation.cite, ")", NULL));
    add_paragraph(l, m, LOOK_PLAIN, "1", fact_words(l->s, a, e, 0));
    add_paragraph(l, m, LOOK_PLAIN, "2", fact_words(l->s, a, e, 1));
}

static void place_losses(layout *l, moment *m)
{
    excerpt *s = l->s;
    for (uint32_t i = 0; m->seq == s->focus.failure && i < s->focus.losses_n; i++)
        add_paragraph(l, m, LOOK_PLAIN, "!",
                      loss_words(&s->arena, s->t, &s->focus.losses[i], true));
}

int32_t band_place(layout *l, moment *m)
{
    if (m->kind == MOMENT_LINKS)
        return partition_change(l, NULL, m, 0) / LINE;
    if (m->kind == MOMENT_CLIENTS)
        return (operations_draw(l, NULL, 0) + LINE - 1) / LINE;
    if (m->kind == MOMENT_FAILURE)
        place_failure(l, m);
    else if (m->kind == MOMENT_NOTE)
        add_paragraph(l, m, LOOK_PLAIN, NULL,
                      m->reason ? m->reason : m->head.first->as->text.text);
    else if (m->kind == MOMENT_FOLD)
        add_paragraph(l, m, LOOK_DIM, NULL, fold_words(l->s, m));
    else if (!m->waiting_from)
        add_paragraph(l, m, LOOK_TROUBLE, NULL, "Why it waits");
    if (m->kind == MOMENT_FAILURE)
        place_losses(l, m);
    for (uint32_t i = m->waiting_from; i < m->waiting_to; i++)
        add_paragraph(l, m, LOOK_PLAIN, NULL, l->s->focus.waiting.lines[i].text);
    return count_lines(m);
}

static int32_t text_width(const layout *l, const moment *m)
{
    int32_t widest = 0;
    for (const label *line = m->labels; line; line = line->next)
        if (line->side)
            widest = length_max(widest, piece_width(line->at, l->small));
    return widest;
}

static void draw_text(const layout *l, sim_text *o, const moment *m, int32_t y)
{
    const int32_t height = count_lines(m) * LINE, middle = (l->margin + l->width) / 2;
    const bool fold = m->kind == MOMENT_FOLD, note = m->kind == MOMENT_NOTE;
    const int32_t width = text_width(l, m) + BAND_PADDING;
    if (fold) {
        svg_line(o, "ln", l->margin, y + 7 * PX, l->width - EDGE, y + 7 * PX);
        svg_rect(o, "bg ln", middle - width / 2, y, width, height + PX, 7 * PX);
    } else {
        svg_rect(o, note ? "note" : "bad", l->margin, y - 3 * PX,
                 length_min(full_width(l), note ? width + BAND_PADDING : INT32_MAX),
                 height + 8 * PX, 4 * PX);
    }
    for (const label *line = m->labels; line; line = line->next)
        if (line->side)
            svg_pieces(o, fold ? middle : l->margin + BAND_PADDING,
                       y + line->line * LINE + (fold ? 105 : 110),
                       fold ? SVG_MIDDLE : SVG_START, line->at, line->n);
}

void band_draw(const layout *l, sim_text *o, const moment *m, int32_t y)
{
    if (m->kind == MOMENT_LINKS)
        partition_change(l, o, m, y);
    else if (m->kind == MOMENT_CLIENTS)
        operations_draw(l, o, y);
    else
        draw_text(l, o, m, y);
}
