/* svg.h - the few elements that a picture is made of.  Lengths are tenths of a pixel. */
#ifndef TRACES_PICTURE_SVG_H
#define TRACES_PICTURE_SVG_H
#include "sim/base/text.h"
#include "traces/picture/words.h"

typedef enum svg_anchor { SVG_START, SVG_MIDDLE, SVG_END } svg_anchor;

void svg_number(sim_text *o, int32_t tenths);
/* Text as content or in an attribute: never markup, nothing that XML cannot carry, and nothing
 * that would turn the line round. */
void svg_words(sim_text *o, const char *text);
void svg_attribute(sim_text *o, const char *name, const char *value);
void svg_count(sim_text *o, const char *name, uint64_t value); /* an attribute */

void svg_rect(sim_text *o, const char *css, int32_t x, int32_t y, int32_t width, int32_t height,
              int32_t round);
void svg_circle(sim_text *o, const char *css, int32_t x, int32_t y, int32_t radius);
void svg_open_path(sim_text *o, const char *css); /* up to the beginning of its data */
void svg_point(sim_text *o, char command, int32_t x, int32_t y);
void svg_line(sim_text *o, const char *css, int32_t x0, int32_t y0, int32_t x1, int32_t y1);
/* A filled triangle in the upper left corner of a box. */
void svg_corner(sim_text *o, const char *css, int32_t x, int32_t y, int32_t size);
void svg_cross(sim_text *o, int32_t x, int32_t y, int32_t size); /* its middle */
/* A rounded corner, which begins level and ends upright. */
void svg_curve(sim_text *o, const char *css, int32_t x0, int32_t y0, int32_t x1, int32_t y1);
/* These two append a shape around x and y to the data of a path. toward: -1 left, 1 right. */
void svg_path_cross(sim_text *path, int32_t x, int32_t y, int32_t size);
void svg_path_chevron(sim_text *path, int32_t x, int32_t y, int32_t toward);
void svg_text(sim_text *o, const char *css, int32_t x, int32_t y, svg_anchor anchor,
              const char *text);
/* A line of pieces, which are no boxes. */
void svg_pieces(sim_text *o, int32_t x, int32_t y, svg_anchor anchor, const piece *p,
                uint32_t n);
void svg_title(sim_text *o, const char *text); /* shown by a pointer that rests on it */
/* One line of text in a box. */
void svg_box(sim_text *o, const char *css, int32_t x, int32_t y, int32_t width,
             const char *text);
/* The number of a violation's fact, in a ring around x and y. */
void svg_fact(sim_text *o, int32_t x, int32_t y, bool second);

#endif
