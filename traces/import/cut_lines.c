/* cut_lines.c - see cut_lines.h. */
#include "traces/import/cut_lines.h"

#include "sim/base/hash.h"
#include "traces/import/log_line.h"

#include <ctype.h>
#include <string.h>

/* A heuristic: by chance, the longest lines of a log are hardly ever of this many kinds. */
enum { LAYOUTS_OF_CUT = 3 };

static log_span without_cr(log_span line)
{
    if (line.len && line.at[line.len - 1] == '\r')
        line.len--;
    return line;
}

static size_t characters_in(log_span line)
{
    size_t n = 0;
    for (size_t i = 0; i < line.len; i++)
        n += ((uint8_t)line.at[i] & 0xC0) != 0x80;
    return n;
}

/* A hash of the places of the blanks, which repeats of one message share. */
static uint64_t layout_of(log_span line)
{
    uint64_t layout = 0;
    for (size_t i = 0; i < line.len; i++)
        if (line.at[i] == ' ')
            layout = sim_hash_mix(layout, i);
    return layout;
}

/* Whether a quotation is open at its end. */
static bool ends_in_quotes(log_span line)
{
    bool is_open = false;
    for (size_t i = 0; i < line.len; i++) {
        if (line.at[i] == '\\')
            i++;
        else if (line.at[i] == '"')
            is_open = !is_open;
    }
    return is_open;
}

size_t cut_lines_width(log_span sample, char line_end)
{
    uint64_t layouts[LAYOUTS_OF_CUT]; /* of the widest lines */
    size_t layouts_n = 0, widest = 0;
    bool has_open_end = false; /* one of those lines */
    const char *const stop = sample.at + sample.len;
    for (const char *at = sample.at; at < stop;) {
        const char *end = memchr(at, line_end, (size_t)(stop - at));
        const log_span line = without_cr((log_span){at, (size_t)((end ? end : stop) - at)});
        at = end ? end + 1 : stop;
        const size_t width = line.len < widest ? 0 : characters_in(line);
        if (width > widest) {
            widest = width;
            layouts_n = 0;
            has_open_end = false;
        }
        if (width < widest || layouts_n == LAYOUTS_OF_CUT)
            continue;
        has_open_end |= ends_in_quotes(line);
        layouts[layouts_n] = layout_of(line);
        size_t same = 0;
        while (layouts[same] != layouts[layouts_n])
            same++;
        if (same == layouts_n)
            layouts_n++;
    }
    return layouts_n == LAYOUTS_OF_CUT || has_open_end ? widest : 0;
}

/* A terminal counts characters, but GNU's `cut -c` counts bytes. */
bool cut_lines_is_cut(log_span line, size_t *width)
{
    line = without_cr(line);
    if (!*width || line.len < *width)
        return false;
    const size_t characters = characters_in(line);
    if (characters > *width)
        *width = 0;
    return characters == *width || line.len == *width;
}

bool cut_lines_begins_record(log_span line)
{
    return (line.len > 2 && memcmp(line.at, "{\"", 2) == 0) || log_line_early_clock(line);
}

log_span cut_lines_whole_words(log_span line)
{
    line = without_cr(line);
    if (line.len && *line.at == '{')
        return line;
    while (line.len && !isblank((uint8_t)line.at[line.len - 1]))
        line.len--;
    return line;
}
