/* unified_diff.c - see unified_diff.h.  It finds a longest common subsequence with a table. */
#include "tools/wavetank/io/unified_diff.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

enum {
    CONTEXT = 3,   /* equal lines around a change */
    WINDOW = 2000, /* lines of each text that one table covers */
};

typedef struct line {
    const char *at;
    size_t len;
    char mark; /* in the difference: ' ', '-' or '+' */
} line;

typedef struct lines {
    line *at;
    size_t n, capacity;
} lines;

static void add(lines *list, line x, char mark)
{
    SIM_LIST_ADD(list, (line){x.at, x.len, mark});
}

static lines split(const char *text)
{
    lines list = {0};
    for (size_t len; *text; text += len + (text[len] == '\n')) {
        len = strcspn(text, "\n");
        add(&list, (line){.at = text, .len = len}, ' ');
    }
    return list;
}

static bool is_same(line a, line b)
{
    return a.len == b.len && memcmp(a.at, b.at, a.len) == 0;
}

/* Moves lines from the beginnings of a and b to `out`.  Where a text goes on beyond the window,
 * only the first half of the window is used, because later lines may match better. */
static void align_window(lines *a, lines *b, lines *out)
{
    const size_t rows = (size_t)sim_min(a->n, WINDOW);
    const size_t columns = (size_t)sim_min(b->n, WINDOW);
    const size_t below = columns + 1;
    uint16_t *common = sim_alloc((rows + 1) * below * sizeof *common); /* from i and k on */
    for (size_t i = rows; i--;) {
        for (size_t k = columns; k--;) {
            uint16_t *x = &common[(i * below) + k];
            *x = (uint16_t)(is_same(a->at[i], b->at[k]) ? x[below + 1] + 1
                            : x[below] > x[1]           ? x[below]
                                                        : x[1]);
        }
    }
    size_t i = 0;
    size_t k = 0;
    while (i < (rows < a->n ? rows / 2 : rows) &&
           k < (columns < b->n ? columns / 2 : columns)) {
        const uint16_t *x = &common[(i * below) + k];
        if (is_same(a->at[i], b->at[k])) {
            add(out, a->at[i++], ' ');
            k++;
        } else if (x[below] >= x[1]) {
            add(out, a->at[i++], '-');
        } else {
            add(out, b->at[k++], '+');
        }
    }
    *a = (lines){.at = a->at + i, .n = a->n - i};
    *b = (lines){.at = b->at + k, .n = b->n - k};
    free(common);
}

static lines align(lines a, lines b)
{
    lines all = {0};
    while (a.n && b.n)
        align_window(&a, &b, &all);
    for (size_t i = 0; i < a.n; i++)
        add(&all, a.at[i], '-');
    for (size_t i = 0; i < b.n; i++)
        add(&all, b.at[i], '+');
    return all;
}

/* before: the number of lines of each text above the hunk; it is moved to the hunk's end. */
static void put_hunk(const line *first, const line *end, size_t before[2], bool colour,
                     sim_text *out)
{
    sim_text_put(out, "@@");
    for (int side = 0; side < 2; side++) {
        size_t n = 0;
        for (const line *x = first; x < end; x++)
            n += x->mark != "+-"[side];
        sim_text_format(out, " %c%zu,%zu", "-+"[side], before[side] + (n > 0), n);
        before[side] += n;
    }
    sim_text_put(out, " @@\n");
    for (const line *x = first; x < end; x++) {
        const bool is_coloured = colour && x->mark != ' ';
        sim_text_put(out, !is_coloured ? "" : x->mark == '-' ? "\033[31m" : "\033[32m");
        sim_text_char(out, x->mark);
        sim_text_plain(out, x->at, x->len);
        sim_text_put(out, is_coloured ? "\033[0m\n" : "\n");
    }
}

bool unified_diff(diff_side a, diff_side b, bool colour, sim_text *out)
{
    const lines one = split(a.text);
    const lines other = split(b.text);
    const lines all = align(one, other);
    size_t before[2] = {0, 0};
    size_t end = 0; /* of the previous hunk */
    for (size_t i = 0; i < all.n; i++) {
        if (all.at[i].mark == ' ')
            continue;
        if (!end)
            sim_text_format(out, "--- %s\n+++ %s\n", a.name, b.name);
        const size_t first = i - (size_t)sim_min(i, CONTEXT);
        for (size_t k = i; k < all.n && k - i <= (2 * CONTEXT) + 1; k++)
            i = all.at[k].mark == ' ' ? i : k;
        before[0] += first - end;
        before[1] += first - end;
        end = (size_t)sim_min(i + 1 + CONTEXT, all.n);
        put_hunk(all.at + first, all.at + end, before, colour, out);
    }
    free(one.at);
    free(other.at);
    free(all.at);
    return end != 0;
}
