/* json.h - reads a line of JSON where it stands: the texts are its own bytes, and nothing is
 * allocated but the values.
 *
 *     const outside_json *v = outside_json_read(line, len, &arena);  // NULL: it is no JSON
 *     for (const outside_json *i = outside_json_get(v, "do")->first; i; i = i->next)
 *         puts(outside_json_get(i, "do")->text);
 *
 * An engine's answer is read at every event, and a general library took more time for that than
 * all the rest of the exchange on our side. */
#ifndef SIM_ENGINES_OUTSIDE_JSON_H
#define SIM_ENGINES_OUTSIDE_JSON_H
#include "sim/base/arena.h"

#include <stddef.h>
#include <stdint.h>

typedef enum outside_json_kind {
    OUTSIDE_JSON_NULL, /* also what is not there */
    OUTSIDE_JSON_NO,
    OUTSIDE_JSON_YES,
    OUTSIDE_JSON_NUMBER, /* a whole one from 0 to 2^63 - 1 */
    OUTSIDE_JSON_OTHER,  /* number: below 0, larger, or with a fraction */
    OUTSIDE_JSON_TEXT,
    OUTSIDE_JSON_LIST,
    OUTSIDE_JSON_OBJECT,
} outside_json_kind;

typedef struct outside_json {
    outside_json_kind kind;
    uint32_t n;       /* bytes of the text, or how many are in the list or the object */
    const char *name; /* in an object */
    const char *text; /* UTF-8 without NUL, and a NUL behind it; "" when it is no text */
    uint64_t number;
    const struct outside_json *first, *next; /* what is in it; what comes behind it */
} outside_json;

/* Writes into the line, which must have a NUL behind it and live as long as the values. */
const outside_json *outside_json_read(char *line, size_t len, sim_arena *arena);
/* Never NULL. */
const outside_json *outside_json_get(const outside_json *object, const char *name);
/* What it is, for people: "a string". */
const char *outside_json_kind_name(const outside_json *v);

#endif
