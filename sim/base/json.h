/* json.h - reads a line of JSON where it stands: the texts are its own bytes, and nothing is
 * allocated but the values.
 *
 *     const sim_json *v = sim_json_read(line, len, &arena);  // NULL: it is no JSON
 *     for (const sim_json *i = sim_json_get(v, "do")->first; i; i = i->next)
 *         puts(sim_json_get(i, "do")->text);
 *
 * Jansson could do the same, but the playground does not have it, and it is slower.  These are
 * CPU seconds with each reader, including the copy from Jansson into sim_json:
 *
 *                                       this    Jansson
 *     check                            0.027      0.155
 *     replay                           0.089      0.216
 *     render                           0.101      0.228
 *     fuzz, 60 seeds on etcd.so        0.438      0.614
 *
 * Each is the median of 5 to 7 alternating runs of 0.14.0, optimized as by tools/demo.  The
 * first three read a trace of 33,871 events and 5.6 MB. */
#ifndef SIM_BASE_JSON_H
#define SIM_BASE_JSON_H
#include "sim/base/arena.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef enum sim_json_kind {
    SIM_JSON_NULL, /* also what is not there */
    SIM_JSON_NO,
    SIM_JSON_YES,
    SIM_JSON_NUMBER, /* a whole one from 0 to 2^63 - 1 */
    SIM_JSON_OTHER,  /* number: below 0, larger, or with a fraction */
    SIM_JSON_TEXT,
    SIM_JSON_LIST,
    SIM_JSON_OBJECT,
} sim_json_kind;

typedef struct sim_json {
    sim_json_kind kind;
    uint32_t n;       /* bytes of the text, or how many are in the list or the object */
    const char *name; /* in an object */
    const char *text; /* UTF-8 without NUL, and a NUL behind it; "" when it is no text */
    uint64_t number;
    const struct sim_json *first, *next; /* what is in it; what comes behind it */
    uint64_t absent; /* of an object: no member has a name with these bits; 0 is always true */
} sim_json;

/* For names and other short words, where this is several times faster than strcmp(). */
static inline bool sim_json_same(const char *a, const char *b)
{
    while (*a && *a == *b)
        a++, b++;
    return *a == *b;
}

/* Writes into the line, which must have a NUL behind it and live as long as the values. */
[[nodiscard]] const sim_json *sim_json_read(char *line, size_t len, sim_arena *arena);
/* The same, but a string that is no member's name may have \u0000, so only `n` is its length.
 */
[[nodiscard]] const sim_json *sim_json_read_with_nul(char *line, size_t len, sim_arena *arena);
/* The same as sim_json_read(), but a number is the SIM_JSON_TEXT that it is written as. */
[[nodiscard]] const sim_json *sim_json_read_numbers_as_text(char *line, size_t len,
                                                            sim_arena *arena);

/* Names that begin alike have the same bit.  For a literal, the compiler works it out. */
static inline uint64_t sim_json_name_bit(const char *name)
{
    return UINT64_C(1) << (name[0] ? (5U * (uint8_t)name[0] + (uint8_t)name[1]) % 64 : 0);
}

extern const sim_json sim_json_none;
const sim_json *sim_json_search(const sim_json *object, const char *name);

/* Never NULL.  Most names that are asked for are absent, and need no search. */
static inline const sim_json *sim_json_get(const sim_json *object, const char *name)
{
    return object->absent & sim_json_name_bit(name) ? &sim_json_none
                                                    : sim_json_search(object, name);
}

/* What it is, for people: "a string". */
const char *sim_json_kind_name(const sim_json *v);

#endif
