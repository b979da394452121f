/* relations.h - the six ways to compare a value: `>= 2`, which is also `at least 2`, and so on.
 */
#ifndef SCENARIOS_LANG_RELATIONS_H
#define SCENARIOS_LANG_RELATIONS_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef enum lang_relation {
    LANG_EQUAL,
    LANG_NOT_EQUAL,
    LANG_AT_LEAST,
    LANG_AT_MOST,
    LANG_ABOVE,
    LANG_BELOW,
    LANG_RELATIONS
} lang_relation;

extern const char *const lang_signs[LANG_RELATIONS]; /* "==", "!=", … */

/* False: the text is none of the signs. */
bool lang_relation_of_sign(const char *text, size_t len, lang_relation *out);
bool lang_relation_holds(lang_relation relation, uint64_t left, uint64_t right);

static inline bool lang_is_lower_bound(lang_relation relation)
{
    return relation == LANG_AT_LEAST || relation == LANG_ABOVE;
}

static inline bool lang_is_equality(lang_relation relation)
{
    return relation == LANG_EQUAL || relation == LANG_NOT_EQUAL;
}

#endif
