/* plot_sheet.h - what the pictures of a measurement share.  Lengths are tenths of a pixel.
 *
 *     plot.c    the distribution of each duration
 *     sweep.c   the outage for each value of a variable
 *     shapes.c  a small graph for each shape of a partition */
#ifndef TRACES_MEASURES_PLOT_SHEET_H
#define TRACES_MEASURES_PLOT_SHEET_H
#include "traces/measures/statistics.h"
#include "traces/picture/sheet.h"

typedef struct plot {
    const measurement *m;
    sheet sheet;
    sim_arena arena;
    int32_t room;  /* between the edges */
    uint64_t runs; /* of the longest series */
} plot;

/* Each of these draws below y, and ends with plot_caption(). */
void plot_shapes(plot *g, int32_t y);
bool plot_sweep(plot *g, int32_t y); /* false: there are no numbers, and it has drawn nothing */

uint64_t plot_next_round(uint64_t round); /* of 1, 2, 5, 10, 20, ... */
/* A curve has a color, a pattern of dashes and a number.  The caller adds steps, and then
 * closes the element. */
void plot_begin_curve(sim_text *o, size_t series, int32_t x, int32_t y);
void plot_put_step(sim_text *o, char direction, int32_t to);
void plot_draw_number(plot *g, size_t series, int32_t x, int32_t y);
/* Returns its lower edge. */
int32_t plot_draw_legend(plot *g, const char *const *labels, size_t n, int32_t y);
/* The label of a series without its main variable: "etcd, pre_vote=on", or "". */
const char *plot_other_settings(plot *g, const measure_series *s);
/* Ends the sheet below y with this text and the circumstances, and returns the height of that.
 * With a y of 0, it draws nothing. */
int32_t plot_caption(plot *g, const char *text, int32_t y);

#endif
