/* escape.c - see escape.h. */
#include "sim/base/escape.h"

size_t sim_escape_json(char out[SIM_ESCAPE_JSON_MAX], char c, sim_escape_spelling spelling)
{
    static const char letters[' '] = {
        ['\b'] = 'b', ['\f'] = 'f', ['\n'] = 'n', ['\r'] = 'r', ['\t'] = 't'};
    const unsigned char byte = (unsigned char)c;
    if (!sim_escape_json_is_needed(byte)) {
        out[0] = c;
        return 1;
    }
    out[0] = '\\';
    if (byte >= ' ') {
        out[1] = c;
        return 2;
    }
    if (spelling == SIM_ESCAPE_SHORT && letters[byte]) {
        out[1] = letters[byte];
        return 2;
    }
    out[1] = 'u';
    out[2] = out[3] = '0';
    out[4] = byte < 0x10 ? '0' : '1';
    out[5] = "0123456789abcdef"[byte & 15];
    return SIM_ESCAPE_JSON_MAX;
}

void sim_escape_xml(sim_text *out, const char *s, size_t len)
{
    static const char *const entities['>' + 1] = {
        ['&'] = "&amp;", ['<'] = "&lt;", ['>'] = "&gt;", ['"'] = "&quot;"};
    size_t written = 0;
    for (size_t i = 0; i < len; i++) {
        const unsigned char byte = (unsigned char)s[i];
        if (byte > '>' || !entities[byte])
            continue;
        sim_text_add(out, s + written, i - written);
        sim_text_put(out, entities[byte]);
        written = i + 1;
    }
    sim_text_add(out, s + written, len - written);
}

static bool needs_quotes(const char *s, size_t len)
{
    for (size_t i = 0; i < len; i++)
        if (s[i] == ',' || s[i] == '"' || s[i] == '\n' || s[i] == '\r')
            return true;
    return len && (s[0] == ' ' || s[len - 1] == ' ');
}

static bool is_formula(const char *s, size_t len)
{
    size_t first = 0;
    while (first < len && (unsigned char)s[first] <= ' ')
        first++;
    return first < len && strchr("=+-@", s[first]);
}

void sim_escape_csv(sim_text *out, const char *s, size_t len)
{
    const bool is_quoted = needs_quotes(s, len);
    if (is_quoted)
        sim_text_char(out, '"');
    if (is_formula(s, len))
        sim_text_char(out, '\'');
    if (!is_quoted) {
        sim_text_add(out, s, len);
        return;
    }
    for (size_t i = 0; i < len; i++) {
        if (s[i] == '"')
            sim_text_char(out, '"');
        sim_text_char(out, s[i]);
    }
    sim_text_char(out, '"');
}
