/* pane.c - see pane.h. */
#include "tools/wavetank/replay/screen/pane.h"

#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/terminal.h"
#include "tools/wavetank/load/bugs.h"
#include "traces/text/cells.h"

enum { GAP = 2 };

/* ---- text ---- */

const char *frame_format(frame *f, const char *format, ...)
{
    sim_text text = sim_text_of("");
    SIM_TEXT_FORMAT_REST(&text, format);
    return sim_arena_keep(&f->arena, &text);
}

const char *frame_clean(frame *f, const char *text)
{
    sim_text given = sim_text_of(text);
    sim_text clean = sim_text_of("");
    if (f->hidden_bugs)
        bugs_hide(f->hidden_bugs, &given);
    cmd_clean(given.at, given.len, true, &clean);
    sim_text_clear(&given);
    for (const char *at = clean.at; f->ascii && *at;) {
        const size_t ink = *at == '\033' ? strcspn(at, "m") + 1 : 0;
        const size_t len = strcspn(at + ink, "\033");
        sim_text_add(&given, at, ink);
        sim_text_put(&given,
                     cells_plain(&f->arena, sim_arena_text(&f->arena, at + ink, len), true));
        at += ink + len;
    }
    sim_text_free(f->ascii ? &clean : &given);
    return sim_arena_keep(&f->arena, f->ascii ? &given : &clean);
}

int frame_width(const char *clean)
{
    size_t cells = 0;
    while (*clean) {
        clean += *clean == '\033' ? strcspn(clean, "m") + 1 : 0;
        const size_t len = strcspn(clean, "\033");
        cells += sim_text_cells(clean, len);
        clean += len;
    }
    return (int)cells;
}

const char *frame_fit(frame *f, const char *clean, int width)
{
    const char *mark = f->ascii ? ".." : "…";
    const size_t len = strcspn(clean, "\n");
    const size_t fits = terminal_fitting(clean, len, width);
    const bool is_cut = clean[fits + strspn(clean + fits, " ")] && width > frame_width(mark);
    const size_t kept = is_cut ? terminal_fitting(clean, len, width - frame_width(mark)) : fits;
    const char *text = frame_format(f, "%.*s%s", (int)kept, clean, is_cut ? mark : "");
    return frame_format(f, "%s%s%*s", text, strchr(text, '\033') ? INK_PLAIN : "",
                        width - frame_width(text), "");
}

/* ---- lines ---- */

static void *grown(frame *f, const void *items, int n, int *capacity, size_t size)
{
    if (n < *capacity)
        return (void *)items;
    *capacity = (2 * n) + 16;
    void *more = sim_arena_take(&f->arena, (size_t)*capacity * size);
    return n ? memcpy(more, items, (size_t)n * size) : more;
}

static void add_fitted(pane *p, const char *line)
{
    p->lines = (const char **)grown(p->f, (const void *)p->lines, p->n, &p->capacity,
                                    sizeof *p->lines);
    p->lines[p->n++] = line;
}

void pane_add_target(pane *p, pane_target target)
{
    p->targets = grown(p->f, p->targets, p->targets_n, &p->targets_capacity, sizeof target);
    p->targets[p->targets_n++] = target;
}

static void add_clean(pane *p, const char *ink, const char *clean)
{
    add_fitted(p, frame_fit(p->f, frame_format(p->f, "%s%s", ink, clean), p->width));
}

void pane_add(pane *p, uint64_t seq, const char *ink, const char *text)
{
    if (seq)
        pane_add_target(p, (pane_target){p->n, 0, p->width, seq, 0});
    add_clean(p, ink, frame_clean(p->f, text));
}

void pane_add_heading(pane *p, const char *ink, const char *title, const char *remark)
{
    const char *words = frame_format(p->f, "%s%s%s %s%s%s", ink, title, INK_PLAIN, INK_DIM,
                                     remark, *remark ? " " : "");
    sim_text line = sim_text_of(frame_clean(p->f, words));
    for (int used = frame_width(line.at); used < p->width; used++)
        sim_text_put(&line, p->f->ascii ? "-" : "─");
    add_clean(p, "", line.at);
    sim_text_free(&line);
}

