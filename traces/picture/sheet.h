/* sheet.h - the SVG document around a picture, and its size on a screen, a slide or paper.
 *
 * Slides and papers use no text below 10 pixels. That is 18.2 pt on a slide of 13.33 inches,
 * and 7.1 pt in a column of 85 mm. Lengths are tenths of a pixel. */
#ifndef TRACES_PICTURE_SHEET_H
#define TRACES_PICTURE_SHEET_H
#include "traces/picture/picture.h"
#include "traces/picture/svg.h"

enum {
    SLIDE_WIDTH = 528 * PX,
    SLIDE_HEIGHT = 297 * PX,
    PAPER_WIDTH = 340 * PX,
    PAPER_HEIGHT = 880 * PX, /* 220 mm */
    SHEET_EDGE = 8 * PX,
    SHEET_LINE = 12 * PX, /* of text of 10 pixels */
    SMALL_PX = 10,        /* the size of that text, in whole pixels */
};

/* The widths of small text. */
static inline int32_t small_width(const char *text)
{
    return words_width(text, SMALL_PX, /*strong=*/false);
}
static inline int32_t small_bold_width(const char *text)
{
    return words_width(text, SMALL_PX, /*strong=*/true);
}
/* As much of a small text as fits; see words_cut(). */
static inline const char *small_cut(sim_arena *a, const char *text, int32_t room)
{
    return words_cut(a, text, room, SMALL_PX, /*strong=*/false);
}
static inline const char *small_bold_cut(sim_arena *a, const char *text, int32_t room)
{
    return words_cut(a, text, room, SMALL_PX, /*strong=*/true);
}

/* The room for words_whole_line(), which measures plain letters.  Bold ones are a tenth wider.
 */
static inline int32_t sheet_plain_room(int32_t room, look as)
{
    return look_is_strong(as) ? room * 10 / 11 : room;
}

typedef struct sheet {
    const trace *t;
    const trace_picture_options *options;
    const char *subject; /* follows the trace's title in the document's title */
    int32_t width, height;
    const char *longest_title; /* NULL, or that of another page, whose size this one shares */
    bool small;                /* ordinary text has 10 pixels instead of 11 */
    bool enlarged;             /* a screen shows it at 150 % */
    bool has_loads;            /* it needs the part of the style for a run under load */
    sim_text body;
} sheet;

/* The width of a slide or a column, else the width that the options ask for, else `usual`. */
int32_t sheet_width(const sheet *s, int32_t usual);
/* The height at which a page ends; INT32_MAX on a screen. */
int32_t sheet_height_max(const sheet *s);
/* "planted: vote_twice", or "" for a run without planted bugs. */
const char *sheet_planted_words(sim_arena *a, const trace *t);
/* The distances alone, as in sheet_remarks(). */
int32_t sheet_latencies(sim_text *out, sim_arena *a, const trace *t, int32_t x, int32_t y,
                        int32_t room);
/* States the planted bugs and the distances below y, and returns the height of that; `out` may
 * be NULL. */
int32_t sheet_remarks(sim_text *out, sim_arena *a, const trace *t, int32_t x, int32_t y,
                      int32_t room);
/* How much higher than two lines the title is on a sheet of this width, with a page's number.
 */
int32_t sheet_title_overflow(sim_arena *a, const trace *t, int32_t width, const char *title);
/* Draws the whole title at the top, a hosted library's name beside it, and the
 * planted bugs below it. Returns the lower edge. */
int32_t sheet_title(sheet *s, sim_arena *a, const char *title);
/* Draws at most lines_max lines of 10 pixels below y; `out` may be NULL. Returns their height.
 */
int32_t sheet_paragraph(sim_text *out, sim_arena *a, piece text, int32_t x, int32_t y,
                        int32_t room, int32_t lines_max);
/* Writes the document and frees its body. False if the file could not be written. */
[[nodiscard]] bool sheet_write(sheet *s, trace_files files, const char *suffix);

/* style.c: trace_picture_style(), for one picture. */
void style_put(trace_picture_theme theme, bool has_loads, sim_text *out);

/* The servers that the options select. */
sim_set sheet_servers(const sheet *s);
/* The first of these nodes in the order that the options give, else by id. 0 if there is none.
 */
sim_id sheet_first_node(const sheet *s, sim_set nodes);
/* The room for their names, at most a third of the sheet. */
int32_t sheet_names_width(const sheet *s);
/* Like trace_library(), with the version of a mixed cluster's old build. */
const char *sheet_library(sim_arena *a, const trace *t);
/* Whether the options select the event. */
bool sheet_selects(const sheet *s, const trace_event *e);

#endif
