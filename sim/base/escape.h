/* escape.h - writes any text so that it stays plain text in JSON, XML or CSV.
 *
 *     sim_escape_xml(&out, "a<b", 3);     a&lt;b
 *     sim_escape_csv(&out, "=1,2", 4);    "'=1,2" */
#ifndef SIM_BASE_ESCAPE_H
#define SIM_BASE_ESCAPE_H
#include "sim/base/text.h"

/* The bytes of the control character that the text begins with, or 0.  Those from U+0080 to
 * U+009F have two. */
static inline size_t sim_control_bytes(const char *s, size_t len)
{
    const unsigned char *b = (const unsigned char *)s;
    if (len && (b[0] < ' ' || b[0] == 0x7F))
        return 1;
    return len > 1 && b[0] == 0xC2 && b[1] >= 0x80 && b[1] <= 0x9F ? 2 : 0;
}

/* How JSON spells a control character. */
typedef enum sim_escape_spelling {
    SIM_ESCAPE_SHORT,   /* \n where there is such a form, as in a trace */
    SIM_ESCAPE_NUMERIC, /* always \u000a, as in the engine protocol */
} sim_escape_spelling;

enum { SIM_ESCAPE_JSON_MAX = 6 };

/* Without a branch, so that the compiler can vectorize a loop over it. */
static inline bool sim_escape_json_is_needed(unsigned char c)
{
    return (c < ' ') | (c == '"') | (c == '\\');
}

/* Writes what stands for the byte in a JSON string, and returns its length.  It takes one byte
 * and allocates nothing, because traces and the protocol each write into their own buffer. */
size_t sim_escape_json(char out[SIM_ESCAPE_JSON_MAX], char c, sim_escape_spelling spelling);

/* For an element, or an attribute in double quotes.  XML has no way to write most control
 * characters, so the caller replaces those. */
void sim_escape_xml(sim_text *out, const char *s, size_t len);

/* A field of CSV (RFC 4180), in quotes only when it must be.  A text that a spreadsheet would
 * take for a formula gets a leading apostrophe. */
void sim_escape_csv(sim_text *out, const char *s, size_t len);

#endif
