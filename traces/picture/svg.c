/* svg.c - see svg.h. */
#include "traces/picture/svg.h"
#include "sim/base/escape.h"
#include <string.h>

void svg_number(sim_text *o, int32_t tenths)
{
    if (tenths < 0) {
        sim_text_char(o, '-');
        tenths = -tenths;
    }
    sim_text_u64(o, (uint64_t)tenths / PX);
    if (tenths % PX) {
        sim_text_char(o, '.');
        sim_text_char(o, (char)('0' + tenths % PX));
    }
}

static bool is_forbidden(uint32_t c)
{
    return (c < 0x20 && c != '\t' && c != '\n') || (c >= 0x7F && c <= 0x9F) || c == 0xFFFE ||
           c == 0xFFFF || (c >= 0x202A && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
}

/* NULL: the character can be shown. */
static const char *replacement(uint32_t c)
{
    if (c == '\n' || c == '\t')
        return " ";
    return is_forbidden(c) || c == 0xFFFD ? "\xEF\xBF\xBD" : NULL;
}

void svg_words(sim_text *o, const char *text)
{
    const char *plain = text;
    for (const char *at = text, *before; before = at, *at;) {
        const char *instead = replacement(words_next(&at));
        if (!instead)
            continue;
        sim_escape_xml(o, plain, (size_t)(before - plain));
        sim_text_put(o, instead);
        plain = at;
    }
    sim_escape_xml(o, plain, strlen(plain));
}

static void open_attribute(sim_text *o, const char *name)
{
    sim_text_char(o, ' ');
    sim_text_put(o, name);
    sim_text_put(o, "=\"");
}

void svg_attribute(sim_text *o, const char *name, const char *value)
{
    open_attribute(o, name);
    svg_words(o, value);
    sim_text_char(o, '"');
}

void svg_count(sim_text *o, const char *name, uint64_t value)
{
    open_attribute(o, name);
    sim_text_u64(o, value);
    sim_text_char(o, '"');
}

static void length(sim_text *o, const char *name, int32_t value)
{
    open_attribute(o, name);
    svg_number(o, value);
    sim_text_char(o, '"');
}

void svg_rect(sim_text *o, const char *css, int32_t x, int32_t y, int32_t width, int32_t height,
              int32_t round)
{
    sim_text_put(o, "<rect");
    svg_attribute(o, "class", css);
    length(o, "x", x);
    length(o, "y", y);
    length(o, "width", width);
    length(o, "height", height);
    if (round)
        length(o, "rx", round);
    sim_text_put(o, "/>");
}

void svg_circle(sim_text *o, const char *css, int32_t x, int32_t y, int32_t radius)
{
    svg_rect(o, css, x - radius, y - radius, 2 * radius, 2 * radius, radius);
}

void svg_open_path(sim_text *o, const char *css)
{
    sim_text_put(o, "<path");
    svg_attribute(o, "class", css);
    open_attribute(o, "d");
}

void svg_point(sim_text *o, char command, int32_t x, int32_t y)
{
    sim_text_char(o, command);
    svg_number(o, x);
    sim_text_char(o, ' ');
    svg_number(o, y);
}

void svg_line(sim_text *o, const char *css, int32_t x0, int32_t y0, int32_t x1, int32_t y1)
{
    svg_open_path(o, css);
    svg_point(o, 'M', x0, y0);
    svg_point(o, 'L', x1, y1);
    sim_text_put(o, "\"/>");
}

void svg_corner(sim_text *o, const char *css, int32_t x, int32_t y, int32_t size)
{
    svg_open_path(o, css);
    svg_point(o, 'M', x, y);
    svg_point(o, 'l', size, 0);
    svg_point(o, 'l', -size, size);
    sim_text_put(o, "\"/>");
}

void svg_curve(sim_text *o, const char *css, int32_t x0, int32_t y0, int32_t x1, int32_t y1)
{
    svg_open_path(o, css);
    svg_point(o, 'M', x0, y0);
    svg_point(o, 'Q', x1, y0);
    svg_point(o, ' ', x1, y1);
    sim_text_put(o, "\"/>");
}

void svg_path_cross(sim_text *path, int32_t x, int32_t y, int32_t size)
{
    svg_point(path, 'M', x - size / 2, y - size / 2);
    svg_point(path, 'l', size, size);
    svg_point(path, 'm', 0, -size);
    svg_point(path, 'l', -size, size);
}

void svg_path_chevron(sim_text *path, int32_t x, int32_t y, int32_t toward)
{
    svg_point(path, 'M', x - 2 * PX * toward, y - 3 * PX);
    svg_point(path, 'l', 4 * PX * toward, 3 * PX);
    svg_point(path, 'l', -4 * PX * toward, 3 * PX);
}

void svg_cross(sim_text *o, int32_t x, int32_t y, int32_t size)
{
    svg_open_path(o, "r");
    svg_path_cross(o, x, y, size);
    sim_text_put(o, "\"/>");
}

static void open_text(sim_text *o, const char *css, int32_t x, int32_t y, svg_anchor anchor)
{
    static const char *const anchors[] = {NULL, "middle", "end"};
    sim_text_put(o, "<text");
    if (*css)
        svg_attribute(o, "class", css);
    length(o, "x", x);
    length(o, "y", y);
    if (anchors[anchor])
        svg_attribute(o, "text-anchor", anchors[anchor]);
    sim_text_char(o, '>');
}

void svg_text(sim_text *o, const char *css, int32_t x, int32_t y, svg_anchor anchor,
              const char *text)
{
    open_text(o, css, x, y, anchor);
    svg_words(o, text);
    sim_text_put(o, "</text>");
}

void svg_pieces(sim_text *o, int32_t x, int32_t y, svg_anchor anchor, const piece *p,
                uint32_t n)
{
    open_text(o, n == 1 ? look_class(p->look) : "", x, y, anchor);
    for (uint32_t i = 0; i < n; i++) {
        const char *css = n > 1 ? look_class(p[i].look) : "";
        if (*css) {
            sim_text_put(o, "<tspan");
            svg_attribute(o, "class", css);
            sim_text_char(o, '>');
        }
        svg_words(o, p[i].text);
        sim_text_put(o, i + 1 < n ? " " : "");
        sim_text_put(o, *css ? "</tspan>" : "");
    }
    sim_text_put(o, "</text>");
}

void svg_title(sim_text *o, const char *text)
{
    sim_text_put(o, "<title>");
    svg_words(o, text);
    sim_text_put(o, "</title>");
}

void svg_box(sim_text *o, const char *css, int32_t x, int32_t y, int32_t width,
             const char *text)
{
    svg_rect(o, css, x, y, width, 12 * PX, 2 * PX);
    svg_text(o, "w", x + width / 2, y + 95, SVG_MIDDLE, text);
}

void svg_fact(sim_text *o, int32_t x, int32_t y, bool second)
{
    svg_rect(o, "ring", x - 7 * PX, y - 7 * PX, 14 * PX, 14 * PX, 7 * PX);
    svg_text(o, "z", x, y + 4 * PX, SVG_MIDDLE, second ? "2" : "1");
}
