/* cells.c - see cells.h. */
#include "traces/text/cells.h"

static uint32_t code_point(const char *text, size_t bytes)
{
    const unsigned char *at = (const unsigned char *)text;
    uint32_t c = bytes > 1 ? at[0] & 0x7FU >> bytes : at[0];
    for (size_t i = 1; i < bytes; i++)
        c = c << 6 | (at[i] & 0x3FU);
    return c;
}

/* The large blocks of Unicode's East Asian Width and of its combining marks, in their order.
 * A block that has only some wide signs counts as wide: a line then ends early, but fits. */
static size_t width_of(uint32_t c)
{
    static const struct {
        uint32_t first, last;
        uint8_t cells;
    } blocks[] = {
        {0x0300, 0x036F, 0},   {0x1100, 0x115F, 2}, {0x1AB0, 0x1AFF, 0}, {0x1DC0, 0x1DFF, 0},
        {0x200B, 0x200D, 0},   {0x20D0, 0x20FF, 0}, {0x231A, 0x232A, 2}, {0x23E9, 0x23F3, 2},
        {0x25FD, 0x25FE, 2},   {0x2614, 0x2705, 2}, {0x270A, 0x270B, 2}, {0x2728, 0x2728, 2},
        {0x274C, 0x2757, 2},   {0x2795, 0x27BF, 2}, {0x2B1B, 0x2B55, 2}, {0x2E80, 0xA4CF, 2},
        {0xA960, 0xA97F, 2},   {0xAC00, 0xD7A3, 2}, {0xF900, 0xFAFF, 2}, {0xFE00, 0xFE0E, 0},
        {0xFE10, 0xFE6F, 2},   {0xFF00, 0xFF60, 2}, {0xFFE0, 0xFFE6, 2}, {0x16FE0, 0x1B2FF, 2},
        {0x1F000, 0x3FFFD, 2},
    };
    for (size_t i = 0; i < sizeof blocks / sizeof *blocks && c >= blocks[i].first; i++)
        if (c <= blocks[i].last)
            return blocks[i].cells;
    return 1;
}

/* Returns the bytes of the first character, and adds its width. */
static size_t step(const char *text, size_t len, size_t *cells)
{
    const size_t bytes = *text & 0x80 ? sim_text_point(text, len) : 0;
    *cells += bytes ? width_of(code_point(text, bytes)) : 1;
    return bytes ? bytes : 1;
}

size_t cells_width(const char *text, size_t len)
{
    size_t cells = 0;
    for (size_t at = 0; at < len;)
        at += step(text + at, len - at, &cells);
    return cells;
}

size_t cells_fitting(const char *text, size_t len, size_t cells)
{
    size_t at = 0;
    for (size_t used = 0; at < len;) {
        const size_t bytes = step(text + at, len - at, &used);
        if (used > cells)
            break;
        at += bytes;
    }
    return at;
}

static const char *in_ascii(const char *letter)
{
    static const char *const signs[][2] = {
        {"→", "->"},  {"←", "<-"},  {"↔", "<->"}, {"…", ".."}, {"–", "-"},  {"✓", "passed:"},
        {"①", "(1)"}, {"②", "(2)"}, {"×", "x"},   {"·", ";"},  {"≤", "<="}, {"µ", "u"},
        {"│", "|"},   {"├", "+"},   {"└", "`"},   {"─", "-"},  {"↓", "v"},  {"↑", "^"},
        {"•", "+"},   {"┃", "#"},   {"┊", ":"},   {"░", "/"},  {"●", "o"},  {"╌", "."},
        {"╵", "'"},   {"≥", ">="},
    };
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        if (sim_starts_with(letter, signs[i][0]))
            return signs[i][1];
    return "?";
}

const char *cells_plain(sim_arena *a, const char *text, bool ascii)
{
    sim_text out = sim_text_of("");
    for (const char *end = text + strlen(text); text < end;) {
        bool printable = false;
        const size_t bytes = sim_text_next(text, (size_t)(end - text), &printable);
        if (!printable)
            sim_text_char(&out, *text == '\n' ? '\n' : ' ');
        else if (ascii && bytes > 1)
            sim_text_put(&out, in_ascii(text));
        else
            sim_text_add(&out, text, bytes);
        text += bytes;
    }
    return sim_arena_keep(a, &out);
}

size_t cells_line(const char *text, size_t cells)
{
    const size_t len = strcspn(text, "\n");
    const size_t fits = cells_fitting(text, len, cells > 2 ? cells : 2);
    size_t end = fits;
    while (fits < len && end && text[end] != ' ')
        end--;
    while (end && text[end - 1] == ' ')
        end--;
    return end ? end : fits;
}

const char *cells_after_line(const char *text, size_t len)
{
    text += len + strspn(text + len, " ");
    return text + (*text == '\n');
}
