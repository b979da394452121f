/* relations.c - see relations.h. */
#include "scenarios/lang/relations.h"

#include <string.h>

const char *const lang_signs[LANG_RELATIONS] = {
    [LANG_EQUAL] = "==",   [LANG_NOT_EQUAL] = "!=", [LANG_AT_LEAST] = ">=",
    [LANG_AT_MOST] = "<=", [LANG_ABOVE] = ">",      [LANG_BELOW] = "<",
};

bool lang_relation_of_sign(const char *text, size_t len, lang_relation *out)
{
    for (lang_relation relation = 0; relation < LANG_RELATIONS; relation++) {
        if (strlen(lang_signs[relation]) == len &&
            memcmp(lang_signs[relation], text, len) == 0) {
            *out = relation;
            return true;
        }
    }
    return false;
}

bool lang_relation_holds(lang_relation relation, uint64_t left, uint64_t right)
{
    switch (relation) {
    case LANG_NOT_EQUAL:
        return left != right;
    case LANG_AT_LEAST:
        return left >= right;
    case LANG_AT_MOST:
        return left <= right;
    case LANG_ABOVE:
        return left > right;
    case LANG_BELOW:
        return left < right;
    case LANG_EQUAL:
    case LANG_RELATIONS:
        break;
    }
    return left == right;
}
