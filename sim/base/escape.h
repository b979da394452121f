/* escape.h - writes any text so that it stays plain text in JSON, XML or CSV.
 *
 *     sim_escape_xml(&out, "a<b", 3);     a&lt;b
 *     sim_escape_csv(&out, "=1,2", 4);    "'=1,2" */
#ifndef SIM_BASE_ESCAPE_H
#define SIM_BASE_ESCAPE_H
#include "sim/base/text.h"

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