/* The start of a wrapped line's later rows: the lines of a tree go on, and the text is
 * indented. */
static const char *margin_of(frame *f, const char *line)
{
    const size_t bar = strlen("│");
    sim_text margin = {0};
    for (;;) {
        if (*line == '\033') {
            line += strcspn(line, "m") + 1;
            continue;
        }
        const bool goes_on = !strncmp(line, "│", bar) || !strncmp(line, "├", bar);
        const bool is_narrow = *line == ' ' || *line == '>';
        if (!goes_on && !is_narrow && strncmp(line, "└", bar) != 0)
            break;
        sim_text_put(&margin, goes_on ? "│" : " ");
        line += is_narrow ? 1 : bar;
    }
    sim_text_put(&margin, "  ");
    return sim_arena_keep(&f->arena, &margin);
}

/* The last allowed row gets all the rest, and is cut with a mark. */
static void add_rows(pane *p, const char *ink, const char *text, size_t len, int rows_max)
{
    const char *margin = margin_of(p->f, text);
    margin = frame_width(margin) + 2 < p->width ? margin : "";
    for (int row = 1; row == 1 || len; row++) {
        const char *before = row > 1 ? margin : "";
        const int room = p->width - frame_width(before);
        const size_t fits =
            row == rows_max ? len : terminal_fitting(text, len, room > 2 ? room : 2);
        size_t end = fits;
        while (fits < len && end > fits / 2 && text[end] != ' ')
            end--;
        end = text[end] == ' ' ? end : fits;
        add_clean(p, ink, frame_format(p->f, "%s%.*s", before, (int)end, text));
        end += end < len && text[end] == ' ';
        text += end;
        len -= end;
    }
}

void pane_add_wrapped(pane *p, const char *ink, const char *text, int lines_max)
{
    for (text = frame_clean(p->f, text); *text; text += *text == '\n') {
        const size_t len = strcspn(text, "\n");
        add_rows(p, ink, text, len, lines_max);
        text += len;
    }
}

void pane_shorten(pane *p, int lines, const char *advice)
{
    const int all = p->n;
    if (all <= lines)
        return;
    p->n = lines > 1 ? lines - 1 : lines > 0;
    while (p->targets_n && p->targets[p->targets_n - 1].row >= p->n)
        p->targets_n--;
    if (lines > 1)
        pane_add(p, 0, INK_DIM, frame_format(p->f, "and %d more lines%s", all - p->n, advice));
}

void pane_cut(pane *p, int lines)
{
    if (p->n <= lines)
        return;
    p->n = lines;
    while (p->targets_n && p->targets[p->targets_n - 1].row >= p->n)
        p->targets_n--;
    if (lines > 0)
        p->lines[lines - 1] =
            frame_fit(p->f, frame_format(p->f, "%s and more", p->lines[lines - 1]), p->width);
}

void pane_fill(pane *p, int lines)
{
    while (p->n < lines)
        add_clean(p, "", "");
}

/* ---- panes together ---- */

static void take_targets(pane *whole, const pane *part, int row, int column)
{
    for (int i = 0; i < part->targets_n; i++) {
        const pane_target *x = &part->targets[i];
        pane_add_target(whole, (pane_target){x->row + row, x->left + column, x->right + column,
                                             x->seq, x->last_seq});
    }
}

void pane_put_below(pane *whole, const pane *part)
{
    take_targets(whole, part, whole->n, 0);
    for (int i = 0; i < part->n; i++)
        add_clean(whole, "", part->lines[i]);
}

pane pane_beside(const pane *left, const pane *right)
{
    pane both = pane_new(left->f, left->width + GAP + right->width);
    take_targets(&both, left, 0, 0);
    take_targets(&both, right, 0, left->width + GAP);
    for (int i = 0; i < left->n || i < right->n; i++)
        add_clean(&both, "",
                  frame_format(both.f, "%s%*s%s", i < left->n ? left->lines[i] : "",
                               i < left->n ? GAP : left->width + GAP, "",
                               i < right->n ? right->lines[i] : ""));
    return both;
}
